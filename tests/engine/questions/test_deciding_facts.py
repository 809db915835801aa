"""Each fact that decides one of the three risks is asked for.

One fact at a time is taken out of each risky example. If a warning of its check then ends, a question must name that
fact. Or a row of fixtures/sweeps/unasked.tsv says why none does.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest

from archlint.manifest.field_paths import format_route
from archlint.manifest.text.reader import read
from archlint.manifest.text.tree import TreeCopy
from archlint.manifest.text.writing import flow
from archlint.plugin import WARNING
from archlint.report.findings.question_progress import CLOSING_LINE, ONLY_FINDINGS_LEFT, line_without_questions
from archlint.testing import lint
from tests.support.checks.additions import SPECS, elements_of
from tests.support.fixture_cases import all_cases

RISKS = (
    "LAW160 OPS098 PRM070 PRM071 PRM072 PRM073 PRM074",
    "LAW120 LAW121 LAW123 LAW124 LAW152 LIM190",
    "LAW042 LAW080 LAW082 LAW083 LAW133 LIM105 LIM106 LIM140 LIM160 LIM170",
)
CHECKS_OF_RISK = {code: codes.split() for codes in RISKS for code in codes.split()}
STRUCTURE = "to from on entry through in any_of group runs_on backed_by holders store operations"
BASICS = "description technology kind model mode access every at replicas nodes shards partitions tier slo"
LOADS = "load peak mean rate share per_request"
UNPROMPTED = frozenset((*SPECS, "name", *STRUCTURE.split(), *BASICS.split(), *LOADS.split()))
"""The fields of an element that a team writes without being asked."""
REASONS = ("another spelling", "rare", "cannot know")


def read_rows() -> dict[str, set[str]]:
    """Return the routes that no question names, by example."""
    rows = {}
    for line in (Path(__file__).parents[3] / "fixtures" / "sweeps" / "unasked.tsv").read_text("utf-8").splitlines():
        if not line.startswith("#"):
            example, route, reason, details = line.split("\t")
            assert reason in REASONS, line
            assert details, line
            rows.setdefault(example, set()).add(route)
    return rows


UNASKED = read_rows()
EXAMPLES = [
    case
    for case in all_cases()
    if case.code in CHECKS_OF_RISK and case.fires and case.profile == "standard" and not case.has_files
]


def facts_in(path: tuple, mapping: dict, skipped=UNPROMPTED) -> Iterator[tuple]:
    """Yield the path of each field, the inner ones first."""
    for key, value in mapping.items():
        if key not in skipped:
            yield from facts_in((*path, key), value, {"name"}) if isinstance(value, dict) else ()
            yield (*path, key)


def facts_of(data: dict) -> Iterator[tuple]:
    elements = [(path, element) for kind, path, element in elements_of(data) if kind != "system"]
    elements += [(("locks", name), lock) for name, lock in data.get("locks", {}).items()]
    for path, element in elements:
        yield from facts_in(path, element)


def without(data: dict, fact: tuple) -> str:
    tree = TreeCopy(data)
    tree.remove(fact)
    return flow(tree.data)


def warnings(text: str, case) -> set[tuple[str, str]]:
    """Return the code and component of each warning and error. An invalid manifest has its own."""
    report = lint(text, select=CHECKS_OF_RISK[case.code], today=case.today)
    return {(finding.code, finding.component) for finding in report.findings if finding.severity >= WARNING}


def deciding_facts(data: dict, case) -> Iterator[tuple]:
    """Yield the innermost facts without which a warning of the check ends, and no other takes its place."""
    before = warnings(flow(data), case)
    found = []
    for fact in facts_of(data):
        if any(inner[: len(fact)] == fact for inner in found):
            continue
        after = warnings(without(data, fact), case)
        if after <= before and any(code == case.code for code, _ in before - after):
            found.append(fact)
            yield fact


def is_asked(route: str, text: str, case) -> bool:
    """Return whether a question names the field, a field that holds it, or a part of it."""
    questions = lint(text, today=case.today).questions
    asked = [path for question in questions for path in (question.path, *question.other_paths) if path.count(".") > 1]
    return any(f"{route}.".startswith(f"{path}.") or path.startswith(f"{route}.") for path in asked)


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("case", EXAMPLES, ids=str)
def test_a_question_names_each_fact_that_decides(case):
    data = read(case.manifest.read_bytes(), "shop.yaml").data
    routes = {format_route(fact, data): fact for fact in deciding_facts(data, case)}
    unasked = {route for route, fact in routes.items() if not is_asked(route, without(data, fact), case)}
    assert unasked == UNASKED.get(str(case), set())


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("case", EXAMPLES, ids=str)
def test_the_questions_do_not_end_while_a_deciding_fact_is_missing(case):
    data = read(case.manifest.read_bytes(), "shop.yaml").data
    for fact in deciding_facts(data, case):
        route = format_route(fact, data)
        report = lint(without(data, fact), select=None, today=case.today)
        is_unchecked = any(group.code == case.code for group in report.not_evaluated)
        if is_unchecked and route not in UNASKED.get(str(case), ()):
            # The line that would be printed if the screen's own questions were all answered.
            assert line_without_questions(report, waits_for_fix=False) not in (CLOSING_LINE, ONLY_FINDINGS_LEFT), route


def test_each_row_is_of_an_example():
    assert UNASKED.keys() <= set(map(str, EXAMPLES))
