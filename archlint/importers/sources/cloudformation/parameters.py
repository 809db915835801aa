"""Finds the production parameters for the templates of a searched repository.

They come from `--var-file`, from files of parameters, from `samconfig.toml`, and from what a template itself says of
its environments; in this order.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.configuration import words_of
from archlint.importers.drafting.importer import DATA_FILES
from archlint.importers.reading.expanded import DeployedTemplate
from archlint.importers.reading.tokens import is_set_by_pipeline
from archlint.importers.selection import environments
from archlint.importers.selection.evidence import RestrictedToEnvironments, Template
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.cloudformation.intrinsics import function_of
from archlint.importers.sources.cloudformation.template import definition_of, is_template
from archlint.knowledge.words import word_set
from archlint.production.parts import Part, PartlyKnown, SourceError, SourceFile

FORM = "CloudFormation template"
Parameters = dict[str, Part]
_ENVIRONMENT_WORDS = word_set("parameter of an environment")
_CHOICE_OF_WORDS = re.compile(r"\^?\(?([\w|-]+)\)?\$?")
_FILLERS = word_set("around a parameter of an environment")
_PARAMETER_FILE_WORDS = word_set("file of parameters")


def production_templates(repository: Repository, files: Mapping[str, SourceFile]) -> Iterator[SourceFile]:
    """Yield the templates of production, each with its parameters."""
    templates = _select_templates(repository, files)
    parameter_files = _parameter_files(repository, templates)
    from_var_files: Parameters = {}
    if templates:
        for file in repository.given(repository.inventory.choice.var_files):
            from_var_files |= _parameters_in(_first_document(file))
    for path, template in templates.items():
        repository.deploys(path, FORM)
        # An included OpenAPI definition belongs to its gateway, so it mustn't be imported as a separate service.
        definitions = [definition_of(resource).text() for resource in template["Resources"].values()]
        definition_paths = [repository.resolve(posixpath.dirname(path), name) for name in definitions if name]
        repository.claim([definition for definition in definition_paths if definition])

        # Later sources override earlier ones.
        environment = _environment_parameters(repository, template)
        values = environment | _parameters_from_samconfig(repository, path)
        values |= _choose_parameters(repository, parameter_files.get(path, {}))
        values |= from_var_files
        # If a pipeline token fills an environment parameter, assume that it names the wanted environment.
        values |= {name: part for name, part in environment.items() if is_set_by_pipeline(values[name].text())}
        yield DeployedTemplate(files[path], values)


def _select_templates(repository: Repository, files: Mapping[str, SourceFile]) -> dict[str, Part]:
    """Return the templates that selection keeps, first by their names and then by the environments they allow."""
    templates: dict[str, Part] = {}
    for path in repository.select(files, FORM):
        template = next(filter(is_template, files[path].documents))
        names = [name for section in ("Resources", "Parameters") for name, _ in template[section].items()]
        if repository.keeps(Template(path, FORM, names)):
            templates[path] = template
    restricted = (
        RestrictedToEnvironments(path, FORM, _allowed_environments(template)) for path, template in templates.items()
    )
    return {kept.path: templates[kept.path] for kept in repository.keep(restricted)}


def _allowed_environments(template: Part) -> list[str]:
    """Return the values that a template allows for the parameter of its own environment; none if it allows any."""
    for name, parameter in template["Parameters"].items():
        # Match the whole name, because a parameter like `SourceEnvironment` needn't be about this stack.
        significant_words = [word for word in words_of_name(name) if word not in _FILLERS]
        if not environments.names_environment("-".join(significant_words)):
            continue
        if choice := _CHOICE_OF_WORDS.fullmatch(parameter["AllowedPattern"].text() or ""):  # such as `dev|prod`
            return choice[1].split("|")
        return [item.text() or "" for item in parameter["AllowedValues"].each()]
    return []


def _first_document(file: SourceFile) -> Part | None:
    try:
        return next(iter(file.documents), None)
    except SourceError:
        return None  # a file of variables for another tool


def _parameters_in(document: Part | None) -> Parameters:
    """Return the parameters in a document in the format of the AWS CLI, CodePipeline or SAM, or in a plain mapping."""
    if document is None:
        return {}
    section = document.first("Parameters", "parameters") or document
    parameters = {name: part for name, part in section.items() if not part.is_mapping}
    for item in section.each():
        if name := item["ParameterKey"].text():
            parameters[name] = item["ParameterValue"]
        parameters |= _parse_assignments(item, [item.text() or ""])
    return parameters


def _parse_assignments(part: Part, words: Iterable[str]) -> Parameters:
    """Return the parameters that words such as `Name=value` or `ParameterKey=Name,ParameterValue=value` set."""
    pairs = (word.removeprefix("ParameterKey=").replace(",ParameterValue=", "=", 1).partition("=") for word in words)
    return {name: part.with_value(value.strip('"')) for name, equals, value in pairs if equals}


def _parameter_files(repository: Repository, templates: Mapping[str, Part]) -> dict[str, dict[str, Parameters]]:
    """Return the parameters in the repository's parameter files, by template and then by file path.

    A file belongs to the nearest templates that declare all its parameters.
    """
    by_template: dict[str, dict[str, Parameters]] = {}
    declared = {path: set(dict(template["Parameters"].items())) for path, template in templates.items()}
    if any(declared.values()):
        for path in repository.named(*DATA_FILES):
            words = _words_in_path(path)
            # Only open files whose path mentions parameters or an environment.
            if _PARAMETER_FILE_WORDS.isdisjoint(words) and not any(map(environments.kind_of, words)):
                continue
            values = _parameters_in(next(iter(repository.documents(path)), None))
            # Rank by the length of the common folder, then by the words that the paths share.
            nearness = {
                template: (len(posixpath.commonpath([path, template])), len(words & _words_in_path(template)))
                for template, names in declared.items()
                if values and values.keys() <= names
            }
            for template, score in nearness.items():
                if score == max(nearness.values()):
                    by_template.setdefault(template, {})[path] = values
    return by_template


def _words_in_path(path: str) -> set[str]:
    return {word for segment in path.split("/") for word in environments.words_of(segment)}


def _choose_parameters(repository: Repository, alternatives: Mapping[str, Parameters]) -> Parameters:
    """Return the set of parameters that fits the wanted environment, or an empty one.

    A name that shows no environment fits, unless its parameters name another environment.
    """
    fitting = [
        name
        for name, values in alternatives.items()
        if repository.wanted.matches(name)
        or not any(_names_another_environment(repository, *pair) for pair in values.items())
    ]
    chosen = repository.choose(fitting, or_any=True)
    repository.add_inputs([chosen] if chosen and repository.is_file(chosen) else [])
    return {} if chosen is None else alternatives[chosen]


def _names_another_environment(repository: Repository, name: str, value: Part) -> bool:
    text = value.text() or ""
    return _is_environment_parameter(name) and _is_environment_name(text) and not repository.wanted.matches(text)


def _is_environment_parameter(name: str) -> bool:
    """Return whether a parameter's name says that it selects the environment."""
    words = [word for word in words_of_name(name) if word not in _FILLERS]
    return bool(words) and words[-1] in _ENVIRONMENT_WORDS


