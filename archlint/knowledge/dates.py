"""How old the tables are that go out of date. Each starts with `# as of DATE`."""

from __future__ import annotations

import datetime
from functools import cache
from pathlib import Path

DATED = {
    "support.tsv": "end-of-support dates",
    "support_by_hand.tsv": "end-of-support dates",
    "removed_apis.tsv": "removed APIs",
    "withdrawn_charts.tsv": "withdrawn images",
    "withdrawn_images.tsv": "withdrawn images",
    **{f"modules/{owner}.hcl": "registry modules" for owner in ("aws", "azure", "cloudposse", "google")},
}
"""Each dated table, with what people call its facts."""
HALF_A_YEAR = datetime.timedelta(days=183)


@cache
def date_of(table: str) -> datetime.date:
    """Return the date in the first line of a table: `# as of DATE`."""
    with open(Path(__file__).parent / table, encoding="utf-8") as stream:
        return datetime.date.fromisoformat(stream.readline().removeprefix("# as of ")[:10])


def note_on_age(today: datetime.date) -> str:
    """Return a note that asks to upgrade archlint if a table is half a year old; else an empty text."""
    old_tables = [table for table in DATED if today - date_of(table) >= HALF_A_YEAR]
    if not old_tables:
        return ""
    facts = ", ".join(dict.fromkeys(DATED[table] for table in old_tables))
    return (
        f"archlint's data on {facts} is over six months old ({min(map(date_of, old_tables))}), "
        "so it misses later announcements and date changes. Upgrade archlint"
    )
