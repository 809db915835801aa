"""The Applications that an ApplicationSet of Argo CD generates."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterator
from itertools import islice

from archlint.importers.expanders.gitops.cluster import Cluster
from archlint.importers.expanders.gitops.values import inline_values
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.editing import mapped, with_entry
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.reading.expanded import merged, placed
from archlint.importers.selection.gaps import Gap
from archlint.production.objects import texts_of
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part
from archlint.production.selectors import selector_of
lazy from archlint.importers.expanders.gitops.argo_gaps import extent_of_generator

FORM = "Argo CD ApplicationSet"
MAX_APPLICATIONS = 1000
_PARAMETER = re.compile(r"\{\{ {0,9}\.?([\w.\[\]/-]{1,200}) {0,9}\}\}")
_PREVIEW_GENERATOR = "pullRequest"


def generate(application_set: Resource, cluster: Cluster) -> None:
    """Add to the cluster the Applications that an ApplicationSet generates, up to `MAX_APPLICATIONS`."""
    spec = application_set.part["spec"]
    generator = _Generator(application_set, cluster)
    generated = (
        (entry, generated_parameters)
        for entry in spec["generators"].each()
        for generated_parameters in generator.run(entry)
    )
    build = Build()
    for entry, parameters in islice(generated, MAX_APPLICATIONS):
        template = spec["template"]
        for override in (options["template"] for options in entry.values() if options["template"].is_mapping):
            template = merged(template, override)
        application = generator.filled(template, parameters)
        if (patch := inline_values(generator.filled(spec["templatePatch"], parameters))).is_mapping:
            application = merged(application, patch)
        application = with_entry(application, "apiVersion", application_set.part["apiVersion"])
        build.resources.append(Resource(with_entry(application, "kind", spec.with_value("Application"))))
    if next(generated, None) is not None:
        cluster.skip_declaration(
            spec, FORM, f"it generates more than {MAX_APPLICATIONS} Applications", key=application_set.name
        )
    cluster.add(build, application_set)


class _Generator:
    """Runs the generators of an ApplicationSet, and fills its templates.

    Parameters are nested mappings, as Go templates see them. The older syntax names the same values by dotted keys.
    """

    def __init__(self, application_set: Resource, cluster: Cluster) -> None:
        self._application_set = application_set
        self._cluster = cluster
        self._workspace = cluster.workspace
        self._is_go = bool(application_set.part["spec"]["goTemplate"].flag())
        self._steps = 0
        self._problems: dict[str, None] = {}
        """Why the current top-level generator, or one inside it, can't be evaluated."""

    def run(self, generator: Part) -> Iterator[Part]:
        """Yield the parameters of a top-level generator, and record a gap if some are unknown."""
        self._problems.clear()
        yield from self.parameters(generator)
        for reason in self._problems:
            lines = extent_of_generator(generator, self._application_set, self._cluster)
            path = self._cluster.path_of(generator)
            advice = "list its applications in a `list` generator instead"
            gap = Gap(path, FORM, reason, advice, name=self._application_set.name, fed_by=lines)
            self._cluster.skip_generated(gap)

    def parameters(self, generator: Part) -> Iterator[Part]:
        """Yield one mapping of parameters for each Application that a generator produces and its selector accepts."""
        selector = selector_of(generator["selector"])
        for kind, options in generator.items():
            if kind in ("selector", _PREVIEW_GENERATOR):
                continue
            for generated in self._run_generator(kind, options):
                if options["values"].is_mapping:
                    generated = with_entry(generated, "values", self.filled(options["values"], generated))
                if selector is None or selector.selects(texts_of(generated)):
                    yield generated

    def filled(self, template: Part, parameters: Part) -> Part:
        """Return the template with each `{{ ... }}` replaced from the parameters."""

        def fill(_: str, part: Part) -> Part:
            """Return a value with its `{{ ... }}` filled in; any other value is returned unchanged."""
            if not isinstance(part.value, str) or "{{" not in part.value:
                return part
            # A value that is just one parameter keeps that parameter's type and origin.
            only_parameter = _PARAMETER.fullmatch(part.value)
            if only_parameter and (value := self._parameter_value(only_parameter[1], parameters)):
                return value
            text = self._render_text(part, parameters)
            return part.with_value(UNKNOWN if text == UNKNOWN_TEXT else text)

        with_filled_entries = mapped(template, fill)
        # `mapped` only visits entries, but the template may itself be a single text.
        return fill("", with_filled_entries)

    def _render_text(self, part: Part, parameters: Part) -> str:
        """Return a text with its parameters filled in, as a Go template or in the older syntax."""
        if self._is_go:
            return self._workspace.charts.templates.text(part, parameters)

        def replacement(match: re.Match[str]) -> str:
            """Return the text for one matched `{{name}}`; the match itself if there is no such parameter."""
            value = self._parameter_value(match[1], parameters)
            if value.is_unknown:
                return UNKNOWN_TEXT
            if not value:
                return match[0]
            return (value.text() or "")[:10_000]

        return _PARAMETER.sub(replacement, part.value)

    def _parameter_value(self, name: str, parameters: Part) -> Part:
        """Return the value of a parameter by its dotted name, such as `path.basename` or `path[0]`."""
        if name in parameters.value:
            value = parameters[name]
        else:
            steps = re.findall(r"[^.\[\]]+", name.replace("path[", "path.segments["))
            value = parameters.at(*(int(step[:9]) if step.isdecimal() else step for step in steps))
        # The git generator's `path` is a mapping here, but a bare `{{path}}` means its text.
        return value["path"] if value["segments"].is_list else value

    def _run_generator(self, kind: str, options: Part) -> Iterator[Part]:
        """Yield the parameters from one generator of the kind list, git, matrix, merge or clusters.

        Another kind is reported as unread.
        """
        self._steps += 1
        children = list(options["generators"].each())
        if self._steps > 10 * MAX_APPLICATIONS:
            self._problems["its generators take too many steps to evaluate"] = None
        elif kind == "list":
            yield from filter(
                lambda part: part.is_mapping,
                (*options["elements"].each(), *inline_values(options["elementsYaml"]).each()),
            )
        elif kind == "git":
            yield from self._run_git_generator(options)
        elif kind == "matrix" and len(children) == 2:
            outer_generator, inner_generator = children
            for first in self.parameters(outer_generator):
                # The second generator may use the first one's parameters.
                for second in self.parameters(self.filled(inner_generator, first)):
                    yield merged(second, first)
        elif kind == "merge" and children:
            yield from self._run_merge_generator(children, [key.text() or "" for key in options["mergeKeys"].each()])
        elif kind == "clusters":  # only Argo CD knows them, so one stands for all
            labels = placed({"labels": options["selector"]["matchLabels"]}, options.origin)
            yield with_entry(options.with_value(UNKNOWN), "metadata", _with_unknown_keys(labels))
        else:
            self._problems["its generator queries a server"] = None

    def _run_merge_generator(self, generators: list[Part], keys: list[str]) -> Iterator[Part]:
        """Yield the parameters of the first generator, overridden by those of later ones with the same merge keys."""

        def merge_key(parameters: Part) -> tuple[str | None, ...]:
            """Return the values of the merge keys in one mapping of parameters."""
            return tuple(self._parameter_value(key, parameters).text() for key in keys)

        overrides = [
            {merge_key(parameters): parameters for parameters in islice(self.parameters(entry), MAX_APPLICATIONS)}
            for entry in generators[1:]
        ]
        for parameters in self.parameters(generators[0]):
            for override in overrides:
                parameters = merged(parameters, override.get(merge_key(parameters), parameters))
            yield parameters

    def _run_git_generator(self, options: Part) -> Iterator[Part]:
        """Yield the parameters for each folder and file of this repository that a git generator selects."""
        workspace = self._workspace
        folders = self._selected_paths(options["directories"], workspace.folders)
        files = self._selected_paths(options["files"], workspace.files)
        if not folders and not files:
            self._problems["its paths are not in this repository"] = None
        for folder in folders:
            if not posixpath.basename(folder).startswith("."):
                yield _path_parameters(folder, "", options)
        for path in files:
            content = workspace.manifests.first(path)
            path_parameters = _path_parameters(*posixpath.split(path), options)
            entries = [path_parameters]
            if content:  # a file holds one mapping of parameters, or a list of them
                entries = list(content.each()) or [content]
            for entry in entries:
                yield merged(entry, path_parameters)

    def _selected_paths(self, entries: Part, find: Callable[[str], list[str]]) -> list[str]:
        """Return the sorted paths that match the globs of `entries`, without those of entries with `exclude`."""
        by_exclusion: dict[bool, list[str]] = {True: [], False: []}
        for entry in entries.each():
            glob = (entry["path"].text() or "").replace(UNKNOWN_TEXT, "*")
            by_exclusion[bool(entry["exclude"].flag())] += find(glob)
        return sorted(set(by_exclusion[False]) - set(by_exclusion[True]))


def _with_unknown_keys(mapping: Part) -> Part:
    """Return a copy of a nested mapping in which every key that it does not have is unknown instead of absent."""
    # Adding an entry to an unknown value gives a mapping whose other keys stay unknown.
    opened = mapping.with_value(UNKNOWN)
    for key, part in mapping.items():
        opened = with_entry(opened, key, _with_unknown_keys(part) if part.is_mapping or not part else part)
    return opened


def _path_parameters(folder: str, name: str, options: Part) -> Part:
    """Return the `path` parameters that the git generator gives for a folder and a file name."""
    names = {"basename": posixpath.basename(folder), "filename": name}
    normalized = {f"{key}Normalized": re.sub(r"[^a-z0-9.-]", "-", text.lower()) for key, text in names.items()}
    parameters = {"path": {"path": folder, "segments": folder.split("/"), **names, **normalized}}
    prefix = options["pathParamPrefix"].text()
    return placed({prefix: parameters} if prefix else parameters, options.origin)
