"""What must be proven of a system: the claims, their state on a day, and the experiments."""

import datetime
import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.queries.obligations.answer import rows
from archlint.queries.obligations.claims import obligations
from archlint.queries.obligations.model import State
from tests.support.analyses import TODAY

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"

SHOP = """\
archlint: 1
system: {name: shop, surge: 2x}
services:
  web:
    replicas: 4
    calls:
      - to: db
        timeout: 300ms
        circuit_breaker: {error_rate: 50%, proven: 2026-01-10}
        fallback: {use: cached, max_age: 1h, proven: 2026-10-01, failed: 2026-11-01}
datastores:
  db:
    technology: postgresql@16
    nodes: 2
    failover: {automatic: true, time: 25s}
    rpo: 5s
    backup: {every: 1d, proven: 2026-08-20}
    rto: {corruption: 2h}
flows:
  buy: {entry: web, peak: 100/s, slo: {availability: 99.9%, latency_p99: 800ms}}
verification:
  load_test: {proven: 2026-11-01, peak: 150/s}
"""


def judged(text=SHOP, today=TODAY):
    found = load_workspace(Request(today=today, paths=("-",), stdin=text.encode(), stdin_filename="shop.yaml"))
    assert found.mistakes.findings == ()
    return {row.obligation.claim: row for row in rows(obligations(found.analyses), today)}


def test_each_claim_has_a_state_on_the_day():
    found = judged()
    assert {claim: row.state for claim, row in found.items()} == {
        "'web' keeps working without 'db'": State.FAILED,
        "'db' accepts writes again within 25s of losing its primary": State.NEVER,
        "the 'buy' flow survives losing an instance of 'web'": State.NEVER,
        "the 'buy' flow handles 200/s (peak 100/s x 2)": State.STALE,  # held 150/s: 100/s x 2 were needed
        "'web' stays fast while 'db' is slow": State.STALE,  # 309 days old, of 182
        "'db' can be restored from backup within 2h": State.PROVEN,  # 87 days old, of 91
    }
    assert next(iter(found)) == "'web' keeps working without 'db'"


def test_a_proof_ends():
    restored = "'db' can be restored from backup within 2h"
    assert judged()[restored].ends == datetime.date(2026, 11, 19)
    assert judged(today=datetime.date(2026, 11, 19))[restored].state is State.PROVEN
    assert judged(today=datetime.date(2026, 11, 20))[restored].state is State.STALE


def test_success_is_a_number_of_the_manifest():
    found = judged()
    assert (
        found["'web' stays fast while 'db' is slow"].obligation.passes
        == "99.9% of 'buy' requests succeed, p99 <= 800ms"
    )
    failover = found["'db' accepts writes again within 25s of losing its primary"].obligation
    assert failover.passes == "the first write succeeds within 25s, and at most 5s of writes are lost"


def test_a_restore_that_took_too_long_proves_the_opposite():
    test = "restore_test: {proven: 2026-11-10, duration: 3h, on: [db]}"
    slow = SHOP.replace("verification:\n", f"verification:\n  {test}\n")
    row = judged(slow)["'db' can be restored from backup within 2h"]
    assert (row.state, row.obligation.changed) == (State.FAILED, "the last restore took 3h")


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "archlint.yaml").write_text(SHOP)
    return tmp_path


def run(capsys, *arguments):
    code = main(["obligations", "--today", "2026-11-15", *arguments])
    return code, *capsys.readouterr()


def test_the_exit_code_is_asked_for(folder, capsys):
    assert run(capsys)[0] == 0
    assert run(capsys, "--fail-on", "failed")[0] == 1
    (folder / "archlint.yaml").write_text(SHOP.replace(", failed: 2026-11-01", ""))
    assert run(capsys, "--fail-on", "failed")[0] == 0
    assert run(capsys, "--fail-on", "stale")[0] == 1


@pytest.mark.tier("ci")
@pytest.mark.parametrize("system", ["parcels", "payments-risky", "storefront", "sock-shop"])
def test_the_text_is_one_screen(system, capsys):
    code, out, _ = run(capsys, str(FIXTURES / "systems" / f"{system}.archlint.yaml"))
    assert code == 0
    lines = out.splitlines()
    assert len(lines) <= 30
    assert [line for line in lines if len(line) > 80 and "archlint.yaml" not in line] == []


def test_experiments_are_valid_for_chaos_toolkit(folder, capsys):
    from chaoslib.experiment import ensure_experiment_is_valid

    assert run(capsys, "--write", "proofs")[0] == 0
    files = sorted((folder / "proofs").glob("*.json"))
    assert [file.stem for file in files] == [
        "dependency-latency-db", "dependency-loss-db", "failover-db", "instance-loss-shop",
    ]  # fmt: skip
    for file in files:
        experiment = json.loads(file.read_text())
        ensure_experiment_is_valid(experiment)
        assert experiment["configuration"]["namespace"]["default"] == "staging"


def test_the_load_test_has_the_rates_and_objectives_of_the_flows(folder, capsys):
    run(capsys, "--write", "proofs")
    script = folder / "proofs" / "load-shop.js"
    options = json.loads(re.search(r"options = (\{.*?\n\});", script.read_text(), re.DOTALL)[1])
    assert options["scenarios"]["flow_0"]["stages"][1] == {"duration": "2h", "target": 200}
    (failed,) = options["thresholds"]["http_req_failed{flow:buy}"]
    (slow,) = options["thresholds"]["http_req_duration{flow:buy}"]
    assert (failed["threshold"], slow["threshold"], slow["abortOnFail"]) == ("rate<0.001", "p(99)<800", True)
    if k6 := shutil.which("k6"):
        subprocess.run([k6, "inspect", str(script)], check=True, capture_output=True)


