"""Asks who uses a topic without a publisher or consumer, and a datastore without a writer."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.memo import once
from archlint.analysis.operations.derived_data import has_a_source
from archlint.analysis.ownership import is_for_all_teams
from archlint.analysis.requests.links import links_from
from archlint.analysis.technology import keeps_objects, runs
from archlint.common.name_words import words_of_name
from archlint.engine.findings.answer_line import AnswerLine
from archlint.engine.questions.scope import about_to_be_linked
from archlint.engine.questions.shown_consumers import shown_consumer
from archlint.engine.questions.wording import question_at
from archlint.knowledge.questions import FieldQuestion, field_questions
from archlint.knowledge.words import word_list
from archlint.manifest.field_paths import format_route
from archlint.system.elements import Component, Datastore, Dependency, Job, Service, System, Topic, stated
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.findings.results import Question
lazy from archlint.engine.live.joining import JoinedManifest


class Role(Struct, frozen=True):
    """A way to use a component. A service declares it by adding the `entry` to its `links`.

    If no service has the role, the answer goes in the component's own `field`. `otherwise` introduces that line,
    and `variant` follows it.
    """

    name: str
    question: str
    links: str
    entry: str
    field: str
    example: str
    otherwise: str
    variant: str = ""


CONSUMER = Role(
    name="consumer",
    question="which service consumes from {name}?",
    links="consumes",
    entry="{name}",
    field="consumers",
    example="none",
    otherwise="If none, write",
    variant=" If another system does, use `elsewhere` instead of `none`.",
)
PUBLISHER = Role(
    name="publisher",
    question="which service publishes to {name}?",
    links="publishes",
    entry="{name}",
    field="load.peak",
    example="10/s",
    otherwise="If none, set the external rate:",
)
WRITER = Role(
    name="writer",
    question="which service writes to {name}?",
    links="calls",
    entry="{{to: {name}, access: write}}",
    field="load.writes",
    example="0/s",
    otherwise="If none, set the external rate:",
)
ROLES = (CONSUMER, PUBLISHER, WRITER)


class MissingUser(Struct, frozen=True):
    """A role that nothing is declared to have for a component. `shown` has it according to the deployment files."""

    component: Component
    role: Role
    shown: Service | None = None

    @property
    def answer_for_nobody(self) -> str:
        """Return the sentence that says what to write if no service of this system has the role."""
        system = self.component.system
        route = format_route(self.component.path, system.document.data, system.ordinals)
        return f"{self.role.otherwise} `{route}.{self.role.field}: {self.role.example}`.{self.role.variant}"

    def question(self, codes: Sequence[str]) -> Question:
        """Return the question which service has this role, such as publisher, with the line that would declare it."""
        if self.shown is not None:
            return _question_on_duplicates(self.shown, self.component, codes)
        role = self.role
        entry = role.entry.format(name=self.component.name)
        stake = f"archlint can't check a {role.name} until it is declared under `{role.links}`."
        words = FieldQuestion(
            role.name, role.question, "code or access policies", role.example, stake, harm=3, when=4, who="code"
        )
        path = (*self.component.path, *role.field.split("."))
        question = question_at(self.component.system, path, words, reach=2, codes=codes)
        otherwise = self.answer_for_nobody
        user = likely_user(self.component)
        if user is None:  # there is no service to name
            line = AnswerLine(question.path, role.example)
            return replace(question, answer_lines=(line,), in_short=stake, at_stake=stake)
        route = format_route((*user.path, role.links), user.system.document.data)
        line = AnswerLine(route, f"[{entry}]", "Change the service if needed.")
        return replace(question, answer_lines=(line,), in_short=otherwise, at_stake=f"{stake} {otherwise}")


def likely_user(component: Component) -> Service | None:
    """Return the service to name in an example of who uses the component, or None if there is no other service."""
    users = {edge.source for edge in (*component.incoming, *component.host.incoming)}
    dependencies = {target for edge in component.outgoing for target in edge.targets}
    # A service rarely consumes what it publishes.
    other_end = {edge.source for edge in component.incoming if edge.kind in ("publish", "consume")}
    name = set(words_of_name(component.name))

    def rank(service: Service) -> tuple[bool, ...]:
        shares_word = not name.isdisjoint(words_of_name(service.name))
        uses_stores = any(isinstance(target, Datastore) for edge in service.outgoing for target in edge.targets)
        is_possible = service not in dependencies and service not in other_end
        return is_possible, service in users, shares_word, uses_stores, bool(service.entered_by)

    excluded = {component, *about_to_be_linked(component.system)}
    others = (service for service in component.system.services.values() if service not in excluded)
    return max(others, key=rank, default=None)


def _question_on_duplicates(consumer: Service, topic: Component, codes: Sequence[str]) -> Question:
    """Return the question how a consumer that only the files show deduplicates. Its answer also declares it."""
    words = field_questions()["services.*.consumes.*.dedupe"]
    words = replace(words, kind=f"dedupe {topic.name}", text=words.text.replace("{target}", f"'{topic.name}'"))
    question = question_at(consumer.system, (*consumer.path, "consumes"), words, reach=2, codes=codes)
    entry = f"[{{from: {topic.name}, dedupe: {words.example}}}]"
    line = AnswerLine(question.path, entry, "Write `dedupe: none` if it doesn't.")
    return replace(question, example=entry, answer_lines=(line,), risk="duplicates")


def missing_users(system: System, analyses: Analyses, draft: JoinedManifest | None) -> Iterator[MissingUser]:
    """Yield each missing consumer, publisher and writer of the components that hold application data."""
    for topic in system.topics.values():
        missing = missing_users_of(topic, draft)
        if missing and topic not in analyses.dead_letters.topics and not _is_operational(topic):
            yield from (user for user in missing if user.shown is None or _has_side_effects(user.shown))
    for store in system.datastores.values():
        if not _has_writer(store) and not _is_operational(store):
            yield MissingUser(store, WRITER)


def missing_users_of(topic: Topic, draft: JoinedManifest | None) -> list[MissingUser]:
    """Return a topic's undeclared publisher and consumer, except a consumer that the files show outside the system."""
    missing = [] if _has_publisher(topic) else [MissingUser(topic, PUBLISHER)]
    if not _has_consumer(topic):
        shown = shown_consumer(topic, draft) if draft else None
        if shown is None:
            missing.append(MissingUser(topic, CONSUMER))
        elif shown.service is not None:
            missing.append(MissingUser(topic, CONSUMER, shown.service))
    return missing


