"""Helpers for the page: sentences, code in texts, severity icons, dates, tables and sections."""

from __future__ import annotations

import datetime
import re
from collections.abc import Container, Iterable

from archlint.plugin import ERROR, WARNING, Severity
from archlint.report.html.markup import Html, Inside, join_html, tag

_LONG_NAME = re.compile(r"[^\s-]{16}")

SIGNS = {
    "error": "M1 1h10v10H1z",
    "warning": "m6 1 5.5 10H.5z",
    "info": "M6 1.5a4.5 4.5 0 1 0 .01 0zm0 2a2.5 2.5 0 1 1-.01 0z",
}
"""A square, a triangle and a ring, so that severities differ in more than colour."""


def sentence(text: str, names: Container[str]) -> str:
    """Return the text with a capital first letter, unless it begins with one of `names`."""
    first = text.partition(" ")[0].rstrip(",:").removesuffix("'s")
    return text if first in names or not text else text[0].upper() + text[1:]


def breakable(text: str) -> Html:
    """Return the text as HTML in which long names may break after `_`, `.` or `/`."""
    if not _LONG_NAME.search(text):
        return join_html(text)
    first, *others = re.split(r"(?<=[_./])(?=\w)", text)
    return join_html(first, (join_html(tag("wbr"), piece) for piece in others))


def with_code(text: str) -> Html:
    """Return the text as HTML, with the parts between backticks as code."""
    return join_html(
        *(tag("code", breakable(part)) if index % 2 else part for index, part in enumerate(text.split("`")))
    )


def icon(severity: Severity) -> Html:
    """Return the SVG icon of a severity."""
    label = severity.label
    path = tag("path", d=SIGNS[label])
    return tag("svg", path, class_=f"sign {label}", viewBox="0 0 12 12", role="img", aria_label=label)


def counts(errors: int, warnings: int) -> Html:
    """Return the numbers of errors and warnings, each with its icon. Zeros are left out."""
    pairs = ((ERROR, errors), (WARNING, warnings))
    return join_html(
        tag("span", icon(severity), f"{count:,}", class_=severity.label) for severity, count in pairs if count
    )


def format_date(date: datetime.date) -> str:
    return f"{date.day} {date:%B %Y}"


def table(heads: Iterable[Inside], rows: Iterable[Iterable[Html]], class_: str) -> Html:
    """Return an HTML table. Each of `heads` is a text or a finished cell."""
    cells = (head if isinstance(head, Html) else tag("th", head, scope="col") for head in heads)
    body = tag("tbody", (tag("tr", row) for row in rows))
    return tag("table", tag("thead", tag("tr", cells)), body, class_=class_)


def notes(clauses: Iterable[str]) -> Html:
    """Return each clause as a note, to follow a chart or table."""
    return join_html(tag("p", with_code(f"{clause}."), class_="note") for clause in clauses)


def section(name: str, title: str, lead: Inside, *inside: Inside) -> Html:
    """Return a section with a title and a lead. The menu links to its id, `name`."""
    head = tag("header", tag("h2", title), tag("p", lead) if lead else "")
    return tag("section", head, inside, id=name)