def _is_environment_name(text: str) -> bool:
    label = environments.read_path(text).label
    return label is not None and label.is_certain and not is_set_by_pipeline(text)


def _parameters_from_samconfig(repository: Repository, template: str) -> Parameters:
    """Return the parameter overrides of the wanted environment from the template's `samconfig` file."""
    # SAM reads the file next to the template, or in the folder where it runs.
    folders = dict.fromkeys((posixpath.dirname(template), repository.folder))
    paths = [posixpath.join(folder, f"samconfig.{ending}") for folder in folders for ending in ("toml", "yaml", "yml")]
    config = next((part for path in paths if repository.is_file(path) for part in repository.documents(path)), None)
    alternatives: dict[str, Parameters] = {}
    if config:
        for name, commands in config.items():
            if not (name == "default" or _is_environment_name(name) or repository.wanted.matches(name)):
                continue  # a developer's personal section
            if values := _parameter_overrides(commands):
                alternatives[name] = alternatives.get(name, {}) | values
    return _choose_parameters(repository, alternatives)


def _parameter_overrides(commands: Part) -> Parameters:
    """Return the overrides in one `samconfig` section: `Name=value` text, a mapping, or a list of those."""
    values: Parameters = {}
    for command in ("global", "deploy"):
        overrides = commands.at(command, "parameters", "parameter_overrides")
        for part in (overrides, *overrides.each()):
            values |= _parse_assignments(part, words_of([part.text() or ""])) | dict(part.items())
    return values


def _environment_parameters(repository: Repository, template: Part) -> Parameters:
    """Return the parameters that select an environment, each set to the wanted environment.

    A parameter selects one if its name says so, or if at least two of its possible values are environment names.
    Possible values are its default and its `AllowedValues`, or else those that conditions and mappings expect.
    """
    parameters: Parameters = {}
    expected_values = list(_values_in_use(template.value, template)) if template["Parameters"] else []
    for name, parameter in template["Parameters"].items():
        allowed = [text for item in parameter["AllowedValues"].each() if (text := item.text())]
        known = allowed or [value for other, value in expected_values if other == name]
        default = parameter["Default"].text() or ""
        if is_set_by_pipeline(default):
            default = ""
        choices = list(dict.fromkeys(filter(None, (default, *known))))

        environment_names = [choice for choice in choices if _is_environment_name(choice)]
        if not _is_environment_parameter(name) and len(environment_names) < 2:
            continue

        chosen = default if repository.wanted.matches(default) else repository.choose(choices)
        # Any value is allowed and all known values name environments, so use the wanted one's name.
        if chosen is None and not allowed and environment_names == choices:
            chosen = PartlyKnown(repository.wanted.name, gaps=[name])
        if chosen is not None:
            parameters[name] = (parameter["Default"] or parameter).with_value(chosen)
    return parameters


def _values_in_use(value: object, template: Part) -> Iterator[tuple[str, str]]:
    """Yield each parameter name with a value that a condition compares it to, or that a mapping has a key for."""
    name, argument = function_of(value) or ("", None)
    if name == "Equals" and isinstance(argument, list):
        literals = [operand for operand in argument if isinstance(operand, str)]
        for operand in argument:
            for literal in literals:
                yield _ref_target(operand), literal
    elif name == "FindInMap" and isinstance(argument, list) and len(argument) > 2 and isinstance(argument[0], str):
        table_name, row_key, column_key = argument[:3]
        table = template["Mappings"][table_name]
        for key in dict(table.items()):
            yield _ref_target(row_key), key
        for row in table.values():
            for key in dict(row.items()):
                yield _ref_target(column_key), key
    if isinstance(value, dict | list):
        for inner in value.values() if isinstance(value, dict) else value:
            yield from _values_in_use(inner, template)


def _ref_target(value: object) -> str:
    """Return the name that a `Ref` refers to, or "" if the value is no `Ref`."""
    name, argument = function_of(value) or ("", None)
    return argument if name == "Ref" and isinstance(argument, str) else ""
