"""`archlint plugins`."""

from __future__ import annotations

import click

from archlint.cli.parameters import format_option, output_option
from archlint.cli.reports import put
from archlint.engine import exit_codes
lazy from archlint.engine.registration import load_registry
lazy from archlint.report.pages.plugin_list import plugins_as_json, plugins_as_text


@click.command("plugins")
@format_option("text", "json")
@output_option()
def command(format: str, output: str | None, **_: object) -> int:
    """List installed plugins with their versions, checks and load errors.

    Exit codes: 0 all plugins loaded, 2 a plugin failed to load.
    """
    registry = load_registry()
    text = plugins_as_json(registry) if format == "json" else plugins_as_text(registry)
    put(text, output)
    return exit_codes.USAGE if registry.faults else exit_codes.CLEAN
