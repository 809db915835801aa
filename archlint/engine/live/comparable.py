"""Imports deployment files so that two revisions can be compared: at the same paths, for the same environment."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Sequence

from msgspec.structs import replace

from archlint.engine.memory import memory_for
from archlint.engine.request import Request
from archlint.files.boundary import root_of
from archlint.files.discovery import STANDARD_INPUT
from archlint.files.errors import UsageError
from archlint.files.import_cache import Memory
from archlint.files.paths import relative_path
from archlint.files.revision import Revision
from archlint.files.tree import Tree
from archlint.importers.drafting.draft import Remark
from archlint.importers.importing import Imported, SourceRequest, import_sources
from archlint.importers.selection.environments import PRODUCTION
from archlint.importers.selection.record import Choice
from archlint.production.programs import image_path


def import_comparable(
    request: Request, sources: Sequence[SourceRequest], objective: str | None, choice: Choice, base: Imported | None
) -> Imported:
    """Import the deployment files from the request's tree, so that the result is comparable with `base`.

    `base` is the import of the same sources and options at the base revision, if the run has one.
    """

    def read(sources: Sequence[SourceRequest], choice: Choice) -> Imported:
        """Import these sources, or reuse the older import if none of the files that it read has changed."""
        stdin = request.stdin if request.stand_in else None
        tree = request.tree
        if base is not None and base.question == (list(sources), choice) and base.reads.holds_for(tree):
            base.reads.tree = tree  # what is read from now on is for the head revision
            return base
        memory = _memory_of_comparison(request) or memory_for(request)
        known_files = [file for imported in request.imports.by_question.values() for file in imported.files]
        imported = import_sources(
            sources, stdin=stdin, objective=objective, exclude=request.exclude, choice=choice, tree=tree, memory=memory,
            known=known_files,
        )  # fmt: skip
        imported.reads.is_repeatable &= not choice.unapplied  # these come from the other revision
        return imported

    revision = request.revision
    if revision is None or not revision.commit:
        return read(sources, choice)
    if request.is_base:
        values = tuple(filter(revision.tree.has, choice.values))
        var_files = tuple(filter(revision.tree.has, choice.var_files))
        base_sources = _sources_at_revision(sources, revision)
        try:
            return read(base_sources, replace(choice, values=values, var_files=var_files))
        except UsageError:  # the environment is new
            return read([], Choice())
    imported = read(sources, choice)
    notes = []

    old = _guesses_to_keep(base or imported, imported)
    new = _has_source(imported)
    if any(old[name] != new[name] for name in old if name in new):
        choice = replace(choice, had_source=tuple(old.items()))
        imported = read(sources, choice)

    # If only one revision has a production environment, read the head again with the environment that the base used.
    before = base and base.inventory
    after = imported.inventory
    if before and after and before.has_deployment and before.is_production != after.is_production:
        environment = PRODUCTION if before.is_production else before.environments[0]
        notes.append(
            f"comparing environment '{environment}' to match {revision.name}; runs without --new-since use another one"
        )
        imported = read(sources, replace(choice, environment=environment))
        imported = replace(imported, inventory=imported.inventory and replace(imported.inventory, is_chosen=False))
    if notes or choice.had_source:
        imported.reads.is_repeatable = False  # the result depends on the base revision too
    return replace(imported, remarks=(*imported.remarks, *(Remark("note", note) for note in notes)))


def _guesses_to_keep(base: Imported, head: Imported) -> dict[str, bool]:
    """Return which workloads had a source folder, if a new tag or a new or removed workload may sway that guess."""
    old = _has_source(base)
    if old.keys() != _has_source(head).keys():
        return old
    if not _has_new_tag(base, head):
        return {}
    # Unless the base's folder was unclear, a workload may get one that the change adds.
    was_unclear = any(remark.kind == "tied-source" for remark in base.remarks)
    return {name: had_source for name, had_source in old.items() if had_source or was_unclear}


def _has_source(imported: Imported) -> dict[str, bool]:
    production = imported.production
    return {program.component: program.component in production.built_here for program in production.programs}


def _has_new_tag(base: Imported, head: Imported) -> bool:
    images = {program.component: program.image for program in base.production.programs}
    pairs = ((images.get(program.component, ""), program.image) for program in head.production.programs)
    return any(old != new and image_path(old) == image_path(new) for old, new in pairs)


def _sources_at_revision(sources: Sequence[SourceRequest], revision: Revision) -> list[SourceRequest]:
    """Return the sources with the paths that they had at the base revision, without those that didn't exist."""
    base_sources = []
    for source in sources:
        base_paths = [_path_at_revision(path, revision) for path in source.paths]
        if existing_paths := tuple(filter(None, base_paths)):
            base_sources.append(SourceRequest(source.source, existing_paths))
    return base_sources


def _memory_of_comparison(request: Request) -> Memory | None:
    """Return the memory of the earlier imports of a comparison, or None.

    With it, a release that is alike in several revisions or productions is rendered once.
    """
    earlier = request.imports.by_question.values() if request.revision else ()
    return next((imported.memory for imported in earlier), None)


def import_key(sources: Sequence[SourceRequest], choice: Choice, tree: Tree) -> object:
    """Return a cache key for an import: its sources, its choice of production, and the roots of their repositories."""
    # The roots are added because no tree has them: only a `.git` shows them.
    paths = (
        *(path for source in sources for path in source.paths),
        *choice.charts,
        *(path for _, path in choice.folders),
    )
    return list(sources), choice, [root_of(path, tree=tree) for path in paths]


def _path_at_revision(path: str, revision: Revision) -> str | None:
    """Return the path that a file or folder had at the base revision, following a moved folder.

    Return None if git does not have it, such as a plan that a pipeline has written: all in it is new.
    """
    if path == STANDARD_INPUT:
        raise UsageError("standard input has no git history to compare with; pass file paths, or omit --new-since")
    if revision.holds(path):
        return path
    # The folder has moved if at least half of its files were deleted at the same relative paths in another folder.
    folder = revision.now.real(path)
    deleted = [changed for changed in revision.changed if not revision.now.has(changed)]
    inner_paths = {
        changed[len(folder) :] for changed in revision.changed if changed.startswith(os.path.join(folder, ""))
    }
    matches_by_folder: Counter[str] = Counter()
    for deleted_path in deleted:
        for index, character in enumerate(deleted_path):
            if character == os.sep and deleted_path[index:] in inner_paths:
                matches_by_folder[deleted_path[:index]] += 1
    if not matches_by_folder:
        return None
    old_folder, matches = matches_by_folder.most_common(1)[0]
    return relative_path(old_folder) if 2 * matches >= len(inner_paths) else None
