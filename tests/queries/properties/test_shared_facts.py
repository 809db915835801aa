"""A fact that a check reports is the same in the runbook, in `impact` and among the obligations."""

from __future__ import annotations

import json

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")


@pytest.fixture
def ask(tmp_path, capsys):
    def answer(manifest, command, *options):
        file = tmp_path / "archlint.yaml"
        file.write_text(f"archlint: 1\nsystem: {{name: s}}\n{manifest}")
        main([command, *options, str(file), "--format", "json", "--today", "2026-11-15"])
        return json.loads(capsys.readouterr().out)

    return answer


def page_text(ask, manifest, name):
    return json.dumps(ask(manifest, "runbook", "--of", name)["pages"])


def codes(ask, manifest, *options):
    return [finding["code"] for finding in ask(manifest, "check", *options)["findings"]]


def with_store(store, web="", call=""):
    return f"""
flows: {{buy: {{entry: web, peak: 100/s, slo: 99.9%}}}}
services: {{web: {{{web}calls: [{{to: db, access: write, {call}}}]}}}}
datastores: {{db: {{{store}}}}}
"""


@pytest.mark.parametrize(("failed", "is_manual"), [("2026-10-01", True), ("2026-08-01", False)])
def test_a_failover_that_failed_its_last_test_is_manual(ask, failed, is_manual):
    manifest = with_store(f"nodes: 2, failover: {{automatic: true, time: 30s, proven: 2026-09-01, failed: {failed}}}")
    assert ("promote" in ask(manifest, "impact", "--down", "db")["first"][0]) == is_manual
    page = page_text(ask, manifest, "db")
    assert ("promote the most up-to-date standby" in page) == is_manual
    assert ("for automatic failover" in page) != is_manual


@pytest.mark.parametrize(
    ("replication", "lost"),
    [
        ("{mode: sync}", "no acknowledged write is lost"),
        ("{members: [{mode: async, lag_p99: 4s}]}", "4s of writes"),
    ],
)
def test_a_failover_loses_the_writes_that_check_counts(ask, replication, lost):
    manifest = with_store(f"nodes: 2, replication: {replication}, failover: {{automatic: false, time: 10m}}")
    assert ("LAW013" in codes(ask, manifest)) == ("4s" in lost)
    assert lost in page_text(ask, manifest, "db")
    assert lost in json.dumps(ask(manifest, "obligations"))


def test_the_instances_that_a_runbook_allows_fit_during_a_deploy(ask):
    """8 instances and 25% more hold 100 connections."""
    web = "replicas: 4, deploy: {max_surge: 25%}, "
    manifest = with_store("connections: {max: 100, reserve: 0}", web, "pool: {size: 10}")
    assert "Do not run more than 8 instances" in page_text(ask, manifest, "web")
    reported = ["LAW022" in codes(ask, manifest, "--set", f"services.web.replicas={count}") for count in (8, 9)]
    assert reported == [False, True]


def test_a_runbook_is_full_where_headroom_is(ask):
    manifest = with_store("", "replicas: 4, capacity: {per_replica: 100/s}, rate_limit: 250/s, ")
    assert ask(manifest, "headroom")["walls"][0]["at"] == pytest.approx(2.5)
    assert "rate limit: 40% used at peak, saturated at 2.5x peak load" in page_text(ask, manifest, "web")


@pytest.mark.parametrize("required", [True, False])
def test_only_a_required_call_keeps_a_service_from_starting(ask, required):
    manifest = with_store("", call=f"phase: startup, required: {str(required).lower()}")
    assert ("to start" in " ".join(ask(manifest, "impact", "--down", "db")["notes"])) == required
    assert ("can't start" in page_text(ask, manifest, "db")) == required


@pytest.mark.parametrize(("hit_ratio", "is_risky"), [("75%", True), ("50%", False)])
def test_an_empty_cache_that_triples_the_reads_is_not_to_be_restarted(ask, hit_ratio, is_risky):
    manifest = f"""
flows: {{buy: {{entry: web, peak: 100/s, slo: 99.9%}}}}
services: {{web: {{calls: [{{to: hot, access: read}}]}}}}
caches: {{hot: {{backed_by: db, hit_ratio: {hit_ratio}}}}}
datastores: {{db: {{}}}}
"""
    assert ("PRM112" in codes(ask, manifest)) == is_risky
    assert bool(ask(manifest, "impact", "--down", "db")["leave"]) == is_risky


@pytest.mark.parametrize(("profile", "is_uniform"), [("random-keys", True), ("recorded-traffic", False)])
def test_a_load_test_with_uniform_keys_proves_no_peak(ask, profile, is_uniform):
    test = f"verification: {{load_test: {{proven: 2026-11-01, peak: 900/s, profile: {profile}}}}}"
    manifest = with_store("shards: 4") + test
    assert ("PRF012" in codes(ask, manifest)) == is_uniform
    assert ("the last test used uniform load" in json.dumps(ask(manifest, "obligations"))) == is_uniform


