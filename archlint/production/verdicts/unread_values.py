"""Finds the Helm values of safeguards that no template of their chart reads."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from archlint.knowledge.words import words_by_kind
from archlint.production.charts import RELEASE, Path, RenderedChart, sections_of
from archlint.production.parts import Part
from archlint.production.verdicts import NoEffect
from archlint.production.workloads import Workload

_SAFEGUARDS = words_by_kind("safeguard in values")
_SYNONYMS = {key: names for names in _SAFEGUARDS.values() for key in names}
_KINDS = ("Deployment", "StatefulSet", "DaemonSet", "Rollout", "CronJob")


def unread_values(charts: Mapping[str, RenderedChart], workloads: Iterable[Workload]) -> dict[Workload, list[NoEffect]]:
    """Return, by workload, a verdict for each safeguard in its release's values that the chart does not read.

    A value belongs to the workload that is named like its section, or else to the first one.
    """
    releases: dict[str, list[Workload]] = {}
    checked = (workload for workload in workloads if workload.item.plain_kind in _KINDS)
    for workload in sorted(checked, key=lambda workload: _KINDS.index(workload.item.plain_kind)):
        if (release := workload.item.part[RELEASE].text() or "") in charts:
            releases.setdefault(release, []).append(workload)
    by_workload: dict[Workload, dict[str, NoEffect]] = {}
    for release, release_workloads in releases.items():
        for workload, verdict in _verdicts_of_release(charts[release], release_workloads):
            by_workload.setdefault(workload, {})[verdict.name] = verdict  # the highest layer is the one to change
    return {workload: list(verdicts.values()) for workload, verdicts in by_workload.items()}


def _verdicts_of_release(chart: RenderedChart, workloads: Sequence[Workload]) -> Iterator[tuple[Workload, NoEffect]]:
    """Yield the workload and the verdict for each unread or repeated safeguard in the values of one release."""
    partly_read = sections_of(chart.read) | chart.read
    for layer in chart.layers:
        for path, part, because in _unread_safeguards(layer, (), chart.read, partly_read):
            workload = _owner(path, chart, workloads)
            if workload is None:
                continue
            instead = None
            if because == "not-in-chart":
                working_paths = _same_safeguard(path, chart.read)
                if len(working_paths) == 1:
                    if layer.at(*working_paths[0]):
                        continue  # it is a leftover next to the key that works
                    instead = ".".join(working_paths[0])
                if _is_harmless(path[-1], part, workload, workloads, is_chart_default=layer is chart.defaults):
                    continue
            yield workload, NoEffect(".".join(path), because, part.origin, instead)


def _is_harmless(
    key: str, unread: Part, owner: Workload, workloads: Sequence[Workload], *, is_chart_default: bool
) -> bool:
    """Return whether the workloads get an unread value anyway, or it is a chart default that the templates override."""
    rendered = [
        setting.value for workload in workloads for setting in _values_under_keys(workload.item.part, _SYNONYMS[key])
    ]
    if unread.value in rendered or (rendered and is_chart_default):
        return True
    asks_for_one_replica = key in _SAFEGUARDS["replicas"] and unread.value == 1
    return asks_for_one_replica and owner.item.spec["replicas"].integer() in (None, 1)  # 1 is the default


def _owner(path: Path, chart: RenderedChart, workloads: Sequence[Workload]) -> Workload | None:
    """Return the workload that a value is for; None for a value of another chart or of a section that is off.

    That is the workload whose name contains the value's top-level key, or else the first workload.
    """
    values = chart.values
    keys_of_other_charts = chart.foreign
    if path[0] in keys_of_other_charts:
        return None
    if any(chart.is_off(values.at(*path[:end])) for end in range(1, len(path) + 1)):
        return None
    section = path[:-1]
    if not section:
        return workloads[0]
    for workload in workloads:
        if path[0].lower() in workload.item.name:
            return workload
    is_section_of_other_chart = any(values.at(key, *section) for key in keys_of_other_charts)
    return None if is_section_of_other_chart else workloads[0]


def _values_under_keys(part: Part, keys: Sequence[str]) -> Iterator[Part]:
    """Yield the non-empty values under any of these keys, at any depth."""
    for inner in (*part.values(), *part.each()):
        if inner.name in keys and inner.value:
            yield inner
        else:
            yield from _values_under_keys(inner, keys)


def _unread_safeguards(
    values: Part, section_path: Path, read: set[Path], partly_read: set[Path]
) -> Iterator[tuple[Path, Part, str]]:
    """Yield the path, value and reason ("repeated" or "not-in-chart") of each safeguard value without effect.

    `read` has the paths that templates read, including all below them. `partly_read` has the sections above those.
    """
    for key, part in values.items():
        path = (*section_path, key)
        written = part.value_origin
        # A value with an anchor may be read under another key.
        if not part.value or part.is_unknown or written.file.text.startswith("&", written.start):
            continue
        is_safeguard = key in _SYNONYMS
        # In a mapping that is assembled from several files, a repeated key may be a deliberate override.
        is_from_one_file = values.value.files is None
        if is_safeguard and key in values.value.repeated and is_from_one_file:
            yield path, part, "repeated"
        elif path in partly_read or any(path[:end] in read for end in range(len(path))):
            yield from _unread_safeguards(part, path, read, partly_read)
        elif is_safeguard:
            yield path, part, "not-in-chart"


def _same_safeguard(path: Path, read: set[Path]) -> list[Path]:
    """Return the paths at which the chart reads the same safeguard: those in the same section, or else all."""
    synonyms = _SYNONYMS[path[-1]]
    matches = set()
    for read_path in read:
        for length, key in enumerate(read_path, start=1):
            if key in synonyms:
                matches.add(read_path[:length])
    in_same_section = [match for match in matches if match[:-1] == path[:-1]]
    return sorted(in_same_section or matches)
