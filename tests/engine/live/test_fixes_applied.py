"""Each Fix that names a chart's value or a module's input is applied as it is printed, and then its finding ends."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import partial
from pathlib import Path

import pytest
import yaml

from archlint.importers.expanders.helm.chart_marks import charts_named
from tests.support.deployments import chart_starts, module_starts
from tests.support.deployments.chart_starts import Start, as_dependency, nested, own_chart, put
from tests.support.deployments.module_starts import call, cluster, variable
from tests.support.following_fixes import CHART, GATE, SCALER, commit
from tests.support.gate.repository import write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("shop_folder")]

FILES = ("--from", "auto", ".", "--objective", "99.9%")
RELEASES = dict((*chart_starts.releases_of_known_charts(), *chart_starts.releases_of_local_charts()))
CALLS = dict((*module_starts.calls_of_remote_modules(), *module_starts.passed_inputs()))
SET = re.compile(r"(?:`([\w.-]+)` and )?`([\w.-]+)`(?: (?:of|on) '[\w-]+')? to `?([\w-]+)")
MORE = re.compile(r"(?:Raise|Add entries to) `([\w.]+)` until")
ONE_MORE = "one more"
OTHER_DEPLOYMENT = re.compile("chart doesn't support failover|switch to a new module call|Memcached can't replicate")


def steps_of(finding: dict) -> dict[str, str]:
    """Return the value that the first alternative gives each key, by the variable where it names one."""
    remedy = finding["remedy"].partition(" Or ")[0]
    for precaution in finding["fixes"][0]["precautions"]:  # these name server settings, not chart values
        remedy = remedy.replace(precaution["text"], "")
    steps = {key: value for *keys, value in SET.findall(remedy) for key in keys if key}
    steps |= dict.fromkeys(MORE.findall(remedy), ONE_MORE)
    variables = dict(re.findall(r"The value of `(\w+)` comes from `([\w.]+)`", remedy))
    return {variables.get(key, key): value for key, value in steps.items()}


def set_value(start: Start, finding: dict, key: str, value: str) -> None:
    key = key.removeprefix(start.root)
    data = yaml.safe_load(Path(start.file).read_text(encoding="utf-8"))
    before = put(data, start.root + key, yaml.safe_load(value))
    if before is None:
        before = yaml.safe_load(start.defaults[key])
    assert before != yaml.safe_load(value), finding["remedy"]
    write({start.file: yaml.safe_dump(data)})


def with_one_more(literal: str) -> str:
    if literal.isdecimal():
        return str(int(literal) + 1)
    return literal[:-1] + (', "two"]' if literal.startswith("[") else ", two = {} }")


def set_input(finding: dict, key: str, value: str) -> None:
    """Change the key in the file of the finding. If it is not there, add it to the call."""
    remedy = finding["remedy"]
    name = key.removeprefix("var.")
    paths = sorted(path for path in Path().rglob("*") if path.suffix in (".tf", ".tfvars", ".hcl"))
    texts = {path.as_posix(): path.read_text(encoding="utf-8") for path in paths}
    before = rf'variable "{name}" {{\n  default = ' if key != name else rf"\b{name} = "
    assignment = re.compile(before + r'([\[{].*|[\w".]+)')
    is_for_call = f"`{name}` in this module call" in remedy
    current = assignment.search("".join(texts.values()) if is_for_call else texts[finding["file"]])
    if value == ONE_MORE:
        value = with_one_more(current[1])
    elif not re.fullmatch(r"\d+|true|false", value):
        value = f'"{value}"'
    assert not current or current[1] != value, remedy
    if current and not is_for_call:
        write({finding["file"]: current.string[: current.start(1)] + value + current.string[current.end(1) :]})
        return
    line = f"{name} = {value}"
    file = [file for file, text in texts.items() if "source = " in text][-1]
    if section := re.search(r"In `(\w+)`, set", remedy):
        line = f"{section[1]} = {{ {line} }}"
        texts[file] = texts[file].replace(f"  {section[1]} = null\n", "")
    if "In its `services` entry" in remedy:
        write({file: texts[file].replace(" } }", f", {line} }} }}")})
    else:
        write({file: re.sub(r'(module "orders"|inputs =) \{\n', rf"\g<0>  {line}\n", texts[file])})


def apply_each_fix(risks, files: dict[str, str], apply: Callable[[dict, str, str], None]) -> list[dict]:
    """Apply one Fix after the other, and return the findings whose Fix names no value."""
    write(files)
    findings = risks(*FILES)
    while finding := next((finding for finding in findings if steps_of(finding)), None):
        commit()
        for key, value in steps_of(finding).items():
            apply(finding, key, value)
        findings = risks(*FILES)
        assert finding["code"] not in [left["code"] for left in findings], finding["remedy"]
        cautions = " ".join(precaution["text"] for precaution in finding["fixes"][0]["precautions"])
        stops = [stop["message"] for stop in risks(*FILES, *GATE) if f"suppress {stop['code']}" not in cautions]
        assert stops == [], finding["remedy"]
    return findings


def dead_ends(findings: list[dict]) -> list[str]:
    """Return the Fixes for copies, failover and backups that do not say why they name no value."""
    remedies = [finding["remedy"] for finding in findings if finding["code"] in ("LAW120", "LAW123", "OPS010")]
    return [remedy for remedy in remedies if not OTHER_DEPLOYMENT.search(remedy)]


@pytest.mark.tier("ci", one_in=24)
@pytest.mark.parametrize("release", RELEASES)
def test_the_values_of_a_fix_end_its_finding(risks, release: str) -> None:
    start = RELEASES[release]
    assert dead_ends(apply_each_fix(risks, start.files, partial(set_value, start))) == []


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("caller", CALLS)
def test_the_inputs_of_a_fix_end_its_finding(risks, caller: str) -> None:
    assert dead_ends(apply_each_fix(risks, CALLS[caller], set_input)) == []


def known(name: str, values: dict[str, str], **other_facts: str) -> dict[str, str]:
    return as_dependency(charts_named(name)[0]._replace(**other_facts), nested(values)).files


def counted(repetition: str, value: str) -> dict[str, str]:
    module = variable("wanted") + cluster(repetition)
    return {"main.tf": call("./modules/db", f"wanted = {value}"), "modules/db/main.tf": module}


ONE_MEMBER = {"architecture": "replicaset", "replicaCount": "1", "arbiter.enabled": "false"}
SAME_BOUNDS = CHART | {
    "chart/values.yaml": "least: 1\n",
    "chart/templates/scaler.yaml": SCALER.replace("most", "least"),
}
SENTENCES = {
    "one member": (known("mongodb", ONE_MEMBER), r"Set `mongodb.replicaCount` to 3 in the chart values\. Caution: if"),
    "another mode": (known("mongodb", {}), "`replicaset` and .* Caution: the pods .* will get new, empty"),
    "the chart's minimum": (known("minio", {"statefulset.replicaCount": "2"}), "replicaCount` to 4"),
    "too few shards": (known("redis-cluster", {"cluster.nodes": "4"}), r"cluster\.nodes` to 6 in"),
    "too few shards of three pods": (known("redis-cluster", {"cluster.replicas": "2"}), r"cluster\.nodes` to 9 in"),
    "another publisher": (known("redis", {"replicas": "1"}, publisher="other"), "or an operator such as"),
    "a cluster of another publisher": (known("opensearch", {"replicas": "1"}, publisher="other"), "replicas` to 3"),
    "only the name of a chart": (own_chart("redis:7", "redis.replicas"), "or an operator such as"),
    "one value for both bounds": (SAME_BOUNDS, r"Set `least` to 2\.$"),
    "an input counts": (counted("count = var.wanted", "1"), r"Set `wanted` to 2\.$"),
    "an input only creates": (counted("count = var.wanted ? 1 : 0", "true"), r"Add a second `\w+` in another zone\.$"),
}


@pytest.mark.parametrize("case", SENTENCES)
def test_a_fix_names_only_what_helps(risks, case: str) -> None:
    files, expected = SENTENCES[case]
    write(files)
    (finding,) = risks(*FILES, "--select", "LAW120")
    assert re.search(expected, finding["remedy"]), finding["remedy"]


@pytest.mark.parametrize("line", ['resource "aws_rds_cluster_instance"', 'module "orders"', "  wanted = "])
def test_an_ignore_works_at_the_count_and_at_the_instances(risks, line: str) -> None:
    ignore = "# archlint: ignore[LAW120] only staff use it\n"
    write({name: text.replace(line, ignore + line) for name, text in counted("count = var.wanted", "1").items()})
    assert risks(*FILES) == []
