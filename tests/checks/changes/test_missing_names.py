"""A new dangling name blocks if only these files can define it. In the files of a case, `<old|new>` is the edit."""

from __future__ import annotations

import pytest

from tests.support.deployments.links import cluster, project, service, workload
from tests.support.gate.running import FILES, not_judged
from tests.support.gate.safeguards import change

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

SCRATCH = "volumes: [{name: scratch, emptyDir: {}}]"
CLAIMS = "  volumeClaimTemplates: [{metadata: {name: data}}]\n"
TEMPLATE = """\
Parameters: {Stage: {Type: String}}
Conditions: {Never: !Equals [a, b]}
Resources:
  Jobs: {Type: "AWS::SNS::Topic"}
  Mail:
    Type: AWS::SNS::Topic
    %s
"""
SAM = "Transform: AWS::Serverless-2016-10-31\n" + TEMPLATE + '  Send: {Type: "AWS::Serverless::Function"}\n'
TASK_TEMPLATE = """\
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: {ContainerDefinitions: [{Name: %s, Image: "shop/web:1", %s}]}
  Web:
    Type: AWS::ECS::Service
    Properties: {TaskDefinition: !Ref Task, LoadBalancers: [{ContainerName: web, ContainerPort: 80}]}
"""
TASK_MODULE = """\
variable "name" {}
resource "aws_ecs_task_definition" "web" {
  family = "web"
  container_definitions = jsonencode([{name = %s, image = "shop/web:1", %s}])
  volume { name = "data" }
}
resource "aws_ecs_service" "web" {
  task_definition = aws_ecs_task_definition.web.arn
  load_balancer { container_name = "web" }
  %s
}
"""
WEB = workload("web") + service("web", "80, name: http, targetPort: 8080")


def item(kind: str, name: str, body: str = "", version: str = "v1", metadata: str = "") -> str:
    return f"---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: {name}, {metadata}}}\n{body}\n"


def mount(name: str) -> str:
    return f"volumeMounts: [{{name: {name}, mountPath: /tmp}}]"


def cron_job(container: str) -> str:
    pod = f"{{containers: [{{name: a, image: 'a:1', {container}}}]}}"
    spec = f"spec: {{schedule: '@daily', jobTemplate: {{spec: {{template: {{spec: {pod}}}}}}}}}"
    return item("CronJob", "nightly", spec, "batch/v1")


def reader(key: str, kind: str = "configMap", name: str = "settings") -> str:
    return workload("web", container=f"env: [{{name: A, valueFrom: {{{kind}KeyRef: {{name: {name}, key: {key}}}}}}}]")


def settings(data: str = "{a: '1'}", kind: str = "ConfigMap", metadata: str = "") -> str:
    return item(kind, "settings", f"data: {data}", metadata=metadata)


def external_secret(spec: str) -> str:
    return item("ExternalSecret", "settings", f"spec: {{data: [{{secretKey: a}}], {spec}}}", "external-secrets.io/v1")


def generated(generator: str, user: str, more: str = "") -> dict[str, str]:
    return {"k8s/kustomization.yaml": f"resources: [shop.yaml]\n{generator}\n{more}", **cluster(user)}


def ingress(*backends: str, spec: str = "") -> str:
    paths = ", ".join(
        f"{{path: /{path}, pathType: Exact, backend: {{service: {{{to}}}}}}}" for path, to in enumerate(backends)
    )
    return item("Ingress", "shop", f"spec: {{rules: [{{http: {{paths: [{paths}]}}}}], {spec}}}", "networking.k8s.io/v1")


def route(backend: str) -> str:
    return item(
        "HTTPRoute", "shop", f"spec: {{rules: [{{backendRefs: [{{{backend}}}]}}]}}", "gateway.networking.k8s.io/v1"
    )


def traefik(backend: str) -> str:
    return item("IngressRoute", "shop", f"spec: {{routes: [{{services: [{{{backend}}}]}}]}}", "traefik.io/v1alpha1")


def added(base: str, new: str) -> dict[str, str]:
    return cluster(workload("other", "shop/other:1"), base, f"<|{new}>")


def compose(web: str, db: str = "", sections: str = "") -> dict[str, str]:
    [(name, text)] = project(web=f"image: 'shop/web:1', {web}", db=f"image: 'shop/db:1', {db}").items()
    return {name: text + sections}


