"""One cause is one finding in every format, and each repeat can still be accepted."""

import datetime
import json

import pytest

from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.engine.suppression.baseline import Baseline
from archlint.engine.suppression.baseline_match import BaselineMatch
from archlint.engine.suppression.baseline_update import compare, written
from archlint.engine.suppression.marking import suppressed
from archlint.plugin import WARNING, check
from archlint.report import RenderOptions, render

HEAD = "archlint: 1\nsystem: {name: shop}\n"
HOST = """\
services:
  app: {replicas: 1, runs_on: [machine], calls: [db]}
  machine: {replicas: 1}
datastores:
  db: {technology: postgresql, nodes: 1, runs_on: [machine]}
flows: {buy: {entry: app, slo: 99.9%}}
"""
CALLERS = """\
services:
  web: {calls: [{to: stock, access: read, timeout: 1s}]}
  app: {calls: [{to: stock, access: read, timeout: 1s, retries: {attempts: 2, on: [timeout]}}]}
  stock: {calls: [{to: db, access: read, timeout: 3s}]}
datastores: {db: {}}
"""
SLOTS = """\
services:
  web:
    replicas: 2
    load: {peak: 100/s}
    capacity: {concurrency: 10}
    calls: [{to: maps, share: 50%, timeout: 9s}, {to: mail, share: 50%, timeout: 5s}]
externals: {maps: {}, mail: {}}
"""
ANCHORED = "&one {replicas: 1}\n  c: *one"
TWO = "services:\n  a: {A, calls: [b]}\n  b: B\nflows: {buy: {entry: a, slo: 99.9%}}\n"


def checked(text, *select):
    text = (HEAD + text).encode()
    return run(Request(today=datetime.date(2026, 11, 20), paths=("-",), stdin=text, select=select))


@pytest.mark.parametrize(
    ("text", "code", "component", "reach"),
    [
        (HOST, "LAW120", "machine", "Also applies to 'db', 'app'"),
        (CALLERS, "LAW064", "stock", "Same cause: 'web' times out at 1s, but 'stock' can take 3s"),
        (TWO.replace("a: {A, calls: [b]}", "a: {calls: [b, c]}").replace("B", ANCHORED), "LAW120", "b", "to 'c'"),
        (SLOTS, "LAW024", "web", "Also applies to its call to 'mail'"),
        ("defaults: {service: {replicas: 1}}\n" + TWO.replace("A, ", "").replace("B", "{}"), "LAW120", "b", "to 'a'"),
    ],
)
def test_one_finding_names_all_that_its_cause_reaches(text, code, component, reach):
    report = checked(text, code)
    (finding,) = distinct_findings(report.findings)
    assert (finding.component, len(finding.repeats)) == (component, len(report.findings) - 1)
    assert finding.full_message.endswith(reach)
    assert report.summary.error + report.summary.warning == 1


def test_one_slow_dependency_of_several_callers_is_one_finding():
    other = "  api: {replicas: 2, load: {peak: 60/s}, capacity: {concurrency: 10}, calls: [CALL]}\n"
    other = other.replace("CALL", "{to: mail, share: 50%, timeout: 5s}")
    report = checked(SLOTS.replace("services:\n", "services:\n" + other), "LAW024")
    assert (len(report.findings), len(distinct_findings(report.findings))) == (3, 1)


def test_two_settings_are_two_findings():
    assert (
        len(
            distinct_findings(checked(TWO.replace("A", "replicas: 1").replace("B", "{replicas: 1}"), "LAW120").findings)
        )
        == 2
    )
    assert (
        len(
            distinct_findings(
                checked(HOST.replace("machine: {replicas: 1}", "machine: {replicas: 3}"), "LAW120").findings
            )
        )
        == 2
    )


def test_checks_of_the_retries_of_one_call_are_one_finding_with_both_remedies():
    text = "datastores: {db: {technology: postgresql, nodes: 2, zones: [a]}}\n" + TWO.replace("A", "zones: [a, b]")
    retries = "{calls: [{to: db, access: read, timeout: 1s, retries: {attempts: 6, backoff: none}}]}"
    (finding,) = distinct_findings(checked(text.replace("B", retries), "PRM080", "PRM083").findings)
    (repeat,) = finding.repeats
    assert {finding.code, repeat.code} == {"PRM080", "PRM083"}
    assert repeat.remedy.removesuffix(".") in finding.related[-1].message


