"""The deployment files of whole systems, read from the fixtures."""

from __future__ import annotations

from tests.support.gate.shop import DATABASE
from tests.support.paths import ROOT

Files = dict[str, str]


def read(path: str, name: str = "") -> Files:
    """A file under another name, or the deployment files of a folder."""
    if name:
        return {name: (ROOT / path).read_text("utf-8")}
    found = (file for file in sorted((ROOT / path).rglob("*")) if file.suffix in (".yaml", ".tf", ".tfvars"))
    return {file.relative_to(ROOT / path).as_posix(): file.read_text("utf-8") for file in found}


TASKS = """\
resource "aws_ecs_service" "web" {
  name          = "web"
  desired_count = 1
}
"""
SYSTEMS: dict[str, Files] = {
    "shop": read("fixtures/imports/kubernetes/shop"),
    "wiring": read("fixtures/imports/kubernetes/wiring.yaml", "k8s/all.yaml"),
    "socks": read("fixtures/imports/compose/socks.yaml", "compose.yaml"),
    "notes": read("examples/notes/compose.yaml", "compose.yaml"),
    "orders": read("fixtures/imports/cloudformation/orders.yaml", "template.yaml"),
    "bookshop": {name: text for name, text in read("examples/bookshop").items() if name != "archlint.yaml"},
    "tasks": {"main.tf": TASKS + DATABASE},
}
