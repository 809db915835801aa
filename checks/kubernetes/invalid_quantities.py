"""A size or an amount of CPU that the API server cannot parse."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.plugin import ERROR, Unknown, check
from archlint.production.certainty import is_certain
from archlint.production.findings import FileFinding
from archlint.production.model import Production
from archlint.production.naming import name_object
from archlint.production.objects import Object
from archlint.production.parts import Part
from archlint.production.quantities import has_invalid_unit, valid_form


@check("KUB005", "invalid-quantity", severity=ERROR, core=True, harm=3, when=3)
def invalid_quantity(item: Object, production: Production) -> Iterator[FileFinding]:
    """A resource request, limit or volume size uses a unit that Kubernetes doesn't accept.

    What it finds: a value such as `1GB`, `512mb` or `2 cores` in the `resources` of a container or volume claim, or in
    the `sizeLimit` of an `emptyDir`.

    Why it matters: the API server rejects the object, so the release fails.

    At 3 AM: the deploy fails with "quantities must match the regular expression". The old pods keep running.

    How to fix: write sizes as `512Mi`, `1Gi` or `1G`, and CPU as `2` or `500m`.

    When it is wrong: a script rewrites the value before the deploy.

    Sources: Kubernetes, `ParseQuantity` in apimachinery/pkg/api/resource.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: "shop/web:1", resources: {limits: {memory: 1GB}}}]}

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: "shop/web:1", resources: {limits: {memory: 1Gi}}}]}
    """
    quantities = list(_quantities(item, production))
    invalid: dict[tuple[str, str], list[Part]] = {}
    for amount in quantities:
        if has_invalid_unit(amount):
            invalid.setdefault((str(amount.name), amount.text() or ""), []).append(amount)
    for (key, text), (first, *others) in invalid.items():
        yield FileFinding(
            at=first.origin,
            key=key,
            summary=f"invalid quantity `{key}: {text}`",
            message=f"Kubernetes rejects {name_object(item)} because `{key}: {text}` isn't a valid quantity",
            quoted=(key, text),
            remedy=f"Use {valid_form(key, text)}.",
            related=tuple((other.origin, "the same value") for other in others),
        )
    if not all(map(is_certain, quantities)):
        raise Unknown("resources")


def _quantities(item: Object, production: Production) -> Iterator[Part]:
    """Yield the resource requests, limits and volume sizes of the object."""
    holders = [item.spec] if item.kind == "PersistentVolumeClaim" else []
    if workload := production.workload_at(item.address):
        holders += [*workload.pod["containers"].each(), *workload.pod["initContainers"].each()]
        holders += [claim["spec"] for claim in item.spec["volumeClaimTemplates"].each()]
        yield from (volume["emptyDir"]["sizeLimit"] for volume in workload.pod["volumes"].each())
    for holder in holders:
        yield from holder["resources"]["requests"].values()
        yield from holder["resources"]["limits"].values()
