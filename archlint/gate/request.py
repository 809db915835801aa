"""What the gate is asked to do."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

lazy from archlint.common.notes import Note
lazy from archlint.engine.request import Request
lazy from archlint.files.input_split import InputSplit
lazy from archlint.files.revision import Revision


class GateOptions(Struct, frozen=True):
    """How two revisions are compared. The engine, which checks each of them, never sees these."""

    allow_new_ignores: bool = False
    fails_if_unchecked: bool = False
    default_fail_on: str = "error"
    """What the command uses if no configuration sets it. A changed configuration is compared with it."""
    added_technologies: tuple[str, ...] = ()
    """The slugs of the technologies that only the head defines."""
    split: InputSplit | None = None
    """In `gate`: which files the comparison of the deployment files answers for. That of the manifests has the rest."""
    shows_only_new: bool = False
    """Whether the output omits the old findings and the questions. They may then come from an earlier day."""
    may_skip_environments: bool = False
    """Whether to skip the draft of an environment whose objects stay the same, or are those of another."""


DEFAULT_OPTIONS = GateOptions()


class GateRequest(Struct, frozen=True):
    """The engine's request for the head, which names the base revision, and the options of the comparison."""

    head: Request
    options: GateOptions = DEFAULT_OPTIONS
    deployment_files: Callable[[], GateRequest] | None = None
    """In `gate`: returns the request that compares the deployment files on their own, beside this one."""
    notes: tuple[Note, ...] = ()
    """What the command has decided for the user. It prints these before the notes of the report."""

    @property
    def revision(self) -> Revision:
        """Return the base revision."""
        assert self.head.revision is not None
        return self.head.revision

    @property
    def touches_deployment_files(self) -> bool:
        """Return whether the change may affect the deployment files that `gate` compares on their own."""
        return self.options.split is not None and self.options.split.is_touched(self.revision)

    def with_head(self, **changes: Any) -> GateRequest:
        return replace(self, head=replace(self.head, **changes))

    def with_side(self, **changes: Any) -> GateRequest:
        return replace(self, head=self.head.with_side(**changes))

    def with_options(self, **changes: Any) -> GateRequest:
        return replace(self, options=replace(self.options, **changes))

    def with_notes(self, notes: Iterable[Note]) -> GateRequest:
        return replace(self, notes=(*self.notes, *notes))
