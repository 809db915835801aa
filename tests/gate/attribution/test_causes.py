"""A blocking finding names the edit behind it in full."""

from __future__ import annotations

import re

import pytest

from tests.support.gate.documented_risks import CHANGES, GATE, LIVE, PUBLIC_WEB, RATES, files
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import edits_of

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

PROBE = "          readinessProbe: {tcpSocket: {port: 80}}\n"


def unwrapped_report(archlint, *options: str) -> str:
    return " ".join(archlint(*GATE, *options).out.split())


@pytest.mark.parametrize(
    ("old", "new", "cause"),
    [
        ("replicas: 3", "replicas: 1", "spec.replicas was 3"),
        (PROBE, "", "spec.template.spec.containers.web.readinessProbe was removed"),
        ("  template:", "  strategy:\n    type: Recreate\n  template:", "spec.strategy.type is new"),
    ],
)
def test_an_edit_of_a_deployment_file(archlint, old, new, cause):
    commit({"archlint.yaml": LIVE, "web.yaml": PUBLIC_WEB.replace("          env:", f"{PROBE}          env:")})
    edit("web.yaml", old, new)
    assert f"Changed: {cause}" in unwrapped_report(archlint, "--format", "full")
    assert f"Blocked: `{cause.split()[0]}` on Deployment 'web' " in unwrapped_report(archlint)


OVERLOADED = """\
archlint: 1
system: {name: shop}
flows:
  buy:
    entry: web
    peak: 3000/s
services:
  web:
    replicas: 20
    capacity:
      per_replica: 100/s
  mailer:
    replicas: 3
"""


def test_each_small_edit_that_worsens_a_finding_is_a_cause(gate):
    commit({"archlint.yaml": OVERLOADED})
    # Each edit alone is within the gate's tolerance of 10%.
    edit("archlint.yaml", "peak: 3000/s", "peak: 3150/s")
    edit("archlint.yaml", "replicas: 20", "replicas: 19")
    edit("archlint.yaml", "per_replica: 100/s", "per_replica: 95/s")
    edit("archlint.yaml", "replicas: 3", "replicas: 4")
    causes = edits_of(gate("--select", "LAW130"))
    assert sorted((line, before) for _, line, _, before in causes) == [(6, "3000/s"), (9, "20"), (11, "100/s")]


def test_each_of_many_findings_has_its_cause(archlint):
    commit(files("hand-written"))
    names = ("first retries", "acks", "spot", "lease", "deployment strategy")
    values = {path: value for name in names for path, value in CHANGES[name][0].items()}
    write(files("hand-written", values | {f"{RATES}.per_request": 20}))
    report = unwrapped_report(archlint)
    for key in ("retries", "acks", "spot", "lease", "deploy"):
        assert f"Blocked: `{key}" in report


COMPOSE = """\
services:
  web:
    image: example.org/web:1.0
    ports: ["80:8080"]
    environment: {DATABASE_URL: "postgres://db/shop"}
  db:
    image: postgres:17
    volumes: [data:/var/lib/postgresql/data]
volumes:
  data: {}
"""


@pytest.mark.parametrize("is_new", [True, False])
@pytest.mark.parametrize(("name", "text"), [("data.json", '{"kind": "db"}\n'), ("labels.yaml", "team: db\n")])
def test_an_unrelated_file_is_not_blamed(archlint, name, text, is_new):
    commit({"compose.yaml": COMPOSE} | ({} if is_new else {name: text.replace("db", "old")}))
    edit("compose.yaml", "    volumes: [data:/var/lib/postgresql/data]\n", "")
    write({name: text})
    git("add", "--all")
    report = archlint("gate", "HEAD").out
    assert re.findall(r"(?m)^(\S+):\d+: Blocked", report) == ["compose.yaml"]
