"""The check of a plug-in gets from each trait what a built-in one gets. Each test also shows the run without it.

In the files of a change, `<old|new>` is the edit.
"""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path

import pytest

from archlint.common.time_units import DAY
from archlint.engine.registration import load_registry
from archlint.engine.suppression.baseline_file import read_baseline, render_baseline
from archlint.engine.suppression.baseline_update import compare, written
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Change,
    Component,
    Datastore,
    Evaluation,
    FileFinding,
    Finding,
    Object,
    Rise,
    Service,
    System,
    Trait,
    Unknown,
    Waiver,
    check,
    edit,
    quoted_edit,
    stated,
)
from archlint.testing import TODAY, lint, whole
from tests.support.gate.requests import report_for
from tests.support.plugin_api import plug_in

pytestmark = pytest.mark.tier("ci")

HEAD = "archlint: 1\nsystem: {name: shop}\n"
LIVE = f"{HEAD}from: auto\n"
SCALED = {"archlint.yaml": HEAD + "services:\n  web: {replicas: <1|2>}\n"}
COMPOSE = "--- # compose.yaml\nservices:\n  web: {image: 'shop/web:1', deploy: {replicas: 1}}\n"
BASELINE = "baseline.json"
EDIT = re.compile(r"<([^<>|]*)\|([^<>|]*)>")

with_and_without = pytest.mark.parametrize("has_trait", [True, False], ids=["with", "without"])


def only_if(has_trait, *traits):
    return traits if has_trait else ()


def by_replicas(code, findings, *traits, severity=WARNING, **declared):
    """Return a check that has a finding for some numbers of replicas. `findings` has its fields for each."""

    @check(code, code.lower(), severity=severity, traits=traits, **declared)
    def judge(service: Service, analyses):
        """A service has a risk at this number of replicas."""
        if (fields := findings.get(stated(service.spec, "replicas"))) is not None:
            yield Finding(at=service, message="it has a risk", **{"field": "replicas", **fields})

    return judge


def on_each_change(code, *traits, severity=WARNING, harm=3, finding=None):
    """Return a check that reports each changed number of replicas of an object."""

    @check(code, code.lower(), severity=severity, harm=harm, traits=traits)
    def judge(change: Change[Object]):
        """A change edits the replicas."""
        replicas = change.after.spec["replicas"]
        if replicas.integer() != change.before.spec["replicas"].integer():
            words = {"message": "it is edited", "summary": "it is edited", "remedy": "Keep it."}
            yield FileFinding(at=replicas.origin, **words, **(finding or {}))

    return judge


def audit(registry, **options):
    report = report_for(today=TODAY, paths=("archlint.yaml",), registry=registry, **options)
    assert not report.faults
    return report


def write(files):
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text, encoding="utf-8")


def gate(files, *functions):
    """Return the report of these checks on the edit in the files."""
    write({name: EDIT.sub(r"\1", text) for name, text in files.items()})
    for command in ("init", "add --all", "-c user.name=test -c user.email=test@example.org commit -m old"):
        subprocess.run(["git", *command.split()], check=True, capture_output=True)
    write({name: EDIT.sub(r"\2", text) for name, text in files.items()})
    return audit(plug_in(*functions), new_since="HEAD")


def codes(findings):
    return sorted(finding.code for finding in findings)


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("PRE_COMMIT", raising=False)


@pytest.mark.parametrize("traits", [Trait.PRACTICE, ("practice",), [], None])
def test_what_is_no_tuple_of_traits_is_refused(traits):
    with pytest.raises(ValueError, match="ACM001: `traits` must be a tuple of `Trait` members"):
        check("ACM001", "odd", severity=WARNING, traits=traits)
    report = lint(
        whole("services: {web: {replicas: 1}}"), registry=plug_in(by_replicas("ACM001", {1: {"traits": traits}}))
    )
    assert "`traits` must be a tuple of `Trait` members" in report.faults[0].message


