"""Fixes are followed to the letter in the files: each removes its finding, and the gate lets the change pass."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

import pytest

from tests.support.following_fixes import CHART, GATE, SCALER, WEB, commit
from tests.support.gate.repository import write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("shop_folder")]

ROOT = Path(__file__).resolve().parents[3]
LIVE = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"
BUSY = LIVE + "services:\n  web: {load: {peak: 600/s}, capacity: {per_replica: 50/s}}\n"


def edit(name: str, pattern: str, new: str) -> None:
    text, count = re.subn(pattern, new, Path(name).read_text(encoding="utf-8"))
    assert count, f"{name} has no {pattern}"
    write({name: text})


VALUES, TEMPLATE = "chart/values-production.yaml", "chart/templates/web.yaml"
BUDGET = "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {maxUnavailable: <1>, "
BUDGET += "selector: {matchLabels: {app: web}}}}\n---\n"
ONE_HOST = (r"or accept the risk", "compose.yaml", r"(?<=services:\n)", "  # archlint: ignore[LAW124] one host\n")
KEY = (r"`idempotency: \{key: \w+\}`", "archlint.yaml", r"idempotency: none", "idempotency: {key: order}")
REPLICAS = (r"Run at least (\d+) replicas", "archlint.yaml", r"replicas: \d+", "replicas: <1>")
EDITS = {
    "payments": [
        KEY,
        (r"Raise `partitions` to (\d+)", "archlint.yaml", r"partitions: \d+", "partitions: <1>"),
        REPLICAS,
    ],
    "bookshop": [
        (r"to (\d+) or more.*`backup_days`", "terraform/production.tfvars", r"= 0", "= <1>"),
        (r"maxReplicas` on 'web' to (\d+)", VALUES, r"maxReplicas: \d+", "maxReplicas: <1>"),
        (r"`spec.replicas` in an `if`", TEMPLATE, r"(  replicas: .*\n)",
         r"  {{- if not .Values.web.autoscaling.enabled }}\n\1  {{- end }}\n"),
        (r"`pool.size` to (\d+) on the call from 'web' to 'orders'", "archlint.yaml", r"size: \d+", "size: <1>"),
        (r"Pull the image from `(\w+/)`", VALUES, r"\Z", "redis: {image: {repository: <1>redis}}\n"),
        (r"`PodDisruptionBudget`.*`maxUnavailable: (\d)`", TEMPLATE, r"\A", BUDGET),
        (r"maxUnavailable` to (\d) and .*maxSurge` to (\d)", TEMPLATE, r"(?=  template:)",
         "  strategy: {rollingUpdate: {maxUnavailable: <1>, maxSurge: <2>}}\n"),
    ],
    "notes": [
        ONE_HOST,
        (r"raise `max_connections` to (\d+)", "compose.yaml", r"max_connections=\d+", "max_connections=<1>"),
    ],
    "tutorial": [KEY, REPLICAS],
}  # fmt: skip
"""What a Fix says, and the edit that a person then makes: file, pattern, new text. `<1>` is the figure of the Fix."""


def follow(finding: dict, example: str) -> None:
    said = [(found, *rest) for words, *rest in EDITS[example] if (found := re.search(words, finding["remedy"]))]
    assert said, f"{finding['code']}: {finding['remedy']}"
    for found, file, pattern, new in said:
        edit(file, pattern, re.sub(r"<(\d)>", lambda mark, found=found: found[int(mark[1])], new))


def copy_example(name: str) -> None:
    if name == "tutorial":
        page = (ROOT / "docs" / "tutorial.md").read_text(encoding="utf-8").replace("retries: none,", "retries: 3,")
        write(dict(re.findall(r"<!-- file: shop/(\w+\.yaml) -->\n```yaml\n(.*?)```", page, re.DOTALL)))
    else:
        write({"archlint.yaml": LIVE})
        shutil.copytree(ROOT / "examples" / name, ".", dirs_exist_ok=True)
    commit()


def test_each_example_is_followed() -> None:
    examples = {path.name for path in (ROOT / "examples").iterdir()}
    without_findings = {"archlint-example-plugin", "checkout", "teams"}
    assert examples - EDITS.keys() == without_findings


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("example", EDITS)
def test_following_each_fix_leaves_no_warning(risks, example: str) -> None:
    copy_example(example)
    followed = []
    while findings := risks():
        finding = findings[0]
        assert finding["fingerprint"] not in followed, finding["remedy"]
        followed.append(finding["fingerprint"])
        follow(finding, example)
        assert [stop["message"] for stop in risks(*GATE)] == [], finding["remedy"]
        commit()
    assert len(followed) >= 2


def test_the_fix_of_the_stopped_commit_in_the_readme_passes_the_same_gate(risks) -> None:
    copy_example("bookshop")
    edit(VALUES, "maxReplicas: 20", "maxReplicas: 12")
    (stop,) = risks(*GATE)
    assert (stop["file"], stop["line"]) == (VALUES, 4)
    assert re.search(r"to 23\. To avoid .* `pool.size` to 31 .* To suppress it", stop["remedy"])  # 901 x 80% / 23
    follow(stop, "bookshop")
    assert risks(*GATE) == []


def test_neither_a_passing_gate_nor_a_repeated_check_tries_anything(risks, monkeypatch, tmp_path) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.delenv("ARCHLINT_NO_CACHE", raising=False)
    copy_example("bookshop")
    edit(VALUES, "maxReplicas: 20", "maxReplicas: 12")
    commit()
    edit(VALUES, "books.example", "shop.example")
    with monkeypatch.context() as patch:
        patch.delattr("archlint.engine.fixes.run.try_fixes")
        assert risks(*GATE) == risks(*GATE) == []
    tried = risks()
    assert any(", also " in finding["remedy"] for finding in tried)
    monkeypatch.delattr("archlint.engine.fixes.run.try_fixes")
    assert risks() == tried


def test_a_fix_is_tried_on_the_production_of_its_finding(risks) -> None:
    volume = WEB.replace("]}]}", "]}], volumes: [{name: scans, persistentVolumeClaim: {claimName: scans}}]}")
    volume += "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: scans}\n"
    volume += "spec: {accessModes: [ReadWriteOnce]}\n"
    regions = {f"chart/values-prod-{region}.yaml": "least: 3\nmost: 3\n" for region in ("eu", "us")}
    write({**CHART, **regions, "chart/templates/web.yaml": volume, "archlint.yaml": LIVE})
    commit()
    edit("chart/values-prod-us.yaml", "3", "1")
    (stop,) = risks(*GATE, "--select", "LAW120")
    assert "ReadWriteMany" in stop["remedy"]


def test_each_of_many_services_gets_its_own_second_change(risks) -> None:
    services = "".join(f"  web{number}: {{replicas: 1}}\n" for number in range(40))
    services += "  zip: {replicas: 1, scheduling: {claims: [scans]}}\n"
    write({"archlint.yaml": LIVE.replace("from: auto\n", "") + f"services:\n{services}"})
    assert [risk["component"] for risk in risks("--select", "LAW120") if "ReadWriteMany" in risk["remedy"]] == ["zip"]


@pytest.mark.parametrize(
    ("file", "line"),
    [
        ("values.yaml", "most"),
        ("templates/scaler.yaml", "  maxReplicas"),
        ("templates/scaler.yaml", "metadata"),
        ("templates/web.yaml", "metadata"),
    ],
)
def test_an_ignore_works_at_the_value_and_in_the_templates(risks, file: str, line: str) -> None:
    write({**CHART, "archlint.yaml": BUSY})
    assert [(risk["file"], risk["line"]) for risk in risks("--select", "LAW130")] == [("chart/values.yaml", 2)]
    edit(f"chart/{file}", f"(?m)^(?={line}:)", "# archlint: ignore[LAW130] until spring\n")
    assert risks("--select", "LAW130,MAN014") == []


def test_an_ignore_with_the_placeholder_says_why_it_does_not_count(archlint) -> None:
    write({**CHART, "chart/values.yaml": "least: 3\nmost: 40\n", "archlint.yaml": BUSY})
    commit()
    edit("chart/values.yaml", "most: 40", "most: 4  # archlint: ignore[LAW130] REASON")
    assert "a reason other than REASON" in " ".join(archlint("check", *GATE).out.split())


def plain(text: str) -> dict[str, str]:
    return {"archlint.yaml": LIVE.replace("from: auto\n", "") + text}


def store(fields: str) -> dict[str, str]:
    return plain(f"datastores: {{db: {{{fields}}}}}")


def memory(technology: str, setting: str, limit: str = "1GiB") -> dict[str, str]:
    return store(f"technology: {technology}, memory: {{limit: {limit}}}, settings: {{{setting}}}")


def function(p99: str) -> dict[str, str]:
    resource = 'resource "aws_lambda_function" "job" {\n  function_name = "job"\n  timeout = 60\n}\n'
    return {"main.tf": resource, "archlint.yaml": LIVE + f"services: {{job: {{latency: {{p99: {p99}}}}}}}"}


def operated(version: str, kind: str, spec: str) -> dict[str, str]:
    return {"db.yaml": f"apiVersion: {version}\nkind: {kind}\nmetadata: {{name: db}}\nspec: {{{spec}}}\n"}


KEDA = (
    "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\n"
    "spec: {scaleTargetRef: {name: web}, minReplicaCount: 1, maxReplicaCount: 9}\n"
)
REDIS = "services:\n  db:\n    image: redis:7\n    command: redis-server --maxmemory 3gb\n    mem_limit: 1g\n"
SLEEPS = WEB.replace("ports:", 'lifecycle: {preStop: {exec: {command: [sleep, "60"]}}}, ports:')
SEARCH = 'resource "aws_opensearch_domain" "db" {\n  cluster_config {\n    instance_count = 1\n  }\n}\n'
IN_S3 = "services: {web: {replicas: 3, calls: [db]}}\ndatastores: {db: {technology: s3}}\n"
LATE = "services: {job: {consumes: [{from: bus/mail, %s}]}}\n"
LATE += "brokers: {bus: {technology: sqs, topics: {mail: {retention: 1d}}}}\n"
DATABASE = 'resource "aws_db_instance" "db" {\n  engine = "postgres"\n  instance_class = "db.m6g.large"\n}\n'
WITH_BUDGET = LIVE.replace("}", ", budget: 200USD/month}")
SCALED = "services:\n  web:\n    image: shop/web:1\n    scale: 2\n"
FIXES = [
    ("PRM032", plain(LATE % "max_lag: 20d"), r"^Reduce the demand.* limit \(25d > 14d\)"),
    ("PRM074", plain(LATE % "lease: 1h, processing: {mean: 13h}"), "^Split the work(?!.*`lease`)"),
    (
        "LAW120",
        {"main.tf": DATABASE, "archlint.yaml": WITH_BUDGET},
        r"`true`\. To stay within the budget, [^.]*\(DEC004\)\.$",
    ),
    ("LAW130", {"compose.yaml": SCALED, "archlint.yaml": BUSY}, "Set `scale` to 18"),
    ("LAW120", store("technology: postgresql, nodes: 1"), "^Run at least 3 nodes"),
    ("LAW120", store("technology: redis, mode: sentinel, nodes: 1"), "^Run at least 3 nodes"),
    ("LAW120", store("technology: mongodb, nodes: 1"), "^Run at least 3 nodes"),
    ("LAW120", store("technology: etcd, nodes: 1"), "^Run at least 3 nodes"),
    ("LAW120", {"main.tf": SEARCH}, "Set `instance_count` to 3"),
    ("LAW120", {**CHART, "chart/values.yaml": "least: 1\nmost: 4\n"}, "Set `least` to 2"),
    ("LAW120", {**CHART, "chart/values.yaml": "least: 1\nmost: 1\n"}, "Set `least` and `most` to 2"),
    ("LAW120", {**CHART, "chart/templates/scaler.yaml": re.sub(".*least.*", "", SCALER)}, "Set `minReplicas` to 2"),
    ("LAW120", {"web.yaml": f"{WEB}---\n{KEDA}"}, "Set `spec.minReplicaCount` to 2"),
    ("LAW120", operated("postgresql.cnpg.io/v1", "Cluster", "instances: 1"), r"Set `spec.instances` to 3\. Caution"),
    ("LAW120", operated("rabbitmq.com/v1beta1", "RabbitmqCluster", "replicas: 1"), r"`spec.replicas` to 3\. Caution"),
    ("OPS095", memory("mongodb", "wiredTigerCacheSizeGB: 2"), r"GB` to 0\.5\. Or raise `memory.limit` to 4096MiB"),
    ("OPS095", memory("mongodb", "wiredTigerCacheSizeGB: 1", "256MiB"), r"^Raise `memory.limit` to 2048MiB\.$"),
    ("OPS095", memory("postgresql", "shared_buffers: 1GB"), "`shared_buffers` to 256MB"),
    ("OPS095", memory("mysql", "innodb_buffer_pool_size: 1073741824"), "size` to 402653184"),
    ("OPS095", memory("elasticsearch", "-Xmx: 2g"), "`-Xmx` to 512m, along with `-Xms`"),
    ("OPS095", {"compose.yaml": REDIS}, r"^Raise `mem_limit` to 4096M\. Or lower `maxmemory` to 768mb\. Caution: "),
    ("OPS096", {"web.yaml": SLEEPS}, r"`terminationGracePeriodSeconds` to \d+ or more"),
    ("LIM180", function("400s"), r"^Raise `timeout` \(main.tf:3\) to 600 or more"),
    ("LIM180", function("1800s"), r"queue the work for a background worker\.$"),
    (
        "LAW102",
        plain(IN_S3 + "flows: {buy: {entry: web, slo: 99.99%}}"),
        "^Check your monitoring for the actual availability(?!.*provider)",
    ),
]


@pytest.mark.parametrize(("code", "files", "expected"), FIXES, ids=[expected for _, _, expected in FIXES])
def test_a_fix_fits_the_technology_and_the_file(risks, code: str, files: dict[str, str], expected: str) -> None:
    write({"archlint.yaml": LIVE, **files})
    (finding,) = risks("--select", code)
    assert re.search(expected, finding["remedy"]), finding["remedy"]


def test_the_fix_of_a_missing_probe_names_no_value_that_shares_the_line_of_the_container(risks) -> None:
    service = "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: LoadBalancer, selector: {app: web}}}"
    web = WEB.replace("  template:\n", "  replicas: 3\n  template:\n    metadata: {labels: {app: web}}\n")
    web = web.replace("shop/web:1", "{{ .Values.image }}")
    chart = {"chart/Chart.yaml": CHART["chart/Chart.yaml"], "chart/values.yaml": "image: shop/web:1\n"}
    write({"archlint.yaml": LIVE, **chart, "chart/templates/web.yaml": f"{web}---\n{service}\n"})
    (finding,) = risks("--select", "OPS026")
    assert finding["remedy"] == "Configure 'web-balancer' to health-check each replica (`readinessProbe`)."


@pytest.mark.parametrize("had_a_probe", [False, True])
def test_a_second_replica_passes_the_gate_unless_the_readiness_probe_goes_with_it(risks, had_a_probe: bool) -> None:
    service = "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: NodePort, selector: {app: web}}}\n"
    labelled = WEB.replace("  template:\n", "  replicas: 1\n  template:\n    metadata: {labels: {app: web}}\n")
    probe = "readinessProbe: {httpGet: {port: 80}}, " if had_a_probe else ""
    write({"archlint.yaml": LIVE, "web.yaml": labelled.replace("ports:", f"{probe}ports:") + f"---\n{service}"})
    commit()
    write({"web.yaml": labelled.replace("replicas: 1", "replicas: 2") + f"---\n{service}"})
    assert any("no readiness probe" in finding["message"] for finding in risks())
    assert any("no readiness probe" in finding["message"] for finding in risks(*GATE)) == had_a_probe
