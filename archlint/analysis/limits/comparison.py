"""Compares the values of a manifest with the documented limits of the technologies that it names."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cached_property, lru_cache
from itertools import chain
from typing import NamedTuple, Protocol

from archlint.analysis.formulas.thresholds import NEAR, exceeds
from archlint.analysis.limits.configured_values import configured_values
from archlint.analysis.limits.figures import Figure, Peers, Subject
from archlint.analysis.limits.growth import FIXED, GROWING
from archlint.analysis.limits.measures.table import MEASURE_FUNCTIONS
from archlint.analysis.limits.participants import Involved
from archlint.analysis.limits.stated_limits import Bound, bound
from archlint.analysis.limits.technology_limits import (
    LEVELS,
    Alternatives,
    Cap,
    Level,
    Rule,
    Rules,
    TechnologyLimits,
    has_measure,
)
from archlint.analysis.memo import once
from archlint.analysis.settings.configuration import Setting, setting
from archlint.analysis.settings.stated_settings import StatedSettings
from archlint.analysis.technology import known_tier_in, platforms_of, protocols_of, running, server_of, technology_of
from archlint.analysis.values import Unknown
from archlint.knowledge.measures import ACCESS_OF_MEASURE, MEASURES
from archlint.system.elements import Component, Element, System, stated
lazy from archlint.analysis.geography.gravity import Geography
lazy from archlint.analysis.limits.accounts import Accounts
lazy from archlint.analysis.load.rates.offered_load import Load
lazy from archlint.knowledge import conditions
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.knowledge.running import Running
lazy from archlint.knowledge.technology import Limit, Technology

_RATES = ("per_second", "bytes_per_second")
"""The dimensions of rates."""


class Inputs(Protocol):
    """The other analyses of a run that the comparison needs."""

    @property
    def systems(self) -> Mapping[str, System]: ...

    @property
    def knowledge(self) -> Catalogue: ...

    @property
    def load(self) -> Load: ...

    @property
    def geography(self) -> Geography: ...


class Breach(NamedTuple):
    """A value that exceeds a limit or is close to it.

    `advised` is a recommended limit that is exceeded too. `sole` is False where a second limit of the same level is
    exceeded as well, so that raising this one alone does not help. `warns_near`: a value near this limit counts too.
    """

    level: Level
    bound: Bound
    measured: Figure
    subject: Subject
    advised: Bound | None = None
    sole: bool = True
    warns_near: bool = False
    tighter: tuple[Breach, ...] = ()
    """The breaches of lower limits on the same value, which would still apply after reducing it."""
    field_target: float | None = None
    """The value of the measured field that meets all other limits on it too, if a check has computed it."""

    @property
    def access(self) -> str | None:
        """Return "reads" or "writes" if the limit counts only those, and otherwise None."""
        return ACCESS_OF_MEASURE.get(self.bound.limit.measure or "")

    @property
    def tightest(self) -> Breach:
        """Return the breach with the strictest limit, which a fix that reduces usage must satisfy."""
        return max((self, *self.tighter), key=lambda breach: breach.exposure / breach.aim)

    @property
    def share(self) -> float:
        """Return the utilisation at which this breach starts: `NEAR` for a near-limit warning, otherwise 1."""
        return NEAR if self.level == "near" else 1.0

    @property
    def aim(self) -> float:
        """Return the highest utilisation of the limit that causes no finding."""
        return NEAR if self.warns_near else self.share

    @property
    def target(self) -> float:
        """Return the utilisation that a suggested field value should reach. Rates always get headroom."""
        measure = self.bound.limit.bounds
        return NEAR if measure is not None and measure.dimension in _RATES else self.aim

    @property
    def exposure(self) -> float:
        """Return how much of the limit the value uses; above 1 it breaks the limit."""
        return self.bound.exposure(self.measured.value)

    @property
    def is_enforced_rate(self) -> bool:
        """Return whether the limit is a quota or hard limit on a rate."""
        measure = self.bound.limit.bounds
        is_only_advice = self.level == "beyond"
        return measure is not None and measure.dimension in _RATES and not is_only_advice

    @property
    def throttles(self) -> bool:
        """Return whether the value is a rate that is certainly above a quota or hard limit."""
        return self.is_enforced_rate and self.level != "near" and self.measured.certain

    @property
    def larger_plan(self) -> Limit | None:
        """Return this limit in the smallest larger plan that would clear the finding, or None."""
        technology = self.subject.technology
        limit = self.bound.limit
        is_set_in_manifest = bool(self.bound.said)
        if is_set_in_manifest:
            return None
        target_utilisation = self.aim
        needed = self.measured.value / target_utilisation + self.measured.reserved
        entries = technology.limits_named(limit.id)
        published = {other.condition: other for other in entries if not other.is_set_by_account}
        for plan in technology.upgrades_from(limit.condition.tier):
            larger = published.get(limit.condition._replace(tier=plan))
            if larger is not None and larger.amount_with(self.subject.stated_shards) >= needed:
                return larger
        return None

    @property
    def plan_without_the_limit(self) -> str | None:
        """Return the next larger plan for which the catalogue has no such limit, or None."""
        technology = self.subject.technology
        limit = self.bound.limit
        names = technology.plans.names
        entries = technology.limits_named(limit.id)
        is_set_in_manifest = bool(self.bound.said)
        if limit.condition.tier not in names or is_set_in_manifest:
            return None
        limited_plans = {entry.condition.tier for entry in entries}
        if not all(limited_plans):
            return None  # an entry without a plan applies to all of them
        larger_plans = technology.upgrades_from(limit.condition.tier)
        return next((plan for plan in larger_plans if plan not in limited_plans), None)


class Comparison:
    """The values of one component compared with the limits of its technology.

    `compared` has every value with a limit that certainly applies, exceeded or not. `breaches` are the values that
    exceed a limit or are near it. `configured` are the fields and settings whose own value is above a hard limit.
    `unknown` has, by level, the fields without which some limit of that level cannot be checked. `missing` has the same
    fields by measure. `missing_of_growing` has the fields without which a growing value is unknown.
    `mildest` has the values whose limit depends on a mode or tier that isn't set, each with the mildest limit.
    `in_some_tier` has the values that only some tiers limit, where no tier is set. They only raise questions.
    `beyond_some_plan` has each value that only some plans allow, with the largest plan that may not.
    """

    __slots__ = (
        "beyond_some_plan", "breaches", "compared", "configured", "in_some_tier", "levels", "mildest", "missing",
        "missing_of_growing", "unknown",
    )  # fmt: skip

    def __init__(self) -> None:
        self.levels: set[Level] = set()
        self.breaches: list[Breach] = []
        self.compared: list[Breach] = []
        self.configured: list[Breach] = []
        self.mildest: list[Breach] = []
        self.in_some_tier: list[Breach] = []
        self.beyond_some_plan: list[Breach] = []
        self.missing_of_growing: set[str] = set()
        self.missing: dict[str, set[str]] = {}
        self.unknown: dict[Level, set[str]] = {level: set() for level in LEVELS}

    def beyond_some_plan_in_surge(self, factor: float) -> Iterator[Breach]:
        """Yield the partition rates that only some plans allow at this multiple of the peak load."""
        for breach in self.in_some_tier:
            if breach.bound.limit.measure in _PARTITION_RATES and exceeds(breach.exposure * factor, 1):
                yield breach._replace(measured=breach.measured.scaled(factor))

    def needs(self, rule: Rule, fields: Iterable[str]) -> None:
        """Record that these missing fields are needed to check the rule."""
        if fields:
            self.missing.setdefault(rule.limit.measure or "", set()).update(fields)
        for level in rule.levels:
            self.unknown[level].update(fields)


class Measures:
    """The measures of every component, compared with the limits of its technologies."""

    def __init__(self, inputs: Inputs) -> None:
        self.inputs = inputs
        self._settings = StatedSettings()
        self._compared: dict[Component, Comparison | None] = {}

    def is_throttled(self, component: Component) -> bool:
        """Return whether the component's peak is above a quota or hard limit of its technology on a rate."""
        comparison = self.compare(component)
        return comparison is not None and any(breach.throttles for breach in comparison.breaches)

    def under(self, inputs: Inputs) -> Measures:
        """Return the measures of the same systems at another load, sharing settings and accounts."""
        measures = Measures(inputs)
        measures._settings = self._settings
        measures.involved = self.involved
        measures._accounts = self._accounts
        return measures

    def compare(self, component: Component) -> Comparison | None:
        """Return the component's values compared with its limits.

        Returns None if neither its technology nor a protocol that it speaks is in the catalogue.
        """
        if component not in self._compared:
            self._compared[component] = self._compare(component, TechnologyLimits.rules_for)
        return self._compared[component]

    def compare_rates(self, component: Component) -> Comparison | None:
        """Compare only the rate limits, unless a full comparison is already cached.

        Size limits are much slower to check, because they need the mean loads.
        """
        if component in self._compared:
            return self._compared[component]
        return self._compare(component, _rules_of_rates)

    def _compare(
        self, component: Component, rules_for: Callable[[TechnologyLimits, Subject], Iterable[Rules]]
    ) -> Comparison | None:
        comparison = Comparison()
        subjects = self._subjects(component)
        for subject, limits in subjects:
            _compare_all(subject, rules_for(limits, subject), comparison)
            for cap in limits.caps:
                _compare_configured(subject, cap, comparison)
        is_checked = bool(subjects) or self._compare_key_limits_of_server(component, comparison)
        return comparison if is_checked else None

    def _compare_key_limits_of_server(self, table: Component, comparison: Comparison) -> bool:
        """Compare a logical store with its server's limits on one key, and return whether the server has limits.

        This is for a store that names no technology. All other limits apply to the server itself.
        """
        if technology_of(table) is not None or not stated(table.spec, "partition_key"):
            return False
        server = server_of(table)
        limits = None if server is None else self._limits_of(server)
        if limits is None:
            return False
        subject = self._subject_for(table, limits)
        _compare_all(subject, [rules for rules in limits.rules_for(subject) if _limits_one_key(rules)], comparison)
        return True

    def of(self, component: Component, measure: str) -> list[Figure | Unknown]:
        """Return the values of one measure of a component, or empty if the measure does not apply to it."""
        subject = self.subject(component)
        return [] if subject is None else list(_values_of_measure(subject, measure))

    @once
    def subject(self, component: Component) -> Subject | None:
        """Return the component with the facts of its technology, or None if that is not in the catalogue."""
        limits = self._limits_of(component)
        return None if limits is None else self._subject_for(component, limits)

    def limits_on(self, component: Component, measure: str, *owners: Element) -> Iterator[Bound]:
        """Yield the limits that certainly apply to one measure of a component, as the manifest sets them.

        `owners` are other elements whose settings may set a limit, such as the consumers of a topic. If the plan or
        mode isn't set and each has a limit, the mildest counts.
        """
        for subject, limits in self._subjects(component):
            # Only the limits are wanted, so a dummy value carries the owners.
            placeholder = Figure(0.0, component, None, "", owners=owners)
            rules = next((rules for rules in limits.rules_for(subject) if rules.measure == measure), None)
            if rules is None:
                continue
            for rule in rules.decided:
                limit = bound(subject, placeholder, rule.limit, certain=True)
                if not isinstance(limit, Unknown):
                    yield limit
            for group in rules.undecided:
                alternatives = [bound(subject, placeholder, rule.limit, certain=False) for rule in group.rules]
                known_bounds = [alternative for alternative in alternatives if not isinstance(alternative, Unknown)]
                one_always_applies = group.one_binds
                if one_always_applies and len(known_bounds) == len(alternatives):
                    yield min(known_bounds, key=lambda alternative: alternative.exposure(1.0))

    def limits_of_parts(self, component: Component) -> tuple[Limit, ...]:
        """Return the rate limits on parts of the component whose load the manifest can't describe."""
        limits = self._limits_of(component)
        return () if limits is None else limits.of_parts

    def limit_names(self, component: Component, measure: str) -> tuple[str, ...]:
        """Return the names of all limits on a measure of a component, whether they apply or not."""
        technology = self._technology_of(component)
        limits = technology.limits if technology is not None else ()
        return tuple(dict.fromkeys(limit.name for limit in limits if limit.measure == measure))

    def setting(self, owner: Element, *keys: str, of: Component | None = None) -> Setting | None:
        """Return the owner's setting for the first key that is set, under any of the technology's aliases.

        The technology is that of the component `of`, or of the owner itself.
        """
        if not getattr(owner.spec, "settings", None):
            return None
        component = of or owner
        technology = self._technology_of(component) if isinstance(component, Component) else None
        known_setting = None if technology is None else self._settings.find(owner, technology, *keys)
        return setting(owner, *keys) if known_setting is None else known_setting

    def settings_by_key(self, owner: Element, technology: Technology) -> Mapping[str, Setting]:
        """Return all of the owner's settings for a technology, by the catalogue's keys."""
        return self._settings.of(owner, technology)

    def _technology_of(self, component: Component) -> Technology | None:
        """Return the component's technology, with the facts of the engine that a managed service runs, or None."""
        running_as = running(component)
        return None if running_as is None else self.inputs.knowledge.as_run(running_as)

    @property
    def load(self) -> Load:
        return self.inputs.load

    @cached_property
    def involved(self) -> Involved:
        """Return the index of transactions by the components that take part in them."""
        return Involved(self.inputs.systems)

    def account_of(self, subject: Subject) -> Peers:
        """Return the components of the same technology, account and region as the subject."""
        return self._accounts.of(subject.component)

    @cached_property
    def _accounts(self) -> Accounts:
        return Accounts(self.inputs.systems, self.inputs.geography, self.subject)

    @once
    def _subjects(self, component: Component) -> list[tuple[Subject, TechnologyLimits]]:
        return list(self._find_subjects(component))

    def _find_subjects(self, component: Component) -> Iterator[tuple[Subject, TechnologyLimits]]:
        """Yield the component with the limits of its technology, of what it runs on, and of each of its protocols."""
        limits = self._limits_of(component)
        slugs = set()
        if limits is not None:
            slugs.add(limits.technology.slug)
            yield self._subject_for(component, limits), limits
        for platform in platforms_of(component):
            limits = self._limits_of(component, platform)
            if limits is not None and limits.technology.slug not in slugs:
                slugs.add(limits.technology.slug)
                yield self._subject_for(component, limits)._replace(platform=platform), limits
        for protocol in protocols_of(component):
            limits = _limits_in_setup(self.inputs.knowledge, self.inputs.knowledge.running(protocol))
            if limits is not None:
                yield self._subject_for(component, limits, protocol), limits

    def _subject_for(self, component: Component, limits: TechnologyLimits, protocol: str = "") -> Subject:
        """Return the component as a subject of these limits, with the defaults that its settings do not replace."""
        owners = (component, component.host)
        defaults = limits.defaults
        # A default no longer counts once its key is set, even to an unknown value.
        if set_keys := {key for owner in owners for key in self.settings_by_key(owner, limits.technology)}:
            replaced = {default.field for default in limits.technology.defaults if default.key in set_keys}
            defaults = {field: value for field, value in defaults.items() if field not in replaced}
        return Subject(component, limits.technology, limits.fields, defaults, self, protocol)

    @once
    def _limits_of(self, component: Component, platform: Component | None = None) -> TechnologyLimits | None:
        """Return the limits of the component's technology, or its platform's, in the declared mode, version and tier.

        Returns None if the technology is unknown.
        """
        running_as = running(platform or component)
        technology = self._technology_of(platform or component)
        if running_as is None or technology is None:
            return None
        # Settings and the tier may be on the component, on its broker, or on a platform of the same technology.
        owners = [component, component.host]
        owners += [host for host in platforms_of(component) if self._technology_of(host) is technology]
        set_keys = {key for owner in owners for key in self._settings.of(owner, technology)}
        # Some limits only apply once their configuration key is set.
        enabling_keys = []
        if set_keys:
            conditional = [limit for limit in technology.limits if limit.if_set]
            enabling_keys = [limit.key for limit in conditional if not set_keys.isdisjoint((limit.key, *limit.also))]
        declared_tiers = (known_tier_in(owner, technology) for owner in dict.fromkeys(owners))
        tier = next(filter(None, declared_tiers), None)
        return _limits_in_setup(self.inputs.knowledge, running_as, tier, frozenset(filter(None, enabling_keys)))


