"""Rewrites remedies with the keys of the finding's file: `spec.replicas` where a manifest has `replicas`.

A remedy names a key of that format only if it is known to be the key to change. Otherwise it names none.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from itertools import product

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.precautions.table import PrecautionTarget
from archlint.engine.findings.fix_steps import FixStep
from archlint.engine.findings.results import AdvisedValue, ReportedAlternative, ReportedFinding, with_sentence
from archlint.engine.live.chart_values import redundancy_instruction
from archlint.engine.live.format_keys import ANY, FormatKeys, has_format_keys
from archlint.engine.live.installers import is_in_release, module_called_at
from archlint.engine.live.instructions import ADVISED_VALUE, Instruction, current_part, format_fixes, is_reached
from archlint.engine.live.quoted_fields import Quote, rewrite_quotes
from archlint.fix import Precaution
from archlint.importers import DEPLOYED
from archlint.importers.importing import importer_of
from archlint.importers.reading.excerpts import excerpt_of, key_path, literal_at
from archlint.importers.reading.expanded import DIALECT
from archlint.manifest.fast_path.compiled import MODELS
from archlint.manifest.field_paths import format_route, key_route
from archlint.manifest.layers import Deployment
from archlint.manifest.text.problems import Path
from archlint.plugin import Trait
from archlint.production.charts import KNOWN_CHART
from archlint.production.inputs import Inputs
from archlint.production.objects import Object
from archlint.production.parts import Origin, Part, SourceError, SourceFile
from archlint.production.resources import Resource

_STREAMS = ("kinesis", "dynamodb", "")
"""Technologies of streams that Lambda polls; a stream of other files has none."""
_INSTALLER = "module"
"""In place of a source: a call of a module or a release of a chart, which has none of the keys of its format."""
_REPLICAS_KEY = "spec.replicas"
_OPERATOR_COUNT_KEYS = frozenset(
    {"count", "instances", "members", "minReplicas", "minReplicaCount", "numberOfInstances", "size"}
)
"""The keys that autoscalers and the resources of operators have in place of `spec.replicas`."""
_ONLY_WITHOUT_AUTOSCALER = (
    "Wrap `spec.replicas` in an `if` in the template, so it is omitted when autoscaling is enabled. "
    "Or remove the line, and remove its key from all values files."
)
_OPERATORS = {
    "postgresql": "CloudNativePG",
    "redis": "Opstree's Redis Operator with `sentinel`",
    "kafka": "Strimzi",
    "elasticsearch": "ECK",
}
"""Example operators whose resources archlint reads, so that it can confirm the fix."""
_ONE_HOST = "Compose can't run replicas on multiple hosts, so move to a cluster or accept the risk."
_BARE_POD = "A bare Pod has no replica count. Move to a `Deployment`, and set {steps}."
_SET_KEYS = "Set {keys} to {value}."
_DERIVED_FROM_PODS = ("replication.factor", "shards")
"""Fields that a chart derives from its pod count, so their fixes raise `nodes`."""
_REPLICA_FIELDS = ("replicas", "replicas.min", "replicas.max")
_KEY_WITH_NUMBER = re.compile(r"""([A-Za-z_][\w./-]*)[ \t]*[:=][ \t]*["']?(\d+)""")
_OBJECT_OR_PATCH = re.compile(r"apiVersion|/spec/")
_TAG = re.compile(r"(?<=image\.)tag$|\bnewTag$")
_VARIABLE = re.compile(r'^variable "([\w-]+)"', re.MULTILINE)
_OPENS_MAPPING = re.compile(r'\w[\w" \t-]*+\{|[^:=\n]*[:=][ \t]*(?:&\S+[ \t]*)?(?:[{#\r\n]|$)')
"""The heading of an HCL block, or a key whose value is a mapping."""
_RELEASE_VALUES = ("spec.values.", "spec.source.helm.", "spec.sources.helm.")
"""Where objects of Flux and Argo CD hold the values of a chart."""


def field_of(path: Path) -> str:
    """Return the dotted name of a field below its component."""
    return ".".join(map(str, path[2:]))


