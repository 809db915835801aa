"""Which Compose files of a searched repository are taken for production."""

from __future__ import annotations

import pytest

from archlint.cli.main import main
from archlint.importers.drafting.telemetry import is_telemetry
from archlint.importers.importing import SourceRequest, import_sources
from archlint.report.inventory import full_lines, what_was_not_read
from tests.support.deployments.compose import DEPLOYMENT, FOR_DEVELOPERS, WHOLE, replicas

BASE = "services:\n  app: {image: acme/app, ports: ['80:80']}\n"
LAYER = "services:\n  app: {restart: always, scale: 3}\n"


def paths(imported, role):
    return [entry.path for entry in imported.inventory.of(role)]


@pytest.mark.parametrize(
    "files",
    [
        {"compose.yaml": BASE, "compose.override.yaml": FOR_DEVELOPERS, "compose.production.yaml": LAYER},
        {"docker-compose.yml": FOR_DEVELOPERS, "docker-compose.prod.yml": WHOLE},
        {"local.yml": FOR_DEVELOPERS, "production.yml": WHOLE},
        {"docker-compose.yml": BASE, "docker/prod.yml": LAYER, "docker/dev.yml": FOR_DEVELOPERS},
        {"docker-compose.yml": FOR_DEVELOPERS, "docker/prod/compose.yaml": WHOLE, "docker/staging/compose.yaml": BASE},
        {"docker-compose.yml": FOR_DEVELOPERS, "deploy/docker-compose.yml": WHOLE},
        {"docker-compose.yml": FOR_DEVELOPERS, "deploy/stack.yml": WHOLE},
        {"docker-compose.yml": FOR_DEVELOPERS, "docker-stack.yml": WHOLE},
        {"compose.base.yml": BASE, "compose.dev.yml": FOR_DEVELOPERS, "compose.prod.yml": LAYER},
        {"compose.yaml": WHOLE, "compose.override.yaml": "services:\n  mail: {image: axllent/mailpit}\n"},
        {"compose.yaml": WHOLE, "tests/compose.prod.yaml": FOR_DEVELOPERS, "tools/x/compose.yaml": FOR_DEVELOPERS},
        {"a.yml": BASE, "b.yml": LAYER, "c.yml": FOR_DEVELOPERS, ".env.production": "COMPOSE_FILE=a.yml:b.yml\r\n"},
        {"compose.yaml": BASE, "compose.live.yaml": LAYER},
        {"compose.yaml": WHOLE, "compose/live-indexing.yml": "services:\n  app: {scale: 1}\n  more: {image: a}\n"},
        {"compose.yaml": FOR_DEVELOPERS, "k8s/app.yaml": DEPLOYMENT},
    ],
    ids=" ".join,
)
def test_production_is_found_by_its_usual_names(searched, files):
    assert replicas(searched(files)) == {"app": 3}


def test_a_command_in_the_repository_tells_a_layer_from_a_whole_project(searched):
    files = {"compose.yml": FOR_DEVELOPERS, "compose.prod.yml": WHOLE}
    script = "docker compose -f compose.yml \\\n  -f compose.prod.yml up -d\n"
    assert replicas(searched({**files, "deploy.sh": script})) == {"app": 3, "tool": 1}


def test_another_environment_is_taken_when_it_is_asked_for(searched):
    files = {"compose.yaml": BASE, "compose.prod.yaml": LAYER, "compose.staging.yaml": LAYER.replace("3", "2")}
    assert replicas(searched(files, environment="staging")) == {"app": 2}


def test_the_source_by_its_name_reads_what_compose_reads(searched):
    files = {"compose.yaml": BASE, "compose.override.yaml": FOR_DEVELOPERS, "compose.prod.yaml": LAYER}
    assert replicas(searched(files, "compose")) == {"app": 1, "tool": 1}


