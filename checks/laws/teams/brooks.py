"""Brooks's law: the people of a team talk in pairs, and several owners wait for each other."""

from __future__ import annotations

import re
from dataclasses import dataclass  # noqa: TID251
from functools import lru_cache

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import quotient
from archlint.common.phrases import listed_names
from archlint.plugin import (
    INFO,
    WARNING,
    Clear,
    Client,
    Component,
    Evidence,
    External,
    Finding,
    Iterator,
    NotApplicable,
    Options,
    System,
    Unknown,
    check,
    either,
    show,
    stated,
)
lazy from archlint.analysis.formulas.mesh import pairs

_LIST_SEPARATORS = re.compile(r"[,;|]|\s(?=@)")
_JOINING_WORDS = re.compile(r"[&+/]|\band\b")


def format_people(count: int) -> str:
    return "1 person" if count == 1 else show(count, "people")


@dataclass(frozen=True, slots=True)
class TeamSize(Options):
    """The options of the check. `most` is the largest number of people in one team."""

    most: int = 10


@check("LAW140", "team-larger-than-two-pizzas", severity=INFO, options=TeamSize, mentions=("teams",), harm=1, when=1)
def team_larger_than_two_pizzas(system: System, analyses: Analyses, options: TeamSize) -> Iterator[Finding]:
    """A team is too large to keep everybody informed.

    What it finds: teams of more than 10 people (the `most` option). A team of n people has n (n - 1) / 2 communication
    paths: 45 for ten people, and 91 for fourteen.

    Why it matters: in a large team, nobody knows everything the team runs, and coordination takes time away from
    building. The on-call engineer is unfamiliar with half of the services.

    At 3 AM: the failing component belongs to your team, but you have never seen it. Page the person who changed it
    last.

    How to fix: split the team along an existing interface, and assign each new team its own components.

    When it is wrong: the people already work as several teams, each with its own components and its own on-call
    schedule.

    Sources: F. P. Brooks, "The Mythical Man-Month", 1975, chapter 2; Amazon Web Services, "Two-pizza teams", in
    "Introduction to DevOps on AWS", 2020.

    Risky:
        archlint: 1
        system: {name: shop}
        teams: {platform: {size: 14}}

    Safe:
        archlint: 1
        system: {name: shop}
        teams: {platform: {size: 8}}
    """
    if not system.teams:
        raise NotApplicable
    has_unknown_size = False
    for team in system.teams.values():
        size = stated(team.spec, "size")
        has_unknown_size = has_unknown_size or size is None
        if size is not None and size > options.most:
            yield Finding(
                at=team,
                field="size",
                message=(
                    f"Team '{team.name}' has {format_people(size)}, "
                    f"which means {show(pairs(size), 'communication paths')} to maintain"
                ),
                summary=f"team '{team.name}' has {format_people(size)}",
                exposure=quotient(size, options.most),
                evidence=(
                    Evidence("people", size),
                    Evidence("pairs", pairs(size)),
                    Evidence("most people", options.most),
                ),
                formula="pairs = people x (people - 1) / 2",
                clears=(Clear("size", options.most, str(options.most), INFO),),
                remedy=f"Split '{team.name}' along an existing service or API boundary.",
            )
    if has_unknown_size:
        raise Unknown("teams.*.size")


@check("LAW141", "component-owned-by-several-teams", severity=WARNING, mentions=("owner",), harm=1, when=1)
def component_owned_by_several_teams(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Several teams own one component, so each waits for the others to fix it.

    What it finds: an `owner` that lists several teams. Names can be separated by commas, semicolons or pipes, or by
    spaces between handles as in a CODEOWNERS file (`@example/shop @example/pay`). "and", "&", "+" and "/" also count as
    separators if each name is a declared team, owns another component, or begins or ends with "team". A channel,
    address or bracketed note after a name isn't counted as a team.

    Why it matters: each team expects the others to fix problems, apply updates and turn down requests. Every change
    involves all of them, and nobody feels responsible for alerts.

    At 3 AM: two teams were paged, and each assumes that the other is working on the problem. Appoint one incident lead
    now.

    How to fix: assign the component to one team, and provide an API for the others. Or split the component.

    When it is wrong: the value is a single team's name that only looks like a list.

    Sources: F. P. Brooks, "The Mythical Man-Month", 1975, chapter 2; M. Skelton and M. Pais, "Team Topologies", 2019,
    chapter 3.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {owner: "team-shop, team-pay"}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {owner: team-shop}
    """
    owner = stated(component.spec, "owner")
    if owner is None or isinstance(component, External | Client):
        raise NotApplicable
    teams = _teams_in_owner(owner, component, analyses)
    if len(teams) < 2:
        return
    yield Finding(
        at=component,
        field="owner",
        message=f"'{component.label}' is owned by {show(len(teams), 'teams')}: {listed_names(teams)}",
        summary=f"{show(len(teams), 'teams')} own '{component.label}'",
        evidence=(Evidence("owners", ", ".join(teams)), Evidence("teams", len(teams))),
        clears=tuple(Clear("owner", team, team, WARNING) for team in teams[:1]),
        remedy=either("Set `owner` to one team, and give the others an API", f"Split '{component.label}'"),
    )


@lru_cache
def _split(separators: re.Pattern[str], owner: str) -> tuple[str, ...]:
    return tuple(name for part in separators.split(owner) if (name := part.strip()))


def _teams_in_owner(owner: str, component: Component, analyses: Analyses) -> list[str]:
    """Return the teams that the text of an `owner` names, in the order of the text."""
    if owner in component.system.teams:
        return [owner]
    without_remarks = re.sub(r"\([^()]*\)", "", owner) if "(" in owner else owner
    parts = _split(_LIST_SEPARATORS, without_remarks)
    listed = [part for part in parts if not _is_contact(part)] or parts
    if len(set(listed)) > 1:
        return list(dict.fromkeys(listed))
    # "Search and discovery" may be one team, so split at joining words only if every part names a team.
    joined = _split(_JOINING_WORDS, owner)
    known_teams = analyses.ownership.names(component.system)
    are_teams = all(
        name in known_teams or name == component.system.spec.owner or _has_team_in_name(name) for name in joined
    )
    is_several = len(set(joined)) > 1 and are_teams
    return list(dict.fromkeys(joined)) if is_several else [owner]


def _is_contact(text: str) -> bool:
    """Return whether the text is a chat channel, a mail address or a link."""
    return text.startswith("#") or "@" in text[1:] or "://" in text


def _has_team_in_name(name: str) -> bool:
    return name.lower().startswith(("team-", "team ")) or name.lower().endswith(("-team", " team"))
