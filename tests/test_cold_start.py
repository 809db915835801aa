"""A run on a valid manifest imports only what it needs: how fast it starts depends on little else."""

from __future__ import annotations

import subprocess
import sys
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from pkgutil import walk_packages

import pytest

from archlint import checks
from archlint.checks import index
from archlint.engine.registration import registry_of
from archlint.engine.running.deferral import index_row

pytestmark = pytest.mark.tier("ci")

MANIFEST = """\
archlint: 1
as_of: 2026-11-15
system: {name: shop, budget: 900 USD/month}
services:
  checkout: {replicas: 3, load: {peak: 100/s}, calls: [{to: ledger, timeout: 1s, retries: {attempts: 3}}]}
datastores:
  ledger: {technology: postgresql@16, nodes: 1}
flows:
  buy: {entry: checkout, peak: 100/s, slo: {availability: 99.9%, latency_p99: 2s}}
"""
NEEDLESS = (
    "_strptime", "concurrent.futures", "difflib", "importlib.metadata", "importlib.resources",
    "jsonschema", "networkx", "packaging", "pydantic", "pydantic_core", "rich", "subprocess", "tempfile", "tomllib",
    "archlint.analysis.costs.flows", "archlint.knowledge.planning.building", "archlint.knowledge.planning.sizes",
    "logging", "archlint.engine.live.drafting", "archlint.importers.importing", "archlint.production.model",
    "archlint.engine.teams.reading", "archlint.engine.teams.coverage", "archlint.manifest.layers",
    "archlint.manifest.scaling", "archlint.manifest.text.typos", "archlint.manifest.text.writing",
)  # fmt: skip
FOR_SOME_FINDINGS = ("difflib", "archlint.manifest.text.writing")
"""To suggest a name for a reference that leads nowhere, and to repeat a stated value in a Fix or a question."""
SYSTEMS = sorted((Path(__file__).resolve().parents[1] / "fixtures" / "systems").glob("*.archlint.yaml"))


def imports(folder: Path, manifest: str, format: str = "text") -> set[str]:
    """Return the modules that a new process imports to check the manifest."""
    file = folder / "archlint.yaml"
    file.write_text(manifest, "utf-8")
    modules = imports_of_command(folder, ["check", str(file), "--format", format, "--today", "2026-11-20"])
    assert any(module.startswith("archlint.checks.laws") for module in modules)
    return modules


def imports_of_command(folder: Path, arguments: list[str]) -> set[str]:
    script = (
        "import sys\n"
        "before = set(sys.modules)\n"
        "from archlint.cli.main import main\n"
        f"code = main({arguments!r})\n"
        "print(code, *set(sys.modules) - before, file=sys.stderr)"
    )
    run = subprocess.run([sys.executable, "-c", script], cwd=folder, capture_output=True, text=True)
    code, *modules = run.stderr.split()
    assert code in ("0", "1"), run.stderr
    return set(modules)


def needless_imports(folder: Path, manifest: str, format: str) -> set[str]:
    return imports(folder, manifest, format).intersection(NEEDLESS)


@pytest.mark.parametrize("format", ["text", "concise", "json"])
def test_a_run_on_a_valid_manifest_imports_nothing_needless(tmp_path: Path, format: str) -> None:
    assert needless_imports(tmp_path, MANIFEST, format) == set()


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: file.name)
def test_a_run_on_a_whole_system_imports_nothing_needless(tmp_path: Path, file: Path) -> None:
    assert needless_imports(tmp_path, file.read_text("utf-8"), "text") <= set(FOR_SOME_FINDINGS)


ONLY_SERVICES = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 3, zones: [a, b, c], calls: [{to: prices, access: read, timeout: 200ms, retries: 3}]}
  prices: {replicas: 1, capacity: {per_replica: 500/s}}
flows:
  browse: {entry: web, peak: 100/s, slo: 99.9%}
