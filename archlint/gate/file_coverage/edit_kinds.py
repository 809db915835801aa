"""Classifies one edit by its key and values, with the table `harmless_edits.tsv`."""

from __future__ import annotations

import re
from collections.abc import Callable, Container, Iterator
from decimal import Decimal

from msgspec import Struct

from archlint.common.name_words import words_of_name
from archlint.gate.diff.key_edits import steps_of, values_of
from archlint.gate.diff.line_values import ComputedValue
from archlint.gate.file_coverage.versions import (
    ChartVersions,
    image_without_version,
    kind_of_technology,
    may_harm_datastore,
    mirrors_datastore,
    routine_upgrade,
)
from archlint.knowledge.harmless_edits import HarmlessEdit, harmless_edits, has_risky_word
from archlint.knowledge.words import word_set
from archlint.manifest.text.credentials import names_a_secret
from archlint.production.quantities import quantity
from archlint.production.value_edits import ValueEdit

UPGRADES = "upgrades"
_IMAGE_TAGS = "image tags"
_SECRET_REFERENCES = "secret references"
_NO_CHARTS = ChartVersions()
_MAX_LENGTH = 500
_ADDRESS = re.compile(r"(?i)connection.?string|dsn")
_SWITCH = re.compile(r"(?i)true|false|yes|no|on|off|enabled|disabled")
_NAME_OF_SWITCH = re.compile(r"(?i)(?<![a-z])(?:(?:en|dis)abled?|features?|ff|flags?|debug|verbose|show|use)(?![a-z])")
_NAME_OF_IDENTIFIER = re.compile(r"(?i)(?:(?<![a-z])id|version|revision|sha|cent(?:er|re)|year|date|phone)$")
_IDENTIFIER = re.compile(r"[\w.+-]*")
_WORDS = re.compile(r"(?:[A-Za-z#][\w#/, -]*)?")
_SENTENCE = re.compile(r"[A-Z][\w']*+(?:[,.!?:]? [\w']++){2,}[.!?]?")
_EMAIL = re.compile(r"[\w.+-]++@[\w.-]++")
_DOMAIN = re.compile(r"(?:\*?\.)?(?:[a-z0-9-]++\.)+[a-z]{2,}\.?")
_URL = re.compile(r"(?:https?://)?([^/]*+)(?:/[\w./-]*+)?")
_INPUT = re.compile(r"(?:tostring\()?(?:var|local)\.[\w.-]+\)?")


class EditKinds(Struct, frozen=True):
    """`is_selected` takes the key of a map of labels, and that of a label. `components` are names in the system."""

    is_selected: Callable[[str, str], bool]
    components: Container[str] = ()

    def of(self, edit: ValueEdit, charts: ChartVersions = _NO_CHARTS, *, adds_domain: bool = False) -> str | None:
        """Return the kind of a harmless edit, such as "feature flags", or None if a check may read such an edit."""
        if any(isinstance(value, ComputedValue) and value.is_in_code for value in values_of(edit)):
            return None
        if charts.takes_version_from(edit):
            return UPGRADES if routine_upgrade(edit, charts) else None
        rows = _rows_for(edit, adds_domain=adds_domain)
        return next((row.kind for row, match in rows if self._fits(row, edit, match, charts)), None)

    def _fits(self, row: HarmlessEdit, edit: ValueEdit, match: re.Match[str], charts: ChartVersions) -> bool:
        values = values_of(edit)
        steps = steps_of(edit)
        groups = match.groupdict()
        if row.values != "any" and any(len(str(value)) > _MAX_LENGTH for value in values):
            return False
        if "label" in groups and self._may_select(steps):
            return False
        if "name" in groups and self._may_be_setting(row, groups["name"] or "", match.string, values):
            return False
        match row.values:
            case "routine upgrade":
                return routine_upgrade(edit, charts) is not None
            case "same image":
                return len(set(map(image_without_version, values))) == 1 and not may_harm_datastore(edit, charts)
            case "mirror of a datastore":
                return mirrors_datastore(edit, charts)
            case "image tag":
                return not may_harm_datastore(edit, charts)
        return all(_VALUE_TESTS[row.values](value, groups.get("name") or steps[-1]) for value in values)

    def _may_be_setting(self, row: HarmlessEdit, name: str, path: str, values: list[object]) -> bool:
        """Return whether a variable's name, its place or its values suggest more than a feature of an application."""
        # The variables of a datastore are its own settings, and not an application's.
        if row.kind == _SECRET_REFERENCES and names_a_secret(name) and not _ADDRESS.search(name):
            return _names_datastore(path.replace(name, ""))
        names_component = any(value in self.components for value in values if isinstance(value, str))
        has_word_of_safeguard = not word_set("switch of a safeguard").isdisjoint(words_of_name(name))
        switches_safeguard = has_word_of_safeguard and any(_is_switch(value, name) for value in values)
        return names_component or switches_safeguard or is_risky(name) or _names_datastore(path)

    def _may_select(self, steps: list[str]) -> bool:
        """Return whether the label at this path is part of a selector, or something may select by it."""
        *parents, label = steps
        prefix, name = re.split("[/:.]", f"/{label}")[-2:]
        words = words_of_name(name)
        if prefix:  # a prefix shows which controller reads it
            is_for_others = word_set("label that describes").isdisjoint(words)
        else:
            is_for_others = not word_set("label that others select").isdisjoint(words) and "version" not in words
        is_selector = any(map(names_selector, parents))
        # `env` and `service` are common labels, and suggest nothing there.
        has_effect = is_risky(name) and name.lower() not in word_set("label without effect")
        return is_for_others or is_selector or has_effect or self.is_selected(parents[-1], label)


