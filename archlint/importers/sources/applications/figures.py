"""Finds the values of a library's settings in an application: as set, or else the default where that is certain."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from decimal import Decimal
from fnmatch import fnmatchcase
from functools import cached_property

from archlint.importers.drafting.quantities import duration, seconds_of
from archlint.importers.sources.applications.application import Use
from archlint.importers.sources.applications.formats import plain, properties, python_settings, ruby, source
from archlint.importers.sources.applications.formats.expressions import CORES
from archlint.importers.sources.applications.formats.lookups import Lookup
from archlint.knowledge.libraries.library import Setting
from archlint.manifest.origins import COMMON
from archlint.production.parts import Origin
from archlint.production.programs import Value
from archlint.records import dataclass

READERS: Mapping[str, Callable[[Use], Lookup]] = {
    "flags": plain.flags,
    "flags-variable": plain.flags_variable,
    "variables": plain.variables,
    "ini": plain.ini,
    "address": plain.address,
    "visible-address": plain.visible_address,
    "appsettings": properties.appsettings,
    "route": plain.route,
    "python-file": python_settings.file,
    "python-call": python_settings.call,
    "python-settings": python_settings.django,
    "celery": python_settings.celery,
    "puma": ruby.puma,
    "rails-yaml": ruby.rails_yaml,
    "properties": properties.properties,
    "source": source.source,
}
_NUMBER = re.compile(r"-?\d{1,12}(?:\.\d{1,9})?")
_OUTSIDE_CODE = frozenset({"properties", "appsettings", "address", "visible-address", "variables"})
_BINDS = "@ConfigurationProperties"
"""With this, Spring gives the settings to an object that the code has made."""
_WAIT_FIELDS = ("calls.timeout", "calls.pool.acquire_timeout")
"""Nearly no library limits these by default.

