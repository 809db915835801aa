"""Safeguards that are written down and do not work, and what only looks like them."""

from __future__ import annotations

import pytest

from tests.support.deployments.kubernetes import pods

PROBE = "{httpGet: {path: /, port: 80}}"
REQUESTS = "resources: {requests: {cpu: 1, memory: 1Gi}}"


@pytest.fixture
def idle(judged):
    """The names of what has no effect, and the findings."""

    def names(files):
        found = judged(files if isinstance(files, dict) else {"k8s/web.yaml": files}, ("OPS115",))
        return [finding.message.split("`")[1] for finding in found], found

    return names


def budget(selector="{matchLabels: {app: web}}", name="budget"):
    return (
        "---\napiVersion: policy/v1\nkind: PodDisruptionBudget\n"
        f"metadata: {{name: {name}}}\nspec: {{maxUnavailable: 1, selector: {selector}}}\n"
    )


def scaler(target="web", kind="Deployment", metric="resource: {name: cpu, target: {averageUtilization: 70}}"):
    return (
        "---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: scaler}\nspec:\n"
        f"  scaleTargetRef: {{kind: {kind}, name: {target}}}\n  maxReplicas: 9\n  metrics: [{{{metric}}}]\n"
    )


def apart(labels):
    term = f"{{topologyKey: kubernetes.io/hostname, labelSelector: {{matchLabels: {labels}}}}}"
    return f"affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: [{term}]}}}}"


def spread(selector):
    return f"topologySpreadConstraints: [{{maxSkew: 1, topologyKey: kubernetes.io/hostname, {selector}}}]"


SIDECAR = f"{REQUESTS}\n        - {{name: logs, image: shop/logs:1}}"
OF_ONE = "containerResource: {name: cpu, container: web, target: {averageUtilization: 70}}"
RANGE = (
    "---\napiVersion: v1\nkind: LimitRange\nmetadata: {name: all}\n"
    "spec: {limits: [{type: Container, defaultRequest: {cpu: 1}}]}\n"
)
OBJECTS = {
    "another order": (pods(name="mail-jobs") + budget("{matchLabels: {app: jobs-mail}}"), "PodDisruptionBudget"),
    "another label": (pods() + budget("{matchLabels: {name: web}}"), "PodDisruptionBudget"),
    "no selector": (pods() + budget("null", name="web"), "PodDisruptionBudget"),
    "a budget that fits": (pods() + budget(), None),
    "a budget for pods elsewhere": (pods() + budget("{matchLabels: {app: web-db}}"), None),
    "a leftover next to a budget that fits": (pods() + budget() + budget("{matchLabels: {name: web}}", "old"), None),
    "a misspelt target": (pods(REQUESTS, name="checkout") + scaler("chekout"), "scaleTargetRef"),
    "another kind": (pods(REQUESTS, kind="StatefulSet") + scaler(), "scaleTargetRef"),
    "the resource of an operator": (pods(REQUESTS) + scaler(kind="Collector"), None),
    "a target elsewhere": (pods(REQUESTS) + scaler("billing"), None),
    "a sidecar without a request": (pods(SIDECAR) + scaler(), "autoscaling on cpu"),
    "only memory is requested": (pods("resources: {requests: {memory: 1Gi}}") + scaler(), "autoscaling on cpu"),
    "a limit is a request": (pods("resources: {limits: {cpu: 1}}") + scaler(), None),
    "one container counts": (pods(SIDECAR) + scaler(metric=OF_ONE), None),
    "a value, not a share": (pods(SIDECAR) + scaler(metric="resource: {name: cpu, target: {averageValue: 1}}"), None),
    "the namespace gives it": (pods(SIDECAR) + scaler() + RANGE, None),
    "apart by another label": (pods(pod=apart("{name: web}")), "podAntiAffinity"),
    "apart from a database": (pods(pod=apart("{app: web-db}")), None),
    "a single pod": (pods(pod=apart("{name: web}"), spec="replicas: 1"), None),
    "spread without a selector": (pods(pod=spread("minDomains: 2")), "topologySpreadConstraints"),
    "spread of its own": (pods(pod=spread("labelSelector: {matchLabels: {app: web}}")), None),
    "a probe of the pod": (pods(pod=f"readinessProbe: {PROBE}"), "readinessProbe"),
    "replicas of the pod": (pods(pod="replicas: 3", spec="paused: false"), "replicas"),
    "grace of a container": (pods("terminationGracePeriodSeconds: 90"), "terminationGracePeriodSeconds"),
    "a timeout in the handler": (pods("livenessProbe: {httpGet: {port: 80, timeoutSeconds: 5}}"), "timeoutSeconds"),
    "memory without limits": (pods("resources: {memory: 1Gi, cpu: 1}"), "memory"),
    "misspelt": (pods(f"readynessProbe: {PROBE}"), "readynessProbe"),
    "the strategy of another kind": (pods(spec="strategy: {type: Recreate}", kind="StatefulSet"), "strategy"),
    "twice": (pods(spec="replicas: 3\n  replicas: 1"), "replicas"),
    "twice the same": (pods(spec="replicas: 3\n  replicas: 3"), None),
    "next to the one that works": (pods(pod="replicas: 3"), None),
    "of no use for its kind": (pods(spec="strategy: {activeDeadlineSeconds: 600}"), None),
    "resources of the pod": (pods(pod=REQUESTS), None),
    "a field of a later version": (pods(pod="evictionResponders: [a]"), None),
}  # fmt: skip


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("text", "name"), OBJECTS.values(), ids=OBJECTS)
def test_objects(idle, text, name):
    assert idle(text)[0] == ([name] if name else [])


