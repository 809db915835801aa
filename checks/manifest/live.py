"""Checks for differences between a live manifest and its deployment files."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import holder_of
from archlint.common.phrases import first_few
from archlint.plugin import WARNING, Finding, Iterator, MismatchFinding, NotApplicable, Related, System, Trait, check
lazy from archlint.system.elements import Layers, Orphan

_MAX_NAMED_FILES = 2
_MAX_UNCLAIMED = 12
_IF_VALUE_IS_RIGHT = "If the manifest's value is right, change the deployment file instead."
_IF_ELSEWHERE = "`elsewhere` means that something else deploys it, such as an operator or another repository."


@check(
    "MAN021",
    "copy-differs",
    severity=WARNING,
    mentions=("drafted",),
    harm=0,
    when=1,
    traits=(Trait.STAYS_IN_MANIFEST,),
)
def copy_differs(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A value in the manifest doesn't match the deployment files.

    What it finds: a field that has different values in a deployment file and a live manifest (one that reads those
    files through `from`). Units are converted before comparing, and a setting is compared with its equivalent field.
    Checks use the value from the deployment file.

    If the imported value is only a default or an estimate, the manifest overrides it and nothing is reported.

    Why it matters: either the manifest is out of date, or production isn't configured the way the team thinks it is.

    At 3 AM: the team expects eight replicas, but only two are running.

    How to fix: paste the printed line at the end of the manifest and run `archlint check --fix`, which takes the
    file's value. Or change the deployment file. If archlint misreads the file, first try `env`, `values` or `var_files`
    under `from`, which keep the value in sync with the file. Otherwise, list the field's path under `misread`.

    When it is wrong: a pipeline sets the value at deploy time. List the field under `misread`.

    Sources: archlint's own.

    Risky:
        archlint: 1
        from: auto
        system: {name: shop}
        services:
          web: {replicas: 8}
        --- # compose.yaml
        services:
          web: {image: shop/web:1.4, deploy: {replicas: 2}}

    Safe:
        archlint: 1
        from: auto
        system: {name: shop}
        services:
          web: {load: {peak: 80/s}}
        --- # compose.yaml
        services:
          web: {image: shop/web:1.4, deploy: {replicas: 2}}
    """
    layers = _layers(system)
    # A copy is a value that both the manifest and a deployment file set.
    for copy in layers.copies:
        if not copy.is_same:
            component_name = copy.path[1]
            deployed_value = copy.drafted
            statement = f"The manifest sets `{copy.field}: {copy.stated}` on '{component_name}'"
            source = layers.places.get(copy.by, "a deployment file")
            yield MismatchFinding(
                at=holder_of(system, copy.path),
                message=f"{statement}, but {source} says {deployed_value}",
                summary=f"'{component_name}' differs from its deployment file",
                remedy=f"{_paste(copy.line) if copy.line else 'Remove the value from the manifest.'} "
                f"If archlint misread the file, add `misread: [{copy.misread}]`.",
                answer_line=copy.line,
                hint=_IF_VALUE_IS_RIGHT,
                related=(Related(holder_of(system, copy.by), f"the file says {deployed_value}"),),
            )


@check("MAN022", "not-deployed", severity=WARNING, mentions=("drafted",), harm=0, when=1)
def not_deployed(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A component in the manifest is missing from the deployment files.

    What it finds: a service, datastore, cache, broker or job whose name doesn't appear in the deployment files, or a
    `deployed` value that matches nothing. This applies to live manifests, which read those files through `from`.

    Matching ignores case, `-` and `_`. A queue or datastore with `runs_on` counts as deployed with its server. An
    unmatched component stays in the model, so references to it still resolve. A network is only reported if the files
    have a matching one under another name.

    Why it matters: when a workload is renamed, it no longer matches its manifest entry. The real workload is then
    checked without the load and calls you declared.

    At 3 AM: checks have been passing for months, but only because archlint no longer knew the renamed workload's peak
    load.

    How to fix: set `deployed` to the name used in the deployment files. If the component is deployed some other way,
    set `deployed: elsewhere`. To do either, paste the printed line at the end of the manifest and run
    `archlint check --fix`. If the component no longer exists, remove it.

    When it is wrong: archlint didn't read the file that deploys it. The finding lists unread files, and `--format full`
    explains how to include them.

    Sources: archlint's own.

    Risky:
        archlint: 1
        from: auto
        system: {name: shop}
        services:
          web: {load: {peak: 80/s}}
        --- # compose.yaml
        services:
          shop-web: {image: shop/web:1.4}

    Safe:
        archlint: 1
        from: auto
        system: {name: shop}
        services:
          web: {deployed: shop-web, load: {peak: 80/s}}
        --- # compose.yaml
        services:
          shop-web: {image: shop/web:1.4}
    """
    layers = _layers(system)
    unread_files = first_few(list(dict.fromkeys(layers.unread)), _MAX_NAMED_FILES) if layers.unread else ""
    unread = (f"it isn't deployed by a file that archlint couldn't read: {unread_files}",) if unread_files else ()
    names = [f"{name} ({kind})" if kind else name for name, kind in layers.unclaimed]
    others = f"Other deployed names: {first_few(names, _MAX_UNCLAIMED)}. " if names else ""
    is_any_elsewhere = any(not orphan.likely and not orphan.queues for orphan in layers.orphans)
    hint = (others + (_IF_ELSEWHERE if is_any_elsewhere else "")).strip()
    for orphan in layers.orphans:
        line = "" if orphan.is_left_out or orphan.queues else orphan.line
        yield MismatchFinding(
            at=holder_of(system, orphan.path),
            field="deployed",
            message=f"'{orphan.name}' isn't in the deployment files{_suggestion(orphan)}",
            summary=f"no file deploys '{orphan.name}'",
            quoted=(orphan.name, orphan.likely) if orphan.likely else (orphan.name,),
            remedy=_paste(line) if line else _manual_step(orphan),
            answer_line=line,
            hint=hint if line or orphan.queues else "",
            also_assumes=() if orphan.likely or orphan.queues else unread,
        )


def _suggestion(orphan: Orphan) -> str:
    """Return the sentence that follows an unmatched component's message, with its leading full stop."""
    if orphan.queues:
        return ", which have one broker for each queue"
    if not orphan.likely:
        return ""
    if orphan.is_certain:
        return f". Only '{orphan.likely}' fits"
    return f". Best guess: '{orphan.likely}' ({', '.join(orphan.signs) or 'weak evidence'})"


def _manual_step(orphan: Orphan) -> str:
    """Return the fix for an unmatched component that no pasted line can link."""
    if not orphan.queues:
        return "Remove the entry, or rename it to match the deployment files."
    name = orphan.path[1]
    brokers = ", ".join(
        f"`{name}-{topic}: {{deployed: {queue}, topics: {{{topic}: {{}}}}}}`" for topic, queue in orphan.queues
    )
    first = orphan.queues[0][0]
    return (
        f"Move each topic with its fields to its own broker, and change references such as `{name}/{first}` to "
        f"`{name}-{first}/{first}`. Best guesses: {brokers}."
    )


def _paste(line: str) -> str:
    return f"Paste `{line}` at the end of the manifest, and run `archlint check --fix`."


def _layers(system: System) -> Layers:
    """Return how the live manifest was merged with its files. Raises NotApplicable for any other manifest."""
    if system.document.layers is None:
        raise NotApplicable
    return system.document.layers
