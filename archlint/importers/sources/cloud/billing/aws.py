"""Drafts what decides the prices of AWS resources. Defaults are from the provider's argument reference."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.aws_compute import LAUNCHES, tasks_of
from archlint.importers.sources.cloud.billing.bill import (
    Bill,
    BillersByType,
    Item,
    MachinePool,
    copy_settings,
    number,
    parse_cpu_count,
    text,
)
from archlint.importers.sources.cloud.billing.surcharges import is_in_third_year, needs_extended_support, state_image
from archlint.production.values import Value

PRICE_LIST_NAMES = {
    "AWS::EC2::EIP": "aws_eip",
    "AWS::KMS::Key": "aws_kms_key",
    "AWS::SecretsManager::Secret": "aws_secretsmanager_secret",
    "AWS::Route53::HostedZone": "aws_route53_zone",
    "AWS::EC2::VPNConnection": "aws_vpn_connection",
    "AWS::EC2::TransitGatewayAttachment": "aws_ec2_transit_gateway_vpc_attachment",
    "AWS::WAFv2::WebACL": "aws_wafv2_web_acl",
    "AWS::CloudWatch::Alarm": "aws_cloudwatch_metric_alarm",
    "AWS::CloudWatch::Dashboard": "aws_cloudwatch_dashboard",
}
"""The name in the price list for each CloudFormation type."""

ROOT_GB, NODE_GB = 8, 20
"""The default root volume sizes of Amazon Linux and of a node group."""
_ROOT_DEVICES = ("/dev/xvda", "/dev/sda1")


def _volume_items(volume: Value, size: float | None = None) -> Iterator[Item]:
    """Yield the billed items of an EBS volume: its size in GB (`size` by default), extra IOPS and throughput."""
    kind = text(volume.get("volume_type", "type"), "gp2")
    yield "magnetic" if kind == "standard" else kind, number(volume.get("volume_size", "size"), size)
    iops = number(volume.get("iops"))
    throughput = number(volume.get("throughput"))
    if kind in ("io1", "io2"):
        yield "io2 IOPS", iops
    elif kind == "gp3":
        yield "gp3 IOPS above 3,000", iops and max(0, iops - 3000)
        yield "gp3 throughput above 125 MB/s", throughput and max(0, throughput - 125)


def _items_per_machine(*bodies: Value, root: float | None = ROOT_GB) -> Iterator[Item]:
    """Yield what is billed with each machine: volumes, detailed monitoring and a public address.

    `root` is the default size of the root volume in GB. An instance's volumes override those of its template.
    """
    devices = _ebs_devices(bodies)
    if "root" not in devices:
        yield "gp2", root
    for device in devices.values():
        yield from _volume_items(device, root)
    monitoring = (body.get("monitoring", "enable_monitoring", "instance_monitoring").block() for body in bodies)
    if any(setting.flag() or setting.get("enabled").flag() for setting in monitoring):
        yield "detailed monitoring", 1
    interfaces = (interface for body in bodies for interface in (body, *body.get("network_interfaces").blocks()))
    if any(interface.get("associate_public_ip_address").flag() for interface in interfaces):
        yield "aws_eip", 1


def _ebs_devices(bodies: tuple[Value, ...]) -> dict[str, Value]:
    """Return the EBS volumes of a machine by device name, with "root" for the root volume. Earlier bodies win."""
    devices: dict[str, Value] = {}
    for body in reversed(bodies):
        if body.at("root_block_device"):
            devices["root"] = body.at("root_block_device")
        for index, mapping in enumerate(body.get("ebs_block_device", "block_device_mappings").blocks()):
            name = mapping.get("device_name").text() or str(index)
            # `virtual_name` is an instance store, and `no_device` suppresses a device.
            if not mapping.get("virtual_name").text() and not mapping.get("no_device").text():
                devices["root" if name in _ROOT_DEVICES else name] = mapping.at("ebs") or mapping
    return devices


def _launch_template_bodies(reference: Value, cloud: Cloud) -> list[Value]:
    """Return the body of the first launch template or configuration that a value refers to, or an empty list."""
    return [
        template.get("launch_template_data") or template.body for template in cloud.reached(reference, *LAUNCHES)[:1]
    ]


def _bill_machines(bodies: list[Value], bill: Bill) -> None:
    """Set the type, image and extras of an EC2 machine, from its own body and those of its templates."""
    bill.set_setting("instance_type", next(filter(None, (body.get("instance_type").text() for body in bodies)), None))
    for body in bodies:
        is_spot = body.at("instance_market_options").get("market_type").text() or body.get("spot_price").text()
        bill.set_setting("capacity_type", "spot" if is_spot else None)
        bill.copy_setting("tenancy", body.get("tenancy") or body.at("placement").get("tenancy"), "default")
        bill.copy_setting("cpu_credits", body.at("credit_specification").get("cpu_credits"))
        is_windows = body.get("get_password_data").flag() or "<powershell>" in (body.get("user_data").template() or "")
        bill.set_setting("os_type", "windows" if is_windows else None)
    state_image([body.get("ami", "image_id") for body in bodies], bill)
    bill.add_per_instance(_items_per_machine(*bodies))


def _bill_ec2_instance(resource: Resource, bill: Bill) -> None:
    _bill_machines([resource.body, *_launch_template_bodies(resource.get("launch_template"), bill.cloud)], bill)
    bill.set_setting("capacity_type", "spot" if resource.type == "aws_spot_instance_request" else None)


def _bill_autoscaling_group(resource: Resource, bill: Bill) -> None:
    """Bill an Auto Scaling group by its first type override and its launch template. Any spot share makes it spot."""
    mixed_policy = resource.at("mixed_instances_policy")
    template = resource.get("launch_template") or resource.get("launch_configuration", "launch_configuration_name")
    first_override = list(mixed_policy.at("launch_template").get("override", "overrides").blocks())[:1]
    if bodies := [*first_override, *_launch_template_bodies(mixed_policy or template, bill.cloud)]:
        _bill_machines(bodies, bill)
    on_demand_percent = mixed_policy.at("instances_distribution").get("on_demand_percentage_above_base_capacity")
    bill.set_setting("capacity_type", None if number(on_demand_percent, 100) == 100 else "spot")


def _pool_of_node_group(group: Resource, cloud: Cloud) -> MachinePool:
    """Return the machine type, sizes and disks of an EKS node group."""
    launch_templates = _launch_template_bodies(group.get("launch_template"), cloud)
    scaling = group.at("scaling_config")
    machine = _machine_of_node_group(group, launch_templates)
    # A group keeps its desired size until something in the cluster scales it.
    min_nodes = scaling.get("desired_size").number()
    if min_nodes is None:
        default_size = None if group.get("scaling_config") else 2
        min_nodes = number(scaling.get("min_size"), default_size)
    disks = _items_per_machine(*launch_templates, root=number(group.get("disk_size"), NODE_GB))
    return MachinePool(
        machine, min_nodes if group.is_counted else None, number(scaling.get("max_size"), min_nodes), tuple(disks)
    )


def _machine_of_node_group(group: Resource, launch_templates: list[Value]) -> str:
    """Return the instance type of an EKS node group with its price variants, such as "m5.large windows spot"."""
    instance_types = [
        group.get("instance_types").block(),
        *(template.get("instance_type") for template in launch_templates),
    ]
    is_type_unknown = group.get("instance_types").is_hidden or (group.get("launch_template") and not launch_templates)
    declared_types = (text(instance_type, default="") for instance_type in instance_types)
    default_type = "unknown" if is_type_unknown else "t3.medium"
    machine = next((name for name in declared_types if name), default_type)
    if (group.get("ami_type").text() or "").startswith("WINDOWS"):
        machine += " windows"
    if group.get("capacity_type").text() == "SPOT":
        machine += " spot"
    return machine


def _bill_eks_cluster(resource: Resource, bill: Bill) -> None:
    bill.add_pools(
        "instance_type",
        [_pool_of_node_group(group, bill.cloud) for group in bill.cloud.attached(resource, "aws_eks_node_group")],
    )
    # With the STANDARD policy, AWS upgrades the cluster instead of charging for extended support.
    is_upgraded = resource.at("upgrade_policy").get("support_type").text() == "STANDARD"
    bill.add("extended support of EKS", int(needs_extended_support("eks", resource.get("version")) and not is_upgraded))


def _bill_lone_node_group(resource: Resource, bill: Bill) -> None:
    """Bill an EKS node group, unless it is billed with its cluster."""
    clusters = bill.cloud.of("aws_eks_cluster")
    if not any(group is resource for cluster in clusters for group in bill.cloud.attached(cluster, resource.type)):
        bill.add_pools(key="", pools=[_pool_of_node_group(resource, bill.cloud)])


def _bill_ecs_service(resource: Resource, bill: Bill) -> None:
    """Record what determines an ECS service's price: its launch type, public IP, task size and platform."""
    tasks = tasks_of(resource, bill.cloud)[:1]
    launch_types = _launch_types(resource, tasks)
    if launch_types.isdisjoint(("FARGATE", "FARGATE_SPOT")):
        if any(bill.cloud.of("aws_autoscaling_group")):
            bill.add("tasks on EC2", 1)
            return
        bill.set_setting("launch_type", "EC2" if launch_types else None)
    bill.set_setting("capacity_type", "spot" if "FARGATE_SPOT" in launch_types else None)
    network = resource.at("network_configuration")
    public = (network.at("awsvpc_configuration") or network).get("assign_public_ip")
    if public.text() == "ENABLED" or public.flag():
        bill.add_per_instance([("aws_eip", 1)])
    for task in tasks:
        _bill_ecs_task(task, bill)


