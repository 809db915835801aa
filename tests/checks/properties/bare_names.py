"""Finds component and flow names that a finding prints without single quotes."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence

import yaml

from archlint.engine.findings.results import ReportedFinding
from archlint.system.build import COMPONENT_SECTIONS

_MARK = "zq"
_QUOTED_OR_CODE = re.compile(r"`[^`]*`|(?<!\w)'[^' ][^']*'(?!\w)")
_CALL_CHAIN = re.compile(r"[\w./-]+(?: -> [\w./-]+)+")
_LABEL = re.compile(r"^[\w./-]+(?: (?:->|or) [\w./-]+)*: ")


def bare_names(manifest: str, check: Callable[[str], Sequence[ReportedFinding]]) -> list[tuple[str, str, str]]:
    """Return the code, the name and the sentence for each unquoted name in the manifest's findings."""
    findings = check(manifest)
    names = _declared_names(manifest) | {finding.component for finding in findings if finding.component}
    bare = []
    for name in sorted(name for name in names if _mentions(name, findings)):
        # A name such as "cache" is also an ordinary word. Only a real mention changes when the component is renamed.
        renamed = re.sub(rf"(?<![\w-])(?<!technology: )(?<!kind: ){re.escape(name)}(?![\w-])", name + _MARK, manifest)
        bare += [(code, name, text.replace(_MARK, "")) for code, text in _mentions(name + _MARK, check(renamed))]
    printed = {text for finding in findings for text in _sentences(finding)}
    return [(code, name, text) for code, name, text in bare if text in printed]


def _declared_names(manifest: str) -> set[str]:
    try:
        data = next(yaml.load_all(manifest, yaml.CSafeLoader), None)
    except yaml.YAMLError, ValueError:  # a fixture for a syntax error
        return set()
    if not isinstance(data, dict):
        return set()
    sections = [data.get(section) for section in (*COMPONENT_SECTIONS, "flows")]
    return {str(name) for section in sections if isinstance(section, dict) for name in section}


def _sentences(finding: ReportedFinding) -> list[str]:
    related = [_LABEL.sub("", place.message) for place in finding.related]
    return [finding.message, finding.summary, finding.remedy, *finding.assumptions, *finding.remarks, *related]


def _mentions(name: str, findings: Iterable[ReportedFinding]) -> list[tuple[str, str]]:
    """Return the code and the sentence wherever the name is outside quotes, backticks, call chains and paths."""
    word = re.compile(rf"(?<![\w.\[-]){re.escape(name)}(?![\w-]|[\w/-]*\.\w)")
    return [
        (finding.code, text)
        for finding in findings
        for text in _sentences(finding)
        if word.search(_CALL_CHAIN.sub("", _QUOTED_OR_CODE.sub("", text)))
    ]
