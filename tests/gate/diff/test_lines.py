"""Each edited line of the base maps to the line that takes its place."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

DATABASE = """\
resource "aws_db_instance" "orders" {
  engine                  = "postgres"
  multi_az                = true
  backup_retention_period = 7
  deletion_protection     = true
}
"""


@pytest.mark.parametrize("comment", ["", "  # archlint: ignore[OPS001] Unrelated.\n"])
def test_adjacent_edits_are_reported_on_their_own_lines(gate, comment):
    commit({"main.tf": DATABASE})
    weakened = DATABASE.replace("true", "false").replace("7", "0").replace("  multi_az", f"{comment}  multi_az")
    write({"main.tf": weakened})
    edits = {(edit["line"], edit["name"]) for finding in gate(*FILES) for edit in finding.get("edits", ())}
    first = 4 if comment else 3
    assert edits >= {(first, "multi_az"), (first + 1, "backup_retention_period"), (first + 2, "deletion_protection")}
