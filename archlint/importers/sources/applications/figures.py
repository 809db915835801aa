"""The figures that a library has in an application: what is set, else its default where that is a fact."""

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
_WAITS = ("calls.timeout", "calls.pool.acquire_timeout")
"""That a library has no limit for these is true of nearly every system. It is a fact only for a driver, or for a call
that was read: wrappers and deadlines hide the timeouts of HTTP clients."""

Plain = str | int | bool | list[str]


@dataclass(frozen=True, slots=True)
class Figure:
    """`value` is as the manifest writes it; None where it is not known.

    Then `doubt` says why, and `usual` has the default. `per_core`: so many for each processor of the node.
    """

    setting: Setting
    value: Plain | None
    origin: Origin
    doubt: str = ""
    usual: str = ""
    per_core: float | None = None
    is_read: bool = False
    """Whether the value stands at `origin` as it is: it is no default, and follows from no others."""


class Figures:
    def __init__(self, use: Use) -> None:
        self.use = use
        self._lookups = [READERS[name](use) for name in use.library.reads]

    @cached_property
    def by_field(self) -> dict[str, Figure]:
        """Of several settings for one field, the first that applies and has a value, or else a doubt."""
        found: dict[str, Figure] = {}
        for setting in self.use.library.settings if self.applies is not False else ():
            figure = self._figure(setting) if setting.gives not in (None, "address") else None
            known = found.get(setting.gives or "")
            if figure is not None and (known is None or (known.value is None and figure.value is not None)):
                found[setting.gives or ""] = figure
        return found

    @cached_property
    def applies(self) -> bool | None:
        return self._holds(self.use.library.when)

    @property
    def address(self) -> Value | None:
        settings = (setting for setting in self.use.library.settings if setting.gives == "address")
        return next(filter(None, map(self._stated, settings)), None)

    def _stated(self, setting: Setting) -> Value | None:
        found = (value for look_up in self._lookups if (value := look_up(setting)) is not None)
        return next((value for value in found if value.text), None)

    def _figure(self, setting: Setting) -> Figure | None:
        holds = self._holds(setting.when)
        if holds is False:
            return None
        use, stated = self.use, self._stated(setting)
        defaults = setting.defaults_for(use.version)
        usual = " or ".join(str(own) for text in defaults if (own := _converted(text, setting)) is not None)
        if holds is None or self.applies is None:
            return Figure(setting, None, use.origin, "the files do not show all of its settings", usual)
        if stated is not None and setting.words.get(stated.text) == "per-core":
            return Figure(setting, None, stated.origin, per_core=1)
        if stated is not None and stated.text.endswith(CORES):
            factor = stated.text.removesuffix(CORES) or "1"
            return Figure(setting, None, stated.origin, per_core=float(factor) if _NUMBER.fullmatch(factor) else None)
        if stated is not None and not stated.is_known:
            return Figure(setting, None, stated.origin, f"the files do not show `{setting.name}`", usual)
        if stated is not None and (other := self._overriding(setting)):
            return Figure(setting, None, stated.origin, f"{other} may override `{setting.name}`")
        if stated is not None:
            return Figure(setting, _converted(stated.text, setting), stated.origin, is_read=not stated.origin.basis)
        if not defaults and setting.per_core is None:
            return None
        if doubt := self._doubt(setting, defaults):
            return Figure(setting, None, use.origin, doubt, usual)
        value = _converted(defaults[0], setting) if defaults else None
        if use.library.calls == "python-sites" and value == "none":
            return Figure(setting, value, use.origin.noted(f"no `{setting.name}` is given"))
        is_common = str(setting.gives).startswith(use.library.common)
        origin = use.origin.based_on(f"default of {use.library.name}{COMMON * is_common}")
        is_settable = setting.keys or setting.flags or setting.variables or str(setting.gives).startswith("calls.retr")
        if not is_settable:  # it follows from other settings
            origin = use.origin.noted(f"as {use.library.name} works")
        return Figure(setting, value, origin, per_core=setting.per_core)

    def _doubt(self, setting: Setting, defaults: tuple[str, ...]) -> str:
        """Why the default is no fact; empty where it is one."""
        library = self.use.library
        is_seen = library.calls == "python-sites" or (library.calls == "store" and setting.gives == "calls.timeout")
        if defaults == ("none",) and setting.gives in _WAITS and not is_seen:
            return "no setting was found"
        if veto := self._veto(setting):
            return veto
        if library.producers and not self._has_all_producers():
            return "jobs that are added elsewhere may change it"
        return "its version is not known" if len(defaults) > 1 or "" in defaults else ""

    def _has_all_producers(self) -> bool:
        code, words = self.use.application.code, self.use.library.producers
        own = code.having(words) if code else []
        return code is not None and bool(own) and set(own) >= set(code.files.code("", code.language).having(words))

    def _overriding(self, setting: Setting) -> str:
        """The source that sets up the library itself, so that a setting in another file may have no effect."""
        code, library = self.use.application.code, self.use.library
        if code is None or not _OUTSIDE_CODE.issuperset(library.reads):
            return ""
        texts = code.having((*library.veto_words, *setting.veto_words))
        return next((text.name for text in texts if _BINDS not in text.code), "")

    def _veto(self, setting: Setting) -> str:
        code, words = self.use.application.code, (*self.use.library.veto_words, *setting.veto_words)
        if (words or "source" in self.use.library.reads) and (code is None or code.sources is None):
            return "its source was not read"
        texts = code.having(words) if code else []
        return f"{texts[0].name} may change it" if texts else ""

    def _holds(self, when: tuple[Mapping[str, str], ...]) -> bool | None:
        verdicts = [{self._fits(name, pattern) for name, pattern in condition.items()} for condition in when]
        if not when or {True} in verdicts:
            return True
        return None if any(False not in verdict for verdict in verdicts) else False

    def _fits(self, name: str, pattern: str) -> bool | None:
        setting = self.use.library.setting(name)
        stated, defaults = self._stated(setting), setting.defaults_for(self.use.version)
        if stated is None and (len(defaults) > 1 or (defaults and setting.veto_words and self._veto(setting))):
            return None
        text = stated.text if stated is not None else "".join(defaults)
        if pattern.startswith(">") and _NUMBER.fullmatch(text):
            return float(text) > float(pattern[1:])
        if fnmatchcase(text.lower(), pattern.lower()):
            return True if stated is None or stated.is_known or pattern.endswith("*") else None
        return None if stated is not None and not stated.is_known else False


