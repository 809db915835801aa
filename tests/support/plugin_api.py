"""Inspects the plugin API, and registers checks as a plugin."""

from __future__ import annotations

import inspect

from archlint.common import records
from archlint.engine.registration import load_registry
from archlint.engine.registry.plugins import EntryPoint
from archlint.engine.registry.registry import Registry


def signature_of(function):
    """A record compiles its `__init__` on first use."""
    is_pending = "__record__" in vars(function) and "_lazy_init" in function.__init__.__qualname__
    return inspect.signature(records._real_dataclass(function) if is_pending else function)


def is_set_by_init(owner, name):
    inits = [vars(base).get("__init__") for base in getattr(owner, "__mro__", ())]
    return any(name in inspect.unwrap(init).__code__.co_names for init in inits if inspect.isfunction(init))


def assert_takes(function, parameters):
    """By position and by name, with and without those that have a default."""
    signature = signature_of(function)
    renamed = getattr(function.__init__ if isinstance(function, type) else function, "old_keywords", {})
    parameters = [renamed.get(name.rstrip("="), name.rstrip("=")) + "=" * name.endswith("=") for name in parameters]
    star = next((at for at, name in enumerate(parameters) if name.startswith("*")), len(parameters))
    named = [name for name in parameters if not name.startswith("*")]
    positional = [name.rstrip("=") for name in parameters[:star]]
    for at, (name, parameter) in enumerate(signature.parameters.items()):
        if name in positional and parameter.kind is not parameter.KEYWORD_ONLY:
            assert positional.index(name) == at, f"{name} has another position"
    only_by_position = [name for name, found in signature.parameters.items() if found.kind is found.POSITIONAL_ONLY]
    for given in (named, [name for name in named if not name.endswith("=")]):
        names = [name.rstrip("=") for name in given]
        by_position = [name for name in names if name in positional]
        signature.bind(*by_position, **{name: None for name in names if name not in positional})
        first = [name for name in by_position if name == "self" or name in only_by_position]
        signature.bind(*first, **{name: None for name in names if name not in first})
    kinds = {parameter.kind for parameter in signature.parameters.values()}
    for name in parameters[star:]:
        if name.startswith("*") and name != "*":
            assert (inspect.Parameter.VAR_KEYWORD if name[1] == "*" else inspect.Parameter.VAR_POSITIONAL) in kinds


def fault_of(module, entry):
    dotted, is_callable, parameters = entry.rstrip(")").partition("(")
    owner_name, _, name = dotted.rpartition(".")
    try:
        owner = getattr(module, owner_name) if owner_name else module
        if is_callable:
            assert_takes(getattr(owner, name), parameters.split(",") if parameters else [])
        elif not is_set_by_init(owner, name):
            getattr(owner, name)
    except (AssertionError, AttributeError, TypeError) as error:
        return f"{entry}: {str(error).splitlines()[0]}"
    return None


PUBLIC = {
    "archlint.testing": "Case Mismatch cases verify lint reports passes rules whole undocumented examples_fail",
    "archlint.analysis.values": (
        "Known Unknown Derived assumed require combine gather total lower_bound_sum first_known"
    ),
    "archlint.analysis.analyses": "Analyses",
    "analyses": "systems today",
    "analyses.load": "requests reads writes of_call of_publish mean_of",
    "analyses.capacity": "instances_at_peak",
    "analyses.requests": "needed_by dependants stopped_by stopped_flows",
    "analyses.replication(store)": "nodes shards copies copies_field voters write_quorum",
    "analyses.latencies.path(flow)": "bounds mean",
    "analyses.retries": "horizon key_horizon",
}


def plug_in(*functions, built_in=()):
    """Return a registry with these checks of a plug-in, and the built-in checks of these codes."""
    others = [load_registry().find(code) for code in built_in]
    registry = Registry(()).extended(others, EntryPoint("archlint", "", "built-in", ""))
    return registry.extended([function.check for function in functions], EntryPoint("acme", "1", "acme", "acme"))
