"""Drafts a scheduled dump of a database as its backup."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.sources.kubernetes.cron import state_backup_interval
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
    if not job.item.spec["suspend"].flag():
        state_backup_interval(store, schedule.text() or "", schedule.origin.noted(f"dumped by '{job.name}'"))
