"""A chart's temporary hooks are kept apart from the objects that keep running."""

from __future__ import annotations

import pytest

from archlint.production.model import hooks_of
from tests.support.deployments.helm_charts import CHART
from tests.support.gate.reasons import server

HOOK = """apiVersion: batch/v1
kind: Job
metadata: {name: migrate, annotations: {helm.sh/hook: "EVENTS"}}
spec: {backoffLimit: {{ .Values.attempts }}}
"""
ROOTS = {
    "alone": {},
    "argo": {
        "app.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: shop}\n"
        "spec: {source: {repoURL: 'https://example.invalid/shop.git', path: charts/shop}}\n"
    },
    "flux": {
        "app.yaml": "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: shop}\n"
        "spec: {chart: {spec: {chart: ./charts/shop, sourceRef: {kind: GitRepository, name: flux-system}}}}\n"
    },
    "helmfile": {"helmfile.yaml": "releases: [{name: shop, chart: ./charts/shop}]\n"},
    "kustomize": {"kustomization.yaml": "helmCharts: [{name: shop, releaseName: shop}]\n"},
    "terraform": {"main.tf": 'resource "helm_release" "shop" {\n  name = "shop"\n  chart = "./charts/shop"\n}\n'},
}


def chart(events: str) -> dict[str, str]:
    return {
        "charts/shop/Chart.yaml": CHART,
        "charts/shop/values.yaml": "attempts: 4\n",
        "charts/shop/templates/web.yaml": server("web"),
        "charts/shop/templates/migrate.yaml": HOOK.replace("EVENTS", events),
    }


@pytest.mark.parametrize("root", ROOTS)
def test_a_hook_is_kept_apart_from_the_objects(searched, root):
    production = searched(chart("pre-upgrade") | ROOTS[root]).production
    assert [(hook.name, hook.spec["backoffLimit"].value) for hook in hooks_of(production)] == [("migrate", 4)]
    assert not list(production.objects.of("Job"))


@pytest.mark.parametrize(("events", "count"), [("test", 0), ("test-success", 0), ("post-install,test", 1)])
def test_only_hooks_that_a_deploy_runs_are_kept(searched, events, count):
    assert len(hooks_of(searched(chart(events)).production)) == count