class FixSubject(Struct, frozen=True):
    """The field that a remedy changes. `path` leads to it in the draft, and `source` drafted its component.

    `is_stated` means that `origin` is the place of exactly that field, and not of its component. If `has_other_hosts`
    is false, the file runs everything on one host, and none of its keys can change that.
    """

    path: Path
    origin: Origin
    source: str
    technology: str
    is_stated: bool
    has_other_hosts: bool
    has_one_node: bool
    value: object
    """The current value of the field."""
    written: tuple[str, ...]
    """The routes of the advised fields that the manifest sets: these keep their names."""
    deployment: Deployment
    advised_fields: Mapping[str, str]
    """The dotted name of each advised field of the component, by its route."""
    places: Mapping[str, Origin]
    """Where the files set the advised fields of the component, such as `memory.limit`."""
    item: Object | None
    """The component's Kubernetes workload."""
    resource: Resource | None
    call: Inputs | None
    """The call of the module that makes the resource, if that module is not on the disk."""

    @property
    def field(self) -> str:
        return field_of(self.path)

    @property
    def engine(self) -> str:
        """Return the engine of a managed broker or Cloud SQL instance, such as `mysql` for MYSQL_8_4, or ""."""
        text = self.resource.get("engine_type", "database_version").text() if self.resource else None
        return (text or "").partition("_")[0].lower()

    @property
    def target(self) -> PrecautionTarget:
        deployment = self.deployment
        return PrecautionTarget(
            str(self.path[1]), frozenset([deployment.type]), conditions=frozenset([deployment.format])
        )

    @property
    def slug(self) -> str:
        """Return the technology as the tables of keys and fixes name it: without a version, or "stream"."""
        slug = self.technology.partition("@")[0]
        return "stream" if self.path[2:3] == ("consumes",) and slug in _STREAMS else slug

    @property
    def current_values(self) -> Part | None:
        """Return the inputs of the remote module, or else the properties of the cloud resource, if there is one."""
        if self.resource is None:
            return None
        return self.call.values if self.call else self.resource.body.part

    def needs_other_deployment(self, finding: ReportedFinding) -> bool:
        """Return whether raising a count can't fix the finding.

        Compose runs all replicas on one host, and more plain containers don't replicate a datastore's data.
        """
        if Trait.SINGLE_INSTANCE in finding.traits and self.source == "compose" and not self.has_other_hosts:
            return True
        is_container = self.source in ("compose", "kubernetes") and not self.deployment.is_operated
        return self.field == "nodes" and self.has_one_node and is_container

    def precautions(self, instruction: Instruction) -> list[Precaution]:
        """Return the precautions for following an instruction on this subject's resource."""
        if not instruction:
            return []
        return instruction.precautions(self.target, format_route(self.path, {}))

    def keys_in(self, source: str) -> FormatKeys:
        """Return the look-up of this subject's keys in the format of a source."""
        return FormatKeys(source, self.slug, self.field.partition(".")[0], self.deployment.type, self._dialect)

    @property
    def _dialect(self) -> str:
        """Return the format that the field's resource was converted from, such as AWS SAM, or ""."""
        properties = self.current_values
        if properties is None:
            return ""
        # Without events, a function consumes through a mapping that is written in plain CloudFormation.
        if self.path[2:3] == ("consumes",) and not properties["Events"]:
            return ""
        return properties[DIALECT].text() or ""


