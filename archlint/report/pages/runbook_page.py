"""Writes the runbook page of one component as Markdown. It begins with who is affected, the time, and what to do."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Sequence

from msgspec.structs import replace

from archlint.queries.recovery.step import LOGS, ON_CALL, RecoveryStep
from archlint.queries.runbook.advice import NO_HASTE
from archlint.queries.runbook.model import DiagnosticQuery, RunbookLine, RunbookPage
from archlint.report.pages.markdown_text import (
    bullets,
    command_block,
    escaped,
    escaped_with_fields,
    paragraph,
    query_block,
    section,
    titled_list,
)

HEAD_LINES = 3
"""The most lines on who is affected, and on the time, before the first step."""
_NO_DATA = "If a query returns no data, don't assume the component is healthy."
_DELAYED = "The CloudWatch exporter's data is 10 minutes old, so queries need `offset 10m`."
"""Source: "Timestamps" in the README of prometheus/cloudwatch_exporter."""


def page_blocks(page: RunbookPage) -> list[str]:
    """Return the paragraphs of a whole page, without the parts that are empty."""
    shown_in_head = {*affected_lines(page)[:HEAD_LINES], *time_lines(page)[:HEAD_LINES]}
    drills = (line for line in page.drills if not line.is_untested)
    # Lines tagged with `answers` belong to the head.
    overview = [line for line in page.meaning if not line.answers]
    other_effects = [line for line in page.impact if line not in shown_in_head]
    return [
        *_head_blocks(page, first_steps(page), warnings_of(page)),
        *titled_list(escaped(f"Overview ({page.runs}, {page.file}:{page.line}):"), _fact_texts(overview)),
        *titled_list("Other effects of an outage:", _fact_texts(other_effects)),
        *section("## Diagnosis", "\n".join(_diagnosis_lines(page.diagnostics)), *_query_notes(page.diagnostics)),
        *titled_list("Known risks:", (escaped_with_fields(risk.text) for risk in page.risks)),
        *titled_list("Limits:", _fact_texts(page.limits)),
        *section("## Mitigation", _steps_block(_later_steps(page))),
        *section("## Last drills", bullets(_fact_texts(drills))),
    ]


def short_page_blocks(
    page: RunbookPage, shared_warnings: Container[RunbookLine], explained: Container[RecoveryStep]
) -> list[str]:
    """Return a page's short form: its opening, its worst known risk, and the steps specific to this system.

    The cost of a step that an earlier page has `explained` is left out.
    """
    first = [replace(step, cost="", undo="") if step in explained else step for step in first_steps(page)]
    warnings = [warning for warning in warnings_of(page) if warning not in shared_warnings]
    blocks = _head_blocks(page, first, warnings)
    if page.risks:
        blocks.append(paragraph(f"Known risk: {escaped_with_fields(page.risks[0].text)}"))
    # `known` marks general advice about the technology.
    specific_steps = [step for step in _later_steps(page) if not step.known]
    if specific_steps:
        blocks.append(f"Other steps:\n{_steps_block(specific_steps)}")
    return blocks


def affected_lines(page: RunbookPage) -> list[RunbookLine]:
    """Return what users lose; where that is not known, what happens to callers and messages."""
    # `answers` tags a line with the question that it answers. A line with a `field` only asks to set that field.
    users = [line for line in page.impact if line.answers == "who"]
    others = [line for line in page.impact if not line.answers and not line.field]
    return users or others or [RunbookLine("Unknown, because the manifest declares no flows.")]


def time_lines(page: RunbookPage) -> list[RunbookLine]:
    """Return the impact lines that say how much time there is to respond."""
    return [line for line in page.impact if line.answers == "time"] or [RunbookLine("No known deadline.")]


def first_steps(page: RunbookPage) -> list[RecoveryStep]:
    """Return the steps to try first when the component is down, or otherwise its first safe step."""
    safe = [step for step in _useful_steps(page) if not step.is_forbidden]
    return [step for step in safe if step.is_first] or safe[:1]


def warnings_of(page: RunbookPage) -> list[RunbookLine]:
    """Return the page's warnings, without placeholders: requests to set a `field`, and the generic `NO_HASTE`."""
    return [warning for warning in page.avoid if not warning.field and warning != NO_HASTE]


def _useful_steps(page: RunbookPage) -> list[RecoveryStep]:
    """Return the page's steps, without a "check the logs" step that has no command and isn't a first step."""
    return [step for step in page.steps if step.command or step.kind != LOGS or step.is_first]


def _later_steps(page: RunbookPage) -> list[RecoveryStep]:
    first = first_steps(page)
    return [step for step in _useful_steps(page) if step not in first]


