"""Suppress findings, paste answers and run `--fix`: no comment or value is lost, and the suppressions still hold."""

import random
import re
from pathlib import Path

import pytest
import yaml

from archlint.cli.main import main
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.manifest.field_paths import parse_route, resolve
from archlint.manifest.loading import load
from archlint.manifest.overrides import parse_overrides
from archlint.manifest.text.comments import all_comments
from archlint.manifest.text.reader import read
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.testing import TODAY
from tests.support.trees import not_kept

FIXTURES = Path(__file__).parents[3] / "fixtures"
SYSTEMS = sorted([*FIXTURES.glob("systems/*.archlint.yaml"), *FIXTURES.glob("sound/*.archlint.yaml")])
FILE = Path("archlint.yaml")
SAFEGUARDS = {"idempotency", "dedupe", "fallback", "circuit_breaker", "timeout", "backup", "failover", "dead_letter"}
SPELLINGS = ["16.10", "0600", "1e3", "'on'"]


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("ARCHLINT_TODAY", str(TODAY))
    Path(".git").mkdir()


def without_safeguards(tree):
    if isinstance(tree, dict):
        return {key: without_safeguards(part) for key, part in tree.items() if key not in SAFEGUARDS | {"origins"}}
    return list(map(without_safeguards, tree)) if isinstance(tree, list) else tree


def risks():
    """Return the findings by check and element, where that identifies them."""
    report = run(Request(TODAY))
    assert report.scope.systems
    findings = [finding for finding in report.findings if not finding.code.startswith("MAN")]
    keys = [(finding.code, finding.subject) for finding in findings]
    return {key: finding for key, finding in zip(keys, findings, strict=True) if keys.count(key) == 1}


def with_comments(text, findings, rng):
    lines = text.splitlines()
    for index, line in enumerate(lines):
        codes = sorted({finding.code for finding in findings if finding.place.line == index + 1})
        comment = f"# archlint: ignore[{', '.join(codes)}] reason {index}." if codes else f"# remark {index}."
        if codes or rng.random() < 0.2:
            lines[index] = rng.choice([f"{line}  {comment}", f"{re.match(' *', line)[0]}{comment}\n{line}"])
    return "\n".join(lines) + "\n"


def can_answer_none(route, text, data):
    is_blank = value_at(data, resolve(parse_route(route), data, absent=True)) is ABSENT
    return is_blank and load(text.encode(), FILE.name, parse_overrides([f"{route}=none"])).manifest is not None


def assert_nothing_is_lost(system, seed, capsys):
    """Test the property, and return how many suppressed findings moved to another line."""
    rng = random.Random(f"{system.name} {seed}")
    data = without_safeguards(read(system.read_bytes(), system.name).data)
    text = yaml.safe_dump(data, sort_keys=False, width=1000, default_flow_style=None if seed % 2 else False)
    FILE.write_bytes(text.encode())
    findings = list(risks().values())
    text = with_comments(text, [finding for finding in findings if rng.random() < 0.7], rng)
    FILE.write_bytes(text.encode())
    before = risks()
    routes = sorted({finding.path for finding in findings if finding.path.rpartition(".")[2] in SAFEGUARDS})
    answers = [f"{route}: none" for route in routes if can_answer_none(route, text, data)]
    settings = [f"note{index}: {spelling}" for index, spelling in enumerate(SPELLINGS)]
    section = next(section for section in ("datastores", "caches", "brokers") if section in data)
    answers += [f"{section}.{next(iter(data[section]))}.settings.{setting}" for setting in settings]
    pasted = "".join(f"    {answer}  # answer {index}.\n" for index, answer in enumerate(answers))
    FILE.write_bytes((text + pasted).encode())

    main(["check", "--fix", "--quiet"])

    printed = capsys.readouterr().err
    fixed = read(FILE.read_bytes(), FILE.name)
    after = risks()
    old_spans = read(text.encode(), FILE.name).spans
    moved = 0
    for key in before.keys() & after.keys():
        assert after[key].suppressed == before[key].suppressed, key
        has_moved = old_spans.path_on(before[key].place.line) != fixed.spans.path_on(after[key].place.line)
        moved += bool(has_moved and after[key].suppressed)
    kept = " ".join(comment.text for comment in all_comments(fixed))
    for words in re.findall(r"(?:reason|remark|answer) \d+\.", text + pasted):
        assert words in kept or (words.startswith("reason") and words in printed)
    assert not list(not_kept(data, fixed.data))
    assert all(setting in fixed.text for setting in settings)
    assert main(["check", "--diff"]) == 0
    return moved


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("seed", range(2))
@pytest.mark.parametrize("system", SYSTEMS, ids=lambda path: path.name.partition(".")[0])
def test_nothing_is_lost(system, seed, capsys):
    assert_nothing_is_lost(system, seed, capsys)


@pytest.mark.tier("ci")
def test_the_property_moves_findings(capsys):
    assert assert_nothing_is_lost(FIXTURES / "sound/three-tier.archlint.yaml", 0, capsys) >= 2
