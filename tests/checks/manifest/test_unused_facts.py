"""Each row of knowledge/no_effect.tsv with a condition has a manifest that gets it, and a near miss."""

from __future__ import annotations

from pathlib import Path

import pytest

from archlint.analysis.no_effect.rows import CONDITIONS, all_rows
from archlint.engine.registration import load_registry
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.parsing import rows_of
from archlint.plugin import INFO, WARNING
from archlint.testing import lint, whole

FIXTURES = Path(__file__).parents[3] / "fixtures"
REGISTRY = load_registry()

FLOW = "flows: {buy: {entry: web, peak: 900/s}}\n"
BUS = "brokers: {bus: {topics: {a: {}, b: {}}}}\n"
DB = "datastores: {db: {capacity: {writes: 100/s}}}\n"
OTHERS = f"{DB}{BUS}jobs: {{job: {{}}}}\nnetworks: {{edge: {{}}}}\n"
WEB = "services: {web: {}}\n"
TWO_BACKENDS = "networks: {edge: {depends_on: [a, b]}}\n"

CASES = [
    # The route of the finding, the manifest, what stands for X to get the finding, and what for the near miss.
    ("datastores.db.indexes.keys[0].largest",
     "datastores: {db: {technology: X, indexes: {keys: [{largest: 6GB}]}}}", "dynamodb", "scylladb"),
    ("brokers.bus.durability.acknowledged_after",
     "brokers: {bus: {X, durability: {acknowledged_after: memory}}}", "technology: kafka", "nodes: 1"),
    ("flows.buy.entry", "flows: {buy: {entry: X}}\n" + BUS, "bus", "bus/a"),
    ("flows.buy.entry", "flows: {buy: {entry: X, peak: 9/s}}\nservices: {a: {}, b: {}}\n" + TWO_BACKENDS, "edge", "a"),
    ("services.web.calls[bus].to", "services: {web: {calls: [{to: bus, access: write}], publishes: X}}\n" + BUS,
     "[]", "[bus/a]"),
    ("services.web.calls[edge].to", FLOW + "services: {web: {calls: [X]}, a: {}, b: {}}\n" + TWO_BACKENDS,
     "edge", "{to: a, through: [edge]}"),
    ("services.web.calls[job].to", "services: {web: {calls: [job]}}\njobs: {job: X}", "{every: 1h}", "{}"),
    ("services.web.calls[web].through[0]", "services: {web: {calls: [{to: web, through: [X]}]}}\n" + OTHERS,
     "bus", "edge"),
    ("flows.buy.through[1]", "flows: {buy: {entry: web, through: [edge, X]}}\n" + WEB + OTHERS, "bus", "web"),
    ("caches.pages.backed_by", "caches: {pages: {backed_by: X}}\n" + OTHERS, "bus/a", "db"),
    ("datastores.copy.replica_of", "datastores: {db: {}, copy: {replica_of: X}}\n" + WEB, "web", "db"),
    ("services.web.runs_on[0]", "services: {web: {runs_on: [X]}}\n" + OTHERS, "job", "db"),
    ("locks.run.store", "locks: {run: {store: X}}\n" + OTHERS, "edge", "bus"),
    ("locks.run.holders[0]", "locks: {run: {holders: [X]}}\n" + OTHERS, "edge", "job"),
    ("transactions.trip.state", "transactions: {trip: {state: X}}\n" + OTHERS, "job", "bus/a"),
    ("projections.list.to", "projections: {list: {to: X}}\n" + OTHERS, "job", "bus/a"),
    ("flows.buy.operation", "flows: {buy: {entry: web, operation: X}}\nservices: {web: {operations: {pay: {}}}}",
     "paying", "pay"),
    ("services.web.publishes[bus/a].for", "services: {web: {calls: [db], publishes: [{to: bus/a, for: X}]}}\n" + BUS
     + "datastores: {db: {}}", "orders", "db"),
    ("services.api.calls[db].in[0]", "flows: {buy: {entry: web}, sell: {entry: api}}\n" + DB
     + "services: {web: {}, api: {calls: [{to: db, in: [X]}]}}", "buy", "sell"),
    ("verification.load_test.flow", FLOW + WEB + "verification: {load_test: {flow: X}}", "by", "buy"),
    ("externals.queue.technology", "externals: {queue: {technology: X}}", "sqs", "stripe"),
    ("services.db.technology", "services: {db: {technology: X}}", "postgresql", "lambda"),
    ("flows.buy.peak", "flows: {buy: {entry: job, peak: 9/s}}\njobs: {job: X}", "{every: 1h}", "{}"),
    ("services.web.calls[db].every", "services: {web: {replicas: 4, calls: [{to: db, rate: 4/s, every: X}]}}\n" + DB,
     "500ms", "1s"),
    ("jobs.job.at", "jobs: {job: {every: 1h, at: X}}", "'*/5 * * * *'", "'5 * * * *'"),
    ("services.web.calls[db].parallel", "services: {web: {calls: [{to: db, parallel: 9 X}]}}\n" + DB,
     "", ", per_request: 4"),
    ("jobs.job.duration_max", "jobs: {job: {duration_max: 1h, timeout: X}}", "59m", "1h"),
    ("flows.buy.burst", "flows: {buy: {entry: web, burst: 900/s, X: 9/s}}\n" + WEB, "mean", "peak"),
    ("services.web.load.burst", "services: {web: {load: {burst: 900/s X}}}", "", ", peak: 9/s"),
    ("clients.apps.concurrent", "clients: {apps: {concurrent: 5M, calls: [{to: db X}]}}\n" + DB, "", ", every: 1m"),
    ("clients.apps.calls[db].every", "clients: {apps: {calls: [{to: db, every: 1s}] X}}\n" + DB,
     "", ", concurrent: 9"),
    ("networks.edge.load", "flows: {buy: {entry: db, through: [edge], peak: X}}\nnetworks: {edge: {load: 900/s}}\n"
     + DB, "700/s", "750/s"),
    ("transactions.trip.rate", "transactions: {trip: {rate: X, steps: [{do: hold, on: db}]}}\n"
     "datastores: {db: {capacity: {writes: 100/s}, load: {writes: 1/s}}}", "101/s", "100/s"),
    ("locks.run.rate", "locks: {run: {store: db, rate: X}}\n" + DB, "101/s", "100/s"),
    ("networks.edge.rate_limit", "flows: {buy: {entry: web, through: X}}\nnetworks: {edge: {rate_limit: 9/s}}\n" + WEB,
     "[]", "[edge]"),
    ("networks.edge.retries", "flows: {buy: {entry: web, through: X}}\nnetworks: {edge: {retries: 2}}\n" + WEB,
     "[]", "[edge]"),
    ("externals.tax.rate_limit", FLOW + "services: {web: {X: [tax]}}\nexternals: {tax: {rate_limit: 9/s}}",
     "depends_on", "calls"),
    ("datastores.db.capacity", FLOW + "services: {web: {X: [db]}}\n" + DB, "depends_on", "calls"),
    ("datastores.db.partition_key.hottest", FLOW + "services: {web: {X: [db]}}\n"
     "datastores: {db: {partition_key: {hottest: 50%}}}", "depends_on", "calls"),
    ("services.web.calls[llm].tokens", "services: {web: {calls: [{to: llm, tokens: 900}]}}\nexternals: {llm: X}",
     "{}", "{technology: openai}"),
    ("services.web.ceilings[files].max", "services: {web: {ceilings: [{name: files, max: 900 X}]}}", "", ", use: 9"),
    ("caches.pages.backup.location", "caches: {pages: {backed_by: X, backup: {location: same-zone}}}\n" + DB,
     "db", "none"),
]  # fmt: skip


