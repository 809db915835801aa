"""`slo` and `obligations` say each thing once, and ask for nothing that the design cannot do."""

import json
import re

import pytest

from archlint.cli.main import main

SHOP = """\
archlint: 1
system: {name: shop}
flows: {buy: {entry: api, peak: 10/s, slo: 99.9%%}}
services: {api: {replicas: 3, calls: [{to: db, access: write, timeout: 1s}%s]}}
datastores: {db: {technology: postgresql, nodes: 2, %s}}
externals: {cards: {technology: stripe}}
"""
FAILOVER = "zones: [a, b], failover: {automatic: true, time: 30s}"
CHARGE = ", {to: cards, access: write, idempotency: {key: order}}"


@pytest.fixture
def answer(tmp_path, capsys):
    def run(*arguments, db=FAILOVER, call=""):
        file = tmp_path / "archlint.yaml"
        file.write_text(SHOP % (call, db))
        assert main([*arguments, str(file)]) == 0
        return " ".join(capsys.readouterr().out.split())

    return run


def obligation(text, experiment):
    return next(row for row in json.loads(text)["obligations"] if row["experiment"].startswith(experiment))


@pytest.mark.parametrize(
    ("fields", "loss"),
    [
        ("replication: {mode: sync}", "no acknowledged write is lost"),
        ("replication: {mode: async}", "only unreplicated writes are lost"),
        ("replication: {mode: async, lag_p99: 2s}", "at most 2s of writes are lost"),
        ("replication: {mode: async}, rpo: 1m", "at most 1m of writes are lost"),
    ],
)
def test_a_failover_may_lose_what_its_replication_loses(answer, fields, loss):
    text = answer("obligations", "--format", "json", db=f"{FAILOVER}, {fields}")
    assert obligation(text, "failover")["passes"].endswith(loss)


def test_no_test_charges_real_cards(answer):
    text = answer("obligations", "--format", "json", call=CHARGE)
    assert obligation(text, "duplicate-requests")["method"].endswith("Use 'cards' in test mode")
    assert obligation(text, "load")["method"].endswith("Stub out 'cards'")
    assert "stub" not in answer("obligations", "--format", "json").lower()


def test_the_downtime_names_a_component_once(answer):
    assert "Downtime from db 100% (of the known downtime)" in answer("slo", db="failover: none")


def test_a_verdict_that_is_not_known_says_what_to_state_and_counts_no_months(answer):
    text = answer("slo", call=CHARGE)
    assert "Availability Uncertain" in text
    assert "unknown without `datastores.db.failover.scope`, `externals.cards" in text
    assert "of months" not in text


@pytest.fixture
def screen(tmp_path, capsys, monkeypatch):
    """Runs a command on a manifest in a terminal of 80 columns."""
    monkeypatch.setenv("COLUMNS", "80")

    def run(command, manifest):
        file = tmp_path / "archlint.yaml"
        file.write_text("archlint: 1\nsystem: {name: shop}\n" + manifest)
        assert main([command, str(file)]) == 0
        return capsys.readouterr().out

    return run


def web_at(peak, name="web"):
    """Two replicas in two zones, which serve 200/s together."""
    service = "{replicas: 2, zones: [a, b], capacity: {per_replica: 100/s}}"
    return f"services: {{{name}: {service}}}\nflows: {{buy: {{entry: {name}, peak: {peak}/s, slo: 99%}}}}\n"


@pytest.mark.parametrize(
    ("peak", "verdict"),
    [
        (400, "Saturated at today's peak load: 'web' capacity."),
        (100, "First bottleneck: 'web' capacity, at 2x peak load."),
    ],
)
def test_headroom_begins_with_its_verdict(screen, peak, verdict):
    assert screen("headroom", web_at(peak)).splitlines()[0] == verdict


def test_a_wide_table_of_headroom_keeps_its_fields_and_fits(screen):
    lines = screen("headroom", web_at(100, "a-service-with-a-name-of-forty-one-letters")).splitlines()
    assert max(map(len, lines)) <= 80
    assert [line.split()[-1] for line in lines[-3:]] == ["Setting", "replicas", "capacity"]  # the first cell wraps


@pytest.mark.parametrize(("time", "is_open"), [("400ms", False), ("2s", True)])
def test_headroom_does_not_doubt_a_pace_that_the_service_time_shows(screen, time, is_open):
    # Each of 10 consumers must handle 1 of the 10 messages a second.
    consumer = f"{{replicas: 10, capacity: {{service_time: {time}}}, consumes: [{{from: bus/jobs, batch: 10}}]}}"
    brokers = "brokers: {bus: {topics: {jobs: {load: {peak: 10/s}}}}}"
    text = screen("headroom", f"services: {{worker: {consumer}}}\n{brokers}")
    assert ("each 'worker' consumer handles under 1/s" in text) == is_open


@pytest.mark.parametrize(("peak", "is_in_doubt"), [(150, True), (50, False)])
def test_a_figure_above_the_target_says_why_the_verdict_is_open(screen, peak, is_in_doubt):
    # 99% would hold even if each lost zone were an outage.
    text = " ".join(screen("slo", web_at(peak).replace("slo: 99%", "slo: 99.9%")).split())
    assert ("Uncertain" in text, "excluding overload after a failure (SLO 99.9%)" in text) == (is_in_doubt, is_in_doubt)
    assert text.startswith("'buy' may miss its SLO.") == is_in_doubt
    assert ("losing zone 'a' overloads 'web'" in text) == is_in_doubt


def test_a_verdict_on_claims_gives_one_reason_once(screen):
    assert re.fullmatch(
        r"(\d+) of \1 claims have never been tested\.", screen("obligations", web_at(50)).splitlines()[0]
    )


@pytest.mark.parametrize(("automatic", "is_manual"), [("true", False), ("false", True)])
def test_the_drill_of_a_manual_failover_has_the_manual_step(answer, automatic, is_manual):
    text = answer("obligations", "--format", "json", db=f"failover: {{automatic: {automatic}}}")
    assert obligation(text, "failover")["method"].endswith("then fail over manually") == is_manual


HOT_KEY = """\
services: {web: {replicas: 2, calls: [{to: store, access: write}]}}
datastores: {store: {technology: dynamodb, partition_key: {name: user, hottest: 50%}}}
"""
ONE_SHARD = """\
services: {web: {replicas: 2, publishes: [{to: bus/log, share: 50%}]}}
brokers: {bus: {technology: kinesis, topics: {log: {partitions: 1}}}}
"""


@pytest.mark.parametrize("system", [HOT_KEY, ONE_SHARD], ids=["key", "shard"])
@pytest.mark.parametrize(("peak", "verdict"), [(1900, "Likely"), (2100, "Uncertain")])
def test_no_target_is_met_above_a_hard_limit(screen, system, peak, verdict):
    # Half of the peak reaches a key or shard that takes 1,000 writes a second.
    text = screen("slo", f"{system}flows: {{buy: {{entry: web, peak: {peak}/s, slo: 99%}}}}")
    assert re.search(rf"\nbuy\n  Availability +{verdict} [^(]+\(SLO\s+99%\)", text)
    assert ("exceeds a limit" in text) == (verdict != "Likely")
