"""Count the work of ordinary runs without a clock, and lower their budget. It is never raised.

    python tools/work_budget.py

Work is the calls of archlint's functions, plus 500 for each of its modules that a run imports. Its ratios follow those
of CPU time, and it differs by only a few calls between machines. tests/test_work_budget.py fails at 3% more than the
budget, or ten more modules.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
BUDGET = ROOT / "benchmarks" / "work_budget.tsv"
PYTHON = (3, 15)
"""The version that the counts are for. Versions differ in what makes a call."""
WORK_OF_A_MODULE = 500
TOLERANCE = 0.03
TOO_MANY_MORE_MODULES = 10
"""In a large run, these are less than the tolerance. But each start pays for them."""

_SOURCE_FOLDERS = ("archlint", "checks", "schemas")
_IMPORT = "import "
_LEAST_NAMED = 200
"""A failure names a function only if it has this many more calls."""
_MOST_NAMED = 20
_HOOK = "check --new-since HEAD --fail-on warning --allow-new-ignores"
_SMALL = "benchmarks/ordinary.archlint.yaml"
_LARGER = "fixtures/systems/opentelemetry-demo.archlint.yaml"


@dataclass(frozen=True)
class Edit:
    file: str
    old: str
    new: str


@dataclass(frozen=True)
class Run:
    """A command in a new repository. That has `source`, a manifest or a folder; the edit is not committed."""

    name: str
    source: str
    command: str
    edit: Edit | None = None


RUNS = (
    Run("check-small", _SMALL, "check"),
    Run("check-demo", _LARGER, "check"),
    Run("check-risky", "fixtures/systems/payments-risky.archlint.yaml", "check"),
    Run("impact", _LARGER, "impact"),
    Run("hook-manifest", _SMALL, _HOOK, Edit("archlint.yaml", "replicas: 3", "replicas: 1")),
    Run("hook-chart", "examples/bookshop", _HOOK, Edit("chart/values-production.yaml", "20}", "12}")),
    Run("hook-readme", _SMALL, _HOOK, Edit("README.md", "Notes", "More notes")),
)


@dataclass(frozen=True)
class Totals:
    work: int
    modules: int


@dataclass(frozen=True)
class Budget:
    """The limit of a run, and the totals of the release that it was lowered from."""

    limit: Totals
    release: Totals


@dataclass(frozen=True)
class Work:
    """The work of one run. `parts` has it by function and by import, and `callers` the busiest caller of each."""

    parts: Mapping[str, int]
    callers: Mapping[str, str]

    @property
    def totals(self) -> Totals:
        modules = [part for part in self.parts if part.startswith(_IMPORT)]
        return Totals(sum(self.parts.values()), len(modules))


def count_work(run: Run, source: Path = ROOT) -> Work:
    """Return the work of the run in a new process. `source` is the folder that has the package `archlint`."""
    with tempfile.TemporaryDirectory() as scratch:
        repository = Path(scratch, "repository")
        counts = Path(scratch, "counts.json")
        environment = _plain_environment(scratch) | {"PYTHONPATH": str(source)}
        _make_repository(run, repository, environment)
        command = [sys.executable, "-P", str(ROOT / "tools" / "counted_run.py"), str(counts), *run.command.split()]
        done = subprocess.run(command, cwd=repository, env=environment, capture_output=True, text=True)
        if done.returncode > 1 or not counts.exists():
            raise RuntimeError(f"{run.name} exits with {done.returncode}:\n{done.stdout}{done.stderr}")
        counted = json.loads(counts.read_text(encoding="utf-8"))
    parts = {_IMPORT + module: WORK_OF_A_MODULE for module in counted["modules"]} | counted["calls"]
    return Work(parts, counted["callers"])


def _plain_environment(home: str) -> dict[str, str]:
    """Return variables with which no setting of the user, of git or of a pipeline reaches a run."""
    kept = {name: os.environ[name] for name in ("PATH", "SYSTEMROOT") if name in os.environ}
    own = {"ARCHLINT_NO_CACHE": "1", "ARCHLINT_TODAY": "2026-12-29", "PYTHONUTF8": "1", "PYTHONHASHSEED": "0"}
    return kept | own | {"HOME": home, "GIT_CONFIG_NOSYSTEM": "1"}


def _make_repository(run: Run, folder: Path, environment: Mapping[str, str]) -> None:
    if (ROOT / run.source).is_dir():
        shutil.copytree(ROOT / run.source, folder)
    else:
        folder.mkdir()
        shutil.copy(ROOT / run.source, folder / "archlint.yaml")
    (folder / "README.md").write_text("# Notes\n", encoding="utf-8")
    git = ["git", "-c", "user.name=budget", "-c", "user.email=budget@example.org"]
    for arguments in (["init"], ["add", "--all"], ["commit", "--message", "Start"]):
        subprocess.run([*git, *arguments], cwd=folder, env=environment, check=True, capture_output=True)
    if run.edit is not None:
        file = folder / run.edit.file
        file.write_bytes(file.read_bytes().replace(run.edit.old.encode(), run.edit.new.encode(), 1))


def read_budget(file: Path = BUDGET) -> dict[str, Budget]:
    """Return the budget of each run, by its name."""
    _heading, *rows = (line for line in file.read_text(encoding="utf-8").splitlines() if not line.startswith("#"))
    budgets = {}
    for name, *cells in (row.split("\t") for row in rows):
        work, modules, release_work, release_modules = map(int, cells)
        budgets[name] = Budget(Totals(work, modules), Totals(release_work, release_modules))
    return budgets


def _write_budget(file: Path, budgets: Mapping[str, Budget]) -> None:
    """Replace the rows of the file. Its comments, which name the release, stay."""
    lines = [line for line in file.read_text(encoding="utf-8").splitlines() if line.startswith("#")]
    lines.append("run\twork\tmodules\trelease_work\trelease_modules")
    for name, budget in budgets.items():
        cells = (name, budget.limit.work, budget.limit.modules, budget.release.work, budget.release.modules)
        lines.append("\t".join(map(str, cells)))
    file.write_text("".join(f"{line}\n" for line in lines), encoding="utf-8", newline="\n")


def exceeds_tolerance(totals: Totals, limit: Totals) -> bool:
    has_too_much_work = totals.work - limit.work >= TOLERANCE * limit.work
    return has_too_much_work or totals.modules - limit.modules >= TOO_MANY_MORE_MODULES


def describe_change(totals: Totals, before: Totals) -> str:
    """Return a text such as `work 1,030 (+3.0%), 12 modules (+2)`."""
    growth = totals.work / before.work - 1
    return f"work {totals.work:,} ({growth:+.1%}), {totals.modules} modules ({totals.modules - before.modules:+})"


def describe_excess(run: Run, work: Work, limit: Totals, repository: Path = ROOT) -> str:
    """Return by how much a run is over its limit, and what grew since the repository's budget last changed."""
    lines = [f"{run.name} is over its budget: {describe_change(work.totals, limit)}."]
    commit = _last_commit_of_budget(repository)
    if commit is None:
        lines.append("Can't list what grew, because git doesn't have the commit that last changed the budget.")
        lines.append("Run this test in a full clone to see the list.")
    else:
        lines.append(f"Growth since commit {commit}, which last changed the budget:")
        lines.extend(describe_growth(work, _count_commit(run, commit, repository)))
    lines.append("Remove that work, or save as much elsewhere in this run.")
    return "\n".join(lines)


