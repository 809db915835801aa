"""Each refusal shows a line that is valid there, and all errors come in the first run."""

import random
import re
from pathlib import Path

import pytest

from archlint.editing.corrections import edit_for
from archlint.editing.edits import edited
from archlint.knowledge.synonyms import synonym_rows
from archlint.manifest.corrections.examples import example, needed_keys, parse_value
from archlint.manifest.corrections.meanings import KeyInContext, meaning_of_key, meanings_of_row
from archlint.manifest.corrections.messages import advice
from archlint.manifest.corrections.slots import MANIFEST
from archlint.manifest.corrections.values import guess
from archlint.manifest.diagnosis import diagnose
from archlint.manifest.loading import as_corrected, load
from archlint.manifest.text.short_forms import spelled_out
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at
from archlint.manifest.text.writing import flow
from archlint.manifest.validation import compiled
from archlint.system.workspace import link

HEAD = "archlint: 1\nsystem: {name: shop}\n"
GUESSED = sorted((Path(__file__).parents[2] / "fixtures" / "guessed").glob("*.yaml"))
OF_DEFAULTS = (("defaults", "call"), ("defaults", "service"), ("defaults", "store"))
WRONG_VALUES = ("zz zz", True, {"zz": 1})
VALUES = (
    3, "30s", True, False, "50%", "500/s", "5GB", "redis", "db", "2026-01-01", ["db"], {}, "/up", "async", "zone", 512,
    "0 2 * * *", "daily", "read", "cpu", "queue", "compact", "at-least-once", "saga", "always", "hash", "m5.large",
    "write-behind", "exp", "lb", "least", "critical", "fixed", "liveness", "rolling", "relational", "aside", "session",
    "delete", "random", "connect", "rps", "sync", -1, "replica-set", "on-demand", "deadline-exceeded", "08:00", "eu-1",
)  # fmt: skip


def problems_of(text):
    loaded = load(text.encode(), "a.yaml")
    return loaded.document, [*loaded.problems, *link([loaded]).problems["a.yaml"]]


def fixes(body):
    return [problem.hint for problem in problems_of(HEAD + body)[1]]


def slots(slot=MANIFEST, path=(), seen=None):
    """Yield each place of the language with a path to it; the fields of a model once for each kind."""
    seen = set() if seen is None else seen
    yield slot, path
    if (slot.model, slot.kind) not in seen or not slot.model:
        seen.add((slot.model, slot.kind))
        for key in sorted(slot.fields, key=lambda key: key == "defaults"):
            yield from slots(slot.fields[key], (*path, key), seen)
    for item, step in ((slot.list_item, 0), (slot.named_item, "aa")):
        if item:
            yield from slots(item, (*path, step), seen)


def manifest_with(path, value):
    """Return a manifest that is valid but for the value at the path."""
    for length in range(len(path) - 1, -1, -1):
        slot = MANIFEST.below(path[:length])
        step = path[length]
        needed = {key: example(slot.fields[key]) for key in needed_keys(slot) if step != "any_of"}
        value = [value] if isinstance(step, int) else needed | {step: value}
    return "".join(f"{key}: {flow(section)}\n" for key, section in value.items())


def assert_lines_are_valid(text):
    """Write each suggested line into the text. Where a Fix has none, its corrected manifest must be valid."""
    loaded = load(text.encode(), "a.yaml")
    document = loaded.document
    assert all(problem.hint for problem in loaded.problems), text
    corrections = [problem.correction for problem in loaded.problems]
    if not all(corrections):
        assert compiled(spelled_out(diagnose(document).tree.data)), text
        return
    for problem in loaded.problems:
        assert problem.correction.text in problem.hint
    edits = [edit_for(correction, document) for correction in corrections]
    if all(edits):
        after = edited(text, edits)
        assert [problem.message for problem in load(after.encode(), "a.yaml").problems] == [], (text, after)


@pytest.mark.tier("ci", one_in=6)
@pytest.mark.parametrize("remainder", range(6))
def test_the_line_for_every_field_is_valid(remainder):
    tried = set()
    for slot, path in slots():
        identity = (slot.route[-1:], slot.description, path and slot.plan)  # inherited fields are tried once
        if not path or identity in tried or path[-1] in ("deployed", "misread") or "misread" in path:
            continue
        tried.add(identity)
        if len(tried) % 6 != remainder:
            continue
        assert slot.accepts(example(slot))
        for value in WRONG_VALUES if "between" not in path[:-1] else ():
            assert_lines_are_valid(manifest_with(path, value))
    assert len(tried) > 550


