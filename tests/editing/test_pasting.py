"""Answers pasted at the end of a manifest get one error each, and `--fix` moves them into place."""

import json
import re
import textwrap
from pathlib import Path

import pytest

from archlint.cli.editing.requests import request_of_check
from archlint.cli.main import main
from archlint.editing.edits import edited
from archlint.editing.pasting import record_answers
from archlint.editing.project import Project
from archlint.engine.request import Request
from archlint.files.discovery import Source
from archlint.manifest.loading import load
from archlint.testing import TODAY
from tests.support.counting import counted_calls

FILE = Path("archlint.yaml")
HEAD = "archlint: 1\nsystem: {name: shop}\ndatastores:\n  db: {technology: postgresql}\n"
ANSWERED = HEAD.replace("postgresql", "postgresql, nodes: 2")
NODES = "datastores.db.nodes: 2\n"
WEB = "flows: {buy: {entry: web, peak: 5/s, slo: 99.9%}}\nservices:\n  web: {calls: [{to: db, access: write}]}\n"
LIVE = "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"
COMPOSE = """\
services:
  web: {image: shop/web:1, deploy: {replicas: 2}, environment: {DATABASE_URL: "postgres://db/shop"}}
  db: {image: postgres:16}
"""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path(".git").mkdir()


def fixed(text, encoding="utf-8"):
    source = Source(FILE.name, text.encode(encoding))
    recording = record_answers([source], Request(TODAY)).get(source)
    return recording.result.content.decode(encoding) if recording else text


def errors(text):
    return [(problem.code, problem.place.line) for problem in load(text.encode(), FILE.name).problems]


def check(text, capsys, *options):
    """Return the findings and standard error of a run on this text."""
    FILE.write_bytes(text.encode())
    main(["check", "--format", "json", *options])
    output = capsys.readouterr()
    return json.loads(output.out)["findings"], output.err


@pytest.mark.parametrize("indents", [("", ""), ("  ", "  "), ("    ", "    "), ("", "    "), ("    ", ""), ("\t", " ")])
@pytest.mark.parametrize(
    "ending",
    [
        "",
        "# the end\n",
        "...\n",
        "as_of: 2026-01-01\n",
        "flows: {}\n",
        "  log:\n    settings:\n      Max Pool Size: 10\n",
        "services:\n  web:\n    replicas: 2\n",
        "services:\n  web:\n    calls:\n      - db\n",
        "services:\n  web:\n    calls:\n    - to: db\n",
        "services:\n  web:\n    description: |\n      Our shop\n",
        "services:\n  web:\n    description:\n      Our shop\n",
        "services:\n  web:\n    description: 'Hello\n      Our shop'\n",
        "brokers:\n  bus:\n    topics:\n      jobs.created: {}\n",
        "brokers:\n  bus:\n    topics:\n      jobs.eu.created:\n        partitions: 3\n",
    ],
)
def test_any_indentation_after_any_last_line(ending, indents):
    text = f"{HEAD}{ending}\n{indents[0]}{NODES}\n{indents[1]}datastores.db.backup: {{every: 1d}}"
    first = 6 + ending.count("\n")
    assert errors(text) == [("MAN002", first), ("MAN002", first + 2)]
    assert fixed(text) == ANSWERED.replace("2}", "2, backup: {every: 1d}}") + ending


@pytest.mark.parametrize(
    "text",
    [
        HEAD + NODES + NODES,
        HEAD + "    datastores.db.nodes:\n      2\n",
        HEAD + "datastores.db:\n  nodes: 2\n",
        HEAD + "datastores.db.nodes=2\n",
        HEAD + 'datastores["db"].nodes: 2\n',
        HEAD.rstrip() + NODES,
        HEAD.rstrip() + "    " + NODES,
        HEAD.replace("datastores:", NODES + "datastores:"),
        HEAD.replace("technology", "technolgy") + "    " + NODES,
        ANSWERED + NODES,
    ],
)
def test_other_ways_to_paste(text):
    assert fixed(text) == ANSWERED


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le"])
def test_line_endings_and_the_byte_order_mark_stay(encoding):
    before, after = ("\ufeff" + text.replace("\n", "\r\n") for text in (f"{HEAD}\n    {NODES}", ANSWERED))
    assert fixed(before, encoding) == after


