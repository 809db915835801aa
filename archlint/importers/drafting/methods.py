"""Helps the readers of routes to find a POST or PATCH that is sent twice."""

from __future__ import annotations

import re

from archlint.production.parts import Part

_NOT_IDEMPOTENT = frozenset({"POST", "PATCH"})
"""RFC 9110, 9.2.2: PUT and DELETE are idempotent."""
_GROUP = re.compile(r"([A-Z]{1,5})\((?:\?:)?([A-Z|]{1,40})\)")


def names_a_write(method: Part) -> bool:
    """Return whether a route's method, or a matcher such as `{regex: GET|POST}`, accepts POST or PATCH."""
    writes = _writes_named(method)
    # An inverted matcher accepts every method that it doesn't name.
    if method.first("invert_match", "invertMatch").flag():
        return "POST" not in writes
    return bool(writes)


def _writes_named(matcher: Part) -> frozenset[str]:
    """Return which of POST and PATCH a method matcher names."""
    text = matcher.text() or ""
    if text and str(matcher.name).startswith("prefix"):
        return frozenset(method for method in _NOT_IDEMPOTENT if method.startswith(text))
    # A regular expression is only scanned for words: running one from a repository could take any time.
    words = re.findall(r"[A-Z]+", text)
    for start, endings in _GROUP.findall(text):  # P(OST|UT)
        words += (start + ending for ending in endings.split("|"))
    return _NOT_IDEMPOTENT.intersection(words).union(*map(_writes_named, matcher.values()))


def matches_a_write(match: Part) -> bool:
    """Return whether a match of Istio or the Gateway API accepts POST or PATCH without an idempotency key."""
    headers = match["headers"]
    return names_a_write(match["method"] or headers[":method"]) and not demands_a_key(headers)


def demands_a_key(headers: Part) -> bool:
    """Return whether the header matchers, a mapping or a list with names, require an idempotency key."""
    names = [*(name for name, _ in headers.items()), *(header["name"].text() or "" for header in headers.each())]
    return any("idempotency" in name.lower() for name in names)
