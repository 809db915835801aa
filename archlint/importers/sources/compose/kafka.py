"""Drafts Kafka in containers: which nodes vote, and the topics that an image creates at its start."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.names import as_name
from archlint.importers.sources.compose.environment import Variable
from archlint.importers.sources.compose.service import Service

CONTROLLER = "controller"
_ROLES = ("KAFKA_PROCESS_ROLES", "KAFKA_CFG_PROCESS_ROLES")
_VOTERS = "KAFKA_CONTROLLER_QUORUM_VOTERS"


def roles_of(service: Service) -> set[str]:
    """Return the KRaft roles (`broker`, `controller`) in a container's variables; empty if it sets none."""
    for key in _ROLES:
        text = _known_value(service.environment.get(key))
        if text is not None:
            return {role.strip() for role in text.split(",")}
    return set()


def state_kafka(component: Component, first_node: Service, members: Sequence[Service]) -> None:
    """Set the mode (KRaft or ZooKeeper), the voters and the topics of a Kafka cluster.

    The settings of `first_node` are assumed for all members.
    """
    environment = first_node.environment
    role = next((environment[key] for key in (*_ROLES, _VOTERS) if key in environment), None)
    zookeeper = next((variable for key, variable in environment.items() if key.endswith("ZOOKEEPER_CONNECT")), None)
    if role is not None:
        component.state("mode", "kraft", role.origin)
        voters = [member.key for member in members if CONTROLLER in roles_of(member)]
        if voters:
            component.state("voters", len(voters), role.origin.noted(f"controllers: {', '.join(voters)}"))
    elif zookeeper is not None:
        component.state("mode", "zookeeper", zookeeper.origin)
    _state_topics(component, environment.get("KAFKA_CREATE_TOPICS"))


def _state_topics(component: Component, created: Variable | None) -> None:
    """Add the topics of `KAFKA_CREATE_TOPICS`, such as `orders:3:2,events:1:1` (name, partitions, replicas)."""
    for entry in (_known_value(created) or "").split(","):
        name, *numbers = entry.strip().split(":")
        if created is None or not name or as_name(name) != name:
            continue
        topic = component.topic(name, created.origin)
        for field, number in zip(("partitions", "replication_factor"), numbers, strict=False):
            if number.isdigit() and len(number) < 10:
                topic.state(field, int(number), created.origin)


def _known_value(variable: Variable | None) -> str | None:
    """Return the value of a variable, or None if the variable is absent or its value is not completely known."""
    return variable.text.known if variable is not None and variable.text is not None else None
