"""Calls, and the messages that a component publishes."""

from __future__ import annotations

from typing import Annotated, Any, ClassVar, Literal, Self

from pydantic import ConfigDict, GetCoreSchemaHandler, GetJsonSchemaHandler, model_validator
from pydantic_core import CoreSchema, core_schema

from archlint.manifest.fields import (
    Amount,
    AmountFloor,
    Bytes,
    BytesFloor,
    Count,
    Duration,
    DurationFloor,
    Either,
    EitherOrNone,
    Flag,
    Fraction,
    Label,
    Name,
    OrNone,
    PositiveCount,
    Rate,
    Reference,
    WorkName,
    refusal,
)
from archlint.manifest.models.base import Control, ShortForm, Spec, assumed, needed, stated
from archlint.manifest.models.common import (
    Duplicates,
    FallbackSpec,
    IdempotencySpec,
    IdempotencyWord,
    Phase,
    ReconciliationSpec,
)


class StatusCode:
    """Annotation: in YAML a bare 429 is a number, and means the same as `"429"`."""

    spellings: ClassVar[dict[int, str]] = {429: "429"}

    def __get_pydantic_core_schema__(self, source: object, handler: GetCoreSchemaHandler) -> CoreSchema:
        return core_schema.no_info_before_validator_function(
            lambda value: self.spellings.get(value, value) if type(value) is int else value, handler(source)
        )

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> dict[str, Any]:
        words = handler(schema)
        return {"enum": [*words["enum"], *self.spellings]}


RetryOn = Annotated[Literal["connect", "timeout", "5xx", "429", "reset", "conflict", "any"], StatusCode()]


class RetryLayerSpec(Spec):
    """Retries of a mesh, proxy or handler that lies below the retries of the caller."""

    attempts: PositiveCount = needed("Tries that it makes of each try from above, the first included.")
    on: list[RetryOn] | None = stated("Failures after which it tries again.")
    budget: OrNone[Fraction] | None = stated("Retries allowed as a share of the requests that it gets.")


class RetriesSpec(Control):
    """How often, when and after which waits a call is tried again."""

    SHORT = ShortForm("attempts", added=1)

    attempts: Either[PositiveCount, Literal["unlimited"]] | None = stated(
        "Total attempts including the first, or `unlimited`."
    )
    on: list[RetryOn] | None = stated("Failures after which the call is tried again.")
    backoff: Literal["none", "fixed", "linear", "exponential"] | None = stated("How the delay between attempts grows.")
    base: Duration | None = stated("Wait before the first retry.")
    max: Duration | None = stated("Maximum delay between attempts.")
    jitter: Literal["none", "full", "equal", "decorrelated"] | None = stated("How retry delays are randomised.")
    budget: OrNone[Fraction] | None = stated("Retries allowed as a share of first requests.")
    per_try_timeout: Duration | None = stated("Timeout per attempt, for when `timeout` covers all attempts.")
    layers: list[RetryLayerSpec] | None = stated("What repeats each of these tries again, such as a mesh.")


class CircuitBreakerSpec(Control):
    """Stops calling a dependency that fails."""

    SHORT = ShortForm("error_rate")

    error_rate: Fraction | None = stated("Share of failures in the window that opens the breaker.")
    window: DurationFloor | None = stated("Time over which failures are counted.")
    min_calls: Count | None = stated("Calls in the window below which the breaker stays closed.")
    half_open_after: Duration | None = stated("Time after which an open breaker tries a call again.")
    per: Literal["dependency", "instance", "operation", "partition"] | None = stated(
        "What has a breaker of its own: the whole dependency, or each instance, operation or partition of it."
    )


class BulkheadSpec(Control):
    """Limits concurrent calls to one dependency."""

    SHORT = ShortForm("max_concurrent")

    max_concurrent: AmountFloor | None = stated("Calls in flight to this dependency, per instance.")
    max_waiting: AmountFloor | None = stated("Calls that may wait for a place, per instance.")


class PoolSpec(Spec):
    """The connection pool that a call takes from."""

    SHORT = ShortForm("size")

    name: Label | None = stated("Name of a pool that several calls share.")
    size: Count | None = stated("Connections in the pool, per process.")
    opens: Literal["on-demand", "at-once"] | None = stated(
        "When connections are opened. On demand, a process opens no more than it has requests in flight."
    )
    bounded: Flag | None = stated("False where nothing limits the size: it opens a connection for each request.")
    per_thread: Flag | None = stated("Whether a thread keeps its connection until its request or job ends.")
    hold: Duration | None = stated("Mean time that a request holds a connection.")
    acquire_timeout: OrNone[Duration] | None = stated("Longest wait for a free connection.")


