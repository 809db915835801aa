"""Finds the effective settings by which an application starts to drop or rebuild its tables."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence

from msgspec import Struct

lazy from archlint.production.identity import Address
lazy from archlint.production.parts import Origin
lazy from archlint.production.programs import Value


class SchemaSetting(Struct, frozen=True):
    """The effective value of a setting that can wipe a schema. `name` is the same for all spellings of its `key`.

    If the files don't show the active profiles, each likely choice is tried. `wiping_profiles` are the choices with
    which the value wipes or is unknown, and `wipes_always` says that these are all. `is_doubtful` means that the
    harm rests on a guess, or that something unread may prevent it.
    """

    name: str
    key: str
    value: Value
    wiping_profiles: frozenset[str] = frozenset()
    wipes_always: bool = False
    is_doubtful: bool = False
    may_be_in_memory: bool = False
    """Whether the files show an in-memory database, whose address something unread may replace."""
    is_of_helper: bool = False
    """Whether a sidecar or an init container has it. Those often share variables that they never read."""


class SchemaSettings(Struct, frozen=True):
    """The effective settings of an owner. `written` has each name and place that was read, even if it has no effect."""

    effective: tuple[SchemaSetting, ...] = ()
    written: tuple[tuple[str, Origin], ...] = ()


class SettingsOwner(Struct, frozen=True):
    """A workload, or a set of properties files that no known workload loads.

    `read` evaluates its settings, which only depend on the texts in `inputs`. `files` are its properties files.
    """

    address: Address
    inputs: Sequence[str]
    read: Callable[[], SchemaSettings]
    files: tuple[str, ...] = ()
    has_source: bool = False


class NewWipe(Struct, frozen=True):
    """A setting that wipes the schema of the owner at `address` only after a change, or may do so."""

    address: Address
    setting: SchemaSetting
    is_certain: bool


def changed_owners(
    before: Sequence[SettingsOwner], after: Sequence[SettingsOwner], new_address: Callable[[Address], Address]
) -> Iterator[tuple[SettingsOwner | None, SettingsOwner]]:
    """Yield the old and new form of each owner whose inputs differ. A new owner has no old form."""
    old_by_address = {new_address(owner.address): owner for owner in before}
    for new in after:
        old = old_by_address.get(new.address)
        if old is None or old.inputs != new.inputs:
            yield old, new


def new_wipes(old: SettingsOwner | None, new: SettingsOwner, relatives: Iterable[SettingsOwner]) -> Iterator[NewWipe]:
    """Yield the settings that start to wipe an owner's schema. A new owner is compared with its `relatives`."""
    settings = new.read().effective
    wiping = [setting for setting in settings if setting.wiping_profiles]
    if not wiping:
        return
    earlier = [setting for owner in ([old] if old else relatives) for setting in owner.read().effective]
    names = {setting.name for setting in settings}
    # One key may replace another, as Quarkus's `schema-management.strategy` replaces `database.generation`.
    replaced = [setting for setting in earlier if setting.name not in names]
    # The base may have had the same files, without a sign of which workload runs them.
    may_be_old = old is not None and new.has_source and not old.has_source
    for setting in wiping:
        former = [other for other in earlier if other.name == setting.name] or replaced
        is_ever_known = setting.value.is_known or any(other.value.is_known for other in former)
        if not is_ever_known or any(_covers(other, setting) for other in former):
            continue
        is_revealed = may_be_old and setting.value.origin.file.path in new.files
        was_unknown = any(not other.value.is_known for other in former)
        is_certain = setting.wipes_always and not (setting.is_doubtful or is_revealed or was_unknown)
        yield NewWipe(new.address, setting, is_certain)


def _covers(old: SchemaSetting, new: SchemaSetting) -> bool:
    """Return whether the old setting already wiped the schema wherever the new one does."""
    if new.value.is_known and not old.value.is_known:
        return False
    if (old.may_be_in_memory and not new.may_be_in_memory) or (old.is_of_helper and not new.is_of_helper):
        return False
    return old.wipes_always or (not new.wipes_always and new.wiping_profiles <= old.wiping_profiles)