@pytest.mark.parametrize(
    ("before", "lines", "after"),
    [
        ("[db]", ["[db].retries.attempts: 2", "[db].timeout: 1s"], "[{to: db, retries: {attempts: 2}, timeout: 1s}]"),
        (
            "[db]",
            ["[db]: {to: db, timeout: 1s}", "[db]: {to: db, async: true}"],
            "[{to: db, timeout: 1s, async: true}]",
        ),
        ("[db]", ["[db].timeout: 2 seconds"], "[{to: db, timeout: 2s}]"),
        ("[db]", ["[db].retries: {atempts: 2}"], "[{to: db, retries: {attempts: 2}}]"),
        ("[db, db]", ["[db#2].timeout: 1s"], "[db, {to: db, timeout: 1s}]"),
        ("[db]", [": [web]"], "[db, {to: web}]"),
        ("[{to: db, pool: 5}]", ["[db].pool.hold: 1s"], "[{to: db, pool: {size: 5, hold: 1s}}]"),
        ("[{to: db, retries: 3}]", ["[db].retries.base: 1s"], "[{to: db, retries: {attempts: 4, base: 1s}}]"),
        ("[db]", ["[db].idempotency.ttl: 1d", "[db].idempotency.key: a"], "[{to: db, idempotency: {key: a, ttl: 1d}}]"),
        ("[db]", ["[db].timeout: 1s # ask Kim"], "[{to: db, timeout: 1s}]  # ask Kim"),
        ("[*call]", ["[db].timeout: 1s"], "[{<<: *call, timeout: 1s}]"),
        ("[{<<: *call}]", ["[db].pool.hold: 1s"], "[{<<: *call, pool: {size: 5, hold: 1s}}]"),
        ("*calls", ["[db].timeout: 1s"], "[{to: db, pool: {size: 5}, timeout: 1s}]"),
    ],
)
def test_calls(before, lines, after):
    head = HEAD + "x-calls: &calls [&call {to: db, pool: 5}]\nservices:\n  api: {calls: *calls}\n  web:\n    calls: "
    pasted = "".join(f"    services.web.calls{line}\n" for line in lines)
    assert fixed(f"{head}{before}\n{pasted}") == f"{head}{after}\n"


def test_a_partition_key_keeps_its_name():
    text = HEAD + "  log: {partition_key: day}\ndatastores.log.partition_key.hottest: 5%\n"
    assert fixed(text) == HEAD + "  log: {partition_key: {name: day, hottest: 5%}}\n"


def test_a_version_is_added_but_never_replaced():
    lines = "datastores.log.technology: postgresql@16\ndatastores.log.technology: postgresql@17\n"
    after = "  log: {technology: postgres@16}\ndatastores.log.technology: postgresql@17\n"
    assert fixed(HEAD + "  log: {technology: postgres}\n" + lines) == HEAD + after


def test_a_second_comment_goes_above_the_line():
    text = HEAD + "  log: {nodes: 2}  # old\n# between\ndatastores.log.backup: none  # new\n"
    assert fixed(text) == HEAD + "  # new\n  log: {nodes: 2, backup: none}  # old\n# between\n"


@pytest.mark.parametrize("ending", ["    description: |\n      Our bus\n", "    topics:\n      jobs.created: {}\n"])
def test_own_last_lines_stay_wherever_the_paste_is(ending):
    own = f"brokers:\n  bus:\n{ending}"
    assert fixed(HEAD + NODES + own) == ANSWERED + own
    assert fixed(f"{HEAD}{own}  How many nodes?\n    {NODES}") == f"{ANSWERED}{own}# How many nodes?\n"


