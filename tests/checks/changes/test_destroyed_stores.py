"""Edits that replace or delete a store, or that Kubernetes refuses. `<old|new>` is the edit."""

from __future__ import annotations

import pytest

from archlint.knowledge.parsing import rows_of
from archlint.production.stores import Store
from tests.support.gate.repository import write
from tests.support.gate.running import FILES
from tests.support.gate.safeguards import REMOTE, change, item, objects, resource, terraform, worker

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

STORES = (*FILES, "--select", "CHG001")
REPLACED = [
    ("aws_rds_cluster", "<|storage_encrypted = true>"),
    ("aws_ecr_repository", '<|encryption_configuration { encryption_type = "KMS" }>'),
    ("aws_memorydb_cluster", "<tls_enabled = false|>"),
    ("aws_sqs_queue", '<|name = "orders">'),
    ("aws_elasticache_serverless_cache", 'engine = "<redis|memcached>"'),
    ("azurerm_storage_account", 'account_replication_type = "<GZRS|GRS>"'),
    ("azurerm_servicebus_namespace", 'sku = "<Standard|Premium>"'),
    ("azurerm_redis_cache", '<|zones = ["1", "2"]>'),
    ("google_redis_instance", 'redis_version = "<REDIS_7_0|REDIS_6_X>"'),
    ("google_sql_database_instance", '<|encryption_key_name = "projects/a/keys/b">'),
]
KEPT = [
    ("aws_rds_cluster", "<|storage_encrypted = false>"),
    ("aws_rds_cluster", "<storage_encrypted = true|>"),
    ("aws_rds_cluster", 'snapshot_identifier = "a"\n<|storage_encrypted = true>'),
    ("aws_db_instance", '<|availability_zone = "eu-west-1a">'),
    ("aws_efs_file_system", '<|performance_mode = "generalPurpose">'),
    ("aws_sqs_queue", '<|name = "terraform-20240102030405000000000001">'),
    ("aws_elasticache_serverless_cache", 'engine = "<redis|valkey>"'),
    ("aws_elasticache_replication_group", 'engine_version = "<6.2|6.x>"'),
    ("azurerm_storage_account", 'account_replication_type = "<LRS|GRS>"'),
    ("azurerm_servicebus_namespace", 'sku = "<Basic|Standard>"'),
    ("azurerm_redis_cache", 'sku_name = "<Standard|Premium>"'),
]


def test_defaults_and_values_decide_whether_a_store_is_replaced(gate):
    cases = {f"replaced{at}": case for at, case in enumerate(REPLACED)}
    expected = sorted(f"{type}.{label}" for label, (type, _) in cases.items())
    cases |= {f"kept{at}": case for at, case in enumerate(KEPT)}
    change(terraform(*(resource(*case, label=label) for label, case in cases.items())))
    messages = [finding["message"] for finding in gate(*STORES)]
    assert sorted(message.partition("' and recreates it")[0].split("'")[-1] for message in messages) == expected


def test_rules_for_values_are_about_stores():
    stores = {type for row in rows_of("stores.tsv") for type in row[0].split()}
    assert {type for row in rows_of("replacing_values.tsv") for type in row[0].split()} <= stores


@pytest.mark.parametrize(
    ("document", "stops"),
    [
        (item("Secret", "") + "<|type: kubernetes.io/tls>", True),
        (item("Secret", "") + "<|type: Opaque>", False),
        (item("ConfigMap", "") + "data: {mode: <a|b>}\n<immutable: true|>", True),
        (item("ConfigMap", "") + "data: {mode: <a|b>}\n<|immutable: true>", False),
        (item("Service", "clusterIP: <10.0.0.1|10.0.0.2>"), True),
        (item("Service", "<clusterIP: 10.0.0.1|>"), False),
        (item("PriorityClass", "", "scheduling.k8s.io/v1") + "value: <10|20>", True),
        (item("PersistentVolume", "nfs: {server: <a|b>}"), True),
        (item("PersistentVolume", "capacity: {storage: <1Gi|2Gi>}"), False),
        (item("Cluster", "storage: {size: <1Ti|900Gi>}", "postgresql.cnpg.io/v1"), True),
        (item("Cluster", "storage: {size: <900Gi|1Ti>}", "postgresql.cnpg.io/v1"), False),
        (item("RabbitmqCluster", "persistence: {storage: <9Gi|8Gi>}", "rabbitmq.com/v1beta1"), True),
    ],
)
def test_an_update_that_the_cluster_refuses_is_stopped(gate, document, stops):
    change(objects(worker(), document))
    assert bool(gate(*FILES, "--select", "CHG001,CHG004")) is stops


