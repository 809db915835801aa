"""Credentials in a text, found by their form, so that no report shows them.

To lose a word of a message costs less than to print a password: where a form is not certain, it is hidden. Patterns
are possessive, so that each reads a text once, however long it is, and compiled once they are needed.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from functools import lru_cache

from archlint.manifest.text.tokens import tokens

Span = tuple[int, int]

HIDDEN = "***"

_HINTS = (
    "pass", "pwd", "pw", "secret", "token", "credential", "auth", "cookie", "jaas", "string", "sig", "dsn", "key",
    "bearer", "basic", "digest", "salt", "hmac", "session", "kennwort", "contrase", "senha",
)  # fmt: skip
"""Parts of the names of secrets: a text without any has none with a name."""
_SECRET = (
    r"(?:pass(?:wor[dt]|wd|phrase|code)|pwd|kennwort|contrase[ñn]a|senha|rootpw|secret"
    r"|(?:^|[^a-z]|require|master|user|root|admin|db)pass|(?:^|[^a-z])pw"
    r"|token|credentials?|cookie|jaas.config|connection.?string|(?:^|[^a-z]|master)auth|authorization"
    r"|(?:^|[^a-z])(?:sig|signature|dsn|salt|hmac)|secret.?key.?base"
    r"|(?:access|account|admin|api|auth|cipher|client|deploy|encryption|functions|hmac|jwt|license|master|private|secret"
    r"|session|shared|signing|ssh|storage|subscription|webhook)[._-]?key)"
    r"(?:[._-]?(?:\d{1,4}|value|hash|base64))?$"
)
"""How the names of secrets end, in small letters."""
_LONGEST_NAME = 60
_PLAIN = r"[a-z0-9][a-z0-9.-]{0,18}"
"""A short name, as most texts are that an importer asks about."""
_NAMED = r"(?<![\w.-])([\w.-]++)(?:\\*+[\"']?+\s*+(?:=>|[:=>])(\s*+)|\\*+[\"']?+,\s*+|\s++(?:(?:is|was)\s++)?)"
"""A name and what parts it from its value: `=`, `:`, `>`; of an option a comma; or nothing, as in `Bearer x`."""
_LONG_KEY = r"[\"']?(?=[a-zA-Z+/=_-]*+\d)[\w+/=-]{32,}+"
"""What `key=` leads to where the key is no name."""
_PORT = r":\d{2,5}(?!\w)"
_BEFORE_TOKENS = frozenset({"bearer", "basic", "digest"})
"""Words that a secret may follow without a sign between, as those that name one."""
_COMMAND = (
    r"\b(?:curl|wget|mysql\w*+|mariadb[\w-]*+|redis-cli|sshpass|docker\s++login|ldap\w++|mongo\w*+|sqlcmd|htpasswd"
    r"|az\s++login"
    r"|smbclient|rabbitmq\w++)(?=\s)"
)
"""Programs that take a password as an option of one letter."""
_LETTERED = r"(?i)(?<=\s)-[a-z]?[abpuw]\s*+(\S++)"
_ATTACHED = r"(?<![^\s\"'`(,=\[])-p(\S{2,}+)"
_OF_USER = (
    r"(?<![\w-])(?:--?[a-z][\w-]*+[\s=]\s*+[^\s:/]++|(?i:admin|root|user|guest)):(?!\d{1,5}(?!\w)|[/\s])([^\s\"'`]++)"
)
"""`-u me:secret`, and not `--broker kafka:9092`."""
_IN_QUERY = r"[?&;](?:code|key|j?session(?:_?id)?|X-(?:Amz|Goog)-[A-Za-z-]++)=([^\s&\"'`]++)"
_RUN = r"(?>(?:[^\s\"'`]|[\"'](?![\s,;:)}\]]|$))+)"
"""Up to a blank or to the quote that ends a text: a password may have quotes in it."""
_YAML = r"(?>(?:[^,}\]`\r\n]|[,}\]](?![\s,}\]]|$))+)"
_LINE = r"[^\r\n\"'`]++"
_OF_HEADERS = ("authorization", "cookie")
_QUOTES = r"(\\{0,4})([\"'])"
_SIGNS = r"[\d!@#$%^&*]"


def holds_credentials(text: str) -> bool:
    return next(_spans(text), None) is not None


def names_a_secret(name: str) -> bool:
    """Whether what a key of that name holds is a secret, whatever its form."""
    return re.search(_SECRET, name[-_LONGEST_NAME:].lower()) is not None


@lru_cache(maxsize=1024)  # findings repeat their routes, remedies and figures
def without_credentials(text: str) -> str:
    """The text with HIDDEN for each credential."""
    return _replaced(text, lambda length: HIDDEN)


def blank_credentials(text: str) -> str:
    """The text with `*` for each character of a credential: all else keeps its column."""
    return _replaced(text, lambda length: "*" * length)


def _replaced(text: str, shown: Callable[[int], str]) -> str:
    kept: list[str] = []
    at = 0
    for start, end in _joined(_spans(text)):
        kept += [text[at:start], shown(end - start)]
        at = end
    return "".join([*kept, text[at:]]) if kept else text


def _joined(spans: Iterator[Span]) -> list[Span]:
    joined: list[Span] = []
    for start, end in sorted(spans):
        if joined and start <= joined[-1][1]:
            joined[-1] = (joined[-1][0], max(end, joined[-1][1]))
        else:
            joined.append((start, end))
    return joined


def _spans(text: str) -> Iterator[Span]:
    if re.fullmatch(_PLAIN, text) is not None:
        return
    lowered = text.lower()
    if any(hint in lowered for hint in _HINTS):
        yield from _with_names(text)
        yield from (found.span(1) for found in re.finditer(_IN_QUERY, text))
    if "-" in text and (command := re.search(_COMMAND, lowered)) is not None:
        yield from (found.span(1) for found in re.compile(_LETTERED).finditer(text, command.end()))
    if ":" in text:
        yield from (found.span(1) for found in re.finditer(_OF_USER, text))
    if "-p" in text:
        yield from (found.span(1) for found in re.finditer(_ATTACHED, text) if _is_no_word(found[1]))
    if "@" in text:
        yield from _before_hosts(text)
    yield from tokens(text)


def _with_names(text: str) -> Iterator[Span]:
    at = 0
    names = re.compile(_NAMED)
    while (found := names.search(text, at)) is not None:
        at = found.end()
        name, blanks = found[1].lower().rstrip("-"), found[2]
        if name == "key":  # `Access key: x`
            name = "-".join([*text[max(0, found.start() - 40) : found.start()].lower().split()[-1:], name])
        if re.compile(_PORT).match(text, found.end(1)) is not None:
            continue
        is_named = names_a_secret(name)
        if name.endswith("key") and re.compile(_LONG_KEY).match(text, at) is not None:
            is_named = True
        if is_named or name in _BEFORE_TOKENS:
            form = _LINE if name.endswith(_OF_HEADERS) else _YAML if blanks or "," in found[0] else _RUN
            end = _end_of_value(text, at, form)
            is_certain = is_named and (blanks is not None or name[0] == "-")
            if end > at and (is_certain or (end - at > 5 and re.search(_SIGNS, text[at:end]))):
                yield at, end
                at = end


def _end_of_value(text: str, start: int, form: str) -> int:
    """Where the value ends that begins at `start`."""
    quotes = re.compile(_QUOTES).match(text, start)
    if quotes is not None:
        return _closed(text, quotes.end(), quotes[1], quotes[2])
    found = re.compile(form).match(text, start)
    return found.end() if found is not None else start


def _closed(text: str, at: int, escape: str, quote: str) -> int:
    """Where a quoted text ends; `escape` is what stands before its quotes, in JSON within JSON."""
    while (end := text.find(escape + quote, at)) >= 0:
        before = end
        while before > at and text[before - 1] == "\\":
            before -= 1
        if (end - before) % 2 == 0:
            return end
        at = end + 1
    return len(text)


def _before_hosts(text: str) -> Iterator[Span]:
    """`user:password@`, and all that stands between `://` and `@`; of a digest, `image:tag@sha256:`, nothing."""
    for found in re.finditer(_RUN, text):
        run = found[0]
        at = run.rfind("@")
        if at < 0 or run.startswith("@sha256:", at):
            continue
        scheme, colon, slash = run.find("://"), run.find(":"), run.find("/")
        if 0 <= scheme < at:
            yield found.start() + scheme + 3, found.start() + at
        elif 0 <= colon < at and run[colon + 1] not in "\"'":
            yield found.start() + colon + 1, found.start() + at
        elif 0 < slash < at and re.match(r"@(?://|[\w.-]+:\d)", run[at:]):  # as Oracle has it
            yield found.start() + slash + 1, found.start() + at


def _is_no_word(text: str) -> bool:
    """Whether a text is more than a word of a language: a digit, a sign or a capital stands within it."""
    return re.fullmatch(r".[a-z]+[.,;:)]*", text) is None
