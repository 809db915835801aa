"""Finds the series that belong to a component, and writes the lines of configuration that select them."""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.metrics.figures import Exporter, field_metric_rules
from archlint.knowledge.metrics.mapping import Convention, MetricMapping
from archlint.prometheus.history import History, Row
from archlint.queries.monitoring.promql import MATCHER, first_selector, metric_of, one_of, with_matchers
from archlint.queries.monitoring.series import Series
from archlint.queries.monitoring.unwatched import grouped_notes
from archlint.system.elements import Cache, Component, Datastore

MAX_LISTED = 10
"""How many names a note lists. A Prometheus may hold hundreds of other teams' services."""
_JOB_LABELS = ("job", "exported_job")
_VIRTUAL_HOST_LABELS = ("vhost", "queue_vhost")


class AmbiguousError(Exception):
    """A component's series come from several environments or processes. The message says how to fix that."""


class ScrapedExporter(Struct, frozen=True):
    """The exporters of one technology in one job, or in one program of a shared job."""

    exporter: Exporter
    name: str
    matchers: str
    instances: tuple[str, ...]
    unmatched: tuple[str, ...]


class Matching:
    """Matches components to series, and collects `notes` for the user, in order and without repeats."""

    def __init__(self, history: History, mapping: MetricMapping) -> None:
        self.history = history
        self.mapping = mapping
        self._notes: dict[str, None] = {}
        self._grouped: list[tuple[str, str]] = []
        self.with_own_metrics: set[Component] = set()
        """The services with custom metrics, for which a note already suggests settings."""
        self._matched_rows_by_metric: defaultdict[str, set[Row]] = defaultdict(set)

        self._shared_jobs = _shared_jobs(history, mapping)
        self._naming_selectors = mapping.selectors
        templates = [
            template
            for convention in self._service_conventions()
            for template in (*convention.service, *convention.caller)
        ]
        self.naming = (*self.naming_labels(templates), "server_port", *self._shared_jobs)
        """All labels that may name a component."""

        self.in_shared_jobs = [f'{one_of("job", jobs)}, {label}="$name"' for label, jobs in self._shared_jobs.items()]
        """Extra selectors that find a component in a job that scrapes several programs. The alerts don't use them."""
        extended_selectors = {key: (*mapping.selectors[key], *self.in_shared_jobs) for key in ("target", "exporter")}
        self.mapping = replace(mapping, selectors={**mapping.selectors, **extended_selectors})

    def note(self, text: str) -> None:
        """Add a note for the user, unless it is there already."""
        self._notes[text] = None

    def note_of(self, text: str, name: str) -> None:
        """Add a name to the note with this text. The note lists all its names in place of `{}`."""
        self._grouped.append((text, name))

    @property
    def notes(self) -> list[str]:
        """Return all notes for the user, first those that list names."""
        return [*grouped_notes(self._grouped), *self._notes]

    def _service_conventions(self) -> list[Convention]:
        """Return the conventions whose labels name a service, which those of an exporter do not."""
        return [convention for convention in self.mapping.conventions if "$exporter" not in convention.service]

    def series(self, component: Component) -> Series:
        """Return the builder of selectors for a component's series, under the current mapping."""
        return Series(component, self.mapping)

    def naming_labels(self, templates: Iterable[str]) -> list[str]:
        """Return the labels that selector templates compare with a placeholder, such as `$name`."""
        labels = []
        for template in templates:
            # A template such as `$service` stands for all the selectors of that name.
            for selector in self._naming_selectors.get(template[1:], (template,)):
                labels += [matcher["label"] for matcher in MATCHER.finditer(selector) if "$" in matcher["value"]]
        return list(dict.fromkeys(labels))

    def narrowing(self, query: str, series: Series) -> str | None:
        """Return the extra matchers that keep a query from counting twice, or None if it has no data.

        The series are recorded as matched. Raises AmbiguousError if they come from several environments.
        """
        selector = first_selector(query)
        mapping = self.mapping
        rows = self.history.rows(selector, ("instance", "pod", *self.naming, *mapping.copies, *mapping.environments))
        if not rows:
            return None
        self._matched_rows_by_metric[metric_of(selector)] |= rows
        label_sets = [dict(row) for row in rows]
        self._reject_mixed_environments(selector, label_sets, series)
        matchers = []
        # `copies` are the labels that differ when one instance is scraped twice, such as by two jobs.
        for label in mapping.copies:
            if duplicates := _duplicate_values(label_sets, label):
                label_sets = [row for row in label_sets if row.get(label) not in duplicates]
                matchers.append(one_of(label, {row.get(label, "") for row in label_sets}))
        return ", ".join(matchers)

    def _reject_mixed_environments(self, selector: str, rows: Sequence[dict[str, str]], series: Series) -> None:
        """Raise AmbiguousError if the rows come from several environments and the selector chooses none of them."""
        selected_labels = {matcher["label"] for matcher in MATCHER.finditer(selector)}
        for label in (*self.mapping.environments, *_JOB_LABELS):
            values = sorted({row[label] for row in rows if label in row})
            if label in _JOB_LABELS:
                # OpenTelemetry's `job` is NAMESPACE/NAME, so one name in several jobs means several environments.
                service_names = {value.rpartition("/")[2] for value in values}
                is_ambiguous = len(service_names) == 1 and not series.setting("service")
                setting = "service"
            else:
                is_ambiguous = label not in selected_labels
                setting = "labels"
            if len(values) > 1 and is_ambiguous:
                name = series.component.name
                likely = next((value for value in values if "prod" in value.lower()), values[0])
                line = setting_line(name, setting, _matchers_for_value(label, likely))
                shown = ", ".join(values[:MAX_LISTED])
                raise AmbiguousError(
                    f"couldn't measure '{name}' because `{label}` has several values ({shown}). "
                    f"To pick one, set: {line}"
                )

    def servers(self) -> dict[str, list[tuple[str, Row]]]:
        """Return the name of each service that has request metrics, with each metric and the service's labels in it."""
        rows_by_name = defaultdict(list)
        for convention in self._service_conventions():
            if convention.counted_by == "caller":
                continue
            labels = self.naming_labels(convention.service)
            metric = self.metric(convention.requests)
            selector = self.all_of(convention, convention.service)
            kept_labels = (*labels, "instance")
            for row in self.history.rows(selector, (*kept_labels, *self._shared_jobs)):
                name = name_in(row, labels)
                if name == name_in(row, ["job"]):  # a job may scrape several programs, so name the program
                    _, name = self.program_of(dict(row))
                else:
                    name = _without_affixes(name, convention)
                if name:
                    service_labels = frozenset((label, value) for label, value in row if label in kept_labels)
                    rows_by_name[name].append((metric, service_labels))
        return rows_by_name

    def program_of(self, target: Mapping[str, str]) -> tuple[str, str]:
        """Return the matchers and name that identify a scrape target's program.

        That is its job, plus a distinguishing label if the job scrapes several programs.
        """
        job = target.get("job", "")
        for label, jobs in self._shared_jobs.items():
            if job in jobs and label in target:
                return f"{one_of('job', [job])}, {one_of(label, [target[label]])}", target[label]
        return one_of("job", [job]), job.rpartition("/")[2]

    def found_by(self, component: Component, key: str, metric: str) -> str:
        """Return the first template of the selector `key` with which the component has this metric.

        The result is empty if there is none, or if the user has configured that selector.
        """
        series = self.series(component)
        if not series.setting(key):
            for template in self.mapping.selectors[key]:
                if self.history.exists(series.filled(f"{metric}{{{template}}}")[0]):
                    return template
        return ""

    def exporters(self) -> Iterator[ScrapedExporter]:
        """Yield the scraped exporters of each technology, except for a second job that scrapes the same instances."""
        matched_instances = set()
        for rows in self._matched_rows_by_metric.values():
            for row in rows:
                labels = dict(row)
                matched_instances.add((labels.get("job"), labels.get("instance", labels.get("job"))))

        for exporter in field_metric_rules().exporters:
            targets = self.targets(exporter)
            # For each program, as (matchers, name): whether each of its instances belongs to a component.
            programs = defaultdict[tuple[str, str], dict[str, bool]](dict)
            duplicate_jobs = _duplicate_values(targets, "job")
            for target in sorted(targets, key=lambda target: target["instance"]):
                job = target["job"]
                instance = target["instance"]
                if job not in duplicate_jobs:
                    programs[self.program_of(target)][instance] = (job, instance) in matched_instances
            for (matchers, name), instances in sorted(programs.items()):
                unmatched = tuple(instance for instance, is_matched in instances.items() if not is_matched)
                yield ScrapedExporter(exporter, name, matchers, tuple(instances), unmatched)

    def targets(self, exporter: Exporter, matchers: str = "") -> list[dict[str, str]]:
        """Return the labels of each scraped instance of an exporter. Without `instance`, the job is used for it."""
        selector = with_matchers(f'{self.metric(exporter.metric)}{{job!=""}}', matchers)
        rows = self.history.rows(selector, ("job", "instance", *self._shared_jobs))
        return [{"instance": dict(row)["job"], **dict(row)} for row in rows]

    def match_exporter(self, component: Component) -> bool:
        """Find the exporter of a component, record it as matched, and return whether there is one.

        It is found by the component's name. Else the only exporter of a technology belongs to the only component of
        that technology, as in the alerts.
        """
        series = self.series(component)
        if series.exporter is None:
            return False
        for selector in series.filled(f"{series.exporter.metric}{{$exporter}}"):
            if rows := self.history.rows(selector, ("job", "instance")):
                self._matched_rows_by_metric[metric_of(selector)] |= rows
                self._note_extra_nodes(series, rows)
                return True

        if not series.takes_only_exporter():
            return False
        any_job = series.as_caller(['job!=""'])[0]
        targets = self.targets(series.exporter, any_job)
        jobs = {target["job"] for target in targets}
        instances = {target["instance"] for target in targets}
        is_one_deployment = len(instances) == 1 or (len(jobs) == 1 and len(instances) <= series.most_exporters())
        if is_one_deployment:
            self._assign_exporter_jobs(component, jobs)
            return self.match_exporter(component)  # the new selector now finds it
        return False

    def _assign_exporter_jobs(self, component: Component, jobs: set[str]) -> None:
        """Set the component's `exporter` selector to these jobs, as if the user had configured it, and note that."""
        settings = {**self.mapping.components.get(component.name, {}), "exporter": one_of("job", jobs)}
        self.mapping = replace(self.mapping, components={**self.mapping.components, component.name: settings})
        self.note_of(
            "matched by technology, because there is only one such exporter: {}",
            f"job `{min(jobs)}` to '{component.name}'",
        )

    def _note_extra_nodes(self, series: Series, rows: set[Row]) -> None:
        """Add a note if more exporter instances match a datastore or cache than it is expected to have."""
        component = series.component
        nodes = sorted({dict(row).get("instance", "") for row in rows})
        if isinstance(component, Datastore | Cache) and len(nodes) > series.most_exporters():
            self.note(
                f"{', '.join(nodes[:MAX_LISTED])} are treated as nodes of '{component.name}'. "
                "If they are separate servers, add a component for each and set its `exporter` under `metrics`"
            )

    def metric(self, name: str) -> str:
        """Return the name of a metric after the user's `rename` settings."""
        return self.mapping.rename.get(name, name)

    def all_of(self, convention: Convention, templates: Sequence[str]) -> str:
        """Return the selector of all requests in a convention, whichever component they belong to."""
        matchers = [constant_matchers(templates[0])]
        global_labels = self.mapping.settings.get("labels", "")
        if global_labels and "$" not in global_labels:
            matchers.append(global_labels)
        return f"{self.metric(convention.requests)}{{{', '.join(filter(None, matchers))}}}"

    def is_matched(self, metric: str, row: Row) -> bool:
        """Return whether a component has matched this row of a metric, or the same instance under another job."""
        without_job = frozenset((label, value) for label, value in row if label != "job")
        has_only_instance = [label for label, _ in without_job] == ["instance"]
        identifying_labels = without_job if has_only_instance else row
        return any(identifying_labels <= matched for matched in self._matched_rows_by_metric[metric])


