"""Where the `source` of a module leads: to a folder, to a module of a registry that archlint knows, or elsewhere."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from functools import cache
from importlib.resources import files
from itertools import chain, filterfalse, groupby

from archlint.importers.drafting.resource_kinds import KINDS
from archlint.importers.expanders.hcl.disk import path_from
from archlint.importers.expanders.hcl.installed import Installed
from archlint.importers.expanders.hcl.language.parsing import parse
from archlint.importers.expanders.hcl.language.syntax import Block
from archlint.importers.expanders.hcl.language.values import Unknown, Value
from archlint.importers.expanders.hcl.modules import Module, Modules
from archlint.importers.selection.environments import words_of

INIT_ADVICE = "run `terraform init -backend=false`, then check again"
_SCHEME = re.compile(r"^(?:[a-z0-9]++::)?(?:[a-z]++://)?")
_REGISTRIES = ("registry.terraform.io/", "registry.opentofu.org/")
_ON_GITHUB = re.compile(r"(?:git@)?github\.com[:/]([\w-]+)/terraform-([a-z]+)-([\w-]+)")
_FILLER = re.compile(r"terraform|tf|modules?|aws|azure|azurerm|google|gcp|v\d")


@cache
def our_modules(type: str) -> dict[str, Module]:
    """Those that are `known`, by their address in the registry; those that are `likely`, by the words of their name."""
    found = {}
    for data in sorted(files("archlint.knowledge.modules").iterdir(), key=lambda data: data.name):
        body = parse(data.read_text("utf-8"))[0] if data.name.endswith(".hcl") else Block()
        shared = Block(blocks=list(body.of("locals")))
        for block in body.of(type):
            found.update(dict.fromkeys(block.labels, Module(None, [shared, block])))
    return found


class ModuleSources:
    def __init__(self, modules: Modules) -> None:
        self._modules, self._repository = modules, modules.repository
        self._installed: dict[str, Installed] = {}

    def module(self, folder: str, source: Value) -> Module | None:
        """None for one that cannot be read."""
        found = self.folder(folder, source)
        if found is not None:
            return self._modules.module(found)
        return next(filter(None, (_known(text) for text in _texts(source))), None)

    def installed(self, root: str, calls: Sequence[str], source: Value, version: Value, path: str) -> Module | None:
        """What `terraform init` has fetched for a call in the file `path`. Another source or version is recorded."""
        if root not in self._installed:
            self._installed[root] = Installed(self._repository, root)
        wanted = calls, source.text or "", version.text or ""
        if self._installed[root].has_other(*wanted):
            reason = f"`{'.'.join(calls)}` is on the disk in another version"
            self._repository.unread(
                path, "Terraform module", reason, INIT_ADVICE, is_other_version=True, subject=".".join(calls)
            )
        folder = self._installed[root].folder(*wanted)
        module = self._modules.module(folder) if folder and self._modules.paths_in(folder) else None
        return None if module and _known(source.text or "") and _uses_only_azapi(module) else module

    def folder(self, folder: str, source: Value) -> str | None:
        """The folder of this repository that a source names. Of sources that a condition chooses from, any will do."""
        for text in _texts(source):
            is_local = text.startswith((".", "/"))
            path = path_from(self._repository, folder, text) if is_local else self._own(text)
            path = path if path is not None or is_local else path_from(self._repository, folder, text)
            if path is not None and self._modules.paths_in(path):
                return path
        return None

    def _own(self, source: str) -> str | None:
        """The folder, if the source is this same repository on a git server.

        A checkout may have any name, so a path of several steps that exists here shows that too.
        """
        package, inner = _split(source)
        is_git = source.startswith(("git", "ssh:", "bitbucket.org/")) or ".git" in source
        name, own = words_of(package.rpartition("/")[2]), words_of(os.path.basename(self._repository.root))
        has_name = set(name) <= set(own) if inner else name == own
        is_own = is_git and (has_name or "/" in inner) and _known(source) is None
        return self._repository.resolve("", inner) if is_own else None


def _uses_only_azapi(module: Module) -> bool:
    """No importer drafts what that provider makes, so the stand-in says more than the real module."""
    types = {block.labels[0] for block in module.of("resource", labels=2)}
    return "azapi_resource" in types and types.isdisjoint(KINDS)


def words_of_module(source: Value) -> tuple[str, ...]:
    """Those of its own name, without what holds it."""
    return _names_of(source)[-1]


def likely_module(source: Value) -> Module | None:
    """What a module that is elsewhere deploys, if the last words of its name show that: `ecs//service`."""
    words = [word for word, _ in groupby(filterfalse(_FILLER.fullmatch, chain(*_names_of(source))))]
    endings = (" ".join(words[at:]) for at in range(len(words)))
    return next(filter(None, map(our_modules("likely").get, endings)), None)


def _names_of(source: Value) -> list[tuple[str, ...]]:
    """The words of what holds the module, and those of its own name."""
    text = next(iter(_texts(source)), "")
    package, inner = _split(text)
    steps = package.split("/")
    is_in_registry = "git" not in text and not text.startswith((".", "/")) and len(steps) in (3, 4)
    outer = steps if text.startswith((".", "/")) else [steps[-2 if is_in_registry else -1]]
    return [words_of(name) for name in (*outer, *filter(None, inner.split("/")))]


def _texts(source: Value) -> list[str]:
    if isinstance(source.data, Unknown):
        return [text for option in source.data.options for text in _texts(option)] or [source.data.text]
    return [source.text] if source.text else []


def _split(source: str) -> tuple[str, str]:
    """The package and the folder in it, without scheme and version."""
    address = _SCHEME.sub("", source.partition("?")[0], count=1).lstrip("/")
    package, _, inner = address.partition("//")
    return package.rstrip("/").removesuffix(".git"), inner.strip("/").removesuffix(".")


def _known(source: str) -> Module | None:
    package, inner = _split(source.lower())
    for registry in _REGISTRIES:
        package = package.removeprefix(registry)
    if found := _ON_GITHUB.fullmatch(package):
        package = f"{found[1]}/{found[3]}/{found[2]}"
    known = our_modules("known")
    return known.get(f"{package}//{inner}" if inner else package) or known.get(f"{package}//*")
