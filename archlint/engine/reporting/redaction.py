"""Removes credentials from the texts of a report. People write them into names, owners and settings.

A built-in Fix is not searched: its own words hold no credential. The values that it can quote are searched instead.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator

from archlint.engine.findings.results import ReportedAlternative, ReportedFinding
from archlint.records import replace

_CREDENTIAL_MARKERS = (
    "://", "pass", "pwd", "pw ", "pw=", "pw:", "secret", "token", "credential", "bearer", "basic ", "sig=", "key=",
    "api_key", "api-key", "apikey", "authorization", "-----", "akia", "asia", "ghp_", "gho_", "ghs_", "github_pat",
    "glpat", "sk_", "sk-", "xox", "aiza", "eyj", "npm_", "pypi-", "hvs.", "sg.", ".com/", ".io/", "hooks/",
)  # fmt: skip
"""A manifest whose lower-case text has none of these holds no credentials."""
_SHORTEST_LONE_SECRET = 5

Hide = Callable[[str], str]
"""Returns a text without credentials."""


def may_quote_credentials(texts: Iterable[str]) -> bool:
    """Return whether the texts may contain credentials, so that findings about them must be redacted.

    This is a quick test: to redact findings costs more than to make them.
    """
    lines = {line for text in texts for line in text.split("\n")}  # most come many times
    lowered = "\n".join(lines).lower().replace("pass-through", "")  # a word of the language
    return any(marker in lowered for marker in _CREDENTIAL_MARKERS)


def hiding_secrets_of(data: object) -> Hide:
    """Return a function that hides, in any text, the credentials among the keys and values of this data."""
    from archlint.manifest.text.credentials import HIDDEN, credentials_in, without_credentials

    replacements = {}
    for value in set(_texts_in(data)):
        for secret in credentials_in(value):
            replacements[value] = without_credentials(value)
            # A password such as `postgres` is also a word of sentences, where to hide it would give it away.
            if len(secret) >= _SHORTEST_LONE_SECRET and not (secret.isalpha() and secret.islower()):
                replacements[secret] = HIDDEN
    longest_first = sorted(replacements, key=lambda text: (-len(text), text))

    def hide(text: str) -> str:
        for quoted in longest_first:
            text = text.replace(quoted, replacements[quoted])
        return text

    return hide


def _texts_in(data: object) -> Iterator[str]:
    """Yield the keys and texts of a tree, and `key: value` where only the key shows that the value is a secret."""
    from archlint.manifest.text.credentials import names_a_secret

    pending = [data]
    while pending:
        node = pending.pop()
        if isinstance(node, str):
            yield node
        elif isinstance(node, list):
            pending += node
        elif isinstance(node, dict):
            pending += (*node, *node.values())
            yield from (f"{key}: {value}" for key, value in node.items() if names_a_secret(str(key)))


def redact_finding(
    finding: ReportedFinding, hide_in_fix: Hide | None, components: frozenset[str] = frozenset()
) -> ReportedFinding:
    """Return the finding without credentials in its texts. The fingerprint does not change.

    Without `hide_in_fix`, the remedy is searched like the other texts: that of a plug-in may quote anything.
    `components` are names that the texts may use, such as `auth`.
    """
    from archlint.manifest.text.credentials import without_credentials

    def without(text: str) -> str:
        return without_credentials(text, components)

    hide_in_fix = hide_in_fix or without
    return replace(
        finding,
        message=without(finding.message),
        summary=without(finding.summary),
        assumes=without(finding.assumes),
        also_assumes=tuple(map(without, finding.also_assumes)),
        missing_fields=tuple(
            replace(missing, owner=without(missing.owner), fields=tuple(map(without, missing.fields)))
            for missing in finding.missing_fields
        ),
        remarks=tuple(map(without, finding.remarks)),
        quoted=tuple(text for text in finding.quoted if without(text) == text),
        path=without(finding.path),
        component=without(finding.component),
        cause=without(finding.cause),
        hint=hide_in_fix(finding.hint),
        alternatives=tuple(_redact_alternative(way, hide_in_fix) for way in finding.alternatives),
        evidence=tuple(
            replace(row, text=without(row.text), value=without(row.value) if isinstance(row.value, str) else row.value)
            for row in finding.evidence
        ),
        clears_when=tuple(replace(clear, value=without(clear.value)) for clear in finding.clears_when),
        origins=tuple((without(route), without(text)) for route, text in finding.origins),
        related=tuple(replace(other, message=without(other.message)) for other in finding.related),
    )


def _redact_alternative(alternative: ReportedAlternative, hide: Hide) -> ReportedAlternative:
    """Return the alternative without credentials. If a route or a value has one, it loses all its values."""
    from archlint.manifest.text.credentials import without_credentials as without

    texts = [text for value in alternative.values for text in (value.path, value.value)]
    is_public = all(without(text) == text for text in texts)
    return replace(alternative, text=hide(alternative.text), values=alternative.values if is_public else ())


def redact_texts(texts: Iterable[str]) -> Iterator[str]:
    """Return the texts without credentials."""
    from archlint.manifest.text.credentials import without_credentials

    return map(without_credentials, texts)
