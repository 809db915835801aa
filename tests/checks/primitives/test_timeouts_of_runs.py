"""The time limit of a function or service: it ends a call without a timeout, and may outlast a lease."""

import pytest

from archlint.testing import lint

CALL = "calls: [{to: x, timeout: none}]"
FALLBACK = "calls: [{to: x, timeout: 1s, fallback: {use: alternate, to: y, timeout: none}}]"
PUBLISH = "publishes: [{to: work/tasks, timeout: none}]"


def messages(code, service):
    text = f"""\
archlint: 1
system: {{name: shop}}
services: {{web: {{{service}}}}}
externals: {{x: {{}}, y: {{}}}}
brokers: {{work: {{technology: sqs, topics: {{tasks: {{}}}}}}}}
"""
    return [found.message for found in lint(text, select=(code,)).findings if found.code == code]


@pytest.mark.parametrize(
    ("service", "end"),
    [
        (CALL, "waits forever"),
        (f"technology: lambda, settings: {{Timeout: 20}}, {CALL}", "until 'web' reaches its time limit of 20s"),
        (f"technology: lambda, timeout: 20s, {CALL}", "until 'web' reaches its time limit of 20s"),
        (f"technology: cloud-run, timeout: 20s, {CALL}", "until 'web' reaches its time limit of 20s"),
        (f"technology: azure-functions, timeout: 20s, {CALL}", "until 'web' reaches its time limit of 20s"),
        (f"technology: lambda, {CALL}", "until 'web' reaches its default time limit of 3s"),
        (f"technology: lambda, timeout: 20s, {FALLBACK}", "until 'web' reaches its time limit of 20s"),
        (f"timeout: 20s, {FALLBACK}", "until 'web' reaches its time limit of 20s"),
        (f"timeout: 20s, {PUBLISH}", "until 'web' reaches its time limit of 20s"),
    ],
)
def test_a_wait_without_a_timeout_names_the_limit_that_ends_it(service, end):
    (message,) = messages("PRM092", service)
    assert message.endswith(end)


@pytest.mark.parametrize("limit", ["timeout: 45s", "settings: {Timeout: 45}"])
@pytest.mark.parametrize(("lease", "count"), [("30s", 1), ("5m", 0)])
def test_a_function_outlasts_its_lease_however_its_limit_is_stated(limit, lease, count):
    found = messages("PRM074", f"technology: lambda, {limit}, consumes: [{{from: work/tasks, lease: {lease}}}]")
    assert [message.startswith("'web' may spend 45s processing") for message in found] == [True] * count


def test_a_timeout_of_the_most_that_lambda_allows_is_stated_too():
    function = "technology: lambda, settings: {Timeout: 900}, consumes: [{from: work/tasks, lease: 30s}]"
    assert "may spend 15m processing" in str(messages("PRM074", function))
