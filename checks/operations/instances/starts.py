"""Checks what happens each time an instance starts: a second scheduler, another version, a migration."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import greatest, instances_field
from archlint.analysis.operations.deploys import overlaps, started_together
from archlint.analysis.operations.derived_data import has_a_source
from archlint.analysis.orchestration import is_scheduled
from archlint.analysis.settings.configuration import flag, setting
from archlint.analysis.timing.proxies import standbys
from archlint.checks.findings.assumed_harm import assume_data_matters
from archlint.checks.fixes.schedulers import advise_leader_lock, cause_of_scheduled_write, serves_requests
from archlint.checks.fixes.settings import in_manifest
from archlint.fix import manual_step, named_edit
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Broker,
    Cache,
    Datastore,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Trait,
    check,
    either,
    implied_edit,
    need,
    show,
    stated,
)
lazy from archlint.analysis.duplicates.timers import verdict_of_scheduler_locks
lazy from archlint.analysis.operations.probes import start_of
lazy from archlint.analysis.protections.model import Protection

LONG_MIGRATION = 120.0
"""Seconds. A rule of thumb: an index on a large table takes longer."""
_RECREATE = "`deploy.strategy` to `recreate`" + implied_edit("deploy.strategy", "recreate")


@check(
    "OPS098",
    "singleton-runs-twice",
    severity=WARNING,
    core=True,
    states=("singleton",),
    mentions=("singleton",),
    harm=5,
    when=3,
    purpose="To run each task only once",
    traits=(Trait.DUPLICATE_WRITE,),
)
def singleton_runs_twice(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Two instances of a scheduler run at the same time, so every task starts twice.

    What it finds: a service with `singleton: true` that may have more than one replica, or whose deploys start the new
    instance before the old one has stopped (`deploy.max_surge`, `blue-green`, `canary`). archlint infers `singleton`
    for commands such as `celery beat`, `celery worker --beat`, `clockwork` and `supercronic`, and for a role or start
    script called `beat`. This includes the other containers of a pod or ECS task, except for cron in a separate image.

    Nothing is reported if the service is among the `holders` of a lock that covers all its instances. A lock on data (a
    row, key, table or tenant), or one taken more than once per second, doesn't count.

    Why it matters: these schedulers don't take a lock. Every instance triggers every periodic task, so you get
    duplicate emails, invoices and imports.

    At 3 AM: periodic tasks run twice, either all the time or during deploys. Disable the scheduler on all but one
    instance.

    How to fix: use a scheduler that takes a lock, such as RedBeat or ShedLock, and declare it under `locks`. Or run the
    scheduler as a separate service, with one replica and `strategy: recreate`. Don't scale down a service that also
    handles requests or messages.

    When it is wrong: if the application configures a scheduler with a lock, or all tasks are idempotent, set
    `singleton: false`. If you use leader election, set `replicas: 1` and declare the other instances as
    `failover.standbys`.

    Sources: Celery documentation, "Periodic Tasks", https://docs.celeryq.dev/en/stable/userguide/periodic-tasks.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          beat: {singleton: true, replicas: 1, deploy: {strategy: rolling, max_surge: 1}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          beat: {singleton: true, replicas: 1, deploy: {strategy: recreate}}
    """
    if not service.spec.singleton:
        return
    lock_verdict = verdict_of_scheduler_locks(service, analyses)
    if isinstance(lock_verdict, Protection):
        return
    lock_note = "" if lock_verdict is None else f". The lock doesn't prevent this: {lock_verdict.reason}"
    max_replicas = need(service, greatest(service))
    name = service.label
    merge_keys = tuple(cause_of_scheduled_write(call) for call in service.calls if call.is_periodic)
    if max_replicas > 1:
        yield Finding(
            at=service,
            field="replicas",
            message=(
                f"'{name}' is a scheduler that must run as a single instance, but it has up to "
                f"{show(max_replicas, 'replicas')}. Each replica starts every periodic task{lock_note}"
            ),
            summary=f"'{name}' starts each task up to {max_replicas} times",
            mistake=True,
            exposure=max_replicas,
            remedy=_remedy_for_replicas(service),
            related=(Related(service, "must run as a single instance", "singleton"),),
            when=4,
            shares=merge_keys,
        )
    elif max_replicas and overlaps(service) and not standbys(service):
        yield Finding(
            at=service,
            field="deploy.strategy",
            message=(
                f"'{name}' is a scheduler that must run as a single instance, but a deploy starts the new instance "
                f"before the old one stops. Periodic tasks due during the overlap run twice{lock_note}"
            ),
            summary=f"two '{name}' schedulers run during each deploy",
            mistake=True,
            remedy=_remedy_for_overlap(service),
            related=(Related(service, "must run as a single instance", "singleton"),),
            cause="scheduler that rolls",
            exposure=max_replicas,  # so that more replicas count as worse
            harm=3,
            when=2,
            shares=merge_keys,
        )