@pytest.mark.parametrize(
    ("service", "is_for_developers"),
    [
        ("{image: ghcr.io/shopify/toxiproxy}", True),
        ("{image: mailhog/mailhog, restart: always}", True),
        ("{image: localstack/localstack}", True),
        ("{image: app, command: python manage.py runserver}", True),
        ("{image: app, command: [npm, run, dev]}", True),
        ("{build: {context: ., target: development}}", True),
        ("{build: ./api, volumes: ['./api:/app']}", True),
        ("{image: app, environment: [RAILS_ENV=development]}", True),
        ("{image: postgres, environment: {POSTGRES_HOST_AUTH_METHOD: trust}}", True),
        ("{image: postgres, restart: always, environment: {POSTGRES_HOST_AUTH_METHOD: trust}}", False),
        ("{image: postgres, ports: ['127.0.0.1:5432:5432']}", False),
        ("{image: mailhog/mailhog, profiles: [dev]}", False),
        ("{build: ., volumes: ['./uploads:/app/uploads']}", False),
        ("{build: ./web, volumes: ['./web:/etc/web']}", False),
        ("{image: app, command: 'gunicorn ${OPTIONS:- --reload }'}", False),
        ("{image: app, environment: {NODE_ENV: '${MODE:-development}'}}", False),
    ],
)
def test_content_shows_that_a_file_is_for_developers(searched, service, is_for_developers):
    imported = searched({"compose.yaml": f"{BASE}  other: {service}\n"})
    assert paths(imported, "development") == ["compose.yaml"] * is_for_developers
    assert bool(imported.components) != is_for_developers


def test_beside_a_program_that_deploys_a_project_needs_an_application_that_it_keeps_running(searched):
    assert searched({"cdk.json": "{}", "compose.yaml": BASE}).components == 0
    assert searched({"compose.yaml": "services:\n  db: {image: postgres, restart: always}\n"}).components == 0
    assert replicas(searched({"compose.yaml": WHOLE})) == {"app": 3}


def test_each_part_of_a_repository_may_have_its_project(searched):
    files = {"apps/wiki/compose.yaml": WHOLE, "apps/chat/compose.yaml": WHOLE.replace("app:", "chat:")}
    assert replicas(searched(files)) == {"app": 3, "chat": 3}


def test_a_figure_stands_in_the_variables_of_production(searched):
    compose = "services:\n  app: {image: acme/app, scale: '${WEBS:-1}', restart: $RESTART}\n"
    imported = searched({"compose.yaml": compose, ".env": "DEBUG=true\nRESTART=no\n", ".env.production": "\nWEBS=4\n"})
    assert "replicas: 4  # from .env.production:2" in imported.text()
    assert "restart" not in imported.finished.data["services"]["app"]


def test_profiles_for_each_host_show_no_common_host(searched):
    services = {"web": "[web0, web1]", "db": "[store0]", "old": "[never]"}
    text = "services:\n" + "".join(f"  {name}: {{image: a, profiles: {on}}}\n" for name, on in services.items())
    imported = searched({"compose.prod.yaml": text})
    assert replicas(imported) == {"web": None}
    assert "compose-host" not in imported.text()


def test_paths_of_a_layer_start_from_the_folder_of_the_first_file(searched):
    layer = "services:\n  app: {env_file: app.env, depends_on: ['${STORE:-db}']}\n"
    base = f"{BASE}  cache: {{image: redis}}\n  db: {{image: postgres}}\n"
    searched({"a/compose.yaml": base, "b/more.yaml": layer, "a/app.env": "CACHE=redis://cache\n"})
    app = import_sources([SourceRequest("compose", ("a/compose.yaml", "b/more.yaml"))]).finished.data["services"]["app"]
    assert (app["calls"], app["depends_on"]) == ([{"to": "cache"}], [{"on": "db"}])


def test_a_mounted_project_is_no_configuration_and_a_variable_ends_an_address(searched):
    compose = """\
services:
  proxy: {image: nginx, volumes: ['./conf/nginx.conf:/etc/nginx/nginx.conf']}
  api: {image: acme/api, environment: [STORE_URL=http://files:7000]}
  files: {image: acme/files, volumes: ['.:/app'], labels: ['site=http://api:80']}
"""
    data = searched({"compose.yaml": compose, "conf/nginx.conf": "proxy_pass http://api:80$uri;"}).finished.data
    assert data["services"]["proxy"]["calls"] == [{"to": "api"}]
    assert "calls" not in data["services"]["files"]


