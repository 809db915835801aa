"""Reports a change after which archlint sees less of production than before."""

from __future__ import annotations

from archlint.checks.summaries import fitting
from archlint.fix import Alternative, Fix
from archlint.phrases import as_sentence, first_few
from archlint.plugin import ERROR, WARNING, Iterator, check
from archlint.production.blind_spots import LessStated, LostPart
from archlint.production.findings import FileFinding


@check("CHG090", "no-longer-read", severity=WARNING, harm=3, when=4)
def no_longer_read(part: LostPart) -> Iterator[FileFinding]:
    """A part of production can no longer be read.

    What it finds: a chart, overlay, module or file that the older revision could read, and this one cannot. It is an
    error if Helm, Kustomize or Terraform would stop there too. It is a warning if only archlint does, and something
    vanishes with it. The same holds for production that the change names as another environment, an example or a test.

    Why it matters: what does not render cannot be deployed, and blocks every later change. What archlint cannot read
    gets no finding, which looks like a repair.

    At 3 AM: the urgent fix does not deploy, because of a template that broke last week.

    How to fix: correct the file. If it is right, check what it renders, or put its remote code on the disk.

    When it is wrong: the part has moved to another repository, which has its own check. Accept it in this change.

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
    unjudged_note = f". Checks no longer cover {vanished}" if part.vanished else ""
    if part.is_refused:
        problem = "can't be deployed"
        advice = f"correct the error in {part.path} before you deploy"
    else:
        problem = "can no longer be analysed"
        advice = f"revert the edit that made {part.path} unreadable, or run archlint on its rendered output"
    yield FileFinding(
        at=part.at,
        severity=ERROR if part.is_refused else WARNING,
        summary=fitting(f"{part.path} {problem}", f"part of production {problem}"),
        message=f"{part.path} {problem} ({part.reason}){unjudged_note}",
        quoted=tuple(part.vanished[:3]),
        remedy=as_sentence(part.advice or advice),
    )


@check("CHG091", "manifest-hides-a-finding", severity=WARNING, harm=2, when=3)
def manifest_hides_a_finding(manifest: LessStated) -> Iterator[FileFinding]:
    """A manifest says less than before, and that hides a finding.

    What it finds: a change that adds a warning or an error, and in the same step deletes or eases the value that would
    show it. It lowers a load or an objective, raises a capacity, states `duplicates: harmless`, `at-most-once` or
    `best-effort`, calls a figure an estimate, or names an unknown technology. In a live manifest, also a change that
    hides an older finding: it removes a load, a capacity, an objective or a flow, narrows `from`, or adds `misread` or
    `deployed: none`.

    Why it matters: the finding goes, and the risk stays in production.

    At 3 AM: the service is overloaded, and the manifest no longer states its peak.

    How to fix: state the fact again, with its value of today. Then fix the finding, or accept it with a reason.

    When it is wrong: the old value was not true. Give the new value a `measured` origin that differs from its old
    one, such as the dated line in the Fix. Or accept the finding in this change.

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
    if manifest.edit:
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
    restore = "Restore the old value and resolve the hidden finding"
    if not manifest.origins:
        return f"{restore}."
    lines = " and ".join(f"`{line.text}` on {' and '.join(line.owners)}" for line in manifest.origins)
    # Both alternatives share one sentence, because the text report drops a long second one.
    return Fix((Alternative(restore), Alternative(f"if you measured the new value, set {lines}.")))
