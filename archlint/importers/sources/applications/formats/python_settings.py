"""Looks up settings in Python: gunicorn's file, constructor arguments, and the settings of Django and Celery."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Mapping
from functools import cached_property, lru_cache

from archlint.importers.sources.applications.application import Application, LibraryUse
from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.formats.lookups import (
    Lookup,
    by_key,
    common_value,
    configuration_file,
    flag_value,
    unknown_lookup,
)
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN
from archlint.production.programs import Value
from archlint.source_code.settings.code_text import CodeText
from archlint.source_code.settings.python_modules import Arguments, Module, Modules
from archlint.source_code.settings.values import ANY_KEY, Evaluated, Name, entry_at, is_open, merged

_CONFIGURES_CELERY = (".conf.update(", ".config_from_object(", ".config_from_envvar(")
"""A call of one of these that was not evaluated may set anything."""


class _ApplicationModules(Modules):
    def __init__(self, application: Application) -> None:
        super().__init__(application.environment)
        self._code = application.code

    def file_of(self, dotted: str, importer: CodeText | None) -> Text | None:
        code = self._code
        if code is None:
            return None
        path = dotted.lstrip(".").replace(".", "/")
        if importer is not None:
            levels = len(dotted) - len(dotted.lstrip("."))
            folder = posixpath.join(posixpath.dirname(importer.name), *[".."] * (levels - 1), path)
            candidates = [code.files.at("", f"{folder}{end}") for end in (".py", "/__init__.py")]
        else:
            tops = (posixpath.join(code.folder, top) for top in ("", "src", "app"))
            candidates = [code.files.at(top, f"{path}{end}") for top in tops for end in (".py", "/__init__.py")]
            if "." in dotted and not any(candidates):
                candidates += code.ending(f"{path}.py", f"{path}/__init__.py")
        return next(filter(None, candidates), None)

    @cached_property
    def django_settings(self) -> Module | None:
        """Return the module that `DJANGO_SETTINGS_MODULE` names, in the environment or else in the entry points."""
        name = self.environment.variables.get("DJANGO_SETTINGS_MODULE")
        if name is not None:
            return self.named(name.text)
        names = []
        for text in self._code.ending("wsgi.py", "asgi.py", "manage.py") if self._code else []:
            for _, arguments in self.of(text).calls(("environ.setdefault",)):
                # Positional arguments are keyed by their index.
                if arguments and "1" in arguments and arguments["0"].text == "DJANGO_SETTINGS_MODULE":
                    names.append(arguments["1"].text)
        return self.named(names[0]) if len(set(names)) == 1 else None


@lru_cache(maxsize=1)
def modules_of(application: Application) -> Modules:
    return _ApplicationModules(application)


def value_at(names: Mapping[str, Evaluated], key: str, use: LibraryUse) -> Value | None:
    """Return the value at a dotted path of keys in nested dicts, or None. A key may itself contain dots."""
    first, _, rest = key.partition(".")
    evaluated = names.get(key) or names.get(first) or names.get(ANY_KEY)
    if evaluated is None:
        return None
    origin = evaluated.origin or use.origin
    if key in names:
        # An unresolved name is normally unknown, but in `poolclass=NullPool` the name itself is the value.
        is_pool_class = isinstance(evaluated.value, Name) and evaluated.value.dotted.endswith("Pool")
        return Value(evaluated.value.dotted if is_pool_class else evaluated.text, origin)
    if isinstance(evaluated.value, dict):
        return value_at(evaluated.value, rest, use)
    # A parent that couldn't be evaluated may contain the key, so the result is unknown.
    if evaluated.value is UNKNOWN or isinstance(evaluated.value, Name):
        return Value(evaluated.text, origin)
    return None


def file(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the top-level names of the library's Python configuration file."""
    text = configuration_file(use)
    if text is None:
        return lambda _: None
    module = modules_of(use.application).of(text)
    # An open module may have names that were not read, so a missing key is unknown rather than unset.
    return by_key(use, lambda key: value_at(module.names, key, use) or (use.unknown if module.is_open else None))


def constructor_sites(use: LibraryUse) -> Iterator[tuple[Text, LibraryUse, Arguments]]:
    """Yield the file, the use at that place, and the arguments of each call of the library's constructors."""
    code = use.application.code
    if code is None:
        return
    # A constructor is a function, an upper-case setting that holds the options, or a keyword such as `options=`.
    constructors = use.library.constructors
    search_words: dict[str, None] = {}
    for name in constructors:
        word = name.rpartition(".")[2]
        is_function = not name.endswith("=") and not name.isupper()
        search_words[f"{word}(" if is_function else word] = None
    for text in code.having(use.library.used if use.library.calls == "python-sites" else search_words):
        if use.sources is not None and text not in use.sources:
            continue
        module = modules_of(use.application).of(text)
        for node, arguments in module.calls(constructors):
            yield text, LibraryUse(use.application, use.library, module.place(node), use.version), arguments
        for options in _option_values(module, constructors, code):
            yield text, use, options.value if isinstance(options.value, dict) else None


