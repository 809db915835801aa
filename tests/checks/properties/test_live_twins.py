"""Adding `from: auto` changes no finding or fix on what the manifest declares."""

import copy
import json

import pytest

from archlint.manifest.text.reader import read
from archlint.plugin import INFO
from archlint.testing import lint
from tests.support.fixture_cases import all_cases

DEPLOYABLE = ("services", "datastores", "caches", "brokers", "jobs")
PROCESS = "twin-process"
COMPOSE = f"\n--- # compose.yaml\nservices: {{{PROCESS}: {{image: shop/web:1}}}}\n"
UNUSED_COMPONENT = "MAN010"
"""A live manifest doesn't report it, because the files may not show every call."""
CASES = [case for case in all_cases() if not case.has_files and case.code[:3] != "MAN"]


def live_twin(manifest):
    """Return a live manifest with the same facts, whose deployment file contributes nothing."""
    twin = copy.deepcopy(manifest) | {"from": "auto"}
    for section in DEPLOYABLE:
        for fields in twin.get(section, {}).values():
            fields["deployed"] = "elsewhere"
    twin.setdefault("services", {})[PROCESS] = {"deployed": "none"}
    return twin


def risks(text, case):
    report = lint(text, today=case.today, profile=case.profile)
    return {
        (finding.code, finding.path, finding.severity, finding.remedy)
        for finding in report.unsuppressed
        if finding.severity > INFO and finding.code != UNUSED_COMPONENT
    }


@pytest.mark.tier("ci", one_in=32)
@pytest.mark.parametrize("case", CASES, ids=str)
def test_a_live_twin_has_the_same_findings_and_fixes(case):
    manifest = read(case.manifest.read_bytes(), case.manifest.name).data
    twin = json.dumps(live_twin(manifest), indent=1) + COMPOSE
    assert risks(twin, case) == risks(json.dumps(manifest, indent=1), case)
