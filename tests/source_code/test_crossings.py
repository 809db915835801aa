"""A call that moves across a duplicate check or out of its lock never passes, unless it is known to have no effect."""

import pytest

from archlint.source_code.readers.outcomes import Standing
from archlint.source_code.shortcut import intact_uses
from tests.support.code_edits import READERS, query_at, verifier_for

pytestmark = pytest.mark.tier("ci")

# Each language has its function, its check, and the end of a statement.
LANGUAGES = {
    "py": ("def pay(id, cents, order):\n{}\n", "if seen.exists(id): return", ""),
    "js": ("async function pay(id, cents, order) {{\n{}\n}}\n", "if (seen.exists(id)) return;", ";"),
    "ts": ("function pay(id: string, cents: number, order: O) {{\n{}\n}}\n", "if (seen.exists(id)) return;", ";"),
    "go": ("package a\nfunc pay(id string, cents int, order O) {{\n{}\n}}\n", "if seen.exists(id) { return }", ""),
    "java": (
        "class A {{\nvoid pay(String id, int cents, O order) {{\n{}\n}}\n}}\n",
        "if (seen.exists(id)) return;",
        ";",
    ),
    "cs": ("class A {{\nvoid Pay(string id, int cents, O order) {{\n{}\n}}\n}}\n", "if (seen.exists(id)) return;", ";"),
    "php": ("<?php\nfunction pay($id, $cents, $order) {{\n{}\n}}\n", "if ($seen->exists($id)) return;", ";"),
    "rb": ("def pay(id, cents, order)\n{}\nend\n", "return if seen.exists(id)", ""),
}
MARK = "seen.insert(id)"
CHARGE = "bank.charge(cents)"
MAIL = "mailer.send(order)"


def statement(language, text):
    """Return a statement in a language. One that starts with `!` is already written in it."""
    _, check, end = LANGUAGES[language]
    if text.startswith("!") or "CHECK" in text:
        return text.removeprefix("!").replace("CHECK", check)
    if language == "php":
        text = "$" + text.replace(".", "->") if "." in text else text
        for name in ("id", "cents", "order"):
            text = text.replace(f"({name}", f"(${name}")
    return text + end


def program(language, statements):
    lines = ("    " + statement(language, text) for text in statements)
    return LANGUAGES[language][0].format("\n".join(lines))


def standing_of(language, old, new, old_files=None, new_files=None):
    path = f"A.{language}"
    before = {path: program(language, old), **(old_files or {})}
    after = {path: program(language, new), **(new_files or {})}
    line = next(number for number, text in enumerate(before[path].split("\n"), 1) if "if " in text)
    query = query_at(before, f"{path}:{line}", READERS["guard"])
    assert verifier_for(before, before).compare(query).standing is Standing.HOLDS
    verifier = verifier_for(before, after)
    standing = verifier.compare(query).standing
    if intact_uses(verifier, query, verifier.homes(query)[0]):
        assert standing is Standing.HOLDS
    return standing


