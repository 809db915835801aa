"""What is not stated is asked, of the component where it matters most."""

import datetime
import re
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.engine.questions import trials
from archlint.engine.questions.wording import route_pattern
from archlint.engine.request import Request
from archlint.engine.running.trial_budget import MIN_TRIAL_COST
from archlint.engine.session import run
from archlint.knowledge.questions import KNOWERS, RISKS, field_questions, joint_questions, ordinary_answers
from archlint.report import RenderOptions, render
from archlint.report.findings import question_choice
from archlint.report.findings.question_choice import choose_questions
from tests.support.questions import first_questions, raised_questions

SHOP = """\
archlint: 1
system: {name: shop}
services:
  admin: {replicas: 2, calls: [{to: ledger, access: write, timeout: 1s}]}
  shop: {replicas: 2, calls: [{to: ledger, access: write, timeout: 1s}]}
datastores:
  ledger: {technology: postgresql@16, nodes: 2}
"""


def report(text, **more):
    today = datetime.date(2026, 11, 20)
    return run(Request(today=today, paths=("-",), stdin=text.encode(), stdin_filename="a.yaml", **more))


def questions(text, **more):
    return report(text, **more).questions


def test_the_first_question_of_a_manifest_without_an_objective_is_the_objective():
    first = questions(SHOP)[0]
    assert (first.path, first.line, first.question) == (
        "flows",
        1,
        "which user flows matter most, and what are their entry points and SLOs?",
    )
    with_flow = questions(SHOP + "flows:\n  buy: {entry: shop}\n")[0]
    assert (with_flow.path, with_flow.line) == ("flows.buy.slo.availability", 9)


def test_the_component_on_a_promised_path_is_asked_for():
    promised = SHOP + "flows:\n  buy: {entry: shop, slo: {availability: 99.9%}}\n"
    asked = {question.kind: question for question in questions(promised)}
    (slots,) = (question for question in asked.values() if question.path.endswith(".capacity.concurrency"))
    assert slots.path == "services.shop.capacity.concurrency"
    assert slots.count == 2


def test_a_stated_field_is_not_asked_for():
    paths = [question.path for question in questions(SHOP.replace("nodes: 2", "nodes: 2, size: 3GB"))]
    assert "datastores.ledger.size" not in paths


@pytest.mark.parametrize(
    ("path", "pattern"),
    [
        (("services", "shop", "calls", 0, "timeout"), "services.*.calls.*.timeout"),
        (("services", "shop", "operations", "buy", "calls", 2, "timeout"), "services.*.calls.*.timeout"),
        (("brokers", "bus", "topics", "calls", "retention"), "brokers.*.topics.*.retention"),
        (("operations", "monitoring", "detection"), "operations.monitoring.detection"),
        (("system", "growth"), "system.growth"),
    ],
)
def test_routes_of_fields(path, pattern):
    assert route_pattern(path) == pattern
    assert pattern in field_questions()


def test_each_question_is_one():
    for route, words in field_questions().items():
        assert words.about("a").index("?") == len(words.about("a")) - 1, route
        assert 0 <= words.harm <= 5, route
        assert 0 <= words.when <= 4, route


def test_a_store_of_record_is_asked_for_its_backup_before_an_index():
    text = SHOP.replace("datastores:", "datastores:\n  index: {technology: elasticsearch}")
    asked = [question.path for question in questions(text) if question.path.endswith(".backup")]
    assert asked == ["datastores.ledger.backup", "datastores.index.backup"]


def system(web="", call="", db="", more="", flow=""):
    """A shop that states what every question would ask first, but for what a case adds."""
    db = "technology: postgresql@16, backup: {every: 1d}, nodes: 2, failover: {automatic: true}" + db
    return (
        "archlint: 1\nsystem: {name: shop}\n"
        f"services: {{web: {{replicas: 6{web}, calls: [{{to: db, access: read{call}}}]}}}}\n"
        f"datastores: {{db: {{{db}}}}}\n{more}\nflows: {{buy: {{entry: web, peak: 50/s, slo: 99.9%{flow}}}}}\n"
    )


