"""Compares two revisions of production by pairing the base's objects and resources with the head's."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from functools import cache, cached_property
from typing import Generic, TypeVar

from msgspec import Struct
from msgspec.structs import replace

from archlint.production.certainty import Guess
from archlint.production.identity import KUBERNETES, TERRAFORM, Address, trail, without_image_tag
from archlint.production.inputs import PIN, Inputs
from archlint.production.model import Production
from archlint.production.objects import Object
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.resources import Resource
from archlint.production.traffic import TrafficChange
from archlint.production.values import plain
lazy from archlint.production.dumps import BackupJob, backup_jobs
lazy from archlint.production.server_changes import Thing, changed_servers
lazy from archlint.production.servers import ServerChange
lazy from archlint.production.workloads import Workload

T = TypeVar("T", bound=Object | Resource | Inputs, covariant=True)


class Change(Struct, Generic[T], frozen=True):
    """An object or resource before and after a change. `before` is None if it is new, and `after` if it is removed.

    `is_renamed` means that it is logically the same thing, but the deploy tool deletes one and creates another.
    """

    before: T | None
    after: T | None
    is_renamed: bool = False

    @property
    def address(self) -> Address:
        """Return the address in the head revision, or in the base revision if it was removed."""
        thing = self.after or self.before
        assert thing is not None
        return thing.address

    @property
    def is_of_object(self) -> bool:
        """Return whether the change is to a Kubernetes object."""
        return self.address.format == KUBERNETES


class Revisions:
    """The base and head revisions of a production environment.

    Objects and resources are paired by address, and then by similarity.
    """

    def __init__(self, before: Production, after: Production) -> None:
        self.before = before
        self.after = after
        self._scopes = _moved_scopes(before, after)

    @cached_property
    def objects(self) -> list[Change[Object]]:
        """Return a change for each Kubernetes object of either revision: paired, new or removed."""
        workloads = {id(workload.item): workload for side in (self.before, self.after) for workload in side.workloads}

        def by_workload(key: Callable[[Workload], Hashable]) -> Callable[[Object], Hashable]:
            """Return a pairing key for objects that applies `key` to the object's workload.

            The key is None for an object without a workload or without an image.
            """
            return lambda item: key(workload) if (workload := workloads.get(id(item))) and workload.image else None

        # Go from the strongest evidence to the weakest. Each step only sees the objects that are still unpaired.
        pairing = _Pairing(self.before.in_all_clusters(), self.after.in_all_clusters())
        pairing.pair(lambda item: (item.address, item.target.cluster))
        pairing.pair_in_order(lambda item: item.address)
        pairing.pair(lambda item: (item.kind, item.name), where=_may_share_namespace)
        pairing.pair(lambda item: item.kind, where=_may_be_the_same)
        pairing.pair(by_workload(lambda workload: workload.address), is_renamed=True)
        pairing.pair(lambda item: (item.kind, item.name), is_renamed=True)
        pairing.pair(by_workload(lambda workload: (workload.item.name, _image_without_tag(workload))), is_renamed=True)
        pairing.pair(
            by_workload(lambda workload: (_image_without_tag(workload), _command_key(workload))), is_renamed=True
        )
        pairing.pair(by_workload(_image_without_tag), is_renamed=True)
        pairing.pair(by_workload(lambda workload: _without_registry(_image_without_tag(workload))), is_renamed=True)
        pairing.pair(by_workload(self._service_addresses), is_renamed=True)
        # An object that was paired with one from another cluster is really new.
        return [Change(None, change.after) if self._spans_clusters(change) else change for change in pairing.changes()]

    @cached_property
    def kept_objects(self) -> list[tuple[Object, Object]]:
        """Return the old and new version of each object that both revisions have, including duplicates (`twins`)."""
        pairing = _Pairing([*self.before.objects, *self.before.twins], [*self.after.objects, *self.after.twins])
        # Only the file distinguishes one duplicate from another.
        pairing.pair_in_order(lambda item: (item.address, item.file.name, item.target))
        pairs = _paired_only(pairing.changes())
        paired_ids = {id(item) for pair in pairs for item in pair}
        moved_or_renamed = [
            (old, new)
            for old, new in _paired_only(self.objects)
            if id(old) not in paired_ids and id(new) not in paired_ids
        ]
        return pairs + moved_or_renamed

    @cached_property
    def kept_inputs(self) -> list[tuple[Inputs, Inputs]]:
        """Return the old and new values of each release and module that both revisions have."""
        moved = {id(old): self.moved(old.address) for old in self.before.inputs}
        pairing = _Pairing(self.before.inputs, self.after.inputs)
        # Pair those with the same address and files first, and then the rest by their address after any move.
        pairing.pair_in_order(lambda inputs: (inputs.address, inputs.origin.file.name, inputs.values.file.name))
        pairing.pair(lambda inputs: moved.get(id(inputs), inputs.address))
        return [(old, new) for old, new in _paired_only(pairing.changes()) if new.address.format != PIN]

    def _service_addresses(self, workload: Workload) -> frozenset[Address] | None:
        """Return the addresses of the Services that select a workload, or None if there are none.

        It is a pairing key: what replaces a workload behind its Services is the same workload.
        """
        selecting = self.before.services_to(workload) or self.after.services_to(workload)
        return frozenset(service.address for service, _ in selecting) or None

    def _spans_clusters(self, change: Change[Object]) -> bool:
        """Return whether a pair wrongly joins objects of two clusters or deploy roots (the files a deploy starts from).

        A different cluster or root may just be a rename. They are only distinct if one revision knows both, including
        those that it excludes from production.
        """
        if change.before is None or change.after is None:
            return False
        old = change.before.target
        new = change.after.target
        if old.is_apart_from(new):
            base_clusters, head_clusters = self._clusters_by_revision
            if old.cluster in head_clusters or new.cluster in base_clusters:
                return True

        roots_left = set(old.roots) - set(new.roots)
        if _is_excluded_only_by(roots_left, self.after, self.before):
            return True
        roots_entered = set(new.roots) - set(old.roots)
        return _is_excluded_only_by(roots_entered, self.before, self.after)

    @cached_property
    def _newly_excluded_clusters(self) -> set[str]:
        """Return the clusters that the head revision excludes and doesn't read, but the base didn't exclude."""
        read = (item.target.cluster for item in self.after.in_all_clusters())
        unnamed = {""}
        return self.after.other_clusters.difference(self.before.other_clusters, read, unnamed)

    @cached_property
    def _clusters_by_revision(self) -> list[set[str]]:
        """Return the cluster names, read or excluded, of the base and then the head revision."""
        sides = self.before, self.after
        return [{item.target.cluster for item in side.in_all_clusters()} | side.other_clusters for side in sides]

    @cached_property
    def resources(self) -> list[Change[Resource]]:
        """Return a change for each cloud or Compose resource of either revision: paired, new or removed."""
        moved = {id(old): self.moved(old.address) for old in self.before.resources}

        def current_address(resource: Resource) -> Address:
            """Return a resource's address, with moves applied if it is from the base revision."""
            return moved.get(id(resource), resource.address)

        def share_partly_read_scope(old: Resource, new: Resource) -> bool:
            """Return whether both resources are inside a scope of which one revision does not know all addresses."""
            old_address_in_head = current_address(old)
            if any(scope.holds(old_address_in_head) and scope.holds(new.address) for scope in self.after.hidden):
                return True
            return any(scope.holds(new.address) and scope.holds(old.address) for scope in self.before.hidden)

        # Go from the strongest evidence to the weakest. Each step only sees the resources that are still unpaired.
        pairing = _Pairing(self.before.resources, self.after.resources)
        pairing.pair_in_order(current_address)
        switched_modules = _switched_modules(self.before) | _switched_modules(self.after)
        # `count = 1` may come or go without a `moved` block, but not together with one.
        pairing.pair(
            lambda resource: _without_first_key(current_address(resource), switched_modules).identity,
            where=lambda old, _: current_address(old).steps == old.address.steps,
        )
        pairing.pair(lambda resource: (resource.type, resource.physical), where=share_partly_read_scope)
        pairing.pair(lambda resource: resource.type, where=share_partly_read_scope)
        self._pair_by_content(pairing)
        return pairing.changes()

    def _pair_by_content(self, pairing: _Pairing[Resource]) -> None:
        """Pair resources at different addresses by cloud name (`physical`), then by equal settings, then by image."""
        remaining = {resource.id for resource in self.after.resources}

        def keeps_targets(old: Resource, new: Resource) -> bool:
            return remaining.intersection(old.body.targets()).issubset(new.body.targets())

        pairing.pair(lambda resource: resource.physical and (resource.type, resource.physical), is_renamed=True)
        pairing.pair(lambda resource: (resource.type, repr(plain(resource.body.part))), keeps_targets, is_renamed=True)
        pairing.pair(
            lambda resource: (resource.address.key, resource.get("image").text()) if resource.type == "volume" else None
        )
        pairing.pair(_image_of_service, is_renamed=True)

    @property
    def changes(self) -> list[Change[Object | Resource]]:
        """Return the changes of all objects, then of all resources. Unchanged things are included as pairs."""
        return [*self.objects, *self.resources]

    @property
    def deleted(self) -> list[Object | Resource]:
        """Return the objects and resources that only the base revision has."""
        return [change.before for change in self.changes if change.before and not change.after]

    def moved(self, address: Address) -> Address:
        """Return where the deploy tool finds a base revision address, after folder moves and `moved` blocks."""
        new_scope = self._scopes.get((address.format, address.scope), address.scope)
        *_, final_address = trail(replace(address, scope=new_scope), self.after.moves)
        return final_address

    def is_forgotten(self, address: Address) -> bool:
        """Return whether a `removed` block takes an old resource out of the state without destroying it."""
        return any(move.new is None and move.old.holds(self.moved(address)) for move in self.after.moves)

    def is_switched_off(self, old: Address) -> bool:
        """Return whether a resource is still declared, but disabled by `count`, `for_each`, `enabled` or a condition.

        Lowering a `count` from 3 to 2 doesn't disable anything.
        """
        address = self.moved(old)
        for block in self.after.conditional:
            if not block.holds(address):
                continue
            instance = _instance_containing(address, block)
            _, key = instance.steps[-1]
            is_for_each = isinstance(key, str)
            # A `for_each` key identifies one instance, whereas `count` instances are interchangeable.
            must_be_empty = instance if is_for_each else block
            if not any(must_be_empty.holds(resource.address) for resource in self.after.resources):
                return True
        return False

    def is_imported(self, address: Address) -> bool:
        """Return whether an `import` or `moved` block adopts a resource that the base revision didn't have."""
        is_named = any(imported.holds(address) for imported in (*self.after.imports, *self._adopted_addresses))
        return is_named and address not in self._new_addresses.values()

    @cached_property
    def _adopted_addresses(self) -> list[Address]:
        """Return the targets of new `moved` blocks for resources that the base revision didn't have."""
        old_targets = {move.new for move in self.before.moves}
        adopted = []
        for move in self.after.moves:
            target = move.new
            if target is None:  # a `removed` block
                continue
            moves_whole_module = not target.type
            if moves_whole_module or target in old_targets:
                continue
            # A `moved` block inside a module comes with each new call of that module, so it doesn't count.
            if move.old.modules and move.old.modules[:1] == target.modules[:1]:
                continue
            # If a base resource ends up at the target, the block is a rename and adopts nothing.
            if not any(map(target.holds, self._new_addresses.values())):
                adopted.append(target)
        return adopted

    @property
    def reads_less(self) -> bool:
        """Return whether the head revision has a newly unread path, which could contain any object."""
        return not self.after.unread <= self.before.unread

    def is_out_of_sight(self, old: Object | Resource) -> bool:
        """Return whether a missing object or resource may still be deployed by files that are no longer read."""
        if isinstance(old, Object):
            if self.reads_less or old.target.cluster in self._newly_excluded_clusters:
                return True
            files = [old.file.name, *old.target.roots]
        else:
            # archlint has built-in models of some unread modules. What such a model stops creating is really gone.
            is_from_built_in_model = old.guess is Guess.STAND_IN
            if is_from_built_in_model and self._keeps_stand_in(old.address):
                return False
            files = [old.origin.file.name]
        is_newly_excluded = _is_excluded_only_by(files, self.after, self.before)
        is_in_partly_read_scope = self.after.hides(self.moved(old.address))
        # For Terraform, the partly read scopes already cover excluded files.
        return is_in_partly_read_scope or (is_newly_excluded and old.address.format != TERRAFORM)

    def _keeps_stand_in(self, old: Address) -> bool:
        """Return whether archlint still has its built-in model of the resource's unread module.

        If so, a resource that this model no longer makes is really gone.
        """
        module = self.moved(old)
        stand_ins = (resource.address for resource in self.after.resources if resource.guess is Guess.STAND_IN)
        return any((address.scope, address.modules) == (module.scope, module.modules) for address in stand_ins)

    def new_address(self, address: Address) -> Address:
        """Return the head address for a base address, following renames. Anything removed keeps its address.

        A workload and the successor that takes over its traffic swap their addresses.
        """
        return self._switched_addresses.get(address) or self._renamed_address(address)

    @cached_property
    def _base_backup_jobs(self) -> list[BackupJob]:
        return backup_jobs(self.before)

    @cached_property
    def _server_changes(self) -> list[ServerChange]:
        pairs: list[tuple[Thing, Thing]] = [*compared_objects(self), *compared_resources(self), *compared_inputs(self)]
        return list(changed_servers(pairs, self.before, self.after))

    @cached_property
    def _traffic(self) -> TrafficChange:
        before = self.before.links.backends if self.before.links else ()
        after = self.after.links.backends if self.after.links else ()
        return TrafficChange(before, after, cache(self._renamed_address))

    @cached_property
    def _switched_addresses(self) -> dict[Address, Address]:
        """Return the head address by base address for blue-green switches, where the active and idle workloads swap."""
        addresses = {}
        for switch in self._traffic.switches:
            addresses[switch.old.address] = switch.new.address
            if switch.old_standby:
                addresses[switch.old_standby.address] = self._renamed_address(switch.old.address)
        return addresses

    def _renamed_address(self, address: Address) -> Address:
        """Return the head address of whatever was paired with this base address. Without a pair, only apply moves."""
        # In a Kubernetes address, `key` names a part of the object, such as a pooler.
        object_address = replace(address, key=None) if address.format == KUBERNETES else address
        renamed = self._new_addresses.get(object_address)
        if renamed is None:
            return self.moved(address)
        is_part_of_object = object_address != address
        if is_part_of_object:
            return replace(renamed, key=address.key)
        return renamed

    @cached_property
    def _new_addresses(self) -> dict[Address, Address]:
        """Return the new address of each thing that both revisions have, by its old address."""
        return {
            self.before.lasting(change.before.address): self.after.lasting(change.after.address)
            for change in self.changes
            if change.before is not None and change.after is not None
        }


