"""What users reach is the entry of a flow; an objective on the command line answers the first question."""

import pytest

from archlint.importers.importing import SourceRequest, import_sources

COMPOSE = """\
services:
  proxy: {image: "nginx:1.27", ports: ["443:443"], depends_on: [web]}
  web: {build: ., ports: ["8080:8080"], environment: {API_URL: "http://api:8080"}}
  api:
    build: .
    environment: {DATABASE_URL: "postgres://db/app"}
    depends_on: {db: {condition: service_healthy}, migrate: {condition: service_completed_successfully}, mailer: {}}
  mailer: {build: .}
  migrate: {build: ., command: migrate}
  db: {image: "postgres:16", ports: ["5432:5432"]}
  adminer: {image: adminer, ports: ["8081:8080"], depends_on: [db]}
"""


@pytest.fixture
def drafted(tmp_path):
    def draft(text, **options):
        (tmp_path / "compose.yaml").write_text(text)
        return import_sources([SourceRequest("compose", (str(tmp_path),))], **options)

    return draft


def test_the_outermost_published_service_is_the_entry(drafted):
    assert drafted(COMPOSE).finished.data["flows"] == {"use-proxy": {"entry": "proxy"}}


def test_an_objective_is_promised_for_each_entry(drafted):
    two = COMPOSE + '  shop: {build: ., ports: ["80:80"], depends_on: [mailer]}\n'
    flows = drafted(two, objective="99.9%").finished.data["flows"]
    assert flows == {f"use-{name}": {"entry": name, "slo": {"availability": "99.9%"}} for name in ("proxy", "shop")}


def test_without_a_published_port_what_nothing_calls_is_the_entry(drafted):
    text = "services:\n  web: {build: ., depends_on: [api]}\n  api: {build: .}\n"
    assert "flows" not in drafted(text).finished.data
    assert list(drafted(text, objective="99%").finished.data["flows"]) == ["use-web"]


def test_what_is_started_first_is_used_unless_it_ends(drafted):
    services = drafted(COMPOSE).finished.data["services"]
    assert services["proxy"]["calls"] == [{"to": "web"}]
    assert {"to": "mailer"} in services["api"]["calls"]
    assert services["api"]["depends_on"] == [{"on": "db", "phase": "startup"}, {"on": "migrate", "phase": "startup"}]


def test_an_entry_that_reaches_nothing_is_told(drafted):
    imported = drafted('services:\n  web: {build: ., ports: ["80:80"]}\n  api: {build: .}\n')
    assert any(
        "'web' serves users, but the files don't show what it calls" in str(remark) for remark in imported.remarks
    )


def test_a_comparison_with_a_manifest_has_no_flows(drafted):
    assert "flows" not in drafted(COMPOSE, flows=False).finished.data


def test_workers_are_no_way_in(drafted):
    """None publishes a port: the site is what users ask, and not what works behind it and waits for it."""
    text = """\
services:
  site: {image: site, depends_on: [db], healthcheck: {test: "curl -f http://localhost:8080/login"}}
  site-worker: {image: site, depends_on: [site], command: manage.py rqworker}
  housekeeping: {image: site, depends_on: [site], healthcheck: {test: "ps -aux | grep -q housekeeping"}}
  db: {image: "postgres:16"}
"""
    assert list(drafted(text, objective="99%").finished.data["flows"]) == ["use-site"]


def test_a_variable_of_a_proxy_without_a_value_opens_nothing(drafted):
    text = """\
services:
  web: {image: app, ports: ["80:80"], environment: {VIRTUAL_HOST: }, depends_on: [db]}
  backup: {image: app, environment: {VIRTUAL_HOST: }, depends_on: [db]}
  db: {image: "postgres:16"}
"""
    assert list(drafted(text).finished.data["flows"]) == ["use-web"]


def test_a_worker_whose_port_only_its_host_reaches_is_no_way_in(drafted):
    text = """\
services:
  shop: {image: shop, ports: ["3000:3000"], depends_on: [db]}
  shop-worker: {image: shop-worker, ports: ["127.0.0.1:3030:3030"], depends_on: [db]}
  db: {image: "postgres:16"}
"""
    assert list(drafted(text).finished.data["flows"]) == ["use-shop"]
    assert list(drafted(text.replace("127.0.0.1:", "")).finished.data["flows"]) == ["use-shop", "use-shop-worker"]


DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: %s}
spec:
  template:
    metadata: {labels: {app: %s}}
    spec: {containers: [{name: main, image: acme/app, env: [{name: REPO_URL, value: "http://repo:80"}]}]}
