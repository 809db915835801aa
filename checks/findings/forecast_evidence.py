"""Evidence rows for forecasts. They keep the exact value, but their text is no more precise than the message."""

from __future__ import annotations

from archlint.analysis.limits.forecasts import DISTANT, Forecast
from archlint.plugin import Evidence


class _DistantEvidence(Evidence, frozen=True):
    @property
    def text(self) -> str:
        return f"{DISTANT} from now"


def forecast_evidence(name: str, value: float | str, forecast: Forecast) -> Evidence:
    """Return the row for a forecast's date, or for the time until then."""
    return _DistantEvidence(name, value) if forecast.is_distant else Evidence(name, value)
