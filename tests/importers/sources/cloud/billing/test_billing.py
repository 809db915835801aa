"""From HCL, plans and CloudFormation to a cost: what is stated has its price, or is named."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from archlint.analysis.costs.options import MODES, QUANTITIES, VARIANTS
from archlint.importers.drafting.resource_kinds import KINDS

pytestmark = pytest.mark.tier("ci")

H = 730


@pytest.fixture
def priced(tmp_path: Path, archlint):
    def of(source: str | None, name: str, text: str) -> dict[str, Any]:
        folder = tmp_path / str(len(list(tmp_path.iterdir())))
        folder.mkdir()
        manifest = folder / name
        manifest.write_text(text, encoding="utf-8")
        if source is not None:
            given = folder if name.endswith(".tf") else manifest
            manifest = folder / "draft.archlint.yaml"
            archlint("import", source, given, "-o", manifest)
        found: dict[str, Any] = json.loads(archlint("cost", manifest, "--format", "json").out)["systems"][0]
        return found

    return of


def hcl(resources: dict[str, dict]) -> str:
    """Terraform's syntax; a value that begins with `@` is a reference."""

    def body(values: dict) -> str:
        return "".join(
            f"{key} {{\n{body(value)}}}\n" if isinstance(value, dict) else f"{key} = {written(value)}\n"
            for key, value in values.items()
        )

    def written(value: object) -> str:
        return value[1:] if isinstance(value, str) and value.startswith("@") else json.dumps(value)

    blocks = ((*address.split("."), values) for address, values in resources.items())
    return "".join(f'resource "{type}" "{name}" {{\n{body(values)}}}\n' for type, name, values in blocks)


def plan(resources: dict[str, dict]) -> str:
    def known(values: dict) -> dict:
        plain = {key: value for key, value in values.items() if not str(value).startswith("@")}
        return {key: [known(value)] if isinstance(value, dict) else value for key, value in plain.items()}

    listed, configured = [], []
    for address, values in resources.items():
        type, name = address.split(".")
        head = {"address": address, "mode": "managed", "type": type, "name": name}
        links = {key: {"references": [value[1:]]} for key, value in values.items() if str(value).startswith("@")}
        listed.append(head | {"values": known(values)})
        configured.append(head | {"expressions": links})
    planned = {"planned_values": {"root_module": {"resources": listed}}}
    return json.dumps({"format_version": "1.2", **planned, "configuration": {"root_module": {"resources": configured}}})


def group(machine: str, size: int, **more: object) -> dict:
    scaling = {"desired_size": size, "min_size": 1, "max_size": 9}
    return {"cluster_name": "@aws_eks_cluster.a.name", "instance_types": [machine], "scaling_config": scaling, **more}


def app(name: str) -> dict:
    return {"name": name, "service_plan_id": "@azurerm_service_plan.p.id"}