def values_for(row):
    if row.when == "technology":
        return ["redis"]
    if row.when in ("setting", "zoned"):
        return [True]
    if row.when == "several":
        return [[{"automatic": True}, {"automatic": False}]]
    named = [parse_value(word) for word in re.findall(r"-?[a-z0-9]+", row.when or "")]
    return [value for value in (*named, *VALUES) if not row.when or re.fullmatch(row.when, str(value).lower())]


@pytest.mark.tier("ci", one_in=6)
@pytest.mark.parametrize("start", range(6))
def test_the_line_of_every_row_is_valid(start):
    holders = [(slot, path) for slot, path in slots() if slot.fields and path[:2] not in OF_DEFAULTS]
    for row in list(synonym_rows())[start::6]:
        cases = []
        for slot, path in (holder for holder in holders if holder[0].kind in row.kinds):
            entries = (KeyInContext(slot, row.words[0], value, "redis") for value in values_for(row))
            meanings = ((entry, meaning) for entry in entries for meaning in meanings_of_row(row, entry))
            cases += [(path, entry.value) for entry, meaning in meanings if meaning.fits][:1]
        assert cases, f"no field takes {row}"
        for path, value in cases:
            assert_lines_are_valid(manifest_with((*path, row.words[0]), value))
        for word in row.words[1:]:
            assert_lines_are_valid(manifest_with((*cases[0][0], word), cases[0][1]))


ZONED = {
    "archlint": 1,
    "system": {"name": "shop"},
    "topology": {"regions": {"r": {"zones": ["r1", "r2", "r3"]}}},
    "flows": {"f": {"entry": "s"}},
    "services": {"s": {"zones": ["r1"], "calls": [{"to": "db"}], "consumes": [{"from": "b/t"}]}},
    "jobs": {"j": {"publishes": [{"to": "b/t"}]}},
    "datastores": {"d": {"nodes": 3}, "db": {}},
    "brokers": {"a": {}, "b": {"topics": {"t": {}}}},
    "caches": {"c": {}},
    "externals": {"e": {}},
    "networks": {"pgbouncer": {"kind": "pooler"}},
}
ELEMENTS = {
    "services": ("services", "s"), "calls": ("services", "s", "calls", 0), "jobs": ("jobs", "j"),
    "consumes": ("services", "s", "consumes", 0), "publishes": ("jobs", "j", "publishes", 0), "flows": ("flows", "f"),
    "datastores": ("datastores", "d"), "brokers": ("brokers", "a"), "topics": ("brokers", "b", "topics", "t"),
    "caches": ("caches", "c"), "externals": ("externals", "e"), "networks": ("networks", "pgbouncer"), "manifest": (),
}  # fmt: skip
FILLED_IN = {"BROKER/TOPIC": "b/t", "YYYY-MM-DD": "2026-01-01", "holders: [NAME]": "holders: [s]"}


def lines_of(text):
    return re.findall(r"`(\w+: [^`]+)`", text)


def zoned_with(path, line):
    """Return the problems of a manifest with named zones, after one line is written into the mapping at the path."""
    tree = TreeCopy(ZONED)
    ((key, value),) = parse_value(f"{{{line}}}").items()
    for length in range(1, len(path) + 1):
        if value_at(tree.data, path[:length]) is ABSENT:
            slot = MANIFEST.below(path[:length])
            tree.put(path[:length], {needed: example(slot.fields[needed]) for needed in needed_keys(slot)})
    tree.put((*path, key), value)
    return problems_of("".join(f"{key}: {flow(section)}\n" for key, section in tree.data.items()))[1]


def is_valid_at(path, line):
    for placeholder, value in FILLED_IN.items():
        line = line.replace(placeholder, value)
    return any(not zoned_with(path, line.replace("NAME", name)) for name in ("db", "pgbouncer"))


def names_an_element(slot):
    return (slot.list_item or slot).is_reference


def mappings():
    """Yield the path of each element of `ZONED`, and of each mapping that it can have."""
    for path in ELEMENTS.values():
        yield path
        fields = MANIFEST.below(path).fields if path else {}
        yield from ((*path, key) for key, field in fields.items() if field.fields and not field.list_item)


def test_each_line_in_a_note_of_the_table_is_valid_in_a_manifest_with_named_zones():
    paths = list(mappings())
    for line in {line for row in synonym_rows() for line in lines_of(row.note)}:
        key = line.partition(":")[0]
        places = [path for path in paths if key in MANIFEST.below(path).fields] or [("networks",)]
        assert any(is_valid_at(path, line) for path in places), line


