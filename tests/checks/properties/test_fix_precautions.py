"""Every edit that a fix makes to stored data is classified, and its precaution is shown wherever the fix is."""

from __future__ import annotations

import html
import re
from collections.abc import Iterator
from functools import cache
from itertools import product
from types import SimpleNamespace
from typing import NamedTuple, get_args

import pytest
from msgspec.structs import replace

from archlint.analysis.machines import is_managed
from archlint.analysis.precautions.state import target_of
from archlint.analysis.precautions.table import ANY, HARMLESS, KEY, REPLACEMENT, UNSET, PrecautionTarget, Row, all_rows
from archlint.analysis.technology import is_home_made, running
from archlint.editing.advice import quick_fixes
from archlint.engine.live.instructions import format_fixes
from archlint.engine.reporting import building
from archlint.engine.reporting.precautions import edited_values
from archlint.fix import Harm, as_fix, quoted_edit
from archlint.knowledge.behaviours import BEHAVIOURS
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.parsing import rows_of
from archlint.plugin import Finding
from archlint.production.conflicts import constraints
from archlint.report import FORMATS, RenderOptions, render
from archlint.system.elements import Broker, Cache, Consume, Datastore, Topic
from archlint.testing import whole
from tests.support.checks.fix_trials import FIXTURES, FOLDERS, Fixture, Sample, samples_in_folder
from tests.support.manifests import LOCAL_BACKUP, OLD_MANAGED_DATABASES, WITH_STORE, WITHOUT_DEAD_LETTERS

STATEFUL = (Datastore, Cache, Broker, Topic, Consume)
NEEDS_ITS_TECHNOLOGY = re.compile(
    r"(nodes|voters|mode|zones|shards|partitions|key|partition_key|replication|replication_factor|disk|settings)(\.|$)"
)
"""Membership, zones, replication, keys, partitions, disks and settings are never harmless for all technologies."""

CONDITIONS = {ANY, "self-hosted", "operator", "managed", "single", "manifest", "kubernetes", "helm", "compose"}
CONDITIONS |= {"terraform", "cloudformation", "proxy"}

FLOW = "flows: {buy: {entry: web, peak: 100/s, slo: 99.99%}}\n"
WITH_BROKER = "services: {web: {publishes: [bus/orders]}}\nbrokers: {bus: {technology: %s, topics: {orders: {}}}}"
SCALING_FLOW = "flows: {buy: {entry: web, requires: [HorizontalScale]}}\n"
WITHOUT_A_VOLUME = """\
from: auto
services: {web: {deployed: elsewhere, calls: [db]}}
--- # db.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec: {template: {spec: {containers: [{name: db, image: "postgres:17"}]}}}
"""
RARE_SAMPLES = [
    Sample(text, whole(text))
    for text in (
        FLOW + WITHOUT_A_VOLUME,
        FLOW + WITHOUT_DEAD_LETTERS,
        FLOW + WITHOUT_DEAD_LETTERS.replace("rabbitmq", "jetstream"),
        *(FLOW + WITH_STORE % database for database in OLD_MANAGED_DATABASES),
        FLOW + WITH_STORE % f"azure-postgresql, {LOCAL_BACKUP}",
        FLOW + WITH_STORE % f"azure-mysql, {LOCAL_BACKUP}",
        FLOW + WITH_BROKER % "kafka@2.8",
        FLOW + WITH_BROKER.replace("{}", "{replication_factor: 1}") % "confluent",
        FLOW + WITH_STORE % "elasticache@4",
        SCALING_FLOW + WITH_STORE % "elasticache, shards: 1",
        SCALING_FLOW + WITH_STORE % "azure-cache, shards: 1",
    )
]
"""Manifests whose fixes make edits that no fixture's do."""


