"""Builds a Technology from the checked records of its file."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any, get_args

from archlint.knowledge.behaviours import BEHAVIOURS
from archlint.knowledge.blocks.names import CAPABILITIES
from archlint.knowledge.combining import limit_key
from archlint.knowledge.conditions import Condition, VersionRange
from archlint.knowledge.guarantees import TRAITS, USES, Guarantee
from archlint.knowledge.keys import Key, Meaning
from archlint.knowledge.measures import MEASURES, UNITS, Dimension
from archlint.knowledge.plans import Plans
from archlint.knowledge.reading import Record
from archlint.knowledge.running import plain_mode
from archlint.knowledge.source import CONFIDENCES, PROVENANCES, build_source
from archlint.knowledge.technology import (
    BACKOFF_NUMBERS,
    BACKOFF_SETTINGS,
    CARRIERS,
    DEAD_LETTER_PLACES,
    DEPLOYMENTS,
    DIRECTIONS,
    DUPLICATES,
    LIMIT_KINDS,
    MACHINES,
    NEEDS,
    SAFEGUARDS,
    STEPS,
    TECHNOLOGY_KINDS,
    ZEROS,
    Action,
    Backoff,
    Behaviour,
    ChartFacts,
    ChartLayout,
    Command,
    DeadLetters,
    Default,
    Fit,
    Limit,
    Machines,
    Need,
    NotRestored,
    Raising,
    Signal,
    Signs,
    Switch,
    Technology,
    Variant,
    Warned,
    WorkloadKind,
)

LIMIT_ID = re.compile(r"[a-z0-9]+(_[a-z0-9]+)*")
BY_ACCOUNT = "by-account"
NEEDS_URL = ("hard", "quota", "sla")
DIMENSION_OF_KIND: Mapping[str, Dimension] = frozendict({"sla": "fraction", "price": "money"})


def build_technology(record: Record, slug: str) -> tuple[Technology, bool]:
    """Return the technology of a file, and whether it extends an earlier technology of the same slug."""
    if record.text("slug") != slug:
        record.fail(f"`slug` must be `{slug}` to match the file name", "slug")
    variants = tuple(_build_variant(item) for item in record.records("variants"))
    plans = _build_plans(record.optional_record("plans"))
    technology = Technology(
        slug=slug,
        name=record.text("name"),
        kinds=record.choices("kinds", TECHNOLOGY_KINDS),
        limits=tuple(_build_limits(record, slug, plans)),
        aliases=(*record.texts("aliases"), *(name for variant in variants for name in variant.names)),
        modes=_modes(record),
        defaults=tuple(_build_default(item) for item in record.records("defaults")),
        settings=tuple(_build_key(item) for item in record.records("settings")),
        variables=record.texts("variables"),
        behaviours=tuple(_build_behaviour(item) for item in record.records("behaviours")),
        variant_of=record.optional_text("variant_of"),
        variants=variants,
        signs=Signs(record.texts("images"), record.texts("resources"), record.texts("schemes"), record.counts("ports")),
        guarantees=tuple(_build_guarantee(item) for item in record.records("guarantees")),
        signals=tuple(_build_signal(item) for item in record.records("signals")),
        actions=tuple(_build_action(item) for item in record.records("actions")),
        avoid=tuple(_build_warned(item) for item in record.records("avoid")),
        usual_modes=record.texts("usual_modes"),
        charts=tuple(_build_chart(item) for item in record.records("charts")),
        commands=tuple(_build_command(item) for item in record.records("commands")),
        not_restored=tuple(_build_not_restored(item) for item in record.records("not_restored")),
        duplicates=record.choice("duplicates", DUPLICATES) if record.optional_text("duplicates") else None,
        plans=plans,
        machines=record.choice("machines", MACHINES) if record.optional_text("machines") else None,
        machines_by_mode=_machines_by_mode(record.optional_record("machines_by_mode")),
        node_can_be_stopped=record.flag("node_can_be_stopped", default=True),
        dead_letters=_build_dead_letters(record.optional_record("dead_letters")),
        no_setting_for=record.texts("no_setting_for"),
        switches=tuple(_build_switch(item) for item in record.records("switches")),
        backoffs=tuple(map(_build_backoff, record.records("backoffs"))),
    )
    extends = record.flag("extends")
    record.done()
    return technology, extends


def _machines_by_mode(modes: Record | None) -> dict[str, Machines]:
    return {plain_mode(mode): modes.choice(mode, MACHINES) for mode in modes.names()} if modes else {}


def _build_dead_letters(record: Record | None) -> DeadLetters | None:
    if record is None:
        return None
    dead_letters = DeadLetters(record.choice("to", DEAD_LETTER_PLACES), record.optional_text("advice"))
    record.done()
    if dead_letters.to in ("history", "elsewhere") and dead_letters.advice is None:
        record.fail(f"`to: {dead_letters.to}` requires `advice`", "to")
    return dead_letters


def _need(record: Record) -> Need | None:
    """Return what a signal, an action, a command or a warning needs, or None."""
    return record.choice("needs", NEEDS) if record.optional_text("needs") else None


def _plan_by_name(record: Record | None) -> dict[str, str]:
    return {name: record.text(name) for name in record.names()} if record else {}


def _build_plans(record: Record | None) -> Plans:
    if record is None:
        return Plans()
    plan_by_alias = _plan_by_name(record.optional_record("aliases"))
    plans = Plans(
        record.text("key"),
        record.texts("also"),
        record.texts("names"),
        plan_by_alias,
        record.optional_text("with_standby"),
        _plan_by_name(record.optional_record("same_size_with_standby")),
    )
    record.done()
    if not plans.names:
        record.fail("`names` is missing")
    if not set(plan_by_alias.values()) <= set(plans.names):
        record.fail("each alias must map to one of `names`", "aliases")
    return plans


def _build_limits(record: Record, slug: str, plans: Plans) -> Iterator[Limit]:
    """Yield the limits of a technology. Raises CatalogueError for two with the same id and condition."""
    seen: set[tuple[str, str, str]] = set()
    for item in record.records("limits"):
        for plan, value in _values_by_plan(item, plans).items():
            limit = _build_limit(item, slug, value)
            if plan is not None:
                limit = limit._replace(condition=limit.condition._replace(tier=plan))
            key = limit_key(limit)
            if key in seen:
                item.fail(f"duplicate limit `{limit.id}` with the same condition", "id")
            seen.add(key)
            yield limit


def _values_by_plan(limit: Record, plans: Plans) -> dict[str | None, float]:
    """Return a limit's value for each plan in `by_plan`, and its general `value` under the key None.

    If several patterns match a plan, the first wins.
    """
    table = limit.optional_record("by_plan")
    if table is None:
        return {None: _limit_value(limit, "value")}
    values: dict[str | None, float] = {}
    for pattern in table.names():
        matching = [plan for plan in plans.names if fnmatchcase(plan, pattern)]
        if not matching:
            table.fail(f"`{pattern}` matches nothing in `plans.names`", pattern)
        values = dict.fromkeys(matching, _limit_value(table, pattern)) | values
    if (general := limit.optional_number("value")) is not None:
        values[None] = general
    return {plan: values[plan] for plan in (None, *plans.names) if plan in values}


def _limit_value(record: Record, key: str) -> float:
    """Return the number at a key; infinity for a quota that has no published value."""
    return math.inf if record.is_word(key, BY_ACCOUNT) else record.number(key)


def _build_limit(record: Record, slug: str, value: float) -> Limit:
    limit = Limit(
        technology=slug,
        id=record.text("id"),
        value=value,
        unit=record.choice("unit", UNITS),
        scope=record.text("scope"),
        kind=record.choice("kind", LIMIT_KINDS),
        breaks=record.text("breaks"),
        source=build_source(record.record("source")),
        confidence=record.choice("confidence", CONFIDENCES),
        provenance=record.choice("provenance", PROVENANCES, "source"),
        direction=record.choice("direction", DIRECTIONS, "max"),
        measure=_measure_name(record),
        key=record.optional_text("key"),
        condition=_build_condition(record.optional_record("condition")),
        error=record.optional_text("error"),
        note=record.optional_text("note"),
        also=record.texts("also"),
        key_unit=record.choice("key_unit", UNITS, "") or None,
        per_key=record.optional_number("per_key"),
        zero=record.choice("zero", ZEROS, "") or None,
        lifted_by=record.optional_text("lifted_by"),
        if_set=record.flag("if_set"),
        not_compared=record.optional_text("not_compared"),
        memory_each=record.optional_number("memory_each"),
        by_memory=tuple(sorted(map(_build_memory_step, record.records("by_memory")))),
        advice=record.optional_text("advice"),
        shard_counts=record.counts("shard_counts"),
        deployment=record.choice("deployment", DEPLOYMENTS) if record.optional_text("deployment") else None,
        assumed=record.flag("assumed"),
    )
    if (raising := record.optional_record("raising")) is not None:
        limit = limit._replace(raising=_build_raising(raising, UNITS[limit.unit].factor))
    record.done()
    _validate_limit(record, limit)
    return limit


def _build_raising(record: Record, unit_factor: float) -> Raising:
    up_to = record.optional_number("up_to")
    source = record.optional_record("source")
    raising = Raising(
        up_to=math.inf if up_to is None else up_to * unit_factor,
        requires=record.optional_text("requires") or "",
        above=(record.optional_number("above") or 0.0) * unit_factor,
        source=None if source is None else build_source(source),
        step=(record.optional_number("step") or 0.0) * unit_factor,
    )
    record.done()
    return raising


def _build_memory_step(record: Record) -> tuple[float, float]:
    """Return the bytes of memory from which a value holds, and that value."""
    step = record.number("from_gib") * UNITS["GiB"].factor, record.number("value")
    record.done()
    return step


def _validate_limit(record: Record, limit: Limit) -> None:
    """Raise CatalogueError if a limit's id, unit, value or source does not fit its kind or measure."""
    if not LIMIT_ID.fullmatch(limit.id):
        record.fail(f"`{limit.id}` must be lower-case words joined by `_`", "id")
    unit = UNITS[limit.unit]
    bounds = limit.bounds
    if bounds is not None and bounds.dimension != unit.dimension:
        record.fail(f"unit `{unit.name}` is invalid for `{bounds.name}`; expected {bounds.dimension}", "unit")
    if limit.key_unit is not None and UNITS[limit.key_unit].dimension != unit.dimension:
        record.fail(f"unit `{limit.key_unit}` is incompatible with `{unit.name}`", "key_unit")
    dimension = DIMENSION_OF_KIND.get(limit.kind, unit.dimension)
    if unit.dimension != dimension:
        record.fail(f"unit `{unit.name}` is invalid for a limit of kind {limit.kind}; expected {dimension}", "unit")
    if limit.value == math.inf and not limit.is_set_by_account:
        record.fail(f"only a quota can be `{BY_ACCOUNT}`", "value")
    if limit.kind == "sla" and limit.amount > 1:
        record.fail("availability can't exceed 100%", "value")
    if limit.kind in NEEDS_URL and limit.source.url is None:
        record.fail(f"a limit of kind {limit.kind} requires a source URL", "source")


