"""Finds the keys whose values differ between two versions of a file, without evaluating the file."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from archlint.gate.diff.line_values import ComputedValue, edits_on_lines
from archlint.gate.diff.lines import TEMPLATE_CODE, ChangedFile
from archlint.gate.diff.secrets import secret_lines
from archlint.manifest.text.credentials import holds_credentials
from archlint.production.parts import Fields, Origin, Part, SourceError, SourceFile
from archlint.production.value_edits import ValueEdit, edits_below, has_value, single_edits
lazy from archlint.gate.diff.hcl_keys import hcl_document
lazy from archlint.importers.reading.files import ParsedFile
lazy from archlint.importers.reading.rewritten import embedded

HCL_FILES = (".tf", ".tofu", ".tfvars", ".hcl")
_DATA_FILES = (".yaml", ".yml", ".json", ".toml")
_WITH_DOCUMENT = re.compile(r"(?i)(?:values|patch|definitions|yaml_body|\.ya?ml|\.json)$")
_YAML_1_1_BOOLEANS = {"yes": True, "on": True, "y": True, "no": False, "off": False, "n": False}
_POSITION = re.compile(r"\w+\(\d+\)")
"""Matches the key of a document, or of a function's argument."""
_PLAIN_KEY = re.compile(r"[\w./:@ -]{1,80}")
_WITH_DOTTED_NAMES = ("set", "set_string", "parameters")
"""Lists in which a name such as `env.DEBUG` is a path of Helm values."""


def edits_in(file: ChangedFile) -> list[ValueEdit]:
    """Return each mapping, list and value that differs. In a template or an unknown format, each changed line does."""
    return file.read_with(_edits_in)


def single_edits_in(file: ChangedFile) -> list[ValueEdit]:
    return [edit for edit in edits_in(file) if edit.is_single]


def _edits_in(file: ChangedFile) -> list[ValueEdit]:
    changed = [*(file.base[line - 1] for line in file.deleted), *(file.head[line - 1] for line in file.replaced)]
    # A template also runs the code in comments, which a parser drops.
    if not any(map(TEMPLATE_CODE.search, changed)):
        base = _tree_of(file.name, file.base)
        head = _tree_of(file.name, file.head)
        if base is not None and head is not None:
            return list(edits_below(ValueEdit(base, head)))
    return edits_on_lines(file, file.deleted, file.replaced)


def values_in(path: str, lines: Sequence[str]) -> list[ValueEdit] | None:
    """Return the single values of a file, as if they were added, or None if the file can't be parsed."""
    tree = _tree_of(path, lines)
    if tree is None:
        return None
    return single_edits(tree.with_value(None), tree)


def _tree_of(path: str, lines: Sequence[str]) -> Part | None:
    """Return the content of a YAML, JSON, TOML or HCL file, or None if it has another format or doesn't parse."""
    file = ParsedFile(path, "\n".join(lines) + "\n")
    try:
        if path.endswith(HCL_FILES):
            return hcl_document(file)
        return Part(file, _by_object(file.documents), (0, 0), (0, 0)) if path.endswith(_DATA_FILES) else None
    except SourceError:
        return None


def _by_object(documents: Iterable[Part]) -> Fields:
    """Return the documents as one mapping, with each Kubernetes object under its kind and name."""
    root = Fields()
    for document in documents:
        _read_as_deployed(document, set())
        siblings = root
        for key in filter(None, (document["kind"].text(), document.at("metadata", "name").text())):
            if key not in siblings:
                siblings.put(key, document.with_value(Fields()))
            siblings = siblings[key]
        namesakes = [key for key in siblings if _POSITION.fullmatch(key)]
        siblings.put(f"document({len(namesakes)})", document)
    return root


def _read_as_deployed(section: Part, visited: set[int]) -> None:
    """Replace the scalars below a part with what a deployment tool makes of them."""
    if not (section.is_mapping or section.is_list) or id(section.value) in visited:  # an alias repeats a section
        return
    visited.add(id(section.value))
    for part in (*section.values(), *section.each()):
        if isinstance(part.value, str | float):
            section.value[part.name] = _deployed_value(part, str(part.name if section.is_mapping else section.name))
        else:
            _read_as_deployed(part, visited)


def _deployed_value(part: Part, key: str) -> object:
    origin = part.value_origin
    written = origin.file.text[origin.start : origin.end]
    if isinstance(part.value, float):  # version 1.10 isn't 1.1
        return written if written[:1].isdigit() else part.value
    # Helm and Kubernetes read an unquoted `no` as false, so adding quotes is an edit.
    if written.lower() in _YAML_1_1_BOOLEANS:
        return _YAML_1_1_BOOLEANS[written.lower()]
    if "\n" not in part.value or not _WITH_DOCUMENT.search(key) or TEMPLATE_CODE.search(part.value):
        return part.value
    try:
        return _by_object(embedded(part))  # such as the `values` of an Argo CD application
    except SourceError:  # then it is a plain text
        return part.value


def steps_of(edit: ValueEdit) -> list[str]:
    """Return the keys of an edit that have a meaning, so without positions in files, lists and function calls."""
    steps: list[str] = []
    for name in edit.names:
        if steps and steps[-1] in _WITH_DOTTED_NAMES:
            steps += name.split(".")
        elif not _POSITION.fullmatch(name):
            steps.append(name)
    return steps


def safe_steps_of(edit: ValueEdit) -> list[str]:
    """Return the steps of an edit with `*` for each that may be a secret. Inside a secret, they end above it."""
    if any(part.origin.place.line in part.file.read_with(_secret_lines) for part in edit.sides):
        return safe_steps_of(edit.parent) if edit.parent and steps_of(edit.parent) else []
    # The `key` of a list item without a value may be an API key.
    items = (item for item in (edit, *edit.ancestors()) if item.is_named_item and item.sides[0].is_mapping)
    hidden = {item.path[-1] for item in items if not item.sides[0]["name"] and not has_value(item.sides[0])}
    return [step if step not in hidden and _is_plain_key(step) else "*" for step in steps_of(edit)]


def _is_plain_key(key: str) -> bool:
    return bool(_PLAIN_KEY.fullmatch(key)) and not holds_credentials(key)


def _secret_lines(file: SourceFile) -> set[int]:
    return secret_lines(file.text.splitlines())


def object_of(edit: ValueEdit) -> list[str]:
    """Return the kind and name of the Kubernetes object around an edit, as far as its document has them."""
    names = edit.names
    documents = [index for index, name in enumerate(names) if _POSITION.fullmatch(name) and name.startswith("document")]
    return names[: documents[0]] if documents else []


def values_of(edit: ValueEdit) -> list[object]:
    """Return the old and the new value, without an absent one. Of a reordered list, return the items."""
    parts = (part for side in edit.sides for part in (list(side.each()) or [side]))
    return [ComputedValue("") if part.is_unknown else part.value for part in parts]


def lines_of(part: Part) -> range:
    """Return the lines from a part's key to the end of its value."""
    return range(part.origin.place.line, _last_line(part.value_origin) + 1)


def _last_line(origin: Origin) -> int:
    return origin.file.lines.position(max(origin.start, origin.end - 1))[0]
