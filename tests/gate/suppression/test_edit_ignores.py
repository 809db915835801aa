"""`ignore[CODES] this edit: reason` accepts one edit in one change, and nothing else."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace

import pytest

from archlint.gate.diff.comment_lines import lines_that_take_comments
from tests.support.gate.by_edit import (
    ALLOW,
    GATE,
    LIBRARY,
    MANIFEST,
    TWO_WRITERS,
    add_above,
    comments_in,
    paste_comments,
)
from tests.support.gate.repository import commit, edit, git
from tests.support.gate.running import FILES, codes

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

DESK_REPLICAS = 8
ALL_THREE = "# archlint: ignore[LAW130,LAW120,LAW024] this edit: closed for the summer"
TWO_DATABASES = """\
locals {
  days = 14
}
resource "aws_db_instance" "loans" {
  engine                  = "postgres"
  multi_az                = true
  backup_retention_period = local.days
}
resource "aws_db_instance" "fines" {
  engine                  = "postgres"
  multi_az                = true
  backup_retention_period = local.days
}
"""


def scale_desk_down(comment: str = ALL_THREE) -> None:
    commit({MANIFEST: LIBRARY})
    edit(MANIFEST, "replicas: 6", "replicas: 1")
    add_above(MANIFEST, DESK_REPLICAS, comment)


def refusals(findings: list[dict]) -> set[str]:
    return {row["text"] for finding in findings for row in finding["evidence"] if row["name"] == "ignored"}


def with_repeats(findings: list[dict]) -> list[dict]:
    found = [member for finding in findings for member in (finding, *finding.get("repeats", ()))]
    return [finding for finding in found if finding["severity"] != "info"]


def test_the_printed_comment_accepts_all_findings_of_the_edit(archlint):
    commit({MANIFEST: LIBRARY})
    edit(MANIFEST, "replicas: 6", "replicas: 1")
    report = archlint(*GATE, ALLOW).out
    comment = "# archlint: ignore[LAW130/high-load,LAW120,LAW024] this edit: REASON"
    assert comments_in(report) == [(MANIFEST, DESK_REPLICAS, comment)]
    paste_comments(report)
    result = archlint(*GATE, ALLOW)
    assert result.code == 0
    assert "Reason: we take that risk" in " ".join(result.out.split())


@pytest.mark.parametrize("line", ["    replicas: 1  " + ALL_THREE, f"    {ALL_THREE}\n\n    # why\n    replicas: 1"])
def test_it_may_follow_the_line_or_stand_above_other_comments(gate, line):
    commit({MANIFEST: LIBRARY})
    edit(MANIFEST, "    replicas: 6", line)
    assert gate(ALLOW) == []


def test_it_refuses_the_finding_of_another_edit(gate):
    scale_desk_down()
    edit(MANIFEST, "replicas: 5", "replicas: 1")
    assert {(finding["code"], finding["component"]) for finding in with_repeats(gate(ALLOW))} == {
        ("LAW130", "shelf"),
        ("LAW120", "shelf"),
    }


def test_it_refuses_a_finding_of_another_edit_with_the_same_cause(gate):
    commit({MANIFEST: LIBRARY.replace("pool: 10}", "pool: 10, required: false}")})
    edit(MANIFEST, "timeout: 300ms", "timeout: 5s")
    edit(MANIFEST, "timeout: 100ms", "timeout: 5s")
    slow_calls = {finding["path"] for finding in with_repeats(gate(ALLOW)) if finding["code"] == "LAW024"}
    assert len(slow_calls) == 2
    add_above(MANIFEST, 11, "# archlint: ignore[LAW024] this edit: covers are slow anyway")
    (remaining,) = (finding for finding in with_repeats(gate(ALLOW)) if finding["code"] == "LAW024")
    assert "calls[loans]" in remaining["path"]


def test_it_refuses_a_check_that_it_does_not_list(gate):
    scale_desk_down(ALL_THREE.replace(",LAW024", ""))
    assert codes(with_repeats(gate(ALLOW))) == ["LAW024"]


def test_it_does_nothing_above_a_line_that_is_not_edited(gate):
    commit({MANIFEST: LIBRARY})
    edit(MANIFEST, "replicas: 6", "replicas: 1")
    add_above(MANIFEST, 11, ALL_THREE)  # the line of the LAW024 finding
    assert codes(with_repeats(gate(ALLOW))) == ["LAW024", "LAW120", "LAW130"]


@pytest.mark.parametrize("reason", ["", "REASON"])
def test_it_needs_a_reason(gate, reason):
    scale_desk_down(ALL_THREE.replace("closed for the summer", reason))
    findings = with_repeats(gate(ALLOW))
    assert {"LAW024", "LAW120", "LAW130"} <= set(codes(findings))
    assert len(refusals(findings)) == 1


def test_it_needs_allow_new_ignores(gate):
    scale_desk_down()
    findings = with_repeats(gate())
    assert codes(findings) == ["LAW024", "LAW120", "LAW130"]
    refusal = "by this change, but a change can't suppress its own findings without `--allow-new-ignores`"
    assert refusals(findings) == {refusal}


def test_it_refuses_the_data_loss_of_two_datastores(archlint, gate):
    commit({"main.tf": TWO_DATABASES})
    edit("main.tf", "days = 14", "days = 0")
    report = archlint(*GATE, ALLOW, *FILES).out
    assert "this edit" not in report
    add_above("main.tf", 2, "# archlint: ignore[OPS010] this edit: both are rebuilt every night")
    assert {finding["component"] for finding in with_repeats(gate(ALLOW, *FILES))} == {"loans", "fines"}


def test_it_accepts_the_data_loss_of_one_datastore(gate):
    commit({"main.tf": TWO_DATABASES.replace("local.days", "7", 1)})
    edit("main.tf", "days = 14", "days = 0")
    add_above("main.tf", 2, "# archlint: ignore[OPS010] this edit: it is rebuilt every night")
    assert gate(ALLOW, *FILES) == []


def test_it_refuses_a_worse_finding_that_needs_a_waiver(archlint, gate):
    commit({MANIFEST: LIBRARY.replace("pool: 10", "pool: 40")})
    edit(MANIFEST, "pool: 40", "pool: 80")
    assert "under `waivers` in archlint.yaml" in archlint(*GATE, ALLOW).out
    add_above(MANIFEST, 12, "# archlint: ignore[LAW022] this edit: we need them")
    findings = gate(ALLOW)
    assert codes(findings) == ["LAW022"]
    assert len(refusals(findings)) == 1


@pytest.mark.parametrize("moves", [False, True])
def test_it_does_not_hold_for_a_later_change(gate, moves):
    commit({MANIFEST: LIBRARY.replace("    replicas: 6", f"    {ALL_THREE}\n    replicas: 6")})
    if moves:
        edit(MANIFEST, f"    {ALL_THREE}\n", "")
        edit(MANIFEST, "    replicas: 5", f"    {ALL_THREE}\n    replicas: 1")
    else:
        edit(MANIFEST, "replicas: 6", "replicas: 1")
    assert {"LAW120", "LAW130"} <= set(codes(with_repeats(gate(ALLOW))))


def test_an_audit_reports_the_findings_and_no_unused_ignore(archlint):
    scale_desk_down()
    findings = json.loads(archlint("check", "--format", "json").out)["findings"]
    found = {finding["code"] for finding in with_repeats(findings) if not finding["suppressed"]}
    assert found >= {"LAW024", "LAW120", "LAW130"}
    assert "MAN014" not in found


def test_an_unknown_check_in_it_is_reported(gate):
    scale_desk_down(ALL_THREE.replace("LAW024", "LAW024,LAW999"))
    assert codes(gate(ALLOW)) == ["MAN016"]


@pytest.mark.parametrize(
    ("name", "text", "expected"),
    [
        ("main.tf", 'locals {\n  policy = <<EOF\n{"a": 1}\nEOF\n  days = 1\n}', {1, 2, 5, 6}),
        ("stack.json", '{\n  "a": 1\n}', set()),
        ("values.yaml", "web:\n  replicas: 1", {1, 2}),
    ],
)
def test_it_is_only_offered_where_a_comment_is_no_data(name, text, expected):
    file = SimpleNamespace(name=name, head=text.split("\n"))
    assert lines_that_take_comments(file, range(1, 9)) == expected


def test_fix_removes_it_once_the_default_branch_has_it(archlint):
    scale_desk_down()
    git("switch", "-c", "summer")
    commit({})
    archlint("check", "--fix")
    assert ALL_THREE in Path(MANIFEST).read_text(encoding="utf-8")
    git("branch", "-f", "main")
    archlint("check", "--fix")
    assert Path(MANIFEST).read_text(encoding="utf-8") == LIBRARY.replace("replicas: 6", "replicas: 1")


def test_fix_keeps_a_new_copy_of_a_spent_comment(archlint, gate):
    scale_desk_down()
    commit({})
    edit(MANIFEST, "    replicas: 5", f"    {ALL_THREE}\n    replicas: 1")
    archlint("check", "--fix")
    assert gate(ALLOW) == []


def test_one_comment_accepts_the_duplicate_writes_of_two_services(archlint):
    commit({MANIFEST: TWO_WRITERS})
    edit(MANIFEST, "attempts: 1", "attempts: 3, backoff: exponential, base: 100ms, jitter: full")
    report = archlint(*GATE, ALLOW).out
    ((_, _, comment),) = comments_in(report)
    assert "PRM070" in comment
    paste_comments(report)
    assert archlint(*GATE, ALLOW).code == 0