def _build_default(record: Record) -> Default:
    unit = record.choice("unit", UNITS, "")
    value = record.scalar("value")
    if unit:
        value = record.number("value") * UNITS[unit].factor
    default = Default(
        key=record.text("key"),
        of=record.choice("of", CARRIERS),
        value=value,
        source=build_source(record.record("source")),
        field=record.optional_text("field"),
        condition=_build_condition(record.optional_record("condition")),
        note=record.optional_text("note"),
        unit=unit or None,
    )
    record.done()
    return default


def _build_backoff(record: Record) -> Backoff:
    numbers = {name: record.optional_number(name) for name in BACKOFF_NUMBERS}
    keys = {name: record.optional_text(f"{name}_key") for name in BACKOFF_SETTINGS}
    backoff = Backoff(
        delays=record.numbers("delays"),
        source=build_source(record.record("source")),
        keys={name: key for name, key in keys.items() if key is not None},
        key_unit=record.choice("key_unit", UNITS, "s"),
        when=record.optional_text("when"),
        when_value=record.optional_text("when_value"),
        unlimited=record.texts("unlimited"),
        duration_replaces_count=record.flag("duration_replaces_count", default=False),
    )
    record.done()
    stated_numbers: dict[str, Any] = {name: number for name, number in numbers.items() if number is not None}
    return backoff._replace(**stated_numbers)


