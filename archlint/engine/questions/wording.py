"""Turns an unset field into a question, with its place and its wording."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.load.partitions.row_locks import locks_rows
from archlint.analysis.operations.platforms import offers
from archlint.analysis.technology import runs, technology_of
from archlint.engine.findings.priority import priority
from archlint.engine.findings.results import Question
from archlint.engine.questions.example_values import example_at
from archlint.engine.questions.examples import answer_line
from archlint.knowledge.questions import DEFAULT_WORK, FieldQuestion
from archlint.manifest.field_paths import format_route, item_name
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.elements import Element, Path, Service, System, stated
lazy from archlint.engine.questions.same_facts import first_spelling

_ANY_KEY = "key (such as a tenant or a date)"
_ANY_ROW = "row (such as a counter or a balance)"
_NAME_BY_SECTION = {
    "changes": "a '{}' change",
    "flows": "the '{}' flow",
    "locks": "the '{}' lock",
    "teams": "the '{}' team",
    "transactions": "the '{}' transaction",
}
_NAMED_SECTIONS = frozenset(name for name, section in SECTIONS.items() if section.shape == "named")


def route_pattern(path: Path) -> str:
    """Return a field's route with `*` for names and indexes, such as `services.*.calls.*.timeout`.

    A service's operation counts as the service, so `operations.NAME` is dropped.
    """
    parts: list[str] = []
    keys_before_names = _NAMED_SECTIONS
    is_operation_name = False
    for step in path:
        # Drop an operation's name, and a probe's index, because one probe or several have the same fields.
        if is_operation_name or (isinstance(step, int) and parts[-1] == "health_check"):
            is_operation_name = False
        elif isinstance(step, int) or (parts and parts[-1] in keys_before_names):
            parts.append("*")
            keys_before_names = frozenset(("topics",))
        elif step == "operations" and len(parts) == 2:
            is_operation_name = True
        else:
            parts.append(step)
    return ".".join(parts)


def question_at(
    system: System, path: Path, words: FieldQuestion, reach: int, codes: Iterable[str] = (), count: int = 1
) -> Question:
    """Return the question for the field at `path`, with the names of its component and target in the wording."""
    document = system.document
    name = _name_in_words(system, path)
    target = target_in_words(system, path)
    work = work_at(system, path)
    spelling = first_spelling(system, path)
    return Question(
        file=document.name,
        line=document.spans.nearest(path)[1].line,
        system=system.name,
        path=format_route(path, document.data, system.ordinals),
        question=words.about(name, target, _key_in_words(system, path), work),
        example=example_at(system, path, words.example),
        codes=tuple(sorted(codes)),
        count=count,
        priority=priority(words.harm, words.when, reach),
        kind=words.kind,
        who=words.who,
        found_in=_where_to_find_answer(words, system, path),
        matters_at=words.at_stake(work),
        answer_lines=(answer_line(system, path, words),),
        same_as="" if spelling == path else format_route(spelling, document.data, system.ordinals),
    )


def _name_in_words(system: System, path: Path) -> str:
    """Return the phrase for `{name}`: `'db'`, or `the 'buy' flow`."""
    return _NAME_BY_SECTION.get(str(path[0]), "'{}'").format(label_at(system, path))


def target_in_words(system: System, path: Path) -> str:
    """Return the phrase for `{target}`: its name in quotes, if it has one."""
    target = target_at(system, path)
    return f"'{target}'" if target else "its target"


def _where_to_find_answer(words: FieldQuestion, system: System, path: Path) -> str:
    """Return where to look up the answer, without suggesting Kubernetes or Kafka tools where they don't apply."""
    required_tool = words.found_needs  # what the standard hint, `words.found`, relies on
    component = system.components.get(str(path[1])) if required_tool else None
    if component is None:
        return words.found
    if required_tool == "kubernetes":
        return words.found if offers(component, "kubernetes") else words.found_elsewhere
    brokers = [consume.topic for consume in getattr(component, "consumes", ()) if consume.topic] or [component]
    may_be_kafka = any(runs(broker, "kafka", "redpanda") or technology_of(broker) is None for broker in brokers)
    return words.found if may_be_kafka else words.found_elsewhere


def _key_in_words(system: System, path: Path) -> str:
    """Return the name of the partition key that the path leads into, or else words for any key or row."""
    if name := key_name_at(system, path):
        return f"'{name}' value"
    return _ANY_ROW if is_about_a_row(system, path) else _ANY_KEY


def is_about_a_row(system: System, path: Path) -> bool:
    """Return whether the path is the hottest key of a store with row locks that names neither a key nor shards."""
    store = system.datastores.get(name_at(system, path)) if path[-2:] == ("partition_key", "hottest") else None
    if store is None or key_name_at(system, path):
        return False
    return locks_rows(store) and stated(store.spec, "shards") is None


def work_at(system: System, path: Path) -> str:
    """Return the noun for `{work}`: "message" if the path leads into a service that only consumes."""
    service = system.services.get(name_at(system, path)) if path[0] == "services" else None
    return "message" if is_consumer_only(service) else DEFAULT_WORK


def is_consumer_only(element: Element | None) -> bool:
    if not isinstance(element, Service):
        return False
    return bool(element.consumes) and not element.entered_by and not element.incoming_calls


def name_at(system: System, path: Path) -> str:
    """Return the name of the component or topic that the path leads into."""
    if path[0] not in _NAMED_SECTIONS or len(path) == 1:
        return system.name
    # A path is (section, component, ...) or ("brokers", broker, "topics", topic, ...).
    is_in_topic = len(path) > 3 and path[2] == "topics"
    return str(path[3] if is_in_topic else path[1])


def label_at(system: System, path: Path) -> str:
    """Return the label that findings use for the element at `path`. A topic's label includes its broker."""
    name = name_at(system, path)
    return f"{path[1]}/{name}" if len(path) > 3 and path[2] == "topics" else name


def target_at(system: System, path: Path) -> str:
    """Return the name of the list item that the path leads into, such as the target of a call, or ""."""
    indexes = [position for position, step in enumerate(path) if isinstance(step, int)]
    item = stated_at(system.document, path[: indexes[0] + 1]) if indexes else None
    return item_name(item) or ""


def key_name_at(system: System, path: Path) -> str | None:
    """Return the name that the manifest gives to the partition key that the path leads into, or None."""
    if "partition_key" in path:
        owner = path[: path.index("partition_key")]
        for field in (("partition_key",), ("partition_key", "name"), ("key",)):
            name = value_at(system.document.data, (*owner, *field))
            if isinstance(name, str):
                return without_credentials(name)
    return None


def stated_at(document: Document, path: Path) -> object:
    """Return what the document has at the path, or None."""
    value = value_at(document.data, path)
    return None if value is ABSENT else value
