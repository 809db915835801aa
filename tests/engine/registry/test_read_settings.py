"""An export has the settings that plug-ins read. One that leaves such a setting out is no pass."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.support.gate.repository import commit, edit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

PLUGIN = '''\
from archlint.plugin import WARNING, Call, Finding, Iterator, check

KEY = "stage"


@check("ACM001", "acme-frozen-target", severity=WARNING)
def frozen_target(call: Call, analyses) -> Iterator[Finding]:
    """A call goes to a frozen service."""
    if call.target is not None and (call.target.spec.settings or {}).get(KEY) == "frozen":
        yield Finding(at=call, message="the target is frozen", summary="frozen", remedy="Call another service.")
'''
BILLING = """\
archlint: 1
system: {name: billing, owner: money}
services:
  ledger: {replicas: 3, settings: {stage: frozen, colour: green}}
"""
SHOP = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 3, calls: [{to: billing/ledger, access: read, timeout: 1s}]}
"""
EXPORT = Path("../company/billing.archlint.yaml")
CHECK = ("check", "--others", "../company")


@pytest.fixture
def export(archlint):
    def run(manifest: str = BILLING) -> str:
        write({"../billing/archlint.yaml": manifest, str(EXPORT): ""})
        assert archlint("export", "../billing/archlint.yaml", "-o", EXPORT).code == 0
        commit({"archlint.yaml": SHOP})
        return EXPORT.read_text(encoding="utf-8")

    return run


def install(site) -> None:
    site.module("acme_frozen", PLUGIN)
    site.distribution("acme", "1.0", "[archlint.checks]\nacme = acme_frozen\n")


def test_an_export_keeps_what_an_installed_plugin_reads(archlint, export, site):
    install(site)
    text = export()
    assert "stage: frozen" in text
    assert "colour" not in text
    findings = json.loads(archlint(*CHECK, "--format", "json").out)["findings"]
    assert "ACM001" in {finding["code"] for finding in findings}


@pytest.mark.parametrize(("manifest", "is_named"), [(BILLING, True), (BILLING.replace("stage: frozen, ", ""), False)])
def test_a_reader_names_what_its_plugin_misses(archlint, export, site, manifest, is_named):
    assert "stage" not in export(manifest)
    install(site)
    assert ("`stage`" in archlint(*CHECK).out) is is_named
    edit("archlint.yaml", "timeout: 1s", "timeout: 900ms")
    assert archlint(*CHECK, "--new-since", "HEAD", "--fail-on-not-judged").code == is_named
