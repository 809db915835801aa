"""A log is read by terminals and by CI services, which obey what they find in it."""

from __future__ import annotations

import json
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from archlint.report import FORMATS

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")

COMMANDS = (
    "##[stop-commands]x",
    "##vso[task.setvariable variable=PATH]x",
    "##teamcity[buildStop]",
    "\x1b[2J",
    "\x9b2J",
)


@pytest.mark.parametrize("format", FORMATS)
def test_no_text_of_a_repository_is_a_command_in_a_log(
    format: str, archlint: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    for command in COMMANDS:
        quoted = command.encode("unicode_escape").decode()
        Path("archlint.yaml").write_text(
            f"archlint: 1\nsystem: {{name: shop}}\nservices:\n"
            f'  web: {{replicas: 1, owner: "{quoted}", calls: [{{to: db, retries: "{quoted}"}}], "{quoted}": 1}}\n'
            f"datastores: {{db: {{technology: postgresql, backup: none}}}} # {command}\n"
        )
        Path(f"{command} old.archlint.yaml").symlink_to("/nowhere")
        result = archlint("check", "--format", format, "--show-unknown")
        assert (result.code, result.err != "") == (1, True)
        assert command not in result.out + result.err
        assert "\n::" not in result.err
        if format == "json":
            assert command in str(json.loads(result.out)) or command[0] != "#"
