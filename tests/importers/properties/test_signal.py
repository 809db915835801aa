"""Files of other tools get the warnings that an SRE would give, and none for what they cannot say."""

import datetime
import re

import pytest
from msgspec.structs import replace

from archlint.cli.sources import drafted_text
from archlint.engine.linting import check_linked, load_catalogue
from archlint.engine.registration import load_registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.session import run
from archlint.engine.suppression.admission import admit_all
from archlint.engine.trials import link_files
from archlint.importers import SOURCES
from archlint.importers.importing import SourceRequest, importer_of
from archlint.importers.sources import compose
from archlint.manifest.layers import Layers
from archlint.manifest.loading import load_document
from archlint.manifest.text.reader import read
from archlint.plugin import INFO
from archlint.queries.drafted import check_from
from archlint.report import RenderOptions, render

TODAY = datetime.date(2026, 11, 20)
BARE = """\
services:
  web: {build: ., ports: ["80:80"], depends_on: [db, queue]}
  db: {image: "postgres:16"}
  queue: {image: "rabbitmq:4"}
"""


def workload(name="web", spec="replicas: 3", image="web", env="[]"):
    return f"""\
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  {spec}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec: {{containers: [{{name: main, image: {image}, env: {env}, readinessProbe: {{exec: {{command: [ready]}}}}}}]}}
"""


def service(name="web", selector="app: web", type="ClusterIP"):
    spec = f"{{type: {type}, selector: {{{selector}}}}}"
    return f"---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {spec}\n"


PUBLIC = service(type="LoadBalancer")


