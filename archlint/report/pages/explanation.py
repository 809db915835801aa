"""Renders the page of a topic as text, markdown or JSON, and builds the page of a check from its declaration."""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.protections.listing import protections_of
from archlint.analysis.protections.model import Condition, Protection
from archlint.engine.registry.documentation import Page, page_of
from archlint.engine.registry.selection import core_selectors
from archlint.report.pages.prose import fitted_lines
from archlint.report.style import wrapped
lazy from archlint.engine.registry.registry import ManifestError
lazy from archlint.knowledge.facts import Law
lazy from archlint.knowledge.incidents import Incident
lazy from archlint.plugin import Check

FORMATS = ("text", "markdown", "json")
_WIDTH = 100
_FIRST_SECTIONS = ("Why it matters", "How to fix", "At 3 AM")
"""The sections that the reader of a finding needs first. The conditions and exceptions come after the examples."""
_DISPLAYED_HEADINGS = {"When it is wrong": "False positives", "What protects": "Safeguards"}
"""Headings for text and Markdown. The original ones are JSON keys and part of the plugin API, so they can't change."""
_Part = Callable[[str, str], list[str]]
"""A function that returns the lines of a heading and its text."""


class Explanation(Struct, frozen=True):
    """The page of a topic. `properties` are short facts by label, `sections` is prose by heading; none is empty.

    `item` is the page as JSON, with different fields for each kind. `source` is a page written in Markdown, which is
    printed unchanged. `details` are sections after the examples; the properties then come last.
    """

    kind: str
    title: str
    summary: str
    properties: dict[str, Any]
    sections: dict[str, str]
    examples: dict[str, str]
    item: dict[str, Any]
    source: str = ""
    details: dict[str, str] | None = None


def explanation_of(
    check: Check, laws: Iterable[Law] = (), incidents: Iterable[Incident] = (), rule: str = ""
) -> Explanation:
    """Return the page of a check, with the `laws` that it rests on and the `incidents` whose cause it names.

    The page of a `rule` is the page of its check, and begins with what the rule finds.
    """
    properties = {
        "severity": check.severity.label,
        "subject": check.subject,
        "needs": list(check.needs),
        "subsumes": list(check.subsumes),
        "options": {option.name: option.default for option in dataclasses.fields(check.options)},
        "since": check.since,
        "status": check.status,
        "default": check.default,
        "core": core_selectors(check),
        "module": check.module,
    }
    law_names = {law.id: law.name for law in laws}
    text_properties = {
        "based on": [f"{name} ({law_id})" for law_id, name in law_names.items()],
        "related incidents": [incident.id for incident in incidents if incident.code == check.code],
    }
    documented = _with_protections(page_of(check), protections_of(check.code))
    page = _build_page(check, documented, properties | text_properties, properties | {"laws": list(law_names)})
    return _with_rules(page, check, rule) if check.rules else page


def _with_protections(page: Page, protections: list[Protection]) -> Page:
    """Return the page with a "What protects" section of safeguards, inserted after its first section."""
    items = "\n\n".join(map(_protection_item, protections))
    first, *others = page.sections.items()
    return replace(page, sections=dict([first, ("What protects", items), *others])) if items else page


def _protection_item(protection: Protection) -> str:
    """Return the list item for a protection, with a nested item for each of its gaps."""
    item = f"- {protection.name} ({protection.stated}). {protection.covers}."
    # The site's Markdown parser needs four spaces to nest a list.
    gaps = [f"    - {gap.when}" for condition in Condition for gap in protection.gaps if gap.condition is condition]
    return "\n".join([f"{item} Doesn't count if:", *gaps]) if gaps else item


def _with_rules(page: Explanation, check: Check, rule: str) -> Explanation:
    """Return the page with a section that lists the check's rules. With `rule`, the page is titled for that rule."""
    rule_list = "\n".join(f"- `{check.code}/{name}`: {finds}" for name, finds in check.rules.items())
    sections = list((page.details or {}).items())
    details = dict([*sections[:1], ("Rules", rule_list), *sections[1:]])  # after "What it finds"
    page = replace(page, details=details, item={**page.item, "rules": dict(check.rules)})
    if not rule:
        return page
    summary = f"Finds {check.rules[rule]}. This rule is part of {check.code}: {page.summary}"
    return replace(page, title=f"{check.code}/{rule} {check.name}", summary=summary, item={**page.item, "rule": rule})


