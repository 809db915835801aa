"""Run the examples of README.md and write their output into place, after a change of a report or a check."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from archlint.knowledge.catalogue import Catalogue

ROOT = Path(__file__).resolve().parent.parent
README = ROOT / "README.md"
PAYMENTS = ROOT / "examples" / "payments"
ARCHLINT = str(Path(sys.executable).with_name("archlint"))
BLOCK = re.compile(r"(<!-- shown: (\w+) -->\n(?:```\w+\n)?).*?(```\n|\n<!-- end -->\n)", re.DOTALL)
RETRIES = "retries: {attempts: 3, backoff: exponential, jitter: full}"
GIT = ("git", "-c", "user.name=demo", "-c", "user.email=demo@example.org")


def _paragraphs(*command: str, folder: Path) -> list[str]:
    # The examples' repositories must not depend on the user's git, or on a hook that runs this.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    environment |= {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
    environment |= {"ARCHLINT_TODAY": "2026-11-20", "COLUMNS": "100", "NO_COLOR": "1"}
    result = subprocess.run(command, cwd=folder, env=environment, capture_output=True, encoding="utf-8")
    return result.stdout.split("\n\n")


def _screen(archlint: str) -> str:
    """Return the first three findings of the first example."""
    return "\n\n".join(_paragraphs(archlint, "check", folder=PAYMENTS)[:3]) + "\n"


def _comment(archlint: str) -> str:
    """Return the visible part of the comment on a change that adds the first example's retries, as a quotation."""
    text = (PAYMENTS / "archlint.yaml").read_text(encoding="utf-8")
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "archlint.yaml").write_text(text.replace(RETRIES, "retries: none"), encoding="utf-8")
        for step in ("init --initial-branch=main", "add .", "commit --message=Payments"):
            _paragraphs(*GIT, *step.split(), folder=folder)
        (folder / "archlint.yaml").write_text(text, encoding="utf-8")
        options = "--new-since main --fail-on warning --format markdown"
        comment = "\n\n".join(_paragraphs(archlint, "check", *options.split(), folder=folder))
    comment = comment.partition("\n\n<details>")[0]
    return "".join(f"> {line}".rstrip() + "\n" for line in comment.splitlines())


def _cut_code(archlint: str) -> str:
    """Return the gate's finding on a commit that deletes the cited idempotency key of an example, without its fix."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(shutil.copytree(ROOT / "examples" / "checkout", Path(name, "checkout")))
        for step in ("init --initial-branch=main", "add .", "commit --message=Checkout"):
            _paragraphs(*GIT, *step.split(), folder=folder)
        code = folder / "pay.py"
        code.write_text(re.sub(".*Idempotency-Key.*\n", "", code.read_text(encoding="utf-8")), encoding="utf-8")
        finding = _paragraphs(archlint, "check", "--new-since", "main", "--fail-on", "warning", folder=folder)[0]
    return finding.partition("  Fix:")[0]


BLOCKS: dict[str, Callable[[str], str]] = {
    "payments": lambda _: (PAYMENTS / "archlint.yaml").read_text(encoding="utf-8"),
    "screen": _screen,
    "comment": _comment,
    "code": _cut_code,
}


def _technologies_with_limits() -> int:
    """Return how many technologies have a limit that is compared with manifests, rounded down to tens."""
    catalogue = Catalogue()
    technologies = filter(None, map(catalogue.technology, catalogue.slugs()))
    return sum(technology.has_compared_limits for technology in technologies) // 10 * 10


def refreshed(text: str, archlint: str = ARCHLINT) -> str:
    """The text with each marked block, and the number of technologies, as it is today."""
    text, count = BLOCK.subn(lambda found: found[1] + BLOCKS[found[2]](archlint) + found[3], text)
    if count != len(BLOCKS):
        raise RuntimeError("a mark before an example is gone")
    return re.sub(r"about \d+ technologies", f"about {_technologies_with_limits()} technologies", text)


if __name__ == "__main__":
    README.write_text(refreshed(README.read_text(encoding="utf-8")), encoding="utf-8")
