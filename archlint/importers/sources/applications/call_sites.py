"""Finds the calls that an application makes with a library, and their addresses or topics."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from itertools import islice

from msgspec.structs import replace

from archlint.importers.sources.applications import spring
from archlint.importers.sources.applications.application import Application, LibraryUse
from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.formats import grpc, proxies, traefik
from archlint.importers.sources.applications.formats.properties import appsettings_of, properties_of
from archlint.importers.sources.applications.formats.python_settings import constructor_sites, value_at
from archlint.importers.sources.applications.formats.source import FileConstants
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.programs import Value
from archlint.source_code.settings.mentions import Form
from archlint.source_code.settings.text_reader import expression_end
from archlint.source_code.settings.values import is_open
from archlint.source_code.syntax.nodes import SyntaxNode

_LIST_FACTORY = re.compile(r"|of|singleton|\w{0,20}(?:List|Set|Of)")
_ADDRESS = re.compile(r"http|dns:|[\w.-]{1,200}:\d{2,5}$")
_ADDRESS_VARIABLE = re.compile(r"\b[A-Z][A-Z0-9_]{0,80}_(?:URL|URI|ENDPOINT)\b")
_QUOTED = re.compile(r"""["']([^"'\n]{1,200})["']""")
_TYPED_CLIENT = re.compile(r"AddHttpClient<(?:[\w.]{1,120}, ?)?(\w{1,120})>")
_DOTNET_CLIENT = re.compile("AddHttpClient")
_MAX_CLIENTS = 20


def calls_of(use: LibraryUse) -> Iterator[LibraryUse]:
    """Yield one use of the library for each route, client or call site, with its address."""
    return _FINDERS[use.library.calls or ""](use)


def forwards_requests(use: LibraryUse) -> bool:
    """Return whether the use is a route of a proxy or gateway, which passes on the requests that it gets."""
    return use.library.calls in _ROUTE_FINDERS


def _route_finder(
    read: Callable[[LibraryUse], Iterator[proxies.Route]],
) -> Callable[[LibraryUse], Iterator[LibraryUse]]:
    """Wrap a reader of proxy routes in a function that yields one use for each route."""
    return lambda use: (replace(use, origin=host.origin, address=host, stated=settings) for host, settings in read(use))


def _python_call_sites(use: LibraryUse) -> Iterator[LibraryUse]:
    """Yield a use for each Python call of the library that has a URL, or a secret one, among its arguments."""
    for text, site, call_arguments in constructor_sites(use):
        arguments = {} if is_open(call_arguments) else call_arguments or {}
        # Positional arguments are keyed by their index.
        candidates = [value for key in ("url", "base_url", "0", "1") if (value := value_at(arguments, key, site))]
        urls = [value for value in candidates if "://" in value.text]
        secrets = [value for value in candidates if value.text.startswith(UNKNOWN_TEXT)]
        if not urls and not secrets:
            continue
        address = urls[0] if urls else secrets[0]
        settings = {}
        for key in arguments:
            if value := value_at(arguments, key, site):
                settings[key] = value
        yield replace(site, address=address, stated=settings, sources=(text,))


def _clients_in_code(use: LibraryUse) -> Iterator[LibraryUse]:
    """Yield a use for each place where the code creates a client of the library, with the client's address."""
    code = use.application.code
    if code is None:
        return
    for text in code.having(use.library.used):
        word = next(word for word in use.library.used if word in text.code)
        defaults = text.mentions("ConfigureHttpClientDefaults")
        for match in list(re.finditer(re.escape(word), text.code))[:_MAX_CLIENTS]:
            client = replace(use, origin=text.origin(match.start(), match.start() + len(word.rstrip("({"))))
            # In .NET, a handler inside `ConfigureHttpClientDefaults` applies to every client.
            is_for_all = any(match.start() in range(*call.span) for call in defaults)
            places = _clients_of_dotnet(code) if is_for_all else [(text, match.start())]
            for client_text, offset in places:
                sources = (text, client_text, *_typed_client_files(code, client_text, offset))
                yield from _client_with_addresses(replace(client, sources=sources), client_text, offset)


