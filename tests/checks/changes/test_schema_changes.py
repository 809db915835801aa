"""A setting that wipes a schema counts wherever it is written, if production loads it.

In the files of a case, `<old|new>` is the edit. A file that is empty on one side doesn't exist there.
"""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from archlint.production.safeguards import UNSET, weakened_safeguard
from tests.support.gate.repository import commit, write
from tests.support.gate.running import blocking_findings, codes, not_judged
from tests.support.gate.safeguards import EDIT

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

KEY = "spring.jpa.hibernate.ddl-auto"
VARIABLE = "SPRING_JPA_HIBERNATE_DDL_AUTO"
WIPE = f"{KEY}=<validate|create>\n"
YAML = "spring:\n  jpa:\n    hibernate:\n      ddl-auto: {}\n"
NESTED = '{"spring": {"jpa": {"hibernate": {"ddl-auto": "<validate|create>"}}}}'
MEMORY = "spring.datasource.url=jdbc:h2:mem:shop\n"
QUARKUS = "quarkus.hibernate-orm.database.generation"
FROM_MAP = "envFrom: [{configMapRef: {name: settings}}]"
FROM_SECRET = "envFrom: [{secretRef: {name: db}}]"
INIT = f"initContainers: [{{name: migrate, image: 'web:1', {FROM_MAP}}}]"
LEAVES_MEMORY = f"{KEY}=create\nspring.datasource.url=jdbc:<h2:mem:a|mysql://db.example.org/a>\n"
MOUNT = "volumeMounts: [{name: settings, mountPath: /config}]"
VOLUME = "volumes: [{name: settings, configMap: {name: settings}}]"


def web(container: str = "", pod: str = "", name: str = "web", **variables: str) -> dict[str, str]:
    env = "".join(f"        - {{name: {key}, value: '{value}'}}\n" for key, value in variables.items())
    text = f"""\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: 3
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec:
      {pod}
      containers:
      - name: web
        image: registry.example.org/web:1.4.0
        {container}
        env:
        - {{name: TZ, value: UTC}}
{env}"""
    return {"k8s/web.yaml": text}


def profile(name: str, container: str = "", pod: str = "", **variables: str) -> dict[str, str]:
    return web(container, pod, SPRING_PROFILES_ACTIVE=name, **variables)


def source(files: dict[str, str], *packages: str, folder: str = "") -> dict[str, str]:
    """Return an application's source, with the resources `application` + each key of `files`."""
    names = packages or ("spring-boot-starter-data-jpa",)
    dependencies = "".join(f"  implementation 'org.example:{name}:3.4.0'\n" for name in names)
    return {
        f"{folder}build.gradle": f"dependencies {{\n{dependencies}}}\n",
        f"{folder}Dockerfile": 'FROM eclipse-temurin:21\nCMD ["java", "-jar", "/web.jar"]\n',
        **{f"{folder}src/main/resources/application{name}": text for name, text in files.items()},
    }


def config_map(name: str, text: str) -> dict[str, str]:
    value = "|\n" + "".join(f"    {line}\n" for line in text.splitlines()) if "\n" in text else f"'{text}'\n"
    return {
        "k8s/settings.yaml": f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: settings}}\ndata:\n  {name}: {value}"
    }


def documents(plain: str, name: str, special: str) -> str:
    return f"{YAML.format(plain)}---\n{YAML.format(special)}  config.activate.on-profile: {name}\n"


def generated(name: str, text: str) -> dict[str, str]:
    kustomization = f"resources: [web.yaml]\nconfigMapGenerator: [{{name: settings, files: [{name}]}}]\n"
    return profile("prod", MOUNT, VOLUME) | {"k8s/kustomization.yaml": kustomization, f"k8s/{name}": text}


def compose(*lines: str) -> dict[str, str]:
    service = ("image: registry.example.org/web:1.4.0", "restart: always", *lines)
    return {"compose.prod.yaml": "services:\n  web:\n" + "".join(f"    {line}\n" for line in service)}


