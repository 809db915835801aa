"""The gate drafts once for environments with the same objects, and says the same as if it drafted all."""

from __future__ import annotations

import random
from pathlib import Path

import pytest

from archlint.importers.spelling import without_name
from archlint.importers.survey import Survey
from tests.support.gate.environments import APPLICATION, BASE, DISRUPTION_BUDGET, HOOK, STACK, WEB
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.shop import CHART

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


NAMES = ("prod-ap", "prod-eu", "prod-sa", "prod-us")
ADDITIONAL = list(NAMES[1:])
INGRESS = """\
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  rules:
  - host: HOST
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
"""
VALUES = "host: shop.NAME.example\nimage: shop/web:1\n"
SHOP = CHART | {"chart/templates/ingress.yaml": INGRESS.replace("HOST", "{{ .Values.host }}")}


def for_each(files: dict[str, str]) -> dict[str, str]:
    return {path.replace("NAME", name): text.replace("NAME", name) for path, text in files.items() for name in NAMES}


HELM = SHOP | for_each({"chart/values-NAME.yaml": VALUES})
ARGO = SHOP | for_each({"clusters/NAME/shop.yaml": APPLICATION.replace("shop-NAME", "shop"), "chart/NAME.yaml": VALUES})
KUSTOMIZE = BASE | for_each(
    {
        "overlays/NAME/kustomization.yaml": "namespace: NAME\nresources: [../../base, ingress.yaml]\n",
        "overlays/NAME/ingress.yaml": INGRESS.replace("HOST", "shop.NAME.example"),
    }
)


@pytest.fixture
def same_as_drafting_all(archlint, monkeypatch, hook):
    """Gives the exit code and the additional environments that were drafted, after comparing the whole output."""

    def run(*options: str) -> tuple[int, list[str]]:
        with monkeypatch.context() as patch:
            patch.setattr("archlint.cli.check._WITH_ALL_PRODUCTIONS", frozenset({"full"}))
            expected = archlint(*HOOK, "--format", "full", *options)
        verdict = hook("--format", "full", *options)
        assert hook.result.out == expected.out
        assert (hook.result.code, hook.result.err) == (expected.code, expected.err)
        return verdict

    return run


@pytest.mark.parametrize(
    ("files", "file"), [(HELM, "chart/values.yaml"), (ARGO, "chart/values.yaml"), (KUSTOMIZE, "base/web.yaml")]
)
def test_one_draft_serves_all_environments_that_are_equal(hook, same_as_drafting_all, files, file):
    commit(files)
    edit(file, ": 6", ": 1")
    assert same_as_drafting_all() == (1, ["prod-eu"])
    assert "(in 'prod-ap', 'prod-eu', 'prod-sa' and 'prod-us')" in " ".join(hook.result.out.split())


def test_an_equal_edit_in_the_file_of_each_environment_is_judged_once(archlint, same_as_drafting_all):
    commit(HELM)
    for name in NAMES:
        edit(f"chart/values-{name}.yaml", "web:1", "web:2")
    assert same_as_drafting_all("--fail-on-not-judged") == (0, ["prod-eu"])
    assert "4 files compared" in archlint(*HOOK).out


@pytest.mark.parametrize(
    ("new", "code"), [("replicaCount: 1\n", 1), ("", 0)], ids=["a finding in it", "a value deleted from it"]
)
def test_what_is_reported_at_the_file_of_an_environment_needs_its_own_draft(same_as_drafting_all, new, code):
    commit(SHOP | for_each({"chart/values-NAME.yaml": f"{VALUES}replicaCount: 5\n"}))
    for name in NAMES:
        edit(f"chart/values-{name}.yaml", "replicaCount: 5\n", new)
    assert same_as_drafting_all() == (code, ADDITIONAL)


def test_an_environment_with_one_object_more_is_not_equal(same_as_drafting_all):
    write(KUSTOMIZE | {"overlays/prod-us/budget.yaml": DISRUPTION_BUDGET.replace("COUNT", "4")})
    edit("overlays/prod-us/kustomization.yaml", "ingress.yaml", "ingress.yaml, budget.yaml")
    commit({})
    edit("base/web.yaml", ": 6", ": 4")
    assert same_as_drafting_all() == (1, ["prod-eu", "prod-us"])


