# Modules that are elsewhere, by the last words of their source. These locals hold for all of them: the names that
# inputs usually have. Nothing has a default, and `local.unknown` makes all other attributes unknown.
locals {
  name        = try(coalesce(var.function_name, var.queue_name, var.bucket_name, var.table_name, var.identifier, var.app_name, var.service_name, var.name, var.cluster_name), null)
  desired     = try(coalesce(var.desired_count, var.service_desired_count, var.ecs_desired_count, var.desired_task_count, var.task_desired_count, var.desired_tasks, var.desired_instance_count, var.service_count, var.task_count, var.replicas, var.replica_count, var.instance_count, var.instances), null)
  scales      = try(coalesce(var.enable_autoscaling, var.autoscaling_enabled, var.has_autoscaler), true)
  least       = local.scales ? try(coalesce(var.autoscaling_min_capacity, var.min_capacity, var.min_count, var.min_replicas, var.min_instances, var.min_instance_count), null) : null
  most        = local.scales ? try(coalesce(var.autoscaling_max_capacity, var.max_capacity, var.max_count, var.max_replicas, var.max_instances, var.max_instance_count), null) : null
  image       = try(coalesce(var.container_image, var.image, var.docker_image, var.image_name, var.image_url, var.image_uri, var.container_definitions), null)
  environment = try(coalesce(var.environment_variables, var.container_environment, var.env_vars, var.app_settings, var.envvars), null)
  retention   = try(coalesce(var.backup_retention_period, var.backup_retention_days), null)
  count       = var.create == false || var.enabled == false ? 0 : 1
  runs        = local.desired != null || local.least != null || local.image != null ? local.count : 0
}

likely "ecs" "fargate" "ecs service" "ecs app" "fargate service" "fargate app" {
  locals {
    # By which inputs are given, for their values may be unknown. A container alone may be a task that others start.
    is_service = length(setintersection(keys(var), ["service_name", "target_group_arn", "lb_target_group_arn", "alb_target_group_arn"])) > 0
  }
  resource "aws_ecs_service" "this" {
    count                 = local.is_service ? local.count : local.runs
    all_attributes        = local.unknown
    name                  = local.name
    desired_count         = local.desired
    lifecycle { ignore_changes = [desired_count] }
    environment_variables = local.environment
    task_definition       = [var.task_definition_arn, var.task_definition, aws_ecs_task_definition.this.arn]
    load_balancer { target_group_arn = [var.target_group_arn, var.lb_target_group_arn, var.alb_target_group_arn, var.target_group_arns, var.lb_target_group_arns] }
  }
  resource "aws_appautoscaling_target" "this" {
    count        = local.least == null ? 0 : 1
    resource_id  = aws_ecs_service.this[0].id
    min_capacity = local.least
    max_capacity = local.most
  }
  resource "aws_ecs_task_definition" "this" {
    container_definitions = coalesce(var.container_definitions, var.container_definition, [{ secrets = [var.secrets, var.container_secrets] }])
    task_role_arn         = try(coalesce(var.task_role_arn, var.task_role), null)
  }
}

# It scales a service that another module or resource deploys.
likely "autoscaling" "auto scaling" "appautoscaling" "autoscaler" "autoscale" "scaling" "autoscaling policy" "scaling policy" {
  locals {
    service = try(coalesce(var.service_name, var.ecs_service_name, var.service, var.ecs_service, var.name), "")
    cluster = try(coalesce(var.cluster_name, var.ecs_cluster_name), "")
    scaled  = coalesce(var.resource_id, "service/${local.cluster}/${local.service}")
    scalers = local.least == null && local.most == null ? 0 : local.count
  }
  resource "aws_appautoscaling_target" "this" {
    count        = local.scalers
    resource_id  = local.scaled
    min_capacity = local.least
    max_capacity = local.most
  }
  resource "aws_appautoscaling_policy" "this" {
    count          = local.scalers
    all_attributes = local.unknown
    resource_id    = local.scaled
  }
}

likely "task definition" {
  resource "aws_ecs_task_definition" "this" {
    count                 = local.count
    container_definitions = var.container_definitions
    task_role_arn         = var.task_role_arn
  }
}

likely "lambda" "lambda function" {
  resource "aws_lambda_function" "this" {
    count                 = local.count
    all_attributes        = local.unknown
    function_name         = local.name
    runtime               = var.runtime
    timeout               = try(coalesce(var.timeout, var.timeout_seconds), null)
    memory_size           = try(coalesce(var.memory_size, var.memory), null)
    environment_variables = local.environment
  }
}

