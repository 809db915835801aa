"""The resources of all root modules, evaluated once for the importers of clouds and of Kubernetes."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.importers.drafting.resources import Cloud
from archlint.importers.expanders.hcl import MODULE_FILES, STACK_FILE, UNIT_FILES
from archlint.importers.expanders.plans.plan import TITLE, Plan, layout_of
from archlint.importers.reading.expanded import ExpandedFile
from archlint.importers.selection.repository import Repository
from archlint.production.parts import SourceFile

if TYPE_CHECKING:
    from archlint.importers.expanders.hcl.resources import Evaluated

_OF_CLUSTER = ("kubernetes_", "kubectl_", "helm_")


class EvaluatedFile(ExpandedFile):
    """The resources of all root modules in a folder. It has no documents, so no other importer takes it."""

    def __init__(self, source: SourceFile, resources: list[Evaluated]) -> None:
        super().__init__(source, ())
        self.resources = [item for item in resources if not item.type.startswith(_OF_CLUSTER)]
        self.for_cluster = [item for item in resources if item.type.startswith(_OF_CLUSTER)]
        """Until the expansion for Kubernetes takes them."""


def expand(repository: Repository) -> list[SourceFile]:
    paths = repository.named(*MODULE_FILES, *UNIT_FILES, STACK_FILE)
    if not paths:
        return []
    from archlint.importers.expanders.hcl.expanding import evaluate

    repository.claim([*paths, *repository.named("*.tfvars.json")])
    resources = evaluate(repository, _planned(repository))
    return [EvaluatedFile(resources[0].origin.file, resources)] if resources else []


def take_for_cluster(repository: Repository) -> list[Evaluated]:
    """The resources that deploy to Kubernetes. Nothing is evaluated where no file names one."""
    files = filter(None, map(repository.file, repository.named(*MODULE_FILES)))
    taken: list[Evaluated] = []
    if any(f'"{start}' in file.text for file in files for start in _OF_CLUSTER):
        for file in repository.expand(expand):
            if isinstance(file, EvaluatedFile):
                taken += file.for_cluster
                file.for_cluster = []
    return taken


def _planned(repository: Repository) -> dict[str, set[str]]:
    """Each plan or state of the wanted environment, with the addresses in its root module."""
    plans = {}
    for path in repository.named("*.json"):
        file = None if repository.is_claimed(path) else repository.file(path)
        for part in repository.documents(path) if file and '"terraform_version"' in file.text else ():
            if kind := layout_of(part):
                plans[path] = Plan(part, kind, "", Cloud()).addresses()
    return {path: plans[path] for path in repository.select(plans, TITLE)}
