"""A proof means its claim: what experiments let pass, and which results are recorded.

The shell steps run with a made-up clock, curl and kubectl. The summaries have the shape that k6 1.2 writes.
"""

import json
import re
import subprocess
from pathlib import Path
from string import Template

import pytest
import yaml

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

SHOP = """\
archlint: 1
system: {name: shop}
topology: {regions: {eu-west-1: {zones: [a, b, c]}}}
services:
  web:
    replicas: 6
    zones: [a, b, c]
    calls:
      - {to: search, timeout: 200ms, fallback: {use: degrade}}
      - {to: db, timeout: 300ms, circuit_breaker: {window: 10s}}
  search: {replicas: 3, zones: [a, b, c]}
datastores:
  db: {technology: postgresql, nodes: 3, zones: [a, b, c], failover: {automatic: true, time: 20s}}
flows:
  browse: {entry: web, peak: 40/s, slo: {availability: 99.9%, latency_p50: 100ms, latency_p99: 400ms}}
  buy: {entry: web, peak: 10/s, slo: {availability: 99.5%, latency_p99: 2s}}
"""
WORLD = """\
clock=0; asked=0
date() { echo $((clock / 1000)); }
sleep() { clock=$((clock + 1000)); }
kubectl() { shift 4; echo "kubectl $*" >&2; case $* in
  *unschedulable=false*|*=cordoned*) echo node/free;; "get nodes"*) echo node/free node/repair;;
  get*) echo pod/1;; esac; }
curl() {
  asked=$((asked + 1)); ms=10; error=0; users
  case $5 in 0.1) most=100;; 0.3) most=300;; 0.4) most=400;; *) most=$(($5 * 1000));; esac
  if [ $ms -gt $most ]; then clock=$((clock + most)); return 28; fi
  clock=$((clock + ms)); [ $error = 0 ] || [ "$1" = -s ] || return 22
}
"""
PASSED, ABORTED = 0, 3