UNKNOWN_CALLS = [
    "bank.zorble(cents)",
    "bank.create_transaction(cents)",
    "bank.get_or_create(cents)",
    "bank.fetch_and_charge(cents)",
    "bank.get_authorisation(cents)",
    "bank.round_up(cents)",
    "bank.end_trial(cents)",
    "bank.with_funds(cents)",
    "bank.Zorble(cents)",
    "bank.freeze(cents)",
    "order.zorble()",
    "zorble(cents)",
    "catalog_sync(cents)",
    "log_and_bill(cents)",
]


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize("call", UNKNOWN_CALLS)
def test_an_unknown_call_that_leaves_the_check_needs_a_review(language, call):
    old = ["CHECK", MARK, call, MAIL]
    assert standing_of(language, old, [call, "CHECK", MARK, MAIL]) is not Standing.HOLDS
    assert standing_of(language, old, [call, *old]) is not Standing.HOLDS
    assert standing_of(language, old, ["ledger.blip(cents)", "CHECK", MARK, MAIL]) is not Standing.HOLDS
    assert standing_of(language, old, ["CHECK", MARK, MAIL, call]) is Standing.HOLDS


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize(
    ("new", "standing"),
    [
        ([CHARGE, "CHECK", MARK, "bank.zorble(order)"], Standing.BROKEN),
        (["bank.zorble(order)", "CHECK", MARK, CHARGE], Standing.UNKNOWN),
        (["bank.blip(id)", "CHECK", MARK, CHARGE, "bank.zorble(order)"], Standing.UNKNOWN),
        (["ledger.blip(cents)", "CHECK", MARK, CHARGE, "bank.zorble(order)"], Standing.UNKNOWN),
        (["visits.blip(id)", "CHECK", MARK, CHARGE, "bank.zorble(order)"], Standing.HOLDS),
        (["CHECK", MARK, CHARGE, "ledger.blip(cents)", "bank.zorble(order)"], Standing.HOLDS),
        (["CHECK", MARK, CHARGE], Standing.HOLDS),
    ],
)
def test_only_a_known_write_blocks_and_only_a_related_new_call_asks(language, new, standing):
    assert standing_of(language, ["CHECK", MARK, CHARGE, "bank.zorble(order)"], new) is standing


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize(
    "call", ["log.info(cents)", "metrics.count(cents)", "span.setAttribute(cents)", "PAID.inc()", "print(cents)"]
)
def test_telemetry_may_move(language, call):
    assert standing_of(language, ["CHECK", MARK, call, CHARGE], [call, "CHECK", MARK, CHARGE]) is Standing.HOLDS


@pytest.mark.parametrize(
    ("language", "assignment", "standing"),
    [
        ("py", "x = users.get(id)", Standing.HOLDS),
        ("py", "x = User.objects.filter(id=id).first()", Standing.HOLDS),
        ("py", "x = json.dumps(order)", Standing.HOLDS),
        ("py", "x = round(cents / 100, 2)", Standing.HOLDS),
        ("py", "x = Receipt(id, datetime.now())", Standing.HOLDS),
        ("py", "x = db.execute('SELECT a FROM b')", Standing.HOLDS),
        ("py", "x = users.get_or_create(id)", Standing.UNKNOWN),
        ("py", "x = users.find_by_id_and_charge(id)", Standing.UNKNOWN),
        ("py", "x = cards.fetch_token(order)", Standing.UNKNOWN),
        ("py", "x = order.zorble()", Standing.UNKNOWN),
        ("py", "x = stub.Authorise(order)", Standing.UNKNOWN),
        ("py", "x = Payout.objects.zorble(cents)", Standing.UNKNOWN),
        ("py", "x = cache.set(id, cents)", Standing.UNKNOWN),
        ("py", "x = ledger.append(cents)", Standing.UNKNOWN),
        ("py", "x = order.inc(cents)", Standing.UNKNOWN),
        ("cs", "var x = context.Zorble(cents);", Standing.UNKNOWN),
        ("js", "const x = await fetch(url, { method: 'POST' });", Standing.BROKEN),
        ("js", "const x = await users.findById(id);", Standing.HOLDS),
        ("js", "const x = order.items.map((item) => item.id);", Standing.HOLDS),
        ("js", "const x = order.items.map((item) => stock.zorble(item));", Standing.UNKNOWN),
        ("go", "x := strings.Repeat(id, 2)", Standing.HOLDS),
        ("go", "x := order.GetTotal()", Standing.HOLDS),
        ("go", "x := order.Total()", Standing.HOLDS),
        ("go", "if err := order.Zorble(); err != nil { return }", Standing.UNKNOWN),
        ("java", "var x = order.totalCents();", Standing.HOLDS),
        ("py", "x = order.name.strip().title()", Standing.HOLDS),
        ("cs", "var x = Convert.ToInt64(Math.Round(cents));", Standing.HOLDS),
        ("php", "$x = number_format($cents / 100, 2);", Standing.HOLDS),
        ("php", "$x = zorble_format($cents / 100, 2);", Standing.UNKNOWN),
        ("rb", "x = zorble", Standing.UNKNOWN),
        ("rb", "x = order.settle_now", Standing.BROKEN),
        ("java", "var x = Params.builder().setAmount(order.total()).build();", Standing.HOLDS),
        ("java", "var x = cards.zorble();", Standing.UNKNOWN),
        ("rb", "x = order.customer.email", Standing.HOLDS),
        ("rb", "x = Cards.zorble", Standing.UNKNOWN),
        ("rb", "x = Cards.new(order).zorble", Standing.UNKNOWN),
    ],
)
def test_a_value_that_is_computed_earlier(language, assignment, standing):
    line = f"!{assignment}"
    write = "bank.charge(x)"
    assert standing_of(language, ["CHECK", MARK, line, write], [line, "CHECK", MARK, write]) is standing


