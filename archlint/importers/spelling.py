"""Serialises what a production deploys. If two serialisations are equal, the importers get the same input."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from archlint.files.inventory import Contents
from archlint.importers.reading.expanded import AppliedObjects, ExpandedFile
from archlint.importers.reading.packing import entries_in
from archlint.importers.selection.environments import cluster_in, is_place, kind_of, words_of
from archlint.production.charts import RenderedChart
from archlint.production.model import Production, deployers_of, hooks_of
from archlint.production.objects import Target
from archlint.production.parts import Fields, Items, Part, SourceFile

_BLANK = "\0"


def name_pattern(name: str) -> re.Pattern[str]:
    """Return a pattern for the name of a production as a whole word: `prod-1` is not in `prod-10`."""
    escaped = re.escape(name)
    # The lookbehind follows the name, so that the search can skip ahead to a literal prefix.
    return re.compile(rf"{escaped}(?<![A-Za-z0-9]{escaped})(?![A-Za-z0-9])")


def without_name(text: str, name: str) -> str:
    """Return the text with the production's name blanked out, unless that name is ambiguous.

    `prod-eu` is unambiguous, but `production`, `kafka` and `2` can mean other things. The blank is as long as the name,
    because lengths have limits.
    """
    words = words_of(name)
    # `kind_of` recognises the word for an environment, such as `prod`. The name needs at least one.
    has_only_environments_and_places = all(kind_of(word) or is_place(word) for word in words)
    is_unambiguous = has_only_environments_and_places and len(words) > 1 and any(map(kind_of, words))
    return name_pattern(name).sub(_BLANK * len(name), text) if is_unambiguous else text


def may_act_on_name(production: Production, name: str) -> bool:
    """Return whether a production's name appears in a workload's name, image, command, mounts or variables.

    The name may then decide which code the draft reads, or what that code does.
    """
    for program in production.programs:
        words = (*(program.entrypoint or ()), *(program.command or ()))
        texts = [program.component, program.image, *(word.text for word in words)]
        texts += (repr(mount.source.value) for mount in program.mounts if isinstance(mount.source, Part))
        # Only the application's source and a shell script can take a variable apart.
        if program.component in production.built_here or any("$" in text for text in texts):
            texts += (value.text for value in program.environment.variables.values())
        if any(name in text for text in texts):
            return True
    return False


def spell_values(files: Iterable[SourceFile], production: Production) -> Iterator[str]:
    """Yield the objects and the values of releases without their positions, to compare two revisions."""
    for name, value, file, _, (start, end) in entries_in(_parts_of(files, production)):
        written = "" if isinstance(value, Fields | Items) else file.text[start:end]
        yield repr((name, _shape(value), file.name, written))
    yield from (repr(inputs.address) for inputs in production.inputs)
    yield from map(_spell_chart, production.charts.values())


def spell_without_name(
    files: Sequence[SourceFile], productions: Sequence[Production], contents: Contents, name: str
) -> tuple[str, ...]:
    """Serialise a production's files, objects and values with their positions, to compare it with another.

    Its name is blanked out. The file texts are included, because their comments can suppress a finding.
    """
    file_numbers = {file: number for number, file in enumerate(files)}
    expanded = [file for file in files if isinstance(file, ExpandedFile)]
    parts = [part for file in expanded for part in file.documents]
    parts += (part for production in productions for part in _parts_of((), production))
    # Values refer to their file by number, because its name may contain that of the production.
    values = []
    for key, value, file, *spans in entries_in(parts):
        file_number = file_numbers.setdefault(file, len(file_numbers))
        values.append((key, _shape(value), file_number, spans))

    charts = [_spell_chart(chart) for production in productions for chart in production.charts.values()]
    targets = [file.target for file in files if isinstance(file, AppliedObjects)]
    targets += (twin.target for production in productions for twin in production.twins)
    deployers = [deployer.part.value for production in productions for deployer in deployers_of(production)]
    texts = (repr(values), repr(deployers), *(file.text for file in file_numbers))
    ordered_paths = (
        *(file.name for file in file_numbers),
        *(_spell_target(target, name) for target in targets),
        *charts,
    )
    unordered_paths = (
        *contents.inputs,
        *map(repr, contents.unread_inputs),
        *(entry.path for entry in contents.of("unread")),
    )

    # In paths the name is always blanked, but in contents only if it can't mean anything else.
    pattern = name_pattern(name)
    return (
        *(without_name(text, name) for text in texts),
        *(pattern.sub(_BLANK, path) for path in ordered_paths),
        *sorted(pattern.sub(_BLANK, path) for path in unordered_paths),
    )


def _parts_of(files: Iterable[SourceFile], production: Production) -> Iterator[Part]:
    yield from (document for file in files for document in file.documents)
    yield from (twin.part for twin in production.twins)
    yield from (hook.part for hook in hooks_of(production))
    yield from (inputs.values for inputs in production.inputs)
    yield from production.unrendered


def _shape(value: object) -> object:
    """Return a scalar unchanged, or a summary of a mapping or list that omits its entries."""
    if isinstance(value, Fields):
        return "mapping", len(value), value.is_open, value.repeated
    return ("list", len(value)) if isinstance(value, Items) else value


def _spell_chart(chart: RenderedChart) -> str:
    """Serialise the values keys that a chart reads, and those that its values files set.

    For a key that nothing reads, include its value in every layer, even where it is overridden.
    """
    set_keys = [(value.origin.file.name, value.path, value.read) for value in chart.stated_values()]
    unread_values = [layer.at(*path).value for _, path, read in set_keys if read == "nothing" for layer in chart.layers]
    return repr((sorted(chart.read), sorted(chart.passed_on), set_keys, unread_values))


def _spell_target(target: Target, name: str) -> str:
    """Return a target, with a blank for the cluster that is named after the production."""
    return repr((target.roots, _BLANK if target.cluster and target.cluster == cluster_in(name) else target.cluster))
