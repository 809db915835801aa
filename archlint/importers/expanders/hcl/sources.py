"""Resolves the `source` of a module: to a folder, to a registry module that archlint knows, or to nothing."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from importlib.resources import files
from itertools import chain, filterfalse, groupby

from archlint.files.paths import is_absolute, with_slashes
from archlint.importers.drafting.resource_kinds import KINDS
from archlint.importers.expanders.hcl.disk import path_from
from archlint.importers.expanders.hcl.installed import InstalledModules
from archlint.importers.expanders.hcl.language.parsing import parse
from archlint.importers.expanders.hcl.language.syntax import Block
from archlint.importers.expanders.hcl.language.values import Unknown, Value
from archlint.importers.expanders.hcl.modules import Module, Modules
from archlint.importers.selection.environments import words_of
from archlint.importers.selection.gaps import Gap
lazy from archlint.importers.expanders.hcl.computed_sources import EarlyEvaluator, matching_modules

INIT_ADVICE = "run `terraform init -backend=false`, then check again"
_SCHEME = re.compile(r"^(?:[a-z0-9]++::)?(?:[a-z]++://)?")
_REGISTRIES = ("registry.terraform.io/", "registry.opentofu.org/")
_ON_GITHUB = re.compile(r"(?:git@)?github\.com[:/]([\w-]+)/terraform-([a-z]+)-([\w-]+)")
_PARAMETER = re.compile(r"[?&](\w+)=([^&]*)")
_VERSION_KEYS = ("ref", "rev", "version", "tag", "digest")
_FILLER = re.compile(r"terraform|tf|modules?|aws|azure|azurerm|google|gcp|v\d")


@cache
def our_modules(type: str) -> dict[str, Module]:
    """Return archlint's built-in approximations of remote modules, from the `type` blocks of its bundled HCL files.

    Each label of a block is a key of the result: a registry address for the type `known`, or the last words of a
    module's name for `likely`. All blocks of a file share its `locals`.
    """
    modules = {}
    for file in sorted(files("archlint.knowledge.modules").iterdir(), key=lambda file: file.name):
        text = file.read_text("utf-8") if file.name.endswith(".hcl") else ""
        if f'{type} "' not in text:
            continue
        body = parse(text)[0]
        shared_locals = Block(blocks=list(body.of("locals")))
        for block in body.of(type):
            modules.update(dict.fromkeys(block.labels, Module(None, [shared_locals, block])))
    return modules


class ModuleSources:
    """`possible_callees` are the folders that a source with an unknown part may name."""

    def __init__(self, modules: Modules, possible_callees: Sequence[str] = ()) -> None:
        self._possible_callees = possible_callees
        self._modules = modules
        self._repository = modules.repository
        self._installed: dict[str, InstalledModules] = {}

    def module(self, folder: str, source: Value) -> Module | None:
        """Return the module of a source, from the repository or from archlint's known modules, or None."""
        module_folder = self.folder(folder, source)
        if module_folder is not None:
            return self._modules.module(module_folder)
        return next(filter(None, (_known_module(text) for text in possible_sources(source))), None)

    def installed(self, root: str, calls: Sequence[str], source: Value, version: Value, path: str) -> Module | None:
        """Return the module that `terraform init` has fetched for a call in the file `path`, or None.

        If another source or version is installed, that is recorded.
        """
        if root not in self._installed:
            self._installed[root] = InstalledModules(self._repository, root)
        call = calls, source.text or "", version.text or ""
        if self._installed[root].has_other(*call):
            reason = f"a different version of module '{'.'.join(calls)}' is installed"
            self._repository.skip(
                Gap(path, "Terraform module", reason, INIT_ADVICE, is_other_version=True, subject=".".join(calls))
            )
        folder = self._installed[root].folder(*call)
        module = self._modules.module(folder) if folder and self._modules.paths_in(folder) else None
        if module and _known_module(source.text or "") and _uses_only_azapi(module):
            return None  # no importer reads AzAPI resources, so archlint's stand-in says more
        return module

    def folder(self, folder: str, source: Value) -> str | None:
        """Return the repository folder that a source names, or None. Of several possible sources, the first wins."""
        return next((path for path in self.folders(folder, source) if path is not None), None)

    def folders(self, folder: str, source: Value) -> Iterator[str | None]:
        """Yield the repository folder of each text that a source may have, or None if it names none."""
        for text in possible_sources(source):
            path = None if is_local_source(text) else self._folder_of_own_git_source(text)
            if path is None:
                path = path_from(self._repository, folder, text)
            yield path if path is not None and self._modules.paths_in(path) else None

    def candidates(self, folder: str | None, call: Block, source: Value) -> tuple[str, ...]:
        """Return the folders that an unknown source may name. There are none if it can only name one."""
        if folder is None or not source.is_unknown:
            return ()
        named = set(self.folders(folder, source))
        if len(named) == 1 and None not in named:  # such as this repository with an unknown `ref`
            return ()
        for text in possible_sources(source):
            named.update(self.matches(folder, call, text, self._possible_callees))
        return tuple(sorted(path for path in named if path is not None))

    def matches(self, folder: str, call: Block, source: str, among: Iterable[str]) -> list[str]:
        """Return those of the modules that a source with gaps may name."""
        return matching_modules(self._modules, among, folder, call, source)

    def calls(self, folder: str) -> Iterator[tuple[Block, Value]]:
        """Yield each `module` block of a folder with its source, as far as that is known without variables."""
        module = self._modules.module(folder)
        for block in module.of("module"):
            if (text := block.text("source")) is not None:
                yield block, Value(text)
            elif "source" in block.attributes:
                yield block, EarlyEvaluator(module).once(block.attributes["source"])

    def callees(self, folder: str) -> Iterator[str]:
        """Yield the folders of the other modules in the repository that a folder's module may call."""
        for block, source in self.calls(folder):
            callees = self.candidates(folder, block, source) or self.folders(folder, source)
            yield from (callee for callee in callees if callee and callee != folder)

    def files_reached_from(self, start: Iterable[str]) -> list[str]:
        """Return the files of these modules, and of those that they may call at any depth."""
        folders = list(dict.fromkeys(start))
        for caller in folders:
            folders += [callee for callee in dict.fromkeys(self.callees(caller)) if callee not in folders]
        return [path for folder in folders for path in self._modules.paths_in(folder)]

    def _folder_of_own_git_source(self, source: str) -> str | None:
        """Return the local folder if the source is this same repository on a git server, else None."""
        package, subfolder = _package_and_subfolder(source)
        is_git = source.startswith(("git", "ssh:", "bitbucket.org/")) or ".git" in source
        repository_words = words_of(package.rpartition("/")[2])
        checkout_words = words_of(os.path.basename(self._repository.root))
        matches_checkout = (
            set(repository_words) <= set(checkout_words) if subfolder else repository_words == checkout_words
        )
        # A checkout may have any name, so a path of several steps that exists here also counts.
        if not is_git or not (matches_checkout or "/" in subfolder):
            return None
        is_public_module = _known_module(source) is not None
        return None if is_public_module else self._repository.resolve("", subfolder)


