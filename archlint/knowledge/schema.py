"""The JSON Schema of a technology's file, made from the tables that the loader checks with."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, get_args

from archlint.knowledge.behaviours import BEHAVIOURS
from archlint.knowledge.blocks.names import CAPABILITIES
from archlint.knowledge.building import BY_ACCOUNT, DIMENSION_OF_KIND, LIMIT_ID, NEEDS_URL
from archlint.knowledge.catalogue import SLUG
from archlint.knowledge.guarantees import TRAITS, USES
from archlint.knowledge.keys import Meaning
from archlint.knowledge.measures import MEASURES, UNITS
from archlint.knowledge.source import CONFIDENCES, PROVENANCES
from archlint.knowledge.technology import (
    CARRIERS,
    DEAD_LETTER_PLACES,
    DIRECTIONS,
    DUPLICATES,
    LIMIT_KINDS,
    MACHINES,
    NEEDS,
    STEPS,
    TECHNOLOGY_KINDS,
    ZEROS,
    WorkloadKind,
)

Schema = dict[str, Any]

_BOUND = r"(>=|<=|>|<|==)?\d+(\.\d+)*"


def technology_schema() -> Schema:
    """Return the JSON Schema (2020-12) of a technology's file. Objects allow no unknown keys, except `x-` keys."""
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "A technology of the archlint catalogue",
        **_closed_object_schema(_TECHNOLOGY, ("slug", "name", "kinds")),
        "$defs": {
            "source": _closed_object_schema(_SOURCE, ("title", "year")),
            "condition": _closed_object_schema(_CONDITION, ()),
            "versions": {"type": "string", "pattern": f"^{_BOUND}(\\s+{_BOUND})*$"},
            "limit": _limit_schema(),
            "plans": _closed_object_schema(_PLANS, ("key", "names")),
            "default": _closed_object_schema(_DEFAULT, ("key", "of", "value", "source")),
            "setting": _closed_object_schema(_SETTING, ("key",)),
            "behaviour": _closed_object_schema(_BEHAVIOUR, ("does", "source")),
            "variant": _closed_object_schema(_VARIANT, ()),
            "guarantee": _closed_object_schema(_GUARANTEE, ("gives", "to", "otherwise", "source")),
            "signal": _closed_object_schema(_SIGNAL, ("shows", "query", "source")),
            "action": _closed_object_schema(_ACTION, ("do", "command", "cost", "undo", "source")),
            "command": _closed_object_schema(_COMMAND, ("step", "command", "target", "source")),
            "not_restored": _closed_object_schema(_NOT_RESTORED, ("what", "source")),
            "chart": _closed_object_schema(_CHART, ("names", "publisher", "image", "port", "layouts", "source")),
            "layout": _closed_object_schema(_LAYOUT, ()),
            "warned": _closed_object_schema(_WARNED, ("do", "because", "source")),
        },
    }


def _limit_schema() -> Schema:
    required = ("id", "unit", "scope", "kind", "breaks", "confidence", "source")
    fits = [_measure_unit_rule(dimension) for dimension in sorted({measure.dimension for measure in MEASURES.values()})]
    kinds = [_kind_unit_rule(kind, dimension) for kind, dimension in DIMENSION_OF_KIND.items()]
    figure = {"anyOf": [{"required": ["value"]}, {"required": ["by_plan"]}]}
    return {**_closed_object_schema(_LIMIT, required), "allOf": [figure, _url_rule(), *kinds, *fits]}


def _url_rule() -> Schema:
    """Return the schema rule that a hard limit, a quota or an SLA needs the URL of its source."""
    kinds = {"properties": {"kind": {"enum": list(NEEDS_URL)}}}
    return {"if": kinds, "then": {"properties": {"source": {"required": ["url"]}}}}


