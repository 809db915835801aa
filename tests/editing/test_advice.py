"""The values of a Fix, written into the text of a manifest."""

import json

import pytest

from archlint.editing.advice import quick_fixes
from archlint.editing.edits import edited
from archlint.engine.findings.results import AdvisedValue, ReportedAlternative, ReportedFinding
from archlint.manifest.text.problems import Place
from archlint.manifest.text.reader import read
from archlint.plugin import WARNING

FILE = "shop.yaml"
CALL = "services.web.calls[db]"


def fixed(text: str, *values: AdvisedValue, is_guessed: bool = False) -> str | None:
    fix = (ReportedAlternative("Do it.", values, is_guessed),)
    finding = ReportedFinding("ACM001", "", WARNING, "", FILE, Place(1, 1, 1, 1), "", "", "", "", alternatives=fix)
    return next((edited(text, fix.edits) for fix in quick_fixes(finding, read(text.encode(), FILE))), None)


def values(*assignments: str) -> list[AdvisedValue]:
    return [AdvisedValue(*assignment.split("="), FILE) for assignment in assignments]


@pytest.mark.parametrize(
    ("before", "assignments", "after"),
    [
        ("[{to: db, timeout: 9s}]  # why", [".timeout=2s"], "[{to: db, timeout: 2s}]  # why"),
        ("[{to: db}]", [".timeout=2s", ".pool.size=5"], "[{to: db, timeout: 2s, pool: {size: 5}}]"),
        ("[db]", [".timeout=2s"], "[{to: db, timeout: 2s}]"),
        ("[{to: db, pool: 50}]", [".pool.size=5"], "[{to: db, pool: 5}]"),
        ("[{to: db, retries: 3}]", [".retries.attempts=2"], "[{to: db, retries: {attempts: 2}}]"),
        ("[{to: db, bulkhead: none}]", [".bulkhead.max_concurrent=4"], "[{to: db, bulkhead: {max_concurrent: 4}}]"),
        ("[{to: db, hedge: {after: 1s}}]", [".hedge="], "[{to: db}]"),
        ("[{to: db, stage: 1}]", [".stage=", ".timeout=2s"], "[{to: db, timeout: 2s}]"),
        ("\n    - to: db\n      stage: 1\n", [".to=", ".any_of=[db, b]", ".stage="], "\n    - any_of: [db, b]\n"),
        ("\n    - to: db  # why\n", [".timeout=2s"], "\n    - to: db  # why\n      timeout: 2s\n"),
        ("\n    - to: db\n      through:\n      - a\n", [".through=[a, b]"], "\n    - to: db\n      through: [a, b]\n"),
    ],
)
def test_only_the_values_change(before: str, assignments: list[str], after: str) -> None:
    head = "services:\n  web:\n    calls: "
    assert fixed(head + before, *values(*(CALL + assignment for assignment in assignments))) == head + after


@pytest.mark.parametrize(
    ("text", "assignment"),
    [
        ("services: {web: {replicas: &n 1}, cart: {replicas: *n}}", "services.web.replicas=2"),
        ("services: {web: {replicas: &n 1}, cart: {replicas: *n}}", "services.cart.replicas=2"),
        ("services: {web: &all {tier: critical}, cart: *all}", "services.web.replicas=2"),
        ("services:\n  web:\n    zones:\n    - a  # the cheap one\n    - b\n", "services.web.zones=[a, b, c]"),
        ("services: {web: {deploy: {drain: 5s, x-note: kept}}}", "services.web.deploy={drain: 9s}"),
        ("services: {web: {replicas: 2}}", "services.web.replicas=2"),
        ("services: {web: {}}", f"{CALL}.timeout=2s"),
        ("services: {web: {calls: [cache]}}", f"{CALL}.timeout=2s"),
    ],
)
def test_nothing_is_offered_that_loses_a_comment_or_changes_another_value_or_none(text: str, assignment: str) -> None:
    assert fixed(text, *values(assignment)) is None


def test_json_stays_json() -> None:
    text = json.dumps({"services": {"web": {"tier": "important"}}})
    after = fixed(text, *values("services.web.tier=critical", "services.web.zones=[a, b]"))
    assert json.loads(after) == {"services": {"web": {"tier": "critical", "zones": ["a", "b"]}}}


def test_a_value_of_another_file_and_a_guess_are_not_offered() -> None:
    text = "services: {web: {}}"
    value = AdvisedValue("services.web.replicas", "2", FILE)
    assert fixed(text, value) == "services: {web: {replicas: 2}}"
    assert fixed(text, value, is_guessed=True) is None
    assert fixed(text, AdvisedValue(value.path, "2", FILE, place="deploy/web.yaml:7")) is None
    assert fixed(text, AdvisedValue(value.path, "2", "bank.yaml")) is None
