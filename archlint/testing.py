"""Test helpers for built-in checks and plugins. They turn a folder of fixtures into test cases.

The folder has one subfolder per check, named after its code:

    fixtures/checks/ACM001/risky.yaml             a manifest that the check fires on
    fixtures/checks/ACM001/risky.expected.yaml    the exact findings to expect
    fixtures/checks/ACM001/safe.yaml              a near miss: valid, fully evaluated, and no findings
    fixtures/checks/ACM001/unknown.yaml           optional: no findings, and reported as not evaluated

Add more of each with names like `safe-<why>.yaml`. The `.expected.yaml` file lists all of that check's findings:

    today: 2026-11-15          # optional, like `profile`; defaults to `TODAY`
    select: [ACM]              # optional: the checks to run; defaults to all
    findings:
      - {route: services.web.replicas, line: 7, column: 5, severity: error, exposure: 1.3,
         evidence: {offered load: 1200, capacity: 900}, message: "part of the message"}

`route` (the field path), `line` and `severity` are required. So are `exposure` and `evidence` if the finding has them,
and they must match within 0.1%. In a test module:

    from archlint.testing import cases, verify

    @pytest.mark.parametrize("case", cases(Path("fixtures/checks")), ids=str)
    def test_fixtures(case): verify(case)

You can also test a risk and its near miss with inline manifests, which may omit the `archlint:` and `system:` lines:

    reports("ACM001", "services: {web: {replicas: 11}}")
    passes("ACM001", "services: {web: {replicas: 10}}")

To test a rule file, use `cases(folder, rules("rules.yaml"))`, or run:

    python -m archlint.testing --rules rules.yaml fixtures/checks
"""

from __future__ import annotations

import datetime
import math
import os
import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any
lazy import argparse

import yaml
from msgspec import Struct

from archlint.common.records import compare_without
from archlint.common.yaml_loader import LOADER
from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS, ManifestError
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.registry.documentation import SECTIONS, page_of
from archlint.engine.registry.registry import Registry
from archlint.engine.registry.selection import ALL, Layer, selected
from archlint.engine.request import Request, Side
from archlint.files.discovery import Source
from archlint.files.overlay import File, Folder, Node, Overlay
from archlint.files.tree import DISK, Tree
from archlint.gate.checking import check_uncached
from archlint.gate.context import GateContext
from archlint.gate.head_findings import compare
from archlint.plugin import Check

TODAY = datetime.date(2026, 11, 15)
"""The date of every fixture that states none."""

TOLERANCE = 1e-3

EXPECTED = ".expected"
_REQUIRED = frozenset({"route", "line", "severity"})
_NEXT_FILE = re.compile(rb"^--- # ([\w./-]+\.\w+|[\w./-]*Dockerfile)(, before)?\r?\n", re.MULTILINE)
_FOLDER = "archlint-example"
_COMPARED = _REQUIRED | {"column", "exposure", "evidence", "message", "summary"}


@compare_without("registry")
class Case(Struct, frozen=True):
    """One fixture: a manifest, the code of the check that it tests, and the expected findings."""

    code: str
    manifest: Path
    fires: bool
    findings: tuple[dict[str, Any], ...] = ()
    today: datetime.date = TODAY
    profile: str = "standard"
    select: tuple[str, ...] = ("ALL",)
    registry: Registry | None = None

    @property
    def has_files(self) -> bool:
        """Return whether deployment files follow the manifest, each after a line such as `--- # deploy/web.yaml`."""
        return _NEXT_FILE.search(self.manifest.read_bytes()) is not None

    def __str__(self) -> str:
        return f"{self.code}-{self.manifest.stem}"


class Mismatch(AssertionError):  # noqa: N818 - the word for it
    """A check's result differs from what its fixture expects. The message shows both."""


def cases(folder: Path, registry: Registry | None = None) -> list[Case]:
    """Return the sorted test cases for all fixtures under a folder.

    Raises Mismatch for a misnamed fixture, and for an `.expected.yaml` file that is malformed or has no fixture.
    """
    return [
        case
        for check_folder in sorted(folder.iterdir())
        if check_folder.is_dir()
        for case in _cases_in_check_folder(check_folder, registry)
    ]


