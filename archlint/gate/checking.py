"""Checks each snapshot of a system that the gate needs: the base, the head, and edited copies of both."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial

from msgspec.structs import replace

from archlint.engine.session import check_revision
from archlint.engine.suppression.admission import Admission, Admits, admit_all
from archlint.files.discovery import Source
from archlint.files.live_manifests import is_live
from archlint.gate.changed_code import changes_code
from archlint.gate.diff.classified_edits import ClassifiedEdits
from archlint.gate.matching.pairing import ElementPairing
from archlint.gate.revision_pair import EditedCopies, RevisionPair
from archlint.gate.snapshots.manifest_facts import ManifestChanges
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.gate.snapshots.rewriting import Rewrite, rewritten_sources
from archlint.manifest.text.decoding import decode
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.engine.request import Request
lazy from archlint.files.revision import Difference, Revision
lazy from archlint.gate.cached_snapshots import CachedSnapshots
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.diff.edited_origins import origin_overrides
lazy from archlint.gate.snapshot_inputs import SnapshotInput
lazy from archlint.gate.snapshots.added_loads import JoinedSystems, may_be_measured
lazy from archlint.gate.snapshots.unapplied import unapplied_paths
lazy from archlint.manifest.text.reader import OriginOverride

SnapshotChecker = Callable[[Sequence[Source], "Request", Admits], RevisionSnapshot]


def snapshot_checker(context: GateContext[Revision]) -> SnapshotChecker:
    """Return the function that has the engine check one revision. For live manifests it uses the cache, if allowed."""
    request = context.request
    sources = context.sources
    # If the change edits code that a manifest cites, trials of those edits would wrongly get the cached report.
    if request.cache and any(map(is_live, sources)) and not changes_code(context.revision, sources, request):
        return CachedSnapshots(context)
    return partial(check_uncached, context)


def check_uncached(
    context: GateContext[Difference], sources: Sequence[Source], request: Request, admits: Admits
) -> RevisionSnapshot:
    return RevisionSnapshot.of(check_revision(sources, request, admits, context.settings_of, context.registry))


def check_revisions(
    context: GateContext[Difference], base_input: SnapshotInput, check_snapshot: SnapshotChecker
) -> RevisionPair:
    """Check the base and the head, list the edits between them, and check the edited copies of both."""
    base_request, base_sources = base_input
    head_request = context.request
    head_sources = context.sources
    trial_request = replace(head_request.with_side(before=None), allow_empty=True)
    admission = Admission(context.options.allow_new_ignores)
    manifests = ManifestChanges(base_sources, head_sources)

    def check_copy(sources: Sequence[Source] | None, request: Request) -> RevisionSnapshot | None:
        return check_snapshot(sources, request, admit_all) if sources else None

    # 1. Check the base, which records its ignores and waivers. Check it again with any new live manifest or `from`.
    base = check_snapshot(base_sources, base_request, admission.learn)
    documented_sources = manifests.base_with_head_facts(base_request.tree)
    documented_base = check_copy(documented_sources, base_request) or base
    if workloads := manifests.newly_linked(documented_base.drafts, base_request.tree, head_request.tree):
        documented_sources = manifests.base_with_head_facts(base_request.tree, workloads=workloads)
        documented_base = check_copy(documented_sources, base_request) or documented_base

    # 2. Choose the base for computing added load. Other systems' declared loads don't include a first manifest's calls.
    adds_manifest = len(documented_base.sources) > len(base_sources)
    load_sources = base_sources if adds_manifest else documented_base.sources
    load_base = (base_request, load_sources)
    joined = _joined_systems(load_base, (head_request, head_sources))

    def check_head_with(rewrites: Sequence[Rewrite]) -> RevisionSnapshot | None:
        sources = rewritten_sources(head_sources, rewrites)
        if not sources:
            return None
        return _check_with_added_loads((trial_request, sources), joined, check_snapshot, admit_all)

    # 3. Check the head, and pair its elements with those of the base.
    drafts_before = _drafts_with_corrected_links(base, documented_base, workloads)
    head_request = head_request.with_side(drafts_before=tuple(drafts_before.items()))
    head = _check_with_added_loads((head_request, head_sources), joined, check_snapshot, admission.classify)
    # A path that only one revision's roots apply must not count as a root of its own in the other, so start again.
    if _may_apply_other_paths(base, head):
        in_base, in_head = unapplied_paths(base, head)
        if in_base or in_head:
            context = context.with_input(context.request.with_side(unapplied=in_head), head_sources)
            return check_revisions(context, (base_request.with_side(unapplied=in_base), base_sources), check_snapshot)
    pairing = ElementPairing(base, head)
    edits = ClassifiedEdits(pairing, context.options, is_primary=context.is_primary)
    # An ignore that seemed new may only have moved with its subject, and a new origin may have lowered a finding.
    has_moved_ignores = admission.follow(pairing.moved)
    if overrides := _origin_overrides(edits):
        head_request = head_request.with_side(origin_overrides=overrides)
        trial_request = trial_request.with_side(origin_overrides=overrides)
        joined = _joined_systems(load_base, (head_request, head_sources))
    if has_moved_ignores or overrides:
        head = _check_with_added_loads((head_request, list(head_sources)), joined, check_snapshot, admission.classify)
        edits = ClassifiedEdits(ElementPairing(base, head), context.options, is_primary=context.is_primary)

    # 4. The head shows which components and links are really new, so remove those from the documented base.
    added_components = documented_base.orphans - base.orphans - head.orphans
    added_links = set() if documented_base is base else head.drafted_links - documented_base.drafted_links
    if added_components or added_links:
        documented_sources = manifests.base_with_head_facts(base_request.tree, added_components, added_links, workloads)
        documented_base = check_copy(documented_sources, base_request) or base

    # 5. Newly measured values describe production as it already was, so add them to the documented base.
    measured_sources = rewritten_sources(documented_base.sources, edits.measurements())
    documented_base = check_copy(measured_sources, base_request) or documented_base
    if documented_base is not base:
        documented_base = documented_base.as_copy_of(base_sources)

    # 6. Check the copies that show whether a finding depends on guessed entry points or on removed values.
    base_with_new_entries = None
    if entries := _guessed_entries(documented_base, head):
        base_with_new_entries = check_copy(documented_base.sources, base_request.with_side(entries=entries))
    with_loads_and_slos = manifests.head_with_base_loads_and_slos(head_request.tree, base.drafts, head.drafts)
    # No edit of a manifest can take the default SLO away, so a finding that needs it is never hidden.
    head_with_base_loads_and_slos = check_copy(with_loads_and_slos, trial_request.with_side(default_slo=None))
    head_with_base_values = check_head_with(edits.base_values())
    copies = EditedCopies(base_with_new_entries, head_with_base_loads_and_slos, head_with_base_values)
    check_base_with = partial(_check_base_with, documented_base, load_base, check_snapshot)
    return RevisionPair(context, edits, documented_base, check_base_with, check_head_with, copies, joined)


def _drafts_with_corrected_links(
    base: RevisionSnapshot, documented_base: RevisionSnapshot, workloads: Iterable[tuple[str, str]]
) -> dict[str, JoinedManifest]:
    """Return the base's drafts, with the head's link wherever that only corrects one, so that no traffic moves."""
    corrected = {file for file, name in workloads if file in base.drafts and name in base.drafts[file].addresses}
    return {
        file: documented_base.drafts.get(file, draft) if file in corrected else draft
        for file, draft in base.drafts.items()
    }


def _may_apply_other_paths(base: RevisionSnapshot, head: RevisionSnapshot) -> bool:
    """Return whether the Kubernetes roots of the revisions differ, and no earlier check has accounted for that."""
    is_repeated = base.request.side.unapplied or head.request.side.unapplied
    return not is_repeated and base.applied_roots != head.applied_roots


def _origin_overrides(edits: ClassifiedEdits) -> tuple[OriginOverride, ...]:
    head = edits.pairing.head
    edited = set(head.sources).difference(edits.pairing.base.sources)
    # Searching the text first avoids parsing and an import in most runs.
    if not any("origins" in decode(source.content)[0] for source in edited):
        return ()
    return origin_overrides(edits)


def _joined_systems(base_input: SnapshotInput, head_input: SnapshotInput) -> JoinedSystems | None:
    """Return the systems whose loads the change may raise, or None for a single system without a measured load."""
    request, sources = head_input
    touched = [source for source in (*base_input[1], *sources) if source.name in request.others.touched]
    # A measured load needs `origins`. Searching the text first avoids an import in most runs.
    has_origins = any("origins" in decode(source.content)[0] for source in touched)
    if len(sources) < 2 and not has_origins:
        return None
    return JoinedSystems(base_input, head_input) if len(sources) > 1 or any(map(may_be_measured, touched)) else None


def _check_with_added_loads(
    snapshot_input: SnapshotInput, joined: JoinedSystems | None, check_snapshot: SnapshotChecker, admits: Admits
) -> RevisionSnapshot:
    """Check a revision after raising other systems' declared loads by what the change adds to them."""
    request, sources = snapshot_input
    if joined is None or not joined.added_loads:
        return check_snapshot(sources, request, admits)
    overrides = [load.override for load in joined.added_loads]
    # Pass a copy of the list, so that no cache mistakes the result for the report without overrides.
    snapshot = check_snapshot(list(sources), replace(request, overrides=(*overrides, *request.overrides)), admits)
    # Reports list overrides as the user's assumptions, which these loads aren't.
    return snapshot if request.is_what_if else snapshot.with_report(replace(snapshot.report, assumptions=()))


def _check_base_with(
    base: RevisionSnapshot, load_base: SnapshotInput, check_snapshot: SnapshotChecker, rewrites: Sequence[Rewrite]
) -> RevisionSnapshot | None:
    """Check the base revision with these values, and the load they add to other systems. Return None without values."""
    sources = rewritten_sources(base.sources, rewrites)
    if sources is None:
        return None
    request, _ = load_base
    snapshot = _check_with_added_loads(
        (request, sources), _joined_systems(load_base, (request, sources)), check_snapshot, admit_all
    )
    return snapshot.as_copy_of(base.written)


def _guessed_entries(base: RevisionSnapshot, head: RevisionSnapshot) -> tuple[tuple[str, tuple[str, ...]], ...]:
    """Return each manifest's guessed entry points in the head, if they differ from those in the base."""
    guessed = []
    for name, draft in head.drafts.items():
        imported = draft.imported
        if imported.guesses_entries and name in base.drafts and imported.entries != base.drafts[name].imported.entries:
            guessed.append((name, imported.entries))
    return tuple(guessed)
