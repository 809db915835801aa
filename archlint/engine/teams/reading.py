"""Reads the manifests of a run: its own, and those of the other systems that are linked to them."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import accumulate

from msgspec.structs import replace

from archlint.engine.findings.other_systems import NO_OTHERS, OtherSystem, OtherSystems, UnreadSystem
from archlint.engine.linting import load_catalogue
from archlint.engine.registry.registry import Registry
from archlint.engine.request import Imports, Request
from archlint.engine.teams.links import (
    DescribedSystem,
    first_of_each_name,
    joined_with,
    one_of_each_system,
    renamed_systems,
)
from archlint.engine.teams.paths import exclusions, manifests_in, other_paths
from archlint.engine.teams.repository import RepositoryManifests
from archlint.engine.texts import join_with_files, read_sources
from archlint.files.discovery import NoteCallback, Source, ignore_note
from archlint.files.errors import NoManifestError, UsageError
from archlint.files.live_manifests import is_live
from archlint.system.workspace import link
lazy from archlint.engine.registry.read_settings import settings_of_plugins
lazy from archlint.engine.teams.copies import describe_copy, missing_settings, plain_copy, why_invalid

_VALIDATED_BYTES = 50_000
"""How much of the copies without a link is validated, only to name the broken ones. That takes about 0.05 s."""


def read_with_others(
    request: Request, note: NoteCallback = ignore_note, *, with_copies: bool = True, registry: Registry | None = None
) -> tuple[Request, list[Source]]:
    """Return the request with its `others`, and the manifests to link: the team's own, then the copies.

    With `--new-since`, a linked manifest of the repository counts as the team's own if the change touches it.
    Without `with_copies`, the paths of `others` are not read. `registry` has the checks that will run.
    """
    request, sources = _own_or_deleted_manifests(request, note)
    if request.stand_in is not None:
        return request, sources

    # Find the manifests, in this repository or in `others`, that references link with the team's own.
    own = list(map(DescribedSystem, sources))
    repository = RepositoryManifests(request, own)
    copies, unread_paths = _named_copies(request, own) if with_copies else ([], [])
    own_systems = [*own, *repository.own_in_base]
    candidates = list(first_of_each_name((*repository.siblings, *copies), (manifest.name for manifest in own_systems)))
    linked = joined_with(own_systems, candidates, DescribedSystem.refers_to)

    changed = [manifest for manifest in linked if repository.is_touched(manifest)]
    if changed:
        request = replace(request, paths=(*(request.paths or (os.curdir,)), *(manifest.file for manifest in changed)))
        own += changed

    # Read the unchanged ones as plain copies, and record the systems that are missing or broken.
    unchanged = [manifest for manifest in linked if manifest not in changed]
    others = _read_linked(unchanged, own, repository, request, registry)
    removed = tuple(repository.removed_systems([*own, *linked]))
    known_names = {manifest.name for manifest in (*own, *linked, *repository.own_in_base)}
    absent = _absent_systems(own, linked, known_names, request)
    unlinked_copies = (manifest for manifest in candidates if manifest not in linked and manifest in copies)
    unread = (*unread_paths, *others.unread, *absent, *_broken_copies(unlinked_copies))

    # Record how the team's own manifests relate to the others.
    used = _references_of([*own, *repository.own_in_base] if linked else [])
    renamed = tuple(renamed_systems(repository.own_in_base, own, linked)) if linked else ()
    shares_repository = request.revision is not None and len(own) + len(repository.siblings) > 1
    has_teams = bool(copies or unread_paths) or shares_repository
    others = replace(others, unread=unread, removed=removed, used=used, has_teams=has_teams, renamed=renamed)
    others = _with_touched_files(others, [*own, *linked], repository)
    sources = [*(manifest.source for manifest in own), *others.copies, *(system.stub for system in removed)]
    return replace(request, others=others), sources


def _own_or_deleted_manifests(request: Request, note: NoteCallback) -> tuple[Request, list[Source]]:
    """Like `own_manifests`, but allow a change to delete the last manifest, because others may still use its system."""
    try:
        return own_manifests(request, note)
    except NoManifestError:
        if not (RepositoryManifests(request, ()).own_in_base and other_paths(request, ())):
            raise
    return own_manifests(replace(request, allow_empty=True), note)


def own_manifests(request: Request, note: NoteCallback = ignore_note) -> tuple[Request, list[Source]]:
    """Return the request with the paths of `others` excluded, and the manifests that it then finds."""
    request = _excluding_others(request, ())
    sources = read_sources(request, note)
    # The configurations of these manifests may list more paths in `others`. If so, search again without them.
    narrower = _excluding_others(request, [source.name for source in sources])
    if narrower.exclude == request.exclude:
        return request, sources
    return narrower, read_sources(narrower)


def _references_of(manifests: Iterable[DescribedSystem]) -> frozenset[str]:
    return frozenset(reference for manifest in manifests for reference in manifest.references or ())


def _excluding_others(request: Request, manifests: Sequence[str]) -> Request:
    """Return the request with the paths of other teams' systems excluded from its search for manifests."""
    paths = other_paths(request, manifests)
    if paths and (revision := request.revision) and revision.commit:
        # A change must not hide the team's existing files by listing them in `others`.
        old_paths = other_paths(request.with_side(may_choose_inputs=False), manifests)
        paths = [other for other in paths if other in old_paths or not revision.holds(other.path)]
    rules = exclusions(paths, request)
    return replace(request, exclude=tuple(dict.fromkeys((*rules, *request.exclude))))


