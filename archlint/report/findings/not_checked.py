"""What a run could not check, by component: in one line, or in full."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice

from msgspec.structs import replace

from archlint.common.phrases import listed, listed_names
from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.results import MissingFields, Report
from archlint.knowledge.subjects import subjects_by_field
from archlint.manifest.field_paths import item_of
from archlint.report.style import wrapped
lazy from archlint.engine.findings.listed_edits import ListedEdit
lazy from archlint.manifest.text.credentials import without_credentials

HEADING = "Not checked, because these fields are missing"
_SUBJECTS_NAMED = 3
_NAMES_OF_LIMITS = 2
_OF_PROVIDERS = ("capacity", "nodes", "replicas", "zones", "failover", "memory", "disk")
_NAMES_OF_A_SUBJECT = 3
_LINKS = ("calls", "publishes", "consumes")


def not_checked_line(report: Report) -> str:
    """Return a line that starts like "Not checked: backups ('db'), capacity ('web').", or ""."""
    report = _with_touched_fields(report)
    if not report.not_evaluated or report.summary.no_verdict:
        return ""
    if not report.missing_fields:
        return f"{_label(report)}: {_undecided_codes(report)} (not enough information)."
    return _sentence(_unchecked_subjects(report), report)


def not_checked_in_short(report: Report, columns: int) -> list[str]:
    """Return a wrapped sentence on unset fields, and on limits that are unknown or were not compared."""
    if report.summary.no_verdict:
        return []
    unchecked = _unchecked_subjects(_with_touched_fields(report))
    # Only the first few parts are shown, so the limits go right after the most important subject.
    parts = [*unchecked[:1], *_open_limits(report), *unchecked[1:]]
    return wrapped(_sentence(parts[:_SUBJECTS_NAMED], report), columns, "", "  ") if parts else []


def _with_touched_fields(report: Report) -> Report:
    """Return a change's report with only the missing fields of the components, flows and links that it edits."""
    if report.since is None:
        return report
    touched = set(map(_touched_part, report.since.edits))
    entries = []
    for entry in report.missing_fields:
        of_edits = (field for field in entry.fields if (entry.system, entry.owner, _link_in(field)) in touched)
        if fields := tuple(filter(_has_subject, of_edits)):
            entries.append(replace(entry, fields=fields))
    return replace(report, missing_fields=entries, not_evaluated=report.not_evaluated if entries else ())


def _has_subject(field: str) -> bool:
    """Return whether the field belongs to a subject, such as "backups", that the summary line can name."""
    return field.removeprefix(f"{_link_in(field)}.") in subjects_by_field()


def _touched_part(edit: ListedEdit) -> tuple[str, str, str]:
    """Return (system, component or flow, link) for an edit. The link is a step such as `calls[db]`, or ""."""
    link = _link_in(edit.path)
    # A link's edit belongs to its component: `api` in `services.api.calls[db]`.
    owner = route_steps(edit.path)[1] if link else edit.owner
    return edit.system, owner, link


def _link_in(route: str) -> str:
    """Return the link that a route leads through, such as `calls[db]`, or ""."""
    link = item_of(route, _LINKS)
    return link.step if link else ""


def _sentence(parts: Sequence[str], report: Report) -> str:
    return f"{_label(report)}: {', '.join(parts)}. `--show-unknown` lists all."


def _label(report: Report) -> str:
    # In the gate, a line that starts with "Not checked" names changed files, which make the verdict "Incomplete".
    return "Not checked" if report.since is None else "Missing information. Not checked"


def _unchecked_subjects(report: Report) -> list[str]:
    """Return phrases for what checks could not evaluate, the most important first."""
    if not report.not_evaluated:
        return []
    if not report.missing_fields:
        return [f"{_undecided_codes(report)} (not enough information)"]
    entries = _fields_by_owner(list(map(_without_managed_sizes, report.missing_fields)))
    return list(islice(_subject_phrases(entries), _SUBJECTS_NAMED)) or ["some details that aren't declared"]


def _undecided_codes(report: Report) -> str:
    return ", ".join(sorted({group.code for group in report.not_evaluated}))


