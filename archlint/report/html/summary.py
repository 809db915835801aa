"""The first screen, for a design review: objectives, the worst loss, the first limit, the cost, what to fix first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.common.phrases import counted, listed_names
from archlint.engine import exit_codes
from archlint.engine.findings.priority import by_urgency, exceeds_a_limit
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import ERROR, INFO, show
from archlint.queries.ranking import RankedSet
from archlint.queries.review import Review
from archlint.report.analysis.cost_text import total_text
from archlint.report.analysis.headroom_text import MESSAGES_CAN_WAIT, usage_text, verdict_sentences
from archlint.report.analysis.impact_effects import effect
from archlint.report.analysis.impact_effects import verdict as verdict_on_loss
from archlint.report.analysis.ranking_text import budget_text, yearly_downtime_text
from archlint.report.findings.not_checked import not_checked_line
from archlint.report.findings.ranking import worst_of_each_check
from archlint.report.findings.text_header_footer import verdict_line
from archlint.report.footer import production_lines
from archlint.report.html.accepted import accepted_risks, first_accepted
from archlint.report.html.findings import anchor, title_of
from archlint.report.html.markup import Html, tag
from archlint.report.html.objectives import objectives_sentence, objectives_table
from archlint.report.html.words import sentence, with_code

FIRST = 3
SYSTEMS = 3


def summary(review: Review, fail_on: str) -> Html:
    """Return the top of the page. The verdict of `archlint check` is its last part."""
    facts = tag("dl", _worst_loss(review), _first_limit(review), _cost(review), class_="risks")
    columns = (
        tag("div", tag("h2", "What to expect"), facts),
        tag("div", tag("h2", "Fix first"), _fix_first_list(review)),
        first_accepted(review),
    )
    return tag(
        "div",
        _headline(review),
        objectives_table(review),
        tag("div", columns, class_="answer"),
        _gate_lines(review, fail_on),
        class_="first",
    )


def _headline(review: Review) -> Html:
    """Return the SLO verdict, followed by any exceeded limit or errors so that it doesn't read as an all-clear."""
    text, is_missed = objectives_sentence(review.objectives.flows)
    exceeded = [limit for limit in review.headroom.limits if limit.at < 1]
    saturated = list(dict.fromkeys(limit.component for limit in exceeded if limit.resource != "budget"))
    errors = sum(finding.severity == ERROR for finding in distinct_findings(review.report.findings))
    warning = ""
    if saturated:
        warning = f" {listed_names(saturated, most=2)} {'exceed' if saturated[1:] else 'exceeds'} a limit at peak load."
    elif errors:
        warning = f" The design has {show(errors, 'errors')}."
    elif exceeded:
        warning = " The cost is over budget."
    return tag(
        "h1", tag("span", text, class_="bad" if is_missed else None), warning and tag("span", warning, class_="bad")
    )


def _fact(title: str, link: str | None, text: str, *details: str) -> tuple[Html, Html]:
    """Return an entry of the list of facts. The title leads to the section `link`."""
    detail = " ".join(f"{part}." for part in details if part)
    name = title if link is None else tag("a", title, href=f"#{link}")
    return tag("dt", name), tag("dd", tag("b", with_code(text)), detail and tag("p", with_code(detail)))


def _worst_loss(review: Review) -> tuple[Html, Html]:
    """Return the "Worst failure" entry: the effect of the single failure that `archlint impact` ranks first."""
    if review.worst_loss is None:
        return _fact("Worst failure", "failures", "No single failure is known to take down a flow.")
    loss, outage = review.worst_loss
    impact = outage.impact
    harms = [f"{flow.flow}: {text}" for flow in impact.flows[:1] if (text := effect(flow, impact.budgets_last))]
    expected = "" if loss.down is None else f"Downtime from this failure: {yearly_downtime_text(loss)}"
    return _fact("Worst failure", "failures", verdict_on_loss(impact), *harms, expected)


def _first_limit(review: Review) -> tuple[Html, Html]:
    """Return the verdict of `archlint headroom`, with the resource that is full first."""
    text, *others = verdict_sentences(review.headroom)
    usage = ""
    if review.headroom.limits:
        first = review.headroom.limits[0]
        usage = f"{first.component} {first.resource_title}: {usage_text(first)}"
        has_lagging_consumers = bool(review.headroom.behind)
        if has_lagging_consumers and first.resource == "consumers":
            others.append(MESSAGES_CAN_WAIT)
    remark = others[0] if others else ""
    unknown = review.headroom.unknown
    undeclared = f"Capacity isn't declared for {listed_names(unknown, most=3)}" if unknown else ""
    link = "headroom" if usage else None
    return _fact("Headroom", link, f"{text}.", remark, usage, undeclared)


