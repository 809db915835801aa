"""Lists the resource types that are components, with their section and technology, and those to ignore."""

from __future__ import annotations

import re
from collections.abc import Mapping

from msgspec import Struct

from archlint.importers.drafting.draft import Section
from archlint.importers.drafting.technologies import RESOURCES


class ResourceKind(Struct, frozen=True):
    """What a resource type is in a manifest.

    `word` is added to a name that two kinds of resources share. `are_alike`: its instances can replace each other.
    """

    section: Section
    technology: str | None
    word: str
    are_alike: bool = False


def _kinds_in_section(section: Section, words: dict[str, str], are_alike: bool = False) -> dict[str, ResourceKind]:
    """Return a `ResourceKind` in this section for each resource type in `words`."""
    return {type: ResourceKind(section, RESOURCES.get(type), word, are_alike) for type, word in words.items()}


KINDS: Mapping[str, ResourceKind] = frozendict(
    {
        **_kinds_in_section(
            "services",
            {
                "aws_lambda_function": "function",
                "aws_sfn_state_machine": "workflow",
                "aws_ecs_service": "service",
                "aws_eks_cluster": "cluster",
                "aws_apprunner_service": "service",
                "aws_elastic_beanstalk_environment": "environment",
                "aws_autoscaling_group": "group",
                "aws_batch_job_definition": "batch",
                "google_cloud_run_service": "service",
                "google_cloud_run_v2_service": "service",
                "google_cloud_run_v2_worker_pool": "workers",
                "google_cloudfunctions_function": "function",
                "google_cloudfunctions2_function": "function",
                "google_container_cluster": "cluster",
                "google_compute_instance_group_manager": "group",
                "google_compute_region_instance_group_manager": "group",
                "google_app_engine_standard_app_version": "app",
                "google_app_engine_flexible_app_version": "app",
                "google_workflows_workflow": "workflow",
                "azurerm_function_app": "function",
                "azurerm_linux_function_app": "function",
                "azurerm_windows_function_app": "function",
                "azurerm_function_app_flex_consumption": "function",
                "azurerm_app_service": "app",
                "azurerm_linux_web_app": "app",
                "azurerm_windows_web_app": "app",
                "azurerm_container_app": "app",
                "azurerm_container_group": "group",
                "azurerm_kubernetes_cluster": "cluster",
                "azurerm_linux_virtual_machine_scale_set": "group",
                "azurerm_windows_virtual_machine_scale_set": "group",
                "azurerm_orchestrated_virtual_machine_scale_set": "group",
                "azurerm_logic_app_workflow": "workflow",
            },
        ),
        **_kinds_in_section(
            "services",
            {
                "aws_instance": "instance",
                "aws_spot_instance_request": "instance",
                "google_compute_instance": "instance",
                "azurerm_virtual_machine": "instance",
                "azurerm_linux_virtual_machine": "instance",
                "azurerm_windows_virtual_machine": "instance",
            },
            are_alike=True,
        ),
        **_kinds_in_section(
            "datastores",
            {
                "aws_dynamodb_table": "table",
                "aws_s3_bucket": "bucket",
                "aws_db_instance": "database",
                "aws_rds_cluster": "database",
                "aws_rds_global_cluster": "database",
                "aws_docdb_cluster": "database",
                "aws_neptune_cluster": "database",
                "aws_redshift_cluster": "warehouse",
                "aws_redshiftserverless_workgroup": "warehouse",
                "aws_opensearch_domain": "search",
                "aws_opensearchserverless_collection": "search",
                "aws_elasticsearch_domain": "search",
                "aws_efs_file_system": "files",
                "aws_fsx_lustre_file_system": "files",
                "aws_keyspaces_table": "table",
                "aws_timestreamwrite_database": "database",
                "google_sql_database_instance": "database",
                "google_spanner_instance": "database",
                "google_bigtable_instance": "database",
                "google_firestore_database": "database",
                "google_storage_bucket": "bucket",
                "google_alloydb_cluster": "database",
                "google_bigquery_dataset": "warehouse",
                "google_filestore_instance": "files",
                "azurerm_cosmosdb_account": "database",
                "azurerm_mongo_cluster": "database",
                "azurerm_cosmosdb_postgresql_cluster": "database",
                "azurerm_mssql_database": "database",
                "azurerm_sql_database": "database",
                "azurerm_mssql_managed_instance": "database",
                "azurerm_postgresql_server": "database",
                "azurerm_postgresql_flexible_server": "database",
                "azurerm_mysql_server": "database",
                "azurerm_mysql_flexible_server": "database",
                "azurerm_mariadb_server": "database",
                "azurerm_storage_account": "storage",
                "azurerm_search_service": "search",
            },
        ),
        **_kinds_in_section(
            "caches",
            {
                "aws_elasticache_replication_group": "cache",
                "aws_elasticache_cluster": "cache",
                "aws_elasticache_serverless_cache": "cache",
                "aws_memorydb_cluster": "cache",
                "aws_dax_cluster": "cache",
                "google_redis_instance": "cache",
                "google_redis_cluster": "cache",
                "google_memorystore_instance": "cache",
                "google_memcache_instance": "cache",
                "azurerm_redis_cache": "cache",
                "azurerm_managed_redis": "cache",
            },
        ),
        **_kinds_in_section(
            "brokers",
            {
                "aws_sqs_queue": "queue",
                "aws_sns_topic": "topic",
                "aws_kinesis_stream": "stream",
                "aws_kinesis_firehose_delivery_stream": "delivery",
                "aws_cloudwatch_event_bus": "bus",
                "aws_msk_cluster": "kafka",
                "aws_msk_serverless_cluster": "kafka",
                "aws_mq_broker": "broker",
                "google_pubsub_topic": "topic",
                "google_cloud_tasks_queue": "queue",
                "azurerm_servicebus_namespace": "bus",
                "azurerm_eventhub_namespace": "hubs",
                "azurerm_eventgrid_topic": "topic",
                "azurerm_eventgrid_system_topic": "topic",
                "azurerm_eventgrid_domain": "topics",
                "azurerm_storage_queue": "queue",
            },
        ),
        **_kinds_in_section(
            "networks",
            {
                "aws_api_gateway_rest_api": "api",
                "aws_apigatewayv2_api": "api",
                "aws_appsync_graphql_api": "api",
                "aws_lb": "balancer",
                "aws_elb": "balancer",
                "aws_cloudfront_distribution": "cdn",
                "aws_globalaccelerator_accelerator": "accelerator",
                "aws_nat_gateway": "nat",
                "aws_db_proxy": "proxy",
                "google_api_gateway_api": "api",
                "google_compute_global_forwarding_rule": "balancer",
                "google_compute_forwarding_rule": "balancer",
                "google_compute_router_nat": "nat",
                "azurerm_lb": "balancer",
                "azurerm_application_gateway": "gateway",
                "azurerm_api_management": "api",
                "azurerm_frontdoor": "cdn",
                "azurerm_cdn_frontdoor_profile": "cdn",
                "azurerm_cdn_profile": "cdn",
                "azurerm_traffic_manager_profile": "resolver",
                "azurerm_nat_gateway": "nat",
                "azurerm_firewall": "firewall",
                "azurerm_express_route_circuit": "circuit",
                "azurerm_express_route_gateway": "gateway",
            },
        ),
        **_kinds_in_section("jobs", {"google_cloud_run_v2_job": "job"}),
        # For a remote module whose name doesn't identify a cloud.
        "some_service": ResourceKind("services", None, "service"),
        "some_postgresql": ResourceKind("datastores", "postgresql", "database"),
        "some_mysql": ResourceKind("datastores", "mysql", "database"),
        "some_redis": ResourceKind("caches", "redis", "cache"),
        **_kinds_in_section(
            "externals",
            {
                "aws_cognito_user_pool": "users",
                "aws_cloudwatch_event_api_destination": "api",
            },
        ),
    }
)
"""The kind of each resource type that is a component."""

