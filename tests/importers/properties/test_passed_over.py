"""What a reader might pass over is read, or named with its real cause."""

import pytest

from tests.support.deployments.helm_charts import CHART, WEB

TEMPLATE = WEB + "  template: {spec: {containers: [{name: web, image: example/web}]}}\n"
SHOP = {"shop/Chart.yaml": CHART, "shop/values.yaml": "replicaCount: 1\n", "shop/templates/web.yaml": TEMPLATE}
STORE = """Parameters: {Days: {Type: Number, Default: 1}}
Resources:
  Store: {Type: AWS::RDS::DBInstance, Properties: {Engine: postgres, BackupRetentionPeriod: !Ref Days}}
"""


def stacks(path, **days):
    stack = "%s: {Type: AWS::CloudFormation::Stack, Properties: {TemplateURL: %s, Parameters: {Days: %d}}}"
    given = (stack % (name, path, own) for name, own in days.items())
    return f"Resources: {{{', '.join(given)}}}\n"


def counts(imported):
    return [spec.get("replicas") for spec in imported.finished.data.get("services", {}).values()]


def unread(imported):
    return [(entry.path, entry.reason, entry.is_rejected) for entry in imported.inventory.of("unread")]


def test_a_link_that_was_checked_out_as_text_is_followed(searched):
    imported = searched(SHOP | {"shop/values-prod.yaml": "../sizes/large.yaml", "sizes/large.yaml": "replicaCount: 5"})
    assert counts(imported) == [5]


def test_such_a_link_that_leads_nowhere_is_named(searched):
    files = {"prod/kustomization.yaml": "resources: [base]", "prod/base": "../base"}
    [(path, _, is_rejected)] = unread(searched(files))
    assert (path, is_rejected) == ("prod/kustomization.yaml", False)


@pytest.mark.parametrize(
    ("path", "text"),
    [("a/chart.yaml", CHART), ("shop/Values.yaml", "replicaCount: 2"), ("a/main.TF", 'locals { a = 1 }'),
     ("a/Kustomization.yaml", "resources: [web.yaml]")],
)  # fmt: skip
def test_a_file_in_another_letter_case_is_named(searched, path, text):
    imported = searched({"shop/Chart.yaml": CHART, path: text})
    assert (path, "its name has the wrong capitalisation", False) in unread(imported)


@pytest.mark.parametrize(("pattern", "expected"), [("web.yaml", []), ("templates/w*", []), ("web.yaml/", [1])])
def test_helm_ignores_what_its_file_says(searched, pattern, expected):
    assert counts(searched(SHOP | {"shop/.helmignore": pattern})) == expected


@pytest.mark.parametrize("path", ["shop/values.yaml", "shop/values-prod.yaml"])
def test_a_tab_in_values_is_a_tab(searched, path):
    imported = searched(SHOP | {path: "replicaCount: 1\nimage:\n\ttag: a\n"})
    assert (path, "line 3: tab used for indentation; use spaces", True) in unread(imported)
    assert counts(imported) != [1]


def test_a_literal_setting_stands_in_its_script(searched):
    imported = searched(SHOP | {"deploy.sh": "#!/bin/sh\nhelm upgrade shop ./shop --set replicaCount=4\n"})
    assert "replicas: 4  # from deploy.sh:2" in imported.text()


def test_a_tag_that_compose_does_not_know_changes_nothing(searched):
    text = "services:\n  db: {image: postgres:17, restart: always, volumes: %s ['data:/var/lib/postgresql/data']}"
    tagged, plain = (searched({"compose.prod.yaml": text % tag}).finished.data for tag in ("!overwrite", ""))
    assert tagged == plain


def test_each_use_of_a_nested_template_is_a_stack(searched):
    files = {"template.yaml": stacks("inner.yaml", East=0, West=0), "inner.yaml": stacks("store.yaml", A=3, B=14)}
    imported = searched(files | {"store.yaml": STORE})
    retentions = [store["backup"]["retention"] for store in imported.finished.data["datastores"].values()]
    assert sorted(retentions) == ["14d", "14d", "3d", "3d"]
    assert len({resource.address for resource in imported.production.resources}) == len(imported.production.resources)


@pytest.mark.parametrize(
    ("value", "is_named"), [("!ImportValue orders", True), ("'{{resolve:ssm:/a}}'", True), ("a", False)]
)
def test_a_value_of_another_stack_is_named(searched, value, is_named):
    function = f"{{Type: AWS::Lambda::Function, Properties: {{Environment: {{Variables: {{QUEUE: {value}}}}}}}}}"
    imported = searched({"template.yaml": f"Resources: {{Mail: {function}}}"})
    assert any("`QUEUE`" in remark.message for remark in imported.remarks) == is_named


@pytest.mark.parametrize(("word", "nodes"), [("yes", 2), ("On", 2), ("'yes'", 1)])
def test_yamldecode_reads_the_flags_of_older_yaml(searched, word, nodes):
    store = (
        'resource "aws_db_instance" "db" {\n engine = "postgres"\n multi_az = yamldecode(file("a.yaml")).ha == true\n}'
    )
    assert searched({"main.tf": store, "a.yaml": f"ha: {word}"}).finished.data["datastores"]["db"]["nodes"] == nodes