def traffic_of(revisions: Revisions) -> TrafficChange:
    """Return how the change moves traffic. This is not a member, because those are part of the plugin API."""
    return revisions._traffic


def base_backup_jobs(revisions: Revisions) -> list[BackupJob]:
    """Return the backup jobs of the base revision. They are found once, for all checks."""
    return revisions._base_backup_jobs


def server_changes(revisions: Revisions) -> list[ServerChange]:
    """Return the old and new form of each store's server in a thing that is edited. They are found once."""
    return revisions._server_changes


def compared_objects(revisions: Revisions) -> list[tuple[Object, Object]]:
    """Return each old object with the new one that does its job: itself, or the successor that has its traffic."""
    return _with_successors(revisions.kept_objects, revisions, lambda side: side.objects)


def compared_inputs(revisions: Revisions) -> list[tuple[Inputs, Inputs]]:
    """Return the old and new values of each release, module and service, following successors."""
    return _with_successors(revisions.kept_inputs, revisions, lambda side: side.inputs)


def compared_resources(revisions: Revisions) -> list[tuple[Resource, Resource]]:
    """Return each old resource with the new one that does its job, following successors."""
    pairs = _with_successors(_paired_only(revisions.resources), revisions, lambda side: side.resources)
    for old, new in traffic_of(revisions).takeovers:
        # A successor may have its own task definition and target group.
        pairing = _Pairing(_referenced_by(old.address, revisions.before), _referenced_by(new.address, revisions.after))
        pairing.pair(lambda resource: resource.type)
        pairs += ((base, head) for base, head in _paired_only(pairing.changes()) if base.address != head.address)
    return pairs


