"""Inline ignores: where they act, what they name, and what is malformed in them."""

from __future__ import annotations

import datetime
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from archlint.checks.manifest.suppressions import MalformedIgnore
from archlint.engine.configuration.settings import Settings, uniform_settings
from archlint.engine.findings.results import Fault, Suppressed
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.registry.selection import Layer, selected
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.files.discovery import Source
from archlint.testing import TODAY, lint

if TYPE_CHECKING:
    from archlint.engine.findings.results import Report, ReportedFinding
    from tests.engine.conftest import MakeRegistry

PLAIN = """\
archlint: 1
system: {name: shop}
services:
  checkout:
    calls:
      - timeout: none
        to: ledger
        access: read
  search:
    calls:
      - {to: ledger, access: read, timeout: none}
datastores:
  ledger: {nodes: 3, backup: {every: 1d, location: other-region}}
"""
"""Two calls that wait without end (PRM092), on lines 6 and 11."""


def with_comment(line: int, comment: str, text: str = PLAIN) -> str:
    """The text with a comment at the end of one of its lines."""
    lines = text.splitlines()
    lines[line - 1] += f"  {comment}"
    return "\n".join(lines) + "\n"


def with_line(before: int, comment: str, text: str = PLAIN) -> str:
    """The text with a comment alone on a line, before one of its lines."""
    lines = text.splitlines()
    return "\n".join([*lines[: before - 1], comment, *lines[before - 1 :]]) + "\n"


def ignored(report: Report) -> list[str]:
    """The routes of suppressed findings, which are all inline."""
    found = [finding for finding in report.findings if finding.suppressed is not None]
    assert all(finding.suppressed and finding.suppressed.by == "inline" for finding in found)
    return [finding.path for finding in found]


def hygiene(report: Report, code: str = "") -> list[tuple[str, int, str]]:
    return [
        (f.code, f.place.line, f.message)
        for f in report.findings
        if f.code == code or (not code and f.code in ("MAN014", "MAN016"))
    ]


def first(report: Report, code: str) -> ReportedFinding:
    return next(finding for finding in report.findings if finding.code == code)


MARKED = "# archlint: ignore[PRM092]"
CHECKOUT, SEARCH = "services.checkout.calls[ledger].timeout", "services.search.calls[ledger].timeout"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "acts_on"),
    [
        (with_comment(6, "# archlint: ignore[PRM092] why"), [CHECKOUT]),
        (with_comment(6, "# archlint: ignore[no-timeout]"), [CHECKOUT]),
        (with_comment(6, "# archlint: ignore[OPS010, PRM092]"), [CHECKOUT]),
        (with_line(6, "# archlint: ignore[PRM092]"), [CHECKOUT]),
        (with_line(6, "# archlint: ignore[PRM092]\n\n# so\n      \n      # more"), [CHECKOUT]),
        (with_line(6, "# archlint: ignore[OPS010]\n# archlint: ignore[PRM092]"), [CHECKOUT]),
        (with_line(11, "                # archlint: ignore[PRM092]"), [SEARCH]),
        (with_comment(11, MARKED, with_comment(6, MARKED)), [CHECKOUT, SEARCH]),
        (with_comment(5, "# archlint: ignore[PRM092]"), []),
        (with_comment(7, "# archlint: ignore[PRM092]"), []),
        (with_line(5, "# archlint: ignore[PRM092]"), []),
        (with_line(7, "# archlint: ignore[PRM092]"), []),
        (with_comment(6, "# archlint: ignore[OPS010]"), []),
        (with_comment(6, "# archlint: ignore[PRM09]"), []),
        (with_comment(6, "# archlint: ignore[PRM]"), []),
        (with_comment(6, "# archlint: ignore[ALL]"), []),
        (with_comment(6, "# archlint: ignore[*]"), []),
        (with_comment(6, "# archlint: ignore[prm092]"), []),
        (with_comment(6, "# archlint: ignore"), []),
        (with_comment(6, "# archlint: ignore PRM092"), []),
        (with_comment(6, "# archlint: ignore[]"), []),
        (with_comment(6, "# archlint : ignore[PRM092]"), []),
        (with_comment(6, "# archlint: ignore [PRM092]"), []),
        (with_comment(6, "# archlint: ignore[PRM092"), []),
        (with_comment(6, "# archlint: ignore[PRM092][OPS010]"), []),
        (with_comment(6, "# archlint: ignore[OPS010] # archlint: ignore[PRM092]"), []),
        (with_comment(6, "# archlint: ignore-file[PRM092]"), []),
        (with_comment(6, "# Archlint: ignore[PRM092]"), []),
        (PLAIN.replace("{to: ledger,", f"{{to: ledger, protocol: '{MARKED}',"), []),
        (PLAIN.replace("\n", "\r\n").replace("none\r", "none # archlint: ignore[PRM092]\r", 1), [CHECKOUT]),
    ],
)  # fmt: skip
def test_an_ignore_acts_on_its_line_and_on_nothing_else(text: str, acts_on: list[str]) -> None:
    report = lint(text)
    assert ignored(report) == acts_on
    assert sum(f.code == "PRM092" for f in report.findings) == 2
    assert report.summary.suppressed == len(acts_on)


