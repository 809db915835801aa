"""`archlint design` as text: the design, its requirements, and why other designs were rejected."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.common.phrases import counted, listed, listed_fields
from archlint.design.hot_keys import BusiestKey
from archlint.design.practices import ToBuild
from archlint.design.quantities import (
    exact_share,
    format_availability,
    money,
    money_digits,
    rounded_duration,
    two_digits,
)
from archlint.design.result import Design, Proposal
from archlint.design.storage import OPERATOR_COST
from archlint.design.validation import RequirementVerdict
from archlint.report import RenderOptions
from archlint.report.analysis.availability import chance_text
from archlint.report.analysis.layout import screen
from archlint.report.analysis.table import Column, Row, table
from archlint.report.analysis.words import WIDTH, wrapped

MAX_CELL = 28
_NEVER_PRICED = (
    "extra backup copies",
    "NAT gateways",
    "monitoring",
    "test environments",
    "support",
    "third-party fees",
)
_LABELS = {
    "balancer": "load balancer",
    "homes": "home regions",
    "keys": "hot keys",
    "people": "staff",
    "store": "datastore",
    "store nodes": "instances",
}
"""What the text calls these kinds of part. JSON keeps the kinds."""


def design_text(design: Design) -> str:
    """Return the output of `archlint design`: the proposed design, or why there is none."""
    sections = _conflict_sections(design) if design.proposal is None else _proposal_sections(design, design.proposal)
    return screen(*sections)


def _proposal_sections(design: Design, proposal: Proposal) -> Iterator[Iterable[str]]:
    """Yield the sections on a proposed design: its parts, verdicts, rejected options and open questions."""
    yield wrapped(f"Proposed design: {'at least ' if design.unpriced else ''}{_summary(proposal)}.")
    yield _part_lines(proposal)
    yield _requirement_lines(design)
    yield _section_lines("Scaling limits", [*_bottleneck_notes(design), *_key_notes(design.busiest_key)])
    yield _section_lines("Cost", list(_cost_notes(design, proposal)))
    yield _build_lines(design)
    yield _pattern_lines(design)
    yield _near_miss_lines(design)
    yield _section_lines("Rejected options", list(_rejections(design)))
    yield _section_lines("Alternatives", [_alternative_text(other, proposal) for other in design.alternatives])
    yield _section_lines("Not considered", design.not_tried)
    yield _section_lines("Before you go live", design.obligations)
    yield _section_lines("Warnings from `archlint check`", design.warnings)
    yield _question_lines(design)
    yield _measurement_lines(design)
    yield [f"The manifest lists all {len(design.assumptions)} assumed values under `origins`."]


def _part_lines(proposal: Proposal) -> Iterator[str]:
    yield "Architecture"
    for part in proposal.parts:
        # Wrap with an indent, then replace the first line's indent with the label.
        first, *rest = wrapped(f"{part.option}: {part.why}" if part.why else part.option, " " * 17, " " * 19)
        yield from (f"  {_LABELS.get(part.kind, part.kind):<15}{first.lstrip()}", *rest)


def _requirement_lines(design: Design) -> Iterator[str]:
    yield "Requirements (* depends on assumed values)"
    yield from _table(("Required", "This design", "Result"), [_verdict_row(verdict) for verdict in design.validation])
    if design.kept is not None:
        yield f"  With default failure rates, it stays within its error budget in {chance_text(design.kept)} of months."


def _table(titles: Iterable[str], rows: Sequence[Row]) -> list[str]:
    return table([Column(title) for title in titles], rows, RenderOptions(columns=WIDTH), "  ")


def _pattern_lines(design: Design) -> Iterator[str]:
    for kind, names in (("Primitives", design.primitives), ("Patterns", design.patterns)):
        if names:
            yield from wrapped(f"{kind} used: {', '.join(names)}.", indent="  ")


def _bottleneck_notes(design: Design) -> Iterator[str]:
    if design.bottleneck is not None:
        yield f"First bottleneck: '{design.bottleneck.part}', at {two_digits(design.bottleneck.times):,g}x peak load."


def _cost_notes(design: Design, proposal: Proposal) -> Iterator[str]:
    """Yield the bill, what it omits, and how the staff cost is estimated."""
    bill = ", ".join(f"{charge.part} {money_digits(charge.cost)}" for charge in design.bill)
    yield f"USD/month: {bill or 'less than 1'}."
    egress = [f"internet egress (up to {money(design.egress or 0)})"] if (design.egress or 0) >= 1 else []
    yield f"Not included: {', '.join((*design.unpriced, *egress, *_NEVER_PRICED))}."
    if proposal.people:
        yield (
            f"Staff cost isn't part of the cloud bill. It estimates the work the provider leaves to you, at "
            f"{money(OPERATOR_COST)}/month per engineer. Budget checks and design comparisons use the total "
            f"of {money(proposal.cost)}."
        )


def _key_notes(key: BusiestKey | None) -> Iterator[str]:
    """Yield the partition key, and the largest share of the requests that its busiest value may get."""
    if key is None:
        return
    sentences = [f"Partition key: '{key.name}'."]
    if key.above is None:
        sentences.append("`archlint check` reports no hot partition, even if one key gets all requests.")
    else:
        sentences.append(f"The busiest key can take up to {exact_share(key.most)} of requests.")
        sentences.append(f"Above that, `archlint check` reports {key.above.code} for '{key.above.part}'.")
        if key.stated is None:
            sentences.append("If yours gets more, set `busiest_key`.")
    yield " ".join(sentences)


def _build_lines(design: Design) -> Iterator[str]:
    """Yield what the team must build, each item with the requirements that are missed without it."""
    yield from _section_lines("What you must build", [" ".join(_build_sentences(item)) for item in design.build])


def _build_sentences(item: ToBuild) -> Iterator[str]:
    yield item.instruction
    if item.availability_without is not None:
        availability = format_availability(item.availability_without)
        yield f"Without this, expected availability is {availability}, which misses the SLO."
    if item.breaks:
        yield f"Without this, you lose {listed(item.breaks)}."


def _changed_options(other: Proposal, proposal: Proposal | None) -> str:
    """Return the options of `other` that the proposed design doesn't have."""
    chosen = {(part.kind, part.option) for part in proposal.parts} if proposal else set()
    return ", ".join(part.option for part in other.parts if (part.kind, part.option) not in chosen)


