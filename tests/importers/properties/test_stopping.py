"""How an instance stops, starts and is probed. What shells do with the stop signal was tried with each as process 1."""

from __future__ import annotations

import datetime
import json

import pytest

from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest
from archlint.queries.drafted import check_from
from archlint.testing import lint

GEMS = {"Gemfile.lock": "GEM\n  specs:\n    rails (7.1.3)\n    puma (6.4.2)\n    sidekiq (7.2.0)\n"}
SPRING = {"build.gradle": 'implementation("a:spring-boot-starter-web")\nimplementation("a:spring-boot-starter-jdbc")\n'}
COMPOSE = {"compose.yaml": "services:\n  web: {build: ., restart: always, ports: ['80:80']}\n"}
PORT = {"ports": [{"containerPort": 80}]}
NGINX = {"name": "nginx", "image": "nginx:1.27", **PORT}


@pytest.fixture
def warned(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def warnings(files, code):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        report, imported = check_from(
            [SourceRequest("auto", (".",))], Request(paths=(".",), today=datetime.date(2026, 11, 20))
        )
        assert (imported.errors, report.faults) == ((), ())
        assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
        return [finding for finding in report.findings if finding.code == code and finding.severity.label != "info"]

    return warnings


def image(command, base="ruby:3.3-alpine"):
    return {"Dockerfile": f"FROM {base}\nWORKDIR /app\nCOPY . .\n{command}\n"}


def script(text, start='CMD ["./run.sh"]'):
    return image(start) | {"run.sh": f"#!/bin/sh\nset -e\n{text}\n"}


def node(source, base):
    package = json.dumps({"scripts": {"start": "node app.js"}, "dependencies": {"express": "5.1.0"}})
    return image('CMD ["npm", "start"]', base) | {"package.json": package, "app.js": source}


def hook(command):
    return {"lifecycle": {"preStop": {"exec": {"command": ["sh", "-c", command]}}}}


def pod(main, *others, annotations=None, **spec):
    containers = [{"name": "web", "image": "registry.example.com/web:1", **main}, *others]
    template = {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": containers}}
    objects = [
        ("apps/v1", "Deployment", {"replicas": 3, "template": template, **spec}),
        ("v1", "Service", {"selector": {"app": "web"}, "ports": [{"port": 80}]}),
        ("networking.k8s.io/v1", "Ingress", {"defaultBackend": {"service": {"name": "web"}}}),
    ]
    metadata = json.dumps({"name": "web", "annotations": annotations or {}})
    texts = (
        f"apiVersion: {api}\nkind: {kind}\nmetadata: {metadata}\nspec: {json.dumps(own)}\n"
        for api, kind, own in objects
    )
    return {"deploy/web.yaml": "---\n".join(texts)}


@pytest.mark.parametrize(("switch", "fires"), [("", True), ("management.health.db.enabled=false", False)])
def test_the_health_of_spring_asks_the_database_unless_that_is_turned_off(searched, switch, fires):
    main = {**PORT, "livenessProbe": {"httpGet": {"path": "/actuator/health", "port": 80}}}
    files = SPRING | image('CMD ["java", "-jar", "a.jar"]') | {"src/main/resources/application.properties": switch}
    assert ("deep: true" in searched(files | pod(main)).text()) is fires


@pytest.mark.parametrize(("between", "fires"), [("&&", True), ("||", False)])
def test_a_sleep_that_stands_in_for_another_is_not_added(warned, between, fires):
    assert bool(warned(pod(hook(f"sleep 20 {between} /bin/sleep 20")), "OPS096")) is fires


def ecs(container=None, service="", probe='path = "/up"'):
    containers = json.dumps([{"name": "web", "image": "registry.example.com/web:1", **(container or {})}])
    text = f"""
resource "aws_ecs_task_definition" "web" {{
  container_definitions = jsonencode({containers})
}}
resource "aws_lb_target_group" "web" {{
  health_check {{
    interval = 10
    unhealthy_threshold = 2
    {probe}
  }}
}}
resource "aws_ecs_service" "web" {{
  name = "web"
  desired_count = 2
  task_definition = aws_ecs_task_definition.web.arn
  load_balancer {{ target_group_arn = aws_lb_target_group.web.arn }}
  {service}
}}
"""
    return {"main.tf": text}


HANDLER = "process.on('SIGTERM', () => server.close())"
GO = {"go.mod": "module shop\n", "main.go": "signal.Notify(stop, syscall.SIGTERM)"}
SIGNALS = {
    "script": (script("bundle exec puma"), "run.sh:3"),
    "exec": (script("exec bundle exec puma"), None),
    "exec with a variable": (script("PORT=80 exec puma"), None),
    "exec into a pipe": (script("exec puma | tee log"), "run.sh:3"),
    "background": (script("puma &\nwait"), "run.sh:3"),
    "trap": (script("trap 'kill $pid' TERM\npuma &\npid=$!\nwait"), None),
    "arguments": (script('"$@"', 'ENTRYPOINT ["./run.sh"]\nCMD ["puma"]'), "run.sh:3"),
    "arguments with exec": (script('exec "$@"', 'ENTRYPOINT ["./run.sh"]\nCMD ["puma"]'), None),
    "tini": (script("puma", 'CMD ["tini", "--", "./run.sh"]'), "run.sh:3"),
    "tini for the group": (script("puma", 'CMD ["tini", "-g", "--", "./run.sh"]'), None),
    "dumb-init": (script("puma", 'CMD ["/usr/bin/dumb-init", "./run.sh"]'), None),
    "something else lasts": (script("puma -d\nexec supervisord"), None),
    "an unknown program": (script("./serve"), None),
    "shell form of Debian": (image("CMD rails db:prepare && puma", "ruby:3.3-slim"), "Dockerfile:4"),
    "shell form around a script": (script("exec puma") | image("CMD ./run.sh", "ruby:3.3-bookworm"), "Dockerfile:4"),
    "shell form of Alpine": (image("CMD rails db:prepare && puma"), None),
    "shell form of an unknown base": (image("CMD puma", "registry.example.com/base:1"), None),
    "shell form of Bash": (image('SHELL ["/bin/bash", "-c"]\nCMD puma', "ruby:3.3"), None),
    "npm of Debian": (node(HANDLER, "node:22"), "package.json:1"),
    "npm of Alpine": (node(HANDLER, "node:22-alpine"), None),
    "no handler": (node("app.listen(80)", "node:22"), None),
    "Go with a handler": (script("/app/server") | GO, "run.sh:3"),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", SIGNALS)
def test_the_stop_signal(warned, name):
    files, place = SIGNALS[name]
    assert [f"{one.file}:{one.place.line}" for one in warned(COMPOSE | files, "OPS110")] == ([place] if place else [])


SIDEKIQ, PUMA, JAVA = (image(f"CMD {json.dumps(words.split())}") for words in ("sidekiq", "puma", "java -jar a.jar"))
CELERY = image('CMD ["celery", "worker", "--time-limit", "600"]') | {
    "requirements.txt": "celery==5.4.0",
    "app.py": "from celery import Celery\napp = Celery()",
}
KAMAL = {"config/deploy.yml": "service: shop\nimage: shop/web\nservers:\n  web: {hosts: [10.1.2.3], cmd: puma}\n"}
PHASE = {"src/main/resources/application.properties": "spring.lifecycle.timeout-per-shutdown-phase=45s"}
DATABASE = {"environment": [{"name": "SPRING_DATASOURCE_URL", "value": "jdbc:postgresql://db.example.com/shop"}]}
DATABASE_DRIVER = {"build.gradle": SPRING["build.gradle"] + 'implementation("a:postgresql")\n'}
ASKS = {"httpGet": {"path": "/up", "port": 80}}
PING = {"exec": {"command": ["sh", "-c", "celery -A shop inspect ping"]}}
KEEPS_ALL = {"rollingUpdate": {"maxUnavailable": 0}}
SWARM = {
    "compose.yaml": "services:\n  web: {build: ., ports: ['80:80'], deploy: {update_config: {order: start-first}}}"
}
SEARCH = {"ports": [{"containerPort": 9200}]}
WEB_APP = """resource "azurerm_linux_web_app" "web" {
  site_config {
    application_stack { python_version = "3.8" }
  }
}"""
REMOTE_NGINX = "https://raw.githubusercontent.com/kubernetes/ingress-nginx/main/deploy/static/provider/aws/deploy.yaml"
INSTALLS = (
    "- hosts: all\n  tasks:\n  - kubernetes.core.helm: {name: edge, chart_ref: ingress-nginx/ingress-nginx, state: %s}"
)


def foundry(commands, attribute=""):
    return {"manifest.yml": f"applications:\n- name: web\n  instances: 2\n  {attribute}\n", "deploy.sh": commands}


def alone(name, kind, spec):
    api = "batch/v1" if kind == "CronJob" else "apps/v1"
    text = f"apiVersion: {api}\nkind: {kind}\nmetadata: {{name: {name}}}\nspec: {json.dumps(spec)}\n"
    return {f"deploy/{name}.yaml": text}


def cron_job(command, name="sync", schedule="0 * * * *", **job):
    template = {"spec": {"containers": [{"name": name, "image": "shop/tools:1", "args": ["sh", "-c", command]}]}}
    spec = {"schedule": schedule, "concurrencyPolicy": "Forbid", "jobTemplate": {"spec": {"template": template, **job}}}
    return alone(name, "CronJob", spec)


LIMITED = cron_job("./run", "report", activeDeadlineSeconds=600)


def store(image, path=None, **more):
    container = {"name": "main", "image": image, **more}
    spec = {"template": {"spec": {"containers": [container]}}}
    if path:
        container["volumeMounts"] = [{"name": "data", "mountPath": path}]
        spec["volumeClaimTemplates"] = [{"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"]}}]
    return alone("orders", "StatefulSet", spec)


def module(name, argument):
    return {"main.tf": f'module "web" {{\nsource = "github.com/shop/modules//{name}"\nname = "web"\n{argument}\n}}'}


CASES = {
    "OPS110 in a pod that waits": (pod(hook("sleep 5")) | script("puma"), True),
    "OPS110 in a pod that has left its Service": (pod({}) | script("puma"), False),
    "OPS110 with a hook that stops it": (pod(hook("pkill -TERM puma; sleep 5")) | script("puma"), False),
    "OPS110 on ECS": (ecs() | script("puma"), True),
    "OPS110 where Kamal runs no shell": (KAMAL | image("", "ruby:3.3"), False),
    "OPS096 of Sidekiq in Compose": (COMPOSE | SIDEKIQ | GEMS, True),
    "OPS096 of Sidekiq in a pod": (pod({}) | SIDEKIQ | GEMS, False),
    "OPS096 of Sidekiq after a quiet time": (pod(hook("kill -TSTP 1 && sleep 10")) | SIDEKIQ | GEMS, True),
    "OPS096 of Sidekiq on ECS": (ecs() | SIDEKIQ | GEMS | {"config/sidekiq.yml": ":timeout: 60"}, True),
    "OPS096 with a stop timeout": (
        ecs({"stopTimeout": 90}) | SIDEKIQ | GEMS | {"config/sidekiq.yml": ":timeout: 60"},
        False,
    ),
    "OPS096 of Celery": (pod({}) | CELERY, True),
    "OPS096 of Celery that acknowledges late": (
        pod({}) | CELERY | {"tasks.py": "@task(acks_late=True)\ndef a(): ..."},
        False,
    ),
    "OPS096 of Spring": (pod({}) | JAVA | SPRING | PHASE, True),
    "OPS111 that quits": (pod({}, NGINX | hook("/usr/sbin/nginx -s quit")), True),
    "OPS111 that sleeps first": (pod({}, NGINX | hook("sleep 5; nginx -s quit")), False),
    "OPS111 where only the program waits": (pod(hook("sleep 10"), NGINX), True),
    "OPS111 where nothing waits": (pod({}, NGINX), False),
    "OPS025 that boots": (pod({"livenessProbe": PING}), True),
    "OPS025 that boots in time": (pod({"livenessProbe": PING | {"timeoutSeconds": 20}}), False),
    "OPS025 that looks for a process": (pod({"livenessProbe": {"exec": {"command": ["pgrep", "java"]}}}), False),
    "OPS025 at the first failure": (pod({"livenessProbe": ASKS | {"failureThreshold": 1}}), True),
    "OPS025 at the start of Spring": (pod({"livenessProbe": ASKS}) | JAVA | SPRING, True),
    "OPS025 with a delay": (pod({"livenessProbe": ASKS | {"initialDelaySeconds": 60}}) | JAVA | SPRING, False),
    "OPS025 with a startup probe": (pod({"livenessProbe": ASKS, "startupProbe": ASKS}) | JAVA | SPRING, False),
    "OPS025 on ECS": (ecs() | PUMA | GEMS, True),
    "OPS025 on ECS with grace": (ecs(service="health_check_grace_period_seconds = 90") | PUMA | GEMS, False),
    "OPS025 on ECS with an unknown grace": (
        ecs(service="health_check_grace_period_seconds = data.a.b.c") | PUMA | GEMS,
        False,
    ),
    "OPS023 on ECS": (ecs(DATABASE, probe='path = "/actuator/health"') | JAVA | DATABASE_DRIVER, True),
    "OPS023 of a group": (ecs(DATABASE, probe='path = "/actuator/health/liveness"') | JAVA | DATABASE_DRIVER, False),
    "OPS112 on Cloud Foundry": (foundry("cf push --strategy rolling"), True),
    "OPS112 with a check of the port": (foundry("cf7 push web --strategy=rolling", "health-check-type: port"), True),
    "OPS112 with a check over HTTP": (foundry("cf push --strategy rolling", "health-check-type: http"), False),
    "OPS112 of a worker": (foundry("cf push --strategy rolling", "no-route: true"), False),
    "OPS112 in Swarm": (SWARM | image('CMD ["puma"]'), True),
    "OPS112 with a check in the image": (SWARM | image('HEALTHCHECK CMD curl localhost\nCMD ["puma"]'), False),
    "OPS112 of an image from elsewhere": (SWARM, False),
    "OPS092 of a plain push": (foundry("cf push web"), True),
    "OPS092 where a script moves the route": (foundry("cf push web-next\ncf map-route web-next a.example"), False),
    "OPS092 of one pod": (pod(PORT, replicas=1, strategy={"type": "Recreate"}), False),
    "OPS099 of a service": (pod({"image": "shop/web:latest"}), False),
    "OPS104 where another job has a deadline": (cron_job("./run") | LIMITED, False),
    "OPS115 of requests": (pod({"requests": {"cpu": 1}}), True),
    "OPS115 of requests in both places": (pod({"requests": {"cpu": 1}, "resources": {"requests": {"cpu": 1}}}), False),
    "OPS115 of a grace period": (pod({"terminationGracePeriodSeconds": 90}), True),
    "OPS115 of the default": (pod({"terminationGracePeriodSeconds": 30}), False),
    "OPS015 without a volume": (store("mongo:8.0"), True),
    "OPS015 of scratch data": (store("mongo:8.0", args=["--dbpath=/tmp"]), False),
    "OPS015 of a volume elsewhere": (store("postgres:17", "/data"), True),
    "OPS015 of a moved data folder": (
        store("postgres:17", "/data", env=[{"name": "PGDATA", "value": "/data/a"}]),
        False,
    ),
    "OPS015 of the data folder": (store("postgres:17", "/var/lib/postgresql/data"), False),
    "OPS103 of an own image": (store("shop/search:6.8.9-2.1.0", "/usr/share/elasticsearch/data", **SEARCH), True),
    "OPS103 of an own version": (store("shop/search:1.4.0-2.1", "/usr/share/elasticsearch/data", **SEARCH), False),
    "OPS103 in a module for Lambda": (module("lambda", 'runtime = "python3.8"'), True),
    "OPS103 in a module for Azure": (module("function_app", 'node_version = "16"'), True),
    "OPS103 of a supported version": (module("app_service", 'node_version = "22-lts"'), False),
    "OPS103 of a web app": ({"main.tf": WEB_APP}, True),
    "OPS103 of a remote base": ({"kustomization.yaml": f"resources: [{REMOTE_NGINX}]"}, True),
    "OPS103 of a task of Ansible": ({"ansible/site.yml": INSTALLS % "present"}, True),
    "OPS103 of a task that removes it": ({"ansible/site.yml": INSTALLS % "absent"} | pod({}), False),
    "LIM190 in public": (pod(PORT), True),
    "LIM190 of one pod in public": (pod(PORT, replicas=1), False),
    "LIM190 in public with a liveness probe": (pod(PORT | {"livenessProbe": ASKS}), True),
    "LIM190 of one pod that must stay": (pod(PORT, replicas=1, strategy=KEEPS_ALL), False),
    "LIM190 with a startup probe": (pod(PORT | {"startupProbe": ASKS}), False),
    "LIM190 behind a login": (
        pod(PORT, annotations={"nginx.ingress.kubernetes.io/auth-signin": "https://a.example"}),
        False,
    ),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", CASES)
def test_warnings(warned, name):
    files, expected = CASES[name]
    assert len(warned(files, name[:6])) == expected


@pytest.mark.parametrize(
    ("command", "is_reported"), [("curl -fsS", True), ("curl -fsSm 30", False), ("wget -q -T 30", False)]
)
def test_the_time_limit_of_a_download_ends_a_critical_job(command, is_reported):
    files = cron_job(f"{command} https://a.example")
    manifest = "archlint: 1\nfrom: auto\nsystem: {name: shop}\njobs: {sync: {tier: critical}}\n"
    report = lint(manifest + "".join(f"--- # {name}\n{text}" for name, text in files.items()), select=["OPS104"])
    assert [finding.severity.label for finding in report.findings] == ["warning"] * is_reported
