"""A technology and its documented limits, as data.

Light on purpose: a manifest that uses three technologies pays for three small files and nothing else.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Literal, NamedTuple, get_args

from archlint.knowledge.behaviours import BehaviourName
from archlint.knowledge.conditions import Condition as Condition
from archlint.knowledge.conditions import Setting as Setting
from archlint.knowledge.conditions import VersionRange as VersionRange
from archlint.knowledge.conditions import first_release
from archlint.knowledge.guarantees import Guarantee
from archlint.knowledge.keys import Key, KeyIndex
from archlint.knowledge.measures import MEASURES, UNITS, Measure
from archlint.knowledge.plans import Plans
from archlint.knowledge.source import Confidence, Provenance
from archlint.knowledge.source import Source as Source

LimitKind = Literal["hard", "quota", "default", "recommended", "tested", "sla", "price"]
Deployment = Literal["single-az", "same-zone-standby", "multi-az"]
Direction = Literal["max", "min"]
TechnologyKind = Literal["datastore", "cache", "broker", "service", "network", "external", "runtime"]
Machines = Literal["own", "rented", "none"]
Need = Literal["nodes", "stop", "shell", "kubernetes"]
DeadLetterPlace = Literal["topic", "sqs", "built-in", "history", "elsewhere"]
WorkloadKind = Literal["StatefulSet", "Deployment", "DaemonSet"]
Zero = Literal["default", "unlimited"]
Carrier = Literal["store", "cache", "broker", "topic", "publish", "consume", "service", "call"]
StepName = Literal[
    "rollback", "scale", "autoscale", "logs", "restart", "run", "role", "stop", "position", "unblock", "catch-up",
    "failover", "repoint", "verify", "rebuild", "reload", "test-failover", "restore",
]  # fmt: skip

LIMIT_KINDS: tuple[str, ...] = get_args(LimitKind)
DEPLOYMENTS: tuple[Deployment, ...] = get_args(Deployment)  # the least redundant first
DIRECTIONS: tuple[str, ...] = get_args(Direction)
TECHNOLOGY_KINDS: tuple[TechnologyKind, ...] = get_args(TechnologyKind)
CARRIERS: tuple[str, ...] = get_args(Carrier)
ZEROS: tuple[str, ...] = get_args(Zero)
STEPS: tuple[str, ...] = get_args(StepName)

MACHINES: Mapping[Machines, str] = frozendict(
    {
        "own": "self-managed",
        "rented": "managed (you rent instances that the provider operates)",
        "none": "fully managed (no visible machines)",
    }
)
DEAD_LETTER_PLACES: Mapping[DeadLetterPlace, str] = frozendict(
    {
        "topic": "another topic or queue on the same broker",
        "sqs": "an Amazon SQS queue",
        "built-in": "each queue's built-in dead-letter queue",
        "history": "no queue (failed runs stay in the history and can be restarted)",
        "elsewhere": "no queue (you must store them elsewhere)",
    }
)
NEEDS: Mapping[Need, str] = frozendict(
    {
        "nodes": "a visible node count",
        "stop": "a node that you can stop, restart or promote",
        "shell": "a shell on the server",
        "kubernetes": "Kubernetes pods",
    }
)
"""What a question, a step, a query or an experiment may need. Where a component does not offer it, that is left out."""

_OTHER_TIER = "other"
"""Stands for the tiers that have no limits of their own."""


class Raising(NamedTuple):
    """How far a fix may raise a limit, and the step that values `above` an amount require. Amounts are canonical."""

    up_to: float
    requires: str
    above: float
    source: Source | None  # None if the limit's own source says it
    step: float = 0.0  # advised values are multiples of it


class Limit(NamedTuple):
    """One documented limit. `value` is in `unit`, as its source writes it; `amount` is canonical.

    `key` and `also` are the configuration keys that set it. A bare number there is in `key_unit`, or in the canonical
    unit if that is None. The limit is that number times `per_key`. `zero` is the special meaning of 0, if any, and the
    value `lifted_by` removes the limit. For a fixed hard limit, `value` is the highest that its key accepts.
    """

    technology: str
    id: str
    value: float
    unit: str
    scope: str
    kind: LimitKind
    breaks: str
    source: Source
    confidence: Confidence
    provenance: Provenance = "source"
    direction: Direction = "max"
    measure: str | None = None
    key: str | None = None
    condition: Condition = Condition()
    error: str | None = None
    note: str | None = None
    also: tuple[str, ...] = ()
    key_unit: str | None = None
    per_key: float | None = None
    zero: Zero | None = None
    lifted_by: str | None = None
    if_set: bool = False  # it binds only a component that sets its key
    memory_each: float | None = None  # bytes of the machine's memory for each unit; `value` is then the most
    not_compared: str | None = None  # why it has no `measure`; a limit of a partition must have one of the two
    by_memory: tuple[tuple[float, float], ...] = ()  # from so many bytes of the machine's memory on, this value
    advice: str | None = None  # what the vendor advises, where it raises no such limit on request
    shard_counts: tuple[int, ...] = ()  # the numbers of shards that are sold; `value` holds for the largest
    raising: Raising | None = None
    deployment: Deployment | None = None  # the least redundant deployment that an SLA covers
    assumed: bool = False  # this SLA applies if the manifest says too little to choose one

    @property
    def name(self) -> str:
        """Return the limit's full name: `technology/id`."""
        return f"{self.technology}/{self.id}"

    @property
    def amount(self) -> float:
        """Return the value in its canonical unit: bytes, seconds, per second, a fraction, or a plain count."""
        return self.value * UNITS[self.unit].factor

    def amount_with(self, shards: int | None) -> float:
        """Scale the amount by `shards` relative to the largest shard count. Return the full amount if unknown."""
        if not shards or not self.shard_counts:
            return self.amount
        return min(self.amount, self.amount * shards / max(self.shard_counts))

    @property
    def bounds(self) -> Measure | None:
        """Return the measure that the limit bounds, or None."""
        return None if self.measure is None else MEASURES[self.measure]

    @property
    def raisable(self) -> bool:
        """Return whether a setting or a raised quota may replace the value."""
        return self.kind in ("quota", "default")

    @property
    def movable(self) -> bool:
        """Return whether a manifest's settings may change the value, or take the limit away."""
        scales_with_setting = self.per_key is not None
        can_be_switched_off = self.lifted_by is not None
        return self.raisable or scales_with_setting or can_be_switched_off or bool(self.shard_counts)

    @property
    def is_set_by_account(self) -> bool:
        """Return whether this is a quota without a published value, so the manifest must set it."""
        return self.kind == "quota" and self.value == float("inf")

    @property
    def is_verified(self) -> bool:
        """Return whether the value was confirmed in its source, rather than known second-hand or a rule of thumb."""
        return self.confidence != "low" and self.provenance == "source"

    @property
    def can_err(self) -> bool:
        """Return whether a finding on this limit may be an error. One on an unverified value never is."""
        return self.is_verified and self.kind in ("hard", "quota", "default")

    def step_to_raise(self, amount: float) -> str:
        """Return what else must be done to raise the limit to this amount, without a full stop; "" if nothing."""
        return self.raising.requires if self.raising is not None and amount > self.raising.above else ""

    def exposure(self, measured: float) -> float:
        """Return demand divided by the limit: 1 at the limit, larger is worse. `measured` is in the canonical unit."""
        demand, supply = (measured, self.amount) if self.direction == "max" else (self.amount, measured)
        if supply == 0:
            return float("inf") if demand > 0 else 0.0
        return demand / supply


