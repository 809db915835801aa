"""Suggests the settings that make the alert rules read the request metrics that the import found.

The import tests every convention. The rules are generated offline, and only use those of a component's technology.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from archlint.prometheus.matching import MAX_LISTED, Matching, setting_line, toml_line
from archlint.queries.monitoring.promql import metric_of
from archlint.queries.monitoring.series import Requests
from archlint.system.elements import Component


def warn_of_requests_without_alerts(sources: Mapping[Component, Sequence[Requests]], matching: Matching) -> None:
    """Warn about components whose request metrics the generated alerts would miss, and suggest a setting."""
    missed_conventions = _conventions_missed_by_alerts(sources, matching)
    text = "the generated alerts don't use the request metrics for {}. To fix that, set: "
    one_setting_fits_all = len(missed_conventions) == len(sources) > 1 and len(set(missed_conventions.values())) == 1
    if one_setting_fits_all and not matching.with_own_metrics:
        for component, convention in missed_conventions.items():
            matching.note_of(text + toml_line(["convention"], convention), f"'{component.name}'")
        return
    entries_first = sorted(missed_conventions, key=lambda component: not component.entered_by)
    for component in entries_first[:MAX_LISTED]:
        matching.note_of(
            text + setting_line(component.name, "convention", missed_conventions[component]), f"'{component.name}'"
        )
    # A placeholder name lets the remaining components share one note.
    for component in entries_first[MAX_LISTED:]:
        matching.note_of(
            text + setting_line("NAME", "convention", missed_conventions[component]), f"'{component.name}'"
        )


def _conventions_missed_by_alerts(
    sources: Mapping[Component, Sequence[Requests]], matching: Matching
) -> dict[Component, str]:
    """Return each component's metric convention if the alerts don't query it. Note metrics that no alert can read."""
    history = matching.history
    missed_conventions: dict[Component, str] = {}
    for component, candidates in sources.items():
        if component in matching.with_own_metrics:  # another note already suggests settings that cover the alerts
            continue
        best_source = next((source for source in candidates if history.exists(source.timed)), candidates[0])
        if not history.spelling.is_stored(metric_of(best_source.counted)):
            matching.note_of(
                "alerts can't use the request metrics for {}. Configure Prometheus to keep classic histograms, "
                "and to store metric names with underscores and unit suffixes",
                f"'{component.name}'",
            )
        elif all(best_source.convention.name != usual.convention.name for usual in matching.series(component).served()):
            missed_conventions[component] = best_source.convention.name
    return missed_conventions
