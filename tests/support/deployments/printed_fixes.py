"""Applies a fix to a deployment file as a reader would: from its printed text."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import NamedTuple

import yaml

from archlint.engine.findings.results import ReportedAlternative, ReportedFinding

REMOVED = object()
KEY = r"`([A-Za-z][\w.]*)`"
SET = re.compile(rf"(?:{KEY} and )?{KEY}(?: on '[\w-]+'| up)? to (?:`([\w.-]+)`|(\d\w*|true|false))")
ASSIGN = re.compile(r'`([\w.]+)(?:: | = )"?([\w./-]+)"?`(?! in the manifest)')
REMOVE = re.compile(rf"(?:[Rr]emove(?: any)?|fixed host port in|its own) {KEY}")
LIST = re.compile(rf"(?:[Ll]ist (?:one \w+ per \w+|different zones) in|add a zone to) {KEY}(?: \((\d+) in total)?")
CHOOSE = re.compile(rf"[Cc]hoose .*? for {KEY}")
SIZES = {"skuname": "GP_Standard_D2ds_v4", "hostinstancetype": "mq.m5.large", "nodetype": "ra3.xlplus"}
POD = ("spec", "template", "spec")
PROBE = (*POD, "containers", 0, "livenessProbe")
PARENTS_IN_KUBERNETES = {
    "spec": (),
    "strategy": ("spec",),
    "maxUnavailable": ("spec",),
    "minAvailable": ("spec",),
    "concurrencyPolicy": ("spec",),
    "terminationGracePeriodSeconds": POD,
    "timeoutSeconds": PROBE,
    "failureThreshold": PROBE,
}
ADDS_AN_OBJECT = re.compile(r"[Aa]dd a (`PodDisruptionBudget|dead-letter queue)|Move to an? `")


class Tagged(NamedTuple):
    """A CloudFormation function such as `!Ref`."""

    node: yaml.Node


class Loader(yaml.SafeLoader):
    pass


class Dumper(yaml.SafeDumper):
    pass


Loader.add_constructor(None, lambda _, node: Tagged(node))
Dumper.add_representer(Tagged, lambda _, tagged: tagged.node)


def printed_changes(text: str) -> dict[str, object]:
    """Return the new value of each key. A key that the reader must fill in gets an example."""
    changes = {key: yaml.safe_load(value) for key, value in ASSIGN.findall(text)}
    for *keys, word, number in SET.findall(text):
        changes |= dict.fromkeys(filter(None, keys), yaml.safe_load(word or number))
    changes |= {key: list("abcdef"[: int(count or 2)]) for key, count in LIST.findall(text)}
    changes |= {key: SIZES[key.replace("_", "").lower()] for key in CHOOSE.findall(text)}
    return changes | dict.fromkeys(REMOVE.findall(text), REMOVED)


def paths_in(data, path: tuple = ()) -> Iterator[tuple]:
    if isinstance(data, dict | list):
        for key in data if isinstance(data, dict) else range(len(data)):
            yield (*path, key)
            yield from paths_in(data[key], (*path, key))


def path_of(key: str, body: dict, alternative: ReportedAlternative) -> tuple | None:
    """Return where a printed key is or belongs, or None if that isn't clear."""
    names = tuple(key.split("."))
    written = [path for path in paths_in(body) if path[-len(names) :] == names]
    if len(written) == 1:
        return written[0]
    if "apiVersion" in body:
        return (*PARENTS_IN_KUBERNETES[names[0]], *names) if names[0] in PARENTS_IN_KUBERNETES else None
    if not alternative.steps and not alternative.values:  # a rule on resources prints whole paths
        return names
    steps = (tuple(".".join(step.path).split(".")) for step in alternative.steps)
    return max((path for path in steps if path[-len(names) :] == names), key=len, default=None)


def put(body: dict, path: tuple, value: object) -> None:
    for name in path[:-1]:
        if isinstance(body, dict) and not body.get(name):
            body[name] = {}
        body = body[name]
    if value is REMOVED:
        body.pop(path[-1], None)
    else:
        body[path[-1]] = value


def parse_hcl(lines: Iterator[str]) -> dict:
    """Return the blocks of HCL that has one literal argument on each line."""
    body = {}
    for line in map(str.strip, lines):
        if line == "}":
            break
        if line.endswith("{"):
            body[line.removesuffix(" {")] = parse_hcl(lines)
        else:
            body |= yaml.safe_load(line.replace(" = ", ": "))
    return body


def as_hcl(body: dict, *, is_call: bool = False) -> Iterator[str]:
    for key, value in body.items():
        if isinstance(value, dict) and not is_call:
            yield from (key + " {", *as_hcl(value, is_call=key.startswith("module ")), "}")
        else:
            yield f"{key} = {json.dumps(value)}"


def body_at(text: str, documents: list, line: int) -> dict | None:
    """Return the Kubernetes object, CloudFormation properties or Compose service at a line."""
    nodes = [node for node in yaml.compose_all(text) if node.start_mark.line < line]
    document = documents[len(nodes) - 1]
    if "apiVersion" in document:
        return document
    for section, members in nodes[-1].value:
        if section.value in ("Resources", "services"):
            names = [name.value for name, _ in members.value if name.start_mark.line < line]
            member = document[section.value][names[-1]] if names else None
            return member.setdefault("Properties", {}) if member and "Type" in member else member
    return None


def with_fix(sample: str, finding: ReportedFinding, alternative: ReportedAlternative) -> str | None:
    """Return a live manifest and its one file with the fix applied, or None if the text has no such edit."""
    manifest, heading, text = re.split(r"(?m)^(--- # .*\n)", sample)
    changes = printed_changes(alternative.text)
    if not changes or ADDS_AN_OBJECT.search(alternative.text) or not finding.file.endswith(heading.split()[-1]):
        return None
    is_hcl = finding.file.endswith(".tf")
    if is_hcl:
        blocks = parse_hcl(iter(text.splitlines()))
        heads = [line for line in text.splitlines()[: finding.place.line] if line.startswith(("resource", "module"))]
        body = blocks[heads[-1].removesuffix(" {")]
    else:
        documents = list(yaml.load_all(text, Loader))
        body = body_at(text, documents, finding.place.line)
    paths = [None if body is None else path_of(key, body, alternative) for key in changes]
    if None in paths:
        return None
    for path, value in zip(paths, changes.values(), strict=True):
        put(body, path, value)
    if "restart" in changes:  # one finding covers all services without a policy
        for service in documents[0]["services"].values():
            service.setdefault("restart", changes["restart"])
    edited = "\n".join(as_hcl(blocks)) if is_hcl else yaml.dump_all(documents, Dumper=Dumper, sort_keys=False)
    return f"{manifest}{heading}{edited}\n"
