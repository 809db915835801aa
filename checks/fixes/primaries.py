"""Writes the edits that send a call to the primary of a store."""

from __future__ import annotations

from archlint.analysis.replication.writes import primary_of
from archlint.plugin import Call, Component, Fix, implied_edit, quoted_edit
lazy from archlint.analysis.capabilities.staleness import OldRead


def to_primary(call: Call, copy: Component) -> Fix:
    """Return "`to: db`" with the edits that send the call only to the primary at the top of the replica's chain."""
    chain = [copy]
    while (source := primary_of(chain[-1])) and source not in chain:
        chain.append(source)
    primary = chain[-1]
    name = primary.name if primary.system is call.system else primary.label
    target = quoted_edit(f"to: {name}", call)
    return target + " instead of `any_of`" + implied_edit("any_of", "", call) if call.spec.any_of else target


def from_primary(stale: OldRead) -> Fix:
    """Return the field that lets the primary answer a read, in backticks, with its edits."""
    if stale.kind == "copy" and stale.answers in stale.call.targets:
        return to_primary(stale.call, stale.answers)
    return quoted_edit("reads_from: primary", stale.call)
