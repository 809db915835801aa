"""Known designs, as their makers have published them: nothing is reported, but where a lesson of theirs is ignored."""

from __future__ import annotations

import datetime
from pathlib import Path

import pytest

from archlint.engine.findings.results import ReportedFinding
from archlint.plugin import WARNING
from archlint.testing import lint

DESIGNS = Path(__file__).parents[3] / "fixtures" / "designs"


def reported(text: str) -> list[ReportedFinding]:
    report = lint(text, today=datetime.date(2026, 11, 20))
    assert report.faults == ()
    return [found for found in report.findings if found.severity >= WARNING]


@pytest.mark.parametrize("path", sorted(DESIGNS.glob("*.yaml")), ids=lambda path: path.name.partition(".")[0])
def test_a_known_design_gets_no_finding(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    assert "https://" in text.partition("archlint: 1")[0], "names its source"
    assert [f"{found.place.line} {found.code} {found.message}" for found in reported(text)] == []


@pytest.mark.parametrize(
    ("design", "stated", "instead", "code", "words"),
    [
        # "Avoid replica databases": a retry did not find its key on a replica that lagged, and paid twice.
        (
            "payments-ledger",
            "reads_from: primary              # never a replica",
            "reads_from: replicas",
            "CAP010",
            "reads from replicas of 'keys' that lag by up to 1s",
        ),
        # Posts of people with millions of followers are merged when they are read, and not copied to each follower.
        ("social-feed", "per_request: 75, parallel: 75", "per_request: 700, parallel: 75", "LAW130", "home-timelines"),
        # A snapshot each night keeps a restart below a minute; a year of events does not.
        (
            "order-book",
            "every: 1d, events: 260M",
            "every: none, events: 95G",
            "PAT041",
            "replays 95,000,000,000 events",
        ),
        # All that was ever published has less than 100 GB; a log of each click does not.
        ("publishing-catalogue", "rate: 20/s, mean: 0.5/s", "rate: 20/s, mean: 20/s", "PRM030", "kafka/monolog"),
        # Cells are there so that a bad change reaches one of them.
        (
            "cellular-chat",
            "configuration: {scope: cell, steps: [5%, 50%], bake: 10m",
            "configuration: {scope: global, steps: none",
            "SYS011",
            "reach all cells at once",
        ),
    ],
    ids=lambda value: value if str(value).isupper() else None,
)
def test_a_design_without_its_lesson_gets_a_finding(
    design: str, stated: str, instead: str, code: str, words: str
) -> None:
    text = (DESIGNS / f"{design}.archlint.yaml").read_text(encoding="utf-8")
    assert text.count(stated) == 1
    found = reported(text.replace(stated, instead))
    assert any(one.code == code and words in one.message for one in found), [one.message for one in found]
