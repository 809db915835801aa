"""Hyrum's law: users depend on everything that an interface does, whatever its contract says."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.ownership import (
    acts_for_a_team,
    is_for_all_teams,
    only_reads,
    teams_of_transactions,
    users_of,
)
from archlint.analysis.technology import behind_pooler, does
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Cache,
    Call,
    Clear,
    Client,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Service,
    Topic,
    Trait,
    Unknown,
    check,
    either,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_targets


def has_interface(service: Service) -> bool:
    """Return whether the service declares an `api` that others use."""
    api = stated(service.spec, "api")
    return api is not None and api != NONE


def _consumer_count(service: Service, analyses: Analyses) -> int | None:
    """Return how many other teams, systems or outside clients use the service's API, or None if unknown.

    `api.consumers` is used if it is set. Otherwise the callers in the checked systems are counted.
    """
    stated_count = stated(service.spec, "api.consumers")
    if stated_count is not None:
        return int(stated_count)
    callers = users_of(service)
    owning_team = analyses.ownership.team(service)
    teams = {(caller.system.name, analyses.ownership.team(caller)) for caller in callers}
    teams |= {(service.system.name, team) for team in teams_of_transactions(service)}
    other_teams = {
        (system, team) for system, team in teams if system != service.system.name or team not in (None, owning_team)
    }
    # Apps and partners update when they like, so a release of the service never includes them.
    outside_clients = {caller for caller in callers if isinstance(caller, Client) and caller.spec.owner is None}
    return len(other_teams) + len(outside_clients) or None


@check(
    "LAW110",
    "api-without-version-or-deprecation",
    severity=WARNING,
    states=("api",),
    applies=has_interface,
    harm=2,
    when=2,
    causes=("system.versions",),
    traits=(Trait.PRACTICE,),
)
def api_without_version_or_deprecation(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """An unversioned API can change without notice and break its consumers.

    What it finds: a service that declares an `api` with consumers but doesn't protect them from breaking changes.
    Consumers are `api.consumers`, clients, and callers from other teams or systems.

    A `version` is enough to pass, and so is a `deprecation_window` together with `contract_tests`. A versioned API with
    `deprecation_window: none` is reported as info, because old versions can disappear at any time. If neither field is
    set, archlint asks for them.

    Why it matters: with enough users, someone depends on every detail of your API, whatever the contract says (Hyrum's
    law). Without versioning and deprecation notices, you find out when their service breaks.

    At 3 AM: a release that passed all tests broke another team's service. Roll it back, then release the change as a
    new API version.

    How to fix: version the API, keep the old version for a fixed deprecation window, and monitor its traffic until
    there is none. For an unversioned API such as GraphQL, give notice before removing a field and run your consumers'
    contract tests.

    When it is wrong: all consumers are released together with the service.

    Sources: H. Wright, "Hyrum's law", https://www.hyrumslaw.com; T. Winters, T. Manshreck and H. Wright, "Software
    Engineering at Google", 2020, chapters 1 and 15.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          prices: {api: {version: none, consumers: 4}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          prices: {api: {version: v2, consumers: 4, deprecation_window: 180d}}
    """
    consumers = _consumer_count(service, analyses)
    if consumers == 0:
        raise NotApplicable
    api = {name: stated(service.spec, f"api.{name}") for name in ("version", "deprecation_window", "contract_tests")}
    if api["deprecation_window"] == 0:
        api["deprecation_window"] = NONE
    has_version = api["version"] not in (None, NONE)
    has_notice = api["deprecation_window"] not in (None, NONE)
    if has_version and api["deprecation_window"] != NONE:
        return  # a version is enough, unless old ones are explicitly dropped without notice
    if has_notice and api["contract_tests"]:
        return
    if consumers is None:
        raise Unknown("api.consumers")
    missing = [
        name for name, is_present in (("version", has_version), ("deprecation_window", has_notice)) if not is_present
    ]
    yield _unversioned_api_finding(service, consumers, missing, unstated=all(api[name] is None for name in missing))


def _unversioned_api_finding(service: Service, consumers: int, missing: list[str], *, unstated: bool) -> Finding:
    """Return the finding that an API has no version or no deprecation window, as `missing` lists."""
    words = {"version": "version", "deprecation_window": "deprecation window"}
    field = f"api.{missing[0]}"
    return Finding(
        at=service,
        field=field,
        severity=WARNING if "version" in missing else INFO,
        message=(
            f"The '{service.label}' API has {show(consumers, 'consumers')} but {'declares ' if unstated else ''}no "
            f"{' or '.join(words[name] for name in missing)}"
        ),
        summary=f"'{service.label}' can break {show(consumers, 'API consumers')}",
        evidence=(Evidence("consumers", consumers),),
        remedy=(
            "Version the API, and support each old version for a fixed period ("
            + quoted_edit("api: {version: v1, deprecation_window: 90d}")
            + ")."
        ),
        unstated=field if unstated else "",
        question=unstated,
        cause=field,
    )


def _may_be_undocumented(call: Call) -> bool:
    """Return whether the call sets `documented`, or may read another team's data directly."""
    reads = isinstance(behind_pooler(call.target), Datastore | Cache) and call.may_read and acts_for_a_team(call.caller)
    return reads or call.spec.documented is not None