def _has_side_effects(service: Service) -> bool:
    """Return whether a service may write or publish, so that a redelivered message can do harm."""
    return bool(service.publishes) or any(call.may_write for call in service.calls)


def _has_publisher(topic: Topic) -> bool:
    if topic.publishers or topic.spec.load or topic.entered_by or topic.broker.entered_by:
        return True
    is_change_stream = runs(topic.broker, "dynamodb")
    return is_change_stream or topic in _filled_indirectly(topic.system)


def _has_consumer(topic: Topic) -> bool:
    if topic.consumers or topic.spec.consumers is not None or any(call.reads for call in topic.incoming_calls):
        return True
    has_subscribed_queue = any(isinstance(target, Topic) for link in links_from(topic) for target in link.targets)
    if has_subscribed_queue:
        return True
    if any(edge.kind == "projection" for edge in topic.incoming):
        return True
    return _has_phrase(topic.spec.description or "", "topic without a consumer")


def _has_writer(store: Datastore) -> bool:
    if any(map(_may_write, store.incoming)) or store.entered_by or has_a_source(store):
        return True
    return stated(store.spec, "load.writes") is not None or store in _filled_indirectly(store.system)


@once
def _filled_indirectly(system: System) -> set[Component | None]:
    """Return the components that get their data as a fallback, or from a projection."""
    fallbacks = {fallback for edge in system.dependencies for fallback in getattr(edge.item, "fallbacks", ())}
    return fallbacks | {edge.source for edge in system.dependencies if edge.kind == "projection"}


def _may_write(edge: Dependency) -> bool:
    """Return whether a dependency on a datastore may write to it. Replicas and projections only read."""
    if edge.call is not None:
        return edge.call.may_write
    if edge.kind == "depends_on" and isinstance(edge.source, Service | Job):
        return not edge.item.is_imported  # the files only show that it has the address
    return edge.kind not in ("replica_of", "projection")


def _is_operational(component: Component) -> bool:
    """Return whether the component is a bucket, or holds something like failed messages, alerts or locks."""
    if isinstance(component, Datastore) and (keeps_objects(component) or is_for_all_teams(component)):
        return True
    return _has_phrase(str(component.path[-1]), f"operational {component.kind}")


def _has_phrase(text: str, list_name: str) -> bool:
    """Return whether a name or sentence contains an entry of a word list, as whole words."""
    words = " ".join(words_of_name(text, digits="drop"))
    return any(f" {phrase} " in f" {words} " for phrase in word_list(list_name))