def _launch_types(resource: Resource, tasks: list[Resource]) -> set[str | None]:
    """Return an ECS service's capacity providers and launch type, or else those that its tasks require."""
    launch_types = {
        strategy.get("capacity_provider").text() for strategy in resource.get("capacity_provider_strategy").blocks()
    }
    launch_types = (launch_types | {resource.get("launch_type").text()}) - {None}
    return launch_types or {name for task in tasks for name in task.get("requires_compatibilities").texts()}


def _bill_ecs_task(task: Resource, bill: Bill) -> None:
    """Record the vCPUs, memory (if written like `2 GB`) and platform of an ECS task definition."""
    cpu_units = task.get("cpu").number()
    vcpus = parse_cpu_count(task.get("cpu")) if cpu_units is None else cpu_units / 1024
    if vcpus and vcpus == int(vcpus):
        vcpus = int(vcpus)
    bill.state("scheduling.requests.cpu", vcpus or None)

    memory = (task.get("memory").text() or "").upper().replace(" ", "")
    gigabytes = memory.removesuffix("GB")
    bill.state("memory.limit", f"{gigabytes}GiB" if memory.endswith("GB") and gigabytes.isdecimal() else None)

    bill.copy_setting("cpu_architecture", task.at("runtime_platform").get("cpu_architecture"), "x86_64")
    bill.copy_setting("os_type", task.at("runtime_platform").get("operating_system_family"), "linux")


