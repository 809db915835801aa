"""Finds, for each field in each section that accepts it, a fixture whose result changes without the field."""

from __future__ import annotations

import datetime
import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from functools import cache
from itertools import chain
from pathlib import Path
from typing import Any, NamedTuple

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.loss import Loss
from archlint.analysis.operations.outage_timeline import timeline
from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.questions.missing_users import missing_users_of
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.running.subjects import is_subject
from archlint.engine.system_checks import SystemChecker
from archlint.engine.trials import link_files
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.metrics.mapping import built_in_mapping
from archlint.manifest.loading import load_document
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import TreeCopy, value_at
from archlint.plugin import Finding
from archlint.queries.cost import cost
from archlint.queries.experiments.chaos_toolkit import experiment, is_runnable
from archlint.queries.monitoring.rules import service_level_rules
from archlint.queries.obligations.answer import rows
from archlint.queries.obligations.claims import obligations
from archlint.queries.runbook.pages import pages
from archlint.queries.slo import objectives
from archlint.system.build import COMPONENT_SECTIONS
from archlint.testing import TODAY, whole
from tests.support.checks.additions import SCHEMA, Route
from tests.support.fixture_cases import all_cases

FIXTURES = Path(__file__).parents[3] / "fixtures"
CHECKS = {check.code: check for check in load_registry().checks if is_subject(check.subject) and check.code != "MAN019"}
SECTIONS_BY_USE = ("services", "datastores", "caches", "brokers", "externals", "networks", "jobs", "clients")
CATALOGUE = Catalogue()
DATES_CHECK = "PRF092"
COUNTS = {"replicas": "nodes", "nodes": "replicas"}
"""The field that counts the instances in the other sections."""

_RESULTS: dict[tuple, object] = {}


def _runbook(analyses: Analyses) -> list:
    return [(page.owner.text, page.contact) for page in pages(analyses, Request(TODAY), built_in_mapping())]


def _obligations(analyses: Analyses) -> list:
    return [(claim.claim, claim.changed, claim.evidence) for claim in obligations(analyses)]


def _experiments(analyses: Analyses) -> list:
    claims = [claim for claim in obligations(analyses) if is_runnable(claim)]
    return [experiment([row])["configuration"] for row in rows(claims, TODAY)]


def _alerts(analyses: Analyses) -> list:
    return [group.team for group in service_level_rules(analyses, built_in_mapping())]


def _impact(analyses: Analyses) -> list:
    """The times of the events after one instance of `db` hangs."""
    loss = Loss(slow=True, instances=((analyses.systems["shop"].components["db"], 1),))
    return [event.seconds for event in timeline(analyses.outages, loss).events]


def _missing_roles(analyses: Analyses) -> list:
    """Return the roles that the report asks about for each topic, such as its consumer."""
    return [[user.role for user in missing_users_of(topic, None)] for topic in analyses.systems["shop"].topics.values()]


ANSWERS = {
    "alerts": _alerts, "cost": cost, "impact": _impact, "obligations": _obligations, "runbook": _runbook,
    "slo": objectives, "experiments": _experiments, "questions": _missing_roles,
}  # fmt: skip


def _what_is_said(finding: Finding) -> tuple:
    cause = finding.caused_by and finding.caused_by.field
    return finding.message, str(finding.remedy), finding.evidence, finding.assumes, finding.also_assumes, cause


def _arms(schema: dict) -> Iterator[dict]:
    """The mappings and lists that a value of this schema can be."""
    if "$ref" in schema:
        yield from _arms(SCHEMA["$defs"][schema["$ref"].rpartition("/")[2]])
    elif "anyOf" in schema:
        for arm in schema["anyOf"]:
            yield from _arms(arm)
    elif schema.get("type") in ("object", "array"):
        yield schema


def _leaves(schema: dict, name: str) -> dict[str, str]:
    leaves: dict[str, str] = {}
    for arm in _arms(schema):
        for key, inner in arm.get("properties", {}).items():
            field = f"{name}.{key}".lstrip(".")
            leaves |= _leaves(inner, field) or {field: inner.get("description", "")}
        if "properties" not in arm:
            leaves |= _leaves(arm.get("items") or arm.get("additionalProperties") or {}, name)
    return leaves


def _is_merged(field: str) -> bool:
    """These are read as the same field of the service, call or store."""
    return field.startswith(("defaults.", "services.operations.calls.", "services.operations.publishes."))


FIELDS = {field: text for field, text in _leaves(SCHEMA, "").items() if not _is_merged(field)}
"""The reference of each field, by its dotted name without the names of components and items."""
HOLDERS = {field.rsplit(".", depth)[0] for field in FIELDS for depth in range(1, field.count(".") + 1)}
NAMED = {
    "teams", "transactions", "locks", "flows", "changes", "reservations", "projections", "snapshots", "shadow",
    "filters", "brokers.topics", "services.operations", "topology.regions", "topology.regions.zones",
    "operations.alarms", "verification.experiments", *COMPONENT_SECTIONS,
    *(f"{section}.no_effect" for section in COMPONENT_SECTIONS),
}  # fmt: skip


def stated_fields(value: Any, name: str = "", route: Route = ()) -> Iterator[tuple[str, Route]]:
    if name in FIELDS:
        yield name, route
    elif isinstance(value, list):
        for index, item in enumerate(value):
            yield from stated_fields(item, name, (*route, index))
    elif isinstance(value, dict) and name in NAMED:
        for key, entry in value.items():
            yield from _fields_of_mapping(entry, name, (*route, key))
    else:
        yield from _fields_of_mapping(value, name, route)