def findings(text: str) -> list:
    report = lint(whole(text), select=("MAN019",), registry=REGISTRY)
    assert not report.faults
    return list(report.findings)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("route", "text", "without_effect", "used"), CASES, ids=[case[0] for case in CASES])
def test_a_fact_without_effect_is_reported_and_its_near_miss_is_not(route, text, without_effect, used):
    (finding,) = findings(text.replace("X", without_effect))
    assert (finding.code, finding.path) == ("MAN019", route)
    is_information = route.endswith((".for", ".duration_max", ".backup.location", ".largest"))
    assert finding.severity == (INFO if is_information else WARNING)
    assert findings(text.replace("X", used)) == []


@pytest.mark.parametrize(
    "text",
    [
        "services: {web: {depends_on: [{on: images, phase: startup}]}}\nexternals: {images: {rate_limit: 9/s}}",
        "datastores: {db: {failover: {to: spare}}, spare: {capacity: {writes: 9/s}}}",
        "services: {web: {technology: kafka, consumes: [bus/a]}}\n" + BUS,
        "services: {web: {calls: [{to: db, parallel: 1, per_request: 0.5}]}}\n" + DB,
        "datastores: {db: {deploy: {drain: none}, settings: {tier: 2, size: 2xlarge}}}",
    ],
)
def test_what_counts_at_a_start_or_a_failure_or_states_no_fact_is_not_reported(text):
    assert findings(text) == []