def test_question_text_becomes_comments():
    text = f"{HEAD}  How many nodes does 'db'\n  have? If so:\n    {NODES}\n  Paste these lines.\n"
    assert errors(text) == [("MAN002", 7)]
    assert fixed(text) == ANSWERED + "# How many nodes does 'db'\n# have? If so:\n# Paste these lines.\n"


@pytest.mark.parametrize("indent", ["", "  ", "    "])
@pytest.mark.parametrize(
    ("line", "named"),
    [
        ("datastores.db.technology: mysql@8", "`postgresql`"),
        ("datastores.log.backup.every: 1d", "`none`"),
        ("datastores.db.bakup: none", "`backup`"),
        ("datastores.dbb.backup: none", "`db`"),
        ("datastore.db.backup: none", "`datastores`"),
        ("datastores.db.size: lots", "lots"),
        ("datastores.db.backup: {every: 1d", "YAML"),
        ("datastores.db.backup:", "missing"),
        ("datastores.*.size: 1GB", "`*`"),
        ("datastores.copy.technology: postgresql@VERSION", "`VERSION`"),
        ("services.CALLER.calls: [db]", "`CALLER`"),
        ("flows.main: {entry: SERVICE}", "`SERVICE`"),
    ],
)
def test_a_rejected_answer_stays_and_the_others_are_recorded(line, named, indent):
    more = "  log: &log {backup: none}\n  copy: *log\n"
    alone = f"{HEAD}{more}{indent}{line}\n"
    (problem,) = load(alone.encode(), FILE.name).problems
    assert problem.place.line == 7
    assert named in problem.message
    assert fixed(alone) == alone
    assert fixed(alone + indent + NODES) == f"{ANSWERED}{more}{line}\n"


@pytest.mark.parametrize(
    "log",
    ["&log {backup: {every: 1d}}", "&log  # audited\n    # daily\n    backup:\n      every: 1d  # at night"],
    ids=["braces", "block"],
)
@pytest.mark.parametrize("alias", ["*log", "{<<: *log}"])
def test_an_answer_in_an_anchor_does_not_reach_its_aliases(log, alias):
    text = f"{HEAD}  log: {log}\n  copy: {alias}\n"
    after = fixed(f"{text}datastores.log.nodes: 3\ndatastores.log.backup.retention: 7d\n")
    stores = load(after.encode(), FILE.name).document.data["datastores"]
    assert stores["log"] == {"backup": {"every": "1d", "retention": "7d"}, "nodes": 3}
    assert stores["copy"] == {"backup": {"every": "1d"}}
    assert re.findall("#.*", after) == re.findall("#.*", text)


@pytest.mark.parametrize(("access", "count"), [("read", 2), ("write", 1)])
def test_a_write_is_added_beside_a_read(access, count):
    text = f"{HEAD}services:\n  web: {{calls: [{{to: db, access: {access}, timeout: 1s}}]}}\n"
    after = fixed(text + "services.web.calls: [{to: db, access: write}]\n")
    calls = load(after.encode(), FILE.name).document.data["services"]["web"]["calls"]
    assert (len(calls), calls[0]["access"], calls[-1]["access"]) == (count, access, "write")


@pytest.mark.parametrize(("name", "topics"), [("parked", ["jobs", "failed", "parked"]), ("faild", ["jobs", "failed"])])
def test_a_dead_letter_answer_declares_its_topic_unless_it_is_a_typo(name, topics):
    text = HEAD + "brokers:\n  bus: {topics: {jobs: {}, failed: {}}}\nservices:\n  work: {consumes: [bus/jobs]}\n"
    after = fixed(f"{text}services.work.consumes[bus/jobs].dead_letter: bus/{name}\n")
    assert list(load(after.encode(), FILE.name).document.data["brokers"]["bus"]["topics"]) == topics