def _measure_unit_rule(dimension: str) -> Schema:
    """Return the schema rule that a limit on a measure of this dimension uses a unit of that dimension."""
    measures = [name for name, measure in MEASURES.items() if measure.dimension == dimension]
    units = [name for name, unit in UNITS.items() if unit.dimension == dimension]
    bounded = {"properties": {"measure": {"enum": measures}}, "required": ["measure"]}
    return {"if": bounded, "then": {"properties": {"unit": {"enum": units}}}}


def _kind_unit_rule(kind: str, dimension: str) -> Schema:
    """Return the schema rule that a limit of this kind uses a unit of the dimension. An SLA is at most 100%."""
    units: Schema = {"unit": {"enum": [name for name, unit in UNITS.items() if unit.dimension == dimension]}}
    if kind == "sla":
        units["value"] = {"maximum": 100}
    return {"if": {"properties": {"kind": {"const": kind}}, "required": ["kind"]}, "then": {"properties": units}}


def _slug_list_schema(description: str) -> Schema:
    return _list_schema({"type": "string", "pattern": f"^{SLUG.pattern}$"}, description)


def _closed_object_schema(properties: Mapping[str, Schema], required: Iterable[str]) -> Schema:
    return {
        "type": "object",
        "properties": dict(properties),
        "patternProperties": {"^x-": True},
        "required": list(required),
        "additionalProperties": False,
    }


def _text_schema(description: str) -> Schema:
    return {"type": "string", "minLength": 1, "description": description}


def _enum_schema(values: Iterable[str], description: str) -> Schema:
    return {"enum": list(values), "description": description}


def _reference_schema(name: str, description: str) -> Schema:
    return {"$ref": f"#/$defs/{name}", "description": description}


def _list_schema(items: Schema, description: str) -> Schema:
    return {"type": "array", "items": items, "description": description}


_SOURCE: Mapping[str, Schema] = {
    "title": _text_schema("Title of the document"),
    "year": {
        "type": "integer",
        "minimum": 1900,
        "maximum": 2100,
        "description": "Year in which its figures were valid",
    },
    "url": {"type": "string", "pattern": "^https?://", "description": "Where it can be read"},
    "author": _text_schema("Who wrote it"),
    "place": _text_schema("Page or section"),
}

_CONDITION: Mapping[str, Schema] = {
    "mode": _text_schema("Mode of the technology, as a manifest states it"),
    "versions": _reference_schema("versions", "Versions for which it holds, such as `>=1.1 <4.0`"),
    "tier": _text_schema("Tier, plan or edition of a managed service; `*` matches any text"),
}

_PLANS: Mapping[str, Schema] = {
    "key": _text_schema("The vendor's word, under which `settings` state the plan or size"),
    "also": _list_schema({"type": "string"}, "Other words for it, such as attributes of Terraform"),
    "names": _list_schema({"type": "string"}, "All plans or sizes, the smallest first; `*` matches any text"),
    "aliases": {
        "type": "object",
        "additionalProperties": {"type": "string"},
        "description": "Other names, each with the plan that it means",
    },
    "with_standby": _text_schema("The smallest plan that fails over, where only a change of plan adds a standby"),
}

