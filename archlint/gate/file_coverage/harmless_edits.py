"""Decides whether the edits of a file that archlint can't read are all of kinds that no check reads."""

from __future__ import annotations

import os
import re
from collections.abc import Container, Iterator, Sequence
from functools import cache, cached_property
from typing import NamedTuple

from msgspec.structs import replace

from archlint.common.phrases import listed
from archlint.engine.findings.results import FileVerdict
from archlint.files.revision import Revision
from archlint.gate.context import GateContext
from archlint.gate.diff.key_edits import HCL_FILES, single_edits_in, steps_of, values_in
from archlint.gate.diff.line_values import ComputedValue, lines_above
from archlint.gate.file_coverage.edit_kinds import (
    UPGRADES,
    EditKinds,
    is_risky,
    names_selector,
    raises_capacity,
    upgrades_datastore,
)
from archlint.gate.file_coverage.evaluated_inputs import EvaluatedInputs
from archlint.gate.file_coverage.unread_parts import WHOLE_FILE, UnreadParts
from archlint.gate.file_coverage.unused_files import MODULE_FILES, VALUES_FILES
from archlint.gate.file_coverage.versions import ChartVersions, Upgrade, routine_upgrade
from archlint.importers.selection.gaps import REVIEW_ADVICE
from archlint.knowledge.words import word_list
from archlint.production.value_edits import ValueEdit
lazy from archlint.gate.file_coverage.edited_keys import edited_keys

_DECLARATIONS = "declarations"
_VALUES_PATHS = "the paths of values files"
_MAX_HOPS = 6
_DEFINITION = re.compile(r"\{\{-? *define\b")


class UnreadEdits(NamedTuple):
    """The edits that archlint can't evaluate: the kinds of the harmless ones, the routine upgrades, and the rest."""

    kinds: frozenset[str] = frozenset()
    upgrades: tuple[Upgrade, ...] = ()
    open_edits: tuple[ValueEdit, ...] = ()
    are_all_known: bool = True

    @property
    def are_harmless(self) -> bool:
        return self.are_all_known and not self.open_edits

    @property
    def may_weaken(self) -> bool:
        return not self.are_all_known or not all(map(raises_capacity, self.open_edits))

    def applied_to(self, unchecked: FileVerdict) -> FileVerdict:
        """Return a pass with a note if nothing is left to review, and otherwise `unchecked` with the edited keys."""
        if self.are_harmless:
            return self.as_pass(unchecked.file)
        keys = edited_keys(self.open_edits)
        is_repeated = bool(keys) and unchecked.advice == REVIEW_ADVICE
        return replace(unchecked, edited_keys=keys, advice="" if is_repeated else unchecked.advice)

    def as_pass(self, file: str) -> FileVerdict:
        return FileVerdict(file, "compared", note=". ".join(self._notes()))

    def _notes(self) -> Iterator[str]:
        kinds = listed(sorted(self.kinds or {"formatting"}))
        if not self.upgrades:
            yield f"the edits that archlint can't evaluate only change {kinds}, which no check reads"
            return
        upgrades = (
            f"'{name}' from {old} to {new}" if name else f"a remote source from {old} to {new}"
            for name, old, new in dict.fromkeys(self.upgrades)
        )
        yield f"routine upgrade of {listed(list(upgrades))}. The new version wasn't read"
        if self.kinds:
            yield f"The other edits that archlint can't evaluate only change {kinds}"


_NOT_UNDERSTOOD = UnreadEdits(are_all_known=False)


