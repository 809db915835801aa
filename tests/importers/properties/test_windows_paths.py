"""Paths as Windows writes them, in the files of other tools. Each system reads them in the same way."""

from pathlib import Path

import pytest

from archlint.importers.importing import Imported, SourceRequest, import_sources
from archlint.importers.reading.files import ParsedFile
from archlint.importers.sources.compose.volumes import Volume, volume_of

DATA = "/var/lib/postgresql/data"
DATABASE = 'resource "aws_db_instance" "orders" {\n  engine = "postgres"\n}\n'
WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: COUNT
  template: {spec: {containers: [{name: web, image: "shop/web:1"}]}}
"""
CHART = {
    "charts/web/Chart.yaml": "{apiVersion: v2, name: web, version: 1.0.0}",
    "charts/web/values.yaml": "replicas: 1",
    "charts/web/templates/web.yaml": WEB.replace("COUNT", "{{ .Values.replicas }}"),
}
SEVEN = "{web: {image: shop/web:1, restart: always, deploy: {replicas: 7}}}"


def compose(web: str = "", db: str = "") -> dict[str, str]:
    services = f"  web: {{image: shop/web:1, restart: always, {web}}}\n  db: {{image: 'postgres:16', {db}}}\n"
    return {"compose.yaml": f"services:\n{services}"}


def module(source: str) -> dict[str, str]:
    return {"live/main.tf": f'module "db" {{\n  source = "{source}"\n}}\n', "modules/db/main.tf": DATABASE}


# Each `|` separates folders. In HCL it is doubled, as a backslash is. The text shows that the file was read.
CASES = {
    "env_file": (compose("env_file: .|env|web.env") | {"env/web.env": "DB_URL=postgres://db/shop"}, "to: db"),
    "env_file, long": (compose("env_file: [path: env|web.env]") | {"env/web.env": "DB_URL=postgres://db/a"}, "to: db"),
    "mounted file": (
        compose(db="volumes: ['.|db|postgresql.conf:/etc/postgresql/postgresql.conf:ro']")
        | {"db/postgresql.conf": "max_connections = 77"},
        "77",
    ),
    "mounted folder, long": (
        compose(db="volumes: [{type: bind, source: .|db|conf, target: /etc/postgresql}]")
        | {"db/conf/postgresql.conf": "max_connections = 77"},
        "77",
    ),
    "build": (
        compose("build: {context: .|src|web, dockerfile: docker|Dockerfile}")
        | {"src/web/docker/Dockerfile": "FROM python\nCMD gunicorn -w 7 app", "src/web/requirements.txt": "gunicorn"},
        "7",
    ),
    "include": ({"compose.yaml": "include: [.|web|compose.yaml]", "web/compose.yaml": f"services: {SEVEN}"}, "7"),
    "extends": (compose("extends: {file: a|b.yaml, service: web}") | {"a/b.yaml": f"services: {SEVEN}"}, "7"),
    "COMPOSE_FILE": (
        compose() | {".env": "COMPOSE_FILE=compose.yaml;a|b.yaml", "a/b.yaml": f"services: {SEVEN}"},
        "replicas: 7",
    ),
    "module": (module("..||modules||db"), "orders"),
    "module of Terragrunt": (
        {"live/terragrunt.hcl": 'terraform {\n  source = "..||modules||db"\n}\n', "modules/db/main.tf": DATABASE},
        "orders",
    ),
    "file of HCL": (
        {"main.tf": DATABASE.replace('"postgres"', 'file("${path.module}||a||engine")'), "a/engine": "mysql"},
        "mysql",
    ),
    "Kustomize": (
        {
            "base/kustomization.yaml": "resources: [apps|web.yaml]",
            "base/apps/web.yaml": WEB.replace("COUNT", "1"),
            "prod/kustomization.yaml": "resources: [..|base]\npatches: [path: patches|web.yaml]",
            "prod/patches/web.yaml": WEB.replace("COUNT", "7"),
        },
        "replicas: 7",
    ),
    "subchart": (
        CHART
        | {
            "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n"
            "dependencies: [{name: web, version: 1.0.0, repository: 'file://..|charts|web'}]",
            "shop/values.yaml": "web: {replicas: 7}",
        },
        "replicas: 7",
    ),
    "helmfile": (
        CHART
        | {
            "helmfile.yaml": "releases: [{name: web, chart: .|charts|web, values: [a|b.yaml]}]",
            "a/b.yaml": "replicas: 7",
        },
        "replicas: 7",
    ),
}


@pytest.fixture(autouse=True)
def _folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def imported(files: dict[str, str], separator: str = "\\") -> Imported:
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text.replace("|", separator), encoding="utf-8")
    return import_sources([SourceRequest("auto", (".",))], "shop")


def facts(draft: Imported) -> str:
    """The draft without its comments, which name files and lines."""
    lines = (line.partition("#")[0].rstrip() for line in draft.text().splitlines())
    return "\n".join(filter(None, lines))


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("files", "expected"), CASES.values(), ids=CASES)
def test_a_backslash_gives_the_draft_that_a_slash_gives(files, expected):
    with_backslashes = imported(files)
    assert expected in facts(with_backslashes)
    assert facts(with_backslashes) == facts(imported(files, "/"))
    assert not list(with_backslashes.inventory.of("unread"))


@pytest.mark.parametrize(
    ("entry", "expected"),
    [
        ("/data", Volume("", "/data", False)),
        ("data:/data:z,ro", Volume("data", "/data", True)),
        ("v:/data", Volume("v", "/data", False)),
        ("v:/data:ro", Volume("v", "/data", True)),
        (r".\a\b:/data", Volume("./a/b", "/data", False)),
        (r"C:\a b:/data:ro", Volume("C:/a b", "/data", True)),
        ("c:/a:/data", Volume("c:/a", "/data", False)),
        (r"D:\:/data", Volume("D:/", "/data", False)),
        (r"\\server\share:/data", Volume("//server/share", "/data", False)),
        (r"C:\data", Volume("", r"C:\data", False)),
        (r"data:C:\data", Volume("data", r"C:\data", False)),
        ("C:/a:C:/data:ro", Volume("C:/a", "C:/data", True)),
        (r"{type: bind, source: C:\a, target: /data, read_only: true}", Volume("C:/a", "/data", True)),
    ],
)
def test_the_parts_of_a_volume(entry, expected):
    (item,) = ParsedFile("compose.yaml", f"- {entry}", None).documents[0].each()
    assert volume_of(item) == expected


@pytest.mark.parametrize(
    ("entry", "is_lost"),
    [
        (f"'C:|pg:{DATA}'", False),
        (f"'${{DATA:-C:|pg}}:{DATA}'", False),
        (f"{{type: bind, source: 'C:|pg', target: {DATA}}}", False),
        ("'C:|pg|init:/docker-entrypoint-initdb.d'", True),
    ],
)
def test_a_drive_keeps_the_data_that_is_mounted_on_it(entry, is_lost):
    assert ("persistent: false" in facts(imported(compose(db=f"volumes: [{entry}]")))) is is_lost


@pytest.mark.parametrize("source", ["C:||modules||db", "||||server||modules||db", "..||..||modules||db"])
def test_a_module_on_a_drive_or_above_the_repository_is_outside(source):
    (unread,) = imported(module(source)).inventory.of("unread")
    assert "is missing or outside" in unread.reason
    assert not unread.is_rejected


def test_a_note_says_that_kustomize_needs_windows():
    files, _ = CASES["Kustomize"]
    notes = [remark.message for remark in imported(files).remarks]
    assert r"the Kustomize path `..\base` only works on Windows. Use forward slashes" in notes


def test_argo_cd_does_not_find_values_behind_a_backslash():
    application = (
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web}\n"
        "spec: {source: {path: charts/web, helm: {valueFiles: [a|b.yaml]}}}"
    )
    draft = imported(CHART | {"web.yaml": application, "charts/web/a/b.yaml": "replicas: 7"})
    (refused,) = (unread for unread in draft.inventory.of("unread") if unread.is_rejected)
    assert "has a backslash, which doesn't work on Linux" in refused.reason
