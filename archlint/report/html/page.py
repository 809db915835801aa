"""Builds the whole page: one file with its style and script, which loads and runs nothing else."""

from __future__ import annotations

from base64 import b64encode
from hashlib import sha256
from importlib.resources import files

from archlint.queries.review import Review
from archlint.report.diagram.shapes import RULES
from archlint.report.html.accepted import accepted_section
from archlint.report.html.budgets import budgets
from archlint.report.html.costs import cost_section
from archlint.report.html.failures import failures
from archlint.report.html.findings import findings_section
from archlint.report.html.limits import limits
from archlint.report.html.lists import dates_section, proofs_section, questions_section
from archlint.report.html.markup import Html, tag
from archlint.report.html.summary import summary
from archlint.report.html.teams import teams
from archlint.report.html.words import format_date
from archlint.version import VERSION

MENU = {
    "failures": "Failures",
    "budgets": "Error budgets",
    "headroom": "Headroom",
    "teams": "Teams",
    "findings": "Findings",
    "accepted": "Accepted",
    "questions": "Questions",
    "proofs": "Tests",
    "dates": "Deadlines",
    "cost": "Cost",
}


def page(review: Review, fail_on: str = "error") -> str:
    """Return the review as an HTML document. The same review gives the same bytes."""
    sections = {
        "failures": failures(review),
        "budgets": budgets(review),
        "headroom": limits(review),
        "teams": teams(review),
        "findings": findings_section(review),
        "accepted": accepted_section(review),
        "questions": questions_section(review),
        "proofs": proofs_section(review),
        "dates": dates_section(review),
        "cost": cost_section(review),
    }
    title = review.graph.title
    menu = (tag("a", MENU[name], href=f"#{name}") for name, body in sections.items() if body)
    theme = tag("button", "Dark", type="button", id="theme", class_="scripted")
    top = tag("header", tag("div", tag("strong", title), tag("nav", menu, aria_label="Sections"), theme), class_="top")
    body = tag(
        "body", top, tag("main", summary(review, fail_on), sections.values()), _footer(review), _script_element()
    )
    return f"<!doctype html>\n{tag('html', _head(title), body, lang='en')}\n"


def _read_resource(name: str) -> Html:
    """Return a file of this package, such as the script or the style sheet."""
    return Html(files("archlint.report.html").joinpath(name).read_text(encoding="utf-8"))


def _script_element() -> Html:
    return tag("script", _read_resource("script.js"))


def _head(title: str) -> Html:
    """Return the head element, with the style and a content security policy."""
    digest = b64encode(sha256(_read_resource("script.js").encode()).digest()).decode()
    # The browser may run only this script, whatever a manifest brings in.
    policy = f"default-src 'none'; img-src data:; style-src 'unsafe-inline'; script-src 'sha256-{digest}'"
    return tag(
        "head",
        tag("meta", charset="utf-8"),
        tag("meta", http_equiv="Content-Security-Policy", content=policy),
        tag("meta", name="viewport", content="width=device-width, initial-scale=1"),
        tag("meta", name="color-scheme", content="light dark"),
        tag("title", f"{title}: architecture review"),
        tag("style", _read_resource("style.css"), Html(f".picture{{{RULES}}}")),
    )


def _footer(review: Review) -> Html:
    """Return the footer: assumptions, version, files, date and keyboard help."""
    report = review.report
    assumed = tag("p", f"Assumed: {', '.join(report.assumptions)}") if report.assumptions else ""
    keys = tag("span", " Shortcuts: / to search, j/k for the next/previous finding, Esc to clear.", class_="scripted")
    names = ", ".join(list(report.sources)[:4]) + (" ..." if len(report.sources) > 4 else "")
    return tag("footer", assumed, tag("p", f"archlint {VERSION}, {names}, {format_date(report.today)}.", keys))
