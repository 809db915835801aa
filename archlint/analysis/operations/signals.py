"""Finds what monitoring signals measure, from the names that people and tools give them."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Literal

_REQUEST_WORDS = r"\b(slos?|slis?|red|apm)\b|burn|golden|apdex|synthetic"
_MACHINE_WORDS = r"\b(cpu|disk|gc|io|replica|replication)\b"
"""Times and errors after these words are about machines, not about requests."""
_SIGNAL_PATTERNS = {
    "errors": (
        rf"{_REQUEST_WORDS}|\berr|error|fail|fault|exception|success|availab|5 ?xx|\b50\d|status|uptime|black ?box"
        r"|(response|http) code"
    ),
    "latency": _REQUEST_WORDS + r"|latenc|duration|p\d\d|respon(?!se (code|size|status))|slow|\btim(e|es|ing)\b|ttfb",
    "lag": r"lag\b|\bage\b|oldest|backlog|queue|depth|fresh|stale|delay|complet|pending|messages|end to end|e2e",
    "saturation": (
        r"satur|utili[sz]|usage|cpu|memory|heap|disk|iops|queue|pool|capacity|backlog|connections|golden|throttl|thread"
        r"|concurren|in ?flight|busy|headroom|pressure|load av|\b(lag|used?|mem)\b"
    ),
}


def shows(signals: Iterable[str], what: Literal["errors", "latency", "lag", "saturation"]) -> bool:
    """Return whether the name of any signal suggests that it measures `what`.

    Names are matched word by word: `TargetResponseTime` is a time, and `uptime` is not.
    """
    spaced = (re.sub(r"(?<=[a-z])(?=[A-Z])|[^A-Za-z0-9]+", " ", name).lower() for name in signals)
    # Remove machine metrics such as "disk read latency", which say nothing about requests.
    if what in ("errors", "latency"):
        spaced = (re.sub(_MACHINE_WORDS + r"( (read|write|pause|wait))? \w+", "", name) for name in spaced)
    return any(re.search(_SIGNAL_PATTERNS[what], name) for name in spaced)
