"""Work that changes several stores and must happen wholly or not at all."""

from __future__ import annotations

from typing import Literal

from archlint.manifest.fields import Duration, Either, Flag, Label, OrNone, Rate, Reference
from archlint.manifest.models.base import ShortForm, Spec, needed, stated
from archlint.manifest.models.common import IdempotencySpec, IdempotencyWord


class StepSpec(Spec):
    """One step of a transaction."""

    SHORT = ShortForm("do")

    do: Label = needed("What the step does.")
    on: Reference | None = stated("Component that does it.")
    undo: OrNone[Label] | None = stated("Compensation that reverses the step.")
    timeout: OrNone[Duration] | None = stated("Time after which the step has failed.")
    idempotency: Either[IdempotencySpec, IdempotencyWord] | None = stated(
        "What makes the step safe to retry: an idempotency key, `natural`, `compare-and-set` or `none`."
    )


class TransactionSpec(Spec):
    """Transactions across several stores."""

    description: Label | None = stated("What the transaction is for. A note for people.")
    owner: Label | None = stated("Team that owns it.")
    protocol: Literal["2pc", "saga", "local"] | None = stated(
        "Two-phase commit, a saga with compensating steps, or one transaction of one database."
    )
    orchestrator: OrNone[Reference] | None = stated("Component that drives the steps.")
    state: OrNone[Reference] | None = stated("Store that records the progress of each transaction.")
    synchronous: Flag | None = stated("Whether the user waits for the last step.")
    monitored: Flag | None = stated("Whether stuck transactions cause an alert.")
    rate: Rate | None = stated("Highest rate of transactions.")
    steps: list[StepSpec] | None = stated("The steps in order.")