def queue(consume="", topic="", broker="sqs", worker="", sent="rate: 3000/s, size: 100B"):
    return (
        "archlint: 1\nsystem: {name: shop}\nflows: {buy: {entry: web, slo: 99.9%}}\nservices:\n"
        f"  web: {{replicas: 3, publishes: [{{to: bus/a, {sent}}}]}}\n"
        f"  work: {{replicas: 8{worker}, consumes: [{{from: bus/a{consume}}}]}}\n"
        f"brokers: {{bus: {{technology: {broker}, topics: {{a: {{{topic}}}}}}}}}\n"
    )


def table(more):
    return system(more="").replace("postgresql@16", f"dynamodb, load: {{writes: 2000/s, reads: 0/s}}, {more}")


def writing(call="", more="", db=""):
    return system(call=call, more=more, db=db).replace("access: read", "access: write")


def mailing(external):
    return writing(", retries: 2", f"externals: {{mail: {external}}}").replace("to: db", "to: mail")


def strict(text):
    return text.replace("99.9%", "99.99%")


HOT = "partition_key: {hottest: 80%}"
JOB = "jobs: {sync: {every: 1m, calls: [{to: db, access: write}]}}"
CASES = [
    (writing(), "flows.buy.retries", "{attempts: 2}", "If so, the write to 'db' is applied twice."),
    (writing(), "calls[db].retries.attempts", "3", "the write to 'db' can be applied twice"),
    (system(call=", retries: 2").replace(", access: read", ""), "calls[db].access", "write", "twice"),
    (
        system(call=", retries: 2").replace(", access: read", ""),
        "calls[db].idempotency",
        "none",
        "'db' applies a repeated write",
    ),
    (queue(), "consumes[bus/a].dedupe", "none", "processes a redelivered message twice"),
    (mailing("{technology: ses}"), "mail.duplicates", "harmful", "nothing detects a duplicate write"),
    (queue(", dedupe: none", broker="our-own"), "topics.a.delivery", "at-least-once", "twice"),
    (queue(sent="rate: 1/s"), "consumes[bus/a].processing.mean", "1m", "Above 30s"),
    (queue(worker=", technology: celery", broker="redis"), "consumes[bus/a].retry_delay", "2h", "Above 1h"),
    (system(more=JOB), "sync.duration_max", "2h", "Above 1m, the next run starts"),
    (system(more=JOB.replace("write}", "write, idempotency: none}")), "sync.replicas", "2", "twice per run"),
    (system().replace(", nodes: 2, failover: {automatic: true}", ""), "db.nodes", "1", "takes down the 'buy' flow"),
    (system().replace(", failover: {automatic: true}", ""), "db.failover", "none", "takes down the 'buy' flow"),
    (system().replace("replicas: 6, ", ""), "web.replicas", "1", "takes down the 'buy' flow"),
    (
        strict(system(more="networks: {dns: {kind: resolver}}", flow=", through: [dns]")),
        "dns.failover",
        "none",
        "takes down the 'buy' flow",
    ),
    (
        strict(system(", depends_on: [dns]", more="externals: {dns: {}}")),
        "[dns].fallback",
        "none",
        "'dns' is a single point",
    ),
    (strict(mailing("{}")), "calls[mail].fallback", "none", "an outage of 'mail' takes down the 'buy' flow"),
    (system(), ".zones", "[a]", "an outage of that zone takes down the 'buy' flow"),
    (queue(broker="kinesis"), "a.partitions", "1", "can't handle the load"),
    (
        queue(topic=f"partitions: 8, {HOT}", broker="kinesis", sent="size: 100B"),
        "publishes[bus/a].rate",
        "5000/s",
        "overloads 'bus/a'",
    ),
    (system(call=", pool: {size: 20}").replace("postgresql@16", "our-own"), "db.connections.max", "100", "Below 1"),
    (system(db=", connections: {max: 100}"), "calls[db].pool.size", "20", "'db' refuses connections"),
    (system().replace("every: 1d", "every: 1d, restore_time: 9h"), "db.rto", "4h", "can't recover in time"),
    (system().replace(", backup: {every: 1d}", ""), "db.backup", "none", "loses the data"),
    (system(call=", retries: {attempts: 4}"), "calls[db].retries.backoff", "none", "the retries hit 'db'"),
    (system(more="changes: {rules: {per: 9/day}}"), "changes.rules.steps", "none", "all users"),
]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("text", "field", "answer", "at_stake"), CASES, ids=[case[1] for case in CASES])
def test_a_question_says_what_its_ordinary_answer_breaks(text, field, answer, at_stake):
    before = report(text)
    question = next(question for question in before.questions if question.path.endswith(field))
    assert at_stake in question.at_stake
    assert question.in_full.count("?") == 1
    answered = report(text, overrides=(f"{question.path}={answer}",))
    known = {(finding.code, finding.path, finding.severity) for finding in before.findings}
    after = {(finding.code, finding.path, finding.severity) for finding in (*answered.findings, *answered.subsumed)}
    assert {code for code, _, _ in after - known} & set(question.codes)
    assert question.path not in [question.path for question in answered.questions]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "field", "threshold", "fits", "full"),
    [
        (queue(topic="partitions: 8", broker="kinesis"), "a.partition_key.hottest", "23.8%", "23%", "24%"),
        (table("partition_key: {name: id}"), "db.partition_key.hottest", "50%", "49%", "51%"),
        (
            table("partition_key: {hottest: 1%}, indexes: {keys: [{name: state}]}"),
            "[state].hottest",
            "50%",
            "49%",
            "51%",
        ),
        (system(more=JOB), "sync.duration_max", "Above 1m,", "59s", "61s"),
        (queue(", batch: 500", broker="kafka", sent="rate: 1/s"), "processing.mean", "Above 600ms", "590ms", "610ms"),
        (
            queue(topic="partitions: 4", broker="kafka", worker=", timeout: 500ms"),
            "consumes[bus/a].per_instance",
            "Below 750/s",
            "760/s",
            "740/s",
        ),
    ],
    ids=["shard", "table", "index", "job", "lease", "consumer"],
)
def test_a_question_on_a_ceiling_says_where_its_finding_begins(text, field, threshold, fits, full):
    question = next(one for one in questions(text) if one.path.endswith(field))
    assert threshold in question.at_stake
    for answer in (fits, full):
        found = report(text, overrides=(f"{question.path}={answer}",)).findings
        is_over = any(finding.code in question.codes and finding.exposure > 1 for finding in found)
        assert is_over == (answer == full)