class Remedies:
    """Writes remedies in the words of the sources of one import."""

    def __init__(self, sources: Iterable[str]) -> None:
        self._sources = list(filter(has_format_keys, sources))
        self._source_by_file: dict[SourceFile, str | None] = {}

    def translate(self, finding: ReportedFinding, subject: FixSubject) -> Sequence[ReportedAlternative]:
        """Return the finding's Fix with the keys of its deployment file, and with an instruction for that format."""
        quotes_file_keys_already = subject.path[2:3] == ("no_effect",)
        if subject.source not in DEPLOYED or quotes_file_keys_already:
            return finding.alternatives
        file_format = self._source_of(subject.origin.file)
        source = file_format or subject.source
        index, value = advice_for_field(finding.alternatives, finding.path)
        # 1. Some fields have a format-specific instruction that replaces the whole fix.
        if replacement := _instruction_from_table(ANY, source, subject):
            is_template = subject.field == "deploy.replicas" and ".Values" in subject.origin.file.text
            text = _ONLY_WITHOUT_AUTOSCALER if is_template else replacement.text
            return [replace(finding.alternatives[index], text=text).with_precautions(subject.precautions(replacement))]
        # 2. Replace manifest fields with the file's keys. `setter` is the variable or chart value behind the field.
        setter = _key_that_sets_field(subject, is_native=file_format is not None)
        installer_instruction = _instruction_of_installer(finding, subject, source, setter)
        keys_source = source if installer_instruction is None else _INSTALLER
        fix = [
            self._with_keys_of_files(alternative, keys_source, subject, setter) for alternative in finding.alternatives
        ]
        fix[index] = _with_steps(fix[index], _steps_for_field(subject.field, subject.keys_in(keys_source)))
        # 3. Handle charts, clusters, module calls and single hosts, where setting the usual key isn't the fix.
        cluster_fix = _with_cluster_instruction(fix, finding, source, subject, setter)
        if cluster_fix is not None:
            return cluster_fix
        if installer_instruction is not None:
            fix[index] = fix[index].with_precautions(subject.precautions(installer_instruction.with_value(value)))
            return _with_instruction(fix, index, _fit_to_files(installer_instruction.with_value(value), subject))
        if file_format is None and not setter and _is_in_values_or_release(source, subject.origin):
            return fix
        is_single_instance = Trait.SINGLE_INSTANCE in finding.traits
        needs_other_host = subject.field not in _REPLICA_FIELDS or is_single_instance
        if source == "compose" and needs_other_host and not subject.has_other_hosts:
            advises_other_host = subject.field == "domains.host" or (is_single_instance and value)
            return with_sentence(fix, index, _ONE_HOST) if advises_other_host else fix
        # 4. Otherwise, add the format's instruction for setting the key.
        instruction = self._choose_instruction(finding, source, subject, setter).with_value(value)
        return _with_key_instruction(fix, index, instruction, source, subject, setter)

    def _choose_instruction(
        self, finding: ReportedFinding, source: str, subject: FixSubject, setter: str
    ) -> Instruction:
        """Return the instruction that says which key to set in this format. It may be empty."""
        instruction = _instruction_from_table(finding.selector, source, subject)
        # The table has no row for this replica count, and the fix doesn't name its key yet.
        if not instruction and subject.field in _REPLICA_FIELDS and not _names_field(finding, subject.field):
            return self._count_instruction(source, subject, setter)
        # An instruction without keys says to add a resource. If the file has a node count, raising that is easier.
        names_keys = instruction.needs_value or instruction.steps
        if subject.field == "nodes" and not names_keys and (key := _key_of_count(subject)):
            return Instruction(_SET_KEYS, (FixStep(key, ADVISED_VALUE),))
        return instruction

    def translate_key(self, text: str, advised: AdvisedValue, subject: FixSubject) -> str:
        """Return the text with the subject's field replaced by its key and its place in a deployment file.

        This is for a finding that stays in the manifest.
        """
        name = subject.field.removeprefix("settings.")
        keys = subject.keys_in(subject.source)
        key = self._key_at(subject.origin, subject, keys.key(name)) if keys.key(name) else name

        def convert(quote: Quote) -> str:
            converted = _in_unit_of_key(quote, [advised], keys) if quote.field == name else quote
            return converted.written_as(quote.text)

        return rewrite_quotes(text, convert).replace(f"`{name}`", f"`{key}` ({subject.origin})", 1)

    def _with_keys_of_files(
        self, alternative: ReportedAlternative, source: str, subject: FixSubject, setter: str
    ) -> ReportedAlternative:
        """Return the alternative with its steps, and with the file's key and unit for each field that it quotes."""
        keys = subject.keys_in(source)

        def translate(quote: Quote) -> str:
            """Use the file's key for a field, or plain words if there is none. A field of the manifest stays."""
            field = quote.field
            if keys.key(field):  # drop an explanation such as "(the visibility timeout)"
                quote = quote.without_gloss()
            is_set_in_manifest = any(route.endswith(f".{field}") for route in subject.written)
            if is_set_in_manifest:
                return quote.written_as(quote.text)
            if keys.key(field):
                assignment = keys.assignment(field, quote.value, self._key_to_edit(field, source, subject, setter))
                return _in_unit_of_key(quote, alternative.values, keys).written_as(f"`{assignment}`")
            return _rewrite_field_without_key(subject, quote)

        fields = filter(None, (subject.advised_fields.get(advised.path) for advised in alternative.values))
        steps = tuple(step for field in fields for step in _steps_for_field(field, keys))
        return replace(alternative, text=rewrite_quotes(alternative.text, translate), steps=steps)

    def _key_to_edit(self, field: str, source: str, subject: FixSubject, setter: str) -> str:
        """Return the key to edit for a field: the key that sets it today if that is known, else the usual key."""
        usual = subject.keys_in(source).key(field)
        origin = subject.places.get(field)
        # Compose has two keys for a memory limit, and rejects a service with both.
        if origin is not None and source in ("compose", "kubernetes"):
            return self._key_at(origin, subject, usual)
        is_reported_field = f".{subject.field}".endswith(f".{field}")
        if source == "kubernetes" and is_reported_field:
            return setter or usual
        if subject.field == f"settings.{field}":  # the file may use another key, as `max_throughput` for `throughput`
            return _key_of_count(subject) or usual
        return usual

    def _key_at(self, origin: Origin, subject: FixSubject, usual: str) -> str:
        """Return the key that sets the value at this place, or `usual` if that key is not known."""
        if origin.is_absent:
            return origin.absent_key or usual
        is_native = self._source_of(origin.file) is not None
        setter = _key_that_sets_field(replace(subject, origin=origin, is_stated=True), is_native=is_native)
        if setter or not is_native:
            return setter or usual
        return _key_of_number(origin, usual)

    def _count_instruction(self, source: str, subject: FixSubject, setter: str) -> Instruction:
        """Return the instruction that sets the number of instances. With an autoscaler, it sets the bounds."""
        if subject.deployment.type == "Pod":
            return Instruction(_BARE_POD, (FixStep(_REPLICAS_KEY, ADVISED_VALUE),))
        key = self._key_for_instances(source, subject)
        if not key:
            return Instruction()
        steps = [FixStep(key, ADVISED_VALUE, holds_field=True)]
        if autoscaler_maximum := subject.origin.partner:
            maximum_key = self._key_at(autoscaler_maximum, subject, subject.keys_in(source).key("replicas.max"))
            if maximum_key and maximum_key not in (key, setter):  # one variable may give both bounds
                steps.append(FixStep(maximum_key, ADVISED_VALUE))
        return Instruction(_SET_KEYS, tuple(steps))

    def _key_for_instances(self, source: str, subject: FixSubject) -> str:
        """Return the key for the number of instances or an autoscaler's minimum, or "" if it is unknown."""
        origin = subject.origin
        if origin.is_absent and source == "kubernetes":
            return origin.absent_key
        is_autoscaled = bool(origin.partner)
        usual_key = subject.keys_in(source).key("replicas.min" if is_autoscaled else subject.field)
        if not subject.is_stated:
            return usual_key
        # Prefer the key that is written in the file, unless that is only a file of values or variables.
        if usual_key and not self._source_of(origin.file):
            return usual_key
        return _key_of_number(origin, usual_key) if _key_of_count(subject) else usual_key

    def _source_of(self, file: SourceFile) -> str | None:
        """Return the source whose importer recognises the file as its format, or None, as for a values file."""
        if file not in self._source_by_file:
            self._source_by_file[file] = next((source for source in self._sources if _recognises(source, file)), None)
        return self._source_by_file[file]