def test_a_milder_cause_never_replaces_a_worse_consequence():
    slow = HOST.replace("nodes: 1,", "nodes: 1, rto: 9h,").replace(
        "slo: 99.9%", "slo: {availability: 99.9%, window: 30d}"
    )
    (finding,) = distinct_findings(checked(slow, "LAW120").findings)
    assert finding.severity.label == "error"
    assert "machine" in finding.full_message


@pytest.mark.parametrize("form", ["sarif", "gitlab", "github", "concise", "junit"])
def test_each_format_has_one(form):
    text = render(checked(HOST, "LAW120"), form, RenderOptions())
    assert "'machine' has only 1 replica" in text
    assert "Also applies to 'db', 'app'" in text
    assert not any(
        line.count("'app' has only 1 replica") > line.count("same cause: 'app' has") for line in text.splitlines()
    )


def test_json_has_each_repeat_with_its_fingerprint():
    report = checked(CALLERS, "LAW064")
    (finding,) = json.loads(render(report, "json", RenderOptions()))["findings"]
    assert (finding["severity"], finding["repeats"][0]["severity"]) == ("error", "warning")
    assert {one["fingerprint"] for one in (finding, *finding["repeats"])} == {f.fingerprint for f in report.findings}


def test_a_baseline_has_each_repeat_and_a_new_one_is_reported():
    report = checked(HOST, "LAW120")
    baseline = written(compare(Baseline(), report)).baseline
    assert len(baseline.entries) == 3
    assert compare(baseline, report).holds
    more = HOST.replace("calls: [db]}", "calls: [db, tax]}\n  tax: {replicas: 1, runs_on: [machine]}")
    later = checked(more, "LAW120")
    shown = distinct_findings(suppressed(later, [BaselineMatch(baseline, later)]).findings)
    assert [finding.component for finding in shown] == ["tax"]


def test_an_ignore_of_a_repeat_is_used_and_that_of_the_host_accepts_all():
    note = "  # archlint: ignore[LAW120] known\n"
    report = checked(HOST.replace("calls: [db]}\n", f"calls: [db]}}{note}"), "LAW120", "MAN")
    (finding,) = (one for one in distinct_findings(report.findings) if one.severity.label != "info")
    assert finding.full_message.endswith("Also applies to 'db'")
    report = checked(HOST.replace("machine: {replicas: 1}\n", f"machine: {{replicas: 1}}{note}"), "LAW120")
    assert (report.summary.warning, report.summary.suppressed) == (0, 3)


def test_a_store_without_an_outbox_is_one_finding():
    text = """\
services:
  a: {calls: [{to: db, access: write}], publishes: [{to: bus/x, via: direct}, {to: bus/y, via: direct}]}
  b: {calls: [{to: own, access: write}], publishes: [{to: bus/x, via: direct}]}
  c: {calls: [{to: db, access: write}], publishes: [{to: bus/y, via: direct}]}
datastores: {db: {}, own: {}}
brokers: {bus: {topics: {x: {}, y: {}}}}
"""
    findings = distinct_findings(checked(text, "PRM190").findings)
    assert sorted((finding.component, len(finding.repeats)) for finding in findings) == [("a", 2), ("b", 0)]


SHARED = """\
services: {a: {FIRST}, b: {SECOND}}
datastores: {db: {}, own: {}}
externals: {bank: {}, tax: {}}
brokers: {bus: {topics: {x: {delivery: at-least-once}, y: {delivery: at-least-once}}}, jobs: {topics: {y: {}}}}
"""
EARLY = "consumes: [{from: bus/x, commit: before-work}]"
RETRIED = "calls: [{to: bank, access: write, timeout: 1s, retries: {attempts: 3, backoff: none}, idempotency: none}]"
TWICE = "consumes: [{from: bus/x, dedupe: none}], calls: [{to: db, access: write}]"


