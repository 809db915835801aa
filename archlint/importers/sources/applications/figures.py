"""Finds the values of a library's settings in an application: as set, or else the default where that is certain."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from decimal import Decimal
from fnmatch import fnmatchcase
from functools import cached_property
from importlib import import_module

from msgspec import Struct

from archlint.importers.drafting.quantities import duration, seconds_of
from archlint.importers.sources.applications import formats
from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.formats.lookups import Lookup
from archlint.knowledge.libraries.library import Setting
from archlint.manifest.origins import COMMON
from archlint.production.parts import Origin
from archlint.production.programs import Value
from archlint.source_code.settings.values import CORES

READERS = {
    "flags": "plain.flags",
    "flags-variable": "plain.flags_variable",
    "variables": "plain.variables",
    "ini": "plain.ini",
    "address": "plain.address",
    "visible-address": "plain.visible_address",
    "appsettings": "properties.appsettings",
    "route": "plain.route",
    "python-file": "python_settings.file",
    "python-call": "python_settings.call",
    "python-settings": "python_settings.django",
    "celery": "python_settings.celery",
    "puma": "ruby.puma",
    "rails-yaml": "ruby.rails_yaml",
    "properties": "properties.properties",
    "source": "source.source",
}
"""The function in `formats/` for each place that a library reads. Most runs need none, so they are imported late."""
_NUMBER = re.compile(r"-?\d{1,12}(?:\.\d{1,9})?")
_OUTSIDE_CODE = frozenset({"properties", "appsettings", "address", "visible-address", "variables"})
_CONFIGURATION_PROPERTIES = "@ConfigurationProperties"
"""With this, Spring gives the settings to an object that the code has made."""
_WAIT_FIELDS = ("calls.timeout", "calls.pool.acquire_timeout")
"""Nearly no library limits these by default.

