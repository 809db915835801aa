"""What keeps the house in order: arrows, the installed folders, no path of a machine in a tracked file."""

from __future__ import annotations

import ast
import re
import subprocess
import tomllib
from functools import cache
from pathlib import Path

import grimp
import networkx
import pytest

pytestmark = pytest.mark.tier("lint")

ROOT = Path(__file__).resolve().parent.parent
INSTALLED = ("archlint", "checks", "schemas")
MACHINE_PATH = re.compile(r"(?<![\w.~>)-])/(?:work|home|root|Users|tmp|private|mnt)/(?!postgres/)[\w.]")
"""The home of the user `postgres` is a path inside an image."""


@cache
def tracked() -> tuple[Path, ...]:
    listing = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, check=True, capture_output=True, text=True)
    return tuple(Path(name) for name in listing.stdout.split("\0") if name)


def text_of(file: Path) -> str:
    path = ROOT / file
    return path.read_text(encoding="utf-8", errors="replace") if path.is_file() else ""


def folders_of_the_wheel() -> list[str]:
    """Return where the wheel has each folder that it takes from the sources."""
    wheel = tomllib.loads(text_of(Path("pyproject.toml")))["tool"]["hatch"]["build"]["targets"]["wheel"]
    return [wheel["sources"].get(folder, folder) for folder in wheel["only-include"]]


def test_no_two_files_import_each_other() -> None:
    """Neither directly nor through others, nor for types alone."""
    graph = grimp.build_graph("archlint", cache_dir=None)
    imports = networkx.DiGraph(
        (module, imported) for module in graph.modules for imported in graph.find_modules_directly_imported_by(module)
    )
    assert [sorted(cycle) for cycle in networkx.strongly_connected_components(imports) if len(cycle) > 1] == []


def imported_test_modules(source: str) -> list[str]:
    names = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import | ast.ImportFrom):
            names += [alias.name for alias in node.names]
        if isinstance(node, ast.ImportFrom) and node.module:
            names.append(node.module)
    return [part for name in names for part in name.split(".") if part.startswith("test_")]


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("from tests.cli.test_init import MODEL", ["test_init"]),
        ("from tests.cli import test_init", ["test_init"]),
        ("from . import test_init", ["test_init"]),
        ("import tests.cli.test_init", ["test_init"]),
        ("from tests.support.paths import ROOT", []),
    ],
)
def test_each_way_to_import_a_test_module_is_found(source: str, expected: list[str]) -> None:
    assert imported_test_modules(source) == expected


def test_no_file_imports_a_test_module() -> None:
    """Shared helpers belong in tests/support."""
    sources = {file: text_of(file) for file in tracked() if file.suffix == ".py" and file.parts[0] != "fixtures"}
    assert [file for file, source in sources.items() if "test_" in source and imported_test_modules(source)] == []


def is_simple_value(node: ast.expr) -> bool:
    """Return whether the node is a name, a constant or an empty collection."""
    if isinstance(node, ast.UnaryOp):
        return isinstance(node.operand, ast.Constant)
    return isinstance(node, ast.Name | ast.Constant) or ast.unparse(node) in ("[]", "{}", "()")


def is_packed_assignment(node: ast.AST) -> bool:
    if not isinstance(node, ast.Assign):
        return False
    target = node.targets[0]
    if not isinstance(target, ast.Tuple | ast.List) or not isinstance(node.value, ast.Tuple | ast.List):
        return False
    is_swap = sorted(map(ast.unparse, target.elts)) == sorted(map(ast.unparse, node.value.elts))
    return not is_swap and not all(map(is_simple_value, node.value.elts))


def is_nested_conditional(node: ast.AST) -> bool:
    return isinstance(node, ast.IfExp) and sum(isinstance(inner, ast.IfExp) for inner in ast.walk(node)) > 1


def packed_lines(source: str) -> list[int]:
    nodes = ast.walk(ast.parse(source))
    return [node.lineno for node in nodes if is_packed_assignment(node) or is_nested_conditional(node)]


@pytest.mark.parametrize(
    ("source", "is_packed"),
    [
        ("a, b = f(), g()", True),
        ("a, b = x.low, x.high", True),
        ("self.a, b = 0, f()", True),
        ("a = 1 if x else 2 if y else 3", True),
        ("a = f(1 if x else 2) if y else 3", True),
        ("a[0], a[1] = a[1], a[0]", False),
        ("low, high, rows = -1, limit, []", False),
        ("a, b = f()", False),
        ("a = f(1 if x else 2, 3 if y else 4)", False),
    ],
)
def test_a_packed_line_is_recognised(source: str, is_packed: bool) -> None:
    assert bool(packed_lines(source)) is is_packed


