"""Which folder of the repository builds a workload."""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Iterator, Sequence
from functools import cached_property

from archlint.importers.drafting.technologies import is_for_operators, of_image
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.applications import dependencies
from archlint.importers.sources.applications.dockerfile import read_image
from archlint.importers.sources.applications.texts import FileText
from archlint.manifest.names import normal
from archlint.production.parts import UNKNOWN_TEXT, Part
from archlint.production.programs import Program
from archlint.records import dataclass, replace

_DOCKERFILES = (
    "Dockerfile.production", "Dockerfile.prod", "production.Dockerfile", "prod.Dockerfile", "Dockerfile",
    "dockerfile", "Containerfile", "docker/Dockerfile", "src/main/docker/Dockerfile.jvm",
)  # fmt: skip
_NO_SOURCE = (".yml", ".yaml", ".md")
_STAGE = re.compile(r"^FROM [^\n]{1,300} AS ([\w.-]{1,80})", re.IGNORECASE | re.MULTILINE)
_OF_JIB = re.compile(r"""(?:<to>\s{0,80}<image>|\bto(?:\s{0,9}\{\s{0,80}|\.)image\s?=\s?["'])([^<"'\s]{1,300})""")
_PROJECT = {
    "package.json": re.compile(r'"name": ?"([^"\n]{1,200})"'),
    "go.mod": re.compile(r"^module (\S{1,200})", re.MULTILINE),
    "pom.xml": re.compile(r"<artifactId>([\w.-]{1,200})<"),
    **dict.fromkeys(
        ("pyproject.toml", "Cargo.toml", "settings.gradle", "settings.gradle.kts"),
        re.compile(r"""^(?:rootProject\.)?name ?= ?["']([\w.-]{1,200})""", re.MULTILINE),
    ),
}
_FRAMEWORKS = {"RAILS_ENV": "config/environments/production.rb", "DJANGO_SETTINGS_MODULE": "manage.py"}
"""A variable of a workload, and a file of the applications that read it. Buildpacks need no Dockerfile."""
_REFERENCE = re.compile(r"\$\{[^{}]{0,200}\}")


@dataclass(frozen=True, slots=True)
class Source:
    """`folder` holds the dependency file; paths of the Dockerfile start at `context`."""

    folder: str
    context: str
    dockerfile: str | None
    target: str | None = None


def image_name(image: str) -> str:
    """The last part of its path; empty where a variable hides that."""
    name = _REFERENCE.sub(UNKNOWN_TEXT, image).partition("@")[0].rpartition("/")[2].partition(":")[0]
    return "" if UNKNOWN_TEXT in name else name.lower()


def _last_word(name: str) -> str:
    return name.replace("_", "-").rpartition("-")[2]


def _is_own(program: Program) -> bool:
    return of_image(program.image) is None and not is_for_operators(program.component, program.image)


