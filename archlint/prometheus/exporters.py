"""Measures Kubernetes, stores and brokers by the rules in `knowledge/metrics/figures.yaml`."""

from __future__ import annotations

import math
import re
from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import accumulate, groupby, pairwise

from msgspec.structs import replace

from archlint.analysis.technology import logical_stores, runs, server_of
from archlint.knowledge.metrics.figures import Exporter, FieldMetricRule, field_metric_rules
from archlint.knowledge.words import word_set
from archlint.prometheus.client import Points
from archlint.prometheus.figures import TOLERANCE, MeasurementBasis, MetricValue, manifest_value, proportion, quantity
from archlint.prometheus.history import DAY, Backlog, History
from archlint.prometheus.matching import MAX_LISTED, Matching, setting_line
from archlint.prometheus.partitions import hottest_key
from archlint.prometheus.traffic import basis_of, measure_mean, measure_peak
from archlint.queries.monitoring.promql import MATCHER, first_selector, metric_of, one_of, with_matchers
from archlint.system.elements import Broker, Component, Consume, Element, Topic, stated

_LOOKBACK, _COUNT_TOLERANCE = 300, 10
_SHORTEST_SLOPE = 0.95 * DAY
"""The least time with data for a growth rate. Within a day, a size follows the load and the cleanup."""
_GENERIC_DATABASE_WORDS = word_set("any database") | {"store"}


def exporter_measurements(component: Component, matching: Matching) -> Iterator[MetricValue]:
    """Yield the measurements that exporters show for a component, and for a broker's topics and their consumers.

    Raises AmbiguousError.
    """
    if server_of(component) is None:  # an exporter shows the whole server
        yield from _element_measurements(component, component, {component.kind}, matching)
    topics = list(component.topics.values()) if isinstance(component, Broker) else []
    exporter = matching.series(component).exporter
    if isinstance(component, Broker) and exporter and exporter.queues:
        _note_queues(component, exporter, matching)
    for topic in topics:
        yield from _topic_measurements("load.peak", topic, topic, _rule_kinds("topic", len(topics)), matching)
        for consume in topic.consumers:
            yield from _topic_measurements(
                "peak_lag", consume, topic, _rule_kinds("consume", len(topic.consumers)), matching
            )
            _note_groups(consume, topic, matching)


def _topic_measurements(
    field: str, element: Element, topic: Topic, kinds: set[str], matching: Matching
) -> list[MetricValue]:
    """Measure a topic or its consumer. If the broker is monitored and `field` is missing, note why."""
    measurements = list(_element_measurements(element, topic.broker, kinds, matching))
    exporter = matching.series(topic.broker).exporter
    fields = {measurement.field for measurement in measurements}
    if exporter is None or field in fields or matching.metric(exporter.metric) not in matching.history.names:
        return measurements
    if not any(rule.field == field for rule in _rules(topic.broker, kinds)):
        reason = "the broker doesn't report it separately"
    elif exporter.queues and topic.name.partition("/")[2] in _first_label_values(exporter.queues[0], matching):
        reason = f"no sample shows {'a backlog being drained' if isinstance(element, Consume) else 'a new message'}"
    else:
        reason = "there are no samples for it"
        if exporter.without_queues:
            reason += f". If there was traffic, {exporter.without_queues}"
    name = f"'{element.owner.name}' on '{topic.name}'" if isinstance(element, Consume) else f"'{topic.name}'"
    matching.note_of(f"couldn't measure `{field}` for {{}} because {reason}", name)
    return measurements


def queues_of(exporter: Exporter, matchers: str, matching: Matching) -> list[str]:
    """Return the sorted names of the queues that an exporter shows for these matchers."""
    # A second job may scrape the queues from the same instances, at another path.
    if instances := matching.history.values_of("instance", f"{matching.metric(exporter.metric)}{{{matchers}}}"):
        other_matchers = (matcher.group() for matcher in MATCHER.finditer(matchers) if matcher["label"] != "job")
        matchers = ", ".join((*other_matchers, one_of("instance", instances)))
    return sorted(
        {name for queues in exporter.queues for name in _first_label_values(with_matchers(queues, matchers), matching)}
    )


def _first_label_values(selector: str, matching: Matching) -> list[str]:
    """Return the values that the first label in a selector has."""
    first_matcher = next(MATCHER.finditer(selector))
    return matching.history.values_of(first_matcher["label"], selector)