@lru_cache(maxsize=256)  # reruns at another load and trials on copies of a system ask for the same limits
def _limits_in_setup(
    knowledge: Catalogue, running_as: Running, tier: str | None = None, keys: frozenset[str] = frozenset()
) -> TechnologyLimits | None:
    """Return the limits of a technology in this mode, version and tier, with `keys` set; None if it is unknown."""
    technology = knowledge.as_run(running_as)
    if technology is None:
        return None
    setup = conditions.Setting(running_as.mode, running_as.version, tier)
    return TechnologyLimits(technology.with_keys_set(keys, setup) if keys else technology, setup, keys)


def _rules_of_rates(limits: TechnologyLimits, subject: Subject) -> list[Rules]:
    return [rules for rules in limits.rules_for(subject) if MEASURES[rules.measure].dimension in _RATES]


def _limits_one_key(rules: Rules) -> bool:
    """Return whether the rules limit the load or the size of a single key or partition."""
    return rules.measure.startswith(("hottest_key", "key_")) or rules.measure in (
        "partition_size",
        "records_per_partition",
    )


def _compare_all(subject: Subject, all_rules: Iterable[Rules], comparison: Comparison) -> None:
    """Compare each value of the subject with its rules, and record the results in `comparison`."""
    for rules in all_rules:
        first_new = len(comparison.breaches)
        for measured in rules.function(subject):
            comparison.levels |= rules.levels
            if isinstance(measured, Unknown):
                undecided_rules = chain.from_iterable(group.rules for group in rules.undecided)
                for rule in (*rules.decided, *undecided_rules):
                    comparison.needs(rule, measured.fields)
                if rules.measure in GROWING:
                    comparison.missing_of_growing.update(measured.fields)
            else:
                _compare(subject, measured, rules, comparison)
        # A proven breach replaces the breaches of the same measure that rest on an assumption.
        new_breaches = comparison.breaches[first_new:]
        if any(map(_is_proven, new_breaches)):
            comparison.breaches[first_new:] = [breach for breach in new_breaches if not breach.measured.assumes]


