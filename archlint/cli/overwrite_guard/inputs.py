"""Protects the files that a run reads, such as manifests, configurations and baselines, from its reports."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

import click

from archlint.cli.settings import RunSettings
from archlint.engine.configuration.file import NAMES, PYPROJECT
from archlint.files.discovery import READ_AT_MOST, is_manifest
from archlint.files.errors import UsageError
lazy from archlint.cli.hints import source_of
lazy from archlint.engine.suppression.baseline import DEFAULT_FILE
lazy from archlint.manifest.text.decoding import decode_lossy

_INPUT_PARAMETERS = ("paths", "manifest", "rules", "prices", "config", "baseline", "results")
"""Parameters of the commands that name files to be read."""


def reject_inputs(reports: Iterable[str], context: click.Context) -> None:
    """Raise UsageError if a report would replace an input of the run, by mistake or by malice."""
    configured = _configured_inputs(context)
    for report in reports:
        if is_input(report, context.params) or _is_among(report, configured):
            raise UsageError(f"cannot write {report}: it is an input to this run; choose another report file")


def is_input(file: str, parameters: Mapping[str, Any]) -> bool:
    """Return whether a run may read the file, based on its name, its content and the command line."""
    names = os.path.basename(file), os.path.basename(os.path.realpath(file))
    if any(is_manifest(name) or name in (*NAMES, PYPROJECT) for name in names):
        return True
    if not os.path.isfile(file):
        return _is_among(file, _files_in_parameters(parameters))
    return (
        DEFAULT_FILE in names
        or _is_among(file, _files_in_parameters(parameters))
        or _holds_a_manifest(file)
        or ("source" in parameters and _is_deployment_file(file, parameters.get("format")))
    )


def _is_among(file: str, others: Iterable[str]) -> bool:
    """Return whether the file is one of `others`, after links are resolved."""
    return os.path.realpath(file) in map(os.path.realpath, others)


def _files_in_parameters(parameters: Mapping[str, Any]) -> Iterator[str]:
    """Yield the input files that the command line names."""
    for name in _INPUT_PARAMETERS:
        value = parameters.get(name)
        if isinstance(value, str):
            yield value
        elif isinstance(value, list | tuple):
            yield from value
    # `further` holds the values of `--with SOURCE=PATH`.
    yield from (text.partition("=")[2] for text in parameters.get("further") or ())


def _configured_inputs(context: click.Context) -> list[str]:
    """Return the input files that the configuration names. Empty if it is broken: the command reports that."""
    if "config" in context.params:
        with suppress(UsageError):
            settings = RunSettings(context)
            return [*settings.read(), *map(str, settings.prices())]
    return []


def _holds_a_manifest(file: str) -> bool:
    """Return whether a YAML file has a line `archlint: <version>`."""
    # A manifest that is named on the command line can have any name.
    return re.search(r"^archlint: *\d", _yaml_text(file), re.MULTILINE) is not None


def _yaml_text(file: str) -> str:
    """Return the text of a YAML file; empty for any other file, or one that can't be read."""
    if not file.endswith((".yaml", ".yml")):
        return ""
    with suppress(OSError), open(file, "rb") as stream:
        return decode_lossy(stream.read(READ_AT_MOST))
    return ""


def _is_deployment_file(file: str, output_format: str | None) -> bool:
    """Return whether an importer recognises the file."""
    # OpenSLO documents look like Kubernetes objects, but `slo` must be able to replace them.
    if output_format == "openslo" and _holds_only_openslo(file):
        return False
    # Such files are found in folders, so no parameter names them.
    return source_of(Path(file)) is not None


def _holds_only_openslo(file: str) -> bool:
    api_groups = re.findall(r"^apiVersion:\W*([\w.]+)", _yaml_text(file), re.MULTILINE)
    return set(api_groups) == {"openslo"}
