"""The comment on a real change says each thing once."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.cli.overwrite_guard.old_reports import is_report
from archlint.report.comment_heading import QUIET_HEADINGS

pytestmark = pytest.mark.tier("ci")

SHOP = """\
archlint: 1
system: {name: shop}
flows:
  order: {entry: web, peak: 200/s, slo: 99.9%}
services:
  web:
    replicas: 4
    calls:
      - {to: orders, access: write, timeout: 1s}
      - {to: carts, access: read, timeout: 1s, required: false}
      - {to: stripe, access: write, timeout: 2s, retries: 2, idempotency: {key: order_id}, required: false}
datastores:
  orders:
    technology: postgresql
    nodes: 3
    failover: {automatic: true, time: 30s}
    backup: {every: 1d}
  carts: {technology: dynamodb}
externals:
  stripe: {technology: stripe}
"""
NO_CARTS = (
    ("      - {to: carts, access: read, timeout: 1s, required: false}\n", ""),
    ("  carts: {technology: dynamodb}\n", ""),
)
DATABASE = 'resource "aws_db_instance" "ledger" {\n  engine = "postgres"\n  backup_retention_period = 7\n}\n'


def commit(files: dict[str, str]) -> None:
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)
    for command in ("init -q", "add .", "-c user.name=test -c user.email=test@example.org commit -qm first"):
        subprocess.run(["git", *command.split()], check=True)


@pytest.fixture
def gate(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def run(*options: str, format: str = "markdown") -> str:
        main(["check", *options, "--new-since=HEAD", "--fail-on=warning", "--allow-new-ignores", f"--format={format}"])
        text = capsys.readouterr().out
        assert format != "markdown" or is_report(text, format)
        return text

    return run


@pytest.fixture
def comment_on(gate):
    def run(*edits: tuple[str, str], format: str = "markdown") -> str:
        commit({"archlint.yaml": SHOP})
        text = SHOP
        for old, new in edits:
            assert old in text
            text = text.replace(old, new)
        Path("archlint.yaml").write_text(text)
        return gate(format=format)

    return run


def open_lines(comment: str) -> list[str]:
    return [line for line in comment.partition("<details>")[0].splitlines() if line]


@pytest.mark.parametrize(
    ("edit", "old_value"),
    [
        (("    backup: {every: 1d}\n", ""), "every: 1d"),
        (("backup: {every: 1d}", "backup: none"), "{every: 1d}"),
        (("{key: order_id}", "none"), r"order\_id"),
        ((", idempotency: {key: order_id}", ""), r"order\_id"),
        (("replicas: 4", "replicas: 1"), "from 4 to 1"),
    ],
)
def test_the_edit_behind_a_stop_is_told_once(comment_on, edit, old_value):
    comment = comment_on(edit)
    shown = "\n".join(open_lines(comment))
    assert shown.startswith("### archlint: failed, 1 blocking edit")
    assert shown.partition("- Fix: ")[0].count(old_value) == 1
    assert (shown.count("- Fix: "), shown.count("# archlint: ignore[")) == (1, 1)
    assert "Not blocking" not in comment


def test_another_edit_on_the_line_of_a_cause_is_not_lost(comment_on):
    comment = comment_on(("{key: order_id}", "none"), ("timeout: 2s", "timeout: 1500ms"))
    call = "'web' -&gt; 'stripe'"
    assert rf"Blocked: `idempotency` on {call} changes from {{key: order\_id}} to none**" in open_lines(comment)[1]
    assert f"- Changed: `timeout` on {call} changes from 2s to 1500ms" in comment.partition("<details>")[2]


def test_the_screen_names_the_mapping_that_becomes_none(comment_on):
    assert "changes from {key: order_id} to none" in comment_on(("{key: order_id}", "none"), format="text")


def test_removed_data_needs_the_first_look(comment_on):
    accepted = ("replicas: 4", "replicas: 1  # archlint: ignore[LAW120] a trial")
    lines = open_lines(comment_on(("99.9%", "99.8%"), accepted, *NO_CARTS))
    assert lines[0].startswith("### archlint: passed, 1 finding suppressed")
    items = lines[lines.index("**Notable edits**") + 1 :][:4]
    assert [item.partition(":")[0] for item in items] == ["- Removed", "- Suppressed", "- Weakened", "- Lowered"]
    assert "datastore 'carts'" in items[0]
    assert items[1].endswith("Reason: a trial")


def test_a_pass_with_nothing_to_look_at_is_two_lines(comment_on):
    heading, line = comment_on(("timeout: 2s", "timeout: 1500ms")).strip().split("\n\n")
    assert heading == "### archlint: passed, no new findings"
    assert line.startswith(
        "Changed: `timeout` on 'web' -&gt; 'stripe' changes from 2s to 1500ms (`archlint.yaml:11`). <sub>"
    )
    assert not heading.startswith(QUIET_HEADINGS)


def test_the_second_line_of_a_larger_pass_unfolds(comment_on):
    call = "      - {to: search, access: read, timeout: 1s, required: false}\n"
    comment = comment_on(("datastores:", f"{call}  search: {{replicas: 3}}\ndatastores:"))
    assert len(open_lines(comment)) == 1
    assert "<details><summary>1 service and 1 call added</summary>" in comment
    assert "- Added: service 'search'" in comment
    assert comment.endswith("</details>\n")


def test_a_change_without_edits_is_worth_no_comment(comment_on):
    comment = comment_on(("services:", "# our code\nservices:"))
    assert comment.startswith(QUIET_HEADINGS)
    assert len(comment.strip().split("\n\n")) == 2


def test_not_checked_names_only_what_the_change_touches(comment_on, gate):
    lines = comment_on(("replicas: 4", "replicas: 1")).splitlines()
    (line,) = (line for line in lines if line.startswith("Missing information"))
    assert "web" in line
    assert "carts" not in line
    assert "carts: " in gate("--show-unknown")


def test_no_path_of_the_machine_is_in_the_comment(gate, tmp_path, monkeypatch):
    commit({"modules/db/main.tf": DATABASE, "pay/main.tf": 'module "db" {\n  source = "../modules/db"\n}\n'})
    Path("modules/db/main.tf").write_text(DATABASE.replace("= 7", "= 0"))
    monkeypatch.chdir("pay")
    comment = gate("--from", "auto", ".", "--objective", "99.9%")
    assert "**error** `modules/db/main.tf:3` OPS010" in comment
    assert tmp_path.name not in comment


def test_a_deleted_manifest_is_named_from_the_root(gate, monkeypatch):
    commit({"shop/archlint.yaml": SHOP, "shop/README.md": ""})
    monkeypatch.chdir("shop")
    Path("archlint.yaml").unlink()
    assert "- Removed: system 'shop' (`shop/archlint.yaml:1`)." in open_lines(gate("--allow-empty"))
