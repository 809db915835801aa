"""A change that a deploy tool rejects blocks, in any format. In the files of a case, `«old¦new»` is the edit."""

from __future__ import annotations

import json
import re
import subprocess
import sys

import pytest

from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

EDIT = re.compile(r"«([^¦]*)¦([^»]*)»")
DEPLOYMENT = """\
apiVersion: {version}
kind: {kind}
metadata: {{name: {name}{metadata}}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers:
        - name: main
          image: {image}
          {container}
"""
HOOK = """\
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, annotations: {helm.sh/hook: %s}}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: migrate, image: "shop/web:1", %s}]
"""
FLUX = """\
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: shop, namespace: flux-system}
spec: {path: ./apps, sourceRef: {kind: GitRepository, name: flux-system}, postBuild: {substitute: {port: '%s'}}}
"""
OPENSHIFT = """\
apiVersion: template.openshift.io/v1
kind: Template
metadata: {name: shop}
parameters: [{name: PORT, value: "8080"}]
objects:
  - apiVersion: v1
    kind: Pod
    metadata: {name: web}
    spec: {containers: [{name: web, image: "shop/web:1", ports: [«¦{containerPort: "%s"}»]}]}
"""
REPLACEMENT = """\
configMapGenerator: [{name: ports, literals: [http=8080]}]
replacements:
  - source: {kind: ConfigMap, fieldPath: data.http}
    targets: [{select: {kind: Deployment}, fieldPaths: [spec.template.spec.containers.0.ports.0.containerPort]}]
"""
TERRAFORM = """\
resource "kubernetes_deployment" "web" {
  metadata { name = "web" }
  spec {
    replicas = «3¦"4"»
    template {
      spec {
        container {
          name  = "web"
          image = "shop/web:1"
          resources { limits = { memory = "%s" } }
        }
      }
    }
  }
}
"""
SERVICE = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [%s]}\n"
IGNORE = "«¦  # archlint: ignore[CHG012] a script adds the quotes»"
SIDECAR = "\n        - {name: proxy, image: shop/proxy:1}"


def deployment(container="", **fields):
    defaults = {"version": "apps/v1", "kind": "Deployment", "name": "web", "replicas": "3", "image": "shop/web:1"}
    return DEPLOYMENT.format(**{"metadata": ""} | defaults | fields, container=container)


def plain(container="", **fields):
    return {"k8s/web.yaml": deployment(container, **fields)}


def added(text, name="more"):
    return plain() | {f"k8s/{name}.yaml": f"«¦{text}»"}


def variable(value):
    return f"env: [{{name: MODE, value: {value}}}]"


def kustomized(container="", more="", **fields):
    return plain(container, **fields) | {"k8s/kustomization.yaml": f"resources: [web.yaml]\n{more}\n"}


def chart(container="", values="", **templates):
    files = {f"chart/templates/{name}.yaml": text for name, text in templates.items()}
    web = deployment(container, replicas="{{ .Values.replicas }}")
    return files | {
        "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
        "chart/values.yaml": f"replicas: 3\n{values}\n",
        "chart/templates/web.yaml": web,
    }


def flux(container, port):
    return {
        "clusters/production/shop.yaml": FLUX % port,
        "apps/web.yaml": deployment(container),
        "apps/kustomization.yaml": "resources: [web.yaml]\n",
    }


def compose(lines="", name="compose.yaml"):
    return {name: f"services:\n  web:\n    image: shop/web:1\n    restart: always\n{lines}\n"}


