"""Shell completion for check codes and `explain` topics."""

from __future__ import annotations

lazy import click
lazy from click.shell_completion import CompletionItem

lazy from archlint.engine.registration import load_registry
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.knowledge.guides.reading import GUIDES, recipes

_GROUPS = {"ALL": "every check", "CORE": "the core risks"}


def checks(context: click.Context, parameter: click.Parameter, typed: str) -> list[CompletionItem]:
    """Return the completions for check codes and families. In a list with commas, the last is completed."""
    earlier, comma, prefix = typed.rpartition(",")
    titles = {check.code: check.name for check in load_registry().checks}
    families = dict.fromkeys(code[:3] for code in titles)
    names = {**_GROUPS, **dict.fromkeys(families, "family"), **titles}
    return [
        CompletionItem(earlier + comma + name, help=description)
        for name, description in names.items()
        if name.startswith(prefix.upper())
    ]


def topics(context: click.Context, parameter: click.Parameter, typed: str) -> list[CompletionItem]:
    """Return the completions for `explain`: check codes, technologies, guides and recipes."""
    # A selector without digits is a group of checks, such as `LAW`, and not a code.
    codes = [item for item in checks(context, parameter, typed) if not item.value.isalpha()]
    names = sorted([*Catalogue().slugs(), *GUIDES, *(recipe.topic for recipe in recipes())])
    return codes + [CompletionItem(name) for name in names if name.startswith(typed)]