def ecs(name: str, value: str) -> dict[str, str]:
    text = f"""\
resource "aws_ecs_task_definition" "web" {{
  family = "web"
  container_definitions = jsonencode([{{
    name = "web"
    image = "registry.example.org/web:1.4.0"
    environment = [
      {{ name = "{name}", value = {value} }},
    ]
  }}])
}}
resource "aws_ecs_service" "web" {{
  name = "web"
  task_definition = aws_ecs_task_definition.web.arn
  desired_count = 3
}}
"""
    return {"main.tf": text}


def chart(name: str, value: str) -> dict[str, str]:
    template = web(**{name: "{{ .Values.setting }}"})["k8s/web.yaml"]
    return {
        "chart/Chart.yaml": "{apiVersion: v2, name: web, version: 1.0.0}\n",
        "chart/values.yaml": f"setting: '{value}'\n",
        "chart/templates/web.yaml": template,
    }


def remote_chart(values: str) -> dict[str, str]:
    spec = f"chart: {{spec: {{chart: post, sourceRef: {{kind: HelmRepository, name: all}}}}}}\n  values: {values}"
    release = f"apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: post}}\nspec:\n  {spec}\n"
    return web() | {"k8s/post.yaml": release}


def regions(files: dict[str, str]) -> dict[str, str]:
    """Return two production environments, of which only the first overrides the application's files."""
    first = web(**{VARIABLE: "validate"})["k8s/web.yaml"]
    return source(files) | {"k8s/prod-eu/web.yaml": first, "k8s/prod-us/web.yaml": profile("prod")["k8s/web.yaml"]}