def _note_queues(broker: Broker, exporter: Exporter, matching: Matching) -> None:
    """Note the queues that a broker's exporter shows and the manifest does not have, or that it shows none."""
    for matchers in matching.series(broker).as_caller(["$exporter"]):
        if matching.history.exists(f"{matching.metric(exporter.metric)}{{{matchers}}}"):
            queues = queues_of(exporter, matchers, matching)
            stated_names = {topic.name.partition("/")[2] for topic in broker.topics.values()}
            if not queues and exporter.without_queues:
                matching.note(f"'{broker.name}' has no per-queue metrics. To get them, {exporter.without_queues}")
            for queue in queues:
                if queue not in stated_names:
                    matching.note_of(
                        f"skipped queues that '{broker.name}' doesn't list in `topics`: {{}}", f"'{queue}'"
                    )
            return


def _note_groups(consume: Consume, topic: Topic, matching: Matching) -> None:
    """Note the consumer groups that read the topic, if the group of this consumer is not among them."""
    series = matching.series(topic.broker)
    expected_group = consume.spec.group or consume.owner.name
    for rule in _rules(topic.broker, {"consume"}):
        selector = first_selector(rule.query)
        # Relax the `label="$group"` matcher to list all the groups that read the topic.
        for matcher in (candidate for candidate in MATCHER.finditer(selector) if candidate["value"] == '"$group"'):
            label = matcher["label"]
            variants = series.filled(
                selector.replace(matcher.group(), f'{label}!=""'), topic=topic.name.partition("/")[2]
            )
            groups = {dict(row)[label] for variant in variants for row in matching.history.rows(variant, [label])}
            if groups and expected_group not in groups:
                name = consume.owner.name
                group_names = ", ".join(sorted(groups)[:MAX_LISTED])
                matching.note(
                    f"'{topic.name}' has no consumer group '{expected_group}'. "
                    f"Set `group` on the '{name}' consumer (found: {group_names})"
                )


def pooler_wait(pooler: Component, matching: Matching) -> float | None:
    """Return the mean seconds that a transaction waits for a connection at a pooler, or None without data."""
    for rule in _rules(pooler, {"pooler"}):
        for filled in _filled_rules(rule, pooler, pooler, matching):
            waited, transactions, _ = _ratio(filled, matching.history)
            if transactions >= 1:
                return waited / transactions
    return None


def _rule_kinds(kind: str, count: int) -> set[str]:
    """Return the kinds of rules for a topic or consumer: `kind`, and also `only-KIND` if `count` is 1."""
    return {kind, f"only-{kind}"} if count == 1 else {kind}


def _rules(host: Component, kinds: set[str]) -> Iterator[FieldMetricRule]:
    """Yield the measurement rules for these kinds of element that apply to the technology of the host."""
    return (
        rule for rule in field_metric_rules().figures if rule.of in kinds and (not rule.runs or runs(host, *rule.runs))
    )


def _element_measurements(
    element: Element, host: Component, kinds: set[str], matching: Matching
) -> Iterator[MetricValue]:
    """Measure each field with the first rule that gives a value, and note why other fields are not measured.

    `host` is the component whose exporter has the metrics: the element itself, or its broker.
    """
    measured: list[FieldMetricRule] = []
    skip_reasons: dict[str, str] = {}
    has_series: dict[str, bool] = {}
    for rule in _rules(host, kinds):
        if any(_makes_redundant(earlier, rule) for earlier in measured):
            continue
        filled = next(_filled_rules(rule, element, host, matching), None)
        has_series[rule.field] = has_series.get(rule.field) or filled is not None
        if filled is None:
            continue
        if _note_if_undercounted(filled, element, matching):
            continue
        skip_reason = _reason_to_skip(filled, matching.history)
        if skip_reason is not None:
            skip_reasons.setdefault(rule.field, skip_reason)
        elif measurement := _measure_by_rule(element, filled, matching.history):
            measured.append(rule)
            if _may_write_field(element, rule.field):
                yield measurement
            else:  # a replication lag, but the manifest declares no replicas
                matching.note(
                    f"a replica of '{element.name}' lags by {measurement.value}. Set `nodes` to import the lag"
                )

    if measured and element is host:
        _note_missing([rule for rule in _rules(host, kinds) if not has_series.get(rule.field, True)], host, matching)
    # A rule with `shows` measures the usage of a limit, not the field that sets it.
    measured_fields = {rule.field for rule in measured if not rule.shows}
    for field, reason in skip_reasons.items():
        if field not in measured_fields:
            matching.note(f"couldn't measure `{field}` for '{element.name}' because {reason}")


