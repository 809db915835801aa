"""Finds which capabilities a component's technology guarantees, with the declared or default settings."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from typing import NamedTuple

from archlint.analysis.load.consumers import consumers
from archlint.analysis.settings.configuration import Setting, flag
from archlint.analysis.settings.protocols import HasMeasures
from archlint.analysis.technology import key_in_version_of, running, tier_of
from archlint.analysis.values import Known
from archlint.fix import Remedy, joined, manual_step, quoted_edit
from archlint.knowledge.blocks.names import Capability as Capability
from archlint.knowledge.guarantees import ANY, Reason, Ruling, rule_on
from archlint.knowledge.guarantees import Use as Use
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Component, Element, Topic
lazy from archlint.analysis.capabilities.traits import has_trait
lazy from archlint.knowledge.conditions import Setting as Way
lazy from archlint.knowledge.technology import Technology

_INCLUDES: Mapping[Capability, tuple[Capability, Use]] = {
    "LinearizableWrite": ("ReadYourWrites", "reads"),
    "CausalOrder": ("MonotonicReads", "reads"),
    "TotalOrder": ("PerKeyOrder", "messages"),
}
"""The weaker capability that each capability includes. A setting that breaks the weaker breaks both."""
_READ_CAPABILITIES = frozenset({"ReadYourWrites", "MonotonicReads", "CausalOrder", "BoundedStaleness"})
"""Linearizable reads have all of these capabilities."""


class Missing(NamedTuple):
    """A capability that a component does not give, and the setting that would give it.

    `at` is the element that has the setting `key`. `said` is the declared value, or None if the default `value` holds.
    `fix` is the value that gives the capability, or None if there is none. `remedy` names all changes that are needed,
    and `changes` has the settings that it gives the `component`.

    On the first cause of an answer, `others` has the other declared settings that each break the capability.
    """

    at: Element
    technology: str
    otherwise: str
    key: str | None
    value: str | None
    said: str | None
    fix: str | None
    field: str
    remedy: Remedy = ""
    component: Component | None = None
    changes: Mapping[str, str] = frozendict()
    others: tuple[Missing, ...] = ()

    @property
    def declared(self) -> tuple[Missing, ...]:
        """Return the causes that the manifest sets explicitly: the `others`, and this one unless it is a default."""
        return self.others if self.said is None else (self, *self.others)

    @property
    def is_default(self) -> bool:
        """Return whether the cause is a setting that the manifest leaves at its default."""
        return self.key is not None and self.said is None

    @property
    def cause(self) -> str:
        """Return the setting at fault as a manifest writes it, or "" if no setting decides."""
        if self.key is None:
            return ""
        key = self.key if self.component is None else key_in_version_of(self.component, self.key)
        return f"`{key}: {self.value}`, the default" if self.said is None else f"`{key}: {self.said}`"


class Answer(NamedTuple):
    """Whether a technology gives a capability: the reason in `given`, or the causes in `lost`.

    If both are empty, the answer is unknown, and the settings in `undecided` would decide. In `lost`, causes that are
    declared or can never be fixed come before defaults. `despite` has the harmful traits of the component that a
    setting makes up for.
    """

    given: str = ""
    lost: tuple[Missing, ...] = ()
    undecided: tuple[str, ...] = ()
    despite: frozenset[str] = frozenset()


def missing(
    component: Component,
    capability: Capability,
    use: Use,
    analyses: HasMeasures,
    *callers: Element,
    alone: bool = False,
    settled: Container[str | None] = (),
) -> Missing | None:
    """Return the first reason why the component does not give the capability.

    None means that the capability is given, or that nothing is known. `answer_of` tells these two apart.
    """
    return next(
        iter(answer_of(component, capability, use, analyses, *callers, alone=alone, settled=settled).lost), None
    )


def answer_of(
    component: Component,
    capability: Capability,
    use: Use,
    analyses: HasMeasures,
    *callers: Element,
    alone: bool = False,
    settled: Container[str | None] = (),
) -> Answer:
    """Return whether the component's technology and settings give the capability, with the reasons.

    `callers` are clients that may have settings for the component; for a store, the reader comes before the writers.
    `alone` means that there is only one consumer or client. `settled` has the keys of settings whose effect a field of
    the manifest already declares.
    """
    # With one partition, the order within a partition is the total order.
    if capability == "TotalOrder" and isinstance(component, Topic) and component.spec.partitions == 1:
        capability = "PerKeyOrder"
    software = running(component)
    technology = None if software is None else analyses.knowledge.as_run(software)
    if software is None or technology is None or not technology.guarantees:
        return Answer()
    settings = _Settings(component, callers, technology, analyses)
    deployment = technology.completed(
        Way(software.mode or _implied_mode(component, technology), software.version, tier_of(component))
    )

    single_client_reason = (
        "one consumer gets all messages" if isinstance(component, Topic) else "one instance reads and writes"
    )

    def ruling_on(capability: Capability, use: Use) -> Ruling:
        guarantees = []
        for guarantee in technology.guarantees:
            if (guarantee.gives, guarantee.to) != (capability, use) or not guarantee.condition.holds(deployment):
                continue
            if guarantee.where and not _has_one_of(guarantee.where, component, analyses):
                continue
            if alone and guarantee.alone:
                guarantee = guarantee._replace(key=None, given=True, otherwise=single_client_reason)
            guarantees.append(guarantee)
        settled_reasons = tuple(
            Reason(guarantee._replace(key=None, otherwise="")) for guarantee in guarantees if guarantee.key in settled
        )
        ruling = rule_on((guarantee for guarantee in guarantees if guarantee.key not in settled), settings.values)
        return ruling._replace(kept=(*ruling.kept, *settled_reasons))

    return settings.answer(_rule_with_related_capabilities(capability, use, technology, ruling_on))


def _rule_with_related_capabilities(
    capability: Capability, use: Use, technology: Technology, ruling_on: Callable[[Capability, Use], Ruling]
) -> Ruling:
    """Return the ruling on a capability, corrected by the rulings on weaker and stronger ones."""
    ruling = ruling_on(capability, use)

    # A setting that breaks a weaker capability also breaks the one that includes it.
    if capability in _INCLUDES:
        weaker_capability, weaker_use = _INCLUDES[capability]
        if use in ("writes", weaker_use):
            weaker_losses = ruling_on(weaker_capability, weaker_use).lost
            is_documented = any(
                guarantee.gives == capability and not guarantee.exception for guarantee in technology.guarantees
            )
            if is_documented:  # then only declared values count against it, not defaults
                weaker_losses = tuple(reason for reason in weaker_losses if reason.value is not None)
            ruling = ruling._replace(lost=(*ruling.lost, *weaker_losses))

    # If the catalogue says nothing about a read capability, linearizability implies it.
    if capability in _READ_CAPABILITIES and not (ruling.holds or ruling.lost or ruling.undecided):
        stronger = ruling_on("LinearizableWrite", "writes" if use == "reads" else use)
        if stronger.holds and not (use == "reads" and ruling_on("ReadYourWrites", use).lost):
            return stronger
    return ruling


class _Settings:
    """The settings in force for the clients of a component.

    If a client doesn't set a key, the component's value counts, then that of the component's broker.
    """

    def __init__(
        self, component: Component, callers: tuple[Element, ...], technology: Technology, analyses: HasMeasures
    ) -> None:
        self._component = component
        self._technology = technology
        self._analyses = analyses
        self._callers = callers
        self._servers = (component, component.broker) if isinstance(component, Topic) else (component,)

    def _stated_by(self, owners: Iterable[Element], key: str) -> list[tuple[Element, Setting]]:
        """Return each of the owners that declares the setting, with the setting."""
        find_setting = self._analyses.measures.setting
        return [(owner, setting) for owner in owners if (setting := find_setting(owner, key, of=self._component))]

    def _settings_in_force(self, key: str) -> list[tuple[Element, Setting]]:
        """Return the declared settings for `key` with their owners: the clients', and the server's as a fallback."""
        by_clients = self._stated_by(self._callers, key)
        if by_clients and not self._clients_without(key):
            return by_clients
        return by_clients + self._stated_by(self._servers, key)[:1]

    def _clients_without(self, key: str) -> list[Element]:
        """Return the clients that don't declare the setting, although a client in the same role does.

        A topic's clients are publishers or consumers. A store's first client is its reader, and the rest are writers.
        """
        declaring = {owner for owner, _ in self._stated_by(self._callers, key)}
        if not declaring:
            return []
        topic = self._component
        if isinstance(topic, Topic):
            roles = [
                {publish.publisher for publish in topic.publishers},
                {consume.consumer for consume in topic.consumers},
            ]
            # The role is publisher or consumer, whichever includes all the clients that set it.
            declaring_roles = [role for role in roles if declaring <= role]
            peers = tuple(
                caller
                for caller in self._callers
                if declaring_roles and all(caller in role for role in declaring_roles)
            )
        elif any(setting.key == key and setting.means == "of-writers" for setting in self._technology.settings):
            peers = self._callers[1:]  # the writers
        else:
            peers = self._callers[:1]  # the reader
        return [peer for peer in peers if peer not in declaring]

    def values(self, key: str) -> list[object]:
        """Return the values in force for a setting. None in the list means that a client has the default."""
        values: list[object] = [setting.value for _, setting in self._settings_in_force(key)]
        if self._clients_without(key) and not self._stated_by(self._servers, key):
            return [*values, None]
        return values

    def answer(self, ruling: Ruling) -> Answer:
        """Turn a ruling into an answer with reasons and a remedy in words."""
        # These are harmful traits, such as replication lag, that a setting makes up for.
        compensated_traits = frozenset(
            trait for support in ruling.kept if support.guarantee.key for trait in support.guarantee.where
        )
        if ruling.holds:
            return Answer(given=self._explain_why_it_holds(ruling), despite=compensated_traits)

        # Put causes that no setting fixes first, then declared values, then defaults.
        lost = sorted(ruling.lost, key=lambda reason: (reason.guarantee.key is not None, reason.value is None))
        changes = {self._name_in_use(key): value for key, value in _needed_values(lost).items()}
        remedy = _remedy(lost, changes, self._technology.name) + _changed_settings(lost, self._component)
        gaps = [self._describe_loss(reason, remedy, changes) for reason in lost]
        if gaps:
            gaps[0] = gaps[0]._replace(others=tuple(self._other_declared_causes(lost, gaps)))
        return Answer(lost=tuple(gaps), undecided=ruling.undecided, despite=compensated_traits)

    def _explain_why_it_holds(self, ruling: Ruling) -> str:
        """Return the technology's name with the distinct reasons why it gives the capability."""
        texts: list[str] = []
        for reason in ruling.kept:
            # An exception can only take the capability away, so it is no reason while it has its default.
            if reason.value is None and reason.guarantee.exception:
                continue
            text = _reason_text(reason)
            if text and text not in texts:
                texts.append(text)
        return f"{self._technology.name}: {', '.join(texts) or 'as stated'}"

    def _other_declared_causes(self, lost: list[Reason], gaps: list[Missing]) -> Iterator[Missing]:
        """Yield each further declared setting, of a client or the server, that breaks a guarantee.

        `gaps` has one description for each reason in `lost`. The first is the main finding, so it isn't repeated.
        """
        seen = {(gaps[0].at, gaps[0].field)}
        for reason, gap in zip(lost, gaps, strict=True):
            declared_value = gap.said
            if gap.key is None or declared_value is None:
                continue
            for owner, setting in self._settings_in_force(gap.key):
                if (owner, setting.field) not in seen and not reason.guarantee.is_kept_by(setting.value):
                    seen.add((owner, setting.field))
                    yield gap._replace(at=owner, field=setting.field, said=_as_yaml_text(setting.value))

    def _name_in_use(self, key: str) -> str:
        """Return the setting's name as the manifest spells it, because an older server may know no other."""
        by_version = key_in_version_of(self._component, key)
        return next((setting.key for _, setting in self._settings_in_force(key)), by_version)

    def _describe_loss(self, reason: Reason, remedy: Remedy, changes: Mapping[str, str]) -> Missing:
        """Return which setting of which element breaks the guarantee, and how to fix the setting."""
        guarantee = reason.guarantee
        owner, setting = self._setting_at_fault(reason)
        return Missing(
            at=owner,
            technology=self._technology.name,
            otherwise=guarantee.otherwise,
            key=guarantee.key,
            value=guarantee.default,
            said=None if reason.value is None else _as_yaml_text(reason.value),
            fix=guarantee.kept_by[0] if guarantee.kept_by else None,
            field=setting.field if setting.key else "technology",
            remedy=remedy,
            component=self._component,
            changes=changes,
        )

    def _setting_at_fault(self, reason: Reason) -> tuple[Element, Setting]:
        """Return the element and setting that break a guarantee. The key is empty if the technology itself does."""
        guarantee = reason.guarantee
        if guarantee.key is None:
            # No single setting decides, so blame one that makes this catalogue entry apply.
            for key, _ in guarantee.needed_settings:
                if in_force := self._settings_in_force(key):
                    return in_force[0]
            return self._component, Setting("", "")
        for owner, setting in self._settings_in_force(guarantee.key):
            if setting.value == reason.value:
                return owner, setting
        # Nobody declares the value, so it is a default.
        clients_on_default = self._clients_without(guarantee.key)
        default_owner = clients_on_default[0] if clients_on_default else self._component
        return default_owner, Setting(guarantee.key, "")


