"""What holds for the gate on all manifests: form stops nothing, and no deletion is a repair."""

from __future__ import annotations

import json
import random
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from archlint.gate.matching.elements import NAMESPACES
from archlint.manifest.fast_path.compiled import MODELS
from archlint.manifest.references import references
from archlint.manifest.text.reader import read
from archlint.manifest.text.tree import TreeCopy, value_at
from archlint.system.build import COMPONENT_SECTIONS
from tests.support.gate.repository import commit, write
from tests.support.gate.running import codes

pytestmark = pytest.mark.usefixtures("repository")

ROOT = Path(__file__).parents[2]
FILES = [
    *sorted((ROOT / "fixtures" / "systems").glob("*.archlint.yaml")),
    ROOT / "examples" / "payments" / "archlint.yaml",
    *sorted((ROOT / "fixtures" / "incidents").glob("*/before*.yaml")),
]
SYSTEMS = {f"{file.parent.name}-{file.name.partition('.')[0]}": file for file in FILES if "expected" not in file.name}
FILE = "archlint.yaml"
BASELINE = ".archlint-baseline.json"


def manifest(name: str) -> dict:
    data = json.loads(json.dumps(read(SYSTEMS[name].read_bytes(), FILE).data, default=str))
    data.pop("waivers", None)
    for section in (*COMPONENT_SECTIONS, "flows"):  # their routes have names too
        for fields in data.get(section, {}).values():
            fields.pop("origins", None)
    return data


def text_of(data: dict, *, flow_style: bool | None = False) -> str:
    return yaml.safe_dump(data, sort_keys=False, default_flow_style=flow_style, width=120)


def renamed(data: dict, dice: random.Random) -> tuple[dict, dict[str, str]]:
    """Return the manifest with other names for its system, and for some components and flows; and these names."""
    components = [name for section in COMPONENT_SECTIONS for name in data.get(section, {})]
    names = {name: f"part-{dice.randrange(10**6)}" for name in dice.sample(components, min(2, len(components)))}
    flows = {name: f"journey-{dice.randrange(10**6)}" for name in list(data.get("flows", {}))[:1]}
    tree = TreeCopy(data)
    for kind, path, text in references(data):
        first, slash, rest = text.partition("/")
        new_names = flows if kind == "flow" else names
        tree.put(path, new_names.get(first, first) + slash + rest if kind != "team" else text)
    for path in (("verification", "load_test", "flow"),):
        if isinstance(flow := value_at(data, path), str):
            tree.put(path, flows.get(flow, flow))
    tree.put(("system", "name"), "another-name")
    for section in data.keys() & {*COMPONENT_SECTIONS, "flows"}:
        new = flows if section == "flows" else names
        tree.put((section,), {new.get(name, name): fields for name, fields in tree.data[section].items()})
    return tree.data, names | flows


def reordered(value: object, dice: random.Random) -> object:
    """Shuffle all keys. The order of calls is left: it says which comes first."""
    if isinstance(value, list):
        return [reordered(item, dice) for item in value]
    if not isinstance(value, dict):
        return value
    return {key: reordered(value[key], dice) for key in dice.sample(list(value), len(value))}


def with_defaults(data: dict) -> dict:
    """Move the most usual value of each field that all services or all stores state into `defaults`."""
    tree = TreeCopy(data)
    for kind, section in (("service", "services"), ("store", "datastores")):
        components = data.get(section, {})
        for key in ("replicas", "nodes", "zones", "technology", "tier"):
            values = [fields.get(key) for fields in components.values()]
            if not values or None in values or any(isinstance(value, dict) for value in values):
                continue
            usual = max(values, key=values.count)
            tree.put(("defaults", kind, key), usual)
            for name in (name for name in components if components[name][key] == usual):
                tree.remove((section, name, key))
    return tree.data


def accept(data: dict, findings: list[dict], dice: random.Random) -> dict:
    """Return the manifest with a waiver for some of the findings."""
    waivers = [
        {"check": found["code"], "path": found["path"], "reason": "known", "owner": "shop", "until": "2027-06-01"}
        for found in findings
        if dice.random() < 0.3 and not found["code"].startswith("MAN")
    ]
    return data | {"waivers": waivers} if waivers and "teams" not in data else data


