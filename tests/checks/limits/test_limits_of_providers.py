"""The quotas of providers, and what their SDKs and job libraries do by default."""

from __future__ import annotations

from pathlib import Path

import pytest

from archlint.engine.findings.results import Report, ReportedFinding
from archlint.plugin import WARNING
from archlint.testing import lint
from tests.support.checks.expected_findings import expected_of, report_of

LIMITS = ("LIM001", "LIM002", "LIM003", "LIM009")
REPEATS = ("PRM070", "PRM071", "PRM072", "PRM075")
FIXTURES = Path(__file__).parents[3] / "fixtures" / "technologies"


def calling(provider: str, call: str = "", *, peak: str = "5/s", more: str = "", web: str = "") -> str:
    return (
        f"archlint: 1\nsystem: {{name: shop}}\nflows: {{use: {{entry: web, peak: {peak}}}}}\n"
        f"services: {{web: {{calls: [{{to: vendor, {call}}}], {web}}}}}\n"
        f"externals: {{vendor: {{technology: {provider}}}}}\n{more}"
    )


def working(library: str, consume: str = "", *, topic: str = "", system: str = "") -> str:
    return (
        f"archlint: 1\nsystem: {{name: shop, {system}}}\n"
        f"services: {{worker: {{consumes: [{{from: tasks/work, {consume}}}], technology: {library}}}}}\n"
        f"brokers: {{tasks: {{technology: redis, topics: {{work: {{{topic}}}}}}}}}\n"
    )


def found(report: Report) -> list[tuple[str, str]]:
    assert report.faults == ()
    return [(finding.code, finding.severity.label) for finding in report.findings]


@pytest.mark.parametrize(
    ("provider", "findings"),
    [
        ("stripe", [("LIM002", "warning")]),
        ("stripe, rate_limit: 500/s", []),
        ("stripe, limits: {request_rate: 500/s}", []),
        ("stripe, rate_limit: 150/s", [("LIM009", "error")]),
        ("stripe, limits: {request_rate: 150/s}", [("LIM002", "error")]),
        ("stripe, rate_limit: 90M/day", [("LIM002", "warning")]),  # it says nothing of one second
    ],
)
def test_a_stated_rate_replaces_the_documented_one(provider, findings):
    assert found(lint(calling(provider, peak="300/s"), select=LIMITS)) == findings


def test_a_limiter_on_the_way_keeps_the_rate_within_the_quota():
    limiter = "networks: {limiter: {kind: proxy, rate_limit: 70/s}}"
    assert found(lint(calling("stripe", "through: [limiter]", peak="300/s", more=limiter), select=LIMITS)) == []


@pytest.mark.parametrize("quota", ["200k", "200k/min", "12M/h"])
def test_a_quota_of_tokens_may_be_a_count_or_a_rate(quota):
    manifest = calling(f"bedrock, limits: {{tokens_per_minute: {quota}}}", "tokens: {input: 800, output: 200}")
    (finding,) = lint(manifest, select=LIMITS).findings
    assert finding.exposure == pytest.approx(1.5)  # 5/s x 1,000 x 60s / 200,000


def test_one_request_that_is_larger_than_the_quota_never_passes():
    manifest = calling("openai, limits: {tokens_per_minute: 30k}", "tokens: 45k", peak="1/h")
    assert [finding.exposure for finding in lint(manifest, select=LIMITS).findings] == [1.5]


def test_a_store_under_externals_has_its_limits():
    (finding,) = lint(calling("pinecone", "access: read", peak="250/s"), select=LIMITS).findings
    assert finding.exposure == pytest.approx(2.5)


@pytest.mark.parametrize(
    ("provider", "call", "path"),
    [
        ("ses", "", "externals.vendor.limits.sending_rate"),
        ("bedrock", "", "externals.vendor.limits.requests_per_minute"),
        ("bedrock", "tokens: 2k", "externals.vendor.limits.tokens_per_minute"),
        ("openai", "", "services.web.calls[vendor].tokens.input"),
        ("anthropic", "tokens: 10k", "externals.vendor.settings.tier"),  # 3M a minute: more than `start` has
        ("twilio", "", "externals.vendor.settings.sender"),
    ],
)
def test_what_decides_a_quota_is_asked(provider, call, path):
    report = lint(calling(provider, call), select=LIMITS)
    assert found(report) == []
    assert path in [question.path for question in report.questions]


