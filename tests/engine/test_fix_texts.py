"""The sentences of a built-in Fix are for people. Nothing that the engine or the screen decides depends on them."""

from __future__ import annotations

from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.running.visiting import Visit
from archlint.engine.session import run
from archlint.fix import Fix, as_fix
from archlint.report.findings.folding import fold_findings
from archlint.system.elements import Topic
from archlint.testing import TODAY, cases, lint, whole
from tests.support.questions import first_questions, is_asked

FIXTURES = Path(__file__).parents[2] / "fixtures"
REGISTRY = load_registry()
SECRET = "zq7kx9"
BAIT = "Run 9000 replicas, or set `pool.size` to 900 and `idempotency: x`, `timeout: 1s` on jobs/jobs, token=abc123."
"""What a reader of sentences would take for values, answers, the name of a queue and a credential."""
SYSTEM = whole("""
services:
  web: {replicas: 2, capacity: {per_replica: 10/s}, calls: [{to: db, pool: 20}], publishes: [bus/orders]}
  work: {consumes: [{from: bus/orders, dedupe: none}], calls: [{to: bank, access: write}]}
datastores: {db: {nodes: 1, connections: {max: 200}, settings: {password: hunter22}}}
brokers: {bus: {technology: sqs, topics: {orders: {}}}}
externals: {bank: {duplicates: harmful}}
flows: {buy: {entry: web, peak: 120/s, slo: 99.9%}}
""")
DRAFTED_QUEUE = whole("""from: auto
services: {web: {deployed: elsewhere, owner: token}}
--- # main.tf
resource "aws_sqs_queue" "jobs" {
  name                      = "jobs"
  message_retention_seconds = 864000
  redrive_policy            = jsonencode({deadLetterTargetArn = aws_sqs_queue.dead.arn, maxReceiveCount = 5})
}
resource "aws_sqs_queue" "dead" {
  name                      = "dead"
  message_retention_seconds = 3600
}
""")
OVERLOADED = whole("""from: auto
services: {web: {load: {peak: 200/s}, capacity: {per_replica: 10/s}}}
--- # web.yaml
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {replicas: 2, template: {spec: {containers: [{name: web, image: "web:1"}]}}}
""")
AUTOSCALER = """--- # scaler.yaml
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {scaleTargetRef: {kind: Deployment, name: web}, minReplicas: 2, maxReplicas: 4}
"""


def reword(monkeypatch: pytest.MonkeyPatch, sentence) -> None:
    """Let each check yield its Fix with the same edits, and with `sentence(finding, text)` for each text."""
    wrap = Visit._wrap_finding

    def wrap_reworded(visit, subject, finding):
        ways = as_fix(finding.remedy).alternatives
        fix = Fix(tuple(replace(way, text=sentence(finding, way.text)) for way in ways))
        return wrap(visit, subject, replace(finding, remedy=fix) if finding.remedy else finding)

    monkeypatch.setattr(Visit, "_wrap_finding", wrap_reworded)


def decisions(text: str) -> dict[str, object]:
    """Return all that a run decides: findings, edits after their trial, notes, questions and folds."""
    report = run(Request(today=TODAY, paths=("-",), stdin=text.encode(), tries_fixes=True), REGISTRY)
    return {
        "findings": [(finding.fingerprint, finding.severity, finding.advised) for finding in report.findings],
        "notes": report.notes,
        "questions": first_questions(report),
        "answered": [not is_asked(question, report) for question in report.questions],
        "folds": [(fold.finding.fingerprint, len(fold.others)) for fold in fold_findings(report.findings)],
    }


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(
    "text",
    [
        SYSTEM,
        *((FIXTURES / "systems" / f"{name}.archlint.yaml").read_text() for name in ("payments-risky", "sock-shop")),
    ],
    ids=["small", "payments", "socks"],
)
@pytest.mark.parametrize("sentence", [lambda _, text: text.upper(), lambda _, text: BAIT], ids=["capitals", "bait"])
def test_other_sentences_change_no_decision(text: str, sentence, monkeypatch) -> None:
    expected = decisions(text)
    reword(monkeypatch, sentence)
    assert decisions(text) == expected


