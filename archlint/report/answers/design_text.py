"""`archlint design` as text: the design, its requirements, and why other designs were rejected."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from archlint.decision.answer import Design, Proposal
from archlint.decision.hot_keys import BusiestKey
from archlint.decision.practices import ToBuild
from archlint.decision.quantities import exact_share, format_availability, money, rounded_duration, two_digits
from archlint.decision.storage import OPERATOR_COST
from archlint.decision.validation import Verdict
from archlint.phrases import listed
from archlint.report.answers.words import columns, wrapped

MAX_CELL = 28
_NEVER_PRICED = ("backups beyond one copy", "NAT gateways", "monitoring", "test systems", "support", "fees of others")


def design_text(design: Design) -> str:
    """Return the output of `archlint design`: the proposed design, or why there is none."""
    return (
        "\n".join(_conflict_lines(design) if design.proposal is None else _proposal_lines(design, design.proposal))
        + "\n"
    )


def _proposal_lines(design: Design, proposal: Proposal) -> Iterator[str]:
    """Yield the text of a proposed design: its parts, verdicts, rejected options and open questions."""
    yield from wrapped("At least " * bool(design.unpriced) + _summary(proposal), indent="  ")
    for part in proposal.parts:
        first, *rest = wrapped(f"{part.option}: {part.why}" if part.why else part.option, " " * 15, " " * 17)
        yield from (f"  {part.kind:<13}{first.lstrip()}", *rest)
    yield from _overview_lines(design)
    yield from _staff_lines(proposal)
    yield "Asked (* on assumed figures)"
    yield from columns([_verdict_row(verdict) for verdict in design.validation])
    if design.kept is not None:
        yield f"  It keeps the objective in {math.floor(100 * design.kept)} of 100 months."
    yield from _build_lines(design)
    yield from _near_miss_lines(design)
    yield "Not chosen"
    yield from _rejection_lines([(rejected.option, rejected.reason) for rejected in design.rejected])
    for alternative in design.alternatives:
        yield from wrapped(f"Or {_summary(alternative)}", indent="  ")
        chosen = {(part.kind, part.option) for part in proposal.parts}
        changed = ", ".join(part.option for part in alternative.parts if (part.kind, part.option) not in chosen)
        yield from wrapped(f"{changed}; operational weight {alternative.weight}", "  ", "  ")
    yield from _section_lines("Not tried", design.not_tried)
    yield "To prove once it is built"
    yield from wrapped(" ".join(design.obligations), "  ", "  ")
    yield from _section_lines("`archlint check` warns of it", design.warnings)
    yield from _question_lines(design)


def _overview_lines(design: Design) -> Iterator[str]:
    """Yield the design's patterns, its first bottleneck, its bill, and what the bill leaves out."""
    if design.primitives or design.patterns:
        kinds = (("Primitives", design.primitives), ("Patterns", design.patterns))
        yield from wrapped(" ".join(f"{kind}: {', '.join(names)}." for kind, names in kinds if names), indent="  ")
    if design.bottleneck is not None:
        yield f"First bottleneck: {design.bottleneck.part}, at {two_digits(design.bottleneck.times):,g} times the peak."
    yield from _key_lines(design.busiest_key)
    bill = ", ".join(f"{charge.part} {money(charge.cost).removesuffix(' USD')}" for charge in design.bill)
    yield from wrapped(f"USD a month: {bill or 'less than 1'}.", indent="  ")
    egress = [f"up to {money(design.egress or 0)} for answers to the internet"] if (design.egress or 0) >= 1 else []
    missing = ", ".join((*design.unpriced, *egress, *_NEVER_PRICED))
    yield from wrapped(f"Not in the cost: {missing}.", indent="  ")


def _key_lines(key: BusiestKey | None) -> Iterator[str]:
    """Yield the partition key, and the largest share of the requests that its busiest value may get."""
    if key is None:
        return
    sentences = [f"Partition key: {key.name}."]
    if key.above is None:
        sentences.append("`check` reports nothing even if the busiest key gets all requests.")
    else:
        sentences.append(f"The busiest key may get up to {exact_share(key.most)} of the requests.")
        sentences.append(f"Above that, `check` reports {key.above.code} for {key.above.part}.")
        if key.stated is None:
            sentences.append("If yours gets more, state `busiest_key`.")
    yield from wrapped(" ".join(sentences), indent="  ")


def _build_lines(design: Design) -> Iterator[str]:
    """Yield what the team must build, each item with the requirements that are missed without it."""
    yield from _section_lines("What you must build", [" ".join(_build_sentences(item)) for item in design.build])


def _build_sentences(item: ToBuild) -> Iterator[str]:
    yield item.instruction
    if item.availability_without is not None:
        yield f"Without it, expect {format_availability(item.availability_without)}: the objective is missed."
    if item.breaks:
        yield f"Without it, you lose {listed(item.breaks)}."


def _near_miss_lines(design: Design) -> Iterator[str]:
    """Yield the lines about a design that only an assumed figure rules out, and what to measure."""
    near_miss = design.near_miss
    if near_miss is None:
        return
    chosen = {(part.kind, part.option) for part in design.proposal.parts} if design.proposal else set()
    changed = ", ".join(part.option for part in near_miss.proposal.parts if (part.kind, part.option) not in chosen)
    yield f"Only an assumption rules out {'a cheaper' if design.proposal else 'this'} design"
    yield from wrapped(f"{_cost_text(near_miss.proposal)}: {changed}", "  ", "    ")
    for miss, figure in zip(near_miss.misses, near_miss.measure, strict=True):
        yield from wrapped(f"{miss}. Measure {figure}.", "  ", "    ")