_LIMIT: Mapping[str, Schema] = {
    "id": {
        "type": "string",
        "pattern": f"^{LIMIT_ID.pattern}$",
        "description": "Name; may occur once for each condition",
    },
    "value": {
        "anyOf": [{"type": "number", "minimum": 0}, {"const": BY_ACCOUNT}],
        "description": f"The figure, in the unit; `{BY_ACCOUNT}` for a quota without a public one, which is asked for",
    },
    "by_plan": {
        "type": "object",
        "additionalProperties": {"anyOf": [{"type": "number", "minimum": 0}, {"const": BY_ACCOUNT}]},
        "description": "The figure of each plan, which replaces `value`. `*` matches any text; the first match holds",
    },
    "unit": _enum_schema(UNITS, "Unit of the value"),
    "scope": _text_schema("What one limit is for: cluster, broker, topic, account and region, ..."),
    "kind": _enum_schema(LIMIT_KINDS, "Kind of limit"),
    "direction": _enum_schema(DIRECTIONS, "max unless it says that at least this much is needed"),
    "measure": _enum_schema(MEASURES, "Quantity of a manifest that it bounds"),
    "key": _text_schema("Configuration key that sets it, or whose value a hard limit caps"),
    "also": _list_schema({"type": "string"}, "Other keys that set it, such as a topic's own"),
    "key_unit": _enum_schema(UNITS, "Unit of a bare number at the key, where it is not bytes or a plain count"),
    "not_compared": _text_schema("Why no figure of a manifest can be compared with it"),
    "memory_each": {
        "type": "number",
        "exclusiveMinimum": 0,
        "description": "Bytes of the machine's memory for each unit",
    },
    "shard_counts": {
        "type": "array",
        "items": {"type": "integer", "minimum": 1},
        "description": "The numbers of shards that are sold. The figure holds for the largest; fewer get their share",
    },
    "by_memory": _list_schema(
        {
            "type": "object",
            "properties": {"from_gib": {"type": "number", "minimum": 0}, "value": {"type": "number", "minimum": 0}},
            "required": ["from_gib", "value"],
            "additionalProperties": False,
        },
        "Lower values of smaller machines, each from so many GiB of memory on",
    ),
    "advice": _text_schema("What the vendor advises, where it raises no such limit on request; no final period"),
    "per_key": {"type": "number", "exclusiveMinimum": 0, "description": "Limit for each unit of what the key sets"},
    "zero": _enum_schema(ZEROS, "What 0 means for this key, if it has a special meaning"),
    "if_set": {"type": "boolean", "description": "Whether it binds only where a manifest sets its key"},
    "lifted_by": _text_schema("Value of the key that removes the limit"),
    "condition": _reference_schema("condition", "When it holds; always where nothing is said"),
    "breaks": _text_schema("What happens beyond it"),
    "error": _text_schema("What users or logs then see"),
    "note": _text_schema("What a reader must know to apply it"),
    "confidence": _enum_schema(
        CONFIDENCES, "high: read in the source; medium: derived or disputed; low: unverified, never an error"
    ),
    "provenance": _enum_schema(
        PROVENANCES, "framework: shown next to the source, decides nothing where a source has a figure"
    ),
    "source": _reference_schema("source", "Where the figure comes from"),
}

_DEFAULT: Mapping[str, Schema] = {
    "key": _text_schema("Configuration key"),
    "of": _enum_schema(CARRIERS, "What has the setting"),
    "field": _text_schema("Field of the manifest that states the same, relative to `of`"),
    "value": {"type": ["number", "string", "boolean"], "description": "What holds where nothing is set"},
    "unit": _enum_schema(UNITS, "Unit of a value that is a quantity"),
    "condition": _reference_schema("condition", "When it holds"),
    "note": _text_schema("What a reader must know to apply it"),
    "source": _reference_schema("source", "Where it is documented"),
}

_SETTING: Mapping[str, Schema] = {
    "key": _text_schema("Configuration key, as limits and defaults name it"),
    "names": _list_schema(
        {"type": "string"}, "Flags, variables, and attributes of Terraform and CloudFormation that set it"
    ),
    "unit": _enum_schema(UNITS, "Unit of a bare number under these names, where it is not that of the key"),
    "field": _text_schema("Field of the manifest that states the same; checks read the setting where it is not stated"),
    "means": _enum_schema(get_args(Meaning), "What it controls; checks find the setting by this word"),
    "when": _text_schema("Of a switch: the word with which it states `value` in the field; `*` matches any text"),
    "value": {
        "type": ["number", "string", "boolean"],
        "description": "What the field is then, as a manifest writes it",
    },
}

