"""Finds the edits of settings and cited code which show that production changes along with a newly declared value."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache, cached_property

from archlint.files.discovery import shown_path
from archlint.gate.diff.owners import owner_of
from archlint.manifest.field_paths import targets_of_link
from archlint.manifest.text.tree import value_at
from archlint.production.changed_settings import ChangedSettings, Setting
from archlint.production.safeguards import path_of
from archlint.source_code.citations.change import code_change_of
from archlint.system.build import COMPONENT_SECTIONS
lazy from archlint.files.revision import Difference
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.gate.snapshots.values import FieldValue


class AccompanyingEdits:
    """The edits outside the manifest of one system."""

    def __init__(self, pair: SystemPair, revision: Difference) -> None:
        self._pair = pair
        self._code = code_change_of(revision)
        self._citations = cache(lambda snapshot: self._code.head_citations(snapshot.manifest))
        self._settings_of = cache(self._find_settings)

    def file_changed_with(self, field: FieldValue) -> str:
        """Return the file in which code or a setting behind the newly set field changes, or "" if there is none."""
        return next(self._files_of_code(field), "") or next(self._files_of_settings(field), "")

    def _files_of_code(self, field: FieldValue) -> Iterator[str]:
        """Yield the files in which the change writes code that the newly set field, or a mapping around it, cites."""
        citations = self._citations(field.snapshot)
        paths = field.path, field.snapshot.written_path(field.path)
        for citation in citations.values:
            if any(path[: len(cited)] == cited for cited in citation.paths for path in paths):
                spans = self._code.written_spans(citations, citation)
                yield from (shown_path(f"{self._code.root}/{span.file.path}") for span in spans)

    def _files_of_settings(self, field: FieldValue) -> Iterator[str]:
        """Yield the files with a changed deployment setting that may determine the newly set field."""
        owner = owner_of(field.path)
        if self._pair.revisions is None or field.path[0] not in COMPONENT_SECTIONS or not owner.keys:
            return
        snapshot = field.snapshot
        targets = targets_of_link(value_at(snapshot.merged, owner.path)) if owner.is_link else []
        target_names = [target.partition("/")[0] for target in targets]
        settings = list(self._settings_of(str(field.path[1])))
        if owner.is_link:
            unrelated = snapshot.kinds.keys() - {field.path[1], *target_names}
            # BANK_TIMEOUT says nothing about a call to another component.
            settings = [
                setting
                for setting in settings
                if _mentions_any(setting, *target_names) or not _mentions_any(setting, *unrelated)
            ]
            settings += self._settings_of_intermediaries(target_names, snapshot)
        yield from (setting.origin.file.name for setting in settings if setting.bears_on(owner.keys))

    def _settings_of_intermediaries(self, targets: list[str], snapshot: SystemSnapshot) -> Iterator[Setting]:
        """Yield the changed settings of the brokers and networks among a link's targets."""
        # A queue or proxy configures the links to it. A service's own settings are about the calls that it makes.
        for name in targets:
            section, _ = snapshot.kinds.get(name, ("", ""))
            if section in ("brokers", "networks"):
                yield from self._settings_of(name)

    def _find_settings(self, name: str) -> list[Setting]:
        """Return the changed deployment settings and environment variables of the component with this head name."""
        base = self._pair.base
        head = self._pair.head
        assert base is not None
        assert head is not None
        assert head.draft is not None
        base_name = next((other for other in base.kinds if self._pair.renamed(other) == name), name)
        variables = self._settings.of_environment(_drafted_name(base, base_name), _drafted_name(head, name))
        return [*self._settings.of_component(name, head.draft.addresses.get(name)), *variables]

    @cached_property
    def _settings(self) -> ChangedSettings:
        """Return the look-up of changed settings, given the addresses whose settings only concern themselves."""
        assert self._pair.revisions is not None
        # A job may work for another component, as a backup job does.
        independent = set()
        for snapshot in (self._pair.base, self._pair.head):
            if not snapshot or not snapshot.draft:
                continue
            for name, address in snapshot.draft.addresses.items():
                section, _ = snapshot.kinds[name]
                if section != "jobs":
                    independent.add(address)
        return ChangedSettings(self._pair.revisions, independent)


def _drafted_name(snapshot: SystemSnapshot, name: str) -> str:
    """Return the name of a component in its deployment files, or "" if they don't have it."""
    if snapshot.draft is None or name not in snapshot.kinds:
        return ""
    section, _ = snapshot.kinds[name]
    path = snapshot.draft.layers.drafted.get((section, name))
    return str(path[1]) if path else ""


def _mentions_any(setting: Setting, *components: str) -> bool:
    """Return whether the setting's last key has the name of one of the components."""
    key = setting.path.rpartition(".")[2]
    return any(f"_{path_of([name])}_" in f"_{key}_" for name in components)
