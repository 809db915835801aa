"""Each ceiling that is read is compared: only one that is too low gives a finding, and a wall below today's load."""

from __future__ import annotations

import re
import textwrap
from pathlib import Path

import pytest
import yaml

from archlint.engine.linting import check_linked, load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.partial_loads import grows_with_load
from archlint.engine.suppression.admission import admit_all
from archlint.files.discovery import Source
from archlint.queries.headroom import headroom
from archlint.testing import TODAY
from tests.support.checks.additions import merged

pytestmark = pytest.mark.tier("ci")

ROWS = yaml.load((Path(__file__).parents[3] / "fixtures" / "sweeps" / "ceilings.yaml").read_bytes(), yaml.CSafeLoader)
FORMATS = ("manifest", "terraform", "cloudformation")
CASES = [pytest.param(row, form, id=f"{row['name']}-{form}") for row in ROWS for form in FORMATS if form in row]
REGISTRY = load_registry()


def written(row: dict, form: str, value: int, folder: Path) -> Request:
    text = re.sub(r"\bN\b", str(value), row[form])
    manifest = {"archlint": 1, "system": {"name": "shop"}, **yaml.safe_load(row["system"])}
    manifest = merged(manifest, yaml.safe_load(text) if form == "manifest" else {"from": "auto"})
    if form == "terraform":
        (folder / "main.tf").write_text(text)
    elif form == "cloudformation":
        (folder / "template.yaml").write_text("Resources:\n" + textwrap.indent(text, "  "))
    (folder / "archlint.yaml").write_text(yaml.safe_dump(manifest, sort_keys=False))
    codes = [check.code for check in load_registry().checks if grows_with_load(check)]
    return Request(today=TODAY, paths=(str(folder / "archlint.yaml"),), select=("LAW022", *codes))


def verdicts(request: Request) -> tuple[list[str], bool]:
    """The findings of `check`, and whether `headroom` shows something over its limit today."""
    (path,) = request.paths
    linked = load_and_link([Source(path, Path(path).read_bytes())], request, REGISTRY)
    report, _ = check_linked(linked, request, settings_finder(request, REGISTRY), REGISTRY, admit_all)
    assert not report.faults
    room = headroom(linked.analyses, request, 2.0)
    is_over = any(wall.at < 1 for wall in room.limits) or bool(room.other_limits)
    return [f"{finding.code} {finding.severity.name.lower()}" for finding in report.findings], is_over


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(("row", "form"), CASES)
def test_a_ceiling_that_is_too_low_is_reported(row: dict, form: str, tmp_path: Path) -> None:
    assert verdicts(written(row, form, row["low"], tmp_path)) == ([row["fires"]], True)


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(("row", "form"), CASES)
def test_an_ample_ceiling_is_not(row: dict, form: str, tmp_path: Path) -> None:
    assert verdicts(written(row, form, row["ample"], tmp_path)) == ([], False)
