"""A findings report is there only if this run has written it: an older one, committed perhaps, is gone."""

from __future__ import annotations

import os
import shutil
import stat
from itertools import product
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from archlint.cli.overwrite_guard.old_reports import is_report
from archlint.report import FORMATS
from archlint.report.findings import question_progress
from archlint.report.style import wrapped

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")

OLD_REPORTS = Path(__file__).with_name("old_reports")
MANIFEST = "archlint: 1\nsystem: {name: shop}\nservices: {web: {replicas: 3}}\n"
USERS_FILES = (
    "TOKEN=abc\n",
    'resource "aws_db_instance" "orders" {\n  multi_az = true\n}\n',
    '{"tool": {"name": "other"}, "findings": [], "runs": []}',
    '[{"name": "web"}]',
    "# Notes\n\n    no findings in 1 file, 1 component\n",
    "no findings in 1 file, 1 component\nAsk the team why.\n",
    "### archlint: how we use it\n\nRun it before each release.\n",
    '<?xml version="1.0"?>\n<testsuites name="pytest"/>',
    '[{"check_name": "no-unused-vars", "fingerprint": "7815696ecbf1c96e6894b779456d330e"}]',
    "::warning file=app.js,line=1,title=Lint::Missing semicolon\n",
    "assumed: true\nitems:\n  - a\n",
    "no findings in 1 file, 1 component. Passed.\nJudged as of 2026-11-15.\n\nNotes:\n  ask the team\n",
    "no findings in 1 file, 1 component\nRan 1 check as of 2026-11-15.\nPassed.\n\nNotes:\n  ask the team\n",
    "Passed: no findings in 1 file, 1 component.\n\nNotes:\n  ask the team\n",
    "Missing information (ask the team)\n  backups\n",
    "Release notes\nPassed: no findings in 1 file, 1 component.\n",
    "Environment: staging\nPassed.\n",
    "Passed: 12 tests.\n",
)


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("ARCHLINT_CONFIG", raising=False)
    (tmp_path / ".git").mkdir()
    Path("archlint.yaml").write_text(MANIFEST)
    Path("compose.yaml").write_text("services: {web: {image: nginx}}")
    for name in ("old", "second"):
        Path(name).write_text("nothing found")
    return tmp_path


@pytest.mark.parametrize(
    "command",
    [
        "check nowhere -o old",
        "check --select NONE999 --output old",
        "check --baseline gone.json --output json=old",
        "check --config gone.toml -oold",
        "check --profile lenient --output=json=old --output second",
        "check --output old --no-such-option",
        "check --output old --output second",
    ],
)
def test_a_run_that_fails_leaves_no_old_report(command: str, archlint: Run) -> None:
    assert archlint(*command.split()).code == 2
    assert not Path("old").exists()
    assert Path("second").exists() != ("second" in command)


def test_a_broken_configuration_leaves_no_old_report(archlint: Run) -> None:
    Path("archlint.toml").write_text("[")
    assert archlint("check", "--output", "sarif=old").code == 2
    assert not Path("old").exists()


def test_the_reports_of_a_configuration_are_withdrawn_too(archlint: Run) -> None:
    archlint("check", "-o", "old", "-o", "json=second")
    Path("archlint.toml").write_text('output = ["old", "json=second"]\nbaseline = "gone.json"')
    assert archlint("check").code == 2
    assert not Path("old").exists()
    assert not Path("second").exists()


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("format", FORMATS)
@pytest.mark.parametrize("text", USERS_FILES)
def test_a_configured_report_replaces_no_other_file(format: str, text: str, archlint: Run) -> None:
    Path("old").write_text(text)
    shutil.copy(OLD_REPORTS / "json.first.txt", "second")
    Path("archlint.toml").write_text(f'output = ["json=second", "{format}=old"]')
    result = archlint("check")
    assert result.code == 2
    assert f"old (`output` in the configuration), which isn't an archlint {format} report" in result.err
    assert Path("old").read_text() == text
    assert Path("second").exists()


@pytest.mark.tier("ci", one_in=5)
@pytest.mark.parametrize("format", FORMATS)
@pytest.mark.parametrize(
    "options",
    [
        "",
        "--quiet",
        "--statistics",
        "--quiet --statistics",
        "--show-unknown",
        "--color always",
        "--set services.web.replicas=1",
        "--from auto",
    ],
)
@pytest.mark.parametrize("flows", ["", "flows: {buy: {entry: web, slo: 99.9%}}"])
def test_a_configured_report_replaces_that_of_the_last_run(
    format: str, options: str, flows: str, archlint: Run
) -> None:
    Path("archlint.yaml").write_text(MANIFEST.replace("3", "1" if flows else "3") + flows)
    Path("old").write_text("")
    Path("archlint.toml").write_text(f'format = "{format}"\noutput = "old"')
    assert [archlint("check", "--exit-zero", *options.split()).code for _ in range(2)] == [0, 0]


@pytest.mark.parametrize("old", sorted(OLD_REPORTS.iterdir()), ids=lambda path: path.name)
def test_recorded_reports_are_known(old: Path) -> None:
    assert is_report(old.read_text(encoding="utf-8"), old.name.split(".")[0])


def test_a_quiet_report_of_a_change_is_known() -> None:
    assert is_report("main.tf:6: Blocked:\n  - multi_az = true\n  Fix: Revert the edit.\n", "text")


