"""A Fix fits its place and does no harm: it asks only for what the platform has, and takes no answer from a user."""

import pytest

from archlint.plugin import INFO, WARNING
from archlint.testing import lint

HEAD = "archlint: 1\nsystem: {name: shop}\n"


def only(body, code):
    (finding,) = [finding for finding in lint(HEAD + body, select=(code,)).findings if finding.code == code]
    return finding


FUNCTION = """
flows: {ask: {entry: front, transactional: TRANSACTIONAL}}
services:
  front: {technology: lambda, timeout: 10s, calls: [{to: agent, access: ACCESS, timeout: 30s}]}
  agent: {latency: {p50: 12s, p99: 20s}}
"""


@pytest.mark.parametrize(
    ("access", "transactional", "is_async"),
    [("read", "false", False), ("write", "true", False), ("write", "false", True)],
)
def test_only_a_write_whose_answer_nobody_needs_is_made_async(access, transactional, is_async):
    finding = only(FUNCTION.replace("ACCESS", access).replace("TRANSACTIONAL", transactional), "LIM180")
    assert ("async: true" in finding.remedy) == is_async


def test_a_target_that_is_quick_enough_gets_a_shorter_timeout():
    body = """
services:
  front: {technology: vercel, timeout: 60s, calls: [{to: agent, access: read, timeout: 120s}]}
  agent: {capacity: {service_time: 12s}, calls: [{to: model, access: read, per_request: 4, timeout: 60s, retries: 2}]}
externals: {model: {technology: anthropic}}
"""
    # 80% of 60s are 48s.
    assert only(body, "LIM180").remedy.startswith("Set `timeout` to 45s on the call from 'front' to 'agent'")


def test_a_cycle_of_reads_is_not_broken_by_leaving_out_an_answer():
    body = """
services:
  orders: {tier: critical, calls: [{to: customers, access: read}]}
  customers: {calls: [{to: orders, access: read}]}
"""
    findings = [finding for finding in lint(HEAD + body).findings if "cycle" in finding.remedy]
    assert findings
    assert not any("async" in finding.remedy for finding in findings)


RETRIES = """
services:
  caller:
    technology: TECHNOLOGY
    calls: [{to: crm, access: read, timeout: 1s, retries: {attempts: 8, backoff: fixed, base: 1s}}]
externals: {crm: {}}
"""


@pytest.mark.parametrize(
    ("technology", "advice"), [("go", "retries.budget"), ("step-functions", "retries.attempts: 2")]
)
def test_a_retry_budget_is_advised_only_where_there_is_one(technology, advice):
    assert advice in only(RETRIES.replace("TECHNOLOGY", technology), "PRM083").remedy


def test_a_fix_with_only_a_setting_that_the_platform_does_not_have_names_that():
    remedy = only(RETRIES.replace("TECHNOLOGY", "step-functions"), "PRM084").remedy
    assert remedy.startswith("AWS Step Functions has no setting for this.")


def test_a_plan_without_the_limit_is_offered():
    body = """
services: {app: {load: {peak: 2/s, mean: 5000/day}, calls: [{to: post, access: write}]}}
externals: {post: {technology: resend, settings: {plan: free}}}
"""
    assert "`settings.plan` to pro, where no such limit is documented" in only(body, "LIM002").remedy


LIMITED = """
flows: {buy: {entry: api, peak: 20/s, MEAN}}
services:
  api: {FIRST}
  worker: {SECOND}
brokers: {jobs: {topics: {filings: {}}}}
externals: {office: {rate_limit: 12/s}}
networks: {limiter: {kind: proxy, nodes: 2, rate_limit: 10/s}}
"""
CALL = "calls: [{to: office, access: read, through: [limiter]}]"


@pytest.mark.parametrize(
    ("mean", "is_queued", "severity"),
    [("5/s", False, WARNING), ("5/s", True, INFO), ("15/s", True, WARNING)],
)
def test_a_limiter_repairs_only_a_short_peak_behind_a_queue(mean, is_queued, severity):
    first = "publishes: [{to: jobs/filings, share: 100%}]" if is_queued else CALL
    second = f"consumes: [jobs/filings], {CALL}" if is_queued else ""
    body = LIMITED.replace("MEAN", f"mean: {mean}").replace("FIRST", first).replace("SECOND", second)
    assert only(body, "PRM121").severity == severity


def test_a_manual_switch_to_a_second_provider_is_no_fallback_and_repeats_no_write():
    body = """
flows: {code: {entry: sender, slo: 99.9%}}
services:
  sender: {replicas: 3, calls: [{to: one, access: write, fallback: {use: alternate, to: two, automatic: false}}]}
externals: {one: {}, two: {}}
"""
    assert "until someone switches over" in only(body, "LAW120").remedy
    assert lint(HEAD + body, select=("PRM070",)).findings == ()
