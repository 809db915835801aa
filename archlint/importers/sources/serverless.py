"""`serverless.yml` of the Serverless Framework, read as the CloudFormation template that it deploys."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from msgspec.structs import replace

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.sources import Sources
from archlint.importers.expanders.serverless.files import COMPOSE_NAMES, NAMES, is_a_service
from archlint.importers.reading.expanded import DeployedTemplate
from archlint.importers.selection.environments import WantedEnvironment
from archlint.importers.selection.repository import Repository
from archlint.importers.sources import cloudformation
from archlint.production.parts import SourceFile
lazy from archlint.importers.expanders.serverless.expanding import expand_services
lazy from archlint.importers.expanders.serverless.service import template_of
lazy from archlint.importers.expanders.serverless.stages import choose_stage, stage_signs
lazy from archlint.importers.expanders.serverless.variables import Service


def recognises(file: SourceFile) -> bool:
    """Return whether a file is a Serverless service, or a template that was made from one."""
    return isinstance(file, DeployedTemplate) or is_a_service(file)


def expand(repository: Repository) -> Iterator[SourceFile]:
    """Yield a CloudFormation template for each Serverless service in the repository."""
    paths = repository.named(*NAMES)
    projects = repository.named(*COMPOSE_NAMES)
    if paths or projects:
        yield from expand_services(repository, paths, projects)


def draft_from(sources: Sources, draft: Draft) -> None:
    """Draft the services as CloudFormation templates. Files that the user named are expanded here first."""
    templates = []
    for file in sources.files:
        if is_a_service(file):
            wanted = WantedEnvironment(sources.inventory.choice.environment)
            service = Service(file, partial(sources.beside, file=file))
            template, gaps = template_of(service, choose_stage(wanted, [stage_signs(service, wanted)]))
            templates.append(template)
            for gap in gaps:
                sources.skip(gap, note_at=service.document.origin)
        else:
            templates.append(file)
    cloudformation.draft_from(replace(sources, files=templates), draft)


IMPORTER = replace(
    cloudformation.IMPORTER,
    title="a serverless.yml",
    recognises=recognises,
    draft_from=draft_from,
    reads=NAMES,
    choose=None,
    expand=expand,
    feeds="cloudformation",
)
