"""Finds the files that can change a system's results. They are linked to check it, and are part of its cache key.

A system depends on what leads to its components and on what they lead to, and in these cases on more:

- A link that is no plain call of a service: on all else that loads its target. So does what lies behind the link.
  A publish is such a link to the broker; a consumer depends on other consumers only if they are of its group.
- A call of a client: on the other callers of its target, whose objectives weigh the client. So does all that it uses.
- A call that fans out, or has alternatives in another system: on all else that its callers need.
- A single point of failure, or a region whose loss may exceed an error budget of the system: on all that the system of
  that loss depends on. What others need there decides which loss is reported, and so what is left to report.
- A component in one region that is called from elsewhere: on all that these callers need. They may have data there.
- A flow that reaches so much that it is followed together with others: on the others that need the same.
- A cycle of calls: on the others that lead to it. The first of them decides where paths through it are cut.
- A quota of an account: on the others that share it.
- An error in the manifest: on every file, for any of them may have the name that the message suggests.

A check that looks further needs a rule here; tests/engine/caching/test_neighbourhoods.py tries all checks for that.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache, reduce
from operator import or_

from msgspec import Struct

from archlint.analysis.availability.cuts import is_followed_with_others
from archlint.analysis.availability.downtime import Budget, Failure
from archlint.analysis.formulas.closures.bits import chosen
from archlint.analysis.formulas.graph import Graph, cyclic_components, strongly_connected_components
from archlint.engine.caching.outlines import ALL_SYSTEMS, CREDENTIALS, SYSTEM, WHOLE_SYSTEM, Outline, OutlineEdge
from archlint.files.disk_cache import digest

FileSet = int
"""A set of files as a bit mask: each file has the bit of its position in the run."""
_ALL_FILES: FileSet = -1


class Neighbourhood(Struct, frozen=True):
    """The files that can change the results of one system, by their position in the run.

    The whole text of `files` matters. The `witnesses` only matter because they declare the shared `facts`.
    """

    files: frozenset[int]
    witnesses: frozenset[int] = frozenset()
    facts: tuple[str, ...] = ()


def full_neighbourhood(file_count: int) -> Neighbourhood:
    """Return the neighbourhood that has all files of the run."""
    return Neighbourhood(frozenset(range(file_count)))


def find_neighbourhoods(outlines: Sequence[Outline]) -> list[Neighbourhood]:
    """Return the neighbourhood of each file, in the order of the outlines. A file with errors depends on all files."""
    graph = _WorkspaceGraph(outlines)
    all_files = full_neighbourhood(len(outlines))
    if graph.is_ambiguous:
        return [all_files] * len(outlines)
    file_sets = graph.files_needed_by_each()
    files_by_quota: dict[str, FileSet] = defaultdict(int)
    for outline, files in zip(outlines, file_sets, strict=True):
        for quota in outline.quotas:
            files_by_quota[quota] |= files
    neighbourhood_of = cache(_SharedFacts(outlines).neighbourhood_of)
    return [
        neighbourhood_of(files | _union(files_by_quota[quota] for quota in outline.quotas))
        if graph.is_sound(outline)
        else all_files
        for outline, files in zip(outlines, file_sets, strict=True)
    ]


class _WorkspaceGraph:
    """The components of all files, named `system/name`, and for each the files upstream and downstream of it."""

    def __init__(self, outlines: Sequence[Outline]) -> None:
        self._outlines = outlines
        self._system_counts = Counter(outline.system for outline in outlines)
        self._first_file_of_system: dict[str | None, int] = {}
        for index, outline in enumerate(outlines):
            self._first_file_of_system.setdefault(outline.system, index)
        systems = {index: outlines[index] for index in self._first_file_of_system.values()}

        # Index the components. A file is one bit of a mask, and a consumer group belongs to no file.
        self._components_by_file = {
            index: _qualified_names(outline, outline.components) for index, outline in systems.items()
        }
        self._file_by_component = {
            name: 1 << index
            for index, outline in systems.items()
            for name in _qualified_names(outline, (*outline.components, WHOLE_SYSTEM))
        }
        self._file_by_component.update((group, 0) for outline in systems.values() for group in outline.groups)
        self._services = {name for outline in systems.values() for name in _qualified_names(outline, outline.services)}
        self._clients = {name for outline in systems.values() for name in _qualified_names(outline, outline.clients)}
        self._topics = {name for outline in systems.values() for name in _qualified_names(outline, outline.topics)}

        # Build the graph of the links between known components, in both directions.
        self._links = [link for outline in systems.values() for link in outline.links]
        self._links += _links_to_only_topics(self._links, systems.values())
        edges = [(link.source, target) for link in self._links for target in link.targets]
        edges = [
            (source, target)
            for source, target in edges
            if source in self._file_by_component and target in self._file_by_component
        ]
        down = Graph(self._file_by_component, edges)
        up = Graph(self._file_by_component, (edge[::-1] for edge in edges))

        # For each component, collect the files that it reaches and those that reach it.
        lowest_first = list(strongly_connected_components(down))
        self._downstream = _reachable_files(lowest_first, down, self._file_by_component)
        self._upstream = _reachable_files(lowest_first[::-1], up, self._file_by_component)
        self._upstream_of_downstream = _reachable_files(lowest_first, down, self._upstream)
        """What leads to a component, or to anything below it."""
        self._downstream_of_upstream = _reachable_files(lowest_first[::-1], up, self._downstream)
        """What a component leads to, or anything above it."""

    @property
    def is_ambiguous(self) -> bool:
        """Return whether a file with errors has a component with the name of another system.

        Then `a/b` may be an error in that file alone (no topic of broker `a`), but mean system `a` in the whole run.
        """
        unsound = (outline for outline in self._outlines if not outline.sound)
        return any(
            name in self._first_file_of_system and name != invalid.system
            for invalid in unsound
            for name in invalid.components
        )

    def is_sound(self, outline: Outline) -> bool:
        """Return whether the file has no errors, alone and when it is linked with the other files."""
        unknown_targets = [
            name for link in outline.links for name in link.targets if name not in self._file_by_component
        ]
        unresolved = (*unknown_targets, *(name for name in outline.named_topics if name not in self._topics))
        has_unique_name = self._system_counts[outline.system] == 1
        if not outline.sound or not has_unique_name:
            return False
        # An unknown name is only an error if its system is part of the run.
        return not _union(map(self._file_of, unresolved))

    def files_needed_by_each(self) -> list[FileSet]:
        """Return for each file the set of files that its results depend on, except through shared quotas."""
        file_sets = [1 << index for index in range(len(self._outlines))]
        for index, components in self._components_by_file.items():
            file_sets[index] |= _union_for(components, self._downstream) | _union_for(components, self._upstream)
        file_sets = _add_needs(file_sets, (*self._needs_from_links(), *self._needs_from_large_flows()))
        return _add_needs(
            file_sets, (*self._needs_from_shared_losses(file_sets), *self._needs_across_regions(file_sets))
        )

    def _needs_from_links(self) -> Iterator[tuple[FileSet, FileSet]]:
        """Yield bit masks of (files, files that they also depend on) for each link and each cycle of calls."""
        for link in self._links:
            yield from self._needs_from_link(link)
        calls = ((link.source, target) for link in self._links if link.is_call for target in link.targets)
        for cycle in cyclic_components(Graph((), calls)):
            # The first caller of a cycle decides where paths through it are cut, so all callers depend on each other.
            upstream = _union_for(cycle, self._upstream)
            yield upstream, upstream

    def _needs_from_link(self, link: OutlineEdge) -> Iterator[tuple[FileSet, FileSet]]:
        """Yield bit masks of (files, files that they also depend on) if checks look beyond the link's two ends."""
        source_file = self._file_of(link.source)
        needed_by_callers = source_file | self._downstream_of_upstream.get(link.source, 0)
        if link.fans_out:  # it is compared with the whole latency of the flows above it
            yield source_file, needed_by_callers
        if link.source in self._clients:  # a client is weighed by the SLOs of its target's other callers
            yield self._downstream[link.source], _union_for(link.targets, self._upstream)

        depends_on_other_load = not link.plain or (link.is_call and not self._services.issuperset(link.targets))
        if not depends_on_other_load:
            return
        affected_files = source_file | _union_for(link.targets, self._downstream)
        if affected_files.bit_count() > 1:
            other_senders = _union_for(link.targets, self._upstream_of_downstream)
            yield affected_files, source_file | other_senders | self._downstream.get(link.source, 0)
            if len(link.targets) > 1:  # after an outage, the load on one target depends on what else fails
                yield affected_files, needed_by_callers

    def _needs_from_large_flows(self) -> Iterator[tuple[FileSet, FileSet]]:
        """Yield (file, files that also use its dependencies) for each file whose flows reach very many components.

        To save time, such flows are analysed together with others, so their results depend on those.
        """
        for index, components in self._components_by_file.items():
            downstream = chosen(self._outlines, _union_for(components, self._downstream))
            size = sum(outline.size for outline in downstream)
            entries = sum(outline.entries for outline in downstream)
            if is_followed_with_others(size, entries):
                yield 1 << index, _union_for(components, self._upstream_of_downstream)

    def _needs_across_regions(self, file_sets: Sequence[FileSet]) -> Iterator[tuple[FileSet, FileSet]]:
        """Yield (file, all that its callers in other regions depend on) for each single-region component."""
        files_by_regions: dict[tuple[str, ...], FileSet] = defaultdict(int)
        for index, outline in enumerate(self._outlines):
            for regions in outline.regions:
                files_by_regions[regions] |= 1 << index
        for index, components in self._components_by_file.items():
            for region in (regions[0] for regions in self._outlines[index].regions if len(regions) == 1):
                elsewhere = _union(files for regions, files in files_by_regions.items() if region not in regions)
                remote_callers = _union_for(components, self._upstream) & elsewhere
                yield 1 << index, _union(chosen(file_sets, remote_callers))

    def _needs_from_shared_losses(self, file_sets: Sequence[FileSet]) -> Iterator[tuple[FileSet, FileSet]]:
        """Yield bit masks of (callers' files, files that a system depends on) if an outage there may hurt them.

        Such a loss is a single point of failure, or a region whose loss exceeds an error budget of the caller.
        """
        region_losses = self._region_losses()
        for index, components in self._components_by_file.items():
            outline = self._outlines[index]
            dependencies = file_sets[index]
            hurt_files = _union(over_budget for exposed, over_budget in region_losses if exposed & dependencies)
            callers = _union_for(components, self._upstream)
            yield callers & hurt_files, dependencies
            callers_of_single_points = _union_for(_qualified_names(outline, outline.single_points), self._upstream)
            yield callers_of_single_points, dependencies

    def _region_losses(self) -> list[tuple[FileSet, FileSet]]:
        """Return two bit masks for each region outage: the files it applies to, and those whose budget it uses up."""
        files_by_loss: dict[Failure, FileSet] = defaultdict(int)
        files_by_budget: dict[Budget, FileSet] = defaultdict(int)
        for index, outline in enumerate(self._outlines):
            # A region's declared availability counts in all systems.
            files_by_loss.update(dict.fromkeys(outline.stated_regions, _ALL_FILES))
            if outline.region_loss is not None:
                files_by_loss[outline.region_loss] |= 1 << index
            for budget in outline.budgets:
                files_by_budget[budget] |= 1 << index
        losses = []
        for loss, exposed in files_by_loss.items():
            over_budget = _union(files for budget, files in files_by_budget.items() if budget.spent(loss) >= 1)
            losses.append((exposed, over_budget))
        return losses

    def _file_of(self, component: str) -> FileSet:
        """Return the bit of the file with the system of `system/name`, even if it has no such component; else 0."""
        system, slash, _ = component.partition("/")
        return 1 << self._first_file_of_system[system] if slash and system in self._first_file_of_system else 0


