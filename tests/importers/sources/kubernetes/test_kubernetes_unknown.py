"""Each field of a healthy system in turn is made unknown: that may lose facts, but adds no fact and no finding."""

import copy
import datetime

import pytest
import yaml

from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest
from archlint.plugin import INFO
from archlint.queries.drafted import check_from
from tests.support.trees import children

OBJECTS = {
    "service": """
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 3
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0}}
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: shop}}}]
      containers:
        - name: shop
          image: example/shop:1
          readinessProbe: {periodSeconds: 5}
          livenessProbe: {periodSeconds: 30}
          resources: {requests: {memory: 1Gi}, limits: {memory: 2Gi}}
---
apiVersion: v1
kind: Service
metadata: {name: shop}
spec: {selector: {app: shop}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: shop}}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: usual}
spec: {limits: [{type: Container, default: {memory: 64Mi}}]}
""",
    "autoscaled": """
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  template:
    metadata: {labels: {app: shop}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: shop}}}
      containers: [{name: shop, image: example/shop, ports: [{containerPort: 80}]}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: shop}
spec: {minReplicas: 3, maxReplicas: 9, scaleTargetRef: {kind: Deployment, name: shop}}
""",
    "store": """
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  volumeClaimTemplates: [{spec: {resources: {requests: {storage: 1Gi}}}}]
  template: {spec: {containers: [{name: db, image: postgres, ports: [{containerPort: 1}]}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: other-db}
spec:
  template:
    spec:
      containers: [{name: db, image: postgres, ports: [{containerPort: 1}]}]
      volumes: [{persistentVolumeClaim: {claimName: a}}]
""",
    "job": """
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec: {schedule: "0 * * * *", concurrencyPolicy: Forbid}
""",
    "operators": """
apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata: {name: queue}
spec: {replicas: 3}
---
apiVersion: elasticsearch.k8s.elastic.co/v1
kind: Elasticsearch
metadata: {name: search}
spec: {nodeSets: [{count: 2}, {count: 3}]}
---
apiVersion: postgresql.cnpg.io/v1
kind: Pooler
metadata: {name: pool}
spec: {instances: 3}
""",
}
PLACEHOLDER = "{{ hidden }}"


def routes(value, route=()):
    for key, item in children(value):
        yield (*route, key)
        yield from routes(item, (*route, key))


def facts(value, route=()):
    if isinstance(value, dict | list):
        inner = value.items() if isinstance(value, dict) else (("", item) for item in value)
        return {fact for key, item in inner for fact in facts(item, (*route, key))}
    return {(route, value)}


def judged(documents, folder):
    (folder / "all.yaml").write_text(yaml.safe_dump_all(documents))
    request = Request(today=datetime.date(2026, 11, 15), allow_empty=True)
    report, imported = check_from([SourceRequest("kustomize", (str(folder),))], request, objective="99.9%")
    data = {section: part for section, part in imported.finished.data.items() if section != "flows"}
    # Without its image a store is a service, of which the same facts hold.
    stated = {
        (route[1:2], tuple(key.replace("nodes", "replicas") for key in route[2:]), value)
        for route, value in facts(data)
    }
    findings = {
        (finding.code, finding.summary.replace("1 node", "1 replica"))
        for finding in report.findings
        if finding.severity > INFO
    }
    return stated, findings


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", OBJECTS)
def test_an_unknown_field_is_no_default_no_absence_and_no_finding(name, tmp_path):
    documents = list(yaml.safe_load_all(OBJECTS[name]))
    known, found = judged(documents, tmp_path)
    added = {}
    for route in (route for route in routes(documents) if route[1:2] == ("spec",)):
        hidden = holder = copy.deepcopy(documents)
        for key in route[:-1]:
            holder = holder[key]
        holder[route[-1]] = PLACEHOLDER
        stated, findings = judged(hidden, tmp_path)
        said_to_be_unknown = {fact for fact in stated if fact[1][:1] == ("settings",) and fact[2] == "unknown"}
        if news := (stated - known - said_to_be_unknown) | (findings - found):
            added["/".join(map(str, route))] = news
    assert added == {}, "\n".join(f"{route}: {news}" for route, news in added.items())


@pytest.mark.parametrize(("value", "has_defaults"), [("'100'", True), ("'{{ hidden }}'", False)])
def test_a_store_with_an_unknown_setting_gets_no_defaults(searched, value, has_defaults):
    text = OBJECTS["store"].replace("image: postgres", f"image: postgres, args: [-c, {value}]", 1)
    assert ("db" in searched({"all.yaml": text}).configured) == has_defaults
