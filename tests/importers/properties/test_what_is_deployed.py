"""Files that look as if they deployed, and what only pipelines and objects beside a workload say of it."""

from __future__ import annotations

import pytest

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: %s
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "acme/web:1"}]}}
"""
SERVICE = """---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {cloud.google.com/backend-config: '%s'}}
spec: {selector: {app: web}, ports: [{port: 80}]}
"""
OF_GKE = """---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {defaultBackend: {service: {name: web}}}}
---
{apiVersion: cloud.google.com/v1, kind: BackendConfig, metadata: {name: slow}, spec: {timeoutSec: 45}}
"""
OF_TRAEFIK = """---
apiVersion: traefik.io/v1alpha1
kind: IngressRoute
metadata: {name: web}
spec: {routes: [{services: [{name: web}], middlewares: [{name: %s}]}]}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: again}, spec: {retry: {attempts: 4}}}
"""
TEMPLATE = "apiVersion: template.openshift.io/v1\nkind: Template\nmetadata: {name: web}\n"
TEMPLATE += "parameters: [{name: REPLICAS, value: '2'}]\nobjects:\n- " + (WEB % "${{REPLICAS}}").replace("\n", "\n  ")


def entry_of(imported):
    (call,) = imported.finished.data["clients"]["outside"]["calls"]
    return call


@pytest.mark.parametrize(
    ("named", "timeout"),
    [('{"default": "slow"}', "45s"), ('{"ports": {"80":"slow"}}', "45s"), ('{"ports": {"80":"slow","81":"b"}}', None)],
)
def test_the_balancer_of_gke_waits_as_long_as_the_config_of_the_service_says(searched, named, timeout):
    assert entry_of(searched({"web.yaml": WEB % 2 + SERVICE % named + OF_GKE})).get("timeout") == timeout


@pytest.mark.parametrize(("name", "retries"), [("again", {"attempts": 4, "on": ["connect"]}), ("other", None)])
def test_a_route_of_traefik_retries_by_its_middleware(searched, name, retries):
    assert entry_of(searched({"web.yaml": WEB % 2 + SERVICE % "" + OF_TRAEFIK % name})).get("retries") == retries


@pytest.mark.parametrize(
    ("command", "replicas"),
    [
        ("oc process -f web.yaml -p ZONE=prod", 2),
        ("oc process -f web.yaml -p REPLICAS=$COUNT", None),
        ("oc process -f web.yaml --param-file=$FILE", None),
        ("oc process -f other.yaml", None),
    ],
)
def test_a_default_of_a_template_holds_where_its_pipeline_passes_no_other(searched, command, replicas):
    services = searched({"web.yaml": TEMPLATE, "deploy.sh": command}).finished.data["services"]
    assert services["web"].get("replicas") == replicas


@pytest.mark.parametrize(
    ("path", "is_read"),
    [("old/a.yaml", False), ("k8s.old/a.yaml", False), ("k8s/a.bak.yaml", False), ("threshold/a.yaml", True)],
)
def test_a_copy_that_was_kept_deploys_nothing(searched, path, is_read):
    assert bool(searched({path: WEB % 2}).components) == is_read


def test_a_pipeline_is_no_gap_where_files_describe_what_it_deploys(searched):
    imported = searched({"web.yaml": WEB % 2, "deploy.sh": "kubectl rollout status deploy/web"})
    assert imported.inventory.of("unread") == []
