"""The engine knows no check: not by its code, its family, its name or one of its rules. It asks for traits."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pytest

from archlint import engine, gate
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.registration import load_registry
from archlint.knowledge import parsing

FOLDERS = [Path(package.__file__).parent for package in (engine, gate)]
ERRORS = "findings/manifest_errors.py"
CODE = re.compile(r"\b[A-Z]{3}[0-9]{3}\b")
ADVICE = ("configuration/keys.py", "only LIM005 forecasts growth, so set its `months` option under `checks`")
"""A message that tells users where an option is. Nothing is decided by it."""


def strings_in(source):
    """Return the strings of a module, also the parts of f-strings, but no docstrings."""
    tree = ast.parse(source)
    docstrings = {node.value for node in ast.walk(tree) if isinstance(node, ast.Expr)}
    constants = (node for node in ast.walk(tree) if isinstance(node, ast.Constant) and node not in docstrings)
    return [node.value for node in constants if isinstance(node.value, str)]


@pytest.fixture(scope="module")
def names_a_check():
    checks = load_registry(deferred=True).checks
    families = "|".join(sorted({check.code[:3] for check in checks}))
    prefix = re.compile(f"({families})[0-9]*")
    # A rule of one word, such as `mount`, is also a plain word.
    names = {name for check in checks for name in (check.name, *check.rules) if "-" in name}
    return lambda text: bool(CODE.search(text) or prefix.fullmatch(text) or text in names)


@pytest.fixture(scope="module")
def strings():
    """Each string of the engine and the gate, with its file."""
    files = {file: file.relative_to(folder).as_posix() for folder in FOLDERS for file in sorted(folder.rglob("*.py"))}
    return [(name, text) for file, name in files.items() for text in strings_in(file.read_bytes())]


@pytest.mark.tier("ci")
def test_the_engine_names_no_check(strings, names_a_check):
    named = [(file, text) for file, text in strings if file != ERRORS and names_a_check(text)]
    assert named == [ADVICE]


@pytest.mark.tier("ci")
def test_only_the_errors_of_the_engine_have_their_codes_in_it(strings):
    codes = [text for file, text in strings if file == ERRORS and CODE.fullmatch(text)]
    assert sorted(codes) == sorted(MANIFEST_ERRORS)


def test_the_engine_reads_no_list_of_checks_from_a_table(strings):
    """`format_fixes.tsv` has sentences for each deployment format, and the engine looks one up for any finding."""
    tables = {text for _, text in strings if text.endswith(".tsv")}
    with_codes = [table for table in sorted(tables) if any(CODE.match(row[0]) for row in parsing.rows_of(table))]
    assert with_codes == ["format_fixes.tsv"]


@pytest.mark.parametrize(
    ("source", "is_named"),
    [
        ('is_single = code == "LAW120"', True),
        ('codes = "LAW120 LAW121".split()', True),
        ('selector = f"LIM190/{rule}"', True),
        ('is_change = code.startswith("CHG")', True),
        ('is_ceiling = code.startswith("LIM00")', True),
        ('is_single = name == "single-point-of-failure"', True),
        ('is_cut = rule == "lower-limit"', True),
        ('def selector():\n    """Return a selector such as `LIM190/cpu-limit`."""', False),
        ('everything = "ALL"', False),
    ],
)
def test_each_way_to_name_a_check_is_seen(source, is_named, names_a_check):
    assert any(map(names_a_check, strings_in(source))) == is_named