@pytest.mark.parametrize(
    ("declared", "message"),
    [
        ({"limit_kind": "soft"}, "`limit_kind` must be one of hard, quota, "),
        ({"asks": "load"}, "`asks` must be one of access, "),
    ],
)
def test_an_unknown_word_is_refused(declared, message):
    with pytest.raises(ValueError, match=message):
        check("ACM001", "odd", severity=WARNING, **declared)


def test_the_manual_has_each_trait_in_one_row():
    page = (Path(__file__).parents[2] / "docs/reference/plugin-api.md").read_text(encoding="utf-8")
    section = page.partition("## Traits")[2].partition("\n## ")[0]
    first_cells = " ".join(re.findall(r"^\| (`[^|]+) \|", section, re.MULTILINE))
    assert sorted(re.findall(r"\w+", first_cells)) == sorted(trait.name for trait in Trait)


def test_a_built_in_check_has_its_traits_before_it_is_imported():
    def declared(registry):
        return [
            (known.code, known.traits, known.limit_kind, known.asks, known.purpose, known.rises)
            for known in registry.checks
        ]

    assert declared(load_registry(deferred=True)) == declared(load_registry())


# Loads


def busy_store(*traits):
    @check("ACM001", "busy-store", severity=WARNING, traits=traits)
    def judge(store: Datastore, analyses):
        """A store gets more than 100 requests a second."""
        requests = analyses.load.requests(store)
        if isinstance(requests, Unknown):
            raise requests
        if requests.value > 100:
            yield Finding(at=store, message="it is busy", exposure=requests.value / 100)

    return judge


@with_and_without
def test_a_check_of_load_runs_on_the_known_part(has_trait):
    manifest = """
flows: {buy: {entry: web, peak: 300/s}, manage: {entry: admin}}
services: {web: {calls: [db]}, admin: {calls: [db]}}
datastores: {db: {}}
"""
    report = lint(whole(manifest), registry=plug_in(busy_store(*only_if(has_trait, Trait.GROWS_WITH_LOAD))))
    found = [(finding.exposure, finding.also_assumes) for finding in report.findings]
    assert found == ([(3, ("no load beyond what is declared",))] if has_trait else [])


@with_and_without
def test_a_check_of_partitions_sees_the_load_that_a_rate_limit_hides(has_trait):
    manifest = """
flows: {buy: {entry: web, peak: 300/s}}
services: {web: {rate_limit: 50/s, calls: [db]}}
datastores: {db: {shards: 4, partition_key: {name: show, hottest: 50%}}}
"""
    judge = busy_store(Trait.GROWS_WITH_LOAD, *only_if(has_trait, Trait.PARTITION_LOAD))
    report = lint(whole(manifest), registry=plug_in(judge))
    assert [finding.assumes for finding in report.findings] == (
        ["'web' must serve its full peak load"] if has_trait else []
    )


# Questions

QUESTIONS = [
    (
        {"asks": "access"},
        "services: {web: {load: {peak: 900/s}, calls: [db]}}\ndatastores: {db: {capacity: {writes: 300/s}}}",
        "services.web.calls[db].access",
    ),
    ({"asks": "every"}, "jobs: {report: {at: when the moon is full, duration_max: 5h}}", "jobs.report.every"),
    (
        {"asks": "consumes"},
        "from: auto\nservices: {web: {depends_on: [bus]}}\nbrokers: {bus: {topics: {orders: {}}}}\n" + COMPOSE,
        "services.web.publishes",
    ),
    ({"traits": (Trait.UNUSED_COMPONENT,)}, "services: {web: {}}", "services.web"),
    ({"limit_kind": "hard"}, "datastores: {db: {technology: mongodb-atlas, size: 3GB}}", "datastores.db.settings.tier"),
    ({"limit_kind": "quota"}, "datastores: {db: {technology: algolia, size: 3GB}}", "datastores.db.settings.plan"),
    (
        {"limit_kind": "recommended"},
        "datastores: {db: {technology: supabase, size: 3GB}}",
        "datastores.db.settings.compute_size",
    ),
]


