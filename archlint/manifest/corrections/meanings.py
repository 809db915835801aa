"""Finds the field that an unknown key means. A match by meaning is preferred to a match by spelling."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.plans import Plans
from archlint.knowledge.synonyms import Synonym, synonyms
from archlint.manifest.corrections.examples import needed_keys, parse_value
from archlint.manifest.corrections.slots import MANIFEST, SchemaNode
from archlint.manifest.corrections.values import guess
from archlint.manifest.fast_path.compiled import MODELS
from archlint.manifest.spelling import is_plural_pair, letters, only_spelling
from archlint.manifest.text.problems import Path

_LONGEST_KEY = 60
_STEM = 5
_MOST_PLANS = 6
_ANY_PLAN = ("settings", Plans().key)
"""Where the synonym table puts a plan. A technology may have a word of its own."""
_UNITS = {
    "ms": "ms",
    "millis": "ms",
    "milliseconds": "ms",
    "s": "s",
    "sec": "s",
    "secs": "s",
    "seconds": "s",
    "minutes": "m",
    "mins": "m",
    "hours": "h",
    "days": "d",
    "percent": "%",
    "pct": "%",
    "bytes": "B",
    "kb": "kB",
    "mb": "MB",
    "gb": "GB",
    "tb": "TB",
    "mib": "MiB",
    "gib": "GiB",
    "rps": "/s",
    "qps": "/s",
    "tps": "/s",
    "per_second": "/s",
    "per_sec": "/s",
    "per_minute": "/min",
    "per_hour": "/h",
    "per_day": "/day",
    "usd": " USD/month",
}
"""Units at the end of a key, as in `timeout_ms: 500`."""
_VAGUE_KEYS = (
    "name", "description", "kind", "mode", "to", "on", "per", "key", "max", "min", "size", "count", "rate", "time",
    "every", "limit", "use", "version", "source", "policy", "threshold", "target", "window", "interval", "order",
    "scope", "owner", "tags", "provider", "region", "timeout", "then", "answer", "after", "consumers", "product",
    "type", "any_of",
)  # fmt: skip
"""Field names that are too generic to suggest that the field is nested one level too high or too low."""
_VAGUE_CHOICES = (
    "none", "any", "all", "full", "manual", "default", "own", "only", "some", "always", "data", "application",
    "partial", "unlimited", "reject", "session", "snapshot", "startup", "deploy", "region", "required", "preferred",
)  # fmt: skip
"""Fixed words that say too little to tell their field."""
_RELATED_ELEMENTS = {
    "services": ("services.consumes", "services.calls"),
    "jobs": ("services.calls",),
    "brokers": ("brokers.topics", "services.consumes", "services.publishes"),
    "topics": ("services.consumes", "services.publishes"),
    "consumes": ("brokers.topics",),
    "publishes": ("brokers.topics",),
    "depends_on": ("services.calls",),
    "calls": ("externals",),
    **dict.fromkeys(("datastores", "caches", "externals", "flows", "clients"), ("services.calls",)),
}
"""For each kind of element, the other elements whose fields people write on it by mistake."""
_EDGE_ONLY_FIELDS = ("to", "from", "access", "in", "rate")
"""Fields that belong to one call or consume. On a component, these words mean something else."""
_SECTIONS_BY_KIND = {
    **dict.fromkeys(("datastore", "database", "db"), "datastores"),
    **dict.fromkeys(("broker", "queue", "stream"), "brokers"),
    **dict.fromkeys(("job", "cron", "cronjob"), "jobs"),
    "cache": "caches",
    "external": "externals",
}


class KeyInContext(Struct, frozen=True):
    """A key with its value in a mapping of fields. `technology` is that of the component, where it is known.

    `stated` are the fields that the mapping already has, and `zones` the zones that the topology declares.
    """

    holder: SchemaNode
    key: str
    value: object
    technology: str | None = None
    is_of_consumer: bool = False
    stated: frozenset[str] = frozenset()
    zones: tuple[str, ...] = ()


class FieldMeaning(Struct, frozen=True):
    """The field at `route` below `start`, with the value that it gets. Without a route, only the note is known.

    `is_guess` marks a match on a similar word alone, whose fix is offered conditionally.
    """

    start: SchemaNode
    route: Path
    value: object
    note: str = ""
    is_certain: bool = False
    is_typo: bool = False
    overwrites: bool = False
    is_guess: bool = False
    note_has_replacement: bool = False

    @property
    def slot(self) -> SchemaNode:
        """Return the schema node of the intended field."""
        slot = self.start.below(self.route)
        assert slot is not None
        return slot

    @property
    def fits(self) -> bool:
        """Return whether the meant field can take the value, at least after a correction."""
        if not self.route:
            return True  # only advice, so there is no field to reject the value
        item = self.slot.list_item
        # A mapping is written in place of a list, as in `calls: {to: db}`.
        if isinstance(self.value, dict) and item and needed_keys(item):
            return _names_its_target(item, self.value)
        return is_traversable(self.slot, self.value) or guess(self.slot, self.value) is not None


def _names_its_target(item: SchemaNode, mapping: dict[str, object]) -> bool:
    """Return whether a mapping that stands in place of a list, such as `calls`, says what its items refer to.

    It does with names as keys (`{db: {timeout: 1s}}`), or with a key that means the item's required one (`{to: db}`).
    """
    if all(isinstance(value, dict) for value in mapping.values()):
        return True
    meanings = (local_meaning(KeyInContext(item, key, value)) for key, value in mapping.items())
    return any(meaning and list(meaning.route) == needed_keys(item) for meaning in meanings)


def is_traversable(slot: SchemaNode, value: object) -> bool:
    """Return whether the value is a mapping or list whose items can be corrected one by one for this field."""
    if isinstance(value, dict):
        takes_list_of_mappings = slot.list_item and slot.list_item.fields
        return bool(slot.fields or slot.named_item or takes_list_of_mappings)
    if not isinstance(value, list):
        return False
    if slot.list_item:
        required_length = 0
        if slot.plan[0] == "list":
            _kind, _item_plan, required_length, _max_length = slot.plan
        return not required_length or len(value) == required_length
    takes_mapping = bool(slot.fields or slot.named_item)
    return takes_mapping and any(isinstance(item, dict) for item in value)


def meaning_of_key(entry: KeyInContext) -> FieldMeaning | None:
    """Return the field that an unknown key most likely means, or None.

    Fields that accept the value are preferred, starting with those that aren't set yet. If none accepts it, the result
    is the first match in the same mapping.
    """
    if len(entry.key) > _LONGEST_KEY:
        return None
    local = list(_local_meanings(entry))
    candidates = chain(
        (meaning for meaning in local if not _is_taken(meaning, entry)),
        local,
        _meanings_elsewhere(entry),
        _meanings_by_known_word(entry),
    )
    fitting = (meaning for meaning in candidates if meaning.fits)
    return next(fitting, local[0] if local else None)


def _is_taken(meaning: FieldMeaning, entry: KeyInContext) -> bool:
    """Return whether the intended field is a reference that the mapping already sets."""
    is_in_same_mapping = meaning.start is entry.holder and len(meaning.route) == 1
    sibling_keys = entry.stated
    return is_in_same_mapping and meaning.route[0] in sibling_keys and meaning.slot.is_reference


def local_meaning(entry: KeyInContext) -> FieldMeaning | None:
    """Return the field in or below the same mapping that matches the key and accepts its value, or None."""
    meanings = _local_meanings(entry) if len(entry.key) <= _LONGEST_KEY else ()
    return next((meaning for meaning in meanings if meaning.fits), None)


def named_meaning(entry: KeyInContext) -> FieldMeaning | None:
    """Return the key's local meaning, or None if it only matches as a misspelling."""
    meaning = local_meaning(entry)
    if meaning is None or not meaning.is_typo:
        return meaning
    differs_only_in_case_or_separators = letters(str(meaning.route[0])) == letters(entry.key)
    return meaning if differs_only_in_case_or_separators else None