class Edited(NamedTuple):
    """A field of a technology or resource type. `names` are all the words that match it in the table."""

    technology: str
    field: str
    names: frozenset[str]
    needs_row: bool = True
    is_managed: bool = False

    def is_in(self, row: Row) -> bool:
        if self.is_managed and all(option.startswith(("self-hosted", "operator")) for option in row.conditions.split()):
            return False
        section = self.field.partition(".")[0]
        has_field = self.field in row.fields.split() or section in row.fields.split()
        return has_field and (row.technologies == ANY or not self.names.isdisjoint(row.technologies.split()))


class Sweep(NamedTuple):
    edited: set[Edited]
    without_a_field: set[tuple[str, str]]
    """The check and the finding's field of each piece of advice that has neither an edit nor `changes`."""
    unannounced: list[str]
    """The fixes that replace a resource, and have no precaution."""


def stateful_technologies():
    catalogue = Catalogue()
    technologies = map(catalogue.technology, catalogue.slugs())
    return [technology for technology in technologies if technology.kinds[0] in ("datastore", "cache", "broker")]


def samples_of_each_technology() -> Iterator[Sample]:
    """Yield each technology with one node and with one zone, because few have such a fixture."""
    for technology in stateful_technologies():
        for layout in ("nodes: 1", "nodes: 3, zones: [a]"):
            body = WITH_BROKER if technology.kinds[0] == "broker" else WITH_STORE
            yield Sample(f"{technology.slug}, {layout}", whole(FLOW + body % f"{technology.slug}, {layout}"))


def edited_in_catalogue() -> Iterator[Edited]:
    """Yield the settings that a guarantee, a switch, a limit or a plan of a datastore, cache or broker may ask for."""
    catalogue = Catalogue()
    for technology in stateful_technologies():
        names = frozenset(catalogue.running(technology.slug).lineage)
        keys = {guarantee.key for guarantee in technology.guarantees}
        keys |= {key for switch in technology.switches if switch.enabled_by for key in switch.keys}
        keys |= {limit.key for limit in technology.limits if limit.measure}
        keys |= {technology.plans.key} if any(limit.condition.tier for limit in technology.limits) else set()
        for key in filter(None, keys):
            known = technology.key_named(key)
            yield Edited(technology.slug, f"settings.{known.key if known else key}", names)


def edited_in_formats() -> Iterator[Edited]:
    """Yield the keys that fixes change in deployment files. A row for a module or a whole format has no single type."""
    yield Edited("chart", KEY + "chart-volumes", frozenset())
    for (_, source, name, _), instruction in format_fixes().items():
        keys = [".".join(step.path) for step in instruction.steps]
        keys += [change.partition("=")[0] for change in instruction.described]
        for key in keys:
            names = {name}
            if source == "module" or name == ANY:
                names = {
                    word for row in all_rows() if KEY + key in row.fields.split() for word in row.technologies.split()
                }
            yield Edited(name, KEY + key, frozenset(names))


def record_edits(raised, sweep: Sweep) -> None:
    finding = raised.finding
    for alternative in as_fix(finding.remedy).alternatives:
        edits = (*alternative.edits, *alternative.described)
        if not edits and isinstance(finding.at, STATEFUL) and raised.check.harm and not raised.unproven:
            sweep.without_a_field.add((raised.check.code, finding.field or "-"))
        for value in (value for edit in edits for value in edited_values(edit, finding.at)):
            component = value.component
            technology = "" if is_home_made(component) else running(component).slug
            needs_row = value.field.startswith("deploy") or bool(technology and isinstance(value.element, STATEFUL))
            names = target_of(component).technologies
            sweep.edited.add(Edited(technology, value.field, names, needs_row, is_managed(component)))