def test_no_file_has_a_packed_assignment_or_a_nested_conditional_expression() -> None:
    files = [file for file in tracked() if file.suffix == ".py" and file.parts[0] != "fixtures"]
    assert [f"{file}:{line}" for file in files for line in packed_lines(text_of(file))] == []


def test_no_top_level_package_but_archlint() -> None:
    packages = {file.parts[0] for file in tracked() if file.name == "__init__.py"}
    tops = packages - {"examples"}  # which hold distributions of their own
    assert tops <= set(INSTALLED)
    assert {folder.split("/")[0] for folder in folders_of_the_wheel()} == {"archlint"}


def test_checks_and_schemas_are_links_inside_the_package() -> None:
    for name in ("checks", "schemas"):
        assert (ROOT / "archlint" / name).resolve() == ROOT / name


def files_with_tests(package: str) -> list[Path]:
    """Return the test files of a package, relative to `tests`. Properties over the whole package are left out."""
    folder = Path("tests", package)
    files = [file for file in tracked() if file.is_relative_to(folder) and file.match("test_*.py")]
    return [file.relative_to("tests") for file in files if file.parent != folder / "properties"]


@pytest.mark.parametrize("package", ["analysis", "checks", "cli", "engine", "gate", "importers", "queries", "report"])
def test_the_folders_of_tests_mirror_the_source(package: str) -> None:
    folders = {file.parent for file in files_with_tests(package)}
    assert folders
    assert [folder for folder in folders if not (ROOT / "archlint" / folder / "__init__.py").is_file()] == []


def test_no_tracked_file_names_a_path_of_a_machine() -> None:
    named = [f"{file}: {found.group()}" for file in tracked() for found in MACHINE_PATH.finditer(text_of(file))]
    assert named == []


def test_each_threat_has_a_test_that_exists() -> None:
    _, *rows = (line.split("\t") for line in text_of(Path("tests/threats.tsv")).splitlines())
    assert len(rows) > 10
    for threat, _, address in rows:
        file, _, test = address.partition("::")
        functions = [node.name for node in ast.parse(text_of(Path(file))).body if isinstance(node, ast.FunctionDef)]
        assert test in functions, threat


MAY_READ_DRAFTED = {
    "archlint/engine/questions/gaps.py:gaps": "orders the questions of the whole system",
    "archlint/engine/questions/gaps.py:_questions_on_users": "no unused component is reported in such a system",
    "archlint/engine/reporting/building.py:_shorten_queue_names": "only shortens names in a finished message",
    "archlint/engine/reporting/building.py:_related_places": "skips work that only relocation needs",
    "archlint/engine/running/mentions.py:mentioned_in": "loads the checks of live manifests",
    "archlint/engine/suppression/ignores.py:commented_manifest": "a merged tree has other paths than the text",
    "archlint/engine/system_checks.py:_origins": "skips work if no value has an origin",
}
OTHER_OWNERS_OF_DRAFTED = ("self", "report", "layers", "copy", "merge", "cached", "_now")
"""Endings of the expressions whose `drafted` belongs to another class."""


def reads_drafted(node: ast.AST) -> bool:
    if not isinstance(node, ast.Attribute) or node.attr != "drafted":
        return False
    return not ast.unparse(node.value).endswith(OTHER_OWNERS_OF_DRAFTED)


def test_only_listed_functions_ask_whether_a_whole_system_is_imported() -> None:
    """A verdict or a fix must ask the element: `is_imported` or `has_imported(field)`."""
    readers = set()
    for file in tracked():
        if file.parts[0] in INSTALLED and file.suffix == ".py" and ".drafted" in text_of(file):
            for node in ast.walk(ast.parse(text_of(file))):
                if isinstance(node, ast.FunctionDef) and any(map(reads_drafted, ast.walk(node))):
                    readers.add(f"{file.as_posix()}:{node.name}")
    assert readers == MAY_READ_DRAFTED.keys()


def test_no_class_of_the_gate_shares_its_name() -> None:
    """A search for the name then finds it once."""
    files_by_name: dict[str, list[Path]] = {}
    for file in (file for file in tracked() if file.suffix == ".py"):
        for name in re.findall(r"(?m)^ *class _?(\w+)[(:]", text_of(file)):
            files_by_name.setdefault(name, []).append(file)
    in_gate = {
        name: files
        for name, files in files_by_name.items()
        if any(file.is_relative_to("archlint/gate") for file in files)
    }
    assert in_gate
    assert {name: files for name, files in in_gate.items() if len(files) > 1} == {}