def similar_fields(holder: SchemaNode, key: str) -> list[str]:
    """Return the fields whose name begins like a word of the key."""
    words = [
        word
        for word in words_of_name(key[:_LONGEST_KEY], digits="attach")
        if len(word) >= _STEM and word not in _VAGUE_KEYS
    ]
    stems = {word[:_STEM] for word in words}
    return [field for field in holder.fields if field[:_STEM] in stems]


def meaning_of_value(entry: KeyInContext) -> FieldMeaning | None:
    """Look up an invalid value, such as `failover: automatic`, in the synonym table."""
    meaning = next((meaning for meaning in _synonym_meanings(entry) if meaning.fits), None)
    # A row that gives back the same key and value corrects nothing.
    is_unchanged = meaning is not None and meaning.route == (entry.key,) and meaning.value is entry.value
    return None if is_unchanged else meaning


def note_on_several(slot: SchemaNode, value: object) -> str:
    """Return advice for a list where only one mapping is allowed, such as two failovers, or ""."""
    if slot.holder is None or not _are_several_mappings(value):
        return ""
    meaning = meaning_of_value(KeyInContext(slot.holder, slot.kind, value))
    # A synonym without a target field consists only of advice.
    return meaning.note if meaning is not None and not meaning.route else ""


def _are_several_mappings(value: object) -> bool:
    return isinstance(value, list) and len(value) > 1 and all(isinstance(item, dict) for item in value)


