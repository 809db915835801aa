"""Chooses names that a team recognises. The label `this` in the module `db` says nothing; its folder `billing` does."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence

from msgspec import Struct

from archlint.importers.drafting.names import as_name
from archlint.importers.selection.environments import is_place, kind_of, read_path, words_of
from archlint.knowledge.words import word_set

_GAP = re.compile(r"\$\{[^{}]*\}[-_.]?")
_MEANINGLESS = word_set("label without meaning")
_GENERAL = word_set("general label")


class NameSources(Struct, frozen=True):
    """All that a resource's name can be made from.

    `keys` are those of `count` and `for_each`. `physical` is the name in the cloud, which may have gaps.
    """

    type: str
    label: str
    keys: tuple[str, ...]
    physical: str
    modules: tuple[str, ...]
    root: str
    is_installed: bool = False
    """Whether it is in a remote module on the disk, whose labels are not the words of the team."""


def names_of(resources: Sequence[NameSources]) -> list[str]:
    """Return a name for each resource: its first candidate that no other resource of its type has asked for.

    In each round, every resource without a name asks for its next candidate.
    """
    has_several_roots = len({resource.root for resource in resources}) > 1
    candidates = [_candidates(resource, has_several_roots) for resource in resources]
    names = [options[-1] for options in candidates]
    waiting = list(range(len(resources)))
    requested_earlier: set[tuple[str, str]] = set()
    for turn in range(max(map(len, candidates), default=0)):
        requests = {
            index: (resources[index].type, candidates[index][turn])
            for index in waiting
            if turn < len(candidates[index])
        }
        request_counts = Counter(requests.values())
        waiting = []
        for index, request in requests.items():
            if request_counts[request] == 1 and request not in requested_earlier:
                names[index] = candidates[index][turn]
            else:
                waiting.append(index)
        requested_earlier.update(request_counts)
    return names


def _candidates(resource: NameSources, has_several_roots: bool) -> list[str]:
    """Return the possible names of a resource, best first."""

    def is_meaningful(name: str) -> bool:
        """Return whether a name has a word that is not generic, the resource's type, an environment or a place."""
        words = set(words_of(name)) - _MEANINGLESS - _GENERAL - set(resource.type.split("_"))
        return any(not kind_of(word) and not is_place(word) for word in words)

    folders = ["-".join(words) for words in read_path(resource.root).rest]
    label = [] if _MEANINGLESS.issuperset(words_of(resource.label)) else [resource.label]
    label_and_keys = [*label, *resource.keys]
    cloud_name = _GAP.sub("", resource.physical)
    qualifiers = [name for name in (*folders, *resource.modules) if is_meaningful(name)]
    is_in_only_root = not has_several_roots and not resource.modules

    # Each candidate is a list of parts. Prefer the label, unless a third-party module chose it, then the cloud name.
    names = []
    if label and not resource.is_installed and (is_in_only_root or is_meaningful(resource.label)):
        names.append(label_and_keys)
    if is_meaningful(cloud_name):
        names.append([cloud_name])

    # Next, qualify the label with more and more enclosing modules and folders: `orders-db`, `shop-orders-db`.
    names += [[*qualifiers[-depth:], *label_and_keys] for depth in range(1, len(qualifiers) + 1)]

    # As a last resort, allow generic words too, up to the full path.
    names += [
        [*resource.modules[-1:], *label_and_keys],
        [cloud_name],
        [*resource.modules, *label_and_keys],
        [*resource.root.split("/"), *resource.modules, *label_and_keys],
    ]
    fallback = [resource.label, *resource.keys]
    distinct_names = list(dict.fromkeys(filter(None, map(_join_without_repeats, names))))
    return distinct_names or [_join_without_repeats(fallback) or resource.type]


def _join_without_repeats(parts: Iterable[str]) -> str:
    """Return the parts joined into one name, without a part whose words its neighbour already has."""
    pieces: list[str] = []
    for part in filter(None, parts):
        if pieces and set(words_of(pieces[-1])) <= set(words_of(part)):
            pieces.pop()
        if not pieces or not set(words_of(part)) <= set(words_of(pieces[-1])):
            pieces.append(part)
    return as_name("-".join(pieces))
