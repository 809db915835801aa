"""Compares the evaluated inputs of unread modules, resources and charts between the two revisions."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Sequence
from functools import cached_property
from typing import NamedTuple

from archlint.production.identity import TERRAFORM, Address
from archlint.production.inputs import HELM, Inputs
from archlint.production.parts import Part, nested_mappings
from archlint.production.value_edits import ValueEdit, single_edits
from archlint.production.values import Link
lazy from archlint.gate.result import EnvironmentResult
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot


class InputsPair(NamedTuple):
    """The inputs of one address. A revision that doesn't deploy it has None."""

    base: Inputs | None
    head: Inputs | None

    @property
    def latest(self) -> Inputs:
        inputs = self.head or self.base
        assert inputs is not None
        return inputs

    @property
    def differs(self) -> bool:
        return self.base is None or self.head is None or self.base.values.value != self.head.values.value

    def edits(self) -> list[ValueEdit]:
        """Return the edits that no stand-in reads. What is added, removed or only fingerprinted is one edit."""
        if self.base is None or self.head is None or not self.head.values.is_mapping:
            return [ValueEdit(self.latest.values, self.latest.values)] if self.differs else []
        block = _block_of(self.latest.address)
        edits = single_edits(self.base.values, self.head.values, block)
        modelled = {*self.base.modelled, *self.head.modelled}
        return [edit for edit in edits if edit.path[len(block)] not in modelled]


class EvaluatedInputs:
    def __init__(self, comparisons: Iterable[EnvironmentResult]) -> None:
        self._comparisons = comparisons

    @cached_property
    def _pairs(self) -> list[InputsPair]:
        pairs: list[InputsPair] = []
        for comparison in self._comparisons:
            if comparison.base.drafts:
                base = _inputs_by_address(comparison.base)
                head = _inputs_by_address(comparison.head)
                pairs += (InputsPair(base.get(address), head.get(address)) for address in base | head)
        return pairs

    def changed_in_terraform(self) -> list[InputsPair]:
        return [pair for pair in self._pairs if pair.latest.address.format == TERRAFORM and pair.differs]

    def keeps_value(self, path: str, keys: Sequence[str]) -> bool:
        """Return whether the argument of a block at these keys is fully known, and the same in both revisions."""
        are_same = []
        for pair in self._pairs:
            block = _block_of(pair.latest.address)
            is_in_block = bool(block) and len(keys) > len(block) and tuple(keys[: len(block)]) == block
            if is_in_block and os.path.realpath(pair.latest.origin.file.name) == path:
                are_same.append(_has_same_known_value(pair, keys[len(block)]))
        return bool(are_same) and all(are_same)

    def of_values_file(self, path: str) -> list[ValueEdit] | None:
        """Return the edits of the unrendered releases that take values from a file; None unless all of them remain."""
        pairs = [pair for pair in self._pairs if any(_takes_values_from(inputs, path) for inputs in pair if inputs)]
        if not pairs or not all(pair.base and pair.head for pair in pairs):
            return None
        return [edit for pair in pairs for edit in pair.edits()]

    def set_by(self, path: str, key: str) -> tuple[Counter[str], Counter[str]]:
        """Return the values, in lower case, that releases take from a script for a key, in the base and the head."""
        sides: tuple[Counter[str], Counter[str]] = (Counter(), Counter())
        for pair in self._pairs:
            for inputs, texts in zip(pair, sides, strict=True):
                part = inputs.values.at(*key.split(".")) if inputs and inputs.is_rendered else None
                if part and os.path.realpath(part.file.name) == path:
                    texts[str(part.value).lower()] += 1
        return sides

    def overridden_by(self, path: str, changed: Container[str]) -> list[ValueEdit]:
        """Return the items that an unrendered release loses from unchanged files, because a list in `path` is new.

        Helm merges mappings, but replaces lists.
        """
        edits: list[ValueEdit] = []
        for base, head in self._pairs:
            if base and head and head.address.format == HELM and not head.is_rendered:
                for keys, base_list, head_list in _lists_in_both(base.values, head.values, ()):
                    is_replaced = os.path.realpath(base_list.file.name) not in changed
                    if is_replaced and os.path.realpath(head_list.file.name) == path:
                        edits += single_edits(base_list, head_list, keys)
        return edits


def _inputs_by_address(snapshot: RevisionSnapshot) -> dict[Address, Inputs]:
    return {inputs.address: inputs for draft in snapshot.drafts.values() for inputs in draft.production.inputs}


def _takes_values_from(inputs: Inputs, path: str) -> bool:
    if inputs.address.format != HELM or inputs.is_rendered or os.path.realpath(inputs.origin.file.name) == path:
        return False
    files = {part.file.name for mapping in nested_mappings(inputs.values) for part in mapping.values()}
    return path in map(os.path.realpath, files)


def _block_of(address: Address) -> tuple[str, ...]:
    """Return the type and labels of the Terraform block at an address. They are empty for anything else."""
    if address.format != TERRAFORM:
        return ()
    if address.type:
        return "resource", address.type, address.name
    return ("module", address.modules[-1][0]) if address.modules else ()


def _has_same_known_value(pair: InputsPair, argument: str) -> bool:
    if pair.base is None or pair.head is None:
        return False
    base = pair.base.values[argument]
    head = pair.head.values[argument]
    values = (head, *(edit.after for edit in single_edits(head.with_value(None), head)))
    has_gaps = any(part.is_unknown or isinstance(part.value, Link) for part in values)
    is_open = any(mapping.value.is_open for mapping in nested_mappings(head))
    return bool(head) and not has_gaps and not is_open and base.value == head.value


def _lists_in_both(base: Part, head: Part, keys: tuple[str, ...]) -> Iterator[tuple[tuple[str, ...], Part, Part]]:
    if base.is_list and head.is_list:
        yield keys, base, head
    for key, inner in base.items():
        yield from _lists_in_both(inner, head[key], (*keys, key))
