"""What deployment files state about the program in a workload."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Literal

from msgspec import Struct, field

from archlint.knowledge.words import word_set
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part

Hidden = Literal["nothing", "secret", "file"]
_CONFIGURATION = re.compile(r"^/(usr/local/)?etc/|/conf(ig)?(\.d)?(/|$)|\.(conf|cnf|ini|ya?ml|toml|properties|xml)$")
_UNKNOWN_PARTS = re.compile(rf"(?:\$\{{[^{{}}]{{0,200}}\}}|\$\(\w{{1,200}}\)|\$\w{{1,200}}|{UNKNOWN_TEXT})+")
_DEFAULT_REGISTRY = re.compile(r"^(?:(?:index\.|registry-1\.)?docker\.io/)?(?:library/)?")
_COMMIT = re.compile(r":[\w.-]{0,80}?\b[0-9a-f]{7,40}$")


class Value(Struct, frozen=True):
    """A text and its origin. It contains `UNKNOWN_TEXT` for each piece that the files do not show."""

    text: str
    origin: Origin

    @property
    def is_known(self) -> bool:
        return UNKNOWN_TEXT not in self.text

    @classmethod
    def of(cls, part: Part) -> Value:
        """Return the text and origin of a part: "" if it is absent, and unknown if it is not a known scalar."""
        is_scalar = isinstance(part.value, str | int | float) or not part
        if not is_scalar:
            return cls(UNKNOWN_TEXT, part.origin)
        return cls(part.text() or "", part.origin)


class Environment(Struct, frozen=True):
    """The variables of a program. `hidden` says whether a whole Secret or a missing file may set further ones."""

    variables: Mapping[str, Value] = field(default_factory=dict)
    hidden: Hidden = "nothing"
    overridden: tuple[tuple[str, Value], ...] = ()
    """The names and values that a later definition of the same variable replaces."""

    def get(self, name: str, asked_at: Origin) -> Value | None:
        """Return a variable; None if it is absent, or an unknown value at `asked_at` if a missing file may set it.

        A Secret is assumed to hold none of the variables that tune a program.
        """
        has_missing_env_file = self.hidden == "file"
        if name in self.variables or not has_missing_env_file:
            return self.variables.get(name)
        return Value(UNKNOWN_TEXT, asked_at)

    def without(self, name: str, origin: Origin) -> Origin:
        """Return the origin for a fact that holds because a variable is absent; it notes if a Secret may set it."""
        return origin.based_on(f"default of {name} (a Secret may set it)") if self.hidden == "secret" else origin


class Mount(Struct, frozen=True):
    """A file or folder in the container. `source` is its content, or its path relative to the file of `origin`."""

    target: str
    source: Part | str
    origin: Origin

    @property
    def is_configuration(self) -> bool:
        """Return whether the mount's path is one at which programs look for their settings."""
        return _CONFIGURATION.search(self.target) is not None


class Build(Struct, frozen=True):
    """How an image is built. `context` is relative to the file of `origin`, and `dockerfile` to the context.

    A `dockerfile` of None is the usual one, and an empty one means that there is none. An empty `context` is the folder
    from which people deploy.
    """

    context: str
    origin: Origin
    dockerfile: str | None = None
    target: str | None = None
    arguments: Mapping[str, Value] = field(default_factory=dict)


class ImageExpression(Struct, frozen=True):
    """How a deployment file computes an image. An empty `text` identifies nothing.

    With a `place`, the code there names the inputs, and `text` is the scope in which equal names mean equal values.
    Otherwise `text` has both.
    """

    text: str = ""
    place: Origin | None = None


def _resolve_nothing(host: str) -> None:
    return None


