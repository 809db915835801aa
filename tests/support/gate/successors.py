"""Changes in which one component is the successor of another."""

from __future__ import annotations

from tests.support.gate.repository import commit, write


def pairs(gate) -> list[tuple[str, str, str]]:
    edits = gate.report["since"]["edits"]
    return [(edit["kind"], edit["before"], edit["after"]) for edit in edits if edit["kind"] in ("renamed", "replaced")]


BACKUP = ", backup: {every: 1d, retention: 14d}"
SAVE = "{to: books, access: write, timeout: 1s, in: [lend]}"
PAY = "{to: fines, access: write, timeout: 2s, retries: 1, idempotency: none}"
BOOKS = f"  books: {{technology: postgresql, nodes: 1{BACKUP}}}\n"
LIBRARY = f"""\
archlint: 1
system: {{name: library}}
flows:
  lend: {{entry: desk, peak: 5/s, slo: 99.9%}}
  look: {{entry: desk, peak: 5/s, slo: 99.9%}}
services:
  desk:
    replicas: 3
    calls: [{SAVE}, {PAY}]
datastores:
{BOOKS}\
externals:
  fines: {{technology: stripe}}
"""
SUCCESSOR = [("books", "shelf"), ("postgresql", "mysql")]
CASHIER = [
    (PAY, "{to: cashier, timeout: 9s}"),
    ("datastores:", f"  cashier: {{replicas: 3, calls: [{PAY}]}}\ndatastores:"),
]


def change(*replacements: tuple[str, str], base: str = LIBRARY) -> None:
    commit({"archlint.yaml": base})
    for old, new in replacements:
        assert old in base
        base = base.replace(old, new)
    write({"archlint.yaml": base})


def named(gate) -> list[str]:
    return [edit["path"] for edit in gate.report["since"]["edits"] if edit["effect"]]


SAME_RISKS = {
    "a successor": SUCCESSOR,
    "a provider": [("fines", "bank"), ("stripe", "adyen")],
    "a provider next to the old": [
        ("to: fines", "to: bank"),
        ("externals:", "externals:\n  bank: {technology: adyen}"),
    ],
    "a caller": CASHIER,
    "a caller and a provider": [*CASHIER, ("fines", "bank"), ("stripe", "adyen")],
}
