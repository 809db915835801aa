"""A cited constant covers the lines that use it, and cited code covers the constant that has its number."""

import pytest

from tests.support.gate.cited_code import BLOCKED, MANIFEST, origin_lines_in, outcome, paste, stale
from tests.support.gate.repository import commit, edit

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

SETTINGS = "import os\n\nCARDS_TIMEOUT = 5\n"
CLIENT = """\
from settings import CARDS_TIMEOUT


def pay(order):
    headers = {"Idempotency-Key": order.id}
    return session.post(URL, headers=headers, timeout=CARDS_TIMEOUT)
"""
ORIGINS = MANIFEST[MANIFEST.index("      consumes[q/pay].max") : MANIFEST.index("brokers:")]


def start(timeout_at: str, client: str = CLIENT) -> None:
    origins = f"      calls[cards].timeout: read {timeout_at}\n      calls[cards].idempotency: read client.py:5\n"
    commit({"settings.py": SETTINGS, "client.py": client, "archlint.yaml": MANIFEST.replace(ORIGINS, origins)})


@pytest.mark.parametrize(
    ("cited", "change", "expected"),
    [
        ("settings.py:3", ("client.py", ", timeout=CARDS_TIMEOUT", ""), {BLOCKED}),
        ("settings.py:3", ("client.py", "=CARDS_TIMEOUT", "=CARDS_TIMEOUT * 9"), {BLOCKED}),
        ("settings.py:3", ("client.py", "import CARDS_TIMEOUT", "import CARDS_TIMEOUT, URL"), set()),
        ("settings.py:3", ("client.py", "headers=headers, ", ""), {BLOCKED}),
        ("settings.py:3", ("settings.py", "= 5", "= 600"), {BLOCKED}),
        ("client.py:6", ("settings.py", "= 5", "= 600"), {BLOCKED}),
        ("client.py:6", ("settings.py", "import os", "import sys"), set()),
    ],
)
def test_an_edit_beside_the_cited_line(archlint, cited, change, expected):
    start(cited)
    edit(*change)
    assert outcome(archlint) == expected


def test_one_of_several_uses_may_be_for_another_call(archlint):
    start("settings.py:3", CLIENT + "\n\ndef ping():\n    return session.get(HOME, timeout=CARDS_TIMEOUT)\n")
    edit("client.py", "HOME, timeout=CARDS_TIMEOUT", "HOME")
    assert outcome(archlint) == {"changed"}


def test_an_edited_use_can_be_confirmed(archlint):
    start("settings.py:3")
    edit("client.py", "=CARDS_TIMEOUT", "=scaled(CARDS_TIMEOUT)")
    paste(origin_lines_in(archlint("check", "--new-since", "HEAD").out))
    archlint("check", "--fix")
    assert outcome(archlint) == {"confirmed"}
    assert stale(archlint) == []