def _compare_configured(subject: Subject, cap: Cap, comparison: Comparison) -> None:
    """Record in `comparison` each configured value of the subject that is above the cap."""
    limit = cap.rule.limit
    for measured in configured_values(subject, limit.measure, cap.capped):
        highest = bound(subject, measured, limit, certain=not cap.rule.missing)
        if isinstance(highest, Unknown):
            continue
        comparison.levels.add("hard")
        breach = Breach("hard", highest, measured, subject)
        if exceeds(breach.exposure, 1) and not _is_recorded(breach, comparison):
            comparison.configured.append(breach)


def _is_recorded(breach: Breach, comparison: Comparison) -> bool:
    """Return whether a configured value's breach is already recorded, as a measure or under another setting name."""
    measured = breach.measured
    for other in comparison.breaches:
        is_hard_limit_on_configured_value = other.level == "hard" and other.bound.limit.measure in FIXED
        if not is_hard_limit_on_configured_value:
            continue
        if other.measured.value == measured.value and other.exposure == breach.exposure:
            return True
    for other in comparison.configured:
        if other.measured.at is not measured.at:
            continue
        if other.measured.field == measured.field or other.bound == breach.bound:
            return True
    return False


def _is_proven(breach: Breach) -> bool:
    """Return whether the value exceeds the limit, and rests on no assumption."""
    return breach.level != "near" and not breach.measured.assumes


