"""Words the findings on schema faults. They quote keys and quantities, but no other value: it may be a password."""

from __future__ import annotations

import re
from typing import NamedTuple

from archlint.plugin import ERROR, INFO, WARNING, Trait
from archlint.production.changes import Revisions
from archlint.production.documents import KUSTOMIZATION
from archlint.production.findings import FileFinding
from archlint.production.naming import name_object
from archlint.production.objects import Object
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.quantities import valid_form
from archlint.production.validity.certainty import Certainty, certainty_of, former_place, similar_field
from archlint.production.validity.new_faults import Edited
from archlint.production.validity.shapes import Fault, Node, Problem, type_of
from archlint.production.validity.unusable_resources import (
    BELOW_REQUEST,
    INVALID,
    MILLIBYTES,
    NO_NUMBER,
    TOO_SMALL,
    request_for,
)
from archlint.production.validity.validated import Validated

_SEVERITIES = {Certainty.SURE: ERROR, Certainty.LIKELY: WARNING, Certainty.UNLIKELY: INFO}
_TYPE_NAMES = {
    "string": "a string",
    "integer": "an integer",
    "number": "a number",
    "boolean": "a boolean",
    "array": "a list",
    "object": "a mapping",
    "null": "empty",
}
_PLAIN_STEP = re.compile(r"\[?[\w./-]{0,100}\]?")
_SHOWN_STEPS = 3
_CONDITION = ", unless the deploy replaces the value"


class _Wording(NamedTuple):
    summary: str
    message: str
    remedy: str


def finding_of(fault: Fault, edit: Edited, revisions: Revisions) -> FileFinding:
    _, document = edit
    certainty = certainty_of(fault, edit, revisions)
    wording = _wording(fault, edit, certainty)
    node = fault.node
    is_hedged = fault.problem in (Problem.MISSING, Problem.UNKNOWN_FIELD)
    is_own_key = fault.problem is not Problem.MISSING and isinstance(node.part.name, str)
    return FileFinding(
        at=_origin(fault),
        about=document.source.address,
        rule=fault.problem.value,
        key=" ".join(filter(None, (fault.problem.value, _joined(node.steps), fault.detail))),
        severity=_SEVERITIES[certainty],
        summary=wording.summary,
        message=wording.message + (_CONDITION if certainty is Certainty.LIKELY and not is_hedged else ""),
        remedy=wording.remedy,
        quoted=(_plain(str(node.part.name)),) if is_own_key else tuple(fault.detail.split("|")),
        traits=(Trait.GUESS,) if certainty is Certainty.LIKELY else (),
    )


def _origin(fault: Fault) -> Origin:
    """Return where to correct the fault. A template writes the keys, but a values file may hold the value."""
    node = fault.node
    key = node.part.name
    if fault.problem is Problem.UNKNOWN_FIELD and node.parent is not None and isinstance(key, str):
        return node.parent.part.written_key(key)
    return node.part.origin


def _wording(fault: Fault, edit: Edited, certainty: Certainty) -> _Wording:
    _, document = edit
    match fault.problem:
        case Problem.WRONG_TYPE:
            return _wrong_type(fault, document)
        case Problem.MISSING:
            return _missing_field(fault, document, certainty)
        case Problem.UNKNOWN_FIELD:
            return _unknown_field(fault.node, edit, certainty)
        case Problem.REPEATED:
            return _repeated_key(fault.node, document)
        case Problem.WRONG_KIND:
            return _wrong_kind(fault, document)
        case Problem.RESOURCES:
            return _unusable_resource(fault, document)


def _wrong_type(fault: Fault, document: Validated) -> _Wording:
    node = fault.node
    assert node.shape is not None
    actual = fault.detail or type_of(node.part)
    expected = " or ".join(_TYPE_NAMES[name] for name in node.shape.types)
    path = _path(node)
    found = "a number" if actual == "integer" and "string" in node.shape.scalars else _TYPE_NAMES[actual]
    if actual == "null":
        remedy = f"Remove `{path}`, or give it a value."
    elif "string" in node.shape.scalars and actual not in ("array", "object"):
        remedy = _how_to_quote(node, document)
    elif actual == "string" and node.part.number() is not None and not node.shape.items:
        remedy = "Remove the quotes around the number."
    else:
        remedy = f"Write `{path}` as {expected}, and check its indentation."
    return _Wording(
        f"`{path}` must be {expected}",
        f"{_tool(document)} rejects {_subject(document)} because `{path}` is {found} instead of {expected}",
        remedy,
    )


def _how_to_quote(node: Node, document: Validated) -> str:
    if document.is_template:
        return "Put the value in quotes in the template, for example with `| quote`."
    if document.is_applied_by_flux and node.parent is not None and node.part.file is not node.parent.part.file:
        return "Put quotes inside the variable's value, because Flux drops those around `${NAME}`."
    return "Put the value in quotes."


