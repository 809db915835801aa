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
    DEPLOYMENTS,
    DIRECTIONS,
    DUPLICATES,
    LIMIT_KINDS,
    MACHINES,
    NEEDS,
    SAFEGUARDS,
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
        "title": "A technology in the archlint catalogue",
        **_closed_object_schema(_TECHNOLOGY, ("slug", "name", "kinds")),
        "$defs": {
            "source": _closed_object_schema(_SOURCE, ("title", "year")),
            "condition": _closed_object_schema(_CONDITION, ()),
            "versions": {"type": "string", "pattern": f"^{_BOUND}(\\s+{_BOUND})*$"},
            "limit": _limit_schema(),
            "raising": _closed_object_schema(_RAISING, ()),
            "plans": _closed_object_schema(_PLANS, ("key", "names")),
            "default": _closed_object_schema(_DEFAULT, ("key", "of", "value", "source")),
            "backoff": _closed_object_schema(_BACKOFF, ("delays", "source")),
            "setting": _closed_object_schema(_SETTING, ("key",)),
            "behaviour": _closed_object_schema(_BEHAVIOUR, ("does", "source")),
            "variant": _closed_object_schema(_VARIANT, ()),
            "guarantee": _closed_object_schema(_GUARANTEE, ("gives", "to", "otherwise", "source")),
            "switch": _closed_object_schema(_SWITCH, ("of", "keys", "disabled_by", "source")),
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
    measure_rules = [
        _measure_unit_rule(dimension) for dimension in sorted({measure.dimension for measure in MEASURES.values()})
    ]
    kind_rules = [_kind_unit_rule(kind, dimension) for kind, dimension in DIMENSION_OF_KIND.items()]
    has_value = {"anyOf": [{"required": ["value"]}, {"required": ["by_plan"]}]}
    return {**_closed_object_schema(_LIMIT, required), "allOf": [has_value, _url_rule(), *kind_rules, *measure_rules]}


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
        "description": "Year the data applies to",
    },
    "url": {"type": "string", "pattern": "^https?://", "description": "URL of the document"},
    "author": _text_schema("Author of the document"),
    "place": _text_schema("Page or section"),
}

_CONDITION: Mapping[str, Schema] = {
    "mode": _text_schema("Technology mode, as written in a manifest"),
    "versions": _reference_schema("versions", "Versions it applies to, such as `>=1.1 <4.0`"),
    "tier": _text_schema("Tier, plan or edition of a managed service; `*` matches any text"),
}

_PLANS: Mapping[str, Schema] = {
    "key": _text_schema("Key in `settings` that holds the plan or size, using the vendor's term"),
    "also": _list_schema({"type": "string"}, "Alternative keys, such as Terraform attributes"),
    "names": _list_schema({"type": "string"}, "All plans or sizes, the smallest first; `*` matches any text"),
    "aliases": {
        "type": "object",
        "additionalProperties": {"type": "string"},
        "description": "Alternative plan names, each mapped to its plan",
    },
    "with_standby": _text_schema("Smallest plan with failover, if adding a standby requires a plan change"),
    "same_size_with_standby": {
        "type": "object",
        "additionalProperties": {"type": "string"},
        "description": "Plans that are larger than `with_standby`, each mapped to its equivalent with failover",
    },
}