def meant_item(slot: SchemaNode, value: object) -> object:
    """Return the valid choice that a list item is a synonym of, such as `conflict` for `aborted`, or None."""
    if not slot.is_item or not slot.choices or slot.holder is None:
        return None
    # The synonym table has rows for the whole list field, so its answer is a list too.
    meaning = meaning_of_value(KeyInContext(slot.holder, slot.kind, value))
    return meaning.value[0] if meaning and isinstance(meaning.value, list) else None


def section_of(service: object) -> str | None:
    """Return the section in which a component belongs by its technology or its type; None for a service."""
    if not isinstance(service, dict):
        return None
    if service.keys() & {"schedule", "cron"} and "consumes" not in service:
        return "jobs"
    words = [service[key] for key in ("type", "kind", "technology", "engine") if isinstance(service.get(key), str)]
    for word in words:
        technology = _catalogue().technology(word.lower())
        kinds = technology.kinds if technology else (word.lower(),)
        if "service" in kinds:
            return None
        if "calls" in service and kinds[0] != "job":
            return None  # something that makes calls is taken for a service, whatever it runs
        if kinds[0] in _SECTIONS_BY_KIND:
            return _SECTIONS_BY_KIND[kinds[0]]
    return None


def _local_meanings(entry: KeyInContext) -> Iterator[FieldMeaning]:
    """Yield the fields that the key may mean, in the same mapping or in a mapping inside it."""
    yield from _named_fields(entry)
    words = words_of_name(entry.key, digits="attach")
    # The key may end in a unit: `timeout_ms: 500` means `timeout: 500ms`.
    for split in range(1, len(words)):
        unit = _UNITS.get("_".join(words[split:]))
        if unit and type(entry.value) in (int, float):
            without_unit = replace(entry, key="_".join(words[:split]), value=f"{entry.value}{unit}")
            yield from (replace(meaning, is_typo=False) for meaning in _local_meanings(without_unit))
    yield from _compound_key_meanings(entry, words)
    if field := _misspelt_field(entry):
        yield FieldMeaning(entry.holder, (field,), entry.value, is_certain=True, is_typo=True)


def _named_fields(entry: KeyInContext) -> Iterator[FieldMeaning]:
    """Yield the fields that the key names as a synonym, or with the same letters."""
    yield from _synonym_meanings(entry)
    for field in entry.holder.fields:
        if letters(field) == letters(entry.key):
            yield FieldMeaning(entry.holder, (field,), entry.value, is_certain=True, is_typo=True)


