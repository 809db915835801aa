"""What `explain` explains: guides, checks, laws, blocks, technologies and limits, fields, problems, terms, symptoms."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.common.phrases import closest_name
from archlint.files.errors import UsageError
from archlint.files.shell import shell_words
lazy from archlint.cli.settings import nearest, technologies_of
lazy from archlint.engine.registry.registry import MANIFEST_ERRORS, Registry
lazy from archlint.knowledge.blocks.block import LAYERS
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.knowledge.guides.reading import GUIDES, guide, recipe, recipes
lazy from archlint.knowledge.incidents import incidents, unseen_incidents
lazy from archlint.knowledge.problems.building import problem, problems
lazy from archlint.knowledge.synonyms import synonyms
lazy from archlint.knowledge.terms import find_term, is_spelling_of, terms
lazy from archlint.report.pages.block_page import explanation_of_block
lazy from archlint.report.pages.explanation import Explanation, explanation_of, explanation_of_error
lazy from archlint.report.pages.field_page import explanation_of_field
lazy from archlint.report.pages.field_search import field_at, fields_named, no_such_field
lazy from archlint.report.pages.fields import manifest_fields
lazy from archlint.report.pages.guide_page import explanation_of_guide
lazy from archlint.report.pages.incident_page import explanation_of_incident
lazy from archlint.report.pages.law_page import explanation_of_law
lazy from archlint.report.pages.problem_page import explanation_of_problem
lazy from archlint.report.pages.suppression_page import TOPICS, explanation_of_accepting
lazy from archlint.report.pages.symptoms import explanation_of_symptom
lazy from archlint.report.pages.synonym_page import explanation_of_synonym, field_of_synonym
lazy from archlint.report.pages.technology_page import explanation_of_limit, explanation_of_technology
lazy from archlint.report.pages.term_page import explanation_of_term


def known_catalogue() -> Catalogue:
    """Return the built-in knowledge, with the technologies of the configuration added."""
    return Catalogue(technologies_of(nearest()))


def explain_topic(topic: str, registry: Registry) -> Explanation:
    """Return the page of a topic. If a word names several things, the order here decides.

    Raises UsageError for an unknown topic, and CatalogueError for an invalid technology file.
    """
    if page := _check_page(topic, registry) or _guide_page(topic):
        return page
    catalogue = known_catalogue()
    page = _named_page(topic, catalogue, registry) or _symptom_page(topic, catalogue, registry)
    page = _term_page(topic, page, registry) or page or _respelled_page(topic, catalogue, registry)
    if page is None:
        raise UsageError(_unknown_topic_message(topic, catalogue, registry))
    return _with_namesakes(page, topic)


def _named_page(topic: str, catalogue: Catalogue, registry: Registry) -> Explanation | None:
    """Return the page of the catalogue entry, field or recipe that the topic names, or None."""
    return (
        _law_page(topic, catalogue, registry)
        or _limit_page(topic, catalogue)
        or _technology_page(topic, catalogue)
        or _incident_page(topic, registry)
        or _block_page(topic, catalogue, registry)
        or _field_page(topic, registry, exact=True)
        or _problem_page(topic, registry)
        or _accepting_page(topic)
        or _recipe_page(topic)
        # An inexact field name, such as `partition` for `partitions`, only counts after all exact names.
        or _field_page(topic, registry)
        or _synonym_page(topic, registry)
    )


def _term_page(topic: str, other: Explanation | None, registry: Registry) -> Explanation | None:
    """Return the glossary page of a standard term, or None.

    `other` is a page already found for the topic. It takes precedence, unless it is a guide, field or symptom.
    """
    if other is not None and other.kind not in ("guide", "field", "symptom"):
        return None

    term = find_term(topic)
    return None if term is None else explanation_of_term(term, registry.checks, other)


def _respelled_page(topic: str, catalogue: Catalogue, registry: Registry) -> Explanation | None:
    """Return the page whose name differs from the topic only in separators, quotes or a plural, or None."""
    for name in (*_topic_names(catalogue, registry), *synonyms()):
        if is_spelling_of(topic, name):
            return _check_page(name, registry) or _guide_page(name) or _named_page(name, catalogue, registry)
    return None


def _with_namesakes(page: Explanation, topic: str) -> Explanation:
    """Return the page with the commands that explain a field or recipe of the same name.

    `bulkhead` is a building block and a field; `pgbouncer` is a technology and has a recipe.
    """
    field = None if page.kind == "field" else field_at(topic)
    same_recipe = recipe(topic)
    namesakes = {"as a field": field and field.route, "in a manifest": same_recipe and same_recipe.topic}
    is_synonym = page.kind != "field" and field is None
    if is_synonym and (meant_field := field_of_synonym(topic)):
        namesakes["as a field"] = meant_field.route
    commands = {label: f"`archlint explain {shell_words(name)}`" for label, name in namesakes.items() if name}
    return replace(page, properties=page.properties | commands)


def _guide_page(topic: str) -> Explanation | None:
    topic_guide = guide(topic)
    return None if topic_guide is None else explanation_of_guide(topic_guide)


def _recipe_page(topic: str) -> Explanation | None:
    topic_recipe = recipe(topic)
    return None if topic_recipe is None else explanation_of_guide(topic_recipe)


def _incident_page(topic: str, registry: Registry) -> Explanation | None:
    all_incidents = (*incidents(), *unseen_incidents())
    match = next((incident for incident in all_incidents if incident.id == topic.lower()), None)
    return None if match is None else explanation_of_incident(match, registry.find(match.code))


def _problem_page(topic: str, registry: Registry) -> Explanation | None:
    match = problem(topic)
    return None if match is None else explanation_of_problem(match, registry.checks)


def _accepting_page(topic: str) -> Explanation | None:
    """Return the page on how to accept a finding, for topics such as `ignore` and `waiver`; else None."""
    return explanation_of_accepting() if topic.lower() in TOPICS else None


def _symptom_page(topic: str, catalogue: Catalogue, registry: Registry) -> Explanation | None:
    """Return the page of problems, limits and checks that match the text of an error, or None."""
    return explanation_of_symptom(topic.strip(), catalogue, registry.checks)


def unknown_technology(name: str, catalogue: Catalogue) -> str:
    """Return the message for an unknown technology, with a similar name if there is one."""
    similar = catalogue.similar(name)
    if similar:
        return f"unknown technology `{name}`; did you mean `{similar[0]}`?"
    return f"unknown technology `{name}`; run `archlint catalog technologies` for a list"


def _check_page(topic: str, registry: Registry) -> Explanation | None:
    """Return the page of the check, rule or manifest error that a code or name means, or None."""
    name, slash, rule = topic.lower().partition("/")
    for key in (name.upper(), name):
        if (check := registry.find(key)) and (not slash or rule in check.rules):
            laws = [law for law in Catalogue().laws() if law.carries(check.code)]
            return explanation_of(check, laws, incidents(), rule)
        for error in MANIFEST_ERRORS.values():
            if key in (error.code, error.name) and not slash:
                return explanation_of_error(error)
    return None


def _law_page(topic: str, catalogue: Catalogue, registry: Registry) -> Explanation | None:
    law = catalogue.law(topic)
    return None if law is None else explanation_of_law(law, registry.checks)


def _limit_page(topic: str, catalogue: Catalogue) -> Explanation | None:
    """Return the page of the limit that `technology/limit` names, or None."""
    name, slash, limit_id = topic.lower().partition("/")
    technology = catalogue.technology(name) if slash else None
    limits = technology.limits_named(limit_id) if technology else ()
    return explanation_of_limit(technology, limits) if technology and limits else None


def _technology_page(topic: str, catalogue: Catalogue) -> Explanation | None:
    technology = catalogue.technology(topic)
    return None if technology is None else explanation_of_technology(technology)


def _block_page(topic: str, catalogue: Catalogue, registry: Registry) -> Explanation | None:
    """Return the page of the capability, primitive or pattern that the topic names, or None."""

    def block_label(block_id: str) -> str:
        named_block = catalogue.block(block_id)
        return (
            f"{named_block.name} ({named_block.id})"
            if named_block is not None and named_block.id == block_id
            else block_id
        )

    block = catalogue.block(topic)
    return None if block is None else explanation_of_block(block, registry.checks, block_label)


def _field_page(topic: str, registry: Registry, exact: bool = False) -> Explanation | None:
    """Return the page of the manifest field that the topic names, or None. `exact` allows only the field's key."""
    fields = fields_named(topic)
    if not fields or (exact and fields[0].key != topic):
        return None
    return explanation_of_field(fields[0], registry.checks, fields[1:])


