"""Finds keys and tokens by their own form, whatever comes before them."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.manifest.text.webhooks import CHAT_WEBHOOKS, DOCUMENT_STEPS

_KNOWN_PREFIXES = (
    r"(?<![A-Za-z0-9])(?:(?i:A(?:KIA|SIA|ROA|IDA)[A-Z0-9]{16}\b)|gh[pousr]_\w{10,}|github_pat_\w+|gl(?:pat|oas|dt|rt|rtr|cbt|ptt|ft|imt|agent|wt|soat|ffct)-[\w-]{12,}"
    r"|xox[a-z]-[\w-]+|xapp-[\w-]+|[rs]k_(?:live|test)_\w+|sk-[\w-]{16,}|whsec_\w+|AIza[\w-]{20,}|ya29\.[\w-]+"
    r"|(?i:eyJ[\w-]{8,})|SG\.[\w-]{10,}|hv[sb]\.[\w-]+|npm_\w{20,}|pypi-[\w-]{16,}|dop_v1_\w+|shp[a-z]{2}_\w{16,}"
    rf"|AGE-SECRET-KEY-\w+|{CHAT_WEBHOOKS})"
)
"""The prefixes that identify well-known keys, tokens and webhook addresses."""
_CANDIDATE = r"(?<![\w+/=.-])[\w+/=.-]{12,}+"
_MARKED_SECRETS = (
    r"-----(?i:BEGIN [A-Z ]{0,40}KEY)[\s\S]*+"
    r"|\$(?:apr1|2[abxy]|[156]|argon2\w*+)\$[^\s\"'`]++"
    r"|(?<!\d)\d{6,12}:AA[\w-]{20,}+"
)
"""Private keys in PEM, hashes of passwords, tokens of Telegram."""
_SEPARATOR = r"[._-]"
_NAME_PARTS = r"[A-Z]?[a-z]{3,}+|[0-9a-f]{16,}+|[^A-Za-z0-9]++"
"""The parts that names and paths are made of, including hashes of revisions."""
_MIN_RANDOM_CHARACTERS = 20
"""No name has this many characters outside of its words, not even with a hash at its end."""
_REVISION = r"[0-9a-f]{40}|[0-9a-f]{64}"
_WORD = r"[A-Z]?[a-z]{3,}+"
_PAGE_ID = rf"(\.[a-z]{{2,}}+(?:/[\w-]{{1,20}}+){{0,3}}/(?:{DOCUMENT_STEPS}|folders|design|board))/[\w-]++"
"""The start of a link, and then the ID of a document or dashboard."""


def tokens(text: str) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each key, token or password hash in the text."""
    # These markers of PEM keys, password hashes and Telegram tokens are cheaper to find than the full pattern.
    if "-----" in text or "$" in text or ":AA" in text:
        yield from (match.span() for match in re.finditer(_MARKED_SECRETS, text))
    for match in re.finditer(_CANDIDATE, text):
        candidate = match[0]
        prefix = re.search(_KNOWN_PREFIXES, candidate)
        if prefix is not None:
            yield match.start() + prefix.start(), match.end()
        elif len(candidate) > _MIN_RANDOM_CHARACTERS:
            text_before = text[max(0, match.start() - len("sha256:")) : match.start()]
            if _is_secret(candidate, text_before):
                yield match.span()


def _is_secret(candidate: str, before: str) -> bool:
    """Return whether a string looks like a random secret. `before` is the text before it, as `sha256:`."""
    if "/" in candidate:
        # Drop the ID in a link to a document or dashboard, which looks random but is public.
        candidate = re.sub(_PAGE_ID, r"\1", candidate)
    parts = re.split(_SEPARATOR, candidate)
    if any(map(_is_random, parts)):
        return True
    is_path_or_digest = "/" in candidate or re.search(r"sha\d+:$", before) is not None
    return not is_path_or_digest and any(map(_is_key, parts))


def _is_key(text: str) -> bool:
    """Return whether the text is a long run of letters and digits with few words, and not a git revision."""
    if len(text) < 32 or not text.isalnum() or text.isalpha() or text.isdigit() or re.fullmatch(_REVISION, text):
        return False
    return len(re.sub(_WORD, "", text)) > _MIN_RANDOM_CHARACTERS


def _is_random(text: str) -> bool:
    """Return whether a long mix of small letters, capitals and digits remains after words are removed."""
    if len(text) <= _MIN_RANDOM_CHARACTERS:
        return False
    rest = re.sub(_NAME_PARTS, "", text)
    return (
        len(rest) >= _MIN_RANDOM_CHARACTERS
        and not rest.isupper()
        and not rest.islower()
        and any(map(str.isdigit, rest))
    )
