"""Reads the properties of Spring Boot and Quarkus: from arguments, `-D`, variables and the active profiles."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from functools import lru_cache

from archlint.importers.reading.rewritten import read_edited
from archlint.importers.sources.applications.application import Application, LibraryUse
from archlint.importers.sources.applications.formats.lookups import Lookup, by_key
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT, Part, SourceError
from archlint.production.programs import Value

Layer = dict[str, tuple[str, Value]]
"""The key as it is written and its value, by normalised key."""

_SEPARATORS = re.compile(r"[^a-z0-9]")
_FILE = re.compile(r"(?:application|bootstrap)(?:-([\w.-]{1,60}))?\.(?:properties|ya?ml)")
_PLACEHOLDER = re.compile(r"\$\{([^{}:]{1,200})(:[^{}]{0,500})?\}")
_PROPERTY = re.compile(r"([^=:\s]++)\s*+[=:]?\s*+(.*)")
_MAVEN_PLACEHOLDER = re.compile(r"(?<=: )@[\w.-]{1,80}@")
_JAVA_OPTIONS = ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "JAVA_OPTS", "JAVA_OPTS_APPEND")
_CONFIGURATION_SERVERS = (
    "spring-cloud-starter-config",
    "spring-cloud-config-client",
    "spring-cloud-starter-*-config",
    "spring-cloud-starter-*-all",
)
_CONFIG_LOCATION_KEYS = ("spring.config.location", "spring.config.additional-location", "spring.config.name")
_LOCAL = re.compile(r"localhost|127\.0\.0\.1")
_MAX_LENGTH = 4000


def _normalise_key(key: str) -> str:
    return _SEPARATORS.sub("", key.lower())


def _to_layer(pairs: Mapping[str, Value]) -> Layer:
    return {_normalise_key(key): (key, value) for key, value in pairs.items()}


class Properties:
    """An application's properties. `is_open`: a place outside the repository may override any property of the files."""

    def __init__(self, application: Application) -> None:
        self._application = application
        # Layers are ordered by precedence, highest first.
        self._layers = [_to_layer(_properties_in_arguments(application)), _to_layer(application.environment.variables)]
        if inline := application.environment.variables.get("SPRING_APPLICATION_JSON"):
            self._layers[1:1] = [
                layer or {} for _, layer in _layers_in_file("inline.yml", Text.inside("inline.yml", inline))
            ]
        self._first_file_layer = len(self._layers)
        self.is_open = False
        mounted = [
            (path, text)
            for path, text in application.brought.items()
            if _is_properties_file(path) and "/src/" not in path
        ]
        in_jar = _files_in_jar(application)
        # Each is (is mounted, profile, layer). Later ones win: `application` over `bootstrap`, and `.properties` over
        # YAML.
        documents = [
            (bool(group is mounted), *document)
            for group in (in_jar or [], mounted)
            for path, text in sorted(group, key=lambda pair: ("application" in pair[0], pair[0].endswith("ties")))
            for document in _layers_in_file(posixpath.basename(path), text)
        ]
        # Load the layers without a profile first, because they may set the active profiles.
        self._layers += [layer for _, profile, layer in reversed(documents) if not profile and layer is not None]
        active = self._active_profiles()
        ranked = [
            (is_mounted, _profile_priority(profile, active), index)
            for index, (is_mounted, profile, _) in enumerate(documents)
        ]
        applying = [documents[index] for _, rank, index in sorted(ranked, reverse=True) if rank >= 0]
        self._layers[self._first_file_layer :] = [
            layer if active is not None or not profile else _with_unknown_values(layer)
            for _, profile, layer in applying
            if layer is not None
        ]
        is_unread = in_jar is None or any(layer is None for *_, layer in applying)
        self.is_open = is_unread or self._has_unread_sources(is_mounted=bool(mounted))

    def _active_profiles(self) -> list[str] | None:
        """Return the active profiles, or None if the files do not show them."""
        code = self._application.code
        default_profile = "prod" if code and code.package(("quarkus-*",)) else "default"
        configured = (
            self.get("spring.profiles.active") or self.get("quarkus.profile") or self.get("spring.profiles.default")
        )
        is_given_elsewhere = configured is None and self._application.environment.hidden == "file"
        active = self.texts("spring.profiles.include") + (
            configured.text.split(",") if configured else [default_profile]
        )
        active = [
            profile.strip() for name in active for profile in (name, *self.texts(f"spring.profiles.group.{name}"))
        ]
        return None if is_given_elsewhere or any(UNKNOWN_TEXT in name for name in active) else active

    def _has_unread_sources(self, *, is_mounted: bool) -> bool:
        """Return whether properties may also come from a config server or from a file that was not read."""
        code = self._application.code
        imports = " ".join(self.texts("spring.config.import"))
        is_server_disabled = (
            enabled := self.get("spring.cloud.config.enabled")
        ) is not None and enabled.text == "false"
        has_server = "configserver" in imports or (
            code is not None and code.package(_CONFIGURATION_SERVERS) is not None
        )
        has_unread_location = any(map(self.get, _CONFIG_LOCATION_KEYS)) and not is_mounted
        inline = self._application.environment.variables.get("SPRING_APPLICATION_JSON")
        has_unread_imports = "classpath:" in imports or (
            inline is not None and not inline.text.lstrip().startswith("{")
        )
        return (has_server and not is_server_disabled) or has_unread_location or has_unread_imports

    def get(self, key: str, depth: int = 0) -> Value | None:
        """Return the value of a property with its placeholders filled in, or None. A list is joined with commas."""
        spelling = _normalise_key(key)
        for index, layer in enumerate(self._layers):
            # An unread source may override the files, so only arguments and variables are reliable.
            if index == self._first_file_layer and self.is_open:
                break
            if spelling in layer:
                return self._fill_placeholders(layer[spelling][1], depth)
        return Value(UNKNOWN_TEXT, self._application.program.origin) if self.is_open else None

    def texts(self, key: str) -> list[str]:
        """Return the comma-separated items of a property, or an empty list."""
        value = self.get(key)
        return value.text.split(",") if value is not None and value.text else []

    def keys(self) -> list[str]:
        """Return the keys that the property files declare."""
        return list({key: None for layer in self._layers[self._first_file_layer :] for key, _ in layer.values()})

    def _fill_placeholders(self, value: Value, depth: int) -> Value:
        """Resolve the `${name:default}` placeholders in a value. `depth` limits references between properties."""
        origins = [value.origin]
        environment = self._application.environment

        def replacement(match: re.Match[str]) -> str:
            """Return the value or default of one `${name:default}` placeholder, and record its origin."""
            inner = self.get(match[1], depth + 1) if depth < 3 and len(origins) < 9 else None
            if inner is not None:
                origins.append(inner.origin)
                return inner.text
            origins.append(environment.without(match[1], value.origin))
            return match[2][1:] if match[2] and environment.hidden != "file" and depth < 3 else UNKNOWN_TEXT

        text = value.text[:_MAX_LENGTH]
        # Each pass fills the innermost of nested placeholders.
        for _ in range(3):
            text = _PLACEHOLDER.sub(replacement, text)[:_MAX_LENGTH]
        return Value(text, origins[-1] if text.isalnum() else value.origin)


