"""Reads the `.expected.yaml` of a technology's fixture, and runs on a fixture what `archlint check FILE` runs."""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import Any

import yaml

from archlint.engine.findings.results import Report
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.testing import TODAY, Mismatch

NEEDED = ("code", "route", "line", "severity", "message")
OPTIONAL = ("column", "exposure", "evidence")


@cache
def report_of(manifest: Path) -> Report:
    """Return the report of the default checks."""
    return run(Request(today=TODAY, paths=(str(manifest),)))


def expected_of(manifest: Path, section: str = "findings") -> list[dict[str, Any]]:
    """Return a list of the manifest's expected file. Raises Mismatch if the file is missing or malformed."""
    file = manifest.with_name(f"{manifest.stem}.expected.yaml")
    content = _read(file)
    if not isinstance(content, dict) or not content.get("findings"):
        raise Mismatch(f"{file}: has no `findings`")
    _refuse_unknown_keys(str(file), content, ("findings", "replaced"))
    findings = content.get(section, [])
    for number, finding in enumerate(findings, start=1):
        _require_keys(f"{file}: entry {number} of `{section}`", finding)
    return findings


def _read(file: Path) -> Any:
    if not file.exists():
        raise Mismatch(f"{file}: is missing; docs/contributing/add-a-technology.md shows how to write it")
    try:
        return yaml.load(file.read_text("utf-8"), Loader=yaml.CSafeLoader)
    except yaml.YAMLError as error:
        raise Mismatch(f"{file}: is not valid YAML; a message with a colon needs quotes. {error}") from None


def _require_keys(place: str, finding: Any) -> None:
    for key in NEEDED:
        if not isinstance(finding, dict) or not finding.get(key):
            raise Mismatch(f"{place}: has no `{key}`")
    _refuse_unknown_keys(place, finding, NEEDED + OPTIONAL)


def _refuse_unknown_keys(place: str, mapping: dict[str, Any], known: tuple[str, ...]) -> None:
    for key in mapping:
        if key not in known:
            raise Mismatch(f"{place}: has the unknown key `{key}`; known are {', '.join(known)}")
