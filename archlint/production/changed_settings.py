"""Finds the deployment settings of a component that differ between two revisions, and the fields they bear on."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Sequence
from functools import cache, cached_property

from msgspec import Struct

from archlint.common.records import compare_without
from archlint.knowledge.parsing import rows_of
from archlint.production.changes import Revisions
from archlint.production.embedded_settings import embedded_edits
from archlint.production.identity import Address
from archlint.production.inputs import Inputs
from archlint.production.model import Production
from archlint.production.objects import Object
from archlint.production.parts import Origin, Part
from archlint.production.resources import Resource
from archlint.production.safeguards import path_of, type_of
from archlint.production.value_edits import ValueEdit, edits_below
from archlint.production.values import Link, plain

_Thing = Object | Resource | Inputs
_CHANGES_WITH_EACH_RELEASE = re.compile(r"[._](image|tag|version|checksum\w*|chart)$")
"""These change with every release."""
_HEALTH_CHECK_FIELD = "health_check"


@compare_without("origin")
class Setting(Struct, frozen=True):
    """A single value in a deployment file. `path` is in dotted snake case."""

    path: str
    value: str
    origin: Origin

    def has_word(self, pattern: str) -> bool:
        """Return whether the pattern matches whole words of the path, which dots and underscores separate."""
        return re.search(f"(?<![^._])({pattern})(?![^._])", self.path) is not None

    def bears_on(self, keys: Sequence[str]) -> bool:
        """Return whether the setting may affect the manifest field at the path `keys`."""
        # A probe's timeout or retries affect only the health check, not the component's other timeouts and retries.
        if self.has_word(_related_words((_HEALTH_CHECK_FIELD,))):
            return keys[0] == _HEALTH_CHECK_FIELD
        return self.has_word(_related_words(keys)) and not _CHANGES_WITH_EACH_RELEASE.search(self.path)


class ChangedSettings:
    """The settings that differ between the revisions. The things at the `independent` addresses configure no others."""

    def __init__(self, revisions: Revisions, independent: Container[Address]) -> None:
        self._revisions = revisions
        self._independent = independent

    def of_component(self, name: str, address: Address | None) -> Iterator[Setting]:
        """Yield the changed settings of the component, and of what belongs to it, such as a ConfigMap or backup job.

        Something belongs to the component if either mentions the other's name, unless it is marked as independent.
        """
        component_versions = [
            thing for versions in self._versions for thing in versions if thing and thing.address == address
        ]
        component_names = {name, *(own_name for thing in component_versions for own_name in _names_of(thing))}
        component_text = " ".join(map(_text_of, component_versions))

        for before, after in self._changed:
            thing = after or before
            assert thing is not None
            changed_text = f"{_text_of(before)} {_text_of(after)}"
            if thing.address == address:
                yield from _edited_settings(before, after)
            elif thing.address in self._independent:
                continue
            elif _mentions(changed_text, component_names) or _mentions(component_text, _names_of(thing)):
                # Prefix its settings with its type and name, which show its purpose, as in a CronJob named "backup".
                prefix = type_of(thing.address), thing.address.name
                yield from _edited_settings(before, after, prefix)

    def of_environment(self, old_name: str, name: str) -> list[Setting]:
        """Return the changed variables of a drafted component, whichever file they come from."""
        old = _variables(self._revisions.before, old_name)
        new = _variables(self._revisions.after, name)
        unchanged = set(old).intersection(new)
        return [setting for setting in (*new, *old) if setting not in unchanged]

    @cached_property
    def _versions(self) -> list[tuple[_Thing | None, _Thing | None]]:
        """Return (base, head) for each object and resource, and for the inputs of charts and modules not rendered."""
        unrendered = ((old, new) for old, new in self._revisions.kept_inputs if not new.is_rendered)
        return [*((change.before, change.after) for change in self._revisions.changes), *unrendered]

    @cached_property
    def _changed(self) -> list[tuple[_Thing | None, _Thing | None]]:
        return [(old, new) for old, new in self._versions if not (old and new) or _body(old).value != _body(new).value]


def _variables(production: Production, component: str) -> list[Setting]:
    programs = (program for program in production.programs if program.component == component)
    variables = (variable for program in programs for variable in program.environment.variables.items())
    return [Setting(path_of([name]), value.text, value.origin) for name, value in variables]


def _edited_settings(before: _Thing | None, after: _Thing | None, prefix: tuple[str, ...] = ()) -> Iterator[Setting]:
    """Yield each single value that differs, including the flags of commands and the lines of embedded files."""
    for edit in edits_below(_whole_edit(before, after, prefix)):
        settings = [] if edit.is_item else list(embedded_edits(edit))
        if edit.is_single and not edit.after.is_list and plain(edit.before) != plain(edit.after):
            settings.append(edit)
        for setting in settings:
            part = setting.after or setting.before
            yield Setting(path_of(setting.keys), str(plain(part)), part.origin)


def _whole_edit(before: _Thing | None, after: _Thing | None, keys: tuple[str, ...] = ()) -> ValueEdit:
    """Return the edit of a whole thing. A revision that doesn't have it gets an absent value."""
    thing = after or before
    assert thing is not None
    absent = _body(thing).with_value(None)
    old_body = _body(before) if before else absent
    new_body = _body(after) if after else absent
    return ValueEdit(old_body, new_body, keys=keys, path=keys)


def _body(thing: _Thing) -> Part:
    if isinstance(thing, Resource):
        return thing.body.part
    return thing.values if isinstance(thing, Inputs) else thing.part


def _names_of(thing: _Thing) -> set[str]:
    """Return the names by which other things refer to this one."""
    names = (thing.id, thing.physical) if isinstance(thing, Resource) else (thing.address.name,)
    return set(filter(None, names))


def _text_of(thing: _Thing | None) -> str:
    """Return the thing's name and all its values. Its namespace is left out, because its neighbours share that."""
    if thing is None:
        return ""
    parts = (edit.after for edit in edits_below(_whole_edit(None, thing)) if edit.keys[-1:] != ("namespace",))
    texts = (part.value.text if isinstance(part.value, Link) else part.text() for part in parts)
    return " ".join(filter(None, (thing.address.name, *texts)))


def _mentions(text: str, names: set[str]) -> bool:
    return any(re.search(f"(?<![A-Za-z0-9]){re.escape(name)}(?![A-Za-z0-9])", text) for name in names)


def _related_words(keys: Sequence[str]) -> str:
    """Return a regex for the setting names related to a manifest field, by its longest prefix in the table."""
    patterns = _patterns_by_field()
    fields = (".".join(keys[:length]) for length in range(len(keys), 0, -1))
    return next((patterns[name] for name in fields if name in patterns), re.escape(path_of(keys[:1])))


@cache
def _patterns_by_field() -> dict[str, str]:
    return {name: pattern for names, pattern in rows_of("related_settings.tsv") for name in names.split()}
