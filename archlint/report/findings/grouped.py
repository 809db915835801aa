"""The `grouped` format: findings by file, then by component, for reading system by system."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.report.findings.folding import Fold, advice_mark, fold_findings
from archlint.report.footer import footer
from archlint.report.style import paint, visible
lazy from archlint.engine.findings.results import Report
lazy from archlint.report import RenderOptions

_WIDEST_SEVERITY = len("warning")


def render(report: Report, options: RenderOptions) -> str:
    files: dict[str, dict[str, list[Fold]]] = {}
    for fold in fold_findings(report.findings):
        finding = fold.finding
        files.setdefault(finding.file, {}).setdefault(finding.component, []).append(fold)
    blocks = ["\n".join(_file_lines(file, groups, options.color)) + "\n\n" for file, groups in files.items()]
    return "".join(blocks) + footer(report, options)


def _file_lines(file: str, groups: dict[str, list[Fold]], color: bool) -> Iterator[str]:
    """Yield the name of a file, then its findings by component."""
    yield paint(visible(file), "strong", color)
    widest = max(len(_position(fold)) for folds in groups.values() for fold in folds)
    for component, folds in groups.items():
        yield f"  {visible(component) or '(the manifest)'}"
        for fold in folds:
            yield f"    {_position(fold):>{widest}}  {_finding_text(fold, color)}"


def _position(fold: Fold) -> str:
    """Return the place of a finding as `line:column`."""
    return f"{fold.finding.place.line}:{fold.finding.place.column}"


def _finding_text(fold: Fold, color: bool) -> str:
    """Return the severity, code and message of a finding in one line."""
    finding = fold.finding
    label = finding.severity.label
    severity = paint(label, label, color) + " " * (_WIDEST_SEVERITY - len(label))
    more = f" ({fold.places})" if fold.others else ""
    return f"{severity}  {finding.code}[{finding.name}] {visible(finding.full_message)}{more}{advice_mark(finding)}"