def _values_of_measure(subject: Subject, measure: str) -> Iterator[Figure | Unknown]:
    if has_measure(subject, measure):
        _, compute = MEASURE_FUNCTIONS[measure]
        yield from compute(subject)


def _compare(subject: Subject, measurement: Figure, rules: Rules, comparison: Comparison) -> None:
    """Record one value's most severe breach in `comparison`, and the fields needed to check other limits."""
    breaches: list[Breach] = []
    for rule in rules.decided:
        level_if_exceeded = rule.levels[0]
        is_only_advice = level_if_exceeded == "beyond"
        if is_only_advice and is_measured(subject.component, rules.measure):
            continue  # a measured capacity overrides the technology's recommendation

        may_differ_from_catalogue = rule.movable or measurement.reserved
        effective_limit = (
            bound(subject, measurement, rule.limit, certain=True) if may_differ_from_catalogue else rule.plain
        )
        if isinstance(effective_limit, Unknown):
            comparison.needs(rule, effective_limit.fields)
            continue

        utilisation = effective_limit.exposure(measurement.value)
        level = _breach_level(rule, utilisation, measurement)
        measured = measurement
        share_without_assumption = measurement.sure
        if share_without_assumption and exceeds(utilisation * share_without_assumption, 1):
            # The limit is exceeded even without the assumption, so the finding doesn't depend on it.
            measured = measurement._replace(certain=True, assumes="")
        breach = Breach(
            level or level_if_exceeded, effective_limit, measured, subject, warns_near=_warns_near(rule, measurement)
        )
        comparison.compared.append(breach)
        if level is not None:
            breaches.append(breach)

        # Missing fields can only raise the value, so they don't matter once a maximum is exceeded.
        if measurement.missing and (rule.limit.direction == "min" or not exceeds(utilisation, 1)):
            comparison.needs(rule, () if _is_far_below_limit(measurement, effective_limit) else measurement.missing)
    for group in rules.undecided:
        breaches += _compare_alternatives(subject, measurement, group, comparison)
    if breaches:
        comparison.breaches.append(_most_severe(breaches))


