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
    entered = sections_of(chart.read) | chart.read
    for layer in chart.layers:
        for path, part, because in _unread_safeguards(layer, (), chart.read, entered):
            workload = _owner(path, chart, workloads)
            read_paths = _same_safeguard(path, chart.read) if because == "not-in-chart" else []
            if workload is None or (len(read_paths) == 1 and layer.at(*read_paths[0])):
                continue  # it is not for these workloads, or a leftover next to the key that works
            rendered = [
                setting.value
                for other in workloads
                for setting in _values_under_keys(other.item.part, _SYNONYMS[path[-1]])
            ]
            is_replaced = part.value in rendered or (rendered and layer is chart.defaults)
            is_default_count = part.value == 1 and workload.item.spec["replicas"].integer() in (None, 1)
            if because == "not-in-chart" and (
                is_replaced or (is_default_count and path[-1] in _SAFEGUARDS["replicas"])
            ):
                continue  # the workload gets this value anyway, or the templates override a chart default
            instead = ".".join(read_paths[0]) if len(read_paths) == 1 else None
            yield workload, NoEffect(".".join(path), because, part.origin, instead)


def _owner(path: Path, chart: RenderedChart, workloads: Sequence[Workload]) -> Workload | None:
    """Return the workload that a value is for; None for a value of another chart or of a section that is off."""
    values = chart.values
    if path[0] in chart.foreign:
        return None
    if any(chart.is_off(values.at(*path[:end])) for end in range(1, len(path) + 1)):
        return None
    section = path[:-1]
    if not section:
        return workloads[0]
    for workload in workloads:
        if path[0].lower() in workload.item.name:
            return workload
    is_section_of_other_chart = any(values.at(key, *section) for key in chart.foreign)
    return None if is_section_of_other_chart else workloads[0]


def _values_under_keys(part: Part, keys: Sequence[str]) -> Iterator[Part]:
    """Yield the non-empty values under any of these keys, at any depth."""
    for inner in (*part.values(), *part.each()):
        if inner.name in keys and inner.value:
            yield inner
        else:
            yield from _values_under_keys(inner, keys)


def _unread_safeguards(
    values: Part, section_path: Path, read: set[Path], entered: set[Path]
) -> Iterator[tuple[Path, Part, str]]:
    """Yield the path, value and reason ("repeated" or "not-in-chart") of each safeguard value without effect.

    Only sections that the chart knows are searched.
    """
    for key, part in values.items():
        path = (*section_path, key)
        written = part.value_origin
        # A value with an anchor may be read under another key.
        if not part.value or part.is_unknown or written.file.text.startswith("&", written.start):
            continue
        is_written = values.value.files is None  # a template may print values after others to override them
        if key in _SYNONYMS and key in values.value.repeated and is_written:
            yield path, part, "repeated"
        elif path in entered or any(path[:end] in read for end in range(len(path))):
            yield from _unread_safeguards(part, path, read, entered)
        elif key in _SYNONYMS:
            yield path, part, "not-in-chart"


def _same_safeguard(path: Path, read: set[Path]) -> list[Path]:
    """Return the paths at which the chart reads the same safeguard: those in the same section, or else all."""
    read_paths = {
        other[: index + 1] for other in read for index, step in enumerate(other) if step in _SYNONYMS[path[-1]]
    }
    return sorted(other for other in read_paths if other[:-1] == path[:-1]) or sorted(read_paths)
