"""Finds CloudWatch alarms that cannot fire or notify nobody. The facts of the metrics are in `cloudwatch.tsv`."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from msgspec import Struct

from archlint.analysis.memo import once
from archlint.fix import Remedy, manual_step
from archlint.knowledge.parsing import rows_of
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Component, Element, System, stated
from archlint.system.sections import AlarmEntry
lazy from archlint.manifest.models.operations import AlarmSpec

FEWEST_BYTES = 1e6
"""A threshold below one megabyte is a mistake: it was meant as megabytes, gigabytes or percent."""
TIMEOUT_OVERSHOOT = 1.05
"""A time that a timeout ends is measured a little above that timeout, by up to this factor."""

_SUMS = ("Sum", "SampleCount")
_ARN_SUFFIX_DIMENSIONS = ("LoadBalancer", "TargetGroup")
_FORMS = {"name": "a name", "arn": "an ARN", "url": "a URL", "id": "the resource ID"}


class Flaw(Struct, frozen=True):
    """Why an alarm does not work. `field` is the field to change, and `reason` is a clause about the alarm."""

    field: str
    reason: str
    remedy: Remedy
    wrong_name: str = ""
    """The dimension whose name has to change, and not its value."""
    fires_late: bool = False


class _Metric(Struct, frozen=True):
    name: str
    dimensions: tuple[str, ...] = ("*",)
    unit: str = ""
    largest: float | None = None


@once
def flawed_alarms(system: System) -> tuple[tuple[AlarmEntry, Flaw], ...]:
    """Return each flaw in an alarm's data, threshold or notification, paired with the alarm."""
    flawed: list[tuple[AlarmEntry, Flaw]] = []
    for name, spec in (stated(system.manifest.operations, "alarms") or {}).items():
        alarm = AlarmEntry(system, name, ("operations", "alarms", name), spec)
        flaws = (missing_data(spec), unreachable_threshold(spec), failed_notification(spec))
        flawed.extend((alarm, flaw) for flaw in flaws if flaw is not None)
    return tuple(flawed)


def meant_for(component: Component) -> tuple[Element, str, str] | None:
    """Return (alarm, note, faulty field) for the first broken alarm on the component, or None.

    Findings link to it, because it explains why nothing watches the component.
    """
    broken = ((alarm, flaw) for alarm, flaw in flawed_alarms(component.system) if alarm.spec.on == component.name)
    return next(((alarm, "does not work", flaw.field) for alarm, flaw in broken), None)


def missing_data(alarm: AlarmSpec) -> Flaw | None:
    """Return why the alarm gets no data, such as a wrong metric name, unit or dimension, or None.

    CloudWatch finds a series only by its exact name, all its dimensions and its unit, but accepts any others.
    """
    metric = _metric_of(alarm)
    short_name = metric.name.rpartition("/")[2]
    # The lookup ignores case, so the names can only differ in capitalisation.
    if alarm.metric and alarm.metric != metric.name:
        return Flaw(
            "metric",
            f"it watches `{alarm.metric}`, but the metric is named `{metric.name}`",
            "Correct the capitalisation of the metric name.",
        )
    unit = alarm.metric_unit or metric.unit
    if alarm.unit and unit and alarm.unit != unit:
        published = "without a unit" if unit == "None" else f"in `{unit}`"
        reason = f"it filters on unit `{alarm.unit}`, but `{short_name}` is published {published}, so it gets no data"
        return Flaw("unit", reason, "Remove the unit from the alarm.")
    if alarm.only_redriven and metric.name == "AWS/SQS/NumberOfMessagesSent":
        reason = f"`{short_name}` doesn't count messages that a redrive policy moves to a dead-letter queue"
        return Flaw("metric", reason, "Use the `ApproximateNumberOfMessagesVisible` metric instead.")
    return _wrong_dimension(alarm.dimensions, metric) if alarm.dimensions is not None else None


def _wrong_dimension(dimensions: Mapping[str, str], metric: _Metric) -> Flaw | None:
    """Return the flaw of an unknown or missing dimension, or of a value in the wrong form, or None."""
    short_name = metric.name.rpartition("/")[2]
    # In cloudwatch.tsv, a trailing "?" marks an optional dimension, and "*" allows any.
    valid = [name.removesuffix("?") for name in metric.dimensions]
    invalid = [name for name in dimensions if name not in valid and valid != ["*"]]
    required = [name for name in metric.dimensions if name.isalpha()]
    absent = " and ".join(f"`{name}`" for name in required if name not in dimensions)
    if invalid:
        choices = ", ".join(f"`{name}`" for name in valid)
        remedy = f"Replace `{invalid[0]}` with a valid dimension for this metric: {choices}."
        reason = f"`{short_name}` has no `{invalid[0]}` dimension, so the alarm gets no data"
        return Flaw(f"dimensions.{invalid[0]}", reason, remedy, wrong_name=invalid[0])
    if absent:
        reason = f"`{short_name}` is only published per {absent}, which the alarm doesn't specify, so it gets no data"
        return Flaw("dimensions", reason, f"Add {absent} to the alarm's dimensions.")
    if metric.name.lower() not in _known_metrics():
        return None
    return _wrong_dimension_form(dimensions)