_LIMIT: Mapping[str, Schema] = {
    "id": {
        "type": "string",
        "pattern": f"^{LIMIT_ID.pattern}$",
        "description": "Limit name, unique per condition",
    },
    "value": {
        "anyOf": [{"type": "number", "minimum": 0}, {"const": BY_ACCOUNT}],
        "description": f"Limit value, in `unit`. Use `{BY_ACCOUNT}` for an unpublished quota, so archlint asks for it",
    },
    "by_plan": {
        "type": "object",
        "additionalProperties": {"anyOf": [{"type": "number", "minimum": 0}, {"const": BY_ACCOUNT}]},
        "description": "Per-plan values that override `value`. `*` matches any text, and the first match wins",
    },
    "unit": _enum_schema(UNITS, "Unit of the value"),
    "scope": _text_schema("Scope of the limit, such as cluster, broker, topic, or account and region"),
    "kind": _enum_schema(LIMIT_KINDS, "Kind of limit"),
    "direction": _enum_schema(DIRECTIONS, "Whether the limit is a maximum (the default) or a minimum"),
    "measure": _enum_schema(MEASURES, "Quantity calculated from the manifest and checked against the limit"),
    "key": _text_schema("Configuration key that sets it, or whose value a hard limit caps"),
    "also": _list_schema({"type": "string"}, "Other keys that set it, such as a per-topic override"),
    "key_unit": _enum_schema(UNITS, "Unit of a bare number in this key, if not bytes or a count"),
    "not_compared": _text_schema("Why the limit can't be checked against a manifest"),
    "memory_each": {
        "type": "number",
        "exclusiveMinimum": 0,
        "description": "Machine memory needed per unit, in bytes",
    },
    "deployment": _enum_schema(DEPLOYMENTS, "For an SLA, the least redundant deployment that it covers"),
    "assumed": {"type": "boolean", "description": "For an SLA, use it if a manifest says too little to choose one"},
    "shard_counts": {
        "type": "array",
        "items": {"type": "integer", "minimum": 1},
        "description": "Available shard counts. The limit applies to the largest, and is prorated for the others",
    },
    "by_memory": _list_schema(
        {
            "type": "object",
            "properties": {"from_gib": {"type": "number", "minimum": 0}, "value": {"type": "number", "minimum": 0}},
            "required": ["from_gib", "value"],
            "additionalProperties": False,
        },
        "Lower limits for smaller machines, by minimum memory in GiB",
    ),
    "advice": _text_schema("Vendor's advice if the limit can't be raised on request, with no final full stop"),
    "raising": _reference_schema("raising", "How far fixes may raise the limit, and what else that requires"),
    "per_key": {"type": "number", "exclusiveMinimum": 0, "description": "Limit per unit of the key's value"},
    "zero": _enum_schema(ZEROS, "What 0 means for this key, if it has a special meaning"),
    "if_set": {"type": "boolean", "description": "Whether the limit only applies if a manifest sets its key"},
    "lifted_by": _text_schema("Value of the key that removes the limit"),
    "condition": _reference_schema("condition", "When the limit applies (always, by default)"),
    "breaks": _text_schema("What happens when the limit is exceeded"),
    "error": _text_schema("Error shown to users or in logs"),
    "note": _text_schema("Caveats or context for the reader"),
    "confidence": _enum_schema(
        CONFIDENCES, "high: confirmed in the source; medium: derived or disputed; low: unverified, never an error"
    ),
    "provenance": _enum_schema(
        PROVENANCES, "`framework` marks a rule of thumb, which is shown but not used if there is a sourced value"
    ),
    "source": _reference_schema("source", "Source of the value"),
}

_RAISING: Mapping[str, Schema] = {
    "up_to": {"type": "number", "minimum": 0, "description": "Highest value that fixes advise, in the limit's unit"},
    "step": {"type": "number", "minimum": 0, "description": "Fixes advise a multiple of this, in the limit's unit"},
    "requires": _text_schema("Sentence that fixes add, such as a companion setting, with no final full stop"),
    "above": {"type": "number", "minimum": 0, "description": "Value above which `requires` applies"},
    "source": _reference_schema("source", "Where it is documented, if not in the limit's source"),
}

_DEFAULT: Mapping[str, Schema] = {
    "key": _text_schema("Configuration key"),
    "of": _enum_schema(CARRIERS, "Type of element the setting belongs to"),
    "field": _text_schema("Equivalent manifest field, relative to `of`"),
    "value": {"type": ["number", "string", "boolean"], "description": "Default value"},
    "unit": _enum_schema(UNITS, "Unit of the value, if it is a quantity"),
    "condition": _reference_schema("condition", "When it applies"),
    "note": _text_schema("Caveats or context for the reader"),
    "source": _reference_schema("source", "Where it is documented"),
}

