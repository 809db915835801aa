"""Reads the properties of Spring Boot and Quarkus: from arguments, `-D`, variables and the active profiles."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache

from msgspec import Struct

from archlint.common.name_words import normalise_key
from archlint.files.discovery import PROPERTIES_FILE, is_properties_file
from archlint.importers.reading.rewritten import read_edited
from archlint.importers.sources.applications.application import Application, LibraryUse
from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.formats.lookups import Lookup, by_key
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part, SourceError
from archlint.production.programs import Environment, Value

Layer = dict[str, tuple[str, Value]]
"""The key as it is written and its value, by normalised key."""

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
_MAX_NESTING = 3
_MAX_REFERENCES = 8


def _to_layer(pairs: Mapping[str, Value]) -> Layer:
    return {normalise_key(key): (key, value) for key, value in pairs.items()}


class PropertyDocument(Struct, frozen=True):
    """The properties of a file for one profile expression. `layer` is None if they cannot be read."""

    text: Text
    profile: str
    layer: Layer | None
    is_mounted: bool


class PropertySources(Struct, frozen=True):
    """The places that give a program its properties. `origin` declares the program."""

    origin: Origin
    environment: Environment
    words: Sequence[Value] = ()
    documents: Sequence[PropertyDocument] = ()
    """Lowest precedence first, apart from their profiles."""
    code: Code | None = None
    is_jar_known: bool = False


class Properties:
    """An application's properties. `is_open`: a place outside the repository may override any property of the files.

    With `assumed_profiles`, they are what these profiles give if no such place exists.
    """

    def __init__(self, sources: PropertySources, assumed_profiles: str | None = None) -> None:
        self.sources = sources
        # Layers are ordered by precedence, highest first.
        self._layers = [layer for layer, _ in layers_above_files(sources)]
        self._first_file_layer = len(self._layers)
        self.is_open = False  # until the files are loaded, assume that nothing unread overrides them

        # Load the layers without a profile first, because they may set the active profiles.
        plain = [document.layer for document in reversed(sources.documents) if not document.profile]
        self._layers += filter(None, plain)
        self.chosen_profiles = (
            self.get("spring.profiles.active") or self.get("quarkus.profile") or self.get("spring.profiles.default")
        )
        active_profiles = self._active_profiles(assumed_profiles)
        del self._layers[self._first_file_layer :]

        are_all_readable = self._add_file_layers(active_profiles)
        is_mounted = any(document.is_mounted for document in sources.documents)
        self.may_be_overridden = not are_all_readable or self._has_unread_sources(is_mounted=is_mounted)
        self.is_open = assumed_profiles is None and (self.may_be_overridden or not sources.is_jar_known)

    def _add_file_layers(self, active_profiles: list[str] | None) -> bool:
        """Add the layers of the documents whose profiles apply, and return whether all of those could be read."""
        documents = self.sources.documents
        ranks = [
            (document.is_mounted, _profile_priority(document.profile, active_profiles), index)
            for index, document in enumerate(documents)
        ]
        applying = [documents[index] for _, priority, index in sorted(ranks, reverse=True) if priority >= 0]
        for document in applying:
            if document.layer is not None:
                may_be_inactive = bool(document.profile) and active_profiles is None
                self._layers.append(_with_unknown_values(document.layer) if may_be_inactive else document.layer)
        return all(document.layer is not None for document in applying)

    @property
    def default_profile(self) -> str:
        code = self.sources.code
        return "prod" if code and code.package(("quarkus-*",)) else "default"

    def _active_profiles(self, assumed: str | None) -> list[str] | None:
        """Return the active profiles, or None if the files do not show them."""
        chosen = assumed or (self.chosen_profiles.text if self.chosen_profiles else self.default_profile)
        active = [name.strip() for name in (*self.texts("spring.profiles.include"), *chosen.split(","))]
        active = [
            profile.strip() for name in active for profile in (name, *self.texts(f"spring.profiles.group.{name}"))
        ]
        is_given_elsewhere = self.chosen_profiles is None and self.sources.environment.hidden == "file"
        is_unknown = is_given_elsewhere or any(UNKNOWN_TEXT in name for name in active)
        return None if is_unknown and not assumed else active

    def _has_unread_sources(self, *, is_mounted: bool) -> bool:
        """Return whether properties may also come from a config server or from a file that was not read."""
        code = self.sources.code
        imports = " ".join(self.texts("spring.config.import"))
        server_switch = self.get("spring.cloud.config.enabled")
        is_server_disabled = server_switch is not None and server_switch.text == "false"
        has_server = "configserver" in imports or (
            code is not None and code.package(_CONFIGURATION_SERVERS) is not None
        )
        has_unread_location = any(map(self.get, _CONFIG_LOCATION_KEYS)) and not is_mounted
        inline = self.sources.environment.variables.get("SPRING_APPLICATION_JSON")
        is_inline_json_unreadable = inline is not None and not inline.text.lstrip().startswith("{")
        has_unread_imports = "classpath:" in imports or is_inline_json_unreadable
        return (has_server and not is_server_disabled) or has_unread_location or has_unread_imports

    def get(self, key: str, depth: int = 0) -> Value | None:
        """Return the value of a property with its placeholders filled in, or None. A list is joined with commas."""
        spelling = normalise_key(key)
        for index, layer in enumerate(self._layers):
            # An unread source may override the files, so only arguments and variables are reliable.
            if index == self._first_file_layer and self.is_open:
                break
            if spelling in layer:
                _, value = layer[spelling]
                return self._fill_placeholders(value, depth)
        return Value(UNKNOWN_TEXT, self.sources.origin) if self.is_open else None

    def written_key(self, key: str) -> str:
        """Return a key as the place that decides its value spells it."""
        spelling = normalise_key(key)
        return next((layer[spelling][0] for layer in self._layers if spelling in layer), key)

    def is_from_files(self, key: str) -> bool:
        """Return whether only the files decide a property, because no argument or variable sets it."""
        spelling = normalise_key(key)
        return not any(spelling in layer for layer in self._layers[: self._first_file_layer])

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
        environment = self.sources.environment

        def replacement(match: re.Match[str]) -> str:
            """Return the value or default of one `${name:default}` placeholder, and record its origin."""
            name, colon_and_default = match.groups("")
            is_within_limits = depth < _MAX_NESTING and len(origins) <= _MAX_REFERENCES
            referenced = self.get(name, depth + 1) if is_within_limits else None
            if referenced is not None:
                origins.append(referenced.origin)
                return referenced.text
            origin_of_default = environment.without(name, value.origin)
            origins.append(origin_of_default)
            unread_file_may_set_it = environment.hidden == "file"
            if not colon_and_default or unread_file_may_set_it or depth >= _MAX_NESTING:
                return UNKNOWN_TEXT
            return colon_and_default.removeprefix(":")

        text = value.text[:_MAX_LENGTH]
        # Each pass fills the innermost of nested placeholders.
        for _ in range(_MAX_NESTING):
            text = _PLACEHOLDER.sub(replacement, text)[:_MAX_LENGTH]
        # A single word or number points at where it was set, and a composed text at its template.
        return Value(text, origins[-1] if text.isalnum() else value.origin)


@lru_cache(maxsize=1)
def properties_of(application: Application) -> Properties:
    return Properties(sources_of(application))


@lru_cache(maxsize=1)
def sources_of(application: Application) -> PropertySources:
    """Return an application's command, variables and property files."""
    paths = [path for path in application.container_paths if _is_properties_file(path) and "/src/" not in path]
    mounted = [(path, text) for path in paths if (text := application.file(path))]
    in_jar = _files_in_jar(application)
    documents = [*documents_in(in_jar or [], is_mounted=False), *documents_in(mounted, is_mounted=True)]
    program = application.program
    return PropertySources(
        program.origin, application.environment, application.words, documents, application.code, in_jar is not None
    )