def _misspelt_field(entry: KeyInContext) -> str | None:
    """Return the field of the same mapping that the key misspells, or None."""
    field = only_spelling(entry.key, entry.holder.fields)
    # A key that is valid elsewhere is misplaced, not misspelt: `rpo` isn't a typo for `rto`.
    is_other_word = entry.key in _all_keys() or letters(entry.key) in synonyms()
    return field if field and (not is_other_word or is_plural_pair(entry.key, field)) else None


def _compound_key_meanings(entry: KeyInContext, words: list[str]) -> Iterator[FieldMeaning]:
    """Yield `pool.size` for `pool_size`, `replicas.max` for `max_replicas`, and `backup` for `backup_enabled`."""
    for split in range(1, len(words)):
        first = "_".join(words[:split])
        last = "_".join(words[split:])
        for outer_key, inner_key in ((first, last), (last, first)):
            # Probe with an empty mapping, and keep only the fields that take it unchanged and have subfields.
            for outer in _named_fields(replace(entry, key=outer_key, value={})):
                if not outer.route or outer.value != {} or not outer.slot.fields:
                    continue
                for inner in _named_fields(replace(entry, holder=outer.slot, key=inner_key)):
                    yield _join_meanings(outer, inner)
    if words[-1:] == ["enabled"] or words[:1] == ["enable"]:
        rest = [word for word in words if word not in ("enable", "enabled")]
        yield from _named_fields(replace(entry, key="_".join(rest)))


def _join_meanings(outer: FieldMeaning, inner: FieldMeaning) -> FieldMeaning:
    """Combine the two halves of a compound key: `pool` (outer) and `size` (inner) give `pool.size`."""
    if inner.start is not outer.slot:
        return inner  # it points to a field outside the outer one
    # A meaning without a route is only advice, and stays so.
    route = (*outer.route, *inner.route) if inner.route else ()
    is_certain = inner.is_certain and outer.is_certain
    return replace(inner, start=outer.start, route=route, is_certain=is_certain, is_typo=False)


def _meanings_elsewhere(entry: KeyInContext) -> Iterator[FieldMeaning]:
    """Yield the fields that a misplaced key may belong to, the nearest first."""
    holder = entry.holder
    if entry.key not in _VAGUE_KEYS:
        yield from _meanings_one_level_away(entry)

    # A key that has a synonym on this kind of element is about the element itself, whatever its value.
    has_synonym_here = any(holder.kind in row.kinds for row in synonyms().get(letters(entry.key), ()))
    if not has_synonym_here:
        is_section = entry.key in MANIFEST.fields and isinstance(entry.value, dict)
        if is_section and holder.is_item and len(holder.route) == 2:  # a section nested in, say, `services.*`
            yield FieldMeaning(MANIFEST, (entry.key,), entry.value)
        yield from _meanings_on_related_elements(entry)

    if "settings" in holder.fields and _is_setting(entry):
        note = f"This setting is specific to {entry.technology}."
        yield FieldMeaning(holder, ("settings", entry.key), entry.value, note)


def _meanings_one_level_away(entry: KeyInContext) -> Iterator[FieldMeaning]:
    """Yield the fields that the key would set in a child mapping without required keys, then in the parent."""
    mapping = entry.holder
    for key, child in mapping.fields.items():
        if entry.key in child.fields and not needed_keys(child) and key != "defaults":
            yield _with_description(FieldMeaning(mapping, (key, entry.key), entry.value))
    parent = mapping.holder
    if parent and parent is not MANIFEST and not mapping.is_item:
        yield from _guesses_at(parent, entry)


def _meanings_on_related_elements(entry: KeyInContext) -> Iterator[FieldMeaning]:
    """Yield the fields that the key would set on a related element, such as the calls of a service."""
    kind = entry.holder.kind
    for route in _RELATED_ELEMENTS.get(kind, ()):
        if kind == "services" and route == "services.consumes" and not entry.is_of_consumer:
            continue
        for meaning in _guesses_at(element(route), entry):
            if meaning.route[0] not in _EDGE_ONLY_FIELDS:
                yield meaning


