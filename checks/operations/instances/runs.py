"""Scheduled jobs whose next run waits for the last one."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.plugin import INFO, NONE, WARNING, Finding, Iterator, Job, NotApplicable, Trait, check, show
from archlint.system.schedules import usual_gap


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
    `concurrencyPolicy: Forbid` and no `activeDeadlineSeconds`. It is a warning if the job is critical, and otherwise
    info.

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
        jobs: {send-mail: {every: 5m, tier: critical, overlap: false, timeout: none}}

    Safe:
        archlint: 1
        system: {name: shop}
        jobs: {send-mail: {every: 5m, tier: critical, overlap: false, timeout: 30m}}
    """
    if job.spec.overlap is not False:
        raise NotApplicable
    if job.spec.timeout != NONE:
        return
    period = usual_gap(job)
    schedule = f" (scheduled every {show(period, 's')})" if period else ""
    yield Finding(
        at=job,
        field="overlap",
        severity=WARNING if analyses.promises.concern(job) else INFO,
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
        cause="hung run stops its schedule",
    )
