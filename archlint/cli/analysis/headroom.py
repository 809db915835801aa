"""`archlint headroom`."""

from __future__ import annotations

from functools import partial
from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.parameters import format_option
from archlint.cli.progress import progress
from archlint.cli.queries import answer_exit_code, gate_options, open_workspace, query_options, request_of
from archlint.cli.reports import put_answer
from archlint.engine.configuration.keys import FAIL_LEVELS
lazy from archlint.analysis.formulas.utilisation import BUSY
lazy from archlint.queries.headroom import fits_declared_load, headroom, with_tried_values
lazy from archlint.queries.severities import headroom_severity
lazy from archlint.queries.trials import OverrideTrials
lazy from archlint.report.analysis.headroom_text import headroom_text

_MAX_FACTOR = 1000.0


def _parse_factor(text: str) -> float:
    """Return the number of a multiple such as `10x`, which must be above 1 and at most 1000."""
    try:
        value = float(text.removesuffix("x"))
    except ValueError:
        value = 0.0
    if not 1 < value <= _MAX_FACTOR:
        raise click.BadParameter(f"expected a multiplier above 1, such as 10x, got `{text}`")
    return value


def _parse_fail_on(text: str) -> str | float:
    """Return the value of `--fail-on`: a severity, or a multiple of the load as a number."""
    if text in FAIL_LEVELS:
        return text
    if not text[:1].isdigit():
        raise click.BadParameter(f"expected {', '.join(FAIL_LEVELS)} or a multiplier such as 2x, got `{text}`")
    return 1.0 if text in ("1", "1x") else _parse_factor(text)


@click.command("headroom")
@click.option(
    "--to",
    type=_parse_factor,
    default="10x",
    show_default=True,
    metavar="FACTOR",
    help="Look for limits up to this multiple of peak load.",
)
@click.option("--after", type=click.Choice(("zone-loss",)), help="Show the headroom after this failure.")
@format_option("text", "json")
@gate_options(
    "error: a limit is reached at or below peak load, or `check` reports it as an error; "
    "warning: peak load is over 70% of a limit; info: any limit is found; "
    "a multiple such as 2x: the headroom is below it.",
    _parse_fail_on,
    "LEVEL",
)
@query_options
@click.pass_context
def command(context: click.Context, /, to: float, after: str | None, format: str, **_: Any) -> int:
    """Find the first bottlenecks as load grows.

    For each resource, shows the maximum load as a multiple of today's peak, the month in which `system.growth`
    reaches it, and the setting to change.
    """
    request = request_of(context)
    workspace = open_workspace(context, request)
    fail_on = context.params["fail_on"]
    needed = fail_on if isinstance(fail_on, float) else None
    level = fail_on if needed is None else "error"  # `--fail-on 2x`: a limit below that load is an error
    needed_factor = needed or 1.0
    decisive = 1 / BUSY if level == "warning" else needed_factor  # the search must reach the load that decides
    show_all = context.get_parameter_source("to") is click.core.ParameterSource.COMMANDLINE
    with progress("computing"):
        result = headroom(workspace.analyses, request, max(to, decisive), after)
        found_no_limit = result.loaded and result.is_complete and not result.limits
        if found_no_limit and format == "text" and not show_all and fail_on is None:
            # A reader still wants to know the first bottleneck, however far away it is.
            wider_search = headroom(workspace.analyses, request, _MAX_FACTOR, after)
            if wider_search.faults or (wider_search.limits and wider_search.is_complete):
                result = replace(wider_search, limits=wider_search.limits[:1])
            else:
                result = replace(result, open=wider_search.open)
        answer = replace(
            with_tried_values(result, OverrideTrials(request, workspace.analyses)), assumptions=workspace.assumptions
        )
    put_answer(context, "headroom", answer, partial(headroom_text, every=show_all))
    fits_declared = partial(fits_declared_load, workspace.analyses, request, needed_factor, after)
    severity = headroom_severity(answer, needed, fits_declared) if level else None
    return answer_exit_code(context, workspace.mistakes, severity, level, faults=answer.faults)
