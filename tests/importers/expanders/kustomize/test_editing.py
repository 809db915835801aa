"""A pruned walk gives the same values and locations as a full one, and builds no parts for what it skips."""

import random

import pytest
import yaml

from archlint.importers.expanders.gitops import substitution
from archlint.importers.expanders.kustomize import editing, references, transformers
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.reading.files import ParsedFile
from archlint.production.parts import Part

DOCUMENTS_PER_SEED = 40
KINDS = sorted({"Role", *(kind for kinds in references.REFERENCES.values() for kind in kinds)})
PAIRS_OF_KEYS = [
    *references.REFERENCES,
    *((parent, "name") for parent in ("subjects", "service", "roleRef", "properties")),
    *((parent, "image") for parent in ("containers", "initContainers", "properties")),
    *((parent, "value") for parent in ("command", "args", "data", "env")),
    ("spec", "roleRef"),
    ("spec", "subjects"),
]
PLACEHOLDERS = ["${SIZE}", "db-${SIZE}", "${OTHER:=2}", "$${SIZE}", "$SIZE", "__size__", "db-#{Size}#", "#{Size}"]
SCALARS = [*PLACEHOLDERS, "^[a-z]+$", "web:1", "other", "", 3, True, None]


def parsed(data: object) -> Part:
    (document,) = ParsedFile("objects.yaml", yaml.safe_dump(data)).documents
    return document


def random_value(rng: random.Random, depth: int, earlier: list[object]) -> object:
    """Return a nested value. One that repeats an earlier list or mapping becomes a YAML alias."""
    shape = rng.choice(["name", "scalar", "reference", "alias", "list", "mapping", "mapping"][: 7 if depth else 3])
    if shape == "name":
        return "web"
    if shape == "scalar":
        return rng.choice(SCALARS)
    if shape == "alias":
        return rng.choice(earlier)
    if shape == "reference":
        value: object = {"kind": rng.choice(["Role", "Service", "ServiceAccount"]), "name": "web"}
    elif shape == "list":
        value = [random_value(rng, depth - 1, earlier) for _ in range(rng.randint(0, 2))]
    else:
        value = random_mapping(rng, depth - 1, earlier)
    earlier.append(value)
    return value


def random_mapping(rng: random.Random, depth: int, earlier: list[object]) -> dict[str, object]:
    mapping: dict[str, object] = {}
    for parent, key in rng.sample(PAIRS_OF_KEYS, 3):
        inner = {key: random_value(rng, depth, earlier)}
        mapping[parent] = rng.choice([inner, [inner], inner[key]])
    return mapping


def workload(spec: object) -> Part:
    return parsed({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "shop"}, "spec": spec})


def renamed(kind: str) -> Resource:
    before, after = (parsed({"kind": kind, "metadata": {"name": name}}) for name in ("web", "prod-web"))
    return Resource(after, Resource(before))


RENAMED = list(map(renamed, KINDS))
IMAGES = parsed([{"name": "web", "newTag": "2"}])
VARIABLES = dict(parsed({"SIZE": 5}).items())


def follow_names(document: Part) -> Part:
    build = Build([Resource(document), *RENAMED])
    references.follow_names(build)
    return build.resources[0].part


def set_images(document: Part) -> Part:
    build = Build([Resource(document)])
    transformers.set_images(build, IMAGES)
    return build.resources[0].part


def substitute(document: Part) -> Part:
    return substitution.substitute_document(document, VARIABLES, is_complete=True)


WALKS = pytest.mark.parametrize(
    ("module", "walk"),
    [
        pytest.param(references, follow_names, id="names"),
        pytest.param(transformers, set_images, id="images"),
        pytest.param(substitution, substitute, id="variables"),
        pytest.param(substitution, substitution.without_variables, id="placeholders"),
    ],
)


def with_locations(part: Part) -> tuple[object, ...]:
    children = [with_locations(child) for child in (*part.values(), *part.each())]
    return part.entry, type(part.value), children


def mapped_in_full(part, change, may_change):
    """Walk all branches, and assert that `may_change` accepts each entry that changes."""

    def checked_change(parent, entry):
        result = change(parent, entry)
        key = parent if isinstance(entry.name, int) else entry.name
        assert result.value is entry.value or may_change(key, entry.value)
        return result

    return editing.mapped(part, checked_change)


def test_a_list_item_is_found_by_the_key_of_its_list():
    def doubled(parent, part):
        return part.with_value(part.value * 2) if parent == "ports" and part.number() else part

    document = parsed({"spec": {"ports": [1, [2]], "sizes": [3]}})
    result = editing.mapped(document, doubled, lambda key, _: key == "ports")
    assert result.value == {"spec": {"ports": [2, [4]], "sizes": [3]}}


@WALKS
@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("seed", range(12))
def test_pruning_changes_no_result(module, walk, seed, monkeypatch):
    rng = random.Random(seed)
    specs = (random_mapping(rng, 3, [{"containers": [{"image": "web"}]}]) for _ in range(DOCUMENTS_PER_SEED))
    documents = list(map(workload, specs))
    pruned = list(map(walk, documents))
    monkeypatch.setattr(module, "mapped", mapped_in_full)
    assert list(map(with_locations, pruned)) == [with_locations(walk(document)) for document in documents]
    assert any(result.value != document.value for result, document in zip(pruned, documents, strict=True))


@WALKS
def test_the_size_of_a_schema_does_not_change_how_many_parts_are_built(module, walk, monkeypatch):
    def parts_built(fields: int) -> int:
        properties = {
            f"field{number}": {"properties": {"name": {"type": "string", "pattern": "^[a-z]+$"}}}
            for number in range(fields)
        }
        document = workload({"schema": properties, "containers": [{"image": "web"}], "serviceName": "${SIZE}"})
        built = []
        initialise = Part.__init__
        with monkeypatch.context() as patch:
            patch.setattr(Part, "__init__", lambda *arguments: built.append(initialise(*arguments)))
            walk(document)
        return len(built)

    assert parts_built(200) == parts_built(2) > 0
