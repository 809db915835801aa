"""Checks for disks that fill up as the data grows."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass  # noqa: TID251

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least, exceeds, quotient, round_down, round_up
from archlint.analysis.limits.disks import disk_of, disk_use, is_enlarged, share_of_a_node
from archlint.analysis.limits.forecasts import Forecast, forecast_for
from archlint.analysis.settings.meanings import bytes_in, setting_for
from archlint.analysis.technology import runs
from archlint.checks.findings.forecast_evidence import forecast_evidence
from archlint.checks.findings.harms import OUTAGE
from archlint.common.time_units import DAY, MONTH
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Broker,
    Clear,
    Datastore,
    Evidence,
    Finding,
    Known,
    NotApplicable,
    Options,
    Related,
    Remedy,
    Trait,
    check,
    edit,
    given,
    need,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.analysis.operations.alarms import meant_for

COUNTED_DAYS = 90
"""Up to this many days ahead, a message counts the days. Beyond that, it names the month."""
URGENT_MONTHS = 1.0
"""Months. Less than this is too short for a change that moves data."""
YEAR_IN_MONTHS = 12.0
ROOMY_USE = 0.7
"""The use of an enlarged disk, which is well below its alert."""

NEARLY_FULL = 0.9
"""The disk utilisation that is reported even if `growth` isn't set."""
FLOOD_STAGE = 0.95
"""The use of a disk at which Elasticsearch and OpenSearch make indexes read-only."""


@dataclass(frozen=True, slots=True)
class Horizon(Options):
    """How far ahead to look, in months."""

    months: float = 6.0


@dataclass(frozen=True, slots=True)
class Notice(Options):
    """Days that people need between an alert and a full disk: a weekend, and a day to enlarge the disk."""

    days: float = 4.0


def _has_a_disk(store: Datastore | Broker) -> bool:
    """Return whether the size of the store's disk, or an alert for it, is known."""
    disk_fields = (stated(store.spec, f"disk.{field}") for field in ("size", "alert_at"))
    return any(value is not None for value in disk_fields) or (
        isinstance(store, Datastore) and disk_of(store) is not None
    )


@check(
    "OPS041",
    "disk-full-within-horizon",
    severity=ERROR,
    applies=_has_a_disk,
    options=Horizon,
    hides=("OPS040",),
    mentions=("disk", "settings"),
    harm=4,
    when=4,
)
def disk_full_within_horizon(store: Datastore, analyses: Analyses, options: Horizon) -> Iterator[Finding]:
    """A datastore will run out of disk space within months.

    What it finds: a datastore whose data (`size` + `growth` x months) will exceed `disk.size` within six months from
    today (option `months`). The data per node takes shards and replicas into account. This is an error if the disk
    fills up within one month, and a warning otherwise. If `growth` is not set, a disk that is 90% full is a warning.
    The date is projected from `as_of`, so update `size` and `as_of` when you measure again.

    Nothing is reported if the disk grows automatically, or if a retention limit keeps the data small enough to fit
    (`storage.tsdb.retention.time`).

    Why it matters: most databases stop accepting writes when the disk is full, and some won't restart until you free up
    space. In August 2023, a database that ran out of disk space halted all 14 Toyota plants in Japan for a day.

    At 3 AM: writes fail with "no space left on device". Delete expendable files, such as old logs and temporary files,
    but never the write-ahead log. Then expand the disk.

    How to fix: expand the disk, which most clouds can do online. Or archive old data, or add shards. Set an alert
    (`disk.alert_at`) that leaves you enough time to act.

    When it is wrong: the data is about to stop growing, or the volume grows automatically. The disk fills up sooner
    than predicted if it holds files that `size` doesn't include, such as logs and indexes.

    Sources: J. McCurry, "Toyota blames factory shutdown in Japan on insufficient disk space", The Guardian, 2023,
    https://www.theguardian.com/business/2023/sep/06/toyota-blames-factory-shutdown-in-japan-on-insufficient-disk-space;
    PostgreSQL 17 documentation, "Disk Full Failure",
    https://www.postgresql.org/docs/17/disk-full.html

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {size: 340GB, growth: 28GB/month, disk: {size: 500GB}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {size: 340GB, growth: 28GB/month, disk: {size: 1TB}}
    """
    if is_enlarged(store):
        raise NotApplicable
    disk = disk_of(store)
    data = float(store.spec.size or 0) * share_of_a_node(store)
    # If the data exceeds the disk, it must be distributed in a way that the manifest doesn't declare.
    if store.spec.growth is None and disk and NEARLY_FULL * disk <= data <= disk:
        yield _nearly_full_finding(store, data, disk)
        return

    # Assume an empty disk if the data size is unknown, because growth alone may be enough to fill it.
    use = need(store, disk_use(store, size_if_unknown=0.0 if store.spec.growth and disk is not None else None))
    # All months count from the date on which the data was measured.
    months_until_full = use.months
    forecast = forecast_for(store, months_until_full, analyses.today)
    months_past = forecast.months_passed
    months_ahead = months_past + options.months
    if not exceeds(use.after(months_ahead), use.disk):
        need(store, "size")  # raises Unknown if the disk was only assumed to be empty
        return

    is_soon = months_until_full - months_past <= URGENT_MONTHS
    state = _describe_filling(forecast) if months_until_full else "is already full"
    minimum_size = at_least(use.after(months_ahead), "B")
    months_to_cover = max(months_ahead, months_past + YEAR_IN_MONTHS)
    advised_size = round_up(use.after(months_to_cover) / NEAR, "B")
    data_text = "" if store.spec.size is None else f"takes up {show(use.data, 'B')}{forecast.as_of} and "
    yield Finding(
        at=store,
        field="disk.size",
        severity=ERROR if is_soon else WARNING,
        assumes=f"the disk is empty{forecast.as_of or ' today'}, because `size` is not set"
        if store.spec.size is None
        else "",
        message=(
            f"The {show(use.disk, 'B')} disk on '{store.label}' {state}. The data {data_text}grows by "
            f"{show(use.growth, 'B')} per month{' on each node' if share_of_a_node(store) < 1 else ''}"
        ),
        summary=f"'{store.label}' disk {state}",
        exposure=quotient(use.after(months_ahead), use.disk),
        evidence=(
            Evidence("disk of a node", use.disk, "B"),
            Evidence("data on a node", use.data, "B"),
            Evidence("growth a month", use.growth, "B"),
            forecast_evidence("months until full", months_until_full, forecast),
        ),
        formula="months until full = (disk - data) / growth",
        clears=(Clear("disk.size", minimum_size.value, minimum_size.text, WARNING),),
        remedy=(
            "Raise `disk.size` to "
            + edit("disk.size", advised_size.text)
            + ", enough for over a year."
            + _advise_missing_alert(store)
        ),
        harm=OUTAGE if is_soon else None,
        when=None if is_soon else 1,  # months are left
    )


