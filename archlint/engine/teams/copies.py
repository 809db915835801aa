"""Turns the manifest of another team into a plain copy that a run can link, or says why it cannot."""

from __future__ import annotations

import datetime
from collections.abc import Container, Iterator, Mapping
from contextlib import suppress

from archlint.common.phrases import listed, listed_fields
from archlint.engine.findings.other_systems import EXPORTED, OtherSystem, UnreadSystem, digest_of_key, digests_left_out
from archlint.engine.request import Request
from archlint.engine.teams.links import DescribedSystem
from archlint.engine.texts import join_with_files
from archlint.files.discovery import Source
from archlint.files.errors import UsageError
from archlint.files.shell import shell_words
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import Loaded
from archlint.manifest.manifest import reads_files
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.reader import Document
from archlint.system.build import COMPONENT_SECTIONS
from archlint.system.workspace import link
lazy from archlint.engine.linting import load_catalogue
lazy from archlint.engine.teams.exporting import export_text

MAX_AGE = datetime.timedelta(days=30)
"""An older copy is named with its date."""
_LANGUAGE_VERSION = 1


def plain_copy(manifest: DescribedSystem, request: Request, of_plugins: Container[str]) -> Source | UnreadSystem:
    """Return the manifest as a plain one. A live one is exported: `request` reads its deployment files."""
    if unread := why_invalid(manifest):
        return unread
    if not reads_files(manifest.loaded.document.data):
        return Source(manifest.file, manifest.source.content, is_other=True)
    try:
        joined, _ = join_with_files(manifest.loaded, request)
    except UsageError:  # its message may quote their files
        reason = f"the deployment files of {manifest.file} don't describe a complete system"
        return UnreadSystem(manifest.name, reason, "use its export, or ask its team to run `archlint check`")
    text = export_text(joined.document, request.today, load_catalogue(request), of_plugins=of_plugins)
    return Source(manifest.file, text.encode(), is_other=True)


def why_invalid(manifest: DescribedSystem) -> UnreadSystem | None:
    """Return why this archlint cannot read the manifest, or None if it can."""
    if manifest.is_ambiguous:
        files = listed([copy.file for copy in (manifest, *manifest.twins)], most=4)
        advice = f"keep one, or name it {manifest.name}.archlint.yaml"
        return UnreadSystem(manifest.name, f"{files} describe the same system", advice)
    loaded = manifest.loaded
    if loaded.manifest is not None and link([loaded]).systems:
        return None
    version = (loaded.document.data or {}).get("archlint")
    if isinstance(version, int) and version > _LANGUAGE_VERSION:
        return UnreadSystem(manifest.name, f"{manifest.file} needs a newer archlint", "update archlint")
    reason = f"{manifest.file} is invalid or needs a newer archlint"
    return UnreadSystem(
        manifest.name, reason, f"run `archlint check --isolated {shell_words(manifest.file)}` for details"
    )


def missing_settings(manifest: DescribedSystem, of_plugins: Mapping[str, str]) -> UnreadSystem | None:
    """Return an `UnreadSystem` if the export omits settings that plugins read, and otherwise None.

    `of_plugins` maps each such setting to the plugin that reads it.
    """
    digests = digests_left_out(manifest.loaded.document)
    keys = sorted(key for key in of_plugins if digest_of_key(key) in digests)
    if not keys:
        return None
    readers = listed(sorted({of_plugins[key] for key in keys}), most=4)
    names = listed_fields(keys, most=4)
    reason = f"its export omits settings needed by {readers}: {names}"
    return UnreadSystem(manifest.name, reason, f"ask its team to run `archlint export` with {readers}")


def describe_copy(manifest: DescribedSystem, today: datetime.date, catalogue: Catalogue) -> OtherSystem:
    """Return the record of a valid copy, with its date if it is old, and with its unknown technologies."""
    notes = list(_old_dates(manifest.loaded, today))[:1]
    if manifest.twins:
        notes.append(f"ignoring {listed([twin.file for twin in manifest.twins], most=4)}")
    data = manifest.loaded.document.data or {}
    components = (fields for section in data.keys() & COMPONENT_SECTIONS for fields in data[section].values())
    technologies = {fields["technology"] for fields in components if "technology" in fields}
    if unknown := sorted(name for name in technologies if not catalogue.recognises(name)):
        notes.append(f"no known limits for {without_credentials(listed(unknown, most=4))}")
    return OtherSystem(manifest.name, "; ".join(notes))


def _old_dates(loaded: Loaded, today: datetime.date) -> Iterator[str]:
    """Yield a phrase such as "exported on 2026-01-31" for each of the manifest's dates that is over `MAX_AGE` ago."""
    assert loaded.manifest is not None
    for words, date in (("exported on", export_date(loaded.document)), ("values as of", loaded.manifest.as_of)):
        if date is not None and today - date > MAX_AGE:
            yield f"{words} {date.isoformat()}"


def export_date(document: Document) -> datetime.date | None:
    """Return the day on which `archlint export` wrote the manifest, or None if it did not."""
    with suppress(ValueError):
        return datetime.date.fromisoformat(str(document.extensions.get((EXPORTED,))))
    return None
