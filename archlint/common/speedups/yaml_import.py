"""Imports PyYAML without compiling the patterns that only its pure-Python reader needs.

One of them covers all of Unicode and costs as much time as a check. archlint reads with libyaml. Code that uses
PyYAML's own reader in this process gets each pattern compiled on first use.
"""

from __future__ import annotations

import re
from typing import Any

_compile = re.compile


class _LazyPattern:
    """A pattern that is compiled on first use. `re` caches the result."""

    def __init__(self, text: Any, flags: Any = 0) -> None:
        self._arguments = text, flags

    def __getattr__(self, name: str) -> Any:
        return getattr(_compile(*self._arguments), name)


re.compile = _LazyPattern  # type: ignore[assignment]
try:
    import yaml
finally:
    re.compile = _compile

LOADER: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
"""Where PyYAML was built without libyaml, its own parser reads the same, more slowly."""

__all__ = ["LOADER", "yaml"]
