"""The recorded measurements, and their tables in lab/README.md."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable
from pathlib import Path

from lab.change import CAREFUL, LITERAL, Change
from lab.claims import Values
from lab.experiment import Measured, Outcome, manifest_of
from lab.experiments import (
    balancers,
    capacity,
    dependencies,
    drill_states,
    etcd_changes,
    memory_states,
    mongodb_states,
    monitoring,
    mysql_failover_states,
    mysql_states,
    nats_changes,
    pgbouncer_changes,
    postgres_changes,
    postgres_failover_states,
    postgres_states,
    rabbitmq_changes,
    redis_changes,
    retried_writes,
    valkey_states,
)
from lab.retries.gate import decision_on
from lab.retries.programs import Program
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
    for module in (
        mysql_states,
        mysql_failover_states,
        mongodb_states,
        valkey_states,
        postgres_states,
        postgres_failover_states,
        memory_states,
        drill_states,
    )
    for state in module.STATES
}
RETRIES = {group.name: group for group in retried_writes.RETRIES}
EXPERIMENTS = PREDICTIONS | {name: row.as_experiment() for name, row in (CHANGES | STATES | RETRIES).items()}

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


def replay_program(name: str, subject: Program) -> Outcome:
    """Compare today's gate with the record of one program in an experiment."""
    return RETRIES[name]._replace(programs=(subject,)).as_experiment().compare(recorded()[name])


def _program_row(name: str, subject: Program) -> str:
    measured = recorded()[name]
    decision = decision_on(subject, manifest_of(name))
    verdict = replay_program(name, subject).verdict
    requests = measured[retried_writes.requests_of(subject)]
    cells = (subject.id, subject.what, requests, measured[subject.id], decision, verdict)
    return f"| {' | '.join(map(str, cells))} |\n"


def _retries_tables() -> str:
    outcomes = [replay_program(name, subject) for name, group in RETRIES.items() for subject in group.programs]
    text = f"{summary(outcomes)}\n"
    for name, group in RETRIES.items():
        text += f"\n**{name}: {group.setup}** ({recorded_versions()[name]})\n\n"
        text += "| Program | Setup | Requests | Writes | The gate | Verdict |\n|---|---|--:|--:|---|---|\n"
        text += "".join(_program_row(name, subject) for subject in group.programs)
    return text


def page() -> str:
    """Return lab/README.md with up-to-date tables."""
    text = PAGE.read_text("utf-8")
    tables = {
        "table": _predictions_table(),
        "changes": _fixes_table("Change", CHANGES.values(), (LITERAL, CAREFUL)),
        "states": _fixes_table("Unsafe state", STATES.values(), (UNSAFE, ADVISED)),
        "retries": _retries_tables(),
    }
    for marker, table in tables.items():
        before, start, rest = text.partition(f"<!-- {marker}: written by `make lab LAB=--table` -->\n")
        _, end, after = rest.partition(f"<!-- {marker}: end -->\n")
        text = before + start + table + end + after
    return text
