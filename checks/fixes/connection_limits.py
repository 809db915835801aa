"""Writes the advice to raise a server's connection limit, within what its technology allows."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, round_up
from archlint.analysis.limits.connections import ConnectionLimit
from archlint.analysis.limits.setting_maxima import Maximum, maximum_of
from archlint.analysis.technology import known_technology
from archlint.plugin import Component, Network, Remedy, edit
lazy from archlint.analysis.limits.stated_limits import Limit


def raise_connection_limit(server: Component, limit: ConnectionLimit, connections: float, analyses: Analyses) -> Remedy:
    """Return the instruction to accept this many connections on each node, with headroom and without a period.

    Return "" if the technology rejects such a limit, or if it is unsafe.
    """
    documented, maximum = _documented_limit(server, analyses)
    needed = connections / NEAR + limit.reserve
    if needed > maximum.amount:
        return f"Move '{server.label}' to an instance class with more memory" if maximum.is_by_memory else ""
    value = math.floor(min(round_up(needed).value, maximum.amount))
    advice = f"Raise `{_key_of_limit(server, limit)}` to " + edit(limit.field, value, server)
    advice += f", if '{server.label}' has enough memory"
    step = "" if documented is None else documented.step_to_raise(value)
    return advice + f". {step}" if step else advice


def _documented_limit(server: Component, analyses: Analyses) -> tuple[Limit | None, Maximum]:
    """Return the catalogue's limit on the server's connections, and the highest value to advise for it."""
    subject = analyses.measures.subject(server) if known_technology(server) else None
    if subject is None:
        return None, Maximum()
    measure = "client_connections_per_node" if isinstance(server, Network) else "connections"
    limits = [bound.limit for bound in analyses.measures.limits_on(server, measure)]
    # A managed service without a limit of its own still runs its engine.
    limits = limits or [limit for limit in subject.technology.limits if limit.measure == measure and limit.if_set]
    limit = max(limits, key=lambda limit: limit.raisable, default=None)
    if limit is None:
        return None, Maximum()
    return limit, maximum_of(subject, limit)


def _key_of_limit(server: Component, limit: ConnectionLimit) -> str:
    """Return what to call the limit in advice: its manifest field, such as `connections.max`.

    If deployment files set it, return the technology's own key instead, such as `max_connections`.
    """
    technology = known_technology(server) if server.has_imported(limit.field) else None
    defaults = technology.defaults if technology else ()
    return next((default.key for default in defaults if default.field == limit.field and default.key), limit.field)
