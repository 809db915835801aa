"""What holds for the whole run of the tests."""

import gc
import os
import subprocess
import sys
from functools import cache
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings
from hypothesis.internal.conjecture import providers
from hypothesis.internal.entropy import deterministic_PRNG

import archlint
from archlint.engine.registry import plugins
from archlint.engine.running import visiting
from archlint.files import ci, keys
from archlint.knowledge import catalogue

pytest.register_assert_rewrite("tests.support")
pytest_plugins = [
    "tests.support.answers",
    "tests.support.command_line",
    "tests.support.durations",
    "tests.support.gate.repository",
    "tests.support.gate.running",
    "tests.support.needs",
    "tests.support.teams",
    "tests.support.temporary_files",
    "tests.support.tiers",
]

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
    for name in ("ARCHLINT_FORMAT", "NO_COLOR", "FORCE_COLOR"):  # they would change what a command prints
        os.environ.pop(name, None)
    for name in (*ci._PROVIDER_BY_SIGN, "GITHUB_EVENT_PATH", "CI_DEFAULT_BRANCH", "GIT_PREFIX"):
        os.environ.pop(name, None)  # the gate would take the pipeline that runs the tests for its own
    gc.set_threshold(5_000, 100, 100)
    visiting.NOTHING_TO_COMPUTE = ()  # an overflow is a fault; test_extremes.py allows it again
    plugins._entry_points_in_folder = read_once(plugins._entry_points_in_folder, sys.path)
    keys._file_stats = read_once(keys._file_stats, archlint.__path__)


def read_once(read, folders):
    """Each run lists the libraries and archlint's own files. No test changes these; other folders are read again."""
    lasting = set(folders)
    kept = cache(lambda folder: tuple(read(folder)))
    return lambda folder: kept(folder) if folder in lasting else read(folder)


def pytest_collection_finish() -> None:
    # On its first use, Hypothesis warns if the collector sees no holder of its generator. Python 3.14 would freeze it.
    with deterministic_PRNG():
        pass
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
    for name in ("_built_in_technology", "_load_blocks", "_load_laws", "_load_failure_rates", "_shared_catalogue"):
        monkeypatch.setattr(catalogue, name, cache(getattr(catalogue, name).__wrapped__))
