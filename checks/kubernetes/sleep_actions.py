"""A hook whose `sleep` action the API server rejects."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.plugin import ERROR, Unknown, check, either
from archlint.production.certainty import is_certain
from archlint.production.findings import FileFinding
from archlint.production.model import Production
from archlint.production.naming import name_object
from archlint.production.workloads import GRACE, Workload


@check("KUB003", "sleep-longer-than-grace-period", severity=ERROR, core=True, harm=3, when=3, subsumes=("OPS096",))
def sleep_longer_than_grace_period(workload: Workload, production: Production) -> Iterator[FileFinding]:
    """A lifecycle hook's `sleep` action is longer than the termination grace period.

    What it finds: a `preStop` or `postStart` hook whose `sleep.seconds` exceeds `terminationGracePeriodSeconds` (30 by
    default).

    Why it matters: the API server rejects the workload, so the release fails. It accepts a `sleep` shell command of the
    same length, so this often happens when you replace the command with the built-in action.

    At 3 AM: the deploy fails with "must be ... less than terminationGracePeriodSeconds". The old pods keep running.

    How to fix: raise `terminationGracePeriodSeconds` above the sleep plus the application's shutdown time.

    When it is wrong: a webhook raises the workload's grace period.

    Sources: Kubernetes, `validateSleepAction` in pkg/apis/core/validation.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec:
          containers:
            - {name: web, image: "shop/web:1", lifecycle: {preStop: {sleep: {seconds: 60}}}}

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec:
          terminationGracePeriodSeconds: 90
          containers:
            - {name: web, image: "shop/web:1", lifecycle: {preStop: {sleep: {seconds: 60}}}}
    """
    stated = workload.pod["terminationGracePeriodSeconds"]
    grace = stated.integer() if stated else GRACE
    for container in workload.containers:
        for hook, action in container["lifecycle"].items():
            if grace is not None and (seconds := action["sleep"]["seconds"].integer() or 0) > grace:
                yield FileFinding(
                    at=action["sleep"].made_at("seconds"),
                    key=hook,
                    summary=f"{hook} sleep in '{workload.item.name}' exceeds the grace period",
                    message=(
                        f"Kubernetes rejects {name_object(workload.item)} because its {seconds}s {hook} sleep is "
                        f"longer than the {'' if stated else 'default '}grace period of {grace}s"
                    ),
                    quoted=(str(seconds), str(grace)),
                    remedy=either("Shorten the sleep", f"Set `terminationGracePeriodSeconds` to {seconds + GRACE}"),
                    assumes="" if stated else "the Kubernetes default for `terminationGracePeriodSeconds`",
                    traits=default_trait_if(not stated),
                    related=((stated.origin, "the grace period"),) if stated else (),
                )
    if unknown := list(_unknown_fields(workload)):
        raise Unknown(*unknown)


def _unknown_fields(workload: Workload) -> Iterator[str]:
    """Yield the fields that the check needs, but whose values are not known."""
    if not workload.shows_all_containers:
        yield "containers"
    for container in workload.containers:
        for hook in ("postStart", "preStop"):
            seconds = container["lifecycle"][hook]["sleep"]["seconds"]
            if not is_certain(seconds):
                yield f"lifecycle.{hook}"
            elif seconds and not is_certain(workload.pod["terminationGracePeriodSeconds"]):
                yield "terminationGracePeriodSeconds"