def _typed_client_files(code: Code, text: Text, offset: int) -> list[Text]:
    """Return the files that define `Name` if the statement at an offset has .NET's `AddHttpClient<Name>`."""
    statement_start = text.code.rfind(";", 0, offset) + 1
    class_names = _TYPED_CLIENT.findall(text.code, statement_start, offset + 200)
    return code.having([f"class {class_names[0]}"]) if class_names else []


def _clients_of_dotnet(code: Code) -> list[tuple[Text, int]]:
    """Return the file and offset of each `AddHttpClient` in the code."""
    texts = code.having(("AddHttpClient",))
    return [(text, match.start()) for text in texts for match in _DOTNET_CLIENT.finditer(text.code)]


def _client_with_addresses(client: LibraryUse, text: Text, offset: int) -> Iterator[LibraryUse]:
    """Yield a copy of the client for each address that the statement at `offset` names.

    If the statement names none, use the only address in the file. If the file has none, name the client after the file.
    """

    def addresses_in_statement(at: int) -> list[tuple[str, Value]]:
        end = text.code.find(";", at)
        start = text.code.rfind(";", 0, at) + 1
        return _addresses_in(text, start, end if end >= 0 else len(text.code), client.application, client.origin)

    in_statement = addresses_in_statement(offset)
    in_file = _addresses_in(text, 0, len(text.code), client.application, client.origin)
    # The address of another .NET client in the file does not belong to this client.
    if not in_statement and any(
        addresses_in_statement(other.start()) for other in islice(_DOTNET_CLIENT.finditer(text.code), _MAX_CLIENTS)
    ):
        return
    addresses = in_statement
    if not in_statement and len(in_file) == 1:
        addresses = in_file
    for name, address in addresses:
        yield replace(client, name=name, address=address)
    if not in_file and not _ADDRESS_VARIABLE.search(text.code):
        client_file = client.sources[-1] if client.sources else text
        yield replace(client, name=_client_name_from_path(client_file.name))


def address_of_call(application: Application, text: Text, call: Origin) -> tuple[str, Value | None]:
    """Return the client's name and the address for the call on a line.

    That is the first address in its statement, or else the only one in its file. Without one, the file gives the name.
    """
    end = expression_end(text.code, call.start, stops="\n;")
    if in_statement := _addresses_in(text, call.start, end, application, call):
        name, address = in_statement[0]
    elif variable := _ADDRESS_VARIABLE.search(text.code, call.start, end):
        return variable[0], None
    elif len(in_file := _addresses_in(text, 0, len(text.code), application, call)) == 1:
        name, address = in_file[0]
    else:
        return _client_name_from_path(text.name), None
    return name or _client_name_from_path(text.name), address


def _client_name_from_path(path: str) -> str:
    """Return the file's stem, or its folder if the stem is generic: `bank` for `bank/client.rb`."""
    *folders, name = path.split("/")
    name = name.partition(".")[0]
    return folders[-1] if folders and name.lower() in ("client", "connection", "base", "api", "http", "index") else name


def _addresses_in(
    text: Text, start: int, end: int, application: Application, origin: Origin
) -> list[tuple[str, Value]]:
    """Return the addresses that a span of code names, each with the name of its variable ("" for a literal).

    A variable whose value is not in the files counts only if there is no other address.
    """
    code = text.code[start:end]
    environment = application.environment
    variables = {**appsettings_of(application), **environment.variables}.items()
    from_variables = [
        (name, value) for name, value in variables if _ADDRESS.match(value.text) and _mentions_variable(code, name)
    ]
    literals = []
    for quoted in _QUOTED.finditer(text.code, start, end):
        content = quoted[1]
        if content.startswith("http"):
            literals.append(("", Value(content, text.origin(quoted.start()))))
    if from_variables or literals:
        return [*from_variables, *literals]

    has_hidden_variables = environment.hidden != "nothing"
    names = dict.fromkeys(_ADDRESS_VARIABLE.findall(code))
    unknown = Value(UNKNOWN_TEXT, origin)
    return [(name, unknown) for name in names if name in environment.variables or has_hidden_variables]


