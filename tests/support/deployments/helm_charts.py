"""Small repositories with charts, and what comes out of them."""

from __future__ import annotations

from pathlib import Path

from archlint.importers.expanders.helm.hooks import is_temporary_hook
from archlint.importers.expanders.helm.releases import Charts
from archlint.importers.selection.files import Files
from archlint.importers.selection.record import Choice, Inventory
from archlint.importers.selection.repository import Repository
from tests.support.gate.reasons import server

CHART = "apiVersion: v2\nname: shop\nversion: 1.0.0\n"
WEB = """apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicaCount }}
"""


def write(folder: Path, files: dict[str, str | bytes]) -> None:
    (folder / ".git").mkdir(parents=True, exist_ok=True)
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())


class Rendered:
    """The objects of all charts that nothing deploys."""

    def __init__(self, folder: Path, files: dict[str, str | bytes] | None = None, **choice) -> None:
        if files is not None:
            write(folder, files)
        self.repository = Repository(str(folder), Files(), Inventory(Choice(**choice)))
        self.charts = Charts(self.repository)
        objects = [part for release in self.charts.standalone() for part in self.charts.render(release, [])]
        lasting = [part for part in objects if not is_temporary_hook(part)]
        self.objects = {(part["kind"].text(), part["metadata"]["name"].text()): part for part in lasting}

    def __getitem__(self, key):
        return self.objects[key]

    @property
    def replicas(self) -> dict:
        kinds = ("Deployment", "StatefulSet")
        return {name: part["spec"]["replicas"].value for (kind, name), part in self.objects.items() if kind in kinds}

    @property
    def unread(self) -> dict[str, str]:
        return {Path(entry.path).name: entry.reason for entry in self.repository.inventory.of("unread")}


def config_map(body: str) -> str:
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  result: {body}\n"


def place(part) -> str:
    return str(part.origin).rpartition("/")[2]


UMBRELLA = {
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies:\n"
    "- {name: mail, version: 1.0.0, repository: 'https://charts.example'}\n",
    "shop/templates/web.yaml": server("web"),
}


def subchart(name: str) -> dict[str, str]:
    folder = f"shop/charts/{name}"
    chart = f"{{apiVersion: v2, name: {name}, version: 1.0.0}}\n"
    return {f"{folder}/Chart.yaml": chart, f"{folder}/templates/all.yaml": server(name)}