class Default(NamedTuple):
    """What the technology does where nothing is configured. Quantities are canonical, and were written in `unit`."""

    key: str
    of: Carrier
    value: float | str | bool
    source: Source
    field: str | None = None  # the manifest's field that sets it, below the carrier
    condition: Condition = Condition()
    note: str | None = None
    unit: str | None = None

    def describe_attempts(self, library: str) -> str:
        """Return this default number of attempts in words."""
        attempts = self.value if isinstance(self.value, str) else f"{self.value:g}"
        return f"the {library} default for `{self.key}` ({attempts} attempts in total)"


class Backoff(NamedTuple):
    """How long a job library or broker waits before each retry, in seconds.

    The `delays` come first. Each later one is `factor` times the one before, up to `longest`. Retry n, counted from 0,
    adds n ** `power`. Jitter multiplies a delay by up to `jitter_factor`, and adds up to `jitter` + (n + 1) x
    `jitter_step`. After `linear_after` multiplications, each delay grows by the last product instead. All retries end
    within `period`.

    `keys` has the setting for the `count` of retries or attempts, the `first` delay, and each other value that has one.
    With a `duration`, each failure within that time is retried, even if the count is used up.
    """

    delays: tuple[float, ...]
    source: Source
    factor: float = 1.0
    longest: float | None = None
    longest_factor: float | None = None  # without `longest`, delays grow to this multiple of the first
    power: float | None = None
    jitter: float = 0.0
    jitter_step: float = 0.0
    jitter_factor: float = 1.0
    period: float | None = None
    keys: Mapping[str, str] = frozendict()
    key_unit: str = "s"  # of a bare number in a setting
    when: str | None = None  # the setting that switches it on, unless it is the default
    when_value: str | None = None  # of that setting, if it chooses among several backoffs
    linear_after: float | None = None
    unlimited: tuple[str, ...] = ()  # values of the count that mean no limit
    duration_replaces_count: bool = False  # otherwise retries go on until both are reached

    def is_unlimited(self, count: object) -> bool:
        return str(count).lower() in map(str.lower, self.unlimited)


