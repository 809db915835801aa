"""Drafts the calls of AWS Step Functions workflows, with their timeouts and retries."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.drafting.draft import Component, Statement
from archlint.importers.drafting.quantities import duration
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.facts import state_seconds
from archlint.importers.sources.cloud.topics import is_topic, topic_of
from archlint.production.parts import Origin
from archlint.production.values import Value

MAX_DEPTH = 20
_LONGEST_STANDARD = 365 * 86_400
_LONGEST_EXPRESS = 300
"""Seconds that an execution may last. Source: AWS Step Functions developer guide, Service quotas."""
_MOST_COUNTED = 10_000
_READS = re.compile(r":(get|query|scan|head|list|batchGet)\w*$")


def relate(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Add the calls and publishes of a workflow's tasks.

    If the definition cannot be read, add them for the resources that the definition refers to.
    """
    definition = definition_of(resource)
    if resource.others:  # the definition after substitutions, or from a separate file
        definition = resource.others[0].embedded()
    tasks = list(_task_states(definition, depth=0))
    is_express = resource.get("type", "state_machine_type").text() == "EXPRESS"
    longest = _LONGEST_EXPRESS if is_express else _LONGEST_STANDARD
    for task in tasks:
        _relate_task(component, task, cloud, min(longest, definition.get("TimeoutSeconds").integer() or longest))
    if not tasks:
        for name in ("definition", "definition_string", "definition_substitutions"):
            value = resource.get(name)
            for target, other in cloud.components(value):
                if target is not resource:
                    _add_task_edge(component, target, other, value.origin, action="")


def definition_of(resource: Resource) -> Value:
    """Return the parsed definition of a state machine, from `definition` or `definition_string`."""
    value = resource.get("definition", "definition_string").embedded()
    return value if value.get("States") else resource.get("definition_string", "definition").embedded()


def _task_states(definition: Value, depth: int) -> Iterator[Value]:
    """Yield the states of type Task in a definition, including those in parallel branches and maps."""
    for state in definition.get("States").values():
        if state.get("Type").text() == "Task":
            yield state
        if depth < MAX_DEPTH:
            for branch in state.get("Branches").blocks():
                yield from _task_states(branch, depth + 1)
            yield from _task_states(state.get("ItemProcessor", "Iterator"), depth + 1)


def _relate_task(component: Component, task: Value, cloud: Cloud, seconds: int) -> None:
    """Add the call or publish of one task, with its timeout and retries. `seconds` limits the whole execution."""
    resource = task.get("Resource")
    action = resource.template() or ""
    # A service integration such as `sqs:sendMessage` names its target in the parameters.
    reference = resource if resource.targets() else task.get("Parameters", "Arguments")
    for target, other in cloud.components(reference):
        call = _add_task_edge(component, target, other, task.origin, action)
        if call is not None:
            state_seconds(call, "timeout", task.get("TimeoutSeconds"))
            _state_retries(call, task, seconds)


def _add_task_edge(
    workflow: Component, target: Resource, target_component: Component, origin: Origin, action: str
) -> Statement | None:
    """Add a publish to a topic or a call to `target_component`. Return the call if it is new, otherwise None."""
    if target_component is workflow:
        return None
    if is_topic(target):
        workflow.item("publishes", topic_of(target), origin)
        return None
    access = None
    if target.type == "aws_dynamodb_table" and action:
        access = "read" if _READS.search(action) else "write"
    if workflow.holds("calls", target_component.name):
        return None
    return workflow.call(target_component.name, origin, access=access)


def _state_retries(call: Statement, task: Value, execution_seconds: int) -> None:
    """Set the retries of a call from the task's retrier for all errors, or else from its first retrier."""
    retriers = list(task.get("Retry").blocks())
    catch_all = [
        retrier for retrier in retriers if {"States.ALL", "States.TaskFailed"} & set(retrier.get("ErrorEquals").texts())
    ]
    if not retriers:
        return
    retrier = (catch_all or retriers)[0]
    max_attempts = retrier.get("MaxAttempts")
    # `MaxAttempts` counts retries, and is 3 by default.
    retries = max_attempts.integer() if max_attempts else 3
    if retries is None or retries < 0:
        return
    retries_in_time = _retries_within(execution_seconds, retries, retrier)
    note = "including the first attempt" if retries_in_time == retries else "as many as fit into one execution"
    call.state("retries.attempts", retries_in_time + 1, (max_attempts or retrier).origin.noted(note))
    if retries == 0:
        return

    interval = retrier.get("IntervalSeconds")
    rate = retrier.get("BackoffRate").number()
    call.state("retries.base", duration(interval.integer() or 1), (interval or retrier).origin)
    call.state("retries.backoff", "fixed" if rate == 1 else "exponential", retrier.origin)
    state_seconds(call, "retries.max", retrier.get("MaxDelaySeconds"))
    jitter = retrier.get("JitterStrategy")
    call.state("retries.jitter", {"FULL": "full", "NONE": "none"}.get(jitter.text() or ""), jitter.origin)


def _retries_within(seconds: float, max_retries: int, retrier: Value) -> int:
    """Return how many of `max_retries` retries fit into `seconds` with their backoff, or all if that is unknown."""
    interval = retrier.get("IntervalSeconds")
    backoff_rate = retrier.get("BackoffRate")
    max_delay = retrier.get("MaxDelaySeconds")
    if any(setting and (setting.number() or 0) < 1 for setting in (interval, backoff_rate, max_delay)):
        return max_retries
    wait = interval.number() or 1
    rate = backoff_rate.number() or 2
    max_wait = max_delay.number() or seconds
    count = 0
    while count < min(max_retries, _MOST_COUNTED) and min(wait, max_wait) < seconds:
        seconds -= min(wait, max_wait)
        wait = min(wait * rate, max_wait)
        count += 1
    # If the loop hit its cap, estimate the remaining retries from the current wait. Later waits are never shorter.
    further = int(seconds / wait) if count == _MOST_COUNTED else 0
    return min(max_retries, count + further)