def _bill_lambda_function(resource: Resource, bill: Bill) -> None:
    bill.copy_setting("architecture", resource.get("architectures").block(), "x86_64")


def _bill_extended_support(resource: Resource, bill: Bill) -> None:
    engine = (resource.get("engine").text() or "").lower()
    version = resource.get("engine_version")
    if not needs_extended_support(engine, version):
        return
    has_opted_out = text(resource.get("engine_lifecycle_support"), "").endswith("disabled")
    if has_opted_out:
        return
    bill.set_setting("extended_support", True)
    if is_in_third_year(engine, version):
        bill.add("the higher fee from the third year of extended support", count=1)


def _bill_rds_instance(resource: Resource, bill: Bill) -> None:
    """Record what raises the price of an RDS instance: extended support, monitoring, licence and storage."""
    _bill_extended_support(resource, bill)
    retention_days = (
        number(body.get("performance_insights_retention_period")) or 0 for body in (resource.body, *resource.others)
    )
    if max(retention_days) > 7:
        bill.add("Performance Insights beyond 7 days", count=1)
    engine = resource.get("engine").text() or ""
    if engine.startswith(("sqlserver", "oracle")):
        bill.set_setting("edition", engine.removesuffix("-cdb"))
        bill.copy_setting("license_model", resource.get("license_model"), "license-included")
    _bill_rds_storage(resource, bill)


