"""Count the work of ordinary runs without a clock, and write it as the new budget.

    python tools/work_budget.py

Work is the calls of archlint's functions, plus 500 for each of its modules that a run imports. Its ratios follow those
of processor time, and it is the same on each machine. tests/test_work_budget.py fails at 3% more, or ten more modules.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
BUDGET = ROOT / "benchmarks" / "work_budget.tsv"
PYTHON = (3, 11)
"""The version that the counts are for. Later ones make no call for a comprehension."""
WORK_OF_A_MODULE = 500
TOLERANCE = 0.03
TOO_MANY_MORE_MODULES = 10
"""In a large run, these are less than the tolerance. But each start pays for them."""

_TOTAL = "total"
_IMPORT = "import "
_LEAST_KEPT = 200
"""The budget has a row for each function with so many calls in a run. They only serve to name what grew."""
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
class Work:
    """The work of one run. `parts` has it by function and by import, and `callers` the busiest caller of each."""

    total: int
    parts: Mapping[str, int]
    callers: Mapping[str, str]

    @property
    def modules(self) -> int:
        return sum(1 for part, amount in self.parts.items() if amount and part.startswith(_IMPORT))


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
    return Work(sum(parts.values()), parts, counted["callers"])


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


def read_budget() -> dict[str, Work]:
    """Return the committed work of each run, by its name."""
    lines = (line for line in BUDGET.read_text(encoding="utf-8").splitlines() if not line.startswith("#"))
    heading, totals, *rows = (line.split("\t") for line in lines)
    return {
        name: Work(int(totals[column]), {row[0]: int(row[column]) for row in rows}, {})
        for column, name in enumerate(heading[1:], start=1)
    }


def describe_excess(work: Work, budget: Work) -> str | None:
    """Return by how much the work is over its budget, and what grew most; None if it is within the tolerance."""
    growth = work.total / budget.total - 1
    if growth < TOLERANCE and work.modules - budget.modules < TOO_MANY_MORE_MODULES:
        return None
    lines = [
        f"the work is {work.total:,} ({growth:+.1%}), with {work.modules} modules ({work.modules - budget.modules:+})",
        *describe_growth(work, budget),
        "Remove that work. Or run `make budget`, and say in the commit what users get for it.",
    ]
    return "\n".join(lines)


def describe_growth(work: Work, budget: Work) -> Iterator[str]:
    """Yield a line for each of the functions and imports that grew most, and then the other new imports."""
    growth = {part: amount - budget.parts.get(part, 0) for part, amount in work.parts.items()}
    grown = sorted((part for part in growth if growth[part] >= _LEAST_KEPT), key=lambda part: (-growth[part], part))
    new_imports = [part for part in grown[_MOST_NAMED:] if part.startswith(_IMPORT)]
    for part in (*grown[:_MOST_NAMED], *new_imports):
        caller = f", most often from {work.callers[part]}" if part in work.callers else ""
        yield f"  +{growth[part]:,} {part}{caller}"


def _budget_lines(work_by_run: Mapping[str, Work]) -> Iterator[str]:
    works = work_by_run.values()
    yield "# The work of ordinary runs, with its largest parts. `make budget` writes it: see tools/work_budget.py."
    yield "\t".join(("part", *work_by_run))
    yield "\t".join((_TOTAL, *(str(work.total) for work in works)))
    kept = {part for work in works for part, amount in work.parts.items() if amount >= _LEAST_KEPT}
    for part in sorted(kept):
        yield "\t".join((part, *(str(work.parts.get(part, 0)) for work in works)))


def main() -> None:
    if sys.version_info[:2] != PYTHON:
        sys.exit(f"the budget is for Python {PYTHON[0]}.{PYTHON[1]}: run `make clean budget PYTHON=python3.11`")
    older = read_budget() if BUDGET.exists() else {}
    work_by_run = {run.name: count_work(run) for run in RUNS}
    for name, work in work_by_run.items():
        change = f" ({work.total / older[name].total - 1:+.1%})" if name in older else ""
        print(f"{name}: {work.total:,}{change}")
    BUDGET.write_text("".join(f"{line}\n" for line in _budget_lines(work_by_run)), encoding="utf-8", newline="\n")


if __name__ == "__main__":
    main()
