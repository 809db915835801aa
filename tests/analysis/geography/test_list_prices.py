"""The list prices of traffic between zones."""

import pytest

from archlint.analysis.geography.list_prices import between_zones
from tests.support.analyses import analyses_of

BILLED_BOTH_WAYS = ("aurora", "ecs", "efs", "eks", "elasticache", "msk", "rds")


@pytest.mark.parametrize(("technology", "usd"), [*((name, 0.02) for name in BILLED_BOTH_WAYS), ("gke", 0.01)])
def test_aws_bills_a_cent_in_each_direction(technology, usd):
    analyses = analyses_of(f"services: {{web: {{technology: {technology}}}}}")
    (system,) = analyses.systems.values()
    assert between_zones(system.components["web"], analyses.knowledge).amount == usd
