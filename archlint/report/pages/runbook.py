"""Writes a runbook: as a folder with a page for each component, as one document, or as JSON.

A file of the folder is complete, because an alert leads to it. The document says once what several pages share.
"""

from __future__ import annotations

import datetime
import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict

from archlint.phrases import listed
from archlint.queries.monitoring.rules import RuleGroup
from archlint.queries.runbook.common import CommonAdvice, common_advice, without_advice
from archlint.queries.runbook.model import RunbookPage
from archlint.report.answers.prometheus import as_rules
from archlint.report.pages.markdown_text import bullets, escaped, paragraph, section, titled_list
from archlint.report.pages.runbook_page import (
    COMMON_ADVICE,
    advice_blocks,
    fields_to_state,
    owner_text,
    page_blocks,
)
from archlint.version import VERSION

INDEX = "README.md"
ALERTS = "alerts.yaml"
NAMED = 6
"""The most components that the last lines of a document name for a missing field."""
_NO_DATA = "A query that returns no data does not mean healthy."
_NOT_TESTED = 'A failover, fallback or restore was tested only if it is under "Last drills".'


def files(pages: Sequence[RunbookPage], rules: Sequence[RuleGroup], today: datetime.date) -> Mapping[str, str]:
    """Return the texts by file name: a page for each component, the index, and the alerts that link to them."""
    file_names = _file_names(pages)
    return {
        INDEX: _index(pages, today, file_names),
        **{file_names[page.name]: as_markdown([page], today) for page in pages},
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


def as_markdown(pages: Sequence[RunbookPage], today: datetime.date) -> str:
    """Return the pages as one document. What several pages share stands once."""
    common = common_advice(pages)
    blocks = _overview_blocks(pages) if len(pages) > 1 else []
    blocks += section(f"# {COMMON_ADVICE}", *map(_common_block, common))
    for page in pages:
        own_page = without_advice(page, common)
        blocks += page_blocks(own_page, has_common_advice=own_page != page)
    blocks += ["---", f"{_NO_DATA}\n{_NOT_TESTED}", *_missing_field_blocks(pages), _signature(today)]
    return "\n\n".join(blocks) + "\n"


def _overview_blocks(pages: Sequence[RunbookPage]) -> list[str]:
    """Return the start of a document: which pages to read for each thing that users notice."""
    suspects = _pages_by_sign({page: page.seen for page in pages})
    lines = (f"{escaped(sign)}: {escaped(', '.join(names))}." for sign, names in suspects.items())
    return section("# Where to look", bullets(lines))


def _common_block(advice: CommonAdvice) -> str:
    """Return the steps and warnings of several pages, below the names of these pages."""
    title = paragraph(f"For {escaped(listed(advice.names))}:")
    return "\n".join(filter(None, (title, *advice_blocks(advice.steps, advice.avoid))))


def _missing_field_blocks(pages: Sequence[RunbookPage]) -> list[str]:
    """Return what the manifest can state to make the pages fuller, each field once."""
    names_by_field: dict[str, list[str]] = {}
    for page in pages:
        for field in fields_to_state(page):
            names_by_field.setdefault(field, []).append(page.name)
    if len(pages) == 1:
        return titled_list("For a fuller page, state:", names_by_field)
    lines = (f"{field}: {escaped(listed(names, most=NAMED))}" for field, names in names_by_field.items())
    return titled_list("For fuller pages, state:", lines)


def _signature(today: datetime.date) -> str:
    return f"Written by archlint {VERSION} on {today}."


def _index(pages: Sequence[RunbookPage], today: datetime.date, file_names: Mapping[str, str]) -> str:
    """Return the README of the runbook: tables that lead from symptoms, components and error texts to pages."""
    links = {name: f"[{escaped(name)}]({file_name})" for name, file_name in file_names.items()}
    symptom_rows = _lookup_rows({page: page.seen for page in pages}, links)
    component_rows = ((links[page.name], escaped(page.impact[0].text), owner_text(page)) for page in pages)
    error_rows = _lookup_rows({page: page.symptoms for page in pages}, links)
    blocks = [
        "# Runbook",
        f"{_signature(today)} Search this page for what you see.",
        f"[{ALERTS}]({ALERTS}) has alerts for Prometheus that lead to these pages.",
        *section("## By symptom", _table(("users say", "look at"), symptom_rows)),
        *section("## By component", _table(("component", "when it is down", "call"), component_rows)),
        *section("## By error text", _table(("a log says", "look at"), error_rows)),
    ]
    return "\n\n".join(blocks) + "\n"


def _table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a table, or "" if it has no rows."""
    lines = [f"| {' | '.join(row)} |" for row in rows]
    return "\n".join([f"| {' | '.join(heads)} |", "|---" * len(heads) + "|", *lines]) if lines else ""


def _lookup_rows(signs: Mapping[RunbookPage, Sequence[str]], links: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    for sign, names in _pages_by_sign(signs).items():
        yield escaped(sign), ", ".join(links[name] for name in names)


def _pages_by_sign(signs: Mapping[RunbookPage, Sequence[str]]) -> dict[str, list[str]]:
    """Return the names of the pages for each symptom. Pages with known weak points come first."""
    names: dict[str, list[str]] = {}
    for page in sorted(signs, key=lambda page: not page.risks):
        for sign in signs[page]:
            names.setdefault(sign, []).append(page.name)
    return dict(sorted(names.items()))


def as_json(pages: Sequence[RunbookPage], today: datetime.date) -> str:
    tool = {"name": "archlint", "version": VERSION}
    document = {"version": 1, "tool": tool, "today": today.isoformat(), "pages": [asdict(page) for page in pages]}
    return json.dumps(document, indent=1, ensure_ascii=False) + "\n"