def _head_blocks(page: RunbookPage, first: Iterable[RecoveryStep], warnings: Iterable[RunbookLine]) -> list[str]:
    """Return the title, who is affected, how long there is, whom to call, the first steps and what not to do."""
    name = escaped(page.name)
    facts = [f"Impact: {joined(affected_lines(page))}", f"Urgency: {joined(time_lines(page))}"]
    facts += _fact_texts(line for line in page.meaning if line.answers)
    if owner := owner_text(page):
        facts.append(f"Escalate to: {owner}.")
    steps = _steps_block(first) or "1. Escalate to its owner, because no step is known to be safe."
    avoid = bullets(escaped_with_fields(warning.text) for warning in warnings)
    return section(f"# {name}", *titled_list(f"If '{name}' is down:", facts), f"First steps:\n{steps}", avoid)


def joined(lines: Sequence[RunbookLine]) -> str:
    """Return the first lines as one escaped text, with a count of the rest."""
    more = f" (+{len(lines) - HEAD_LINES} more)" if lines[HEAD_LINES:] else ""
    return " ".join(escaped_with_fields(line.text) for line in lines[:HEAD_LINES]) + more


def _steps_block(steps: Iterable[RecoveryStep]) -> str:
    return "\n".join(_step_lines(steps))


def missing_fields(page: RunbookPage) -> list[str]:
    """Return the manifest fields that would complete the page, in Markdown."""
    lines = (page.owner, *page.impact, *page.avoid, *page.limits, *page.drills)
    fields = [f"`{line.field}`" for line in lines if line.field]
    return list(dict.fromkeys([*fields, *(step.needs for step in page.steps if step.needs)]))


def owner_text(page: RunbookPage) -> str:
    """Return the owner of a page with the contact, or "" if none is set."""
    asks_for_owner = bool(page.owner.field)
    if asks_for_owner:
        return ""
    return escaped(f"{page.owner.text} ({page.contact})" if page.contact else page.owner.text)


def _fact_texts(lines: Iterable[RunbookLine]) -> Iterator[str]:
    """Yield the escaped text of each line, except for lines that only ask for a field."""
    return (escaped(line.text) for line in lines if not line.field)


def as_sentence(text: str) -> str:
    """Return the text as an escaped, capitalised sentence. A percentile such as p99 stays in lower case."""
    is_percentile = text[1:2].isdigit()
    return f"{escaped(text if is_percentile else text[:1].upper() + text[1:])}."


def _diagnosis_lines(diagnostics: Sequence[DiagnosticQuery]) -> Iterator[str]:
    """Yield each diagnostic query as a numbered item, in a code block so that it can be copied."""
    for number, diagnostic in enumerate(diagnostics, 1):
        yield paragraph(as_sentence(_reading(diagnostic)), f"{number}. ")
        yield query_block(diagnostic.query)


def _query_notes(diagnostics: Sequence[DiagnosticQuery]) -> Iterator[str]:
    if any("aws_" in diagnostic.query and "offset 10m" in diagnostic.query for diagnostic in diagnostics):
        yield _DELAYED
    if diagnostics:
        yield _NO_DATA


def _reading(diagnostic: DiagnosticQuery) -> str:
    """Return what a query shows, and which answer is bad."""
    if diagnostic.is_status:
        return f"{diagnostic.title}: unhealthy if 0 or missing"
    if diagnostic.limit is None:
        return f"{diagnostic.title}: unhealthy if {diagnostic.wrong}"
    source = " (rule of thumb)" if diagnostic.is_rule_of_thumb else ""
    return f"{diagnostic.title}: unhealthy {diagnostic.wrong}{source}"


def _step_lines(steps: Iterable[RecoveryStep]) -> Iterator[str]:
    """Yield each mitigation step as a numbered item, with its details and its command."""
    for number, step in enumerate(steps, 1):
        marker = f"{number}. "
        indent = " " * len(marker)
        yield paragraph(as_sentence(step.do), marker)
        if details := bullets(map(escaped, _details(step.without_placeholders())), indent):
            yield details
        if step.command:
            yield command_block(step.command, indent)


def _details(step: RecoveryStep) -> Iterator[str]:
    """Yield who must agree to a step, its target, its cost, the work that it leaves, and how to undo it."""
    if step.by != ON_CALL:
        yield f"Check with '{step.by}' first."
    details = {"Target": step.target, "Trade-off": step.cost, "Afterwards": step.afterwards, "To undo": step.undo}
    for label, detail in details.items():
        if detail:
            yield f"{label}: {detail}."
