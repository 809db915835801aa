"""Kamal, Cloud Foundry and Fly.io."""

from __future__ import annotations

from unittest.mock import ANY

import pytest

from archlint.importers.importing import SourceRequest, import_sources

KAMAL = """\
<% require "dotenv" %>
service: shop
image: acme/shop
servers:
  web: [10.0.0.1]
  jobs: {hosts: [10.0.0.1], cmd: bin/jobs, options: {memory: 2g}}
env:
  clear: {REDIS_URL: "redis://shop-cache:6379", RELEASE: "<%= ENV['RELEASE'] %>"}
  secret: [DATABASE_URL]
accessories:
  db: {image: "postgres:16", host: 10.0.0.9}
  cache: {image: "redis:7", roles: [jobs], cmd: redis-server --appendonly yes}
"""
MANIFEST = """\
applications:
  - name: news-((space))
    instances: 1
    memory: 512M
    routes: [{route: news.example.org}]
    services: [news-postgres, {name: news-keys}]
    env: {SEARCH_URL: "http://search.apps.internal:8080", OWN_URL: "https://news.example.org"}
    processes:
      - {type: web, instances: ((webs)), health-check-type: http, health-check-invocation-timeout: 5}
      - {type: worker, instances: ((workers))}
      - {type: clock, instances: 0}
  - {name: search, buildpacks: [go_buildpack], routes: [{route: search.apps.internal}]}
"""
FLY = """\
app = "stall"
kill_timeout = 30

[processes]
web = "bin/web"
worker = "bin/work"

[env]
CACHE_URL = "redis://stall-cache.internal:6379"

[http_service]
processes = ["web"]
auto_stop_machines = "stop"
min_machines_running = 2

[[http_service.checks]]
interval = "15s"
timeout = 2000

[[vm]]
memory = "1gb"

[[vm]]
processes = ["worker"]
memory = 512

[mounts]
source = "data"
destination = "/data"
processes = ["worker"]
"""


def roles(imported):
    return {entry.path: entry.role for entry in imported.inventory.entries}


def test_kamal_runs_one_container_of_each_role_on_each_of_its_hosts(searched):
    data = searched({"config/deploy.yml": KAMAL}).finished.data
    assert data["services"]["shop-jobs"] == {
        "replicas": 1,
        "domains": {"host": "10.0.0.1"},
        "restart": "always",
        "memory": {"limit": "2GiB"},
        "calls": [{"to": "shop-cache"}],
        "depends_on": [{"on": "shop-db"}],
        "origins": {"calls[shop-cache].to": "estimated from an address, by config/deploy.yml:8"},
    }
    assert data["datastores"]["shop-db"]["disk"] == {"persistent": False}
    assert data["caches"]["shop-cache"]["domains"] == {"host": "10.0.0.1"}
    assert data["caches"]["shop-cache"]["settings"] == {"appendonly": "yes"}
    assert list(data["flows"]) == ["use-shop-web"]


@pytest.mark.parametrize(("environment", "count"), [(None, 2), ("staging", 3)])
def test_a_destination_of_kamal_lies_over_the_base(searched, environment, count):
    files = {
        "config/deploy.yml": KAMAL,
        "config/deploy.production.yml": "servers:\n  web:\n    - a.internal\n    - b.internal: canary\n",
        "config/deploy.staging.yml": "servers:\n  web: [a, b, c]\n",
    }
    text = searched(files, environment=environment).text()
    assert f"replicas: {count}  # from config/deploy.{environment or 'production'}.yml:2" in text


@pytest.mark.parametrize("hosts", ["<%= hosts.to_json %>", "[10.0.0.1, <%= ENV['MORE'] %>]"])
def test_hosts_that_erb_chooses_are_not_counted(searched, hosts):
    web = searched({"config/deploy.yml": KAMAL.replace("[10.0.0.1]", hosts, 1)}).finished.data["services"]["shop-web"]
    assert not {"replicas", "domains"} & set(web)


def test_the_file_that_kamal_generates_deploys_nothing(searched):
    imported = searched({"config/deploy.yml": KAMAL.replace("10.0.0.1", "192.168.0.1")})
    assert (imported.components, roles(imported)) == (0, {"config/deploy.yml": "examples"})


