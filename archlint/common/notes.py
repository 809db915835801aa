"""A note of a report: what a run did not read, or checked differently than its files ask for."""

from __future__ import annotations

from msgspec import Struct

SETUP = "setup"
"""The kind of a note on how the run is set up, whatever it checks. No limit on the number of notes hides one."""


class Note(Struct, frozen=True):
    """A message with its place. `line` and `column` are 0 if the note has none.

    `kind` and `subjects` identify a note across revisions, so they hold no counts or line numbers.
    If `subjects` is None, the whole message identifies it.
    """

    message: str
    file: str = ""
    line: int = 0
    column: int = 0
    kind: str = ""
    subjects: tuple[str, ...] | None = None
    """The names that the note is about."""
    folded: int = 0
    """How many more notes of its kind this one stands for."""
    is_detail: bool = False
    """Whether it only says how an importer read a line. An audit shows such notes with `--format full`.

    A detail of the `SETUP` is about ignores, so the gate only prints it where one may be needed.
    """

    @property
    def is_on_whole_line(self) -> bool:
        """Return whether the note is about one line. Only a file that does not parse gets a column too."""
        return bool(self.line) and not self.column

    @property
    def where(self) -> str:
        """Return as much of `file:line:column` as the note has."""
        return self.file + "".join(f":{number}" for number in (self.line, self.column) if number)

    @property
    def text(self) -> str:
        """Return the note as it is printed."""
        text = f"{self.where}: {self.message}" if self.where else self.message
        return f"{text} (and {self.folded:,} more like it)" if self.folded else text
