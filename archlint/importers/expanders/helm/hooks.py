"""Tells a chart's hooks from the objects that keep running."""

from __future__ import annotations

from archlint.production.parts import Part

LONG_RUNNING_KINDS = ("Deployment", "StatefulSet", "DaemonSet", "Rollout")
_RUN_ONCE = ("Job", "Pod")


def is_temporary_hook(document: Part) -> bool:
    """Return whether an object is a hook that runs once or is a test. Other hooks, such as a ConfigMap, stay."""
    events = _events_of(document)
    if events is None:
        return False
    kind = document["kind"].text()
    delete_policy = document["metadata"]["annotations"]["helm.sh/hook-delete-policy"].text() or ""
    is_removed = kind in LONG_RUNNING_KINDS and "hook-succeeded" in delete_policy
    return "test" in events or kind in _RUN_ONCE or is_removed


def is_test_hook(document: Part) -> bool:
    """Return whether only `helm test` creates an object, so that a deploy doesn't."""
    events = _events_of(document)
    return events is not None and all("test" in event for event in events.split(","))


def _events_of(document: Part) -> str | None:
    return document["metadata"]["annotations"].first("helm.sh/hook", "argocd.argoproj.io/hook").text()
