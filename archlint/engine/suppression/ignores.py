"""Inline ignores: `# archlint: ignore[LAW121, single-zone] reason`.

At the end of a line, an ignore acts on the findings that start on that line. Alone on a line, it acts on the next line
that is neither blank nor a comment. A malformed ignore suppresses nothing.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial

from msgspec import Struct

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS, UNKNOWN_REFERENCE
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import EvidenceRow, IgnoreUse, Report, ReportedFinding, Suppressed
from archlint.engine.findings.sites import Site
from archlint.engine.reporting.building import system_name_in
from archlint.engine.suppression.admission import (
    COUNTING_STANDINGS,
    EXACT,
    Admits,
    Standing,
    is_filled_in,
    not_counted_row,
)
from archlint.engine.suppression.ignore_syntax import parse_ignore
from archlint.engine.suppression.marking import deciding_suppression
from archlint.engine.suppression.reach import is_shared
from archlint.engine.suppression.targets import Target, Targets
from archlint.manifest.field_paths import FieldPathError, parse_route, resolve
from archlint.manifest.text.comments import Comment, directives
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.reader import Document
from archlint.manifest.text.spans import Lines
from archlint.system.elements import Path, System
from archlint.system.suppressions import Ignore, Mistake

_SUBJECT_IN_A_SYSTEM = re.compile(r"[\w.-]+/[\w./-]+:\s")
"""Starts the reason of an ignore that accepts what a change does in another system. It is never unused."""
_BROKEN_REFERENCE = (UNKNOWN_REFERENCE, MANIFEST_ERRORS[UNKNOWN_REFERENCE].name)
_BLANK_OR_COMMENT = re.compile(r"[ \t]*(?:#[^\r\n]*)?")
_SKIPPED_LINES = re.compile(rf"(?:{_BLANK_OR_COMMENT.pattern}(?:\r\n|\r|\n))+")
"""Lines that are blank, or comments."""


class _IgnoredName(Struct):
    """One name in an ignore, whether it counts, and whether it has matched a finding."""

    ignore: Ignore
    name: str
    target: Target
    standing: Standing
    comment: str
    used: bool = False


class CommentedText(Struct, frozen=True):
    """A text of a system with its archlint comments. `path_on` returns the path of the field on a line."""

    system: System
    text: str
    lines: Lines
    comments: Sequence[Comment]
    path_on: Callable[[int], Path | None]
    line_finders: Sequence[Callable[[ReportedFinding], int | None]]
    """Each returns a line of this text at which an ignore also acts on a finding in another file.

    That is the line of the finding's component, or the one on which a live manifest sets its field or its call.
    """
    call_around: Callable[[int], int | None] = lambda line: None
    """Returns the line of the call of a module that has an argument on this line."""


def commented_manifest(system: System) -> CommentedText:
    """Return the text of a system's manifest with its archlint comments."""
    document = system.document
    line_finders: list[Callable[[ReportedFinding], int | None]] = []
    if system.drafted:
        # A finding in a deployment file can also be ignored in the manifest, at its component or at its field.
        component_depth = 2
        line_of_component = partial(manifest_line, document, component_depth)
        line_of_field = partial(manifest_line, document, None)
        line_finders = [line_of_component, line_of_field]
    return CommentedText(
        system, document.text, document.spans.lines, directives(document), document.spans.path_on, line_finders
    )


def manifest_line(document: Document, depth: int | None, finding: ReportedFinding) -> int | None:
    """Return the line of the nearest part of the finding's path that the manifest has, or None if there is none.

    The path is cut to `depth` parts first; 2 means the component.
    """
    try:
        path = resolve(parse_route(finding.path), document.data, absent=True)
    except FieldPathError:
        return None
    nearest_path, place = document.spans.nearest(path[:depth])
    if finding.system != system_name_in(document.data):
        return None
    is_inside_section = len(nearest_path) > 1  # a bare `services:` line doesn't count
    return place.line if is_inside_section else None


