"""The output of `--statistics`: the number of findings of each check, the most frequent first."""

from __future__ import annotations

from collections import Counter

from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import Severity
from archlint.report.footer import footer
from archlint.report.style import paint
lazy from archlint.engine.findings.results import Report
lazy from archlint.report import RenderOptions


def render(report: Report, options: RenderOptions) -> str:
    severities: dict[tuple[str, str], Counter[Severity]] = {}
    for finding in distinct_findings(report.findings):
        severities.setdefault((finding.code, finding.name), Counter())[finding.severity] += 1
    if not severities:
        return footer(report, options)
    most_first = sorted(severities.items(), key=lambda pair: (-pair[1].total(), pair[0]))
    widest = len(f"{most_first[0][1].total():,}")
    rows = (
        f"{counts.total():>{widest},}  {code}[{name}]  {_severities_text(counts, options.color)}\n"
        for (code, name), counts in most_first
    )
    return "".join(rows) + "\n" + footer(report, options)


def _severities_text(counts: Counter[Severity], color: bool) -> str:
    """Return text such as `18 warning, 46 info`, or only the severity if there is just one."""
    present = [severity for severity in reversed(Severity) if counts[severity]]
    texts = [s.label if len(present) == 1 else f"{counts[s]:,} {s.label}" for s in present]
    return ", ".join(paint(text, s.label, color) for s, text in zip(present, texts, strict=True))