def test_the_finding_stands_at_the_key_and_replaces_that_of_the_absence(judged):
    found = judged({"k8s/web.yaml": pods(pod=f"livenessProbe: {PROBE}")}, ("OPS115", "LIM190"))
    [finding] = [finding for finding in found if "iveness" in finding.message]
    assert (finding.code, finding.place.line) == ("OPS115", 10)
    assert finding.remedy.startswith("Replace it with the livenessProbe field in a container.")


def chart(values, spec="replicas: {{ .Values.replicas }}", container="", defaults="replicas: 2\napp: {tag: a}\n"):
    return {
        "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
        "chart/values.yaml": defaults,
        "chart/values-production.yaml": values,
        "chart/templates/web.yaml": pods(container, spec=spec, image="shop/web:{{ .Values.app.tag }}"),
    }


SIZED = "resources: {{ toJson .Values.resources }}"
IN_SECTION = "replicas: {{ with .Values.app }}{{ .replicas }}{{ end }}"
IF_SET = "{{ if .Values.x }}replicas: {{ .Values.replicas }}{{ end }}"
CHARTS = {
    "another name": (chart("replicaCount: 6"), "replicaCount"),
    "another section": (chart(f"app: {{{REQUESTS}}}", container=SIZED), "app.resources"),
    "no template for it": (chart("pdb: {minAvailable: 1}"), "pdb"),
    "twice": (chart("replicas: 6\nreplicas: 1"), "replicas"),
    "read": (chart("replicas: 6"), None),
    "a leftover": (chart("replicas: 6\nreplicaCount: 6"), None),
    "switched off": (chart("pdb: {enabled: false, minAvailable: 1}"), None),
    "a section of another chart": (chart("worker: {replicas: 6}"), None),
    "an anchor": (chart("replicaCount: &count 6\nother: *count"), None),
    "read under a condition": (chart("replicas: 6", IF_SET), None),
    "its section is passed on": (chart("app: {replicas: 6}", IN_SECTION, defaults="app: {tag: a}"), None),
    "the count that it gets anyway": (chart("replicaCount: 1", "paused: false", defaults="app: {tag: a}"), None),
    "another count": (chart("replicaCount: 3", "paused: false", defaults="app: {tag: a}"), "replicaCount"),
    "of a workload of another chart": (
        chart("app: {resources: {limits: {cpu: 1}}}\nhub: {app: {size: 1}}")
        | {"chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: hub}]\n"},
        None,
    ),
    "read by index": (chart("replicaCount: 6", 'replicas: {{ index .Values "replicaCount" }}'), None),
}  # fmt: skip


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("files", "name"), CHARTS.values(), ids=CHARTS)
def test_values(idle, files, name):
    names, found = idle(files)
    assert [(own, finding.file) for own, finding in zip(names, found, strict=True)] == (
        [(name, "chart/values-production.yaml")] if name else []
    )


