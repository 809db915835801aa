"""Tells which technology a component runs, and which protocols it speaks."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cache

from archlint.analysis.memo import once
from archlint.analysis.modes import mode_in, word_in
from archlint.system.elements import Broker, Cache, Call, Caller, Component, Datastore, External, Job, Service, stated
lazy from archlint.knowledge.behaviours import BehaviourName
lazy from archlint.knowledge.catalogue import Catalogue, catalogue_with
lazy from archlint.knowledge.running import Running
lazy from archlint.knowledge.technology import DeadLetters, Limit, Technology
lazy from archlint.knowledge.words import word_set


def technology_of(component: Component) -> str | None:
    """Return the technology as the manifest declares it, with its version, or None. A topic has its broker's."""
    return getattr(component.host.spec, "technology", None)


def states_technology(component: Component) -> bool:
    return technology_of(component) is not None


def protocols_of(component: Component) -> tuple[str, ...]:
    """Return the protocols of the calls that a component makes, each once."""
    if not isinstance(component, Caller):
        return ()
    return tuple(dict.fromkeys(call.spec.protocol for call in component.calls if call.spec.protocol))


_LONG_LIVED_PROTOCOLS = frozenset(
    (
        "amqp",
        "amqps",
        "eventsource",
        "eventstream",
        "mqtt",
        "mqtts",
        "nats",
        "rtmp",
        "rtsp",
        "sse",
        "stomp",
        "webrtc",
        "websocket",
        "websockets",
        "ws",
        "wss",
        "xmpp",
    )
)


MODEL_TIMEOUT = 60.0
"""The suggested timeout for a language model, in seconds: the shortest default among their SDKs (botocore's)."""


def stays_open(call: Call) -> bool:
    """Return whether the call's protocol keeps its connection open after an answer, as a WebSocket or stream does."""
    protocol = (call.spec.protocol or "").lower()
    if not protocol:
        return False
    words = re.split(r"[^a-z0-9]+", protocol)
    return "server-sent" in protocol or any(
        word in _LONG_LIVED_PROTOCOLS or word.startswith("stream") for word in words
    )


LIMIT_KEYS = ("technology", "protocol")
"""For `mentions`: without one of these keys, no component may have limits."""


def may_have_limits(component: Component) -> bool:
    """Return whether the component names a technology, a platform or a protocol that may have known limits."""
    if technology_of(component) is not None or technology_of(served_at(component)) is not None:
        return True
    if platforms_of(component):
        return True
    return isinstance(component, Caller) and _names_a_protocol(component)


@once
def _names_a_protocol(caller: Caller) -> bool:
    return any(call.spec.protocol for call in caller.calls)


def platforms_of(component: Component) -> list[Component]:
    """Return the components that a service or job `runs_on` and that name a technology."""
    if not isinstance(component, Service | Job) or not component.spec.runs_on:
        return []
    platforms = []
    for edge in component.outgoing:
        if edge.kind == "runs_on":
            platforms += [host for host in edge.targets if host is not component and technology_of(host) is not None]
    return platforms


def managed_runner(component: Component) -> Component | None:
    """Return the component, or else the first of its platforms, whose technology a provider runs; or None."""
    for part in (component, *platforms_of(component)):
        technology = known_technology(part)
        if technology is not None and technology.machines_in(mode_of(part)) in ("rented", "none"):
            return part
    return None


@once
def running(component: Component) -> Running | None:
    """Return the technology and mode that the component runs, under any name; None if it declares none.

    All code that depends on a technology asks here, so that aliases and managed variants are checked like the
    technology itself.
    """
    name = getattr(component.host.spec, "technology", None)
    if name is None:
        return None
    catalogue = component.system.technologies or _built_in_catalogue()
    running_as = catalogue.running(name, _stated_mode(component))
    settings = getattr(component.spec, "settings", None)
    managed_by = stated(component.host.spec, "settings.managed_by")
    if len(running_as.lineage) != 1:
        return running_as  # already a managed variant of an engine
    if managed_by is not None and catalogue.recognises(str(managed_by)):
        return _as_managed(running_as, catalogue.running(str(managed_by)))
    if settings and getattr(component.spec, "mode", None):
        # A mode such as `multi-az` names no engine, but the settings may.
        by_settings = catalogue.running(name, mode_in(settings))
        if len(by_settings.lineage) > 1:
            return by_settings
    return running_as


def _as_managed(engine: Running, service: Running) -> Running:
    """Return the engine as run by a managed service, whose catalogue facts override the engine's."""
    if service.slug == engine.slug:
        return engine
    return engine._replace(slug=service.slug, lineage=(service.slug, engine.slug))


