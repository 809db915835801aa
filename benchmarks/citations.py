"""What 25 citations add to the hook's run time: `python -m benchmarks.citations [--check]`.

Whole processes with their calls of git, in two repositories that differ only in the manifest's origins.
"""

from __future__ import annotations

import argparse
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from benchmarks.waiting import check

CITATIONS = 25
FUNCTIONS_PER_FILE = 60
COMMITS = 200
ROUNDS = 9
"""The least time of each run counts: a busy machine only adds to it."""
GATE = ("--new-since", "HEAD", "--allow-new-ignores")
KEY = '        headers={"Idempotency-Key": order.id},\n'
CITED_LINE = 4

Edit = tuple[str, str, str]
"""A file, a text in it, and its replacement."""
RISKY_MANIFEST: Edit = ("archlint.yaml", "idempotency: {key: order_id}", "idempotency: none")
OTHER_FILE: Edit = ("shop/views.py", "total * 7", "total * 8")
OTHER_FUNCTION: Edit = ("shop/client0.py", "total * 7", "total * 8")
CASES: dict[str, tuple[Edit, Edit, float]] = {
    "an edit of a file without cited code": (OTHER_FILE, OTHER_FILE, 1.3),
    "an edit of another function in a cited file": (OTHER_FUNCTION, OTHER_FUNCTION, 1.3),
    "a deleted key, against the same edit of the manifest": (("shop/client0.py", KEY, ""), RISKY_MANIFEST, 2),
}
"""The edit with citations, the edit without them, and the aim for the ratio of their times."""


def functions(name: str) -> str:
    body = '    """Return a part of the order."""\n    total = order.price("{0}")  # net\n    return total * {1}\n\n\n'
    return "".join(f"def {name}_{number}(order):\n{body.format(name, number)}" for number in range(FUNCTIONS_PER_FILE))


def manifest(*, cites_code: bool) -> str:
    fields = "access: write, timeout: 2s, retries: {attempts: 3, backoff: exponential}, idempotency: {key: order_id}"
    lines = ["archlint: 1", "system: {name: shop}", "services:", "  web:", "    replicas: 2", "    calls:"]
    lines += (f"      - {{to: api{number}, {fields}}}" for number in range(CITATIONS))
    if cites_code:
        lines.append("    origins:")
        lines += (f"      calls[api{n}].idempotency: read shop/client{n}.py:{CITED_LINE}" for n in range(CITATIONS))
    lines += ["externals:", *(f"  api{number}: {{duplicates: harmful}}" for number in range(CITATIONS))]
    return "\n".join(lines) + "\n"


def git(folder: Path, *arguments: str) -> None:
    author = ("-c", "user.name=bench", "-c", "user.email=bench@example.org")
    subprocess.run(["git", *author, *arguments], cwd=folder, check=True, capture_output=True)


def write_repository(folder: Path, *, cites_code: bool, commits: int = COMMITS) -> None:
    """Write a repository whose cited lines have all shifted since the manifest was committed."""
    (folder / "shop").mkdir(parents=True)
    clients = [folder / "shop" / f"client{number}.py" for number in range(CITATIONS)]
    for client in clients:
        call = f"def send(order):\n    return session.post(\n        URL,\n{KEY}    )\n\n\n"
        client.write_text(call + functions(client.stem), "utf-8")
    (folder / "shop" / "views.py").write_text(functions("view"), "utf-8")
    (folder / "archlint.yaml").write_text(manifest(cites_code=cites_code), "utf-8")
    git(folder, "init")
    git(folder, "add", "--all")
    git(folder, "commit", "--message", "Start")
    for number in range(commits):
        client = clients[number % CITATIONS]
        client.write_text(f"import module{number}\n{client.read_text('utf-8')}", "utf-8")
        git(folder, "commit", "--all", "--message", "Import a module")
    git(folder, "gc")


def apply(edit: Edit, folder: Path) -> None:
    file, old, new = edit
    git(folder, "checkout", "--", ".")
    (folder / file).write_text((folder / file).read_text("utf-8").replace(old, new, 1), "utf-8")


def rows(cited: Path, plain: Path) -> Iterator[tuple[str, float, float, float]]:
    """Yield each case with its seconds, the seconds without citations, and the aim."""
    for title, (edit, plain_edit, aim) in CASES.items():
        apply(edit, cited)
        apply(plain_edit, plain)
        pairs = [(check(cited, *GATE).processor, check(plain, *GATE).processor) for _ in range(ROUNDS)]
        yield title, min(pair[0] for pair in pairs), min(pair[1] for pair in pairs), aim


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="fail if an aim is missed")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        cited = Path(name, "cited")
        plain = Path(name, "plain")
        write_repository(cited, cites_code=True)
        write_repository(plain, cites_code=False)
        results = list(rows(cited, plain))
    print("| run | seconds | without citations | ratio | aim |\n|---|--:|--:|--:|---|")
    for title, seconds, baseline, aim in results:
        verdict = "met" if seconds / baseline <= aim else "**missed**"
        print(f"| {title} | {seconds:.2f} | {baseline:.2f} | {seconds / baseline:.2f}x | {aim}x, {verdict} |")
    sys.exit(options.check and any(seconds / baseline > aim for _, seconds, baseline, aim in results))


if __name__ == "__main__":
    main()
