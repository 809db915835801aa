"""Looks up settings in Puma's file, and in YAML with ERB."""

from __future__ import annotations

import re

from archlint.importers.reading.placeholders import read_template
from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.formats.lookups import (
    Lookup,
    by_key,
    configuration_file,
    rails_environment,
    unknown_lookup,
)
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT, Part, SourceError
from archlint.production.programs import Environment, Value
from archlint.source_code.settings.code_text import statements_of
from archlint.source_code.settings.expressions import Evaluator
from archlint.source_code.settings.scripts import Script
from archlint.source_code.settings.text_reader import parse_expression
from archlint.source_code.settings.values import Evaluated
from archlint.source_code.syntax.nodes import SyntaxNode

_TAG = re.compile(r"<%(=?)-?([^\n]{0,500}?)-?%>")
_BLOCK = re.compile(r"<%-?\s{0,4}(?:(if|unless|case)|end)\b")


def _environment(use: LibraryUse) -> Environment:
    """Return the application's environment, with `RAILS_ENV` set."""
    environment = use.application.environment
    variables = {**environment.variables, "RAILS_ENV": Value(rails_environment(use), use.origin)}
    return Environment(variables, environment.hidden)


class _PumaFile(Script):
    """Records the last argument of each directive. In `threads 1, 5`, that is the maximum."""

    def __init__(self, use: LibraryUse, text: Text) -> None:
        super().__init__(_environment(use), use.origin)
        self._text = text
        self.directives: dict[str, Value] = {}

    def run(self, *statements: SyntaxNode, is_certain: bool = True) -> None:
        for statement in statements:
            first_word = statement.children[0].name if statement.kind == "assign" else statement.name
            self.at = self._text.origin(statement.start, statement.start + len(first_word))
            super().run(statement, is_certain=is_certain)
            if statement.kind == "unparsed":
                self.directives |= {word.name: Value(UNKNOWN_TEXT, self.at) for word in statement.children}

    def run_other(self, statement: SyntaxNode, *, is_certain: bool) -> None:
        if statement.kind == "call" and statement.children[0].kind == "empty" and self.at is not None:
            evaluated = self.of(statement.children[-1]) if is_certain else Evaluated()
            self.directives[statement.name] = Value(evaluated.text, evaluated.origin or self.at)
        # A hook or a method may run, or not.
        self.run(*statement.children, is_certain=False)


def puma(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in Puma's configuration file."""
    text = configuration_file(use)
    if text is None:
        return lambda _: None
    if not text.is_known:
        return unknown_lookup(use)
    file = _PumaFile(use, text)
    file.run(statements_of(text, "rb"))
    return by_key(use, file.directives.get)


class _Template(Script):
    def at_place(self, node: SyntaxNode, key: SyntaxNode) -> Evaluated:
        """Evaluate a node. A literal gets no origin here, so it gets that of the YAML key that prints it."""
        return self.of(node)


def rails_yaml(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in a Rails YAML file, where the environment's section overrides the top level.

    Of several databases, the primary one is used.
    """
    text = configuration_file(use)
    # `database.yml` is required and has only sections. A worker's file, such as `sidekiq.yml`, is optional.
    is_database_file = bool(use.library.calls)
    if text is None:
        return unknown_lookup(use) if is_database_file else lambda _: None
    try:
        documents = read_template(text.file) if text.is_known else ()
    except SourceError:
        documents = ()
    if not documents:
        return unknown_lookup(use)
    top = documents[0]
    evaluator = _Template(_environment(use), use.origin)
    _run_erb_assignments(text, evaluator)
    section = _environment_section(top, rails_environment(use))

    # Without a section for the environment, only DATABASE_URL applies, unless ERB code generates the section.
    is_complete = section or not is_database_file or (top.is_mapping and not re.search(r"(?m)^<%", text.text))

    def value_of_key(key: str) -> Value | None:
        part = _string_or_symbol_entry(section, key)
        if not part and not is_database_file:
            part = _string_or_symbol_entry(top, key)
        if part:
            return _render_erb_value(part, text, evaluator)
        return None if is_complete else use.unknown

    return by_key(use, value_of_key)


def _run_erb_assignments(text: Text, script: Script) -> None:
    """Bind the variables of tags such as `<% size = 5 %>`. One that is assigned under a condition is unknown."""
    for tag in _TAG.finditer(text.text):
        prints, code = tag.groups()
        if not prints:
            script.run(_parse_tag(code), is_certain=not _is_conditional(text, tag.start()))


def _parse_tag(code: str) -> SyntaxNode:
    return parse_expression(f"({code}\n)")  # in brackets, statements are an expression too


def _environment_section(document: Part, environment: str) -> Part:
    """Return an environment's section. If that lists several databases, return the primary or first one."""
    section = _string_or_symbol_entry(document, environment)
    databases = [part for part in section.values() if part["adapter"] or part["url"]]
    if databases and not section["adapter"].text():
        return section["primary"] if section["primary"].is_mapping else databases[0]
    return section


def _string_or_symbol_entry(part: Part, key: str) -> Part:
    return part.first(key, f":{key}")


def _is_conditional(text: Text, offset: int) -> bool:
    """Return whether an offset is inside an ERB `if`, `unless` or `case` block."""
    # Count the blocks that are still open: +1 for each opening keyword, -1 for each `end`.
    return sum(1 if match[1] else -1 for match in _BLOCK.finditer(text.text, 0, offset)) > 0


def _render_erb_value(part: Part, text: Text, evaluator: Evaluator) -> Value | None:
    """Return a YAML value with its ERB tags evaluated, or None if it renders as empty."""
    key = part.origin
    evaluator.at = text.origin(key.start, key.end)
    if not part.is_unknown and UNKNOWN_TEXT not in (part.text() or ""):
        return Value(Value.of(part).text, evaluator.at)
    # The parsed value has lost its ERB tags, so read the source line after the key.
    after_key = text.text[key.end : key.end + 600].partition("\n")[0].lstrip(": ")
    without_comment = after_key.partition(" # ")[0]
    line = without_comment.strip().strip("\"'")
    is_at_its_key = text.text[key.start : key.end].lstrip(":") == str(part.name).lstrip(":")
    if not is_at_its_key or not line or _is_conditional(text, key.start):
        return Value(UNKNOWN_TEXT, evaluator.at)
    printed: list[Evaluated] = []

    def render_tag(tag: re.Match[str]) -> str:
        """Return what an ERB tag prints. Only `<%= ... %>` is evaluated, so any other tag is unknown."""
        prints, code = tag.groups()
        result = evaluator.of(_parse_tag(code)) if prints else Evaluated()
        printed.append(result)
        return "" if result.value is None else result.text

    rendered = _TAG.sub(render_tag, line)
    origin = next((evaluated.origin for evaluated in printed if evaluated.origin), evaluator.at)
    return Value(rendered, origin) if rendered else None
