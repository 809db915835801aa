"""Prices and capacities: each has its source and date, and names a technology that is known."""

from __future__ import annotations

from pathlib import Path

import jsonschema
import pytest
import yaml

from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.planning.building import BUILT_IN, planning_data
from archlint.knowledge.planning.price import LISTED
from archlint.knowledge.planning.schema import prices_schema
from archlint.knowledge.planning.sizes import named

KNOWN = Catalogue()
WITHOUT_A_PAGE = {
    "application-gateway", "azure-firewall", "azure-load-balancer", "cloud-cdn", "container-apps",
    "container-instances", "nat-gateway",
}  # fmt: skip


@pytest.mark.parametrize("file", BUILT_IN, ids=lambda file: file.stem)
def test_the_files_are_what_their_schema_says(file: Path) -> None:
    jsonschema.validate(yaml.safe_load(file.read_text(encoding="utf-8")), prices_schema())


def test_each_price_has_a_source_with_an_address_and_a_date() -> None:
    assert len(KNOWN.prices.prices) > 200
    assert [price.item for price in KNOWN.prices.prices if not price.url or not price.date] == []


def test_each_price_and_capacity_names_a_known_technology() -> None:
    named = {price.technology for price in KNOWN.prices.prices} | {one.technology for one in KNOWN.capacities}
    named |= KNOWN.latencies.keys()
    assert {slug for slug in named if slug and not KNOWN.recognises(slug.partition("/")[0])} <= WITHOUT_A_PAGE


def test_only_what_is_not_computed_with_has_other_units() -> None:
    assert all((price.pays == "other") or price.per not in LISTED for price in KNOWN.prices.prices)


@pytest.mark.parametrize(
    ("name", "hourly", "vcpu"),
    [
        ("m8g.16xlarge", 2.87232, 64),
        ("r6gd.4xlarge", 0.9216, 16),
        ("g4dn.2xlarge", 0.752, 8),
        ("e2-highmem-8", 0.3616, 8),
        ("n1-standard-16", 0.76, 16),
        ("custom-6-20480", (0.1394 + 0.06225) / 0.7, 6),
        ("Standard_E16-8as_v4", 1.008, 16),
        ("Standard_DS4_v2", 0.585, 8),
        ("standard_f2", 0.099, 2),
    ],
)
def test_a_size_of_a_family_has_the_price_of_the_providers_list(name: str, hourly: float, vcpu: int) -> None:
    machine = named(KNOWN.prices.machines(), name)[0]
    assert (machine.usd, machine.vcpu) == pytest.approx((hourly, vcpu), rel=0.03)


def test_the_prices_that_a_run_makes_on_demand_are_the_checked_ones() -> None:
    checked = planning_data().prices
    assert KNOWN.prices.prices == checked.prices
    assert all(KNOWN.prices.of(one.technology) == checked.of(one.technology) for one in checked.prices)
    assert KNOWN.prices.sold_by("Datadog") == checked.sold_by("Datadog") != ()


@pytest.mark.parametrize(("gb", "usd"), [(0, 0), (5120, 435.2), (51_200, 870.4 + 3276.8), (102_400, 4147.2 + 3072)])
def test_each_part_of_a_volume_has_the_price_of_its_tier(gb: float, usd: float) -> None:
    """CloudFront asks 0.085 for the first 10,240 GB, 0.08 for the next 40,960, then 0.06."""
    (price,) = (one for one in KNOWN.prices.of("cloudfront") if one.pays == "data")
    assert price.of_volume(gb * 1e9) == pytest.approx(usd)


def test_a_setting_changes_the_prices_of_aurora() -> None:
    usd = {one.item: one.under(["aurora-iopt1"]).usd for one in KNOWN.prices.of("aurora")}
    assert [usd["db.r6g.large"], usd["Aurora storage"], usd["Aurora I/O"]] == pytest.approx([0.338, 0.225, 0])


def test_the_capacities_read_alone_are_all_built_in_capacities() -> None:
    assert KNOWN.capacities == planning_data().capacities
