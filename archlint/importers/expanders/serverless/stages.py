"""Finds how services spell the wanted stage, such as `prod`, `production` or `live`."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator, Sequence

from msgspec import Struct

from archlint.importers.expanders.serverless.variables import Service, Variables
from archlint.importers.selection.environments import WantedEnvironment, read_path
from archlint.production.parts import Part, nested_mappings

_STAGE_MARKER = "x0stage0x"
_DEPLOYED_SECTIONS = ("provider", "functions", "resources", "stepFunctions")
_WORD = re.compile(r"[A-Za-z]+")
_COMMENT_OR_NODE_ENV = re.compile(r"#.*|NODE_ENV.*")


class StageSigns(Struct, frozen=True):
    """The names that a service suggests for its stage, the strongest sign first."""

    selecting: Collection[str]
    """These select a value, a file or a condition."""
    declared: Collection[str]
    """These are in `provider.stage`, or name an `.env` file."""
    mentioned: Collection[str]
    """These are elsewhere in the file, and can only mean an environment. `live` can mean anything."""


def stage_signs(service: Service, wanted: WantedEnvironment, paths: Sequence[str] = ()) -> StageSigns:
    """Return the stage names that a service's file suggests, such as `prod` or `live`. Raises SourceError.

    Its variables are resolved with a marker as the stage, to see which spellings would select a key or file. `paths`
    are the files in its folder.
    """
    document = service.document
    probe = _Probe(service, wanted.spellings)
    for section in _DEPLOYED_SECTIONS:
        probe.selecting.update(_tested_names(probe.filled(document[section])))
    # These lookups are made for their side effect: the probe adds each stage name that exists to `selecting`.
    probe.at(document, f"stages.{_STAGE_MARKER}")
    probe.at(document, f"params.{_STAGE_MARKER}")
    if service.composed:
        probe.at(service.composed.project.document, f"stages.{_STAGE_MARKER}")
    declared = _WORD.findall(document.at("provider", "stage").text() or "")
    declared += (path.partition(".env.")[2] for path in paths)
    words = set(_WORD.findall(_COMMENT_OR_NODE_ENV.sub("", service.file.text))).intersection(wanted.spellings)
    mentioned = {word for word in words if (label := read_path(word).label) and label.is_certain}
    return StageSigns(probe.selecting, set(declared), mentioned)


def choose_stage(
    wanted: WantedEnvironment,
    services: Sequence[StageSigns],
    neighbours: Collection[StageSigns] = (),
    deployed: Collection[str] = (),
) -> str:
    """Return the stage of services that are deployed together. `deployed` are the stages that pipelines pass.

    Of spellings such as `prod` and `production`, prefer the one that selects a value or file in the most services.
    """
    if wanted.is_named_by(wanted.name):  # only true if the environment was named explicitly
        return wanted.name
    selecting = Counter(name for signs in services for name in signs.selecting)

    def rank(name: str) -> tuple[int, ...]:
        return (
            selecting[name],
            # Only a tie-breaker: otherwise, adding a pipeline would seem to rename resources.
            name in deployed and name in selecting,
            any(name in signs.declared for signs in services),
            # Services refer to each other by names that contain the stage.
            any(name in signs.selecting or name in signs.declared for signs in neighbours),
            any(name in signs.mentioned for signs in (*services, *neighbours)),
        )

    return max(wanted.spellings, key=rank)


class _Probe(Variables):
    """Resolves variables with a marker as the stage, and records which spellings would have found a key or file."""

    def __init__(self, service: Service, spellings: Sequence[str]) -> None:
        super().__init__(service, _STAGE_MARKER)
        self._spellings = spellings
        self.selecting: set[str] = set()

    def _child(self, part: Part, key: str) -> Part:
        """Look up a key. If it depends on the stage, record each stage name for which the key would exist."""
        if _STAGE_MARKER in key and part.is_mapping:
            self.selecting.update(name for name in self._spellings if key.replace(_STAGE_MARKER, name) in part.value)
        return super()._child(part, key)

    def _documents_in(self, path: str) -> Sequence[Part]:
        """Read a file. If its path depends on the stage, only record each stage name for which the file would exist."""
        if _STAGE_MARKER not in path:
            return super()._documents_in(path)
        self.selecting.update(name for name in self._spellings if self._documents_in(path.replace(_STAGE_MARKER, name)))
        return ()


def _tested_names(section: Part) -> Iterator[str]:
    """Yield the texts that CloudFormation compares with the stage, and the keys that it looks up by the stage."""
    parts = list(nested_mappings(section))
    parameters = (item for part in parts for item in part["Parameters"].items())
    stage_parameters = {name for name, parameter in parameters if parameter["Default"].text() == _STAGE_MARKER}
    mappings = dict(item for part in parts for item in part["Mappings"].items())

    def is_stage(part: Part) -> bool:
        """Return whether a part is the stage itself, or a `Ref` to a parameter that defaults to it."""
        if _STAGE_MARKER in (part.text(), part.first("Fn::Sub", "!Sub").text()):
            return True
        return part.first("Ref", "!Ref").text() in stage_parameters

    for part in parts:
        operands = list(part.first("Fn::Equals", "!Equals").each())
        if any(map(is_stage, operands)):
            yield from filter(None, (operand.text() for operand in operands))
        lookup = part.first("Fn::FindInMap", "!FindInMap")
        mapping = mappings.get(lookup[0].text() or "")
        if mapping and any(map(is_stage, lookup.each())):
            yield from (key for level in nested_mappings(mapping) for key, _ in level.items())
