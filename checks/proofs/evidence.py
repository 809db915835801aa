"""Proofs that failed, and proofs that are too old to count."""

from __future__ import annotations

import datetime
from dataclasses import dataclass  # noqa: TID251

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import dated_fields, holder_of, of_protection, shown_at, verification_of
from archlint.analysis.formulas.thresholds import quotient
from archlint.analysis.memo import once
from archlint.analysis.operations.derived_data import has_a_source
from archlint.common.phrases import upper_first
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Component,
    Datastore,
    Element,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Options,
    System,
    Trait,
    check,
    stated,
)

Path = tuple[str | int, ...]


@dataclass(frozen=True, slots=True)
class Age(Options):
    """Days for which a proof counts."""

    days: int = 182


@dataclass(frozen=True, slots=True)
class RestoreAge(Options):
    """Days for which a restore counts: backups change with the data that they hold."""

    days: int = 91


@check("PRF092", "control-failed-its-last-test", severity=ERROR, harm=3, when=3)
def control_failed_its_last_test(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A safeguard failed its last test and is still in use.

    What it finds: a `failed` date with no later `proven` date. This is an error if a flow with an SLO depends on the
    component, and a warning otherwise.

    Why it matters: people rely on the fallback, failover or backup, and make plans that assume it works.

    At 3 AM: everyone is waiting for a failover that doesn't happen. Perform its steps manually.

    How to fix: fix the safeguard, retest it, and record the date in `proven`. If nobody is going to fix it, remove it.

    When it is wrong: if it has since been fixed and retested, set `proven` to that date.

    Sources: archlint's own.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {nodes: 2, failover: {automatic: true, proven: 2026-03-01, failed: 2026-09-12}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {nodes: 2, failover: {automatic: true, failed: 2026-09-12, proven: 2026-09-30}}
    """
    for path, dates in _dates_by_control(system).items():
        failed = dates.get("failed")
        proven = dates.get("proven")
        if failed is None or (proven is not None and proven > failed):
            continue
        element = holder_of(system, path)
        name = _control_name(system, path)
        yield Finding(
            at=element,
            field="failed",
            severity=ERROR if analyses.promises.concern(element) else WARNING,
            message=f"{upper_first(name)} failed its last test on {failed}, and hasn't been shown to work since",
            summary=f"{name} failed its last test",
            evidence=(Evidence("failed", str(failed)),),
            remedy=manual_step(
                f"Find out why {name} failed the test, and fix the cause. When a new test passes, "
                "replace `failed` with `proven: YYYY-MM-DD`."
            ),
        )


@check(
    "PRF031",
    "restore-not-tested-for-a-quarter",
    severity=WARNING,
    options=RestoreAge,
    harm=4,
    when=1,
    causes=("system.restore-tests",),
    traits=(Trait.PRACTICE,),
)
def restore_not_tested_for_a_quarter(store: Datastore, analyses: Analyses, options: RestoreAge) -> Iterator[Finding]:
    """A backup's last restore test was more than three months ago.

    What it finds: a `backup.proven` (or `verification.restore_test`) date older than 91 days (option `days`). A backup
    with no date isn't reported here, but `archlint obligations` lists it.

    Why it matters: a new table, a rotated key or a full disk can silently break a backup, and you only find out when
    you restore. Restores also get slower as the data grows.

    At 3 AM: the restore fails, or takes ten times as long as planned. Try an older backup.

    How to fix: restore the latest backup to an empty server every quarter, compare record counts, and note how long it
    took. You can automate this with a job.

    When it is wrong: if you restore routinely, for example to populate test environments, set `backup.proven` to the
    latest date.

    Sources: GitLab, "Postmortem of database outage of January 31", 2017,
    https://about.gitlab.com/blog/postmortem-of-database-outage-of-january-31/ (five kinds of backup, none of which
    worked).

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {ledger: {backup: {every: 1d, proven: 2026-01-20}}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {ledger: {backup: {every: 1d, proven: 2026-10-20}}}
    """
    proof = of_protection(store, "backup")
    last = proof.proven if proof.holds and store.spec.backup != NONE and not has_a_source(store) else None
    if not isinstance(last, datetime.date):
        raise NotApplicable
    days = (analyses.today - last).days
    if days <= options.days:
        return
    yield Finding(
        at=store,
        field="backup.proven",
        severity=WARNING if analyses.promises.concern(store) else INFO,
        message=(
            f"The last restore test of '{store.label}' was {days} days ago, but one is due every {options.days} days"
        ),
        summary=f"no restore test of '{store.label}' in {days} days",
        exposure=quotient(days, options.days),
        evidence=(Evidence("last restore", str(last)), Evidence("age", days, "days")),
        remedy=(
            f"Restore the latest backup of '{store.label}' to an empty server, and record the date in `backup.proven`."
        ),
    )


@check("PRF090", "evidence-stale", severity=WARNING, options=Age, harm=2, when=1, causes=("system.drills",))
def evidence_stale(system: System, analyses: Analyses, options: Age) -> Iterator[Finding]:
    """Safeguards that flows rely on haven't been tested for six months or more.

    What it finds: safeguards that a flow with an SLO depends on, and whose `proven` date is older than 182 days (option
    `days`). Reports group them by team. They are info if no flow has an SLO. PRF031 checks backups, and PRF030 checks
    game days.

    A component's failover is also checked if the flow reaches it asynchronously through a queue, or through a fallback.

    Why it matters: any deploy, upgrade or configuration change since the last test may have broken the safeguard
    without anyone noticing.

    At 3 AM: a circuit breaker, fallback or failover that worked last year doesn't trigger.

    How to fix: rerun the tests, starting with the most important. `archlint obligations` lists the experiments in
    priority order. Automate as many as you can in a pipeline.

    When it is wrong: if the safeguard is exercised daily in production, set `proven` to the latest date.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 33, "Lessons Learned from Other
    Industries", https://sre.google/sre-book/lessons-learned/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, load_shedding: {policy: priority, proven: 2025-10-01}}}
        flows: {buy: {entry: web, slo: 99.9%}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, load_shedding: {policy: priority, proven: 2026-10-01}}}
        flows: {buy: {entry: web, slo: 99.9%}}
    """
    last_passed: dict[Path, datetime.date] = {}
    for path, control_dates in _dates_by_control(system).items():
        proven = control_dates.get("proven")
        failed = control_dates.get("failed")
        if proven and (failed is None or failed < proven):
            last_passed[path] = proven
    if not last_passed:
        raise NotApplicable
    stale = {
        path: day for path, day in last_passed.items() if _is_stale_proof(system, path, day, analyses, options.days)
    }
    for path in sorted(stale, key=lambda path: (stale[path], str(path))):
        name = _control_name(system, path)
        days = (analyses.today - stale[path]).days
        yield Finding(
            at=holder_of(system, path),
            field="proven",
            severity=WARNING if analyses.promises.made_by(system) else INFO,
            message=f"{upper_first(name)} was last verified over {options.days} days ago",
            summary=f"{name} was last verified {days} days ago",
            exposure=quotient(days, options.days),
            evidence=(Evidence("oldest proof", str(stale[path])), Evidence("controls", 1)),
            remedy=(
                "Rerun the tests, and update each `proven` date. "
                "`archlint obligations --write DIR` generates draft tests."
            ),
        )


def _is_stale_proof(system: System, path: Path, day: datetime.date, analyses: Analyses, days: int) -> bool:
    """Return whether the safeguard at `path`, last tested on `day`, is overdue and important enough to report."""
    if (analyses.today - day).days <= days:
        return False
    if path[-1] in ("backup", "restore_test", "game_day"):
        return False  # PRF030 and PRF031 report these
    element: Element = holder_of(system, path)
    if day == stated(system.manifest.verification, "game_day.proven"):
        return False  # the game day is what has to be repeated, and PRF030 reports it
    component = element.component
    if component is None or analyses.promises.concern(component):
        return True
    has_availability_slos = bool(analyses.promises.around(system).of_availability)
    if not has_availability_slos:
        return True  # nothing tells the important components from the others
    # No SLO needs this component directly. Its failover still counts if a flow reaches it indirectly.
    if path[-1] != "failover" or stated(component.spec, "tier") == "best-effort":
        return False
    return _serves_a_flow(component, analyses)


def _serves_a_flow(component: Component, analyses: Analyses) -> bool:
    """Return whether a flow with an SLO reaches the component, including through messages or fallbacks."""
    waiting = [component]
    seen = {component}
    # Search upstream, to callers and consumed topics. The list grows during the loop.
    for current in waiting:
        if current in analyses.promises.promised:
            return True
        users = [edge.source for edge in current.incoming if getattr(edge.item.spec, "required", True)]
        users += [topic for edge in current.outgoing if edge.kind == "consume" for topic in edge.targets]
        waiting += [user for user in users if user not in seen]
        seen.update(users)
    return False


@once
def _dates_by_control(system: System) -> dict[Path, dict[str, datetime.date]]:
    """Return the dates (`proven`, `failed`) of each control, by its path in the manifest."""
    by_path: dict[Path, dict[str, datetime.date]] = {}
    for path, day in dated_fields(system):
        date_field = str(path[-1])
        if date_field == "as_of":
            continue  # the date of a measurement, not of a test
        # The second step can be a component's name, which may start with `x-` too.
        is_in_extension = any(str(step).startswith("x-") for step in path[:1] + path[2:])
        if not is_in_extension:
            by_path.setdefault(path[:-1], {})[date_field] = day

    for path, dates in by_path.items():
        # A game day or a restore test counts for the controls that it has exercised.
        proof_by_exercise = shown_at(system, path)
        if proof_by_exercise.holds and proof_by_exercise.proven is not None:
            dates["proven"] = proof_by_exercise.proven
    restore_test = by_path.get(("verification", "restore_test"), {})
    if "failed" in restore_test and _were_all_tested_stores_restored(system):
        del restore_test["failed"]  # later restores supersede the failure
    return by_path


def _were_all_tested_stores_restored(system: System) -> bool:
    """Return whether the restore test covers any datastores, and the latest restore of each one succeeded."""
    stores = [store for store in system.datastores.values() if verification_of(store, "restore_test") is not None]
    proofs = [of_protection(store, "backup") for store in stores]
    return bool(proofs) and all(proof.holds for proof in proofs)


def _control_name(system: System, path: Path) -> str:
    """Return the name of the safeguard at `path`, such as "the 'ledger' failover"."""
    keys = [step for step in path if isinstance(step, str)]  # without list indexes
    kind = keys[-1].replace("_", " ") if keys else "a control"
    kind = {"chaos": "chaos scenario", "restore test": "restore", "dedupe": "deduplication"}.get(kind, kind)
    # A component's path starts with its section and name: ("datastores", "ledger", "failover").
    component = system.components.get(str(path[1])) if len(path) > 1 else None
    return f"the {kind}" if component is None or kind == component.name else f"the '{component.label}' {kind}"
