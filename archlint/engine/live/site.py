"""Names the project and the production of a draft, the same for each way of choosing them."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Iterator, Sequence

from archlint.engine.findings.sites import Site
from archlint.engine.live.joining import JoinedManifest
from archlint.files.boundary import root_of
from archlint.files.discovery import STANDARD_INPUT
from archlint.files.inventory import Contents
from archlint.files.paths import relative_path
from archlint.importers.importing import SourceRequest
from archlint.importers.selection.environments import WantedEnvironment, is_same_production, naming_words, read_path
from archlint.importers.selection.productions import is_stage
from archlint.importers.selection.record import Choice
from archlint.importers.selection.unreadable import has_reader
from archlint.manifest.layers import FROM
from archlint.system.build import COMPONENT_SECTIONS


def site_of(draft: JoinedManifest) -> Site:
    """Return the project and production environment that a draft was read for, with its read and unread files.

    With `--from`, no manifest is written, so the project, source and objective come from the command line.
    """
    assert draft.imported.question is not None
    sources, choice = draft.imported.question
    contents = draft.imported.inventory or Contents()
    paths = tuple(path for source in sources for path in source.paths if path != STANDARD_INPUT)
    project = os.path.dirname(draft.manifest.name) or os.curdir
    files = list(_files_of_production(draft, contents))
    named_by_files = "" if draft.is_written else _name_from_files(sources, choice)
    production = _chosen_name(choice) or named_by_files or _name_of_read(contents, choice.environment)
    others = _other_productions(contents, choice)
    chosen = named_by_files or _requested_name(choice, contents, files) or _name_from_paths(paths, draft)
    return Site(
        project=project if draft.is_written or not paths else paths[0],
        manifest=draft.manifest.name,
        source="" if draft.is_written else " ".join(sorted({source.source for source in sources})),
        objective="" if draft.is_written else draft.imported.objective or "",
        paths=paths or (project,),
        production=production,
        chosen_environment=chosen,
        is_default=not named_by_files and _is_default(draft, choice, contents),
        other_productions=others,
        other_environments=tuple(dict.fromkeys((*others, *contents.other_environments))),
        files=(draft.manifest.name, *files) if draft.is_written else tuple(files),
        unread_parts=tuple(sorted({part.entry.path for part in draft.imported.unread_parts})),
        unread_part_ids=tuple(sorted({part.id for part in draft.imported.unread_parts})),
        missing_parts=tuple(dict.fromkeys(entry.path for entry in contents.of("unread") if has_reader(entry))),
        whole_components=tuple(_whole_components(draft)),
    )


def _chosen_name(choice: Choice) -> str:
    """Return the name under which the gate has chosen one production or variant, or ""."""
    if choice.production and choice.environment not in (None, choice.production):
        return f"{choice.production}/{choice.environment}"
    return choice.production


def _requested_name(choice: Choice, contents: Contents, files: Sequence[str]) -> str:
    """Return the environment that was read for `--env`, `env` or the values files of `from`, or ""."""
    requested = choice.environment
    if requested is None:
        return _name_from_files((), choice) if contents.is_chosen else ""
    # Never claim to have checked an environment that nothing is named after.
    is_found = any(map(WantedEnvironment(requested).is_named_by, (*contents.environments, *files)))
    if is_found and requested not in WantedEnvironment().spellings:
        return requested
    return _name_of_read(contents, requested) if contents.environments else ""


def _name_from_paths(paths: Sequence[str], draft: JoinedManifest) -> str:
    """Return the environment that all paths are in, such as `prod-us` for `envs/prod-us`, or ""."""
    tree = draft.imported.reads
    names = set()
    for path in paths:
        # The folders above the repository say nothing about its environments.
        inner_path = relative_path(tree.real(path), root_of(path, tree=tree))
        label = read_path(inner_path).label
        names.add(label.name if label and (label.is_certain or not label.is_usual) else "")
    return names.pop() if len(names) == 1 else ""


def _name_from_files(sources: Sequence[SourceRequest], choice: Choice) -> str:
    """Return a name for what the files of the command line choose: `prod-us` for `--values values-prod-us.yaml`."""
    # The paths after a source's first may override it, as `compose.prod.yaml` does.
    layers = [path for source in sources for path in source.paths[1:] if _names_environment(path)]
    words = [word for file in (*layers, *choice.values, *choice.var_files) for word in _words_of_file(file)]
    if words and choice.environment:
        words = [*naming_words(choice.environment), *words]
    return "-".join(dict.fromkeys(words))


def _names_environment(path: str) -> bool:
    label = read_path(os.path.basename(path)).label
    return label is not None and label.is_certain


def _words_of_file(file: str) -> tuple[str, ...]:
    """Return the words that tell a file of values from its siblings: those of its name, or else of its folder."""
    folder, name = posixpath.split(os.path.normpath(file).replace(os.sep, "/"))
    label = read_path(folder).label
    of_folder = naming_words(label.name) if label else ()
    return (*of_folder, *naming_words(name)) or naming_words(posixpath.basename(folder))


def _name_of_read(contents: Contents, requested: str | None) -> str:
    """Return the name of the environment that was read, as the repository spells it if it does."""
    environments = contents.environments
    # Of several productions, a run reads the first.
    for productions in contents.productions:
        if productions.others or len(environments) > 1:
            return productions.first
    if requested is None:
        return environments[0] if environments else ""
    # A variant such as `shop/prod-us` is listed as just `shop`, so it keeps the requested name.
    if len(environments) == 1 and not requested.startswith(f"{environments[0]}/"):
        return environments[0]
    return next((name for name in environments if is_same_production(name, requested)), requested)


def _other_productions(contents: Contents, choice: Choice) -> tuple[str, ...]:
    if choice.production:
        return choice.other_productions
    if contents.productions:
        return tuple(contents.other_productions)
    # Once the user has chosen, the search no longer tells productions from stages.
    return tuple(name for name in contents.other_environments if not is_stage(name))


def _is_default(draft: JoinedManifest, choice: Choice, contents: Contents) -> bool:
    """Return whether a run without `--env` reads the same production."""
    if choice.production:  # the gate has picked one of several productions
        return False
    from_field = (draft.manifest.data or {}).get(FROM)
    manifest_environment = from_field.get("env") if isinstance(from_field, dict) else None
    default = manifest_environment or choice.configured_environment
    if choice.environment == default:
        return True
    if default is None and choice.environment in WantedEnvironment().spellings:  # `prod`, `production` and so on
        return True
    return contents.is_production and not _other_productions(contents, choice)


def _files_of_production(draft: JoinedManifest, contents: Contents) -> Iterator[str]:
    """Yield the files that were read, except those that the search only opened to set them aside."""
    # An entry with a subject is only about a part of its file.
    roles = {entry.path: entry.role for entry in contents.listed if not entry.subject}
    roles |= {entry.path: entry.role for entry in contents.of("deploys", "describes")}
    drawn_from = {file.name for file in draft.imported.drawn_from}
    for name in draft.files:
        # A file without a role has that of its nearest folder.
        path = name
        while path not in roles and posixpath.dirname(path) != path:
            path = posixpath.dirname(path)
        if name in drawn_from or roles.get(path, "deploys") in ("deploys", "describes"):
            yield name


def _whole_components(draft: JoinedManifest) -> Iterator[str]:
    """Yield the components that are declared on a line which feeds no unread part."""
    unread = [part for part in draft.imported.unread_inputs if not part.is_modelled]
    for path, origin in draft.finished.origins.items():
        if len(path) == 2 and path[0] in COMPONENT_SECTIONS:
            location = os.path.realpath(origin.file.name) if unread else ""
            if not any(part.path == location and part.has_any({origin.place.line}) for part in unread):
                yield str(path[1])
