"""Decides whether the edits of a file that archlint can't read are all of kinds that no check reads."""

from __future__ import annotations

import os
import re
from collections.abc import Container, Iterable, Iterator, Sequence
from functools import cache, cached_property

from archlint.engine.findings.results import FileVerdict
from archlint.engine.gate.context import GateContext
from archlint.engine.gate.diff.key_edits import HCL_FILES, edits_in, lines_of, steps_of, values_in
from archlint.engine.gate.diff.line_values import ComputedValue, lines_above
from archlint.engine.gate.diff.lines import ChangedFile
from archlint.engine.gate.file_coverage.edit_kinds import EditKinds, is_risky, names_selector
from archlint.engine.gate.file_coverage.evaluated_inputs import EvaluatedInputs
from archlint.engine.gate.file_coverage.unused_files import MODULE_FILES
from archlint.files.discovery import shown_path
from archlint.files.inventory import UnreadInput
from archlint.files.revision import Revision
from archlint.knowledge.words import word_list
from archlint.phrases import listed
from archlint.production.parts import Part
from archlint.production.value_edits import ValueEdit

_DECLARATIONS = "declarations"
_MAX_HOPS = 6
_DEFINITION = re.compile(r"\{\{-? *define\b")


class HarmlessEdits:
    """Classifies the edits of a change. Paths are real and absolute."""

    def __init__(
        self, context: GateContext[Revision], inputs: EvaluatedInputs | None = None, components: Container[str] = ()
    ) -> None:
        self._revision = context.revision
        self._file = context.file
        self._inputs = inputs or EvaluatedInputs(())
        self._kinds = EditKinds(cache(self._is_selected), components)
        self._values = cache(lambda path: values_in(path, self._file(path).head))

    def verdict(
        self, path: str, base_parts: Sequence[UnreadInput] = (), head_parts: Sequence[UnreadInput] = ()
    ) -> FileVerdict | None:
        """Return "compared" with a note if all edits of a file are harmless; else None.

        If only some parts of the file are unread, pass those. Its other edits are compared as usual.
        """
        file = self._file(path)
        if not any(file.base) or not any(file.head) or file.base == file.head:
            return None
        edits = [edit for edit in edits_in(file) if edit.is_single]
        is_read = bool(base_parts or head_parts)
        if is_read and edits:
            edits = [edit for edit in edits if _is_in(edit, base_parts, head_parts, file)]
            if not edits:  # the changed lines of these parts are not understood
                return None
        kinds = self.kinds_of(edits, path, is_read=is_read)
        if kinds is None or self.kinds_of(self._inputs.overridden_by(path, self._revision.changed)) is None:
            return None
        return self.verdict_with_note(path, kinds or {"formatting"})

    @staticmethod
    def verdict_with_note(path: str, kinds: Iterable[str]) -> FileVerdict:
        note = f"the edits that archlint can't evaluate only change {listed(sorted(kinds))}, which no check reads"
        return FileVerdict(shown_path(path), "compared", note=note)

    def kinds_of(self, edits: Sequence[ValueEdit], path: str = "", *, is_read: bool = False) -> set[str] | None:
        """Return the kinds of these edits, or None unless all are harmless. `path` is the file that has them."""
        adds_domain = any(edit.is_added and self._kinds.of(edit) == "domain names" for edit in edits)
        kinds = set()
        for edit in edits:
            kind = self._kind(edit, path, is_read, _MAX_HOPS)
            if kind is None and adds_domain and self._kinds.of(edit) is None:
                kind = self._kinds.of(edit, adds_domain=True)
            if kind is None:
                return None
            kinds.add(kind)
        return kinds

    def _kind(self, edit: ValueEdit, path: str, is_read: bool, hops: int) -> str | None:
        """Return the kind of an edit. A variable of Terraform is also classified by the keys that use it."""
        if is_read and self._inputs.keeps_value(path, edit.names):
            return _DECLARATIONS
        # Kustomize adds these labels to selectors too.
        if "commonLabels" in edit.names and os.path.basename(path).lower().startswith("kustomization"):
            return None
        own_kind = self._kinds.of(edit)
        # Elsewhere, a key such as `output` is a setting.
        if own_kind == _DECLARATIONS and not path.endswith(MODULE_FILES):
            return None
        uses = list(self._uses(edit, path)) if hops else []
        if not uses:
            return own_kind
        kinds = [self._kind(use, use_path, is_read, hops - 1) for use_path, use in uses]
        if all(kinds):
            return own_kind or next((kind for kind in kinds if kind != _DECLARATIONS), _DECLARATIONS)
        unrecognised = (use for (_, use), kind in zip(uses, kinds, strict=True) if kind is None)
        return None if any(map(_has_risky_argument, unrecognised)) else own_kind

    def _uses(self, edit: ValueEdit, path: str) -> Iterator[tuple[str, ValueEdit]]:
        """Yield the edit of a variable, local or module argument as an edit of each key that uses it, with its file."""
        variable = self._variable_of(edit, path)
        if variable is None:
            return
        reference, inner_keys = variable
        pattern = re.compile(rf"\b{re.escape(reference)}(?![\w-])((?:\.[\w-]+)*)")
        for use_path, keys, text in self._expressions_with(reference):
            for match in pattern.finditer(text):
                selected = match[1].split(".")[1:]
                if all(key == step for key, step in zip(inner_keys, selected, strict=False)):
                    yield use_path, edit._replace(path=(*keys, *inner_keys[len(selected) :]))

    def _variable_of(self, edit: ValueEdit, path: str) -> tuple[str, list[str]] | None:
        """Return the reference to what an edit sets, such as `var.app`, and the edit's keys inside that value."""
        match steps_of(edit):
            case [name, *keys] if path.endswith((".tfvars", ".tfvars.json")):
                return f"var.{name}", keys
            case ["variable", name, "default", *keys] if path.endswith(HCL_FILES):
                return f"var.{name}", keys
            case ["locals", name, *keys] if path.endswith(HCL_FILES):
                return f"local.{name}", keys
            case ["module", module, name, *keys] if path.endswith(HCL_FILES) and self._is_local(module, path):
                return f"var.{name}", keys
        return None

    def _is_local(self, module: str, path: str) -> bool:
        sources = (edit.after.value for edit in self._values(path) or () if edit.path == ("module", module, "source"))
        return any(str(source).startswith(".") for source in sources)

    def _expressions_with(self, reference: str) -> Iterator[tuple[str, Sequence[str], str]]:
        """Yield the file, keys and text of each HCL expression that may have the reference, in any module."""
        for path in self._deployment_files:
            if not path.endswith(HCL_FILES) or not any(reference in line for line in self._file(path).head):
                continue
            if self._values(path) is None:  # a file that doesn't parse may use it for anything
                yield path, ["count"], reference
            for value in self._values(path) or ():
                is_validation = value.path[0] == "variable"
                if isinstance(value.after.value, ComputedValue) and not is_validation:
                    yield path, value.names, value.after.value.text

    def _is_selected(self, labels: str, label: str) -> bool:
        """Return whether a selector in either revision has this label, or a template puts all `labels` into one."""
        pattern = re.compile(rf"(?<![\w/-]){re.escape(label)}(?![\w/-])|Values[\w.]*\.{re.escape(labels)}\b")
        for path in self._deployment_files:
            file = self._file(path)
            for lines in (file.base, file.head):
                numbers = (number for number, line in enumerate(lines, 1) if pattern.search(line))
                if any(_is_in_selector(lines, number, pattern) for number in numbers):
                    return True
        return False

    @cached_property
    def _deployment_files(self) -> list[str]:
        revision = self._revision
        paths = {*(os.path.join(revision.repository.root, path) for path in revision.paths), *revision.changed}
        return sorted(path for path in paths if path.endswith(word_list("ending of a deployment file")))


