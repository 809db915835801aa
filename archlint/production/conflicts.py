"""Finds settings that a platform rejects together. knowledge/setting_conflicts.tsv defines them.

OPS117 reports the conflicts that the files have. A fix gets a companion step for each conflict that it would cause.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from functools import cache
from typing import NamedTuple

from archlint.analysis.precautions.table import KEY, UNSET, PrecautionTarget, find_precaution
from archlint.fix import UNSPECIFIED, Precaution
from archlint.knowledge.parsing import rows_of
from archlint.production.certainty import GUESS, Guess, is_certain, is_whole
from archlint.production.identity import CLOUDFORMATION
from archlint.production.objects import Object
from archlint.production.parts import Part
from archlint.production.resources import ComposeService, Resource
from archlint.production.values import Link, pascal

_NUMBER = r"[0-9]{1,9}"


class Term(NamedTuple):
    """A condition on the value at a dotted key."""

    key: str
    operator: str
    operand: str


class Constraint(NamedTuple):
    """A row of the table."""

    conditions: tuple[Term, ...]
    required: Term
    is_reported: bool
    step: str
    reason: str
    keys: tuple[str, ...]
    """All keys that the terms read."""


class Correction(NamedTuple):
    """The step that meets a constraint. `key` is spelt as in the file, and `value` may be `UNSET` or `UNSPECIFIED`."""

    key: str
    value: str
    instruction: str
    reason: str

    @property
    def as_companion(self) -> str:
        return f"Also {self.instruction}, because {self.reason}."

    def precaution(self, target: PrecautionTarget, path: str) -> Precaution | None:
        """Return the precaution for setting this deployment key to the new value from any old one, or None."""
        return find_precaution(target, field=KEY + self.key, now=UNSPECIFIED, new=self.value, path=path)


@cache
def constraints() -> dict[str, list[Constraint]]:
    """Return the table's rows by resource type or object kind."""
    by_type: dict[str, list[Constraint]] = {}
    for types, *cells, _ in rows_of("setting_conflicts.tsv"):
        for name in types.split():
            by_type.setdefault(name, []).append(_parse_row(*cells))
    return by_type


def _parse_row(when: str, requires: str, use: str, step: str, reason: str) -> Constraint:
    """Return the constraint in a row of setting_conflicts.tsv: if all terms in `when` hold, `requires` must too."""
    conditions = () if when == "-" else tuple(map(_parse_term, when.split()))
    required = _parse_term(requires)
    keys = [term.key for term in (*conditions, required)]
    # A numeric comparison may have another key as its operand, as in `min_size<=max_size`.
    if required.operator not in ("=", "!=") and not required.operand.isdecimal():
        keys.append(required.operand)
    return Constraint(conditions, required, use == "finding", step, reason, tuple(keys))


def _parse_term(text: str) -> Term:
    return Term(*re.split(r"([!<>]?=|[#%])", text, maxsplit=1))


def folded(key: str) -> str:
    """Return a key in a form that is the same for Terraform and CloudFormation."""
    return key.replace("_", "").lower()


