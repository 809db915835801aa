"""No shortcut or cache changes the gate's verdict, even if a manifest was already broken in the base."""

from __future__ import annotations

import json
import logging
import math
import random
import re
from typing import NamedTuple

import pytest

from tests.support.gate.cited_code import KEY, MANIFEST, PAY
from tests.support.gate.repository import commit, edit
from tests.support.gate.shop import CHART, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning")
VERDICT = re.compile(r"(?m)^(?:Passed|Failed|Incomplete|Needs review|No verdict)\b")
CODE = re.compile(r"\b[A-Z]{3}\d{3}\b")
FILE = re.compile(r"[\w./-]+\.(?:yaml|tf|py|md)\b(?::\d+)?")


def run_without_shortcuts(archlint, *options: str):
    """Run the gate in full. A JUnit report and `--no-cache` turn off the shortcuts that aren't patched here."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("archlint.gate.run._compare_without_others", lambda *_: None)
        patch.setattr("archlint.engine.session.LARGE", math.inf)
        patch.setattr("archlint.gate.head_findings._needs_code_review", lambda context, _: context.is_primary)
        patch.setattr("archlint.gate.environments.comparison.is_touched", lambda *_: True)
        return archlint(*GATE, "--no-cache", "--output", "junit=../full.xml", *options)


@pytest.fixture(autouse=True)
def empty_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.delenv("ARCHLINT_NO_CACHE")


class Workspace(NamedTuple):
    """The files of the base, and the edits that a change may make, each as a file, an old text and a new text."""

    files: dict[str, str]
    edits: dict[str, tuple[str, str, str]]


COMMON_FILES = {"README.md": "# Shop\n", "pay.py": PAY, "banner.py": "TEXT = 'Hello'\n"}
COMMON_EDITS = {
    "readme": ("README.md", "Shop", "The shop"),
    "cited key": ("pay.py", KEY, ""),
    "uncited code": ("banner.py", "Hello", "Welcome"),
}
NEW_JOB = "@task(max_retries=3)\ndef refund(order):\n    stripe.Refund.create(charge=order.id)\n\n\ndef other"
CODE_EDITS = {
    "cited timeout": ("pay.py", f"{KEY}        timeout=5", f"{KEY}        timeout=50"),
    "shifted code": ("pay.py", "import stripe\n", "import os\nimport stripe\n"),
    "new job": ("pay.py", "def other", NEW_JOB),
}
TERRAFORM_EDITS = {
    "no backups": ("infra/main.tf", "= 14", "= 0"),
    "comment": ("infra/main.tf", "resource", "# The orders.\nresource"),
    "resource name": ("infra/main.tf", '"orders"', '"sales"'),
}
PLAIN = COMMON_FILES | {"archlint.yaml": MANIFEST, "infra/main.tf": SOUND}
LIVE_MANIFEST = MANIFEST.replace("system:", "from: auto\nsystem:")

# The export of 'billing' is outside the repository's own manifests, and is only read through `others`.
CALLS_BILLING = "    calls: [{to: billing/api, timeout: 1s}]\n    publishes:"
BILLING = "archlint: 1\nsystem: {name: billing}\nservices:\n  api: {replicas: 3, capacity: {per_replica: 100/s}}\n"
OTHERS = {"archlint.toml": 'others = ["company"]\n', "company/billing.archlint.yaml": BILLING}
CALLER = """\
archlint: 1
system: {name: search}
flows:
  find: {entry: index, peak: 50/s, slo: 99.9%}
services:
  index: {replicas: 3, calls: [{to: billing/api, timeout: 1s}]}
