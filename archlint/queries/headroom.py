"""Finds the multiple of today's load at which each resource is full, and the month when growth gets there."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator
from functools import partial
from typing import ClassVar

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.limits import use_at_peak
from archlint.analysis.formulas.thresholds import NEAR, exceeds
from archlint.analysis.limits.disks import disk_use, is_enlarged
from archlint.analysis.limits.forecasts import Forecast, forecast_for
from archlint.analysis.load.instances import scale
from archlint.analysis.load.rates.known_load import is_assumed
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.usage.consumers import consumer_usage, first_in_group, usage_while_up
from archlint.analysis.usage.survivors import LARGEST_ZONE, Scenario
from archlint.analysis.values import Known
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import Fault
from archlint.engine.request import Request
from archlint.manifest.field_paths import key_route, split_route
from archlint.plugin import ERROR, Severity
from archlint.queries.bottlenecks import RESOURCES, CapacityLimit
from archlint.queries.bottlenecks.all_limits import all_limits
from archlint.queries.bottlenecks.capacity_limit import LimitBuilder
from archlint.queries.bottlenecks.not_compared import OpenLimit, assumed_loads, not_compared, open_limits
from archlint.queries.bottlenecks.of_connections import pools_over_limit, server_out_of_connections, when_pools_overflow
from archlint.queries.bottlenecks.of_moved_load import moved_loads
from archlint.queries.bottlenecks.of_supplies import measured_lags
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.queries.trials import OverrideTrials
from archlint.queries.zone_outages import ZoneOutage, zone_outages
from archlint.system.elements import Component, Service, stated

SIZED = ("service", "datastore", "cache")

MAX_MULTIPLE = 10.0
"""The multiple of today's load up to which limits are looked for, unless `--to` says otherwise."""

DISK_HORIZON_MONTHS = 120
"""A disk gets a row only if it is full within this many months."""


class FillingDisk(Struct, frozen=True):
    """A disk, which fills with data regardless of load. `used` is today's share, and it fills in `month` (YYYY-MM)."""

    component: str
    used: float
    field: str
    month: str
    _forecast: Forecast

    @property
    def forecast(self) -> Forecast:
        return self._forecast


class LaggingConsumers(Struct, frozen=True):
    """Consumers that start to lag `at` this multiple of the `peak`.

    `handled` is the topic's total messages per second at which the busiest consumer is saturated.
    """

    component: str
    at: float
    peak: float
    handled: float
    _is_uneven: bool = False

    @property
    def is_uneven(self) -> bool:
        """Return whether a hot key or extra partitions saturate one consumer before the others."""
        return self._is_uneven


class OtherLimit(Struct, frozen=True):
    """An exceeded limit that has no row, with the severity that `check` gives it."""

    text: str
    severity: Severity
    is_at_full_scale: bool = False


