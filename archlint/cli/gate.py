"""`archlint gate`: `check --new-since` with defaults for the base, the ignores and the files to read."""

from __future__ import annotations

import copy
import os
from pathlib import Path
from typing import Any

import click
from msgspec.structs import replace

from archlint.cli import check
from archlint.cli.gate_inputs import with_gate_inputs
from archlint.cli.parameters import expand_pattern
from archlint.cli.settings import RunSettings
from archlint.common.notes import SETUP, Note
from archlint.files.ci import ci_variable
from archlint.files.discovery import repository_root, searched_paths
from archlint.files.errors import UsageError
from archlint.files.git import HEAD, Repository
from archlint.files.hook import PASS_BASE, base_of_gate, has_tracked_changes, is_trusted_change, may_have_no_commits
from archlint.files.paths import relative_path
from archlint.files.revision import Revision, only_repository_around
lazy from archlint.gate.configuration.base_settings import with_base_settings
lazy from archlint.gate.request import GateRequest

_FAIL_ON = "warning"
_BLOCK = ("ALL",)
_OBJECTIVE = "99.9%"
_STANDARD_STREAMS = (0, 1, 2)
_NO_NEW_IGNORES = Note(
    "new ignores and waivers need `--allow-new-ignores` here, because archlint can't rule out a fork",
    kind=SETUP,
    is_detail=True,
)
_OPTION_OVERRIDES: dict[str | None, dict[str, Any]] = {
    "fail_on": {"default": _FAIL_ON},
    "block": {"default": _BLOCK, "show_default": True},
    "new_since": {"help": "Same as BASE. All arguments are then paths."},
    "allow_new_ignores": {"help": "Let the change suppress its findings, even if it may come from a fork."},
    "fail_on_not_judged": {"help": "Exit with 1 if a changed file is not checked or a question is open."},
    "objective": {"help": f"Availability SLO for entry points that have none.  [default: {_OBJECTIVE}]"},
    "show_accepted": {"hidden": True},
}


def _options_of_check() -> list[click.Parameter]:
    """Return copies of the options of `check`, with the gate's defaults and help."""
    options = [copy.copy(option) for option in check.command.params if isinstance(option, click.Option)]
    for option in options:
        vars(option).update(_OPTION_OVERRIDES.get(option.name, {}))
    return [*options]


@click.command("gate", cls=check.CheckCommand, params=_options_of_check())
@click.argument("paths", nargs=-1, metavar="[BASE] [PATHS]...")
@click.pass_context
def command(context: click.Context, /, **options: Any) -> int:
    """Block a change that adds a risk, compared with the branch or commit BASE.

    In CI, BASE defaults to the base of the pull request or merge queue, or the commit before a push to a long-lived
    branch. Under pre-commit it defaults to the last commit, and otherwise to the default branch.

    It checks the manifests, deployment files and changed code of the whole repository, or of PATHS. The configuration
    in BASE overrides the defaults below.

    Exit codes: 0 nothing blocks, 1 blocked, 2 usage error or no base, 3 a check couldn't run, 130 interrupted.
    """
    base, paths = _base_and_paths(options)
    repository = only_repository_around(searched_paths(paths, options["stdin_filename"])[:1])
    is_trusted = is_trusted_change(repository, os.environ, has_terminal=any(map(os.isatty, _STANDARD_STREAMS)))
    context.params.update(
        paths=paths,
        new_since=_find_base(base, repository),
        allow_new_ignores=options["allow_new_ignores"] or is_trusted,
        allow_empty=options["allow_empty"] or options["show_settings"] or options["show_files"],
    )
    settings = RunSettings(context)
    assert settings.revision is not None
    _reject_comparison_with_itself(settings.revision, is_given=base is not None)
    return check.run_check(context, settings, _with_defaults, **context.params)


def _base_and_paths(options: dict[str, Any]) -> tuple[str | None, tuple[str, ...]]:
    base = options["new_since"]
    paths = options["paths"]
    # No revision starts with a dot, so `gate .` keeps the default base.
    if base is None and paths and not paths[0].startswith(os.curdir):
        base, *paths = paths
    root = relative_path(str(repository_root(Path())))
    if not paths and root != os.curdir:
        return base, (root,)
    return base, tuple(match for path in paths for match in expand_pattern(path, not options["source"]))


def _find_base(base: str | None, repository: Repository) -> str:
    """Return the given base, or else that of the environment. Raises UsageError, with what to pass, if it's missing."""
    if base is not None:
        if os.path.lexists(base) and not repository.has(base) and not repository.in_remotes(base):
            raise UsageError(f"`{base}` is a path, but the first argument is the base; {PASS_BASE}, before any paths")
        return base
    found = base_of_gate(repository, os.environ)
    if found != HEAD and not repository.has(found):
        raise UsageError(f"can't find the base `{found}`; {repository.how_to_get_branches()}, or {PASS_BASE}")
    return found


def _reject_comparison_with_itself(revision: Revision, *, is_given: bool) -> None:
    """Raise UsageError if the base in CI already has the commit to check, so that any change would pass."""
    variable = ci_variable(os.environ)
    if not variable or not revision.commit or revision.commit != (revision.head.commit or revision.head.checkout.head):
        return
    # A job may check its own edits. Against any other base, such edits are only left over from its build.
    if revision.revision == HEAD and has_tracked_changes(revision.repository):
        return
    if not is_given and may_have_no_commits(revision.repository, os.environ):
        return
    raise UsageError(
        f"no change to check, because the base `{revision.revision}` already has this commit, and `{variable}` shows "
        "that this is CI; pass the commit before the change, as in `archlint gate HEAD~1`"
    )


def _with_defaults(
    gate: GateRequest, source: str | None, further: tuple[str, ...], objective: str | None
) -> GateRequest:
    """Return the request with the files that the gate reads, and the settings that a fork can't change."""
    gate = gate.with_options(default_fail_on=_FAIL_ON)
    if not gate.options.allow_new_ignores:
        gate = replace(gate, notes=(_NO_NEW_IGNORES, *gate.notes))
        gate = click.get_current_context().with_resource(with_base_settings(gate))
    return with_gate_inputs(gate, source, further, objective or _OBJECTIVE)
