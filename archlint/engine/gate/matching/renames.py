"""Finds the names that old components, topics and alarms have in the head revision."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Mapping
from typing import TYPE_CHECKING

from archlint.engine.gate.loading.versions import mappings_in
from archlint.name_words import words_of_name

if TYPE_CHECKING:
    from archlint.production.changes import Revisions
    from archlint.production.identity import Address


def pair_by_address(old: Mapping[str, Address], new: Mapping[str, Address], revisions: Revisions) -> dict[str, str]:
    """Return the new name of each old component whose address still exists, following moves.

    If several components share an address, the one with the same name is preferred.
    """
    by_identity: dict[str, list[str]] = {}
    for name, address in new.items():
        by_identity.setdefault(address.identity, []).append(name)
    names: dict[str, str] = {}
    for name, address in old.items():
        if candidates := by_identity.get(revisions.new_address(address).identity):
            names[name] = name if name in candidates else candidates[0]
            candidates.remove(names[name])
    return names


def pair_by_words(removed: Mapping[str, Hashable], added: Mapping[str, Hashable]) -> dict[str, str]:
    """Return the new name of each removed name that shares its words with an added name of the same kind.

    For example, `tickets` becomes `ferry-tickets`. Both arguments give the kind of each name. The nearest names pair
    first, so that `tickets` leaves `ferry-tickets-admin` to `tickets-admin`.
    """
    words = {name: set(words_of_name(name, digits="attach")) for name in (*removed, *added)}
    by_distance: dict[int, list[tuple[str, str]]] = {}
    for old, kind in removed.items():
        for new in added:
            if kind == added[new] and (words[old] <= words[new] or words[new] <= words[old]):
                by_distance.setdefault(len(words[old] ^ words[new]), []).append((old, new))
    names: dict[str, str] = {}
    seen: set[str] = set()
    for _, pairs in sorted(by_distance.items()):
        free = [pair for pair in pairs if seen.isdisjoint(pair)]
        uses = Counter(name for pair in free for name in pair)
        # A name with two equally near partners is ambiguous. It stays unpaired, at greater distances too.
        names |= {old: new for old, new in free if uses[old] == uses[new] == 1}
        seen.update(uses)
    return names


def pair_topics(old_brokers: object, new_brokers: object, renames: Mapping[str, str]) -> dict[str, str]:
    """Return the new `broker/topic` name of each old topic.

    A topic keeps its name when its broker is renamed. The only topic of a queue is the same under any name.
    """
    new_topics = {broker: list(fields.get("topics", ())) for broker, fields in mappings_in(new_brokers)}
    names: dict[str, str] = {}
    for broker, fields in mappings_in(old_brokers):
        new_broker = renames.get(broker, broker)
        old = list(fields.get("topics", ()))
        new = new_topics.get(new_broker, [])
        if len(old) == len(new) == 1:
            names[f"{broker}/{old[0]}"] = f"{new_broker}/{new[0]}"
        else:
            names |= {f"{broker}/{topic}": f"{new_broker}/{topic}" for topic in old if topic in new}
    return names


def pair_alarms(revisions: Revisions) -> dict[str, str]:
    """Return the new name of each old alarm. If another alarm now has its name, it becomes `former-<name>`."""
    head_names = {address: name for name, address in revisions.after.alarms.items()}
    moved_addresses = {name: revisions.new_address(address) for name, address in revisions.before.alarms.items()}
    new_names = {name: head_names[address] for name, address in moved_addresses.items() if address in head_names}
    displaced = {name: f"former-{name}" for name in new_names.values()}
    return displaced | new_names  # an alarm that still exists gets its real new name
