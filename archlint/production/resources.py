"""A resource of a cloud, as a module, a template or a plan states it."""

from __future__ import annotations

from msgspec import Struct

from archlint.production.certainty import Guess
from archlint.production.identity import NOWHERE, Address
from archlint.production.parts import Origin, Part
from archlint.production.values import Value


class Resource(Struct):
    """A cloud resource. `type` is its Terraform type if it has one, and `address.type` is its type in the source.

    `label` is its name in the source, and `scope` is its template or module. `is_complete` is true if the source only
    omits unset properties. It is false for plans, which also omit values that aren't known yet.
    """

    id: str
    type: str
    label: str
    scope: str
    body: Value
    origin: Origin
    is_complete: bool = False
    address: Address = NOWHERE
    guess: Guess | None = None
    physical: str | None = None
    """Its name in the cloud, where that is known."""
    region: str | None = None
    """Its provider's region, if the source sets one."""
    stack: str | None = None
    """Its CloudFormation stack name without the stage, if the files give one."""
    ignored: tuple[str, ...] | None = None
    """Attributes that a deploy leaves unchanged, or None if the source doesn't say."""
    prevents_destroy: bool | None = None
    """Terraform's `prevent_destroy`, or None if the source doesn't show it."""
    creates_first: bool = False
    """Whether a replacement is made before the old one is deleted."""
    calls: tuple[Origin, ...] = ()
    """The module calls or nested stacks that lead to it, outermost first."""
    policies: Value | None = None
    """`DeletionPolicy` and similar attributes, which CloudFormation declares next to the properties."""
    counted_at: Origin | None = None
    """For a database cluster and its instances, the location of the literal behind `count` or `for_each`."""

    @property
    def is_certain(self) -> bool:
        """Return whether the resource is certainly deployed."""
        # A stand-in models part of an unread module. Its details are incomplete, but it is deployed.
        return self.guess in (None, Guess.STAND_IN)

    def get(self, *names: str) -> Value:
        """Return the first of these properties that is set, in either Terraform or CloudFormation spelling."""
        return self.body.get(*names)

    def at(self, *names: str) -> Value:
        """Return the nested block at this path, taking the first item of any list along the way."""
        return self.body.at(*names)

    def is_unset(self, *names: str) -> bool:
        """Return whether the source shows that none of these properties is set. An unknown property is not unset."""
        fields = self.body.part.value if self.body.part.is_mapping else {}
        written = [name for name in names if name in fields]
        if not written:
            # `get` also tries other spellings. An incomplete source, such as a plan, omits properties that are set.
            return self.is_complete and not any(self.body.get(name) for name in names)
        return all(fields[name] in (None, "", [], {}) for name in written)


class ComposeService(Resource):
    scaling: Part | None = None
    """Its `deploy.replicas`, `container_name` and fixed host `ports`. None in a swarm, which can scale with these."""
