"""The guides and the recipes, by the topics that `explain` takes."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

from msgspec import Struct

GUIDES = ("manifest", "recipes", "assistant", "codes")
_OTHER_NAMES = {
    "manifest": ("language", "fields", "syntax", "schema of a manifest", "archlint.yaml", "quantities", "units"),
    "recipes": ("recipe", "examples", "how do i say"),
    "assistant": ("assistants", "agent", "agents", "agents.md", "skill", "guide"),
    "codes": ("prefixes", "core", "law", "prm", "lim", "ops", "kub", "chg", "pat", "sys", "dec", "prf", "man"),
}
_RECIPE = re.compile(r"^## (?P<title>[^\n]+)\n\n<!-- (?P<names>[^\n]+) -->\n", re.MULTILINE)
"""The comment has the name of a recipe, then other words for it."""
_FILLERS = frozenset({"how", "do", "i", "to", "say", "model", "describe", "a", "an", "the", "recipe", "recipes"})


class Guide(Struct, frozen=True):
    """`text` is Markdown, and begins with the title."""

    topic: str
    title: str
    text: str
    names: tuple[str, ...] = ()


def source(name: str) -> str:
    """Return the Markdown text of the guide file with this name."""
    return Path(__file__).with_name(f"{name}.md").read_text("utf-8")


def guide(topic: str) -> Guide | None:
    """Return the guide that a topic names, or None. The guide `recipes` only lists the recipes."""
    name = next((name for name in GUIDES if topic.lower() in (name, *_OTHER_NAMES[name])), None)
    if name is None:
        return None
    text = source(name)
    if name == "recipes":
        rows = (f"    archlint explain {recipe.topic:<26} {recipe.title}\n" for recipe in recipes())
        text = _RECIPE.split(text)[0] + "".join(rows)
    return Guide(name, text.partition("\n")[0].removeprefix("# "), text)


@cache
def recipes() -> tuple[Guide, ...]:
    """Return all recipes of `recipes.md`, each as its own guide."""
    _, *pieces = _RECIPE.split(source("recipes"))
    guides = []
    # Splitting on a pattern with two groups gives three pieces per recipe.
    for title, name_list, body in zip(pieces[::3], pieces[1::3], pieces[2::3], strict=True):
        names = tuple(name_list.split(", "))
        guides.append(Guide(f"recipes/{names[0]}", title, f"# {title}\n{body.rstrip()}\n", names))
    return tuple(guides)


def recipe(topic: str) -> Guide | None:
    """Return the recipe that a topic names, or None: `recipes/cdn`, `cdn`, `how do I say a CDN`."""
    topic_words = _keywords(topic)
    return next(
        (candidate for candidate in recipes() if topic_words in map(_keywords, (candidate.title, *candidate.names))),
        None,
    )


def _keywords(text: str) -> list[str]:
    """Return the words of a text in lower case, without filler words and without a plural `s`."""
    return [word.removesuffix("s") for word in re.findall(r"[a-z0-9]+", text.lower()) if word not in _FILLERS]
