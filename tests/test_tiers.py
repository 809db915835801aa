"""The tiers share out all cases, and a sample is stable."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.tiers import sample, tier_of

IDS = [f"test_sweep[{number}]" for number in range(40)]
MARKED = """
import pytest

pytestmark = pytest.mark.tier("ci")

def test_of_the_file(): ...

@pytest.mark.tier("test")
@pytest.mark.parametrize("size", [1, pytest.param(1000, marks=pytest.mark.tier("all"))])
def test_sizes(size): ...

@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("seed", range(8))
def test_sweep(seed): ...
"""


def test_a_sample_depends_on_the_seed_and_not_on_the_order():
    assert len(sample(IDS, 8, "0")) == 5
    assert sample(IDS, 8, "0") == sample(reversed(IDS), 8, "0")
    assert set(sample(IDS, 8, "0")) != set(sample(IDS, 8, "7"))


def test_a_new_case_takes_the_place_of_at_most_one():
    for new in range(40, 80):
        assert len(set(sample(IDS, 8, "0")) - set(sample([*IDS[1:], f"test_sweep[{new}]"], 8, "0"))) <= 1


def test_each_sweep_keeps_a_case():
    assert len(sample(IDS[:2], 100, "0")) == 1


@pytest.mark.parametrize("mark", [pytest.mark.tier("slow"), pytest.mark.tier(), pytest.mark.tier("ci", sample=3)])
def test_a_wrong_mark_is_refused(mark):
    with pytest.raises(pytest.UsageError, match="write tier"):
        tier_of(mark.mark)


@pytest.mark.tier("ci")
def test_the_tiers_share_out_all_cases(tmp_path):
    (tmp_path / "test_marked.py").write_text(MARKED)
    (tmp_path / "pytest.ini").write_text("[pytest]\nmarkers = tier\n")
    (tmp_path / "test_plain.py").write_text("def test_plain(): ...\n")
    support = Path(__file__).with_name("support")

    def collected(*options):
        command = [sys.executable, "-m", "pytest", "-p", "tiers", "--collect-only", "-q", *options]
        environment = os.environ | {"PYTHONPATH": str(support), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        environment.pop("PYTEST_ADDOPTS", None)  # `-v` would change the format of the list
        output = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=True)
        return [line.partition("::")[2] for line in output.stdout.splitlines() if "::" in line]

    quick, ci, rest = (collected("--tier", name) for name in ("test", "ci", "all"))
    assert quick == ["test_sizes[1]", "test_plain"]
    assert [name.partition("[")[0] for name in ci] == ["test_of_the_file", "test_sweep", "test_sweep"]
    assert "test_sizes[1000]" in rest
    assert len({*quick, *ci, *rest}) == len(quick + ci + rest) == 12
    assert collected("--tier", "ci", "--seed", "7") != ci
