"""Turns the tree of a manifest into typed sections, or finds all of its problems in one run."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from archlint.manifest.defaults import merge_defaults
from archlint.manifest.fast_path import specs
from archlint.manifest.fast_path.specs import Deviation
from archlint.manifest.field_paths import ELEMENT_NAME
from archlint.manifest.manifest import Manifest, is_detached, manifest_of, reads_files
from archlint.manifest.models import SECTIONS, Section
from archlint.manifest.text.problems import Problem
from archlint.manifest.text.short_forms import COMPONENTS
lazy from archlint.manifest.diagnosis import diagnose
lazy from archlint.manifest.model_validation import validate_with_models
lazy from archlint.manifest.text.reader import Document

Known = dict[tuple[str, str], tuple[object, Any]]
"""A cache by model and name: what an earlier version of a document declared for an element, and its spec."""


def validate(document: Document, known: Known | None = None) -> tuple[Manifest | None, list[Problem]]:
    """Return the manifest and no problems, or None and all its problems, ordered by place.

    A valid manifest is read without pydantic. Its values are those of `specs`, which have the same attributes as the
    models, so the sections of a Manifest are typed as models.
    """
    manifest, problems = _compile_or_diagnose(document, known)
    problems += _misplaced_live_fields(document.data or {})
    return None if problems else manifest, problems


def _misplaced_live_fields(data: dict[str, Any]) -> Iterator[Problem]:
    """Yield a problem for each `deployed` or `misread` under `defaults`, or in a plain manifest."""
    # These fields describe one component in the deployment files.
    for section in ("defaults",) if reads_files(data) else ("defaults", *COMPONENTS):
        if not isinstance(data.get(section), dict):
            continue
        for name, fields in data[section].items():
            if isinstance(fields, dict) and ("deployed" in fields or "misread" in fields):
                key = "deployed" if "deployed" in fields else "misread"
                if section == "defaults":
                    need, hint = "can't be set in `defaults`; set it on each component", None
                elif is_detached(data):
                    need, hint = "can't be used with `from: none`", "Remove it, or set `from: auto`."
                else:
                    need, hint = "requires `from`", "Add `from: auto` at the top of the manifest."
                yield Problem("MAN002", f"`{key}` {need}", (section, name, key), "key", hint=hint)


def _compile_or_diagnose(document: Document, known: Known | None) -> tuple[Manifest | None, list[Problem]]:
    """Return the manifest if the fast path can read it, else None and the diagnosed problems."""
    try:
        return compiled(document.data or {}, known), []
    except ValueError, KeyError:  # `diagnose` produces the messages
        pass
    problems = diagnose(document).problems
    if problems or document.nulls:  # the reader has reported a required key that has no value
        return None, problems
    # The fast path and the diagnosis disagree. Without a manifest and without a problem, a run would pass.
    return validate_with_models(document.data or {})


def compiled(stated: dict[str, Any], known: Known | None = None) -> Manifest:
    """Return the manifest of a tree. Raises ValueError or KeyError, without a message, if it is not valid."""
    sections: dict[str, Any] = {}
    if "defaults" in stated:
        sections["defaults"] = _read_section(SECTIONS["defaults"], stated["defaults"])
    for key, value in merge_defaults(stated).items():
        if key not in sections:
            sections[key] = _read_section(SECTIONS[key], value, known)
    for key, section in SECTIONS.items():
        if section.required and key not in sections:
            raise Deviation
    return manifest_of(sections)


def _read_section(section: Section, value: Any, known: Known | None = None) -> Any:
    """Return the specs of one section. Named items that are unchanged in the cache `known` are reused.

    `known` maps (model, name) to (raw item, spec). Raises Deviation if the value has the wrong shape or a bad name.
    """
    read = specs.section_reader(section.model)
    if section.shape == "one":
        return read(value)
    if section.shape == "list" and isinstance(value, list):
        return [read(item) for item in value]
    if section.shape == "named" and isinstance(value, dict) and all(map(ELEMENT_NAME.fullmatch, value)):
        if known is None:
            return {name: read(item) for name, item in value.items()}
        for name, item in value.items():
            if (section.model, name) not in known or known[section.model, name][0] != item:
                known[section.model, name] = item, read(item)
        return {name: known[section.model, name][1] for name in value}
    raise Deviation