_BACKOFF: Mapping[str, Schema] = {
    "delays": _list_schema({"type": "number", "exclusiveMinimum": 0}, "Seconds before each of the first retries"),
    "factor": {"type": "number", "description": "Growth of each later delay (1 by default)"},
    "longest": {"type": "number", "description": "Longest delay in seconds"},
    "longest_factor": {"type": "number", "description": "Longest delay as a multiple of the first"},
    "power": {"type": "number", "description": "Retry n, counted from 0, waits another n ** power seconds"},
    "jitter": {"type": "number", "description": "Most seconds that jitter adds to a delay"},
    "jitter_step": {"type": "number", "description": "The same, if it grows by this much with each retry"},
    "jitter_factor": {"type": "number", "description": "Most that jitter multiplies a delay by"},
    "period": {"type": "number", "description": "Seconds after which all retries end"},
    "linear_after": {"type": "number", "description": "Multiplications by `factor` before delays grow linearly"},
    "unlimited": _list_schema({"type": "string"}, "Values of the count that mean no limit"),
    "duration_key": _text_schema("Setting for a time within which each failure is retried, even beyond the count"),
    "duration_replaces_count": {"type": "boolean", "description": "Whether that time also ends the retries early"},
    "count_key": _text_schema("Setting that counts retries, or all attempts if its name has `attempts`"),
    "first_key": _text_schema("Setting for the first delay. It replaces `delays` and `power`"),
    **{
        f"{name}_key": _text_schema(f"Setting for `{name}`") for name in ("factor", "longest", "period", "linear_after")
    },
    "key_unit": _enum_schema(UNITS, "Unit of a bare time in these settings (seconds by default)"),
    "when": _text_schema("Setting that switches this backoff on, unless it is the default"),
    "when_value": _text_schema("Value of that setting, if it chooses among several backoffs"),
    "source": _reference_schema("source", "Where it is documented"),
}

_SETTING: Mapping[str, Schema] = {
    "key": _text_schema("Configuration key, as used in limits and defaults"),
    "names": _list_schema(
        {"type": "string"}, "Flags, variables, and Terraform or CloudFormation attributes that set it"
    ),
    "unit": _enum_schema(UNITS, "Unit of a bare number under these names, if different from the key's unit"),
    "field": _text_schema("Equivalent manifest field. Checks fall back to the setting if the field is not set"),
    "means": _enum_schema(get_args(Meaning), "What the setting controls. Checks look it up by this value"),
    "versions": _text_schema("Versions that have this key, such as `>=8.0.26`. Others use the first of `names`"),
    "when": _text_schema("For a toggle, the setting value that sets `field` to `value`. `*` matches any text"),
    "value": {
        "type": ["number", "string", "boolean"],
        "description": "Resulting field value, as written in a manifest",
    },
}

_BEHAVIOUR: Mapping[str, Schema] = {
    "does": {"oneOf": [{"const": name, "description": text} for name, text in BEHAVIOURS.items()]},
    "holds": {"type": "boolean", "description": "Set to false to override a behaviour of the base technology"},
    "condition": _reference_schema("condition", "When the behaviour applies (always, by default)"),
    "note": _text_schema("Caveats or context for the reader"),
    "source": _reference_schema("source", "Where it is documented"),
}

_SWITCH: Mapping[str, Schema] = {
    "of": _enum_schema(SAFEGUARDS, "Safeguard that the setting turns on or off"),
    "keys": _list_schema({"type": "string"}, "Names of the setting. Case and separators are ignored"),
    "disabled_by": _list_schema({"type": "string"}, "Values that turn the safeguard off. `*` matches any text"),
    "enabled_by": _text_schema("Value that fixes suggest. Omit it if it depends on the plan"),
    "enabled_by_default": {"type": "boolean", "description": "If true, archlint doesn't ask for an unset switch"},
    "condition": _reference_schema("condition", "Mode in which it applies"),
    "source": _reference_schema("source", "Where it is documented"),
}

