"""A finding that assumes harm names the line that denies it, and that line then ends the finding.

Each denial is stated in each fixture that fires, on each thing that the finding names. If the error or warning goes,
the harm was assumed, unless the manifest shows that the thing matters.
"""

import copy
import json
import re
from functools import reduce
from operator import getitem

import pytest

from archlint.manifest.field_paths import parse_route, resolve
from archlint.manifest.text.reader import read
from archlint.plugin import WARNING
from archlint.testing import lint
from tests.support.fixture_cases import all_cases

pytestmark = pytest.mark.tier("ci")

STORES = ("datastores", "caches", "brokers")
DENIAL = re.compile(r"duplicates: harmless|tier: best-effort|delivery: at-most-once|rebuildable: true")
STATES_HARM = re.compile(r"tier: critical|requires:|transactional:|domain:|duplicates: harmful|rpo:|reservations:")
STATES_OBJECTIVE = re.compile(r"slo:")
SAYS_LOSS = re.compile(r"\blos(e|es|t)\b|\bdeleted?\b|expire unread|out of sync")
CASES = [case for case in all_cases() if case.fires and not case.has_files and case.profile == "standard"]


def denials_of(finding, manifest):
    """Yield the routes of each thing that the finding names, with a field and a value that would deny its harm."""
    words = set(re.findall(r"[\w-]+", f"{finding.path} {finding.message}"))
    is_loss = SAYS_LOSS.search(finding.message)
    has_objective = STATES_OBJECTIVE.search(json.dumps(manifest).replace('"', ""))
    # An objective shows that an outage does harm. It does not show that of each store's data.
    sections = ("services", "jobs", *STORES)
    if has_objective:
        sections = STORES if is_loss else ()
    for section in sections:
        for name in words.intersection(manifest.get(section) or ()):
            yield [f"{section}.{name}"], "tier", "best-effort"
    for name, broker in (manifest.get("brokers") or {}).items() if is_loss else ():
        if name in words:
            topics = (broker or {}).get("topics") or ()
            named = words.intersection(topics) or topics
            yield [f'brokers.{name}.topics["{topic}"]' for topic in named], "delivery", "at-most-once"
    if item := re.match(r".*\.(calls|consumes)\[[^\]]*\]", finding.path):
        yield [item.group()], "duplicates", "harmless"


def with_denial(manifest, routes, field, value):
    """Return the text of the manifest with the denial, or None if it states that field or has no mapping there."""
    changed = copy.deepcopy(manifest)
    for route in routes:
        holder = reduce(getitem, resolve(parse_route(route), changed), changed)
        if not isinstance(holder, dict) or field in holder:
            return None
        holder[field] = value
    return json.dumps(changed)


def risks(text, case):
    report = lint(text, today=case.today, select=(case.code,))
    assert not report.faults
    return [finding for finding in report.findings if finding.code == case.code and finding.severity >= WARNING]


def values_that_end(finding, manifest, case):
    """Yield the denials that end the finding. One that only swaps it for a new finding doesn't count."""
    others = {other.fingerprint for other in risks(case.manifest.read_bytes(), case)} - {finding.fingerprint}
    for routes, field, value in denials_of(finding, manifest):
        text = with_denial(manifest, routes, field, value)
        if text and {other.fingerprint for other in risks(text, case)} <= others:
            yield f"{field}: {value}"


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("code", sorted({case.code for case in CASES}))
def test_a_finding_names_a_line_that_denies_its_harm_if_there_is_one(code):
    for case in (case for case in CASES if case.code == code):
        content = case.manifest.read_bytes()
        for finding in (finding for finding in risks(content, case) if finding.harm):
            manifest = read(content, "").data
            working = set(values_that_end(finding, manifest, case))
            named = set(DENIAL.findall(" ".join((finding.remedy, *finding.assumptions))))
            assumed = set(DENIAL.findall(" ".join(finding.assumptions)))
            if working and not STATES_HARM.search(content.decode()):
                assert named & working, (str(case), finding.message, working)
            if assumed:
                assert assumed & working, (str(case), finding.message, assumed)
