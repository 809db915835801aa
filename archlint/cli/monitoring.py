"""The source `prometheus` on the command line. Its address and credentials are read only here."""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from datetime import UTC, datetime
from typing import Any
lazy import time

import click

from archlint.files.errors import UsageError
from archlint.importers import PROMETHEUS
from archlint.manifest.text.decoding import encoding_of
lazy from archlint.cli.settings import technologies_of
lazy from archlint.engine.configuration.metrics import metrics_of
lazy from archlint.engine.configuration.search import Configurations
lazy from archlint.files.boundary import reject_link_out
lazy from archlint.importers.importing import SourceRequest
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.manifest.units import UnitError, parse_duration
lazy from archlint.prometheus.client import PASSWORD, TOKEN, Access, Client
lazy from archlint.prometheus.history import DAY, HOUR, MINUTE, TimeSpan
lazy from archlint.prometheus.run import Monitoring

_FILE = click.Path(exists=True, dir_okay=False)
_OPTIONS = {
    "window": click.option("--window", metavar="DURATION", help="Prometheus: time window (default: 30d)."),
    "until": click.option("--until", metavar="TIME", help="Prometheus: end of the window (default: now)."),
    "tenant": click.option("--tenant", metavar="NAME", help="Prometheus: Mimir or Thanos tenant."),
    "token_file": click.option("--token-file", metavar="FILE", type=_FILE, help="Prometheus: bearer token."),
    "password_file": click.option(
        "--password-file", metavar="FILE", type=_FILE, help="Prometheus: password for the user in https://USER@HOST."
    ),
    "ca_file": click.option("--ca-file", metavar="FILE", type=_FILE, help="Prometheus: CA certificates to trust."),
    "timeout": click.option("--timeout", metavar="DURATION", help="Prometheus: timeout per query (default: 30s)."),
}
_LONGEST_WINDOW, _LONGEST_TIMEOUT = "400d", "1h"


def monitoring_options[F: Callable[..., Any]](function: F) -> F:
    """Add the options for Prometheus, such as --window and --token-file, to a command."""
    for option in reversed(_OPTIONS.values()):
        function = option(function)
    return function


def split_files_and_monitoring(
    asked: Sequence[SourceRequest], places: Sequence[str]
) -> tuple[list[SourceRequest], Monitoring | None]:
    """Return the sources that are files, and the Prometheus server if one is named.

    `places` are the other paths that the run reads.
    """
    options = click.get_current_context().params
    files = [requested for requested in asked if requested.source != PROMETHEUS]
    addresses = [path for requested in asked if requested.source == PROMETHEUS for path in requested.paths]
    if len(addresses) > 1:
        raise UsageError("prometheus takes a single URL; add files with --with SOURCE=PATH")
    if addresses:
        return files, _monitoring_of_options(
            addresses[0], options, [*places, *(path for requested in files for path in requested.paths)]
        )
    if name := next((name for name in _OPTIONS if options[name] is not None), None):
        raise UsageError(f"--{name.replace('_', '-')} requires the prometheus source")
    return files, None


def _monitoring_of_options(address: str, options: dict[str, Any], places: Sequence[str]) -> Monitoring:
    """Return the client and the settings for measuring with the Prometheus server at this address."""
    access = Access(
        address,
        _parse_seconds("--timeout", options["timeout"] or "30s", "1ms", _LONGEST_TIMEOUT),
        options["tenant"],
        options["ca_file"],
        _read_secret(options["token_file"], TOKEN),
        _read_secret(options["password_file"], PASSWORD),
    )
    configuration = Configurations(os.environ.get("ARCHLINT_CONFIG"), False, filter(os.path.exists, places)).of_run()
    window = _window(options["window"] or "30d", options["until"])
    return Monitoring(Client(access), window, metrics_of(configuration), Catalogue(technologies_of(configuration)))


def _read_secret(file: str | None, variable: str) -> str | None:
    """Return the secret in the file or, without a file, in the environment variable; None if that is not set."""
    if file is None:
        return os.environ.get(variable, "").strip() or None
    reject_link_out(file)
    try:
        with open(file, "rb") as stream:
            content = stream.read(2**16)
        secret = content.decode(encoding_of(content)).strip()
    except (OSError, UnicodeError) as error:
        raise UsageError(f"{file} cannot be read as text") from error
    if not secret:
        raise UsageError(f"{file} is empty")
    return secret


def _parse_seconds(option: str, text: str, shortest: str, longest: str) -> float:
    """Return an option's duration in seconds. Raises UsageError unless it is between the two bounds."""
    try:
        if parse_duration(shortest) <= (seconds := float(parse_duration(text))) <= parse_duration(longest):
            return seconds
    except UnitError:
        pass
    raise UsageError(f"{option} {text}: expected a duration from {shortest} to {longest}, including the unit")


def _window(length: str, until: str | None) -> TimeSpan:
    """Return the time span to measure. Its length is in whole minutes, or in whole hours beyond a day."""
    seconds = _parse_seconds("--window", length, "1m", _LONGEST_WINDOW)
    unit = HOUR if seconds > DAY else MINUTE
    end = int(time.time())
    try:
        if until is not None:
            moment = datetime.fromtimestamp(int(until), UTC) if until.isdecimal() else datetime.fromisoformat(until)
            end = int(moment.replace(tzinfo=moment.tzinfo or UTC).timestamp())
    except (ValueError, OverflowError, OSError) as error:
        raise UsageError(f"--until {until}: expected a timestamp such as 2026-11-15T12:00:00Z") from error
    return TimeSpan(end - round(seconds / unit) * unit, end)
