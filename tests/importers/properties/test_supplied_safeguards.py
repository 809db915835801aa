"""What a policy or another module may supply is not reported as absent."""

from __future__ import annotations

import json

import pytest

from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

FILES = ("--from", "auto", ".", "--objective", "99.9%")
SITE = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: site, namespace: shop}
spec:
  replicas: 3
  selector: {matchLabels: {app: site}}
  template:
    metadata: {labels: {app: site}}
    spec:
      containers: [{name: site, image: "shop/site:1", ports: [{containerPort: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: site, namespace: shop}
spec: {type: LoadBalancer, selector: {app: site}, ports: [{port: 80}]}
"""
RULE = "{maxSkew: 1, topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: site}}}"
SPREAD = f"mutate: {{patchStrategicMerge: {{spec: {{+(topologySpreadConstraints): [{RULE}]}}}}}}"
ADMISSION = "apiVersion: admissionregistration.k8s.io/v1\nkind: MutatingAdmissionPolicy"
CEL = """
metadata: {name: spread}
spec:
  matchConstraints: {resourceRules: [{resources: [pods]}]}
  mutations: [{applyConfiguration: {expression: "Object{spec: Object.spec{topologySpreadConstraints: []}}"}}]
"""
BINDING = f"---\n{ADMISSION}Binding\nmetadata: {{name: spread}}\nspec: {{policyName: spread}}\n"


def kyverno(action=SPREAD, resources="kinds: [Pod]", kind="ClusterPolicy"):
    rule = f"{{name: add, match: {{any: [{{resources: {{{resources}}}}}]}}, {action}}}"
    return (
        f"apiVersion: kyverno.io/v1\nkind: {kind}\nmetadata: {{name: p, namespace: other}}\nspec: {{rules: [{rule}]}}\n"
    )


def gatekeeper(location, match="{}"):
    spec = (
        f"{{applyTo: [{{kinds: [Pod]}}], match: {match}, location: '{location}', parameters: {{assign: {{value: 1}}}}}}"
    )
    return f"apiVersion: mutations.gatekeeper.sh/v1\nkind: Assign\nmetadata: {{name: p}}\nspec: {spec}\n"


def json_patch(operation):
    return kyverno(f"mutate: {{patchesJson6902: '[{{op: {operation}, path: /spec/containers/0/readinessProbe}}]'}}")


def findings(archlint):
    return json.loads(archlint("check", *FILES, "--format", "json").out)["findings"]


def lacking(archlint):
    return {finding["rule"] for finding in findings(archlint) if finding["code"] == "LIM190"}


POLICIES = {
    "pods": (kyverno(), {"spread"}),
    "versioned kind": (kyverno(resources="kinds: [apps/v1/Deployment], namespaces: ['sh*']"), {"spread"}),
    "JSON patch": (json_patch("add"), {"readiness-probe"}),
    "generated budget": (kyverno("generate: {kind: PodDisruptionBudget}"), {"disruption-budget"}),
    "Gatekeeper": (gatekeeper("spec.containers[name: *].resources.requests.cpu"), {"requests"}),
    "admission policy": (ADMISSION + CEL + BINDING, {"spread"}),
    "unbound": (ADMISSION + CEL, set()),
    "other kind": (kyverno(resources="kinds: [StatefulSet]"), set()),
    "other namespace": (kyverno(resources="kinds: [Pod], namespaces: [other]"), set()),
    "other labels": (kyverno(resources="kinds: [Pod], selector: {matchLabels: {app: other}}"), set()),
    "other name": (kyverno(resources="kinds: [Deployment], names: [other]"), set()),
    "namespaced": (kyverno(kind="Policy"), set()),
    "excluded": (kyverno(SPREAD + ", exclude: {any: [{resources: {namespaces: [shop]}}]}"), set()),
    "excluded by Gatekeeper": (gatekeeper("spec.affinity", "{excludedNamespaces: [shop]}"), set()),
    "validation": (kyverno(SPREAD.replace("mutate", "validate").replace("patchStrategicMerge", "pattern")), set()),
    "condition": (kyverno(SPREAD.replace("+(", "(")), set()),
    "removal": (json_patch("remove"), set()),
}


@pytest.mark.parametrize(("policy", "supplied"), POLICIES.values(), ids=POLICIES)
def test_a_policy_hides_only_what_it_may_patch(archlint, policy, supplied):
    write({"k8s/site.yaml": SITE})
    without_policy = lacking(archlint)
    write({"k8s/policy.yaml": policy})
    assert without_policy - lacking(archlint) == supplied


OWN_RULE = SITE.replace("      containers:", f"      topologySpreadConstraints: [{RULE}]\n      containers:")


@pytest.mark.parametrize(
    ("site", "change", "code"),
    [
        (SITE, {"k8s/policy.yaml": ""}, 1),
        (SITE, {"k8s/policy.yaml": kyverno(resources="kinds: [StatefulSet]")}, 1),
        (OWN_RULE, {"k8s/site.yaml": SITE}, 1),
        (SITE, {"k8s/site.yaml": SITE.replace("site:1", "site:1.1")}, 0),
    ],
    ids=["policy removed", "policy narrowed", "own rule removed", "new image"],
)
def test_the_gate_blocks_the_removal_of_a_safeguard(archlint, site, change, code):
    commit({"k8s/site.yaml": site, "k8s/policy.yaml": kyverno()})
    write(change)
    assert archlint("gate", "HEAD").code == code


SOURCE = "git::https://git.example.org/platform/terraform-aws-ecs-service.git//modules"


def worker(target_group):
    inputs = f'service_name = "worker"\n  desired_count = 1\n  target_group_arn = {target_group}'
    return f'module "worker" {{\n  source = "{SOURCE}/service"\n  {inputs}\n}}\n'


def scaler(service, least):
    inputs = f"service_name = {service}\n  min_capacity = {least}\n  max_capacity = 10"
    return f'module "scaling" {{\n  source = "{SOURCE}/autoscaling"\n  {inputs}\n}}\n'


@pytest.mark.parametrize(
    ("text", "is_single"),
    [
        (worker('"arn:aws:elasticloadbalancing:eu-west-1:1:targetgroup/a/1"'), True),
        (worker("var.group") + scaler("module.worker.name", least=2), False),
        (worker("var.group") + scaler('"worker"', least=2), False),
        (worker("var.group") + scaler('"another"', least=2), True),
    ],
    ids=["balanced", "scaled by reference", "scaled by name", "another is scaled"],
)
def test_a_service_of_a_remote_module(archlint, text, is_single):
    write({"prod/main.tf": 'variable "group" {}\n' + text})
    risks = [finding for finding in findings(archlint) if finding["severity"] != "info"]
    assert any(finding["code"] == "LAW120" for finding in risks) == is_single


@pytest.mark.parametrize(("target_group", "is_entry"), [("var.group", True), ('""', False), ("null", False)])
def test_an_empty_target_group_is_no_entry(archlint, target_group, is_entry):
    write({"prod/main.tf": 'variable "group" {}\n' + worker(target_group)})
    assert ("entry: worker" in archlint("import", "terraform", "prod").out) == is_entry
