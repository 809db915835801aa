"""The reasons why a write happens again."""

from __future__ import annotations

from msgspec import Struct

from archlint.analysis.protections.model import Shortfall
from archlint.system.elements import Call, Caller, Component, Consume, Flow, Publish


class Retry(Struct, frozen=True):
    """The call is retried after these `failures`, or after any failure if none are listed.

    If an SDK does that, `default` names its default, and `off` is the setting that ends it.
    """

    failures: tuple[str, ...] = ()
    default: str = ""
    off: str = ""


class Hedge(Struct, frozen=True):
    """The call is sent again when the first attempt is slow."""


class Handover(Struct, frozen=True):
    """A run of a job or timer causes another component's write, by way of the call or publish `send`.

    `shortfall` and `publisher` are as for a `ResentRequest`.
    """

    send: Call | Publish
    shortfall: Shortfall | None = None
    publisher: Component | Flow | None = None


class Restart(Struct, frozen=True):
    """A failed run of the job starts from the beginning. `default` names the setting, if it isn't set.

    If a job library does that, `off` is the setting that ends it.
    """

    job: Caller
    default: str = ""
    off: str = ""
    handover: Handover | None = None


class Fallback(Struct, frozen=True):
    """After a timeout, `provider` gets the write that the first target may have done.

    If it is a queue, `resend` is the call by which a consumer then sends the write with another key.
    """

    provider: Component
    can_share_key: bool
    resend: Call | None = None


class RepeatedWork(Struct, frozen=True):
    """The caller gets a message of this `consume` again. `default` says why, unless the manifest declares it.

    `is_default` is as for a `Redelivery`.
    """

    consume: Consume
    default: str = ""
    is_default: bool = False


class ProviderSwitch(Struct, frozen=True):
    """A repeat goes to another of `any_of` several providers, which has not seen the key."""

    repeat: Resend | RepeatedWork


class Conflict(Struct, frozen=True):
    """A later call of the request is retried after a conflict, and its transaction runs again."""

    retried: Call
    is_one_transaction: bool


class ResentRequest(Struct, frozen=True):
    """The sender of a flow sends its request again: a user, or a webhook.

    `shortfall` is that of a guard which it has passed. `publisher` has sent it as a new message.
    """

    flow: Flow
    shortfall: Shortfall | None = None
    publisher: Component | Flow | None = None


class Timer(Struct, frozen=True):
    """Each of the `instances` makes the call, once in `period` seconds; None for a schedule that is not understood.

    `in_processes` says that they are the processes of one instance. `in_deploys` says that they are the old and the new
    instance of a deploy.
    """

    instances: int
    period: float | None
    in_processes: bool = False
    in_deploys: bool = False
    handover: Handover | None = None


class SecondStart(Struct, frozen=True):
    """The `runner`, a job or a service with a timer, does the work of one run a second time."""

    runner: Caller


class Redelivery(Struct, frozen=True):
    """The consumer gets a message again. `default` says why, unless the manifest declares it.

    `refuted` says why the declared `delivery` cannot be true. `is_default` is true if the reason is a default that can
    be changed, and false if the broker always works that way.
    """

    default: str = ""
    refuted: Shortfall | None = None
    is_default: bool = False


class SecondCopy(Struct, frozen=True):
    """The broker repeats no delivery, and the consumer still gets a message twice, as the `shortfall` says.

    `default` says why, unless the manifest declares it.
    """

    shortfall: Shortfall
    default: str = ""


class Crash(Struct, frozen=True):
    """Delivery is exactly once, but the consumer crashes between a write elsewhere and its acknowledgement."""


class JobRetry(Struct, frozen=True):
    """A background job that was found in the source runs again after an error."""

    job: str
    reason: str


Resend = Retry | Hedge | Restart
CallCause = Resend | Fallback | ProviderSwitch | Conflict | ResentRequest | Timer | SecondStart | JobRetry
MessageCause = Redelivery | SecondCopy | Crash | Restart
Cause = CallCause | MessageCause


def handover_of(cause: Cause) -> Handover | None:
    """Return how a repeated run gets to the write, or None if the cause is no such run or makes the write itself."""
    return cause.handover if isinstance(cause, Timer | Restart) else None


def is_technology_default(cause: Resend | MessageCause) -> bool:
    """Return whether the repeat comes from a default of a broker, platform or library."""
    if isinstance(cause, Redelivery):
        return cause.is_default
    return isinstance(cause, Retry | Restart) and bool(cause.default)
