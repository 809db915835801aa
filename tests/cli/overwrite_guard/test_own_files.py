"""Each command that writes, in a folder full of files that people wrote. `written_by_0.1` is output of that version."""

from __future__ import annotations

import errno
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.cli import output
from archlint.cli.main import COMMANDS, group

pytestmark = pytest.mark.tier("ci")

OLD = Path(__file__).with_name("written_by_0.1")
SHOP = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 3, calls: [db]}
datastores:
  db: {technology: postgresql, nodes: 2, failover: {automatic: true, time: 20s}}
flows:
  buy: {entry: web, peak: 10/s, slo: 99.9%}
"""
BY_HAND = {
    "archlint.yaml": SHOP,
    "other/blog.yaml": "# ours\narchlint: 1\nsystem: {name: blog}\nservices: {www: {}}\n",
    "archlint.toml": 'rules = "rules.yaml"\n',
    "archlint.schema.json": "{}\n",
    "rules.yaml": "rules: []\n",
    "compose.yaml": "services: {web: {image: nginx}}\n",
    "requirements.yaml": "peak: 5/s\n",
    "notes.md": "# Notes\n",
    "package.json": '{"version": 1}\n',
    "docs/README.md": "# Runbook\n\nWritten by us.\n",
    "docs/db.md": "# db\n\nCall Ann.\n\n## Meaning\n\nIt has the orders.\n",
    "docs/alerts.yaml": "groups: []\n",
    "docs/failover-db.json": '{"title": "ours"}\n',
    "docs/load-shop.js": "// ours\n",
}
REPORTS = [
    "check", "impact --of db", "slo", "headroom", "cost", "graph", "report", "obligations", "runbook --format json",
    "baseline write", "drift archlint.yaml --against compose .", "import compose . --format json", "explain LAW020",
    "catalog laws", "plugins", "schema",
]  # fmt: skip
REFUSED = [
    "lsp archlint.yaml",
    "runbook -o docs",
    "runbook --of db -o docs",
    "runbook -o notes.md",
    "runbook -o notes.md/pages",
    "obligations --write notes.md",
    "obligations --write -",
    "obligations --record package.json -o package.json",
    "design requirements.yaml -o archlint.yaml",
    "design requirements.yaml -o notes.md",
    "design requirements.yaml -o requirements.yaml",
    "design requirements.yaml -o requirements.yaml --force",
    "design requirements.yaml -o docs --force",
    "import compose . -o archlint.yaml",
    "import compose . -o compose.yaml --force",
    "import compose . --format json -o compose.yaml",
    "init",
    "export -o archlint.yaml",
    "export -o archlint.toml --force",
    "export -o notes.md",
    "export -o other/blog.yaml",
    "baseline write --baseline notes.md",
    "baseline write --baseline package.json",
    "baseline write --baseline -",
    "baseline write -o notes.md",
    "check --from compose . -o compose.yaml",
    "check -o compose.yaml",
    "gate -o compose.yaml",
    "gate -o json=archlint.yaml",
    "check notes.md -o notes.md --no-such-option",
    "check -o notes.md -o json=archlint.yaml",
    "drift archlint.yaml --against compose . -o compose.yaml",
    "graph -o rules.yaml",
]


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("ARCHLINT_CONFIG", raising=False)
    (tmp_path / ".git").mkdir()
    for name, text in BY_HAND.items():
        Path(name).parent.mkdir(exist_ok=True)
        Path(name).write_text(text)


def files(folder="."):
    return {path.relative_to(folder).as_posix(): path.read_text() for path in Path(folder).rglob("*") if path.is_file()}


def edit(name, old, new):
    text = Path(name).read_text()
    assert old in text
    Path(name).write_text(text.replace(old, new))


def test_every_command_is_tried_here():
    assert {command.split()[0] for command in (*REPORTS, *REFUSED)} == set(COMMANDS) == set(group.list_commands(None))


@pytest.mark.parametrize("command", REFUSED)
def test_a_refusal_changes_nothing(command, archlint):
    result = archlint(*command.split())
    assert (result.code, "rror: " in result.err) == (2, True)
    assert files() == BY_HAND


@pytest.mark.parametrize("command", REPORTS)
def test_a_report_replaces_only_the_file_that_is_named(command, archlint):
    force = () if command == "check" else ("--force",)
    for name in ("archlint.yaml", "other/blog.yaml", "archlint.toml"):
        assert archlint(*command.split(), "-o", name, *force).code == 2
    assert files() == BY_HAND
    shown = archlint(*command.split(), "-o", "-")
    assert archlint(*command.split(), "-o", "notes.md", *force).code == shown.code
    after = files()
    after.pop(".archlint-baseline.json", None)
    assert shown.out
    assert after.pop("notes.md") != BY_HAND["notes.md"]
    assert after == {name: text for name, text in BY_HAND.items() if name != "notes.md"}


@pytest.mark.parametrize("command", ["runbook", "design requirements.yaml", "import compose .", "check"])
def test_a_dash_is_standard_output_and_no_name_is_a_slip(command, archlint):
    assert archlint(*command.split(), "-o", "-").out == archlint(*command.split()).out != ""
    assert archlint(*command.split(), "-o", "").code == 2
    assert files() == BY_HAND


def test_a_report_needs_no_configuration(archlint):
    assert archlint("slo", "--isolated", "-o", "slo.txt").code == 0


def test_a_further_report_can_go_to_standard_output(archlint):
    assert json.loads(archlint("check", "-o", "json=-", "-o", "report.txt").out)["findings"]
    assert set(files()) == {*BY_HAND, "report.txt"}


def test_a_report_does_not_replace_the_baseline(archlint):
    archlint("baseline", "write")
    before = files()
    assert archlint("baseline", "write", "-o", ".archlint-baseline.json").code == 2
    assert files() == before


def test_experiments_are_written_around_the_files_of_people(archlint):
    result = archlint("obligations", "--write", "docs")
    assert (result.code, "kept 3" in result.err) == (0, True)
    assert set(files().items()) > set(BY_HAND.items())


@pytest.mark.parametrize(
    ("command", "source", "old", "new"),
    [
        ("design requirements.yaml -o new.yaml", "requirements.yaml", "5/s", "7/s"),
        ("import compose . -o new.yaml", "compose.yaml", "web", "front"),
    ],
)
def test_a_manifest_is_replaced_only_while_it_is_unedited(command, source, old, new, archlint):
    manifest = Path("new.yaml")
    assert archlint(*command.split()).code == 0
    manifest.write_bytes(b"\xef\xbb\xbf" + manifest.read_bytes().replace(b"\n", b"\r\n"))  # no edit
    edit(source, old, new)
    assert archlint(*command.split()).code == 0
    written = manifest.read_text()
    assert new in written
    for edited in (written + "# mine\n", written.rstrip() + " mine\n", written.replace(new, old), "# mine\n" + written):
        manifest.write_text(edited)
        assert (archlint(*command.split()).code, manifest.read_text()) == (2, edited)
    assert (archlint(*command.split(), "--force").code, manifest.read_text()) == (0, written)


def test_a_design_without_a_checksum_is_replaced_only_if_it_is_the_same(archlint):
    command = ("design", "requirements.yaml", "-o", "new.yaml")
    archlint(*command)
    unmarked = "".join(Path("new.yaml").read_text().splitlines(True)[:-1])
    Path("new.yaml").write_text(unmarked + "x-mine: 1\n")
    assert archlint(*command).code == 2
    Path("new.yaml").write_text(unmarked)
    assert archlint(*command).code == 0


def test_one_command_does_not_replace_the_files_of_another(archlint):
    archlint("import", "compose", ".", "-o", "new.yaml")
    archlint("obligations", "--write", "out")
    before = files()
    assert archlint("design", "requirements.yaml", "-o", "new.yaml").code == archlint("runbook", "-o", "out").code == 2
    assert files() == before


def test_a_runbook_is_written_again_until_somebody_edits_it(archlint):
    archlint("runbook", "-o", "out")
    edit("archlint.yaml", "20s", "45s")
    assert archlint("runbook", "-o", "out").code == 0
    edit("out/db.md", "45s", "45s, or ask Ann")
    before = files()
    result = archlint("runbook", "-o", "out")
    assert (result.code, files()) == (2, before)
    assert "db.md was edited after archlint wrote it" in result.err
    assert archlint("runbook", "-o", "out", "--force").code == 0
    assert "Ann" not in files()["out/db.md"]


def test_generated_files_without_a_mark_are_only_replaced_with_force(archlint):
    shutil.copytree(OLD, "old")
    edit("archlint.yaml", "20s", "45s")
    commands = (("runbook", "-o", "old/runbook"), ("obligations", "--write", "old/proofs"))
    assert [archlint(*command).code for command in commands] == [2, 0]  # `obligations` keeps them, and goes on
    assert files(OLD).items() <= files("old").items()
    assert [archlint(*command, "--force").code for command in commands] == [0, 0]


def test_one_page_leaves_the_index_and_the_alerts_of_all(archlint):
    archlint("runbook", "-o", "out")
    before = files("out")
    edit("archlint.yaml", "20s", "45s")
    assert archlint("runbook", "--of", "db", "-o", "out").code == 0
    assert {name for name, text in before.items() if files("out")[name] != text} == {"db.md"}
    for _ in range(2):
        assert archlint("runbook", "--of", "db", "-o", "alone").err == ""
    assert set(files("alone")) == {"README.md", "alerts.yaml", "db.md"}


def test_another_manifest_does_not_replace_the_alerts_of_the_first(archlint):
    archlint("runbook", "archlint.yaml", "-o", "out")
    before = files()
    result = archlint("runbook", "other/blog.yaml", "-o", "out")
    assert (result.code, "has files generated from archlint.yaml" in result.err, files()) == (2, True, before)
    assert archlint("runbook", "archlint.yaml", "other/blog.yaml", "-o", "out").code == 0
    Path("other/blog.yaml").unlink()
    assert archlint("runbook", "-o", "out").code == 0


def test_pages_of_components_that_are_gone_are_removed_or_named(archlint):
    archlint("runbook", "-o", "out")
    shutil.copy("out/web.md", "out/web-last-year.md")
    Path("out/mine.md").write_text("mine")
    edit("out/db.md", "# db", "# db, by Ann")
    edit("archlint.yaml", "web", "front")
    edit("archlint.yaml", "db", "store")
    notes = archlint("runbook", "-o", "out").err
    assert set(files("out")) == {
        "README.md",
        "alerts.yaml",
        "front.md",
        "store.md",
        "db.md",
        "web-last-year.md",
        "mine.md",
    }
    assert [name for name in ("web.md", "db.md", "web-last-year.md", "mine.md") if name not in notes] == ["mine.md"]


@pytest.mark.needs("symlinks")
def test_a_link_does_not_get_past_the_guard(archlint):
    Path("out").mkdir()
    Path("out/db.md").symlink_to("../notes.md")
    Path("link.txt").symlink_to("archlint.yaml")
    before = files()
    for command in ("runbook -o out", "check -o link.txt", "design requirements.yaml -o link.txt"):
        assert archlint(*command.split()).code == 2
    assert files() == before


def test_a_disk_that_fills_leaves_the_old_runbook_whole(archlint, monkeypatch):
    archlint("runbook", "-o", "out")
    edit("archlint.yaml", "20s", "45s")
    before = files()
    write = output._write_temporary_file

    def full_at_the_last(target, data):
        if target.endswith("alerts.yaml"):
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
        return write(target, data)

    monkeypatch.setattr(output, "_write_temporary_file", full_at_the_last)
    result = archlint("runbook", "-o", "out")
    assert (result.code, "No space left" in result.err, files()) == (2, True, before)


@pytest.mark.skipif(not os.path.exists("/dev/full"), reason="needs the devices of Linux")
@pytest.mark.parametrize(
    ("command", "code"),
    [("--version >/dev/full", 2), ("init --empty other >/dev/full 2>&1", 2), ("check <&- >&- 2>&-", 0)],
)
def test_streams_that_are_full_or_closed(command, code):
    done = subprocess.run(["sh", "-c", f'"$0" -m archlint {command}', sys.executable], capture_output=True, text=True)
    assert (done.returncode, "Traceback" in done.stderr) == (code, False)


@pytest.mark.skipif(not os.path.exists("/dev/fd"), reason="open files have no names here")
def test_a_log_that_is_open_keeps_its_lines(archlint):
    with open("notes.md", "a") as log:
        archlint("check", "-o", f"/dev/fd/{log.fileno()}")
    assert files()["notes.md"].startswith("# Notes\nFor information")


def test_a_name_that_has_no_page_is_said(archlint):
    assert (
        archlint("runbook", "--of", "db", "--of", "wbe").err
        == "error: unknown component 'wbe'; expected one of db, web\n"
    )
    Path("archlint.yaml").write_text("archlint: 1\nsystem: {name: shop}\n")
    assert "has no component" in archlint("runbook").err


def test_the_gate_and_the_list_work_while_experiments_are_written(archlint):
    result = archlint("obligations", "--write", "out", "--fail-on", "never", "--format", "json")
    assert (result.code, len(json.loads(result.out)["obligations"]), "wrote 4 files" in result.err) == (1, 3, True)