That counts as a fact only for a driver or for a call that was read, because wrappers and deadlines hide the timeouts of
HTTP clients.
"""

Plain = str | int | bool | list[str]


@dataclass(frozen=True, slots=True)
class Doubt:
    """Why the value of a setting is unknown."""

    reason: str
    code_may_change_default: bool = False


@dataclass(frozen=True, slots=True)
class Figure:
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
    """Whether the value stands at `origin` as it is: it is no default, and follows from no others."""


class Figures:
    """The values of a library's settings for one use."""

    def __init__(self, use: Use) -> None:
        self.use = use
        self._lookups = [READERS[name](use) for name in use.library.reads]

    @cached_property
    def by_field(self) -> dict[str, Figure]:
        """Return a figure for each manifest field, from the first applicable setting with a value.

        If no setting has a value, the figure holds a doubt.
        """
        figures: dict[str, Figure] = {}
        for setting in self.use.library.settings if self.applies is not False else ():
            figure = self._figure(setting) if setting.gives not in (None, "address") else None
            earlier = figures.get(setting.gives or "")
            if figure is not None and (earlier is None or (earlier.value is None and figure.value is not None)):
                figures[setting.gives or ""] = figure
        return figures

    @cached_property
    def applies(self) -> bool | None:
        """Return whether the conditions for this library hold, or None if that is unknown."""
        return self._any_condition_holds(self.use.library.when)

    @property
    def address(self) -> Value | None:
        """Return the address that the library's settings state, or None."""
        settings = (setting for setting in self.use.library.settings if setting.gives == "address")
        return next(filter(None, map(self._configured_value, settings)), None)

    def _configured_value(self, setting: Setting) -> Value | None:
        """Return the first non-empty value of a setting in the places that the library reads, or None."""
        values = (value for look_up in self._lookups if (value := look_up(setting)) is not None)
        return next((value for value in values if value.text), None)

    def _figure(self, setting: Setting) -> Figure | None:
        """Return the figure of a setting: its configured value, its default or a doubt.

        Return None if there is none.
        """
        holds = self._any_condition_holds(setting.when)
        if holds is False:
            return None
        use = self.use
        stated = self._configured_value(setting)
        defaults = setting.defaults_for(use.version)
        default_text = " or ".join(
            str(converted) for text in defaults if (converted := _to_manifest_value(text, setting)) is not None
        )
        if holds is None or self.applies is None:
            return Figure(setting, None, use.origin, Doubt("some of its settings aren't in these files"), default_text)
        if stated is not None and setting.words.get(stated.text) == "per-core":
            return Figure(setting, None, stated.origin, per_core=1)
        if stated is not None and stated.text.endswith(CORES):
            factor = stated.text.removesuffix(CORES) or "1"
            return Figure(setting, None, stated.origin, per_core=float(factor) if _NUMBER.fullmatch(factor) else None)
        if stated is not None and not stated.is_known:
            return Figure(
                setting, None, stated.origin, Doubt(f"the value of `{setting.name}` isn't in these files"), default_text
            )
        if stated is not None and (overriding_file := self._overriding_source(setting)):
            return Figure(setting, None, stated.origin, Doubt(f"{overriding_file} may override `{setting.name}`"))
        if stated is not None:
            return Figure(
                setting, _to_manifest_value(stated.text, setting), stated.origin, is_read=not stated.origin.basis
            )
        if not defaults and setting.per_core is None:
            return None
        if doubt := self._why_default_is_uncertain(setting, defaults):
            return Figure(setting, None, use.origin, doubt, default_text)
        value = _to_manifest_value(defaults[0], setting) if defaults else None
        if use.library.calls == "python-sites" and value == "none":
            return Figure(setting, value, use.origin.noted(f"`{setting.name}` is not set"))
        is_common = str(setting.gives).startswith(use.library.common)
        origin = use.origin.based_on(f"default of {use.library.name}{COMMON * is_common}")
        is_settable = setting.keys or setting.flags or setting.variables or str(setting.gives).startswith("calls.retr")
        if not is_settable:  # it follows from other settings
            origin = use.origin.noted(f"standard {use.library.name} behaviour")
        return Figure(setting, value, origin, per_core=setting.per_core)

    def _why_default_is_uncertain(self, setting: Setting, defaults: tuple[str, ...]) -> Doubt | None:
        """Return why a setting's default may not hold, or None if it is certain."""
        library = self.use.library
        is_call_read = library.calls == "python-sites" or (
            library.calls == "store" and setting.gives == "calls.timeout"
        )
        if defaults == ("none",) and setting.gives in _WAIT_FIELDS and not is_call_read:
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
            and set(own_producers) >= set(code.files.code("", code.language).having(words))
        )

    def _overriding_source(self, setting: Setting) -> str:
        """Return the source file that sets up the library in code, and so may override a configuration file, or ""."""
        code = self.use.application.code
        library = self.use.library
        if code is None or not _OUTSIDE_CODE.issuperset(library.reads):
            return ""
        texts = code.having((*library.veto_words, *setting.veto_words))
        return next((text.name for text in texts if _BINDS not in text.code), "")

    def _why_code_may_change(self, setting: Setting) -> Doubt | None:
        """Return why the source code may change a setting, or None if it cannot."""
        code = self.use.application.code
        words = (*self.use.library.veto_words, *setting.veto_words)
        if (words or "source" in self.use.library.reads) and (code is None or code.sources is None):
            return Doubt("the source code wasn't read")
        texts = code.having(words) if code else []
        return Doubt(f"{texts[0].name} may override it", code_may_change_default=True) if texts else None

    def _any_condition_holds(self, when: tuple[Mapping[str, str], ...]) -> bool | None:
        """Return whether one of the conditions holds, or there are none. Return None if that is unknown."""
        verdicts = [{self._setting_matches(name, pattern) for name, pattern in condition.items()} for condition in when]
        if not when or {True} in verdicts:
            return True
        return None if any(False not in verdict for verdict in verdicts) else False

    def _setting_matches(self, name: str, pattern: str) -> bool | None:
        """Return whether a setting's value or default matches a glob or `>N`. Return None if that is unknown."""
        setting = self.use.library.setting(name)
        stated = self._configured_value(setting)
        defaults = setting.defaults_for(self.use.version)
        if stated is None and (
            len(defaults) > 1 or (defaults and setting.veto_words and self._why_code_may_change(setting))
        ):
            return None
        text = stated.text if stated is not None else "".join(defaults)
        if pattern.startswith(">") and _NUMBER.fullmatch(text):
            return float(text) > float(pattern[1:])
        if fnmatchcase(text.lower(), pattern.lower()):
            return True if stated is None or stated.is_known or pattern.endswith("*") else None
        return None if stated is not None and not stated.is_known else False


def _to_manifest_value(text: str, setting: Setting) -> Plain | None:
    """Convert a setting's text into a value of the manifest, by its unit. Return None if that fails."""

    def translate(text: str) -> str | None:
        """Return the manifest's word for a text, from the setting's table of patterns, or None."""
        return next(
            (
                translation
                for pattern, translation in setting.words.items()
                if fnmatchcase(text.lower(), pattern.lower())
            ),
            None,
        )

    if setting.unit == "words":
        return list(dict.fromkeys(filter(None, map(translate, text.replace(",", " ").split())))) or None
    translated = translate(text)
    if setting.unit in ("word", "flag"):
        text = (translated or "") if setting.words else text
        return {"true": True, "false": False}.get(text.lower(), text or None if setting.unit == "word" else None)
    text = translated or text
    if setting.unit in ("s", "ms"):
        return _parse_duration(text, setting.unit)
    text = text.rpartition(":")[2].partition(",")[0].rstrip("%")  # `-t 5:16` of Puma, `--autoscale 16,2`
    if not _NUMBER.fullmatch(text):
        return None
    number = int(float(text)) + (setting.unit == "retries")
    is_allowed = number >= (-1 if setting.gives == "calls.pool.overflow" else 1)
    return f"{text}%" if setting.unit == "%" else number if is_allowed else None


def _parse_duration(text: str, unit: str) -> str | None:
    """Return a timeout as a duration of the manifest. Of a connect and a read timeout, take the second."""
    text = text.rpartition(" ")[2].lower().removeprefix("pt")
    if text == "none":
        return text
    seconds: Decimal | None = seconds_of(text + unit if _NUMBER.fullmatch(text) else text)
    # 0 is unknown: it means no limit to some libraries, and no wait to others.
    return duration(seconds) if seconds else None
