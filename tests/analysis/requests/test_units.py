"""The table of what `in` means, and that one module alone reads it."""

import ast
from pathlib import Path

import pytest

from archlint.analysis.load.rates.known_load import assumed_load
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.requests.units import may_be_for, restriction_of
from archlint.analysis.values import Known
from archlint.plugin import ERROR, WARNING
from archlint.testing import lint
from tests.support.analyses import system_of

ROOT = Path(__file__).resolve().parents[3]

FIELDS = {"only_in", "made_for", "in_flows", "in_consumes", "in_operations"}
READERS = {
    "archlint/analysis/requests/units.py": "says what they mean",
    "archlint/system/elements.py": "defines them",
    "archlint/system/linking.py": "reports a name that does not exist",
    "archlint/system/implied_calls.py": "copies them to the calls that a manifest implies",
    "archlint/system/spellings.py": "copies them to the publish that a call spells",
    "archlint/analysis/load/rates/pace.py": "a publish that names its work needs no `share`, whatever the names are",
    "archlint/prometheus/calls.py": "chooses the series to measure by the names as they are written",
    "archlint/prometheus/routes.py": "chooses the series to measure by the names as they are written",
}
"""The only modules that read the fields behind `in`. All others ask `requests.units`. This list may only shrink."""


@pytest.mark.tier("ci")
def test_only_the_listed_modules_read_the_fields_behind_in():
    found = set()
    for file in (*(ROOT / "archlint").rglob("*.py"), *(ROOT / "checks").rglob("*.py")):
        source = file.read_text(encoding="utf-8")
        nodes = ast.walk(ast.parse(source)) if any(field in source for field in FIELDS) else ()
        if any(isinstance(node, ast.Attribute) and node.attr in FIELDS for node in nodes):
            found.add(file.relative_to(ROOT).as_posix())
    assert found == READERS.keys()


APP = """
services:
  front:
    calls: [{{to: app, in: [both]}}]
    publishes: [{{to: q/theirs, in: [both, queued]}}]
  app:
    operations: {{asked: {{}}, other: {{}}}}
    publishes: [{{to: q/own, in: [direct]}}]
    consumes: [{{from: q/own}}, {{from: q/theirs}}]
    calls: [{{to: db, access: write, in: [{names}]}}]
brokers: {{q: {{topics: {{own: {{}}, theirs: {{}}}}}}}}
datastores: {{db: {{}}}}
flows:
  direct: {{entry: app, operation: asked, peak: 1/s}}
  both: {{entry: front, peak: 10/s}}
  queued: {{entry: front, peak: 100/s}}
"""


@pytest.mark.parametrize(
    ("names", "made_by", "writes"),
    [
        ("q/own", {"q/own"}, 1),
        ("q/theirs", {"q/theirs"}, 110),
        ("direct", {"request"}, 1),  # its message is one that app has caused
        ("queued", {"q/theirs"}, 100),
        ("both", {"request", "q/theirs"}, 20),
        ("direct, q/own", {"request", "q/own"}, 2),
        ("queued, q/theirs", {"q/theirs"}, 110),
        ("asked", {"request"}, None),
        ("other", {"request", "q/own", "q/theirs"}, None),
    ],
)
def test_which_units_make_a_call(names, made_by, writes):
    system = system_of(APP.format(names=names))
    app = system.services["app"]
    units = {"request": None, **{consume.name: consume for consume in app.consumes}}
    assert {name for name, consume in units.items() if may_be_for(app.calls[0], consume)} == made_by
    load = Load(system.workspace).writes(system.datastores["db"])
    assert (load.value if isinstance(load, Known) else None) == writes


@pytest.mark.parametrize(
    ("api", "beside", "is_all"),
    [
        ("", "", True),
        ("load: {peak: 30/s},", "", True),
        ("load: {peak: 500/s},", "", False),
        ("", "clients: {app: {calls: [{to: web, rate: 9/s}]}}", True),
        ("", "clients: {app: {calls: [{to: api, rate: 9/s}]}}", False),
        ("", "jobs: {nightly: {every: 1d, calls: [api]}}", False),
        ("consumes: [{from: q/t}],", "brokers: {q: {topics: {t: {}}}}", False),
    ],
)
def test_the_only_flow_is_all_the_work_unless_something_shows_more(api, beside, is_all):
    services = f"services: {{web: {{calls: [api]}}, api: {{{api} calls: [{{to: db, in: [buy]}}]}}}}"
    system = system_of(f"{services}\ndatastores: {{db: {{}}}}\nflows: {{buy: {{entry: web, peak: 30/s}}}}\n{beside}")
    assert restriction_of(system.services["api"].calls[0]) == (() if is_all else ("buy",))


