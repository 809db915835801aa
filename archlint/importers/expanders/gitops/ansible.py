"""Finds the well-known charts that Ansible tasks install. Their values are not read: variables may set any of them."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.expanders.gitops.cluster import Cluster
from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.helm.releases import Release
from archlint.knowledge.generated.known_signs import CHARTS
from archlint.production.parts import UNKNOWN, Part

FORM = "Ansible task"
_MODULES = ("kubernetes.core.helm", "community.kubernetes.helm")


def clusters(workspace: Workspace) -> Iterator[Cluster]:
    """Yield a cluster for each Ansible file that installs well-known Helm charts."""
    repository = workspace.repository
    files = (
        path for path in repository.named("*.yml", "*.yaml") if {"ansible", "tasks", "playbooks"} & set(path.split("/"))
    )
    paths = [
        path for path in files if (file := repository.file(path)) and any(module in file.text for module in _MODULES)
    ]
    for path in repository.select(paths, FORM):
        cluster = Cluster(workspace, path, FORM)
        for release in (parsed for document in repository.documents(path) for parsed in _releases(document)):
            cluster.add(cluster.rendered(release))
        if cluster.objects:
            yield cluster


def _releases(tasks: Part) -> Iterator[Release]:
    """Yield the releases of well-known charts that Ansible plays or tasks install."""
    # A task with a condition may never run.
    for task in (item for item in tasks.each() if not item["when"]):
        for key in ("tasks", "block"):
            yield from _releases(task[key])
        helm = task.first(*_MODULES)
        source, _, chart = (helm["chart_ref"].text() or "").rpartition("/")
        # Skip templated references and local paths, which may be a different chart of the same name.
        if chart not in CHARTS or "{" in source or source.startswith((".", "/")):
            continue
        if _release_state(helm) == "absent":
            continue
        yield Release(
            name=_literal_text(helm.first("release_name", "name")) or chart,
            namespace=_literal_text(helm.first("release_namespace", "namespace")),
            chart=None,
            chart_name=chart,
            values=(helm.with_value(UNKNOWN),),
            origin=helm["chart_ref"].origin,
            source=_literal_text(helm["chart_repo_url"]) or source,
            version=_literal_text(helm["chart_version"]),
        )


def _release_state(helm: Part) -> str:
    """Return the `state` of a Helm task, such as "absent"; "" if it is not set or is a template."""
    return _literal_text(helm.first("release_state", "state"))


def _literal_text(part: Part) -> str:
    """Return the text of a value, or "" if it contains a template."""
    text = part.text() or ""
    return "" if "{" in text else text
