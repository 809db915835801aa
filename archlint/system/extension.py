"""Custom blocks in a manifest: `x-<name>`, which archlint does not interpret, with a JSON Schema for them."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from msgspec import Struct

from archlint.system.elements import Element, Outside

_NAME_PATTERN = r"x-[a-z0-9]+(-[a-z0-9]+)*\Z"


class Extension(Struct, frozen=True):
    """A plugin's custom manifest block and its JSON Schema. The block, `name`, can appear in any mapping.

    To register it, assign it to a global variable in one of the plugin's modules. A block that violates the schema is
    reported as MAN002. `$ref` can only point within the schema. Raises ValueError for a malformed name.
    """

    name: str
    schema: Mapping[str, Any]

    def __post_init__(self) -> None:
        if not re.match(_NAME_PATTERN, self.name):
            raise ValueError(f"invalid block name {self.name!r}; expected `x-` and lower-case words joined by hyphens")

    def of(self, element: Element) -> Any:
        """Return the element's block as written in the manifest, or None if it isn't set.

        The manifest's `defaults` section doesn't apply to custom blocks.
        """
        if isinstance(element, Outside):
            return None
        return element.system.document.extensions.get((*element.path, self.name))
