"""Names components after their resources, and adds the module or kind where that name is not unique."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.resource_kinds import ResourceKind
from archlint.importers.drafting.resources import Resource

_GENERIC_LABELS = frozenset(
    {"this", "main", "default", "these", "self", "resource", "instance", "cluster", "table", "queue"}
)
_ORDER = ("services", "datastores", "caches", "brokers", "networks", "externals", "jobs", "clients")


def name_components(kinds: Iterable[tuple[Resource, ResourceKind]], draft: Draft) -> None:
    """Give each resource a component with a unique name, services first.

    A component of that name and section that another source has drafted is reused.
    """
    pairs = sorted(kinds, key=lambda pair: (_ORDER.index(pair[1].section), pair[0].id))
    # For each type, count the resources with each label and in each module. A final dot tells modules from labels.
    counts = Counter((resource.type, _label(resource)) for resource, _ in pairs)
    counts.update((resource.type, module) for resource, _ in pairs for module in set(_enclosing_modules(resource)))

    taken_names: set[str] = set()
    for resource, kind in pairs:
        is_label_shared = counts[resource.type, _label(resource)] > 1
        unique_modules = [
            module for module in reversed(_enclosing_modules(resource)) if counts[resource.type, module] == 1
        ]
        for name in _candidate_names(resource, kind.word, is_label_shared, unique_modules):
            namesake = draft.find(name)
            if name not in taken_names and (namesake is None or namesake.section == kind.section):
                break
        else:
            name = f"{kind.word}-{len(taken_names) + 1}"
        taken_names.add(name)
        resource.component = draft.component(kind.section, name, resource.origin, resource.address)


def _label(resource: Resource) -> str:
    """Return the label of a resource, followed by its instance key if it has one."""
    return f"{resource.label}-{resource.key}" if resource.key else resource.label


def _enclosing_modules(resource: Resource) -> list[str]:
    """Return the names of the modules that contain the resource, innermost last, each followed by a dot."""
    return [f"{step}." for step in resource.scope.split(".") if step]


def _candidate_names(resource: Resource, word: str, is_shared: bool, unique_modules: list[str]) -> Iterator[str]:
    """Yield possible names for the component of a resource, the best first.

    `word` names its kind. `is_shared` means that its label is not unique. `unique_modules` are the enclosing modules
    that hold no other resource of the type, innermost first.
    """
    label = as_name(_label(resource))
    scope = as_name(resource.scope)
    module = as_name(unique_modules[0]) if unique_modules else scope.rpartition(".")[2]
    is_generic = resource.label in _GENERIC_LABELS
    # A generic label such as `this` says nothing, so prefer the name of the module or the name in the cloud.
    names = []
    if is_generic and module:
        names = [module, f"{module}-{word}"]
    elif is_generic and resource.physical:
        names = [as_name(resource.physical)]
    if not (is_shared and module):
        names += [label, f"{label}-{word}"]
    if module:
        names += [f"{module}-{label}", f"{scope}-{label}", f"{scope}-{label}-{word}"]
    yield from filter(None, (name.strip("-._") for name in names))
