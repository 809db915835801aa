"""What holds for the gate on all deployment files: form is no risk, and a step towards a Fix is not stopped."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
import yaml

from tests.support.deployments.systems import SYSTEMS, TASKS, Files
from tests.support.gate.reasons import COMPOSE, POOLS, SCALER, pools, server
from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, change
from tests.support.gate.shop import LIVE, replicas

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


def objects_in(text: str) -> list[dict]:
    return list(filter(None, yaml.safe_load_all(text))) if "\nkind:" in text and "{{" not in text else []


def move(files: Files) -> Files:
    return {f"platform/{name}": text for name, text in files.items()}


def split(files: Files) -> Files:
    result: Files = {}
    for name, text in files.items():
        stem, _, suffix = name.rpartition(".")
        parts = re.split(r"(?m)^(?=resource )", text) if suffix == "tf" else list(map(yaml.dump, objects_in(text)))
        result |= {f"{stem}-{at}.{suffix}": part for at, part in enumerate(parts)} if parts else {name: text}
    return result


def rename(files: Files) -> Files:
    """Each stateless workload gets a prefix, and each image of a pod another registry."""
    result: Files = {}
    for name, text in files.items():
        renamed = text.replace('"web"', '"shop_web"') if name.endswith(".tf") else text
        if objects := objects_in(text):
            for item in objects:
                target = item.get("spec", {}).get("scaleTargetRef", {})
                for kind, named in ((item["kind"], item.get("metadata")), (target.get("kind"), target)):
                    if kind == "Deployment":
                        named["name"] = f"team-{named['name']}"
            renamed = yaml.dump_all(objects).replace(" image: ", " image: mirror.example/")
        elif name == "compose.yaml":
            first = next(iter(yaml.safe_load(text)["services"]))
            renamed = re.sub(rf"(?<![\w-]){first}(?![\w-])", f"team-{first}", text)
        result[name] = renamed
    return result


def to_variables(files: Files) -> Files:
    result: Files = {}
    for name, text in files.items():
        if name.endswith(".tf"):
            literal = re.compile(r"(?m)^(  (?!default)\w+ += )(\d+|true|false)$")
            values = sorted({value for _, value in literal.findall(text)})
            declared = "".join(f'variable "is_{value}" {{ default = {value} }}\n' for value in values)
            result[name] = declared + literal.sub(r"\1var.is_\2", text)
        elif name == "compose.yaml":
            result[name] = re.sub(r"(?m)^( +(image|replicas|restart): )([\w./:-]+)$", r"\1${\2:-\3}", text)
    return files | result


def to_autoscalers(files: Files) -> Files:
    """A count becomes the minimum of an autoscaler."""
    scaled = [item.get("spec", {}).get("scaleTargetRef", {}).get("name") for item in all_objects(files)]
    result: Files = {}
    for name, text in files.items():
        objects = objects_in(text)
        for item in [item for item in objects if item["kind"] == "Deployment"]:
            if item["metadata"]["name"] not in scaled and (count := item["spec"].pop("replicas", 1)):
                scaler = yaml.safe_load(SCALER.replace("web", item["metadata"]["name"]) % (count + 3))
                scaler["spec"]["minReplicas"] = count
                objects.append(scaler | {"metadata": item["metadata"]})
                result[name] = yaml.dump_all(objects)
        if TASKS in text:
            target = 'min_capacity = 1\nmax_capacity = 4\nresource_id = "service/a/${aws_ecs_service.web.name}"'
            result[name] = text + f'resource "aws_appautoscaling_target" "web" {{\n{target}\n}}\n'
    return files | result


def all_objects(files: Files) -> Iterator[dict]:
    return (item for text in files.values() for item in objects_in(text))


FORMS = {
    move: ("shop", "socks", "orders", "bookshop"),
    split: ("shop", "wiring", "bookshop", "tasks"),
    rename: ("shop", "wiring", "socks", "notes", "tasks"),
    to_variables: ("socks", "bookshop", "tasks"),
    to_autoscalers: ("shop", "tasks"),
}


@pytest.mark.parametrize(("form", "system"), [(form, name) for form, names in FORMS.items() for name in names])
def test_a_change_of_form_makes_no_old_risk_new(gate, form, system):
    base = SYSTEMS[system]
    assert form(base) != base
    change(base, form(base))
    new = {finding["code"] for finding in gate(*FILES)}
    assert any(finding["suppressed"] for finding in gate.report["findings"]), "it had risks"
    # An autoscaler brings risks of its own, which nothing had in the base.
    assert new <= ({"OPS093"} if form is to_autoscalers else set())
    assert gate.report["since"]["fixed"] == []


PROMISE = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"


def with_pool(limit: int) -> Files:
    return {"compose.yaml": COMPOSE % f"-c max_connections={limit}", "archlint.yaml": POOLS % 100}


def with_slots(slots: int) -> Files:
    capacity = f"{{concurrency: {slots}}}\n    latency: {{mean: 100ms}}"
    return replicas(4) | {"archlint.yaml": LIVE.replace("{per_replica: 200/s}", capacity)}


def with_scaler(most: int) -> Files:
    return {"web.yaml": server("web", 2), "scaler.yaml": SCALER % most, "archlint.yaml": LIVE}


REPAIRS = {
    "LAW120 by replicas": (lambda count: {"web.yaml": server("web", count), "archlint.yaml": PROMISE}, (1, 2, 3)),
    "LAW130 by replicas": (lambda count: replicas(count) | {"archlint.yaml": LIVE}, (2, 3, 4, 5, 6, 8)),
    "LAW130 by the maximum": (with_scaler, (3, 4, 5, 8)),
    "LAW020 by slots": (with_slots, (10, 19, 21, 26, 40)),
    "LIM002 by pools": (pools, (200, 95, 85, 75, 50)),
    "LIM002 by replicas": (lambda count: pools(50) | {"web.yaml": server("web", count)}, (30, 17, 10)),
    "LAW022 by the limit": (with_pool, (20, 90, 110, 200)),
}


@pytest.mark.parametrize("repair", REPAIRS)
def test_no_step_towards_a_fix_is_stopped(gate, repair):
    files, (start, *steps) = REPAIRS[repair]
    commit(files(start))
    fixed = []
    for value in steps:
        write(files(value))
        assert [finding["message"] for finding in gate()] == [], value
        fixed += [finding["code"] for finding in gate.report["since"]["fixed"]]
        commit({})
    assert repair.split()[0] in fixed
