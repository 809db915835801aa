"""Units of Terragrunt: includes, inputs, variable files and dependencies."""

from __future__ import annotations

import pytest

MODULE = """
variable "nodes" { default = 1 }
resource "aws_elasticache_replication_group" "this" {
  num_cache_clusters = var.nodes
}
output "host" { value = aws_elasticache_replication_group.this.primary_endpoint_address }
"""
INCLUDE = 'include "root" {\n  path = find_in_parent_folders("root.hcl")\n  expose = true\n}\n'
SOURCE = 'terraform {\n  source = "${get_repo_root()}/stacks/redis//cache"\n}\n'
UNIT = "live/prod/sessions/terragrunt.hcl"


def cache_of(searched, files):
    imported = searched({"stacks/redis/cache/main.tf": MODULE, "live/root.hcl": "", **files})
    ((name, cache),) = imported.finished.data["caches"].items()
    return name, cache.get("nodes"), str(imported.finished.origins.get(("caches", name, "nodes")))


def test_production_is_read_with_its_inputs_which_win_over_those_included(searched):
    files = {
        "live/root.hcl": "inputs = { nodes = 2 }",
        UNIT: SOURCE + INCLUDE + "inputs = {\n  nodes = 3\n}",
        "live/staging/sessions/terragrunt.hcl": SOURCE + INCLUDE,
    }
    assert cache_of(searched, files) == ("sessions", 3, f"{UNIT}:9")


@pytest.mark.parametrize(
    ("root", "own"),
    [
        ('inputs = read_terragrunt_config(find_in_parent_folders("env.hcl")).locals', ""),
        (
            'locals {\n  env = read_terragrunt_config(find_in_parent_folders("env.hcl"))\n}',
            "inputs = include.root.locals.env.locals",
        ),
        (
            'inputs = yamldecode(file("${get_parent_terragrunt_dir()}/'
            '${dirname(path_relative_to_include())}/env.yaml"))',
            "",
        ),
        ('inputs = jsondecode(read_tfvars_file("../../${get_env("ENVIRONMENT")}/env.tfvars"))', ""),
        (
            'terraform {\n  extra_arguments "v" {\n'
            '    optional_var_files = ["none.tfvars", "${get_terragrunt_dir()}/../env.tfvars"]\n  }\n}',
            "inputs = { nodes = 2 }",
        ),
        (
            'terraform {\n  extra_arguments "v" {\n'
            '    arguments = ["-var-file=${find_in_parent_folders("env.tfvars")}"]\n  }\n}',
            "",
        ),
    ],
)
def test_inputs_come_from_the_files_of_the_environment(searched, root, own):
    files = {
        "live/root.hcl": root,
        UNIT: SOURCE + INCLUDE + own,
        "live/prod/env.hcl": "locals {\n  nodes = 4\n}",
        "live/prod/env.yaml": "---\nnodes: 4",
        "live/prod/env.tfvars": "\nnodes = 4",
    }
    _, nodes, place = cache_of(searched, files)
    assert nodes == 4
    assert place.startswith("live/prod/env.")
    assert place.endswith(":2")


@pytest.mark.parametrize("inputs", ['{ nodes = get_env("NODES", 2) }', 'yamldecode(sops_decrypt_file("a.yaml"))'])
def test_inputs_that_are_unknown_leave_no_default(searched, inputs):
    assert cache_of(searched, {UNIT: f"{SOURCE}inputs = {inputs}"})[:2] == ("sessions", None)


@pytest.mark.parametrize(
    "source",
    [
        '"git::git@git.example.com:acme/infra.git//stacks/redis/cache?ref=${get_env("TAG")}"',
        'get_env("CI", "") == "" ? "../../../stacks/redis/cache" : "git::https://git.example.com/a/b.git"',
    ],
)
def test_a_source_may_be_this_same_repository(searched, source):
    files = {UNIT: f"terraform {{\n  source = {source}\n}}\ninputs = {{ nodes = 2 }}"}
    assert cache_of(searched, files)[:2] == ("sessions", 2)


def test_a_dependency_gives_the_outputs_of_the_other_unit_and_not_its_mocks(searched):
    unit = """
    terraform { source = "tfr:///terraform-aws-modules/lambda/aws?version=7.0.0" }
    dependency "cache" {
      config_path  = "../sessions"
      mock_outputs = { host = "mock" }
    }
    inputs = { environment_variables = { CACHE = dependency.cache.outputs.host } }
    """
    files = {"stacks/redis/cache/main.tf": MODULE, UNIT: SOURCE, "live/prod/login/terragrunt.hcl": unit}
    assert searched(files).finished.data["services"]["login"]["calls"] == [{"to": "sessions"}]


def test_a_unit_that_is_skipped_is_left_out_and_one_with_a_remote_module_is_recorded(searched):
    remote = 'terraform { source = "git::https://git.example.com/acme/modules.git//db" }'
    files = {"stacks/redis/cache/main.tf": MODULE, UNIT: f"{SOURCE}skip = true", "live/prod/db/terragrunt.hcl": remote}
    imported = searched(files)
    assert imported.components == 0
    assert [entry.path for entry in imported.inventory.of("unread")] == ["live/prod/db/terragrunt.hcl"]


def test_a_variable_of_the_shell_that_names_the_environment_is_production(searched):
    files = {
        "stacks/redis/cache/main.tf": MODULE.replace("var.nodes", 'var.env == "production" ? 3 : 1'),
        "live/root.hcl": 'inputs = { env = get_env("APP_ENV", "development") }',
        "live/sessions/terragrunt.hcl": SOURCE + INCLUDE,
    }
    assert cache_of(searched, files)[:2] == ("sessions", 3)