RDS = {"engine": "mysql", "instance_class": "db.m5.large", "allocated_storage": 200, "multi_az": True}
STACKS = {
    "node groups of two sizes": (
        {"aws_eks_cluster.a": {"name": "a"}, "aws_eks_node_group.b": group("m5.xlarge", 3),
         "aws_eks_node_group.c": group("c6g.large", 2, disk_size=50)},
        H * (0.1 + 3 * 0.192 + 2 * 0.068) + 0.1 * (3 * 20 + 2 * 50),
    ),
    "Fargate on Arm": (
        {"aws_ecs_task_definition.t": {"cpu": "2048", "memory": "4096",
                                       "runtime_platform": {"cpu_architecture": "ARM64"}},
         "aws_ecs_service.s": {"launch_type": "FARGATE", "desired_count": 3,
                               "task_definition": "@aws_ecs_task_definition.t.arn"}},
        3 * H * (2 * 0.03238 + 4 * 0.00356),
    ),
    "IOPS with a standby": (
        {"aws_db_instance.d": RDS | {"storage_type": "io1", "iops": 5000}}, 2 * (H * 0.171 + 200 * 0.125 + 500),
    ),
    "a licence": (
        {"aws_db_instance.d": RDS | {"engine": "sqlserver-se", "instance_class": "db.m5.2xlarge", "multi_az": False}},
        H * 2.448 + 200 * 0.115,
    ),
    "a provisioned index": (
        {"aws_dynamodb_table.t": {"billing_mode": "PROVISIONED", "read_capacity": 100, "write_capacity": 50,
                                  "global_secondary_index": {"read_capacity": 20, "write_capacity": 50}}},
        H * (120 * 0.00013 + 100 * 0.00065),
    ),
    "volumes and an address": (
        {"aws_instance.i": {"instance_type": "t3.large",
                            "root_block_device": {"volume_type": "gp3", "volume_size": 50}},
         "aws_ebs_volume.v": {"type": "gp3", "size": 500, "iops": 6000}, "aws_eip.e": {}, "aws_vpc.free": {}},
        H * (0.0832 + 0.005) + 550 * 0.08 + 3000 * 0.005,
    ),
    "a regional cluster of GKE": (
        {"google_container_cluster.a": {"location": "us-central1", "remove_default_node_pool": True},
         "google_container_node_pool.b": {"cluster": "@google_container_cluster.a.id", "node_count": 2,
                                          "node_config": {"machine_type": "e2-standard-4", "disk_type": "pd-ssd"}}},
        H * (0.1 + 6 * 0.134) + 6 * 100 * 0.17,
    ),
    "Memorystore with a replica": (
        {"google_redis_instance.r": {"tier": "STANDARD_HA", "memory_size_gb": 12}}, H * 12 * 0.046,
    ),
    "two apps on one plan": (
        {"azurerm_service_plan.p": {"os_type": "Windows", "sku_name": "P1v3", "worker_count": 2},
         "azurerm_windows_web_app.a": app("a"), "azurerm_windows_web_app.b": app("b")},
        2 * H * 0.315,
    ),
    "Windows in another region": (
        {"azurerm_windows_virtual_machine.w": {"size": "Standard_D4s_v5", "location": "West Europe",
                                               "os_disk": {"storage_account_type": "Premium_LRS"}}},
        H * (0.23 + 4 * 0.046) + 19.71 * 1.2,
    ),
}  # fmt: skip
"""Sums by hand, from the prices of the providers' lists."""


@pytest.mark.parametrize("form", [hcl, plan])
@pytest.mark.parametrize("name", STACKS)
def test_a_stack_costs_what_its_provider_asks(name: str, form, priced) -> None:
    resources, usd = STACKS[name]
    found = priced("terraform", "main.tf" if form is hcl else "plan.json", form(resources))
    assert (found["least"], found["unpriced"]) == (pytest.approx(usd, rel=0.01), [])


def test_a_template_costs_what_its_provider_asks(priced) -> None:
    text = """\
Resources:
  Task: {Type: AWS::ECS::TaskDefinition, Properties: {Cpu: 1 vCPU, Memory: 2 GB}}
  Web: {Type: AWS::ECS::Service, Properties: {LaunchType: FARGATE, DesiredCount: 2, TaskDefinition: !Ref Task}}
  Launch:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        InstanceType: c7g.xlarge
        BlockDeviceMappings: [{DeviceName: /dev/xvda, Ebs: {VolumeSize: 100, VolumeType: gp3}}]
  Workers:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties: {MinSize: 3, MaxSize: 3, LaunchTemplate: {LaunchTemplateId: !Ref Launch}}
  Orders:
    Type: AWS::RDS::DBInstance
    Properties: {Engine: mysql, DBInstanceClass: db.r6g.large, AllocatedStorage: 100, Iops: 1000}
  Search:
    Type: AWS::OpenSearchService::Domain
    Properties:
      ClusterConfig: {InstanceType: r6g.large.search, InstanceCount: 2, DedicatedMasterEnabled: true,
                      DedicatedMasterType: m6g.large.search, DedicatedMasterCount: 3}
      EBSOptions: {EBSEnabled: true, VolumeSize: 100, VolumeType: gp2}
  Key: {Type: AWS::KMS::Key}
  Files: {Type: AWS::Transfer::Server}
"""
    found = priced("cloudformation", "stack.yaml", text)
    assert {one["component"]: one["least"] for one in found["components"]} == pytest.approx(
        {
            "Web": 2 * H * (0.04048 + 2 * 0.004445),
            "Workers": 3 * (H * 0.145 + 8),
            "Orders": H * 0.215 + 12.5 + 100,
            "Search": H * (2 * 0.167 + 3 * 0.128) + 200 * 0.135,
            "other resources": 1,
        },
        rel=0.005,
    )
    assert [one["why"] for one in found["unpriced"]] == ["AWS::Transfer::Server"]


