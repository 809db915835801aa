"""Run two builds of archlint on the same folders, and print by check what came and went.

    python tools/compare.py OLD NEW FOLDER...

A build is a checkout (`.`) or a git revision of this project (`main`). A FOLDER is checked as a repository, with
`--from auto --objective 99.9%`, and each manifest in it is checked alone. A folder that holds only git checkouts
stands for these. Findings are compared by severity, place and fingerprint.
Exit code 1 means that something differs. Results of a revision are kept in build/compare.
"""

from __future__ import annotations

import argparse
import datetime
import hashlib
import io
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
KEPT = ROOT / "build" / "compare"
_MANIFEST = re.compile(rb"^archlint: *\d", re.MULTILINE)
_REPOSITORY = ("--from", "auto", ".", "--objective", "99.9%")
# One process for all runs of a build: to start archlint takes longer than to check most manifests.
_WORKER = """
import json, os, sys
from archlint.cli.main import main
for folder, arguments in json.load(sys.stdin):
    os.chdir(folder)
    main(arguments)
"""


@dataclass(frozen=True)
class Run:
    """One `archlint check`, in `folder`."""

    name: str
    folder: Path
    arguments: tuple[str, ...]
    content: str
    """Changes with the files that the run can read."""


@dataclass(frozen=True, order=True)
class Row:
    """A finding, or an entry of the inventory. `text` is not compared unless --messages says so."""

    check: str
    run: str
    what: str
    text: str


def runs_in(folder: Path) -> Iterator[Run]:
    children = sorted(folder.iterdir())
    if children and all((child / ".git").exists() for child in children):
        for child in children:
            yield from runs_in(child)
        return
    files = sorted(_files(folder))
    stamps = [(str(file), file.stat().st_size, file.stat().st_mtime_ns) for file in files]
    content = hashlib.sha256(repr(stamps).encode()).hexdigest()
    yield Run(folder.name, folder, _REPOSITORY, content)
    for file in files:
        if file.suffix in (".yaml", ".yml") and _MANIFEST.search(file.read_bytes()):
            yield Run(str(file.relative_to(folder.parent)), file.parent, (file.name,), content)


def _files(folder: Path) -> Iterator[Path]:
    for place, folders, names in os.walk(folder):
        folders[:] = [name for name in folders if name not in (".git", ".venv", "node_modules")]
        yield from (Path(place, name) for name in names if Path(place, name).is_file())


def exported(revision: str) -> Path:
    """The source of a revision, in a folder that is named after its commit."""
    git = ["git", "-C", str(ROOT)]
    found = subprocess.run([*git, "rev-parse", "--verify", "-q", f"{revision}^{{commit}}"], capture_output=True)
    if found.returncode:
        sys.exit(f"{revision} is neither a checkout of archlint nor a revision")
    folder = KEPT.resolve() / found.stdout.decode().strip()
    if not folder.exists():
        archive = subprocess.check_output([*git, "archive", folder.name, "archlint", "checks", "schemas"])
        folder.parent.mkdir(parents=True, exist_ok=True)
        unfinished = tempfile.mkdtemp(dir=folder.parent)
        with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
            tar.extractall(unfinished, filter="data")
        os.rename(unfinished, folder)
    return folder


def rows_of(build: str, runs: Sequence[Run], today: str) -> list[Row]:
    is_checkout = Path(build, "archlint", "__init__.py").is_file()
    source = Path(build).resolve() if is_checkout else exported(build)
    with tempfile.TemporaryDirectory() as scratch:
        results = Path(scratch) if is_checkout else source
        reports = {run: results / f"{hashlib.sha256(f'{run} {today}'.encode()).hexdigest()}.json" for run in runs}
        options = ("--format", "json", "--no-cache", "--today", today, "--output")
        jobs = [
            (str(run.folder), ["check", *run.arguments, *options, str(report)])
            for run, report in reports.items()
            if not report.exists()
        ]
        environment = {**os.environ, "PYTHONPATH": str(source)}
        done = subprocess.run(
            [sys.executable, "-P", "-c", _WORKER], input=json.dumps(jobs).encode(), env=environment, capture_output=True
        )
        if done.returncode:
            sys.exit(f"{build} does not run:\n{done.stderr.decode(errors='replace')[-2000:]}")
        return [row for run, report in reports.items() for row in _rows(run.name, report)]


def _rows(run: str, file: Path) -> Iterator[Row]:
    if not file.exists():
        yield Row("no report", run, "", "")
        return
    report: dict[str, Any] = json.loads(file.read_text(encoding="utf-8"))
    for first in report["findings"]:
        severity = "suppressed" if first["suppressed"] else first["severity"]
        what = f"{severity} {first['file']}:{first['line']} {first['path']} {first['fingerprint']}"
        yield Row(first["code"], run, what, first["message"])
    for fault in report.get("faults", ()):
        yield Row("fault", run, fault["name"], fault["message"])
    for entry in (report.get("inventory") or {}).get("entries", ()):
        yield Row("inventory", run, f"{entry['role']} {entry['path']}", entry["reason"])


def difference(old: Sequence[Row], new: Sequence[Row], messages: bool) -> dict[str, list[tuple[Row, str]]]:
    """By check, the rows that went (`-`) and came (`+`)."""

    def key(row: Row) -> tuple[str, ...]:
        return row.check, row.run, row.what, row.text if messages else ""

    found: defaultdict[str, list[tuple[Row, str]]] = defaultdict(list)
    for sign, own, other in (("-", old, new), ("+", new, old)):
        unmatched = Counter(map(key, other))
        for row in own:
            unmatched[key(row)] -= 1
            if unmatched[key(row)] < 0:
                found[row.check].append((row, sign))
    return {check: sorted(found[check]) for check in sorted(found)}


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old")
    parser.add_argument("new")
    parser.add_argument("folders", nargs="+", type=Path)
    parser.add_argument("--messages", action="store_true", help="count a changed message as a difference")
    parser.add_argument("--most", type=int, default=20, help="rows to print for each check (default: 20)")
    given = parser.parse_args(arguments)
    if missing := [str(folder) for folder in given.folders if not folder.is_dir()]:
        parser.error(f"no such folder: {', '.join(missing)}")
    runs = [run for folder in given.folders for run in runs_in(folder.resolve())]
    today = datetime.date.today().isoformat()
    found = difference(rows_of(given.old, runs, today), rows_of(given.new, runs, today), given.messages)
    for check, rows in found.items():
        came = sum(sign == "+" for _, sign in rows)
        print(f"{check}: {came} came, {len(rows) - came} went")
        for row, sign in rows[: given.most]:
            print(f"  {sign} {row.run}: {row.what}  {row.text}".rstrip())
    print(f"{sum(map(len, found.values()))} differences in {len(runs)} runs")
    return int(bool(found))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