_PARTITION_RATES = ("partition_message_rate", "partition_read_throughput", "partition_write_throughput")
_MEASURED_AS = {"partition_write_throughput": "capacity.partition_throughput", "hottest_key_rate": "capacity.reads"}
"""Measures for which a broker or store may state a measured capacity, which is better than any advice."""


def is_measured(component: Component, measure: str) -> bool:
    """Return whether the component, or the broker of a topic, declares a measured capacity for this measure."""
    field = _MEASURED_AS.get(measure)
    return field is not None and stated(component.host.spec, field) is not None


def _compare_alternatives(
    subject: Subject, measured: Figure, group: Alternatives, comparison: Comparison
) -> Iterator[Breach]:
    """Yield a breach of the mildest limit of a group of alternatives, if the value breaks even that one.

    There is no breach if it's possible that none applies, such as a plan-specific limit when the plan is unknown.
    Missing fields are recorded in `comparison`.
    """
    bounds = _known_alternatives(subject, measured, group, comparison)
    if not bounds:
        return
    rule, mildest = min(bounds, key=lambda rule_and_bound: rule_and_bound[1].exposure(measured.value))
    one_always_applies = group.one_binds
    depends_on_plan = subject.technology.plans.field in rule.missing
    if one_always_applies:
        level = _breach_level(rule, mildest.exposure(measured.value), measured)
        comparison.mildest.append(Breach(rule.levels[0], mildest, measured, subject))
        if level is not None:
            yield Breach(level, mildest, measured, subject, warns_near=_warns_near(rule, measured))
    elif depends_on_plan:
        comparison.in_some_tier.append(Breach(rule.levels[0], mildest, measured, subject))

    if not all(_is_far_below_limit(measured, candidate) for _, candidate in bounds):
        _ask_which_applies(subject, measured, bounds, rule, comparison, one_always_applies=one_always_applies)