@once
def known_technology(component: Component) -> Technology | None:
    """Return the catalogue's facts about the technology as the component runs it, or None."""
    running_as = running(component)
    return None if running_as is None else catalogue_of(component).as_run(running_as)


def catalogue_of(component: Component) -> Catalogue:
    return component.system.technologies or _built_in_catalogue()


def mode_of(component: Component) -> str | None:
    """Return the mode, whether the field `mode`, a setting or the name of the technology (`sqs-fifo`) declares it.

    Checks ask here and never read the field, so that all spellings of a mode get the same findings.
    """
    technology = running(component)
    return _stated_mode(component) if technology is None else technology.mode


def _stated_mode(component: Component) -> str | None:
    """Return the field `mode`, else what the settings say: those of a topic before those of its broker."""
    mode = getattr(component.host.spec, "mode", None)
    if mode is not None:
        return str(mode)
    owners = (component,) if component.host is component else (component, component.host)
    for owner in owners:
        settings = getattr(owner.spec, "settings", None)
        configured_mode = mode_in(settings) if settings else None
        if configured_mode is not None:
            return configured_mode
    return "fifo" if component.name.endswith(".fifo") else None  # as SQS and SNS require


def runs(component: Component, *slugs: str) -> bool:
    """Return whether the component runs one of these technologies, itself or as a managed variant.

    For example, Amazon RDS in mode `postgresql` runs both RDS and PostgreSQL.
    """
    running_as = running(component)
    return running_as is not None and not set(slugs).isdisjoint(running_as.lineage)


def key_in_version_of(component: Component, key: str) -> str:
    """Return the name under which the component's version of its technology knows a configuration key."""
    running_as = running(component)
    technology = known_technology(component)
    return key if running_as is None or technology is None else technology.key_in_version(key, running_as.version)


def has_terraform_lock_key(component: Datastore) -> bool:
    """Return whether the component is a DynamoDB table with the key that Terraform requires for its state locks."""
    if "LockID" not in (stated(component.spec, "partition_key"), stated(component.spec, "partition_key.name")):
        return False
    # A table that the manifest links to an application holds that application's locks.
    return runs(component, "dynamodb") and all(edge.item.is_imported for edge in component.incoming)


def is_home_made(component: Component) -> bool:
    """Return whether the component names no technology, or one that the catalogue does not know."""
    name = technology_of(component)
    return name is None or not (component.system.technologies or _built_in_catalogue()).recognises(name)


def runs_itself(component: Component) -> bool:
    """Return whether the component runs a technology directly, not as a managed variant with other defaults."""
    running_as = running(component)
    # A managed variant's lineage also lists its engine, such as Amazon RDS and then PostgreSQL.
    return running_as is not None and len(running_as.lineage) == 1


@once
def does(component: Component, behaviour: BehaviourName) -> bool | None:
    """Return whether the component's technology has this behaviour; False without a technology.

    Returns None if a version, mode or tier that isn't set decides.
    """
    if behaviour in _INHERITED_FROM_PLATFORM and any(_does_itself(host, behaviour) for host in platforms_of(component)):
        return True
    return _does_itself(component, behaviour)


_INHERITED_FROM_PLATFORM = frozenset({"cuts-off-runs", "runs-requests-apart"})
"""Behaviours that a service gets from what it runs on."""


def _does_itself(component: Component, behaviour: BehaviourName) -> bool | None:
    """Return whether the component's own technology has the behaviour, ignoring its platform. None is unknown."""
    running_as = running(component)
    if running_as is None:
        return False
    return (component.system.technologies or _built_in_catalogue()).does(running_as, behaviour, tier_of(component))


def behind_pooler(target: Component | None) -> Component | None:
    """Return the only store behind a pooler that is declared as a service; any other target unchanged."""
    if not isinstance(target, Service) or not does(target, "pools-connections"):
        return target
    stores = {call.target for call in target.calls}
    return stores.pop() if len(stores) == 1 else target


def server_of(store: Component) -> Component | None:
    """Return the server that hosts a logical datastore, such as one of several databases on it, or None.

    A datastore isn't logical if it has its own nodes, or runs on a different technology.
    """
    if not getattr(store.spec, "runs_on", None) or not isinstance(store, Datastore | Cache):
        return None
    if store.spec.nodes or store.spec.replication:
        return None
    hosts = (host for edge in store.outgoing if edge.kind == "runs_on" for host in edge.targets if host is not store)
    server = next((host for host in hosts if isinstance(host, Datastore | Cache)), None)
    store_runs = running(store)
    server_runs = None if server is None else running(server)
    if store_runs is None or server_runs is None:
        return server
    is_other_technology = set(store_runs.lineage).isdisjoint(server_runs.lineage)
    return None if is_other_technology else server