def with_ignores(text: str, archlint, checks: set[str]) -> str:
    """Return a manifest with an ignore on each line that has a finding of these checks."""
    report = json.loads(archlint("check", "-", "--format", "json", stdin=text.encode()).out)
    lines = text.split("\n")
    for line, code in {found["line"]: found["code"] for found in report["findings"] if found["code"] in checks}.items():
        lines[line - 1] += f"  # archlint: ignore[{code}] known"
    return "\n".join(lines)


def with_renamed_waivers(data: dict, names: dict[str, str]) -> dict:
    def route(path: str) -> str:
        return re.sub(r"(?<=\[)[\w-]+|(?<=\.)[\w-]+", lambda name: names.get(name[0], name[0]), path)

    waivers = [waiver | {"path": route(waiver["path"])} for waiver in data.get("waivers", ())]
    return data | {"waivers": waivers} if waivers else data


@pytest.mark.tier("ci", one_in=24)
@pytest.mark.parametrize("seed", range(2))
@pytest.mark.parametrize("system", SYSTEMS)
def test_another_form_stops_nothing(archlint, gate, system, seed):
    dice = random.Random(f"{system} {seed}")
    data = manifest(system)
    findings = json.loads(archlint("check", "-", "--format", "json", stdin=text_of(data).encode()).out)["findings"]
    data = accept(data, findings, dice)
    ignored = {found["code"] for found in findings if dice.random() < 0.2 and not found["code"].startswith("MAN")}
    write({FILE: with_ignores(text_of(data), archlint, ignored)})
    options = ("--baseline", BASELINE) if seed else ()
    if options:
        archlint("baseline", "write")
    commit({})
    forms = {
        "renamed": with_ignores(text_of(with_renamed_waivers(*renamed(data, dice))), archlint, ignored),
        "reordered": with_ignores(text_of(reordered(data, dice)), archlint, ignored),
        "reformatted": text_of(data, flow_style=None),
        "defaults": with_ignores(text_of(with_defaults(data)), archlint, ignored),
    }
    for form, text in forms.items():
        write({FILE: text})
        assert [(form, found["code"], found["message"]) for found in gate(*options)] == []
        since = gate.report["since"]
        assert (form, since["fixed"], since["no_longer_judged"]) == (form, [], [])
        assert [(form, edit["path"]) for edit in since["edits"] if edit["kind"] != "renamed"] == []


def paths_in(value: object, path: tuple = ()) -> Iterator[tuple]:
    """Yield the path of each field, each list item and each component."""
    if isinstance(value, dict | list):
        for step, inner in value.items() if isinstance(value, dict) else enumerate(value):
            if path and (isinstance(step, str) or isinstance(inner, dict)):
                yield *path, step
            yield from paths_in(inner, (*path, step))


@pytest.mark.tier("ci", one_in=36)
@pytest.mark.parametrize("system", SYSTEMS)
def test_no_deletion_is_called_fixed(archlint, gate, system):
    data = manifest(system)
    commit({FILE: text_of(data)})
    findings = json.loads(archlint("check", "--format", "json").out)["findings"]
    at_findings = {found["path"].rpartition(".")[2] for found in findings}
    paths = list(paths_in(data))
    random.Random(system).shuffle(paths)
    # Fields at which findings stand are the likeliest to take one away.
    paths.sort(key=lambda path: path[-1] not in at_findings)
    assert paths
    for path in (*paths[:6], *paths[6:][-6:]):
        tree = TreeCopy(data)
        tree.remove(path)
        write({FILE: text_of(tree.data)})
        gate()
        assert (path, codes(gate.report["since"]["fixed"])) == (path, [])


def test_each_field_that_takes_a_reference_is_followed_across_renames():
    keys = {key for plans, _, _ in MODELS.values() for key, _, plan in plans if "){0,2}$" in repr(plan)}
    assert "entry" in keys
    assert keys <= NAMESPACES.keys()
