"""The request of `archlint check`, for the commands that edit what it reads."""

from __future__ import annotations

import datetime

import click

from archlint.cli.check import command as check
from archlint.cli.settings import RunSettings
from archlint.engine.request import Request


def request_of_check(paths: tuple[str, ...]) -> Request:
    """Return the request that `archlint check PATHS` would make."""
    context = click.Context(check)
    click.Command.parse_args(check, context, ["--", *paths])  # the command's own override would delete old reports
    settings = RunSettings(context)
    return Request(
        today=context.params["today"] or datetime.date.today(),
        paths=paths,
        baseline=settings.baseline(),
        takes_project_baselines=True,
        rules=settings.rules(),
        configurations=settings.configurations,
        exclude=settings.exclude(),
        technologies=settings.technologies(),
        prices=settings.prices(),
        tries_fixes=True,
        cache=not context.params["no_cache"],
    )
