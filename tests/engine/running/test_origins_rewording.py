"""Which defaults and estimates a built-in finding rests on doesn't depend on its text. For a plugin it still may."""

import pytest
from msgspec.structs import replace

from archlint.engine.running.visiting import Visit
from archlint.plugin import INFO, WARNING, Finding, Service, Trait, check
from archlint.testing import lint, whole
from tests.support.plugin_api import plug_in

COMMON = "default of X (commonly kept)"
# SQS hides a message for 30s by default, and one takes 45s.
LEASE = """
services:
  mailer:
    consumes: [{{from: work/letters, batch: 1, processing: {{mean: 45s}}, dedupe: none, {lease}}}]
    origins: {{"consumes[work/letters].processing.mean": {origin}}}
brokers: {{work: {{technology: sqs, topics: {{letters: {{}}}}}}}}
"""
# The deploy stops both replicas because of `max_unavailable`. The timeout plays no part.
DEPLOY = """
services:
  web:
    replicas: 2
    deploy: {{strategy: rolling, max_unavailable: 100%}}
    calls: [{{to: db, timeout: 1s}}]
    origins: {{deploy.max_unavailable: {deploy}, "calls[db].timeout": {timeout}}}
datastores: {{db: {{}}}}
flows: {{buy: {{entry: web, slo: 99.9%}}}}
"""


def reword(monkeypatch, **texts):
    wrap = Visit._wrap_finding
    monkeypatch.setattr(Visit, "_wrap_finding", lambda visit, at, finding: wrap(visit, at, replace(finding, **texts)))


@pytest.mark.parametrize("assumes", ["the broker's default lease", "the default lease"])
@pytest.mark.parametrize(
    ("lease", "origin", "severity"),
    [("", "estimated", INFO), ("", "measured", WARNING), ("lease: 30s", "estimated", WARNING)],
)
def test_only_an_estimate_against_a_default_is_information(monkeypatch, assumes, lease, origin, severity):
    reword(monkeypatch, assumes=assumes)
    (finding,) = lint(whole(LEASE.format(lease=lease, origin=origin)), select=("PRM074",)).findings
    assert finding.severity == severity


@pytest.mark.parametrize("message", ["requests hit a timeout", "it is unavailable"])
@pytest.mark.parametrize(
    ("deploy", "timeout", "severity"), [("estimated", COMMON, WARNING), (COMMON, "estimated", INFO)]
)
def test_a_common_default_lowers_only_what_depends_on_it(monkeypatch, message, deploy, timeout, severity):
    reword(monkeypatch, message=message)
    (finding,) = lint(whole(DEPLOY.format(deploy=deploy, timeout=timeout)), select=("OPS092",)).findings
    assert finding.severity == severity
    assert finding.origins == (("services.web.deploy.max_unavailable", deploy),)


@pytest.mark.parametrize(
    ("fields", "severity"),
    [
        ({"assumes": "the default of Acme"}, INFO),
        ({"assumes": "Acme's default"}, WARNING),
        ({"assumes": "Acme's default", "traits": (Trait.ASSUMED_DEFAULT,)}, INFO),
        ({"formula": "2 x timeout"}, INFO),
    ],
)
def test_a_plugin_may_use_its_text_or_the_trait(fields, severity):
    @check("ACM001", "risky-deploy", severity=WARNING)
    def risky_deploy(service: Service, analyses):
        """A deploy stops replicas."""
        if service.spec.deploy.max_unavailable:
            yield Finding(at=service, message="it is unavailable", **fields)

    (finding,) = lint(whole(DEPLOY.format(deploy="estimated", timeout=COMMON)), registry=plug_in(risky_deploy)).findings
    assert finding.severity == severity