class Headroom(Struct, frozen=True):
    """The limits reached up to a multiple of peak load, lowest first. Set the `missing` fields to find more.

    `loaded` is true if any load is known. `measured` lists flows with a known load and capacity along their path.
    `unknown` lists components that have load but declare no capacity. `partly_known` lists components with a limit
    whose peak may be higher than the known load. `other_limits` lists findings for limits that peak load doesn't
    decide, such as a size, or the connections of pools at full scale. With `--after zone-loss`, `zone_outages` lists
    the zones that the system can't lose, and `stopped` the lost components that then keep flows down.

    Limits in `open` need one more value, and those in `not_compared` couldn't be calculated for other reasons. Either
    may be reached earlier. `assumed_loads` are undeclared loads, which can reveal a bottleneck but never prove there is
    enough capacity. `behind` lists consumers that start to lag before their limit, which allows for a backlog.
    `faults` lists the checks that failed, whose limits may be missing.
    """

    JSON_KEYS: ClassVar[dict[str, str]] = {"limits": "walls"}

    to: float
    limits: tuple[CapacityLimit, ...]
    disks: tuple[FillingDisk, ...]
    missing: tuple[str, ...]
    assumptions: tuple[str, ...] = ()
    loaded: bool = True
    measured: tuple[str, ...] = ()
    unknown: tuple[str, ...] = ()
    stopped: tuple[str, ...] = ()
    after: str | None = None
    partly_known: tuple[str, ...] = ()
    other_limits: tuple[str, ...] = ()
    open: tuple[OpenLimit, ...] = ()
    not_compared: tuple[str, ...] = ()
    assumed_loads: tuple[str, ...] = ()
    behind: tuple[LaggingConsumers, ...] = ()
    faults: tuple[Fault, ...] = ()
    zone_outages: tuple[ZoneOutage, ...] = ()
    _other_limits: tuple[OtherLimit, ...] = ()
    _autoscaled: tuple[str, ...] = ()
    _near_limit: tuple[tuple[str, float], ...] = ()
    _checked: tuple[str, ...] = ()

    @property
    def checked(self) -> tuple[str, ...]:
        """Return the components whose load was compared with a capacity."""
        return self._checked

    @property
    def near_limit(self) -> dict[str, float]:
        """Return the usage of components that are near a limit, but don't reach it at up to `to` times the load."""
        return dict(self._near_limit)

    @property
    def autoscaled(self) -> tuple[str, ...]:
        """Return the components whose capacity or consumers count at their maximum replicas."""
        return self._autoscaled

    @property
    def exceeded_at_full_scale(self) -> tuple[str, ...]:
        """Return the `other_limits` that callers exceed when they scale out or deploy."""
        return tuple(limit.text for limit in self._other_limits if limit.is_at_full_scale)

    @property
    def exceeded_today(self) -> list[str]:
        """Return the `other_limits` that are exceeded now, without any caller scaling out or deploying."""
        return [limit.text for limit in self._other_limits if not limit.is_at_full_scale]

    def other_severities(self, *, at_full_scale: bool) -> list[Severity]:
        """Return the severities of the `other_limits` that are exceeded today, and optionally at full scale."""
        return [limit.severity for limit in self._other_limits if at_full_scale or not limit.is_at_full_scale]

    def limits_by_component(self, labels: Container[str]) -> dict[str, list[CapacityLimit]]:
        """Return the limits by component label. A topic that isn't in `labels` counts as its broker."""
        limits: dict[str, list[CapacityLimit]] = {}
        for limit in self.limits:
            label = limit.component if limit.component in labels else limit.component.rpartition("/")[0]
            limits.setdefault(label, []).append(limit)
        return limits

    @property
    def is_complete(self) -> bool:
        """Return whether each ceiling with a load was compared, and no load is assumed."""
        has_undecided_limit_under_load = any(limit.loaded for limit in self.open)
        return not (self.not_compared or self.assumed_loads or has_undecided_limit_under_load)


def headroom(opened: Analyses, request: Request, to: float, loss: str | None = None) -> Headroom:
    """Return the capacity limits up to `to` times today's load, and the disks that fill up.

    `opened` holds the analyses of the request, whose load counts as today's. With `loss`, a zone is lost.
    """
    sweep = Sweep(opened, request, RESOURCES, to)
    analyses = sweep.today
    builder = LimitBuilder(sweep.today)
    with_assumed_load = _with_assumed_load(opened)
    outages = tuple(zone_outages(opened)) if loss else ()
    moved = list(moved_loads(sweep)) if loss else []
    uncounted_loads = (f"{load.description}, which no row includes" for load in moved if load.use_today is None)
    limits = all_limits(sweep, builder, zone_loss=loss is not None, moved=moved)
    limits = [
        replace(limit, estimated=limit.estimated or limit.component in with_assumed_load)
        for limit in limits
        if _concerns_own(limit, analyses)
    ]

    with_load = [component for component in analyses.load.solution.handled if analyses.load.at_least(component)]
    with_limit = {limit.component for limit in limits}

    with_capacity = dict.fromkeys(
        component for component in with_load if component.label in with_limit or _has_capacity(component, analyses.load)
    )
    without_capacity = [component for component in with_load if component not in with_capacity and _is_sized(component)]
    assumed_rates = dict(_assumed_consumer_rates(without_capacity, analyses.load))

    other_limits = sorted(_other_limits(sweep, limits), key=lambda limit: limit.is_at_full_scale)
    behind = _falling_behind(analyses.load, LARGEST_ZONE if loss else None)
    failed_checks = (f"Check {fault.name} failed, so its limits may be missing" for fault in sweep.faults)
    limited = [component for component in with_capacity if component.label in with_limit]
    within_limits = [component for component in with_capacity if component.label not in with_limit]
    partly_known = (component.label for component in limited if _is_load_partial(component, analyses))
    distinct_flow_sets = {builder.flows.loading(component) for component in with_capacity}
    measured_flows = set[str]().union(*distinct_flow_sets)
    return Headroom(
        to=to,
        limits=tuple(limit for limit in limits if not exceeds(limit.at, to)),
        disks=tuple(sorted(_filling_disks(analyses), key=lambda disk: disk.month)),
        missing=tuple(sweep.missing)[:10],
        loaded=bool(with_load),
        measured=tuple(sorted(measured_flows)),
        unknown=tuple(sorted(component.label for component in without_capacity if component not in assumed_rates)),
        stopped=tuple(sorted({component for outage in outages for component in outage.stopped})),
        after=loss,
        partly_known=tuple(sorted(partly_known)),
        other_limits=tuple(limit.text for limit in other_limits),
        open=tuple(open_limits(opened, to, zone_loss=loss is not None)),
        not_compared=(*failed_checks, *uncounted_loads, *not_compared(opened, to), *assumed_rates.values()),
        assumed_loads=tuple(assumed_loads(opened)),
        behind=tuple(sorted((group for group in behind if group.at <= to), key=lambda group: group.at)),
        faults=sweep.faults,
        zone_outages=outages,
        _other_limits=tuple(other_limits),
        _autoscaled=tuple(_counted_at_max_replicas(with_load, limits, analyses)),
        _checked=tuple(component.label for component in with_capacity),
        _near_limit=() if loss else tuple(_near_limit(within_limits, sweep)),
    )