class Program(Struct, frozen=True):
    """The program that a workload runs, in any deployment format.

    `entrypoint` and `command` are None where those of the image apply. `resolve` gives the component of a host.
    `is_fronted`: a proxy in the same pod or task takes the connections.
    `is_function`: the platform runs it, for one request at a time.
    `defaults` are fields that the platform fills; they are set where a value depends on them.
    `labelled` has, for a proxy that routes by labels, the labels of the containers behind it, by host.
    `has_pooler`: a sidecar pools the connections to its database.
    `has_stop_hook`: a hook may tell it to stop.
    `is_probed_from_start`: a probe that restarts it waits for its port.
    `ports` are those that its container declares. `volumes` are the folders that outlive it, or None if not known.
    `awaits_probe_of_image`: a rolling update waits only for a `HEALTHCHECK` of the image.
    `sidecars` are the programs of the other containers in its pod or task.
    `helpers` returns those of all its other containers, including the ones that end before it starts.
    `shares_localhost`: it runs in the network namespace of its host, or of another service.
    `extra_hosts` are the names that its hosts file points elsewhere.
    `image_expression` tells images apart whose names or tags are unknown.
    """

    component: str
    origin: Origin
    image: str = ""
    entrypoint: tuple[Value, ...] | None = None
    command: tuple[Value, ...] | None = None
    environment: Environment = field(default_factory=Environment)
    build: Build | None = None
    mounts: tuple[Mount, ...] = ()
    resolve: Callable[[str], str | None] = _resolve_nothing
    defaults: Mapping[str, Value] = field(default_factory=dict)
    labelled: Mapping[str, Mapping[str, Value]] = field(default_factory=dict)
    stop_hook: tuple[Value, ...] = ()
    ports: tuple[int, ...] = ()
    volumes: tuple[str, ...] | None = None
    is_fronted: bool = False
    has_pooler: bool = False
    is_function: bool = False
    shares_its_node: bool = True
    has_stop_hook: bool = False
    is_probed_from_start: bool = False
    awaits_probe_of_image: bool = False
    sidecars: tuple[Program, ...] = ()
    helpers: Callable[[], Sequence[Program]] = tuple
    shares_localhost: bool = False
    extra_hosts: tuple[str, ...] = ()
    image_expression: ImageExpression = field(default_factory=ImageExpression)


def program_name(words: Sequence[Value]) -> str:
    """Return the first word of a command without its folder, or "" for an empty command."""
    return words[0].text.rpartition("/")[2] if words else ""


def by_shell(script: Value, shell: str = "bash") -> tuple[Value, ...]:
    """Return the command `shell -c script`.

    Bash replaces itself with its last command, so the default also models a command that runs without a shell.
    """
    return Value(shell, script.origin), Value("-c", script.origin), script


def is_proxy(image: str) -> bool:
    """Return whether an image is named like an HTTP proxy, such as nginx or Envoy."""
    name = image.rpartition("/")[2].partition(":")[0]
    # Database proxies (`proxysql`) and metrics exporters (`nginx-exporter`) have similar names.
    return any(word in name for word in _PROXIES) and not any(word in name for word in ("sql", "exporter"))


def is_pooler(image: str) -> bool:
    """Return whether an image is named like a database connection pooler, such as PgBouncer."""
    name = image.rpartition("/")[2].partition(":")[0]
    return name.endswith(("pgbouncer", "pgcat", "pgpool", "odyssey", "proxysql"))


_PROXIES = ("nginx", "openresty", "envoy", "proxy", "caddy", "httpd", "traefik", "varnish", "gatekeeper", "anubis")


def image_name(image: str) -> str:
    """Return the last part of an image's path, without its tag, or "" if a variable hides it."""
    name = image_path(image)[-1]
    return "" if UNKNOWN_TEXT in name else name


def seems_in_house(image: str) -> bool:
    """Return whether an image has a private registry, no owner, a variable or a commit tag."""
    registry, slash, _ = normal_image(image).partition("/")
    is_private = ("." in registry or ":" in registry) and registry not in word_set("public registry")
    return not slash or is_private or UNKNOWN_TEXT in image or "$" in image or bool(_COMMIT.search(image))


def normal_image(image: str) -> str:
    """Return an image without Docker's default registry, and with one marker for each run of variables."""
    return _DEFAULT_REGISTRY.sub("", _UNKNOWN_PARTS.sub(UNKNOWN_TEXT, image))


def image_path(image: str) -> list[str]:
    """Return the steps of an image's path, without its tag and digest."""
    *folders, name = normal_image(image).lower().partition("@")[0].split("/")
    # A step is empty if a template prints a value that only the pipeline sets.
    return [step or UNKNOWN_TEXT for step in (*folders, name.partition(":")[0])]


def command_words(program: Program) -> tuple[Value, ...]:
    """Return the words of the entrypoint and the command that the deployment sets."""
    return *(program.entrypoint or ()), *(program.command or ())