def test_the_three_risks_come_before_an_error_of_another_kind():
    text = queue(topic="partitions: 8", broker="kinesis", consume=", dedupe: natural")
    text = text.replace("replicas: 3", "calls: [{to: db, access: write}]") + "datastores: {db: {nodes: 3}}\n"
    asked = [one.path for one in questions(text)]
    assert asked[0] == "brokers.bus.topics.a.partition_key.hottest"  # an error; the next ones give warnings
    assert asked.index("flows.buy.retries") < asked.index("datastores.db.backup")
    assert asked.index("datastores.db.failover") < asked.index("datastores.db.backup")


def shown(text):
    return [question.path for question in raised_questions(report(text))]


KAFKA = queue(broker="kafka, nodes: 3").replace("web: {", "web: {calls: [{to: db, access: write}], ")
OWN_QUESTIONS = [
    (KAFKA + "datastores: {db: {nodes: 2, failover: {automatic: true}}}", "brokers.bus.topics.a.replication_factor"),
    (writing(more=JOB), "jobs.sync.duration_max"),
    (writing().replace("replicas: 6, ", ""), "services.web.replicas"),
    (writing(db=", shards: 8, partition_key: tenant"), "datastores.db.partition_key.hottest"),
    (writing(db=", partition_key: tenant").replace("postgresql@16", "mongodb"), "datastores.db.partition_key.hottest"),
]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("text", "path"), OWN_QUESTIONS, ids=[path for _, path in OWN_QUESTIONS])
def test_what_this_system_raises_is_asked_before_what_fits_any(text, path):
    asked = [question.path for question in questions(text)]
    assert path in shown(text)
    assert asked.index(path) < min(asked.index("flows.buy.retries"), asked.index("services.web.zones"))