def test_each_line_in_a_list_of_fields_is_valid_there():
    elements = (("services", "s"), ("datastores", "d"))
    fields = ("backup", "replication", "failover", "autoscaling", "retries", "pool", "circuit_breaker")
    paths = [path for path in mappings() if path[:2] in elements and path[-1] in fields]
    assert {path[-1] for path in paths} == set(fields)
    for path in paths:
        (hint,) = (problem.hint.partition("If no field fits")[0] for problem in zoned_with(path, "zzzz: 1"))
        assert lines_of(hint)
        assert [line for line in lines_of(hint) if not is_valid_at(path, line)] == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("typed_on", "meant_for"),
    [("topics", "consumes"), ("topics", "publishes"), ("consumes", "topics"), ("externals", "calls")],
)
def test_advice_for_another_element_is_valid_there(typed_on, meant_for):
    holder = MANIFEST.below(ELEMENTS[typed_on])
    rows = [row for row in synonym_rows() if meant_for in row.kinds]
    words = {*MANIFEST.below(ELEMENTS[meant_for]).fields, *(row.words[0] for row in rows), "deduplication_window"}
    lines = set()
    for word in words - holder.fields.keys():
        for value in (3, "2m", True):
            meaning = meaning_of_key(KeyInContext(holder, word, value))
            if meaning and meaning.fits and meaning.start.kind == meant_for and not names_an_element(meaning.slot):
                assert "You may mean" in advice(meaning) or not meaning.is_guess
                lines.add(lines_of(advice(meaning))[0])
    assert lines
    assert [line for line in lines if not is_valid_at(ELEMENTS[meant_for], line)] == []


def words_in_wrong_places():
    """Yield each mapping of `ZONED` with each field and each word of the trade that it does not have."""
    fields = {key for slot, _ in slots() for key in slot.fields}
    words = sorted(fields | {word for row in synonym_rows() for word in row.words})
    for path in mappings():
        own_fields = MANIFEST.below(path).fields
        yield path, [word for word in words if word not in own_fields]


def assert_refused(path, entries):
    tree = TreeCopy(ZONED)
    for word, value in entries.items():
        tree.put((*path, word), value)
    _, problems = problems_of("".join(f"{key}: {flow(section)}\n" for key, section in tree.data.items()))
    refused = {problem.path[len(path)] for problem in problems if problem.path[: len(path)] == path != problem.path}
    assert refused >= entries.keys(), (path, entries)
    assert [problem.hint for problem in problems if "object at 0x" in f"{problem.message} {problem.hint}"] == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize("share", [0.01, pytest.param(1, marks=pytest.mark.tier("all"))])
def test_a_word_in_a_wrong_place_neither_crashes_nor_passes(share):
    draw = random.Random(share)
    for path, words in words_in_wrong_places():
        chosen = draw.sample(words, round(share * len(words)))
        for start in range(0, len(chosen), 30):
            assert_refused(path, {word: draw.choice(VALUES) for word in chosen[start : start + 30]})


@pytest.mark.parametrize(
    ("kind", "entries"),
    [
        ("topics", {"timeout": "30s"}), ("topics", {"max_in_flight": 5}), ("brokers", {"timeout": "30s"}),
        ("calls", {"anyof": ["db", "d"]}), ("calls", {"retry": {"any_of": ["db"]}}),
        ("datastores", {"connection": {"max": [{"a": 1}], "size": 0}}),
    ],
)  # fmt: skip
def test_a_word_that_leads_to_another_element_or_to_a_second_target_is_refused(kind, entries):
    assert_refused(ELEMENTS[kind], entries)


def test_a_row_that_fix_writes_adds_a_unit_only_to_some_numbers():
    adding_a_unit = [row for row in synonym_rows() if re.fullmatch(r"\$(?!not)[A-Za-z/%]+", row.value)]
    assert adding_a_unit
    assert [row.words for row in adding_a_unit if row.is_certain and row.when is None] == []


def test_suggested_zones_are_those_of_the_topology():
    (problem,) = zoned_with(ELEMENTS["datastores"], "multi_az: true")
    assert problem.correction.text == "zones: [r1, r2]"
    (problem,) = zoned_with(ELEMENTS["services"], "multi_az: true")
    assert problem.hint.startswith("Remove it")


