"""The recorded measurements, and their tables in lab/README.md."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable
from pathlib import Path

from lab.change import CAREFUL, LITERAL, Change
from lab.claims import Values
from lab.experiment import Measured, Outcome
from lab.experiments import (
    balancers,
    capacity,
    dependencies,
    etcd_changes,
    memory_states,
    mongodb_states,
    monitoring,
    mysql_states,
    nats_changes,
    pgbouncer_changes,
    postgres_changes,
    postgres_states,
    rabbitmq_changes,
    redis_changes,
    valkey_states,
)
from lab.servers import ROOT
from lab.state import ADVISED, UNSAFE, EndState
from lab.verdicts import Verdict

_ALL = (*capacity.EXPERIMENTS, *dependencies.EXPERIMENTS, *balancers.EXPERIMENTS, *monitoring.EXPERIMENTS)
PREDICTIONS = {experiment.name: experiment for experiment in sorted(_ALL, key=lambda experiment: experiment.name)}
CHANGES = {
    change.name: change
    for module in (
        redis_changes,
        postgres_changes,
        rabbitmq_changes,
        nats_changes,
        etcd_changes,
        mongodb_states,
        valkey_states,
        pgbouncer_changes,
    )
    for change in module.CHANGES
}
STATES = {
    state.name: state
    for module in (mysql_states, mongodb_states, valkey_states, postgres_states, memory_states)
    for state in module.STATES
}
EXPERIMENTS = PREDICTIONS | {name: fix.as_experiment() for name, fix in (CHANGES | STATES).items()}

RECORD = ROOT / "lab" / "measured.json"
PAGE = ROOT / "lab" / "README.md"
VERSIONS = ROOT / "lab" / "versions.json"
APPLIED = ROOT / "lab" / "applied.json"


def recorded() -> dict[str, Measured]:
    found: dict[str, Measured] = json.loads(RECORD.read_text("utf-8"))
    return found


def recorded_versions() -> dict[str, str]:
    found: dict[str, str] = json.loads(VERSIONS.read_text("utf-8"))
    return found


def recorded_advice() -> dict[str, Values]:
    found: dict[str, Values] = json.loads(APPLIED.read_text("utf-8"))
    return found


def replay(name: str) -> Outcome:
    """Compare today's archlint with an experiment's record."""
    experiment = STATES[name].as_experiment(recorded_advice()[name]) if name in STATES else EXPERIMENTS[name]
    return experiment.compare(recorded()[name])


def record(name: str, measured: Measured, versions: set[str]) -> None:
    _write_row(RECORD, name, {figure: round(value, 3) for figure, value in measured.items()})
    if versions:
        _write_row(VERSIONS, name, ", ".join(sorted(versions)))
    if name in STATES:
        _write_row(APPLIED, name, STATES[name].advised_values())


def _write_row(file: Path, name: str, value: object) -> None:
    rows = json.loads(file.read_text("utf-8")) | {name: value}
    lines = ",\n".join(f"  {json.dumps(key)}: {json.dumps(rows[key])}" for key in sorted(rows))
    file.write_text(f"{{\n{lines}\n}}\n", "utf-8")


def summary(found: Iterable[Outcome]) -> str:
    counts = Counter(outcome.verdict for outcome in found)
    return f"Of {counts.total()}: " + ", ".join(f"{counts[verdict]} {verdict!s}" for verdict in Verdict) + "."


def _predictions_table() -> str:
    found = {name: replay(name) for name in PREDICTIONS}
    rows = [
        f"| {name} | {EXPERIMENTS[name].setup} | {outcome.predicted} | {outcome.measured} | {outcome.verdict!s} |\n"
        for name, outcome in found.items()
    ]
    head = f"{summary(found.values())}\n\n| | Setup | Predicted | Measured | Verdict |\n|---|---|---|---|---|\n"
    return head + "".join(rows)


def _fix_row(fix: Change | EndState, columns: tuple[str, str]) -> str:
    measured = recorded()[fix.name]
    outcome = replay(fix.name)
    cells = (
        fix.name,
        f"{recorded_versions()[fix.name]}: {fix.setup}",
        fix.damage,
        *(f"{measured[column]:,}" for column in columns),
        "; ".join(f"{label}: {measured[label]:,}" for label, _ in fix.variants),
        outcome.predicted,
        str(outcome.verdict),
    )
    return f"| {' | '.join(cells)} |\n"


def _fixes_table(subject: str, fixes: Iterable[Change | EndState], columns: tuple[str, str]) -> str:
    ordered = sorted(fixes, key=lambda fix: fix.name)
    titles = " | ".join(column.capitalize() for column in columns)
    head = f"| | {subject} | Damage | {titles} | Other ways | archlint | Verdict |\n"
    return head + "|---|---|---|--:|--:|---|---|---|\n" + "".join(_fix_row(fix, columns) for fix in ordered)


def page() -> str:
    """Return lab/README.md with up-to-date tables."""
    text = PAGE.read_text("utf-8")
    tables = {
        "table": _predictions_table(),
        "changes": _fixes_table("Change", CHANGES.values(), (LITERAL, CAREFUL)),
        "states": _fixes_table("Unsafe state", STATES.values(), (UNSAFE, ADVISED)),
    }
    for marker, table in tables.items():
        before, start, rest = text.partition(f"<!-- {marker}: written by `make lab LAB=--table` -->\n")
        _, end, after = rest.partition(f"<!-- {marker}: end -->\n")
        text = before + start + table + end + after
    return text
