"""A repository that runs the pre-commit hooks."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from tests.support.paths import ROOT

RISKY = """\
archlint: 1
system: {name: shop}
services:
  checkout:
    replicas: 2
    load: {peak: 1000/s}
    capacity: {concurrency: 10, service_time: 100ms}
"""
SAFE = RISKY.replace("replicas: 2", "replicas: 20")
CORE_RISK = f"""\
{SAFE}    calls:
      - to: cards
        access: write
        timeout: 20ms
        retries: {{attempts: 2, backoff: exponential, jitter: full}}
        idempotency: none
""".replace("services:", "externals: {cards: {}}\nservices:")


def loaded(file: Path) -> Any:
    return yaml.safe_load(file.read_text(encoding="utf-8"))


ALL: dict[str, dict[str, Any]] = {hook["id"]: hook for hook in loaded(ROOT / ".pre-commit-hooks.yaml")}


def environment(home: Path) -> dict[str, str]:
    """That of the tests, without what a hook, make or a user's own configuration would bring into it."""
    foreign = re.compile("GIT_|PRE_COMMIT|ARCHLINT_(?!TODAY)|MAKE|MFLAGS|VIRTUAL_ENV|SKIP$|PYTHONPATH$|FORCE_COLOR$")
    kept = {name: value for name, value in os.environ.items() if not foreign.match(name)}
    kept["PIP_COMPILE"] = "0"  # most of an installation is never imported
    names = {f"GIT_{who}_{what}": "test" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}
    return kept | names | {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1", "PRE_COMMIT_HOME": str(home)}


@dataclass(frozen=True, slots=True)
class Repository:
    folder: Path
    environment: dict[str, str]

    def run(self, *command: str) -> subprocess.CompletedProcess[str]:
        """The result has standard error, which is where hooks write, in its standard output."""
        streams: dict[str, Any] = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        return subprocess.run(command, cwd=self.folder, env=self.environment, timeout=300, **streams)

    def git(self, *arguments: str) -> str:
        result = self.run("git", *arguments)
        assert result.returncode == 0, result.stdout
        return result.stdout.strip()

    def pre_commit(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return self.run(sys.executable, "-m", "pre_commit", *arguments)

    def commit(self, files: dict[str, str], *options: str) -> subprocess.CompletedProcess[str]:
        for name, text in files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text, encoding="utf-8")
        self.git("add", "--all")
        return self.run("git", "commit", "--quiet", "--message", "change", *options)

    @property
    def commits(self) -> int:
        return len(self.run("git", "rev-list", "--all").stdout.splitlines())


def new_repository(folder: Path, home: Path, template: Path | str = "") -> Repository:
    folder.mkdir(exist_ok=True)
    repository = Repository(folder, environment(home))
    repository.git("init", "--quiet", "--initial-branch=main", f"--template={template}")
    return repository


def outcome(output: str) -> str:
    """The last word of the hook's line."""
    found = re.search(r"^archlint.*?\.\.+(?:\(.*\))?(Passed|Failed|Skipped)$", output, re.MULTILINE)
    assert found, output
    return found[1]
