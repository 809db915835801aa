"""Finds the names that base components, topics and alarms have in the head revision."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Mapping

from archlint.common.name_words import words_of_name
from archlint.gate.snapshots.system_snapshot import mappings_in
lazy from archlint.production.changes import Revisions
lazy from archlint.production.identity import Address


def pair_by_address(base: Mapping[str, Address], head: Mapping[str, Address], revisions: Revisions) -> dict[str, str]:
    """Return the head name of each base component whose address still exists, following moves.

    If several components share an address, the one with the same name is preferred.
    """
    by_identity: dict[str, list[str]] = {}
    for name, address in head.items():
        by_identity.setdefault(address.identity, []).append(name)
    names: dict[str, str] = {}
    for name, address in base.items():
        if candidates := by_identity.get(revisions.new_address(address).identity):
            names[name] = name if name in candidates else candidates[0]
            candidates.remove(names[name])
    return names


def pair_by_words(removed: Mapping[str, Hashable], added: Mapping[str, Hashable]) -> dict[str, str]:
    """Return the head name of each removed name that shares its words with an added name of the same kind.

    For example, `tickets` becomes `ferry-tickets`. Both arguments give the kind of each name. The nearest names pair
    first, so that `tickets` leaves `ferry-tickets-admin` to `tickets-admin`.
    """
    words = {name: set(words_of_name(name, digits="attach")) for name in (*removed, *added)}
    by_distance: dict[int, list[tuple[str, str]]] = {}
    for base_name, kind in removed.items():
        for head_name in added:
            if kind == added[head_name] and (
                words[base_name] <= words[head_name] or words[head_name] <= words[base_name]
            ):
                by_distance.setdefault(len(words[base_name] ^ words[head_name]), []).append((base_name, head_name))
    names: dict[str, str] = {}
    seen: set[str] = set()
    for _, pairs in sorted(by_distance.items()):
        free = [pair for pair in pairs if seen.isdisjoint(pair)]
        uses = Counter(name for pair in free for name in pair)
        # A name with two equally near partners is ambiguous. It stays unpaired, at greater distances too.
        names |= {base_name: head_name for base_name, head_name in free if uses[base_name] == uses[head_name] == 1}
        seen.update(uses)
    return names


def pair_topics(base_brokers: object, head_brokers: object, renames: Mapping[str, str]) -> dict[str, str]:
    """Return the head `broker/topic` name of each base topic.

    A topic keeps its name when its broker is renamed. The only topic of a queue is the same under any name.
    """
    head_topics = {broker: list(fields.get("topics", ())) for broker, fields in mappings_in(head_brokers)}
    names: dict[str, str] = {}
    for broker, fields in mappings_in(base_brokers):
        head_broker = renames.get(broker, broker)
        base = list(fields.get("topics", ()))
        head = head_topics.get(head_broker, [])
        if len(base) == len(head) == 1:
            names[f"{broker}/{base[0]}"] = f"{head_broker}/{head[0]}"
        else:
            names |= {f"{broker}/{topic}": f"{head_broker}/{topic}" for topic in base if topic in head}
    return names


def pair_alarms(revisions: Revisions) -> dict[str, str]:
    """Return the head name of each base alarm. If another alarm now has its name, it becomes `former-<name>`."""
    head_names = {address: name for name, address in revisions.after.alarms.items()}
    moved_addresses = {name: revisions.new_address(address) for name, address in revisions.before.alarms.items()}
    renames = {name: head_names[address] for name, address in moved_addresses.items() if address in head_names}
    former_names = {name: f"former-{name}" for name in renames.values()}
    return former_names | renames  # an alarm that still exists gets its real head name
