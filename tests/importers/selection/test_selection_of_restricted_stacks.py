"""A stack or a file of values that excludes production is not production."""

import pytest

STACK = "Parameters:\n  %s\nResources:\n  %s: {Type: 'AWS::SQS::Queue'}\n"
ORDERS = {"orders/template.yaml": STACK % ("Env: {Type: String, AllowedValues: [dev, lab2, prod]}", "Orders")}
ROOT = """\
variable "environment" {
  validation {
    condition = contains(%s, var.environment)
  }
}
resource "aws_sqs_queue" "stub" {}
"""
COUNTED = 'variable "copies" { default = 0 }\nresource "aws_sqs_queue" "stub" {\n  count = var.copies\n}\n'
VALUES = "replicaCount: 1\nimage: {repository: shop/stub}\n"


def stack(parameter: str) -> dict[str, str]:
    return {"bank/template.yaml": STACK % (parameter, "Stub")}


def has_stub(imported) -> bool:
    return any("stub" in name.lower() for name in imported.addresses)


@pytest.mark.parametrize(
    ("files", "is_read"),
    [
        (stack("Environment: {AllowedValues: [dev, build, staging]}"), False),
        (stack("EnvType: {AllowedValues: [nonprod]}"), False),
        (stack("Stage: {AllowedPattern: '^(dev|test)$'}"), False),
        (stack("Stage: {AllowedValues: [dev, lab2]}"), False),
        (stack("Stage: {AllowedValues: [dev, customers]}"), True),
        (stack("Stage: {AllowedValues: [dev, prd]}"), True),
        (stack("Stage: {Default: dev}"), True),
        (stack("SourceEnvironment: {AllowedValues: [dev, staging]}"), True),
        ({"bank/main.tf": ROOT % '["dev", "staging"]'}, False),
        ({"bank/main.tf": ROOT % '["dev", "prod"]'}, True),
        ({"bank/main.tf": ROOT % '["dev", local.other]'}, True),
        ({"bank/main.tf": COUNTED, "bank/blue.tfvars": 'copies = 1\nenv = "staging"\n'}, False),
        ({"bank/main.tf": COUNTED, "bank/blue.tfvars": 'copies = 1\nenv = "blue"\n'}, True),
        ({"helm/stub/values.yaml": VALUES + "global: {environment: staging}\n"}, False),
        ({"helm/stub/values.yaml": VALUES}, True),
        ({"helm/stub/values-not-prod.yaml": VALUES}, False),
        ({"helm/stub/values-except-production.yaml": VALUES}, False),
        ({"helm/stub/values-no-prod.yaml": VALUES}, True),  # Norway
    ],
)
def test_only_what_may_be_production_is_read(searched, files, is_read):
    assert has_stub(searched(ORDERS | files)) == is_read


def test_such_a_stack_is_read_for_its_own_environment(searched):
    files = ORDERS | stack("Environment: {AllowedValues: [dev, staging]}")
    [entry] = searched(files).inventory.of("other-environment")
    assert (entry.path, entry.environment, entry.rule) == ("bank/template.yaml", "staging", "excludes-production")
    assert has_stub(searched(files, environment="staging"))