def _links_to_only_topics(links: Sequence[OutlineEdge], outlines: Iterable[Outline]) -> list[OutlineEdge]:
    """For each call, flow or gateway that sends to a broker with just one topic, return a link to that topic."""
    topics = (name for outline in outlines for name in _qualified_names(outline, outline.only_topics))
    topic_of = {topic.rpartition("/")[0]: topic for topic in topics}
    publishes = {(link.source, link.targets[0]) for link in links if link.plain and not link.is_call}
    added = []
    for link in links:
        is_publish_or_consume = link.plain and not link.is_call
        if is_publish_or_consume:
            continue
        for broker in link.targets:
            if broker not in topic_of:
                continue
            already_publishes = (link.source, topic_of[broker]) in publishes
            is_own_topic = link.source.rpartition("/")[0] == broker
            if not already_publishes and not is_own_topic:
                added.append(OutlineEdge(link.source, (topic_of[broker],), plain=False))
    return added


def _qualified_names(outline: Outline, components: Iterable[str]) -> list[str]:
    """Return the component names as `system/name`."""
    return [f"{outline.system}/{name}" for name in components]


def _reachable_files(
    order: Iterable[Sequence[str]], graph: Graph[str], direct: Mapping[str, FileSet]
) -> dict[str, FileSet]:
    """Return for each component the union of its `direct` files and those of all components that it leads to.

    `order` must list the reached components first, and the members of a cycle together.
    """
    reachable: dict[str, FileSet] = {}
    for members in order:
        files = 0
        for member in members:
            files |= direct[member]
            for successor in graph.successors(member):
                files |= reachable.get(successor, 0)
        for member in members:
            reachable[member] = files
    return reachable