@pytest.mark.parametrize(
    ("comment", "reason"),
    [
        ("# archlint: ignore[PRM092]", None),
        ("# archlint: ignore[PRM092]   the client gives up.  ", "the client gives up."),
        ("# archlint: ignore[PRM092]: see ADR-7", "see ADR-7"),
        ("#archlint:ignore[ PRM092,no-timeout, ] - see #7", "see #7"),
    ],
)
def test_what_follows_the_brackets_is_the_reason(comment: str, reason: str | None) -> None:
    assert first(lint(with_comment(6, comment)), "PRM092").suppressed == Suppressed("inline", reason)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("comment", "messages"),
    [
        ("# archlint: ignore", ["Expected a check code or name in brackets after `ignore`"]),
        ("# archlint: ignore[ , ]", ["The ignore comment doesn't list any checks"]),
        ("# archlint: ignore [PRM092]", ["Unexpected space between `ignore` and `[`"]),
        ("# archlint: ignore[PRM092", ["The ignore comment has no closing bracket"]),
        ("# archlint: ignore[[PRM092]]", ["The ignore comment has nested brackets"]),
        ("# archlint: ignore-file[PRM092]", ["Unknown archlint directive `ignore-file[PRM092]`"]),
        ("# archlint:", ["Expected a directive after `archlint:`"]),
        ("# archlint : ignore[PRM092]", ["An archlint comment must start with `archlint:`, not `archlint :`"]),
        ("# archlint: ignore[PRM092, LAW]", ["`LAW` is a prefix, not a single check"]),
        ("# archlint: ignore[PRM092, law121]", ["Unknown check or limit `law121`"]),
        ("# archlint: ignore[LAW121 PRM092]", ["Unknown check or limit `LAW121 PRM092`"]),
        ("# archlint: ignore[PRM092, unknown-reference]", ["`unknown-reference` can't be ignored"]),
        *[(f"# archlint: ignore[PRM092, MAN0{n:02}]", [f"`MAN0{n:02}` can't be ignored"])
          for n in (1, 2, 3, 4, 5, 6, 11, 12, 13, 14, 15, 16)],
        ("# archlint: ignore[PRM092, x, y]", ["Unknown check or limit `x`", "Unknown check or limit `y`"]),
    ],
)  # fmt: skip
def test_what_is_malformed_is_a_finding_at_the_comment(comment: str, messages: list[str]) -> None:
    report = lint(with_comment(6, comment))
    assert hygiene(report) == [("MAN016", 6, message) for message in messages]
    assert first(report, "MAN016").place.column == 24


@pytest.mark.parametrize(
    ("name", "remedy"),
    [
        ("PRM0922", "Did you mean `PRM092`?"),
        ("no-timeuot", "Did you mean `no-timeout`?"),
        ("prm092", "Did you mean `PRM092`?"),
        ("qqqqqq", "Use a code or name from `archlint catalog checks`."),
        ("MAN002", "Fix the problem that `MAN002` reports."),
        ("MAN014", "Fix the problem that `MAN014` reports."),
        ("MAN015", "Fix the problem that `MAN015` reports. Or use a waiver."),
        ("PRM", "List each check by its code or name."),
    ],
)
def test_a_wrong_name_comes_with_what_to_do(name: str, remedy: str) -> None:
    assert first(lint(with_comment(6, f"# archlint: ignore[{name}]")), "MAN016").remedy == remedy


