"""Lists the functions, classes and class members of the plugin API, in the format of released_names.txt."""

import dis
import enum
import inspect
from functools import cache
from importlib import import_module
from pathlib import Path

from archlint import plugin
from tests.support.plugin_api import PUBLIC, signature_of

RECORD = Path(__file__).with_suffix(".txt")
NAMES = {module: names.split() for module, names in PUBLIC.items() if module.startswith("archlint")}
NAMES["archlint.plugin"] = plugin.__all__


def recorded_entries():
    return RECORD.read_text("utf-8").splitlines()


def record_new_entries():
    entries = sorted({*recorded_entries(), *current_entries()})
    RECORD.write_text("".join(f"{entry}\n" for entry in entries), "utf-8")


def current_entries():
    """Yield an entry such as `archlint.plugin:Call.share(self,flow=)` for each public name and member."""
    for module, names in NAMES.items():
        for name in names:
            value = getattr(import_module(module), name)
            yield f"{module}:{name}{parameters_of(value)}"
            if is_own_class(value):
                for member in members_of(value):
                    yield f"{module}:{name}.{member}{parameters_of(getattr(value, member, None))}"


def is_own_class(value):
    return inspect.isclass(value) and value.__module__.startswith("archlint")


def members_of(owner):
    """Return the names without a leading underscore that a class defines, inherits or sets in `__init__`."""
    names = set(owner.__members__) if issubclass(owner, enum.Enum) else set()
    for base in filter(is_own_class, owner.__mro__):
        names.update(vars(base))
        if inspect.isfunction(init := vars(base).get("__init__")):
            names.update(attributes_set_by(init))
    return {name for name in names if not name.startswith("_")}


@cache
def attributes_set_by(init):
    return {step.argval for step in dis.get_instructions(inspect.unwrap(init)) if step.opname == "STORE_ATTR"}


def parameters_of(value):
    """Return `(required,optional=,*,keyword)` for a function or constructor, and "" for anything else."""
    if is_own_class(value) and not issubclass(value, enum.Enum):
        has_parameters = inspect.isfunction(value.__init__) or inspect.isfunction(value.__new__)
    else:
        has_parameters = inspect.isfunction(inspect.unwrap(value)) or inspect.ismethod(value)
    if not has_parameters:
        return ""
    words = []
    for name, parameter in signature_of(value).parameters.items():
        if parameter.kind is parameter.KEYWORD_ONLY and not any(word.startswith("*") for word in words):
            words.append("*")
        stars = {parameter.VAR_POSITIONAL: "*", parameter.VAR_KEYWORD: "**"}.get(parameter.kind, "")
        words.append(stars + name + ("" if parameter.default is parameter.empty else "="))
        if parameter.kind is parameter.POSITIONAL_ONLY:
            words.append("/")
    return f"({','.join(words)})"
