"""Replaces the placeholder topic of a job worker with the job topics that a live manifest declares for it."""

from __future__ import annotations

from typing import Any

from archlint.analysis.timing.library_defaults import JOB_QUEUES
from archlint.importers.drafting.draft import PlaceholderTopic
from archlint.importers.sources.applications.targets import protocols_of
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.matching import DraftNode, Matching, components_of, topics_in
from archlint.manifest.references import references
from archlint.manifest.text.tree import ABSENT, value_at


def replace_placeholder(placeholder: PlaceholderTopic, manifest_data: dict[str, Any], matching: Matching) -> None:
    """Remove a placeholder topic from the fitted draft if the manifest declares the jobs of its worker.

    Declared topics that may hold jobs inherit the placeholder's retry settings, even if it stays.
    """
    broker_name = matching.joined_name(placeholder.broker)
    reference = f"{broker_name}/{placeholder.worker}"
    tree = matching.tree
    worker_name = matching.names[placeholder.worker]
    section, fields = next(
        (section, fields) for section, name, fields in components_of(manifest_data) if name == worker_name
    )
    worker = tree.at((section, worker_name))
    drafted_consume = next((node for node in _children(worker, "consumes") if node.plain()["from"] == reference), None)
    declared_consumes = fields.get("consumes", ())
    if drafted_consume is None or not declared_consumes:
        return
    referenced = {text for _, _, text in references(manifest_data)} | topics_in(manifest_data)
    library_consumes = [consume for consume in declared_consumes if consume["from"].startswith(f"{broker_name}/")]
    # Prefer the topics on the job library's own broker. Without any, take those whose broker could hold jobs.
    job_consumes = library_consumes or [
        consume for consume in declared_consumes if _may_hold_jobs(consume["from"], placeholder, manifest_data, tree)
    ]
    for index, consume in enumerate(declared_consumes):
        if consume in job_consumes:
            path = (section, worker_name, "consumes", index)
            matching.link_settings.setdefault(path, _inherited_retries(consume, drafted_consume))
    if reference in referenced or not job_consumes:
        return
    # Payments that were found in the code are only reported for a job topic that isn't declared safe, so keep one.
    has_imported_operations = "operations" in worker.value
    if has_imported_operations and all(consume.get("dedupe") == "natural" for consume in library_consumes):
        return

    # Remove the placeholder and its consumer, and the broker too if nothing else needs it.
    broker = tree.at(("brokers", broker_name))
    topics = broker.value["topics"].value
    placeholder_topic = topics.pop(placeholder.worker)
    for consume in library_consumes:
        _inherit_delivery(consume, placeholder_topic, topics, manifest_data)
    removed = {drafted_consume}
    if not topics:
        is_declared = broker_name in matching.names.values() or broker_name in referenced
        removed.add(broker.value["topics"] if is_declared else broker)
    tree.drop(removed)


def _children(node: DraftNode, key: str) -> list[DraftNode]:
    return node.value[key].value if key in node.value else []


def _may_hold_jobs(
    reference: str, placeholder: PlaceholderTopic, manifest_data: dict[str, Any], tree: DraftNode
) -> bool:
    """Return whether a topic's broker may be the queue of the worker's job library, as Kafka can't for Sidekiq."""
    broker_path = ("brokers", reference.partition("/")[0])
    declarations = [
        declaration
        for declaration in (value_at(tree.plain(), broker_path), value_at(manifest_data, broker_path))
        if declaration is not ABSENT
    ]
    if not declarations:
        return False
    broker_fields = {key: value for declaration in declarations for key, value in declaration.items()}
    if broker_fields.get("mode") == JOB_QUEUES or "technology" not in broker_fields:
        return True
    # The broker must speak the protocol of a store that the library supports. If its protocols are unknown, it may.
    protocols = protocols_of(Catalogue().running(broker_fields["technology"], broker_fields.get("mode")).lineage)
    return not protocols or not protocols.isdisjoint(placeholder.stores)


def _inherited_retries(consume: dict[str, Any], drafted: DraftNode) -> DraftNode:
    """Return the library's retry settings for a declared consumer. A job's own settings override the library's."""
    # The library's delay follows from its number of attempts, so a job that sets its own number inherits nothing.
    if "max_deliveries" in consume:
        return DraftNode({}, drafted.source)
    return DraftNode({key: node for key, node in drafted.value.items() if key not in consume}, drafted.source)


def _inherit_delivery(
    consume: dict[str, Any], drafted: DraftNode, topics: dict[str, DraftNode], manifest_data: dict[str, Any]
) -> None:
    """Draft the library's delivery guarantee for a declared topic, unless its job is attempted only once."""
    broker, _, name = consume["from"].partition("/")
    declared = value_at(manifest_data, ("brokers", broker, "topics", name))
    if declared is ABSENT or consume.get("max_deliveries") == 1:
        return
    inherited = {key: node for key, node in drafted.value.items() if key not in declared}
    topics.setdefault(name, DraftNode(inherited, ()))
