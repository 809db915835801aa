"""Evaluates the root modules of a repository, and records what of them cannot be read."""

from __future__ import annotations

import posixpath
import sys
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager

from archlint.importers.expanders.hcl import MODULE_FILES, STACK_FILE, UNIT_FILES
from archlint.importers.expanders.hcl.addresses import hidden_in, moves_in
from archlint.importers.expanders.hcl.deployment import PLAN_ADVICE
from archlint.importers.expanders.hcl.instances import Instance
from archlint.importers.expanders.hcl.language.limits import LimitError
from archlint.importers.expanders.hcl.providers import least_major, regions_in
from archlint.importers.expanders.hcl.resources import Evaluated, evaluated, is_needed
from archlint.importers.expanders.hcl.roots import UNIT, Roots
from archlint.importers.expanders.hcl.scope import Scope
from archlint.importers.expanders.hcl.side_by_side import wanted_members
from archlint.importers.expanders.hcl.undrafted import is_undrafted
from archlint.importers.selection.evidence import RootModule
from archlint.importers.selection.repository import Repository
from archlint.production.identity import TERRAFORM, Address

_FRAMES = 6_000
"""Enough for `MAX_DEPTH` expressions."""


def evaluate(repository: Repository, planned: Mapping[str, Collection[str]]) -> list[Evaluated]:
    """`planned` has the path of each plan or state, and the addresses in its root module: it wins over its HCL."""
    with _deep_stack():
        roots = Roots(repository)
        for path in repository.named(STACK_FILE):
            repository.unread(path, "Terragrunt stack", "its units are generated", "run `terragrunt stack generate`")
        found = (
            RootModule(own, roots.form_of(own), roots.modules.module(own).addresses, planned) for own in roots.wanted
        )
        folders = [root.path for root in repository.keep(found)]
        others = set(map(posixpath.dirname, repository.named(*MODULE_FILES, *UNIT_FILES))).difference(folders)
        repository.production.hidden += (
            Address(TERRAFORM, folder) for folder in sorted(others) if _may_deploy(folder, roots)
        )
        return [item for folder in folders for item in _of_root(folder, roots)]


def _may_deploy(folder: str, roots: Roots) -> bool:
    """False for a folder whose last resource was taken out."""
    module = roots.modules.module(folder)
    has_blocks = any(block.type in ("resource", "module", "removed") for body in module.bodies for block in body.blocks)
    return has_blocks or bool(module.faults) or roots.form_of(folder) == UNIT


@contextmanager
def _deep_stack() -> Iterator[None]:
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(before + _FRAMES)
    try:
        yield
    finally:
        sys.setrecursionlimit(before)


def _of_root(folder: str, roots: Roots) -> list[Evaluated]:
    repository, budget, form = roots.repository, roots.budget, roots.form_of(folder)
    budget.start()
    found: list[Evaluated] = []
    scope = None
    try:
        scope = roots.scope(folder)
        instances = list(_wanted_instances(scope)) if scope is not None else []
        regions = dict(regions_in(scope, {})) if scope is not None else {}
        root, major = roots.searched(folder), least_major(scope, "aws") if scope is not None else 0
        found += (evaluated(one, folder, root, regions.get(one.id), major) for one in instances if is_needed(one))
        _tell_undrafted(instances, repository)
        if scope is not None:
            repository.deploys(folder, form)
            repository.production.moves += moves_in(scope, folder)
            repository.production.hidden += hidden_in(scope, folder, set(instances))
    except LimitError as error:
        budget.exceeded[str(error)] = None
    except RecursionError:
        budget.exceeded["values are nested too deeply"] = None
    if budget.exceeded or scope is None:
        repository.production.hidden.append(Address(TERRAFORM, folder))
    for reason in budget.exceeded:
        repository.unread(folder, form, f"it is read only in part: {reason}", PLAN_ADVICE)
    budget.exceeded.clear()
    return found


def _wanted_instances(root: Scope) -> Iterator[Instance]:
    for member in wanted_members(root):
        if isinstance(member, Instance):
            yield member
        elif member.is_missing:
            root.deployment.tell_missing(member.copy.label, member.source, root.repository.path_of(member.origin.file))


def _tell_undrafted(instances: Iterable[Instance], repository: Repository) -> None:
    undrafted = [item for item in instances if item.block.type == "resource" and is_undrafted(item.type)]
    for file, type in Counter((item.origin.file, item.type) for item in undrafted):
        reason = f"`{type}` is not understood"
        repository.unread(
            repository.path_of(file), "Terraform resource", reason, "describe it in a manifest", subject=type
        )
