"""Nine faults in a healthy shop stand in the order in which an SRE would fix them."""

import datetime
from pathlib import Path

import pytest

from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.report import RenderOptions, render
from archlint.report.findings.ranking import rank_findings

STOREFRONT = Path(__file__).resolve().parents[3] / "fixtures" / "systems" / "storefront.archlint.yaml"

# Errors: a limit that is passed today, all data of a store, its last writes, then work that is done twice.
# Warnings: what fails at today's peak, what fails in nine months, and last what makes each repair longer.
# The storefront requires that a purchase takes effect once, so the duplicates are breaches of that (CAP010).
FAULTS = {
    "LAW022": ("pool: {size: 10, ", "pool: {size: 40, "),
    "OPS010": ("backup: {every: 1d, ", "backup: none  # {"),
    "LAW013": ("replication: {mode: sync, factor: 3, lag_p99: 20ms}", "replication: {mode: async, lag_p99: 2s}"),
    "PRM070": ("idempotency: {key: request-id, ttl: 24h}     # or", "idempotency: none     # or"),
    "PRM072": ("dedupe: {by: payment_id, ttl: 14d}", "dedupe: none"),
    "LIM009": ("rate_limit: 1.5k/s", "rate_limit: 500/s"),
    "LAW133": ("instances: 6, per_instance: 300/s", "instances: 6, per_instance: 100/s"),
    "LIM120": ("bits: 63", "bits: 32"),
    "OPS020": ("out_of_band: true", "out_of_band: false"),
}


def test_planted_faults_stand_in_the_order_of_their_repair(tmp_path):
    text = STOREFRONT.read_text()
    for healthy, faulty in FAULTS.values():
        assert healthy in text
        text = text.replace(healthy, faulty, 1)
    file = tmp_path / "archlint.yaml"
    file.write_text(text)
    report = run(Request(today=datetime.date(2026, 11, 15), paths=(str(file),)))
    shown = rank_findings(distinct_findings(report.findings))
    expected = ["CAP010" if code in ("PRM070", "PRM072") else code for code in FAULTS]
    assert [finding.code for finding in shown] == expected
    duplicates = [finding.summary for finding in shown if finding.code == "CAP010"]
    assert duplicates[0] == "writes to 'ledger' may be duplicated"
    assert duplicates[1] == "'fulfilment' may process a message twice"
    assert f"error {shown[0].code}" in render(report, "text", RenderOptions()).splitlines()[0]


def test_a_certain_outage_stands_before_a_possible_loss_and_what_breaks_nothing_last():
    faults = {
        "LAW041": "datastores.ledger.capacity.writes=400/s",  # two of three writes fail at each peak
        "LAW130": "services.checkout.capacity.per_replica=45/s",  # one of ten requests does
        "OPS010": "datastores.ledger.backup=none",
        "PRM190": "services.checkout.publishes[events/orders].via=direct",
        "PRM092": "services.checkout.calls[card-network].timeout=none",
        "LAW121": "services.checkout.zones=[eu-west-1b]",
        "OPS031": "changes.configuration.steps=[100%]",
        "PRF011": "verification.load_test.peak=600/s",
        "DEC004": "system.budget=100 USD/month",
    }
    request = Request(today=datetime.date(2026, 11, 15), paths=(str(STOREFRONT),), overrides=tuple(faults.values()))
    codes = [finding.code for finding in rank_findings(run(request).findings)]
    assert [code for code in codes if code in faults] == list(faults)


def planted(*faults):
    return run(Request(today=datetime.date(2026, 11, 15), paths=(str(STOREFRONT),), overrides=faults)).findings


@pytest.mark.parametrize("attempts", [None, 1, 3, "unlimited"])
def test_a_call_that_hangs_does_not_repeat_its_write(attempts):
    call = "services.checkout.calls[card-network]"
    retries = [f"{call}.retries={{attempts: {attempts}, backoff: fixed, base: 1s}}"] if attempts else []
    codes = {finding.code for finding in planted(f"{call}.timeout=none", *retries)}
    assert "PRM092" in codes
    assert ("PRM071" in codes) is (attempts == "unlimited")


def test_a_backup_in_the_same_zone_is_called_so():
    (finding,) = planted("datastores.ledger.backup.location=same-zone")
    assert finding.summary == "'ledger' shares a zone with its backup"
    assert "losing region 'eu-west-1'" in finding.message


@pytest.mark.parametrize(("required", "severity"), [("true", "error"), ("false", "warning")])
def test_a_herd_is_an_error_only_where_requests_need_what_it_overloads(required, severity):
    call = "services.checkout.calls[card-network]"
    findings = planted(
        "externals.card-network.rate_limit=500/s",
        "clients.mobile-app.calls[checkout].retries.jitter=none",
        *(f"{call}.{one}" for one in ("bulkhead=none", "fallback=none", f"required={required}")),
    )
    assert [finding.severity.label for finding in findings if finding.code == "LAW136"] == [severity]