def test_each_name_is_unused_by_itself() -> None:
    report = lint(with_comment(6, "# archlint: ignore[OPS020, no-timeout, LAW124] so"))
    assert hygiene(report, "MAN014") == [
        ("MAN014", 6, "The ignore comment for `LAW124` matches no finding on line 6"),
        ("MAN014", 6, "The ignore comment for `OPS020` matches no finding on line 6"),
    ]
    assert ignored(report) == [CHECKOUT]


def linted(text: str, *select: str, overrides: tuple[str, ...] = ()) -> Report:
    registry = load_registry()
    settings = uniform_settings(selected(registry, [Layer(select=select or None)]))
    request = Request(today=TODAY, overrides=overrides)
    return check_sources([Source("a.yaml", text.encode())], request, settings, registry)


UNUSED = with_comment(7, "# archlint: ignore[PRM092, OPS010]")


def unused(report: Report) -> list[str]:
    return [finding.key for finding in report.findings if finding.code == "MAN014"]


def test_unused_is_said_only_of_checks_that_ran() -> None:
    assert unused(linted(UNUSED, "MAN014", "PRM092", "OPS010")) == ["OPS010", "PRM092"]
    assert unused(linted(UNUSED, "MAN014", "PRM092")) == ["PRM092"]
    assert unused(linted(UNUSED, "MAN014")) == []
    assert unused(linted(UNUSED, "PRM092", "OPS010")) == []


def test_unused_is_said_by_the_settings_of_the_file() -> None:
    registry = load_registry()
    few = Settings(tuple(check for check in registry.checks if check.code != "OPS010"))
    every = Settings(registry.checks)
    sources = [Source("a.yaml", UNUSED.encode()), Source("b.yaml", UNUSED.replace("shop", "store").encode())]
    settings = {"a.yaml": few, "b.yaml": every}
    report = check_sources(sources, Request(today=TODAY), settings.__getitem__, registry)
    found = [(finding.file, finding.key) for finding in report.findings if finding.code == "MAN014"]
    assert found == [("a.yaml", "PRM092"), ("b.yaml", "OPS010"), ("b.yaml", "PRM092")]


def test_unused_is_not_said_where_the_file_has_errors() -> None:
    for broken in ("x: 1\n", "jobs: {nightly: {every: 1d, calls: [{to: ledgr}]}}\n"):
        report = lint(UNUSED + broken)
        assert hygiene(report, "MAN014") == []
        assert {finding.code for finding in report.findings} & {"MAN002", "MAN004"}


def test_unused_is_not_said_under_assumptions() -> None:
    text = with_comment(6, "# archlint: ignore[PRM092]")
    assumed = linted(text, overrides=("services.checkout.calls[ledger].timeout=1s",))
    assert (ignored(assumed), unused(assumed)) == ([], [])


def test_unused_is_not_said_of_what_could_not_be_judged() -> None:
    assert unused(lint(with_comment(6, "# archlint: ignore[PRM092]"), profile="starter")) == []


def test_unused_is_not_said_of_a_check_that_failed(registry_from: MakeRegistry) -> None:
    registry = registry_from("""
        @check("ACM001", "broken-check", severity=INFO)
        def broken(service: Service, analyses: Analyses) -> Iterator[Finding]:
            '''Fails.'''
            raise RuntimeError("no")
            yield

        @check("ACM002", "told-ignores", severity=INFO)
        def told(ignore: Ignore, analyses: Analyses) -> Iterator[Finding]:
            '''Tells what is unused.'''
            yield Finding(at=ignore, message=f"{ignore.names} {ignore.unused} {ignore.reason}")
    """)
    report = lint(with_comment(4, "# archlint: ignore[ACM001] a b"), registry=registry)
    assert [f.message for f in report.findings] == ["('ACM001',) () a b"]
    assert [fault.name for fault in report.faults] == ["ACM001"]


def test_what_judges_ignores_cannot_be_ignored(registry_from: MakeRegistry) -> None:
    registry = registry_from("""
        @check("ACM002", "no-ignores", severity=INFO)
        def no_ignores(ignore: Ignore, analyses: Analyses) -> Iterator[Finding]:
            '''No ignores here.'''
            yield Finding(at=ignore, message="; ".join(mistake.message for mistake in ignore.mistakes))
    """)
    report = lint(with_comment(4, "# archlint: ignore[no-ignores]"), registry=registry)
    assert [(f.message, f.suppressed) for f in report.findings] == [("`no-ignores` can't be ignored", None)]