@lru_cache(maxsize=1)
def properties_of(application: Application) -> Properties:
    return Properties(application)


def properties(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the application's Spring or Quarkus properties."""
    return by_key(use, properties_of(use.application).get)


@lru_cache(maxsize=1)
def appsettings_of(application: Application) -> dict[str, Value]:
    """Return the values of .NET's `appsettings` files that no variable overrides, by variable name (`A__B`)."""
    code = application.code
    environment = application.environment
    if code is None or code.language != "dotnet" or environment.hidden != "nothing":
        return {}
    environment_name = environment.variables.get("ASPNETCORE_ENVIRONMENT")
    names = ("appsettings.json", f"appsettings.{environment_name.text if environment_name else 'Production'}.json")
    merged: Layer = {}
    for name in names:
        if text := code.files.at(code.folder, name):
            for _, layer in _layers_in_file(text.name, text):
                merged |= layer or {}
    overridden = _to_layer(environment.variables)
    return {
        key.replace(".", "__"): value
        for spelling, (key, value) in merged.items()
        if spelling not in overridden and not _LOCAL.search(value.text)
    }


def appsettings(use: LibraryUse) -> Lookup:
    """Return a lookup that gives the only database connection string in `appsettings` as the address."""
    pairs = appsettings_of(use.application).items()
    connection_strings = [
        value for key, value in pairs if key.startswith("ConnectionStrings") and "Database=" in value.text
    ]
    return lambda setting: (
        connection_strings[0] if len(connection_strings) == 1 and setting.gives == "address" else None
    )


def _properties_in_arguments(application: Application) -> dict[str, Value]:
    """Return the properties that `-Dkey=value` and `--key=value` set, on the command line or in Java's options."""
    words: list[Value] = []
    for variable in _JAVA_OPTIONS:
        if options := application.environment.variables.get(variable):
            words += [Value(option, options.origin) for option in options.text.split()]
    words += application.words
    values = {}
    for prefix in ("-D", "--"):  # arguments override system properties
        for word in words:
            if word.text.startswith(prefix) and "=" in word.text:
                key, _, text = word.text.removeprefix(prefix).partition("=")
                values[key] = Value(text, word.origin)
    return values


def _is_properties_file(path: str) -> bool:
    return _FILE.fullmatch(posixpath.basename(path)) is not None


def _files_in_jar(application: Application) -> list[tuple[str, Text]] | None:
    """Return the path and text of the property files in the jar.

    Return None without code, or if several modules have such files, since it is unknown which module runs.
    """
    code = application.code
    if code is None:
        return None
    paths = [path for path in code.paths if _is_properties_file(path) and "src/main/resources/" in path]
    if len({path.partition("src/main/resources/")[0] for path in paths}) > 1:
        return None
    loaded = [path for path in paths if posixpath.dirname(path).endswith(("/resources", "/resources/config"))]
    return [(path, code.files.text(path)) for path in loaded]


def _profile_priority(profile: str, active: list[str] | None) -> int:
    """Return the priority of a profile expression, or -1 if it does not apply.

    Later profiles outrank earlier ones, and all profiles outrank the plain files.
    """
    if not profile:
        return 0
    if active is None:
        return 1
    ranks = [-1]
    # An expression such as `prod & !eu | staging` applies if all the terms of one alternative hold.
    for choice in profile.replace("|", ",").split(","):
        names = [name.strip(" ()") for name in choice.split("&")]
        if all((name.lstrip("!") in active) != name.startswith("!") for name in names):
            ranks.append(1 + max(active.index(name) if name in active else 0 for name in names))
    return max(ranks)


def _with_unknown_values(layer: Layer) -> Layer:
    return {spelling: (key, Value(UNKNOWN_TEXT, value.origin)) for spelling, (key, value) in layer.items()}


def _layers_in_file(name: str, text: Text) -> Iterator[tuple[str, Layer | None]]:
    """Yield each layer of a property file with its profile expression. The layer is None if it cannot be read."""
    match = _FILE.fullmatch(name)
    file_profile = (match and match[1]) or ""
    try:
        documents = list(_parse_properties(text) if name.endswith(".properties") else _parse_yaml(text))
    except SourceError:
        documents = []
    if not text.is_known or (not documents and text.code.strip(" \r\n-")):
        yield file_profile, None
    for pairs in documents:
        profiles: dict[str, dict[str, Value]] = {"": {}}
        for key, value in pairs.items():
            # Quarkus puts the profile in the key: `%prod.key`.
            profile, _, bare_key = key[1:].partition(".") if key.startswith("%") else ("", "", key)
            profiles.setdefault(profile, {})[bare_key] = value
        layer = _to_layer(profiles.pop(""))
        _, activation = layer.get("springconfigactivateonprofile") or layer.get("springprofiles") or ("", None)
        yield "&".join(filter(None, (file_profile, activation.text if activation else ""))), layer
        yield from ((profile, _to_layer(profile_pairs)) for profile, profile_pairs in profiles.items())


def _parse_properties(text: Text) -> Iterator[dict[str, Value]]:
    """Yield the keys and values of each document of a `.properties` file."""
    pairs: dict[str, Value] = {}
    offset = 0
    for line in text.text.split("\n"):
        if line.strip() in ("#---", "!---"):
            yield pairs
            pairs = {}
        elif not line.lstrip().startswith(("#", "!")) and (match := _PROPERTY.match(line.strip())):
            start = offset + len(line) - len(line.lstrip())
            pairs[match[1]] = Value(match[2], text.origin(start, start + len(match[1])))
        offset += len(line) + 1
    yield pairs


def _parse_yaml(text: Text) -> Iterator[dict[str, Value]]:
    """Yield the flattened keys and values of each YAML document. Maven's `@name@` is unknown."""
    edits = [(*match.span(), UNKNOWN_TEXT) for match in _MAVEN_PLACEHOLDER.finditer(text.text)]
    return (flattened(document, text) for document in read_edited(text.file, edits))


def flattened(document: Part, text: Text) -> dict[str, Value]:
    """Return a document's values by keys such as `a.b[0].c`. A list's own key has its items joined with commas."""
    pairs: dict[str, Value] = {}
    waiting: list[tuple[str, Part]] = [("", document)]
    # The limits on entries and key length bound the work for very large or deep documents.
    while waiting and len(pairs) + len(waiting) < 10_000:
        key, part = waiting.pop()
        items = list(part.each())
        waiting += ((f"{key}.{name}".lstrip("."), inner) for name, inner in part.items() if len(key) < 300)
        waiting += ((f"{key}[{index}]", item) for index, item in enumerate(items) if len(key) < 300)
        if not part.is_mapping:
            joined = ",".join(Value.of(item).text for item in items or [part])
            pairs[key] = Value(joined, text.origin(part.origin.start, part.origin.end))
    return pairs
