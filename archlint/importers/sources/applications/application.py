"""Combines a workload with the folder that builds it: its start command, variables and files."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from functools import cached_property

from msgspec import Struct, field

from archlint.importers.drafting.technologies import of_image
from archlint.importers.sources.applications import dependencies
from archlint.importers.sources.applications.code import Code, Files
from archlint.importers.sources.applications.commands import StartupTrace, starts
from archlint.importers.sources.applications.dockerfile import Image, read_image
from archlint.importers.sources.applications.folders import Source
from archlint.importers.sources.applications.texts import Text
from archlint.knowledge.conditions import VersionRange
from archlint.knowledge.libraries.building import languages
from archlint.knowledge.libraries.library import Library
from archlint.knowledge.words import word_list
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.programs import Environment, Mount, Program, Value, by_shell, program_name


class Application:
    """A workload with its image and source. `words` are the command line of its main process, empty if unknown."""

    def __init__(self, program: Program, source: Source | None, files: Files) -> None:
        self.program = program
        self.source = source
        self._files = files
        self._dockerfile = files.text(source.dockerfile) if source and source.dockerfile else None
        arguments = program.build.arguments if program.build else {}
        self.image = Image(program.image)
        if self._dockerfile is not None and source is not None:
            self.image = read_image(self._dockerfile, source.target, arguments)
        deployed = program.environment
        self.image_variables = _effective_image_variables(self.image, deployed)
        environment = Environment(self.image_variables | dict(deployed.variables), deployed.hidden)

        # Follow the start command through its scripts to the main process.
        startup = StartupTrace(self.file, sh_is_dash=self.image.sh_is_dash)
        main = startup.main_command(self._start_words(), environment)
        self.commands = [started for started in startup.commands if started.is_certain]
        self.words = main.words if main else ()
        self.behind_shell = startup.behind_shell(main) if main else None
        self.environment = main.environment if main else environment

        other_programs = {program_name(started.words) for started in startup.commands if started is not main}
        starts_a_proxy = not other_programs.isdisjoint(("nginx", "caddy", "thrust"))
        self.is_fronted = program.is_fronted or starts_a_proxy

        self.code: Code | None = None
        is_third_party = of_image(self.image.base) is not None or self._starts_a_monitor()
        if source is not None and not is_third_party and (language := self._detect_language(source)):
            self.code = files.code(source.folder, language)

    def _starts_a_monitor(self) -> bool:
        """Return whether the command starts an exporter or dashboard, which runs none of the application's code."""
        return any(starts(self.words, command) for command in word_list("monitor of an application"))

    def _start_words(self) -> tuple[Value, ...]:
        """Return the command line that starts the container: from the deployment, the image or a Procfile."""
        program = self.program
        image = self.image
        if program.entrypoint is not None:
            return (*program.entrypoint, *(program.command or ()))
        command = image.command if program.command is None else program.command
        if command is None and self.source is not None:
            procfile = self.file("Procfile")
            if procfile and not self._dockerfile:
                for offset, line in procfile.lines():
                    if line.startswith("web:"):
                        return by_shell(Value(line.removeprefix("web:"), procfile.origin(offset)))
                return ()
        # The entrypoint of this base image is `node`.
        if image.entrypoint is None and command and "distroless/nodejs" in image.base:
            return (Value("node", command[0].origin), *command)
        return (*(image.entrypoint or ()), *(command or ()))

    def _detect_language(self, source: Source) -> str | None:
        """Return the language of the started program, or else of the folder's dependency files, or None."""
        folders = (source.folder, posixpath.join(source.folder, "requirements"))
        with_dependencies = {
            dependencies.language_of(path) for folder in folders for path in self._files.folder.files_in(folder)
        }
        name = program_name(self.words)
        for language in languages().values():
            if any(fnmatchcase(name, pattern) for pattern in language.programs):
                return language.name
        return next((candidate for candidate in dependencies.LANGUAGES if candidate in with_dependencies), None)

    @property
    def starts_its_code(self) -> bool:
        """Return whether the workload runs the application's code.

        A job may use the image only for `psql` or `curl`.
        """
        if self.code is None or not self.words:
            return False
        uses_default_command = self.program.entrypoint is None and self.program.command is None
        name = program_name(self.words)
        return uses_default_command or any(
            fnmatchcase(name, pattern) for pattern in languages()[self.code.language].programs
        )

    @property
    def has_scheduler_code(self) -> bool:
        """Return whether the application depends on a library for scheduled tasks, or annotates such a task."""
        if self.code is None:
            return False
        if self.code.package(word_list("library for scheduled tasks")):
            return True
        return self.code.language == "java" and bool(self.code.having(word_list("annotation for scheduled tasks")))

    def has_package(self, name: str, versions: VersionRange) -> bool:
        """Return whether the code depends on the package in one of these versions."""
        package = self.code.package([name]) if self.code else None
        return bool(package and versions.admits(package.version))

    def variable(self, name: str) -> Value | None:
        """Return the value of an environment variable of the main process, or None if it is not set."""
        return self.environment.get(name, self.program.origin)

    def file(self, path: str) -> Text | None:
        """Return the file at a path in the container, or None. A relative path starts at the working folder."""
        absolute = posixpath.normpath(posixpath.join(self.image.folder, path))
        for mount in reversed(self.program.mounts):
            # Without the source, the working folder is unknown, so a relative path matches by suffix.
            matches_by_suffix = not path.startswith("/") and self.source is None and mount.target.endswith(f"/{path}")
            if text := self._file_from_mount(mount, mount.target if matches_by_suffix else absolute):
                return text
        if self.source is None or UNKNOWN_TEXT in path:
            return None
        for source, target in reversed(self.image.copies):
            if text := self._file_from_copy(self.source.context, source, target, absolute):
                return text
        # Search the source folders, dropping the leading folders of an absolute path one at a time.
        segments = posixpath.normpath(path).strip("/").split("/")
        suffix_count = len(segments) if path.startswith("/") else 1
        for start in range(suffix_count):
            for folder in (self.source.folder, self.source.context):
                if text := self._files.at(folder, "/".join(segments[start:])):
                    return text
        return None

    def _file_from_mount(self, mount: Mount, path: str) -> Text | None:
        """Return the file that a mount provides at a container path, or None."""
        target = posixpath.normpath(mount.target)
        # The source is either inline content, such as a ConfigMap entry, or a path in the repository.
        if not isinstance(mount.source, str):
            text = Text.inside(path, mount.source)
            if path == target:
                return text
            is_in_unread_folder = not text.is_known and posixpath.dirname(path) == target
            return text if is_in_unread_folder else None
        if path != target and not path.startswith(f"{target}/"):
            return None
        file = self._files.at(self._folder_of(mount.origin), mount.source + path.removeprefix(target))
        return file or (Text(path, UNKNOWN_TEXT, mount.origin) if path == target else None)

    def _folder_of(self, origin: Origin) -> str:
        """Return the repository folder of the file that an origin is in."""
        return posixpath.dirname(self._files.folder.path_of(origin.file))

    def _file_from_copy(self, context: str, source: str, target: str, path: str) -> Text | None:
        """Return the repository file that a `COPY source target` puts at a container path, or None."""
        target = posixpath.normpath(target)
        may_be_single_file = path in (target, posixpath.join(target, posixpath.basename(source)))
        if may_be_single_file and (file := self._files.at(context, source)):
            return file
        is_inside_target = path.startswith(f"{target.rstrip('/')}/")
        return self._files.at(context, f"{source}/{path.removeprefix(target)}") if is_inside_target else None

    @cached_property
    def container_files(self) -> Mapping[str, Text]:
        """Return the files that are mounted, or copied by their name or folder, by their paths in the container."""
        return {path: text for path in self.container_paths if (text := self.file(path))}

    @cached_property
    def container_paths(self) -> list[str]:
        """Return the paths in the container to which something is mounted or copied, without reading any file."""
        paths: list[str] = []
        context = self.source.context if self.source else ""
        for source, target in self.image.copies:
            paths += self._container_paths(context, source, target, into_folder=True)
        for mount in self.program.mounts:
            if isinstance(mount.source, str):
                mounted = self._container_paths(self._folder_of(mount.origin), mount.source, mount.target)
                paths += mounted or [mount.target]
            else:
                paths.append(mount.target)
        return list(dict.fromkeys(paths))

    def _container_paths(self, folder: str, source: str, target: str, *, into_folder: bool = False) -> list[str]:
        """Return the container paths of the files that a mount or `COPY` adds, or none for a very large folder.

        `source` is relative to `folder`. With `into_folder`, a single file goes inside a `target` such as `conf.d`.
        """
        disk = self._files.folder
        path = disk.resolve(folder, source)
        if path is None or path == folder:
            return []
        if disk.is_file(path):
            is_folder = into_folder and (target.endswith(("/", "/.", ".d")))
            return [posixpath.normpath(posixpath.join(target, posixpath.basename(path))) if is_folder else target]
        file_paths = list(disk.below(path))
        return (
            [target.rstrip("/") + file_path.removeprefix(path) for file_path in file_paths]
            if len(file_paths) <= _MAX_FILES_PER_FOLDER
            else []
        )

    def container_files_matching(self, patterns: tuple[str, ...]) -> Iterator[tuple[str, Text]]:
        """Yield the path and text of each mounted or copied file whose container path matches a pattern."""
        return (
            (path, text)
            for path, text in self.container_files.items()
            if any(fnmatchcase(path, pattern) for pattern in patterns)
        )