def _instruction_of_installer(
    finding: ReportedFinding, subject: FixSubject, source: str, setter: str
) -> Instruction | None:
    """Return the instruction for a field that is set through a Terraform module call or a Helm release.

    It is empty if the input to set is unknown. Return None if the field is set in another way, or if `setter`, the key
    that sets it today, can be used instead.
    """
    if source == "kubernetes" and not setter and is_in_release(subject.origin):
        return Instruction()
    if source != "terraform":
        return None
    call = subject.call
    module = module_called_at(call.origin if call else subject.origin)
    if module is None:
        return None
    # A row for one of the call's inputs, written `input=value`, wins over a row for the field.
    inputs = [f"{name}={part.text()}" for name, part in call.values.items()] if call else []
    for field in (*inputs, subject.field, ANY):
        if instruction := format_fixes().get((finding.selector, _INSTALLER, module, field)):
            return instruction
    return None if setter else Instruction()


def _chart_instruction(finding: ReportedFinding, subject: FixSubject, setter: str, count: str) -> Instruction:
    """Return which values of a well-known chart give it more pods or a failover; empty for anything else."""
    chart = subject.item.part[KNOWN_CHART] if subject.item else None
    if not chart:
        return Instruction()
    if subject.field == "failover":
        return redundancy_instruction(chart, subject.slug, pods=0, setter=setter)
    if subject.field in _DERIVED_FROM_PODS:
        _, count = advice_for_field(finding.alternatives, key_route(*subject.path[:2], "nodes"))
    is_autoscaled = bool(subject.origin.partner)  # the partner is the autoscaler's maximum
    if subject.field not in ("nodes", "replicas", *_DERIVED_FROM_PODS) or is_autoscaled or not count.isdecimal():
        return Instruction()
    is_single = subject.has_one_node or Trait.SINGLE_INSTANCE in finding.traits
    has_default_replicas = subject.field == "replicas" and not setter
    if is_single or has_default_replicas:
        return redundancy_instruction(chart, subject.slug, int(count), setter)
    return Instruction()


