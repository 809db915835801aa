"""The one finding for a stated fact without effect, and the checks of names that match nothing.

`unused_facts.py` has the check of all other such facts, which a run imports only if it has one of them.
"""

from __future__ import annotations

import json

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import holder_of, unused_origins
from archlint.analysis.no_effect.model import NoEffect
from archlint.analysis.settings.configuration import route_of_key
from archlint.checks.summaries import fitting
from archlint.plugin import INFO, WARNING, Component, Finding, Iterator, NotApplicable, System, Trait, check, need
from archlint.system.workspace import unknown_technology_words


def no_effect_finding(fact: NoEffect, summary: str = "") -> Finding:
    """Return the finding "X has no effect here, because Y", with the Fix "Write Z"."""
    field = fact.field.partition("[")[0]
    return Finding(
        at=fact.at,
        field=fact.field,
        severity=WARNING if fact.matters else INFO,
        message=f"`{fact.shown or fact.field}` has no effect here, because {fact.because}",
        summary=summary
        or fitting(f"`{field}` is set but has no effect", f"`{field}` has no effect", "a manifest field has no effect"),
        remedy=fact.write,
        key=fact.key,
    )


@check(
    "MAN015",
    "unknown-technology",
    severity=INFO,
    states=("technology",),
    harm=0,
    when=1,
    applies=lambda component: getattr(component.spec, "technology", None) is not None,
    traits=(Trait.NOT_IGNORABLE,),
)
def unknown_technology(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """The limits of an unknown technology are not checked.

    What it finds: a `technology` that the catalogue does not have, under any of its names.

    Why it matters: without an entry, archlint knows no limit, default or failure behaviour of the technology.

    At 3 AM: the component stopped at a limit that its documentation names, and no check knew of it.

    How to fix: if the name is misspelt, use one from `archlint catalog technologies`. Otherwise state its limits as
    `rate_limit` or `ceilings` of the component, or describe the technology in a file of your own.

    When it is wrong: the technology is your own, or its limits are stated. Waive the finding.

    Sources: archlint's own catalogue.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {technology: postgresq}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {technology: postgresql@16}
    """
    technology = need(component, "technology")
    if analyses.knowledge.recognises(technology):
        return
    message, remedy = unknown_technology_words(technology, analyses.knowledge.similar(technology))
    # The name may be right, so the sentence says what the catalogue misses, and not that the field is wrong.
    yield Finding(
        at=component,
        field="technology",
        message=message,
        summary=f"'{component.label}' uses an unknown technology",
        remedy=remedy,
    )


@check("MAN017", "unused-origin", severity=WARNING, mentions=("origins",), harm=0, when=1)
def unused_origin(system: System, analyses: Analyses) -> Iterator[Finding]:
    """An entry of `origins` names no figure.

    What it finds: a route under `origins` that leads to nothing that the component or flow states.

    Why it matters: the route is misspelt, or its figure is gone. An estimate then counts as a fact, and a measured
    figure is not refreshed.

    At 3 AM: a figure that everybody trusts was a guess.

    How to fix: write the route below the component, such as `calls[orders].pool.size`, or remove the entry.

    When it is wrong: `--set` removed the figure for this run.

    Sources: archlint's own.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 3, origins: {replica: estimated}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 3, origins: {replicas: estimated}}
    """
    if "origins" not in system.document.text:
        raise NotApplicable
    for path, route in unused_origins(system):
        because = f"'{path[-1]}' has no value at `{route}`"
        write = f"Use the path of a value that '{path[-1]}' sets, or remove the entry."
        fact = NoEffect(holder_of(system, path), f"origins[{json.dumps(route)}]", because, write, shown="origins")
        yield no_effect_finding(fact, "an `origins` entry matches no value")


@check(
    "MAN018",
    "misspelt-setting",
    severity=WARNING,
    applies=lambda component: bool(getattr(component.as_written, "settings", None)),
    mentions=("settings",),
    harm=1,
    when=4,
)
def misspelt_setting(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A key under `settings` is close to a known one, and no check reads it.

    What it finds: a key that the catalogue does not have for the technology, and that differs from one that it has by a
    slip: one letter that is wrong, missing, doubled or swapped, the same words in another order, or `conn` for
    `connections`. Case and separators never matter. Any other key is accepted, and not read.

    Why it matters: the checks use the default in place of your value, or judge nothing. If the key was copied from a
    real configuration, the server may ignore it too.

    At 3 AM: the server runs with its default, although the file says something else.

    How to fix: correct the key. `archlint explain TECHNOLOGY` lists the keys that checks read.

    When it is wrong: the technology has both keys. Waive the finding.

    Sources: archlint's own catalogue.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {technology: postgresql, settings: {max_conections: 500}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {technology: postgresql, settings: {max_connections: 500}}
    """
    from archlint.analysis.settings.misspellings import misspelt_keys

    for written, known_key in misspelt_keys(component):
        because = f"no check reads a setting with that name. Did you mean `{known_key}`?"
        field = route_of_key("settings", written)
        fact = NoEffect(component, field, because, f"Rename it to `{known_key}`.", shown=written, key=written)
        yield no_effect_finding(fact, f"a setting on '{component.label}' looks misspelt")


@check(
    "MAN023",
    "unused-misread",
    severity=WARNING,
    mentions=("drafted",),
    harm=0,
    when=1,
    traits=(Trait.STAYS_IN_MANIFEST,),
)
def unused_misread(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A route under `misread` drops nothing.

    What it finds: a route at which the deployment files state nothing of the component.

    Why it matters: the route is misspelt, and the wrong reading still counts. Or the files have changed, and the entry
    will hide the next value that they state there.

    At 3 AM: a change of the files passed the check, because an old entry made archlint ignore it.

    How to fix: write the route below the component, such as `replicas` or `calls[help]`, or remove the entry.

    When it is wrong: the file that states the field was not read.

    Sources: archlint's own.

    Risky:
        archlint: 1
        from: auto
        system: {name: shop}
        services:
          web: {replicas: 4, misread: [replica]}
        --- # compose.yaml
        services:
          web: {image: shop/web:1.4, deploy: {replicas: 1}}

    Safe:
        archlint: 1
        from: auto
        system: {name: shop}
        services:
          web: {replicas: 4, misread: [replicas]}
        --- # compose.yaml
        services:
          web: {image: shop/web:1.4, deploy: {replicas: 1}}
    """
    layers = system.document.layers
    if layers is None:
        raise NotApplicable
    for path, reason in layers.idle:
        write = "Use the path of a value that the deployment files set, or remove the entry."
        fact = NoEffect(holder_of(system, path), "", f"in the deployment files {reason}", write, shown="misread")
        yield no_effect_finding(fact, "a `misread` entry matches nothing")
