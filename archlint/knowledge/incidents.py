"""Public outages, each with the check that finds its cause in a manifest of the day before.

`make schemas` writes `incidents.tsv` from the pairs in `fixtures/incidents/`, which tests check.
"""

from __future__ import annotations

import datetime
from functools import cache
from pathlib import Path

from msgspec import Struct

from archlint.knowledge.parsing import parse, rows_of

TABLE = Path(__file__).with_name("incidents.tsv")


class Incident(Struct, frozen=True):
    """`component` is what the cause was in, as the manifest names it.

    `unseen` says why no manifest shows the cause; then there is no `code` and no `component`.
    """

    id: str
    date: datetime.date
    name: str
    code: str
    component: str
    mechanism: str
    sources: tuple[str, ...]
    unseen: str = ""


@cache
def incidents() -> tuple[Incident, ...]:
    """Return the public outages whose cause a check reports, the latest first."""
    rows = [
        Incident(id, datetime.date.fromisoformat(date), name, code, component, mechanism, tuple(sources.split(" ")))
        for id, date, name, code, component, mechanism, sources in rows_of(TABLE.name)
    ]
    return _latest_first(rows)


@cache
def unseen_incidents() -> tuple[Incident, ...]:
    """Return the public outages that archlint would not have reported, the latest first."""
    rows = [
        Incident(id, datetime.date.fromisoformat(date), name, "", "", mechanism, tuple(sources.split(" ")), reason)
        for id, date, name, mechanism, reason, sources in rows_of("unseen_incidents.tsv")
    ]
    return _latest_first(rows)


def _latest_first(unsorted: list[Incident]) -> tuple[Incident, ...]:
    return tuple(sorted(unsorted, key=lambda incident: (incident.date, incident.id), reverse=True))


def write_incidents(table: Path, folder: Path) -> None:
    """Write the table of incidents from a folder that has a subfolder with an `incident.yaml` for each."""
    lines = ["# Made of fixtures/incidents/ by `make schemas`: id, date, name, code, component, mechanism, sources"]
    for file in sorted(folder.glob("*/incident.yaml")):
        data = parse(file.read_text(encoding="utf-8"))
        texts = (" ".join(str(data[key]).split()) for key in ("date", "name", "code", "component", "mechanism"))
        lines.append("\t".join((file.parent.name, *texts, " ".join(data["sources"]))))
    table.write_text("\n".join(lines) + "\n", encoding="utf-8")