BACKOFF_SETTINGS = ("count", "first", "factor", "longest", "period", "linear_after", "duration")
BACKOFF_NUMBERS = (
    "factor", "longest", "longest_factor", "power", "jitter", "jitter_step", "jitter_factor", "period", "linear_after",
)  # fmt: skip


class Behaviour(NamedTuple):
    """What the technology does without being asked, or does not do (`holds`), in the way that the condition names."""

    does: BehaviourName
    source: Source
    holds: bool = True
    condition: Condition = Condition()
    note: str | None = None


class Variant(NamedTuple):
    """A way to run the technology that has names of its own: its mode, and the technology that runs then."""

    names: tuple[str, ...] = ()
    mode: str | None = None
    runs: str | None = None


class Signs(NamedTuple):
    """The signs by which importers recognise the technology in the files of other tools."""

    images: tuple[str, ...] = ()  # of containers: the last one or two parts of their path
    resources: tuple[str, ...] = ()  # types of Terraform and CloudFormation
    schemes: tuple[str, ...] = ()  # of addresses that only this technology answers
    ports: tuple[int, ...] = ()


class ChartLayout(NamedTuple):
    """One way in which a chart runs it. Keys of values are written with dots."""

    when: Mapping[str, str]
    kind: WorkloadKind
    fixed: int  # pods that no key counts
    counts: tuple[str, ...]  # keys whose values are added to them
    section: str  # the key above `resources`, `persistence` and the probes
    services: tuple[str, ...]  # `{name}` is the name of the workload
    needs: Mapping[str, str] = frozendict()  # to survive the loss of a pod; a number is a minimum
    new_volumes: bool = False  # whether a change to this layout leaves the old volumes behind

    @property
    def fails_over(self) -> bool:
        """Return whether it can have several pods, none of which is a fixed primary."""
        has_pod_count_setting = bool(self.counts)
        has_fixed_primary = self.section in ("primary", "master")  # the key of its Helm values
        return has_pod_count_setting and not has_fixed_primary


