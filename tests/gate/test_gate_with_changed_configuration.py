"""`--new-since`: a change does not decide what of it is ignored, and the report says that it tries."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from tests.support.command_line import Result, Run

pytestmark = pytest.mark.tier("ci")

CODE = "PRM070"
SAFE = """\
archlint: 1
system: {name: shop}
services:
  web:
    replicas: 3
    calls: [{to: ledger, access: write, timeout: 1s, idempotency: natural, retries: {attempts: 3}}]
datastores: {ledger: {nodes: 1}}
"""
RISKY = SAFE.replace("idempotency: natural", "idempotency: none")
IGNORED = RISKY.replace("}}]", f"}}}}] # archlint: ignore[{CODE}] known")
WAIVED = f"{RISKY}waivers: [{{check: {CODE}, owner: me, reason: known, until: 2027-01-01}}]\n"
OPTIONS = ("check", "--select", "PRM", "--format", "json", "--today", "2026-11-15", "--new-since", "main")


@pytest.fixture(autouse=True)
def repository(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("ARCHLINT_CONFIG", raising=False)
    for name in ("GIT_CONFIG_GLOBAL", "GIT_CONFIG_SYSTEM"):
        monkeypatch.setenv(name, os.devnull)
    for role in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{role}_NAME", "nobody")
        monkeypatch.setenv(f"GIT_{role}_EMAIL", "nobody@example.org")
    git("init", "-q", "-b", "main")
    return tmp_path


def git(*arguments: str) -> None:
    subprocess.run(["git", *arguments], check=True, capture_output=True)


def write(files: dict[str, str]) -> None:
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)


def stood(**files: str) -> None:
    """What main has; the names with `_` for a dot."""
    write({"archlint.yaml": SAFE} | {name.replace("_", "."): text for name, text in files.items()})
    git("add", "--all")
    git("commit", "-q", "-m", "main")


def notes(result: Result) -> str:
    """On standard error, and in the report."""
    said = [line.removeprefix("note: ") for line in result.err.splitlines()]
    assert json.loads(result.out).get("notes", []) == said
    return "\n".join(said)


def is_found(result: Result) -> bool:
    found = [finding["suppressed"] for finding in json.loads(result.out)["findings"] if finding["code"] == CODE]
    return None in found


CONFIGURATIONS = {
    "ignore": 'ignore = ["PRM"]',
    "select": "select = []",
    "per-file-ignores": '[per-file-ignores]\n"*.yaml" = ["PRM070"]',
    "severity": 'severity.PRM070 = "info"',
    "fail-on": 'fail-on = "never"',
    "exclude": 'exclude = ["*.yaml"]',
    "baseline": 'baseline = "accepted.json"',
}


@pytest.mark.parametrize("key", CONFIGURATIONS)
@pytest.mark.parametrize("file", ["archlint.toml", ".archlint.toml"])
def test_a_configuration_that_the_change_brings_decides_nothing(key: str, file: str, archlint: Run) -> None:
    stood()
    write({"archlint.yaml": RISKY})
    archlint("baseline", "write", "--baseline", "accepted.json", "--today", "2026-11-15")
    write({file: CONFIGURATIONS[key]})
    options = [option for option in OPTIONS if option not in ("--select", "PRM")]
    result = archlint(*options)
    assert (result.code, is_found(result)) == (1, True)
    assert notes(result).startswith(f"{file} changed since main (")
    assert notes(result).endswith("), but the old version applies until this is merged")


def test_a_configuration_that_the_change_loosens_or_deletes_decides_as_it_was(archlint: Run) -> None:
    stood(archlint_toml='[severity]\nPRM070 = "error"\n', sub__archlint_toml="")
    for change in ('severity.PRM070 = "info"', 'severity.PRM070 = "error"\nignore = ["PRM070"]', None):
        write({"archlint.yaml": RISKY, "archlint.toml": change or ""})
        if change is None:
            Path("archlint.toml").unlink()
        result = archlint(*OPTIONS)
        assert (result.code, is_found(result)) == (1, True)
        assert notes(result).startswith("archlint.toml changed since main (")


def test_what_stood_there_still_counts(archlint: Run) -> None:
    """And without a change of it there is no note."""
    write({"archlint.yaml": RISKY})
    archlint("baseline", "write", "--select", CODE, "--today", "2026-11-15")
    accepted = Path(".archlint-baseline.json").read_text()
    for name, text in (("archlint_toml", 'ignore = ["PRM070"]'), ("_archlint-baseline_json", accepted)):
        stood(**{name: text})
        write({"archlint.yaml": RISKY})
        arguments = ("--baseline", ".archlint-baseline.json") if "baseline" in name else ()
        result = archlint(*(option for option in OPTIONS if option not in ("--select", "PRM")), *arguments)
        assert not is_found(result), name
        assert notes(result) == ""
        git("rm", "-q", "-f", name.replace("_", "."))


def test_entries_that_the_change_adds_to_a_baseline_do_not_count(archlint: Run) -> None:
    write({"archlint.yaml": SAFE})
    archlint("baseline", "write", "--today", "2026-11-15")
    stood()
    write({"archlint.yaml": RISKY})
    archlint("baseline", "write", "--today", "2026-11-15")
    result = archlint(*OPTIONS, "--baseline", ".archlint-baseline.json")
    assert (result.code, is_found(result)) == (1, True)
    assert notes(result).startswith(".archlint-baseline.json changed since main (")


@pytest.mark.parametrize(("text", "label"), [(IGNORED, "ignored"), (WAIVED, "waived")])
def test_ignores_and_waivers_that_the_change_adds_do_not_count(text: str, label: str, archlint: Run) -> None:
    stood()
    write({"archlint.yaml": text})
    result = archlint(*OPTIONS)
    assert (result.code, is_found(result)) == (1, True)
    (finding,) = [finding for finding in json.loads(result.out)["findings"] if finding["code"] == CODE]
    assert finding["evidence"][-1]["name"] == label
    assert "can't suppress its own findings" in finding["evidence"][-1]["text"]
    assert archlint("check", "--select", CODE, "--today", "2026-11-15").code == 0


@pytest.mark.parametrize("text", [IGNORED, WAIVED])
@pytest.mark.parametrize(("in_base", "is_new"), [("none", False), ("natural", True)])
def test_ignores_and_waivers_that_stood_there_count_for_what_they_covered(
    text: str, in_base: str, is_new: bool, archlint: Run
) -> None:
    stood(archlint_yaml=text.replace("idempotency: none", f"idempotency: {in_base}"))
    write({"archlint.yaml": "# moved\n" + text})
    result = archlint(*OPTIONS)
    assert (result.code, is_found(result)) == (int(is_new), is_new)


def test_a_waiver_that_the_change_widens_is_a_new_one(archlint: Run) -> None:
    narrow = WAIVED.replace(f"check: {CODE}", f"check: {CODE}, path: services.api")
    stood(archlint_yaml=narrow.replace("idempotency: none", "idempotency: natural"))
    write({"archlint.yaml": WAIVED})
    assert is_found(archlint(*OPTIONS))


def test_a_manifest_that_is_hidden_is_noted(archlint: Run) -> None:
    stood(**{"pay/archlint_yaml": SAFE.replace("shop", "pay"), "old/archlint_yaml": SAFE.replace("shop", "old")})
    git("mv", "pay/archlint.yaml", "pay/hidden.yaml")
    git("mv", "old/archlint.yaml", "old/moved.archlint.yaml")
    line = notes(archlint(*OPTIONS))
    assert line.startswith("pay/archlint.yaml was checked at main (")
    assert line.endswith(") but is no longer checked")
    assert notes(archlint(*OPTIONS, "old")) == ""


@pytest.mark.parametrize("pattern", ["pay/", "*.yaml", "/*"])
def test_a_tracked_manifest_counts_whatever_the_change_does_to_gitignore(archlint: Run, pattern: str) -> None:
    stood(**{"pay/archlint_yaml": SAFE.replace("shop", "pay")})
    write({".gitignore": pattern, "pay/archlint.yaml": RISKY.replace("shop", "pay"), "pay/a.archlint.yaml": "["})
    result = archlint(*OPTIONS)
    assert is_found(result)
    assert "MAN001" not in result.out, "what git does not track stays ignored"


def test_rules_are_those_that_stood_there(archlint: Run) -> None:
    rule = "{code: ACM001, name: few, select: Service, condition: '%s', severity: error, message: few}"
    stood(archlint_toml='rules = "rules.yaml"', rules_yaml=f"rules: [{rule % 'instances.least >= 2'}]")
    write({"rules.yaml": f"rules: [{rule % 'true'}]", "archlint.yaml": SAFE.replace("replicas: 3", "replicas: 1")})
    result = archlint("check", "--format", "json", "--new-since", "main", "--select", "ACM")
    assert result.code == 1
    assert notes(result).startswith("rules.yaml changed since main (")


def test_a_configuration_that_was_broken_stops_no_repair(archlint: Run) -> None:
    stood(archlint_toml='ignore = ["NONE999"]')
    write({"archlint.toml": ""})
    result = archlint(*OPTIONS)
    assert result.code == 0
    assert "the configuration at main fails to load" in result.err


def test_no_note_says_that_a_broken_configuration_applies(archlint: Run) -> None:
    stood(archlint_toml='ignore = ["NONE999"]')
    write({"archlint.toml": 'ignore = ["PRM070"]'})
    result = archlint(*OPTIONS)
    assert "the configuration at main fails to load" in result.err
    assert "the old version applies" not in result.err


def test_annotations_say_it_too(archlint: Run) -> None:
    stood()
    write({"archlint.toml": 'ignore = ["PRM070"]'})
    result = archlint("check", "--format", "github", "--new-since", "main")
    assert "::notice title=archlint::archlint.toml changed since main (" in result.out
