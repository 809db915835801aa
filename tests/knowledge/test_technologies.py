"""Every technology that archlint brings is checked here, so that a new file needs no new test."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any, get_args

import jsonschema
import pytest
import yaml

import archlint.knowledge
from archlint.knowledge.catalogue import Catalogue, CatalogueError
from archlint.knowledge.compiling import compiled
from archlint.knowledge.measures import MEASURES, UNITS
from archlint.knowledge.schema import technology_schema
from archlint.knowledge.tables import write_tables
from archlint.knowledge.technology import CARRIERS, Technology
from archlint.manifest.models.base import Spec
from archlint.manifest.models.calls import CallSpec, PublishSpec
from archlint.manifest.models.components.brokers import BrokerSpec, TopicSpec
from archlint.manifest.models.components.caches import CacheSpec
from archlint.manifest.models.components.datastores import DatastoreSpec
from archlint.manifest.models.components.networks import NetworkSpec
from archlint.manifest.models.components.services import ConsumeSpec, ServiceSpec

KNOWLEDGE = Path(archlint.knowledge.__file__).parent
SCHEMA_FILE = Path(__file__).parents[2] / "schemas" / "technology.schema.json"
SLUGS = Catalogue().slugs()
VALIDATOR = jsonschema.Draft202012Validator(technology_schema())


def known(slug: str) -> Technology:
    technology = Catalogue().technology(slug)
    assert technology is not None
    return technology


def written(slug: str) -> Any:
    text = (KNOWLEDGE / "technologies" / f"{slug}.yaml").read_text("utf-8")
    return yaml.load(text, Loader=yaml.CSafeLoader)


def test_the_schema_file_is_what_the_tables_say() -> None:
    assert json.loads(SCHEMA_FILE.read_text("utf-8")) == technology_schema()


def test_the_schema_is_a_schema() -> None:
    jsonschema.Draft202012Validator.check_schema(technology_schema())


@pytest.mark.parametrize("slug", SLUGS)
def test_a_technology_validates(slug: str) -> None:
    assert [error.message for error in VALIDATOR.iter_errors(written(slug))] == []


@pytest.mark.parametrize("slug", SLUGS)
def test_no_limit_is_written_twice_under_one_condition(slug: str) -> None:
    keys = Counter((limit.id, str(limit.condition), limit.provenance) for limit in known(slug).limits)
    assert [key for key, count in keys.items() if count > 1] == []


@pytest.mark.parametrize("slug", SLUGS)
def test_units_fit_their_measures(slug: str) -> None:
    measured = [limit for limit in known(slug).limits if limit.measure is not None]
    assert bool(measured) == any("measure" in limit for limit in written(slug).get("limits", ()))
    for limit in measured:
        assert UNITS[limit.unit].dimension == MEASURES[limit.measure].dimension, limit.name


@pytest.mark.parametrize("slug", SLUGS)
def test_binding_limits_have_an_address(slug: str) -> None:
    bare = [x.name for x in known(slug).limits if x.kind in ("hard", "quota", "sla") and x.source.url is None]
    assert bare == []


@pytest.mark.parametrize("slug", SLUGS)
def test_figures_of_the_framework_are_low_and_never_err(slug: str) -> None:
    framework = [x for x in known(slug).limits if x.provenance == "framework"]
    assert [x.name for x in framework if x.confidence != "low" or x.can_err] == []


@pytest.mark.parametrize("slug", SLUGS)
def test_modes_of_conditions_are_modes_of_the_technology(slug: str) -> None:
    technology = known(slug)
    conditions = [x.condition for x in technology.limits] + [x.condition for x in technology.defaults]
    assert {x.mode for x in conditions} - {None} <= set(technology.modes)


MODELS: dict[str, tuple[type[Spec], ...]] = {
    "store": (DatastoreSpec,),
    "cache": (CacheSpec,),
    "broker": (BrokerSpec,),
    "topic": (TopicSpec,),
    "publish": (PublishSpec,),
    "consume": (ConsumeSpec,),
    "service": (ServiceSpec, NetworkSpec),
    "call": (CallSpec,),
}
"""Models of what carries a default."""


def has_field(model: Any, steps: list[str]) -> bool:
    """Whether a path of keys leads to a field, in any arm of the unions on the way."""
    if not steps:
        return True
    if isinstance(model, type) and issubclass(model, Spec):
        names = {field.alias or name: field for name, field in model.model_fields.items()}
        return steps[0] in names and has_field(names[steps[0]].annotation, steps[1:])
    return any(has_field(arm, steps) for arm in get_args(model))


@pytest.mark.parametrize("slug", SLUGS)
def test_defaults_are_of_fields_that_manifests_have(slug: str) -> None:
    unknown = [
        (default.of, default.field)
        for default in known(slug).defaults
        if default.field and not any(has_field(model, default.field.split(".")) for model in MODELS[default.of])
    ]
    assert unknown == []


def test_each_carrier_of_defaults_has_its_models() -> None:
    assert set(MODELS) == set(CARRIERS)


def test_the_tables_are_what_the_technologies_say(tmp_path):
    (tmp_path / "compiled").mkdir()
    write_tables(tmp_path)
    for name in ("known_keys.py", "known_names.py", "known_settings.py", "known_signs.py"):
        committed = (KNOWLEDGE / "generated" / name).read_text("utf-8")
        assert committed == (tmp_path / "generated" / name).read_text("utf-8"), "run `make schemas`"


@pytest.mark.parametrize("slug", SLUGS)
def test_a_compiled_file_holds_what_the_yaml_says(slug):
    file = KNOWLEDGE / "technologies" / f"{slug}.yaml"
    text = file.read_text("utf-8")
    expected = written(slug)
    assert (KNOWLEDGE / "compiled" / f"{slug}.json").exists() == ("limits" in expected), "run `make schemas`"
    if "limits" in expected:
        plain = {key: value for key, value in expected.items() if not key.startswith("x-")}
        assert compiled(file, text) == plain, "run `make schemas`"
        assert compiled(file, text + "# changed") is None


def test_no_name_or_sign_is_of_two_technologies():
    every = [known(slug) for slug in SLUGS]
    names = Counter(name for one in every for name in {one.slug, *one.aliases})
    signs = Counter(sign for one in every for sign in (*one.signs.images, *one.signs.resources, *one.signs.schemes))
    ports = Counter(port for one in every for port in one.signs.ports)
    assert [name for name, count in (names + signs + ports).items() if count > 1 and name not in names] == []
    assert [name for name, count in names.items() if count > 1] == []


@pytest.mark.parametrize("slug", SLUGS)
def test_what_a_variant_runs_is_a_technology(slug):
    technology = known(slug)
    runs = {technology.variant_of, *(variant.runs for variant in technology.variants)} - {None}
    assert runs <= set(SLUGS) - {slug}
    assert {variant.mode for variant in technology.variants} - {None} <= set(technology.modes) or not technology.modes


def test_measures_are_named_by_their_table() -> None:
    assert all(name == measure.name and measure.description for name, measure in MEASURES.items())


# Each fault is refused by the loader, at its place, and by the schema.
Change = Callable[[dict[str, Any]], Any]
FAULTS: dict[str, Change] = {
    "unknown measure `partitions_per_moon`": lambda limit: limit.update(measure="partitions_per_moon"),
    "is invalid for": lambda limit: limit.update(unit="MiB"),
    "invalid value `parsecs` for `unit`": lambda limit: limit.update(unit="parsecs"),
    "invalid value `suggested` for `kind`": lambda limit: limit.update(kind="suggested"),
    "unknown field `breks`": lambda limit: limit.update(breks="typo"),
    "`breaks` is missing": lambda limit: limit.pop("breaks"),
    "must be a non-negative number": lambda limit: limit.update(value="many"),
    "requires a source URL": lambda limit: limit["source"].pop("url"),
    "expected a version range": lambda limit: limit.update(condition={"versions": "new"}),
    "is invalid for a limit of kind price": lambda limit: limit.update(kind="price"),
    "is invalid for a limit of kind sla": lambda limit: limit.update(kind="sla"),
    "can't exceed 100%": lambda limit: limit.update(kind="sla", value=101, unit="%", measure="memory_share"),
    "must be lower-case words": lambda limit: limit.update(id="Topics Per Cluster"),
}


def a_technology() -> dict[str, Any]:
    limit = {
        "id": "topics",
        "value": 10,
        "unit": "topics",
        "scope": "cluster",
        "kind": "hard",
        "measure": "topics_per_cluster",
        "breaks": "no topic can be created",
        "confidence": "high",
        "source": {"title": "Manual", "year": 2025, "url": "https://example.org/manual"},
    }
    return {"slug": "mailer", "name": "Mailer", "kinds": ["broker"], "limits": [limit]}


def test_the_unchanged_technology_is_accepted_by_both(tmp_path: Path) -> None:
    (tmp_path / "mailer.yaml").write_text(yaml.safe_dump(a_technology()), encoding="utf-8")
    assert Catalogue([tmp_path]).technology("mailer") is not None
    assert VALIDATOR.is_valid(a_technology())


@pytest.mark.parametrize("message", FAULTS)
def test_a_fault_is_refused_by_loader_and_schema(message: str, tmp_path: Path) -> None:
    data = a_technology()
    FAULTS[message](data["limits"][0])
    (tmp_path / "mailer.yaml").write_text(yaml.safe_dump(data, sort_keys=False), encoding="utf-8")
    with pytest.raises(CatalogueError) as caught:
        Catalogue([tmp_path]).technology("mailer")
    assert message in caught.value.message
    assert caught.value.line > 1
    assert not VALIDATOR.is_valid(data)