@pytest.mark.parametrize("ending", ["---\na: 1\n", "services: [\n", "services: 3\n"])
def test_other_errors_come_first(ending):
    text = HEAD + ending + NODES
    assert len(errors(text)) == 2
    assert fixed(text) == text


@pytest.mark.parametrize(
    "ending",
    [
        "brokers:\n  bus:\n    topics:\n      jobs.eu.created: {partitions: many}\n",
        "  log:\n    nodes: many\n    settings:\n      topology.workers: 3\n",
        "services:\n  jobs.eu: {replicas: many}\n",
    ],
)
def test_own_keys_with_dots_are_not_answers(ending):
    assert not record_answers([Source(FILE.name, (HEAD + ending).encode())], Request(TODAY))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("ending", ["x-notes: |\n  Our shop\n", "x-notes:\n    team: shop\n"])
def test_a_swallowed_answer_gets_a_note(ending, capsys):
    text = f"{HEAD}{ending}    {NODES}"
    assert "archlint.yaml:7: `datastores.db.nodes`" in check(text, capsys, "--fix")[1]
    assert FILE.read_text() == text
    assert not errors(text)
    assert fixed(HEAD + ending + NODES) == ANSWERED + ending
    assert "archlint.yaml:7" not in check(f"{HEAD}{ending}    jobs.created: 2\n", capsys)[1]


@pytest.mark.tier("ci")
@pytest.mark.parametrize("format", ["text", "full", "json"])
def test_answers_are_listed_and_examples_are_flagged_except_by_default(format, capsys):
    FILE.write_text(f"{HEAD}{WEB}services.web.calls[db].retries.attempts: 2\ndatastores.db.nodes: 7\n")
    main(["check", "--fix", "--format", format])
    _, attempts, nodes, *_ = capsys.readouterr().err.splitlines()
    assert "attempts: 2" in attempts
    assert ("example" in attempts) == (format != "text")
    assert nodes.strip() == "datastores.db.nodes: 7"


@pytest.mark.tier("ci")
def test_the_diff_and_the_editor_offer_the_same_edit(capsys, tmp_path):
    text = f"{HEAD}    {NODES}"
    FILE.write_bytes(text.encode())
    assert main(["check", "--diff"]) == 1
    assert "+  db: {technology: postgresql, nodes: 2}" in capsys.readouterr().out
    (fix,) = Project(request_of_check((str(tmp_path),))).fixes
    assert fix.place.line == 5
    assert edited(text, [fix.edit]) == ANSWERED


@pytest.mark.tier("ci")
def test_a_live_manifest_gets_the_component_but_never_contradicts_its_files(capsys):
    Path("compose.yaml").write_text(COMPOSE)
    pasted = "    services.web.calls[db].timeout: 1s\n    services.web.replicas: 5\n"
    (error,), _ = check(LIVE + pasted, capsys, "--fix")
    assert "deployment files" in error["message"]
    added = "\nservices:\n  web:\n    calls:\n      - {to: db, timeout: 1s}\n"
    added += '    origins:\n      "calls[db].to": estimated rate only\n'
    assert FILE.read_text() == f"{LIVE}{added}services.web.replicas: 5\n"


@pytest.mark.parametrize(
    ("calls", "lines"), [(" [db, web]", 1), ("\n      - db  # main store", 2), ("\n      - {to: db}", 4)]
)
def test_a_long_line_wraps_only_if_nothing_follows_the_mapping(calls, lines):
    answers = [f"idempotency.key: {'k' * 70}", "timeout: 1s"]
    pasted = "".join(f"services.api.calls[db].{answer}\n" for answer in answers)
    after = fixed(f"{HEAD}services:\n  api:\n    calls:{calls}\n{pasted}")
    assert not errors(after)
    assert after.partition("calls:")[2].count("\n") == lines


