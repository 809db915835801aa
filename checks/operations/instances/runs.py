"""Scheduled jobs whose next run waits for the last one."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.analyses import Analyses
from archlint.checks.findings.assumed_harm import assume_outage_matters
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Finding,
    Iterator,
    Job,
    NotApplicable,
    Related,
    Trait,
    check,
    show,
    stated,
)
from archlint.system.schedules import schedule_of, usual_gap
from archlint.time_units import WEEK

FREQUENT_GAP = 3600.0
"""Seconds. A job that starts at least this often needs its result to be fresh."""


@check(
    "OPS104",
    "hung-run-stops-its-schedule",
    severity=WARNING,
    states=("timeout",),
    mentions=("overlap",),
    harm=3,
    when=2,
    traits=(Trait.PRACTICE,),
)
def hung_run_stops_its_schedule(job: Job, analyses: Analyses) -> Iterator[Finding]:
    """One hung run blocks all later runs of a job.

    What it finds: a job with `overlap: false` and `timeout: none`. archlint infers this for a CronJob with
    `concurrencyPolicy: Forbid` and no `activeDeadlineSeconds`.

    - Warning: the job is critical.
    - Warning: the job is frequent, and another frequent job has a time limit (`timeout`, or an imported
      `duration_max`), so this one was probably overlooked.
    - Info: any other job.

    A job counts as frequent if it isn't best-effort and starts at least hourly, even if only during working hours.

    Why it matters: a single connection without a timeout can hang a run, and the scheduler then skips every later run.
    Nothing fails, so alerts on failed jobs don't fire.

    At 3 AM: the data is hours old, and one of the job's pods has been running the whole time. Delete the hung job.

    How to fix: set a timeout of several times the job's typical duration. Alert on the time since its last successful
    run.

    When it is wrong: if the job enforces its own time limit, set `timeout` to that limit.

    Sources: Kubernetes documentation, "CronJob" (concurrency policy),
    https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/.

    Risky:
        archlint: 1
        system: {name: shop}
        jobs:
          send-mail: {every: 5m, overlap: false, timeout: none}
          sync-stock: {every: 10m, overlap: false, timeout: 30m}

    Safe:
        archlint: 1
        system: {name: shop}
        jobs:
          send-mail: {every: 5m, overlap: false, timeout: 30m}
          sync-stock: {every: 10m, overlap: false, timeout: 30m}
    """
    if job.spec.overlap is not False:
        raise NotApplicable
    if job.spec.timeout != NONE:
        return
    period = usual_gap(job)
    # If another frequent job has a time limit, this one was probably overlooked.
    limited_job = next(_frequent_with_limit(job.system.jobs.values()), None) if _is_frequent(job) else None
    schedule = f" (scheduled every {show(period, 's')})" if period else ""
    yield Finding(
        at=job,
        field="overlap",
        severity=WARNING if limited_job or analyses.promises.concern(job) else INFO,
        message=(
            f"'{job.label}'{schedule} has no time limit and doesn't allow concurrent runs. One hung run blocks all "
            "later runs, and none is reported as failed"
        ),
        summary=f"one hung run blocks '{job.label}' indefinitely",
        remedy=(
            "Set a time limit for each run (`activeDeadlineSeconds` on a Kubernetes Job)."
            if job.has_imported("timeout")
            else "Set `timeout` to about twice the longest normal run time, so hung runs are killed."
        ),
        related=(limited_job,) if limited_job else (),
        also_assumes=assume_outage_matters(job, analyses) if limited_job else (),
        cause="hung run stops its schedule",
    )


def _is_frequent(job: Job) -> bool:
    """Return whether the job typically runs at least hourly, never pauses over a week, and isn't best-effort."""
    schedule = schedule_of(job)
    if schedule is None or job.spec.tier == "best-effort":
        return False
    return schedule.usual <= FREQUENT_GAP and schedule.longest <= WEEK


def _frequent_with_limit(jobs: Iterable[Job]) -> Iterator[Related]:
    """Yield a related place for each frequent job that has a time limit."""
    for job in jobs:
        field = "duration_max" if job.spec.timeout is None else "timeout"
        if stated(job.spec, field) not in (None, NONE) and _is_frequent(job):
            yield Related(job, "has a time limit", field)
