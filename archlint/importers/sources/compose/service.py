"""A service of a Compose file: what it runs, how it is reached, and what is set in its environment."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property

from archlint.importers.drafting.configuration import words_of
from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.sources import Sources
from archlint.importers.drafting.technologies import WORKERS, Names, collects_telemetry, is_for_operators
from archlint.importers.reading.extents import extent_of_values
from archlint.importers.selection.gaps import Gap, key_of_location
from archlint.importers.sources.compose.environment import Variable, environment_of, variables_of
from archlint.importers.sources.compose.interpolation import Text, program_text, without_tokens
from archlint.importers.sources.compose.layers import Layers
from archlint.importers.sources.products import identifying_names
from archlint.production.parts import Origin, Part, SourceError, SourceFile
from archlint.production.programs import Build, Value

_WORD_SEPARATOR = re.compile(r"[^A-Za-z0-9]+")
_PROCESS_LISTERS = frozenset({"ps", "pgrep", "pidof"})
_ONE_OFF_WORDS = frozenset(
    {
        "init", "initialize", "initializer", "migrate", "migrator", "migration", "migrations", "setup", "seed",
        "seeder", "seeding", "bootstrap", "schema", "createbuckets", "createbucket", "provision", "provisioner",
        "dbinit", "installer",
    }
)  # fmt: skip
_TASK_WORDS = frozenset({"migrate", "migrations", "upgrade", "seed", "generate", "collectstatic", "provision"})
"""Words of a task in a command or a Dockerfile's name. Scripts named `init` or `setup` often start the server."""
_KEEPS_RUNNING_WORDS = frozenset(
    {"and", "then", "with", "start", "serve", "server", "runserver", "watch", "loop", "entrypoint"}
)
COMPLETED = "service_completed_successfully"
_ALWAYS_RESTART = ("always", "unless-stopped")