@pytest.mark.parametrize(("name", "is_first"), [("stripe-webhook", True), ("browse", False)])
def test_a_webhook_raises_the_question_of_its_retries(name, is_first):
    text = writing(more=JOB.replace("1m", "1h")).replace("{buy:", f"{{{name}:")
    assert (shown(text)[0] == f"flows.{name}.retries") == is_first


def test_one_question_covers_the_retries_of_all_flows_that_write():
    text = writing(", in: [buy, refund]").replace("flows: {", "flows: {refund: {entry: web}, look: {entry: web}, ")
    (question,) = (question for question in raised_questions(report(text)) if question.path.startswith("flows."))
    assert {question.path, *question.other_paths} == {"flows.buy.retries", "flows.refund.retries"}
    assert "'refund' or 'buy'" in question.question
    assert {question.path, *question.other_paths} <= {other.path for other in first_questions(report(text))}


NO_NODES = system().replace(", nodes: 2, failover: {automatic: true}", "")
ANSWERED = [
    ("processing.mean", queue(), queue(", per_instance: 500/s")),
    ("processing.mean", queue(), queue(worker=", capacity: {service_time: 20ms}")),
    ("processing.mean", queue(), queue(worker=", timeout: 10s")),
    ("per_instance", queue(), queue(", batch: 10", worker=", technology: lambda, capacity: {service_time: 400ms}")),
    ("duration_max", system(more=JOB), system(more=JOB.replace("every: 1m", "every: 1m, timeout: 50s"))),
    ("db.nodes", NO_NODES, NO_NODES.replace("postgresql@16", "postgresql@16, zones: [a, b]")),
    ("db.nodes", NO_NODES, NO_NODES.replace("postgresql@16", "postgresql@16, replication: {mode: sync}")),
    ("replication_factor", queue(broker="kafka"), queue(broker="kafka", topic="min_insync_replicas: 2")),
    ("replication_factor", queue(broker="kafka"), queue(broker="redis")),
    ("hottest", table("partition_key: id"), table("partition_key: {name: day, grows: each-period}")),
    ("backoff", system(call=", retries: {attempts: 4}"), system(call=", retries: {attempts: 4, base: 1s}")),
    ("web.capacity.per_replica", system(), system(", capacity: {concurrency: 8, service_time: 10ms}")),
]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("field", "without", "stated"), ANSWERED, ids=[case[0] for case in ANSWERED])
def test_nothing_is_asked_that_stated_figures_answer_or_rule_out(field, without, stated):
    def asks(text):
        return any(path.endswith(field) for one in questions(text) for path in (one.path, *one.other_paths))

    assert asks(without)
    assert not asks(stated)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "field"),
    [
        (system(), "buy.retries"),  # it only reads
        (writing(", idempotency: {key: order_id}"), "buy.retries"),
        (queue(topic="partitions: 8", broker="kinesis", sent="rate: 100/s, size: 100B"), "partition_key.hottest"),
        (queue(topic="partitions: 8, key: none", broker="kinesis"), "partition_key.hottest"),
        (system(more="networks: {edge: {technology: cloudflare}}", flow=", through: [edge]"), "edge.nodes"),
        (system(more="networks: {edge: {technology: api-gateway}}", flow=", through: [edge]"), "edge.nodes"),
        (writing(", retries: 2"), "buy.retries"),  # PRM070 reports it already
    ],
)
def test_an_answer_that_would_show_nothing_new_has_no_stake(text, field):
    assert [one.path for one in questions(text) if one.path.endswith(field) and one.at_stake] == []