def _is_in(
    edit: ValueEdit, base_parts: Iterable[UnreadInput], head_parts: Iterable[UnreadInput], file: ChangedFile
) -> bool:
    """Return whether a value, or a changed key above it, is on the lines of one of these parts."""
    above = [outer for outer in edit.ancestors() if outer.parent]
    base_lines = () if edit.is_added else _own_lines(edit.before, (outer.before for outer in above), file.deleted)
    head_lines = () if edit.is_deleted else _own_lines(edit.after, (outer.after for outer in above), file.replaced)
    sides = ((base_parts, base_lines), (head_parts, head_lines))
    return any(part.has_any(set(lines)) for parts, lines in sides if lines for part in parts)


def _own_lines(value: Part, above: Iterable[Part], changed: Container[int]) -> list[int]:
    headings = (section.origin.place.line for section in above)
    return [*lines_of(value), *(line for line in headings if line in changed)]


def _has_risky_argument(use: ValueEdit) -> bool:
    """Return whether a key below the type and labels of an HCL block suggests a setting that a check would read."""
    steps = steps_of(use)
    header_length = {"resource": 3, "data": 3, "module": 2, "output": 2}.get(steps[0], 0)
    return any(is_risky(step) or names_selector(step) for step in steps[header_length:])


def _is_in_selector(lines: Sequence[str], number: int, label: re.Pattern[str]) -> bool:
    """Return whether a line, a block around it, or the named template that it is in, selects by labels."""
    line = lines[number - 1]
    around = [label.sub("", line), *lines_above(lines, number)]
    if line.lstrip().startswith("{{"):  # its indentation means nothing
        around += lines[max(number - 4, 0) : number - 1]
    definitions = [text for text in lines[:number] if _DEFINITION.match(text)]
    return any(map(names_selector, (*around, *definitions[-1:])))