@pytest.mark.parametrize(("language", "start"), [("go", "!x := "), ("java", "var x = "), ("rb", "x = ")])
@pytest.mark.parametrize("value", ["order.{}()", "order.{}() + 1", "order.card().{}()", "round(order.{}())"])
@pytest.mark.parametrize("name", ["zorble", "capture", "zorbleAmount", "nextNumber"])
def test_a_call_that_is_used_like_a_field_may_not_move(language, start, value, name):
    line = start + value.format(name)
    for work in ([MARK, "bank.charge(x)"], ["seen.insert(id, x)", CHARGE]):
        old = ["CHECK", line, *work]
        assert standing_of(language, old, [line, "CHECK", *work]) is not Standing.HOLDS
        assert standing_of(language, old, [start + value.format("blip"), "CHECK", *work]) is not Standing.HOLDS


@pytest.mark.parametrize(("language", "log"), [("go", "log.Info"), ("java", "log.info"), ("rb", "Rails.logger.info")])
def test_a_new_log_line_may_repeat_what_is_used_like_a_field(language, log):
    line = f"{log}(order.zorble())"
    old = ["CHECK", f"{log}(id)", MARK, "bank.charge(order.zorble())"]
    assert standing_of(language, old, [line, *old]) is Standing.HOLDS
    assert standing_of(language, ["CHECK", line, MARK, CHARGE], [line, "CHECK", MARK, CHARGE]) is Standing.UNKNOWN


@pytest.mark.parametrize(
    ("language", "path", "text", "standing"),
    [
        ("java", "O.java", "record O(String id, long zorble) {}", Standing.HOLDS),
        ("java", "O.java", "class O { long zorble() { return z; } }", Standing.HOLDS),
        ("java", "O.java", "class O { long zorble() { return bank.blip(z); } }", Standing.UNKNOWN),
        ("go", "o.go", "package a\nfunc (o O) zorble() int { return o.z }", Standing.HOLDS),
        ("rb", "db/schema.rb", "create_table :orders do |t|\n  t.integer 'zorble'\nend", Standing.HOLDS),
        ("rb", "order.rb", "class Order\n  attr_reader :id, :zorble\nend", Standing.HOLDS),
        ("rb", "order.rb", "class Order\n  after_save :zorble\nend", Standing.UNKNOWN),
    ],
)
def test_a_declared_field_may_move(language, path, text, standing):
    line = {"go": "!x := ", "java": "var x = ", "rb": "x = "}[language] + "order.zorble()"
    work = [MARK, "bank.charge(x)"]
    files = {path: text}
    assert standing_of(language, ["CHECK", line, *work], [line, "CHECK", *work], files, files) is standing


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize(
    ("call", "standing"),
    [
        ("StatsD.increment(id)", Standing.HOLDS),
        ("dogStatsD.decrement(id)", Standing.HOLDS),
        ("NewRelic.record_metric(id)", Standing.HOLDS),
        ("zorble.increment(1)", Standing.UNKNOWN),
        ("wallet.increment(cents)", Standing.BROKEN),
    ],
)
def test_a_counter_is_not_the_guarded_write(language, call, standing):
    assert standing_of(language, ["CHECK", MARK, call, CHARGE], [call, "CHECK", MARK, CHARGE]) is standing


