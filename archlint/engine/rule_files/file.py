"""Reads an organisation's rule files (YAML), and turns their rules into ordinary checks."""

from __future__ import annotations

import keyword
from collections.abc import Mapping, Sequence
from typing import Any

from msgspec import Struct

from archlint.common.phrases import did_you_mean
from archlint.engine.findings.manifest_errors import MANIFEST_ERROR_NAMES
from archlint.engine.registry.field_types import ITEM, Plans, names, step, variables
from archlint.engine.registry.plugins import EntryPoint
from archlint.engine.registry.registry import Registry
from archlint.engine.registry.schema_problems import JsonSchemaValidator
from archlint.engine.rule_files.check import Template, check_of
from archlint.engine.rule_files.expressions import Expression, ExpressionError, compile_expression
from archlint.engine.rule_files.schema import rules_schema
from archlint.files.boundary import reject_link_out
from archlint.files.discovery import READ_AT_MOST, shown_path
from archlint.files.errors import UsageError
from archlint.files.files import Files
from archlint.files.tree import DISK
from archlint.manifest.field_paths import FieldPathError, parse_route
from archlint.manifest.text.problems import Path as Steps
from archlint.manifest.text.problems import Place, Problem
from archlint.manifest.text.reader import Document, read
lazy from archlint.plugin import Check

_NO_RULES = "a rule file must be a mapping with a `rules` list"


class _Mistake(Struct, frozen=True, order=True):
    place: Place
    message: str


def with_rules(registry: Registry, files: Sequence[str], source: Files = DISK) -> Registry:
    """Return the registry with the rules of these files as more checks. A file not in `source` is read from disk.

    Raises UsageError for a file that cannot be read, or with the mistakes of all files.
    """
    messages: list[str] = []
    for file in files:
        document = _read_rule_file(file, source if source.is_file(file) else DISK)
        rules, mistakes = _parse_rules(document, registry)
        messages.extend(
            f"{document.name}:{mistake.place.line}:{mistake.place.column}: {mistake.message}"
            for mistake in sorted(mistakes)
        )
        if not mistakes:
            owner = EntryPoint(document.name, "", "rules", file)
            registry = registry.extended(rules, owner)
    if messages:
        raise UsageError("\n".join(messages), [f"error: {message}" for message in messages])
    return registry


def _read_rule_file(file: str, source: Files) -> Document:
    """Read and parse a YAML file. Raises UsageError if it cannot be read or links outside its repository."""
    reject_link_out(file)
    try:
        return read(source.content(file, READ_AT_MOST), source.label + shown_path(file))
    except OSError as error:
        raise UsageError(f"{file}: cannot be read: {error.strerror}") from error


def _parse_rules(document: Document, registry: Registry) -> tuple[list[Check], list[_Mistake]]:
    """Return the checks that a rule file defines, and its mistakes."""
    if document.data is None or document.problems:
        return [], [_yaml_mistake(problem) for problem in document.problems]
    problems = list(JsonSchemaValidator(rules_schema()).problems(document.data))
    if problems:
        return [], [
            _Mistake(document.spans.place_of(problem.path, problem.on), problem.message) for problem in problems
        ]
    reader = _RuleReader(document, registry)
    checks = [
        check for index, rule in enumerate(document.data["rules"]) if (check := reader.rule(rule, ("rules", index)))
    ]
    return checks, reader.mistakes


def _yaml_mistake(problem: Problem) -> _Mistake:
    """Return a problem of the YAML reader as a mistake, reworded if it speaks of a manifest."""
    assert problem.place is not None
    message = _NO_RULES if problem.lacks_mapping else problem.message
    return _Mistake(problem.place, message)