_BEHAVIOUR: Mapping[str, Schema] = {
    "does": {"oneOf": [{"const": name, "description": text} for name, text in BEHAVIOURS.items()]},
    "holds": {"type": "boolean", "description": "false: it does not, unlike what it is a variant of"},
    "condition": _reference_schema("condition", "When it behaves so; always where nothing is said"),
    "note": _text_schema("What a reader must know to rely on it"),
    "source": _reference_schema("source", "The page that states it"),
}

_GUARANTEE: Mapping[str, Schema] = {
    "gives": _enum_schema(CAPABILITIES, "Capability of the catalogue"),
    "to": _enum_schema(USES, "The use in which it is given; `messages` are what consumers get"),
    "key": _text_schema("Configuration key that decides"),
    "default": _text_schema("Value of the key where nothing is configured; `unknown` if only the application knows"),
    "kept_by": _list_schema(
        {"type": "string"}, "Values that give it, the best first; `*` is any, `>=2` any such number"
    ),
    "given": {"type": "boolean", "description": "Whether it is given; with a key, whether `kept_by` is enough"},
    "alone": {"type": "boolean", "description": "true: a single consumer gets it in any case"},
    "when": _list_schema({"type": "string"}, "Settings that must all be stated for it to count, as `key=value`"),
    "where": _list_schema(_enum_schema(TRAITS, "What the manifest shows"), "It counts only with one of these"),
    "exception": {"type": "boolean", "description": "true: it can take the capability away, and does not give it"},
    "otherwise": _text_schema("What users see without it"),
    "remedy": _text_schema("What gives it, where that is more than a value of the key"),
    "condition": _reference_schema("condition", "When it holds"),
    "source": _reference_schema("source", "The page that states it"),
}

_VARIANT: Mapping[str, Schema] = {
    "names": _slug_list_schema("Names that also say the mode or the engine, such as `rds-postgresql`"),
    "mode": _text_schema("Mode that these names mean"),
    "runs": {"type": "string", "pattern": f"^{SLUG.pattern}$", "description": "Slug of the technology that runs then"},
}

_NEEDS: Schema = {"oneOf": [{"const": need, "description": f"Needs {text}"} for need, text in NEEDS.items()]}
_MACHINES: Schema = {"oneOf": [{"const": word, "description": text} for word, text in MACHINES.items()]}

_SIGNAL: Mapping[str, Schema] = {
    "shows": _text_schema("What the figure is"),
    "query": _text_schema("In PromQL; `$name` means the component, and `$exporter` the labels of its exporter"),
    "above": {"type": "number", "description": "Unhealthy above this value"},
    "below": {"type": "number", "description": "Unhealthy below this value"},
    "of": _text_schema("Field of a component in a manifest, such as `connections.max`: the figure is a share of it"),
    "unit": _text_schema("Unit of the figure, such as `s`"),
    "normal_in": _list_schema(
        {"enum": list(TECHNOLOGY_KINDS)}, "Kinds of component that pass the figure while healthy"
    ),
    "optional": {"type": "boolean", "description": "A usual setup may have no data for it, and no alert reports that"},
    "needs": _NEEDS,
    "source": _reference_schema("source", "The page of the exporter, or of the figure"),
}

_FIT: Mapping[str, Schema] = {
    "condition": _reference_schema("condition", "What the manifest must state for it to be printed"),
    "versions": _text_schema(
        "The versions that have it, such as `>=10`; it is also printed where no version is stated"
    ),
    "not_for": _list_schema(
        {"type": "string"},
        "Technologies, modes and tiers that do not get it; `elsewhere`: a failover to another component or region; "
        "`standby`: a store with a standby; `one-node`: a store that states one node",
    ),
    "needs": _NEEDS,
    "source": _reference_schema("source", "The page that states it"),
}

_PRINTED: Mapping[str, Schema] = {
    "command": _text_schema(
        "For a shell; words in capitals are for the reader to fill in. `$name` is the component, `$host` its address, "
        "`$object` its name if that is a DNS name, `$workload` its kind and name in Kubernetes, `$count` and "
        "`$current` the new and the stated number of instances"
    ),
    "target": _text_schema("What the command acts on, and what the words in capitals mean"),
    **_FIT,
}

