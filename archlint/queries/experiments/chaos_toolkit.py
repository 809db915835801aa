"""Experiments for Chaos Toolkit 1: https://chaostoolkit.org/reference/api/experiment/.

Instances are those of a Kubernetes namespace, slow and lost calls are made by Toxiproxy. Names are arguments of
commands, and percent-encoded in URLs.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any, NamedTuple
from urllib.parse import quote

from msgspec.structs import replace

from archlint.analysis.operations.platforms import offers
from archlint.analysis.technology import catalogue_of
from archlint.knowledge.technology import Command
from archlint.queries.commands import Commands, fails_over_elsewhere
from archlint.queries.experiments import watching
from archlint.queries.obligations.answer import ObligationRow
from archlint.queries.obligations.limits import PassCriteria
from archlint.queries.obligations.model import Obligation
from archlint.system.elements import Service, stated

Activity = dict[str, Any]
Steps = tuple[list[Activity], list[Activity]]
"""The activities of the method, and their rollbacks."""

MINUTE = 60
MARKER = "archlint-experiment"
"""The label of the nodes that an experiment has cordoned, and the name of its toxic: a rollback touches only these."""

_START = 'context=$1 space=$2 url=$3; shift 3; k() { kubectl --context "$context" -n "$space" "$@"; }; '

_STORE = '"$space-$1"'
"""The identifier of a managed store. It starts with the environment, to match no production store by chance."""


def experiment(rows: Sequence[ObligationRow]) -> dict[str, Any]:
    """Return one Chaos Toolkit experiment for all rows, with the manifest paths at which to record its result."""
    claim, limits = _merge_claims(rows)
    abort = "requests don't meet these criteria"
    passes = "; ".join(dict.fromkeys(_escape(row.obligation.passes) for row in rows))
    proves = [{"file": file, "path": path} for file, path in dict.fromkeys((row.file, row.path) for row in rows)]
    kind = _KINDS[claim.trial.name]
    method, rollbacks = kind.steps(claim, limits, watching.observe(limits, kind.seconds))
    # The probe is a single request, which would exceed a lower percentile too often.
    tail_latencies = [seconds for percentile, seconds in limits.latencies if percentile >= 99]
    probe = {"type": "http", "url": "${health_url}", "timeout": max(tail_latencies, default=watching.TIMEOUT)}
    failover = _provider_failover(claim)
    target = "" if failover is None else f" Target: {_escape(failover.target)}."
    return {
        "title": _escape(claim.claim),
        "description": f"Passes if: {passes}. Aborts and rolls back if {abort}.{target}",
        "runtime": {
            "rollbacks": {"strategy": "always"},  # also after Ctrl-C
            # The steps test the claim. One more request could only be slow by chance, or find a breaker open.
            "hypothesis": {"strategy": "before-method-only"},
        },
        "tags": ["archlint", claim.trial.name],
        "configuration": _configuration(claim),
        "steady-state-hypothesis": {
            "title": "users get timely responses",
            "probes": [{"type": "probe", "name": "a request succeeds", "tolerance": 200, "provider": probe}],
        },
        "method": method,
        "rollbacks": rollbacks,
        "extensions": [
            {
                "name": "archlint",
                "experiment": claim.experiment,
                "fingerprint": claim.fingerprint,
                "proves": proves,
                "abort": {"if": abort, "status": watching.ABORTED},
            }
        ],
    }


def find_weakening(method: Sequence[Activity], rows: Sequence[ObligationRow]) -> str | None:
    """Return how an edited experiment tests less than the rows claim, or None. Names and commands may differ."""
    claim, limits = _merge_claims(rows)
    text = json.dumps(method).replace('\\"', '"')
    if watching.plan(limits, _KINDS[claim.trial.name].seconds) not in text:
        return "the experiment's thresholds or duration were edited"
    if len(method) < len(experiment(rows)["method"]):
        return "a step was removed from the experiment"
    if any(int(delay) < round(limits.delay * 1000) for delay in re.findall(r'"latency": ([0-9]{1,12})', text)):
        return "the experiment's injected latency was reduced"
    return None


def _merge_claims(rows: Sequence[ObligationRow]) -> tuple[Obligation, PassCriteria]:
    """Return the first obligation with the targets of all rows, and the strictest of their limits."""
    claims = [row.obligation for row in rows]
    hits = tuple(dict.fromkeys(name for claim in claims for name in claim.hits))
    return replace(claims[0], hits=hits), PassCriteria.strictest([claim.limits or PassCriteria() for claim in claims])


def is_runnable(claim: Obligation) -> bool:
    """Return whether the generated experiment can inject an obligation's failure and check its limits."""
    if claim.trial.name not in _KINDS:
        return False
    if claim.limits is None or not watching.can_show(claim.limits):
        return False
    components = claim.at.system.components
    store = claim.at.component
    if claim.trial.name == "failover" and store is not None:
        if offers(store, "kubernetes"):
            return True
        # The provider's command only fails over within a region.
        return not fails_over_elsewhere(store) and _provider_failover(claim) is not None
    if claim.trial.name == "zone-loss":
        zone = claim.hits[0]
        services = [part for part in components.values() if isinstance(part, Service)]
        # A service without `zones` may be in any zone.
        in_zone = [service for service in services if not service.spec.zones or zone in service.spec.zones]
        return all(offers(part, "kubernetes") for part in in_zone)
    return all(offers(components[name], "kubernetes") for name in claim.hits if name in components)