class _RuleReader:
    """Turns rules that match the schema into checks, and collects their other mistakes."""

    def __init__(self, document: Document, registry: Registry) -> None:
        self.document = document
        self.mistakes: list[_Mistake] = []
        self._registry = registry
        self._seen: dict[str, Steps] = {}

    def rule(self, rule: Mapping[str, Any], path: Steps) -> Check | None:
        """Return the check for one rule, or None if the rule has mistakes. These are added to `mistakes`."""
        mistakes_before = len(self.mistakes)
        self._note_clashes(rule, path)
        self._note_reserved_options(rule, path)
        variable_types = variables(rule["select"])
        where = self._compile_key(rule, "where", path, variable_types)
        condition = self._compile_key(rule, "condition", path, variable_types)
        message = self._parse_template(rule["message"], (*path, "message"), variable_types)
        self._note_unknown_field(rule, path, variable_types)
        if len(self.mistakes) > mistakes_before or condition is None:
            return None
        name = self.document.name
        line = self.document.spans.place_of((*path, "condition"), "key").line
        return check_of(rule, where, condition, message, f"{name}:{line}")

    def _note_clashes(self, rule: Mapping[str, Any], path: Steps) -> None:
        """Record a mistake if the rule's code or name is reserved, or used by another rule or check."""
        for key in ("code", "name"):
            value = rule[key]
            owner = self._registry.owners.get(value)
            if value in MANIFEST_ERROR_NAMES:
                self._note((*path, key), f"`{value}` is reserved by archlint")
            elif value in self._seen:
                line = self.document.spans.place_of(self._seen[value]).line
                self._note((*path, key), f"duplicate {key} `{value}`; first used by the rule on line {line}")
            elif self._registry.find(value):
                owner_text = f" in {owner.label}" if owner else ""
                self._note((*path, key), f"`{value}` is already a check{owner_text}")
            self._seen.setdefault(value, (*path, key))

    def _note_reserved_options(self, rule: Mapping[str, Any], path: Steps) -> None:
        """Record a mistake for each option that is named like a Python keyword, which can't be a dataclass's field."""
        for name in filter(keyword.iskeyword, rule.get("options", {})):
            self._note((*path, "options", name), f"`{name}` is reserved; give the option another name")

    def _compile_key(
        self, rule: Mapping[str, Any], key: str, path: Steps, variable_types: Mapping[str, Plans]
    ) -> Expression | None:
        """Compile the rule's expression under `key`.

        Return None if it is absent, or has a mistake, which is recorded.
        """
        if key not in rule:
            return None
        try:
            return compile_expression(rule[key], variable_types)
        except ExpressionError as error:
            self._note_within((*path, key), rule[key], error.index, str(error))
            return None

    def _parse_template(self, text: str, path: Steps, variable_types: Mapping[str, Plans]) -> Template:
        """Split a message into texts and compiled `{{ }}` expressions, and record their mistakes."""
        parts: list[str | Expression] = []
        end = 0
        while (begin := text.find("{{", end)) >= 0:
            close = text.find("}}", begin + 2)
            if close < 0:
                self._note_within(path, text, begin, "unclosed `{{`; expected `}}`")
                break
            parts.append(text[end:begin])
            end = close + 2
            try:
                parts.append(compile_expression(text[begin + 2 : close], variable_types))
            except ExpressionError as error:
                self._note_within(path, text, begin + 2 + error.index, str(error))
        return Template((*parts, text[end:]), variable_types)

    def _note_unknown_field(self, rule: Mapping[str, Any], path: Steps, variable_types: Mapping[str, Plans]) -> None:
        """Record a mistake if the rule's `field` is no field of the selected kind of element."""
        if "field" not in rule:
            return
        plans = variable_types[rule["select"].lower()]
        try:
            parts = parse_route(rule["field"])
        except FieldPathError as error:
            self._note((*path, "field"), f"invalid field path `{rule['field']}`: {error}")
            return
        for index, part in enumerate(parts):
            following = step(plans, ITEM) if part.index is not None else step(plans, part.name or "")
            if not following:
                hint = did_you_mean(str(part.name), names(plans))
                parent = rule["select"].lower() if index == 0 else "".join(map(str, parts[:index]))
                self._note((*path, "field"), f"`{parent}` has no field `{part}`{hint}")
                return
            plans = following

    def _note(self, path: Steps, message: str) -> None:
        """Record a mistake at the key or the value of `path`."""
        self.mistakes.append(_Mistake(self.document.spans.place_of(path, "value"), message))

    def _note_within(self, path: Steps, text: str, index: int, message: str) -> None:
        """Record a mistake at the character `index` of the string at `path`."""
        place = _place_within(self.document, path, text, index)
        if place is None:
            line = text.count("\n", 0, index) + 1
            column = index - (text.rfind("\n", 0, index) + 1) + 1
            self._note(path, f"{message} (line {line}, column {column} of the string)")
        else:
            self.mistakes.append(_Mistake(place, message))


def _place_within(document: Document, path: Steps, text: str, index: int) -> Place | None:
    """Return the place in the file of the character `index` of a YAML string; None if it is not written verbatim."""
    place = document.spans.value_place(path)
    if place is None:
        return None
    lines = document.spans.lines
    start = lines.begin(place.line) + place.column - 1
    if document.text[start] in "|>":
        return _place_in_block(document, place.line, text, index)
    if document.text[start] in "\"'":  # skip the opening quote
        start += 1
    if not document.text.startswith(text, start):
        return None
    return lines.place(start + index, start + index + 1)


def _place_in_block(document: Document, line: int, text: str, index: int) -> Place | None:
    """Return the place of the character `index` of a YAML block string that starts after `line`.

    Return None if the file's line differs from the string's line.
    """
    file_lines = document.text.splitlines()[line:]
    indent = next((len(row) - len(row.lstrip()) for row in file_lines if row.strip()), 0)
    row = text.count("\n", 0, index)
    column = index - (text.rfind("\n", 0, index) + 1)
    text_line = text.split("\n")[row]
    if row >= len(file_lines) or file_lines[row][indent:] != text_line:
        return None
    column = min(column, max(len(text_line) - 1, 0)) + indent + 1
    return Place(line + row + 1, column, line + row + 1, column + 1)
