"""What Helm rejects, and what it accepts. The expected results are those of `helm template` 4.2."""

from __future__ import annotations

import json
from posixpath import normpath

import pytest

from archlint.importers.expanders.helm.gotpl_library import PURE
from archlint.importers.expanders.helm.signatures import signatures
from tests.support.deployments.helm_charts import CHART, Rendered, config_map
from tests.support.gate.reasons import server
from tests.support.gate.repository import below, commit, write
from tests.support.gate.running import FILES, codes, not_judged

VALUES = """text: fast
empty: ""
count: 3
switch: true
items: [a, b]
nulls: [null]
section: {key: value}
alert: "{{ $labels.pod }}"
variable: ${NAME}
"""
HELPER = '{{ define "shop.mode" }}{{ .Values.text | upper }}{{ end }}'
FILES_OF_CHART = {
    "Chart.yaml": CHART,
    "values.yaml": VALUES,
    "templates/_helpers.tpl": HELPER,
    "templates/web.yaml": server("web"),
}
MAIL = {"Chart.yaml": CHART + "dependencies: [{name: mail, version: 1.0.0, repository: 'https://example.invalid'}]\n"}


def is_rejected(folder, files: dict[str, str]) -> bool:
    entries = Rendered(folder, FILES_OF_CHART | files).repository.inventory.of("unread")
    return any(entry.is_rejected for entry in entries)


def notes(action: str) -> dict[str, str]:
    return {"templates/NOTES.txt": f"{{{{ {action} }}}}"}


def schema(**properties: object) -> dict[str, str]:
    return {"values.schema.json": json.dumps({"properties": properties})}


def test_each_function_has_a_signature():
    assert PURE.keys() <= signatures().keys()


@pytest.mark.parametrize(
    ("wrong", "right"),
    [
        (".Values.text.a", ".Values.section.a"),
        (".Values.empty.a", ".Values.variable.a"),
        (".Values.switch.a", ".Chart.Annotations.a | upper"),
        (".Values.none.a", "(.Values.none).a"),
        (".Value.text", ".Release.name"),
        ("range .Values.nulls }}{{ .a }}{{ end", "range .Values.nulls }}{{ (.).a }}{{ end"),
        ("range .Values.text }}{{ end", "range .Values.none }}{{ end"),
        ("range .Values.count }}{{ end", "range int .Values.count }}{{ end"),
        ("upper 5", ".Values.count | toString | upper"),
        (".Values.none | b64enc", ".Chart.Description | b64enc"),
        (".Values.section | nindent 2", "toYaml .Values.none | nindent 2"),
        (".Values.text | nindent", ".Values.text | nindent 2.0"),
        ('indent (add 1 1) "a"', 'indent (int (add 1 1)) "a"'),
        ('.Values.text default "a"', '.Values.text | default "a"'),
        ("eq .Values.count 3", "eq (add 1 2) 3"),
        ('eq "a" "b" 1', 'eq "a" "a" 1'),
        ("gt .Values.none 1", "eq .Values.none 1"),
        ("len .Values.none", "len .Values.empty"),
        ('index .Values "none" "a"', 'index .Values "section" "a"'),
        ("index .Values.items 2", '(split "." "a")._2 | upper'),
        ('hasKey .Values.none "a"', 'hasKey (.Values.none) "a"'),
        ('dig "key" "a" 1 .Values.section', 'dig "a" "b" 1 .Values.section'),
        ("first .Values.none", 'has "a" .Values.none'),
        ("ternary 1 2 .Values.text", "ternary 1 2 .Values.switch"),
        ("tpl .Values.section .", "tpl (toYaml .Values.section) ."),
        ("tpl .Values.alert .", "tpl .Values.text ."),
        ('template "shop.mode"', 'template "shop.mode" .'),
        ('include "common.names.fullname" .', 'include "shop.mode" .'),
        ('if false }}{{ env "A" }}{{ end', "if false }}{{ upper 5 }}{{ end"),
        ('semverCompare ">1" .Values.text', 'semverCompare ">1" .Capabilities.KubeVersion.Version'),
        ('fail "no"', 'if without (list .Values.empty) "" }}{{ fail "no" }}{{ end'),
    ],
)
def test_an_action_is_rejected_as_in_helm(tmp_path, wrong, right):
    assert is_rejected(tmp_path / "wrong", notes(wrong))
    assert not is_rejected(tmp_path / "right", notes(right))


CRD = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nspec: "