def rules(*files: str | Path) -> Registry:
    """Return a registry of all installed checks and those of the rule files. Raises UsageError for a bad file."""
    return load_registry(rules=[str(file) for file in files])


def _cases_in_check_folder(folder: Path, registry: Registry | None) -> Iterator[Case]:
    """Yield a case for each fixture of one check. Raises Mismatch for an expectation without a fixture."""
    files = sorted(path for path in folder.iterdir() if path.suffix in (".yaml", ".yml"))
    expectations = {path for path in files if path.stem.endswith(EXPECTED)}
    for manifest in files:
        if manifest not in expectations:
            expectations.discard(manifest.with_name(f"{manifest.stem}{EXPECTED}.yaml"))
            yield _load_case(manifest, registry)
    for orphan in sorted(expectations):
        raise Mismatch(f"{orphan}: no matching fixture")


def _load_case(manifest: Path, registry: Registry | None) -> Case:
    """Return the case of a fixture's manifest, with the expectation from the file next to it."""
    fires = manifest.name.startswith("risky")
    if not fires and not manifest.name.startswith(("safe", "unknown")):
        raise Mismatch(f"{manifest}: fixtures must be named risky*.yaml, safe*.yaml or unknown*.yaml")
    expected = _read_expectation(manifest.with_name(f"{manifest.stem}{EXPECTED}.yaml"))
    return Case(
        code=manifest.parent.name,
        manifest=manifest,
        fires=fires,
        findings=tuple(expected.get("findings") or ()),
        today=expected.get("today", TODAY),
        profile=expected.get("profile", "standard"),
        select=tuple(expected.get("select", ("ALL",))),
        registry=registry,
    )


def _read_expectation(file: Path) -> dict[str, Any]:
    """Return the content of an `.expected.yaml`, empty if the file is absent. Raises Mismatch if it is malformed."""
    try:
        content = (yaml.load(file.read_text(encoding="utf-8"), LOADER) if file.exists() else None) or {}
    except yaml.YAMLError as error:
        raise Mismatch(f"{file}: invalid YAML; paths with brackets must be quoted. {error}") from None
    # Reject unknown fields, because a misspelt one would never be compared.
    if not isinstance(content, dict) or not content.keys() <= {"today", "profile", "select", "findings"}:
        raise Mismatch(f"{file}: expected a mapping with only `today`, `profile`, `select` and `findings`")
    for number, finding in enumerate(content.get("findings") or (), start=1):
        if problem := _problem_with_keys(finding):
            allowed = f"required keys: {sorted(_REQUIRED)}, allowed keys: {sorted(_COMPARED)}"
            raise Mismatch(f"{file}: finding {number} {problem}; {allowed}")
    return content


def _problem_with_keys(finding: object) -> str:
    """Return which key an expected finding misses or must not have, or "" if its keys are right."""
    if not isinstance(finding, dict):
        return "is not a mapping"
    if missing := sorted(_REQUIRED - finding.keys()):
        return f"has no `{missing[0]}`"
    if unknown := [key for key in finding if key not in _COMPARED]:
        return f"has the unknown key `{unknown[0]}`"
    return ""


def lint(
    text: str | bytes,
    *,
    today: datetime.date = TODAY,
    profile: str = "standard",
    select: tuple[str, ...] = ("ALL",),
    name: str = "manifest.archlint.yaml",
    registry: Registry | None = None,
) -> Report:
    """Check the text of one manifest and return the report.

    Without `select`, every check runs, including those that are off by default.
    """
    registry = registry if registry is not None else load_registry()
    content = text.encode() if isinstance(text, str) else text
    source, tree, before = _split_off_files(Source(name, content))
    request = Request(today=today, tree=tree, side=Side(before=before))
    checks = registry.checks if select == (ALL,) else selected(registry, [Layer(select=select)])
    settings_of = uniform_settings(checks, profile)
    if before is None:
        return check_sources([source], request, settings_of, registry)
    # The text includes files of a base revision, so check it as a change from that revision.
    manifest = f"{_FOLDER}/archlint.yaml"
    old_source = Source(source.name, before.content(manifest)) if before.is_file(manifest) else source
    base = (Request(today=today, tree=before, allow_empty=True), [old_source])
    changed = _changed_files(before, tree)
    difference = _InMemoryDifference(before, tree, changed=changed)
    context = GateContext(difference, request, [source], settings_of, registry)
    return compare(context, base, partial(check_uncached, context)).report


