"""Adds the step that ends "Incomplete" where a part can't be read, or a change can only be reviewed manually."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from archlint.engine.exclude_advice import how_to_exclude_parts
from archlint.engine.findings.needed_ignores import merge_ignores
lazy from archlint.engine.findings.results import FileVerdict
lazy from archlint.files.revision import Difference
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.request import GateOptions


def with_steps(verdicts: Sequence[FileVerdict], context: GateContext[Difference]) -> tuple[FileVerdict, ...]:
    """Return the verdicts with the `exclude` line and the ignore comments that they need."""
    parts = sorted({part for verdict in verdicts if verdict.status == "not-judged" for part in verdict.parts})
    step = how_to_exclude_parts(parts, context.request) if parts else ""
    return tuple(_with_step(verdict, step, context.options) for verdict in verdicts)


def _with_step(verdict: FileVerdict, exclude_step: str, options: GateOptions) -> FileVerdict:
    advice = verdict.advice
    if verdict.ignores:
        comments = " and ".join(f"`{ignore.comment}` {ignore.where}" for ignore in merge_ignores(verdict.ignores))
        option = "" if options.allow_new_ignores else ", and run with `--allow-new-ignores`"
        advice = ". ".join(filter(None, (advice, f"If it is safe, add {comments}{option}")))
    return replace(verdict, advice=advice, exclude_step=exclude_step if verdict.parts else "")