def _referenced_by(address: Address, production: Production) -> list[Resource]:
    users = (resource for resource in production.resources if resource.address == address)
    target_ids = {target for user in users for target in user.body.targets()}
    return [resource for resource in production.resources if resource.id in target_ids]


def _with_successors(
    kept: list[tuple[T, T]], revisions: Revisions, things_of: Callable[[Production], Iterable[T]]
) -> list[tuple[T, T]]:
    """Return the (base, head) pairs in `kept`, paired anew where traffic switches to another workload.

    After a switch from blue to green, (old blue, new green) replaces the pairs (blue, blue) and (green, green).
    """
    traffic = traffic_of(revisions)
    if not traffic.retired:
        return kept
    before = {thing.address: thing for thing in things_of(revisions.before)}
    after = {thing.address: thing for thing in things_of(revisions.after)}
    replaced = traffic.retired | {switch.new.address for switch in traffic.switches}
    takeovers = [Change(before.get(old.address), after.get(new.address)) for old, new in traffic.takeovers]
    return [(old, new) for old, new in kept if new.address not in replaced] + _paired_only(takeovers)


class _Pairing(Generic[T]):
    """Pairs old and new things in steps. Each step pairs what is left, where there is only one way to pair it."""

    def __init__(self, old: Sequence[T], new: Sequence[T]) -> None:
        self._old: list[T] = list(old)
        self._new: list[T] = list(new)
        self._paired: list[Change[T]] = []

    def pair(
        self, key: Callable[[T], Hashable], where: Callable[[T, T], bool] | None = None, *, is_renamed: bool = False
    ) -> None:
        """Pair the remaining things that have the same key and meet `where`, if neither has another partner.

        A key of None pairs nothing.
        """
        by_key: dict[Hashable, list[T]] = {}
        for new in self._new:
            by_key.setdefault(key(new), []).append(new)
        by_key.pop(None, None)
        possible = [(old, new) for old in self._old for new in by_key.get(key(old), ()) if not where or where(old, new)]
        # Count each revision separately, because the same object may be in both.
        old_partners = Counter([id(old) for old, _ in possible])
        new_partners = Counter([id(new) for _, new in possible])
        pairs = [(old, new) for old, new in possible if old_partners[id(old)] == new_partners[id(new)] == 1]
        paired_ids = {id(thing) for pair in pairs for thing in pair}
        self._paired += (Change(old, new, is_renamed) for old, new in pairs)
        self._old = [old for old in self._old if id(old) not in paired_ids]
        self._new = [new for new in self._new if id(new) not in paired_ids]

    def pair_in_order(self, key: Callable[[T], Hashable]) -> None:
        """Pair the remaining things by key. Several with one key, as from two plans, are paired in their order."""
        numbered: dict[int, Hashable] = {}
        for side in (self._old, self._new):
            seen: Counter[Hashable] = Counter()
            for thing in side:
                thing_key = key(thing)
                seen[thing_key] += 1
                numbered[id(thing)] = thing_key, seen[thing_key]
        self.pair(lambda thing: numbered[id(thing)])

    def changes(self) -> list[Change[T]]:
        """Return the pairs, then the unpaired old things as removed, then the unpaired new things as added."""
        return [*self._paired, *(Change(old, None) for old in self._old), *(Change(None, new) for new in self._new)]


