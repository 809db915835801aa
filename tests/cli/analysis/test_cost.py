"""`archlint cost`: published estimates of the same resources, what nobody stated, and prices of one's own."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import jsonschema
import pytest
import yaml
from click.testing import CliRunner, Result

from archlint.cli.main import group

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).resolve().parents[3]
SHOP = str(ROOT / "fixtures" / "costs" / "shop.archlint.yaml")
ANSWERS = json.loads((ROOT / "schemas" / "answers.schema.json").read_text(encoding="utf-8"))
PRICES = json.loads((ROOT / "schemas" / "prices.schema.json").read_text(encoding="utf-8"))
MONTH = 30.4375 * 86400


def ask(*arguments: str) -> Result:
    found = CliRunner().invoke(group, ["cost", *arguments, "--isolated"], standalone_mode=False)
    if found.exception is not None:
        raise found.exception
    return found


def system(*arguments: str) -> dict[str, Any]:
    found = json.loads(ask(*arguments, "--format", "json").stdout)
    jsonschema.Draft202012Validator(ANSWERS).validate(found)
    answer: dict[str, Any] = found["systems"][0]
    return answer


def written(folder: Path, text: str, name: str = "a.archlint.yaml") -> str:
    file = folder / name
    file.write_text(text, encoding="utf-8")
    return str(file)


def costs(folder: Path, components: str) -> dict[str, float]:
    found = system(written(folder, f"archlint: 1\nsystem: {{name: a}}\n{components}"))
    return {one["component"]: one["least"] for one in found["components"]}


def test_published_estimates_of_the_same_resources(tmp_path: Path) -> None:
    """Infracost's expected outputs: db_instance_test, msk_cluster_test and dynamodb_table_test."""
    found = costs(
        tmp_path,
        """\
datastores:
  single: {technology: rds, mode: mysql, nodes: 1, settings: {instance_class: db.t3.large}}
  standby: {technology: rds, mode: mysql, nodes: 2, settings: {instance_class: db.t3.large}}
  postgres: {technology: rds, mode: postgresql, nodes: 1, settings: {instance_class: db.t3.large}}
  written: {technology: dynamodb, load: {writes_mean: 3M/month, reads_mean: 0/s}, size: 0B}
  read: {technology: dynamodb, load: {writes_mean: 0/s, reads_mean: 8M/month}, size: 0B}
  kept: {technology: dynamodb, load: {writes_mean: 0/s, reads_mean: 0/s}, size: 230GB}
brokers:
  bus: {technology: msk, nodes: 4, settings: {instance_type: kafka.m5.24xlarge}, disk: {size: 1000GB}}
""",
    )
    assert {name: round(cost + 1e-9, 2) for name, cost in found.items()} == {
        "single": 99.28,
        "standby": 198.56,
        "postgres": 105.85,
        "written": 1.88,
        "read": 1.00,
        "kept": 57.50,
        "bus": 29433.60 + 400.00,
    }


def test_what_depends_on_usage_is_never_nothing() -> None:
    found = system(SHOP)
    assert [(one["component"], one["usd"], one["unit"]) for one in found["usage"]] == [("edge", 0.008, "GB")]
    assert [(one["component"], one["field"]) for one in found["unpriced"]] == [("psp", "externals.psp.cost")]
    answered = system(SHOP, "--set", "externals.psp.cost=100 USD/month")
    assert answered["unpriced"] == []
    assert answered["least"] == pytest.approx(found["least"] + 100)


def test_the_shop_by_hand() -> None:
    """Machines x 730 h, copies x GB, and means over a month of 2,629,800 s."""
    found = {one["component"]: one["least"] for one in system(SHOP)["components"]}
    assert found == pytest.approx(
        {
            "orders": 2 * 0.239 * 730 + 2 * 800 * 0.115,
            "web": 4 * 0.08976 * 730,
            "uploads": 500 * 0.023 + MONTH / 1e6 * (10 * 0.4 + 1 * 5),
            "edge": 0.0225 * 730,
        }
    )