class Service:
    """One service. `key` is its name in the Compose file, and `spec` is what the files declare for it."""

    def __init__(self, key: str, spec: Layers, volumes: Layers, sources: Sources, draft: Draft) -> None:
        self.key = key
        self.spec = spec
        self.named_volumes = volumes
        """The `volumes` section of its project."""
        self.sources = sources
        self._draft = draft
        self.misses_env_file = False
        """Whether an `env_file` couldn't be read. It is only set once `environment` has been evaluated."""

    @property
    def origin(self) -> Origin:
        """Return the place of the service in the lowest layer that has its name."""
        named_parts = [part for part in self.spec.parts if part.name == self.key]
        return (named_parts or list(self.spec.parts))[0].origin

    @cached_property
    def image(self) -> Text | None:
        """Return the image with its variables filled in, or None if it isn't set."""
        return self.spec["image"].text()

    @property
    def image_text(self) -> str:
        """Return the image as a string, or "" if it isn't set."""
        return self.image.value if self.image is not None else ""

    @cached_property
    def names(self) -> Names:
        """Return the service name and the image that may identify a known product."""
        names = Names(self.key, self.image_text)
        ports = list(self.container_ports())
        return identifying_names(names, self.words, ports, self.sources.searched, self.build)

    @property
    def watches(self) -> bool:
        """Return whether the service collects the telemetry of others."""
        return collects_telemetry(self.names.workload, self.names.image)

    @property
    def is_for_operators(self) -> bool:
        """Return whether the service is a tool for operators, so that no request waits for it."""
        return is_for_operators(self.names.workload, self.names.image)

    @cached_property
    def build(self) -> Build | None:
        """Return the context, Dockerfile, target and arguments of `build`, or None if it isn't set."""
        build = self.spec["build"]
        part = build["context"].last or build.last
        if part is None:
            return None
        context = "." if part.is_mapping else program_text(build.scope.text(part))
        arguments = {
            argument.key: Value(program_text(argument.text), argument.origin)
            for argument in environment_of(build["args"], build.scope)
        }
        path = build.scope.seen_from(part.file, context)
        return Build(path, part.origin, build["dockerfile"].known(), build["target"].known(), arguments)

    @cached_property
    def image_owner_and_name(self) -> tuple[str, str]:
        """Return the owner ("" if none) and name of the image, in lower case, without registry and tag."""
        path = (self.image.value if self.image else "").partition("@")[0]
        head, _, tag = path.rpartition(":")
        # A slash after the last colon means that it is a registry's port, not a tag.
        has_tag = bool(head) and "/" not in tag
        *folders, name = (head if has_tag else path).lower().split("/")
        owner = folders[-1] if folders else ""
        return owner, name

    @cached_property
    def words(self) -> list[str]:
        """Return the words of `entrypoint` and `command`, with their variables filled in."""
        return [word for _, word in self.arguments]

    @cached_property
    def arguments(self) -> list[tuple[Part, str]]:
        """Return the words of `entrypoint` and `command`, each with the value in the file that it is from."""
        arguments: list[tuple[Part, str]] = []
        for key in ("entrypoint", "command"):
            part = self.spec[key].last
            if part is None:
                continue
            items = part.each() if part.is_list else [part]
            for item in items:
                text = self.spec.scope.text(item)
                if text is not None:
                    words = [text.value] if part.is_list else words_of([text.value])
                    arguments += [(item, word) for word in words]
        return arguments

    @cached_property
    def script(self) -> list[str]:
        """Return the words of `entrypoint` and `command`, with a shell script split into its words too."""
        words: list[str] = []
        for word in self.words:
            is_script = re.search(r"\s", word) is not None
            words += words_of([word]) if is_script else [word]
        return words

    @cached_property
    def health_check_words(self) -> list[str]:
        """Return the words of the health check's command."""
        part = self.spec.at("healthcheck", "test").last
        if part is None:
            return []
        texts = [self.spec.scope.text(item) for item in (part.each() if part.is_list else (part,))]
        return words_of(text.value for text in texts if text is not None)

    @property
    def is_worker(self) -> bool:
        """Return whether the service opens no port and looks like a worker by its name, command or health check.

        The health check of a worker only looks for its process. A port that only its own host reaches does not count,
        because it is there for health checks.
        """
        if self.spec["expose"] or self.has_public_port:
            return False
        tokens = {
            *self.name_words,
            *(token for word in self.words for token in _WORD_SEPARATOR.sub("-", word.lower()).split("-")),
        }
        return bool(tokens & WORKERS) or any(word in _PROCESS_LISTERS for word in self.health_check_words)

    @property
    def has_public_port(self) -> bool:
        """Return whether the service publishes a port that other hosts can reach."""
        return any(not self._is_local(port) for port in self.spec["ports"].each())

    @property
    def has_web_port(self) -> bool:
        """Return whether the service publishes port 80 or 443 of its host."""
        return any(self._host_port(port) in ("80", "443") for port in self.spec["ports"].each())

    def container_ports(self) -> Iterator[int]:
        """Yield the container's ports in `ports` and `expose`."""
        for port in (*self.spec["ports"].each(), *self.spec["expose"].each()):
            mapping = (port["target"] or port).text() or ""
            number = port.with_value(mapping.rpartition(":")[2].partition("/")[0]).integer()
            if number is not None:
                yield number

    def _host_port(self, port: Part) -> str:
        """Return the host's port in an entry of `ports`, or "" if it names none."""
        text = self.spec.scope.text(port["published"] if port.is_mapping else port)
        if text is None:
            return ""
        fields = (text.known or "").split(":")
        if port.is_mapping:
            return fields[-1]
        # The short syntax is `[[IP:]HOST:]CONTAINER`.
        return fields[-2] if len(fields) > 1 else ""

    @property
    def is_layer(self) -> bool:
        """Return whether the service only adds to one in a file that was not given: it has no image or build.

        Whatever it leaves out may be set in that file.
        """
        return not any(self.spec[key] for key in ("image", "build", "provider"))

    @property
    def fixed_port(self) -> Part | None:
        """Return the first entry of `ports` that takes one fixed host port, which only one container can; or None."""
        for port in self.spec["ports"].each():
            number = self._host_port(port)
            if number.isdigit() and number != "0":
                return port
        return None

    def _is_local(self, port: Part) -> bool:
        """Return whether a published port is bound to the loopback address."""
        text = self.spec.scope.text(port["host_ip"] if port.is_mapping else port)
        return text is not None and text.value.startswith(("127.", "localhost", "[::1]", "::1"))

    @cached_property
    def environment(self) -> dict[str, Variable]:
        """Return the service's variables by name. Its `environment` overrides its env files."""
        variables: dict[str, Variable] = {}
        for part in self.spec["env_file"].parts:
            for item in (part, *part.each()):
                variables |= self._read_env_file(item)
        for variable in environment_of(self.spec["environment"], self.spec.scope):
            variables[variable.key] = variable
        return variables

    def _skip_env_file(self, item: Part) -> None:
        self.misses_env_file = True
        key = f"{self.key}.env_file {key_of_location((item['path'] or item).text())}"
        self.sources.skip(Gap.in_lines(extent_of_values([item]), "an `env_file` couldn't be read", key=key))

    def _read_env_file(self, item: Part) -> dict[str, Variable]:
        """Return the variables of one entry of `env_file`. If it cannot be read, record that and return none."""
        part = item["path"] if item.is_mapping else item
        text = self.spec.scope.text(part)
        if text is None:
            return {}
        if text.known is None:
            self._skip_env_file(item)
            return {}
        try:
            file = self.beside(text.known, item.file)
        except SourceError as error:
            self._skip_env_file(item)
            if item["required"].flag() is not False:
                message = f"skipped the env file `{text.known}` ({error}), so some settings may be missing"
                self._draft.note(message, part.origin, kind="unread-env-file")
            return {}
        known = self.spec.scope.of(item.file)
        return {
            key: Variable(key, text and without_tokens(text), origin, is_inline=False)
            for key, text, origin in variables_of(file, known)
        }

    def beside(self, path: str, file: SourceFile) -> SourceFile:
        """Return the file at a `path` that `file` names. Raises SourceError if it is missing or may not be read."""
        return self.sources.beside(self.spec.scope.seen_from(file, path), file)

    @cached_property
    def dependencies(self) -> dict[str, Layers]:
        """Return the entries of `depends_on` by service name, from its list or mapping form."""
        return _entries_by_name(self.spec["depends_on"])

    @cached_property
    def networks(self) -> dict[str, Layers] | None:
        """Return the service's networks by name: `default` if it lists none, None if they are unknown.

        They are unknown with a `network_mode` such as `host`.
        """
        if mode := self.spec["network_mode"].known():
            return {} if mode == "none" else None
        named = _entries_by_name(self.spec["networks"])
        return named or {"default": Layers((), self.spec.scope, "default")}

    @cached_property
    def name_words(self) -> tuple[str, ...]:
        """Return the words of the service's name, in lower case."""
        return tuple(_WORD_SEPARATOR.sub("-", self.key.lower()).strip("-").split("-"))

    @property
    def is_restarted(self) -> bool:
        """Return whether the service's policy always restarts it."""
        restart = self.spec["restart"].known() or self.spec.at("deploy", "restart_policy", "condition").known()
        return restart in (*_ALWAYS_RESTART, "any")

    @property
    def is_kept_running(self) -> bool:
        """Return whether a restart policy, a port or a health check shows that the service keeps running."""
        return self.is_restarted or bool(self.spec["ports"]) or bool(self.spec["healthcheck"])

    @property
    def runs_once(self) -> bool:
        """Return whether the service does a task and ends, by its name, its command or its deploy mode."""
        mode = self.spec.at("deploy", "mode").known() or ""
        if mode.endswith("-job"):
            return True
        return not self.is_kept_running and (not _ONE_OFF_WORDS.isdisjoint(self.name_words) or self._runs_a_task)

    @property
    def _runs_a_task(self) -> bool:
        """Return whether the last command of the script is a task, such as a migration.

        Only the words before the first option count. Without a command, the name of the Dockerfile decides.
        """
        if self.spec["expose"] or self.is_worker or (self.spec["entrypoint"] and self.spec["command"]):
            return False  # an entrypoint often prepares, and then runs the command
        is_shell_script = self.words[1:2] == ["-c"]  # `sh -c SCRIPT`
        script = " ".join(self.words[2:] if is_shell_script else self.words)
        commands = re.split(r"&&|[;\n]", script.strip("; \n"))
        last_command = commands[-1] or self.spec.at("build", "dockerfile").known() or ""
        # `app & migrate` and `migrate.sh -- app` also start the application.
        if "&" in script.replace("&&", "") or " -- " in last_command:
            return False

        before_options, _, options = last_command.lower().partition(" -")
        base_names = [word.rpartition("/")[2] for word in before_options.split()]
        tokens = {token for name in base_names for token in _WORD_SEPARATOR.split(name)}
        if tokens.isdisjoint(_TASK_WORDS):
            return False
        return _KEEPS_RUNNING_WORDS.isdisjoint({*tokens, *_WORD_SEPARATOR.split(options)})


def _entries_by_name(stated: Layers) -> dict[str, Layers]:
    """Return the entries of a value by name, whether a layer writes them as a mapping or as a list."""
    names: dict[str, list[Part]] = {}
    for part in stated.parts:
        for key, inner in part.items():
            names.setdefault(key, []).append(inner)
        for item in part.each():
            text = stated.scope.text(item)
            if (name := (text and text.known) or item.text()) is not None:
                names.setdefault(name, []).append(item)
    return {name: Layers(parts, stated.scope, name) for name, parts in names.items()}