def _configuration(claim: Obligation) -> dict[str, Any]:
    """Return the experiment's environment variables and their defaults: staging, unless production is set."""
    environment = stated(claim.at.system.manifest.verification, "chaos.environment")
    is_production = str(environment).lower() in ("prod", "production")
    defaults = {
        "namespace": "production" if is_production else "staging",
        "kube_context": "production" if is_production else "staging",
        "health_url": "http://localhost:8080/health",
        "toxiproxy_url": "http://localhost:8474",
    }
    return {name: {"type": "env", "key": name.upper(), "default": value} for name, value in defaults.items()}


def _instance_loss_steps(claim: Obligation, limits: PassCriteria, observe: str) -> Steps:
    """Return steps that kill one pod of each target and watch the requests, without rollback."""
    command = (
        'for name; do pod=$(k get pods -l "app=$name" -o name | head -n 1); '
        'k delete --grace-period=0 --force "$pod" || exit 1; observe; done'
    )
    return [_shell(f"kill an instance of {', '.join(claim.hits)}", observe + command, *claim.hits)], []


def _provider_failover(claim: Obligation) -> Command | None:
    """Return the provider's command that the experiment of a failover runs, or None."""
    store = claim.at.component
    if claim.trial.name != "failover" or store is None:
        return None
    return Commands(store, catalogue_of(store)).unattended_failover(_STORE)


def _failover_steps(claim: Obligation, limits: PassCriteria, observe: str) -> Steps:
    """Return steps that fail over a managed store or kill the primary's pod, and watch the requests."""
    # The primary is known only at run time, and killing a standby would prove nothing.
    pod = 'k delete pod --grace-period=0 --force "${PRIMARY_POD:?set this to the name of the primary pod}"'
    failover = _provider_failover(claim)
    command = pod if failover is None else failover.command
    return [_shell(f"kill the primary of {claim.target}", f"{observe}{command} || exit 1; observe", claim.target)], []


def _zone_loss_steps(claim: Obligation, limits: PassCriteria, observe: str) -> Steps:
    """Return steps that cordon a zone's nodes and kill their pods, and a rollback that uncordons them."""
    zone = claim.hits[0]
    label = f"topology.kubernetes.io/zone={zone}"
    # A node that was cordoned before gets no label, and so stays cordoned.
    stop = (
        'nodes=$(k get nodes -l "$1" -o name) && [ -n "$nodes" ] || exit 1; '
        'open=$(k get nodes -l "$1" --field-selector spec.unschedulable=false -o name) || exit 1; '
        f'for node in $open; do k label --overwrite "$node" {MARKER}=cordoned && k cordon "$node" || exit 1; done; '
        'for node in $nodes; do k delete pods --field-selector "spec.nodeName=${node#node/}" --grace-period=0 --force '
        "|| exit 1; done; observe"
    )
    start = (
        f'nodes=$(k get nodes -l "$1,{MARKER}=cordoned" -o name) || exit 1; code=0; '
        f'for node in $nodes; do k uncordon "$node" && k label "$node" {MARKER}- || code=1; done; exit "$code"'
    )
    return [_shell(f"stop {zone}", observe + stop, label)], [_shell(f"start {zone}", start, label)]