@pytest.mark.parametrize("language", ["py", "rb", "java"])
def test_a_call_whose_result_only_reaches_the_marker_is_no_field(language):
    call = "!var x = order.zorble();" if language == "java" else "x = order.zorble()"
    marker = "seen.insert(id, x)"
    assert standing_of(language, ["CHECK", call, marker], [call, "CHECK", marker]) is Standing.UNKNOWN


@pytest.mark.parametrize("call", ["x = bank.get_authorisation(cents)", "x = order.zorble()"])
def test_a_claim_may_protect_nothing_that_looks_like_a_write(call):
    claim = "if not seen.setnx(id, 1): return"
    assert standing_of("py", [claim, call], [call, claim]) is Standing.UNKNOWN


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize(
    ("call", "standing"),
    [
        ("bank.zorble(cents)", Standing.HOLDS),
        (MAIL, Standing.HOLDS),
        ("seen.zorble()", Standing.UNKNOWN),
        ("zorble(id)", Standing.UNKNOWN),
    ],
)
def test_a_call_may_move_behind_the_check_unless_it_may_prepare_it(language, call, standing):
    assert standing_of(language, [call, "CHECK", MARK, CHARGE], ["CHECK", call, MARK, CHARGE]) is standing


ZORBLE = "bank.quimble(cents)"
IF_NEW = ["if not seen.exists(id):", f"    {MARK}", f"    {MAIL}"]
INSERT = ["try:  # if new", f"    {MARK}", f"    {ZORBLE}", f"    {MAIL}", "except IntegrityError:", "    return"]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ([*IF_NEW, f"    {ZORBLE}"], [*IF_NEW, ZORBLE]),
        ([*IF_NEW, f"    {ZORBLE}"], [*IF_NEW, "else:", f"    {ZORBLE}"]),
        (
            ["CHECK", MARK, MAIL, ZORBLE],
            ["try:", "    CHECK", f"    {MARK}", f"    {MAIL}", "finally:", f"    {ZORBLE}"],
        ),
        (["CHECK", MARK, MAIL, ZORBLE], [f"def first(): {ZORBLE}", "first()", "CHECK", MARK, MAIL]),
        (INSERT, [INSERT[0], INSERT[2], INSERT[1], *INSERT[3:]]),
    ],
)
def test_other_ways_out_of_the_guarded_branch(old, new):
    assert standing_of("py", old, new) is Standing.UNKNOWN


@pytest.mark.parametrize(
    "caller",
    [
        "from A import pay\ndef run(id, cents, order):\n    {}\n    pay(id, cents, order)\n",
        "def run(id, cents, order):\n    {}\n    jobs.later('pay', id, cents, order)\n",
    ],
)
def test_a_call_that_moves_into_a_caller(caller):
    files = {"b.py": caller.format("pass")}, {"b.py": caller.format(ZORBLE)}
    assert standing_of("py", ["CHECK", MARK, MAIL, ZORBLE], ["CHECK", MARK, MAIL], *files) is Standing.UNKNOWN


