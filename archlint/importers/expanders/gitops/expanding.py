"""Applies the roots of a repository, and reports to selection what each one reaches."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Sequence
from itertools import chain

from archlint.importers.expanders.gitops import ansible, helmfile
from archlint.importers.expanders.gitops.assembling import assemble, summarize_cluster, workloads_in
from archlint.importers.expanders.gitops.cluster import Cluster
from archlint.importers.expanders.gitops.following import follow, is_deployer, targets_of
from archlint.importers.expanders.gitops.roots import (
    DEPLOYED_PATH,
    DEPLOYER_API_VERSIONS,
    MANIFEST,
    OVERLAY,
    TERRAFORM,
    Roots,
)
from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.hcl import MODULE_FILES
from archlint.importers.expanders.helm.chart import CHART
from archlint.importers.expanders.helm.releases import Release
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.reading.tokens import TOKEN_STARTS
from archlint.importers.selection.evidence import (
    AppliedFolders,
    LoneChart,
    PlainFile,
    ReferencedPath,
    Root,
    Unreached,
    UnreachedLeader,
)
from archlint.importers.selection.reach import is_unapplied
from archlint.importers.selection.repository import Repository
from archlint.production.certainty import is_certain
from archlint.production.model import dropped_paths_of
from archlint.production.parts import Part, SourceFile
lazy from archlint.importers.expanders.gitops import terraform

_DEPLOYER_API_GROUPS = (*DEPLOYER_API_VERSIONS, "helm.toolkit.fluxcd.io/")
_NEEDS_EXPANSION = ("{{", "{%", "<%", "$", *TOKEN_STARTS, "ENC[", "#@ ", "Template", "fluxcd.io/", "argoproj.io/")
"""A file without any of these is read as it stands."""
_DEPLOYER = re.compile(r"kind: (?<!\wkind: )[\"']?(?:Application|HelmRelease|Kustomization)")
_ACTION = re.compile(r"\{\{[^{}]*\}\}")


class Expansion:
    """Expands the overlays, charts, helmfiles and GitOps objects of a repository into Kubernetes objects."""

    def __init__(self, repository: Repository) -> None:
        self._repository = repository
        self._workspace = Workspace(repository)
        self._roots = Roots(self._workspace)
        self._clusters: dict[str, list[Cluster]] = {}
        """By their root; a chart may have several releases."""
        self._reached: set[str] = set()
        self._plain: set[str] = set()

    def files(self) -> list[SourceFile]:
        """Expand all roots of the repository, and return the files with the resulting objects.

        Roots that apply other folders come first, the outermost first. Then comes whatever they did not reach.
        """
        repository = self._repository
        roots = self._roots
        ranked = sorted((*roots.overlays(), *roots.select(roots.files, MANIFEST)), key=self._root_sort_key)
        candidates = (
            Root(root, self._form(root), roots.leads_on(root), roots.bases(root))
            for root in self._without_links(ranked)
        )
        kept_roots = repository.keep(candidates)
        chosen = [root.path for root in kept_roots]

        gitops_roots = dict.fromkeys(root.path for root in kept_roots if root.leads_on)
        self._apply_deployment_tools(gitops_roots)
        selected_charts = self._install_deploying_charts()

        applied_folders = self._describe_reach(chosen)
        self._drop_rejected_roots(gitops_roots, applied_folders)
        self._apply_rest([root for root in chosen if root not in gitops_roots], applied_folders)

        charts = self._workspace.charts
        standalone = [release for release in charts.standalone() if release.chart in (None, *selected_charts)]
        self._report_lone_charts(standalone)
        self._install_standalone(standalone)

        # Files that need no expansion stay unclaimed, so that the Kubernetes importer reads them directly.
        repository.claim(path for path in (*roots.included, *roots.files, *self._reached) if path not in self._plain)
        self._report_use(chosen)
        if repository.inventory.choice.unapplied:
            self._report_dropped()
        return list(assemble(self._all_clusters(), self._workspace, roots.references))

    def _apply_deployment_tools(self, gitops_roots: Iterable[str]) -> None:
        """Build the clusters that Flux or Argo CD, helmfile, Terraform and Ansible deploy, in that order."""
        for root in gitops_roots:
            if root not in self._reached:
                self._apply_root(root)
        for root in helmfile.roots(self._workspace):
            if root not in self._reached:
                self._follow_and_keep(helmfile.deploy(self._workspace, root))
        self._apply_terraform()
        for cluster in ansible.clusters(self._workspace):
            self._follow_and_keep(cluster)

    def _without_links(self, roots: Sequence[str]) -> list[str]:
        """Return the roots with only the first of several paths that lead to the same file."""
        first: dict[object, str] = {}
        for root in roots:
            # Links to one file open as the same object. A folder is identified by its path.
            target = self._repository.file(root) if root in self._workspace.texts else root
            first.setdefault(target, root)
        return list(first.values())

    def _describe_reach(self, chosen: Sequence[str]) -> AppliedFolders:
        """Return which folders the clusters so far apply, and which only other environments apply."""
        targets = {path for cluster in self._all_clusters() for path in cluster.targets if path}
        targets_by_flux_root = {
            cluster.root: cluster.targets for cluster in self._all_clusters() if cluster.is_complete
        }
        has_non_terraform_roots = any(cluster.form != TERRAFORM for cluster in self._all_clusters())
        return AppliedFolders(
            targets,
            targets_by_flux_root,
            self._foreign_folders(chosen),
            self._roots.references,
            has_non_terraform_roots,
        )

    def _report_use(self, chosen: Sequence[str]) -> None:
        """Tell the repository which paths the clusters include, and which bases only other overlays use."""
        roots = self._roots
        self._repository.uses(
            path for cluster in self._all_clusters() for path in cluster.paths if path != cluster.root
        )
        included_kustomizations = roots.included.intersection(roots.references)
        unused_bases = sorted(included_kustomizations - self._reached - set(chosen))
        of_this_environment = set(roots.closure(chosen))
        # No result is needed: the selection rules record why each base is left out.
        self._repository.keep(
            ReferencedPath(folder, OVERLAY, "unused overlay" if folder in of_this_environment else "other overlays")
            for folder in unused_bases
        )

    def _report_dropped(self) -> None:
        """Record the files and charts that the other revision's roots reach through a path that isn't applied here."""
        repository = self._repository
        paths = (*self._roots.references, *self._workspace.texts, *self._workspace.charts.folders)
        reached = self._roots.closure(path for path in paths if is_unapplied(repository, path))
        sources = (path for path in reached if path not in self._roots.references)
        dropped_paths_of(repository.production).update(map(repository.shown, sources))

    def _all_clusters(self) -> list[Cluster]:
        return [cluster for clusters in self._clusters.values() for cluster in clusters]

    def _root_sort_key(self, root: str) -> tuple[object, ...]:
        """Return a key that sorts first the roots that the user named, then the wanted environment, then outer ones."""
        repository = self._repository
        environment = self._repository.wanted
        return (
            not repository.lies_in_stated(root),
            not environment.matches(root),
            root.count("/"),
            environment.rank(root),
        )

    def _form(self, root: str) -> str:
        """Return the kind of a root: `OVERLAY` for a kustomization, otherwise `MANIFEST`."""
        return OVERLAY if root in self._roots.references else MANIFEST

    def _apply_root(self, root: str) -> None:
        """Build a kustomization or file, and keep it as a cluster with all that it deploys."""
        cluster = Cluster(self._workspace, root, self._form(root))
        cluster.add(self._workspace.builder.build(root))
        self._follow_and_keep(cluster)

    def _apply_terraform(self) -> None:
        """Keep a cluster for each Terraform root module that deploys to Kubernetes."""
        if self._repository.named(*MODULE_FILES):
            for cluster in terraform.clusters(self._workspace):
                self._follow_and_keep(cluster)

    def _follow_and_keep(self, cluster: Cluster) -> None:
        """Follow the deployers in a cluster and store it. Drop the clusters of the roots that it applies."""
        follow(cluster)
        for path in cluster.paths.keys() - {cluster.root}:
            self._clusters.pop(path, None)
        self._clusters.setdefault(cluster.root, []).append(cluster)
        self._reached.update(cluster.paths)

    def _install_standalone(self, releases: Iterable[Release]) -> None:
        """Render each release as a cluster of its own, unless another root already deploys its chart."""
        installed: set[str | None] = set()
        for release in releases:
            # A chart that this loop has just installed may still have more releases.
            if release.chart not in self._reached or release.chart in installed:
                installed.add(release.chart)
                root = self._repository.path_of(release.origin.file) if release.chart is None else release.chart
                cluster = Cluster(self._workspace, root, CHART)
                cluster.values += (values.file.name for values in release.values)
                cluster.add(cluster.rendered(release))
                self._follow_and_keep(cluster)

    def _report_lone_charts(self, releases: Sequence[Release]) -> None:
        """Pass the charts that no root deploys to the repository's selection rules."""
        repository = self._repository
        folders = self._workspace.charts.folders
        roots_install_charts = any(
            cluster.form != CHART and not cluster.paths.keys().isdisjoint(folders) for cluster in self._all_clusters()
        )
        # No result is needed: the rules record their doubts about whether production runs these charts.
        repository.rejected_among(
            LoneChart(
                release.chart,
                CHART,
                [repository.path_of(values.file) for values in release.values],
                folders,
                roots_install_charts,
            )
            for release in releases
            if release.chart and release.chart not in self._reached
        )

    def _install_deploying_charts(self) -> Sequence[str | None]:
        """Install the charts that deploy other charts or folders. Return the charts of the wanted environment."""
        charts = self._workspace.charts
        parent_charts = list(filter(self._chart_has_deployer, charts.folders))
        if not parent_charts:
            return charts.folders
        releases = charts.standalone()
        self._install_standalone(release for release in releases if release.chart in parent_charts)
        texts = (text for folder in parent_charts for text in self._template_texts(folder))
        named_paths = {path for text in texts for path in DEPLOYED_PATH.findall(text)}
        child_charts = {chart for path in named_paths for chart in self._charts_meant_by(path)}
        # These charts are named in a template, but this environment's values didn't deploy them.
        unreached = sorted(child_charts.difference(self._reached, parent_charts))
        rejected = [
            chart
            for chart in unreached
            if not self._repository.keeps(ReferencedPath(chart, CHART, "templates of charts"))
        ]
        return [release.chart for release in releases if release.chart not in rejected]

    def _charts_meant_by(self, path: str) -> list[str]:
        """Return the charts that the `path` of an Application in a template may mean, such as `apps/{{ $name }}`."""
        literal_pieces = map(re.escape, _ACTION.split(path))
        pattern = re.compile("[^/]+".join(literal_pieces))  # each `{{ ... }}` matches within one folder name
        meant = [chart for chart in self._workspace.charts.folders if pattern.fullmatch(chart)]
        # A templated path only counts if it led to at least one chart, which shows that the template was rendered.
        return meant if path in meant or not self._reached.isdisjoint(meant) else []

    def _chart_has_deployer(self, folder: str) -> bool:
        """Return whether a template of the chart makes an Application, a HelmRelease or a Kustomization."""
        return any(map(_DEPLOYER.search, self._template_texts(folder)))

    def _template_texts(self, chart: str) -> list[str]:
        files = map(self._repository.file, self._repository.below(posixpath.join(chart, "templates")))
        return [file.text for file in files if file]

    def _foreign_folders(self, chosen: Sequence[str]) -> set[str]:
        """Return the folders that only the deployers of other environments name, and mark such charts as mentioned."""
        workspace = self._workspace
        other_deployers = [resource for cluster in self._all_clusters() for resource in cluster.passed_over]
        # With local charts, search more widely, because a HelmRelease may name one of their folders.
        deployer_markers = _DEPLOYER_API_GROUPS if workspace.charts.folders else DEPLOYER_API_VERSIONS
        selected_paths = self._reached.union(self._roots.closure(chosen))
        for path, text in workspace.texts.items():
            if path not in selected_paths and any(word in text for word in deployer_markers):
                other_deployers += filter(is_deployer, map(Resource, workspace.objects(path)))
        empty_cluster = Cluster(workspace, "", "")
        foreign = {
            folder for resource in other_deployers for folder in targets_of(resource, empty_cluster)
        } - self._reached
        for folder in foreign:
            workspace.charts.mention(folder)
        return foreign

    def _drop_rejected_roots(self, roots: Iterable[str], reach: AppliedFolders) -> None:
        """Drop the clusters of those deploying roots that nothing applies and that selection rejects."""
        for root in roots:
            if root not in self._clusters:
                continue
            is_applied_by_flux = self._clusters[root][0].is_complete
            if not is_applied_by_flux and not self._repository.keeps(UnreachedLeader(root, self._form(root), reach)):
                del self._clusters[root]

    def _apply_rest(self, roots: Sequence[str], reach: AppliedFolders) -> None:
        """Apply the overlays and files that nothing has reached and that selection keeps.

        Files that need no expansion are left to the importer.
        """
        # Overlays come before single files, because they may include those files.
        overlays = [root for root in roots if self._form(root) == OVERLAY]

        def is_needed(root: str) -> bool:
            """Return whether no cluster has reached the root yet, and selection keeps it."""
            candidate = Unreached(root, self._form(root), reach, overlays)
            return root not in self._reached and self._repository.keeps(candidate)

        for root in filter(is_needed, overlays):
            self._apply_root(root)
        files_by_folder: dict[str, list[PlainFile]] = {}
        cluster_summaries = list(map(summarize_cluster, self._all_clusters()))
        for root in roots:
            if self._form(root) != MANIFEST or not is_needed(root):
                continue
            resources = list(map(Resource, self._workspace.objects(root)))
            complete_workloads = workloads_in(
                resource for resource in resources if _is_complete_workload(resource.part)
            )
            namespaces = {resource.namespace for resource in resources} - {""}
            file = PlainFile(root, MANIFEST, workloads_in(resources), complete_workloads, namespaces, cluster_summaries)
            files_by_folder.setdefault(posixpath.dirname(root), []).append(file)
        for file in self._repository.keep(chain(*files_by_folder.values())):
            if self._needs_expansion(file.path):
                self._apply_root(file.path)
            else:
                self._plain.add(file.path)

    def _needs_expansion(self, path: str) -> bool:
        """Return False for a plain YAML or JSON file that the Kubernetes importer can read directly."""
        text = self._workspace.texts[path]
        return not path.endswith((".yaml", ".yml", ".json")) or any(word in text for word in _NEEDS_EXPANSION)


def _is_complete_workload(document: Part) -> bool:
    """Return whether a document is a workload with a known name, a selector and a template, and so is not a patch."""
    is_named = is_certain(document["metadata"]) and "$" not in (document["metadata"]["name"].text() or "")
    return is_named and bool(document["spec"]["selector"] and document["spec"]["template"])
