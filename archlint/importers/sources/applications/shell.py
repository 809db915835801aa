"""Finds the commands that a shell script runs. It follows variables, `if`, `case` and functions, and runs nothing."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from fnmatch import fnmatchcase

from msgspec import Struct

from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.programs import Environment, Value
from archlint.source_code.settings.values import CORES
lazy from archlint.source_code.settings.expressions import arithmetic

_TOKEN = re.compile(
    r"""\\\r?\n|#.*|<<-?[ ]?["']?(?P<heredoc>\w++)["']?|(?P<redirect>\d?[<>]{1,2}&?[ ]?[^\s;|&]*+|&>[ ]?\S*+)"""
    r"""|(?P<mark>;;|&&|\|\||[;&|\n()])"""
    r"""|(?P<word>(?>(?:\$\((?>(?:[^()]|\((?>(?:[^()]|\([^()]*+\))*)\))*)\)|\$\{[^}\n]{0,200}+\}|`[^`]*+`|"(?>(?:[^"\\]|\\[\s\S])*)"?"""
    r"""|'[^']*+'?|\\[^\r\n]|[^\s;&|()<>"'\\`])+))"""
)
_PIECE = re.compile(r"""'([^']*+)'?|"((?>(?:[^"\\]|\\[\s\S])*))"?|((?>(?:\$\{[^}]{0,200}+\}|[^"'\\]|\\.)+))""")
_VARIABLE = re.compile(r"\$\{(\w{1,80}|[@*#])(:?[-=?+]|[^{}]?)([^{}]{0,500})\}|\$(\d|\w{1,80}|[@*#?])")
_COMMAND_SUBSTITUTION = re.compile(r"\$\([^()]{0,500}\)|`[^`]{0,500}`")
_ARITHMETIC = re.compile(r"\$\(\(([^$]{1,200})\)\)")
_ASSIGNMENT = re.compile(r"([A-Za-z_]\w{0,80})(\+?)=")
_ALL_ARGUMENTS = ("$@", '"$@"', "${@}", '"${@}"', "$*")
_MAX_STEPS = 3000
_MAX_LENGTH = 10_000


class Command(Struct, frozen=True):
    """A command that a script runs.

    `is_certain` is false under a condition that the files do not decide. `behind_shell` is the line at which a shell
    starts it as a child, and so keeps signals from it.
    """

    words: tuple[Value, ...]
    environment: Environment
    is_certain: bool = True
    behind_shell: Origin | None = None


class _Line(Struct, frozen=True):
    """The raw words of one command with their offsets, and the operators before and behind it."""

    words: list[tuple[int, str]]
    operator_before: str
    terminator: str


class _Block(Struct):
    """An open `if`, `case` or loop: whether its branch `runs`, and an earlier one `has_run`. None is unknown."""

    runs: bool | None
    has_run: bool | None = False
    subject: str | None = None


def _split_commands(text: str) -> Iterator[_Line]:
    """Yield the commands of a script as raw words, without comments, redirections and here-documents."""
    words: list[tuple[int, str]] = []
    offset = 0
    operator_before = ""
    heredoc_delimiter = None
    while token := _TOKEN.search(text, offset):
        offset = token.end()
        heredoc_delimiter = token["heredoc"] or heredoc_delimiter
        word = token["word"]
        if not words and word in ("then", "do", "else", "{"):
            # A command may follow such a keyword directly, so the keyword becomes a line of its own.
            yield _Line([(token.start(), word)], operator_before, terminator="")
        elif word:
            words.append((token.start(), word))
        elif operator := token["mark"]:
            if words or operator == ";;":
                yield _Line(words, operator_before, operator)
                words = []
                operator_before = operator
            if operator == "\n" and heredoc_delimiter:
                end = re.compile(rf"^\s?{heredoc_delimiter}\r?$", re.MULTILINE).search(text, offset)
                offset = end.end() if end else len(text)
                heredoc_delimiter = None
    if words:
        yield _Line(words, operator_before, "")