NETWORK_KINDS: Mapping[str, str] = frozendict(
    {
        "api": "gateway", "balancer": "balancer", "cdn": "cdn", "accelerator": "balancer", "nat": "nat",
        "proxy": "pooler", "gateway": "gateway", "resolver": "resolver", "firewall": "firewall", "circuit": "backbone",
    }
)  # fmt: skip

FROM_CLOUDFORMATION: Mapping[str, str] = frozendict(
    {
        "AWS::Lambda::Function": "aws_lambda_function",
        "AWS::Lambda::Alias": "aws_lambda_alias",
        "AWS::Lambda::Version": "aws_lambda_version",
        "AWS::Lambda::EventSourceMapping": "aws_lambda_event_source_mapping",
        "AWS::Lambda::EventInvokeConfig": "aws_lambda_function_event_invoke_config",
        "AWS::Lambda::Url": "aws_lambda_function_url",
        "AWS::Lambda::Permission": "aws_lambda_permission",
        "AWS::StepFunctions::StateMachine": "aws_sfn_state_machine",
        "AWS::ECS::Service": "aws_ecs_service",
        "AWS::ECS::TaskDefinition": "aws_ecs_task_definition",
        "AWS::ApplicationAutoScaling::ScalableTarget": "aws_appautoscaling_target",
        "AWS::ApplicationAutoScaling::ScalingPolicy": "aws_appautoscaling_policy",
        "AWS::EKS::Cluster": "aws_eks_cluster",
        "AWS::EKS::Nodegroup": "aws_eks_node_group",
        "AWS::AppRunner::Service": "aws_apprunner_service",
        "AWS::ElasticBeanstalk::Environment": "aws_elastic_beanstalk_environment",
        "AWS::AutoScaling::AutoScalingGroup": "aws_autoscaling_group",
        "AWS::AutoScaling::ScalingPolicy": "aws_autoscaling_policy",
        "AWS::Batch::JobDefinition": "aws_batch_job_definition",
        "AWS::EC2::Instance": "aws_instance",
        "AWS::EC2::Subnet": "aws_subnet",
        "AWS::EC2::NatGateway": "aws_nat_gateway",
        "AWS::DynamoDB::Table": "aws_dynamodb_table",
        "AWS::DynamoDB::GlobalTable": "aws_dynamodb_table",
        "AWS::S3::Bucket": "aws_s3_bucket",
        "AWS::RDS::DBInstance": "aws_db_instance",
        "AWS::RDS::DBCluster": "aws_rds_cluster",
        "AWS::RDS::DBProxy": "aws_db_proxy",
        "AWS::RDS::DBProxyTargetGroup": "aws_db_proxy_target",
        "AWS::RDS::DBParameterGroup": "aws_db_parameter_group",
        "AWS::RDS::DBClusterParameterGroup": "aws_rds_cluster_parameter_group",
        "AWS::DocDB::DBCluster": "aws_docdb_cluster",
        "AWS::DocDB::DBInstance": "aws_docdb_cluster_instance",
        "AWS::Neptune::DBCluster": "aws_neptune_cluster",
        "AWS::Neptune::DBInstance": "aws_neptune_cluster_instance",
        "AWS::Redshift::Cluster": "aws_redshift_cluster",
        "AWS::RedshiftServerless::Workgroup": "aws_redshiftserverless_workgroup",
        "AWS::Timestream::Database": "aws_timestreamwrite_database",
        "AWS::OpenSearchService::Domain": "aws_opensearch_domain",
        "AWS::OpenSearchServerless::Collection": "aws_opensearchserverless_collection",
        "AWS::Elasticsearch::Domain": "aws_elasticsearch_domain",
        "AWS::EFS::AccessPoint": "aws_efs_access_point",
        "AWS::EFS::FileSystem": "aws_efs_file_system",
        "AWS::ElastiCache::ReplicationGroup": "aws_elasticache_replication_group",
        "AWS::ElastiCache::CacheCluster": "aws_elasticache_cluster",
        "AWS::ElastiCache::ServerlessCache": "aws_elasticache_serverless_cache",
        "AWS::ElastiCache::ParameterGroup": "aws_elasticache_parameter_group",
        "AWS::MemoryDB::Cluster": "aws_memorydb_cluster",
        "AWS::DAX::Cluster": "aws_dax_cluster",
        "AWS::SQS::Queue": "aws_sqs_queue",
        "AWS::SNS::Topic": "aws_sns_topic",
        "AWS::SNS::Subscription": "aws_sns_topic_subscription",
        "AWS::Kinesis::Stream": "aws_kinesis_stream",
        "AWS::KinesisFirehose::DeliveryStream": "aws_kinesis_firehose_delivery_stream",
        "AWS::Kinesis::StreamConsumer": "aws_kinesis_stream_consumer",
        "AWS::Events::EventBus": "aws_cloudwatch_event_bus",
        "AWS::Events::ApiDestination": "aws_cloudwatch_event_api_destination",
        "AWS::Events::Rule": "aws_cloudwatch_event_rule",
        "AWS::Scheduler::Schedule": "aws_scheduler_schedule",
        "AWS::Pipes::Pipe": "aws_pipes_pipe",
        "AWS::MSK::Cluster": "aws_msk_cluster",
        "AWS::MSK::ServerlessCluster": "aws_msk_serverless_cluster",
        "AWS::AmazonMQ::Broker": "aws_mq_broker",
        "AWS::ApiGateway::RestApi": "aws_api_gateway_rest_api",
        "AWS::ApiGateway::Method": "aws_api_gateway_integration",
        "AWS::ApiGateway::Authorizer": "aws_api_gateway_authorizer",
        "AWS::ApiGatewayV2::Authorizer": "aws_apigatewayv2_authorizer",
        "AWS::ApiGatewayV2::Api": "aws_apigatewayv2_api",
        "AWS::ApiGatewayV2::Integration": "aws_apigatewayv2_integration",
        "AWS::AppSync::GraphQLApi": "aws_appsync_graphql_api",
        "AWS::AppSync::DataSource": "aws_appsync_datasource",
        "AWS::ElasticLoadBalancingV2::LoadBalancer": "aws_lb",
        "AWS::ElasticLoadBalancingV2::TargetGroup": "aws_lb_target_group",
        "AWS::ElasticLoadBalancingV2::Listener": "aws_lb_listener",
        "AWS::ElasticLoadBalancingV2::ListenerRule": "aws_lb_listener_rule",
        "AWS::ElasticLoadBalancing::LoadBalancer": "aws_elb",
        "AWS::CloudFront::Distribution": "aws_cloudfront_distribution",
        "AWS::Cognito::UserPool": "aws_cognito_user_pool",
        "AWS::IAM::Role": "aws_iam_role",
        "AWS::IAM::Policy": "aws_iam_role_policy",
        "AWS::IAM::ManagedPolicy": "aws_iam_policy",
        "AWS::IAM::RolePolicy": "aws_iam_role_policy",
        "AWS::IAM::InstanceProfile": "aws_iam_instance_profile",
    }
)