def _known_alternatives(
    subject: Subject, measured: Figure, group: Alternatives, comparison: Comparison
) -> list[tuple[Rule, Bound]]:
    """Return the group's rules whose limit is known, each with that limit. Record what the others are missing."""
    bounds: list[tuple[Rule, Bound]] = []
    for rule in group.rules:
        candidate = bound(subject, measured, rule.limit, certain=False)
        if not isinstance(candidate, Unknown):
            bounds.append((rule, candidate))
        elif not rule.limit.is_set_by_account:
            comparison.needs(rule, candidate.fields)
        elif rule is group.rules[0]:  # the smallest plan's limit isn't published, so any value may exceed it
            comparison.needs(rule, rule.missing)
            comparison.beyond_some_plan.append(Breach(rule.levels[0], rule.plain, measured, subject))
    return bounds


def _ask_which_applies(
    subject: Subject,
    measured: Figure,
    bounds: list[tuple[Rule, Bound]],
    mildest: Rule,
    comparison: Comparison,
    *,
    one_always_applies: bool,
) -> None:
    """Record the fields that would decide between alternative limits, and the largest plan that is too small."""
    exceeded = [(rule, limit) for rule, limit in bounds if exceeds(limit.exposure(measured.value), 1)]
    may_still_reach_minimum = measured.missing and mildest.limit.direction == "min"
    if len(exceeded) == len(bounds) and one_always_applies and not may_still_reach_minimum:
        return  # it is a breach whichever applies

    depends_on_plan = subject.technology.plans.field in mildest.missing
    # A configured value (`FIXED`) shows that the plan in use allows it.
    if exceeded and depends_on_plan and mildest.limit.measure not in FIXED:
        largest_rule, largest = min(exceeded, key=lambda rule_and_bound: rule_and_bound[1].exposure(measured.value))
        comparison.beyond_some_plan.append(Breach(largest_rule.levels[0], largest, measured, subject))

    deciding_fields = [name for rule, _ in bounds for name in rule.missing] if exceeded else []
    for rule, _ in bounds:
        comparison.needs(rule, (*deciding_fields, *measured.missing))