def _team_of_data(store: Component, analyses: Analyses) -> str | None:
    """Return the store's owner, or else the only team that writes to it, or None."""
    writers = analyses.ownership.writers(store)
    return analyses.ownership.team(store) or (next(iter(writers)) if len(writers) == 1 else None)


@check(
    "LAW111",
    "undocumented-interface",
    severity=WARNING,
    applies=_may_be_undocumented,
    mentions=("documented", "datastores", "caches", "pools-connections"),
    harm=1,
    when=1,
    causes=("target.interface",),
    traits=(Trait.PRACTICE,),
)
def undocumented_interface(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A component relies on an undocumented interface that can change at any time.

    What it finds: calls that set `documented: false`, and reads from another team's datastore, its replica, or a cache
    that only other teams write to. The tables or keys then become an interface that nobody designed. A datastore
    without an `owner` belongs to the team that writes to it, and a projection's owner counts as writing to its
    datastore. Not reported:

    - calls that set `documented: true`
    - datastores that only the reader's team writes to, because the tables are that team's even if another team runs the
      server
    - datastores that serve all teams, for coordination, secrets, metrics or logs

    Why it matters: the owner doesn't know that you rely on the interface and can change it at any time. You find out
    only when your service breaks.

    At 3 AM: your reads fail after another team migrated its data, and that team sees no errors. Roll back their
    migration, because you can't adapt your code tonight.

    How to fix: ask the owner for a documented interface: an API, a topic, or a replica with a stable schema. Then set
    `documented: true`.

    When it is wrong: the datastore is meant to be read by other teams. Set `documented: true`.

    Sources: H. Wright, "Hyrum's law", https://www.hyrumslaw.com; S. Newman, "Building Microservices", 2nd edition,
    2021, chapter 4 (shared databases).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          reports: {owner: team-data, calls: [{to: ledger, access: read}]}
        datastores:
          ledger: {owner: team-pay}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          reports: {owner: team-data, calls: [{to: ledger, access: read, documented: true}]}
        datastores:
          ledger: {owner: team-pay}
    """
    if call.spec.documented is False:
        called = name_targets(call)
        yield Finding(
            at=call,
            field="documented",
            message=f"'{call.caller.label}' uses an undocumented interface of {called}",
            summary=f"'{call.caller.label}' depends on {called} internals",
            evidence=(Evidence("documented", "false"),),
            clears=(Clear("documented", "true", "true", WARNING),),
            remedy=(
                f"Ask the owner of {called} for a documented interface, and switch to it ("
                + quoted_edit("documented: true")
                + ")."
            ),
        )
        return

    # Reading another team's datastore directly counts as undocumented too.
    store = behind_pooler(call.target)
    if not isinstance(store, Datastore | Cache) or not acts_for_a_team(call.caller) or call.writes:
        return
    if is_for_all_teams(store):
        return  # all teams are meant to use its documented API
    if call.spec.documented or does(call.caller, "pools-connections"):
        return
    reader_team = analyses.ownership.team(call.caller)
    store_team = _team_of_data(store, analyses)
    writers = analyses.ownership.writers(store)
    if reader_team is not None and (reader_team == store_team or writers == {reader_team}):
        return
    if isinstance(store, Cache) and (store.backed_by is not None or reader_team in writers or not writers):
        return  # its readers fill it
    if not analyses.ownership.names_teams(call.system):
        raise NotApplicable  # LAW050 asks for the owners
    missing = []
    if not only_reads(call):
        missing.append("access")
    if reader_team is None or store_team is None:
        missing.append("owner")
    if missing:
        raise Unknown(*missing)
    yield Finding(
        at=call,
        field="documented",
        message=f"'{call.caller.label}' (team '{reader_team}') reads directly from '{store.label}', "
        f"which belongs to team '{store_team}'",
        summary=f"'{call.caller.label}' depends on '{store.label}' internals",
        evidence=(Evidence("reader", str(reader_team)), Evidence("owner of the store", str(store_team))),
        clears=(Clear("documented", "true", "true", WARNING),),
        remedy=either(
            f"Read through an API or topic provided by '{store_team}'",
            "Agree on documented tables and set " + quoted_edit("documented: true"),
        ),
    )


@check(
    "LAW112",
    "consumers-without-contract-tests",
    severity=WARNING,
    states=("api",),
    applies=has_interface,
    harm=2,
    when=2,
    causes=("system.contract-tests",),
    traits=(Trait.PRACTICE,),
)
def consumers_without_contract_tests(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Without contract tests, a release can break an API's consumers.

    What it finds: a service that declares an `api` with consumers and sets `contract_tests` to false. Consumers are
    `api.consumers`, clients, and callers from other teams or systems. If `contract_tests` is not set, archlint asks for
    it.

    Why it matters: your tests cover the behaviour that you guarantee. Consumers depend on more than that, and only
    their own tests cover the rest.

    At 3 AM: all your tests pass, but a consumer fails because a field was renamed. Roll back, then add a contract test
    for that consumer to your pipeline.

    How to fix: ask each consumer to write contract tests for the behaviour it depends on, and run them before every
    release.

    When it is wrong: clients are generated from a schema, and incompatible schema changes are rejected.

    Sources: H. Wright, "Hyrum's law", https://www.hyrumslaw.com; I. Robinson, "Consumer-driven contracts: a service
    evolution pattern", 2006, https://martinfowler.com/articles/consumerDrivenContracts.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          prices: {api: {version: v2, consumers: 4, deprecation_window: 180d, contract_tests: false}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          prices: {api: {version: v2, consumers: 4, deprecation_window: 180d, contract_tests: true}}
    """
    consumers = _consumer_count(service, analyses)
    tested = stated(service.spec, "api.contract_tests")
    if consumers == 0:
        raise NotApplicable
    if tested:
        return
    if consumers is None:
        raise Unknown("api.consumers")
    verb = "declares " if tested is None else ""
    yield Finding(
        at=service,
        field="api.contract_tests",
        message=(f"The '{service.label}' API has {show(consumers, 'consumers')} but {verb}no contract tests"),
        summary=f"'{service.label}' {'declares' if tested is None else 'has'} no contract tests",
        evidence=(Evidence("consumers", consumers),),
        clears=() if tested is None else (Clear("api.contract_tests", "true", "true", WARNING),),
        remedy=(
            "Run every consumer's contract tests before each release. Then set "
            + quoted_edit("api.contract_tests: true")
            + "."
        ),
        unstated="api.contract_tests" if tested is None else "",
        question=tested is None,
        cause="api.contract_tests",
    )


@check(
    "LAW113",
    "topic-schema-without-compatibility",
    severity=WARNING,
    harm=2,
    when=2,
    causes=("broker.schemas",),
    traits=(Trait.PRACTICE,),
)
def topic_schema_without_compatibility(topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    """An incompatible schema change can break a topic's consumers.

    What it finds: a topic that has consumers or projections but doesn't enforce schema compatibility. Either `schema`
    or `schema.compatibility` is `none`, or the topic sets `registry: false` without versions or a compatibility mode.
    Kafka's `schema.compatibility.level` setting counts too. If none of these is set, archlint asks about the schema.
    Dead-letter topics aren't reported, because they keep messages unchanged.

    Why it matters: producers and consumers are never released at the same moment, and the topic still holds messages in
    the old format. One incompatible field creates a poison message that blocks every consumer.

    At 3 AM: consumers keep failing on the same message, and lag grows. Roll back the producer. Move the unreadable
    messages to another topic, and replay them later.

    How to fix: reject incompatible schemas with a schema registry or a CI check. Set `schema.compatibility` to the mode
    you enforce, such as `backward` if consumers are updated first.

    When it is wrong: the producer and consumer are the same program, which is stopped for each release.

    Sources: H. Wright, "Hyrum's law", https://www.hyrumslaw.com; M. Kleppmann, "Designing Data-Intensive Applications",
    2017, chapter 4 (schema evolution).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          billing: {consumes: [{from: bus/orders}]}
        brokers:
          bus: {topics: {orders: {schema: {registry: true, compatibility: none}}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          billing: {consumes: [{from: bus/orders}]}
        brokers:
          bus: {topics: {orders: {schema: {registry: true, compatibility: backward}}}}
    """
    readers = len(topic.consumers) or sum(edge.kind == "projection" for edge in topic.incoming)
    if not readers or topic in analyses.dead_letters.topics:
        raise NotApplicable
    schema = stated(topic.spec, "schema")
    compatibility = stated(topic.spec, "schema.compatibility")
    if compatibility is not None and compatibility != NONE:
        return
    field = "schema" if schema is None or schema == NONE else "schema.compatibility"
    is_unchecked = stated(topic.spec, "schema.registry") is False and not stated(topic.spec, "schema.versioned")
    is_unstated = compatibility is None and not is_unchecked
    yield Finding(
        at=topic,
        field=field,
        message=(
            f"A schema change on '{topic.label}' can break {show(readers, 'consumers')}, because "
            f"{'no compatibility mode is set' if is_unstated else 'nothing enforces compatibility'}"
        ),
        summary=f"a new '{topic.label}' schema can break {show(readers, 'consumers')}",
        evidence=(Evidence("consumers", readers),),
        clears=(Clear("schema.compatibility", "backward", "backward", WARNING),)
        if field == "schema.compatibility" and compatibility is not None
        else (),
        remedy=(
            "Use a schema registry to reject incompatible schemas before they are published ("
            + quoted_edit("schema: {compatibility: backward}")
            + ")."
        ),
        unstated=field if is_unstated else "",
        question=is_unstated,
        cause=field,
    )