@pytest.mark.parametrize(
    ("name", "wrong", "right"),
    [
        ("Chart.yaml", "name: shop", "name: shop\nversion: 1.0"),
        ("Chart.yaml", "version: 1.0.0", "name: shop\nversion: v1"),
        ("Chart.yaml", "name: shop\nversion: latest", "name: shop\nversion: ${VERSION}"),
        ("Chart.yaml", CHART + "type: app", CHART + "type: application"),
        ("Chart.yaml", CHART + "maintainers: [ann]", CHART + "maintainers: [{name: ann}]"),
        ("values.yaml", "- a", ""),
        ("values.yaml", "count:1", "$ANSIBLE_VAULT;1.1;AES256"),
        ("values.schema.json", "{", "{}"),
        ("values.schema.json", '{"required": ["host"]}', '{"required": ["text"]}'),
        ("templates/a.yaml", "some text", "# a comment\n---\n"),
        ("templates/a.yaml", "kind: ConfigMap", config_map("a")),  # `helm install` needs both keys
        ("templates/a.yaml", "apiVersion: v1\nkind: Secret", "apiVersion: v1\nkind: List\nitems: []"),
        ("templates/a.yaml", CRD + "[", CRD + "{}"),
    ],
)
def test_a_file_is_rejected_as_in_helm(tmp_path, name, wrong, right):
    assert is_rejected(tmp_path / "wrong", {name: wrong})
    assert not is_rejected(tmp_path / "right", {name: right})


def test_only_a_subchart_always_has_global_values(tmp_path):
    reader = notes(".Values.global.registry")
    assert is_rejected(tmp_path / "wrong", reader)
    assert not is_rejected(
        tmp_path / "right", below("charts/mail", {"Chart.yaml": CHART.replace("shop", "mail"), **reader})
    )


def test_a_definition_may_pass_through_from_yaml(tmp_path):
    assert not is_rejected(
        tmp_path, {"crd": CRD + "{}", "templates/a.yaml": '{{ .Files.Get "crd" | fromYaml | toYaml }}'}
    )


@pytest.mark.parametrize(
    ("key", "wrong", "right"),
    [
        ("count", {"type": "string"}, {"type": "integer"}),
        ("text", {"pattern": "^slow"}, {"pattern": "^fast"}),
        ("text", {"enum": ["slow"]}, {"$ref": "other.json"}),
        ("section", {"additionalProperties": False}, {"additionalProperties": False, "patternProperties": {"^k": {}}}),
        ("section", {"patternProperties": {"^k": {"type": "number"}}}, {"patternProperties": {"^x": False}}),
    ],
)
def test_values_must_fit_their_schema(tmp_path, key, wrong, right):
    assert is_rejected(tmp_path / "wrong", schema(**{key: wrong}))
    assert not is_rejected(tmp_path / "right", schema(**{key: right}))


@pytest.mark.parametrize("rule", [{"type": "number"}, {"not": {"type": "number"}}, {"oneOf": [{"type": "null"}, {}]}])
def test_an_unknown_value_fits_any_schema(tmp_path, rule):
    assert not is_rejected(tmp_path, schema(variable=rule))


def test_a_pattern_of_a_schema_cannot_backtrack(tmp_path):
    rule = {"patternProperties": {"^(a+)+$": False}, "additionalProperties": {"pattern": "^(a+)+b$"}}
    assert not is_rejected(tmp_path, schema(x=rule) | {"values.yaml": f"x: {{{'a' * 60}b: {'a' * 60}b}}"})


@pytest.mark.parametrize(
    ("action", "expected"),
    [
        (".Values.text.a", True),
        (".Values.none.a", True),
        ('include "shop.mod" .', True),
        ('include "mail.host" .', False),
        ('include "common.images.image" dict', False),
        (".Values.mail.auth.user | upper", False),
        ('index .Values "mail" "auth" "user" | upper', False),
        ('if not .Values.mail.port }}{{ fail "no port" }}{{ end', False),
    ],
)
def test_a_missing_dependency_only_excuses_what_it_may_supply(tmp_path, action, expected):
    assert is_rejected(tmp_path, MAIL | notes(action)) == expected


def hook(events: str, action: str) -> dict[str, str]:
    header = f"apiVersion: v1\nkind: Pod\nmetadata: {{name: a, annotations: {{helm.sh/hook: {events}}}}}\n"
    return {"templates/tests/a.yaml": f"{header}# {{{{ {action} }}}}\n"}


