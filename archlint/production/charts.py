"""A release of a Helm chart whose templates were all rendered: the values that it got, and those that it reads."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Literal

from msgspec import Struct

from archlint.production.parts import Origin, Part

Path = tuple[str, ...]
_MAX_LEAVES_NAMED = 3

RELEASE = "x-archlint-release"
"""Under this key a rendered workload names its entry of `Production.charts`, so that patches and new names keep it."""
KNOWN_CHART = "x-archlint-chart"
"""Under this key the workload of a well-known chart names that chart, and the values that choose its layout."""
CHOSEN_IMAGE = "x-archlint-image"
"""Under this key the container of a well-known chart has the image that the values name. `image` is the chart's."""
FORMER_NAMES = "x-archlint-former-names"
"""Under this key the workload of a packed, well-known chart lists the names that its values alone give.

Version 0.1 drafted it so, and its baselines have these names.
"""


class ChartValue(Struct, frozen=True):
    """A key of the values of a release, as far down as the templates of its chart tell keys apart."""

    path: tuple[str, ...]
    origin: Origin
    read: Literal["all", "some", "nothing", "unknown"]
    """How much of this key and the keys below it the templates read."""
    leaves: tuple[str, ...] = ()
    """For a key that is not read: the dotted keys below it."""
    has_switch: bool = False


class RenderedChart(Struct, frozen=True):
    """A rendered release with its values and the paths that its templates read.

    `layers` are the values that the team can change, the lowest first. `values` are all layers merged over `defaults`.
    """

    defaults: Part
    layers: tuple[Part, ...]
    values: Part
    read: set[Path]
    """The paths that templates read. A path includes all below it; one that is only tested ends in an empty step."""
    passed_on: set[Path]
    """The paths that the chart's dependencies read."""
    foreign: frozenset[str]
    """The top-level keys that are for other charts."""
    is_off: Callable[[Part], bool]
    """Whether a section is switched off, as Helm reads it."""

    def stated_values(self) -> Iterator[ChartValue]:
        """Yield each key of the team's values, with how much of it the templates read."""
        read = self.read | self.passed_on
        # The empty path means that a template uses the values as a whole.
        if () in read:
            return maybe_read(self.layers)
        entered = sections_of(read)
        return (value for layer in self.layers for value in self._classify_keys(layer, (), read, entered))

    def _classify_keys(
        self, section: Part, section_path: Path, read: set[Path], partly_read: set[Path]
    ) -> Iterator[ChartValue]:
        """Yield each key in and below a section, with how much of it the templates read."""
        for key, part in section.items():
            path = (*section_path, key)
            # A list or scalar is not split further, and a value with a YAML anchor may be read under another key.
            if path in read or (path in partly_read and not part.is_mapping) or _has_anchor(part):
                yield ChartValue(path, part.origin, "all")
            elif path in partly_read:
                yield ChartValue(path, part.origin, "some")
                yield from self._classify_keys(part, path, read, partly_read)
            # An unread key of a feature that is switched off is left out.
            elif part and not part.is_unknown and (key == "enabled" or not self.is_off(self.values.at(*section_path))):
                yield self._unread_value(part, section_path, key)

    def _unread_value(self, part: Part, section_path: Path, key: str) -> ChartValue:
        """Describe a key that no template reads, by the `enabled` switches below it, or else its first few values."""
        leaves = list(_leaves(part, key))
        switches = [name for name, leaf in leaves if leaf.name == "enabled"]
        names = switches or [name for name, _ in leaves[:_MAX_LEAVES_NAMED]]
        dotted = tuple(".".join((*section_path, name)) for name in names)
        return ChartValue((*section_path, key), part.origin, "nothing", leaves=dotted, has_switch=bool(switches))


def sections_of(read: Iterable[Path]) -> set[Path]:
    """Return the paths of all sections that enclose a path in `read`."""
    return {path[:end] for path in read for end in range(1, len(path))}


def maybe_read(layers: Iterable[Part]) -> Iterator[ChartValue]:
    """Yield each top-level key of the layers with `read` as "unknown".

    It is for a chart whose templates are not all known. Another release may share its values file.
    """
    return (ChartValue((key,), part.origin, "unknown") for layer in layers for key, part in layer.items())


def _has_anchor(part: Part) -> bool:
    """Return whether a value has a YAML anchor, so that it may be read under another key."""
    written = part.value_origin
    text = written.file.text[written.start : written.end]
    return text.startswith("&") or ": &" in text or "- &" in text


def _leaves(part: Part, name: str) -> Iterator[tuple[str, Part]]:
    """Yield the dotted name and value of each leaf in a nested mapping."""
    if not (part.is_mapping and part.value):
        yield name, part
    for key, inner in part.items():
        yield from _leaves(inner, f"{name}.{key}")