def _members_instruction(subject: FixSubject, count: str) -> str:
    """Return a sentence on how to give a Terraform cluster `count` instances through its `count` or `for_each`.

    Return "" if the field isn't such a number of nodes, or is already high enough.
    """
    origin = subject.resource.counted_at if subject.resource else None
    if origin is None or subject.field != "nodes" or not count or is_reached(str(subject.value), count):
        return ""
    key = _key_in_terraform(origin)
    current_text = literal_at(origin)
    if not key:
        return ""
    if current_text == str(subject.value):
        return f"Set `{key}` to {count}."
    if current_text.isdecimal():  # it counts something else, such as the readers
        return f"Raise `{key}` until the cluster has {count} instances."
    if current_text in ("true", "false"):  # a switch, as in `count = var.replicated ? 2 : 1`
        return f"Set `{key}` to `{'false' if current_text == 'true' else 'true'}`."
    return f"Add entries to `{key}` until the cluster has {count} instances."


def _fit_to_files(instruction: Instruction, subject: FixSubject, field_setter: str = "") -> Instruction:
    """Drop the steps that the files already satisfy, and name the variable behind each remaining key."""
    values = subject.current_values
    if values is not None:
        instruction = instruction.without_done_steps(values)
    for step in instruction.steps:
        if step.holds_field:
            instruction = instruction.with_setter(step, field_setter)
        if step.value and values is not None and subject.source == "terraform":
            instruction = instruction.with_setter(step, _terraform_setter(step, values))
    return instruction


def _terraform_setter(step: FixStep, values: Part) -> str:
    """Return the argument, local or variable that sets the step's key, or ""."""
    part = current_part(step, values)
    if not part or part.origin == values.origin or _opens_mapping(part.origin):
        return ""
    return _key_in_terraform(part.origin)


def _opens_mapping(origin: Origin) -> bool:
    """Return whether the text at this place starts an HCL block or a mapping, rather than setting a value."""
    return _OPENS_MAPPING.match(origin.file.text, origin.start) is not None


def _steps_for_field(field: str, keys: FormatKeys) -> tuple[FixStep, ...]:
    """Return the step that changes a component's field in this format, if its key is known."""
    names = field.split(".")
    # The table may know a field by its end: `lease` for `consumes.0.lease`.
    for start in range(len(names)):
        if key := keys.key(".".join(names[start:])):
            return (FixStep.at(key),)
    return (FixStep(field.removeprefix("settings.")),) if names[0] == "settings" else ()


def _with_steps(alternative: ReportedAlternative, steps: Iterable[FixStep]) -> ReportedAlternative:
    """Return the alternative with these steps too. Each replaces an earlier step for the same key."""
    by_path = {step.path: step for step in (*alternative.steps, *steps)}
    return replace(alternative, steps=tuple(by_path.values()))


def _with_instruction(
    fix: Sequence[ReportedAlternative], number: int, instruction: Instruction
) -> Sequence[ReportedAlternative]:
    """Return the alternatives with the instruction's steps and sentence added to the one of this number."""
    alternatives = list(fix)
    alternatives[number] = _with_steps(fix[number], instruction.steps)
    return with_sentence(alternatives, number, instruction.text)


