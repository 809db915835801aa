"""Asks the commands about a manifest, and reads their JSON."""

import json

import pytest

from archlint.cli.main import main


@pytest.fixture
def ask(tmp_path, capsys):
    """Return a function that runs a command on a manifest's text, with values for `--set`."""

    def run(manifest, command, *values):
        path = tmp_path / "archlint.yaml"
        path.write_text(manifest)
        name, *options = command.split()
        code = main([name, str(path), *options, "--format", "json", *(f"--set={value}" for value in values)])
        output = capsys.readouterr()
        assert code <= 1, output
        return json.loads(output.out)

    return run


def states(impact):
    return {flow["flow"]: flow["state"] for flow in impact["flows"]}


def worst_severity(report, path):
    """Return the worst severity at this path as a number: 0 without a finding, up to 3 for an error."""
    found = (finding["severity"] for finding in report["findings"] if finding["path"].startswith(path))
    return max(map([None, "info", "warning", "error"].index, found), default=0)