def _build_behaviour(record: Record) -> Behaviour:
    behaviour = Behaviour(
        record.choice("does", BEHAVIOURS),
        build_source(record.record("source")),
        record.flag("holds", default=True),
        _build_condition(record.optional_record("condition")),
        record.optional_text("note"),
    )
    record.done()
    return behaviour


def _build_switch(record: Record) -> Switch:
    switch = Switch(
        of=record.choice("of", SAFEGUARDS),
        keys=record.texts("keys"),
        disabled_by=record.texts("disabled_by"),
        source=build_source(record.record("source")),
        enabled_by=record.optional_text("enabled_by"),
        enabled_by_default=record.flag("enabled_by_default"),
        condition=_build_condition(record.optional_record("condition")),
    )
    record.done()
    if not switch.keys or not switch.disabled_by:
        record.fail("a switch needs `keys` and `disabled_by`", "of")
    return switch


def _build_guarantee(record: Record) -> Guarantee:
    guarantee = Guarantee(
        gives=record.choice("gives", CAPABILITIES),
        to=record.choice("to", USES),
        otherwise=record.text("otherwise"),
        source=build_source(record.record("source")),
        key=record.optional_text("key"),
        default=record.optional_text("default"),
        kept_by=record.texts("kept_by"),
        given=record.flag("given"),
        alone=record.flag("alone"),
        condition=_build_condition(record.optional_record("condition")),
        when=record.texts("when"),
        where=record.texts("where"),
        exception=record.flag("exception"),
        remedy=record.optional_text("remedy"),
    )
    record.done()
    if not set(guarantee.where) <= set(TRAITS):
        record.fail(f"`where` only accepts {', '.join(TRAITS)}", "where")
    if not all(key and value for key, value in guarantee.needed_settings):
        record.fail("each `when` entry must be `key=value`", "when")
    setting_values = (*guarantee.kept_by, *(value for _, value in guarantee.needed_settings))
    if any(value.startswith(">=") and not value[2:].isdecimal() for value in setting_values):
        record.fail("expected a whole number after `>=`, such as `>=2`", "kept_by")
    if (guarantee.key is None) != (guarantee.default is None):
        record.fail("`key` and `default` must be set together", "default")
    if guarantee.key is None and guarantee.kept_by:
        record.fail("`kept_by` requires `key`", "kept_by")
    return guarantee