class ChartFacts(NamedTuple):
    """What a well-known Helm chart installs, for repositories that name the chart and do not hold it."""

    names: tuple[str, ...]
    publisher: str  # a word in the address of its repository
    since: int  # the first major version of the chart that has these defaults
    versioned_until: str  # up to this version of the chart, its default image is known to have a versioned tag
    named: str  # `{fullname}` is Helm's usual name, other words in braces are keys
    image: str
    port: int
    defaults: Mapping[str, str]
    layouts: tuple[ChartLayout, ...]  # the first that applies holds
    source: Source
    variables: tuple[tuple[str, str], ...] = ()  # environment variables, each with the key that sets it

    def layout_for(self, values: Mapping[str, str | None]) -> ChartLayout:
        """Return the layout that these values choose."""
        return next((layout for layout in self.layouts if layout.when.items() <= values.items()), self.layouts[-1])


class Signal(NamedTuple):
    """A metric to check during an incident. The query is a template, like those in metrics/names.yaml.

    It is unhealthy `above` or `below` a threshold, which is a share of the manifest field `of` if that is given.
    Components of the kinds in `normal_in` cross the threshold while healthy, and get no alert. A typical setup may have
    no data for an `optional` signal.
    """

    shows: str
    query: str
    source: Source
    above: float | None = None
    below: float | None = None
    of: str | None = None
    unit: str = ""
    normal_in: tuple[str, ...] = ()
    optional: bool = False
    needs: Need | None = None

    @property
    def is_status(self) -> bool:
        """Return whether the query gives 1 or 0. A technology file marks this as `shows: whether ...`."""
        return self.shows.startswith("whether ")


class Fit(NamedTuple):
    """Where a command may be printed.

    The manifest must show that `condition` holds. It must set no version outside `versions`, and none of `not_for`:
    names of technologies, modes, tiers, replication modes, `elsewhere` for a failover to another component or region,
    `standby` for a store with one, `one-node`, or `container`. The component must offer what the command `needs`.
    """

    condition: Condition = Condition()
    versions: VersionRange | None = None
    not_for: tuple[str, ...] = ()
    needs: Need | None = None


class Action(NamedTuple):
    """What is safe to do at 3 AM, `when` and to which `target`, with what it costs and how to take it back."""

    do: str
    command: str
    cost: str
    undo: str
    source: Source
    when: str = ""
    target: str = ""
    fit: Fit = Fit()

    @property
    def needs_no_undo(self) -> bool:
        """Return whether the technology file has `undo: not needed`, with or without a reason after it."""
        return self.undo.startswith("not needed")


class Command(NamedTuple):
    """How to do a step that runbooks have for all technologies."""

    step: StepName
    command: str
    target: str
    source: Source
    fit: Fit = Fit()
    nodes: int | None = None  # that a restore makes
    unattended: str = ""  # the same for an experiment: it asks nothing, and has no words to fill in
    afterwards: str = ""  # what makes its effect last


class NotRestored(NamedTuple):
    """What a restore does not bring back, unless its command has the word `kept_by`.

    Where a manifest sets `setting`, `$settings` in the command has `kept_by` as an option with that value.
    """

    what: str
    source: Source
    kept_by: str | None = None
    setting: str | None = None
    fit: Fit = Fit()


class Warned(NamedTuple):
    """What not to do, and why."""

    do: str
    because: str
    source: Source
    needs: Need | None = None


class DeadLetters(NamedTuple):
    """Where a broker puts a message that it gives up. `advice` is the Fix where no topic can be added for them."""

    to: DeadLetterPlace
    advice: str | None = None


Safeguard = Literal["failover", "zone-redundancy", "duplicate-detection"]
SAFEGUARDS: tuple[Safeguard, ...] = get_args(Safeguard)


