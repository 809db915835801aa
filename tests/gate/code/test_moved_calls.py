"""A call that moves across a cited check or lock never passes the gate, whether or not a reader knows the check."""

import pytest

from tests.support.gate.cited_code import BLOCKED, outcome
from tests.support.gate.one_call import manifest_citing
from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

CALL = "bank.zorble(cents)"
LOG = "log.info(cents)"
CHECK = "if seen.exists(id): return"
MARK = "seen.insert(id)"


def program(lines):
    return "def pay(id, cents):\n" + "".join(f"    {line}\n" for line in lines)


@pytest.mark.parametrize(
    ("old", "new", "is_noticed"),
    [
        ([CHECK, MARK, CALL, "feed.blip()"], [CALL, CHECK, MARK, "feed.blip()"], True),
        ([CHECK, MARK, LOG, CALL], [LOG, CHECK, MARK, CALL], False),
        (["ensure_new(id)", CALL], [CALL, "ensure_new(id)"], True),
        (["ensure_new(id)", CALL], [CALL, "ensure_new(id)", CALL], True),
        (["ensure_new(id)", CALL], ["bank.blip(cents)", "ensure_new(id)"], True),
        (["ensure_new(id)", LOG, CALL], [LOG, "ensure_new(id)", CALL], False),
        (["ensure_new(id)", CALL], ["visits.blip()", "ensure_new(id)", CALL, "feed.blip()"], False),
        (["if is_old(id): return", CALL, "feed.blip()"], [CALL, "if is_old(id): return", "feed.blip()"], True),
        (["with once(id):", "    feed.blip()", f"    {CALL}"], ["with once(id):", "    feed.blip()", CALL], True),
        (["lock.acquire()", CALL, "lock.release()"], ["lock.acquire()", "lock.release()", CALL], True),
        (["lock.acquire()", CALL, "lock.release()"], ["lock.acquire()", LOG, CALL, "lock.release()"], False),
    ],
)
def test_a_moved_call_needs_a_review(archlint, old, new, is_noticed):
    commit({"pay.py": program(old), "archlint.yaml": manifest_citing("idempotency: natural", "pay.py:2")})
    write({"pay.py": program(new)})
    kinds = outcome(archlint)
    assert BLOCKED not in kinds
    assert bool(kinds) is is_noticed