def _build_signal(record: Record) -> Signal:
    signal = Signal(
        shows=record.text("shows"),
        query=record.text("query"),
        source=build_source(record.record("source")),
        above=record.optional_number("above"),
        below=record.optional_number("below"),
        of=record.optional_text("of"),
        unit=record.optional_text("unit") or "",
        normal_in=record.texts("normal_in"),
        optional=record.flag("optional"),
        needs=_need(record),
    )
    record.done()
    return signal


def _build_action(record: Record) -> Action:
    action = Action(
        do=record.text("do"),
        command=record.text("command"),
        cost=record.text("cost"),
        undo=record.text("undo"),
        source=build_source(record.record("source")),
        when=record.optional_text("when") or "",
        target=record.optional_text("target") or "",
        fit=_build_fit(record),
    )
    record.done()
    return action


def _build_command(record: Record) -> Command:
    nodes = record.optional_number("nodes")
    command = Command(
        step=record.choice("step", STEPS),
        command=record.text("command"),
        target=record.text("target"),
        source=build_source(record.record("source")),
        fit=_build_fit(record),
        nodes=None if nodes is None else int(nodes),
        unattended=record.optional_text("unattended") or "",
        afterwards=record.optional_text("afterwards") or "",
    )
    record.done()
    return command


def _build_not_restored(record: Record) -> NotRestored:
    loss = NotRestored(
        record.text("what"),
        build_source(record.record("source")),
        record.optional_text("kept_by"),
        record.optional_text("setting"),
        _build_fit(record),
    )
    record.done()
    return loss


