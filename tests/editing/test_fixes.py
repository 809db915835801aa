"""`check --fix`: what has one right answer is corrected, and nothing else changes."""

import random
import re
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.editing.edits import Edit, edited, span_of_word
from archlint.editing.fixes import fixes_of_typos
from archlint.engine.request import Request
from archlint.files.discovery import Source
from archlint.manifest import shapes
from archlint.manifest.loading import load
from archlint.manifest.references import references
from archlint.manifest.spelling import only_spelling, respelt_quantity
from archlint.testing import TODAY, cases
from tests.support.trees import children

FIXTURES = Path(__file__).parents[2] / "fixtures"
MANIFESTS_ALONE = sorted({case.code for case in cases(FIXTURES / "checks") if not case.has_files})
RIGHT = """\
# Gebühr 🙂
archlint: 1
system: {name: shop}
x-call: &call {timeout: 2s}
services:
  web:   # ours
    replicas: 3
    load: {peak: 2k/s}
    calls:
      - {to: "ledger", timeout: 1s..2s, access: write}
      - {<<: *call, to: stock}
      - sessions
  stock: {memory: {limit: 512MiB}}
datastores:
  ledger: {nodes: 1}  # archlint: ignore[MAN020] on the wrong line
caches:
  sessions: {}"""
WITH_SLIPS = """\
# Gebühr 🙂
archlint: 1
system: {name: shop}
x-call: &call {timout: 2 seconds}
service:
  web:   # ours
    # archlint: ignore[MAN032] long gone
    Replica: 3
    load: {peak: 2K rps}  # archlint: ignore[MAN032]
    calls:
      - {to: "legder", time-out: 1 sec..2 sec, access: wirte}
      - {<<: *call, to: Stock}
      - session
  stock: {memory: {limit: 512Mi}}
datastores:
  ledger: {nodes: 1}  # archlint: ignore[MAN032, MAN020] on the wrong line
caches:
  sessions: {}"""


@pytest.fixture
def manifest(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return tmp_path / "archlint.yaml"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("newline", "mark", "encoding"),
    [("\n", "", "utf-8"), ("\r\n", "\ufeff", "utf-8"), ("\r\n", "\ufeff", "utf-16-le"), ("\n", "\ufeff", "utf-16-be")],
)
def test_slips_are_fixed_and_all_other_bytes_stay(manifest, newline, mark, encoding):
    before, after = ((mark + text.replace("\n", newline)).encode(encoding) for text in (WITH_SLIPS, RIGHT))
    manifest.write_bytes(before)
    assert main(["check", "--diff", "--ignore", "MAN020"]) == 1
    assert manifest.read_bytes() == before
    main(["check", "--fix", "--ignore", "MAN020"])
    assert manifest.read_bytes() == after
    assert main(["check", "--diff", "--ignore", "MAN020"]) == 0


def test_the_difference_is_a_patch(manifest, capsys):
    manifest.write_bytes(b"archlint: 1\nsystem: {nmae: shop}")
    main(["check", "--diff"])
    end = "\n\\ No newline at end of file\n"
    assert capsys.readouterr().out.endswith(f" archlint: 1\n-system: {{nmae: shop}}{end}+system: {{name: shop}}{end}")


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "body",
    [
        "services: {web: {calls: [{to: db, timeout: 500}]}}\ndatastores: {db: {}}",
        "services: {web: {replicas: 2, replicsa: 3}}",
        "datastores: {db: {backup: {rpa: 1h}}}",
        "services: {web: {calls: [orders-2]}, orders-1: {}}",
        "services: {web: {calls: [cards]}, carts: {}, cardz: {}}",
        "flows: {buy: {entry: web, slo: {latency_p9999: 1s}}}\nservices: {web: {}}",
        "services: {web: {replicas: [3}}",
        "x-n: &n 3\nservices: {web: {instances: *n}}",
        "services: {web: {instances: &n 3}, api: {replicas: *n}}",
    ],
)
def test_what_has_no_one_answer_stays(manifest, body):
    manifest.write_text(text := f"archlint: 1\nsystem: {{name: shop}}\n{body}\n")
    assert main(["check", "--fix"]) == 1
    assert manifest.read_text() == text