def fits_declared_load(analyses: Analyses, request: Request, multiple: float, loss: str | None) -> bool:
    """Return whether every limit holds at this multiple of the declared load, without any default rate."""
    sweep = Sweep(analyses, request, RESOURCES, multiple, is_declared=True)
    moved = moved_loads(sweep) if loss else ()
    limits = all_limits(sweep, LimitBuilder(sweep.today), zone_loss=loss is not None, moved=moved)
    certain = (limit for limit in limits if not limit.estimated)
    return not any(limit.fails_at(multiple) and _concerns_own(limit, sweep.today) for limit in certain)


def _has_capacity(component: Component, load: Load) -> bool:
    """Return whether the component's capacity is known, for requests or, if it only consumes, for messages."""
    if not isinstance(component, Service) or not load.only_consumes(component):
        return use_at_peak(component, load) is not None
    groups = (consumer_usage(consume, load) for consume in component.consumes)
    return all(group is not None and group.basis.proves_room for group in groups)


def _counted_at_max_replicas(
    components: Iterable[Component], limits: Iterable[CapacityLimit], analyses: Analyses
) -> Iterator[str]:
    """Yield the labels of the autoscaled components whose limit assumes their maximum replicas."""
    rows = [limit for limit in limits if limit.is_of_throughput]
    with_row = {limit.component for limit in rows}
    # The capacity after a zone loss (LAW125) counts the replicas before autoscaling, if their number is known.
    always = {limit.component for limit in rows if limit.code != "LAW125"}
    for component in (component for component in components if component.label in with_row and _autoscales(component)):
        if component.label in always or not isinstance(analyses.capacity.instances_at_peak(component), Known):
            yield component.label


def _assumed_consumer_rates(components: Iterable[Component], load: Load) -> Iterator[tuple[Component, str]]:
    """Yield the consumers whose declared capacity gives their throughput only with an assumption, each with a note."""
    for component in (part for part in components if stated(part.spec, "capacity")):
        for consume in getattr(component, "consumes", ()):
            group = consumer_usage(consume, load)
            if group is not None and group.basis.assumes and not group.basis.proves_room:
                usage = f"'{component.label}' is {group.used_at_peak:.0%} used at peak if {group.basis.assumes}"
                yield component, f"{usage}. Set `per_instance` to include it"


def _falling_behind(load: Load, loss: Scenario) -> Iterator[LaggingConsumers]:
    """Yield the consumer groups that may build a backlog, with the load multiple at which they start to lag."""
    for system in load.systems.values():
        for consume in system.consumes:
            if consume is not first_in_group(consume):
                continue
            group = usage_while_up(consume, load, loss)
            # The demand is below the peak if messages are allowed to wait.
            if group is not None and group.limit and exceeds(group.peak, group.demand):
                yield LaggingConsumers(
                    consume.consumer.label, group.limit / group.peak, group.peak, group.limit, group.is_uneven
                )


def _near_limit(components: Iterable[Component], sweep: Sweep) -> Iterator[tuple[str, float]]:
    """Yield the label and usage of each component that is near its limit today, and stays within it in the sweep."""
    for component in (component for component in components if not component.system.is_other):
        today = _usage(component, sweep.today)
        if exceeds(today, NEAR) and not exceeds(sweep.read(sweep.end, partial(_usage, component)), 1):
            yield component.label, today


def _usage(component: Component, analyses: Analyses) -> float:
    use = use_at_peak(component, analyses.load)
    return 0.0 if use is None else use.total_share