def test_a_plain_file_that_only_one_environment_has_counts(same_as_drafting_all):
    commit(HELM | {"clusters/prod-us/budget.yaml": DISRUPTION_BUDGET.replace("COUNT", "4")})
    edit("chart/values.yaml", ": 6", ": 4")
    assert same_as_drafting_all() == (1, ["prod-eu", "prod-us"])


ONE_IN_US = '{{ if contains "us." .Values.host }}1{{ else }}{{ .Values.replicaCount }}{{ end }}'


def test_a_template_that_takes_the_name_apart_is_seen(same_as_drafting_all):
    commit(HELM)
    edit("chart/values.yaml", ": 6", ": 5")
    edit("chart/templates/web.yaml", "{{ .Values.replicaCount }}", ONE_IN_US)
    assert same_as_drafting_all() == (1, ["prod-eu", "prod-us"])


def test_surveys_stop_when_a_template_has_told_two_names_apart(hook, monkeypatch):
    surveyed = []
    original = Survey.without_name

    def noting(survey, name, names):
        surveyed.append(name)
        return original(survey, name, names)

    monkeypatch.setattr(Survey, "without_name", noting)
    commit(HELM | {"chart/templates/ingress.yaml": INGRESS.replace("HOST", "{{ upper .Values.host }}")})
    edit("chart/values.yaml", ": 6", ": 1")
    assert hook() == (1, ADDITIONAL)
    assert set(surveyed) == {"prod-eu", "prod-sa"}


def test_environments_that_become_equal_are_not_equal(same_as_drafting_all):
    """The others had the risk in the base, so it is new only in prod-us."""
    six_in_us = ONE_IN_US.replace("}}1{{", "}}6{{")
    commit(HELM)
    edit("chart/values.yaml", ": 6", ": 1")
    edit("chart/templates/web.yaml", "{{ .Values.replicaCount }}", six_in_us)
    commit({})
    edit("chart/templates/web.yaml", six_in_us, "{{ .Values.replicaCount }}")
    edit("chart/templates/service.yaml", "{name: web}", "{name: web, labels: {team: shop}}")
    assert same_as_drafting_all() == (1, ["prod-eu", "prod-us"])


def test_what_the_configuration_ignores_for_one_environment_is_found_in_another(same_as_drafting_all):
    ignores = {"archlint.toml": '[per-file-ignores]\n"chart/values-prod-[aes]?.yaml" = ["LIM190"]\n'}
    commit(SHOP | for_each({"chart/values-NAME.yaml": "host: shop.example\nleast: 6\n"}) | ignores)
    write({"chart/templates/budget.yaml": DISRUPTION_BUDGET.replace("COUNT", "{{ .Values.least }}")})
    assert same_as_drafting_all() == (1, ["prod-eu", "prod-us"])


RULE = """\
rules:
- code: ACM101
  name: small-in-a-large-market
  select: Service
  where: service.name.endsWith("-us")
  condition: service.replicas >= 4
  message: "{{ service.name }} needs four replicas"
  remedy: Run four replicas.
  summary: A service of a large market has few replicas.
"""
WITH_VARIABLE = CHART["chart/templates/web.yaml"].replace(
    "ports:", 'env: [{name: SITE, value: "{{ .Values.host }}"}], ports:'
)
SCRIPT = """command: [sh, -c, 'case "$SITE" in *-us.*) gunicorn -w 1 shop:app;; *) gunicorn -w 8 shop:app;; esac']"""
APPLICATION_SOURCE = {
    "Dockerfile": 'FROM python:3.12\nCMD ["gunicorn", "shop:app"]\n',
    "requirements.txt": "gunicorn==22.0.0\n",
}