_ACTION: Mapping[str, Schema] = {
    "when": _text_schema("The situation that it is for, as it reads after `if`"),
    "do": _text_schema("What is safe to do, as an instruction"),
    "cost": _text_schema("What it costs users or data"),
    "undo": _text_schema("How to roll it back"),
    **_PRINTED,
}

_COMMAND: Mapping[str, Schema] = {
    "step": {"enum": list(STEPS), "description": "The step of a runbook"},
    "nodes": {"type": "integer", "minimum": 1, "description": "How many nodes a `restore` makes"},
    "unattended": _text_schema(
        "A `test-failover` as an experiment runs it: it asks nothing, and has only `$object` to fill in"
    ),
    **_PRINTED,
}

_NOT_RESTORED: Mapping[str, Schema] = {
    "what": _text_schema("What the team must set up again, as it reads in a list"),
    "kept_by": _text_schema("The option or word with which a command brings it back"),
    "setting": _text_schema(
        "The key of a switch or a whole number. If it is stated, `$settings` in a command has `kept_by` with its value"
    ),
    **_FIT,
}

_WARNED: Mapping[str, Schema] = {
    "do": _text_schema("What not to do, as an instruction"),
    "because": _text_schema("What happens then"),
    "needs": _NEEDS,
    "source": _reference_schema("source", "The page that states it"),
}

_CHART_VALUES: Schema = {"type": "object", "additionalProperties": {"type": ["string", "number", "boolean"]}}

_CHART: Mapping[str, Schema] = {
    "names": _list_schema({"type": "string"}, "Names of the chart"),
    "publisher": _text_schema(
        "A word in the address of its repository. Of others' charts only the technology is taken"
    ),
    "since": {"type": "integer", "minimum": 0, "description": "The first major version that has these defaults"},
    "versioned_until": _text_schema(
        "Up to this version of the chart, its default image is known to have a versioned tag"
    ),
    "named": _text_schema(
        "Name of its workload: `{fullname}` is Helm's usual name, other words in braces are keys of values"
    ),
    "image": _text_schema("The image that it runs, without a tag"),
    "port": {"type": "integer", "minimum": 1, "maximum": 65535, "description": "The port that applications call"},
    "defaults": {**_CHART_VALUES, "description": "Its default values, by keys that are written with dots"},
    "layouts": {**_list_schema({"$ref": "#/$defs/layout"}, "How it runs: the first that applies holds"), "minItems": 1},
    "source": _reference_schema("source", "The chart"),
}

_LAYOUT: Mapping[str, Schema] = {
    "when": {**_CHART_VALUES, "description": "The values with which it applies"},
    "kind": {"enum": list(get_args(WorkloadKind)), "description": "StatefulSet, unless it is stated"},
    "fixed": {"type": "integer", "minimum": 0, "description": "Pods that no key counts, such as a primary"},
    "counts": _list_schema({"type": "string"}, "Keys whose values are added to them"),
    "section": _text_schema("The key above `resources`, `persistence` and the probes"),
    "services": _list_schema({"type": "string"}, "Names of its Services: `{name}` is the name of the workload"),
    "needs": {**_CHART_VALUES, "description": "The values that it needs to survive a lost pod; a number is a minimum"},
    "new_volumes": {"type": "boolean", "description": "Whether a change to it leaves the old volumes behind"},
}

_DEAD_LETTERS: Mapping[str, Schema] = {
    "to": {"oneOf": [{"const": place, "description": text} for place, text in DEAD_LETTER_PLACES.items()]},
    "advice": _text_schema("The Fix where no topic can be added for dead letters; no final period"),
}

