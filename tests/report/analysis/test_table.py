"""Tables align, fit the terminal and lose no text."""

from __future__ import annotations

import click
import pytest

from archlint.report import RenderOptions
from archlint.report.analysis.table import Cell, Column, table

COLUMNS = (Column("Component"), Column("USD", is_numeric=True), Column("Based on"))
ROWS = [
    ("orders-db", Cell("1,795", "error"), "2 x db.r6g.xlarge, 1,200 GB, a backup and provisioned IOPS"),
    ("bus", "46", "3 x kafka.m5.large"),
]


def test_numbers_are_right_aligned_and_long_cells_wrap_in_their_column() -> None:
    assert table(COLUMNS, ROWS, RenderOptions(columns=50)) == [
        "Component    USD  Based on",
        "orders-db  1,795  2 x db.r6g.xlarge, 1,200 GB, a",
        "                    backup and provisioned IOPS",
        "bus           46  3 x kafka.m5.large",
    ]


def test_the_column_with_few_long_cells_wraps() -> None:
    rows = [("checkout service capacity", "replicas")] * 5 + [("db connections", "checkout-api pool.size")]
    assert len(table((Column(), Column()), rows, RenderOptions(columns=44))) == len(rows) + 1


def test_rows_become_lists_if_no_table_fits() -> None:
    lines = table(COLUMNS, ROWS[1:], RenderOptions(columns=30))
    assert lines == ["bus", "  USD: 46", "  Based on: 3 x kafka.m5.large"]


@pytest.mark.parametrize("width", [24, 34, 40, 60, 80, 120])
def test_every_word_is_shown_within_the_width_with_or_without_colour(width: int) -> None:
    plain = table(COLUMNS, ROWS, RenderOptions(columns=width))
    coloured = table(COLUMNS, ROWS, RenderOptions(columns=width, color=True))
    assert max(map(len, plain)) <= width
    assert {"orders-db", "1,795", *ROWS[0][2].split()} <= set(" ".join(plain).split())
    assert coloured != plain == [click.unstyle(line) for line in coloured]


def test_empty_columns_and_tables_are_omitted() -> None:
    assert table(COLUMNS, [("bus", "", "free")], RenderOptions()) == ["Component  Based on", "bus        free"]
    assert table(COLUMNS, [], RenderOptions()) == []


def test_wide_characters_and_escapes_keep_the_alignment() -> None:
    rows = [("注文", "1"), ("\x1b[2J", "2")]
    assert table((Column(), Column()), rows, RenderOptions()) == ["注文     1", "\\x1b[2J  2"]