def unannounced_replacements(fixture: Fixture) -> Iterator[str]:
    for finding in fixture.report.unsuppressed:
        for way in finding.alternatives:
            fields = (
                edit.path.split(".", 2)[-1] for edit in way.edits if edit.path.startswith(("datastores", "brokers"))
            )
            if way.precautions or not any(map(NEEDS_ITS_TECHNOLOGY.match, fields)):
                continue
            text = fixture.text_with(finding, way)
            if text and {"CHG001", "CHG004"} & {risk.code for risk in fixture.new_for_the_gate(text)}:
                yield f"{fixture.sample.name}: {way.sentence}"


@cache
def sweep_fixtures() -> Sweep:
    sweep = Sweep(set(), set(), [])
    to_reported = building._to_reported_finding

    def recording(raised):
        record_edits(raised, sweep)
        return to_reported(raised)

    fixtures = [sample for folder in FOLDERS for sample in samples_in_folder(folder, slow=False)]
    for sample in (*fixtures, *samples_of_each_technology(), *RARE_SAMPLES):
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(building, "_to_reported_finding", recording)
            fixture = Fixture(sample)
        sweep.unannounced.extend(unannounced_replacements(fixture))
    return sweep


def listed_fields(table: str) -> set[tuple[str, str]]:
    """Return each field in a table with the technology or check of its row. `-` stands for the element itself."""
    lines = (FIXTURES / "sweeps" / table).read_text("utf-8").splitlines()
    rows = [line.split("\t") for line in lines if not line.startswith("#")]
    return {(owner, field) for owner, fields in rows for field in fields.split()}


def unverified() -> set[tuple[str, str]]:
    return listed_fields("unverified_edits.tsv")


def unclassified(edited) -> set[tuple[str, str]]:
    return {(edit.technology, edit.field) for edit in edited if edit.needs_row and not any(map(edit.is_in, all_rows()))}


def all_edited() -> set[Edited]:
    return {*sweep_fixtures().edited, *edited_in_catalogue(), *edited_in_formats()}


# Complete


def test_each_setting_in_the_catalogue_and_each_step_of_a_format_is_classified():
    assert unclassified([*edited_in_catalogue(), *edited_in_formats()]) <= unverified()


@pytest.mark.tier("ci")
def test_each_edit_of_a_fix_is_classified():
    assert unclassified(all_edited()) == unverified()


@pytest.mark.tier("ci")
def test_each_row_is_about_a_field_that_a_fix_edits():
    edited = all_edited()
    assert [row[:3] for row in all_rows() if not any(edit.is_in(row) for edit in edited)] == []


@pytest.mark.tier("ci")
def test_no_more_advice_escapes_the_table():
    assert sweep_fixtures().without_a_field == listed_fields("unclassified_advice.tsv")


def test_a_new_fix_that_edits_an_unclassified_setting_is_noticed():
    (system,) = Fixture(Sample("", whole(WITH_STORE % "redis"))).linked.workspace.systems.values()
    finding = Finding(at=system.components["db"], message="", remedy=quoted_edit("settings: {databases: 1}"))
    sweep = Sweep(set(), set(), [])
    record_edits(SimpleNamespace(finding=finding), sweep)
    assert unclassified(sweep.edited) - unverified() == {("redis", "settings.databases")}


def test_each_row_is_well_formed():
    resource_types = {name for _, _, name, _ in format_fixes()} | set(constraints())
    resource_types |= {"ReplicaSet", "DeploymentConfig", "Rollout.argoproj.io"}
    known = {*Catalogue().slugs(), *BEHAVIOURS, *resource_types}
    for row in all_rows():
        assert set(row.technologies.split()) <= known, row
        assert set(re.split("[ +]", row.conditions)) <= CONDITIONS, row
        assert all(pattern == ANY or re.compile(pattern) for pattern in (row.now, row.new))
        if row.harm != HARMLESS:
            assert row.harm in (*get_args(Harm), REPLACEMENT), row
            assert row.source.startswith("https://"), row
            assert len(re.findall(r"\.(?: |$)", row.sentence)) in (1, 2), row
        elif row.technologies == ANY and row.new != UNSET:
            assert not any(map(NEEDS_ITS_TECHNOLOGY.match, row.fields.split())), row


