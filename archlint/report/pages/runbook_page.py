"""Writes the runbook page of one component as Markdown: the impact first, and one statement on a line."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.queries.runbook.common import useful_steps, useful_warnings
from archlint.queries.runbook.model import UNTESTED, Line, Look, RunbookPage, Step
from archlint.queries.runbook.steps import NOT_NEEDED, ON_CALL
from archlint.report.pages.markdown_text import (
    STEP_INDENT,
    bullets,
    command_block,
    escaped,
    escaped_with_fields,
    paragraph,
    query_block,
    section,
    titled_list,
)

COMMON_ADVICE = "Common advice"
_TO_COMMON_ADVICE = f"Read the [{COMMON_ADVICE.lower()}](#common-advice) first."


def page_blocks(page: RunbookPage, *, has_common_advice: bool) -> list[str]:
    """Return the paragraphs of a page, without the parts that are empty."""
    name = escaped(page.name)
    mitigation = advice_blocks(page.steps, page.avoid)
    if has_common_advice:
        mitigation.insert(0, _TO_COMMON_ADVICE)
    drills = (line for line in page.drills if not line.text.startswith(UNTESTED))
    return [
        f"# {name}",
        *titled_list(f"If {name} is down:", _stated_texts(page.impact)),
        *_about_blocks(page),
        *section("## Diagnosis", "\n".join(_diagnosis_lines(page.looks))),
        *titled_list("Known weak points:", (escaped_with_fields(risk.text) for risk in page.risks)),
        *titled_list("Limits:", _stated_texts(page.limits)),
        *section("## Mitigation", *mitigation),
        *section("## Last drills", bullets(_stated_texts(drills))),
    ]


def advice_blocks(steps: Iterable[Step], warnings: Iterable[Line]) -> list[str]:
    """Return the numbered steps, and the list of what makes an incident worse."""
    warning_texts = (escaped_with_fields(warning.text) for warning in useful_warnings(warnings))
    return ["\n".join(_step_lines(useful_steps(steps))), bullets(warning_texts)]


def fields_to_state(page: RunbookPage) -> list[str]:
    """Return in Markdown what the manifest can state to make the page fuller."""
    lines = (page.owner, *page.impact, *page.avoid, *page.limits, *page.drills)
    fields = [f"`{line.field}`" for line in lines if line.field]
    return list(dict.fromkeys([*fields, *(step.needs for step in page.steps if step.needs)]))


def owner_text(page: RunbookPage) -> str:
    """Return the owner of a page with the contact, or "" if none is stated."""
    if page.owner.field:
        return ""
    return escaped(f"{page.owner.text} ({page.contact})" if page.contact else page.owner.text)


def _about_blocks(page: RunbookPage) -> list[str]:
    """Return what the component is and where it is stated, whom to call, and what it does and needs."""
    call = [f"Call: {owner}."] if (owner := owner_text(page)) else []
    title = escaped(f"About it ({page.runs}, {page.file}:{page.line}):")
    return titled_list(title, [*call, *_stated_texts(page.meaning)])


def _stated_texts(lines: Iterable[Line]) -> Iterator[str]:
    """Yield the escaped text of each line, except for lines that only ask for a field."""
    return (escaped(line.text) for line in lines if not line.field)


def _sentence(text: str) -> str:
    """Return the text as an escaped sentence with a capital and a full stop. A percentile such as p99 stays small."""
    is_percentile = text[1:2].isdigit()
    return f"{escaped(text if is_percentile else text[:1].upper() + text[1:])}."


def _diagnosis_lines(looks: Sequence[Look]) -> Iterator[str]:
    """Yield each diagnostic query as a numbered item, in a code block so that it can be copied."""
    for number, look in enumerate(looks, 1):
        yield paragraph(_sentence(_reading(look)), f"{number}. ")
        yield query_block(look.query)


def _reading(look: Look) -> str:
    """Return what a query shows, and which answer is bad."""
    if look.shows.startswith("whether "):
        return f"check {look.shows}: 0 or a missing row means no"
    if look.limit is None:
        return f"{look.shows}: bad if {look.wrong}"
    means_any_or_none = look.wrong.removesuffix("/s") in ("above 0", "below 1")
    source = " (a rule of thumb)" if look.known and not means_any_or_none else ""
    return f"{look.shows}: bad {look.wrong}{source}"


def _step_lines(steps: Iterable[Step]) -> Iterator[str]:
    """Yield each mitigation step as a numbered item, with its details and its command."""
    for number, step in enumerate(steps, 1):
        yield paragraph(_sentence(step.do), f"{number}. ")
        if details := bullets(map(escaped, _details(step)), STEP_INDENT):
            yield details
        if step.command:
            yield command_block(step.command)


def _details(step: Step) -> Iterator[str]:
    """Yield who must agree to a step, its target, its cost, and how to undo it."""
    if step.by != ON_CALL:
        yield f"Ask {step.by} first."
    for label, detail in (("Target", step.target), ("Cost", step.cost), ("To reverse it", step.undo)):
        if detail not in ("", "none") and not detail.startswith(NOT_NEEDED):
            yield f"{label}: {detail}."
