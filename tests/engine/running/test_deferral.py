"""A run imports the checks that it needs, and finds what it finds with all of them."""

import subprocess
import sys
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.analysis.no_effect.rows import KINDS
from archlint.engine.linting import load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.running.deferral import load_check
from archlint.engine.running.mentions import mentioned_in
from archlint.engine.running.runner import run_checks
from archlint.files.discovery import Source
from archlint.knowledge.behaviours import BEHAVIOURS
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.fast_path.compiled import MODELS
from archlint.manifest.models import SECTIONS
from archlint.testing import TODAY, cases, lint, reports
from benchmarks.busy_manifests import busy

ROOT = Path(__file__).resolve().parents[3]
SYSTEMS = sorted((ROOT / "fixtures" / "systems").glob("*.archlint.yaml"))
REGISTRY = load_registry()
ASKED_ALWAYS = replace(REGISTRY, checks=tuple(replace(check, mentions=()) for check in REGISTRY.checks))
KEYS_OF_SETTINGS = {
    "Runtime", "SkipFinalSnapshot", "UpdateReplacePolicy", "image", "instance_class", "instance_type", "machine_type",
    "node_type", "runtime", "skip_final_snapshot", "sku_name", "vm_size",
}  # fmt: skip


def outcome(text, registry):
    report = lint(text, registry=registry)
    undecided = [(one.code, one.needs, one.count) for one in report.not_evaluated]
    return [(one.code, one.path, one.message) for one in report.findings], undecided, report.summary, report.faults


@pytest.mark.tier("ci")
@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: file.name)
def test_deferred_checks_say_what_all_checks_say(file):
    text = file.read_text("utf-8")
    assert outcome(text, load_registry(deferred=True)) == outcome(text, ASKED_ALWAYS)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("seed", range(5))
def test_deferred_checks_say_what_all_checks_say_of_a_generated_system(seed):
    text = busy(20, seed)
    assert outcome(text, load_registry(deferred=True)) == outcome(text, ASKED_ALWAYS)


def said_by_skipped_checks(manifest):
    """Return the codes of the checks that a run skips, although they find a risk, miss a field or fail."""
    linked = load_and_link([Source(manifest.name, manifest.read_bytes())], Request(today=TODAY), REGISTRY)
    systems = linked.workspace.systems.values()
    words = {word for system in systems for word in mentioned_in(system)}
    pairs = zip(REGISTRY.checks, ASKED_ALWAYS.checks, strict=True)
    skipped = [always for check, always in pairs if check.mentions and words.isdisjoint(check.mentions)]
    outcomes = run_checks(skipped, systems, linked.analyses, timeout=0)
    found = {raised.check.code for raised in outcomes.raised}
    asking = {code for code, _ in outcomes.unknown}
    return {*found, *asking, *outcomes.faults}


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("start", range(4))
def test_a_skipped_check_has_nothing_to_say_of_any_fixture(start):
    manifests = [case.manifest for case in cases(ROOT / "fixtures" / "checks") if not case.has_files][start::4]
    said = {manifest.relative_to(ROOT).as_posix(): said_by_skipped_checks(manifest) for manifest in manifests}
    assert {name: codes for name, codes in said.items() if codes} == {}


POOLER_OF_CLIENTS = """\
clients:
  tills: {concurrent: 200, calls: [{to: db, through: [bouncer]}]}
networks:
  bouncer: {technology: pgbouncer, nodes: 1, settings: {pool_mode: session, default_pool_size: 20}}
datastores: {db: {}}
"""
POOLER_AS_SERVICE = """\
flows: {buy: {entry: web, peak: 1500/s, slo: 99.9%}}
services:
  web: {replicas: 4, calls: [{to: bouncer}]}
  bouncer: {technology: pgbouncer, replicas: 2, settings: {default_pool_size: 10}, calls: [{to: db}]}
datastores: {db: {latency: {mean: 10ms}}}
"""


@pytest.mark.parametrize(
    ("code", "text", "exposure"),
    [("LAW029", POOLER_OF_CLIENTS, 200 / 20), ("LAW028", POOLER_AS_SERVICE, 1500 * 0.01 / 10)],
    ids=["clients", "service"],
)
def test_a_pooler_is_judged_where_no_pool_is_stated(code, text, exposure):
    assert [finding.exposure for finding in reports(code, text)] == [pytest.approx(exposure)]


def test_each_mention_is_a_word_that_a_manifest_can_have():
    """A misspelt word would keep its check from running."""
    fields = {field[0] for model in MODELS.values() for field in model[0]}
    known = {*SECTIONS, *fields, *KEYS_OF_SETTINGS, *BEHAVIOURS, *KINDS, "call", "drafted"}
    catalogue = Catalogue()
    words = {word for check in REGISTRY.checks for mention in check.mentions for word in mention.split(".")}
    assert {word for word in words - known if not catalogue.recognises(word)} == set()


@pytest.mark.tier("ci")
def test_a_small_manifest_imports_few_checks(tmp_path):
    (tmp_path / "archlint.yaml").write_text("archlint: 1\nsystem: {name: shop}\nservices: {web: {replicas: 2}}\n")
    script = (
        "import sys\nfrom archlint.cli.main import main\nfrom archlint.checks.index import MODULES\n"
        "main(['check', '--format', 'concise'])\n"
        "print(len(MODULES) // len(set(MODULES) & set(sys.modules)), file=sys.stderr)"
    )
    run = subprocess.run([sys.executable, "-c", script], cwd=tmp_path, capture_output=True, text=True)
    assert int(run.stderr) >= 2


def test_the_documentation_and_the_options_are_there_when_asked_for():
    check = load_registry(deferred=True).find("LAW026")
    assert check.documentation == load_check(check).documentation
    assert load_check(check).options().time_wait == 60
