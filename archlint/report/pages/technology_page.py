"""The pages of a technology and of a limit: each value with its kind, its condition and its source."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import Any

from archlint.knowledge.behaviours import BEHAVIOURS
from archlint.knowledge.measures import UNITS, singular
from archlint.knowledge.technology import DEAD_LETTER_PLACES, MACHINES, Behaviour, Default, Limit, Switch, Technology
from archlint.report.findings.json_report import json_number
from archlint.report.pages.explanation import Explanation
from archlint.report.pages.listing import limit_item, split_by_value
from archlint.report.pages.prose import bullets, citation, paragraph
lazy from archlint.knowledge.guarantees import Guarantee


def explanation_of_technology(technology: Technology) -> Explanation:
    kinds = list(technology.kinds)
    aliases = list(technology.aliases)
    modes = {mode: versions.text for mode, versions in technology.modes.items()}
    runs = [technology.variant_of] if technology.variant_of else []
    runs += [f"{way.runs} in mode {way.mode}" if way.mode else way.runs for way in technology.variants if way.runs]
    sections = {
        "Behaviour": bullets(map(_behaviour_line, technology.behaviours)),
        "Limits": bullets(_limit_lines(technology)),
        "Defaults": bullets(map(_default_line, technology.defaults)),
        "Guarantees": bullets(map(_guarantee_line, technology.guarantees)),
        "Switches": bullets(map(_switch_line, technology.switches)),
    }
    return Explanation(
        kind="technology",
        title=f"{technology.name} ({technology.slug})",
        summary=paragraph(
            f"Known limits of {technology.name}. Run `archlint explain {technology.slug}/LIMIT` for a limit's source "
            "and what happens when you exceed it."
            if technology.has_compared_limits
            else f"archlint doesn't check any {technology.name} limits. "
            "`archlint check` lists components that use it as not checked."
        ),
        properties={
            "kinds": kinds,
            "also called": aliases,
            "dead-letter target": [DEAD_LETTER_PLACES[technology.dead_letters.to]] if technology.dead_letters else [],
            "hosting": _who_runs_it(technology),
            f"`{technology.plans.field}`": list(technology.plans.names),
            "based on": list(dict.fromkeys(runs)),
            "duplicates": [technology.duplicates] if technology.duplicates else [],
            "modes": [mode if text == ">=0" else f"{mode} in versions {text}" for mode, text in modes.items()],
        },
        sections={heading: text for heading, text in sections.items() if text},
        examples={},
        item={
            "id": technology.slug,
            "name": technology.name,
            "kinds": kinds,
            "aliases": aliases,
            "modes": modes,
            "machines": technology.machines,
            "plans": {technology.plans.key: list(technology.plans.names)} if technology.plans.names else {},
            "variant_of": list(dict.fromkeys(runs)),
            "behaviours": [_behaviour_item(behaviour) for behaviour in technology.behaviours],
            **split_by_value("limits", map(limit_item, technology.limits)),
            "defaults": [_default_item(default) for default in technology.defaults],
            "guarantees": [_guarantee_item(guarantee) for guarantee in technology.guarantees],
        },
    )


def _who_runs_it(technology: Technology) -> list[str]:
    """Return how the technology is hosted, in words: by default, and then in each mode that has its own entry."""
    usual = [MACHINES[technology.machines]] if technology.machines else []
    return usual + [f"in {mode} mode, {MACHINES[word]}" for mode, word in technology.machines_by_mode.items()]


def _behaviour_line(behaviour: Behaviour) -> str:
    """Return a behaviour in words, with its condition, note and source."""
    condition = f" ({behaviour.condition})" if str(behaviour.condition) else ""
    does = BEHAVIOURS[behaviour.does]
    statement = does if behaviour.holds else f'exception to "{does}"'
    note = f"; {behaviour.note}" if behaviour.note else ""
    return f"{statement}{condition}{note}; {behaviour.source.title}, {behaviour.source.year}"


def _behaviour_item(behaviour: Behaviour) -> dict[str, Any]:
    source = behaviour.source
    return {
        "does": behaviour.does,
        "holds": behaviour.holds,
        "condition": str(behaviour.condition),
        "note": behaviour.note,
        "source": {"title": source.title, "url": source.url, "year": source.year},
    }


def explanation_of_limit(technology: Technology, limits: Sequence[Limit]) -> Explanation:
    """Return the page of a limit. `limits` are all entries with its id, at least one."""
    measure = next((limit.bounds for limit in limits if limit.bounds), None)
    measure_text = f"It applies to `{measure.name}`: {measure.description}." if measure else _NOT_COMPARED
    noun, purpose = _NOUNS.get(limits[0].kind, ("limit", measure_text))
    rule_of_thumb_note = _rule_of_thumb_note(limits)
    return Explanation(
        kind="limit",
        title=limits[0].name,
        summary=paragraph(f"{technology.name} {noun}. {purpose}"),
        properties={"technology": f"{technology.name} ({technology.slug})"},
        sections={
            **{_heading(limit): bullets(_limit_facts(limit)) for limit in limits},
            **({"Which value applies": paragraph(rule_of_thumb_note)} if rule_of_thumb_note else {}),
        },
        examples={},
        item={
            "id": limits[0].name,
            "technology": technology.slug,
            "measure": measure and measure.name,
            **split_by_value("entries", map(limit_item, limits)),
        },
    )


_NOT_COMPARED = "It isn't checked against the manifest."
_NOUNS = {
    "sla": ("SLA", "It is shown beside the estimate for components that don't set their own availability."),
    "price": ("price", "This is the list price, before discounts."),
}


def _heading(limit: Limit) -> str:
    """Return the heading of a limit's entry: its value, kind and condition."""
    value_text = _value_text(limit)
    return f"{value_text[:1].upper()}{value_text[1:]} ({_kind_and_condition(limit)})"


