"""The staged rollout in docs/teams.md blocks what it promises, and nothing sooner."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.analysis.protections.listing import BY_RISK
from archlint.engine.registration import load_registry
from archlint.knowledge.questions import checks_of_risks
from archlint.system.traits import Trait
from tests.support.gate.by_edit import blocks_in
from tests.support.gate.repository import commit, edit, git

pytestmark = [pytest.mark.tier("ci"), pytest.mark.needs("sh")]

PAGE = (Path(__file__).parents[2] / "docs/teams.md").read_text(encoding="utf-8")
SCRIPTS = dict(re.findall(r"<!-- script: (\w+) -->\n```sh\n(.*?)\n```", PAGE, re.DOTALL))
(FIRST_STAGE,) = re.findall(r'`(block = \["CORE"\])`', PAGE)
EVERYTHING = ""
CODE = r"[A-Z]{3}\d{3}"
MANIFEST = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 2000/s, slo: 99.9%}
services:
  web:
    replicas: 6
    capacity: {per_replica: 1000/s}
    calls:
      - {to: orders, access: write, timeout: 1s}
      - {to: cards, access: write, timeout: 2s}
      - {to: legacy, access: read, timeout: 1s}
  legacy: {replicas: 1}  # an existing finding
datastores:
  orders:
    technology: dynamodb
    partition_key: {name: customer, hottest: 1%}
    backup: {every: 1d}
externals:
  cards: {}
"""
RETRY = ("timeout: 2s", "timeout: 2s, retries: {attempts: 2}")
UNSAFE_RETRY = ("timeout: 2s", "timeout: 2s, retries: {attempts: 2}, idempotency: none")
NEW_SINGLE_POINT = ("  legacy: {replicas: 1}", "      - {to: tax}\n  tax: {replicas: 1}\n  legacy: {replicas: 1}")
DELETED_BACKUP = ("    backup: {every: 1d}\n", "")
LITTLE_HEADROOM = ("per_replica: 1000/s", "per_replica: 380/s")
MANIFEST_ERROR = ("to: cards", "to: nothing")
POLICY = {
    "rules.yaml": "rules: [{code: ACM101, name: big, select: Service, condition: instances.least < 8, message: big}]",
    "archlint.toml": 'rules = "rules.yaml"\nextend-select = ["ACM"]\n',
}


def merge(files: dict[str, str]) -> None:
    commit(files)
    git("update-ref", "refs/remotes/origin/main", "HEAD")


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    monkeypatch.setenv("GIT_PREFIX", "")  # as in a git hook, where new ignores count
    git("init", "--template=", "-b", "main")
    merge({"archlint.yaml": MANIFEST, "archlint.toml": FIRST_STAGE})


def run(script: str) -> tuple[int, set[str]]:
    """Return the script's exit code, and the codes of the errors and warnings that it prints as blocking."""
    result = subprocess.run(["sh", "-c", script], capture_output=True, encoding="utf-8")
    assert result.returncode in (0, 1), result.stderr
    blocked = "\n".join(re.sub(r"Also, not blocking: .*?\]\.", "", block) for block in blocks_in(result.stdout))
    manifest_errors = re.findall(rf"error ({CODE})", result.stdout)
    return result.returncode, {*manifest_errors, *re.findall(rf" \[({CODE})\]", blocked)}


@pytest.mark.parametrize(("change", "code"), [(UNSAFE_RETRY, "PRM070"), (MANIFEST_ERROR, "MAN004")])
def test_a_trial_comments_and_passes(change, code):
    edit("archlint.yaml", *change)
    assert run(f"{SCRIPTS['core']} --exit-zero")[0] == 0
    assert code in Path("archlint-comment.md").read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("change", "code"),
    [
        (RETRY, "PRM070"),
        (NEW_SINGLE_POINT, "LAW120"),
        (("hottest: 1%", "hottest: 80%"), "LIM170"),
        (("backup: {every: 1d}", "backup: none"), "OPS010"),
        (("name: customer", "name: order"), "CHG001"),
        (DELETED_BACKUP, "CHG007"),
        (MANIFEST_ERROR, "MAN004"),
    ],
)
def test_the_first_stage_blocks_core_risks(change, code):
    edit("archlint.yaml", *change)
    assert run(SCRIPTS["core"]) == (1, {code})


