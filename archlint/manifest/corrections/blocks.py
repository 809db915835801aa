"""Reads a nested block of another tool, such as `retries: {attempts: 3, delay: 1m}` on a consume, key by key."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.corrections.meanings import (
    FieldMeaning,
    KeyInContext,
    meaning_of_key,
    meaning_of_value,
    named_meaning,
)
from archlint.manifest.corrections.values import guess
from archlint.manifest.text.problems import Path

_KEYS_OF_WORD = ("name", "to", "topic", "queue", "target", "type", "mode", "field")
_KEYS_OF_NUMBER = ("default", "value", "size", "count", "duration", "time", "total", "max", "limit")
"""Keys under which a block has its main value."""
_FIELDS_OF_ONE_BLOCK = (
    {"max_deliveries", "retry_delay", "dead_letter"},
    {"peak", "mean", "burst"},
    {"every", "at"},
    {"shards", "partitions", "partition_key"},
)
"""Other tools write the fields of each set in one block, under the name of any of them."""


class TranslatedBlock(Struct, frozen=True):
    """Another tool's block as manifest fields, with the keys that have no known field and advice on those."""

    meanings: tuple[FieldMeaning, ...]
    left_out: tuple[str, ...]
    notes: tuple[str, ...]


def read_block(entry: KeyInContext) -> TranslatedBlock | None:
    """Map the keys of another tool's nested block to fields of its parent. Return None if no key has a field."""
    meanings: dict[Path, FieldMeaning] = {}
    left_out = []
    notes = []
    # If several keys mean the same field, the best-ranked one gets it and the others are left out.
    for keys, value in sorted(_leaves(entry.value), key=lambda leaf: _rank(leaf[0][-1])):
        meaning = _meaning_of_leaf(entry, keys[-1], value)
        if meaning is None or meaning.route in meanings:
            left_out.append(".".join(keys))
            # The synonym table may have advice on the dropped key: a note without a target field.
            advice = named_meaning(replace(entry, key=f"{entry.key}_{keys[-1]}", value=value))
            if advice and not advice.route:
                notes.append(advice.note)
        else:
            meanings[meaning.route] = meaning
    return TranslatedBlock(tuple(meanings.values()), tuple(left_out), tuple(notes)) if meanings else None


def _rank(key: str) -> tuple[bool, bool, bool]:
    """Return a sort key for keys that compete for a field: `default` first, then `max...`, and `enabled` last."""
    return key != "default", not key.startswith("max"), key == "enabled"


def _leaves(value: object, keys: tuple[str, ...] = ()) -> Iterator[tuple[tuple[str, ...], object]]:
    """Yield each value of nested mappings with the keys that lead to it."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from _leaves(inner, (*keys, key))
    elif keys:
        yield keys, value


def _meaning_of_leaf(block: KeyInContext, key: str, value: object) -> FieldMeaning | None:
    """Return the field and valid value for one key of the block, or None if the field or the unit is unclear."""
    for meaning in _candidates(block, key, value):
        if not meaning or not meaning.route:
            continue
        corrected = guess(meaning.slot, meaning.value)
        # A second reading, such as `30ms` next to `30s`, means that the unit is unclear.
        if corrected and corrected.other is None:
            return replace(meaning, value=corrected.value)
    return None


def _candidates(block: KeyInContext, key: str, value: object) -> Iterator[FieldMeaning | None]:
    """Yield possible meanings of a key: joined to the block's name, as the block's main value, and on its own."""
    leaf = replace(block, value=value)
    yield named_meaning(replace(leaf, key=f"{block.key}_{key}"))
    yield named_meaning(replace(leaf, key=f"{key}_{block.key}"))
    block_meaning = meaning_of_key(replace(leaf, technology=None))  # a field, not a setting
    if block_meaning is None or not block_meaning.route:
        return
    # A generic key, such as `size` or `name`, holds the value of the block's own field.
    main_field = block_meaning.slot.main_field or block_meaning.slot
    generic_keys = _KEYS_OF_NUMBER if main_field.dimensions else _KEYS_OF_WORD
    if key in generic_keys:
        yield meaning_of_value(leaf) or block_meaning

    # On its own, the key must name a field that other tools group with the block's, such as `mean` with `peak`.
    key_meaning = meaning_of_key(replace(leaf, key=key))
    if key_meaning and key_meaning.route:
        both_fields = {block_meaning.route[0], key_meaning.route[0]}
        if any(both_fields <= group for group in _FIELDS_OF_ONE_BLOCK):
            yield key_meaning
