"""Shows all differences between a live manifest and its deployment files as one finding, with the lines to paste."""

from __future__ import annotations

import shlex

from archlint.common.phrases import counted, with_full_stop
from archlint.files.discovery import STANDARD_INPUT
from archlint.report.findings.block import INDENT, header, paragraph
from archlint.report.style import paint, visible
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.report import RenderOptions


def mismatch_block(finding: ReportedFinding, options: RenderOptions) -> list[str]:
    """Return the lines that show a mismatch and its repeats, and an empty line after them."""
    members = sorted((finding, *finding.repeats), key=lambda member: member.order)
    lines = [header(members[0], options)]
    if finding.repeats:
        lines += paragraph(
            f"The manifest and the deployment files differ in {counted(len(members), 'place')}.", options
        )
    for member in members:
        if member.answer_line:
            lines += paragraph(with_full_stop(member.message), options)
            lines.append(paint(INDENT * 2 + visible(member.answer_line), "help", options.color))
        else:
            lines += paragraph(f"{with_full_stop(member.message)} {member.first_step}", options)
    if answered := [member for member in members if member.answer_line]:
        for hint in dict.fromkeys(member.hint for member in answered if member.hint):
            lines += paragraph(hint, options)
        lines += paragraph(f"Fix: {_how_to_paste(finding.file, len(answered), options)}", options, "help")
    for assumption in dict.fromkeys(text for member in members for text in member.assumptions):
        lines += paragraph(f"Assumes: {assumption}.", options, "faint")
    if finding.how_to_accept:
        lines += paragraph(finding.how_to_accept, options, "help")
    return [*lines, ""]


def _how_to_paste(file: str, count: int, options: RenderOptions) -> str:
    arguments = ("FILE",) if STANDARD_INPUT in options.fix_arguments else options.fix_arguments
    command = shlex.join(("archlint", "check", "--fix", *arguments))
    what = "this line" if count == 1 else "these lines"
    return f"Check {what}, paste {'it' if count == 1 else 'them'} at the end of {file}, and run `{command}`."
