"""A limit that is known only second-hand has low confidence, raises at most a warning, and says so."""

from __future__ import annotations

import re

import pytest

from archlint.knowledge.technology import Limit
from archlint.plugin import ERROR, WARNING
from archlint.testing import lint
from tests.knowledge.limit_manifests import CATALOGUE, LIMITS, manifest_beyond

SECOND_HAND = re.compile(r"others quote|as quoted|second.hand|unverified|not verified", re.IGNORECASE)
# An `if_set` limit applies only with a value that the manifest sets itself.
UNVERIFIED = [limit for limit in LIMITS if limit.confidence == "low" and not limit.if_set]


def test_a_second_hand_value_has_low_confidence():
    limits = [limit for slug in CATALOGUE.slugs() for limit in CATALOGUE.limits(slug) if limit.confidence != "low"]
    assert [limit.name for limit in limits if SECOND_HAND.search(f"{limit.note} {limit.source.title}")] == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize("limit", UNVERIFIED, ids=lambda limit: limit.name)
def test_exceeding_an_unverified_limit_is_at_most_a_warning(limit):
    for finding in lint(manifest_beyond(limit)).findings:
        if finding.source and finding.source.limit == limit.name:
            assert finding.severity <= WARNING
            assert finding.source.text == f"{limit.source.title} (unverified)"
            assert f"{limit.source.year}, unverified" in finding.full_message


@pytest.mark.parametrize(("generation", "severity", "ending"), [(1, ERROR, "(2025)"), (2, WARNING, "(unverified)")])
def test_confidence_is_that_of_the_plan(generation, severity, ending):
    job = f"{{technology: cloud-functions, duration_max: 2h, settings: {{generation: {generation}}}}}"
    (finding,) = lint(f"archlint: 1\nsystem: {{name: shop}}\njobs: {{it: {job}}}\n", select=("LIM",)).findings
    assert finding.severity == severity
    assert finding.source.text.endswith(ending)


@pytest.mark.parametrize(("is_verified", "severity"), [(True, ERROR), (False, WARNING)])
def test_the_engine_caps_a_check_that_always_raises_an_error(monkeypatch, is_verified, severity):
    monkeypatch.setattr(Limit, "is_verified", is_verified)
    manifest = "archlint: 1\nsystem: {name: shop}\ndatastores: {it: {technology: etcd, load: {writes: 900k/s}}}\n"
    assert [finding.severity for finding in lint(manifest, select=("PRM050",)).findings] == [severity]
