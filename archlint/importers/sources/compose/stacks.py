"""Groups the Compose files of a repository into projects with layers. Selection chooses among the projects."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property

from archlint.files.paths import with_slashes
from archlint.importers.drafting.draft import Draft
from archlint.importers.selection.compose import (
    DEPLOYMENT_WORDS,
    covers_whole_system,
    distinctive_words,
    is_named_to_deploy,
    is_wanted,
)
from archlint.importers.selection.evidence import (
    ComposeFile,
    DeployedService,
    Layer,
    Project,
    SpareLayer,
    UnreadDeployment,
)
from archlint.importers.selection.procfiles import serves_requests
from archlint.importers.selection.record import Entry
from archlint.importers.selection.repository import Repository
from archlint.importers.selection.signs import environments_in
from archlint.importers.selection.unreadable import (
    has_main_deployment,
    record_pipeline,
    record_unreadable,
    unread_deployments,
)
from archlint.importers.sources.compose.development import facts_of, has_swarm_rules, is_restarted, services_in
from archlint.importers.sources.compose.folders import (
    DEFAULTS,
    OVERRIDES,
    files_listed_in,
    first_existing,
    has_compose_file_name,
)
from archlint.importers.sources.compose.project import Stack, used_by
from archlint.knowledge.words import word_list, word_set
from archlint.production.parts import Part, SourceFile
lazy from archlint.importers.sources.applications.deployed import deployed_services

FORM = "Compose file"
_BASE_WORDS = word_set("Compose file below others")
_DEFINING_KEYS = ("image", "build", "extends", "provider")
_SCRIPT_FILES = word_list("file with commands of Compose")
_COMMAND = re.compile(r"""COMPOSE_FILE|(?<![^\s"'=])(?:-f|-c|--file|--compose-file)[ =]""")
_ASSIGNMENT = re.compile(r"(?:export )?(\w{1,100}) {0,40}([:?+]?)=")
_OPEN_BRACKET = re.compile(r"\(\r?\n[^()]{1,2000}\)")


class Projects:
    """Finds the Compose projects of a repository. `files` are all its Compose files, by path."""

    def __init__(self, repository: Repository, files: Mapping[str, SourceFile], draft: Draft) -> None:
        self._repository = repository
        self._files = files
        self._draft = draft
        self._wanted = repository.wanted
        self._verdicts: dict[str, Entry] = {}
        """Why each development file is left out. Ignored for files that a chosen project uses."""
        non_empty = repository.select((path for path, file in files.items() if file.documents), FORM, are_read=False)
        self._candidate_paths = [file.path for file in repository.keep(ComposeFile(path, FORM) for path in non_empty)]
        self._bases = [path for path in self._candidate_paths if _BASE_WORDS.issuperset(distinctive_words(path))]

    def stacks(self) -> list[Stack]:
        """Return the stacks of the projects that selection chooses, and record the role of every Compose file."""
        repository = self._repository
        projects = self._candidate_projects()
        rejected = repository.rejected_among(projects)
        for project, verdict in rejected.items():
            # The files of a project that is rejected for another reason are recorded as spare layers below.
            if verdict.role == "development":
                self._verdicts.update(dict.fromkeys(project.layers, verdict))
        chosen = [project for project in projects if project not in rejected]
        # Projects in the paths that the user configured come first, then those that cover the whole system.
        chosen.sort(
            key=lambda project: (
                not repository.lies_in_stated(project.path),
                not covers_whole_system(repository, project),
            )
        )
        self._record_file_roles(chosen)
        pipeline_variables = repository.pipelines.variables() if chosen else frozenset()
        return [self._stack(project.layers, pipeline_variables) for project in chosen]

    def _candidate_projects(self) -> list[Project]:
        """Return the project of each folder, unless a project includes, extends or overrides its top file."""
        folders = dict.fromkeys(map(posixpath.dirname, self._candidate_paths))
        candidates = [layers for folder in folders if (layers := self._layers_in(folder))]
        used_paths = {path for layers in candidates for path in self._files_used_by(layers)}
        return [self._describe_project(layers) for layers in candidates if layers[-1] not in used_paths]

    def _record_file_roles(self, chosen: Sequence[Project]) -> None:
        """Record each Compose file as deployed by a chosen project, left out for a known reason, or an unused layer."""
        repository = self._repository
        repository.select([project.path for project in chosen], FORM)
        repository.uses(path for project in chosen for path in project.parts if path not in project.layers)
        for path in self._candidate_paths:
            if any(path in project.paths for project in chosen):
                repository.deploys(path, FORM)
            elif path in self._verdicts:
                repository.leave_out(path, self._verdicts[path])
            else:
                repository.keeps(SpareLayer(path, FORM, posixpath.basename(path) in OVERRIDES))

    def _describe_project(self, layers: Sequence[str]) -> Project:
        """Return the facts about these layers that selection uses to keep or reject the project."""
        drafted_technologies = {str(other.stated("technology")) for other in self._draft if other.section == "services"}
        has_jobs = any(other.section == "jobs" for other in self._draft)
        services = facts_of(self._documents(layers))
        return Project(
            layers[-1],
            FORM,
            layers,
            list(self._files_used_by(layers)),
            services,
            drafted_technologies,
            self._deployed_services,
            has_jobs,
            self._unread_deployments,
            self._is_swarm_stack(layers),
            is_fragment=self._undefined_services(layers).issuperset(service.name for service in services),
        )

    def _deployed_services(self) -> list[DeployedService]:
        return deployed_services(self._repository, self._draft)

    def _is_swarm_stack(self, layers: Sequence[str]) -> bool:
        """Return whether the layers have Swarm's rules, and aren't marked as another environment."""
        if not has_swarm_rules(self._documents(layers)):
            return False
        environments = environments_in("\n".join(self._files[path].text for path in layers))
        return not environments or self._wanted.kind in environments

    def _unread_deployments(self) -> list[UnreadDeployment]:
        """Return the deployments in the repository that have not been read."""
        record_unreadable(self._repository)
        if not has_main_deployment(self._repository) and serves_requests(self._repository):
            # A Procfile serves requests. It counts as unread here because it is only read after Compose.
            return [UnreadDeployment()]
        record_pipeline(self._repository)
        return list(unread_deployments(self._repository))

    def _stack(self, paths: Sequence[str], replaced: frozenset[str]) -> Stack:
        """Return the `Stack` of these layers, with their env files, and whether a script deploys them to Swarm."""
        in_swarm = any(self._repository.pipelines.give_to_swarm(posixpath.basename(path)) for path in paths)
        env_files = self._env_files(paths)
        self._repository.add_inferred((*paths[1:], *map(self._repository.path_of, env_files)))
        return Stack([self._files[path] for path in paths], env_files, replaced, in_swarm=in_swarm)

    def _documents(self, paths: Sequence[str]) -> list[Part]:
        """Return the YAML documents of these files, in order."""
        return [document for path in paths for document in self._files[path].documents]

    def _files_used_by(self, layers: Sequence[str]) -> Iterator[str]:
        """Yield all layers but the last, and the files that the layers include or extend."""
        yield from layers[:-1]
        for path in layers:
            for name in used_by(self._files[path]):
                used = posixpath.normpath(posixpath.join(posixpath.dirname(path), name))
                if used != path:
                    yield used

    def _layers_in(self, folder: str) -> list[str]:
        """Return the files of the folder's project, the lowest layer first. A base may be in another folder.

        The first of these wins: the files that the user configured, those that the wanted environment's env file lists,
        those named after that environment, those that look made for deployment, and Compose's defaults.
        """
        paths = [path for path in self._candidate_paths if posixpath.dirname(path) == folder]
        user_chosen = sorted(filter(self._repository.is_stated, paths), key=lambda path: len(distinctive_words(path)))
        if user_chosen:
            return list(dict.fromkeys((*self._base_layers(user_chosen[0]), *user_chosen)))

        paths.sort(key=lambda path: self._wanted.rank(self._repository.name_of(path)))
        for_environment = [path for path in paths if self._wanted.matches(posixpath.basename(path))]
        for_environment = [path for path in for_environment if is_wanted(self._repository, path)]
        if (env_file := self._env_file_in(folder)) and (listed := self._listed_in(env_file)):
            return listed
        if not for_environment:
            for_environment = [path for path in paths if self._is_deployment_file(path)]
        if for_environment:
            main, *alternatives = for_environment
            swarm_stacks = [path for path in paths if path not in for_environment and self._is_swarm_stack([path])]
            return self._with_other_services([*self._base_layers(main), main], [*alternatives, *swarm_stacks])

        return self._default_layers(folder, paths)

    def _default_layers(self, folder: str, paths: list[str]) -> list[str]:
        """Return the files that a plain `docker compose up` would use, or else the self-contained `paths`."""
        dotenv = posixpath.join(folder, ".env")
        if not self._is_for_other_environment(dotenv) and (listed := self._listed_in(dotenv)):
            return listed

        default, override = (first_existing(self._repository, folder, names) for names in (DEFAULTS, OVERRIDES))
        if default in paths:
            layers = [*self._base_layers(default), default]
            is_used = override in paths and self._keep_or_record_verdict(override)
            return [*layers, override] if override and is_used else layers

        self_contained = [
            path for path in paths if has_compose_file_name(path) or is_named_to_deploy(self._repository, path)
        ]
        self_contained = [
            path
            for path in self_contained
            if not self._undefined_services([path]) and self._keep_or_record_verdict(path)
        ]
        return self._with_other_services(self_contained[:1], self_contained[1:])

    def _is_deployment_file(self, path: str) -> bool:
        """Return whether a file is a Swarm stack, or is named like `compose.deploy.yml` and restarts a service."""
        if posixpath.basename(path) not in (*DEFAULTS, *OVERRIDES) and self._is_swarm_stack([path]):
            return True
        services = services_in(self._documents([path])).values()
        return not DEPLOYMENT_WORDS.isdisjoint(distinctive_words(path)) and any(map(is_restarted, services))

    def _listed_in(self, env_file: str) -> list[str]:
        """Return the candidate Compose files that `COMPOSE_FILE` names in an env file."""
        return [path for path in files_listed_in(self._repository, env_file) if path in self._candidate_paths]

    def _is_for_other_environment(self, env_file: str) -> bool:
        """Return whether an env file's `COMPOSE_FILE` names a layer of another environment.

        Then its other layers and its values belong to that environment too.
        """
        listed = files_listed_in(self._repository, env_file)
        rejected_by_selection = self._files.keys() - self._candidate_paths
        return not rejected_by_selection.isdisjoint(listed)

    def _with_other_services(self, layers: list[str], others: Sequence[str]) -> list[str]:
        """Return the layers and those of `others` that add only new services."""
        # A file with the same services is an alternative, not a further part.
        for path in others:
            services = services_in(self._documents([path]))
            are_all_new = services.keys().isdisjoint(services_in(self._documents(layers)))
            if are_all_new and not self._undefined_services([*layers, path]):
                layers = [*layers, path]
        return layers

    def _undefined_services(self, layers: Sequence[str]) -> set[str]:
        """Return the services that the layers change or depend on, but do not define by an image or a build."""
        documents = self._documents(layers)
        if any(document["include"] for document in documents):
            return set()  # an included file may define any service
        services = services_in(documents)
        defined = set()
        needed = set(services)
        for name, spec in services.items():
            if any(spec[key] for key in _DEFINING_KEYS):
                defined.add(name)
            dependencies = spec["depends_on"]  # a mapping or a list
            needed.update(dict(dependencies.items()))
            for item in dependencies.each():
                needed.add(item.text() or "")
        return {name for name in needed - defined if "$" not in name}

    def _base_layers(self, path: str) -> list[str]:
        """Return the layers under a file: those that a command in the repository names, or else the base it needs."""
        if from_commands := self._base_layers_in_commands(path):
            return from_commands
        undefined = self._undefined_services([path])
        folder = posixpath.dirname(path)
        bases = [other for other in self._bases if other != path and _is_above(other, folder)]
        # Try the nearest folder first, and within it the files that are named as a base.
        bases.sort(key=lambda other: (-other.count("/"), _BASE_WORDS.isdisjoint(distinctive_words(other))))
        for base in bases:
            # A file that is named as a base, or has an override next to it, is meant to be shared by all environments.
            has_override = first_existing(self._repository, folder, OVERRIDES) is not None
            is_shared = has_override or not _BASE_WORDS.isdisjoint(distinctive_words(base))
            # Only a variant, such as `compose.prod.yaml`, builds on a shared file without needing its services.
            is_shared_base = posixpath.dirname(base) == folder and is_shared and distinctive_words(path)
            defined_by_base = undefined - self._undefined_services([base, path])
            if defined_by_base or (is_shared_base and self._reason_to_leave_out(base) is None):
                return [base]
        return []

    def _base_layers_in_commands(self, path: str) -> list[str]:
        """Return the files before `path` in a command like `docker compose -f compose.yaml -f compose.prod.yaml`."""
        candidates = []
        if is_wanted(self._repository, path):
            for folder, names in self._commands:
                # The command may run in the script's folder, in the searched folder or next to the file.
                for start in dict.fromkeys((folder, self._repository.folder, posixpath.dirname(path))):
                    layers = [posixpath.normpath(posixpath.join(start, name)) for name in names]
                    # Drop files that selection rejected, which another branch of the script may have added.
                    layers = [layer for layer in layers if layer in self._candidate_paths or layer not in self._files]
                    if path in layers[1:] and all(layer in self._candidate_paths for layer in layers):
                        candidates.append(layers[: layers.index(path)])
        # Take the shortest list, because longer ones add optional files.
        return min(candidates, key=len, default=[])

    @cached_property
    def _commands(self) -> list[tuple[str, list[str]]]:
        """Return the folder and the Compose files of each command that names several, in scripts and pipelines.

        Commands in comments count too.
        """
        workflows = self._repository.matching(r".*\.github/workflows/")
        scripts = (*self._repository.named(*_SCRIPT_FILES), *self._repository.pipelines.scripts_without_extension())
        commands = []
        for path in dict.fromkeys((*self._candidate_paths, *workflows, *scripts)):
            is_inside_repository = bool(self._repository.resolve("", path))
            file = self._repository.file(path) if is_inside_repository else None
            if file and "compose" in file.text:
                commands += [(posixpath.dirname(path), names) for names in _files_by_line(file.text)]
        return [(folder, names) for folder, names in commands if len(names) > 1]

    def _reason_to_leave_out(self, path: str) -> Entry | None:
        """Return selection's reason to leave a file out as a layer, or None if it keeps the file."""
        layer = Layer(path, FORM, facts_of(self._documents([path])))
        return self._repository.rejected_among([layer]).get(layer)

    def _keep_or_record_verdict(self, path: str) -> bool:
        """Return whether selection keeps a file as a layer. If not, store its reason."""
        if (verdict := self._reason_to_leave_out(path)) is not None:
            self._verdicts[path] = verdict
        return verdict is None

    def _env_file_in(self, folder: str) -> str | None:
        """Return the folder's env file of the wanted environment, such as `.env.production`, or None.

        `production.env` counts too, but not `.env.production.sample`.
        """
        names = [name for word in self._wanted.spellings for name in (f".env.{word}", f"{word}.env", f".{word}.env")]
        return first_existing(self._repository, folder, tuple(names))

    def _env_files(self, layers: Sequence[str]) -> list[SourceFile]:
        """Return the env files of a project: `.env`, unless it is for another environment, then the wanted one's."""
        base_folder = posixpath.dirname(layers[0])
        top_folder = posixpath.dirname(layers[-1])
        environment_file = self._env_file_in(top_folder) or self._env_file_in(base_folder)
        dotenv = first_existing(self._repository, base_folder, (".env",))
        paths = []
        if dotenv and not self._is_for_other_environment(dotenv):
            paths.append(dotenv)
        if environment_file:
            paths.append(environment_file)
        return [file for path in paths if (file := self._repository.file(path))]


def _files_by_line(script: str) -> Iterator[list[str]]:
    """Yield, for each line of a script, the Compose files that it names.

    This includes the files in variables that the line uses or appends to, as in Makefiles and justfiles.
    """
    files_by_variable: dict[str, list[str]] = {}
    # Join continued lines and multi-line arrays.
    script = _OPEN_BRACKET.sub(lambda match: " ".join(match[0].split()), re.sub(r"\\\r?\n", " ", script))
    for line in script.splitlines():
        rest = line
        assigned_variable = None
        if assignment := _ASSIGNMENT.match(line.lstrip()):
            assigned_variable, operator_prefix = assignment.groups()
            # With `+=`, keep the variable's name in the line, so that its earlier files are included.
            if operator_prefix != "+":
                rest = line.lstrip()[assignment.end() :]

        names: list[str] = []
        is_compose_command = _COMMAND.search(line)
        for word in re.split(r"[\s:;=\"'`(){}+]+", rest):
            if is_compose_command and word.endswith((".yml", ".yaml")):
                names.append(with_slashes(word))
            else:
                names += files_by_variable.get(word.lstrip("$"), [])
        names = list(dict.fromkeys(names))
        if assigned_variable is not None:
            files_by_variable[assigned_variable] = names
        yield names


def _is_above(path: str, folder: str) -> bool:
    """Return whether a file is in `folder`, or in a folder above it."""
    file_folder, _, _ = f"/{path}".rpartition("/")
    return f"/{folder}/".startswith(f"{file_folder}/")
