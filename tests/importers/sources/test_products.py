"""An image that the repository builds is a known product only if more than its name shows that."""

import pytest
import yaml

from archlint.importers.drafting.technologies import BuiltImage, Names, is_for_operators, names_of_built

pytestmark = pytest.mark.tier("ci")

APPLICATION = 'FROM golang:1.24 AS build\nFROM scratch\nCOPY --from=build /app /app\nCMD ["/app"]\n'
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: app}}
spec:
  selector: {{matchLabels: {{app: app}}}}
  template:
    metadata: {{labels: {{app: app}}}}
    spec: {{containers: [{{name: app, image: "{image}"}}]}}
"""
SKAFFOLD = "apiVersion: skaffold/v4beta6\nkind: Config\nbuild: {artifacts: [{image: acme/kafka, context: x}]}\n"


@pytest.fixture
def technology(run_on_files):
    def of_component(files, name):
        draft = yaml.safe_load(run_on_files(files, "import", "auto", "."))
        (component,) = (draft[key][name] for key in ("services", "datastores", "caches", "brokers") if key in draft)
        return (component or {}).get("technology")

    return of_component


@pytest.mark.parametrize(
    ("name", "keys", "dockerfile", "expected"),
    [
        ("app", "image: acme/kafka:1.4", APPLICATION, None),
        ("envoy", "image: acme/envoy", APPLICATION, None),
        ("redis", "user: app", APPLICATION, None),
        ("app", "image: acme/nginx", "FROM nginx AS docs\nFROM alpine\nCMD ./run\n", None),
        ("app", "image: acme/postgres:1.4", "FROM postgres:16\n", "postgresql@16"),
        ("app", "image: acme/envoy", "FROM node:22 AS build\nFROM nginx\n", "nginx"),
        ("redis", "user: app", 'FROM debian\nCMD ["redis-server"]\n', "redis"),
        ("app", "image: acme/mariadb, expose: [3306]", "FROM debian\n", "mariadb"),
    ],
)
def test_a_compose_build_needs_evidence(technology, name, keys, dockerfile, expected):
    compose = f"services:\n  {name}: {{build: ./x, restart: always, {keys}}}\n"
    assert technology({"compose.yaml": compose, "x/Dockerfile": dockerfile}, name) == expected


@pytest.mark.parametrize(
    ("image", "build", "expected"),
    [
        ("acme/kafka:3.9", {"skaffold.yaml": SKAFFOLD, "x/Dockerfile": APPLICATION}, None),
        ("acme/kafka:3.9", {"skaffold.yaml": SKAFFOLD, "x/Dockerfile": "FROM apache/kafka:4.0\n"}, "kafka@4.0"),
        ("apache/kafka:3.9", {"skaffold.yaml": SKAFFOLD, "x/Dockerfile": APPLICATION}, "kafka@3.9"),
        ("ghcr.io/acme/redis:7", {"redis/Dockerfile": APPLICATION, "redis/go.mod": "module redis\n"}, None),
        ("redis:7", {"redis/Dockerfile": APPLICATION, "redis/go.mod": "module redis\n"}, "redis@7"),
        ("registry.acme.example/redis:7", {}, "redis@7"),
    ],
)
def test_a_kubernetes_image_needs_evidence_only_if_it_is_built_here(technology, image, build, expected):
    assert technology({"app.yaml": DEPLOYMENT.format(image=image), **build}, "app") == expected


@pytest.mark.parametrize(
    ("name", "base", "command", "is_tool"),
    [
        ("tempo", "python:3.13", [], False),
        ("flower", "python:3.13", [], False),
        ("flower", "python:3.13", ["/start-flower"], True),
        ("grafana", "grafana/grafana:12.0", [], True),
        ("orders-exporter", "python:3.13", [], True),
    ],
)
def test_a_built_image_is_a_tool_only_with_evidence(name, base, command, is_tool):
    names = names_of_built(Names(name, f"acme/{name}"), BuiltImage(base, has_own_code=True), command, [])
    assert is_for_operators(names.workload, names.image) == is_tool
