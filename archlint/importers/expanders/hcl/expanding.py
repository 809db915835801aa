"""Evaluates the root modules of a repository, and records the parts of them that cannot be read."""

from __future__ import annotations

import posixpath
import sys
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager
from functools import partial

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.files.disk_cache import digest
from archlint.importers.expanders.hcl import MODULE_FILES, STACK_FILE, UNIT_FILES
from archlint.importers.expanders.hcl.addresses import (
    address_of,
    conditional_blocks,
    hidden_addresses,
    imports_in,
    moves_in,
)
from archlint.importers.expanders.hcl.deployment import PLAN_ADVICE, VARIABLES_ADVICE
from archlint.importers.expanders.hcl.inputs import (
    inputs_in,
    inputs_of_unit,
    modelled_arguments,
    pins_in,
    pins_of,
    variables_of,
)
from archlint.importers.expanders.hcl.instances import Instance
from archlint.importers.expanders.hcl.kubernetes import MANIFEST_ATTRIBUTES, ManifestInputs
from archlint.importers.expanders.hcl.language.limits import Budget, LimitError, Share
from archlint.importers.expanders.hcl.language.values import Value, walk_values
from archlint.importers.expanders.hcl.modules import MODULE_META_ARGUMENTS, Modules
from archlint.importers.expanders.hcl.provenance import feeds_of, provenance_of, provenance_of_arguments
from archlint.importers.expanders.hcl.providers import min_major_version, provider_setting_by_instance
from archlint.importers.expanders.hcl.resources import EvaluatedResource, evaluated, is_needed
from archlint.importers.expanders.hcl.root_scopes import UNIT, RootScopes, TerraformSurvey
from archlint.importers.expanders.hcl.roots import TerraformRoots
from archlint.importers.expanders.hcl.scope import ModuleCall, Scope
from archlint.importers.expanders.hcl.side_by_side import wanted_members
from archlint.importers.expanders.hcl.sources import INIT_ADVICE
from archlint.importers.expanders.hcl.terragrunt import TerragruntFile
from archlint.importers.expanders.hcl.undeclared import report_undeclared
from archlint.importers.expanders.hcl.undrafted import is_undrafted
from archlint.importers.reading.extents import Extent, extent_of_block, extent_of_files, extent_of_span
from archlint.importers.selection.evidence import RootModule
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.isolation import in_isolation
from archlint.importers.selection.repository import Repository
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.production.identity import TERRAFORM, Address, Move
from archlint.production.inputs import Inputs, RootVariables
from archlint.production.model import tracers_of
from archlint.production.parts import Origin
from archlint.production.provenance import Feed, Provenance
lazy from archlint.importers.expanders.hcl.stand_ins import gap_of_stand_in, modelled_inputs
lazy from archlint.importers.expanders.hcl.unread_inputs import skip_unknown_files_of_unit, skip_unknown_inputs

_STATE_STORE_TYPES = {
    ("s3", "bucket"): "aws_s3_bucket",
    ("s3", "dynamodb_table"): "aws_dynamodb_table",
    ("gcs", "bucket"): "google_storage_bucket",
    ("azurerm", "storage_account_name"): "azurerm_storage_account",
}
"""By backend and attribute, the type of the resource that it names."""
_EXTRA_STACK_FRAMES = 6_000
"""Enough for `MAX_DEPTH` expressions."""


class _RootResult(Struct):
    """The result of evaluating one root module. `exceeded` are the limits it reached, and `steps` its work."""

    resources: list[EvaluatedResource] = field(default_factory=list)
    moves: list[Move] = field(default_factory=list)
    imports: list[Address] = field(default_factory=list)
    hidden: list[Address] = field(default_factory=list)
    conditional: list[Address] = field(default_factory=list)
    inputs: list[Inputs] = field(default_factory=list)
    variables: list[RootVariables] = field(default_factory=list)
    provenance: dict[Address, Provenance] = field(default_factory=dict)
    exceeded: list[str] = field(default_factory=list)
    steps: int = 0


