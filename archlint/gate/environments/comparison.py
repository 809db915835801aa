"""Compares each environment that a change touches, and each system that it deletes."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import partial

from msgspec.structs import replace

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.files.activity import Activity
from archlint.files.discovery import Source
from archlint.files.inventory import EnvironmentPair
from archlint.files.live_manifests import is_live
from archlint.files.log import debug
from archlint.files.revision import Revision
from archlint.gate.context import GateContext
from archlint.gate.environments.pairing import is_touched, pair_environments
from archlint.gate.file_coverage.changed_files import ChangedFileVerdicts
from archlint.gate.file_coverage.notes import vanished_manifests
from archlint.gate.result import AdditionalResult, ComparedEnvironments, EnvironmentResult
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.production.identity import Address
lazy from archlint.gate.environments.equal import EqualEnvironments
lazy from archlint.gate.environments.unaffected import UnaffectedEnvironments

Compare = Callable[[GateContext[Revision]], EnvironmentResult]


def compare_environments(
    default: EnvironmentResult, context: GateContext[Revision], compare: Compare, baselined: Collection[str]
) -> ComparedEnvironments:
    """Compare each environment that the change touches. `baselined` are those that a baseline names."""
    # 1. Compare the primary environment again if the two revisions chose different ones by default.
    pairs = pair_environments(default, context.revision)
    primary_overrides = [pair for pair in pairs if pair.is_primary]
    primary = compare(context.for_environments(primary_overrides, context.sources)) if primary_overrides else default
    verdicts = ChangedFileVerdicts(context, default, [primary]).verdicts() if pairs else {}
    # 2. Compare the additional environments that the change touches, and the systems that it deletes.
    touched = [pair for pair in pairs if not pair.is_primary and is_touched(pair, context.revision, verdicts)]
    compare_one = partial(_compare_one, compare, context)
    if touched and context.options.may_skip_environments:
        # Skip those that are unaffected, or equal to one that is already compared.
        equal = EqualEnvironments(compare_one, context, baselined)
        unaffected = UnaffectedEnvironments(primary, context.revision, verdicts)
        compared = _compare_additional(touched, equal.compare, unaffected.includes)
    else:
        compared = _compare_additional(touched, compare_one)
    if context.request.stand_in is None:
        compared += _deleted_systems(vanished_manifests(context, primary.report), context, compare)
    # 3. Keep the results that have no manifest errors.
    failed = [pair for pair, result in compared if not _has_verdict(result)]
    additional = [(pair, result) for pair, result in compared if pair not in failed]
    results = (primary, *(result for _, result in additional))
    every_result = (primary, *(result for _, result in compared), default)
    return ComparedEnvironments(
        default,
        primary,
        results,
        unchecked=tuple(verdict for result in every_result for verdict in result.unchecked),
        pairs=tuple(pairs),
        additional=tuple(
            (pair, result if pair.head else _only_losses(result, results, context.revision))
            for pair, result in additional
        ),
        read=tuple(pair.head for pair in touched if pair.head and pair not in failed),
    )


def _compare_one(compare: Compare, context: GateContext[Revision], pair: EnvironmentPair) -> EnvironmentResult:
    sources = [source for source in context.sources if source.name in pair.manifests]
    return compare(context.for_environments([pair], sources))


def _compare_additional(
    pairs: Sequence[EnvironmentPair],
    compare: Callable[[EnvironmentPair], EnvironmentResult],
    is_unaffected: Callable[[EnvironmentPair], bool] | None = None,
) -> list[AdditionalResult]:
    """Compare each additional environment, except unaffected ones, and tell the progress line which one it is."""
    results = []
    try:
        for number, pair in enumerate(pairs, start=2):
            Activity.step = f"comparing environment {number} of {len(pairs) + 1}"
            if is_unaffected is not None and is_unaffected(pair):
                debug("production %s is not drafted: the change leaves its objects as they are", pair.name)
                continue
            results.append((pair, compare(pair)))
    finally:
        Activity.step = ""
    return results


def _deleted_systems(
    vanished: Iterable[Source], context: GateContext[Revision], compare: Compare
) -> Iterator[AdditionalResult]:
    """Yield a comparison with an empty environment for each live manifest that the change deletes."""
    for manifest in vanished:
        if is_live(manifest) and not context.revision.now.has(manifest.name):
            pair = EnvironmentPair((manifest.name,), base="", head=None)  # "" is the default environment
            yield pair, compare(context.for_environments([pair], [manifest]))


def _has_verdict(result: EnvironmentResult) -> bool:
    """Return whether the comparison has no manifest errors."""
    return not any(finding.code in MANIFEST_ERRORS for finding in result.report.findings)


def _only_losses(
    removed: EnvironmentResult, results: Sequence[EnvironmentResult], revision: Revision
) -> EnvironmentResult:
    """Return a removed environment's comparison with only the findings on objects that are really deleted.

    An object counts if the change edits or deletes its file, and no existing environment in `results` gains it.
    """
    moved_elsewhere: set[tuple[str, str]] = set()
    for result in results:
        base = _deployed_addresses(result.base)
        head = _deployed_addresses(result.head)
        if base:
            moved_elsewhere |= {(address.type, address.name) for address in head - base}
    changed = set(revision.changed)
    losses = tuple(
        finding
        for finding in removed.report.findings
        if finding.is_removed and revision.tree.real(finding.file) in changed
        if finding.address and (finding.address.type, finding.address.name) not in moved_elsewhere
    )
    return replace(removed, report=replace(removed.report, findings=losses))


def _deployed_addresses(snapshot: RevisionSnapshot) -> set[Address]:
    return {address for draft in snapshot.drafts.values() for address in draft.addresses.values()}