@pytest.mark.parametrize(
    ("provider", "call", "web", "words"),
    [
        ("openai", "", "", "waits 10m on each of 3 attempts. If 'vendor' hangs, each request waits 30m"),
        ("anthropic", "retries: none", "", "waits 10m. If 'vendor' hangs, each request waits 10m"),
        ("stripe", "", "technology: lambda, timeout: 30s", "'web' hits its own 30s time limit first"),
        ("stripe", "", "", None),
        ("openai", "timeout: 60s", "", None),
        ("openai, settings: {timeout: 20}", "", "", None),
    ],
)
def test_the_timeout_of_an_sdk_is_named_where_it_is_too_long(provider, call, web, words):
    findings = lint(calling(provider, call, web=web), select=["PRM092"]).findings
    assert [words in finding.message for finding in findings] == ([True] if words else [])
    assert all("default" in finding.assumes for finding in findings)


@pytest.mark.parametrize("library", ["rq, timeout: 30m", "rq, timeout: none", "rq, settings: {job_timeout: -1}"])
def test_a_stated_time_limit_replaces_that_of_the_library(library):
    assert found(lint(working(library, "processing: 12m"), select=LIMITS)) == []


@pytest.mark.parametrize(("worker", "broker"), [("rq", "redis"), ("python", "rq"), ("rq", "rq")])
def test_a_job_library_has_its_time_limit_once_wherever_it_is_named(worker, broker):
    manifest = working(worker, "processing: 12m").replace("technology: redis", f"technology: {broker}")
    assert [finding.exposure for finding in lint(manifest, select=LIMITS).findings] == [4]


@pytest.mark.parametrize("library", ["sidekiq", "celery"])
def test_a_library_that_acknowledges_early_loses_the_jobs_of_a_killed_worker(library):
    assert found(lint(working(library), select=["PRM075"])) == [("PRM075", "info")]
    assert found(lint(working(library, system="tier: critical"), select=["PRM075"])) == [("PRM075", "warning")]
    assert found(lint(working(library, "commit: after-work"), select=["PRM075"])) == []


@pytest.mark.parametrize("library", ["sidekiq, settings: {super_fetch: true}", "celery, settings: {acks_late: true}"])
def test_a_setting_turns_early_acknowledgement_off(library):
    assert found(lint(working(library), select=["PRM075"])) == []


def risks_of(manifest: Path) -> list[ReportedFinding]:
    """Return what the default checks report on repeated work, and all their other warnings and errors."""
    report = report_of(manifest)
    assert report.faults == ()
    return [finding for finding in report.findings if finding.code in REPEATS or finding.severity >= WARNING]


@pytest.mark.parametrize("slug", sorted(path.parent.name for path in FIXTURES.glob("*/repeated.yaml")))
def test_a_default_that_repeats_or_loses_work_is_found_and_its_near_miss_is_not(slug):
    folder = FIXTURES / slug
    (expected,) = expected_of(folder / "repeated.yaml")
    (finding,) = risks_of(folder / "repeated.yaml")
    place = finding.code, finding.path, finding.place.line, finding.severity.label
    assert place == (expected["code"], expected["route"], expected["line"], expected["severity"])
    assert (finding.exposure or 0) == pytest.approx(expected.get("exposure", 0), rel=0.01)
    assert expected["message"] in finding.full_message
    assert risks_of(folder / "done-once.yaml") == []


@pytest.mark.parametrize(
    ("provider", "findings"),
    [
        ("anthropic", [("PRM070", "warning")]),
        ("anthropic, settings: {max_retries: 0}", []),
        ("anthropic, settings: {max_retries: 5}", [("PRM070", "error")]),
        ("bedrock, settings: {max_attempts: 1}", []),
        ("stripe", []),  # its SDK sends each retry with the key of the first try
    ],
)
def test_a_setting_replaces_the_default_retries_of_an_sdk(provider, findings):
    manifest = calling(provider, "access: write, idempotency: none, duplicates: harmful")
    assert found(lint(manifest, select=REPEATS)) == findings


def test_the_server_of_a_workflow_engine_does_not_repeat_the_writes_to_its_store():
    manifest = (
        "archlint: 1\nsystem: {name: shop}\ndatastores: {history: {technology: postgresql}}\n"
        "services: {engine: {technology: temporal, calls: [{to: history, access: write}]}}\n"
    )
    assert found(lint(manifest, select=REPEATS)) == []


@pytest.mark.parametrize(("access", "named"), [("read", ("vendor (this use of Qdrant)",)), ("write", ())])
def test_a_limit_on_writes_does_not_pass_for_a_check_of_reads(access, named):
    assert lint(calling("qdrant", f"access: {access}")).without_limits == named