def constant_matchers(template: str) -> str:
    """Return the matchers of a selector template that are the same for each component."""
    return ", ".join(matcher.group() for matcher in MATCHER.finditer(template) if "$" not in matcher["value"])


def _shared_jobs(history: History, mapping: MetricMapping) -> dict[str, set[str]]:
    """Return the jobs that scrape several programs, by the label that tells the programs apart.

    The label that tells the most programs apart comes first.
    """
    programs = defaultdict(set)
    for target in map(dict, history.rows('up{job!=""}', ("job", *mapping.program_labels))):
        for label in target.keys() & mapping.program_labels:
            programs[label, target["job"]].add(target[label])

    def priority(label_and_job: tuple[str, str]) -> tuple[int, int]:
        label, _ = label_and_job
        return -len(programs[label_and_job]), mapping.program_labels.index(label)

    jobs: dict[str, set[str]] = {}
    for label, job in sorted(programs, key=priority):
        if len(programs[label, job]) > 1:
            jobs.setdefault(label, set()).add(job)
    return jobs


def _without_affixes(name: str, convention: Convention) -> str:
    """Return a name without the prefix or suffix of the convention: a proxy's backend `be_shop` gives `shop`."""
    for matcher in MATCHER.finditer(convention.service[0]):
        if matcher["operator"] != "=~":
            continue
        unquoted_pattern = matcher["value"][1:-1]  # such as `be_$name`
        if match := re.fullmatch(unquoted_pattern.replace("$name", "(?P<name>.+?)"), name):
            return match["name"]
    return name