BLOCKED = {
    "variable": web(**{VARIABLE: "<validate|drop-and-create>"}),
    "variable from a ConfigMap": web(FROM_MAP) | config_map(VARIABLE, "<validate|create>"),
    "newly used ConfigMap": web(f"<|{FROM_MAP}>") | config_map(VARIABLE, "create"),
    "init container": web(FROM_MAP, INIT, **{VARIABLE: "none"}) | config_map(VARIABLE, "<validate|create>"),
    "Compose list": compose(f"environment: ['{VARIABLE}=<validate|create>']"),
    "Compose mapping": compose("environment:", f"  {VARIABLE}: <validate|create>"),
    "env file": compose("env_file: web.env") | {"web.env": f"A=1\n<|{VARIABLE}=create>\n"},
    "Compose interpolation": compose(f"environment: ['{VARIABLE}=${{DDL}}']") | {".env": "DDL=<validate|create>\n"},
    "Compose JSON": compose("environment:", f"  SPRING_APPLICATION_JSON: '{NESTED}'"),
    "Compose command": compose(f"command: --{KEY}=<validate|create>"),
    "Compose mount": compose("volumes: ['./config:/config:ro']") | {"config/application.properties": WIPE},
    "ECS": ecs(VARIABLE, '"<validate|create>"'),
    "ECS JSON": ecs("SPRING_APPLICATION_JSON", f'jsonencode({{ "{KEY}" = "<validate|create>" }})'),
    "Helm": chart(VARIABLE, "<validate|create>"),
    "Helm JSON": chart("SPRING_APPLICATION_JSON", NESTED),
    "remote chart JSON": remote_chart(f"{{env: {{SPRING_APPLICATION_JSON: '{NESTED}'}}}}"),
    "nested JSON": web(SPRING_APPLICATION_JSON=NESTED),
    "dotted JSON": web(SPRING_APPLICATION_JSON=f'{{"a": 1<|, "{KEY}": "create">}}'),
    "JSON over a variable": web(SPRING_APPLICATION_JSON=NESTED, **{VARIABLE: "validate"}),
    "system property": web(JAVA_TOOL_OPTIONS=f"-Xss1m<| -D{KEY}=create>"),
    "other options": web(CATALINA_OPTS=f"-Xss1m<| -D{KEY}=create>") | source({".properties": f"{KEY}=none\n"}),
    "argument": web(f"args: [--server.port=80<|, --{KEY}=create-drop>]"),
    "active profile": profile("prod") | source({"-prod.properties": WIPE}),
    "new file": profile("prod") | source({"-prod.yml": f"<|{YAML.format('create')}>"}),
    "default file": web() | source({".yaml": YAML.format("<validate|create>")}),
    "document": profile("prod") | source({".yml": documents("none", "prod", "<none|create>")}),
    "profile group": profile("prod")
    | source({".properties": "spring.profiles.group.prod=db\n", "-db.properties": WIPE}),
    "activated profile": profile("prod<|,dev>") | source({"-dev.properties": f"{KEY}=create\n"}),
    "deleted override": profile("prod")
    | source({".properties": f"{KEY}=create\n", "-prod.properties": f"<{KEY}=none|>"}),
    "placeholder": web(MODE="<validate|create-drop>") | source({".properties": f"{KEY}=${{MODE:none}}\n"}),
    "placeholder default": web() | source({".properties": f"{KEY}=${{MODE:<none|create>}}\n"}),
    "leaves memory": web() | source({".properties": LEAVES_MEMORY}),
    "Quarkus": web() | source({".properties": f"%prod.{QUARKUS}=<none|drop-and-create>\n"}, "quarkus-hibernate-orm"),
    "Cassandra": web() | source({".properties": f"{MEMORY}spring.cassandra.schema-action=<none|RECREATE>\n"}),
    "mounted properties": web(MOUNT, VOLUME) | config_map("application.properties", WIPE),
    "mounted YAML": web(MOUNT, VOLUME) | config_map("application.yml", YAML.format("<validate|create>")),
    "unmounted properties": web() | config_map("application.properties", WIPE),
    "generated properties": generated("application.properties", f"a=1\n{WIPE}"),
    "generated YAML": generated("application-prod.yml", YAML.format("<validate|create>")),
    "active profile for developers": profile("dev") | source({"-dev.properties": WIPE}),
    "override that only the application had": web(FROM_MAP, INIT, **{f"<{VARIABLE}|A>": "none"})
    | config_map(VARIABLE, "create"),
    "leaves memory beside a Secret": web(FROM_SECRET) | source({".properties": LEAVES_MEMORY}),
    "Fly": {"fly.toml": 'app = "web"\n[env]\nSPRING_PROFILES_ACTIVE = "prod"\n'} | source({"-prod.properties": WIPE}),
    "two drivers and a Secret": web(FROM_SECRET) | source({".properties": WIPE}, "h2", "postgresql"),
    "second region": regions({".properties": WIPE}),
}
INCOMPLETE = {
    "no profile shown": web() | source({"-prod.properties": WIPE}),
    "production may override": web() | source({".properties": WIPE, "-prod.properties": f"{KEY}=none\n"}),
    "profile for developers": web() | source({".properties": "spring.profiles.active=dev\n", "-prod.properties": WIPE}),
    "profile of the build": web()
    | source({".properties": "spring.profiles.active=@env@\n", "-cloud.properties": WIPE}),
    "default profile changes": web()
    | source({".properties": "spring.profiles.active=<prod|dev>\n", "-dev.properties": f"{KEY}=create\n"}),
    "missing ConfigMap": profile("prod", FROM_MAP) | source({"-prod.properties": WIPE}),
    "secret address": web(FROM_SECRET) | source({".properties": MEMORY + WIPE}),
    "unknown value": web() | source({".properties": f"{KEY}=<validate|${{MODE}}>\n"}),
    "config server": web() | source({".properties": f"spring.config.import=configserver:\n{WIPE}"}),
    "deleted variable without source": web(**{f"<{VARIABLE}|A>": "validate"}),
    "guessed variable": web(DB_RESET="<false|true>"),
    "two drivers, no address": web() | source({".properties": WIPE}, "h2", "postgresql"),
    "guessed key": web() | source({".properties": "shop.db.reset=<false|true>\n"}),
    "unmounted YAML": web() | config_map("application.yml", YAML.format("<validate|create>")),
    "other folder": web() | source({"-prod.properties": WIPE}, folder="ledger/"),
    "several modules": profile("prod")
    | source({".properties": "a=1\n"})
    | {"core/src/main/resources/application.properties": WIPE},
    "no deployment": source({".properties": WIPE}) | {"src/main/java/App.java": "class App {}\n"},
}
PASSED = {
    "repair": web() | source({".properties": f"{KEY}=<create|validate>\n"}),
    "existing wipe": web(POOL="<5|6>") | source({".properties": f"{KEY}=create\n<|a=1>\n"}),
    "update": profile("prod") | source({"-prod.yml": YAML.format("<validate|update>")}),
    "comment": profile("prod") | source({"-prod.properties": f"a=1\n<|# {KEY}=create>\n"}),
    "tests": web() | source({}) | {"src/test/resources/application.properties": WIPE},
    "inactive profile": profile("prod") | source({"-dev.properties": WIPE}),
    "other active profile": profile("prod") | source({"-cloud.yml": YAML.format("<validate|create>")}),
    "developers' profile": web() | source({"-local.properties": WIPE}),
    "inactive document": profile("prod") | source({".yml": documents("none", "dev", "<none|create>")}),
    "overridden by a profile": profile("prod") | source({".properties": WIPE, "-prod.properties": f"{KEY}=none\n"}),
    "overridden by a variable": profile("prod", **{VARIABLE: "none"})
    | source({"-prod.yml": YAML.format("<none|create>")}),
    "overridden ConfigMap": web(FROM_MAP, **{VARIABLE: "none"}) | config_map(VARIABLE, "<validate|create>"),
    "overridden by an argument": web(f"args: [--{KEY}=none]", **{VARIABLE: "<validate|create>"}),
    "overridden by Hibernate's key": web()
    | source({".properties": f"{WIPE}spring.jpa.properties.hibernate.hbm2ddl.auto=none\n"}),
    "in memory": web() | source({".properties": MEMORY + WIPE}),
    "in memory by variable": compose(
        "environment:", "  SPRING_DATASOURCE_URL: jdbc:h2:mem:a", f"  {VARIABLE}: <none|create>"
    ),
    "embedded database": web() | source({".properties": WIPE}, "spring-boot-starter-data-jpa", "h2"),
    "move to a variable": web(**{f"<A|{VARIABLE}>": "create"}) | source({".properties": f"a=1\n<{KEY}=create|>\n"}),
    "move to YAML": web() | source({".properties": f"<{KEY}=create|>", ".yml": f"<|{YAML.format('create')}>"}),
    "move to JSON": web(**{f"<{VARIABLE}|SPRING_APPLICATION_JSON>": f'<create|{{"{KEY}": "create"}}>'}),
    "safe value moves to a file": web(**{f"<{VARIABLE}|A>": "validate"})
    | source({".properties": f"a=1\n<|{KEY}=validate>\n"}),
    "safe value moves to a ConfigMap": web(f"<|{FROM_MAP}>", **{f"<{VARIABLE}|A>": "none"})
    | config_map(VARIABLE, "none"),
    "renamed workload": web(name="<web|shop>", **{VARIABLE: "create"}),
    "renamed key": web(**{"QUARKUS_HIBERNATE_ORM_<DATABASE_GENERATION|SCHEMA_MANAGEMENT_STRATEGY>": "drop"}),
    "Quarkus in development": web()
    | source({".properties": f"%dev.{QUARKUS}=<none|drop-and-create>\n"}, "quarkus-hibernate-orm"),
    "Quarkus overrides": web()
    | source({".properties": f"{QUARKUS}=<none|drop>\n%prod.{QUARKUS}=none\n"}, "quarkus-hibernate-orm"),
    "mounted inactive file": profile("prod", MOUNT, VOLUME) | config_map("application-dev.properties", WIPE),
    "mounted inactive document": profile("prod", MOUNT, VOLUME)
    | config_map("application.yml", documents("none", "dev", "<none|create>")),
    "generated inactive file": generated("application-dev.properties", f"a=1\n{WIPE}"),
    "other folder's developers": web()
    | source({".properties": f"<|%dev.{QUARKUS}=drop>\na=1\n", "-dev.properties": WIPE}, folder="ledger/"),
    "moved folder": web()
    | source({".properties": f"<{KEY}=create|>"}, folder="old/")
    | source({".properties": f"<|{KEY}=create>"}, folder="new/"),
}