def java(start, variables="{name: JAVA_OPTS, value: -Xmx4g}"):
    container = f"env: [{variables}]\n          resources: {{limits: {{memory: 1Gi}}}}"
    return {"k8s/web.yaml": pods(container), "pom.xml": "<project/>", "Dockerfile": f"FROM temurin:21\n{start}\n"}


@pytest.mark.parametrize(
    ("files", "codes"),
    [
        (java('ENTRYPOINT ["java", "-jar", "a.jar"]'), ["OPS115"]),
        (java('ENV JAVA_OPTS=-Xmx4g\nCMD ["java", "-jar", "a.jar"]', ""), ["OPS115"]),
        (java('CMD ["java", "-Xmx2g", "-jar", "a.jar"]'), ["OPS095", "OPS115"]),
        (java("ENTRYPOINT exec java $JAVA_OPTS -jar a.jar"), ["OPS095"]),
        (java('CMD ["catalina.sh", "run"]'), ["OPS095"]),
        (java('CMD ["java", "-jar", "a.jar"]', "{name: JAVA_TOOL_OPTIONS, value: -Xmx4g}"), ["OPS095"]),
    ],
)
def test_a_heap_counts_only_where_it_reaches_java(judged, files, codes):
    assert sorted(finding.code for finding in judged(files, ("OPS095", "OPS115"))) == codes


@pytest.mark.parametrize(
    ("service", "codes"),
    [
        ("image: 'redis:7', environment: {REDIS_ARGS: --appendonly yes}", ["OPS115"]),
        ("image: 'redis:7', environment: {REDIS_MAXMEMORY: 2gb}", ["OPS115"]),
        ("image: 'postgres:17', environment: {POSTGRES_MAX_CONNECTIONS: 300}", ["OPS115"]),
        ("image: 'redis:7', environment: {REDIS_MAXMEMORY: 2gb}, command: --maxmemory 2gb", ["OPS095"]),
        ("image: 'redis:7', environment: {REDIS_ARGS: --appendonly yes}, entrypoint: /start.sh", []),
        ("image: 'redis/redis-stack-server:7.4.0-v1', environment: {REDIS_ARGS: --appendonly yes}", []),
    ],
)
def test_variables_of_official_images(judged, service, codes):
    text = f"services:\n  web: {{image: 'shop/web:1', restart: always}}\n  store: {{mem_limit: 1g, {service}}}\n"
    assert [finding.code for finding in judged({"compose.prod.yaml": text}, ("OPS095", "OPS115"))] == codes


@pytest.mark.parametrize(("version", "names"), [("6.0.7", ["sidekiqctl"]), ("5.2.9", [])])
def test_a_command_that_was_removed(idle, version, names):
    hook = "lifecycle: {preStop: {exec: {command: [sh, -c, bundle exec sidekiqctl quiet]}}}"
    files = {"Gemfile.lock": f"GEM\n  specs:\n    sidekiq ({version})\n", "Dockerfile": "FROM ruby:3\nCMD sidekiq\n"}
    assert idle({"k8s/web.yaml": pods(hook), **files})[0] == names


MIGRATE = "command: [bin/rails, db:migrate]"
LIVE = f"command: [sh, -c, bin/rails db:migrate && exec puma]\n          livenessProbe: {PROBE}"
JOB = pods(MIGRATE, name="schema", kind="Job", spec="backoffLimit: 1")
WAVE = JOB.replace("{name: schema}", "{name: schema, annotations: {argocd.argoproj.io/sync-wave: '-1'}}")
INIT = f"initContainers: [{{name: schema, image: 'shop/web:1.2', {MIGRATE}}}]"