def _fields_of_mapping(mapping: Any, name: str, route: Route) -> Iterator[tuple[str, Route]]:
    for key, inner in mapping.items() if isinstance(mapping, dict) else ():
        yield from stated_fields(inner, f"{name}.{key}".lstrip("."), (*route, key))


class Fixture(NamedTuple):
    """A manifest, and the code of the check or the name of the answer whose result is compared."""

    judge: str
    document: Document
    today: datetime.date = TODAY


class Use(NamedTuple):
    """A manifest that states a field at the route."""

    fixture: Fixture
    data: dict
    route: Route


def _fixture(judge: str, text: str) -> Fixture:
    manifest = f"archlint: 1\n{text}" if re.search("^system:", text, re.MULTILINE) else whole(text)
    return Fixture(judge, read(manifest.encode(), "shop.yaml"))


def _fixtures() -> Iterator[Fixture]:
    """The likeliest to show an effect come first."""
    for line in (FIXTURES / "sweeps" / "fields.tsv").read_text("utf-8").splitlines():
        if not line.startswith("#"):
            judge, *sections = line.split("\t")
            yield _fixture(judge, "\n".join(sections))
    plain = [case for case in all_cases() if case.code in CHECKS and not case.has_files]
    for case in sorted(plain, key=lambda case: (not case.fires, case.manifest.stat().st_size)):
        yield Fixture(case.code, read(case.manifest.read_bytes(), "shop.yaml"), case.today)


@cache
def _uses() -> dict[str, list[Use]]:
    uses = defaultdict(list)
    for fixture in _fixtures():
        for field, route in stated_fields(fixture.document.data):
            uses[field].append(Use(fixture, fixture.document.data, route))
    return uses


def result_of(fixture: Fixture, data: dict) -> object:
    """What the fixture's judge says of this manifest; None if it is not valid."""
    loaded = load_document(replace(fixture.document, data=data))
    if loaded.manifest is None:
        return None
    analyses = link_files([loaded], Request(fixture.today), CATALOGUE).analyses
    if fixture.judge in ANSWERS:
        answer = repr(ANSWERS[fixture.judge](analyses))
        assert " at 0x" not in answer  # an address would differ in each run
        return answer
    checks = [CHECKS[fixture.judge]]
    checker = SystemChecker(analyses.systems.values(), uniform_settings(checks, "standard"), analyses, 0, {})
    return [(raised.severity, *_what_is_said(raised.finding)) for raised in checker.run(checks).raised]


def changes_result(use: Use) -> bool:
    # Many fields are tried on one fixture. What is unchanged or only moved is judged once.
    key = id(use.fixture), use.route[0], use.route[1:2] if use.data is not use.fixture.document.data else ()
    if use.fixture.judge == DATES_CHECK:
        before = result_of(use.fixture, use.data)
    elif key in _RESULTS:
        before = _RESULTS[key]
    else:
        before = _RESULTS[key] = result_of(use.fixture, use.data)
    route = use.route
    while before is not None and route:
        tree = TreeCopy(use.data)
        tree.remove(route)
        after = result_of(use.fixture, tree.data)
        if after is not None:
            return after != before
        route = route[:-1]  # a required field goes with its mapping
    return False


def _accepts(section: str, key: str) -> bool:
    return f"{section}.{key}" in FIELDS or f"{section}.{key}" in HOLDERS


def _moved(use: Use, section: str) -> Use:
    """The same with the component in another section, without the fields that it does not accept."""
    component = dict(value_at(use.data, use.route[:2]))
    for count, other in COUNTS.items():
        if isinstance(component.get(count), int):
            component.setdefault(other, component[count])
    tree = TreeCopy(use.data)
    tree.remove(use.route[:2])
    tree.put((section, use.route[1]), {key: value for key, value in component.items() if _accepts(section, key)})
    return Use(use.fixture, tree.data, (section, *use.route[1:]))


def uses_of(field: str) -> Iterator[Use]:
    """The fixtures that state the field, and then those that state it in another section, moved to this one."""
    yield from _uses().get(field, ())
    section, _, rest = field.partition(".")
    for other in SECTIONS_BY_USE if section in COMPONENT_SECTIONS else ():
        if other != section:
            yield from (_moved(use, section) for use in _uses().get(f"{other}.{rest}", ()))


def _with_dates(field: str) -> Iterator[Use]:
    """For `failed` or `proven` of a control: fixtures that state the control, with that date added."""
    control, _, key = field.rpartition(".")
    dates = {"failed": "2026-10-01", "proven": "2026-10-02"} if key == "proven" else {"failed": "2026-10-01"}
    siblings = (other for other in FIELDS if other.rpartition(".")[0] == control)
    for use in chain.from_iterable(map(uses_of, siblings)):
        tree = TreeCopy(use.data)
        for name, date in dates.items():
            tree.put((*use.route[:-1], name), date)
        yield Use(use.fixture._replace(judge=DATES_CHECK), tree.data, (*use.route[:-1], key))


def shows_an_effect(field: str) -> bool:
    """Tries a few fixtures of each check, and the others only if these show nothing."""
    tried: Counter[tuple[str, bool]] = Counter()
    others = []
    for use in _with_dates(field) if field.endswith((".failed", ".proven")) else uses_of(field):
        kind = use.fixture.judge, use.data is use.fixture.document.data
        tried[kind] += 1
        if tried[kind] > 2:
            others.append(use)
        elif changes_result(use):
            return True
    return any(map(changes_result, others[:40]))
