"""How long the gate takes in a repository of 4,000 files, against one cold `check`: `python -m benchmarks.gate`.

Whole processes of an installed wheel, with a cache of their own.
Each report from the cache must equal that of a run without it.
"""

from __future__ import annotations

import datetime
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from benchmarks.repository import write_repository
from benchmarks.waiting import TODAY, check, describe_aim
from tools.wheel import ROOT, build_wheel

SOURCES = ("--from", "auto", "--objective", "99.9%")
GATE = (*SOURCES, "--new-since", "HEAD")
ROUNDS = 3
"""The least time of each run counts: a busy machine only adds to it."""
NEXT_DAY = ("--today", str(datetime.date.fromisoformat(TODAY) + datetime.timedelta(days=1)))
RELEASE = "releases/production/shop7.yaml"


def commit(folder: Path) -> None:
    author = ("-c", "user.name=bench", "-c", "user.email=bench@example.org")
    for arguments in (("init", "-q"), ("add", "-A"), (*author, "commit", "-qm", "step")):
        subprocess.run(["git", *arguments], cwd=folder, check=True)


def install(wheel: Path, site: Path) -> None:
    """Later runs take archlint from there."""
    pip = [sys.executable, "-m", "pip", "--quiet", "--disable-pip-version-check"]
    subprocess.run([*pip, "install", "--no-deps", "--target", str(site), str(wheel)], check=True)
    os.environ["PYTHONPATH"] = str(site)


def edit(folder: Path, file: str, old: str, new: str) -> None:
    commit(folder)
    (folder / file).touch()
    (folder / file).write_text((folder / file).read_text("utf-8").replace(old, new), "utf-8")
    subprocess.run(["git", "add", file], cwd=folder, check=True)


def measured(wheel: Path, place: Path) -> Iterator[tuple[tuple[str, float | None], float]]:
    """Each run with its aim, and its seconds. The first is the cold one."""
    folder = place / "repository"
    write_repository(folder)
    install(wheel, place / "first")
    (folder / "README.md").write_text("A shop.\n", "utf-8")
    edit(folder, "README.md", "shop", "bookshop")
    yield ("`check --no-cache`", None), check(folder, *SOURCES, "--no-cache").processor
    fresh = check(folder, *GATE)
    yield ("nothing deployed changed, empty cache", None), fresh.processor
    kept = check(folder, *GATE)
    assert kept.output == fresh.output
    yield ("nothing deployed changed", 0.15), kept.processor
    yield ("the same on the next day", 0.15), check(folder, *GATE, *NEXT_DAY).processor
    install(wheel, place / "second")
    yield ("the same after a new installation", 0.15), check(folder, *GATE).processor
    edit(folder, "src/part1/added.py", "", "pass\n")
    yield ("a source file added", 0.15), check(folder, *GATE).processor
    edit(folder, RELEASE, "replicaCount: 4", "replicaCount: 1")
    kept = check(folder, *GATE)
    yield ("one release edited", 1.5), kept.processor
    shutil.rmtree(place / "cache")
    fresh = check(folder, *GATE)
    assert kept.output == fresh.output
    yield ("one release edited, empty cache", 2), fresh.processor


def main() -> None:
    with tempfile.TemporaryDirectory() as name:
        wheel = build_wheel(ROOT, Path(name))
        rounds = [dict(measured(wheel, Path(name, str(number)))) for number in range(ROUNDS)]
    least = {run: min(seconds[run] for seconds in rounds) for run in rounds[0]}
    cold = next(iter(least.values()))
    print("| run | seconds | ratio | aim |\n|---|--:|--:|---|")
    for (title, aim), seconds in least.items():
        print(f"| {title} | {seconds:.1f} | {seconds / cold:.2f}x | {describe_aim(seconds / cold, aim)} |")


if __name__ == "__main__":
    main()
