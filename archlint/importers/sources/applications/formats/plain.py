"""Looks up settings in flags, variables, ini files and connection strings."""

from __future__ import annotations

import re
from collections.abc import Sequence

from archlint.importers.drafting.configuration import words_of
from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.formats.lookups import (
    Lookup,
    by_key,
    configuration_file,
    flag_value,
    unknown_lookup,
)
from archlint.importers.sources.applications.shell import expand
from archlint.knowledge.libraries.library import Setting
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Value

_UWSGI_VARIABLE = re.compile(r"\$\((\w{1,80})\)")
_OPTIONS = re.compile(r"[?&;]")


def flags(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the flags of the application's command line."""
    return _flag_lookup(use.application.words[1:])


def flags_variable(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the environment variable that holds extra flags for the library."""
    value = use.application.variable(use.library.flags_variable or "")
    return _flag_lookup([Value(word, value.origin) for word in words_of([value.text])] if value else ())


def _flag_lookup(words: Sequence[Value]) -> Lookup:
    """Return a lookup of settings in the flags among these words."""
    previous_texts = ("", *(word.text for word in words))
    pairs = zip(words, previous_texts, strict=False)
    # A wholly unknown word that follows no flag may be any flag.
    unknown_word = next(
        (word for word, previous in pairs if word.text == UNKNOWN_TEXT and not previous.startswith("-")), None
    )
    return lambda setting: (flag_value(words, setting.flags) or unknown_word) if setting.flags else None


def variables(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the application's environment variables."""
    return lambda setting: next(filter(None, map(use.application.variable, setting.variables)), None)


def route(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in what the route or call site of this use declares."""
    return by_key(use, use.stated.get)


def ini(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the library's ini file. The last value wins; one under a uWSGI `if` is unknown."""
    text = configuration_file(use)
    separator = ":" if text is not None and text.name.endswith((".yaml", ".yml")) else "="
    if text is not None and (not text.is_known or separator not in text.text):
        return unknown_lookup(use)
    values: dict[str, Value] = {}
    is_conditional = False
    if text:
        for offset, line in text.lines():
            key, _, value_text = (part.strip() for part in line.partition(separator))
            if key.startswith(("if-", "for")):
                is_conditional = True
            elif key.startswith("end"):
                is_conditional = False
            without_comment = value_text.partition(" #")[0].partition(" ;")[0]
            unquoted = without_comment.strip().strip('"')
            value_text = _UWSGI_VARIABLE.sub(r"${\1}", unquoted)  # `$(NAME)` becomes `${NAME}`
            origin = text.origin(offset, offset + len(key))
            values[key] = expand(UNKNOWN_TEXT if is_conditional else value_text, use.application.environment, origin)
    # An included file may override any value.
    return unknown_lookup(use) if values.keys() & {"ini", "include", "inherit"} else by_key(use, values.get)


def visible_address(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the options of the connection string. It never reads a password."""
    address = use.address
    text = address.text if address else ""
    # Options are separated by `&` in a URL, by `;` in .NET, and by spaces in libpq's format.
    pairs = (part.partition("=") for part in _OPTIONS.split(text if ";" in text else text.replace(" ", "&")))
    options = {_normalise_key(key): option_value.strip() for key, _, option_value in pairs}

    def look_up(setting: Setting) -> Value | None:
        values = [options[key] for key in map(_normalise_key, setting.keys) if key in options]
        is_free_text = setting.unit == "word"  # it could be a password
        return Value(values[0], address.origin) if values and address and not is_free_text else None

    return look_up


def address(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the connection string. All are unknown if that string is missing or hidden."""
    is_hidden = use.address is None or (use.address.text.endswith(UNKNOWN_TEXT) and "=" not in use.address.text)
    return unknown_lookup(use) if is_hidden else visible_address(use)


def _normalise_key(key: str) -> str:
    return key.lower().replace(" ", "")
