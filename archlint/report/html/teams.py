"""A company's systems by team, and the failures of one team's components that stop flows of another."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator

from archlint.common.phrases import listed
from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import ERROR, WARNING, Severity
from archlint.queries.review import Review
from archlint.report.analysis.ranking_text import downtime_text, sla_text
from archlint.report.html.markup import Html, tag
from archlint.report.html.words import section, table

NO_OWNER = "owner not set"
TIERS = ("critical", "important", "best-effort")
MAX_CROSS_TEAM_ROWS = 12


def teams(review: Review) -> Html | str:
    """Return the section with components and findings by team, or "" if there is only one team."""
    owned: defaultdict[str, list[str]] = defaultdict(list)
    for part in review.graph.parts:
        if part.kind not in ("client", "external"):
            owned[review.owners.get(part.name, NO_OWNER)].append(part.name)
    if len(owned) < 2:
        return ""
    errors, warnings = (_findings_by_team(review, severity) for severity in (ERROR, WARNING))
    order = sorted(owned, key=lambda team: (-errors[team], -warnings[team], team))
    heads = ("Team", *map(_right_header, ("Components", *map(str.capitalize, TIERS), "Errors", "Warnings")))
    rows = (
        (
            tag("th", team, scope="row"),
            _number_cell(len(owned[team])),
            *(_number_cell(sum(review.tiers.get(name) == tier for name in owned[team])) for tier in TIERS),
            _number_cell(errors[team], bad=True),
            _number_cell(warnings[team]),
        )
        for team in order
    )
    return section(
        "teams",
        "By team and tier",
        "",
        tag("div", table(heads, rows, "plain teams"), _cross_team_table(review), class_="two"),
    )


def _findings_by_team(review: Review, severity: Severity) -> Counter[str]:
    """Count the findings of one severity for each team."""
    findings = (finding for finding in distinct_findings(review.report.findings) if finding.severity == severity)
    return Counter(review.team_of(finding) or NO_OWNER for finding in findings)


def _right_header(text: str) -> Html:
    return tag("th", text, scope="col", class_="n")


def _number_cell(count: int, *, bad: bool = False) -> Html:
    return tag("td", f"{count:,}", class_="n bad" if bad and count else "n")


def _cross_team_table(review: Review) -> Html:
    """Return the table of single failures of one team that stop flows of another."""
    rows = list(_cross_team_rows(review))
    if not rows:
        return tag("p", "No single failure in one team takes down another team's flow.", class_="soft")
    heads = ("Failure", "Owner", "Takes down", _right_header("Downtime per year"))
    note = tag("p", "Single failures that take down another team's flows.", class_="note")
    return tag("div", table(heads, rows[:MAX_CROSS_TEAM_ROWS], "plain"), note)


def _cross_team_rows(review: Review) -> Iterator[tuple[Html, ...]]:
    """Yield a row for each single failure that stops a flow of another team."""
    for loss in review.ranking.sets:
        component = loss.instance_of or loss.lost[0]
        owner = review.owners.get(component)
        if len(loss.lost) > 1 or owner is None:
            continue
        other_teams_flows = [flow.flow for flow in loss.flows if review.flow_owners.get(flow.flow, owner) != owner]
        if other_teams_flows:
            sla_note = sla_text(loss) and tag("small", f" SLA allows {sla_text(loss)}")
            cells = (
                tag("td", owner),
                tag("td", listed(other_teams_flows, most=3)),
                tag("td", downtime_text(loss), sla_note, class_="n"),
            )
            yield tag("th", loss.lost[0], scope="row"), *cells
