"""The language server. Completion of fields and their hover are left to the schema and a server for YAML."""

from __future__ import annotations

import asyncio
import os
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from lsprotocol import types
from msgspec.structs import replace
from pygls.exceptions import JsonRpcException
from pygls.lsp.server import LanguageServer
from pygls.uris import from_fs_path, to_fs_path

from archlint.editing.advice import quick_fixes
from archlint.editing.edits import Edit
from archlint.editing.names import Occurrence
from archlint.editing.positions import Positions
from archlint.editing.project import Project
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.request import Imports, Request
from archlint.files.discovery import Source, display_name, is_manifest
from archlint.files.errors import UsageError
from archlint.manifest.text.problems import Place
from archlint.plugin import ERROR, INFO, WARNING
from archlint.version import VERSION

PAUSE = 0.15
"""Seconds without a keystroke after which the manifests are checked."""
_SEVERITIES = {
    ERROR: types.DiagnosticSeverity.Error,
    WARNING: types.DiagnosticSeverity.Warning,
    INFO: types.DiagnosticSeverity.Information,
}
_AtPosition = types.HoverParams | types.DefinitionParams | types.ReferenceParams | types.RenameParams


class Server(LanguageServer):
    """The language server. `request_for` gives the request of `archlint check PATHS`, by the current configuration."""

    def __init__(self, request_for: Callable[[tuple[str, ...]], Request]) -> None:
        super().__init__("archlint", VERSION, text_document_sync_kind=types.TextDocumentSyncKind.Full)
        self._request_for = request_for
        self.imports = Imports()
        self._project: Project | None = None
        self._timer: asyncio.TimerHandle | None = None
        self._uris: dict[str, str] = {}
        self._shown: dict[str, list[types.Diagnostic]] = {}
        self._last_error = ""

    @property
    def project(self) -> Project:
        """Return the current state of all manifests, built again after a change. Raises UsageError."""
        if self._project is None:
            texts = {document.uri: document.source for document in self.workspace.text_documents.values()}
            self._uris = {name: uri for uri in texts if (name := _manifest_name(uri))}
            unsaved = [Source(name, texts[uri].encode(errors="replace")) for name, uri in self._uris.items()]
            request = self._request_for(self._paths_to_check())
            self._project = Project(replace(request, unsaved=tuple(unsaved), allow_empty=True, imports=self.imports))
        return self._project

    def _paths_to_check(self) -> tuple[str, ...]:
        """Return the workspace's folders, or if it has none, the open manifests that exist on disk."""
        folders = [to_fs_path(folder.uri) for folder in self.workspace.folders.values()]
        if not folders:
            folders = [self.workspace.root_path]
        existing = tuple(path for path in folders if path and os.path.isdir(path))
        return existing or tuple(filter(os.path.isfile, self._uris))

    def changed(self) -> None:
        """Forget the project, and schedule a new check after a short pause."""
        self._project = None
        if self._timer is not None:
            self._timer.cancel()
        self._timer = asyncio.get_running_loop().call_later(PAUSE, self._publish_diagnostics)

    def _publish_diagnostics(self) -> None:
        """Check the manifests, and send the findings of each open or changed file to the editor."""
        diagnostics: dict[str, list[types.Diagnostic]] = {}
        try:
            report = self.project.report
        except UsageError as error:
            self._show_error_once(str(error))
        else:
            faults = (f"{fault.name} failed: {fault.message}" for fault in report.faults)
            unread = (
                [f"no verdict: {report.summary.no_verdict}"] if report.inventory and report.summary.no_verdict else []
            )
            self._show_error_once("; ".join((*faults, *report.source_errors, *unread)))
            diagnostics = {uri: [] for uri in self._uris.values()}
            for finding in (*report.unsuppressed, *filter(None, map(self.project.at_component, report.unsuppressed))):
                diagnostics.setdefault(self._uri(finding.file), []).append(self.diagnostic(finding))
        self.imports.may_read = False  # reading deployment files takes seconds, too slow for a keystroke
        for uri in dict.fromkeys((*diagnostics, *self._shown)):
            if uri in self._uris.values() or diagnostics.get(uri, []) != self._shown.get(uri, []):
                self.text_document_publish_diagnostics(types.PublishDiagnosticsParams(uri, diagnostics.get(uri, [])))
        self._shown = diagnostics

    def _show_error_once(self, error: str) -> None:
        """Show an error in the editor, unless it is the same as the last one."""
        if error and error != self._last_error:
            self.window_show_message(types.ShowMessageParams(types.MessageType.Error, f"archlint: {error}"))
        self._last_error = error

    def diagnostic(self, finding: ReportedFinding) -> types.Diagnostic:
        related = [
            types.DiagnosticRelatedInformation(self._location_of_place(place.file, place.place), place.message)
            for place in finding.related
        ]
        return types.Diagnostic(
            range=self.positions(finding.file).of_place(finding.place),
            message="\n".join(filter(None, (finding.full_message, finding.remedy))),
            severity=_SEVERITIES[finding.severity],
            code=finding.code,
            source="archlint",
            related_information=related or None,
        )

    def _location_of_place(self, file: str, place: Place) -> types.Location:
        return types.Location(self._uri(file), self.positions(file).of_place(place))

    def _uri(self, file: str) -> str:
        """Return the URI of a file, spelt as the editor spells it if the file is open."""
        return self._uris.get(file) or from_fs_path(os.path.abspath(file)) or file

    def positions(self, file: str) -> Positions:
        """Return the converter between places and LSP positions for a file."""
        return Positions(self.project.text(file), self.workspace.position_codec)

    def name_at(self, params: _AtPosition | types.PrepareRenameParams) -> Occurrence | None:
        """Return the name at the position of an editor's request, or None."""
        file = _manifest_name(params.text_document.uri)
        try:
            return self.project.name_at(file, self.positions(file).index(params.position))
        except UsageError:  # already shown when diagnostics were published
            return None

    def location(self, name: Occurrence) -> types.Location:
        return types.Location(self._uri(name.file), self.positions(name.file).range(name.start, name.end))

    def workspace_edit(self, edits: Iterable[Edit]) -> types.WorkspaceEdit:
        changes: dict[str, list[types.TextEdit]] = {}
        for edit in edits:
            place = self.positions(edit.file).range(edit.start, edit.end)
            changes.setdefault(self._uri(edit.file), []).append(types.TextEdit(place, edit.text))
        return types.WorkspaceEdit(changes=changes)