def _makes_redundant(earlier: FieldMetricRule, rule: FieldMetricRule) -> bool:
    """Return whether an earlier rule measures the same kind of value, for the same field or one nested in it."""
    return earlier.shows == rule.shows and f"{earlier.field}.".startswith(f"{rule.field}.")


def _note_if_undercounted(rule: FieldMetricRule, element: Element, matching: Matching) -> bool:
    """Return whether a rule's query counts less than its lower bound `at_least`. If so, note any known reason."""
    if not rule.at_least or not _counts_too_few(rule, matching.history):
        return False
    if rule.because:
        matching.note_of(f"the load on {{}} was measured at the consumers because {rule.because}", f"'{element.name}'")
    return True


def _reason_to_skip(rule: FieldMetricRule, history: History) -> str | None:
    """Return why a rule can't be used: its `unless` series exists, or there is too little data for a slope."""
    if rule.unless and history.exists(rule.unless):
        return rule.because
    if rule.take == "slope":
        _, seconds_with_data = history.levels(rule.query)
        if seconds_with_data < _SHORTEST_SLOPE:
            return "it needs at least a day of data"
    return None


def _counts_too_few(rule: FieldMetricRule, history: History) -> bool:
    """Return whether the rule's query counts clearly less than its lower bound `at_least`."""
    # The two counters are read at different times, so they may differ by a few.
    return history.total(rule.at_least) > history.total(rule.query) * (1 + TOLERANCE / 2) + _COUNT_TOLERANCE


def _note_missing(rules: Sequence[FieldMetricRule], component: Component, matching: Matching) -> None:
    """Note the fields whose metric has no series. An exporter may show it only with an option or in another release."""
    exporter_rules = [rule for rule in rules if rule.runs]  # `runs` lists the technologies that a rule is for
    for field in dict.fromkeys(rule.field for rule in exporter_rules if _may_write_field(component, rule.field)):
        first_query = next(rule.query for rule in rules if rule.field == field)
        metric = matching.metric(metric_of(first_query))
        matching.note_of(
            f"couldn't measure {{}} for '{component.name}' because `{metric}` has no matching series", f"`{field}`"
        )


def _may_write_field(element: Element, field: str) -> bool:
    """Return whether the field may be written: a `replication.` field only if the element declares replicas."""
    if not field.startswith("replication."):
        return True
    # Setting a lag would imply replication that the manifest doesn't declare.
    spec = element.spec
    return bool(stated(spec, "replication") or stated(spec, "replica_of") or (stated(spec, "nodes") or 1) > 1)


def _filled_rules(
    rule: FieldMetricRule, element: Element, host: Component, matching: Matching
) -> Iterator[FieldMetricRule]:
    """Yield the rule with this element's names filled into its queries, once for each variant that has data.

    Besides its main query, a rule may have a denominator (`per`), a lower bound (`at_least`) and a series that disables
    it (`unless`).
    """
    series = matching.series(host)
    topic = None
    group = ""
    if isinstance(element, Consume):
        topic = element.topic
        group = element.spec.group or element.owner.name
    elif isinstance(element, Topic):
        topic = element
    name = topic.name.partition("/")[2] if topic else ""
    # `rule.query` stands in for a missing template, so that all four lists have the same length.
    queries = [
        series.filled(template or rule.query, topic=name, group=group)
        for template in (rule.query, rule.per, rule.at_least, rule.unless)
    ]
    for query, per, at_least, unless in zip(*queries, strict=True):
        deduplicating_matchers = matching.narrowing(query, series)
        if deduplicating_matchers is None:
            continue
        matchers = ", ".join(filter(None, (deduplicating_matchers, _database_matcher(query, host, matching))))
        yield replace(
            rule,
            query=with_matchers(query, matchers),
            per=with_matchers(per, matchers),
            at_least=rule.at_least and with_matchers(at_least, matchers),
            unless=rule.unless and unless,
        )


def _database_matcher(query: str, store: Component, matching: Matching) -> str:
    """Return a matcher for the store's database if the query adds up several, or "" if none is needed or known.

    A note says which databases are counted.
    """
    exporter = matching.series(store).exporter
    matchers = list(MATCHER.finditer(first_selector(query)))
    if exporter is None or not exporter.databases or logical_stores(store):
        return ""
    database_label = next(MATCHER.finditer(exporter.databases))["label"]
    if all(matcher["label"] != database_label for matcher in matchers):
        return ""
    databases = databases_of(exporter, ", ".join(matcher.group() for matcher in matchers), matching)
    if len(databases) < 2:
        return ""
    if database := database_of(store, databases):
        matching.note_of(
            "size and load cover only one of the server's databases: {}", f"`{database}` for '{store.name}'"
        )
        return one_of(database_label, [database])
    _note_summed_databases(store, database_label, databases, matching)
    return ""