def _changed_files(before: Tree, after: Tree) -> tuple[str, ...]:
    """Return the paths of the in-memory files that differ. The older tree has all files of the newer."""
    assert isinstance(before, Overlay)
    files = filter(before.is_file, before.nodes)
    return tuple(path for path in files if not after.is_file(path) or before.content(path) != after.content(path))


class _InMemoryDifference(Struct, frozen=True):
    """Two revisions of an example's files, compared without git."""

    tree: Tree
    now: Tree
    revision: str = "before"
    name: str = "before"
    commit: str = ""
    changed: tuple[str, ...] = ()


def _split_off_files(source: Source) -> tuple[Source, Tree, Tree | None]:
    """Split a fixture into its manifest, an in-memory tree of the files after it, and the older tree or None.

    A file after `--- # NAME, before` belongs to the older revision, which has all other files as they are now. There,
    `archlint.yaml` is the older manifest. Without any files, the tree is the disk.
    """
    manifest, *rest = _NEXT_FILE.split(source.content)
    if not rest:
        return source, DISK, None
    # The split gives three items per file: its name, the ", before" marker or None, and its content.
    files = list(zip(rest[::3], rest[1::3], rest[2::3], strict=True))
    new_files = {name: content for name, is_old, content in files if not is_old}
    old_files = {name: content for name, is_old, content in files if is_old}
    return (
        Source(f"{_FOLDER}/{source.name}", manifest),
        _in_memory_tree(new_files),
        _in_memory_tree(new_files | old_files) if old_files else None,
    )


def _in_memory_tree(files: dict[bytes, bytes]) -> Tree:
    """Return a tree that has these files, given by relative name, in the example folder."""
    root = os.path.realpath(_FOLDER)
    nodes: dict[str, Node] = {root: Folder()}
    for name, content in files.items():
        path = Path(name.decode())
        nodes |= {os.path.normpath(os.path.join(root, folder)): Folder() for folder in path.parents}
        nodes[os.path.join(root, path)] = File(partial(_whole_content, content))
    return Overlay(nodes)


def _whole_content(content: bytes, at_most: int) -> bytes:
    """Return all of `content`, ignoring the size limit; this is the reader of an in-memory file."""
    return content


def reports(code: str, text: str, registry: Registry | None = None) -> tuple[ReportedFinding, ...]:
    """Return the findings of check `code`. Raises Mismatch if there are none, or if the manifest is invalid."""
    report = lint(whole(text), registry=registry)
    _require_valid_manifest(code, report)
    findings = tuple(finding for finding in report.findings if finding.code == code)
    if not findings:
        raise Mismatch(
            f"{code} reports nothing; {_not_evaluated_note(code, report)}found: "
            f"{sorted({finding.code for finding in report.findings})}"
        )
    return findings


def passes(code: str, text: str, registry: Registry | None = None) -> None:
    """Raise Mismatch unless check `code` can evaluate the manifest and reports nothing."""
    report = lint(whole(text), registry=registry)
    _require_valid_manifest(code, report)
    if all(rule.definition.code != code for rule in report.rules):
        raise Mismatch(f"unknown check {code}")
    messages = [f"{finding.path}: {finding.message}" for finding in report.findings if finding.code == code]
    if messages:
        raise Mismatch(f"{code} reports {'; '.join(messages)}")
    if unevaluated := _not_evaluated_note(code, report):
        raise Mismatch(f"{code} is {unevaluated}")


def whole(text: str) -> str:
    """Return the manifest with the lines `archlint:` and `system:` added, unless it starts with `archlint:`."""
    return text if text.lstrip().startswith("archlint:") else f"archlint: 1\nsystem: {{name: shop}}\n{text}"


def _require_valid_manifest(code: str, report: Report) -> None:
    """Raise Mismatch if the report has a fault, or a manifest error other than `code`."""
    errors = [f"{f.code} {f.message}" for f in report.findings if f.code in MANIFEST_ERRORS and f.code != code]
    errors += [f"{fault.name} failed: {fault.message}" for fault in report.faults]
    if errors:
        raise Mismatch(f"the manifest for {code} has errors: {errors}")


