"""LIM001 reports a configured value above a hard limit."""

from __future__ import annotations

import pytest

from archlint.testing import lint


def findings(components):
    return lint(f"archlint: 1\nsystem: {{name: shop}}\n{components}\n", select=("LIM001",)).findings


MANAGED = "technology: lambda, settings: {tier: managed-instances}"
CASES = [
    ("technology: lambda, timeout: 2h", ["error timeout"]),
    ("technology: lambda, timeout: 15m", []),
    ("technology: lambda, timeout: none", []),
    ("technology: lambda, settings: {timeout: 7200}", ["error settings.timeout"]),
    ("technology: lambda, timeout: 2h, settings: {Timeout: 7200}", ["error timeout"]),
    ("technology: lambda, limits: {configured_timeout: 2h}", ["error limits.configured_timeout"]),
    ("technology: lambda, settings: {Timeout: unknown}", []),
    ("technology: lambda, memory: {limit: 16GiB}", ["error memory.limit"]),
    ("technology: lambda, memory: {limit: 16GiB}, settings: {tier: gold}", ["error memory.limit"]),
    (f"{MANAGED}, memory: {{limit: 32GiB}}, timeout: 90m", []),
    (f"{MANAGED}, memory: {{limit: 33GiB}}, timeout: 91m", ["error memory.limit", "error timeout"]),
    ("technology: cloud-run, capacity: {concurrency: 2000}", ["error capacity.concurrency"]),
    ("technology: azure-functions, timeout: 1h", []),  # some plans have no maximum
    ("technology: vercel, timeout: 10m", []),
    ("technology: vercel, timeout: 1h", ["warning timeout"]),
    ("technology: cloud-functions, timeout: 2h, settings: {generation: 2}", ["warning timeout"]),  # unverified
    ("technology: heroku, timeout: 5m", []),  # no request reaches it
    ("technology: railway, settings: {volume: 50}", []),  # the key switches a limit on
    ("runs_on: [platform], timeout: 2h", ["error timeout"]),
]


@pytest.mark.parametrize(("fields", "expected"), CASES)
def test_the_values_of_a_service(fields, expected):
    found = findings(f"services: {{it: {{{fields}}}, platform: {{technology: cloud-run}}}}")
    places = [f"{finding.severity.label} {finding.path.removeprefix('services.it.')}" for finding in found]
    assert sorted(places) == expected


@pytest.mark.parametrize(
    ("components", "value"),
    [
        ("services: {it: {technology: lambda, settings: {MemorySize: 20000}}}", "10240"),
        ("services: {it: {technology: lambda, settings: {MemorySize: 20GiB}}}", "10GiB"),
        ("brokers: {it: {technology: event-hubs, settings: {tier: standard, throughputUnits: 50}}}", "40"),
    ],
)
def test_the_fix_is_in_the_unit_of_the_setting(components, value):
    (finding,) = findings(components)
    assert [edit.value for edit in finding.alternatives[0].edits] == [value]


def test_the_fix_of_an_option_does_not_replace_its_command_line():
    (finding,) = findings("caches: {it: {technology: memcached, settings: {command: memcached -m 64 -I 2048m}}}")
    assert "`-I`" in finding.remedy
    assert not finding.alternatives[0].edits


TERRAFORM = '--- # main.tf\nresource "aws_lambda_function" "it" {\n  timeout = 3600\n  memory_size = 16384\n  %s\n}'
SERVERLESS = """--- # serverless.yml
service: shop
provider: {name: aws}
functions: {it: {handler: it.run, timeout: 3600, memorySize: 16384, %s}}"""


@pytest.mark.parametrize(
    ("file", "capacity_provider"), [(TERRAFORM, "capacity_provider_config {}"), (SERVERLESS, "capacityProvider: large")]
)
def test_a_capacity_provider_raises_the_limits_of_a_function(file, capacity_provider):
    assert {finding.key for finding in findings(f"from: auto\n{file % ''}")} == {"lambda/memory", "lambda/timeout"}
    assert not findings(f"from: auto\n{file % capacity_provider}")