@with_and_without
@pytest.mark.parametrize(("declared", "manifest", "path"), QUESTIONS, ids=[path for *_, path in QUESTIONS])
def test_a_question_is_asked_for_the_check_that_judges_its_answer(declared, manifest, path, has_trait):
    @check("ACM001", "undecided", severity=WARNING, **(declared if has_trait else {}))
    def judge(component: Component, analyses):
        """Each service is reported, and no store has a known plan."""
        if isinstance(component, Datastore):
            raise Unknown("settings.plan")
        yield Finding(at=component, message="it has a risk")

    report = lint(HEAD + manifest, registry=plug_in(judge))
    asked = [question.codes for question in report.questions if question.path == path]
    assert asked == ([("ACM001",)] if has_trait else [])


# Trials of Fixes


def tried_remedy(own_traits=(), **declared):
    """Return the remedy that asks for two replicas, at which a second check finds a risk."""
    too_few = by_replicas("ACM001", {1: {"remedy": "Run " + edit("replicas", 2) + " replicas."}}, *own_traits)
    risk = {"summary": "two need {more} licences", "remedy": "Set " + quoted_edit("owner: ann") + "."}
    write({"archlint.yaml": whole("services: {web: {replicas: 1}}")})
    (finding,) = audit(plug_in(too_few, by_replicas("ACM002", {2: risk}, **declared)), tries_fixes=True).findings
    return finding.remedy


def test_a_check_with_a_purpose_adds_its_change_to_a_fix():
    assert tried_remedy() == "Run 2 replicas."
    second_change = "To stay {legal} (two need {more} licences), also set `owner: ann` (ACM002)."
    assert tried_remedy(purpose="To stay {legal} ({summary})") == f"Run 2 replicas. {second_change}"


def test_the_fix_for_a_shared_budget_is_not_tried():
    assert tried_remedy(purpose="To stay legal", own_traits=[Trait.SHARED_BUDGET]) == "Run 2 replicas."


def test_a_hard_limit_removes_the_alternative_that_breaks_it():
    assert tried_remedy(limit_kind="hard", purpose="To stay legal").endswith("two need {more} licences (ACM002).")


# The gate


@with_and_without
@pytest.mark.parametrize(
    ("old", "new", "old_key"),
    [
        ("hard", "near", "db/max_connections"),
        ("quota", "near", "db/max_connections"),
        ("connections", "near", ""),
        ("near", "future", "db/max_connections"),
    ],
)
def test_a_change_that_gains_room_below_a_limit_passes(old, new, old_key, has_trait):
    before = by_replicas("ACM001", {1: {"key": old_key, "exposure": 2}}, limit_kind=old if has_trait else None)
    after = by_replicas("ACM002", {2: {"key": "db/max_connections", "exposure": 0.9}}, limit_kind=new)
    assert codes(gate(SCALED, before, after).unsuppressed) == ([] if has_trait else ["ACM002"])


@pytest.mark.parametrize(
    ("old", "new", "stops"),
    [((Trait.OVERLOAD,), (Trait.MARGIN,), []), ((), (Trait.MARGIN,), ["ACM002"]), ((Trait.OVERLOAD,), (), ["ACM002"])],
)
def test_a_change_that_ends_an_overload_and_leaves_no_margin_passes(old, new, stops):
    overload = by_replicas("ACM001", {1: {"exposure": 2}}, *old)
    margin = by_replicas("ACM002", {2: {"exposure": 1.5}}, *new)
    assert codes(gate(SCALED, overload, margin).unsuppressed) == stops


@with_and_without
def test_a_second_instance_may_make_a_mild_risk_a_warning(has_trait):
    single = by_replicas("ACM001", {1: {}}, Trait.SINGLE_INSTANCE)
    mild = only_if(has_trait, Trait.MILD_FOR_ONE_INSTANCE)
    probe = by_replicas("ACM002", {1: {"severity": INFO}, 2: {"traits": mild}})
    assert codes(gate(SCALED, single, probe).unsuppressed) == ([] if has_trait else ["ACM002"])


