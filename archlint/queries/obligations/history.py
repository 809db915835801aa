"""Finds outdated proofs: compares today's manifest with that of the commit that recorded the proof."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from itertools import takewhile
from pathlib import Path
from typing import Any

from msgspec.structs import replace

from archlint.analysis.requests.graph import RequestGraph
from archlint.files.errors import UsageError
from archlint.files.git import repository_around
from archlint.manifest.field_paths import FieldPathError, field_keys, format_route, parse_route, resolve
from archlint.manifest.loading import load
from archlint.manifest.text.tree import value_at
from archlint.queries.obligations.model import Obligation
from archlint.system.elements import Element, Flow, stated

COMMITS = 200

_COPIES = ("technology", "mode", "nodes", "replicas", "zones", "replication", "failover")
_WAITS = ("timeout", "retries", "circuit_breaker", "bulkhead", "fallback")
DECIDING_FIELDS_BY_TRIAL: Mapping[str, tuple[str, ...]] = {
    **dict.fromkeys(("failover", "partition", "instance-loss", "zone-loss", "region-loss", "restart"), _COPIES),
    **dict.fromkeys(("dependency-latency", "dependency-loss"), _WAITS),
    "linearizability": (*_COPIES, "reads_from"),
    "restore": ("technology", "shards"),
    "load": ("technology", "replicas", "nodes", "shards", "slo"),
    "overload": ("technology", "queue"),
    "cold-cache": ("stampede_protection",),
    "outbox": ("via",),
    "fencing": ("store", "ttl"),
    "rollback": ("rollback", "steps", "bake"),
}
"""Fields that decide the outcome of a trial, in addition to the control that it tests."""

_IRRELEVANT_TO_TESTS = frozenset(
    {"proven", "failed", "fingerprint", "description", "lag_p99", "restore_time", "retention"}
)
"""Fields that may change while the control works as before."""


def with_changes(claims: Iterable[Obligation]) -> Iterator[Obligation]:
    """Yield the obligations, with `changed` set where git shows that a relevant field changed since the proof.

    Outside of a repository, and for a date that is not committed yet, no change is known.
    """
    versions = cache(_versions)

    @cache
    def manifest_at_proof(file: str, date: str) -> Any:
        """Return the manifest's data from the commit that added the date, or None if it is not committed."""
        # Versions are newest first, so the last one in this run is the commit that added the date.
        texts = list(takewhile(lambda text: date.encode() in text, versions(file)))
        return load(texts[-1], file).document.data if texts else None

    for claim in claims:
        if claim.changed or not claim.evidence.holds:
            yield claim  # it needs a test anyway
            continue
        before = manifest_at_proof(claim.at.system.document.name, str(claim.evidence.proven))
        if before is None:
            yield claim
        else:
            first_change = next(_changes(claim, before), "")
            yield replace(claim, changed=first_change)


def _versions(file: str) -> list[bytes]:
    """Return the committed contents of a file, newest first, or none outside of a repository."""
    path = Path(file).resolve()
    try:
        repository = repository_around(path.parent)
        return repository.versions(path.relative_to(repository.root).as_posix(), COMMITS)
    except UsageError, ValueError:
        return []


def _changes(claim: Obligation, before: Any) -> Iterator[str]:
    """Yield in words each field that the proof depends on and that differs from the manifest at that time."""
    now = claim.at.system.document.data
    parts: list[Element] = [claim.at]
    if isinstance(claim.at, Flow) and claim.at.entry is not None:
        parts += [part for part in RequestGraph().needed_by([claim.at]) if part.system is claim.at.system]
    fields = _fields_behind_proof(claim)
    for part in parts:
        # Find the element by its route, because its list index may have changed.
        try:
            path = resolve(parse_route(format_route(part.path, now)), before)
        except FieldPathError:
            path = None
        old = value_at(before, path) if path else None
        new = value_at(now, part.path)
        if isinstance(old, dict) and isinstance(new, dict):
            yield from _differences(part.name, {key: old[key] for key in old if key in fields}, new)


def _fields_behind_proof(claim: Obligation) -> set[str]:
    """Return the fields whose change invalidates the claim's last test."""
    tested_field = field_keys(claim.field)[0]
    fields = {*DECIDING_FIELDS_BY_TRIAL.get(claim.trial.name, ()), tested_field}
    verification = claim.at.system.manifest.verification
    if claim.evidence.by == "verification.load_test" and stated(verification, "load_test.peak"):
        fields.discard("peak")  # the new peak is compared with the tested rate instead
    return fields


def _differences(name: str, old: Any, new: Any) -> Iterator[str]:
    """Yield in words each value that differs between `old` and `new`."""
    if isinstance(old, dict) and isinstance(new, dict):
        # A field that is set for the first time was only unknown before, and is no change.
        for key in old:
            if key in new and key not in _IRRELEVANT_TO_TESTS:
                yield from _differences(f"{name}.{key}", old[key], new[key])
    elif old != new:
        previous = "" if isinstance(old, dict | list) else f" (it was {old})"
        yield f"`{name}` has changed since the last test{previous}"