def template(text: str) -> dict[str, str]:
    return {"template.yaml": text}


def chart(secret_data: str) -> dict[str, str]:
    secret = item("Secret", "settings", f"data:\n  a: {{{{ .Values.a | b64enc }}}}\n{secret_data}")
    return {
        "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
        "chart/values.yaml": "a: one\nb: ''\nmore: {}\n",
        "chart/templates/secret.yaml": secret,
        "chart/templates/web.yaml": reader("<a|b>", "secret"),
    }


def address(value: str, **options: str) -> dict[str, str]:
    web = workload("web", container=f"env: [{{name: DATABASE_URL, value: 'postgres://{value}/a'}}]", **options)
    return cluster(web, workload("db", "postgres:17"), service("db", "5432"))


def shard(number: int) -> str:
    return item("Service", f"web-{number}", f"spec: {{selector: {{statefulset.kubernetes.io/pod-name: web-{number}}}}}")


CALLER = "environment: {PGHOST: db}"
BACK = "networks: {back: {}}\n"
AWAITS = "depends_on: {job: {condition: service_completed_successfully}}"
BLOCKED = {
    "mount": cluster(workload("web", container=mount("<scratch|scrap>"), pod=SCRATCH)),
    "volume removed": cluster(workload("web", container=mount("scratch"), pod=f"<{SCRATCH}|>")),
    "mount in a new CronJob": added("", cron_job(mount("data"))),
    "injected volume in a validated template": added("", cron_job(mount("vault-secrets"))),
    "device of an init container": cluster(
        workload("web", pod="initContainers: [{name: a, image: a, <|volumeDevices: [{name: disk}]>}]")
    ),
    "second dangling mount": cluster(workload("web", container="volumeMounts: [{name: a}<|, {name: b}>]")),
    "key in a new workload": added(settings(), reader("b")),
    "key of a Secret": cluster(settings("{a: YQ==}", "Secret"), reader("<a|b>", "secret")),
    "last key removed": cluster(settings("{<a: '1'|>}"), reader("a")),
    "projected item": cluster(
        settings(),
        workload(
            "web",
            pod="volumes: [{name: v, projected: {sources: [{configMap: {name: settings, items: [{key: <a|b>}]}}]}}]",
        ),
    ),
    "key of an ExternalSecret": cluster(external_secret(""), reader("<a|b>", "secret")),
    "generated key": generated("configMapGenerator: [{name: settings, literals: [a=1]}]", reader("<a|b>")),
    "generated secret key": generated(
        "secretGenerator: [{name: settings, literals: [a=1]}]", reader("<a|b>", "secret")
    ),
    "key of a chart's Secret": chart(""),
    "port of a new Ingress": added(WEB, ingress("name: web, port: {number: 81}")),
    "port name": cluster(WEB, ingress("name: web, port: {name: <http|web>}")),
    "target port after the declared one": cluster(WEB, ingress("name: web, port: {number: <80|8080>}")),
    "port of a new HTTPRoute": added(WEB, route("name: web, port: 8080")),
    "port of a new IngressRoute": added(WEB, traefik("name: web, port: web")),
    "one path redirected": cluster(WEB, ingress("name: web", "name: <web|wbe>")),
    "IngressRoute redirected": cluster(WEB, traefik("name: <web|wbe>")),
    "service account renamed": cluster(item("ServiceAccount", "<a|b>"), workload("web", pod="serviceAccountName: a")),
    "Compose network": compose("<|networks: [back]>"),
    "Compose volume": compose("<|volumes: ['files:/files']>"),
    "Compose secret": compose("secrets: [a]", sections="secrets: {<a|b>: {environment: A}}"),
    "Compose config": compose("<|configs: [{source: a}]>"),
    "Compose dependency": compose("depends_on: [<db|bd>]"),
    "Compose network mode": compose("<|network_mode: 'service:vpn'>"),
    "network left": compose(f"{CALLER}, networks: [back]", "<networks: [back]|>", BACK),
    "host network": compose(CALLER, "<|network_mode: host>"),
    "new client in another network": compose(f"<|{CALLER}, depends_on: [db]>", "networks: [back]", BACK),
    "job that restarts": compose(AWAITS, sections="  job: {image: 'shop/job:1'<|, restart: always>}\n"),
    "Ref": template(TEMPLATE % "Properties: {DisplayName: !Ref <Stage|Stgae>}"),
    "GetAtt": template(TEMPLATE % "Properties: {<|DisplayName: !GetAtt Job.TopicName>}"),
    "Sub": template(TEMPLATE % "Properties: {<|DisplayName: !Sub 'a-${Name}'>}"),
    "DependsOn": template(TEMPLATE % "<|DependsOn: [Job]>"),
    "output": template(TEMPLATE % "" + "<|Outputs: {Arn: {Value: {Ref: Job}}}>"),
    "container in a template": template(TASK_TEMPLATE % ("<web|app>", "")),
    "dependency in a template": template(TASK_TEMPLATE % ("web", "<|DependsOn: [{ContainerName: init}]>")),
    "container in Terraform": {"main.tf": TASK_MODULE % ('"<web|app>"', "", "")},
    "volume in Terraform": {"main.tf": TASK_MODULE % ('"web"', 'mountPoints = [{sourceVolume = "<data|d>"}]', "")},
}
UNCHECKED = {
    "redirected Secret": cluster(settings(kind="Secret"), reader("a", "secret", "<settings|other>")),
    "redirected service account": cluster(
        item("ServiceAccount", "a"), workload("web", pod="serviceAccountName: <a|b>")
    ),
    "service account removed": cluster(
        f"<{item('ServiceAccount', 'a')}|>", workload("web", pod="serviceAccountName: a")
    ),
    "target port for an unknown controller": added(WEB, ingress("name: web, port: {number: 8080}")),
    "project that declares no volumes": compose("volumes: ['a:/a'<|, 'b:/b'>]"),
    "network in a companion file": compose("<|networks: [back]>", "<|networks: [back]>")
    | {"compose.networks.yaml": BACK},
    "key that an unread patch may add": generated(
        "configMapGenerator: [{name: settings, literals: [a=1]}]",
        reader("<a|b>"),
        "components: ['https://git.example.org/shop/extras']",
    ),
    "key that a pipeline may switch on": chart("{{- if .Values.b }}\n  b: {{ .Values.b | b64enc }}\n{{- end }}"),
    "keys that a pipeline may pass": chart("{{- range $k, $v := .Values.more }}\n  {{ $k }}: {{ $v }}\n{{- end }}"),
    "localhost": address("<db|localhost>:5432"),
    "loopback address": compose("environment: {PGHOST: <db|127.0.0.1>}"),
    "shard": cluster(workload("web", count="<4|3>") + CLAIMS, shard(2), f"<{shard(3)}|>"),
}
PASSED = {
    "claim template": cluster(workload("web", container=f"<|{mount('data')}>") + CLAIMS),
    "injected volume": cluster(workload("web", container=f"<|{mount('vault-secrets')}>")),
    "unknown volume": cluster(workload("web", container=f"<|{mount('data')}>", pod="volumes: [{name: '${NAME}'}]")),
    "dangling mount in a renamed workload": cluster(workload("<web|www>", container=mount("data"))),
    "repair": cluster(workload("web", container=mount("<scrap|scratch>"), pod=SCRATCH)),
    "optional key": added(settings(), reader("b, optional: true")),
    "key of an outside Secret": added("", reader("b", "secret")),
    "empty shell": added(settings("{}", "Secret"), reader("b", "secret")),
    "keys from a controller": added(
        settings(kind="Secret", metadata="annotations: {secret-generator.v1.mittwald.de/autogenerate: b}"),
        reader("b", "secret"),
    ),
    "keys from a store": added(external_secret("dataFrom: [{extract: {key: a}}]"), reader("b", "secret")),
    "keys in a secret's env file": generated(
        "secretGenerator: [{name: settings, envs: [a.env]}]", reader("<a|b>", "secret")
    )
    | {"k8s/a.env": "a=1\nb=2\n"},
    "generated secret gains a key": generated(
        "secretGenerator: [{name: settings, literals: [a=1<|, b=2>]}]", reader("<a|b>", "secret")
    ),
    "route to an outside Service": cluster(
        WEB,
        ingress("name: web").replace(
            "paths: [", "paths: [<|{path: /x, pathType: Exact, backend: {service: {name: x, port: {number: 80}}}}, >"
        ),
    ),
    "Traefik's own service": added(WEB, traefik("name: api@internal, kind: TraefikService")),
    "Compose paths and variables": compose("<|volumes: ['./a:/a', /b, '${C:-c}:/c'], volumes_from: ['container:x']>"),
    "Compose include": compose("<|networks: [default, back]>", sections="include: [shared.yaml]\n")
    | {"shared.yaml": BACK},
    "both join a network": compose(f"{CALLER}<|, networks: [back]>", "<|networks: [back]>", BACK),
    "one network under two keys": compose(
        f"{CALLER}, networks: [a]", "networks: [<a|b>]", "networks: {a: {name: n}, b: {name: n}}\n"
    ),
    "extra host": compose("environment: {PGHOST: <db|nas>}, extra_hosts: ['nas:10.0.0.2']"),
    "localhost of a shared namespace": compose("environment: {PGHOST: <db|localhost>}<|, network_mode: 'service:db'>"),
    "localhost of a sidecar": address(
        "<db|localhost>:5432", pod="initContainers: [{name: p, image: 'shop/tunnel:1', restartPolicy: Always}]"
    ),
    "localhost of the node": address("<db|localhost>:5432", pod="hostNetwork: true"),
    "variables of Sub": template(TEMPLATE % "Properties: {<|DisplayName: !Sub ['${A}${!B}${AWS::Region}', {A: a}]>}"),
    "dead branch": template(TEMPLATE % "Properties: {<|DisplayName: !If [Never, !Ref Gone, a]>}"),
    "generated by SAM": template(SAM % "<|DependsOn: [SendRole, ServerlessRestApi]>"),
    "unknown container": {"main.tf": TASK_MODULE % ("var.name", '<|dependsOn = [{containerName = "a"}]>', "")},
}