@with_and_without
def test_a_failure_domain_may_get_another_name(has_trait):
    findings = {1: {"key": "rack a"}, 2: {"key": "rack b"}}
    rack = by_replicas("ACM001", findings, *only_if(has_trait, Trait.FAILURE_DOMAIN))
    assert codes(gate(SCALED, rack).unsuppressed) == ([] if has_trait else ["ACM001"])


@with_and_without
def test_a_single_instance_and_its_host_are_one_risk(has_trait):
    files = {"archlint.yaml": HEAD + "services:\n  web: {replicas: <1|2>, domains: {host: vm}}\n"}
    single = by_replicas("ACM001", {1: {}}, *only_if(has_trait, Trait.SINGLE_INSTANCE))
    host = by_replicas("ACM002", {2: {"key": "host vm"}}, Trait.FAILURE_DOMAIN)
    assert codes(gate(files, single, host).unsuppressed) == ([] if has_trait else ["ACM002"])


@with_and_without
def test_a_new_service_may_skip_a_practice_like_its_siblings(has_trait):
    files = {"archlint.yaml": HEAD + "services:\n  a: {replicas: 1}\n  b: {replicas: 1}\n<|  c: {replicas: 1}\n>"}
    practice = by_replicas("ACM001", {1: {}}, *only_if(has_trait, Trait.PRACTICE))
    assert codes(gate(files, practice).unsuppressed) == ([] if has_trait else ["ACM001"])


@pytest.mark.parametrize(
    ("first", "has_trait", "stops"),
    [
        ("<|  a: {domains: {host: vm}}\n>", True, []),
        ("<|  a: {domains: {host: vm}}\n>", False, ["ACM001"]),
        ("  a: {domains: {host: vm}, owner: <ann|none>}\n", True, ["ACM001"]),
    ],
    ids=["a new service", "without the trait", "an older service"],
)
def test_a_finding_for_a_whole_host_may_get_one_more_new_service(first, has_trait, stops):
    @check("ACM001", "no-owner", severity=WARNING, traits=(Trait.PRACTICE, *only_if(has_trait, Trait.WHOLE_HOST)))
    def judge(system: System, analyses):
        """The services of a host have no owner."""
        services = [service for service in system.services.values() if service.spec.owner != "ann"]
        yield Finding(at=services[0], field="owner", message="they have no owner", exposure=len(services))

    others = "  b: {domains: {host: vm}}\n  c: {domains: {host: vm}}\n"
    assert codes(gate({"archlint.yaml": f"{HEAD}services:\n{first}{others}"}, judge).unsuppressed) == stops


@with_and_without
def test_a_finding_that_a_repaired_neighbour_hid_is_not_new(has_trait):
    @check("ACM001", "hidden", severity=WARNING, traits=only_if(has_trait, Trait.MASKED_BY_NEIGHBOURS))
    def judge(store: Datastore, analyses):
        """A datastore has a risk that only shows once the service has several replicas."""
        if store.system.services["web"].spec.replicas != 1:
            yield Finding(at=store, message="it has a risk")

    files = {"archlint.yaml": SCALED["archlint.yaml"] + "datastores:\n  db: {nodes: 1}\n"}
    assert codes(gate(files, judge).unsuppressed) == ([] if has_trait else ["ACM001"])


def test_a_finding_on_how_much_is_known_is_never_fixed():
    @check("ACM001", "says-little", severity=WARNING)
    def judge(evaluation: Evaluation, analyses):
        """Too little is known of a system with one replica."""
        if evaluation.system.services["web"].spec.replicas == 1:
            yield Finding(at=evaluation, message="too little is known")

    assert codes(gate(SCALED, judge, by_replicas("ACM002", {1: {}})).since.fixed) == ["ACM002"]


# Checks of changes

DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: mail}
spec:
  replicas: <3|2>
  template: {spec: {containers: [{name: mail, image: "shop/mail:1"}]}}
