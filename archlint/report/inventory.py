"""Describes the inventory of a repository: the environment that was read, and what was not read."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.common.phrases import counted, first_few
from archlint.files.inventory import Contents, Entry, Role, UnreadProductions
from archlint.files.shell import shell_words
from archlint.report.style import visible
lazy from archlint.importers.selection.rules import RULES

_WIDTH = 80
_RUNS_NAMED = 20
_NOTED = "Not read, and not needed for the verdict"
_SET_ASIDE: dict[Role, str] = {
    "development": "development path",
    "tests": "test path",
    "examples": "example path",
    "generated": "generated path",
    "vendored": "vendored path",
    "encrypted": "encrypted path",
    "unused": "unused path",
}


def what_was_read(contents: Contents, size: str) -> str:
    """Return a sentence on the environment that was read. `size` counts the files and components."""
    name = "production" if contents.is_production else "an unnamed environment"
    more_specific_names = set(contents.environments) - {name}
    if more_specific_names:
        name = _name_environments(contents.environments, _WIDTH // 2)
    others = _names_that_fit(contents.other_environments, _WIDTH // 2)
    note = "" if contents.is_production else " (not production)"
    return f"Read {name}{note}: {size}." + (f" Other environments (`--env`): {others}." if others else "")


def _name_environments(names: Sequence[str], width: int) -> str:
    """Return `environment 'eu'`, or `environments 'eu', 'us' and 3 more`."""
    quoted = _names_that_fit([f"'{name}'" for name in names], width)
    return f"environment {quoted}" if len(names) == 1 else f"environments {quoted}"


def unread_production_lines(contents: Contents, live_systems: int) -> Iterator[str]:
    """Yield the production environments that an audit left out, and the runs that cover them all.

    `live_systems` is the number of the run's systems that read deployment files.
    """
    for path in contents.unread_copies:
        yield visible(
            f"Not checked: {path}, which has the same workloads as a chart that was read. Check it with "
            f"`archlint check --from auto {shell_words(path)}`, then set its role to `other-environment` under `roles`."
        )
    systems = contents.unread_productions
    # `--env` applies to every live manifest of a run, so a command names its manifest unless they all agree.
    if len(systems) == live_systems and len({unread.runs for unread in systems}) == 1:
        yield _unread_production_line(systems[0], "")
        return
    for unread in systems:
        yield _unread_production_line(unread, f"archlint check {shell_words(unread.manifest)} ")


def _unread_production_line(unread: UnreadProductions, command: str) -> str:
    names = _name_environments(unread.names, _WIDTH // 2)
    runs = first_few([f"`{command}--env {shell_words(name)}`" for name in unread.runs], _RUNS_NAMED)
    rest = " (`--format json` lists all)" if len(unread.runs) > _RUNS_NAMED else ""
    return visible(f"Not checked: production {names}. Run once per environment: {runs}{rest}.")


def without_unread_productions(contents: Contents) -> Contents:
    """Return the contents without the other environments that `unread_production_lines` names."""
    named = _unread_names(contents)
    return replace(
        contents, other_environments=tuple(name for name in contents.other_environments if name not in named)
    )


def _unread_names(contents: Contents) -> list[str]:
    return list(dict.fromkeys(name for unread in contents.unread_productions for name in unread.names))


def what_was_not_read(
    contents: Contents, *, with_environments: bool = True, with_skipped: bool = True, step: str = ""
) -> list[str]:
    """Return paragraphs on the unread files that matter: a count, an example, its advice, and the `step`."""
    lines = [*_environment_line(contents, _WIDTH)] if with_environments else []
    missing = _needed_but_unread(contents)
    if groups := _by_form(missing):
        example = next((group[0] for group in groups if group[0].advice), groups[0][0])
        lead = ". For example:" if len(missing) > 1 else " at"
        lines.append(f"Not read: {_count_forms(missing)}{lead} {_path_with_reason(example)}")
    if step:
        lines.append(step)
    if with_skipped or not contents.has_deployment:  # then a skipped file may be the deployment
        lines += _set_aside_lines(contents)
    return [visible(line) for line in lines]


def full_lines(contents: Contents, most: int = 20) -> list[str]:
    """Return the environment, the files that were set aside, and a line for each of the first `most` unread ones."""
    unread = [f"Not read: {entry.form} {_path_with_reason(entry)}" for entry in _needed_but_unread(contents)]
    unread += [f"{_NOTED}: {entry.form} {entry.path} ({entry.reason})." for entry in _unread_and_not_needed(contents)]
    lines = [*_environment_line(contents, 2 * _WIDTH), *_set_aside_lines(contents)]
    lines += unread[:most]
    if len(unread) > most:
        lines.append(f"Not read: {len(unread) - most:,} more (`--format json` lists all).")
    return [visible(line) for line in lines]


def rule_lines(contents: Contents) -> list[str]:
    """Return a line for each role and selection rule, with the paths that the rule gave that role."""
    groups: dict[tuple[str, str], dict[str, None]] = {}
    for entry in contents.listed:
        if entry.rule:
            groups.setdefault((entry.role, entry.rule), {})[entry.path] = None
    lines = [
        f"  {role}, by {rule}: {_names_that_fit(list(groups[role, rule]), _WIDTH)}" for role, rule in sorted(groups)
    ]
    return ["File roles (override them with `roles` in the configuration):", *map(visible, lines)] if lines else []


def as_data(contents: Contents) -> dict[str, object]:
    """Return the inventory as data for the JSON report."""
    missing = set(contents.missing)
    unread = _unread_names(contents)
    return {
        "environments": list(contents.environments),
        "other_environments": list(contents.other_environments),
        **({"unread_productions": unread} if unread else {}),
        "entries": [_entry_as_data(entry, entry in missing) for entry in contents.listed],
    }


def _entry_as_data(entry: Entry, is_missing: bool) -> dict[str, object]:
    keys = ("path", "role", "form", "environment", "reason", "advice", "rule")
    data = {key: getattr(entry, key) for key in keys}
    return data | {"needed": False} if entry.role == "unread" and not is_missing else data


def _environment_line(contents: Contents, width: int) -> Iterator[str]:
    """Yield a line that names the environments that were read, and the others."""
    read = contents.environments
    others = contents.other_environments
    if not read and not others:
        return
    line = f"Environment: {_names_that_fit(read, width // 4)}" if read else "Environment: unnamed"
    if read and not contents.is_production:
        line += ", not production"
    if others:
        room = width - len(line) - 33  # leave space for the label and for "and N more"
        line += f". Others (`--env`): {_names_that_fit(others, room)}"
    yield f"{line}."


def _set_aside_lines(contents: Contents) -> Iterator[str]:
    """Yield how many files were left out as not production, and advice if no deployment remains."""
    counts = Counter(role for _, role in {(entry.path, entry.role) for entry in contents.of(*_SET_ASIDE)})
    if counts:
        named = [counted(counts[role], noun) for role, noun in _SET_ASIDE.items() if role in counts]
        aside = contents.of(*_SET_ASIDE)
        example = f"{'such as ' if len(aside) > 1 else ''}{aside[0].path}"
        yield f"Skipped: {', '.join(named)} ({example})."
        yield from development_lines(contents)
    if not contents.has_deployment and (aside := contents.of("other-environment", *_SET_ASIDE)):
        path = _likeliest_production(aside).path
        yield f"If {path} deploys to production, list it under `roles` in the configuration."


def development_lines(contents: Contents) -> list[str]:
    """Return a line for each of the first files that were skipped because they only look like development."""
    guessed = [entry for entry in contents.of(*_SET_ASIDE) if entry.rule == "development-sign"]
    return [f"{entry.path} seems to be for development, because {entry.reason}." for entry in guessed[:3]]


def _likeliest_production(aside: Sequence[Entry]) -> Entry:
    """Return the skipped entry most likely to be production: one skipped for how it is used, not for its name."""
    inferring_rules = {rule.name for rule in RULES if rule.kind == "use"}
    inferred = [entry for entry in aside if entry.rule in inferring_rules]
    # A base file has a shorter name than its layers.
    return min(inferred, key=lambda entry: len(entry.path), default=aside[0])


def _needed_but_unread(contents: Contents) -> Sequence[Entry]:
    """Return the unread entries that the verdict depends on. If no deployment was read, that is all of them."""
    return contents.missing if contents.has_deployment else contents.of("unread")


def _unread_and_not_needed(contents: Contents) -> list[Entry]:
    """Return the unread entries that don't affect the verdict."""
    missing = set(_needed_but_unread(contents))
    return [entry for entry in contents.of("unread") if entry not in missing]


def _count_forms(entries: Sequence[Entry]) -> str:
    return ", ".join(counted(len(group), group[0].form) for group in _by_form(entries))


def _by_form(entries: Sequence[Entry]) -> list[list[Entry]]:
    """Return the unread entries grouped by file format, the largest group first."""
    groups: dict[str, list[Entry]] = {}
    for entry in entries:
        groups.setdefault(entry.form, []).append(entry)
    return sorted(groups.values(), key=len, reverse=True)


def _path_with_reason(entry: Entry) -> str:
    reason = f" ({entry.reason})" if entry.reason else ""
    advice = f" To include it, {entry.advice}." if entry.advice else ""
    return f"{entry.path}{reason}.{advice}"


def _names_that_fit(names: Sequence[str], width: int) -> str:
    """Join as many names as fit in `width`, at least one, and count the others."""
    shown = max((size for size in range(1, len(names) + 1) if len(", ".join(names[:size])) <= width), default=1)
    return first_few(names, shown)
