"""Text and comments show ten notices of new work, and count the rest."""

import pytest

from tests.support.gate.cited_code import start
from tests.support.gate.repository import edit, write
from tests.support.gate.running import report_of

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]


def add_schedules(count: int) -> None:
    entries = ",\n".join(f'{{"schedule": "{minute} 3 * * *", "path": "/{minute}"}}' for minute in range(count))
    write({"vercel.json": f'{{"crons": [\n{entries}\n]}}\n'})


def printed(archlint, format: str) -> str:
    return " ".join(archlint("check", "--new-since", "HEAD", "--format", format).out.split())


@pytest.mark.parametrize("format", ["text", "markdown"])
def test_ten_notices_are_shown_and_push_out_no_other_line(archlint, format):
    start()
    add_schedules(60)
    write({"wire.py": "stripe.Charge.create(amount=1)\n"})
    edit("pay.py", "seen(order.id)", "seen(order.user)")
    output = printed(archlint, format)
    assert output.count("a new schedule") == 9
    assert "a new payment" in output
    assert "Code changed" in output
    assert "51 more places with a new job, retry or write (`--format concise` lists all)" in output
    assert "62 places in the code to check" in output


@pytest.mark.parametrize(("count", "format"), [(10, "text"), (11, "concise"), (11, "sarif"), (11, "gitlab")])
def test_nothing_is_cut_up_to_ten_or_in_a_format_that_lists_all(archlint, count, format):
    start()
    add_schedules(count)
    output = printed(archlint, format)
    assert output.count("a new schedule") == count
    assert "with new work" not in output
    assert len(report_of(archlint)["since"]["code"]) == count
