"""Compare the working tree's speed with a commit's: `python -m benchmarks.slowdown [--check] [COMMIT]`.

Both are installed from wheels, and each has its own cache. In each round they run at the same time on one core, so a
busy machine slows both alike. The result is the median ratio of their CPU times.
"""

from __future__ import annotations

import argparse
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from benchmarks.cliffs import impatient
from benchmarks.cold_start import checkout
from benchmarks.company import write_company
from benchmarks.gate import GATE, RELEASE, commit
from benchmarks.generate import TODAY, manifest
from benchmarks.repository import write_repository
from benchmarks.run import ORDINARY, BenchmarkError, environment
from benchmarks.shapes import wait_for_seconds
from benchmarks.waiting import pin_to_cores
from tools.wheel import ROOT

DEFAULT_COMMIT = "6f08825ab"
MAX_RATIO = 1.05
_CHECK = ("check", "--no-cache", "--exit-zero")
_HOOK = ("check", "--exit-zero", *GATE)


@dataclass(frozen=True, slots=True)
class Workload:
    """A command in a folder that `write` fills. `edit` makes a different change before each round."""

    name: str
    arguments: tuple[str, ...]
    write: Callable[[Path], object]
    rounds: int
    edit: Callable[[Path, int], object] | None = None


def _write_manifest(folder: Path, text: str) -> None:
    (folder / "archlint.yaml").write_text(text, "utf-8")


def _write_deployments(folder: Path) -> None:
    write_repository(folder)
    _edit_readme(folder, 0)
    commit(folder)


def _edit_readme(folder: Path, number: int) -> None:
    (folder / "README.md").write_text(f"Shop {number}.\n", "utf-8")


def _edit_release(folder: Path, number: int) -> None:
    subprocess.run(["git", "checkout", "--quiet", "--", RELEASE], cwd=folder, check=True)
    text = (folder / RELEASE).read_text("utf-8")
    (folder / RELEASE).write_text(text.replace("replicaCount: 4", f"replicaCount: {4 + number}"), "utf-8")


WORKLOADS = (
    Workload("a small manifest", _CHECK, lambda folder: _write_manifest(folder, ORDINARY.read_text("utf-8")), 15),
    Workload("3,000 services", _CHECK, lambda folder: _write_manifest(folder, manifest(3_000)), 3),
    Workload("1,000 services with many findings", _CHECK, lambda folder: _write_manifest(folder, impatient(1_000)), 5),
    Workload("`impact` of 1,000 services", ("impact",), lambda folder: _write_manifest(folder, manifest(1_000)), 5),
    Workload("a company of 60 manifests", _CHECK, lambda folder: write_company(60, folder), 3),
    Workload("the hook on 4,000 files, for a README", _HOOK, _write_deployments, 15, _edit_readme),
    Workload("the hook on 4,000 files, for a Helm release", _HOOK, _write_deployments, 3, _edit_release),
)


def _start(command: Sequence[str], folder: Path, scratch: Path) -> subprocess.Popen[bytes]:
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("ARCHLINT_", "PYTHON"))}
    variables |= {"XDG_CACHE_HOME": str(scratch), "ARCHLINT_TODAY": TODAY}
    with open(scratch / "errors", "wb") as errors:
        return subprocess.Popen(
            command, cwd=folder, env=variables, stdout=subprocess.DEVNULL, stderr=errors, preexec_fn=pin_to_cores
        )


def _run_together(commands: Sequence[Sequence[str]], folder: Path, scratches: Sequence[Path]) -> list[float]:
    """Return the CPU time of each command. Raises BenchmarkError if one fails, because a crash is fast."""
    processes = [_start(command, folder, scratch) for command, scratch in zip(commands, scratches, strict=True)]
    seconds = list(map(wait_for_seconds, processes))
    for process, command, scratch in zip(processes, commands, scratches, strict=True):
        if process.returncode != 0:
            errors = (scratch / "errors").read_text("utf-8", errors="replace")
            raise BenchmarkError(f"`{' '.join(command)}` exits with {process.returncode}:\n{errors}")
    return seconds


def measure_ratios(workload: Workload, old: Sequence[str], new: Sequence[str]) -> list[float]:
    """Return the CPU time of the new program divided by that of the old one, for each round."""
    commands = [(*program, *workload.arguments) for program in (old, new)]
    with tempfile.TemporaryDirectory() as name:
        folder, *scratches = (Path(name, part) for part in ("input", "old", "new"))
        for path in (folder, *scratches):
            path.mkdir()
        workload.write(folder)
        ratios = []
        for number in range(1, workload.rounds + 2):
            if workload.edit is not None:
                workload.edit(folder, number)
            old_seconds, new_seconds = _run_together(commands, folder, scratches)
            ratios.append(new_seconds / old_seconds)
    return ratios[1:]  # the first round fills the caches


def _compare(old: Sequence[str], new: Sequence[str]) -> list[str]:
    """Print a table of the ratios, and return the names of the workloads that have slowed down."""
    slower = []
    print("| run | ratio | range of the rounds | |\n|---|--:|--:|---|")
    for workload in WORKLOADS:
        ratios = measure_ratios(workload, old, new)
        median = statistics.median(ratios)
        verdict = ""
        if median > MAX_RATIO:
            slower.append(workload.name)
            verdict = "**slower**"
        print(f"| {workload.name} | {median:.2f}x | {min(ratios):.2f} to {max(ratios):.2f} | {verdict} |", flush=True)
    return slower


def resolve_commit(name: str) -> str:
    """Return the short id of a commit. A clone doesn't know names such as `origin/main` as the checkout does."""
    command = ["git", "rev-parse", "--quiet", "--verify", "--short", "--end-of-options", f"{name}^{{commit}}"]
    result = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True)
    if result.returncode != 0:
        raise BenchmarkError(f"git has no commit `{name}`. In a shallow clone, run `git fetch --unshallow`.")
    return result.stdout.strip()


def _compare_with_commit(name: str) -> list[str]:
    commit_id = resolve_commit(name)
    print(f"CPU time of the working tree, relative to commit {commit_id}:\n", flush=True)
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary)
        old = environment(folder / "old", checkout(commit_id, folder / "source"), ())
        new = environment(folder / "new", ROOT, ())
        return _compare([str(old / "archlint")], [str(new / "archlint")])


def main(arguments: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(description="compare the working tree's speed with a commit's")
    parser.add_argument("commit", nargs="?", default=DEFAULT_COMMIT, help="default: %(default)s")
    parser.add_argument("--check", action="store_true", help=f"exit with 1 if a run takes over {MAX_RATIO}x as long")
    options = parser.parse_args(arguments)
    try:
        slower = _compare_with_commit(options.commit)
    except BenchmarkError as error:
        print(error, file=sys.stderr)
        return 2
    print(f"\nRuns that take over {MAX_RATIO}x as long as at {options.commit}: {'; '.join(slower) or 'none'}.")
    return 1 if slower and options.check else 0


if __name__ == "__main__":
    sys.exit(main())
