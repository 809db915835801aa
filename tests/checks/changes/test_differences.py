"""Edits of a store's name that has unknown pieces. `<old|new>` is the edit."""

from __future__ import annotations

import pytest

from tests.support.gate.running import FILES, not_judged
from tests.support.gate.safeguards import change, resource, terraform

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

DECLARATIONS = """
variable "a" {}
variable "b" {}
variable "environment" {}
variable "secret" { sensitive = true }
data "aws_caller_identity" "<me|us>" {}
data "aws_region" "here" {}
locals { account = data.aws_caller_identity.<me|us>.account_id }
"""
RANDOM = 'resource "random_id" "<one|two>" { byte_length = 4 }'
MOVED = "<|moved {\nfrom = random_id.one\nto = random_id.two\n}>"
PARAMETERS = """Parameters: {Stage: {Type: String}, Team: {Type: String}, Site: {Type: String}}
Conditions: {Big: !Equals [!Ref Site, x]}"""


def template(name: str) -> dict[str, str]:
    queue = f"  Orders:\n    Type: AWS::SQS::Queue\n    Properties:\n      QueueName: {name}\n"
    return {"template.yaml": f"AWSTemplateFormatVersion: '2010-09-09'\n{PARAMETERS}\nResources:\n{queue}"}


def serverless(name: str) -> dict[str, str]:
    queue = f"    Orders:\n      Type: AWS::SQS::Queue\n      Properties:\n        QueueName: {name}\n"
    header = "service: shop\nprovider: {name: aws}\ncustom: {team: '${env:TEAM}'}\n"
    return {"serverless.yml": f"{header}resources:\n  Resources:\n{queue}"}


def queue(name: str, *blocks: str) -> dict[str, str]:
    return terraform(DECLARATIONS, resource("aws_sqs_queue", f"name = {name}"), *blocks)


def module(source: str, name: str) -> dict[str, str]:
    return terraform(DECLARATIONS, f'module "orders" {{\nsource = "{source}"\nname = {name}\n}}')


LOCAL = {"queue/main.tf": 'variable "name" {}\n' + resource("aws_sqs_queue", 'name = "${var.name}-jobs"')}
REPLACED = {
    "a word before a parameter": template('!Sub "orders-<|v2->${Team}"'),
    "a word before the stage": template('!Sub "orders-<|v2->${Stage}"'),
    "a first stage": template('!Sub "orders<|-${Stage}>"'),
    "a stage and a region": template('!Sub "${Stage}-${AWS::Region}<|-v2>"'),
    "another spelling": template("orders-<prod|production>"),
    "a suffix": template('!Sub "${AWS::StackName}<|-v2>"'),
    "a prefix goes": template('<!Sub "orders-${Team}"|!Ref Team>'),
    "between two": template('!Sub "${Site}-orders<|-v2>-${Team}"'),
    "to Join": template('<!Sub "orders-${Team}"|!Join ["-", [orders, v2, !Ref Team]]>'),
    "an import": template('!Join ["-", [orders, <|v2,> !ImportValue team]]'),
    "a dynamic reference": template('"orders-<|v2->{{resolve:ssm:team}}"'),
    "Serverless": serverless("orders-<|v2->${env:TEAM}"),
    "Serverless, through self": serverless("<${env:TEAM}|${self:custom.team}-v2>"),
    "a variable": queue('"orders-<|v2->${var.a}"'),
    "a whole variable": queue('<var.a|"${var.a}-v2">'),
    "a sensitive variable": queue('"orders-<|v2->${var.secret}"'),
    "the environment": queue('"orders-<|v2->${var.environment}"'),
    "the workspace": queue('"orders-<|v2->${terraform.workspace}"'),
    "a data source": queue('"orders-<|v2->${local.account}"'),
    "join": queue('join("-", ["orders", <|"v2",> var.a])'),
    "a function of a variable": queue('"orders-<|v2->${lower(var.a)}"'),
    "a random suffix": queue('"orders-<|v2->${random_id.it.hex}"', resource("random_id")),
    "a local module": module("./queue", '"<|v2->${var.a}"') | LOCAL,
    "a well-known module": module("terraform-aws-modules/sqs/aws", '"orders-<|v2->${var.a}"'),
}
EQUAL = {
    "Sub and Join": template('<!Sub "orders-${Team}"|!Join ["-", [orders, !Ref Team]]>'),
    "a variable of Sub": template('<!Sub "orders-${Team}"|!Sub ["orders-${S}", {S: !Ref Team}]>'),
    "the long form": template('<!ImportValue team|{"Fn::ImportValue": team}>'),
    "Serverless": serverless("orders-<${env:TEAM}|${self:custom.team}>"),
    "format": queue('<"orders-${var.a}"|format("orders-%s", var.a)>'),
    "join": queue('<"orders-${var.a}-${var.b}"|join("-", ["orders", var.a, var.b])>'),
    "a local": queue('<"orders-${var.a}"|local.name>', '<|locals { name = "orders-${var.a}" }>'),
    "a renamed data source": queue('"orders-${local.account}"'),
    "a moved resource": queue('"orders-${random_id.<one|two>.hex}"', RANDOM, MOVED),
}
UNDECIDED = {
    "another parameter": template('!Sub "orders-${<Team|Site>}"'),
    "another parameter and a word": template('!Sub "orders-<${Team}|v2-${Site}>"'),
    "a literal becomes a parameter": template('!Sub "orders-<prod|${Team}>"'),
    "a literal becomes the stage": template('!Sub "orders-<prod|${Stage}>"'),
    "two parameters swap": template('!Sub "<${Site}-${Team}|${Team}-${Site}>"'),
    "one value makes both equal": template('!Sub "<a${Team}|${Team}a>"'),
    "a branch": template("!If [Big, orders<|-v2>, small]"),
    "either of two parameters": template('<!Sub "a-${Team}"|!If [Big, !Sub "a-b${Team}", !Sub "a-b${Site}"]>'),
    "Serverless": serverless("orders-${env:<TEAM|GROUP>}"),
    "another variable": queue("var.<a|b>"),
    "another data source": queue('"orders-<${local.account}|v2-${data.aws_region.here.name}>"'),
    "a new random suffix": queue('"orders-${random_id.<one|two>.hex}"', RANDOM),
    "inside a function": queue('lower("orders-<|v2->${var.a}")'),
}


@pytest.mark.parametrize("files", REPLACED.values(), ids=REPLACED)
def test_other_text_around_the_same_unknown_pieces_replaces_a_store(gate, files):
    change(files)
    assert [finding["code"] for finding in gate(*FILES, "--select", "CHG001")] == ["CHG001"]


@pytest.mark.parametrize("files", EQUAL.values(), ids=EQUAL)
def test_the_same_name_in_another_form_passes(gate, files):
    change(files)
    assert not gate(*FILES, "--select", "CHG001")
    assert not not_judged(gate.report)


@pytest.mark.parametrize("files", UNDECIDED.values(), ids=UNDECIDED)
def test_other_unknown_pieces_are_not_checked(gate, files):
    change(files)
    assert not gate(*FILES, "--select", "CHG001")
    assert not_judged(gate.report)


def test_a_longer_path_to_the_same_unknown_name_is_not_a_replacement(gate):
    network = 'authorized_network = "<|projects/shop/global/networks/>${var.a}"'
    change(terraform(DECLARATIONS, resource("google_redis_instance", network)))
    assert not gate(*FILES, "--select", "CHG001")
