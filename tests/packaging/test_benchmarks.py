"""The benchmark runs and finds what it seeds; how long anything takes is no matter of a test."""

from __future__ import annotations

import datetime
import json
import re
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from archlint.cli.main import main
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.manifest.loading import load
from benchmarks import citations, productions, slowdown
from benchmarks.gate import GATE, edit
from benchmarks.generate import TODAY
from benchmarks.run import ORDINARY, ORDINARY_SERVICES, BenchmarkError
from benchmarks.shape_manifests import SHAPES
from benchmarks.shapes import ALL_SHAPES, FORMATS
from benchmarks.waiting import check

ROOT = Path(__file__).resolve().parents[2]


def generated(services: int, *shape: str) -> str:
    command = [sys.executable, "-m", "benchmarks.generate", str(services), *shape]
    return subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout


def test_the_generator_writes_the_same_bytes_every_time() -> None:
    assert generated(30) == generated(30)


def test_the_generator_writes_as_many_services_as_asked_for() -> None:
    document = yaml.load(generated(30), Loader=yaml.CSafeLoader)
    assert len(document["services"]) == 30


@pytest.mark.parametrize("shape", SHAPES)
def test_every_shape_is_a_valid_manifest_of_its_size(shape: str) -> None:
    loaded = load(SHAPES[shape](100).encode(), f"{shape}.archlint.yaml")
    assert loaded.problems == ()
    assert loaded.manifest is not None
    assert len(loaded.manifest.services) == 100


def test_the_ordinary_manifest_has_findings_of_the_three_risks() -> None:
    report = run(Request(today=datetime.date.fromisoformat(TODAY), paths=(str(ORDINARY),)))
    assert {"PRM070", "LAW120", "LAW133", "LAW022"} <= {finding.code for finding in report.findings}
    assert len(yaml.safe_load(ORDINARY.read_text("utf-8"))["services"]) == ORDINARY_SERVICES


@pytest.mark.tier("ci")
def test_the_edit_of_a_chart_reaches_all_productions_of_the_benchmark(tmp_path: Path) -> None:
    folder = tmp_path / "repository"
    productions.write_repository(folder, charts=2, environments=6)
    _, name, old, new, _ = productions.CHANGES[3]
    edit(folder, f"charts/shop0/{name}", old, new)
    report = json.loads(check(folder, *GATE, "--format", "json").output)
    new_findings = [finding for finding in report["findings"] if not finding["suppressed"]]
    (single_point,) = (finding for finding in new_findings if finding["code"] == "LAW120")
    assert "(in 'prod-1' and 'prod-2')" in single_point["message"]


def test_the_generator_writes_a_shape() -> None:
    assert generated(10, "chain") == generated(10, "chain") == SHAPES["chain"](10)


@pytest.mark.tier("ci")
def test_the_growth_of_a_shape_is_measured() -> None:
    command = [sys.executable, "-m", "benchmarks.shapes", "chain", "--services", "100", "--rounds", "1"]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert result.returncode == 0, result.stderr
    assert all(f"| chain | {format} |" in result.stdout for format in FORMATS)


@pytest.mark.tier("ci", one_in=14)
@pytest.mark.parametrize("services", [10, 100])
@pytest.mark.parametrize("shape", ALL_SHAPES)
def test_every_shape_gets_the_reports_that_are_measured(shape: str, services: int, tmp_path: Path) -> None:
    file = tmp_path / "archlint.yaml"
    file.write_text(ALL_SHAPES[shape](services), encoding="utf-8")
    outputs = [f"--output={format}={tmp_path / format}" for format in FORMATS]
    assert main(["check", str(file), "--today", TODAY, "--exit-zero", *outputs]) == 0
    assert all((tmp_path / format).read_text(encoding="utf-8") for format in FORMATS)


@pytest.mark.tier("all")
def test_the_workloads_run() -> None:
    command = [sys.executable, "-m", "benchmarks.workloads", "--tenth"]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert result.returncode == 0, result.stderr
    assert "| ring of 30 systems" in result.stdout


