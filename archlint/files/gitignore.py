"""Decides, as git does, which paths `.gitignore` files and lists of such patterns exclude.

`pathspec` isn't used because it differed from git on 36 of 400 ordinary sets of patterns.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct

from archlint.files.paths import decode_paths
from archlint.files.tree import DISK

FILE = ".gitignore"

_CLASSES = {
    "alnum": "0-9A-Za-z", "alpha": "A-Za-z", "blank": " \t", "digit": "0-9", "lower": "a-z",
    "punct": r"!-/:-@\[-`{-~", "space": r"\s", "upper": "A-Z", "xdigit": "0-9A-Fa-f",
}  # fmt: skip
_CLASS = re.compile(r"\[:(\w+):\]")
_ANY_FOLDERS, _STAR = "**/", "*"
_BACKSLASH_BEFORE_NAME = re.compile(r"\\(?=\w)")
_BACKSLASH_THAT_MAY_SEPARATE = re.compile(r"\\(?![\[\]!# ])")


class Pattern(Struct, frozen=True):
    """One line of a `.gitignore`. A `negated` pattern includes again what an earlier line excluded."""

    regex: re.Pattern[str]
    negated: bool
    folders_only: bool


class Rules(Struct, frozen=True):
    """Patterns, and the absolute folder that they are relative to."""

    folder: str
    patterns: tuple[Pattern, ...]

    def verdict(self, path: str, is_folder: bool) -> bool | None:
        """Return whether the last matching pattern excludes the path, or None if no pattern matches."""
        start = os.path.join(self.folder, "")
        if not path.startswith(start):
            return None
        relative = path[len(start) :].replace(os.sep, "/")
        for pattern in reversed(self.patterns):
            if (is_folder or not pattern.folders_only) and pattern.regex.fullmatch(relative):
                return not pattern.negated
        return None

    def matches(self, path: str) -> bool:
        """Return whether the patterns match a file, or one of the folders that contain it."""
        start = len(self.folder) + 1
        ends = [index for index in range(start, len(path)) if path[index] == os.sep]
        is_in_matching_folder = any(self.verdict(path[:end], is_folder=True) for end in ends)
        return is_in_matching_folder or bool(self.verdict(path, is_folder=False))


def parse(lines: Iterable[str]) -> tuple[Pattern, ...]:
    """Return the patterns of `.gitignore` lines, without blank lines, comments and patterns that cannot match."""
    return tuple(pattern for line in lines if (pattern := _parse_pattern(line)) is not None)


def configured_rules(folder: str, patterns: Iterable[str]) -> Rules:
    """Return the rules for patterns of a configuration or an option.

    They are those of `.gitignore`, but may start with `./`, and a backslash may separate folders.
    """
    lines: list[str] = []
    for pattern in patterns:
        # Before a dot or a wildcard, a backslash may also be an escape. Both readings match.
        readings = (_BACKSLASH_BEFORE_NAME.sub("/", pattern), _BACKSLASH_THAT_MAY_SEPARATE.sub("/", pattern))
        lines.extend(dict.fromkeys(readings))
    return Rules(folder, parse(line[1:] if line.startswith("./") else line for line in lines))


class Exclusion:
    """Decides which paths a search leaves out.

    `rules` come first. For a path that they do not match, the `.gitignore` files between the repository's root and the
    path decide, the nearest first. Each is read once. Outside of a repository none is read.
    """

    def __init__(self, rules: Sequence[Rules] = ()) -> None:
        self._rules = tuple(rules)
        self._rules_by_folder: dict[str, tuple[Rules, ...] | None] = {}

    def leaves_out(self, path: str, is_folder: bool) -> bool:
        """Return whether an absolute path is excluded. The caller has checked that its folders are not."""
        verdict = _first_verdict(self._rules, path, is_folder)
        return self.is_ignored(path, is_folder) if verdict is None else verdict

    def is_ignored(self, path: str, is_folder: bool) -> bool:
        """Return whether git ignores a path that no rule matches."""
        return bool(_first_verdict(self._gitignore_rules(os.path.dirname(path)) or (), path, is_folder))

    def leaves_out_path_or_parent(self, path: str) -> bool:
        """Return whether an absolute path, or a folder that contains it, is excluded."""
        folders = []
        folder = os.path.dirname(path)
        while folder != os.path.dirname(folder):
            folders.append(folder)
            folder = os.path.dirname(folder)
        if any(self.leaves_out(folder, is_folder=True) for folder in reversed(folders)):
            return True
        return self.leaves_out(path, os.path.isdir(path))

    def _gitignore_rules(self, folder: str) -> tuple[Rules, ...] | None:
        """Return the `.gitignore` rules that apply in a folder, nearest first, or None outside of a repository."""
        if folder in self._rules_by_folder:
            return self._rules_by_folder[folder]
        parent = os.path.dirname(folder)
        rules: tuple[Rules, ...] | None = None
        if os.path.exists(os.path.join(folder, ".git")):
            rules = ()  # the root of a repository inherits nothing
        elif parent != folder:
            rules = self._gitignore_rules(parent)
        if rules is not None and (patterns := parse(self._read_lines(os.path.join(folder, FILE)))):
            rules = (Rules(folder, patterns), *rules)
        self._rules_by_folder[folder] = rules
        return rules

    def _read_lines(self, path: str) -> list[str]:
        """Return the lines of a `.gitignore`, or none if it is missing, unreadable or a link."""
        # Git does not follow a link here either.
        if not DISK.is_file(path) or os.path.islink(path):
            return []
        try:
            return decode_paths(DISK.content(path)).removeprefix("\ufeff").split("\n")
        except OSError:  # git could not read it either
            return []


class TrackedExclusion(Exclusion):
    """Leaves out files of a commit only by `rules`: a tracked file counts, whatever ignores it."""

    def is_ignored(self, path: str, is_folder: bool) -> bool:
        return False


def _first_verdict(rule_sets: Iterable[Rules], path: str, is_folder: bool) -> bool | None:
    for rules in rule_sets:
        verdict = rules.verdict(path, is_folder)
        if verdict is not None:
            return verdict
    return None


def _parse_pattern(line: str) -> Pattern | None:
    """Return the pattern of a line, or None for a blank line, a comment or a pattern that cannot match."""
    text = _without_trailing_space(line.removesuffix("\r"))
    if not text or text.startswith("#"):
        return None
    negated = text.startswith("!")
    text = text.removeprefix("!")
    folders_only = text.endswith("/") and text != "/"
    if folders_only:
        text = text.removesuffix("/")
    # A pattern without a slash matches at any depth.
    glob = text.removeprefix("/") if "/" in text else f"**/{text}"
    regex = _git_glob_to_regex(glob)
    if regex is None or not text:
        return None
    return Pattern(re.compile(regex, re.DOTALL), negated, folders_only)


def _without_trailing_space(text: str) -> str:
    """Return the text without trailing spaces, except for one that a backslash escapes."""
    stripped = text.rstrip(" ")
    backslashes = len(stripped) - len(stripped.rstrip("\\"))
    return stripped + " " if backslashes % 2 and len(stripped) < len(text) else stripped


def _git_glob_to_regex(glob: str) -> str | None:
    """Return the regular expression of a glob, or None if the glob has an unfinished class or escape."""
    try:
        *leading_runs, last_run = _split_tokens(list(_glob_tokens(glob)), _ANY_FOLDERS)
    except ValueError:
        return None
    if not leading_runs:  # the glob has no `**/`
        return _path_regex(last_run)
    first, *between = map(_path_regex, leading_runs)
    # Atomic groups match each middle part at the first place that fits, which avoids exponential backtracking.
    middle = "".join(f"(?>(?:[^/]*/)*?{regex})" for regex in between)
    return f"{first}{middle}(?:.*/)?{_path_regex(last_run)}"


def _path_regex(tokens: list[str]) -> str:
    """Return the regular expression of glob tokens without `**/`, which match a fixed number of folders."""
    return "/".join(map(_name_regex, _split_tokens(tokens, "/")))


def _name_regex(tokens: list[str]) -> str:
    """Return the regular expression of the glob tokens of one file or folder name."""
    first, *others = ["".join(texts) for texts in _split_tokens(tokens, _STAR)]
    if not others:
        return first
    # Atomic groups keep a pattern with many stars from backtracking exponentially.
    return first + "".join(f"(?>[^/]*?{text})" for text in others[:-1] if text) + f"[^/]*{others[-1]}"


def _split_tokens(tokens: list[str], separator: str) -> list[list[str]]:
    """Return the runs of tokens between the separators."""
    runs: list[list[str]] = [[]]
    for token in tokens:
        if token == separator:
            runs.append([])
        else:
            runs[-1].append(token)
    return runs


def _glob_tokens(glob: str) -> Iterator[str]:
    """Yield the tokens of a glob: `**/`, `*`, slashes, and a regular expression for each other part."""
    index = 0
    while index < len(glob):
        starts_name = index == 0 or glob[index - 1] == "/"
        if starts_name and glob.startswith("**/", index):
            yield _ANY_FOLDERS
            index += 3
        elif starts_name and glob.startswith("**", index) and index + 2 == len(glob):
            yield ".*" if index == 0 else ".+"
            index += 2
        elif glob[index] == "*":
            yield _STAR
            index += 1
        elif glob[index] == "?":
            yield "[^/]"
            index += 1
        elif glob[index] == "[":
            text, index = _bracket_regex(glob, index + 1)
            yield text
        else:
            if glob[index] == "\\":
                index += 1
            if index == len(glob):
                raise ValueError("ends with a backslash")
            yield re.escape(glob[index])
            index += 1


def _bracket_regex(glob: str, index: int) -> tuple[str, int]:
    """Return the regular expression of the `[...]` class that opens before `index`, and the index after its end.

    Raises ValueError if the class is not closed.
    """
    negated = glob[index : index + 1] in ("!", "^")
    if negated:
        index += 1
    members: list[str] = []
    is_first = True  # a `]` in first position is a literal
    while is_first or glob[index : index + 1] != "]":
        is_first = False
        named_class = _CLASS.match(glob, index)
        if named_class:
            members.append(_CLASSES.get(named_class[1], ""))
            index = named_class.end()
            continue
        low, index = _class_character(glob, index)
        high = low
        if glob[index : index + 1] == "-" and glob[index + 1 : index + 2] not in ("]", ""):
            high, index = _class_character(glob, index + 1)
        members.append(re.escape(low))  # on its own too: the range may be empty
        if low < high:
            members.append(f"{re.escape(low)}-{re.escape(high)}")
    inner = "".join(members)
    if negated:
        return (f"[^/{inner}]" if inner else "[^/]"), index + 1
    return (f"(?!/)[{inner}]" if inner else "(?!)"), index + 1


def _class_character(glob: str, index: int) -> tuple[str, int]:
    """Return the character at `index` of a `[...]` class, without its backslash, and the index after it."""
    if glob.startswith("\\", index):
        index += 1
    if index >= len(glob):
        raise ValueError("is not closed")
    return glob[index], index + 1
