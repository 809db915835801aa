"""A cached report keeps every field. The fields come from the classes, so a new one is tested automatically."""

import datetime
import json
import zlib
from collections.abc import Mapping, Sequence
from enum import Enum
from types import NoneType, UnionType
from typing import Literal, Union, get_args, get_origin, get_type_hints
from unittest.mock import Mock

import pytest
from msgspec import Struct, StructMeta
from msgspec.structs import fields, replace

from archlint.engine import session
from archlint.engine.caching.encoding import from_json_data, to_json_data
from archlint.engine.findings.code_notes import OriginAudit
from archlint.engine.findings.results import Report, Summary, TriedFix
from archlint.engine.findings.scope import Scope
from archlint.engine.request import Request
from archlint.files.inventory import Contents
from tests.support.gate.repository import write
from tests.support.gate.shop import CHART, LIVE

# These fields keep their values from the real run, and are compared too. All others get generated values.
FROM_THE_RUN = {
    (Report, "today"): "comes from the request",
    (Report, "rules"): "comes from the settings",
    (Scope, "codes"): "comes from the settings",
    (Report, "sources"): "manifests are read again, because they may hold secrets",
    (Scope, "unevaluated"): "holds linked elements, which are cached as routes",
    (Scope, "routes"): "is restored together with `unevaluated`",
    (Report, "assumptions"): "a what-if run is not cached",
    (Report, "faults"): "a run with a fault is not cached",
    (Report, "gaps"): "a run without a verdict is not cached",
    (Summary, "no_verdict"): "a run without a verdict is not cached",
    (Report, "locations"): "is added after caching",
    (Report, "since"): "is added after caching",
    (Report, "other_systems"): "is added after caching",
    (Report, "unread_systems"): "is added after caching",
    (Report, "accepted"): "is added after caching",
    (Report, "exclude_step"): "is added after caching",
    (Report, "ignore_uses"): "only `--fix` reads it, from runs that bypass the cache",
    (Report, "origin_audit"): "is added after caching",
}


def example_fields(record_class, path, parents=()):
    """Return a non-default value for each field. Values depend on their path, so swapped fields differ."""
    hints = get_type_hints(record_class, localns={"Contents": Contents, "OriginAudit": OriginAudit})
    values = {}
    for field in fields(record_class):
        hint = hints[field.name]
        is_too_deep = record_class in parents and record_class in get_args(hint)
        if is_too_deep or (record_class, field.name) in FROM_THE_RUN:
            continue
        values[field.name] = example(hint, f"{path}/{field.name}", (*parents, record_class), field.default)
        assert values[field.name] != field.default
    return values


def example(hint, path, parents=(), default=None):
    origin = get_origin(hint)
    if isinstance(hint, StructMeta):
        return hint(**example_fields(hint, path, parents))
    if origin in (Union, UnionType):
        members = [member for member in get_args(hint) if member is not NoneType]
        return example(members[0], path, parents, default)
    if origin is Literal or isinstance(hint, type(Enum)):
        return next(choice for choice in get_args(hint) or hint if choice != default)
    if origin is not None:
        return example_collection(origin, get_args(hint), path, parents)
    number = zlib.crc32(path.encode())
    return {str: path, int: number, float: number + 0.5, bool: default is not True}[hint]


def example_collection(origin, item_hints, path, parents):
    if len(item_hints) == 1 or item_hints[1] is Ellipsis:
        item_hints = (item_hints[0], item_hints[0])
    items = [example(hint, f"{path}/{index}", parents) for index, hint in enumerate(item_hints)]
    if origin is Mapping:
        return dict([items])
    return tuple(items) if origin is Sequence else origin(items)


def with_every_field_set(report):
    values = example_fields(Report, "report")
    values["scope"] = replace(report.scope, **example_fields(Scope, "scope"))
    return replace(report, **values)


def assert_same(actual, expected, path):
    """Compare types and all fields. `==` skips some fields, and takes a plain number or string for an enum member."""
    assert type(actual) is type(expected), path
    if isinstance(expected, Struct):
        for name in expected.__struct_fields__:
            assert_same(getattr(actual, name), getattr(expected, name), f"{path}.{name}")
    elif isinstance(expected, tuple):
        assert len(actual) == len(expected), path
        for index, item in enumerate(expected):
            assert_same(actual[index], item, f"{path}[{index}]")
    elif isinstance(expected, dict):
        assert_same(tuple(actual.items()), tuple(expected.items()), path)
    else:
        assert actual == expected, path


def comparable(report):
    """Return the report with its lazy rules loaded, and with its unevaluated subjects in one form."""
    undecided = sorted(report.scope.undecided(report.scope.codes))
    assert undecided
    return replace(report, rules=list(report.rules), scope=replace(report.scope, unevaluated={}, routes=undecided))


@pytest.mark.tier("ci")
def test_every_field_of_a_report_survives_the_cache(tmp_path, monkeypatch):
    (tmp_path / "shop").mkdir()
    monkeypatch.chdir(tmp_path / "shop")
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    write(CHART | {"archlint.yaml": LIVE})
    check_revision = session.check_revision

    def check_and_set_every_field(*arguments, **keywords):
        checked = check_revision(*arguments, **keywords)
        return checked._replace(report=with_every_field_set(checked.report))

    checker = Mock(side_effect=check_and_set_every_field)
    monkeypatch.setattr(session, "check_revision", checker)
    request = Request(today=datetime.date(2026, 12, 29), cache=True)
    fresh = session.run(request)
    cached = session.run(request)
    assert checker.call_count == 1
    assert_same(comparable(cached), comparable(fresh), "report")


def test_every_field_of_a_tried_fix_survives_encoding():
    fix = example(TriedFix, "fix")
    stored = json.dumps(to_json_data(fix))
    assert_same(from_json_data(TriedFix, json.loads(stored)), fix, "fix")


def test_only_existing_fields_are_exempt_from_generated_values():
    for record_class, name in FROM_THE_RUN:
        assert name in record_class.__struct_fields__
