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
from archlint.production.parts import UNKNOWN_TEXT, Part, SourceError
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
            opens = _OPENS.search(line) is not None
            states = [
                *blocks,
                _branch_is_taken(modifier[0], modifier[1], evaluator) if modifier and not opens else True,
            ]
            # The groups are the name, the `=` of an assignment, and the value or arguments.
            if False not in states and (match := _STATEMENT.fullmatch(statement)):
                evaluated = Evaluated() if None in states or opens else evaluator.of_other(match[3])
                last = evaluated.value[-1] if isinstance(evaluated.value, list) and evaluated.value else evaluated
                origin = last.origin or evaluator.at
                if match[2]:
                    evaluator.names[match[1]] = Evaluated(evaluated.value, origin)
                else:
                    values[match[1]] = Value(evaluated.text, origin)
            if opens:
                blocks.append(None)
    return values


def _branch_is_taken(keyword: str, condition: str, evaluator: Evaluator) -> bool | None:
    """Return whether an `if` or `unless` runs its body, or None if that is unknown."""
    holds = evaluator.of_other(condition).truth
    return None if holds is None else holds == (keyword == "if")


def rails_yaml(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in a Rails YAML file, where the environment's section overrides the top level.

    Of several databases, the primary one is used.
    """
    text = configuration_file(use)
    if text is None:
        return unknown_lookup(use) if use.library.calls else lambda _: None
    try:
        documents = read_template(text.file) if text.is_known else ()
    except SourceError:
        documents = ()
    if not documents:
        return unknown_lookup(use)
    top = documents[0]
    evaluator = _evaluator(use)
    name = rails_environment(use)
    # Evaluate assignments such as `<% size = 5 %>`, which later tags may use.
    for tag in _TAG.finditer(text.text):
        if not tag[1] and (assigned := _STATEMENT.fullmatch(tag[2].strip())) and assigned[2]:
            evaluator.names[assigned[1]] = (
                Evaluated() if _is_conditional(text, tag.start()) else evaluator.of_other(assigned[3])
            )
    section = _string_or_symbol_entry(top, name)
    databases = [part for part in section.values() if part["adapter"] or part["url"]]
    if databases and not section["adapter"].text():
        section = section["primary"] if section["primary"].is_mapping else databases[0]

    # Without a section for the environment, only DATABASE_URL applies, unless ERB code generates the section.
    is_complete = section or not use.library.calls or (top.is_mapping and not re.search(r"(?m)^<%", text.text))

    def value_of_key(key: str) -> Value | None:
        part = _string_or_symbol_entry(section, key)
        if not part and not use.library.calls:
            part = _string_or_symbol_entry(top, key)
        if part:
            return _render_erb_value(part, text, evaluator)
        return None if is_complete else use.unknown

    return by_key(use, value_of_key)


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
    line = text.text[key.end : key.end + 600].partition("\n")[0].lstrip(": ").partition(" # ")[0].strip().strip("\"'")
    is_at_its_key = text.text[key.start : key.end].lstrip(":") == str(part.name).lstrip(":")
    if not is_at_its_key or not line or _is_conditional(text, key.start):
        return Value(UNKNOWN_TEXT, evaluator.at)
    printed: list[Evaluated] = []

    def render_tag(tag: re.Match[str]) -> str:
        """Return what an ERB tag prints. Only `<%= ... %>` is evaluated, so any other tag is unknown."""
        printed.append(evaluator.of_other(tag[2]) if tag[1] else Evaluated())
        return "" if printed[-1].value is None else printed[-1].text

    rendered = _TAG.sub(render_tag, line)
    origin = next((evaluated.origin for evaluated in printed if evaluated.origin), evaluator.at)
    return Value(rendered, origin) if rendered else None
