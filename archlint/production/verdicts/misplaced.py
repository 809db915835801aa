"""Finds keys of safeguards that are in a place where Kubernetes does not know them, are misspelt, or are repeated.

Only these keys are checked, so fields from later Kubernetes versions aren't reported as mistakes.
"""

from __future__ import annotations

from collections.abc import Iterator
from difflib import get_close_matches

from archlint.knowledge.parsing import rows_of
from archlint.production.certainty import is_certain
from archlint.production.parts import Part
from archlint.production.verdicts import NoEffect
from archlint.production.workloads import SCALED, WORKING, Workload

_PROBES = ("livenessProbe", "readinessProbe", "startupProbe")
_ROWS = {place: [key.partition("=") for key in keys.split()] for place, keys in rows_of("safeguard_keys.tsv")}
_KEYS = {place: tuple(key for key, _, _ in keys) for place, keys in _ROWS.items()}
_PROPER_PLACES = {key: place for place, keys in reversed(_KEYS.items()) for key in keys} | {"resources": "a container"}
_DEFAULTS = {key: default for keys in _ROWS.values() for key, _, default in keys if default}
_TYPO_SIMILARITY = 0.9
"""The ratio of difflib that allows one missing or wrong letter."""


def misplaced_keys(workload: Workload) -> Iterator[NoEffect]:
    """Yield a verdict for each safeguard key of a workload that is misplaced, misspelt or repeated."""
    if f"a {workload.kind}" not in _KEYS or workload.is_partial:
        return
    places = list(_places(workload))
    candidates = [(place, mapping) for place, mapping in places if mapping or place != "a probe"]
    filled = [
        (key, bool(mapping[key]))
        for place, mapping in candidates
        for key in _KEYS.get(place, ())
        if _PROPER_PLACES[key] == place
    ]
    # The keys that are set in every place where they belong.
    in_place = {key for key, is_set in filled if is_set} - {key for key, is_set in filled if not is_set}
    for place, mapping in places:
        valid_keys = _KEYS.get(place, ())
        for key, part in mapping.items():
            if key in valid_keys and key not in mapping.value.repeated:  # most keys: nothing below them is walked
                continue
            if not part.value or not is_certain(part):
                continue
            if key in valid_keys:
                # A template may print a value after its own default, to override it.
                if part.file is workload.item.file:
                    yield NoEffect(key, "repeated", part.origin)
            elif key in _DEFAULTS and part.text() == _DEFAULTS[key]:
                continue
            elif key in _PROPER_PLACES and _is_missed(key, workload, in_place):
                yield NoEffect(key, "unknown-key", mapping.written_key(key), _intended_key(key, valid_keys, workload))
                break  # the following keys share its wrong indentation
            elif (
                key not in _PROPER_PLACES
                and (similar := get_close_matches(key, valid_keys, 1, _TYPO_SIMILARITY))
                and not mapping[similar[0]]
            ):
                yield NoEffect(key, "unknown-key", mapping.written_key(key), similar[0])


def _is_missed(key: str, workload: Workload, in_place: set[str]) -> bool:
    """Return whether a misplaced key matters: the workload's kind uses it, and it is not in all its proper places."""
    home = _PROPER_PLACES[key]
    if home in ("a CronJob", "a Job"):
        return workload.kind in WORKING and key not in in_place
    if home in ("a Deployment", "a StatefulSet", "the pod"):
        return key not in in_place and (workload.kind in SCALED or home == "the pod")
    return key not in in_place


def _intended_key(key: str, valid_keys: tuple[str, ...], workload: Workload) -> str | None:
    """Return the key that was probably meant, such as "the replicas field in a Deployment", or None."""
    home = _PROPER_PLACES[key]
    if home in ("a Deployment", "a StatefulSet"):
        home = f"a {workload.kind}"
        if key not in _KEYS[home]:
            # Match on the ending, so that `strategy` and `updateStrategy` suggest each other.
            return next((other for other in valid_keys if other.lower().endswith(key[-8:].lower())), None)
    return f"the {key} field in {home}"


def _places(workload: Workload) -> Iterator[tuple[str, Part]]:
    """Yield each mapping of a workload with the name of its place, such as "a container".

    The name is "" for a mapping in which none of the safeguard keys belongs.
    """
    spec = workload.item.spec
    pod = workload.pod
    strategy = spec["strategy" if workload.kind == "Deployment" else "updateStrategy"]
    yield from ((f"a {workload.kind}", spec), ("the pod", pod), ("affinity", pod["affinity"]))
    yield from (("the strategy", strategy), ("rollingUpdate", strategy["rollingUpdate"]))
    yield from (("", part) for part in (workload.item.part, workload.template, spec["jobTemplate"]))
    yield "a Job", spec.at("jobTemplate", "spec")
    for container in workload.containers:
        yield from (("a container", container), *((key, container[key]) for key in ("resources", "lifecycle")))
        yield from (("requests or limits", container["resources"][key]) for key in _KEYS["resources"])
        for probe in (container[key] for key in _PROBES):
            yield from (("a probe", probe), ("", probe.first("httpGet", "tcpSocket", "exec", "grpc")))
        yield from (("", item) for key in ("ports", "env", "volumeMounts") for item in container[key].each())
