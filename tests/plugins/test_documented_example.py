"""The example in docs/plugins.md is a check that runs."""

import re
import sys
import tomllib
from importlib import import_module
from pathlib import Path

import pytest

from archlint.engine.registration import registry_of
from archlint.testing import lint

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/plugins.md").read_text("utf-8")
PROJECT = re.search(r"<!-- example: project -->\n```toml\n(.*?)```", PAGE, re.DOTALL)[1]
TEMPLATE = (ROOT / "examples/archlint-example-plugin/pyproject.toml").read_text("utf-8")
EXAMPLE = re.search(r"<!-- example: plug-in -->\n```python\n(.*?)```", PAGE, re.DOTALL)[1]
STORE = (
    "archlint: 1\nsystem: {{name: shop}}\ndatastores: {{orders: {{nodes: {}, load: {{reads: 2k/s, writes: 0/s}}}}}}\n"
)


def test_the_example_finds_what_it_says(tmp_path, monkeypatch):
    (tmp_path / "acme_example.py").write_text(EXAMPLE, "utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    try:
        registry = registry_of(import_module("acme_example"))
    finally:
        sys.modules.pop("acme_example", None)
    one, three = (lint(STORE.format(nodes), select=("ACM020",), registry=registry) for nodes in (1, 3))
    assert [finding.message for finding in one.findings] == ["'orders' receives 2k/s but has only 1 node"]
    assert (three.findings, one.faults, three.faults) == ((), (), ())


@pytest.mark.parametrize("project", [PROJECT, TEMPLATE], ids=["guide", "template"])
def test_installing_a_plugin_does_not_fetch_archlint_from_an_index(project):
    dependencies = tomllib.loads(project)["project"].get("dependencies", [])
    assert [name for name in dependencies if name.lower().startswith("archlint")] == []
