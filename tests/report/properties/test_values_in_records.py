"""The analysis reports read values from records, and never take them out of display text."""

from __future__ import annotations

import datetime

import pytest
from msgspec.structs import replace

from archlint.analysis.availability.domains import Domain, label_parts
from archlint.design.requirements import requirements_of
from archlint.design.result import design
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.queries.headroom import headroom
from archlint.queries.ranking import ranking
from archlint.report.analysis.design_text import design_text
from archlint.report.analysis.headroom_text import usage_text
from archlint.report.analysis.ranking_text import ranking_text
from archlint.report.analysis.words import quoted

TODAY = datetime.date(2026, 12, 1)
SHOP = b"""
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 400/s}
services:
  web:
    replicas: 4
    zones: [a]
    capacity: {per_replica: 200/s}
    calls: [{to: db, access: read, pool: {size: 20}}]
datastores:
  db: {technology: postgresql, zones: [a], connections: {max: 200}}
"""
REQUEST = Request(today=TODAY, paths=("-",), stdin=SHOP)


def test_usage_does_not_depend_on_how_a_limit_is_explained():
    room = headroom(load_workspace(REQUEST).analyses, REQUEST, 10)
    (limit,) = (limit for limit in room.limits if limit.resource == "connections")
    assert limit.limit == "197 (web 9 x 20)"
    assert usage_text(replace(limit, limit="reworded")) == "41% of 197"


@pytest.mark.parametrize(
    ("domain", "text"),
    [
        (Domain("zone", "a"), "zone 'a'"),
        (Domain("zone", "of-db"), "the zone of 'db'"),
        (Domain("power_feed", "north hall"), "power feed 'north hall'"),
    ],
)
def test_a_label_keeps_the_name_separate(domain, text):
    assert "".join(label_parts(domain)) == domain.label
    assert quoted(label_parts(domain)) == text


def test_the_ranking_does_not_take_names_from_labels():
    result = ranking(load_workspace(REQUEST).analyses)
    (zone,) = (loss for loss in result.sets if loss.lost == ("zone a",))
    text = ranking_text(replace(result, sets=(replace(zone, lost=("reworded",)),)))
    assert "zone 'a' takes down" in text
    assert "--down a`" in text


def test_design_questions_are_grouped_by_key():
    requirements, _ = requirements_of(b"{peak: 2000/s}", "requirements.yaml")
    result = design(requirements, Request(TODAY))
    assert result.unanswered
    assert len(result.questions_without_measurements) == len(result.questions) - len(result.unanswered)
    assert design_text(replace(result, questions=("reworded",))) == design_text(result)
