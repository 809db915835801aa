"""Guesses the edits of a remedy that a plugin or a rule gives as plain text, so that its values are tried too.

A remedy is a list of alternatives, joined by "or". A value counts in four forms:

    Set `pool.size` to 10        a field and its value; also "`pool.size` of web -> db to 10",
                                 and "`lease` (the visibility timeout) to 30m"
    Wait 6s (`jitter`)           a value and its field
    Run 6 replicas               a count of instances
    Keep keys for 14d            any number that is also among the finding's `clears`
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec.structs import replace

from archlint.fix import Alternative, FieldEdit, Fix
from archlint.plugin import Caller, Clear, Consume, Element, Finding, Service, quantity, stated

_NUMBER = r"\d+(?:,\d{3})*(?:\.\d+)?[A-Za-z%]*(?:/s)?"
_ALTERNATIVE = re.compile(r"(?<=\.) Or |(?<!\.), or ")
_SETTING = re.compile(
    rf"`([\w.-]+)(?:`(?: \([a-z ]+\))?(?: of (\S+))? to (?:about )?|: )({_NUMBER}|true|false)(?![\w/])"
)
_FIELD_IN_BRACKETS = re.compile(rf" ({_NUMBER})[ ,][a-z ]*\(`([\w.]+)`\)")
_VALUE_OF_CALL = re.compile(rf"(?:`([\w.]+)`)? of (\S+) -> (\S+) to ({_NUMBER})")
_COUNT = re.compile(r"\b[Rr]un (?:at most )?([\d,]+) (?:or more |voting )?(replica|node|instance|consumer|member)")
_ANY_NUMBER = re.compile(rf"(?<![\w./-]){_NUMBER}(?![\w/-])")
_COUNT_FIELD = re.compile(r"(?:replicas|nodes|instances)(?:\.min|\.max)?")


def read_fix(finding: Finding) -> Fix:
    """Return the alternatives in the text of a finding's remedy, each with the values that it names."""
    alternatives = []
    for text in _ALTERNATIVE.split(str(finding.remedy)):
        edits = list(_edits_of_named_fields(finding, text)) or list(_edits_matching_clears(finding, text))
        alternatives.append(Alternative(text, tuple(edits)))
    return Fix(tuple(alternatives))


def with_named_edits(fix: Fix) -> Fix:
    """Return the Fix with each edit marked as named whose field its text has in backticks."""
    text = str(fix)
    alternatives = []
    for alternative in fix.alternatives:
        edits = (replace(edit, is_named=f"`{edit.field}`" in text) for edit in alternative.edits)
        alternatives.append(replace(alternative, edits=tuple(edits)))
    return Fix(tuple(alternatives))


def fields_with_values(text: str) -> tuple[str, ...]:
    """Return the fields that the text shows a value for, in backticks: `size` for `pool.size: 5`."""
    code = " ".join(re.findall("`[^`]*`", text))
    return tuple(re.findall(r"[`{ .]([\w-]+)(?=: )", code))


def is_fragment(alternative: Alternative, fix: Fix) -> bool:
    """Return whether the alternative's sentence continues in the next one."""
    return alternative is not fix.alternatives[-1] and not alternative.text.endswith(".")


def _edit(element: Element, field: str, value: str) -> FieldEdit:
    return FieldEdit(field, value.replace(",", ""), element)


def _edits_of_named_fields(finding: Finding, text: str) -> Iterator[FieldEdit]:
    """Yield an edit for each field or count that one alternative of a remedy names."""
    if (count := _COUNT.search(text)) and (edit := _edit_of_count(finding, count[2], count[1])):
        yield edit
    for name, owner, value in _SETTING.findall(text):
        if edit := _edit_of_setting(finding, finding.at.system.components.get(owner, finding.at), name, value):
            yield edit
    for value, name in _FIELD_IN_BRACKETS.findall(text):
        if _field_ends_with(finding.field, name):
            yield _edit(finding.at, finding.field, value)
        elif hasattr(finding.at.spec, name):
            yield _edit(finding.at, name, value)
    name = ""
    for named_field, caller, called, value in _VALUE_OF_CALL.findall(text):
        name = named_field or name  # a list of calls may name its field once
        component = finding.at.system.components.get(caller)
        calls = component.calls if name and isinstance(component, Caller) else ()
        yield from (_edit(call, name, value) for call in calls if call.called == called)


