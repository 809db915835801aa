"""Reads from the configuration which files and which environment are production."""

from __future__ import annotations

import os

from archlint.engine.configuration.search import Configuration
from archlint.files.gitignore import configured_rules
from archlint.files.paths import with_slashes
from archlint.importers.selection.record import Choice, StatedRole


def configured_choice(configuration: Configuration) -> Choice:
    """Return the production selected by the configuration's `env`, `applications` and `roles` settings.

    Raises UsageError for a folder of `applications` that does not exist, unless a base revision names it.
    """
    env = configuration.stated("env")
    folders = configuration.entries("applications")
    for name, setting in folders.items():
        is_from_base_revision = bool(setting.file.label)
        if not is_from_base_revision and not os.path.isdir(setting.located(setting.value)):
            raise setting.error(f"the source path `{setting.value}` for '{name}' is not a folder")
    located = tuple((name, setting.located(setting.value)) for name, setting in folders.items())
    roles = tuple(
        StatedRole(pattern, setting.value, configured_rules(os.path.realpath(setting.file.folder), [pattern]))
        for pattern, setting in configuration.entries("roles").items()
    )
    # A name may be that of a folder: `shop/prod-us`.
    names = tuple(dict.fromkeys(map(with_slashes, env.texts))) if env else ()
    environment = names[0] if names else None
    return Choice(
        environment, folders=located, roles=roles, configured_environment=environment, further_environments=names[1:]
    )
