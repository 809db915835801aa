"""A finding that goes because something is disconnected isn't fixed. In a file, `<old|new>` is the edit."""

from __future__ import annotations

import pytest

from tests.support.gate.running import FILES, codes, not_judged
from tests.support.gate.safeguards import change, resource

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


def subnet(name: str, zone: str) -> str:
    return resource("aws_subnet", "vpc_id = aws_vpc.it.id", f'availability_zone = "eu-west-1{zone}"', label=name)


def gateway(name: str) -> str:
    return resource("aws_nat_gateway", "subnet_id = aws_subnet.public.id", label=name)


def route(name: str, destination: str = "0.0.0.0/0") -> str:
    return f'route {{\ncidr_block = "{destination}"\nnat_gateway_id = aws_nat_gateway.{name}.id\n}}'


def table(name: str, routes: str) -> str:
    return resource("aws_route_table", "vpc_id = aws_vpc.it.id", routes, label=name)


def association(name: str, of_table: str) -> str:
    lines = (f"subnet_id = aws_subnet.{name}.id", f"route_table_id = aws_route_table.{of_table}.id")
    return resource("aws_route_table_association", *lines, label=name)


BASE = resource("aws_vpc") + subnet("public", "a") + subnet("a", "a") + subnet("b", "b") + gateway("a")
WEB = resource(
    "aws_ecs_task_definition",
    'container_definitions = jsonencode([{ name = "web", image = "shop/web:1.4.0", '
    'environment = [{ name = "PAYMENTS_URL", value = "https://api.stripe.com" }] }])',
) + resource(
    "aws_ecs_service",
    "task_definition = aws_ecs_task_definition.it.arn",
    "desired_count = 2",
    "network_configuration { subnets = [aws_subnet.a.id, aws_subnet.b.id] }",
)
BOTH = association("a", "a") + association("b", "a")
ROUTE = resource(
    "aws_route",
    "route_table_id = aws_route_table.a.id",
    'destination_cidr_block = "0.0.0.0/0"',
    "nat_gateway_id = aws_nat_gateway.a.id",
)
SECOND = gateway("b") + table("b", route("b"))
DISCONNECTIONS = {
    "inline route": table("a", f"<{route('a')}|>") + BOTH,
    "one of two routes": table("a", f"<{route('a')}|>\n{route('a', '10.9.0.0/16')}") + BOTH,
    "route resource": table("a", "") + f"<{ROUTE}|>" + BOTH,
    "destination": table("a", route("a", "<0.0.0.0/0|10.9.0.0/16>")) + BOTH,
    "association": table("a", route("a")) + association("a", "a") + f"<{association('b', 'a')}|>",
    "table without a route": table("a", route("a"))
    + f"<|{table('b', '')}>"
    + association("a", "a")
    + association("b", "<a|b>"),
    "unused second gateway": table("a", f"<{route('a')}|>") + f"<|{gateway('b')}>" + BOTH,
}


def network(routes: str, workload: str, routes_file: str) -> dict[str, str]:
    files = {"main.tf": BASE + workload}
    return files | {routes_file: files.get(routes_file, "") + routes}


@pytest.mark.parametrize("routes_file", ["main.tf", "routes.tf"])
@pytest.mark.parametrize("workload", [WEB, ""], ids=["with a workload", "alone"])
class TestOneNatGateway:
    @pytest.mark.parametrize("edit", DISCONNECTIONS)
    def test_a_disconnection_is_no_repair(self, gate, edit, workload, routes_file):
        change(network(DISCONNECTIONS[edit], workload, routes_file))
        assert not gate(*FILES)
        assert not gate.report["since"]["fixed"]
        assert not_judged(gate.report) == ([] if edit == "table without a route" else [routes_file])

    def test_a_gateway_per_zone_is_a_repair(self, gate, workload, routes_file):
        routes = table("a", route("a")) + f"<|{SECOND}>" + association("a", "a") + association("b", "<a|b>")
        change(network(routes, workload, routes_file))
        assert not gate(*FILES)
        assert [fixed["code"] for fixed in gate.report["since"]["fixed"]] == ["LAW121"]

    def test_an_inline_route_may_become_a_resource(self, gate, workload, routes_file):
        change(network(table("a", f"<{route('a')}|>") + f"<|{ROUTE}>" + BOTH, workload, routes_file))
        assert not gate(*FILES)
        assert not not_judged(gate.report)


COMPOSE = """\
services:
  web:
    image: shop/web:1
    ports: ['80:80']
    environment: [MODE=a, {address}]
  db:
    image: postgres:17
    restart: always
    volumes: ['data:/var/lib/postgresql/data']
volumes: {{data: {{}}}}
"""


@pytest.mark.parametrize(
    "address", ["<DATABASE_URL=postgres://db/shop|>", "DATABASE_URL=postgres://<db|localhost>/shop"]
)
def test_a_lost_address_is_no_repair(archlint, address):
    change({"compose.prod.yaml": COMPOSE.format(address=address)})
    assert "fixed" not in archlint("check", *FILES, "--new-since", "HEAD").out


MANIFEST = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 5/s, slo: 99.9%%}
services:
  web: {replicas: 3, calls: [%s]}
  mail: {replicas: 3}
  rates: {replicas: %s}
"""


@pytest.mark.parametrize(
    ("calls", "rates", "is_fixed"),
    [
        ("mail, rates", "<1|2>", True),
        ("mail<, rates|>", "1", False),
        ("mail<, rates|>", "1<|, latency: {p50: 5ms}>", False),
        ("<rates|mail>", "1", False),
    ],
)
def test_a_single_replica_is_fixed_only_by_another(gate, calls, rates, is_fixed):
    change({"archlint.yaml": MANIFEST % (calls, rates)})
    gate()
    assert ("LAW120" in codes(gate.report["since"]["fixed"])) is is_fixed