def _alternative_text(other: Proposal, proposal: Proposal) -> str:
    return f"{_changed_options(other, proposal)}: {_summary(other)}, {counted(other.weight, 'operational task')}"


def _near_miss_lines(design: Design) -> Iterator[str]:
    """Yield the lines about a design that only an assumed value rules out, and what to measure."""
    near_miss = design.near_miss
    if near_miss is None:
        return
    notes = [f"{_cost_text(near_miss.proposal)}: {_changed_options(near_miss.proposal, design.proposal)}"]
    for miss, measurement in zip(near_miss.misses, near_miss.measure, strict=True):
        notes.append(f"Ruled out: {miss}. Measure {measurement}.")
    yield from _section_lines(
        f"Only an assumption rules out {'a cheaper' if design.proposal else 'this'} design", notes
    )


def _section_lines(heading: str, items: Sequence[str]) -> Iterator[str]:
    """Yield a heading and a bulleted list, or nothing if there are no items."""
    if items:
        yield heading
    for item in items:
        yield from wrapped(f"- {item}", "  ", "    ")


def _question_lines(design: Design) -> Iterator[str]:
    """Yield the questions that the user can answer without measuring."""
    questions = [str(question) for question in design.questions_without_measurements]
    yield from _section_lines("Missing information (add these keys to your requirements)", questions)


def _measurement_lines(design: Design) -> Iterator[str]:
    """Yield what the user should measure, with the design's size at both ends of the published range."""
    if design.unanswered:
        yield "Measure and set these before you buy (published benchmarks vary widely)"
    for unanswered in design.unanswered:
        yield from wrapped(f"- {unanswered.key}: {unanswered.question} Sized for {unanswered.sized_for}", "  ", "    ")
        for end in unanswered.ends:
            missed = f", but misses {listed_fields(end.misses)}" if end.misses else ""
            yield from wrapped(
                f"at {end.value}: {end.size}, {money(end.cost)}/month in total{missed}", " " * 6, " " * 8
            )