def evaluate(repository: Repository, planned: Mapping[str, Collection[str]]) -> list[EvaluatedResource]:
    """Return the resources of the wanted root modules, and record their moves, imports, inputs and unread parts.

    `planned` has the addresses in the root module of each plan or state, by its path. A plan wins over its HCL.
    """
    with _deep_stack():
        roots = TerraformRoots(repository)
        for path in repository.named(STACK_FILE):
            repository.skip(Gap(path, "Terragrunt stack", "its units are generated", "run `terragrunt stack generate`"))
        candidates = (
            RootModule(folder, roots.survey.form_of(folder), roots.modules.module(folder).addresses, planned)
            for folder in roots.survey.wanted
        )
        folders = [root.path for root in repository.keep(candidates)]
        # The folders that aren't evaluated may still manage resources, so record them as hidden.
        other_folders = set(map(posixpath.dirname, repository.named(*MODULE_FILES, *UNIT_FILES))).difference(folders)
        repository.production.hidden += (
            Address(TERRAFORM, folder) for folder in sorted(other_folders) if _may_deploy(folder, roots)
        )
        repository.production.state_stores.update(_state_stores(sorted({*folders, *other_folders}), roots))
        survey_key = digest(roots.survey)
        return [resource for folder in folders for resource in _resources_of_root(folder, roots, survey_key)]


def _state_stores(folders: Iterable[str], roots: TerraformRoots) -> Iterator[tuple[str, str]]:
    """Yield the resource type and name of each bucket or table that a backend in these folders names."""
    for folder in folders:
        for backend in roots.modules.module(folder).backends:
            for (kind, attribute), resource_type in _STATE_STORE_TYPES.items():
                if kind in backend.labels and (name := backend.text(attribute)):
                    yield resource_type, name


def _may_deploy(folder: str, roots: TerraformRoots) -> bool:
    """Return whether a folder is a Terragrunt unit, can't be parsed, or has blocks that manage resources."""
    module = roots.modules.module(folder)
    has_blocks = any(block.type in ("resource", "module", "removed") for body in module.bodies for block in body.blocks)
    return has_blocks or bool(module.faults) or roots.survey.form_of(folder) == UNIT


@contextmanager
def _deep_stack() -> Iterator[None]:
    """Raise Python's recursion limit for the duration of the `with` block."""
    old_limit = sys.getrecursionlimit()
    sys.setrecursionlimit(old_limit + _EXTRA_STACK_FRAMES)
    try:
        yield
    finally:
        sys.setrecursionlimit(old_limit)


def _resources_of_root(folder: str, roots: TerraformRoots, survey_key: str) -> list[EvaluatedResource]:
    """Return the resources of one root module, from the cache if possible, and record its other results."""
    repository = roots.repository
    budget = roots.budget
    step_allowance = roots.budget.next_share()
    evaluate_root = partial(_outcome, folder, roots.survey, step_allowance)
    cached_types = _RootResult, EvaluatedResource, Move, Address, Inputs, RootVariables, Feed, ManifestInputs
    cache_key = ("root", survey_key, step_allowance)
    outcome = in_isolation(repository, folder, cache_key, evaluate_root, cached_types) or evaluate_root(repository)
    budget.spend(outcome.steps)
    repository.production.moves += outcome.moves
    repository.production.imports += outcome.imports
    repository.production.hidden += outcome.hidden
    repository.production.conditional += outcome.conditional
    repository.production.inputs += outcome.inputs
    repository.production.variables += outcome.variables
    for address, provenance in outcome.provenance.items():
        # A tracer is a function that returns the provenance, so `copy` isn't called here.
        tracers_of(repository.production)[address] = provenance.copy
    # A root that hit a limit may have resources that archlint didn't see.
    if exceeded := dict.fromkeys((*budget.exceeded, *outcome.exceeded)):
        repository.production.hidden.append(Address(TERRAFORM, folder))
    for reason in exceeded:
        repository.skip(
            Gap(folder, roots.survey.form_of(folder), f"it was only partly read because {reason}", PLAN_ADVICE)
        )
    budget.exceeded.clear()
    return outcome.resources


