"""Terraform that deploys to Kubernetes: its own resources, whole manifests, and releases of charts."""

from __future__ import annotations

import pytest

POD = """
      metadata { labels = { app_name = "web" } }
      spec {
        termination_grace_period_seconds = 45
        container {
          name  = "web"
          image = "acme/web:1"
          port { container_port = 80 }
          env {
            name  = "CACHE_URL"
            value = "redis://${kubernetes_service.cache.metadata[0].name}:6379"
          }
          resources { limits = { memory = "1Gi" } }
          %s
        }
      }
"""
WEB = """resource "kubernetes_deployment%s" "web" {
  metadata { name = "web" }
  spec {
    replicas = 3
    selector { match_labels = { app_name = "web" } }
    template {%s}
  }
  %s
}
"""
AROUND = """
resource "kubernetes_service_v1" "web" {
  metadata { name = "web" }
  spec {
    selector = { app_name = "web" }
    port { port = 80 }
  }
}
resource "kubernetes_ingress_v1" "web" {
  metadata { name = "web" }
  spec {
    rule {
      http {
        path {
          path = "/"
          backend {
            service {
              name = "web"
              port { number = 80 }
            }
          }
        }
      }
    }
  }
}
resource "kubernetes_service" "cache" {
  metadata { name = "cache" }
  spec { selector = { app = "cache" } }
}
resource "kubernetes_stateful_set" "cache" {
  metadata { name = "cache" }
  spec {
    template {
      metadata { labels = { app = "cache" } }
      spec {
        container { image = "redis:7.4" }
      }
    }
    volume_claim_template {
      spec {
        resources { requests = { storage = "2Gi" } }
      }
    }
  }
}
resource "kubernetes_cron_job_v1" "report" {
  metadata { name = "report" }
  spec {
    schedule = "0 * * * *"
    job_template {
      spec {
        template {
          spec {
            container { image = "acme/report:1" }
          }
        }
      }
    }
  }
}
"""
SCALER = """
resource "kubernetes_horizontal_pod_autoscaler%s" "web" {
  metadata { name = "web" }
  spec {
    min_replicas = 2
    max_replicas = 9
    scale_target_ref {
      kind = "Deployment"
      name = kubernetes_deployment.web.metadata[0].name
    }
  }
}
"""
DEPLOYMENT = """apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: %s
  template:
    spec:
      containers: [{name: web, image: "acme/web:1"}]
"""
CHART = {
    "charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "charts/web/values.yaml": "app: {replicas: 1}\n",
    "charts/web/templates/web.yaml": DEPLOYMENT % "{{ .Values.app.replicas }}",
}
RELEASE = 'resource "helm_release" "web" {\n  name = "web"\n  chart = "${path.module}/../charts/web"\n  %s\n}\n'


def web_of(imported):
    return imported.finished.data["services"]["web"]


def replicas_of(imported):
    return web_of(imported)["replicas"], str(imported.finished.origins["services", "web", "replicas"])


@pytest.mark.parametrize("version", ["", "_v1"])
def test_resources_of_the_provider_are_objects(searched, version):
    imported = searched({"main.tf": WEB % (version, POD % "", "") + AROUND})
    data = imported.finished.data
    web = web_of(imported)
    assert replicas_of(imported) == (3, "main.tf:4")
    assert (web["memory"], web["health_check"]) == ({"limit": "1GiB"}, "none")
    assert [call["to"] for call in web["calls"]] == ["cache"]
    assert [call["to"] for call in data["clients"]["outside"]["calls"]] == ["web"]
    assert data["caches"]["cache"]["disk"]["size"] == "2GiB"
    assert data["jobs"]["report"]["every"] == "1h"
    assert imported.inventory.of("unread") == []


def test_a_dynamic_block_that_is_not_known_is_not_absent(searched):
    probe = 'dynamic "readiness_probe" {\n for_each = data.other.probes.all\n content {}\n }'
    assert "health_check" not in web_of(searched({"main.tf": WEB % ("", POD % probe, "") + AROUND}))


