"""An unread part doesn't excuse the loss of an object that production still needs."""

import pytest

from tests.support.gate.running import FILES, change, codes
from tests.support.gate.shop import application, workload

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: %s}\n"
WEB = {"k8s/web.yaml": workload("web").replace("image:", "envFrom: [{secretRef: {name: login}}], image:")}


@pytest.mark.parametrize(("secret", "blocking"), [("login", ["CHG090"]), ("unused", [])])
def test_a_new_remote_chart_does_not_hide_the_deletion_of_a_used_secret(gate, secret, blocking):
    change(WEB | {"k8s/secret.yaml": SECRET % secret}, WEB | {"k8s/metrics.yaml": application("metrics")})
    assert codes(gate(*FILES)) == blocking