@pytest.mark.parametrize("case", BLOCKED)
def test_a_dangling_name_blocks(gate, case):
    change(BLOCKED[case])
    assert [finding["code"] for finding in gate(*FILES)].count("CHG003") == 1


@pytest.mark.parametrize("case", UNCHECKED)
def test_a_name_that_may_exist_elsewhere_is_not_passed(gate, case):
    change(UNCHECKED[case])
    assert not gate(*FILES)
    assert not_judged(gate.report)


@pytest.mark.parametrize("case", PASSED)
def test_a_name_that_resolves_or_may_resolve_passes(gate, case):
    change(PASSED[case])
    assert not {"CHG003", "CHG009"} & {finding["code"] for finding in gate(*FILES)}
    assert not not_judged(gate.report)


def test_ingress_nginx_accepts_a_target_port(gate):
    change(added(WEB, ingress("name: web, port: {number: 8080}", spec="ingressClassName: nginx")))
    assert not gate(*FILES)


@pytest.mark.parametrize(
    ("generator", "ignored", "expected"),
    [("configMapGenerator", "", ["CHG090"]), ("configMapGenerator", "*.conf", []), ("secretGenerator", "", [])],
)
def test_a_generator_needs_its_file_unless_a_pipeline_may_write_it(gate, generator, ignored, expected):
    change(generated(f"<|{generator}: [{{name: a, files: [a.conf]}}]>", WEB) | {".gitignore": ignored})
    assert [finding["code"] for finding in gate(*FILES)] == expected


@pytest.mark.parametrize(("host", "expected"), [("<db|bd>", ["CHG009"]), ("<db|db.example.net>", [])])
def test_the_host_of_an_init_container_counts(gate, host, expected):
    migration = f"{{name: m, image: 'shop/app:1', env: [{{name: DATABASE_URL, value: 'postgres://{host}/a'}}]}}"
    change(address("db", pod=f"initContainers: [{migration}]"))
    assert [finding["code"] for finding in gate(*FILES)] == expected


@pytest.mark.parametrize("variable", ["PGHOST", "PGHOSTADDR", "MYSQLHOST", "REDISHOST", "DBHOSTNAME", "PGHOST_READ"])
def test_a_joined_name_holds_a_host(gate, variable):
    change(compose(f"environment: {{{variable}: <db|bd>}}"))
    assert [finding["code"] for finding in gate(*FILES)] == ["CHG009"]


@pytest.mark.parametrize("variable", ["VHOST", "RABBITMQVHOST", "GHOST", "BINDADDR"])
def test_a_similar_name_holds_no_host(gate, variable):
    change(compose(f"environment: {{{variable}: <db|bd>}}"))
    assert not gate(*FILES)
