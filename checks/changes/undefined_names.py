"""The findings on references to names that nothing defines."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.fix import Remedy
from archlint.plugin import either
from archlint.production.findings import FileFinding
from archlint.production.identity import CLOUDFORMATION, COMPOSE, KUBERNETES, Address
from archlint.production.model import Reference
from archlint.production.naming import name_address, short_list

_MAX_RELATED = 10
_EFFECTS = {
    "key": "new pods will fail to start",
    "volume": "Kubernetes rejects its pods",
    "port": "requests to it will fail",
    "Service": "requests to it will fail",
}
_WHOLE_SCOPES = {COMPOSE: "the Compose project", CLOUDFORMATION: "the template"}


def undefined_name_findings(references: Sequence[Reference]) -> Iterator[FileFinding]:
    """Yield one finding for each undefined name and each of its users."""
    by_user: dict[tuple[Address, str, str], list[Reference]] = {}
    for use in references:
        by_user.setdefault((use.user, use.kind, use.name), []).append(use)
    for use, *others in by_user.values():
        summary, message, remedy = _describe(use)
        further_places = dict.fromkeys(other.origin for other in others if other.origin != use.origin)
        yield FileFinding(
            at=use.origin,
            about=use.user,
            key=f"{use.kind} {use.name}",
            summary=summary,
            message=message,
            remedy=remedy,
            quoted=(use.name,),
            related=tuple((origin, "also referenced here") for origin in further_places)[:_MAX_RELATED],
        )


def _describe(use: Reference) -> tuple[str, str, Remedy]:
    """Return the summary, message and remedy for a reference."""
    user = use.user.name
    name = use.name
    if use.kind == "peer":
        return (
            f"'{user}' shares no network with '{name}'",
            f"'{user}' has the address of '{name}', but they share no network, so its connections will fail",
            f"Add '{user}' and '{name}' to the same network.",
        )
    if use.kind == "job":
        return (
            f"'{user}' waits for '{name}', which never completes",
            f"'{user}' waits for '{name}' to complete, but '{name}' restarts whenever it ends, so '{user}' won't start",
            f"Set `restart: on-failure` on '{name}'.",
        )
    effect = _EFFECTS[use.kind] if use.user.format == KUBERNETES else "the deploy will fail"
    return (
        f"'{user}' uses the undefined {use.kind} '{name}'",
        f"{name_address(use.user)} uses the {use.kind} '{name}', but {_missing_definition(use)}, so {effect}",
        either("Use a name that is defined", f"Define the {use.kind} '{name}'"),
    )


def _missing_definition(use: Reference) -> str:
    """Return the clause that says where a name is missing."""
    if use.holder is None:
        return "no deployment file defines it"
    if use.holder == use.user:
        return "doesn't define it"
    holder = name_address(use.holder) if use.holder.type else _WHOLE_SCOPES[use.holder.format]
    if use.kind == "port":
        return f"{holder} only declares {short_list([f'`{port}`' for port in dict.fromkeys(use.offered)])}"
    return f"{holder} doesn't define it"