@pytest.mark.parametrize("step", ["  ", "    "])
@pytest.mark.parametrize(("before", "kept"), [(" {}", ""), ("\n\t\treplicas: 2", "\n\t\treplicas: 2")])
def test_new_blocks_are_indented_like_the_file(before, kept, step):
    head = HEAD.replace("  ", "\t") + "services:\n\tweb:"
    text = f"{head}{before}\nservices.web.calls: [db]\n"
    after = f"{head}{kept}\n\t\tcalls:\n\t\t\t- {{to: db}}\n"
    assert fixed(text.replace("\t", step)) == after.replace("\t", step)


def test_the_last_word_of_a_wrapped_question_is_not_a_key():
    text = f"{HEAD}  Is it replicated? If\n  so:\n    {NODES}"
    assert fixed(text) == ANSWERED + "# Is it replicated? If\n# so:\n"


@pytest.mark.tier("ci")
def test_printed_comments_below_answers_are_dropped_but_own_ones_stay(capsys):
    FILE.write_text(HEAD + WEB)
    main(["check", "--show-unknown"])
    questions = capsys.readouterr().out.partition("Missing information")[2].partition("Paste these")[0]
    pasted = "".join(line for line in questions.splitlines(keepends=True) if line.startswith("    "))
    assert "      # " in pasted
    check(f"{HEAD}{WEB}{pasted}    services.web.description: shop\n      # ask Kim\n", capsys, "--fix")
    assert FILE.read_text().partition("#")[2] == " ask Kim\n"


@pytest.mark.parametrize(
    "value", ["16.10", "0600", "1e3", "1_000", "0x1F", "+5", "no", "on", "True", "'on'", '"a"', "2026-01-02", "für$"]
)
def test_values_stay_as_typed(value):
    lines = [f"db.settings.a: {value}", f"log.settings: {{a: {value}, b: 16.1}}", "copy.settings.b: 1"]
    own = f"  log: {{x-base: &base {{settings: {{a: {value}}}}}}}\n  copy: *base\n"
    after = fixed(HEAD + own + "".join(f"datastores.{line}\n" for line in lines))
    assert not errors(after)
    assert f"postgresql, settings: {{a: {value}}}" in after
    assert f"{{a: {value}, b: 16.1}}" in after
    assert f"{{<<: *base, settings: {{a: {value}, b: 1}}}}" in after


@pytest.mark.parametrize(
    "field", ["zones: ['01', \"b\", no]", "description: Kim's shop, EU", "slo: 99.90%", "replicas: {min: 02, max: 2}"]
)
def test_a_field_is_written_as_typed(field):
    own = HEAD + "services:\n  web:\n    owner: us\n"
    assert fixed(f"{own}services.web.{field}\n") == f"{own}    {field}\n"


def test_an_expanded_short_form_keeps_its_quotes():
    text = HEAD + "  log: {partition_key: 'day'}\ndatastores.log.partition_key.hottest: 5.0%\n"
    assert fixed(text) == HEAD + "  log: {partition_key: {name: 'day', hottest: 5.0%}}\n"


@pytest.mark.parametrize("space", ["\xa0", "\u202f", "\u2003", "\u3000", "\u200b", " \xa0"])
def test_special_spaces(space):
    pasted = "~\n~~# note\n~~datastores.db.nodes:~2~~# ask\n~\n~~datastores.db.zones:~[a,~b]~\n~"
    after = fixed(HEAD + pasted.replace("~", space))
    assert not errors(after)
    assert "nodes: 2, zones: [a, b]}  # ask\n" in after
    assert "# note" in after


def test_a_quoted_no_break_space_stays():
    assert "'a\xa0b'" in fixed(HEAD + "\xa0datastores.db.description:\xa0'a\xa0b'\n")


