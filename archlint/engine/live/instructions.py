"""Instructions for a deployment format: the steps that they ask for, and the sentence that is written from those."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from itertools import product

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.precautions.table import KEY, PrecautionTarget, find_precaution
from archlint.engine.findings.fix_steps import FixStep
from archlint.fix import UNSPECIFIED, Precaution
from archlint.knowledge.parsing import rows_of
from archlint.production.parts import Part

ADVISED_VALUE = "{value}"
_MAX_DIGITS = 9


class Instruction(Struct, frozen=True):
    """A sentence with the placeholders that format_fixes.tsv describes, and its steps."""

    template: str = ""
    steps: tuple[FixStep, ...] = ()
    value: str = ""
    setters: tuple[tuple[str, str], ...] = ()
    """Each key whose value comes from elsewhere, with the variable or input that sets it."""
    described: tuple[str, ...] = ()
    """The keys that only its sentence changes. They select precautions."""

    def __bool__(self) -> bool:
        return bool(self.template)

    @property
    def needs_value(self) -> bool:
        return any(step.value == ADVISED_VALUE for step in self.steps)

    @property
    def names(self) -> set[str]:
        """Return the keys and blocks of the steps, alone and as dotted paths."""
        names: set[str] = set()
        for step in self.steps:
            names.update(step.path, [".".join(step.path)])
        return names

    @property
    def text(self) -> str:
        keys = " and ".join(f"`{step.key}`" for step in self.steps)
        sentence = self.template.format(steps=describe_steps(self.steps), keys=keys, value=self.value)
        return sentence + "".join(f" The value of `{key}` comes from `{setter}`." for key, setter in self.setters)

    def precautions(self, target: PrecautionTarget, path: str) -> list[Precaution]:
        """Return the precautions for following the instruction on a resource, to fix the field at `path`."""
        changes = {".".join(step.path): step.value.lower() or UNSPECIFIED for step in self.steps}
        # Add the changes that only the sentence mentions, each written `key` or `key=value`.
        for change in self.described:
            key, _, value = change.partition("=")
            changes[key] = value or UNSPECIFIED
        old = UNSPECIFIED
        precautions = (find_precaution(target, KEY + key, old, new, path) for key, new in changes.items())
        return list(filter(None, precautions))

    def with_value(self, value: str) -> Instruction:
        """Return the instruction with the advised value, or an empty one if it needs a value and there is none."""
        if self.needs_value and not value:
            return Instruction()
        steps = (replace(step, value=value) if step.value == ADVISED_VALUE else step for step in self.steps)
        return replace(self, steps=tuple(steps), value=value)

    def without_done_steps(self, values: Part) -> Instruction:
        """Return the instruction without the steps that would change nothing. At least one step remains."""
        pending = tuple(step for step in self.steps if not _is_done(step, values))
        return replace(self, steps=pending or self.steps[:1])

    def with_field_key(self, key: str) -> Instruction:
        """Return the instruction with this key in place of the one that holds the finding's field."""
        steps = (replace(step, key=key, blocks=()) if step.holds_field else step for step in self.steps)
        return replace(self, steps=tuple(steps))

    def with_setter(self, step: FixStep, setter: str) -> Instruction:
        """Return the instruction that also says what sets the step's key, unless that adds nothing."""
        named = {other.key for other in self.steps} | {name for _, name in self.setters}
        if not setter or setter in named:
            return self
        return replace(self, setters=(*self.setters, (step.key, setter)))


@cache
def format_fixes() -> dict[tuple[str, ...], Instruction]:
    """Return the instructions of format_fixes.tsv by check, source, technology and field."""
    instructions: dict[tuple[str, ...], Instruction] = {}
    for *columns, steps, template in rows_of("format_fixes.tsv"):
        # A step in parentheses is only described in the sentence, and serves to select precautions.
        cells = [] if steps == "-" else steps.split()
        keys = [cell for cell in cells if not cell.startswith("(")]
        described = [cell.strip("()") for cell in cells if cell.startswith("(")]
        instruction = Instruction(template, tuple(map(_parse_step, keys)), described=tuple(described))
        # Each column may list several values, and the row applies to every combination.
        for combination in product(*map(str.split, columns)):
            instructions[combination] = instruction
    return instructions


def _parse_step(cell: str) -> FixStep:
    """Parse a step of format_fixes.tsv: `key=value`, with `>=` for a minimum and `{key}` for the finding's field."""
    path, _, value = cell.partition("=")
    step = FixStep.at(path.strip("{}>"))
    return replace(step, value=value, is_minimum=path.endswith(">"), holds_field=path.startswith("{"))


def describe_steps(steps: Sequence[FixStep]) -> str:
    """Return the steps as "`a` to 2 and `b` to `true`"."""
    separator = ", and " if any(step.is_minimum for step in steps) else " and "
    return separator.join(map(_describe_step, steps))


def _describe_step(step: FixStep) -> str:
    value = step.value if step.value.isdecimal() else f"`{step.value}`"
    return f"`{step.key}` to {value}{' or more' if step.is_minimum else ''}"


def current_part(step: FixStep, values: Part) -> Part:
    """Return what `values` has at the step's path. The part may be absent."""
    return enclosing_part(step, values)[step.key]


def enclosing_part(step: FixStep, values: Part) -> Part:
    """Return the block in `values` that holds the step's key, such as `settings` for `settings.tier`."""
    for name in step.blocks:
        values = values[name]
        if values.is_list:  # Terraform's nested blocks
            values = values[0]
    return values


def _is_done(step: FixStep, values: Part) -> bool:
    current = current_part(step, values).text()
    return current is not None and is_reached(current, step.value)


def is_reached(current: str, advised: str) -> bool:
    """Return whether a value is as advised already. An advised number is a minimum."""
    if all(text.isdecimal() and len(text) <= _MAX_DIGITS for text in (current, advised)):
        return int(current) >= int(advised)
    return current == advised
