"""Finds which component calls which, from the metrics of the callers."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.importers.drafting.observed import is_bare_address, is_outside
from archlint.knowledge.metrics.mapping import Convention
from archlint.manifest.names import normal
from archlint.prometheus.history import Row
from archlint.prometheus.matching import MAX_LISTED, AmbiguousError, Matching, constant_matchers, name_in, setting_line
from archlint.prometheus.traffic import with_data
from archlint.queries.monitoring.promql import MATCHER, negate, one_of, with_matchers
from archlint.queries.monitoring.series import Requests, Series
from archlint.system.elements import Component, External, Service, System

Edges = dict[tuple[str, str], list[Requests]]
"""By the names of caller and callee: their calls, once for each convention that counts them."""


_UNKNOWN = ("", "unknown")
_NO_SERVICE = (*_UNKNOWN, "PassthroughCluster")
"""Istio has one name for all addresses that it does not know."""


def conventions_of_callers(matching: Matching) -> Iterator[Convention]:
    """Yield the metric conventions that identify the caller and have data, restricted to exclude messaging."""
    for convention in matching.mapping.conventions:
        if convention.caller and matching.metric(convention.requests) in matching.history.names:
            no_messages = f", {negate(convention.messages)}" if convention.messages else ""
            yield replace(convention, caller=tuple(template + no_messages for template in convention.caller))


def calls_to(target: Component, matching: Matching) -> Iterator[Requests]:
    """Yield the calls to a component from all callers, also those outside the manifest, in each convention.

    Failures that are the caller's own fault count as successes.
    """
    for convention in conventions_of_callers(matching):
        for requests, _ in _as_callee(target, convention, matching):
            target_failures = with_matchers(requests.failed, negate(convention.own_fault))
            # Without the matchers that name a caller, a caller template selects all of them.
            for any_caller in dict.fromkeys(map(constant_matchers, convention.caller)):
                calls = replace(requests, failed=target_failures).narrowed(any_caller)
                if matching.history.exists(calls.counted):
                    yield calls


def find_edges(system: System, matching: Matching) -> Edges:
    """Return the measured calls between the system's components, and note the called hosts that match none."""
    edges: Edges = {}
    targets = [*system.services.values(), *system.datastores.values(), *system.caches.values()]
    targets += [*system.externals.values(), *system.networks.values()]
    unmatched: dict[str, tuple[str, str]] = {}
    # Each component is queried once as a caller and once as a callee. A series that both have is an edge.
    for convention in conventions_of_callers(matching):
        callees = [
            (target, requests, callee_rows)
            for target in targets
            for requests, callee_rows in _as_callee(target, convention, matching)
        ]
        for caller in system.services.values():
            series = matching.series(caller)
            caller_matchers, caller_rows = _as_caller(series, convention, matching)
            for target, requests, callee_rows in callees:
                if target is not caller and not caller_rows.isdisjoint(callee_rows):
                    _add_edge(edges, (caller.name, target.name), requests.narrowed(caller_matchers), series, matching)
            _note_messages(caller, convention, matching)

            unmatched_rows = caller_rows.difference(*(callee_rows for _, _, callee_rows in callees))
            if _should_list_unmatched(convention, caller, edges):
                for row in sorted(unmatched_rows, key=sorted):
                    for host, caller_and_setting in _unmatched_host(caller, row, convention, matching):
                        unmatched.setdefault(host, caller_and_setting)
    _note_unmatched_hosts(unmatched, matching)
    return edges


def _note_unmatched_hosts(unmatched: dict[str, tuple[str, str]], matching: Matching) -> None:
    """Note the called hosts that match no component. Each comes with its caller's name and a suggested setting."""
    for host, (name, line) in sorted(unmatched.items())[:MAX_LISTED]:
        matching.note(f"'{name}' calls `{host}`, which doesn't match any component. To map it, set: {line}")
    if len(unmatched) > MAX_LISTED:
        matching.note(f"{len(unmatched) - MAX_LISTED} more call targets don't match any component")


def _note_messages(sender: Service, convention: Convention, matching: Matching) -> None:
    """Note the services that get messages from the sender, if the manifest has no topic between the two."""
    if not convention.messages:
        return
    # The convention's caller templates exclude messaging. Invert that matcher to select only messages.
    templates = (template.replace(negate(convention.messages), convention.messages) for template in convention.caller)
    _, rows = _as_caller(matching.series(sender), replace(convention, caller=tuple(templates)), matching)
    names = {name_in(row, matching.naming_labels(convention.service)) for row in rows}
    for receiver in sender.system.services.values():
        name = matching.series(receiver).setting("name") or receiver.name
        if name in names and not (sender.publishes and receiver.consumes):
            matching.note_of(
                "found messaging rather than calls for {}. Declare it with `publishes` and `consumes`",
                f"{sender.name} -> {receiver.name}",
            )


def _should_list_unmatched(convention: Convention, caller: Component, edges: Edges) -> bool:
    """Return whether to list a caller's unmatched calls in this convention."""
    uses_current_otel_labels = "$address" in convention.service
    if uses_current_otel_labels:
        return True
    # Calls that another convention has matched may appear again under this one's older label names.
    matched_by = (sources[0].convention for (name, _), sources in edges.items() if name == caller.name)
    return all(other is convention for other in matched_by)


