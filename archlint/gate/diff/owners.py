"""Finds what a field belongs to, such as a service, a topic or a call, and says it in words."""

from __future__ import annotations

from typing import NamedTuple

from archlint.gate.matching.elements import NAMED_SECTIONS, TOPICS
from archlint.manifest.field_paths import targets_of_link
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.text.tree import value_at
from archlint.system.build import COMPONENT_SECTIONS
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.manifest.text.problems import Path

_NOUNS = {
    "caches": "cache",
    "publishes": "publish",
    "depends_on": "dependency",
    "changes": "kind of change",
    "shadow": "shadow",
}
"""Where the noun is not the key without its `s`."""


class FieldOwner(NamedTuple):
    """The innermost element or link around a field. `kind` is the key that holds it, such as `services` or `calls`.

    `keys` lead from the owner to the field, without the indexes of lists. They are empty for the owner itself.
    """

    kind: str
    path: Path
    keys: tuple[str, ...]

    @property
    def is_link(self) -> bool:
        return self.kind in EDGE_KEYS

    @property
    def noun(self) -> str:
        return _NOUNS.get(self.kind, self.kind.removesuffix("s"))

    @property
    def is_labelled_with_noun(self) -> bool:
        """Return whether `label_of` starts with the noun. Components, topics, links and sections go by name alone."""
        return len(self.path) > 1 and self.kind not in (*COMPONENT_SECTIONS, TOPICS, *EDGE_KEYS)


def owner_of(path: Path) -> FieldOwner:
    """Split a field path into the innermost element or link that contains the field, and the keys below that.

    A path alternates between collections and their items. `services.web.calls[0].retries.attempts` gives the kind
    `calls`, the owner `services.web.calls[0]`, and the keys `retries` and `attempts`.
    """
    owner_length = 2 if path[0] in NAMED_SECTIONS else 1
    if path[0] in COMPONENT_SECTIONS:
        for index in (2, 4):  # two levels, because a call may be nested in an operation
            has_item_below_owner = index == owner_length and len(path) > index + 1
            if has_item_below_owner and path[index] in (TOPICS, "operations", *EDGE_KEYS):
                owner_length = index + 2
    kind = str(path[max(owner_length - 2, 0)])
    return FieldOwner(kind, path[:owner_length], tuple(step for step in path[owner_length:] if isinstance(step, str)))


def ends_of(link: FieldOwner, snapshot: SystemSnapshot) -> list[tuple[str, str]]:
    """Return a link's (source, target) pairs, one for each alternative. For a consumer, the topic is the source."""
    holder = str(link.path[1])
    ends = [(holder, target) for target in targets_of_link(value_at(snapshot.merged, link.path))]
    return [(target, source) for source, target in ends] if link.kind == "consumes" else ends


def label_of(owner: FieldOwner, snapshot: SystemSnapshot, *, is_quoted: bool = False) -> str:
    """Return how reports name an owner: `web`, `events/placed`, `web -> orders`, `flow buy`, `the system`."""

    def shown(name: object) -> str:
        return f"'{name}'" if is_quoted else str(name)

    if owner.is_link:
        sources_and_targets = zip(*ends_of(owner, snapshot), strict=True)
        labels = (" or ".join(map(shown, dict.fromkeys(names))) for names in sources_and_targets)
        return " -> ".join(labels)
    if owner.kind == TOPICS:
        broker = owner.path[1]
        topic = owner.path[3]
        return shown(f"{broker}/{topic}")
    if len(owner.path) == 4:
        _, service, _, operation = owner.path
        return f"operation {shown(operation)} of {shown(service)}"
    if len(owner.path) == 1:
        return "the system" if owner.kind in ("system", "as_of") else shown(owner.kind)
    return shown(owner.path[1]) if owner.kind in COMPONENT_SECTIONS else f"{owner.noun} {shown(owner.path[1])}"
