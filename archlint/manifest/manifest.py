"""A validated manifest: one attribute per section, each holding the models of what the file sets.

Importing this module imports no model; a section that is not there is {} where it would hold names, [] where
it would hold a list, None where it would hold one thing.
"""

from __future__ import annotations

from datetime import date
from typing import Any

from msgspec import Struct, field

lazy from archlint.manifest.models.changes import ChangeSpec
lazy from archlint.manifest.models.components.brokers import BrokerSpec
lazy from archlint.manifest.models.components.caches import CacheSpec
lazy from archlint.manifest.models.components.clients import ClientSpec
lazy from archlint.manifest.models.components.datastores import DatastoreSpec
lazy from archlint.manifest.models.components.externals import ExternalSpec
lazy from archlint.manifest.models.components.jobs import JobSpec
lazy from archlint.manifest.models.components.networks import NetworkSpec
lazy from archlint.manifest.models.components.services import ServiceSpec
lazy from archlint.manifest.models.defaults import DefaultsSpec
lazy from archlint.manifest.models.flows import FlowSpec
lazy from archlint.manifest.models.guards import GuardSpec
lazy from archlint.manifest.models.locks import LockSpec
lazy from archlint.manifest.models.operations import OperationsSpec
lazy from archlint.manifest.models.patterns import FilterSpec, ProjectionSpec, ReservationSpec, ShadowSpec, SnapshotSpec
lazy from archlint.manifest.models.system import SystemSpec
lazy from archlint.manifest.models.teams import TeamSpec
lazy from archlint.manifest.models.topology import TopologySpec
lazy from archlint.manifest.models.transactions import TransactionSpec
lazy from archlint.manifest.models.verification import VerificationSpec
lazy from archlint.manifest.models.waivers import WaiverSpec


class Manifest(Struct, frozen=True, kw_only=True):
    """One file's values in canonical units, with its defaults applied. Mappings keep the file's order."""

    archlint: int
    system: SystemSpec
    as_of: date | None = None
    teams: dict[str, TeamSpec] = field(default_factory=dict)
    topology: TopologySpec | None = None
    defaults: DefaultsSpec | None = None
    clients: dict[str, ClientSpec] = field(default_factory=dict)
    services: dict[str, ServiceSpec] = field(default_factory=dict)
    datastores: dict[str, DatastoreSpec] = field(default_factory=dict)
    caches: dict[str, CacheSpec] = field(default_factory=dict)
    brokers: dict[str, BrokerSpec] = field(default_factory=dict)
    externals: dict[str, ExternalSpec] = field(default_factory=dict)
    networks: dict[str, NetworkSpec] = field(default_factory=dict)
    jobs: dict[str, JobSpec] = field(default_factory=dict)
    transactions: dict[str, TransactionSpec] = field(default_factory=dict)
    locks: dict[str, LockSpec] = field(default_factory=dict)
    guards: list[GuardSpec] = field(default_factory=list)
    flows: dict[str, FlowSpec] = field(default_factory=dict)
    changes: dict[str, ChangeSpec] = field(default_factory=dict)
    operations: OperationsSpec | None = None
    verification: VerificationSpec | None = None
    reservations: dict[str, ReservationSpec] = field(default_factory=dict)
    projections: dict[str, ProjectionSpec] = field(default_factory=dict)
    snapshots: dict[str, SnapshotSpec] = field(default_factory=dict)
    shadow: dict[str, ShadowSpec] = field(default_factory=dict)
    filters: dict[str, FilterSpec] = field(default_factory=dict)
    waivers: list[WaiverSpec] = field(default_factory=list)


def reads_files(data: dict[str, Any] | None) -> bool:
    """Return whether a parsed manifest is live: it has a `from` other than `none`."""
    return data is not None and "from" in data and not is_detached(data)


def is_detached(data: dict[str, Any] | None) -> bool:
    """Return whether a parsed manifest has `from: none`, so it is deliberately not tied to deployment files."""
    return data is not None and data.get("from") == "none"


def manifest_of(sections: dict[str, Any]) -> Manifest:
    """Return the manifest of these validated sections, without `from`."""
    # `from` says which files are read, and nothing about the system.
    return Manifest(**{key: value for key, value in sections.items() if key != "from"})
