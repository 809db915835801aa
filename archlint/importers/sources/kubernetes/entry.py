"""Describes one way in which outside requests reach a Service."""

from __future__ import annotations

from msgspec import Struct

from archlint.production.parts import Origin, Part


class Entry(Struct, frozen=True):
    """A Service to which an Ingress, a route or a balancer sends requests from outside.

    `rule` is the route's rule with timeouts and retries. `through` names the ingress class or Gateway.
    """

    service: str
    namespace: str
    origin: Origin
    rule: Part | None = None
    through: Part | None = None
    route: Part | None = None
    """The route, if it is an entry of an IngressRoute."""
    location: tuple[str, str] = ("", "")
    """The host and path of an Ingress rule. Both are empty for a default backend."""
    replaces: str = ""
    """The Service that the rule names, if a canary gets all its traffic."""
    note: str = ""
