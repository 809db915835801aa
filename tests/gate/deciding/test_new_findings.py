"""Changes that add no risk, each next to one that looks the same and does."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.support.deployments.helm_charts import UMBRELLA, subchart
from tests.support.gate.reasons import CALLER, SCALER, fixed, server
from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, GATE, change, codes
from tests.support.gate.shop import DATABASE, SOUND

pytestmark = pytest.mark.usefixtures("repository")


RESTARTS = "restart: always"
CALLS_A = "environment: {API_URL: 'http://a:80'}"
TWICE = "restart: always, deploy: {replicas: 2}"
WEB = {"web.yaml": server("web")}
BROKEN = "  x: [\n"
OLD_API = "apiVersion: policy/v1beta1\nkind: PodDisruptionBudget\nmetadata: {name: all}\nspec: {maxUnavailable: 1}\n"
REMOTE = 'module "mail" {\n  source = "git::https://git.example/mail.git"\n}\n'
CARTS = DATABASE.replace("orders", "carts")
COUNTED = SOUND + CARTS.replace("  engine", "  count = local.copies\n  engine")
MOVED = "moved {\n  from = aws_db_instance.carts\n  to = aws_db_instance.orders\n}\n"
IMPORT = 'import {\n  to = aws_db_instance.orders\n  id = "a"\n}\n'
ONE_ZONE = SOUND.replace("true", "false", 1)
MODULE = {"modules/db/main.tf": DATABASE, "shared/main.tf": SOUND}
CALL = 'module "db" {\n  source = "../../modules/db"\n}\n'
REDIS = server("cache", image="redis:8").replace("{requests", "{limits: {memory: 1Gi}, requests")
MOUNTS = """\
      volumes: [{name: files, configMap: {name: cache}}]
      containers:
        - args: [redis-server, /etc/redis/redis.conf]
          volumeMounts: [{name: files, mountPath: /etc/redis}]
         """
CONFIGURED = REDIS.replace("      containers:\n        -", MOUNTS)
MAP = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: cache}\ndata: {redis.conf: maxmemory 4gb}\n"
QUEUE = 'resource "aws_sqs_queue" "failed" {}\n'
SCHEDULE = 'resource "aws_scheduler_schedule" "nightly" {\n  target {\n    %s\n  }\n}\n'
ARN = "arn = aws_sqs_queue.failed.arn"


def host(**services: str) -> dict[str, str]:
    lines = (f"  {name}: {{image: {name}, ports: ['80'], {more}}}\n" for name, more in services.items())
    return {"compose.yaml": "services:\n" + "".join(lines)}


def built(name: str, folder: str) -> dict[str, str]:
    return {"compose.yaml": f"services:\n  {name}: {{build: {folder}, ports: ['80']}}\n"}


def root(*blocks: str) -> dict[str, str]:
    return {"main.tf": "".join(blocks)}


def servers(*names: str) -> dict[str, str]:
    return {"all.yaml": "---\n".join(map(server, names))}


def behind_one_service(*images: str) -> dict[str, str]:
    workload, _, service = server("cache", image="IMAGE").partition("---\n")
    copies = (
        workload.replace("name: cache", f"name: cache-{at}").replace("IMAGE", image) for at, image in enumerate(images)
    )
    return {"cache.yaml": "---\n".join((*copies, service))}


def stack(**parameter: int) -> dict[str, str]:
    database = {"Type": "AWS::RDS::DBInstance", "Properties": {"BackupRetentionPeriod": {"Ref": "Days"}}}
    template = {"Parameters": {"Days": {"Type": "Number", **parameter}}, "Resources": {"Orders": database}}
    return {"template.json": json.dumps(template, indent=1)}


def account(label: str, name: str) -> str:
    body = f'  name = "{name}"\n  location = "westeurope"\n  account_replication_type = "LRS"\n'
    return f'resource "azurerm_storage_account" "{label}" {{\n{body}}}\n'


PASSES = {
    "a service names itself": ("CHG003", host(a=CALLS_A, b=CALLS_A), host(a=CALLS_A, b=CALLS_A, c="")),
    "a zone is named for its store": ("LAW121", root(account("files", "shop")), root(account("uploads", "shop"))),
    "a parameter gets a default": ("OPS010", stack(), stack(Default=0)),
    "a host keeps one service": ("LAW12", host(a=RESTARTS, b=RESTARTS), host(b=RESTARTS)),
    "a second replica on the host": ("LAW12", host(a=RESTARTS), host(a=TWICE)),
    "the first service gets a restart": ("OPS014", host(a="", b="", c=""), host(a=RESTARTS, b="", c="")),
    "no restart, like two others": ("OPS014", host(b="", c=""), host(a="", b="", c="")),
    "one build, another name": ("LAW120", built("app", "."), built("site", "./")),
    "a prefix for all": ("LAW120", servers("api", "api-admin"), servers("shop-api", "shop-api-admin")),
    "the caller of an import": (
        "LAW102",
        root(CALLER.replace("aws_db_instance.orders.address", '"db"')),
        root(CALLER, ONE_ZONE, IMPORT),
    ),
    "a ConfigMap that was needed": ("OPS095", {"all.yaml": CONFIGURED}, {"all.yaml": CONFIGURED + MAP}),
    "a dependency is copied in": ("LAW120", UMBRELLA, UMBRELLA | subchart("mail")),
    "a repair of syntax": ("LAW120", WEB | {"all.yaml": server("api") + BROKEN}, WEB | servers("api")),
    "dead letters of a target": (
        "CHG001",
        root(SOUND, QUEUE, SCHEDULE % f"dead_letter_config {{ {ARN} }}"),
        root(SOUND),
    ),
    "a root for development": (
        "OPS010",
        MODULE | {"a/x/main.tf": CALL},
        MODULE | {"a/x/main.tf": CALL, "projects-dev/y/main.tf": CALL},
    ),
    "a proxy named as its store": (
        "OPS015",
        host(a=""),
        {"compose.yaml": host(a="")["compose.yaml"] + "  postgres: {image: cloud-sql-proxy}\n"},
    ),
    "members of one store": ("LAW120", WEB, WEB | behind_one_service("redis:8.0", "redis:8.2")),
}
STOPS = {
    "a named service goes": ("CHG003", host(a=CALLS_A, b=CALLS_A), host(b=CALLS_A)),
    "another store in one zone": ("LAW121", root(account("files", "shop")), root(account("uploads", "wiki"))),
    "a default is lowered": ("OPS010", stack(Default=7), stack(Default=0)),
    "a second service on the host": ("LAW124", host(a=RESTARTS), host(a=RESTARTS, b=RESTARTS)),
    "one replica is left on the host": ("LAW120", host(a=TWICE), host(a=RESTARTS)),
    "a service loses its restart": ("OPS014", host(a=RESTARTS, b="", c=""), host(a="", b="", c="")),
    "another build": ("LAW120", built("app", "./blog"), built("site", "./wiki")),
    "one becomes two": ("LAW120", servers("api"), servers("shop-api", "shop-api-admin")),
    "a moved block grows": (
        "OPS010",
        root(CARTS.replace("  engine", "  count = 1\n  engine")),
        root(DATABASE.replace("  engine", "  count = 2\n  engine"), MOVED),
    ),
    "a ConfigMap is first mounted": ("OPS095", {"all.yaml": REDIS}, {"all.yaml": CONFIGURED + MAP}),
    "a second subchart": ("LAW120", UMBRELLA, UMBRELLA | subchart("mail") | subchart("wiki")),
    "a repair with another figure": ("LAW120", WEB | {"all.yaml": server("api", 3) + BROKEN}, WEB | servers("api")),
    "a repair and a new object": (
        "KUB004",
        WEB | {"all.yaml": server("api") + BROKEN},
        WEB | servers("api") | {"budget.yaml": OLD_API},
    ),
    "an unread module only goes": (
        "OPS010",
        root(REMOTE, COUNTED) | {"locals.tf": "locals { copies = 0 }\n"},
        root(COUNTED) | {"locals.tf": "locals { copies = 1 }\n"},
    ),
    "the queue of a target": ("CHG001", root(SOUND, QUEUE, SCHEDULE % ARN), root(SOUND)),
    "a further root": (
        "OPS010",
        MODULE | {"a/x/main.tf": CALL},
        MODULE | {"a/x/main.tf": CALL, "projects/y/main.tf": CALL},
    ),
    "two major versions": ("LAW120", WEB, WEB | behind_one_service("redis:7", "redis:8")),
}


@pytest.mark.parametrize(("check", "base", "head"), PASSES.values(), ids=PASSES)
def test_passes_and_fixes_nothing(gate, check, base, head):
    change(base, head)
    assert gate(*FILES, "--select", check) == []
    assert fixed(gate) == []


@pytest.mark.parametrize(("check", "base", "head"), STOPS.values(), ids=STOPS)
def test_stops(gate, check, base, head):
    change(base, head)
    assert codes(gate(*FILES, "--select", check)) == [check]


@pytest.mark.parametrize(("today", "stops"), [("2021-01-30", []), ("2022-10-01", ["KUB004"])])
def test_an_api_version_is_right_until_the_release_that_removes_it(gate, today, stops):
    change(WEB, WEB | {"budget.yaml": OLD_API})
    assert codes(gate(*FILES, "--select", "KUB004", "--today", today)) == stops


def test_a_note_that_moves_is_not_repeated(archlint):
    change(WEB, {"k8s/site.yaml": server("shop-web")})
    result = archlint(*GATE[:3], *FILES)
    assert len((result.out + result.err).splitlines()) == 1


def test_a_table_without_recovery_has_no_backup(gate):
    change(root(SOUND, 'resource "aws_dynamodb_table" "carts" { name = "carts" }\n'), root(SOUND))
    assert "No backup" in gate(*FILES, "--select", "CHG001")[0]["message"]


@pytest.mark.parametrize(
    ("has_limit", "count", "most", "code"), [(True, 4, 40, 0), (True, 2, 10, 1), (False, 4, 10, 0), (False, 2, 10, 1)]
)
def test_a_baseline_accepts_a_higher_maximum_but_no_lower_count(archlint, has_limit, count, most, code):
    commit({"web.yaml": server("web", 4), "scaler.yaml": SCALER % 10})
    archlint("baseline", "write", *FILES, "--select", "OPS093")
    file = Path(".archlint-baseline.json")
    baseline = json.loads(file.read_text(encoding="utf-8"))
    if not has_limit:
        del baseline["findings"][0]["limit"]
    write({file.name: json.dumps(baseline), "web.yaml": server("web", count), "scaler.yaml": SCALER % most})
    assert archlint("check", *FILES, "--select", "OPS093", "--baseline", file.name, "--fail-on", "warning").code == code
