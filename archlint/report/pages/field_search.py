"""Finds the fields that a typed route can mean. Names, brackets and the start of the route may be left out."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import cache

from archlint.common.phrases import closest_name
from archlint.knowledge.questions import field_questions
from archlint.report.pages.fields import DocumentedField, manifest_fields, parts_of

_BRACKETS = re.compile(r"\[[^\[\]]*\]")
_USUAL_SECTIONS = ("services", "datastores", "flows")
"""Among fields with the same name, those in these sections come first."""


def field_at(topic: str) -> DocumentedField | None:
    """Return the field that a route most likely means, such as `services.shop.calls[ledger].timeout`, or None."""
    return next(iter(fields_named(topic)), None)


def fields_named(topic: str) -> list[DocumentedField]:
    """Return all fields that a route can mean, the most likely first."""
    words = _split_route(topic)
    if not words:
        return []
    if " " in topic.strip():  # a phrase such as `pool size`, which must end in a field's key
        candidates = [manifest_fields()[route] for route in _routes_ending_with(words)]
        return [field for field in candidates if field.key == words[-1]]
    routes = list(_routes_below("", words))
    if len(words) == 1 or not routes:  # it may be only the end of a route: `timeout`
        routes += _routes_ending_with(words)
    if not routes:
        routes = _with_a_list_left_out(words)
    if not routes and words[0] not in manifest_fields():  # it may start with a component: `orders-db.backup`
        routes = _routes_in_items(words[1:], "")
    return [manifest_fields()[route] for route in dict.fromkeys(routes)]


def no_such_field(topic: str) -> str | None:
    """Return the error message for a route whose last step is unknown, or None if its parent is unknown too."""

    outer, _, last = topic.rpartition(".")
    parent = None if " " in topic else field_at(outer)
    if parent is None:
        return None
    keys = [part.key for part in parts_of(parent)]
    similar = closest_name(last, keys)
    suggestion = f"; did you mean `{outer}.{similar}`?" if similar else "."
    allowed = f"has these fields: {', '.join(keys)}" if keys else f"takes {parent.values}"
    return f"unknown field `{topic}`{suggestion} `{outer}` {allowed}"


def _split_route(topic: str) -> list[str]:
    """Return the steps of a route, with `*` for each part in brackets."""
    route = _BRACKETS.sub(".*", topic.strip().strip("`:").lower())
    return route.replace(".", " ").split()


def _spellings(word: str) -> tuple[str, ...]:
    """Return the keys that a word may mean: `call` also means `calls`, and `hit-ratio` means `hit_ratio`."""
    key = word.replace("-", "_")
    return tuple(dict.fromkeys((key, word, f"{key}s", f"{key}es")))


def _routes_below(route: str, words: Sequence[str]) -> Iterator[str]:
    """Yield the schema routes that the typed `words` may mean, starting at `route`.

    A word may be a key, or the name of an item, which routes write as `*`. So `services web replicas` and `services
    replicas` both give `services.*.replicas`.
    """
    if not words:
        yield route
        return
    fields = manifest_fields()
    item = f"{route}.*"
    keys = (f"{route}.{key}".lstrip(".") for key in _spellings(words[0]))
    if key := next((key for key in keys if key in fields and key != item), None):
        yield from _routes_below(key, words[1:])
    if item not in fields:
        return
    if not parts_of(fields[item]):
        # The items are plain values, as in `settings`. Their names may have dots, and so use up all the words.
        has_nested_items = f"{item}.*" in fields
        yield from _routes_below(item, words[1:] if has_nested_items else ())
        return
    # The item's name may have been left out, as in `services.replicas`.
    if words[0] != "*":
        yield from _routes_below(item, words)
    # Or the word is the item's name, unless it is the last word and also a known key.
    if len(words) > 1 or words[0] == "*" or words[0] not in _routes_by_key():
        yield from _routes_below(item, words[1:])


def _routes_ending_with(words: Sequence[str]) -> list[str]:
    """Return the routes that end with the words, the most likely first."""
    starts = (route for key in _spellings(words[0]) for route in _routes_by_key().get(key, ()) if key != "*")
    return _likeliest_first([end for start in starts for end in _routes_below(start, words[1:])], words)


def _routes_in_items(words: Sequence[str], section: str) -> list[str]:
    """Return the routes that `words` reach from any component, call, topic or other item of a section."""
    fields = manifest_fields()
    items = [route for route in _routes_by_key()["*"] if route.startswith(section) and fields[route].parts]
    return _likeliest_first([route for item in items for route in _routes_below(item, words)], words) if words else []


def _with_a_list_left_out(words: Sequence[str]) -> list[str]:
    """Return the routes for words that skip a list: `services.web.pool.size` for `services.web.calls[db].pool.size`."""
    section = next((f"{key}." for key in _spellings(words[0]) if key in manifest_fields()), None)
    if section is None:
        return []
    # The second word may be a key, or a component's name.
    return _routes_in_items(words[1:], section) or _routes_in_items(words[2:], section)


def _likeliest_first(routes: list[str], words: Sequence[str]) -> list[str]:
    def sort_key(route: str) -> tuple[bool, bool, bool, int, bool, int]:
        section = route.partition(".")[0]
        return (
            section == "defaults",
            manifest_fields()[route].own.count(".") >= len(words),  # nested more deeply than what was typed
            route not in _question_routes(),
            (*_USUAL_SECTIONS, section).index(section),  # other sections come last
            not route.endswith(".calls.*.timeout"),  # the commonest of all timeouts
            route.count("."),
        )

    return sorted(routes, key=sort_key)


@cache
def _question_routes() -> frozenset[str]:
    """Return the routes that questions ask for, and their parents. These fields decide findings."""
    steps = (route.split(".") for route in field_questions())
    return frozenset(".".join(route[:end]) for route in steps for end in range(1, len(route) + 1))


@cache
def _routes_by_key() -> dict[str, list[str]]:
    """Return the routes of all manifest fields, grouped by their last key."""
    routes: dict[str, list[str]] = {}
    for field in manifest_fields().values():
        routes.setdefault(field.key, []).append(field.route)
    return routes