@pytest.mark.parametrize(("technology", "used"), [("dynamodb", 0.6), ("postgresql", 1.1)])
def test_reads_and_writes_add_up_unless_they_have_their_own_limits(ask, technology, used):
    """60 of 100 reads a second, and 50 of 100 writes."""
    manifest = f"""
flows: {{buy: {{entry: web, peak: 100/s, slo: 99%}}}}
services: {{web: {{calls: [{{to: db, access: read, share: 60%}}, {{to: db, access: write, share: 50%}}]}}}}
datastores: {{db: {{technology: {technology}, capacity: {{reads: 100/s, writes: 100/s}}}}}}
"""
    assert ("LAW130" in codes(ask, manifest)) == (used > 1)
    assert bool(ask(manifest, "slo")["flows"][0]["saturated"]) == (used > 1)
    assert ask(manifest, "headroom")["walls"][0]["at"] == pytest.approx(1 / used)
    assert ask(manifest, "graph")["parts"][-1]["used"] == pytest.approx(used)
    walls = [wall["at"] for wall in ask(manifest, "headroom")["walls"] if wall["code"] == "LAW130"]
    assert walls[1:] == ([pytest.approx(2)] if technology == "dynamodb" else [])


@pytest.mark.parametrize(("writes", "is_overloaded"), [("200/s", True), ("1000/s", False)])
def test_an_empty_cache_meets_what_the_writes_leave_of_a_store(ask, writes, is_overloaded):
    """100 writes a second leave 50% or 90% of 150 reads, and the empty cache sends 100."""
    manifest = f"""
flows: {{buy: {{entry: web, peak: 100/s, slo: 99%}}}}
services:
  web: {{calls: [{{to: hot, access: read, fallback: {{use: alternate, to: db}}}}, {{to: db, access: write}}]}}
caches: {{hot: {{nodes: 1, backed_by: db, hit_ratio: 90%}}}}
datastores: {{db: {{capacity: {{reads: 150/s, writes: {writes}}}}}}}
"""
    assert ("PRM112" in codes(ask, manifest)) == is_overloaded
    assert bool(ask(manifest, "impact", "--down", "hot")["failed"]) == is_overloaded
    assert "PRM112" not in codes(ask, manifest, "--set", "datastores.db.capacity.reads=200/s")


def test_a_single_point_names_the_stated_downtime_that_the_ranking_counts(ask):
    manifest = with_store("nodes: 1, own: {availability: 99.9%, repair: 1h}")
    (finding,) = ask(manifest, "check", "--select", "LAW120")["findings"]
    assert "Expected downtime is 8.77h per year" in finding["message"]
    assert ask(manifest, "impact")["sets"][0]["down"][0] == pytest.approx(8.766 * 3600, rel=0.01)


def test_a_flow_that_lives_on_cached_answers_is_told_for_how_long(ask):
    manifest = with_store("", call="fallback: {use: cached, max_age: 10m}").replace("write", "read")
    reason = "it works for 10m, until the responses cached by 'web' expire"
    assert ask(manifest, "impact", "--down", "db")["flows"][0]["reason"] == reason
    assert '"seen": ["buy fails"]' in page_text(ask, manifest, "db")


def test_a_runbook_has_the_order_of_the_ranking(ask):
    """`rare` is down longest, but only a hundredth of the requests need it."""
    manifest = """
flows: {buy: {entry: web, peak: 100/s, slo: 99%}}
services: {web: {calls: [{to: rare, share: 1%}, usual]}}
externals: {rare: {measured: {availability: 99%}}, usual: {measured: {availability: 99.9%}}}
"""
    ranked = [loss["lost"][0] for loss in ask(manifest, "impact")["sets"] if loss["lost"] != ["web"]]
    pages = sorted(ask(manifest, "runbook")["pages"], key=lambda page: page["rank"])
    assert [page["name"] for page in pages if page["name"] != "web"] == ranked == ["usual", "rare"]


@pytest.mark.parametrize(
    ("zones", "first", "is_reported"),
    [
        ("{a: 2, b: 1}", "'db': if its primary is lost while 'dcs' is down, stop the old primary", True),
        ("[a, b, c]", "'db': if its primary is lost, wait", False),
    ],
)
def test_a_failover_is_manual_if_its_controller_loses_its_quorum(ask, zones, first, is_reported):
    manifest = f"""
flows: {{buy: {{entry: web, peak: 100/s, slo: 99.9%}}}}
services: {{web: {{replicas: 3, zones: [a, b, c], calls: [{{to: db, access: write}}]}}}}
datastores:
  db: {{nodes: 3, zones: [a, b, c], primary: a, failover: {{automatic: true, scope: zone, controller: dcs}}}}
  dcs: {{technology: etcd, nodes: 3, zones: {zones}}}
"""
    assert ask(manifest, "impact", "--down", "a")["first"][0].startswith(first)
    assert ("LAW124" in codes(ask, manifest)) is is_reported
