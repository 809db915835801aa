"""An unread part doesn't excuse the loss of an object that production still needs."""

import pytest

from tests.support.gate.reasons import server
from tests.support.gate.running import FILES, change, codes, not_judged
from tests.support.gate.shop import application, workload

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: %s}\n"
WEB = {"k8s/web.yaml": workload("web").replace("image:", "envFrom: [{secretRef: {name: login}}], image:")}


@pytest.mark.parametrize(("secret", "blocking"), [("login", ["CHG090"]), ("unused", [])])
def test_a_new_remote_chart_does_not_hide_the_deletion_of_a_used_secret(gate, secret, blocking):
    change(WEB | {"k8s/secret.yaml": SECRET % secret}, WEB | {"k8s/metrics.yaml": application("metrics")})
    assert codes(gate(*FILES)) == blocking


PLAY = "- name: deploy\n  hosts: localhost\n  tasks:\n    - kubernetes.core.helm: {name: %s, chart_ref: %s}\n"
INGRESS = """\
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}
"""


def test_replacing_a_remote_chart_and_its_ingress_loses_nothing_that_was_read(gate):
    web = {"k8s/web.yaml": server("web")}
    base = web | {"ansible/site.yaml": PLAY % ("ingress-nginx", "ingress-nginx"), "k8s/ingress.yaml": INGRESS}
    change(base, web | {"ansible/site.yaml": PLAY % ("istiod", "istiod")})
    assert gate(*FILES) == []
    assert not_judged(gate.report) == ["ansible/site.yaml"]
