"""Edits of a Compose service's mounts. `<old|new>` is the edit."""

from __future__ import annotations

import pytest

from tests.support.gate import running
from tests.support.gate.running import FILES, codes, not_judged
from tests.support.gate.safeguards import change

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

CHANGES = (*FILES, "--select", "CHG")


def project(mounts: str, volume: str = "{}", name: str = "graph") -> dict[str, str]:
    service = f"  {name}:\n    image: shop/graph:1\n    restart: always\n    volumes: [{mounts}]\n"
    other = "  web: {image: 'shop/web:1', restart: always}\n"
    return {"compose.prod.yaml": f"services:\n{other}{service}volumes:\n  old-data: {{}}\n  data: {volume}\n"}


def overridden(mounts: str) -> dict[str, str]:
    base = project("'./graph:/data'")["compose.prod.yaml"]
    override = f"services:\n  graph:\n    volumes: [{mounts}]\n"
    env = "COMPOSE_FILE=compose.yaml:compose.prod.yaml\n"
    return {"compose.yaml": base, "compose.prod.yaml": override, ".env": env}


BLOCKED = {
    "lost": ("CHG007", project("<'./graph:/data'|>")),
    "lost next to a new file": ("CHG007", project("<'./graph:/data'|'./a.ini:/etc/a.ini:ro'>")),
    "lost above the data directory": ("CHG007", project("<'/srv/pg:/var/lib/postgresql/'|>")),
    "lost with an unknown source": ("CHG007", project("<'${DATA}:/data'|>")),
    "anonymous": ("CHG007", project("'<./graph:|>/data'")),
    "tmpfs": ("CHG007", project("{<type: bind, source: ./graph|type: tmpfs>, target: /data}")),
    "tmpfs in an override": ("CHG007", overridden("<|{type: tmpfs, target: /data}>")),
    "another folder": ("CHG001", project("'./<|new/>graph:/data'")),
    "another disk": ("CHG001", project("'<./graph|/srv/disk>:/data'")),
    "another default": ("CHG001", project("'${DATA:-./<a|b>}:/data'")),
    "below a variable": ("CHG001", project("'${DATA}<|/graph>:/data'")),
    "below the home folder": ("CHG001", project("'~/<|new/>graph:/data'")),
    "in an override": ("CHG001", overridden("<|'./other:/data'>")),
    "with a renamed service": ("CHG001", project("'./<a|b>:/data'", name="<graph|store>")),
    "to a named volume": ("CHG001", project("'<./|>data:/data'")),
    "from a named volume": ("CHG001", project("'<data|./graph_data>:/data'")),
    "a longer volume name": ("CHG001", project("'<|old->data:/data'")),
    "a volume name with a variable": ("CHG001", project("'data:/data'", "{name: 'graph-<|v2->${TEAM}'}")),
}
NOT_CHECKED = {
    "another folder is lost": project("<'./uploads:/srv/uploads'|>"),
    "another folder moves": project("'./<uploads|files>:/srv/uploads'"),
    "another target": project("'./graph:/<data|srv>'"),
    "read-only": project("'./graph:/data<|:ro>'"),
    "a read-only named volume": project("'data:/data<|:ro>'"),
    "lost next to a new folder": project("<'./graph:/data'|'./logs:/logs'>"),
    "lost with a renamed service": project("<'./graph:/data'|>", name="<graph|store>"),
    "to a variable": project("'<./graph|${DATA}>:/data'"),
    "maybe the same folder": project("'<.|/opt/shop>/graph:/data'"),
    "to a volume on a device": project("'</srv/graph|data>:/data'", "{driver_opts: {o: bind, device: /srv/graph}}"),
    "another variable in a volume name": project("'data:/data'", "{name: 'graph-${<TEAM|GROUP>}'}"),
}
PASSED = {
    "the long syntax": project("<'./graph:/data'|{type: bind, source: graph/, target: /data/}>"),
    "a default": project("'<./graph|${DATA:-./graph/}>:/data'"),
    "a variable in the long syntax": project("<'${DATA}:/data'|{type: bind, source: '${DATA}', target: /data}>"),
    "the home folder": project("'<~|${HOME}>/graph:/data'"),
    "a developer's folder": project("'${DATA}:/data'") | {".env": "NODE_ENV=development\nDATA=./<a|b>\n"},
    "an option": project("'./graph:/data<|:z>'"),
    "a renamed service": project("'./graph:/data', './uploads:/srv/uploads'", name="<graph|store>"),
    "a new folder": project("<|'./graph:/data'>"),
    "repeated in an override": overridden("<|'./graph:/data'>"),
    "a socket": project("<'/var/run/docker.sock:/var/run/docker.sock'|>"),
    "a file": project("'./<a|b>.ini:/etc/graph.ini'"),
    "a file without an extension": project("<'./Caddyfile:/etc/caddy/Caddyfile'|>") | {"Caddyfile": ":80\n"},
    "read-only": project("<'./conf:/etc/graph:ro', './a:/data:ro'|'./b:/data:ro'>"),
    "system paths": project("<'/etc/localtime:/etc/localtime', '/proc:/host/proc', '/:/host'|>"),
    "the project's name is spelled out": project("'data:/data'", "{<|name: shop_data>}"),
}


@pytest.mark.parametrize(("code", "files"), BLOCKED.values(), ids=BLOCKED)
def test_losing_or_replacing_a_data_mount_blocks(gate, code, files):
    change(files)
    assert codes(gate(*CHANGES)) == [code]
    assert codes(gate.report["findings"]) == [code]


@pytest.mark.parametrize("files", NOT_CHECKED.values(), ids=NOT_CHECKED)
def test_an_edit_that_may_lose_files_is_not_checked(gate, files):
    change(files)
    assert not gate(*CHANGES)
    assert not_judged(gate.report)


@pytest.mark.parametrize("files", PASSED.values(), ids=PASSED)
def test_an_edit_that_keeps_all_files_passes(gate, files):
    change(files)
    assert not gate(*CHANGES)
    assert not not_judged(gate.report)


@pytest.mark.parametrize(("source", "is_checked"), [("../graph", True), ("./graph", False)])
def test_a_relative_folder_moves_with_its_compose_file(gate, source, is_checked):
    moved = project(f"'{source}:/data'")["compose.prod.yaml"]
    running.change(project("'./graph:/data'"), {"deploy/compose.prod.yaml": moved})
    assert not gate(*CHANGES)
    assert bool(not_judged(gate.report)) != is_checked


def test_a_deleted_service_leaves_its_folders_behind(gate):
    rest = {"compose.prod.yaml": "services:\n  web: {image: 'shop/web:1', restart: always}\n"}
    running.change(project("'./graph:/data', './uploads:/srv/uploads'"), rest)
    assert not gate(*CHANGES)
    assert not not_judged(gate.report)
