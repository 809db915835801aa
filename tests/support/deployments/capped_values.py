"""Cloud resources with a value that the provider caps."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

LINES = Path(__file__).with_name("capped_values.tsv").read_text("utf-8").splitlines()
SERVERLESS = "service: shop\nprovider: {name: aws}\nfunctions:\n  it: {handler: a.b, ephemeralStorageSize: N}\n"


def terraform(line):
    kind, body, most = line.split("\t")
    return pytest.param("main.tf", f'resource "{kind}" "it" {{;{body};}};'.replace(";", "\n"), int(most), id=kind)


def cloudformation(kind, properties, most):
    text = f"Resources:\n  It:\n    Type: AWS::{kind}\n    Properties: {{{properties}}}\n"
    return pytest.param("template.yaml", text, most, id=kind)


CASES = [
    *map(terraform, LINES[1:]),
    cloudformation("RDS::DBInstance", "Engine: postgres, BackupRetentionPeriod: N", 35),
    cloudformation("RDS::DBInstance", "Engine: postgres, AllocatedStorage: 'N'", 65536),
    cloudformation("RDS::DBCluster", "Engine: aurora-mysql, ServerlessV2ScalingConfiguration: {MaxCapacity: N}", 256),
    cloudformation("SQS::Queue", "DelaySeconds: N", 900),
    cloudformation("SQS::Queue", "VisibilityTimeout: N", 43200),
    cloudformation("SQS::Queue", "MaximumMessageSize: N", 1048576),
    cloudformation("SQS::Queue", "ReceiveMessageWaitTimeSeconds: N", 20),
    cloudformation("Kinesis::Stream", "MaxRecordSizeInKiB: N", 10240),
    cloudformation("Serverless::Function", "EphemeralStorage: {Size: N}", 10240),
    cloudformation("Serverless::Api", "MethodSettings: [{HttpMethod: PUT}, {CacheTtlInSeconds: N}]", 3600),
    pytest.param("serverless.yml", SERVERLESS, 10240, id="serverless"),
    pytest.param("fly.toml", 'app = "shop"\nkill_timeout = N\n', 300, id="fly"),
    pytest.param("compose.yaml", "services:\n  it: {image: memcached, command: memcached -I Nm}\n", 1024, id="compose"),
]


def with_value(text, value):
    return re.sub(r"""([ "']|PT)N""", rf"\g<1>{value}", text)
