"""The manifest of `archlint init --live`. It copies no values, and asks the most useful questions."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence

from archlint.analysis.limits.connections import connection_limit
from archlint.analysis.limits.filling import read_settings
from archlint.analysis.load.consumers import keeps_order
from archlint.analysis.load.instances import fewest, greatest
from archlint.analysis.technology import does, is_log, runs, runs_itself, technology_of
from archlint.analysis.values import Unknown
from archlint.common.phrases import listed_names
from archlint.editing.main_entry import ranked_entries, reached_from, server_behind
from archlint.editing.platform_parts import platform_parts
from archlint.engine.live.doubts import outside_production
from archlint.engine.questions.scope import QuestionScope
from archlint.importers.drafting.technologies import is_for_operators
from archlint.importers.importing import Imported
from archlint.importers.selection.record import DeclaredLink
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.words import word_list
from archlint.manifest.origins import origins_of
from archlint.manifest.text.writing import flow, scalar
from archlint.system.elements import NONE, Broker, Cache, Component, Datastore, External, Service, System, Topic, stated
from archlint.system.workspace import link

_MAX_NAMES = 3
"""The most names in a list, and stores to ask about, so that the manifest fits on one screen."""
_POOL_VARIABLE = re.compile(
    r"(^|_)(DB|DATABASE|DATASOURCE|PG|POSTGRES|MYSQL|SQLALCHEMY)_(\w{0,30}_)?"
    r"(POOL(_?SIZE|_MAX)?|MAX_OPEN_CONNS)$|^POOL_SIZE$"
)
_COMMENT_COLUMN = 44
_HEADING = """\
# This is a live manifest: archlint reads your deployment files on every run, so add only what they don't cover.
# Uncomment the fields you know and replace the example values. Then run: archlint headroom
archlint: 1
"""

Redraft = Callable[[DeclaredLink], Imported]
"""Reads the files again, as if the manifest declared this call."""


def live_starter(
    imported: Imported, sources: str | Mapping[str, object], objective: str | None, redraft: Redraft
) -> str:
    """Return the text of a first live manifest, with its questions as comments. `sources` is the value of `from`.

    The text is valid as it is, and with any of its fields filled in.
    """
    catalogue = Catalogue()
    workspace = link([imported.loaded], catalogue)
    read_settings(workspace, catalogue)
    name = imported.finished.data["system"]["name"]
    lines = [f"from: {flow(sources)}", f"system: {flow({'name': name} | ({'slo': objective} if objective else {}))}"]
    if objective is None:
        lines[-1] = _with_comment(lines[-1], "no SLO yet: add `slo: 99.9%` here or to a flow")
        lines.append(
            "# Without one, `archlint gate` assumes 99.9%, and an audit reports single points of failure as info."
        )
    system = workspace.systems.get(name)
    if system is not None:
        lines += _question_lines(system, imported, redraft)
    return _HEADING + "".join(f"{line}\n" for line in lines)


def _question_lines(system: System, imported: Imported, redraft: Redraft) -> Iterator[str]:
    """Yield the starter's lines after its heading: the sections, with the questions as comments."""
    platform = platform_parts(system, imported)
    scope = QuestionScope(system, outside_production(imported))
    entries = list(filter(scope.includes, ranked_entries(system, imported.exposures, platform)))
    server = server_behind(entries[0], platform) if entries else None
    stores = list(filter(scope.includes, _stores(system, server)))
    if entries:
        yield from _main_flow_lines(entries)
    if server is not None:
        yield from _server_lines(server, entries[0])
        yield from _call_questions(
            server, stores, _files_set_pool(server, stores, redraft), _pool_variable(server, imported)
        )
        yield from _consumer_questions(server, entries[0])
    else:
        yield from _application_questions(system, next(iter(entries), None), stores)
    yield from _datastore_questions(stores)
    yield from _broker_questions(system)
    yield "# 4. Which flows must not fail? Give them an SLO (`slo: 99.9%`), and the others `tier: best-effort`."
    yield "# 5. Which calls are optional, and which have a timeout? Add `required: false` or `timeout: 2s`."
    if server is not None:
        yield from _known_call_lines(server)