@pytest.mark.parametrize(
    ("kind", "typed", "line"),
    [
        ("publishes", "how: cdc", "via: cdc"), ("publishes", "cdc: true", "via: cdc"),
        ("caches", "writing: write_through", "strategy: write-through"),
        ("services", "launcher: cloud-run", "technology: cloud-run"),
        ("services", "fallback: cached", "fallback: cached"),
        ("publishes", "cdc: false", None), ("services", "sessions: redis", None),
        ("datastores", "scaling: manual", None),
    ],
)  # fmt: skip
def test_a_known_word_leads_to_its_field_only_on_a_condition(kind, typed, line):
    (problem,) = zoned_with(ELEMENTS[kind], typed)
    assert lines_of(problem.hint) == ([line] if line else [])
    assert problem.hint.startswith("You may mean" if line else "Run `archlint explain ")
    assert not (problem.correction and problem.correction.is_certain)


@pytest.mark.parametrize(
    ("route", "written", "meant"),
    [
        ("flows.a.peak", "500rps", "500/s"), ("flows.a.peak", "2K requests per second", "2k/s"),
        ("flows.a.peak", "50,000 rpm", "50000/min"), ("flows.a.peak", "5MB/s", None), ("flows.a.slo", 99.9, "99.9%"),
        ("flows.a.slo", 0.999, "99.9%"), ("flows.a.slo.latency_p99", 200, "200ms"), ("jobs.a.every", "daily", "1d"),
        ("jobs.a.every", "*/5 * * * *", "5m"), ("jobs.a.timeout", "1m30s", "90s"), ("jobs.a.timeout", "PT5M", "5m"),
        ("jobs.a.timeout", "30 seconds", "30s"), ("jobs.a.timeout", False, "none"), ("jobs.a.overlap", "no", False),
        ("jobs.a.cost", "$500/mo", "500 USD/month"), ("datastores.a.backup.retention", "1 year", "365d"),
        ("datastores.a.technology", "Postgres 15", "postgres@15"), ("datastores.a.growth", "8%/month", None),
        ("datastores.a.replication", "synchronous", "sync"), ("services.a.replicas", "2-10", {"min": 2, "max": 10}),
        ("datastores.a.rto", 15, "15m"), ("brokers.a.topics.b.retention", 7, "7d"), ("jobs.a.timeout", 3600, "3600s"),
        ("services.a.timeout", 30000, "30000ms"), ("jobs.a.every", "rate(5 minutes)", "5m"),
        ("flows.a.peak", "400 RU/s", None), ("datastores.a.size", "1GB/day", None), ("jobs.a.replicas", "3 pods", 3),
        ("services.a.scheduling.requests.cpu", "500m", 0.5), ("services.a.zones", "a, b", ["a", "b"]),
    ],
)  # fmt: skip
def test_a_value_carries_over(route, written, meant):
    carried = guess(MANIFEST.below(tuple(route.split("."))), written)
    assert (carried and carried.value) == meant


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("services: {a: {threads: 8, capacity: {service_time: 5ms}}}", "`concurrency: 8` under `capacity`"),
        (
            "services: {a: {replicas: 2, max_replicas: 9}}",
            "`replicas` and `max_replicas` with `replicas: {min: 2, max: 9}`",
        ),
        ("services: {a: {calls: [{to: a, retries: 2, backoff: fixed}]}}", "`retries: {attempts: 3, backoff: fixed}`"),
        ("services: {a: {calls: [{to: a, timeout_ms: 50}]}}", "Write `timeout: 50ms`."),
        ("datastores: {a: {technology: rds, multi_az: true}}", "Write `settings: {multi_az: true}`."),
        ("datastores: {a: {technology: mysql, multi_az: true}}", "Write `zones: [a, b]`."),
        ("jobs: {a: {every: 1 hour}}", "Write `every: 1h`."),
        ("jobs: {a: {every: '0 2 * * *'}}", "Write `at: '0 2 * * *'`."),
        ("caches: {a: {}}\nservices: {b: {consumes: [a]}}", "`a-queues: {runs_on: [a], topics: {default: {}}}`"),
        ("services: {a: {port: 80}}", "rename it to `x-port` to keep it"),
        ("services: {a: {technology: postgresql, backup: 1d}}", "Move it to the `datastores` section."),
        ("brokers: {a: {technology: rabbitmq, topics: {b: {overflow: drop}}}}", "`settings: {overflow: drop}`"),
        ("brokers: {a: {topics: {b: {visibility_timeout: 30}}}}", "`lease: 30s` in each `consumes` entry"),
        ("brokers: {a: {topics: {b: {}}}}\nservices: {c: {consumes: [b]}}", "Write `a/b`."),
        ("brokers: {a: {topics: {b: {dead_letter: b-dlq}}}}", "Write `a/b-dlq` and add `b-dlq: {}` under `topics` in"),
        ("services:\n  a:\n    autoscaling:\n      enabled: true", "If no fields remain, write `autoscaling: {}`."),
        ("services:\n  a:\n  b: {calls: [a]}", "Write `a: {}`."),
    ],
)
def test_the_fix_says_what_to_write_and_where(body, expected):
    (fix,) = fixes(body + "\n")
    assert expected in fix


