"""Imports what a repository deploys to Kubernetes: Flux, Argo CD, helmfile, Terraform, Kustomize, charts.

These and plain templates all refer to each other, so one expansion serves the sources `helm` and `kustomize`.
"""

from __future__ import annotations

from msgspec.structs import replace

from archlint.importers.selection.repository import Repository
from archlint.importers.sources import kubernetes
from archlint.production.parts import SourceFile
lazy from archlint.importers.expanders.gitops.expanding import Expansion


def expand(repository: Repository) -> list[SourceFile]:
    """Return the Kubernetes objects that the repository deploys, expanded into source files."""
    return Expansion(repository).files()


IMPORTER = replace(kubernetes.IMPORTER, expand=expand, feeds="kubernetes")