def _paired_only(changes: Sequence[Change[T]]) -> list[tuple[T, T]]:
    """Return `before` and `after` of each change that has both."""
    return [(change.before, change.after) for change in changes if change.before and change.after]


def _is_excluded_only_by(files: Collection[str], side: Production, other: Production) -> bool:
    """Return whether revision `side` excludes one of the files from production, but revision `other` doesn't."""
    paths = side.aside - other.aside if files else ()
    return any(path == "." or f"{file}/".startswith(f"{path}/") for path in paths for file in files)


def _may_share_namespace(old: Object, new: Object) -> bool:
    """Return whether two objects have the same namespace, or one of them declares none."""
    return old.namespace == new.namespace or not (old.states_namespace and new.states_namespace)


def _may_be_the_same(old: Object, new: Object) -> bool:
    """Return whether two objects may share a namespace, and their names differ only where one name is unknown."""
    for partly_known, other in ((old.name, new.name), (new.name, old.name)):
        if UNKNOWN_TEXT in partly_known and _matches_known_pieces(partly_known.split(UNKNOWN_TEXT), other):
            return _may_share_namespace(old, new)
    return False


def _matches_known_pieces(known: Sequence[str], name: str) -> bool:
    """Return whether a name has all known pieces of a partly unknown name, starting and ending with the outer two."""
    return name.startswith(known[0]) and name.endswith(known[-1]) and all(piece in name for piece in known)