def test_two_keys_of_one_new_mapping_show_one_line():
    line = "Replace `minReplicas` and `maxReplicas` with `replicas: {min: 2, max: 9}`."
    assert fixes("services: {a: {minReplicas: 2, maxReplicas: 9}}\n") == [line, line]


def test_errors_in_a_misnamed_block_and_wrong_names_come_in_the_first_run():
    body = "workers:\n  - name: a\n    dependencies: [db, gone]\n    timeout: 5\ndatabases:\n  db: {nodse: 2}\n"
    document, problems = problems_of(HEAD + body)
    places = sorted((document.spans.place_of(problem.path, problem.on).line, problem.code) for problem in problems)
    of_sections = [(3, "MAN002"), (3, "MAN002"), (7, "MAN002")]
    assert places == sorted([*of_sections, (5, "MAN002"), (5, "MAN004"), (6, "MAN005"), (8, "MAN002")])


def test_no_fix_repeats_a_secret():
    body = "datastores: {a: {password: hunter2, settings: {token: [hunter2]}, engine: 'pg://u:hunter2@h/d'}}\n"
    assert "hunter2" not in str([(problem.message, problem.hint) for problem in problems_of(HEAD + body)[1]])


@pytest.mark.tier("ci")
@pytest.mark.parametrize("file", GUESSED, ids=lambda file: file.stem)
def test_a_guessed_manifest_has_a_fix_for_each_error_and_none_that_waits(file):
    text = file.read_text("utf-8")
    document, problems = problems_of(text)
    assert len(problems) > 10
    assert all(problem.hint for problem in problems)
    corrected = as_corrected(document)[0]
    remaining = link([corrected]).problems["a.yaml"]
    assert {problem.message for problem in remaining} <= {problem.message for problem in problems}


@pytest.mark.parametrize("value", ["*/5 * * * *", "@daily", "often: at night"])
def test_missing_quotes_hide_no_other_error(value):
    _, problems = problems_of(f"{HEAD}jobs:\n  a:\n    at: {value}\n    timeout: 5\n    calls: [gone]\n")
    assert [(problem.place.line, problem.code) for problem in problems] == [(5, "MAN001"), (6, "MAN005"), (7, "MAN004")]


def test_numbers_in_a_list_are_not_one_number_with_commas():
    assert fixes("services: {a: {patterns: [1,2]}}\n") == ['Write `"1"`.', 'Write `"2"`.']


def on_consume(entry):
    return f"brokers: {{b: {{topics: {{t: {{}}, d: {{}}}}}}}}\nservices: {{s: {{consumes: [{{from: b/t, {entry}}}]}}}}"


@pytest.mark.parametrize(
    ("body", "parts"),
    [
        (on_consume("dead_letter: {to: d, alert: true}"), ["`dead_letter: b/d`", "`alert: true`"]),
        (on_consume("subscription: x"), ["`group: x`"]),
        (on_consume("retries: {attempts: 3, delay: 60s}"), ["`max_deliveries: 3` and `retry_delay: 60s`"]),
        (on_consume("retries: {min_backoff: 1s, max_backoff: 9s}"), ["with `retry_delay: 9s`.", "drops `min_backoff`"]),
        (on_consume("retry: {max: 4, backoff: {type: fixed}}"), ["`max_deliveries: 5`", "drops `backoff.type`"]),
        (on_consume("dead_letter: {to: d, max_receives: 5}"), ["`max_deliveries: 5` and `dead_letter: b/d`"]),
        (on_consume("dlq: {enabled: true, name: d, retention: 9d}"), ["`dead_letter: b/d`.", "`retention`"]),
        (
            "brokers: {b: {topics: {d: {}, t: {dead_letter: {to: d, max_receives: 5}}}}}",
            ["with `dead_letter: b/d`. Set `max_deliveries: 5` in each `consumes` entry"],
        ),
        ("services: {a: {calls: [{to: a, timeout: {read: 5s, connect: 1s}}]}}", ["`timeout: 5s`", "drops `connect`"]),
        ("brokers: {a: {brokers: {count: 3}}}", ["Replace all of `brokers` with `nodes: 3`."]),
        ("externals: {a: {retries: often}}", ["If no field fits"]),
        ("services: {a: {calls: [{to: a, rate_limit: {per_period: 9}}]}}", ["something like `rate_limit: "]),
        ("jobs: {a: {retries: {attempts: 3, delay: 5m}}}", ["This drops `attempts` and `delay`."]),
        ("services: {a: {autoscaling: {max_instances: 9}}}", ["Replace all of `autoscaling` with `replicas:"]),
        ("flows: {a: {entry: b, slo: 99%, latency: {p99: 1s}}}\nservices: {b: {}}", ["all of `latency` and `slo`"]),
        ("services: {a: {calls: [a], cache: {ttl: 30s}}}", ["Declare the cache under `caches`"]),
    ],
)
def test_the_fix_of_a_block_accounts_for_each_of_its_keys(body, parts):
    (fix,) = fixes(body + "\n")
    assert [part for part in parts if part not in fix] == []


