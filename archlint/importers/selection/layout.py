"""Describes a searched folder: what names, pipelines and the configuration say about each path."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Iterator, Sequence
from functools import cached_property, partial

from msgspec import Struct

from archlint.files.gitignore import Rules
from archlint.importers.selection.environments import (
    PRODUCTION,
    WantedEnvironment,
    production_of,
    read_path,
    stage_beside,
)
from archlint.importers.selection.files import Files
from archlint.importers.selection.folder import Folder
from archlint.importers.selection.forms import forms_by_name
from archlint.importers.selection.pipelines import Pipelines
from archlint.importers.selection.purposes import is_named_as_mock, purpose_of
from archlint.importers.selection.record import Inventory, Role, StatedRole
from archlint.knowledge.words import word_list


class RoleMatch(Struct, frozen=True):
    """A role from the configuration. `place` is the path itself, or the configured folder above it."""

    role: Role
    place: str


class Layout(Folder):
    """A folder with roles for its paths.

    Without `chooses`, only hidden folders and configured roles leave out files.
    """

    def __init__(
        self, folder: str, opened: Files, inventory: Inventory, exclude: Sequence[Rules] = (), *, chooses: bool = True
    ) -> None:
        super().__init__(folder, opened, exclude, with_hidden=chooses)
        self.inventory = inventory
        self.chooses = chooses
        self.pipelines = Pipelines(self)
        self.likeliest: dict[str, str | None] = {}
        """For each folder of clusters, the one that is read. All formats must agree on it."""
        self._roles = list(filter(self._role_applies, inventory.choice.roles))
        self._readmes: dict[str, list[str]] = {}
        self._statements: dict[str, RoleMatch | None] = {}
        self.wanted = WantedEnvironment(inventory.choice.environment, self._is_stated_name if self._roles else None)

    def statement(self, path: str) -> RoleMatch | None:
        """Return the role from the last pattern of `roles` that matches a path or a folder above it, or None."""
        if self._roles and path not in self._statements:
            is_folder = self.is_folder(path)
            statements = (
                statement
                for configured in reversed(self._roles)
                for statement in self._matches(configured, path, is_folder)
            )
            self._statements[path] = next(filter(self._is_for_environment, statements), None)
        return self._statements.get(path)

    def is_stated(self, path: str) -> bool:
        """Return whether the configuration says that exactly this path deploys."""
        return self.statement(path) == RoleMatch("deploys", path)

    def lies_in_stated(self, path: str) -> bool:
        """Return whether the configuration says that this path, or a folder above it, deploys."""
        return (statement := self.statement(path)) is not None and statement.role == "deploys"

    def top_of(self, path: str) -> str:
        """Return the searched or configured folder above a path. Only the names below it can rule the path out.

        A user who names or configures `staging/` wants it read.
        """
        configured = self.statement(path)
        if configured and configured.role == "deploys":
            return max(self.folder, configured.place, key=len)  # the deeper of the two
        return self.folder

    def name_of(self, path: str) -> str:
        """Return a path relative to its searched or configured folder. Name-based rules only see this part."""
        top = self.top_of(path)
        return "" if path == top else path.removeprefix(f"{top}/")

    def is_wanted(self, path: str) -> bool:
        """Return whether a path is for the wanted environment, by the configuration or by its name."""
        return self.is_stated(path) or self.wanted.matches(self.name_of(path))

    def production_of(self, path: str) -> str | None:
        """Return the production that a path is for, if one of several productions is read alone, or else None."""
        choice = self.inventory.choice
        return production_of(path, (choice.production, *choice.other_productions)) if choice.production else None

    def is_of_chosen_production(self, path: str) -> bool:
        return self.production_of(path) == self.inventory.choice.production

    def purpose_of(self, path: str) -> Role | None:
        """Return the role for which a path deploys nothing, such as `tests`, or None if it may deploy."""
        statement = self.statement(path)
        if statement and statement.role != "deploys":
            return statement.role
        name = self.name_of(path)
        if role := purpose_of(name):
            return role
        # A mock is the product if it is named for production, or if nothing else is deployed.
        is_mock = is_named_as_mock(name) and not self.is_wanted(path) and self._deploys_more_than_mocks
        return "tests" if is_mock else None

    @cached_property
    def _deploys_more_than_mocks(self) -> bool:
        """Return whether the folder has a deployment file that is not named as a mock, a test or an example."""
        for path in self.named(*(f"*{ending}" for ending in word_list("ending of a deployment file"))):
            name = self.name_of(path)
            if purpose_of(name) or is_named_as_mock(name):
                continue
            forms = forms_by_name(path)
            text = self.content(path).decode(errors="replace") if forms else ""
            if any(form.has_own_file(path, text) for form in forms):
                return True
        return False

    @cached_property
    def local_tool_files(self) -> list[str]:
        return self.named("skaffold*.y*ml", "Tiltfile")

    def named_steps(self, path: str) -> Iterator[tuple[str, str]]:
        """Yield the parent folder and the name of each step of a path below `top_of`."""
        steps = path.split("/")
        top = self.top_of(path)
        top_depth = top.count("/") + 1 if top else 0
        return (("/".join(steps[:index]), steps[index]) for index in range(top_depth, len(steps)))

    def stage_of(self, path: str) -> str | None:
        """Return the stage of a folder on the path that copies its neighbour, such as `dev` for `wiki-dev`, or None."""
        if self.is_wanted(path):
            return None
        for folder, name in self.named_steps(path):
            neighbours = self.folders_in(folder)
            if posixpath.join(folder, name) not in neighbours:
                continue
            if stage := stage_beside(name, map(posixpath.basename, neighbours)):
                return stage
        return None

    def readmes_in(self, folder: str) -> list[str]:
        if folder not in self._readmes:
            self._readmes[folder] = self.files_in(folder, "[Rr][Ee][Aa][Dd][Mm][Ee]*")
        return self._readmes[folder]

    def unmatched_roles(self) -> Iterator[str]:
        """Yield the patterns of `roles` that match no file, if their whole folder was searched."""
        for configured in self._roles:
            searched = os.path.join(self._absolute(self.folder), "")
            is_searched = os.path.join(configured.rules.folder, "").startswith(searched)
            if is_searched and not self.has_file(partial(self._matches_file, configured)):
                yield configured.pattern

    def _matches_file(self, configured: StatedRole, path: str) -> bool:
        return any(self._matches(configured, path, is_folder=False))

    def _role_applies(self, configured: StatedRole) -> bool:
        """Return whether a configured role applies. A folder that the user names is read despite its role."""
        return configured.role == "deploys" or not any(self._matches(configured, self.folder, is_folder=True))

    def _is_for_environment(self, configured: RoleMatch) -> bool:
        """Return whether a configured role still applies under `--env`.

        `--env qa` reads `qa/` although its role is another environment, and skips `blue-prod/` although it deploys.
        """
        choice = self.inventory.choice
        wanted = WantedEnvironment(self.inventory.choice.environment)
        if choice.environment == choice.configured_environment:
            return True
        names_wanted_environment = wanted.is_named_by(configured.place) or (
            wanted.kind != PRODUCTION and wanted.matches(configured.place)
        )
        if configured.role == "deploys":
            return names_wanted_environment or read_path(configured.place).label is None
        return not (names_wanted_environment and configured.role == "other-environment")

    def _matches(self, configured: StatedRole, path: str, is_folder: bool) -> Iterator[RoleMatch]:
        """Yield a match for the path, and for each folder above it, that fits the pattern of a configured role."""
        while path:
            if configured.rules.verdict(os.path.join(self.root, *path.split("/")), is_folder):
                yield RoleMatch(configured.role, path)
            path = posixpath.dirname(path)
            is_folder = True

    def _is_stated_name(self, name: str) -> bool:
        """Return whether a name is an existing path that the configuration says deploys."""
        # Readers pass paths from the root or from the searched folder, and names that are not paths.
        paths = (name, posixpath.join(self.folder, name))
        return any(self.is_stated(path) and (self.is_file(path) or self.is_folder(path)) for path in paths)
