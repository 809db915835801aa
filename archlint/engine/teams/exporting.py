"""Writes a system as one plain manifest that stands alone, and may leave its repository."""

from __future__ import annotations

import datetime
import re
from collections.abc import Container, Iterable, Iterator
from operator import attrgetter
from typing import Any

from archlint.engine.findings.other_systems import (
    ACCEPTED,
    DRAFTED,
    EXPORTED,
    LEFT_OUT,
    AcceptedRisk,
    digest_of_key,
    digests_left_out,
)
from archlint.engine.findings.sites import Site
from archlint.engine.suppression.reach import SuppressionScope
from archlint.engine.teams.accepted_risks import as_export_entry
from archlint.engine.teams.exported_settings import settings_that_are_read
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.layers import FROM
from archlint.manifest.origins import (
    COMMON,
    FROM_ADDRESS,
    ORIGINS,
    RATE_ONLY,
    elements_with_origins,
    origins_of,
    place_of_origin,
)
from archlint.manifest.text.credentials import HIDDEN, holds_credentials, names_a_secret, without_credentials
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import TreeCopy
from archlint.manifest.text.writing import flow, scalar

_LINE_WIDTH = 120
_PRIVATE_FIELDS = frozenset({"description", "tags"})
"""Free text for the team itself. No calculation depends on it."""
_KEY_FIELDS = frozenset({"key", "partition_key", "name", "by"})
"""They name parts of records or requests, such as `/tenant/id`. Checks compare them, and they are no files."""
_NAMED_ENTRIES = frozenset({"topics", "operations", "regions", "experiments", "settings", "limits", "no_effect"})
"""The fields whose keys are names that the team or a technology chooses."""
_LOCAL_PATH = re.compile(
    r"(?<![\w:/.*-])(?:file:/*|~|\.{1,2}|[A-Za-z]:)?[/\\][\w.-]+[/\\][^\s,;)`'\"]*"
    r"|(?<![\w:/.*-])(?:file:/*|~/|\.{1,2}/)[^\s,;)`'\"]+"
    r"|(?<![\w:/.-])[\w./-]+\.(?:ya?ml|json|toml|tf|tfvars|hcl|tpl|env|md|pdf|conf|properties|py|js|ts|go|rb|java)\b(?::\d+)?"
)
_KIND_OF_ORIGIN = re.compile(
    rf"default of [^,/\\]+|measured(?: on)? \d{{4}}-\d\d-\d\d|{FROM_ADDRESS}|{RATE_ONLY}|[a-z]+"
)


def export_text(
    document: Document,
    today: datetime.date,
    catalogue: Catalogue,
    site: Site | None = None,
    accepted: Iterable[AcceptedRisk] = (),
    of_plugins: Container[str] = (),
) -> str:
    """Return the text of the export of a valid manifest. A live one must be joined with its files.

    `site` says which production these describe. `accepted` are the risks that it accepts, also in other systems.
    `of_plugins` are the keys of the settings that plugins read.
    """
    data = _with_origins(document)
    data = _with_settings_that_are_read(data, catalogue, of_plugins)
    data = _public(data, path=())
    data.pop(FROM, None)  # `from: none` only concerns the team's own gate
    data["system"] = {"name": data["system"]["name"], **data["system"]}  # name first, for a quick text search

    data["waivers"] = list(_waivers_for(data.get("waivers", ()), site))
    data[ACCEPTED] = [
        _public(as_export_entry(risk), (ACCEPTED, 0)) for risk in sorted(accepted, key=attrgetter("identity"))
    ]

    # Omitted settings are listed by digest. If the source is itself an export, keep its list too.
    left_out = map(digest_of_key, settings_left_out(document, catalogue, of_plugins))
    data[LEFT_OUT] = sorted({*left_out, *digests_left_out(document)})
    return _export_as_yaml(data, document, today)


def _export_as_yaml(data: dict[str, Any], document: Document, today: datetime.date) -> str:
    """Return the YAML of an export: a header with its version and dates, then each section that isn't empty."""
    header = {"archlint": data["archlint"], EXPORTED: today.isoformat(), "as_of": data.get("as_of", today.isoformat())}
    if document.layers is not None:  # the manifest was joined with deployment files
        header[DRAFTED] = sorted(document.layers.configured)
    sections = header | {section: content for section, content in data.items() if content not in ({}, [])}
    return "".join(f"{line}\n" for key, value in sections.items() for line in _lines(key, value, depth=0))


def settings_left_out(document: Document, catalogue: Catalogue, of_plugins: Container[str]) -> list[str]:
    """Return the sorted, distinct keys of the settings that an export omits, with credentials redacted."""
    keys: set[str] = set()
    for _, settings in settings_in(document.data or {}, ()):
        keys |= settings.keys() - _public_settings(settings, catalogue, of_plugins).keys()
    return sorted(set(map(without_credentials, keys)))


def _with_settings_that_are_read(
    data: dict[str, Any], catalogue: Catalogue, of_plugins: Container[str]
) -> dict[str, Any]:
    """Return the data with only the public settings."""
    tree = TreeCopy(data)
    for holder, settings in settings_in(data, ()):
        tree.put((*holder, "settings"), _public_settings(settings, catalogue, of_plugins))
    return tree.data


