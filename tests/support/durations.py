"""A pytest plugin that writes how long each test file took, with the commit that was measured."""

from __future__ import annotations

import subprocess
from collections import Counter
from pathlib import Path

import pytest


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--durations-file", metavar="FILE", help="write the cases and seconds of each test file as TSV")


def pytest_configure(config: pytest.Config) -> None:
    is_worker = hasattr(config, "workerinput")  # the controller gets the reports of all workers
    if config.option.durations_file and not is_worker:
        config.pluginmanager.register(FileDurations(describe_run(config)))


def describe_run(config: pytest.Config) -> str:
    command = ["git", "describe", "--always", "--dirty", "--exclude=*"]
    described = subprocess.run(command, cwd=config.rootpath, capture_output=True, text=True)
    commit = described.stdout.strip() if described.returncode == 0 else "unknown"  # an sdist has no repository
    tiers = " ".join(config.option.tier or ["unfiltered"])
    return f"commit {commit}, tiers {tiers}, shard {config.option.shard}, seed {config.option.seed}"


class FileDurations:
    def __init__(self, heading: str) -> None:
        self._heading = heading
        self._cases: Counter[str] = Counter()
        self._seconds: Counter[str] = Counter()

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        file = report.nodeid.partition("::")[0]
        self._seconds[file] += report.duration
        if report.when == "setup":
            self._cases[file] += 1

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        rows = [f"{file}\t{self._cases[file]}\t{seconds:.1f}" for file, seconds in self._seconds.most_common()]
        path = Path(session.config.option.durations_file)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("\n".join([f"# {self._heading}", "file\tcases\tseconds", *rows, ""]), encoding="utf-8")