def test_a_topic_for_dead_letters_is_not_asked_for_its_busiest_key():
    text = """archlint: 1
system: {name: shop}
services:
  web: {publishes: [{to: bus/orders, rate: 100/s}]}
  worker: {consumes: [{from: bus/orders, dead_letter: bus/failed}]}
brokers:
  bus: {technology: kafka, topics: {orders: {partitions: 6}, failed: {partitions: 6}}}
"""
    asked = [question.path for question in questions(text) if question.path.endswith("hottest")]
    assert asked == ["brokers.bus.topics.orders.partition_key.hottest"]


def test_no_answer_is_tried_for_checks_that_do_not_run():
    assert list(questions(writing(), select=("OPS010",))) == []


def test_beyond_the_work_of_a_run_only_what_checks_missed_is_asked(monkeypatch):
    monkeypatch.setattr("archlint.engine.questions.ranking.FOR_QUESTIONS", MIN_TRIAL_COST)
    asked = questions(writing())
    # Usual, occasional and rare answers get one trial each.
    tried = ["flows.buy.retries", "services.web.calls[db].retries.attempts", "services.web.singleton"]
    assert [one.path for one in asked if one.at_stake] == tried
    assert [one.path for one in asked[1:] if not one.is_general] == ["datastores.db.zones"]
    assert "datastores.db.capacity.writes" in [one.path for one in asked]


TABLES = """\
archlint: 1
system: {name: arcade}
flows: {play: {entry: game, peak: RATE/s, slo: 99.9%, retries: none}}
services:
  game: {replicas: 12, zones: [a, b], calls: [{to: a, access: write}, {to: b, access: write}]}
datastores:
  a: {technology: dynamodb, partition_key: player}
  b: {technology: dynamodb, partition_key: league}
"""


def text_of(text, **options):
    return render(report(text), "text", RenderOptions(**options))


THREE_TABLES = (
    TABLES.replace("RATE", "5000").replace("write}]", "write}, {to: c, access: write}]")
    + "  c: {technology: dynamodb, partition_key: match}\n"
)


def routes_in(text):
    return re.findall(r"(?m)^    (\S+):\s", text)


def test_the_long_form_has_the_questions_of_the_screen_and_then_each_other_once():
    text = THREE_TABLES
    first, _, others = text_of(text, show_unknown=True).partition("Other questions")
    assert routes_in(first)
    assert sorted(routes_in(first)) == sorted(routes_in(text_of(text)))
    assert "datastores.a.partition_key.hottest" in routes_in(first)
    assert set(routes_in(first)).isdisjoint(routes_in(others))
    assert "datastores.c.indexes.keys" in routes_in(first)
    risks = {question.path for question in questions(text) if question.risk}
    assert risks.isdisjoint(routes_in(others.partition("services.game.calls[a].timeout")[2]))
    assert "services.game.calls[a].timeout" in routes_in(others)
    assert "At least" not in first + others


def test_the_screen_counts_no_more_questions_than_are_left():
    text = THREE_TABLES
    asked = choose_questions(report(text), room=0)
    on_screen = {question.path for question in asked.questions}
    left = {question.kind for question in questions(text) if question.turn and question.path not in on_screen}
    assert 0 < asked.left <= len(left)


def test_a_question_names_the_call_that_it_is_about():
    text = TABLES.replace("RATE", "25").replace("{to: b, access: write}", "{to: model, access: read}")
    paths = [question.path for question in questions(text + "externals: {model: {technology: openai}}")]
    assert {path.partition(".tokens")[0] for path in paths if ".tokens" in path} == {"services.game.calls[model]"}


