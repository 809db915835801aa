"""Ordinary states of a repository that calls a Terraform module, each as its files by name."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.expanders.hcl.sources import our_modules

AWS = "terraform-aws-modules"
SQL = "terraform-google-modules/sql-db/google//modules"
OURS = "git::https://example.org/modules.git/"
POSTGRES = 'engine = "postgres"'
AURORA = 'engine = "aurora-postgresql"'
ZONES = 'azs = ["eu-west-1a", "eu-west-1b"]'
SUBNETS = 'private_subnets = ["10.0.1.0/24", "10.0.2.0/24"]; public_subnets = ["10.0.3.0/24", "10.0.4.0/24"]'
INPUTS = {
    f"{AWS}/rds/aws": [f"{POSTGRES}; multi_az = false; backup_retention_period = 0"],
    f"{AWS}/rds-aurora/aws": [f"{AURORA}; instances = {{ one = {{}} }}", f"{AURORA}; replica_count = 1"],
    f"{AWS}/elasticache/aws": [
        "num_cache_clusters = 1",
        "num_cache_clusters = 2",
        "num_cache_clusters = 1; automatic_failover_enabled = true",
        "cluster_mode_enabled = true; num_node_groups = 1; replicas_per_node_group = 0",
        "create_cluster = true; create_replication_group = false",
    ],
    f"{AWS}/memory-db/aws": ["num_shards = 1; num_replicas_per_shard = 0"],
    f"{AWS}/ecs/aws": ["services = { web = { desired_count = 1 } }"],
    f"{AWS}/ecs/aws//modules/service": [
        "desired_count = 1",
        "desired_count = 2",
        "autoscaling_min_capacity = 1",
        "autoscaling_min_capacity = 2",
        "desired_count = 1; enable_autoscaling = false",
    ],
    f"{AWS}/autoscaling/aws": ["min_size = 1; max_size = 1", "min_size = 1; max_size = 4"],
    f"{AWS}/dynamodb-table/aws": ["point_in_time_recovery_enabled = false"],
    f"{AWS}/msk-kafka-cluster/aws": ["number_of_broker_nodes = 2"],
    f"{AWS}/vpc/aws": [f"{ZONES}; {SUBNETS}; enable_nat_gateway = true; single_nat_gateway = true"],
    "cloudposse/rds/aws": [f"{POSTGRES}; multi_az = false; backup_retention_period = 0"],
    "cloudposse/rds-cluster/aws": [f"{AURORA}; cluster_size = 1"],
    "cloudposse/elasticache-redis/aws": [
        "cluster_size = 1",
        "cluster_size = 2",
        "cluster_size = 1; automatic_failover_enabled = true",
        "cluster_mode_enabled = true; cluster_mode_num_node_groups = 1",
        "cluster_mode_enabled = true; cluster_mode_num_node_groups = 1; cluster_mode_replicas_per_node_group = 0",
    ],
    "cloudposse/ecs-alb-service-task/aws": ["desired_count = 1"],
    f"{SQL}/postgresql": ['availability_type = "ZONAL"; backup_configuration = { enabled = false }'],
    f"{SQL}/mysql": ['availability_type = "ZONAL"'],
    f"{SQL}/safer_mysql": ['availability_type = "ZONAL"'],
    "terraform-google-modules/memorystore/google": ['tier = "BASIC"'],
    "azure/avm-res-cache-redis/azurerm": ['sku_name = "Basic"'],
    "azure/avm-res-dbforpostgresql-flexibleserver/azurerm": ["high_availability = null"],
    f"{OURS}/ecs-service": ["task_count = 1", "min_count = 1; max_count = 1"],
    f"{OURS}/rds": ["multi_az = false; backup_retention_days = 0"],
    f"{OURS}/aurora": ["instance_count = 1", "instances = { one = {} }"],
    f"{OURS}/elasticache": ["num_cache_nodes = 1; automatic_failover_enabled = false"],
    f"{OURS}/cloud-sql": ['availability_type = "ZONAL"'],
    f"{OURS}/worker": ["replicas = 1"],
}
"""What calls often state. Each known module is also called with its defaults."""


def block(head: str, body: str) -> str:
    return head + " {\n" + "".join(f"  {line}\n" for line in body.split("; ") if line) + "}\n"


def call(source: str, inputs: str = "") -> str:
    return block('module "orders"', f'source = "{source}"; {inputs}')


def variable(name: str, default: str = "") -> str:
    return block(f'variable "{name}"', default and f"default = {default}")


def resource(kind: str, body: str) -> str:
    return block(f'resource "{kind}" "this"', body)


def cluster(repetition: str, kind: str = "aws_rds_cluster") -> str:
    members = resource(f"{kind}_instance", f"{repetition}; cluster_identifier = {kind}.this.id")
    return resource(kind, "backup_retention_period = 7") + members


READERS = block(
    'resource "aws_rds_cluster_instance" "reader"', "count = var.wanted; cluster_identifier = aws_rds_cluster.this.id"
)
CACHE = "aws_elasticache_replication_group"
MODULES = {
    "count": (cluster("count = var.wanted"), "1"),
    "count with a condition": (cluster("count = var.wanted > 0 ? var.wanted : 0"), "1"),
    "count of readers": (cluster("count = 1 + var.wanted"), "0"),
    "count by a switch": (cluster("count = var.wanted ? 2 : 1"), "false"),
    "block of readers": (cluster("promotion_tier = 0") + READERS, "0"),
    "count by a local": (cluster("count = local.total") + block("locals", "total = var.wanted"), "1"),
    "count of a list": (cluster("count = length(var.wanted)"), '["one"]'),
    "each of a map": (cluster("for_each = var.wanted"), "{ one = {} }"),
    "each of a set": (cluster("for_each = toset(var.wanted)"), '["one"]'),
    "each of a range": (cluster("for_each = { for at in range(var.wanted) : at => at }"), "1"),
    "documents": (cluster("count = var.wanted", "aws_docdb_cluster"), "1"),
    "standby": (
        resource("aws_db_instance", f"{POSTGRES}; multi_az = var.wanted; backup_retention_period = 7"),
        "false",
    ),
    "backup": (resource("aws_db_instance", f"{POSTGRES}; multi_az = true; backup_retention_period = var.wanted"), "0"),
    "cache": (resource(CACHE, "num_cache_clusters = var.wanted; automatic_failover_enabled = true"), "1"),
    "failover": (resource(CACHE, "num_cache_clusters = 2; automatic_failover_enabled = var.wanted"), "false"),
    "tasks": (resource("aws_ecs_service", "desired_count = var.wanted"), "1"),
}
"""A module of the repository, and the value of its input `wanted` that is a risk."""


def callers(source: str, name: str, value: str) -> dict[str, dict[str, str]]:
    """Return each way in which a value gets to the input of a module, with the files of that way."""
    passed = call(source, f"{name} = var.chosen")
    wrapper = variable("chosen") + passed.replace("./modules", "..")
    unit = block("terraform", f'source = ".{source}"' if source.startswith(".") else f'source = "tfr:///{source}"')
    return {
        "terragrunt": {"orders/terragrunt.hcl": unit + block("inputs =", f"{name} = {value}")},
        "argument": {"main.tf": call(source, f"{name} = {value}")},
        "local": {"main.tf": call(source, f"{name} = local.chosen") + block("locals", f"chosen = {value}")},
        "variable": {"main.tf": passed + variable("chosen", value)},
        "tfvars": {"main.tf": passed + variable("chosen"), "terraform.tfvars": f"chosen = {value}\n"},
        "nested": {"main.tf": call("./modules/app", f"chosen = {value}"), "modules/app/main.tf": wrapper},
    }


def calls_of_remote_modules() -> Iterator[tuple[str, dict[str, str]]]:
    for source, module in our_modules("known").items():
        if module.addresses:
            # Some modules make no component, and a run needs one.
            yield source, {"main.tf": call(source, 'name = "orders"'), "topic.tf": resource("aws_sns_topic", "")}
    for source, states in INPUTS.items():
        for inputs in states:
            yield f"{source}: {inputs}", {"main.tf": call(source, f'name = "orders"; {inputs}')}


def passed_inputs() -> Iterator[tuple[str, dict[str, str]]]:
    for name, (module, value) in MODULES.items():
        for way, files in callers("./modules/db", "wanted", value).items():
            yield f"{name}: {way}", {**files, "modules/db/main.tf": variable("wanted") + module}
        with_default = variable("wanted", value) + module
        yield f"{name}: default", {"main.tf": call("./modules/db"), "modules/db/main.tf": with_default}
    for source, name, value in (
        ("cloudposse/rds-cluster/aws", "cluster_size", "1"),
        ("cloudposse/elasticache-redis/aws", "cluster_size", "1"),
        (f"{AWS}/rds-aurora/aws", "instances", "{ one = {} }"),
        (f"{AWS}/ecs/aws//modules/service", "desired_count", "1"),
        (f"{AWS}/dynamodb-table/aws", "point_in_time_recovery_enabled", "false"),
    ):
        for way, files in callers(source, name, value).items():
            yield f"{source}: {way}", files
