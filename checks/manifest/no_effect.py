"""The one finding for a declared fact without effect, and the checks of names that match nothing.

`unused_facts.py` has the check of all other such facts, which a run imports only if it has one of them.
"""

from __future__ import annotations

import json

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import holder_of, unused_origins
from archlint.analysis.no_effect.model import NoEffect
from archlint.plugin import INFO, WARNING, Component, Finding, Iterator, NotApplicable, System, Trait, check, need
from archlint.system.elements import key_route
from archlint.system.workspace import unknown_technology_words
lazy from archlint.analysis.settings.misspellings import misspelt_keys


def no_effect_finding(fact: NoEffect, summary: str = "") -> Finding:
    """Return the finding "X has no effect here, because Y", with the Fix "Write Z"."""
    field = fact.field.partition("[")[0]
    return Finding(
        at=fact.at,
        field=fact.field,
        severity=WARNING if fact.matters else INFO,
        message=f"`{fact.shown or fact.field}` has no effect here, because {fact.because}",
        summary=summary or f"`{field}` is set but has no effect",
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
    """A technology isn't in the catalogue, so its limits are not checked.

    What it finds: a `technology` that doesn't match any name or alias in the catalogue.

    Why it matters: without a catalogue entry, archlint doesn't know the technology's limits, defaults or failure
    behaviour.

    At 3 AM: the component hits a documented limit that no check warned you about.

    How to fix: if the name is misspelt, pick one from `archlint catalog technologies`. Otherwise, declare the
    component's limits with `rate_limit` or `ceilings`, or add a custom technology file.

    When it is wrong: the technology is in-house, or you have already declared its limits. Add a waiver.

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
    """An `origins` entry refers to a field that is not set.

    What it finds: a path under `origins` that doesn't match any field set on the component or flow.

    Why it matters: the path is misspelt, or the field was removed. Without a matching entry, an estimate is treated as
    fact, and a measured value isn't refreshed.

    At 3 AM: a number that everyone trusted turns out to be a guess.

    How to fix: use a path relative to the component, such as `calls[orders].pool.size`, or remove the entry.

    When it is wrong: `--set` removed the field for this run.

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
        remedy = f"Use the path of a value that '{path[-1]}' sets, or remove the entry."
        fact = NoEffect(holder_of(system, path), f"origins[{json.dumps(route)}]", because, remedy, shown="origins")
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
    """A key under `settings` looks misspelt, so checks ignore it.

    What it finds: an unknown key that closely resembles one of the technology's known settings. It may have one wrong,
    missing, doubled or transposed letter, the same words in a different order, or `conn` for `connections`. Case and
    separators never matter. Other unknown keys are allowed but ignored.

    Why it matters: checks either use the default instead of your value or skip the setting. If you copied the key from
    a real config file, the server may be ignoring it too.

    At 3 AM: the server is running with the default instead of the value in its config file.

    How to fix: correct the key. `archlint explain TECHNOLOGY` lists the keys that checks read.

    When it is wrong: both keys are valid settings for this technology. Add a waiver.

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
    for written, known_key in misspelt_keys(component):
        because = f"no check reads a setting with that name. Did you mean `{known_key}`?"
        field = key_route("settings", written)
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
    """A `misread` entry doesn't match anything in the deployment files.

    What it finds: a path under `misread` for a field that the deployment files don't set on the component.

    Why it matters: if the path is misspelt, checks still use the misread value. If the files have changed, the stale
    entry will hide any value they set for that field later.

    At 3 AM: a change to the deployment files passed the check, because a stale entry made archlint ignore it.

    How to fix: use a path relative to the component, such as `replicas` or `calls[help]`, or remove the entry.

    When it is wrong: archlint didn't read the file that sets the field.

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
        remedy = "Use the path of a value that the deployment files set, or remove the entry."
        fact = NoEffect(holder_of(system, path), "", f"in the deployment files {reason}", remedy, shown="misread")
        yield no_effect_finding(fact, "a `misread` entry matches nothing")
