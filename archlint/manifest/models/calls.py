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
    validation_error,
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
    """Retries that a mesh, proxy or handler adds to the caller's own."""

    attempts: PositiveCount = needed("Total attempts this layer makes for each attempt it receives.")
    on: list[RetryOn] | None = stated("Failures that trigger a retry.")
    budget: OrNone[Fraction] | None = stated("Retry budget, as a share of the requests this layer receives.")


class RetriesSpec(Control):
    """Retry policy for failed calls."""

    SHORT = ShortForm("attempts", added=1)

    attempts: Either[PositiveCount, Literal["unlimited"]] | None = stated(
        "Total attempts including the first, or `unlimited`."
    )
    on: list[RetryOn] | None = stated("Failures that trigger a retry.")
    backoff: Literal["none", "fixed", "linear", "exponential"] | None = stated("How the delay between attempts grows.")
    base: Duration | None = stated("Delay before the first retry.")
    max: Duration | None = stated("Maximum delay between attempts.")
    jitter: Literal["none", "full", "equal", "decorrelated"] | None = stated("How retry delays are randomised.")
    budget: OrNone[Fraction] | None = stated("Retry budget, as a share of initial requests.")
    per_try_timeout: Duration | None = stated("Timeout per attempt, for when `timeout` covers all attempts.")
    layers: list[RetryLayerSpec] | None = stated("Other layers that retry each attempt, such as a service mesh.")


class CircuitBreakerSpec(Control):
    """Stops calls to a failing dependency."""

    SHORT = ShortForm("error_rate")

    error_rate: Fraction | None = stated("Error rate within `window` that trips the breaker.")
    window: DurationFloor | None = stated("Time window for counting failures.")
    min_calls: Count | None = stated("Minimum calls within `window` before the breaker can trip.")
    half_open_after: Duration | None = stated("How long the breaker stays open before allowing a trial call.")
    per: Literal["dependency", "instance", "operation", "partition"] | None = stated(
        "Breaker scope: one for the whole dependency, or one per instance, operation or partition."
    )


class BulkheadSpec(Control):
    """Limits concurrent calls to one dependency."""

    SHORT = ShortForm("max_concurrent")

    max_concurrent: AmountFloor | None = stated("Maximum concurrent calls to this dependency, per instance.")
    max_waiting: AmountFloor | None = stated("Maximum queued calls, per instance.")


class PoolSpec(Spec):
    """Connection pool that the call uses."""

    SHORT = ShortForm("size")

    name: Label | None = stated("Pool name, if several calls share the pool.")
    size: Count | None = stated("Pool size in connections, per process.")
    opens: Literal["on-demand", "at-once"] | None = stated(
        "When connections are opened. With `on-demand`, a process opens at most one per in-flight request."
    )
    bounded: Flag | None = stated("Whether the pool has a size limit. If not, it opens a connection per request.")
    per_thread: Flag | None = stated("Whether a thread keeps its connection until its request or job ends.")
    hold: Duration | None = stated("Mean time a request holds a connection.")
    acquire_timeout: OrNone[Duration] | None = stated("Maximum wait for a free connection.")


class HedgeSpec(Control):
    """A second request, sent when the first is slow."""

    SHORT = ShortForm("after")

    after: DurationFloor | None = stated("Delay before the hedged request is sent.")
    budget: Fraction | None = stated("Limit on hedged requests, as a share of initial requests.")


class OutlierEjectionSpec(Control):
    """Removes failing instances from the caller's rotation."""

    SHORT = ShortForm("failures")

    failures: Count | None = stated(
        "Consecutive failures before an instance is ejected. Informational if set on a call."
    )
    interval: Duration | None = stated("Interval between outlier checks. Informational if set on a call.")
    ejection_time: Duration | None = stated("How long an instance stays ejected. Informational if set on a call.")
    max_ejected: Fraction | None = stated("Maximum share of instances ejected at once. Informational if set on a call.")


class AdaptiveConcurrencySpec(Control):
    """Concurrency limit that adapts to observed latency."""

    SHORT = ShortForm("max")

    min: Count | None = stated("Lowest concurrency limit, per instance.")
    max: Count | None = stated("Highest concurrency limit, per instance.")


