"""Which libraries an application uses, and for which of its calls."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from fnmatch import fnmatchcase
from itertools import islice

from archlint.importers.sources.applications import spring
from archlint.importers.sources.applications.application import Application, Use
from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.commands import starts
from archlint.importers.sources.applications.formats import grpc, proxies, traefik
from archlint.importers.sources.applications.formats.properties import appsettings_of, properties_of
from archlint.importers.sources.applications.formats.python_settings import sites, value_at
from archlint.importers.sources.applications.formats.source import ending, evaluated
from archlint.importers.sources.applications.texts import Text
from archlint.knowledge.libraries.building import languages
from archlint.knowledge.libraries.library import Library
from archlint.production.parts import Origin
from archlint.production.programs import Value, program_name
from archlint.records import replace

_TAG = re.compile(r"v?(\d{1,4}(?:\.\d{1,4}){0,2})")
_NODE_IN_NAME = re.compile(r"nodejs-?(\d{2})\b")
_AROUND_TOPICS = re.compile(r"^\w*\s*[:=]|\[\]string|List\.of|Arrays\.asList|Collections\.singleton\w*")
_ADDRESS = re.compile(r"http|dns:|[\w.-]{1,200}:\d{2,5}$")
_OF_AN_ADDRESS = re.compile(r"\b[A-Z][A-Z0-9_]{0,80}_(?:URL|URI|ENDPOINT)\b")
_QUOTED = re.compile(r"""["']([^"'\n]{1,200})["']""")
_TYPED = re.compile(r"AddHttpClient<(?:[\w.]{1,120}, ?)?(\w{1,120})>")
_CLIENT = re.compile("AddHttpClient")
_MOST_CLIENTS = 20


def uses_of(application: Application) -> Iterator[Use]:
    code = application.code
    for language in languages().values():
        for library in language.libraries:
            is_possible = code is not None and (code.language == language.name or not language.sources)
            is_possible = is_possible or bool(library.commands)
            if is_possible and (origin := _shown_by(application, library)) is not None:
                yield Use(application, library, origin, _version(application, library))


def _shown_by(application: Application, library: Library) -> Origin | None:
    """Where it shows that the library is in use; None where it does not."""
    code, words = application.code, application.words
    package = code.package(library.packages) if code else None
    if code is not None and code.package(library.unless):
        return None
    if library.commands and not any(starts(words, command) for command in library.commands):
        image = application.image.base.rpartition("/")[2]
        is_its_image = any(fnmatchcase(image if ":" in image else f"{image}:", own) for own in library.images)
        return application.program.origin if is_its_image else None
    is_itself = fnmatchcase(program_name(words), f"{library.id}*")
    if library.packages and package is None and not is_itself:
        return None
    texts = code.having(library.used) if code and library.used else []
    if library.used and not texts:
        return None
    if texts:
        word = next(word for word in library.used if word in texts[0].code)
        return texts[0].origin(at := texts[0].code.find(word), at + len(word.rstrip("({")))
    return words[0].origin if library.commands or package is None else package.origin


def _version(application: Application, library: Library) -> str | None:
    name, _, tag = application.image.base.rpartition("/")[2].partition(":")
    if name in library.version_of:
        return found[1] if (found := _TAG.match(tag)) else None
    if "node" in library.version_of and (found := _NODE_IN_NAME.match(name)):
        return found[1]
    code, names = application.code, library.version_of or library.packages
    packages = (code.package((name,)) for name in names) if code else ()
    return next((package.version for package in packages if package and package.version), None)


def calls_of(use: Use) -> Iterator[Use]:
    """One use for each route, client or call site, with its address."""
    return _FINDERS[use.library.calls or ""](use)


def _routes(read: Callable[[Use], Iterator[proxies.Route]]) -> Callable[[Use], Iterator[Use]]:
    return lambda use: (replace(use, origin=host.origin, address=host, stated=stated) for host, stated in read(use))


def _python_sites(use: Use) -> Iterator[Use]:
    for module, site, given in sites(use):
        arguments = given or {}
        found = (value_at(arguments, key, site) for key in ("url", "base_url", "0", "1"))
        address = next((value for value in found if value is not None and "://" in value.text), None)
        stated = {key: value for key in arguments if (value := value_at(arguments, key, site))}
        if address is not None:
            yield replace(site, address=address, stated=stated, sources=(module.text,))


def _named(use: Use) -> Iterator[Use]:
    """The statement that makes the client names an address, or the variable that holds it. Else its file names one."""
    code = use.application.code
    if code is None:
        return
    for text in code.having(use.library.used):
        word = next(word for word in use.library.used if word in text.code)
        for found in list(re.finditer(re.escape(word), text.code))[:_MOST_CLIENTS]:
            client = replace(use, origin=text.origin(found.start(), found.start() + len(word.rstrip("({"))))
            is_for_all = "ConfigureHttpClientDefaults" in text.code[max(0, found.start() - 600) : found.start()]
            for own, at in _clients_of_dotnet(code) if is_for_all else [(text, found.start())]:
                typed = _TYPED.findall(own.code, own.code.rfind(";", 0, at) + 1, at + 200)
                sources = (text, own, *code.having(f"class {name}" for name in typed[:1]))
                yield from _to_addresses(replace(client, sources=sources), own, at)


def _clients_of_dotnet(code: Code) -> list[tuple[Text, int]]:
    texts = code.having(("AddHttpClient",))
    return [(text, found.start()) for text in texts for found in _CLIENT.finditer(text.code)]


def _to_addresses(client: Use, text: Text, at: int) -> Iterator[Use]:
    """The address of another client of .NET is not its own. Without one, the client has the name of its file."""

    def of_statement(at: int) -> list[tuple[str, Value]]:
        end = text.code.find(";", at)
        return _addresses_in(text, text.code.rfind(";", 0, at) + 1, end if end >= 0 else len(text.code), client)

    own = of_statement(at)
    everywhere = _addresses_in(text, 0, len(text.code), client)
    if not own and any(of_statement(other.start()) for other in islice(_CLIENT.finditer(text.code), _MOST_CLIENTS)):
        return
    for name, address in own or (everywhere if len(everywhere) == 1 else ()):
        yield replace(client, name=name, address=address)
    if not everywhere and not _OF_AN_ADDRESS.search(text.code):
        yield replace(client, name=_subject((client.sources or (text,))[-1].name))


def _subject(path: str) -> str:
    """`bank` for `bank/client.rb`."""
    *folders, name = path.split("/")
    name = name.partition(".")[0]
    return folders[-1] if folders and name.lower() in ("client", "connection", "base", "api", "http", "index") else name


def _addresses_in(text: Text, start: int, end: int, use: Use) -> list[tuple[str, Value]]:
    """Each with the name of its variable. One whose value the files do not show counts only where no other does."""
    code, environment = text.code[start:end], use.application.environment
    variables = {**appsettings_of(use.application), **environment.variables}.items()
    named = [(name, value) for name, value in variables if _ADDRESS.match(value.text) and _names(code, name)]
    written = (found for found in _QUOTED.finditer(text.code, start, end) if found[1].startswith("http"))
    known = [*named, *(("", Value(found[1], text.origin(found.start()))) for found in written)]
    hidden = (
        name
        for name in _OF_AN_ADDRESS.findall(code)
        if name in environment.variables or environment.hidden != "nothing"
    )
    return known or [(name, use.unknown) for name in dict.fromkeys(hidden)]


def _names(code: str, variable: str) -> bool:
    """.NET reads `A__B` as `A:B`."""
    return re.search(rf"(?<!\w){re.escape(variable).replace('__', '(?:__|:)')}(?!\w)", code) is not None


def _grpc(use: Use) -> Iterator[Use]:
    """A config names a service as `shop.Cart`. One for all services holds for the address that its file names."""
    code = use.application.code
    if code is None:
        return
    files = [code.files.text(path) for path in code.paths if any(fnmatchcase(path, p) for p in use.library.files)]
    for text in dict.fromkeys((*code.having(("methodConfig",)), *files)):
        for at, services, stated in grpc.method_configs(text):
            client = replace(use, origin=text.origin(at), stated=stated)
            names = [service.rpartition(".")[2].lower() for service in services]
            hosts = (host for name in names for host in (name, name.removesuffix("service"), f"{name}service"))
            known = [host for host in hosts if use.application.program.resolve(host)]
            yield from (replace(client, address=Value(host, client.origin)) for host in known)
            yield from () if known else _to_addresses(client, text, at)


def topics_of(use: Use) -> Iterator[Value]:
    """The names that are written where the library subscribes."""
    application = use.application
    for text in application.code.having(use.library.used) if application.code else ():
        for word in use.library.subscribes:
            for found in re.finditer(rf"(?<!\w){re.escape(word)}\s{{0,4}}\(", text.code):
                given = text.code[found.end() : ending(text.code, found.end(), "")]
                has_keys = word.startswith("@") or re.match(r"\s*[\w.]*\{", given)
                start = max(0, given.lower().find("topic")) if has_keys else 0
                own = given[start : ending(given, start)]
                written = _QUOTED.findall(own) if "env" not in own.lower() and "+" not in own else ()
                listed = _AROUND_TOPICS.sub("", own).replace("{", "[").replace("}", "]")
                for name in written or evaluated(use, text, listed).text.split():
                    value = Value(name, text.origin(found.start(), found.start() + len(word)))
                    yield spring.filled(value, properties_of(application)) if word.startswith("@") else value


_FINDERS: Mapping[str, Callable[[Use], Iterator[Use]]] = {
    "python-sites": _python_sites,
    "named": _named,
    "feign": spring.feign,
    "annotated": spring.annotated,
    "gateway": spring.gateway,
    "nginx": _routes(proxies.nginx),
    "haproxy": _routes(proxies.haproxy),
    "caddy": _routes(proxies.caddy),
    "traefik": _routes(traefik.routes),
    "grpc": _grpc,
}
