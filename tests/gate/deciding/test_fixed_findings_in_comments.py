"""What a comment on a pull request must not call a change."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

SHOP = """\
archlint: 1
system: {name: shop}
services: {web: {replicas: 1, capacity: {per_replica: 50/s}}}
flows: {buy: {entry: web, peak: 100/s, slo: 99%}}
"""


@pytest.mark.parametrize(
    ("file", "text", "headline"),
    [
        ("archlint.yaml", SHOP.replace("replicas: 1", "replicas: many"), "failed, 1 new finding"),
        ("other.archlint.yaml", "archlint: 1\nsystem: {name: other}\n", "passed, no new findings"),
    ],
    ids=["a mistake", "a second system"],
)
def test_nothing_is_fixed_and_no_flow_changes(tmp_path, monkeypatch, capsys, file, text, headline):
    monkeypatch.chdir(tmp_path)
    Path("archlint.yaml").write_text(SHOP)
    for command in ("init -q", "add .", "-c user.name=test -c user.email=test@example.org commit -qm first"):
        subprocess.run(["git", *command.split()], check=True)
    Path(file).write_text(text)
    main(["check", "--new-since", "HEAD", "--format", "markdown"])
    comment = capsys.readouterr().out
    assert comment.startswith(f"### archlint: {headline}\n")
    assert "| Flow |" not in comment