class Settings(NamedTuple):
    """The values of a resource or object, with the `changes` of a fix on top.

    Without `is_complete`, it is unknown which keys the team wrote: a plan omits some values, and computes others.
    """

    constraints: list[Constraint]
    body: Part
    is_complete: bool
    changes: Mapping[str, str]
    is_pascal_case: bool = False

    @property
    def keys(self) -> set[str]:
        return {key for constraint in self.constraints for key in constraint.keys}

    def part(self, key: str) -> Part:
        return self._parts(key)[-1]

    def spelling(self, key: str) -> str:
        """Return a key of the table as the file spells it."""
        return ".".join(str(part.name) for part in self._parts(key))

    def _parts(self, key: str) -> list[Part]:
        """Return the part for each name in a dotted key."""
        parts = [self.body]
        for name in key.split("."):
            holder = parts[-1][0] if parts[-1].is_list else parts[-1]  # Terraform's nested blocks
            written = name
            if self.is_pascal_case:
                written = next((other for other, _ in holder.items() if other.lower() == folded(name)), pascal(name))
            parts.append(holder[written])
        return parts[1:]

    def applies(self, constraint: Constraint) -> bool:
        return all(map(self.holds, constraint.conditions))

    def holds(self, term: Term) -> bool | None:
        """Return whether the term is true, or None if that is unknown. An unset key passes each numeric comparison."""
        must_match = term.operator == "="
        if term.operand == UNSET:
            is_unset = self._is_unset(term.key)
            return None if is_unset is None else is_unset == must_match
        if term.operator in ("=", "!="):
            text = self._text(term.key)
            return None if text is None else bool(re.fullmatch(term.operand, text)) == must_match

        operand_is_key = not term.operand.isdecimal()
        if self._is_unset(term.key) or (operand_is_key and self._is_unset(term.operand)):
            return True
        number = self._number(term.key)
        needed = self._needed_number(term)
        if number is None or needed is None:
            return None
        if term.operator == ">=":
            return number >= needed
        if term.operator == "<=":
            return number <= needed
        return number == needed  # `#` (has this many items) or `%` (is a multiple of)

    def _is_unset(self, key: str) -> bool | None:
        """Return whether a key is absent or empty after the fix's `changes`, or None if that is unknown."""
        if key in self.changes:
            return self.changes[key] == UNSET
        part = self.part(key)
        if part.value in (None, "", []):
            return True
        is_known = part.is_mapping or part.is_list or is_certain(part)
        # An incomplete source, such as a Terraform plan, also has computed values that the team didn't set.
        return False if self.is_complete and is_known else None

    def _text(self, key: str) -> str | None:
        """Return the lower-case value at a key after the fix's `changes`: `UNSET` if absent, and None if unknown."""
        if key in self.changes:
            return None if self.changes[key] == UNSPECIFIED else self.changes[key].lower()
        part = self.part(key)
        if not part:
            # An incomplete source, such as a Terraform plan, also omits keys that are set.
            return UNSET if self.is_complete else None
        if not is_certain(part) or isinstance(part.value, Link):
            return None
        text = part.text()
        return None if text is None else text.lower()

    def _number(self, key: str) -> int | None:
        """Return a literal number, the number at a key or the length of the list there; None if it is unknown."""
        if key.isdecimal():
            return int(key)
        part = self.part(key)
        if part.is_list:
            return len(part.value) if is_whole(part) else None
        text = self._text(key) or ""
        return int(text) if re.fullmatch(_NUMBER, text) else None

    def _needed_number(self, term: Term) -> int | None:
        """Return the term's operand, or for `%` the key's value rounded up to a multiple of it. None if unknown."""
        operand = self._number(term.operand)
        if term.operator != "%":
            return operand
        number = self._number(term.key)
        if not number or not operand:
            return None
        distance_to_next_multiple = -number % operand
        return number + distance_to_next_multiple

    def correction(self, constraint: Constraint) -> Correction:
        """Return the edit that meets a constraint. Its value is `UNSPECIFIED` if no single value is known to do so."""
        term = constraint.required
        if term.operator in ("=", "!="):
            value = term.operand if term.operator == "=" else UNSPECIFIED
        else:
            number = self._needed_number(term)
            value = UNSPECIFIED if number is None else str(number)
        key = self.spelling(term.key)
        return Correction(key, value, constraint.step.format(key=f"`{key}`", value=value), constraint.reason)

    def companions(self, changes: Mapping[str, str]) -> Iterator[Correction]:
        """Yield the extra corrections that keep the constraints valid after `changes`. One may trigger a later one."""
        after = self._replace(changes=changes)
        for constraint in self.constraints:
            if not after._needs_companion(constraint):
                continue
            correction = after.correction(constraint)
            # A correction needs a concrete value, unless the constraint only forbids one (`!=`).
            if correction.value != UNSPECIFIED or constraint.required.operator == "!=":
                yield correction
                after = after._replace(changes={**after.changes, constraint.required.key: correction.value})

    def _needs_companion(self, constraint: Constraint) -> bool:
        """Return whether the fix's changes break the constraint, so that another setting must change too."""
        required = constraint.required
        # Changing the fix's own key would undo the fix, unless that only rounds it up to a multiple (`%`).
        if required.key in self.changes and required.operator != "%":
            return False
        is_affected_by_fix = not self.changes.keys().isdisjoint(constraint.keys)
        if not is_affected_by_fix or not self.applies(constraint):
            return False
        holds = self.holds(required)
        if holds is None:
            # A variable hides the value. Name the key anyway, if a complete source shows that the team set it.
            return self.is_complete
        return not holds


def has_constraints(deployed: Resource | Object) -> bool:
    return (deployed.kind if isinstance(deployed, Object) else deployed.type) in constraints()


def settings_of(deployed: Resource | Object) -> Settings:
    """Return the settings of a resource or object that `has_constraints`."""
    if isinstance(deployed, Object):
        is_guessed = bool(deployed.part[GUESS])
        return Settings(constraints()[deployed.kind], deployed.part, is_complete=not is_guessed, changes={})
    # A deploy leaves ignored attributes unchanged, so constraints on them don't apply.
    ignored = set(deployed.ignored or ())
    applicable = [row for row in constraints()[deployed.type] if ignored.isdisjoint(row.keys)]
    compose_scaling_settings = deployed.scaling if isinstance(deployed, ComposeService) else None
    body = compose_scaling_settings or deployed.body.part
    is_complete = deployed.is_complete and deployed.guess is not Guess.UNREAD
    return Settings(applicable, body, is_complete, changes={}, is_pascal_case=deployed.address.format == CLOUDFORMATION)
