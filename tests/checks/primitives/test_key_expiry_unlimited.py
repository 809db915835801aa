"""`ttl: unlimited` declares a key that never expires."""

import pytest

from archlint.testing import lint

HEAD = "archlint: 1\nsystem: {name: shop}\n"
CALL = """\
services:
  web:
    calls: [{to: bank, access: write, timeout: 1s, retries: {attempts: unlimited}, idempotency: {key: id, ttl: TTL}}]
externals: {bank: {}}
"""
CONSUME = """\
services: {worker: {consumes: [{from: bus/paid, lease: 1m, max_deliveries: unlimited, dedupe: {by: id, ttl: TTL}}]}}
brokers: {bus: {topics: {paid: {retention: unlimited}}}}
"""
GUARD = """\
flows: {buy: {entry: web, retries: 1}}
services:
  web:
    calls:
      - {to: keys, access: write, guard: true, idempotency: {key: id, ttl: TTL}}
      - {to: bank, access: write}
datastores: {keys: {technology: redis, settings: {maxmemory-policy: volatile-lru, appendonly: yes}}}
externals: {bank: {}}
"""


def checked(body, ttl, code="PRM071"):
    return lint(HEAD + body.replace("TTL", ttl), select=(code,))


@pytest.mark.parametrize(
    ("body", "code"), [(CALL, "PRM071"), (CONSUME, "PRM071"), (GUARD, "PRM070")], ids=["retry", "delivery", "eviction"]
)
def test_only_a_key_that_expires_is_lost(body, code):
    assert {finding.code for finding in checked(body, "365d", code).findings} == {code}
    assert not checked(body, "unlimited", code).findings


def test_the_limit_of_a_provider_still_applies():
    (finding,) = checked(CALL.replace("bank: {}", "bank: {technology: stripe}"), "unlimited").findings
    assert (finding.code, finding.evidence[0].value) == ("PRM071", 24 * 3600)


def test_the_length_of_the_retries_is_not_needed():
    body = CALL.replace("timeout: 1s, retries: {attempts: unlimited}", "retries: 2")
    assert checked(body, "1m").missing_fields
    assert not checked(body, "unlimited").missing_fields


@pytest.mark.parametrize("body", [CALL, CONSUME], ids=["idempotency", "dedupe"])
@pytest.mark.parametrize("word", ["none", "forever", "never", "permanent", "unlimted", "-1"])
def test_the_error_for_another_word_suggests_it(body, word):
    (error,) = checked(body, word).findings
    assert "ttl: unlimited" in error.remedy