_TECHNOLOGY: Mapping[str, Schema] = {
    "slug": {"type": "string", "pattern": f"^{SLUG.pattern}$", "description": "The name of the file"},
    "name": _text_schema("Name as its makers write it"),
    "kinds": {
        "type": "array",
        "items": {"enum": list(TECHNOLOGY_KINDS)},
        "minItems": 1,
        "description": "What it can be in a system",
    },
    "machines": {**_MACHINES, "description": "Who runs it. Without this key: as what it is a variant of, else `own`"},
    "machines_by_mode": {
        "type": "object",
        "additionalProperties": _MACHINES,
        "description": "Modes in which that differs. The mode `serverless` means `none`, unless it is listed",
    },
    "node_can_be_stopped": {
        "type": "boolean",
        "description": "false: the team rents instances, but cannot stop, restart or promote a single one",
    },
    "dead_letters": {**_closed_object_schema(_DEAD_LETTERS, ("to",)), "description": "Of a broker: where they go"},
    "no_setting_for": _list_schema(
        {"type": "string"},
        "Fields of a component or its calls that it has no setting for: no Fix or question has them",
    ),
    "aliases": _list_schema({"type": "string"}, "Other names that manifests use"),
    "extends": {
        "type": "boolean",
        "description": "In an organisation's folder: adds to the technology of this slug, instead of replacing it",
    },
    "modes": {
        "type": "object",
        "additionalProperties": {"$ref": "#/$defs/versions"},
        "description": "Modes, and the versions that have them",
    },
    "plans": _reference_schema("plans", "Plans or sizes on which limits and behaviours depend"),
    "limits": _list_schema({"$ref": "#/$defs/limit"}, "Documented figures"),
    "defaults": _list_schema({"$ref": "#/$defs/default"}, "What holds where nothing is configured"),
    "settings": _list_schema(
        {"$ref": "#/$defs/setting"},
        "Names of settings: one entry for each key and unit. Case and separators do not matter, "
        "so that only other words need an entry",
    ),
    "variables": _list_schema({"type": "string"}, "Prefixes of environment variables that set a key, such as `ETCD_`"),
    "behaviours": _list_schema({"$ref": "#/$defs/behaviour"}, "What it does by default"),
    "duplicates": {"enum": list(DUPLICATES), "description": "How bad a second write to it usually is"},
    "usual_modes": _list_schema({"type": "string"}, "Modes of which one runs where a manifest states none"),
    "guarantees": _list_schema({"$ref": "#/$defs/guarantee"}, "Capabilities that it gives or not, by its settings"),
    "variant_of": {
        "type": "string",
        "pattern": f"^{SLUG.pattern}$",
        "description": "Slug of the technology that it runs: what holds of that holds here, unless this file differs",
    },
    "variants": _list_schema({"$ref": "#/$defs/variant"}, "Ways to run it that have names or an engine of their own"),
    "images": _list_schema({"type": "string"}, "Names of container images: the last one or two parts of their path"),
    "charts": _list_schema({"$ref": "#/$defs/chart"}, "Well-known Helm charts that install it"),
    "resources": _list_schema({"type": "string"}, "Types of resources of Terraform and CloudFormation"),
    "schemes": _list_schema({"type": "string"}, "Schemes of addresses that only this technology answers"),
    "signals": _list_schema(
        {"$ref": "#/$defs/signal"}, "What to look at when it does not work, the first things first"
    ),
    "actions": _list_schema({"$ref": "#/$defs/action"}, "What is safe to do then, in this order"),
    "commands": _list_schema(
        {"$ref": "#/$defs/command"}, "For steps that all runbooks have; the first that fits is printed"
    ),
    "not_restored": _list_schema({"$ref": "#/$defs/not_restored"}, "What a restore does not bring back"),
    "avoid": _list_schema({"$ref": "#/$defs/warned"}, "What makes it worse"),
    "ports": _list_schema({"type": "integer", "minimum": 1, "maximum": 65535}, "Ports that its servers listen on"),
}