That counts as a fact only for a driver or for a call that was read, because wrappers and deadlines hide the timeouts of
HTTP clients.
"""

Plain = str | int | bool | list[str]


class Doubt(Struct, frozen=True):
    """Why the value of a setting is unknown."""

    reason: str
    code_may_change_default: bool = False


class LibraryValue(Struct, frozen=True):
    """The value of one setting, as the manifest writes it.

    If `value` is None, `doubt` says why it is unknown, and `usual` has the default. `per_core` is a count for each
    processor of the node.
    """

    setting: Setting
    value: Plain | None
    origin: Origin
    doubt: Doubt | None = None
    usual: str = ""
    per_core: float | None = None
    is_read: bool = False
    """Whether the value is written at `origin`, rather than being a default or derived from other values."""


class LibraryValues:
    """The values of a library's settings for one use."""

    def __init__(self, use: LibraryUse) -> None:
        self.use = use
        self._lookups = [reader_of(name)(use) for name in use.library.reads]

    @cached_property
    def by_field(self) -> dict[str, LibraryValue]:
        """Return the value for each manifest field, from the first applicable setting that has one.

        If no setting has a value, the result's `doubt` says why.
        """
        if self.applies is False:
            return {}
        values: dict[str, LibraryValue] = {}
        for setting in self.use.library.settings:
            if setting.gives is None or setting.gives == "address":
                continue
            resolved = self._resolve(setting)
            if resolved is None:
                continue
            earlier = values.get(setting.gives)
            if earlier is None or (earlier.value is None and resolved.value is not None):
                values[setting.gives] = resolved
        return values

    @cached_property
    def applies(self) -> bool | None:
        """Return whether the conditions for this library hold, or None if that is unknown."""
        return self._any_condition_holds(self.use.library.when)

    @property
    def address(self) -> Value | None:
        """Return the address that the library's settings declare, or None."""
        settings = (setting for setting in self.use.library.settings if setting.gives == "address")
        return next(filter(None, map(self._configured_value, settings)), None)

    def _configured_value(self, setting: Setting) -> Value | None:
        """Return the first non-empty value of a setting in the places that the library reads, or None."""
        values = (value for look_up in self._lookups if (value := look_up(setting)) is not None)
        return next((value for value in values if value.text), None)

    def _resolve(self, setting: Setting) -> LibraryValue | None:
        """Return a setting's configured value, its default, or why it is unknown. Return None if it doesn't apply."""
        holds = self._any_condition_holds(setting.when)
        if holds is False:
            return None
        use = self.use
        configured = self._configured_value(setting)
        defaults = setting.defaults_for(use.version)
        default_text = " or ".join(
            str(converted) for text in defaults if (converted := _to_manifest_value(text, setting)) is not None
        )
        if holds is None or self.applies is None:
            return LibraryValue(
                setting, None, use.origin, Doubt("some of its settings aren't in these files"), default_text
            )
        if configured is not None:
            return self._resolve_configured(setting, configured, default_text)
        if not defaults and setting.per_core is None:
            return None
        if doubt := self._why_default_is_uncertain(setting, defaults):
            return LibraryValue(setting, value=None, origin=use.origin, doubt=doubt, usual=default_text)
        return self._resolve_default(setting, defaults)

    def _resolve_configured(self, setting: Setting, configured: Value, default_text: str) -> LibraryValue:
        """Convert a configured text into a count per CPU core, a plain value, or the reason why it is unknown."""
        origin = configured.origin
        if setting.words.get(configured.text) == "per-core":  # a word such as `auto`
            return LibraryValue(setting, value=None, origin=origin, per_core=1)
        if configured.text.endswith(CORES):  # the result of an expression such as `2 * cpu_count()`
            factor = configured.text.removesuffix(CORES) or "1"
            per_core = float(factor) if _NUMBER.fullmatch(factor) else None
            return LibraryValue(setting, value=None, origin=origin, per_core=per_core)
        if not configured.is_known:
            doubt = Doubt(f"the value of `{setting.name}` isn't in these files")
            return LibraryValue(setting, value=None, origin=origin, doubt=doubt, usual=default_text)
        if overriding_file := self._overriding_source(setting):
            doubt = Doubt(f"{overriding_file} may override `{setting.name}`")
            return LibraryValue(setting, value=None, origin=origin, doubt=doubt)
        is_assumed = bool(origin.basis)
        return LibraryValue(setting, _to_manifest_value(configured.text, setting), origin, is_read=not is_assumed)

    def _resolve_default(self, setting: Setting, defaults: tuple[str, ...]) -> LibraryValue:
        """Return a setting's default, with an origin that explains where the value comes from."""
        use = self.use
        value = _to_manifest_value(defaults[0], setting) if defaults else None
        are_call_arguments_read = use.library.calls == "python-sites"
        if are_call_arguments_read and value == "none":
            return LibraryValue(setting, value, use.origin.noted(f"`{setting.name}` is not set"))
        field = str(setting.gives)
        is_rarely_changed = field.startswith(use.library.common)
        origin = use.origin.based_on(f"default of {use.library.name}{COMMON if is_rarely_changed else ''}")
        is_settable = setting.keys or setting.flags or setting.variables or field.startswith("calls.retr")
        if not is_settable:  # it follows from other settings
            origin = use.origin.noted(f"standard {use.library.name} behaviour")
        return LibraryValue(setting, value, origin, per_core=setting.per_core)

    def _why_default_is_uncertain(self, setting: Setting, defaults: tuple[str, ...]) -> Doubt | None:
        """Return why a setting's default may not hold, or None if it is certain."""
        library = self.use.library
        are_call_arguments_read = library.calls == "python-sites"
        is_driver_timeout = library.calls == "store" and setting.gives == "calls.timeout"
        defaults_to_no_timeout = defaults == ("none",) and setting.gives in _WAIT_FIELDS
        # For any other client, a wrapper or a deadline may add a timeout.
        if defaults_to_no_timeout and not (are_call_arguments_read or is_driver_timeout):
            return Doubt("no setting was found")
        if veto := self._why_code_may_change(setting):
            return veto
        if library.producers and not self._has_all_producers():
            return Doubt("jobs enqueued elsewhere may override it", code_may_change_default=True)
        return Doubt("the library version is unknown") if len(defaults) > 1 or "" in defaults else None

    def _has_all_producers(self) -> bool:
        """Return whether this application's folder has all source files of the repository that add jobs."""
        code = self.use.application.code
        words = self.use.library.producers
        own_producers = code.having(words) if code else []
        return (
            code is not None
            and bool(own_producers)
            # The empty folder name selects the whole repository.
            and set(own_producers) >= set(code.files.code("", code.language).having(words))
        )

    def _overriding_source(self, setting: Setting) -> str:
        """Return the source file that sets up the library in code, and so may override a configuration file, or ""."""
        code = self.use.application.code
        library = self.use.library
        is_configured_outside_code = _OUTSIDE_CODE.issuperset(library.reads)
        if code is None or not is_configured_outside_code:
            return ""
        setup_keywords = (*library.veto_words, *setting.veto_words)
        texts = code.having(setup_keywords)
        # With `@ConfigurationProperties`, Spring still applies the file's settings to the object.
        return next((text.name for text in texts if _CONFIGURATION_PROPERTIES not in text.code), "")

    def _why_code_may_change(self, setting: Setting) -> Doubt | None:
        """Return why the source code may change a setting, or None if it cannot."""
        code = self.use.application.code
        # Veto words are identifiers whose presence in the source suggests that code overrides the setting.
        words = (*self.use.library.veto_words, *setting.veto_words)
        if (words or "source" in self.use.library.reads) and (code is None or code.sources is None):
            return Doubt("the source code wasn't read")
        texts = code.having(words) if code else []
        return Doubt(f"{texts[0].name} may override it", code_may_change_default=True) if texts else None

    def _any_condition_holds(self, when: tuple[Mapping[str, str], ...]) -> bool | None:
        """Return whether one of the conditions holds, or there are none. Return None if that is unknown."""
        # All the settings in one condition must match. Each gives True, False or None (unknown).
        verdicts = [{self._setting_matches(name, pattern) for name, pattern in condition.items()} for condition in when]
        if not when or {True} in verdicts:
            return True
        return None if any(False not in verdict for verdict in verdicts) else False

    def _setting_matches(self, name: str, pattern: str) -> bool | None:
        """Return whether a setting's value or default matches a glob or `>N`. Return None if that is unknown."""
        setting = self.use.library.setting(name)
        configured = self._configured_value(setting)
        defaults = setting.defaults_for(self.use.version)
        if configured is None:
            if len(defaults) > 1:  # the default depends on the library version
                return None
            if defaults and setting.veto_words and self._why_code_may_change(setting):
                return None
        text = configured.text if configured is not None else "".join(defaults)
        if pattern.startswith(">") and _NUMBER.fullmatch(text):
            return float(text) > float(pattern[1:])
        matches = fnmatchcase(text.lower(), pattern.lower())
        if configured is None or configured.is_known:
            return matches
        # Part of the value is unknown, so only a match with a trailing wildcard is certain.
        return True if matches and pattern.endswith("*") else None


