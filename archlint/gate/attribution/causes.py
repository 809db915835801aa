"""Finds the changed values that a new finding follows from, each with its place and its old value."""

from __future__ import annotations

import re
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from functools import cached_property, partial
from itertools import islice

from msgspec.structs import replace

from archlint.common.phrases import common_prefix_length
from archlint.engine.findings.fingerprint import COMPONENT, Route, route_steps
from archlint.engine.findings.listed_edits import WrittenEdit
from archlint.engine.findings.results import DIFFERENT, THERE, Edit, ReportedFinding
from archlint.gate.attribution.edit_words import (
    PublicValues,
    added_section,
    edit_of_field,
    edit_of_flag,
    edit_of_key,
    is_in_new_object,
)
from archlint.gate.diff.changed_values import ChangedValue, starts_next_block, values_by_line
from archlint.gate.diff.fields import SETTINGS, ChangedField, line_of_deletion, overlap, single_values
from archlint.gate.diff.line_values import HEADING, assignments_on
from archlint.gate.diff.lines import ChangedFile, safe_to_show
from archlint.manifest.text.credentials import names_a_secret
lazy from archlint.gate.attribution.file_trials import FileTrials, texts_without
lazy from archlint.gate.attribution.line_reverts import Revert, reverted_text, reverts_on_line
lazy from archlint.gate.attribution.revealed_values import RevealedValues
lazy from archlint.gate.attribution.reverting import RevertTrials
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.production.naming import name_address

_MAX_SHOWN = 3
_MAX_TRIED = 50
_MAX_CANDIDATES = 500
_TARGET_KEYS = ("to", "on")
"""These keys say nothing alone, so an edit is named after the whole link."""


