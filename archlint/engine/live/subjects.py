"""Collects the subjects that checks visit in the deployment files of one system."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.engine.live.deployed import DeployedRevision
from archlint.engine.running.file_checks import FileSubject, FileSubjects
from archlint.engine.running.subjects import CHANGE_SUBJECTS, OR_EDITED_FIELD
from archlint.plugin import Check, System
from archlint.production.changes import Revisions
from archlint.production.identity import NOWHERE, Address
from archlint.production.objects import Object
from archlint.production.parts import Origin
from archlint.production.resources import Resource
from archlint.production.workloads import Workload


class SubjectFinder:
    def __init__(self, system: System, now: DeployedRevision, checks: Iterable[Check]) -> None:
        self._system = system
        self._now = now
        self._kinds = {check.subject for check in checks}

    def deployed(self) -> FileSubjects:
        """Return the production and its workloads, objects and resources as subjects, by kind."""
        production = self._now.production
        members_by_kind: dict[str, Iterable[Workload | Object | Resource]] = {
            "Workload": production.workloads,
            "Object": production.in_all_clusters(),
            "Resource": production.resources,
        }
        by_kind = {"Production": [self._subject(NOWHERE, None, production)]}
        for kind, members in members_by_kind.items():
            by_kind[kind] = [self._subject(member.address, member.origin, member, production) for member in members]
        # A check may take a union, such as "Object | Resource".
        for union in self._kinds:
            kinds = union.split(" | ")
            if set(kinds) <= by_kind.keys():
                by_kind[union] = [subject for kind in kinds for subject in by_kind[kind]]
        return FileSubjects(self._system, by_kind, (production,), self._subject)

    def changes(self, before: DeployedRevision) -> FileSubjects:
        """Return the pair of revisions, and the changes since `before`, as subjects by kind.

        A kind is the type that a check takes, such as "Revisions" or "Change[Object]".
        """
        revisions = Revisions(before.production, self._now.production)
        # The change as a whole has neither an address nor a place in a file.
        whole = [self._subject(NOWHERE, None, revisions)]
        by_kind = {"Revisions": whole, f"Revisions{OR_EDITED_FIELD}": whole}
        for kind in self._kinds.intersection(CHANGE_SUBJECTS):
            by_kind.setdefault(kind, list(self._changes(kind, revisions)))
        return FileSubjects(self._system, by_kind, (revisions.before, revisions.after), self._subject)

    def _changes(self, kind: str, revisions: Revisions) -> Iterator[FileSubject]:
        """Yield a subject for each changed object or resource that this kind of subject includes."""
        for change in revisions.changes:
            changed_type = "Object" if change.is_of_object else "Resource"
            if changed_type in kind:  # a kind is a check's annotation, such as "Change[Object | Resource]"
                yield self._subject(change.address, None, change, revisions)

    def _subject(self, address: Address, origin: Origin | None = None, *arguments: object) -> FileSubject:
        """Return the subject for an address. Its path is that of its component, or else `files["<address>"]`."""
        if address is NOWHERE:
            return FileSubject(self._system, (), address, origin, arguments)
        address = self._now.production.lasting(address)
        path = self._now.drafted.path_of(address) or ("files", str(address))
        return FileSubject(self._system, path, address, origin, arguments)
