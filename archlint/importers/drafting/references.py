"""Resolves `$ref` in JSON Schema, OpenAPI and AsyncAPI, within a file or to a neighbouring file."""

from __future__ import annotations

import re
from urllib.parse import unquote

from archlint.importers.drafting.draft import Draft, Level
from archlint.importers.drafting.sources import Sources
from archlint.production.parts import Part, SourceError, SourceFile

MAX_DEPTH = 50
"""The maximum length of a chain of references."""

_REMOTE = re.compile(r"[a-zA-Z][a-zA-Z0-9+.-]+:|//")
_Key = tuple[str, str]


class References:
    """A resolver that follows each reference once, and reports each broken reference once."""

    def __init__(self, sources: Sources, draft: Draft) -> None:
        self._sources = sources
        self._draft = draft
        self._resolved: dict[_Key, Part] = {}
        self._in_progress: dict[_Key, None] = {}
        self._reported: set[str] = set()

    def resolve(self, part: Part, level: Level = "error") -> Part:
        """Return the target of a part's `$ref`, the part itself without one, or an empty part if it is broken.

        A broken reference is reported at `level`: use a note where little is lost by it.
        """
        reference = part["$ref"]
        if not isinstance(reference.value, str):
            return part
        key = (reference.file.name, reference.value)
        if key in self._resolved:
            return self._resolved[key]
        if key in self._in_progress or len(self._in_progress) > MAX_DEPTH:
            reason = (
                "refers to itself" if key in self._in_progress else f"is nested more than {MAX_DEPTH} references deep"
            )
            return self._report_broken(reference, f"`{reference.value}` {reason}", "endless-ref", level)
        self._in_progress[key] = None
        self._resolved[key] = self._follow(reference, level)
        del self._in_progress[key]
        return self._resolved[key]

    def _follow(self, reference: Part, level: Level) -> Part:
        """Load the target of a `$ref` value, or report it and return an empty part."""
        path, _, pointer = reference.value.partition("#")
        # A JSON Pointer escapes `/` as `~1`, and `~` as `~0`.
        steps = [unquote(step).replace("~1", "/").replace("~0", "~") for step in pointer.split("/")[1:]]
        if _REMOTE.match(path):
            message = f"skipped `{path}` because remote references aren't fetched"
            return self._report_broken(reference, message, "remote-ref", "note", path)
        try:
            file = self._sources.beside(unquote(path), reference.file) if path else reference.file
            part = _document_for_pointer(file, steps)
        except SourceError as error:
            return self._report_broken(reference, f"skipped `{path}` ({error})", "unread-ref", level, path)
        for step in steps:
            inner = self.resolve(part, level)
            if part and not inner:
                return inner  # a broken reference on the way, which `resolve` has reported
            part = _child_at(inner, step)
        if not part:
            return self._report_broken(reference, f"`{reference.value}` can't be resolved", "dangling-ref", level)
        return self.resolve(part, level)

    def _report_broken(self, reference: Part, message: str, kind: str, level: Level, subject: str = "") -> Part:
        """Report a broken reference, once for each subject, and return an empty part."""
        subject = subject or f"{reference.file.name} {reference.value}"
        if subject not in self._reported:
            self._reported.add(subject)
            if level == "error":
                self._draft.error(message, reference.origin)
            else:
                self._draft.note(message, reference.origin, kind=kind)
        return reference["nothing"]  # any key of a string gives an empty part


def _document_for_pointer(file: SourceFile, steps: list[str]) -> Part:
    """Return the document of a file in which a pointer starts. Raises SourceError for an empty file."""
    documents = file.documents
    if not documents:
        raise SourceError(file.name, "the file is empty")
    return next((part for part in documents if steps and part[steps[0]]), documents[0])


def _child_at(part: Part, step: str) -> Part:
    return part[int(step)] if part.is_list and step.isdecimal() else part[step]
