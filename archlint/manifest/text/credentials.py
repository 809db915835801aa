"""Finds credentials in a text by their form, so that no report shows them.

Hiding a word of a message costs less than printing a password, so an uncertain form is hidden too. Patterns are
possessive, so that each reads a text once, however long it is. They are compiled on first use.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from functools import lru_cache

from archlint.manifest.text.tokens import tokens
from archlint.manifest.text.webhooks import webhook_keys

Span = tuple[int, int]
IsPublic = Callable[[re.Match[str]], bool]
"""Returns whether a name that looks like a secret's has no value. The match is the name (group 1) and its separator."""

HIDDEN = "***"

_HINTS = (
    "pass", "pwd", "pw", "secret", "token", "credential", "auth", "cookie", "jaas", "string", "sig", "dsn", "key",
    "bearer", "basic", "digest", "salt", "hmac", "session", "kennwort", "contrase", "senha",
)  # fmt: skip
"""Parts of the names of secrets. A text without any of them has no named secret."""
_SECRET_NAME = (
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
_SHORT_NAME = r"[a-z0-9][a-z0-9.-]{0,18}"
"""A short name, as most texts are that an importer asks about."""
_NAME_AND_SEPARATOR = (
    r"(?<![\w.-])([\w.-]++)(?:\\*+[\"']?+\s*+(?:=>|[:=>])(\s*+)|\\*+[\"']?+,\s*+|\s++(?:(?:is|was)\s++)?)"
)
"""A name and what separates it from its value: `=`, `:`, `>`, a comma after an option, or a space."""
_LONG_KEY = r"[\"']?(?=[a-zA-Z+/=_-]*+\d)[\w+/=-]{32,}+"
"""A value after `key=` that is a secret, and not a name."""
_PORT = r":\d{2,5}(?!\w)"
_NEXT_ENTRY = r", [a-z_]++: "
"""What follows a name that is itself a value, as in `{to: auth, timeout: 1s}`."""
_EMPTY_MAPPINGS = ("{}`", "{}}", "{}, ")
"""An empty mapping and what ends it, as in `{token: {}}`."""
_HTTP_AUTH_SCHEMES = frozenset({"bearer", "basic", "digest"})
"""Words that a secret may follow after only a space, as it may follow the name of a secret."""
_COMMAND = (
    r"\b(?:curl|wget|mysql\w*+|mariadb[\w-]*+|redis-cli|sshpass|docker\s++login|ldap\w++|mongo\w*+|sqlcmd|htpasswd"
    r"|az\s++login"
    r"|smbclient|rabbitmq\w++)(?=\s)"
)
"""Programs that take a password as an option of one letter."""
_ONE_LETTER_OPTION = r"(?i)(?<=\s)-[a-z]?[abpuw]\s*+(\S++)"
_ATTACHED_PASSWORD = r"(?<![^\s\"'`(,=\[])-p(\S{2,}+)"
_USER_PASSWORD = (
    r"(?<![\w-])(?:--?[a-z][\w-]*+[\s=]\s*+[^\s:/]++|(?i:admin|root|user|guest)):(?!\d{1,5}(?!\w)|[/\s])([^\s\"'`]++)"
)
"""`-u me:secret`, and not `--broker kafka:9092`."""
_IN_QUERY = r"[?&;](?:code|key|j?session(?:_?id)?|X-(?:Amz|Goog)-[A-Za-z-]++)=([^\s&\"'`]++)"
_UNQUOTED_VALUE = r"(?>(?:[^\s\"'`]|[\"'](?![\s,;:)}\]]|$))+)"
"""Up to a blank or to the quote that ends a text: a password may have quotes in it."""
_YAML_VALUE = r"(?>(?:[^,}\]`\r\n]|[,}\]](?![\s,}\]]|$))+)"
_REST_OF_LINE = r"[^\r\n\"'`]++"
_SECRET_HEADERS = ("authorization", "cookie")
_QUOTES = r"(\\{0,4})([\"'])"
_CONTACT = (
    r"\b(?:mailto|sip):[\w.+-]++@[\w.-]++"
    r"|\bhttps://teams\.microsoft\.com/l/(?:channel|team)/[^\s?]++|\b19:[\w-]++@thread\.\w++"
    r"|(?<![^\s(])#(?![\w-]*(?:pass|pwd))[a-z][\w-]*+(?= \(| [a-z]| \d\d?[x/:-]\d)"
)
"""Contacts that look like a secret or its name: a mail link, a channel of Teams, or one such as `#team-auth`."""
_SIGNS = r"[\d!@#$%^&*]"
_SHORTEST_UNCERTAIN = 6
_DECIDING_LENGTH = 200
_EVERYDAY_NAME = r"(?:^|[a-z]-)(?:auth|authorization|basic|cookie|credentials?|digest|secret|signature|token)$"
"""Names of secrets that are also words of ordinary sentences, or the ends of names such as `team-auth`."""
_REFERENCE = (
    r"[(\[]?(?:[A-Z][A-Z0-9]{1,9}-\d{1,6}|(?:[\w-]{1,40}+/[\w-]{1,60}+|PR|MR)?[#!]\d{1,6}|\d{4}-\d\d-\d\d"
    r"|v?\d{1,4}(?:\.\d{1,4}){1,3}|https?://\S++)[)\].,;:]*+(?![^\s\"'`])"
)
"""A ticket, a date, a version or a link. The other rules find the secrets in a link."""
_MAY_HAVE_WEBHOOK = r"\.[A-Za-z]++/[\w?]|/push/|(?i:hook|ping|integration|heartbeat|push).{0,130}?[\w-]{20}"
_HOST_AND_PATH = r"[\w-]++(?>(?:\.[\w-]++)+)/[^:]*+"


def holds_credentials(text: str) -> bool:
    return next(_credential_spans(text), None) is not None


def credentials_in(text: str) -> list[str]:
    return [text[start:end] for start, end in _merge_spans(_credential_spans(text))]


def names_a_secret(name: str) -> bool:
    """Return whether a key of this name holds a secret, whatever the form of its value."""
    end = name[-_LONGEST_NAME:].lower()
    return _has_hint(end) and re.search(_SECRET_NAME, end) is not None


def _has_hint(lowered: str) -> bool:
    return any(map(lowered.__contains__, _HINTS))


def without_credentials(text: str, components: frozenset[str] = frozenset(), is_public: IsPublic | None = None) -> str:
    """Return the text with each credential replaced by HIDDEN. Names in `components` don't count as secret keys."""
    # `is_public` stays out of the cache key: each caller has its own, and it may hold a whole draft.
    redacted = _without_any_credentials(text, components)
    if is_public is None or redacted == text:
        return redacted
    return _replace_credentials(text, lambda length: HIDDEN, _credential_spans(text, components, is_public))


@lru_cache(maxsize=1024)  # findings repeat their routes, remedies and values
def _without_any_credentials(text: str, components: frozenset[str]) -> str:
    return _replace_credentials(text, lambda length: HIDDEN, _credential_spans(text, components))


def blank_credentials(text: str, components: frozenset[str] = frozenset(), is_public: IsPublic | None = None) -> str:
    """Return the text with `*` for each character of a credential, so that the columns stay the same."""
    return _replace_credentials(text, lambda length: "*" * length, _credential_spans(text, components, is_public))


def _replace_credentials(text: str, mask: Callable[[int], str], spans: Iterator[Span]) -> str:
    """Return the text with each credential replaced by the mask for its length."""
    pieces: list[str] = []
    position = 0
    for start, end in _merge_spans(spans):
        pieces += [text[position:start], mask(end - start)]
        position = end
    return "".join([*pieces, text[position:]]) if pieces else text


def _merge_spans(spans: Iterator[Span]) -> list[Span]:
    """Return the spans sorted, with those that touch or overlap merged."""
    joined: list[Span] = []
    for start, end in sorted(spans):
        if joined and start <= joined[-1][1]:
            joined[-1] = (joined[-1][0], max(end, joined[-1][1]))
        else:
            joined.append((start, end))
    return joined


def _credential_spans(
    text: str, components: frozenset[str] = frozenset(), is_public: IsPublic | None = None
) -> Iterator[Span]:
    """Yield the start and end of each credential in the text. Spans may overlap."""
    if re.fullmatch(_SHORT_NAME, text) is not None:
        return
    # Blank out contacts such as `#team-auth`, which only look like secrets. Positions stay the same.
    if "#" in text or "@" in text or "teams.microsoft" in text:
        text = re.sub(_CONTACT, lambda contact: " " * len(contact[0]), text)
    # Each cheap test below skips a slower search that could not match.
    lowered = text.lower()
    if _has_hint(lowered):
        yield from _named_secret_spans(text, components, is_public)
        yield from (match.span(1) for match in re.finditer(_IN_QUERY, text))
    if "-" in text and (command := re.search(_COMMAND, lowered)) is not None:
        yield from (match.span(1) for match in re.compile(_ONE_LETTER_OPTION).finditer(text, command.end()))
    if ":" in text:
        yield from (match.span(1) for match in re.finditer(_USER_PASSWORD, text))
    if "-p" in text:
        yield from (match.span(1) for match in re.finditer(_ATTACHED_PASSWORD, text) if _is_not_plain_word(match[1]))
    if "@" in text:
        yield from _spans_before_hosts(text)
    if re.search(_MAY_HAVE_WEBHOOK, text):
        yield from webhook_keys(text)
    yield from tokens(text)


def _named_secret_spans(text: str, components: frozenset[str], is_public: IsPublic | None) -> Iterator[Span]:
    """Yield the span of each value that follows the name of a secret, as in `password=x` or `Bearer x`."""
    position = 0
    names = re.compile(_NAME_AND_SEPARATOR)
    while (match := names.search(text, position)) is not None:
        position = match.end()
        name = match[1].lower().rstrip("-")
        blanks = match[2]  # the spaces after `=`, `:` or `>`, or None for any other separator
        if name == "key":  # `Access key: x`
            text_before = text[max(0, match.start() - 40) : match.start()].lower()
            name = "-".join([*text_before.split()[-1:], name])
        is_host_with_port = re.compile(_PORT).match(text, match.end(1)) is not None
        if is_host_with_port or _has_no_value(match, components):
            continue

        # First, the name must announce a secret. Any name that ends in `key` does so before a long random value.
        is_secret_name = names_a_secret(name)
        if name.endswith("key") and re.compile(_LONG_KEY).match(text, position) is not None:
            is_secret_name = True
        if not (is_secret_name or name in _HTTP_AUTH_SCHEMES) or _is_word_of_sentence(match):
            continue

        # Second, the value must look like a password, unless it is assigned (`token=x`) or an option's (`--token x`).
        value_pattern = _pattern_of_value(name, is_yaml=bool(blanks) or "," in match[0])
        is_assignment = blanks is not None
        is_certain = is_secret_name and (is_assignment or name.startswith("-"))
        # Only test the start of the value, so that a long line isn't rescanned for each name in it.
        start = text[position : position + _DECIDING_LENGTH]
        seems_secret = is_certain or _may_be_password(start[: _end_of_value(start, 0, value_pattern)])
        if seems_secret and not (is_public and is_public(match)):
            position = _end_of_value(text, position, value_pattern)
        if position > match.end():
            yield match.end(), position


def _pattern_of_value(name: str, *, is_yaml: bool) -> str:
    if name.endswith(_SECRET_HEADERS):
        return _REST_OF_LINE
    return _YAML_VALUE if is_yaml else _UNQUOTED_VALUE


def _may_be_password(value: str) -> bool:
    return len(value) >= _SHORTEST_UNCERTAIN and re.search(_SIGNS, value) is not None


def _is_word_of_sentence(name: re.Match[str]) -> bool:
    """Return whether the name of a secret is an everyday word here, as in `blocked by auth OPS-1234`."""
    word = name[1].lower()
    if word.startswith("-") or not re.search(_EVERYDAY_NAME, word):
        return False
    text = name.string
    separator = text[name.end(1) : name.end()].strip()
    # A reference is a ticket, a date, a version or a link.
    precedes_reference = re.compile(_REFERENCE).match(text, name.end()) is not None
    # A separator such as `=` or `:` assigns a value. The one exception is a label, as in `auth: OPS-1234`.
    if separator not in ("", ","):
        return precedes_reference and name[0].lower() == "auth: "
    next_word = re.compile(r"[\w(]\S{0,40}+(?!\S)").match(text, name.end())
    return precedes_reference or (next_word is not None and not _may_be_password(next_word[0]))


def _has_no_value(name: re.Match[str], components: frozenset[str]) -> bool:
    """Return whether a secret-like name has no value after it, as with `auth` in `{to: auth, timeout: 1s}`."""
    text = name.string
    word, spaces_after_operator = name.groups()
    is_followed_by_next_key = re.compile(_NEXT_ENTRY).match(text, name.end(1)) is not None
    if is_followed_by_next_key or text.startswith(_EMPTY_MAPPINGS, name.end()):
        return True
    if word not in components:
        return False
    # A component may be called `auth`. Then `auth=x` is still a secret, but the label in `auth: 20 connections` isn't.
    has_operator = spaces_after_operator is not None  # `=`, `:` or `>`
    is_assignment = has_operator and not text.startswith("{", name.end())
    is_label = name.start() == 0 and name[0].endswith(": ")
    return is_label or not is_assignment


def _end_of_value(text: str, start: int, value_pattern: str) -> int:
    """Return the index where the value at `start` ends: at its closing quote, or where the pattern ends."""
    quotes = re.compile(_QUOTES).match(text, start)
    if quotes is not None:
        backslashes, quote = quotes.groups()
        return _closing_quote(text, quotes.end(), backslashes, quote)
    match = re.compile(value_pattern).match(text, start)
    return match.end() if match is not None else start


def _closing_quote(text: str, position: int, escape: str, quote: str) -> int:
    """Return the index where a quoted text ends. `escape` precedes its quotes, as in JSON within JSON."""
    while (end := text.find(escape + quote, position)) >= 0:
        backslashes_start = end
        while backslashes_start > position and text[backslashes_start - 1] == "\\":
            backslashes_start -= 1
        # An odd number of backslashes escapes the quote.
        if (end - backslashes_start) % 2 == 0:
            return end
        position = end + 1
    return len(text)


def _spans_before_hosts(text: str) -> Iterator[Span]:
    """Yield the span of the password in `user:password@`, and of everything between `://` and `@`.

    An image digest, `image:tag@sha256:`, is not a credential.
    """
    for match in re.finditer(_UNQUOTED_VALUE, text):
        word = match[0]
        at_sign = word.rfind("@")
        if at_sign < 0 or word.startswith("@sha256:", at_sign):
            continue
        scheme = word.find("://")
        colon = word.find(":")
        slash = word.find("/")
        if 0 <= scheme < at_sign:
            if not re.fullmatch(_HOST_AND_PATH, word[scheme + 3 : at_sign]):  # as in `example.com/@team/post`
                yield match.start() + scheme + 3, match.start() + at_sign
        elif 0 <= colon < at_sign and word[colon + 1] not in "\"'":
            yield match.start() + colon + 1, match.start() + at_sign
        elif 0 < slash < at_sign and re.match(r"@(?://|[\w.-]+:\d)", word[at_sign:]):  # Oracle's `user/password@host`
            yield match.start() + slash + 1, match.start() + at_sign


def _is_not_plain_word(text: str) -> bool:
    """Return whether a text is not an ordinary word, because it has a digit, a sign or a capital inside."""
    return re.fullmatch(r".[a-z]+[.,;:)]*", text) is None
