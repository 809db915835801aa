"""Tables that go out of date say how old they are, and the tool that makes them reads its source rightly."""

import datetime
import runpy
from pathlib import Path

import pytest

from archlint.analysis.operations.support import support_of
from archlint.engine.session import Request, run
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.dates import DATED, HALF_A_YEAR, date_of

OLDEST = min(map(date_of, DATED))
DAY = datetime.timedelta(days=1)


def judged(technology, today):
    stores = f"datastores: {{db: {{technology: {technology}}}}}"
    text = f"archlint: 1\nsystem: {{name: shop}}\nservices: {{web: {{calls: [db]}}}}\n{stores}\n"
    return run(Request(today=today, paths=("-",), stdin=text.encode(), select=("OPS103",)))


def test_one_line_says_that_the_dates_are_half_a_year_old():
    assert judged("postgresql@18", OLDEST + HALF_A_YEAR - DAY).notes == ()
    (note,) = judged("postgresql@18", OLDEST + HALF_A_YEAR).notes
    assert f"is over six months old ({OLDEST})" in note


@pytest.mark.parametrize(
    ("version", "words"),
    [(11, "had lost standard support by 2023-11-09"), (17, "was scheduled to leave standard support on 2029-")],
)
def test_a_date_that_was_still_ahead_is_announced(version, words):
    (finding,) = judged(f"postgresql@{version}", datetime.date(2030, 6, 1)).findings
    assert words in finding.message


def test_a_major_version_ends_with_its_last_release_and_only_if_all_have_an_end():
    assert support_of("mongodb", "", (4,)).end == support_of("mongodb", "", (4, 4, 1)).end
    assert support_of("mongodb", "", (4, 0)).end < support_of("mongodb", "", (4,)).end
    assert support_of("mongodb", "", (99,)) is None


def test_the_tool_writes_a_row_for_each_known_end():
    tool = runpy.run_path(str(Path(__file__).resolve().parents[2] / "tools/dated_facts.py"))
    ends = {"3.0": False, "2.1": "2030-01-31", "2.0": "2024-05-01", "1.9": "2019-01-01", "1.0": True}
    releases = [
        {"releaseCycle": cycle, "eol": datetime.date.fromisoformat(end) if isinstance(end, str) else end}
        for cycle, end in ends.items()
    ]
    rows = tool["product_rows"](tool["Product"]("tide", "tide"), releases)
    assert [(version, str(end)) for _, _, version, end in rows] == [
        ("2.0", "2024-05-01"),
        ("2.1", "2030-01-31"),
        ("2", "2030-01-31"),
    ]


def test_limits_are_listed_by_age_with_quotas_first():
    rows = runpy.run_path(str(Path(__file__).parents[2] / "tools" / "dated_facts.py"))["limit_rows"](Catalogue())
    order = [(kind != "quota", year) for year, kind, _, _ in rows]
    assert order == sorted(order)
    assert [name for _, _, name, _ in rows].count("azure-postgresql/max_connections") == 1
