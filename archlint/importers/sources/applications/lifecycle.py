"""Compares what a service's program needs at its start and stop with how it is started."""

from __future__ import annotations

from fnmatch import fnmatchcase

from msgspec.structs import replace

from archlint.importers.drafting.draft import Component
from archlint.importers.reading.expanded import placed
from archlint.importers.sources.applications.application import Application
from archlint.importers.sources.applications.commands import starts
from archlint.importers.sources.applications.formats.properties import properties_of
from archlint.knowledge.libraries.building import languages
from archlint.production.identity import COMPOSE, Address
from archlint.production.model import Production
from archlint.production.programs import program_name


def state_lifecycle(application: Application, component: Component) -> None:
    """Record a blocked stop signal, a missing health check and a slow boot.

    Also remove `deep` from the probes if the application's health check skips the database.
    """
    program = application.program
    shell = application.behind_shell
    if shell is not None and not program.has_stop_hook and _shuts_down_gracefully(application):
        component.state("deploy.gets_stop_signal", False, shell.noted("a shell starts it without `exec`"))
    if program.awaits_probe_of_image and application.image.base_line and not application.image.has_probe:
        component.state("health_check", "none", program.origin.noted("no `healthcheck`, and none in its Dockerfile"))
    if program.is_probed_from_start and _starts_slowly(application):
        component.state("slow_boot", True, application.words[0].origin.noted("typical of its framework"))
    deep_probes = [probe for _, probe in component.items("health_check") if probe.stated("deep")]
    if deep_probes and _health_check_skips_database(application):
        for probe in deep_probes:
            probe.retract("deep")


def record_probe_of_image(application: Application, address: Address | None, production: Production) -> None:
    """Add the `HEALTHCHECK` of a Dockerfile to the settings of the Compose service that it applies to."""
    image = application.image
    if address is None or address.format != COMPOSE or image.base_line is None:
        return
    for index, inputs in enumerate(production.inputs):
        compose_probe = inputs.values["healthcheck"]
        if inputs.address == address and not compose_probe["test"] and not compose_probe["disable"].flag():
            probe: object = placed({"test": image.probe.text}, image.probe.origin) if image.probe else {}
            dockerfile = placed({"HEALTHCHECK": probe}, image.base_line.origin)
            values = placed({**dict(inputs.values.items()), "Dockerfile": dockerfile}, inputs.origin)
            production.inputs[index] = replace(inputs, values=values)


def _health_check_skips_database(application: Application) -> bool:
    """Return whether a property turns off the health check's database test. The first one that is set decides."""
    keys = languages()[application.code.language].deep_switches if application.code else ()
    for key in keys:
        switch = properties_of(application).get(key)
        if switch is not None:
            return switch.text.lower() != "true"
    return False


def _shuts_down_gracefully(application: Application) -> bool:
    """Return whether the program handles the stop signal. Without a handler, it gains nothing from the signal."""
    code = application.code
    if any(starts(application.words, command) for language in languages().values() for command in language.graceful):
        return True
    return (
        code is not None and _runs_its_language(application) and bool(code.having(languages()[code.language].handlers))
    )


def _starts_slowly(application: Application) -> bool:
    """Return whether the application runs on a framework that is known to boot slowly."""
    code = application.code
    return code is not None and _runs_its_language(application) and bool(code.package(languages()[code.language].slow))


def _runs_its_language(application: Application) -> bool:
    """Return whether the start command runs a program in the language of the application's code."""
    assert application.code is not None
    programs = languages()[application.code.language].programs
    words = application.words
    # A compiled program may have any name, and is started by its path.
    if not programs:
        return bool(words) and "/" in words[0].text and not words[0].text.endswith(".sh")
    return any(fnmatchcase(program_name(words), name) for name in programs)