_ALIASES = frozendict(
    {
        "aws_alb": "aws_lb",
        "aws_alb_listener": "aws_lb_listener",
        "aws_alb_listener_rule": "aws_lb_listener_rule",
        "aws_alb_target_group": "aws_lb_target_group",
        "aws_alb_target_group_attachment": "aws_lb_target_group_attachment",
        "azurerm_redis_enterprise_cluster": "azurerm_managed_redis",
    }
)


def canonical(type: str) -> str:
    """Return the standard Terraform name of a resource type, also for aliases and CloudFormation types."""
    return _ALIASES.get(type, FROM_CLOUDFORMATION.get(type, type))


_WORTH_A_NOTE = re.compile(
    r"(_|::)(cluster|service|instance|database|db|table|queue|topic|stream|broker|cache|bucket|function|app|api|gateway"
    r"|balancer|job|workflow|pipeline|server|domain|warehouse|bus|accelerator|file_?system|workgroup|environment"
    r"|notebook|endpoint|application|connector|project|topic_?rule|agent|knowledge_?base|runtime|index|ledger)$",
    re.IGNORECASE,
)
_NEVER_A_COMPONENT = re.compile(
    r"^(aws_(iam|security|vpc|network|route|subnet|eip|cloudwatch_(log|metric|dashboard|composite)|kms|acm|secrets"
    r"|ssm|config|guardduty|budgets|backup|wafv?2?|shield|ec2|ecr|codebuild|codecommit|codedeploy|codepipeline"
    r"|codestar|organizations|ram|servicediscovery|service_discovery|resourcegroups|key_pair|launch|ami|ebs|volume"
    r"|default|db_(subnet|parameter|option|snapshot|event|instance_role|security)|rds_cluster_parameter|elasticache"
    r"_(subnet|parameter|user)|api_gateway|apigatewayv2|s3_|sqs_queue_|sns_topic_policy|sns_platform|lambda_|dynamodb_"
    r"|ses|sesv2|xray|glue|athena|lakeformation|cognito|datasync|transfer|dms|dx_|vpn|customer|internet|egress|flow"
    r"|imagebuilder|inspector|macie|cloudtrail|service_?quotas|placement|autoscaling|appautoscaling|cloudfront"
    r"|lb_|elb_|alb_|eks_|ecs_(cluster|capacity|account|task)|route53|efs_|msk_(configuration|scram|cluster_policy)"
    r"|opensearch_(domain|vpc)_|elasticsearch_domain_|sfn_activity|appsync|cloudformation|pinpoint|prometheus|grafana|synthetics"
    r"|applicationinsights|opensearchserverless_vpc|batch_(compute|job_queue)"
    r"|signer|rolesanywhere|accessanalyzer|savingsplans|sagemaker_(model|image|domain|user)|globalaccelerator_)"
    r"|(aws_(rds|docdb|neptune)_cluster_instance|aws_msk_topic|(aiven|confluent|google_managed)_kafka_topic)$"
    r"|google_(project|service_account|compute_(network|subnetwork|firewall|route|address|global_address|disk|snapshot"
    r"|health|http_health|region_health|backend|url_map|target|ssl|managed_ssl|security|image|instance_template"
    r"|region_instance_template|router|vpn|project|resource_policy|autoscaler|region_autoscaler|region_backend"
    r"|instance_group|network_endpoint|region_network_endpoint|attached)|kms|secret|monitoring|logging|dns|iam"
    r"|firebase|app_engine_application"
    r"|organization|folder|billing|storage_bucket_|sql_(database$|user|ssl)|service_networking|artifact|container_"
    r"(node|registry|analysis)|cloudbuild|vpc_access|certificate|identity|iap|access_context|sourcerepo|cloud_run|"
    r"pubsub_(subscription_iam|topic_iam|schema|subscription)|spanner_(database|instance_iam)|bigtable_(table|app|gc)"
    r"|bigquery_|storage_transfer|firestore_(index|document|field)|cloud_scheduler|essential|os_config|cloud_asset|binary)"
    r"|azurerm_(resource_group|virtual_network|subnet|network|public_ip|route|private|role|user_assigned|key_vault"
    r"|monitor|log_analytics|application_insights|application_security|policy|management|dns|availability_set"
    r"|storage_(container|blob|share|management|table|account_)|lb_|app_service_(plan|certificate|slot|custom|virtual|source"
    r"|environment|managed)|service_plan|mssql_(server|firewall|virtual|elasticpool)|sql_(server|firewall)|postgresql_"
    r"(flexible_server_|configuration|database|firewall|virtual)|mysql_(flexible_server_|configuration|database|firewall)"
    r"|servicebus_|eventhub|cosmosdb_|eventgrid_event|kubernetes_cluster_|container_registry|container_app_|image|shared_image"
    r"|managed_disk|virtual_machine_(extension|data)|virtual_(hub|wan)|vpn|express_route_(port|connection|circuit_)"
    r"|communication|email_communication"
    r"|bastion|firewall_|backup|recovery|site_recovery|security|advanced_threat|automation|cdn_|frontdoor_|api_management_"
    r"|redis_firewall|web_application|ip_group|local_network|ssh|client_config|windows_web_app_slot|linux_.*_slot)"
    r"|random_|null_|local_|tls_|time_|archive_|template_|http|external|terraform_|helm_|kubernetes_|kubectl_|github_"
    r"|datadog_|newrelic_|grafana_|pagerduty_|cloudinit|okta_|auth0_|vault_|consul_|acme_|docker_|postgresql_|mysql_"
    r"|rabbitmq_|kafka_|mongodbatlas_(project|database_user)|AWS::(IAM|EC2|CloudWatch|Logs|KMS|CertificateManager|Secrets"
    r"Manager|SSM|Config|GuardDuty|Budgets|Backup|WAF|WAFv2|WAFRegional|Shield|ECR|Code\w+|CDK|Route53\w*|ServiceDiscovery"
    r"|AutoScaling|ApplicationAutoScaling|ElasticLoadBalancing\w*|ApiGateway\w*|S3|SQS|SNS|Lambda|CloudFormation"
    r"|CloudFront|CloudTrail|Cognito|EFS|RDS|ElastiCache|DynamoDB|SES|XRay|Glue|Athena|LakeFormation|AppSync|ECS|EKS"
    r"|StepFunctions|Events|EventSchemas|Serverless|Synthetics|Inspector|Organizations|RAM|ResourceGroups|Signer"
    r"|IoT(?!::TopicRule)|Kinesis|OpenSearchService|Redshift|MSK|DocDB|Neptune|Scheduler|Chatbot|Budgets|ServiceCatalog\w*|DLM"
    r"|AppConfig|Amplify|ImageBuilder|CE|SecurityHub|Macie|AccessAnalyzer|VpcLattice|Macro)::|Custom::)"
)


def is_worth_a_note(type: str) -> bool:
    """Return whether an unsupported resource type may be a component of the system."""
    return not _NEVER_A_COMPONENT.match(type) and bool(_WORTH_A_NOTE.search(type))
