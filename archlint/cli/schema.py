"""`archlint schema`."""

from __future__ import annotations

import os

import click

import archlint.schemas
from archlint.cli.parameters import output_option
from archlint.cli.reports import put
from archlint.files.errors import UsageError
lazy from archlint.cli.topics import known_catalogue
lazy from archlint.report.pages.editor_schema import editor_schema

KINDS = ("manifest", "config", "rules", "report", "answers", "technology", "prices", "requirements")
DRAFTS = ("2020-12", "7")
_SUFFIXES = {"2020-12": ".schema.json", "7": ".draft-07.schema.json"}


@click.command("schema")
@click.argument("kind", type=click.Choice(KINDS), default="manifest")
@click.option(
    "--draft", type=click.Choice(DRAFTS), default="2020-12", show_default=True,
    help="JSON Schema version. Use 7 for editors.",
)  # fmt: skip
@output_option()
def command(kind: str, draft: str, output: str | None, **_: object) -> None:
    """Print the JSON Schema for manifests, or for another kind of file that archlint reads or writes."""
    put(for_editors() if (kind, draft) == ("manifest", "7") else _read_schema(kind, draft), output, "json-schema")


def for_editors() -> str:
    """Return the manifest's schema for editors, which also lists the technologies of the configuration."""
    return editor_schema(known_catalogue().slugs())


def _read_schema(kind: str, draft: str) -> str:
    folder = os.path.dirname(os.path.abspath(archlint.schemas.__file__))
    try:
        with open(os.path.join(folder, kind + _SUFFIXES[draft]), encoding="utf-8") as stream:
            return stream.read()
    except FileNotFoundError as error:
        raise UsageError(f"the `{kind}` schema isn't available in draft {draft}") from error
