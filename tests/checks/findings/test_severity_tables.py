"""The page of a check shows the table of severities that its code uses."""

from __future__ import annotations

import pytest

from archlint.checks.findings.severity_tables import Grade, always, grade
from archlint.checks.laws.failures.single_points import severities as single_points
from archlint.checks.limits.partitions import severities as partitions
from archlint.engine.registration import load_registry
from archlint.engine.registry.documentation import page_of
from archlint.plugin import ERROR, INFO, WARNING

TABLES = {
    "LAW120": single_points.SEVERITIES,
}
OF_PARTITIONS = ("LAW080", "LAW082", "LIM106", "LIM140", "LIM160", "LIM170")


def rows_on_page(code):
    lines = page_of(load_registry().find(code)).sections["What it finds"].splitlines()
    rows = [tuple(cell.strip() for cell in line.strip("|").split("|")) for line in lines if line.startswith("|")]
    return rows[2:]


def rows_in_code(table):
    return [(row.severity.label, row.condition, row.reason) for row in table]


@pytest.mark.parametrize("code", TABLES)
def test_the_page_shows_the_table(code):
    assert rows_on_page(code) == rows_in_code(TABLES[code])


@pytest.mark.parametrize("code", TABLES)
def test_the_last_row_applies_to_every_case(code):
    assert TABLES[code][-1].applies is always


def test_the_pages_of_partitions_show_their_rows_in_order_and_together_all():
    table = rows_in_code(partitions.SEVERITIES)
    pages = [rows_on_page(code) for code in OF_PARTITIONS]
    for rows in pages:
        assert rows
        assert rows == [row for row in table if row in rows]
    assert {row for rows in pages for row in rows} == set(table)


def test_the_first_row_that_applies_decides():
    table = (
        Grade(INFO, "below 10", "", lambda load: load < 10),
        Grade(WARNING, "below 100", "", lambda load: load < 100),
        Grade(ERROR, "otherwise", "", always),
    )
    assert [grade(table, load).severity for load in (9, 10, 100)] == [INFO, WARNING, ERROR]
