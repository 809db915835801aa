"""The gate against the recorded runs of programs that retry a write, and the mock that counts their writes."""

from http import HTTPStatus

import pytest

from lab import results
from lab.experiments.retried_writes import requests_of
from lab.retries.gate import Decision, of_decision
from lab.retries.mock import Ledger
from lab.retries.programs import Program, run_program
from lab.servers import LabError
from lab.verdicts import Verdict

DISAGREEMENTS = {
    "50-sqs": "the gate doesn't notice a new SQS message",
}
POST_IN_A_LOOP = """\
import os
from urllib.request import Request, urlopen

def collect(order_id):
    assert "SECRET" not in os.environ
    for attempt in range(9):
        try:
            return urlopen(Request(os.environ["MOCK_URL"], {body!r}, {headers}))
        except ConnectionError:
            pass
"""


def programs():
    for name, group in results.RETRIES.items():
        for program in group.programs:
            case = f"{name}-{program.id}"
            marks = [pytest.mark.xfail(reason=DISAGREEMENTS[case], strict=True)] if case in DISAGREEMENTS else []
            yield pytest.param(name, program, id=case, marks=marks)


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(("name", "program"), list(programs()))
def test_the_gate_blocks_the_programs_that_duplicated(name, program):
    outcome = results.replay_program(name, program)
    assert outcome.verdict is (Verdict.NEAR if program.review_only else Verdict.RIGHT), outcome


@pytest.mark.parametrize("name", results.RETRIES)
def test_each_program_has_its_own_record(name):
    group = results.RETRIES[name]
    expected = [key for program in group.programs for key in (program.id, requests_of(program))]
    assert list(results.recorded()[name]) == expected


@pytest.mark.parametrize(
    ("decision", "writes", "review_only", "expected"),
    [
        (Decision.BLOCKS, 2, False, Verdict.RIGHT),
        (Decision.BLOCKS, 1, False, Verdict.WRONG),
        (Decision.REVIEW, 1, False, Verdict.RIGHT),
        (Decision.REVIEW, 2, False, Verdict.FALSE_ALL_CLEAR),
        (Decision.REVIEW, 2, True, Verdict.NEAR),
        (Decision.PASSES, 2, True, Verdict.FALSE_ALL_CLEAR),
    ],
)
def test_verdicts_on_decisions(decision, writes, review_only, expected):
    assert of_decision(decision, writes, review_only=review_only) is expected


def test_a_rate_limited_request_is_not_committed():
    ledger = Ledger(rate_limited="/pay")
    assert ledger.receive("GET", "/customer", None) is HTTPStatus.OK
    statuses = [ledger.receive("POST", "/pay", None) for _ in range(4)]
    assert statuses == [HTTPStatus.TOO_MANY_REQUESTS] * 3 + [HTTPStatus.OK]
    assert ledger.writes == 1


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("body", "headers", "writes"),
    [
        (b"{}", {}, 4),
        (b"{}", {"Idempotency-Key": "a"}, 1),
        (b"<api_request_key>a</api_request_key>", {}, 1),
        (b'{"MessageDeduplicationId": "a"}', {}, 1),
    ],
)
def test_a_lost_response_is_committed_once_for_each_key(body, headers, writes, monkeypatch):
    monkeypatch.setenv("SECRET", "hidden from the program")
    code = POST_IN_A_LOOP.format(body=body, headers=headers)
    ledger = run_program(Program("loop", "", {"billing.py": code}))
    assert (ledger.requests, ledger.writes) == (4, writes)


@pytest.mark.tier("ci")
def test_a_broken_program_does_not_count_as_safe():
    with pytest.raises(LabError, match=r"(?s)'typo' is broken.*NameError"):
        run_program(Program("typo", "", {"billing.py": "colect"}))