class Ignores:
    """The ignores of a run, as a Suppressor. Only those that `admits` allows count."""

    def __init__(
        self, texts: Iterable[CommentedText], targets: Targets, sites: Mapping[str, Site], admits: Admits
    ) -> None:
        """Parse the comments of each text, and store them as the `ignores` of its system."""
        self.uses: list[IgnoreUse] = []
        self._sites = sites
        self._targets = targets
        self._admits = admits
        self._names_by_line: dict[tuple[str, int | None], list[_IgnoredName]] = {}
        self._line_finders: list[tuple[str, Callable[[ReportedFinding], int | None]]] = []
        self._names_in_module_calls: list[tuple[_IgnoredName, tuple[str, int]]] = []
        for text in texts:
            self._line_finders += [(text.system.document.name, find_line) for find_line in text.line_finders]
            text.system.ignores = [self._register_comment(text, comment) for comment in text.comments]

    def widen_to_calls(self, report: Report) -> None:
        """Extend an ignore on a module argument to the whole module call, unless it already matches a finding."""
        findings = report.with_subsumed if self._names_in_module_calls else ()
        matched = {id(ignored) for finding in findings for ignored in self._matching_names(finding)}
        for ignored, call_place in self._names_in_module_calls:
            if id(ignored) not in matched:
                self._names_by_line.setdefault(call_place, []).append(ignored)

    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        """Return how the first ignore that counts suppresses the finding, or None. Mark all that match as used."""
        suppressions = []
        for ignored in self._matching_names(finding):
            ignored.used = True
            if ignored.standing in COUNTING_STANDINGS:
                ignore = ignored.ignore
                is_new = ignored.standing == "new"
                file = ignore.system.document.name
                use = IgnoreUse(file, ignore.place, ignore.path, ignored.comment, ignored.name, ignore.reason, finding)
                self.uses.append(use)
                shared_in = self._shared_file(ignore, finding.system)
                reason = ignore.reason or None
                comment = file, ignore.place.line
                suppressions.append(Suppressed("inline", reason, is_new=is_new, shared_in=shared_in, comment=comment))
        return deciding_suppression(suppressions)

    def _shared_file(self, ignore: Ignore, system: str) -> str:
        """Return the file of an ignore if it also acts outside this system's project or production, else ""."""
        file = ignore.system.document.name
        site = self._sites.get(system)
        return file if site is not None and is_shared(file, site, self._sites.values()) else ""

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        """Yield an evidence row if an ignore matches the finding but does not count."""
        for ignored in self._matching_names(finding):
            if ignored.standing not in COUNTING_STANDINGS:
                yield not_counted_row("ignored", ignored.standing)
                return

    def _matching_names(self, finding: ReportedFinding) -> Iterator[_IgnoredName]:
        """Yield the ignored names that match the finding, on its line or on another line that acts on it."""
        places = [
            (finding.file, finding.place.line),
            *((file, find_line(finding)) for file, find_line in self._line_finders),
        ]
        places += [place for place in finding.ignorable_at if place not in places]
        for file, line in places:
            if line is None:
                continue
            for ignored in self._names_by_line.get((file, line), ()):
                if ignored.target.is_of(finding):
                    yield ignored

    def settle(self, report: Report) -> None:
        """Record in each ignore the names that matched no finding, if the run would have found one there."""
        for ignored in (ignored for group in self._names_by_line.values() for ignored in group):
            ignore = ignored.ignore
            if ignored.used or ignored.name in ignore.unused:
                continue
            if self._shared_file(ignore, ignore.system.name):  # another production may need it
                continue
            if self._targets.would_have_reported(ignored.target, ignore.system, route_of(ignore), report):
                ignore.unused += (ignored.name,)

    @property
    def lasting(self) -> list[Ignore]:
        """Return the ignores that apply until they are deleted, which excludes malformed and one-off ignores."""
        # Malformed and one-off ignores have no registered name. One with several names is listed once.
        ignores = (ignored.ignore for group in self._names_by_line.values() for ignored in group)
        return list({id(ignore): ignore for ignore in ignores}.values())

    def _register_comment(self, text: CommentedText, comment: Comment) -> Ignore:
        """Parse a comment into an Ignore, and register its valid names under the line that it acts on."""
        parsed = parse_ignore(comment.text, comment.mark)
        reason = _without_secrets(parsed.reason)

        line = _line_after(comment, text) if comment.alone else comment.place.line
        module_call_line = None
        path = None
        if line is not None:
            module_call_line = text.call_around(line)
            path = text.path_on(line) or text.path_on(module_call_line or line)

        resolved = self._resolve_names(parsed.names, reason)
        mistakes = [target for _, target in resolved if isinstance(target, Mistake)]
        ignore = Ignore(
            system=text.system,
            text=f"{comment.mark} {comment.text}",
            path=path or text.system.path,
            place=comment.place,
            line=line,
            names=parsed.names,
            reason=reason,
            mistakes=tuple([parsed.mistake, *mistakes] if parsed.mistake else mistakes),
        )

        if parsed.is_for_edit:  # only the gate applies it, and only in the change that adds it
            return ignore
        file = text.system.document.name
        for ignored in self._valid_names(ignore, comment, resolved):
            self._names_by_line.setdefault((file, line), []).append(ignored)
            if module_call_line is not None:
                self._names_in_module_calls.append((ignored, (file, module_call_line)))
        return ignore

    def _resolve_names(self, names: Iterable[str], reason: str) -> list[tuple[str, Target | Mistake | None]]:
        """Pair each name in an ignore with the check or limit that it means, or with its mistake."""
        resolved = [(name, self._targets.ignored(name)) for name in names]
        is_for_other_system = _SUBJECT_IN_A_SYSTEM.match(reason) is not None
        if is_for_other_system:
            # Such an ignore may accept a reference that the change breaks. The gate handles that name itself.
            return [(name, target) for name, target in resolved if name not in _BROKEN_REFERENCE]
        return resolved

    def _valid_names(
        self, ignore: Ignore, comment: Comment, resolved: Iterable[tuple[str, Target | Mistake | None]]
    ) -> Iterator[_IgnoredName]:
        """Yield each name that resolved to a target, with its standing: whether it is old, new or not allowed."""
        system = ignore.system.name
        written = f"{comment.mark} {comment.text}"
        exactness = EXACT if is_filled_in(ignore.reason) else ""
        # An ignore for one production environment has a different identity from one that they all share.
        sharing = "shared" if self._shared_file(ignore, system) else ""
        # An ignore for a finding in another system is never reported as unused.
        is_for_other_system = _SUBJECT_IN_A_SYSTEM.match(ignore.reason) is not None
        for name, target in resolved:
            if isinstance(target, Target):
                identity = ("ignore", system, route_of(ignore), str(target), sharing, exactness)
                yield _IgnoredName(ignore, name, target, self._admits(identity), written, used=is_for_other_system)


def _line_after(comment: Comment, text: CommentedText) -> int | None:
    """Return the number of the next line that is neither blank nor a comment, or None if there is none."""
    # Adding a blank line or a comment thus never changes what an ignore acts on.
    end = text.lines.begin(comment.place.end_line) + comment.place.end_column - 1
    skipped = _SKIPPED_LINES.match(text.text, end)
    if skipped is None or _BLANK_OR_COMMENT.fullmatch(text.text, skipped.end()):
        return None
    return text.lines.position(skipped.end())[0]


def _without_secrets(reason: str) -> str:
    """Redact a reason's credentials, without mistaking a subject such as `shop/auth:` for the key of a secret."""
    subject = _SUBJECT_IN_A_SYSTEM.match(reason)
    start = subject.end() if subject else 0
    return reason[:start] + without_credentials(reason[start:])
