"""Flags, variables, ini files and connection strings."""

from __future__ import annotations

import re
from collections.abc import Sequence

from archlint.importers.drafting.configuration import words_of
from archlint.importers.sources.applications.application import Use
from archlint.importers.sources.applications.formats.lookups import (
    Lookup,
    by_key,
    configuration_file,
    flag_value,
    hidden,
)
from archlint.importers.sources.applications.shell import expand
from archlint.knowledge.libraries.library import Setting
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Value

_OF_UWSGI = re.compile(r"\$\((\w{1,80})\)")
_OPTIONS = re.compile(r"[?&;]")


def flags(use: Use) -> Lookup:
    return _among(use.application.words[1:])


def flags_variable(use: Use) -> Lookup:
    value = use.application.variable(use.library.flags_variable or "")
    return _among([Value(word, value.origin) for word in words_of([value.text])] if value else ())


def _among(words: Sequence[Value]) -> Lookup:
    """A word that is unknown as a whole, and follows no flag, may be any flag."""
    pairs = zip(words, ("", *(word.text for word in words)), strict=False)
    loose = next((word for word, before in pairs if word.text == UNKNOWN_TEXT and not before.startswith("-")), None)
    return lambda setting: (flag_value(words, setting.flags) or loose) if setting.flags else None


def variables(use: Use) -> Lookup:
    return lambda setting: next(filter(None, map(use.application.variable, setting.variables)), None)


def route(use: Use) -> Lookup:
    return by_key(use, use.stated.get)


def ini(use: Use) -> Lookup:
    """The last value counts. One under a condition of uWSGI is not known."""
    text = configuration_file(use)
    sign = ":" if text is not None and text.name.endswith((".yaml", ".yml")) else "="
    if text is not None and (not text.is_known or sign not in text.text):
        return hidden(use)
    values: dict[str, Value] = {}
    is_conditional = False
    for at, line in text.lines() if text else ():
        key, _, stated = (part.strip() for part in line.partition(sign))
        is_conditional = key.startswith(("if-", "for")) or (is_conditional and not key.startswith("end"))
        stated = _OF_UWSGI.sub(r"${\1}", stated.partition(" #")[0].partition(" ;")[0].strip().strip('"'))
        assert text is not None
        origin = text.origin(at, at + len(key))
        values[key] = expand(UNKNOWN_TEXT if is_conditional else stated, use.application.environment, origin)
    return hidden(use) if values.keys() & {"ini", "include", "inherit"} else by_key(use, values.get)


def visible_address(use: Use) -> Lookup:
    """Only the options that are asked for are taken: a password is none of them."""
    address = use.address
    text = address.text if address else ""
    pairs = (part.partition("=") for part in _OPTIONS.split(text if ";" in text else text.replace(" ", "&")))
    options = {_spelling(key): stated.strip() for key, _, stated in pairs}

    def look_up(setting: Setting) -> Value | None:
        found = [options[key] for key in map(_spelling, setting.keys) if key in options]
        return Value(found[0], address.origin) if found and address and setting.unit != "word" else None

    return look_up


def address(use: Use) -> Lookup:
    is_hidden = use.address is None or (use.address.text.endswith(UNKNOWN_TEXT) and "=" not in use.address.text)
    return hidden(use) if is_hidden else visible_address(use)


def _spelling(key: str) -> str:
    return key.lower().replace(" ", "")
