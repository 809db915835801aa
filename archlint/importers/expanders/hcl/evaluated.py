"""The resources of all root modules, evaluated once for the importers of clouds and of Kubernetes."""

from __future__ import annotations

from archlint.importers.drafting.resources import Cloud
from archlint.importers.expanders.hcl import MODULE_FILES, STACK_FILE, UNIT_FILES
from archlint.importers.expanders.plans.plan import TITLE, Plan, layout_of
from archlint.importers.reading.expanded import ExpandedFile
from archlint.importers.selection.repository import Repository
from archlint.production.parts import SourceFile
lazy from archlint.importers.expanders.hcl.expanding import evaluate
lazy from archlint.importers.expanders.hcl.resources import EvaluatedResource

_CLUSTER_TYPE_PREFIXES = ("kubernetes_", "kubectl_", "helm_")


class EvaluatedFile(ExpandedFile):
    """The resources of all root modules in a folder. It has no documents, so no other importer takes it."""

    def __init__(self, source: SourceFile, resources: list[EvaluatedResource]) -> None:
        super().__init__(source, ())
        self.resources = [resource for resource in resources if not resource.type.startswith(_CLUSTER_TYPE_PREFIXES)]
        self.for_cluster = [resource for resource in resources if resource.type.startswith(_CLUSTER_TYPE_PREFIXES)]
        """Until the expansion for Kubernetes takes them."""


def expand(repository: Repository) -> list[SourceFile]:
    """Evaluate all root modules of the repository, and return one file with their resources, or no file."""
    paths = repository.named(*MODULE_FILES, *UNIT_FILES, STACK_FILE)
    if not paths:
        return []
    repository.claim([*paths, *repository.named("*.tfvars.json")])
    resources = evaluate(repository, _planned_addresses(repository))
    return [EvaluatedFile(resources[0].origin.file, resources)] if resources else []


def take_for_cluster(repository: Repository) -> list[EvaluatedResource]:
    """Return the resources that deploy to Kubernetes, and remove them from the evaluated files.

    Nothing is evaluated if no file names such a resource.
    """
    files = filter(None, map(repository.file, repository.named(*MODULE_FILES)))
    resources: list[EvaluatedResource] = []
    if any(f'"{prefix}' in file.text for file in files for prefix in _CLUSTER_TYPE_PREFIXES):
        for file in repository.expand(expand):
            if isinstance(file, EvaluatedFile):
                resources += file.for_cluster
                file.for_cluster = []
    return resources


def _planned_addresses(repository: Repository) -> dict[str, set[str]]:
    """Return the addresses in the root module of each plan or state of the wanted environment, by its path."""
    plans = {}
    for path in repository.named("*.json"):
        file = None if repository.is_claimed(path) else repository.file(path)
        if not file or '"terraform_version"' not in file.text:
            continue
        for part in repository.documents(path):
            if kind := layout_of(part):
                plans[path] = Plan(part, kind, "", Cloud()).addresses()
    return {path: plans[path] for path in repository.select(plans, TITLE)}
