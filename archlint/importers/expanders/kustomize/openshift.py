"""Expands OpenShift templates as `oc process` does, with the parameter files of the wanted environment."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping

from archlint.common.yaml_scalars import parse_scalar
from archlint.importers.expanders.kustomize.editing import mapped
from archlint.importers.reading.expanded import placed
from archlint.importers.selection.environments import read_path, words_of
from archlint.importers.selection.repository import Repository
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Origin, Part

TEMPLATE = re.compile(r"""^[ "]{0,4}kind"? ?: ?["']?Template\b""", re.MULTILINE)
_PARAMETER = re.compile(r"\$\{(\{)?(?P<name>\w{1,200})\}(?(1)\})")
_ENTRY = re.compile(r"""^(?:export )?(\w+)=["']?([^\r\n]*?)["']?\r?$""", re.MULTILINE)
_ENDINGS = (".param", ".params", ".env")
_VARIES_BY_ENVIRONMENT = re.compile(r"REPLICA|CPU|MEM|SIZE|CAPACITY|LIMIT|REQUEST|MIN_|MAX_|TAG|VERSION")
"""Parameters whose defaults are for developers, unless a file or a pipeline shows that production keeps them."""
_MAX_TEXT_LENGTH = 100_000


def expand_template(document: Part, path: str, repository: Repository) -> Iterator[Part]:
    """Yield the objects of an OpenShift template with its parameters filled in, or any other document as it is."""
    if document["kind"].text() != "Template" or not document["objects"].is_list:
        yield document
        return
    values = _parameter_values(document, path, repository)
    yield from mapped(document["objects"], lambda _, part: _with_parameters(part, values)).each()


def _parameter_values(template: Part, path: str, repository: Repository) -> dict[str, Part]:
    """Return the value of each parameter of a template. It is unknown if production may set another."""
    shared, environment_files = _parameter_files(path, repository)
    from_files = dict(entry for name in (*shared, *environment_files) for entry in _file_parameters(name, repository))
    names = (item["metadata"]["name"].text() or "" for item in template["objects"].each())
    used_in_names = {match["name"] for name in names for match in _PARAMETER.finditer(name)}
    pipelines = repository.pipelines
    values = {}
    is_run_by_pipeline = pipelines.mention(posixpath.basename(path)) and not pipelines.mention("param-file")
    for parameter in template["parameters"].each():
        name = parameter["name"].text() or ""
        value = from_files.get(name, parameter["value"])
        is_set_by_pipeline = (
            name in pipelines.template_parameters and name not in from_files and name not in used_in_names
        )
        # Defaults for sizes and versions are for developers, unless production's file or pipeline leaves them alone.
        keeps_default = environment_files or (is_run_by_pipeline and not pipelines.mention(name))
        is_developer_default = not keeps_default and _VARIES_BY_ENVIRONMENT.search(name)

        if not value.text() and parameter["required"].flag() and name in used_in_names:
            # Make up a name, `app` for `APP_NAME`, so that Services still find their pods.
            value = value.with_value(name.lower().removesuffix("_name").replace("_", "-"))
        elif not value or parameter["generate"] or is_set_by_pipeline or is_developer_default:
            # Production may set another value. Inside a name it is left empty, so that the name stays known.
            value = value.with_value("" if name in used_in_names else UNKNOWN)
        values[name] = value
    return values


def _parameter_files(path: str, repository: Repository) -> tuple[list[str], list[str]]:
    """Return a template's parameter files: those for all environments, and the one for the wanted environment.

    For example `app.param`, and `app.prod.param` or `prod.env`.
    """
    folder, name = posixpath.split(path)
    in_subfolders = (file for subfolder in repository.folders_in(folder) for file in repository.files_in(subfolder))
    stems = {
        file: posixpath.relpath(file, folder or ".").rpartition(".")[0]
        for file in (*repository.files_in(folder), *in_subfolders)
        if file.endswith(_ENDINGS)
    }
    # Apart from an environment, a fitting path only has words of the template's name and generic ones.
    allowed_words = {*words_of(name), "env", "envs", "param", "params", "parameters"}
    fitting = [file for file, stem in stems.items() if all(map(allowed_words.issuperset, read_path(stem).rest))]
    named_for_environment = (file for file in fitting if read_path(stems[file]).label)
    chosen = repository.choose(named_for_environment)
    template_stem, _, _ = name.rpartition(".")
    shared = [file for file in fitting if stems[file] == template_stem]
    return shared, [chosen] if chosen else []


def _file_parameters(path: str, repository: Repository) -> Iterator[tuple[str, Part]]:
    """Yield the name and value of each parameter in a parameter file."""
    if (file := repository.file(path)) is not None:
        for match in _ENTRY.finditer(file.text):
            name, value = match.groups()
            name_span = match.span(1)
            yield name, placed(value, Origin(file, *name_span))


def _with_parameters(part: Part, values: Mapping[str, Part]) -> Part:
    """Return a text with its `${NAME}` parameters filled in. A single parameter keeps the origin of its value."""
    text = part.value
    if not isinstance(text, str) or "${" not in text:
        return part
    if (single := _PARAMETER.fullmatch(text)) and single["name"] in values:
        value = values[single["name"]]
        # `${{NAME}}` takes the type that its value has without quotes, and `${NAME}` is always text.
        value_text = value.text()
        if value_text is None:
            return value
        return value.with_value(parse_scalar(value_text) if text.startswith("${{") else value_text)

    def text_of(match: re.Match[str]) -> str:
        """Return the text of the matched parameter, or the unknown marker if it is unknown or too long."""
        value = values.get(match["name"], part.with_value(match[0]))
        value_text = value.text() or ""
        may_grow_too_long = len(value_text) * text.count("${") > _MAX_TEXT_LENGTH
        return UNKNOWN_TEXT if value.is_unknown or may_grow_too_long else value_text

    return part.with_value(_PARAMETER.sub(text_of, text))