def _missing_field(fault: Fault, document: Validated, certainty: Certainty) -> _Wording:
    *others, last = (f"`{key}`" for key in fault.detail.split("|"))
    fields = f"{', '.join(others)} or {last}" if others else last
    holder = f"`{_path(fault.node)}`" if fault.node.parent else "it"
    subject = _subject(document)
    messages = {
        Certainty.SURE: f"{_tool(document)} rejects {subject} because {holder} has no {fields}",
        Certainty.LIKELY: f"{_tool(document)} rejects {subject} unless the deploy sets {fields} for {holder}",
        Certainty.UNLIKELY: f"{subject} relies on another file or on the deploy to set {fields} for {holder}",
    }
    return _Wording(
        f"{subject} lacks {fields}",
        messages[certainty],
        f"Set {fields}, or correct its spelling and indentation.",
    )


def _unknown_field(field: Node, edit: Edited, certainty: Certainty) -> _Wording:
    _, document = edit
    assert field.parent is not None
    key = f"`{_plain(str(field.part.name))}`"
    place = f"in `{_path(field.parent)}`" if field.parent.parent else "at the top level"
    effect = "Compose rejects the file" if document.is_compose_file else "the deploy fails or ignores it"
    problem = f"{key} isn't a known field {place} of {_subject(document)}"
    messages = {
        Certainty.SURE: f"{problem}, so {effect}",
        Certainty.LIKELY: f"{problem}, and looks misspelt or misplaced. If it is, {effect}",
        Certainty.UNLIKELY: f"{problem}. It may be newer than archlint's schema",
    }
    former = former_place(field, edit)
    if former is not None and former.parent is not None and former.parent.parent is not None:
        remedy = f"Move {key} back to `{_path(former.parent)}`."
    elif similar := similar_field(field):
        remedy = f"Rename {key} to `{similar}`."
    else:
        remedy = f"Correct the indentation or spelling of {key}, or remove it."
    return _Wording(f"{key} isn't a known field {place}", messages[certainty], remedy)


def _repeated_key(node: Node, document: Validated) -> _Wording:
    tool = "Compose" if document.is_compose_file else "Kustomize"
    problem = f"`{_path(node)}` is set twice"
    return _Wording(problem, f"{tool} rejects {_subject(document)} because {problem}", "Remove one of the two keys.")


def _wrong_kind(fault: Fault, document: Validated) -> _Wording:
    version, _, kind = fault.detail.rpartition("/")
    part = document.source.part
    problem = f"`{part['apiVersion'].text()}` has no kind `{part['kind'].text()}`"
    return _Wording(
        problem,
        f"Kubernetes rejects {_subject(document)} because {problem}",
        f"Use `apiVersion: {version}` and `kind: {kind}`.",
    )


def _unusable_resource(fault: Fault, document: Validated) -> _Wording:
    node = fault.node
    text = node.part.text() or ""
    path = _path(node)
    setting = f"`{path}: {text}`"
    subject = _subject(document)
    if fault.detail == NO_NUMBER:
        message = f"Kubernetes rejects {subject} because `{path}` isn't a quantity"
        return _Wording(f"`{path}` isn't a quantity", message, "Use a number, or correct the key's indentation.")
    if fault.detail == INVALID:
        message = f"Kubernetes rejects {subject} because {setting} isn't a valid quantity"
        return _Wording(f"invalid quantity {setting}", message, f"Use {valid_form(str(node.part.name), text)}.")
    if fault.detail == BELOW_REQUEST:
        request = request_for(node).text()
        tool = "Docker" if document.is_compose_file else "Kubernetes"
        message = f"{tool} rejects {subject} because {setting} is below the requested {request}"
        return _Wording(
            f"{setting} is below its request", message, f"Raise the limit to {request}, or lower the request."
        )
    if fault.detail in (MILLIBYTES, TOO_SMALL):
        unit = "thousandths of a byte" if fault.detail == MILLIBYTES else "less than 1MiB"
        is_limit = fault.detail == TOO_SMALL or "limits" in node.steps
        effect = "so the container can't start" if is_limit else "which is almost nothing"
        remedy = f"Write `{text[:-1]}Mi`." if fault.detail == MILLIBYTES else "Add a unit, or use a larger one."
        return _Wording(f"{setting} means {unit}", f"{setting} in {subject} means {unit}, {effect}", remedy)
    message = f"{setting} in {subject} means millions of cores, so its pods are never scheduled"
    return _Wording(f"{setting} is a size", message, "Use a number of cores, such as `2` or `500m`.")


def _tool(document: Validated) -> str:
    source = document.source
    if document.is_compose_file:
        return "Compose"
    return "Kustomize" if not isinstance(source, Object) and source.schema == KUSTOMIZATION else "Kubernetes"


def _subject(document: Validated) -> str:
    source = document.source
    if isinstance(source, Object):
        return name_object(source).replace(UNKNOWN_TEXT, "*")
    return "an object" if _tool(document) == "Kubernetes" else source.part.file.name


def _path(node: Node) -> str:
    """Return the end of a value's path, such as `env[VERBOSE].value`."""
    steps = node.steps[-_SHOWN_STEPS:]
    if not steps:
        return "(top level)"
    return _joined(steps[1:] if steps[0].startswith("[") else steps)


def _joined(steps: tuple[str, ...]) -> str:
    return "".join(_plain(step) if step.startswith("[") else f".{_plain(step)}" for step in steps).removeprefix(".")


def _plain(step: str) -> str:
    """Return a key or name, or `*` if it is other text that a mistake has turned into a key."""
    return step.replace(UNKNOWN_TEXT, "*") if _PLAIN_STEP.fullmatch(step) else "*"