@pytest.fixture(autouse=True)
def obligations(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PRIMARY_POD", "db-0")
    Path("archlint.yaml").write_text(SHOP)

    def run(*arguments):
        code = main(["obligations", "--today", "2026-11-15", *arguments])
        return code, "".join(capsys.readouterr())

    run("--write", "p")
    return run


def edit(old, new, name="archlint.yaml"):
    text = Path(name).read_text()
    assert old in text
    Path(name).write_text(text.replace(old, new))


def states(obligations, prefix):
    found = json.loads(obligations("--format", "json")[1])["obligations"]
    return {row["experiment"]: row["state"] for row in found if row["experiment"].startswith(prefix)}


def play(name, users=":", part="method"):
    """`users` is shell that sets `ms` and `error` of request number `asked`, at `clock` milliseconds."""
    experiment = json.loads(Path(f"p/{name}.json").read_text())
    values = {key: value["default"] for key, value in experiment["configuration"].items()}
    flag, script, *rest = (
        Template(text).safe_substitute(values) for text in experiment[part][-1]["provider"]["arguments"]
    )
    script = f"{WORLD}users() {{ {users}; }}; {script}"
    return subprocess.run(["sh", flag, script, *rest], capture_output=True, text=True)


def journal(name, status=PASSED, end="2026-11-14T10:00:00", **more):
    experiment = json.loads(Path(f"p/{name}.json").read_text())
    run = [{"status": "succeeded", "output": {"status": status}} for _ in experiment["method"]]
    text = json.dumps({"experiment": experiment, "status": "completed", "run": run, "end": end, **more})
    Path("journal.json").write_text(text)
    return "journal.json"


def every(count, then):
    return f"[ $((asked % {count})) != 0 ] || {then}"


def until(seconds, then):
    return f"[ $clock -ge {seconds * 1000} ] || {then}"


@pytest.mark.needs("sh")
@pytest.mark.parametrize(
    ("name", "users", "status"),
    [
        ("dependency-loss-search", every(2000, "error=1"), PASSED),
        ("dependency-loss-search", every(500, "error=1"), ABORTED),  # 99.8%
        ("dependency-loss-search", every(301, "ms=60000"), ABORTED),  # hangs are failures, though the p99 holds
        ("dependency-loss-search", "ms=1500", ABORTED),  # within the 2s of the other flow
        ("dependency-loss-search", "ms=200", ABORTED),  # the median
        ("dependency-loss-search", every(23, "ms=500"), ABORTED),
        ("dependency-loss-search", every(199, "ms=500"), PASSED),
        ("dependency-loss-search", until(3, "error=1"), ABORTED),  # its claim excuses no time
        ("instance-loss-shop", until(4, "error=1"), PASSED),
        ("instance-loss-shop", until(7, "error=1"), ABORTED),
        ("instance-loss-shop", every(100, "error=1"), ABORTED),
        ("zone-loss-shop", until(22, "error=1"), ABORTED),
        ("failover-db", until(19, "error=1"), PASSED),
        ("failover-db", until(23, "error=1"), ABORTED),
        ("failover-db", "[ $clock -lt 315000 ] || error=1", ABORTED),  # it begins late, and does not end
        ("dependency-latency-db", f"error=1; {until(9, 'ms=320')}", PASSED),
        ("dependency-latency-db", "error=1; ms=320", ABORTED),  # each request waits for the timeout
    ],
)
def test_an_experiment_has_the_limits_of_its_claim(name, users, status):
    assert play(name, users).returncode == status


@pytest.mark.needs("sh")
def test_a_failover_gets_no_more_time_than_it_claims(obligations):
    edit("time: 20s", "time: 2s")
    obligations("--write", "p")
    assert play("failover-db", until(5, "error=1")).returncode == ABORTED


@pytest.mark.needs("sh")
def test_a_rollback_undoes_only_what_the_experiment_did():
    done = play("zone-loss-shop", "error=1").stderr
    undone = play("zone-loss-shop", part="rollbacks").stderr
    assert re.findall(r"kubectl (?:un)?cordon .*", done + undone) == [
        "kubectl cordon node/free",
        "kubectl uncordon node/free",
    ]
    assert "spec.nodeName=repair" in done
    for name in ("dependency-loss-search", "dependency-latency-db"):
        experiment = json.loads(Path(f"p/{name}.json").read_text())
        made = experiment["method"][0]["provider"]
        (rollback,) = experiment["rollbacks"]
        assert made["arguments"]["name"].startswith("archlint")
        assert rollback["provider"]["url"] == f"{made['url']}/{made['arguments']['name']}"
        assert rollback["provider"]["method"] == "DELETE"


@pytest.mark.parametrize(
    ("old", "new", "name"),
    [
        ("99.9%", "99.9999%", "dependency-loss-search"),
        ("circuit_breaker: {window: 10s}", "bulkhead: {max_concurrent: 20}", "dependency-latency-db"),
    ],
)
def test_what_no_tool_can_show_is_left_to_people(obligations, old, new, name):
    edit(old, new)
    assert f"removed {Path('p', name)}.json" in obligations("--write", "p")[1]


@pytest.mark.parametrize(
    ("made", "passes"),
    [
        ("", "99.95% of 'buy' requests succeed, p50 <= 100ms, p99 <= 400ms"),
        ("in: [browse], ", "99.9% of 'browse' requests succeed, p50 <= 100ms, p99 <= 400ms"),
        ("in: [buy], ", "99.95% of 'buy' requests succeed, p99 <= 2s"),
    ],
)
def test_a_claim_has_the_strictest_limits_of_the_flows_that_make_the_call(obligations, made, passes):
    edit("99.5%", "99.95%")
    edit("to: search, ", f"to: search, {made}")
    obligations("--write", "p")
    assert f"Passes if: {passes}." in Path("p/dependency-loss-search.json").read_text()


def test_one_zone_proves_one_zone(obligations):
    obligations("--record", journal("zone-loss-shop"), "--apply")
    obligations("--record", journal("zone-loss-shop-b", ABORTED), "--apply")
    assert states(obligations, "zone") == {
        "zone-loss-shop-a": "proven", "zone-loss-shop-b": "failed", "zone-loss-shop-c": "never",
    }  # fmt: skip


def test_one_alternative_proves_one_alternative(obligations):
    edit("to: search", "any_of: [search, spare]")
    edit("datastores:", "  spare: {replicas: 3, zones: [a, b, c]}\ndatastores:")
    obligations("--write", "p")
    obligations("--record", journal("dependency-loss-search"), "--apply")
    assert states(obligations, "dependency-loss") == {
        "dependency-loss-search": "proven",
        "dependency-loss-spare": "never",
    }


def test_killed_pods_prove_nothing_of_what_runs_elsewhere(obligations):
    edit("  search: {", "  search: {technology: ecs, ")
    edit("timeout: 200ms, fallback: {use: degrade}", "timeout: 200ms")
    obligations("--write", "p")
    obligations("--record", journal("instance-loss-shop"), "--apply")
    assert states(obligations, "instance") == {"instance-loss-shop": "proven", "instance-loss-shop-others": "never"}
    assert not Path("p/zone-loss-shop.json").exists()


def test_a_lost_dependency_proves_nothing_of_a_slow_one(obligations):
    edit("timeout: 200ms, fallback: {use: degrade}", "required: false, circuit_breaker: {window: 10s}")
    obligations("--write", "p")
    obligations("--record", journal("dependency-loss-search"), "--apply")
    found = states(obligations, "dependency")
    assert (found["dependency-loss-search"], found["dependency-latency-search"]) == ("proven", "never")


def test_dates_without_a_fingerprint_stay_valid(obligations):
    edit("time: 20s", "time: 20s, proven: 2026-11-01")
    edit("flows:", "verification: {experiments: {zone-loss-shop: {proven: 2026-11-01}}}\nflows:")
    assert {*states(obligations, "zone").values(), *states(obligations, "failover").values()} == {"proven"}


@pytest.mark.parametrize(
    ("name", "old", "new"),
    [
        ("failover-db", "time: 20s", "time: 10s"),
        ("dependency-loss-search", "latency_p99: 400ms", "latency_p99: 300ms"),
        ("dependency-latency-db", "timeout: 300ms", "timeout: 350ms"),
        ("instance-loss-shop", "99.5%", "99.95%"),
    ],
)
def test_a_result_counts_only_for_its_claim(obligations, name, old, new):
    obligations("--record", journal(name), "--apply")
    edit("system: {name: shop}", "system: {name: shop, owner: sales}")
    assert states(obligations, name) == {name: "proven"}
    edit(old, new)
    assert states(obligations, name) == {name: "stale"}
    code, said = obligations("--record", "journal.json")
    assert (code, "tested a claim that has since changed" in said) == (2, True)
    edit("proven: 2026-11-14", "proven: 2026-11-15")  # tested again by hand
    assert states(obligations, name) == {name: "proven"}


def test_an_edited_experiment_counts_only_with_its_limits(obligations):
    edit('curl \\"$flags\\"', "curl -H 'Host: shop' \\\"$flags\\\"", "p/failover-db.json")
    assert obligations("--record", journal("failover-db"))[0] == 0
    edit("seconds=300", "seconds=3", "p/failover-db.json")
    assert "were edited" in obligations("--record", journal("failover-db"))[1]


@pytest.mark.parametrize(("delay", "code"), [(1, 2), (60_000, 0)])
def test_a_shorter_delay_proves_nothing(obligations, delay, code):
    file = Path("p/dependency-latency-db.json")
    experiment = json.loads(file.read_text())
    experiment["method"][0]["provider"]["arguments"]["attributes"]["latency"] = delay
    file.write_text(json.dumps(experiment))
    assert obligations("--record", journal(file.stem))[0] == code


def test_an_experiment_without_its_failure_proves_nothing(obligations):
    file = Path("p/dependency-loss-search.json")
    experiment = json.loads(file.read_text())
    file.write_text(json.dumps({**experiment, "method": experiment["method"][1:]}))
    assert "was removed" in obligations("--record", journal(file.stem))[1]


def test_a_result_from_the_future_is_refused(obligations):
    code, said = obligations("--record", journal("failover-db", end="2027-11-14T10:00:00"))
    assert (code, "check the clock" in said) == (2, True)


def test_a_run_without_all_steps_proves_nothing(obligations):
    assert obligations("--record", journal("dependency-loss-search", run=[{"output": {"status": 200}}]))[0] == 2


def test_an_experiment_of_the_last_release_can_only_fail(obligations):
    old = Path(__file__).parents[2] / "cli" / "overwrite_guard" / "written_by_0.1" / "proofs" / "failover-db.json"
    Path("p/old.json").write_text(old.read_text())
    assert "came from an older archlint" in obligations("--record", journal("old"))[1]
    assert "failed: 2026-11-14" in obligations("--record", journal("old", ABORTED))[1]


@pytest.mark.parametrize("order", [(PASSED, ABORTED), (ABORTED, PASSED)])
def test_a_failure_on_the_same_day_wins(obligations, order, capsys):
    for status in order:
        code, _ = obligations("--record", journal("failover-db", status), "--apply", "--fail-on", "failed")
    assert code == 1
    main(["check", "--today", "2026-11-15", "--format", "concise"])
    assert "failed its last test" in capsys.readouterr().out
    assert obligations("--record", journal("failover-db", end="2026-11-15"), "--apply", "--fail-on", "failed")[0] == 0


def test_a_failure_wins_over_another_test_of_that_day(obligations):
    edit("time: 20s", "time: 20s, proven: 2026-11-01")
    edit("flows:", "verification: {chaos: {failed: 2026-11-01, scenarios: [failover]}}\nflows:")
    assert states(obligations, "failover") == {"failover-db": "failed"}


def summary(seconds=8100, sent=382_500, failing=0.0, median=20.0, crossed=()):
    """Of the script that was written: 50/s for 2h, and half of it for 15m."""
    script = Path("p/load-shop.js").read_text()
    options, claims = (
        json.loads(re.search(rf"{name} = (\{{.*?\n\}});", script, re.S)[1]) for name in ("options", "CLAIMS")
    )
    metrics = {"http_reqs": {"values": {"count": sent, "rate": sent / seconds}}}
    for name, thresholds in options["thresholds"].items():
        failed = {"rate": failing, "passes": round(sent * failing / 2), "fails": round(sent * (1 - failing) / 2)}
        metrics[name] = {
            "values": failed if "failed" in name else {"med": median},
            "thresholds": {one["threshold"]: {"ok": not name.startswith(crossed)} for one in thresholds},
        }
    own = {**claims, "ended": "2026-11-14T10:00:00.000Z"}
    text = json.dumps({"metrics": metrics, "state": {"testRunDurationMs": seconds * 1000}, "archlint": own})
    Path("summary.json").write_text(text)
    return "summary.json"


@pytest.mark.parametrize(
    ("run", "state", "said"),
    [
        ({}, "proven", "peak: 50/s"),
        ({"sent": 81_000}, "stale", "peak: 10/s"),
        ({"sent": 0}, "never", "no requests were sent"),
        ({"seconds": 660, "sent": 18_000}, "never", "sustained the load for 1m"),
        (
            {"seconds": 62, "sent": 150, "failing": 1, "crossed": ("http_req_failed",)},
            "never",
            "every 'browse' request failed",
        ),
        ({"seconds": 62, "sent": 150, "failing": 0.02, "crossed": ("http_req_failed",)}, "never", "too few requests"),
        ({"seconds": 62, "sent": 150, "median": 1500, "crossed": ("http_req_duration",)}, "failed", "failed: 2026"),
        ({"seconds": 900, "sent": 30_000, "failing": 0.01, "crossed": ("http_req_failed",)}, "failed", "failed: 2026"),
        ({"crossed": ("dropped",)}, "never", "`dropped_iterations` crossed"),
    ],
)
def test_a_load_test_shows_what_it_did(obligations, run, state, said):
    assert said in obligations("--record", summary(**run), "--apply")[1]
    assert states(obligations, "load") == {"load-shop": state}


def test_a_short_load_test_is_out_of_date_until_a_full_one_is_recorded(obligations):
    edit("flows:", "verification: {load_test: {proven: 2026-11-01, peak: 50/s, duration: 5m}}\nflows:")
    assert states(obligations, "load") == {"load-shop": "stale"}
    obligations("--record", summary(), "--apply")
    assert states(obligations, "load") == {"load-shop": "proven"}


def test_a_load_test_counts_only_with_the_limits_of_today(obligations):
    edit("p(99)<400", "p(99)<4000", "p/load-shop.js")
    assert "doesn't show whether p99 <= 400ms for 'browse'" in obligations("--record", summary())[1]
    edit("99.5%", "99.95%")
    assert "tested a claim that has since changed" in obligations("--record", summary())[1]


@pytest.mark.parametrize(
    ("count", "failed", "said"),
    [
        (1_515_600, {"value": 0.0005}, "peak: 210.5/s"),
        (1_515_600, {"value": 0.005, "thresholds": {"rate<0.01": False}}, "failed: 2026-11-15"),
        (1_515_600, {"thresholds": {"rate<0.01": False}}, "doesn't show whether 99.9%"),
        (2105, {"value": 0}, "sustained the load for 10s"),
    ],
)
def test_the_exported_summary_of_any_script_is_compared_with_the_claims(obligations, count, failed, said):
    duration = {"med": 30, "thresholds": {"p(99.9) < 350": False}}
    metrics = {"http_req_failed": failed, "http_req_duration": duration, "http_reqs": {"count": count, "rate": 210.5}}
    Path("summary.json").write_text(json.dumps({"metrics": metrics}))
    assert said in obligations("--record", "summary.json")[1]


@pytest.mark.parametrize("stated", ["", "verification: {load_test: none}\n", "verification:\n  tests: {unit: 3}\n"])
@pytest.mark.parametrize("ending", ["\n", "\r\n"])
def test_a_first_load_test_gets_a_place_in_the_manifest(obligations, stated, ending):
    Path("archlint.yaml").write_text(SHOP + stated, newline=ending)
    obligations("--record", summary(), "--apply")
    text = Path("archlint.yaml").read_bytes().decode()
    assert text.startswith(SHOP.replace("\n", ending))
    assert list(yaml.safe_load(text)["verification"]["load_test"]) == ["proven", "peak", "fingerprint"]
