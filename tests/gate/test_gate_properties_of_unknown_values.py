"""What holds for the gate on unknown values: hiding a value is no fix, and only a value that was known can be lost."""

from __future__ import annotations

import json
import random
import re
from collections.abc import Iterator

import pytest
import yaml

from archlint.manifest.field_paths import FieldPathError, parse_route, resolve
from archlint.manifest.text.reader import read
from archlint.manifest.text.tree import TreeCopy, value_at
from tests.support.deployments.systems import TASKS, Files
from tests.support.gate.reasons import server
from tests.support.gate.repository import commit, write
from tests.support.gate.risky_stacks import (
    FORMATS,
    LITERAL,
    SAFE_FORMS,
    UNKNOWN_FORMS,
    Form,
    cases,
    marked_values,
    render,
    without,
)
from tests.support.gate.running import FILES, codes, not_judged
from tests.support.paths import ROOT

pytestmark = pytest.mark.usefixtures("repository")


def audit(archlint) -> list[dict]:
    return json.loads(archlint("check", "--format", "json").out)["findings"]


def fingerprints(findings: list[dict]) -> set[str]:
    return {finding["fingerprint"] for finding in findings}


def codes_missing_a_value(report: dict) -> list[str]:
    """Return the codes of the base findings that are said to be unchecked because a value became unknown."""
    reasons = " ".join(verdict["reason"] for verdict in report["since"]["files"])
    # A finding that goes with a relaxed value names that edit, and leaves its file checked.
    unchecked = report["since"]["no_longer_judged"]
    return codes([finding for finding in unchecked if not finding["edits"] or finding["code"] in reasons])


def assert_nothing_is_fixed(archlint, gate, base: Files, head: Files) -> None:
    """Assert that each warning or error of the base remains, or is unchecked and keeps the change from passing."""
    commit(render(base))
    base_findings = [finding for finding in audit(archlint) if finding["severity"] != "info"]
    write(render(head))
    blocking = gate()
    since = gate.report["since"]
    assert codes(since["fixed"]) == []

    remaining = fingerprints(gate.report["findings"])
    gone = [finding for finding in base_findings if finding["fingerprint"] not in remaining]
    assert set(codes(gone)) <= set(codes(since["no_longer_judged"]))
    if gone and not blocking:
        assert not_judged(gate.report)


@pytest.mark.tier("ci", one_in=40)
@pytest.mark.parametrize(("format", "name", "form"), cases(UNKNOWN_FORMS))
def test_making_a_value_unknown_fixes_nothing(archlint, gate, format, name, form):
    stack = FORMATS[format]
    assert_nothing_is_fixed(archlint, gate, stack, UNKNOWN_FORMS[format][form](stack, name))


ENGINE = 'engine                  = "postgres"'
RETIRED_ENGINE = f'{ENGINE}\n  engine_version = "11.4"'
OTHER_VALUES = {
    "host": ("terraform", "aws_db_instance.orders.address", None, "var.unset"),
    "event source": ("terraform", "aws_sqs_queue.mail.arn", None, "var.unset"),
    "engine version": ("terraform", ENGINE, RETIRED_ENGINE, RETIRED_ENGINE.replace('"11.4"', "var.unset")),
    "image tag": ("compose", "postgres:17", "postgres:11", "postgres:${TAG}"),
    "image": ("compose", "postgres:17", "postgres:11", "${IMAGE}"),
    "image tag in a chart": ("helm", "postgres:17", "postgres:11", "postgres:${TAG}"),
    "API version": ("helm", "policy/v1", None, "${VERSION}"),
}
"""Values that aren't marked: the format, a text of its stack, and what the base (if it differs) and the head have."""


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize(("format", "text", "base", "head"), OTHER_VALUES.values(), ids=OTHER_VALUES)
def test_making_a_reference_or_a_version_unknown_fixes_nothing(gate, format, text, base, head):
    def stack_with(replacement: str) -> Files:
        stack = {name: content.replace(text, replacement) for name, content in FORMATS[format].items()}
        return stack | {"variables.tf": 'variable "unset" {}\n'} if format == "terraform" else stack

    assert stack_with(head) != stack_with(text)
    commit(render(stack_with(base or text)))
    write(render(stack_with(head)))
    blocking = gate()
    assert gate.report["since"]["fixed"] == []
    assert blocking or not_judged(gate.report)