def _cost(review: Review) -> tuple[Html, Html]:
    """Return the sum of `archlint cost` for the most expensive systems."""
    systems = sorted(review.cost.systems, key=lambda system: -system.most)
    link = "cost" if any(system.most > 0 for system in systems) else None
    if len(systems) != 1:
        totals = [f"{system.system}: {total_text(system)}" for system in systems[:SYSTEMS]]
        more = counted(len(systems) - SYSTEMS, "more system") if systems[SYSTEMS:] else ""
        first, *others = totals or ["Unknown"]
        return _fact("Cost", link, f"{first}.", *others, more)
    (system,) = systems
    assumed = f"Assumes: {system.assumed[0]}" if system.assumed else ""
    more = f"See Cost for {counted(len(system.assumed) - 1, 'more assumption')}" if system.assumed[1:] else ""
    return _fact("Cost", link, f"{sentence(total_text(system), ())}.", assumed, more)


def _gate_lines(review: Review, fail_on: str) -> Iterator[Html]:
    """Yield the verdict of `archlint check`, and what it could not check."""
    report = review.report
    has_failed = exit_codes.exit_code(report, fail_on) != exit_codes.CLEAN
    verdict = with_code(f"`archlint check` — {verdict_line(report, fail_on)}")
    yield tag("p", verdict, class_="bad" if has_failed else None)
    for line in production_lines(report):
        yield tag("p", with_code(line))
    if text := not_checked_line(report):
        yield tag("p", with_code(text))


def _fix_first_list(review: Review) -> Iterator[Html]:
    """Yield the "Fix first" list: the most urgent findings, plus the one about the worst failure.

    `info` findings take the top places only if there are no errors or warnings.
    """
    findings = distinct_findings(review.report.findings)
    risks = [finding for finding in findings if finding.severity > INFO]
    if not risks:
        text = "No open errors or warnings." if accepted_risks(review) else "No errors or warnings."
        yield tag("p", text, class_="soft")
    top_findings = _most_urgent(review, risks or findings)
    about_worst_failure = _finding_of_worst_loss(review, [*top_findings, *sorted(findings, key=by_urgency)])
    if about_worst_failure is not None and about_worst_failure not in top_findings:
        top_findings.append(about_worst_failure)
    if top_findings:
        yield tag(
            "ol",
            (_fix_item(review, finding, is_of_loss=finding is about_worst_failure) for finding in top_findings),
            class_="fix",
        )
    if about_worst_failure is None and review.worst_loss is not None:
        worst, _ = review.worst_loss
        # Don't call the loss of one instance unreported, because a finding on high utilisation may cover it.
        if not worst.instance_of:
            yield tag("p", _unreported_loss_text(worst), class_="soft")


def _most_urgent(review: Review, findings: Sequence[ReportedFinding]) -> list[ReportedFinding]:
    """Return the worst finding of a few checks, starting with those on a lost flow or a saturated resource."""
    fatal_losses = review.ranking.single_ranks
    limits = review.headroom.limits_by_component(review.names)

    def is_urgent(finding: ReportedFinding) -> bool:
        saturated = [limit.code for limit in limits.get(review.part_of(finding), ()) if limit.is_saturated]
        is_on_saturation = finding.code in saturated or (bool(saturated) and exceeds_a_limit(finding))
        return is_on_saturation or any(lost in fatal_losses for lost in _losses(finding))

    urgent = worst_of_each_check(filter(is_urgent, findings))
    codes = {finding.code for finding in urgent}
    others = worst_of_each_check(finding for finding in findings if finding.code not in codes)
    return [*urgent, *others][:FIRST]


def _losses(finding: ReportedFinding) -> list[str]:
    """Return the labels of the components and failure domains whose outage the finding or its repeats are about."""
    return [lost for named in (finding, *finding.repeats) for lost in named.lost]


def _finding_of_worst_loss(review: Review, findings: list[ReportedFinding]) -> ReportedFinding | None:
    """Return the first of the findings that is about the worst loss, or None."""
    if review.worst_loss is None:
        return None
    _, outage = review.worst_loss
    return next((finding for finding in findings if outage.name in _losses(finding)), None)


def _unreported_loss_text(loss: RankedSet) -> str:
    """Return a sentence saying that no finding covers the worst failure, with its error budget share if known."""
    share = budget_text(loss)
    cost = f", which accounts for {share} of the error budget" if share else ""
    return f"No open finding covers the worst failure ({loss.lost[0]}){cost}."


def _fix_item(review: Review, finding: ReportedFinding, *, is_of_loss: bool) -> Html:
    """Return the list item of a finding: its title as a link, its team, and the start of its Fix."""
    title = tag("a", with_code(sentence(title_of(finding), review.names)), href=f"#{anchor(finding)}")
    purpose = tag("b", "For the worst failure: ") if is_of_loss else ""
    fix = tag("p", purpose, with_code(finding.first_step))
    return tag("li", title, tag("span", review.team_of(finding)), fix)