@pytest.mark.parametrize(
    "files",
    [
        STACK | for_each({"parameters/NAME.json": '[{"ParameterKey": "Days", "ParameterValue": "14"}]'}),
        APPLICATION_SOURCE | {"chart/templates/web.yaml": WITH_VARIABLE},
        {"chart/templates/web.yaml": WITH_VARIABLE.replace("ports:", f"{SCRIPT}, ports:")},
        for_each({"chart/values-NAME.yaml": VALUES.replace("shop/web", "shop/web-NAME")}),
        {"archlint.toml": 'rules = ["rules.yaml"]\n', "rules.yaml": RULE},
    ],
    ids=["another format", "an application", "a script", "the name of an image", "a rule of the team"],
)
def test_all_are_drafted_where_a_survey_cannot_see_what_the_name_does(same_as_drafting_all, files):
    commit(HELM | files)
    edit("chart/values.yaml", ": 6", ": 1")
    assert same_as_drafting_all() == (1, ADDITIONAL)


@pytest.mark.parametrize("files", [APPLICATION_SOURCE, {"chart/templates/web.yaml": WITH_VARIABLE}])
def test_code_that_does_not_get_the_name_and_a_variable_without_code_are_equal(same_as_drafting_all, files):
    commit(HELM | files)
    edit("chart/values.yaml", ": 6", ": 1")
    assert same_as_drafting_all() == (1, ["prod-eu"])


def test_each_file_that_git_ignores_is_named(same_as_drafting_all):
    commit(ARGO | {".gitignore": "chart/prod-*.yaml\n"})
    edit("chart/values.yaml", ": 6", ": 1")
    assert same_as_drafting_all() == (1, ADDITIONAL)


def test_a_merge_drafts_all(same_as_drafting_all):
    commit(HELM)
    git("checkout", "-b", "other")
    commit({"README.md": "The shop.\n"})
    git("checkout", "-")
    git("merge", "--no-ff", "--no-commit", "other")
    edit("chart/values.yaml", ": 6", ": 1")
    assert same_as_drafting_all() == (1, ADDITIONAL)


@pytest.mark.parametrize(
    ("name", "text", "is_blanked"),
    [
        ("prod-eu", "shop.prod-eu.example", True),
        ("prod-1", "shop-prod-1", True),
        ("prod-1", "shop-prod-10", False),
        ("prod-1", "preprod-1", False),
        ("production", "NODE_ENV=production", False),
        ("prod-kafka", "image: prod-kafka", False),
        ("eu-west-1", "region: eu-west-1", False),
        ("2", "cpu: 2", False),
    ],
)
def test_only_a_name_without_another_meaning_is_blanked(name, text, is_blanked):
    blanked = without_name(text, name)
    assert (blanked != text, len(blanked)) == (is_blanked, len(text))


EDITS = [
    (": 6", ": 1"),
    (": 6", ": 2"),
    (": 6", ": 1  # archlint: ignore[LAW120] it has no users yet"),
    ("web:1", "web:2"),
    ("web:1", "web:latest"),
    ("image: shop/web:1\n", ""),
    ("image: shop/web:1\n", "image: shop/web:1\nreplicaCount: 1\n"),
    ("image: shop/web:1\n", "image: shop/web:1\nreplicas: 3\n"),
    ("image: shop/web:1\n", "image: [\n"),
    ("host: shop.", "host: www."),
    ("number: 80", "number: 81"),
    ("selector: {app: web}", "selector: {app: shop}"),
    ("{{ .Values.replicaCount }}", ONE_IN_US),
    (", ingress.yaml", ""),
    ("ingress.yaml]\n", "ingress.yaml]\nreplicas: [{name: web, count: 1}]\n"),
    ("namespace: ", "namespace: shop-"),
    ("kind: Deployment", "kind: StatefulSet"),
]
PLAIN = for_each({"clusters/NAME/web.yaml": WEB})


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("seed", range(4))
def test_random_edits_give_the_same_output_as_drafting_all(same_as_drafting_all, seed):
    chance = random.Random(seed)
    commit((HELM, ARGO, KUSTOMIZE, PLAIN)[seed % 4])
    for _ in range(3):
        for old, new in chance.sample(EDITS, 3):
            fitting = [path for path in sorted(Path().rglob("*.yaml")) if old in path.read_text()]
            for path in fitting if chance.random() < 0.7 else chance.sample(fitting, min(len(fitting), 1)):
                write({str(path): path.read_text().replace(old, new, 1)})
        same_as_drafting_all("--fail-on-not-judged")
        if chance.random() < 0.3:
            commit({})
        git("checkout", ".")
