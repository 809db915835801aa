"""Matches a client whose address is a secret to a declared link, by the name of the client or its variable."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from archlint.common.name_words import words_of_name
from archlint.importers.selection.record import DeclaredLink
from archlint.manifest.names import normal
from archlint.production.parts import Origin

_ADDRESS_NAME = re.compile(r"(?i)(?<![\w-])[\w-]{1,80}?\.?(?:base[_-]?)?(?:url|uri|endpoint|host|address|dsn)\b")
_GENERIC_WORDS = frozenset(
    {"address", "api", "base", "client", "database", "db", "dsn", "endpoint", "host", "service", "svc", "uri", "url"}
)
_MAX_LINE_LENGTH = 400


def address_names_at(origin: Origin) -> list[str]:
    """Return the variables and properties on an origin's line that hold an address, such as `LEDGER_URL`."""
    start = origin.file.lines.begin(origin.place.line)
    line = origin.file.text[start : start + _MAX_LINE_LENGTH].partition("\n")[0]
    return _ADDRESS_NAME.findall(line)


def links_named_by(names: Iterable[str], links: Sequence[DeclaredLink]) -> list[DeclaredLink]:
    """Return the links whose target has one of these names: `LEDGER_API_URL` names 'ledger' and 'ledger-service'."""
    stems = set(map(_stem, names)) - {""}
    return [link for link in links if _stem(link.target) in stems]


def only_link(links: Sequence[DeclaredLink]) -> DeclaredLink | None:
    """Return the first link if all have the same target, or None."""
    return links[0] if len({normal(link.target) for link in links}) == 1 else None


def _stem(name: str) -> str:
    """Return a name without its generic words: `LEDGER_API_URL` gives `ledger`."""
    words = words_of_name(name)
    return "".join(word for word in words if word not in _GENERIC_WORDS)
