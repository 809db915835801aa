"""Ties the findings in a module to its calls. An ignore at a call accepts the findings of that call alone.

A finding stands at the call if the value comes from a variable of the module. It stays in the module if no caller can
change the value.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise

from msgspec.structs import replace

from archlint.engine.findings.fix_steps import FixStep
from archlint.engine.findings.results import Cause, RelatedPlace, ReportedFinding, with_sentence
from archlint.engine.live.instructions import is_reached
from archlint.importers.reading.excerpts import excerpt_with_value
from archlint.production.parts import Origin, SourceFile
lazy from archlint.importers.expanders.hcl.assignments import assignments_from

_BLOCK = re.compile(r'^(\w++)[ \t]++"?+([\w-]*+)[^\r\n]*\{', re.MULTILINE)
_LINE_END = re.compile(r"\r\n|\r|\n")
_VARIABLE = re.compile(r"\bvar\.([\w-]+)")
_ASSIGNMENT = re.compile(r"(?<![\w-])[\w-]++[ \t]*+=[^#\r\n]*")
_CHOICE_OF_NUMBERS = re.compile(r"[^?\r\n]++\? *+(\d++) *+: *+(\d++) *+(?:[#}\r\n]|//|$)")


def places_of_calls(way: Sequence[Origin]) -> Iterator[Origin]:
    """Yield the places of the module calls that lead to a resource, innermost first, each with its aliases.

    `way` has these calls, outermost first, and then the resource's own block.
    """
    for call in reversed(way[:-1]):
        yield call
        yield from call.aliases


def calls_by_argument_line(file: SourceFile, ways: Iterable[Sequence[Origin]]) -> dict[int, int]:
    """Return the line of each call in this file, by the lines of its arguments. These are indented below it."""
    call_lines = {call.place.line for way in ways for call in places_of_calls(way) if call.file.name == file.name}
    lines = _LINE_END.split(file.text) if call_lines else []
    by_argument: dict[int, int] = {}
    for call_line in sorted(call_lines):
        for number, line in enumerate(lines[call_line:], call_line + 1):
            is_code = line.strip() and not line.lstrip().startswith(("#", "//"))
            if is_code and _indentation(line) <= _indentation(lines[call_line - 1]):
                break
            by_argument[number] = call_line
    return by_argument


def _indentation(line: str) -> int:
    return len(line) - len(line.lstrip())


def ignorable_at_calls(finding: ReportedFinding, way: Sequence[Origin]) -> ReportedFinding:
    """Return the finding so that an ignore on any module call that leads to it suppresses it.

    `way` has the Terraform module calls, outermost first, and then the resource's block.
    """
    lines = [(call.file.name, call.place.line) for call in places_of_calls(way)]
    return replace(finding, ignorable_at=(*finding.ignorable_at, *lines), module_call=lines[0]) if lines else finding


def moved_to_call(
    finding: ReportedFinding, origin: Origin, way: Sequence[Origin], others: Iterable[Origin]
) -> ReportedFinding:
    """Return a finding at `origin` moved to the call that decides its value, or unchanged if no call does.

    `others` are assignments that the fix must leave as they are, so their variables can't decide it.
    """
    call = _call_of_module_with(origin, way)
    steps = [step for alternative in finding.alternatives for step in alternative.steps]
    variables = _deciding_variables(origin, steps) if call else []
    shared = {name for other in others for name in _deciding_variables(other, ())}
    variables = [name for name in variables if name not in shared]
    if call is None or not variables:
        return finding
    names = " and ".join(f"`{name}`" for name in variables)
    place_in_module = f"{origin.file.name}:{origin.place.line}"
    if finding.alternatives:
        sentence = f"Change {names} in this module call (used at {place_in_module})."
        finding = finding.with_alternatives(with_sentence(finding.alternatives, 0, sentence))
    return replace(
        finding,
        file=call.file.name,
        place=call.place,
        excerpt=excerpt_with_value(call),
        related=(
            RelatedPlace(origin.file.name, origin.place, f"the module reads this value from {names}"),
            *finding.related,
        ),
        ignorable_at=((origin.file.name, origin.place.line), *finding.ignorable_at),
        causes=tuple(_causes_at_call(finding.causes, origin, call, variables)),
    )


def _call_of_module_with(origin: Origin, call_chain: Sequence[Origin]) -> Origin | None:
    """Return the innermost call of the Terraform module whose folder contains `origin`, or None.

    In `call_chain`, each module call is followed by a block inside the module that it calls.
    """
    if not origin.file.name.endswith((".tf", ".tofu")):
        return None
    folder = os.path.dirname(origin.file.name)
    calls = [call for call, block in pairwise(call_chain) if os.path.dirname(block.file.name) == folder]
    return calls[-1] if calls else None


def _deciding_variables(origin: Origin, steps: Sequence[FixStep]) -> list[str]:
    """Return the variable whose default is at this place, or the variables that the value there is computed from."""
    text = origin.file.text
    blocks = [block for block in _BLOCK.finditer(text) if block.start() <= origin.start]
    if blocks:
        block_type, block_name = blocks[-1].groups()
        if block_type == "variable":
            return [block_name]
    # A finding on a null value points at the whole block. In that case, use the assignments that its fix changes.
    places = [origin] if _ASSIGNMENT.match(text, origin.start) else _assignments_to_change(origin, steps)
    assignments = filter(None, (_ASSIGNMENT.match(text, place.start) for place in places))
    return list(dict.fromkeys(name for assignment in assignments for name in _VARIABLE.findall(assignment[0])))


def _assignments_to_change(block: Origin, steps: Sequence[FixStep]) -> list[Origin]:
    """Return the block's first assignment to the key of each step, if a variable there can help."""
    first: dict[FixStep, Origin] = {}
    if not steps:
        return []
    for path, place in assignments_from(block):
        for step in steps:
            if path[-len(step.path) :] == step.path:
                first.setdefault(step, place)
    return [place for step, place in first.items() if _can_reach(step, place)]


def _can_reach(step: FixStep, assignment: Origin) -> bool:
    """Return False if the assignment only chooses between numbers below the step's: `count = var.create ? 1 : 0`."""
    choice = _CHOICE_OF_NUMBERS.match(assignment.file.text, assignment.start)
    if choice is None or not step.value.isdecimal():
        return True
    return any(is_reached(number, step.value) for number in choice.groups())


def _causes_at_call(causes: Iterable[Cause], origin: Origin, call: Origin, variables: Sequence[str]) -> Iterator[Cause]:
    """Yield the causes, with those at `origin` moved to the module call, because each call sets its own values."""
    in_module = origin.file.name, origin.place.line, origin.place.column
    at_call: Cause = (*variables, call.file.name, call.place.line, call.place.column)
    for cause in causes:
        # A cause is a tuple. If it has a position, it ends with the file, line and column.
        yield (*cause[:-3], *at_call) if cause[-3:] == in_module else cause