def _note_summed_databases(store: Component, label: str, databases: Sequence[str], matching: Matching) -> None:
    """Note that a store's values add up several databases, and suggest a matcher on `label` that picks one."""
    labels = ", ".join(filter(None, (matching.series(store).setting("labels"), one_of(label, ["", "DATABASE"]))))
    names = ", ".join(databases[:MAX_LISTED])
    line = setting_line(store.name, "labels", labels)
    matching.note(f"size and load for '{store.name}' are summed over the databases {names}. To pick one, set: {line}")


def databases_of(exporter: Exporter, matchers: str, matching: Matching) -> list[str]:
    """Return the names of the databases that an exporter shows for these matchers."""
    return _first_label_values(with_matchers(exporter.databases, matchers), matching) if exporter.databases else []


def database_of(store: Component, databases: Sequence[str]) -> str:
    """Return the only database that is named like the store, or an empty string.

    For example, `orders` or `orders_production` is named like `orders-db`.
    """
    store_words = _distinctive_words(store.name)
    if not store_words:
        return ""
    similar = [name for name in databases if _distinctive_words(name) == store_words]
    return similar[0] if len(similar) == 1 else ""


def _distinctive_words(name: str) -> set[str]:
    """Return the words of a name, without those that any database may have."""
    return set(re.split("[-_]", name.lower())) - _GENERIC_DATABASE_WORDS


def _measure_by_rule(element: Element, rule: FieldMetricRule, history: History) -> MetricValue | None:
    """Run a filled rule and reduce its samples as its `take` says. Return None without data."""
    if rule.take in ("peak", "mean"):
        rate = history.rate(rule.query)
        if rate is None or rate.peak <= 0:
            return None
        if rule.take == "peak":
            return measure_peak(element, rule.field, rate, history)
        return measure_mean(element, rule.field, rule.query, rate, history)
    if rule.take == "ratio":
        part, whole, basis = _ratio(rule, history)
        return proportion(element, rule.field, part, whole, basis) if whole >= 1 and part >= 0 else None
    if rule.take == "wait":
        return _backlog_wait_measurement(element, rule, history)
    if rule.take == "skew":
        return hottest_key(element, rule, history)
    if rule.take in ("last", "median"):
        points, covered, day = history.newest_levels(rule.query)
        return _gauge_measurement(element, rule, points, MeasurementBasis(rule.query, day.end, day.seconds, covered))
    points, covered = history.levels(rule.query)
    return _gauge_measurement(element, rule, points, basis_of(rule.query, covered, history))


def _ratio(rule: FieldMetricRule, history: History) -> tuple[float, float, MeasurementBasis]:
    """Return the totals of the rule's `query` and of its `per` over the window, and the basis of their ratio."""
    rate = history.rate(rule.per)
    query = history.total_query(f"({rule.query}) / ({rule.per})")
    return history.total(rule.query), history.total(rule.per), basis_of(query, rate.covered if rate else 0, history)


def _backlog_wait_measurement(element: Element, rule: FieldMetricRule, history: History) -> MetricValue | None:
    """Measure the longest time that messages waited, or return None. It is never 0 if a message waited."""
    drain_rate = history.rate(rule.per)
    if drain_rate is None:
        return None
    backlogs, covered = history.backlogs(rule.query, drain_rate)
    if not backlogs:
        return None
    wait, step = max((longest_wait(backlog), backlog.step) for backlog in backlogs)
    has_waited = any(count > 0 for backlog in backlogs for count in backlog.waiting.values())
    # A wait of 0 is only credible if messages flowed and none was seen waiting. Exporters also report 0 for what a
    # server doesn't count.
    if not wait and (has_waited or not drain_rate.peak):
        return None
    basis = basis_of(f"{rule.query} against {drain_rate.query}", covered, history, f"sampled every {step}s")
    low = wait / (1 + TOLERANCE) - step
    high = wait * (1 + TOLERANCE) + step
    return MetricValue(element, rule.field, manifest_value(wait, rule.unit), low, high, basis)


