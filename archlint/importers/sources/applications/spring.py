"""The calls of Spring and Quarkus: clients by their annotations, the handlers around them, routes of a gateway."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.drafting.addresses import addresses
from archlint.importers.sources.applications.application import Use
from archlint.importers.sources.applications.figures import Figures
from archlint.importers.sources.applications.formats.properties import Properties, properties_of
from archlint.importers.sources.applications.formats.source import ending, evaluated
from archlint.importers.sources.applications.texts import Text
from archlint.knowledge.libraries.building import languages
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Value
from archlint.records import replace

_NAMED = re.compile(r'(?:(\w{1,40})\s{0,4}=\s{0,4})?"([^"\n]{1,200})"|(\w{1,40})\s{0,4}=\s{0,4}[{\[]?([\w.]{1,200})')
_CLASS = re.compile(r"[\s{]{0,20}([\w.:]{1,200}class)\b")
_INTERFACE = re.compile(r"\binterface\s{1,9}(\w{1,120})")
_RETRYER = re.compile(r"(?:Retryer\.Default|DefaultRetryer)\(")
_DECLARATIONS = re.compile(r";|\{\r?\n|\n\r?\n")
_PLACEHOLDER = re.compile(r"\\?\$\{([^{}:]{1,200})(?::([^{}]{0,200}))?\}")
_ROUTE = re.compile(r"spring\.cloud\.gateway\.(?:server\.webflux\.)?routes\[\d{1,3}\]\.uri")


def filled(value: Value, properties: Properties) -> Value:
    def of(found: re.Match[str]) -> str:
        stated = properties.get(found[1])
        return stated.text if stated else found[2] or UNKNOWN_TEXT

    return Value(_PLACEHOLDER.sub(of, value.text), value.origin)


def _annotations(text: Text, word: str, properties: Properties) -> Iterator[tuple[int, int, dict[str, Value]]]:
    """Each with its span, and what it is given by name; `value` for a text without one."""
    for found in re.finditer(rf"{re.escape(word)}\b\s{{0,4}}(\()?", text.code):
        origin = text.origin(found.start(), found.start() + len(word))
        end = ending(text.code, found.end(), "") if found[1] else found.end()
        given = {own[1] or own[3] or "value": own[2] or own[4] for own in _NAMED.finditer(text.code, found.end(), end)}
        if found[1] and (bare := _CLASS.match(text.code, found.end())):
            given["value"] = bare[1]
        yield found.start(), end, {key: filled(Value(own, origin), properties) for key, own in given.items()}


def feign(use: Use) -> Iterator[Use]:
    """Without an address, a client asks the registry for its name."""
    application = use.application
    for text in application.code.having(use.library.used) if application.code else ():
        for _, _, stated in _annotations(text, use.library.used[0], properties_of(application)):
            names = [stated[key] for key in ("contextId", "configKey", "name", "value") if key in stated]
            if names:
                stated |= _retryer(use, stated.get("configuration"))
                client = replace(use, origin=names[0].origin, name=names[0].text, stated=stated, sources=(text,))
                yield replace(client, address=Figures(client).address or names[-1])


def _retryer(use: Use, configuration: Value | None) -> dict[str, Value]:
    """The tries of the bean in the client's own configuration, else in one for all clients."""
    texts = use.application.code.having(("Retryer",)) if use.application.code else []
    own = f"class {configuration.text.partition('.')[0]}" if configuration else None
    texts = [text for text in texts if own and own in text.code] or [t for t in texts if "@Configuration" in t.code]
    found = _RETRYER.search(texts[0].code) if len(texts) == 1 else None
    if found is None:
        return {}
    last = texts[0].code[found.end() : ending(texts[0].code, found.end(), "")].rpartition(",")[2].strip()
    tries = evaluated(use, texts[0], last).text if last else "Retryer.Default"
    return {"retryer": Value(tries, texts[0].origin(*found.span()))}


def annotated(use: Use) -> Iterator[Use]:
    """The `sources` of each are the methods of the client that the annotation is around."""
    code, word = use.application.code, use.library.constructors[0]
    library = next(own for own in languages()["java"].libraries if own.id == "spring-cloud-openfeign")
    for client in feign(replace(use, library=library)):
        for text in code.having((word,)) if code else ():
            for start, end, stated in _annotations(text, word, properties_of(use.application)):
                if sources := _around(client, text, start, end):
                    name = stated["name"].text if "name" in stated else client.name
                    origin = text.origin(start, start + len(word))
                    yield replace(use, origin=origin, name=name, address=client.address, stated=stated, sources=sources)


def _around(client: Use, text: Text, start: int, end: int) -> tuple[Text, ...]:
    """On the interface it holds for all methods, on a method for that one, on a caller for those that it calls."""
    assert client.sources is not None
    own = client.sources[0]
    if (interface := _INTERFACE.search(own.code)) is None:
        return ()
    methods = _DECLARATIONS.split(own.code[interface.end() :])
    if text is own and start < interface.start():
        return (own,)
    if text is own:
        at = len(_DECLARATIONS.findall(own.code, interface.end(), start))
        return tuple(Text(own.name, method, client.origin) for method in methods[at : at + 1])
    fields = re.findall(rf"\b{interface[1]}\s{{1,9}}(\w{{1,80}})|(\w{{1,80}})\s?:\s?{interface[1]}\b", text.code)
    opens = text.code.find("{", end) + 1
    body = text.code[opens : ending(text.code, opens, "")] if opens else ""
    called = {name for pair in fields for name in re.findall(rf"\b{''.join(pair)}\s{{0,40}}\.(\w{{1,80}})\(", body)}
    return tuple(Text(own.name, one, client.origin) for one in methods if any(f" {name}(" in one for name in called))


def gateway(use: Use) -> Iterator[Use]:
    properties = properties_of(use.application)
    for key in filter(_ROUTE.fullmatch, sorted(properties.keys())):
        route, address = key.removesuffix(".uri"), properties.get(key)
        stated = _retry(properties, f"{route.rpartition('.')[0]}.default-filters") | _retry(
            properties, f"{route}.filters"
        )
        if own := properties.get(f"{route}.metadata.response-timeout"):  # it outranks that of the client
            stated["metadata.response-timeout"] = own
        if address is not None and any(addresses(address.text)):
            yield replace(use, origin=address.origin, address=address, stated=stated)


def _retry(properties: Properties, filters: str) -> dict[str, Value]:
    """`name: Retry` with `args`, or `Retry=3,BAD_GATEWAY,GET`."""
    for at in range(20):
        short, name = properties.get(f"{filters}[{at}]"), properties.get(f"{filters}[{at}].name")
        if short is not None and short.text.startswith("Retry="):
            parts = zip(("retries", "statuses", "methods"), short.text[6:].split(","), strict=False)
            return {key: Value(text.strip(), short.origin) for key, text in (*parts, ("Retry", "true"))}
        if name is not None and name.text == "Retry":
            keys = ("retries", "methods", "backoff.firstBackoff", "backoff.maxBackoff")
            found = {key: value for key in keys if (value := properties.get(f"{filters}[{at}].args.{key}"))}
            return found | {"Retry": Value("true", name.origin)}
    return {}