def served_at(store: Component) -> Component:
    """Return the component whose nodes serve this one: the server of a logical store, or else itself."""
    return server_of(store) or store


def logical_stores(server: Component) -> list[Component]:
    """Return the stores and caches that run on the server, and share its connections, disk and capacity."""
    return [edge.source for edge in server.incoming if edge.kind == "runs_on" and server_of(edge.source) is server]


def receivers(component: Component) -> tuple[Component, ...]:
    """Return the components whose loads add up to this one's: a broker's topics, or else the component itself."""
    return tuple(component.topics.values()) if isinstance(component, Broker) else (component,)


def with_capacity(store: Component, field: str = "capacity") -> Component:
    """Return the store if it declares the capacity field, and otherwise the server that it runs on, if any."""
    return served_at(store) if stated(store.spec, field) is None else store


def reached_by(call: Call) -> list[Component]:
    """Return the targets of a call, with a pooler replaced by its store."""
    return [behind_pooler(target) or target for target in call.targets]


@once
def tier_of(component: Component) -> str | None:
    """Return the plan, size or edition that the component declares, in the catalogue's spelling; or None."""
    spec = component.host.spec
    if not (getattr(spec, "settings", None) or getattr(spec, "mode", None)):
        return None
    technology = known_technology(component)
    return _stated_tier(component) if technology is None else tier_in(component, technology)


def _stated_tier(component: Component) -> str | None:
    tier = stated(component.host.spec, "settings.tier")
    return None if tier is None else str(tier)


def tier_in(component: Component, technology: Technology) -> str | None:
    """Return the component's plan, size or tier in the catalogue's spelling, or None.

    The vendor's own plan setting wins, even if the catalogue doesn't know its value. Otherwise `mode` or a setting such
    as `sku_name` may name the plan. A platform that runs both services and jobs has tiers with those names, so the
    component's manifest section is the last candidate.
    """
    host = component.host
    plans = technology.plans
    # If the catalogue lists no plans, use the tiers that its limits mention.
    if not plans.names:
        tiers = dict.fromkeys(tier for limit in technology.limits if (tier := limit.condition.tier))
        plans = plans._replace(names=tuple(tiers))
    settings: Mapping[str, object] = getattr(host.spec, "settings", None) or {}
    setting_keys = (plans.key, *plans.also) if settings else ()
    stated_plans = [plan for key in setting_keys if (plan := word_in(settings, key))]
    if stated_plans:
        recognised_plans = filter(None, map(plans.named, stated_plans))
        return next(recognised_plans, stated_plans[0])
    values = [value for key, value in settings.items() if any(word in key.lower() for word in TIER_WORDS)]
    # Only strings count: a number under a key such as `pool_size` isn't a machine size.
    section = component.path[0]
    candidates = [word for word in (getattr(host.spec, "mode", None), *values, section) if isinstance(word, str)]
    return next(filter(None, map(plans.named, candidates)), None)


def limits_in_plan(component: Component, measure: str) -> list[Limit]:
    """Return the technology's limits on a measure that apply to the component's plan, or all if that is unknown."""
    technology = known_technology(component)
    if technology is None:
        return []
    tier = known_tier_in(component, technology)
    limits = (limit for limit in technology.limits if limit.measure == measure)
    return [limit for limit in limits if tier is None or limit.condition.tier in (None, tier)]


def known_tier_in(component: Component, technology: Technology) -> str | None:
    """Return the component's plan, or None if the catalogue doesn't know it."""
    tier = tier_in(component, technology)
    return tier if tier is not None and technology.knows_tier(tier) else None


TIER_WORDS = ("class", "edition", "plan", "size", "sku", "tier", "type")
"""Words in the names of settings that select a tier."""


def runs_on_one_of(component: Component, names: frozenset[str]) -> bool:
    """Return whether the component's technology, without its version, has one of these slugs or other names."""
    name = technology_of(component)
    return name is not None and (name.partition("@")[0].lower() in names or runs(component, *names))


POSTGRESQL = frozenset({"postgresql"})


def is_postgresql(component: Component) -> bool:
    """Return whether the component runs PostgreSQL, managed or not."""
    return runs(component, *POSTGRESQL)


