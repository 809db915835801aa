"""`--help` in groups, with what most people need first."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import click

COMMAND_GROUPS: Mapping[str, Sequence[str]] = {
    "Common commands": ("check", "gate", "init", "explain"),
    "Analysis commands": ("impact", "slo", "headroom", "cost", "graph"),
}
OPTIONS_OF_CHECK: Mapping[str, Sequence[str]] = {
    "Deployment files": ("--from", "--objective", "--env", "--values", "--var-file", "--with"),
    "Blocking changes": (
        "--new-since",
        "--fail-on",
        "--block",
        "--allow-new-ignores",
        "--fail-on-not-judged",
        "--baseline",
        "--exit-zero",
    ),
    "Output": ("--format", "--output", "--show-unknown", "--show-accepted", "--statistics", "--quiet", "--color"),
    "Check selection": ("--select", "--extend-select", "--ignore", "--profile", "--rules"),
    "What-if analysis": ("--set", "--scale-load", "--today"),
    "Autofix": ("--fix", "--diff"),
    "File selection": ("--workspace", "--others", "--exclude", "--force-exclude", "--allow-empty", "--show-files"),
}


def write_groups(
    formatter: click.HelpFormatter, rows: Mapping[str, tuple[str, str]], groups: Mapping[str, Sequence[str]], rest: str
) -> None:
    """Write the lines of the help, given by name in `rows`, in groups. Ungrouped lines go last, under `rest`."""
    grouped = {name for names in groups.values() for name in names}
    for title, names in {**groups, rest: [name for name in rows if name not in grouped]}.items():
        with formatter.section(title):
            formatter.write_dl([rows[name] for name in names if name in rows])