class CallConnectionsSpec(Spec):
    """The connections that a call uses."""

    reuse: Flag | None = stated("Whether connections are kept alive and reused.")
    idle_timeout: Duration | None = stated("How long the caller keeps an idle connection open.")
    lifetime: OrNone[Duration] | None = stated("Maximum connection age before the caller replaces it, idle or not.")
    streams: Count | None = stated("Concurrent requests per connection.")


class TokensSpec(Spec):
    """Average tokens per request to a language model."""

    SHORT = ShortForm("input")

    input: Count | None = stated("Prompt tokens per request.")
    output: Count | None = stated("Response tokens per request.")


class AnyOfSpec(Spec):
    """Alternative targets for a call."""

    any_of: list[Reference] = needed("Alternative targets, any one of which can serve the call.")


class CallFields(Spec):
    """Call settings other than the target."""

    SHORT_WORDS: ClassVar = {"access": {"read-write": "write"}}

    description: Label | None = stated("What the call is for. Informational only.")
    access: Literal["read", "write"] | None = stated(
        "Whether the call reads or writes; `read-write` counts as `write`."
    )
    only_in: list[WorkName] | None = stated(
        "Operations, flows or consumed topics that make the call. Defaults to all.", alias="in"
    )
    share: Fraction = assumed(1.0, "Share of the caller's requests that make the call. Defaults to 100%.")
    per_request: Amount = assumed(1.0, "Calls per request, for requests that make the call. Defaults to 1.")
    per_request_max: Amount | None = stated("Maximum calls per request, such as for the largest customer.")
    parallel: Count = assumed(1, "Parallel calls per request. Defaults to 1.")
    stage: Count | None = stated(
        "Call order within a request. Calls in the same stage run in parallel. Defaults to list order."
    )
    required: Flag = assumed(True, "Whether the request fails if this call fails. Defaults to true.")
    asynchronous: Flag = assumed(
        False, "Whether the request continues without waiting for the response. Defaults to false.", alias="async"
    )
    phase: Phase = assumed("runtime", "When the call is made. Defaults to `runtime`.")
    rate: Rate | None = stated("Background call rate, across all caller instances.")
    every: DurationFloor | None = stated("Interval between background calls, per caller instance.")
    jitter: OrNone[DurationFloor] | None = stated("Window over which periodic calls are randomly spread.")
    timeout: OrNone[Duration] | None = stated("The caller's timeout for each attempt.")
    deadline: Literal["propagated", "own", "none"] | None = stated(
        "Whether the caller's deadline is propagated to the target and ends the call."
    )
    cancellation: Flag | None = stated("Whether the target cancels processing when the caller gives up.")
    retries: OrNone[RetriesSpec] | None = stated("Retry policy for failed calls.")
    idempotency: Either[IdempotencySpec, IdempotencyWord] | None = stated(
        "What makes the call safe to retry: an idempotency key, `natural`, `compare-and-set` or `none`."
    )
    guard: Flag | None = stated(
        "Whether the caller skips its remaining calls and messages when this write rejects a duplicate key."
    )
    duplicates: Duplicates | None = stated("Whether applying this write twice is harmful.")
    circuit_breaker: OrNone[CircuitBreakerSpec] | None = stated("Circuit breaker that stops calls to a failing target.")
    bulkhead: OrNone[BulkheadSpec] | None = stated("Limit on concurrent calls to the target.")
    outlier_ejection: OrNone[OutlierEjectionSpec] | None = stated("Removes failing instances from rotation.")
    adaptive_concurrency: OrNone[AdaptiveConcurrencySpec] | None = stated(
        "Concurrency limit that adapts to observed latency."
    )
    hedge: OrNone[HedgeSpec] | None = stated("Request hedging: sends a second request when the first is slow.")
    fallback: OrNone[FallbackSpec] | None = stated("Fallback to use when the call fails.")
    partial_results: Flag | None = stated("Whether the request can return partial results.")
    pool: OrNone[PoolSpec] | None = stated("Connection pool that the call uses.")
    connections: CallConnectionsSpec | None = stated("How connections are kept alive and reused.")
    through: list[Reference] | None = stated(
        "Networks the call passes through, in order. For external targets, defaults to the `nat` in `depends_on`."
    )
    locality: Literal["region", "any"] | None = stated("Whether the call stays in the caller's region.")
    protocol: Label | None = stated("Protocol name, such as http, grpc or sql.")
    payload: Bytes | None = stated("Request size.")
    response: Bytes | None = stated("Response size.")
    tokens: TokensSpec | None = stated("Average tokens per request to a language model.")
    documented: Flag | None = stated("Whether the target API is documented and supported.")
    reads_from: Literal["primary", "replicas", "any"] | None = stated(
        "Which nodes serve this call, overriding the target's `reads_from`."
    )
    primary_after_write: DurationFloor | None = stated(
        "How long a session reads from the primary after a write (read-your-writes)."
    )
    max_staleness: DurationFloor | None = stated("Maximum data staleness the caller tolerates.")


