"""Reads the routes in the files of nginx, HAProxy and Caddy: each upstream host with its settings."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase

from msgspec import Struct, field

from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Value

Route = tuple[Value, Mapping[str, Value]]

_TOKEN = re.compile(
    r"""#.*|[;\n]|(?>(?:\$\{\w{1,80}\}|\{[$\w.:]{1,80}\}|"[^"]{0,2000}"|'[^']{0,2000}'|[^\s;{}])+)|[{}]"""
)
_VARIABLE = re.compile(r"\$\{(\w{1,80})\}|\{\$(\w{1,80})(?::([^{}]{0,80}))?\}|\$([A-Z_][A-Z_0-9]{0,80})")
_OTHER_PROTOCOL = re.compile(r"^(?:uwsgi|fastcgi|grpc|scgi)_")
_MAX_DEPTH = 20


class _Directive(Struct):
    name: str
    value: Value
    inner: list[_Directive] = field(default_factory=list)


def _fill_variables(text: str, use: LibraryUse) -> str:
    """Return the text with the application's environment variables filled in, and without outer quotes."""

    def variable_value(match: re.Match[str]) -> str:
        # The groups are the names in `${NAME}` (1), `{$NAME:default}` (2, with the default in 3) and `$NAME` (4).
        variable = use.application.variable(match[1] or match[2] or match[4])
        return variable.text if variable else match[3] or UNKNOWN_TEXT

    return _VARIABLE.sub(variable_value, text).strip("\"'")


def _parse_directives(text: Text, use: LibraryUse, terminator: str) -> list[_Directive]:
    """Parse a file into a tree of directives. `terminator` ends a directive that has no block."""
    open_blocks: list[list[_Directive]] = [[]]
    words: list[re.Match[str]] = []
    # An extra terminator at the end completes the last directive.
    for token in (*_TOKEN.finditer(text.text), *_TOKEN.finditer(terminator)):
        symbol = token.group()
        if symbol not in (terminator, "{", "}"):
            if not symbol.startswith(("#", ";", "\n")):
                words.append(token)
            continue

        current_block = open_blocks[-1]
        if words:
            name, *arguments = words
            origin = text.origin(*name.span())
            value = " ".join(_fill_variables(argument.group(), use) for argument in arguments)
            current_block.append(_Directive(name.group(), Value(value, origin)))
        elif symbol == "{":  # a block without a name
            current_block.append(_Directive("", Value("", text.origin(*token.span()))))
        words = []

        if symbol == "{":
            # The contents of a block that is nested too deeply are discarded.
            open_blocks.append(current_block[-1].inner if len(open_blocks) < _MAX_DEPTH else [])
        elif symbol == "}" and len(open_blocks) > 1:
            open_blocks.pop()
    return open_blocks[0]


def nginx(use: LibraryUse) -> Iterator[Route]:
    """Yield the upstream host and settings of each route in the application's nginx files."""
    # The image's own nginx.conf includes `conf.d`, which the image fills from `templates`.
    files = {
        path.replace("/templates/", "/conf.d/").removesuffix(".template"): text
        for path, text in use.application.container_files_matching(use.library.files)
    }
    includes_left = 200  # ends include cycles

    def expand_includes(directives: list[_Directive]) -> Iterator[_Directive]:
        """Yield the directives with included files inlined, and with prefixes such as `uwsgi_` renamed to `proxy_`."""
        nonlocal includes_left
        for directive in directives:
            if directive.name != "include":
                yield _Directive(
                    _OTHER_PROTOCOL.sub("proxy_", directive.name),
                    directive.value,
                    list(expand_includes(directive.inner)),
                )
                continue
            pattern = posixpath.join("/etc/nginx", directive.value.text)
            texts = [text for path, text in files.items() if fnmatchcase(path, pattern)]
            includes_left -= len(texts)
            # Keep the `include` of a missing file, unless it is one that comes with nginx.
            if not texts and "*" not in pattern and not pattern.endswith(("_params", ".types", "fastcgi.conf")):
                yield directive
            if includes_left > 0:
                for text in texts:
                    yield from expand_includes(_parse_directives(text, use, ";"))

    top = list(expand_includes(_main_nginx_directives(files, use)))
    for http in top:
        if http.name == "http":
            upstreams = {upstream.value.text: upstream.inner for upstream in http.inner if upstream.name == "upstream"}
            yield from _routes_in_block(http, {}, upstreams, use)


def _main_nginx_directives(files: Mapping[str, Text], use: LibraryUse) -> list[_Directive]:
    """Return the directives of `nginx.conf`, or else the `http` block with the includes of the image's default."""
    for path, text in files.items():
        if path.endswith(("nginx/nginx.conf", "conf/nginx.conf")):
            return _parse_directives(text, use, terminator=";")
    includes = [_Directive("include", Value(pattern, use.origin)) for pattern in ("conf.d/*.conf", "sites-enabled/*")]
    return [_Directive("http", use.unknown, includes)]


