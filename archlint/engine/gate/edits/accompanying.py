"""Finds the edits of deployment settings and cited code which show that production changes along with a blank."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache, cached_property
from typing import TYPE_CHECKING

from archlint.citations.change import CodeChange
from archlint.engine.gate.edits.owners import owner_of
from archlint.files.discovery import shown_path
from archlint.manifest.field_paths import targets_of_link
from archlint.manifest.text.tree import value_at
from archlint.production.changed_settings import ChangedSettings, Setting
from archlint.production.safeguards import path_of
from archlint.system.build import COMPONENT_SECTIONS

if TYPE_CHECKING:
    from archlint.engine.gate.loading.values import Field
    from archlint.engine.gate.loading.versions import Version
    from archlint.engine.gate.matching.systems import SystemPair
    from archlint.files.revision import Difference


class AccompanyingEdits:
    """The edits outside the manifest of one system."""

    def __init__(self, pair: SystemPair, revision: Difference) -> None:
        self._pair = pair
        self._code = CodeChange(revision)
        self._citations = cache(lambda version: self._code.head_citations(version.manifest))
        self._settings_of = cache(self._find_settings)

    def file_changed_with(self, blank: Field) -> str:
        """Return the file in which code or a setting behind the newly set field changes, or "" if there is none."""
        if blank.origin is not None and blank.origin.is_measured:
            return ""
        return next(self._files_of_code(blank), "") or next(self._files_of_settings(blank), "")

    def _files_of_code(self, blank: Field) -> Iterator[str]:
        citations = self._citations(blank.version)
        paths = blank.path, blank.version.written_path(blank.path)
        for value in citations.values:
            if any(path[: len(cited)] == cited for cited in value.paths for path in paths):
                spans = self._code.written_spans(citations, value)
                yield from (shown_path(f"{self._code.root}/{span.file.path}") for span in spans)

    def _files_of_settings(self, blank: Field) -> Iterator[str]:
        """Yield the files with a changed deployment setting that may determine the newly set field."""
        owner = owner_of(blank.path)
        if self._pair.revisions is None or blank.path[0] not in COMPONENT_SECTIONS or not owner.keys:
            return
        version = blank.version
        targets = targets_of_link(value_at(version.merged, owner.path)) if owner.is_link else []
        hosts = [target.partition("/")[0] for target in targets]
        settings = list(self._settings_of(str(blank.path[1])))
        if owner.is_link:
            unrelated = version.kinds.keys() - {blank.path[1], *hosts}
            # BANK_TIMEOUT says nothing about a call to another component.
            settings = [
                setting
                for setting in settings
                if _mentions_any(setting, *hosts) or not _mentions_any(setting, *unrelated)
            ]
        # A queue or proxy configures the links to it. A service's own settings are about the calls that it makes.
        for host in hosts:
            section, _ = version.kinds.get(host, ("", ""))
            if section not in ("brokers", "networks"):
                continue
            settings += self._settings_of(host)
        yield from (setting.origin.file.name for setting in settings if setting.bears_on(owner.keys))

    def _find_settings(self, name: str) -> list[Setting]:
        old = self._pair.old
        new = self._pair.new
        assert old is not None
        assert new is not None
        assert new.draft is not None
        old_name = next((other for other in old.kinds if self._pair.renamed(other) == name), name)
        variables = self._settings.of_environment(_drafted_name(old, old_name), _drafted_name(new, name))
        return [*self._settings.of_component(name, new.draft.addresses.get(name)), *variables]

    @cached_property
    def _settings(self) -> ChangedSettings:
        assert self._pair.revisions is not None
        # A job may work for another component, as a backup job does.
        independent = {
            address
            for version in (self._pair.old, self._pair.new)
            if version and version.draft
            for name, address in version.draft.addresses.items()
            if version.kinds[name][0] != "jobs"
        }
        return ChangedSettings(self._pair.revisions, independent)


def _drafted_name(version: Version, name: str) -> str:
    """Return the name of a component in its deployment files, or "" if they don't have it."""
    if version.draft is None or name not in version.kinds:
        return ""
    path = version.draft.layers.drafted.get((version.kinds[name][0], name))
    return str(path[1]) if path else ""


def _mentions_any(setting: Setting, *components: str) -> bool:
    """Return whether the setting's last key has the name of one of the components."""
    key = setting.path.rpartition(".")[2]
    return any(f"_{path_of([name])}_" in f"_{key}_" for name in components)