_GUARANTEE: Mapping[str, Schema] = {
    "gives": _enum_schema(CAPABILITIES, "Capability from the catalogue"),
    "to": _enum_schema(USES, "Use that the guarantee applies to. `messages` means delivery to consumers"),
    "key": _text_schema("Configuration key that controls the guarantee"),
    "default": _text_schema("Default value of the key, or `unknown` if it depends on the application"),
    "kept_by": _list_schema(
        {"type": "string"}, "Values that provide it, best first. `*` matches any value, and `>=2` a numeric range"
    ),
    "given": {"type": "boolean", "description": "Whether it is provided. With a key, whether `kept_by` is enough"},
    "alone": {"type": "boolean", "description": "Whether a single consumer always gets the guarantee"},
    "when": _list_schema({"type": "string"}, "Settings (`key=value`) that must all be set for this entry to apply"),
    "where": _list_schema(_enum_schema(TRAITS, "Manifest trait"), "The entry only applies with one of these traits"),
    "exception": {"type": "boolean", "description": "Whether it can only remove the capability, never provide it"},
    "otherwise": _text_schema("What users see without it"),
    "remedy": _text_schema("How to get the guarantee, if setting the key isn't enough"),
    "condition": _reference_schema("condition", "When it applies"),
    "source": _reference_schema("source", "Where it is documented"),
}

_VARIANT: Mapping[str, Schema] = {
    "names": _slug_list_schema("Names that imply a mode or engine, such as `rds-postgresql`"),
    "mode": _text_schema("Mode implied by these names"),
    "runs": {"type": "string", "pattern": f"^{SLUG.pattern}$", "description": "Slug of the underlying technology"},
}

_NEEDS: Schema = {"oneOf": [{"const": need, "description": f"Needs {text}"} for need, text in NEEDS.items()]}
_MACHINES: Schema = {"oneOf": [{"const": word, "description": text} for word, text in MACHINES.items()]}

_SIGNAL: Mapping[str, Schema] = {
    "shows": _text_schema("What the metric shows"),
    "query": _text_schema("PromQL query. `$name` is the component, and `$exporter` is its exporter's labels"),
    "above": {"type": "number", "description": "Unhealthy above this value"},
    "below": {"type": "number", "description": "Unhealthy below this value"},
    "of": _text_schema("Component field that the threshold is a fraction of, such as `connections.max`"),
    "unit": _text_schema("Unit of the metric, such as `s`"),
    "normal_in": _list_schema(
        {"enum": list(TECHNOLOGY_KINDS)}, "Component kinds that cross the threshold even when healthy"
    ),
    "optional": {
        "type": "boolean",
        "description": "Whether a typical setup may lack this metric, so missing data raises no alert",
    },
    "needs": _NEEDS,
    "source": _reference_schema("source", "Documentation for the exporter or metric"),
}

_FIT: Mapping[str, Schema] = {
    "condition": _reference_schema("condition", "What the manifest must declare for this entry to be shown"),
    "versions": _text_schema("Supported versions, such as `>=10`. The entry is also shown if no version is set"),
    "not_for": _list_schema(
        {"type": "string"},
        "Excluded technologies, modes, tiers and replication modes. "
        "Also accepts `elsewhere` (failover to another component or region), "
        "`standby` (a datastore with a standby), `one-node` (a datastore that declares one node), "
        "`container` (on Kubernetes, ECS or Docker Compose) and, on Kubernetes, "
        "`operated` (run by an operator), `other-controller` (no Deployment, StatefulSet or DaemonSet) and `keda`",
    ),
    "needs": _NEEDS,
    "source": _reference_schema("source", "Where it is documented"),
}

_PRINTED: Mapping[str, Schema] = {
    "command": _text_schema(
        "Shell command, with upper-case placeholders for the reader. `$name` is the component's deployed name, "
        "`$host` its address, `$object` the same name unless a hand-written one is no DNS name, `$workload` its kind "
        "and name in Kubernetes, `$namespace` and `$autoscaler` their names there, `$count` and "
        "`$current` the new and the declared instance count"
    ),
    "target": _text_schema("What the command acts on, and what its placeholders mean"),
    **_FIT,
}