BLOCKED = {
    "file named like a patch": ("required", added(deployment(name="api").replace("selector", "#"), "dispatcher")),
    "kustomization that is a list": ("type", plain() | {"k8s/kustomization.yaml": "«resources:\n¦»- web.yaml\n"}),
    "word instead of a port": ("type", chart("ports: [{containerPort: {{ .Values.port }} }]", "port: «80¦http»")),
    "field moved into the limits": (
        "resources",
        plain("resources:\n            limits:\n              cpu: 1\n«¦    »          imagePullPolicy: Always"),
    ),
    "boolean variable": ("type", plain(variable('«"1"¦true»'))),
    "number that replaces an equal boolean": ("type", plain("stdin: «true¦1»")),
    "unquoted yes": ("type", plain(variable('«"yes"¦yes»'))),
    "quoted number": ("type", plain(replicas='«3¦"3"»')),
    "command as text": ("type", plain('«¦command: sh -c "serve $PORT"»')),
    "variables as a mapping": ("type", plain("«¦env: {MODE: fast}»")),
    "second wrong type": ("type", plain("env: [{name: A, value: 1}«¦, {name: B, value: 1}»]")),
    "number in a new ConfigMap": (
        "type",
        added("{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {a: 1}}"),
    ),
    "rollout": ("type", plain(variable("«a¦1»"), version="argoproj.io/v1alpha1", kind="Rollout")),
    "number from values": ("type", chart(variable("{{ .Values.mode }} "), "mode: «fast¦8080»")),
    "hook": ("type", chart(job=HOOK % ("pre-upgrade", variable("«a¦1»")))),
    "number from Flux": ("type", flux("«¦env: [{name: PORT, value: '${port}'}]»", "8080")),
    "hash as a number": ("type", kustomized(more="images: [{name: shop/web, newTag: «4ab12cd¦712e041»}]")),
    "patched in": (
        "type",
        kustomized(
            more="«¦patches: [{target: {kind: Deployment}, patch: '[{op: add, path: /spec/paused, value: 1}]'}]»"
        ),
    ),
    "emptied list in Compose": ("type", compose("    ports:«\n      - 80:8080¦»")),
    "mapping in a Compose list": ("type", compose("    environment:\n      - MODE«=¦: »fast")),
    "port without a number": ("required", added(SERVICE % "{targetPort: 8080}")),
    "no selector": ("required", added(deployment(name="api").replace("selector", "#"))),
    "deleted image": ("required", plain(image="«shop/web:1¦»")),
    "probe without an action": ("required", plain("«¦readinessProbe: {periodSeconds: 5}»")),
    "blanked value": ("required", chart("ports: [{containerPort: {{ .Values.port }} }]", "port: «80¦''»")),
    "job without a restart policy": (
        "required",
        added(HOOK.replace("restartPolicy", "#").replace("helm.sh/hook", "a") % ("b", "")),
    ),
    "service loses its image": ("required", compose("  api:\n    init: true\n    «image: shop/api:1¦»")),
    "two values in Compose": ("repeated", compose("«¦    restart: on-failure»")),
    "two values for Kustomize": ("repeated", kustomized("«¦image: shop/web:2»")),
    "service at the top level of a stack": ("field", compose("«¦cache:\n  image: memcached:1.6»", "stack.yml")),
    "bytes in Compose": ("resources", compose("«¦    mem_limit: 512»")),
    "limit below reservation": (
        "resources",
        compose("    deploy: {resources: {limits: {memory: «2g¦900m»}, reservations: {memory: 1g}}}"),
    ),
    "placement rule of a hook": (
        "required",
        chart(job=HOOK % ("pre-upgrade", "") + "      «¦topologySpreadConstraints: [{}]»"),
    ),
    "no name": ("required", added("apiVersion: v1\nkind: ConfigMap\nmetadata: {labels: {a: b}}\n")),
    "no apiVersion": ("required", kustomized("«¦\n---\nkind: ConfigMap\nmetadata: {name: c}»")),
    "wrong group": ("kind", added(deployment(name="api", version="v1"))),
    "moved field": ("field", plain("\n«          ¦      »args: [serve]")),
    "field in a probe's action": ("field", plain("readinessProbe: {httpGet: {port: 80«¦, retries: 3»}}")),
    "misspelt value": ("field", plain("«¦env: [{name: MODE, vaule: fast}]»")),
    "service at the top level": ("field", compose("«¦cache:\n  image: memcached:1.6»")),
    "moved Compose key": ("field", compose("    logging:\n      driver: local\n«    ¦      »init: true")),
    "millibytes": ("resources", plain("resources: {limits: {memory: «512Mi¦512m»}}")),
    "millibytes requested": ("resources", plain("resources: {requests: {memory: «512Mi¦512m»}}")),
    "bytes": ("resources", plain("resources: {limits: {memory: «512Mi¦512»}}")),
    "size as CPU": ("resources", plain("resources: {requests: {cpu: «500m¦500Mi»}}")),
    "limit below request": ("resources", plain("resources: {requests: {cpu: 2}, limits: {cpu: «2¦1500m»}}" + SIDECAR)),
    "invalid quantity in a hook": (
        "resources",
        chart(job=HOOK % ("pre-upgrade", "resources: {limits: {memory: 1G«¦B»}}")),
    ),
    "millibytes in Terraform": ("resources", {"main.tf": TERRAFORM % "512«Mi¦m»"}),
}
REVIEWED = {
    "word that a flag may replace": chart("«¦ports: [{containerPort: {{ .Values.port }} }]»", "port: set_by_ci"),
    "mistake that a repair reveals": plain(variable("1") + "\n«\t¦          »stdin: true"),
    "misspelt field": plain("«¦imagePullPolcy: Always»"),
    "new field in the wrong place": plain("«¦serviceAccountName: web»"),
    "blank in a template": chart("«¦ports: [{containerPort: {{ .Values.port }} }]»", "port: ''"),
    "misspelt Compose key": compose("«¦    enviroment: {MODE: fast}»"),
    "service inside a service": compose("«¦    cache:\n      image: memcached:1.6»"),
}
PASSED = {
    "two values next to a kustomization": plain("«¦image: shop/web:2»")
    | {"mail/kustomization.yaml": "resources: [mail.yaml]\n", "mail/mail.yaml": deployment(name="mail")},
    "image from an OpenShift trigger": plain(version="apps.openshift.io/v1", kind="DeploymentConfig", image="«a:1¦''»"),
    "empty key over another file's": compose("    environment: {MODE: fast}")
    | {"compose.override.yaml": "services:\n  web:\n    init: true\n«¦    environment:»"},
    "quoted boolean": plain(variable('«a¦"true"»')),
    "two values for kubectl": plain("«¦image: shop/web:2»"),
    "value that the pipeline sets": chart("«¦ports: [{containerPort: {{ .Values.port }} }]»"),
    "newer field": plain("«¦warmUpSeconds: 5»"),
    "newer Compose key": compose("«¦    warm_up: 5s»"),
    "old boolean for a flag": plain("«¦stdin: yes»"),
    "yes through Kustomize": kustomized(variable("«a¦yes»")),
    "annotation through Kustomize": kustomized(metadata="«¦, annotations: {port: 80}»"),
    "hash that is too large for a number": kustomized(more="images: [{name: shop/web, newTag: «4ab12cd¦12e4567»}]"),
    "replacement": kustomized("ports: [{containerPort: 80}]", f"«¦{REPLACEMENT}»"),
    "number for Flux": flux("«¦ports: [{containerPort: '${port}'}]»", "8080"),
    "quotes for Flux": flux("«¦env: [{name: PORT, value: '${port}'}]»", '"8080"'),
    "OpenShift parameter": {"openshift/shop.yaml": OPENSHIFT % "${{PORT}}"},
    "Terraform converts types": {"main.tf": TERRAFORM % "512Mi"},
    "placeholder": plain("«¦ports: [{containerPort: HTTP_PORT}, {containerPort: <admin port>}]»"),
    "test hook": chart(job=HOOK % ("test", variable("«a¦1»"))),
    "patch for another file": added(deployment(name="dns", image="").replace("selector", "#"), "dns-patch"),
    "old mistake": plain(variable("true"), image="shop/web:«1¦2»"),
    "old mistake, renamed": plain(variable("true"), name="«web¦site»"),
    "old mistake, moved": {
        "k8s/web.yaml": f"«{deployment(variable('true'))}¦»",
        "k8s/app.yaml": f"«¦{deployment(variable('true'))}»",
    },
    "repair": plain(variable('«true¦"true"»')),
    "repair of a Compose file": compose("«cache:\n  image: shop/cache:1¦»"),
    "Compose extension and tag": compose("«¦    x-owner: shop\n    ports: !reset null\nx-defaults: {init: true}»"),
    "megabytes in Compose": compose("«¦    mem_limit: 512m»"),
    "size as Kubernetes prints it": plain("resources: {limits: {memory: «1Gi¦1288490188800m»}}"),
    "limit equals request": plain("resources: {requests: {cpu: 1500m}, limits: {cpu: «2¦1.5»}}" + SIDECAR),
}


