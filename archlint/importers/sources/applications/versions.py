"""Versions that no deployment states: of the runtime of a service, and of a store whose image a team builds itself."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase

from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.startup import state_runtime
from archlint.importers.drafting.technologies import of_image
from archlint.importers.selection.environments import read_path
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.applications.application import Application
from archlint.importers.sources.applications.dockerfile import read_image
from archlint.importers.sources.applications.texts import FileText
from archlint.production.parts import Origin, Part
from archlint.production.programs import Program

_LEVELS = 3
"""From `app/chart/templates` up to `app`."""
_FOR_BUILDPACKS = {"python": "runtime.txt", "ruby": "Gemfile", "node": "package.json"}
_BUILDING = (
    "Makefile",
    "*.mk",
    "[Jj]ustfile",
    "Taskfile*",
    "skaffold*",
    "Tiltfile",
    "docker-bake*",
    "*build*.sh",
    "*compose*.y*ml",
)
_ARGUMENT = re.compile(r"\$\{?(\w+)")


def state_runtime_of(service: Component, application: Application, repository: Repository) -> None:
    """From the image that it runs or is built on; else from what tells a buildpack the version."""
    program, source, code = application.program, application.source, application.code
    line = application.image.base_line
    if line is not None:
        given = program.build.arguments if program.build else {}
        if not any(_may_be_set(name, repository) for name in _ARGUMENT.findall(line.text) if name not in given):
            state_runtime(service, application.image.base, line.origin)
    elif program.build is None:
        state_runtime(service, program.image, program.origin)
    elif source and code and code.language in _FOR_BUILDPACKS and not source.dockerfile and not program.is_function:
        path = posixpath.join(source.folder, _FOR_BUILDPACKS[code.language])
        if repository.is_file(path):
            text = FileText(repository, path)
            for at, words in text.lines():
                state_runtime(service, words, text.origin(at, at + len(words)))


def _may_be_set(argument: str, repository: Repository) -> bool:
    texts = (FileText(repository, path).code for path in repository.named(*_BUILDING))
    return repository.pipelines.mention(argument) or any(re.search(rf"\b{argument}\b", text) for text in texts)


def state_version(store: Component, program: Program, repository: Repository) -> None:
    """From the nearest folder that names images of its technology, if they agree. The root has those of others too."""
    slug = store.stated("technology")
    if not slug or "@" in str(slug) or of_image(program.image) is not None:
        return
    steps = posixpath.dirname(repository.path_of(program.origin.file)).split("/")
    for folder in ["/".join(steps[:end]) for end in range(len(steps), 0, -1)][:_LEVELS]:
        known = ((of_image(image), origin) for image, origin in _images(folder, repository))
        found = {own.technology: origin for own, origin in known if own and own.slug == slug}
        if len(found) == 1:
            store.retract("technology")
            store.state("technology", *found.popitem())
            return
        if found:
            return


def _images(folder: str, repository: Repository) -> Iterator[tuple[str, Origin]]:
    for path in repository.files_in(folder):
        name = posixpath.basename(path)
        if read_path(name).label and not repository.wanted.matches(name):
            continue
        if name == "Dockerfile":
            image = read_image(FileText(repository, path), None, {})
            if image.base_line is not None:
                yield image.base, image.base_line.origin
        elif fnmatchcase(name, "*values*.y*ml"):
            for document in repository.documents(path):
                yield from _in_values(document, _LEVELS + 1)


def _in_values(values: Part, depth: int) -> Iterator[tuple[str, Origin]]:
    for key, part in values.items() if depth and values["enabled"].flag() is not False else ():
        if key != "image":
            yield from _in_values(part, depth - 1)
        elif part.is_mapping and part["tag"].text():
            yield f"{part['repository'].text()}:{part['tag'].text()}", part["tag"].origin
        elif image := part.text():
            yield image, part.origin
