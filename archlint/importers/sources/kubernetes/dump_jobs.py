"""Drafts a scheduled dump of a database as its backup."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.sources.kubernetes.cron import interval
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.dumps import dumped_engines


def state_dumps(workloads: Iterable[Workload], draft: Draft) -> None:
    """Record that each job which dumps a store only reads it, and how often the store is backed up."""
    for job in workloads:
        engines = dumped_engines(job.item)
        if engines:
            for name, call in job.at.items("calls"):
                store = draft.find(name)
                if store is not None and str(store.stated("technology")).partition("@")[0] in engines:
                    call.state("access", "read", job.origin.noted("it dumps the data"))
                    _state_backup(store, job)


def _state_backup(store: Component, job: Workload) -> None:
    schedule = job.item.spec["schedule"]
    every = interval(schedule.text() or "")
    if every is None or job.item.spec["suspend"].flag():
        return
    if store.stated("backup") == "none":  # its operator makes none
        store.retract("backup")
    if store.stated("backup.every") is None:
        store.state("backup.every", every, schedule.origin.noted(f"dumped by '{job.name}'"))
