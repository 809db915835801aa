"""Finds autoscalers, budgets and placement rules that miss the pods which they are meant for."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from difflib import get_close_matches

from archlint.common.name_words import words_of_name
from archlint.production.certainty import is_certain
from archlint.production.naming import name_object
from archlint.production.objects import Object, Objects
from archlint.production.placement import anti_affinities, is_placement_certain, kept_apart
from archlint.production.selectors import Labelled, Selector, selector_of
from archlint.production.verdicts import NoEffect
from archlint.production.workloads import SCALED, Workload

_TYPO_SIMILARITY = 0.85
"""The ratio of difflib that allows one missing or wrong letter in a word."""


class Strays[W: Workload]:
    """Finds the workload that a safeguard is meant for, although it names or selects none."""

    def __init__(self, pods: Labelled[W], objects: Objects, *, is_all_read: bool) -> None:
        self._pods = pods
        self._is_all_read = is_all_read
        # Placeholder names or duplicate objects show that the files are still templates or patches.
        self._is_rendered = not objects.templates and not objects.twice

    def autoscaler(self, item: Object, is_scaled: Callable[[W], object]) -> tuple[W, NoEffect] | None:
        """Return the workload that an autoscaler without a target is probably meant for, with a verdict, or None."""
        target = item.spec["scaleTargetRef"]
        # Resources of operators can be scaled too, so other kinds are not checked.
        if not is_certain(target) or target["kind"].text() not in (None, *SCALED):
            return None
        intended = self._intended_workload(
            item, [target["name"].text() or ""], lambda workload: workload.kind in SCALED and not is_scaled(workload)
        )
        if intended is None:
            return None
        instead = name_object(intended.item)
        return intended, NoEffect("scaleTargetRef", "no-target", target["name"].origin, instead)

    def budget(
        self, item: Object, selector: Selector | None, has_none: Callable[[W], bool]
    ) -> tuple[W, NoEffect] | None:
        """Return the likely workload of a PodDisruptionBudget that selects no pods, with a verdict, or None.

        `has_none` tells whether a workload has no budget.
        """
        intended = self._intended_workload(item, selector.values if selector else [item.name], has_none)
        verdict = NoEffect("PodDisruptionBudget", "selects-nothing", item.spec["selector"].origin)
        return None if intended is None else (intended, verdict)

    def placement(self, workload: W) -> Iterator[NoEffect]:
        """Yield a verdict for each spread constraint or anti-affinity that misses the workload's own pods."""
        if workload.is_partial or not is_placement_certain(workload):
            return
        for constraint in workload.pod["topologySpreadConstraints"].each():
            selector = selector_of(constraint["labelSelector"])
            if selector is None or not selector.selects(workload.labels):
                yield NoEffect("topologySpreadConstraints", "selects-nothing", constraint["labelSelector"].origin)
        if any(kept_apart(workload)):
            return
        # An anti-affinity may target other pods, so only report one that nearly matches the workload's own.
        for _, term in anti_affinities(workload):
            selector = selector_of(term["labelSelector"])
            selects_nothing = selector is None or not self._pods.selected(workload.namespace, selector)
            names_own_pods = self._resembles(workload, selector.values if selector else ())
            if selects_nothing and names_own_pods and not term.first("namespaces", "namespaceSelector"):
                yield NoEffect("podAntiAffinity", "selects-nothing", term["labelSelector"].origin)

    def _intended_workload(
        self, safeguard: Object, names: Sequence[str], lacks_safeguard: Callable[[W], bool]
    ) -> W | None:
        """Return the workload that a safeguard, such as an autoscaler, was probably meant for, or None.

        Among those that lack one, prefer the safeguard's namesake, and then the shortest name that resembles `names`.
        If some files weren't read, the real target may be there, so a resemblance only counts in the same file.
        """
        unprotected = [
            workload
            for workload in self._pods.selected(safeguard.namespace, Selector({}))
            if self._is_fully_known(workload) and lacks_safeguard(workload)
        ]
        same_name = [workload for workload in unprotected if workload.item.name == safeguard.name]
        nearby = (workload for workload in unprotected if self._is_all_read or workload.item.file is safeguard.file)
        fitting = same_name or [workload for workload in nearby if self._resembles(workload, names)]
        return min(fitting, key=lambda workload: len(workload.item.name), default=None)

    def _resembles(self, workload: Workload, names: Sequence[str]) -> bool:
        """Return whether each word of `names` is, or nearly is, in the workload's name or label values."""
        words = _words((workload.item.name, *workload.labels.values()))
        return self._is_fully_known(workload) and all(
            get_close_matches(word, words, 1, _TYPO_SIMILARITY) for word in _words(names)
        )

    def _is_fully_known(self, workload: Workload) -> bool:
        """Return whether all objects are rendered, and the workload is complete and has known labels."""
        return self._is_rendered and not workload.is_partial and is_certain(workload.pod_labels)


def _words(names: Iterable[str]) -> set[str]:
    """Return the lower-case words of all names."""
    return {word for name in names for word in words_of_name(name, digits="attach", camel_case=False)}


def unrequested(workload: Workload, shares: Iterable[tuple[str, str | None]]) -> Iterator[NoEffect]:
    """Yield a verdict for each container without a request that its autoscaler needs. One such container stops it.

    `shares` are the resources whose requests the autoscaler needs, each with the only container that counts.
    """
    # Pod-level resources can replace the containers' requests.
    if workload.pod["resources"]:
        return
    for resource, only_container in shares:
        for container in workload.containers:
            resources = container["resources"]
            is_requested = resources["requests"][resource] or resources["limits"][resource]
            if only_container in (None, container["name"].text()) and not is_requested:
                yield NoEffect(f"autoscaling on {resource}", "no-request", container.origin)
