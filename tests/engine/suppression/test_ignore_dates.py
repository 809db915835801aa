"""A date in an ignore gets a note, and never ends it."""

from __future__ import annotations

import pytest

from archlint.testing import lint

SHOP = """\
archlint: 1
system: {name: shop}
services:
  web:
    load: {peak: 900/s}
    capacity: {per_replica: 200/s}
    replicas: 3  # archlint: ignore[LAW130] REASON
"""


@pytest.mark.parametrize(
    "date", ["2026-03-31", "31.03.2026", "3/31/2026", "2026-03", "March 2026", "31 Mar 2026", "May 3, 2026", "Q1 2026"]
)
@pytest.mark.parametrize("reason", ["until {}: new servers", "agreed on 2025-01-02, exp:{}"])
def test_a_date_gets_a_note_and_the_ignore_holds(reason, date):
    report = lint(SHOP.replace("REASON", reason.format(date)), name="a.yaml")
    assert report.notes == (
        f"a.yaml:7: ignore comments never expire, so this one still applies after {date}; use a waiver with `until`",
    )
    assert "LAW130" not in {finding.code for finding in report.unsuppressed}


@pytest.mark.parametrize("reason", ["since 2026-03-31", "see OPS-2026-03", "port 2026", "v1.2.2026", "it may wait"])
def test_other_figures_and_the_day_of_a_decision_get_none(reason):
    assert lint(SHOP.replace("REASON", reason)).notes == ()
