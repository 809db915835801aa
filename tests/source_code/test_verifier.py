"""The verifier tells harmful edits of keys, checks and numbers from refactorings, in each language."""

import random
import re
from pathlib import Path

import pytest
import yaml

from archlint.source_code.readers.numbers import NumberReader
from archlint.source_code.readers.outcomes import Extent, Happening, Standing
from archlint.source_code.shortcut import intact_uses
from archlint.source_code.syntax.nodes import UnverifiableError
from archlint.source_code.tracing.calls import is_sending
from tests.support.code_edits import READERS, case_of, query_at, timeout_readers, verifier_for

FILES = sorted(Path(__file__).with_name("edits").glob("*.yaml"))
PROGRAMS = [program for file in FILES for program in yaml.safe_load(file.read_text("utf-8"))]
EDITS = [
    pytest.param(program, edit, id=f"{program['id']}: {edit['what']}")
    for program in PROGRAMS
    for edit in program["edits"]
]
STANDINGS = {"harmful": Standing.BROKEN, "harmless": Standing.HOLDS}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("program", "edit"), EDITS)
def test_an_edit_gets_its_verdict_with_and_without_the_shortcuts(program, edit):
    verifier, query = case_of(program, edit["replace"])
    expected = Standing.UNKNOWN if edit.get("needs_review") else STANDINGS[edit["label"]]
    assert verifier.compare(query).standing is expected
    home = verifier.homes(query)[0]
    if verifier.difference.spares(home) or intact_uses(verifier, query, home):
        assert expected is Standing.HOLDS


def made_up_word(seed):
    generator = random.Random(seed)
    return "".join(generator.choice("bdfgklmnprvz") + generator.choice("aeiou") for _ in range(4))


def protected_call(reading):
    terms = (reading.step.term, *(step.term for step in reading.trace.steps))
    call = next(term for term in terms if term.kind == "call")
    return next(filter(is_sending, call.chain()), call)


def with_renamed_call(data, name, word):
    """Return a program or an edit in which each call of `name` has another name."""
    if isinstance(data, dict):
        return {key: with_renamed_call(value, name, word) for key, value in data.items()}
    if isinstance(data, list):
        return [with_renamed_call(item, name, word) for item in data]
    return re.sub(rf"\b{re.escape(name)}(?=[(<]| do\b| \{{)", word, data) if isinstance(data, str) else data


@pytest.mark.tier("ci")
@pytest.mark.parametrize("program", PROGRAMS, ids=lambda program: program["id"])
def test_no_harmful_edit_passes_if_the_protected_call_has_a_made_up_name(program, request):
    verifier, query = case_of(program, [])
    name = protected_call(verifier.read(query)[0]).name
    word = made_up_word(f"{request.config.option.seed} {program['id']}")
    renamed = with_renamed_call(program, name, word)
    assert renamed["files"] != program["files"]
    for edit in renamed["edits"]:
        if edit["label"] == "harmful":
            verifier, query = case_of(renamed, edit["replace"])
            outcome = verifier.compare(query)
            assert outcome is not None, edit["what"]
            assert outcome.standing is not Standing.HOLDS, edit["what"]
            assert not intact_uses(verifier, query, verifier.homes(query)[0]), edit["what"]


def outcome_of(file, code, line, readers, old, new):
    assert old in code
    verifier = verifier_for({file: code}, {file: code.replace(old, new)})
    return verifier.compare(query_at({file: code}, f"{file}:{line}", readers))


RETRIED = """\
def pay(order):
    once = uuid4()
    for attempt in range(3):
        cards.charge(order.total, idempotency_key=order.id)
"""


@pytest.mark.parametrize(
    ("key", "happening", "extent"),
    [
        ('f"{order.id}-{time.time()}"', Happening.CLOCK, Extent.ALL),
        ("str(uuid.uuid4())", Happening.RANDOM, Extent.ALL),
        ('"%s-%d" % (order.id, attempt)', Happening.COUNTER, Extent.ALL),
        ("once", Happening.RANDOM, Extent.RERUNS),
        ("order.id if order.is_large else None", Happening.KEY_ON_SOME_PATHS, Extent.ALL),
        ("None", Happening.NO_KEY, Extent.ALL),
        ("order.uuid", Happening.KEY_INPUTS, Extent.ALL),
        ("order.time", Happening.KEY_INPUTS, Extent.ALL),
        ("order.attempt.id", Happening.KEY_INPUTS, Extent.ALL),
        ("uuid5(SPACE, order.id)", Happening.KEY_INPUTS, Extent.ALL),
        ("create_key(order.id, datetime.now(tz=UTC).timestamp())", Happening.CLOCK, Extent.ALL),
        ("Keys.get_or_create(id=order.id, default=uuid4()).key", Happening.KEY_INPUTS, Extent.ALL),
        ("str(order.id)", None, Extent.ALL),
    ],
)
def test_what_happens_to_a_key(key, happening, extent):
    outcome = outcome_of("a.py", RETRIED, 4, READERS["key"], "order.id", key)
    assert (outcome.happening, outcome.extent) == (happening, extent)


