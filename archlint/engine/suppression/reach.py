"""The one rule for where an accepted risk is accepted: in which project, and in which production."""

from __future__ import annotations

import os
from collections.abc import Iterable

from msgspec import Struct

from archlint.engine.findings.sites import Site
from archlint.files.boundary import contains
from archlint.files.paths import relative_path
lazy from archlint.importers.selection.environments import PRODUCTION, is_same_production, production_of, read_path


class SuppressionScope(Struct, frozen=True):
    """Where an ignore, a waiver or an entry of a baseline applies. Paths start at the current folder.

    Without a `project` it applies to each project, and without `productions` to each production. The name "" is that
    of a production which had no name.
    """

    project: str | None = None
    productions: tuple[str, ...] = ()

    def covers(self, site: Site) -> bool:
        return self.covers_project(site) and self.covers_production(site)

    def covers_project(self, site: Site) -> bool:
        """Return whether the site is this project, lies inside it, or contains it."""
        if self.project is None:
            return True
        paths = (site.project, *site.paths)
        return any(is_inside(path, self.project) or is_inside(self.project, path) for path in paths)

    def covers_production(self, site: Site) -> bool:
        """Return whether the site's production is in this scope. A scope that lists none covers them all."""
        if not self.productions or (site.production and site.production in self.productions):
            return True
        if not site.paths:
            return "" in self.productions  # a plain manifest names no production
        return any(self._is_production_of(name, site) for name in self.productions)

    def _is_production_of(self, name: str, site: Site) -> bool:
        """Return whether `name` refers to the production environment that was read for the site."""
        # `--from auto envs/prod-us` and `--from auto . --env prod-us` read the same production, but only the second
        # names it. So where the scope or the site has no name, take it from the folder.
        name = name or self._production_in_project_path(site)
        site_production = site.production
        is_default = site.is_default
        if self.project is not None and not site_production and is_inside(site.project, self.project):
            site_folder = relative_path(site.project, self.project)
            if name and production_of(site_folder, [name]):
                return True
            if folder_environment := read_path(site_folder).label:
                site_production = folder_environment.name
                is_default = is_same_production(site_production, PRODUCTION)
        if is_same_production(name, site_production):
            return True

        # A team names its production only when it gets a second one, so a generic name means the default one.
        is_generic_name = not name or is_same_production(name, PRODUCTION)
        names_other_environment = any(is_same_production(name, other) for other in site.other_environments)
        return is_generic_name and is_default and not names_other_environment

    def _production_in_project_path(self, site: Site) -> str:
        """Return the site's environment that this scope's folder is named after, as in `envs/prod-us`, or ""."""
        if self.project is None or is_inside(site.project, self.project):
            return ""
        environments = filter(None, (site.production, *site.other_environments))
        return production_of(relative_path(self.project, site.project), environments) or ""


def is_unknown_production(name: str, site: Site) -> bool:
    """Return whether the system has no production or stage of this name. A run that has chosen one cannot tell."""
    if not site.paths:
        return True  # a manifest without deployment files has no environments
    is_chosen_by_user = not site.is_default
    if is_chosen_by_user or SuppressionScope(productions=(name,)).covers(site):
        return False
    # A name such as `shop/prod-us` is a folder and an environment. The folder alone may be listed.
    folder, slash, _ = name.partition("/")
    spellings = (name, folder) if slash else (name,)
    for spelling in spellings:
        if any(is_same_production(spelling, environment) for environment in site.other_environments):
            return False
    return True


def reach_of_file(file: str, site: Site) -> SuppressionScope:
    """Return the reach of a comment in a file: the production that the file is named after, if any."""
    if not site.other_environments:
        return SuppressionScope()
    names = [name for name in (site.production, *site.other_environments) if name]
    named_after = production_of(file, names)
    if named_after is None:
        return SuppressionScope()
    # For example, `values-prod.yaml` may also be read as the layer below `values-prod-us.yaml`.
    is_read_for_other_production = named_after != site.production and file in site.files
    if is_read_for_other_production:
        return SuppressionScope()
    return SuppressionScope(productions=(named_after,))


def is_shared(file: str, site: Site, sites: Iterable[Site]) -> bool:
    """Return whether a comment in this file also acts in another production, or in another of the `sites`."""
    # A file that isn't named after one production environment applies to all of them.
    if site.other_productions and not reach_of_file(file, site).productions:
        return True
    is_plain_manifest = not site.paths
    if is_plain_manifest or file == site.manifest or is_inside(file, site.project):
        return False
    is_included_from_outside = not any(is_inside(file, path) for path in site.paths)
    if is_included_from_outside:
        return True
    return any(file in other.files for other in sites if other is not site)


def is_inside(path: str, folder: str) -> bool:
    """Return whether the path is the folder, or lies below it, once links are followed."""
    return contains(os.path.realpath(folder), os.path.realpath(path))