_MAX_FILES_PER_FOLDER = 200
_TUNABLE_NUMBER = re.compile(r"^\d+$|(?:^|\s)-\S*\d")
"""A number, or options with a number. Deployments tune these, unlike the paths and modes of an image."""


def _effective_image_variables(image: Image, deployed: Environment) -> dict[str, Value]:
    """Return the image's variables that the deployment does not override.

    If the deployment has an unread file of variables, numeric values are dropped too, since it may override them.
    """
    return {
        name: value
        for name, value in image.variables.items()
        if name not in deployed.variables and not (deployed.hidden == "file" and _TUNABLE_NUMBER.search(value.text))
    }


class LibraryUse(Struct, frozen=True):
    """A library that an application uses; for a library that makes calls, one of those calls.

    `origin` shows the use. `name` is the name of a client. `stated` has the settings of a route or call site by key.
    `sources` are the files that make the call.
    """

    application: Application
    library: Library
    origin: Origin
    version: str | None = None
    name: str = ""
    address: Value | None = None
    stated: Mapping[str, Value] = field(default_factory=dict)
    sources: tuple[Text, ...] | None = None

    @property
    def unknown(self) -> Value:
        """Return an unknown value at the origin of this use."""
        return Value(UNKNOWN_TEXT, self.origin)