@pytest.fixture
def judged(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def judge(objective="99.9%", **files):
        for name, text in files.items():
            (tmp_path / f"{name}.yaml").write_text(text)
        return check_from([SourceRequest("auto", (".",))], Request(today=TODAY), objective=objective)

    return judge


def risks(report):
    return sorted(finding.code for finding in report.unsuppressed if finding.severity > INFO)


def test_what_compose_assumes_is_one_finding_for_the_host(judged):
    report, _ = judged(compose=BARE)
    assert risks(report) == ["LAW124", "OPS014", "OPS015", "OPS015"]
    (restart,) = (finding for finding in report.findings if finding.code == "OPS014")
    assert restart.message.startswith("'web', 'db' and 'queue' don't restart automatically, so they stay down")
    assert [related.place.line for related in restart.related] == [3, 4]
    assert "datastores.db.backup" in {question.path for question in report.questions}


def test_a_layer_leaves_nothing_out(judged):
    report, _ = judged(compose='services:\n  web: {ports: ["80:80"], depends_on: [db]}\n  db: {mem_limit: 1g}\n')
    assert risks(report) == []


def test_compose_next_to_kubernetes_shows_connections_and_not_how_they_run(judged):
    judged(compose=BARE, cluster=workload() + PUBLIC)
    asked = [SourceRequest("kubernetes", (".",)), SourceRequest("compose", (".",))]
    report, imported = check_from(asked, Request(today=TODAY), objective="99.9%")
    assert set(risks(report)) == {"LIM190"}
    assert {"on": "db"} in imported.finished.data["services"]["web"]["depends_on"]


def test_a_console_on_the_loopback_address_does_not_replace_the_entry(judged):
    _, imported = judged(compose=BARE + '  debug: {build: ., ports: ["127.0.0.1:9:9"], depends_on: [web]}\n')
    assert list(imported.finished.data["flows"]) == ["use-web"]


@pytest.mark.parametrize(("port", "clashes"), [("80:80", True), ("80", False), ("80-81:80", False)])
def test_replicas_cannot_share_a_port_of_the_host(judged, port, clashes):
    report, _ = judged(compose=f'services:\n  web: {{build: ., scale: 2, ports: ["{port}"]}}\n')
    assert any("only the first can start" in note for note in report.notes) == clashes


def test_comments_of_a_manifest_in_the_folder_are_not_judged(judged):
    manifest = "archlint: 1\nsystem: {name: x}  # archlint: ignore[MAN010] no source shows it\n"
    assert "MAN014" not in risks(judged(compose=BARE, archlint=manifest)[0])


def test_questions_stand_in_the_source_and_say_how_to_answer(judged):
    report, _ = judged(None, compose=BARE)
    assert {question.file for question in report.questions} == {"compose.yaml"}
    assert [question.line for question in report.questions if question.path == "datastores.db.backup"] == [3]
    assert "--objective" in render(report, "text", RenderOptions())


def test_an_entry_that_reaches_nothing_is_asked_first(judged):
    report, _ = judged(cluster=workload() + PUBLIC + workload("carts"))
    asked = [question.question for question in report.questions]
    assert asked[0] == "what does 'web' call?"
    assert "which service calls 'carts'?" in asked


@pytest.mark.parametrize("strategy", ["{type: Recreate}", "{rollingUpdate: {maxUnavailable: 100%}}"])
def test_a_deploy_that_stops_all_pods_matters_behind_a_service(judged, strategy):
    pods = workload(spec=f"replicas: 3\n  strategy: {strategy}")
    assert risks(judged(None, cluster=pods + service())[0]) == ["OPS092"]
    assert risks(judged(None, cluster=pods)[0]) == []


def test_a_single_database_is_neither_rolled_nor_scaled(judged):
    web = workload(env="[{name: DB_HOST, value: db}]") + PUBLIC
    db = workload("db", "strategy: {type: Recreate}", "postgres") + service("db", "app: db")
    report, _ = judged(cluster=web + db)
    assert not any("deploy" in finding.message for finding in report.findings)
    remedies = {finding.key or finding.code: finding.remedy for finding in report.findings}
    assert "doesn't replicate the data" in remedies["LAW120"]
    assert "`livenessProbe`" in remedies["liveness probe"]


def test_replicas_next_to_an_autoscaler_without_metrics(judged):
    scaler = "---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n"
    scaler += "spec: {scaleTargetRef: {kind: Deployment, name: web}, minReplicas: 3, maxReplicas: 9}\n"
    assert risks(judged(None, cluster=workload() + scaler)[0]) == ["OPS093"]


@pytest.mark.parametrize(("name", "selector"), [("api-svc", "app: backend"), ("backend", "name: api")])
def test_callers_of_a_service_that_misses_its_pods_still_need_them(judged, name, selector):
    web = workload(env=f"[{{name: API_HOST, value: {name}}}]") + PUBLIC
    report, imported = judged(None, cluster=web + workload("api") + service(name, selector))
    assert risks(report) == ["OPS090"]
    assert imported.finished.data["services"]["web"]["calls"] == [{"to": "api"}]


def test_the_screen_names_the_files_of_what_to_fix_first(judged):
    report, _ = judged(web=workload(spec="replicas: 1") + PUBLIC, db=workload("db", "replicas: 1", "postgres"))
    places = re.findall(r"(\w+\.yaml:\d+):\d+: warning", render(report, "text", RenderOptions()))
    assert places[:2] == ["db.yaml:4", "web.yaml:6"]


def test_a_draft_has_the_warnings_of_its_source(judged):
    template = """\
Transform: AWS::Serverless-2016-10-31
Resources:
  Clicks: {Type: AWS::Kinesis::Stream, Properties: {ShardCount: 1}}
  Count:
    Type: AWS::Serverless::Function
    Properties:
      Events:
        Ask: {Type: Api, Properties: {Path: /, Method: get}}
        Read: {Type: Kinesis, Properties: {Stream: !GetAtt Clicks.Arn}}
"""
    report, imported = judged(template=template)
    draft = run(Request(today=TODAY, paths=("-",), stdin=drafted_text(imported).encode(), stdin_filename="a.yaml"))
    assert risks(draft) == risks(report) == ["OPS080"]


@pytest.mark.parametrize(
    ("store", "is_lost"),
    [
        ('image: postgres, volumes: ["./b:/backups"]', True),
        ('image: postgres, volumes: ["./b:/run/pg"], environment: {PGDATA: /run/pg/16}', False),
        ('image: postgres, volumes: ["d:/var/lib/postgres/data"]', True),
        ('image: postgres, volumes: ["d:/var/lib/postgresql/data/"]', False),
        ("image: mongo, volumes: [/data/db]", True),
        ('image: mongo, volumes: ["d:/data"]', True),
        ('image: mongo, volumes: ["d:/d"], command: --dbpath /d', False),
        ('image: apache/kafka, volumes: ["./b:/var/lib/kafka/data"]', False),
    ],
)
def test_only_a_volume_for_the_data_keeps_it(judged, store, is_lost):
    report, _ = judged(compose=f"services:\n  db: {{{store}}}\n")
    assert any(finding.code == "OPS015" for finding in report.findings) == is_lost


def test_each_source_declares_what_its_format_can_say():
    declared = {name: importer_of(name).can_say for name in SOURCES}
    assert "timeout" not in declared["compose"]
    assert "backup" not in declared["threagile"]


def test_only_what_a_source_declares_is_missed(judged, monkeypatch):
    monkeypatch.setattr(compose, "IMPORTER", replace(compose.IMPORTER, can_say=("restart",)))
    assert risks(judged(compose=BARE)[0]) == ["LAW124", "OPS014"]


def test_defaults_count_only_where_a_source_can_say_settings():
    text = b"""\
archlint: 1
system: {name: shop}
datastores: {carts: {technology: redis, nodes: 1, rpo: 1s}}
"""

    def codes(*configured):
        layers = Layers(configured=frozenset(configured), is_written=False)
        draft = load_document(replace(read(text, "draft"), layers=layers))
        request = Request(today=TODAY)
        registry = load_registry()
        linked = link_files([draft], request, load_catalogue(request))
        report, _ = check_linked(linked, request, settings_finder(request, registry), registry, admit_all)
        return {finding.code for finding in report.findings}

    assert codes("carts") - codes() == {"LIM131"}


def resource(kind, version, spec="{}"):
    return f"---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: main}}\nspec: {spec}\n"


@pytest.mark.parametrize(
    ("others", "is_certain"),
    [
        (workload() + service(), True),
        (workload() + resource("ServiceMonitor", "monitoring.coreos.com/v1"), True),
        (workload() + resource("HelmRelease", "helm.toolkit.fluxcd.io/v2"), False),
        (workload().replace("{name: web}", "{name: web, namespace: other}"), False),
    ],
    ids=["plain", "monitored", "operator", "other namespace"],
)
def test_a_service_without_pods_is_a_warning_where_the_files_would_show_them(judged, others, is_certain):
    report, _ = judged(None, cluster=others + service("payments", "app: payments"))
    assert risks(report) == ["OPS090"] * is_certain
    assert any("'payments' matches no pods" in note for note in report.notes) != is_certain


INGRESS = resource("Ingress", "networking.k8s.io/v1", "{defaultBackend: {service: {name: web}}}")


@pytest.mark.parametrize(
    ("way", "through"),
    [(service() + INGRESS, ["ingress"]), (PUBLIC, ["web-balancer"]), (service(type="NodePort"), None)],
    ids=["ingress", "balancer", "port"],
)
def test_what_lies_before_an_entry_is_its_through(judged, way, through):
    _, imported = judged(cluster=workload() + way)
    assert imported.finished.data["flows"]["use-web"].get("through") == through


def test_a_single_ingress_controller_stops_what_is_behind_it(judged):
    edge = workload("edge", "replicas: 1", "ingress-nginx/controller") + service("edge", "app: edge", "LoadBalancer")
    report, imported = judged(cluster=workload() + service() + INGRESS + edge)
    assert list(imported.finished.data["flows"]) == ["use-web"]
    assert [one.component for one in report.findings if one.code == "LAW120" and one.severity > INFO] == ["edge"]


def test_a_host_takes_down_all_containers_also_without_known_calls(judged):
    report, _ = judged(compose=BARE.replace(", depends_on: [db, queue]", ""))
    (lost,) = (finding for finding in report.findings if finding.code in ("LAW120", "LAW124"))
    assert lost.message.startswith("'web', 'db' and 'queue' run entirely on host 'compose-host'")
    assert "Losing that host takes 'web', 'db' and 'queue' offline" in lost.message


def test_a_permission_is_no_event_source_and_an_sla_no_measurement(judged):
    template = """\
Transform: AWS::Serverless-2016-10-31
Resources:
  Jobs: {Type: AWS::SQS::Queue}
  Peek:
    Type: AWS::Serverless::Function
    Properties:
      Policies: [{SQSPollerPolicy: {QueueName: !GetAtt Jobs.QueueName}}]
      Events: {Ask: {Type: Api, Properties: {Path: /, Method: get}}}
"""
    report = judged(template=template)[0]
    assert risks(report) == ["OPS080"]
    assert report.findings[0].path.startswith("brokers.Jobs")  # of the queue, not of a consumer
    assert set(risks(judged("99.99%", template=template)[0])) > {"OPS080"}


def test_a_service_for_metrics_makes_no_deploy_an_outage(judged):
    pods = workload(spec=f"replicas: 2\n  {RECREATED}")
    metrics = service("web-metrics").replace("type: ClusterIP", "ports: [{name: metrics}]")
    assert risks(judged(None, cluster=pods + metrics)[0]) == []
    assert risks(judged(None, cluster=pods + metrics + service())[0]) == ["OPS092"]


def test_an_order_of_starts_puts_no_coordination_store_on_the_path_of_requests(judged):
    compose = BARE.replace("[db, queue]", "[consul]") + "  consul: {image: hashicorp/consul}\n"
    report, imported = judged(compose=compose)
    draft = run(Request(today=TODAY, paths=("-",), stdin=drafted_text(imported).encode(), stdin_filename="a.yaml"))
    assert "LAW128" not in risks(report) + risks(draft)


RECREATED = "strategy: {type: Recreate}"


@pytest.mark.parametrize(("mode", "expected"), [("ReadWriteOnce", "off-peak hours"), ("ReadWriteMany", "in parallel")])
def test_a_volume_for_one_node_is_a_reason_to_recreate(judged, mode, expected):
    volumes = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}], containers:"
    claim = (
        f"---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {{name: data}}\nspec: {{accessModes: [{mode}]}}"
    )
    report, _ = judged(None, cluster=workload(spec=RECREATED).replace("containers:", volumes) + service() + claim)
    assert risks(report) == []
    assert [expected in finding.remedy for finding in report.findings if finding.code == "OPS092"] == [True]


