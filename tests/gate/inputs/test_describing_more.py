"""Adding a manifest, a flow or a citation to the base never turns a blocked edit into a pass."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest
import yaml

from tests.support.gate import risky_stacks
from tests.support.gate.one_service import objects
from tests.support.gate.repository import below, commit, git, write
from tests.support.gate.safeguards import worker

pytestmark = [pytest.mark.tier("ci", one_in=4), pytest.mark.usefixtures("repository")]

Files = dict[str, str]
CHARGE = """\
import stripe
from celery import shared_task


@shared_task(OPTIONS)
def charge(amount, customer):
    stripe.PaymentIntent.create(amount=amount, currency="eur", customer=customer, confirm=True)
"""
DATABASE = (
    'resource "aws_db_instance" "NAME" {\n  engine = "postgres"\n  backup_retention_period = 7\n  multi_az = ZONES\n}\n'
)
WEB = {"k8s/web.yaml": objects(3)}
CITED = {"search.py": "TIMEOUT = 5\n"}


def database(name: str, multi_az: str) -> Files:
    return {f"infra/{name}.tf": DATABASE.replace("NAME", name).replace("ZONES", multi_az)}


def edits_of_stacks() -> dict[str, tuple[Files, Files]]:
    """Return each stack without its manifest: with safe values, and with one risky value."""
    edits = {}
    for format, stack in risky_stacks.FORMATS.items():
        files = {name: text for name, text in stack.items() if name != "archlint.yaml"}
        safe = {name: value.safe for name, value in risky_stacks.marked_values(files).items()}
        for name in safe:
            others = {other: value for other, value in safe.items() if other != name}
            edits[f"{format} {name}"] = risky_stacks.render(files, safe), risky_stacks.render(files, others)
    return edits


BLOCKED_EDITS = {
    "fewer replicas": (WEB, {"k8s/web.yaml": objects(1)}),
    "a public service": (WEB, {"k8s/api.yaml": objects(1, "api")}),
    "fewer workers": (WEB | {"k8s/mail.yaml": worker()}, {"k8s/mail.yaml": worker("replicas: 1")}),
    "a service where none is public": (
        {"k8s/web.yaml": objects(3).partition("---")[0]},
        {"k8s/api.yaml": objects(1, "api").partition("---")[0]},
    ),
    "no standby": (database("orders", "true"), database("orders", "false")),
    "a database": (database("orders", "true"), database("users", "false")),
    "a retried charge": (
        WEB | {"jobs/tasks.py": CHARGE.replace("OPTIONS", "")},
        {"jobs/tasks.py": CHARGE.replace("OPTIONS", "autoretry_for=(Exception,)")},
    ),
}
STACK_EDITS = edits_of_stacks()


def descriptions(rng: random.Random, deployed: list[str], folder: str) -> list[Files]:
    """Return a random manifest, then the same with a flow, then also with a citation."""
    is_live = rng.random() < 0.5
    home = rng.choice([".", folder] if is_live else [".", folder, "docs", "other"])
    entry = rng.choice([*deployed, "portal"])
    service = {"deployed": "elsewhere"} if is_live and entry not in deployed else {}
    manifest = {"archlint": 1, "system": {"name": "described"}, "services": {entry: service}}
    manifest |= {"from": "auto"} if is_live else {}
    if rng.random() < 0.3:
        manifest["system"]["slo"] = rng.choice(["none", "99.9%", "99.99%"])
    flow = {"entry": entry} | rng.choice([{}, {"slo": "none"}, {"slo": "99.9%"}, {"peak": "1/s"}])
    with_flow = manifest | {"flows": {"use": flow}}
    citing = {
        "client": {
            "calls": [{"to": entry, "timeout": "5s"}],
            "origins": {f"calls[{entry}].timeout": "read search.py:1"},
        }
    }
    with_citation = with_flow | {"clients": citing}
    stages = (manifest, with_flow, with_citation)
    return [below(home, {"archlint.yaml": yaml.safe_dump(stage, sort_keys=False), **CITED}) for stage in stages]


def gate_code(archlint, base: Files, head: Files) -> int:
    git("reset", "--hard")
    git("clean", "-fd")
    commit(base)
    write(head)
    result = archlint("gate", "HEAD", "--allow-new-ignores")
    assert " MAN0" not in result.out, result.out
    return result.code


def check_descriptions(archlint, edit: tuple[Files, Files], rng: random.Random) -> bool:
    """Assert that no description of the base ends a block, and return whether the edit is blocked without any."""
    folder = rng.choice([".", "shop"])
    base, head = (below(folder, files) for files in edit)
    commit(base)
    draft = json.loads(archlint("import", "auto", ".", "--format", "json").out)["manifest"]
    codes = [gate_code(archlint, {}, head)]
    for description in descriptions(rng, sorted(draft.get("services", ())), folder):
        codes.append(gate_code(archlint, description, head))
        assert codes[-1] in (codes[-2], 1), description
    return codes[0] == 1


@pytest.mark.parametrize("seed", range(6))
@pytest.mark.parametrize("name", BLOCKED_EDITS)
def test_a_blocked_edit_stays_blocked(name, seed, archlint):
    assert check_descriptions(archlint, BLOCKED_EDITS[name], random.Random(f"{name} {seed}"))


@pytest.mark.tier("ci", one_in=12)
@pytest.mark.parametrize("name", STACK_EDITS)
def test_no_edit_of_a_stack_is_blocked_less(name, archlint):
    check_descriptions(archlint, STACK_EDITS[name], random.Random(name))


@pytest.mark.parametrize("options", [(), ("--live",)])
@pytest.mark.parametrize("name", BLOCKED_EDITS)
def test_an_edit_stays_blocked_after_init(name, options, archlint):
    base, head = BLOCKED_EDITS[name]
    commit(base)
    assert archlint("init", *options).code == 0
    assert Path("archlint.yaml").exists()
    commit({})
    assert gate_code(archlint, {}, head) == 1
