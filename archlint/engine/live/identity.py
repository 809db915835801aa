"""Gives drafted findings fingerprints by address. A drafted name depends on its neighbours; an address does not."""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Iterator, Mapping
from itertools import islice, product

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import ADDRESS_VERSION, ALARMS, COMPONENT, fingerprints, route_steps
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.importers.sources.cloud.topics import queue_names
from archlint.manifest.names import drafted_flow
from archlint.production.charts import FORMER_NAMES
from archlint.production.identity import NOWHERE, Address, Move, trail
from archlint.production.model import Production

_MAX_MOVES = 10
_REFERENCE = re.compile(r"([A-Za-z0-9_.-]+)(/[A-Za-z0-9_.-]+)?")
"""A reference to a component, or to one of its topics."""


def add_address_fingerprints(
    report: Report, system: str, addresses: Mapping[str, Address], named: Container[str] | None, production: Production
) -> Report:
    """Return the report with a second fingerprint, by addresses, for each finding of the system.

    Reports print that fingerprint, except for components that the manifest has `named`. `named` is None without a
    manifest. The system's name is then left out, because it is only the name of the checkout's folder.
    """
    findings = [finding for finding in report.with_subsumed if finding.system == system]
    system_names = ("",) if named is None else (system, "")  # a baseline may be older than the manifest
    digests_per_finding = _fingerprint_history(findings, system_names, addresses, production)
    digests_by_id = dict(zip(map(id, findings), digests_per_finding, strict=True))

    def with_fingerprints(finding: ReportedFinding) -> ReportedFinding:
        """Return the finding with its fingerprint by addresses, and with its earlier fingerprints and names."""
        if id(finding) not in digests_by_id:
            return finding
        by_address, *earlier = dict.fromkeys(digests_by_id[id(finding)])
        if named is not None and (finding.component in named or finding.component not in addresses):
            return replace(finding, alias=by_address, earlier=(*earlier,))
        workload = production.workload_at(addresses.get(finding.component, NOWHERE))
        former = (name.text() or "" for name in workload.item.part[FORMER_NAMES].each()) if workload else ()
        former_names = tuple(name for name in former if name not in addresses)
        return replace(
            finding, fingerprint=by_address, alias=finding.fingerprint, earlier=(*earlier,), former_names=former_names
        )

    return replace(
        report,
        findings=tuple(map(with_fingerprints, report.findings)),
        subsumed=tuple(map(with_fingerprints, report.subsumed)),
    )


def _fingerprint_history(
    findings: list[ReportedFinding],
    system_names: tuple[str, ...],
    addresses: Mapping[str, Address],
    production: Production,
) -> Iterator[tuple[str, ...]]:
    """Return for each finding all fingerprints by address that a baseline may have for it, the current one first."""
    queues = queue_names(addresses, production)
    alarms = {" ".join((*ALARMS, name)): address for name, address in production.alarms.items()}

    history: list[list[str]] = []
    for past_addresses in _address_history({**addresses, **alarms}, production.moves):
        replacer = _NameReplacer(past_addresses, queues)
        routes = [replacer.in_route(finding.path) for finding in findings]
        keys_with_addresses = [replacer.in_text(finding.key) for finding in findings]
        # A key such as `memory` may be a plain word, and older than the component of that name.
        plain_keys = [finding.key for finding in findings]
        for system, keys in product(system_names, (keys_with_addresses, plain_keys)):
            rows = [
                (finding.code, system, route, key) for finding, route, key in zip(findings, routes, keys, strict=True)
            ]
            history.append(fingerprints(rows, ADDRESS_VERSION))
    return zip(*history, strict=True)


class _NameReplacer:
    """Replaces the names of components by their addresses. `queues` are brokers with one topic of the same name."""

    def __init__(self, addresses: Mapping[str, Address], queues: Container[str]) -> None:
        self._queues = queues
        self._identities = {name: address.identity for name, address in addresses.items()}
        self._identities |= {drafted_flow(name): identity for name, identity in self._identities.items()}

    def in_route(self, route: str) -> str:
        """Return the steps of the route, joined by spaces, with addresses in place of component names.

        Only steps that name a component change: a component called `backup` changes no field of that name.
        """
        steps = route_steps(route)
        # A step in brackets names a link's target, as in `calls[db]`.
        renamed = [self.in_text(step) if f"[{step}]" in route else step for step in steps]
        if steps[0] in (COMPONENT, "flows") and len(steps) > 1:
            name = steps[1]
            address = self.in_text(name)
            renamed[1] = address
            is_in_topic = len(steps) > 3 and steps[2] == "topics"
            if is_in_topic and name in self._queues:
                renamed[3] = address  # a queue's only topic has the queue's name
        elif steps[:2] == ALARMS and len(steps) > 2:
            alarm = steps[2]
            renamed[2] = self._identities.get(" ".join((*ALARMS, alarm)), alarm)
        return " ".join(renamed)

    def in_text(self, text: str) -> str:
        """Return the text with an address in place of each component name."""
        return _REFERENCE.sub(self._replace_reference, text)

    def _replace_reference(self, match: re.Match[str]) -> str:
        component = match[1]
        topic_suffix = match[2] or ""
        identity = self._identities.get(component, component)
        if topic_suffix and component in self._queues:  # a queue's only topic has the queue's name
            return f"{identity}/{identity}"
        return identity + topic_suffix


def _address_history(addresses: Mapping[str, Address], moves: Iterable[Move]) -> Iterator[Mapping[str, Address]]:
    """Yield today's addresses by name, then the addresses before each earlier `moved` block."""
    reversed_moves = [Move(move.new, move.old, move.origin) for move in moves if move.new is not None]
    trails = {name: list(islice(trail(address, reversed_moves), _MAX_MOVES)) for name, address in addresses.items()}
    longest_trail = max(map(len, trails.values()), default=1)
    for moves_back in range(longest_trail):
        # A component with fewer moves stays at its oldest address.
        yield {name: former[min(moves_back, len(former) - 1)] for name, former in trails.items()}