def _named_copies(request: Request, own: Sequence[DescribedSystem]) -> tuple[list[DescribedSystem], list[UnreadSystem]]:
    """Return the manifests found in the `others` paths, and an `UnreadSystem` for each path without any."""
    files = frozenset(manifest.file for manifest in own)
    copies: list[DescribedSystem] = []
    unread = []
    for path in {other.path: other for other in other_paths(request, sorted(files))}.values():
        result = manifests_in(path)
        if isinstance(result, UnreadSystem):
            unread.append(replace(result, linked_to=files, is_path=True))  # any system may be in there
        else:
            copies += one_of_each_system(map(DescribedSystem, result))
    return copies, unread


def _read_linked(
    linked: Sequence[DescribedSystem],
    own: Sequence[DescribedSystem],
    repository: RepositoryManifests,
    request: Request,
    registry: Registry | None,
) -> OtherSystems:
    """Return plain copies of the linked manifests, along with the reason for each one that can't be read."""
    if not linked:
        return NO_OTHERS
    # No configuration applies to another team's checkout: not theirs, and not ours.
    checkout_request = Request(request.today, cache=request.cache)
    sibling_request = replace(
        checkout_request,
        configurations=request.configurations,
        exclude=request.exclude,
        environment=request.environment,
    )
    catalogue = load_catalogue(request)
    plugin_settings = _settings_read_by_plugins(registry)

    copies = []
    descriptions = []
    unread = []
    for manifest in linked:
        is_sibling = manifest in repository.siblings
        read_request = replace(sibling_request, tree=request.tree) if is_sibling else checkout_request
        copy = plain_copy(manifest, read_request, plugin_settings)
        # A copy that lacks settings for a plugin is still used, but is also reported as not fully read.
        problem = copy if isinstance(copy, UnreadSystem) else missing_settings(manifest, plugin_settings)
        if problem:
            unread.append(_with_links(problem, manifest, [*own, *repository.own_in_base], linked))
        if isinstance(copy, UnreadSystem):
            continue
        copies.append(copy)
        descriptions.append(
            OtherSystem(manifest.name) if is_sibling else describe_copy(manifest, request.today, catalogue)
        )
    return OtherSystems(tuple(copies), tuple(descriptions), tuple(unread), replaced=repository.base_files_of(linked))


def _settings_read_by_plugins(registry: Registry | None) -> dict[str, str]:
    """Map each `settings` key that a plugin or custom rule may read to a description of that reader."""
    if registry is None or not registry.distributions:
        return {}
    return settings_of_plugins(registry)


def _with_links(
    unread: UnreadSystem, manifest: DescribedSystem, own: Sequence[DescribedSystem], linked: Sequence[DescribedSystem]
) -> UnreadSystem:
    """Return `unread` with the references that connect its manifest to the team's own."""
    connected = [manifest, *joined_with([manifest], [*own, *linked], DescribedSystem.mentions)]
    # If it's unclear which of several files describes the system, the references of all of them count.
    candidates = [manifest, *manifest.twins] if manifest.is_ambiguous else [manifest]
    own_files = frozenset(other.file for other in connected if other in own)
    calling_systems = frozenset(user.name for user in _with_users([manifest], linked))
    is_unparsable = any(candidate.references is None for candidate in candidates)
    references = None if is_unparsable else _references_of(candidates)
    return replace(unread, linked_to=own_files, reached_through=calling_systems, uses=references)


