"""Finds the files of each source under the given paths."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from archlint.files.boundary import reject_link_out
from archlint.files.discovery import STANDARD_INPUT, is_manifest, require_existing
from archlint.files.errors import UsageError
from archlint.files.gitignore import Rules
from archlint.files.inventory import Contents, Entry, UnreadPart
from archlint.files.tree import Tree
from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.notes import first_subjects
from archlint.importers.drafting.sources import Sources, report
from archlint.importers.reading.files import TemplateError
from archlint.importers.selection.evidence import ComposeTemplate
from archlint.importers.selection.files import EncryptedError, Files, NoTextError
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.layout import Layout
from archlint.importers.selection.record import Inventory, Role
from archlint.importers.selection.repository import Repository
from archlint.importers.selection.unreadable import record_pipeline, record_unreadable
from archlint.production.parts import SourceError, SourceFile, SyntaxFault

_DEPLOYMENT_KEYS = re.compile(
    r"^(?:apiVersion|AWSTemplateFormatVersion|Resources|asyncapi|openapi|static_resources):"
    r"|^services:[ \t]*(?:\{|(?:#.*)?\r?\n(?:[ \t]*(?:#.*)?\r?\n){0,99}[ \t]+[\w.\"'-]+:[ \t]*(?:[&{#]|\r?$))"
    r'|"(?:apiVersion|AWSTemplateFormatVersion|terraform_version)"',
    re.MULTILINE,
)
"""Keys that show that a file which does not parse is for one of the importers."""
_NAME_OF_COMPOSE = re.compile(r"(?:^|/)(?:docker-)?compose(?:[.-][\w.-]{1,80})?\.ya?ml$")
_LOCK_FILES = ("package-lock.json", "npm-shrinkwrap.json", "pnpm-lock.yaml", "packages.lock.json")
"""Long, and never a deployment."""
_COMPOSE_KEYS = re.compile(r"[ {](?:image|build|ports|restart|depends_on|deploy|environment|volumes)\b")


class Search:
    """The search for the files of all sources of one import. A folder is walked once, and a file is read once."""

    def __init__(self, draft: Draft, inventory: Inventory, opened: Files, exclude: Sequence[Rules] = ()) -> None:
        self.opened = opened
        self.inventory = inventory
        self.tree = opened.tree
        self._draft = draft
        self._exclude = exclude
        self._repositories: dict[tuple[str, bool], Repository] = {}
        self._read_errors: dict[SourceError, bool] = {}
        """What could not be read, and whether that is an error."""
        self._named_file_errors: dict[SourceFile, SourceError | None] = {}
        """The parse error of each named file, or None if a source read it anyway, as Kamal's does with ERB."""
        self._seen_errors: set[SourceError] = set()
        self._searched_for_all: dict[Repository, None] = {}
        """Those that are searched for all sources."""

    @property
    def has_chosen(self) -> bool:
        """Return whether some folder was searched for the files that deploy one environment."""
        return any(repository.chooses for repository in self._repositories.values())

    @property
    def repositories(self) -> list[Repository]:
        return list(self._repositories.values())

    def expand(self, importer: Importer, paths: Sequence[str], is_auto: bool) -> None:
        """Render or evaluate this importer's templates in the folders among the paths, for `gather` to find."""
        for folder in filter(self.tree.is_folder, paths):
            repository = self._open_repository(folder, importer, is_auto)
            if importer.expand is not None:
                try:
                    repository.expand(importer.expand)
                except SourceError as error:  # a file of `--values` or `--var-file`
                    raise UsageError(f"{error.where}: {error}") from error

    def gather(self, importer: Importer, paths: Sequence[str], is_auto: bool, role: Role) -> Sources:
        """Return the files that an importer reads at or below the paths.

        A named file must be in the importer's format, unless `is_auto`; a folder may also hold other files. A named
        file that cannot be read is an error in the draft. Raises UsageError for a path that does not exist.
        """
        folders = tuple(dict.fromkeys(self.tree.real(_folder_of_path(path, self.tree)) for path in paths))
        files: dict[SourceFile, None] = {}
        named, searched = [], []
        for path_given in paths:
            if self.tree.is_folder(path_given):
                searched.append(self._open_repository(path_given, importer, is_auto))
                files.update(dict.fromkeys(self._files_in_repository(importer, searched[-1], role)))
            elif (file := self._open_named_file(importer, path_given, is_auto)) is not None and file not in files:
                files[file] = None
                named.append(file)
        if not files and not is_auto:
            self._note_how_to_export(importer, paths)
        return Sources(list(files), folders, self.opened, self.inventory, self._draft, named, searched)

    def record_unreadable(self) -> None:
        """Record in the inventory each fully searched folder, and its files in formats that cannot be read."""
        for repository in self._searched_for_all:
            record_unreadable(repository)
            self.inventory.searched.append(repository.location(repository.folder))

    def tell(self) -> tuple[str, ...]:
        """Add the search's errors and notes to the draft. Return the notes on links that leave their repository."""
        for repository in self._searched_for_all:
            record_pipeline(repository)
        for error in filter(None, self._named_file_errors.values()):
            self._record_error(error, is_error=True)
        repositories = self._repositories.values()
        outside_link_notes = tuple(dict.fromkeys(line for repository in repositories for line in repository.left_out))
        for line in outside_link_notes:
            self._draft.note(line)
        for repository in repositories:
            for error in repository.closed:
                report(self._draft, error)
            for message, origin, kind in repository.notes:
                self._draft.note(message, origin, kind=kind)
        for pattern in dict.fromkeys(
            text for repository in self._searched_for_all for text in repository.unmatched_roles()
        ):
            self._draft.note(
                f"the `roles` pattern `{pattern}` in the configuration matches no files", kind="unmatched-role"
            )
        self._note_skipped_files()
        return outside_link_notes

    def _note_skipped_files(self) -> None:
        """Add one note for the unrendered templates, and one for the other skipped files that don't parse."""
        skipped = [error for error, is_error in self._read_errors.items() if not is_error]
        self._note_templates([error.file for error in skipped if isinstance(error, TemplateError)])
        if broken := [error for error in skipped if not isinstance(error, TemplateError)]:
            more = f" and {len(broken) - 1} more" if len(broken) > 1 else ""
            first = broken[0]
            message = f"{first}. Skipped this file{more}"
            subjects = first_subjects([error.file for error in broken], most=1)
            self._draft.note(message, file=first.file, place=first.place, kind="broken-files", subjects=subjects)

    def contents(self, has_deployment: bool) -> Contents:
        """Return the inventory of the searched files. Call this after the draft is made."""
        decided: dict[Entry, Entry] = {}
        for repository in self._repositories.values():
            repository.components = [repository.path_of(component.origin.file) for component in self._draft]
            decided |= repository.decided()
        return self.inventory.contents(has_deployment, decided, self._exclude)

    def missing_parts(self) -> list[UnreadPart]:
        return self.inventory.missing_parts(self._exclude)

    def _open_repository(self, folder: str, importer: Importer, is_auto: bool) -> Repository:
        """Return the repository for a folder. It is created once, and chooses an environment only if needed."""
        choice = self.inventory.choice
        chooses_environment = (
            is_auto or importer.expand is not None or choice.environment is not None or bool(choice.production)
        )
        chooses_environment = chooses_environment or self._has_declared_file(folder, importer)
        key = self.tree.real(folder), chooses_environment
        if key not in self._repositories:
            reject_link_out(folder, self.tree)
            self._repositories[key] = Repository(
                folder, self.opened, self.inventory, self._exclude, chooses=chooses_environment
            )
        if is_auto:
            self._searched_for_all[self._repositories[key]] = None
        return self._repositories[key]

    def _has_declared_file(self, folder: str, importer: Importer) -> bool:
        """Return whether `roles` mark a file of this source as deploying, which the source might otherwise skip."""
        if all(stated.role != "deploys" for stated in self.inventory.choice.roles):
            return False
        reject_link_out(folder, self.tree)
        layout = Layout(folder, self.opened, self.inventory, self._exclude)
        files = map(layout.file, filter(layout.lies_in_stated, layout.named(*importer.reads)))
        return any(self._recognises(importer, file) for file in files if file)

    def _files_in_repository(self, importer: Importer, repository: Repository, role: Role) -> Iterator[SourceFile]:
        """Yield the expanded and plain files of a repository that an importer should draft."""
        for files in repository.expanded.values():
            yield from (file for file in files if self._recognises(importer, file))
        # `importer.find` only applies when the folder is read for this source alone.
        find = None if repository.chooses else importer.find
        paths = repository.named(*importer.reads) if find is None else find(repository)
        recognised = {}
        for path in paths:
            if path.endswith(_LOCK_FILES):
                continue
            if not repository.is_claimed(path) and (file := self._open_if_recognised(importer, repository, path)):
                recognised[path] = file
        if repository.chooses and importer.choose is not None:
            yield from importer.choose(repository, recognised, self._draft)
            return
        form = importer.title.removeprefix("a ").removeprefix("an ")
        for path in repository.select(recognised, form):
            repository.deploys(path, form, role)
            yield recognised[path]

    def _open_if_recognised(self, importer: Importer, repository: Repository, path: str) -> SourceFile | None:
        """Return the file at a path if the importer recognises it, or None. Record a file that does not parse."""
        file = None
        try:
            file = repository.open(path)
            return file if importer.recognises(file) else None
        except SourceError as error:
            if error not in self._seen_errors and repository.resolve("", path) is not None:
                self._seen_errors.add(error)
                if isinstance(error, NoTextError):
                    text: str | None = error.text
                else:
                    text = file.text if file else None
                self._record_unparsed(error, text, repository, path)
            return None

    def _record_unparsed(self, error: SourceError, text: str | None, repository: Repository, path: str) -> None:
        """Record a found file that does not parse. It is an error only if it deploys and is not a template."""
        if isinstance(error, EncryptedError):
            return
        is_template = isinstance(error, TemplateError)
        if not repository.chooses:  # the user named the source
            # Invalid JSON isn't an error, because editor and compiler settings are JSON with comments.
            self._record_error(error, is_error=not is_template and not path.endswith(".json"))
            return
        if text is not None and not _looks_like_deployment(text, path):
            return
        # Report a gap only if the selection rules (`keeps`, `select`) count the file as part of production.
        if is_template:
            if _is_compose(text or "") and not repository.keeps(ComposeTemplate(path, "template")):
                return
            if repository.select([path], "template"):
                repository.skip(Gap(path, "template", "it hasn't been rendered", "render it and check the output"))
        elif repository.select([path], "broken file"):
            reason = error.cause if text else "it can't be opened"
            repository.skip(Gap(path, "broken file", reason, is_rejected=isinstance(error, SyntaxFault)))
            self._record_error(error, is_error=True)

    def _recognises(self, importer: Importer, file: SourceFile) -> bool:
        """Return whether the importer recognises a file. A file that does not parse is not recognised."""
        try:
            return importer.recognises(file)
        except SourceError:
            return False

    def _open_named_file(self, importer: Importer, path: str, is_auto: bool) -> SourceFile | None:
        """Return a file that the user named if the importer recognises it. Otherwise report why, and return None."""
        if path != STANDARD_INPUT:
            require_existing(Path(path), self.tree)
            reject_link_out(path, self.tree)
        try:
            file = self.opened.open(Path(path))
        except SourceError as error:
            self._record_error(error, is_error=True)
            return None
        try:
            if importer.recognises(file):
                self._named_file_errors[file] = None
                return file
            if not is_auto:
                self._draft.error(_unrecognised_message(file, importer), file=file.name)
            elif _export_advice(file.name, importer):
                self._draft.note(_unrecognised_message(file, importer), file=file.name)
        except SourceError as error:
            if _export_advice(file.name, importer):
                self._draft.error(_unrecognised_message(file, importer), file=file.name)
            elif is_auto:
                # Report it later, because another importer may still read the file.
                self._named_file_errors.setdefault(file, error)
            else:
                self._record_error(error, is_error=True)
        return None

    def _record_error(self, error: SourceError, is_error: bool) -> None:
        """Record a file that cannot be read, once for all sources. With `is_error`, report it in the draft."""
        if error not in self._read_errors:
            self._read_errors[error] = is_error
            if is_error:
                report(self._draft, error)

    def _note_how_to_export(self, importer: Importer, paths: Sequence[str]) -> None:
        """Add a note on the first file in the folders that must be exported before it can be read."""
        if not importer.exported_by:
            return
        for folder in filter(self.tree.is_folder, paths):
            repository = self._open_repository(folder, importer, is_auto=False)
            for path in repository.files:
                if advice := _export_advice(path, importer):
                    self._draft.note(f"{repository.shown(path)} is not {importer.title}; {advice}")
                    return

    def _note_templates(self, names: Sequence[str]) -> None:
        if names:
            skipped = f"the unrendered template {names[0]}"
            if len(names) > 1:
                skipped = f"{len(names)} unrendered templates, such as {names[0]}"
            message = f"skipped {skipped}. Use the `auto` source to render templates"
            self._draft.note(message, kind="templates", subjects=first_subjects(names, 1))


