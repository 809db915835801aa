"""Each dead end names the next command, and that command works."""

from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

CLUSTER = """\
{apiVersion: apps/v1, kind: Deployment, metadata: {name: edge},
 spec: {template: {metadata: {labels: {app: edge}}, spec: {containers: [{name: a, image: "traefik:3"}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: edge}, spec: {type: LoadBalancer, selector: {app: edge}}}
---
{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: shop}}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: shop},
 spec: {ingressClassName: traefik, defaultBackend: {service: {name: shop}}}}
"""


@pytest.fixture(autouse=True)
def in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_a_baseline_of_sources_is_used_with_these_sources(archlint):
    Path("compose.yaml").write_text('services:\n  web: {build: ., ports: ["80:80"]}\n')
    written = archlint("baseline", "write", "--from", "compose", "--objective", "99.9%")
    checked = archlint(*written.out.partition("next: archlint")[2].split())
    assert "Passed: no findings in 1 file, 1 component; 2 suppressed." in checked.out


def test_terraform_code_leads_to_the_command_that_reads_it(archlint):
    Path("main.tf").write_text("")
    assert "archlint check --from auto ." in archlint("check").err


def test_a_mistyped_field_leads_to_its_neighbours(archlint):
    assert "did you mean `services.*.queue`?" in archlint("explain", "services.*.qeue").err


def test_a_new_draft_has_not_drifted(archlint):
    Path("cluster.yaml").write_text(f"---\n{CLUSTER}")
    archlint("init")
    drift = archlint("drift", "archlint.yaml", "--against", "kubernetes", "cluster.yaml")
    assert drift.code == 0, drift.out