def gate_report(archlint, files: dict[str, str]) -> dict:
    base = {name: EDIT.sub(r"\1", text) for name, text in files.items()}
    head = {name: EDIT.sub(r"\2", text) for name, text in files.items()}
    commit({name: text for name, text in base.items() if text})
    write({name: text for name, text in head.items() if text})
    for name in (name for name, text in head.items() if not text):
        Path(name).unlink()
    return json.loads(archlint("gate", "HEAD", "--allow-new-ignores", "--format", "json").out)


@pytest.mark.parametrize("case", BLOCKED)
def test_a_wipe_that_production_loads_blocks_once(archlint, case):
    assert codes(blocking_findings(gate_report(archlint, BLOCKED[case]))) == ["CHG007"]


@pytest.mark.parametrize("case", INCOMPLETE)
def test_a_wipe_that_production_may_load_is_not_checked(archlint, case):
    report = gate_report(archlint, INCOMPLETE[case])
    assert not blocking_findings(report)
    assert not_judged(report)


@pytest.mark.parametrize("case", PASSED)
def test_a_setting_without_a_new_effect_passes(archlint, case):
    report = gate_report(archlint, PASSED[case])
    assert not blocking_findings(report)
    assert not not_judged(report)


def test_a_new_workload_that_wipes_blocks(archlint):
    added = web(name="ledger", **{VARIABLE: "create"})["k8s/web.yaml"].replace("web", "ledger")
    report = gate_report(archlint, web() | {"k8s/ledger.yaml": f"<|{added}>"})
    assert "CHG007" in codes(blocking_findings(report))


