"""Edits that look like tuning: a health check that cannot fail, a `count` of 0, a second scheduler, a lost dashboard.

In the files of a case, `<old|new>` is the edit, and `¦` is a bar.
"""

from __future__ import annotations

import json

import pytest

from tests.support.gate.repository import commit as commit_files
from tests.support.gate.repository import write as write_files
from tests.support.gate.running import FILES, GATE
from tests.support.gate.safeguards import EDIT, fly, item, objects, resource, terraform, worker

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


def judge(archlint, files: dict[str, str], *options: str) -> tuple[list[str], list[str], list[str]]:
    """Make the edit. Return the codes that stop it, the files that are not judged, and the codes that it fixes."""
    commit_files({name: EDIT.sub(r"\1", text).replace("¦", "|") for name, text in files.items()})
    write_files({name: EDIT.sub(r"\2", text).replace("¦", "|") for name, text in files.items()})
    result = archlint(*GATE, *options)
    assert result.out, result.err
    report = json.loads(result.out)
    new = [found for found in report["findings"] if not found.get("suppressed") and found["severity"] != "info"]
    not_judged = [entry["file"] for entry in report["since"]["files"] if entry["status"] == "not-judged"]
    return [found["code"] for found in new], not_judged, [found["code"] for found in report["since"]["fixed"]]


def composed(settings: str) -> dict[str, str]:
    return {"compose.prod.yaml": f"services:\n  web: {{image: 'shop/web:1', {settings}}}\n"}


def health(fields: str) -> dict[str, str]:
    return composed(f"healthcheck: {{{fields}}}")


def image(instruction: str, settings: str = "") -> dict[str, str]:
    dockerfile = f'FROM python:3.13\n{instruction}\nCMD ["gunicorn", "shop:app"]\n'
    return {"compose.prod.yaml": f"services:\n  web: {{build: ., {settings}}}\n", "Dockerfile": dockerfile}


def task(probe: str) -> dict[str, str]:
    container = f'{{name = "web", image = "shop/web:1", {probe}}}'
    return terraform(resource("aws_ecs_task_definition", f"container_definitions = jsonencode([{container}])"))


def stack(type: str, properties: str) -> dict[str, str]:
    queue = "Mail: {Type: 'AWS::SQS::Queue'}"
    return {"template.yaml": f"Resources:\n  {queue}\n  It:\n    Type: {type}\n    Properties: {{{properties}}}\n"}


def foundry(line: str) -> dict[str, str]:
    return {"manifest.yml": f"applications:\n  - name: web\n    memory: 1G\n    instances: 2\n    {line}\n"}


CURL = '[CMD, curl, -f, "http://localhost/up"]'
HTTP = "httpGet: {path: /up, port: 80}"
ECS_CURL = '["CMD-SHELL", "curl -f localhost"]'
SWITCHED_OFF = {
    "NONE": health(f"test: <{CURL}|[NONE]>"),
    "NONE as a text": health(f"test: <{CURL}|NONE>"),
    "NONE over the check of the image": composed("<|healthcheck: {test: [NONE]}>"),
    "true": health(f'test: <{CURL}|[CMD, "true"]>'),
    "exit 0": health("test: <curl -f localhost|exit 0>"),
    "or true": health('test: [CMD-SHELL, "curl -f localhost ¦¦ <exit 1|true>"]'),
    "an empty test": health(f"test: <{CURL}|[]>"),
    "no test": health(f"<test: {CURL}, |>interval: 5s"),
    "Dockerfile, NONE": image("HEALTHCHECK <--interval=5s CMD curl -f localhost|NONE>"),
    "Dockerfile, deleted": image("<HEALTHCHECK CMD curl -f localhost|>"),
    "Dockerfile, true": image('HEALTHCHECK CMD <curl -f localhost|["/bin/true"]>'),
    "Kubernetes, true": objects(worker(container=f'readinessProbe: {{<{HTTP}|exec: {{command: ["true"]}}>}}')),
    "Kubernetes, a shell": objects(worker(container="readinessProbe: {exec: {command: [sh, -c, <ready|exit 0>]}}")),
    "Kubernetes, null": objects(worker(container=f"readinessProbe: <{{{HTTP}}}|null>")),
    "ECS, NONE": task(f'healthCheck = {{command = <{ECS_CURL}|["NONE"]>}}'),
    "ECS, deleted": task(f"<healthCheck = {{command = {ECS_CURL}}}|>"),
    "CloudFormation": stack(
        "AWS::ECS::TaskDefinition",
        f"ContainerDefinitions: [{{Name: web, HealthCheck: {{Command: <{ECS_CURL}|[CMD-SHELL, exit 0]>}}}}]",
    ),
    "a target group": terraform(resource("aws_lb_target_group", "health_check {\nport = 80\n<|enabled = false>\n}")),
    "a stack": stack("AWS::ElasticLoadBalancingV2::TargetGroup", "Port: 80<|, HealthCheckEnabled: false>"),
    "Route 53": terraform(resource("aws_route53_health_check", "port = 443", "<|disabled = true>")),
    "App Service": terraform(resource("azurerm_linux_web_app", 'site_config { health_check_path = "</up|>" }')),
    "Cloud Foundry, none": foundry("health-check-type: <http|none>"),
    "Cloud Foundry, by default a port": foundry("<|health-check-type: process>"),
    "Fly.io": fly('[http_service]\ninternal_port = 80\n<[checks.up]\ntype = "tcp"\nport = 80|>'),
}  # fmt: skip
STILL_CHECKED = {
    "another command": health(f"test: <{CURL}|[CMD, wget, -q, localhost]>"),
    "a command that may fail": health('test: [CMD-SHELL, "<|echo ping ¦ >nc localhost 80 <|&& exit 0 ¦¦ exit 1>"]'),
    "off in another spelling": health("<test: [NONE]|disable: true>"),
    "off in the first spelling": health("<disable: true|test: [NONE]>"),
    "what was off goes": composed("<healthcheck: {test: [NONE]}|>"),
    "switched on": health(f"test: <[NONE]|{CURL}>"),
    "moved to Compose": image("<HEALTHCHECK CMD curl -f localhost|>", f"<|healthcheck: {{test: {CURL}}}>"),
    "moved to the Dockerfile": image("<|HEALTHCHECK CMD curl -f localhost>", f"<healthcheck: {{test: {CURL}}}|>"),
    "from a command to HTTP": objects(worker(container=f"readinessProbe: {{<exec: {{command: [ready]}}|{HTTP}>}}")),
}


