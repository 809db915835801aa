"""Reads Puma's file and YAML with ERB: literals, variables, `ENV`, `||`, `Integer()` and simple conditions."""

from __future__ import annotations

import re

from archlint.importers.reading.placeholders import read_template
from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.formats.expressions import Evaluated, Evaluator
from archlint.importers.sources.applications.formats.lookups import (
    Lookup,
    by_key,
    configuration_file,
    rails_environment,
    unknown_lookup,
)
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part, SourceError
from archlint.production.programs import Environment, Value

_STATEMENT = re.compile(r"@?([A-Za-z_]\w*+)\s*+(=(?!=))?(.*)")
_MODIFIER = re.compile(r" (if|unless) ")
_OPENS = re.compile(r"^(?:case|def|begin|while|class|module)\b|\bdo(?: \|[^|]{0,80}\|)?$|= (?:if|case|begin)\b")
_TAG = re.compile(r"<%(=?)-?([^\n]{0,500}?)-?%>")
_BLOCK = re.compile(r"<%-?\s{0,4}(?:(if|unless|case)|end)\b")


def _evaluator(use: LibraryUse) -> Evaluator:
    """Return an evaluator for the application's environment, with `RAILS_ENV` set."""
    environment = use.application.environment
    variables = {**environment.variables, "RAILS_ENV": Value(rails_environment(use), use.origin)}
    return Evaluator(Environment(variables, environment.hidden), use.origin)


def puma(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in Puma's configuration file."""
    text = configuration_file(use)
    if text is not None and not text.is_known:
        return unknown_lookup(use)
    values = _read_puma_directives(text, _evaluator(use)) if text else {}
    threads = values.get("threads")
    if threads is not None:  # `threads MIN, MAX`: keep the maximum
        values["threads"] = Value(threads.text.rpartition(" ")[2], threads.origin)
    return by_key(use, values.get)


def _read_puma_directives(text: Text, evaluator: Evaluator) -> dict[str, Value]:
    """Return the evaluated arguments of each directive in a Puma file, by name."""
    values: dict[str, Value] = {}
    # Whether each open block runs, or None if that is unknown.
    blocks: list[bool | None] = []
    for offset, raw_line in text.lines():
        line = raw_line.partition(" #")[0].strip()
        word, _, rest = line.partition(" ")
        evaluator.at = text.origin(offset, offset + len(word))
        if word in ("if", "unless"):
            blocks.append(_branch_is_taken(word, rest, evaluator))
        elif word in ("else", "elsif") and blocks:
            if blocks[-1]:
                blocks[-1] = False
            elif blocks[-1] is False:
                blocks[-1] = True if word == "else" else None
        elif word.partition(".")[0] == "end":
            del blocks[-1:]
        else:
            statement, *modifier = _MODIFIER.split(line, maxsplit=1)
            opens_block = _OPENS.search(line) is not None
            conditions = list(blocks)
            if modifier and not opens_block:  # as in `workers 2 if production`
                keyword, condition = modifier
                conditions.append(_branch_is_taken(keyword, condition, evaluator))
            if False not in conditions:
                is_certain = None not in conditions and not opens_block
                values |= _run_puma_statement(statement, evaluator, evaluator.at, is_certain=is_certain)
            if opens_block:
                blocks.append(None)
    return values


def _run_puma_statement(
    statement: str, evaluator: Evaluator, line_origin: Origin, *, is_certain: bool
) -> dict[str, Value]:
    """Return `{name: arguments}` for a directive such as `threads 1, 5`. An assignment only binds its variable."""
    match = _STATEMENT.fullmatch(statement)
    if match is None:
        return {}
    name, equals_sign, expression = match.groups()
    evaluated = evaluator.of_source_text(expression) if is_certain else Evaluated()
    last_argument = evaluated.value[-1] if isinstance(evaluated.value, list) and evaluated.value else evaluated
    origin = last_argument.origin or line_origin
    if equals_sign:
        evaluator.names[name] = Evaluated(evaluated.value, origin)
        return {}
    return {name: Value(evaluated.text, origin)}


def _branch_is_taken(keyword: str, condition: str, evaluator: Evaluator) -> bool | None:
    """Return whether an `if` or `unless` runs its body, or None if that is unknown."""
    holds = evaluator.of_source_text(condition).truth
    return None if holds is None else holds == (keyword == "if")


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
    evaluator = _evaluator(use)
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


def _run_erb_assignments(text: Text, evaluator: Evaluator) -> None:
    """Bind the variables of tags such as `<% size = 5 %>`. One that is assigned under a condition is unknown."""
    for tag in _TAG.finditer(text.text):
        prints, code = tag.groups()
        statement = None if prints else _STATEMENT.fullmatch(code.strip())
        if statement is None:
            continue
        name, equals_sign, expression = statement.groups()
        if equals_sign:
            is_conditional = _is_conditional(text, tag.start())
            evaluator.names[name] = Evaluated() if is_conditional else evaluator.of_source_text(expression)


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
        result = evaluator.of_source_text(code) if prints else Evaluated()
        printed.append(result)
        return "" if result.value is None else result.text

    rendered = _TAG.sub(render_tag, line)
    origin = next((evaluated.origin for evaluated in printed if evaluated.origin), evaluator.at)
    return Value(rendered, origin) if rendered else None
