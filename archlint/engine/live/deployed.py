"""What one revision deploys, together with the system that is drafted from it."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.requests.graph import RequestGraph
from archlint.engine.live.drafted_system import DraftedSystem
from archlint.engine.live.joining import JoinedManifest
from archlint.engine.live.links.revision import DraftedLinks
from archlint.production.identity import Address
from archlint.production.model import Impact
from archlint.system.elements import NONE


class DeployedRevision:
    """The production and the drafted system of one revision.

    If `draft` joins older files with a newer manifest, `as_committed` joins them with the manifest that they had.
    """

    def __init__(self, draft: JoinedManifest, as_committed: JoinedManifest | None = None) -> None:
        self.drafted = DraftedSystem(draft)
        links = DraftedLinks(self.drafted, as_committed or draft)
        self.production = replace(draft.production, impact=self._impact, links=links)

    def _impact(self, address: Address) -> Impact:
        """Return the flows and components that depend on the resource at this address, and whether it has a backup."""
        component = self.drafted.component_at(self.production.lasting(address))
        if component is None:
            return Impact()
        flows = RequestGraph().stopped_flows(component.system.flows.values(), [component])
        return Impact(
            flows=tuple(flow.name for flow in flows),
            users=tuple(dict.fromkeys(edge.source.name for edge in component.incoming if edge.source.kind != "topic")),
            has_backup=_has_backup(getattr(component.spec, "backup", None)),
        )


def _has_backup(backup: object) -> bool:
    """Return whether a `backup` field declares a backup. `point_in_time: none` alone declares only what is missing."""
    if backup in (None, NONE):
        return False
    if getattr(backup, "point_in_time", None) == NONE:
        return any(getattr(backup, name) for name in ("every", "retention"))
    return True
