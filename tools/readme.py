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
BLOCK = re.compile(r"(<!-- shown: (\w+) -->\n```\w+\n).*?(```\n)", re.DOTALL)
RETRIES = "retries: {attempts: 3, backoff: exponential, jitter: full}"
GIT = ("git", "-c", "user.name=demo", "-c", "user.email=demo@example.org")


def _paragraphs(*command: str, folder: Path) -> list[str]:
    # The examples' repositories must not depend on the user's git, or on a hook or pipeline that runs this.
    environment = {name: os.environ[name] for name in ("PATH", "PYTHONPATH", "SYSTEMROOT") if name in os.environ}
    environment |= {"ARCHLINT_NO_CACHE": "1", "PYTHONUTF8": "1"}
    environment |= {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
    environment |= {"ARCHLINT_TODAY": "2026-11-20", "COLUMNS": "100", "NO_COLOR": "1"}
    result = subprocess.run(command, cwd=folder, env=environment, capture_output=True, encoding="utf-8")
    return result.stdout.split("\n\n")


def _screen(archlint: str) -> str:
    """Return the heading and message of the first example's first three findings."""
    findings = _paragraphs(archlint, "check", folder=PAYMENTS)[:3]
    return "".join(re.split(r"(?m)^ +\d+ \|", finding)[0] for finding in findings)


def _gate(archlint: str) -> str:
    """Return what the gate prints in a terminal for a change that adds the first example's retries."""
    text = (PAYMENTS / "archlint.yaml").read_text(encoding="utf-8")
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "archlint.yaml").write_text(text.replace(RETRIES, "retries: none"), encoding="utf-8")
        for step in ("init --initial-branch=main", "add .", "commit --message=Payments"):
            _paragraphs(*GIT, *step.split(), folder=folder)
        (folder / "archlint.yaml").write_text(text, encoding="utf-8")
        return "\n\n".join(_paragraphs(archlint, "gate", "--allow-new-ignores", folder=folder))


def _cut_code(archlint: str) -> str:
    """Return the gate's finding on a commit that deletes the cited idempotency key of an example, without its fix."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(shutil.copytree(ROOT / "examples" / "checkout", Path(name, "checkout")))
        for step in ("init --initial-branch=main", "add .", "commit --message=Checkout"):
            _paragraphs(*GIT, *step.split(), folder=folder)
        code = folder / "pay.py"
        code.write_text(re.sub(".*Idempotency-Key.*\n", "", code.read_text(encoding="utf-8")), encoding="utf-8")
        finding = _paragraphs(archlint, "gate", folder=folder)[0]
    return finding.partition("  Fix:")[0]


BLOCKS: dict[str, Callable[[str], str]] = {
    "payments": lambda _: (PAYMENTS / "archlint.yaml").read_text(encoding="utf-8"),
    "screen": _screen,
    "gate": _gate,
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
