"""The records that describe a library. `schema.py` describes each key."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct

from archlint.knowledge.conditions import VersionRange

READS = {
    "flags": "the start command",
    "flags-variable": "flags in the variable named by `flags_variable`",
    "variables": "the environment",
    "python-file": "the Python module in `files`",
    "python-call": "the arguments of `constructors`",
    "python-settings": "the Django settings module",
    "celery": "the Celery application's configuration",
    "puma": "the Ruby file in `files`",
    "rails-yaml": "the environment's section of the YAML/ERB file in `files`",
    "ini": "the ini file in `files`",
    "properties": "Spring Boot or Quarkus properties, in their own order of precedence",
    "appsettings": "the connection string in a .NET appsettings.json",
    "address": "connection string options, which are unknown if the string is a secret",
    "visible-address": "like `address`, but a secret is assumed to have no options",
    "source": "`key: 10`, `key = 10` or `key(10)` in the source code, inside `constructors` if any are listed",
    "route": "settings on the route or at the call site",
}
CALLS = {
    "store": "to the datastore at its address",
    "topics": "to the topics passed to `subscribes`",
    "python-sites": "wherever the code calls one of `constructors` with an address",
    "named": "to the services whose address appears in a file with a `used` keyword",
    "feign": "from each @FeignClient",
    "annotated": "from Feign clients annotated with one of `constructors`, directly or on their caller",
    "gateway": "Spring Cloud Gateway routes",
    "nginx": "the locations of an nginx configuration",
    "haproxy": "the backends of an HAProxy configuration",
    "caddy": "each reverse_proxy of a Caddyfile",
    "traefik": "the services in Traefik files and container labels",
    "grpc": "the services listed in a gRPC service config",
}
UNITS = {
    "count": "a whole number",
    "retries": "attempts after the first",
    "s": "a duration, in seconds if it has no unit",
    "ms": "a duration, in milliseconds if it has no unit",
    "%": "a percentage",
    "flag": "true or false",
    "word": "a string, or the value that `words` maps it to",
    "words": "a list, with each item mapped through `words`",
}
LIFECYCLE = {
    "graceful": "Commands that finish in-flight work when they get the stop signal",
    "handlers": "Source code keywords that indicate a stop signal handler",
    "slow": "Framework packages that often need more than 10s to start",
    "slow_commands": "Keywords of commands that load the application or a JVM before they do anything",
    "deep_paths": "Path suffixes of framework health checks that also test the database",
    "deep_switches": "Properties that disable the database test. The first one that is set wins",
}
INPUTS = ("threads", "address", "store", "calls.pool.overflow", "consumes.threads")
"""What a setting may give that is no field of a manifest."""


class Default(Struct, frozen=True):
    value: str
    versions: VersionRange | None = None


class Setting(Struct, frozen=True):
    """One setting. `when` has alternatives, each with patterns for the values of other settings by their names."""

    name: str
    gives: str | None
    keys: tuple[str, ...]
    flags: tuple[str, ...]
    variables: tuple[str, ...]
    unit: str
    words: Mapping[str, str]
    defaults: tuple[Default, ...]
    per_core: float | None
    when: tuple[Mapping[str, str], ...]
    veto_words: tuple[str, ...]

    def defaults_for(self, version: str | None) -> tuple[str, ...]:
        """Return the default values that this version may have. An empty text means that the default is unknown."""
        verdicts = [
            (True if default.versions is None else default.versions.admits(version), default)
            for default in self.defaults
        ]
        return tuple(dict.fromkeys(default.value for verdict, default in verdicts if verdict is not False))


class Library(Struct, frozen=True):
    id: str
    name: str
    language: str
    packages: tuple[str, ...]
    unless: tuple[str, ...]
    commands: tuple[str, ...]
    images: tuple[str, ...]
    version_of: tuple[str, ...]
    used: tuple[str, ...]
    calls: str | None
    stores: tuple[str, ...]
    reads: tuple[str, ...]
    files: tuple[str, ...]
    file_flags: tuple[str, ...]
    flags_variable: str | None
    constructors: tuple[str, ...]
    subscribes: tuple[str, ...]
    writes: tuple[str, ...]
    producers: tuple[str, ...]
    runs_jobs: bool
    retry_words: tuple[str, ...]
    opens: str | None
    per_thread: bool
    when: tuple[Mapping[str, str], ...]
    veto_words: tuple[str, ...]
    common: tuple[str, ...]
    settings: tuple[Setting, ...]
    source: str

    def setting(self, name: str) -> Setting:
        return next(setting for setting in self.settings if setting.name == name)


class Language(Struct, frozen=True):
    """`drivers` has the packages that speak to each technology of stores."""

    name: str
    sources: tuple[str, ...]
    programs: tuple[str, ...]
    drivers: Mapping[str, tuple[str, ...]]
    libraries: tuple[Library, ...]
    graceful: tuple[str, ...]
    handlers: tuple[str, ...]
    slow: tuple[str, ...]
    slow_commands: tuple[str, ...]
    deep_paths: tuple[str, ...]
    deep_switches: tuple[str, ...]