def test_inverting_the_condition_of_an_optional_key_needs_a_review():
    code = "def pay(order):\n    post(u, idempotency_key=order.id if order.is_card else None)\n"
    assert outcome_of("a.py", code, 2, READERS["key"], "if ", "if not ").standing is Standing.UNKNOWN


def test_a_path_that_only_unseen_callers_take_counts():
    code = "def pay(order, rush):\n    post(u, idempotency_key=order.id)\ndef plain(order):\n    pay(order, False)\n"
    assert outcome_of("a.py", code, 2, READERS["key"], "=order", "=None if rush else order").standing is Standing.BROKEN


def test_a_timeout_may_wrap_its_call_in_either_way():
    block = "async with asyncio.timeout(5):\n        await feed.status(id)"
    call = "await asyncio.wait_for(feed.status(id), timeout=5)"
    for old, new, standing in [
        (block, call, Standing.HOLDS),
        (block, "await feed.status(id)", Standing.BROKEN),
        (call, "await feed.status(id)", Standing.BROKEN),
    ]:
        assert (
            outcome_of("a.py", f"async def f(id):\n    {old}\n", 2, timeout_readers(5), old, new).standing is standing
        )


@pytest.mark.parametrize(
    ("body", "old", "new", "standing"),
    [
        ("with Client(timeout=5) as client: client.get(u)", "client.get", "httpx.get", Standing.BROKEN),
        ("smtp = SMTP(h, timeout=5); smtp.sendmail(m)", ", timeout=5)", "); smtp.timeout = 5", Standing.UNKNOWN),
        ("smtp = SMTP(h); smtp.timeout = 5; smtp.sendmail(m)", "(h)", "(h, timeout=1)", Standing.UNKNOWN),
    ],
)
def test_the_timeout_of_a_client(body, old, new, standing):
    assert outcome_of("a.py", f"def f():\n    {body}\n", 2, timeout_readers(5), old, new).standing is standing


LOCKED = """\
def pay(id):
    order = Order.objects.select_for_update().get(id=id)
    if order.is_paid:
        return
    cards.charge(order.total)
    order.update(is_paid=True)
"""


@pytest.mark.parametrize(
    ("old", "new", "happening"),
    [
        (".select_for_update()", "", Happening.NOT_ATOMIC),
        ("is_paid=True", "is_sent=True", Happening.NO_MARKER),
        ("    order.update(is_paid=True)\n", "", Happening.NO_MARKER),
        ("if order.is_paid", "if False", Happening.NO_CHECK),
        ("if order.is_paid", "if not order.is_paid", Happening.NO_CHECK),
        ("return", "pass", Happening.NO_CHECK),
        ("id=id", "number=id", Happening.LOOKUP),
        ("is_paid=True", "is_paid=True, note='card'", None),
    ],
)
def test_what_happens_to_a_check(old, new, happening):
    assert outcome_of("a.py", LOCKED, 3, READERS["guard"], old, new).happening is happening


@pytest.mark.parametrize(
    ("file", "code", "old", "new", "seconds"),
    [
        ("a.py", "def f(): get(u, timeout=5)", "5", "timedelta(minutes=2).total_seconds()", 120),
        ("a.py", "def f(): get(u, timeout=(1, 5))", "5", "50", 50),
        ("a.py", "T = int(os.getenv('T', '5'))", "5", "45", 45),
        ("a.py", "S = {'a': {'timeout': 5}, 'b': {'timeout': 30}}", "5", "7", 7),
        ("a.js", "function f() { get(u, {timeout: 5000}) }", "5000", "1.5 * 60e3", 90),
        ("a.go", "package a; var c = http.Client{Timeout: 5 * time.Second}", "Second", "Minute", 300),
        ("A.java", "class A { C c = b().readTimeout(5, TimeUnit.SECONDS).build(); }", "SECONDS", "HOURS", 18_000),
        ("a.rb", "def f = get(u, timeout: 5)", "5", "2.minutes", 120),
    ],
)
def test_a_new_timeout_is_converted_to_seconds(file, code, old, new, seconds):
    assert outcome_of(file, code, 1, timeout_readers(5), old, new).numbers == (5, seconds)
    assert outcome_of(file, code, 1, timeout_readers(5), old, old).standing is Standing.HOLDS