def release_of(component: Component) -> tuple[int, ...] | None:
    """Return the numbers of the declared version, such as (16,) for `postgresql@16`; None if there is none."""
    version = (technology_of(component) or "").partition("@")[2]
    numbers = version.lstrip("vV").split(".")
    if version and all(number.isdigit() for number in numbers):
        return tuple(map(int, numbers))
    return None


@cache
def _built_in_catalogue() -> Catalogue:
    return catalogue_with()


def slug_of(component: Component) -> str:
    """Return the slug of the component's technology, under any of its aliases, or "" if it has none."""
    running_as = running(component)
    return "" if running_as is None else running_as.slug


def behaves(component: Component, behaviour: BehaviourName) -> bool:
    """Return whether the component's technology, or the platform that it runs on, definitely has this behaviour."""
    may_be_known = technology_of(component) is not None or behaviour in _INHERITED_FROM_PLATFORM
    return may_be_known and does(component.host, behaviour) is True


def behaves_or_is_listed(component: Component, behaviour: BehaviourName) -> bool:
    """Return whether the component has the behaviour, according to the catalogue or, failing that, words.tsv."""
    if technology_of(component) is None:
        return False
    return behaves(component, behaviour) or runs_on_one_of(component, word_set(f"uncatalogued/{behaviour}"))


def keeps_objects(component: Component) -> bool:
    """Return whether the component is an object store, where an upload overwrites the object of the same name."""
    return stated(component.spec, "model") == "object" or behaves(component, "is-an-object-store")


def goes_to_buckets(call: Call) -> bool:
    return bool(call.targets) and all(map(keeps_objects, call.targets))


def is_relational(component: Component) -> bool:
    """Return whether the component is an SQL database with row locks, by its `model` or its technology."""
    return stated(component.spec, "model") == "relational" or behaves(served_at(component), "locks-rows")


def is_search_index(component: Component) -> bool:
    return stated(component.spec, "model") == "search" or behaves(component, "is-a-search-index")


def asks_a_model(call: Call) -> bool:
    """Return whether the call goes to a language model: it sets `tokens`, or its provider has a token limit."""
    providers = filter(None, (known_technology(target) for target in call.targets if isinstance(target, External)))
    counts_tokens = any(limit.unit == "tokens" for provider in providers for limit in provider.limits)
    return counts_tokens or call.spec.tokens is not None


def is_log(topic: Component) -> bool:
    """Return whether consumers read the topic by partition, from a saved position."""
    return bool(does(topic, "keeps-partitions") or does(topic, "is-read-by-partition"))


def is_table_queue(topic: Component) -> bool:
    """Return whether the topic's broker is a table in a database, which it names as its technology or `runs_on`."""
    if _names_a_database(topic):
        return True
    hosts = (host for edge in topic.host.outgoing if edge.kind == "runs_on" for host in edge.targets)
    databases = filter(_is_database, hosts)
    # A broker with a known technology of its own is more than a table in the database that it runs on.
    return any(is_home_made(topic) or runs(database, slug_of(topic)) for database in databases)


def _names_a_database(topic: Component) -> bool:
    """Return whether the broker's technology has tables or collections, and no messaging of its own."""
    technology = known_technology(topic)
    if technology is None or technology.kinds != ("datastore",):
        return False
    return not any(behaves(topic, behaviour) for behaviour in _WITHOUT_TABLES)


_WITHOUT_TABLES: tuple[BehaviourName, ...] = ("is-an-object-store", "is-a-file-system", "coordinates", "stores-events")


def _is_database(component: Component) -> bool:
    technology = known_technology(component)
    return isinstance(component, Datastore) and (technology is None or "cache" not in technology.kinds)


def dead_letters_at(topic: Component) -> DeadLetters | None:
    """Return where the topic's broker puts a message that it gives up, or None if that is not known."""
    technology = known_technology(topic)
    return None if technology is None else technology.dead_letters


def is_proxy(component: Component) -> bool:
    """Return whether the component's technology forwards requests, as a proxy or load balancer does."""
    technology = known_technology(component)
    return technology is not None and "network" in technology.kinds


def is_notice(call: Call, target: Component) -> bool:
    """Return whether the call sends a mail, an SMS or a push message through this target."""
    technology = known_technology(target)
    # In the catalogue, duplicates are harmless at notification providers and at stores of derived data.
    has_harmless_duplicates = technology is not None and technology.duplicates == "harmless"
    is_notification_provider = has_harmless_duplicates and not behaves(target, "holds-derived-data")
    return is_notification_provider or call.spec.protocol in ("smtp", "smtps")