def test_flows_divide_what_they_share(tmp_path: Path) -> None:
    """look makes 3 of 4 requests of web and none of cards."""
    manifest = written(
        tmp_path,
        """\
archlint: 1
system: {name: a}
services:
  web: {replicas: 1, cost: 400 USD/month, calls: [{to: cards, in: [buy]}]}
  cards: {replicas: 1, cost: 50 USD/month}
flows:
  look: {entry: web, peak: 30/s, mean: 3/s}
  buy: {entry: web, peak: 10/s, mean: 1/s}
""",
    )
    flows = {one["flow"]: (one["month"], one["million"]) for one in system(manifest)["flows"]}
    assert flows["look"] == pytest.approx((300, 300 / (3 * MONTH) * 1e6))
    assert flows["buy"] == pytest.approx((150, 150 / MONTH * 1e6))


def test_instances_that_come_and_go(tmp_path: Path) -> None:
    """90/s at 60% of 50/s take 3 instances; without the mean, 2 to 10 may run."""
    web = "replicas: {min: 2, max: 10}, settings: {instance_type: m8g.large}"
    unknown = system(written(tmp_path, f"archlint: 1\nsystem: {{name: a}}\nservices: {{web: {{{web}}}}}\n"))
    assert (unknown["least"], unknown["most"]) == pytest.approx((2 * 0.08976 * 730, 10 * 0.08976 * 730))
    known = f"{web}, load: {{mean: 90/s}}, capacity: {{per_replica: 50/s}}, autoscaling: {{target: 60%}}"
    found = system(written(tmp_path, f"archlint: 1\nsystem: {{name: a}}\nservices: {{web: {{{known}}}}}\n"))
    assert found["least"] == found["most"] == pytest.approx(3 * 0.08976 * 730)


def test_prices_of_ones_own(tmp_path: Path) -> None:
    """0.5 requests a second, a tenth of which ask psp, at 0.05 USD each."""
    text = """\
prices:
  - {provider: aws, pays: instance, item: m8g.large, usd: 0.05, per: hour, source: our plan}
  - {provider: example-psp, pays: requests, item: authorisation, usd: 0.05, per: request}
"""
    jsonschema.Draft202012Validator(PRICES).validate(yaml.safe_load(text))
    found = system(SHOP, "--prices", written(tmp_path, text, "ours.yaml"))
    components = {one["component"]: one["least"] for one in found["components"]}
    assert components["web"] == pytest.approx(4 * 0.05 * 730)
    assert components["psp"] == pytest.approx(0.05 * 0.05 * MONTH)


def test_a_price_of_ones_own_keeps_what_counts_it_and_gets_no_factor_for_the_region(tmp_path: Path) -> None:
    """The file has none of the keys that came with variants and units."""
    text = """\
prices:
  - {provider: aws, technology: dynamodb, pays: other, item: provisioned write unit, usd: 0.0003, per: unit_hour}
  - {provider: aws, pays: instance, item: m8g.large, usd: 0.05, per: hour}
"""
    manifest = """\
archlint: 1
system: {name: a, billing: {region: eu-west-2}}
services:
  own: {replicas: 1, settings: {instance_type: m8g.large}}
  listed: {replicas: 1, settings: {instance_type: m8g.xlarge}}
datastores:
  table: {technology: dynamodb, mode: provisioned, size: 0B, settings: {read_capacity: 0, write_capacity: 100}}
"""
    found = system(written(tmp_path, manifest), "--prices", written(tmp_path, text, "ours.yaml"))
    hourly = {one["component"]: one["least"] / 730 for one in found["components"]}
    assert hourly == pytest.approx({"own": 0.05, "listed": 0.17952 * 1.19, "table": 0.03})


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("prices:\n  - {provider: aws, pays: instance, item: a, usd: -1, per: hour}\n", "ours.yaml:2"),
        ("prices:\n  - {provider: aws, pays: hours, item: a, usd: 1, per: hour}\n", "invalid value `hours` for `pays`"),
        ("price: []\n", "unknown field `price`"),
        ("x-note: nothing\n", "neither `prices` nor `capacities`"),
    ],
)
def test_a_file_of_prices_that_is_not_right(tmp_path: Path, text: str, said: str) -> None:
    with pytest.raises(Exception, match=said.replace("`", ".")):
        ask(SHOP, "--prices", written(tmp_path, text, "ours.yaml"))