def explanation_of_error(error: ManifestError) -> Explanation:
    """Return the page of a manifest error, MAN001 to MAN006.

    These are not checks: reading and linking report them, and nothing turns them off.
    """
    properties = {"severity": error.severity.label, "subject": "Manifest", "default": True}
    return _build_page(error, page_of(error), properties, properties)


def _build_page(
    topic: Check | ManifestError, page: Page, text_properties: dict[str, Any], properties: dict[str, Any]
) -> Explanation:
    """Return the page of a check or manifest error. `properties` are for JSON, and `text_properties` for text."""
    sections = {heading: text for heading, text in page.sections.items() if text}
    examples = {heading: text for heading, text in (("Risky", page.risky), ("Safe", page.safe)) if text}
    item = {"id": topic.code, "name": topic.name, "summary": page.summary, **properties}
    item |= {"sections": sections, "examples": examples}
    first = {heading: sections[heading] for heading in _FIRST_SECTIONS if heading in sections}
    details = {heading: text for heading, text in sections.items() if heading not in first}
    title = f"{topic.code} {topic.name}"
    return Explanation("check", title, page.summary, text_properties, first, examples, item, details=details)


def render_explanation(explanation: Explanation, format: str, width: int = _WIDTH) -> str:
    """Return the page in one of `FORMATS`, ending with a newline. Text is wrapped at `width`."""
    if format == "json":
        document = {"version": 1, "kind": explanation.kind, "item": explanation.item}
        return json.dumps(document, ensure_ascii=False, allow_nan=False, indent=1) + "\n"
    if format == "markdown":
        return explanation.source or "\n".join(_markdown_lines(explanation)) + "\n"
    return styled_text(explanation, str, width)


def styled_text(explanation: Explanation, style: Callable[[str], str], width: int) -> str:
    """Return the page as text of `width` columns, with `style` applied to the title and each heading."""
    return explanation.source or "\n".join(_text_lines(explanation, style, width)) + "\n"


def _text_lines(explanation: Explanation, style: Callable[[str], str], width: int) -> Iterator[str]:
    def section_lines(heading: str, text: str) -> list[str]:
        return [style(heading), *_indent_lines(fitted_lines(text, width - 2), "  ")]

    def example_lines(heading: str, manifest: str) -> list[str]:
        return [style(heading), *_indent_lines(manifest.splitlines(), "    ")]

    facts = list(_facts(explanation))
    widest = max((len(label) for label, _ in facts), default=0)
    indent = " " * (widest + 2)
    rows = [line for label, text in facts for line in wrapped(text, width, label.ljust(widest + 1), indent)]
    summary = "\n".join(fitted_lines(explanation.summary, width))
    fitted = replace(explanation, summary=summary)
    return _page_lines(fitted, style(explanation.title), rows, section_lines, example_lines)


def _markdown_lines(explanation: Explanation) -> Iterator[str]:
    def section_lines(heading: str, text: str) -> list[str]:
        return [f"## {heading}", "", text]

    def example_lines(heading: str, manifest: str) -> list[str]:
        return section_lines(heading, f"```yaml\n{manifest}\n```")

    rows = [f"- **{label}**: {text}" for label, text in _facts(explanation)]
    return _page_lines(explanation, f"# {explanation.title}", rows, section_lines, example_lines)


def _page_lines(
    explanation: Explanation, title: str, facts: list[str], section: _Part, example: _Part
) -> Iterator[str]:
    """Yield the parts of a page in their order, with an empty line between them."""
    parts = [section(heading, text) for heading, text in explanation.sections.items()]
    parts += [example(f"Example: {heading.lower()}", text) for heading, text in explanation.examples.items()]
    if explanation.details is None:
        parts.insert(0, facts)
    else:
        parts += [section(_DISPLAYED_HEADINGS.get(key, key), text) for key, text in explanation.details.items()]
        parts.append(facts)
    yield title
    for lines in filter(None, [[explanation.summary], *parts]):
        yield ""
        yield from lines


def _facts(explanation: Explanation) -> Iterator[tuple[str, str]]:
    """Yield the label and text of each property of a page, except empty lists and mappings."""
    for label, value in explanation.properties.items():
        if isinstance(value, bool):
            yield label, "on" if value else "off (select it by code to enable it)"
        elif isinstance(value, dict):
            if value:
                yield label, ", ".join(f"{name} = {default}" for name, default in value.items())
        elif isinstance(value, list):
            if value:
                yield label, ", ".join(value)
        else:
            yield label, str(value)


def _indent_lines(lines: Iterable[str], margin: str) -> Iterator[str]:
    yield from ((margin + line).rstrip() for line in lines)
