"""Turns an objective of another tool into the SLO of a flow."""

from __future__ import annotations

import re

from archlint.importers.drafting import quantities
from archlint.importers.drafting.draft import Draft, Statement
from archlint.importers.drafting.names import slug
from archlint.importers.sources.objectives.indicators import Availability, Indicator, Unclassified, names_availability
from archlint.manifest.names import drafted_flow
from archlint.production.parts import Origin, Part

QUANTILES = {"0.5": "p50", "0.9": "p90", "0.95": "p95", "0.99": "p99", "0.999": "p999"}

_MEASURE_WORDS = frozenset(
    {
        "slo", "slos", "sli", "requests", "request", "availability", "available", "latency", "latencies", "errors",
        "error", "success", "successful", "rate", "ratio", "http", "grpc", "api", "duration", "response", "responses",
        "time", *QUANTILES.values(),
    }
)  # fmt: skip
"""Words of an objective's name that say what is measured, not what the user does."""
_WINDOW_PART = re.compile(r"([0-9]{1,12}) ?([smhdwMQYy])")
_DAY = 86400
_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": _DAY, "w": 7 * _DAY, "M": 30 * _DAY, "Q": 90 * _DAY, "Y": 365 * _DAY}


def flow_of(draft: Draft, service: str, name: str, origin: Origin) -> Statement | None:
    """Add and return the flow of an objective, or None without a service.

    The flow is named after the service, plus any distinctive words of the objective's name.
    """
    entry = slug(service)
    if not entry:
        draft.note("ignored an SLO because it doesn't specify a service", origin)
        return None
    generic_words = {*entry.split("-"), *_MEASURE_WORDS}
    rest = "-".join(word for word in slug(name).split("-") if word not in generic_words)
    draft.component("services", entry, origin)
    flow = draft.top.mapping("flows", f"{entry}-{rest}" if rest else drafted_flow(entry), origin)
    flow.state("entry", entry, origin)
    return flow


def state_goal(draft: Draft, flow: Statement, target: Part, share: float | None, indicator: Indicator) -> bool:
    """Set an objective's availability or latency on a flow. If that fails, add a note and return False.

    `share` is the share of requests that must be good.
    """
    if share is None or not 0 < share <= 1:
        kind = "invalid-target"
        reason = f"`{target.text()}` isn't a valid target"
    elif isinstance(indicator, Unclassified):
        kind = ""
        reason = indicator.why
    elif isinstance(indicator, Availability):
        flow.state("slo.availability", quantities.share(round(share, 9)), target.origin)
        return True
    elif (quantile := QUANTILES.get(f"{indicator.quantile or share:.9g}")) is not None:
        flow.state(f"slo.latency_{quantile}", quantities.duration(indicator.seconds), target.origin)
        return True
    else:
        kind = "unsupported-quantile"
        supported = ", ".join(f"{100 * float(known_quantile):g}%" for known_quantile in QUANTILES)
        reason = (
            f"its latency target covers {100 * (indicator.quantile or share):g}% of requests (supported: {supported})"
        )
    draft.note(f"ignored an SLO because {reason}", target.origin, kind=kind)
    return False


def indicator_from_name(name: str) -> Indicator:
    """Guess the indicator of an objective that has only a name and a target."""
    return Availability() if names_availability(name) else Unclassified("it has no indicator")


def state_window(draft: Draft, flow: Statement, text: str | None, origin: Origin) -> None:
    """Set the SLO window of a flow from a text such as `30d`, `1M` or `1w3d`. Add a note if it is invalid."""
    if text is None:
        return
    seconds = sum(int(count) * _SECONDS[unit.replace("y", "Y")] for count, unit in _WINDOW_PART.findall(text))
    if seconds and not _WINDOW_PART.sub("", text).strip():
        flow.state("slo.window", quantities.duration(seconds), origin)
    else:
        draft.note(f"ignored the invalid SLO window `{text}`", origin, kind="invalid-window")


def texts_below(part: Part) -> str:
    """Join all texts at or below a part. Each source of metrics has its queries in another place."""
    return " ".join([part.text() or "", *(texts_below(inner) for inner in (*part.values(), *part.each()))])


def percent_as_share(part: Part) -> float | None:
    """Return a percentage such as `99.9` as a share of 1, or None if it is no number."""
    number = part.number()
    return None if number is None else number / 100
