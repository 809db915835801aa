"""A value of a chart or module that has no effect after a change."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.checks.changes.renamed_values import RenamedVariable, renamed_inputs, renamed_key, renamed_variables
from archlint.plugin import INFO, WARNING, Remedy, Unknown, check, either
from archlint.production.changes import Revisions
from archlint.production.charts import ChartValue, maybe_read
from archlint.production.findings import FileFinding
from archlint.production.identity import Address
from archlint.production.model import Production
from archlint.production.naming import name_address, short_list
from archlint.production.objects import Object
from archlint.production.parts import Part

_HELM_EXPRESSION = re.compile(r"\{\{[^{}\n]{0,80}?(\.(?:Values|Release|Chart)\.[\w.]{1,80}|\binclude(?= \"))")
_KINDS_THAT_PASS_VALUES = re.compile(r"Application|Release|Chart|Bundle")
"""Kinds that give values to another chart, which may evaluate them."""


@check("CHG005", "value-without-effect", severity=WARNING, harm=3, when=3)
def value_without_effect(revisions: Revisions) -> Iterator[FileFinding]:
    """A change adds a value that no template uses, or removes the last use of a value.

    What it finds: Helm values and Terraform variables that have no effect. With `--new-since`, it reports:

    - a key in the production values that no template in the chart reads, if the change adds the key or removes its last
      use
    - a new `{{ .Release... }}` expression in a value that is never passed to `tpl`
    - a Terraform variable that is renamed in its module but not in the production values, or the other way round

    Removing the last use of a value is reported as info, unless the value is a toggle (`enabled`), or it was renamed
    and production now falls back to the default.

    Not reported: values with YAML anchors, values under a `toYaml`, values for a disabled feature, and values for a
    chart outside the repository. A renamed value isn't checked if archlint didn't read its chart or module.

    Why it matters: Helm accepts any key. A key that is misspelt or at the wrong level is silently ignored, while the
    team believes it is in effect. A toggle that no template reads can no longer disable its feature.

    At 3 AM: production doesn't behave the way its values file says. Compare the values with `helm get manifest`.

    How to fix: use the key that the chart expects, or read the new key in a template. Otherwise, remove it.

    When it is wrong: another tool reads the same file.

    Sources: Helm documentation, using the `tpl` function: https://helm.sh/docs/howto/charts_tips_and_tricks/

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # shop/Chart.yaml
        {apiVersion: v2, name: shop, version: 1.0.0}
        --- # shop/templates/settings.yaml
        {apiVersion: v1, kind: ConfigMap, metadata: {name: shop}, data: {level: "{{ .Values.logLevel }}"}}
        --- # shop/values.yaml, before
        logLevel: info
        --- # shop/values.yaml
        logLevel: info
        loglevel: debug

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # shop/Chart.yaml
        {apiVersion: v2, name: shop, version: 1.0.0}
        --- # shop/templates/settings.yaml
        {apiVersion: v1, kind: ConfigMap, metadata: {name: shop}, data: {level: "{{ .Values.logLevel }}"}}
        --- # shop/values.yaml, before
        logLevel: info
        --- # shop/values.yaml
        logLevel: debug
    """
    yield from _unread_value_findings(revisions)
    yield from map(_renamed_variable_finding, renamed_variables(revisions))
    if unevaluated := dict(_unevaluated_expressions(revisions.after)):
        old_texts = {text for (_, text), _ in _unevaluated_expressions(revisions.before)}
        yield from (
            _unevaluated_expression_finding(address, text, part)
            for (address, text), part in unevaluated.items()
            if text not in old_texts
        )
    if unknown := sorted(set(renamed_inputs(revisions))):
        raise Unknown(*unknown)


def _unread_value_findings(revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding for each Helm value that no template uses, unless it was already unused in the base."""
    before = _chart_values(revisions.before)
    old_unread_paths = {value.path for value in _unread_values(before)}
    old_unread_paths.update(value.path for value in before if value.read == "unknown")
    old_places = {(value.origin.file.name, value.path) for value in before}
    for value in _unread_values(_chart_values(revisions.after)):
        file = value.origin.file.name
        prefixes = [value.path[:end] for end in range(1, len(value.path) + 1)]
        # Skip sections that were already unread, or possibly unread, even if they moved to another file.
        if not old_unread_paths.isdisjoint(prefixes):
            continue
        lost_reader = (file, value.path) in old_places
        yield _unread_value_finding(value, revisions, lost_reader=lost_reader)