def _bill_rds_storage(resource: Resource, bill: Bill) -> None:
    """Record the storage type, IOPS and throughput of an RDS database where they cost extra."""
    iops = resource.get("iops")
    kind = text(resource.get("storage_type"), "io1" if number(iops) else "gp2")
    bill.copy_setting("storage_type", resource.get("storage_type"), "gp2", "gp3", "aurora")
    # gp3 storage includes up to 12,000 IOPS and 500 MB/s, so only higher values are recorded.
    if kind in ("io1", "io2") or (number(iops) or 0) > 12_000:
        bill.set_setting("storage_type", kind)
        bill.copy_setting("iops", iops)
        if not iops and not iops.is_hidden:
            bill.add("provisioned IOPS", count=None)  # an unknown amount
    if (number(resource.get("storage_throughput")) or 0) > 500:
        bill.copy_setting("storage_throughput", resource.get("storage_throughput"))


def _bill_rds_cluster(resource: Resource, bill: Bill) -> None:
    """Bill an RDS cluster like an instance, plus its Multi-AZ storage, mixed classes or serverless capacity."""
    _bill_rds_instance(resource, bill)
    bill.copy_setting("instance_class", resource.get("db_cluster_instance_class"))
    if bill.stated("settings.tier") == "multi-az-cluster":
        bill.add_per_instance([("gp3 storage, one zone", number(resource.get("allocated_storage")))])
    classes = Counter(
        text(instance.get("instance_class", "DBInstanceClass"), "unknown") for instance in resource.others
    )
    if len(classes) > 1:  # one `instance_class` setting can't describe them
        bill.add_all(classes.items())
    elif "db.serverless" in classes:
        if bill.stated("settings.extended_support"):
            bill.add("extended support of Aurora Serverless", count=1)
        scaling = resource.get("serverlessv2_scaling_configuration", "ServerlessV2ScalingConfiguration").block()
        for key in ("min_capacity", "max_capacity"):
            bill.set_setting(key, scaling.get(key).number())


def _bill_dynamodb_table(resource: Resource, bill: Bill) -> None:
    """Record a DynamoDB table's class, and bill the provisioned capacity of its indexes and replicas."""
    bill.copy_setting("table_class", resource.get("table_class"), "standard")
    if bill.stated("mode") != "provisioned":
        return
    regions = 1 + len(list(resource.get("replica").blocks()))
    for kind in ("read", "write"):
        indexes = resource.get("global_secondary_index", "global_secondary_indexes").blocks()
        for position, table_or_index in enumerate((resource.body, *indexes)):
            units = number(
                table_or_index.get(f"{kind}_capacity")
                or table_or_index.at("provisioned_throughput").get(f"{kind}_capacity_units")
            )
            # The table's capacity in its own region is already in the component's settings.
            billed_regions = regions - 1 if position == 0 else regions
            bill.add(f"provisioned {kind} unit", units and units * billed_regions)


def _bill_opensearch_domain(resource: Resource, bill: Bill) -> None:
    """Record the data node type and volume of an OpenSearch domain, and bill its master and warm nodes."""
    cluster = resource.get("cluster_config", "elasticsearch_cluster_config").block()
    bill.copy_setting("instance_type", cluster.get("instance_type"))
    node_counts = []
    for role, default_count in (("dedicated_master", 3), ("warm", None)):
        if cluster.get(f"{role}_enabled").flag():
            machine = text(cluster.get(f"{role}_type"), text(cluster.get("instance_type"), "unknown"))
            node_counts.append((machine, number(cluster.get(f"{role}_count"), default_count)))
    # If those nodes have the same type as the data nodes, the total for that type must include both.
    if any(machine == cluster.get("instance_type").text() for machine, _ in node_counts):
        node_counts.append((text(cluster.get("instance_type"), ""), number(cluster.get("instance_count"), 1)))
    bill.add_all(node_counts)
    volume = resource.at("ebs_options")
    bill.copy_setting("volume_type", volume.get("volume_type"), "gp3")
    if volume.get("volume_type").text() == "io1" or (number(volume.get("iops")) or 0) > 3000:
        bill.copy_setting("iops", volume.get("iops"))


