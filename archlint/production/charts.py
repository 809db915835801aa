"""A release of a Helm chart whose templates were all rendered: the values that it got, and those that it reads."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Literal

from archlint.production.parts import Origin, Part
from archlint.records import dataclass

Path = tuple[str, ...]
_NAMED = 3

RELEASE = "x-archlint-release"
"""Under this key a rendered workload names its entry of `Production.charts`, so that patches and new names keep it."""
FORMER_NAMES = "x-archlint-former-names"
"""Under this key the workload of a packed, well-known chart lists the names that its values alone give.

Version 0.1 drafted it so, and its baselines have these names.
"""


@dataclass(frozen=True, slots=True)
class ChartValue:
    """A key of the values of a release, as far down as the templates of its chart tell keys apart."""

    path: tuple[str, ...]
    origin: Origin
    read: Literal["all", "some", "nothing", "unknown"]
    """Of itself and the keys below it."""
    leaves: tuple[str, ...] = ()
    """Of one that is not read: the keys below it, with dots."""
    has_switch: bool = False


@dataclass(frozen=True, slots=True)
class RenderedChart:
    """`layers` are the values that the team can change, the lowest first; `values` are all as one, over `defaults`."""

    defaults: Part
    layers: tuple[Part, ...]
    values: Part
    read: set[Path]
    """A path reads all below it, unless it is only a condition: that ends in an empty step."""
    passed_on: set[Path]
    """The same for its dependencies."""
    foreign: frozenset[str]
    """The keys at the top that are for other charts."""
    is_off: Callable[[Part], bool]
    """Whether a section is switched off, as Helm reads it."""

    def stated_values(self) -> Iterator[ChartValue]:
        read = self.read | self.passed_on
        if () in read:
            return maybe_read(self.layers)
        entered = sections_of(read)
        return (value for layer in self.layers for value in self._below(layer, (), read, entered))

    def _below(self, section: Part, above: Path, read: set[Path], entered: set[Path]) -> Iterator[ChartValue]:
        """Nothing is said of a feature that is off."""
        for key, part in section.items():
            path = (*above, key)
            if path in read or (path in entered and not part.is_mapping) or _has_anchor(part):
                yield ChartValue(path, part.origin, "all")
            elif path in entered:
                yield ChartValue(path, part.origin, "some")
                yield from self._below(part, path, read, entered)
            elif part and not part.is_unknown and (key == "enabled" or not self.is_off(self.values.at(*above))):
                leaves = list(_leaves(part, key))
                switches = [name for name, leaf in leaves if leaf.name == "enabled"]
                names = (".".join((*above, name)) for name in switches or [name for name, _ in leaves[:_NAMED]])
                yield ChartValue(path, part.origin, "nothing", tuple(names), bool(switches))


def sections_of(read: Iterable[Path]) -> set[Path]:
    """Those that templates enter."""
    return {path[:end] for path in read for end in range(1, len(path))}


def maybe_read(layers: Iterable[Part]) -> Iterator[ChartValue]:
    """For a chart whose templates are not all known. Another release may share its file of values."""
    return (ChartValue((key,), part.origin, "unknown") for layer in layers for key, part in layer.items())


def _has_anchor(part: Part) -> bool:
    """It may then be read under another key."""
    written = part.value_origin
    text = written.file.text[written.start : written.end]
    return text.startswith("&") or ": &" in text or "- &" in text


def _leaves(part: Part, name: str) -> Iterator[tuple[str, Part]]:
    if not (part.is_mapping and part.value):
        yield name, part
    for key, inner in part.items():
        yield from _leaves(inner, f"{name}.{key}")
