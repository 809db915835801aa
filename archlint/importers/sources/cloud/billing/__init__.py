"""Drafts what determines a cloud resource's price: variants as settings, and other billed items under `billing`.

Items use the price list's names. An item with no list price is still included, so `cost` can mention it.
"""

from __future__ import annotations

from collections import Counter

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.resource_kinds import KINDS
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.billing import aws, azure, google
from archlint.importers.sources.cloud.billing.bill import Bill
from archlint.importers.sources.cloud.billing.free import is_free
from archlint.knowledge.planning.regions import region_named

_COMPONENT_READERS = {**aws.COMPONENTS, **google.COMPONENTS, **azure.COMPONENTS}
_OTHER_READERS = {**aws.OTHERS, **google.OTHERS, **azure.OTHERS}
_PROVIDERS = {"aws": "aws", "google": "gcp", "azurerm": "azure"}


def state_billing(cloud: Cloud, draft: Draft) -> None:
    """Set the billing region and the billed items of all cloud resources in the draft."""
    _state_billing_regions(cloud, draft)
    for resource in cloud:
        if resource.component is not None:
            _bill_component(resource, Bill(resource, cloud, resource.component))
        elif resource.type not in KINDS and resource.count:
            _bill_other_resource(resource, Bill(resource, cloud, draft.top, "system."))


def _state_billing_regions(cloud: Cloud, draft: Draft) -> None:
    placed = [
        (region, resource) for resource in cloud if resource.component and (region := _region_of_resource(resource))
    ]
    counts = Counter(region for region, _ in placed)
    # The most common region is the system's. Components elsewhere get their own.
    main_region = max(counts, key=counts.__getitem__, default="")
    for region, resource in placed:
        if resource.component is not None and region != main_region:
            resource.component.state("billing.region", region, resource.origin)
        elif draft.top.stated("system.billing.region") is None:
            draft.top.state("system.billing.region", region, resource.origin)


def _region_of_resource(resource: Resource) -> str | None:
    places = (resource.get(name).text() for name in ("region", "location", "zone", "availability_zone"))
    for place in (*places, resource.region):
        region = region_named(place) if place else None
        if region:
            return region
    return None


def _bill_component(resource: Resource, bill: Bill) -> None:
    """Set the billing details of a resource that is a component."""
    if resource.type in _COMPONENT_READERS:
        _COMPONENT_READERS[resource.type](resource, bill)
    if bill.stated("kind") == "nat":
        bill.state("billing.provider", _PROVIDERS[resource.type.partition("_")[0]])
    # The source doesn't show the instance count, so there may be more than the drafted ones.
    if not resource.is_counted and bill.stated("instances") is not None:
        bill.add("an unknown number more of it", 1)


def _bill_other_resource(resource: Resource, bill: Bill) -> None:
    """Add a resource that isn't a component to the system's bill, unless it is free."""
    if resource.type in _OTHER_READERS:
        _OTHER_READERS[resource.type](resource, bill)
    elif not is_free(resource.type):
        bill.add(
            aws.PRICE_LIST_NAMES.get(resource.type, resource.type), resource.count if resource.is_counted else None
        )