class HarmlessEdits:
    """Classifies the edits of a change. Paths are real and absolute."""

    def __init__(
        self, context: GateContext[Revision], inputs: EvaluatedInputs | None = None, components: Container[str] = ()
    ) -> None:
        self._revision = context.revision
        self._file = context.file
        self._passes_upgrades = not context.options.fails_if_unchecked
        self._inputs = inputs or EvaluatedInputs(())
        self._kinds = EditKinds(cache(self._is_selected), components)
        self._values = cache(lambda path: values_in(path, self._file(path).head))

    def in_file(self, path: str, parts: UnreadParts = WHOLE_FILE) -> UnreadEdits:
        """Classify the edits of a file. If only some `parts` of it are unread, its other edits are left out."""
        file = self._file(path)
        if file.base == file.head:
            return _NOT_UNDERSTOOD
        if not any(file.base) or not any(file.head):
            return self._in_moved_values(path, parts)
        all_edits = single_edits_in(file)
        edits = [edit for edit in all_edits if parts == WHOLE_FILE or any(parts.fed_by(edit, file))]
        if all_edits and not edits:
            return _NOT_UNDERSTOOD
        classified = self.classify(edits, path, parts)
        lost_items = self.classify(self._inputs.overridden_by(path, self._revision.changed)).open_edits
        return classified._replace(open_edits=(*classified.open_edits, *lost_items))

    def _in_moved_values(self, path: str, parts: UnreadParts) -> UnreadEdits:
        """Classify an added or deleted file by what changes for the releases that take values from it."""
        edits = self._inputs.of_values_file(path)
        if edits is None or not all(part.chart for part in (*parts.base, *parts.head)):
            return _NOT_UNDERSTOOD
        classified = self.classify(edits)
        return classified._replace(kinds=classified.kinds | {_VALUES_PATHS})

    def upgrades_datastore(self, path: str, parts: UnreadParts = WHOLE_FILE) -> bool:
        """Return whether an edited image tag of the file isn't known to be safe for its datastore or broker."""
        file = self._file(path)
        return any(upgrades_datastore(edit, parts.charts_of(edit, file)) for edit in single_edits_in(file))

    def classify(self, edits: Sequence[ValueEdit], path: str = "", parts: UnreadParts = WHOLE_FILE) -> UnreadEdits:
        """Classify edits. `path` is the file that has them, unless they are evaluated inputs."""
        adds_domain = any(edit.is_added and self._kinds.of(edit) == "domain names" for edit in edits)
        kinds = set()
        upgrades = []
        open_edits = []
        for edit in edits:
            charts = parts.charts_of(edit, self._file(path)) if path else ChartVersions()
            kind = self._kind(edit, path, charts, _MAX_HOPS, is_read=parts != WHOLE_FILE)
            if kind is None and adds_domain and self._kinds.of(edit, charts) is None:
                kind = self._kinds.of(edit, charts, adds_domain=True)
            if kind == UPGRADES and self._passes_upgrades and (upgrade := routine_upgrade(edit, charts)):
                upgrades.append(upgrade)
            elif kind is None or kind == UPGRADES:
                open_edits.append(edit)
            else:
                kinds.add(kind)
        return UnreadEdits(frozenset(kinds), tuple(upgrades), tuple(open_edits))

    def _moves_values(self, edit: ValueEdit) -> bool:
        """Return whether the edit names values files that the change deletes or adds. Those get their own verdict."""
        names = (os.path.basename(part.text() or "") for part in edit.sides)
        return all(name in self._moved_values_files for name in names)

    @cached_property
    def _moved_values_files(self) -> set[str]:
        files = (self._file(path) for path in self._revision.changed if path.endswith(VALUES_FILES))
        moved = (file.name for file in files if not (file.base and file.head))
        return {os.path.basename(path) for path in moved if self._inputs.of_values_file(path) is not None}

    def _kind(self, edit: ValueEdit, path: str, charts: ChartVersions, hops: int, *, is_read: bool) -> str | None:
        """Return the kind of an edit. A variable of Terraform is also classified by the keys that use it."""
        if is_read and self._inputs.keeps_value(path, edit.names):
            return _DECLARATIONS
        # Kustomize adds these labels to selectors too.
        if "commonLabels" in edit.names and os.path.basename(path).lower().startswith("kustomization"):
            return None
        if path and self._moves_values(edit):
            return _VALUES_PATHS
        if os.path.basename(path) == "Chart.yaml" and steps_of(edit) == ["version"]:  # it deploys nothing
            return _DECLARATIONS
        own_kind = self._kinds.of(edit, charts)
        # Elsewhere, a key such as `output` is a setting.
        if own_kind == _DECLARATIONS and not path.endswith(MODULE_FILES):
            return None
        uses = list(self._uses(edit, path)) if hops else []
        if not uses:
            return own_kind
        kinds = [self._kind(use, use_path, charts, hops - 1, is_read=is_read) for use_path, use in uses]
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