def _kind_and_condition(limit: Limit, kind_suffix: str = "") -> str:
    """Return the kind of a limit, when it holds, and whether it is only a rule of thumb."""
    condition = str(limit.condition)
    framework = "a rule of thumb" if limit.provenance == "framework" else ""
    return ", ".join(filter(None, (limit.kind + kind_suffix, condition, framework)))


def _value_text(limit: Limit) -> str:
    """Return the value of a limit in words, such as "at most 100 connections"."""
    if limit.is_set_by_account:
        return f"an account-specific quota of {limit.unit}"
    amount = _format_amount(limit.value, limit.unit)
    if limit.kind in ("sla", "price"):
        return f"{amount} guaranteed" if limit.kind == "sla" else amount
    return f"at {'most' if limit.direction == 'max' else 'least'} {amount}"


def _limit_lines(technology: Technology) -> Iterator[str]:
    """Yield a line for each limit. The values of all plans share one."""
    for _, group in groupby(technology.limits, key=lambda limit: (limit.id, limit.kind, limit.condition.mode)):
        limits = list(group)
        if limits[0].condition.tier not in technology.plans.names:
            yield from map(_limit_line, limits)
            continue
        yield _line_for_all_plans(limits)


def _line_for_all_plans(limits: list[Limit]) -> str:
    """Return one line for a limit that differs by plan, with values such as "[free, basic: 20; pro: 500]"."""
    values_by_plan = []
    for value_text, with_same_value in groupby(limits, key=_plan_value_text):
        plans = ", ".join(str(limit.condition.tier) for limit in with_same_value)
        values_by_plan.append(f"{plans}: {value_text}")
    first = limits[0]
    without_plan = first._replace(condition=first.condition._replace(tier=None))
    return _limit_line(without_plan, f"[{'; '.join(values_by_plan)}]")


def _plan_value_text(limit: Limit) -> str:
    return "not published" if limit.is_set_by_account else _format_amount(limit.value, limit.unit)


def _limit_line(limit: Limit, values_by_plan: str = "") -> str:
    """Return a limit in one line: id, value, scope, kind, source and confidence."""
    source = f"{limit.source.title}, {limit.source.year}"
    key = f" of `{limit.key}`" if limit.kind == "default" and limit.key else ""
    kind = _kind_and_condition(limit, kind_suffix=key)
    value = values_by_plan or _value_text(limit)
    line = f"{limit.id}: {value} per {limit.scope} ({kind}); {source}; confidence {limit.confidence}"
    return f"{line}; not checked: {limit.not_compared}" if limit.not_compared else line


def _raising_facts(limit: Limit) -> Iterator[str]:
    """Yield how far the limit can safely be raised, what that requires, and the source, where these are known."""
    raising = limit.raising
    if raising is None:
        return
    # `raising` is in canonical units, so convert back to the unit that the limit is written in.
    factor = UNITS[limit.unit].factor
    if math.isfinite(raising.up_to):
        yield f"safe maximum: {_value_text(limit._replace(value=raising.up_to / factor))}"
    if raising.requires:
        above = f" above {_value_text(limit._replace(value=raising.above / factor))}" if raising.above else ""
        yield f"to raise it{above}: {raising.requires}"
    if raising.source is not None:
        yield f"source for raising it: {citation(raising.source)}"


def _limit_facts(limit: Limit) -> Iterator[str]:
    """Yield the labelled facts of a limit, such as its setting, what breaks beyond it, and its source."""
    yield f"per: {limit.scope}"
    if limit.key:
        zero = f"; 0 means {_ZEROS[limit.zero]}" if limit.zero else ""
        is_cap = limit.kind == "hard" and not (limit.movable or limit.if_set)
        yield f"{'caps' if is_cap else 'set by'}: {', '.join((limit.key, *limit.also))}{zero}"
    if limit.lifted_by:
        yield f"lifted by: {limit.key}: {limit.lifted_by}"
    label = _EFFECT_LABELS.get(limit.kind, "when exceeded")
    yield f"{label}: {'not documented' if limit.breaks == 'not stated' else limit.breaks}"
    if limit.advice:
        yield f"advice: {limit.advice}"
    yield from _raising_facts(limit)
    if limit.error:
        yield f"error: {limit.error}"
    if limit.not_compared:
        yield f"not checked: {limit.not_compared}"
    if limit.note:
        yield f"note: {limit.note}"
    yield f"confidence: {limit.confidence}"
    yield f"provenance: {_provenance(limit)}"
    yield f"source: {citation(limit.source)}"


