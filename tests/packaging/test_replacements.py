"""The tools that find in a provider's source or plans which attributes replace a store."""

from __future__ import annotations

import runpy
from pathlib import Path

TOOLS = Path(__file__).parents[2] / "tools"
TOOL = runpy.run_path(str(TOOLS / "replacements.py"))
SCHEMA = """
Schema: map[string]*schema.Schema{
    "kms_key_id": {Type: schema.TypeString, Optional: true, ForceNew: true},
    "username": {Type: schema.TypeString, Computed: true, ForceNew: true},
    "engine": {ForceNew: true, StateFunc: func(v any) string { return "}" }},
    "size": {Type: schema.TypeInt}, // ForceNew: true
    "disk": {Type: schema.TypeList, ForceNew: true, Elem: &schema.Resource{
        Schema: map[string]*schema.Schema{"kind": {ForceNew: true}, "label": {}},
    }},
}
"""


def test_attributes_that_force_a_new_store_are_found_with_how_they_compare():
    expected = {"kms_key_id": "exact", "username": "stated", "engine": "loose", "disk.kind": "stated"}
    assert TOOL["forced"](SCHEMA) == expected


def plan(type, state, proposed, stated):
    """Stands for a provider. `zone` has a default, `engine` ignores case, and only a smaller `size` replaces."""
    if stated["iops"] is not None:
        raise ValueError("iops needs another type")
    planned = proposed | {"zone": proposed["zone"] or "a", "engine": proposed["engine"].lower()}
    changed = {name for name in ("key", "zone", "engine", "disk") if state and state[name] != planned[name]}
    return planned, changed | ({"size"} if state and (planned["size"] or 0) < (state["size"] or 0) else set())


def test_plans_show_what_always_replaces_a_store():
    tool = runpy.run_path(str(TOOLS / "provider_trials.py"))
    of = tool["Attribute"]
    block = {name: of("string") for name in ("key", "zone", "label")} | {"size": of("number"), "iops": of("number")}
    block |= {"engine": of("string", is_required=True), "disk": of(block={"kind": of("string")}, nesting=2)}
    trials = tool["Trials"](plan, "some_store", block)
    assert trials.replacing() == {"key": "exact", "zone": "stated", "engine": "loose", "disk.kind": "stated"}
    assert trials.refused == {"iops": "iops needs another type"}