@pytest.mark.tier("all")
def test_the_benchmark_runs() -> None:
    command = [sys.executable, "-m", "benchmarks.run", "--smoke"]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert result.returncode == 0, result.stderr
    assert "| archlint check |" in result.stdout


@pytest.mark.tier("ci")
def test_the_large_cited_file_has_five_verified_values(tmp_path: Path) -> None:
    citations.write_large_repository(tmp_path / "large", cites_code=True)
    assert (tmp_path / "large" / "billing.py").read_text().count("\n") == 3000
    assert b"5 verified" in check(tmp_path / "large").output


@pytest.mark.tier("ci")
def test_the_cases_with_citations_pass_or_block_as_without_them(tmp_path: Path) -> None:
    folders = tmp_path / "cited", tmp_path / "plain"
    citations.write_repository(folders[0], cites_code=True, commits=2)
    citations.write_repository(folders[1], cites_code=False, commits=2)
    have_findings = []
    for *edits, _ in citations.CASES.values():
        for folder, change in zip(folders, edits, strict=True):
            citations.apply(change, folder)
            have_findings.append(bool(re.search(rb"CHG010|PRM070", check(folder, *citations.GATE).output)))
    assert have_findings == [False, False, False, False, True, True]


@pytest.mark.parametrize(
    ("ratios", "options", "exit_code"),
    [
        ([1.06, 1.06, 1.0], ["--check"], 1),
        ([1.04, 1.04, 1.5], ["--check"], 0),
        ([0.5, 0.5, 0.5], ["--check"], 0),
        ([1.06, 1.06, 1.0], [], 0),
    ],
)
def test_check_fails_if_the_median_of_one_workload_is_over_5_percent_slower(ratios, options, exit_code, monkeypatch):
    by_workload = iter([[1.0], ratios])
    monkeypatch.setattr(slowdown, "measure_ratios", lambda *_: next(by_workload, [1.0]))
    monkeypatch.setattr(slowdown, "resolve_commit", lambda name: name)
    monkeypatch.setattr(slowdown, "checkout", lambda _, folder: folder)
    monkeypatch.setattr(slowdown, "environment", lambda folder, *_: folder)
    assert slowdown.main([*options, "main"]) == exit_code


def test_a_commit_that_git_does_not_have_is_an_error(capsys) -> None:
    assert slowdown.main(["--check", "no-such-commit"]) == 2
    assert "no-such-commit" in capsys.readouterr().err


def test_a_program_that_fails_does_not_count_as_fast() -> None:
    workload = slowdown.Workload("nothing", (), lambda _: None, rounds=1)
    with pytest.raises(BenchmarkError, match="out of order"):
        slowdown.measure_ratios(
            workload, [sys.executable, "-c", "pass"], [sys.executable, "-c", "exit('out of order')"]
        )


def test_each_round_has_a_new_edit_and_each_program_keeps_its_cache(tmp_path: Path) -> None:
    log = tmp_path / "log"
    script = f'printf "$0$(cat edit) " >> "$XDG_CACHE_HOME/seen"; cp "$XDG_CACHE_HOME/seen" "{log}-$0"'
    workload = slowdown.Workload(
        "edits", (), lambda _: None, rounds=2, edit=lambda folder, number: (folder / "edit").write_text(str(number))
    )
    assert len(slowdown.measure_ratios(workload, ["sh", "-c", script, "a"], ["sh", "-c", script, "b"])) == 2
    assert [Path(f"{log}-{side}").read_text() for side in "ab"] == ["a1 a2 a3 ", "b1 b2 b3 "]


@pytest.mark.tier("all")
@pytest.mark.parametrize("workload", slowdown.WORKLOADS, ids=lambda workload: workload.name)
def test_each_workload_of_the_comparison_runs(workload: slowdown.Workload) -> None:
    program = [sys.executable, "-m", "archlint"]
    assert len(slowdown.measure_ratios(replace(workload, rounds=1), program, program)) == 1