def test_the_deploy_of_a_worker_is_an_outage_only_for_callers(judged):
    worker = workload("pdf-worker", f"replicas: 2\n  {RECREATED}") + service("pdf-worker", "app: pdf-worker")
    assert risks(judged(None, cluster=worker)[0]) == []
    caller = workload(env="[{name: PDF_URL, value: 'http://pdf-worker'}]")
    assert risks(judged(None, cluster=worker + caller)[0]) == ["OPS092"]


def test_published_slas_are_no_second_finding_next_to_a_part_that_breaks_the_objective(tmp_path, monkeypatch):
    """The bank allows 99.5%. Three buckets of 99.9% are two budgets on paper; three measured ones are a cause."""
    monkeypatch.chdir(tmp_path)

    def codes(bucket):
        (tmp_path / "archlint.yaml").write_text(f"""\
archlint: 1
system: {{name: shop}}
services: {{web: {{replicas: 3, calls: [bank, a, b, c]}}}}
externals: {{bank: {{sla: 99.5%}}}}
datastores: {{a: {bucket}, b: {bucket}, c: {bucket}}}
flows: {{buy: {{entry: web, slo: 99.85%}}}}
""")
        return {"LAW100", "LAW102"}.intersection(risks(run(Request(today=TODAY))))

    assert codes("{technology: s3}") == {"LAW102"}
    assert codes("{technology: s3, measured: {availability: 99.9%}}") == {"LAW100", "LAW102"}
