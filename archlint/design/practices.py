"""Lists what a team must build for its design to hold. Each item is read from the drafted manifest."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.common.phrases import listed, listed_names
from archlint.design.assumed import unmarked
from archlint.design.drafting.fields import Fields
from archlint.design.plan import Plan
from archlint.design.scoring import Scorer, lowest_availability
from archlint.design.workload import objective_of
from archlint.manifest.field_paths import FieldPathError, format_route, parse_route, resolve_all
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import TreeCopy, value_at
from archlint.queries.obligations.guarantees import guarantees


class Practice(Struct, frozen=True):
    """Work that the team must do if the manifest has a field at `route` whose parent mapping passes `applies`.

    `instruction` may use the fields of the first such mapping, and `{parts}`: what they all belong to or lead to.
    `without` are the fields of these mappings if nobody does the work; None deletes one. If it is empty, the practice
    is no part of an expected availability or a guarantee.
    """

    name: str
    route: str
    instruction: str
    without: Mapping[str, object]
    applies: Callable[[Fields], bool] = lambda _: True


class ToBuild(Struct, frozen=True):
    """Something the team must implement, which the manifest declares at `paths`.

    `availability_without` is the expected availability without it, if that misses the SLO. `breaks` lists the required
    capabilities that depend on it.
    """

    name: str
    instruction: str
    paths: tuple[str, ...]
    availability_without: float | None
    breaks: tuple[str, ...]


def _is_own_failover(store: Fields) -> bool:
    """Return whether no provider fails the store over: you run its leader, or its new leader is in another region."""
    has_leader = "reads_from" in store
    return has_leader and (store["technology"] == "postgresql" or store["failover"]["scope"] == "region")


def _falls_back_to(use: str) -> Callable[[Fields], bool]:
    return lambda call: call["fallback"]["use"] == use


_CALLS = "services.*.calls[*]"
PRACTICES = (
    Practice(
        "staged-releases",
        "changes.code.steps",
        "Release in canary steps of {steps}, with {bake} of monitoring per step and automatic rollback.",
        {"steps": "none", "bake": "none", "rollback": "manual"},
    ),
    Practice(
        "failover",
        "datastores.*.failover",
        "Automate failover for {parts} so that it completes within {failover[time]} and fences the old primary.",
        {"failover": {"automatic": False}},
        _is_own_failover,
    ),
    Practice(
        "sharding",
        "datastores.*.shards",
        "Route each query to one of the {shards:,} shards of {parts} by '{partition_key[name]}'. "
        "Transactions must not span shards.",
        {},
        lambda store: store["model"] == "relational",
    ),
    Practice(
        "cells",
        "services.*.cells",
        "Route each key to one of {cells[count]} cells. The manifest shows totals across all cells.",
        {},
    ),
    Practice(
        "key-splitting",
        "datastores.*.partition_key.split",
        "Split the busiest {name} into {split:,} keys: by time if it is too large, or by suffix if it is too hot. "
        "A query for all its records must then read every key.",
        {},
    ),
    Practice(
        "idempotency-keys",
        f"{_CALLS}.idempotency",
        "Send an idempotency key with each write to {parts}. The receiver must keep keys for {idempotency[ttl]}.",
        {"idempotency": "none"},
        lambda call: call["idempotency"] != "natural",
    ),
    Practice(
        "outbox",
        "services.*.publishes[*].via",
        "Publish to {parts} through a transactional outbox: commit each message with its write, then relay it.",
        {"via": "direct"},
        lambda publish: publish["via"] == "outbox",
    ),
    Practice(
        "deduplication",
        "services.*.consumes[*].dedupe",
        "Deduplicate messages from {parts} by '{dedupe[by]}' for {dedupe[ttl]}. "
        "Move failed messages to the dead-letter queue '{dead_letter}'.",
        {"dedupe": "none"},
    ),
    Practice(
        "conflict-resolution",
        "datastores.*.conflict_resolution",
        "Merge concurrent writes to different replicas of {parts} in your code.",
        {"conflict_resolution": None},
    ),
    Practice(
        "timeouts",
        f"{_CALLS}.timeout",
        "Apply the manifest's `timeout` to each call to {parts}, and disable client library retries.",
        {"timeout": "none"},
    ),
    Practice(
        "fallback-to-queue",
        f"{_CALLS}.fallback",
        "If a call to {parts} fails, queue it in '{fallback[to]}' and respond to the user.",
        {"fallback": "none"},
        _falls_back_to("queue"),
    ),
    Practice(
        "reduced-answers",
        f"{_CALLS}.fallback",
        "If a call to {parts} fails, return a degraded response.",
        {"fallback": "none"},
        _falls_back_to("degrade"),
    ),
    Practice(
        "fallback-to-store",
        f"{_CALLS}.fallback",
        "If {parts} fails, fall back to '{fallback[to]}' and limit those reads.",
        {"fallback": "none"},
        _falls_back_to("alternate"),
    ),
    Practice(
        "cache-invalidation",
        "caches.*.invalidation",
        "Invalidate the entry in {parts} on each write, and coalesce concurrent misses to prevent a cache stampede.",
        {},
    ),
    Practice("circuit-breakers", f"{_CALLS}.circuit_breaker", "Add a circuit breaker for {parts}.", {}),
    Practice("bulkheads", f"{_CALLS}.bulkhead", "Limit concurrent calls to {parts} with a bulkhead.", {}),
    Practice(
        "bounded-queues",
        "services.*.queue.on_full",
        "Reject requests to {parts} when the queue is full or they have waited {timeout}.",
        {},
    ),
    Practice(
        "load-shedding",
        "services.*.load_shedding",
        "Shed load on {parts} above {rate_limit}, dropping the lowest-priority requests first.",
        {},
    ),
    Practice(
        "waiting-room",
        "networks.pages.rate_limit",
        "Build or buy a waiting room that issues signed tokens in order. 'api' must reject requests without one.",
        {},
    ),
    Practice(
        "tenant-quotas",
        "services.*.tenancy",
        "Enforce per-tenant quotas in {parts}.",
        {"tenancy": {"isolation": "none"}},
    ),
    Practice(
        "health-checks",
        "services.*.health_check",
        "Add a readiness check to {parts}, and drain connections before shutdown.",
        {},
    ),
    Practice(
        "reconnect-jitter",
        "clients.*.reconnect",
        "Add up to {reconnect[jitter]} of random jitter to client reconnects.",
        {},
    ),
    Practice("raised-quotas", "*.*.limits", "Request the quota increases listed under `limits` for {parts}.", {}),
    Practice(
        "tested-restore",
        "datastores.*.backup",
        "Keep backups of {parts} in another region, and test restoring them.",
        {},
        lambda store: store["backup"]["location"] == "other-region",
    ),
    Practice(
        "tested-restore",
        "datastores.*.backup",
        "Keep backups of {parts} in another account, and test restoring them.",
        {},
        lambda store: store["backup"]["location"] == "other-account",
    ),
    Practice(
        "alerts",
        "operations.alerts",
        "Alert on error budget burn within {monitoring[detection]}, with runbooks and an engineer on call.",
        {},
    ),
)


def to_build(plan: Plan, sections: Fields, scorer: Scorer) -> list[ToBuild]:
    """Return the practices that the plan's manifest relies on. Those that a requirement depends on come first."""
    manifest = unmarked(sections)
    holding = _capabilities_that_hold(scorer.analyses_of(manifest)) if plan.asked.requires else set()
    items = []
    for practice in PRACTICES:
        if paths := list(_paths_of(practice, manifest)):
            without = _without(practice, paths, manifest)
            availability, breaks = _misses(plan, scorer, without, holding) if practice.without else (None, ())
            routes = tuple(format_route(path, manifest) for path in paths)
            items.append(ToBuild(practice.name, _instruction(practice, paths, manifest), routes, availability, breaks))
    return sorted(items, key=lambda item: item.availability_without is None and not item.breaks)


