"""What the gate says about a commit that adds a program, and how that compares with the program's writes."""

from __future__ import annotations

import contextlib
import io
import os
import subprocess
import tempfile
from enum import StrEnum
from functools import cache
from pathlib import Path

from lab.claims import Claim, Prediction, read_report
from lab.retries.programs import Program, write_files
from lab.servers import program
from lab.verdicts import Verdict, of_caution

# New work only needs a review if the manifest cites code. Each cites the file in its programs' language.
_CITED_CODE = {
    "stock.py": "import requests\n\n\ndef count(url):\n    return requests.get(url, timeout=5)\n",
    "stock.js": 'const axios = require("axios");\n\nexports.count = (url) => axios.get(url, { timeout: 5000 });\n',
}


class Decision(StrEnum):
    BLOCKS = "blocks"
    REVIEW = "asks for a review"
    PASSES = "passes"


def _git(*arguments: str) -> None:
    # Ignore the user's hooks and signing, and the repository of a hook that runs the lab.
    environment = {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
    settings = ("-c", "user.name=lab", "-c", "user.email=lab@example.org", "-c", "maintenance.auto=false")
    subprocess.run([program("git"), *settings, *arguments], env=environment, check=True, capture_output=True)


@cache
def _decide(manifest: Path, files: tuple[tuple[str, str], ...]) -> Decision:
    manifest_text = manifest.read_text("utf-8")
    cited = {name: code for name, code in _CITED_CODE.items() if name in manifest_text}
    with tempfile.TemporaryDirectory(prefix="archlint-lab-") as folder, contextlib.chdir(folder):
        write_files(Path(folder), {"archlint.yaml": manifest_text, **cited})
        _git("init")
        _git("add", "--all")
        _git("commit", "--message", "Add the manifest")
        write_files(Path(folder), dict(files))
        _git("add", "--all")
        with contextlib.redirect_stderr(io.StringIO()):  # the notices are in the report too
            report = read_report("check --new-since HEAD --fail-on warning", Path("archlint.yaml"))
    if any(finding["code"] == "CHG011" for finding in report["findings"]):
        return Decision.BLOCKS
    return Decision.REVIEW if report["since"]["code"] else Decision.PASSES


def decision_on(subject: Program, manifest: Path) -> Decision:
    return _decide(manifest, tuple(subject.files.items()))


def of_decision(decision: Decision, writes: float, *, review_only: bool) -> Verdict:
    """A duplicate that isn't blocked is never right. It is near if a review is all that the gate is meant to ask."""
    if writes > 1 and review_only and decision is Decision.REVIEW:
        return Verdict.NEAR
    return of_caution(decision is Decision.BLOCKS, writes - 1)


def blocks_duplicates(subject: Program) -> Claim:
    """Claim that the gate blocks a program exactly if it writes more than once."""

    def predict(manifest: Path) -> Prediction:
        decision = decision_on(subject, manifest)
        text = f"{subject.id}: {decision}"
        return Prediction(text, lambda writes: of_decision(decision, writes, review_only=subject.review_only))

    return Claim(subject.id, "", predict)