def _build_fit(record: Record) -> Fit:
    """Return where an action or command may be printed: its condition, its versions and its exclusions."""
    return Fit(
        _build_condition(record.optional_record("condition")),
        _version_range(record, "versions"),
        record.texts("not_for"),
        _need(record),
    )


def _build_warned(record: Record) -> Warned:
    """Return an entry of `avoid`: what not to do, and why."""
    warned = Warned(record.text("do"), record.text("because"), build_source(record.record("source")), _need(record))
    record.done()
    return warned


def _build_chart(record: Record) -> ChartFacts:
    chart = ChartFacts(
        names=record.texts("names"),
        publisher=record.text("publisher"),
        since=int(record.optional_number("since") or 0),
        versioned_until=record.optional_text("versioned_until") or "",
        named=record.optional_text("named") or "{fullname}",
        image=record.text("image"),
        port=int(record.number("port")),
        defaults=_chart_values(record.optional_record("defaults")),
        layouts=tuple(_build_layout(item) for item in record.records("layouts")),
        source=build_source(record.record("source")),
        variables=tuple(_chart_values(record.optional_record("variables")).items()),
    )
    if not chart.layouts:
        record.fail("a chart needs at least one layout", "layouts")
    record.done()
    return chart


def _build_layout(record: Record) -> ChartLayout:
    layout = ChartLayout(
        when=_chart_values(record.optional_record("when")),
        kind=record.choice("kind", get_args(WorkloadKind), "StatefulSet"),
        fixed=int(record.optional_number("fixed") or 0),
        counts=record.texts("counts"),
        section=record.optional_text("section") or "",
        services=record.texts("services"),
        needs=_chart_values(record.optional_record("needs")),
        new_volumes=record.flag("new_volumes"),
    )
    record.done()
    return layout


def _chart_values(record: Record | None) -> dict[str, str]:
    """Return a record of Helm values as texts, spelt as YAML writes them."""
    values = {name: record.scalar(name) for name in record.names()} if record else {}
    return {name: str(value).lower() if isinstance(value, bool) else str(value) for name, value in values.items()}


def _build_variant(record: Record) -> Variant:
    variant = Variant(record.texts("names"), record.optional_text("mode"), record.optional_text("runs"))
    record.done()
    return variant


def _build_key(record: Record) -> Key:
    unit = record.choice("unit", UNITS, "")
    key = Key(record.text("key"), record.texts("names"), unit or None, record.optional_text("field"))
    if (when := record.optional_text("when")) is not None:
        key = key._replace(when=when, value=record.scalar("value"))
    key = key._replace(means=record.choice("means", get_args(Meaning), "") or None)
    key = key._replace(versions=_version_range(record, "versions"))
    if key.versions is not None and not key.names:
        record.fail("`versions` needs the key's name in other versions, under `names`", "versions")
    record.done()
    return key


def _build_condition(record: Record | None) -> Condition:
    if record is None:
        return Condition()
    condition = Condition(
        record.optional_text("mode"), _version_range(record, "versions"), record.optional_text("tier")
    )
    record.done()
    return condition


def _version_range(record: Record, name: str) -> VersionRange | None:
    """Return the version range in a field, or None if the field is missing."""
    text = record.optional_text(name)
    try:
        return None if text is None else VersionRange.parse(text)
    except ValueError as error:
        record.fail(str(error), name)


def _modes(record: Record) -> dict[str, VersionRange]:
    """Return the versions in which each mode of a technology exists."""
    modes = record.optional_record("modes")
    if modes is None:
        return {}
    return {name: versions for name in modes.names() if (versions := _version_range(modes, name))}


def _measure_name(record: Record) -> str | None:
    """Return the `measure` of a limit, or None. Raises CatalogueError if it is unknown."""
    name = record.optional_text("measure")
    if name is not None and name not in MEASURES:
        record.fail(f"unknown measure `{name}`", "measure")
    return name
