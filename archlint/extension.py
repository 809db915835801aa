"""Custom blocks in a manifest: `x-<name>`, which archlint does not interpret, with a JSON Schema for them."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from archlint.records import dataclass
from archlint.system.elements import Element, Outside

if TYPE_CHECKING:
    from collections.abc import Mapping

_NAME_PATTERN = r"x-[a-z0-9]+(-[a-z0-9]+)*\Z"


@dataclass(frozen=True, slots=True)
class Extension:
    """A plug-in's custom block `name`, anywhere in a manifest, and the JSON Schema that the block must meet.

    archlint finds it if it is a global variable of one of the plug-in's modules. A block that does not meet the schema
    is MAN002. `$ref` can refer only to places within the schema. Raises ValueError for a malformed name.
    """

    name: str
    schema: Mapping[str, Any]

    def __post_init__(self) -> None:
        if not re.match(_NAME_PATTERN, self.name):
            raise ValueError(f"invalid block name {self.name!r}; expected `x-` and lower-case words joined by hyphens")

    def of(self, element: Element) -> Any:
        """Return this block of the element as the manifest writes it, or None if it is not stated.

        `defaults` of the manifest do not apply to blocks.
        """
        if isinstance(element, Outside):
            return None
        return element.system.document.extensions.get((*element.path, self.name))
