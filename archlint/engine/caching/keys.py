"""Cache keys for everything other than the manifests that can change a result."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.engine.request import Request
from archlint.files.disk_cache import digest
from archlint.files.keys import program_key
from archlint.files.tree import DISK
lazy from archlint.engine.configuration.settings import Settings


def run_key(request: Request) -> str:
    """Return a digest of what all manifests of a run share: the program, the options and the date. Raises OSError."""
    return digest((program_key(), options_key(request), request.today))


def options_key(request: Request) -> str:
    """Return a digest of the run's options and of the rule, technology and price files. Raises OSError.

    In the gate, the team's references decide which parts of other teams' systems are checked.
    """
    revision_files = request.revision or DISK
    rules = [(file, (revision_files if revision_files.is_file(file) else DISK).content(file)) for file in request.rules]
    custom_files = [
        *(file for folder in request.technologies for file in sorted(folder.glob("*.y*ml"))),
        *request.prices,
    ]
    knowledge = [(str(file), file.read_bytes()) for file in custom_files]
    used = sorted(request.others.used) if request.revision and request.others.copies else None
    side = request.side
    options = request.check_timeout, side.default_slo, side.first_manifests, side.origin_overrides
    return digest((options, rules, request.technologies, knowledge, used, request.others.has_teams))


def settings_keys(all_settings: Sequence[Settings]) -> list[str]:
    """Return a digest for each of the settings. Most files share theirs, so each is digested only once."""
    distinct = {id(settings): settings for settings in all_settings}
    keys = {identity: _settings_key(settings) for identity, settings in distinct.items()}
    return [keys[id(settings)] for settings in all_settings]


def _settings_key(settings: Settings) -> str:
    """Return a digest of the selected checks and rules, the profile, the options and the severities."""
    codes = [check.code for check in settings.checks], sorted(settings.left_out)
    return digest((codes, settings.profile, sorted(settings.options.items()), sorted(settings.severities.items())))
