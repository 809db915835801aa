"""Finds the calls of Spring and Quarkus: annotated clients, the handlers around them, and gateway routes."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec.structs import replace

from archlint.importers.drafting.addresses import addresses
from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.figures import LibraryValues
from archlint.importers.sources.applications.formats.properties import Properties, properties_of
from archlint.importers.sources.applications.formats.source import FileConstants
from archlint.importers.sources.applications.texts import Text
from archlint.knowledge.libraries.building import languages
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Value
from archlint.source_code.settings.mentions import Form
from archlint.source_code.settings.text_reader import expression_end
from archlint.source_code.settings.values import Evaluated, Name

_INTERFACE = re.compile(r"\binterface\s{1,9}(\w{1,120})")
_RETRYERS = ("Retryer.Default", "DefaultRetryer")
_METHOD_SEPARATOR = re.compile(r";|\{\r?\n|\n\r?\n")
_PLACEHOLDER = re.compile(r"\\?\$\{([^{}:]{1,200})(?::([^{}]{0,200}))?\}")
_ROUTE = re.compile(r"spring\.cloud\.gateway\.(?:server\.webflux\.)?routes\[\d{1,3}\]\.uri")


def fill_properties(value: Value, properties: Properties) -> Value:
    """Return a value with each `${key:default}` replaced by its property or default."""

    def property_text(match: re.Match[str]) -> str:
        configured = properties.get(match[1])
        return configured.text if configured else match[2] or UNKNOWN_TEXT

    return Value(_PLACEHOLDER.sub(property_text, value.text), value.origin)


def _annotations(use: LibraryUse, text: Text, word: str) -> Iterator[tuple[int, int, dict[str, Value]]]:
    """Yield the start, end and named arguments of each annotation `word`. An unnamed argument is `value`."""
    constants = FileConstants(use, text)
    for annotation in text.mentions(word):
        origin = text.origin(annotation.start, annotation.start + len(word))
        values = {}
        for argument in annotation.values:
            key = argument.children[0].name if argument.kind == "pair" else "value"
            written = Value(_first_item(constants.of(argument)), origin)
            values[key] = fill_properties(written, properties_of(use.application))
        yield annotation.start, max(origin.end, annotation.span[1]), values


def _first_item(evaluated: Evaluated) -> str:
    """Return the text of a value, or of the first in a list. A class stands for its name."""
    item = evaluated.value[0] if isinstance(evaluated.value, list) and evaluated.value else evaluated
    return item.value.dotted if isinstance(item.value, Name) else item.text


def feign(use: LibraryUse) -> Iterator[LibraryUse]:
    """Yield a use for each annotated Feign or Quarkus client, with its address."""
    application = use.application
    if application.code:
        for text in application.code.having(use.library.used):
            for _, _, arguments in _annotations(use, text, use.library.used[0]):
                names = [arguments[key] for key in ("contextId", "configKey", "name", "value") if key in arguments]
                if names:
                    arguments |= _retryer(use, arguments.get("configuration"))
                    client_name = names[0]
                    service_name = names[-1]
                    client = replace(
                        use, origin=client_name.origin, name=client_name.text, stated=arguments, sources=(text,)
                    )
                    # Without an address, a client looks up the service in the registry.
                    yield replace(client, address=LibraryValues(client).address or service_name)


def _retryer(use: LibraryUse, configuration: Value | None) -> dict[str, Value]:
    """Return `{"retryer": attempts}` from the client's own `Retryer` bean or a global one, or {} if unknown."""
    texts = use.application.code.having(("Retryer",)) if use.application.code else []
    class_line = f"class {configuration.text.partition('.')[0]}" if configuration else None
    of_client = [text for text in texts if class_line and class_line in text.code]
    candidates = of_client or [text for text in texts if "@Configuration" in text.code]
    if len(candidates) != 1:
        return {}
    file = candidates[0]
    for name in _RETRYERS:
        for call in (mention for mention in file.mentions(name) if mention.form is Form.CALLED):
            # The call is `Default(period, maxPeriod, maxAttempts)`. Without arguments, its name stands for the default.
            attempts = FileConstants(use, file).of(call.values[-1]).text if call.values else "Retryer.Default"
            return {"retryer": Value(attempts, file.origin(call.start, call.start + len(f"{name}(")))}
    return {}