def _reason_text(reason: Reason) -> str:
    """Return why a guarantee holds, as text: the setting and its value, or the catalogue's words."""
    guarantee = reason.guarantee
    if guarantee.key is None:
        return guarantee.otherwise
    if reason.value is None:
        return f"`{guarantee.key}: {guarantee.default}` by default"
    return f"`{guarantee.key}: {_as_yaml_text(reason.value)}`"


def _needed_values(lost: list[Reason]) -> dict[str, str]:
    """Return the value that each setting needs to restore the lost guarantees, except those with custom advice."""
    values: dict[str, str] = {}
    for guarantee, _ in lost:
        if guarantee.key is not None and guarantee.remedy is None and guarantee.kept_by:
            # `kept_by` lists the safe values. The first guarantee for a key wins, as it is of the stronger capability.
            values.setdefault(guarantee.key, guarantee.kept_by[0])
    return values


def _remedy(lost: list[Reason], values: Mapping[str, str], technology: str) -> Remedy:
    """Return the advice that names all changes needed to get the capability."""
    # Name every change: fixing one setting of two would leave the capability broken.
    guarantees = [reason.guarantee for reason in lost]
    if any(guarantee.key is None and guarantee.remedy is None for guarantee in guarantees):
        return f"Switch to a technology that provides this guarantee. {technology} has no setting for it."
    pairs = ", ".join(f"{key}: {'VALUE' if value == ANY else value}" for key, value in values.items())
    steps: list[Remedy] = list(dict.fromkeys(guarantee.remedy for guarantee in guarantees if guarantee.remedy))
    if values:
        statement = f"settings: {{{pairs}}}"
        # Edits for only some of the steps would not give the capability.
        quoted = manual_step(f"`{statement}`") if steps or ANY in values.values() else quoted_edit(statement)
        steps.append(f"Reconfigure {technology}, then declare the change with " + quoted + ".")
    return joined(" ", steps)


