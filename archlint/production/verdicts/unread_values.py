"""Values of safeguards that no template of their chart reads."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from archlint.knowledge.words import words_by_kind
from archlint.production.charts import RELEASE, Path, RenderedChart, sections_of
from archlint.production.parts import Part
from archlint.production.verdicts import NoEffect
from archlint.production.workloads import Workload

_SAFEGUARDS = words_by_kind("safeguard in values")
_NAMES = {key: names for names in _SAFEGUARDS.values() for key in names}
_KINDS = ("Deployment", "StatefulSet", "DaemonSet", "Rollout", "CronJob")


def unread_values(charts: Mapping[str, RenderedChart], workloads: Iterable[Workload]) -> dict[Workload, list[NoEffect]]:
    """Each value goes to the workload of its release that is named as its section, or to the first one."""
    releases: dict[str, list[Workload]] = {}
    judged = (workload for workload in workloads if workload.item.plain_kind in _KINDS)
    for workload in sorted(judged, key=lambda workload: _KINDS.index(workload.item.plain_kind)):
        if (release := workload.item.part[RELEASE].text() or "") in charts:
            releases.setdefault(release, []).append(workload)
    found: dict[Workload, dict[str, NoEffect]] = {}
    for release, own in releases.items():
        for workload, verdict in _of_release(charts[release], own):
            found.setdefault(workload, {})[verdict.name] = verdict  # the highest layer is the one to change
    return {workload: list(verdicts.values()) for workload, verdicts in found.items()}


def _of_release(chart: RenderedChart, workloads: Sequence[Workload]) -> Iterator[tuple[Workload, NoEffect]]:
    entered = sections_of(chart.read) | chart.read
    for layer in chart.layers:
        for path, part, because in _unread(layer, (), chart.read, entered):
            workload = _owner(path, chart, workloads)
            others = _same_safeguard(path, chart.read) if because == "not-in-chart" else []
            if workload is None or (len(others) == 1 and layer.at(*others[0])):
                continue  # it is not for these workloads, or a leftover next to the key that works
            rendered = [own.value for other in workloads for own in _below(other.item.part, _NAMES[path[-1]])]
            is_replaced = part.value in rendered or (rendered and layer is chart.defaults)
            is_one = part.value == 1 and workload.item.spec["replicas"].integer() in (None, 1)
            if because == "not-in-chart" and (is_replaced or (is_one and path[-1] in _SAFEGUARDS["replicas"])):
                continue  # the templates say the same or have replaced a default, or it gets that anyway
            instead = ".".join(others[0]) if len(others) == 1 else None
            yield workload, NoEffect(".".join(path), because, part.origin, instead)


def _owner(path: Path, chart: RenderedChart, workloads: Sequence[Workload]) -> Workload | None:
    """None for a value of another chart, or of a section that is off."""
    values, section = chart.values, path[:-1]
    if path[0] in chart.foreign or any(chart.is_off(values.at(*path[:end])) for end in range(1, len(path) + 1)):
        return None
    named = [workload for workload in workloads if section and path[0].lower() in workload.item.name]
    if section and not named and any(values.at(key, *section) for key in chart.foreign):
        return None
    return (named or workloads)[0]


def _below(part: Part, keys: Sequence[str]) -> Iterator[Part]:
    for inner in (*part.values(), *part.each()):
        yield from [inner] if inner.name in keys and inner.value else _below(inner, keys)


def _unread(values: Part, above: Path, read: set[Path], entered: set[Path]) -> Iterator[tuple[Path, Part, str]]:
    """Only in sections that the chart knows. A value with an anchor may be read under another key."""
    for key, part in values.items():
        path, written = (*above, key), part.value_origin
        if not part.value or part.is_unknown or written.file.text.startswith("&", written.start):
            continue
        is_written = values.value.files is None  # a template may print values after others to override them
        if key in _NAMES and key in values.value.repeated and is_written:
            yield path, part, "repeated"
        elif path in entered or any(path[:end] in read for end in range(len(path))):
            yield from _unread(part, path, read, entered)
        elif key in _NAMES:
            yield path, part, "not-in-chart"


def _same_safeguard(path: Path, read: set[Path]) -> list[Path]:
    """Where the chart reads it: in the same section, else in any."""
    found = {other[: at + 1] for other in read for at, step in enumerate(other) if step in _NAMES[path[-1]]}
    return sorted(other for other in found if other[:-1] == path[:-1]) or sorted(found)
