"""The tables of docs/reference/plugin-api.md are the plugin API: all that they list exists."""

import inspect
import re
from importlib import import_module
from pathlib import Path
from typing import get_args, get_type_hints

import pytest

from archlint import plugin, testing
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/reference/plugin-api.md").read_text("utf-8")


def rows_of(heading):
    """Return the rows of the tables whose first column has this heading. A cell is the list of its code spans."""
    tables = re.findall(rf"^\| {re.escape(heading)} \|.*\n\|---.*\n((?:\|.*\n)+)", PAGE, re.MULTILINE)
    assert tables, heading
    lines = "".join(tables).splitlines()
    return [[re.findall(r"`([^`]+)`", cell) for cell in line.split(" | ")] for line in lines]


def listed(heading, column):
    """Return each owner in the first column with each name in another."""
    return [(owner, name) for row in rows_of(heading) for owner in row[0] for name in row[column]]


def names_in(use):
    """Return the names in a chain of members: `objects` and `of` for `objects.of(kind)`."""
    return re.sub(r"\(.*?\)|\[.*?\]", "", use).split(".")


def type_of(member):
    """Return the class itself, or the class that a function or property returns. Of a tuple, that of its items."""
    if isinstance(member, type):
        return member
    returned = get_type_hints(getattr(member, "fget", None) or getattr(member, "func", member))["return"]
    return next(iter(get_args(returned)), returned)


def member_of(owner, name):
    """Return the class of an attribute or field, or the member itself. Raises AttributeError if it doesn't exist."""
    if any(name in inspect.get_annotations(base) for base in owner.__mro__):
        return get_type_hints(owner)[name]
    return object if name in owner.__static_attributes__ else getattr(owner, name)


def test_each_name_exists_and_the_plugin_module_exports_no_other():
    names = listed("Module", column=2)
    assert [(module, name) for module, name in names if not hasattr(import_module(module), name)] == []
    exported = {}
    exec("from archlint.plugin import *", {}, exported)
    assert sorted(exported) == sorted(name for module, name in names if module == "archlint.plugin")


@pytest.mark.parametrize(("owner", "member"), [*listed("Class", column=1), *listed("Element", column=1)])
def test_each_member_exists(owner, member):
    first, *others = names_in(f"{owner}.{member}")
    found = getattr(plugin if first in plugin.__all__ else testing, first)
    for name in others:
        found = member_of(type_of(found), name)


def test_each_argument_and_trait_exists():
    uses = [f"Finding({use})" for row in rows_of("`Finding` argument") for use in row[0] if "=" in use]
    uses += [f"@check({use})" for row in rows_of("`@check` argument") for use in row[0]]
    uses += [use for row in rows_of("Argument") for use in row[0]]
    for use in uses:
        parameters = get_type_hints(plugin.check if use.startswith("@check") else plugin.Finding)
        assert set(re.findall(r"(\w+)=", use)) <= parameters.keys(), use
    assert {trait for row in rows_of("Trait") for trait in row[0]} <= plugin.Trait.__members__.keys()


def test_each_analysis_runs_as_the_page_writes_it():
    storefront = ROOT / "fixtures" / "systems" / "storefront.archlint.yaml"
    analyses = load_workspace(Request(today=testing.TODAY, paths=(str(storefront),))).analyses
    (system,) = analyses.systems.values()
    flow = next(iter(system.flows.values()))
    store = next(iter(system.datastores.values()))
    values = {"analyses": analyses, "flow": flow, "store": store, "component": flow.entry, "q": 0.99}
    values |= {"call": next(iter(system.calls)), "publish": next(iter(system.publishes))}
    values |= {"entries": [flow], "flows": [flow], "components": [store]}
    for owner, use in listed("Object", column=1):
        eval(f"{owner}.{use}", values)
        by_keyword = re.sub(r"(\w+)(?=[,)])", r"\1=\1", use)
        eval(f"{owner}.{by_keyword}", values)
