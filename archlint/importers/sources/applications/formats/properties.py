"""The properties of Spring Boot and Quarkus: arguments, `-D`, variables, and the files of the active profiles."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from functools import lru_cache

from archlint.importers.reading.rewritten import read_edited
from archlint.importers.sources.applications.application import Application, Use
from archlint.importers.sources.applications.formats.lookups import Lookup, by_key
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT, Part, SourceError
from archlint.production.programs import Value

Layer = dict[str, tuple[str, Value]]
"""By the spelling that all forms of a key share: the key as it is written, and its value."""

_SEPARATORS = re.compile(r"[^a-z0-9]")
_FILE = re.compile(r"(?:application|bootstrap)(?:-([\w.-]{1,60}))?\.(?:properties|ya?ml)")
_PLACEHOLDER = re.compile(r"\$\{([^{}:]{1,200})(:[^{}]{0,500})?\}")
_PROPERTY = re.compile(r"([^=:\s]++)\s*+[=:]?\s*+(.*)")
_OF_MAVEN = re.compile(r"(?<=: )@[\w.-]{1,80}@")
_JAVA_OPTIONS = ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "JAVA_OPTS", "JAVA_OPTS_APPEND")
_CONFIGURATION_SERVERS = (
    "spring-cloud-starter-config",
    "spring-cloud-config-client",
    "spring-cloud-starter-*-config",
    "spring-cloud-starter-*-all",
)
_ELSEWHERE = ("spring.config.location", "spring.config.additional-location", "spring.config.name")
_LOCAL = re.compile(r"localhost|127\.0\.0\.1")
_LONGEST = 4000


def _spelling(key: str) -> str:
    return _SEPARATORS.sub("", key.lower())


def _layer(pairs: Mapping[str, Value]) -> Layer:
    return {_spelling(key): (key, value) for key, value in pairs.items()}


class Properties:
    """`is_open`: a place that is not in the repository may set any property over the files."""

    def __init__(self, application: Application) -> None:
        self._application = application
        self._layers = [_layer(_arguments(application)), _layer(application.environment.variables)]
        if inline := application.environment.variables.get("SPRING_APPLICATION_JSON"):
            self._layers[1:1] = [
                layer or {} for _, layer in _documents("inline.yml", Text.inside("inline.yml", inline))
            ]
        self._outside = len(self._layers)
        self.is_open = False
        mounted = [(path, text) for path, text in application.brought.items() if _is_file(path) and "/src/" not in path]
        packed = _packed(application)
        documents = [
            (bool(group is mounted), *document)
            for group in (packed or [], mounted)
            for path, text in sorted(group, key=lambda pair: ("application" in pair[0], pair[0].endswith("ties")))
            for document in _documents(posixpath.basename(path), text)
        ]
        self._layers += [layer for _, profile, layer in reversed(documents) if not profile and layer is not None]
        active = self._active()
        ranked = [(outer, _rank(profile, active), at) for at, (outer, profile, _) in enumerate(documents)]
        taken = [documents[at] for _, rank, at in sorted(ranked, reverse=True) if rank >= 0]
        self._layers[self._outside :] = [
            layer if active is not None or not profile else _without_values(layer)
            for _, profile, layer in taken
            if layer is not None
        ]
        is_unread = packed is None or any(layer is None for *_, layer in taken)
        self.is_open = is_unread or self._has_other_places(is_mounted=bool(mounted))

    def _active(self) -> list[str] | None:
        """None where the files do not show which profiles are."""
        code = self._application.code
        usual = "prod" if code and code.package(("quarkus-*",)) else "default"
        named = self.get("spring.profiles.active") or self.get("quarkus.profile") or self.get("spring.profiles.default")
        is_given_elsewhere = named is None and self._application.environment.hidden == "file"
        active = self.texts("spring.profiles.include") + (named.text.split(",") if named else [usual])
        active = [own.strip() for name in active for own in (name, *self.texts(f"spring.profiles.group.{name}"))]
        return None if is_given_elsewhere or any(UNKNOWN_TEXT in name for name in active) else active

    def _has_other_places(self, *, is_mounted: bool) -> bool:
        code, imports = self._application.code, " ".join(self.texts("spring.config.import"))
        is_off = (enabled := self.get("spring.cloud.config.enabled")) is not None and enabled.text == "false"
        has_server = "configserver" in imports or (
            code is not None and code.package(_CONFIGURATION_SERVERS) is not None
        )
        is_elsewhere = any(map(self.get, _ELSEWHERE)) and not is_mounted
        inline = self._application.environment.variables.get("SPRING_APPLICATION_JSON")
        has_more = "classpath:" in imports or (inline is not None and not inline.text.lstrip().startswith("{"))
        return (has_server and not is_off) or is_elsewhere or has_more

    def get(self, key: str, depth: int = 0) -> Value | None:
        """With its placeholders filled in. A list gives its items with commas."""
        spelling = _spelling(key)
        for at, layer in enumerate(self._layers):
            if at == self._outside and self.is_open:
                break
            if spelling in layer:
                return self._filled(layer[spelling][1], depth)
        return Value(UNKNOWN_TEXT, self._application.program.origin) if self.is_open else None

    def texts(self, key: str) -> list[str]:
        value = self.get(key)
        return value.text.split(",") if value is not None and value.text else []

    def keys(self) -> list[str]:
        """Those of the files."""
        return list({key: None for layer in self._layers[self._outside :] for key, _ in layer.values()})

    def _filled(self, value: Value, depth: int) -> Value:
        places = [value.origin]
        environment = self._application.environment

        def filled(found: re.Match[str]) -> str:
            inner = self.get(found[1], depth + 1) if depth < 3 and len(places) < 9 else None
            if inner is not None:
                places.append(inner.origin)
                return inner.text
            places.append(environment.without(found[1], value.origin))
            return found[2][1:] if found[2] and environment.hidden != "file" and depth < 3 else UNKNOWN_TEXT

        text = value.text[:_LONGEST]
        for _ in range(3):
            text = _PLACEHOLDER.sub(filled, text)[:_LONGEST]
        return Value(text, places[-1] if text.isalnum() else value.origin)


@lru_cache(maxsize=1)
def properties_of(application: Application) -> Properties:
    return Properties(application)


def properties(use: Use) -> Lookup:
    return by_key(use, properties_of(use.application).get)


@lru_cache(maxsize=1)
def appsettings_of(application: Application) -> dict[str, Value]:
    """What the files of .NET set and no variable replaces, by the names that variables have: `A__B`."""
    code, environment = application.code, application.environment
    if code is None or code.language != "dotnet" or environment.hidden != "nothing":
        return {}
    stated = environment.variables.get("ASPNETCORE_ENVIRONMENT")
    names = ("appsettings.json", f"appsettings.{stated.text if stated else 'Production'}.json")
    texts = (text for name in names if (text := code.files.at(code.folder, name)))
    layers = (layer for text in texts for _, layer in _documents(text.name, text) if layer)
    replaced, pairs = _layer(environment.variables), {key: pair for layer in layers for key, pair in layer.items()}
    return {
        key.replace(".", "__"): value
        for spelling, (key, value) in pairs.items()
        if spelling not in replaced and not _LOCAL.search(value.text)
    }


def appsettings(use: Use) -> Lookup:
    """The only connection string to a database."""
    pairs = appsettings_of(use.application).items()
    found = [value for key, value in pairs if key.startswith("ConnectionStrings") and "Database=" in value.text]
    return lambda setting: found[0] if len(found) == 1 and setting.gives == "address" else None


def _arguments(application: Application) -> dict[str, Value]:
    options = filter(None, map(application.environment.variables.get, _JAVA_OPTIONS))
    words = [*(Value(word, value.origin) for value in options for word in value.text.split()), *application.words]
    ordered = [word for prefix in ("-D", "--") for word in words if word.text.startswith(prefix) and "=" in word.text]
    return {word.text[2:].partition("=")[0]: Value(word.text.partition("=")[2], word.origin) for word in ordered}


def _is_file(path: str) -> bool:
    return _FILE.fullmatch(posixpath.basename(path)) is not None


def _packed(application: Application) -> list[tuple[str, Text]] | None:
    """The files in the jar. None where several modules have some: then it is not known which of them runs."""
    code = application.code
    if code is None:
        return None
    paths = [path for path in code.paths if _is_file(path) and "src/main/resources/" in path]
    if len({path.partition("src/main/resources/")[0] for path in paths}) > 1:
        return None
    own = [path for path in paths if posixpath.dirname(path).endswith(("/resources", "/resources/config"))]
    return [(path, code.files.text(path)) for path in own]


def _rank(profile: str, active: list[str] | None) -> int:
    """Later profiles outrank earlier ones, and all of them the plain files. Below 0: it does not apply."""
    if not profile or active is None:
        return int(bool(profile))
    ranks = [-1]
    for choice in profile.replace("|", ",").split(","):
        names = [name.strip(" ()") for name in choice.split("&")]
        if all((name.lstrip("!") in active) != name.startswith("!") for name in names):
            ranks.append(1 + max(active.index(name) if name in active else 0 for name in names))
    return max(ranks)


def _without_values(layer: Layer) -> Layer:
    return {spelling: (key, Value(UNKNOWN_TEXT, value.origin)) for spelling, (key, value) in layer.items()}


def _documents(name: str, text: Text) -> Iterator[tuple[str, Layer | None]]:
    """Each with the profiles that it is for. None for one that cannot be read."""
    found = _FILE.fullmatch(name)
    of_file = (found and found[1]) or ""
    try:
        documents = list(_of_properties(text) if name.endswith(".properties") else _of_yaml(text))
    except SourceError:
        documents = []
    if not text.is_known or (not documents and text.code.strip(" \r\n-")):
        yield of_file, None
    for pairs in documents:
        profiles: dict[str, dict[str, Value]] = {"": {}}
        for key, value in pairs.items():
            profile, _, own = key[1:].partition(".") if key.startswith("%") else ("", "", key)
            profiles.setdefault(profile, {})[own] = value
        layer = _layer(profiles.pop(""))
        _, only = layer.get("springconfigactivateonprofile") or layer.get("springprofiles") or ("", None)
        yield "&".join(filter(None, (of_file, only.text if only else ""))), layer
        yield from ((profile, _layer(own)) for profile, own in profiles.items())


def _of_properties(text: Text) -> Iterator[dict[str, Value]]:
    pairs: dict[str, Value] = {}
    at = 0
    for line in text.text.split("\n"):
        if line.strip() in ("#---", "!---"):
            yield pairs
            pairs = {}
        elif not line.lstrip().startswith(("#", "!")) and (found := _PROPERTY.match(line.strip())):
            start = at + len(line) - len(line.lstrip())
            pairs[found[1]] = Value(found[2], text.origin(start, start + len(found[1])))
        at += len(line) + 1
    yield pairs


def _of_yaml(text: Text) -> Iterator[dict[str, Value]]:
    edits = [(*found.span(), UNKNOWN_TEXT) for found in _OF_MAVEN.finditer(text.text)]
    return (flattened(document, text) for document in read_edited(text.file, edits))


def flattened(document: Part, text: Text) -> dict[str, Value]:
    """By keys such as `a.b[0].c`. A list also gives its items with commas."""
    pairs: dict[str, Value] = {}
    waiting: list[tuple[str, Part]] = [("", document)]
    while waiting and len(pairs) + len(waiting) < 10_000:
        key, part = waiting.pop()
        items = list(part.each())
        waiting += ((f"{key}.{name}".lstrip("."), inner) for name, inner in part.items() if len(key) < 300)
        waiting += ((f"{key}[{at}]", item) for at, item in enumerate(items) if len(key) < 300)
        if not part.is_mapping:
            stated = ",".join(Value.of(item).text for item in items or [part])
            pairs[key] = Value(stated, text.origin(part.origin.start, part.origin.end))
    return pairs