def _changed_settings(lost: list[Reason], component: Component) -> Remedy:
    """Return steps with no text that record which settings the advice changes, even if it has no edit for them."""
    steps = []
    for reason in lost:
        key = reason.guarantee.key
        safe_values = reason.guarantee.kept_by
        if key is not None and safe_values:
            field = key_route("settings", key)
            change = field if safe_values[0] == ANY else f"{field}: {safe_values[0]}"
            steps.append(manual_step("", changes=change, at=component))
    return joined("", steps)


def has_one_consumer(topic: Topic, *, unstated: bool = False) -> bool:
    """Return whether each consumer of the topic has exactly one instance.

    `unstated` is the answer for a consumer whose number of instances is unknown.
    """
    counts = [consumers(consume) for consume in topic.consumers]
    return all(count.value == 1 if isinstance(count, Known) else unstated for count in counts)


def _as_yaml_text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _implied_mode(component: Component, technology: Technology) -> str | None:
    """Return the technology's mode that the component's name or settings imply, or None.

    A setting with the name of a mode switches the mode on (`jetstream: true`). If settings switch modes off and only
    one is left, that mode is returned.
    """
    # Amazon SQS and SNS have the mode at the end of a topic's name: `orders.fifo`.
    _, _, suffix = component.name.rpartition(".")
    if isinstance(component, Topic) and suffix in technology.modes:
        return suffix
    host = component.host
    settings = getattr(host.spec, "settings", None) or {}
    flags = {mode: flag(settings[mode]) for mode in technology.modes if mode in settings}
    for mode, is_enabled in flags.items():
        if is_enabled is True:
            return mode
    possible_modes = [mode for mode in technology.modes if flags.get(mode) is not False]
    if flags and len(possible_modes) == 1:
        return possible_modes[0]
    return None


def _has_one_of(traits: Iterable[str], component: Component, analyses: HasMeasures) -> bool:
    return any(has_trait(component, trait, analyses) for trait in traits)