class HedgeSpec(Control):
    """A second request, sent when the first is slow."""

    SHORT = ShortForm("after")

    after: DurationFloor | None = stated("Wait after which the second request is sent.")
    budget: Fraction | None = stated("Second requests allowed as a share of first ones.")


class OutlierEjectionSpec(Control):
    """Takes single instances that fail out of the caller's rotation."""

    SHORT = ShortForm("failures")

    failures: Count | None = stated("Failures in a row that eject an instance. On a call, a note for people.")
    interval: Duration | None = stated("Time between two checks for outliers. On a call, a note for people.")
    ejection_time: Duration | None = stated("How long an instance stays out. On a call, a note for people.")
    max_ejected: Fraction | None = stated("Most instances that may be out at once. On a call, a note for people.")


class AdaptiveConcurrencySpec(Control):
    """Limits calls in flight by the latency that is observed."""

    SHORT = ShortForm("max")

    min: Count | None = stated("Least number of calls in flight, per instance.")
    max: Count | None = stated("Largest number of calls in flight, per instance.")


class CallConnectionsSpec(Spec):
    """The connections that a call uses."""

    reuse: Flag | None = stated("Whether connections are kept and used again.")
    idle_timeout: Duration | None = stated("Time after which the caller closes an idle connection.")
    lifetime: OrNone[Duration] | None = stated("Age at which the caller replaces a connection, idle or not.")
    streams: Count | None = stated("Requests that one connection serves at once.")


class TokensSpec(Spec):
    """The tokens of one request to a language model, on average."""

    SHORT = ShortForm("input")

    input: Count | None = stated("Tokens of the prompt.")
    output: Count | None = stated("Tokens of the answer.")


class AnyOfSpec(Spec):
    """Several targets, each of which can answer."""

    any_of: list[Reference] = needed("Components of which one suffices.")


class CallFields(Spec):
    """What a call may state in addition to its target."""

    SHORT_WORDS: ClassVar = {"access": {"read-write": "write"}}

    description: Label | None = stated("What the call is for. A note for people.")
    access: Literal["read", "write"] | None = stated(
        "Whether the call reads or writes; `read-write` counts as `write`."
    )
    only_in: list[WorkName] | None = stated(
        "Operations, flows or consumed topics that make the call; all unless stated.", alias="in"
    )
    share: Fraction = assumed(1.0, "Share of the caller's requests that make the call; all unless stated.")
    per_request: Amount = assumed(1.0, "Calls made by a request that makes any; one unless stated.")
    per_request_max: Amount | None = stated("Most calls that one request makes, such as for the largest customer.")
    parallel: Count = assumed(1, "Calls in flight at once for one request; one unless stated.")
    stage: Count | None = stated("Order within a request; equal stages run in parallel; list order unless stated.")
    required: Flag = assumed(True, "Whether the request fails if this call fails. Defaults to true.")
    asynchronous: Flag = assumed(
        False, "Whether the request continues without the answer; no unless stated.", alias="async"
    )
    phase: Phase = assumed("runtime", "When the call is made; at run time unless stated.")
    rate: Rate | None = stated("Rate of background calls, whole caller.")
    every: DurationFloor | None = stated("Interval of background calls, per instance of the caller.")
    jitter: OrNone[DurationFloor] | None = stated("Time over which periodic calls are spread at random.")
    timeout: OrNone[Duration] | None = stated("The caller's timeout for each attempt.")
    deadline: Literal["propagated", "own", "none"] | None = stated(
        "Whether the caller's deadline is propagated to the target and ends the call."
    )
    cancellation: Flag | None = stated("Whether the target stops working when the caller has given up.")
    retries: OrNone[RetriesSpec] | None = stated("Retry policy for failed calls.")
    idempotency: Either[IdempotencySpec, IdempotencyWord] | None = stated(
        "What makes the call safe to retry: an idempotency key, `natural`, `compare-and-set` or `none`."
    )
    guard: Flag | None = stated(
        "Whether the caller stops when this write refuses a known key, and makes no later call or publish."
    )
    duplicates: Duplicates | None = stated("How bad it is when this write does happen twice.")
    circuit_breaker: OrNone[CircuitBreakerSpec] | None = stated("Circuit breaker that stops calls to a failing target.")
    bulkhead: OrNone[BulkheadSpec] | None = stated("What bounds the calls in flight to the target.")
    outlier_ejection: OrNone[OutlierEjectionSpec] | None = stated("What takes failing instances out of rotation.")
    adaptive_concurrency: OrNone[AdaptiveConcurrencySpec] | None = stated("What limits calls by latency observed.")
    hedge: OrNone[HedgeSpec] | None = stated("When a second request is sent in addition to a slow one.")
    fallback: OrNone[FallbackSpec] | None = stated("Fallback to use when the call fails.")
    partial_results: Flag | None = stated("Whether the request can answer with some of the results missing.")
    pool: OrNone[PoolSpec] | None = stated("Connection pool that the call uses.")
    connections: CallConnectionsSpec | None = stated("How connections are kept alive and reused.")
    through: list[Reference] | None = stated(
        "Networks that the call passes, in order. To an external, unless stated: the `nat` in `depends_on`."
    )
    locality: Literal["region", "any"] | None = stated("Whether the call stays in the caller's region.")
    protocol: Label | None = stated("Protocol: http, grpc, sql, or any other name.")
    payload: Bytes | None = stated("Size of one request.")
    response: Bytes | None = stated("Size of one response.")
    tokens: TokensSpec | None = stated("Tokens of one request to a language model, on average.")
    documented: Flag | None = stated("Whether the interface that is called is documented and supported.")
    reads_from: Literal["primary", "replicas", "any"] | None = stated(
        "Nodes of the target that answer this call, if not the usual ones."
    )
    primary_after_write: DurationFloor | None = stated(
        "Time after a write during which the same session reads from the primary."
    )
    max_staleness: DurationFloor | None = stated("Age of the data that the caller accepts.")