likely "rds" "rds instance" "rds postgres" "rds postgresql" "rds mysql" {
  locals {
    # By which inputs are given, for their values may be unknown.
    is_cluster = length(setintersection(keys(var), ["instances", "instance_count", "cluster_size", "serverless_min_capacity"])) > 0
  }
  resource "aws_db_instance" "this" {
    count                   = local.is_cluster ? 0 : local.count
    all_attributes          = local.unknown
    identifier              = local.name
    engine                  = var.engine
    engine_version          = var.engine_version
    instance_class          = var.instance_class
    allocated_storage       = var.allocated_storage
    multi_az                = var.multi_az
    backup_retention_period = local.retention
    replicate_source_db     = var.replicate_source_db
  }
  module "cluster" {
    count          = local.is_cluster ? 1 : 0
    source         = "aurora"
    all_attributes = var
  }
}

likely "aurora" "rds cluster" "aurora cluster" "aurora postgres" "aurora postgresql" "aurora mysql" {
  resource "aws_rds_cluster" "this" {
    count                   = local.count
    all_attributes          = local.unknown
    cluster_identifier      = local.name
    engine                  = var.engine
    engine_version          = var.engine_version
    backup_retention_period = local.retention
  }
  resource "aws_rds_cluster_instance" "this" {
    # Not by `replica_count`: some modules count the writer, some do not.
    count              = try(tonumber(coalesce(var.instances, var.instance_count, var.cluster_size)), length(var.instances), 0)
    cluster_identifier = aws_rds_cluster.this[0].id
    instance_class     = var.instance_class
  }
}

likely "elasticache" "elasticache redis" "elasticache cluster" {
  resource "aws_elasticache_replication_group" "this" {
    count                      = local.count
    all_attributes             = local.unknown
    replication_group_id       = local.name
    node_type                  = var.node_type
    num_cache_clusters         = try(coalesce(var.num_cache_clusters, var.number_cache_clusters, var.num_cache_nodes), null)
    automatic_failover_enabled = var.automatic_failover_enabled
  }
}

likely "sqs" "sqs queue" {
  locals {
    receives = try(coalesce(var.max_receive_count, var.redrive_max_receive_count, var.redrive_maximum_receives), null)
  }
  resource "aws_sqs_queue" "this" {
    count                      = local.count
    all_attributes             = local.unknown
    name                       = local.name
    fifo_queue                 = var.fifo_queue
    visibility_timeout_seconds = var.visibility_timeout_seconds
    message_retention_seconds  = var.message_retention_seconds
    redrive_policy             = var.redrive_policy != null || local.receives == null ? var.redrive_policy : jsonencode({ maxReceiveCount = local.receives })
  }
}

likely "sns" "sns topic" {
  resource "aws_sns_topic" "this" {
    count          = local.count
    all_attributes = local.unknown
    name           = local.name
  }
}

likely "s3" "s3 bucket" {
  resource "aws_s3_bucket" "this" {
    count  = local.count
    bucket = local.name
  }
}

likely "dynamodb" "dynamodb table" {
  resource "aws_dynamodb_table" "this" {
    count          = local.count
    all_attributes = local.unknown
    name           = local.name
    billing_mode   = var.billing_mode
    hash_key       = var.hash_key
  }
}

likely "cloud run" "cloudrun" "cloud run service" "cloudrun service" {
  resource "google_cloud_run_v2_service" "this" {
    count                 = local.count
    name                  = local.name
    environment_variables = local.environment
    scaling               = { min_instance_count = local.least, max_instance_count = local.most }
  }
}

likely "cloud sql" "cloudsql" "cloudsql postgres" "cloudsql mysql" {
  resource "google_sql_database_instance" "this" {
    count            = local.count
    name             = local.name
    database_version = var.database_version
    settings {
      all_attributes    = local.unknown
      availability_type = var.availability_type
    }
  }
}

likely "storage account" {
  resource "azurerm_storage_account" "this" {
    count                    = local.count
    name                     = local.name
    account_replication_type = var.account_replication_type
  }
}

# The words below name no cloud, or one whose resource is public unless it says otherwise.
likely "app service" "web app" "webapp" "function app" "container app" {
  resource "some_service" "this" {
    count                 = local.count
    node_version          = var.node_version
    python_version        = var.python_version
    dotnet_version        = var.dotnet_version
    name                  = local.name
    min                   = try(coalesce(local.least, local.desired), null)
    max                   = local.least == null ? local.desired : local.most
    environment_variables = local.environment
  }
}

likely "service" "app" "application" "worker" "microservice" {
  resource "some_service" "this" {
    count                 = local.runs
    name                  = local.name
    min                   = try(coalesce(local.least, local.desired), null)
    max                   = local.least == null ? local.desired : local.most
    environment_variables = local.environment
  }
}

likely "postgres" "postgresql" "postgres flexible" "postgresql flexible" "postgres server" "postgres flexible server" "postgresql flexible server" {
  resource "some_postgresql" "this" {
    count = local.count
    name  = local.name
  }
}

likely "mysql" "mysql flexible server" {
  resource "some_mysql" "this" {
    count = local.count
    name  = local.name
  }
}

likely "redis" "redis cache" "redis cluster" {
  resource "some_redis" "this" {
    count = local.count
    name  = local.name
  }
}