@pytest.mark.parametrize("case", ["active profile", "no profile shown"])
def test_an_ignore_in_a_properties_file_counts(archlint, case):
    files = (BLOCKED | INCOMPLETE)[case]
    code = "CHG007" if case in BLOCKED else "CHG008"
    name = "src/main/resources/application-prod.properties"
    report = gate_report(archlint, files | {name: f"<|# archlint: ignore[{code}] the data is rebuilt\n>{files[name]}"})
    assert not blocking_findings(report)
    assert not not_judged(report)


def test_a_plain_manifest_does_not_skip_a_properties_file(archlint):
    manifest = "archlint: 1\nsystem: {name: shop}\nservices: {web: {}}\n"
    gate_report(archlint, source({".properties": WIPE}) | {"archlint.yaml": manifest})
    assert "Incomplete" in archlint("check", "--new-since", "HEAD").out
    assert "Incomplete" in archlint("gate", "HEAD").out


@pytest.mark.parametrize(
    ("key", "value", "wipes"),
    [
        ("hibernate.hbm2ddl.auto", "create", True),
        ("hibernate.hbm2ddl.auto", "create-only", False),
        ("jakarta.persistence.schema-generation.database.action", "create-drop", True),
        ("jakarta.persistence.schema-generation.database.action", "create", False),
        ("jakarta.persistence.schema-generation.scripts.action", "drop-and-create", False),
        ('quarkus.hibernate-orm."users".schema-management.strategy', "drop-and-create", True),
        ("QUARKUS_HIBERNATE_ORM__USERS__DATABASE_GENERATION", "drop", True),
        ("_PROD_QUARKUS_HIBERNATE_ORM_DATABASE_GENERATION", "drop", True),
        ("_DEV_QUARKUS_HIBERNATE_ORM_DATABASE_GENERATION", "drop", False),
        (QUARKUS, "create", False),
        ("quarkus.flyway.users.clean-at-start", "on", True),
        ("spring.data.cassandra.schema-action", "recreate_drop_unused", True),
        ("spring.cassandra.schema-action", "create", False),
    ],
)
def test_the_values_that_wipe(key, value, wipes):
    assert (weakened_safeguard([key], UNSET, value) == "schema") == wipes
