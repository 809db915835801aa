"""A change that makes a deployment file invalid."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator

from msgspec.structs import replace

from archlint.plugin import ERROR, check
from archlint.production.changes import Revisions
from archlint.production.findings import FileFinding
from archlint.production.validity.new_faults import new_faults
lazy from archlint.checks.changes.fault_findings import finding_of


@check(
    "CHG012",
    "invalid-deployment-file",
    severity=ERROR,
    core=True,
    harm=3,
    when=3,
    rules={
        "type": "a value of the wrong type",
        "required": "a missing required field",
        "field": "a field that doesn't belong where it is",
        "repeated": "a key that is set twice",
        "kind": "a kind that its API version doesn't have",
        "resources": "a request, limit or size with which a container can't run",
    },
)
def invalid_deployment_file(revisions: Revisions) -> Iterator[FileFinding]:
    """A change breaks the schema of Kubernetes, Kustomize or Compose.

    What it finds: with `--new-since`, these mistakes in a new or edited Kubernetes object, Helm hook, kustomization or
    Compose file:

    - a value of the wrong type, such as `value: true` in a variable, or a commit hash that YAML reads as a number
    - a missing required field, or a built-in kind with the wrong `apiVersion`
    - a key with two values, where Compose or Kustomize reads the file
    - a field that moves to where it doesn't belong, typically by a slip in indentation
    - an unknown field in a probe's action, a variable, a label selector or the top level of a Compose file
    - resources that can't run: `memory: 512m` (half a byte), a limit below its request, or a size as a CPU request

    Any other unknown field may be newer than archlint's schemas, so it never blocks. It needs a review if it looks
    misspelt or belongs elsewhere, and is otherwise info. A required field that a template leaves blank needs a review
    too. Unknown values, placeholders, the fields of custom resources and mistakes in the base aren't reported.

    Why it matters: the deploy fails after the change is merged, and so does every later one. Some tools drop a
    misplaced field instead, so its setting is silently lost.

    At 3 AM: an urgent fix won't deploy, with "cannot unmarshal", "unknown field" or "Required value". Revert the change
    that broke the file.

    How to fix: correct the value or its indentation. Put quotes around text that looks like a number or a boolean.

    When it is wrong: a script rewrites the file before the deploy, or the file is only a patch.

    Sources: the published schemas of Kubernetes, Kustomize and Compose, with their versions in
    `knowledge/deployment_schemas.tsv`.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/web.yaml, before
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: "shop/web:1"}]}
        --- # deploy/web.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: "shop/web:1", env: [{name: VERBOSE, value: true}]}]}

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/web.yaml, before
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: "shop/web:1"}]}
        --- # deploy/web.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: "shop/web:1", env: [{name: VERBOSE, value: "true"}]}]}
    """
    findings: dict[Hashable, FileFinding] = {}
    for edit, fault in new_faults(revisions):
        finding = finding_of(fault, edit, revisions)
        # A template, a base or an anchor repeats one mistake in several objects.
        place = (finding.at.file.name, finding.at.start, fault.problem, fault.detail)
        findings.setdefault(place, finding)
    yield from _without_repeated_keys(findings.values())


def _without_repeated_keys(findings: Iterable[FileFinding]) -> Iterator[FileFinding]:
    """Yield one finding for the same mistake in several items of a list, with the others as related places."""
    groups: dict[Hashable, list[FileFinding]] = {}
    for finding in findings:
        groups.setdefault((finding.about, finding.key), []).append(finding)
    for first, *others in groups.values():
        yield replace(first, related=tuple((other.at, "the same mistake") for other in others))
