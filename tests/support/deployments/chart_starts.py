"""Ordinary states of a repository that installs a Helm chart."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product
from typing import NamedTuple

import yaml

from archlint.importers.expanders.helm.chart_marks import charts_named
from archlint.knowledge.generated.known_signs import CHARTS
from archlint.knowledge.technology import ChartFacts

VERSION = "99.0.0"
VALUES = "shop/values.yaml"


class Start(NamedTuple):
    """`file` has the values of the release, below the keys of `root`. `defaults` are by the keys that a Fix names."""

    files: dict[str, str]
    file: str = VALUES
    root: str = ""
    defaults: dict[str, str] | None = None


def put(data: dict, route: str, value: object) -> object:
    """Set the value at a dotted path, and return the one before."""
    *sections, key = route.split(".")
    for section in sections:
        data = data.setdefault(section, {})
    before = data.get(key)
    data[key] = value
    return before


def nested(values: dict[str, str]) -> dict:
    data = {}
    for route, value in values.items():
        put(data, route, yaml.safe_load(value))
    return data


def chart_file(name: str, *dependencies: dict) -> str:
    return yaml.safe_dump({"apiVersion": "v2", "name": name, "version": VERSION, "dependencies": list(dependencies)})


def address(chart: ChartFacts) -> str:
    return f"https://charts.example.org/{chart.publisher}"


def as_dependency(chart: ChartFacts, values: dict, alias: str = "") -> Start:
    key = alias or chart.names[0]
    dependency = {"name": chart.names[0], "alias": key, "version": VERSION, "repository": address(chart)}
    files = {"shop/Chart.yaml": chart_file("shop", dependency), VALUES: yaml.safe_dump({key: values} if values else {})}
    return Start(files, defaults={f"{key}.{route}": value for route, value in chart.defaults.items()})


def with_alias(chart: ChartFacts, values: dict) -> Start:
    return as_dependency(chart, values, "orders")


def by_argo(chart: ChartFacts, values: dict) -> Start:
    source = {"repoURL": address(chart), "chart": chart.names[0], "targetRevision": VERSION}
    application = {
        "apiVersion": "argoproj.io/v1alpha1",
        "kind": "Application",
        "metadata": {"name": "orders"},
        "spec": {"source": {**source, "helm": {"valuesObject": values}}},
    }
    return Start(
        {"app.yaml": yaml.safe_dump(application)}, "app.yaml", "spec.source.helm.valuesObject.", chart.defaults
    )


def by_helmfile(chart: ChartFacts, values: dict) -> Start:
    release = {"name": "orders", "chart": f"{chart.publisher}/{chart.names[0]}", "version": VERSION, "values": [VALUES]}
    helmfile = {"repositories": [{"name": chart.publisher, "url": address(chart)}], "releases": [release]}
    return Start({"helmfile.yaml": yaml.safe_dump(helmfile), VALUES: yaml.safe_dump(values)}, defaults=chart.defaults)


def states_of(chart: ChartFacts) -> Iterator[dict[str, str]]:
    """Yield the defaults, and each layout with its default counts and with low ones."""
    yield {}
    switched_off = {route: "false" for route, value in chart.defaults.items() if value == "true"}
    for layout in chart.layouts:
        chosen = switched_off | dict(layout.when)
        yield chosen
        for counts in product((0, 1, 2), repeat=len(layout.counts)):
            if 0 < layout.fixed + sum(counts) <= 2:
                yield chosen | dict(zip(layout.counts, map(str, counts), strict=True))


def releases_of_known_charts() -> Iterator[tuple[str, Start]]:
    for chart in (chart for name in CHARTS for chart in charts_named(name)):
        for state, install in product(states_of(chart), (as_dependency, with_alias, by_argo, by_helmfile)):
            stated = ",".join(f"{route}={value}" for route, value in state.items())
            yield f"{chart.publisher}/{chart.names[0]} {install.__name__} {stated}", install(chart, nested(state))


def template(image: str, count: str) -> str:
    return f"""\
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: orders}}
spec:
  replicas: {{{{ .Values.{count} }}}}
  template:
    spec: {{containers: [{{name: main, image: "{image}", command: [/join.sh], ports: [{{containerPort: 80}}]}}]}}
"""


def own_chart(image: str, count: str, folder: str = "shop") -> dict[str, str]:
    return {
        f"{folder}/Chart.yaml": chart_file(folder.rpartition("/")[2]),
        f"{folder}/values.yaml": yaml.safe_dump(nested({count: "1"})),
        f"{folder}/templates/main.yaml": template(image, count),
    }


def releases_of_local_charts() -> Iterator[tuple[str, Start]]:
    web = own_chart("shop/web:1", "web.pods")
    yield "own chart", Start(web)
    yield "own chart, a template in a value", Start({**web, VALUES: web[VALUES] + 'host: "{{ .Release.Name }}"\n'})
    production = "shop/values-production.yaml"
    yield "own chart, production", Start({**web, production: web[VALUES]}, production)
    for name, image in (("web", "shop/web:1"), ("rabbitmq", "rabbitmq:4")):
        files = own_chart(image, "replicaCount", f"shop/charts/{name}")
        files["shop/Chart.yaml"] = chart_file("shop", {"name": name, "version": VERSION})
        yield f"subchart {name}", Start({**files, VALUES: f"{name}:\n  replicaCount: 1\n"})