def test_a_set_up_with_the_image_of_a_store_is_no_node_of_it(searched):
    compose = """\
services:
  certs: {image: 'elasticsearch:8', command: 'curl http://es:9200', healthcheck: {test: '[ -f /certs/ca ]'}}
  es: {image: 'elasticsearch:8'}
"""
    data = searched({"compose.yaml": compose}).finished.data
    assert (list(data["jobs"]), data["datastores"]["es"]["nodes"]) == (["certs"], 1)


@pytest.mark.parametrize(
    "name", ["DD_AGENT_HOST", "DD_TRACE_AGENT_URL", "SENTRY_DSN", "METRICS_SERVICE_HOST", "spring.zipkin.base-url"]
)
def test_variables_of_telemetry(name):
    assert is_telemetry(name)


@pytest.mark.parametrize("name", ["DD_WEB_HOST", "DD_DATABASE_URL", "SENTRY_REDIS_HOST", "METRICS_DB_HOST", "ADD_URL"])
def test_variables_that_only_begin_as_those_of_telemetry(name):
    assert not is_telemetry(name)


SITE = {"tools/player/vercel.json": "{}"}


@pytest.mark.parametrize(
    ("service", "others", "is_production"),
    [
        ("app: {image: acme/app}", SITE, True),
        ("app: {build: .}", {"site/netlify.toml": "", "edge/wrangler.toml": ""}, True),
        ("app: {image: acme/app}", {"site.yml": "- hosts: all\n"}, True),
        ("app: {image: acme/app}", {"vercel.json": "{}"}, False),
        ("app: {image: acme/app}", {"deploy/vercel.json": "{}"}, False),
        ("app: {image: acme/app}", {".chalice/config.json": "{}"}, False),
        ("app: {image: acme/app}", {"cloud/cdk.json": "{}"}, False),
        ("app: {image: acme/app}", SITE | {"Procfile": "web: gunicorn app\n"}, False),
        ("app: {image: acme/app}", SITE | {"deploy.sh": "gcloud run deploy app\n"}, False),
        ("app: {image: acme/app}", {"hook/zappa_settings.json": "{}", "appspec.yml": "os: linux\n"}, False),
        ("app: {build: tools/player}", SITE, False),
        ("app: {build: {dockerfile: tools/player/Dockerfile}}", SITE, False),
        ("app: {image: node, volumes: ['./tools/player:/app']}", SITE, False),
        ("player: {image: acme/player}", SITE, False),
        ("admin: {image: adminer}", SITE, False),
    ],
)
def test_an_unread_deployment_replaces_a_project_only_if_it_may_run_its_code(searched, service, others, is_production):
    imported = searched({"compose.yaml": f"services:\n  db: {{image: postgres}}\n  {service}\n", **others})
    assert ("compose.yaml" in paths(imported, "deploys")) == is_production


def test_the_file_named_for_development_is_not_offered_as_production(searched, archlint):
    searched({"vercel.json": "{}", "compose.yml": BASE, "compose-dev.yml": BASE, "compose.override.yml": BASE})
    assert "If compose.yml deploys to production, list it" in archlint("check", "--from", "auto", ".").out


RELEASED = "{image: 'acme/app:4.2', restart: always}"
MOCK = "  login: {image: acme/mock-login}\n"
MAIL = "  mail: {image: axllent/mailpit}\n"
USES_MOCK = "{image: 'acme/app:4.2', restart: always, environment: {LOGIN_URL: 'http://login:80'}}"
IS_MOCK = "'login' is a stand-in for another service"


