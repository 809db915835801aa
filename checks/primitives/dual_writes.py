"""Dual writes: two places that one crash leaves out of sync."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.analysis.analyses import Analyses
from archlint.analysis.lost_messages import cause_that_needs
from archlint.analysis.primitives.commits import can_commit_together, has_transactions
from archlint.analysis.primitives.effects import publishes_of_message
from archlint.analysis.primitives.joint_writes import (
    LOG_BASED,
    is_called_relay,
    is_caused_by_messages,
    is_reconciled,
    is_redone,
    is_relay,
    may_keep_only_keys,
    separate_writes,
    write_of_another,
    writes_before,
    writes_with,
)
from archlint.analysis.primitives.message_loss import is_disposable, is_of_best_effort_flows, must_be_kept
from archlint.analysis.primitives.unsafe_writes import keys_of_consumers
from archlint.analysis.requests.graph import shared_graph
from archlint.analysis.requests.kinds import calls_of_message
from archlint.analysis.requests.units import request_makes
from archlint.analysis.settings.configuration import flag
from archlint.analysis.technology import behaves, reached_by
from archlint.analysis.timing.library_defaults import LibraryDefault, worker_default
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.findings.assumed_harm import assume_data_matters, assume_messages_matter, traits_for
from archlint.checks.fixes.alternatives import ID_FROM_SENDER
from archlint.checks.fixes.outboxes import change_log_of, place_of_outbox
from archlint.checks.fixes.wal_limits import limit_new_slot
from archlint.checks.primitives.leases import advise_lease_for_late_commit
from archlint.common.phrases import listed_names
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Cache,
    Call,
    Component,
    Consume,
    Datastore,
    Finding,
    Iterator,
    NotApplicable,
    Publish,
    Related,
    Remedy,
    Rise,
    Severity,
    Topic,
    Trait,
    Unknown,
    check,
    either,
    quoted_edit,
    stated,
)
from archlint.system.elements import patterns_of
from archlint.system.naming import name_targets
lazy from archlint.analysis.primitives.side_work import starts_only_side_work


def _may_be_half_done(edge: Call | Publish) -> bool:
    """Return whether the edge can be half of a dual write: a write to a datastore, or a direct publish."""
    if isinstance(edge, Call):
        return edge.writes and any(isinstance(target, Datastore) for target in reached_by(edge))
    spec = edge.spec
    return spec.via in (None, "direct") and spec.on_failure != "drop"


LONGEST_TTL = 86400.0
"""Seconds up to which a stale entry does no lasting harm."""


@check(
    "PRM190",
    "dual-write",
    severity=ERROR,
    core=True,
    applies=_may_be_half_done,
    mentions=("publishes", "datastores", "pools-connections"),
    harm=5,
    when=3,
    causes=("publisher.outbox",),
    rises=(Rise(5, INFO, WARNING), Rise(6, INFO, ERROR)),
    traits=(Trait.PRACTICE, Trait.DELAYS_WORK),
)
def dual_write(edge: Call | Publish, analyses: Analyses) -> Iterator[Finding]:
    """A crash can leave a database and its messages out of sync.

    What it finds: a dual write. Either a service writes to a datastore and then publishes a message with `via: direct`,
    or a request writes to two datastores without a shared transaction. Each further datastore adds a finding.

    It is an error if both of these are true:

    - The same request writes and publishes, either in one operation or on every request.
    - The system or a publishing flow requires a guarantee or is `transactional`.

    It is a warning if any of these is true:

    - No such guarantee is required.
    - The write and the publish may belong to different requests.
    - Only incoming messages trigger the dual write.
    - The second write goes to a datastore.
    - The consumers only refresh caches with a `ttl` of at most a day.

    It is reported as info if any of these is true:

    - A `reconciliation` detects the missing message.
    - Losing the message is already acceptable. Its flow, publisher, broker or consumers are `best-effort`, or its topic
      is `at-most-once` or has a `max_age` of at most 1h.
    - Every declared consumer only sends a notification, or writes to a bucket, a search index or a datastore that the
      publisher also writes to. This doesn't apply with a critical tier, a guarantee, a `completion` target, or a
      `domain` involving money, stock or seats. It also doesn't apply if a consumer publishes in turn or declares no
      writes.
    - The second of two datastore writes uses `compare-and-set`, so it acts as the commit for the first.
    - Both datastores hold indexes or metrics, and there is no sign of lasting harm.
    - The first write is an idempotency record: it saves an expiring key in a datastore with no other use and no
      `backup`, and the second write has no key.
    - A consumer with `commit: after-work` does both steps, so redelivery completes them. This doesn't apply if the
      write sets `idempotency: none`. With `dedupe: {by: ...}`, it applies only if downstream consumers use the same key
      and there is no sign of lasting harm.
    - The request writes through another service and also publishes.

    Services that write to the same datastore and broker share one finding, because one outbox fixes them all. Listing
    `outbox`, `saga` or another name under `patterns` doesn't change the severity.

    Not reported:

    - publishing with `via: outbox`, `cdc` or `transaction`
    - optional messages and writes (`on_failure: drop`, `required: false`)
    - an outbox relay, which polls a datastore that other services write to
    - work that is completed when the triggering message is redelivered, provided the writes are idempotent and the
      consumer doesn't skip messages it has seen (`dedupe: {by: ...}`)
    - work that is completed by a `transactions` entry, or by callers retrying the whole request
    - files, metrics, locks and sessions written alongside the main records

    Why it matters: a crash, deploy or timeout between the write and the publish leaves an order that never ships, or
    ships an order that was rolled back. Retries don't help, because the process that would retry is gone. Nothing shows
    up in the error metrics.

    At 3 AM: a customer's order is in the database but nowhere else, and the logs don't explain why. Compare the
    database with its consumers for the minutes around recent restarts, and publish the missing messages.

    How to fix: use a transactional outbox. Write the message to an outbox table in the same transaction as the data,
    and publish it from a relay. Or publish from the database log with change data capture (CDC). Either way, consumers
    must handle duplicates.

    - Datastores without transactions, such as ClickHouse or a search index, support neither option. Run a
      `reconciliation`, or move the write to a consumer.
    - In Redis, use a list or stream as the outbox, and write to it in the same `MULTI`.
    - An event store doesn't need an outbox. Subscribe to its events instead.

    When it is wrong: the message is only a hint, and consumers work correctly without it. Set `delivery: at-most-once`.

    Sources: M. Kleppmann, "Designing Data-Intensive Applications", chapter 11, O'Reilly, 2017. C. Richardson,
    "Microservices Patterns", chapter 3 (transactional outbox), Manning, 2018.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          orders:
            calls: [{to: orders-db, access: write}]
            publishes: [{to: events/orders, via: direct}]
        datastores:
          orders-db: {}
        brokers:
          events: {topics: {orders: {}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          orders:
            calls: [{to: orders-db, access: write}]
            publishes: [{to: events/orders, via: outbox}]
        datastores:
          orders-db: {}
        brokers:
          events: {topics: {orders: {}}}
    """
    yield from _two_store_findings(edge) if isinstance(edge, Call) else _write_and_publish_findings(edge, analyses)


def _two_store_findings(call: Call) -> Iterator[Finding]:
    """Yield a finding if one request writes to several datastores, and nothing coordinates the writes."""
    writes = separate_writes(call)
    earlier_writes = writes_before(call, writes)
    if not earlier_writes:
        return

    service = call.caller.label
    store = reached_by(call)[0].label
    other_stores = [reached_by(other)[0].label for other in earlier_writes]
    all_stores = listed_names([*other_stores, store])
    change_log = change_log_of(reached_by(earlier_writes[0])[0])
    pattern = next((name for name in patterns_of(call.caller) if name in LOG_BASED or name == "saga"), None)
    problem = (
        "and nothing coordinates the writes"
        if pattern is None
        else f"and nothing shows that its `{pattern}` pattern covers these writes"
    )
    severity, assumptions = _grade_two_store_write(call, earlier_writes, last_write=writes[-1])
    from_log = f"Move this write out of the request, into a consumer that updates '{store}' from {change_log}"
    yield Finding(
        at=call,
        severity=severity,
        also_assumes=assumptions,
        message=(
            f"'{service}' writes to {all_stores} in one request, {problem}. "
            "A crash in between leaves the data out of sync"
        ),
        summary=_dual_write_summary(all_stores),
        related=tuple(Related(other, "this is the other write", field="to") for other in earlier_writes),
        remedy=either(
            from_log if change_log else "",
            "Run a reconciliation job that finds and fixes differences ("
            + quoted_edit("reconciliation: {every: 1h}", reached_by(call)[0])
            + f" on '{store}')",
        ),
        key="store",
        covers=len(earlier_writes) > 1,
        shares=(f"joint writes to {sorted(reached_by(write)[0].label for write in writes)}",),
    )


def _grade_two_store_write(
    call: Call, earlier_writes: Sequence[Call], last_write: Call
) -> tuple[Severity, tuple[str, ...]]:
    """Return the severity of a write that isn't coordinated with the earlier ones, and what that severity assumes."""
    is_conditional = "compare-and-set" in (call.spec.idempotency, last_write.spec.idempotency)
    are_derived = all(behaves(reached_by(write)[0], "holds-derived-data") for write in (call, *earlier_writes))
    is_mild = is_conditional or (are_derived and not must_be_kept(call.caller))

    # The earlier writes may just record an idempotency key, unless this write has its own key and needs no such record.
    if call.spec.idempotency in (None, NONE) and all(map(may_keep_only_keys, earlier_writes)):
        key_stores = listed_names([reached_by(write)[0].label for write in earlier_writes])
        return INFO, (f"only idempotency keys are stored in {key_stores}. If records are too, set `backup` there",)

    separate_commits = _assumed_apart([call, *earlier_writes])
    if is_mild:
        return INFO, separate_commits
    return WARNING, (*separate_commits, *assume_data_matters(reached_by(call)[0]))


def _dual_write_summary(targets: str) -> str:
    """Return the summary of a dual write. The names in `targets` are already quoted."""
    return f"a crash can leave {targets} out of sync"


def _assumed_apart(writes: list[Call]) -> tuple[str, ...]:
    """Return the assumption that the writes commit separately, if their stores could share a transaction."""
    if not can_commit_together([reached_by(write)[0] for write in writes]):
        return ()
    return ("the writes commit separately. If not, list them as `steps` under `transactions`, with `protocol: local`",)


def _only_refreshes(topic: Topic | None) -> bool:
    """Return whether the topic's consumers only write to caches whose entries expire, so a lost message is harmless."""
    consumes = [] if topic is None else topic.consumers
    for consume in consumes:
        if not calls_of_message(consume) or publishes_of_message(consume):
            return False  # its effect is unknown, or goes beyond a cache
    written: list[Component] = []
    for consume in consumes:
        for call in calls_of_message(consume):
            if not call.reads:
                written += call.targets
    return bool(written) and all(map(_is_expiring_cache, written))


def _is_expiring_cache(component: Component) -> bool:
    if not isinstance(component, Cache) or not component.backed_by:
        return False
    ttl = component.spec.ttl
    return isinstance(ttl, float) and ttl <= LONGEST_TTL


def _is_replayed(write: Call, publish: Publish) -> bool:
    """Return whether a crash redelivers the triggering message, so both the write and the publish are redone.

    A consumer that stores a dedupe key with its write would skip the redelivery. But if downstream consumers use the
    same key, they may be the ones that deduplicate. That is good enough unless a lost message causes lasting harm.
    """
    consumes = [consume.spec for consume in write.caller.consumes]
    if not is_caused_by_messages(write) or write.spec.idempotency == NONE:
        return False
    downstream_keys = () if must_be_kept(publish.publisher, publish.topic) else keys_of_consumers(publish.topic)
    safe_dedupe_keys = (None, NONE, *downstream_keys)
    for spec in consumes:
        is_redelivered = spec.commit == "after-work" and spec.max_deliveries != 1
        if not is_redelivered:
            return False
        skips_redelivery = stated(spec, "dedupe.by") not in safe_dedupe_keys
        if skips_redelivery:
            return False
    return True


def _indirect_write_findings(publish: Publish) -> Iterator[Finding]:
    """Yield an informational finding for a publisher that also writes through another service."""
    if (call := write_of_another(publish)) is None or is_reconciled(publish) or publish.publisher.consumes:
        raise NotApplicable
    # The service that writes may send the message too, or repair its loss: the manifest shows only the call.
    yield Finding(
        at=publish,
        field="via",
        severity=INFO,
        message=(
            f"'{publish.publisher.label}' writes through {name_targets(call)} and publishes to '{publish.name}', "
            "so a crash between the two steps can leave the data and the messages out of sync"
        ),
        summary=_dual_write_summary(f"{name_targets(call)} and '{publish.name}'"),
        unstated="" if publish.spec.via else "via",
        related=(Related(call, "this is the write", field="to"),),
        remedy=(
            f"Publish this message from {name_targets(call)} instead, through a transactional outbox ("
            + quoted_edit("via: outbox")
            + ")."
        ),
    )


def _needs_guarantee(publish: Publish) -> bool:
    """Return whether the system, or a flow that makes this publish, requires a guarantee or is `transactional`."""
    if publish.system.spec.requires:
        return True
    strict_flows = (flow for flow in publish.system.flows.values() if flow.spec.requires or flow.spec.transactional)
    # `request_makes` returns None if it is unknown, and such a flow may publish too.
    publishing_flows = (flow for flow in strict_flows if request_makes(publish, flow) is not False)
    return publish.publisher in shared_graph().needed_by(publishing_flows)


def _publish_remedy(publish: Publish, stores: list[Component], severity: Severity) -> Remedy:
    """Return the fix that the stores allow: an outbox needs one with transactions."""
    if store := next(filter(has_transactions, stores), None):
        return _outbox_remedy(publish, store)
    label = stores[0].label
    reconcile = f"Run a reconciliation job that finds unpublished records in '{label}' and publishes them"
    return either(
        # Reconciliation only lowers the finding to info, so it is no fix for an info finding.
        "" if severity == INFO else reconcile + " (" + quoted_edit("reconciliation: {every: 1h}") + ")",
        manual_step(f"Only publish the message, and move the '{label}' write to a consumer of '{publish.name}'"),
    )


def _outbox_remedy(publish: Publish, store: Component) -> Remedy:
    # A relay that does not wait for all replicas would be the next finding (PAT010).
    acks = ", " + quoted_edit("acks: all") if publish.spec.acks in (NONE, "leader") else ""
    change_log = change_log_of(store)
    from_log = f"Publish from {change_log} (" + quoted_edit("via: cdc") + acks + ")" + limit_new_slot(store)
    if behaves(store, "stores-events"):  # each record is already a message
        return from_log + "."
    save = f"Store the message {place_of_outbox(store)}, and have a relay publish it"
    return either(save + " (" + quoted_edit("via: outbox") + acks + ")", from_log if change_log else "")


def _write_and_publish_findings(publish: Publish, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if a service writes to a database and publishes directly, so a crash can lose one of the two."""
    if is_relay(publish):
        raise NotApplicable
    possible_writes = writes_with(publish)
    # A write that the next delivery of a message safely repeats can't be left half done.
    writes = [
        (call, is_in_same_request)
        for call, is_in_same_request in possible_writes
        if call.writes and not is_redone(call)
    ]
    if not writes:
        if any(call.access is None for call, _ in possible_writes):
            raise Unknown("calls.*.access", *(() if publish.spec.via else ("via",)))
        if not possible_writes:
            yield from _indirect_write_findings(publish)
        return

    unreconciled = [
        (call, is_in_same_request)
        for call, is_in_same_request in writes
        if not is_reconciled(publish, reached_by(call)[0])
    ]
    is_certain = any(
        is_in_same_request and not is_caused_by_messages(call) for call, is_in_same_request in unreconciled
    )

    stores = list(dict.fromkeys(reached_by(call)[0].label for call, _ in writes))
    topic = publish.name
    message = _write_and_publish_message(publish, stores)
    if is_replayed := all(_is_replayed(call, publish) for call, _ in writes):
        message += ". Redelivery completes both steps, unless the message is skipped as a duplicate"

    may_be_lost = is_disposable(publish.topic, publish.publisher) or is_of_best_effort_flows(publish)
    broker = topic if publish.topic is None else publish.topic.broker.label
    is_mild = may_be_lost or is_replayed or not unreconciled
    severity, assumptions = (INFO, ()) if is_mild else _grade_lost_message(publish, analyses, is_certain=is_certain)
    yield Finding(
        at=publish,
        field="via",
        severity=severity,
        also_assumes=assumptions,
        message=message,
        summary=_dual_write_summary(listed_names([*stores, topic])),
        unstated="" if publish.spec.via else "via",
        related=tuple(Related(call, "this is the write", field="to") for call, _ in writes),
        remedy=_publish_remedy(publish, [reached_by(call)[0] for call, _ in writes], severity),
        shares=tuple(f"outbox of {reached_by(call)[0].label} for {broker}" for call, _ in writes),
    )


def _write_and_publish_message(publish: Publish, stores: list[str]) -> str:
    """Return the message that a crash can separate the writes to `stores` from the publish."""
    service = publish.publisher.label
    topic = publish.name
    if publish.spec.via:
        message = (
            f"'{service}' writes to {listed_names(stores)} and publishes directly to '{topic}', "
            "so a crash between the two steps leaves the data and the messages out of sync"
        )
    else:
        message = (
            f"'{service}' writes to {listed_names(stores)} and publishes to '{topic}', but declares no outbox (`via`). "
            "A crash between the two steps can leave the data and the messages out of sync"
        )
    if is_called_relay(publish):
        message += (
            f". This doesn't apply if '{service}' is a relay that marks messages as sent only after publishing them"
        )
    return message


def _grade_lost_message(publish: Publish, analyses: Analyses, *, is_certain: bool) -> tuple[Severity, tuple[str, ...]]:
    """Return the severity of a lost message that nothing repairs, and what is assumed of its harm."""
    if _needs_guarantee(publish):
        severity = ERROR if is_certain and not _only_refreshes(publish.topic) else WARNING
        return severity, ()
    if starts_only_side_work(publish, analyses.objectives):
        assumption = (
            "a missed notification, file or update is mostly harmless. If not, set `tier: critical` on the consumer"
        )
        return INFO, (assumption,)
    return WARNING, assume_messages_matter(publish.topic)


def _early_commit_by_default(consume: Consume) -> LibraryDefault | None:
    """Return the job library's default of committing before the work, unless the manifest overrides it."""
    # `commit: before-work` only repeats the default, so it doesn't count as an override.
    if consume.spec.commit == "after-work" or consume.topic is None or consume.topic.spec.delivery is not None:
        return None
    layers = consume.system.document.layers
    is_only_imported = layers is not None and not layers.is_written
    if is_only_imported:
        return None  # a task can override its worker's default in code that no importer reads
    library_default = worker_default(consume.consumer, "commit")
    if library_default is None or library_default.default.value != "before-work":
        return None
    late_commit_setting = library_default.setting
    if late_commit_setting is None or flag(late_commit_setting.value) is False:
        return library_default
    return None


@check(
    "PRM075",
    "commit-before-work",
    severity=WARNING,
    core=True,
    applies=lambda consume: consume.spec.commit is not None or _early_commit_by_default(consume) is not None,
    mentions=("consumes",),
    harm=4,
    when=3,
    causes=("broker.commits",),
    rises=(Rise(6, INFO, WARNING),),
    traits=(Trait.LOSES_DATA,),
)
def commit_before_work(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """A message is committed before it is processed, so a crash loses it.

    What it finds: a consumer with `commit: before-work`, unless its topic sets `delivery: at-most-once`. Consumers of
    the same broker share one finding.

    - librdkafka clients do this by default. They store the offset when they hand a message to the application, and
      commit it on a timer.
    - Sidekiq and Celery also do this by default. That is reported as info unless a critical tier, a guarantee or the
      domain shows that every job matters. If the early commit is set explicitly, an SLO on a flow that enqueues the job
      also shows that it matters.
    - It is reported as info if losing the message is already acceptable (`tier: best-effort`, or a `max_age` of at most
      1h).

    Why it matters: after a crash, the next consumer skips the unfinished message. Nothing fails and the lag is zero, so
    the loss goes unnoticed until someone looks for the result.

    At 3 AM: a few orders have no payout, and each dates from a minute when a consumer was killed. If processing is
    idempotent, replay the topic from before that time.

    How to fix: commit after processing. In librdkafka, set `enable.auto.offset.store` to false and store the offset
    when the handler finishes. Messages can then be delivered twice (see PRM072).

    When it is wrong: if losing a message is harmless, set `delivery: at-most-once` on the topic.

    Sources: librdkafka 2.0.2, CONFIGURATION.md (`enable.auto.commit`, `enable.auto.offset.store`).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          payouts: {consumes: [{from: events/orders, commit: before-work}]}
        brokers:
          events: {topics: {orders: {}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          payouts: {consumes: [{from: events/orders, commit: after-work}]}
        brokers:
          events: {topics: {orders: {}}}
    """
    delivery = consume.topic.spec.delivery if consume.topic is not None else None
    if early := _early_commit_by_default(consume):
        yield _lost_job_finding(consume, early, analyses)
    elif consume.spec.commit == "before-work" and delivery != "at-most-once":
        name = consume.consumer.label
        may_be_lost = is_disposable(consume.topic, consume.consumer) and cause_that_needs(consume, analyses) is None
        yield Finding(
            at=consume,
            field="commit",
            severity=INFO if delivery is None and may_be_lost else None,
            summary=f"'{name}' loses messages if it crashes",
            message=(
                f"'{name}' may commit a message from '{consume.name}' before processing it, "
                "so a crash loses that message"
            ),
            remedy=_commit_later_remedy(consume, analyses),
            also_assumes=() if may_be_lost else assume_messages_matter(consume.topic),
            traits=traits_for(assume_messages_matter(consume.topic)),
            mistake=delivery is not None,
        )


def _lost_job_finding(consume: Consume, early: LibraryDefault, analyses: Analyses) -> Finding:
    """Return the finding for a job library that removes a job before running it, by the default `early`."""
    name = consume.consumer.label
    library = early.technology.name
    key = early.default.key
    jobs_matter = must_be_kept(consume.consumer, consume.topic) and not is_disposable(consume.topic, consume.consumer)
    # An important flow that needs the jobs counts only if the early commit is declared, not just assumed.
    is_declared = consume.spec.commit is not None or early.setting is not None
    is_harmful = jobs_matter or (is_declared and cause_that_needs(consume, analyses) is not None)
    is_default = not early.setting and not consume.spec.commit
    return Finding(
        at=consume,
        field="commit",
        severity=WARNING if is_harmful else INFO,
        summary=f"'{name}' loses jobs if it crashes",
        message=(
            f"{library} removes a job from '{consume.name}' before the job finishes, "
            f"so the job is lost if '{name}' is killed"
        ),
        remedy=f"Enable `{key}` in {library}. " + _commit_later_remedy(consume, analyses),
        also_assumes=assume_messages_matter(consume.topic) if is_harmful else (),
        traits=traits_for(assume_messages_matter(consume.topic)) + default_trait_if(is_default),
        assumes=f"`{key}` is off, the {library} default" if is_default else "",
    )


def _commit_later_remedy(consume: Consume, analyses: Analyses) -> Remedy:
    remedy = "Commit only after processing (" + quoted_edit("commit: after-work") + ")."
    if consume.spec.dedupe in (None, NONE):
        dedupe = quoted_edit("dedupe: {by: event_id}")
        remedy += (
            " A crash then causes redelivery, so skip message IDs you have already seen ("
            + dedupe
            + f"). {ID_FROM_SENDER}."
        )
    return remedy + advise_lease_for_late_commit(consume, analyses)