def _advise_alert(highest: float = NEAR) -> Remedy:
    """Return the advice to alert at the typical disk utilisation, or at `highest` if that is lower."""
    share = round_down(min(NEAR, highest), "fraction").text
    return f"Alert when the disk is {share} full (" + quoted_edit(f"disk.alert_at: {share}") + ")."


def _advise_missing_alert(store: Datastore) -> Remedy:
    """Return a sentence to append if the disk has no alert, because OPS040 would ask for one next."""
    return " " + _advise_alert() if stated(store.spec, "disk.alert_at") == NONE else ""


def _describe_filling(forecast: Forecast) -> str:
    """Return a phrase such as "is projected to fill up in 2027-04", or with a number of days if that is soon."""
    filling = f"is {forecast.projected_to('fill', 'filled')} up"
    if forecast.is_past or not forecast.is_within(COUNTED_DAYS * DAY / MONTH):
        return f"{filling} {forecast.when()}"
    days = (given(forecast.date) - forecast.today).days
    return f"{filling} in {show(days, 'days')}" if days else f"{filling} today"


def _nearly_full_finding(store: Datastore, data: float, disk: float) -> Finding:
    return Finding(
        at=store,
        field="disk.size",
        severity=WARNING,
        message=(
            f"The disk on '{store.label}' is {show(data / disk, 'fraction')} full ({show(data, 'B')} of "
            f"{show(disk, 'B')}). Logs or a table rewrite can fill the rest, and then writes fail"
        ),
        summary=f"'{store.label}' disk is {show(data / disk, 'fraction')} full",
        exposure=data / disk,
        evidence=(Evidence("disk of a node", disk, "B"), Evidence("data on a node", data, "B")),
        remedy=(
            "Raise `disk.size` to "
            + edit("disk.size", round_up(data / ROOMY_USE, "B").text)
            + "."
            + _advise_missing_alert(store)
        ),
        when=2,
    )