# Shown

HUB = "brokers: {bus: {technology: event-hubs, settings: {tier: standard}, topics: {orders: {partitions: 1}}}}"
WORKER = (
    "services:\n  web: {publishes: [bus/orders]}\n  worker: {replicas: 1, tier: critical, consumes: [bus/orders]}\n"
)
POOLS = WITH_STORE.replace("{calls", "{replicas: 3, calls").replace("write", "write, pool: 40")
SHOWN = {
    "an edit": ("LAW120", WITH_STORE % "etcd, nodes: 1"),
    "a later alternative": ("LIM002", POOLS % "postgresql, nodes: 2, replication: async"),
    "a second change": ("LAW120", WORKER + HUB),
    "an edit of a call": ("PRM070", WITH_STORE.replace("write", "write, retries: 2, idempotency: none") % "mysql"),
}
WITHOUT_FIXES = ("concise", "grouped", "gitlab")


def words(text: str) -> str:
    """Return the letters and digits of a text, without the markup, escapes and line breaks of any format."""
    return re.sub(r"[\W_]", "", html.unescape(re.sub("</?code>", "", text)))


@pytest.mark.parametrize("case", SHOWN)
def test_each_format_that_prints_a_fix_prints_its_precautions(case):
    code, body = SHOWN[case]
    fixture = Fixture(Sample(case, whole(FLOW + body)))
    (finding,) = [finding for finding in fixture.report.findings if finding.code == code]
    (alternative, *_) = [way for way in finding.alternatives if way.precautions]
    report = replace(fixture.report, findings=(finding,), questions=())
    outputs = {name: render(report, name, RenderOptions()) for name in FORMATS}
    outputs["editor"] = " ".join(fix.title for fix in quick_fixes(finding, fixture.linked.files[0].document))
    for name, output in outputs.items():
        shows_fix = words(alternative.text)[1:] in words(output)
        assert shows_fix == (name not in WITHOUT_FIXES), name
        assert all((words(item.sentence) in words(output)) == shows_fix for item in alternative.precautions), name


@pytest.mark.tier("ci")
@pytest.mark.parametrize("case", ["an edit", "a second change"])
def test_the_html_summary_keeps_the_precaution(archlint, tmp_path, case):
    manifest = tmp_path / "archlint.yaml"
    manifest.write_text(whole(FLOW + SHOWN[case][1]), "utf-8")
    archlint("report", str(manifest), "-o", str(tmp_path / "review.html"))
    items = re.findall('<li><a href="#.*?</li>', (tmp_path / "review.html").read_text("utf-8"))
    assert sum("Caution:" in item for item in items) == 1


@pytest.mark.tier("ci")
@pytest.mark.parametrize("case", SHOWN)
def test_the_fix_option_leaves_such_advice_alone(archlint, tmp_path, case):
    manifest = tmp_path / "archlint.yaml"
    text = whole(FLOW + SHOWN[case][1])
    manifest.write_text(text, "utf-8")
    assert "Caution:" in archlint("check", str(manifest), "--fix", "--format", "full").out
    assert manifest.read_text("utf-8") == text


# Consistent


@pytest.mark.tier("ci")
def test_a_fix_that_the_gate_calls_a_replacement_has_a_precaution():
    assert sweep_fixtures().unannounced == []


def test_a_step_that_sets_a_replacing_attribute_has_a_precaution():
    replacing = {(row[0], name) for row in rows_of("replacements.tsv") for name in " ".join(row[1:4]).split()}
    for (_, _, resource_type, _), instruction in format_fixes().items():
        quoted = re.findall(r"(?<!remove )`(\w+)", instruction.text)
        if replacing.intersection(product([resource_type], [*quoted, *instruction.names])):
            assert instruction.precautions(PrecautionTarget("db", frozenset([resource_type])), ""), instruction.text