def annotated(use: LibraryUse) -> Iterator[LibraryUse]:
    """Yield a use for each of the library's annotations that wraps a Feign client's methods.

    The `sources` of each use are those methods.
    """
    code = use.application.code
    if code is None:
        return
    annotation = use.library.constructors[0]  # such as `@Retry`
    feign_library = next(known for known in languages()["java"].libraries if known.id == "spring-cloud-openfeign")
    for client in feign(replace(use, library=feign_library)):
        for text in code.having((annotation,)):
            for start, end, arguments in _annotations(use, text, annotation):
                methods = _methods_wrapped_by(client, text, start, end)
                if not methods:
                    continue
                name = arguments["name"].text if "name" in arguments else client.name
                origin = text.origin(start, start + len(annotation))
                yield replace(use, origin=origin, name=name, address=client.address, stated=arguments, sources=methods)


def _methods_wrapped_by(client: LibraryUse, text: Text, start: int, end: int) -> tuple[Text, ...]:
    """Return the source of the client's methods that the annotation at a span applies to.

    On the interface, these are all methods; on a method, that method; on a caller, the methods that it calls.
    """
    assert client.sources is not None
    client_file = client.sources[0]
    if (interface := _INTERFACE.search(client_file.code)) is None:
        return ()
    methods = _METHOD_SEPARATOR.split(client_file.code[interface.end() :])
    if text is client_file and start < interface.start():
        return (client_file,)
    if text is client_file:
        index = len(_METHOD_SEPARATOR.findall(client_file.code, interface.end(), start))
        return tuple(Text(client_file.name, method, client.origin) for method in methods[index : index + 1])
    # The annotation is on a caller.
    called = _methods_called_on(type_name=interface[1], code=text.code, start=end)
    return tuple(
        Text(client_file.name, method, client.origin)
        for method in methods
        if any(f" {name}(" in method for name in called)
    )


def _methods_called_on(type_name: str, code: str, start: int) -> set[str]:
    """Return the methods that the first `{...}` block after `start` calls on fields of a type."""
    body_start = code.find("{", start) + 1
    body = code[body_start : expression_end(code, body_start, stops="")] if body_start else ""
    # A field is declared as `Type name` in Java, and as `name: Type` in Kotlin.
    declaration = rf"\b{type_name}\s{{1,9}}(\w{{1,80}})|(\w{{1,80}})\s?:\s?{type_name}\b"
    methods: set[str] = set()
    for java_field, kotlin_field in re.findall(declaration, code):
        methods.update(re.findall(rf"\b{java_field or kotlin_field}\s{{0,40}}\.(\w{{1,80}})\(", body))
    return methods


def gateway(use: LibraryUse) -> Iterator[LibraryUse]:
    """Yield a use for each route of Spring Cloud Gateway, with its address, retries and timeout."""
    properties = properties_of(use.application)
    for key in filter(_ROUTE.fullmatch, sorted(properties.keys())):
        route = key.removesuffix(".uri")
        address = properties.get(key)
        defaults = _retry_filter_settings(properties, f"{route.rpartition('.')[0]}.default-filters")
        settings = defaults | _retry_filter_settings(properties, f"{route}.filters")
        if timeout := properties.get(f"{route}.metadata.response-timeout"):  # it outranks that of the client
            settings["metadata.response-timeout"] = timeout
        if address is not None and any(addresses(address.text)):
            yield replace(use, origin=address.origin, address=address, stated=settings)


def _retry_filter_settings(properties: Properties, filters: str) -> dict[str, Value]:
    """Return the settings of the `Retry` filter in a list of filters, or nothing if there is none."""
    for index in range(20):
        # The filter is written as `name: Retry` with `args`, or as `Retry=3,BAD_GATEWAY,GET`.
        short = properties.get(f"{filters}[{index}]")
        name = properties.get(f"{filters}[{index}].name")
        if short is not None and short.text.startswith("Retry="):
            parts = zip(("retries", "statuses", "methods"), short.text.removeprefix("Retry=").split(","), strict=False)
            return {key: Value(text.strip(), short.origin) for key, text in (*parts, ("Retry", "true"))}
        if name is not None and name.text == "Retry":
            keys = ("retries", "methods", "backoff.firstBackoff", "backoff.maxBackoff")
            settings = {key: value for key in keys if (value := properties.get(f"{filters}[{index}].args.{key}"))}
            return settings | {"Retry": Value("true", name.origin)}
    return {}
