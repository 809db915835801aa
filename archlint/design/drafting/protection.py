"""Adds what an architecture can provide of confidentiality, integrity and authenticity. The rest is up to the code."""

from __future__ import annotations

from archlint.design.assumed import Assumed
from archlint.design.drafting.fields import MEASURE, Fields
from archlint.design.plan import Plan

_OVER_TLS = frozenset(("Confidentiality", "Integrity", "Authenticity"))
_SECTIONS_WITH_DATA = ("datastores", "caches", "brokers")


def with_protection(plan: Plan, sections: Fields) -> Fields:
    """Return the manifest's sections with the TLS, encryption, checksums and tokens that the requirements need."""
    needs = plan.load.needs
    if not needs & _OVER_TLS:
        return sections
    in_transit: Fields = {"tls": "required"}
    at_rest: Fields = {"encryption_at_rest": True} if "Confidentiality" in needs else {}
    at_rest |= {"checksums": True} if "Integrity" in needs else {}
    updated = sections | {name: _with_settings(sections[name], in_transit) for name in ("networks", "services")}
    updated |= {name: _with_settings(sections[name], in_transit | at_rest) for name in _SECTIONS_WITH_DATA}
    certificate = {
        "name": "edge",
        "on": list(sections["networks"]) or ["api"],
        "renewal": "automatic",
        "alert_before": "30d",
    }
    updated["operations"] = sections["operations"] | {"certificates": [certificate]}
    return _with_identity(updated) if "Authenticity" in needs else updated


def _with_settings(components: Fields, settings: Fields) -> Fields:
    """Return the components, each with these settings added."""
    return {
        name: component | {"settings": component.get("settings", {}) | settings}
        for name, component in components.items()
    }


def _with_identity(sections: Fields) -> Fields:
    """Return the sections with an identity provider added, on which `api` depends outside of requests."""
    identity = {
        "description": "Identity provider (OpenID Connect). 'api' caches the public keys and verifies tokens locally",
        "measured": Assumed({"availability": "99.9%"}, MEASURE),
        "cost": Assumed("none", "the budget excludes third-party fees"),
    }
    api = sections["services"]["api"]
    # The service keeps the public keys and checks tokens itself, so no request waits for the provider.
    dependencies = [*api.get("depends_on", ()), {"on": "token-issuer", "phase": "control", "required": False}]
    return sections | {
        "services": sections["services"] | {"api": api | {"depends_on": dependencies}},
        "externals": sections["externals"] | {"token-issuer": identity},
    }
