"""Writes a runbook: as a folder with a page for each component, as one document, or as JSON.

A file of the folder is complete, because an alert leads to it. The document is a short form: the start of each page,
without queries and without the steps that fit any system.
"""

from __future__ import annotations

import datetime
import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from archlint.common.phrases import listed
from archlint.queries.monitoring.rules import RuleGroup
from archlint.queries.recovery.step import RecoveryStep
from archlint.queries.runbook.model import RunbookLine, RunbookPage
from archlint.report.analysis.prometheus import as_rules
from archlint.report.pages.markdown_text import bullets, escaped, escaped_with_fields, section, titled_list
from archlint.report.pages.runbook_page import (
    affected_lines,
    as_sentence,
    first_steps,
    joined,
    missing_fields,
    owner_text,
    page_blocks,
    short_page_blocks,
    time_lines,
    warnings_of,
)
from archlint.version import VERSION
lazy from archlint.report.analysis.encoding import values_by_key

INDEX = "README.md"
ALERTS = "alerts.yaml"
NAMED = 6
"""The most components that a document names for a symptom or a missing field."""
MAX_LEADING_SYMPTOMS = 5
"""The most symptoms that stand before the first page."""
_SYMPTOM_LIST_TITLE = "Where to look, by symptom:"
_ORDER = "Highest impact first, as in `archlint impact`. Zones and regions have no page."
_NOT_TESTED = "Treat failovers, fallbacks and restores without a recorded drill as untested."


def files(pages: Sequence[RunbookPage], rules: Sequence[RuleGroup], today: datetime.date) -> Mapping[str, str]:
    """Return the texts by file name: a page for each component, the index, and the alerts that link to them."""
    file_names = _file_names(pages)
    return {
        INDEX: _index(pages, today, file_names),
        **{file_names[page.name]: _document([*page_blocks(page), "---", _NOT_TESTED], today) for page in pages},
        ALERTS: as_rules(rules, file_names.__getitem__),
    }


def _file_names(pages: Sequence[RunbookPage]) -> dict[str, str]:
    """Return the file name of each page. The names differ even on a disk that ignores case."""
    file_names = {}
    taken = {"readme"}
    for page in pages:
        stem = re.sub(r"[^A-Za-z0-9_-]+", "-", page.name).strip("-").lower()
        while stem in taken:
            stem += "_"
        taken.add(stem)
        file_names[page.name] = f"{stem}.md"
    return file_names


def as_markdown(pages: Sequence[RunbookPage], today: datetime.date, *, is_whole: bool) -> str:
    """Return the pages as one document, the worst loss first: whole, or in the short form."""
    pages = sorted(pages, key=lambda page: page.rank)
    if is_whole or len(pages) == 1:
        blocks = [block for page in pages for block in page_blocks(page)]
        return _document([*blocks, "---", _NOT_TESTED, *_missing_field_blocks(pages)], today)
    shared = _shared_warnings(pages)
    symptoms = _pages_by_symptom({page: page.seen for page in pages})
    # A long index would push the first page off the screen.
    is_short = len(symptoms) <= MAX_LEADING_SYMPTOMS
    blocks = [
        "# Runbook",
        *(_symptom_blocks(symptoms, NAMED) if is_short else ['To start from what users see, go to "By symptom".']),
        f"{_ORDER}\nRun `archlint runbook --of NAME` for all of a component's queries and steps.",
    ]
    explained: set[RecoveryStep] = set()
    for page in pages:
        blocks += short_page_blocks(page, shared, explained)
        # Generic (`known`) steps and rollbacks repeat across pages, so their trade-offs are explained only once.
        explained.update(step for step in first_steps(page) if step.known or step.kind == "rollback")
    blocks += section("# What not to do", bullets(_shared_warning_text(*warning) for warning in shared.items()))
    if not is_short:
        blocks += section("# By symptom", *_symptom_blocks(symptoms, None))
    return _document(blocks, today)


def _symptom_blocks(symptoms: Mapping[str, Sequence[str]], most: int | None) -> list[str]:
    """Return a list of symptoms, each with at most `most` components to check."""
    lines = (escaped(f"{symptom}: check {listed(names, most=most)}.") for symptom, names in symptoms.items())
    return titled_list(_SYMPTOM_LIST_TITLE, lines)


def _document(blocks: Iterable[str], today: datetime.date) -> str:
    return "\n\n".join([*blocks, _signature(today)]) + "\n"


