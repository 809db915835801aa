"""Settings in Python: the file of gunicorn, arguments of constructors, and the settings of Django and Celery."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import lru_cache

from archlint.importers.sources.applications.application import Application, Use
from archlint.importers.sources.applications.formats.expressions import Evaluated, Name
from archlint.importers.sources.applications.formats.lookups import (
    Lookup,
    agreed,
    by_key,
    configuration_file,
    flag_value,
    hidden,
)
from archlint.importers.sources.applications.formats.python import Module, Modules
from archlint.production.parts import UNKNOWN
from archlint.production.programs import Value

_CONFIGURES_CELERY = (".conf.update(", ".config_from_object(", ".config_from_envvar(")
"""Where one of these was not evaluated, it may set anything."""


@lru_cache(maxsize=1)
def modules_of(application: Application) -> Modules:
    return Modules(application)


def value_at(names: Mapping[str, Evaluated], key: str, use: Use) -> Value | None:
    """By a path of keys with dots; the keys may have dots themselves."""
    first, _, rest = key.partition(".")
    held = names.get(key) or names.get(first)
    if held is None:
        return None
    if key not in names and isinstance(held.value, dict):
        return value_at(held.value, rest, use)
    if key not in names and held.value is not UNKNOWN and not isinstance(held.value, Name):
        return None
    is_class = key in names and isinstance(held.value, Name) and held.value.dotted.endswith("Pool")
    return Value(held.value.dotted if is_class else held.text, held.origin or use.origin)


def file(use: Use) -> Lookup:
    text = configuration_file(use)
    if text is None:
        return lambda _: None
    module = modules_of(use.application).of(text)
    return by_key(use, lambda key: value_at(module.names, key, use) or (use.unknown if module.is_open else None))


def sites(use: Use) -> Iterator[tuple[Module, Use, Mapping[str, Evaluated] | None]]:
    """The calls of the library's constructors, each as a use at its own place, with its arguments."""
    code, constructors = use.application.code, use.library.constructors
    words = dict.fromkeys(
        name.rpartition(".")[2] + "(" * (name[-1] != "=" and not name.isupper()) for name in constructors
    )
    texts = code.having(use.library.used if use.library.calls == "python-sites" else words) if code else []
    for text in (text for text in texts if use.sources is None or text in use.sources):
        module = modules_of(use.application).of(text)
        for node, given in module.calls(constructors):
            yield module, Use(use.application, use.library, module.place(node), use.version), given
        for name in (name for name in constructors if name.isupper() and name in text.code):
            for options in module.assigned(name):
                yield module, use, options.value if isinstance(options.value, dict) else None
        for name in (name[:-1] for name in constructors if name.endswith("=") and name in text.code):
            for options in module.keywords(name):
                yield module, use, options.value if isinstance(options.value, dict) else None


def call(use: Use) -> Lookup:
    found = [(site, given) for _, site, given in sites(use)]

    def of_key(key: str) -> Value | None:
        return agreed(site.unknown if given is None else value_at(given, key, site) for site, given in found)

    return by_key(use, of_key)


def django(use: Use) -> Lookup:
    """What is not understood has the default, unless a veto word stands in the source."""
    module = modules_of(use.application).django_settings

    def of_key(key: str) -> Value | None:
        value = value_at(module.names, key, use) if module else None
        code = use.application.code
        word = key.rpartition(".")[2]
        is_idle = value is not None and not value.is_known and not word.isupper()
        return None if is_idle and code and not code.having((f'"{word}"', f"'{word}'")) else value

    return by_key(use, of_key)


def celery(use: Use) -> Lookup:
    """The module of `config_from_object`, then what the source sets on the application."""
    code, modules = use.application.code, modules_of(use.application)
    texts = code.having(("Celery(",)) if code else []
    if len(texts) != 1:
        return hidden(use)
    module = modules.of(texts[0])
    names = {name: held for _, given in module.calls(("Celery",)) for name, held in (given or {}).items()}
    configured = list(module.calls(("config_from_object",)))
    for _, given in configured:
        named = (given or {}).get("0", Evaluated()).value
        dotted = (named.dotted if isinstance(named, Name) else str(named)).replace(":", ".")
        other = modules.django_settings if dotted.endswith("conf.settings") else modules.named(dotted)
        if other is None:
            return hidden(use)
        prefix = f"{(given or {}).get('namespace', Evaluated('celery')).text.lower()}_"
        names |= {name.lower().removeprefix(prefix): held for name, held in other.names.items()}
    names |= {name.lower().removeprefix("celery_"): held for name, held in module.attributes.items()}
    written = sum(text.code.count(word) for word in _CONFIGURES_CELERY for text in code.having((word,))) if code else 0
    is_updated = bool(module.attributes) and ".conf.update(" in module.text.code
    if "conf" in module.attributes or written > len(configured) + is_updated:
        return hidden(use)

    names |= _of_longest_task(use, names)

    def of_key(key: str) -> Value | None:
        value = value_at(names, key, use)
        return None if value is not None and value.text == "none" else value

    return by_key(use, of_key)


def _of_longest_task(use: Use, names: Mapping[str, Evaluated]) -> dict[str, Evaluated]:
    """The settings that a task with late acknowledgement has for itself. A worker of some queues may never get it."""
    application, usual = use.application, names.get("task_time_limit", Evaluated(0))
    is_for_all = flag_value(application.words, ("-Q", "--queues")) is None and isinstance(usual.value, int)
    texts = application.code.having(("time_limit", "acks_late")) if application.code and is_for_all else []
    calls = (given for text in texts for _, given in modules_of(application).of(text).calls(("task", "shared_task")))
    tasks = [
        {f"task_{key}": given.get(key) or names.get(f"task_{key}", Evaluated()) for key in ("acks_late", "time_limit")}
        for given in calls
        if given
    ]
    late = [own for own in tasks if own["task_acks_late"].truth and isinstance(own["task_time_limit"].value, int)]
    longest = max(late, key=lambda own: own["task_time_limit"].value, default={})
    return longest if longest and longest["task_time_limit"].value >= usual.value else {}