class Folders:
    def __init__(self, repository: Repository, programs: Sequence[Program]) -> None:
        self._repository = repository
        self._own = list(filter(_is_own, programs))

    def of(self, program: Program) -> Source | None:
        """The first that applies: what the user states, a build, a file that builds the image, a name, the root."""
        stated = dict(self._repository.inventory.choice.folders).get(program.component)
        if stated is not None:
            return self._built("", os.path.relpath(self._repository.tree.real(stated), self._repository.root))
        if build := program.build:
            if build.origin.file.path is None:
                return None
            folder = posixpath.dirname(self._repository.path_of(build.origin.file))
            if not build.context and all(path.endswith(_NO_SOURCE) for path in self._repository.below(folder)):
                folder = self._repository.folder
            return self._built(folder, build.context or ".", build.dockerfile, build.target)
        if not _is_own(program) or self._has_its_own_tag(program):
            return None
        name = image_name(program.image)
        if name in self._builds:
            return self._builds[name]
        return self._named(name or program.component) or self._root(program, name)

    def _has_its_own_tag(self, program: Program) -> bool:
        """`shop:docs-1.2` of the workload `shop-docs` is another image than `shop:1.2`."""
        path, _, tag = program.image.rpartition(":")
        others = (own.image.rpartition(":") for own in self._own)
        starts = (tag.removesuffix(other).strip("-") for same, _, other in others if same == path and other != tag)
        return any(start and start != tag and program.component.endswith(start) for start in starts)

    def _built(
        self, start: str, context: str, dockerfile: str | None = None, target: str | None = None
    ) -> Source | None:
        resolve, is_file = self._repository.resolve, self._repository.is_file
        folder = resolve(start, context)
        if folder is None or not self._repository.is_folder(folder):
            return None
        paths = (resolve(folder, name) for name in (_DOCKERFILES if dockerfile is None else (dockerfile,)))
        path = next((path for path in paths if path is not None and is_file(path)), None)
        places = (folder,) if path is None else (posixpath.dirname(path), folder)
        own = next(filter(self._has_dependencies, places), None)
        if own is None and path is not None:
            image = read_image(FileText(self._repository, path), target, {})
            working = (
                posixpath.join(source, posixpath.relpath(image.folder, to))
                for source, to in image.copies
                if f"{image.folder}/".startswith(f"{posixpath.normpath(to)}/")
            )
            copied = (resolve(folder, source) for source in (*(source for source, _ in image.copies), *working))
            inside = {place if not is_file(place) else posixpath.dirname(place) for place in copied if place}
            own = next(iter(found)) if len(found := set(filter(self._has_dependencies, inside))) == 1 else None
        return Source(folder if own is None else own, folder, path, target)

    def _has_dependencies(self, folder: str) -> bool:
        lists = self._repository.files_in(posixpath.join(folder, "requirements"))
        return any(map(dependencies.language_of, (*self._repository.files_in(folder, *dependencies.PATTERNS), *lists)))

    def _wanted(self, *patterns: str) -> list[str]:
        return [path for path in self._repository.named(*patterns) if self._repository.purpose_of(path) is None]

    @cached_property
    def _builds(self) -> dict[str, Source | None]:
        """By the name of the image; None where files differ."""
        found: dict[str, Source | None] = {}
        for path in self._wanted("skaffold*.y*ml", "*compose*.y*ml"):
            for image, context, dockerfile, target in _builds_in(self._repository.documents(path)):
                source = self._built(posixpath.dirname(path), context, dockerfile)
                if source is not None and (name := image_name(image)):
                    usual = self._built("", source.context or ".")
                    if usual and usual.dockerfile and usual.folder == source.folder:
                        source = usual  # a file that does not deploy may build the image in its own way
                    if "prod" in target:
                        source = replace(source, target=target)
                    known = found.setdefault(name, source)
                    found[name] = known if known and source and known.folder == source.folder else None
        for path in self._wanted("pom.xml", "build.gradle", "build.gradle.kts"):
            for image in _OF_JIB.findall(FileText(self._repository, path).code):
                if name := image_name(image):
                    found.setdefault(name, self._built("", posixpath.dirname(path) or ".", ""))
        return found

    @cached_property
    def _by_name(self) -> dict[str, set[str]]:
        folders: dict[str, set[str]] = {}
        for path in self._wanted(*dependencies.PATTERNS):
            if folder := posixpath.dirname(path):
                folders.setdefault(normal(posixpath.basename(folder)), set()).add(folder)
        return folders

    def _named(self, name: str) -> Source | None:
        """The one folder of that name. For `shop-api` also `api`, if a Dockerfile builds that."""
        ending = _last_word(name)
        is_whole = normal(name) in self._by_name
        found = self._by_name.get(normal(name if is_whole else ending), set())
        source = self._built("", next(iter(found))) if len(found) == 1 else None
        if source is None or source.dockerfile is not None:
            return source
        root = self._built("", self._repository.folder or ".")
        text = FileText(self._repository, root.dockerfile).code if root and root.dockerfile else ""
        if root is None or source.folder not in text:
            return source if is_whole else None
        stages = [stage for stage in _STAGE.findall(text) if ending in stage]
        stage = next((stage for stage in reversed(stages) if "prod" in stage), next(reversed(stages), None))
        return replace(root, folder=source.folder, target=stage) if stage else source

    def _root(self, program: Program, name: str) -> Source | None:
        """For the only image that nothing else explains, one that a pipeline fills in, or one named as the project."""
        root = self._repository.folder
        source = self._built("", root or ".")
        is_unread = not program.image and program.environment.hidden == "file"  # a patch, or a chart that is elsewhere
        has_its_own = self._has_its_own_dockerfile(name)
        builds_itself = "java" in map(dependencies.language_of, self._repository.files_in(root, *dependencies.PATTERNS))
        signs = (_FRAMEWORKS[variable] for variable in program.environment.variables if variable in _FRAMEWORKS)
        builds_itself = builds_itself or any(self._repository.is_file(posixpath.join(root, path)) for path in signs)
        if source is None or not (source.dockerfile or (builds_itself and name)) or is_unread or has_its_own:
            return None
        own = normal(name)
        is_named = any(known == own or (len(own) > 3 and known.endswith(own)) for known in self._project_names)
        return source if is_named or not name or self._unexplained == {name} else None

    @cached_property
    def _project_names(self) -> set[str]:
        """What the files of the root call it; else its folder, since a Gemfile or requirements.txt has no name."""
        paths = {posixpath.basename(path): path for path in self._repository.files_in(self._repository.folder)}
        texts = ((FileText(self._repository, paths[file]).text, own) for file, own in _PROJECT.items() if file in paths)
        names = (pattern.search(text.rpartition("</parent>")[2]) for text, pattern in texts)
        stated = {normal(re.sub(r"/v\d+$", "", name[1]).rpartition("/")[2]) for name in names if name}
        return stated or {normal(posixpath.basename(self._repository.folder or self._repository.root))}

    def _has_its_own_dockerfile(self, name: str) -> bool:
        return any(path.lower().endswith(f"/{_last_word(name).lower()}/dockerfile") for path in self._dockerfiles)

    @cached_property
    def _dockerfiles(self) -> list[str]:
        return [f"/{path}" for path in self._wanted("[Dd]ockerfile")]

    @cached_property
    def _unexplained(self) -> set[str]:
        names = {image_name(program.image) for program in self._own if program.build is None}
        others = (name for name in names if name not in self._builds and not self._has_its_own_dockerfile(name))
        return {name for name in others if self._named(name) is None}


def _builds_in(documents: Sequence[Part]) -> Iterator[tuple[str, str, str | None, str]]:
    """Images of Skaffold and Compose, each with its context, Dockerfile and stage."""
    for document in documents:
        for artifact in document.at("build", "artifacts").each():
            context = posixpath.join(artifact["context"].text() or ".", artifact.at("jib", "project").text() or "")
            docker = artifact["docker"]
            yield artifact["image"].text() or "", context, docker["dockerfile"].text(), docker["target"].text() or ""
        for service in document["services"].values():
            if build := service["build"]:
                yield (
                    service["image"].text() or "",
                    build.text() or build["context"].text() or ".",
                    build["dockerfile"].text(),
                    build["target"].text() or "",
                )