def _latency_steps(claim: Obligation, limits: PassCriteria, observe: str) -> Steps:
    """Return steps that delay a dependency's answers with Toxiproxy, and their rollback."""
    delay = round(limits.delay * 1000)
    toxic = {"type": "latency", "attributes": {"latency": delay}}
    return _toxic_steps(claim, f"delay responses from {claim.target} by {delay} ms", toxic, observe)


def _dependency_loss_steps(claim: Obligation, limits: PassCriteria, observe: str) -> Steps:
    """Return steps that reset the connections to a dependency with Toxiproxy, and their rollback."""
    # Do not switch the proxy off: a rollback could not tell whether someone else had done that.
    toxic = {"type": "reset_peer", "stream": "upstream", "attributes": {"timeout": 0}}
    return _toxic_steps(claim, f"block {claim.target}", toxic, observe)


def _toxic_steps(claim: Obligation, name: str, toxic: dict[str, Any], observe: str) -> Steps:
    """Return steps that add a Toxiproxy toxic and watch the requests, and a rollback that removes it."""
    toxics = f"${{toxiproxy_url}}/proxies/{quote(claim.target, safe='')}/toxics"
    return (
        [_http(name, toxics, "POST", {"name": MARKER, **toxic}), _shell("monitor user requests", f"{observe}observe")],
        [_http(f"restore traffic to {claim.target}", f"{toxics}/{MARKER}", "DELETE")],
    )


class ExperimentKind(NamedTuple):
    """How to build an experiment. `steps` takes the claim, its limits, and shell code that monitors for `seconds`."""

    steps: Callable[[Obligation, PassCriteria, str], Steps]
    seconds: int


_KINDS: Mapping[str, ExperimentKind] = {
    "instance-loss": ExperimentKind(_instance_loss_steps, MINUTE),
    "restart": ExperimentKind(_instance_loss_steps, MINUTE),
    "failover": ExperimentKind(_failover_steps, 5 * MINUTE),
    "zone-loss": ExperimentKind(_zone_loss_steps, 15 * MINUTE),
    "dependency-latency": ExperimentKind(_latency_steps, 5 * MINUTE),
    "dependency-loss": ExperimentKind(_dependency_loss_steps, 5 * MINUTE),
}


def _shell(name: str, command: str, *names: str) -> Activity:
    """Return an activity that runs a shell command. Names are passed as arguments, never inside the command."""
    variables = ["${kube_context}", "${namespace}", "${health_url}"]
    # `sh -c` assigns "archlint" to $0, and `_START` reads the variables from $1 to $3.
    arguments = ["-c", _START + command, "archlint", *variables, *map(_escape, names)]
    return _activity(name, {"type": "process", "path": "sh", "arguments": arguments})


def _http(name: str, url: str, method: str, body: dict[str, Any] | None = None) -> Activity:
    """Return an activity that sends an HTTP request."""
    provider: dict[str, Any] = {"type": "http", "url": url, "method": method, "timeout": 10}
    if body is not None:
        provider |= {"headers": {"Content-Type": "application/json"}, "arguments": body}
    return _activity(name, provider)


def _activity(name: str, provider: dict[str, Any]) -> Activity:
    return {"type": "action", "name": _escape(name), "provider": provider}


def _escape(text: str) -> str:
    """Break up `${`, because Chaos Toolkit replaces `${name}` in every text."""
    return text.replace("${", "$ {")
