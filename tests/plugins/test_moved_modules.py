"""The old path of a moved module gives the same objects as its new path."""

import re
import subprocess
import sys
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from pkgutil import walk_packages

import pytest

from archlint.compat.moved import MOVED, MOVED_PACKAGES, RENAMED

ROOT = Path(__file__).parents[2]


def is_current(path):
    source = ROOT.joinpath(*path.split("."))
    return source.with_suffix(".py").is_file() or (source / "__init__.py").is_file()


@pytest.mark.tier("ci")
def test_each_old_module_has_the_objects_of_its_replacement():
    for old_path, new_path in MOVED.items():
        old = import_module(old_path)
        new = import_module(new_path)
        for name, value in vars(new).items():
            if getattr(value, "__module__", None) == new_path and name not in RENAMED.get(old_path, ()):
                assert getattr(old, name) is value, f"{old_path}.{name}"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("old_package", "new_package"), MOVED_PACKAGES.items())
def test_a_renamed_package_loads_no_module_twice(old_package, new_package):
    found = walk_packages(import_module(new_package).__path__, f"{new_package}.")
    paths = [module.name for module in found if not module.ispkg]
    assert paths
    for path in paths:
        assert import_module(old_package + path.removeprefix(new_package)).__name__ == path


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "statement",
    [
        "from archlint.engine.comparing import gate",
        "from archlint.engine.comparing.accounting.changed_files import ChangedFileVerdicts",
        "from archlint.queries.walls import CapacityLimit",
        "from archlint.analysis.load import hot_keys; hot_keys.hot_key",
        "from archlint.checks.timeouts import no_timeout, timeout_advice",
        "import archlint.manifest.routes; archlint.manifest.routes.RouteError",
    ],
)
def test_an_old_path_works_as_the_first_import(statement):
    subprocess.run([sys.executable, "-W", "error", "-c", statement], check=True)


def test_a_renamed_package_has_no_module_that_its_replacement_lacks():
    assert find_spec("archlint.engine.comparing.unheard_of") is None


@pytest.mark.tier("ci")
def test_archlint_itself_uses_no_old_path():
    """This includes paths in strings, such as the table of commands, which mypy doesn't check."""
    old_paths = tuple(f"{path}." for path in (*MOVED, *MOVED_PACKAGES) if not is_current(path))
    sources = {file.resolve() for folder in ("archlint", "checks") for file in (ROOT / folder).rglob("*.py")}
    for file in sorted(sources - {ROOT.resolve() / "archlint/compat/moved.py"}):
        paths = re.findall(r"archlint(?:\.\w+)+", file.read_text("utf-8"))
        assert [path for path in paths if f"{path}.".startswith(old_paths)] == [], file
