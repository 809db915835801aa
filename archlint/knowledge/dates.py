"""How old the tables are that go out of date. Each starts with `# as of DATE`."""

from __future__ import annotations

import datetime
from collections.abc import Container
from functools import cache
from pathlib import Path

END_OF_SUPPORT = "end-of-support dates"
REMOVED_APIS = "removed APIs"
WITHDRAWN_IMAGES = "withdrawn images"
REGISTRY_MODULES = "registry modules"

DATED = {
    "support.tsv": END_OF_SUPPORT,
    "support_by_hand.tsv": END_OF_SUPPORT,
    "removed_apis.tsv": REMOVED_APIS,
    "withdrawn_charts.tsv": WITHDRAWN_IMAGES,
    "withdrawn_images.tsv": WITHDRAWN_IMAGES,
    **{f"modules/{owner}.hcl": REGISTRY_MODULES for owner in ("aws", "azure", "cloudposse", "google")},
}
"""Each dated table, with what people call its facts."""
READ_BY = {END_OF_SUPPORT: "OPS103", REMOVED_APIS: "KUB004", WITHDRAWN_IMAGES: "OPS105"}
"""The check that reports each fact. Registry modules shape the draft, so they affect every check."""
OLD_DATA = "old-data"
"""The kind of the note that asks for an upgrade."""
HALF_A_YEAR = datetime.timedelta(days=183)


@cache
def date_of(table: str) -> datetime.date:
    """Return the date in the first line of a table: `# as of DATE`."""
    with open(Path(__file__).parent / table, encoding="utf-8") as stream:
        return datetime.date.fromisoformat(stream.readline().removeprefix("# as of ")[:10])


@cache
def tables_outdated_on(today: datetime.date) -> tuple[str, ...]:
    return tuple(table for table in DATED if today - date_of(table) >= HALF_A_YEAR)


def note_on_age(today: datetime.date, used_facts: Container[str]) -> str:
    """Return a note that asks to upgrade archlint if a table of the used facts is half a year old, or else ""."""
    old_tables = [table for table in tables_outdated_on(today) if DATED[table] in used_facts]
    if not old_tables:
        return ""
    facts = ", ".join(dict.fromkeys(DATED[table] for table in old_tables))
    return (
        f"archlint's data on {facts} is over six months old ({min(map(date_of, old_tables))}), "
        "so it misses later announcements and date changes. Upgrade archlint"
    )
