"""The context that all modules of one root module, or of one Terragrunt unit, share."""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from hashlib import sha256

from msgspec import Struct
from msgspec.structs import replace

from archlint.importers.expanders.hcl.environment import Environment
from archlint.importers.expanders.hcl.language.limits import Budget
from archlint.importers.expanders.hcl.language.values import Value
from archlint.importers.expanders.hcl.modules import Module
from archlint.importers.expanders.hcl.sources import (
    INIT_ADVICE,
    ModuleSources,
    is_local_source,
    likely_module,
    words_of_module,
)
from archlint.importers.reading.extents import Extent, extent_of_block
from archlint.importers.selection.evidence import RemoteModule
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.knowledge.auxiliary_parts import is_auxiliary

PLAN_ADVICE = "add a plan from `terraform show -json`"
VARIABLES_ADVICE = "set the variables that it depends on in terraform.tfvars, or use a literal value"


class Deployment(Struct, frozen=True):
    """The context of one root module or unit. Relative paths start in `folders`: the module's, then the unit's."""

    repository: Repository
    sources: ModuleSources
    budget: Budget
    folders: tuple[str, ...]
    environment: Environment
    remote_state: Callable[[Value], Value]
    """Takes the configuration of a backend, and returns the outputs of the root module whose state is there."""

    def id_of(self, address: object) -> str:
        """Return a stable id for an instance, which is the same whichever root module asks for it, and whenever."""
        identity = ascii((self.repository.named_as, self.folders[-1], address))
        return f"id:hcl:{sha256(identity.encode()).hexdigest()[:16]}"

    def module(self, name: str, folder: str, source: Value, path: str) -> Module | None:
        """Return the module that the file `path` calls. If it is missing, record that, and return a guess or None."""
        if (module := self.sources.module(folder, source)) is not None:
            return module
        self.report_missing_module(name, source, path)
        return likely_module(source)

    def report_missing_module(
        self, name: str, source: Value, path: str, fed_by: Extent | None = None, instance: str = ""
    ) -> None:
        """Record that the module which the file `path` calls could not be read, with advice for the user."""
        if not self.repository.keeps(RemoteModule(path, "Terraform module", name, words_of_module(source))):
            return
        is_local = is_local_source(source.text or "")
        # The message does not quote the source, because that may hold a token.
        problem = "is missing or outside the repository" if is_local else "is not in this repository"
        folder = self.repository.resolve(posixpath.dirname(path), source.text or "") if is_local else None
        # A local folder that certainly doesn't exist makes Terraform fail too.
        is_broken_path = (
            folder is not None and not self.repository.is_folder(folder) and self.repository.is_absent(folder)
        )
        if is_broken_path:
            advice = "fix its `source`"
        elif is_local or path.endswith(".hcl"):
            advice = PLAN_ADVICE
        else:
            advice = INIT_ADVICE
        reason = f"module '{name}' {problem}"
        gap = Gap(path, "Terraform module", reason, advice, is_rejected=is_broken_path, subject=name, fed_by=fed_by)
        if not is_broken_path and is_auxiliary("module", " ".join(words_of_module(source))):
            gap = replace(gap, is_auxiliary=True, instance=instance)
        if source.origin is not None and not is_broken_path:  # Terragrunt may set `source` in a shared file
            self.repository.skip(gap.also_fed_by(extent_of_block(source.origin)))
        self.repository.skip(gap)