def _add_edge(edges: Edges, ends: tuple[str, str], requests: Requests, series: Series, matching: Matching) -> None:
    """Add the requests to the edge between `ends` if they have data. If they are ambiguous, add a note instead."""
    try:
        if sources := with_data([requests], series, matching):
            edges.setdefault(ends, []).extend(sources)
    except AmbiguousError as error:
        matching.note(str(error))


def _as_caller(series: Series, convention: Convention, matching: Matching) -> tuple[str, set[Row]]:
    """Return the first matchers that select a component's outgoing calls, and their label rows; or empty ones."""
    for matchers in series.as_caller(convention.caller):
        if rows := matching.history.rows(f"{matching.metric(convention.requests)}{{{matchers}}}", matching.naming):
            return matchers, rows
    return "", set()


def _as_callee(target: Component, convention: Convention, matching: Matching) -> Iterator[tuple[Requests, set[Row]]]:
    """Yield the first selection of calls to the target that has data, with its label rows."""
    series = matching.series(target)
    for requests in series.as_callee(convention):
        rows = matching.history.rows(requests.counted, matching.naming)
        host_label = _label_matched_by_substring(requests.counted)
        # `.*api.*` also matches api.stripe.com, so keep only the target's own hosts, unless the user set the address.
        if host_label and not series.setting("address"):
            name = series.setting("name") or target.name
            hosts = {dict(row).get(host_label, "") for row in rows}
            target_hosts = {host for host in hosts if _is_host_of(host, name, target)}
            rows = {row for row in rows if dict(row).get(host_label) in target_hosts}
            requests = requests.narrowed(one_of(host_label, target_hosts) if target_hosts != hosts else "")
        if rows:
            yield _with_unanswered(requests, rows, matching)
            return


def _label_matched_by_substring(selector: str) -> str | None:
    """Return the first label with a matcher such as `host=~".*api.*"`, or None."""
    for matcher in MATCHER.finditer(selector):
        label = matcher["label"]
        if matcher.group().startswith(f'{label}=~".*'):
            return label
    return None


def _with_unanswered(requests: Requests, rows: set[Row], matching: Matching) -> tuple[Requests, set[Row]]:
    """Widen a selection of calls and its label rows to include the calls that reached no instance of the target."""
    address_label = requests.convention.called_as
    history = matching.history
    # The first matcher selects the target by the instance that responded.
    instance_matcher, instance_label = next(MATCHER.finditer(requests.counted)).group(0, "label")
    addresses = {dict(row).get(address_label, "") for row in rows}.difference(_NO_SERVICE)
    if not addresses or instance_label == address_label:
        return requests, rows
    # A call that reached no instance has the target's address, but its instance label is empty or `unknown`.
    address_matcher = one_of(address_label, addresses)
    unanswered = requests.counted.replace(instance_matcher, f"{one_of(instance_label, _UNKNOWN)}, {address_matcher}")
    if not history.exists(unanswered):
        return requests, rows
    names = {dict(row)[instance_label] for row in rows}
    widened = requests.replacing(instance_matcher, f"{one_of(instance_label, {*names, *_UNKNOWN})}, {address_matcher}")
    return widened, history.rows(widened.counted, matching.naming)


def _is_host_of(host: str, name: str, target: Component) -> bool:
    """Return whether a called host name means the component that has this name."""
    hostname, _, _port = normal(host).partition(":")
    parts = hostname.split(".")
    if hostname == normal(name):
        return True
    if isinstance(target, External):  # `stripe` matches api.stripe.com
        return normal(name) in parts
    # A service named `api` matches api.shop, but not the public api.stripe.com.
    return parts[0] == normal(name) and not (isinstance(target, Service) and is_public(host))


def is_public(host: str) -> bool:
    """Return whether a host is outside of the cluster and has at least three parts."""
    # A name of two parts, such as `orders.shop`, is a service and its namespace.
    return is_outside(host) and host.count(".") > 1


def _unmatched_host(
    caller: Component, row: Row, convention: Convention, matching: Matching
) -> Iterator[tuple[str, tuple[str, str]]]:
    """Yield the host of a call that matches no component, with the caller's name and the setting to match it."""
    host = name_in(row, matching.naming_labels(convention.service))
    labels = dict(row)
    if not host:
        matching.note(f"some calls from '{caller.name}' weren't measured because no label identifies their target")
        return
    if "server_address" in labels:
        address_labels: Sequence[str] = ["server_address"]
        if is_bare_address(host) and "server_port" in labels:
            address_labels = [*address_labels, "server_port"]
            host = f"{host}:{labels['server_port']}"
        matchers = ", ".join(one_of(label, [labels[label]]) for label in address_labels)
        yield host, (caller.name, setting_line("NAME", "address", matchers))
    elif not is_bare_address(host):
        yield host, (caller.name, setting_line("NAME", "name", host))


def unstated_calls(system: System, edges: Edges) -> list[tuple[Service, Component]]:
    """Return the measured pairs of caller and callee that the manifest does not relate in any way.

    A network does not count as a callee.
    """
    pairs = [(system.services[caller], system.components[callee]) for caller, callee in edges]
    return [
        (caller, callee)
        for caller, callee in pairs
        if callee.name not in system.networks
        and not any(callee in _with_fallbacks_and_replicas(edge.targets, edge.fallbacks) for edge in caller.outgoing)
    ]


def _with_fallbacks_and_replicas(
    targets: Sequence[Component], fallbacks: Sequence[Component | None]
) -> list[Component | None]:
    return [*targets, *fallbacks, *(replica for target in targets for replica in target.replicas)]