def settings_in(value: object, path: Path) -> Iterator[tuple[Path, dict[str, Any]]]:
    """Yield each mapping of settings, with the path of the element that has it."""
    if not isinstance(value, dict):
        return
    for key, inner in value.items():
        # Directly under a section, or under a field such as `topics`, keys are the team's own names and not fields.
        is_field = len(path) > 1 and path[-1] not in _NAMED_ENTRIES
        if key == "settings" and is_field and isinstance(inner, dict):
            yield path, inner
        else:
            yield from settings_in(inner, (*path, key))


def _public_settings(settings: dict[str, Any], catalogue: Catalogue, of_plugins: Container[str]) -> dict[str, Any]:
    """Return the settings that some check reads, unless they hold a credential or a local path."""
    read = settings_that_are_read(settings, catalogue, of_plugins)
    return {key: value for key, value in read.items() if not _is_secret_setting(key, str(value))}


def _is_secret_setting(key: str, value: str) -> bool:
    return names_a_secret(key) or holds_credentials(f"{key} {value}") or _LOCAL_PATH.search(value) is not None


def _waivers_for(waivers: Iterable[dict[str, Any]], site: Site | None) -> Iterator[dict[str, Any]]:
    """Yield the waivers that apply to the exported production, without `productions`, as an export has only one."""
    for waiver in waivers:
        productions = tuple(waiver.get("productions", ()))
        if not productions or (site is not None and SuppressionScope(productions=productions).covers(site)):
            yield {key: value for key, value in waiver.items() if key != "productions"}


def _with_origins(document: Document) -> dict[str, Any]:
    """Return the data with explicit `origins`, so that other teams don't take guesses and defaults for facts."""
    data = document.data or {}
    origins_by_element: dict[Path, dict[str, str]] = {
        element_path: {} for element_path, _ in elements_with_origins(data)
    }
    is_plain_manifest = document.layers is None  # otherwise its deployment files add origins
    if is_plain_manifest:
        for element_path, fields in elements_with_origins(data):
            origins_by_element[element_path] = {route: _kind_of_origin(text) for route, text in fields[ORIGINS].items()}
    else:
        for path, origin in origins_of(document).items():
            element_path, route = place_of_origin(path, data)
            origins_by_element.setdefault(element_path, {})[route] = _kind_of_origin(origin.text)
    tree = TreeCopy(data)
    for element_path, origins in origins_by_element.items():
        if origins:
            tree.put((*element_path, ORIGINS), origins)
        else:
            tree.remove((*element_path, ORIGINS))
    return tree.data


def _kind_of_origin(text: str) -> str:
    """Return the start of an origin, such as "read" or "default of HikariCP", without its file, server or query.

    The `COMMON` marker, for a default that nearly every system keeps, stays at the end.
    """
    kind = _KIND_OF_ORIGIN.match(text)
    start = kind[0].removesuffix(COMMON) if kind else text
    return start + COMMON if COMMON in text else start


def _public(value: Any, path: Path) -> Any:
    """Return the value without descriptions, credentials and local paths."""
    if isinstance(value, list):
        return [_public(item, (*path, index)) for index, item in enumerate(value)]
    if isinstance(value, dict):
        public_keys = (key for key in value if not _is_private(key, path))
        return {key: _public(value[key], (*path, key)) for key in public_keys}
    if isinstance(value, str) and not _is_name(value):
        text = without_credentials(value)
        # A key such as `/tenant/id` only looks like a file path.
        return text if path[-1] in _KEY_FIELDS else _LOCAL_PATH.sub(HIDDEN, text)
    return value


def _is_private(key: str, path: Path) -> bool:
    """Return whether the field of the mapping at `path` is left out whole."""
    # Directly under a section, or under a field such as `topics`, keys are the team's own names and not fields.
    is_field = (len(path) > 1 and path[-1] not in _NAMED_ENTRIES) or path == ("system",)
    return is_field and key in _PRIVATE_FIELDS


def _is_name(text: str) -> bool:
    """Return whether the text is a name, reference or quantity without a credential or local path in it."""
    is_word = re.fullmatch(r"[A-Za-z0-9][\w.@%-]*(?:/[\w.-]+){0,2}", text) is not None
    return is_word and not holds_credentials(text) and ("/" not in text or not _LOCAL_PATH.search(text))


def _lines(key: str, value: object, depth: int) -> Iterator[str]:
    """Yield the YAML lines of one field.

    Sections and components (depth 0 and 1) are blocks, as are long mappings and lists of mappings. The rest is inline.
    """
    start = f"{'  ' * depth}{scalar(key)}:"
    fits_inline = depth > 1 and len(start) + len(flow(value)) < _LINE_WIDTH
    if isinstance(value, dict) and value and not fits_inline:
        yield start
        for inner, part in value.items():
            yield from _lines(inner, part, depth + 1)
    elif isinstance(value, list) and any(isinstance(item, dict) for item in value):
        yield start
        yield from (f"{'  ' * depth}  - {flow(item)}" for item in value)
    else:
        yield f"{start} {flow(value)}"