def _outcome(folder: str, survey: TerraformSurvey, share: Share, repository: Repository) -> _RootResult:
    """Evaluate a root module, and count the files that it opens as inputs of production."""
    with repository.opening_inputs():
        return _evaluate_root(folder, survey, share, repository)


def _evaluate_root(folder: str, survey: TerraformSurvey, share: Share, repository: Repository) -> _RootResult:
    """Evaluate a root module or unit within its share of steps. A limit that is reached is noted in the outcome."""
    budget = Budget(share)
    outcome = _RootResult()
    try:
        scopes = RootScopes(Modules(repository), survey, budget)
        if (scope := scopes.scope(folder)) is None:
            outcome.hidden.append(Address(TERRAFORM, folder))
        else:
            _add_scope(outcome, scope, folder)
            report_undeclared(scope, is_unit=folder in survey.units)
            repository.deploys(folder, survey.form_of(folder))
        if folder in survey.units and (source := scopes.configuration(folder).source).origin:
            owner = folder, "module", posixpath.basename(folder)
            outcome.inputs += pins_of(owner, source.origin, source, scope.module.folder if scope else None)
        if folder in survey.units and (scope is None or scope.is_stand_in):
            _add_remote_unit(outcome, scopes.configuration(folder), folder, scope)
    except LimitError as error:
        budget.exceeded[str(error)] = None
    except RecursionError:
        budget.exceeded["values are nested too deeply"] = None
    outcome.exceeded = list(budget.exceeded)
    outcome.steps = budget.spent
    return outcome


def _add_remote_unit(outcome: _RootResult, unit: TerragruntFile, folder: str, stand_in: Scope | None) -> None:
    """Add the inputs of a Terragrunt unit whose module isn't in the repository."""
    if (origin := unit.source.origin) is None:
        return
    inputs = inputs_of_unit(unit.inputs, folder, origin)
    if stand_in is not None and stand_in.module.addresses:
        inputs = replace(inputs, modelled=modelled_inputs(stand_in.module, unit.inputs))
        dropped = (value for name, value in unit.inputs.items() if name not in inputs.modelled)
        lines = extent_of_block(origin) | _extent_of_inputs(dropped, origin)
        unit.repository.skip(gap_of_stand_in(posixpath.basename(folder), unit.path_of_file, lines, PLAN_ADVICE))
    outcome.inputs.append(inputs)
    outcome.provenance[Address(TERRAFORM, folder)] = provenance_of_arguments("", unit.inputs, origin)
    if unit.budget.has_unknown_path:
        skip_unknown_files_of_unit(unit, origin)


def _add_scope(outcome: _RootResult, scope: Scope, folder: str) -> None:
    """Add a root module's resources, moves, imports, hidden addresses, inputs and variables to the outcome.

    If a limit is reached, what was added before stays.
    """
    members = wanted_members(scope)
    instances = list(_instances_among(members, scope))
    regions = dict(provider_setting_by_instance("region", scope, {}))
    projects = dict(provider_setting_by_instance("project", scope, {}))
    relative_folder = posixpath.relpath(f"/{folder}", f"/{scope.repository.folder}")
    aws_provider_major = min_major_version(scope, "aws")
    outcome.resources += (
        evaluated(
            instance, folder, relative_folder, regions.get(instance.id), projects.get(instance.id), aws_provider_major
        )
        for instance in instances
        if is_needed(instance)
    )
    _report_undrafted(instances, folder, scope.repository)
    outcome.moves += moves_in(scope, folder)
    outcome.imports += imports_in(scope, folder)
    outcome.hidden += hidden_addresses(scope, folder, set(instances))
    outcome.conditional += conditional_blocks(scope, folder)
    outcome.inputs += inputs_in(members, folder)
    outcome.inputs += pins_in(members, folder)
    if not (scope.is_stand_in or scope.module.faults):
        outcome.variables.append(variables_of(scope, folder))
    for instance in instances:
        if instance.block.type == "resource" and (provenance := provenance_of(instance)):
            outcome.provenance[address_of(instance, folder)] = provenance
    if scope.budget.has_unknown_path or any(instance.type in MANIFEST_ATTRIBUTES for instance in instances):
        skip_unknown_inputs(members, scope)


