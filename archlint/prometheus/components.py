"""Drafts components from metrics alone, without files: services, the targets of their calls, and exporters."""

from __future__ import annotations

from archlint.importers.drafting.draft import Draft, Section
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.observed import ObservedGraph, is_bare_address
from archlint.importers.reading.files import ParsedFile
from archlint.knowledge.metrics.figures import field_metric_rules
from archlint.knowledge.metrics.mapping import Convention
from archlint.production.parts import Origin
from archlint.prometheus.edges import conventions_of_callers, is_public
from archlint.prometheus.exporters import queues_of
from archlint.prometheus.history import Row
from archlint.prometheus.matching import Matching, name_in
from archlint.prometheus.unmatched import own_metrics

_MEASURED = Origin(ParsedFile("", ""), 0, 0).based_on("measured")
_MAX_JOBS = 100


def draft_observed(draft: Draft, matching: Matching) -> None:
    """Add the services, stores, brokers, queues and calls that the metrics show to the draft."""
    graph = ObservedGraph()
    _add_servers(graph, matching)
    brokers = _add_exporters(graph, matching)
    for convention in conventions_of_callers(matching):
        _add_calls(graph, convention, matching)
    _add_other_services(graph, matching)
    graph.draft(draft)
    for name, queues in brokers.items():
        if broker := draft.find(name):
            for queue in queues:
                is_valid_name = as_name(queue) == queue
                if is_valid_name:  # a later note lists the skipped queues
                    broker.topic(queue, _MEASURED)


def _add_exporters(graph: ObservedGraph, matching: Matching) -> dict[str, list[str]]:
    """Add the component behind each exporter, and return the queue names of each broker among them."""
    brokers: dict[str, list[str]] = {}
    for program in matching.exporters():
        exporter = program.exporter
        name = program.name.removesuffix("-exporter").removesuffix("-metrics")
        name = graph.add(name, _MEASURED, exporter.section, exporter.technology)
        if exporter.queues:
            brokers[name] = queues_of(exporter, program.matchers, matching)
    return brokers


def _add_servers(graph: ObservedGraph, matching: Matching) -> None:
    """Add each service that has request metrics. If several jobs scrape the same instances, the shortest name wins."""
    scraped: set[tuple[str, Row]] = set()
    for name, rows in sorted(matching.servers().items(), key=lambda server: (len(server[0]), server[0])):
        instances = {(metric, row - {("job", name)}) for metric, row in rows}
        are_identifiable = all(other_labels for _, other_labels in instances)
        is_duplicate = are_identifiable and instances <= scraped
        if not is_duplicate:
            graph.add(name, _MEASURED)
        scraped |= instances


def _add_other_services(graph: ObservedGraph, matching: Matching) -> None:
    """Add the scraped jobs whose request metrics follow no known convention, and note the jobs without any.

    The measurement later prints a line of configuration for each added job.
    """
    remaining = _unrecognised_programs(matching)
    for index, (matchers, job) in enumerate(sorted(remaining)):
        if index < _MAX_JOBS and own_metrics(f"{{{matchers}}}", matching):
            graph.add(job, _MEASURED)
        else:
            matching.note_of(
                "skipped jobs with no recognised request metrics: {}. Add any that are services by hand", f"'{job}'"
            )


def _unrecognised_programs(matching: Matching) -> list[tuple[str, str]]:
    """Return the matchers and name of each scraped program that is neither an exporter nor a known service."""
    servers = matching.servers()
    known_names = {*servers, *(name_in(row, ["job"]) for rows in servers.values() for _, row in rows)}
    exporter_targets = [target for exporter in field_metric_rules().exporters for target in matching.targets(exporter)]
    programs = {matching.program_of(dict(row)) for row in matching.history.rows('up{job!=""}', matching.naming)}
    non_exporters = programs - set(map(matching.program_of, exporter_targets))
    return [(matchers, job) for matchers, job in non_exporters if job not in known_names]


def _add_calls(graph: ObservedGraph, convention: Convention, matching: Matching) -> None:
    """Add the calls that callers count in this convention to the graph, with their callers and targets."""
    callers = matching.naming_labels(convention.caller)
    callees = matching.naming_labels(convention.service)
    is_store = "database-client" in convention.used_for
    for row in sorted(
        matching.history.rows(matching.all_of(convention, convention.caller), matching.naming), key=sorted
    ):
        caller = name_in(row, callers)
        host = name_in(row, callees)
        # Service graphs use the name `user` for callers outside the system.
        if caller not in ("", "user") and host and not is_bare_address(host):
            section: Section = "services"
            if is_store:
                section = "datastores"
            elif is_public(host):
                section = "externals"
            callee = graph.add(host if section == "externals" else host.partition(".")[0], _MEASURED, section)
            graph.call(graph.add(caller, _MEASURED), callee, _MEASURED)
