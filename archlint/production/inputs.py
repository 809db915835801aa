"""The values that production gives to charts and modules, and the sources that it takes them from."""

from __future__ import annotations

from msgspec import Struct

from archlint.production.identity import TERRAFORM, Address
from archlint.production.parts import Fields, Origin, Part, SourceFile

HELM = "helm"
PIN = "pin"
"""The format of inputs that are the `url`, `version` and `path` of a source."""
LOCAL = "."
"""The `url` of a source that is a path in the same revision."""


class Inputs(Struct, frozen=True):
    """The values of a release, an unfetched module, a resource of an unknown provider, or a service.

    `origin` is what declares it. With `is_rendered`, the objects that follow from the values are known too.
    """

    address: Address
    values: Part
    origin: Origin
    is_rendered: bool = False
    object_names: tuple[str, ...] = ()
    """The names of the objects that a release renders."""
    helpers: tuple[SourceFile, ...] = ()
    """The files with the named templates of its chart."""
    modelled: tuple[str, ...] = ()
    """The inputs that archlint's model of a well-known module reads."""

    @property
    def is_of_service(self) -> bool:
        """Return whether these are all settings of a Compose or platform service, so that defaults apply."""
        return self.address.format not in (HELM, TERRAFORM, PIN)


def pin(
    owner: tuple[str, str, str],
    origin: Origin,
    url: str,
    version: str,
    path: str,
    *,
    alias: str = "",
    is_read: bool = False,
) -> Inputs:
    """Return the source of what `owner` names by scope, type and name. `path` is the chart or folder in the source.

    `alias` is the name by which the owner refers to the source. `is_read` says that archlint has read this very
    version, and not the working tree in its place.
    """
    span = origin.start, origin.end
    values = Part(origin.file, Fields(), span, span)
    for key, text in {"url": url, "version": version, "path": path, "alias": alias}.items():
        values.value.put(key, values.with_value(text))
    return Inputs(Address(PIN, *owner), values, origin, is_rendered=is_read or url == LOCAL)


class RootVariables(Struct, frozen=True):
    """The variables of the root module in `folder`: the values that files give, and each declared default."""

    folder: str
    given: dict[str, Part]
    declared: dict[str, Part]
