"""The rules of a SARIF report: what GitHub shows next to an alert, and how results refer to a rule."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from msgspec import Struct

from archlint.engine.registry.documentation import page_of
from archlint.plugin import Check, Severity
from archlint.report.pages.explanation import explanation_of, explanation_of_error, render_explanation
from archlint.version import BUILT_IN, VERSION
lazy from archlint.engine.findings.manifest_errors import ManifestError
lazy from archlint.engine.findings.results import Report, ReportedFinding, Rule

Object = dict[str, Any]

LEVELS = {Severity.ERROR: "error", Severity.WARNING: "warning", Severity.INFO: "note"}
_PROBLEM_SEVERITIES = {Severity.ERROR: "error", Severity.WARNING: "warning", Severity.INFO: "recommendation"}
_LONGEST_DESCRIPTION = 1024
_DESCRIBING = ("What it finds", "Why it matters")
_FAMILIES = {
    "MAN": "manifest",
    "LAW": "laws",
    "CAP": "capabilities",
    "PRM": "primitives",
    "PAT": "micro-patterns",
    "SYS": "system-patterns",
    "LIM": "limits",
    "DEC": "decisions",
    "OPS": "operations",
    "PRF": "proof-obligations",
    "KUB": "kubernetes",
    "CHG": "changes",
}


class ToolComponents(Struct, frozen=True):
    """The SARIF tool components: the driver, then each distribution of plug-ins.

    `places` has the index of the component and the index of the rule for each code.
    """

    parts: tuple[Object, ...]
    places: dict[str, tuple[int, int]]

    @property
    def tool(self) -> Object:
        """Return the SARIF `tool` object: the driver and its extensions."""
        driver, *extensions = self.parts
        return {"driver": driver, "extensions": extensions} if extensions else {"driver": driver}

    def rule_of(self, code: str) -> Object:
        """Return the keys with which a SARIF result refers to the rule with this code."""
        part, index = self.places[code]
        is_built_in = part == 0  # the first tool component is archlint itself, and the others are plugins
        if is_built_in:
            return {"ruleId": code, "ruleIndex": index}
        return {"ruleId": code, "rule": self.reference(code)}

    def reference(self, code: str) -> Object:
        """Return the SARIF reference to a rule. It has only the code if the report does not list the rule."""
        if code not in self.places:
            return {"id": code}
        part, index = self.places[code]
        if part == 0:  # archlint itself, which is SARIF's default tool component
            return {"id": code, "index": index}
        extension = {"name": self.parts[part]["name"], "index": part - 1}
        return {"id": code, "index": index, "toolComponent": extension}


def components_of(report: Report, findings: Sequence[ReportedFinding]) -> ToolComponents:
    """Return the tool components, with the rules of the listed findings and of the checks that failed."""
    # The pages of all rules would take megabytes.
    codes = {finding.code for finding in findings} | {fault.name for fault in report.faults}
    rules = [rule for rule in report.rules if rule.definition.code in codes]
    driver = _driver(rules, findings)
    plugins = sorted({(rule.distribution, rule.version) for rule in report.rules if rule.distribution != BUILT_IN})
    parts = (driver, *(_extension(name, version, rules) for name, version in plugins))
    indexes_by_code = {
        rule["id"]: (part, index) for part, tool in enumerate(parts) for index, rule in enumerate(tool["rules"])
    }
    return ToolComponents(parts, indexes_by_code)


def _driver(rules: Sequence[Rule], findings: Sequence[ReportedFinding]) -> Object:
    """Return archlint's own tool component: its built-in rules, and a stand-in for each code that has no rule."""
    known_codes = {rule.definition.code for rule in rules}
    first_by_unknown_code = {finding.code: finding for finding in reversed(findings) if finding.code not in known_codes}
    descriptors = [_rule_descriptor(rule) for rule in rules if rule.distribution == BUILT_IN]
    descriptors += map(_descriptor_from_name, first_by_unknown_code.values())
    return {"name": "archlint", "version": VERSION, "semanticVersion": VERSION, "rules": _sorted_by_id(descriptors)}


def _extension(name: str, version: str, rules: Iterable[Rule]) -> Object:
    """Return the SARIF tool component of one plug-in distribution, with its rules."""
    descriptors = [_rule_descriptor(rule) for rule in rules if (rule.distribution, rule.version) == (name, version)]
    return {"name": name, **({"version": version} if version else {}), "rules": _sorted_by_id(descriptors)}


def _sorted_by_id(rules: list[Object]) -> list[Object]:
    return sorted(rules, key=lambda rule: str(rule["id"]))


def _rule_descriptor(rule: Rule) -> Object:
    """Return a rule as a SARIF object, with the texts of its page."""
    definition = rule.definition
    page = page_of(definition)
    parts = (f"{heading}: {page.sections[heading]}" for heading in _DESCRIBING if page.sections[heading])
    return {
        "id": definition.code,
        "name": definition.name,
        "shortDescription": {"text": _shorten(page.summary)},
        "fullDescription": {"text": _shorten(" ".join([page.summary, *parts]))},
        "help": _help(definition),
        "defaultConfiguration": _default_configuration(definition),
        "properties": _rule_properties(definition.code, definition.severity, _precision(definition)),
    }


def _help(definition: Check | ManifestError) -> Object:
    """Return the page of a check or manifest error, as text and as markdown."""
    explanation = explanation_of(definition) if isinstance(definition, Check) else explanation_of_error(definition)
    return {
        "text": render_explanation(explanation, "text"),
        "markdown": render_explanation(explanation, "markdown"),
    }


def _default_configuration(definition: Check | ManifestError) -> Object:
    """Return a rule's SARIF level, and `enabled: false` if the check is off by default."""
    level = {"level": LEVELS[definition.severity]}
    return level if not isinstance(definition, Check) or definition.default else {**level, "enabled": False}


def _descriptor_from_name(finding: ReportedFinding) -> Object:
    """Return a SARIF rule for a finding whose rule is not known, described only by its name."""
    text = f"{finding.name.replace('-', ' ').capitalize()}."
    return {
        "id": finding.code,
        "name": finding.name,
        "shortDescription": {"text": text},
        "fullDescription": {"text": text},
        "help": {"text": text, "markdown": text},
        "defaultConfiguration": {"level": LEVELS[finding.severity]},
        "properties": _rule_properties(finding.code, finding.severity, "high"),
    }


def _rule_properties(code: str, severity: Severity, precision: str) -> Object:
    family = _FAMILIES.get(code[:3])
    return {
        "tags": ["architecture", *([family] if family else [])],
        "precision": precision,
        "problem.severity": _PROBLEM_SEVERITIES[severity],
    }


def _precision(definition: Check | ManifestError) -> str:
    """Return the precision by which GitHub sorts alerts: highest for manifest errors, lowest for preview checks."""
    if not isinstance(definition, Check):
        return "very-high"
    return "medium" if definition.status == "preview" else "high"


def _shorten(text: str) -> str:
    """Return the text on one line, cut at a word if it is longer than GitHub accepts."""
    line = " ".join(text.split())
    if len(line) <= _LONGEST_DESCRIPTION:
        return line
    return line[: _LONGEST_DESCRIPTION - 1].rsplit(" ", 1)[0] + "…"
