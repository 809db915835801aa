"""One root module, template or cluster that deploys several environments side by side."""

from __future__ import annotations

import pytest

from archlint.files.errors import UsageError
from archlint.importers.importing import SourceRequest, import_sources

STACK = {"modules/stack/main.tf": 'variable "size" {}\nresource "aws_instance" "web" { count = var.size }\n'}


def call(name: str, size: int, inputs: str = "", source: str = "./modules/stack") -> str:
    return f'module "{name}" {{\n  source = "{source}"\n  size = {size}\n  {inputs}\n}}\n'


def machines(name: str, size: int, tags: str = "") -> str:
    return f'resource "aws_instance" "{name}" {{\n  count = {size}\n  tags = {{ {tags} }}\n}}\n'


def sizes_of(imported):
    return sorted(service["replicas"] for service in imported.finished.data["services"].values())


@pytest.mark.parametrize(
    "files",
    [
        {"main.tf": call("a", 3, 'environment = "prod"') + call("b", 2, 'environment_name = "stage"')},
        {"main.tf": call("a_prod", 3, 'stage = "prod"') + call("b_stage", 2, 'stage = "stage"')},
        {"main.tf": call("shop_prod", 3) + call("shop_stage", 2)},
        {"main.tf": machines("prod_web", 3) + machines("stage_web", 2)},
        {"prod.tf": machines("a", 3), "stage.tf": machines("b", 2)},
        {"environment-prod.tf": machines("a", 3), "environment-stage.tf": call("b", 2)},
        {
            "main.tf": 'module "shop" {\n  source = "./modules/stack"\n'
            "  for_each = { prod = 3, stage = 2 }\n  size = each.value\n}\n"
        },
        {
            "main.tf": call("a", 3, 'env = "prod"') + call("blog", 0, source="./blog"),
            "blog/main.tf": call("b", 2, 'env = "stage"', "../modules/stack"),
        },
    ],
)
def test_another_environment_is_passed_over_and_can_be_chosen(searched, files):
    files = {**STACK, "shared.tf": 'provider "aws" {}\n' + machines("bastion", 1), **files}
    imported = searched(files)
    assert sizes_of(imported) == [1, 3]
    assert (imported.inventory.environments, imported.inventory.other_environments) == (("prod",), ("stage",))
    assert len(imported.inventory.of("other-environment")) == 1
    assert sizes_of(searched(files, environment="staging")) == [1, 2]
    with pytest.raises(UsageError, match="choose one of prod, stage"):
        searched(files, environment="qa")


@pytest.mark.parametrize(
    "other",
    [
        {"more.tf": machines("staging_area", 2)},
        {"more.tf": call("dev_portal", 2)},
        {"more.tf": call("gateway", 2, 'stage_name = "test"')},
        {"more.tf": call("tools", 2, 'environment = "shared"')},
        {"more.tf": call("tools", 2, "environment = data.a.b.c")},
        {"more.tf": call("tools", 2, 'environment = { MODE = "dev" }')},
        {"ci.tf": machines("ci_runner", 2)},
        {"stage.tf": machines("api_stage", 2)},
        {"more.tf": machines("tools", 2, 'Environment = "dev"')},
        {"dev.tf": machines("dev_portal", 2, 'Environment = "production"')},
    ],
)
def test_a_word_alone_shows_no_environment(searched, other):
    imported = searched({**STACK, "prod.tf": call("shop", 3, 'environment = "prod"'), **other})
    assert (sizes_of(imported), imported.inventory.other_environments) == ([2, 3], ())


