"""What holds for the whole run of the tests."""

import gc
import os
import subprocess
import sys
from collections import Counter
from functools import cache
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings
from hypothesis.internal.conjecture import providers

import archlint
from archlint.engine import plugins
from archlint.engine.running import visiting
from archlint.files import keys
from archlint.knowledge import catalogue

LONG = (
    # They install archlint.
    "packaging/test_pre_commit.py", "packaging/test_recipes.py", "packaging/test_wheel.py", "packaging/test_compare.py",
    "packaging/test_stages.py", "knowledge/test_adding_a_technology.py",
    # They start many processes, or make many commits.
    "cli/test_account.py", "cli/test_answers.py", "cli/test_foreign_repository.py", "cli/test_formats.py",
    "cli/test_kept_drafts.py", "cli/test_main.py", "cli/test_no_file_is_lost.py",
    "cli/test_productions.py", "cli/test_reports.py", "engine/test_session.py",
    "cli/test_cuts.py", "cli/test_fixes.py", "cli/test_fixes_in_files.py", "cli/test_live_manifest.py",
    "cli/test_weakened_safeguards.py", "cli/test_teams.py",
    "cli/test_quiet_harm.py", "cli/test_repository_states.py",
    # They try one property on many cases.
    "checks/test_every_ceiling.py", "checks/test_hiding_additions.py", "cli/test_gate_properties.py",
    "checks/test_fix_trials.py", "checks/test_every_field.py",
    "cli/test_no_secret_is_printed.py", "decision/test_design.py", "engine/test_extremes.py", "engine/test_growth.py",
    "importers/test_secrets.py", "importers/test_unknown_risks.py", "importers/test_unknown_values.py",
    "queries/test_generated_systems.py", "queries/test_many_flows.py", "queries/test_proofs.py",
    "queries/test_walls_and_checks.py", "report/test_review_page.py", "decision/test_kinds.py",
    "engine/caching/test_random_edits.py",
    # They compare a formula with a simulation, or with trying all cases.
    "analysis/test_cuts.py", "analysis/test_diagram.py", "analysis/test_queue_simulation.py",
    "analysis/test_recovery.py", "analysis/test_skew.py", "analysis/test_union_bound.py",
    # They run into time limits.
    "engine/rule_files/test_file.py", "tests/test_patterns.py",
)  # fmt: skip
"""All tests of these files have the mark `long`. A single test of another file can have it too.

`make test` covers the three uses, so these are never listed: packaging/test_hook_for_changes.py for the hook,
cli/test_gate.py and cli/test_right_stops.py for the gate, cli/test_repositories.py for the audit.
"""

# No test has a clock: on a busy machine these two fail tests that are right. Each run draws the same examples.
settings.register_profile("no-clock", deadline=None, derandomize=True, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("no-clock")
# Hypothesis mixes in the constants of local modules. The examples would depend on what earlier tests have imported.
providers.is_local_module_file = lambda path: False


def pytest_configure() -> None:
    """Twenty thousand collected tests make each full collection slow; with the usual threshold there are hundreds."""
    os.environ["ARCHLINT_NO_CACHE"] = "1"  # the tests of the cache have folders of their own
    os.environ["ARCHLINT_TODAY"] = "2026-12-29"  # waivers and the support of versions end, and prices age
    os.environ["COLUMNS"] = ""  # readline exports 80, at which reports of child processes would wrap
    gc.set_threshold(5_000, 100, 100)
    visiting.NOTHING_TO_COMPUTE = ()  # a division by zero is a fault; test_extremes.py allows it again
    plugins._entry_points_in_folder = read_once(plugins._entry_points_in_folder, sys.path)
    keys._file_stats = read_once(keys._file_stats, archlint.__path__)


def read_once(read, folders):
    """Each run lists the libraries and archlint's own files. No test changes these; other folders are read again."""
    lasting, kept = set(folders), cache(lambda folder: tuple(read(folder)))
    return lambda folder: kept(folder) if folder in lasting else read(folder)


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Some long files do much of their work while they are collected."""
    if "not long" in config.option.markexpr and collection_path.as_posix().endswith(LONG):
        return True
    return None


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Marks the long ones. Of a test that is marked `sampled`, two cases in three count as slow."""
    seen: Counter[str] = Counter()
    for item in items:
        if item.nodeid.partition("::")[0].endswith(LONG):
            item.add_marker(pytest.mark.long)
        if item.get_closest_marker("sampled"):
            test = item.nodeid.partition("[")[0]
            if seen[test] % 3:
                item.add_marker(pytest.mark.slow)
            seen[test] += 1


def pytest_collection_finish() -> None:
    gc.collect()
    gc.freeze()


@pytest.fixture(scope="session")
def wheel(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The wheel, with its `sources` next to it. The first worker that needs it builds it for all."""
    import fcntl

    own_folder = tmp_path_factory.getbasetemp()
    folder = (own_folder.parent if "PYTEST_XDIST_WORKER" in os.environ else own_folder) / "wheel"
    with folder.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not any(folder.glob("*.whl")):
            subprocess.run([sys.executable, Path(__file__).parents[1] / "tools" / "wheel.py", folder], check=True)
    return next(folder.glob("*.whl"))


@pytest.fixture
def nothing_read(monkeypatch: pytest.MonkeyPatch) -> None:
    """As in a new process: no built-in knowledge has been read. Other tests keep what they have."""
    for name in ("_built_in_technology", "_load_blocks", "_load_laws", "_load_failure_rates"):
        monkeypatch.setattr(catalogue, name, cache(getattr(catalogue, name).__wrapped__))