RISKY_DEFAULTS = {
    "terraform": ("visibility-timeout", "batch-size", "multi-az", "deletion-protection", "cache-failover"),
    "cloudformation": ("visibility-timeout", "batch-size", "multi-az", "point-in-time-recovery", "task-count"),
    "helm": ("replicas", "liveness-timeout"),
    "compose": ("restart", "replicas"),
}


def first_unknown_form(format: str) -> Form:
    return next(iter(UNKNOWN_FORMS[format].values()))


@pytest.mark.tier("ci", one_in=7)
@pytest.mark.parametrize(("format", "name"), [(key, name) for key, names in RISKY_DEFAULTS.items() for name in names])
def test_replacing_a_default_with_an_unknown_value_fixes_nothing(archlint, gate, format, name):
    stack = FORMATS[format]
    assert_nothing_is_fixed(archlint, gate, without(stack, name), first_unknown_form(format)(stack, name))


@pytest.mark.tier("ci", one_in=24)
@pytest.mark.parametrize("seed", range(6))
@pytest.mark.parametrize("format", FORMATS)
def test_an_unknown_value_does_not_undo_the_fix_of_another(gate, format, seed):
    stack = FORMATS[format]
    repaired, hidden = random.Random(f"{format} {seed}").sample(list(marked_values(stack)), 2)
    commit(render(stack))
    only_hidden = first_unknown_form(format)(stack, hidden)
    write(render(only_hidden))
    gate()
    unchecked = fingerprints(gate.report["since"]["no_longer_judged"])
    write(render(LITERAL(only_hidden, repaired)))
    gate()
    assert fingerprints(gate.report["since"]["no_longer_judged"]) <= unchecked


@pytest.mark.tier("ci", one_in=36)
@pytest.mark.parametrize(("format", "name", "form"), cases(SAFE_FORMS))
def test_a_safe_value_is_a_fix(gate, format, name, form):
    stack = FORMATS[format]
    commit(render(stack))
    write(render(SAFE_FORMS[format][form](stack, name)))
    gate()
    assert gate.report["since"]["fixed"]
    assert gate.report["since"]["no_longer_judged"] == []


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("seed", range(12))
@pytest.mark.parametrize("format", FORMATS)
def test_known_values_in_deployment_files_are_never_called_unknown(gate, format, seed):
    dice = random.Random(f"{format} {seed}")
    stack = FORMATS[format]
    # One value is unknown in both revisions.
    stack = first_unknown_form(format)(stack, dice.choice(list(marked_values(stack))))
    values = marked_values(stack)
    commit(render(stack, {name: dice.choice(value) for name, value in values.items()}))
    write(render(stack, {name: dice.choice(value) for name, value in values.items()}))
    gate()
    assert codes_missing_a_value(gate.report) == []


PROBES = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    spec:
      containers:
        - name: web
          image: shop/web:1
          readinessProbe: {tcpSocket: {port: %s}}
        - name: admin
          image: shop/admin:1
          readinessProbe: {tcpSocket: {port: "${ADMIN_PORT}"}}
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("port", "unchecked"), [("80", []), ('"${PORT}"', ["KUB001"])])
def test_a_value_of_an_object_that_was_always_unknown_is_not_lost(gate, port, unchecked):
    commit({"web.yaml": PROBES % "metrics"})
    write({"web.yaml": PROBES % port})
    gate(*FILES)
    assert codes(gate.report["since"]["no_longer_judged"]) == unchecked


