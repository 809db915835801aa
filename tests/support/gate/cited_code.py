"""A payment job with a manifest that cites it, and what the gate says about a change of either."""

from __future__ import annotations

import json
import re
from pathlib import Path

from tests.support.gate.repository import commit, edit
from tests.support.gate.running import report_of

PAY = """\
import stripe


@task(max_retries=3)
def pay(order):
    if seen(order.id):
        log.info("again")
        return
    stripe.Charge.create(
        amount=order.total,
        idempotency_key=order.id,
        timeout=5,
    )


def other(order):
    return fetch(
        timeout=5,
    )
"""
KEY = "        idempotency_key=order.id,\n"
MANIFEST = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, slo: 99.9%}
  refund: {entry: till}
services:
  web:
    replicas: 2
    publishes: [{to: q/pay}]
  till:
    timeout: 30s
    replicas: 2
    consumes: [{from: q/pay, max_deliveries: 4, lease: 60s, retry_delay: 1h, dedupe: {by: id}}]
    calls:
      - {to: cards, access: write, timeout: 5s, retries: {attempts: 2, backoff: exponential, jitter: full}, idempotency: {key: id}}
      - {to: ledger, access: write, timeout: 1s, idempotency: none}
    origins:
      consumes[q/pay].max_deliveries: read pay.py:5
      consumes[q/pay].dedupe: read pay.py:6
      calls[cards].idempotency: read pay.py:11
      calls[cards].timeout: read pay.py:12
brokers:
  q: {technology: sqs, topics: {pay: {}}}
datastores:
  ledger: {duplicates: harmful}
externals:
  cards: {duplicates: harmful}
"""  # noqa: E501
BLOCKED = "blocked"
UNKNOWN = "not checked"


def start(code: str = PAY, manifest: str = MANIFEST, file: str = "pay.py") -> None:
    commit({file: code})
    commit({"archlint.yaml": manifest})


def shift(file: str = "pay.py") -> None:
    edit(file, "import stripe\n", "".join(f"import m{number}\n" for number in range(9)) + "import stripe\n")


def origin_lines_in(output: str) -> list[str]:
    return list(dict.fromkeys(re.findall(r"`(\S+\.origins[.\[][^`]*)`", output)))


def paste(lines: list[str], manifest: str = "archlint.yaml") -> None:
    assert lines
    with Path(manifest).open("a", encoding="utf-8") as file:
        file.writelines(f"{line}\n" for line in lines)


def outcome(archlint, *options: str) -> set[str]:
    """Return BLOCKED for a finding on code, UNKNOWN for an unchecked file, and the kind of each note on code."""
    report = report_of(archlint, *options)
    findings = [finding for finding in report["findings"] if finding["code"] in ("CHG010", "CHG011")]
    kinds = {note["kind"] for note in report["since"]["code"]}
    kinds |= {BLOCKED for finding in findings if not finding["suppressed"]}
    kinds |= {UNKNOWN for file in report["since"]["files"] if file["status"] == "not-judged"}
    # The text format has a shortcut for changes that touch no input.
    text = archlint("check", "--new-since", "HEAD", "--fail-on", "warning", *options).out
    assert ("no new findings since" in text and text.startswith("Passed")) <= (not kinds), text
    return kinds


def stale(archlint, *options: str) -> list[tuple[str, str]]:
    """Return the kind and the field of each stale origin in an audit."""
    notes = json.loads(archlint("check", "--format", "json", *options).out)["stale_origins"]
    return [(note["kind"], note["paths"][0].rpartition(".")[2]) for note in notes]