def commented_manifest(design: Design) -> str:
    """Return the design's manifest, with the text of the answer as comments above it."""
    return _as_comments(design_text(design).splitlines()) + design.manifest


def manifest_with_conditions(design: Design) -> str:
    """Return the design's manifest, below comments on its busiest key and on what the team must build."""
    sections = [*map(wrapped, _key_notes(design.busiest_key)), _build_lines(design)]
    return _as_comments(screen(*sections).splitlines()) + design.manifest


def _as_comments(lines: Sequence[str]) -> str:
    return "".join(f"# {line}".rstrip() + "\n" for line in (*lines, ""))


def _summary(proposal: Proposal) -> str:
    """Return a proposal's monthly cost, expected availability and p99 in one line."""
    availability = f"{format_availability(proposal.availability)} expected availability"
    if proposal.at_slas < proposal.availability:
        availability += f" ({format_availability(proposal.at_slas)} if providers only meet their SLAs)"
    return f"{_cost_text(proposal)}, {availability}, p99 {rounded_duration(proposal.latency_p99)}"


def _cost_text(proposal: Proposal) -> str:
    """Return a proposal's monthly bill, followed by its staff cost if it has one."""
    bill = f"{money(proposal.cost - proposal.people)}/month"
    return f"{bill} plus {money(proposal.people)} for staff" if proposal.people else bill


def _verdict_row(validation: RequirementVerdict) -> tuple[str, str, str]:
    """Return the cells of a requirement: its text, the design's value, and the verdict."""
    text = validation.asked if validation.constraint == "requires" else f"{validation.constraint} {validation.asked}"
    text = text if len(text) <= MAX_CELL else f"{text[: MAX_CELL - 3].rstrip(' ,')}..."
    # An SLO is at best likely to be met, because a system that isn't built yet has only default failure rates.
    is_likely = validation.constraint == "objective" and validation.verdict == "met"
    verdict: str = "likely" if is_likely else validation.verdict
    if validation.assumes:
        verdict += "*"  # the heading explains this as "depends on assumed values"
    first_check = validation.checks[0] if validation.checks else ""
    evidence = "(verify)" if validation.obligation else first_check
    return text, validation.figure, f"{verdict:<7} {evidence}"


def _rejections(design: Design) -> Iterator[str]:
    """Yield each reason for a rejection, after the options that it applies to."""
    for reason in dict.fromkeys(rejected.reason for rejected in design.rejected):
        options = (rejected.option for rejected in design.rejected if rejected.reason == reason)
        yield f"{', '.join(options)}: {reason}"


def _conflict_sections(design: Design) -> Iterator[Iterable[str]]:
    """Yield the sections for requirements that no design meets: the conflict and the closest designs."""
    yield wrapped(_conflict_verdict(design))
    if design.conflict:
        rows = [(conflict.key, conflict.asked, conflict.gives) for conflict in design.conflict]
        yield _table(("Requirement", "Value", "Alternative"), rows)
    if design.further:
        yield wrapped(f"This isn't the only conflict. You also need to relax {listed_fields(design.further)}.")
    elif design.conflict:
        subject = "any one of these requirements" if len(design.conflict) > 1 else "this requirement"
        yield [f"Drop {subject} to get a design."]
    yield _near_miss_lines(design)
    yield _section_lines("Closest designs", list(_rejections(design)))
    yield _section_lines("Not considered", design.not_tried if design.forbidden is None else ())
    yield _section_lines("Missing information (your answers may change these numbers)", design.questions)


def _conflict_verdict(design: Design) -> str:
    if not design.conflict:
        return "No design found. None of the designs archlint tried passes `archlint check`."
    names = listed_fields(conflict.constraint for conflict in design.conflict)
    if len(design.conflict) > 1:
        names += " together"
    if design.beside:
        names += f", given {listed_fields(design.beside)}"
    if design.forbidden is not None:
        return f"No design can meet {names}. {design.forbidden}"
    return f"No design found. None of the designs archlint tried meets {names}."