def _converted(text: str, setting: Setting) -> Plain | None:
    def word(text: str) -> str | None:
        return next((own for fits, own in setting.words.items() if fnmatchcase(text.lower(), fits.lower())), None)

    if setting.unit == "words":
        return list(dict.fromkeys(filter(None, map(word, text.replace(",", " ").split())))) or None
    known = word(text)
    if setting.unit in ("word", "flag"):
        text = (known or "") if setting.words else text
        return {"true": True, "false": False}.get(text.lower(), text or None if setting.unit == "word" else None)
    text = known or text
    if setting.unit in ("s", "ms"):
        return _duration(text, setting.unit)
    text = text.rpartition(":")[2].partition(",")[0].rstrip("%")  # `-t 5:16` of Puma, `--autoscale 16,2`
    if not _NUMBER.fullmatch(text):
        return None
    number = int(float(text)) + (setting.unit == "retries")
    is_allowed = number >= (-1 if setting.gives == "calls.pool.overflow" else 1)
    return f"{text}%" if setting.unit == "%" else number if is_allowed else None


def _duration(text: str, unit: str) -> str | None:
    """Of a pair of times to connect and to read, the second. 0 means no limit to some, and at once to others."""
    text = text.rpartition(" ")[2].lower().removeprefix("pt")
    if text == "none":
        return text
    seconds: Decimal | None = seconds_of(text + unit if _NUMBER.fullmatch(text) else text)
    return duration(seconds) if seconds else None
