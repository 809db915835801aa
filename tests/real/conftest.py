"""Tests against real programs: `make test-real`. Without its program, a test is skipped and says which one."""

import contextlib
import json
import os
import shutil
from glob import glob
from pathlib import Path

import pytest
import yaml

from archlint.cli.main import main
from tests.support.processes import Processes

os.environ.setdefault("GOGC", "400")  # promtool spends a third of its time on collecting garbage


@pytest.fixture(scope="session")
def program():
    """The path of a program. Debian keeps servers outside the PATH of users."""
    folders = [os.environ["PATH"], "/usr/sbin", *sorted(glob("/usr/lib/postgresql/*/bin"), reverse=True)]
    folders.append(str(Path(__file__).resolve().parents[2] / "build" / "programs" / "node_modules" / ".bin"))

    def find(name):
        return shutil.which(name, path=os.pathsep.join(folders)) or pytest.skip(f"{name} is not installed")

    return find


@pytest.fixture
def processes():
    with contextlib.closing(Processes()) as started:
        yield started


@pytest.fixture
def archlint(tmp_path, monkeypatch, capsys):
    """Runs a command on a manifest, which is text without its first lines, or data; returns standard output."""
    monkeypatch.chdir(tmp_path)

    def run(manifest, *arguments, configuration=""):
        data = yaml.safe_load(manifest) if isinstance(manifest, str) else manifest
        text = json.dumps({"archlint": 1, "system": {"name": "shop"}, **data}, ensure_ascii=False)
        (tmp_path / "archlint.yaml").write_text(text, encoding="utf-8")
        (tmp_path / "archlint.toml").write_text(configuration)
        assert main(list(arguments)) == 0
        return capsys.readouterr().out

    return run
