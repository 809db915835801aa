"""Only `analysis/usage` computes what survives a loss, and no query chooses its own load or moment of an outage."""

import ast
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
OWNER = ROOT / "archlint/analysis/usage"
GUARDED = {"group_of", "group_without", "share_of_busiest", "rate_with_hot_key", "fullest_zone", "lost_instances"}
SCENARIO = {"with_defaults", "assumed_load", "cascade"}
MAY_CHOOSE_A_SCENARIO = {
    "bottlenecks/sweep.py": {"with_defaults"},  # the same load, on a copy of the systems whose rates can grow
    "bottlenecks/not_compared.py": {"assumed_load"},  # a threshold needs a number, even for a partly known load
    "bottlenecks/of_moved_load.py": {"cascade"},  # the load that a zone moves, at each multiple
    # The others ask what would happen otherwise: without overloads, or after a step of advice.
    "concurrency_advice.py": {"cascade"},
    "impact_flows.py": {"cascade"},
    "impact_notes.py": {"cascade"},
    "incident_response.py": {"cascade"},
    "recovery/outage.py": {"cascade"},
}


def guarded_names_in(source):
    """Return the guarded functions that the source imports, calls or reads from a module."""
    names = set()
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.alias):
            names.add(node.name)
        elif isinstance(node, ast.Attribute):
            names.add(node.attr)
        elif isinstance(node, ast.Call) and isinstance(node.func, ast.Name):
            names.add(node.func.id)
    return names & GUARDED


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("left = count - fullest_zone(service, count)", {"fullest_zone"}),
        ("from archlint.analysis.usage.survivors import lost_instances as lost", {"lost_instances"}),
        ("groups = map(consumers.group_of, consumes)", {"group_of"}),
        ("group_of = {part.name: part.group for part in parts}", set()),
    ],
)
def test_each_way_to_use_a_guarded_function_is_found(source, expected):
    assert guarded_names_in(source) == expected


def test_no_other_module_repeats_the_arithmetic():
    files = {file.resolve() for package in ("archlint", "checks") for file in (ROOT / package).rglob("*.py")}
    sources = {file: file.read_text("utf-8") for file in files if not file.is_relative_to(OWNER)}
    suspects = {file: source for file, source in sources.items() if any(name in source for name in GUARDED)}
    assert suspects
    assert {file: names for file, source in suspects.items() if (names := guarded_names_in(source))} == {}


def imported_functions(source):
    """Return the names that the source imports from a module."""
    imports = (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.ImportFrom))
    return {alias.name for node in imports for alias in node.names}


def test_queries_take_their_load_and_moments_from_the_analyses():
    queries = ROOT / "archlint/queries"
    chosen = {
        file.relative_to(queries).as_posix(): names
        for file in queries.rglob("*.py")
        if (names := imported_functions(file.read_text("utf-8")) & SCENARIO)
    }
    assert chosen == MAY_CHOOSE_A_SCENARIO
