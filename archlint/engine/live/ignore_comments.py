"""Applies ignore comments in deployment files. They have the same form and effect as in a manifest."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.engine.configuration.settings import SettingsOf
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.live.joining import JoinedManifest
from archlint.engine.live.module_calls import calls_by_argument_line, places_of_calls
from archlint.engine.registry.registry import Registry
from archlint.engine.reporting.building import RunInput
from archlint.engine.request import Request
from archlint.engine.suppression.admission import Admits
from archlint.engine.suppression.ignores import CommentedText
from archlint.engine.suppression.manifest import apply_ignores
from archlint.engine.suppression.targets import Targets
from archlint.engine.system_checks import SystemChecker, all_checks, empty_system
from archlint.importers.expanders.hcl import comments as of_hcl
from archlint.importers.reading.comments import comments_of, comments_starting_at
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.field_paths import FieldPathError, parse_route, resolve
from archlint.manifest.text.comments import Comment
from archlint.manifest.text.problems import Path
from archlint.production.identity import NOWHERE
from archlint.production.parts import Origin, SourceFile
from archlint.system.build import COMPONENT_SECTIONS
from archlint.system.elements import Element, System
lazy from archlint.knowledge.languages import language_of
lazy from archlint.source_code.syntax.comments import comment_spans


class FileIgnores(Struct, frozen=True):
    """The ignore comments in the files from which a system was drafted.

    `system` is its linked form, if it is valid. `seen` gets each comment that is applied.
    """

    draft: JoinedManifest
    request: Request
    registry: Registry
    settings_of: SettingsOf
    admits: Admits
    system: System | None
    seen: list[Element]

    def apply(self, report: Report) -> Report:
        """Return the report with the ignore comments of the deployment files applied to the findings in them."""
        # A folder holds other files too, manifests among them: their comments are about findings of other runs.
        places = list(self._places())
        drawn_from = {place.file.name for _, place in places}
        for finding in report.findings:
            if finding.address:
                drawn_from.update((finding.file, *(file for file, _ in finding.ignorable_at)))
        for file in self.draft.imported.files:
            if file.name in drawn_from and (comments := comments_in(file)):
                report = self._apply_comments(file, comments, _paths_by_line(file, places), report)
        return report

    def _places(self) -> Iterator[tuple[Path, Origin]]:
        """Yield each place that the system was drafted from, and each call of a module, with its component's path."""
        # Paths are cut to (section, component), because list items below that have no names without the draft.
        origins = self.draft.finished.origins
        for path, origin in origins.items():
            yield from ((path[:2], place) for place in (origin, *origin.aliases))
            if template := origin.composed_at:
                yield from ((path[:2], place) for place in (template, *template.aliases))
        call_chains = self.draft.production.ways_through_calls()
        if not call_chains:
            return
        for path in origins:
            if len(path) == 2 and path[0] in COMPONENT_SECTIONS:
                call_chain = call_chains.get(self.draft.addresses.get(str(path[1]), NOWHERE), ())
                yield from ((path, call) for call in places_of_calls(call_chain))

    def _apply_comments(
        self, file: SourceFile, comments: Sequence[Comment], path_by_line: Mapping[int, Path], report: Report
    ) -> Report:
        """Return the report with one file's ignore comments applied, and with the findings about these comments."""
        request = self.request
        settings_of = self.settings_of
        # Ignores belong to a system, so an empty one stands in for the file. The checker reports bad or unused ignores.
        workspace = empty_system(self.draft.system_name, file.name)
        systems = workspace.systems.values()
        catalogue = Catalogue(request.technologies)
        checks = all_checks([settings_of(file.name)])
        analyses = Analyses(workspace.systems, catalogue, request.today)
        checker = SystemChecker(systems, settings_of, analyses, request.check_timeout, self.registry.distributions)

        component_line_of = partial(_component_line, file, self.draft)
        module_call_by_line = calls_by_argument_line(file, self.draft.production.ways_through_calls().values())
        texts = [
            CommentedText(
                system, file.text, file.lines, comments, path_by_line.get, [component_line_of], module_call_by_line.get
            )
            for system in systems
        ]

        run_input = RunInput([], workspace, checks, request.today, settings_of=settings_of)
        targets = Targets(self.registry, catalogue, settings_of, self.system)
        report = apply_ignores(report, run_input, texts, targets, checker.run, self.admits)
        self.seen.extend(ignore for system in systems for ignore in system.ignores)
        return report


def comments_in(file: SourceFile) -> list[Comment]:
    """Return the archlint comments in an imported file, which may be HCL or source code."""
    if "archlint" not in file.text.lower():
        return []
    if file.name.endswith(of_hcl.ENDINGS):
        return of_hcl.comments_of(file)
    language = language_of(file.name)
    if language.is_source and "//" in language.comment_marks:
        return comments_starting_at(file, {start for start, _ in comment_spans(file.name, file.text)})
    return comments_of(file)


def _component_line(file: SourceFile, draft: JoinedManifest, finding: ReportedFinding) -> int | None:
    """Return the line that declares the finding's component, or None if it is not in this file."""
    origin = component_origin(draft, finding)
    return origin.place.line if origin is not None and origin.file.name == file.name else None


def component_origin(draft: JoinedManifest, finding: ReportedFinding) -> Origin | None:
    """Return the place in a deployment file that declares the finding's component, or None."""
    if finding.system != draft.system_name:
        return None
    try:
        path = resolve(parse_route(finding.path)[:2], draft.finished.data, absent=True)
    except FieldPathError:
        return None
    return draft.finished.origins.get(path) if len(path) > 1 else None


def _paths_by_line(file: SourceFile, places: Iterable[tuple[Path, Origin]]) -> dict[int, Path]:
    """Return for each line of the file the path of the first component that was drafted from it."""
    paths: dict[int, Path] = {}
    for path, place in places:
        if place.file is file:
            paths.setdefault(place.place.line, path)
    return paths