@pytest.mark.parametrize("text", USERS_FILES)
def test_other_files_are_not_reports(text: str) -> None:
    assert [format for format in FORMATS if is_report(text, format)] == []


@pytest.mark.parametrize(
    "first",
    [
        "Read environment 'eu' (not production): 2 files, 1 component.",
        "Other questions",
        question_progress.CLOSING_LINE,
        question_progress.ONLY_FINDINGS_LEFT,
        question_progress.AFTER_FINDINGS,
        "Suppressed earlier, but now worse: archlint.yaml:4:3 LAW120: 'web' has only 1 replica.",
        "Expired: archlint.yaml:9: the LAW120 waiver expired on 2026-11-01.",
        "This change disables LAW120.",
        "archlint.yaml:4: LAW120 is no longer checked: `replicas` was deleted.",
        "Declared harmless: `duplicates` on 'web' is now harmless (archlint.yaml:4).",
        "Deleted, and not covered by any check: mountPath was /tmp (web.yaml:31).",
        "Unused, so not compared: old.yaml (nothing deploys it).",
        "Other systems read: 'billing'.",
        "'payments' accepted 1 risk in 'shop' (see `archlint check --show-accepted`).",
        "If dev/compose.yaml deploys to production, list it under `roles` in the configuration.",
        "No new findings since main.",
        "Findings don't fail this run (`--fail-on never`).",
    ],
)
def test_rare_first_and_last_lines_are_known(first: str) -> None:
    ends = (
        "Passed: no new findings since main; 1 file compared.",
        "Passed: this change relaxes the checks; no new findings since main.",
        "Incomplete: 1 file not checked; no new findings since main.",
        "Failed: 1 finding made worse and 1 waiver extended since main (1 error).",
        "Failed: a changed file wasn't checked (`--fail-on-not-judged`).",
        "1 error, 2 warnings; no verdict: no files were read.",
        "Ran 1 check as of 2026-11-15.\nIncomplete.",
        "Ran 1 check as of 2026-11-15.\nFailed: some checks couldn't run.",
    )
    for end, columns in product(ends, (40, 100)):
        lines = [line for text in f"{first}\n{end}".split("\n") for line in wrapped(text, columns, "", "  ")]
        assert is_report("\n".join(lines), "text"), lines


def test_a_configured_baseline_replaces_no_other_file(archlint: Run) -> None:
    Path("archlint.toml").write_text('baseline = "old"')
    assert [archlint("baseline", action).code for action in ("write", "prune")] == [2, 2]
    assert Path("old").read_text() == "nothing found"


@pytest.mark.parametrize("option", ["--help", "--show-files", "--show-settings"])
def test_what_checks_nothing_deletes_nothing(option: str, archlint: Run) -> None:
    assert archlint("check", "-o", "old", option).code == 0
    assert Path("old").read_text() == "nothing found"


@pytest.mark.parametrize("arguments", [("-o", "archlint.yaml"), ("shop.yaml", "-o", "./shop.yaml")])
def test_a_report_never_takes_the_place_of_what_is_read(arguments: tuple[str, ...], archlint: Run) -> None:
    Path("shop.yaml").write_text(MANIFEST)
    result = archlint("check", *arguments)
    assert result.code == 2
    assert result.err.startswith(f"error: cannot write {arguments[-1]}: it is an input to this run")
    assert Path("shop.yaml").read_text() == Path("archlint.yaml").read_text() == MANIFEST


@pytest.mark.parametrize("read", ["archlint.toml", "base.toml", "rules.yaml", "known.json"])
def test_a_configuration_does_not_replace_what_says_how_the_run_is_done(read: str, archlint: Run) -> None:
    Path("base.toml").write_text('rules = "rules.yaml"\nbaseline = "known.json"\n')
    Path("rules.yaml").write_text("rules: []\n")
    assert archlint("baseline", "write", "--baseline", "known.json").code == 0
    Path("archlint.toml").write_text(f'extend = "base.toml"\noutput = "./{read}"\n')
    before = Path(read).read_text()
    result = archlint("check")
    assert result.code == 2
    assert f"{read}: it is an input to this run; choose another report file" in result.err
    assert Path(read).read_text() == before


@pytest.mark.needs("permissions")
def test_a_new_report_has_the_permissions_of_the_old_one(archlint: Run) -> None:
    os.chmod("old", 0o604)
    archlint("check", "-o", "old")
    assert stat.S_IMODE(os.stat("old").st_mode) == 0o604
    assert "nothing found" not in Path("old").read_text()


def test_an_empty_file_that_a_pipeline_has_made_ready_stays(
    archlint: Run, tmp_path_factory: pytest.TempPathFactory
) -> None:
    ready = tmp_path_factory.mktemp("runner") / "summary"
    for text, stays in (("", True), ("old", False)):
        ready.write_text(text)
        assert archlint("check", "nowhere", "--output", f"markdown={ready}").code == 2
        assert ready.exists() is stays
    Path("empty").touch()
    assert archlint("check", "nowhere", "-o", "empty").code == 2
    assert not Path("empty").exists()


def test_a_full_report_of_deployment_files_without_findings_is_replaced(archlint: Run) -> None:
    Path("archlint.toml").write_text('output = "full=report"')
    command = "check", "--from", "auto", ".", "--select", "KUB"
    assert [archlint(*command).code, archlint(*command).code] == [0, 0]
