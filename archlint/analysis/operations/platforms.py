"""Finds the platform that runs a component, which decides the commands and metrics that exist."""

from __future__ import annotations

from typing import Literal

from archlint.analysis.machines import can_stop_a_node, has_nodes, is_managed, machines_of
from archlint.analysis.orchestration import is_platform, is_scheduled, named_platform
from archlint.analysis.technology import is_home_made
from archlint.knowledge.parsing import rows_of
from archlint.system.elements import NONE, Component, Job, Network, Service, stated
lazy from archlint.knowledge.technology import Need

type Platform = str
"""A name in the first column of `platforms.tsv`, which also explains the traits."""

PlatformTrait = Literal[
    "commands", "containers", "incomplete", "instances", "pods", "scales-to-zero", "scraped", "self-healing",
    "stops-zones",
]  # fmt: skip

_TRAITS = {platform: traits.split() for platform, _, traits in rows_of("platforms.tsv")}


def platform_of(component: Component) -> Platform:
    """Return the platform that runs the component.

    "hosted" is the team's code on instances of a provider, as on Heroku. "provider" has no instance to look at.
    """
    if is_scheduled(component):
        return "kubernetes"
    named = named_platform(component)
    if named is not None and named != "kubernetes" and not is_platform(component):
        return named
    if isinstance(component, Service | Job) and machines_of(component) == "rented" and not is_platform(component):
        return "hosted"
    if is_platform(component) or is_managed(component) or _has_no_stated_instance(component):
        return "provider"
    # A `restart` policy suggests Docker Compose, and `scheduling: none` a plain host.
    if stated(component.spec, "restart") is not None:
        return "compose"
    return "host" if stated(component.spec, "scheduling") == NONE else "unknown"


def platform_has(component: Component, trait: PlatformTrait) -> bool:
    return trait in _TRAITS[platform_of(component)]


def _has_no_stated_instance(component: Component) -> bool:
    """Return whether the component is a network of which neither the technology nor a node is known."""
    return isinstance(component, Network) and is_home_made(component) and component.spec.nodes is None


def offers(component: Component, need: Need | None) -> bool:
    """Return whether the team has this access to the component: visible nodes, stopping one, a shell or Kubernetes."""
    if need == "nodes":
        return has_nodes(component)
    if need == "stop":
        return can_stop_a_node(component)
    if need == "shell":
        return not is_managed(component)
    if need == "kubernetes":
        return platform_has(component, "pods")
    return True
