"""Fixes as data. Each alternative of a fix has a sentence and the manifest edits it describes.

A check joins strings and edits with `+`. An edit inserts its own value into the sentence, so the two always agree:

    either("Run " + edit("nodes", 3) + " nodes", "Use a managed service")

Formatting a `Fix` in an f-string keeps its text but drops its edits.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Literal

from msgspec import Struct

from archlint.system.elements import Element

UNSPECIFIED = "?"
"""The value of a field that a fix changes without saying to what."""

Harm = Literal["data-loss", "outage", "rejected", "wrong-reads", "duplicate-writes", "irreversible"]


class Precaution(Struct, frozen=True):
    """What goes wrong if the field at `path` is edited on a running system, and what to do first."""

    path: str
    harm: Harm
    text: str
    source: str
    replaces_store: bool = False
    """Whether the edit itself replaces a datastore, broker or topic, so no earlier step makes it safe in place."""

    @property
    def sentence(self) -> str:
        return f"Caution: {self.text}"


class FieldEdit(Struct, frozen=True):
    """A new value for a field of `at`, or of the finding's element where `at` is None.

    `value` is YAML on one line, and "" removes the field. A mapping is merged into the existing one, unless it
    `replaces` that, or `appends` one more item. With `from_top`, `field` starts at the top of the manifest.
    `is_named` means that the edit has written the name of its field into the sentence, and not only the value.
    """

    field: str
    value: str
    at: Element | None = None
    replaces: bool = False
    from_top: bool = False
    appends: bool = False
    is_named: bool = False


class Alternative(Struct, frozen=True):
    """One way to remove a finding. It has no edits if no field can state it, as for most changes of code.

    `is_manual` means that it has a `manual_step`. `described` are the changes that only its text asks for. No tool
    applies them, but they get their precautions.
    """

    text: str
    edits: tuple[FieldEdit, ...] = ()
    is_manual: bool = False
    described: tuple[FieldEdit, ...] = ()

    def with_text(self, text: str) -> Alternative:
        return Alternative(text, self.edits, self.is_manual, self.described)


class Fix(Struct, frozen=True):
    """The alternative ways to resolve a finding, with the typical one first.

    `fix + text` appends to the last alternative, and `text + fix` prepends to the first.
    """

    alternatives: tuple[Alternative, ...]

    def __add__(self, other: Remedy) -> Fix:
        *earlier, last = self.alternatives
        if isinstance(other, str):
            return Fix((*earlier, last.with_text(last.text + other)))
        first, *later = other.alternatives
        both = Alternative(
            last.text + first.text,
            last.edits + first.edits,
            last.is_manual or first.is_manual,
            last.described + first.described,
        )
        return Fix((*earlier, both, *later))

    def __radd__(self, other: str) -> Fix:
        first, *later = self.alternatives
        return Fix((first.with_text(other + first.text), *later))

    def __bool__(self) -> bool:
        return any(alternative.text for alternative in self.alternatives)

    def __str__(self) -> str:
        return join_alternatives(alternative.text for alternative in self.alternatives)


Remedy = str | Fix
"""A plain string is a single alternative with no edits."""


def as_fix(remedy: Remedy) -> Fix:
    return remedy if isinstance(remedy, Fix) else Fix((Alternative(remedy),))


def edit(field: str, value: str | int, at: Element | None = None) -> Fix:
    """Return the value as a sentence fragment, with an edit that sets the field to it."""
    return Fix((Alternative(str(value), (FieldEdit(field, _as_yaml(value), at),)),))


def named_edit(field: str, value: str | int, at: Element | None = None, *, of: str = "") -> Fix:
    """Return "`field` to 3", or "`field` on 'web' to 3", as a part of a sentence, with its edit.

    For a deployment file, its key replaces the name. A count of replicas without the name gets a sentence with the key.
    """
    name = f"`{field}` on '{of}'" if of else f"`{field}`"
    return Fix((Alternative(f"{name} to {value}", (FieldEdit(field, _as_yaml(value), at, is_named=True),)),))


def _as_yaml(value: str | int) -> str:
    text = str(value)
    return text.replace(",", "") if text[:1].isdigit() else text  # a sentence has 1,200 where YAML has 1200


def quoted_edit(
    statement: str, at: Element | None = None, *, under: str = "", from_top: bool = False, replaces: bool = False
) -> Fix:
    """Return `field: value` in backticks as a sentence fragment, with an edit that sets the field.

    `under` is the parent field, if the statement omits it. See `FieldEdit` for `from_top` and `replaces`.
    """
    name, _, value = statement.partition(": ")
    field = f"{under}.{name}" if under else name
    return Fix((Alternative(f"`{statement}`", (FieldEdit(field, value, at, replaces, from_top),)),))


def quoted_item(field: str, item: str, at: Element | None = None) -> Fix:
    """Return an item in backticks as a part of a sentence, with the edit that adds it to the list in a field."""
    return Fix((Alternative(f"`{item}`", (FieldEdit(field, item, at, appends=True),)),))


def implied_edit(field: str, value: str, at: Element | None = None, *, from_top: bool = False) -> Fix:
    """Return an edit with no text, for a sentence that already describes it. The value "" removes the field."""
    return Fix((Alternative("", (FieldEdit(field, value, at, from_top=from_top),)),))


def manual_step(text: str, *, changes: str = "", at: Element | None = None) -> Fix:
    """Return a part of a sentence whose number or `field: value` no edit can express.

    That is a goal for several fields together, an example, or a step that needs a name or a date from the team.
    `changes` selects the step's precaution: `nodes`, `nodes: 3`, `nodes: higher` or `nodes: lower`.
    """
    field, _, value = changes.partition(": ")
    described = (FieldEdit(field, value or UNSPECIFIED, at),) if changes else ()
    return Fix((Alternative(text, is_manual=True, described=described),))


def only_precautions(*remedies: Remedy) -> Fix:
    """Return a fix with no text or edits, which only carries the precautions of these remedies.

    Use it for a change in deployment files. The edits become `described` changes, which no tool applies.
    """
    first_alternatives = [as_fix(remedy).alternatives[0] for remedy in remedies]
    changes = tuple(
        change for alternative in first_alternatives for change in (*alternative.edits, *alternative.described)
    )
    return Fix((Alternative("", described=changes),))


def either(*instructions: Remedy) -> Fix:
    """Return a fix with these alternatives, skipping empty ones. Write each without its final full stop."""
    sentences = [as_fix(instruction) + "." for instruction in instructions if instruction]
    if not sentences:
        return as_fix("")
    first, *others = sentences
    alternatives = list(first.alternatives)
    for other in others:
        alternatives += in_lower_case(other).alternatives  # it will follow an "Or"
    return Fix(tuple(alternatives))


def in_lower_case(remedy: Remedy) -> Fix:
    """Return the remedy with its first letter in lower case, to continue a sentence."""
    first, *others = as_fix(remedy).alternatives
    return Fix((first.with_text(first.text[:1].lower() + first.text[1:]), *others))


def capitalised(remedy: Remedy) -> Fix:
    """Return the remedy with its first letter in upper case, to start a sentence."""
    first, *others = as_fix(remedy).alternatives
    return Fix((first.with_text(first.text[:1].upper() + first.text[1:]), *others))


def joined(separator: str, parts: Iterable[Remedy]) -> Fix:
    """Return the parts in a row, like `separator.join(parts)`."""
    row = as_fix("")
    for index, part in enumerate(parts):
        row += separator + part if index else part
    return row


def distinct_precautions(precautions: Iterable[Precaution]) -> tuple[Precaution, ...]:
    """Return the first precaution with each text."""
    by_text: dict[str, Precaution] = {}
    for precaution in precautions:
        by_text.setdefault(precaution.text, precaution)
    return tuple(by_text.values())


def with_cautions(text: str, precautions: Sequence[Precaution]) -> str:
    """Return an alternative's text followed by its precautions. Shorten the text before this, never after."""
    if not precautions:
        return text
    return " ".join([f"{text.removesuffix('.')}.", *(precaution.sentence for precaution in precautions)])


def join_alternatives(texts: Iterable[str]) -> str:
    """Return the text of a Fix, given the texts of its alternatives."""
    whole = ""
    for text in texts:
        if whole:
            whole += " Or " if whole.endswith(".") else ", or "
        whole += text
    return whole
