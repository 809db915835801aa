"""`archlint cost`."""

from __future__ import annotations

from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.parameters import format_option
from archlint.cli.queries import (
    answer_exit_code,
    gate_options,
    open_workspace,
    prices_option,
    query_options,
    request_of,
)
from archlint.cli.reports import put_answer
lazy from archlint.queries.cost import cost, with_full_resources
lazy from archlint.queries.headroom import headroom
lazy from archlint.queries.severities import cost_severity
lazy from archlint.report.analysis.cost_text import cost_text


@click.command("cost")
@format_option("text", "json")
@prices_option
@gate_options("error: over budget; warning: over budget at full scale; info: a price is missing.")
@query_options
@click.pass_context
def command(context: click.Context, /, **_: Any) -> int:
    """Estimate the monthly cost of each component and flow, and the cost per million requests.

    Uses the providers' list prices. Costs that depend on undeclared usage are listed separately.
    """
    request = request_of(context)
    workspace = open_workspace(context, request)
    analyses = workspace.analyses
    limits = headroom(analyses, request, to=1.0)
    answer = with_full_resources(cost(analyses), analyses, limits)
    answer = replace(answer, assumptions=workspace.assumptions)
    if workspace.mistakes.inventory is not None:
        answer = replace(answer, other_environments=workspace.mistakes.inventory.other_environments)
    put_answer(context, "cost", answer, cost_text)
    return answer_exit_code(context, workspace.mistakes, cost_severity(answer), faults=limits.faults)
