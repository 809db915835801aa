"""tools/compare.py, on this build and on a copy of it with one change."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).resolve().parents[2]
RISKY = ROOT / "fixtures/checks/LAW120/risky.yaml"


def compare(*arguments):
    command = [sys.executable, str(ROOT / "tools/compare.py"), *map(str, arguments)]
    return subprocess.run(command, capture_output=True, text=True)


def test_a_build_equals_itself():
    done = compare(ROOT, ROOT, ROOT / "examples/bookshop", "--messages")
    assert (done.returncode, done.stdout.split(" in ")[0]) == (0, "0 differences")


def test_a_finding_that_went_is_printed_under_its_check(tmp_path):
    shutil.copytree(ROOT / "archlint", tmp_path / "build/archlint")
    with open(tmp_path / "build/archlint/cli/main.py", "a") as main:
        main.write("\n_main = main\nmain = lambda arguments: _main([*arguments, '--ignore', 'LAW120'])\n")
    (tmp_path / "systems").mkdir()
    shutil.copy(RISKY, tmp_path / "systems")
    done = compare(ROOT, tmp_path / "build", tmp_path / "systems")
    assert done.returncode == 1
    assert "LAW120: 0 came, 1 went\n  - systems/risky.yaml: warning risky.yaml:10 services.prices" in done.stdout


def test_an_unknown_build_is_named(tmp_path):
    done = compare("no-such-build", ROOT, tmp_path)
    assert (done.returncode, done.stderr) == (1, "no-such-build is neither a checkout of archlint nor a revision\n")
