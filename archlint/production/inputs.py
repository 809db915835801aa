"""The values that production gives to charts and modules."""

from __future__ import annotations

from archlint.production.identity import TERRAFORM, Address
from archlint.production.parts import Origin, Part, SourceFile
from archlint.records import dataclass

HELM = "helm"


@dataclass(frozen=True, slots=True)
class Inputs:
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
        return self.address.format not in (HELM, TERRAFORM)


@dataclass(frozen=True, slots=True)
class RootVariables:
    """The variables of the root module in `folder`: the values that files give, and each declared default."""

    folder: str
    given: dict[str, Part]
    declared: dict[str, Part]