def secret(action: str) -> dict[str, str]:
    return {"templates/secret.yaml": config_map(f"{{{{ {action} }}}}").replace("ConfigMap", "Secret")}


def helmfile(fields: str) -> dict[str, str]:
    return {"../helmfile.yaml": f"releases: [{{name: shop, chart: ./shop, {fields}}}]\n"}


NEEDS_HOST = {"templates/a.yaml": config_map('{{ required "set it" .Values.host }}')}
WITH_SECRETS = helmfile("secrets: [secrets.yaml]") | {"../secrets.yaml": "\0GITCRYPT\0"}
NEW_CHART = below(
    "../other", FILES_OF_CHART | {"Chart.yaml": CHART.replace("shop", "other"), "templates/web.yaml": config_map("a")}
)
CHANGES = {
    "notes": ({}, notes("upper 5"), "Failed"),
    "harmless notes": (notes("1"), notes("2"), "Passed"),
    "hook": ({}, hook("pre-upgrade", ".Values.text.a"), "Failed"),
    "test": ({}, hook("test", ".Values.text.a"), "Failed"),
    "metadata": ({}, {"Chart.yaml": CHART.replace("1.0.0", "1.0.0.1")}, "Failed"),
    "empty metadata": ({}, {"Chart.yaml": "# nothing\n"}, "Failed"),
    "stricter schema": (schema(), schema(count={"maximum": 2}), "Failed"),
    "harmless schema": (schema(), schema(count={"maximum": 5}), "Passed"),
    "value against schema": (schema(count={"maximum": 5}), {"values-prod.yaml": "count: 6\n"}, "Failed"),
    "schema switched off": (helmfile("skipSchemaValidation: true"), schema(count={"maximum": 2}), "Passed"),
    "values of a dependency": (MAIL, {"values.yaml": VALUES + "mail: true\n"}, "Failed"),
    "repair": (notes("upper 5"), notes('upper "5"'), "Passed"),
    "repair of metadata": ({"Chart.yaml": "name: shop\n"}, {"Chart.yaml": CHART}, "Passed"),
    "still broken": (notes("upper 5"), notes("upper 6"), "Incomplete"),
    "mistake beside a missing value": (NEEDS_HOST, notes("upper 5"), "Failed"),
    "number in a secret": ({}, secret(".Values.count | b64enc"), "Failed"),
    "missing secret": ({}, secret(".Values.stripe | b64enc"), "Incomplete"),
    "value from a script": (
        {"../deploy.sh": "helm upgrade shop shop --set host=$HOST\n"},
        notes(".Values.host | upper"),
        "Passed",
    ),
    "hidden values": (WITH_SECRETS, notes(".Values.host | upper"), "Passed"),
    "wrong type under hidden values": (WITH_SECRETS, notes(".Values.count | upper"), "Incomplete"),
    "mistake under hidden values": (WITH_SECRETS, notes("upper 5"), "Failed"),
    "mistake under an unknown condition": ({}, notes("if .Values.variable }}{{ upper 5 }}{{ end"), "Incomplete"),
    "text from helmfile": (helmfile("setString: [{name: tag, value: 5}]"), notes(".Values.tag | upper"), "Passed"),
    "decimal from helmfile": (helmfile("set: [{name: tag, value: 1.5}]"), notes(".Values.tag | upper"), "Passed"),
    "new chart without values": ({}, NEW_CHART | below("../other", NEEDS_HOST), "Incomplete"),
    "new chart with a misspelt value": ({}, NEW_CHART | below("../other", notes(".Values.sektion.key")), "Failed"),
    "new chart with a mistake": ({}, NEW_CHART | below("../other", notes("upper 5")), "Failed"),
}


@pytest.mark.tier("ci")
@pytest.mark.usefixtures("repository")
@pytest.mark.parametrize(("base", "head", "verdict"), CHANGES.values(), ids=CHANGES)
def test_only_a_certain_new_rejection_blocks(gate, base, head, verdict):
    commit(in_repository(FILES_OF_CHART | base))
    write(in_repository(head))
    assert codes(gate(*FILES)) == (["CHG090"] if verdict == "Failed" else [])
    if verdict != "Failed":
        assert bool(not_judged(gate.report)) == (verdict == "Incomplete")


def in_repository(files: dict[str, str]) -> dict[str, str]:
    return {normpath(path): text for path, text in below("shop", files).items()}