def _looks_like_deployment(text: str, path: str) -> bool:
    """Return whether a file has the name or the keys of a format that an importer reads."""
    if is_manifest(os.path.basename(path)):  # it has `services`, and pasted answers may break its syntax
        return False
    if _NAME_OF_COMPOSE.search(path):
        return True
    match = _DEPLOYMENT_KEYS.search(text)
    # Frameworks also have files with `services`.
    return match is not None and (not match[0].startswith("services") or _COMPOSE_KEYS.search(text) is not None)


def _is_compose(text: str) -> bool:
    return "\nservices:" in f"\n{text}" and "apiVersion" not in text


def _export_advice(name: str, importer: Importer) -> str | None:
    """Return how to export data from a file of this name, or None if the importer has no advice."""
    return importer.exported_by.get(os.path.splitext(name)[1] or os.path.basename(name))


def _folder_of_path(path: str, tree: Tree) -> str:
    return path if tree.is_folder(path) else os.path.dirname(os.path.abspath(path))


def _unrecognised_message(file: SourceFile, importer: Importer) -> str:
    """Return the message for a file that the importer does not recognise, with advice if it has some."""
    advice = _export_advice(file.name, importer)
    if not advice and importer.advice_on is not None:
        advice = importer.advice_on(file)
    if advice:
        return f"the file is not {importer.title}; {advice}"
    return "the file is empty" if not file.documents else f"the file is not recognised as {importer.title}"
