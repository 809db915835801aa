"""Renders one release of an available chart: its subcharts, the values of each, and the objects of their templates."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.importers.expanders.helm import builtin_objects
from archlint.importers.expanders.helm.budget import LimitError
from archlint.importers.expanders.helm.chart import CHART, RENDER_ADVICE, SCHEMA, VALUES, VALUES_ADVICE, Chart
from archlint.importers.expanders.helm.chart_marks import mark_rendered_workloads
from archlint.importers.expanders.helm.gotpl_library import Fault
from archlint.importers.expanders.helm.includes import IncludeCache
from archlint.importers.expanders.helm.interpreter import Body, Interpreter, Template, Templates
from archlint.importers.expanders.helm.output import OLD_DEFINITION, Output
from archlint.importers.expanders.helm.release import Release
from archlint.importers.expanders.helm.render_cache import Outcome, cached_rendering
from archlint.importers.expanders.helm.signatures import noun_of
from archlint.importers.expanders.helm.stops import Cause, HelmStop
from archlint.importers.expanders.helm.traced import MISSING, Table, is_undecided, traced, with_zero
from archlint.importers.expanders.helm.validity import document_faults, metadata_faults
from archlint.importers.expanders.helm.values import delete_null_defaults, flag_of, layered, without_nulls
from archlint.importers.reading.expanded import as_undecided, placed
from archlint.importers.reading.extents import extent_of_block, extent_of_values
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.given_values import is_secret_or_release
from archlint.importers.selection.repository import Repository
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part, SourceError
lazy from archlint.importers.expanders.helm.values_schema import schema_stops

TEMPLATE = "Helm template"
_CHANGES_OTHERS = re.compile(
    r"^kind: *[\"']?(?:\w*Autoscaler|PodDisruptionBudget|ScaledObject|Ingress\w*|\w*Route|Gateway|VirtualService)\b",
    re.M,
)
"""Matches objects that change the verdict on a workload. If one may not exist, it is left out."""
_SKIPS_SCHEMA = re.compile(r"(?i)(?:skip|disable)[-_]?schema[-_]?validation")
"""Matches the option of Argo CD, Flux, helmfile and others that switches `values.schema.json` off."""
MAX_SUBCHARTS = 500
MAX_SUBCHART_DEPTH = 20


class ChartInstance(Struct, frozen=True):
    """A chart with its values. `path` is how templates name it: `shop/charts/redis`."""

    chart: Chart
    name: str
    path: str
    values: Part
    subcharts: tuple[ChartInstance, ...]
    is_certain: bool = True
    """False if an unknown value decides whether it is switched on."""


class MissingDependency(Struct, frozen=True):
    """A dependency that is switched on and is not in the repository. `path` is the file that declares it."""

    path: str
    key: str
    name: str
    declared: Part
    values: Part
    is_certain: bool
    prefix: str


class Rendering:
    def __init__(
        self,
        release: Release,
        chart: Chart,
        values: Part,
        templates: Templates,
        repository: Repository,
        *,
        has_all_values: bool,
        scripted_keys: Sequence[str],
    ) -> None:
        """Resolve the subcharts of a release. `scripted_keys` are the values that a script may set to anything."""
        self._scripted_keys = scripted_keys
        self._outcome = Outcome()
        self.absent: list[MissingDependency] = []
        self.inputs: set[str] = set()
        """The paths of the files of the chart and of its subcharts, once it is rendered."""
        self._release = release
        self._has_all_values = has_all_values
        self._templates = templates
        self._repository = repository
        self._subchart_count = 0
        self._reads_template_name = False
        self._stops: dict[HelmStop, str] = {}
        """Each reason for which Helm would stop, with the first template that has it."""
        self._stops_in_secrets: set[HelmStop] = set()
        self._tags = values["tags"]
        self._root = self._resolve_instance(chart, chart.name, chart.name, values, (chart,))
        self._definitions: dict[str, Body] = {}

    def outcome(self) -> Outcome:
        """Return the objects of the release, from the cache if possible, and record the templates that are unread."""
        self._templates.budget.next_template()
        try:
            self._templates.budget.spend_on(self._root.values.value)
            self._definitions.update(self._templates.stand_ins)
        except LimitError as error:
            self._repository.skip(Gap(self._root.chart.path, CHART, str(error), RENDER_ADVICE))
            return Outcome()
        instances = list(_innermost_first(self._root))
        release = self._release
        cache = self._repository.memory
        cache_key_parts = (
            release.name,
            release.namespace,
            [dependency.name for dependency in self.absent],
            self._has_all_layers,
            self._has_all_values,
            self._scripted_keys,
            self._applies_schemas,
            [(instance.path, instance.is_certain) for instance in instances],
        )
        charts = [instance.chart for instance in instances]
        budget = self._templates.budget
        self.inputs.update(path for chart in charts for path in chart.inputs)
        if cache:
            outcome = cached_rendering(cache, budget, charts, self._root.values, cache_key_parts, self._rendered)
        else:
            outcome = self._rendered()
        self._report_gaps(outcome)
        self._report_invalid_metadata(charts)

        documents = list(outcome.documents)
        for instance in instances:
            if instance.is_certain:
                documents += _outdated_crds(instance.chart)
        return replace(outcome, documents=documents)

    def _report_gaps(self, outcome: Outcome) -> None:
        """Report the unread templates, the missing secrets and the safeguards under unknown conditions."""
        chart = self._root.chart
        has_known_values = self._release.is_declared or bool(self._release.values)
        awaits_values = outcome.only_asks_for_values and not has_known_values
        for path, form, reason, advice, is_rejected in outcome.unread:
            gap = Gap(
                path,
                form,
                reason,
                advice,
                is_rejected,
                awaits_values=awaits_values and (path, form) == (chart.path, CHART),
            )
            self._repository.skip(gap)
            if path == chart.path and not is_rejected:
                # The value that Helm may reject can be in a file outside the chart.
                self._repository.skip(gap.also_fed_by(extent_of_values(self._release.values)))
        for name, reason in outcome.secrets:
            gap = Gap(chart.path, "Helm value", reason, VALUES_ADVICE, name=name, is_rejected=True, is_secret=True)
            self._repository.skip(replace(gap, awaits_values=True))
        if outcome.hidden:
            lines = frozenset().union(*(extent_of_block(part.origin) for part in outcome.hidden))
            reason = "an unknown value decides whether the chart uses these lines"
            self._repository.skip(Gap.in_lines(lines, reason, VALUES_ADVICE, key=f"{chart.name} conditions"))

    def _report_invalid_metadata(self, charts: Iterable[Chart]) -> None:
        """Report each `Chart.yaml` that Helm can't load. One that doesn't parse was reported when it was read."""
        for chart in charts:
            if chart.anchor is None and chart.has_metadata and (fault := next(metadata_faults(chart.metadata), "")):
                self._repository.skip(Gap(chart.path_of("Chart.yaml"), CHART, fault, is_rejected=True))

    @cached_property
    def _applies_schemas(self) -> bool:
        """Return whether a chart of the release has a `values.schema.json` that its deployment doesn't switch off."""
        if not any(instance.chart.has(SCHEMA) for instance in _innermost_first(self._root)):
            return False
        is_skipped_in_release = _SKIPS_SCHEMA.search(self._release.origin.file.text)
        return not is_skipped_in_release and not self._repository.pipelines.mention("--skip-schema-validation")

    def _rendered(self) -> Outcome:
        """Render the templates of the chart and all its subcharts, and return the outcome."""
        contexts = list(self._contexts(self._root, traced(self._root.values)))
        if self._applies_schemas:
            for instance, context in contexts:
                self._validate_values(instance, context["Values"])
        # Load every chart before rendering any, because all charts share their definitions.
        loaded_charts = [(instance, IncludeCache(context), self._load(instance)) for instance, context in contexts]
        objects_by_template: list[list[Part]] = []
        for instance, includes, bodies in loaded_charts:
            rendered = [self._render_template(instance, name, body, includes) for name, body in bodies.items()]
            objects = [document for documents in rendered for document in documents]
            mark_rendered_workloads(objects, instance.chart.name, instance.values, _prefix_of_values(instance.path))
            objects_by_template += rendered
        # Helm loads templates in reverse path order, so undo that for the output.
        self._outcome.documents = [document for documents in reversed(objects_by_template) for document in documents]
        self._record_stops()
        return self._outcome

    def _validate_values(self, instance: ChartInstance, values: Any) -> None:
        """Record the stops for values that a chart's schema rejects."""
        file = instance.chart.file(SCHEMA)
        if file is None or not file.text.strip() or instance.chart.is_helmignored(SCHEMA) or not instance.is_certain:
            return
        self._templates.budget.next_template()
        try:
            stops = schema_stops(file.text, values, _prefix_of_values(instance.path), self._templates.budget)
        except LimitError as error:
            self._outcome.unread.append((instance.chart.path_of(SCHEMA), "Helm values schema", str(error), "", False))
            self._outcome.is_cut_short = True
            return
        for stop in stops:
            self._stops.setdefault(stop, SCHEMA)

    def _record_stops(self) -> None:
        """Record each missing secret as an unknown value, and the chart as unread if Helm stops for anything else."""
        # One entry of each sort is enough, because a missing values file stops many templates. A mistake in a template
        # has its own form, so that it counts as new in a chart that already lacked values.
        faults: list[HelmStop] = []
        reasons: dict[tuple[str, bool], str] = {}
        for stop, template in self._stops.items():
            if self._may_be_prevented(stop):
                continue
            reason = f"{template} {stop.reason}"
            is_in_template = stop.cause in (Cause.TEMPLATE, Cause.MISSING_HELPER)
            if stop.cause is Cause.MISSING_VALUE and self._is_for_secret(stop):
                self._outcome.secrets.append((stop.key or template, reason))
            else:
                faults.append(stop)
                is_certain = not stop.is_guess and (is_in_template or self._has_all_layers)
                reasons.setdefault((TEMPLATE if is_in_template else CHART, is_certain), reason)
        # A value that the chart asks for may also be missing in other places.
        asked = {stop.key for stop in faults if stop.cause is Cause.MISSING_VALUE and stop.message}
        self._outcome.only_asks_for_values = all(
            stop.cause is Cause.MISSING_VALUE and stop.key in asked for stop in faults
        )
        for (form, is_certain), reason in reasons.items():
            advice = "fix the template" if form == TEMPLATE else f"fix the template or its values, or {VALUES_ADVICE}"
            self._outcome.unread.append((self._root.chart.path, form, reason, advice, is_certain))

    def _may_be_prevented(self, stop: HelmStop) -> bool:
        """Return whether values or helpers that archlint lacks are likely to keep Helm from stopping."""
        if stop.cause is Cause.MISSING_HELPER:
            return bool(self._outcome.lost) or (bool(self.absent) and not self._is_own_helper(stop.key))
        is_set_by_script = any(_may_prevent(key, stop) for key in self._scripted_keys)
        if stop.cause is not Cause.MISSING_VALUE or is_set_by_script:
            return is_set_by_script
        # A missing library's helper may add values, and so may `import-values`.
        may_get_values = self.absent and (self._outcome.misses_helper or not self._has_all_values)
        return bool(may_get_values or self._outcome.lost or not self._has_all_layers)

    def _is_own_helper(self, name: str) -> bool:
        """Return whether a helper is named after the chart, so that no missing dependency would define it."""
        prefix = name.partition(".")[0]
        is_shared = prefix == "common" or any(prefix in dependency.name for dependency in self.absent)
        return prefix == self._root.chart.name and not is_shared

    def _is_for_secret(self, stop: HelmStop) -> bool:
        """Return whether Helm would stop only for a value that the pipeline supplies, such as a secret."""
        # Its template renders nothing but Secrets.
        if stop in self._stops_in_secrets:
            return bool(stop.key or stop.message)
        if stop.key:
            return is_secret_or_release(stop.key)
        # A call of `fail` names no key, so only its message shows what is missing.
        return is_auxiliary("message", stop.message)

    def _record_unread_template(
        self, chart: Chart, name: str, reason: str, advice: str = RENDER_ADVICE, *, is_rejected: bool = False
    ) -> None:
        """Record a template as unread, and keep its name and text so that callers can tell what may be missing."""
        file = chart.file(name)
        self._outcome.lost.append(f"{name}\n{file.text if file else ''}")
        self._outcome.unread.append((chart.path_of(name), TEMPLATE, reason, advice, is_rejected))

    def _resolve_instance(
        self, chart: Chart, name: str, path: str, values: Part, ancestors: tuple[Chart, ...]
    ) -> ChartInstance:
        """Return a chart with its final values and its enabled subcharts, and record the missing dependencies."""
        subcharts = []
        # Helm copies a chart's global defaults to its subcharts before a null can delete them.
        shared = layered(chart.values["global"], [without_nulls(values["global"])])
        is_merged_by_parent = any(other.declared for parent in ancestors[:-1] for other in parent.dependencies)
        for dependency in chart.dependencies:
            key = dependency.key
            dependency_chart = dependency.chart
            empty = placed({}, dependency.declared.origin)
            defaults = dependency_chart.values if dependency_chart else empty
            overrides = [values[key], _nested_under(shared, "global")]
            # Helm drops the nulls in a section of the chart's own values, unless other values are merged into it.
            if values[key].value is chart.values[key].value and not is_merged_by_parent:
                overrides = list(map(without_nulls, overrides))
            subchart_values = layered(defaults, overrides)

            # A condition such as `redis.enabled` also sees the subchart's defaults. None means that it is unknown.
            is_enabled = self._is_enabled(dependency.declared, layered(values, [_nested_under(subchart_values, key)]))
            if is_enabled is False or dependency_chart in ancestors:
                continue
            self._subchart_count += 1
            # Unread defaults may reach any template if they are imported, or are those of a chart that is rendered.
            if dependency_chart.hides_values if dependency_chart else dependency.declared["import-values"]:
                self._has_all_values = False
            if self._subchart_count > MAX_SUBCHARTS or len(ancestors) > MAX_SUBCHART_DEPTH:
                self._repository.skip(Gap(ancestors[0].path, CHART, "it has too many subcharts", RENDER_ADVICE))
                break
            if dependency_chart is None:
                written_at = values[key] or empty
                subchart_values = written_at.with_value(subchart_values.value)
                self.absent.append(
                    MissingDependency(
                        path=chart.path_of("Chart.yaml"),
                        key=key,
                        name=dependency.name,
                        declared=dependency.declared,
                        values=subchart_values,
                        is_certain=bool(is_enabled),
                        prefix=f"{_prefix_of_values(path)}{key}.",
                    )
                )
                continue
            subchart = self._resolve_instance(
                dependency_chart, key, f"{path}/charts/{key}", subchart_values, (*ancestors, dependency_chart)
            )
            subcharts.append(subchart if is_enabled else _as_uncertain(subchart))
            values = layered(values, [_nested_under(subchart.values, key)])
            # The parent's own values override those from `import-values`.
            imported = layered(empty, _imported_values(dependency.declared, subchart.values))
            values = layered(imported, [values])
        return ChartInstance(chart, name, path, values, tuple(subcharts))

    def _is_enabled(self, declared: Part, values: Part) -> bool | None:
        """Return whether a dependency is switched on, or None if that is unknown.

        The first condition that is set decides, and then the tags.
        """
        for route in filter(None, (declared["condition"].text() or "").split(",")):
            part = values.at(*route.strip().split("."))
            if (flag := flag_of(part)) is not None or _is_unknown_switch(part):
                return flag
        tags = [self._tags[tag.text() or ""] for tag in declared["tags"].each()]
        flags = list(map(flag_of, tags))
        if True in flags:
            return True
        if any(map(_is_unknown_switch, tags)):
            return None
        return False not in flags

    def _contexts(
        self, instance: ChartInstance, values: dict[str, Any]
    ) -> Iterator[tuple[ChartInstance, dict[str, object]]]:
        """Yield each subchart and then the chart itself, with its templates' context: `.Values` and so on."""
        release = self._release
        delete_null_defaults(values, instance.chart.values.value)
        if instance is not self._root and values.get("global") is None:
            values["global"] = Table()  # Helm gives every subchart that section
        for dependency in instance.chart.dependencies:
            section = values.get(dependency.key)
            if not isinstance(section, dict) and (noun := noun_of(section)):
                reason = f"declares the dependency '{dependency.key}', whose values must be a map and not {noun}"
                self._add_stops(instance, "Chart.yaml", [HelmStop(reason, Cause.WRONG_VALUE)])
            if dependency.chart is None:
                if section is None and any(absent.declared is dependency.declared for absent in self.absent):
                    values[dependency.key] = Table()  # Helm has the dependency's defaults there
                _mark_as_lacking_defaults(values.get(dependency.key))
        subcharts = {}
        # Subcharts come first, so that a definition of their parent replaces theirs.
        for subchart in instance.subcharts:
            contexts = list(self._contexts(subchart, values[subchart.name]))
            _, subchart_context = contexts[-1]
            subcharts[subchart.name] = subchart_context
            yield from contexts
        yield (
            instance,
            {
                "Values": values,
                "Chart": {**builtin_objects.metadata(instance.chart, instance.name), "IsRoot": instance is self._root},
                "Release": {
                    "Name": release.name,
                    "Namespace": release.namespace or "default",
                    "Service": "Helm",
                    "Revision": 1,
                    "IsInstall": True,
                    "IsUpgrade": False,
                },
                "Files": builtin_objects.ChartFiles(instance.chart, self._templates.budget, self._outcome.files).all(),
                "Capabilities": builtin_objects.capabilities(),
                "Subcharts": with_zero(subcharts, MISSING if self.absent else None),
            },
        )

    def _load(self, instance: ChartInstance) -> dict[str, Body]:
        """Add a chart's definitions, and return the templates that print objects, by file name."""
        printing = {}
        for name in instance.chart.loaded:
            if (template := self._parsed(instance.chart, name)) is None:
                continue
            assert template.body is not None
            self._reads_template_name |= template.reads_name
            self._definitions.update(template.definitions)
            self._definitions[f"{instance.path}/{name}"] = template.body
            if not (posixpath.basename(name).startswith("_") or instance.chart.is_library):
                printing[name] = template.body
        return printing

    def _parsed(self, chart: Chart, name: str) -> Template | None:
        """Return a chart's parsed template. If it cannot be read or parsed, record that and return None."""
        fault = Fault("it is encrypted, binary or outside the repository", is_rejected=False)
        if file := chart.file(name):
            self._templates.budget.next_template()
            try:
                template = self._templates.parsed(file.text, file if chart.anchor is None else None)
                if template.fault is None:
                    if template.fault_in_chart:
                        stop = HelmStop("calls a function that Helm doesn't have, such as `env`", Cause.TEMPLATE)
                        self._stops.setdefault(stop, name)
                    return template
                fault = template.fault
            except LimitError as error:
                fault = Fault(str(error), is_rejected=False)
                self._outcome.is_cut_short = True
        self._record_unread_template(chart, name, fault.reason, "", is_rejected=fault.is_rejected)
        return None

    def _render_template(self, instance: ChartInstance, name: str, body: Body, includes: IncludeCache) -> list[Part]:
        """Render one template file and return its objects. Record why, if it fails or Helm would stop."""
        chart = instance.chart
        file = instance.chart.file(name)
        assert file is not None
        start = placed(None, chart.anchor or Origin(file, 0, 0))
        includes.context["Template"] = {"Name": f"{instance.path}/{name}", "BasePath": f"{instance.path}/templates"}
        # `.Template` differs between files, so helpers that read it can't share cached output.
        shared_includes = None if self._reads_template_name else includes
        interpreter = Interpreter(
            self._templates,
            self._definitions,
            start,
            shared_includes,
            has_all_values=self._has_all_values,
            lacks_charts=bool(self.absent),
        )
        self._templates.budget.next_template()
        try:
            text = interpreter.render(body, includes.context)
            if name.endswith("NOTES.txt"):  # Helm runs it, but only shows its text
                self._add_stops(instance, name, _stops_without_output(interpreter))
                return []
            output = interpreter.parsed_output(text)
        except LimitError as error:
            self._record_unread_template(chart, name, str(error))
            self._outcome.is_cut_short = True
            return []
        documents = [document for document in output.documents if document.is_mapping]
        self._outcome.hidden += (part.with_value(None) for part in interpreter.hidden)
        self._outcome.misses_helper |= interpreter.misses_helper
        self._record_failure(instance, name, interpreter, text, output, documents)

        # If the subchart itself may be disabled, all its output is conditional.
        conditional_texts = interpreter.guessed if instance.is_certain else [str(text)]
        if any(map(_CHANGES_OTHERS.search, conditional_texts)):
            self._record_unread_template(
                chart, name, "the objects it renders depend on an unknown value", VALUES_ADVICE
            )
            self._outcome.undecided += conditional_texts
        return [
            marked for document in documents if (marked := _with_certainty(document, conditional_texts)) is not None
        ]

    def _record_failure(
        self,
        instance: ChartInstance,
        name: str,
        interpreter: Interpreter,
        text: str,
        output: Output,
        documents: list[Part],
    ) -> None:
        """Record why a rendered template is unusable, if it is: a missing helper, invalid YAML or a Helm error."""
        chart = instance.chart
        lacks_objects = output.has_unknown_document or any(document["kind"].text() is None for document in documents)
        if interpreter.misses_helper and (lacks_objects or output.fault):
            self._outcome.lacks_library = True
            reason = "it uses an undefined helper template"
            self._record_unread_template(chart, name, reason, is_rejected=self._has_all_inputs)
        elif output.fault or output.has_unknown_document:
            has_own_inputs = self._has_all_layers and self._has_all_values and not self._outcome.lost
            uses_missing_chart = interpreter.unseen_defaults or interpreter.has_run_stand_in
            has_inputs = self._has_all_inputs or (has_own_inputs and not uses_missing_chart)
            helm_fails_too = has_inputs and not output.has_unknown_document and UNKNOWN_TEXT not in text
            reason = "it doesn't render to valid YAML with these values"
            if helm_fails_too:
                self._record_unread_template(chart, name, f"{reason} ({output.fault})", advice="", is_rejected=True)
            else:
                self._record_unread_template(chart, name, reason, RENDER_ADVICE)
        else:
            stops = [*interpreter.stops]
            if not interpreter.guessed:
                stops += (HelmStop(fault, Cause.WRONG_VALUE) for fault in document_faults(output.documents))
            self._add_stops(instance, name, stops)
            if stops and {document["kind"].text() for document in documents} == {"Secret"}:
                self._stops_in_secrets.update(stops)

    def _add_stops(self, instance: ChartInstance, name: str, stops: Iterable[HelmStop]) -> None:
        """Keep the stops of a template. A subchart that may be switched off causes none."""
        for stop in stops if instance.is_certain else ():
            self._stops.setdefault(stop, name)

    @property
    def _has_all_inputs(self) -> bool:
        """Return whether archlint has all the values and helpers that Helm has, so Helm would fail where it does."""
        return not self.absent and not self._outcome.lost and self._has_all_layers

    @cached_property
    def _has_all_layers(self) -> bool:
        """Return whether all values files and other sources of values of the release were read."""
        return not any(part.is_unknown for part in self._release.values) and not self._has_unread_values()

    def _has_unread_values(self) -> bool:
        """Return whether the chart's folder has an unread values file, such as encrypted values of production."""
        folder = f"{self._repository.shown(self._root.chart.path)}/".removeprefix("./")
        paths = (entry.path for entry in self._repository.inventory.of("unread") if entry.form == VALUES)
        return any(path.startswith(folder) for path in paths)


