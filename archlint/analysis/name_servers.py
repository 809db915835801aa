"""Recognises DNS providers and resolvers."""

from __future__ import annotations

from archlint.analysis.technology import behaves
from archlint.common.name_words import words_of_name
from archlint.knowledge.words import word_set
from archlint.system.elements import Component, stated


def resolves_names(component: Component) -> bool:
    """Return whether the component is a DNS provider or resolver, by its kind or its technology."""
    kind = str(stated(component.spec, "kind")).lower()
    return kind in ("dns", "resolver") or behaves(component, "resolves-names")


def looks_like_dns(dependency: Component) -> bool:
    """Return whether the dependency seems to resolve names. Its name counts too, so this may only shape advice."""
    labels = (dependency.name, stated(dependency.spec, "provider"), stated(dependency.spec, "technology"))
    words = words_of_name(" ".join(map(str, labels)), digits="attach", camel_case=False)
    return resolves_names(dependency) or not word_set("provider of names").isdisjoint(words)
