"""A misspelt field cannot pass for one that is not stated: mypy knows attributes, and routes are resolved here."""

from __future__ import annotations

import ast
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from functools import cache
from pathlib import Path

import pytest

from archlint.manifest import shapes
from archlint.manifest.models import SECTIONS
from archlint.manifest.shapes import Arm
from archlint.system import elements, sections

ROOT = Path(__file__).resolve().parents[2]
READERS = ("archlint/system", "archlint/analysis", "archlint/queries", "checks")
OF_OBJECTS = (ROOT / "checks/kubernetes", ROOT / "checks/changes")
"""What these checks miss is a key of a deployment file, not a field of a manifest."""

MISSPELT = """
from archlint.plugin import Call, Component, Element, External, Service

def fine(call: Call, service: Service) -> bool:
    return call.spec.access == "write" and service.spec.stateful is True

def field(external: External) -> object:
    return external.spec.contract_endz

def word(call: Call) -> bool:
    return call.spec.access == "wrte"

def of_any_component(component: Component) -> object:
    return component.spec.ownr

def through_an_absence(call: Call) -> object:
    return call.spec.retries.attempts if call.spec.retries else None
"""


@pytest.mark.tier("ci")
def test_mypy_rejects_a_misspelt_field_and_word(tmp_path: Path) -> None:
    (tmp_path / "misspelt.py").write_text(MISSPELT)
    command = [sys.executable, "-m", "mypy", str(tmp_path / "misspelt.py")]
    output = subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout
    assert {int(line) for line in re.findall(r"misspelt\.py:(\d+): error", output)} == {8, 11, 14, 17}, output


def element_classes() -> dict[str, type[elements.Element]]:
    found = {**vars(elements), **vars(sections)}
    return {name: kind for name, kind in found.items() if isinstance(kind, type) and issubclass(kind, elements.Element)}


def declared_spec(kind: type) -> str:
    return next(base.__annotations__["spec"] for base in kind.__mro__ if "spec" in getattr(base, "__annotations__", ()))


def test_no_element_has_a_spec_of_any_type() -> None:
    untyped = {name for name, kind in element_classes().items() if "Spec" not in declared_spec(kind)}
    assert untyped == {"Element", "Named"}
    assert declared_spec(elements.Element) == "object"


@cache
def models() -> dict[str, Arm]:
    found: dict[str, Arm] = {}
    waiting = [arm for section in SECTIONS for arm in shapes.at((section,))]
    for arm in waiting:
        if arm.items:
            waiting += shapes.arms(arm.items)
        elif arm.model and found.setdefault(arm.model.__name__, arm) is arm:
            waiting += [inner for key in shapes.fields(arm.model) for inner in shapes.step(arm, key)]
    return found


def resolves(route: str, start: Iterable[Arm]) -> bool:
    """The name of an item may be left out: `calls.payload` means `calls.*.payload`."""
    here = list(start)
    for key in re.sub(r"\[[^]]*\]", "", route).split("."):
        items = [item for arm in here if arm.items for item in shapes.arms(arm.items)]
        named = [inner for arm in here if not arm.items or not arm.names_components for inner in shapes.step(arm, key)]
        here = items if key == "*" else named + [inner for item in items for inner in shapes.step(item, key)]
    return bool(here)


def is_route(route: str, kinds: str) -> bool:
    """`kinds` is the annotation of the element that the route starts at; it may start anywhere without one."""
    classes = element_classes()
    names = " | ".join(declared_spec(classes[name]) if name in classes else "object" for name in kinds.split(" | "))
    if "object" not in names:
        return resolves(route, [models()[name] for name in re.findall(r"\w+", names)])
    section, _, rest = route.partition(".")
    return resolves(route, models().values()) or (
        section in SECTIONS and (not rest or resolves(rest, shapes.at((section,))))
    )


def routes_in(source: str) -> Iterator[tuple[int, str, str]]:
    """Line, route, and the annotation of the parameter that it is asked of."""
    for function in ast.parse(source).body:
        parameters = function.args.args if isinstance(function, ast.FunctionDef) else []
        kinds = {parameter.arg: ast.unparse(parameter.annotation) for parameter in parameters if parameter.annotation}
        for call in (node for node in ast.walk(function) if isinstance(node, ast.Call)):
            name = ast.unparse(call.func)
            first = ast.unparse(call.args[0]) if call.args else ""
            if name == "check":
                asked = [word.value for word in call.keywords if word.arg in ("needs", "states")]
                texts = [text for group in asked for text in getattr(group, "elts", ())]
                subject = next(iter(kinds), "")
            elif name in ("stated", "getattr") and first.endswith(".spec"):
                texts = call.args[1:2]
                subject = first.removesuffix(".spec")
            elif name in ("stated", "need", "Unknown"):
                texts = call.args
                subject = first if name == "need" else ""
            else:
                continue
            for text in texts:
                if isinstance(text, ast.Constant) and isinstance(text.value, str):
                    route = KEYS.get(text.value, text.value) if name == "getattr" else text.value
                    yield text.lineno, route, kinds.get(subject, "")


KEYS = {attribute: key for key, attribute in elements.ATTRIBUTES.items()}


@pytest.mark.tier("ci")
def test_each_literal_route_names_a_field() -> None:
    files = [file for folder in READERS for file in sorted((ROOT / folder).rglob("*.py"))]
    files = [file for file in files if file.parent not in OF_OBJECTS]
    routes = [(file, *found) for file in files for found in routes_in(file.read_text(encoding="utf-8"))]
    wrong = [
        f"{file.relative_to(ROOT)}:{line}: {route}" for file, line, route, kinds in routes if not is_route(route, kinds)
    ]
    assert len(routes) > 500
    assert wrong == []


@pytest.mark.parametrize(
    "line",
    [
        'stated(call.spec, "retries.atempts")',
        'stated(call.spec, "replicas")',
        'need(call, "timeout", "pool.sise")',
        'Unknown("services.*.calls.*.timout")',
        'getattr(other.spec, "hit_ration", None)',
    ],
)
def test_a_misspelt_route_is_found(line: str) -> None:
    routes = routes_in(f"def f(call: Call):\n    {line}")
    assert [is_route(route, kinds) for _, route, kinds in routes].count(False) == 1