def _remedy_for_replicas(service: Service) -> Remedy:
    if serves_requests(service) or service.consumes:
        return _advise_lock_or_separate_scheduler(service)
    one_replica = (
        "Run the scheduler as a separate service, and stop the old instance first when deploying. On that service, set "
        + named_edit("replicas", 1)
        + " and "
        + _RECREATE
    )
    return either(one_replica, advise_leader_lock(service))


def _remedy_for_overlap(service: Service) -> Remedy:
    if serves_requests(service):
        return _advise_lock_or_separate_scheduler(service)
    return either("Stop the old instance first: set " + _RECREATE)


def _advise_lock_or_separate_scheduler(service: Service) -> Remedy:
    separate = f"Move them to a separate single-instance scheduler, then set `singleton: false` for '{service.label}'"
    return either(advise_leader_lock(service), manual_step(separate))


@check(
    "OPS099",
    "restart-changes-version",
    severity=WARNING,
    states=("deploy",),
    mentions=("deploy.moving_tag",),
    harm=4,
    when=3,
    traits=(Trait.PRACTICE,),
)
def restart_changes_version(component: Service | Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """A new instance can pull a different image version without a deploy.

    What it finds: a mutable image tag (`deploy.moving_tag`). This is a warning for a datastore, cache or broker that
    stores data on disk. A service with several instances can end up running mixed versions, but that is only info,
    because pipelines often replace the tag. OPS100 reports services that also migrate their database.

    Why it matters: a node drain or crash turns into an unplanned, untested upgrade. A new major database version either
    rejects the old data files or converts them to a format that the old version can't read. A rollback pulls the same
    tag again, and no instance can start while the registry is down.

    At 3 AM: a datastore won't come back after a restart, and its log complains about the data file version. Find the
    previous version in older logs, and pin the image to it.

    How to fix: pin the image to a digest or a version (at least the major version). Use a tool that proposes updates.

    When it is wrong: if your pipeline replaces the tag, set `moving_tag: none`.

    Sources: Kubernetes API reference, `Container.imagePullPolicy`, https://github.com/kubernetes/api; "Kubernetes
    Failure Stories" (Datadog, 2019), https://github.com/hjacobs/kubernetes-failure-stories.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {technology: postgresql, deploy: {moving_tag: latest}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {technology: postgresql@16, deploy: {moving_tag: none}}
    """
    tag = stated(component.spec, "deploy.moving_tag")
    name = component.label
    if tag is None:
        raise NotApplicable
    if tag == NONE:
        return
    max_instances = greatest(component)
    if _keeps_data(component):
        severity, effect = WARNING, "a new container can start a newer major version on the existing data"
    elif not isinstance(max_instances, Known) or max_instances.value > 1:
        severity = INFO
        effect = (
            "its instances can run different versions. Every start also depends on the registry, and a rollback "
            "pulls the same image again"
        )
    else:
        return
    yield Finding(
        at=component,
        field="deploy.moving_tag",
        severity=severity,
        message=f"'{name}' uses the mutable image tag `{tag}`, so {effect}",
        summary=f"'{name}' uses the mutable image tag `{tag}`",
        mistake=severity == WARNING,
        remedy="Pin the image to a version or digest" + in_manifest(component, "deploy.moving_tag: none") + ".",
        also_assumes=assume_data_matters(component) if severity == WARNING else (),
        cause="moving tag on stored data" if severity == WARNING else "moving tag",
        harm=None if severity == WARNING else 2,
    )


def _keeps_data(component: Service | Datastore | Cache | Broker) -> bool:
    """Return whether the component keeps data on disk that can't be rebuilt from another source."""
    if isinstance(component, Service) or has_a_source(component) or component.spec.tier == "best-effort":
        return False
    persistent = stated(component.spec, "disk.persistent")
    if persistent is not None:
        return persistent is not False
    if isinstance(component, Datastore):
        return True
    # A cache or broker needs a sign of persistence: a disk, or Redis's append-only file.
    append_only = setting(component, "appendonly")
    return bool(stated(component.spec, "disk.size") or (append_only and flag(append_only.value)))


@check(
    "OPS100",
    "migration-at-each-start",
    severity=WARNING,
    states=("deploy",),
    mentions=("deploy.migrations",),
    hides=("OPS099",),
    harm=3,
    when=3,
    traits=(Trait.PRACTICE,),
)
def migration_at_each_start(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Every instance runs database migrations on startup, so they can conflict.

    What it finds: a multi-instance service with `deploy.migrations: each-start`. This is a warning if a deploy starts
    several instances at once (`deploy.max_surge` + `max_unavailable`, or `recreate`), or if a restart can pull a new
    version (`deploy.moving_tag`). Otherwise it is info. If migrations take a lock (`each-start-locked`), only the
    mutable tag is reported. archlint assumes that Django and Alembic migrations don't take a lock.

    Two other cases are warnings regardless of locking or instance count:

    - There is no startup probe, and the liveness probe gives a migration at most 2 minutes
      (`deploy.migrates_under_probes`).
    - A migration job runs while new instances are already starting (`once-unordered`). archlint infers this for a Job
      that has no hook and is in the same chart or file as its Deployment.

    Why it matters: two instances apply the same migration, and one fails halfway. With a mutable tag, just rescheduling
    a pod can change the schema while the other pods still run the old code.

    At 3 AM: new instances crash with "already exists" or wait for a lock, or old ones fail on a missing column. Find
    out which migrations were applied before you restart anything.

    How to fix: run migrations once per deploy, in a job or release step that finishes before new instances start.

    When it is wrong: if the application holds a lock during migrations, set `deploy.migrations` to `each-start-locked`.

    Sources: Kubernetes API reference, `PodSpec.initContainers` and `RollingUpdateDeployment`,
    https://github.com/kubernetes/api.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 6, deploy: {migrations: each-start, max_surge: 2}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 6, deploy: {migrations: once, max_surge: 2}}
    """
    migrations = stated(service.spec, "deploy.migrations")
    tag = stated(service.spec, "deploy.moving_tag")
    if migrations is None:
        raise NotApplicable
    if migrations == "once-unordered":
        yield _unordered_migration_finding(service)
    elif migrations != "once":
        tag_moves = tag not in (None, NONE)
        probe_finding = _probe_kills_migration_finding(service)
        if probe_finding is not None:
            yield probe_finding
        elif (migrations == "each-start" or tag_moves) and need(service, greatest(service)) > 1:
            yield _concurrent_migration_finding(service, tag if tag_moves else None)


def _unordered_migration_finding(service: Service) -> Finding:
    """Return the finding for new instances that start while a job still migrates the database."""
    return Finding(
        at=service,
        field="deploy.migrations",
        message=(
            f"New instances of '{service.label}' start while the database migration job is still running. New code "
            "runs against the old schema, and a failed migration doesn't stop the deploy"
        ),
        summary=f"'{service.label}' starts before migrations finish",
        mistake=True,
        remedy=(
            "Make the deploy wait for the job, for example with a Helm `pre-upgrade` hook or an Argo CD `PreSync` "
            "hook" + in_manifest(service, "deploy.migrations: once") + "."
        ),
        cause="does not wait for its migration",
    )


def _probe_kills_migration_finding(service: Service) -> Finding | None:
    """Return a finding if a probe can restart an instance while it migrates the database at its start."""
    start = start_of(service, scheduled=is_scheduled(service))
    if not stated(service.spec, "deploy.migrates_under_probes") or not isinstance(start, Known):
        return None
    if start.value.probe.kind == "startup" or start.value.allowed > LONG_MIGRATION:
        return None
    allowed = show(start.value.allowed, "s")
    return Finding(
        at=service,
        field="deploy.migrations",
        message=(
            f"Each instance of '{service.label}' runs database migrations before opening its port, but a probe "
            f"restarts it after {allowed}. A migration that takes longer is killed partway through on every start"
        ),
        summary=f"a probe can kill '{service.label}' mid-migration",
        mistake=True,
        remedy=_migrate_once(service),
        cause="migrates under its liveness probe",
    )


def _concurrent_migration_finding(service: Service, tag: str | None) -> Finding:
    """Return the finding for instances that each run migrations at startup. `tag` is a mutable image tag."""
    name = service.label
    start_count = started_together(service)
    if tag:
        effect = (
            f"and uses the mutable image tag `{tag}`. A rescheduled instance can pull a newer image and change the "
            "schema that the others still use"
        )
    elif start_count > 1:
        count = show(start_count, instances_field(service))
        effect = f"without a lock. A deploy starts {count} at once, so they race to apply the same migration"
    else:
        effect = "without a lock. If two start at once, they race to apply the same migration"
    is_likely = bool(tag) or start_count > 1
    return Finding(
        at=service,
        field="deploy.migrations",
        severity=WARNING if is_likely else INFO,
        message=f"Each instance of '{name}' runs database migrations at startup {effect}",
        summary=f"every '{name}' instance runs migrations at startup",
        mistake=is_likely,
        remedy=_migrate_once(service),
        cause="migrates at each start",
    )


def _migrate_once(service: Service) -> Remedy:
    statement = in_manifest(service, "deploy.migrations: once")
    return "Run migrations once per deploy, in a job or release step before new instances start" + statement + "."