def _not_evaluated_note(code: str, report: Report) -> str:
    """Return a note on the fields that the check needed and did not find, or "" if none was missing."""
    missing = [group.needs for group in report.not_evaluated if group.code == code]
    return f"not evaluated: {missing} are not set; " if missing else ""


def verify(case: Case) -> None:
    """Raise Mismatch unless the check reports exactly what the fixture expects."""
    registry = case.registry if case.registry is not None else load_registry()
    if case.code not in MANIFEST_ERRORS and getattr(registry.find(case.code), "code", None) != case.code:
        raise Mismatch(f"{case}: unknown check {case.code}")
    if case.fires and not case.findings:
        raise Mismatch(f"{case}: its .expected.yaml is missing, or expects no finding")
    report = lint(
        case.manifest.read_bytes(),
        today=case.today,
        profile=case.profile,
        select=case.select,
        name=case.manifest.name,
        registry=registry,
    )
    if report.faults:
        raise Mismatch(f"{case}: {report.faults[0].name} failed: {report.faults[0].message}")
    findings = [finding for finding in report.findings if finding.code == case.code]
    _verify_places(case, findings)
    for finding, expected in zip(findings, case.findings, strict=True):
        _verify_details(case, finding, expected)
    if not case.fires:
        _verify_safe_or_unknown(case, report)


def _verify_safe_or_unknown(case: Case, report: Report) -> None:
    """Raise Mismatch unless the manifest is valid, and the check ran on it (`safe*`) or could not (`unknown*`)."""
    errors = [f"{finding.code} {finding.message}" for finding in report.findings if finding.code in MANIFEST_ERRORS]
    if errors:
        raise Mismatch(f"{case}: the safe manifest has errors: {errors}")
    unknown = [group.needs for group in report.not_evaluated if group.code == case.code]
    if case.manifest.name.startswith("unknown"):
        if not unknown:
            raise Mismatch(f"{case}: the check passed, but was expected to raise Unknown")
    # A check that could not evaluate the manifest has not passed it.
    elif unknown:
        raise Mismatch(f"{case}: not evaluated, because it needs {unknown}")


def _verify_places(case: Case, findings: list[ReportedFinding]) -> None:
    """Raise Mismatch unless the findings have the expected routes, lines and severities."""
    expected = [(row["route"], row["line"], row["severity"]) for row in case.findings]
    actual = [(f.path, f.place.line, f.severity.label) for f in findings]
    if expected != actual:
        lines = "\n".join(f"  {f.path} line {f.place.line} {f.severity.label}: {f.message}" for f in findings)
        raise Mismatch(f"{case}: expected {expected}\nfound {actual}\n{lines}")


def _verify_details(case: Case, finding: ReportedFinding, expected: dict[str, Any]) -> None:
    """Raise Mismatch unless the finding has the expected column, exposure, evidence, summary and message."""
    if "column" in expected and finding.place.column != expected["column"]:
        raise Mismatch(f"{case}: column {finding.place.column}, expected {expected['column']}")
    if not _is_close(finding.exposure, expected.get("exposure")):
        raise Mismatch(f"{case}: exposure {finding.exposure}, expected {expected.get('exposure')}")
    actual = {row.name: row.value for row in finding.evidence}
    expected_evidence = expected.get("evidence", {})
    if actual.keys() != expected_evidence.keys() or not all(
        _is_close(actual[name], expected_evidence[name]) for name in expected_evidence
    ):
        raise Mismatch(f"{case}: evidence {actual}, expected {expected_evidence}")
    if expected.get("summary", finding.summary) != finding.summary:
        raise Mismatch(f"{case}: summary {finding.summary!r} is not {expected['summary']!r}")
    if expected.get("message", "") not in finding.full_message:
        raise Mismatch(f"{case}: message {finding.full_message!r} does not contain {expected['message']!r}")


def _is_close(actual: float | str | None, expected: float | str | None) -> bool:
    """Return whether two values are equal; numbers may differ by 0.1%."""
    if isinstance(actual, int | float) and isinstance(expected, int | float):
        return math.isclose(actual, expected, rel_tol=TOLERANCE, abs_tol=1e-12)
    return actual == expected


