"""The page of a word that other tools use, such as `dlq`: the page of our field, and what to write for the word."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.knowledge.synonyms import Synonym, synonyms
from archlint.manifest.spelling import letters
from archlint.report.pages.explanation import Explanation
from archlint.report.pages.field_page import explanation_of_field
from archlint.report.pages.field_search import field_at, fields_named
from archlint.report.pages.fields import DocumentedField, manifest_fields, route_without_names
lazy from archlint.plugin import Check


def explanation_of_synonym(word: str, checks: Iterable[Check]) -> Explanation | None:
    """Return the page for a word of other tools, such as `dlq`, or None if the word is not known."""
    rows = synonyms().get(letters(word))
    if rows is None:
        return None
    field = field_of_synonym(word)
    # A row with `when` applies only to some values. Omit it if another row gives the same field for any value.
    for_any_value = {row.route for row in rows if row.when is None}
    general = [row for row in rows if row.when is None or row.route not in for_any_value]
    meanings = "\n".join(dict.fromkeys(_advice_bullet(row) for row in general))
    section = {f"How to declare `{word}`": meanings}
    if field is None:
        summary = "This isn't a manifest field."
        return Explanation("field", word, summary, {}, section, {}, {"route": "", "description": summary})
    page = explanation_of_field(field, checks)
    return replace(page, sections=section | page.sections)


def field_of_synonym(word: str) -> DocumentedField | None:
    """Return the manifest field for a word of other tools, or None."""
    rows = synonyms().get(letters(word), ())
    return next((field for row in rows for field in _fields_of(row)), None)


def _fields_of(row: Synonym) -> Iterator[DocumentedField]:
    """Yield the manifest field that a synonym means in each kind of element that has it."""
    route = row.route
    if not route:
        return
    if route[0] in ("settings", "domains"):  # their keys are free-form, so only the mapping has a page
        route = route[:1]
    for kind in row.kinds:
        for holder in _parent_routes(kind, row.start):
            field = field_at(f"{holder}.{'.'.join(route)}".lstrip("."))
            if field is not None and field.key == route[-1]:
                yield field


def _parent_routes(kind: str, start: str) -> list[str]:
    """Return the routes of the mappings that a synonym's route is relative to.

    `start` is "" for the element of this kind, ".." for its parent, or else an absolute route.
    """
    if start not in ("", ".."):
        return [start]
    if kind == "manifest":
        return [""]
    routes = [kind] if kind in manifest_fields() else [field.route for field in fields_named(kind)]
    return [route.rpartition(".")[0] if start else route for route in routes]


def _advice_bullet(row: Synonym) -> str:
    """Return a bullet that says what to write in a manifest for the word, and where."""
    field = next(_fields_of(row), None)
    kinds = "at the top level" if row.kinds == ("manifest",) else f"in {', '.join(row.kinds)}"
    if field is None:
        return f"- {kinds}: {row.note}"
    route = route_without_names(field.route)
    target = ".".join(row.route)
    # `$` stands for the user's own value, so there is no fixed value to show.
    line = target if "$" in row.value else f"{target}: {row.value}"
    return f"- {kinds}: `{line}` (`archlint explain {route}`). {row.note}".rstrip()
