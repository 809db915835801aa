"""No change makes an ordinary run slower unseen. tools/work_budget.py says what is counted."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tools.work_budget import (
    BUDGET,
    PYTHON,
    ROOT,
    RUNS,
    Budget,
    Totals,
    Work,
    count_work,
    describe_excess,
    exceeds_tolerance,
    lower_budget,
    read_budget,
)

pytestmark = [
    pytest.mark.tier("ci"),
    pytest.mark.skipif(sys.version_info[:2] != PYTHON, reason="the counts are for one version of Python"),
    pytest.mark.needs("symlinks"),
]

HOOK_FOR_A_README = next(run for run in RUNS if run.name == "hook-readme")
ANCHOR = "    if show_accepted:\n        return _show_accepted(request, settings, color)\n"
LOOP = """
def count_again():
    for _ in range(5000):
        visible("a")
"""
NEEDLESS = [
    f"archlint.{name}"
    for name in (
        "analysis.formulas.epidemics", "analysis.formulas.mesh", "analysis.formulas.pareto", "analysis.formulas.relief",
        "analysis.formulas.quorums", "analysis.formulas.windows", "analysis.formulas.polyline", "cli.help_groups",
        "analysis.formulas.nearest", "files.sparse",
    )
]  # fmt: skip
LIMIT = Totals(work=1_000_000, modules=100)
RELEASE = Totals(work=1_100_000, modules=120)
BUDGET_TEXT = """\
# The release is commit abc.
run\twork\tmodules\trelease_work\trelease_modules
hook\t1000000\t100\t1100000\t120
"""


@pytest.mark.parametrize("run", RUNS, ids=lambda run: run.name)
def test_a_run_stays_within_its_budget(run):
    work = count_work(run)
    limit = read_budget()[run.name].limit
    if exceeds_tolerance(work.totals, limit):
        pytest.fail(describe_excess(run, work, limit), pytrace=False)


@pytest.mark.parametrize("run", RUNS, ids=lambda run: run.name)
def test_no_budget_is_above_the_totals_of_the_release(run):
    budget = read_budget()[run.name]
    assert budget.limit.work <= budget.release.work
    assert budget.limit.modules <= budget.release.modules


@pytest.mark.parametrize(
    ("work", "modules", "fails"),
    [
        (1_029_999, 100, False),
        (1_030_000, 100, True),
        (1_000_000, 109, False),
        (1_000_000, 110, True),
        (500_000, 50, False),
        (500_000, 110, True),
        (1_030_000, 50, True),
    ],
)
def test_it_fails_at_3_percent_more_work_or_ten_more_modules(work, modules, fails):
    assert exceeds_tolerance(Totals(work, modules), LIMIT) == fails


@pytest.mark.parametrize(
    ("counted", "new_limit", "is_above", "exit_code"),
    [
        pytest.param(LIMIT, LIMIT, False, 0, id="unchanged"),
        pytest.param(Totals(900_000, 90), Totals(900_000, 90), False, 0, id="less of both"),
        pytest.param(Totals(1_010_000, 101), LIMIT, True, 0, id="a little more"),
        pytest.param(Totals(1_050_000, 100), LIMIT, True, 1, id="too much work"),
        pytest.param(Totals(900_000, 105), Totals(900_000, 100), True, 0, id="less work with more modules"),
        pytest.param(Totals(900_000, 110), Totals(900_000, 100), True, 1, id="less work with too many modules"),
        pytest.param(Totals(1_010_000, 90), Totals(1_000_000, 90), True, 0, id="fewer modules with more work"),
    ],
)
def test_the_budget_is_lowered_but_never_raised(tmp_path, capsys, counted, new_limit, is_above, exit_code):
    file = tmp_path / "budget.tsv"
    file.write_text(BUDGET_TEXT, "utf-8")
    assert lower_budget({"hook": counted}, file) == exit_code
    assert read_budget(file) == {"hook": Budget(new_limit, RELEASE)}
    assert file.read_text("utf-8").startswith("# The release is commit abc.\n")
    assert ("above its budget" in capsys.readouterr().out) == is_above


def git(folder: Path, *arguments: str) -> None:
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.org"]
    subprocess.run(["git", *identity, *arguments], cwd=folder, check=True, capture_output=True)


@pytest.fixture(scope="module")
def repository(tmp_path_factory) -> Path:
    """A copy of the source. One commit adds it with the budget, and a later one adds needless work to `check`."""
    folder = tmp_path_factory.mktemp("budget")
    git(folder, "init")
    git(folder, "commit", "--allow-empty", "--message", "Start")
    for name in ("archlint", "checks", "schemas"):
        shutil.copytree(ROOT / name, folder / name, symlinks=True, ignore=shutil.ignore_patterns("__pycache__"))
    (folder / "benchmarks").mkdir()
    shutil.copy(BUDGET, folder / "benchmarks")
    git(folder, "add", "--all")
    git(folder, "commit", "--message", "Set the budget")
    command = folder / "archlint" / "cli" / "check.py"
    text = command.read_text("utf-8")
    assert ANCHOR in text
    added = f"    count_again()\n    import {', '.join(NEEDLESS)}\n"
    command.write_text(text.replace(ANCHOR, ANCHOR + added) + LOOP, "utf-8")
    git(folder, "commit", "--all", "--message", "Add needless work")
    return folder


def test_a_failure_names_the_loop_and_the_imports_that_were_added(repository):
    work = count_work(HOOK_FOR_A_README, repository)
    limit = read_budget()[HOOK_FOR_A_README.name].limit
    assert exceeds_tolerance(work.totals, limit)
    excess = describe_excess(HOOK_FOR_A_README, work, limit, repository)
    first_cause = excess.splitlines()[2]
    assert first_cause.endswith(" report/style.py:visible, most often from cli/check.py:count_again")
    assert [module for module in NEEDLESS if f"+500 import {module}\n" not in excess] == []


@pytest.mark.parametrize("is_clone", [True, False], ids=["shallow clone", "no repository"])
def test_a_failure_says_when_git_lacks_the_commit_to_compare_with(repository, tmp_path, is_clone):
    if is_clone:
        git(tmp_path, "clone", "--depth=1", "--no-checkout", repository.as_uri(), ".")
    excess = describe_excess(HOOK_FOR_A_README, Work({"a.py:f": 2_000_000}, {}), LIMIT, tmp_path)
    assert "work 2,000,000 (+100.0%)" in excess
    assert "git doesn't have the commit" in excess