"""
PADDING = "# A workspace of 50 kB is checked in parts.\n" * 1200

ENVIRONMENTS = ("prod-ap", "prod-eu", "prod-us")
VALUES = {f"chart/values-{name}.yaml": "image: shop/web:2\n" for name in ENVIRONMENTS}
CHART_MANIFEST = LIVE_MANIFEST.replace("{name: shop}", "{name: shop, slo: 99.9%}").replace(
    "  web:\n    replicas: 2\n", "  web:\n"
)

WORKSPACES = {
    "plain": Workspace(PLAIN, COMMON_EDITS | CODE_EDITS | {"no backups": TERRAFORM_EDITS["no backups"]}),
    "live": Workspace(PLAIN | {"archlint.yaml": LIVE_MANIFEST}, COMMON_EDITS | CODE_EDITS | TERRAFORM_EDITS),
    "others": Workspace(
        PLAIN | OTHERS | {"archlint.yaml": LIVE_MANIFEST.replace("    publishes:", CALLS_BILLING)},
        COMMON_EDITS | TERRAFORM_EDITS,
    ),
    "large": Workspace(
        PLAIN | {"billing/archlint.yaml": BILLING + PADDING, "search/archlint.yaml": CALLER},
        {
            **COMMON_EDITS,
            "more load": ("search/archlint.yaml", "50/s", "500/s"),
            "one replica": ("billing/archlint.yaml", "replicas: 3", "replicas: 1"),
            "lost service": ("billing/archlint.yaml", "  api:", "  books:"),
        },
    ),
    "environments": Workspace(
        COMMON_FILES | CHART | VALUES | {"archlint.yaml": CHART_MANIFEST},
        {
            **COMMON_EDITS,
            "one replica": ("chart/values.yaml", ": 6", ": 1"),
            "overridden default": ("chart/values.yaml", "web:1", "web:3"),
            "one replica in one": ("chart/values-prod-us.yaml", "image", "replicaCount: 1\nimage"),
        },
    ),
}

DEFECTS = {
    "conflict markers": ("services:\n", "<<<<<<< HEAD\n# May\n=======\n# June\n>>>>>>> topic\nservices:\n"),
    "syntax error": ("services:\n", "services: [\n"),
    "schema error": ("services:\n", "services:\n  spare: {replcas: 2}\n"),
    "unknown reference": ("services:\n", "services:\n  spare: {calls: [{to: nowhere}]}\n"),
}
NEIGHBOUR = {"blog/archlint.yaml": "archlint: 1\nsystem: {name: blog}\nservices:\n  pages: {replicas: 3}\n"}
PLACEMENTS = {
    "alone": ({}, "archlint.yaml"),
    "beside a valid one": (NEIGHBOUR, "archlint.yaml"),
    "in the neighbour": (NEIGHBOUR, "blog/archlint.yaml"),
}
"""The files to add to a workspace, and the manifest that gets the defect."""


def commit_with_defect(workspace: str, defect: str, placement: str) -> None:
    added_files, manifest = PLACEMENTS[placement]
    commit(WORKSPACES[workspace].files | added_files)
    edit(manifest, *DEFECTS[defect])
    commit({})


def outcome_of(result) -> dict[str, object]:
    """Return the verdict and exit code of a run, and the checks and files that its text report names."""
    verdict = VERDICT.findall(result.out)
    # A skipped run doesn't mention the broken manifests that a passing full run sets aside.
    files = [] if verdict == ["Passed"] else FILE.findall(result.out)
    return {"verdict": verdict, "exit code": result.code, "codes": CODE.findall(result.out), "files": files}


def assert_same_as_full_run(archlint, change: tuple[str, str, str], warm_up: tuple[str, ...]) -> None:
    """Run `warm_up` on the base, then check the change twice, so that the second run finds the head in the cache."""
    archlint(*warm_up)
    edit(*change)
    expected = outcome_of(run_without_shortcuts(archlint))
    assert expected["verdict"]
    assert outcome_of(archlint(*GATE)) == expected
    assert outcome_of(archlint(*GATE)) == expected


WARM_UPS = {"cold": ("--version",), "after an audit": ("check",), "after a gate run": GATE}
CHANGES = [(workspace, name) for workspace in WORKSPACES for name in WORKSPACES[workspace].edits]


@pytest.mark.tier("ci", one_in=17)
@pytest.mark.parametrize(("workspace", "name"), CHANGES)
def test_shortcuts_give_the_verdict_of_a_full_run(archlint, workspace, name):
    chance = random.Random(f"{workspace} {name}")
    commit(WORKSPACES[workspace].files)
    warm_up = chance.choice([WARM_UPS["after an audit"], WARM_UPS["after a gate run"]])
    assert_same_as_full_run(archlint, WORKSPACES[workspace].edits[name], warm_up)


@pytest.mark.tier("ci", one_in=40)
@pytest.mark.parametrize("seed", range(2))
@pytest.mark.parametrize("placement", PLACEMENTS)
@pytest.mark.parametrize("defect", DEFECTS)
@pytest.mark.parametrize("workspace", WORKSPACES)
def test_shortcuts_give_the_verdict_of_a_full_run_with_a_broken_manifest(archlint, workspace, defect, placement, seed):
    chance = random.Random(f"{workspace} {defect} {placement} {seed}")
    commit_with_defect(workspace, defect, placement)
    change = chance.choice(list(WORKSPACES[workspace].edits.values()))
    assert_same_as_full_run(archlint, change, chance.choice(list(WARM_UPS.values())))


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("placement", ["alone", "beside a valid one"])
@pytest.mark.parametrize("defect", DEFECTS)
@pytest.mark.parametrize("workspace", ["plain", "live", "others"])
def test_a_broken_manifest_lets_no_edit_of_its_cited_code_pass(archlint, workspace, defect, placement):
    commit_with_defect(workspace, defect, placement)
    edit(*COMMON_EDITS["cited key"])
    for result in (run_without_shortcuts(archlint), archlint(*GATE)):
        outcome = outcome_of(result)
        assert outcome["verdict"] in (["Failed"], ["Incomplete"])
        assert "archlint.yaml" in [file.partition(":")[0] for file in outcome["files"]]


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("placement", ["alone", "beside a valid one"])
@pytest.mark.parametrize("defect", DEFECTS)
def test_a_broken_live_manifest_lets_no_edit_of_its_deployment_files_pass(archlint, defect, placement):
    commit_with_defect("live", defect, placement)
    edit(*TERRAFORM_EDITS["no backups"])
    assert outcome_of(archlint(*GATE))["verdict"] in (["Failed"], ["Incomplete"])


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize(
    ("workspace", "name", "log_pattern"),
    [
        pytest.param("plain", "readme", "no check runs", id="unrelated change"),
        pytest.param("plain", "uncited code", "no check runs", id="uncited code"),
        pytest.param("live", "readme", "hit for the report$", id="cached report"),
        pytest.param("live", "no backups", "hit for the report on the older", id="cached base"),
        pytest.param("large", "more load", r"hit for [1-9]\d* of \d+ manifests", id="parts"),
        pytest.param("environments", "one replica", "it has the objects of", id="equal environment"),
        pytest.param("environments", "overridden default", "leaves its objects", id="unaffected environment"),
    ],
)
def test_each_shortcut_is_taken_but_not_in_a_full_run(archlint, caplog, workspace, name, log_pattern):
    commit(WORKSPACES[workspace].files)
    archlint("check")
    edit(*WORKSPACES[workspace].edits[name])
    caplog.set_level(logging.DEBUG, logger="archlint")
    run_without_shortcuts(archlint)
    assert not any(re.search(log_pattern, message) for message in caplog.messages)
    archlint(*GATE)
    assert any(re.search(log_pattern, message) for message in caplog.messages)


def test_other_systems_are_skipped_but_not_in_a_full_run(archlint):
    commit(WORKSPACES["others"].files)
    edit(*COMMON_EDITS["readme"])
    assert "others" in json.loads(run_without_shortcuts(archlint, "--format", "json").out)
    assert "others" not in json.loads(archlint(*GATE, "--format", "json").out)