def test_files_that_are_there_stay(folder, capsys):
    run(capsys, "--write", "proofs")
    (folder / "proofs" / "failover-db.json").write_text("mine")
    _, out, err = run(capsys, "--write", "proofs")
    assert "wrote 5 files" in out
    assert "kept 1 file that may have manual edits" in err
    assert (folder / "proofs" / "failover-db.json").read_text() == "mine"


def journal(folder, name, **more):
    experiment = json.loads((folder / "proofs" / f"{name}.json").read_text())
    run = [{"status": "succeeded", "output": {"status": 0}}] * len(experiment["method"])
    ended = {"run": run, "status": "completed", "deviated": False, "end": "2026-11-14T10:00:00.123456"}
    (folder / "journal.json").write_text(json.dumps({"experiment": experiment, **ended, **more}))
    return "journal.json"


def test_a_journal_becomes_a_date_of_the_manifest(folder, capsys):
    run(capsys, "--write", "proofs")
    result = journal(folder, "failover-db")
    code, out, err = run(capsys, "--record", result)
    assert (code, (folder / "archlint.yaml").read_text()) == (0, SHOP)
    (new,) = re.findall(r"\+    failover: {automatic: true, (time: 25s, proven: 2026-11-14, fingerprint: \S+})", out)
    assert "dry run; use --apply to update archlint.yaml" in err
    run(capsys, "--record", result, "--apply")
    changed = SHOP.replace("time: 25s}", new)
    assert (folder / "archlint.yaml").read_text() == changed


def test_a_deviation_is_recorded_as_a_failure(folder, capsys):
    run(capsys, "--write", "proofs")
    run(capsys, "--record", journal(folder, "dependency-loss-db", deviated=True, status="failed"), "--apply")
    assert (folder / "archlint.yaml").read_text() == SHOP.replace("failed: 2026-11-01", "failed: 2026-11-14")


def test_what_did_not_finish_shows_nothing(folder, capsys):
    run(capsys, "--write", "proofs")
    code, _, err = run(capsys, "--record", journal(folder, "failover-db", status="interrupted"))
    assert code == 2
    assert "is inconclusive: the experiment ended as `interrupted`; run it again" in err


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"experiment": 1}', '{"archlint": {"proves": 3}, "metrics": 1}'])
def test_another_file_is_refused(folder, capsys, text):
    (folder / "other.json").write_text(text)
    code, _, err = run(capsys, "--record", "other.json")
    assert code == 2
    assert err.startswith("error: other.json ")


def test_a_claim_without_a_control_is_recorded_by_the_name_of_its_experiment(folder, capsys):
    run(capsys, "--write", "proofs")
    run(capsys, "--record", journal(folder, "instance-loss-shop"), "--apply")
    found = judged((folder / "archlint.yaml").read_text())
    assert found["the 'buy' flow survives losing an instance of 'web'"].state is State.PROVEN


def test_a_completed_run_proves_only_what_it_did(folder, capsys):
    run(capsys, "--write", "proofs")
    for nothing in ({"run": [{"output": {"status": 1}}]}, {"steady_states": {"before": {"steady_state_met": False}}}):
        assert run(capsys, "--record", journal(folder, "failover-db", **nothing))[0] == 2
    aborted = journal(folder, "failover-db", run=[{"output": {"status": 3}}])
    assert "time: 25s, failed: 2026-11-14" in run(capsys, "--record", aborted)[1]


def test_a_proof_is_stale_when_what_it_proved_has_changed(folder, capsys):
    def restore():
        found = json.loads(run(capsys, "--format", "json")[1])["obligations"]
        return next((one["state"], one["changed"]) for one in found if one["experiment"] == "restore-db")

    for command in ("init", "add .", "-c user.name=t -c user.email=t@example.com commit -m first"):
        subprocess.run(["git", *command.split()], check=True, capture_output=True)
    (folder / "archlint.yaml").write_text(SHOP.replace("replicas: 4", "replicas: 5"))
    assert restore() == ("proven", "")
    (folder / "archlint.yaml").write_text(SHOP.replace("@16", "@17"))
    assert restore() == ("stale", "`db.technology` has changed since the last test (it was postgresql@16)")
    (folder / "archlint.yaml").write_text(SHOP.replace("@16", "@17").replace("2026-08-20", "2026-11-14"))
    assert restore() == ("proven", "")


def test_capabilities_patterns_and_single_instances_are_claims():
    found = judged("""\
archlint: 1
system: {name: shop, requires: [ReadYourWrites]}
services:
  web: {replicas: 1, calls: [{to: ads, required: false}], publishes: [{to: bus/sold, via: outbox}]}
  ads: {patterns: [sidecar]}
brokers: {bus: {topics: {sold: {}}}}
flows: {buy: {entry: web, slo: 99.9%}}
""")
    assert {row.obligation.experiment for row in found.values()} == {
        "capability-ReadYourWrites-shop", "dependency-loss-ads", "outbox-web", "pattern-sidecar-ads", "restart-web",
    }  # fmt: skip