@pytest.mark.parametrize(
    ("file", "code", "old", "new", "numbers"),
    [
        ("a.py", "for attempt in range(3): post(u)", "range(3)", "range(1, 4)", ()),
        ("a.py", "for attempt in range(3): post(u)", "range(3)", "range(1, 10)", (3, 9)),
        ("a.py", "@task(max_retries=2, retry_delay=3)\ndef f(): post(u)", "=2", "=9", (3, 10)),
        ("a.py", "@task(max_retries=2, retry_delay=3)\ndef f(): post(u)", "=3", "=9", ()),
        ("a.py", "@retry(stop=stop_after_attempt(3))\ndef f(): post(u)", "3", "8", (3, 8)),
        ("a.js", "function f() { for (let i = 0; i < 3; i++) post(u) }", "0; i <", "1; i <=", ()),
        ("a.js", "function f() { for (let i = 0; i < 3; i++) post(u) }", "<", "<=", (3, 4)),
        ("a.php", "<?php class J { public $tries = 3; }", "3", "25", (3, 25)),
        ("a.php", "<?php function f() { Http::retry(3, 100)->post($u); }", "100", "500", ()),
        ("a.rb", "class J; sidekiq_options retry: 2; end", "2", "25", (3, 26)),
        ("A.java", "class A { @Retryable(maxAttempts = 3) void f() { post(u); } }", "3", "6", (3, 6)),
    ],
)
def test_three_attempts(file, code, old, new, numbers):
    reader = NumberReader(3, is_duration=False, signs=("retr", "attempt", "tries"), counts_first_attempt=True)
    outcome = outcome_of(file, code, 1, (reader,), old, new)
    assert (outcome.standing, outcome.numbers) == (Standing.BROKEN if numbers else Standing.HOLDS, numbers)


@pytest.mark.parametrize(
    "addition",
    [
        "once = (",
        "once = " + "[" * 3000 + "]" * 3000,
        "".join(f"def f{n}(): {f'f{n + 1}(); ' * 20}\n    " for n in range(6)) + "f0()",
    ],
    ids=["syntax error", "deep nesting", "too many steps"],
)
def test_code_that_cannot_be_traced_is_unverifiable(addition):
    with pytest.raises(UnverifiableError):
        outcome_of("a.py", RETRIED, 4, READERS["key"], "once = uuid4()", addition)


@pytest.mark.parametrize("step", ['a = f"{a}{a}"', "a = [*a, *a]", "a = g(a, a)", "a = a if b() else [a]", "a = a * a"])
def test_a_value_that_doubles_on_each_line_ends(step):
    code = f"def pay(a):\n    {'; '.join([step] * 60)}\n    post(u, idempotency_key=a)\n"
    try:
        standing = outcome_of("a.py", code, 3, READERS["key"], "post(u", "post(v").standing
    except UnverifiableError:
        standing = Standing.UNKNOWN
    assert standing is not Standing.BROKEN


def test_a_count_that_a_loop_only_passes_on():
    code = "def load(max_retries=2):\n    for attempt in range(max_retries):\n        pause(attempt)\n"
    reader = NumberReader(3, is_duration=False, signs=("retr",), counts_first_attempt=True)
    assert outcome_of("a.py", code, 1, (reader,), "pause", "wait").standing is Standing.HOLDS


@pytest.mark.parametrize(("other", "standing"), [("'is_paid': True", Standing.HOLDS), ("'n': n", Standing.UNKNOWN)])
def test_a_marker_must_be_among_the_fields_on_each_path(other, standing):
    code = LOCKED.replace("is_paid=True", "{'is_paid': True}")
    new = f"{{'is_paid': True}} if small else {{{other}, 'note': note}}"
    assert outcome_of("a.py", code, 3, READERS["guard"], "{'is_paid': True}", new).standing is standing