def _image_without_tag(workload: Workload) -> str:
    # A deploy may change the name of the workload and the tag at once.
    return without_image_tag(workload.image)


def _without_registry(image: str) -> str:
    return image.rpartition("/")[2]


def _switched_modules(production: Production) -> set[tuple[str, ...]]:
    """Return the root and labels of the module calls that are conditional, but have no instance key."""
    conditional = {_call_path(block, len(block.modules)) for block in production.conditional if not block.type}
    addresses = (resource.address for resource in production.resources if conditional)
    return conditional.intersection(
        _call_path(address, depth)
        for address in addresses
        for depth, (_, key) in enumerate(address.modules, 1)
        if key is None
    )


def _call_path(address: Address, depth: int) -> tuple[str, ...]:
    return address.scope, *(label for label, _ in address.modules[:depth])


def _without_first_key(address: Address, calls: set[tuple[str, ...]]) -> Address:
    """Drop the key 0 of these calls. OpenTofu keeps a module that goes between `count = 1` and `enabled`."""
    if not calls:
        return address
    modules = (
        (label, None if key == 0 and _call_path(address, depth) in calls else key)
        for depth, (label, key) in enumerate(address.modules, 1)
    )
    return replace(address, modules=tuple(modules))


def _instance_containing(address: Address, block: Address) -> Address:
    """Return the instance of a block that contains the address, such as `module.db[0]` for the block `module.db`."""
    modules = address.modules[: len(block.modules)]
    is_module_call = not block.type
    if is_module_call:
        return Address(address.format, address.scope, modules=modules)
    return replace(address, modules=modules)