@pytest.mark.parametrize("version", ["", "_v2"])
@pytest.mark.parametrize(
    ("lifecycle", "reset_to"), [("", 3), ("lifecycle { ignore_changes = [spec[0].replicas] }", None)]
)
def test_an_apply_resets_the_replicas_of_an_autoscaler_unless_it_ignores_them(searched, version, lifecycle, reset_to):
    web = web_of(searched({"main.tf": WEB % ("", POD % "", lifecycle) + AROUND + SCALER % version}))
    assert (web["replicas"], web["deploy"].get("replicas")) == ({"min": 2, "max": 9}, reset_to)


@pytest.mark.parametrize(
    ("type", "attribute", "place"),
    [
        ("kubectl", 'yaml_body = file("plain.yaml")', "plain.yaml:5"),
        ("kubectl", 'yaml_body = templatefile("web.yaml", { count = 3, role = aws_iam_role.web.arn })', "web.yaml:6"),
        ("kubectl", f"yaml_body = <<-YAML\n{DEPLOYMENT % '${1 + 2}'}YAML", "main.tf:7"),
        ("kubernetes", 'manifest = yamldecode(file("plain.yaml"))', "plain.yaml:5"),
        ("kubernetes", 'manifest = yamldecode(templatefile("web.yaml", { count = 3, role = var.x }))', "web.yaml:6"),
    ],
)
def test_a_whole_manifest_is_read_once_with_its_lines(searched, type, attribute, place):
    files = {"plain.yaml": DEPLOYMENT % 3} if "plain" in attribute else {}
    files |= {"web.yaml": "# ${role}\n" + DEPLOYMENT % "${count}"} if "web.yaml" in attribute else {}
    text = (
        f'resource "{type}_manifest" "web" {{\n{attribute}\n}}\nvariable "x" {{}}\nresource "aws_iam_role" "web" {{}}'
    )
    imported = searched({"main.tf": text, **files})
    assert (replicas_of(imported), imported.remarks) == ((3, place), ())


@pytest.mark.parametrize(
    ("attributes", "place"),
    [
        ('values = [file("live.yaml")]', "infra/live.yaml:2"),
        ('values = [templatefile("values.tftpl", { count = 3, more = data.other.more.text })]', "infra/values.tftpl:2"),
        ('values = [file("other.yaml"), yamlencode({ app = { replicas = 3 } })]', "infra/main.tf:4"),
        ('values = [file("other.yaml")]\nset {\n name = "app.replicas"\n value = "3"\n}', "infra/main.tf:7"),
        ('set = [{ name = "app.replicas", value = 3 }]', "infra/main.tf:4"),
    ],
)
def test_a_release_renders_its_chart_with_its_values(searched, attributes, place):
    files = {
        "infra/main.tf": RELEASE % attributes,
        "infra/live.yaml": "app:\n  replicas: 3\n",
        "infra/other.yaml": "app:\n  replicas: 2\n",
        "infra/values.tftpl": "app:\n  replicas: ${count}\n  ${more}\n",
    }
    assert replicas_of(searched(CHART | files)) == (3, place)


@pytest.mark.parametrize("attributes", ["values = [data.other.values.text]", "set = data.other.values.all"])
def test_values_that_are_not_known_hide_the_sizes_of_the_chart(searched, attributes):
    imported = searched(CHART | {"infra/main.tf": RELEASE % attributes})
    assert "replicas" not in web_of(imported)
    assert [entry.path for entry in imported.inventory.of("unread")] == ["infra/main.tf"]


def test_only_the_root_of_production_is_deployed(searched):
    roots = {
        f"{name}/main.tf": RELEASE % f'set = [{{ name = "app.replicas", value = {len(name)} }}]'
        for name in ("dev", "prod")
    }
    assert replicas_of(searched(CHART | roots)) == (4, "prod/main.tf:4")


def test_what_is_not_drafted_is_named(searched):
    files = {"main.tf": WEB % ("", POD % "", "") + 'resource "kubectl_manifest" "more" { yaml_body = data.other.a.b }'}
    assert [entry.reason for entry in searched(files).inventory.of("unread")] == [
        "archlint can't tell which object 'more' creates"
    ]
    assert {entry.advice for entry in searched(files, "terraform").inventory.of("unread")} == {"use `--from auto`"}