def _other_limits(sweep: Sweep, limits: Iterable[CapacityLimit]) -> Iterator[OtherLimit]:
    """Yield the exceeded limits that the table doesn't show."""
    connections = {limit.component: limit for limit in limits if limit.resource == "connections"}
    for raised in (*sweep.other_limits, *pools_over_limit(sweep), *measured_lags(sweep)):
        text = f"{raised.finding.summary} ({raised.check.code})"
        server = server_out_of_connections(raised, sweep.today)
        connection_row = None if server is None else connections.get(server.label)
        table_shows_it_exceeded = connection_row is not None and connection_row.at < 1
        if table_shows_it_exceeded:
            continue
        if server is not None and (when := when_pools_overflow(server, sweep.today)):
            yield OtherLimit(f"{when}, {text}", raised.severity, is_at_full_scale=True)
        elif connection_row is None:
            yield OtherLimit(text, raised.severity)


def _concerns_own(limit: CapacityLimit, analyses: Analyses) -> bool:
    """Return whether the limit is in one of the user's systems, or one of the user's flows loads it."""
    # A label is `system/name`, or just the name if the user's system is the only one. `is_other` marks another team's.
    systems = (analyses.systems.get(label.partition("/")[0]) for label in (limit.component, *limit.flows))
    return any(system is None or not system.is_other for system in systems)


def _with_assumed_load(declared: Analyses) -> set[str]:
    """Return the labels of the components whose load is higher with the default rates."""
    load = declared.with_default_load.load
    return {component.label for component in load.solution.handled if is_assumed(component, load, declared.load)}


def _autoscales(component: Component) -> bool:
    size = scale(component)
    return isinstance(size, Known) and not size.value.is_fixed


def _is_sized(component: Component) -> bool:
    """Return whether a component has a size. A broker without nodes is managed: it has only quotas."""
    return component.kind in SIZED or (component.kind == "broker" and stated(component.spec, "nodes") is not None)


def with_tried_values(room: Headroom, trials: OverrideTrials) -> Headroom:
    """Return the headroom without the suggested values that cause an error, such as too many connections."""
    return replace(room, limits=tuple(_try_advice(limit, trials) if limit.enough else limit for limit in room.limits))


def _try_advice(limit: CapacityLimit, trials: OverrideTrials) -> CapacityLimit:
    """Test the limit's suggested value, and remove it if it can't be tested or causes an error."""
    new_findings = trials.harms(limit.override)
    if new_findings is None:
        return replace(limit, enough="")
    ignored_paths: tuple[str, ...] = ()
    advice_raises_limit = not limit.by_replicas  # otherwise it shrinks the pool of each replica
    if advice_raises_limit:
        # After a limit is raised, an error in the same component is just its next bottleneck.
        section_and_name = split_route(limit.field)[:2]
        ignored_paths = (key_route(*section_and_name) + ".",)
    errors = [finding for finding in new_findings if finding.severity == ERROR]
    rejected = (finding for finding in errors if finding.limit_kind == "hard" and finding.path == limit.field)
    elsewhere = (finding for finding in errors if not finding.path.startswith(ignored_paths))
    error = next(rejected, None) or next(elsewhere, None)
    if error is None:
        # The runbook forbids a count that exceeds the connection limit, so name that conflict.
        pools = next((finding for finding in new_findings if finding.code == "LAW022"), None)
        return limit.with_note(f"If you raise `{limit.field}`, {pools.summary} (LAW022)") if pools else limit
    note = f"Changing only `{limit.field}` causes or worsens an error: {error.summary or error.message} ({error.code})"
    return replace(limit, enough="").with_note(note)


def _is_load_partial(component: Component, analyses: Analyses) -> bool:
    """Return whether a component's load is not fully known, and so is only a lower bound."""
    return not isinstance(analyses.load.requests(component), Known)


def _filling_disks(analyses: Analyses) -> Iterator[FillingDisk]:
    """Yield the disks that fill up within ten years, for stores that declare their disk and growth (OPS041)."""
    for system in analyses.own_systems:
        for store in system.datastores.values():
            if is_enlarged(store):
                continue
            use = disk_use(store)
            if not isinstance(use, Known) or use.value.months >= DISK_HORIZON_MONTHS:
                continue
            forecast = forecast_for(store, use.value.months, analyses.today)
            if forecast.month is not None:
                share = use.value.data / use.value.disk if use.value.disk else 1.0
                yield FillingDisk(store.label, share, route_of(store, "disk.size"), forecast.month, forecast)
