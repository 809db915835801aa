"""Finds the secret part of a webhook's address: whoever knows it can post to the hook."""

from __future__ import annotations

import re
from collections.abc import Iterator

CHAT_WEBHOOKS = r"hooks\.[\w-]+\.com/|discord(?:app)?\.com/api/webhooks/"
"""Slack, Discord and similar webhooks. They are hidden like tokens, including the host."""
DOCUMENT_STEPS = r"d|dashboards?|documents?"
"""The path segments that precede the ID of a document or dashboard."""

_KNOWN_WEBHOOKS = (
    r"webhook\.office(?:365)?\.(?:com|us)",  # Microsoft Teams
    r"outlook\.office(?:365)?\.com/webhook\w*+",
    r"events\.(?:eu\.)?pagerduty\.com/(?:integration|x-ere)",
    r"alert\.victorops\.com/integrations",
    r"hc-ping\.com",  # healthchecks.io
    r"hchk\.io",
    r"healthchecks\.io/ping",
    r"cronitor\.link",
    r"nosnch\.in",  # Dead Man's Snitch
    r"(?:betterstack|betteruptime)\.com/api/v\d/(?:heartbeat|incoming-webhook)",
    r"maker\.ifttt\.com/trigger",
    r"heartbeat\.uptimerobot\.com",
    r"push\.statuscake\.com",
    r"ping\.checklyhq\.com",
    r"ping\.ohdear\.app",
    r"pulse\.updown\.io",
    r"beats\.envoyer\.io/heartbeat",
    r"honeybadger\.io/v\d/check_in",
    r"hetrixtools\.net/hb",
    r"site24x7\.\w++/hb",
    r"sentry\.io/api/\d++/cron",
    r"api/push(?=/\w++\?status=)",  # Uptime Kuma, on any host
)
"""The addresses after which the whole path is secret, whatever its form. Without a path, the first parameter is."""
_REST_OF_PATH = r"[\w/@%+=~-]*+"
_KNOWN_PATH = rf"(?i)(?<![\w-])(?:{'|'.join(_KNOWN_WEBHOOKS)})/\??(\w{_REST_OF_PATH})"

_HOOK = r"(?i:hooks?|(?<![a-z])(?:ping|integrations?|heartbeats?)|api/push)"
_PAGE = rf"(?:{DOCUMENT_STEPS}|-|commits?|blob|tree|src|raw|compare|pulls?|runs|docs?|pages?|wiki)/"
"""A step of a path that leads to a commit, a dashboard or a document, as in a repository that is named `webhooks`."""
_STEPS = rf"(?:(?!{_PAGE})[\w-]{{1,19}}+/){{0,3}}"
_KEY_IN_PATH = rf"{_HOOK}(?:\.[\w.:-]{{1,60}}+)?/{_STEPS}(?=([\w-]{{20,}}+))"
_KEY_IN_SENTENCE = rf"{_HOOK}(?i:[ _-]?(?:key|id|uuid|url))?(?: is)?[\s:=\"'`(]{{1,4}}+(?=([\w-]{{20,}}+))"
_UUID = r"(?i)[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_GIT_COMMIT_HASH = r"[0-9a-f]{40}"
_ORDINARY_WORDS = r"(?:[A-Z]?[a-z]{2,14}+|[A-Z]{2,14}+|[vVqQ]?\d++)(?>(?:[A-Z][a-z]{2,}+)*)(?:V?\d++)?"
"""A part of a name, such as `payments`, `OPS`, `2026` or `OrderCreatedV2`."""
_NOTION_PAGE_NAME = r"(?![a-z]?\d++-\w++$)(?>(?:[A-Za-z0-9]{1,19}+-)+)[0-9a-f]{32}"
"""A page of Notion. A number alone is no title: `m123-KEY` is a monitor and its key."""
_MIN_KEY_LENGTH = 16


def webhook_keys(text: str) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each path of a known webhook, and of each long key after a word such as `hook`."""
    yield from (match.span(1) for match in re.finditer(_KNOWN_PATH, text))

    reported_until = 0
    for match in re.finditer(_KEY_IN_PATH, text):
        key_start, key_end = match.span(1)
        if key_start >= reported_until and _is_key(text[key_start:key_end]):
            rest = re.compile(_REST_OF_PATH).match(text, key_end)  # a second key may follow
            reported_until = rest.end() if rest else key_end
            yield key_start, reported_until

    for match in re.finditer(_KEY_IN_SENTENCE, text):
        if _is_key(match[1]) and not re.fullmatch(_GIT_COMMIT_HASH, match[1]):
            yield match.span(1)


def _is_key(text: str) -> bool:
    """Return whether the text looks like a secret key: a UUID, or many characters that don't form ordinary words."""
    if re.match(_UUID, text):
        return True
    if re.fullmatch(_NOTION_PAGE_NAME, text):
        return False
    return (
        sum(len(part) for part in re.split("[_-]", text) if not re.fullmatch(_ORDINARY_WORDS, part)) >= _MIN_KEY_LENGTH
    )
