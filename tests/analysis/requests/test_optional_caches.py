"""A cache doesn't make its store optional, in `check`, `impact` and `slo`."""

import json
import math
import random

import pytest

from tests.support.answers import states, worst_severity

NEWS = """\
archlint: 1
system: {name: news}
flows: {read: {entry: web, peak: 100/s, slo: 99.9%}}
services:
  web: {replicas: 3, zones: [a, b, c], calls: [{to: pages, access: read, timeout: 50ms, required: false}]}
caches:
  pages: {technology: redis, nodes: 3, zones: [a, b, c], backed_by: db, hit_ratio: 90%, ttl: 5m}
datastores:
  db: {technology: postgresql, own: {availability: 99.5%, repair: 4h}}
"""
READ = "{to: pages, access: read, required: false}"


def failing_over_time(impact):
    return [stage["flows"][0]["failing"] for stage in impact["timeline"]] or [impact["flows"][0]["failing"]]


@pytest.mark.parametrize(
    ("calls", "lost", "failing"),
    [
        (READ, "pages", [0]),
        (READ, "db", [0.1, 1]),
        (READ, "pages,db", [1]),
        (READ + ", {to: db, access: read, share: 10%}", "db", [0.1, 1]),
        (READ + ", {to: db, access: read, share: 10%}", "pages,db", [1]),
        (READ + ", {to: db, access: read, required: false}", "pages,db", [0]),
        ("{to: pages, required: false, fallback: {use: alternate, to: db}}", "db", [0.1, 1]),
        ("{to: pages, required: false, fallback: {use: default}}", "pages,db", [0]),
        ("{to: pages, required: false, access: write}", "pages,db", [0]),
        ("{to: pages, required: false, every: 1m}", "pages,db", [0]),
        ("{to: pages, access: read, required: false, async: true}", "pages,db", [0]),
    ],
)
def test_failing_share_before_and_after_the_ttl(ask, calls, lost, failing):
    impact = ask(NEWS, f"impact --down {lost}", f"services.web.calls=[{calls}]")
    assert failing_over_time(impact) == pytest.approx(failing)


@pytest.mark.parametrize(
    ("values", "minutes"),
    [
        ((), 5),
        (("caches.pages.ttl=4h",), 240),
        (("caches.pages.ttl=none",), math.inf),
        (("caches.pages.on_error=serve-stale", "caches.pages.max_stale=1h"), 60),
    ],
)
def test_hits_end_with_the_ttl_and_each_outage_counts_once(ask, values, minutes):
    [flow] = ask(NEWS, "slo", *values)["flows"]
    assert 1 - flow["expected"][1] == pytest.approx(0.005 * (0.1 + 0.9 * math.exp(-minutes / 240)), rel=0.01)
    assert flow["breaks"] == pytest.approx([0.005 * 8766 / 4] * 2, rel=0.02)


@pytest.mark.parametrize(("ttl", "slo", "met"), [("", "99.9%", None), ("none", "99.9%", True), ("", "99%", True)])
def test_a_missing_ttl_never_proves_a_target(ask, ttl, slo, met):
    [flow] = ask(NEWS, "slo", f"caches.pages.ttl={ttl}", f"flows.read.slo={slo}")["flows"]
    assert flow["met"] is met
    assert ("caches.pages.ttl" in flow["missing"]) == (met is None)


def test_a_declared_read_of_the_misses_counts_once(ask):
    impact = ask(NEWS, "impact --down db", f"services.web.calls=[{READ}, {{to: db, access: read, share: 10%}}]")
    assert impact["flows"][0]["at_most"] == pytest.approx(0.1)


def test_the_store_is_to_blame_if_both_are_down(ask):
    impact = ask(NEWS, "impact --down pages,db")
    assert [cause["component"] for cause in impact["causes"]] == ["db"]
    assert impact["flows"][0]["path"] == ["web", "db"]


@pytest.mark.tier("ci")
@pytest.mark.parametrize("ttl", ["30s", "4m", "5m", "1h", "1d"])
@pytest.mark.parametrize("place", ["zones: [a]", "domains: {host: box}"])
def test_one_replica_behind_a_cdn_is_never_milder_than_three(ask, ttl, place):
    blog = f"""\
archlint: 1
system: {{name: blog}}
flows: {{read: {{entry: cdn, slo: 99.9%}}}}
caches: {{cdn: {{technology: cloudfront, backed_by: site, hit_ratio: 90%, ttl: {ttl}}}}}
services: {{site: {{{place}}}}}
"""
    one, three = (ask(blog, "check --select LAW12", f"services.site.replicas={count}") for count in (1, 3))
    assert worst_severity(one, "services.site") >= worst_severity(three, "services.site") > 0


def random_system(seed):
    """Return a manifest with a cache in front of a single node, and the call that reads the cache."""
    rng = random.Random(seed)

    def some(**choices):
        return {field: rng.choice(values) for field, values in choices.items() if rng.random() < 0.6}

    cache = some(
        hit_ratio=["50%", "99%"],
        ttl=["1m", "1h", "none"],
        strategy=["aside", "read-through", "write-through", "write-back"],
        on_error=["serve-stale", "pass-through", "drop-entry", "fail"],
    )
    read = {
        **rng.choice([{"to": "near"}, {"to": "far"}, {"any_of": ["far", "spare"]}]),
        **some(access=["read"], share=["30%"], fallback=["none", {"use": "alternate", "to": "db"}]),
    }
    others = rng.choice([[], [{"to": "db", "access": "write", "in": ["edit"]}], [{"to": "db", "share": "1%"}]])
    entry = rng.choice(["front", "web"])
    manifest = {
        "archlint": 1,
        "system": {"name": "news"},
        "flows": {"read": {"entry": entry, "slo": "99.9%"}, "edit": {"entry": entry}},
        "services": {"front": {"replicas": 3, "calls": ["web"]}, "web": {"replicas": 3, "calls": [read, *others]}},
        "caches": {
            "near": {"backed_by": "far", **cache},
            "far": {"backed_by": "db", **cache},
            "spare": {"backed_by": "db", **cache},
        },
        "datastores": {"db": {"nodes": 1, "own": {"availability": "90%", "repair": "4h"}}},
    }
    return manifest, read


def dependence_on_store(ask, manifest):
    text = json.dumps(manifest)
    impact = ask(text, "impact --down db")
    shares = [flow["failing"] for stage in (impact, *impact["timeline"]) for flow in stage["flows"]]
    spenders = ask(text, "slo --of read")["flows"][0]["spenders"]
    return (
        max(shares),
        sum(spender["downtime"] for spender in spenders if spender["name"] == "db"),
        worst_severity(ask(text, "check --select LAW120"), "datastores.db"),
    )


@pytest.mark.tier("ci", one_in=5)
@pytest.mark.parametrize("seed", range(100))
def test_making_a_cache_optional_never_removes_the_dependency_on_its_store(ask, seed):
    manifest, read = random_system(seed)
    required = dependence_on_store(ask, manifest)
    read["required"] = False
    optional = dependence_on_store(ask, manifest)
    assert all(after >= 0.99 * before for before, after in zip(required, optional, strict=True)), (required, optional)
    assert states(ask(json.dumps(manifest), "impact --down near,far,spare,db"))["read"] in ("down", "partly down")