def test_equal_calls_in_swapped_branches_pass():
    old = [
        "if seen.exists(id):",
        "    feed.get_blip(id)",
        "else:",
        f"    {MARK}",
        f"    {MAIL}",
        "    feed.get_blip(id)",
    ]
    assert (
        standing_of("py", old, [*IF_NEW, "    feed.get_blip(id)", "else:", "    feed.get_blip(id)"]) is Standing.HOLDS
    )


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize(
    ("take", "release"),
    [
        ("mutex.lock()", "mutex.unlock()"),
        ("rowLock.acquire()", "rowLock.release()"),
        ("rowLock.acquire()", "rowLock.zorble()"),
        ("acquire_lock(id)", "release_lock(id)"),
        ("db.begin()", "db.commit()"),
        ("gate.acquire(id)", "gate.release(id)"),
    ],
)
def test_a_released_lock_is_not_held(language, take, release):
    old = [take, "CHECK", ZORBLE, MARK, release]
    for new in (
        [take, release, "CHECK", ZORBLE, MARK],
        [take, "CHECK", release, ZORBLE, MARK],
        [take, "CHECK", ZORBLE, release, MARK],
        [take, "CHECK", release, take, ZORBLE, MARK, release],
        ["CHECK", take, ZORBLE, MARK, release],
        ["CHECK", ZORBLE, MARK],
    ):
        assert standing_of(language, old, new) is not Standing.HOLDS, new
    assert standing_of(language, old, [take, "CHECK", "log.info(id)", ZORBLE, MARK, release]) is Standing.HOLDS
    assert standing_of(language, old, [*old, "feed.blip(id)"]) is Standing.HOLDS
    assert standing_of(language, ["CHECK", ZORBLE, MARK], old) is not Standing.BROKEN


@pytest.mark.parametrize(
    ("language", "start", "end"),
    [
        ("py", "with lock:", ""),
        ("py", "with locks.hold(id):", ""),
        ("py", "with transaction.atomic():", ""),
        ("py", "with zorble(id):", ""),
        ("js", "await mutex.runExclusive(async () => {", "});"),
        ("ts", "zorble(id, () => {", "});"),
        ("go", "func() { mu.Lock(); defer mu.Unlock()", "}()"),
        ("go", "func() { done := gate.Zorble(id); defer done()", "}()"),
        ("java", "synchronized (this) {", "}"),
        ("java", "try (var held = gate.zorble(id)) {", "}"),
        ("java", "gate.zorble(); try {", "} finally { gate.blip(); }"),
        ("cs", "lock (gate) {", "}"),
        ("cs", "using (var held = gate.Zorble(id)) {", "}"),
        ("cs", "{ using var held = gate.Zorble(id);", "}"),
        ("cs", "await gate.WaitAsync(); try {", "} finally { gate.Release(); }"),
        ("php", "Cache::lock($id)->block(5, function () use ($id, $cents) {", "});"),
        ("rb", "order.with_lock do", "end"),
        ("rb", "Gate.zorble(id) do", "end"),
    ],
)
def test_a_block_must_span_the_check_the_write_and_the_marker(language, start, end):
    def block(*statements):
        return [f"!{start}", *(f"!    {statement(language, text)}" for text in statements), f"!{end}"]

    old = block("CHECK", ZORBLE, MARK)
    for new in (
        [*block("CHECK"), ZORBLE, MARK],
        [*block("CHECK", ZORBLE), MARK],
        [*block("CHECK"), *block(ZORBLE, MARK)],
        ["CHECK", *block(ZORBLE, MARK)],
        ["CHECK", ZORBLE, MARK],
    ):
        assert standing_of(language, old, new) is not Standing.HOLDS, new
    assert standing_of(language, old, block("CHECK", "log.info(id)", ZORBLE, MARK)) is Standing.HOLDS
    assert standing_of(language, ["CHECK", ZORBLE, MARK], old) is Standing.HOLDS


WORK = [CHARGE, MARK]
IN_LOCK = ["with lock:", "    CHECK", f"    {CHARGE}", f"    {MARK}"]
IN_TRY = ["lock.acquire()", "try:", *IN_LOCK[1:], "finally:", "    lock.release()"]
DEFERRED = ["mu.Lock()", "defer mu.Unlock()", "CHECK", *WORK]
FOR_UPDATE = ["row = Order.objects.select_for_update().get(id=id)", "if row.paid: return"]


