"""Writes archlint/knowledge/deployment_schemas.tsv: the types and fields of Kubernetes, Kustomize and Compose.

    python -m tools.deployment_schemas SWAGGER=VERSION KUSTOMIZATION=VERSION COMPOSE=VERSION

Each argument is the path of a published schema, and the version to record. The table's heading says where to find them.
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from msgspec.structs import replace

from archlint.knowledge.deployment_schemas import ANY, CLOSED, QUANTITY, TABLE, Shape
from archlint.production.documents import COMPOSE_FILE, KUSTOMIZATION

Schema = dict[str, Any]

HEADING = """\
# The shapes of deployment files (CHG012). Made by tools/deployment_schemas.py: do not edit. Sources, all Apache-2.0:
#   Kubernetes {}, api/openapi-spec/swagger.json in https://github.com/kubernetes/kubernetes
#   SchemaStore {}, src/schemas/json/kustomization.json in https://github.com/SchemaStore/schemastore
#   compose-go {}, schema/compose-spec.json in https://github.com/compose-spec/compose-go
# The columns are the fields of `Shape` in deployment_schemas.py.
# name\tscalars\titems\tother_keys\trequired\tfields
"""
# The published schemas differ from the programs in these points. tools/shape_trials.py compares them.
NOT_REQUIRED = {
    "core.v1.HTTPHeader": ("value",),
    "core.v1.Sysctl": ("value",),
    "core.v1.SleepAction": ("seconds",),
    "core.v1.LimitRangeSpec": ("limits",),
    "core.v1.PreferredSchedulingTerm": ("preference",),
    "batch.v1.PodFailurePolicy": ("rules",),
    "storage.k8s.io/v1/CSIDriver": ("spec",),
    "storage.v1.TokenRequest": ("audience",),
}
ALSO_REQUIRED = {
    "core.v1.Container": ("image",),
    "core.v1.Probe": ("exec|httpGet|tcpSocket|grpc",),
    "core.v1.PodTemplateSpec": ("spec",),
    "core.v1.ExecAction": ("command",),
    "core.v1.SecretKeySelector": ("name",),
    "core.v1.ConfigMapKeySelector": ("name",),
    "core.v1.PersistentVolumeClaimSpec": ("accessModes", "resources"),
    "batch.v1.JobTemplateSpec": ("spec",),
    "batch.v1.JobSpec.template": ("spec",),
    "batch.v1.JobSpec.template.spec": ("restartPolicy",),
    "networking.v1.IngressBackend": ("service|resource",),
    "networking.v1.IngressServiceBackend": ("port",),
}
CLOSED_TYPES = (
    *(f"core.v1.{action}Action" for action in ("Exec", "HTTPGet", "TCPSocket", "GRPC")),
    "core.v1.EnvVar",
    "meta.v1.LabelSelector",
    COMPOSE_FILE,
)
"""Types that hardly ever gain a field, so an unknown one is a mistake."""

_STABLE_VERSION = re.compile(r"v\d{1,2}")
_SKIPPED_GROUPS = ("apiextensions.k8s.io",)  # tools generate these, and they are large
_SCALARS = ("string", "integer", "number", "boolean", "null")


class Converter:
    """Turns the definitions of one JSON schema into shapes. With `allows_null`, null fits everywhere."""

    def __init__(self, definitions: dict[str, Schema], names: dict[str, str], *, allows_null: bool) -> None:
        self._definitions = definitions
        self._names = names
        self._null = ("null",) if allows_null else ()
        self.shapes: dict[str, Shape] = {}

    def add(self, schema: Schema, place: str) -> str:
        """Add the shape of a schema and of all that it contains, and return its name.

        A shape with fields is named after its definition or place, and any other after its content.
        """
        if len(schema.get("oneOf", ())) == 1:
            return self.add(schema["oneOf"][0], place)
        if "$ref" in schema:
            key = schema["$ref"].rpartition("/")[2]
            name = self._names[key]
            return name if name in self.shapes else self.add(self._definitions[key], name)
        shape = self._shape(schema, place)
        if shape is None:
            return ANY
        name = place if shape.fields or place == QUANTITY else _name_by_content(shape)
        self.shapes[name] = replace(shape, name=name)
        return name

    def _shape(self, schema: Schema, place: str) -> Shape | None:
        """Return one shape that accepts all alternatives of a schema, or None if it accepts anything."""
        alternatives = list(self._alternatives(schema))
        if not all(map(_types_of, alternatives)):
            return None
        types = {name for alternative in alternatives for name in _types_of(alternative)}
        lists = [alternative for alternative in alternatives if "array" in _types_of(alternative)]
        mappings = [alternative for alternative in alternatives if "object" in _types_of(alternative)]
        properties = {key: value for mapping in mappings for key, value in mapping.get("properties", {}).items()}
        required = [key for key in properties if all(key in mapping.get("required", ()) for mapping in mappings)]
        items = [alternative.get("items", {}) for alternative in lists]
        return Shape(
            name=place,
            scalars=tuple(name for name in _SCALARS if name in (*types, *self._null)),
            items=self.add({"oneOf": items}, f"{place}[]") if lists else "",
            other_keys=self._map_values(mappings, place) if mappings and not properties else "",
            required=tuple(required),
            fields=frozendict({key: self.add(value, f"{place}.{key}") for key, value in properties.items()}),
        )

    def _map_values(self, mappings: list[Schema], place: str) -> str:
        """Return the name of the shape of the values in a mapping whose keys the user chooses."""
        values = [value for mapping in mappings for value in _value_schemas(mapping)]
        return self.add({"oneOf": values}, f"{place}.*") if values else ANY

    def _alternatives(self, schema: Schema) -> Iterator[Schema]:
        """Yield the schemas of which a value must fit one, with references followed and `allOf` merged."""
        if "$ref" in schema:
            yield from self._alternatives(self._definitions[schema["$ref"].rpartition("/")[2]])
        elif "oneOf" in schema and "properties" not in schema:
            for choice in schema["oneOf"]:
                yield from self._alternatives(choice)
        else:
            parts = [part for choice in schema.get("allOf", ()) for part in self._alternatives(choice)]
            properties = {key: value for part in (*parts, schema) for key, value in part.get("properties", {}).items()}
            yield schema | {"properties": properties} if parts else schema


def _types_of(schema: Schema) -> list[str]:
    if schema.get("format") == "int-or-string":
        return ["string", "integer"]
    if "enum" in schema or "const" in schema:
        return ["string"]
    types = schema.get("type", ["object"] if "properties" in schema else [])
    return [types] if isinstance(types, str) else list(types)


def _value_schemas(mapping: Schema) -> Iterator[Schema]:
    yield from (value for pattern, value in mapping.get("patternProperties", {}).items() if pattern != "^x-")
    if isinstance(mapping.get("additionalProperties"), dict):
        yield mapping["additionalProperties"]


def _name_by_content(shape: Shape) -> str:
    """Return a name such as `string|[string]|{string}`."""
    containers = (shape.items and f"[{shape.items}]", shape.other_keys and f"{{{shape.other_keys}}}")
    return "|".join(filter(None, (*shape.scalars, *containers)))


def of_kubernetes(swagger: Schema) -> Iterable[Shape]:
    """Return the shapes of the stable kinds, named like `apps/v1/Deployment`, and of the types in them."""
    definitions = swagger["definitions"]
    names = {key: ".".join(key.split(".")[-3:]) for key in definitions}
    kinds = {key: name for key, schema in definitions.items() if (name := _stable_kind(schema))}
    for key in kinds:
        # The cluster writes `status`, and SOPS removes its own key.
        definitions[key]["properties"] |= {"status": {}, "sops": {}}
    # The API server also reads a number as a quantity.
    definitions["io.k8s.apimachinery.pkg.api.resource.Quantity"]["type"] = ["string", "number"]
    # A Job's pod gets shapes of its own, because it requires more than other pods.
    template = definitions["io.k8s.api.core.v1.PodTemplateSpec"]
    fields = template["properties"] | {"spec": definitions["io.k8s.api.core.v1.PodSpec"]}
    definitions["io.k8s.api.batch.v1.JobSpec"]["properties"]["template"] = template | {"properties": fields}
    converter = Converter(definitions, names | kinds, allows_null=True)
    for key in kinds:
        converter.add({"$ref": key}, "")
    return converter.shapes.values()


def _stable_kind(schema: Schema) -> str | None:
    """Return `apiVersion/kind` if the definition is a stable kind that people write."""
    identities = schema.get("x-kubernetes-group-version-kind", ())
    has_object_metadata = schema.get("properties", {}).get("metadata", {}).get("$ref", "").endswith("ObjectMeta")
    if len(identities) != 1 or not has_object_metadata:
        return None
    (identity,) = identities
    if identity["group"] in _SKIPPED_GROUPS or not _STABLE_VERSION.fullmatch(identity["version"]):
        return None
    return "/".join(filter(None, (identity["group"], identity["version"], identity["kind"])))


def of_kustomize(schema: Schema) -> Iterable[Shape]:
    """Return only the types. The schema requires more than Kustomize does, and the importer checks the keys."""
    definitions = schema["definitions"]
    names = {key: f"kustomize.{key}" for key in definitions} | {"Kustomization": KUSTOMIZATION}
    converter = Converter(definitions, names, allows_null=True)
    converter.add(schema, "")
    shapes = converter.shapes.values()
    return [replace(shape, required=(), other_keys=ANY) if shape.fields else shape for shape in shapes]


def of_compose(schema: Schema) -> Iterable[Shape]:
    definitions = schema["$defs"]
    converter = Converter(definitions, {key: f"compose.{key}" for key in definitions}, allows_null=False)
    converter.add(schema, COMPOSE_FILE)
    return converter.shapes.values()


def corrected(shape: Shape) -> Shape:
    required = (key for key in shape.required if key not in NOT_REQUIRED.get(shape.name, ()))
    other_keys = CLOSED if shape.name in CLOSED_TYPES else shape.other_keys
    return replace(shape, required=(*required, *ALSO_REQUIRED.get(shape.name, ())), other_keys=other_keys)


def row_of(shape: Shape) -> str:
    fields = " ".join(f"{key}={name}" for key, name in shape.fields.items())
    cells = (shape.name, " ".join(shape.scalars), shape.items, shape.other_keys, " ".join(shape.required), fields)
    return "\t".join(cell or "-" for cell in cells) + "\n"


def main(arguments: list[str]) -> None:
    sources = [argument.rpartition("=") for argument in arguments]
    swagger, kustomization, compose = (json.loads(Path(path).read_bytes()) for path, _, _ in sources)
    shapes = (*of_kubernetes(swagger), *of_kustomize(kustomization), *of_compose(compose))
    rows = sorted({row_of(corrected(shape)) for shape in shapes})
    heading = HEADING.format(*(version for _, _, version in sources))
    (Path(__file__).parents[1] / "archlint" / "knowledge" / TABLE).write_text(heading + "".join(rows), "utf-8")


if __name__ == "__main__":
    main(sys.argv[1:])
