"""Disks that another component can fill."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.operations.shared_disks import Neighbour, alert_of, crowded_by, neighbours_of
from archlint.checks.findings.assumed_harm import assume_data_matters
from archlint.plugin import (
    WARNING,
    Broker,
    Cache,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Unknown,
    check,
    stated,
)


def _shares_its_disk(component: Component) -> bool:
    return isinstance(component, Datastore | Cache | Broker) and bool(stated(component.spec, "disk.shared_with"))


@check(
    "OPS042",
    "unbounded-neighbour-on-a-critical-volume",
    severity=WARNING,
    applies=_shares_its_disk,
    hides=("LAW132", "OPS040"),
    mentions=("shared_with",),
    harm=4,
    when=2,
)
def unbounded_neighbour(store: Component, analyses: Analyses) -> Iterator[Finding]:
    """Another component can fill up a datastore's disk.

    What it finds: a datastore that has no disk alert (`disk.alert_at: none`) and shares its disk (`disk.shared_with`)
    with a component that declares no space limit. Either component can declare the shared disk. Topics with
    `retention: unlimited` are reported unless an alert is declared. Datastores with `tier: best-effort` are exempt.

    Any of these counts as a limit:

    - `retention` or `max_size` on every topic
    - the component's own `disk.size`
    - a `ceilings` entry for its disk space
    - a cache's memory size
    - a setting that deletes old data, such as `storage.tsdb.retention.size`

    Why it matters: logs, queues and temporary files grow fastest during an incident, when everything is failing and
    retrying. The datastore then stops accepting writes because of files that nobody needs.

    At 3 AM: you see `No space left on device`, but the datastore uses only part of the disk. `du -x` shows what is
    using the rest. Delete or move the other component's old files first. Never delete the datastore's files manually,
    not even old transaction logs.

    How to fix: move the other component to its own volume, or set a quota. Configure it to delete old data
    (`retention`, `max_size`), and add an alert at 80% disk usage.

    When it is wrong: if a filesystem quota limits the other component, declare it in that component's `ceilings`.

    Sources: PostgreSQL documentation, "Disk Full Failure", https://www.postgresql.org/docs/current/disk-full.html;
    MySQL reference manual, "How MySQL Handles a Full Disk", https://dev.mysql.com/doc/refman/8.4/en/full-disk.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 1, calls: [orders]}}
        datastores:
          orders: {disk: {size: 100GB, alert_at: none, shared_with: [web]}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 1, calls: [orders]}}
        datastores:
          orders: {disk: {size: 100GB, alert_at: 80%, shared_with: [web]}}
    """
    # Either side can declare the shared disk, so first check whether this component can fill another's.
    if findings := list(_crowded_store_findings(store, analyses)):
        yield from findings
        return
    if stated(store.spec, "tier") == "best-effort":
        raise NotApplicable
    neighbours = neighbours_of(store, analyses.measures)
    alert = alert_of(store)
    if isinstance(neighbours, Unknown):
        raise Unknown(*neighbours.fields)
    if not neighbours or (isinstance(alert, Known) and alert.value):
        return
    with_unlimited_retention = [candidate for candidate in neighbours if candidate.forever]
    if isinstance(alert, Unknown) and not with_unlimited_retention:
        raise Unknown(*alert.fields)
    # Any other neighbour is only reported if the alert is known to be missing.
    others = [neighbour for neighbour in neighbours if not neighbour.forever and isinstance(alert, Known)]
    for neighbour in (*with_unlimited_retention, *others):
        yield _shared_disk_finding(store, neighbour, may_have_alert=isinstance(alert, Unknown))


def _crowded_store_findings(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each datastore in the component's `disk.shared_with` whose disk it can fill."""
    for store, neighbour in crowded_by(component, analyses.measures):
        alerts = [outcome.value for outcome in map(alert_of, (component, store)) if isinstance(outcome, Known)]
        if any(alerts):
            continue
        is_known_to_lack_alert = bool(alerts)
        has_unlimited_retention = bool(neighbour.forever)
        if is_known_to_lack_alert or has_unlimited_retention:
            finding = _shared_disk_finding(store, neighbour, may_have_alert=not is_known_to_lack_alert)
            yield replace(finding, at=component, concerns=(component, *finding.concerns))


def _shared_disk_finding(store: Component, neighbour: Neighbour, *, may_have_alert: bool) -> Finding:
    """Return the finding for a store whose disk a neighbour can fill."""
    unlimited_topics = neighbour.forever
    name = neighbour.component.label
    reason = (
        f"retains '{unlimited_topics[0].name}' messages forever"
        if unlimited_topics
        else "declares no limit on its disk usage"
    )
    alert_text = "" if may_have_alert else ", with no alert beforehand"
    size = stated(store.spec, "disk.size")
    return Finding(
        at=store,
        field="disk.shared_with",
        message=(
            f"'{name}' shares a disk with '{store.label}' and {reason}. When the disk fills up, "
            f"'{store.label}' stops accepting writes{alert_text}"
        ),
        summary=f"'{name}' can fill the disk used by '{store.label}'",
        evidence=() if size is None else (Evidence("disk", float(size), "B"),),
        also_assumes=assume_data_matters(store),
        remedy=f"Set up a separate volume or quota for '{name}', and remove it from `disk.shared_with`.",
        related=tuple(Related(topic, "has unlimited retention", "retention") for topic in unlimited_topics[:3])
        or (Related(neighbour.component, "writes to the same disk"),),
        concerns=(store, *unlimited_topics),
    )
