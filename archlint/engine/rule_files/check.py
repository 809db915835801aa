"""Turns a rule into a check, with its function, documentation and options."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from dataclasses import make_dataclass
from typing import Any

from msgspec import Struct

from archlint.engine.registry.field_types import ITEM, Plans, unit_of
from archlint.engine.rule_files.expressions import Expression, RuleFailed, StatedAbsent
from archlint.engine.rule_files.schema import SECTION_KEYS
from archlint.engine.rule_files.values import Environment
from archlint.plugin import Check, Element, Evidence, Finding, NotApplicable, Options, Severity, Unknown, show


class Template(Struct, frozen=True):
    """The message of a rule: texts, and between them the expressions whose values it shows."""

    parts: tuple[str | Expression, ...]
    variables: Mapping[str, Plans]

    @property
    def expressions(self) -> Iterator[Expression]:
        """Return the `{{ }}` expressions of the message."""
        return (part for part in self.parts if isinstance(part, Expression))

    def render(self, environment: Environment, subject: str) -> tuple[str, tuple[Evidence, ...]]:
        """Return the message with the values of its expressions, and the numbers among them as evidence."""
        text = ""
        evidence: dict[str, Evidence] = {}
        for part in self.parts:
            if isinstance(part, str):
                text += part
                continue
            value = self._evaluate(part, environment, subject)
            text += value if isinstance(value, str) else value.text
            if isinstance(value, Evidence):
                evidence[value.name] = value
        return " ".join(text.split()), tuple(evidence.values())

    def _evaluate(self, expression: Expression, environment: Environment, subject: str) -> Evidence | str:
        """Return the value of an expression as Evidence if it is a number, else as text, such as "not set"."""
        try:
            value = expression.value(environment, subject)
        except Unknown:
            return "not set"
        except StatedAbsent:
            return "none"
        if isinstance(value, int | float) and not isinstance(value, bool):
            return Evidence(expression.source.strip(), value, self._unit(expression))
        return _format_value(value)

    def _unit(self, expression: Expression) -> str:
        """Return the unit of the field if the expression is just one field, else ""."""
        for chain in expression.chains:
            if expression.source.strip() == ".".join((chain.root, *chain.parts)):
                return unit_of(self.variables[chain.root], chain.parts)
        return ""


def _format_value(value: Any) -> str:
    """Return the value of an expression as text for a message."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, list):
        return ", ".join(map(_format_value, value)) or "nothing"
    if isinstance(value, int | float) and not math.isnan(value):
        return show(value)
    return str(value)


def check_of(
    rule: Mapping[str, Any], where: Expression | None, condition: Expression, message: Template, place: str
) -> Check:
    """Return the check for one rule. `place` is the file and line of its condition, for messages on its failures."""
    select = str(rule["select"])
    subject = select.lower()
    used_variables = {root for part in (where, condition, *message.expressions) if part for root in part.roots}
    field = rule.get("field", _first_field(condition, subject))

    def run(element: Element, analyses: Any, options: Any) -> Iterator[Finding]:
        """Evaluate the rule at one element, and yield a finding if its condition does not hold."""
        environment = Environment(element, select, sorted(used_variables), analyses, options)
        try:
            fields_set_to_none = _find_violation(where, condition, environment, subject)
            text, evidence = message.render(environment, subject)
        except RuleFailed as failure:
            raise RuleFailed(f"{place}: {failure}") from None
        if fields_set_to_none is None:  # the condition holds
            return
        if fields_set_to_none:
            text += f" ({', '.join(f'`{name}`' for name in fields_set_to_none)} is none)"
        remedy = rule.get("remedy", "")
        yield Finding(
            at=element,
            field=field,
            message=text,
            evidence=evidence,
            formula=_collapse_whitespace(condition.source),
            remedy=remedy,
        )

    run.__doc__ = _rule_documentation(rule, where, condition)
    return Check(
        code=rule["code"],
        name=rule["name"],
        severity=Severity[rule.get("severity", "warning").upper()],
        subject=select,
        function=run,
        options=_options_class(rule.get("options", {})),
        default=rule.get("default", True),
        core=rule.get("core", False),
        module=__name__,
        definition=" ".join(repr([rule.get(key) for key in ("select", "where", "condition", "options")]).split()),
    )


def _find_violation(
    where: Expression | None, condition: Expression, environment: Environment, subject: str
) -> tuple[str, ...] | None:
    """Return None if the condition holds. Otherwise return the fields whose `none` breaks it, which is often ().

    A field that is set to `none` cannot pass `where`, and cannot meet a condition that uses it. Raises NotApplicable
    if the rule does not apply.
    """
    try:
        if where is not None and not where.holds(environment, subject):
            raise NotApplicable
    except StatedAbsent:
        raise NotApplicable from None
    try:
        return None if condition.holds(environment, subject) else ()
    except StatedAbsent as absent:
        return absent.fields


def _first_field(condition: Expression, subject: str) -> str:
    """Return the first field of the element that the condition names, cut before any list item; "" if there is none."""
    for chain in condition.chains:
        if chain.root == subject and chain.parts:
            parts = chain.parts[: chain.parts.index(ITEM)] if ITEM in chain.parts else chain.parts
            is_manifest_field = parts not in (("name",), ("kind",))
            if is_manifest_field and all(part.replace("-", "_").isidentifier() for part in parts):
                return ".".join(parts)
        elif chain.root == "zones":  # this variable stands for the field of the same name
            return "zones"
    return ""


def _rule_documentation(rule: Mapping[str, Any], where: Expression | None, condition: Expression) -> str:
    """Return a rule's documentation in the form of a check's docstring. Derive missing sections from the rule."""
    sections = dict(rule.get("documentation", {}))
    where_clause = f" where `{_collapse_whitespace(where.source)}`" if where else ""
    sections.setdefault(
        "what_it_finds",
        f"each {rule['select'].lower()}{where_clause} that fails this condition: "
        f"`{_collapse_whitespace(condition.source)}`.",
    )
    if "remedy" in rule:
        sections.setdefault("how_to_fix", rule["remedy"])
    summary = rule.get("summary", f"{rule['name'].replace('-', ' ').capitalize()}.")
    blocks = [_collapse_whitespace(summary)]
    for key, heading in SECTION_KEYS.items():
        if key in sections:
            blocks.append(_format_section(heading, sections[key]))
    return "\n\n".join(blocks) + "\n"


def _format_section(heading: str, text: str) -> str:
    """Return one section of a check's docstring. The examples `Risky` and `Safe` are indented."""
    if heading in ("Risky", "Safe"):
        return f"{heading}:\n" + "".join(f"    {line}\n" for line in text.splitlines())
    return f"{heading}: {text.strip()}"


def _collapse_whitespace(text: str) -> str:
    return " ".join(text.split())


def _options_class(defaults: Mapping[str, Any]) -> type[Options]:
    """Return a dataclass with the rule's options and their defaults, like the one that any check declares."""
    if not defaults:
        return Options
    fields = [(name, type(value), value) for name, value in defaults.items()]
    return make_dataclass("RuleOptions", fields, bases=(Options,), frozen=True, slots=True)
