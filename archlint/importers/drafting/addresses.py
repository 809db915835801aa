"""Addresses in the configuration of other tools: which hosts a text names, by which protocol."""

from __future__ import annotations

import re
from collections.abc import Iterator
from urllib.parse import urlsplit

from archlint.production.parts import UNKNOWN_TEXT
from archlint.records import dataclass

_URL = re.compile(
    r"(?<![a-zA-Z0-9+.-])([a-zA-Z][a-zA-Z0-9+.-]*+)://"
    r"([^\s\"'<>`]*+(?>(?:[\"'](?![,;:)}\]])[^\s\"'<>`@]*+@[^\s\"'<>`]*+)*))"
)
"""A password may have a quote in it: the address ends at one that no `@` follows."""
_PORTED = re.compile(r"[^:@]*(?::\d*)?(?:,[^:@]*(?::\d*)?)*")
_SECRETS = re.compile(
    r"(?<![^\s,;])(?>(?:[^\s,;@]*+@)+)"
    r"|(?:password|passwd|pwd|pass|secret|token|key)\s*+=\s*+(?:\"[^\"]*+|'[^']*+|[^\s;&]*+)",
    re.IGNORECASE,
)
"""`me:secret@` and `password=secret`, in which no host stands."""
_HOST = r"(?:[a-zA-Z0-9](?:[a-zA-Z0-9_-]*[a-zA-Z0-9])?)(?:\.[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?)*"
_HOST_AND_PORT = re.compile(rf"(?<![\w./:-])({_HOST}):(\d{{1,5}})(?!\w|@|:(?!\d))")
_PAIRED = re.compile(
    rf"\b(?:host|hostname|server|addr|address|data source)\s*=\s*(?:tcp:)?({_HOST})(?:[,:](\d{{1,5}}))?(?![\w@])",
    re.IGNORECASE,
)
_WHOLE = re.compile(_HOST)
_VARIABLE_PORT = re.compile(
    rf":(?:{UNKNOWN_TEXT}|[^\x00-\x7f]|[${{(]{{1,2}}\w{{0,60}}port\w{{0,60}}[}})]?)$", re.IGNORECASE
)
"""A port that a variable gives, or that is unknown. The host before it is still known."""
_OPEN_NAMESPACE = re.compile(r"\.(?:\$[({]?\w{1,60}[)}]?|\{\{[^{}]{1,80}\}\})?\.svc\b")
"""In the host of a Service: left empty, or to a variable."""
_END = re.compile(r"[/?#;]")
_WEB = frozenset({"http", "https", "ws", "wss"})
_NAMING_SCHEMES = ("dns", "passthrough")
"""Schemes of gRPC that say how a name is found: `dns:///cart:7070`, `dns://resolver/cart:7070`."""
_SEPARATORS = re.compile(r"[\s,;]+")
_WORD = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+")
_HOSTS = frozenset(
    {
        "host", "hosts", "hostname", "hostnames", "addr", "addrs", "address", "addresses", "url", "urls", "uri", "uris",
        "endpoint", "endpoints", "server", "servers", "broker", "brokers", "bootstrap", "node", "nodes", "seed",
        "seeds", "peer", "peers", "contact", "upstream", "upstreams", "backend", "join", "retry", "dsn", "connect",
        "connection", "link", "target", "replicaof", "slaveof", "master", "primary", "leader", "zookeeper", "cluster",
        "route", "routes", "domain",
    }
)  # fmt: skip
"""Words in the names of variables and flags whose values are hosts."""
_OF_CALLERS = frozenset(
    {
        "allowed", "advertised", "advertise", "cors", "origin", "origins", "callback", "redirect", "virtual", "listen",
        "listener", "listeners", "bind", "trusted", "cookie", "return", "logout", "success", "cancel", "public",
    }
)  # fmt: skip
"""Words of those that name the service itself, or those that may call it."""
_NO_HOST = ("image", "version", "tag")
_NO_BARE_HOST = frozenset(
    {
        "name", "id", "ids", "mode", "type", "user", "username", "db", "database", "driver", "role", "scheme", "path",
        "prefix", "protocol", "class", "count", "engine", "kind",
    }
)  # fmt: skip
"""Last words of names whose values are words that may be those of hosts, and are not."""
_OF_SECRETS = frozenset(
    {"password", "passwd", "passphrase", "pwd", "pass", "secret", "token", "key", "apikey", "credentials"}
)
_IGNORED = frozenset({"no_proxy", "NO_PROXY", "HOSTNAME", "SERVER_NAME", "KAFKA_HOST_NAME"})
_OWN = frozenset({"localhost", "0.0.0.0", "127.0.0.1", "host.docker.internal", "example.com", "example.org"})


