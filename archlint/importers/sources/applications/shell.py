"""Which commands a shell script runs. Variables, `if`, `case` and functions are followed; nothing is run."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from fnmatch import fnmatchcase

from archlint.importers.sources.applications.formats.expressions import CORES, arithmetic
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.programs import Environment, Value
from archlint.records import dataclass

_TOKEN = re.compile(
    r"""\\\r?\n|#.*|<<-?[ ]?["']?(?P<end>\w++)["']?|(?P<redirect>\d?[<>]{1,2}&?[ ]?[^\s;|&]*+|&>[ ]?\S*+)"""
    r"""|(?P<mark>;;|&&|\|\||[;&|\n()])"""
    r"""|(?P<word>(?>(?:\$\((?>(?:[^()]|\((?>(?:[^()]|\([^()]*+\))*)\))*)\)|\$\{[^}\n]{0,200}+\}|`[^`]*+`|"(?>(?:[^"\\]|\\[\s\S])*)"?"""
    r"""|'[^']*+'?|\\[^\r\n]|[^\s;&|()<>"'\\`])+))"""
)
_PIECE = re.compile(r"""'([^']*+)'?|"((?>(?:[^"\\]|\\[\s\S])*))"?|((?>(?:\$\{[^}]{0,200}+\}|[^"'\\]|\\.)+))""")
_VARIABLE = re.compile(r"\$\{(\w{1,80}|[@*#])(:?[-=?+]|[^{}]?)([^{}]{0,500})\}|\$(\d|\w{1,80}|[@*#?])")
_RUN = re.compile(r"\$\([^()]{0,500}\)|`[^`]{0,500}`")
_ARITHMETIC = re.compile(r"\$\(\(([^$]{1,200})\)\)")
_ASSIGNMENT = re.compile(r"([A-Za-z_]\w{0,80})(\+?)=")
_ALL_ARGUMENTS = ("$@", '"$@"', "${@}", '"${@}"', "$*", '"$*"')
_MOST_STEPS = 3000
_LONGEST = 10_000


@dataclass(frozen=True, slots=True)
class Command:
    """Without `is_certain` it stands under a condition that the files do not decide.

    `behind_shell` is the line at which a shell starts it as a child, and so keeps signals from it.
    """

    words: tuple[Value, ...]
    environment: Environment
    is_certain: bool = True
    behind_shell: Origin | None = None


@dataclass(frozen=True, slots=True)
class _Line:
    """The words of one command as they are written, with their indexes, and the mark before it."""

    words: list[tuple[int, str]]
    after: str
    ends: str


@dataclass(slots=True)
class _Block:
    """`runs` and `has_run`, of an earlier branch, are None where that is not known."""

    runs: bool | None
    has_run: bool | None = False
    subject: str | None = None


def _lines(text: str) -> Iterator[_Line]:
    words: list[tuple[int, str]] = []
    at, after, document = 0, "", None
    while found := _TOKEN.search(text, at):
        at = found.end()
        document = found["end"] or document
        if found["word"] and (words or found["word"] not in ("then", "do", "else", "{")):
            words.append((found.start(), found["word"]))
        elif found["word"]:
            yield _Line([(found.start(), found["word"])], after, "")
        elif mark := found["mark"]:
            if words or mark == ";;":
                yield _Line(words, after, mark)
                words, after = [], mark
            if mark == "\n" and document:
                end = re.compile(rf"^\s?{document}\r?$", re.MULTILINE).search(text, at)
                at, document = end.end() if end else len(text), None
    if words:
        yield _Line(words, after, "")


def expand(text: str, environment: Environment, origin: Origin, arguments: Sequence[Value] = ()) -> Value:
    """A text with its variables filled in. It stands where the last of them does."""
    places = [origin]

    def filled(found: re.Match[str]) -> str:
        name, operator, other = found[1] or found[4], found[2] or "", (found[3] or "").strip("\"'")
        if name.isdecimal():
            value = arguments[int(name) - 1] if 0 < int(name) <= len(arguments) else None
        elif name in "@*#?":
            whole = " ".join(word.text for word in arguments)
            value = Value({"#": str(len(arguments)), "?": UNKNOWN_TEXT}.get(name, whole), origin)
        else:
            value = environment.get(name, origin)
        is_set = value is not None and (value.text != "" or ":" not in operator)
        if operator.endswith("+"):
            return UNKNOWN_TEXT if value is not None and not value.is_known else other if is_set else ""
        if operator and not operator.endswith(("-", "=", "?")):
            return UNKNOWN_TEXT
        if value is not None and is_set:
            places.append(value.origin)
            return value.text.replace("$", "")
        if len(places) == 1 and not name.isdecimal():
            places[0] = environment.without(name, origin)
        return UNKNOWN_TEXT if operator.endswith("?") else other

    text = text[:_LONGEST].replace("$(nproc)", CORES).replace("`nproc`", CORES)
    for _ in range(3):
        text = _VARIABLE.sub(filled, text)[:_LONGEST]
    text = _ARITHMETIC.sub(lambda found: arithmetic(found[1]), text)
    return Value(_RUN.sub(UNKNOWN_TEXT, _RUN.sub(UNKNOWN_TEXT, text)), places[-1])


