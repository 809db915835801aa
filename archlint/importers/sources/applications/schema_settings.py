"""Records where each workload gets its settings, so that a check of changes can ask for those that wipe a schema."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache

from msgspec.structs import replace

from archlint.files.discovery import is_properties_file
from archlint.importers.sources.applications.formats.properties import PropertySources, documents_in, sources_of
from archlint.importers.sources.applications.texts import Text
from archlint.production.identity import Address, by_name
from archlint.production.model import Production, settings_owners_of
from archlint.production.programs import Environment, Value, command_words
from archlint.production.schema_wipes import SettingsOwner
lazy from archlint.importers.drafting.draft import Component, Draft
lazy from archlint.importers.sources.applications.application import Application
lazy from archlint.importers.sources.applications.effective_settings import schema_settings_of


def record_settings(application: Application, component: Component, draft: Draft) -> None:
    """Record the settings of a workload's containers. Its files are read now, but only evaluated on demand."""
    program = application.program
    address = draft.addresses.get(component.name) or by_name(component.name)
    may_be_java = application.code is None or application.code.language == "java"
    # A job may use the application's image for another program, such as `psql`.
    runs_its_files = component.section == "services" or application.code is None or application.starts_its_code
    if may_be_java and runs_its_files:
        main = sources_of(application)
    else:
        main = PropertySources(program.origin, application.environment)
    environment = replace(main.environment, overridden=program.environment.overridden)
    main = replace(main, environment=environment, words=application.words or command_words(program))
    helpers = [
        PropertySources(helper.origin, helper.environment, command_words(helper))
        for helper in program.helpers() or program.sidecars
    ]
    image = application.image
    built_in = [*application.image_variables.values(), *(image.entrypoint or ()), *(image.command or ())]
    owner = _owner(address, [main, *helpers], built_in, is_loaded=True)
    settings_owners_of(draft.production).append(replace(owner, has_source=main.is_jar_known))


def record_config_maps(production: Production) -> None:
    """Record the properties files of ConfigMaps that no program mounts. An application may fetch those itself."""
    for config_map in production.objects.of("ConfigMap"):
        entries = [(name, part) for name, part in config_map.part["data"].items() if is_properties_file(name)]
        if not entries:
            continue
        mounted = {
            mount.source.origin
            for program in production.programs
            for mount in program.mounts
            if not isinstance(mount.source, str) and is_properties_file(mount.target.rpartition("/")[2])
        }
        if files := [(name, Text.inside(name, part)) for name, part in entries if part.origin not in mounted]:
            settings_owners_of(production).append(owner_of_files(config_map.address, files))


def owner_of_files(address: Address, files: Sequence[tuple[str, Text]]) -> SettingsOwner:
    """Return the owner of properties files, given by name and text, that no known workload loads."""
    _, first_text = files[0]
    documents = list(documents_in(files, is_mounted=False))
    sources = PropertySources(first_text.origin(), Environment(), documents=documents)
    return _owner(address, [sources], built_in=(), is_loaded=False)


def _owner(
    address: Address, containers: Sequence[PropertySources], built_in: Sequence[Value], *, is_loaded: bool
) -> SettingsOwner:
    """Return the owner of the settings of some containers. `built_in` are the image's own values."""
    inputs: list[str] = []
    texts: list[Text] = []
    for sources in containers:
        environment = sources.environment
        inputs += [f"{name}={value.text}" for name, value in (*environment.variables.items(), *environment.overridden)]
        inputs += [environment.hidden, *[word.text for word in sources.words]]
        texts += [document.text for document in sources.documents]
    inputs += [part for text in texts for part in (text.name, text.text)]
    files = tuple([text.file.path for text in texts if text.file.path])
    read = cache(lambda: schema_settings_of(containers, built_in, is_loaded=is_loaded))
    return SettingsOwner(address, inputs, read, files)