def undocumented(check: Check | ManifestError) -> Iterator[str]:
    """Yield a message for each part that is missing or malformed in the documentation of a check."""
    page = page_of(check)
    if not page.summary.endswith("."):
        yield "the summary must end with a full stop"
    for heading in SECTIONS:
        if not page.sections[heading]:
            yield f"the section `{heading}:` is missing"
    for heading, example in (("Risky", page.risky), ("Safe", page.safe)):
        if not example:
            yield f"the example `{heading}:` is missing"


def examples_fail(check: Check | ManifestError, registry: Registry | None = None) -> Iterator[str]:
    """Yield a message for each wrong example in the documentation of a check.

    Both examples must be valid manifests. `Risky:` must make the check fire, and `Safe:` must not.
    """
    page = page_of(check)
    for heading, text, should_fire in (("Risky", page.risky, True), ("Safe", page.safe, False)):
        report = lint(text, registry=registry)
        errors = [
            f"{f.code} {f.message}" for f in report.findings if f.code in MANIFEST_ERRORS and f.code != check.code
        ]
        if errors:
            yield f"`{heading}:` is not a valid manifest: {errors}"
        fired = any(finding.code == check.code for finding in report.findings)
        # The standard profile only asks about some unset safeguards, which the strict profile reports.
        if should_fire and not fired:
            strict = lint(text, registry=registry, profile="strict")
            fired = any(finding.code == check.code and not finding.unproven for finding in strict.findings)
        if should_fire != fired:
            yield f"`{heading}:` {'does not fire' if should_fire else 'fires'}"


def expectation(case: Case) -> str:
    """Return the current findings of a fixture as the YAML of an `.expected.yaml`, to review and then keep."""
    report = lint(
        case.manifest.read_bytes(),
        today=case.today,
        profile=case.profile,
        select=case.select,
        name=case.manifest.name,
        registry=case.registry,
    )
    rows = [_expectation_row(finding) for finding in report.findings if finding.code == case.code]
    return yaml.safe_dump({"findings": rows}, sort_keys=False, allow_unicode=True, width=120)


def _expectation_row(finding: ReportedFinding) -> dict[str, Any]:
    """Return a finding as an entry of `findings` in an `.expected.yaml`."""
    row: dict[str, Any] = {
        "route": finding.path,
        "line": finding.place.line,
        "column": finding.place.column,
        "severity": finding.severity.label,
        "message": finding.full_message,
    }
    if finding.exposure is not None:
        row["exposure"] = float(f"{finding.exposure:.6g}")
    if finding.evidence:
        row["evidence"] = {evidence.name: _round_for_yaml(evidence.value) for evidence in finding.evidence}
    return row


def _round_for_yaml(value: float | str) -> float | int | str:
    """Return a whole number as int, another number with six significant digits, and a text unchanged."""
    if isinstance(value, str):
        return value
    return int(value) if float(value).is_integer() else float(f"{value:.6g}")


def main(arguments: list[str]) -> int:
    """Verify folders of fixtures. Given a single fixture, print an .expected.yaml with its current findings."""
    parser = argparse.ArgumentParser(prog="python -m archlint.testing", description=main.__doc__)
    parser.add_argument("--rules", action="append", default=[], metavar="FILE", help="load custom rules from FILE")
    parser.add_argument("paths", nargs="+", type=Path, metavar="PATH", help="a folder of fixtures, or a single fixture")
    options = parser.parse_args(arguments)
    registry = rules(*options.rules)
    failed = 0
    for path in options.paths:
        if path.is_dir():
            failed += sum(not _verify_and_print(case) for case in cases(path, registry))
        else:
            print(expectation(Case(path.parent.name, path, fires=True, registry=registry)), end="")
    return 1 if failed else 0


def _verify_and_print(case: Case) -> bool:
    """Verify a case, print "passed" or "failed", and return whether it passed."""
    try:
        verify(case)
    except Mismatch as mismatch:
        print(f"failed: {mismatch}")
        return False
    print(f"passed: {case}")
    return True


if __name__ == "__main__":
    import sys

    sys.exit(main(sys.argv[1:]))