def _manifest_name(uri: str) -> str:
    """Return the name that reports use for the manifest at a URI; empty for any other file."""
    path = to_fs_path(uri) if uri.startswith("file:") else None
    return display_name(Path(path)) if path and is_manifest(os.path.basename(path)) else ""


def _on_change(ls: Server, params: object) -> None:
    ls.changed()


def _on_open(ls: Server, params: object) -> None:
    """Check again, and allow the deployment files to be read."""
    ls.imports.may_read = True
    ls.changed()


def _on_save(ls: Server, params: object) -> None:
    """Forget the cached imports, and check again."""
    ls.imports.by_question.clear()
    _on_open(ls, params)


def _hover(ls: Server, params: types.HoverParams) -> types.Hover | None:
    """Return the computed values of the component or flow under the cursor."""
    name = ls.name_at(params)
    lines = ls.project.hover(name.symbol) if name else []
    text = types.MarkupContent(types.MarkupKind.PlainText, "\n".join(lines))
    return types.Hover(text, ls.location(name).range) if name and lines else None


def _definition(ls: Server, params: types.DefinitionParams) -> list[types.Location]:
    """Return where the name under the cursor is defined."""
    name = ls.name_at(params)
    return [ls.location(use) for use in ls.project.uses_of(name.symbol) if use.is_definition] if name else []


def _references(ls: Server, params: types.ReferenceParams) -> list[types.Location]:
    """Return where the name under the cursor is used."""
    name = ls.name_at(params)
    uses = ls.project.uses_of(name.symbol) if name else []
    return [ls.location(use) for use in uses if params.context.include_declaration or not use.is_definition]