def test_a_risk_that_rests_on_a_guessed_call_is_the_first_question():
    text = """\
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, peak: 10/s, slo: 99.9%}}
services:
  web: {replicas: 3, calls: [pdf], origins: {"calls[pdf].to": estimated}}
  pdf: {replicas: 1}
"""
    assert (
        questions(text)[0].in_full
        == "Does 'web' really depend on 'pdf'? If so, this is a real risk: 'pdf' has only 1 replica."
    )
    assert "really" not in questions(text.replace("replicas: 1", "replicas: 2"))[0].question


def test_each_ordinary_answer_has_words_and_checks():
    codes = {rule.definition.code for rule in report(SHOP).rules}
    for answer in ordinary_answers():
        assert any(route.endswith(f".{answer.field}") for route in field_questions(answer.variant)), answer
        assert codes.issuperset(answer.codes), answer
        assert answer.is_paired or (answer.stake[0].isupper() and answer.stake.endswith(".")), answer
        assert answer.group is None or answer.group in joint_questions(), answer
    assert {answer.topic for answer in ordinary_answers()} > set(RISKS)


def test_a_tool_that_applies_changes_is_in_use():
    text = system().replace("services: {", "services: {chef: {replicas: 2}, ")
    assert "which service calls 'chef'?" in [one.question for one in questions(text)]
    applied = text + "changes: {config: {description: Chef runs each hour}}"
    assert "which service calls 'chef'?" not in [one.question for one in questions(applied)]


def test_the_line_to_write_for_an_unused_service_is_at_its_caller():
    text = system().replace("services: {", "services: {chef: {replicas: 2}, ")
    question = next(question for question in questions(text) if question.question == "which service calls 'chef'?")
    assert (question.path, question.example) == ("services.chef", "[chef]")
    line = question.answer_lines[0]
    assert (line.route, line.value) == ("services.web.calls", "[chef]")


def test_trials_compute_nothing_with_what_is_stated_to_be_absent():
    absent = system(call=", timeout: none, retries: none, pool: none", db=", tenancy: {tenants: 0}, size: 0")
    assert questions(absent.replace("backup: {every: 1d}", "backup: none"))


def test_each_question_says_who_knows_and_where():
    assert {words.who for words in field_questions().values()} == set(KNOWERS)
    assert all(one.who and one.found_in and one.matters_at for one in questions(SHOP))


def test_one_question_asks_for_all_that_may_run_as_one_instance():
    text = system(more="networks: {edge: {kind: balancer}}", flow=", through: [edge]").replace("replicas: 6, ", "")
    (question,) = (
        question for question in questions(text) if question.other_paths and "instances" in question.question
    )
    assert (question.path, question.other_paths) == ("networks.edge.nodes", ("services.web.replicas",))
    assert question.question == "how many instances do 'edge' and 'web' each have?"
    assert {question.path, *question.other_paths} <= set(routes_in(text_of(text)))


def test_a_question_names_five_fields_at_most():
    names = [f"s{at}" for at in range(8)]
    text = system().replace("calls: [", f"calls: [{', '.join(names)}, ")
    text = text.replace("services: {", "services: {" + "".join(f"{name}: {{}}, " for name in names))
    question = next(question for question in questions(text) if question.path.endswith(".replicas"))
    assert question.question == "how many instances do 's0', 's1', 's2', 's3', 's4' and 3 more each have?"
    assert len(question.other_paths) == 4


@pytest.mark.parametrize(
    ("text", "first", "second", "code"),
    [
        (
            queue(broker="kafka", sent="rate: 30/s, size: 100B"),
            "brokers.bus.topics.a.partitions=1",
            "services.work.consumes[bus/a].per_instance=10/s",
            "LAW133",
        ),
        (
            system().replace("postgresql@16", "opensearch, partition_key: {name: tenant}"),
            "datastores.db.partition_key.hottest=80%",
            "datastores.db.shards=5",
            "LAW080",
        ),
    ],
)
def test_of_facts_that_only_matter_together_the_first_is_asked(text, first, second, code):
    question = next(one for one in questions(text) if one.path == first.partition("=")[0])
    assert question.at_stake
    for answers in ((first,), (second,), (first, second)):
        assert (code in [one.code for one in report(text, overrides=answers).findings]) == (len(answers) == 2)


