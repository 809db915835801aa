"""`archlint explain` of checks."""

from __future__ import annotations

import json
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from archlint.cli import checks
from archlint.engine import exit_codes
from archlint.engine.findings.results import Fault
from archlint.engine.registry.registry import Registry
from archlint.plugin import Check

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")


@pytest.mark.parametrize("topic", ["ABC001", "abc001", "no-owner", "No-Owner"])
def test_explain_finds_a_check_by_code_or_name(archlint: Run, known: Check, topic: str) -> None:
    result = archlint("explain", topic)
    assert (result.code, result.err) == (0, "")
    assert result.out == (
        "ABC001 no-owner\n\n"
        "A service states no owner.\n\n"
        "Why it matters\n"
        "  Nobody is called.\n\n"
        "At 3 AM\n"
        "  Call everybody.\n\n"
        "Example: risky\n"
        "    services:\n"
        "      checkout: {replicas: 2}\n\n"
        "What it finds\n"
        "  Services without `owner`. Even small ones.\n\n"
        "severity  warning\n"
        "subject   Service\n"
        "needs     owner\n"
        "subsumes  ABC002\n"
        "since     0.2\n"
        "status    stable\n"
        "default   on\n"
        "module    tests.cli.conftest\n"
    )


def test_explain_as_markdown(archlint: Run, known: Check) -> None:
    text = archlint("explain", "ABC001", "--format", "markdown").out
    assert text.startswith("# ABC001 no-owner\n\nA service states no owner.\n\n## Why it matters\n")
    assert "\n\n- **severity**: warning\n" in text
    assert "\n## At 3 AM\n\nCall everybody.\n" in text
    assert "```yaml\nservices:\n  checkout: {replicas: 2}\n```\n" in text


def test_explain_as_json(archlint: Run, known: Check) -> None:
    document = json.loads(archlint("explain", "ABC001", "--format", "json").out)
    assert (document["version"], document["kind"]) == (1, "check")
    assert document["item"]["id"] == "ABC001"
    assert document["item"]["needs"] == ["owner"]
    assert list(document["item"]["sections"]) == ["What it finds", "Why it matters", "At 3 AM"]


def test_explain_on_a_terminal_is_styled(archlint: Run, known: Check) -> None:
    result = archlint("explain", "ABC001", "--color", "always")
    assert "\x1b[" in result.out
    assert "Call everybody." in result.out


def test_explain_into_a_file(archlint: Run, known: Check, tmp_path: Path) -> None:
    file = tmp_path / "page.md"
    result = archlint("explain", "ABC001", "--format", "markdown", "--output", str(file), "--color", "always")
    assert result.out == ""
    assert file.read_text().startswith("# ABC001 no-owner\n")


@pytest.mark.parametrize(
    ("topic", "hint"),
    [
        ("no-ownr", "; did you mean `no-owner`?"),
        ("abc01", "; did you mean `ABC001`?"),
        ("little-law", "; did you mean `littles-law`?"),
        ("amdal", "; did you mean `amdahl`?"),
        ("kafkaa", "; did you mean `kafka`?"),
        ("kafka/partitions", "; did you mean `kafka/partitions_per_cluster`?"),
        ("kafkka/partitions_per_cluster", "; did you mean `kafka/partitions_per_cluster`?"),
        ("kafkka/size", "; did you mean `kafka`?"),
        ("shema-violation", "; did you mean `schema-violation`?"),
        (
            "xyzzy",
            ". Run `archlint explain manifest` for the manifest format, `archlint catalog` for the kinds of topic, "
            "or `archlint catalog KIND` to list one kind",
        ),
    ],
)
def test_explain_suggests_what_was_meant(archlint: Run, known: Check, topic: str, hint: str) -> None:
    result = archlint("explain", topic)
    assert (result.code, result.out) == (exit_codes.USAGE, "")
    assert result.err == f"error: unknown topic `{topic}`{hint}\n"


@pytest.mark.parametrize("topic", ["MAN002", "schema-violation"])
def test_explain_knows_the_errors_of_manifests(archlint: Run, known: Check, topic: str) -> None:
    assert archlint("explain", topic).out.startswith("MAN002 schema-violation\n")


def test_every_check_can_be_explained(archlint, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)  # where no configuration has to be read each time
    items = json.loads(archlint("catalog", "checks", "--format", "json").out)["items"]
    for item in items:
        for format in ("text", "markdown", "json"):
            assert archlint("explain", item["id"], "--format", format).code == 0


def test_a_plug_in_that_does_not_load_is_named_and_the_rest_serves(
    archlint: Run, known: Check, monkeypatch: pytest.MonkeyPatch
) -> None:
    fault = Fault("plug-in", "own", "ImportError: none", "archlint-own 1.2")
    registry = Registry((known,), (fault,), (), {"ABC001": known})
    monkeypatch.setattr("archlint.cli.checks.load_registry", lambda **_: registry)
    for arguments in (("explain", "ABC001"), ("catalog", "checks"), ("catalog",)):
        result = archlint(*arguments)
        assert result.code == exit_codes.USAGE
        assert result.err == "fault: plugin own from archlint-own 1.2 failed: ImportError: none\n"
        assert result.out
    assert checks.known_checks()[1] == exit_codes.USAGE


def test_explain_tells_where_the_limits_of_a_technology_stand(archlint: Run, known: Check) -> None:
    result = archlint("explain", "kafka/nonsense")
    assert (result.code, result.out) == (exit_codes.USAGE, "")
    assert result.err == "error: unknown limit `nonsense` for `kafka`; run `archlint explain kafka` for a list\n"
