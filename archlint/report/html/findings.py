"""Shows the findings, worst first, each with its place, remedy and arithmetic, and the filters of the list."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import ERROR, INFO, WARNING
from archlint.queries.review import Review
from archlint.report.findings.excerpt import Sources, extend_to_value
from archlint.report.findings.fix_choices import choices_of, shared_advice
from archlint.report.findings.notes import grounds
from archlint.report.footer import severity_count
from archlint.report.html.markup import Html, join_html, tag
from archlint.report.html.words import breakable, icon, section, sentence, with_code

CLEARS = 4
RELATED = 5


def anchor(finding: ReportedFinding) -> str:
    """Return the HTML id of a finding. It stays the same as long as the fingerprint does."""
    return f"{finding.code}-{finding.fingerprint.rpartition(':')[2][:8]}"


def findings_section(review: Review) -> Html:
    shown = sorted(distinct_findings(review.report.findings), key=by_urgency)
    if not shown:
        return section("findings", "Findings", "No open findings." if review.report.findings else "No findings.")
    sources = Sources(review.report.sources)
    entries = (_finding_entry(finding, review, sources, is_open=index == 0) for index, finding in enumerate(shown))
    no_match = tag(
        "p", "No matching findings. ", tag("button", "Show all", type="button", id="clear"), id="none", hidden=True
    )
    status = tag("span", f"{len(shown):,} of {len(shown):,}", id="shown", role="status", class_="soft scripted")
    return section("findings", "Findings, worst first", "", status, _filter_bar(review, shown), entries, no_match)


def _filter_bar(review: Review, shown: list[ReportedFinding]) -> Html:
    """Return the controls that filter findings by severity, component, team and text."""
    count = review.report.summary
    severities = ((ERROR, count.error), (WARNING, count.warning), (INFO, count.info))
    buttons = (
        tag(
            "button",
            icon(level),
            severity_count(level, number),
            type="button",
            data_severity=level.label,
            aria_pressed="false",
        )
        for level, number in severities
        if number
    )
    names = sorted({review.part_of(finding) for finding in shown} - {""})
    teams = sorted(set(map(review.team_of, distinct_findings(review.report.findings))) - {""})
    search = tag("input", id="search", type="search", placeholder="Search findings", aria_label="Search findings")
    return tag(
        "div", buttons, _dropdown("component", "All components", names), _dropdown("team", "All teams", teams), search,
        class_="filter scripted",
    )  # fmt: skip


def title_of(finding: ReportedFinding) -> str:
    """Return the summary of a finding, marked if it rests on assumptions, or else its message."""
    if not finding.summary:
        return finding.message
    return f"{finding.summary} (assumed)" if finding.assumes else finding.summary


def _dropdown(name: str, all_label: str, names: list[str]) -> Html | str:
    """Return a select element for `names`, or "" if there are fewer than two."""
    options = (tag("option", option) for option in names)
    return (
        tag("select", tag("option", all_label, value=""), options, id=name, aria_label=name) if len(names) > 1 else ""
    )


def _finding_entry(finding: ReportedFinding, review: Review, sources: Sources, *, is_open: bool) -> Html:
    """Return a finding as a collapsible element with its message, excerpt, Fix and arithmetic."""
    part = review.part_of(finding)
    head = tag(
        "summary",
        icon(finding.severity),
        tag("span", breakable(part or finding.system), class_="where"),
        tag("span", with_code(sentence(title_of(finding), review.names)), class_="what"),
        tag("span", finding.code, class_="code", title=finding.name),
    )
    message = tag("p", with_code(sentence(finding.message, review.names)), ".")
    left = tag("div", message, _excerpt(finding, sources), _remarks(finding), _related_places(finding))
    right = tag(
        "div",
        _fix(finding),
        _clearing_values(finding),
        _arithmetic(finding),
        _help_link(finding),
    )
    return tag(
        "details",
        head,
        tag("div", left, right, class_="body"),
        class_="finding",
        id=anchor(finding),
        open=is_open,
        data_severity=finding.severity.label,
        data_component=part,
        data_team=review.team_of(finding),
    )


def _fix(finding: ReportedFinding) -> Html:
    """Return the heading of the fix, and a paragraph for each choice."""
    choices = [choice.full_text for choice in choices_of(finding)]
    texts = filter(None, (*choices, shared_advice(finding), finding.how_to_accept))
    heading = tag("h4", "Fix (choose one)" if len(choices) > 1 else "Fix")
    return join_html(heading, *(tag("p", with_code(text)) for text in texts))


def _excerpt(finding: ReportedFinding, sources: Sources) -> Html:
    """Return the source line of a finding with its neighbours, and with the place marked."""
    place = finding.place
    rows = []
    for number, line in sources.around(finding):
        marked: Html | str = line
        if number == place.line:
            start = place.column - 1
            end = extend_to_value(place, line).end_column - 1 if place.end_line == place.line else len(line)
            marked = join_html(line[:start], tag("mark", line[start:end]), line[end:])
        rows.append(join_html(tag("i", f"{number}"), marked))
    caption = tag("p", f"{finding.file}, line {place.line}", class_="soft")
    text = Html("\n".join(rows))
    return join_html(caption, tag("pre", text, tabindex="0", aria_label="Source excerpt") if rows else "")


def _remarks(finding: ReportedFinding) -> Iterator[Html]:
    """Yield a paragraph for each remark of a finding, and for its assumptions and source."""
    yield from (tag("p", with_code(f"{remark}.")) for remark in finding.remarks)
    for label, text in grounds(finding):
        yield tag("p", with_code(f"{label.capitalize()}: {text}."), class_="soft")


def _related_places(finding: ReportedFinding) -> Html | str:
    if not finding.related:
        return ""
    rows = (tag("li", f"line {row.place.line}: {row.message}") for row in finding.related[:RELATED])
    return tag("ul", rows, class_="plain soft")


def _clearing_values(finding: ReportedFinding) -> Iterator[Html]:
    """Yield the list of field values that would clear a finding."""
    rows = finding.clears_when[:CLEARS]
    if rows:
        yield tag("p", "Resolved by any of these:" if len(rows) > 1 else "Resolved by:", class_="soft")
        yield tag("ul", (tag("li", tag("code", f"{row.path} = {row.value}")) for row in rows), class_="plain")


def _arithmetic(finding: ReportedFinding) -> Iterator[Html]:
    """Yield a finding's evidence, its formula, and the origins of its values."""
    if finding.evidence:
        rows = (
            tag("tr", tag("th", row.name, scope="row"), tag("td", row.text, class_="n")) for row in finding.evidence
        )
        yield tag("h4", "Calculation")
        yield tag("table", tag("tbody", rows), class_="sum")
    if finding.formula:
        yield tag("p", finding.formula, class_="soft")
    if finding.origins:
        yield tag("h4", "Where the values come from")
        yield tag("ul", (tag("li", tag("code", route), f": {text}") for route, text in finding.origins), class_="plain")


def _help_link(finding: ReportedFinding) -> Html:
    """Return a link to the page of the finding's check, or the command that explains it."""
    link = (
        tag("a", f"About {finding.code}", href=finding.url, rel="noreferrer")
        if finding.url.startswith("https://")
        else ""
    )
    return tag("p", link or join_html("Learn more: ", tag("code", f"archlint explain {finding.code}")), class_="soft")
