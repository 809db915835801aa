"""Finds workloads and subnets in several zones whose route tables all lead to one NAT gateway."""

from __future__ import annotations

from archlint.importers.drafting.resources import Cloud, Resource
from archlint.production.values import Value

_TABLES = ("aws_route_table", "aws_default_route_table", "AWS::EC2::RouteTable")
_ROUTES = ("aws_route", "AWS::EC2::Route")
_ASSOCIATIONS = ("aws_route_table_association", "AWS::EC2::SubnetRouteTableAssociation")


def relate_nat_gateways(cloud: Cloud) -> None:
    """Give a workload an optional dependency on a NAT gateway if its subnets in several zones all use that one.

    A gateway without such a workload gets the number of zones that it serves: other repositories may deploy there.
    """
    gateway_by_subnet = _gateways_by_subnet(cloud)
    if not gateway_by_subnet:
        return
    unused = set(gateway_by_subnet.values())
    for resource in cloud:
        workload = resource.component
        if workload is None or workload.section not in ("services", "jobs"):
            continue
        subnets = [subnet for value in _subnets_of(resource, cloud) for subnet in cloud.reached(value, "aws_subnet")]
        used_gateways = {gateway_by_subnet.get(subnet.id) for subnet in subnets}
        only_gateway = used_gateways.pop() if len(used_gateways) == 1 else None
        if _count_zones(subnets) > 1 and only_gateway is not None:
            # Not required, because only calls to externals pass it. `system/linking.py` routes them.
            workload.depend(only_gateway, resource.origin.noted("its route to the internet"), required=False)
            unused.discard(only_gateway)

    for resource in cloud.of("aws_nat_gateway"):
        if resource.component is not None and (name := resource.component.name) in unused:
            zones = _count_zones(
                [subnet for subnet in cloud.of("aws_subnet") if gateway_by_subnet.get(subnet.id) == name]
            )
            resource.component.state("settings.served_zones", zones if zones > 1 else None, resource.origin)


def _count_zones(subnets: list[Resource]) -> int:
    """Return the number of zones of the subnets. One whose zone is not known counts as a zone of its own."""
    return len({subnet.get("availability_zone").text() or subnet.id for subnet in subnets})


def _subnets_of(workload: Resource, cloud: Cloud) -> list[Value]:
    """Return the settings that name the subnets of a workload, or of the node groups of an EKS cluster."""
    if groups := cloud.attached(workload, "aws_eks_node_group"):
        return [group.get("subnet_ids", "subnets") for group in groups]
    keys = ("network_configuration", "vpc_config", "vpc_zone_identifier", "subnet_id")
    return [body.get(*keys) for body in (workload.body, *workload.others)]


def _gateways_by_subnet(cloud: Cloud) -> dict[str, str]:
    """Return, by subnet id, the component name of the NAT gateway that the subnet's default route leads to."""
    routes = [(table, route) for table in cloud.of(*_TABLES) for route in table.get("route").blocks()]
    for resource in cloud.of(*_ROUTES):
        routes += ((table, resource.body) for table in cloud.reached(resource.get("route_table_id"), *_TABLES))
    gateway_by_table = {table.id: gateway for table, route in routes if (gateway := _single_gateway(route, cloud))}

    if not gateway_by_table:
        return {}
    by_subnet = {}
    for subnet, tables in _tables_by_subnet(cloud).items():
        possible_gateways = {gateway_by_table.get(table.id) for table in tables}
        gateway = possible_gateways.pop() if len(possible_gateways) == 1 else None
        if gateway is not None:
            by_subnet[subnet] = gateway
    return by_subnet


def _tables_by_subnet(cloud: Cloud) -> dict[str, list[Resource]]:
    """Return the route tables that each subnet may have, by subnet id."""
    # There can be several: for `element(tables, i)` a plan shows only the whole list.
    tables = {}
    are_all_known = True
    for association in cloud.of(*_ASSOCIATIONS):
        subnets = cloud.reached(association.get("subnet_id"), "aws_subnet")
        are_all_known &= bool(subnets) and association.is_counted
        for subnet in subnets:
            tables[subnet.id] = cloud.reached(association.get("route_table_id"), *_TABLES)
    # A subnet without an association uses the main table, but an unknown association may be for any subnet.
    if are_all_known:
        for subnet in cloud.of("aws_subnet"):
            if subnet.id not in tables:
                tables[subnet.id] = _main_tables(subnet, cloud)
    return tables


def _main_tables(subnet: Resource, cloud: Cloud) -> list[Resource]:
    """Return the main route table of the subnet's VPC, which a subnet without an association uses."""
    vpc = cloud.single(subnet.get("vpc_id"), "aws_vpc")
    users = cloud.users_of(vpc) if vpc is not None else []
    for user in users:
        if user.type == "aws_main_route_table_association":
            return cloud.reached(user.get("route_table_id"), *_TABLES)
    return [user for user in users if user.type == "aws_default_route_table"]


def _single_gateway(route: Value, cloud: Cloud) -> str | None:
    """Return the component name of the one NAT gateway that a default route leads to, or None.

    None for a route that is not the default one, and for a regional gateway, which has no subnet.
    """
    gateways = cloud.reached(route, "aws_nat_gateway")
    if len(gateways) != 1 or route.get("destination_cidr_block", "cidr_block").text() != "0.0.0.0/0":
        return None
    gateway = gateways[0]
    has_one_instance = gateway.is_certain and gateway.is_counted and not gateway.others
    if not has_one_instance or not gateway.get("subnet_id") or gateway.component is None:
        return None
    return gateway.component.name