def _paths_of(practice: Practice, manifest: Fields) -> Iterator[Path]:
    """Yield the paths of the manifest fields that rely on the practice."""
    with suppress(FieldPathError):  # no part of this design has the field
        paths = resolve_all(parse_route(practice.route), manifest)
        yield from (path for path in paths if practice.applies(value_at(manifest, path[:-1])))


def _instruction(practice: Practice, paths: list[Path], manifest: Fields) -> str:
    """Fill in the practice's instruction template from the fields around its first path.

    `{parts}` becomes the names of all affected components.
    """
    fields: dict[str, Any] = dict(value_at(manifest, paths[0][:-1]))
    fields |= {name: listed(list(map(str, value))) for name, value in fields.items() if isinstance(value, list)}
    fields["parts"] = listed_names(dict.fromkeys(_part_of(path, manifest) for path in paths))
    return practice.instruction.format_map(fields)


def _part_of(path: Path, manifest: Fields) -> str:
    """Return the target of the call, publish or consume that has the field at `path`; else its component."""
    # A link's path looks like ("services", "api", "calls", 0, ...).
    if len(path) > 3 and isinstance(path[3], int):
        link = value_at(manifest, path[:4])
        return str(link.get("to") or link["from"])
    return str(path[1])


def _without(practice: Practice, paths: list[Path], manifest: Fields) -> Fields:
    """Return the manifest of a system whose team has not built the practice."""
    tree = TreeCopy(manifest)
    for path in paths:
        # `practice.without` has the values that the fields get in that case. None deletes a field.
        fields = value_at(manifest, path[:-1]) | dict(practice.without)
        tree.put(path[:-1], {name: value for name, value in fields.items() if value is not None})
    return tree.data


def _misses(plan: Plan, scorer: Scorer, manifest: Fields, holding: set[str]) -> tuple[float | None, tuple[str, ...]]:
    """Return a manifest's availability if it misses the objective, and which of the `holding` capabilities it loses."""
    objective = objective_of(plan.asked)
    if objective is None and not holding:
        return None, ()
    analyses = scorer.analyses_of(manifest)
    availability = lowest_availability(analyses.availability)
    is_missed = objective is not None and exceeds(1 - availability, 1 - objective)
    lost = holding - _capabilities_that_hold(analyses) if holding else set()
    return availability if is_missed else None, tuple(sorted(lost))


def _capabilities_that_hold(analyses: Analyses) -> set[str]:
    """Return the required capabilities that no flow is known to break."""
    rows = guarantees(analyses)
    return {row.capability for row in rows} - {row.capability for row in rows if row.state == "broken"}