@pytest.mark.parametrize(("access", "count"), [(", access: write", 1), (", access: read", 0), ("", 0)])
def test_only_a_write_to_a_broker_without_topics_is_reported(access, count):
    text = f"services: {{web: {{calls: [{{to: log{access}}}]}}}}\nbrokers: {{log: {{technology: kinesis}}}}"
    assert len(findings(text)) == count


def test_each_line_with_a_condition_has_a_case():
    assert len([line for line in rows_of("no_effect.tsv") if line[2] != "-"]) == len(CASES)
    assert {condition.name for row in all_rows() for condition in row.conditions} == CONDITIONS.keys()


@pytest.mark.parametrize("slug", ["ses", "lambda", "postgresql", "kinesis", "stripe", "dynamodb"])
def test_a_key_under_limits_is_accepted_only_if_it_sets_a_limit(slug):
    technology = Catalogue().technology(slug)
    keys = sorted({limit.id for limit in technology.limits} | {"no_such_limit"})
    section = {"runtime": "service"}.get(technology.kinds[0], technology.kinds[0]) + "s"
    entries = ", ".join(f"{key}: 12345" for key in keys)
    reported = findings(f"{section}: {{thing: {{technology: {slug}, limits: {{{entries}}}}}}}")
    settable = {limit.id for limit in technology.limits if limit.kind in ("quota", "default") and limit.measure}
    assert settable
    assert sorted(finding.path.rpartition(".")[2] for finding in reported) == sorted(set(keys) - settable)


@pytest.mark.parametrize(
    ("component", "is_reported"),
    [
        ("datastores: {db: {technology: mysql, connections: 2000, settings: {max_connections: 100}}}", True),
        ("datastores: {db: {connections: 2000, settings: {max_connections: 100}}}", True),
        ("datastores: {db: {technology: mysql, connections: 200, settings: {max_connections: 197}}}", False),
        ("brokers: {s: {technology: kinesis, topics: {t: {partitions: 40, settings: {shard_count: 4}}}}}", True),
        ("brokers: {s: {technology: sqs, topics: {t: {retention: 4d, settings: {MessageRetentionPeriod: 60}}}}}", True),
        ("services: {web: {technology: lambda, timeout: 5m, settings: {Timeout: 300}}}", False),
    ],
)
def test_a_setting_that_its_field_overrides_is_reported(component, is_reported):
    assert [".settings." in finding.path for finding in findings(component)] == [True] * is_reported


@pytest.mark.parametrize(
    ("component", "fix"),
    [
        ("externals: {llm: {technology: openai, settings: {tokens_per_minute: 9}}}", "{tokens_per_minute: 9}"),
        ("externals: {llm: {technology: openai, settings: {MaxTokensPerMinute: 9}}}", "{tokens_per_minute: 9}"),
        ("externals: {tax: {settings: {rate_limit: 9/s}}}", "`rate_limit`"),
        ("brokers: {log: {technology: kinesis, topics: {a: {settings: {shards: 2}}}}}", "`partitions`"),
        ("datastores: {db: {technology: postgresql, settings: {shared_buffers: 8GB, max_connections: 90}}}", None),
        ("externals: {tax: {settings: {daily_quota: 500, api_version: 2}}}", "`ceilings`"),
        ("externals: {tax: {rate_limit: 9/s, settings: {rate_limit: 9/s}}}", None),
    ],
)
def test_a_figure_under_settings_that_belongs_elsewhere_is_reported(component, fix):
    assert [fix in finding.remedy for finding in findings(component)] == ([True] if fix else [])


def test_no_stored_draft_is_judged():
    drafts = sorted(FIXTURES.glob("imports/**/*.draft.yaml"))
    assert drafts
    for draft in drafts:
        report = lint(draft.read_bytes(), select=("MAN019",), registry=REGISTRY)
        assert [finding.message for finding in report.findings if finding.code == "MAN019"] == [], draft.name


@pytest.mark.parametrize(("head", "count"), [("", 1), ("x-drafted: [db]\n", 0)])
def test_the_export_of_a_live_manifest_is_not_judged(head, count):
    assert len(findings(head + "datastores: {db: {health_check: {startup_grace: 30s}}}")) == count


def test_a_live_manifest_is_judged_only_where_it_is_written():
    files = "--- # compose.yaml\nservices:\n  db: {image: 'postgres:16', command: postgres -c max_connections=100}\n"
    live = "archlint: 1\nfrom: auto\nsystem: {name: shop}\ndatastores:\n  db: {%s}\n"
    codes = [
        [finding.code for finding in lint(live % fields + files, select=("MAN019",)).findings]
        for fields in ("connections: 500", "limits: {connectionz: 500}")
    ]
    assert codes == [[], ["MAN019"]]
