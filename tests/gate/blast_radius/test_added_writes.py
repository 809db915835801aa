"""An existing finding on a duplicate write doesn't hide a second write."""

import json

import pytest

from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

FILE = "archlint.yaml"
SYSTEMS = {
    "consumer": (
        "PRM072",
        "brokers: {bus: {topics: {due: {delivery: at-least-once}}}}\n"
        "services:\n  pay:\n    consumes: [{from: bus/due}]IGNORE\n",
    ),
    "retried service": (
        "PRM070",
        "services:\n  web: {calls: [{to: pay, access: write, retries: {attempts: 2}}]}IGNORE\n  pay:\n",
    ),
    "restarted job": ("PRM070", "jobs:\n  pay:\n    restart: on-failure\n"),
    "overlapping job": ("PRM074", "jobs:\n  pay:\n    every: 1m\n    duration_max: 5m\n    overlap: trueIGNORE\n"),
    "scheduler": ("OPS098", "services:\n  pay:\n    singleton: true\n    replicas: 2IGNORE\n"),
    "proxy": (
        "LAW160",
        "networks: {edge: {kind: balancer, retries: {attempts: 2, on: [timeout], writes: true}}}IGNORE\n"
        "flows: {buy: {entry: pay, through: [edge]}}\nservices:\n  pay:\n    replicas: 2\n",
    ),
}
each_system = pytest.mark.parametrize("system", SYSTEMS)


def manifest(system, keys, *, tax="", reason=""):
    """Return the files of a system with a write to each provider in `keys`, and an ignore if there is a reason."""
    code, text = SYSTEMS[system]
    every = ", every: 1h" if system == "scheduler" else ""
    text += "    calls:\n"
    for name, key in keys.items():
        text += f"      - {{to: {name}, access: write, retries: none, idempotency: {key}{every}}}IGNORE\n"
    text = text.replace("IGNORE", f"  # archlint: ignore[{code}] {reason}" if reason else "", 1).replace("IGNORE", "")
    providers = f"externals:\n  bank: {{duplicates: harmful}}\n  tax: {{{tax}}}\n"
    return {FILE: f"archlint: 1\nsystem: {{name: shop}}\n{providers}{text}"}


ONE = {"bank": "none"}
TWO = {"bank": "none", "tax": "none"}


@each_system
@pytest.mark.parametrize("tax", ["", "duplicates: harmful"])
@pytest.mark.parametrize("reason", ["", "refunded by hand"])
def test_a_second_write_is_named_and_blocks(gate, system, tax, reason):
    commit(manifest(system, ONE, tax=tax, reason=reason))
    write(manifest(system, TWO, tax=tax, reason=reason))
    [finding] = gate("--select", SYSTEMS[system][0], "--allow-new-ignores")
    assert "'tax'" in json.dumps(finding)


# Each write of a restarted job has its own finding, and takes its own ignore.
@pytest.mark.parametrize("system", [system for system in SYSTEMS if system != "restarted job"])
def test_a_new_reason_accepts_the_second_write(gate, system):
    commit(manifest(system, ONE, reason="refunded by hand"))
    write(manifest(system, TWO, reason="both are reconciled daily"))
    assert gate("--select", SYSTEMS[system][0], "--allow-new-ignores") == []


@each_system
@pytest.mark.parametrize(
    ("base", "head"),
    [(TWO, TWO | {"bank": "natural"}), (TWO, TWO | {"tax": "natural"}), (ONE, ONE | {"tax": "natural"})],
)
def test_repairing_one_of_two_or_adding_a_safe_write_passes(gate, system, base, head):
    commit(manifest(system, base))
    write(manifest(system, head))
    assert gate("--select", SYSTEMS[system][0]) == []


@pytest.mark.parametrize("tax", ["duplicates: harmless", "technology: smtp"])
def test_a_write_that_is_information_alone_passes(gate, tax):
    commit(manifest("consumer", ONE, tax=tax))
    write(manifest("consumer", TWO, tax=tax))
    assert gate("--select", "PRM072") == []
