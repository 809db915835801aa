"""Finds the files and folders of a repository the way Flux, Argo CD and helmfile do."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterable, Iterator
from fnmatch import fnmatchcase
from functools import cached_property

from archlint.importers.expanders.globs import matches_path_glob
from archlint.importers.expanders.helm.chart import VALUES
from archlint.importers.expanders.helm.releases import Charts
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.building import Builder
from archlint.importers.expanders.kustomize.manifests import Manifests, objects_in
from archlint.importers.reading.placeholders import TEMPLATE_ENDINGS
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.production.certainty import is_certain
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part
lazy from archlint.importers.expanders.gitops.argo_plugins import ArgoPlugin, plugins_in
lazy from archlint.importers.expanders.possible_files import may_be_production

_PLUGIN_SIGNS = ("ManagementPlugin", " cmp:")
_ENDINGS = (".yaml", ".yml", ".json")
_NAMES = (
    *(f"*{ending}" for ending in _ENDINGS),
    *(f"*.{kind}.{ending}" for kind in ("yaml", "yml") for ending in TEMPLATE_ENDINGS),
    "*.j2", "*.tpl", "*.tmpl",
)  # fmt: skip
_API_VERSION = re.compile(r"""^(?:[ "]{0,9}|.{0,9}[{,] ?"?)apiVersion"? ?: ?["']?(?:[\w.-]+/)?v\d""", re.MULTILINE)


class Workspace:
    def __init__(self, repository: Repository) -> None:
        self.repository = repository
        self.charts = Charts(repository)
        self.manifests = Manifests(repository)
        self.builder = Builder(self.manifests, self.charts)
        self._indexes: dict[str, dict[str, dict[str, Part]]] = {}
        self.own_urls: set[str] = set()
        """The URLs known to mean this repository, because a path given with them exists here."""

    @cached_property
    def texts(self) -> dict[str, str]:
        """Return the text of each file that may hold Kubernetes objects, by path. They are parsed only when needed."""
        repository = self.repository
        files = ((path, repository.file(path)) for path in repository.named(*_NAMES) if not repository.is_claimed(path))
        return {
            path: file.text
            for path, file in files
            if file and "metadata" in file.text and "apiVersion" in file.text and _API_VERSION.search(file.text)
        }

    @cached_property
    def argo_plugins(self) -> list[ArgoPlugin]:
        """Return the config management plugins that production's files define."""
        repository = self.repository
        with repository.opening_inputs(False):
            files = ((path, repository.file(path)) for path in repository.named(*_NAMES))
            paths = [path for path, file in files if file and any(sign in file.text for sign in _PLUGIN_SIGNS)]
            if not paths:
                return []
            paths = [path for path in paths if may_be_production(repository, path)]
            return [plugin for path in paths for plugin in plugins_in(self.manifests.documents(path) or ())]

    def objects(self, path: str) -> list[Part]:
        """Return the Kubernetes objects in a file."""
        return list(objects_in(self.manifests.documents(path) or ()))

    def lookup(self, kind: str, name: str) -> Part | None:
        """Return the object with this kind and name from any file in the repository, or None.

        If there are several, prefer the wanted environment's. Use this for an object that is applied separately from
        the one that refers to it.
        """
        by_path = self._index(kind).get(name, {})
        if len(by_path) > 1:
            return by_path.get(self.repository.likeliest_file(by_path) or "")
        return next(iter(by_path.values()), None)

    def all_of(self, kind: str) -> list[Part]:
        """Return all objects of a kind in the repository, those of the wanted environment first."""
        objects = [pair for parts in self._index(kind).values() for pair in parts.items()]
        return [part for _, part in sorted(objects, key=lambda pair: self.repository.wanted.rank(pair[0]))]

    def _index(self, kind: str) -> dict[str, dict[str, Part]]:
        """Return the objects of a kind in the repository, by name and then by path. The result is cached."""
        if kind in self._indexes:
            return self._indexes[kind]
        index = self._indexes.setdefault(kind, {})
        for path, text in self.texts.items():
            if kind not in text:
                continue
            for part in self.objects(path):
                if part["kind"].text() == kind:
                    name = part["metadata"]["name"].text() or ""
                    index.setdefault(name, {})[path] = part
        return index

    def folder(self, path: Part, url: str) -> str | None:
        """Return the folder that `path` names in the repository `url`, or None if that is another repository.

        It is this repository if the path exists here. The root always exists, so for the root the repository's name
        decides.
        """
        text = UNKNOWN_TEXT if path.is_unknown else (path.text() or "").strip("/")
        if _is_only_for_windows(path):
            return None
        # Resolve the path from the repository root first, then from the searched folder.
        for base in dict.fromkeys(("", self.repository.folder)):
            folder = self.repository.resolve(base, text)
            if folder is not None and UNKNOWN_TEXT in folder:
                folder = self._match_for_environment(folder, self.folders)
            if folder == base and self._is_this_repository(url):
                return folder
            if folder is not None and folder != base and self.repository.is_folder(folder):
                self.own_urls.add(url)
                return folder
        return None

    def values(self, folder: str, name: Part, *, is_optional: bool = False, is_here: bool = False) -> Part:
        """Return the content of the values file `name`. A missing file is unknown, or empty if it is optional.

        `is_here` says that the file must be in this repository, so a missing one is reported.
        """
        path = self.path(folder, name.text() or UNKNOWN_TEXT)
        if path is not None and not _is_only_for_windows(name):
            if not self.repository.allows(path, VALUES):
                return name.with_value(None)
            return self.charts.values(path) or name.with_value(UNKNOWN)
        missing_path = self.repository.resolve(folder, name.text() or "")
        if is_here and not is_optional and is_certain(name) and missing_path:
            self._report_missing_values(missing_path, name)
        return name.with_value(None if is_optional and not name.is_unknown else UNKNOWN)

    def _report_missing_values(self, path: str, name: Part) -> None:
        """Report a required values file if the deployment tool certainly won't find it either."""
        if _is_only_for_windows(name):
            problem = "its path has a backslash, which doesn't work on Linux"
            is_secret = False
        elif self.repository.is_absent(path):
            problem = "it doesn't exist"
            is_secret = is_auxiliary("file", posixpath.basename(path))
        else:
            return
        reason = f"a release refers to it, but {problem}"
        self.repository.skip(Gap(path, VALUES, reason, is_rejected=True, is_secret=is_secret))

    def path(self, folder: str, name: str) -> str | None:
        """Return the path of the existing file that `name` means in `folder`, or None.

        An unknown part of the name is assumed to be the environment.
        """
        path = self.repository.resolve("" if name.startswith("/") else folder, name.lstrip("/"))
        if path is not None and UNKNOWN_TEXT in path:
            return self._match_for_environment(path, self.files)
        return path if path is not None and self.repository.is_file(path) else None

    def directory(
        self,
        folder: str,
        *,
        recurse: bool,
        include: Iterable[str] = ("*",),
        exclude: Iterable[str] = (),
        is_missing: Callable[[str], bool] | None = None,
    ) -> Build:
        """Return the objects of a folder: those of its kustomization, or else those of its files.

        A file counts if its path in the folder matches a glob of `include` and none of `exclude`, and the tool
        gets it: `is_missing` says which files and folders it doesn't.
        """
        if self.builder.kustomization(folder):
            return self.builder.build(folder)
        build = Build(paths={folder: None})
        for path in self._buildable_paths(folder, recurse):
            if is_missing and is_missing(path):
                continue
            relative_path = path.removeprefix(folder).lstrip("/")
            if any(fnmatchcase(relative_path, glob) for glob in include) and not any(
                fnmatchcase(relative_path, glob) for glob in exclude
            ):
                build.include(self.builder.build(path))
        return build

    def files(self, glob: str) -> list[str]:
        """Return the files of the repository that match a glob."""
        # Narrow the search by the literal text after the last wildcard or slash, such as `.yaml`.
        ending = re.split(r"[][*?/]", posixpath.normpath(glob))[-1]
        return _matching_gitops_glob(glob, self.repository.named(f"*{ending}"))

    def folders(self, glob: str) -> list[str]:
        """Return the folders of the repository that match a glob."""
        return _matching_gitops_glob(glob, self._all_folders)

    @cached_property
    def _all_folders(self) -> list[str]:
        folders: dict[str, None] = {}
        for path in self.repository.files:
            while (path := posixpath.dirname(path)) and path not in folders:
                folders[path] = None
        return sorted(folders)

    def _buildable_paths(self, folder: str, recurse: bool) -> Iterator[str]:
        """Yield a folder's files with Kubernetes objects; with `recurse`, also files and kustomizations below it."""
        for path in self.repository.files_in(folder):
            file = self.repository.file(path) if path.endswith(_ENDINGS) else None
            if file is not None and _API_VERSION.search(file.text):
                yield path
        if not recurse:
            return
        subfolders = self.repository.folders_in(folder)
        others = self.repository.other_environments_among(subfolders, folder, "folder")
        for subfolder in subfolders:
            if subfolder in others:
                continue
            if self.builder.kustomization(subfolder):
                yield subfolder
            elif subfolder not in self.charts.folders:
                yield from self._buildable_paths(subfolder, recurse)

    def _match_for_environment(self, pattern: str, find: Callable[[str], list[str]]) -> str | None:
        """Return the path of the wanted environment among those that match a pattern with unknown parts, or None."""
        return self.repository.choose(find(pattern.replace(UNKNOWN_TEXT, "*")))

    def _is_this_repository(self, url: str) -> bool:
        """Return whether a git URL is empty, is known to be this repository's, or matches the checkout's name."""
        name = url.rstrip("/").removesuffix(".git").rpartition("/")[2].lower()
        return not url or url in self.own_urls or posixpath.basename(self.repository.root).lower().endswith(name)


def _is_only_for_windows(path: Part) -> bool:
    """Return whether a path has a backslash. Argo CD and Flux run on Linux, and do not find such a path."""
    return "\\" in (path.text() or "")


def _matching_gitops_glob(glob: str, paths: Iterable[str]) -> list[str]:
    """Return the paths that match a glob. `*` matches within one name, and `**` any number of folders."""
    glob = posixpath.normpath(glob).lstrip("/")
    glob = glob.replace("**/", "**")  # also no folder at all
    return [path for path in paths if matches_path_glob(path, glob)]
