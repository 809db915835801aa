"""Write the pages of docs/ that have another source: guides, checks, fields, rules. Run by `make schemas`."""

from __future__ import annotations

import re
import runpy
from collections.abc import Iterator
from pathlib import Path

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.registry.selection import core_selectors
from archlint.importers.selection.rules import CONFIGURED, RULES
from archlint.knowledge.guides.reading import source
from archlint.report.pages.fields import DocumentedField, manifest_fields, parts_of, route_without_names

DOCS = Path(__file__).resolve().parent.parent / "docs"
REFERENCE = DOCS / "reference"
NOTE = "<!-- Written by `make schemas` from {}. -->\n"
FIRST = ("services", "datastores")
"""A mapping that several sections have is described in the first of these."""

Shape = tuple[tuple[str, str], ...]


def pages() -> dict[Path, str]:
    """The text that each file must have."""
    sections = [field for route, field in manifest_fields().items() if "." not in route]
    parts = (
        (DOCS / "manifest.md", "language", _copy("manifest")),
        (REFERENCE / "manifest-rules.md", "sections", _index(sections)),
        (REFERENCE / "production.md", "rules", _rules()),
    )
    found = {page: _with_part(page.read_text("utf-8"), name, part) for page, name, part in parts}
    found |= {REFERENCE / f"{name}.md": _copy(name) for name in ("recipes", "assistant")}
    found[REFERENCE / "checks.md"] = _checks()
    described: dict[Shape, str] = {}
    for section in sorted(filter(parts_of, sections), key=_order):
        tables = "\n".join(_tables(section, described))
        found[REFERENCE / "fields" / f"{section.route}.md"] = f"{tables}\n{NOTE.format('archlint/manifest/models/')}"
    return found


def _checks() -> str:
    """The guide to the codes, then a table for each family. A code links to its module, which has its whole page."""
    rows = {code: f"| {code} | {error.name} | error | {error.summary} |" for code, error in MANIFEST_ERRORS.items()}
    core: list[str] = []
    for check in runpy.run_path(str(Path(__file__).with_name("schemas.py")))["built_in_checks"]():
        module = check.module.removeprefix("archlint.").replace(".", "/")
        severity = check.severity.label + ("" if check.default else ", off by default")
        rows[check.code] = f"| [{check.code}](../../{module}.py) | {check.name} | {severity} | {check.summary} |"
        core += core_selectors(check)
    lines = [source("codes"), f"`CORE` includes {', '.join(sorted(core))}.", ""]
    for family in re.findall(r"^\| `([A-Z]{3})` \|", lines[0], re.MULTILINE):
        lines += [f"## {family}", "", "| Code | Name | Maximum severity | Description |", "|---|---|---|---|"]
        lines += [*(rows[code] for code in sorted(rows) if code.startswith(family)), ""]
    return "\n".join([*lines, NOTE.format("checks/ and archlint/knowledge/guides/codes.md")])


def _rules() -> str:
    roles = {rule: "read, but uncertain" if rule.kind == "doubt" else f"`{rule.role}`" for rule in RULES}
    rows = (
        f"| `{rule.name}` | {'any' if rule.name == CONFIGURED else roles[rule]} | {rule.when} |\n" for rule in RULES
    )
    return "| Rule | Role | Condition |\n|---|---|---|\n" + "".join(rows)


def _order(section: DocumentedField) -> tuple[bool, bool]:
    return section.route == "defaults", section.route not in FIRST


def _copy(guide: str) -> str:
    return f"{source(guide)}\n{NOTE.format(f'archlint/knowledge/guides/{guide}.md')}"


def _with_part(text: str, name: str, part: str) -> str:
    marks = re.compile(rf"(<!-- {name}: begin -->\n).*?(<!-- {name}: end -->)", re.DOTALL)
    return marks.sub(lambda found: found[1] + part + found[2], text)


def _index(sections: list[DocumentedField]) -> str:
    rows = (
        f"| [`{field.route}`](fields/{field.route}.md) | {field.description} |\n"
        for field in filter(parts_of, sections)
    )
    return "| Section | Description |\n|---|---|\n" + "".join(rows)


def _tables(field: DocumentedField, described: dict[Shape, str]) -> Iterator[str]:
    """That of the field, then those of the mappings below it that `described` has no route for yet."""
    parts = parts_of(field)
    new = [part for part in parts if parts_of(part) and described.setdefault(_shape(part), part.route) == part.route]
    rows = "".join(_row(part, described) for part in parts)
    heading = f"{'##' if '.' in field.route else '#'} `{route_without_names(field.route)}`"
    about = f"{field.description} Takes {field.values}."
    yield f"{heading}\n\n{about}\n\n| Field | Values | Description |\n|---|---|---|\n{rows}"
    for part in new:
        yield from _tables(part, described)


def _row(field: DocumentedField, described: dict[Shape, str]) -> str:
    name = f"`{field.key}`"
    if route := described.get(_shape(field)):
        name = f"[{name}]({route.partition('.')[0]}.md#{route_without_names(route).replace('.', '')})"
    return f"| {name} | {field.values} | {field.description.replace('|', '/')} |\n"


def _shape(field: DocumentedField) -> Shape:
    return tuple((part.key, part.description) for part in parts_of(field))


def write() -> None:
    (REFERENCE / "fields").mkdir(exist_ok=True)
    for file, text in pages().items():
        file.write_text(text, "utf-8")


if __name__ == "__main__":
    write()