"""
WITH_A_QUEUE = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 2, publishes: [queue/orders]}
  worker: {replicas: 2, consumes: [queue/orders], calls: [{to: db, access: write, idempotency: {key: id}}]}
datastores:
  db: {technology: postgresql@16, nodes: 2, failover: {automatic: true}}
brokers:
  queue: {technology: sqs, topics: {orders: {}}}
flows:
  buy: {entry: web, peak: 100/s, slo: 99.9%}
"""
OF_TECHNOLOGIES = (
    "archlint.analysis.limits.comparison", "archlint.analysis.limits.measures.table", "archlint.knowledge.technology",
    "archlint.checks.limits.documented_limits", "archlint.checks.limits.reached_limits",
)  # fmt: skip
OF_STORES_AND_BROKERS = (
    "archlint.checks.laws.failures.byzantine", "archlint.checks.laws.failures.cap",
    "archlint.checks.laws.failures.quorum_loss", "archlint.checks.primitives.dual_writes",
    "archlint.checks.primitives.leases",
)  # fmt: skip
OF_RARE_FACTS = (
    "archlint.analysis.availability.planes", "archlint.analysis.cascades.further_load", "archlint.checks.manifest.live",
    "archlint.checks.limits.technologies.kafka_disk", "archlint.checks.limits.technologies.kafka_partitions",
    "archlint.checks.operations.buffers", "archlint.checks.primitives.shared_coordination",
)  # fmt: skip


@pytest.mark.parametrize(
    ("manifest", "unused"),
    [(ONLY_SERVICES, (*OF_TECHNOLOGIES, *OF_STORES_AND_BROKERS, *OF_RARE_FACTS)), (WITH_A_QUEUE, OF_RARE_FACTS)],
    ids=["only services", "with a queue"],
)
def test_a_run_imports_nothing_for_what_the_manifest_does_not_have(
    tmp_path: Path, manifest: str, unused: tuple[str, ...]
) -> None:
    assert all(map(find_spec, unused)), "a module has moved"
    assert imports(tmp_path, manifest).intersection(unused) == set()


def test_no_check_imports_a_slow_library() -> None:
    script = (
        "import sys\n"
        "from importlib import import_module\n"
        "before = set(sys.modules)\n"
        "import archlint.engine.session, archlint.checks.index\n"
        "for module in archlint.checks.index.MODULES: import_module(module)\n"
        "print([name for name in ('pydantic', 'jsonschema') if name in set(sys.modules) - before])"
    )
    run = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True)
    assert run.stdout == "[]\n", run.stderr


def test_the_index_has_what_the_checks_say() -> None:
    """What a run knows of a check before it imports it. A module that the index does not have is not run."""
    modules = [import_module(found.name) for found in walk_packages(checks.__path__, "archlint.checks.")]
    defined = registry_of(*modules).checks
    assert tuple(map(index_row, defined)) == index.CHECKS, "run `make schemas`"
    assert {check.module for check in defined} == set(index.MODULES), "run `make schemas`"


@pytest.mark.parametrize("command", ["check", "headroom"])
def test_setting_a_new_field_imports_no_pydantic(tmp_path: Path, command: str) -> None:
    (tmp_path / "archlint.yaml").write_text(MANIFEST, "utf-8")
    field = "--set=services.checkout.capacity.per_replica=50/s"
    setting = "--set=datastores.ledger.settings.max_connections=200"
    assert "pydantic" not in imports_of_command(tmp_path, [command, field, setting])


WITH_DEFAULT_QUOTA = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 6, capacity: {per_replica: 500/s}, calls: [{to: stripe, access: write}]}
externals:
  stripe: {technology: stripe}
flows:
  buy: {entry: web, peak: 120/s}
"""


def test_headroom_tries_its_advice_on_an_unset_field_without_pydantic(tmp_path: Path) -> None:
    (tmp_path / "archlint.yaml").write_text(WITH_DEFAULT_QUOTA, "utf-8")
    modules = imports_of_command(tmp_path, ["headroom"])
    assert "pydantic" not in modules
    assert "archlint.manifest.fast_path.plans" in modules, "no unset field was tried"
