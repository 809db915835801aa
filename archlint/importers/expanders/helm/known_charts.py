"""Guesses the objects of a well-known chart that is not in the repository, from the catalogue of technologies."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.analysis.operations.support import withdrawn_chart
from archlint.importers.expanders.helm.chart import major_of
from archlint.importers.expanders.helm.chart_marks import charts_named, mark_workloads, stated_at
from archlint.importers.expanders.helm.elsewhere import image_of, pod_template, services, workload_with_scaling
from archlint.importers.expanders.helm.release import Release
from archlint.importers.expanders.helm.values import COUNTS, flag_of, is_off, layered, stated
from archlint.importers.reading.expanded import placed
from archlint.knowledge.generated.known_signs import CHARTS
from archlint.knowledge.technology import ChartFacts, ChartLayout
from archlint.production.charts import CHOSEN_IMAGE
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part

_KEY = re.compile(r"\{([\w.]+)\}")
_CONFIGURATIONS = ("configuration", "extendedConfiguration")
_NUMBER = re.compile(r"\d{1,9}")
_EXACT = re.compile(r"\d{1,9}\.\d{1,9}\.\d{1,9}")


def objects_of_known(release: Release, alias: str, values: Part) -> list[Part] | None:
    """Return the objects of a well-known chart, or None if no technology names the chart.

    All pods that hold its data become one workload.
    """
    candidates = charts_named(release.chart_name)
    if not candidates:
        return None
    facts = next((facts for facts in candidates if not release.source or facts.publisher in release.source), None)
    installation = _Installation(release, alias, values, facts or candidates[0], is_published=facts is not None)
    return list(installation.objects())


def objects_of_subcharts(release: Release, values: Part) -> Iterator[Part]:
    """Yield the objects of the well-known subcharts that the values switch on, as in `redis: {enabled: true}`.

    Their publisher is not known.
    """
    for key, section in values.items():
        if key in CHARTS and not is_off(section) and stated(section, "enabled", *COUNTS):
            subrelease = Release(release.name, release.namespace, None, key, (), section.origin)
            yield from _Installation(subrelease, key, section, charts_named(key)[0], is_published=False).objects()


def with_withdrawn_image(release: Release, values: Part) -> Part:
    """Return the values with a Bitnami chart's default image added, if that is withdrawn and they name no other."""
    (last_chart_version, repository) = withdrawn_chart(release.chart_name)
    image = stated(values, "image")
    if "bitnami" not in release.source or not repository or not _is_up_to(release.version, last_chart_version):
        return values
    if _hides_values(release, values) or stated(stated(values, "global"), "imageRegistry") or stated(image, "digest"):
        return values
    return layered(placed({"image": {"repository": repository, "tag": "*"}}, release.origin), [values])


def _hides_values(release: Release, values: Part) -> bool:
    """Return whether some of a release's values are unknown or may have more keys."""
    return any(part.is_unknown or (part.is_mapping and part.value.is_open) for part in (values, *release.values))


def _is_up_to(version: str, last: str) -> bool:
    """Return whether a version is at most `last`. A range counts only if its whole major version is."""
    major = major_of(version)
    bound = tuple(map(int, _NUMBER.findall(last)))
    if major is None or not bound:
        return False
    if _EXACT.fullmatch(version):
        return tuple(map(int, version.split("."))) <= bound
    last_major = bound[0]
    return major < last_major