class Switch(NamedTuple):
    """A setting, under any of its `keys`, that a safeguard depends on. `disabled_by` has patterns for its values.

    `enabled_by` is the value that fixes advise, or None if that depends on the plan.
    """

    of: Safeguard
    keys: tuple[str, ...]
    disabled_by: tuple[str, ...]
    source: Source
    enabled_by: str | None = None
    enabled_by_default: bool = False
    condition: Condition = Condition()


class Applicable(NamedTuple):
    """The limits that bind in a setting (`decided`), and those that might, each with what would decide."""

    decided: tuple[Limit, ...]
    undecided: tuple[tuple[Limit, tuple[str, ...]], ...]


DUPLICATES = ("harmless", "harmful")

VISIBILITY_TIMEOUT = "visibility_timeout"
"""The key of the default by which the file of a job library says when it gives a job to a second worker."""


class Technology(NamedTuple):
    slug: str
    name: str
    kinds: tuple[TechnologyKind, ...]
    limits: tuple[Limit, ...]
    aliases: tuple[str, ...] = ()
    modes: Mapping[str, VersionRange] = frozendict()
    defaults: tuple[Default, ...] = ()
    settings: tuple[Key, ...] = ()
    variables: tuple[str, ...] = ()  # what leads the environment variables that set a key
    behaviours: tuple[Behaviour, ...] = ()
    variant_of: str | None = None  # the technology that it runs, unless a variant says otherwise
    variants: tuple[Variant, ...] = ()
    signs: Signs = Signs()
    guarantees: tuple[Guarantee, ...] = ()
    signals: tuple[Signal, ...] = ()
    actions: tuple[Action, ...] = ()
    avoid: tuple[Warned, ...] = ()
    usual_modes: tuple[str, ...] = ()  # it runs in one of them unless another mode is set
    charts: tuple[ChartFacts, ...] = ()
    commands: tuple[Command, ...] = ()
    duplicates: str | None = None  # one of DUPLICATES: how bad a second write to it is, unless a manifest says so
    plans: Plans = Plans()
    machines: Machines | None = None  # only the file of an organisation may leave it out
    machines_by_mode: Mapping[str, Machines] = frozendict()
    node_can_be_stopped: bool = True
    dead_letters: DeadLetters | None = None
    no_setting_for: tuple[str, ...] = ()  # fields of the component or of its calls
    not_restored: tuple[NotRestored, ...] = ()
    switches: tuple[Switch, ...] = ()
    backoffs: tuple[Backoff, ...] = ()  # the first that applies holds

    def machines_in(self, mode: str | None) -> Machines | None:
        """Return who runs the technology in this mode; None if its file does not say."""
        if mode in self.machines_by_mode:
            return self.machines_by_mode[str(mode)]
        return "none" if mode == "serverless" else self.machines

    @property
    def has_compared_limits(self) -> bool:
        """Return whether checks have anything to compare a manifest with: a measurable limit or a job's times."""
        has_job_times = "runtime" in self.kinds and bool(self.consumer_times or self.backoffs)
        return has_job_times or any(limit.measure is not None for limit in self.limits)

    @property
    def consumer_times(self) -> dict[str, float]:
        """Return a job library's default visibility timeout in seconds, by key."""
        return {default.key: float(default.value) for default in self.defaults if default.key == VISIBILITY_TIMEOUT}

    def key_named(self, name: str) -> Key | None:
        """Return the configuration key of this name, spelt exactly or in another way; None if there is none."""
        return index_keys(self).find(name)

    def key_in_version(self, key: str, version: str | None) -> str:
        """Return the name under which a server of this version knows a configuration key."""
        for setting in self.settings:
            if setting.key == key and setting.versions is not None and setting.versions.admits(version) is False:
                return setting.names[0]
        return key

    def keys(self) -> Iterator[Key]:
        """Yield the configuration keys that the technology's limits, defaults, plans, guarantees and switches name."""
        # A limit repeats its key for each plan and version.
        of_limits = [key for limit in self.limits for key in (limit.key, *limit.also) if key is not None]
        yield from map(Key, dict.fromkeys(of_limits))
        for default in self.defaults:
            yield Key(default.key)
        for backoff in self.backoffs:
            yield from map(Key, backoff.keys.values())
            if backoff.when is not None:
                yield Key(backoff.when)
        if self.plans.names:
            yield Key(self.plans.key, self.plans.also)
        for guarantee in self.guarantees:
            if guarantee.key is not None:
                yield Key(guarantee.key)
        for guarantee in self.guarantees:
            for key, _ in guarantee.needed_settings:
                yield Key(key)
        for switch in self.switches:
            yield from map(Key, switch.keys)

    def knows_tier(self, tier: str) -> bool:
        """Return whether it is known which limits hold for this plan, size or tier."""
        if self.plans.names:
            return tier in self.plans.names
        tiers = {limit.condition.tier for limit in self.limits if limit.measure and limit.condition.tier}
        # If the limits name only one tier, such as Fargate for ECS, every other tier is known to be free of them.
        return tier in tiers or len(tiers) < 2

    def upgrades_from(self, plan: str | None) -> tuple[str, ...]:
        """Return the larger plans that lower none of this plan's limits, or all plans if it is unknown."""
        names = self.plans.names
        if plan not in names:
            return names
        amounts = {(limit.id, limit.condition): limit.amount for limit in self.limits if not limit.is_set_by_account}
        current = [limit for limit in self.limits if limit.condition.tier == plan and not limit.is_set_by_account]

        def keeps(limit: Limit, larger: str) -> bool:
            return amounts.get((limit.id, limit.condition._replace(tier=larger)), limit.amount) >= limit.amount

        larger_plans = names[names.index(plan) + 1 :]
        return tuple(larger for larger in larger_plans if all(keeps(limit, larger) for limit in current))

    def limits_named(self, limit_id: str) -> tuple[Limit, ...]:
        """Return all limits with this id, whatever their condition and provenance."""
        return tuple(limit for limit in self.limits if limit.id == limit_id)

    def applicable(self, setting: Setting) -> Applicable:
        """Return the limits that apply to a mode, version and tier, and those that depend on one that isn't set.

        If no mode is set, the limits of unusual modes are left out.
        """
        setting = self.completed(setting)
        verdicts = [
            (limit, limit.condition.holds(setting))
            for limit in _for_plan(self._candidate_limits(), setting.tier)
            if setting.mode is not None or self.is_usual(limit.condition.mode)
        ]
        return Applicable(
            tuple(limit for limit, holds in verdicts if holds),
            tuple((limit, limit.condition.undecided(setting)) for limit, holds in verdicts if holds is None),
        )

    def with_keys_set(self, keys: frozenset[str], setting: Setting) -> Technology:
        """Return the technology as it is when a manifest sets these configuration keys.

        A limit marked `if_set` is dormant until its key is set, and clearing the mark activates it. It stays dormant if
        another limit already applies to that key.
        """
        unbound_keys = keys - {limit.key for limit in self.applicable(setting).decided}
        return self._replace(
            limits=tuple(limit._replace(if_set=False) if limit.key in unbound_keys else limit for limit in self.limits)
        )

    def is_usual(self, mode: str | None) -> bool:
        """Return whether the technology may run in this mode when a manifest sets none."""
        return mode is None or not self.usual_modes or mode in self.usual_modes

    @property
    def mode_with_standbys(self) -> str | None:
        """Return the only mode in which the nodes don't vote, if the technology has both kinds; otherwise None."""
        voting = {behaviour.condition.mode for behaviour in self.behaviours if behaviour.does == "lets-each-node-vote"}
        others = [mode for mode in self.modes if mode not in voting]
        return others[0] if voting and len(others) == 1 else None

    def completed(self, setting: Setting) -> Setting:
        """Return the setting with its mode filled in, if its version allows only one mode."""
        if setting.mode is not None or setting.version is None:
            return setting
        possible = [
            mode
            for mode, versions in self.modes.items()
            if self.is_usual(mode) and versions.admits(setting.version) is not False
        ]
        return Setting(possible[0], setting.version, setting.tier) if len(possible) == 1 else setting

    def ways(self, setting: Setting) -> tuple[Setting, ...]:
        """Return each combination of mode, version and tier that the setting leaves open.

        Only those that the limits and defaults distinguish are listed.
        """
        setting = self.completed(setting)
        conditions = [limit.condition for limit in self.limits if limit.kind not in ("sla", "price")]
        conditions += [default.condition for default in self.defaults]
        tiers = list(self.plans.names) or sorted({condition.tier for condition in conditions if condition.tier})
        if len(tiers) == 1 and not self.plans.names:
            tiers.append(_OTHER_TIER)  # a lone tier, such as Fargate for ECS, implies an unnamed alternative
        versions = _sample_versions([condition.versions for condition in conditions if condition.versions is not None])
        combinations = []
        for mode in _declared_or_all(setting.mode, list(self.usual_modes or self.modes)):
            for version in _declared_or_all(setting.version, versions):
                if mode is not None and mode in self.modes and self.modes[mode].admits(version) is False:
                    continue  # this version doesn't have the mode
                combinations += [Setting(mode, version, tier) for tier in _declared_or_all(setting.tier, tiers)]
        return tuple(combinations)

    def defaults_in(self, setting: Setting) -> tuple[Default, ...]:
        """Return the defaults that certainly hold in a setting."""
        setting = self.completed(setting)
        return tuple(default for default in self.defaults if default.condition.holds(setting))

    def _candidate_limits(self) -> tuple[Limit, ...]:
        """Return the limits that may apply by default.

        This leaves out those that only apply once a manifest sets their key (`if_set`), and rules of thumb for which a
        documented limit (provenance `source`) has the same id.
        """
        sourced_ids = {limit.id for limit in self.limits if limit.provenance == "source"}
        return tuple(
            limit
            for limit in self.limits
            if not limit.if_set
            if limit.provenance == "source" or limit.id not in sourced_ids
        )


