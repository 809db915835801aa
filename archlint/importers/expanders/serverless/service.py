"""A service of the Serverless Framework as a template of SAM, whose functions and events are much the same."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.importers.drafting.names import as_name
from archlint.importers.expanders.serverless.functions import ROLE, Functions, function_id, mapping, own_name
from archlint.importers.expanders.serverless.variables import Open, Variables
from archlint.importers.reading.expanded import LABEL, STACK, Deployed, ExpandedFile, merged, placed
from archlint.importers.selection.environments import Wanted
from archlint.production.certainty import is_certain
from archlint.production.parts import Part, SourceError, SourceFile

_WORD = re.compile(r"[A-Za-z]+")


def template_of(file: SourceFile, opened: Open, wanted: Wanted, paths: Sequence[str]) -> tuple[SourceFile, list[str]]:
    """The template, and what is left out of it. `paths` are the files of the service. Raises SourceError."""
    stage = _stage(file, wanted, paths)
    variables = Variables(file.documents[0], stage, opened)

    def section(path: str) -> Part:
        return variables.filled(variables.at(file.documents[0], path))

    provider, stated = section("provider"), section("service")
    if provider["name"].text() != "aws" and provider.text() != "aws":
        raise SourceError(file.name, "its provider is not AWS")
    name = (stated["name"] or stated).text() or "service"
    lists = {key: section(key) for key in ("functions", "resources", "stepFunctions")}
    omissions = [f"some of its {key} cannot be resolved" for key, part in lists.items() if _has_unknown(part)]
    omissions += ["its constructs are made by a plug-in"] if file.documents[0]["constructs"] else []
    own = _joined(lists["resources"])
    version = section("frameworkVersion").text() or ""
    functions = Functions(name, stage, provider, dict(_joined(lists["functions"]).items()), version)
    workflows = dict(_workflows(lists["stepFunctions"], functions))
    generated = {**functions.resources(), **_role(provider), **workflows}
    resources = placed(generated, stated.origin)
    for part in (own["Resources"], own["extensions"]):
        resources = merged(resources, part) if part.is_mapping else resources
    stack = provider["stackName"].text() or f"{name}-{stage}"
    template = {
        **dict(own.items()),
        LABEL: as_name(name),
        STACK: stack.replace(f"-{stage}", "") if is_certain(stated) and is_certain(provider["stackName"]) else "",
        "AWSTemplateFormatVersion": "2010-09-09",
        "Globals": {"Function": functions.shared()},
        "Resources": resources,
        "Outputs": dict(_outputs(own["Outputs"], stack)),
    }
    return Deployed(ExpandedFile(file, [placed(template, stated.origin)]), {}), omissions


def _stage(file: SourceFile, wanted: Wanted, paths: Sequence[str]) -> str:
    """The name of the wanted environment that the service and its files use most."""
    words = Counter(_WORD.findall(" ".join((re.sub(r"#.*|NODE_ENV.*", "", file.text), *paths))))
    words.update(2 * re.findall(r"(?m)^ +(\w+):", file.text))  # as a key, a name selects values
    return wanted.name if wanted.is_named_by(wanted.name) else max(wanted.spellings, key=words.__getitem__)


def _has_unknown(part: Part) -> bool:
    return any(inner.is_unknown for inner in (part, *part.each(), *part.values()))


def _joined(part: Part) -> Part:
    """A mapping, or a list of mappings from several files, as one."""
    whole = part if part.is_mapping else placed({}, part.origin)
    for item in part.each():
        whole = merged(whole, item) if item.is_mapping else whole
    return whole


def _role(provider: Part) -> dict[str, Part]:
    statements = provider.at("iam", "role", "statements") or provider["iamRoleStatements"]
    policies = [{"PolicyDocument": {"Statement": statements}}]
    return {ROLE: placed({"Type": "AWS::IAM::Role", "Properties": {"Policies": policies}}, statements.origin)}


def _outputs(outputs: Part, stack: str) -> Iterator[tuple[str, Part]]:
    """Each output once more, under the name by which `${cf:stack.output}` of another service finds it."""
    for name, output in outputs.items():
        yield name, output
        yield (
            f"{stack}.{name}",
            placed({"Value": output["Value"], "Export": {"Name": f"{stack}.{name}"}}, output.origin),
        )


def _workflows(stated: Part, functions: Functions) -> Iterator[tuple[str, Part]]:
    """Of the plug-in serverless-step-functions."""
    for key, machine in stated["stateMachines"].items():
        properties = mapping(
            Name=machine["name"],
            Type=machine["type"],
            Definition=_with_logical_ids(machine["definition"], functions),
            Events=functions.events(machine),
        )
        name = (machine["id"] or machine["name"]).text()
        id = own_name(name) if name else f"{own_name(key)}StepFunctionsStateMachine"
        resource = {"Type": "AWS::Serverless::StateMachine", LABEL: key, "Properties": properties}
        yield id, placed(resource, machine.origin)


def _with_logical_ids(part: Part, functions: Functions) -> Part:
    """A definition may name a function by its key: `!GetAtt resize.Arn`."""
    if part.is_mapping:
        named = part.first("Fn::GetAtt", "!GetAtt", "Ref", "!Ref")
        key = (named[0].text() or named.text() or "").removesuffix(".Arn")
        if key in functions.stated:
            return placed({"Ref": function_id(key)}, part.origin)
        return placed({key: _with_logical_ids(inner, functions) for key, inner in part.items()}, part.origin)
    return placed([_with_logical_ids(item, functions) for item in part.each()], part.origin) if part.is_list else part