def is_local_source(source: str) -> bool:
    """Return whether the source of a module is a path, and no address of a registry or a server."""
    return source.startswith(".") or is_absolute(source)


def _uses_only_azapi(module: Module) -> bool:
    """Return whether a module has `azapi_resource` and no resource type that archlint drafts."""
    # No importer drafts what that provider makes, so the stand-in says more than the real module.
    types = {block.labels[0] for block in module.of("resource", labels=2)}
    return "azapi_resource" in types and types.isdisjoint(KINDS)


def words_of_module(source: Value) -> tuple[str, ...]:
    """Return the words of a module's own name in its source, without its package or parent folders."""
    return _words_of_source_parts(source)[-1]


def likely_module(source: Value) -> Module | None:
    """Return a stand-in for an unread module if the last words of its name show what it deploys, else None.

    For example, `ecs//service`.
    """
    significant_words = filterfalse(_FILLER.fullmatch, chain(*_words_of_source_parts(source)))
    words = [word for word, _ in groupby(significant_words)]  # without consecutive repeats
    stand_ins = our_modules("likely")
    for start in range(len(words)):  # the longest ending wins
        if module := stand_ins.get(" ".join(words[start:])):
            return module
    return None


def _words_of_source_parts(source: Value) -> list[tuple[str, ...]]:
    """Return the words of each part of a source: its package or parent folders, and last its own name."""
    text = next(iter(possible_sources(source)), "")
    package, subfolder = _package_and_subfolder(text)
    names = package.split("/") if is_local_source(text) else [_name_of_remote_package(package, text)]
    names += filter(None, subfolder.split("/"))
    return [words_of(name) for name in names]


def _name_of_remote_package(package: str, source: str) -> str:
    """Return the name of a module in a registry, or else the last part of the address, such as a repository."""
    parts = package.split("/")
    is_in_registry = "git" not in source and len(parts) in (3, 4)
    if is_in_registry:
        return parts[-2]  # [HOST/]NAMESPACE/NAME/PROVIDER
    return parts[-1]


def possible_sources(source: Value) -> list[str]:
    """Return the texts that a source may have: one, or one for each option if it is unknown."""
    if isinstance(source.data, Unknown):
        return [text for option in source.data.options for text in possible_sources(option)] or [source.data.text]
    return [with_slashes(source.text)] if source.text else []


def _package_and_subfolder(source: str) -> tuple[str, str]:
    """Return the package of a source and the folder in it, without scheme and version."""
    address = _SCHEME.sub("", source.partition("?")[0], count=1).lstrip("/")
    package, _, subfolder = address.partition("//")
    return package.rstrip("/").removesuffix(".git"), subfolder.strip("/").removesuffix(".")


def parts_of_source(source: str) -> tuple[str, str, str]:
    """Return the package that a remote source names, the folder in it, and the ref or version in its query."""
    query = dict(_PARAMETER.findall(source))
    version = "@".join(query[key] for key in _VERSION_KEYS if key in query)
    return *_package_and_subfolder(source), version


def _known_module(source: str) -> Module | None:
    """Return archlint's stand-in for the registry or GitHub module of a source, or None."""
    address = registry_address(source)
    known = our_modules("known")
    package, _, _ = address.partition("//")
    return known.get(address) or known.get(f"{package}//*")  # `//*` stands for any submodule


def registry_address(source: str) -> str:
    """Return the source of a module as the registry names it, also if it is fetched from GitHub."""
    package, subfolder = _package_and_subfolder(source.lower())
    for registry in _REGISTRIES:
        package = package.removeprefix(registry)
    if match := _ON_GITHUB.fullmatch(package):
        # `github.com/OWNER/terraform-PROVIDER-NAME` is `OWNER/NAME/PROVIDER` in the registry.
        owner, provider, name = match.groups()
        package = f"{owner}/{name}/{provider}"
    return f"{package}//{subfolder}" if subfolder else package