def reader_of(place: str) -> Callable[[LibraryUse], Lookup]:
    module, _, function = READERS[place].partition(".")
    reader: Callable[[LibraryUse], Lookup] = getattr(import_module(f"{formats.__name__}.{module}"), function)
    return reader


def _to_manifest_value(text: str, setting: Setting) -> Plain | None:
    """Convert a setting's text into a value of the manifest, by its unit. Return None if that fails."""

    def translate(text: str) -> str | None:
        """Return the manifest's word for a text, from the setting's table of patterns, or None."""
        for pattern, translation in setting.words.items():
            if fnmatchcase(text.lower(), pattern.lower()):
                return translation
        return None

    if setting.unit == "words":
        translations = [translate(word) for word in text.replace(",", " ").split()]
        return list(dict.fromkeys(word for word in translations if word)) or None
    translated = translate(text)
    if setting.unit in ("word", "flag"):
        text = (translated or "") if setting.words else text
        if text.lower() in ("true", "false"):
            return text.lower() == "true"
        return text if text and setting.unit == "word" else None
    text = translated or text
    if setting.unit in ("s", "ms"):
        return _parse_duration(text, setting.unit)
    return _parse_count_or_percentage(text, setting)


def _parse_count_or_percentage(text: str, setting: Setting) -> str | int | None:
    """Return a percentage as text or a count as an integer, or None if the text is no valid number."""
    # Take the maximum of a range: 16 in Puma's `-t 5:16` and in Celery's `--autoscale 16,2`.
    text = text.rpartition(":")[2].partition(",")[0].rstrip("%")
    if not _NUMBER.fullmatch(text):
        return None
    if setting.unit == "%":
        return f"{text}%"
    number = int(float(text))
    if setting.unit == "retries":
        number += 1  # the manifest counts the first attempt too
    minimum = -1 if setting.gives == "calls.pool.overflow" else 1  # an overflow of -1 is unlimited
    return number if number >= minimum else None


def _parse_duration(text: str, unit: str) -> str | None:
    """Convert a timeout to a manifest duration, or return None. `unit` applies to a bare number."""
    # Take the read timeout from a "connect read" pair, and drop the ISO 8601 prefix, as in `PT5S`.
    text = text.rpartition(" ")[2].lower().removeprefix("pt")
    if text == "none":
        return text
    seconds: Decimal | None = seconds_of(text + unit if _NUMBER.fullmatch(text) else text)
    # 0 is unknown: it means no limit to some libraries, and no wait to others.
    return duration(seconds) if seconds else None
