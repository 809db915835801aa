"""The Applications that an ApplicationSet of Argo CD generates."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterator
from itertools import islice

from archlint.importers.expanders.gitops.cluster import Cluster
from archlint.importers.expanders.gitops.values import inline
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.editing import mapped, with_entry
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.reading.expanded import merged, placed
from archlint.production.objects import texts_of
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part
from archlint.production.selectors import selector_of

FORM = "Argo CD ApplicationSet"
MAX_APPLICATIONS = 1000
_PARAMETER = re.compile(r"\{\{ {0,9}\.?([\w.\[\]/-]{1,200}) {0,9}\}\}")
_NO_PREVIEWS = "pullRequest"


def generate(application_set: Resource, cluster: Cluster) -> None:
    spec = application_set.part["spec"]
    generator = _Generator(cluster, is_go=bool(spec["goTemplate"].flag()))
    generated = ((entry, found) for entry in spec["generators"].each() for found in generator.parameters(entry))
    build = Build()
    for entry, parameters in islice(generated, MAX_APPLICATIONS):
        template = spec["template"]
        for own in (options["template"] for options in entry.values() if options["template"].is_mapping):
            template = merged(template, own)
        application = generator.filled(template, parameters)
        if (patch := inline(generator.filled(spec["templatePatch"], parameters))).is_mapping:
            application = merged(application, patch)
        application = with_entry(application, "apiVersion", application_set.part["apiVersion"])
        build.resources.append(Resource(with_entry(application, "kind", spec.with_value("Application"))))
    if next(generated, None) is not None:
        cluster.unread(spec, FORM, f"it generates more than {MAX_APPLICATIONS} Applications")
    cluster.add(build)


class _Generator:
    """Parameters are mappings as Go templates see them; the older syntax names the same by dotted keys."""

    def __init__(self, cluster: Cluster, *, is_go: bool) -> None:
        self._cluster, self._workspace, self._is_go = cluster, cluster.workspace, is_go
        self._steps = 0

    def parameters(self, generator: Part) -> Iterator[Part]:
        selector = selector_of(generator["selector"])
        for kind, options in generator.items():
            for found in self._generated(kind, options) if kind not in ("selector", _NO_PREVIEWS) else ():
                if options["values"].is_mapping:
                    found = with_entry(found, "values", self.filled(options["values"], found))
                if selector is None or selector.selects(texts_of(found)):
                    yield found

    def filled(self, template: Part, parameters: Part) -> Part:
        def change(_: str, part: Part) -> Part:
            if not isinstance(part.value, str) or "{{" not in part.value:
                return part
            if (whole := _PARAMETER.fullmatch(part.value)) and (value := self._value(whole[1], parameters)):
                return value
            text = self._text(part, parameters)
            return part.with_value(UNKNOWN if text == UNKNOWN_TEXT else text)

        return change("", mapped(template, change))

    def _text(self, part: Part, parameters: Part) -> str:
        if self._is_go:
            return self._workspace.charts.templates.text(part, parameters)

        def text_of(found: re.Match[str]) -> str:
            value = self._value(found[1], parameters)
            return UNKNOWN_TEXT if value.is_unknown else (value.text() or "")[:10_000] if value else found[0]

        return _PARAMETER.sub(text_of, part.value)

    def _value(self, name: str, parameters: Part) -> Part:
        if name in parameters.value:
            value = parameters[name]
        else:
            steps = re.findall(r"[^.\[\]]+", name.replace("path[", "path.segments["))
            value = parameters.at(*(int(step[:9]) if step.isdecimal() else step for step in steps))
        return value["path"] if value["segments"].is_list else value

    def _generated(self, kind: str, options: Part) -> Iterator[Part]:
        self._steps += 1
        inner = list(options["generators"].each())
        if self._steps > 10 * MAX_APPLICATIONS:
            self._cluster.unread(options, FORM, "its generators take too many steps")
        elif kind == "list":
            yield from filter(
                lambda part: part.is_mapping, (*options["elements"].each(), *inline(options["elementsYaml"]).each())
            )
        elif kind == "git":
            yield from self._of_git(options)
        elif kind == "matrix" and len(inner) == 2:
            for first in self.parameters(inner[0]):
                yield from (merged(second, first) for second in self.parameters(self.filled(inner[1], first)))
        elif kind == "merge" and inner:
            yield from self._merged(inner, [key.text() or "" for key in options["mergeKeys"].each()])
        elif kind == "clusters":  # only Argo CD knows them, so one stands for all
            labels = placed({"labels": options["selector"]["matchLabels"]}, options.origin)
            yield with_entry(options.with_value(UNKNOWN), "metadata", _opened(labels))
        else:
            self._cluster.unread(options, FORM, "its generator asks a server")

    def _merged(self, generators: list[Part], keys: list[str]) -> Iterator[Part]:
        def key_of(parameters: Part) -> tuple[str | None, ...]:
            return tuple(self._value(key, parameters).text() for key in keys)

        overrides = [
            {key_of(found): found for found in islice(self.parameters(entry), MAX_APPLICATIONS)}
            for entry in generators[1:]
        ]
        for found in self.parameters(generators[0]):
            for override in overrides:
                found = merged(found, override.get(key_of(found), found))
            yield found

    def _of_git(self, options: Part) -> Iterator[Part]:
        workspace = self._workspace
        folders = self._listed(options["directories"], workspace.folders)
        files = self._listed(options["files"], workspace.files)
        if not folders and not files:
            self._cluster.unread(options, FORM, "its paths are not in this repository")
        for folder in folders:
            if not posixpath.basename(folder).startswith("."):
                yield _about(folder, "", options)
        for path in files:
            content, about = workspace.manifests.first(path), _about(*posixpath.split(path), options)
            for entry in list(content.each()) or [content] if content else [about]:
                yield merged(entry, about)

    def _listed(self, entries: Part, find: Callable[[str], list[str]]) -> list[str]:
        found: dict[bool, list[str]] = {True: [], False: []}
        for entry in entries.each():
            glob = (entry["path"].text() or "").replace(UNKNOWN_TEXT, "*")
            found[bool(entry["exclude"].flag())] += find(glob)
        return sorted(set(found[False]) - set(found[True]))


def _opened(mapping: Part) -> Part:
    opened = mapping.with_value(UNKNOWN)
    for key, part in mapping.items():
        opened = with_entry(opened, key, _opened(part) if part.is_mapping or not part else part)
    return opened


def _about(folder: str, name: str, options: Part) -> Part:
    names = {"basename": posixpath.basename(folder), "filename": name}
    normalized = {f"{key}Normalized": re.sub(r"[^a-z0-9.-]", "-", text.lower()) for key, text in names.items()}
    about = {"path": {"path": folder, "segments": folder.split("/"), **names, **normalized}}
    prefix = options["pathParamPrefix"].text()
    return placed({prefix: about} if prefix else about, options.origin)
