"""The file of Puma, and YAML with ERB: literals, variables, `ENV`, `||`, `Integer()` and plain conditions."""

from __future__ import annotations

import re

from archlint.importers.reading.placeholders import read_template
from archlint.importers.sources.applications.application import Use
from archlint.importers.sources.applications.formats.expressions import Evaluated, Evaluator
from archlint.importers.sources.applications.formats.lookups import (
    Lookup,
    by_key,
    configuration_file,
    hidden,
    rails_environment,
)
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT, Part, SourceError
from archlint.production.programs import Environment, Value

_STATEMENT = re.compile(r"@?([A-Za-z_]\w*+)\s*+(=(?!=))?(.*)")
_MODIFIER = re.compile(r" (if|unless) ")
_OPENS = re.compile(r"^(?:case|def|begin|while|class|module)\b|\bdo(?: \|[^|]{0,80}\|)?$|= (?:if|case|begin)\b")
_TAG = re.compile(r"<%(=?)-?([^\n]{0,500}?)-?%>")
_BLOCK = re.compile(r"<%-?\s{0,4}(?:(if|unless|case)|end)\b")


def _evaluator(use: Use) -> Evaluator:
    stated = use.application.environment
    variables = {**stated.variables, "RAILS_ENV": Value(rails_environment(use), use.origin)}
    return Evaluator(Environment(variables, stated.hidden), use.origin)


def puma(use: Use) -> Lookup:
    text = configuration_file(use)
    if text is not None and not text.is_known:
        return hidden(use)
    values = _directives(text, _evaluator(use)) if text else {}
    threads = values.get("threads")
    if threads is not None:  # the least and the most
        values["threads"] = Value(threads.text.rpartition(" ")[2], threads.origin)
    return by_key(use, values.get)


def _directives(text: Text, evaluator: Evaluator) -> dict[str, Value]:
    values: dict[str, Value] = {}
    blocks: list[bool | None] = []
    for at, written in text.lines():
        line = written.partition(" #")[0].strip()
        word, _, rest = line.partition(" ")
        evaluator.at = text.origin(at, at + len(word))
        if word in ("if", "unless"):
            blocks.append(_holds(word, rest, evaluator))
        elif word in ("else", "elsif") and blocks:
            blocks[-1] = None if blocks[-1] is None else not blocks[-1] and (word == "else" or None)
        elif word.partition(".")[0] == "end":
            del blocks[-1:]
        else:
            statement, *modifier = _MODIFIER.split(line, maxsplit=1)
            opens = _OPENS.search(line) is not None
            states = [*blocks, _holds(modifier[0], modifier[1], evaluator) if modifier and not opens else True]
            if False not in states and (found := _STATEMENT.fullmatch(statement)):
                held = Evaluated() if None in states or opens else evaluator.of_other(found[3])
                last = held.value[-1] if isinstance(held.value, list) and held.value else held
                origin = last.origin or evaluator.at
                if found[2]:
                    evaluator.names[found[1]] = Evaluated(held.value, origin)
                else:
                    values[found[1]] = Value(held.text, origin)
            blocks += [None] * opens
    return values


def _holds(word: str, condition: str, evaluator: Evaluator) -> bool | None:
    holds = evaluator.of_other(condition).truth
    return None if holds is None else holds == (word == "if")


def rails_yaml(use: Use) -> Lookup:
    """The section of the environment over the top of the file. Of several databases, the primary one."""
    text = configuration_file(use)
    if text is None:
        return hidden(use) if use.library.calls else lambda _: None
    try:
        documents = read_template(text.file) if text.is_known else ()
    except SourceError:
        documents = ()
    if not documents:
        return hidden(use)
    top, evaluator, name = documents[0], _evaluator(use), rails_environment(use)
    for found in _TAG.finditer(text.text):
        if not found[1] and (assigned := _STATEMENT.fullmatch(found[2].strip())) and assigned[2]:
            evaluator.names[assigned[1]] = (
                Evaluated() if _is_conditional(text, found.start()) else evaluator.of_other(assigned[3])
            )
    section = _entry(top, name)
    databases = [part for part in section.values() if part["adapter"] or part["url"]]
    if databases and not section["adapter"].text():
        section = section["primary"] if section["primary"].is_mapping else databases[0]

    # Without a section for the environment, DATABASE_URL stands alone. Code may write one.
    is_whole = section or not use.library.calls or (top.is_mapping and not re.search(r"(?m)^<%", text.text))

    def of_key(key: str) -> Value | None:
        part = _entry(section, key) or (None if use.library.calls else _entry(top, key))
        return _rendered(part, text, evaluator) if part else None if is_whole else use.unknown

    return by_key(use, of_key)


def _entry(part: Part, key: str) -> Part:
    return part.first(key, f":{key}")


def _is_conditional(text: Text, at: int) -> bool:
    return sum(1 if found[1] else -1 for found in _BLOCK.finditer(text.text, 0, at)) > 0


def _rendered(part: Part, text: Text, evaluator: Evaluator) -> Value | None:
    key = part.origin
    evaluator.at = text.origin(key.start, key.end)
    if not part.is_unknown and UNKNOWN_TEXT not in (part.text() or ""):
        return Value(Value.of(part).text, evaluator.at)
    line = text.text[key.end : key.end + 600].partition("\n")[0].lstrip(": ").partition(" # ")[0].strip().strip("\"'")
    is_own = text.text[key.start : key.end].lstrip(":") == str(part.name).lstrip(":")
    if not is_own or not line or _is_conditional(text, key.start):
        return Value(UNKNOWN_TEXT, evaluator.at)
    printed: list[Evaluated] = []

    def filled(found: re.Match[str]) -> str:
        printed.append(evaluator.of_other(found[2]) if found[1] else Evaluated())
        return "" if printed[-1].value is None else printed[-1].text

    rendered = _TAG.sub(filled, line)
    origin = next((held.origin for held in printed if held.origin), evaluator.at)
    return Value(rendered, origin) if rendered else None
