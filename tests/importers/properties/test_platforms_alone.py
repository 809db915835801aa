"""The shared parts of a platform are judged without its applications, and come first on the screen."""

import re

import pytest

from tests.support.deployments.kubernetes import exposed
from tests.support.deployments.samples import SQL

pytestmark = pytest.mark.tier("ci")

CHECK = ("check", "--from", "auto", ".", "--objective", "99.9%")
NETWORK = """\
resource "aws_subnet" "public" {
  count             = 3
  availability_zone = %(zones)s[count.index]
}
resource "aws_subnet" "private" {
  count             = 3
  availability_zone = %(zones)s[count.index]
}
resource "aws_nat_gateway" "out" {
  count     = %(gateways)d
  subnet_id = aws_subnet.public[count.index].id
}
resource "aws_route_table" "private" {
  count = 3
  route {
    cidr_block     = "0.0.0.0/0"
    nat_gateway_id = element(aws_nat_gateway.out, count.index).id
  }
}
resource "aws_route_table_association" "private" {
  count          = 3
  subnet_id      = aws_subnet.private[count.index].id
  route_table_id = aws_route_table.private[count.index].id
}
"""


@pytest.mark.parametrize(
    ("zones", "gateways", "is_reported"),
    [
        ('["a", "b", "c"]', 1, True),
        ("data.aws_availability_zones.all.names", 1, True),
        ('["a", "b", "c"]', 3, False),
        ('["a", "a", "a"]', 1, False),
    ],
)
def test_one_nat_gateway_for_several_zones_needs_no_workload(run_on_files, zones, gateways, is_reported):
    screen = run_on_files({"main.tf": NETWORK % {"zones": zones, "gateways": gateways}}, *CHECK, "--format", "full")
    assert ("is the only NAT gateway for subnets in 3 zones" in screen) == is_reported


def test_single_databases_come_before_the_practices_of_pods(run_on_files):
    stores = {
        "a.tf": SQL.replace("REGIONAL", "ZONAL"),
        "b.tf": 'resource "aws_db_instance" "b" {\n  multi_az = false\n}\n',
    }
    pods = exposed("desk", 3, "ferry.org") | exposed("maps", 2, "maps.ferry.org")
    screen = run_on_files(stores | pods, *CHECK, "--select", "LAW120,LIM190")
    assert re.findall(r"(?m)^\S+ warning ([A-Z]+\d+)", screen) == ["LAW120", "LIM190"]
    assert re.findall(r"(?m)^  \S+ warning ([A-Z]+\d+)", screen) == ["LAW120", *["LIM190"] * 5]
    assert screen.count("Also at") == 4  # the practices that both workloads lack in the same way
    concise = run_on_files({}, *CHECK, "--select", "LIM190", "--format", "full")
    rules = set(re.findall(r"LIM190/(?:requests|memory-limit|readiness-probe|spread|disruption-budget)", concise))
    assert len(rules) == 5
    assert rules <= set(re.findall(r"LIM190/[\w-]+", screen))