def _innermost_first(instance: ChartInstance) -> Iterator[ChartInstance]:
    """Yield all subcharts at any depth, each before its parent, and last the chart itself."""
    for subchart in instance.subcharts:
        yield from _innermost_first(subchart)
    yield instance


def _stops_without_output(interpreter: Interpreter) -> Iterator[HelmStop]:
    """Yield the stops of a template that prints no objects. What follows a missing helper's call is only a guess."""
    for stop in interpreter.stops:
        if stop.cause is not Cause.MISSING_VALUE or not interpreter.misses_helper:
            yield stop


def _may_prevent(key: str, stop: HelmStop) -> bool:
    """Return whether setting a key may replace the value of a stop, or create the section that it misses."""
    creates_section = stop.cause is Cause.MISSING_VALUE and key.startswith(f"{stop.key}.")
    return creates_section or f"{stop.key}.".startswith(f"{key}.")


def _mark_as_lacking_defaults(values: object) -> None:
    if isinstance(values, Table):
        values.lacks_defaults = True
        for section in values.values():
            _mark_as_lacking_defaults(section)


def _outdated_crds(chart: Chart) -> Iterator[Part]:
    """Yield the kind and name of each definition in `crds/` whose API version no cluster accepts."""
    names = (name for name in chart.names if name.startswith("crds/") and name.endswith((".yaml", ".yml", ".json")))
    # Helm installs the files of `crds/` as they are. They are long, so only those with the old version are parsed.
    for file in (chart.file(name) for name in names if not chart.is_helmignored(name)):
        with suppress(SourceError):
            if not file or OLD_DEFINITION not in file.text:
                continue
            for document in file.documents:
                if document["apiVersion"].text() != OLD_DEFINITION:
                    continue
                kind = document["kind"].text()
                name = document.at("metadata", "name").text()
                stub = {"apiVersion": OLD_DEFINITION, "kind": kind, "metadata": {"name": name}}
                yield placed(stub, chart.anchor or document["apiVersion"].origin)


