"""What all formats share: how a setting is looked up, and how several places become one answer."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from archlint.importers.sources.applications.application import Use
from archlint.importers.sources.applications.texts import Text
from archlint.knowledge.libraries.library import Setting
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Value

Lookup = Callable[[Setting], Value | None]
"""None: the place does not state the setting. A value that is not known ends the search all the same."""


def by_key(use: Use, get: Callable[[str], Value | None]) -> Lookup:
    return lambda setting: next(filter(None, (get(key.replace("{name}", use.name)) for key in setting.keys)), None)


def hidden(use: Use) -> Lookup:
    """For a place that exists, and cannot be read."""
    return by_key(use, lambda _: use.unknown)


def agreed(values: Iterable[Value | None]) -> Value | None:
    """What all of several places say; unknown where they differ."""
    found = list(values)
    stated = [value for value in found if value is not None]
    if not stated or (len(stated) == len(found) and len({value.text for value in stated}) == 1):
        return next(iter(stated), None)
    return Value(UNKNOWN_TEXT, stated[0].origin)


def flag_value(words: Sequence[Value], flags: Sequence[str]) -> Value | None:
    """The last of `--flag value`, `--flag=value` and `-f4`."""
    found = None
    for word, following in zip(words, [*words[1:], None], strict=False):
        name, equals, text = word.text.partition("=")
        if name in flags and equals:
            found = Value(text, word.origin)
        elif name in flags and following is not None:
            found = following
        elif name[:2] in flags and name[2:3].isdecimal():
            found = Value(name[2:], word.origin)
    return found


def configuration_file(use: Use) -> Text | None:
    """The file that a flag names, else the first of the usual ones. Unknown where it may exist, and is not found."""
    application, library = use.application, use.library
    unknown = Text("", UNKNOWN_TEXT, use.origin)
    words = application.words
    if library.flags_variable and (more := application.environment.variables.get(library.flags_variable)):
        words = (*(Value(word, more.origin) for word in more.text.split()), *words)
    named = flag_value(words, library.file_flags)
    if named is None and "" in library.file_flags:
        named = next((word for word in words[1:] if word.text.endswith(".ini")), None)
    if named is not None:
        kind, _, path = (
            named.text.rpartition(":") if named.text.startswith(("python:", "file:")) else ("", "", named.text)
        )
        return application.file(f"{path.replace('.', '/')}.py" if kind == "python" else path) or unknown
    if any("*" in pattern for pattern in library.files):
        return next(
            (text for _, text in application.brought_as(library.files) if library.settings[0].keys[0] in text.code),
            None,
        )
    found = (application.file(path.replace("{env}", rails_environment(use))) for path in library.files)
    return next(filter(None, found), None if application.source or not library.files else unknown)


def rails_environment(use: Use) -> str:
    """Production, unless the deployment names another one."""
    variables = use.application.environment.variables
    flag = flag_value(use.application.words, ("-e", "--environment"))
    stated = (flag, variables.get("RAILS_ENV"), variables.get("RACK_ENV"))
    return next((value.text for value in stated if value is not None and value.is_known), "production")
