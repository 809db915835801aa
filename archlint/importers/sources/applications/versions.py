"""Finds versions that no deployment sets: of a service's runtime, and of a store with a custom image."""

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
_BUILDPACK_VERSION_FILES = {"python": "runtime.txt", "ruby": "Gemfile", "node": "package.json"}
_BUILD_FILES = (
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
    """Set the runtime of a service, from its image or base image, or else from the file that a buildpack reads."""
    program = application.program
    source = application.source
    code = application.code
    from_line = application.image.base_line
    if from_line is not None:
        build_arguments = program.build.arguments if program.build else {}
        unset_arguments = [name for name in _ARGUMENT.findall(from_line.text) if name not in build_arguments]
        # If a build may override an argument in `FROM`, its default doesn't show the version.
        if not any(_may_be_set(name, repository) for name in unset_arguments):
            state_runtime(service, application.image.base, from_line.origin)
    elif program.build is None:
        state_runtime(service, program.image, program.origin)
    elif (
        source
        and code
        and code.language in _BUILDPACK_VERSION_FILES
        and not source.dockerfile
        and not program.is_function
    ):
        path = posixpath.join(source.folder, _BUILDPACK_VERSION_FILES[code.language])
        if repository.is_file(path):
            text = FileText(repository, path)
            for offset, words in text.lines():
                state_runtime(service, words, text.origin(offset, offset + len(words)))


def _may_be_set(argument: str, repository: Repository) -> bool:
    """Return whether a pipeline or a build file mentions the build argument, and so may override it."""
    texts = (FileText(repository, path).code for path in repository.named(*_BUILD_FILES))
    return repository.pipelines.mention(argument) or any(re.search(rf"\b{argument}\b", text) for text in texts)


def state_version(store: Component, program: Program, repository: Repository) -> None:
    """Add a version to the store's technology, from the nearest folder that names images of that technology.

    Set nothing if those images disagree.
    """
    slug = store.stated("technology")
    has_version = "@" in str(slug)
    if not slug or has_version:
        return
    if of_image(program.image) is not None:  # its own image is recognised, so no other is consulted
        return
    # The root folder is not searched: it also has the images of other components.
    steps = posixpath.dirname(repository.path_of(program.origin.file)).split("/")
    folders_upwards = ["/".join(steps[:end]) for end in range(len(steps), 0, -1)]
    for folder in folders_upwards[:_LEVELS]:
        image_kinds = ((of_image(image), origin) for image, origin in _images_in_folder(folder, repository))
        versions = {kind.technology: origin for kind, origin in image_kinds if kind and kind.slug == slug}
        if len(versions) == 1:
            store.retract("technology")
            versioned_technology, image_origin = versions.popitem()
            store.state("technology", versioned_technology, image_origin)
            return
        if versions:
            return


def _images_in_folder(folder: str, repository: Repository) -> Iterator[tuple[str, Origin]]:
    """Yield the images that the folder's Dockerfiles are based on or its Helm values name, with their origins."""
    for path in repository.files_in(folder):
        name = posixpath.basename(path)
        # Skip files for other environments, such as `values-dev.yaml`.
        if read_path(name).label and not repository.wanted.matches(name):
            continue
        if name == "Dockerfile":
            image = read_image(FileText(repository, path), target=None, build_arguments={})
            if image.base_line is not None:
                yield image.base, image.base_line.origin
        elif fnmatchcase(name, "*values*.y*ml"):
            for document in repository.documents(path):
                yield from _images_in_values(document, _LEVELS + 1)


def _images_in_values(values: Part, depth: int) -> Iterator[tuple[str, Origin]]:
    """Yield the images in Helm values, down to `depth` levels. Skip sections with `enabled: false`."""
    if depth and values["enabled"].flag() is not False:
        for key, part in values.items():
            if key != "image":
                yield from _images_in_values(part, depth - 1)
            elif part.is_mapping and part["tag"].text():
                yield f"{part['repository'].text()}:{part['tag'].text()}", part["tag"].origin
            elif image := part.text():
                yield image, part.origin