@check(
    "OPS040",
    "disk-alert",
    severity=WARNING,
    applies=_has_a_disk,
    options=Notice,
    mentions=("disk", "settings"),
    harm=2,
    when=2,
    causes=("system.disk-alerts",),
    traits=(Trait.PRACTICE,),
)
def disk_alert(store: Datastore | Broker, analyses: Analyses, options: Notice) -> Iterator[Finding]:
    """A disk space alert is missing, or fires too late to expand the disk.

    What it finds: a `disk.alert_at` threshold that leaves less than four days (option `days`) before the disk fills up
    at the declared `growth`. `alert_at: none` is reported if the disk will fill up within two years. The finding is
    info if no flow with an SLO depends on the datastore. OPS041 reports disks that will fill up within months.

    `alert_at: none` is also info for brokers, and when growth is unknown. It is a warning if storage autoscaling is
    disabled too (`MaxAllocatedStorage: 0`). archlint infers both for Amazon RDS if the files define alarms, but none on
    `FreeStorageSpace`.

    Elasticsearch and OpenSearch block writes at 95% (the flood-stage watermark), so an alert at that level is too late
    at any growth rate.

    Why it matters: a full disk blocks all writes at once, so an alert only helps if it leaves you time to add space.

    At 3 AM: the disk alert and the alert for failed writes fire on the same night. Delete expendable files, but never
    the write-ahead log. Then expand the disk.

    How to fix: lower `disk.alert_at` so that the remaining space outlasts a weekend. Or alert on the predicted time
    until the disk is full, which works for any disk (`predict_linear` in Prometheus).

    When it is wrong: if the volume grows automatically, omit `disk.size`.

    Sources: Prometheus documentation, "Query functions: predict_linear()",
    https://prometheus.io/docs/prometheus/latest/querying/functions/#predict_linear; PostgreSQL 17 documentation, "Disk
    Full Failure", https://www.postgresql.org/docs/17/disk-full.html.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {size: 100GB, growth: 200GB/month, disk: {size: 2TB, alert_at: 99%}}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {size: 100GB, growth: 200GB/month, disk: {size: 2TB, alert_at: 80%}}}
    """
    alert = stated(store.spec, "disk.alert_at")
    if alert is None or (isinstance(store, Datastore) and is_enlarged(store)):
        raise NotApplicable
    if alert == NONE and (isinstance(store, Broker) or not isinstance(disk_use(store), Known)):
        yield _no_alert_finding(store)
        return
    if isinstance(store, Broker):
        raise NotApplicable
    if alert != NONE and alert >= FLOOD_STAGE and _has_usual_flood_stage(store, analyses):
        yield _read_only_before_alert_finding(store, float(alert), analyses)
        return

    # The remaining cases depend on how fast a datastore's disk fills.
    use = need(store, disk_use(store))
    if not use.growth or use.data >= use.disk:
        return
    forecast = forecast_for(store, use.months, analyses.today)
    is_missing = alert == NONE
    # Without an alert, or once the data is past it, the time left counts from today's data.
    used_at_alert = use.data if is_missing else max(use.data, float(alert) * use.disk)
    free = use.disk - used_at_alert
    seconds_left = free / use.growth * MONTH
    if is_missing and forecast.is_distant:
        return
    if not is_missing and seconds_left >= options.days * DAY:
        return

    growth_during_notice = options.days * DAY / MONTH * use.growth
    highest_alert = 1 - growth_during_notice / use.disk
    problem = f"'{store.label}' has no disk space alert"
    summary = f"'{store.label}' has no disk space alert"
    if not is_missing:
        notice = show(seconds_left, "s")
        problem = f"The disk space alert for '{store.label}' fires only {notice} before the disk fills up"
        summary = f"disk space alert gives only {notice} of warning"
    yield Finding(
        at=store,
        field="disk.alert_at",
        severity=WARNING if analyses.promises.concern(store) else INFO,
        message=(
            f"{problem}. The data takes up {show(use.data, 'B')}{forecast.as_of} and grows by "
            f"{show(use.growth, 'B')} per month, so the disk {_describe_filling(forecast)}. Writes fail once it is full"
        ),
        summary=summary,
        evidence=(Evidence("free at the alert", free, "B"), Evidence("growth a month", use.growth, "B")),
        formula="time left = free space at the alert / growth",
        remedy=_advise_alert(highest_alert),
    )


def _no_alert_finding(store: Datastore | Broker) -> Finding:
    growth_limit = setting_for("disk-grows-to", store)
    broken_alarm = meant_for(store)
    # An autoscaling limit of 0 switches storage autoscaling off.
    has_fixed_size = growth_limit is not None and not bytes_in(growth_limit)
    fixed_text = " and no storage autoscaling" if has_fixed_size else ""
    return Finding(
        at=store,
        field="disk.alert_at",
        severity=WARNING if has_fixed_size else INFO,
        message=(
            f"'{store.label}' has no disk space alert{fixed_text}. If the disk fills up, writes fail without warning"
        ),
        summary=f"'{store.label}' has no disk space alert",
        remedy="Add an alarm on `FreeStorageSpace`, or enable storage autoscaling (`MaxAllocatedStorage`)."
        if has_fixed_size
        else _advise_alert(),
        caused_by=broken_alarm and Related(*broken_alarm),
    )


def _has_usual_flood_stage(store: Datastore, analyses: Analyses) -> bool:
    """Return whether the store runs Elasticsearch or OpenSearch with the default flood-stage watermark."""
    key = "cluster.routing.allocation.disk.watermark.flood_stage"
    return runs(store, "elasticsearch", "opensearch") and analyses.measures.setting(store, key) is None


def _read_only_before_alert_finding(store: Datastore, alert: float, analyses: Analyses) -> Finding:
    return Finding(
        at=store,
        field="disk.alert_at",
        severity=WARNING if analyses.promises.concern(store) else INFO,
        message=(
            f"The disk space alert for '{store.label}' fires at {show(alert, 'fraction')}, but its indexes already "
            f"become read-only at {show(FLOOD_STAGE, 'fraction')}"
        ),
        summary=f"disk alert for '{store.label}' fires too late",
        remedy=_advise_alert(),
    )