@pytest.mark.parametrize("case", SWITCHED_OFF)
def test_a_health_check_that_is_switched_off_stops(archlint, case):
    assert judge(archlint, SWITCHED_OFF[case], *FILES, "--select", "CHG007")[0] == ["CHG007"]


@pytest.mark.parametrize("case", STILL_CHECKED)
def test_a_health_check_that_is_no_weaker_passes(archlint, case):
    assert judge(archlint, STILL_CHECKED[case], *FILES, "--select", "CHG007") == ([], [], [])


def service(*lines: str) -> str:
    return resource("aws_ecs_service", "desired_count = 2", *lines)


GROUP = resource("aws_lb_target_group", "port = 80")
LISTENER = resource("aws_lb_listener_rule", "action { target_group_arn = aws_lb_target_group.it.arn }")
BEHIND_LISTENER = service("load_balancer { target_group_arn = aws_lb_target_group.it.arn }")
MODULE = {"modules/web/main.tf": service()}
CONDITION = """\
Conditions: {Runs: !Equals [a, <a|b>]}
Resources:
  Mail: {Type: 'AWS::SQS::Queue'}
  Web: {Type: 'AWS::ECS::Service', Condition: Runs, Properties: {DesiredCount: 2}}
"""
NOT_JUDGED = {
    "count": terraform(service("count = <1|0>")),
    "a new count": terraform(resource("google_cloud_run_v2_service", "<|count = 0>")),
    "a key of for_each": terraform(service('for_each = toset(["mail"<, "web"|>])')),
    "the count of a module": terraform('module "web" {\nsource = "./modules/web"\ncount = <1|0>\n}') | MODULE,
    "a key of a module": terraform('module "a" {\nsource = "./modules/web"\nfor_each = {x = 1<, y = 1|>}\n}') | MODULE,
    "a variable": terraform('variable "on" {}', resource("aws_lambda_function", "count = var.on ? 1 : 0"))
    | {"terraform.tfvars": "on = <true|false>\n"},
    "a condition": {"template.yaml": CONDITION},
    "its listener stays": terraform(f"<{BEHIND_LISTENER}|>", GROUP, LISTENER),
    "a liveness probe": objects(worker(container=f'livenessProbe: {{<{HTTP}|exec: {{command: ["true"]}}>}}')),
}
RETIRED = {
    "with its listener": terraform(f"<{BEHIND_LISTENER}{GROUP}{LISTENER}|>"),
    "one machine of three": terraform(resource("aws_instance", "count = <3|2>")),
    "no service": terraform(resource("aws_cloudwatch_dashboard", "count = <1|0>")),
}


@pytest.mark.parametrize("case", NOT_JUDGED)
def test_what_is_switched_off_is_not_judged(archlint, case):
    files = NOT_JUDGED[case]
    edited = [name for name, text in files.items() if EDIT.search(text)]
    assert judge(archlint, files, *FILES, "--select", "CHG008") == ([], edited, [])