def test_a_name_may_belong_to_a_plug_in_that_did_not_load() -> None:
    registry = replace(load_registry(), faults=(Fault("plug-in", "acme", "ImportError: x", "acme 1.0"),))
    text = with_comment(6, "# archlint: ignore[ACM001, PRM]")
    assert hygiene(lint(text, registry=registry)) == [("MAN016", 6, "`PRM` is a prefix, not a single check")]


LIMITED = """\
archlint: 1
system: {name: shop}
brokers:
  events:
    technology: kafka@3.6
    mode: zookeeper
    nodes: 300
    topics: {orders: {partitions: 400000, replication_factor: 3}}
"""


@pytest.mark.parametrize(
    ("name", "suppresses"),
    [
        ("kafka/partitions_per_cluster", True),
        ("partitions_per_cluster", True),
        ("beyond-recommended", True),
        ("rabbitmq/partitions_per_cluster", False),
        ("partitions_per", False),
        ("kafka", False),
    ],
)
def test_a_limit_is_named_with_or_without_its_technology(name: str, suppresses: bool) -> None:
    report = lint(with_comment(8, f"# archlint: ignore[{name}]", LIMITED))
    assert (first(report, "LIM004").suppressed is not None) is suppresses
    assert bool(hygiene(report, "MAN016")) is not suppresses


def test_an_option_asks_for_a_reason() -> None:
    text = with_comment(6, "# archlint: ignore[PRM092]", with_comment(11, "# archlint: ignore[PRM092] so"))
    registry = load_registry()
    asks = Settings(registry.checks, options={"MAN016": MalformedIgnore(require_reason=True)})
    report = check_sources([Source("a.yaml", text.encode())], Request(today=TODAY), lambda name: asks, registry)
    assert hygiene(report) == [("MAN016", 6, "The ignore comment for `PRM092` gives no reason")]
    assert ignored(report) == [CHECKOUT, SEARCH]
    assert hygiene(lint(text)) == []


def test_only_the_file_of_the_comment_is_meant(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("a.archlint.yaml").write_text(with_comment(6, "# archlint: ignore[PRM092]"))
    Path("b.archlint.yaml").write_text(PLAIN.replace("shop", "store"))
    report = run(Request(today=datetime.date(2026, 11, 15)))
    assert [(f.file, f.path) for f in report.findings if f.suppressed] == [("a.archlint.yaml", CHECKOUT)]


LINES = PLAIN.splitlines()
IGNORE = "# archlint: ignore[PRM092] known"
fillers = st.lists(
    st.sampled_from(["", "   ", "# a word", "      # archlint: ignore[LAW999]", "# archlint is great", "#"]), max_size=4
)


@pytest.mark.tier("ci")
@given(st.sampled_from([6, 11]), st.booleans(), st.lists(fillers, min_size=len(LINES) + 1, max_size=len(LINES) + 1))
def test_comments_and_blank_lines_never_change_what_an_ignore_acts_on(
    line: int, alone: bool, between: list[list[str]]
) -> None:
    """They may stand between an ignore and its line, too."""
    lines: list[str] = []
    for number, text in enumerate(LINES, 1):
        if number == line and alone:
            lines.append(IGNORE)
        lines += between[number - 1]
        lines.append(f"{text}  {IGNORE}" if number == line and not alone else text)
    report = lint("\n".join([*lines, *between[-1]]) + "\n")
    assert ignored(report) == [CHECKOUT if line == 6 else SEARCH]


MOVED = st.permutations([LINES[3:8], LINES[8:11]])


@pytest.mark.tier("ci")
@given(MOVED, st.booleans(), st.integers(0, 3))
def test_an_ignore_moves_with_its_lines(blocks: list[list[str]], alone: bool, gap: int) -> None:
    marked = []
    for block in blocks:
        for text in block:
            mine = text == "      - timeout: none"
            marked += [IGNORE] if mine and alone else []
            marked.append(f"{text} {IGNORE}" if mine and not alone else text)
        marked += ["# between"] * gap
    assert ignored(lint("\n".join([*LINES[:3], *marked, *LINES[11:]]) + "\n")) == [CHECKOUT]
