"""No request can do without DNS, so the Fix is a second provider."""

import re

import pytest

from tests.support.checks.linting import found


def shop(provider, fallback="fallback: none", use="depends_on: [{on"):
    return (
        "flows: {buy: {entry: web, slo: 99.9%}}\n"
        f"services: {{web: {{replicas: 3, tier: critical, {use}: first, {fallback}}}]}}}}\n"
        f"externals: {{first: {{{provider}}}, second: {{}}}}\n"
    )


@pytest.mark.parametrize("use", ["depends_on: [{on", "calls: [{to"])
@pytest.mark.parametrize("provider", ["technology: route53", "provider: ns1", "provider: Cloud DNS"])
def test_the_fix_is_a_second_provider_and_ends_the_finding(provider, use):
    [finding] = found("LAW120", shop(provider, use=use))
    assert "required: false" not in finding.remedy
    fallback = re.search("`(fallback: .*?)`", finding.remedy)[1].replace("SECOND", "second")
    assert not found("LAW120", shop(provider, fallback, use))


def test_another_provider_may_be_optional_or_get_a_second_one():
    [finding] = found("LAW120", shop("provider: flags"))
    assert "`required: false`" in finding.remedy
    assert "second provider" in finding.remedy