@pytest.mark.parametrize(
    ("language", "old", "new", "standing"),
    [
        ("go", DEFERRED, ["mu.Lock()", "CHECK", "mu.Unlock()", *WORK], Standing.UNKNOWN),
        ("go", DEFERRED, ["mu.Lock()", "mu.Unlock()", "CHECK", *WORK], Standing.UNKNOWN),
        ("go", DEFERRED, ["mu.Lock()", "defer mu.Unlock()", "CHECK", f"go {CHARGE}", MARK], Standing.UNKNOWN),
        ("go", DEFERRED, ["mu.RLock()", "defer mu.RUnlock()", "CHECK", *WORK], Standing.UNKNOWN),
        ("go", DEFERRED, ["mu.Lock()", "defer func() { mu.Unlock() }()", "CHECK", *WORK], Standing.HOLDS),
        (
            "go",
            DEFERRED,
            ["mu.Lock()", "if seen.exists(id) { mu.Unlock(); return }", *WORK, "mu.Unlock()"],
            Standing.HOLDS,
        ),
        ("py", IN_LOCK, [*IN_LOCK[:2], "    lock.zorble()", *IN_LOCK[2:]], Standing.UNKNOWN),
        ("py", IN_LOCK, [*IN_LOCK[:2], "    zorble(lock)", *IN_LOCK[2:]], Standing.UNKNOWN),
        ("py", IN_LOCK, [*IN_LOCK[:2], "    feed.zorble()", *IN_LOCK[2:]], Standing.HOLDS),
        ("py", [*IN_LOCK, "    feed.zorble(id)"], [*IN_LOCK, "feed.zorble(id)"], Standing.UNKNOWN),
        ("py", [*IN_LOCK, "    log.info(id)"], [*IN_LOCK, "log.info(id)"], Standing.HOLDS),
        ("py", ["with lock:", "    order.zorble()", *IN_LOCK[1:]], ["order.zorble()", *IN_LOCK], Standing.UNKNOWN),
        ("py", [*IN_LOCK, "    escrow.release(cents)"], [*IN_LOCK, "escrow.release(cents)"], Standing.UNKNOWN),
        ("py", IN_TRY, IN_LOCK, Standing.HOLDS),
        ("py", IN_LOCK, IN_TRY, Standing.HOLDS),
        ("py", IN_TRY, ["if order.large: lock.acquire()", *IN_TRY[1:]], Standing.UNKNOWN),
        (
            "py",
            [*FOR_UPDATE, CHARGE, "row.update(paid=True)"],
            [*FOR_UPDATE, "db.commit()", CHARGE, "row.update(paid=True)"],
            Standing.UNKNOWN,
        ),
        ("py", ["CHECK", MARK, CHARGE], ["CHECK", MARK, "db.commit()", CHARGE], Standing.HOLDS),
        ("py", ["with tracer.start_span(id):", *IN_LOCK[1:]], ["CHECK", *WORK], Standing.HOLDS),
        (
            "php",
            ["!flock($f, LOCK_EX);", "CHECK", *WORK],
            ["!flock($f, LOCK_EX);", "CHECK", "!flock($f, LOCK_UN);", *WORK],
            Standing.UNKNOWN,
        ),
        (
            "rb",
            ["mutex.lock", "CHECK", *WORK, "mutex.unlock"],
            ["mutex.lock", "CHECK", "mutex.unlock", *WORK],
            Standing.UNKNOWN,
        ),
        (
            "js",
            ["const free = await gate.acquire(id)", "CHECK", *WORK, "free()"],
            ["const free = await gate.acquire(id)", "CHECK", "free()", *WORK],
            Standing.UNKNOWN,
        ),
        (
            "py",
            ["cache.add(f'lock:{id}', 1)", "CHECK", *WORK, "cache.delete(f'lock:{id}')"],
            ["cache.add(f'lock:{id}', 1)", "CHECK", "cache.delete(f'lock:{id}')", *WORK],
            Standing.UNKNOWN,
        ),
        (
            "py",
            ["db.execute('SELECT pg_advisory_lock(1)')", "CHECK", *WORK],
            [
                "db.execute('SELECT pg_advisory_lock(1)')",
                "CHECK",
                "x = db.execute('SELECT pg_advisory_unlock(1)')",
                *WORK,
            ],
            Standing.UNKNOWN,
        ),
    ],
)
def test_an_edit_of_a_lock(language, old, new, standing):
    assert standing_of(language, old, new) is standing
