"""For each limit with a measure, a generated manifest passes it in the ordinary way, and gets the finding."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from archlint.knowledge.measures import UNITS
from archlint.testing import lint
from tests.knowledge.limit_manifests import (
    CATALOGUE,
    LIMITS,
    NOT_GENERATED,
    ROLE_OF_KIND,
    SECTIONS,
    WITH_A_WAY,
    compared_limits,
    manifest_beyond,
    stated_as,
)


def test_each_measure_of_a_limit_has_an_ordinary_way():
    assert {limit.measure for limit in compared_limits()} - WITH_A_WAY == NOT_GENERATED


@pytest.mark.parametrize("limit", LIMITS, ids=lambda limit: f"{limit.name} {limit.condition}".strip())
def test_a_manifest_that_passes_a_limit_gets_its_finding(limit):
    report = lint(manifest_beyond(limit), select=("LIM001", "LIM002", "LIM004"))
    # Of several limits on one figure, only the most severe is reported.
    names = [finding.source.limit for finding in report.findings if finding.source]
    measures = {other.measure for name in names for other in CATALOGUE.limits(name)}
    assert limit.measure in measures, [finding.message for finding in report.findings]


HARD_LIMITS = [limit for slug in CATALOGUE.slugs() for limit in CATALOGUE.limits(slug) if limit.kind == "hard"]
SECTION_WITH_TIMEOUT = {
    "execution_time": "services",
    "request_time": "services",
    "background_time": "jobs",
    "upstream_wait": "networks",
}


def test_each_hard_limit_is_compared_or_says_why_not():
    lines = Path(__file__).with_name("uncompared_limits.txt").read_text("utf-8").splitlines()
    rows = [line.split() for line in lines if not line.startswith("#")]
    listed = {f"{slug}/{name}" for slug, *names in rows for name in names}
    assert {limit.name for limit in HARD_LIMITS if not (limit.measure or limit.key or limit.not_compared)} == listed


def settings_capped_by(limit):
    """Yield each key that sets the quantity of a hard limit, with the amount that 1 means there."""
    for other in CATALOGUE.limits(limit.technology):
        is_own = other == limit and not (limit.movable or limit.if_set or limit.not_compared)
        is_default = other.raisable and limit.measure and other.measure == limit.measure and not other.lifted_by
        conditions = zip(limit.condition, other.condition, strict=True)
        if other.key and (is_own or is_default) and all(None in pair or pair[0] == pair[1] for pair in conditions):
            unit = (UNITS[other.key_unit].factor if other.key_unit else 1) * (other.per_key or 1)
            yield from ((key, unit) for key in (other.key, *other.also))


def capped_values():
    cases = {}
    for limit in HARD_LIMITS:
        timeout = [("timeout", None)] if limit.measure in SECTION_WITH_TIMEOUT else []
        for key, unit in (*timeout, *settings_capped_by(limit)):
            cases.setdefault(f"{limit.name} {key}", (limit, key, unit))  # the first plan stands for all
    return cases


def exposures_when_configured(limit, key, unit, amount):
    component = stated_as(limit)
    kind = CATALOGUE.technology(limit.technology).kinds[0]
    section = SECTIONS[ROLE_OF_KIND.get(kind, kind)]
    if unit is None:
        section = SECTION_WITH_TIMEOUT[limit.measure]
        component[key] = f"{amount}s"
    else:
        component["settings"][key] = int(amount / unit)
    manifest = {"archlint": 1, "system": {"name": "shop"}, section: {"it": component}}
    if section == "services":
        manifest["flows"] = {"use": {"entry": "it"}}
    if section == "brokers":
        component["topics"] = {"work": {}}
    return [finding.exposure for finding in lint(json.dumps(manifest), select=("LIM001",)).findings]


CAPPED = capped_values()


@pytest.mark.parametrize(("limit", "key", "unit"), CAPPED.values(), ids=CAPPED)
def test_a_value_configured_above_a_hard_limit_is_reported_once(limit, key, unit):
    assert exposures_when_configured(limit, key, unit, 3 * limit.amount) == [pytest.approx(3, rel=0.01)]
    assert exposures_when_configured(limit, key, unit, limit.amount) == []