def expand(text: str, environment: Environment, origin: Origin, arguments: Sequence[Value] = ()) -> Value:
    """Fill in the shell variables of a text. The result has the origin of the last variable that was set."""
    origins = [origin]

    def variable_text(match: re.Match[str]) -> str:
        """Return the text for one `$name` or `${name:-default}`, and record its origin."""
        braced_name, operator, quoted_operand, bare_name = match.groups("")
        name = braced_name or bare_name
        operand = quoted_operand.strip("\"'")
        value = _parameter_value(name, environment, origin, arguments)
        # With a colon, as in `${name:-default}`, an empty value counts as unset.
        is_set = value is not None and (value.text != "" or ":" not in operator)
        if operator.endswith("+"):  # `${name:+text}` gives the text only if the variable is set
            if value is not None and not value.is_known:
                return UNKNOWN_TEXT
            return operand if is_set else ""
        if operator and not operator.endswith(("-", "=", "?")):  # edits such as `${name%.txt}` aren't simulated
            return UNKNOWN_TEXT
        if value is not None and is_set:
            origins.append(value.origin)
            return value.text.replace("$", "")
        # The default applies. Its origin notes if a Secret may set the variable after all.
        if len(origins) == 1 and not name.isdecimal():
            origins[0] = environment.without(name, origin)
        return UNKNOWN_TEXT if operator.endswith("?") else operand

    text = text[:_MAX_LENGTH].replace("$(nproc)", CORES).replace("`nproc`", CORES)
    # Each pass expands the innermost of nested variables.
    for _ in range(3):
        text = _VARIABLE.sub(variable_text, text)[:_MAX_LENGTH]
    text = _ARITHMETIC.sub(_calculated, text)
    for _ in range(2):  # `$(a $(b))` needs two passes
        text = _COMMAND_SUBSTITUTION.sub(UNKNOWN_TEXT, text)
    return Value(text, origins[-1])


def _parameter_value(name: str, environment: Environment, origin: Origin, arguments: Sequence[Value]) -> Value | None:
    """Return the value of `$1`, `$#`, `$?`, `$@`, `$*` or a named variable, or None if it isn't set."""
    if name.isdecimal():
        return arguments[int(name) - 1] if 0 < int(name) <= len(arguments) else None
    if name == "#":
        return Value(str(len(arguments)), origin)
    if name == "?":
        return Value(UNKNOWN_TEXT, origin)
    if name in ("@", "*"):
        return Value(" ".join(word.text for word in arguments), arguments[0].origin if arguments else origin)
    return environment.get(name, origin)


