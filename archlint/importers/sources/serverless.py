"""`serverless.yml` of the Serverless Framework, read as the CloudFormation template that it deploys."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from functools import partial

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.sources import Sources
from archlint.importers.reading.expanded import Deployed
from archlint.importers.selection.environments import Wanted
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.importers.sources import cloudformation
from archlint.production.parts import SourceError, SourceFile
from archlint.records import replace

FORM = "Serverless service"
_NAMES = ("serverless.yml", "serverless.yaml", "serverless.json")


def _is_a_service(file: SourceFile) -> bool:
    return any(part["service"] and part["provider"] and not part["apiVersion"] for part in file.documents[:1])


def recognises(file: SourceFile) -> bool:
    """Return whether a file is a Serverless service, or a template that was made from one."""
    return isinstance(file, Deployed) or _is_a_service(file)


def expand(repository: Repository) -> Iterator[SourceFile]:
    """Yield a CloudFormation template for each Serverless service in the repository."""
    for path in repository.select(repository.named(*_NAMES), FORM):
        try:
            if _is_a_service(file := repository.open(path)):
                yield _expand_service(repository, path, file)
        except SourceError as error:
            repository.skip(Gap(path, FORM, str(error)))
    repository.claim(repository.named(*_NAMES))


def _expand_service(repository: Repository, path: str, file: SourceFile) -> SourceFile:
    """Return the CloudFormation template of a service, and record the files that were read and left out."""
    from archlint.importers.expanders.serverless.service import template_of

    def open_included(name: str) -> SourceFile:
        included_path = repository.resolve(posixpath.dirname(path), name)
        if included_path is None:
            raise SourceError(file.name, "an included file is outside the repository")
        repository.claim([included_path])  # `Resources` alone look like a template
        repository.add_inputs([included_path])
        return repository.open(included_path)

    template, omissions = template_of(
        file, open_included, repository.wanted, list(repository.below(posixpath.dirname(path)))
    )
    repository.deploys(path, FORM)
    if not repository.inventory.taken:
        repository.inventory.taken[repository.wanted.name] = None
    for omission in omissions:
        repository.skip(Gap(path, FORM, omission))
    return template


def draft_from(sources: Sources, draft: Draft) -> None:
    """Draft the services as CloudFormation templates. Files that the user named are expanded here first."""
    from archlint.importers.expanders.serverless.service import template_of

    templates = []
    for file in sources.files:
        if _is_a_service(file):
            wanted = Wanted(sources.inventory.choice.environment)
            template, omissions = template_of(file, partial(sources.beside, file=file), wanted, ())
            templates.append(template)
            for omission in omissions:
                draft.note(f"the service was only partly read because {omission}", file=file.name)
        else:
            templates.append(file)
    cloudformation.draft_from(replace(sources, files=templates), draft)


IMPORTER = replace(
    cloudformation.IMPORTER,
    title="a serverless.yml",
    recognises=recognises,
    draft_from=draft_from,
    reads=_NAMES,
    choose=None,
    expand=expand,
    feeds="cloudformation",
)