def test_cloud_foundry_takes_the_variables_of_production(searched):
    variables = "space: {}\nwebs: {}\nworkers: 4\n"
    files = {"vars/prod.yml": variables.format("prod", 3), "vars/dev.yml": variables.format("dev", 1)}
    imported = searched({"manifest.yml": MANIFEST, **files})
    data = imported.finished.data
    assert {name: spec["replicas"] for name, spec in data["services"].items()} == {
        "news-prod": 3, "news-prod-worker": 4, "search": 1,
    }  # fmt: skip
    assert "replicas: 3  # from vars/prod.yml:2" in imported.text()
    assert data["services"]["news-prod"]["health_check"] == [{"kind": "liveness", "timeout": "5s"}]
    assert data["services"]["news-prod-worker"]["calls"] == [{"to": "search"}]
    assert data["datastores"] == {"news-postgres": {"technology": "postgresql"}}
    assert list(data["flows"]) == ["use-news-prod"]
    assert sum("news-keys" in remark.message for remark in imported.remarks) == 1


def test_instances_without_a_value_are_unknown_until_a_file_is_given(searched):
    imported = searched({"manifest.yml": MANIFEST, "numbers.txt": "webs: 5\nworkers: 2\n"})
    assert "replicas" not in imported.finished.data["services"]["news"]
    assert imported.inventory.of("unread")
    assert searched({}, var_files=("numbers.txt",)).finished.data["services"]["news"]["replicas"] == 5


def test_an_application_is_read_from_one_manifest(searched):
    manifest = "applications: [{{name: api, instances: {}}}]"
    files = {"manifest-feature.yml": manifest.format(1), "manifest-prod.yml": manifest.format(6)}
    imported = searched(files)
    assert imported.finished.data["services"]["api"]["replicas"] == 6
    assert roles(imported)["manifest-feature.yml"] == "unused"


@pytest.mark.parametrize("text", [FLY, "\ufeff" + FLY.replace("\n", "\r\n")], ids=["plain", "windows"])
def test_fly_has_a_service_for_each_process_group(searched, text):
    cache = 'app = "stall-cache"\n[build]\nimage = "redis:7"\n'
    imported = searched({"fly.production.toml": text, "fly.toml": 'app = "stall-dev"', "cache/fly.toml": cache})
    shared = {"deploy": {"drain": "30s"}, "calls": [{"to": "stall-cache"}], "origins": {"calls[stall-cache].to": ANY}}
    assert imported.finished.data["services"] == {
        "stall-web": {
            "replicas": {"min": 2},
            "memory": {"limit": "1GiB"},
            "health_check": [{"kind": "readiness", "interval": "15s", "timeout": "2s"}],
            **shared,
        },
        "stall-worker": {"memory": {"limit": "512MiB"}, "stateful": True, **shared},
    }
    assert "# from fly.production.toml:14" in imported.text()


@pytest.mark.parametrize("change", [("= 2\n", "= 1\n"), ('"stop"', '"off"')])
def test_a_minimum_of_running_machines_does_not_always_count_them(searched, change):
    assert "replicas" not in searched({"fly.toml": FLY.replace(*change)}).finished.data["services"]["stall-web"]


@pytest.mark.parametrize(
    ("name", "text"), [("fly.toml", "app = = hunter2"), ("config/deploy.yml", "service: [<%= hunter2 %>\n  x: y: z")]
)
def test_a_file_that_does_not_parse_is_unread(searched, name, text):
    imported = searched({name: text})
    assert roles(imported) == {name: "unread"}
    assert "hunter2" not in str(imported.inventory)


@pytest.mark.parametrize(
    ("source", "name", "text"),
    [("kamal", "deploy.yml", KAMAL), ("cloud-foundry", "app.yml", MANIFEST), ("fly", "fly.toml", FLY)],
)
def test_a_file_can_be_named(searched, source, name, text):
    searched({name: text})
    for asked in (source, "auto"):
        imported = import_sources([SourceRequest(asked, (name,))])
        assert (imported.errors, list(imported.sources)) == ((), [source])


def copies(*names, more=""):
    text = "applications:\n- name: shop-{0}\n  path: src\n  instances: 2\n  memory: 1G\n  stack: cflinuxfs4\n"
    return {f"ops/manifest-{name}.yml": text.format(name) + more for name in names}


@pytest.mark.parametrize(
    ("files", "environment", "expected"),
    [
        (copies("staging", "production"), None, ["shop-production"]),
        (copies("staging", "production"), "staging", ["shop-staging"]),
        (copies("prod") | copies("worker", more="  command: work\n"), None, ["shop-prod", "shop-worker"]),
        (copies("prod", "sandbox-template"), None, ["shop-prod"]),
        (copies("api", "web"), None, ["shop-api", "shop-web"]),
    ],
)
def test_manifests_side_by_side_are_environments_or_applications(searched, files, environment, expected):
    assert sorted(searched(files, environment=environment).finished.data["services"]) == expected