def _unread_value_finding(value: ChartValue, revisions: Revisions, *, lost_reader: bool) -> FileFinding:
    """Return the finding for an unused Helm value. `lost_reader` means that a template used it before the change.

    Such a leftover is only info, unless it contains a toggle or the chart now reads it under another key.
    """
    file = value.origin.file.name
    names = short_list([f"`{leaf}`" for leaf in value.leaves])
    is_leftover = lost_reader and not value.has_switch
    effect = "this toggle no longer works" if lost_reader and value.has_switch else "this setting has no effect"
    remedy: Remedy = either("Use the key that the chart expects", "Remove the setting")
    if lost_reader and (successor := renamed_key(value.path, file, revisions)):
        is_leftover = False
        effect = f"production falls back to the default for `{successor}`"
        remedy = f"Rename `{'.'.join(value.path)}` to `{successor}` in this file too."
    return FileFinding(
        at=value.origin,
        about=Address("helm", "", "value", ".".join(value.path)),
        key=file.rpartition("/")[2],
        severity=INFO if is_leftover else WARNING,
        summary=f"no Helm template uses `{'.'.join(value.path)}`",
        message=f"No chart template uses {names}{' any more' if lost_reader else ''}, so {effect}",
        quoted=tuple(value.leaves),
        remedy=remedy,
    )


def _renamed_variable_finding(renamed: RenamedVariable) -> FileFinding:
    name = renamed.address.name
    return FileFinding(
        at=renamed.origin,
        about=renamed.address,
        summary=f"variable `{name}` is set but not declared",
        message=f"The module has no variable `{name}`, so this value is ignored. "
        f"`{renamed.declared}` is left unset and falls back to its default, if it has one",
        quoted=(renamed.declared,),
        remedy=f"Rename `{name}` to `{renamed.declared}` in this file.",
    )


def _chart_values(production: Production) -> list[ChartValue]:
    """Return the values set for each chart, whether or not it was rendered."""
    rendered = (value for chart in production.charts.values() for value in chart.stated_values())
    return [*rendered, *maybe_read(production.unrendered)]


def _unread_values(values: list[ChartValue]) -> list[ChartValue]:
    """Return the Helm values that are unused in every release that loads their file."""
    read_states = {(value.origin.file.name, value.path, value.read) for value in values}

    def is_read(value: ChartValue) -> bool:
        """Return whether a release reads part of the value, or may read all of it or of a parent section."""
        file = value.origin.file.name
        path = value.path
        if (file, path, "some") in read_states:
            return True
        for length in range(1, len(path) + 1):
            section = path[:length]
            if (file, section, "all") in read_states or (file, section, "unknown") in read_states:
                return True
        return False

    return [value for value in values if value.read == "nothing" and not is_read(value)]


def _unevaluated_expressions(production: Production) -> Iterator[tuple[tuple[Address, str], Part]]:
    """Yield ((address, expression), value) for each Helm expression that reaches an object unrendered."""
    if not (production.charts or production.unrendered):
        return
    for item in production.objects:
        if not _has_braces(item.part.value) or _passes_values_on(item):
            continue
        for part in _texts_with_braces(item.part):
            expression = _HELM_EXPRESSION.search(part.value)
            # A template that prints such text itself does so on purpose.
            if expression and "/templates/" not in f"/{part.file.name}":
                yield (item.address, expression[1]), part


def _has_braces(value: object) -> bool:
    """Return whether any string inside the value contains `{{`."""
    # This looks at plain values, which is much quicker than a walk over parts.
    if isinstance(value, dict):
        return any(map(_has_braces, value.values()))
    if isinstance(value, list):
        return any(map(_has_braces, value))
    return isinstance(value, str) and "{{" in value


def _passes_values_on(item: Object) -> bool:
    """Return whether the object gives values to another chart, which may evaluate them."""
    if _KINDS_THAT_PASS_VALUES.search(item.plain_kind):
        return True
    # A ConfigMap may hold them under a key such as `values.yaml`.
    return any("values" in key for key, _ in item.part["data"].items())


def _texts_with_braces(part: Part) -> Iterator[Part]:
    if isinstance(part.value, str) and "{{" in part.value:
        yield part
    for inner in (*part.values(), *part.each()):
        yield from _texts_with_braces(inner)


def _unevaluated_expression_finding(address: Address, text: str, part: Part) -> FileFinding:
    return FileFinding(
        at=part.origin,
        about=address,
        key=text,
        summary=f"`{{{{ {text} }}}}` is never rendered",
        message=f"`{{{{ {text} }}}}` ends up in {name_address(address)} as literal text, "
        "because the template doesn't render this value with `tpl`",
        quoted=(text,),
        remedy=either("Replace the expression with its result", "Pass the value through `tpl` in the template"),
    )
