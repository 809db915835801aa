"""Keeps `read_forms.tsv`, the gate's cheap test for a deployment file, in step with the importers."""

import json
import re
from pathlib import Path

import pytest
import yaml

from archlint.importers import DEPLOYED, SOURCES
from archlint.importers.importing import importer_of
from archlint.importers.reading.files import ParsedFile
from archlint.importers.selection.forms import forms_by_name
from archlint.knowledge.parsing import rows_of

FIXTURES = Path(__file__).parents[3] / "fixtures"

# By source: its form, a usual stem for a file's name, and a file in fixtures/imports.
PARSED = {
    "kubernetes": ("Kubernetes", "web", "shop/web.yaml"),
    "score": ("Kubernetes", "score", "checkout.yaml"),
    "istio": ("Kubernetes", "rules", "rules.yaml"),
    "cloudformation": ("CloudFormation", "web", "web.json"),
    "serverless": ("Serverless", "", "album.yaml"),
    "compose": ("Compose", "compose.prod", "brokers.yaml"),
    "kamal": ("Kamal", "", "stall.yaml"),
    "cloud-foundry": ("Cloud Foundry", "-web", "bulletin.yaml"),
    "fly": ("Fly.io", "web", "notes.toml"),
    "procfile": ("Procfile", "", None),
    "envoy": ("Envoy", "edge", "edge.yaml"),
}

CHART = {
    "Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "values.yaml": "replicas: 2\n",
}
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {template: {spec: {containers: [{name: web, image: "web:1"}]}}}
"""
OVERLAY = {
    "kustomization.yaml": "resources: [web.yaml]\npatches: [{path: scale.yaml, target: {kind: Deployment}}]\n",
    "scale.yaml": "- op: add\n  path: /spec/replicas\n  value: 2\n",
}
# These sources render or evaluate a whole folder. By source: the forms of its files, and the files.
EXPANDED = {
    "terraform": ({"Terraform"}, {"main.tf": 'resource "aws_sqs_queue" "jobs" {}\n'}),
    "helm": ({"Helm chart", "Helm values"}, {**CHART, "templates/web.yaml": DEPLOYMENT}),
    "kustomize": ({"Kustomize", "Kustomize patch"}, {**OVERLAY, "web.yaml": DEPLOYMENT}),
}


def forms_of(path, text):
    return {form.name for form in forms_by_name(path) if form.has_own_file(path, text)}


def names_matching(pattern, stem):
    name = pattern.replace("*", stem)
    choice = re.search(r"\[(.+?)\]", name)
    return [name.replace(choice[0], character) for character in choice[1]] if choice else [name]


def names_that_importers_read():
    for source, (_, stem, _) in PARSED.items():
        for pattern in importer_of(source).reads:
            for name in names_matching(pattern, stem):
                yield source, name


def sample_text(source, fixture, name):
    if source == "procfile":
        return "web: gunicorn app\n"
    text = (FIXTURES / "imports" / source / fixture).read_text(encoding="utf-8")
    if name.endswith(".json"):
        return json.dumps(next(yaml.load_all(text, yaml.BaseLoader)), indent=2)
    return text


def test_each_deploying_source_and_each_form_has_a_sample():
    assert set(DEPLOYED) <= {*PARSED, *EXPANDED} <= set(SOURCES)
    sampled = {form for form, _, _ in PARSED.values()}
    sampled.update(*(forms for forms, _ in EXPANDED.values()))
    assert sampled == {row[0] for row in rows_of("read_forms.tsv")}


@pytest.mark.parametrize(("source", "name"), list(names_that_importers_read()))
def test_a_file_that_an_importer_recognises_has_its_form(source, name):
    form, _, fixture = PARSED[source]
    text = sample_text(source, fixture, name)
    assert importer_of(source).recognises(ParsedFile(name, text))
    assert form in forms_of(name, text)


@pytest.mark.parametrize("source", EXPANDED)
def test_each_file_of_an_expanded_folder_has_a_form(source, searched):
    expected, files = EXPANDED[source]
    assert searched(files, source).components
    found = [forms_of(path, text) for path, text in files.items()]
    assert all(found)
    assert expected <= set().union(*found)


@pytest.mark.parametrize("fixture", ["backstage/catalog.yaml", "openapi/prices.yaml", "calm/parcels.json"])
def test_a_file_that_only_describes_a_system_has_no_form(fixture):
    text = (FIXTURES / "imports" / fixture).read_text(encoding="utf-8")
    assert not forms_of(fixture, text)
