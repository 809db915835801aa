"""How long the gate takes in a repository of 4,000 files, against one cold `check`: `python -m benchmarks.gate`.

Whole processes, with a cache of their own. Each report from the cache must equal that of a run without it.
"""

from __future__ import annotations

import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from benchmarks.repository import write_repository
from benchmarks.waiting import check

SOURCES = ("--from", "auto", "--objective", "99.9%")
GATE = (*SOURCES, "--new-since", "HEAD")
ROUNDS = 5
"""The least time of each run counts: a busy machine only adds to it."""
COMMITS = (
    ("nothing deployed changed", "README.md", "", "More.\n", 0.15),
    ("a source file added", "src/part1/added.py", "", "pass\n", 0.15),
    ("one release changed", "releases/production/shop7.yaml", "replicaCount: 4", "replicaCount: 1", 0.3),
)


def commit(folder: Path) -> None:
    author = ("-c", "user.name=bench", "-c", "user.email=bench@example.org")
    for arguments in (("init", "-q"), ("add", "-A"), (*author, "commit", "-qm", "step")):
        subprocess.run(["git", *arguments], cwd=folder, check=True)


def measured() -> Iterator[tuple[tuple[str, float | None], float]]:
    """Each run with its aim, and its seconds. The first is the cold one."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name, "repository")
        write_repository(folder)
        (folder / "README.md").touch()
        commit(folder)
        yield ("`check --no-cache`", None), check(folder, *SOURCES, "--no-cache").processor
        yield ("`check`, filling the cache", None), check(folder, *SOURCES).processor
        for title, file, old, new, aim in COMMITS:
            (folder / file).touch()
            (folder / file).write_text((folder / file).read_text("utf-8").replace(old, new), "utf-8")
            subprocess.run(["git", "add", file], cwd=folder, check=True)
            kept, fresh = check(folder, *GATE), check(folder, *GATE, "--no-cache")
            assert kept.output == fresh.output
            yield (f"the gate, {title}", aim), kept.processor
            yield (f"the gate, {title}, `--no-cache`", None), fresh.processor
            commit(folder)


def main() -> None:
    rounds = [dict(measured()) for _ in range(ROUNDS)]
    least = {run: min(seconds[run] for seconds in rounds) for run in rounds[0]}
    cold = next(iter(least.values()))
    print("| run | seconds | ratio | aim |\n|---|--:|--:|---|")
    for (title, aim), seconds in least.items():
        verdict = "" if aim is None else f"{aim}x, {'met' if seconds / cold <= aim else '**missed**'}"
        print(f"| {title} | {seconds:.1f} | {seconds / cold:.2f}x | {verdict} |")


if __name__ == "__main__":
    main()
