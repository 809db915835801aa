"""The name of the wanted environment as one root module spells it, for workspaces and variables that hold it."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from functools import cached_property

from archlint.importers.expanders.hcl.language.values import NOT_KNOWN, Value
from archlint.importers.selection.environments import kind_of, names_environment, read_path, words_of
from archlint.importers.selection.repository import Repository

_DEFAULT_WORKSPACE = re.compile(r'\.workspace [!=]= "default"')
_VARIABLE = re.compile(r'variable "([\w-]++)"')


class Environment:
    """`paths` are the root module and its files. `elsewhere` gives the spelling if these show none."""

    def __init__(self, repository: Repository, paths: Iterable[str], elsewhere: Callable[[], str | None]) -> None:
        self._repository, self._paths, self._elsewhere = repository, list(paths), elsewhere

    @property
    def name(self) -> Value:
        """Unknown if the root module does not show how it is spelled."""
        if self._spelling is None:
            return NOT_KNOWN
        self._repository.inventory.taken[self._spelling] = None
        return Value(self._spelling)

    @cached_property
    def workspace(self) -> Value:
        """Where a variable names the environment and one workspace is `default`, the others are for previews."""
        text = _text(self._repository, self._paths)
        is_for_previews = _DEFAULT_WORKSPACE.search(text) and any(map(names_environment, _VARIABLE.findall(text)))
        return NOT_KNOWN if is_for_previews else self.name

    def instead_of(self, default: Value) -> Value:
        """A default such as `dev` is not what production is deployed with."""
        kind = kind_of((default.text or "").lower())
        is_other = kind not in (None, self._repository.wanted.kind) and self._spelling is not None
        return self.name if is_other else default

    @cached_property
    def _spelling(self) -> str | None:
        spellings = self._repository.wanted.spellings
        named = (path for path in self._paths if not path.endswith((".tf", ".tofu")))
        certain = (label.name for path in named if (label := read_path(path).label) and label.is_certain)
        words = [word for name in certain for word in words_of(name)]
        if own := [spelling for spelling in spellings if spelling in words]:
            return own[0]
        spelling = spelling_in(self._repository, self._paths) or self._elsewhere()
        return spelling or self._repository.inventory.choice.environment


def spelling_in(repository: Repository, paths: Iterable[str]) -> str | None:
    """How these files call the wanted environment most often."""
    text = _text(repository, paths)
    counts = {word: _mentions(word, text) for word in repository.wanted.spellings}
    likeliest = max(counts, key=counts.__getitem__)
    return likeliest if any(counts[likeliest]) else None


def _text(repository: Repository, paths: Iterable[str]) -> str:
    return "\n".join(file.text for path in paths if (file := repository.file(path)))


def _mentions(word: str, text: str) -> tuple[int, int]:
    """As a key or in a comparison; and as any text. A pattern that begins with its word is found many times as fast."""
    name = re.escape(word)
    key, compared = rf'(?<="{name})" ?[:=]|(?<![\w-]{name}) *+=', rf'(?:(?<=[!=]="{name})|(?<=[!=]= "{name}))"'
    return len(re.findall(rf"{name}(?:{key}|{compared})", text)), text.count(f'"{word}"')