@pytest.mark.parametrize(
    ("files", "words"),
    [
        ({"web.yaml": pods() + JOB}, "old schema"),
        ({"web.yaml": pods(), "job.yaml": JOB}, None),
        ({"web.yaml": pods() + WAVE}, None),
        ({"web.yaml": pods(pod="initContainers: [{name: wait, image: 'shop/wait:1'}]") + JOB}, None),
        ({"web.yaml": pods(LIVE)}, "after 30s"),
        ({"web.yaml": pods(f"{LIVE}\n          startupProbe: {PROBE}")}, None),
        ({"web.yaml": pods(f"livenessProbe: {PROBE}", pod=INIT)}, None),
    ],
)
def test_migrations_that_nothing_waits_for(judged, files, words):
    assert [words in finding.message for finding in judged(files, ("OPS100",))] == ([True] if words else [])


def test_workloads_of_one_image_each_get_its_heap(judged):
    values = "".join(
        f"{name}: {{imageName: backend, replicas: 2, vars: {{TZ: UTC}}, resources: {{limits: {{memory: {limit}}}}}}}\n"
        for name, limit in (("api", "8Gi"), ("export", "2Gi"))
    )
    files = {
        "deploy/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: app}]\n",
        "deploy/values.yaml": "app:\n" + "".join(f"  {line}\n" for line in values.splitlines()),
        "backend/package.json": "{}",
        "backend/Dockerfile": "FROM node:24\nENV NODE_OPTIONS=--max-old-space-size=4096\nCMD node main.js\n",
    }
    assert [finding.message.split()[0] for finding in judged(files, ("OPS095",))] == ["'shop-export'"]


def test_a_size_that_the_image_does_not_read_is_not_stated(judged):
    container = "env: [{name: REDIS_MAXMEMORY, value: 2gb}]\n          resources: {limits: {memory: 1Gi}}"
    found = judged({"redis.yaml": pods(container, spec="replicas: 1", image="redis:8")}, ("OPS095", "OPS115"))
    assert [finding.code for finding in found] == ["OPS115"]


def chart_with(spec, values):
    template = (
        "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {{ .Release.Name }}\nspec:\n"
        f"{spec}\n  template:\n    spec:\n      containers:\n        - name: web\n          image: shop/web:1\n"
    )
    return {"chart/Chart.yaml": "name: web\n", "chart/templates/web.yaml": template, "chart/values.yaml": values}


@pytest.mark.parametrize(
    ("spec", "values", "place"),
    [
        ("  priorityClassName: {{ .Values.class }}", "class: high\n", "chart/templates/web.yaml:6"),
        ("  replicass: {{ .Values.count }}", "count: 3\n", "chart/templates/web.yaml:6"),
        (
            "  affinity:\n{{ toYaml .Values.near | indent 4 }}",
            "near: {podAffinity: {a: b}}\n",
            "chart/templates/web.yaml:6",
        ),
        ("  strategy:\n{{ toYaml .Values.way | indent 4 }}", "way:\n  maxSurge: 2\n", "chart/values.yaml:2"),
        ("{{ toYaml .Values.more | indent 2 }}", "more:\n  priorityClassName: high\n", "chart/values.yaml:2"),
    ],
)
def test_a_misplaced_key_is_reported_in_the_file_that_spells_it(idle, spec, values, place):
    _, found = idle(chart_with(spec, values))
    assert [f"{finding.file}:{finding.place.line}" for finding in found] == [place]


def test_an_unread_value_stays_with_its_release_under_a_new_name(idle):
    charts = "- {name: chart, releaseName: one, valuesInline: {replicas: 4}}\n- {name: chart, releaseName: two}\n"
    overlay = f"namePrefix: eu-\nhelmGlobals: {{chartHome: .}}\nhelmCharts:\n{charts}"
    _, found = idle(chart_with("  replicas: {{ .Values.count }}", "count: 2\n") | {"kustomization.yaml": overlay})
    assert [(finding.component, finding.rule) for finding in found] == [("eu-one", "not-in-chart")]