def severities(gate) -> dict[str, str]:
    gate(*STORES)
    return {finding["message"].split(".")[1].split("'")[0]: finding["severity"] for finding in gate.report["findings"]}


def test_short_logs_are_information(gate):
    logs = (
        resource("aws_cloudwatch_log_group", f"retention_in_days = {days}", label=f"d{days}") for days in (0, 7, 14)
    )
    change(terraform(f"<{''.join(logs)}|>"))
    assert severities(gate) == {"d0": "warning", "d7": "info", "d14": "warning"}


@pytest.mark.parametrize("source_stays", [True, False])
def test_dead_letters_that_go_with_their_source_are_information(gate, source_stays):
    source = resource("aws_sqs_queue", "redrive_policy = jsonencode({deadLetterTargetArn = aws_sqs_queue.dead.arn})")
    left = resource("aws_sqs_queue") if source_stays else ""
    change(terraform(f"<{source}{resource('aws_sqs_queue', label='dead')}|{left}>"))
    assert severities(gate) == ({"dead": "warning"} if source_stays else {"dead": "info", "it": "warning"})


@pytest.mark.parametrize(
    ("source", "target"),
    [('source = "./modules/files"', "`module.files.aws_s3_bucket.it`"), (REMOTE, "`module.files`")],
)
def test_a_bucket_that_moves_into_a_module_needs_a_moved_block(gate, source, target):
    old = resource("aws_s3_bucket", 'bucket_prefix = "scans"')
    module = {"modules/files/main.tf": resource("aws_s3_bucket", 'bucket_prefix = "scans"', "tags = {a = 1}")}
    change(terraform(f'<{old}|module "files" {{ {source} }}>'))
    write(module if source != REMOTE else {})
    (finding,) = gate(*STORES)
    assert "`moved`" in finding["remedy"]
    assert target in finding["remedy"]


def test_no_flow_stops_for_a_store_that_its_user_has_left(gate):
    template = """\
Transform: AWS::Serverless-2016-10-31
Resources:
  Order:
    Type: AWS::Serverless::Function
    Properties:
      Environment: {Variables: {TABLE: !Ref <Carts|Baskets>}}
      Events: {Post: {Type: Api, Properties: {Path: /, Method: post}}}
  <Carts|Baskets>: {Type: "AWS::DynamoDB::Table", Properties: {TableName: <carts|baskets>}}
"""
    change({"template.yaml": template})
    (finding,) = gate(*STORES)
    assert "This resource was used by 'Order'" in finding["message"]
    assert "flow" not in finding["message"]


def test_dead_letters_go_with_the_subscription_of_a_function_that_stays(gate):
    policy = "redrive_policy = jsonencode({deadLetterTargetArn = aws_sqs_queue.it.arn})"
    subscription = resource("aws_sns_topic_subscription", "endpoint = aws_lambda_function.it.arn", policy)
    function = resource("aws_lambda_function", "<dead_letter_config { target_arn = aws_sqs_queue.it.arn }|>")
    change(terraform(function, f"<{subscription}{resource('aws_sqs_queue')}|>"))
    assert not gate(*FILES, "--select", "CHG")


def test_the_printed_noun_does_not_decide_whether_logs_are_short_lived(gate, monkeypatch):
    monkeypatch.setattr(Store, "noun", "log archive")
    groups = (
        resource(
            "aws_cloudwatch_log_group", f'name = "<old|new>{days}"\nretention_in_days = {days}', label=f"logs{days}"
        )
        for days in (7, 30)
    )
    change(terraform(*groups))
    (warning,) = (finding for finding in gate(*STORES) if finding["severity"] != "info")
    assert "logs30" in warning["message"]


@pytest.mark.parametrize("days", [0, 7])
def test_a_backup_is_mentioned_only_if_it_is_enabled(gate, days):
    body = f'engine = "postgres"\nbackup_retention_period = {days}\n<|storage_encrypted = true>'
    change(terraform(resource("aws_db_instance", body)))
    (finding,) = gate(*STORES)
    assert ("A backup is declared" in finding["message"]) == bool(days)
