"""The gate on deployment files: compares each production that a change touches, then gives each file a verdict."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import partial

from archlint.engine.configuration.settings import SettingsOf
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import Report
from archlint.engine.gate.deciding.change import ComparedProduction
from archlint.engine.gate.file_coverage.changed_files import ChangedFileVerdicts
from archlint.engine.gate.file_coverage.deleted_values import unread_deletions
from archlint.engine.gate.file_coverage.missing_history import (
    mark_uncompared,
    notes_on_private_inputs,
    verdicts_without_old_state,
    without_excluded_files,
)
from archlint.engine.gate.file_coverage.notes import vanished_manifests
from archlint.engine.gate.file_coverage.partial_clones import account_for_partial_clone
from archlint.engine.gate.loading.sides import CheckedRevision
from archlint.engine.gate.productions.equal import EqualProductions
from archlint.engine.gate.productions.merging import FurtherComparison, merge_productions, with_environments
from archlint.engine.gate.productions.pairing import is_touched, pair_productions
from archlint.engine.gate.productions.unaffected import UnaffectedProductions
from archlint.engine.live.other_production import states_load
from archlint.engine.request import Request
from archlint.files.activity import Activity
from archlint.files.discovery import Source
from archlint.files.inventory import ProductionPair
from archlint.files.live_manifests import is_live
from archlint.files.log import debug
from archlint.files.revision import Revision
from archlint.manifest.text.reader import read
from archlint.notes import Note
from archlint.phrases import listed_names
from archlint.production.identity import Address
from archlint.records import replace

Compare = Callable[[Sequence[Source], Sequence[ProductionPair]], ComparedProduction]


def check_deployments(
    default: ComparedProduction,
    sources: Sequence[Source],
    request: Request,
    compare: Compare,
    settings_of: SettingsOf,
    baselined: Collection[str] = (),
) -> Report:
    """Return one report for all productions that the change touches, with a verdict on each changed file.

    In the `default` comparison, each side has read the production that a run without `--new-since` reads.
    `baselined` are the productions that a baseline names.
    """
    revision = request.revision
    assert revision is not None
    # 1. Compare the first environment again if the two revisions chose different ones by default.
    pairs = pair_productions(default, revision)
    first_pairs = [pair for pair in pairs if pair.is_first]
    first = compare(sources, first_pairs) if first_pairs else default
    verdicts = ChangedFileVerdicts(revision, default, [first], request).verdicts() if pairs else {}
    # 2. Compare the other environments that the change touches, and the systems that it deletes.
    further_pairs = [pair for pair in pairs if not pair.is_first and is_touched(pair, revision, verdicts)]
    compare_one = partial(_compare_one, compare, sources)
    if request.spares_productions:  # skip those that are unaffected, or equal to one that is already compared
        equal = EqualProductions(compare_one, revision, settings_of, baselined)
        others = _compare_further(further_pairs, equal.compare, UnaffectedProductions(first, revision, verdicts))
    else:
        others = _compare_further(further_pairs, compare_one, unaffected=None)
    if request.stand_in is None:
        others += _deleted_systems(vanished_manifests(revision, sources, request, first.report), revision, compare)
    # 3. Merge the comparisons that have no manifest errors. A removed environment only reports what is lost.
    failed = [pair for pair, other in others if not _has_verdict(other)]
    others = [(pair, other) for pair, other in others if pair not in failed]
    comparisons = [first, *(other for _, other in others)]
    others = [(pair, other if pair.after else _only_losses(other, comparisons, revision)) for pair, other in others]
    report = first.report
    if pairs or others:
        report = merge_productions(first, _first_production_name(default, first_pairs), others)

    # 4. Record which environments were read, and give each changed file a verdict.
    report = with_environments(report, [pair.after for pair in further_pairs if pair.after and pair not in failed])
    touched = tuple(pair for pair, _ in others if pair.name)
    since = report.since and replace(report.since, displaced=tuple(first_pairs), other_productions=touched)
    report = replace(report, since=since).with_notes(map(Note, _notes_on_load(others, sources)))
    report = _add_file_verdicts(report, default, comparisons, request)
    return account_for_partial_clone(report, default, revision)


def _compare_one(compare: Compare, sources: Sequence[Source], pair: ProductionPair) -> ComparedProduction:
    return compare([source for source in sources if source.name in pair.manifests], [pair])


def _compare_further(
    pairs: Sequence[ProductionPair],
    compare: Callable[[ProductionPair], ComparedProduction],
    unaffected: UnaffectedProductions | None,
) -> list[FurtherComparison]:
    """Compare each production after the first, except the `unaffected`, and tell the progress line which one it is."""
    comparisons = []
    try:
        for number, pair in enumerate(pairs, start=2):
            Activity.step = f"comparing environment {number} of {len(pairs) + 1}"
            if unaffected is not None and unaffected.includes(pair):
                debug("production %s is not drafted: the change leaves its objects as they are", pair.name)
                continue
            comparisons.append((pair, compare(pair)))
    finally:
        Activity.step = ""
    return comparisons


def _deleted_systems(vanished: Iterable[Source], revision: Revision, compare: Compare) -> Iterator[FurtherComparison]:
    """Yield a comparison with an empty production for each live manifest that the change deletes."""
    for manifest in vanished:
        if is_live(manifest) and not revision.now.has(manifest.name):
            pair = ProductionPair((manifest.name,), before="", after=None)  # "" is the default production
            yield pair, compare([manifest], [pair])


def _has_verdict(comparison: ComparedProduction) -> bool:
    """Return whether the comparison has no manifest errors."""
    return not any(finding.code in MANIFEST_ERRORS for finding in comparison.report.findings)


def _first_production_name(default: ComparedProduction, displaced: Sequence[ProductionPair]) -> str:
    """Return the name of the first production, or "" if it is the only one or the run has several systems.

    `displaced` has the pair that was compared in place of the default, if the revisions chose different productions.
    """
    by_system = default.report.inventory.productions if default.report.inventory else ()
    if len(by_system) != 1:
        return ""
    if displaced:
        return displaced[0].name
    return by_system[0].first if by_system[0].others else ""


def _only_losses(
    removed: ComparedProduction, comparisons: Sequence[ComparedProduction], revision: Revision
) -> ComparedProduction:
    """Return a removed environment's comparison with only the findings on objects that are really deleted.

    An object counts if the change edits or deletes its file, and no existing environment in `comparisons` gains it.
    """
    moved_elsewhere: set[tuple[str, str]] = set()
    for comparison in comparisons:
        before = _deployed_addresses(comparison.before)
        after = _deployed_addresses(comparison.after)
        if before:
            moved_elsewhere |= {(address.type, address.name) for address in after - before}
    changed = set(revision.changed)
    losses = tuple(
        finding
        for finding in removed.report.findings
        if finding.is_removed and revision.tree.real(finding.file) in changed
        if finding.address and (finding.address.type, finding.address.name) not in moved_elsewhere
    )
    return replace(removed, report=replace(removed.report, findings=losses))


def _deployed_addresses(side: CheckedRevision) -> set[Address]:
    return {address for draft in side.drafts.values() for address in draft.addresses.values()}


def _notes_on_load(others: Sequence[FurtherComparison], sources: Sequence[Source]) -> Iterator[str]:
    """Yield a note for each manifest whose load was left out when further productions were checked."""
    for source in sources:
        names = [pair.after for pair, _ in others if pair.after and source.name in pair.manifests]
        if names and states_load(read(source.content, source.name).data or {}):
            yield f"checked {listed_names(names)} without load, as the load in {source.name} is for one environment"


def _add_file_verdicts(
    report: Report, default: ComparedProduction, comparisons: Sequence[ComparedProduction], request: Request
) -> Report:
    """Return the report with a verdict on each changed file, and with the deletions that no check evaluated."""
    revision = request.revision
    assert revision is not None
    assert report.since is not None
    base_sides = [comparison.before for comparison in comparisons]
    verdicts = ChangedFileVerdicts(revision, default, comparisons, request).verdicts()
    verdicts |= dict(verdicts_without_old_state(revision, base_sides, verdicts))
    since = replace(
        report.since,
        files=tuple(verdicts[path] for path in sorted(verdicts)),
        is_same=report.since.is_same and not revision.moved_submodules,
    )
    notes = map(Note, notes_on_private_inputs(revision, base_sides))
    since = replace(since, unread_deletions=unread_deletions(comparisons, replace(report, since=since), revision))
    report = mark_uncompared(replace(report, since=since).with_notes(notes))
    return without_excluded_files(report, request.exclude)