def test_the_text_fits_a_screen() -> None:
    for file in sorted((ROOT / "fixtures" / "systems").glob("*.archlint.yaml")):
        lines = ask(str(file)).stdout.splitlines()
        found = system(str(file))
        assert lines[0].startswith(f"Estimated cost of '{found['system']}': ")
        assert {one["component"] for one in found["components"]} <= {line.partition("  ")[0] for line in lines}
        assert max(map(len, lines)) <= 100


def test_sizes_of_a_family_and_engines_on_managed_machines(tmp_path: Path) -> None:
    """Hourly prices of the providers' lists, none of which stands in ours. A cache pays for no disk."""
    found = costs(
        tmp_path,
        """\
services:
  web: {replicas: 1, settings: {instance_type: m5.4xlarge}}
  small: {replicas: 1, settings: {instance_type: t3.micro}}
  azure: {replicas: 1, settings: {vm_size: Standard_D8s_v5}}
datastores:
  orders: {technology: mysql, nodes: 1, size: 100GB, settings: {instance_class: db.t3.micro}}
  sql: {technology: cloud-sql, nodes: 1, settings: {tier: db-custom-2-8192}}
caches:
  hot: {technology: elasticache, nodes: 1, memory: {size: 1GB}, settings: {node_type: cache.t3.small}}
""",
    )
    hourly = {"web": 0.768, "small": 0.0104, "azure": 0.384, "hot": 0.034, "sql": 2 * 0.0413 + 8 * 0.007}
    assert found == pytest.approx({name: 730 * usd for name, usd in hourly.items()} | {"orders": 12.41 + 11.5})


def test_large_items_and_further_regions_are_billed_again(tmp_path: Path) -> None:
    """A million writes of 3 units and 10 GB, in each of 2 regions."""
    found = costs(
        tmp_path,
        """\
topology: {regions: {east: {zones: [a]}, west: {zones: [b]}}}
services: {web: {calls: [{to: table, access: write, payload: 2.5kB}]}}
datastores:
  table: {technology: dynamodb, zones: [a, b], size: 10GB, load: {writes_mean: 1M/month, reads_mean: 0/s}}
""",
    )
    assert found["table"] == pytest.approx(2 * (3 * 0.625 + 2.5))


def test_what_is_not_known_is_neither_a_total_nor_0(tmp_path: Path) -> None:
    manifest = written(
        tmp_path,
        """\
archlint: 1
system: {name: a}
services: {web: {replicas: 9, calls: [{to: orders, in: [buy]}]}}
datastores: {orders: {technology: cosmos-db, size: 100GB}}
flows: {look: {entry: web, mean: 3/s}, buy: {entry: web, mean: 1/s}}
""",
    )
    assert [(one["flow"], one["month"]) for one in system(manifest)["flows"]] == [("buy", 25), ("look", None)]
    text = ask(manifest).stdout
    assert text.startswith("Estimated cost of 'a': unknown. 2 components have no price.\n")
    assert "\nbuy   at least 25.00 " in text


def test_messages_belong_to_the_flow_that_sends_them(tmp_path: Path) -> None:
    manifest = written(
        tmp_path,
        """\
archlint: 1
system: {name: a}
services:
  web: {cost: 400 USD/month, publishes: [{to: bus/orders, in: [buy], rate: 10/s, mean: 1/s}]}
  mailer: {cost: 20 USD/month, consumes: [bus/orders]}
brokers: {bus: {cost: 30 USD/month, topics: {orders: {}}}}
flows: {look: {entry: web, mean: 3/s}, buy: {entry: web, mean: 1/s}}
""",
    )
    assert {one["flow"]: one["month"] for one in system(manifest)["flows"]} == pytest.approx({"look": 300, "buy": 150})


@pytest.mark.parametrize("provider", ["aws", "AWS", "Amazon Web Services"])
def test_a_price_counts_however_its_provider_is_written(provider, tmp_path, archlint) -> None:
    manifest = tmp_path / "archlint.yaml"
    prices = tmp_path / "prices.yaml"
    manifest.write_text(
        "archlint: 1\nsystem: {name: a}\nservices: {b: {replicas: 2, settings: {instance_type: m8g.large}}}"
    )
    prices.write_text(f"prices: [{{provider: {provider}, pays: instance, item: m8g.large, usd: 100, per: month}}]")
    assert "200 USD" in archlint("cost", manifest, "--prices", prices).out