class Script:
    """`source` finds a file that the script takes in. `execs_last`: the last command needs no `exec`."""

    def __init__(
        self,
        environment: Environment,
        arguments: Sequence[Value],
        source: Callable[[str], Text | None],
        *,
        execs_last: bool,
    ) -> None:
        self._execs_last = execs_last
        self._variables, self._hidden = dict(environment.variables), environment.hidden
        self._arguments, self._source = tuple(arguments), source
        self._blocks: list[_Block] = []
        self._functions: dict[str, tuple[Text, list[_Line]]] = {}
        self._steps = 0
        self._status: bool | None = True
        self.commands: list[Command] = []

    @property
    def _environment(self) -> Environment:
        return Environment(self._variables, self._hidden)

    @property
    def _runs(self) -> bool | None:
        states = [block.runs for block in self._blocks]
        return False if False in states else None if None in states else True

    def run(self, text: Text, lines: list[_Line] | None = None) -> None:
        waiting = iter(lines if lines is not None else _lines(text.text))
        for line in waiting:
            self._steps += 1
            if self._steps > _MOST_STEPS:
                return
            names = [word for _, word in line.words]
            is_pattern = bool(self._blocks) and self._blocks[-1].subject is not None and line.ends in ("|", ")")
            if is_pattern and self._blocks[-1].runs is False and len(names) == 1:
                self._match(names[0], line, waiting)
            elif (line.ends == "(" and len(names) == 1 and "=" not in names[0]) or names[:1] == ["function"]:
                self._functions[names[-1] if names[-1] != "{" else names[-2]] = text, _body(names, waiting)
            elif names:
                self._step(text, line, names[0])
            if line.ends == ";;" and self._blocks:
                self._blocks[-1].runs = False

    def _match(self, pattern: str, line: _Line, waiting: Iterator[_Line]) -> None:
        block, patterns = self._blocks[-1], [pattern]
        while line.ends == "|" and (following := next(waiting, None)):
            line = following
            patterns += [word for _, word in line.words]
        subject = block.subject or ""
        fits = any(fnmatchcase(subject, pattern.strip("\"'")) for pattern in patterns)
        self._branch(None if UNKNOWN_TEXT in subject else fits)

    def _branch(self, holds: bool | None) -> None:
        block = self._blocks[-1]
        block.runs = False if block.has_run or holds is False else (holds and block.has_run is False) or None
        block.has_run = True if block.has_run or holds else None if None in (holds, block.has_run) else False

    def _step(self, text: Text, line: _Line, first: str) -> None:
        if first in ("if", "elif"):
            self._blocks += [_Block(True)] if first == "if" else []
            self._status = self._test(self._words(text, line.words[1:]))
        elif first in ("then", "else") and self._blocks:
            self._branch(self._status if first == "then" else True)
        elif first == "case":
            subject = "".join(word.text for word in self._words(text, line.words[1:2]))
            self._blocks.append(_Block(False, subject=subject))
        elif first == "do":
            self._blocks.append(_Block(None))
        elif first in ("fi", "esac", "done"):
            del self._blocks[-1:]
        elif first in ("[", "[[", "test") or line.words[-1][1] == "]]":
            self._status = self._joined(line.after, self._test(self._words(text, line.words)))
        else:
            wanted = {"&&": True, "||": False}.get(line.after)
            runs = True if wanted is None else None if self._status is None else self._status == wanted
            self._blocks.append(_Block(runs))
            if self._runs is not False:
                self._command(text, line)
            del self._blocks[-1:]

    def _joined(self, mark: str, holds: bool | None) -> bool | None:
        if mark not in ("&&", "||"):
            return holds
        decides = mark == "||"
        return decides if decides in (self._status, holds) else None if None in (self._status, holds) else holds

    def _test(self, words: list[Value]) -> bool | None:
        parts = [word.text for word in words if word.text not in ("[", "[[", "]", "]]", "test")]
        is_test = len(parts) < len(words)
        negated = parts[:1] == ["!"]
        parts = parts[negated:]
        if not is_test or any(UNKNOWN_TEXT in part or CORES in part for part in parts):
            return None
        if len(parts) == 3 and parts[1] in ("=", "==", "-eq", "!=", "-ne"):
            return (fnmatchcase(parts[0], parts[2]) == (parts[1] in ("=", "==", "-eq"))) != negated
        if parts[:1] in (["-z"], ["-n"]) and len(parts) <= 2:
            return (bool("".join(parts[1:])) == (parts[0] == "-n")) != negated
        return bool("".join(parts)) != negated if len(parts) <= 1 else None

    def _words(self, text: Text, written: list[tuple[int, str]]) -> list[Value]:
        words: list[Value] = []
        for at, word in written:
            if word in _ALL_ARGUMENTS:
                words += self._arguments
                continue
            array = self._variables.get(word.strip('"${[@]}')) if "[@]" in word else None
            if array is not None and not array.text:
                continue
            value = self._word(word, text.origin(at, at + len(word)))
            is_split = word.startswith("$")
            words += [Value(part, value.origin) for part in value.text.split()] if is_split else [value]
        return words

    def _word(self, word: str, origin: Origin) -> Value:
        pieces = [
            Value(literal, origin) if literal else expand(quoted or bare, self._environment, origin, self._arguments)
            for literal, quoted, bare in _PIECE.findall(word)
        ]
        place = next((piece.origin for piece in pieces if piece.origin is not origin), origin)
        return Value("".join(piece.text for piece in pieces).replace("\\\n", ""), place)

    def _command(self, text: Text, line: _Line) -> None:
        written = [pair for pair in line.words if pair[1] not in ("export", "readonly", "local", "declare", "{", "}")]
        own: dict[str, Value] = {}
        while written and (assignment := _ASSIGNMENT.match(written[0][1])):
            at, word = written.pop(0)
            value = self._word(word[assignment.end() :], text.origin(at, at + len(word)))
            is_plain = (
                self._runs and not assignment[2] and (line.ends != "(" or text.text.startswith("()", at + len(word)))
            )
            own[assignment[1]] = value if is_plain else Value(UNKNOWN_TEXT, value.origin)
        if len(written) == 2 and written[0][1] == ":" and (name := _VARIABLE.search(written[1][1])) and name[1]:
            own[name[1]] = self._words(text, written[1:])[0] if self._runs else Value(UNKNOWN_TEXT, text.origin())
            written = []
        words = self._words(text, written)
        self._status = None if self._blocks[:-1] and self._blocks[-2].runs and not words else True
        if not words:
            self._variables |= own
        elif not self._built_in(words):
            execs = self._execs_last or next((w.text for w in words if w.text not in ("eval", "command")), "") == "exec"
            at, first = written[0]
            shell = None if execs and line.ends not in ("|", "&") else text.origin(at, at + len(first))
            environment = Environment(self._variables | own, self._hidden)
            self.commands.append(Command(tuple(words), environment, bool(self._runs), shell))
            if words[0].text in ("exec", "exit") and words[-1].text != "exec" and self._runs:
                self._steps = _MOST_STEPS

    def _built_in(self, words: list[Value]) -> bool:
        name, rest = words[0].text, words[1:]
        if name in self._functions:
            self._steps += 100  # ends a recursion
            outer, self._arguments = self._arguments, tuple(rest)
            self.run(*self._functions[name])
            self._arguments = outer
        elif name in (".", "source") and rest:
            self._steps += 100
            if (file := self._source(rest[0].text)) is not None:
                self.run(file)
            elif "activate" not in rest[0].text and self._hidden == "nothing":
                self._hidden = "secret"
        elif name == "shift" or (name == "set" and rest[:1] and rest[0].text == "--"):
            moved = self._arguments[1:] if name == "shift" else tuple(rest[1:])
            self._arguments = moved if self._runs else (Value(UNKNOWN_TEXT, words[0].origin),)
        else:
            return False
        return True


def _body(names: list[str], waiting: Iterator[_Line]) -> list[_Line]:
    """The lines of a function, up to its closing brace."""
    body: list[_Line] = []
    depth = names.count("{")
    for line in waiting:
        depth += sum((word == "{") - (word == "}") for _, word in line.words)
        if depth <= 0:
            break
        body.append(line)
    return body
