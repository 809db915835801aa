"""How long a commit waits in a company of many manifests: `python -m benchmarks.waiting [SYSTEMS]`.

Whole processes, with a cache of their own. Times are the processor's; a run on two cores is measured by the clock,
so that row needs an idle machine. The last report from the cache must equal that of a run without it.
"""

from __future__ import annotations

import argparse
import os
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import yaml

from benchmarks.company import write_company
from benchmarks.generate import TODAY

EDITS = 5


@dataclass(frozen=True, slots=True)
class Measured:
    processor: float
    clock: float
    output: bytes


def pin_to_cores(count: int = 1) -> None:
    """Restrict this process to its first cores, if the platform can."""
    if hasattr(os, "sched_setaffinity"):
        os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:count])


def check(folder: Path, *options: str, cores: int = 1) -> Measured:
    pin = partial(pin_to_cores, cores)
    command = [sys.executable, "-m", "archlint", "check", "--today", str(TODAY), "--exit-zero", *options]
    environment = {**os.environ, "XDG_CACHE_HOME": str(folder.parent / "cache"), "ARCHLINT_NO_CACHE": ""}
    used = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    begun = time.perf_counter()
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, check=True, preexec_fn=pin)
    clock = time.perf_counter() - begun
    return Measured(sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - used, clock, done.stdout)


def events(files: list[Path]) -> float:
    begun = time.process_time()
    for file in files:
        for _ in yaml.parse(file.read_text("utf-8"), Loader=yaml.CSafeLoader):
            pass
    return time.process_time() - begun


def rows(systems: int, folder: Path) -> list[tuple[str, float, float, float | None]]:
    """What was run, its seconds, the seconds that it is compared with, and the aim."""
    files = write_company(systems, folder)
    cold = check(folder).processor
    unchanged = check(folder).processor
    changes = []
    for file in (files[systems * (2 * at + 1) // (2 * EDITS)] for at in range(EDITS)):
        file.write_text(
            file.read_text("utf-8").replace("entry: gateway, peak: ", "entry: gateway, peak: 9", 1), "utf-8"
        )
        changes.append(check(folder))
    one = check(folder, "--no-cache")
    two = check(folder, "--no-cache", cores=2)
    if not changes[-1].output == one.output == two.output:
        sys.exit("the reports from the cache, of one core and of two differ")
    seconds = [change.processor for change in changes]
    return [
        ("cold, filling the cache, against `--no-cache`", cold, one.processor, None),
        (f"one file changed, the median of {EDITS}, against cold", statistics.median(seconds), cold, 0.2),
        ("the slowest of these", max(seconds), cold, None),
        ("nothing changed, against cold", unchanged, cold, 0.05),
        ("the wait on two cores, against one", two.clock, one.clock, None),
        ("the wait on two cores, against events", two.clock, events(files), 8),
    ]


def describe_aim(ratio: float, aim: float | None) -> str:
    """Return a text such as `1.5x, met`, or "" without an aim."""
    if aim is None:
        return ""
    return f"{aim}x, {'met' if ratio <= aim else '**missed**'}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("systems", nargs="?", type=int, default=300)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        measured = rows(arguments.systems, Path(temporary, "company"))
    print(f"| company of {arguments.systems} | seconds | ratio | aim |\n|---|--:|--:|--:|")
    for name, seconds, base, aim in measured:
        print(f"| {name} | {seconds:.1f} | {seconds / base:.2f}x | {describe_aim(seconds / base, aim)} |")


if __name__ == "__main__":
    main()