@dataclass(frozen=True, slots=True)
class Address:
    """A host that a text names; credentials are not kept. `scheme` and `port` are None where the text does not say."""

    host: str
    scheme: str | None = None
    port: int | None = None


def addresses(text: str) -> Iterator[Address]:
    """The hosts that a text names by a URL, with a port or as `host=`, each once; never the machine itself."""
    seen: set[Address] = set()
    text = _with_unknown_namespace(text)
    if ":" not in text and "=" not in text:
        return
    rest = _URL.sub(" ", text) if "://" in text else text
    rest = _SECRETS.sub(" ", rest) if "@" in rest or "=" in rest else rest
    for address in (*_of_urls(text), *_with_ports(rest), *_in_pairs(rest)):
        if address not in seen and address.host.lower() not in _OWN:
            seen.add(address)
            yield address


def named_hosts(text: str) -> Iterator[Address]:
    """As `addresses`, and the hosts of a text that is nothing but a list of hosts, with ports or without."""
    found = list(addresses(text))
    yield from found
    for written in _SEPARATORS.split(_with_unknown_namespace(text).strip()):
        word = _VARIABLE_PORT.sub("", written)
        if _WHOLE.fullmatch(word) and not word.replace(".", "").isdigit() and word.lower() not in _OWN:
            yield Address(word)


def _with_unknown_namespace(text: str) -> str:
    return _OPEN_NAMESPACE.sub(f".{UNKNOWN_TEXT}.svc", text) if ".svc" in text else text


def _of_urls(text: str) -> Iterator[Address]:
    for scheme, rest in _URL.findall(text) if "://" in text else ():
        if scheme.lower() in _NAMING_SCHEMES:
            rest = rest.rpartition("/")[2]
        # Several hosts in one address, as MongoDB, Kafka and PostgreSQL take them.
        for host in _hosts(rest, scheme.lower() in _WEB).split(","):
            address = _split(host, scheme.lower())
            if address is not None:
                yield address


def _hosts(rest: str, of_web: bool) -> str:
    """The hosts of an address without its scheme, whatever its password holds; empty where that is not certain."""
    first, _, after = _cut(rest)
    if "@" not in after or ("@" not in first and _PORTED.fullmatch(first)):
        return first.rpartition("@")[2]
    if of_web and "@" in first:  # `https://me:secret@host/@scope`, or a password with `@` and `/`
        return ""
    return _cut(rest.rpartition("@")[2])[0]


def _cut(rest: str) -> tuple[str, str, str]:
    found = _END.search(rest)
    return (rest, "", "") if found is None else (rest[: found.start()], found[0], rest[found.end() :])


def _split(host: str, scheme: str) -> Address | None:
    try:
        parts = urlsplit("//" + _VARIABLE_PORT.sub("", host))
        name, port = (parts.hostname or "").rstrip("."), parts.port
    except ValueError:
        return None
    if not name or not _WHOLE.fullmatch(name):
        return None
    return Address(name, scheme.removeprefix("jdbc:"), port)


def _with_ports(text: str) -> Iterator[Address]:
    for host, port in _HOST_AND_PORT.findall(text):
        if not host.replace(".", "").isdigit() and 0 < int(port) < 65_536:
            yield Address(host, None, int(port))


def _in_pairs(text: str) -> Iterator[Address]:
    """As connection strings of ADO.NET, ODBC and libpq have them: `Host=db;Username=...`, `host=db port=5432`."""
    if "=" not in text:
        return
    for host, port in _PAIRED.findall(text):
        if not host.replace(".", "").isdigit():
            yield Address(host, None, int(port) if port and 0 < int(port) < 65_536 else None)


def words_of_name(name: str) -> list[str]:
    """The words of a name in any style: `DB_HOST`, `spring.redis.host`, `mongoHost`."""
    return [word.lower() for word in _WORD.findall(name)]


def is_about_callers(name: str) -> bool:
    """Whether a variable or flag of that name holds what names the program itself, or may call it."""
    return name in _IGNORED or not _OF_CALLERS.isdisjoint(words_of_name(name))


def is_secret(name: str) -> bool:
    """Whether a variable or flag of that name holds a secret, of which no part may become a name."""
    return not _OF_SECRETS.isdisjoint(words_of_name(name)[-1:])


def configured(name: str, value: str) -> Iterator[Address]:
    """The hosts that a variable or flag names; bare ones only where its name says that hosts are due."""
    words = words_of_name(name)
    if is_about_callers(name) or is_secret(name) or (words and words[-1] in _NO_HOST):
        return iter(())
    bare = not _HOSTS.isdisjoint(words) and (words[-1] not in _NO_BARE_HOST or words[-2:] == ["host", "name"])
    return named_hosts(value) if bare else addresses(value)
