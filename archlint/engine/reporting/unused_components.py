"""Lowers the findings on unused components that a team may offer before their first user comes."""

from __future__ import annotations

from functools import cache

from msgspec.structs import replace

from archlint.plugin import INFO, Trait
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.running.outcomes import Outcomes, Raised
lazy from archlint.system.elements import System


def with_offers_as_info(outcomes: Outcomes, has_teams: bool, settings_of: SettingsOf) -> Outcomes:
    """Lower "unused component" findings to `info` in shared systems, whose users may not exist yet.

    With `has_teams`, all systems count as shared. A configured severity is kept.
    """
    is_shared = cache(_is_shared)

    def lowered(raised: Raised) -> Raised:
        system = raised.subject.system
        if Trait.UNUSED_COMPONENT not in raised.check.traits or not (has_teams or is_shared(system)):
            return raised
        is_configured = (raised.check.code, "") in settings_of(system.document.name).severities
        return raised if is_configured else replace(raised, finding=replace(raised.finding, severity=INFO))

    return replace(outcomes, raised=list(map(lowered, outcomes.raised)))


def _is_shared(system: System) -> bool:
    """Return whether the system is used by another."""
    users = (edge.source for component in system.components.values() for edge in component.incoming)
    return any(user.system is not system for user in users)