def gaps(found: dict[str, Any]) -> dict[str, set[str]]:
    named: dict[str, set[str]] = {}
    for one in (*found["unpriced"], *found["usage"]):
        named.setdefault(one["component"], set()).add(one.get("why") or one["what"])
    return named


def test_every_type_of_component_has_a_price_or_is_named(priced) -> None:
    hosts = ("aws_autoscaling_group",)  # containers would be paid with these
    types = [type for type in KINDS if not type.startswith("some_") and type not in hosts]
    found = priced("terraform", "plan.json", plan({f"{type}.r{at}": {} for at, type in enumerate(types)}))
    told = {one["component"] for one in found["components"] if one["least"]} | set(gaps(found))
    assert [type for at, type in enumerate(types) if f"r{at}" not in told] == []


@pytest.mark.parametrize(
    "more",
    [
        {"aws_transfer_server.t": {}},
        {"aws_docdb_cluster_instance.of_another_stack": {"instance_class": "db.r5.large"}},
        {"aws_eks_node_group.spot": group("m5.large", 2, capacity_type="SPOT")},
        {"aws_ebs_volume.v": {"size": "@var.not_given"}},
        {"aws_instance.i": {"instance_type": "m5.large", "tenancy": "dedicated"}},
        {"aws_db_instance.e": RDS | {"engine": "oracle-se1"}},
        {"aws_db_instance.e": RDS | {"storage_type": "@var.not_given"}},
        {"google_compute_instance.g": {"machine_type": "n1-standard-4", "guest_accelerator": {"type": "nvidia-l4"}}},
        {"azurerm_managed_disk.m": {"storage_account_type": "PremiumV2_LRS", "disk_size_gb": 64}},
    ],
    ids=lambda more: next(iter(more)),
)
def test_what_an_import_cannot_price_is_named(more: dict, priced) -> None:
    assert priced("terraform", "main.tf", hcl({"aws_db_instance.d": RDS} | more))["unpriced"]


def test_a_module_that_was_not_read_is_named_and_the_region_is_that_of_the_provider(priced) -> None:
    text = 'provider "aws" { region = "eu-west-2" }\nmodule "m" { source = "example/unheard-of/aws" }\n'
    found = priced("terraform", "main.tf", text + hcl({"aws_db_instance.d": RDS}))
    assert gaps(found) == {"other resources": {"resources that were not read"}}
    assert found["regions"] == [{"provider": "aws", "listed": "us-east-1", "region": "eu-west-2", "factor": 1.19}]


WHOLE = {
    "services": {"replicas": 2, "settings": {"instance_type": "m5.large"}},
    "datastores": {"technology": "rds", "nodes": 2, "size": "9GB", "settings": {"instance_type": "db.m5.large"}},
    "caches": {"technology": "elasticache", "nodes": 2, "settings": {"instance_type": "cache.m5.large"}},
    "brokers": {"technology": "kafka", "nodes": 3, "disk": {"size": "9GB"}, "settings": {"vm_size": "Standard_F2"}},
}


