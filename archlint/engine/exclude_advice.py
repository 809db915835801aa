"""Builds the one `exclude` line that skips unread files or parts and keeps the existing patterns."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Sequence
from glob import escape as escape_wildcards
from pathlib import Path

from archlint.engine.configuration.search import NO_CONFIGURATION, Configuration, ConfiguredValue
from archlint.engine.findings.scope import includes_folder
from archlint.files.discovery import is_manifest, shown_path
from archlint.files.gitignore import TrackedExclusion
from archlint.files.inventory import is_excluded_part
from archlint.files.paths import relative_path
from archlint.files.shell import shell_words
lazy from archlint.engine.request import Request

_ALTERED_BY_REPORTS = re.compile(r"`|(?<= ) |[^\S ]|(?<=#)#|[\x7f-\x9f]")
"""Characters that a report would collapse, escape or take for the end of a code span."""


def exclude_advice(paths: Sequence[str], inputs: Iterable[str], request: Request) -> dict[str, str]:
    """Return how to skip each file without excluding any of the run's `inputs`. All paths are absolute."""
    configuration = _current_configuration(request)
    exclusion = TrackedExclusion(configuration.exclusion())
    missing = [path for path in paths if not exclusion.leaves_out_path_or_parent(path)]
    # The base commit's configuration decides, so a pattern that this change adds has no effect yet.
    advice = dict.fromkeys(paths, "The new `exclude` skips it once this change is merged")
    in_use = {os.getcwd(), *(str(folder) for path in inputs for folder in Path(path).parents)}
    targets = sorted({_file_or_folder(path, in_use) for path in missing})
    instruction = None if request.overrides_exclude else _configuration_edit(targets, configuration)
    instruction = instruction or _command_line_instruction(targets, configuration)
    return advice | dict.fromkeys(missing, f"To skip it permanently, {instruction}. That also hides later risks in it")


def roles_advice(paths: Iterable[str], role: str, request: Request) -> str:
    """Return the instruction to give a role to exactly these files or folders. The paths are absolute."""
    files = _current_configuration(request).files
    folder = files[-1].folder if files else os.getcwd()
    table = ".".join((*files[-1].table, "roles")) if files else "roles"
    lines = " and ".join(f'`{_toml_string(_pattern(path, folder))} = "{role}"`' for path in dict.fromkeys(paths))
    return f"add {lines} under `[{table}]` in {shown_path(files[-1].path) if files else 'archlint.toml'}"


def how_to_exclude_parts(parts: Sequence[str], request: Request) -> str:
    """Return how to skip the unread parts with these IDs. The rest of their files is still checked."""
    configuration = _current_configuration(request)
    subject = "this" if len(parts) == 1 else "these"
    missing = [part for part in parts if not is_excluded_part(part, configuration.exclusion())]
    if not missing:
        return f"The new `exclude` skips {subject} once this change is merged"
    instruction = None if request.overrides_exclude else _configuration_edit(missing, configuration)
    if instruction and request.revision is not None:
        instruction += ", and merge that first"
    step = f"To stop reporting {subject}, {instruction or _command_line_instruction(missing, configuration)}"
    return step if request.revision is None else f"{step}. That also hides later risks there"


def _current_configuration(request: Request) -> Configuration:
    """Return the working tree's configuration, which is the one that the user will edit."""
    if request.configurations is None or request.overrides_exclude:
        return NO_CONFIGURATION
    if request.revision is None:
        return request.configurations.of_run()
    return request.configurations.at(request.revision.head.with_untracked).of_run()


def _file_or_folder(path: str, in_use: set[str]) -> str:
    """Return the file's folder with a trailing separator, or just the file if the run needs that folder."""
    folder = os.path.dirname(path)
    if folder in in_use or is_manifest(os.path.basename(path)):
        return path
    return os.path.join(folder, "")


def _configuration_edit(targets: Sequence[str], configuration: Configuration) -> str | None:
    """Return the instruction to exclude the targets, or None if the configuration's patterns can't reach them."""
    existing = next((exclude for exclude in configuration.lists("exclude") if not exclude.file.plugin), None)
    file = configuration.files[-1] if configuration.files else None
    if existing and _contains_all(existing.file.folder, targets):
        file = existing.file  # a list in an extending file would replace this one
    folder = file.folder if file else os.getcwd()
    if not _contains_all(folder, targets):
        return None
    added = [_pattern(target, folder) for target in targets]
    # The last match wins, so a pattern that a later `!` cancels moves to the end.
    kept = [pattern for pattern in _rebased(existing, folder) if pattern not in added] if existing else []
    line = f"exclude = [{', '.join(map(_toml_string, (*kept, *added)))}]"
    if file is None:
        return f"write `{line}` in archlint.toml"
    instruction = f"write `{line}` in {shown_path(file.path)}"
    if "exclude" in file.data:
        return f"{instruction} instead of the current list"
    if file.table:
        return f"{instruction} under `[{'.'.join(file.table)}]`"
    return f"{instruction} at the top level"


def _command_line_instruction(targets: Sequence[str], configuration: Configuration) -> str:
    """Return the instruction to exclude the targets on the command line, which replaces the configured patterns."""
    folder = os.getcwd()
    if not _contains_all(folder, targets):
        return "run archlint from the repository root and `exclude` it there"
    patterns = [pattern for exclude in configuration.lists("exclude") for pattern in _rebased(exclude, folder)]
    patterns += (_pattern(target, folder) for target in targets)
    options = " ".join(f"--exclude {shell_words(pattern)}" for pattern in patterns)
    return f"add `{options}` to the command"


def _contains_all(folder: str, targets: Iterable[str]) -> bool:
    return all(includes_folder([folder], os.path.dirname(target)) for target in targets)


def _rebased(exclude: ConfiguredValue, folder: str) -> list[str]:
    """Return the patterns of a configuration in or below a folder, rewritten to start at that folder."""
    if exclude.file.folder == folder:
        return exclude.texts
    if not includes_folder([folder], exclude.file.folder):
        return []
    prefix = _pattern(os.path.join(exclude.file.folder, ""), folder)
    patterns = []
    for pattern in exclude.texts:
        negation = "!" if pattern.startswith("!") else ""
        glob = pattern.removeprefix("!")
        # As in .gitignore, a pattern without a leading or inner slash matches at any depth.
        is_anchored = "/" in glob.rstrip("/")
        glob = glob.removeprefix("./").removeprefix("/") if is_anchored else f"**/{glob}"
        patterns.append(negation + prefix.removeprefix("./") + glob)
    return patterns


def _pattern(target: str, folder: str) -> str:
    """Return the pattern, relative to `folder`, that matches only this file or folder."""
    relative = relative_path(target, os.path.realpath(folder))
    # In `exclude` a backslash may separate folders, so it can neither escape a wildcard nor match itself.
    pattern = escape_wildcards(relative).replace("\\", "?")
    # A bare name would match at any depth. A leading `!` negates, and `#` starts a comment.
    if "/" not in pattern or pattern.startswith(("!", "#")):
        pattern = f"./{pattern}"
    return f"{pattern}/" if target.endswith(os.sep) else pattern


def _toml_string(text: str) -> str:
    """Return the text as a TOML string, with escapes for characters that a report would alter, such as backticks."""
    return _ALTERED_BY_REPORTS.sub(lambda match: f"\\u{ord(match[0]):04x}", json.dumps(text, ensure_ascii=False))