class CauseFinder:
    """The edits of one system. `file` returns a ChangedFile by name; `changed` are the changed files that were read."""

    def __init__(
        self,
        pair: SystemPair,
        diff: Callable[[SystemPair], list[ChangedField]],
        file: Callable[[str], ChangedFile],
        changed: Sequence[str],
        reverting: RevertTrials,
        file_trials: Callable[[], FileTrials],
    ) -> None:
        self._file_trials = file_trials
        self._pair = pair
        self._diff = diff
        self._file = file
        self._changed = changed
        self._public = PublicValues(pair)
        self.reverting = reverting

    @cached_property
    def fields(self) -> dict[Route, ChangedField]:
        """Return the fields of the system that differ between the revisions, by their head route."""
        return single_values(self._pair, self.differences)

    @cached_property
    def differences(self) -> list[ChangedField]:
        return self._diff(self._pair)

    @cached_property
    def _replaced_mappings(self) -> dict[Route, str]:
        """Return the text of each manifest mapping that is replaced by a single value such as `none`, by route."""
        texts = {}
        for change in self.differences:
            base = change.base
            if not base or not change.head:
                continue
            if base.is_mapping and not base.snapshot.is_drafted(base.path):
                texts[change.route] = base.text
        return texts

    @cached_property
    def _routes_by_edit(self) -> dict[Edit, list[Route]]:
        """Return each edit with the routes of the fields that it changes."""
        routes: dict[Edit, list[Route]] = {}
        for route, field in self.fields.items():
            if edit := self._edit_for_field(field):
                routes.setdefault(edit, []).append(route)
        return routes

    def touches(self, route: Route) -> bool:
        """Return whether any edit changes a field at, below or above the route."""
        return bool(self._edits_at_routes([route]))

    def writes_field_of(self, component: str, apart_from: Container[str]) -> bool:
        """Return whether an added or edited line sets a field of `component`, and none of those in `apart_from`."""
        for edit, routes in self._routes_by_edit.items():
            is_written = edit.line in self._file(edit.file).replaced
            has_value = any(route[1:2] == (component,) and self.fields[route].head for route in routes)
            if is_written and has_value and not self._line_changes_any_of(edit, apart_from):
                return True
        return False

    def _line_changes_any_of(self, edit: Edit, components: Container[str]) -> bool:
        """Return whether the edit's line changes a field of one of these components."""
        for other, routes in self._routes_by_edit.items():
            if (other.file, other.line) != (edit.file, edit.line):
                continue
            edited_components = (route[1] for route in routes if len(route) > 1)
            if any(name in components for name in edited_components):
                return True
        return False

    def to_show(self, finding: ReportedFinding, *, is_of_change: bool) -> tuple[Edit, ...]:
        """Return the edits to show as a finding's causes. Show none rather than one that may be unrelated."""
        return self._in_words(self._likeliest_edits(finding, is_of_change=is_of_change), finding)

    def proven_causes(self, finding: ReportedFinding) -> tuple[Edit, ...]:
        """Return the displayable edits whose rollback removes or eases the finding, which may be in another system."""
        edits = islice(self._routes_by_edit, _MAX_TRIED)
        causes = [edit for edit in edits if self._are_cause([edit], finding)]
        return self._shown(causes or (self._joint_causes(finding) if self._routes_by_edit else []), finding)

    def at_routes(self, routes: Sequence[Route], finding: ReportedFinding) -> tuple[Edit, ...]:
        """Return the displayable edits at, below or above these routes."""
        return self._shown(self._edits_at_routes(routes), finding)

    def _shown(self, causes: Sequence[Edit], finding: ReportedFinding) -> tuple[Edit, ...]:
        """Return the first causes, each on a line that the change has written if that can be found."""
        edits = tuple(self._first_lines(causes))
        if edits and not any(self._file(edit.file).is_changed(edit.line) for edit in edits):
            edits = self._guess_edits_from_lines(finding, edits) or edits
        return self._in_words(edits, finding)

    def _in_words(self, edits: Sequence[Edit], finding: ReportedFinding) -> tuple[Edit, ...]:
        distinct = (edit for edit in edits if not self._only_lost_its_line(edit, edits))
        return tuple(self._with_causing_keys(edit, finding) for edit in self._described(distinct, finding))

    def _only_lost_its_line(self, edit: Edit, edits: Iterable[Edit]) -> bool:
        """Return whether an edit's key moved to the line of another edit, as when a flow mapping is spread out."""
        if edit.file not in self._changed:
            return False
        file = self._file(edit.file)
        values = values_by_line(file)
        others = (other.line for other in edits if other.file == edit.file and other.line in values)
        return edit.line not in values and any(file.share_hunk(edit.line, line) for line in others)

    def _with_causing_keys(self, edit: Edit, finding: ReportedFinding) -> Edit:
        """If a line of a deployment file has several edits, return those whose revert ends the finding, or else all."""
        if edit.file not in self._changed or finding.is_removed or self._pair.is_added(finding.component):
            return edit
        file = self._file(edit.file)
        values = values_by_line(file).get(edit.line, [])
        # Reverting a key of a new object may only make that invalid.
        values = [value for value in values if not is_in_new_object(edit.file, value)]
        reverts = reverts_on_line(values) if _may_have_several_edits(values, file, edit.line) else []
        if len(reverts) < 2:
            return edit
        # If one of several reverts is enough, name the key that sets the finding's field.
        column = _column_on(edit, finding)
        reverts.sort(key=lambda revert: (revert.value.column != column, revert.value.key != edit.name))
        needed = self._file_trials().needed_reverts(
            finding, reverts, lambda chosen: {file.name: reverted_text(file, chosen)}
        )
        if needed == []:
            return edit  # it is about something else, such as a removed line below
        edits = (self._edit_of_revert(file.name, revert, finding) for revert in needed or reverts)
        first, *others = {edit.written.subject: edit for edit in edits}.values()
        return replace(first, same_line=tuple(others))

    def _edit_of_revert(self, file: str, revert: Revert, finding: ReportedFinding) -> Edit:
        value = revert.value
        edit = self._describe_change(file, value, _printed_by(finding))
        details = self._edit_of_value(file, value, finding)
        flag = revert.flag
        is_in_text = flag is not None and flag.name != value.key and not value.is_secret
        if flag and is_in_text and (of_flag := edit_of_flag(details, flag, self._public)):
            details = of_flag
            placeholder = DIFFERENT if flag.head else THERE
            edit = Edit(file, value.line, flag.name, (details.before or placeholder) if flag.base else "")
        return replace(edit, full_name=details.full_key, details=details)

    def _described(self, edits: Iterable[Edit], finding: ReportedFinding) -> tuple[Edit, ...]:
        """Return the edits as reports name them: by the key that they replace, if any, and with their full path."""
        return tuple(
            replace(
                self._with_details(self._with_replaced_value(edit), finding),
                same_line=self._described(edit.same_line, finding),
            )
            for edit in edits
        )

    def _first_lines(self, causes: Sequence[Edit]) -> list[Edit]:
        """Return the first cause on each of the first lines. In a manifest, it has the others of its line."""
        edits = []
        for edit in self._one_per_line(causes)[:_MAX_SHOWN]:
            on_line = (other for other in causes if (other.file, other.line) == (edit.file, edit.line))
            # One key of a deployment file may set several fields, so `_with_causing_keys` finds those.
            others = () if edit.file in self._changed else tuple(other for other in on_line if other != edit)
            edits.append(replace(edit, same_line=others))
        return edits

    def _with_details(self, edit: Edit, finding: ReportedFinding) -> Edit:
        """Return the edit with what its author wrote: a field of a manifest, or a key of a deployment file."""
        field = self._nearest_field(edit, finding)
        is_in_manifest = field is not None and not field.either.snapshot.is_drafted(field.either.path)
        if not is_in_manifest and (details := self._edit_of_key(edit, field, finding)):
            # The old value of a field may differ from that of its key, which may even be new.
            has_value_of_key = edit.before in ("", THERE, DIFFERENT, details.before)
            named = (
                replace(edit, full_name=details.full_key) if has_value_of_key else self._with_full_name(edit, finding)
            )
            return replace(named, details=details)
        named = self._with_full_name(edit, finding)
        if field is None:
            return named
        has_harmless = partial(self._has_harmless, field, finding)
        details = edit_of_field(edit.file, edit.line, field, list(self.fields.values()), has_harmless)
        return replace(named, details=details)

    def _has_harmless(self, field: ChangedField, finding: ReportedFinding, related: Sequence[ChangedField]) -> bool:
        """Return whether the finding follows from `field`, and not from all of the related fields."""
        is_cause = partial(self.reverting.is_cause, finding=finding)
        if is_cause([field]) is None:  # as for a finding on the edit itself
            return route_steps(finding.path) == field.route
        causes = [other for other in related if is_cause([other]) is not False]
        return field in causes and len(causes) < len(related) and self.reverting.is_enough(causes, related, finding)

    def _nearest_field(self, edit: Edit, finding: ReportedFinding) -> ChangedField | None:
        """Return the field nearest to the finding that the edit changes, or else that its line in a manifest does."""
        routes = self._routes_by_edit.get(edit, [])
        if not routes and edit.file not in self._changed:
            on_line = (other for other in self._routes_by_edit if (other.file, other.line) == (edit.file, edit.line))
            routes = [route for other in on_line for route in self._routes_by_edit[other]]
        if not routes:
            return None
        return self.fields[max(routes, key=partial(common_prefix_length, route_steps(finding.path)))]

    def _edit_of_key(self, edit: Edit, field: ChangedField | None, finding: ReportedFinding) -> WrittenEdit | None:
        """Return the edit by the key on its line, or None if no key there is known to be the edited one."""
        printed = _printed_by(finding)
        values = values_by_line(self._file(edit.file)).get(edit.line, [])
        named = [value for value in values if self._describe_change(edit.file, value, printed).name == edit.name]
        # An edit that is named after its field may be any key on the line. One that has an old value fits best.
        column = _column_on(edit, finding)
        candidates = named or sorted(
            values if field else (), key=lambda value: (value.key == HEADING, not value.base, value.column != column)
        )
        if not candidates:
            return None
        value = candidates[0]
        if field is not None and field.either.is_whole and field.base is None and value.base is None:
            return added_section(edit.file, value)
        if not named and candidates[1:] and value.column != column and is_in_new_object(edit.file, value):
            return None  # an object on one line has many new keys
        details = self._edit_of_value(edit.file, value, finding)
        if field and field.base and self._is_rewritten_elsewhere(field, edit.file, details):
            return replace(details, kind="changed", before=safe_to_show(value.key, field.base.text))
        return details

    def _is_rewritten_elsewhere(self, field: ChangedField, file: str, key: WrittenEdit) -> bool:
        """Return whether a new key has the field's value, and the old one is deleted from another file."""
        if key.kind != "added" or field.head is None or key.after != field.head.text:
            return False
        deletion = line_of_deletion(field, self._file)
        return deletion is not None and deletion[0] != file

    def _edit_of_value(self, file: str, value: ChangedValue, finding: ReportedFinding) -> WrittenEdit:
        printed = _printed_by(finding) | self._changed_texts
        before = self._public.before(value, printed)
        details = edit_of_key(file, value, before, self._public.after(value, printed), self._pair.head)
        has_old_component = bool(finding.component) and not self._pair.is_added(finding.component)
        return replace(
            details,
            is_override=details.kind == "added" and has_old_component and not is_in_new_object(file, value),
        )

    @cached_property
    def _changed_texts(self) -> set[str]:
        """Return the old and new values of the changed fields. Unlike a setting, a field never holds a secret."""
        fields = (field for field in self.fields.values() if SETTINGS not in field.route)
        return {side.text for field in fields for side in (field.base, field.head) if side}

    def _with_full_name(self, edit: Edit, finding: ReportedFinding) -> Edit:
        """Return the edit with the path of its field. If it sets several, take the one nearest to the finding."""
        if edit not in self._routes_by_edit:
            return edit
        finding_route = route_steps(finding.path)
        nearest_route = max(self._routes_by_edit[edit], key=partial(common_prefix_length, finding_route))
        field_name = _dotted(nearest_route)
        is_manifest_key = edit.name in nearest_route
        if is_manifest_key:  # `timeout` becomes `web.calls.bank.timeout`
            route_to_key = nearest_route[: nearest_route.index(edit.name) + 1]
            return replace(edit, full_name=_dotted(route_to_key))
        if edit.name == field_name:
            return edit
        # The name is a deployment file's key. "replicaCount was 3" is clear, but a new key needs its field beside it.
        if edit.before:
            return edit
        return replace(edit, full_name=f"{field_name} ({edit.name})")

    def _with_replaced_value(self, edit: Edit) -> Edit:
        """If the edit adds a key in place of another, describe it by the removed one: `minAvailable was 1`."""
        file = self._file(edit.file)
        base_lines = file.replaced.get(edit.line)
        is_added_key = not edit.before
        if not is_added_key or not base_lines:
            return edit
        deletion_lines = dict.fromkeys(file.deleted[line] for line in base_lines)
        removed = [
            value for line in deletion_lines for value in values_by_line(file).get(line, ()) if value.head is None
        ]
        added = next((value.source for value in values_by_line(file).get(edit.line, ()) if value.base is None), None)
        removed = [value for value in removed if not starts_next_block(added, value.source)]
        removed_values = [value for value in removed if value.key != HEADING]
        removed_blocks = [value for value in removed if value.key == HEADING]
        if len({value.key for value in removed_values}) == 1:  # a list has a value for each item
            replaced = removed_values[0]
        elif removed_blocks:
            replaced = removed_blocks[0]
        else:
            return edit

        if replaced.key in _TARGET_KEYS:  # `to` or `on` alone would tell the reader nothing
            return edit
        has_only_moved = (edit.file, replaced) not in self._changed_values
        if has_only_moved:
            return edit
        return replace(self._describe_change(edit.file, replaced), line=edit.line)

    def _likeliest_edits(self, finding: ReportedFinding, *, is_of_change: bool) -> tuple[Edit, ...]:
        """Return the few edits that most likely caused the finding, or () if none can be told.

        `is_of_change` means that the finding is about an edit itself, so it already points at the edited line.
        """
        if finding.is_removed:
            line = self._file(finding.file).deleted.get(finding.place.line)
            if line:
                return (_removal(finding, line),)
            return self._guess_edits_from_lines(finding, ())
        place = (finding.file, finding.place.line)
        if is_of_change:
            edits = list(self._edits_on_lines([place], _printed_by(finding)))[:1]
        else:
            edits = self._first_lines(self._without_bystanders(self._causes(finding), finding))
        places = [(edit.file, edit.line) for edit in edits] or [place]
        if any(map(self._is_one_of_several_inputs, edits)) and (tested := self._tested_edits(finding, (), edits)):
            return tested
        if any(self._file(name).is_changed(line) for name, line in places):
            return tuple(edits)
        # None of these lines changed, so the value is computed from an edit elsewhere.
        return self._guess_edits_from_lines(finding, edits) or tuple(edit for edit in edits if edit.before)

    def _is_one_of_several_inputs(self, edit: Edit) -> bool:
        """Return whether the edit's field is read from a text that a template builds. Its line is only one input."""
        draft = self._pair.head_draft
        values = (self.fields[route].head for route in self._routes_by_edit.get(edit, ()))
        origins = (draft.origin(value.path) for value in values if draft and value)
        return any(origin is not None and origin.composed_at is not None for origin in origins)

    def _without_bystanders(self, causes: list[Edit], finding: ReportedFinding) -> list[Edit]:
        """If none of the edits near a finding ends it alone, return those that do so together."""
        if len(causes) < 2 or finding.address is not None or self._pair.is_added(finding.component):
            return causes
        are_only_near = all(
            edit in self._routes_by_edit and self._are_cause([edit], finding) is False for edit in causes
        )
        return (self._joint_causes(finding) if are_only_near else []) or causes

    def suspects(self, finding: ReportedFinding) -> list[Edit]:
        """Return the finding's causes, or else all edits of its component, or else its line.

        The result is never empty, so that doubt does not excuse a finding.
        """
        edits = self._causes(finding) or self._edits_at_routes([(COMPONENT, finding.component.partition("/")[0])])
        return edits or [Edit(finding.file, finding.place.line, name="", before="")]

    def follows_only_from(self, finding: ReportedFinding, fits: Callable[[ChangedField], bool]) -> bool:
        """Return whether each edit that may cause the finding changes a field that `fits`."""
        routes_by_suspect = (self._routes_by_edit.get(edit, ()) for edit in self.suspects(finding))
        return all(any(fits(self.fields[route]) for route in routes) for routes in routes_by_suspect)

    def only_become_known(self, finding: ReportedFinding) -> bool:
        """Return whether all edits behind the finding only spell out values that the base couldn't resolve.

        An example is `replicas: ${COUNT}` becoming `replicas: 1`.
        """
        return all(map(self._was_unknown, self.suspects(finding)))

    def _was_unknown(self, edit: Edit) -> bool:
        """Return whether the edit only reveals values that the base revision did not know."""
        if edit not in self._routes_by_edit:
            # The edit changes no manifest field, so only its line can be compared.
            return self._revealed_values.hid_line(edit.file, edit.line)
        fields = [self.fields[route] for route in self._routes_by_edit[edit]]
        set_fields = [field for field in fields if field.head]
        return bool(set_fields) and all(map(self.was_hidden, set_fields))

    def was_hidden(self, field: ChangedField) -> bool:
        """Return whether a variable or a function hid this field's new value in the base revision."""
        draft = self._pair.head_draft
        if draft is None or field.head is None or (origin := draft.origin(field.head.path)) is None:
            return False
        if field.base is not None and not field.base.is_known:
            return True
        return self._revealed_values.hid(origin, field.head.text, was_set=field.base is not None)

    @cached_property
    def _revealed_values(self) -> RevealedValues:
        """Return the look-up of the values that were hidden in the base revision."""
        assert self._pair.revisions is not None
        return RevealedValues(self._pair.revisions, self._file)

    def _causes(self, finding: ReportedFinding) -> list[Edit]:
        """Return the edits without which the finding is gone or milder.

        If that cannot be tried, return the edits at its fields and lines.
        """
        places = [(finding.file, finding.place.line), *((other.file, other.place.line) for other in finding.related)]
        # A finding on a new component is caused by adding it, so no trial is needed.
        if self._pair.is_added(finding.component) and (added := self._edits_at_routes([route_steps(finding.path)])):
            return [*added, *(edit for edit in self._edits_on_lines(places[:1]) if edit.before)]

        nearby = self._nearby_edits(finding, places)
        is_on_deployed_object = finding.address is not None
        if is_on_deployed_object:  # a trial only reverts manifest fields, which its check doesn't read
            return list(self._edits_on_lines(places)) or nearby
        # If an existing finding now affects more flows, suspect the edited links first.
        if link_routes := self.reverting.routes_to_newly_affected(finding):
            link_edits = [edit for edit, routes in self._routes_by_edit.items() if link_routes.intersection(routes)]
            nearby = link_edits or nearby

        if len(nearby) == len(self._routes_by_edit) == 1:  # the change's only edit needs no trial
            return nearby
        causes = list(self._causes_by_reverting(finding, nearby))
        return causes or nearby or list(self._edits_on_lines(places[:1])) or self._joint_causes(finding)

    def _nearby_edits(self, finding: ReportedFinding, places: Container[tuple[str, int]]) -> list[Edit]:
        """Return the edits of the fields that the finding names, then the other edits at these (file, line) places."""
        named_fields = (
            finding.path,
            *(row.path for row in finding.clears_when),
            *(route for route, _ in finding.origins),
        )
        # A route of two steps is a whole component, which would match all of its edits.
        at_fields = self._edits_at_routes([route for route in map(route_steps, named_fields) if len(route) > 2])
        on_lines = [edit for edit in self._routes_by_edit if (edit.file, edit.line) in places and edit not in at_fields]
        return at_fields + on_lines

    def _causes_by_reverting(self, finding: ReportedFinding, nearby: Sequence[Edit]) -> Iterator[Edit]:
        """Yield each edit whose rollback removes or eases the finding. If that cannot be tried, trust nearby edits."""
        for edit in dict.fromkeys((*nearby, *islice(self._routes_by_edit, _MAX_TRIED))):
            is_cause = self._are_cause([edit], finding)
            if is_cause or (is_cause is None and (edit in nearby or len(self._routes_by_edit) == 1)):
                yield edit

    def _joint_causes(self, finding: ReportedFinding) -> list[Edit]:
        """Return the smallest set of edits that must be rolled back together to remove or ease the finding, or [].

        Each of them alone is enough to cause it, so no single rollback shows it: `multi_az` sets both the nodes and
        the SLA.
        """
        causes = list(self._routes_by_edit)
        if len(causes) > _MAX_TRIED or not self._are_cause(causes, finding):
            return []
        for edit in self._routes_by_edit:
            others = [other for other in causes if other != edit]
            is_enough = self._are_cause(others, finding)
            if is_enough is None:
                return []
            if is_enough:
                causes = others
        return causes

    def _are_cause(self, edits: Sequence[Edit], finding: ReportedFinding) -> bool | None:
        """Return whether rolling back these edits removes or eases the finding; None if that cannot be tried."""
        fields = [self.fields[route] for edit in edits for route in self._routes_by_edit[edit]]
        return self.reverting.is_cause(fields, finding)

    def _edits_at_routes(self, wanted_routes: Sequence[Route]) -> list[Edit]:
        """Return the edits that change a field at, below or above one of these routes."""
        return [
            edit
            for edit, routes in self._routes_by_edit.items()
            if any(overlap(route, other) for route in routes for other in wanted_routes)
        ]

    def _guess_edits_from_lines(self, finding: ReportedFinding, derived: Sequence[Edit]) -> tuple[Edit, ...]:
        """Return the changed lines that most likely caused a finding whose value is computed, or ().

        `derived` are edits of computed values, whose own lines are unchanged. Try in this order: a line that had one of
        their old values, a line with a name from the finding, the only changed line in the finding's block, and the
        only changed line at all. If that gives no line of the finding's file, test which lines matter.
        """
        values = self._changed_values
        edits = self._guess_among(values, finding, derived)
        if edits and all(edit.file == finding.file for edit in edits):
            return edits
        tested = self._tested_edits(finding, derived, edits)
        if tested is not None:
            return tested
        # A whole file matches any name, so that is no evidence if there are others.
        edited = [(name, value) for name, value in values if self._file(name).base and self._file(name).head]
        return self._guess_among(edited, finding, derived) if len(self._changed) > 1 else edits

    def _tested_edits(
        self, finding: ReportedFinding, derived: Sequence[Edit], guessed: Sequence[Edit]
    ) -> tuple[Edit, ...] | None:
        """Return the edits of the hunks whose revert ends or eases the finding, or None if that isn't tested."""
        hunks = [hunk for name in self._changed for hunk in self._file(name).revertible_hunks]
        if not hunks or (len(hunks) == 1 and not self._has_edited_manifest):
            return None
        hunks.sort(key=lambda hunk: not any(hunk.has(edit.file, edit.line) for edit in guessed))
        needed = self._file_trials().needed_reverts(finding, hunks, partial(texts_without, file=self._file))
        if needed is None:
            return None
        values = self._changed_values
        by_hunk = ([(name, value) for name, value in values if hunk.has(name, value.line)] for hunk in needed)
        return tuple(edit for in_hunk in filter(None, by_hunk) for edit in self._edits_of(in_hunk, finding, derived))

    def _edits_of(
        self, in_hunk: Sequence[tuple[str, ChangedValue]], finding: ReportedFinding, derived: Sequence[Edit]
    ) -> tuple[Edit, ...]:
        """Return the edits that stand for a hunk which is known to cause the finding."""
        first = self._edit_for_value(*in_hunk[0], _printed_by(finding))
        return self._guess_among(in_hunk, finding, derived) or (first,)

    @property
    def _has_edited_manifest(self) -> bool:
        head = self._pair.head
        manifest = self._file(head.manifest.name) if head and head.is_written else None
        return manifest is not None and manifest.base != manifest.head

    def _guess_among(
        self, values: Sequence[tuple[str, ChangedValue]], finding: ReportedFinding, derived: Sequence[Edit]
    ) -> tuple[Edit, ...]:
        base_values = {edit.before for edit in derived}
        names = _names_in(finding)
        block = () if finding.is_removed or derived else self._file(finding.file).block_at(finding.place.line)
        had_value = ((file, value) for file, value in values if value.base and value.base in base_values)
        had_name = ((file, value) for file, value in values if value.base in names)
        has_name = ((file, value) for file, value in values if value.head in names)
        in_block = ((file, value) for file, value in values if file == finding.file and value.line in block)
        public = _printed_by(finding)
        # Each guess only counts if it matches no more than `limit` lines.
        for candidates, limit in ((had_value, 1), (had_name, _MAX_SHOWN), (has_name, 1), (in_block, 1), (values, 1)):
            edits = self._one_per_line(
                self._edit_for_value(file, value, public) for file, value in islice(candidates, _MAX_CANDIDATES)
            )
            if 0 < len(edits) <= limit:
                return tuple(edits)
        return ()

    @cached_property
    def _changed_values(self) -> list[tuple[str, ChangedValue]]:
        """Return the file and value of each changed value in the files that were read, except moved values."""
        return _values_without_moves(self._changed, self._file)

    def _edit_for_value(self, name: str, value: ChangedValue, public: Container[str]) -> Edit:
        """Return the edit for a changed value, or for the whole file if that is added or deleted."""
        file = self._file(name)
        if file.base and file.head:
            return self._describe_change(name, value, public)
        details = WrittenEdit(name, 1, "gone" if file.base else "added", owner="the file")
        return Edit(name, line=1, name="the file", before=THERE if file.base else "", details=details)

    def _one_per_line(self, edits: Iterable[Edit]) -> list[Edit]:
        """Return the first edit of each line. Prefer changed lines: a derived value is on an unchanged line."""
        first: dict[tuple[str, int], Edit] = {}
        for edit in edits:
            first.setdefault((edit.file, edit.line), edit)
        return [edit for edit in first.values() if self._file(edit.file).is_changed(edit.line)] or list(first.values())

    def _edits_on_lines(self, places: Iterable[tuple[str, int]], public: Container[str] = ()) -> Iterator[Edit]:
        """Yield the edits of the values on these lines, also of those that are no manifest field, like a port name."""
        for name, line in places:
            values = values_by_line(self._file(name)).get(line, ()) if self._file(name).base else ()
            edited_first = sorted(values, key=lambda value: value.base is None)
            yield from (self._describe_change(name, value, public) for value in edited_first if value.head is not None)

    def _describe_change(self, file: str, value: ChangedValue, public: Container[str] = ()) -> Edit:
        """Return the edit for a changed value, without anything that may be a secret.

        `public` are the names and values that the finding prints anyway.
        """
        name = value.key or value.head or value.base or ""
        if value.is_secret and name not in public:
            name = "a secret"  # what looks like a key may be a line of a file that the Secret holds
        if value.base is None:
            return Edit(file, value.line, name, before="")
        # If the old value can't be shown, only say that it "was there" or "was different".
        placeholder = THERE if value.head is None else DIFFERENT
        return Edit(file, value.line, name, before=self._public.before(value, public) or placeholder)

    def _edit_for_field(self, field: ChangedField) -> Edit | None:
        """Return the edit for a changed field, at the line that writes or deletes it; None if it has no line."""
        base_values = self._values_on_base_line(field)
        head_place = field.head.snapshot.line_of(field.head.path) if field.head else None
        is_written = False
        if head_place is not None:
            file, line = head_place
            is_written = line in self._file(file).replaced

        deletion = None if is_written else line_of_deletion(field, self._file)
        if deletion:
            if self._is_deleted_block(base_values.get(HEADING), *deletion):
                return Edit(*deletion, name=base_values[HEADING], before=THERE)
            deleted_values = {key: text for key, text in base_values.items() if key != HEADING}
            return self._named_edit(field, deletion, deleted_values)
        if head_place is None:
            return None

        file, line = head_place
        head_values = assignments_on(self._file(file).head, line)
        overwritten = {
            key: text for key, text in base_values.items() if key != HEADING and head_values.get(key, text) != text
        }
        return self._named_edit(field, head_place, overwritten)

    def _values_on_base_line(self, field: ChangedField) -> dict[str, str]:
        """Return the keys and values on the field's line in the base, or {} if it had none or is inside a secret."""
        place = field.base.snapshot.line_of(field.base.path) if field.base else None
        if not place:
            return {}
        name, line = self._file(place[0]).place_of_base_line(place[1])
        file = self._file(name)
        return {} if line in file.base_secrets else assignments_on(file.base, line)

    def _named_edit(self, field: ChangedField, place: tuple[str, int], lost_values: dict[str, str]) -> Edit:
        """Return the edit at a file and line, named after the only key that changes there, or else after the field.

        `lost_values` are the line's old values that the change overwrites or deletes, by key.
        """
        route = field.route
        base_text = field.base.text if field.base else self._replaced_mappings.get(route, "")
        if len(lost_values) == 1:
            ((key, base_value),) = lost_values.items()
            if safe_value := safe_to_show(key, base_value):
                return Edit(*place, name=key, before=safe_value)

        is_new_field_of_element = not base_text and len(route) > 2
        if is_new_field_of_element:
            on_line = list(self._edits_on_lines([place]))
            if len(on_line) == 1 and _is_better_name(on_line[0], field):
                return on_line[0]

        is_secret = names_a_secret(route[-1]) and not (field.base and field.base.is_whole)
        return Edit(*place, name=_dotted(route), before=DIFFERENT if base_text and is_secret else base_text)

    def _is_deleted_block(self, heading: str | None, file: str, line: int) -> bool:
        """Return whether a deployment file loses the whole mapping or block with this name at the line."""
        removal = ChangedValue(line, key=HEADING, base=heading, head=None)
        return file in self._changed and removal in values_by_line(self._file(file)).get(line, ())