@pytest.mark.parametrize(
    ("code", "first", "second", "count"),
    [
        ("PRM075", EARLY, EARLY.replace("/x", "/y"), 1),
        ("PRM075", EARLY, EARLY.replace("bus/x", "jobs/y"), 2),
        ("PRM075", f"owner: pay, {EARLY}", f"owner: ship, {EARLY}", 2),
        ("PRM070", RETRIED, RETRIED, 1),
        ("PRM070", RETRIED, RETRIED.replace("bank", "tax"), 2),
        ("PRM080", RETRIED, RETRIED, 1),
        ("PRM092", RETRIED.replace("1s", "none"), RETRIED.replace("1s", "none"), 1),
        ("PRM072", TWICE, TWICE.replace("/x", "/y"), 1),
        ("PRM072", TWICE, TWICE.replace("db", "own"), 2),
    ],
)
def test_services_with_one_broker_or_target_make_one_finding(code, first, second, count):
    report = checked(SHARED.replace("FIRST", first).replace("SECOND", second), code)
    assert (len(report.findings), len(distinct_findings(report.findings))) == (2, count)


def test_a_write_that_is_retried_and_delivered_again_is_one_finding():
    both = f"consumes: [{{from: bus/x, dedupe: none}}], {RETRIED}"
    report = checked(SHARED.replace("FIRST", both).replace("SECOND", ""), "PRM070", "PRM072")
    assert (len(report.findings), len(distinct_findings(report.findings))) == (2, 1)


def test_retries_below_one_layer_are_one_finding():
    call = "{to: TO, access: read, timeout: 1s, retries: {attempts: 3}}".replace
    text = f"services:\n  web: {{calls: [{call('TO', 'api')}]}}\n"
    text += f"  api: {{calls: [{call('TO', 'db')}, {call('TO', 'own')}]}}\ndatastores: {{db: {{}}, own: {{}}}}\n"
    report = checked(text, "PRM083")
    assert (len(report.findings), len(distinct_findings(report.findings))) == (2, 1)


def test_restores_that_are_not_tested_are_one_finding():
    store = "{technology: postgresql, tier: critical, backup: {every: 1d, proven: 2025-01-05}}"
    report = checked(f"services: {{a: {{calls: [db, own]}}}}\ndatastores: {{db: {store}, own: {store}}}\n", "PRF031")
    assert (len(report.findings), len(distinct_findings(report.findings))) == (2, 1)


def test_a_default_limit_does_not_hide_a_single_node():
    text = """\
clients: {phones: {concurrent: 9000, calls: [{to: app, through: [edge]}]}}
services: {app: {replicas: 3}}
networks: {edge: {kind: balancer, technology: nginx, nodes: 1}}
flows: {buy: {entry: app, through: [edge], slo: 99.9%}}
"""
    findings = distinct_findings(checked(text, "LIM002", "LAW120").findings)
    assert sorted(finding.code for finding in findings) == ["LAW120", "LIM002"]


def test_a_check_names_the_owner_of_each_cause():
    with pytest.raises(ValueError, match=r"KIND\.NAME, where KIND is component"):
        check("ACM001", "slow", severity=WARNING, causes=("capacity",))


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("value", "warnings"), [('"LRS"', 1), ("var.replication", 3)])
def test_one_line_of_a_module_is_one_warning_although_each_call_has_its_own_zone(archlint, tmp_path, value, warnings):
    account = f'resource "azurerm_storage_account" "this" {{\n  account_replication_type = {value}\n}}\n'
    call = 'module "%s" {\n  source = "./files"\n  replication = "LRS"\n}\n'
    (tmp_path / "files").mkdir()
    (tmp_path / "files/main.tf").write_text('variable "replication" {}\n' + account)
    (tmp_path / "main.tf").write_text("".join(call % name for name in ("scans", "forms", "letters")))
    report = archlint("check", "--from", "auto", str(tmp_path), "--objective", "99.9%", "--select", "LAW121").out
    assert report.count("warning LAW121") == 1
    assert f"Passed: {warnings} warning" in report
    assert all(name in report for name in ("scans", "forms", "letters"))
