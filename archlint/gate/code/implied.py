"""Works out which manifest values an edit of cited code implies: a safeguard's worst value, or another number."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.gate.diff.effects import worst_value
from archlint.gate.diff.owners import owner_of
from archlint.gate.diff.secrets import secret_lines
from archlint.gate.snapshots.rewriting import FieldLocation, Rewrite
from archlint.gate.snapshots.values import FieldValue, field_at
from archlint.manifest.text.credentials import names_a_secret
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.source_code.citations.name_hints import has_hint, name_hints_of
from archlint.source_code.citations.numbers import declared_numbers, is_declared_as, replacement
from archlint.source_code.citations.safeguards import cut_of
lazy from archlint.manifest.text.problems import Path
lazy from archlint.production.cited_code import CodeEdit
lazy from archlint.source_code.citations.touched import CodeVerdict, EditedCitation

_CALLING = ("calls", "publishes")


class ImpliedValues(Struct, frozen=True):
    """The `rewrites` that would make the manifest match an edit. `numbers` are empty if they may be a secret."""

    edit: CodeEdit
    rewrites: tuple[Rewrite, ...]
    numbers: tuple[str, ...] = ()
    given: tuple[Rewrite, ...] = ()
    """Edits that only set up the trial, so that their own findings don't count."""

    @property
    def may_be_secret(self) -> bool:
        """Return whether a number was replaced but isn't recorded, which is only so if it may be a secret."""
        return self.edit == "replaced" and not self.numbers


def implied_by(touched: EditedCitation, base: FieldValue, head: FieldValue) -> ImpliedValues | None:
    """Return what the manifest would have to say instead of `head`, or None if the edit doesn't show that."""
    if not touched.value.is_read:  # only a value that was read from the code has to match it
        return None
    if touched.is_indirect:
        return None
    if touched.verdict:
        return _implied_by_verdict(touched.verdict, touched.value.paths[0], head)
    implications = [*_removed_safeguards(touched, head), *_replaced_numbers(touched, base, head)]
    if not implications:
        return None
    # The origin of a whole call or retry policy may cover several values that are edited at once.
    # Reversed, so that the first rewrite of each location wins.
    rewrites = {rewrite.location: rewrite for implied in reversed(implications) for rewrite in implied.rewrites}
    # If any value may be a secret, the result must be treated as one.
    first = next((implied for implied in implications if implied.may_be_secret), implications[0])
    return replace(first, rewrites=tuple(reversed(rewrites.values())))


def _implied_by_verdict(verdict: CodeVerdict, cited_path: Path, cited: FieldValue) -> ImpliedValues | None:
    """Return the worst value or the new number of a verified value that is now broken."""
    # The verdict may be about a value inside the cited field, or about the safeguard around it.
    is_around = len(verdict.path) < len(cited_path)
    path = cited.path[:-1] if is_around else (*cited.path, *verdict.path[len(cited_path) :])
    if not verdict.is_broken or value_at(cited.snapshot.merged, path) is ABSENT:
        return None
    field = field_at(cited.snapshot, path)
    location = FieldLocation(field.snapshot, path)
    if verdict.numbers:
        if any(is_declared_as(verdict.numbers[-1], number) for number in declared_numbers(path, field.data)):
            return None
        shown_numbers = () if verdict.may_be_secret else tuple(map(str, verdict.numbers))
        return ImpliedValues("replaced", (Rewrite(location, verdict.numbers[-1]),), shown_numbers)
    worst = worst_value(field)
    if worst is None or type(worst) is int:  # without a count in the code, an unknown default applies
        return None
    retries = (*path[:-1], "retries")
    if verdict.covers_own_retries and value_at(field.snapshot.merged, retries) is not ABSENT:
        without_retries = Rewrite(FieldLocation(field.snapshot, retries), "none")
        return ImpliedValues("weakened", (Rewrite(location, worst),), given=(without_retries,))
    return ImpliedValues("weakened" if verdict.span else "removed", (Rewrite(location, worst),))


def _removed_safeguards(touched: EditedCitation, field: FieldValue) -> Iterator[ImpliedValues]:
    """Yield the worst value of each safeguard in `field` that the edit removes from the cited code."""
    owner = owner_of(field.path)
    # Citing a detail such as `idempotency.key` cites the safeguard around it.
    if len(owner.keys) > 1 and not field.is_mapping and not field.is_number and worst_value(field) is None:
        field = field_at(field.snapshot, field.path[:-1])
    for safeguard, worst in _safeguards_in(field):
        path = safeguard.path
        # If the code drops a count, a library's unknown default applies, and not the worst value.
        is_count = type(worst) is int
        is_in_cited_code = safeguard is field or has_hint(touched.followed.old.signature, name_hints_of(path))
        if is_count or not is_in_cited_code:
            continue
        removal = cut_of(touched.followed, path, safeguard.data, is_on_call=owner.kind in _CALLING)
        if removal := removal or ("removed" if touched.drops_key and safeguard is field else None):
            yield ImpliedValues(removal, (Rewrite(FieldLocation(field.snapshot, path), worst),))


def _safeguards_in(field: FieldValue) -> Iterator[tuple[FieldValue, object]]:
    """Yield the field if it is a safeguard, or else those inside it. Each comes with its worst value."""
    worst = worst_value(field)
    if worst is not None:
        yield field, worst
        return
    for inner in field.inner.values():
        yield from _safeguards_in(inner)


def _replaced_numbers(touched: EditedCitation, base: FieldValue, head: FieldValue) -> Iterator[ImpliedValues]:
    """Yield the new value of each declared number that the edit changes in the code but not in the manifest."""
    span = touched.followed.new
    if span is None:
        return
    # Pair the numbers by their path below the field, which survives a rename.
    now_declared = {number.path[len(head.path) :]: number for number in declared_numbers(head.path, head.data)}
    for number in declared_numbers(base.path, base.data):
        declared = now_declared.get(number.path[len(base.path) :])
        replaced = replacement(number, touched.cited, touched.followed.old, span)
        if declared is None or replaced is None or is_declared_as(replaced.value, declared):
            continue
        is_secret = any(map(names_a_secret, replaced.words)) or replaced.line + 1 in secret_lines(span.file.lines)
        rewrite = Rewrite(FieldLocation(head.snapshot, declared.path), replaced.value)
        shown_numbers = () if is_secret else (replaced.before, replaced.after)
        yield ImpliedValues("replaced", (rewrite,), shown_numbers)
