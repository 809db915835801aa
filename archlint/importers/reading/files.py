"""A file of another tool: its text, and the documents that it holds."""

from __future__ import annotations

import re
from functools import cached_property

from archlint.production.parts import Part, SourceError, SourceFile
lazy from archlint.importers.reading.json_tree import read_json
lazy from archlint.importers.reading.toml_tree import read_toml
lazy from archlint.importers.reading.yaml_tree import read_yaml
lazy from archlint.manifest.text.decoding import decode_text

MAX_BYTES = 64 * 1024 * 1024

_HELM_SYNTAX = re.compile(r"\{\{(?:[^{}\n]|\{(?!\{))*?(?:\.(?:Values|Release|Chart|Capabilities)\b|\binclude \")")
"""Matches syntax that only Helm templates have."""
_UNRENDERED_MESSAGE = "the file is an unrendered template; render it first with `helm template` or `kustomize build`"


class TemplateError(SourceError):
    """A file that is not data yet: a template, which has to be rendered first."""


class ParsedFile(SourceFile):
    """A file whose text is parsed once, when its documents are first asked for."""

    _error: SourceError | None = None

    @cached_property
    def documents(self) -> tuple[Part, ...]:
        """Return the file's documents, parsed on first use. Raises the same SourceError each time if that fails."""
        if self._error is None:
            try:
                return self._parse()
            except SourceError as error:
                self._error = error
        raise self._error

    def _parse(self) -> tuple[Part, ...]:
        """Parse the text as TOML, JSON or YAML. Raises TemplateError for a template, SourceError for bad syntax."""
        if self.name.endswith(".toml"):
            return read_toml(self)
        if "{{" in self.text and _HELM_SYNTAX.search(self.text):
            raise TemplateError(self.name, _UNRENDERED_MESSAGE)
        if self.text.lstrip()[:1] in ("{", "["):
            return read_json(self)
        try:
            return read_yaml(self)
        except SourceError as error:
            if _may_be_template_error(self.text, error):
                raise TemplateError(self.name, _UNRENDERED_MESSAGE, error.place) from error
            raise


def _may_be_template_error(text: str, error: SourceError) -> bool:
    """Return whether template placeholders may have caused the syntax error.

    They have not if the error is a tab, or is on a line before the first placeholder.
    """
    starts = [index for mark in ("{{", "{%") if (index := text.find(mark)) >= 0]
    if not starts:
        return False
    if error.place is None:
        return True
    lines = text.splitlines()
    line = lines[error.place.line - 1] if error.place.line <= len(lines) else ""
    if line.lstrip(" -").startswith("\t") and "{" not in line:
        return False
    first_placeholder_line = text.count("\n", 0, min(starts)) + 1
    return first_placeholder_line <= error.place.line


def decode(name: str, source: bytes) -> str:
    """Return the text of a file, without a byte order mark. Raises SourceError if it is too large or not text."""
    if len(source) > MAX_BYTES:
        raise SourceError(name, f"the file is larger than {MAX_BYTES // 1024 // 1024} MiB")
    text, problem = decode_text(source)
    if problem is not None:
        raise SourceError(name, problem.message, problem.place)
    return text
