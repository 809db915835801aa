"""Text, HTML and pull request comments show the same ranges, and one caveat for each flow."""

import datetime
import re
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.cli.main import main
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.queries.changes import FlowChange, FlowSummary
from archlint.queries.slo import objectives
from archlint.report.analysis.slo_results import availability_result, budget_result
from archlint.report.findings.flow_table import flow_table

pytestmark = pytest.mark.tier("ci")

GROCER = str(Path(__file__).parents[3] / "fixtures/answers/grocer.archlint.yaml")
FIELD = "externals.psp.measured.availability"
SHOP = """
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, slo: 99.9%}}
services: {web: {own: 99.99%, calls: [{to: psp, share: 40%}]}}
externals: {psp: {}}
"""


@pytest.fixture(scope="module")
def flow():
    request = Request(today=datetime.date(2027, 1, 1), paths=("-",), stdin=SHOP.encode())
    (result,) = objectives(load_workspace(request).analyses).flows
    return result


@pytest.mark.parametrize(
    ("expected", "shown", "minutes"),
    [
        ((0.6, 0.9999), [], []),
        ((0.0, 1.0), [], []),
        ((0.6, 0.99), ["99%"], ["432m"]),
        ((0.9985, 0.9999), ["99.85%", "99.99%"], ["4.3m", "65m"]),
        ((0.992, 0.995), ["99.2%", "99.5%"], ["216m", "346m"]),
    ],
)
def test_only_the_ends_that_tell_something_are_shown(flow, expected, shown, minutes):
    flow = replace(flow, expected=expected)
    detail = availability_result(flow).detail
    heads, row = flow_table([FlowChange("buy", None, FlowSummary(flow, None, None))])
    assert re.findall(r"[\d.]+%", detail) == [*shown, "99.9%"]
    assert re.findall(r"[\d.]+%", row[heads.index("Availability")]) == shown
    assert re.findall(r"[\d.]+m\b", budget_result(flow).detail) == [*minutes, "43.2m"]
    assert (FIELD in detail) == (not shown)


def test_the_report_names_the_missing_value_instead_of_a_wide_range(tmp_path, capsys):
    path = tmp_path / "archlint.yaml"
    path.write_text(SHOP, encoding="utf-8")
    main(["report", str(path), "--isolated"])
    cell = re.search(r'data-head="Expected">(.*?)</td>', capsys.readouterr().out)[1]
    assert FIELD in cell.replace("<wbr>", "")
    assert "%" not in cell


def test_a_flow_has_one_caveat_unless_it_is_selected(capsys):
    def caveats(*options):
        main(["slo", GROCER, "--isolated", *options])
        flows, _, _ = capsys.readouterr().out.partition("\nNotes\n")
        return re.findall(r"(?m)^  - .*", flows)

    of_each = [caveats(f"--of={name}") for name in ("buy", "browse", "find")]
    assert len(of_each[0]) > 1
    assert caveats() == [notes[0] for notes in of_each]