class _Installation:
    """One release of a well-known chart.

    A chart of the same name by another publisher runs the same technology, but has other keys and defaults.
    """

    def __init__(self, release: Release, alias: str, values: Part, facts: ChartFacts, *, is_published: bool) -> None:
        """Work out which of the catalogue's `facts` apply to a release of a well-known chart.

        `is_published` is False if the chart may only share the known one's name. The catalogue's defaults hold from the
        major version `facts.since` on.
        """
        self._values = values
        self._facts = facts
        self._origin = release.origin
        self._is_catalogued_chart = is_published
        self._prefix = release.prefix
        major = major_of(release.version)
        self._has_known_defaults = is_published and (major is None or major >= facts.since)
        self._is_from_publisher = is_published and bool(release.source)
        last_with_versioned_image = facts.versioned_until
        if not last_with_versioned_image and facts.publisher == "bitnami":
            last_with_versioned_image, _ = withdrawn_chart(release.chart_name)
        self._has_versioned_image = self._is_from_publisher and _is_up_to(release.version, last_with_versioned_image)
        self._hides_values = _hides_values(release, values)
        name = stated(values, "nameOverride").text() or alias
        default_fullname = release.name if name in release.name else f"{release.name}-{name}"
        self._fullname = stated(values, "fullnameOverride").text() or default_fullname

    def objects(self) -> Iterator[Part]:
        """Yield the release's workload and Services, and its ConfigMap, autoscaler and budget if it has them."""
        layout = self._facts.layout_for({route: self._value(route).text() for route in self._facts.defaults})
        section = self._explicit_value(layout.section) or self._values
        name = self._workload_name()
        config_file = self._configuration(section)
        template = self._pod_template(name, section, layout, has_config_file=bool(config_file))
        if config_file:
            config_map = {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "metadata": {"name": name},
                "data": {"chart.conf": config_file},
            }
            yield placed(config_map, config_file.origin)
        spec = {
            "replicas": self._replica_count(layout),
            "template": template,
            "volumeClaimTemplates": self._volume_claims(section),
        }
        # If the chart has several sets of pods, its disruption budget covers only one, so it is left out.
        is_one_set = not layout.section or len(layout.counts) + layout.fixed <= 1
        objects = list(workload_with_scaling(name, layout.kind, section, spec, self._origin))
        mark_workloads(objects, self._facts, self._values, self._prefix, has_keys=self._has_known_defaults)
        yield from (part for part in objects if is_one_set or part["kind"].text() != "PodDisruptionBudget")
        service_names = layout.services if self._has_known_defaults else dict.fromkeys(("{name}", *layout.services))
        yield from services(
            name, [text.replace("{name}", name) for text in service_names], self._facts.port, self._origin
        )

    def _pod_template(self, name: str, section: Part, layout: ChartLayout, *, has_config_file: bool) -> Part:
        """Return the workload's pod template, with its volumes, extra flags and environment variables."""
        volumes = self._volumes(section)
        if has_config_file:
            volumes.append({"name": "config", "configMap": {"name": name}})
        pod_fields = {"volumes": volumes} if volumes else {}

        container_fields: dict[str, object] = {}
        if (image := image_of(self._explicit_value("image"))).text():
            container_fields[CHOSEN_IMAGE] = image
        flags = stated(section, "extraFlags")
        if self._is_catalogued_chart and flags.value:
            container_fields["args"] = flags if flags.is_list else [flags]
        if variables := self._variables(layout):
            container_fields["env"] = variables
        return pod_template(name, section, self._image(), self._origin, container_fields, **pod_fields)

    def _variables(self, layout: ChartLayout) -> list[dict[str, object]]:
        """Return the `env` entries that the chart derives from its values."""
        values = {name: value for name, route in self._facts.variables if (value := self._explicit_value(route))}
        has_fixed_primary = layout.counts and not layout.fails_over
        if has_fixed_primary and self._has_known_defaults:
            # The variable is located at the replica count, if the values set one.
            written_at = self._explicit_value(layout.counts[0]) or self._values
            values["REPLICATION_MODE"] = written_at.with_value("master")
        return [{"name": name, "value": value} for name, value in values.items()]

    def _explicit_value(self, route: str) -> Part:
        """Return the value that the release's values have at a dotted path, or an empty part."""
        return stated_at(self._values, route)

    def _value(self, route: str) -> Part:
        """Return the value at a dotted path: as the release sets it, or else the chart's default."""
        return self._explicit_value(route) or placed(self._facts.defaults.get(route), self._origin)

    def _workload_name(self) -> str:
        """Return the workload's name from the chart's pattern, in which `{a.b}` is a key of the values.

        `{fullname}` and unset keys give Helm's full name. `fullnameOverride` replaces a pattern without `{fullname}`.
        """
        pattern = self._facts.named
        if not self._is_catalogued_chart or (
            "{fullname}" not in pattern and self._explicit_value("fullnameOverride").text()
        ):
            return self._fullname
        return _KEY.sub(lambda key: self._value(key[1]).text() or self._fullname, pattern)

    def _replica_count(self, layout: ChartLayout) -> Part:
        """Return the total number of pods of a layout, or an unknown value."""
        if not self._has_known_defaults:
            return stated(self._values, *COUNTS)
        counts = [self._value(route).integer() for route in layout.counts]
        if None in counts or layout.kind == "DaemonSet":
            return placed(UNKNOWN, self._origin)
        layout_switches = (route for other in self._facts.layouts for route in other.when)
        is_layout_unknown = any(self._explicit_value(route).is_unknown for route in layout_switches)
        if is_layout_unknown:
            return placed(UNKNOWN, self._origin)
        total = layout.fixed + sum(count or 0 for count in counts)
        places = [part for route in (*layout.when, *layout.counts) if (part := self._explicit_value(route))]
        # It is located at the last count that the values set, else at the key that chose the layout, else at the
        # values.
        return (places[-1] if places else self._values).with_value(total)

    def _image(self) -> Part:
        """Return the chart's image, which identifies the technology.

        If the values may select a different image, it gets the made-up registry `elsewhere/`. The tag `*` stands for
        the chart's own versioned tag.
        """
        tag = self._explicit_value("image.tag") or self._explicit_value("imageTag")
        version = tag.text() or ("*" if self._has_versioned_image and not tag else UNKNOWN_TEXT)
        registry = (self._explicit_value("global.imageRegistry") or self._explicit_value("image.registry")).text()
        path = self._explicit_value("image.repository")
        is_mirrored = registry not in (None, "", "docker.io") and (not path or path.text() == self._facts.image)
        if self._pulls_its_own_image():
            prefix = ""
        elif is_mirrored:
            prefix = f"{registry}/"
        else:
            prefix = "elsewhere/"
        text = f"{prefix}{self._facts.image}:{version}"
        return tag.with_value(text) if tag else placed(text, self._origin)

    def _pulls_its_own_image(self) -> bool:
        """Return whether the release certainly pulls the chart's default image from its default registry."""
        sections = (self._values, *self._values.values())
        image_overrides = [path for section in sections if (path := stated(stated(section, "image"), "repository"))]
        registries = (self._explicit_value("image.registry"), self._explicit_value("global.imageRegistry"))
        if self._hides_values or any(registry and registry.text() not in ("", "docker.io") for registry in registries):
            return False
        if repository := self._explicit_value("image.repository"):
            return repository.text() == self._facts.image and not self._explicit_value("image.digest")
        return self._is_from_publisher and not image_overrides and not self._explicit_value("image.digest")

    def _persistence(self, section: Part) -> Part:
        """Return the `persistence` values of a section, or else those at the top level."""
        return stated(section, "persistence") or stated(self._values, "persistence")

    def _volumes(self, section: Part) -> list[object]:
        """Return an `emptyDir` volume for the data if persistence is switched off, else no volumes."""
        switch = stated(self._persistence(section), "enabled")
        return [{"name": "data", "emptyDir": placed({}, switch.origin)}] if flag_of(switch) is False else []

    def _configuration(self, section: Part) -> Part | None:
        """Return the server's configuration file, joined from the texts in the values, or None without any."""
        parts = (stated(self._values, "commonConfiguration"), *(stated(section, key) for key in _CONFIGURATIONS))
        texts = [part for part in parts if part.text() and self._is_catalogued_chart]
        return texts[-1].with_value("\n".join(part.text() or "" for part in texts)) if texts else None

    def _volume_claims(self, section: Part) -> object:
        """Return the volume claim with the configured size: None without persistence, and unknown without a size."""
        persistence = self._persistence(section)
        if is_off(persistence):
            return None
        size = stated(persistence, "size")
        return [{"spec": {"resources": {"requests": {"storage": size}}}}] if size else UNKNOWN
