"""Fingerprints identify a finding across edits. They hold no file name, line, value, severity or message."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping

from archlint.manifest.field_paths import FieldPathError, parse_route
from archlint.system.build import COMPONENT_SECTIONS

try:  # as `random` does: `hashlib` loads OpenSSL for one small digest
    from _sha2 import sha256  # type: ignore[import-not-found, unused-ignore]
except ImportError:
    from hashlib import sha256

VERSION, ADDRESS_VERSION = "v1", "v2"

Route = tuple[str, ...]
"""The steps of a route, without indexes. A component may change its section, so all sections are COMPONENT."""
COMPONENT = "component"
ALARMS = ("operations", "alarms")
_NAME = re.compile(r"[A-Za-z0-9_.-]+")

_INDEX = re.compile(r'("(?>(?:[^"\\]|\\.)*)"?)|\[[0-9]+\]')
"""A quoted name, or an index: a name of digits only is quoted in routes."""


def fingerprint(code: str, system: str, route: str, key: str, ordinal: int = 1, version: str = VERSION) -> str:
    """Return `v1:` and 16 hex digits: a hash of the code, the system, the route and the check's key.

    `ordinal` tells apart findings that are equal in all four.
    """
    parts = [code, system, route, key]
    if ordinal > 1:
        parts.append(str(ordinal))
    digest = sha256("\0".join(parts).encode(errors="surrogateescape")).hexdigest()
    return f"{version}:{digest[:16]}"


def fingerprints(identities: Iterable[tuple[str, str, str, str]], version: str = VERSION) -> list[str]:
    """Return a fingerprint for each (code, system, route, key). Equal ones are numbered in the given order.

    The findings must be given in file order.
    """
    counts: Counter[tuple[str, str, str, str]] = Counter()
    digests: list[str] = []
    for code, system, route, key in identities:
        identity = code, system, without_indexes(route), key
        counts[identity] += 1
        digests.append(fingerprint(*identity, ordinal=counts[identity], version=version))
    return digests


def route_steps(route: str) -> Route:
    """Split a route into its names, without indexes. The section of a component becomes COMPONENT.

    `services.web.calls[db]` gives (COMPONENT, "web", "calls", "db"). A second item of the same name is `db#2`.
    """
    try:
        first, *rest = [f"{part.name}#{part.twin}" if part.twin > 1 else part.name or "" for part in parse_route(route)]
    except FieldPathError, ValueError:
        return (route,)
    return (COMPONENT if first in COMPONENT_SECTIONS else first, *rest)


def replace_names(text: str, names: Mapping[str, str]) -> str:
    """Return a route step or a key in which each component name is replaced as `names` says."""
    return _NAME.sub(lambda name: names.get(name[0], name[0]), text) if names else text


def without_indexes(route: str) -> str:
    """Return the route with each list index replaced by `[]`."""
    # An index changes when another item is inserted before it.
    # Group 1 is a quoted name, which is kept even if it looks like an index.
    return _INDEX.sub(lambda match: match[1] or "[]", route) if "[" in route else route