def _guesses_at(holder: SchemaNode, entry: KeyInContext) -> Iterator[FieldMeaning]:
    """Yield the fields that the key would mean in another mapping, if they are valid without further keys."""
    for meaning in _local_meanings(replace(entry, holder=holder)):
        if not meaning.route:
            continue
        parent_route = meaning.route[:-1]
        parent = meaning.start.below(parent_route) if parent_route else None
        needs_other_keys = parent is not None and bool(set(needed_keys(parent)) - {meaning.route[-1]})
        if not needs_other_keys:
            yield _as_guess(meaning)


def _meanings_by_known_word(entry: KeyInContext) -> Iterator[FieldMeaning]:
    """Yield fields guessed from a value that is a known choice or technology, such as `via` for `mode: cdc`."""
    # In `cdc: true`, the key is the word to look up.
    word = entry.key if entry.value is True else entry.value
    if not isinstance(word, str):
        return
    matches = [
        FieldMeaning(entry.holder, (key,), choice)
        for key, field in entry.holder.fields.items()
        for choice in (field.main_field or field).choices
        if letters(choice) == letters(word) and choice not in _VAGUE_CHOICES
    ]
    # The word must be a choice of exactly one field, which isn't set yet.
    if len(matches) == 1 and matches[0].route[0] not in entry.stated:
        yield _as_guess(matches[0])
    # It may also name a technology for this kind of component, such as `redis` under `caches`.
    technology = _catalogue().technology(word.lower()) if "technology" in entry.holder.fields else None
    if technology and entry.technology is None and entry.holder.kind.removesuffix("s") in technology.kinds:
        yield _as_guess(FieldMeaning(entry.holder, ("technology",), word.lower()))


def _as_guess(meaning: FieldMeaning) -> FieldMeaning:
    """Return the meaning marked as an uncertain guess."""
    # The message for a guess already includes the field's summary.
    note = "" if meaning.note == meaning.slot.summary else meaning.note
    return replace(meaning, note=note, is_certain=False, is_typo=False, is_guess=True)


def _with_description(meaning: FieldMeaning) -> FieldMeaning:
    """Return the meaning with its field's description as the note, so that the user can assess the guess."""
    return replace(meaning, note=meaning.note or meaning.slot.summary)


def element(route: str) -> SchemaNode:
    """Return the schema node for an item of a collection, such as a call for `services.calls`."""
    slot = MANIFEST
    for key in route.split("."):
        field = slot.fields[key]
        slot = field.named_item or field.list_item or field
    return slot


def _is_setting(entry: KeyInContext) -> bool:
    """Return whether the key is a known setting of the component's technology."""
    technology = _catalogue().technology(entry.technology) if entry.technology else None
    return technology is not None and technology.key_named(entry.key) is not None


def _synonym_meanings(entry: KeyInContext) -> Iterator[FieldMeaning]:
    """Yield the meanings that the synonym table gives for the entry's key."""
    if _names_a_plan(entry):
        yield _as_plan(entry)
    for row in synonyms().get(letters(entry.key), ()):
        if entry.holder.kind in row.kinds and _row_applies(row, entry):
            # The table has one generic key for pricing plans, but a technology with known plans has its own.
            if row.route == _ANY_PLAN and _plans_of(entry).names:
                yield _as_plan(entry)
            else:
                yield from meanings_of_row(row, entry)


def _plans_of(entry: KeyInContext) -> Plans:
    """Return the vendor plans of the component's technology, if the entry is directly on the component."""
    technology = _catalogue().technology(entry.technology) if entry.technology else None
    return technology.plans if technology and "technology" in entry.holder.fields else Plans()


def _names_a_plan(entry: KeyInContext) -> bool:
    """Return whether the entry is a `plan` or `tier` that the component's technology has."""
    if entry.key not in ("plan", "tier") or not isinstance(entry.value, str | int | float):
        return False
    plans = _plans_of(entry)
    # `tier: 1` says how important a component is, unless the vendor has tiers too.
    is_importance = entry.key == "tier" and plans.key != "tier" and not isinstance(entry.value, str)
    return not is_importance and plans.named(str(entry.value)[:_LONGEST_KEY]) is not None


