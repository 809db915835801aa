"""The schema table agrees with a real API server, Compose and Kustomize, whose verdicts are recorded."""

from __future__ import annotations

import json

import pytest

from archlint.importers.reading.files import ParsedFile
from archlint.knowledge.deployment_schemas import shape_named
from archlint.production.validity.shapes import Node, faults_of, nodes_in
from tools.shape_trials import FOLDER, MISTAKES, SAMPLES, trials, with_mistake

ACCEPTED = dict(line.split("\t") for line in (FOLDER / "accepted.tsv").read_text("utf-8").splitlines()[1:])


def has_fault(name, original, document):
    is_object = name == "kubernetes.yaml"
    schema = f"{original['apiVersion']}/{original['kind']}" if is_object else name.removesuffix(".yaml")
    (part,) = ParsedFile(name, json.dumps(document)).documents
    return any(fault for node in nodes_in(Node(part, shape_named(schema))) for fault in faults_of(node))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("sample", SAMPLES)
def test_nothing_that_the_real_program_accepts_is_a_fault(sample):
    wrong = [
        (label, mistake)
        for name, label, document, steps in trials()
        for mistake in ACCEPTED[label].split()
        if name == sample and mistake in MISTAKES and has_fault(name, document, with_mistake(document, steps, mistake))
    ]
    assert wrong == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize("sample", SAMPLES)
def test_a_list_in_place_of_a_string_is_a_fault(sample):
    missed = [
        label
        for name, label, document, steps in trials()
        if name == sample
        and isinstance(value_at(document, steps), str)
        and "list" not in ACCEPTED[label]
        and not has_fault(name, document, with_mistake(document, steps, "list"))
    ]
    assert missed == []


def value_at(value, steps):
    for step in steps:
        value = value[step]
    return value
