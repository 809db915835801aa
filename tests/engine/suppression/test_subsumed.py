"""A finding that another check replaces still uses its ignore, its waiver and its baseline entry."""

import datetime

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.engine.suppression.baseline import Baseline
from archlint.engine.suppression.baseline_update import compare, written

# The loss of one instance (LAW028) replaces the utilisation (LAW130).
SHOP = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 3, capacity: {per_replica: 20/s}}
flows:
  browse: {entry: web, peak: 55/s, slo: 99.9%}
"""


def report(text, **more):
    today = datetime.date(2026, 11, 20)
    return run(Request(today=today, paths=("-",), stdin=text.encode(), stdin_filename="a.yaml", **more))


def codes(text):
    return {finding.code for finding in report(text).findings}


def test_its_baseline_entry_is_not_stale():
    before = report(SHOP, select=("LAW130",))
    baseline = written(compare(Baseline(), before)).baseline
    assert len(baseline.entries) == 1
    assert "LAW130" not in codes(SHOP)
    assert compare(baseline, report(SHOP)).stale == ()
    assert len(compare(baseline, report(SHOP.replace("55/s", "5/s"))).stale) == 1


def test_it_has_the_fingerprint_that_it_has_when_shown():
    (shown,) = report(SHOP, select=("LAW130",)).findings
    assert [finding.fingerprint for finding in report(SHOP).subsumed if finding.code == "LAW130"] == [shown.fingerprint]


def test_its_ignore_is_not_unused():
    ignored = SHOP.replace("20/s}}", "20/s}}  # archlint: ignore[LAW130] known")
    assert codes(ignored) == codes(SHOP)
    calm = SHOP.replace("55/s", "5/s")
    assert codes(ignored.replace("55/s", "5/s")) > codes(calm)