def _image_of_service(resource: Resource) -> str | None:
    """Return the image name of a Compose service, or the folder that builds it; None for other resources."""
    image = resource.get("build", "image").text() if resource.type == "service" else None
    return _without_registry(image) if image else None


def _command_key(workload: Workload) -> str:
    """Return a text that is equal for workloads whose main containers have the same command and arguments."""
    return repr([plain(workload.main[key]) for key in ("command", "args")])


def _moved_scopes(before: Production, after: Production) -> dict[tuple[str, str], str]:
    """Return the new scope of each root module, template or project that has moved, by format and old scope.

    A scope that vanishes has moved to the new scope that has the most of its addresses, if that is at least half.
    """
    old = _addresses_by_scope(before)
    new = _addresses_by_scope(after)
    moved: dict[tuple[str, str], str] = {}
    for (format, scope), addresses in old.items():
        if (format, scope) in new:
            continue
        shared_counts = {}
        for (new_format, new_scope), new_addresses in new.items():
            if (new_format, new_scope) not in old:
                shared_counts[new_scope] = len(addresses & new_addresses)
        if 2 * max(shared_counts.values(), default=0) >= len(addresses):
            # Break ties by the most similar path, and then by name.
            ranked = [(count, _shared_folder_count(scope, other), other) for other, count in shared_counts.items()]
            _, _, best_scope = max(ranked)
            moved[format, scope] = best_scope
    return moved


def _shared_folder_count(path: str, other: str) -> int:
    """Return how many folder or file names two paths have in common."""
    return len(set(path.split("/")).intersection(other.split("/")))


def _addresses_by_scope(production: Production) -> dict[tuple[str, str], set[Address]]:
    """Return the addresses of all resources, without their scope, by format and scope."""
    scopes: dict[tuple[str, str], set[Address]] = {}
    for address in (resource.address for resource in production.resources):
        scopes.setdefault((address.format, address.scope), set()).add(replace(address, scope=""))
    return scopes