@pytest.mark.parametrize("option", [["--set", "system.name=a"], ["--from", "auto"]])
def test_a_fix_is_of_manifests_as_they_are(manifest, option):
    manifest.write_bytes(WITH_SLIPS.encode())
    assert main(["check", "--fix", *option]) == 2
    assert manifest.read_bytes() == WITH_SLIPS.encode()


@pytest.mark.parametrize(
    ("text", "dimension", "right"),
    [
        ("5 Minutes", "duration", "5m"), ("10gb", "bytes", "10GB"), ("100 requests per second", "rate", None),
        ("5M", "duration", None), ("512m", "bytes", None), ("1Gb", "bytes", None), ("100 mb/s", "throughput", None),
        ("300 USD", "money", None), ("500", "duration", None), ("2 million", "amount", "2M"), ("5B", "amount", None),
        ("99.9 percent", "fraction", "99.9%"), ("1,5 s", "duration", None), ("30 MB/sec", "throughput", "30MB/s"),
    ],
)  # fmt: skip
def test_a_unit_is_respelt_only_if_it_has_one_meaning(text, dimension, right):
    assert respelt_quantity(text, [dimension]) == right


def test_twins_are_no_slips():
    assert only_spelling("eu-west-1b", ["eu-west-1a"]) is None
    assert only_spelling("web-b", ["web-a"]) is None
    assert only_spelling("aync", ["async", "sync"]) is None
    assert only_spelling("dependsOn", ["depends_on"]) == "depends_on"


def leaves(value, path=()):
    yield path, value
    for step, inner in children(value):
        yield from leaves(inner, (*path, step))


def slips(document):
    """A doubled letter in a field or a reference, and a unit in words."""
    for path, value in leaves(document.data):
        if path and isinstance(path[-1], str) and len(path[-1]) > 4 and (len(path) == 1 or shapes.model_at(path[:-1])):
            yield span_of_word(path[-1], document, path, "key"), path[-1][:2] + path[-1][1:]
        if isinstance(value, str) and re.fullmatch(r"[0-9]+ms", value) and "settings" not in path:
            yield span_of_word(value, document, path), f"{value[:-2]} milliseconds"
    for kind, path, name in references(document.data):
        if kind == "component" and re.fullmatch(r"[a-z]{4,}", name) and name != "none" and path[0] == "services":
            yield span_of_word(name, document, path), name[:2] + name[1:]


@pytest.mark.tier("ci")
@pytest.mark.parametrize("folder", MANIFESTS_ALONE[::8])
def test_a_fixture_with_slips_comes_back(folder):
    path = min(FIXTURES.glob(f"checks/{folder}/safe*.yaml"), key=lambda path: len(path.name))
    document = load(path.read_bytes(), path.name).document
    possible = [Edit(path.name, *span, text) for span, text in slips(document) if span]
    text = edited(document.text, random.Random(folder).sample(possible, min(3, len(possible))))
    assert text != document.text
    while fixes := list(fixes_of_typos([Source(path.name, text.encode())], Request(TODAY))):
        text = edited(text, [fix.edit for fix in fixes])
    assert text == document.text


def test_certain_words_of_other_tools_are_rewritten_and_guesses_stay(manifest):
    head = "archlint: 1\nsystem: {name: shop}\nservices:\n  web:\n    workers: 8\n"
    before = (
        "    capacity:\n      service_time: 5ms\n    max_in_flight: 4\n    minReplicas: 2  # ours\n    maxReplicas: 9\n"
    )
    after = "    capacity:\n      service_time: 5ms\n      concurrency: 4\n    replicas: {min: 2, max: 9}  # ours\n"
    manifest.write_text(head + before + "    calls: [{to: web, optional: true}]\n")
    assert main(["check", "--fix"]) == 1
    assert manifest.read_text() == head + after + "    calls: [{to: web, required: false}]\n"


@pytest.mark.parametrize(
    ("entry", "corrected"),
    [
        ("services: {web: {minReplicas: 02}}", "replicas: {min: 02}"),
        ("services: {web: {owner: 0600}}", '"0600"'),
        ("datastores: {db: {technology: postgresql, version: 16.10}}", "technology: postgresql@16.10"),
    ],
)
def test_a_correction_keeps_the_digits_as_typed(entry, corrected):
    (problem,) = load(f"archlint: 1\nsystem: {{name: shop}}\n{entry}\n".encode(), "archlint.yaml").problems
    assert problem.correction.text == corrected
    assert corrected in problem.hint
