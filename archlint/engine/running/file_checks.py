"""Wraps objects, resources and changes as elements, so that the same runner visits them too."""

from __future__ import annotations

import datetime
import os
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
lazy from traceback import walk_tb

from msgspec import Struct
from msgspec.structs import replace

from archlint.engine.registry.registry import is_built_in
from archlint.engine.running.deferral import load_check
from archlint.engine.running.subjects import CHANGE_SUBJECTS, IN_FILES
from archlint.engine.running.visiting import CheckError
from archlint.manifest.text.problems import Path
from archlint.plugin import Check, Element, Finding, NotApplicable, Options, Severity, System, Unknown
from archlint.production.changes import Change
from archlint.production.findings import FileFinding
from archlint.production.identity import Address
from archlint.production.model import Production
from archlint.production.parts import Origin
lazy from archlint.analysis.analyses import Analyses


class FileSubject(Element):
    """An object, resource or change of the deployment files, wrapped as an element.

    `arguments` are what its checks get: the subject, then the whole that it is part of. A file that is no longer read
    has no `address`. A whole production has no `origin`, and an empty path.
    """

    __slots__ = ("address", "arguments", "origin")
    kind = IN_FILES

    def __init__(
        self, system: System, path: Path, address: Address | None, origin: Origin | None, arguments: tuple[object, ...]
    ) -> None:
        super().__init__(system, str(path[-1]) if path else system.name, path, None)
        self.address = address
        self.origin = origin
        self.arguments = arguments


class FilePlace(FileSubject):
    """The subject of one finding. `ordinal` tells equal findings apart, as in two containers with the same mistake."""

    __slots__ = ("finding", "ordinal")

    def __init__(self, subject: FileSubject, finding: FileFinding, ordinal: int) -> None:
        super().__init__(subject.system, subject.path, subject.address, finding.at, ())
        self.finding = finding
        self.ordinal = ordinal


class FileSubjects(Struct, frozen=True):
    """The subjects of one system's file checks, by the annotation of a check's first parameter."""

    system: System
    by_kind: Mapping[str, Sequence[FileSubject]]
    productions: tuple[Production, ...] = ()
    """The models that a plugin must not change."""
    subject_at: Callable[[Address], FileSubject] | None = None
    """Finds the subject at an address, for a finding that is not about the visited subject."""

    def adapt(self, check: Check) -> Check:
        """Return a file check wrapped for the runner, so that it takes an element and yields findings at elements."""
        check = load_check(check)

        def function(subject: FileSubject, analyses: Analyses, options: Options) -> Iterator[Finding]:
            """Run the file check on one subject, and hide the text of its exceptions."""
            with _errors_without_text(check):
                yield from self._run_check(check, subject, options, analyses.today)

        return replace(check, function=function, applies=None, needs=(), states=(), mentions=())

    def _run_check(
        self, check: Check, subject: FileSubject, options: Options, today: datetime.date
    ) -> Iterator[Finding]:
        """Call a file check on one subject, and yield its findings that are valid today as findings at elements."""
        if check.needs or check.states:
            raise CheckError("`needs` and `states` refer to manifest fields; raise Unknown instead")
        if check.applies is not None and not check.applies(subject.arguments[0]):
            raise NotApplicable
        count_by_key: Counter[str] = Counter()
        finding: object
        # A check may leave out the trailing parameters that it doesn't need.
        arguments = (*subject.arguments, options)[: _parameter_count(check.function)]
        for finding in check.function(*arguments):
            if not isinstance(finding, FileFinding) or not isinstance(finding.at, Origin):
                raise CheckError("a file check must yield a FileFinding whose `at` is the `origin` of a value")
            if today < finding.valid_from:
                continue
            visited = subject.arguments[0]
            # Built-in checks set `is_removed` themselves, because some point at what remains.
            if isinstance(visited, Change) and visited.after is None and not is_built_in(check):
                finding = replace(finding, is_removed=True)
            key = finding.key or finding.rule
            if finding.about is not None and self.subject_at is not None:  # it is about another object
                place = FilePlace(self.subject_at(finding.about), finding, ordinal=1)
            else:
                # Number equal findings, as for two containers with the same mistake. Those on changes aren't numbered.
                count_by_key[key] += 1
                ordinal = 1 if check.subject in CHANGE_SUBJECTS else count_by_key[key]
                place = FilePlace(subject, finding, ordinal)
            yield _to_element_finding(finding, place, key)


def _parameter_count(function: Callable[..., object]) -> int | None:
    """Return the undecorated function's positional parameter count, or None if it isn't a plain function.

    The caller passes all arguments for None.
    """
    while hasattr(function, "__wrapped__"):
        function = function.__wrapped__
    code = getattr(function, "__code__", None)
    return None if code is None else int(code.co_argcount)


def _to_element_finding(finding: FileFinding, place: FilePlace, key: str) -> Finding:
    return Finding(
        at=place,
        message=finding.message,
        summary=finding.summary,
        remedy=finding.remedy,
        key=key,
        rule=finding.rule,
        severity=Severity(finding.severity) if finding.severity else None,
        assumes=finding.assumes,
        mistake=True,
        traits=finding.traits,
    )


@contextmanager
def _errors_without_text(check: Check) -> Iterator[None]:
    """Turn an unexpected exception into a CheckError that has only its type and the line in the check."""
    # The text of an exception may quote a file, and so a password.
    try:
        yield
    except Unknown, NotApplicable, CheckError:
        raise
    except (Exception, SystemExit) as error:
        location = ""
        for frame, line in walk_tb(error.__traceback__):
            if frame.f_globals.get("__name__") == check.module:
                location = f" at {os.path.basename(frame.f_code.co_filename)}:{line}"
        raise CheckError(f"{type(error).__name__}{location}") from None