def _absent_systems(
    own: Sequence[DescribedSystem], linked: Sequence[DescribedSystem], known: set[str], request: Request
) -> Iterator[UnreadSystem]:
    """Yield the systems that a manifest of the run refers to, and that no manifest describes."""
    users_by_absent_system: dict[str, list[DescribedSystem]] = {}
    for manifest in (*own, *linked):
        if manifest.may_refer_beyond(known) and manifest.loaded.manifest is not None:
            for name in sorted(manifest.referred - known):
                if manifest not in own or not _is_drafted_broker(name, manifest, request):
                    users_by_absent_system.setdefault(name, []).append(manifest)
    for name, direct_users in users_by_absent_system.items():
        all_users = _with_users(direct_users, [*own, *linked])
        own_files = frozenset(manifest.file for manifest in all_users if manifest in own)
        other_systems = frozenset(manifest.name for manifest in all_users if manifest not in own)
        reason = f"'{direct_users[0].name}' uses this system, but its manifest wasn't read"
        yield UnreadSystem(
            name, reason, "add its export or folder to `others`, or pass it with `--others`", own_files, other_systems
        )


def _with_users(start: Sequence[DescribedSystem], manifests: Sequence[DescribedSystem]) -> list[DescribedSystem]:
    """Return `start`, and all manifests whose requests may reach one of these."""
    users = list(start)
    # The list grows during the loop, so indirect users are found too.
    for used in users:
        users += [other for other in manifests if other not in users and other.mentions(used.name)]
    return users


def _is_drafted_broker(name: str, manifest: DescribedSystem, request: Request) -> bool:
    """Return whether `name` looks like another system, but is a broker in a live manifest's deployment files."""
    if is_live(manifest.source):
        with suppress(UsageError):
            # Use a fresh import cache, because a comparison must read the base into the shared one first.
            joined, _ = join_with_files(manifest.loaded, replace(request.with_side(revision=None), imports=Imports()))
            return name not in link([joined]).absent
    return False


def _broken_copies(unlinked: Iterable[DescribedSystem]) -> Iterator[UnreadSystem]:
    """Yield the invalid unlinked copies. Past `_VALIDATED_BYTES`, only those that seem broken are validated."""
    copies = list(unlinked)
    if not copies:
        return
    running_totals = accumulate(len(copy.source.content) for copy in copies)
    for copy, bytes_so_far in zip(copies, running_totals, strict=True):
        seems_broken = copy.stated_name is None or "\narchlint: 1" not in copy.text
        if (seems_broken or bytes_so_far <= _VALIDATED_BYTES) and (unread := why_invalid(copy)):
            yield unread


def _with_touched_files(
    others: OtherSystems, manifests: Sequence[DescribedSystem], repository: RepositoryManifests
) -> OtherSystems:
    """Return `others` with the files that the change touches, and the manifest whose settings each other file gets."""
    touched = [manifest for manifest in manifests if repository.is_touched(manifest)]
    deleted = [old for old in repository.own_in_base if all(old.file != manifest.file for manifest in manifests)]
    settings_from, joined = _files_linked_to_touched(touched, manifests, repository)
    for old in (*deleted, *(DescribedSystem(system.old) for system in others.removed)):
        joined.update(other.file for other in joined_with([old], manifests, DescribedSystem.mentions))

    # A copy never has its own configuration. If no touched manifest is linked to it, it uses the first manifest's.
    copies = {copy.name for copy in others.copies} | {system.stub.name for system in others.removed}
    default_manifest = manifests[0].file if manifests else "archlint.yaml"
    settings_from = dict.fromkeys(sorted(copies), default_manifest) | settings_from
    return replace(
        others,
        touched=frozenset(manifest.file for manifest in (*touched, *deleted)),
        joined=frozenset(joined),
        settings_from=tuple(settings_from.items()),
    )


def _files_linked_to_touched(
    touched: Sequence[DescribedSystem], manifests: Sequence[DescribedSystem], repository: RepositoryManifests
) -> tuple[dict[str, str], set[str]]:
    """Find the files that references connect with the manifests that a change touches.

    Return the touched manifest whose settings each untouched file gets, and the set of all connected files.
    """
    settings_from: dict[str, str] = {}
    connected: set[str] = set()
    for manifest in touched:
        if manifest.file in connected:
            continue
        linked = joined_with(repository.versions(manifest), manifests, DescribedSystem.mentions)
        for other in linked:
            settings_from[other.file] = manifest.file
            connected.update((other.file, manifest.file))
    for manifest in touched:
        settings_from.pop(manifest.file, None)
    return settings_from, connected