@pytest.mark.parametrize("neighbour", ["", call("shop", 3, 'environment = "prod"')])
@pytest.mark.parametrize(
    "files",
    [
        {"more.tf": call("backend_dev_service", 2, 'environment = "dev"')},
        {"more.tf": machines("api-dev", 2, 'environment = "shop-dev"')},
        {"more.tf": machines("web_dev", 2)},
        {"dev.tf": machines("dev_api", 2)},
        {"dev.tf": machines("api", 2, 'Env = "development"')},
        {"environment-dev.tf": call("api", 2)},
    ],
)
def test_two_signs_show_an_environment_whatever_runs_next_to_it(searched, files, neighbour):
    files = {**STACK, "main.tf": 'provider "aws" {}\n' + machines("web", 1) + neighbour, **files}
    imported = searched(files)
    assert (sizes_of(imported), imported.inventory.other_environments) == ([1, 3] if neighbour else [1], ("dev",))
    assert sizes_of(searched(files, environment="dev")) == [1, 2]


def test_whoever_names_the_folder_of_an_environment_gets_its_members(searched, tmp_path):
    searched({".git/HEAD": "", "dev/main.tf": machines("api_dev", 2, 'env = "dev"')})
    assert sizes_of(import_sources([SourceRequest("auto", ("dev",))])) == [2]


def deployment(name: str, size: int, labels: str = "") -> str:
    pod = f"{{metadata: {{labels: {{app: {name}}}}}, spec: {{containers: [{{name: a, image: shop/a:1}}]}}}}"
    return (
        f"---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}, labels: {{{labels}}}}}\n"
        f"spec: {{replicas: {size}, template: {pod}}}\n"
    )


def test_a_workload_of_another_environment_leaves_no_service_without_pods(searched):
    service = "---\napiVersion: v1\nkind: Service\nmetadata: {name: trial}\nspec: {selector: {app: api-dev}}\n"
    files = {"all.yaml": deployment("web", 3) + deployment("api-dev", 2, "env: dev") + deployment("dev-portal", 1)}
    imported = searched({**files, "service.yaml": service})
    assert set(imported.finished.data["services"]) == {"web", "dev-portal"}
    assert [entry.rule for entry in imported.inventory.of("other-environment")] == ["own-environment"]
    assert sizes_of(searched(files, "kubernetes")) == [1, 2, 3]


def test_a_name_that_a_chart_makes_of_its_defaults_is_no_sign(searched):
    template = deployment("api-{{ .Values.env }}", 2, "env: {{ .Values.env }} ").replace("}}}", "}} }")
    chart = {"Chart.yaml": "apiVersion: v2\nname: api\nversion: 1.0.0\n", "values.yaml": "env: dev\n"}
    assert sizes_of(searched({**chart, "templates/api.yaml": template})) == [2]


def test_resources_of_one_template_tell_their_environment(searched):
    tags = {"Orders": "", "OrdersDev": "", "MailStaging": "{Key: Environment, Value: staging}", "TestResults": ""}
    queues = (f"  {name}: {{Type: 'AWS::SQS::Queue', Properties: {{Tags: [{tag}]}}}}\n" for name, tag in tags.items())
    imported = searched({"template.yaml": "Resources:\n" + "".join(queues)})
    assert {resource.label for resource in imported.production.resources} == {"Orders", "TestResults"}
    assert imported.inventory.other_environments == ("staging", "dev")


def test_a_root_that_runs_nothing_of_production_is_read_whole(searched):
    role = call("access", 0, 'environment = "prod"', "acme/iam-role/aws")
    assert sizes_of(searched({**STACK, "main.tf": call("shop", 2, 'environment = "dev"') + role})) == [2]


def test_a_name_of_the_team_can_be_chosen(searched):
    files = {**STACK, "main.tf": call("a", 3, 'env = "prod"') + call("b", 2, 'env = "training"')}
    assert sizes_of(searched(files, environment="training")) == [2]


def test_a_missing_module_of_another_environment_is_not_listed_as_not_read(searched):
    text = "".join(call(name, 1, f'env = "{name}"', "acme/shop/aws") for name in ("prod", "dev"))
    unread = searched({"main.tf": text}).inventory.of("unread")
    assert [entry.reason for entry in unread] == ["module 'prod' is not in this repository"]
