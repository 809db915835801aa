"""Names that a team recognises. The label `this` in the module `db` says nothing; its folder `billing` does."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence

from archlint.importers.drafting.names import as_name
from archlint.importers.selection.environments import is_place, kind_of, read_path, words_of
from archlint.knowledge.words import word_set
from archlint.records import dataclass

_GAP = re.compile(r"\$\{[^{}]*\}[-_.]?")
_MEANINGLESS = word_set("label without meaning")
_GENERAL = word_set("general label")


@dataclass(frozen=True, slots=True)
class Named:
    """`keys` are those of `count` and `for_each`; `physical` is the name in the cloud, which may have gaps."""

    type: str
    label: str
    keys: tuple[str, ...]
    physical: str
    modules: tuple[str, ...]
    root: str
    is_installed: bool = False
    """Of a remote module on the disk, whose labels are not the words of the team."""


def names_of(resources: Sequence[Named]) -> list[str]:
    """Each gets the first of its names that is free, and that no other resource of its type asks for at that turn."""
    has_several = len({resource.root for resource in resources}) > 1
    candidates = [_candidates(resource, has_several) for resource in resources]
    names = [own[-1] for own in candidates]
    waiting = list(range(len(resources)))
    refused: set[tuple[str, str]] = set()
    for turn in range(max(map(len, candidates), default=0)):
        wishes = {at: (resources[at].type, candidates[at][turn]) for at in waiting if turn < len(candidates[at])}
        asked = Counter(wishes.values())
        granted = {at: wish[1] for at, wish in wishes.items() if asked[wish] == 1 and wish not in refused}
        refused.update(asked)
        waiting = [at for at in wishes if at not in granted]
        names = [granted.get(at, name) for at, name in enumerate(names)]
    return names


def _candidates(resource: Named, has_several: bool) -> list[str]:
    def is_telling(name: str) -> bool:
        words = set(words_of(name)) - _MEANINGLESS - _GENERAL - set(resource.type.split("_"))
        return any(not kind_of(word) and not is_place(word) for word in words)

    folders = ["-".join(words) for words in read_path(resource.root).rest]
    label = [] if _MEANINGLESS.issuperset(words_of(resource.label)) else [resource.label]
    own = [*label, *resource.keys]
    physical = _GAP.sub("", resource.physical)
    places = [name for name in (*folders, *resource.modules) if is_telling(name)]
    is_alone = not has_several and not resource.modules
    names = [own] if label and not resource.is_installed and (is_alone or is_telling(resource.label)) else []
    names += [[physical]] if is_telling(physical) else []
    names += [[*places[-depth:], *own] for depth in range(1, len(places) + 1)]
    names += [
        [*resource.modules[-1:], *own],
        [physical],
        [*resource.modules, *own],
        [*resource.root.split("/"), *resource.modules, *own],
    ]
    fallback = [resource.label, *resource.keys]
    return list(dict.fromkeys(filter(None, map(_joined, names)))) or [_joined(fallback) or resource.type]


def _joined(parts: Iterable[str]) -> str:
    """A part that the one before it holds is not repeated."""
    kept: list[str] = []
    for part in filter(None, parts):
        if kept and set(words_of(kept[-1])) <= set(words_of(part)):
            kept.pop()
        if not kept or not set(words_of(part)) <= set(words_of(kept[-1])):
            kept.append(part)
    return as_name("-".join(kept))
