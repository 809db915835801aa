"""Regions, their zones, and the round trips between them: those of cloudping.co between the cities of AWS."""

from __future__ import annotations

import re
from functools import cache

from archlint.knowledge.parsing import rows_of
lazy from archlint.knowledge.planning.regions import provider_at

_CITIES = {
    "af-south-1": "africa-south1 southafricanorth",
    "ap-east-1": "asia-east2 eastasia | asia-east1",
    "ap-northeast-1": "asia-northeast1 japaneast",
    "ap-northeast-2": "asia-northeast3 koreacentral",
    "ap-northeast-3": "asia-northeast2 japanwest",
    "ap-south-1": "asia-south1 centralindia | ap-south-2 asia-south2 southindia",
    "ap-southeast-1": "asia-southeast1 southeastasia | ap-southeast-3 ap-southeast-5 ap-southeast-7 asia-southeast2 "
    "indonesiacentral malaysiawest",
    "ap-southeast-2": "australia-southeast1 australiaeast | ap-southeast-4 australia-southeast2 australiasoutheast "
    "newzealandnorth",
    "ca-central-1": "northamerica-northeast1 | northamerica-northeast2 canadacentral canadaeast",
    "eu-central-1": "europe-west3 germanywestcentral | eu-central-2 europe-west4 europe-west6 europe-west10 "
    "europe-central2 westeurope switzerlandnorth polandcentral austriaeast",
    "eu-north-1": "europe-north2 swedencentral | europe-north1 norwayeast",
    "eu-south-1": "europe-west8 italynorth | il-central-1 europe-west12 me-west1 israelcentral",
    "eu-west-1": "northeurope",
    "eu-west-2": "europe-west2 uksouth | ukwest",
    "eu-west-3": "europe-west9 francecentral | eu-south-2 europe-west1 europe-southwest1 spaincentral",
    "me-south-1": "| me-central-1 me-central1 me-central2 uaenorth qatarcentral",
    "sa-east-1": "southamerica-east1 brazilsouth | southamerica-west1 chilecentral",
    "us-east-1": "us-east4 eastus eastus2 | us-east1",
    "us-east-2": "us-east5 | us-gov-east-1 us-central1 us-south1 centralus northcentralus southcentralus",
    "us-west-1": "us-west2 westus | mx-central-1 us-west3 us-west4 westus3 northamerica-south1 mexicocentral",
    "us-west-2": "us-west1 westus2 | ca-west-1 us-gov-west-1 westcentralus",
}
"""Regions with measurements. Before the bar, others in the same city or state; after it, others nearby."""
DETOUR, NEXT_DOOR = 0.02, 0.005
"""Assumed seconds to the nearest region with measurements, and between two regions that share that region."""

_WITHOUT_ZONES = frozenset((
    "westus", "northcentralus", "westcentralus", "canadaeast", "ukwest", "southindia", "australiasoutheast",
))  # fmt: skip
_WITHOUT_A = frozenset(("us-east1", "europe-west1"))


@cache
def known_regions() -> dict[str, tuple[str, float]]:
    """Map each region to the nearest one with round-trip measurements, and the extra seconds to reach it."""
    regions = {city: (city, 0.0) for city in _CITIES}
    for city, others in _CITIES.items():
        # Each entry has the form `regions in the same city | regions nearby`.
        same, _, near = others.partition("|")
        regions |= dict.fromkeys(same.split(), (city, 0.0)) | dict.fromkeys(near.split(), (city, DETOUR))
    return regions


@cache
def region_of(place: str) -> str:
    """Return the region of a zone such as eu-west-1a, europe-west3-a or westeurope-1, or a region unchanged."""
    return place if place in known_regions() else re.sub(r"(?<=\d)-?[a-z]$|(?<=[a-z23])-[123]$", "", place)


def zones_in(region: str) -> list[str]:
    """Return the names of up to three zones of a region, as its provider writes them."""
    if provider_at(region) == "azure":
        return [f"{region}-{zone}" for zone in ("1" if region in _WITHOUT_ZONES else "123")]
    separator = "-" if provider_at(region) == "gcp" else ""
    # A few Google regions have no zone `a`.
    return [region + separator + zone for zone in ("bcd" if region in _WITHOUT_A else "abc")]


def round_trip(region: str, other: str) -> float:
    """Return the estimated round trip time between two regions, in seconds."""
    # Times are measured between some regions only, so add each end's detour to its nearest measured region.
    start, start_detour = known_regions()[region]
    end, end_detour = known_regions()[other]
    if region == other:
        return 0.0
    measured = round_trips().get((start, end), 0.0)
    return max(NEXT_DOOR, measured + start_detour + end_detour)


@cache
def round_trips() -> dict[tuple[str, str], float]:
    """Return the measured round trip seconds between pairs of regions, in both directions."""
    measured = {(region, other): float(time) / 1000 for region, other, time in rows_of("planning/round_trips.tsv")}
    return {**measured, **{(other, region): time for (region, other), time in measured.items()}}