def upgrades_datastore(edit: ValueEdit, charts: ChartVersions = _NO_CHARTS) -> bool:
    """Return whether the edit is of an image's version, and isn't known to be safe for a datastore."""
    return any(row.kind == _IMAGE_TAGS for row, _ in _rows_for(edit)) and may_harm_datastore(edit, charts)


def raises_capacity(edit: ValueEdit) -> bool:
    """Return whether the edit gives something more replicas, memory, CPU or days of backups."""
    steps = steps_of(edit)
    if not steps or _snake_case(steps[-1]) not in word_set("key where more is safer"):
        return False
    match [quantity(str(value)) for value in values_of(edit)]:
        case [Decimal() as before, Decimal() as after]:
            return 0 < before < after
    return False


def _rows_for(edit: ValueEdit, *, adds_domain: bool = False) -> Iterator[tuple[HarmlessEdit, re.Match[str]]]:
    """Yield the rows of the table for the edit's key and action, whatever its values."""
    path = ".".join(map(_snake_case, steps_of(edit)))
    actions = {_action_of(edit), "add with a domain" if adds_domain and edit.is_added else ""}
    for row in harmless_edits() if len(path) < _MAX_LENGTH else ():
        if not actions.isdisjoint(row.edits) and (match := row.keys.fullmatch(path)):
            yield row, match


def names_selector(text: str) -> bool:
    return not word_set("selector of labels").isdisjoint(words_of_name(text))


def is_risky(text: str) -> bool:
    """Return whether a name or value suggests a setting that a check would read, or names a dependency."""
    return has_risky_word(text) or _names_datastore(text) or "external" in _kinds_of_technologies(text)


def _kinds_of_technologies(text: str) -> set[str | None]:
    return set(map(kind_of_technology, words_of_name(text, digits="attach")))


def _names_datastore(path: str) -> bool:
    """Return whether a name or key path has the name of a datastore, cache or broker."""
    has_generic_name = not word_set("any datastore").isdisjoint(words_of_name(path))
    return has_generic_name or not _kinds_of_technologies(path).isdisjoint(("datastore", "cache", "broker"))


def _snake_case(step: str) -> str:
    name = "_".join(words_of_name(step, digits="attach"))
    is_variable = (step.isupper() or "__" in step) and step[:1].isalpha()
    return name.upper() if is_variable else name or "_"


def _action_of(edit: ValueEdit) -> str:
    if edit.is_added:
        return "add"
    return "delete" if edit.is_deleted else "change"


def _is_switch(value: object, name: str) -> bool:
    if str(value) in ("0", "1"):
        return _NAME_OF_SWITCH.search(name) is not None
    return _SWITCH.fullmatch(str(value)) is not None or _is_input(value)


def _is_input(value: object) -> bool:
    """Return whether a value is a variable of Terraform. What it evaluates to is classified separately."""
    if not isinstance(value, ComputedValue):
        return False
    return _INPUT.fullmatch(value.text) is not None and not is_risky(value.text.rpartition(".")[2])


def _is_text(value: object, name: str) -> bool:
    """Return whether a value is a switch, an ID or plain words, and so no number, address, option or reference."""
    if _is_switch(value, name):
        return True
    if not isinstance(value, str | int | float):
        return False
    text = str(value)
    if _NAME_OF_IDENTIFIER.search(name) and _IDENTIFIER.fullmatch(text):
        return True
    if _EMAIL.fullmatch(text) or _SENTENCE.fullmatch(text):
        return True
    return _WORDS.fullmatch(text) is not None and not is_risky(text)


def _is_label(value: object, name: str) -> bool:
    # A switch is there for a controller, or selects the subcharts under Helm's `tags`.
    if _SWITCH.fullmatch(str(value)):
        return False
    return isinstance(value, str | int | float) or _is_input(value)


def _is_domain(value: object, name: str) -> bool:
    """Return whether a value is a public domain name, and doesn't look like that of a datastore."""
    if not isinstance(value, str) or not _DOMAIN.fullmatch(value):
        return False
    return word_set("private domain").isdisjoint(value.split(".")) and not _names_datastore(value)


def _is_public_address(value: object, name: str) -> bool:
    if not isinstance(value, str):
        return False
    urls = [_URL.fullmatch(item) for item in value.replace(",", " ").split()]
    return bool(urls) and all(url and _is_domain(url[1], name) for url in urls)


_VALUE_TESTS: dict[str, Callable[[object, str], bool]] = {
    "any": lambda value, name: True,
    # An object type drops other attributes, and may set defaults.
    "simple type": lambda value, name: "object" not in str(value),
    "secret name": lambda value, name: names_a_secret(name),
    "switch": _is_switch,
    "text": _is_text,
    "label": _is_label,
    "domain": _is_domain,
    "public address": _is_public_address,
}
"""The names in the column `values`, except those for versions. Each test takes a value and the name of its key."""
