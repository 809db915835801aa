"""Finds the folder of the repository that builds a workload."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterator, Sequence
from functools import cached_property
from itertools import combinations, starmap

from msgspec import Struct
from msgspec.structs import replace

from archlint.files.paths import relative_path
from archlint.importers.drafting.technologies import is_for_operators, is_from_vendor, of_image
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.applications import dependencies
from archlint.importers.sources.applications.code import Files
from archlint.importers.sources.applications.dockerfile import Image, read_image
from archlint.importers.sources.applications.images import ImageIdentity, SharedImages
from archlint.importers.sources.applications.texts import FileText
from archlint.knowledge.words import word_set
from archlint.manifest.names import normal
from archlint.production.parts import Part
from archlint.production.programs import Build, Program, image_name, seems_in_house

_DOCKERFILES = (
    "Dockerfile.production", "Dockerfile.prod", "production.Dockerfile", "prod.Dockerfile", "Dockerfile",
    "dockerfile", "Containerfile", "docker/Dockerfile", "src/main/docker/Dockerfile.jvm",
)  # fmt: skip
_NO_SOURCE = (".yml", ".yaml", ".md")
_STAGE = re.compile(r"^FROM [^\n]{1,300} AS ([\w.-]{1,80})", re.IGNORECASE | re.MULTILINE)
_JIB_IMAGE = re.compile(r"""(?:<to>\s{0,80}<image>|\bto(?:\s{0,9}\{\s{0,80}|\.)image\s?=\s?["'])([^<"'\s]{1,300})""")
_PROJECT_NAME_PATTERNS = {
    "package.json": re.compile(r'"name": ?"([^"\n]{1,200})"'),
    "go.mod": re.compile(r"^module (\S{1,200})", re.MULTILINE),
    "pom.xml": re.compile(r"<artifactId>([\w.-]{1,200})<"),
    **dict.fromkeys(
        ("pyproject.toml", "Cargo.toml", "settings.gradle", "settings.gradle.kts"),
        re.compile(r"""^(?:rootProject\.)?name ?= ?["']([\w.-]{1,200})""", re.MULTILINE),
    ),
}
_FRAMEWORK_FILE_BY_VARIABLE = {"RAILS_ENV": "config/environments/production.rb", "DJANGO_SETTINGS_MODULE": "manage.py"}
"""A variable of a workload, and a file of the applications that read it. Buildpacks need no Dockerfile."""

_WORD = re.compile(r"[A-Za-z][\w./-]{2,200}")


class Source(Struct, frozen=True):
    """Where a workload is built from. `folder` has the dependency file; the Dockerfile's paths start at `context`."""

    folder: str
    context: str
    dockerfile: str | None
    target: str | None = None


_Finder = Callable[[Program], Source | None]
Claim = tuple[Program, Source]


def _last_word(name: str) -> str:
    return name.replace("_", "-").rpartition("-")[2]


def _is_team_built(program: Program) -> bool:
    """Return whether a program's image is neither a known technology nor an operators' tool."""
    return of_image(program.image) is None and not is_for_operators(program.component, program.image)


def _command_words(program: Program) -> set[str]:
    arguments = (*(program.entrypoint or ()), *(program.command or ()))
    return {word for argument in arguments for word in _WORD.findall(argument.text)} - word_set("shell")


class Folders:
    def __init__(self, repository: Repository, programs: Sequence[Program]) -> None:
        self._repository = repository
        self._files = Files(repository)
        self._had_source = dict(repository.inventory.choice.had_source)
        self._team_programs = list(filter(_is_team_built, programs))
        self._team_images = {image_name(program.image) for program in self._team_programs} - word_set("stock image")
        helpers = dict.fromkeys(file for inputs in repository.production.inputs for file in inputs.helpers)
        self._images = SharedImages(self._team_programs, list(helpers))
        self._shared_sources: dict[tuple[ImageIdentity, _Finder], Source | None] = {}

    def of(self, program: Program) -> Source | None:
        """Return the source that builds a program, or None. A guess gives a folder to one image at most."""
        source = self._likely_source(program)
        if source is None or self._is_declared(program) or not _is_team_built(program):
            return source
        best = self._best_claims.get(source.folder, [(program, source)])
        runs_best_image = any(self._images.are_versions_of_one(program, owner) for owner, _ in best)
        is_owner = runs_best_image and source.folder not in self._ties
        return source if is_owner and self._had_source.get(program.component, True) else None

    def open_claims(self) -> dict[str, list[Claim]]:
        """Return, by folder, the programs that have no source but may run its code."""
        claims: dict[str, list[Claim]] = {}
        for program in self._team_programs:
            if program.is_function or self.of(program):
                continue
            if source := self._likely_source(program) or self._possible_source(program):
                claims.setdefault(source.folder, []).append((program, source))
        return claims

    def _possible_source(self, program: Program) -> Source | None:
        """Return the root if it builds an application and nothing shows that the image comes from elsewhere."""
        name = image_name(program.image)
        if not name or name not in self._team_images or self._images.is_third_party(program.image):
            return None
        if program.build or name in self._builds or self._dockerfiles_of(name):
            return None
        root = self._source_of_build("", self._repository.folder or ".")
        return root if root and root.dockerfile and self.has_dependency_file(root.folder) else None

    @cached_property
    def _ties(self) -> set[str]:
        """Return the folders on which different images have the best claim."""
        return {
            folder
            for folder, claims in self._best_claims.items()
            if not any(self._is_declared(program) for program, _ in claims) and not self._have_one_image(claims)
        }

    def _have_one_image(self, claims: Sequence[Claim]) -> bool:
        programs = {(program.image, program.image_expression): program for program, _ in claims}
        return all(starmap(self._images.are_versions_of_one, combinations(programs.values(), 2)))

    @cached_property
    def _best_claims(self) -> dict[str, list[Claim]]:
        """Return, for each folder that fits a program, the claims with the strongest evidence."""
        claims: dict[str, list[Claim]] = {}
        for program in self._team_programs:
            if not program.is_function and (source := self._likely_source(program)):
                claims.setdefault(source.folder, []).append((program, source))
        for folder, rivals in claims.items():
            if not self._have_one_image(rivals):
                ranks = [self._evidence(*claim) for claim in rivals]
                claims[folder] = [claim for claim, rank in zip(rivals, ranks, strict=True) if rank == max(ranks)]
        return claims

    def _evidence(self, program: Program, source: Source) -> tuple[int, ...]:
        """Return what ties a program to a source, the strongest first. None of it depends on other programs."""
        name = image_name(program.image)
        codes = [self._files.code(source.folder, kind) for kind in self._languages(source.folder) if source.dockerfile]
        # Both `app.main:app` and `app/main.py` name that file.
        paths = (path for word in _command_words(program) for path in (word, word.replace(".", "/") + ".py"))
        return (
            self._had_source.get(program.component, False),
            normal(name or program.component) == normal(posixpath.basename(source.folder)),
            self._is_declared(program),
            self._is_named_like_project(name),
            any(self._files.at(source.folder, path) for path in paths),
            bool(name) and self._repository.pipelines.mention(name),
            not name,  # a pipeline fills it in
            sum(any(code.having([variable]) for code in codes) for variable in program.environment.variables),
            any(project_name in normal(program.image) for project_name in self._project_names),
        )

    def _is_declared(self, program: Program) -> bool:
        return image_name(program.image) in self._builds or self._declared_source(program) is not None

    def _likely_source(self, program: Program) -> Source | None:
        """Return the source that fits a program, or None.

        The first of these wins: the user's choice, the program's build, a file that builds its image, a folder of its
        name, the source of another program with the same image, the root.
        """
        if program.build or program.component in self._chosen_folders:
            return self._declared_source(program)
        if not _is_team_built(program):
            return self.of_namesake(program.image)
        # `shop:docs-1.2` is another build than `shop:1.2`, so the image's name doesn't lead to its source.
        if self._images.has_its_own_tag(program):
            return self._source_of_same_image(program, self._declared_source)
        return (
            self._named_source(program)
            or self._source_of_same_image(program, self._declared_source)
            or self._source_of_same_image(program, self._named_source)
            or self._root_source(program)
            or self._source_of_same_image(program, self._root_source)
        )

    def of_namesake(self, image: str) -> Source | None:
        """Return the source of an image that is named like a known product, or None unless the repository builds it."""
        name = image_name(image)
        if not name or is_from_vendor(image):
            return None
        if name in self._builds:
            return self._builds[name]
        if "/" not in image:  # without a build that names it, this is an official image
            return None
        if normal(name) in self._folders_by_name:
            source = self._source_by_name(name)
        elif normal(name) in self._project_names:
            source = self._source_of_build("", self._repository.folder or ".")
        else:
            return None
        return source if source and source.dockerfile else None

    def of_build(self, build: Build) -> Source | None:
        """Return the source that a build names, or None if its folder doesn't exist."""
        if build.origin.file.path is None:
            return None
        folder = posixpath.dirname(self._repository.path_of(build.origin.file))
        # A folder with only manifests and documentation has no code, so the root is built.
        if not build.context and all(path.endswith(_NO_SOURCE) for path in self._repository.below(folder)):
            folder = self._repository.folder
        return self._source_of_build(folder, build.context or ".", build.dockerfile, build.target)

    @cached_property
    def _chosen_folders(self) -> dict[str, str]:
        return dict(self._repository.inventory.choice.folders)

    def _declared_source(self, program: Program) -> Source | None:
        """Return the source that the user chose for a program, or that its build names, or None."""
        chosen = self._chosen_folders.get(program.component)
        if chosen is not None:
            return self._source_of_build("", relative_path(self._repository.tree.real(chosen), self._repository.root))
        return self.of_build(program.build) if program.build else None

    def _named_source(self, program: Program) -> Source | None:
        """Return the source from a build file that names the image, or else from a folder with its name, or None."""
        if self._images.has_its_own_tag(program):
            return None
        name = image_name(program.image)
        return self._builds[name] if name in self._builds else self._source_by_name(name or program.component)

    def _source_of_same_image(self, program: Program, find: _Finder) -> Source | None:
        """Return the source on which `find` agrees for the same image, or else for its other versions, or None."""
        identities = self._images.identities(program)
        return next(filter(None, (self._shared_source(identity, find) for identity in identities)), None)

    def _shared_source(self, identity: ImageIdentity, find: _Finder) -> Source | None:
        if (identity, find) not in self._shared_sources:
            sources = list(filter(None, map(find, self._images.programs_with(identity))))
            is_agreed = len({source.folder for source in sources}) == 1
            self._shared_sources[identity, find] = sources[0] if is_agreed else None
        return self._shared_sources[identity, find]

    def of_sidecar(self, program: Program) -> Source | None:
        """Return the source of a sidecar, or None. Only its command is read, so a Dockerfile alone is enough."""
        if not _is_team_built(program):
            return None
        name = image_name(program.image)
        paths = self._dockerfiles_of(name)
        if len(paths) == 1 and name not in self._builds:
            return self._source_of_build("", posixpath.dirname(paths[0]))
        return self.of(program)

    def _source_of_build(
        self, start: str, context: str, dockerfile: str | None = None, target: str | None = None
    ) -> Source | None:
        """Return the source of a build whose context is relative to `start`, or None if that folder does not exist."""
        resolve = self._repository.resolve
        is_file = self._repository.is_file
        context_folder = resolve(start, context)
        if context_folder is None or not self._repository.is_folder(context_folder):
            return None
        names = _DOCKERFILES if dockerfile is None else (dockerfile,)
        paths = (resolve(context_folder, name) for name in names)
        dockerfile_path = next((path for path in paths if path is not None and is_file(path)), None)

        # The code is where a dependency file is: next to the Dockerfile, in the context, or in a copied folder.
        places = (context_folder,) if dockerfile_path is None else (posixpath.dirname(dockerfile_path), context_folder)
        code_folder = next(filter(self.has_dependency_file, places), None)
        if code_folder is None and dockerfile_path is not None:
            image = read_image(FileText(self._repository, dockerfile_path), target, {})
            code_folder = self._copied_code_folder(image, context_folder)
        return Source(context_folder if code_folder is None else code_folder, context_folder, dockerfile_path, target)

    def _copied_code_folder(self, image: Image, context: str) -> str | None:
        """Return the only folder with a dependency file that the Dockerfile copies into the image, or None."""
        sources = [source for source, _ in image.copies]
        # The working folder may be a subfolder of a copied one.
        for source, destination in image.copies:
            if f"{image.folder}/".startswith(f"{posixpath.normpath(destination)}/"):
                sources.append(posixpath.join(source, posixpath.relpath(image.folder, destination)))
        folders = set()
        for source in sources:
            if path := self._repository.resolve(context, source):
                folders.add(posixpath.dirname(path) if self._repository.is_file(path) else path)
        candidates = list(filter(self.has_dependency_file, folders))
        return candidates[0] if len(candidates) == 1 else None

    def has_dependency_file(self, folder: str) -> bool:
        return bool(self._languages(folder))

    def _languages(self, folder: str) -> set[str]:
        requirements_files = self._repository.files_in(posixpath.join(folder, "requirements"))
        paths = (*self._repository.files_in(folder, *dependencies.PATTERNS), *requirements_files)
        return set(filter(None, map(dependencies.language_of, paths)))

    def _production_files(self, *patterns: str) -> list[str]:
        """Return the files with these names, except those that serve another purpose, such as tests and examples."""
        return [path for path in self._repository.named(*patterns) if self._repository.purpose_of(path) is None]

    @cached_property
    def _builds(self) -> dict[str, Source | None]:
        """Return the source of each image that Skaffold, Compose or Jib builds, by name.

        It is None if files disagree.
        """
        sources: dict[str, Source | None] = {}
        for path in self._production_files("skaffold*.y*ml", "*compose*.y*ml"):
            for image, context, dockerfile, target in _builds_in(self._repository.documents(path)):
                source = self._source_of_build(posixpath.dirname(path), context, dockerfile)
                if source is None or not (name := image_name(image)):
                    continue
                source = self._as_production_build(source, target)
                earlier = sources.setdefault(name, source)
                if earlier is not None and earlier.folder != source.folder:
                    sources[name] = None
        for path in self._production_files("pom.xml", "build.gradle", "build.gradle.kts"):
            for image in _JIB_IMAGE.findall(FileText(self._repository, path).code):
                if name := image_name(image):
                    sources.setdefault(name, self._source_of_build("", posixpath.dirname(path) or ".", dockerfile=""))
        return sources

    def _as_production_build(self, source: Source, stage: str) -> Source:
        """Return a source with its context's default Dockerfile, and with `stage` if that is named for production."""
        # A file that doesn't deploy may build the same code in its own way, such as with `Dockerfile.dev`.
        default_source = self._source_of_build("", source.context or ".")
        if default_source and default_source.dockerfile and default_source.folder == source.folder:
            source = default_source
        return replace(source, target=stage) if "prod" in stage else source

    @cached_property
    def _folders_by_name(self) -> dict[str, set[str]]:
        """Return the folders that have a dependency file, by their normalised name."""
        folders: dict[str, set[str]] = {}
        for path in self._production_files(*dependencies.PATTERNS):
            if folder := posixpath.dirname(path):
                folders.setdefault(normal(posixpath.basename(folder)), set()).add(folder)
        return folders

    def _source_by_name(self, name: str) -> Source | None:
        """Return the source in the only folder of this name.

        `api` also matches `shop-api` if a Dockerfile builds it.
        """
        last_word = _last_word(name)
        is_full_match = normal(name) in self._folders_by_name
        folders = self._folders_by_name.get(normal(name if is_full_match else last_word), set())
        source = self._source_of_build("", next(iter(folders))) if len(folders) == 1 else None
        if source is None or source.dockerfile is not None:
            return source
        # The folder has no Dockerfile, but a stage of the root's Dockerfile may build it.
        root = self._source_of_build("", self._repository.folder or ".")
        root_dockerfile = FileText(self._repository, root.dockerfile).code if root and root.dockerfile else ""
        if root is None or source.folder not in root_dockerfile:
            return source if is_full_match else None
        stages = [stage for stage in _STAGE.findall(root_dockerfile) if last_word in stage]
        production_stages = [stage for stage in stages if "prod" in stage]
        stage = next(reversed(production_stages or stages), None)
        return replace(root, folder=source.folder, target=stage) if stage else source

    def _root_source(self, program: Program) -> Source | None:
        """Return the repository's root as the source of a program, or None.

        It fits an image that may be built here, one that a pipeline fills in, and one named like the project.
        """
        name = image_name(program.image)
        if self._images.has_its_own_tag(program) or name in self._builds:
            return None
        root = self._repository.folder
        source = self._source_of_build("", root or ".")
        is_unread = not program.image and program.environment.hidden == "file"  # a patch, or a chart that is elsewhere
        if source is None or is_unread or self._dockerfiles_of(name):
            return None
        is_buildable = source.dockerfile or (name and self._builds_without_dockerfile(program, root))
        if not is_buildable:
            return None
        # A job or sidecar needs more than to seem in-house, unless a service runs its image.
        is_in_house = name in self._team_images and self._may_be_built_here(program, source)
        is_named_by_pipeline = not name
        return source if is_named_by_pipeline or is_in_house or self._is_named_like_project(name) else None

    def _is_named_like_project(self, name: str) -> bool:
        normal_name = normal(name)
        return any(
            project_name == normal_name or (len(normal_name) > 3 and project_name.endswith(normal_name))
            for project_name in self._project_names
        )

    def _builds_without_dockerfile(self, program: Program, folder: str) -> bool:
        """Return whether a buildpack can build a folder: it has Java, or a framework that the program configures."""
        if "java" in self._languages(folder):
            return True
        framework_files = (
            _FRAMEWORK_FILE_BY_VARIABLE[name]
            for name in program.environment.variables
            if name in _FRAMEWORK_FILE_BY_VARIABLE
        )
        return any(self._repository.is_file(posixpath.join(folder, path)) for path in framework_files)

    def _may_be_built_here(self, program: Program, source: Source) -> bool:
        """Return whether anything ties an image to the repository. Without that, it may be a vendor's."""
        configures_framework = not _FRAMEWORK_FILE_BY_VARIABLE.keys().isdisjoint(program.environment.variables)
        if configures_framework or self._had_source.get(program.component):
            return True
        if self._images.is_third_party(program.image):
            return False
        if seems_in_house(program.image) or self._repository.pipelines.mention(image_name(program.image)):
            return True
        owner = normal(program.image.partition("/")[0])
        if owner in self._project_names or _last_word(image_name(program.image)) in word_set("role of an image"):
            return True
        # Otherwise its command must name a source file, or a word from the Dockerfile or the dependencies.
        paths = [*self._repository.files_in(source.folder, *dependencies.PATTERNS), *filter(None, [source.dockerfile])]
        build_words = {word for path in paths for word in _WORD.findall(FileText(self._repository, path).code)}
        return any(
            word in build_words or self._repository.is_file(posixpath.join(source.folder, word))
            for word in _command_words(program)
        )

    @cached_property
    def _project_names(self) -> set[str]:
        """Return the project's names in the root's files, or else the folder's name, since a Gemfile has no name."""
        paths = {posixpath.basename(path): path for path in self._repository.files_in(self._repository.folder)}
        names = set()
        for file, pattern in _PROJECT_NAME_PATTERNS.items():
            if file not in paths:
                continue
            # In a `pom.xml`, skip the artifact of the parent project.
            text = FileText(self._repository, paths[file]).text.rpartition("</parent>")[2]
            if match := pattern.search(text):
                without_version = re.sub(r"/v\d+$", "", match[1])
                names.add(normal(without_version.rpartition("/")[2]))
        return names or {normal(posixpath.basename(self._repository.folder or self._repository.root))}

    def _dockerfiles_of(self, name: str) -> list[str]:
        """Return the Dockerfiles in folders that have an image's name, or its last word."""
        endings = tuple(f"/{folder.lower()}/dockerfile" for folder in (name, _last_word(name)))
        return [path.removeprefix("/") for path in self._dockerfiles if path.lower().endswith(endings)]

    @cached_property
    def _dockerfiles(self) -> list[str]:
        return [f"/{path}" for path in self._production_files("[Dd]ockerfile")]


def _builds_in(documents: Sequence[Part]) -> Iterator[tuple[str, str, str | None, str]]:
    """Yield the image, context, Dockerfile and stage of each build in Skaffold and Compose documents."""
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
