"""Drafts bring partitions, shards and keys, and a stated load then asks how the key is spread."""

import json

import pytest
import yaml

from archlint.cli.main import main

TABLE = """\
resource "aws_dynamodb_table" "orders" {
  name     = "orders"
  hash_key = "id"
  global_secondary_index {
    name     = "by-status"
    hash_key = "status"
  }
}
"""
TEMPLATE = """\
AWSTemplateFormatVersion: "2010-09-09"
Resources:
  Orders:
    Type: AWS::DynamoDB::Table
    Properties:
      TableName: orders
      KeySchema: [{AttributeName: at, KeyType: RANGE}, {AttributeName: id, KeyType: HASH}]
      GlobalSecondaryIndexes:
        - {IndexName: by-status, KeySchema: [{AttributeName: status, KeyType: HASH}]}
"""
CLUSTER = 'resource "aws_msk_cluster" "bus" {\n  cluster_name = "bus"\n  number_of_broker_nodes = 3\n}\n'
MONGODB = """\
apiVersion: psmdb.percona.com/v1
kind: PerconaServerMongoDB
metadata: {name: carts}
spec:
  sharding: {enabled: true}
  replsets: [{name: rs0, size: 3}, {name: rs1, size: 3}]
"""


@pytest.fixture
def command(tmp_path, monkeypatch, capsys):
    def run(files, *arguments):
        for name, text in files.items():
            (tmp_path / name).write_text(text, "utf-8")
        monkeypatch.chdir(tmp_path)
        main(list(arguments))
        return capsys.readouterr().out

    return run


@pytest.mark.parametrize("files", [{"main.tf": TABLE}, {"template.yaml": TEMPLATE}])
def test_the_keys_of_a_table_and_its_indexes(command, files):
    (table,) = yaml.safe_load(command(files, "import", "auto", "."))["datastores"].values()
    assert (table["partition_key"], table["indexes"]["keys"]) == ("id", [{"name": "status"}])


@pytest.mark.parametrize(
    ("cluster", "type", "fields", "broker"),
    [
        (CLUSTER, "kafka_topic", 'name = "clicks"\npartitions = 6', "bus"),
        (
            CLUSTER,
            "aws_msk_topic",
            'name = "clicks"\npartition_count = 6\ncluster_arn = aws_msk_cluster.bus.arn',
            "bus",
        ),
        (CLUSTER, "confluent_kafka_topic", 'topic_name = "clicks"\npartitions_count = 6', "confluent"),
        (TABLE, "aiven_kafka_topic", 'topic_name = "clicks"\npartitions = 6', "kafka"),
    ],
)
def test_the_partitions_of_a_topic(command, cluster, type, fields, broker):
    draft = command({"main.tf": f'{cluster}resource "{type}" "t" {{\n{fields}\n}}\n'}, "import", "auto", ".")
    assert yaml.safe_load(draft)["brokers"][broker]["topics"] == {"clicks": {"partitions": 6}}


def test_each_replica_set_is_a_shard(command):
    store = yaml.safe_load(command({"db.yaml": MONGODB}, "import", "auto", "."))["datastores"]["carts"]
    assert (store["nodes"], store["shards"]) == (6, 2)


def test_a_stated_load_asks_for_the_spread_of_an_index_key_and_the_answer_is_judged(command):
    def checked(more):
        manifest = "archlint: 1\nfrom: auto\nsystem: {name: s}\ndatastores:\n  orders:\n"
        manifest += f"    load: {{reads: 0/s, writes: 3000/s}}\n    partition_key: {{hottest: 1%}}\n{more}"
        return json.loads(command({"main.tf": TABLE, "archlint.yaml": manifest}, "check", "--format", "json"))

    assert "datastores.orders.indexes.keys[status].hottest" in [one["path"] for one in checked("")["questions"][:3]]
    answered = checked("    indexes: {keys: [{name: status, hottest: 90%}]}\n")
    assert [one["exposure"] for one in answered["findings"] if one["code"] == "LIM170"] == [2.7]