def _matchers_for_value(label: str, value: str) -> str:
    """Return the matchers that select one value of a label."""
    # A series of RabbitMQ has either label of the virtual host, or none.
    if label in _VIRTUAL_HOST_LABELS:
        return ", ".join(one_of(host_label, [value, ""]) for host_label in _VIRTUAL_HOST_LABELS)
    return one_of(label, [value])


def name_in(row: Row, labels: Sequence[str]) -> str:
    """Return the component name that the first of these labels has in a row, or an empty string."""
    values = dict(row)
    # `job` comes last, because it may name a collector. `exported_` labels come first: the program itself set them.
    ordered = sorted(labels, key=lambda label: (label == "job", not label.startswith("exported_")))
    name = next((values[label] for label in ordered if values.get(label, "unknown") != "unknown"), "")
    _namespace, _, bare_name = name.rpartition("/")
    return bare_name


def setting_line(component: str, key: str, value: str) -> str:
    """Return the line of archlint.toml that sets `metrics.components.COMPONENT.KEY` to the value."""
    return toml_line(("components", component, key), value)


def toml_line(keys: Sequence[str], value: str | Mapping[str, str]) -> str:
    """Return the line of archlint.toml that sets these keys below `metrics` to the value."""
    route = ".".join(json.dumps(key) if "." in key else key for key in keys)
    if isinstance(value, str):
        return f"metrics.{route} = {_toml_string(value)}"
    if len(value) == 1:
        [(key, text)] = value.items()
        return toml_line((*keys, key), text)
    return f"metrics.{route} = {{{', '.join(f'{key} = {_toml_string(text)}' for key, text in value.items())}}}"


def _toml_string(value: str) -> str:
    return f"'{value}'" if "'" not in value and value.isprintable() else json.dumps(value, ensure_ascii=False)


def _duplicate_values(rows: Sequence[dict[str, str]], label: str) -> set[str]:
    """Return the label values, such as a second job, whose instances are already covered by a shorter value."""
    instances = defaultdict(set)
    for row in rows:
        if label in row:
            instances[row[label]].add(row.get("pod") or row.get("instance"))
    seen: set[str | None] = set()
    copies = set()
    for value in sorted(instances, key=lambda value: (len(value), value)):
        if seen.isdisjoint(instances[value]):
            seen |= instances[value]
        else:
            copies.add(value)
    return copies