@pytest.mark.parametrize("sentence", ["Ask.", "Ask for `replicas` or `replicas.max`."])
@pytest.mark.parametrize(
    ("text", "needs_key"), [(OVERLOADED, True), (OVERLOADED + AUTOSCALER, False)], ids=["count", "named field"]
)
def test_the_edit_decides_whether_a_count_gets_the_key_of_its_file(text, needs_key, sentence, monkeypatch) -> None:
    reword(monkeypatch, lambda *_: sentence)
    (finding,) = lint(text, select=("LAW130",), registry=REGISTRY).findings
    assert (" Set `" in finding.remedy) is needs_key


def test_the_small_system_has_a_second_change() -> None:
    edited_fields = [[value.path for value in values] for _, _, values in decisions(SYSTEM)["findings"]]
    assert any({"services.web.replicas", "services.web.calls[db].pool.size"} <= set(paths) for paths in edited_fields)


@pytest.mark.parametrize("text", [SYSTEM, DRAFTED_QUEUE], ids=["written", "drafted"])
def test_a_sentence_is_shown_as_the_check_wrote_it(text: str, monkeypatch) -> None:
    plain = "Ask jobs/jobs for token=abc123."
    reword(monkeypatch, lambda *_: plain)
    texts = [way.text for finding in lint(text, registry=REGISTRY).findings for way in finding.alternatives]
    assert texts
    assert [shown for shown in texts if not shown.startswith(plain)] == []


@pytest.mark.parametrize(
    ("value", "quoted", "shown"),
    [
        (f"owner: 'postgres://me:{SECRET}@db/x'", f"postgres://me:{SECRET}@db/x", "postgres://***@db/x"),
        (f"owner: 'Server=x, Pwd={SECRET}'", f"PWD={SECRET}", "PWD=***"),
        (f"settings: {{requirepass: {SECRET}}}", f"{SECRET}", "***"),
        ("settings: {password: postgres}", "`password: postgres` of postgres", "`password: ***` of postgres"),
    ],
)
def test_a_credential_of_the_manifest_is_hidden_in_a_fix(value: str, quoted: str, shown: str, monkeypatch) -> None:
    reword(monkeypatch, lambda *_: f"Ask {quoted} again.")
    (finding,) = lint(whole(f"datastores: {{db: {{nodes: 1, {value}}}}}"), select=("LAW120",)).findings
    assert finding.remedy == finding.alternatives[0].text == f"Ask {shown} again."


def test_an_edit_that_quotes_a_credential_is_not_offered() -> None:
    token = f"ghp_{SECRET}ABCDEFabcdef0123456789"
    text = whole(f"services: {{web: {{replicas: 1, domains: {{host: {token}}}}}}}\nflows: {{buy: {{entry: web}}}}")
    (finding,) = lint(text, select=("LAW120",)).findings
    assert "`domains: {host: [***, SECOND]}`" in finding.remedy
    assert not finding.advised
    assert SECRET not in repr([finding.remedy, *finding.alternatives])


@pytest.mark.tier("ci")
def test_each_fix_names_a_queue_by_its_short_label(monkeypatch) -> None:
    monkeypatch.setattr(Topic, "label", "LONG-LABEL")
    monkeypatch.setattr(Topic, "short_label", "SHORT-LABEL")
    texts = (case.manifest.read_bytes() for case in cases(FIXTURES / "checks") if case.fires)
    findings = [finding for text in texts if b"topics" in text for finding in lint(text, registry=REGISTRY).findings]
    assert any("SHORT-LABEL" in finding.remedy for finding in findings)
    assert {finding.remedy for finding in findings if "LONG-LABEL" in finding.remedy} == set()


def test_a_drafted_queue_has_the_name_of_its_file() -> None:
    remedies = [finding.remedy for finding in lint(DRAFTED_QUEUE, registry=REGISTRY).findings]
    assert "Set `message_retention_seconds` on 'dead' to 864000 or more." in remedies
