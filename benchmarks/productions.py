"""How long the hook takes with many charts and environments: `python -m benchmarks.productions [CHARTS ENVIRONMENTS]`.

Whole processes, against one cold `check`. Each chart has a values file for each environment, and a third of the
environments are productions. They are equal but for their names, until the last change. Each change meets the cache
that the run before it has left, as in a series of commits.
"""

from __future__ import annotations

import argparse
import re
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from benchmarks.gate import GATE, ROUNDS, SOURCES, edit
from benchmarks.repository import chart_files
from benchmarks.waiting import check

STAGES = ("prod", "staging", "dev")
CHANGES = (
    ("a comment in one chart's values", "values.yaml", "web:", "# The shop.\nweb:", 1.5),
    ("an edit for one production", "values-prod-1.yaml", "host: ", "host: www.", None),
    ("a default that all productions override", "values.yaml", "host: ", "host: www.", None),
    ("an edit that reaches all productions", "values.yaml", "replicaCount: 3", "replicaCount: 1", 4),
    ("the next such edit, with all productions in the cache", "values.yaml", "replicaCount: 1", "replicaCount: 2", 4),
)
"""A title, a file of the first chart, its old and its new text, and the aim."""


def deployment_files(charts: int, environments: int) -> Iterator[tuple[str, str]]:
    names = [f"{STAGES[number % len(STAGES)]}-{number // len(STAGES) + 1}" for number in range(environments)]
    for number in range(charts):
        folder = f"charts/shop{number}"
        files = dict(chart_files())
        files["Chart.yaml"] = f"apiVersion: v2\nname: shop{number}\nversion: 1.0.0\n"
        files["values.yaml"] = files["values.yaml"].replace("replicaCount: 1", "replicaCount: 3") + "host: localhost\n"
        # Folders with workloads of the same name would count as copies of each other.
        files["templates/web.yaml"] = re.sub(r"(?<=: )(web|bookshop)\b", f"shop{number}", files["templates/web.yaml"])
        for name in names:
            files[f"values-{name}.yaml"] = f"host: shop{number}.{name}.example\n"
        yield from ((f"{folder}/{name}", text) for name, text in files.items())


def write_repository(folder: Path, charts: int, environments: int) -> None:
    for name, text in deployment_files(charts, environments):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")


def rows(folder: Path) -> Iterator[tuple[str, float, float | None]]:
    """Yield the title, the seconds and the aim of each run. The first is the cold one."""
    # All ratios rest on it, and the first reading of new files is slow.
    yield "`check --no-cache`", min(check(folder, *SOURCES, "--no-cache").processor for _ in range(ROUNDS)), None
    for index, (title, name, old, new, aim) in enumerate(CHANGES):
        file = f"charts/shop0/{name}"
        assert old in (folder / file).read_text("utf-8")
        edit(folder, file, old, new)
        if index == 0:
            yield f"{title}, empty cache", check(folder, *GATE).processor, None
        yield title, check(folder, *GATE).processor, aim
    for number, path in enumerate(sorted(folder.glob("charts/shop0/values-prod-*.yaml"))):
        path.write_text(f"host: shop-{number}.example\n", encoding="utf-8")
    edit(folder, "charts/shop0/values.yaml", "replicaCount: 2", "replicaCount: 1")
    yield "such an edit, where no two productions are equal", check(folder, *GATE).processor, 4


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("charts", nargs="?", type=int, default=100)
    parser.add_argument("environments", nargs="?", type=int, default=24)
    parser.add_argument("--check", action="store_true", help="fail where an aim is missed")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary, "repository")
        write_repository(folder, arguments.charts, arguments.environments)
        measured = list(rows(folder))
    cold = measured[0][1]
    print(f"| {arguments.charts} charts, {arguments.environments} environments | seconds | ratio | aim |")
    print("|---|--:|--:|--:|")
    for title, seconds, aim in measured:
        print(f"| {title} | {seconds:.1f} | {seconds / cold:.2f}x | {f'{aim}x' if aim else ''} |")
    return int(arguments.check and any(aim and seconds / cold > aim for _, seconds, aim in measured))


if __name__ == "__main__":
    sys.exit(main())
