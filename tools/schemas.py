"""Write all that is generated (`make schemas`).

From the models: schemas/, archlint/manifest/fast_path/compiled.py and docs/reference/fields/;
from the guides: their copies in docs/; from the technologies: the tables of names; from fixtures/incidents/: the table
of public outages; from the checks: their index; from the expanders: their words, for the cache.
"""

from __future__ import annotations

import runpy
import sys
from importlib import import_module
from pathlib import Path
from pkgutil import walk_packages

import archlint.checks
from archlint.design.keys import requirements_schema
from archlint.engine.configuration import schema as configuration
from archlint.engine.registration import registry_of
from archlint.engine.rule_files import schema as rules
from archlint.engine.running.deferral import INDEX, index_row
from archlint.knowledge.errors import CatalogueError
from archlint.knowledge.incidents import TABLE, write_incidents
from archlint.knowledge.libraries.schema import libraries_schema
from archlint.knowledge.planning.schema import prices_schema
from archlint.knowledge.schema import technology_schema
from archlint.knowledge.tables import write_tables
from archlint.manifest import schema as manifest
from archlint.manifest.fast_path.compiling import write_compiled
from archlint.plugin import Check
from archlint.report.analysis import schema as answers
from archlint.report.findings import schema as report

ROOT = Path(__file__).resolve().parent.parent
SCHEMAS = ROOT / "schemas"
KNOWLEDGE = ROOT / "archlint" / "knowledge"
COMPILED = ROOT / "archlint" / "manifest" / "fast_path" / "compiled.py"


def built_in_checks() -> tuple[Check, ...]:
    """Those of all modules in checks/. The index is not read: it may be out of date, or have a merge conflict."""
    names = [found.name for found in walk_packages(archlint.checks.__path__, "archlint.checks.")]
    return registry_of(*(import_module(name) for name in names if name != INDEX)).checks


def write_all(folder: Path) -> None:
    manifest.write_schemas(folder)
    report.write_schemas(folder)
    answers.write_schemas(folder)
    # Of the checks that archlint brings: what else is installed here is no part of it.
    checks = built_in_checks()
    endings: dict[manifest.Draft, str] = {"2020-12": "schema.json", "7": "draft-07.schema.json"}
    for draft, ending in endings.items():
        schemas = {"rules": rules.rules_schema(draft), "config": configuration.config_schema(checks, draft)}
        for name, schema in schemas.items():
            (folder / f"{name}.{ending}").write_text(report.as_text(schema), encoding="utf-8")
    others = {"technology": technology_schema(), "prices": prices_schema(), "requirements": requirements_schema()}
    others["libraries"] = libraries_schema()
    for name, schema in others.items():
        (folder / f"{name}.schema.json").write_text(manifest.as_text(schema), encoding="utf-8")


def write_index(file: Path) -> None:
    """What a run knows of the built-in checks before it imports them."""
    checks = built_in_checks()
    rows = [index_row(check) for check in checks]
    lines = [*map(repr, sorted({check.module for check in checks}))], [*map(repr, rows)]
    modules, listed = ("".join(f"    {line},\n" for line in part) for part in lines)
    title = "What a run knows of each check before it imports it. Made by `make schemas`."
    head = f'# ruff: noqa\n# fmt: off\n"""{title}"""\n\nMODULES = (\n{modules})\n'
    file.write_text(f"{head}\nCHECKS: tuple[tuple[object, ...], ...] = (\n{listed})\n", "utf-8")


def main() -> None:
    write_all(Path(sys.argv[1]) if len(sys.argv) > 1 else SCHEMAS)
    if len(sys.argv) == 1:
        write_compiled(COMPILED)
        write_index(ROOT / "checks" / "index.py")
        write_tables(KNOWLEDGE)
        write_incidents(TABLE, ROOT / "fixtures" / "incidents")
        runpy.run_path(str(ROOT / "tools" / "expander_words.py"))["write"]()
        runpy.run_path(str(ROOT / "tools" / "manual.py"))["write"]()


if __name__ == "__main__":
    try:
        main()
    except CatalogueError as error:
        sys.exit(f"error: {error}")