def _with_certainty(document: Part, guessed: list[str]) -> Part | None:
    """Return an object, marked as undecided if it is in the `guessed` texts, printed under unknown conditions.

    If such an object is an autoscaler, disruption budget or route, return None, because it would change the findings on
    a workload.
    """
    kind = document["kind"].text() or ""
    name = document["metadata"]["name"].text() or UNKNOWN_TEXT
    is_conditional = any(kind in text and name in text for text in guessed)
    if not is_conditional:
        return document
    return None if _CHANGES_OTHERS.search(f"kind: {kind}") else as_undecided(document)


def _is_unknown_switch(part: Part) -> bool:
    """Return whether it is unknown if a condition or tag is true."""
    # YAML reads an unquoted `{{ NAME }}` placeholder as a mapping with one key.
    if part.is_mapping and len(part.value) != 1:
        return False
    return is_undecided(traced(part))


def _prefix_of_values(path: str) -> str:
    """Return the keys above the values of a chart: `redis.` for `shop/charts/redis`."""
    return "".join(f"{key}." for key in path.split("/charts/")[1:])


def _as_uncertain(instance: ChartInstance) -> ChartInstance:
    """Return a chart instance with itself and all its subcharts marked as not certain."""
    return replace(instance, subcharts=tuple(map(_as_uncertain, instance.subcharts)), is_certain=False)


def _nested_under(part: Part, *keys: str) -> Part:
    """Return a mapping wrapped in these keys, or an empty part if it is not a mapping."""
    if not part.is_mapping:
        return part.with_value(None)
    for key in reversed(keys):
        part = placed({key: part}, part.origin)
    return part


def _imported_values(declared: Part, values: Part) -> Iterator[Part]:
    """Yield the values that `import-values` copies from a subchart, each at its path in the parent."""
    for entry in declared["import-values"].each():
        # An entry is `{child: a.b, parent: c}`, or a plain name that copies `exports.NAME` to the top level.
        child = entry["child"].text() or f"exports.{entry.text()}"
        parent = (entry["parent"].text() or "").split(".", MAX_SUBCHART_DEPTH)
        yield _nested_under(values.at(*child.split(".")), *filter(None, parent))
