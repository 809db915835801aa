"""Removes credentials from the texts of a report. People write them into names, owners and settings.

A built-in Fix is not searched: its own words hold no credential. The values that it can quote are searched instead.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cache, partial
from itertools import chain

from msgspec.structs import replace

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import ReportedAlternative, ReportedFinding
from archlint.engine.reporting.alternatives import has_built_in_fixes
from archlint.manifest.text.reader import Document
from archlint.plugin import Check, System
lazy from archlint.manifest.text.credentials import HIDDEN, credentials_in, names_a_secret, without_credentials
lazy from archlint.manifest.text.public_names import PublicNames, declared_names, texts_in

_CREDENTIAL_MARKERS = (
    "://", "pass", "pwd", "pw ", "pw=", "pw:", "secret", "token", "credential", "bearer", "basic ", "sig=", "key=",
    "api_key", "api-key", "apikey", "authorization", "-----", "akia", "asia", "ghp_", "gho_", "ghs_", "github_pat",
    "glpat", "sk_", "sk-", "xox", "aiza", "eyj", "npm_", "pypi-", "hvs.", "sg.", ".com/", ".io/", "hooks/",
)  # fmt: skip
"""A manifest whose lower-case text has none of these holds no credentials."""
_SHORTEST_LONE_SECRET = 5

Hide = Callable[[str], str]
"""Returns a text without credentials."""
Redact = Callable[[ReportedFinding], ReportedFinding]


def may_quote_credentials(texts: Iterable[str]) -> bool:
    """Return whether the texts may contain credentials, so that findings about them must be redacted.

    This is a quick test: to redact findings costs more than to make them.
    """
    lines = {line for text in texts for line in text.split("\n")}  # most come many times
    lowered = "\n".join(lines).lower().replace("pass-through", "")  # a manifest keyword that contains "pass"
    return any(marker in lowered for marker in _CREDENTIAL_MARKERS)


def hiding_secrets_of(data: object) -> Hide:
    """Return a function that hides, in any text, the credentials among the keys and values of this data."""
    replacements = {}
    for value in set(texts_in(data, cache(names_a_secret))):  # most keys occur many times
        for secret in credentials_in(value):
            replacements[value] = without_credentials(value)
            # A password such as `postgres` is also an ordinary word, and masking it in a sentence would reveal it.
            if len(secret) >= _SHORTEST_LONE_SECRET and not (secret.isalpha() and secret.islower()):
                replacements[secret] = HIDDEN
    longest_first = sorted(replacements, key=lambda text: (-len(text), text))

    def hide(text: str) -> str:
        for quoted in longest_first:
            text = text.replace(quoted, replacements[quoted])
        return text

    return hide


def manifest_redactor(systems: Collection[System], checks: Iterable[Check], documents: Sequence[Document]) -> Redact:
    """Return a function that removes credentials from the findings about these systems and manifests."""
    data = [system.document.data for system in systems]
    hide_in_fix = hiding_secrets_of(data)
    written = [[document.data, document.extensions] for document in documents]
    names = PublicNames(declared_names(data), [data, written])
    components = frozenset(part.name for system in systems for part in system.components.values())
    hide_in_plugin_text = partial(names.redact_foreign, components=components)
    plugin_codes = {check.code for check in checks if not has_built_in_fixes(check)}

    def redact(finding: ReportedFinding) -> ReportedFinding:
        if finding.code in plugin_codes:
            return _redact_finding(finding, hide_in_plugin_text, hide_in_plugin_text, names.redact_foreign)
        # A manifest problem's hint may quote the manifest, so it is redacted like the message, unlike a check's fix.
        has_fix = finding.code not in MANIFEST_ERRORS and finding.alternatives
        return _redact_finding(finding, names.redact, hide_in_fix if has_fix else names.redact, names.redact)

    return redact


def redact_file_finding(finding: ReportedFinding, check: Check, known_names: Iterable[str]) -> ReportedFinding:
    """Return the finding of a file check without credentials. `known_names` are those that it may mention."""
    address = finding.address
    own_names = (address.scope, address.name) if address else ()
    names = PublicNames(chain(own_names, known_names), [*own_names, *finding.quoted])
    if not has_built_in_fixes(check):
        return _redact_finding(finding, names.redact_foreign, names.redact_foreign, names.redact_foreign)
    # The Fix of a built-in check quotes only numbers, and the names of what the finding is about.
    hide = names.redact_with_literals
    with_secrets = [text for text in (finding.message, str(address)) if hide(text) != text]
    return _redact_finding(finding, hide, hiding_secrets_of(with_secrets), hide)


def _redact_finding(finding: ReportedFinding, hide: Hide, hide_in_fix: Hide, hide_in_edit: Hide) -> ReportedFinding:
    """Return the finding without credentials in its texts. The fingerprint does not change."""
    return replace(
        finding,
        message=hide(finding.message),
        summary=hide(finding.summary),
        assumes=hide(finding.assumes),
        inferred_call=hide(finding.inferred_call),
        also_assumes=tuple(map(hide, finding.also_assumes)),
        missing_fields=tuple(
            replace(missing, name=hide(missing.name), fields=tuple(map(hide, missing.fields)))
            for missing in finding.missing_fields
        ),
        remark_records=tuple(replace(remark, text=hide(remark.text)) for remark in finding.remark_records),
        quoted=tuple(text for text in finding.quoted if hide(text) == text),
        path=hide(finding.path),
        component=hide(finding.component),
        cause=hide(finding.cause),
        hint=hide_in_fix(finding.hint),
        answer_line=finding.answer_line if hide_in_fix(finding.answer_line) == finding.answer_line else "",
        alternatives=tuple(_redact_alternative(way, hide_in_fix, hide_in_edit) for way in finding.alternatives),
        evidence=tuple(
            replace(row, text=hide(row.text), value=hide(row.value) if isinstance(row.value, str) else row.value)
            for row in finding.evidence
        ),
        clears_when=tuple(replace(clear, value=hide(clear.value)) for clear in finding.clears_when),
        origins=tuple((hide(route), hide(text)) for route, text in finding.origins),
        related=tuple(replace(other, message=hide(other.message)) for other in finding.related),
    )


def _redact_alternative(alternative: ReportedAlternative, hide: Hide, hide_in_edit: Hide) -> ReportedAlternative:
    """Return the alternative without credentials. If a route or a value has one, it loses all its values."""
    texts = [text for value in alternative.values for text in (value.path, value.value)]
    is_public = all(hide_in_edit(text) == text for text in texts)
    values = alternative.values if is_public else ()
    precautions = [
        replace(item, path=hide_in_edit(item.path), text=hide(item.text)) for item in alternative.precautions
    ]
    text = hide(alternative.text)
    quoted_fields = tuple(map(hide, alternative.quoted_fields))
    snippet = alternative.snippet if text == alternative.text else ()  # it has the same names as the text
    return replace(
        alternative,
        text=text,
        values=values,
        precautions=tuple(precautions),
        quoted_fields=quoted_fields,
        snippet=snippet,
    )


def redact_assumptions(texts: Iterable[str], systems: Iterable[System]) -> tuple[str, ...]:
    """Return the lines that report `--set` overrides, without credentials.

    Routes of elements are public, so that `services.auth = {...}` isn't mistaken for a secret.
    """
    groups = (group for system in systems for group in (system.components, system.topics, system.flows))
    routes = {route_of(element) for group in groups for element in group.values()}
    return tuple(without_credentials(text, is_public=lambda name: name[1] in routes) for text in texts)
