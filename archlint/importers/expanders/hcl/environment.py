"""Finds how a root module spells the wanted environment, for the workspaces and variables that hold its name."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from functools import cached_property

from archlint.importers.expanders.hcl.language.syntax import Call, ListOf, Literal
from archlint.importers.expanders.hcl.language.values import NOT_KNOWN, Value
from archlint.importers.expanders.hcl.modules import Module
from archlint.importers.reading.tokens import TOKEN
from archlint.importers.selection.environments import kind_of, names_environment, read_path, words_of
from archlint.importers.selection.repository import Repository

_DEFAULT_WORKSPACE = re.compile(r'\.workspace [!=]= "default"')
_DEFAULT = re.compile(r'variable "([\w-]++)" *+\{[^{}]{0,500}?\bdefault *+=')
_ASSIGNED_WORD = re.compile(r'(?m)^[ \t]*+(?:locals \{ *+)?([\w-]++) *+= *+"([\w-]++)"')
_VARIABLE = re.compile(r'variable "([\w-]++)"')


class Environment:
    """The wanted environment in one root module.

    `paths` are the root module and its files. `elsewhere` gives the spelling if these show none.
    """

    def __init__(self, repository: Repository, paths: Iterable[str], elsewhere: Callable[[], str | None]) -> None:
        self._repository = repository
        self._paths = list(paths)
        self._fallback_spelling = elsewhere

    @property
    def name(self) -> Value:
        """Return the environment's name and record it as used, or an unknown value if no spelling was found."""
        if self._spelling is None:
            return NOT_KNOWN
        self._repository.inventory.taken[self._spelling] = None
        return Value(self._spelling)

    @cached_property
    def workspace(self) -> Value:
        """Return the value of `terraform.workspace`: the environment's name, unless workspaces are for previews."""
        text = _joined_text(self._repository, self._paths)
        # If a variable names the environment and one workspace is `default`, the others are for previews.
        is_for_previews = _DEFAULT_WORKSPACE.search(text) and any(map(names_environment, _VARIABLE.findall(text)))
        return NOT_KNOWN if is_for_previews else self.name

    def instead_of(self, default: Value) -> Value:
        """Return the environment's name if a variable's default names another environment, else that default."""
        # A default such as `dev` is not what production is deployed with.
        kind = kind_of((default.text or "").lower())
        is_other = kind not in (None, self._repository.wanted.kind) and self._spelling is not None
        return self.name if is_other else default

    @cached_property
    def _spelling(self) -> str | None:
        """Return how this root module spells the wanted environment, from its paths or its text, or None.

        For example `prod`, `prd` or `production`. The last resort is the name that the user asked for.
        """
        spellings = self._repository.wanted.spellings
        words_in_paths: set[str] = set()
        for path in self._paths:
            if path.endswith((".tf", ".tofu")):
                continue
            label = read_path(path).label
            if label and label.is_certain:
                words_in_paths.update(words_of(label.name))
        for candidate in spellings:
            if candidate in words_in_paths:
                return candidate
        spelling = spelling_in(self._repository, self._paths) or self._fallback_spelling()
        return spelling or self._repository.inventory.choice.environment


def spelling_in(repository: Repository, paths: Iterable[str]) -> str | None:
    """Return the spelling of the wanted environment that these files use most often, or None."""
    text = _joined_text(repository, paths)
    counts = {word: _mentions(word, text) for word in repository.wanted.spellings}
    likeliest = max(counts, key=counts.__getitem__)
    return likeliest if any(counts[likeliest]) else None


def allowed_environments(module: Module) -> list[str]:
    """Return the list in `contains([...], var.environment)`, if a module validates its environment so; else none."""
    variables = (block for name, block in module.variables.items() if names_environment(name))
    for validation in (validation for block in variables for validation in block.of("validation")):
        condition = validation.attributes.get("condition")
        match condition and condition.expression:
            case Call(name="contains", arguments=(ListOf(items=items), _)):
                return [str(item.data) if isinstance(item, Literal) else "" for item in items]
    return []


def plain_words_in(repository: Repository, paths: Iterable[str]) -> dict[str, str]:
    """Return the variables and locals that these files always set to the same single word, with that word."""
    # Rewrite `variable "x" { default =` as `x =`, so that one pattern also finds defaults.
    text = _DEFAULT.sub(r"\n\1 =", _joined_text(repository, paths))
    words: dict[str, set[str]] = {}
    for name, word in _ASSIGNED_WORD.findall(text):
        words.setdefault(name, set()).add(word)
    constants = {}
    for name, values in words.items():
        word, *other_words = values
        if not other_words and not TOKEN.search(word):  # a pipeline replaces a token such as `__env__`
            constants[name] = word
    return constants


def _joined_text(repository: Repository, paths: Iterable[str]) -> str:
    """Return the texts of those paths that are readable files, joined into one."""
    return "\n".join(file.text for path in paths if (file := repository.file(path)))


def _mentions(word: str, text: str) -> tuple[int, int]:
    """Return how often a word occurs as a key or in a comparison, and how often as any quoted string."""
    name = re.escape(word)
    # These match what follows the word: in `"prod" =`, `"prod":` or `prod =`, and in `== "prod"` or `!= "prod"`.
    key = rf'(?<="{name})" ?[:=]|(?<![\w-]{name}) *+='
    compared = rf'(?:(?<=[!=]="{name})|(?<=[!=]= "{name}))"'
    # A pattern that begins with its word is found many times as fast.
    return len(re.findall(rf"{name}(?:{key}|{compared})", text)), text.count(f'"{word}"')