def _mentions_variable(code: str, variable: str) -> bool:
    """Return whether the code names the environment variable. .NET reads `A__B` as `A:B`."""
    return re.search(rf"(?<!\w){re.escape(variable).replace('__', '(?:__|:)')}(?!\w)", code) is not None


def _grpc_clients(use: LibraryUse) -> Iterator[LibraryUse]:
    """Yield a use for each host that a gRPC `methodConfig` in the code applies to."""
    code = use.application.code
    if code is None:
        return
    files = [
        code.files.text(path) for path in code.paths if any(fnmatchcase(path, pattern) for pattern in use.library.files)
    ]
    for text in dict.fromkeys((*code.having(("methodConfig",)), *files)):
        for offset, services, settings in grpc.method_configs(text):
            client = replace(use, origin=text.origin(offset), stated=settings)
            # A config names a service as `shop.Cart`.
            names = [service.rpartition(".")[2].lower() for service in services]
            hosts = (host for name in names for host in (name, name.removesuffix("service"), f"{name}service"))
            known_hosts = [host for host in hosts if use.application.program.resolve(host)]
            yield from (replace(client, address=Value(host, client.origin)) for host in known_hosts)
            # A config for all services applies to the address that its file names.
            if not known_hosts:
                yield from _client_with_addresses(client, text, offset)


def topics_of(use: LibraryUse) -> Iterator[Value]:
    """Yield the topic names that the code passes to the library's subscribe calls."""
    application = use.application
    if application.code is None:
        return
    for text in application.code.having(use.library.used):
        for function in use.library.subscribes:
            is_annotation = function.startswith("@")  # its topics may be Spring `${properties}`
            for call in (mention for mention in text.mentions(function) if mention.form is Form.CALLED):
                for topic_name in _topic_names(FileConstants(use, text), call.values):
                    topic = Value(topic_name, text.origin(call.start, call.start + len(function)))
                    yield spring.fill_properties(topic, properties_of(application)) if is_annotation else topic


def _topic_names(constants: FileConstants, arguments: Sequence[SyntaxNode]) -> list[str]:
    """Return the topics in the arguments of a subscribe call: in the first one, or else under a key for them."""
    if not arguments:
        return []
    is_plain = not any(node.kind == "pair" for node in arguments[0].walk())
    pairs = (node.children for argument in arguments for node in argument.walk() if node.kind == "pair")
    named = (value for key, value in pairs if "topic" in (key.name or constants.of(key).text).lower())
    if topics := arguments[0] if is_plain else next(named, None):
        return [name for item in _items_of(topics) for name in constants.of(item).text.split()]
    return [] if arguments[0].kind == "pair" else [UNKNOWN_TEXT]


def _items_of(node: SyntaxNode) -> list[SyntaxNode]:
    """Return the items of a list such as `List.of(A, B)` or `[]string{A, B}`, the topic of a record, or the node."""
    if node.kind in ("call", "new") and _LIST_FACTORY.fullmatch(node.name):
        return [item for argument in node.children[1:] for item in _items_of(argument)]
    if node.kind == "opaque" and node.children[-1].kind == "collection":  # `new String[] {A, B}`
        return [node.children[-1]]
    return list(node.children[1:2]) if node.kind == "new" else [node]


_ROUTE_FINDERS: Mapping[str, Callable[[LibraryUse], Iterator[LibraryUse]]] = {
    "gateway": spring.gateway,
    "nginx": _route_finder(proxies.nginx),
    "haproxy": _route_finder(proxies.haproxy),
    "caddy": _route_finder(proxies.caddy),
    "traefik": _route_finder(traefik.routes),
}
_FINDERS: Mapping[str, Callable[[LibraryUse], Iterator[LibraryUse]]] = {
    "python-sites": _python_call_sites,
    "named": _clients_in_code,
    "feign": spring.feign,
    "annotated": spring.annotated,
    "grpc": _grpc_clients,
    **_ROUTE_FINDERS,
}