@pytest.mark.parametrize("section", WHOLE)
def test_whatever_bears_on_a_price_changes_the_sum_or_is_named(section: str, priced) -> None:
    plain = WHOLE[section]
    settings = [{key: "unheard-of"} for key in sorted(VARIANTS)] + [{key: 50_000} for key in sorted(QUANTITIES)]
    changes = [{"settings": plain["settings"] | one} for one in (*settings, {"spot": True})]
    changes += [{"billing": {field: {"unheard-of": 1}}} for field in ("each", "total", "up_to")]
    if section != "services":
        changes += [{"mode": mode} for mode in sorted(MODES - {"ondemand"})]
        changes += [{"disk": {"size": "1TB"}}]
    components = {"plain": plain} | {f"c{at}": plain | change for at, change in enumerate(changes)}
    text = yaml.safe_dump(json.loads(json.dumps({"archlint": 1, "system": {"name": "a"}, section: components})))
    found = priced(None, "a.archlint.yaml", text)
    usd = {one["component"]: one["least"] for one in found["components"]}
    named = gaps(found)
    assert "plain" not in named
    assert [one for at, one in enumerate(changes) if f"c{at}" not in named and usd[f"c{at}"] == usd["plain"]] == []


def test_local_disks_and_pods_are_not_paid_twice(priced) -> None:
    text = """\
archlint: 1
system: {name: a}
services:
  cluster: {technology: eks, billing: {total: {m5.large: 2}}}
  web: {replicas: 9, scheduling: {requests: {cpu: 0.1, memory: 1GiB}}}
datastores:
  fits: {technology: cassandra, nodes: 1, disk: {size: 900GB}, settings: {instance_type: i4i.xlarge}}
  larger: {technology: cassandra, nodes: 1, disk: {size: 2TB}, settings: {instance_type: i4i.xlarge}}
  hosted: {technology: postgresql, nodes: 2, disk: {size: 100GiB}, runs_on: [cluster]}
"""
    found = {one["component"]: one["least"] for one in priced(None, "a.archlint.yaml", text)["components"]}
    expected = {"cluster": H * (0.1 + 0.192), "web": 0, "fits": H * 0.343, "larger": H * 0.343 + 160, "hosted": 16}
    assert found == pytest.approx(expected, rel=0.005)


BILLS = yaml.safe_load(Path(__file__).with_name("bills.yaml").read_text("utf-8"))


@pytest.mark.parametrize("name", BILLS)
def test_an_ordinary_stack_meets_its_bill_or_names_what_is_missing(name: str, priced) -> None:
    stack = BILLS[name]
    source, file = ("terraform", "main.tf") if "main.tf" in stack else ("cloudformation", "stack.yaml")
    found = priced(source, file, stack[file])
    bill = sum(stack["bill"].values())
    assert [one["why"] for one in found["unpriced"]] == stack.get("named", [])
    assert found["least"] < bill if "named" in stack else found["least"] == pytest.approx(bill, rel=0.03)


def machine(**more: object) -> dict:
    return {"aws_instance.i": {"instance_type": "m5.large", **more}}