def _add_needs(file_sets: Sequence[FileSet], needs: Iterable[tuple[FileSet, FileSet]]) -> list[FileSet]:
    """Return the file sets with each (readers, needed) pair applied: every reader also depends on `needed`."""
    widened = list(file_sets)
    for readers, needed in set(needs):
        for reader in chosen(range(len(file_sets)), readers):
            widened[reader] |= needed
    return widened


def _union_for(components: Iterable[str], files: Mapping[str, FileSet]) -> FileSet:
    """Return the union of the file sets of these components."""
    return _union(files.get(component, 0) for component in components)


def _union(sets: Iterable[FileSet]) -> FileSet:
    """Return the union of the file sets."""
    return reduce(or_, sets, 0)


class _SharedFacts:
    """The facts that systems share without a reference, and the files that set them.

    If facts contradict each other, the first or the last wins. So the first and the last file that set a fact can
    represent all files.
    """

    def __init__(self, outlines: Sequence[Outline]) -> None:
        self._names = [{name for name, _ in outline.facts} for outline in outlines]
        self._facts_by_name: dict[str, list[tuple[str, int]]] = defaultdict(list)
        seen_systems: set[str | None] = set()
        for index, outline in enumerate(outlines):
            for name, fact in outline.facts:
                # A second system of the same name isn't linked, so only the credentials in its text matter.
                if outline.system not in seen_systems or fact == CREDENTIALS:
                    self._facts_by_name[name].append((fact, index))
            seen_systems.add(outline.system)
        self._cached_witnesses = cache(self._witnesses_and_digest)

    def neighbourhood_of(self, file_set: FileSet) -> Neighbourhood:
        """Return these files' neighbourhood, with the run-wide facts that they use, such as a region's values.

        Its witnesses are the files that have to be linked too, because they declare those facts.
        """
        files = chosen(range(len(self._names)), file_set)
        names = sorted({ALL_SYSTEMS}.union(*(self._names[index] for index in files)))
        witnessed = [self._cached_witnesses(name) for name in names]
        witnesses = frozenset(index for witness_files, _ in witnessed for index in witness_files)
        return Neighbourhood(frozenset(files), witnesses, tuple(facts for _, facts in witnessed))

    def _witnesses_and_digest(self, name: str) -> tuple[set[int], str]:
        """Return the first and last file that set each fact of this name, and a digest of these facts in order."""
        facts_with_files = self._facts_by_name[name]
        last_file_of = dict(facts_with_files)
        first_file_of = dict(reversed(facts_with_files))
        # Every system declares the fact SYSTEM, so its first and last file differ if the run has several.
        has_several_systems = [first_file_of[SYSTEM] != last_file_of[SYSTEM]] if SYSTEM in last_file_of else []
        witnesses = {*first_file_of.values(), *last_file_of.values()}
        return witnesses, digest((name, list(first_file_of), list(last_file_of), has_several_systems))
