"""Maps manifest sections to the modules that define their models. A model is imported when its section is used."""

from __future__ import annotations

from collections.abc import Mapping
from importlib import import_module
from types import GenericAlias
from typing import Any, Literal, NamedTuple

lazy from archlint.manifest.fields import Name

Shape = Literal["one", "named", "list"]

EDGE_KEYS = ("calls", "depends_on", "publishes", "consumes")
"""The keys of a component that list what it uses."""


class Section(NamedTuple):
    """A top-level key of the manifest: its model, and whether it holds one, a mapping of names, or a list."""

    module: str
    model: str
    shape: Shape
    description: str
    required: bool = False


SECTIONS: Mapping[str, Section] = frozendict(
    {
        "archlint": Section("system", "LanguageVersion", "one", "Manifest format version.", True),
        "from": Section(
            "live", "From", "one", "Deployment files that the manifest extends, or `none` to check only the manifest."
        ),
        "as_of": Section("system", "AsOf", "one", "Date the manifest's values were accurate."),
        "system": Section("system", "SystemSpec", "one", "The system's name and system-wide settings.", True),
        "teams": Section("teams", "TeamSpec", "named", "Teams that own components."),
        "topology": Section("topology", "TopologySpec", "one", "Regions, zones and the links between them."),
        "defaults": Section("defaults", "DefaultsSpec", "one", "Default values for calls, services and datastores."),
        "clients": Section(
            "components.clients", "ClientSpec", "named", "Groups of external clients, such as browsers or apps."
        ),
        "services": Section(
            "components.services", "ServiceSpec", "named", "Programs that handle requests or messages."
        ),
        "datastores": Section(
            "components.datastores", "DatastoreSpec", "named", "Databases and other systems of record."
        ),
        "caches": Section("components.caches", "CacheSpec", "named", "Caches: copies of data that may be lost."),
        "brokers": Section("components.brokers", "BrokerSpec", "named", "Message brokers and logs with their topics."),
        "externals": Section(
            "components.externals", "ExternalSpec", "named", "Services that other companies or teams run."
        ),
        "networks": Section(
            "components.networks", "NetworkSpec", "named", "Load balancers, gateways, resolvers and links."
        ),
        "jobs": Section("components.jobs", "JobSpec", "named", "Scheduled jobs."),
        "transactions": Section("transactions", "TransactionSpec", "named", "Transactions across several datastores."),
        "locks": Section("locks", "LockSpec", "named", "Locks and leases."),
        "guards": Section("guards", "GuardSpec", "list", "Limits on destructive actions."),
        "flows": Section("flows", "FlowSpec", "named", "User journeys and their SLOs."),
        "changes": Section("changes", "ChangeSpec", "named", "Types of change, and how each is rolled out."),
        "operations": Section("operations", "OperationsSpec", "one", "Monitoring and incident response."),
        "verification": Section("verification", "VerificationSpec", "one", "What has been tested, and when."),
        "reservations": Section("patterns", "ReservationSpec", "named", "Temporary holds, such as on seats or stock."),
        "projections": Section("patterns", "ProjectionSpec", "named", "Read models built from events."),
        "snapshots": Section("patterns", "SnapshotSpec", "named", "Checkpoints that shorten a replay."),
        "shadow": Section("patterns", "ShadowSpec", "named", "Traffic mirrored to another version."),
        "filters": Section("patterns", "FilterSpec", "named", "Bloom filters and similar structures."),
        "waivers": Section("waivers", "WaiverSpec", "list", "Temporarily suppressed findings, with reasons."),
    }
)


def load(key: str) -> Any:
    """Return the type that validates a whole section: a model, `dict[Name, model]` or `list[model]`."""
    section = SECTIONS[key]
    model: Any = getattr(import_module(f"{__name__}.{section.module}"), section.model)
    if section.shape == "list":
        return GenericAlias(list, model)
    if section.shape == "named":
        return GenericAlias(dict, (Name, model))
    return model
