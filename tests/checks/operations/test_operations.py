"""What fixtures cannot say of the checks of operations: what is not evaluated, and what is no business of theirs."""

from __future__ import annotations

import pytest

from archlint.engine.findings.results import Report
from archlint.testing import lint

HEAD = "archlint: 1\nsystem: {name: shop}\n"


def needs(report: Report, code: str) -> list[tuple[str, ...]]:
    return [group.needs for group in report.not_evaluated if group.code == code]


def severities(report: Report, code: str) -> list[str]:
    return [finding.severity.label for finding in report.findings if finding.code == code]


@pytest.mark.parametrize(("profile", "found"), [("starter", []), ("standard", []), ("strict", ["warning"])])
def test_an_unstated_backup_is_weighed_by_the_profile(profile: str, found: list[str]) -> None:
    report = lint(HEAD + "datastores: {orders: {nodes: 1}}\n", profile=profile)
    assert severities(report, "OPS010") == found
    assert needs(report, "OPS010") == ([] if found else [("backup",)])


@pytest.mark.parametrize("profile", ["starter", "standard", "strict"])
def test_no_backup_stated_is_an_error_in_every_profile(profile: str) -> None:
    report = lint(HEAD + "datastores: {orders: {nodes: 1, backup: none}}\n", profile=profile)
    assert severities(report, "OPS010") == ["error"]


def test_a_projection_that_cannot_be_rebuilt_needs_a_backup() -> None:
    text = "datastores: {index: {backup: none}}\nprojections: {p: {to: index, rebuildable: false}}\n"
    assert severities(lint(HEAD + text), "OPS010") == ["error"]


def test_monitoring_that_says_nothing_of_what_it_runs_on_is_not_evaluated() -> None:
    report = lint(HEAD + "services: {web: {replicas: 2}}\noperations: {monitoring: {signals: [errors]}}\n")
    assert needs(report, "OPS020") == [("operations.monitoring.runs_on",)]


@pytest.mark.parametrize("operations", ["", "operations: {monitoring: none}\n", "operations: {dns: {providers: 2}}\n"])
def test_without_monitoring_there_is_nothing_that_could_depend(operations: str) -> None:
    report = lint(HEAD + "services: {web: {replicas: 2}}\n" + operations)
    assert severities(report, "OPS020") == []
    assert needs(report, "OPS020") == []


def test_a_component_outside_the_run_is_not_evaluated() -> None:
    text = "services: {web: {replicas: 2}}\noperations: {monitoring: {runs_on: [platform/metrics]}}\n"
    assert needs(lint(HEAD + text), "OPS020") == [("operations.monitoring.runs_on",)]


def test_one_cause_of_bad_changes_makes_one_finding() -> None:
    """Each of the checks makes an element of its own for the class of changes."""
    text = """\
services: {web: {replicas: 12, startup: 10s, deploy: {max_surge: 6}, on_bad_input: crash}}
flows: {buy: {entry: web, slo: {availability: 99.9%, window: 30d}}}
operations: {monitoring: {detection: 5m}}
"""
    at_once = "changes: {code: {made_by: machine, validated: false, restore: 2h, steps: none}}\n"
    codes = {finding.code for finding in lint(HEAD + text + at_once).findings}
    assert codes & {"OPS030", "OPS031", "OPS035", "OPS037"} == {"OPS031"}
    often = "changes: {code: {per: 9/day, failure_rate: 9%, restore: 2h, steps: [60%], bake: 1h}}\n"
    codes = {finding.code for finding in lint(HEAD + text + often).findings}
    assert codes & {"LAW104", "OPS037"} == {"LAW104"}
