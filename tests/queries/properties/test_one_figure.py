"""One component has one story, in each finding and each command."""

import json

import pytest

from archlint.cli.main import main


@pytest.fixture
def ask(tmp_path, capsys):
    def answer(text, command, *options):
        path = tmp_path / "archlint.yaml"
        path.write_text(f"archlint: 1\nsystem: {{name: shop}}\n{text}")
        main([command, str(path), "--isolated", "--format", "json", *options])
        return json.loads(capsys.readouterr().out)

    return answer


def flow(slo, peak="10/s"):
    return f"flows: {{buy: {{entry: web, peak: {peak}, slo: {slo}}}}}\n"


@pytest.mark.parametrize("zones", ["", ", zones: [a]", ", zones: [a, b, c]"])
def test_more_replicas_are_never_rated_lower(ask, zones):
    texts = (f"{flow('99.9%')}services: {{web: {{replicas: {count}{zones}}}}}" for count in (1, 3, 6))
    one, three, six = (ask(text, "slo")["flows"][0]["expected"] for text in texts)
    assert all(one[end] <= min(three[end], six[end]) for end in (0, 1))


@pytest.mark.parametrize(("slo", "met"), [("99%", True), ("99.985%", None)])
def test_a_target_that_holds_if_each_overload_is_an_outage_is_met(ask, slo, met):
    web = "{replicas: 4, zones: [a, b], capacity: {per_replica: 100/s}, own: {availability: 99.99%, repair: 10m}}"
    (promised,) = ask(f"{flow(slo, '260/s')}services: {{web: {web}}}", "slo")["flows"]
    assert promised["overloading"]
    assert promised["met"] is met


@pytest.mark.parametrize("own", ["{availability: 99.95%, repair: 30m}", "99.95%", "{availability: 99.95%}, rto: 2h"])
def test_a_stated_availability_is_the_only_downtime(ask, own):
    text = (
        f"{flow('99.9%')}services: {{web: {{replicas: 3, calls: [db]}}}}\ndatastores: {{db: {{nodes: 1, own: {own}}}}}"
    )
    (finding,) = (one for one in ask(text, "check")["findings"] if one["code"] == "LAW120")
    assert "4.38h per year, or 50% of the error budget" in finding["message"]  # 0.05% of 8,766h


@pytest.mark.parametrize(("failover", "loses_entries"), [(", failover: {automatic: true}", False), ("", True)])
def test_a_cache_that_fails_over_loses_no_entries_with_a_node(ask, failover, loses_entries):
    text = f"""{flow("99.9%", "4000/s")}services: {{web: {{replicas: 6, calls: [{{to: cards, access: read}}]}}}}
caches: {{cards: {{technology: redis, nodes: 2, backed_by: db, hit_ratio: 96%{failover}}}}}
datastores: {{db: {{nodes: 2, capacity: {{reads: 1500/s}}}}}}"""
    messages = [one["message"] for one in ask(text, "check")["findings"]]
    assert any("50% of cache entries" in message for message in messages) == loses_entries


@pytest.mark.parametrize(("rate", "used"), [("500/s", 0.25), ("3000/s", 1.5)])  # a shard takes 1,000 records a second
def test_the_graph_shows_the_figure_of_headroom(ask, rate, used):
    text = f"""services: {{web: {{publishes: [{{to: bus/clicks, rate: {rate}, size: 100B}}]}}}}
brokers: {{bus: {{technology: kinesis, topics: {{clicks: {{partitions: 2}}}}}}}}"""
    (drawn,) = (part for part in ask(text, "graph")["parts"] if part["name"] == "bus")
    assert drawn["used"] == pytest.approx(used, rel=0.01)
    assert drawn["used"] == ask(text, "headroom")["walls"][0]["used"]
