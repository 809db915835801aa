"""The routes in the files of nginx, HAProxy and Caddy: a host, and what is stated for it."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase

from archlint.importers.sources.applications.application import Use
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Value
from archlint.records import dataclass, field

Route = tuple[Value, Mapping[str, Value]]

_TOKEN = re.compile(
    r"""#.*|[;\n]|(?>(?:\$\{\w{1,80}\}|\{[$\w.:]{1,80}\}|"[^"]{0,2000}"|'[^']{0,2000}'|[^\s;{}])+)|[{}]"""
)
_VARIABLE = re.compile(r"\$\{(\w{1,80})\}|\{\$(\w{1,80})(?::([^{}]{0,80}))?\}|\$([A-Z_][A-Z_0-9]{0,80})")
_OTHER_PROTOCOL = re.compile(r"^(?:uwsgi|fastcgi|grpc|scgi)_")
_DEEPEST = 20


@dataclass(slots=True)
class _Directive:
    name: str
    value: Value
    inner: list[_Directive] = field(default_factory=list)


def _filled(text: str, use: Use) -> str:
    def value(found: re.Match[str]) -> str:
        stated = use.application.variable(found[1] or found[2] or found[4])
        return stated.text if stated else found[3] or UNKNOWN_TEXT

    return _VARIABLE.sub(value, text).strip("\"'")


def _directives(text: Text, use: Use, ends: str) -> list[_Directive]:
    """`ends` is the mark after a directive without a block."""
    levels: list[list[_Directive]] = [[]]
    words: list[re.Match[str]] = []
    for found in (*_TOKEN.finditer(text.text), *_TOKEN.finditer(ends)):
        if found[0] not in (ends, "{", "}"):
            words += [found] if found[0][0] not in "#;\n" else []
            continue
        if words or found[0] == "{":
            origin = text.origin(*(words[0] if words else found).span())
            stated = " ".join(_filled(word[0], use) for word in words[1:])
            levels[-1].append(_Directive(words[0][0] if words else "", Value(stated, origin)))
        words = []
        if found[0] == "{":
            levels.append(levels[-1][-1].inner if len(levels) < _DEEPEST else [])
        elif found[0] == "}" and len(levels) > 1:
            levels.pop()
    return levels[0]


def nginx(use: Use) -> Iterator[Route]:
    """The image's own nginx.conf takes in `conf.d`, and fills that from `templates`."""
    files = {
        path.replace("/templates/", "/conf.d/").removesuffix(".template"): text
        for path, text in use.application.brought_as(use.library.files)
    }
    budget = [200]

    def included(directives: list[_Directive]) -> Iterator[_Directive]:
        for directive in directives:
            if directive.name != "include":
                yield _Directive(
                    _OTHER_PROTOCOL.sub("proxy_", directive.name), directive.value, list(included(directive.inner))
                )
                continue
            pattern = posixpath.join("/etc/nginx", directive.value.text)
            found = [text for path, text in files.items() if fnmatchcase(path, pattern)]
            budget[0] -= len(found)
            if not found and "*" not in pattern and not pattern.endswith(("_params", ".types", "fastcgi.conf")):
                yield directive
            for text in found if budget[0] > 0 else ():
                yield from included(_directives(text, use, ";"))

    main = next((text for path, text in files.items() if path.endswith(("nginx/nginx.conf", "conf/nginx.conf"))), None)
    usual = [_Directive("include", Value(f"{name}", use.origin)) for name in ("conf.d/*.conf", "sites-enabled/*")]
    top = list(included(_directives(main, use, ";") if main else [_Directive("http", use.unknown, usual)]))
    for http in (directive for directive in top if directive.name == "http"):
        upstreams = {own.value.text: own.inner for own in http.inner if own.name == "upstream"}
        yield from _locations(http, {}, upstreams, use)


def _locations(
    block: _Directive, outer: Mapping[str, Value], upstreams: Mapping[str, list[_Directive]], use: Use
) -> Iterator[Route]:
    stated = {**outer, **{own.name: own.value for own in block.inner if not own.inner}}
    stated |= {
        own.value.text.partition(" ")[0]: Value(own.value.text.partition(" ")[2], own.value.origin)
        for own in block.inner
        if own.name == "set"
    }
    if "include" in stated:  # a file that is not in the repository may set anything
        stated = {key: use.unknown for setting in use.library.settings for key in setting.keys} | stated
    for directive in block.inner:
        if directive.inner and directive.name != "upstream":
            yield from _locations(directive, stated, upstreams, use)
        elif directive.name == "proxy_pass":
            name = directive.value.text.rpartition("://")[2].partition("/")[0]
            name = stated[name].text.rpartition("://")[2] if name in stated else name.partition("$")[0]
            upstream = upstreams.get(name, [])
            own = {f"upstream.{one.name}" if one.name != "keepalive" else one.name: one.value for one in upstream}
            servers = [one.value for one in upstream if one.name == "server"] or [Value(name, directive.value.origin)]
            counted = {"proxy_next_upstream_tries": Value(str(len(servers)), servers[0].origin)}
            yield from ((server, counted | stated | own) for server in servers)


def haproxy(use: Use) -> Iterator[Route]:
    for _, text in use.application.brought_as(use.library.files):
        defaults: dict[str, Value] = {}
        stated = defaults
        servers: list[tuple[list[str], Value, dict[str, Value]]] = []
        for at, line in text.lines():
            words = _filled(line.partition(" #")[0], use).split() or [""]
            size = 2 if words[0] == "timeout" else 1
            origin = text.origin(at, at + len(words[0]))
            if words[0] == "defaults":
                stated = defaults = {}
            elif words[0] in ("backend", "listen", "frontend", "global", "resolvers", "peers"):
                stated = dict(defaults)
            elif words[0] in ("server", "server-template") and len(words) > 2:
                address = words[3 if words[0] == "server-template" and len(words) > 3 else 2]
                servers.append((words, Value(address, origin), stated))
            elif "disable-l7-retry" in words:
                stated["disable-l7-retry"] = Value("true", origin)
            else:
                stated[" ".join(words[:size])] = Value(" ".join(words[size:]), origin)
        for words, server, own in servers:
            most = words[words.index("maxconn") + 1 :][:1] if "maxconn" in words else []
            is_alone = sum(other is own for *_, other in servers) == 1 and words[0] == "server"
            yield server, own | ({"server maxconn": Value(most[0], server.origin)} if most and is_alone else {})


def caddy(use: Use) -> Iterator[Route]:
    waiting = [own for _, text in use.application.brought_as(use.library.files) for own in _directives(text, use, "\n")]
    while waiting:
        directive = waiting.pop(0)
        if directive.name not in ("reverse_proxy", "php_fastcgi"):
            waiting += directive.inner
            continue
        stated = {own.name: own.value for outer in directive.inner for own in (outer, *outer.inner)}
        if "method" in stated:
            stated["lb_retry_match"] = stated["method"]
        for value in (directive.value, *(own.value for own in directive.inner if own.name == "to")):
            hosts = (word for word in value.text.split() if word[0] not in "/@*")
            yield from ((Value(host, value.origin), stated) for host in hosts)
