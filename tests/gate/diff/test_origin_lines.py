"""The `origins` lines that CHG091 prints unblock a new measurement in one round."""

import os
import subprocess
from pathlib import Path

import pytest

from archlint.cli.main import main
from tests.support.gate.cited_code import origin_lines_in, paste

pytestmark = pytest.mark.tier("ci")

MANIFEST = """\
archlint: 1
system: {name: lido}
flows:
  enter:
    origins: {}
    entry: gate
    peak: 300/s
    slo: 99.9%
services:
  gate:
    origins: {}
    replicas: 10
    capacity: {per_replica: 50/s}
"""
FEWER = ("replicas: 10", "replicas: 3")
LOWER = ("300/s", "60/s")


@pytest.fixture
def gate(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("ARCHLINT_TODAY", "2026-12-18")
    for name in ("GIT_CONFIG_GLOBAL", "GIT_CONFIG_SYSTEM"):
        monkeypatch.setenv(name, os.devnull)

    def run(*options):
        code = main(["check", "--new-since", "HEAD", "--fail-on", "warning", "--no-cache", *options])
        return code, capsys.readouterr().out

    return run


def change(manifest, *edits):
    Path("archlint.yaml").write_text(manifest)
    identity = ("-c", "user.name=nobody", "-c", "user.email=nobody@example.org")
    for arguments in (("init",), ("add", "--all"), ("commit", "--message", "Start")):
        subprocess.run(["git", *identity, *arguments], check=True, capture_output=True)
    for file in Path().glob("*.yaml"):
        for old, new in edits:
            file.write_text(file.read_text().replace(old, new))


def paste_and_pass(gate, *options):
    code, output = gate(*options)
    assert code == 1
    assert "CHG091" in output
    paste(origin_lines_in(output))
    main(["check", "--fix", "--no-cache"])
    text = Path("archlint.yaml").read_text()
    code, rerun = gate()
    assert code == 0, output + rerun
    return " ".join(text.split())


@pytest.mark.parametrize(
    "origins",
    [
        "{}",
        "{peak: measured}",
        "{peak: estimated}",
        "{peak: measured on 2026-01-05}",
        "{peak: measured on 2026-12-18}",
        "{peak: measured 60/s on 2026-12-18}",
        '{"*": measured on 2026-12-18}',
    ],
)
def test_the_line_works_whatever_the_base_origin(gate, origins):
    change(MANIFEST.replace("{}", origins, 1), FEWER, LOWER)
    assert "on 2026-12-18" in paste_and_pass(gate)


@pytest.mark.parametrize("options", [(), ("--format=markdown",)])
def test_other_origins_are_kept(gate, options):
    other = 'slo: "read in the contract with the city, section 4: availability of the turnstiles"'
    change(MANIFEST.replace("{}", f"{{{other}}}", 1), FEWER, LOWER)
    assert other in paste_and_pass(gate, *options)


@pytest.mark.parametrize(("peak", "capacity"), [("160/s", "100/s"), ("60/s", "500/s")])
def test_values_of_several_elements(gate, peak, capacity):
    change(MANIFEST, FEWER, ("300/s", peak), ("50/s", capacity))
    paste_and_pass(gate)


def test_values_that_hide_a_risk_only_together(gate):
    flows = "".join(f"  f{n}:\n    origins: {{}}\n    entry: gate\n    peak: 70/s\n" for n in range(4))
    change(MANIFEST.replace("300/s", "1/s").replace("services:", flows + "services:"), FEWER, ("70/s", "1/s"))
    paste_and_pass(gate)


def test_a_value_of_a_call(gate):
    front = "  front:\n    origins: {}\n    replicas: 4\n    calls: [{to: gate, share: 90%}]\n"
    change(MANIFEST.replace("entry: gate", "entry: front") + front, FEWER, ("90%", "10%"))
    assert '"calls[gate].share": measured' in paste_and_pass(gate)


def test_a_value_from_defaults(gate):
    manifest = MANIFEST.replace("    capacity:", "defaults:\n  service:\n    capacity:")
    change(manifest, FEWER, ("50/s", "500/s"))
    paste_and_pass(gate)


def test_a_live_manifest(gate):
    Path("compose.yaml").write_text("services: {gate: {image: 'gate:1', deploy: {replicas: 10}}}\n")
    change(MANIFEST.replace("    replicas: 10\n", "") + "from: auto\n", FEWER, LOWER)
    paste_and_pass(gate)


def test_an_unrelated_value_is_not_declared_measured(gate):
    other = "  till:\n    origins: {}\n    load: {peak: 9/s}\n"
    change(MANIFEST + other, FEWER, LOWER, ("9/s", "8/s"))
    assert paste_and_pass(gate).count("measured") == 1


def test_a_deleted_value_gets_no_line(gate):
    change(MANIFEST, FEWER, ("    peak: 300/s\n", ""))
    code, output = gate()
    assert code == 1
    assert not origin_lines_in(output)
