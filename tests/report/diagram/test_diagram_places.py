"""Where a component runs is a frame or a note, never an arrow."""

import json

import pytest

from archlint.cli.main import main

BAKERY = """\
archlint: 1
system: {name: bakery}
services:
  cluster: {technology: eks}
  web: {runs_on: [cluster], calls: [menu]}
  menu: {runs_on: [cluster], calls: [db]}
datastores: {db: {}}
"""


@pytest.fixture
def draw(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def run(format, *options, manifest=BAKERY):
        (tmp_path / "archlint.yaml").write_text(manifest)
        assert main(["graph", "--format", format, *options]) == 0
        return capsys.readouterr().out

    return run


def test_a_host_frames_its_guests_and_gets_no_line(draw):
    graph = json.loads(draw("json"))
    assert [(line["source"], line["target"]) for line in graph["lines"]] == [("web", "menu"), ("menu", "db")]
    assert [part["name"] for part in graph["parts"] if part["group"] == "on cluster"] == ["cluster", "web", "menu"]
    assert [part["name"] for part in graph["parts"] if part["runs_on"] == ["cluster"]] == ["web", "menu"]
    assert "cluster runs" not in draw("svg")


@pytest.mark.parametrize("format", ["svg", "dot", "mermaid"])
def test_where_teams_are_the_frames_a_note_says_what_a_host_runs(draw, format):
    owned = BAKERY.replace("web: {", "web: {owner: shop, ")
    assert "runs web and menu" in draw(format, manifest=owned)


@pytest.mark.parametrize(("name", "nearby"), [("cluster", "cluster web menu"), ("db", "menu db")])
def test_hosts_and_guests_are_neighbours(draw, name, nearby):
    assert [part["name"] for part in json.loads(draw("json", "--around", name))["parts"]] == nearby.split()
