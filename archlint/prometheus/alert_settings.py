"""Notes the settings with which the alert rules read the requests that the import has found.

The import tries each convention. The rules ask no server, and try only those of a component's technology.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from archlint.prometheus.matching import MAX_LISTED, Matching, setting_line, toml_line
from archlint.queries.monitoring.promql import metric_of
from archlint.queries.monitoring.series import Requests
from archlint.system.elements import Component


def warn_of_requests_without_alerts(sources: Mapping[Component, Sequence[Requests]], matching: Matching) -> None:
    """Note each component whose requests the rules do not read, with the line of archlint.toml that changes that."""
    history = matching.history
    unread: dict[Component, str] = {}
    for component, candidates in sources.items():
        if component in matching.with_own_metrics:  # that line serves the alerts too, and excludes a `convention`
            continue
        found = next((source for source in candidates if history.exists(source.timed)), candidates[0])
        if not history.spelling.is_stored(metric_of(found.counted)):
            matching.note_of(
                "alerts can't use the request metrics for {}. Configure Prometheus to keep classic histograms, "
                "and to store metric names with underscores and unit suffixes",
                f"'{component.name}'",
            )
        elif all(found.convention.name != usual.convention.name for usual in matching.series(component).served()):
            unread[component] = found.convention.name
    text = "the generated alerts don't use the request metrics for {}. To fix that, set: "
    is_for_all = len(unread) == len(sources) > 1 and len(set(unread.values())) == 1
    if is_for_all and not matching.with_own_metrics:
        for component, convention in unread.items():
            matching.note_of(text + toml_line(["convention"], convention), f"'{component.name}'")
        return
    entries_first = sorted(unread, key=lambda component: not component.entered_by)
    for component in entries_first[:MAX_LISTED]:
        matching.note_of(text + setting_line(component.name, "convention", unread[component]), f"'{component.name}'")
    for component in entries_first[MAX_LISTED:]:
        matching.note_of(text + setting_line("NAME", "convention", unread[component]), f"'{component.name}'")
