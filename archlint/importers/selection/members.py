"""One root module, template or cluster may hold several environments side by side. These rules tell them apart."""

from __future__ import annotations

import posixpath
from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence

from archlint.importers.selection.candidates import Candidates
from archlint.importers.selection.environments import (
    PRODUCTION,
    Label,
    Wanted,
    is_holder,
    names_environment,
    read_path,
    stage_beside,
    stage_of_file,
    words_of,
)
from archlint.importers.selection.evidence import Member


def beside_production(among: Candidates[Member]) -> Iterator[tuple[Member, str]]:
    """One sign is enough where production or the wanted environment runs here too."""
    wanted, labels = among.layout.wanted, dict[Member, Label]()
    running: dict[str, Label] = {}
    for siblings in _siblings(among.left):
        outer = next((labels[member] for member in siblings[0].line[1:] if member in labels), None)
        is_settled = outer is not None and outer.kind != wanted.kind
        for member, label in zip(siblings, _labels(siblings, wanted), strict=True):
            if label and not is_settled and not among.layout.is_stated(member.path):
                labels[member] = label
            if member.runs and (label := labels.get(member, outer)):
                running[label.kind] = label
    if wanted.kind in running:
        among.layout.inventory.taken[running[wanted.kind].name] = None
    if not running.keys().isdisjoint((PRODUCTION, wanted.kind)):
        yield from ((member, label.name) for member, label in labels.items() if label.kind != wanted.kind)


def own_environments(among: Candidates[Member]) -> Iterator[tuple[Member, str]]:
    """What runs and shows two signs needs no neighbour. What is named after it belongs to it: `web-dev-hpa`."""
    layout, gone = among.layout, set(among.set_aside)
    running = {own for member in among.left if member.runs for own in member.line}
    for siblings in _siblings([*among.left, *among.set_aside]):
        labels = {own: _of_two_signs(own, siblings, layout.wanted) for own in siblings if own in running}
        leaders = {words_of(member.name) for member in siblings if labels.get(member) or member in gone}
        leaders = {words for words in leaders if read_path("-".join(words)).rest}
        for member in (member for member in siblings if gone.isdisjoint(member.line)):
            words, named = words_of(member.name), read_path(member.name).label
            follows = named and any(words[:at] in leaders for at in range(2, len(words) + 1))
            if (label := labels.get(member) or (named if follows else None)) is None:
                continue
            given = read_path(layout.top_of(member.path)).label
            if label.kind == layout.wanted.kind:
                among.environments |= {member: label.name} if label.kind != PRODUCTION else {}
            elif given is None or given.kind != label.kind:
                gone.add(member)
                yield member, label.name


def _siblings(members: Iterable[Member]) -> Iterable[list[Member]]:
    groups: dict[Member | None, list[Member]] = {}
    for member in members:
        groups.setdefault(member.outer, []).append(member)
    return groups.values()


def _of_two_signs(member: Member, siblings: Sequence[Member], wanted: Wanted) -> Label | None:
    """One must be its name or its file: tags and inputs may come from the default of a variable."""
    file = posixpath.basename(member.path)
    named = read_path(member.name).label or read_path(member.key).label
    is_stage = stage_of_file(file) and not read_path(file).rest
    written = [label for label in (named, _of_file(file), read_path(file).label if is_stage else None) if label]
    if not written:
        return None
    declared = (read_path(text).label for key, text in (*member.inputs, *member.tags()) if names_environment(key))
    kinds = {label.kind for label in declared if label}
    signs = Counter([*kinds, *(label.kind for label in (*written, _of_file(file)) if label)])
    if named and stage_beside(member.name, (other.name for other in siblings if other.sort == member.sort)):
        signs[named.kind] += 1
    fitting = (label for label in written if wanted.kind not in kinds or label.kind == wanted.kind)
    return next((label for label in fitting if signs[label.kind] > 1), None)


def _labels(members: Sequence[Member], wanted: Wanted) -> list[Label | None]:
    """The strongest sign decides. Tags alone are none: they are often copied from an example."""
    files = [posixpath.basename(member.path) for member in members]
    by_file = _of_twins(members, lambda member: posixpath.basename(member.path), lambda member: member.sort, wanted)
    of_files = {file: label for file, label in zip(files, by_file, strict=True) if label}
    signs = (
        [_of_inputs(member, wanted) for member in members],
        _of_twins(members, lambda member: member.key, lambda member: (member.sort, member.name), wanted),
        _of_twins(members, lambda member: member.name, lambda member: member.sort, wanted),
        [of_files.get(file) or _of_file(file) for file in files],
    )
    return [next(filter(None, labels), None) for labels in zip(*signs, strict=True)]


def _of_inputs(member: Member, wanted: Wanted) -> Label | None:
    """`environment = "dev"`. A `stage` or a `workspace` may be that of a gateway or a tool: the name must repeat it."""
    for name, text in member.inputs:
        reading = read_path(text)
        label = reading.label
        if label is None and wanted.matches(text):
            label = Label(wanted.kind, wanted.name, is_certain=True)
        elif label is None or not label.is_usual or (reading.rest and not label.is_certain):
            continue
        own = read_path(f"{member.name}-{member.key}").label
        if any(map(is_holder, words_of(name))) or (own is not None and own.kind == label.kind):
            return label
    return None


def _of_twins(
    members: Sequence[Member], name_of: Callable[[Member], str], sort_of: Callable[[Member], Hashable], wanted: Wanted
) -> list[Label | None]:
    """`staging_files` is an environment only next to `prod_files` of the same sort."""
    readings = [read_path(name_of(member)) for member in members]
    named = {at: (reading.label, reading.rest) for at, reading in enumerate(readings) if reading.label}
    kinds: dict[Hashable, set[str]] = {}
    for at, (label, rest) in named.items():
        kinds.setdefault((sort_of(members[at]), rest), set()).add(label.kind)
    labels: list[Label | None] = [None] * len(members)
    for at, (label, rest) in named.items():
        twins = kinds[sort_of(members[at]), rest]
        if len(twins) > 1 and not twins.isdisjoint((PRODUCTION, wanted.kind)):
            labels[at] = label
    return labels


def _of_file(name: str) -> Label | None:
    """`environment-dev.tf` needs no twin; `ci.tf` and `local.tf` do."""
    reading = read_path(name)
    others = [word for words in reading.rest for word in words]
    return reading.label if others and all(word.startswith("env") and is_holder(word) for word in others) else None
