"""Names the `x-` keys that look like a component, a flow or a topic. Such a key is not read."""

from __future__ import annotations

from collections.abc import Container, Iterator

from archlint.common.notes import Note
from archlint.manifest.fast_path.compiled import MODELS
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document


def notes_on_unread_parts(document: Document, known_blocks: Container[str]) -> Iterator[Note]:
    """Yield a note for each ignored `x-` key that looks like a component, flow or topic.

    Blocks that hold a YAML anchor are skipped, and so are `known_blocks`, which plugins read.
    """
    for path, block in document.extensions.items():
        name = str(path[-1])
        place = document.spans.key_place(path) if _looks_like_a_part(path, block) else None
        if place is not None and name not in known_blocks and not _holds_anchor(document, path):
            message = (
                f"'{name}' under `{path[-2]}` is ignored because it starts with `x-`; "
                f"to check it, rename it to something like `x_{name[2:]}`"
            )
            yield Note(message, document.name, place.line)


def _looks_like_a_part(path: Path, block: object) -> bool:
    """Return whether the block is among named elements, and at least half of its keys are valid fields there."""
    model = _model_of_parts_at(path[:-1])
    if model is None or not isinstance(block, dict):
        return False
    field_definitions, _, _ = MODELS[model]
    fields = {key for key, *_ in field_definitions}
    return 2 * len(fields.intersection(block)) >= len(block)


def _model_of_parts_at(path: Path) -> str | None:
    """Return the name of the model of each entry in the mapping at this path, or None if it has no named parts."""
    match path:
        case ("brokers", _, "topics"):
            return "TopicSpec"
        case (str() as section,) if section in SECTIONS and SECTIONS[section].shape == "named":
            return SECTIONS[section].model
    return None


def _holds_anchor(document: Document, path: Path) -> bool:
    """Return whether the value at the path, or any YAML node inside it, defines an anchor (`&name`)."""
    node = document.spans.node(path)
    nodes = document.spans.nodes
    subtree = () if node is None else range(node, nodes.after(node))
    return any(document.text.startswith("&", nodes.starts[number]) for number in subtree)