SHARED = """
services:
  web: {{{link}}}
  api: {{{consumes} calls: [{{to: db, access: write, in: [buy]}}]}}
caches: {{front: {{backed_by: api, hit_ratio: 60%}}}}
brokers: {{q: {{topics: {{t: {{}}}}}}}}
datastores: {{db: {{capacity: {{writes: 50/s}}}}}}
flows: {{buy: {{entry: web, peak: 1000/s}}, look: {{entry: {other}, peak: 3000/s}}}}
"""


@pytest.mark.parametrize(
    ("link", "rate", "mixed_rate"),
    [
        ("calls: [{to: api, share: 40%}]", 400, 400),
        ("calls: [{to: front, access: read}]", 400, 400),
        ("publishes: [{to: q/t, share: 40%}]", 400, 400),
        ("publishes: [{to: q/t, rate: 400/s}]", 400, 100),
    ],
)
def test_the_part_of_a_flow_is_a_fact_if_it_passes_alone_and_else_a_named_default(link, rate, mixed_rate):
    consumes = "consumes: [{from: q/t}]," if "publishes" in link else ""
    for other, writes, severity in (("api", rate, ERROR), ("web", mixed_rate, WARNING)):
        text = SHARED.format(link=link, consumes=consumes, other=other)
        system = system_of(text)
        assert assumed_load(Load(system.workspace)).writes(system.datastores["db"]).value == pytest.approx(writes)
        (finding,) = lint(f"archlint: 1\nsystem: {{name: shop}}\n{text}", select=("LAW130",)).findings
        assert finding.severity == severity
        assert ("split proportionally" in finding.assumes) is (severity == WARNING)


GUARDED = """
archlint: 1
system: {{name: shop}}
flows: {{buy: {{entry: app, peak: 10/s, retries: 2}}}}
services:
  app:
    consumes: [{{from: q/paid, commit: before-work}}]
    calls:
      - {{to: relay, in: [buy], access: write}}
      - {{to: orders, in: [{names}], access: write, idempotency: {{key: order_id}}, guard: true}}
      - {{to: mailer, in: [q/paid], access: write, idempotency: none, duplicates: harmful}}
  relay: {{publishes: [{{to: q/paid, share: 100%}}]}}
datastores: {{orders: {{technology: postgresql}}}}
externals: {{mailer: {{}}}}
brokers: {{q: {{topics: {{paid: {{}}}}}}}}
"""


@pytest.mark.parametrize(("names", "is_guarded"), [("buy", False), ("q/paid", True), ("buy, q/paid", True)])
def test_a_guard_of_requests_stops_no_message_that_comes_back(names, is_guarded):
    findings = lint(GUARDED.format(names=names), select=("PRM070",)).findings
    assert any("mailer" in finding.message for finding in findings) is not is_guarded


AFTER_A_BATCH = """
archlint: 1
system: {{name: shop}}
flows:
  traces: {{entry: agent, peak: 400/s}}
  logs: {{entry: agent, peak: 10/s}}
services:
  agent: {{publishes: [{{to: q/out, share: 100%}}]}}
  sender: {{consumes: [{{from: q/out, batch: 100}}], calls: [{{to: gateway}}]}}
  gateway: {{calls: [{{to: db, in: [{flow}], access: write}}]}}
datastores: {{db: {{capacity: {{writes: 50/s}}}}}}
brokers: {{q: {{topics: {{out: {{}}}}}}}}
"""


def test_the_call_after_a_batch_has_both_readings_for_what_one_flow_does_behind_it():
    (finding,) = lint(AFTER_A_BATCH.format(flow="traces"), select=("LAW130",)).findings
    assert finding.severity == WARNING
    assert "'sender' calls 'gateway' once per message (410/s), not once per batch (4.1/s)" in finding.assumes
    assert not lint(AFTER_A_BATCH.format(flow="logs"), select=("LAW130",)).findings