def _column_on(edit: Edit, finding: ReportedFinding) -> int | None:
    return finding.place.column if (finding.file, finding.place.line) == (edit.file, edit.line) else None


def _may_have_several_edits(values: Sequence[ChangedValue], file: ChangedFile, line: int) -> bool:
    """Return whether a line has brackets and several changed values, or a changed text with flags or parameters."""
    if line not in file.replaced:
        return False
    scalars = [value for value in values if value.key != HEADING]
    has_brackets = any(bracket in file.head[line - 1] for bracket in "{[")
    texts = (f"{value.base} {value.head}" for value in scalars if value.base and value.head)
    return (has_brackets and len(scalars) > 1) or any("=" in text or " -" in text for text in texts)


def _removal(finding: ReportedFinding, line: int) -> Edit:
    """Return the edit that removes the object or resource of a finding."""
    owner = name_address(finding.address) if finding.address else "the object"
    details = WrittenEdit(finding.file, line, "gone", owner=owner)
    return Edit(finding.file, line, str(finding.address), THERE, details=details)


def _dotted(route: Route) -> str:
    """Return a path without its section, such as `web.calls.bank.timeout`."""
    return ".".join(filter(None, route[1:] or route))


def _is_better_name(written: Edit, added: ChangedField) -> bool:
    """Return whether the key on a changed line says more than the path of the field that the line adds."""
    # An old value that can't be shown may be a variable, and a key such as `to` says nothing alone.
    if written.before == DIFFERENT or written.name in _TARGET_KEYS:
        return False
    field = added.either
    if written.before:  # the line can also show an old value
        return True
    # A deployment file has its own key for a field, and that key is what the author wrote.
    return field.snapshot.is_drafted(field.path) and not field.is_whole


def _values_without_moves(names: Iterable[str], file: Callable[[str], ChangedFile]) -> list[tuple[str, ChangedValue]]:
    """Return the changed values of these files, except those that are removed in one place and added in another."""
    values: list[tuple[str, ChangedValue]] = []
    for name in names:
        for values_on_line in values_by_line(file(name)).values():
            values += [(name, value) for value in values_on_line]
    removed = {(value.key, value.base) for _, value in values if value.head is None}
    added = {(value.key, value.head) for _, value in values if value.base is None}
    moved = removed & added
    unmoved = []
    for name, value in values:
        is_edited_in_place = value.base and value.head
        if is_edited_in_place or (value.key, value.base or value.head) not in moved:
            unmoved.append((name, value))
    return unmoved


def _names_in(finding: ReportedFinding) -> set[str]:
    """Return the names in the finding's address and the texts that it quotes, whole and in their parts."""
    address = finding.address
    names = list(finding.quoted)
    names += (address.scope, address.name, str(address.key)) if address else ()
    return {part for name in names for part in (name, *re.split(r"[./]", name)) if part}


def _printed_by(finding: ReportedFinding) -> set[str]:
    """Return the names and values that the finding prints anyway, so that they are no secret."""
    return {finding.component, *_names_in(finding)}