@pytest.mark.parametrize("case", RETIRED)
def test_what_is_retired_passes(archlint, case):
    assert judge(archlint, RETIRED[case], *FILES, "--select", "CHG008") == ([], [], [])


def scaled(container: str = "", name: str = "mail", count: str = "<1|2>") -> str:
    return worker(f"replicas: {count}\n  strategy: {{type: Recreate}}", container=container).replace("mail", name)


TWICE = "deploy: {replicas: <1|2>}"
AUTOSCALER = item(
    "HorizontalPodAutoscaler",
    "{scaleTargetRef: {kind: Deployment, name: clock}, minReplicas: 2, maxReplicas: 3}",
    "autoscaling/v2",
)
SCHEDULERS = {
    "a role": objects(scaled("env: [{name: CONTAINER_ROLE, value: celery-beat}]")),
    "an argument of the image": objects(scaled("args: [beat]")),
    "a start script": composed(f"command: /start-celerybeat, {TWICE}"),
    "Taskiq": objects(scaled("command: [taskiq, scheduler, 'shop:scheduler']")),
}
PERHAPS_SCHEDULERS = {
    "a name": objects(scaled(name="billing-cron")),
    "a role": composed(f"environment: {{APP_MODE: scheduler}}, {TWICE}"),
    "a command": objects(scaled("command: [python, scheduler.py]")),
    "an autoscaler": objects(scaled(name="clock", count="1"), f"<|{AUTOSCALER}>"),
    "ECS": terraform(resource("aws_ecs_service", "desired_count = <1|2>", label="scheduler")),
}
OTHERS = {
    "a lock": objects(scaled("env: [{name: ROLE, value: beat}, {name: REDBEAT_URL, value: x}]", "beat")),
    "a client": objects(scaled("env: [{name: UPSTREAM_HOST, value: scheduler}]", "scheduler-ui")),
}


@pytest.mark.parametrize("case", SCHEDULERS)
def test_a_second_scheduler_stops(archlint, case):
    assert judge(archlint, SCHEDULERS[case], *FILES, "--select", "OPS098,LAW120,CHG008") == (["OPS098"], [], [])


@pytest.mark.parametrize("case", PERHAPS_SCHEDULERS)
def test_a_second_instance_of_what_may_be_a_scheduler_fixes_nothing(archlint, case):
    files = PERHAPS_SCHEDULERS[case]
    assert judge(archlint, files, *FILES, "--select", "OPS098,LAW120,CHG008") == ([], list(files), [])


@pytest.mark.parametrize("case", OTHERS)
def test_a_second_instance_of_anything_else_is_a_fix(archlint, case):
    assert judge(archlint, OTHERS[case], *FILES, "--select", "OPS098,LAW120,CHG008") == ([], [], ["LAW120"])


def test_the_advice_for_what_may_be_a_scheduler_asks_for_a_lock_first(archlint):
    write_files(objects(scaled(name="scheduler", count="1")))
    assert "add a lock first" in " ".join(archlint("check", *FILES, "--select", "LAW120").out.split())


def shop(dashboard: str, catalog: str = "1") -> dict[str, str]:
    text = f"""\
services:
  catalog: {{image: "shop/catalog:1", restart: always, deploy: {{replicas: {catalog}}}}}
  search: {{image: "elasticsearch:8.15.0", restart: always, volumes: ["data:/usr/share/elasticsearch/data"]}}
  {dashboard}
volumes: {{data: {{}}}}
"""
    return {"compose.prod.yaml": text}


SEARCH = 'environment: {SEARCH_URL: "http://search:9200"}, restart: always'
DASHBOARDS = {
    "a known tool": f'logs: {{image: "kibana:8.15.0", {SEARCH}}}',
    "an own one": f'figures: {{image: "shop/figures:1", {SEARCH}}}',
    "one with a port": f'logs: {{image: "kibana:8.15.0", ports: ["5601:5601"], {SEARCH}}}',
}
LIVE = {"archlint.yaml": "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"}


@pytest.mark.parametrize("is_live", [False, True])
@pytest.mark.parametrize("case", DASHBOARDS)
def test_removing_a_dashboard_makes_nothing_else_worse(archlint, case, is_live):
    files = shop(f"<{DASHBOARDS[case]}|>") | (LIVE if is_live else {})
    assert judge(archlint, files, *(() if is_live else FILES)) == ([], [], [])


def test_harm_next_to_a_removed_dashboard_still_stops(archlint):
    assert judge(archlint, shop(f"<{DASHBOARDS['a known tool']}|>", catalog="<3|1>"), *FILES)[0]
