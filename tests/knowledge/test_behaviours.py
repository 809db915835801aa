"""What technologies do without being asked: each behaviour has a source, and variants inherit it."""

from __future__ import annotations

from typing import get_args

import pytest

from archlint.knowledge.behaviours import BEHAVIOURS, BehaviourName, does
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.conditions import Setting
from archlint.knowledge.generated.known_names import BEHAVIOURS as KNOWN


def test_each_behaviour_has_a_description():
    assert tuple(BEHAVIOURS) == get_args(BehaviourName)


def test_each_behaviour_of_a_technology_has_a_page_that_says_so():
    technologies = [Catalogue().technology(slug) for slug in KNOWN]
    assert [(one.slug, said.does) for one in technologies for said in one.behaviours if not said.source.url] == []


@pytest.mark.parametrize(
    ("named", "behaviour", "answer"),
    [
        ("lambda", "spreads-over-zones", True),
        ("aws-lambda", "spreads-over-zones", True),
        ("postgresql", "spreads-over-zones", False),
        ("etcd3@3.5", "elects-by-majority", True),
        ("etcd", "delivers-again", False),
        ("msk", "delivers-again", True),
        ("confluent", "keeps-partitions", True),
        ("nats-jetstream", "delivers-again", True),
        ("nats", "delivers-again", None),
        ("abacus", "elects-by-majority", False),
    ],
)
def test_a_technology_behaves_so_by_each_of_its_names(named, behaviour, answer):
    catalogue = Catalogue()
    assert catalogue.does(catalogue.running(named), behaviour) is answer


TABLE = {
    "engine": {"elects-by-majority": ((),)},
    "managed": {"elects-by-majority": ((None, None, "single", False),)},
    "other": {"elects-by-majority": (("cluster", ">=2"), ("alone", None, None, False))},
}


@pytest.mark.parametrize(
    ("lineage", "setting", "answer"),
    [
        (("managed", "engine"), Setting(tier="single"), False),
        (("managed", "engine"), Setting(tier="triple"), True),
        (("managed", "engine"), Setting(), None),
        (("other",), Setting("cluster", "2.1"), True),
        (("other",), Setting("cluster", "1"), False),
        (("other",), Setting("cluster"), None),
        (("other",), Setting("alone"), False),
        (("nobody", "engine"), Setting(), True),
    ],
)
def test_the_nearest_that_says_something_decides(lineage, setting, answer):
    assert does("elects-by-majority", lineage, setting, TABLE) is answer


def test_the_short_questions_take_any_name():
    catalogue = Catalogue()
    answers = [
        catalogue.does(catalogue.running(name), "delivers-again") for name in ("kafka", "apache-kafka@3", "etcd")
    ]
    assert [answer is True for answer in answers] == [True, True, False]
    assert [catalogue.passes_on(name) for name in ("amazon-sns", "sqs")] == [True, False]