def _bill_elasticache(resource: Resource, bill: Bill) -> None:
    bill.set_setting("engine", "valkey" if resource.get("engine").text() == "valkey" else None)
    if needs_extended_support(text(resource.get("engine"), "redis"), resource.get("engine_version")):
        bill.add("extended support of ElastiCache", count=1)


def _bill_app_runner(resource: Resource, bill: Bill) -> None:
    """Set the vCPUs of an App Runner service, and bill the GB of memory of its minimum instances. None is unknown."""
    bill.state("billing.product", "app-runner")
    size = resource.at("instance_configuration")

    cpu = parse_cpu_count(size.get("cpu"))
    if not cpu:
        cpu = None if size.get("cpu") else 1
    elif cpu >= 256:  # CPU units, at 1,024 per vCPU
        cpu = cpu / 1024
    bill.state("scheduling.requests.cpu", cpu)

    memory_text = text(size.get("memory"), "2 GB").upper().removesuffix("GB").strip()
    memory = float(memory_text) if memory_text.replace(".", "", 1).isdecimal() else None
    if memory and memory >= 512:  # given in MB
        memory = memory / 1024

    scaling = bill.cloud.single(resource.get("auto_scaling_configuration_arn"))
    min_instances = number(scaling.get("min_size"), 1) if scaling else 1
    # Memory is billed all the time, but CPU only while it is in use.
    bill.add("App Runner memory", memory and min_instances and min_instances * memory)


def _bill_api_stage_cache(resource: Resource, bill: Bill) -> None:
    if resource.get("cache_cluster_enabled").flag():
        bill.add("the cache of an API stage", count=1)


def _bill_vpc_endpoint(resource: Resource, bill: Bill) -> None:
    """Bill one interface for each subnet of a VPC endpoint. A gateway endpoint is free."""
    if resource.get("vpc_endpoint_type").text() not in (None, "Gateway"):
        subnets = resource.get("subnet_ids")
        count = len(list(subnets.blocks())) or len(subnets.targets()) or 1
        bill.add("aws_vpc_endpoint", None if subnets.part.is_unknown else count)


COMPONENTS: BillersByType = {
    "aws_instance": _bill_ec2_instance,
    "aws_spot_instance_request": _bill_ec2_instance,
    "aws_autoscaling_group": _bill_autoscaling_group,
    "aws_eks_cluster": _bill_eks_cluster,
    "aws_ecs_service": _bill_ecs_service,
    "aws_apprunner_service": _bill_app_runner,
    "aws_lambda_function": _bill_lambda_function,
    "aws_db_instance": _bill_rds_instance,
    **dict.fromkeys(("aws_rds_cluster", "aws_docdb_cluster", "aws_neptune_cluster"), _bill_rds_cluster),
    "aws_dynamodb_table": _bill_dynamodb_table,
    **dict.fromkeys(("aws_opensearch_domain", "aws_elasticsearch_domain"), _bill_opensearch_domain),
    **dict.fromkeys(("aws_elasticache_replication_group", "aws_elasticache_cluster"), _bill_elasticache),
    **dict.fromkeys(
        ("aws_memorydb_cluster", "aws_dax_cluster", "aws_redshift_cluster"), copy_settings(node_type="node_type")
    ),
    "aws_mq_broker": copy_settings(host_instance_type="host_instance_type"),
    "aws_efs_file_system": copy_settings(provisioned_throughput_in_mibps="provisioned_throughput_in_mibps"),
}
OTHERS: BillersByType = {
    "aws_eks_node_group": _bill_lone_node_group,
    **dict.fromkeys(("aws_api_gateway_stage", "AWS::ApiGateway::Stage"), _bill_api_stage_cache),
    **dict.fromkeys(("aws_ebs_volume", "AWS::EC2::Volume"), lambda one, bill: bill.add_all(_volume_items(one.body))),
    **dict.fromkeys(("aws_vpc_endpoint", "AWS::EC2::VPCEndpoint"), _bill_vpc_endpoint),
}