def properties(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in the application's Spring or Quarkus properties."""
    return by_key(use, properties_of(use.application).get)


@lru_cache(maxsize=1)
def appsettings_of(application: Application) -> dict[str, Value]:
    """Return the values of .NET's `appsettings` files that no variable overrides, by variable name (`A__B`).

    Localhost addresses are left out. Nothing is returned if hidden variables, as in a Secret, may override the files.
    """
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


def layers_above_files(sources: PropertySources) -> list[tuple[Layer, Origin | None]]:
    """Return the arguments, inline JSON, system properties and variables, in this order of precedence.

    The layer of the inline JSON comes with the place of the value that holds it.
    """
    variables = sources.environment.variables
    words: list[Value] = []
    for variable in _JAVA_OPTIONS:
        if options := variables.get(variable):
            words += [Value(option, options.origin) for option in options.text.split()]
    words += sources.words
    arguments = _flags_in(words, prefix="--")
    system_properties = _flags_in(words, prefix="-D")
    variable_layer = _to_layer(variables)

    layers: list[tuple[Layer, Origin | None]] = [(arguments, None)]
    _, inline = (variable_layer | system_properties | arguments).get("springapplicationjson", ("", None))
    if inline is not None:
        documents = _layers_in_file("inline.yml", Text.inside("inline.yml", inline))
        layers += [(layer, inline.origin) for profile, layer in documents if layer and not profile]
    return [*layers, (system_properties, None), (variable_layer, None)]


def _flags_in(words: Iterable[Value], prefix: str) -> Layer:
    """Return the properties that words such as `-Dkey=value` or `--key=value` set."""
    values = {}
    for word in words:
        if word.text.startswith(prefix) and "=" in word.text:
            key, _, text = word.text.removeprefix(prefix).partition("=")
            values[key] = Value(text.strip("\"'"), word.origin)
    return _to_layer(values)


def _is_properties_file(path: str) -> bool:
    return is_properties_file(posixpath.basename(path))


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


def documents_in(files: Iterable[tuple[str, Text]], *, is_mounted: bool) -> Iterator[PropertyDocument]:
    """Yield the documents in property files, which come with their paths, lowest precedence first."""

    def precedence(file: tuple[str, Text]) -> tuple[bool, bool]:
        """Rank `application` above `bootstrap`, and `.properties` above YAML."""
        path, _ = file
        return "application" in path, path.endswith(".properties")

    for path, text in sorted(files, key=precedence):
        for profile, layer in _layers_in_file(posixpath.basename(path), text):
            yield PropertyDocument(text, profile, layer, is_mounted)


def _profile_priority(profile: str, active: list[str] | None) -> int:
    """Return the priority of a profile expression, or -1 if it does not apply.

    Later profiles outrank earlier ones, and all profiles outrank the plain files.
    """
    if not profile:
        return 0
    # If the active profiles are unknown, any profile may apply.
    if active is None:
        return 1
    ranks = [-1]
    # An expression such as `prod & !eu | staging` applies if all the terms of one alternative hold.
    for choice in profile.replace("|", ",").split(","):
        names = [name.strip(" ()") for name in choice.split("&")]
        required = [name for name in names if not name.startswith("!")]
        forbidden = [name.lstrip("!") for name in names if name.startswith("!")]
        if all(name in active for name in required) and not any(name in active for name in forbidden):
            last_position = max((active.index(name) for name in names if name in active), default=0)
            ranks.append(1 + last_position)
    return max(ranks)


def _with_unknown_values(layer: Layer) -> Layer:
    return {spelling: (key, Value(UNKNOWN_TEXT, value.origin)) for spelling, (key, value) in layer.items()}


def _layers_in_file(name: str, text: Text) -> Iterator[tuple[str, Layer | None]]:
    """Yield each layer of a property file with its profile expression. The layer is None if it cannot be read."""
    match = re.fullmatch(PROPERTIES_FILE, name)
    file_profile = (match and match[1]) or ""
    try:
        documents = list(_parse_properties(text) if name.endswith(".properties") else _parse_yaml(text))
    except SourceError:
        documents = []
    if not text.is_known or (not documents and text.code.strip(" \r\n-")):
        yield file_profile, None
    for pairs in documents:
        yield from _layers_in_document(pairs, file_profile)


def _layers_in_document(pairs: Mapping[str, Value], file_profile: str) -> Iterator[tuple[str, Layer]]:
    """Yield a document's own profile expression and layer, then those of Quarkus keys such as `%prod.key`."""
    pairs_by_profile: dict[str, dict[str, Value]] = {"": {}}
    for key, value in pairs.items():
        profile = ""
        if key.startswith("%"):
            profile, _, key = key.removeprefix("%").partition(".")
        pairs_by_profile.setdefault(profile, {})[key] = value

    layer = _to_layer(pairs_by_profile.pop(""))
    # These are the normalised keys `spring.config.activate.on-profile` and `spring.profiles`.
    _, activation = layer.get("springconfigactivateonprofile") or layer.get("springprofiles") or ("", None)
    conditions = (file_profile, activation.text if activation else "")
    yield "&".join(condition for condition in conditions if condition), layer
    for profile, profile_pairs in pairs_by_profile.items():
        yield profile, _to_layer(profile_pairs)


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