def _edit_of_count(finding: Finding, noun: str, count: str) -> FieldEdit | None:
    """Return the edit that "Run N <noun>s" in a remedy means, or None if its field is not known."""
    element = finding.at
    if noun == "replica" and not finding.field.startswith("replicas") and isinstance(element.component, Service):
        has_range = stated(element.component.spec, "replicas.max") is not None
        return _edit(element.component, "replicas.max" if has_range else "replicas", count)
    if noun == "consumer" and isinstance(element, Consume):
        return _edit(element, "instances", count)
    return _edit(element, finding.field, count) if _COUNT_FIELD.fullmatch(finding.field) else None


def _edit_of_setting(finding: Finding, owner: Element, name: str, value: str) -> FieldEdit | None:
    """Return the edit for a field that a remedy names, or None if that field is not known.

    A remedy may shorten the name of a field, or use the key that the technology has for it.
    """
    is_field = hasattr(owner.spec, name.partition(".")[0])
    if is_field and owner is not finding.at:
        return _edit(owner, name, value)
    matching = [clear for clear in finding.clears if _has_number(clear, value)]
    for clear in matching:
        if _field_ends_with(clear.field, name):
            return _edit(clear.at or finding.at, clear.field, value)
    if _field_ends_with(finding.field, name):
        return _edit(finding.at, finding.field, value)
    if probe := _field_of_probe(finding, name):
        return _edit(finding.at, probe, value)
    if is_field:
        return _edit(owner, name, value)
    if matching:
        return _edit_of_clear(finding, matching[0])
    section = finding.field.partition(".")[0]
    if hasattr(getattr(owner.spec, section, None), name):
        return _edit(owner, f"{section}.{name}", value)
    if value in ("true", "false"):  # a switch of another element, such as `async` of one of its calls
        return None
    return _edit(owner.component or owner, f'settings["{name}"]', value)


def _field_of_probe(finding: Finding, name: str) -> str:
    """Return the route to the field `name` in the health check that the finding is about, or "" if there is none."""
    health_check = stated(finding.at.spec, "health_check") if finding.field == "health_check" else None
    if not isinstance(health_check, list):
        return f"health_check.{name}" if hasattr(health_check, name) else ""
    # Of several probes, a remedy means the probe that its message names.
    for index, probe in enumerate(health_check):
        if hasattr(probe, name) and f"{probe.kind or 'balancer'} probe" in finding.message:
            return f"health_check[{index}].{name}"
    return ""


def _edits_matching_clears(finding: Finding, text: str) -> Iterator[FieldEdit]:
    """Yield an edit for each of the finding's `clears` whose number appears in the text."""
    unused = list(finding.clears)
    for number in _ANY_NUMBER.findall(text):
        clear = next((clear for clear in unused if _has_number(clear, number)), None)
        if clear is not None:
            unused.remove(clear)
            yield _edit_of_clear(finding, clear)


def _edit_of_clear(finding: Finding, clear: Clear) -> FieldEdit:
    return _edit(clear.at or finding.at, clear.field, clear.text)


def _field_ends_with(field: str, name: str) -> bool:
    """Return whether `name` is the last part of the field's route, after a dot or as a quoted key."""
    return f".{field}".endswith((f".{name}", f'["{name}"]'))


def _has_number(clear: Clear, number: str) -> bool:
    """Return whether the value of `clear` equals the number, as `2k/s` equals `2000/s`."""
    number = number.replace(",", "")
    # A count never equals a quantity with a unit.
    if number.isdecimal() or clear.text.isdecimal():
        return number == clear.text
    try:
        return quantity(number) == quantity(clear.text)
    except ValueError:
        return number == clear.text
