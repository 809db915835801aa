"""A temporary Git repository, and functions that edit and commit its files."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from tests.support.paths import ROOT


def below(folder, files):
    return {f"{folder}/{name}": text for name, text in files.items()}


def git(*arguments: str) -> None:
    # Maintenance would be a second process after each commit.
    settings = ("-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "maintenance.auto=false")
    subprocess.run(["git", *settings, *arguments], check=True, capture_output=True)


def write(files: dict[str, str]) -> None:
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text, encoding="utf-8")


def commit(files: dict[str, str]) -> None:
    assert not Path.cwd().is_relative_to(ROOT), "this would commit to the checkout: use the `repository` fixture"
    write(files)
    git("add", "--all")
    git("commit", "--allow-empty", "-m", "change")


def edit(name: str, old: str, new: str) -> None:
    text = Path(name).read_text(encoding="utf-8")
    assert old in text
    write({name: text.replace(old, new)})


@pytest.fixture
def repository(tmp_path, monkeypatch):
    (tmp_path / "shop").mkdir()
    monkeypatch.chdir(tmp_path / "shop")
    monkeypatch.delenv("PRE_COMMIT", raising=False)
    git("init", "--template=", "-b", "main")
