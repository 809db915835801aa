"""An edit that replaces a store blocks. Any other edit that is said to lose data needs a review."""

import json
import re

import pytest

from tests.support.deployments.kubernetes import STATEFUL
from tests.support.gate.repository import edit
from tests.support.gate.safeguards import change, compose, objects, resource, terraform, worker

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

HEAD = "archlint: 1\nsystem: {name: shop}\n"
VERDICT = re.compile(r"(?m)^(Passed|Needs review|Incomplete|Failed)")


def manifest(section, fields, more=""):
    return {"archlint.yaml": f"{HEAD}{section}:\n  db: {{technology: {fields}}}\n{more}"}


def topic(technology, fields, more=""):
    return manifest("brokers", f"{technology}, topics: {{orders: {{{fields}}}}}", more)


def edited(type, *lines):
    return terraform(resource(type, *lines))


def swapped_claim(image, source=""):
    spec = "{accessModes: [a], resources: {}, %s}"
    claim = f"---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {{name: %s}}\nspec: {spec}\n"
    mount = "volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}]"
    volumes = "volumes: [{name: data, persistentVolumeClaim: {claimName: <a|b>}}]"
    workload = worker("replicas: 1", volumes, mount).replace("mail:1", image)
    return objects(workload, claim % ("a", ""), f"<|{claim % ('b', source)}>")


FIFO = topic("sqs", "settings: {FifoQueue: <false|true>}")
HUB = "event-hubs, settings: {tier: standard}"
MEMORYSTORE = "memorystore, nodes: 1, settings: {tier: <basic|standard>}"
SLOW_WORKER = (
    "services:\n  web: {publishes: [db/orders]}\n  worker: {replicas: %s, tier: critical, consumes: [db/orders]}\n"
)
AOF = compose("command: redis-server --appendonly <no|yes>\n    volumes: [./data:/data]", "redis:8")
MOUNT = ", volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}]}]}"
CLAIM_SPEC = "{accessModes: [a], resources: {requests: {storage: 9Gi}}}"
CLAIM = f"  volumeClaimTemplates: [{{metadata: {{name: data}}, spec: {CLAIM_SPEC}}}]\n"
FIRST_CLAIM = STATEFUL.replace("}]}", f"<}}]}}|{MOUNT}>") + f"<|{CLAIM}>"
REPLACED = {
    "a FIFO queue": FIFO,
    "a first setting": topic("sqs", "<|settings: {FifoQueue: true}>"),
    "partitions of an event hub": topic(HUB, "partitions: <4|8>"),
    "a namespace's tier": topic("service-bus, settings: {tier: <standard|premium>}", ""),
    "sessions": topic("service-bus", "settings: {requiresSession: <false|true>}"),
    "ordering": topic("pubsub", "settings: {enable_message_ordering: <false|true>}"),
    "a broker's zones": topic("msk, zones: [a, b<|, c>]", ""),
    "a file system's zones": manifest("datastores", "efs, zones: [a<, b|>]"),
    "a partition key": manifest("datastores", "cassandra, partition_key: <tenant|user>"),
    "Redis as a datastore": manifest("datastores", MEMORYSTORE),
    "a cache of nothing else": manifest("caches", f"{MEMORYSTORE}, backed_by: none"),
    "an empty claim": swapped_claim("postgres:17"),
    "Terraform, a tier": edited("google_redis_instance", 'tier = "<BASIC|STANDARD_HA>"'),
    "Terraform, a first tier": edited("google_redis_instance", '<|tier = "STANDARD_HA">'),
    "Terraform, first zones": edited("azurerm_redis_cache", '<|zones = ["1", "2"]>'),
    "Terraform, geo-redundancy": edited("azurerm_mysql_flexible_server", "<|geo_redundant_backup_enabled = true>"),
    "Terraform, a broker": edited("aws_mq_broker", '<|deployment_mode = "ACTIVE_STANDBY_MULTI_AZ">'),
    "Terraform, an edition": edited("google_firestore_database", 'database_edition = "<STANDARD|ENTERPRISE>"'),
    "Terraform, a cluster's zones": edited(
        "google_redis_cluster", 'zone_distribution_config { mode = "<MULTI_ZONE|SINGLE_ZONE>" }'
    ),
}
REVIEWED = {
    "AOF": manifest("datastores", "redis, settings: {appendonly: <no|yes>}"),
    "AOF in Compose": AOF,
    "AOF in a live manifest": AOF | {"archlint.yaml": f"{HEAD}from: auto\n"},
    "AOF beside a plain manifest": AOF | manifest("datastores", "postgresql"),
    "AOF in another environment": {
        f"{name}/compose.yaml": text
        for name, text in (("prod-eu", re.sub("<no.yes>", "no", *AOF.values())), ("prod-us", *AOF.values()))
    },
    "a cache": manifest("caches", MEMORYSTORE),
    "a cache of a datastore": manifest("caches", f"{MEMORYSTORE}, backed_by: a", "datastores: {a: {technology: s3}}\n"),
    "an account that can be converted": manifest("datastores", "azure-blob, zones: [a<|, b, c>]"),
    "a machine moves": edited("aws_instance", 'subnet_id = "<a|b>"', "root_block_device { volume_size = 500 }"),
    "short-lived logs": terraform(f"<{resource('aws_cloudwatch_log_group', 'retention_in_days = 3')}|>"),
    "the fix for a missing volume": compose("<|volumes: [./db:/var/lib/postgresql/data]>"),
    "the fix for a missing claim": {"app.yaml": FIRST_CLAIM},
    "the fix for a single broker": topic("amazon-mq, nodes: <1|3>", ""),
    "the fix for a single consumer": topic(
        HUB, "partitions: <1|2>, partition_key: {name: id, hottest: 1%}", SLOW_WORKER % "<1|2>"
    ),
}
PASSED = {
    "a cloned claim": swapped_claim("postgres:17", "dataSource: {kind: PersistentVolumeClaim, name: a}"),
    "the claim of an application": swapped_claim("mail:1"),
    "a regional file system in one more zone": manifest("datastores", "efs, zones: [a, b<|, c>]"),
    "a new machine image": edited("aws_instance", 'ami = "<a|b>"'),
    "a new queue": topic("sqs", "<|}, mail: {settings: {FifoQueue: true}>"),
    "a tier that changes in place": topic("service-bus, settings: {tier: <basic|standard>}", ""),
    "a caution about an outage": manifest("datastores", "rds, backup: <none|{retention: 7d}>"),
}


