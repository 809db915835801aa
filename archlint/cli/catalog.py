"""`archlint catalog`."""

from __future__ import annotations

import datetime
from collections.abc import Callable
from functools import cached_property

import click

from archlint.cli.output import to_stderr
from archlint.cli.parameters import expand_pattern, format_option, output_option, rules_option
from archlint.cli.reports import put
from archlint.engine import exit_codes
from archlint.files.errors import NoManifestError, UsageError
lazy from archlint.cli.checks import known_checks
lazy from archlint.cli.settings import nearest, technologies_of
lazy from archlint.cli.sources import without_manifest
lazy from archlint.cli.topics import known_catalogue, unknown_technology
lazy from archlint.engine.loading import load_workspace
lazy from archlint.engine.registry.registry import MANIFEST_ERRORS
lazy from archlint.engine.request import Request
lazy from archlint.knowledge.blocks.block import Layer
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.knowledge.incidents import incidents, unseen_incidents
lazy from archlint.knowledge.problems.building import problems
lazy from archlint.plugin import Check
lazy from archlint.report import RenderOptions, render
lazy from archlint.report.pages.incident_page import incident_item
lazy from archlint.report.pages.listing import (
    COLUMNS,
    Item,
    as_json,
    as_table,
    block_item,
    capacity_item,
    check_items,
    law_item,
    limit_item,
    technology_items,
)
lazy from archlint.report.pages.problem_page import problem_item
lazy from archlint.report.pages.recognition import recognised_items

KINDS = (
    "checks",
    "laws",
    "limits",
    "capacities",
    "technologies",
    "capabilities",
    "primitives",
    "patterns",
    "system-patterns",
    "incidents",
    "problems",
)


@click.command("catalog")
@click.argument("kind", required=False, type=click.Choice(KINDS))
@click.argument("names", metavar="[TECHNOLOGY | PATHS]", nargs=-1)
@click.option("--recognised", is_flag=True, help="With `patterns`, list those found in the manifests in PATHS.")
@rules_option()
@format_option("text", "json")
@output_option()
def command(
    kind: str | None,
    names: tuple[str, ...],
    recognised: bool,
    rules: tuple[str, ...],
    format: str,
    output: str | None,
    **_: object,
) -> int:
    """List the catalogue entries of one kind. With no arguments, list the kinds and their entry counts.

    `limits` takes an optional TECHNOLOGY. `patterns --recognised` takes manifests or folders.
    """
    if recognised and kind != "patterns":
        raise UsageError("--recognised only applies to `catalog patterns`")
    if names and not recognised and (kind != "limits" or len(names) > 1):
        raise UsageError(f"unexpected argument `{names[-1]}`; only `catalog limits` takes a technology, and only one")
    lists = _CatalogLists(rules, names[0] if names else None)
    if recognised:
        items = _recognised_patterns(names)
    elif kind is None:
        items = lists.counts()
    else:
        items = _ITEMS[kind](lists)
    columns = COLUMNS["recognised" if recognised else kind or "kinds"]
    text = as_json(kind or "kinds", items) if format == "json" else as_table(items, columns)
    put(text, output)
    return lists.code


def _recognised_patterns(paths: tuple[str, ...]) -> list[Item]:
    """Return the patterns that the manifests in the paths, or below the current folder, show."""
    paths = tuple(match for path in paths for match in expand_pattern(path))
    request = Request(datetime.date.today(), paths, technologies=tuple(technologies_of(nearest())))
    try:
        workspace = load_workspace(request)
    except NoManifestError as error:
        raise without_manifest(error) from error
    if workspace.mistakes.findings:
        to_stderr(render(workspace.mistakes, "text", RenderOptions()))
        raise click.exceptions.Exit(exit_codes.FINDINGS)
    return recognised_items(workspace.analyses.systems.values())


class _CatalogLists:
    """The lists of `archlint catalog`, each loaded on first use. `code` is the exit code that loading gives."""

    def __init__(self, rules: tuple[str, ...], technology: str | None) -> None:
        self._rules = rules
        self._technology = technology
        self.code = exit_codes.CLEAN

    def counts(self) -> list[Item]:
        """Return the number of items of each kind."""
        return [{"id": kind, "count": len(items(self))} for kind, items in _ITEMS.items()]

    def check_items(self) -> list[Item]:
        return check_items(self._checks, MANIFEST_ERRORS.values(), self._catalogue.laws())

    def law_items(self) -> list[Item]:
        return [law_item(law, self._checks) for law in self._catalogue.laws()]

    def limit_items(self) -> list[Item]:
        """Return the limits of the named technology, or of all. Raises UsageError if it is unknown or has none."""
        catalogue = self._catalogue
        name = self._technology
        if name is not None and catalogue.technology(name) is None:
            raise UsageError(unknown_technology(name, catalogue))
        if name is not None and not catalogue.limits(name):
            raise UsageError(f"the catalogue has no limits for `{name}`")
        slugs = catalogue.slugs() if name is None else (name,)
        items = [limit_item(limit) for slug in slugs for limit in catalogue.limits(slug)]
        return sorted(items, key=lambda item: item["value"] is None)  # as in JSON, those without a value come last

    def capacity_items(self) -> list[Item]:
        return [capacity_item(capacity) for capacity in self._catalogue.capacities]

    def technology_items(self) -> list[Item]:
        return technology_items(self._catalogue)

    def incident_items(self) -> list[Item]:
        return [incident_item(incident) for incident in (*incidents(), *unseen_incidents())]

    def problem_items(self) -> list[Item]:
        return [problem_item(problem) for problem in problems()]

    def block_items(self, layer: Layer) -> list[Item]:
        """Return the capabilities, primitives, patterns or system patterns, as `layer` says."""
        return [block_item(block, self._checks) for block in self._catalogue.blocks(layer)]

    @cached_property
    def _checks(self) -> tuple[Check, ...]:
        """Load and return all checks, and set `code` if a plugin fails to load."""
        registry, self.code = known_checks(self._rules)
        return registry.checks

    @cached_property
    def _catalogue(self) -> Catalogue:
        return known_catalogue()


_ITEMS: dict[str, Callable[[_CatalogLists], list[Item]]] = {
    "checks": _CatalogLists.check_items,
    "laws": _CatalogLists.law_items,
    "limits": _CatalogLists.limit_items,
    "capacities": _CatalogLists.capacity_items,
    "technologies": _CatalogLists.technology_items,
    "capabilities": lambda known: known.block_items("capability"),
    "primitives": lambda known: known.block_items("primitive"),
    "patterns": lambda known: known.block_items("pattern"),
    "system-patterns": lambda known: known.block_items("system-pattern"),
    "incidents": _CatalogLists.incident_items,
    "problems": _CatalogLists.problem_items,
}