def _with_cluster_instruction(
    fix: Sequence[ReportedAlternative], finding: ReportedFinding, source: str, subject: FixSubject, setter: str
) -> Sequence[ReportedAlternative] | None:
    """Add to the fix how a chart, an operator or a Terraform cluster gets more nodes. None for any other subject."""
    index, count = advice_for_field(finding.alternatives, finding.path)
    if chart_instruction := _chart_instruction(finding, subject, setter, count):
        first = fix[0].with_precautions(subject.precautions(chart_instruction))
        return with_sentence([first, *fix[1:]], 0, chart_instruction.text)
    if source == "kubernetes" and subject.field == "nodes" and subject.has_one_node:
        return with_sentence(fix, 0, _add_nodes_instruction(subject, setter, count))
    if source == "kubernetes" and subject.field == "replication.mode" and subject.value == "none":
        return with_sentence(fix, 0, _use_operator_instruction(subject))
    if sentence := _members_instruction(subject, count):
        return with_sentence(fix, index, sentence)
    return None


def _with_key_instruction(
    fix: Sequence[ReportedAlternative],
    index: int,
    instruction: Instruction,
    source: str,
    subject: FixSubject,
    setter: str,
) -> Sequence[ReportedAlternative]:
    """Add an instruction to the alternative at `index`, and drop the mentions of keys that it makes redundant.

    `setter` is the variable or chart value that sets the field today, or "".
    """
    alternatives = list(fix)
    alternatives[index] = fix[index].with_precautions(subject.precautions(instruction))
    # Elsewhere the setter may be only a part of an expression, so it doesn't take the advised value itself.
    if setter and (source == "kubernetes" or _key_of_count(subject)):
        instruction = instruction.with_field_key(setter)

    redundant_keys = instruction.names
    if subject.field == "nodes" and instruction.steps:  # the usual key may conflict with those of the instruction
        redundant_keys.add(subject.keys_in(source).key("nodes"))
    shortened = [
        replace(alternative, text=_without_repeated_keys(alternative.text, redundant_keys))
        for alternative in alternatives
    ]
    return _with_instruction(shortened, index, _fit_to_files(instruction, subject, setter))


def advice_for_field(fix: Sequence[ReportedAlternative], route: str) -> tuple[int, str]:
    """Return the number of the first alternative that sets the field, and the value; else 0 and ""."""
    for number, alternative in enumerate(fix):
        for advised in alternative.values:
            if advised.path == route:
                return number, advised.value
    return 0, ""


def _names_field(finding: ReportedFinding, field: str) -> bool:
    """Return whether an edit of the finding's Fix has written the name of this field into its sentence."""
    return any(advised.is_named and advised.path.endswith(f".{field}") for advised in finding.advised)


def _without_repeated_keys(text: str, keys: set[str]) -> str:
    """Return the text without the brackets that only name one of these keys."""

    def shorten(quote: Quote) -> str:
        is_repeated = quote.only_names_the_field and quote.field in keys
        return quote.left_out() if is_repeated else quote.written_as(quote.text)

    return rewrite_quotes(text, shorten)


def _in_unit_of_key(quote: Quote, values: Iterable[AdvisedValue], keys: FormatKeys) -> Quote:
    """Return the quote with the value that the Fix gives its field converted to the unit of the file's key."""
    for advised in values:
        if advised.path.endswith((f".{quote.field}", f'["{quote.field}"]')):
            quote = quote.with_value_replaced(advised.value, keys.in_notation(quote.field, advised.value))
    return quote


def instruction_for_key(check: str, subject: FixSubject) -> Instruction:
    """Return the instruction for the subject's field in its file format, or an empty one if it needs a value."""
    return _instruction_from_table(check, subject.source, subject).with_value("")


def _key_of_count(subject: FixSubject) -> str:
    """Return the key at the subject's location if its number equals the field's value, and otherwise "".

    They differ if the count is a sum, or if the key counts something else, such as the replicas next to a leader.
    """
    match = _KEY_WITH_NUMBER.match(subject.origin.file.text, subject.origin.start)
    if match is None:
        return ""
    _, number = match.groups()
    return _key_of_number(subject.origin, usual="") if number == str(subject.value) else ""


def _key_of_number(origin: Origin, usual: str) -> str:
    """Return the key of `key: 3` or `key = 3` at the place, or else `usual`."""
    match = _KEY_WITH_NUMBER.match(origin.file.text, origin.start)
    if match is None:
        return usual
    key = match[1]
    if key.lower() in ("default", "value"):  # these belong to the declaration of a variable or parameter
        return usual
    is_end_of_usual_key = f".{usual}".endswith(f".{key}")  # `replicas` for `spec.replicas`
    return usual if is_end_of_usual_key else key


@cache
def _manifest_keys() -> frozenset[str]:
    """Return the names of all fields of the manifest language."""
    return frozenset(key for fields, _, _ in MODELS.values() for key, _, _ in fields)


