"""Laws and failure rates, as data."""

from __future__ import annotations

from typing import Literal, get_args

from msgspec import Struct

from archlint.knowledge.source import Confidence, Provenance, Source

Element = Literal[
    "instance", "host", "disk", "rack", "power", "cooling", "building", "zone", "region", "provider",
    "network-device", "network-path", "partition", "load-balancer", "dns", "leader", "external",
]  # fmt: skip

ELEMENTS: tuple[str, ...] = get_args(Element)


class Law(Struct, frozen=True):
    id: str
    name: str
    statement: str
    formula: str
    example: str
    detect: str
    mitigate: tuple[str, ...]
    costs: str
    sources: tuple[Source, ...]
    symbols: tuple[tuple[str, str], ...] = ()
    corrections: tuple[str, ...] = ()
    aliases: tuple[str, ...] = ()
    checks: tuple[str, ...] = ()

    def carries(self, code: str) -> bool:
        """Return whether the check of this code is based on the law. `checks` are codes and prefixes of codes."""
        return code.startswith(self.checks)

    def is_called(self, name: str) -> bool:
        """Return whether `name` is the law's id, name or alias, ignoring case, apostrophes, and hyphens for spaces."""
        return spelled(name) in map(spelled, (self.id, self.name, *self.aliases))


def spelled(name: str) -> str:
    """Return a name in its normal spelling: `Little's law` is `littles-law`."""
    return "-".join(name.lower().replace("'", "").replace("\u2019", "").split())


class Estimate(Struct, frozen=True):
    """A value with the range that its sources span; recovery in seconds, failures per year."""

    low: float
    typical: float
    high: float
    source: Source
    confidence: Confidence
    provenance: Provenance = "source"
    note: str | None = None


class FailureRate(Struct, frozen=True):
    """How often one element of a kind fails in a year and how long one failure lasts."""

    element: Element
    name: str
    covers: str
    failures_per_year: Estimate
    recovery: Estimate | None = None