def test_a_duplicate_at_a_provider_is_asked_for_before_one_in_a_database():
    more = "externals: {post: {}}\njobs: {digest: {every: 1d, calls: [{to: post, access: write}]}}"
    question = next(one for one in questions(writing(more=more)) if one.path.endswith(("restart", "buy.retries")))
    assert question.path == "jobs.digest.restart"


@pytest.mark.parametrize(("store", "is_asked"), [("{}", True), ("{model: object}", False)])
def test_a_bucket_of_any_vendor_is_not_asked_for_its_nodes(store, is_asked):
    text = system().replace("datastores: {", f"datastores: {{files: {store}, ").replace("calls: [", "calls: [files, ")
    assert ("datastores.files.nodes" in [one.path for one in questions(text)]) == is_asked


def test_the_kind_of_a_datastore_is_its_model():
    (finding,) = (one for one in report(system(db=", kind: object")).findings if "`kind`" in one.message)
    assert "model" in finding.remedy


SYSTEMS = Path(__file__).parents[3] / "fixtures" / "systems"


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", ["sock-shop", "online-boutique", "parcels", "payments-risky"])
def test_a_cached_report_has_the_same_screen(name):
    found = report((SYSTEMS / f"{name}.archlint.yaml").read_text("utf-8"))
    screen = render(found, "text", RenderOptions())
    assert screen == render(replace(found, questions=tuple(found.questions)), "text", RenderOptions())


def test_the_text_tries_no_rare_answer_where_usual_ones_fill_it(monkeypatch):
    tried = []
    judged = trials.AnswerTrials._run_checks
    monkeypatch.setattr(trials.AnswerTrials, "_run_checks", lambda *given: tried.append(given[1]) or judged(*given))
    monkeypatch.setattr(question_choice, "MOST_QUESTIONS", 1)
    assert choose_questions(report(THREE_TABLES)).left
    assert {ordinary_answers()[candidate.answer].raised_by for candidate in tried} <= {"own", "most", "any"}
    assert {ordinary_answers()[candidate.answer].topic for candidate in tried} <= set(RISKS)


@pytest.fixture
def tried(monkeypatch):
    """The topics of the answers that are tried."""
    topics = []
    confirmed = trials.AnswerTrials.confirmed

    def note_and_try(self, candidates):
        topics.extend(ordinary_answers()[candidate.answer].topic for candidate in candidates)
        return confirmed(self, candidates)

    monkeypatch.setattr(trials.AnswerTrials, "confirmed", note_and_try)
    return topics


@pytest.mark.tier("ci")
def test_no_answer_is_tried_where_errors_fill_the_screen(tried):
    found = report((SYSTEMS / "payments-risky.archlint.yaml").read_text("utf-8"))
    assert "Missing information" not in render(found, "text", RenderOptions())
    assert tried == []
    assert any(question.at_stake for question in found.questions)


def test_the_text_tries_no_answer_that_would_fit_any_system(tried):
    found = report(writing())
    assert "Missing information" in render(found, "text", RenderOptions())
    assert "waiting" not in tried
    assert "services.web.calls[db].timeout" in [question.path for question in found.questions if question.at_stake]


def test_a_question_with_a_threshold_comes_before_one_that_fits_any_system():
    text = system().replace("peak: 50/s", "peak: 6000/s")
    paths = [question.path for question in questions(text)]
    assert paths.index("datastores.db.capacity.reads") < paths.index("services.web.calls[db].timeout")


@pytest.mark.parametrize(("given", "words"), [("", "Without an SLO"), (", slo: 99.9%", "Until a flow sets")])
def test_the_question_for_flows_denies_no_objective_that_is_stated(given, words):
    assert questions(SHOP.replace("name: shop", f"name: shop{given}"))[0].at_stake.startswith(words)