def _is_in_values_or_release(source: str, origin: Origin) -> bool:
    """Return whether the place is in a values file or in what installs a chart, and not in the resource itself."""
    return bool(key_path(origin)) or (source == "kubernetes" and not _OBJECT_OR_PATCH.search(origin.file.text))


def _instruction_from_table(check: str, source: str, subject: FixSubject) -> Instruction:
    """Return the most specific instruction in format_fixes.tsv for the check, source and subject. It may be empty."""
    # Both go from specific to general. A row's field column may also hold an engine, or the reported key.
    technologies = (subject.deployment.type, subject.slug, ANY)
    fields = (f"engine={subject.engine}", excerpt_of(subject.origin), subject.field, ANY)
    instructions = format_fixes()
    for technology, field in product(technologies, fields):
        if instruction := instructions.get((check, source, technology, field)):
            return instruction
    return Instruction()


def _rewrite_field_without_key(subject: FixSubject, quote: Quote) -> str:
    """Return the text with plain words for a manifest field that the format lacks. Anything else stays quoted."""
    field = quote.field
    is_manifest_field = _manifest_keys().issuperset(field.split("."))
    is_native_setting = subject.field == f"settings.{field}"
    if not is_manifest_field or is_native_setting:
        return quote.written_as(quote.text)
    # A field with a value, or the date of a test, belongs in the manifest rather than a deployment file.
    if quote.value or field.endswith("proven"):
        return quote.written_as(f"{quote.text} in the manifest")
    if quote.only_names_the_field:  # as in "Add a timeout (`timeout`)"
        return quote.left_out()
    return quote.written_as(field.replace(".", " ").replace("_", " "))


def _add_nodes_instruction(subject: FixSubject, setter: str, count: str) -> str:
    """Return how to give a single-node store in Kubernetes this number of nodes, or "" without a count.

    Such a store replicates only if its chart or its operator sets that up.
    """
    if not count:
        return ""
    if subject.deployment.is_operated or (setter and excerpt_of(subject.origin) in _OPERATOR_COUNT_KEYS):
        key = setter or (key_path(subject.origin) if subject.is_stated else "")
        key_text = f"`{key}`" if key else "the number of instances in this resource"
        return f"Set {key_text} to {count}."
    return _use_operator_instruction(subject)


def _use_operator_instruction(subject: FixSubject) -> str:
    operator = f"an operator such as {_OPERATORS[subject.slug]}" if subject.slug in _OPERATORS else "an operator"
    return f"Raising `replicas` alone doesn't replicate the data, so use a managed service or {operator}."


def _key_that_sets_field(subject: FixSubject, *, is_native: bool) -> str:
    """Return the key of a values file, an overlay, an operator or a variable that sets the field, or "".

    `is_native` means that the file is in the deployment format itself, such as a Kubernetes object, not a values file.
    """
    origin = subject.origin
    if not subject.is_stated or _opens_mapping(origin):
        return ""
    key = key_path(origin)
    excerpt = excerpt_of(origin).strip("\"'")
    if subject.field == "settings.image":  # the finding points at the tag, but the image name must change
        key = _TAG.sub(lambda match: "newName" if match[0] == "newTag" else "repository", key)
    if is_native:
        # Such a file has the usual key, except in the values of a Helm release and in an operator's own count.
        is_operator_count = excerpt in _OPERATOR_COUNT_KEYS and key != _REPLICAS_KEY
        return key if key.startswith(_RELEASE_VALUES) or is_operator_count else ""
    if subject.source != "terraform":
        return "" if key.rpartition(".")[2] == "value" else key  # a JSON patch's `value` names no setting
    return _key_in_terraform(origin)


def _key_in_terraform(origin: Origin) -> str:
    """Return the name of the argument, local or variable at a place, or ""."""
    excerpt = excerpt_of(origin).strip("\"'")
    if excerpt == "default" and (variables := _VARIABLE.findall(origin.file.text, 0, origin.start)):
        return f"var.{variables[-1]}"
    return key_path(origin) or (excerpt if excerpt.replace("-", "_").isidentifier() else "")


def _recognises(source: str, file: SourceFile) -> bool:
    """Return whether the importer of this source recognises the file as its format."""
    try:
        return importer_of(source).recognises(file)
    except SourceError:
        return False
