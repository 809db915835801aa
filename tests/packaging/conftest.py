"""An environment that holds nothing but the wheel; the hooks of pre-commit; a stand-in for the host of a repository."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import sysconfig
from collections.abc import Iterator
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import pytest

from tests.support.environments import create_environment


@dataclass(frozen=True, slots=True)
class Environment:
    """A virtual environment without pip: every byte in its site-packages came with the wheel."""

    python: Path
    site_packages: Path

    def run(self, *arguments: str, cwd: Path) -> subprocess.CompletedProcess[str]:
        command = [str(self.python.with_name("archlint")), *arguments]
        return subprocess.run(command, cwd=cwd, capture_output=True, text=True, timeout=120)


@pytest.fixture(scope="session")
def environment(wheel: Path, tmp_path_factory: pytest.TempPathFactory) -> Environment:
    base = tmp_path_factory.mktemp("environment")
    python = create_environment(base, wheel, bytecode=True)  # as pip does; it counts towards the size limit
    return Environment(python, Path(sysconfig.get_path("purelib", "venv", {"base": str(base)})))


@pytest.fixture(scope="session")
def git_template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A repository that git makes from it starts pre-commit for each commit and merge."""
    folder = tmp_path_factory.mktemp("pre-commit")
    stages = ("-t", "pre-commit", "-t", "pre-merge-commit")
    command = [sys.executable, "-m", "pre_commit", "init-templatedir", *stages, "template"]
    subprocess.run(command, cwd=folder, env=os.environ | {"PRE_COMMIT_HOME": str(folder / "home")}, check=True)
    return folder / "template"


class Notes(BaseHTTPRequestHandler):
    """Stands in for the interface of a host: keeps comments, and notes who asked for what."""

    def do_GET(self) -> None:
        bot = {"login": "github-actions[bot]"}
        self._answer([{"id": number, "body": text, "user": bot} for number, text in enumerate(self.server.notes)])

    def do_POST(self) -> None:
        self.server.notes.append(self._body())
        self._answer({})

    def do_PATCH(self) -> None:
        self.server.notes[int(self.path.rpartition("/")[2])] = self._body()
        self._answer({})

    do_PUT = do_PATCH  # noqa: N815 - the name that the server looks for

    def _body(self) -> str:
        return str(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["body"])

    def _answer(self, data: object) -> None:
        self.server.asked.append((self.command, self.path.partition("?")[0]))
        self.send_response(403 if self.server.refuses else 200)
        self.end_headers()
        self.wfile.write(json.dumps(data).encode())

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def host() -> Iterator[Any]:
    server = ThreadingHTTPServer(("127.0.0.1", 0), Notes)
    server.notes = ["a comment of somebody"]
    server.asked = []
    server.refuses = False
    Thread(target=server.serve_forever, daemon=True).start()
    yield server
    server.shutdown()
    server.server_close()