def _section_lines(heading: str, lines: Sequence[str]) -> Iterator[str]:
    """Yield a heading and its indented lines, or nothing if there are no lines."""
    yield from [heading] * bool(lines)
    for line in lines:
        yield from wrapped(line, "  ", "    ")


def _question_lines(design: Design) -> Iterator[str]:
    """Yield how many figures are assumed, and which of them the user should state or measure."""
    keys = {unanswered.key for unanswered in design.unanswered}
    others = [text for text in design.questions if text.partition(":")[0] not in keys]
    assumed = f"{len(design.assumptions)} figures are assumed, each named under `origins`"
    yield f"{assumed}. Worth stating" if others else assumed
    for question in others:
        yield from wrapped(question, "  ", "    ")
    if design.unanswered:
        yield "Measure and state these before you buy: published figures differ too much"
    for unanswered in design.unanswered:
        yield from wrapped(f"{unanswered.key}: {unanswered.question} Sized for {unanswered.sized_for}", "  ", "    ")
        for end in unanswered.ends:
            missed = f"; misses {', '.join(end.misses)}" if end.misses else ""
            yield from wrapped(f"at {end.value}: {end.size}, {money(end.cost)}{missed}", "    ", "      ")


def commented_manifest(design: Design) -> str:
    """Return the design's manifest, with the text of the answer as comments above it."""
    return _as_comments(design_text(design).splitlines()) + design.manifest


def manifest_with_conditions(design: Design) -> str:
    """Return the design's manifest, below comments on its busiest key and on what the team must build."""
    return _as_comments([*_key_lines(design.busiest_key), *_build_lines(design)]) + design.manifest


def _as_comments(lines: Sequence[str]) -> str:
    return "".join(f"# {line}".rstrip() + "\n" for line in (*lines, ""))


def _summary(proposal: Proposal) -> str:
    """Return a proposal's monthly cost, expected availability and p99 in one line."""
    return (
        f"{_cost_text(proposal)}, {format_availability(proposal.availability)} expected, "
        f"p99 {rounded_duration(proposal.latency_p99)}"
    )


def _cost_text(proposal: Proposal) -> str:
    """Return a proposal's monthly bill, followed by its staff cost if it has one."""
    bill = f"{money(proposal.cost - proposal.people)} a month"
    return f"{bill} plus {money(proposal.people)} for staff" if proposal.people else bill


def _staff_lines(proposal: Proposal) -> Iterator[str]:
    """Yield how the staff cost is estimated and where it counts, or nothing if there is none."""
    if proposal.people:
        yield from wrapped(
            f"Staff cost is not on the bill. It estimates the work that the provider leaves to you, at "
            f"{money(OPERATOR_COST)} a month per engineer. The budget and other designs are compared with the total "
            f"of {money(proposal.cost)}.",
            indent="  ",
        )


def _verdict_row(validation: Verdict) -> tuple[str, str, str]:
    """Return the cells of a requirement: its text, the design's figure, and the verdict."""
    text = validation.asked if validation.constraint == "requires" else f"{validation.constraint} {validation.asked}"
    text = text if len(text) <= MAX_CELL else f"{text[: MAX_CELL - 3].rstrip(' ,')}..."
    verdict = validation.verdict + "*" * bool(validation.assumes)
    return (
        text,
        validation.figure,
        f"{verdict:<4} {'to prove' if validation.obligation else ' '.join(validation.checks[:1])}",
    )


def _rejection_lines(rows: list[tuple[str, str]]) -> Iterator[str]:
    """Yield a line for each reason, with the options that were rejected for it."""
    for reason in dict.fromkeys(reason for _, reason in rows):
        yield from wrapped(f"{', '.join(option for option, why in rows if why == reason)}: {reason}", "  ", "    ")


def _conflict_lines(design: Design) -> Iterator[str]:
    """Yield the text for requirements that no design meets: the conflict and the nearest designs."""
    names = ", ".join(conflict.constraint for conflict in design.conflict)
    if not design.conflict:
        yield "None of the designs that archlint tried passes its own check."
    else:
        together_with = f" (with {', '.join(design.beside)})" if design.beside else ""
        verdict = "cannot be met together" if design.conflict[1:] else "cannot be met"
        claim = "None of the designs that archlint tried meets all of it. In them,"
        claim = claim if design.forbidden is None else f"No design meets all of it. {design.forbidden} So"
        yield from wrapped(f"{claim} {names}{together_with} {verdict}", indent="  ")
    yield from columns(
        [(conflict.constraint.partition(".")[0], conflict.asked, conflict.gives) for conflict in design.conflict]
    )
    if design.further:
        yield from wrapped(f"That is not the only conflict: a design also needs less of {', '.join(design.further)}.")
    elif design.conflict:
        yield f"Without {'any one of them' if design.conflict[1:] else 'it'} there is a design."
    yield from _near_miss_lines(design)
    if design.rejected:
        yield "The nearest designs"
        yield from _rejection_lines([(rejected.option, rejected.reason) for rejected in design.rejected])
    yield from _section_lines("Not tried", design.not_tried if design.forbidden is None else ())
    yield from _section_lines("Your answers may change these figures", design.questions)
