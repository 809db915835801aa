"""A flow that only reads repeats no write, although it shares a forwarding call with one that writes."""

import datetime

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run

LINKS = ["idempotency: none", "access: write", "access: write, idempotency: none"]


def library(resent, link, hops, last="", write="{to: db, access: write, in: [save]}"):
    flows = "".join(
        f"  {name}: {{entry: hop0, slo: 99.9%{', retries: {attempts: 2}' if name == resent else ''}}}\n"
        for name in ("read", "save")
    )
    chain = "".join(f"  hop{hop}: {{calls: [{{to: hop{hop + 1}, {link}}}]}}\n" for hop in range(hops))
    text = (
        f"archlint: 1\nsystem: {{name: library}}\nflows:\n{flows}services:\n{chain}"
        f"  hop{hops}: {{{last}calls: [{{to: db, access: read, in: [read]}}, {write}]}}\ndatastores:\n  db: {{}}\n"
    )
    return run(Request(today=datetime.date(2026, 11, 20), paths=("-",), stdin=text.encode()))


def has_duplicate(report):
    return any(finding.code == "PRM070" for finding in report.findings)


@pytest.mark.parametrize("hops", [1, 3])
@pytest.mark.parametrize("link", LINKS)
def test_only_the_flow_that_reaches_a_write_repeats_it(link, hops):
    assert not has_duplicate(library("read", link, hops))
    assert has_duplicate(library("save", link, hops))


def test_a_write_that_may_end_at_the_service_still_counts():
    assert has_duplicate(library("read", LINKS[2], 1, last="stateful: true, "))
    assert has_duplicate(library("read", LINKS[2], 1, write="{to: db, access: read, in: [save]}"))


def test_only_the_flow_that_writes_is_asked_for_its_retries():
    paths = {question.path for question in library(None, LINKS[2], 1).questions}
    assert "flows.save.retries" in paths
    assert "flows.read.retries" not in paths
