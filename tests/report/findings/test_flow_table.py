"""The table of what a pull request does to each flow."""

import pytest

from archlint.queries.changes import FlowChange, FlowSummary
from archlint.queries.slo import FlowSloResult
from archlint.report.findings.flow_table import flow_table

SLO = 0.999


def summary(availability):
    promised = FlowSloResult(
        flow="buy",
        availability=SLO,
        window=None,
        expected=(availability, availability),
        met=availability >= SLO,
        kept=None,
        breaks=(0, 0),
        spends=None,
        full_answers=None,
        full=None,
        latencies=(),
        spenders=(),
        missing=(),
        window_stated=False,
        with_common_causes=availability,
        saturated=(),
        overloading=(),
    )
    return FlowSummary(promised, None, None)


@pytest.mark.parametrize(
    ("before", "after", "is_shown"),
    [(0.99982, 0.99978, False), (0.99982, 0.99972, True), (0.99902, 0.99898, True)],
    ids=["negligible", "noticeable", "crosses the SLO"],
)
def test_only_a_change_that_matters_for_the_slo_gets_a_row(before, after, is_shown):
    assert bool(flow_table([FlowChange("buy", summary(before), summary(after))])) == is_shown
