"""The text of a file, and the places where its code uses a name."""

from __future__ import annotations

import re
import sys
from abc import ABC, abstractmethod
from functools import cached_property, lru_cache
from itertools import islice

from archlint.knowledge.grammars import grammar_of, grammars_by_suffix
from archlint.production.parts import Origin
from archlint.source_code.settings.mentions import Form, Mention
from archlint.source_code.settings.text_reader import mention_in_text, string_in_line
from archlint.source_code.syntax.comments import LONG_STRING, STRING, blank_comments, without_spans
from archlint.source_code.syntax.nodes import EMPTY, SyntaxNode
lazy from archlint.source_code.settings.holders import Statement
lazy from archlint.source_code.settings.tree_reader import TreeReader
lazy from archlint.source_code.syntax.whole_file import FileTree

_QUOTED_KEY = re.compile(r"""[:@]?["'`]?[\w.-]+["'`]?""")
_CONNECTION_OPTION = re.compile(r"(?<=[?&;])[\w.]{1,80}=")
_MAX_MENTIONS = 300


class CodeText(ABC):
    """The text of a file. `name` is its path in the repository or in the container."""

    def __init__(self, name: str, text: str) -> None:
        self.name = name
        self.text = text
        # Express generates its entry point without a suffix.
        self._path = f"{name}.js" if name.rpartition("/")[2] == "www" else name
        self._mentions: dict[tuple[str, tuple[int, int]], list[Mention]] = {}

    @abstractmethod
    def origin(self, start: int = 0, end: int = 0) -> Origin: ...

    @cached_property
    def code(self) -> str:
        """Return the text with spaces in place of its comments."""
        return blank_comments(self._path, self.text)

    @cached_property
    def _reader(self) -> TreeReader | None:
        grammar = grammar_of(self._path)
        if grammar and grammar.name == "javascript":  # Flow and Babel allow types in it
            grammar = grammars_by_suffix()["tsx"]
        return TreeReader(FileTree(self._path, self.text, grammar)) if grammar else None

    def mentions(self, name: str, span: tuple[int, int] = (0, sys.maxsize)) -> list[Mention]:
        """Return each use of a name in the file, or in a span of it. A name may have several words: `new Pool`."""
        if (name, span) not in self._mentions:
            # The test of the character before the name comes after it, which makes the search many times faster.
            start_of_word = rf"(?<![\w$-].{{{len(name)}}})" if re.match(r"\w", name) else ""
            matches = re.compile(rf"{re.escape(name)}{start_of_word}(?![\w.-])").finditer(self.code, *span)
            mentions = [self._mention(*match.span()) for match in islice(matches, _MAX_MENTIONS)]
            unread = (Mention(match.start(), Form.ASSIGNED) for match in islice(matches, 1))  # it may set anything
            self._mentions[name, span] = [*filter(None, mentions), *unread]
        return self._mentions[name, span]

    def statement_at(self, offset: int) -> Statement:
        """Return the innermost statement around an offset. It is empty if the file has no grammar."""
        return self._reader.statement_at(offset) if self._reader else Statement(EMPTY)

    def _mention(self, start: int, end: int) -> Mention | None:
        reader = self._reader
        string = reader.string_at(end - 1) if reader else string_in_line(self.code, end - 1)
        if string and not _QUOTED_KEY.fullmatch(self.code, *string):
            # A message sets nothing, but a connection string may.
            return Mention(start) if _CONNECTION_OPTION.match(self.code, start) else None
        if reader is None:
            return mention_in_text(self.code, start, end)
        mention = reader.mention(start, end)
        if mention and mention.form is Form.USED and reader.is_rejected(end - 1):
            return mention_in_text(self.code, start, end)
        return mention


@lru_cache(maxsize=256)  # workloads share files
def statements_of(text: CodeText, suffix: str) -> SyntaxNode:
    """Return the whole tree of a file, whatever its name is. `suffix` chooses the grammar."""
    tree = FileTree(text.name, text.text, grammars_by_suffix()[suffix])
    if suffix == "py" and tree.root.has_error:  # its grammar rejects some continuation lines with little indentation
        joined = FileTree(text.name, _without_line_breaks_in_brackets(text.text), tree.grammar)
        return tree.node if joined.root.has_error else joined.node
    return tree.node


def _without_line_breaks_in_brackets(python: str) -> str:
    spans = []
    depth = 0
    for token in re.finditer(rf"{LONG_STRING}|{STRING}|#.*|[][(){{}}\r\n]", python):
        depth += (token[0] in "([{") - (token[0] in ")]}")
        if depth > 0 and token[0][0] in "#\r\n":
            spans.append(token.span())
    return without_spans(python, spans, " ", line_break=" ")