def _wrong_dimension_form(dimensions: Mapping[str, str]) -> Flaw | None:
    """Return the flaw of a dimension that identifies its resource in the wrong form, such as by ARN, or None.

    `dimensions` gives the form of each value, such as "name" or "arn". Most dimensions need the name.
    """
    for name, form in dimensions.items():
        is_correct_name = form == "name" and name not in _ARN_SUFFIX_DIMENSIONS
        if form in _FORMS and not is_correct_name:
            right_form = "ARN suffix (`arn_suffix`, or the full name)" if name in _ARN_SUFFIX_DIMENSIONS else "name"
            right_form = "`identifier`" if form == "id" else right_form
            reason = f"its `{name}` dimension is set to {_FORMS[form]}, so CloudWatch finds no matching data"
            return Flaw(key_route("dimensions", name), reason, f"Set `{name}` to the resource's {right_form}.")
    return None


def unreachable_threshold(alarm: AlarmSpec) -> Flaw | None:
    """Return the flaw of a threshold that the metric never crosses, or crosses too late, or None."""
    metric = _metric_of(alarm)
    if alarm.threshold is None or alarm.fires is None:
        return None
    if alarm.fires.endswith("below"):
        return _threshold_too_low(alarm, metric, alarm.threshold)
    return _threshold_too_high(alarm, metric, alarm.threshold)


def _threshold_too_low(alarm: AlarmSpec, metric: _Metric, threshold: float) -> Flaw | None:
    """Return the flaw of an alarm that only fires below a few bytes, or below 0, or None."""
    short_name = metric.name.rpartition("/")[2]
    if metric.unit == "Bytes" and 0 < threshold < FEWEST_BYTES:
        reason = f"`{short_name}` is in bytes, so the threshold isn't reached until only {threshold:,g} bytes are left"
        remedy = manual_step("Set the threshold in bytes (10 GB is 10000000000).")
        return Flaw("threshold", reason, remedy, fires_late=True)
    if alarm.fires == "below" and threshold == 0 and metric.name.lower() in _known_metrics():
        return Flaw("threshold", f"`{short_name}` is never below 0", "Raise the threshold.")
    return None


def _threshold_too_high(alarm: AlarmSpec, metric: _Metric, threshold: float) -> Flaw | None:
    """Return the flaw of an alarm that needs more than the metric's largest possible sample, or None."""
    largest = metric.largest or alarm.metric_max
    if largest is None or alarm.statistic is None or alarm.statistic in _SUMS:
        return None
    is_time = metric.unit.lower().endswith("seconds")
    must_exceed = alarm.fires == "above"
    highest_sample = largest * TIMEOUT_OVERSHOOT if is_time else largest
    if threshold < highest_sample or (threshold == highest_sample and not must_exceed):
        return None

    short_name = metric.name.rpartition("/")[2]
    comparison = "more than " if must_exceed else ""
    unit = f" {metric.unit.lower()}" if is_time else ""
    needed = f"{comparison}{threshold:,.12g}{unit}"
    reason = f"it needs a value of {needed}, but the `{alarm.statistic}` of `{short_name}` is at most {largest:,.12g}"
    is_counter = metric.unit == "Count" or not (is_time or metric.largest)
    if largest == 1 and is_counter:  # each event is a sample of 1
        return Flaw("statistic", reason, "Use the `Sum` statistic.")
    return Flaw("threshold", reason, manual_step(f"Set the threshold below {largest:,.12g}."))


def failed_notification(alarm: AlarmSpec) -> Flaw | None:
    """Return the flaw of an alarm that has no action, or may not publish to its topic, or None."""
    if alarm.action == "refused":
        reason = "its topic is encrypted with the AWS managed key, which CloudWatch isn't allowed to use"
        return Flaw(
            "action",
            reason,
            "Encrypt the topic with a customer managed key that grants access to cloudwatch.amazonaws.com.",
        )
    if alarm.action == "missing":
        return Flaw(
            "action",
            "it has no action",
            "Add an action that notifies the same topic as your other alarms, or delete the alarm.",
        )
    return None


def _metric_of(alarm: AlarmSpec) -> _Metric:
    """Return the known facts of the alarm's metric, or a metric with only a name if it is unknown."""
    return _known_metrics().get((alarm.metric or "").lower()) or _Metric(alarm.metric or "")


@cache
def _known_metrics() -> dict[str, _Metric]:
    """Return the metrics of `cloudwatch.tsv`, by "namespace/name" in lower case."""
    metrics = {}
    for row in rows_of("cloudwatch.tsv"):
        namespace, names, dimensions, unit, largest = (*row, "", "")[:5]  # the last two columns are optional
        maximum = float(largest) if largest else None
        for name in names.split():
            metric = _Metric(f"{namespace}/{name}", tuple(dimensions.split()), unit, maximum)
            metrics[metric.name.lower()] = metric
    return metrics
