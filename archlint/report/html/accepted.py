"""Shows the risks that an ignore comment, a waiver or the baseline accepts, each with its reason."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Sequence

from archlint.common.phrases import counted
from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import ReportedFinding, Suppressed
from archlint.manifest.text.credentials import without_credentials
from archlint.plugin import INFO
from archlint.queries.review import Review
from archlint.report.html.findings import title_of
from archlint.report.html.markup import Html, tag
from archlint.report.html.words import format_date, icon, section, sentence, table, with_code

FIRST = 3
UNFOLDED = 20
_MEANS = {"inline": "Ignore comment", "waiver": "Waiver", "baseline": "Baseline"}
_Accepted = tuple[ReportedFinding, Suppressed]


def accepted_risks(review: Review) -> list[_Accepted]:
    """Return the accepted findings, worst first. An `info` finding only counts if someone gave a reason for it."""
    accepted = []
    for finding in review.report.findings:
        suppression = finding.suppressed
        if suppression and suppression.by in _MEANS and (finding.severity > INFO or suppression.reason):
            accepted.append((finding, suppression))
    return sorted(accepted, key=lambda risk: by_urgency(risk[0]))


def first_accepted(review: Review) -> Html | str:
    """Return the first screen's column with a few accepted risks, or "" if there are none."""
    risks = accepted_risks(review)
    if not risks:
        return ""
    shown = _worth_showing_first(review, risks)
    items = (
        tag(
            "li",
            icon(finding.severity),
            tag("b", _title(finding, review)),
            tag("p", _reason(suppression), class_="reason"),
            tag("p", _terms(suppression), class_="soft"),
        )
        for finding, suppression in shown
    )
    link = f"All {counted(len(risks), 'accepted risk')}" if len(risks) > len(shown) else "Details"
    return tag(
        "div", tag("h2", "Accepted risks"), tag("ul", items), tag("a", link, href="#accepted"), class_="accepted"
    )


def _worth_showing_first(review: Review, risks: Sequence[_Accepted]) -> list[_Accepted]:
    """Return the risk of the worst failure, then those with a reason. One decision on a component takes one place."""
    worst = review.worst_loss[1].name if review.worst_loss else None
    distinct: dict[tuple[object, ...], _Accepted] = {}
    for finding, suppression in sorted(risks, key=lambda risk: (worst not in risk[0].lost, not risk[1].reason)):
        distinct.setdefault((finding.system, finding.component, suppression.reason), (finding, suppression))
    return list(distinct.values())[:FIRST]


def accepted_section(review: Review) -> Html | str:
    """Return the section with all accepted risks, or "" if there are none."""
    risks = accepted_risks(review)
    if not risks:
        return ""
    others = risks[UNFOLDED:]
    more = tag("details", tag("summary", counted(len(others), "more risk")), _table(others, review)) if others else ""
    lead = "These findings are suppressed, but the risks remain."
    return section("accepted", "Accepted risks", lead, _table(risks[:UNFOLDED], review), more)


def _table(risks: Sequence[_Accepted], review: Review) -> Html:
    rows = (_cells(finding, suppression, review) for finding, suppression in risks)
    return table(("Risk", "Reason", "Accepted by"), rows, "ask")


def _cells(finding: ReportedFinding, suppression: Suppressed, review: Review) -> Iterator[Html]:
    place = tag("p", f"{finding.code}, {finding.file}, line {finding.place.line}", class_="soft")
    yield tag("th", icon(finding.severity), " ", _title(finding, review), place, scope="row")
    yield tag("td", (tag("p", _reason(match)) for match in suppression.with_others))
    yield tag("td", (tag("p", _terms(match)) for match in suppression.with_others), class_="soft")


def _title(finding: ReportedFinding, review: Review) -> Html:
    return with_code(sentence(title_of(finding), review.names))


def _reason(suppression: Suppressed) -> str:
    return without_credentials(suppression.reason or "") or "No reason given."


def _terms(suppression: Suppressed) -> str:
    """Return how a risk is accepted, by whom and until when, such as "Waiver by storage, until 1 May 2027"."""
    owner = f" by {without_credentials(suppression.owner)}" if suppression.owner else ""
    until = suppression.until
    end = f"until {format_date(datetime.date.fromisoformat(until))}" if until else "no expiry"
    return f"{_MEANS[suppression.by]}{owner}, {end}"