class Script:
    """A simulated shell.

    `source` returns a file that the script sources. `execs_last`: the last command needs no `exec`.
    """

    def __init__(
        self,
        environment: Environment,
        arguments: Sequence[Value],
        source: Callable[[str], Text | None],
        *,
        execs_last: bool,
    ) -> None:
        self._execs_last = execs_last
        self._variables = dict(environment.variables)
        self._hidden = environment.hidden
        self._arguments = tuple(arguments)
        self._find_sourced_file = source
        self._blocks: list[_Block] = []
        self._functions: dict[str, tuple[Text, list[_Line]]] = {}
        self._steps = 0
        self._last_succeeded: bool | None = True
        self.commands: list[Command] = []

    @property
    def _environment(self) -> Environment:
        return Environment(self._variables, self._hidden)

    @property
    def _is_branch_taken(self) -> bool | None:
        """Return whether the current branch runs, or None if that is unknown."""
        states = [block.runs for block in self._blocks]
        if False in states:
            return False
        return None if None in states else True

    def run(self, text: Text, lines: list[_Line] | None = None) -> None:
        """Simulate a script, or the given lines of it, and add the commands that it runs to `commands`."""
        waiting = iter(lines if lines is not None else _split_commands(text.text))
        for line in waiting:
            self._steps += 1
            if self._steps > _MAX_STEPS:
                return
            words = [word for _, word in line.words]
            block = self._blocks[-1] if self._blocks else None
            awaits_case_pattern = block is not None and block.subject is not None and block.runs is False
            is_function_header = line.terminator == "(" and len(words) == 1 and "=" not in words[0]  # `name() {`
            if awaits_case_pattern and line.terminator in ("|", ")") and len(words) == 1:
                self._enter_case_branch(words[0], line, waiting)
            elif is_function_header or words[:1] == ["function"]:
                function_name = words[-2] if words[-1] == "{" else words[-1]
                self._functions[function_name] = text, _function_body(words, waiting)
            elif words:
                self._run_line(text, line, words[0])
            # `;;` ends a branch of `case`.
            if line.terminator == ";;" and self._blocks:
                self._blocks[-1].runs = False

    def _enter_case_branch(self, pattern: str, line: _Line, waiting: Iterator[_Line]) -> None:
        """Read the patterns of a `case` branch, and enter the branch if the subject matches one."""
        block = self._blocks[-1]
        patterns = [pattern]
        while line.terminator == "|" and (following := next(waiting, None)):
            line = following
            patterns += [word for _, word in line.words]
        subject = block.subject or ""
        fits = any(fnmatchcase(subject, pattern.strip("\"'")) for pattern in patterns)
        self._enter_branch(None if UNKNOWN_TEXT in subject else fits)

    def _enter_branch(self, holds: bool | None) -> None:
        """Record whether the next branch of the current block runs, given whether its condition `holds`.

        `has_run` says whether an earlier branch of the block was taken. For all three values, None means unknown.
        """
        block = self._blocks[-1]
        if block.has_run or holds is False:
            block.runs = False
        elif holds:
            # Either this branch runs or an earlier one did.
            block.runs = True if block.has_run is False else None
            block.has_run = True
        else:
            block.runs = None
            block.has_run = None

    def _run_line(self, text: Text, line: _Line, first: str) -> None:
        """Simulate one line: a keyword of `if`, `case` or a loop, a test, or a command."""
        if first in ("if", "elif"):
            if first == "if":
                self._blocks.append(_Block(runs=True))
            self._last_succeeded = self._evaluate_test(self._expand_words(text, line.words[1:]))
        elif first in ("then", "else") and self._blocks:
            self._enter_branch(self._last_succeeded if first == "then" else True)
        elif first == "case":
            subject = "".join(word.text for word in self._expand_words(text, line.words[1:2]))
            self._blocks.append(_Block(runs=False, subject=subject))
        elif first == "do":
            self._blocks.append(_Block(runs=None))
        elif first in ("fi", "esac", "done"):
            del self._blocks[-1:]
        elif first in ("[", "[[", "test") or line.words[-1][1] == "]]":
            self._last_succeeded = self._combine_status(
                line.operator_before, self._evaluate_test(self._expand_words(text, line.words))
            )
        else:
            self._run_unless_skipped(text, line)

    def _run_unless_skipped(self, text: Text, line: _Line) -> None:
        """Simulate a command, unless its branch isn't taken or a preceding `&&` or `||` skips it."""
        needed_status = {"&&": True, "||": False}.get(line.operator_before)
        runs: bool | None = True  # None is unknown
        if needed_status is not None:
            runs = None if self._last_succeeded is None else self._last_succeeded == needed_status
        # The operator acts like an `if` block around this one command.
        self._blocks.append(_Block(runs))
        if self._is_branch_taken is not False:
            self._run_command(text, line)
        del self._blocks[-1:]

    def _combine_status(self, mark: str, holds: bool | None) -> bool | None:
        """Combine a test's result with the previous status by `&&` or `||`. None is unknown."""
        if mark not in ("&&", "||"):
            return holds
        decisive_result = mark == "||"  # True decides `||`, and False decides `&&`
        if decisive_result in (self._last_succeeded, holds):
            return decisive_result
        return None if None in (self._last_succeeded, holds) else holds

    def _evaluate_test(self, words: list[Value]) -> bool | None:
        """Return the result of a `[ ... ]` or `test` condition, or None if it is unknown."""
        parts = [word.text for word in words if word.text not in ("[", "[[", "]", "]]", "test")]
        is_test = len(parts) < len(words)
        negated = parts[:1] == ["!"]
        if negated:
            parts = parts[1:]
        if not is_test or any(UNKNOWN_TEXT in part or CORES in part for part in parts):
            return None
        if len(parts) == 3 and parts[1] in ("=", "==", "-eq", "!=", "-ne"):
            left, operator, right = parts
            is_equal = fnmatchcase(left, right)
            holds = is_equal if operator in ("=", "==", "-eq") else not is_equal
        elif parts[:1] in (["-z"], ["-n"]) and len(parts) <= 2:
            is_empty = not any(parts[1:])
            holds = is_empty if parts[0] == "-z" else not is_empty
        elif len(parts) <= 1:
            holds = any(parts)
        else:
            return None
        return not holds if negated else holds

    def _expand_words(self, text: Text, raw_words: list[tuple[int, str]]) -> list[Value]:
        """Return raw words with variables and `$@` expanded, and with unquoted variables split."""
        words: list[Value] = []
        for offset, word in raw_words:
            # `"$*"` is one word, as `su -c` needs it, but `eval` splits it again.
            if word in _ALL_ARGUMENTS or (word == '"$*"' and raw_words[0][1] == "eval"):
                words += self._arguments
                continue
            # An empty array, as in `${ARGS[@]}`, expands to no words.
            array = self._variables.get(word.strip('"${[@]}')) if "[@]" in word else None
            if array is not None and not array.text:
                continue
            value = self._expand_word(word, text.origin(offset, offset + len(word)))
            is_split = word.startswith("$")
            words += [Value(part, value.origin) for part in value.text.split()] if is_split else [value]
        return words

    def _expand_word(self, word: str, origin: Origin) -> Value:
        """Remove a word's quotes, and expand its variables except inside single quotes."""
        pieces = [
            Value(literal, origin) if literal else expand(quoted or bare, self._environment, origin, self._arguments)
            for literal, quoted, bare in _PIECE.findall(word)
        ]
        place = next((piece.origin for piece in pieces if piece.origin is not origin), origin)
        return Value("".join(piece.text for piece in pieces).replace("\\\n", ""), place)

    def _run_command(self, text: Text, line: _Line) -> None:
        """Simulate a simple command: set its variables, run it if it is built in, or else record it."""
        ignored = ("export", "readonly", "local", "declare", "{", "}")
        raw_words = [(offset, word) for offset, word in line.words if word not in ignored]
        assigned = self._pop_assignments(text, line, raw_words)
        if default := self._assigned_default(text, raw_words):
            assigned |= default
            raw_words = []
        words = self._expand_words(text, raw_words)
        # The last block is this command's own, so the one before it is the enclosing branch.
        is_in_taken_branch = len(self._blocks) > 1 and self._blocks[-2].runs
        # Commands are assumed to succeed. The status of a bare assignment in a branch is left unknown.
        self._last_succeeded = None if is_in_taken_branch and not words else True
        if not words:
            self._variables |= assigned
        elif not self._run_if_built_in(words):
            self._record_command(text, line, raw_words[0], words, assigned)

    def _pop_assignments(self, text: Text, line: _Line, raw_words: list[tuple[int, str]]) -> dict[str, Value]:
        """Remove the leading `NAME=value` words from `raw_words`, and return their values by name."""
        assigned: dict[str, Value] = {}
        while raw_words:
            offset, word = raw_words[0]
            assignment = _ASSIGNMENT.match(word)
            if assignment is None:
                break
            del raw_words[0]
            name, appends = assignment.groups()
            end = offset + len(word)
            value = self._expand_word(word[assignment.end() :], text.origin(offset, end))
            is_filled_array = line.terminator == "(" and not text.text.startswith("()", end)
            is_known = self._is_branch_taken and not appends and not is_filled_array
            assigned[name] = value if is_known else Value(UNKNOWN_TEXT, value.origin)
        return assigned

    def _assigned_default(self, text: Text, raw_words: list[tuple[int, str]]) -> dict[str, Value]:
        """Return the variable that the command `: ${NAME:=default}` sets, or nothing for any other command."""
        if len(raw_words) != 2:
            return {}
        (_, program), (offset, argument) = raw_words
        variable = _VARIABLE.search(argument) if program == ":" else None
        name = variable[1] if variable else None
        if not name:
            return {}
        if not self._is_branch_taken:
            return {name: Value(UNKNOWN_TEXT, text.origin())}
        # The variable gets the whole value, even without quotes.
        return {name: self._expand_word(argument, text.origin(offset, offset + len(argument)))}

    def _record_command(
        self, text: Text, line: _Line, first_raw_word: tuple[int, str], words: list[Value], assigned: dict[str, Value]
    ) -> None:
        """Add an external command to `commands`, and end the script after a certain `exec COMMAND` or `exit`."""
        program = next((word.text for word in words if word.text not in ("eval", "command")), "")
        is_piped_or_background = line.terminator in ("|", "&")
        replaces_shell = (self._execs_last or program == "exec") and not is_piped_or_background
        offset, written = first_raw_word
        behind_shell = None if replaces_shell else text.origin(offset, offset + len(written))
        environment = Environment(self._variables | assigned, self._hidden)
        is_certain = bool(self._is_branch_taken)
        self.commands.append(Command(tuple(words), environment, is_certain, behind_shell))

        is_bare_exec = words[-1].text == "exec"  # it only redirects output
        if words[0].text in ("exec", "exit") and not is_bare_exec and is_certain:
            self._steps = _MAX_STEPS  # ends the script

    def _run_if_built_in(self, words: list[Value]) -> bool:
        """Simulate a shell function, `source`, `shift` or `set --`. Return False for any other command."""
        name = words[0].text
        rest = words[1:]
        if name in self._functions:
            self._steps += 100  # so that recursion soon reaches the step limit
            caller_arguments = self._arguments
            self._arguments = tuple(rest)
            self.run(*self._functions[name])
            self._arguments = caller_arguments
        elif name in (".", "source") and rest:
            self._steps += 100
            if (file := self._find_sourced_file(rest[0].text)) is not None:
                self.run(file)
            elif "activate" not in rest[0].text and self._hidden == "nothing":
                # An unread file may set any variable, unless it only activates a virtual environment.
                self._hidden = "secret"
        elif name == "shift" or (name == "set" and rest[:1] and rest[0].text == "--"):
            new_arguments = self._arguments[1:] if name == "shift" else tuple(rest[1:])
            self._arguments = new_arguments if self._is_branch_taken else (Value(UNKNOWN_TEXT, words[0].origin),)
        else:
            return False
        return True


def _function_body(names: list[str], waiting: Iterator[_Line]) -> list[_Line]:
    """Consume and return the lines of a function, up to its closing brace."""
    body: list[_Line] = []
    depth = names.count("{")
    for line in waiting:
        depth += sum((word == "{") - (word == "}") for _, word in line.words)
        if depth <= 0:
            break
        body.append(line)
    return body


def _calculated(expression: re.Match[str]) -> str:
    return arithmetic(expression[1])