def _synonym_page(topic: str, registry: Registry) -> Explanation | None:
    """Return the page for a common term that has another name in manifests, or None."""
    return explanation_of_synonym(topic, registry.checks)


def _unknown_topic_message(topic: str, catalogue: Catalogue, registry: Registry) -> str:
    """Return the message for an unknown topic, with the closest topic if there is one."""

    lowered = topic.lower()
    names = {name.lower(): name for name in _topic_names(catalogue, registry)}
    if message := no_such_field(topic):
        return message
    head, slash, limit = lowered.partition("/")
    if slash and (registry.find(head) or registry.find(head.upper())):
        return f"unknown topic `{topic}`; did you mean `{registry.suggest(lowered)}`?"
    technology = catalogue.technology(head) if slash else None
    if technology is not None:
        similar_limit = closest_name(limit, [known_limit.id for known_limit in technology.limits], similarity=0.5)
        if not similar_limit:
            return f"unknown limit `{limit}` for `{head}`; run `archlint explain {head}` for a list"
        return f"unknown topic `{topic}`; did you mean `{technology.slug}/{similar_limit}`?"
    similar = closest_name(lowered, names, similarity=0.8 if slash else 0.6)
    similar = similar or closest_name(head, names)
    if similar:
        return f"unknown topic `{topic}`; did you mean `{names[similar]}`?"
    return (
        f"unknown topic `{topic}`. Run `archlint explain manifest` for the manifest format, "
        "`archlint catalog` for the kinds of topic, or `archlint catalog KIND` to list one kind"
    )


def _topic_names(catalogue: Catalogue, registry: Registry) -> Iterator[str]:
    """Yield the names and aliases of all topics."""
    topics: Iterable[tuple[str, ...]] = (
        *((check.code, check.name) for check in registry.checks),
        *((error.code, error.name) for error in MANIFEST_ERRORS.values()),
        *((law.id, law.name, *law.aliases) for law in catalogue.laws()),
        *((block.id, block.name, *block.aliases) for layer in LAYERS for block in catalogue.blocks(layer)),
        *((problem.id, problem.name, *problem.aliases) for problem in problems()),
        (*GUIDES, *(recipe.topic for recipe in recipes())),
        tuple(field.key for field in manifest_fields().values()),
        *(term.names for term in terms()),
        TOPICS,
    )
    for names in topics:
        yield from names
    for slug in catalogue.slugs():
        technology = catalogue.technology(slug)
        yield from (slug, *(technology.aliases if technology else ()))
        yield from dict.fromkeys(limit.name for limit in catalogue.limits(slug))