def _shared_warnings(pages: Sequence[RunbookPage]) -> dict[RunbookLine, list[str]]:
    """Return the general warnings that several pages have, with the names of these pages."""
    names: dict[RunbookLine, list[str]] = {}
    for page in pages:
        for warning in warnings_of(page):
            names.setdefault(warning, []).append(page.name)
    return {warning: sharing for warning, sharing in names.items() if warning.known and len(sharing) > 1}


def _shared_warning_text(warning: RunbookLine, names: Sequence[str]) -> str:
    return f"{escaped(listed(names))}: {escaped_with_fields(warning.text)}"


def _missing_field_blocks(pages: Sequence[RunbookPage]) -> list[str]:
    """Return a list of the manifest fields that would complete the pages."""
    names_by_field: dict[str, list[str]] = {}
    for page in pages:
        for field in missing_fields(page):
            names_by_field.setdefault(field, []).append(page.name)
    if len(pages) == 1:
        return titled_list("To complete this page, add to the manifest:", names_by_field)
    lines = (f"{field}: {escaped(listed(names, most=NAMED))}" for field, names in names_by_field.items())
    return titled_list("To complete these pages, add to the manifest:", lines)


def _signature(today: datetime.date) -> str:
    return f"Written by archlint {VERSION} on {today}."


def _index(pages: Sequence[RunbookPage], today: datetime.date, file_names: Mapping[str, str]) -> str:
    """Return the README of the runbook: tables that lead from symptoms, components and error texts to pages."""
    links = {name: f"[{escaped(name)}]({file_name})" for name, file_name in file_names.items()}
    symptom_rows = _lookup_rows({page: page.seen for page in pages}, links)
    component_rows = ((links[page.name], *_component_cells(page)) for page in sorted(pages, key=lambda page: page.rank))
    error_rows = _lookup_rows({page: page.symptoms for page in pages}, links)
    blocks = [
        "# Runbook",
        f"{_signature(today)} Search this page for a symptom or error.\n{_ORDER}",
        f"[{ALERTS}]({ALERTS}) contains Prometheus alerts that link to these pages.",
        *section("## By symptom", _table(("Symptom", "Components to check"), symptom_rows)),
        *section("## By component", _table(("Component", "Impact", "First step", "Owner"), component_rows)),
        *section("## By error message", _table(("Error", "Components to check"), error_rows)),
        *_missing_field_blocks(pages),
    ]
    return "\n\n".join(blocks) + "\n"


def _component_cells(page: RunbookPage) -> tuple[str, str, str]:
    """Return who is affected and how long there is, the first step, and the owner."""
    effect = f"{joined(affected_lines(page))} {joined(time_lines(page)[:1])}"
    steps = first_steps(page)
    return effect, as_sentence(steps[0].do) if steps else "", owner_text(page)


def _table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a table, or "" if it has no rows."""
    lines = [f"| {' | '.join(row)} |" for row in rows]
    return "\n".join([f"| {' | '.join(heads)} |", "|---" * len(heads) + "|", *lines]) if lines else ""


def _lookup_rows(symptoms: Mapping[RunbookPage, Sequence[str]], links: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    for symptom, names in _pages_by_symptom(symptoms).items():
        yield escaped(symptom), ", ".join(links[name] for name in names)


def _pages_by_symptom(symptoms: Mapping[RunbookPage, Sequence[str]]) -> dict[str, list[str]]:
    """Return the names of the pages for each symptom, the worst loss first."""
    names: dict[str, list[str]] = {}
    for page in sorted(symptoms, key=lambda page: page.rank):
        for symptom in symptoms[page]:
            names.setdefault(symptom, []).append(page.name)
    return names


def _as_data(page: RunbookPage) -> dict[str, object]:
    """Return a page as JSON data, without the display titles of its diagnostic queries (under the key `looks`)."""
    diagnostics = list(map(values_by_key, page.diagnostics))
    for diagnostic in diagnostics:
        del diagnostic["title"]
    return values_by_key(page) | {"looks": diagnostics}


def as_json(pages: Sequence[RunbookPage], today: datetime.date) -> str:
    tool = {"name": "archlint", "version": VERSION}
    document = {"version": 1, "tool": tool, "today": today.isoformat(), "pages": [_as_data(page) for page in pages]}
    return json.dumps(document, indent=1, ensure_ascii=False, default=values_by_key) + "\n"
