"""Translates the retry conditions of Envoy and Istio."""

from __future__ import annotations

from collections.abc import Mapping

RETRIED: Mapping[str, tuple[str, ...]] = frozendict(
    {
        # Envoy's `5xx` covers every 5xx response, and also getting no response.
        "5xx": ("5xx", "connect", "reset", "timeout"),
        "gateway-error": ("5xx",),
        "reset": ("reset", "timeout"),
        "reset-before-request": ("reset",),
        "connect-failure": ("connect",),
        "refused-stream": ("reset",),
        "retriable-4xx": ("conflict",),
        "http3-post-connect-failure": ("connect",),
        # Of gRPC.
        "unavailable": ("5xx",),
        "internal": ("5xx",),
        "deadline-exceeded": ("timeout",),
        "resource-exhausted": ("429",),
        "429": ("429",),
        "409": ("conflict",),
    }
)
_NOT_HANDLED = ("reset-before-request", "refused-stream", "unavailable")
_ORDER = ("connect", "timeout", "5xx", "429", "reset", "conflict")


def retried_on(text: str) -> list[str]:
    """Translate a list of retry conditions such as `5xx,reset,503` into the words of the manifest."""
    conditions: set[str] = set()
    for word in text.replace(" ", "").lower().split(","):
        if len(word) == 3 and word.startswith("5") and word.isdigit():
            conditions.add("5xx")
        conditions.update(RETRIED.get(word, ()))
    return [word for word in _ORDER if word in conditions]


def resends(text: str) -> bool:
    """Return whether these retry conditions repeat an HTTP request that the server may have handled."""
    words = (word for word in text.replace(" ", "").lower().split(",") if word not in _NOT_HANDLED)
    return not {"timeout", "5xx", "reset"}.isdisjoint(retried_on(",".join(words)))