def _last_commit_of_budget(repository: Path) -> str | None:
    """Return the commit that last changed the budget, or None if the history doesn't reach back to it."""
    if not (repository / ".git").exists():
        return None
    commits = _git(repository, "log", "-1", "--format=%h %p", "--", BUDGET.relative_to(ROOT).as_posix()).split()
    # The oldest commit of a shallow clone has no parent, so it seems to add every file.
    has_parent = len(commits) > 1
    return commits[0] if has_parent else None


def _count_commit(run: Run, commit: str, repository: Path) -> Work:
    with tempfile.TemporaryDirectory() as scratch:
        archive = Path(scratch, "source.tar")
        _git(repository, "archive", f"--output={archive}", commit, *_SOURCE_FOLDERS)
        shutil.unpack_archive(archive, scratch)
        return count_work(run, Path(scratch))


def _git(repository: Path, *arguments: str) -> str:
    return subprocess.run(["git", *arguments], cwd=repository, stdout=subprocess.PIPE, text=True, check=True).stdout


def describe_growth(work: Work, before: Work) -> Iterator[str]:
    """Yield a line for each of the functions and imports that grew most, and then the other new imports."""
    growth = {part: amount - before.parts.get(part, 0) for part, amount in work.parts.items()}
    grown = sorted((part for part in growth if growth[part] >= _LEAST_NAMED), key=lambda part: (-growth[part], part))
    new_imports = [part for part in grown[_MOST_NAMED:] if part.startswith(_IMPORT)]
    for part in (*grown[:_MOST_NAMED], *new_imports):
        caller = f", most often from {work.callers[part]}" if part in work.callers else ""
        yield f"  +{growth[part]:,} {part}{caller}"


def lower_budget(totals_by_run: Mapping[str, Totals], file: Path = BUDGET) -> int:
    """Lower each limit in the file that a run stays below, and print the results. Return the exit code."""
    budgets = read_budget(file)
    exit_code = 0
    for name, totals in totals_by_run.items():
        limit = budgets[name].limit
        lowered = Totals(min(limit.work, totals.work), min(limit.modules, totals.modules))
        budgets[name] = replace(budgets[name], limit=lowered)
        line = f"{name}: {describe_change(totals, limit)}"
        if exceeds_tolerance(totals, limit):
            line += ": too far above its budget. tests/test_work_budget.py lists what grew"
            exit_code = 1
        elif lowered != totals:
            line += ": above its budget, but within the tolerance"
        print(line)
    _write_budget(file, budgets)
    return exit_code


def main() -> int:
    if sys.version_info[:2] != PYTHON:
        sys.exit(f"the budget is for Python {PYTHON[0]}.{PYTHON[1]}: run `make clean budget PYTHON=python3.15`")
    return lower_budget({run.name: count_work(run).totals for run in RUNS})


if __name__ == "__main__":
    sys.exit(main())