def _instances_among(members: Iterable[Instance | ModuleCall], root: Scope) -> Iterator[Instance]:
    """Yield the resource instances among the members, and report each called module that is missing."""
    for member in members:
        if isinstance(member, Instance):
            yield member
        elif member.candidates:
            _report_unknown_source(member, root)
        elif member.is_missing:
            path = root.repository.path_of(member.origin.file)
            instance = str([(call.label, call.key) for call in member.calls])
            root.deployment.report_missing_module(member.copy.label, member.source, path, _extent_of(member), instance)
        elif member.child and member.child.is_stand_in and member.child.module.addresses and member.block.origin:
            _report_dropped_inputs(member, root.repository)


def _report_unknown_source(call: ModuleCall, root: Scope) -> None:
    """Record as unread a call whose source is unknown, with the files of all modules that it may lead to."""
    repository = root.repository
    files = extent_of_files(map(repository.location, root.deployment.sources.files_reached_from(call.candidates)))
    name = call.copy.label
    reason = f"the `source` of module '{name}' depends on an unknown value"
    path = repository.path_of(call.origin.file)
    lines = _extent_of(call) | files
    repository.skip(Gap(path, "Terraform module", reason, VARIABLES_ADVICE, subject=name, fed_by=lines))


def _report_dropped_inputs(call: ModuleCall, repository: Repository) -> None:
    """Record as unread the version of a well-known module, and the inputs that its stand-in doesn't read."""
    understood = {*modelled_arguments(call), *MODULE_META_ARGUMENTS} - {"source", "version"}
    dropped = {name: attribute for name, attribute in call.block.attributes.items() if name not in understood}
    own_lines = (extent_of_block(attribute.origin) for attribute in dropped.values() if attribute.origin)
    lines = _extent_of_inputs(map(call.body.get, dropped), call.origin).union(extent_of_span(call.origin), *own_lines)
    repository.skip(gap_of_stand_in(call.copy.label, repository.path_of(call.origin.file), lines, INIT_ADVICE))


def _report_undrafted(instances: Iterable[Instance], folder: str, repository: Repository) -> None:
    """Record as unread each resource that runs or stores something and that no importer understands."""
    undrafted = [
        instance for instance in instances if instance.block.type == "resource" and is_undrafted(instance.type)
    ]
    for instance in undrafted:
        path = repository.path_of(instance.origin.file)
        reason = f"archlint doesn't support `{instance.type}`"
        advice = "describe it in a manifest"
        is_minor = is_auxiliary("resource", instance.type)
        repository.skip(
            Gap(
                path,
                "Terraform resource",
                reason,
                advice,
                subject=instance.type,
                fed_by=_extent_of(instance),
                name=".".join(instance.block.labels),
                instance=str(address_of(instance, folder)) if is_minor else "",
                is_auxiliary=is_minor,
            )
        )


def _extent_of(member: Instance | ModuleCall) -> Extent:
    """Return the lines of a member's block, and of the variables and locals that it takes its values from."""
    return extent_of_block(member.origin) | _extent_of_inputs(map(member.body.get, member.body.names()), member.origin)


def _extent_of_inputs(inputs: Iterable[Value], origin: Origin) -> Extent:
    """Return the lines that set these values, and those that the unknown ones are computed from."""
    values = list(walk_values(inputs))
    origins = {value.origin for value in values if value.origin}
    feeds = feeds_of((value for value in values if value.is_unknown), origin)
    feeding_lines = (extent_of_span(feed.origin) for feed in feeds)
    return frozenset().union(*map(extent_of_block, origins), *feeding_lines)