FILE = "archlint.yaml"
CALLER = """\
archlint: 1
system: {name: atlas}
flows:
  view: {entry: maps, peak: 20/s, slo: 99.5%}
services:
  maps:
    replicas: 4
    capacity: {concurrency: 16, service_time: 200ms}
    calls:
      - {to: tiles, access: read, timeout: 2s, retries: {attempts: 2, backoff: exponential, jitter: full}}
externals:
  tiles: {}
"""
FIXTURES = {file.parent.name: file.read_text("utf-8") for file in sorted(ROOT.glob("fixtures/checks/*/risky.yaml"))}
MANIFESTS = {"caller": CALLER} | {
    code: text
    for code, text in FIXTURES.items()
    if "archlint: 1\n" in text and not re.search(r"(?m)^(---|from:)", text) and code.startswith(("LAW", "PRM"))
}
AMOUNT = re.compile(r"(\d+)(|/s|ms|s|m|h|d|[KMGT]i?B)")
MAX_EDITS = 5


def amounts_in(value: object, path: tuple = ()) -> Iterator[tuple[tuple, int, str]]:
    """Yield the path, number and unit of each count, rate, duration and size."""
    if isinstance(value, dict | list):
        for step, inner in value.items() if isinstance(value, dict) else enumerate(value):
            yield from amounts_in(inner, (*path, step))
    elif len(path) > 1 and (match := AMOUNT.fullmatch(str(value))):
        yield path, int(match[1]), match[2]


def scaled_amounts(data: dict) -> Iterator[dict[tuple, object]]:
    """Yield the edits that multiply or divide one amount by 4."""
    for path, number, unit in amounts_in(data):
        for scaled in (number * 4, max(1, number // 4)):
            yield {path: f"{scaled}{unit}" if unit else scaled}


def printed_fixes(data: dict, findings: list[dict]) -> Iterator[dict[tuple, object]]:
    """Yield the edits of each printed fix that only replaces single values which the manifest sets."""
    for fix in (fix for finding in findings for fix in finding["fixes"] if fix["edits"]):
        try:
            values = {resolve(parse_route(edit["path"]), data): edit["value"] for edit in fix["edits"]}
        except FieldPathError:
            continue
        if all(value and not isinstance(value_at(data, path), dict) for path, value in values.items()):
            yield {path: yaml.safe_load(value) for path, value in values.items()}


@pytest.mark.tier("ci", one_in=50)
@pytest.mark.parametrize("system", MANIFESTS)
def test_known_values_in_a_manifest_are_never_called_unknown(archlint, gate, system):
    data = json.loads(json.dumps(read(MANIFESTS[system].encode(), FILE).data, default=str))
    commit({FILE: yaml.safe_dump(data, sort_keys=False)})
    scaled = list(scaled_amounts(data))
    random.Random(system).shuffle(scaled)
    for edit in [*printed_fixes(data, audit(archlint)), *scaled][:MAX_EDITS]:
        tree = TreeCopy(data)
        for path, value in edit.items():
            tree.put(path, value)
        write({FILE: yaml.safe_dump(tree.data, sort_keys=False)})
        gate()
        assert (edit, codes_missing_a_value(gate.report)) == (edit, [])


CALLER_FILES = {
    "kubernetes": {"maps.yaml": server("maps").replace("replicas: 1", "replicas: <replicas: 4 | 8>")},
    "compose": {"compose.yaml": "services:\n  maps: {image: 'maps:1', restart: always, scale: <replicas: 4 | 8>}\n"},
    "terraform": {"main.tf": TASKS.replace("web", "maps").replace("= 1", "= <replicas: 4 | 8>")},
}


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("format", CALLER_FILES)
def test_scaling_a_deployed_caller_loses_no_value(gate, format):
    stack = CALLER_FILES[format] | {FILE: CALLER.replace("    replicas: 4\n", "") + "from: auto\n"}
    commit(render(stack))
    write(render(stack, {"replicas": "8"}))
    assert gate() == []
    assert gate.report["since"]["no_longer_judged"] == []
    assert not_judged(gate.report) == []