def longest_wait(backlog: Backlog) -> float:
    """Return the longest time, in seconds, until the messages that wait at one moment have left.

    A wait ends at the latest when the backlog is empty or the data ends.
    """
    # A single message doesn't count, because Kafka's transaction marker is never consumed.
    times = sorted(timestamp for timestamp, count in backlog.waiting.items() if count > 1)
    consecutive_runs: list[list[int]] = []
    for timestamp in times:
        if consecutive_runs and timestamp == consecutive_runs[-1][-1] + backlog.step:
            consecutive_runs[-1].append(timestamp)
        else:
            consecutive_runs.append([timestamp])

    # Count the messages that leave, because backlog / rate is infinite while a consumer stalls, and hours for two
    # messages in a quiet night.
    longest = 0.0
    for run in consecutive_runs:
        longest = max(longest, _longest_drain_time(backlog, run))
        if backlog.is_fine:  # sampled scrape by scrape, so short stalls are visible
            for stalled_steps in _standstills(backlog, run):
                longest = max(longest, stalled_steps * backlog.step)
    return longest


def _longest_drain_time(backlog: Backlog, backlog_times: list[int]) -> float:
    """Return the most seconds that it took to consume the messages waiting at one of these consecutive samples."""
    waiting = backlog.waiting
    step = backlog.step
    longest = 0.0
    # The last messages leave in the step after the last sample. A coarse step would overstate their wait.
    later = [*backlog_times[1:], backlog_times[-1] + step] if backlog.is_fine else backlog_times[1:]
    total_consumed = [0.0, *accumulate(backlog.rates.get(timestamp, 0) * step for timestamp in later)]
    for start, timestamp in enumerate(backlog_times):
        target = total_consumed[start] + waiting[timestamp]
        end = bisect_left(total_consumed, target)
        drained_at: float = len(total_consumed) - 1
        if end < len(total_consumed):  # interpolate within the step in which the last message leaves
            drained_at = end - (total_consumed[end] - target) / (total_consumed[end] - total_consumed[end - 1])
        longest = max(longest, (drained_at - start) * step)
    return longest


def _standstills(backlog: Backlog, backlog_times: Sequence[int]) -> Iterator[float]:
    """Yield, for each stretch in which no message leaves, how many steps the oldest message waits."""

    def is_draining(step: tuple[int, int]) -> bool:
        _, end = step
        return bool(backlog.rates.get(end))

    for drains, run in groupby(pairwise(backlog_times), is_draining):
        if drains:
            continue
        steps = list(run)
        first_time, second_time = steps[0]
        first_count = backlog.waiting[first_time]
        arrivals_per_step = backlog.waiting[second_time] - first_count
        # The oldest message arrived before the first sample. Extrapolate back, or else assume half a step.
        steps_before = min(1, first_count / arrivals_per_step) if arrivals_per_step > 0 else 0.5
        # Assume that it leaves halfway through the following step.
        yield steps_before + len(steps) + 0.5


def _gauge_measurement(
    element: Element, rule: FieldMetricRule, points: Points, basis: MeasurementBasis
) -> MetricValue | None:
    """Measure a gauge's last value, slope, median, p99 or maximum. Return None if it is not above 0."""
    if not points:
        return None
    value, low, high = _gauge_statistic(points, rule.take)
    # Exporters also give 0 for something that does not exist.
    if value <= 0:
        return None
    is_usage_of_limit = bool(rule.shows)
    if is_usage_of_limit:  # any declared limit above the usage is consistent with it
        low = value
        high = math.inf
    if low is None or high is None:
        if rule.unit != "count":
            return quantity(element, rule.field, value, rule.unit, basis)
        low = value
        high = value
    return MetricValue(element, rule.field, manifest_value(value, rule.unit), low, high, basis, rule.shows)


def _gauge_statistic(points: Points, statistic: str) -> tuple[float, float | None, float | None]:
    """Return a statistic of a gauge's samples, and the low and high end of its plausible range, if it has one."""
    ordered = sorted(points.values())
    first = min(points)
    last = max(points)
    # Prometheus repeats a series' last value for five minutes, so go back to where that value first appears.
    last = min(timestamp for timestamp in points if timestamp >= last - _LOOKBACK and points[timestamp] == points[last])

    def quantile(share: float) -> float:
        """Return the value that this share of the samples lies below."""
        return ordered[min(len(ordered) - 1, int(share * len(ordered)))]

    return {
        "last": (points[last], None, None),
        "slope": ((points[last] - points[first]) / max(1, last - first), None, None),
        "median": (quantile(0.5), quantile(0.05), quantile(0.95)),
        "p99": (quantile(0.99), quantile(0.98) / 2, ordered[-1] * 2),  # wide, because samples are sparse
        "highest": (ordered[-1], ordered[-1] / (1 + TOLERANCE) - 1, ordered[-1] * (1 + TOLERANCE) + 1),
    }[statistic]
