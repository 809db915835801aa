"""The tiers and their shards share out all cases, and a sample is stable."""

import argparse
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.gate.repository import commit
from tests.support.tiers import checked_shard, sample, tier_of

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


@pytest.fixture
def run_pytest(tmp_path):
    """Return a function that runs pytest with our plugins on a small project."""
    (tmp_path / "test_marked.py").write_text(MARKED)
    (tmp_path / "pytest.ini").write_text("[pytest]\nmarkers = tier\n")
    (tmp_path / "test_plain.py").write_text("def test_plain(): ...\n")
    support = Path(__file__).with_name("support")
    environment = os.environ | {"PYTHONPATH": str(support), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    environment.pop("PYTEST_ADDOPTS", None)  # `-v` would change the format of the list

    def run(*options):
        command = [sys.executable, "-m", "pytest", "-p", "tiers", "-p", "durations", "-q", *options]
        return subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True)

    return run


@pytest.fixture
def collected(run_pytest):
    def names(*options):
        result = run_pytest("--collect-only", *options)
        assert result.returncode == 0, result.stdout + result.stderr
        return [line.partition("::")[2] for line in result.stdout.splitlines() if "::" in line]

    return names


@pytest.mark.tier("ci")
def test_the_tiers_share_out_all_cases(collected):
    quick, ci, rest = (collected("--tier", name) for name in ("test", "ci", "all"))
    assert quick == ["test_sizes[1]", "test_plain"]
    assert [name.partition("[")[0] for name in ci] == ["test_of_the_file", "test_sweep", "test_sweep"]
    assert "test_sizes[1000]" in rest
    assert len({*quick, *ci, *rest}) == len(quick + ci + rest) == 12
    assert collected("--tier", "ci", "--seed", "7") != ci


@pytest.mark.tier("ci")
@pytest.mark.parametrize("tier", [(), ("--tier", "ci")], ids=["all", "sample"])
def test_each_case_is_in_exactly_one_shard(collected, tier):
    shards = [collected(*tier, "--shard", f"{number}/3") for number in (1, 2, 3)]
    assert sorted(name for shard in shards for name in shard) == sorted(collected(*tier))


@pytest.mark.tier("ci")
def test_shards_split_a_sweep_and_keep_the_rest_of_its_file_together(collected):
    shards = [set(collected("--shard", f"{number}/2")) for number in (1, 2)]
    assert all(any(name.startswith("test_sweep") for name in shard) for shard in shards)
    assert any(shard >= {"test_of_the_file", "test_sizes[1]"} for shard in shards)


@pytest.mark.tier("ci")
def test_an_empty_shard_passes_but_an_empty_run_fails(run_pytest):
    assert [run_pytest("test_plain.py", "--shard", shard).returncode for shard in ("1/2", "2/2")] == [0, 0]
    assert run_pytest("test_plain.py", "--tier", "all").returncode == pytest.ExitCode.NO_TESTS_COLLECTED


@pytest.mark.parametrize("text", ["0/3", "4/3", "1/0", "2", "a/b", "-1/3", ""])
def test_a_wrong_shard_is_rejected(text):
    with pytest.raises(argparse.ArgumentTypeError, match="write K/N"):
        checked_shard(text)


@pytest.mark.tier("ci")
def test_a_failed_run_names_its_seed(run_pytest, tmp_path):
    (tmp_path / "test_plain.py").write_text("def test_plain(): assert False\n")
    assert "--last-failed --seed 41" in run_pytest("--seed", "41").stdout


@pytest.mark.tier("ci")
@pytest.mark.usefixtures("repository")
def test_durations_are_recorded_per_file_with_the_commit(run_pytest):
    commit({"test_plain.py": "def test_plain(): ...\n", "test_two.py": "def test_a(): ...\ndef test_b(): ...\n"})
    head = subprocess.check_output(["git", "rev-parse", "--short", "HEAD"], text=True).strip()
    file = Path("build", "times.tsv").absolute()
    run_pytest(Path.cwd(), "--rootdir", Path.cwd(), "-p", "xdist.plugin", "-n", "2", f"--durations-file={file}")
    heading, _, *rows = file.read_text(encoding="utf-8").splitlines()
    assert f"commit {head}," in heading
    assert sorted(row.split("\t")[:2] for row in rows) == [["test_plain.py", "1"], ["test_two.py", "2"]]
