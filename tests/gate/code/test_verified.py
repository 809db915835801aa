"""A verified citation needs no upkeep, and still blocks after any history. The system already has findings."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.source_code import budget
from tests.support.gate.cited_code import BLOCKED, MANIFEST, origin_lines_in, outcome, paste, stale
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import report_of

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

TEXT = ("check", "--new-since", "HEAD", "--fail-on", "warning")
CODE = """\
import stripe


@task(max_retries=3)
def pay(order):
    if receipts.exists(order.id):
        return
    receipts.save(order.id)
    stripe.Charge.create(
        amount=order.total,
        idempotency_key=f"pay-{order.id}",
        timeout=5,
    )
"""
REFUND = """

def refund(order):
    stripe.Refund.create(idempotency_key=order.number, timeout=5)
"""
REFACTORED = """\
import stripe
from keys import key_for

WAIT = 5


def is_new(sale):
    return not receipts.exists(sale.id)


def send(sale):
    options = {"idempotency_key": key_for(sale), "timeout": WAIT}
    stripe.Charge.create(amount=sale.total, **options)


@task(max_retries=3)
def pay(sale):
    if is_new(sale):
        receipts.save(sale.id)
        send(sale)
"""
KEYS = 'def key_for(item):\n    return "pay-" + str(item.id)\n'
KEY = '        idempotency_key=f"pay-{order.id}",\n'
HARMS = {
    "clock": ("keys.py", "str(item.id)", "str(item.id) + str(time.time())"),
    "no key": ("pay.py", '"idempotency_key": key_for(sale), ', ""),
    "no options": ("pay.py", ", **options", ""),
    "no marker": ("pay.py", "        receipts.save(sale.id)\n", ""),
    "dedent": ("pay.py", "        send(sale)", "    send(sale)"),
    "number": ("pay.py", "WAIT = 5", "WAIT = 600"),
}


def start(archlint, code=CODE, manifest=MANIFEST, *, fixes=True):
    commit({"pay.py": code, "archlint.yaml": manifest})
    if fixes:
        archlint("check", "--fix")
        commit({})


def counts(archlint):
    values = json.loads(archlint("check", "--format", "json").out)["cited_values"]
    return {level: count for level, count in values.items() if count}


def enter(history):
    if history == "shallow":
        git("clone", "--depth", "1", Path.cwd().as_uri(), "../shallow")
        os.chdir("../shallow")
    elif history == "copy":
        shutil.copytree(".", "../copy", ignore=shutil.ignore_patterns(".git"))
        os.chdir("../copy")
        git("init")
        commit({})


def test_fix_writes_names_instead_of_fingerprints(archlint):
    start(archlint)
    assert Path("archlint.yaml").read_text() == re.sub(r"(pay.py:\d+)", r"\1 (in pay)", MANIFEST)
    assert counts(archlint) == {"verified": 4}
    assert archlint("check", "--diff").code == 0


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("history", ["full", "shallow", "copy"])
@pytest.mark.parametrize("variant", ["beside another key", "renamed function", "no name", "old fingerprints"])
def test_a_refactoring_passes_and_keeps_the_protection(archlint, history, variant):
    other = REFUND if variant == "beside another key" else ""
    manifest = re.sub(r"(pay.py:\d+)", r"\1 (code 123abc)", MANIFEST) if variant == "old fingerprints" else MANIFEST
    start(archlint, CODE + other, manifest, fixes=variant in ("beside another key", "renamed function"))
    refactored = REFACTORED.replace("def pay", "def collect") if variant == "renamed function" else REFACTORED
    write({"pay.py": refactored + other, "keys.py": KEYS})
    assert outcome(archlint) == set()
    commit({})
    enter(history)
    # A copy's history says that the outdated line numbers are right, so only a name or a fingerprint corrects them.
    is_guessed = (history, variant) == ("copy", "no name")
    assert is_guessed or (counts(archlint), stale(archlint)) == ({"verified": 4}, [])
    for name, harm in HARMS.items():
        edit(*harm)
        kinds = outcome(archlint)
        assert kinds == {BLOCKED} or (is_guessed and kinds - {"missing"}), name
        git("checkout", ".")


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("history", ["full", "shallow", "copy"])
@pytest.mark.parametrize("file", ["billing.py", "shop/billing/cards.py"])
def test_code_that_has_moved_to_another_file(archlint, history, file):
    start(archlint, CODE + REFUND)
    write({"pay.py": REFUND, file: CODE.replace("order", "sale")})
    assert outcome(archlint) == set()
    commit({})
    enter(history)
    assert counts(archlint) == {"verified": 4}
    edit(file, "timeout=5", "timeout=600")
    assert outcome(archlint) == {BLOCKED}


@pytest.mark.parametrize("name", HARMS)
def test_only_the_pasted_line_overrides_a_block(archlint, name):
    start(archlint)
    commit({"pay.py": REFACTORED, "keys.py": KEYS})
    edit(*HARMS[name])
    archlint("check", "--fix")
    assert outcome(archlint) == {BLOCKED}
    assert "contradicted" in counts(archlint)
    paste(origin_lines_in(archlint(*TEXT).out))
    assert archlint(*TEXT, "--fix").code == 0
    assert outcome(archlint) == {"replaced" if name == "number" else "confirmed"}
    commit({})
    assert ("contradicted" in counts(archlint)) == (name == "number")
    edit("pay.py", "import stripe", "import stripe, time")
    assert outcome(archlint) == set()


@pytest.mark.parametrize("command", [TEXT, ("check", "--show-unknown")])
def test_the_pasted_line_updates_a_number(archlint, command):
    start(archlint)
    edit("pay.py", "timeout=5", "timeout=2 * 3")
    lines = re.findall(r"paste\s+`([^`]+)`", archlint(*command).out)
    assert lines == ["services.till.calls[cards].timeout: 6s"]
    paste(lines)
    archlint("check", "--fix")
    assert "timeout: 6s" in Path("archlint.yaml").read_text()
    assert (outcome(archlint), counts(archlint)) == (set(), {"verified": 4})


def test_a_pasted_line_does_not_overwrite_an_uncited_number(archlint):
    start(archlint)
    paste(["services.till.calls[ledger].timeout: 6s"])
    assert archlint("check", "--fix").code == 1
    assert "timeout: 1s" in Path("archlint.yaml").read_text()


@pytest.mark.parametrize(("repeats", "expected"), [("", "changed"), (", retries: 2", BLOCKED)])
def test_a_random_key_for_the_retries_of_an_sdk_only_blocks_if_the_function_reruns(archlint, repeats, expected):
    manifest = (
        f"archlint: 1\nsystem: {{name: shop}}\nflows: {{buy: {{entry: till{repeats}}}}}\nservices:\n  till:\n"
        "    calls: [{to: cards, access: write, retries: {attempts: 3}, idempotency: {key: id}}]\n"
        '    origins: {"calls[cards].idempotency": "read pay.py:11"}\nexternals: {cards: {duplicates: harmful}}\n'
    )
    start(archlint, CODE.replace("@task(max_retries=3)", "stripe.max_network_retries = 2"), manifest)
    edit("pay.py", "{order.id}", "{uuid4()}")
    assert outcome(archlint) == {expected}


def test_a_key_that_moves_to_a_helper_is_no_new_unsafe_payment(archlint):
    start(archlint)
    write({"keys.py": 'def options(order):\n    return {"idempotency_key": f"pay-{order.id}"}\n'})
    edit("pay.py", KEY, "        **options(order),\n")
    edit("pay.py", "import stripe", "import stripe\nfrom keys import options")
    assert outcome(archlint) == set()
    commit({})
    edit("keys.py", "idempotency_key", "description")
    assert outcome(archlint) == {BLOCKED}


def test_an_ambiguous_citation_is_reported_and_not_guessed(archlint):
    start(archlint, CODE + REFUND, fixes=False)
    commit({"README.md": "A shop.\n"})
    enter("shallow")
    assert counts(archlint) == {"verified": 2, "watched": 2}
    edit("pay.py", "order.total", "order.sum")
    assert outcome(archlint) == set()
    edit("pay.py", "=order.number", "=uuid4()")
    assert outcome(archlint) == {"changed"}


@pytest.mark.parametrize("cause", ["syntax error", "budget"])
def test_unknown_code_needs_a_review_and_its_text_can_still_block(archlint, monkeypatch, cause):
    start(archlint)
    if cause == "budget":
        monkeypatch.setattr(budget, "CITATION_STEPS", 5)
    edit("pay.py", "order.total", "order.sum" if cause == "budget" else "order.total ?? 0")
    archlint("check", "--fix")
    assert outcome(archlint) == {"changed"}
    # The rejected statement has nothing to do with the decorator's number.
    assert counts(archlint) == ({"watched": 4} if cause == "budget" else {"verified": 1, "watched": 3})
    edit("pay.py", KEY, "")
    assert BLOCKED in outcome(archlint)


def test_an_unresolved_helper_is_only_watched(archlint):
    start(
        archlint,
        CODE.replace("import stripe", "from vendor import key_of").replace('f"pay-{order.id}"', "key_of(order)"),
    )
    assert counts(archlint) == {"verified": 3, "watched": 1}
    edit("pay.py", "order.total", "order.sum")
    assert outcome(archlint) == set()
    edit("pay.py", "vendor", "other")
    assert outcome(archlint) == {"changed"}
    edit("pay.py", "key_of(order)", "None")
    assert outcome(archlint) == {BLOCKED}


@pytest.mark.parametrize("route", ["calls[cards]", "calls[cards].idempotency.key"])
def test_citing_a_whole_call_or_a_detail_verifies_the_key(archlint, route):
    start(archlint, manifest=MANIFEST.replace("calls[cards].idempotency: read pay.py:11", f"{route}: read pay.py:9"))
    edit("pay.py", "{order.id}", "{order.id}-{time.time()}")
    assert outcome(archlint) == {BLOCKED}
    assert "key now includes the current time" in archlint(*TEXT).out


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("retries", ["{attempts: 2, backoff: exponential, jitter: full}", "{attempts: 2}", "1"])
def test_the_pasted_line_updates_the_attempts_of_a_call(archlint, retries):
    manifest = re.sub(r"retries: \{.*?\}", f"retries: {retries}", MANIFEST)
    code = CODE.replace("timeout=5", "max_network_retries=1")
    start(archlint, code, manifest.replace("calls[cards].timeout", "calls[cards].retries"))
    edit("pay.py", "network_retries=1", "network_retries=2")
    paste(re.findall(r"paste\s+`([^`]+)`", archlint(*TEXT).out)[:1])
    archlint("check", "--fix")
    assert (outcome(archlint), counts(archlint)) == (set(), {"verified": 4})


def test_the_input_of_a_key_in_another_language_is_watched(archlint):
    code = (
        "fun pay(order: Order) {\n    val key = order.id\n    val note = 1\n    charge(note, idempotencyKey = key)\n}\n"
    )
    commit({"Pay.kt": code})
    start(archlint, manifest=MANIFEST.replace("pay.py:11", "Pay.kt:4"))
    edit("Pay.kt", "note = 1", "note = 2")
    assert outcome(archlint) == set()
    edit("Pay.kt", "order.id", "UUID.randomUUID()")
    assert outcome(archlint) == {"changed"}


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(
    ("suffix", "create", "drop"),
    [
        ("sql", "CREATE UNIQUE INDEX once ON receipts (id);", 'DROP INDEX IF EXISTS\n  public."NAME";'),
        ("sql", "ALTER TABLE receipts ADD CONSTRAINT once UNIQUE (id);", "ALTER TABLE receipts DROP CONSTRAINT NAME;"),
        ("rb", 'add_index :receipts, :id, unique: true, name: "once"', "remove_index :receipts, name: :NAME"),
        ("py", 'UniqueConstraint(fields=["id"], name="once")', 'RemoveConstraint(\n"receipts",\nname="NAME")'),
        ("py", 'op.create_unique_constraint("once", "receipts", ["id"])', 'op.drop_constraint("NAME", "receipts")'),
        ("php", "<?php $table->unique('id', 'once');", "<?php $table->dropUnique('NAME');"),
    ],
)
def test_a_migration_that_drops_a_cited_constraint(archlint, suffix, create, drop):
    commit({f"db/migrations/1.{suffix}": f"{create}\n"})
    start(archlint, manifest=MANIFEST.replace("pay.py:6", f"db/migrations/1.{suffix}:1"))
    write({f"db/migrations/2.{suffix}": drop.replace("NAME", "once_more")})
    assert outcome(archlint) == set()
    write({f"db/migrations/2.{suffix}": drop.replace("NAME", "once")})
    assert outcome(archlint) == {"changed"}


@pytest.mark.parametrize(("file", "reviews"), [("README.md", []), ("app/other.py", [False]), ("app/pay.py", [True])])
def test_missing_code_is_named_in_one_line(archlint, file, reviews):
    commit({"app/pay.py": CODE, "archlint.yaml": MANIFEST})
    assert counts(archlint) == {"lost": 4}
    write({file: "x = 1\n"})
    assert [note["needs_review"] for note in report_of(archlint)["since"]["code"]] == reviews
    result = archlint(*TEXT)
    assert (result.code, "pay.py:11" in result.out) == (0, bool(reviews))
    assert result.out.splitlines()[-1].startswith("Needs review" if any(reviews) else "Passed")


@pytest.mark.parametrize("history", ["full", "shallow", "copy"])
def test_another_functions_key_does_not_stand_in_for_a_deleted_one(archlint, history):
    start(archlint, CODE + REFUND)
    commit({"pay.py": CODE.replace(KEY, "") + REFUND})
    enter(history)
    assert counts(archlint) == {"verified": 3, "contradicted" if history == "full" else "lost": 1}
    edit("pay.py", "order.total", "order.sum")
    assert outcome(archlint) == {"missing"}


def test_a_remark_in_brackets_is_kept(archlint):
    start(archlint, manifest=MANIFEST.replace("pay.py:12", "pay.py:12 (in production)"))
    assert "pay.py:12 (in production)" in Path("archlint.yaml").read_text()
    edit("pay.py", "timeout=5", "timeout=600")
    assert outcome(archlint) == {BLOCKED}


@pytest.mark.parametrize(("file", "grammars"), [("README.md", []), ("archlint.yaml", []), ("pay.py", ["python"])])
def test_only_a_change_of_source_code_loads_a_grammar(archlint, file, grammars):
    start(archlint)
    paste(["# A comment."], file)
    command = [sys.executable, "-X", "importtime", "-m", "archlint", *TEXT]
    imports = subprocess.run(command, capture_output=True, text=True, check=True).stderr
    assert sorted(set(re.findall(r"tree_sitter_(\w+)", imports))) == grammars
