"""Reports a change after which archlint sees less of production than before."""

from __future__ import annotations

from archlint.common.phrases import as_sentence, first_few
from archlint.fix import Fix, either
from archlint.plugin import ERROR, WARNING, Iterator, check
from archlint.production.blind_spots import LessStated, LostPart, how_to_paste
from archlint.production.findings import FileFinding


@check("CHG090", "no-longer-read", severity=WARNING, core=True, harm=3, when=4)
def no_longer_read(part: LostPart) -> Iterator[FileFinding]:
    """Part of the production configuration can no longer be read.

    What it finds: a chart, overlay, module or file that archlint could read at the base commit but can't read now.

    - Error: Helm, Kustomize or Terraform would fail on it too.
    - Warning: only archlint fails on it, and something drops out of the analysis as a result.
    - Warning: the change relabels production files as another environment, an example or a test, so something drops out
      of the analysis.
    - Warning: the change edits a file that a live manifest's `from` no longer reaches. For a fork, taking any file or
      manifest out of the check is enough.

    Why it matters: configuration that doesn't render can't be deployed, and it blocks every later change. Files that
    archlint can't read produce no findings, so their problems appear to be fixed.

    At 3 AM: an urgent fix won't deploy because a template broke last week.

    How to fix: correct the file. If it is already valid, run archlint on the rendered output, or download the remote
    code it depends on.

    When it is wrong: the configuration has moved to another repository that is checked separately. Suppress the finding
    in this change.

    Sources: archlint's own

    Risky:
        archlint: 1
        from: auto
        system: {name: shop}
        --- # web.yaml, before
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec: {template: {spec: {containers: [{name: web, image: "web:1"}]}}}
        --- # web.yaml
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web
        spec: {template: {spec: {containers: [{name: web, image: "web:1"}]}}}

    Safe:
        archlint: 1
        from: auto
        system: {name: shop}
        --- # web.yaml, before
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec: {template: {spec: {containers: [{name: web, image: "web:1"}]}}}
        --- # web.yaml
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec: {template: {spec: {containers: [{name: web, image: "web:2"}]}}}
    """
    vanished = first_few([f"'{name}'" for name in part.vanished], 3)
    unchecked_note = f". Checks no longer cover {vanished}" if part.vanished else ""
    if part.is_rejected:
        problem = "can't be deployed"
        advice = f"correct the error in {part.path} before you deploy"
    else:
        problem = "can no longer be analysed"
        advice = f"revert the edit that made {part.path} unreadable, or run archlint on its rendered output"
    yield FileFinding(
        at=part.at,
        severity=ERROR if part.is_rejected else WARNING,
        summary=f"{part.path} {problem}",
        message=f"{part.path} {problem} ({part.reason}){unchecked_note}",
        quoted=tuple(part.vanished[:3]),
        remedy=as_sentence(part.advice or advice),
    )


@check("CHG091", "manifest-hides-a-finding", severity=WARNING, core=True, harm=2, when=3)
def manifest_hides_a_finding(manifest: LessStated) -> Iterator[FileFinding]:
    """A manifest edit hides a finding instead of fixing it.

    What it finds: a change that introduces a warning or error, and also deletes or relaxes the manifest value that
    would reveal it. These edits count:

    - lowering a load or SLO, or raising a capacity
    - setting `duplicates: harmless`, `at-most-once` or `best-effort`
    - changing a call's `access` from `write` to `read`
    - switching to a technology that archlint doesn't know, or that only this change defines

    In a live manifest (one that reads deployment files with `from`), edits that hide an existing finding are reported
    too:

    - removing a load, capacity, SLO or flow
    - narrowing `from`
    - adding `misread` or `deployed: none`

    Why it matters: the finding disappears, but the risk is still in production.

    At 3 AM: the service is overloaded, and its peak load is no longer in the manifest.

    How to fix: restore the field with its current real value. Then fix the finding, or suppress it with a reason.

    When it is wrong: the old value was wrong. For a load, latency or size, record the new value's origin as `measured`,
    using an origin that differs from the old value's. The suggested fix shows a dated example, and the change then
    needs a review. Or suppress the finding in this change.

    Sources: archlint's own

    Risky:
        archlint: 1
        from: auto
        system: {name: shop}
        services: {web: {capacity: {per_replica: 200/s}}}
        --- # archlint.yaml, before
        archlint: 1
        from: auto
        system: {name: shop}
        services: {web: {load: {peak: 800/s}, capacity: {per_replica: 200/s}}}
        --- # compose.yaml
        services: {web: {image: "web:1", deploy: {replicas: 3}}}

    Safe:
        archlint: 1
        from: auto
        system: {name: shop}
        services: {web: {load: {peak: 200/s}, capacity: {per_replica: 200/s}}}
        --- # archlint.yaml, before
        archlint: 1
        from: auto
        system: {name: shop}
        services: {web: {load: {peak: 800/s}, capacity: {per_replica: 200/s}}}
        --- # compose.yaml
        services: {web: {image: "web:1", deploy: {replicas: 3}}}
    """
    if manifest.edit:  # set only if the same change introduces the hidden finding
        yield _self_excuse_finding(manifest)
        return
    hidden_text = "a finding" if len(manifest.hidden) == 1 else f"{len(manifest.hidden)} findings, including"
    yield FileFinding(
        at=manifest.at,
        summary="a deletion from the manifest hides a finding",
        message=f"This change removes information from the manifest, which hides {hidden_text}: {manifest.hidden[0]}",
        remedy="Add the removed information back. Then fix the finding, or suppress it with a reason.",
    )


def _self_excuse_finding(manifest: LessStated) -> FileFinding:
    """Return the finding for a manifest edit that hides a finding introduced by the same change."""
    count = len(manifest.hidden)
    findings = "a finding" if count == 1 else f"{count} findings"
    including = "" if count == 1 else ", including"
    return FileFinding(
        at=manifest.at,
        summary="a manifest edit hides a new finding",
        message=f"{manifest.edit}. That edit hides {findings} introduced by the same change{including}: "
        f"{manifest.hidden[0]}",
        remedy=_keep_or_measure(manifest),
    )


def _keep_or_measure(manifest: LessStated) -> Fix | str:
    """Return the advice to restore the old value, or to record that the new one was measured."""
    restore = "Restore the old value and resolve the hidden finding"
    if not manifest.origins:
        return f"{restore}."
    return either(restore, f"If you measured the new value, {how_to_paste(manifest.origins)}")
