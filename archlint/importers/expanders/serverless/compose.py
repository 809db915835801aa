"""Reads `serverless-compose.yml`, which deploys several services to one stage and passes parameters to them.

Source: https://www.serverless.com/framework/docs/guides/compose
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator

from archlint.importers.drafting.names import as_name
from archlint.importers.expanders.serverless.files import NAMES
from archlint.importers.expanders.serverless.variables import Composed, Service
from archlint.importers.reading.expanded import placed
from archlint.importers.reading.extents import extent_of_values
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.production.parts import Part, SourceError

FORM = "Serverless Compose file"
_OUTPUT = re.compile(r"\$\{([\w-]+\.[\w-]+)\}")
_OTHER_FORMATS = ("template.y*ml", "template.json", "samconfig.*", "serverless.ts", "serverless.js")
"""The files of services that the search reads or reports without their Compose file."""


def composed_services(repository: Repository, path: str, project: Service) -> Iterator[tuple[str, Composed]]:
    """Yield the path of each service's file with what Compose passes to it, and record the services without one.

    Raises SourceError.
    """
    if not project.file.documents or not project.document["services"].is_mapping:
        raise SourceError(project.file.name, "its `services` can't be resolved")
    prefix = as_name(path)
    for alias, entry in project.document["services"].items():
        relative_path = entry["path"].text()
        folder = repository.resolve(posixpath.dirname(path), relative_path) if relative_path else None
        candidates = _possible_files(repository, folder, entry["config"].text())
        if any(_is_excluded(repository, candidate) for candidate in candidates):
            continue
        lines = extent_of_values([entry, project.document["stages"]])
        if service_path := next(filter(repository.is_file, candidates), None):
            parameters = {key: _with_imports(value, prefix) for key, value in entry["params"].items()}
            yield service_path, Composed(project, placed(parameters, entry.origin), f"{prefix}.{alias}")
        elif folder is not None and repository.files_in(folder, *_OTHER_FORMATS):
            repository.skip(Gap.in_lines(lines, f"the parameters of service '{alias}' aren't resolved", key=alias))
        else:
            reason = f"no serverless.yml was found for service '{alias}'"
            repository.skip(
                Gap(path, FORM, reason, "check out the service, or correct its `path`", fed_by=lines, key=alias)
            )


def _possible_files(repository: Repository, folder: str | None, config: str | None) -> list[str]:
    """Return the paths that a service's file may have: its `config`, or else the standard names."""
    if folder is None:
        return []
    names = (config,) if config else NAMES
    return [path for name in names if (path := repository.resolve(folder, name))]


def _is_excluded(repository: Repository, path: str) -> bool:
    """Return whether a file is in the searched folder, but the search leaves it out."""
    exists = repository.holds(path) and repository.tree.is_file(repository.location(path))
    return exists and path not in repository.named(posixpath.basename(path))


def _with_imports(parameter: Part, prefix: str) -> Part:
    """Return a parameter with each `${service.Output}` replaced by the `${cf:}` variable for that output."""
    if not isinstance(parameter.value, str):
        return parameter
    return parameter.with_value(_OUTPUT.sub(rf"${{cf:{prefix}.\1}}", parameter.value))
