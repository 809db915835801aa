"""Drafts what the other containers of a pod or task show about its workload."""

from __future__ import annotations

from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.startup import commands_of, state_scheduler
from archlint.importers.sources.applications.application import Application
from archlint.knowledge.words import word_set
from archlint.production.programs import program_name
from archlint.production.schedulers import names_a_lock


def state_scheduler_of_sidecar(component: Component, sidecar: Application, main_image: str) -> None:
    """Set `singleton` if a sidecar runs the application's scheduler, so that every replica has one."""
    # In an image of its own, cron usually does work that each replica needs, such as log rotation.
    if sidecar.program.image != main_image and program_name(sidecar.words) in word_set("cron daemon"):
        return
    if sidecar.code is not None and names_a_lock(sidecar.code.packages):
        return
    commands = commands_of((word.text, word.origin) for word in sidecar.words)
    variables = {name: (value.text, value.origin) for name, value in sidecar.environment.variables.items()}
    state_scheduler(component, commands, variables)
