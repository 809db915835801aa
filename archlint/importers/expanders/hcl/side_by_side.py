"""One root module may deploy several environments side by side. This reports its resources and calls to selection."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.drafting.resource_kinds import KINDS, canonical
from archlint.importers.expanders.hcl.instances import Body, Instance
from archlint.importers.expanders.hcl.scope import Call, Scope
from archlint.importers.expanders.hcl.sources import words_of_module
from archlint.importers.selection.environments import names_environment
from archlint.importers.selection.evidence import Member
from archlint.importers.selection.names import runs_nothing


def wanted_members(root: Scope) -> list[Instance | Call]:
    """Resources, data sources and calls at any depth."""
    found = dict(_members(root, None))
    kept = set(root.repository.keep(member for member, own in found.items() if own.block.type != "data"))
    return [own for member, own in found.items() if own.block.type == "data" or kept.issuperset(member.line)]


def _members(scope: Scope, outer: Member | None) -> Iterator[tuple[Member, Instance | Call]]:
    for own in scope.members():
        path = scope.repository.path_of(own.origin.file)
        if scope.repository.allows(path):
            yield (member := _member(own, path, outer)), own
            if isinstance(own, Call) and own.child is not None:
                yield from _members(own.child, member)


def _member(own: Instance | Call, path: str, outer: Member | None) -> Member:
    if isinstance(own, Call):
        sort = (own.source.text or "").partition("?")[0]
        runs = own.child is None and not runs_nothing(words_of_module(own.source))
        names = list(filter(names_environment, own.block.attributes))
    else:
        sort, runs, names = own.type, canonical(own.type) in KINDS, []
    inputs = tuple((name, own.body.get(name).text or "") for name in names)
    form, key = f"Terraform {own.block.type}", str(own.copy.key)
    return Member(path, form, own.copy.label, sort, runs, lambda: _tags(own.body), key, inputs, outer)


def _tags(body: Body) -> Iterator[tuple[str, str]]:
    for tags in (body.get(name).data for name in ("tags", "labels")):
        yield from ((key, value.text or "") for key, value in tags.items()) if isinstance(tags, dict) else ()
