"""docs/contributing/add-a-technology.md says all that a new technology needs: its steps, done in a copy, are enough."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).parents[2]
COPIED = (
    "archlint",
    "checks",
    "schemas",
    "tools",
    "docs",
    "tests/knowledge",
    "tests/support",
    "fixtures/technologies",
    "fixtures/incidents",
)
TEXT = (ROOT / "docs/contributing/add-a-technology.md").read_text("utf-8")
FILE, RISKY, EXPECTED = re.findall(r"```yaml\n(.*?)```", TEXT, re.DOTALL)


def run(folder, *arguments):
    environment = {**os.environ, "PYTHONPATH": str(folder)}
    result = subprocess.run(
        [sys.executable, *arguments], cwd=folder, env=environment, capture_output=True, text=True, check=False
    )
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


@pytest.fixture(scope="module")
def copy(tmp_path_factory):
    """The repository with the files of the text, after `make schemas`."""
    folder = tmp_path_factory.mktemp("clone")
    for name in COPIED:
        # Bytecode is copied too, but not what another process is still writing.
        shutil.copytree(ROOT / name, folder / name, symlinks=True, ignore=shutil.ignore_patterns("*.pyc.*"))
    shutil.copy(ROOT / "pyproject.toml", folder)
    fixtures = folder / "fixtures" / "technologies" / "tidepool"
    fixtures.mkdir()
    (folder / "archlint" / "knowledge" / "technologies" / "tidepool.yaml").write_text(FILE, "utf-8")
    (fixtures / "risky.yaml").write_text(RISKY, "utf-8")
    (fixtures / "risky.expected.yaml").write_text(EXPECTED, "utf-8")
    (fixtures / "safe.yaml").write_text(RISKY.replace("size: 300", "size: 140"), "utf-8")
    assert "$(BIN)/python tools/schemas.py" in (ROOT / "Makefile").read_text("utf-8")
    run(folder, "tools/schemas.py")
    return folder


def test_the_text_names_each_file_and_command():
    for named in ("technologies/tidepool.yaml", "make schemas", "archlint explain tidepool", "pytest tests/knowledge"):
        assert named in TEXT


def test_the_paths_that_the_text_and_the_measures_name_exist():
    measures = (ROOT / "archlint" / "knowledge" / "measures.py").read_text("utf-8")
    paths = re.findall(r"`((?:archlint|checks|schemas|share|tests)/[^`]*)`", TEXT + measures)
    assert [path for path in paths if not (ROOT / path).exists()] == ["archlint/knowledge/technologies/tidepool.yaml"]


def test_only_the_tables_change_and_only_by_the_new_technology(copy):
    before = {path.relative_to(ROOT): path for name in COPIED for path in (ROOT / name).rglob("*.*") if path.is_file()}
    changed = [
        name
        for name, path in before.items()
        if path.parent.name != "__pycache__" and path.read_bytes() != (copy / name).read_bytes()
    ]
    assert sorted({path.name for path in changed}) == ["known_keys.py", "known_names.py", "known_signs.py"]
    for name in changed:
        added = set((copy / name).read_text("utf-8").splitlines()) - set(before[name].read_text("utf-8").splitlines())
        assert added
        assert all("tidepool" in line for line in added)
    assert (copy / "archlint" / "knowledge" / "compiled" / "tidepool.json").exists()
    assert all(f"`{name}`" in TEXT for name in ("known_names.py", "known_signs.py", "compiled/tidepool.json"))


def test_the_page_shows_what_the_file_says(copy):
    page = run(copy, "-m", "archlint", "explain", "tidepool-server")
    assert "Tidepool (tidepool)" in page
    assert "at most 20,000 connections per server (default of `max-clients`)" in page


def arguments_after(program):
    """Return the arguments of the command that the text shows on a line of its own."""
    (arguments,) = re.findall(rf"(?m)^    \.venv/bin/{program} (.+)$", TEXT)
    return arguments.split()


def test_the_command_shows_what_the_expected_file_needs(copy):
    report = json.loads(run(copy, "-m", "archlint", *arguments_after("archlint")))
    (finding,) = (finding for finding in report["findings"] if finding["severity"] != "info")
    (expected,) = yaml.safe_load(EXPECTED)["findings"]
    assert finding["path"] == expected["route"]
    assert all(finding[key] == expected[key] for key in ("code", "line", "severity"))
    assert expected["message"] in finding["message"]


@pytest.mark.tier("all")
def test_the_quick_command_tests_the_file_its_limit_and_both_examples(copy):
    output = run(copy, *arguments_after("python"), "-rp", "-p", "no:cacheprovider")
    assert set(re.findall(r"(?m)^PASSED \S+::(\w+)", output)) >= {
        "test_a_technology_validates",
        "test_a_compiled_file_holds_what_the_yaml_says",
        "test_a_manifest_that_passes_a_limit_gets_its_finding",
        "test_a_breached_limit_gets_its_finding",
        "test_a_near_miss_is_judged_and_silent",
    }


@pytest.mark.tier("all")
def test_the_tests_of_technologies_pass_with_it(copy):
    tests = ("tests/knowledge/test_technologies.py", "tests/knowledge/test_technology_fixtures.py")
    passed = run(copy, "-m", "pytest", "-q", "-p", "no:cacheprovider", *tests, "-k", "tidepool or name or fixtures_are")
    assert "failed" not in passed


def test_make_schemas_reports_an_unknown_unit_with_its_place(copy):
    file = copy / "archlint" / "knowledge" / "technologies" / "abacus.yaml"
    file.write_text("slug: abacus\nname: A\nkinds: [datastore]\nsettings: [{key: k, unit: parsecs}]\n", "utf-8")
    try:
        with pytest.raises(AssertionError, match=r"^error: .*abacus.yaml:4:27: "):
            run(copy, "tools/schemas.py")
    finally:
        file.unlink()