"""
EDITED = {"archlint.yaml": LIVE, "mail.yaml": DEPLOYMENT}


@pytest.mark.parametrize(
    ("traits", "fixed", "shown"),
    [
        ((), ["ACM001"], ["ACM002"]),
        ((Trait.WEAKENING,), [], ["ACM002"]),
        ((Trait.WEAKENING, Trait.LOWERED_LIMIT), ["ACM001"], []),
    ],
)
def test_a_weakening_fixes_nothing_and_a_lower_limit_may(traits, fixed, shown):
    report = gate(EDITED, by_replicas("ACM001", {3: {}}, severity=ERROR), on_each_change("ACM002", *traits))
    assert (codes(report.since.fixed), codes(report.unsuppressed)) == (fixed, shown)


@pytest.mark.parametrize(("has_trait", "harm", "is_shown"), [(True, 3, False), (True, 5, True), (False, 3, True)])
def test_a_weakening_repeats_the_edit_of_another_finding_only_if_it_risks_data(has_trait, harm, is_shown):
    weakening = on_each_change("ACM002", *only_if(has_trait, Trait.WEAKENING), harm=harm)
    report = gate(EDITED, by_replicas("ACM001", {2: {}}), weakening)
    assert codes(report.unsuppressed) == (["ACM001", "ACM002"] if is_shown else ["ACM001"])


@pytest.mark.parametrize(
    ("traits", "severity", "is_judged"),
    [((Trait.WEAKENING,), INFO, False), ((Trait.WEAKENING,), WARNING, True), ((), INFO, True)],
)
def test_a_weakening_of_unknown_effect_is_not_judged(traits, severity, is_judged):
    report = gate(EDITED, on_each_change("ACM001", *traits, severity=severity, finding={"severity": INFO}))
    advice = [verdict.advice for verdict in report.not_judged]
    step = (
        "review it manually (see `archlint explain ACM001`). If it is safe, add "
        "`# archlint: ignore[ACM001] Deployment mail: REASON` to any changed file, and run with `--allow-new-ignores`"
    )
    assert advice == ([] if is_judged else [step])


@with_and_without
def test_one_lost_volume_is_one_finding(has_trait):
    mount = on_each_change("ACM001", finding={"traits": only_if(has_trait, Trait.LOST_VOLUME)})
    disk = by_replicas("ACM002", {2: {}}, Trait.LOST_VOLUME)
    assert codes(gate(EDITED, mount, disk).unsuppressed) == (["ACM002"] if has_trait else ["ACM001", "ACM002"])


# Live manifests


@pytest.mark.parametrize(
    ("traits", "files"),
    [((), ["compose.yaml"]), ((Trait.STAYS_IN_MANIFEST,), ["live.yaml"]), ((Trait.UNUSED_COMPONENT,), [])],
)
def test_a_finding_on_a_drafted_field_moves_or_stays_or_goes(traits, files):
    report = lint(LIVE + COMPOSE, name="live.yaml", registry=plug_in(by_replicas("ACM001", {1: {}}, *traits)))
    assert [Path(finding.file).name for finding in report.findings] == files


@with_and_without
def test_compose_has_no_key_against_a_single_instance(has_trait):
    findings = {1: {"remedy": "Run " + edit("replicas", 2) + " replicas."}}
    single = by_replicas("ACM001", findings, *only_if(has_trait, Trait.SINGLE_INSTANCE))
    (finding,) = lint(LIVE + COMPOSE, registry=plug_in(single)).findings
    assert ("Compose can't run replicas on multiple hosts" in finding.remedy, not finding.advised) == (
        has_trait,
        has_trait,
    )


# Ignores, waivers and baselines


@with_and_without
def test_a_check_may_refuse_ignores(has_trait):
    registry = plug_in(by_replicas("ACM001", {1: {}}, *only_if(has_trait, Trait.NOT_IGNORABLE)), built_in=["MAN016"])
    report = lint(HEAD + "services:\n  web: {replicas: 1}  # archlint: ignore[ACM001] it is fine\n", registry=registry)
    assert codes(report.unsuppressed) == (["ACM001", "MAN016"] if has_trait else [])


@with_and_without
def test_the_ignore_of_a_limit_is_not_unused_while_a_check_of_limits_is_off(has_trait):
    registry = plug_in(
        by_replicas("ACM001", {}, limit_kind="quota" if has_trait else None), built_in=["LIM001", "MAN014"]
    )
    manifest = HEAD + "services:\n  web: {replicas: 1}  # archlint: ignore[postgresql/max_connections] it is fine\n"
    assert codes(lint(manifest, select=("LIM001", "MAN014"), registry=registry).findings) == (
        [] if has_trait else ["MAN014"]
    )


@with_and_without
def test_what_another_production_uses_is_not_unused(has_trait):
    @check("ACM001", "unused", severity=WARNING, traits=only_if(has_trait, Trait.UNUSED_ACCEPTANCE))
    def judge(waiver: Waiver, analyses):
        """A waiver is of no use where the store keeps its backups for a week."""
        if any(stated(store.spec, "backup.retention") == 7 * DAY for store in waiver.system.datastores.values()):
            yield Finding(at=waiver, message="it is unused")

    waiver = "waivers: [{check: ACM002, owner: ann, reason: it is fine, until: 2026-12-01}]\n"
    store = 'resource "aws_db_instance" "orders" {\n  engine = "postgres"\n  backup_retention_period = %s\n}\n'
    files = {
        "archlint.yaml": LIVE + waiver,
        "envs/prod-eu/main.tf": store % "<14|7>",
        "envs/prod-us/main.tf": store % "<14|30>",
    }
    assert codes(gate(files, judge, by_replicas("ACM002", {})).unsuppressed) == ([] if has_trait else ["ACM001"])


def is_accepted_later(judge, *, release=None):
    """Return whether the baseline of a service with one replica accepts its finding with two."""
    registry = plug_in(judge)
    write({"archlint.yaml": whole("services: {web: {replicas: 1}}")})
    baseline = written(compare(read_baseline(BASELINE, registry, must_exist=False), audit(registry))).baseline
    document = json.loads(render_baseline(baseline))
    if release is not None:
        document["severities"] = release
        del document["findings"][0]["project"]  # earlier releases stored none
    write({BASELINE: json.dumps(document), "archlint.yaml": whole("services: {web: {replicas: 2}}")})
    (finding,) = audit(registry, baseline=BASELINE).findings
    return finding.suppressed is not None


@pytest.mark.parametrize(
    ("rises", "release", "is_accepted"),
    [((Rise(3, WARNING, ERROR),), 2, True), ((Rise(3, WARNING, ERROR),), 3, False), ((), 2, False)],
)
def test_an_older_baseline_accepts_a_severity_that_a_release_has_raised(rises, release, is_accepted):
    judge = by_replicas("ACM001", {1: {"severity": WARNING}, 2: {}}, severity=ERROR, rises=rises)
    assert is_accepted_later(judge, release=release) == is_accepted


@pytest.mark.parametrize(("former_key", "is_accepted"), [("processor", True), ("", False)])
def test_a_baseline_accepts_a_finding_under_its_former_key(former_key, is_accepted):
    judge = by_replicas("ACM001", {1: {"key": "processor"}, 2: {"key": "CPU", "former_key": former_key}})
    assert is_accepted_later(judge) == is_accepted


@pytest.mark.parametrize(("has_trait", "limit", "is_accepted"), [(True, 4, True), (True, 3, False), (False, 4, False)])
def test_a_baseline_accepts_a_higher_maximum_but_no_lower_limit(has_trait, limit, is_accepted):
    findings = {1: {"exposure": 2, "limit": 4}, 2: {"exposure": 5, "limit": limit}}
    judge = by_replicas("ACM001", findings, *only_if(has_trait, Trait.DEMAND_IS_MAXIMUM))
    assert is_accepted_later(judge) == is_accepted
