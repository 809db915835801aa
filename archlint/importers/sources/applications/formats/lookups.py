"""Helps all formats to look up a setting, and to combine the values of several places."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.texts import Text
from archlint.knowledge.libraries.library import Setting
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Value

Lookup = Callable[[Setting], Value | None]
"""Returns None if the place does not contain the setting. An unknown value also ends the search."""


def by_key(use: LibraryUse, get: Callable[[str], Value | None]) -> Lookup:
    """Return a lookup that tries each key of a setting with `get`. `{name}` in a key is the client's name."""
    return lambda setting: next(filter(None, (get(key.replace("{name}", use.name)) for key in setting.keys)), None)


def unknown_lookup(use: LibraryUse) -> Lookup:
    """Return a lookup that gives an unknown value for each key, for a place that exists but cannot be read."""
    return by_key(use, lambda _: use.unknown)


def common_value(values: Iterable[Value | None]) -> Value | None:
    """Return the value that all places set, None if none sets one, or an unknown value if they differ."""
    all_values = list(values)
    present = [value for value in all_values if value is not None]
    if not present:
        return None
    if len(present) == len(all_values) and len({value.text for value in present}) == 1:
        return present[0]
    return Value(UNKNOWN_TEXT, present[0].origin)


def flag_value(words: Sequence[Value], flags: Sequence[str]) -> Value | None:
    """Return the last value given to one of the flags, as `--flag value`, `--flag=value` or `-f4`, or None."""
    last_value = None
    for word, following in zip(words, [*words[1:], None], strict=False):
        name, equals, text = word.text.partition("=")
        if name in flags and equals:
            last_value = Value(text, word.origin)
        elif name in flags and following is not None:
            last_value = following
        elif name[:2] in flags and name[2:3].isdecimal():
            last_value = Value(name[2:], word.origin)
    return last_value


def configuration_file(use: LibraryUse) -> Text | None:
    """Return a library's configuration file: the one that a flag names, or else the first of the usual ones.

    Return an unknown text if the file may exist but is not found, and None if there is none.
    """
    application = use.application
    library = use.library
    unknown = Text("", UNKNOWN_TEXT, use.origin)
    flagged_path = _path_from_flags(use)
    if flagged_path is not None:
        return application.file(flagged_path) or unknown
    if any("*" in pattern for pattern in library.files):
        # Several files may match, so take the one that mentions the library's first setting.
        for _, text in application.container_files_matching(library.files):
            if library.settings[0].keys[0] in text.code:
                return text
        return None
    for path in library.files:
        if file := application.file(path.replace("{env}", rails_environment(use))):
            return file
    return None if application.source or not library.files else unknown


def _path_from_flags(use: LibraryUse) -> str | None:
    """Return the path of the configuration file that the command line or a variable with flags names, or None."""
    library = use.library
    words = use.application.words
    if library.flags_variable and (extra_flags := use.application.environment.variables.get(library.flags_variable)):
        words = (*(Value(word, extra_flags.origin) for word in extra_flags.text.split()), *words)
    argument = flag_value(words, library.file_flags)
    may_be_positional = "" in library.file_flags
    if argument is None and may_be_positional:
        argument = next((word for word in words[1:] if word.text.endswith(".ini")), None)
    if argument is None:
        return None
    # Gunicorn also accepts `python:package.module` and `file:path`.
    if not argument.text.startswith(("python:", "file:")):
        return argument.text
    scheme, _, name = argument.text.rpartition(":")
    return f"{name.replace('.', '/')}.py" if scheme == "python" else name


def rails_environment(use: LibraryUse) -> str:
    """Return the Rails environment that the deployment names, or else `production`."""
    variables = use.application.environment.variables
    flag = flag_value(use.application.words, ("-e", "--environment"))
    candidates = (flag, variables.get("RAILS_ENV"), variables.get("RACK_ENV"))
    return next((value.text for value in candidates if value is not None and value.is_known), "production")