@pytest.mark.parametrize("written", ["60s", "100ms", "5m", "2 hours", "1 year", "16KB", "10/s", "5 rps", {"zz": 7}])
def test_no_measure_and_no_number_inside_a_mapping_becomes_a_count(written):
    for route in ("datastores.a.nodes", "brokers.a.topics.b.partitions"):
        assert guess(MANIFEST.below(tuple(route.split("."))), written) is None


@pytest.mark.parametrize(
    ("body", "choices"),
    [
        ("datastores: {a: {tier: hot}}", ["tier: critical", "tier: important", "tier: best-effort"]),
        ("datastores: {a: {replication: chain}}", ["replication: sync", "replication: async", "replication: none"]),
        ("services: {a: {calls: [{to: a, retries: {on: [odd]}}]}}", ["connect", "any"]),
    ],
)
def test_a_word_that_is_not_understood_gets_all_choices_and_no_edit(body, choices):
    (problem,) = problems_of(f"{HEAD}{body}\n")[1]
    assert all(f"`{choice}`" in problem.hint for choice in choices)
    assert problem.correction is None


def test_a_key_whose_value_fits_no_field_is_not_rewritten():
    (problem,) = problems_of(HEAD + "jobs: {a: {time_limit: soon}}\n")[1]
    assert problem.hint.startswith("You may mean `timeout`. (Timeout for each run.)")
    assert problem.correction is None


def test_an_unknown_technology_comes_with_the_errors():
    _, problems = problems_of(HEAD + "databases: {a: {engine: postgersql, nodes: 2}}\n")
    assert [problem.code for problem in problems] == ["MAN002", "MAN002", "MAN015"]
    assert "`technology: postgresql`" in problems[-1].hint


@pytest.mark.parametrize(
    ("section", "technology", "typed", "line"),
    [
        ("externals", "anthropic", "plan: tier-1", "settings: {tier: tier-1}"),
        ("externals", "anthropic", "tier: build", "settings: {tier: build}"),
        ("externals", "openai", "tier: 2", "settings: {tier: 2}"),
        ("externals", "resend", "tier: free", "settings: {plan: free}"),
        ("externals", "stripe", "plan: free", "settings: {tier: free}"),
        ("datastores", "algolia", "tier: free", "settings: {plan: free}"),
        ("datastores", "supabase", "plan: free", "settings: {compute_size: free}"),
        ("datastores", "heroku-postgres", "tier: essential-0", "settings: {plan: essential-0}"),
        ("services", "vercel", "tier: hobby", "settings: {plan: hobby}"),
        ("services", "cloudflare-workers", "plan: free", "settings: {plan: free}"),
        ("networks", "cloudflare", "sku: pro", "settings: {plan: pro}"),
        ("services", "vercel", "tier: high", "tier: critical"),
        ("datastores", "neon", "tier: 1", "tier: critical"),
    ],
)
def test_a_plan_leads_to_the_setting_of_its_technology(section, technology, typed, line):
    (hint,) = fixes(f"{section}:\n  it:\n    technology: {technology}\n    {typed}\n")
    assert f"`{line}`" in hint


def test_a_plan_that_is_no_value_of_the_setting_shows_its_values():
    (hint,) = fixes("datastores: {db: {technology: neon, plan: free}}")
    assert "`settings.compute_size` sets the neon plan. Plans include 0.25, 0.5, 1" in hint