def _open_limits(report: Report) -> Iterator[str]:
    """Yield a phrase for the limits that no check compares with the load, and one for those that are not known."""
    # The limits of an unchanged system do not concern a change.
    if report.since is not None:
        return
    if report.uncompared_ceilings:
        yield listed(report.uncompared_ceilings, most=_NAMES_OF_LIMITS)
    if report.unknown_limits:
        names = [entry.component for entry in report.unknown_limits]
        yield f"technology limits ({listed_names(names, most=_NAMES_OF_LIMITS)})"


def _without_managed_sizes(entry: MissingFields) -> MissingFields:
    """Return the entry without the fields that a provider decides, such as the capacity of a CDN."""
    if not entry.is_managed:
        return entry
    return replace(entry, fields=tuple(field for field in entry.fields if not field.startswith(_OF_PROVIDERS)))


def _subject_phrases(entries: Iterable[MissingFields]) -> Iterator[str]:
    """Yield a phrase such as `capacity ('web', 'api')` for each subject, the most important first."""
    named: set[str] = set()
    for subject, names in _group_by_subject(entries):
        # Show each name once, or one datastore's read and write capacity would crowd out other subjects.
        shown = [name for name in dict.fromkeys(names) if name not in named][:_NAMES_OF_A_SUBJECT]
        named.update(shown)
        if shown:
            yield f"{subject} ({', '.join(shown)})"


def missing_field_lines(report: Report) -> list[str]:
    """Return a line for each component, with its missing fields."""
    lines = []
    for entry in _fields_by_owner(report.missing_fields):
        quoted = ", ".join(f"`{field}`" for field in entry.fields)
        lines.append(f"{entry.owner}: {quoted}")
    return lines


def _fields_by_owner(missing: Sequence[MissingFields]) -> Iterator[MissingFields]:
    """Yield one entry to print for each owner: components first, then flows and systems."""
    # A cached report repeats an owner for each system whose checks need its fields.
    fields_by_owner: defaultdict[tuple[str, str, str], list[str]] = defaultdict(list)
    for entry in missing:
        fields_by_owner[entry.system, entry.kind, entry.name] += entry.fields
    has_several_systems = len({entry.system for entry in missing}) > 1
    for (system, kind, name), fields in sorted(fields_by_owner.items()):
        # The system goes in front of the whole label: `shop/web`, or `shop/flow buy`.
        is_component = not kind
        if has_several_systems and is_component:
            name = f"{system}/{name}"
        elif has_several_systems and kind != "system":
            kind = f"{system}/{kind}"
        # Redact each text separately, or the words after a component named `auth` would look like a secret.
        yield MissingFields(system, without_credentials(name), outermost(map(without_credentials, fields)), kind=kind)


def outermost(fields: Iterable[str]) -> tuple[str, ...]:
    """Return each field once, sorted, without fields inside another: `queue` covers `queue.depth`."""
    outer: list[str] = []
    for field in sorted(set(fields)):
        if not (outer and field.startswith(f"{outer[-1]}.")):
            outer.append(field)
    return tuple(outer)


def _group_by_subject(entries: Iterable[MissingFields]) -> list[tuple[str, list[str]]]:
    """Return each subject, such as capacity, with a component or call for each of its missing fields.

    The most important subject comes first.
    """
    subjects = subjects_by_field()
    names: dict[str, list[str]] = {subject: [] for subject in subjects.values()}
    for entry in entries:
        for route in entry.fields:
            name, field = _holder_and_field(entry, route)
            if field in subjects:
                names[subjects[field]].append(name)
    return [(subject, holders) for subject, holders in names.items() if holders]


def _holder_and_field(entry: MissingFields, route: str) -> tuple[str, str]:
    """Return the component or call that has a field, such as `api -> db`, and the name of the field."""
    link = item_of(route, _LINKS)
    if link is None or not route.startswith(link.step):
        return entry.quoted_owner, route
    if link.list_key == "consumes":
        return entry.quoted_owner, link.below
    return f"{entry.owner} -> {link.name}", link.below