def change(files):
    """Commit the old version of the files, and write the new one. An empty version is no file."""
    base, head = ({name: EDIT.sub(side, text) for name, text in files.items()} for side in (r"\1", r"\2"))
    commit({name: text for name, text in base.items() if text})
    write(head)


def gate_report(archlint):
    result = archlint("gate", "HEAD", "--format", "json")
    report = json.loads(result.out)
    return result.code, [finding for finding in report["findings"] if finding["code"] == "CHG012"]


@pytest.mark.parametrize("case", BLOCKED)
def test_an_invalid_file_blocks(archlint, case):
    rule, files = BLOCKED[case]
    change(files)
    code, findings = gate_report(archlint)
    assert {(finding["rule"], finding["severity"], finding["suppressed"]) for finding in findings} == {
        (rule, "error", None)
    }
    assert code == 1


@pytest.mark.parametrize("case", REVIEWED)
def test_a_likely_mistake_needs_a_review(archlint, case):
    change(REVIEWED[case])
    result = archlint("gate", "HEAD")
    assert (result.code, "CHG012" in result.out) == (0, True)
    assert result.out.splitlines()[-1].startswith("Needs review")


@pytest.mark.parametrize("case", PASSED)
def test_a_valid_change_passes(archlint, case):
    change(PASSED[case])
    code, findings = gate_report(archlint)
    assert {finding["severity"] for finding in findings} <= {"info"}
    assert code == 0