class CallSpec(CallFields):
    """A call from one component to another."""

    SHORT = ShortForm("to")

    model_config = ConfigDict(json_schema_extra={"oneOf": [{"required": ["to"]}, {"required": ["any_of"]}]})

    to: Either[Reference, AnyOfSpec] | None = stated("Service, datastore, cache, network or external called.")
    any_of: list[Reference] | None = stated("Targets of which one suffices, in place of `to`.")

    @model_validator(mode="after")
    def _validate_targets(self) -> Self:
        """Require exactly one of `to` and `any_of`, and turn `to: {any_of: ...}` into `any_of`."""
        if (self.to is None) == (self.any_of is None):
            raise refusal("a call needs exactly one of `to` and `any_of`")
        if isinstance(self.to, AnyOfSpec):
            # `to: {any_of: [...]}` and `any_of: [...]` mean the same; readers of the model meet one slot.
            self.__dict__.update(to=None, any_of=self.to.any_of)
        return self

    @property
    def targets(self) -> tuple[str, ...]:
        """Return all components that can answer the call, in the order of the manifest."""
        return tuple(self.any_of) if self.any_of is not None else (str(self.to),)


class BufferSpec(Spec):
    """Where messages wait while the broker does not take them."""

    size: BytesFloor | None = stated("Messages that the buffer holds, in bytes, per instance.")
    time: DurationFloor | None = stated("Time that the buffer lasts at peak.")
    durable: Flag | None = stated("Whether the buffer survives a restart of the instance.")


class PublishSpec(Control):
    """Messages that a component sends to a topic."""

    SHORT = ShortForm("to")

    to: Reference = needed("Topic, as `broker/topic`.")
    rate: Rate | None = stated("Highest rate of messages, whole component.")
    mean: Rate | None = stated("Mean rate of messages over 30 days, whole component.")
    share: Fraction | None = stated("Share of the component's requests that publish.")
    per_request: Amount | None = stated("Messages that such a request publishes.")
    per_request_max: Amount | None = stated("Most messages that one request publishes.")
    cause: Name | None = stated("Operation or call that the messages belong to.", alias="for")
    only_in: list[WorkName] | None = stated(
        "Operations, flows or consumed topics that publish; all unless stated.", alias="in"
    )
    size: Bytes | None = stated("Size of one message.")
    batch: PositiveCount | None = stated("Messages sent in one call, on average; one unless stated.")
    key: Label | None = stated("Field that chooses the partition.")
    via: Literal["direct", "outbox", "cdc", "transaction"] | None = stated(
        "How the message gets out: sent directly, from an outbox, from the store's log, in one transaction."
    )
    acks: Literal["none", "leader", "all"] | None = stated("Whose acknowledgement the producer waits for.")
    on_failure: Literal["fail", "buffer", "drop"] | None = stated("What happens while the broker is down.")
    buffer: EitherOrNone[BytesFloor, BufferSpec] | None = stated(
        "What the producer can buffer while the broker is down."
    )
    idempotency: OrNone[IdempotencySpec] | None = stated(
        "Deduplication ID that the broker uses to drop duplicate messages."
    )
    idempotent: Flag | None = stated("Whether the producer's own retries make no duplicates.")
    timeout: OrNone[Duration] | None = stated("Timeout for publishing a message.")
    reconciliation: OrNone[ReconciliationSpec] | None = stated("What finds missing or extra messages.")
