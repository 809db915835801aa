"""What a plug-in could import from a release can still be imported from the same module, and called in the same way.

released_names.txt has a line for each module of commits 4299738 and 7ea7c1c4: `name`, `Class.member`, and
`function(required,optional=,*,keyword)`. It never changes. archlint/compat/moved.py keeps its names working.
"""

import datetime
import hashlib
import subprocess
import sys
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace

import pytest

from archlint.analysis.analyses import Analyses
from archlint.compat.moved import MEMBERS, MOVED, RENAMED
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.system.workspace import link
from tests.support.plugin_api import fault_of, is_set_by_init

LISTED = Path(__file__).with_name("released_names.txt").read_text("utf-8").splitlines()
ORDERS = b"""
archlint: 1
system: {name: shop}
services: {web: {publishes: [events/orders]}}
brokers: {events: {topics: {orders: {}}}}
flows: {buy: {entry: web, slo: {completion: 1m}}}
"""


def test_the_list_never_changes():
    """A new public name goes to docs/reference/plugin-api.md. An old one that moves goes to compat/moved.py."""
    assert hashlib.sha256("\n".join(LISTED).encode()).hexdigest()[:16] == "98d0d575773724fc"


@pytest.mark.tier("ci")
@pytest.mark.parametrize("line", LISTED, ids=lambda line: line.partition(":")[0])
def test_each_released_name_is_there_and_takes_its_parameters(line):
    path, _, entries = line.partition(":")
    module = import_module(path)
    faults = [fault for entry in entries.split() if (fault := fault_of(module, entry))]
    assert not faults, "\n".join(faults)


@pytest.mark.parametrize(
    "entry", ["gone", "show(figure,unit=)", "show(value=,unit=)", "show(unit,value)", "show(value,*,digits=)"]
)
def test_a_name_that_is_gone_or_takes_other_parameters_is_noticed(entry):
    assert fault_of(import_module("archlint.plugin"), entry)


def test_a_class_takes_the_old_name_of_a_parameter():
    old = import_module("archlint.analysis.figures").Figure
    figure = old(0.9, 0.99, 0.999, "stated", lacks=("nodes",))
    assert (figure.missing, figure.lacks, isinstance(figure.to_the(2), old)) == (("nodes",), ("nodes",), True)


def test_old_members_lead_to_something():
    for path, members in MEMBERS.items():
        assert path not in MOVED, "name today's module"
        for old, new in members.items():
            owner = getattr(import_module(path), old.partition(".")[0])
            where, _, name = new.rpartition(".")
            assert hasattr(import_module(where) if where else owner, name) or is_set_by_init(owner, name), old


def test_an_old_name_is_served_as_the_first_import_of_a_process():
    path, names = next((path, names) for path, names in RENAMED.items() if path not in MOVED)
    subprocess.run([sys.executable, "-c", f"from {path} import {', '.join(names)}"], check=True)


@pytest.mark.parametrize(("acks", "tolerated"), [("none", True), ("all", False)])
def test_a_publish_alone_still_says_whether_it_may_be_lost(acks, tolerated):
    publish = SimpleNamespace(spec=SimpleNamespace(acks=acks, on_failure=None), topic=None)
    assert import_module("archlint.analysis.partitioned_logs").bears_loss(publish) is tolerated


def test_keywords_of_the_first_version_work_next_to_those_of_today():
    analyses = Analyses(link([load(ORDERS, "archlint.yaml")]).systems, Catalogue(), datetime.date(2026, 11, 15))
    knowledge = analyses.knowledge
    topic = analyses.systems["shop"].brokers["events"].topics["orders"]
    assert (knowledge.delivers_again(slug="kafka"), knowledge.delivers_again(name="etcd")) == (True, False)
    assert (knowledge.passes_on(slug="amazon-sns"), knowledge.passes_on(name="sqs")) == (True, False)
    assert analyses.objectives.completion(topic=topic).value == 60
    assert analyses.objectives.completion(component=topic).value == 60
    assert import_module("archlint.analysis.limits").Measures(analyses=analyses).analyses is analyses
    with pytest.raises(TypeError):
        knowledge.passes_on(slug="sqs", name="sqs")
