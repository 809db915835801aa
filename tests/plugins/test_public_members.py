"""No public class of the plugin API loses a member, and every call that worked still works.

UPDATE_GOLDEN=1 adds new members to public_members.txt. Never remove a line from that file.
"""

import os
from importlib import import_module
from operator import attrgetter

import pytest

from archlint.plugin import Call, Evidence
from archlint.system.elements import Send
from tests.plugins.public_members import (
    current_entries,
    members_of,
    parameters_of,
    record_new_entries,
    recorded_entries,
)
from tests.support.analyses import system_of
from tests.support.plugin_api import fault_of


def is_broken(entry):
    path, _, use = entry.partition(":")
    module = import_module(path)
    if fault_of(module, use.replace(",/", "")):
        return True
    name, is_callable, _ = use.partition("(")
    if is_callable:
        # A parameter that became positional-only no longer works as a keyword.
        return parameters_of(attrgetter(name)(module)).count("/") > use.count("/")
    owner_name, _, member = name.partition(".")
    if not member:
        return False
    owner = getattr(module, owner_name)
    became_method = bool(parameters_of(getattr(owner, member, None)))
    return became_method or member not in members_of(owner)


def broken_names():
    return {entry.partition(":")[2].partition("(")[0] for entry in recorded_entries() if is_broken(entry)}


def test_every_recorded_member_still_works():
    assert broken_names() == set(), "restore it, or add it to MEMBERS in archlint/compat/moved.py"


def test_every_public_member_is_recorded():
    if os.environ.get("UPDATE_GOLDEN"):
        record_new_entries()
    unrecorded = set(current_entries()).difference(recorded_entries())
    assert not unrecorded, "public members are permanent: make it private, or record it with UPDATE_GOLDEN=1"


@pytest.mark.parametrize(
    ("owner", "member", "broken"),
    [
        (Call, "is_hard", {"Call.is_hard"}),
        (Send, "in_flows", {"Call.in_flows", "Publish.in_flows"}),
        (Evidence, "text", {"Evidence.text"}),
    ],
)
def test_a_removed_member_is_detected(monkeypatch, owner, member, broken):
    monkeypatch.delattr(owner, member)
    assert broken_names() == broken


@pytest.mark.parametrize(
    ("member", "replacement", "is_compatible"),
    [
        pytest.param("share", lambda self, flow=None, extra=None: 1, True, id="new optional parameter"),
        pytest.param("share", lambda self: 1, False, id="removed parameter"),
        pytest.param("share", lambda self, flow: 1, False, id="removed default"),
        pytest.param("share", lambda self, journey=None: 1, False, id="renamed parameter"),
        pytest.param("share", lambda self, extra=None, flow=None: 1, False, id="moved parameter"),
        pytest.param("share", lambda self, *, flow=None: 1, False, id="keyword only"),
        pytest.param("share", lambda self, flow=None, /: 1, False, id="positional only"),
        pytest.param("share", property(lambda self: 1), False, id="method to property"),
        pytest.param("is_hard", lambda self: True, False, id="property to method"),
    ],
)
def test_an_incompatible_signature_is_detected(monkeypatch, member, replacement, is_compatible):
    monkeypatch.setattr(Call, member, replacement)
    assert broken_names() == (set() if is_compatible else {f"Call.{member}"})


SENDER = """
services:
  front: {{calls: [app]}}
  app:
    operations: {{pay: {{}}, list: {{}}}}
    consumes: [{{from: q/jobs}}]
    calls: [{{to: db, {fields}}}]
    publishes: [{{to: q/done, {fields}}}]
brokers: {{q: {{topics: {{jobs: {{}}, done: {{}}}}}}}}
datastores: {{db: {{}}}}
flows:
  direct: {{entry: app, operation: pay}}
  indirect: {{entry: front}}
  queued: {{entry: q/jobs}}
"""


@pytest.mark.parametrize("kind", ["calls", "publishes"])
@pytest.mark.parametrize(
    ("fields", "always", "only_for_messages", "taken_by"),
    [
        ("", True, False, [True, True, True]),
        ("share: 50%", False, False, [True, True, True]),
        ("in: [indirect]", False, False, [False, True, False]),
        ("in: [direct, indirect, queued]", False, False, [True, True, True]),
        ("in: [q/jobs]", False, True, [False, False, True]),
        ("in: [q/jobs, direct]", False, False, [True, False, False]),
        ("in: [pay]", False, False, [True, None, None]),
        ("in: [list]", False, False, [False, None, None]),
    ],
)
def test_members_that_read_in_give_their_released_results(kind, fields, always, only_for_messages, taken_by):
    system = system_of(SENDER.format(fields=fields))
    (send,) = getattr(system.services["app"], kind)
    assert (send.is_always_made, send.is_only_for_messages) == (always, only_for_messages)
    assert [send.taken_by(flow) for flow in system.flows.values()] == taken_by


def test_the_operation_is_unknown_unless_the_request_entered_at_the_owner():
    system = system_of(SENDER.format(fields="in: [pay]"))
    (call,) = system.services["app"].calls
    assert call.taken_by(system.flows["direct"], entered=False) is None