def _prepare_rename(ls: Server, params: types.PrepareRenameParams) -> types.Range | None:
    """Return the range of the name under the cursor; None if there is nothing to rename."""
    name = ls.name_at(params)
    return ls.location(name).range if name else None


def _rename(ls: Server, params: types.RenameParams) -> types.WorkspaceEdit | None:
    """Return the edits that rename the name under the cursor in all manifests."""
    name = ls.name_at(params)
    try:
        return ls.workspace_edit(ls.project.renaming(name.symbol, params.new_name)) if name else None
    except UsageError as error:
        raise JsonRpcException(str(error), types.LSPErrorCodes.RequestFailed.value) from error


def _completion(ls: Server, params: types.CompletionParams) -> list[types.CompletionItem]:
    """Return the names that complete the reference at the cursor."""
    file = _manifest_name(params.text_document.uri)
    try:
        index = ls.positions(file).index(params.position)
    except UsageError:
        return []
    start, names = ls.project.completions(file, index)
    typed = ls.positions(file).range(start, index)
    kind = types.CompletionItemKind.Reference
    return [types.CompletionItem(name, kind=kind, text_edit=types.TextEdit(typed, name)) for name in names]


def _code_actions(ls: Server, params: types.CodeActionParams) -> list[types.CodeAction]:
    """Return the automatic fixes for the selected lines, then the Fixes of the findings there."""
    file = _manifest_name(params.text_document.uri)
    # LSP counts lines from 0, and archlint from 1.
    lines = range(params.range.start.line + 1, params.range.end.line + 2)
    try:
        return [*_corrections(ls, file, lines), *_advised_changes(ls, file, lines)] if file else []
    except UsageError:
        return []


def _corrections(ls: Server, file: str, lines: range) -> Iterator[types.CodeAction]:
    """Yield what `--fix` would change in these lines."""
    for fix in ls.project.fixes:
        if fix.edit.file == file and fix.place.line in lines:
            edit = ls.workspace_edit([fix.edit])
            yield types.CodeAction(fix.title, types.CodeActionKind.QuickFix, is_preferred=True, edit=edit)


def _advised_changes(ls: Server, file: str, lines: range) -> Iterator[types.CodeAction]:
    """Yield the alternatives of the findings in these lines whose values can be written into the manifest."""
    manifest = ls.project.document(file)
    for finding in ls.project.report.unsuppressed:
        if manifest is None or finding.file != file or finding.place.line not in lines:
            continue
        # None is preferred: an editor may apply such an action unasked, and the real system has to change too.
        for fix in quick_fixes(finding, manifest):
            edit = ls.workspace_edit(fix.edits)
            yield types.CodeAction(fix.title, types.CodeActionKind.QuickFix, [ls.diagnostic(finding)], edit=edit)


def server_for(request_for: Callable[[tuple[str, ...]], Request]) -> Server:
    server = Server(request_for)
    server.feature(types.TEXT_DOCUMENT_DID_OPEN)(_on_open)
    server.feature(types.TEXT_DOCUMENT_DID_CHANGE)(_on_change)
    server.feature(types.TEXT_DOCUMENT_DID_CLOSE)(_on_change)
    server.feature(types.TEXT_DOCUMENT_DID_SAVE)(_on_save)
    server.feature(types.WORKSPACE_DID_CHANGE_WATCHED_FILES)(_on_save)
    server.feature(types.WORKSPACE_DID_CHANGE_WORKSPACE_FOLDERS)(_on_open)
    server.feature(types.TEXT_DOCUMENT_HOVER)(_hover)
    server.feature(types.TEXT_DOCUMENT_DEFINITION)(_definition)
    server.feature(types.TEXT_DOCUMENT_REFERENCES)(_references)
    server.feature(types.TEXT_DOCUMENT_PREPARE_RENAME)(_prepare_rename)
    server.feature(types.TEXT_DOCUMENT_RENAME)(_rename)
    server.feature(types.TEXT_DOCUMENT_COMPLETION, types.CompletionOptions(trigger_characters=["/"]))(_completion)
    server.feature(types.TEXT_DOCUMENT_CODE_ACTION)(_code_actions)
    return server
