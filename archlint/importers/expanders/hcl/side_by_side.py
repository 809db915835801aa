"""Selects the resources and calls of the wanted environment, since one root module may deploy several."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.files.paths import with_slashes
from archlint.importers.drafting.resource_kinds import KINDS, canonical
from archlint.importers.expanders.hcl.instances import Body, Instance
from archlint.importers.expanders.hcl.scope import ModuleCall, Scope
from archlint.importers.expanders.hcl.sources import words_of_module
from archlint.importers.selection.environments import names_environment
from archlint.importers.selection.evidence import Member
from archlint.importers.selection.names import runs_nothing


def wanted_members(root: Scope) -> list[Instance | ModuleCall]:
    """Return the resources and calls of the wanted environment, and all data sources, at any depth."""
    members = dict(_members(root, None))
    selected = set(root.repository.keep(member for member, source in members.items() if source.block.type != "data"))
    wanted = []
    for member, source in members.items():
        # `line` is the member and all the module calls around it.
        is_wanted = source.block.type == "data" or selected.issuperset(member.line)
        if is_wanted:
            wanted.append(source)
    return wanted


def _members(scope: Scope, parent: Member | None) -> Iterator[tuple[Member, Instance | ModuleCall]]:
    """Yield a (selection record, source) pair for each allowed resource, data source and call, at any depth."""
    for source in scope.members():
        path = scope.repository.path_of(source.origin.file)
        if scope.repository.allows(path):
            member = _member(source, path, parent)
            yield member, source
            if isinstance(source, ModuleCall) and source.child is not None:
                yield from _members(source.child, member)


def _member(source: Instance | ModuleCall, path: str, parent: Member | None) -> Member:
    """Return the description of a resource or call from which selection decides its environment."""
    if isinstance(source, ModuleCall):
        type_or_source = with_slashes(source.source.text or "").partition("?")[0]
        # A module that was read is represented by its own resources. An unread one goes by its name.
        is_component = source.child is None and not runs_nothing(words_of_module(source.source))
        environment_arguments = list(filter(names_environment, source.block.attributes))
    else:
        type_or_source = source.type
        is_component = canonical(source.type) in KINDS
        environment_arguments = []
    environment_inputs = tuple((name, source.body.get(name).text or "") for name in environment_arguments)
    form = f"Terraform {source.block.type}"
    key = str(source.copy.key)
    return Member(
        path,
        form,
        source.copy.label,
        type_or_source,
        is_component,
        lambda: _tags(source.body),
        key,
        environment_inputs,
        parent,
    )


def _tags(body: Body) -> Iterator[tuple[str, str]]:
    """Yield the key and the text of each of a block's `tags` and `labels`."""
    for name in ("tags", "labels"):
        tags = body.get(name).data
        if isinstance(tags, dict):
            for key, value in tags.items():
                yield key, value.text or ""