_EFFECT_LABELS = {"sla": "when missed", "price": "effect"}
_ZEROS = {"default": "the default", "unlimited": "no limit"}


def _provenance(limit: Limit) -> str:
    """Return in words whether a limit is a rule of thumb, not verified, or confirmed by its source."""
    if limit.provenance == "framework":
        return "a rule of thumb without a primary source"
    return "confirmed by the source" if limit.is_verified else "unverified, so never reported as an error"


def _rule_of_thumb_note(limits: Sequence[Limit]) -> str:
    """Return whether sources overrule a limit's rule of thumb, in words, or "" if it has no such rule."""
    rough = [_value_text(limit) for limit in limits if limit.provenance == "framework"]
    sourced = [
        f"{_value_text(limit)} ({_kind_and_condition(limit)})" for limit in limits if limit.provenance == "source"
    ]
    if not rough:
        return ""
    framework = f"A rule of thumb says {' and '.join(rough)}"
    if sourced:
        return f"{framework}, but the sources say {', '.join(sourced)}. Checks use only the sourced values."
    return f"{framework}. No source confirms this, so exceeding it is never an error."


def _default_line(default: Default) -> str:
    """Return a default setting in one line: key, value, condition and source."""
    holder = {"store": "datastore", "consume": "consumer", "publish": "producer"}.get(default.of, default.of)
    field = f", field `{default.field}`" if default.field else ""
    condition = f" ({default.condition})" if str(default.condition) else ""
    note = f"; {default.note}" if default.note else ""
    source = f"{default.source.title}, {default.source.year}"
    return f"{default.key} ({holder}{field}): {_default_value_text(default)}{condition}{note}; {source}"


def _default_value_text(default: Default) -> str:
    """Return the value of a default as the catalogue writes it, converted back to its unit."""
    if isinstance(default.value, bool):
        return "true" if default.value else "false"
    if isinstance(default.value, str):
        return default.value
    unit = default.unit or ""
    return _format_amount(default.value / UNITS[unit].factor if unit else default.value, unit)


def _format_amount(value: float, unit: str) -> str:
    value_text = f"{json_number(value):,}"
    noun = singular(unit) if value == 1 else unit
    return f"{value_text}{'' if unit in ('', '%') else ' '}{noun}"


def _default_item(default: Default) -> dict[str, Any]:
    value = default.value
    if not isinstance(value, bool | str):
        value = value / UNITS[default.unit].factor if default.unit else value
    return {
        "key": default.key,
        "of": default.of,
        "field": default.field,
        "value": value if isinstance(value, bool) else json_number(value),
        "unit": default.unit,
        "condition": str(default.condition),
        "note": default.note,
        "source": {"title": default.source.title, "url": default.source.url, "year": default.source.year},
    }


def _switch_line(switch: Switch) -> str:
    condition = f" ({switch.condition})" if str(switch.condition) else ""
    values = " or ".join(f"`{value}`" for value in switch.disabled_by)
    safeguard = switch.of.replace("-", " ")
    return (
        f"{safeguard} is off if `{switch.keys[0]}` is {values}{condition}; {switch.source.title}, {switch.source.year}"
    )


def _guarantee_line(guarantee: Guarantee) -> str:
    """Return a guarantee in one line: what it gives, under which conditions, and its source."""
    settings = (f"`{setting}`" for setting in guarantee.when)
    traits = f"with {' or '.join(guarantee.where)}" if guarantee.where else ""
    parts = ", ".join(filter(None, (str(guarantee.condition), *settings, traits)))
    condition = f" ({parts})" if parts else ""
    source = f"{guarantee.source.title}, {guarantee.source.year}"
    return f"{guarantee.gives} for {guarantee.to.replace('-', ' ')}{condition}: {_when_guaranteed(guarantee)}; {source}"


def _when_guaranteed(guarantee: Guarantee) -> str:
    """Return when a guarantee holds, in words: always, never, or with which setting."""
    if guarantee.key is None:
        return "always" if guarantee.given else f"never: {guarantee.otherwise}"
    values = " or ".join(f"`{value}`" for value in guarantee.kept_by)
    if guarantee.given:
        return f"always with `{guarantee.key}` {values}"
    return f"with `{guarantee.key}` {values} (default `{guarantee.default}`), otherwise {guarantee.otherwise}"


def _guarantee_item(guarantee: Guarantee) -> dict[str, Any]:
    source = guarantee.source
    return {
        "capability": guarantee.gives,
        "to": guarantee.to,
        "key": guarantee.key,
        "default": guarantee.default,
        "kept_by": list(guarantee.kept_by),
        "given": guarantee.given,
        "when": list(guarantee.when),
        "where": list(guarantee.where),
        "exception": guarantee.exception,
        "otherwise": guarantee.otherwise,
        "condition": str(guarantee.condition),
        "source": {"title": source.title, "url": source.url, "year": source.year},
    }