def _as_plan(entry: KeyInContext) -> FieldMeaning:
    """Map the entry to its technology's setting for the vendor plan, and list the plans if the value isn't one."""
    plans = _plans_of(entry)
    notes = [f"`settings.{plans.key}` sets the {entry.technology} plan."]
    if entry.key == "tier":
        notes.append("`tier` is how critical the component is.")
    if plans.named(str(entry.value)[:_LONGEST_KEY]) is None:
        notes.append(f"Plans include {', '.join(plans.names[:_MOST_PLANS])}.")
    return FieldMeaning(entry.holder, ("settings", plans.key), entry.value, " ".join(notes))


def _row_applies(row: Synonym, entry: KeyInContext) -> bool:
    """Return whether the entry meets the condition of a row of the synonym table."""
    if "$technology" in row.value and entry.technology is None:
        return False
    if row.when == "technology":
        slug = guess(element("services").fields["technology"], entry.value)
        return slug is not None and isinstance(entry.value, str) and _catalogue().recognises(str(slug.value))
    if row.when == "setting":
        return _is_setting(entry)
    if row.when == "zoned":
        return "zones" in entry.stated
    if row.when == "several":
        return _are_several_mappings(entry.value)
    if row.when is None:
        return True
    # Any other condition is a regular expression for the value.
    words = entry.value if isinstance(entry.value, list) else [entry.value]
    is_plain = not any(isinstance(word, dict | list) for word in words)
    return is_plain and bool(re.fullmatch(row.when, " ".join(map(str, words))[:_LONGEST_KEY], re.IGNORECASE))


def meanings_of_row(row: Synonym, entry: KeyInContext) -> Iterator[FieldMeaning]:
    """Yield the meaning that a row of the synonym table gives the entry, if the mapping has the row's field."""
    if not row.route:  # the row has only advice
        yield FieldMeaning(entry.holder, (), entry.value, row.note, note_has_replacement=row.note_has_replacement)
        return
    # The row's field is in the entry's own mapping, in its parent (`..`), or on another element (`services.calls`).
    start: SchemaNode | None = entry.holder
    if row.start == "..":
        start = entry.holder.holder
    elif row.start:
        start = element(row.start)
    value = _fill_template(row.value, entry)
    if start is None or start.below(row.route) is None or value is None:
        return

    extends_technology = "$technology" in row.value  # as when `version: 16` gives `technology: postgresql@16`
    meaning = FieldMeaning(start, row.route, value, row.note, row.is_certain, overwrites=extends_technology)
    is_top_level = not start.route
    is_self_explanatory = row.is_certain or row.route[-1] in (entry.key, "technology") or is_top_level
    yield meaning if is_self_explanatory else _with_description(meaning)


def _fill_template(template: str, entry: KeyInContext) -> object:
    """Return a row's template filled with the entry's value; None if it takes another kind of value."""
    value = entry.value
    if template == "$":
        return value
    if template == "$+1":
        return value + 1 if type(value) is int and value >= 0 else None
    if template == "$not":
        # Borrow a boolean field to interpret words such as `yes` and `off`.
        flag = guess(element("services.calls").fields["required"], value)
        return None if flag is None else not flag.value
    # `$zones3` means the first three declared zones, or `[a, b, c]` if there are none.
    if template.startswith("$zones"):
        return list(entry.zones or "abc")[: int(template[-1])]
    if template == "$technology@$":
        return f"{str(entry.technology).partition('@')[0]}@{value}"
    if re.fullmatch(r"\$[A-Za-z/%]+", template):  # the unit of a bare number
        return f"{value}{template[1:]}" if type(value) in (int, float) else value
    return parse_value(template)


@cache
def _catalogue() -> Catalogue:
    return Catalogue()


@cache
def _all_keys() -> frozenset[str]:
    """Return the names of all sections and fields of the manifest language."""
    return frozenset([*MANIFEST.fields, *(key for fields, _, _ in MODELS.values() for key, _, _ in fields)])
