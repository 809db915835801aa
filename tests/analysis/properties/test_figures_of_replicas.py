"""Figures that depend on the number of replicas: the burst of a rate limit, and the batches of a deploy."""

import pytest

from archlint.analysis.load.rate_limits import admitted_in_a_second
from archlint.analysis.operations.deploys import time_of_deploy
from archlint.manifest.loading import load
from archlint.system.workspace import link
from archlint.testing import whole


def service(fields):
    return link([load(whole(f"services: {{web: {{{fields}}}}}").encode(), "shop")]).systems["shop"].services["web"]


@pytest.mark.parametrize(("per", "admitted"), [("instance", 4 * (100 + 50)), ("service", 100 + 50)])
def test_each_limiter_has_its_own_burst(per, admitted):
    assert admitted_in_a_second(service(f"replicas: 4, rate_limit: {{rate: 100/s, burst: 50, per: {per}}}")) == admitted


# Kubernetes rounds its surge of 25% up, and its 25% of unavailable pods down: of 6 pods, 2 + 1 at once.
@pytest.mark.parametrize(("replicas", "batches"), [(4, 2), (6, 2), (7, 3)])
def test_a_rolling_deploy_with_the_defaults_of_kubernetes(replicas, batches):
    assert time_of_deploy(service(f"replicas: {replicas}, startup: 10s"), scheduled=True).value == 10 * batches
