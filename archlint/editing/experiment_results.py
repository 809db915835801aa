"""Writes the results of experiments into the text of a manifest: their dates, and a fingerprint of the claim."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable
from typing import Any

from archlint.editing.insertion import Insertions
from archlint.files.errors import UsageError
from archlint.importers.drafting.data import FinishedDraft
from archlint.manifest.field_paths import FieldPathError, field_of, parent_of, parse_route, resolve
from archlint.manifest.loading import load
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.queries.experiments.results import ExperimentResult
from archlint.queries.obligations.limits import LOAD_SECONDS

DATES = ("proven", "failed")


def recorded(document: Document, results: Iterable[ExperimentResult]) -> tuple[str, list[ExperimentResult]]:
    """Return the manifest's text with the results' dates, and the results that have nowhere to be written.

    Raises UsageError if the manifest would be invalid.
    """
    unrecorded = []
    for result in dict.fromkeys(results):
        control = _control_of(document, result)
        date_field = "proven" if result.works else "failed"

        existing_date = "" if control is None else value_at(document.data, (*control, date_field))
        if isinstance(existing_date, str) and existing_date > result.date.isoformat():
            continue  # an old journal must not overwrite a newer date
        values = {date_field: result.date} | _details_of(result, document, control)
        for key, value in values.items():
            text = None if control is None else _text_with_value(document, (*control, key), value)
            if text is None:
                unrecorded.append(result)
                break
            document = _load_valid(text, document.name)
    return document.text, unrecorded


def _details_of(result: ExperimentResult, document: Document, control: Path | None) -> dict[str, Any]:
    """Return the fields to write beside a result's date: a load test's peak and duration, and a fingerprint."""
    values: dict[str, Any] = {}
    if result.rate is not None:
        # Round up to three decimals, ignoring floating-point noise.
        rounded_up = math.ceil(result.rate * 1000 - 1e-6) / 1000
        values["peak"] = f"{rounded_up:.3f}".rstrip("0").rstrip(".") + "/s"
        if control is not None and value_at(document.data, (*control, "duration")) is not ABSENT:
            values["duration"] = f"{LOAD_SECONDS // 3600}h"  # replaces the previous test's duration
    if result.works:
        values["fingerprint"] = f"{result.date}-{result.fingerprint}"
    return values


def _control_of(document: Document, result: ExperimentResult) -> Path | None:
    """Return the path of the mapping that a result belongs in, or None. A test under `verification` may be new."""
    route = parent_of(result.path)
    field = field_of(result.path)
    if field not in DATES:
        return None
    if test := re.fullmatch(r'verification\.(\w+)(?:\.([\w-]+)|\["([\w.-]+)"\])?', route):
        return ("verification", *filter(None, test.groups()))
    try:
        path = resolve(parse_route(route), document.data)
    except FieldPathError:
        return None
    return path if path and isinstance(value_at(document.data, path), dict) else None


def _text_with_value(document: Document, path: Path, value: Any) -> str | None:
    """Return the document's text with the value at the path; None if an alias brings in that place."""
    existing_length = next(
        length for length in range(len(path), -1, -1) if value_at(document.data, path[:length]) is not ABSENT
    )
    existing = path[:existing_length]
    missing = path[existing_length:]
    if missing and isinstance(value_at(document.data, existing), dict):
        for step in reversed(missing[1:]):
            value = {step: value}
        insertions = Insertions(document, FinishedDraft({}))
        is_added = insertions.field(existing, str(missing[0]), value, ())
        return insertions.text() if is_added else None
    node = document.spans.node(existing)
    if node is None:
        return None
    start, end = document.spans.extent(node)
    old = document.text[start:end]
    new = old.replace(old.strip("'\""), str(value))  # quotes stay
    for step in reversed(missing):  # a mapping replaces a scalar such as `none`
        new = f"{{{step}: {new}}}"
    return document.text[:start] + new + document.text[end:]


def _load_valid(text: str, name: str) -> Document:
    """Return the document of a text. Raises UsageError if it is not a valid manifest."""
    loaded = load(text.encode(), name)
    if loaded.manifest is None:
        raise UsageError(f"recording the dates would make {name} invalid: {loaded.problems[0].message}")
    return loaded.document