@pytest.mark.parametrize(("field", "exit_code"), [("anti_affinity", 1), ("disruption_budget", 0)])
def test_the_first_stage_selects_one_scheduling_rule(field, exit_code):
    edit("archlint.yaml", *NEW_SINGLE_POINT)
    edit("archlint.yaml", "tax: {replicas: 1}", f"tax: {{replicas: 3, tier: critical, scheduling: {{{field}: none}}}}")
    assert run(SCRIPTS["core"])[0] == exit_code


def test_only_the_third_stage_blocks_an_unrelated_warning():
    edit("archlint.yaml", *LITTLE_HEADROOM)
    assert run(SCRIPTS["core"]) == (0, set())
    git("stash")
    merge({"archlint.toml": EVERYTHING})
    git("stash", "pop")
    assert run(SCRIPTS["core"])[0] == 1


def test_change_checks_run_only_if_they_are_selected():
    edit("archlint.yaml", *DELETED_BACKUP)
    assert run(f"{SCRIPTS['core']} --select OPS010") == (0, set())
    assert run(f"{SCRIPTS['core']} --select CORE") == (1, {"CHG007"})


def test_the_second_stage_blocks_the_checks_that_it_adds():
    (configuration,) = re.findall(r"```toml\n(block = .*\n)```", PAGE)
    merge({"archlint.toml": configuration})
    edit("archlint.yaml", "timeout: 2s", "timeout: none")
    assert run(SCRIPTS["core"]) == (0, set())
    edit("archlint.yaml", "per_replica: 1000/s", "per_replica: 200/s")
    assert run(SCRIPTS["core"]) == (1, {"LAW130"})


@pytest.mark.parametrize(
    "suppression",
    [
        ("tax: {replicas: 1}", "tax: {replicas: 1}  # archlint: ignore[LAW120,LAW130] it restarts quickly"),
        ("flows:", "waivers: [{check: LAW120, path: services.tax, owner: a, until: 2099-01-01, reason: b}]\nflows:"),
    ],
)
def test_a_suppression_unblocks_the_first_stage(suppression):
    edit("archlint.yaml", *NEW_SINGLE_POINT)
    edit("archlint.yaml", *suppression)
    assert run(SCRIPTS["core"])[0] == 0


@pytest.mark.parametrize(("change", "exit_code"), [(RETRY, 0), (UNSAFE_RETRY, 1)])
def test_the_starter_profile_blocks_only_declared_risks(change, exit_code):
    edit("archlint.yaml", *change)
    assert run(f"{SCRIPTS['core']} --profile starter")[0] == exit_code


@pytest.mark.parametrize(
    ("block", "replicas", "expected"),
    [(EVERYTHING, 7, (0, set())), (FIRST_STAGE, 8, (0, set())), (EVERYTHING, 8, (1, {"ACM101"}))],
)
def test_only_the_third_stage_enforces_company_rules(block, replicas, expected):
    merge(POLICY | {"archlint.toml": POLICY["archlint.toml"] + block})
    edit("archlint.yaml", "replicas: 6", f"replicas: {replicas}")
    assert run(SCRIPTS["core"]) == expected


def test_a_change_that_deletes_company_rules_still_gets_its_comment():
    merge(POLICY | {"archlint.toml": POLICY["archlint.toml"] + EVERYTHING})
    git("rm", *POLICY)
    edit("archlint.yaml", "replicas: 6", "replicas: 8")
    assert run(SCRIPTS["core"]) == (1, {"ACM101"})


@pytest.mark.parametrize("command", ["slo", "headroom", "impact", "runbook", "export"])
def test_other_commands_accept_a_configuration_that_selects_company_rules(archlint, command):
    merge(POLICY)
    assert archlint(command).code == 0
    edit("archlint.toml", '"ACM"', '"ACX"')
    assert archlint(command).code == 2


def test_core_has_every_check_for_its_risks():
    checks = load_registry().checks
    traits = {Trait.SINGLE_INSTANCE, Trait.FAILURE_DOMAIN, Trait.PARTITION_LOAD, Trait.LOSES_DATA}
    with_trait = {check.code for check in checks if traits.intersection(check.traits)}
    protections = [protection for of_risk in BY_RISK.values() for protection in of_risk]
    with_protection = {code for protection in protections for code in protection.checks}
    listed = {check.code for check in checks if check.core}
    # LIM009 shares the protections of partitions, but is about a provider's rate limit.
    # PRM092 decides the question on an optional call's timeout, but reports every missing timeout.
    assert (with_trait | with_protection | checks_of_risks()) - listed == {"LIM009", "PRM092"}
