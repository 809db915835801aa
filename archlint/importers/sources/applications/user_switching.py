"""Finds the command that `su`, `sudo`, `gosu` and similar programs run as another user."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from archlint.importers.sources.applications.shell import Command
from archlint.knowledge.parsing import rows_of
from archlint.knowledge.words import word_set
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Environment, Value, by_shell, program_name

_ALWAYS = "always"
_SCRIPT_OPTIONS = ("-c", "--command", "--session-command")
_SHELL_OPTIONS = ("-s", "--shell")
_USER_OPTIONS = ("-u", "--user")
_KEPT_VARIABLES_OPTIONS = ("-w", "--whitelist-environment", "--preserve-env")


class _Switcher(Struct, frozen=True):
    """A row of `user_switchers.tsv`."""

    operands: int
    options_with_value: frozenset[str]
    clearing_options: frozenset[str]
    keeping_options: frozenset[str]

    @property
    def starts_a_shell(self) -> bool:
        """Return whether the program runs its command through a shell, which an option such as `su -c` shows."""
        return not self.options_with_value.isdisjoint(_SCRIPT_OPTIONS)


class _Arguments(Struct, frozen=True):
    """A parsed command line. An option without a value has an empty text."""

    options: Mapping[str, Value]
    operands: tuple[Value, ...]

    def option(self, names: Sequence[str]) -> Value | None:
        return next((self.options[name] for name in names if name in self.options), None)


@cache
def _switchers() -> dict[str, _Switcher]:
    """Return the command-line syntax of each program that switches users, such as `su`. In the table, `-` is empty."""
    switchers: dict[str, _Switcher] = {}
    for programs, operands, *option_lists in rows_of("user_switchers.tsv"):
        options = (frozenset(names.split()) - {"-"} for names in option_lists)
        switchers |= dict.fromkeys(programs.split(), _Switcher(int(operands), *options))
    return switchers


def switches_user(program: str) -> bool:
    return program in _switchers()


def without_user_switch(command: Command) -> Command:
    """Return the command that a program such as `su` runs, with the variables that reach it."""
    switcher = _switchers()[program_name(command.words)]
    arguments = _parse_arguments(command.words[1:], switcher)
    environment = _passed_environment(command.environment, arguments, switcher)
    return replace(command, words=_inner_words(arguments, switcher), environment=environment)


def _parse_arguments(words: Sequence[Value], switcher: _Switcher) -> _Arguments:
    options: dict[str, Value] = {}
    operands: list[Value] = []
    remaining = iter(words)
    for word in remaining:
        if word.text == "--":
            break
        if word.text.startswith("-"):
            options.update(_options_in(word, remaining, switcher))
            continue
        operands.append(word)
        # `su` also takes options after the user. For the others, they belong to the command.
        if not switcher.starts_a_shell or not options.keys().isdisjoint(_USER_OPTIONS):
            break
    return _Arguments(options, (*operands, *remaining))


def _options_in(word: Value, following: Iterator[Value], switcher: _Switcher) -> Iterator[tuple[str, Value]]:
    """Yield the options in a word such as `--shell=sh` or `-lc`. A separate value is taken from `following`."""
    empty = replace(word, text="")
    if word.text.startswith("--"):
        name, equals, attached = word.text.partition("=")
        is_separate = name in switcher.options_with_value and not equals
        yield name, next(following, empty) if is_separate else replace(word, text=attached)
        return
    letters = word.text[1:] or "l"  # `su -` means `su -l`
    for index, letter in enumerate(letters):
        if f"-{letter}" in switcher.options_with_value:
            attached = letters[index + 1 :]
            yield f"-{letter}", replace(word, text=attached) if attached else next(following, empty)
            return
        yield f"-{letter}", empty


def _inner_words(arguments: _Arguments, switcher: _Switcher) -> tuple[Value, ...]:
    """Return the command line that runs as the other user. It is empty for an interactive shell."""
    # `runuser -u` has no user operand, and starts no shell.
    if arguments.option(_USER_OPTIONS) is not None:
        return arguments.operands
    own_operand_count = switcher.operands  # such as the user name
    words = arguments.operands[own_operand_count:]
    if not switcher.starts_a_shell:
        return words
    shell = arguments.option(_SHELL_OPTIONS)
    script = arguments.option(_SCRIPT_OPTIONS)
    if script is not None:
        words = (replace(script, text="-c"), script, *words)
    if not words:
        return ()
    if shell is not None and (script is None or program_name([shell]) in word_set("shell")):
        return (shell, *words)
    # The user's login shell is unknown. Assume Bash, so that no blocked stop signal is reported.
    bash, *_ = by_shell(words[0])
    return (bash, *words)


def _passed_environment(environment: Environment, arguments: _Arguments, switcher: _Switcher) -> Environment:
    """Return the environment that a program such as `su` or `sudo` passes on to its command."""
    always_clears = _ALWAYS in switcher.clearing_options
    is_cleared = always_clears or not switcher.clearing_options.isdisjoint(arguments.options)
    preserve_option = arguments.option(_KEPT_VARIABLES_OPTIONS)
    kept_names = preserve_option.text.split(",") if preserve_option is not None and preserve_option.text else []
    keeps_all = not kept_names and not switcher.keeping_options.isdisjoint(arguments.options)
    if not is_cleared or keeps_all:
        return environment
    # A login profile or `sudoers` may restore any variable, so the others are unknown rather than unset.
    variables = {
        name: value if name in kept_names else replace(value, text=UNKNOWN_TEXT)
        for name, value in environment.variables.items()
    }
    return replace(environment, variables=variables)
