"""What citations add to the hook's run time: `python -m benchmarks.citations`.

Whole processes with their calls of git, in two repositories that differ only in the manifest's origins.
"""

from __future__ import annotations

import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from benchmarks.waiting import check, describe_aim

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


def manifest(*, cites_code: bool, calls: int = CITATIONS) -> str:
    fields = "access: write, timeout: 2s, retries: {attempts: 3, backoff: exponential}, idempotency: {key: order_id}"
    lines = ["archlint: 1", "system: {name: shop}", "services:", "  web:", "    replicas: 2", "    calls:"]
    lines += (f"      - {{to: api{number}, {fields}}}" for number in range(calls))
    if cites_code:
        lines.append("    origins:")
        lines += (f"      calls[api{n}].idempotency: read shop/client{n}.py:{CITED_LINE}" for n in range(calls))
    lines += ["externals:", *(f"  api{number}: {{duplicates: harmful}}" for number in range(calls))]
    return "\n".join(lines) + "\n"


def payment(number: int) -> str:
    """Return a function of 30 lines with branches, a retry, helpers and an idempotency key."""
    steps = "".join(
        f'    if order.has("extra{step}"):\n        body["extra{step}"] = part_{step}(order)\n' for step in range(8)
    )
    return (
        f'def pay_{number}(order):\n    key = f"pay{number}-{{order.id}}"\n    body = {{"total": order.total}}\n{steps}'
        "    for attempt in range(3):\n        try:\n"
        '            reply = session.post(URL, json=body, headers={"Idempotency-Key": key}, timeout=2)\n'
        "        except OSError:\n            sleep(attempt)\n            continue\n"
        "        ledger.save(order, reply.json())\n        return reply\n    raise PaymentError(order)\n\n\n"
    )


def write_large_repository(folder: Path, *, cites_code: bool) -> None:
    """Write a repository with five citations in one file of 3,000 lines."""
    code = functions("part") + "".join(map(payment, range(88)))
    lines = [number for number, line in enumerate(code.split("\n"), 1) if "Idempotency-Key" in line]
    origins = "".join(f"      calls[api{n}].idempotency: read billing.py:{lines[n]} (in pay_{n})\n" for n in range(5))
    text = manifest(cites_code=False, calls=5)
    folder.mkdir()
    (folder / "billing.py").write_text(code, "utf-8")
    if cites_code:
        text = text.replace("externals:", f"    origins:\n{origins}externals:")
    (folder / "archlint.yaml").write_text(text, "utf-8")
    git(folder, "init")
    git(folder, "add", "--all")
    git(folder, "commit", "--message", "Start")


def large_file_row(cited: Path, plain: Path) -> tuple[str, float, float, float]:
    """Time a whole gate run in which a helper of all five cited functions changes, along with the manifest."""
    for folder in (cited, plain):
        apply(("billing.py", "total * 7", "total * 8"), folder)
        file = folder / "archlint.yaml"
        file.write_text(file.read_text("utf-8").replace("replicas: 2", "replicas: 3"), "utf-8")
    return "five citations in an edited 3,000-line file, in a whole run", *least_times(cited, plain), 1.5


def least_times(cited: Path, plain: Path) -> tuple[float, float]:
    pairs = [(check(cited, *GATE).processor, check(plain, *GATE).processor) for _ in range(ROUNDS)]
    return min(pair[0] for pair in pairs), min(pair[1] for pair in pairs)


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
        yield title, *least_times(cited, plain), aim


def main() -> None:
    with tempfile.TemporaryDirectory() as name:
        cited = Path(name, "cited")
        plain = Path(name, "plain")
        write_repository(cited, cites_code=True)
        write_repository(plain, cites_code=False)
        results = list(rows(cited, plain))
        write_large_repository(Path(name, "large"), cites_code=True)
        write_large_repository(Path(name, "large-plain"), cites_code=False)
        results.append(large_file_row(Path(name, "large"), Path(name, "large-plain")))
    print("| run | seconds | without citations | ratio | aim |\n|---|--:|--:|--:|---|")
    for title, seconds, baseline, aim in results:
        ratio = seconds / baseline
        print(f"| {title} | {seconds:.2f} | {baseline:.2f} | {ratio:.2f}x | {describe_aim(ratio, aim)} |")


if __name__ == "__main__":
    main()