def test_a_terminal_may_wrap_an_answer_anywhere():
    line = "datastores.db.backup: {every: 1d, point_in_time: 5m, retention: 35d}"
    expected = fixed(f"{HEAD}{line}\n{NODES}")
    for width in range(len("datastores.d"), len(line)):
        assert fixed(f"{HEAD}    {line[:width]}\n{line[width:]}\n    {NODES}") == expected, line[:width]


@pytest.mark.parametrize(
    "line",
    [
        "system.budget: 40000\nUSD/month",
        "datastores.db.zones: [a,\nb]",
        "datastores.db.size:\n20GB",
        "datastores.db.description: our main\n    store",
        "datastores.db.description: 'Ask\n      Kim or Lee'",
    ],
)
def test_an_answer_wrapped_between_words(line):
    after = load(fixed(f"{HEAD}    {line}\n").encode(), FILE.name)
    assert not after.problems
    assert after.manifest == load(fixed(HEAD + " ".join(line.split())).encode(), FILE.name).manifest


@pytest.mark.parametrize("line", ["description: our ma\nin store", "shards: 1\n2"])
def test_a_wrapped_value_with_two_readings_is_skipped(line):
    after = fixed(f"{HEAD}    datastores.db.{line}\n    {NODES}")
    assert after == f"{ANSWERED}datastores.db.{line}\n"
    assert fixed(after) == after


def test_the_rest_of_a_wrapped_comment_stays():
    after = fixed(f"{HEAD}    {NODES.rstrip()}  # as agreed wi\nth Kim\n")
    assert after == f"{ANSWERED.rstrip()}  # as agreed wi\n# th Kim\n"


def test_a_text_block_does_not_swallow_a_pasted_comment():
    own = "  log:\n    description: |\n      Our log\n"
    assert fixed(f"{HEAD}{own}    {NODES}      # ask Kim\n") == f"{ANSWERED}{own}# ask Kim\n"


@pytest.mark.parametrize("indent", ["", "    "])
@pytest.mark.parametrize(
    ("position", "bad"),
    [(0, "ores.db.size: 1GB")]
    + [(position, bad) for position in (1, 2) for bad in ("db.size: 1GB", "asdf", "}}", "size: [", "db size 1GB")],
)
def test_a_stray_line_is_reported_and_stays(bad, position, indent):
    lines = [NODES, "datastores.db.backup: none\n"]
    lines.insert(position, f"{bad}\n")
    text = HEAD + "".join(indent + line for line in lines)
    assert errors(text) == [("MAN002", 5), ("MAN002", 6), ("MAN002", 7)]
    assert fixed(text) == ANSWERED.replace("2}", "2, backup: none}") + f"{bad}\n"


@pytest.mark.parametrize("last", ["replicas 3", "replicas:3", "zones [a, b]", "descr: our shop. It sells"])
def test_a_mistake_in_the_last_own_line_is_not_commented_out(last):
    text = f"{HEAD}services:\n  web:\n    owner: us\n    {last}\n    {NODES}"
    assert "#" not in fixed(text)


@pytest.mark.parametrize("between", ["", "Passed: 1 info.\n"])
@pytest.mark.parametrize("own", ["  log: {}\n", "  log:\n    nodes: 3\n", "caches:\n  hot: {}\n"])
def test_own_lines_below_the_answers_stay(own, between):
    assert f"\n{own}" in fixed(HEAD + NODES + between + own)


@pytest.mark.parametrize("ending", ["", "as_of: 2026-01-01\n", "  log:\n    nodes: 3\n"])
@pytest.mark.parametrize(
    "printed",
    [
        "Passed.",
        "Failed: 2 errors.",
        "Needs review: 1 place in the code to check since origin/main.",
        "Incomplete: 1 question.",
        "Missing information",
        "Missing information (at least 2 more questions will follow)",
        "  How many nodes?",
        "  In the file archlint.yaml:",
        "note: compose.yaml: 2 services were not read",
        "$ archlint check",
        "```",
        "archlint.................Failed\n- hook id: archlint\n- exit code: 1",
        "  9 |   db: {}  # archlint: ignore[LAW120] fine",
    ],
)
def test_report_text_before_between_and_after(printed, ending):
    text = f"{HEAD}{ending}{printed}\n    {NODES}{printed}\n    datastores.db.description: x\n{printed}"
    after = fixed(text)
    assert after.startswith(ANSWERED.replace("2}", "2, description: x}") + ending)
    assert not errors(after)
    assert after.count(printed.split()[-1]) >= 3
    assert " # archlint:" not in after


