"""A wrong guess about cited code costs a review: it neither passes harm nor blocks. The system already has findings."""

import json
from pathlib import Path

import pytest
import yaml

from tests.support.gate.cited_code import BLOCKED, origin_lines_in, outcome, paste
from tests.support.gate.one_call import manifest_citing
from tests.support.gate.repository import commit, edit, write

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

TEXT = ("check", "--new-since", "HEAD", "--fail-on", "warning")
PROGRAMS = {
    program["id"]: program
    for name in ("safety_net.yaml", "relied_on.yaml")
    for program in yaml.safe_load(Path(__file__).with_name(name).read_text("utf-8"))
}
EDITS = [
    pytest.param(name, expected, steps, id=f"{name}: {what}")
    for name, program in PROGRAMS.items()
    for what, expected, *steps in program["edits"]
]
ALLOWED = {"noticed": {"blocks", "review"}}


def start(name):
    program = PROGRAMS[name]
    place = f"{next(iter(program['files']))}:{program['line']}"
    commit({**program["files"], "archlint.yaml": manifest_citing(program["value"], place)})


def apply(steps):
    for index in range(0, len(steps), 3):
        file, old, new = steps[index : index + 3]
        if old:
            edit(file, old, new)
        else:
            write({file: new})


def result(archlint):
    kinds = outcome(archlint)
    if BLOCKED in kinds:
        return "blocks"
    return "review" if kinds else "passes"


def audit(archlint):
    return json.loads(archlint("check", "--format", "json").out)


def flat(text):
    return " ".join(text.split())


@pytest.mark.parametrize(("name", "expected", "steps"), EDITS)
def test_an_edit_gets_its_result(archlint, name, expected, steps):
    start(name)
    apply(steps)
    assert result(archlint) in ALLOWED.get(expected, {expected})
    if expected == "passes":
        assert audit(archlint)["stale_origins"] == []


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize(("name", "expected", "steps"), [case for case in EDITS if case.values[1] == "review"])
def test_the_printed_line_ends_a_review(archlint, name, expected, steps):
    start(name)
    apply(steps)
    paste(origin_lines_in(archlint(*TEXT).out))
    archlint("check", "--fix")
    assert outcome(archlint) == {"confirmed"}


@pytest.mark.parametrize("name", [name for name in PROGRAMS if "protection" in PROGRAMS[name]])
def test_an_audit_lists_each_watched_value_with_a_reason(archlint, name):
    start(name)
    program = PROGRAMS[name]
    report = audit(archlint)
    assert report["cited_values"][program["protection"]] == 1
    places = [(next(iter(program["files"])), program["line"])] if program["protection"] == "watched" else []
    assert [(value["file"], value["line"]) for value in report["watched_values"]] == places
    for value in report["watched_values"]:
        assert value["reason"]
        assert value["reason"] in flat(archlint("check", "--show-unknown").out)
        assert value["reason"] not in flat(archlint("check").out)


def test_a_key_of_another_write_does_not_verify_the_cited_line(archlint):
    code = "def pay(order, key):\n    cards.post(order, idempotency_key=key)\n    books.append(key)\n"
    commit({"pay.py": code, "archlint.yaml": manifest_citing("idempotency: {key: id}", "pay.py:3")})
    assert audit(archlint)["cited_values"]["watched"] == 1
    edit("pay.py", "=key", "=None")
    assert result(archlint) == "review"


def test_a_rejected_statement_is_named_by_its_line(archlint):
    start("a statement that the grammar rejects")
    edit("pay.ts", "id = ${order.id}`", "id = ${key}`")
    assert "archlint can't parse line 3" in flat(archlint(*TEXT).out)
    assert [value["reason"] for value in audit(archlint)["watched_values"]] == ["archlint can't parse line 3"]


@pytest.mark.parametrize(("key", "is_watched"), [("vendor.sign(key)", True), ('"a-" + key', False)])
def test_a_confirmation_says_if_it_ends_the_verification(archlint, key, is_watched):
    start("a key that every caller passes")
    edit("pay.py", "=key)", f"={key})")
    paste(origin_lines_in(archlint(*TEXT).out))
    archlint("check", "--fix")
    assert outcome(archlint) == {"confirmed"}
    assert ("now only watched" in flat(archlint(*TEXT).out)) is is_watched


POOL = """\
SIZE = 6

def web():
    return connect(pool_size=FIRST)

def batch():
    return connect(pool_size=SECOND)
"""


@pytest.mark.parametrize(
    ("first", "second", "protection"),
    [("SIZE", "SIZE * 4", "verified"), ("SIZE + extra()", "SIZE * 4", "watched"), ("None", "SIZE * 4", "contradicted")],
)
def test_a_second_use_that_derives_another_number(archlint, first, second, protection):
    code = POOL.replace("FIRST", first).replace("SECOND", second)
    commit({"db.py": code, "archlint.yaml": manifest_citing("pool: 6", "db.py:1")})
    assert audit(archlint)["cited_values"][protection] == 1
    if protection == "verified":
        edit("db.py", "=SIZE)", "=SIZE * 9)")
        assert result(archlint) != "passes"


@pytest.mark.parametrize("others", [2, 9])
@pytest.mark.parametrize(("key", "expected"), [("order.id", "passes"), ("uuid4()", "blocks")])
def test_many_edited_callers_hide_no_harm(archlint, others, key, expected):
    caller = "from pay import send\n\n\ndef job{0}(order):\n    send({1}, {2})\n"
    files = {f"job{number}.py": caller.format(number, 1, "order.id") for number in range(others)}
    code = "def send(amount, key):\n    cards.post(amount, idempotency_key=key)\n"
    commit({**files, "pay.py": code, "archlint.yaml": manifest_citing("idempotency: {key: id}", "pay.py:2")})
    write({f"job{number}.py": caller.format(number, 2, "order.id" if number else key) for number in range(others)})
    assert result(archlint) == expected


@pytest.mark.parametrize("suffix", ["kt", "java"])
def test_joining_the_lines_that_use_a_watched_constant_passes(archlint, suffix):
    body = "return stub.within(of(WAIT))\n        .find(q);"
    code = f"class A {{\n  static final int WAIT = 4;\n  R f() {{\n    {body}\n  }}\n}}\n"
    commit({f"A.{suffix}": code, "archlint.yaml": manifest_citing("timeout: 4s", f"A.{suffix}:2")})
    edit(f"A.{suffix}", "\n        .find", ".find")
    assert result(archlint) == "passes"
    edit(f"A.{suffix}", ".within(of(WAIT))", "")
    assert result(archlint) != "passes"
