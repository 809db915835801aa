"""Maps each system and named part in the base to its counterpart in the head, following renames and moves."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from functools import cache, cached_property
from typing import TYPE_CHECKING, Any

from archlint.engine.findings.fingerprint import COMPONENT, Route, replace_names
from archlint.engine.gate.loading.values import Field, field_at
from archlint.engine.gate.matching.items import PairedItem, pair_items
from archlint.engine.gate.matching.parts import NAMESPACES, SystemPart, part_at, parts_of, references_in, target_of
from archlint.engine.live.links.backends import backends_of
from archlint.manifest.text.tree import value_at
from archlint.production.identity import Address
from archlint.production.traffic import Switch, TrafficChange
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.gate.loading.sides import CheckedRevision
    from archlint.engine.gate.loading.versions import Version
    from archlint.engine.gate.matching.drafts import DraftPair
    from archlint.engine.gate.matching.parts import Located
    from archlint.manifest.text.problems import Path

_SYSTEM_PREFIX = re.compile(r"(?<![A-Za-z0-9_.-])[A-Za-z0-9_.-]+/")


class Pairing:
    """The pairs of systems and parts between two sides. Only the manifests that differ are read for it.

    `old` and `new` have the versions of these, by the name of their system.
    """

    def __init__(self, before: CheckedRevision, after: CheckedRevision) -> None:
        self.before = before
        self.after = after
        self.old = before.versions_unlike(after, before.outside_of(after))
        self.new = after.versions_unlike(before)
        self.systems = _pair_systems(self.old, self.new, before.new_system_names(after))
        self.renamed_others = dict(after.request.others.renamed)
        self.drafts = cache(self._pair_drafts)
        self.paired_items = cache(self._pair_items)
        self.old_field = cache(lambda part: field_at(*self.old_parts[part]))
        self.new_field = cache(lambda part: field_at(*self.new_parts[part]))
        self._renamed: dict[SystemPart, SystemPart] = {}
        self._replaced_by_successor: set[SystemPart] = set()
        self.traffic: dict[str, TrafficChange] = {}
        """How the change moves traffic in each system, by its new name."""
        self.standbys: dict[SystemPart, SystemPart] = {}
        """The base part of each service that remains after a successor has taken over its traffic."""
        self._pair_parts()
        for old_name in self.old:
            self._follow_traffic(old_name)

    def new_name(self, system: str) -> str:
        return self.systems.get(system, system)

    def old_name(self, system: str) -> str:
        return next((old for old, new in self.systems.items() if new == system), system)

    def _pair_drafts(self, old_name: str, name: str) -> DraftPair | None:
        """Return a system's base and head drafts, or None unless both exist."""
        old = self.old.get(old_name)
        new = self.new.get(name)
        if old is None or new is None or old.draft is None or new.draft is None:
            return None
        from archlint.engine.gate.matching.drafts import DraftPair

        return DraftPair(old, new)

    @cached_property
    def old_parts(self) -> Located:
        return _located_parts(self.old)

    @cached_property
    def new_parts(self) -> Located:
        return _located_parts(self.new)

    @cached_property
    def former(self) -> dict[SystemPart, SystemPart]:
        """Return the base part of each head part that has one."""
        pairs = ((self.new_part(old), old) for old in self.old_parts)
        return self.standbys | {new: old for new, old in pairs if new in self.new_parts}

    @property
    def has_renames(self) -> bool:
        return bool(self._renamed or self.systems or self.renamed_others)

    @property
    def moves_traffic(self) -> bool:
        return any(traffic.switches or traffic.stopped or traffic.started for traffic in self.traffic.values())

    @cached_property
    def may_move_work(self) -> bool:
        """Return whether the change removes a part or a reference from a manifest. Most changes only add."""
        for old, (version, path) in self.old_parts.items():
            new = self.new_part(old)
            if not version.is_written or self.is_unchanged(old, new):
                continue
            if new not in self.new_parts:
                return True
            new_version, new_path = self.new_parts[new]
            before = references_in(value_at(version.merged, path), version)
            after = references_in(value_at(new_version.merged, new_path), new_version)
            lost_references = Counter((key, self.new_part(target)) for key, target in before) - Counter(after)
            if lost_references:
                return True
        return False

    def is_declared(self, new: SystemPart) -> bool:
        """Return whether a part of the head comes from a changed manifest rather than from deployment files."""
        return new in self.new_parts and _is_declared(new, self.new_parts)

    def renames_in(self, old_system: str) -> Iterator[tuple[SystemPart, SystemPart]]:
        """Yield each part of a base system that gets another name, with what it becomes."""
        return ((old, new) for old, new in self._renamed.items() if old.system == old_system and old.name != new.name)

    def is_replacement(self, old: SystemPart, new: SystemPart) -> bool:
        """Return whether two paired parts are different components, rather than one component under two names."""
        if old.namespace != COMPONENT:
            return False
        before = self.old_field(old)
        after = self.new_field(new)
        _, old_technology = before.version.resolved_kind(old.name)
        _, new_technology = after.version.resolved_kind(new.name)
        providers = {field.inner["provider"].value for field in (before, after) if "provider" in field.inner}
        duplicates_values = {field.data.get("duplicates") for field in (before, after)}
        has_other_provider = len(providers) > 1
        handles_duplicates_differently = len(duplicates_values) > 1
        if old in self._replaced_by_successor or old_technology != new_technology:
            return True
        return has_other_provider or handles_duplicates_differently

    def _pair_parts(self) -> None:
        """Find the renamed parts: first from the deployment files, and then by similarity."""
        drafted_systems = set()
        for old_name in self.old:
            system = self.new_name(old_name)
            if drafts := self.drafts(old_name, system):
                drafted_systems.add(system)
                for (namespace, name), new_name in drafts.renames().items():
                    self._renamed[SystemPart(old_name, namespace, name)] = SystemPart(system, namespace, new_name)
        self._pair_by_similarity(drafted_systems)

    def _pair_by_similarity(self, drafted_systems: set[str]) -> None:
        """Pair the remaining removed parts with added ones that resemble them."""
        paired = set(map(self.new_part, self.old_parts))
        removed = [part for part in self.old_parts if self.new_part(part) not in self.new_parts]
        added = [part for part in self.new_parts if part not in paired]

        # In `drafted_systems`, the deployment files have settled the renames of all parts that they declare.
        removed = [
            part
            for part in removed
            if self.new_part(part).system not in drafted_systems or _is_declared(part, self.old_parts)
        ]
        added = [part for part in added if part.system not in drafted_systems or _is_declared(part, self.new_parts)]
        if removed and added:
            from archlint.engine.gate.matching.likeness import SimilarityMatcher

            matcher = SimilarityMatcher(
                (self.old_parts, self.new_parts), (removed, added), self._renamed, self.new_part
            )
            self._replaced_by_successor = matcher.pair()

    def _follow_traffic(self, old_name: str) -> None:
        """Pair each service of a system with the successor that takes over its traffic."""
        system = self.new_name(old_name)
        if system not in self.new:
            return

        def new_address(old: Address) -> Address:
            namespace = "flows" if old.type == "flow" else COMPONENT
            new = self._renamed.get(SystemPart(old_name, namespace, old.name))
            return replace(old, name=new.name) if new else old

        if drafts := self.drafts(old_name, system):
            self.traffic[system] = drafts.traffic
        else:
            before = backends_of(self.old[old_name].merged, {})
            after = backends_of(self.new[system].merged, {})
            self.traffic[system] = TrafficChange(before, after, new_address)
        for switch in self.traffic[system].switches:
            self._pair_switched_services(switch, old_name, system)

    def _pair_switched_services(self, switch: Switch, old_name: str, system: str) -> None:
        """Pair the services of a traffic switch by role: the old active one with the new, and likewise the standbys.

        When traffic moves from `blue` to `green`, the base's `blue` pairs with the head's `green`, and the reverse.
        """
        old_active = SystemPart(old_name, COMPONENT, switch.old.component)
        new_active = SystemPart(system, COMPONENT, switch.new.component)
        # The formerly active service is the standby now. If it was deleted, its old name is used.
        new_standby = SystemPart(system, COMPONENT, (switch.new_standby or switch.old).component)
        if old_active.name != new_active.name:
            self._renamed[old_active] = new_active
            self._replaced_by_successor.add(old_active)
        if new_standby == new_active:  # both are versions of one component
            return
        if switch.new_standby:
            self.standbys[new_standby] = old_active
        if switch.old_standby and switch.old_standby.component != old_active.name:
            self._renamed[SystemPart(old_name, COMPONENT, switch.old_standby.component)] = new_standby

    def new_part(self, old: SystemPart) -> SystemPart:
        """Return what a base part is in the head revision. A removed one keeps its name."""
        if old in self._renamed:
            return self._renamed[old]
        if old.broker is not None:
            broker = self.new_part(old.broker)
            return SystemPart(broker.system, old.namespace, f"{broker.name}/{old.name.partition('/')[2]}")
        return SystemPart(self.new_name(old.system), old.namespace, old.name)

    def reference(self, text: str, namespace: str, version: Version, new_system: str) -> str:
        """Return a base reference as the system `new_system` must write it in the head, after renames and moves."""
        if not self.has_renames:
            return text
        old = target_of(text, namespace, version)
        if old.system in self.renamed_others:
            return f"{self.renamed_others[old.system]}/{old.name}"
        new = self.new_part(old)
        qualified_name = f"{new.system}/{new.name}"
        is_in_own_system = old.system == version.name
        has_system_prefix = old.name != text

        if is_in_own_system and old not in self.old_parts and old.broker not in self.old_parts:
            # The text names no known part, so only its system prefix can change.
            return qualified_name if has_system_prefix and new.system != old.system else text
        if is_in_own_system and has_system_prefix:
            return qualified_name  # keep the author's redundant prefix
        return new.name if new.system == new_system else qualified_name

    def translated(self, data: Any, key: str | int, version: Version, new_system: str) -> Any:
        """Return a base value with each reference in it as the system `new_system` must write it now."""
        if isinstance(data, dict):
            return {name: self.translated(inner, name, version, new_system) for name, inner in data.items()}
        if isinstance(data, list | tuple):
            return [self.translated(item, key, version, new_system) for item in data]
        if isinstance(data, str) and key in NAMESPACES:
            return self.reference(data, NAMESPACES[key], version, new_system)
        return data

    def moved(self, system: str, route: Route) -> tuple[str, Route]:
        """Return the system and the route that a base route has in the head revision."""
        old = part_at(system, route)
        if old is None:
            return self.new_name(system), route
        new = self.new_part(old)
        return new.system, (*new.route, *self._moved_below(old, new, route[len(old.route) :]))

    def _moved_below(self, old: SystemPart, new: SystemPart, steps: Route) -> Route:
        """Translate the route steps below a part from base to head, following renamed and renumbered list items."""
        if len(steps) < 2 or old not in self.old_parts or self.is_unchanged(old, new):
            return steps
        before: Field | None = self.old_field(old)
        after = self.new_field(new) if new in self.new_parts else None
        moved = []
        for step in steps:
            if before is not None and before.is_list:
                items = self.paired_items(before, after, new.system)
                item = next((item for item in items if item.old and item.old_step == step), None)
                if item:
                    before = item.old
                    after = item.new
                    step = item.step
                else:
                    before = None
                    after = None
            else:
                before = before.inner.get(step) if before else None
                after = after.inner.get(step) if after else None
            moved.append(step)
        return tuple(moved)

    def is_unchanged(self, old: SystemPart, new: SystemPart) -> bool:
        """Return whether a part needs no detailed comparison, because its data is equal and nothing was renamed."""
        if new in self.standbys:  # it counts as absent, and is compared when it gets traffic again
            return True
        if self.has_renames or new not in self.new_parts:
            return False
        return _as_written(*self.old_parts[old]) == _as_written(*self.new_parts[new])

    def _pair_items(self, old: Field | None, new: Field | None, new_system: str) -> list[PairedItem]:
        def renamed(text: str) -> str:
            return self.reference(text, COMPONENT, old.version, new_system) if old else text

        old_items = old.items if old else []
        new_items = new.items if new else []
        return list(pair_items(old_items, new_items, renamed))

    def without_changed_names(self, key: str) -> str:
        """Return the key of a finding with a `*` for each name that a renamed part has on either side.

        A key does not say whether it names a flow or a component, and may name the system too.
        """
        system_prefixes = {
            f"{name}/" for name in (*self.old, *self.new, *self.renamed_others, *self.renamed_others.values())
        }
        without_system = _SYSTEM_PREFIX.sub(lambda match: "" if match[0] in system_prefixes else match[0], key)
        return replace_names(without_system, self._masks)

    @cached_property
    def _masks(self) -> dict[str, str]:
        """Map the old and new name of each renamed part to `*`. A topic's name counts apart from its broker's."""
        names: list[str] = []
        for old, new in self._renamed.items():
            if old.name != new.name:
                names += [old.name, new.name]
        return dict.fromkeys((word for name in names for word in name.split("/")), "*")


