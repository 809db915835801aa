"""`archlint drift`."""

from __future__ import annotations

from functools import partial

import click

from archlint.cli.monitoring import monitoring_options, split_files_and_monitoring
from archlint.cli.output import show_notes, to_stderr
from archlint.cli.parameters import format_option, output_option, paths_argument
from archlint.cli.reports import put
from archlint.cli.settings import tree_of_hook
from archlint.cli.sources import (
    choice_options,
    chosen_for,
    live_request,
    print_inventory,
    requested_sources,
    with_option,
)
from archlint.engine import exit_codes
from archlint.files.errors import UsageError
lazy from archlint.cli.progress import progress
lazy from archlint.drift.comparison import Drift
lazy from archlint.drift.report import as_json, as_text
lazy from archlint.drift.run import InvalidManifestError, find_drift
lazy from archlint.manifest.loading import Loaded
lazy from archlint.prometheus.drift import drift_from
lazy from archlint.prometheus.run import Monitoring
lazy from archlint.report.inventory import as_data
lazy from archlint.report.style import visible


@click.command("drift")
@click.argument("manifest", metavar="MANIFEST")
@click.option(
    "--against", "source", required=True, metavar="SOURCE",
    help="Type of the files in PATH, such as compose or auto. For prometheus, PATH is a URL.",
)  # fmt: skip
@paths_argument(required=True, metavar="PATH...")
@with_option
@choice_options
@monitoring_options
@click.option(
    "--map", "names", multiple=True, metavar="NAME=OTHER",
    help="Match component NAME in the manifest to OTHER in the source (repeatable).",
)  # fmt: skip
@click.option(
    "--ignore", "ignored", multiple=True, metavar="FIELD",
    help="Ignore differences at this field path, such as 'services.*.replicas' (repeatable).",
)  # fmt: skip
@format_option("text", "json")
@output_option()
@click.option("--exit-zero", is_flag=True, help="Exit with 0 even if there are differences.")
def command(
    manifest: str,
    source: str,
    paths: tuple[str, ...],
    further: tuple[str, ...],
    names: tuple[str, ...],
    ignored: tuple[str, ...],
    format: str,
    output: str | None,
    exit_zero: bool,
    **_choices: object,
) -> int:
    """Compare a manifest's components, dependencies and fields with deployment files or Prometheus metrics.

    Exit codes: 0 no differences, 1 differences or an unreadable file, 2 usage error or server error.
    """
    files, monitoring = split_files_and_monitoring(requested_sources(source, paths, further), [manifest])
    if names and not files:
        raise UsageError(
            "--map only applies to files; for Prometheus, set metrics.components.NAME.name in archlint.toml"
        )
    measured = None if monitoring is None else partial(_drift_from_monitoring, monitoring)
    request = live_request(manifest, tree_of_hook())
    try:
        comparison = find_drift(manifest, files, _parse_name_map(names), ignored, chosen_for(paths), measured, request)
    except InvalidManifestError as error:
        for line in error.lines:
            to_stderr(visible(line))
        return exit_codes.FINDINGS
    imported = comparison.imported
    errors, contents = (imported.errors, imported.inventory) if imported else ((), None)
    for remark in errors:
        to_stderr(visible(str(remark)))
    show_notes(imported.left_out if imported else ())
    if format == "json":
        text = as_json(comparison.manifest, comparison.drifts, None if contents is None else as_data(contents))
    else:
        text = "\n".join(map(visible, as_text(comparison.manifest, comparison.drifts).split("\n")))
    put(text, output)
    if imported:
        print_inventory(imported)
    failed = bool(comparison.drifts or errors) and not exit_zero
    return exit_codes.FINDINGS if failed else exit_codes.CLEAN


def _drift_from_monitoring(monitoring: Monitoring, manifest: Loaded) -> list[Drift]:
    """Query the monitoring server, and return where its measurements differ from the manifest."""
    system = monitoring.system_of(manifest)
    with progress(monitoring.progress_line):
        measurements = monitoring.measurements(system)
    show_notes(monitoring.notes)
    if not measurements:
        raise UsageError("no metrics match any component in the manifest, so there is nothing to compare")
    return drift_from(system, measurements, monitoring.edges(system))


def _parse_name_map(pairs: tuple[str, ...]) -> dict[str, str]:
    """Return the `--map NAME=OTHER` options as a mapping."""
    names = {}
    for pair in pairs:
        name, equals, source_name = pair.partition("=")
        if not (name and equals and source_name):
            raise UsageError(f"--map {pair}: expected NAME=OTHER, such as cart=cartservice")
        names[name] = source_name
    return names