def _application_questions(system: System, proxy: Component | None, stores: Sequence[Component]) -> Iterator[str]:
    """Yield the questions for a platform whose applications are deployed elsewhere. `proxy` is its entry point."""
    name = "my-app" if "app" in system.components else "app"
    if proxy is None:
        yield "# 1. No applications were found. Which ones run on this platform, and what load do they get?"
        yield "# flows:"
        yield f"#   main: {{entry: {name}, peak: 100/s}}"
    else:
        yield f"# No applications were found. Does '{proxy.name}' forward requests to one?"
    yield "# services:"
    if isinstance(proxy, Service):
        yield f"#   {scalar(proxy.name)}: {{calls: [{name}]}}"
    yield f"#   {name}:"
    yield _with_comment("#     deployed: elsewhere", "in another repository")
    yield _with_comment("#     replicas: 3", "How many replicas run?")
    if stores:
        yield _with_comment("#     calls:", "2. Which datastores does it use?")
    for store in stores[:_MAX_NAMES]:
        yield f"#       - {flow({'to': store.name} | _example_fields(store, None, asks_pool=True))}"


def _known_call_lines(server: Service) -> Iterator[str]:
    """Yield comment lines that list the server's confirmed calls, and then its guessed ones."""
    origins = origins_of(server.system.document)
    guesses = {path[:-1] for path, origin in origins.items() if origin.is_guess}
    confirmed = []
    guessed = []
    for call in server.calls:
        if call.path in guesses:
            guessed.append(call.name)
        else:
            confirmed.append(call.name)
    if confirmed:
        yield f"#    According to your files, '{server.name}' calls {listed_names(confirmed, most=_MAX_NAMES)}."
    if guessed:
        yield f"#    '{server.name}' may call {listed_names(guessed, most=_MAX_NAMES)}, but no file confirms it."


def _main_flow_lines(entries: Sequence[Component]) -> Iterator[str]:
    """Yield the starter's `flows` section for the first entry, with the questions about its load and retries."""
    entry, *other_entries = entries
    system = entry.system
    other_names = [other_entry.name for other_entry in other_entries]
    note = f"users also reach {listed_names(other_names, most=_MAX_NAMES)}" if other_names else ""
    yield "flows:"
    yield "  main:"
    is_entry_in_files = any(drafted.entry is entry for drafted in system.flows.values())
    yield _with_comment(
        f"    entry: {scalar(entry.name)}",
        note if is_entry_in_files else "a guess, because no file shows the entry point",
    )
    yield _with_comment("    # peak: 100/s", "1. What is the request rate in the busiest minute of the month?")
    if system.datastores or system.brokers or system.externals:
        yield _with_comment(
            "    # retries: {attempts: 2}", "Can a request arrive twice (double click, webhook or app retry)?"
        )


def _server_lines(server: Service, entry: Component) -> Iterator[str]:
    """Yield the starter's `services` section for the main server, with the questions about its capacity."""
    yield "services:"
    if entry is not server and isinstance(entry, Service) and server not in reached_from(entry):
        yield _with_comment(
            f"  # {scalar(entry.name)}: {{calls: [{scalar(server.name)}]}}", "Does it forward the requests?"
        )
    yield f"  {scalar(server.name)}:"
    yield _with_comment(f"    deployed: {scalar(server.name)}", "its name in the deployment files")
    if does(server, "runs-requests-apart"):  # a function has no replicas: the quota of its account is its capacity
        yield _with_comment("    # latency: {mean: 200ms}", "How long does a request take on average?")
        return
    if stated(server.spec, "capacity.concurrency"):
        yield _with_comment("    # capacity: {service_time: 50ms}", "How long does a request hold a thread on average?")
    elif not stated(server.spec, "capacity.per_replica"):
        yield _with_comment(
            "    # capacity: {per_replica: 100/s}", "How many requests per second can one replica serve?"
        )
    yield from _replica_question(server)


def _replica_question(server: Service) -> Iterator[str]:
    """Yield the question about the server's number of instances, unless its maximum is known."""
    if not isinstance(greatest(server), Unknown):
        return
    minimum = fewest(server)
    # A plain count would contradict a bound that a file sets.
    if isinstance(minimum, Unknown) and not does(server, "spreads-over-zones"):
        yield _with_comment("    # replicas: 3", "How many replicas run? No count was found in your files.")
    else:
        maximum = 10 if isinstance(minimum, Unknown) else max(10, 2 * minimum.value)
        yield _with_comment(f"    # replicas: {{max: {maximum}}}", "What is the maximum number of replicas?")


