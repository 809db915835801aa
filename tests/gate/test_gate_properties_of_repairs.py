"""A repair passes the gate, whatever risks its neighbours still have, and undoing it is not silent."""

from __future__ import annotations

import pytest

from archlint.plugin import WARNING
from tests.support.checks.fix_trials import Fixture, Sample
from tests.support.deployments.printed_fixes import with_fix
from tests.support.gate.neighbours import STACKS, drawn_safeguards, with_safeguards
from tests.support.gate.repository import commit, write
from tests.support.gate.risky_stacks import Files, marked_values
from tests.support.gate.running import codes

pytestmark = pytest.mark.usefixtures("repository")

SEEDS = range(3)
OBJECTIVES = ("", "99.9%")
NEXT_FILE = "--- # "
NEXT_STEPS = {
    "strategy": {"LIM190"},  # a rolling deploy needs a readiness probe
    "zones": {"CHG001"},  # ZRS replaces a storage account
    "google_redis_instance standby": {"CHG001"},  # the provider replaces the instance to change its tier
}
"""Real effects on the same component, by the kind of safeguard, or by the resource type and that kind."""


def heading(objective: str) -> str:
    slo = f", slo: {objective}" if objective else ""
    return f"archlint: 1\nsystem: {{name: shop{slo}}}\n"


def as_committed(files: Files, objective: str) -> tuple[Files, tuple[str, ...]]:
    """Return the repository's files and the gate's options. Deployment files get no manifest."""
    if "archlint.yaml" in files:
        return {"archlint.yaml": heading(objective) + files["archlint.yaml"]}, ()
    return files, ("--from", "auto", ".", *(("--objective", objective) if objective else ()))


def as_fixture(files: Files, objective: str) -> Fixture:
    ((name, text),) = files.items()
    live = "" if name == "archlint.yaml" else f"from: auto\n{NEXT_FILE}{name}\n"
    return Fixture(Sample(name, heading(objective) + live + text))


def run_gate(gate, base: Files, head: Files, objective: str) -> list[dict]:
    base_files, options = as_committed(base, objective)
    commit(base_files)
    write(as_committed(head, objective)[0])
    return gate(*options)


def missing_safeguards(name: str, seed: int) -> list[str]:
    return sorted(marked_values(STACKS[name]).keys() - drawn_safeguards(STACKS[name], seed))


def before_and_after(name: str, seed: int, safeguard: str) -> tuple[Files, Files]:
    present = drawn_safeguards(STACKS[name], seed)
    return with_safeguards(STACKS[name], present), with_safeguards(STACKS[name], present | {safeguard})


REPAIRS = [(name, seed, guard) for name in STACKS for seed in SEEDS for guard in missing_safeguards(name, seed)]


@pytest.mark.tier("ci", one_in=32)
@pytest.mark.parametrize("objective", OBJECTIVES)
@pytest.mark.parametrize(("name", "seed", "safeguard"), REPAIRS)
def test_one_added_safeguard_passes(gate, name, seed, safeguard, objective):
    component, _, kind = safeguard.partition("-")
    if f'"google_redis_instance" "{component}"' in "".join(STACKS[name].values()):
        kind = f"google_redis_instance {kind}"
    for finding in run_gate(gate, *before_and_after(name, seed, safeguard), objective):
        assert finding["component"] == component
        assert finding["code"] in NEXT_STEPS.get(kind, ())


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("objective", OBJECTIVES)
@pytest.mark.parametrize(
    ("name", "seed", "safeguard"),
    [case for case in REPAIRS if case[2].endswith(("-restart", "-standby", "-deadline", "-timeout", "-backup"))],
)
def test_taking_it_away_again_blocks(gate, name, seed, safeguard, objective):
    without, with_safeguard = before_and_after(name, seed, safeguard)
    assert run_gate(gate, with_safeguard, without, objective)


def fixed_copies(files: Files, objective: str) -> dict[str, Files]:
    """Return the files with each printed fix applied alone, by the text of the fix."""
    (name,) = files
    fixture = as_fixture(files, objective)
    copies = {}
    for finding in fixture.report.unsuppressed:
        for fix in finding.alternatives:
            if fixture.has_files:
                sample = with_fix(fixture.sample.text, finding, fix) or ""
                text = sample.partition(f"{NEXT_FILE}{name}\n")[2]
            else:
                sample = fixture.text_with(finding, fix)
                text = sample.removeprefix(heading(objective)) if sample.startswith(heading(objective)) else ""
            if text:
                copies[f"{finding.path}: {fix.full_text}"] = {name: text}
    return copies


@pytest.mark.tier("ci", one_in=42)
@pytest.mark.parametrize("objective", OBJECTIVES)
@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("name", STACKS)
def test_each_printed_fix_alone_passes(gate, name, seed, objective):
    files = with_safeguards(STACKS[name], drawn_safeguards(STACKS[name], seed))
    copies = fixed_copies(files, objective)
    assert copies
    blocked = {fix: codes(run_gate(gate, files, fixed, objective)) for fix, fixed in copies.items()}
    # A fix may name a finding as its next step.
    assert [(fix, code) for fix, found in blocked.items() for code in found if code not in fix] == []


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("objective", OBJECTIVES)
@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("name", STACKS)
def test_an_added_safeguard_raises_no_severity_of_a_neighbour(name, seed, objective):
    """This holds without the gate too, so a baseline or a plain run doesn't fail either."""
    files = with_safeguards(STACKS[name], drawn_safeguards(STACKS[name], seed))
    before = as_fixture(files, objective).report.with_subsumed
    for safeguard in missing_safeguards(name, seed):
        after = as_fixture(before_and_after(name, seed, safeguard)[1], objective).report.findings
        for finding in after:
            if finding.severity >= WARNING and finding.component != safeguard.partition("-")[0]:
                # The finding of a host or zone moves to its next component.
                same_check = [old for old in before if old.selector == finding.selector]
                earlier = [old for old in same_check if old.fingerprint == finding.fingerprint] or same_check
                assert any(old.severity >= finding.severity for old in earlier), (safeguard, finding.message)
