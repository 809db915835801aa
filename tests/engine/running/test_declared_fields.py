"""A plugin's check runs, or the run says why it doesn't."""

import pytest

from archlint.testing import Mismatch, lint, passes, whole
from tests.support.gate.repository import commit, write

CHECK = """
@check("ACM001", "visited", severity=WARNING, {})
def visited(component: Datastore | Service, analyses: Analyses) -> Iterator[Finding]:
    '''A component was visited.'''
    yield Finding(at=component, message="visited")
"""
MANIFEST = whole("""\
datastores:
  kept: {backup: {retention: 7d}, nodes: 2}
  daily: {backup: {every: 1d}}
  absent: {backup: none}
  tuned: {settings: {log.retention: 3}}
""")


@pytest.mark.parametrize(
    ("arguments", "visited"),
    [
        ('states=("backup.retention",)', "kept absent"),
        ('needs=("backup.retention",)', "kept absent"),
        ('states=("nodes", "backup.retention", "settings")', "kept absent tuned"),
        ('states="nodes"', "kept"),
        ('needs="nodes"', "kept"),
        ('states=["nodes"], applies=bool', "kept"),
        ('states=("settings.log.retention",)', "tuned"),
        ("""needs=('settings["log.retention"]',)""", "tuned"),
        ('states=("nodes", "misspelt")', "kept"),
        ('states=("replicas.max",)', ""),
        ('mentions=("misspelt",)', "kept daily absent tuned"),
    ],
)
def test_the_check_runs_where_its_fields_are_set(registry_from, arguments, visited):
    report = lint(MANIFEST, registry=registry_from(CHECK.format(arguments)))
    assert report.faults == ()
    assert [finding.component for finding in report.findings] == visited.split()


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        ('states=("backup.retension",)', "`backup` has no field `retension`; did you mean `retention`?"),
        ('needs=("nodes", "bakup")', "did you mean `backup`?"),
        ('states=("calls.timeout",)', "through a list"),
        ('needs=("calls[db].timeout",)', "through a list"),
        ('states=("operations.*.latency",)', "wildcards"),
        ('states=("x-pager",)', "custom fields"),
        ('states=("name",)', "no field `name`"),
    ],
)
def test_a_check_that_can_never_run_is_a_fault(registry_from, arguments, reason):
    (fault,) = lint(MANIFEST, registry=registry_from(CHECK.format(arguments))).faults
    assert reason in fault.message


def test_an_unknown_check_does_not_pass(registry_from):
    with pytest.raises(Mismatch, match="unknown check ACM002"):
        passes("ACM002", MANIFEST, registry_from(CHECK.format("")))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("options", [(), ("--new-since", "HEAD")])
@pytest.mark.parametrize(
    ("plugin", "code", "words"),
    [
        (CHECK.format('states=("backup.retention",)'), 0, "ACM001"),
        (CHECK.format('states=("bakup",)'), 3, "can never run"),
        (CHECK.format('states=("nodes", "bakup")'), 0, "may skip some elements"),
        (CHECK.format("") + CHECK.format("").replace("ACM001", "ACM002"), 0, "ACM001 didn't run"),
    ],
    ids=["nested", "misspelt", "partly-misspelt", "shadowed"],
)
def test_the_audit_and_the_gate_say_what_did_not_run(archlint, site, repository, plugin, code, words, options):
    site.module("acme_checks", plugin)
    site.distribution("acme", "1.0", "[archlint.checks]\nacme = acme_checks\n")
    commit({"archlint.yaml": whole("")})
    write({"archlint.yaml": MANIFEST})
    result = archlint("check", "--select", "ACM", "--format", "concise", *options)
    assert result.code == code
    assert words in result.out + result.err