IMAGES = """\
data "aws_ami" "a" {
  filter {
    name   = "name"
    values = ["Windows_Server-2022-*"]
  }
}
data "aws_ami" "b" { name_regex = "^RHEL-9" }
data "aws_ssm_parameter" "c" { name = "/aws/service/ami-windows-latest/Windows_Server-2025-English-Core-Base" }
data "aws_ssm_parameter" "d" { name = "/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64" }
"""
LINUX = H * 0.096 + 0.8
SMALL = H * 0.0416 + 0.8
WINDOWS = LINUX + 2 * H * 0.046
DATABASE = 2 * (H * 0.171 + 23)
BOOT = {"boot_disk": {"initialize_params": {"image": "windows-cloud/windows-2022"}}}
SURCHARGES = {
    "an image that is looked up": (machine(ami="@data.aws_ami.a.id"), WINDOWS, set()),
    "an image of Red Hat": (machine(ami="@data.aws_ami.b.id"), LINUX, {"the licence of its image"}),
    "a parameter of Windows": (machine(ami="@data.aws_ssm_parameter.c.value"), WINDOWS, set()),
    "a parameter of Linux": (machine(ami="@data.aws_ssm_parameter.d.value"), LINUX, set()),
    "Windows at Google": ({"google_compute_instance.g": {"machine_type": "e2-standard-4", **BOOT}},
                          H * 0.134 + 0.4, {"the licence", "os_type windows"}),
    "credits": (machine(instance_type="t3.medium"), SMALL, {"CPU credits"}),
    "no credits": (machine(instance_type="t3.medium", credit_specification={"cpu_credits": "standard"}), SMALL, set()),
    "old MySQL": ({"aws_db_instance.d": RDS | {"engine_version": "8.0.36"}}, DATABASE + 4 * H * 0.1, set()),
    "current MySQL": ({"aws_db_instance.d": RDS | {"engine_version": "8.4.3"}}, DATABASE, set()),
    "older MySQL": ({"aws_db_instance.d": RDS | {"engine_version": "5.7"}}, DATABASE + 4 * H * 0.1,
                    {"the higher fee from the third year of extended support"}),
    "EKS that upgrades itself": ({"aws_eks_cluster.a": {"version": "1.31",
                                                        "upgrade_policy": {"support_type": "STANDARD"}}},
                                 73, {"instance type not set"}),
    "App Runner": ({"aws_apprunner_service.r": {"instance_configuration": {"cpu": "2048", "memory": "4096"}}},
                   4 * H * 0.007, {"active CPU"}),
    "a small Redis of Azure": ({"azurerm_redis_cache.r": {"sku_name": "Standard", "family": "C", "capacity": 1}},
                               H * 0.138, set()),
}  # fmt: skip


@pytest.mark.parametrize("name", SURCHARGES)
def test_images_versions_and_credits_are_counted_or_named(name: str, priced) -> None:
    resources, usd, named = SURCHARGES[name]
    found = priced("terraform", "main.tf", IMAGES + hcl(resources))
    assert (found["least"], set().union(*gaps(found).values())) == (pytest.approx(usd, rel=0.005), named)


def test_state_machines_cost_by_their_kind(priced) -> None:
    text = """\
archlint: 1
system: {name: a}
services:
  counted: {technology: step-functions, settings: {tier: standard, state_transitions: 4000000}}
  open: {technology: step-functions}
  express: {technology: step-functions, settings: {tier: express}}
"""
    found = priced(None, "a.archlint.yaml", text)
    assert found["least"] == pytest.approx(100)
    assert gaps(found) == {
        "open": {"state transitions a month not set"},
        "express": {"requests", "active memory"},
    }


def test_a_provider_with_an_alias_has_its_own_region_also_in_a_module(tmp_path: Path, archlint) -> None:
    def database(name: str, **more: str) -> str:
        return hcl({f"aws_db_instance.{name}": RDS | {"identifier": name} | more})

    (tmp_path / "store").mkdir()
    (tmp_path / "store/main.tf").write_text(database("passed"), encoding="utf-8")
    text = 'provider "aws" { region = "us-east-1" }\nprovider "aws" {\nalias = "far"\nregion = "sa-east-1"\n}\n'
    text += 'module "store" {\nsource = "./store"\nproviders = { aws = aws.far }\n}\n'
    text += "".join(map(database, ("one", "two", "three"))) + database("named", provider="@aws.far")
    (tmp_path / "main.tf").write_text(text, encoding="utf-8")
    draft = yaml.safe_load(archlint("import", "terraform", tmp_path).out)
    regions = [one.get("billing", {}).get("region") for one in draft["datastores"].values()]
    assert (draft["system"]["billing"]["region"], regions.count("sa-east-1")) == ("us-east-1", 2)