def _option_values(module: Module, names: tuple[str, ...], code: Code) -> Iterator[Evaluated]:
    """Yield the values that a module assigns to names like `ENGINE_OPTIONS`, or passes for names like `options=`."""
    for name in names:
        if name.isupper() and name in module.text.code:
            # Classes only count if the code loads its configuration from an object.
            yield from module.assigned(name, ("function", "class") if code.having(("from_object(",)) else ("function",))
    for name in names:
        if name.endswith("=") and name in module.text.code:
            yield from module.keywords(name.removesuffix("="))


def call(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the arguments of the library's constructor calls, which must all agree."""
    calls = [(site, arguments) for _, site, arguments in constructor_sites(use)]

    def value_of_key(key: str) -> Value | None:
        return common_value(
            site.unknown if arguments is None else value_at(arguments, key, site) for site, arguments in calls
        )

    return by_key(use, value_of_key)


def django(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in Django's settings module.

    An option that cannot be evaluated keeps its default, unless its key is quoted somewhere in the source, or
    something unknown is merged into a dict around it.
    """
    module = modules_of(use.application).django_settings

    def value_of_key(key: str) -> Value | None:
        value = value_at(module.names, key, use) if module else None
        code = use.application.code
        word = key.rpartition(".")[2]
        is_unknown_option = value is not None and not value.is_known and not word.isupper()
        if not is_unknown_option or module is None or _is_in_open_dict(module.names, key):
            return value
        return None if code and not code.having((f'"{word}"', f"'{word}'")) else value

    return by_key(use, value_of_key)


def _is_in_open_dict(names: Mapping[str, Evaluated], key: str) -> bool:
    path = key.split(".")
    parents = (entry_at(Evaluated(names), path[:length]) for length in range(1, len(path)))
    return any(parent and is_open(parent.value) for parent in parents)


def celery(use: LibraryUse) -> Lookup:
    """Return a lookup of Celery's settings: from `config_from_object`, then what the source sets on the app."""
    code = use.application.code
    modules = modules_of(use.application)
    app_files = code.having(("Celery(",)) if code else []
    if len(app_files) != 1:
        return unknown_lookup(use)
    module = modules.of(app_files[0])
    settings = {
        name: evaluated for _, arguments in module.calls(("Celery",)) for name, evaluated in (arguments or {}).items()
    }
    object_calls = list(module.calls(("config_from_object",)))
    for _, arguments in object_calls:
        object_settings = _celery_config_object(arguments or {}, modules)
        if object_settings is None:
            return unknown_lookup(use)
        settings = merged([settings, object_settings])
    settings |= {name.lower().removeprefix("celery_"): evaluated for name, evaluated in module.attributes.items()}
    written_calls = (
        sum(text.code.count(word) for word in _CONFIGURES_CELERY for text in code.having((word,))) if code else 0
    )
    is_updated = bool(module.attributes) and ".conf.update(" in module.text.code
    evaluated_calls = len(object_calls) + int(is_updated)
    # A configuration call that wasn't evaluated may set anything.
    if "conf" in module.attributes or written_calls > evaluated_calls:
        return unknown_lookup(use)

    settings |= _settings_of_longest_task(use, settings)

    def value_of_key(key: str) -> Value | None:
        value = value_at(settings, key, use)
        return None if value is not None and value.text == "none" else value

    return by_key(use, value_of_key)


def _celery_config_object(arguments: Mapping[str, Evaluated], modules: Modules) -> dict[str, Evaluated] | None:
    """Return the settings that `config_from_object` loads, without their prefix, or None if its module isn't found."""
    first_argument = arguments.get("0", Evaluated()).value
    reference = first_argument.dotted if isinstance(first_argument, Name) else str(first_argument)
    dotted = reference.replace(":", ".")  # as in `django.conf:settings`
    module = modules.django_settings if dotted.endswith("conf.settings") else modules.named(dotted)
    if module is None:
        return None
    namespace = arguments.get("namespace", Evaluated("celery")).text.lower()
    return {name.lower().removeprefix(f"{namespace}_"): evaluated for name, evaluated in module.names.items()}


def _settings_of_longest_task(use: LibraryUse, names: Mapping[str, Evaluated]) -> dict[str, Evaluated]:
    """Return the settings of the late-acknowledged task with the longest time limit.

    Return nothing if that limit is below the application's default.
    """
    application = use.application
    default_limit = names.get("task_time_limit", Evaluated(0))
    # A worker of only some queues may never get that task.
    if flag_value(application.words, ("-Q", "--queues")) is not None:
        return {}
    if application.code is None or not isinstance(default_limit.value, int):
        return {}
    late_tasks = []
    for text in application.code.having(("time_limit", "acks_late")):
        for _, arguments in modules_of(application).of(text).calls(("task", "shared_task")):
            if not arguments or is_open(arguments):
                continue
            acks_late = arguments.get("acks_late") or names.get("task_acks_late", Evaluated())
            time_limit = arguments.get("time_limit") or names.get("task_time_limit", Evaluated())
            if acks_late.truth and isinstance(time_limit.value, int):
                late_tasks.append({"task_acks_late": acks_late, "task_time_limit": time_limit})
    longest = max(late_tasks, key=lambda task: task["task_time_limit"].value, default={})
    return longest if longest and longest["task_time_limit"].value >= default_limit.value else {}
