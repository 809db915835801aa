"""`archlint init`, as a person calls it."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any

import pytest

from archlint.engine import exit_codes
from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")


class TestInitOfCompose:
    def test_a_worker_that_no_source_shows_a_use_of_is_no_finding(self, archlint: Run, folder: Path) -> None:
        (folder / "model.yaml").unlink()
        (folder / "compose.yaml").write_text(
            "services:\n  web: {image: web, restart: always, ports: ['80:80'], environment: {DB_HOST: db}}\n"
            "  sweeper: {image: sweeper, environment: {DB_HOST: db}}\n"
            "  db: {image: 'postgres:16', restart: always, volumes: ['db:/var/lib/postgresql/data']}\n"
        )
        assert archlint("init", "--objective", "99.9%").code == exit_codes.CLEAN
        assert (
            "  # archlint: ignore[MAN010] the imported files don't show what uses it\n  sweeper:"
            in (folder / "archlint.yaml").read_text()
        )
        found = json.loads(archlint("check", "--format", "json").out)["findings"]
        assert [one["code"] for one in found if one["severity"] != "info" and not one["suppressed"]] == ["LAW124"]


class TestInit:
    def test_a_draft_says_what_to_add_first_and_which_files_it_is_from(self, archlint: Run, folder: Path) -> None:
        (folder / "other.yaml").write_text("a: 1\n")
        archlint("init")
        text = (folder / "archlint.yaml").read_text()
        schema, heading = text.splitlines()[:2]
        assert schema == "# yaml-language-server: $schema=./archlint.schema.json"
        assert json.loads((folder / "archlint.schema.json").read_text())["title"] == "archlint manifest"
        assert heading == "# Created by `archlint import` from model.yaml."
        assert "# Missing information (fill this in first):\n#   " in text

    def test_a_folder_that_cannot_be_read_is_told(
        self, archlint: Run, folder: Path, monkeypatch: pytest.MonkeyPatch
    ) -> None:
        (folder / "closed").mkdir()
        scandir = os.scandir

        def refusing(path: str) -> Any:
            if str(path).endswith("closed"):
                raise PermissionError(13, "Permission denied", str(path))
            return scandir(path)

        monkeypatch.setattr(os, "scandir", refusing)
        result = archlint("import", "auto", ".")
        assert result.code == exit_codes.FINDINGS
        assert result.err == "closed: error: can't read the folder: Permission denied\n"
        assert "booking" in result.out
        assert archlint("init").code == exit_codes.CLEAN

    def test_from_what_is_there(self, archlint: Run, folder: Path) -> None:
        result = archlint("init")
        assert result.code == exit_codes.CLEAN
        assert "found threagile: model.yaml" in result.out
        assert "booking" in (folder / "archlint.yaml").read_text()
        assert archlint("check").code == exit_codes.CLEAN

    def test_a_manifest_that_exists_is_not_touched(self, archlint: Run, folder: Path) -> None:
        (folder / "archlint.yaml").write_text("mine")
        result = archlint("init")
        assert result.code == exit_codes.USAGE
        assert "exists" in result.err
        assert (folder / "archlint.yaml").read_text() == "mine"

    def test_a_starter_where_there_is_nothing(self, archlint: Run, folder: Path) -> None:
        (folder / "sub").mkdir()
        assert archlint("init", "sub").code == exit_codes.CLEAN
        assert "  name: sub\n" in (folder / "sub" / "archlint.yaml").read_text()
        assert archlint("check", "sub").code == exit_codes.CLEAN

    def test_an_empty_one_on_demand(self, archlint: Run, folder: Path) -> None:
        assert archlint("init", "--empty", "--name", "clinic").code == exit_codes.CLEAN
        assert "booking" not in (folder / "archlint.yaml").read_text()
        assert archlint("init", "--empty", "--from", "calm", ".").code == exit_codes.USAGE