def test_standbys_are_paid_for(tmp_path: Path) -> None:
    machine = "technology: ec2, settings: {instance_type: m5.large}, replicas: 1"
    found = costs(tmp_path, f"services: {{one: {{{machine}}}, three: {{{machine}, failover: {{standbys: 2}}}}}}\n")
    assert found["one"] > 0
    assert found["three"] == pytest.approx(3 * found["one"], rel=0.01)


@pytest.mark.parametrize(
    ("technology", "machine", "hourly"),
    [
        ("mysql", "db.m7i.4xlarge", 1.424),
        ("mysql", "db.r6gd.8xlarge", 4.114),
        ("redis", "cache.r6gd.4xlarge", 3.12),
        ("valkey", "cache.r6gd.4xlarge", 2.496),
        ("valkey", "cache.r8g.2xlarge", 0.7022),
        ("opensearch", "m7g.4xlarge.search", 1.084),
        ("opensearch", "r7g.medium.search", 0.089),
        ("documentdb", "db.r6g.large", 0.26315),
    ],
)
def test_published_prices_of_current_families(tmp_path: Path, technology: str, machine: str, hourly: float) -> None:
    store = f"datastores: {{db: {{technology: {technology}, nodes: 1, settings: {{instance_type: {machine}}}}}}}"
    assert costs(tmp_path, store)["db"] == pytest.approx(730 * hourly, rel=0.005)


@pytest.mark.parametrize(
    ("section", "fields", "factor"),
    [
        ("services", "replicas: 1, settings: {vm_size: Standard_D2s_v5}", 1.19),
        ("datastores", "technology: cosmos-db, settings: {throughput: 20000}", 1),
        ("brokers", "technology: event-hubs, settings: {throughputUnits: 4}", 1),
        ("brokers", "technology: service-bus, settings: {sku: premium, capacity: 2}", 1),
    ],
)
def test_only_machines_get_the_factor_of_a_region(tmp_path: Path, section: str, fields: str, factor: float) -> None:
    east, west = (
        costs(tmp_path, f"{section}: {{part: {{{fields}, billing: {{region: {region}}}}}}}")["part"]
        for region in ("eastus", "westus")
    )
    assert west == pytest.approx(east * factor)


@pytest.mark.parametrize("source", ["auto", "terraform"])
@pytest.mark.parametrize("file", ["{}/main.tf", "{}.tf"])
def test_environments_that_are_left_out_are_named(tmp_path: Path, source: str, file: str) -> None:
    for name in ("prod", "staging"):
        path = tmp_path / file.format(name)
        path.parent.mkdir(exist_ok=True)
        path.write_text(f'resource "aws_instance" "web_{name}" {{\n  instance_type = "m5.large"\n}}\n')
    assert "Environments not included: 'staging'." in ask("--from", source, str(tmp_path)).stdout


SCALING = """archlint: 1
system: {name: a}
flows: {view: {entry: web, peak: 200/s, mean: 50/s}}
services:
  web: {replicas: {min: 2, max: 40}, capacity: {per_replica: 200/s}, settings: {instance_type: m6g.large}%s}
externals: {maps: {%s}}
"""


@pytest.mark.parametrize(
    ("call", "price", "amount"),
    [(", calls: [{to: maps}]", "", "at least 112"), ("", "", "at least 112"), ("", "cost: none", "112-2,248")],
)
def test_a_flow_uses_the_same_bound_as_the_total(tmp_path: Path, call: str, price: str, amount: str) -> None:
    manifest = written(tmp_path, SCALING % (call, price))  # 2 to 40 machines x 0.077 USD x 730 hours
    text = ask(manifest).stdout
    assert text.startswith(f"Estimated cost of 'a': {amount} USD/month.")
    assert f"\nview  {amount}  " in text
    total = system(manifest)
    (flow,) = total["flows"]
    assert (flow["least"], flow["month"]) == pytest.approx((total["least"], total["least" if call else "most"]))


def test_an_overloaded_flow_is_not_asked_for_its_mean(tmp_path: Path) -> None:
    assert "overloaded" in ask(written(tmp_path, SCALING % ("", "")), "--scale-load", "50x").stdout