---
"""
SERVICE = """\
apiVersion: v1
kind: Service
metadata: {name: %s}
spec: {selector: {app: %s}, ports: [{name: %s, port: 80}]}
---
"""


def test_controllers_whose_services_serve_metrics_alone_are_no_way_in(tmp_path):
    names = ("ui", "http"), ("controller", "http-metrics"), ("repo", "server")
    text = "".join(DEPLOYMENT % (name, name) + SERVICE % (name, name, port) for name, port in names)
    (tmp_path / "all.yaml").write_text(text)
    data = import_sources([SourceRequest("kubernetes", (str(tmp_path),))], objective="99%").finished.data
    assert list(data["flows"]) == ["use-ui"]


EXPOSED = """\
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec: {template: {metadata: {labels: {app: NAME}}, spec: {containers: [{name: main, %s}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: NAME}
spec: {type: NodePort, selector: {app: NAME}, ports: [{port: 80}]}
"""


def of_containers(folder, **containers):
    (folder / "all.yaml").write_text("".join(EXPOSED.replace("NAME", name) % one for name, one in containers.items()))
    return import_sources([SourceRequest("kubernetes", (str(folder),))]).finished.data


def test_a_tool_is_known_by_its_image_and_is_an_entry_only_alone(tmp_path):
    assert list(of_containers(tmp_path, shop="image: shop", mail="image: axllent/mailpit")["flows"]) == ["use-shop"]
    assert list(of_containers(tmp_path, mail="image: axllent/mailpit")["flows"]) == ["use-mail"]


def test_no_request_waits_for_exported_metrics(tmp_path):
    shop = "image: shop, env: [{name: MANAGEMENT_METRICS_EXPORT_ATLAS_URI, value: 'http://atlas'}]"
    (call,) = of_containers(tmp_path, shop=shop, atlas="image: atlas")["services"]["shop"]["calls"]
    assert call["required"] is False


@pytest.mark.parametrize(
    ("container", "section"),
    [
        ("image: postgres-for-insights", "datastores"),
        ("image: admin-postgres, volumeMounts: [{mountPath: /var/lib/postgresql/data}]", "datastores"),
        ("image: postgres-proxy", "services"),
    ],
)
def test_a_renamed_store_is_no_service(tmp_path, container, section):
    assert "books" in of_containers(tmp_path, books=container + ", ports: [{containerPort: 5432}]")[section]


def flows_of_cluster(folder, text):
    (folder / "all.yaml").write_text(text)
    return sorted(import_sources([SourceRequest("kubernetes", (str(folder),))], objective="99%").finished.data["flows"])


def test_an_agent_of_each_node_is_no_way_in(tmp_path):
    agent, *others = (DEPLOYMENT % (name, name) + SERVICE % (name, name, "http") for name in ("guard", "ui", "repo"))
    text = agent.replace("Deployment", "DaemonSet") + "".join(others)
    assert flows_of_cluster(tmp_path, text) == ["use-guard", "use-ui"]
    assert flows_of_cluster(tmp_path, text.replace("{containers", "{hostPID: true, containers", 1)) == ["use-ui"]


def test_a_node_port_does_not_hide_what_has_a_balancer(tmp_path):
    till = EXPOSED.replace("NAME", "till") % "image: till, env: [{name: SHOP_URL, value: 'http://shop'}]"
    shop = EXPOSED.replace("NAME", "shop").replace("NodePort", "LoadBalancer") % "image: shop"
    assert flows_of_cluster(tmp_path, till + shop) == ["use-shop", "use-till"]


@pytest.mark.parametrize(
    ("stated", "section"),
    [
        ("command: ./generate-keys.sh", "jobs"),
        ("command: alembic upgrade head", "jobs"),
        ("command: sh -c 'sleep 5 && rails db:migrate'", "jobs"),
        ("build: {dockerfile: Dockerfile.upgrade}", "jobs"),
        ("command: sh -c 'rails db:migrate && puma'", "services"),
        ('command: [bash, -c, "flask db upgrade\\ngunicorn app"]', "services"),
        ("command: ./migrate-and-run.sh", "services"),
        ("entrypoint: ./migrate.sh, command: puma", "services"),
        ("command: app --migrate", "services"),
        ("command: ./generate.sh, restart: always", "services"),
    ],
)
def test_a_container_whose_last_command_is_a_task_is_a_job(drafted, stated, section):
    assert "app" in drafted(f"services:\n  app: {{image: app, {stated}}}\n").finished.data[section]