_ACTION: Mapping[str, Schema] = {
    "when": _text_schema("When to take the action, worded to follow `if`"),
    "do": _text_schema("A safe action, written as an instruction"),
    "cost": _text_schema("Impact on users or data"),
    "undo": _text_schema("How to roll it back"),
    **_PRINTED,
}

_COMMAND: Mapping[str, Schema] = {
    "step": {"enum": list(STEPS), "description": "Runbook step"},
    "nodes": {"type": "integer", "minimum": 1, "description": "Number of nodes that a `restore` creates"},
    "afterwards": _text_schema("What makes the effect survive a restart or deploy. It replaces the general advice"),
    "unattended": _text_schema(
        "Non-interactive `test-failover` command for experiments, with `$object` as its only placeholder"
    ),
    **_PRINTED,
}

_NOT_RESTORED: Mapping[str, Schema] = {
    "what": _text_schema("What must be set up again, worded as a list item"),
    "kept_by": _text_schema("Command option or keyword that restores it"),
    "setting": _text_schema(
        "Key of a boolean or integer setting. If set, `$settings` in a command includes `kept_by` and its value"
    ),
    **_FIT,
}

_WARNED: Mapping[str, Schema] = {
    "do": _text_schema("What not to do, as an instruction"),
    "because": _text_schema("Why it is harmful"),
    "needs": _NEEDS,
    "source": _reference_schema("source", "Where it is documented"),
}

_CHART_VALUES: Schema = {"type": "object", "additionalProperties": {"type": ["string", "number", "boolean"]}}

_CHART: Mapping[str, Schema] = {
    "names": _list_schema({"type": "string"}, "Names of the chart"),
    "publisher": _text_schema(
        "A word in the chart's repository URL. For other publishers, only the technology is inferred"
    ),
    "since": {"type": "integer", "minimum": 0, "description": "The first major version that has these defaults"},
    "versioned_until": _text_schema("Last chart version whose default image is known to have a versioned tag"),
    "named": _text_schema(
        "Workload name. `{fullname}` is Helm's conventional name, and other placeholders are chart value keys"
    ),
    "image": _text_schema("The image that it runs, without a tag"),
    "port": {"type": "integer", "minimum": 1, "maximum": 65535, "description": "The port that applications call"},
    "defaults": {**_CHART_VALUES, "description": "Default chart values, with dotted keys"},
    "variables": {**_CHART_VALUES, "description": "Environment variables, each with the dotted key that sets it"},
    "layouts": {**_list_schema({"$ref": "#/$defs/layout"}, "Deployment layouts. The first match wins"), "minItems": 1},
    "source": _reference_schema("source", "The chart"),
}

_LAYOUT: Mapping[str, Schema] = {
    "when": {**_CHART_VALUES, "description": "Chart values that select this layout"},
    "kind": {"enum": list(get_args(WorkloadKind)), "description": "Workload kind (StatefulSet by default)"},
    "fixed": {"type": "integer", "minimum": 0, "description": "Pods not counted by any key, such as a primary"},
    "counts": _list_schema({"type": "string"}, "Keys whose values are added to the pod count"),
    "section": _text_schema("Parent key of `resources`, `persistence` and the probes"),
    "services": _list_schema({"type": "string"}, "Service names, where `{name}` is the workload name"),
    "needs": {**_CHART_VALUES, "description": "Values needed to survive a pod failure. Numbers are minimums"},
    "new_volumes": {"type": "boolean", "description": "Whether switching to this layout orphans the old volumes"},
}

_DEAD_LETTERS: Mapping[str, Schema] = {
    "to": {"oneOf": [{"const": place, "description": text} for place, text in DEAD_LETTER_PLACES.items()]},
    "advice": _text_schema("Fix to suggest if a dead-letter topic can't be added, with no final full stop"),
}

