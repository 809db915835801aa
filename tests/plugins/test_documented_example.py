"""The example in docs/plugins.md is a check that runs."""

import re
import sys
from importlib import import_module
from pathlib import Path

from archlint.engine.registration import registry_of
from archlint.testing import lint

PAGE = (Path(__file__).parents[2] / "docs/plugins.md").read_text("utf-8")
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
