"""Lists resources that cost nothing, because they only configure, connect or permit others.

Any other resource may cost something.
"""

from __future__ import annotations

import re

_FREE_PREFIXES = (
    "aws_iam_", "aws_api_gateway_", "aws_apigatewayv2_", "aws_s3_bucket_", "aws_s3_object", "aws_lb_", "aws_default_",
    "aws_appautoscaling_", "aws_autoscaling_", "aws_cloudfront_origin_", "aws_cognito_", "aws_organizations_",
    "aws_ssoadmin_", "aws_identitystore_", "aws_appsync_", "aws_vpc_security_", "aws_vpc_dhcp_", "aws_ecs_",
    "aws_budgets_", "aws_codedeploy_", "aws_lambda_", "aws_ses_", "google_project", "google_folder", "google_iam_",
    "google_service_", "google_billing_", "google_compute_target_", "google_compute_region_target_",
    "google_monitoring_", "azurerm_lb_", "azurerm_role_", "azurerm_subnet", "azurerm_network_interface",
    "azurerm_cosmosdb_", "azurerm_servicebus_", "azurerm_cdn_frontdoor_", "azurerm_api_management_",
    "azurerm_key_vault_", "azurerm_management_", "AWS::IAM::", "AWS::ApiGateway", "AWS::AppSync::", "AWS::ECS::",
    "AWS::AutoScaling::", "AWS::Cognito::", "AWS::CloudFormation::", "AWS::CDK::", "AWS::Lambda::", "AWS::Serverless::",
    "AWS::CodeDeploy::", "AWS::CloudFront::CloudFrontOrigin", "AWS::CloudFront::Origin", "Custom::",
)  # fmt: skip

_FREE_ENDINGS = re.compile(
    r"(policy|policies|rule|association|attachment|binding|member|permission|assignment|configuration|config|setting"
    r"|settings|(security|subnet|parameter|option|resource|instance|endpoint|consumer|action|placement)group|vpc|network"
    r"|subnet|subnetwork|route|routetable|router|internetgateway|acl|entry|ingress|egress|networkinterface|template"
    r"|keypair|sshkey|alias|parameter|certificate|validation|record|recordset|recordsetgroup|link|peering|identity"
    r"|user|firewall|healthcheck|urlmap|backendservice|backendbucket|autoscaler|subscription|target|eventrule|schedule"
    r"|filter|logstream|object|container|blob|extension|availabilityset|keyring|accesspoint|addon"
    r"|targetgroup|openidconnectprovider|tag|namedport|hostname|slot)$"
)
"""Matches a type in lower case, without `_` and `:`."""

_FREE = frozenset(
    """aws_secretsmanager_secret_version aws_dynamodb_table_item google_sql_database google_spanner_database
    google_bigtable_table google_firestore_index google_secret_manager_secret azurerm_mssql_server azurerm_sql_server
    azurerm_postgresql_database azurerm_postgresql_flexible_server_database azurerm_mysql_database
    azurerm_mysql_flexible_database azurerm_eventhub azurerm_container_app_environment aws_ami
    google_compute_image""".split()  # noqa: SIM905
)

_PAID = re.compile(
    r"transit_?gateway\w{0,20}attachment|client_vpn_network|web_?acl$|network_?firewall|config_?rule|acmpca|security_policy$"
    r"|route53[_:]{1,2}health|certificate_order|alert$|hardware_security|frontdoor_firewall|azurerm_app_configuration$"
    r"|dx_gateway_association|certificate_binding",
    re.IGNORECASE,
)
"""Types that cost something, although they end like free ones."""


def is_free(type: str) -> bool:
    """Return whether a resource type costs nothing. Types outside AWS, Google Cloud and Azure count as free."""
    if not type.startswith(("aws_", "google_", "azurerm_", "AWS::", "Custom::")):
        return True
    if _PAID.search(type):
        return False
    return (
        type in _FREE or type.startswith(_FREE_PREFIXES) or bool(_FREE_ENDINGS.search(re.sub("[_:]", "", type).lower()))
    )
