"""Looks up the redundant setup that a technology's vendor documents."""

from __future__ import annotations

from msgspec import Struct

from archlint.analysis.machines import is_managed
from archlint.analysis.technology import mode_of, runs
from archlint.knowledge.parsing import rows_of
from archlint.system.elements import Component


class Setup(Struct, frozen=True):
    """How a component gets `count` instances that replace each other, and the `fields` that declare it.

    `instruction` has no final full stop. `topic_fields` go on each topic of a broker. A `count` of 0 means that no edit
    describes the setup.
    """

    instruction: str
    fields: tuple[str, ...] = ()
    count: int = 2
    topic_fields: tuple[str, ...] = ()


def documented_setup(store: Component) -> Setup | None:
    """Return the first row of redundant_setups.tsv that matches the store, or None."""
    for technologies, modes, hosting, nodes, fields, instruction, _ in rows_of("redundant_setups.tsv"):
        if not runs(store, *technologies.split()):
            continue
        if hosting == "own" and is_managed(store):
            continue
        # In the table, "*" means any and "-" means none.
        if modes == "*" or (mode_of(store) or "-") in modes.split():
            field_list = [] if fields == "-" else fields.split("; ")
            return _parse_setup(instruction, field_list, int(nodes))
    return None


def _parse_setup(instruction: str, fields: list[str], count: int) -> Setup:
    own_fields = tuple(field for field in fields if not field.startswith("topics."))
    topic_fields = tuple(field.removeprefix("topics.") for field in fields if field not in own_fields)
    return Setup(instruction, own_fields, count, topic_fields)