@pytest.mark.parametrize(
    ("app", "tools", "neighbour", "sign"),
    [
        (RELEASED, MOCK, "", None),
        (RELEASED, MAIL, "", None),
        (RELEASED, MOCK + MAIL, "", IS_MOCK),
        (RELEASED, MOCK + MAIL, "compose.development.yml", None),
        (RELEASED, MOCK + MAIL, "compose.test.yml", IS_MOCK),
        (USES_MOCK, MOCK, "", IS_MOCK),
        (USES_MOCK, MOCK, "compose.local.yml", None),
        ("{build: ., restart: always}", MOCK, "", IS_MOCK),
        ("{build: ., restart: always}", MOCK, "compose.dev.yml", None),
        ("{build: .}", MOCK, "compose.dev.yml", IS_MOCK),
        ("{image: 'acme/app:latest', restart: always}", MOCK, "", IS_MOCK),
        ("{image: 'postgres:17', restart: always}", MOCK, "compose.dev.yml", IS_MOCK),
        ("{image: 'quay.io/keycloak/keycloak:26.0', restart: always}", MOCK, "", IS_MOCK),
        (RELEASED, "  ide: {image: 'mcr.microsoft.com/devcontainers/go:1'}\n", "", "'ide' is built for development"),
        (
            "{image: 'acme/app:4.2', restart: always, command: npm run dev}",
            MOCK,
            "compose.dev.yml",
            "'app' runs a development server",
        ),
    ],
)
def test_tools_are_weighed_against_the_signs_of_production(searched, app, tools, neighbour, sign):
    files = {"compose.yaml": f"services:\n  app: {app}\n  db: {{image: postgres}}\n{tools}"}
    if neighbour:
        files[neighbour] = "services:\n  app: {restart: 'no'}\n"
    imported = searched(files)
    assert bool(imported.components) == (sign is None)
    for lines in (what_was_not_read(imported.inventory), full_lines(imported.inventory)):
        reasons = [line for line in lines if "for development, because" in line]
        assert reasons == [f"compose.yaml seems to be for development, because {sign}."] * bool(sign)


def test_the_error_for_a_folder_without_components_names_the_sign(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "compose.yaml").write_text(BASE + MOCK)
    assert main(["check", "--from", "auto", "."]) == 2
    assert IS_MOCK in "".join(capsys.readouterr())


MOUNTED = "services:\n  web: {image: 'node:22', volumes: ['.:/app'], command: npm run dev}\n"
BUILT = "services:\n  web: {build: ., volumes: ['./src:/app/src'], command: npm run dev}\n"
MAILING = "services:\n  web: {build: ., environment: [SMTP_HOST=mail]}\n  mail: {image: axllent/mailpit}\n"
STARTED = "services:\n  web: {command: npm start}\n"
REPLACED = "services:\n  web: {command: npm start, volumes: !reset []}\n"
MACHINE = 'resource "aws_instance" "host" {\n  instance_type = "t3.large"\n}\n'


@pytest.mark.parametrize(
    ("base", "override", "others", "is_production"),
    [
        (MOUNTED, STARTED, {"k8s/app.yaml": DEPLOYMENT}, False),
        (BUILT, STARTED, {"k8s/app.yaml": DEPLOYMENT}, False),
        (MAILING, STARTED, {"k8s/app.yaml": DEPLOYMENT}, False),
        (MOUNTED, "services:\n  web: {volumes: !reset []}\n", {"k8s/app.yaml": DEPLOYMENT}, False),
        (MOUNTED, REPLACED, {"k8s/app.yaml": DEPLOYMENT}, True),
        (BUILT, REPLACED, {"k8s/app.yaml": DEPLOYMENT}, True),
        (MAILING, "services:\n  web: {restart: always}\n", {"k8s/app.yaml": DEPLOYMENT}, True),
        (MOUNTED, STARTED, {}, True),
        (MOUNTED, STARTED, {"infra/main.tf": MACHINE}, True),
    ],
)
def test_the_merged_content_outweighs_a_name_for_production(searched, base, override, others, is_production):
    imported = searched({"compose.yml": base, "compose.prod.yml": override, **others})
    assert ("web" in replicas(imported)) == is_production
    assert ("compose.prod.yml" in paths(imported, "development")) != is_production
