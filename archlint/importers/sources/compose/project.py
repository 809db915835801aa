"""Reads the services of a Compose project from its layered files, with what they include and extend."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence

from archlint.files.paths import relative_path, with_slashes
from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.sources import Sources, report
from archlint.importers.reading.expanded import ExpandedFile
from archlint.importers.reading.extents import extent_of_files, extent_of_values
from archlint.importers.selection.environments import WantedEnvironment
from archlint.importers.selection.gaps import Gap, key_of_location
from archlint.importers.sources.compose.development import is_for_development
from archlint.importers.sources.compose.environment import variables_of
from archlint.importers.sources.compose.layers import Layers, Scope
from archlint.importers.sources.compose.volumes import volume_of
from archlint.production.parts import Part, SourceError, SourceFile
lazy from archlint.importers.sources.compose.unread_inputs import UnreadInputs

MAX_CHAIN = 100
"""The longest chain of services that extend each other, or of files that include each other."""


class Stack(ExpandedFile):
    """The files of one project, the lowest layer first.

    `variables` are the files of variables of the environment that was chosen, the lowest first. None where nothing
    was chosen: Compose then reads `.env`. `replaced` are the variables that a pipeline writes to `.env`.
    """

    def __init__(
        self,
        layers: Sequence[SourceFile],
        variables: Sequence[SourceFile] | None = None,
        replaced: frozenset[str] = frozenset(),
        *,
        in_swarm: bool = False,
    ) -> None:
        super().__init__(layers[0], ())
        self.layers = layers
        self.variables = variables
        self.replaced = replaced
        self.in_swarm = in_swarm
        """Whether a script deploys it with `docker stack deploy`."""


def included_by(file: SourceFile) -> Iterator[str]:
    """Yield the paths that a file includes.

    Their services are part of its project, and form no project of their own.
    """
    for document in file.documents:
        for item in document["include"].each():
            paths = item["path"] if item.is_mapping else item
            yield from (with_slashes(text) for part in (paths, *paths.each()) if (text := part.text()))


def used_by(file: SourceFile) -> Iterator[str]:
    """Yield the paths of the files that a file includes or extends."""
    yield from included_by(file)
    for document in file.documents:
        extended = (service.at("extends", "file").text() for service in document["services"].values())
        yield from (with_slashes(path) for path in extended if path)


class Project:
    """The merged content of the files of one project, before it is interpreted."""

    def __init__(self, sources: Sources, draft: Draft) -> None:
        self._sources = sources
        self._draft = draft
        self.scope = Scope()
        self.files: list[SourceFile] = []
        self._service_layers: dict[str, list[Part]] = {}
        self._documents: list[Part] = []
        self.profiles: set[str] = set()
        """The active profiles."""
        self.wanted = WantedEnvironment(sources.inventory.choice.environment)
        self._env_file = ".env"
        """The file in which the user can set the variables of the wanted environment."""
        self._knows_profiles = False
        self._unread_includes: list[Part] = []
        self.in_swarm = False
        self.has_all_files = False
        """Whether every layer and every included file was read."""
        self._skipped_includes = 0

    def add(self, stack: Stack) -> None:
        """Read the files of a stack, each over the ones before it. The first file's folder is the project's folder."""
        first = stack.layers[0]
        self.in_swarm = stack.in_swarm
        folder = _folder(first)
        variables = (
            self._read_dotenv(first, folder) if stack.variables is None else self._read_env_files(stack.variables)
        )
        # A pipeline overwrites these variables in `.env`, so their committed values aren't production's.
        self.scope.development_variables.update(
            name for name in stack.replaced if not self._is_set_for_environment(name)
        )
        self._choose_profiles(stack, variables)
        try:
            for file in stack.layers:
                self._add_file(file, folder, variables, including=())
            self.has_all_files = not self._skipped_includes
        finally:
            for item in self._unread_includes:
                self._skip_include(item)

    def _choose_profiles(self, stack: Stack, variables: Mapping[str, str]) -> None:
        """Set the active profiles, whether they are certain, and the env file in which the user can list them."""
        self.profiles = {name.strip() for name in variables.get("COMPOSE_PROFILES", "").split(",") if name.strip()}
        self._knows_profiles = "COMPOSE_PROFILES" in variables
        if stack.variables is not None:
            # An environment was chosen. Profiles named after it are active, and only its own env file is reliable.
            self.profiles.update(self.wanted.spellings)
            self._knows_profiles &= self._is_set_for_environment("COMPOSE_PROFILES")
            names = (os.path.basename(file.name) for file in stack.variables)
            self._env_file = next((name for name in names if name != ".env"), f".env.{self.wanted.kind}")

    def skip_inactive_service(self, service: Layers) -> None:
        """Record a service that only starts with a profile, unless the active profiles are known."""
        if self._knows_profiles:
            return
        inputs = self._unread_inputs()
        volumes = (self.section("volumes")[volume_of(item).source] for item in service["volumes"].each())
        configs = (self.section("configs")[(item["source"] or item).text() or ""] for item in service["configs"].each())
        declarations = [part for layers in (*volumes, *configs) for part in layers.parts]
        lines = inputs.of_service(service.parts) | inputs.of_values(declarations)
        reason = f"'{service.name}' only starts with a Compose profile, which may be active"
        advice = f"list the active profiles, if any, as `COMPOSE_PROFILES=` in {self._env_file}"
        self._sources.skip(Gap(service.parts[-1].file.name, "", reason, advice, name=service.name, fed_by=lines))

    def _unread_inputs(self) -> UnreadInputs:
        return UnreadInputs(self._sources, self.scope, self.files)

    def _is_set_for_environment(self, variable: str) -> bool:
        """Return whether an env file other than `.env` sets the variable."""
        origin = self.scope.origins.get(variable)
        return origin is not None and os.path.basename(origin.file.name) != ".env"

    def _read_env_files(self, files: Sequence[SourceFile]) -> Mapping[str, str]:
        """Return the variables of the chosen env files. Record their origins, and which are only for developers."""
        variables: dict[str, str] = {}
        for file in files:
            variables.pop("COMPOSE_PROFILES", None)  # a later file doesn't inherit the profiles of `.env`
            file_variables = {}
            for key, text, origin in variables_of(file, variables):
                if text is not None and not text.missing:
                    file_variables[key] = text.value
                    self.scope.origins[key] = origin
            variables |= file_variables
            self.scope.development_variables.difference_update(file_variables)
            is_dotenv = os.path.basename(file.name) == ".env"
            if is_dotenv and any(is_for_development(name, value) for name, value in file_variables.items()):
                self.scope.development_variables.update(file_variables)
        return variables

    def _add_file(
        self, file: SourceFile, folder: str, variables: Mapping[str, str], including: tuple[SourceFile, ...]
    ) -> None:
        """Add the services and sections of a file, and of the files that it includes, once."""
        if file in self.files:
            return
        self.files.append(file)
        self.scope.set_variables(file, variables)
        self.scope.folders.setdefault(file, folder)
        for document in file.documents:
            for item in document["include"].each():
                self._include(item, file, variables, (*including, file))
            self._documents.append(document)
            for name, service in document["services"].items():
                self._service_layers.setdefault(name, []).append(service)

    def _read_dotenv(self, file: SourceFile, folder: str, path: str = ".env") -> Mapping[str, str]:
        """Return the variables of the env file `path` in `folder`; empty if it is missing or cannot be read."""
        full_path = os.path.join(folder, with_slashes(path))
        if not self._sources.opened.tree.is_file(full_path):
            return {}
        try:
            env_file = self._sources.beside(relative_path(full_path, _folder(file) or "."), file)
        except SourceError as error:
            self._draft.note(f"skipped {path} ({error})", file=file.name, kind="unread-compose-file")
            return {}
        return {key: text.value for key, text, _ in variables_of(env_file, {}) if text is not None and not text.missing}

    def _include(
        self, item: Part, file: SourceFile, variables: Mapping[str, str], including: tuple[SourceFile, ...]
    ) -> None:
        """Add the files of one `include` entry, and report those that can't be read."""
        paths = [item["path"], *item["path"].each()] if item.is_mapping else [item]
        folder = None
        for part in paths:
            text = self.scope.text(part)
            if text is None:
                continue
            self._skipped_includes += 1  # until it has been added
            path = text.known
            if path is None or "://" in path or path.startswith("git@"):
                self._unread_includes.append(item)
                continue
            try:
                included = self._sources.beside(self.scope.seen_from(file, path), file)
                self._reject_cycle(included, including)
            except SourceError as error:
                self._draft.error(f"failed to include `{path}` ({error})", part.origin)
                reason = "an `include` couldn't be read"
                self._sources.skip(Gap.in_lines(extent_of_values([item]), reason, key=key_of_location(part.text())))
                continue
            if not self._sources.allows(included):
                continue
            # The entry's first file decides the project folder and the variables for all its files.
            if folder is None:
                folder, variables = self._include_context(item, included, file, variables)
            try:
                self._add_file(included, folder, variables, including)
                self._skipped_includes -= 1
            except SourceError as error:
                report(self._draft, error)

    def _skip_include(self, item: Part) -> None:
        """Record an entry of `include` as unread, with its variables and the local files that it may name."""
        file = item.file
        names = (part.text() for value in item.values() for part in (value, *value.each()))
        files = extent_of_files(self._sources.path_beside(name, file) for name in names if name)
        reason = "an `include` is remote or depends on a variable"
        advice = f"set its variables in {self._env_file}, or include a local copy"
        lines = self._unread_inputs().of_references(item) | files
        path = item["path"][0] or item["path"] or item
        gap = Gap(file.name, "Compose file", reason, advice, fed_by=lines, key=key_of_location(path.text()))
        self._sources.skip(gap, note_at=item.origin)

    def _include_context(
        self, item: Part, included: SourceFile, file: SourceFile, variables: Mapping[str, str]
    ) -> tuple[str, Mapping[str, str]]:
        """Return the project folder and the variables for an included file."""
        project_directory = self.scope.known(item["project_directory"])
        folder = (
            os.path.join(_folder(file), with_slashes(project_directory)) if project_directory else _folder(included)
        )
        include_variables: dict[str, str] = {}
        env_files = [item["env_file"], *item["env_file"].each()]
        for part in env_files:
            if path := part.text():
                include_variables |= self._read_dotenv(file, _folder(file), path)
        if not any(part.text() for part in env_files):
            include_variables |= self._read_dotenv(included, folder)
        return folder, {**include_variables, **variables}

    def _reject_cycle(self, included: SourceFile, including: tuple[SourceFile, ...]) -> None:
        """Raise SourceError if files include each other in a cycle, or the chain is too long."""
        if included in including or len(including) > MAX_CHAIN:
            start = including.index(included) if included in including else 0
            chain = [*including[start:], included]
            names = " -> ".join(file.name for file in chain[:6])
            raise SourceError(included.name, f"includes are circular or nested too deeply: {names}")

    def services(self) -> dict[str, Layers]:
        """Return each service by name, with the layers of all files and of the services that it extends."""
        return {name: Layers(self._layers_with_bases(name), self.scope, name) for name in self._service_layers}

    def section(self, name: str) -> Layers:
        """Return a top-level section, such as `networks`, in all files."""
        return Layers(
            (part[name] for part in self._documents if part.is_mapping and name in part.value), self.scope, name
        )

    def _layers_with_bases(self, name: str) -> list[Part]:
        """Return the layers of a service, preceded by those of the services that it extends."""
        services: Mapping[str, list[Part]] = self._service_layers
        layers_per_service = [services[name]]
        # The (file name, service name) pairs visited so far, to detect cycles.
        chain = [(layers_per_service[0][0].file.name, name)]
        while (extends := _extends(layers_per_service[-1])) is not None:
            try:
                base_name, services = self._resolve_extends(extends, services)
                base = services.get(base_name)
                if base is None:
                    raise SourceError("", f"'{name}' extends '{base_name}', which doesn't exist")
                step = (base[0].file.name, base_name)
                if step in chain or len(chain) > MAX_CHAIN:
                    names = " -> ".join(service for _, service in [*chain[:6], step])
                    raise SourceError("", f"the chain is circular or too long: {names}")
            except SourceError as error:
                self._report_unresolved_extends(name, extends, error)
                break
            chain.append(step)
            layers_per_service.append(base)
        return [part for level in reversed(layers_per_service) for part in level]

    def _report_unresolved_extends(self, name: str, extends: Part, error: SourceError) -> None:
        """Report the error, and record the service's `extends` and the files that it may name as unread."""
        self._draft.error(f"failed to resolve `extends` ({error})", extends.origin)
        lines = extent_of_values([extends]) | self._unread_inputs().of_references(extends["file"])
        advice = f"correct it, or set its variables in {self._env_file}"
        self._sources.skip(Gap.in_lines(lines, "an `extends` couldn't be resolved", advice, key=f"{name}.extends"))

    def _resolve_extends(
        self, extends: Part, services: Mapping[str, list[Part]]
    ) -> tuple[str, Mapping[str, list[Part]]]:
        """Return the name of the service that `extends` means, and the services of the file that should have it."""
        base_name = self.scope.text(extends["service"] if extends.is_mapping else extends)
        if base_name is None or base_name.known is None:
            raise SourceError("", "no service is specified")
        file_name = self.scope.text(extends["file"])
        if file_name is None:
            return base_name.known, services
        if file_name.known is None:
            raise SourceError("", "the file path depends on an unset variable")
        try:
            file = self._sources.beside(self.scope.seen_from(extends.file, file_name.known), extends.file)
        except SourceError as error:
            raise SourceError(error.file, f"`{file_name.known}`: {error}") from error
        self.scope.set_variables(file, self.scope.of(extends.file))
        self.scope.folders.setdefault(file, _folder(file))
        return base_name.known, {
            name: [part] for document in file.documents for name, part in document["services"].items()
        }


def _folder(file: SourceFile) -> str:
    """Return the folder of a file, or "" if it has no path."""
    return os.path.dirname(file.path) if file.path is not None else ""


def _extends(parts: list[Part]) -> Part | None:
    """Return the `extends` of the highest layer that has one, or None."""
    return next((part["extends"] for part in reversed(parts) if part["extends"]), None)