def verdict(result):
    return result.code, VERDICT.findall(result.out)


@pytest.mark.parametrize("case", REPLACED)
def test_a_replacement_blocks_once(archlint, case):
    change(REPLACED[case])
    result = archlint("gate", "HEAD", "--block", "CORE", "--format", "json")
    report = json.loads(result.out)
    assert result.code == 1
    assert [finding["code"] for finding in report["findings"] if not finding["suppressed"]].count("CHG001") == 1
    assert not [caution for caution in report["since"]["cautions"] if caution["harm"] == "data-loss"]


@pytest.mark.parametrize("case", REVIEWED)
def test_other_data_loss_needs_a_review(archlint, case):
    change(REVIEWED[case])
    assert verdict(archlint("gate", "HEAD", "--block", "ALL")) == (0, ["Needs review"])


@pytest.mark.parametrize("case", PASSED)
def test_an_edit_that_loses_nothing_passes(archlint, case):
    change(PASSED[case])
    assert verdict(archlint("gate", "HEAD", "--block", "ALL")) == (0, ["Passed"])


def test_a_replacement_can_be_accepted(archlint):
    change(FIFO)
    command = ("check", "--new-since", "HEAD", "--fail-on", "warning", "--allow-new-ignores")
    assert archlint(*command).code == 1
    edit("archlint.yaml", "  db:", "  # archlint: ignore[CHG001] the queue is drained\n  db:")
    assert verdict(archlint(*command)) == (0, ["Passed"])


def test_the_comment_asks_for_the_review(archlint):
    change(AOF)
    assert "needs review" in archlint("gate", "HEAD", "--format", "markdown").out.partition("Caution")[0].lower()


def test_another_rejected_update_still_blocks_beside_a_fix(archlint):
    change({"app.yaml": FIRST_CLAIM + "<|  podManagementPolicy: Parallel\n>"})
    assert archlint("gate", "HEAD", "--block", "ALL").code == 1