def _is_far_below_limit(measured: Figure, limit: Bound) -> bool:
    """Return whether even the value's upper bound stays clear of the limit."""
    return measured.most is not None and not exceeds(limit.exposure(measured.most), NEAR)


def _breach_level(rule: Rule, exposure: float, measured: Figure) -> Level | None:
    """Return the level of the breach at this exposure, or None if there is no breach."""
    # With missing fields the value is only a lower bound, which can't prove that it is below a minimum.
    if exposure <= NEAR or (rule.limit.direction == "min" and measured.missing):
        return None
    if exceeds(exposure, 1):
        return rule.levels[0]
    return "near" if _warns_near(rule, measured) and exceeds(exposure, NEAR) else None


def _warns_near(rule: Rule, measured: Figure) -> bool:
    """Return whether nearing the limit is worth a warning. It isn't for a chosen value, which doesn't grow."""
    return "near" in rule.levels and not measured.is_chosen


def _is_tighter(breach: Breach, worst: Breach) -> bool:
    is_maximum = breach.bound.limit.direction == worst.bound.limit.direction == "max"
    return is_maximum and breach.exposure > worst.exposure


def _most_severe(breaches: list[Breach]) -> Breach:
    """Return the most severe of one value's breaches, annotated with what a fix must know of the others.

    That is the lowest recommendation that a raised quota would still exceed (`advised`), the breaches of lower limits
    (`tighter`), and whether no other limit is breached as severely (`sole`).
    """
    worst = min(breaches, key=lambda breach: (LEVELS.index(breach.level), -breach.exposure))
    exceeded_advice = [breach.bound for breach in breaches if breach.level == "beyond"]
    advised = exceeded_advice if worst.level == "quota" else []
    # Just below a hard limit, an exceeded recommendation is reported instead of a near-limit warning.
    hides_near = worst.level == "hard" and bool(exceeded_advice)
    return worst._replace(
        warns_near=worst.warns_near and not hides_near,
        advised=min(advised, key=lambda bound: bound.amount, default=None),
        tighter=tuple(breach for breach in breaches if _is_tighter(breach, worst)),
        sole=sum(breach.level == worst.level for breach in breaches) == 1,
    )
