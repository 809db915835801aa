"""The tool that finds in a provider's source which attributes replace a store."""

from __future__ import annotations

import runpy
from pathlib import Path

TOOL = runpy.run_path(str(Path(__file__).parents[2] / "tools" / "replacements.py"))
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
