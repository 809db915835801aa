"""Who reaches whom, and what is only a client or a worker, in the forms that people write."""

from __future__ import annotations

import json

import pytest


@pytest.fixture
def composed(searched):
    def draft(services, files=()):
        return searched({"compose.yaml": json.dumps({"services": services}), **dict(files)}, "compose").finished.data

    return draft


def called(data):
    return [call["to"] for call in data["services"]["front"].get("calls", [])]


@pytest.mark.parametrize(
    ("stated", "calls"),
    [
        ({"environment": {"API_URL": "http://api:${API_PORT}/v1"}}, ["api"]),
        ({"environment": {"API_ADDR": "api:${API_PORT}"}}, ["api"]),
        ({"environment": {"DB_URL": "postgres://api:${PASSWORD}@localhost/shop"}}, []),
        ({"links": ["${BACK:-api}:back"]}, ["api"]),
    ],
)
def test_a_variable_does_not_hide_the_host(composed, stated, calls):
    assert called(composed({"front": {"image": "shop/front:1", **stated}, "api": {"image": "shop/api:1"}})) == calls


@pytest.mark.parametrize(
    ("text", "calls"),
    [
        ("proxy_pass http://api:${PORT};", ["api"]),
        ("reverse_proxy api:{$API}", ["api"]),
        ("set $app api; proxy_pass http://$app:8000;", ["api"]),
        ("set $area api; proxy_pass http://$app:8000;", []),
    ],
)
def test_variables_in_the_file_of_a_proxy(composed, text, calls):
    front = {"image": "nginx:1", "volumes": ["./site.conf:/etc/site.conf"]}
    assert called(composed({"front": front, "api": {"image": "shop/api:1"}}, {"site.conf": text})) == calls


@pytest.mark.parametrize(
    ("script", "restart", "section"),
    [
        ("while true; do pg_dump -h db -U postgres shop > /dump/shop; sleep 1d; done", "always", "jobs"),
        ("psql -h db -U postgres -f /shop.sql", "no", "jobs"),
        ("pg_dump -h db shop > /shop.sql; exec postgres", "always", "datastores"),
        ("curl -O files/shop.sql; /start.sh", "always", "datastores"),
    ],
)
def test_a_client_in_the_image_of_a_store(composed, script, restart, section):
    extra = {"image": "postgres:16", "restart": restart, "entrypoint": ["sh", "-c", script]}
    assert "extra" in composed({"db": {"image": "postgres:16"}, "extra": extra})[section]


@pytest.mark.parametrize(("names", "selected"), [(["http-metrics"], "none"), (["metrics", "http"], None)])
def test_a_port_for_metrics_brings_no_requests(searched, names, selected):
    labels = {"app": "mailer"}
    head = {"metadata": {"name": "mailer"}}
    ports = [{"name": name, "containerPort": 80 + at} for at, name in enumerate(names)]
    pod = {
        "metadata": {"labels": labels},
        "spec": {"containers": [{"name": "main", "image": "mailer:1", "ports": ports}]},
    }
    served = [{"name": name, "port": 80 + at} for at, name in enumerate(names)]
    files = {
        "pods.json": {"apiVersion": "apps/v1", "kind": "Deployment", **head, "spec": {"template": pod}},
        "service.json": {"apiVersion": "v1", "kind": "Service", **head, "spec": {"selector": labels, "ports": served}},
    }
    data = searched({name: json.dumps(item) for name, item in files.items()}, "kubernetes").finished.data
    assert data["services"]["mailer"]["scheduling"].get("selected") == selected
