"""Writes the register of `--show-accepted`: the accepted risks, by the team at risk."""

from __future__ import annotations

import json
from collections.abc import Iterator
from itertools import groupby

from archlint.common.phrases import counted
from archlint.engine.running.worse import has_worsened
from archlint.engine.suppression.worsened_findings import exposure_text
from archlint.report.footer import unread_system_lines
from archlint.report.style import visible, wrapped
lazy from archlint.engine.findings.other_systems import AcceptedRisk
lazy from archlint.engine.findings.results import Report

_JSON_KEYS = ("check", "system", "path", "risk", "team", "accepted_in", "owner", "by", "reason", "until", "at")


def register_as_text(report: Report, columns: int) -> str:
    lines = []
    for heading, risks in groupby(_in_order(report), _heading):
        lines.append(visible(heading))
        for risk in risks:
            lines += wrapped(f"{risk.check} {risk.risk}", columns, "  ", "    ")
            sentences = (f"{risk.text.removesuffix('.')}.", *_changes_since_acceptance(risk, report))
            lines += wrapped(" ".join(sentences), columns, "    ", "    ")
        lines.append("")
    lines += map(visible, unread_system_lines(report))
    lines.append(f"{counted(len(report.accepted), 'accepted risk')}." if report.accepted else "No accepted risks.")
    return "\n".join(lines) + "\n"


def register_as_json(report: Report) -> str:
    rows = [
        {key: getattr(risk, key) for key in _JSON_KEYS} | {"found": risk.is_found, "exposure": risk.exposure}
        for risk in _in_order(report)
    ]
    return json.dumps({"version": 1, "accepted": rows}, indent=1, ensure_ascii=False) + "\n"


def _in_order(report: Report) -> list[AcceptedRisk]:
    return sorted(report.accepted, key=lambda risk: (_heading(risk), risk.identity))


def _heading(risk: AcceptedRisk) -> str:
    return f"Risks in {risk.system} (owner: {risk.team or 'unknown'}):"


def _changes_since_acceptance(risk: AcceptedRisk, report: Report) -> Iterator[str]:
    """Yield a sentence on each thing that has changed since the risk was accepted."""
    if risk.until and risk.until < report.today.isoformat():
        yield "This has expired."
    if not risk.is_found:
        yield "This run didn't find the risk."
    elif risk.exposure is not None and has_worsened(risk.exposure, risk.at):
        # `risk.at` is the exposure at which the risk was accepted.
        yield f"The exposure has since grown to {exposure_text(risk.exposure)}."
