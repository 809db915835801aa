"""What docs/reference/plugin-api.md calls public is there, and stays there.

To make a name public, add it to the page and here.
"""

import re
from importlib import import_module
from pathlib import Path

import pytest

from archlint import plugin
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.testing import TODAY
from tests.support.plugin_api import PUBLIC

ROOT = Path(__file__).parents[2]
SECTION = (
    (ROOT / "docs/reference/plugin-api.md")
    .read_text("utf-8")
    .partition("## What is public")[2]
    .partition("### Elements")[0]
)
LISTED = {
    owner: re.findall(r"`([^`]+)`", names)
    for owner, names in re.findall(r"^\| `([^`]+)` \| ([^|]+) \|", SECTION, re.MULTILINE)
}
OF_PLUGIN = """
API_VERSION ERROR INFO NONE WARNING Broker Cache Call Caller Check Clear Client Component Consume Datastore Dependency
Element Evaluation Evidence Extension External Finding Flow Ignore Item Iterator Job Known Lock Network NotApplicable
Options Publish Related Service Severity System Topic Transaction Unknown Waiver check given is_stated need present
quantity show stated Change FileFinding Object Part Production Resource Revisions Workload is_certain
Citation Fix Remedy edit either implied_edit quoted_edit Rise Trait
"""


def test_the_page_lists_what_is_public():
    listed = {owner: " ".join(name.partition("(")[0] for name in names) for owner, names in LISTED.items()}
    assert set(listed.pop("archlint.plugin").split()) - {"__all__"} <= set(plugin.__all__)
    assert listed == PUBLIC
    assert sorted(plugin.__all__) == sorted(OF_PLUGIN.split())


@pytest.mark.parametrize("module", [owner for owner in PUBLIC if owner.startswith("archlint")])
def test_each_name_imports(module):
    assert [name for name in LISTED[module] if not hasattr(import_module(module), name)] == []


@pytest.mark.parametrize("owner", [owner for owner in PUBLIC if owner.startswith("analyses")])
def test_each_use_runs_as_the_page_writes_it(owner):
    storefront = ROOT / "fixtures" / "systems" / "storefront.archlint.yaml"
    analyses = load_workspace(Request(today=TODAY, paths=(str(storefront),))).analyses
    (system,) = analyses.systems.values()
    flow = next(iter(system.flows.values()))
    store = next(iter(system.datastores.values()))
    values = {"analyses": analyses, "flow": flow, "store": store, "component": flow.entry, "q": 0.99}
    values |= {"call": next(iter(system.calls)), "publish": next(iter(system.publishes))}
    values |= {"entries": [flow], "flows": [flow], "components": [store]}
    for use in LISTED[owner]:
        eval(f"{owner}.{use}", values)
        by_keyword = re.sub(r"(\w+)(?=[,)])", r"\1=\1", use)
        eval(f"{owner}.{by_keyword}", values)


def test_elements_have_the_attributes_that_the_page_lists() -> None:
    page = (ROOT / "docs/reference/plugin-api.md").read_text("utf-8")
    table = page.partition("### Elements")[2].partition("\n## ")[0]
    rows = [line.split("|") for line in table.splitlines() if line.startswith("| `")]
    assert len(rows) == 10
    for _, kinds, attributes, *_ in rows:
        for kind in re.findall(r"`(\w+)`", kinds):
            assert set(re.findall(r"`(\w+)`", attributes)) <= set(dir(getattr(plugin, kind))), kind