@pytest.mark.tier("ci")
@pytest.mark.parametrize("options", ["text", "text --show-unknown", "full", "concise", "markdown"])
def test_a_whole_report_at_any_width(options, capsys):
    own = HEAD + WEB.replace("write}]", "write, retries: 3}], replicas: 1, capacity: {per_replica: 1/s}")
    FILE.write_text(own)
    main(["check", "--format", *options.split()])
    lines = ["    datastores.db.description: 'x'", *capsys.readouterr().out.splitlines(), "", f"    {NODES}"]
    answers = [line for line in lines if re.match(r"    \w+\.\S+: ", line)]
    expected = load(fixed(own + "\n".join(answers)).encode(), FILE.name)
    for width in (60, 67, 72, 80, 91, 1000):
        cut = ["\n".join(re.findall(f".{{1,{width}}}", line)) for line in lines]
        filled = [textwrap.fill(line, width, break_on_hyphens=False, break_long_words=False) for line in lines]
        for wrapped in (cut, filled):
            pasted = [line if line in answers else text for line, text in zip(lines, wrapped, strict=True)]
            for selection in (pasted, [*pasted[1:], pasted[0]]):
                after = load(fixed(own + "\n".join(selection)).encode(), FILE.name)
                assert len(after.problems) == len(expected.problems), after.document.text
                assert after.document.data == expected.document.data, after.document.text


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "line",
    [
        "services.s{}.capacity.concurrency: 8  # measured",
        "services.s{}.calls[db].retries.base: 1 second",
        "services.s{}.replicas: many",
        "datastores.db.settings.key{}: 1",
    ],
)
def test_the_work_grows_linearly(line):
    def work(count):
        services = "".join(f"  s{index}:\n    calls: [{{to: db, retries: 3}}]\n" for index in range(count))
        pasted = "".join(f"  How many?\n    {line.format(index)}\n" for index in range(count))
        text = f"{HEAD}services:\n{services}{pasted}"
        with counted_calls() as counted:
            assert len(errors(text)) == count
            assert (fixed(text) == text) == ("many" in line)
        return counted.calls

    work(1)  # imports and caches
    assert work(64) < 8.5 * work(8)


@pytest.mark.tier("ci")
def test_a_live_manifest_with_a_pasted_report_is_not_a_broken_compose_file(capsys):
    Path("compose.yaml").write_text(COMPOSE)
    pasted = "  Fix: Set a policy (`restart: always`) for `image: web`.\n    datastores.db.backup: none\n"
    check(f"{LIVE}services:\n  web:\n    owner: us\n{pasted}", capsys, "--fix")
    assert not errors(FILE.read_text())


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("line", "recorded"),
    [
        ("datastores.loans.deployed: elsewhere", "deployed: elsewhere"),
        ("datastores.loans.deployed: db", "deployed: db"),
        ("datastores.db.deployed: none", "deployed: none"),
        ("services.web.misread: [replicas]", "misread: [replicas]"),
    ],
)
def test_a_field_that_directs_the_merge_is_recorded(line, recorded, capsys):
    Path("compose.yaml").write_text(COMPOSE)
    findings, _ = check(f"{LIVE}datastores:\n  loans: {{technology: postgresql}}\n{line}\n", capsys, "--fix")
    assert "MAN002" not in [finding["code"] for finding in findings]
    assert recorded in FILE.read_text()
    assert line not in FILE.read_text()
