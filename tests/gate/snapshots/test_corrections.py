"""A change that repairs a manifest: the repair passes, and each other edit is judged as usual."""

import json
import os
import subprocess
from pathlib import Path

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

# The retried write without a key is a base finding.
VALID = """\
archlint: 1
system: {name: shop, slo: {availability: 99.9%}}
services:
  web:
    replicas: 3
    zones: [a, b, c]
    calls:
      - {to: orders, access: write, timeout: 1s, idempotency: none, retries: 3}
      - {to: bank, access: write, timeout: 2s, idempotency: {key: order_id}, retries: 2}
datastores:
  orders:
    technology: postgresql
    nodes: 2
    owner: shop
    backup: {every: 1d, retention: 30d}
externals: {bank: {}}
flows:
  buy: {entry: web}
"""
ERRORS = {
    "a misspelt key above the backup": ("owner:", "onwer:"),
    "a missing bracket": ("[a, b, c]", "[a, b, c"),
    "a missing unit on the line of the key": ("timeout: 2s", "timeout: 2"),
    "an unknown name": ("to: orders", "to: order"),
    "a key twice, which adds lines": ("    nodes: 2\n", "    nodes: 2\n    nodes: 2\n"),
    "a missing line": ("archlint: 1\n", ""),
    "a tab": ("    replicas", "\treplicas"),
}
HARMS = {
    "CHG007": ("    backup: {every: 1d, retention: 30d}\n", ""),
    "PRM070": ("{key: order_id}", "none"),
    "LAW120": ("replicas: 3", "replicas: 1"),
}


@pytest.fixture
def gate(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    for name in ("ARCHLINT_CONFIG", "ARCHLINT_FORMAT", "PRE_COMMIT"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)

    def run(base, head, line_end="\n"):
        Path("archlint.yaml").write_text(base, newline=line_end)
        identity = ("-c", "user.name=nobody", "-c", "user.email=nobody@example.org")
        for arguments in (("init",), ("add", "--all"), ("commit", "--allow-empty", "--message", "Start")):
            subprocess.run(["git", *identity, *arguments], check=True, capture_output=True)
        Path("archlint.yaml").write_text(head, newline=line_end)
        code = main(["check", "--new-since", "HEAD", "--fail-on", "warning", "--fail-on-not-judged", "--format=json"])
        findings = json.loads(capsys.readouterr().out)["findings"]
        new_findings = (finding for finding in findings if not finding["suppressed"] and finding["severity"] != "info")
        return code, sorted((finding["code"], finding["path"]) for finding in new_findings)

    return run


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
@pytest.mark.parametrize("error", ERRORS)
def test_a_pure_repair_passes(gate, error, line_end):
    assert gate(VALID.replace(*ERRORS[error]), VALID, line_end) == (0, [])


@pytest.mark.parametrize("code", HARMS)
def test_a_harmful_edit_beside_a_repair_is_judged_as_it_is_alone(gate, code):
    harmed = VALID.replace(*HARMS[code])
    alone = gate(VALID, harmed)
    assert code in [code for code, _ in alone[1]]
    for error in ERRORS.values():
        assert gate(VALID.replace(*error), harmed) == alone, error


def test_a_new_service_with_its_call_is_no_part_of_the_repair(gate):
    grown = VALID.replace("datastores:", "      - {to: fraud, timeout: 1s}\n  fraud: {replicas: 1}\ndatastores:")
    alone = gate(VALID, grown)
    assert alone[0] == 1
    assert gate(VALID.replace("owner:", "onwer:"), grown) == alone


def test_the_repair_of_a_source_path_passes(gate):
    Path("main.tf").write_text('resource "aws_sqs_queue" "jobs" {}\n')
    live = "archlint: 1\nsystem: {name: shop}\nfrom: {terraform: %s}\n"
    assert gate(live % "missing", live % ".") == (0, [])
