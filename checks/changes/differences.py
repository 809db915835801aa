"""Decides whether a value has certainly changed, if parts of it may be unknown."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.plugin import quantity
from archlint.production.identity import Move
from archlint.production.parts import UNKNOWN_TEXT, Part, PartlyKnown, gaps_of
from archlint.production.resources import Resource
from archlint.production.values import Value, plain

_EMPTY: tuple[object, ...] = (None, "false", [], {})
_QUOTABLE = re.compile(r"[\w./@-]{1,80}")
_SECRET = re.compile(r"pass|secret(?!_id)|token|raw_key|encrypted_key|client_key", re.IGNORECASE)


def differs(old: Part, new: Part) -> bool:
    """Return whether the two values certainly differ.

    An absent value equals one that is false or empty. The order of a list does not count.
    """
    return _differs(_comparable_value(old), _comparable_value(new))


def is_undecided(old: Part, new: Part, moves: Sequence[Move] = ()) -> bool:
    """Return whether an unknown piece, or the text around one, is edited. A resource that `moves` stays the same."""
    return sorted(_unknown_texts(old, moves)) != sorted(_unknown_texts(new, moves))


def _unknown_texts(part: Part, moves: Sequence[Move]) -> Iterator[str]:
    """Yield each text in the value that has unknown pieces, followed by their identities."""
    for inner in (*part.values(), *part.each()):
        yield from _unknown_texts(inner, moves)
    if isinstance(text := plain(part), str) and (UNKNOWN_TEXT in text or gaps_of(part.value)):
        text = " ".join((text, *gaps_of(part.value)))
        for move in moves:
            text = text.replace(f" {move.old.block}.", f" {(move.new or move.old).block}.")
        yield text


def _comparable_value(part: Part) -> object:
    """Return the part as plain data. A mapping that may have more keys than are known becomes unknown."""
    if part.is_mapping:
        return UNKNOWN_TEXT if part.value.is_open else {key: _comparable_value(inner) for key, inner in part.items()}
    if part.is_list:
        return [_comparable_value(item) for item in part.each()]
    return PartlyKnown(str(plain(part)), gaps) if (gaps := gaps_of(part.value)) else plain(part)


def _differs(old: object, new: object) -> bool:
    """Return whether two plain values certainly differ. An unknown part may equal anything."""
    if (gaps := sorted(gaps_of(old))) and gaps == sorted(gaps_of(new)):
        # Whatever the same unknown pieces are, they add the same characters to both texts.
        are_all_identified = str(old).count(UNKNOWN_TEXT) == str(new).count(UNKNOWN_TEXT) <= len(gaps)
        if are_all_identified and sorted(str(old)) != sorted(str(new)):
            return True
    if UNKNOWN_TEXT in (old, new) or (old in _EMPTY and new in _EMPTY):
        return False
    if isinstance(old, dict) and isinstance(new, dict):
        return any(_differs(old.get(key), new.get(key)) for key in old | new)
    if isinstance(old, list) and isinstance(new, list):
        return _has_unmatched_item(old, new) or _has_unmatched_item(new, old)
    if isinstance(old, str) and isinstance(new, str):
        if gaps_of(old) != gaps_of(new):  # a parameter's assumed `production` may be spelled like the other text
            old, new = (re.sub("production|prd", "prod", text) for text in (old, new))
        return _texts_differ(str(old), str(new))
    return True


def _has_unmatched_item(items: list[object], others: list[object]) -> bool:
    return any(all(_differs(item, other) for other in others) for item in items)


def _texts_differ(old: str, new: str) -> bool:
    """Return whether two texts with unknown gaps certainly differ.

    They do if their known beginnings or ends differ, or the text between the same gaps.
    """
    if UNKNOWN_TEXT not in old + new:
        return old != new
    before = old.split(UNKNOWN_TEXT)
    after = new.split(UNKNOWN_TEXT)
    if not (before[0].startswith(after[0]) or after[0].startswith(before[0])):
        return True
    if not (before[-1].endswith(after[-1]) or after[-1].endswith(before[-1])):
        return True
    if len(before) != len(after):
        return False
    middles = zip(before[1:-1], after[1:-1], strict=True)
    return any(first not in second and second not in first for first, second in middles)


def attribute(resource: Resource, path: str) -> Value | None:
    """Return the value at a dotted path in the resource.

    Return None if the path leads through one of several blocks, because those may be in any order.
    """
    *blocks, name = path.split(".")
    value = resource.body
    for block in blocks:
        value = value.get(block)
        has_second_block = value.part[1] and value.part.is_list
        if has_second_block:
            return None
        value = value.block()
    return value.get(name)


def is_ignored(resource: Resource, path: str) -> bool:
    """Return whether `ignore_changes` lists the attribute, or a block around it."""
    return any(ignored in ("all", "*") or f"{path}.".startswith(f"{ignored}.") for ignored in resource.ignored or ())


def edit_of(name: str, old: Part, new: Part) -> str:
    """Return "`name` changes from a to b", without the values if they are not plain or may be secret."""
    before, after = (_quote_value(name, part) for part in (old, new))
    if not (before and after):
        return f"`{name}` changes"
    if plain(old) is None:
        return f"`{name}` is now {after} (previously not set)"
    if plain(new) is None:
        return f"`{name}` is no longer set (was {before})"
    return f"`{name}` changes from {before} to {after}"


def quoted_values(name: str, old: Part, new: Part) -> tuple[str, ...]:
    """Return the values that `edit_of` prints."""
    if not (_quote_value(name, old) and _quote_value(name, new)):
        return ()
    return tuple(str(value) for value in (plain(old), plain(new)) if value is not None)


def _quote_value(name: str, part: Part) -> str:
    """Return the value in backticks, "unset" if it is absent, or "" if it is not plain or may be secret."""
    text = plain(part)
    if text is None:
        return "unset"
    is_plain = isinstance(text, str) and text != UNKNOWN_TEXT and _QUOTABLE.fullmatch(text) and not _SECRET.search(name)
    return f"`{str(text).replace(UNKNOWN_TEXT, '*')}`" if is_plain else ""


def bytes_of(part: Part) -> float | None:
    """Return the bytes of a size as Kubernetes writes it, such as `20Gi`, or None if it isn't a size."""
    try:
        return quantity(f"{part.text()}B")
    except ValueError:
        return None
