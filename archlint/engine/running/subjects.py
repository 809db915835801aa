"""Maps the annotation of a check's first parameter to the elements of a system that the check visits."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import cache
from itertools import chain

from archlint.system.elements import Element, System

SUBJECTS: dict[str, Callable[[System], Iterable[Element]]] = {
    "System": lambda system: (system,),
    "Component": lambda system: system.components.values(),
    "Service": lambda system: system.services.values(),
    "Datastore": lambda system: system.datastores.values(),
    "Cache": lambda system: system.caches.values(),
    "Broker": lambda system: system.brokers.values(),
    "Topic": lambda system: system.topics.values(),
    "External": lambda system: system.externals.values(),
    "Network": lambda system: system.networks.values(),
    "Client": lambda system: system.clients.values(),
    "Job": lambda system: system.jobs.values(),
    "Call": lambda system: system.calls,
    "Publish": lambda system: system.publishes,
    "Consume": lambda system: system.consumes,
    "Flow": lambda system: system.flows.values(),
    "Transaction": lambda system: system.transactions.values(),
    "Lock": lambda system: system.locks.values(),
    "Ignore": lambda system: system.ignores,
    "Waiver": lambda system: system.waivers,
}

PRODUCTION_SUBJECTS = ("Workload", "Object", "Resource", "Production")
OR_EDITED_FIELD = " | EditedField"
"""Ends the subject of a check of changes that also visits the edits of manifests."""
_FILE_CHANGES = ("Change[Object]", "Change[Resource]", "Change[Object | Resource]", "Revisions")
CODE_SUBJECTS = ("ChangedCode", "UncitedPayment")
"""The edits of application code. Reports never quote their lines."""
_OTHER_CHANGES = ("LostPart", "LessStated", *CODE_SUBJECTS)
CHANGE_SUBJECTS = (*_FILE_CHANGES, *(kind + OR_EDITED_FIELD for kind in _FILE_CHANGES), *_OTHER_CHANGES)
"""These and PRODUCTION_SUBJECTS are what checks visit in the deployment files."""
IN_FILES = "deployed"
"""The `kind` of the elements that wrap these subjects in a run."""

ACCEPTANCE_SUBJECTS = ("Ignore", "Waiver")
"""The subjects of the checks that run last of all. No ignore and no waiver can suppress their findings."""


@cache
def is_subject(kinds: str) -> bool:
    """Return whether the text names kinds of elements that a check can visit, such as "Call | Publish"."""
    return SUBJECTS.keys() >= set(kinds.split(" | "))


@cache
def is_file_subject(kinds: str) -> bool:
    """Return whether a check of these kinds visits deployment files, and not the elements of a system."""
    return kinds in CHANGE_SUBJECTS or set(kinds.split(" | ")) <= set(PRODUCTION_SUBJECTS)


def subjects_of(system: System, kinds: str) -> Iterable[Element]:
    """Return the system's elements of each kind, in manifest order. Raises KeyError for an unknown kind."""
    return chain.from_iterable(SUBJECTS[kind](system) for kind in kinds.split(" | "))