def index_keys(technology: Technology) -> KeyIndex:
    """Return an index of all the technology's configuration keys, for looking up several names."""
    return KeyIndex((*technology.settings, *technology.keys()), technology.variables)


def _for_plan(limits: tuple[Limit, ...], plan: str | None) -> list[Limit]:
    """Return the limits that apply to a pricing plan.

    Where a limit has an unconditional entry, the plan's own entry replaces it and other plans' entries are dropped.
    Other limits are returned unchanged.
    """
    unconditional_ids = {limit.id for limit in limits if not any(limit.condition)}
    ids_of_plan = {limit.id for limit in limits if limit.condition.tier == plan}
    applicable = []
    for limit in limits:
        wanted_tier = plan if limit.id in ids_of_plan else None
        if limit.id not in unconditional_ids or limit.condition.tier == wanted_tier:
            applicable.append(limit)
    return applicable


def _declared_or_all(declared: str | None, known: list[str]) -> list[str | None]:
    """Return the declared value alone, else all known values, else `[None]`."""
    if declared is not None:
        return [declared]
    return [*known] or [None]


def _sample_versions(ranges: list[VersionRange]) -> list[str]:
    """Return sample versions that cover the cases which the ranges distinguish, the oldest first.

    `>=2` and `>=4` give 2, 4 and a very high version. A range such as `<2`, which holds only before the oldest bound,
    adds version 0.
    """
    bounds = sorted({bound for version_range in ranges for bound in version_range.bounds}, key=first_release)
    if not bounds:
        return []
    has_earlier_group = any(
        version_range.admits("0") and version_range.admits(bounds[0]) is False for version_range in ranges
    )
    # "0" and "999999" represent the versions before and after all bounds.
    return [*(["0"] if has_earlier_group else []), *bounds, "999999"]