def test_a_template_that_repeats_a_mistake_has_one_finding(archlint):
    loop = "{{- range list 1 2 3 }}\n---\n" + deployment(variable("«a¦1»"), name="'web-{{ . }}'") + "{{- end }}\n"
    change(chart(web2=loop))
    _, findings = gate_report(archlint)
    assert [(finding["file"], finding["line"]) for finding in findings] == [("chart/templates/web2.yaml", 15)]


def test_a_hook_needs_its_volume(archlint):
    change(chart(job=HOOK % ("pre-upgrade", "«¦volumeMounts: [{name: data, mountPath: /data}]»")))
    result = archlint("gate", "HEAD")
    assert (result.code, "CHG003" in result.out) == (1, True)


def test_a_value_is_not_printed(archlint):
    change(added("{apiVersion: v1, kind: Secret, metadata: {name: keys}, stringData: {pin: 48151623}}"))
    result = archlint("gate", "HEAD", "--format", "json")
    assert (result.code, "48151623" in result.out) == (1, False)


@pytest.mark.parametrize(
    "files",
    [
        plain(variable("«a¦1»") + IGNORE),
        compose(f"    user: «app¦1000»{IGNORE}"),
        kustomized(more=f"images: [{{name: shop/web, newTag: «v1¦2»}}]{IGNORE}"),
    ],
    ids=["object", "Compose", "kustomization"],
)
def test_an_ignore_comment_accepts_it(archlint, files):
    change(files)
    assert archlint("gate", "HEAD", "--allow-new-ignores").code == 0


@pytest.mark.parametrize(("image", "is_loaded"), [("shop/web:1", False), ("shop/web:«1¦2»", True)])
def test_the_schemas_only_load_if_a_deployment_file_changes(image, is_loaded):
    manifest = "archlint: 1\nsystem: {name: shop«¦, owner: shop»}\nfrom: auto\n"
    change(plain(image=image) | {"archlint.yaml": manifest})
    result = subprocess.run(
        [sys.executable, "-X", "importtime", "-m", "archlint", "gate", "HEAD"],
        capture_output=True,
        text=True,
        check=True,
    )
    assert ("deployment_schemas" in result.stderr) == is_loaded