def _files_set_pool(server: Service, stores: Sequence[Component], redraft: Redraft) -> bool:
    """Return whether the deployment files set the server's database pool."""
    calls = [call for call in server.calls if call.target and _is_database(call.target)]
    database = next(filter(_is_database, stores), None)
    if calls or database is None:
        return any(call.spec.pool is not None for call in calls)
    # If the database's address is a secret, the pool shows only after the call is declared.
    services = redraft(DeclaredLink(server.name, database.name)).finished.data["services"]
    return any("pool" in call and call.get("to") == database.name for call in services[server.name].get("calls", ()))


def _pool_variable(server: Service, imported: Imported) -> str | None:
    """Return the environment variable that sets the size of the server's database pool, or None."""
    programs = (program for program in imported.production.programs if program.component == server.name)
    names = (name for program in programs for name in program.environment.variables)
    return next(filter(_POOL_VARIABLE.search, names), None)


def _call_questions(
    server: Service, stores: Sequence[Component], has_pool: bool, pool_variable: str | None
) -> Iterator[str]:
    """Yield the commented `calls` of the server to its stores, with the fields that the files do not set."""
    providers = [call.target for call in server.calls if isinstance(call.target, External)]
    targets = [*stores[:_MAX_NAMES], *providers[:1]]
    if not targets:
        yield "    # 2. Which datastores does it use? None were found. Add `calls: [{to: NAME, access: write}]`."
        return
    calls = [_example_call(server, target, asks_pool=not has_pool and not pool_variable) for target in targets]
    calls = [fields for fields in calls if len(fields) > 1]  # with only `to`, there is nothing to ask
    if calls:
        pools = " Pool sizes are per process." if any("pool" in fields for fields in calls) else ""
        yield _with_comment("    # calls:", f"2. Which datastores does it use?{pools}")
        yield from (f"    #   - {flow(fields)}" for fields in calls)
    if any("idempotency" in fields for fields in calls):
        yield "#    Are the writes idempotent? If so, set `idempotency: natural` or `{key: request-id}`."
    if pool_variable and not has_pool:
        yield f"#    {pool_variable} sets its pool size. To import it, list the code in `applications` (archlint.toml)."


def _example_call(server: Service, target: Component, asks_pool: bool) -> dict[str, object]:
    """Return a call to the target, with an example for each field that the files do not set."""
    drafted = next((call.spec for call in server.calls if call.target is target), None)
    return {"to": target.name} | _example_fields(target, drafted, asks_pool)


def _example_fields(target: Component, drafted: object, asks_pool: bool) -> dict[str, object]:
    """Return an example for each field that the drafted call to the target does not set."""
    access = stated(drafted, "access") or ("read" if isinstance(target, Cache) else "write")
    fields: dict[str, object] = {"access": access}
    if access == "write":
        fields["idempotency"] = NONE
    if asks_pool and _is_database(target):
        fields["pool"] = {"size": 10}
    return {name: value for name, value in fields.items() if stated(drafted, name) is None}


def _consumer_questions(server: Service, entry: Component) -> Iterator[str]:
    """Yield the question about duplicate messages for the server, and for at most one other service."""
    other_services = (service for service in server.system.services.values() if service not in (server, entry))
    for service in (server, *other_services):
        topic = next((consume.topic for consume in service.consumes if consume.spec.dedupe is None), None)
        if topic is None:
            continue
        if service is not server:
            yield from _component_heading(service)
        yield _with_comment("    # consumes:", "Is the handler idempotent? If so, use `natural` or `{by: id}`.")
        yield f"    #   - {flow({'from': topic.name, 'dedupe': NONE})}"
        if service is not server:
            return