def _routes_in_block(
    block: _Directive, inherited: Mapping[str, Value], upstreams: Mapping[str, list[_Directive]], use: LibraryUse
) -> Iterator[Route]:
    """Yield a route for each server of each `proxy_pass` in an nginx block, with the inherited settings."""
    settings = {**inherited, **{child.name: child.value for child in block.inner if not child.inner}}
    for child in block.inner:
        if child.name == "set":
            variable, _, assigned = child.value.text.partition(" ")
            settings[variable] = Value(assigned, child.value.origin)
    if "include" in settings:  # a file that is not in the repository may set anything
        settings = {key: use.unknown for setting in use.library.settings for key in setting.keys} | settings
    for directive in block.inner:
        if directive.inner and directive.name != "upstream":
            yield from _routes_in_block(directive, settings, upstreams, use)
        elif directive.name == "proxy_pass":
            yield from _routes_of_proxy_pass(directive.value, settings, upstreams)


def _routes_of_proxy_pass(
    url: Value, settings: dict[str, Value], upstreams: Mapping[str, list[_Directive]]
) -> Iterator[Route]:
    """Yield a route for each server of the `upstream` block that a URL names, or else one for the URL's host."""
    host = url.text.rpartition("://")[2].partition("/")[0]
    # The host may be a variable from a `set` directive, or be followed by one, as in `api$request_uri`.
    host = settings[host].text.rpartition("://")[2] if host in settings else host.partition("$")[0]
    upstream = upstreams.get(host, [])
    upstream_settings = {}
    for entry in upstream:
        key = "keepalive" if entry.name == "keepalive" else f"upstream.{entry.name}"
        upstream_settings[key] = entry.value
    servers = [entry.value for entry in upstream if entry.name == "server"] or [Value(host, url.origin)]
    # By default, nginx may try every server of the upstream.
    default_attempts = {"proxy_next_upstream_tries": Value(str(len(servers)), servers[0].origin)}
    for server in servers:
        yield server, default_attempts | settings | upstream_settings


def haproxy(use: LibraryUse) -> Iterator[Route]:
    """Yield the address and settings of each server in the application's HAProxy files."""
    for _, text in use.application.container_files_matching(use.library.files):
        defaults: dict[str, Value] = {}
        section = defaults
        servers: list[tuple[list[str], Value, dict[str, Value]]] = []
        for offset, line in text.lines():
            words = _fill_variables(line.partition(" #")[0], use).split() or [""]
            key_length = 2 if words[0] == "timeout" else 1
            origin = text.origin(offset, offset + len(words[0]))
            if words[0] == "defaults":
                defaults = {}
                section = defaults
            elif words[0] in ("backend", "listen", "frontend", "global", "resolvers", "peers"):
                section = dict(defaults)
            elif words[0] in ("server", "server-template") and len(words) > 2:
                # The syntax is `server NAME ADDRESS` or `server-template PREFIX COUNT ADDRESS`.
                address = words[3 if words[0] == "server-template" and len(words) > 3 else 2]
                servers.append((words, Value(address, origin), section))
            elif "disable-l7-retry" in words:
                section["disable-l7-retry"] = Value("true", origin)
            else:
                section[" ".join(words[:key_length])] = Value(" ".join(words[key_length:]), origin)
        yield from _with_connection_limits(servers)


def _with_connection_limits(servers: list[tuple[list[str], Value, dict[str, Value]]]) -> Iterator[Route]:
    """Yield each HAProxy server's address and settings, with its `maxconn` if it is its section's only server."""
    for words, address, section in servers:
        servers_in_section = sum(other_section is section for _, _, other_section in servers)
        is_only_server = servers_in_section == 1 and words[0] == "server"  # a `server-template` makes several
        settings = dict(section)
        if is_only_server and "maxconn" in words[:-1]:
            limit = words[words.index("maxconn") + 1]
            settings["server maxconn"] = Value(limit, address.origin)
        yield address, settings


def caddy(use: LibraryUse) -> Iterator[Route]:
    """Yield the host and settings of each `reverse_proxy` and `php_fastcgi` upstream in the Caddy files."""
    waiting = [
        entry
        for _, text in use.application.container_files_matching(use.library.files)
        for entry in _parse_directives(text, use, "\n")
    ]
    while waiting:
        directive = waiting.pop(0)
        if directive.name not in ("reverse_proxy", "php_fastcgi"):
            waiting += directive.inner
            continue
        settings = {entry.name: entry.value for outer in directive.inner for entry in (outer, *outer.inner)}
        # The settings were flattened, so `lb_retry_match { method POST }` has its value under `method`.
        if "method" in settings:
            settings["lb_retry_match"] = settings["method"]
        for value in (directive.value, *(entry.value for entry in directive.inner if entry.name == "to")):
            # Skip request matchers, such as `/api/*` and `@name`.
            hosts = (word for word in value.text.split() if word[0] not in "/@*")
            yield from ((Value(host, value.origin), settings) for host in hosts)