def _as_written(version: Version, path: Path) -> str:
    """Return a part's data and origins as text, so that 1 and true compare as different."""
    # A topic's origins are on its broker.
    origins = value_at(version.merged, (*path[:2], "origins")) if len(path) > 2 else None
    return repr((value_at(version.merged, path), origins))


def _located_parts(versions: Mapping[str, Version]) -> Located:
    return {part: (version, path) for version in versions.values() for part, path in parts_of(version).items()}


def _is_declared(part: SystemPart, parts: Located) -> bool:
    version, path = parts[part]
    return not version.is_drafted(path)


def _pair_systems(old: Mapping[str, Version], new: Mapping[str, Version], drafted: Mapping[str, str]) -> dict[str, str]:
    """Return the new name of each renamed system: it has the same manifest file, or mostly the same components."""
    renames = {old_name: name for old_name, name in drafted.items() if old_name != name}
    for is_same in (_is_same_file, _has_same_components):
        removed = [name for name in old if name not in new and name not in renames]
        added = [name for name in new if name not in old and name not in renames.values()]
        candidates = []
        match_counts: Counter[str] = Counter()
        for old_name in removed:
            for new_name in added:
                if is_same(old[old_name], new[new_name]):
                    candidates.append((old_name, new_name))
                    match_counts[old_name] += 1
                    match_counts[new_name] += 1
        for old_name, new_name in candidates:
            is_unambiguous = match_counts[old_name] == match_counts[new_name] == 1
            if is_unambiguous:
                renames[old_name] = new_name
    return renames


def _is_same_file(old: Version, new: Version) -> bool:
    return old.document.name == new.document.name


def _has_same_components(old: Version, new: Version) -> bool:
    """Return whether more than half of the components have the same name and kind in both versions."""
    shared = old.kinds.items() & new.kinds.items()
    return 2 * len(shared) > max(len(old.kinds), len(new.kinds))