class CallSpec(CallFields):
    """A call from one component to another."""

    SHORT = ShortForm("to")

    model_config = ConfigDict(json_schema_extra={"oneOf": [{"required": ["to"]}, {"required": ["any_of"]}]})

    to: Either[Reference, AnyOfSpec] | None = stated("Target service, datastore, cache, network or external.")
    any_of: list[Reference] | None = stated("Alternative targets, any one of which can serve the call. Replaces `to`.")

    @model_validator(mode="after")
    def _validate_targets(self) -> Self:
        """Require exactly one of `to` and `any_of`, and turn `to: {any_of: ...}` into `any_of`."""
        if (self.to is None) == (self.any_of is None):
            raise validation_error("a call needs exactly one of `to` and `any_of`")
        if isinstance(self.to, AnyOfSpec):
            # `to: {any_of: [...]}` and `any_of: [...]` mean the same, so store both in one field.
            self.__dict__.update(to=None, any_of=self.to.any_of)
        return self

    @property
    def targets(self) -> tuple[str, ...]:
        """Return all components that can answer the call, in the order of the manifest."""
        return tuple(self.any_of) if self.any_of is not None else (str(self.to),)


class BufferSpec(Spec):
    """Holds messages while the broker isn't accepting them."""

    size: BytesFloor | None = stated("Buffer size in bytes, per instance.")
    time: DurationFloor | None = stated("How long the buffer lasts at peak load.")
    durable: Flag | None = stated("Whether the buffer survives an instance restart.")


class PublishSpec(Control):
    """Messages that a component sends to a topic."""

    SHORT = ShortForm("to")

    to: Reference = needed("Topic, as `broker/topic`.")
    rate: Rate | None = stated("Peak message rate across all instances.")
    mean: Rate | None = stated("30-day mean message rate across all instances.")
    share: Fraction | None = stated("Share of the component's requests that publish.")
    per_request: Amount | None = stated("Messages per request, for requests that publish.")
    per_request_max: Amount | None = stated("Maximum messages per request.")
    cause: Name | None = stated("Operation or call that the messages belong to.", alias="for")
    only_in: list[WorkName] | None = stated(
        "Operations, flows or consumed topics that publish. Defaults to all.", alias="in"
    )
    size: Bytes | None = stated("Size of one message.")
    batch: PositiveCount | None = stated("Average messages per batch. Defaults to 1.")
    key: Label | None = stated("Message field used as the partition key.")
    via: Literal["direct", "outbox", "cdc", "transaction", "platform"] | None = stated(
        "How messages are published: directly, from an outbox, by change data capture, in a transaction, "
        "or by the platform after the work ends, as with a Lambda destination."
    )
    acks: Literal["none", "leader", "all"] | None = stated("Which replicas must acknowledge each message.")
    on_failure: Literal["fail", "buffer", "drop"] | None = stated("What the producer does while the broker is down.")
    buffer: EitherOrNone[BytesFloor, BufferSpec] | None = stated(
        "What the producer can buffer while the broker is down."
    )
    idempotency: OrNone[IdempotencySpec] | None = stated(
        "Deduplication ID that the broker uses to drop duplicate messages."
    )
    idempotent: Flag | None = stated("Whether the producer is idempotent, so its own retries create no duplicates.")
    timeout: OrNone[Duration] | None = stated("Timeout for publishing a message.")
    reconciliation: OrNone[ReconciliationSpec] | None = stated("Job that detects missing or extra messages.")
