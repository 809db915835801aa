"""How much of a load arrives for certain, by hand."""

import pytest

from archlint.analysis.load.rates.coinciding_peaks import CoincidingPeaks
from archlint.manifest.loading import load
from archlint.system.workspace import link

CALLS = """
services:
  web: {calls: [{to: prices, per_request: 2}, {to: stock}]}
  app: {calls: [{to: prices}]}
  stock: {calls: [{to: prices, share: 50%}]}
  prices: {}
"""
LOOP = """
services:
  web: {calls: [{to: prices}]}
  prices: {calls: [{to: stock}]}
  stock: {calls: [{to: prices, share: 10%}]}
"""
STORE = """
services:
  web: {calls: [{to: cache, access: read}]}
caches: {cache: {backed_by: db, hit_ratio: 90%}}
datastores: {db: {}}
"""


@pytest.mark.parametrize(
    ("text", "flows", "target", "part", "expected"),
    [
        (CALLS, "{a: {entry: web, peak: 100/s}}", "prices", "total", 250),
        (CALLS, "{a: {entry: web, peak: 100/s}, b: {entry: app, peak: 300/s}}", "prices", "total", 300),
        (CALLS, "{a: {entry: web, peak: 100/s, mean: 90/s}, b: {entry: app, peak: 100/s, mean: 80/s}}", "prices",
         "total", 305),
        (LOOP, "{a: {entry: web, peak: 100/s}}", "prices", "total", 100),
        (STORE, "{a: {entry: web, peak: 100/s}}", "db", "reads", 10),
        (STORE, "{a: {entry: web, peak: 100/s}}", "db", "writes", 0),
    ],
)  # fmt: skip
def test_one_peak_or_all_means_arrive_for_certain(text, flows, target, part, expected):
    loaded = load(f"archlint: 1\nsystem: {{name: shop}}\nflows: {flows}\n{text}".encode(), "shop.archlint.yaml")
    system = next(iter(link([loaded]).systems.values()))
    assert CoincidingPeaks({"shop": system}).certain(system.components[target], part) == pytest.approx(expected)