def _datastore_questions(stores: Sequence[Component]) -> Iterator[str]:
    """Yield the questions about the database's connections, and about a store's busiest partition key."""
    database = next(filter(_is_database, stores), None)
    table = next((store for store in stores if store is not database and _has_unknown_key_skew(store)), None)
    asks_limit = database is not None and _needs_connection_limit(database)
    if table is not None or asks_limit:
        yield "datastores:"
    if table is not None:
        yield from _component_heading(table)
        yield _with_comment("    # partition_key: {hottest: 10%}", _key_question(table))
    if database is None:
        yield "# 3. Do you use a database that is deployed elsewhere? Add it, and set `pool` on each call to it:"
        if table is None:
            yield "# datastores:"
        yield "#   main-db: {deployed: elsewhere, technology: postgresql, connections: {max: 100}}"
    elif asks_limit:
        yield from _component_heading(database)
        if technology_of(database) is None:
            yield _with_comment("    # technology: postgresql", "3. Which database is it?")
        yield _with_comment("    # connections: {max: 100}", "3. How many connections does it accept?")
    else:
        yield f"# 3. Are there calls to '{database.name}' that your files don't show? Add those too."


def _needs_connection_limit(database: Component) -> bool:
    """Return whether to ask for a database's connection limit: it is unknown, and the database is not managed."""
    # A hand-written limit would hide a change to a smaller class of a managed database.
    return connection_limit(database) is None and (technology_of(database) is None or runs_itself(database))


def _broker_questions(system: System) -> Iterator[str]:
    """Yield the questions about the partition keys and the consumers of topics."""
    topics = [topic for broker in system.brokers.values() for topic in broker.topics.values()]
    if topic := next(filter(_has_unknown_key_skew, topics), None):
        name = scalar(topic.name.partition("/")[2])
        yield "brokers:"
        yield from _component_heading(topic.broker)
        yield _with_comment("    # topics:", _key_question(topic))
        yield f"    #   {name}: {{partition_key: {{hottest: 10%}}}}"
    elif log := next((broker for broker in system.brokers.values() if _is_log_without_topics(broker)), None):
        yield f"# Which `topics` are on '{log.name}'? Set `partitions` and `partition_key: {{hottest: 10%}}` on each."
    if system.brokers and not any(topic.consumers for topic in topics):
        source = topics[0].name if topics else f"{next(iter(system.brokers))}/TOPIC"
        yield f"# Who consumes messages? Do they deduplicate? Add `consumes: [{{from: {source}, dedupe: none}}]`."


def _is_log_without_topics(broker: Broker) -> bool:
    return not broker.topics and is_log(broker)


def _has_unknown_key_skew(component: Component) -> bool:
    """Return whether the component is partitioned by a key, and its hottest key's share isn't set."""
    if stated(component.spec, "partition_key.hottest") is not None:
        return False
    if isinstance(component, Topic):
        return keeps_order(component) or (component.spec.partitions or 0) > 1
    is_partitioned = runs(component, *word_list("partitioned store")) or (stated(component.spec, "shards") or 0) > 1
    return isinstance(component, Datastore) and is_partitioned


def _key_question(component: Component) -> str:
    """Return the question about the share of the busiest partition key."""
    key = stated(component.spec, "partition_key.name")
    key_note = f" ({key})" if isinstance(key, str) and key.isprintable() else ""
    return f"What share of the load goes to the busiest partition key{key_note}?"


def _component_heading(component: Component) -> Iterator[str]:
    """Yield a component's name and its `deployed` line."""
    # `deployed` keeps the entry valid while all its other fields are comments.
    yield f"  {scalar(component.name)}:"
    yield f"    deployed: {scalar(component.name)}"


def _stores(system: System, server: Service | None) -> list[Component]:
    """Return the stores to ask about: databases first, and of each kind first those that the server uses.

    Buckets are left out, because they are rarely a limit. So are tools for operators.
    """
    used = set(reached_from(server)) if server else set()
    stores: list[Component] = [*system.datastores.values(), *system.caches.values()]
    stores = [store for store in stores if stated(store.spec, "model") != "object" and not is_for_operators(store.name)]
    return sorted(stores, key=lambda store: (not _is_database(store), store not in used))


def _is_database(store: Component) -> bool:
    """Return whether a datastore has a connection limit to ask about: it is relational, or of unknown technology.

    A partitioned store that its provider spreads over zones doesn't count.
    """
    if does(store, "spreads-over-zones") and runs(store, *word_list("partitioned store")):
        return False
    is_relational = stated(store.spec, "model") == "relational" or runs(store, "postgresql", "mysql", "mariadb")
    return isinstance(store, Datastore) and (is_relational or technology_of(store) is None)


def _with_comment(line: str, note: str) -> str:
    """Return the line with the note as an aligned comment after it."""
    return f"{line:{_COMMENT_COLUMN - 2}}  # {note}" if note else line