_TECHNOLOGY: Mapping[str, Schema] = {
    "slug": {"type": "string", "pattern": f"^{SLUG.pattern}$", "description": "The name of the file"},
    "name": _text_schema("Official name"),
    "kinds": {
        "type": "array",
        "items": {"enum": list(TECHNOLOGY_KINDS)},
        "minItems": 1,
        "description": "Roles it can have in a system",
    },
    "machines": {**_MACHINES, "description": "Who operates it. Defaults to the base technology's value, or `own`"},
    "machines_by_mode": {
        "type": "object",
        "additionalProperties": _MACHINES,
        "description": "Per-mode overrides of `machines`. The `serverless` mode defaults to `none`",
    },
    "node_can_be_stopped": {
        "type": "boolean",
        "description": "Set to false if you can't stop, restart or promote individual managed instances",
    },
    "dead_letters": {
        **_closed_object_schema(_DEAD_LETTERS, ("to",)),
        "description": "Where a broker sends dead letters",
    },
    "no_setting_for": _list_schema(
        {"type": "string"},
        "Component or call fields that it doesn't support. Fixes and questions never suggest them",
    ),
    "aliases": _list_schema({"type": "string"}, "Other names that manifests use"),
    "extends": {
        "type": "boolean",
        "description": "In an organisation's folder, extends the technology with this slug instead of replacing it",
    },
    "modes": {
        "type": "object",
        "additionalProperties": {"$ref": "#/$defs/versions"},
        "description": "Modes, and the versions that have them",
    },
    "plans": _reference_schema("plans", "Plans or sizes on which limits and behaviours depend"),
    "limits": _list_schema({"$ref": "#/$defs/limit"}, "Documented limits"),
    "defaults": _list_schema({"$ref": "#/$defs/default"}, "Default settings"),
    "backoffs": _list_schema({"$ref": "#/$defs/backoff"}, "Delays between retries. The first entry that applies holds"),
    "settings": _list_schema(
        {"$ref": "#/$defs/setting"},
        "Setting names, with one entry per key and unit. Case and separators are ignored, "
        "so only differently worded names need an entry",
    ),
    "variables": _list_schema({"type": "string"}, "Prefixes of environment variables that set a key, such as `ETCD_`"),
    "behaviours": _list_schema({"$ref": "#/$defs/behaviour"}, "What it does by default"),
    "duplicates": {"enum": list(DUPLICATES), "description": "How harmful a duplicate write typically is"},
    "usual_modes": _list_schema({"type": "string"}, "Modes it may run in if a manifest sets none"),
    "guarantees": _list_schema({"$ref": "#/$defs/guarantee"}, "Capabilities it provides or lacks, by setting"),
    "switches": _list_schema({"$ref": "#/$defs/switch"}, "Settings that turn a safeguard off"),
    "variant_of": {
        "type": "string",
        "pattern": f"^{SLUG.pattern}$",
        "description": "Slug of the base technology, whose properties apply unless this file overrides them",
    },
    "variants": _list_schema({"$ref": "#/$defs/variant"}, "Variants with their own names or engine"),
    "images": _list_schema({"type": "string"}, "Container image names (the last one or two path segments)"),
    "charts": _list_schema({"$ref": "#/$defs/chart"}, "Well-known Helm charts that install it"),
    "resources": _list_schema({"type": "string"}, "Terraform and CloudFormation resource types"),
    "schemes": _list_schema({"type": "string"}, "URL schemes unique to this technology"),
    "signals": _list_schema({"$ref": "#/$defs/signal"}, "Metrics to check during an incident, in order"),
    "actions": _list_schema({"$ref": "#/$defs/action"}, "Safe actions during an incident, in order"),
    "commands": _list_schema(
        {"$ref": "#/$defs/command"}, "Commands for the standard runbook steps. The first match is shown"
    ),
    "not_restored": _list_schema({"$ref": "#/$defs/not_restored"}, "What a restore doesn't recover"),
    "avoid": _list_schema({"$ref": "#/$defs/warned"}, "Actions that make an incident worse"),
    "ports": _list_schema({"type": "integer", "minimum": 1, "maximum": 65535}, "Ports that its servers listen on"),
}
