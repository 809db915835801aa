"""No change makes an ordinary run slower unseen. tools/work_budget.py says what is counted."""

import shutil
import sys
from pathlib import Path

import pytest

from tools.work_budget import PYTHON, ROOT, RUNS, Work, count_work, describe_excess, read_budget

pytestmark = [
    pytest.mark.tier("ci"),
    pytest.mark.skipif(sys.version_info[:2] != PYTHON, reason="the counts are for one version of Python"),
    pytest.mark.needs("symlinks"),
]

HOOK_FOR_A_README = next(run for run in RUNS if run.name == "hook-readme")
ANCHOR = "    request = with_sources(request, source, further, objective_for(objective, source))\n"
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


@pytest.mark.parametrize("run", RUNS, ids=lambda run: run.name)
def test_a_run_stays_within_its_budget(run):
    if excess := describe_excess(count_work(run), read_budget()[run.name]):
        pytest.fail(excess, pytrace=False)


def excess_with(folder: Path, line: str, appended: str = "") -> str:
    """Return what the budget says of a copy of archlint whose command `check` has one more line."""
    package = folder / "archlint"
    package.mkdir()
    for entry in (ROOT / "archlint").iterdir():
        if entry.name == "cli":
            shutil.copytree(entry, package / "cli")
        elif entry.name != "__pycache__":
            (package / entry.name).symlink_to(entry)
    command = package / "cli" / "check.py"
    text = command.read_text("utf-8")
    assert ANCHOR in text
    command.write_text(text.replace(ANCHOR, f"{ANCHOR}    {line}\n") + appended, "utf-8")
    return describe_excess(count_work(HOOK_FOR_A_README, folder), count_work(HOOK_FOR_A_README))


def test_a_needless_loop_is_named(tmp_path):
    first_cause = excess_with(tmp_path, "count_again()", LOOP).splitlines()[1]
    assert first_cause.endswith(" report/style.py:visible, most often from cli/check.py:count_again")


def test_ten_needless_imports_are_named(tmp_path):
    excess = excess_with(tmp_path, f"import {', '.join(NEEDLESS)}")
    assert [module for module in NEEDLESS if f"+500 import {module}\n" not in excess] == []


@pytest.mark.parametrize(
    ("calls", "modules", "fails"), [(29_999, 0, False), (30_001, 0, True), (0, 9, False), (0, 10, True)]
)
def test_it_fails_at_3_percent_or_ten_modules(calls, modules, fails):
    imports = {f"import archlint.module_{number}": 500 for number in range(modules)}
    work = Work(1_000_000 + calls + 500 * modules, {"a.py:f": 1_000_000 + calls, **imports}, {})
    assert bool(describe_excess(work, Work(1_000_000, {"a.py:f": 1_000_000}, {}))) == fails
