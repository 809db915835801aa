"""Checks for differences between a live manifest and its deployment files."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import holder_of
from archlint.checks.summaries import fitting
from archlint.phrases import first_few, listed_names
from archlint.plugin import WARNING, Finding, Iterator, NotApplicable, Related, System, Trait, check

if TYPE_CHECKING:
    from archlint.system.elements import Layers

_MAX_NAMED_FILES = 2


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
    """A live manifest states another value than a deployment file does.

    What it finds: a field that both state, with values that differ in any unit. A setting counts for its field. The
    value of the file is judged. A default or an estimate of the files gives way to the manifest, and is no finding.

    Why it matters: either the manifest is out of date, or production does not have what the team believes.

    At 3 AM: the team counts on eight replicas, and two run.

    How to fix: remove the field from the manifest, or change the file. If archlint reads the file wrongly, first try
    `env`, `values` or `var_files` of `from`: they keep the figure live. Else list the route under `misread`.

    When it is wrong: a pipeline sets the value when it deploys. Then use `misread`.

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
    for copy in layers.copies:
        if not copy.is_same:
            statement = f"The manifest sets `{copy.field}: {copy.stated}` on '{copy.path[1]}'"
            source = layers.places.get(copy.by, "a deployment file")
            yield Finding(
                at=holder_of(system, copy.path),
                message=f"{statement}, but {source} says {copy.drafted}. The deployment file takes precedence",
                summary=fitting(
                    f"'{copy.path[1]}' differs from its deployment file", "the manifest differs from a deployment file"
                ),
                remedy="Remove the value from the manifest, or change the deployment file. "
                f"If archlint misread the file, add `misread: [{copy.misread}]`.",
                related=(Related(holder_of(system, copy.by), f"the file says {copy.drafted}"),),
            )


@check("MAN022", "not-deployed", severity=WARNING, mentions=("drafted",), harm=0, when=1)
def not_deployed(system: System, analyses: Analyses) -> Iterator[Finding]:
    """No deployment file has a component that a live manifest states.

    What it finds: a service, datastore, cache, broker or job whose name the files do not have, and any `deployed` that
    names nothing. Case, `-` and `_` do not count. The component stays in the system, so references to it hold.
    A queue or store with `runs_on` is deployed with its server.

    Why it matters: names change. The load and the calls of the manifest then belong to nothing, and the workload that
    runs is judged without them.

    At 3 AM: the check has passed for months, because it no longer knew the peak of the renamed workload.

    How to fix: state its name in the files under `deployed`. If it is deployed in another way, state
    `deployed: elsewhere`. If it is gone, remove it.

    When it is wrong: its file was not read. The finding names such files; `--format full` says how to read them.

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
    unread = f". Files not read: {first_few(layers.unread, _MAX_NAMED_FILES)}" if layers.unread else ""
    for orphan in layers.orphans:
        similar_text = f". Those files do define {listed_names(orphan.near)}" if orphan.near else ""
        if orphan.is_left_out:
            remedy = "Remove the entry, or rename it to match the deployment files."
        elif orphan.near:
            remedy = (
                f"If '{orphan.near[0]}' is the same component, set `deployed: {orphan.near[0]}`. "
                "Otherwise set `deployed: elsewhere`."
            )
        else:
            remedy = (
                "Set `deployed` to its name in the deployment files, or set `deployed: elsewhere`. "
                "If it no longer exists, remove it."
            )
        yield Finding(
            at=holder_of(system, orphan.path),
            field="deployed",
            message=f"'{orphan.name}' isn't in any deployment file that archlint read{similar_text}{unread}",
            summary=f"no file deploys '{orphan.name}'",
            quoted=(orphan.name, *orphan.near),
            remedy=remedy,
        )


def _layers(system: System) -> Layers:
    """Return how the live manifest was merged with its files. Raises NotApplicable for any other manifest."""
    if system.document.layers is None:
        raise NotApplicable
    return system.document.layers
