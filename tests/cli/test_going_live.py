"""`init --live` converts an existing manifest, and one finding lists what is left to decide."""

import json
from pathlib import Path

import pytest
import yaml

from archlint.cli.editing.requests import request_of_check
from archlint.engine.session import run
from tests.support.gate.repository import commit, git, write
from tests.support.pasting import MANIFEST, pasted, printed_lines

pytestmark = pytest.mark.tier("ci")

HEAD = "archlint: 1\nsystem: {name: shop, slo: 99.9%}\n"
LIVE = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"
WEB = "services:\n  web:\n    replicas: 3\n    capacity: {per_replica: 50/s}\n"
SHOP = f"""\
{HEAD}flows: {{buy: {{entry: web, peak: 20/s}}}}
{WEB}    calls: [{{to: db, access: write, timeout: 1s}}]
datastores:
  db: {{technology: postgresql}}
"""
RDS = """\
resource "aws_db_instance" "main" {
  identifier     = "orders"
  engine         = "postgres"
  instance_class = "db.t3.large"
  multi_az       = true
}
"""


def compose(*names, replicas=3, **services):
    apps = {name: {"image": f"example/{name}:1", "deploy": {"replicas": replicas}} for name in names}
    all_services = {name: fields | {"restart": "always"} for name, fields in (apps | services).items()}
    return {"compose.yaml": yaml.safe_dump({"services": all_services})}


def data(name=MANIFEST):
    return yaml.safe_load(Path(name).read_text("utf-8"))


def links():
    sections = (data().get(section, {}) for section in ("services", "datastores", "caches"))
    return {name: fields["deployed"] for part in sections for name, fields in part.items() if "deployed" in fields}


def mismatches():
    report = run(request_of_check(()))
    return [finding.path for finding in report.unsuppressed if finding.code in ("MAN021", "MAN022")]


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    git("init", "-b", "main")


@pytest.fixture
def go_live(archlint):
    def convert(files, *arguments):
        write(files)
        result = archlint("init", "--live", *arguments)
        assert result.code == 0, result.err
        manifests = {path: path.read_bytes() for path in Path().rglob("*archlint.y*ml")}
        assert archlint("init", "--live", *arguments).code == 0
        assert {path: path.read_bytes() for path in manifests} == manifests
        return result.out

    return convert


def test_it_links_and_removes_equal_values(go_live):
    screen = go_live({MANIFEST: SHOP, "main.tf": RDS} | compose("production-web"))
    assert data()["services"]["web"].keys() == {"capacity", "calls", "deployed"}
    assert data()["datastores"] == {"db": {"deployed": "orders"}}
    assert "replicas: 3" in screen
    assert not mismatches()


POSTGRES = {"image": "postgres:16"}
LOGIN = {"image": "example/login:1", "environment": {"DATABASE_URL": "postgres://login-postgres/login"}}


@pytest.mark.parametrize(
    ("components", "files", "linked"),
    [
        ("services: {web: {}}", compose("eu-web", "us-web"), {}),
        ("services: {web: {}, api: {}}", compose("web-api"), {}),
        ("services: {web: {}}", compose("billing"), {}),
        ("services: {web: {}}", compose("production-web", "staging-web"), {"web": "production-web"}),
        (
            "services: {web: {}, workers: {}}",
            compose("a-web", "a-web-worker"),
            {"web": "a-web", "workers": "a-web-worker"},
        ),
        ("services: {web: {}, worker: {}}", compose("shop-web", "login-worker", "login-server"), {"web": "shop-web"}),
        ("services: {server: {}}", compose("argocd-server", "billing"), {}),
        ("services: {web: {deployed: old}}", compose("shop-web"), {"web": "old"}),
        ("datastores: {db: {}}", compose("db-backup"), {}),
        ("datastores: {db: {technology: mysql}}", compose("web", **{"shop-db": POSTGRES}), {}),
        ("datastores: {db: {technology: postgresql}}", compose("web", one=POSTGRES, two=POSTGRES), {}),
        (
            "services: {web: {}}\ndatastores: {db: {technology: postgresql}}",
            compose("web", login=LOGIN, **{"login-postgres": POSTGRES}),
            {},
        ),
    ],
)
def test_it_only_links_what_has_one_reading(go_live, components, files, linked):
    go_live({MANIFEST: f"{HEAD}{components}\n"} | files)
    assert links() == linked


@pytest.mark.parametrize(
    "text",
    [
        HEAD + "services: {web: {replicas: 3, tier: critical}}\n",
        "{archlint: 1, system: {name: shop}, services: {web: {replicas: 3}}}\n",
        json.dumps({"archlint": 1, "system": {"name": "shop"}, "services": {"web": {"replicas": 3}}}, indent=2),
        "---\n" + WEB + HEAD.replace("archlint: 1\n", "") + "archlint: 1",
        HEAD + "defaults: {service: {replicas: 2}}\n" + WEB,
        HEAD + "x-app: &app {tier: critical}\nservices:\n  web: *app\n",
        HEAD + "services:\n  web: &app\n    tier: critical\n  admin: *app\n",
        HEAD + "from: none\n" + WEB,
        LIVE + WEB,
    ],
    ids=["braces", "one line", "json", "version last", "defaults", "alias", "anchor", "detached", "live"],
)
def test_each_layout_is_converted(go_live, text):
    go_live({MANIFEST: text} | compose("shop-web"))
    assert (data()["from"], links()) == ("auto", {"web": "shop-web"})
    assert "replicas" not in data()["services"]["web"]


@pytest.mark.parametrize("web", ["\n    replicas: 3", " {replicas: 3}"])
def test_a_component_stays_without_its_only_value(go_live, web):
    go_live({MANIFEST: f"{HEAD}services:\n  web:{web}\n"} | compose("web"))
    assert data()["services"] == {"web": {}}


@pytest.mark.parametrize(
    "line", ["replicas: 3  # one for each zone", "# archlint: ignore[LAW120] agreed\n    replicas: 3"]
)
def test_comments_stay(go_live, line):
    go_live({MANIFEST: HEAD + WEB.replace("replicas: 3", line)} | compose("shop-web"))
    assert line in Path(MANIFEST).read_text()


def test_a_copied_manifest_loses_its_copies(go_live, archlint):
    write(compose("web") | {"main.tf": RDS})
    archlint("init")
    go_live({})
    assert not data().keys() & {"services", "datastores"}


@pytest.mark.parametrize(
    ("name", "arguments", "from_value"),
    [
        ("shop.archlint.yaml", (), "auto"),
        ("archlint.yml", ("--from", "compose"), "compose"),
        ("docs/archlint.yaml", (), {"auto": ".."}),
        ("docs/archlint.yaml", ("docs/archlint.yaml", "--from", "compose"), {"compose": ".."}),
    ],
)
def test_the_manifest_is_found_as_in_a_check(go_live, name, arguments, from_value):
    go_live({name: HEAD + WEB} | compose("shop-web"), *arguments)
    assert data(name)["from"] == from_value
    assert not Path(MANIFEST).exists()


@pytest.mark.parametrize(
    ("files", "arguments"),
    [
        ({MANIFEST: HEAD + WEB}, ()),
        ({MANIFEST: HEAD + "services: ["} | compose("web"), ()),
        ({MANIFEST: HEAD + "services: {web: {calls: [nothing]}}\n"} | compose("web"), ()),
        ({MANIFEST: f"{HEAD}---\n{HEAD}"} | compose("web"), ()),
        ({MANIFEST: LIVE + WEB} | compose("web"), ("--from", "compose")),
        ({MANIFEST: HEAD + WEB} | compose("web"), ("--objective", "99%")),
        ({"a.archlint.yaml": HEAD, "b.archlint.yaml": HEAD.replace("shop", "mail")} | compose("web"), ()),
    ],
    ids=["no files", "syntax", "reference", "two documents", "other from", "other slo", "two manifests"],
)
def test_an_error_changes_nothing(archlint, files, arguments):
    write(files)
    assert archlint("init", "--live", *arguments).code == 2
    assert {path.name: path.read_text() for path in Path().glob("*.*") if path.is_file()} == files


DIFFERENT = f"""\
{LIVE}services:
  web: {{replicas: 5}}
  search: {{}}
  mailer: {{deployed: old-mailer, replicas: 4}}
datastores:
  db: {{technology: postgresql@15, connections: {{max: 200}}}}
"""
DIFFERENT_FILES = compose("web", "new-mailer", db=POSTGRES | {"command": "postgres -c max_connections=50"})


def test_one_finding_has_the_lines_that_end_all_mismatches(go_live, archlint):
    screen = go_live({MANIFEST: DIFFERENT} | DIFFERENT_FILES)
    assert len(printed_lines(screen)) == len(mismatches()) == 5
    assert screen.count("warning MAN02") == archlint("check").out.count(" MAN02") == 1
    write({MANIFEST: pasted(DIFFERENT, [*printed_lines(screen), "services.mailer.misread: [replicas]"])})
    archlint("check", "--fix")
    assert not mismatches()
    assert links()["search"] == "elsewhere"


def test_an_answer_cannot_set_another_value_that_the_files_override(archlint):
    write({MANIFEST: DIFFERENT + "services.web.replicas: 6\n"} | DIFFERENT_FILES)
    assert archlint("check", "--fix").code == 1
    assert data()["services"]["web"] == {"replicas": 5}


def test_an_ignore_covers_only_its_own_mismatch():
    db = "  db:\n    technology: postgresql@15  # archlint: ignore[MAN021] upgrading\n    connections: {max: 200}\n"
    write({MANIFEST: f"{LIVE}datastores:\n{db}"} | DIFFERENT_FILES)
    assert mismatches() == ["datastores.db.connections.max"]


def test_fix_removes_the_typed_copies_of_a_linked_component(archlint):
    write({MANIFEST: f"{LIVE}{WEB}    deployed: shop-web\n"} | compose("shop-web"))
    archlint("check", "--fix")
    assert data()["services"]["web"].keys() == {"capacity", "deployed"}


@pytest.mark.parametrize("replicas", [1, 3])
def test_the_commit_that_goes_live_passes_the_gate(go_live, archlint, replicas):
    commit({MANIFEST: SHOP, "main.tf": RDS} | compose("production-web", replicas=replicas))
    go_live({})
    result = archlint("gate", "HEAD")
    assert result.code == 0, result.out


def test_going_live_does_not_excuse_a_change_of_the_files(go_live, archlint):
    commit({MANIFEST: SHOP, "main.tf": RDS} | compose("production-web"))
    go_live({"main.tf": RDS.replace("true", "false")})
    assert archlint("gate", "HEAD").code == 1


def test_a_new_mismatch_blocks_beside_an_existing_one(archlint):
    commit({MANIFEST: f"{LIVE}{WEB}  search: {{}}\n"} | compose("web"))
    write(compose("web", replicas=4))
    result = archlint("gate", "HEAD")
    assert (result.code, "MAN021" in result.out, "MAN022" in result.out) == (1, True, False)


def test_a_baseline_still_applies(go_live, archlint):
    write({MANIFEST: SHOP.replace("replicas: 3", "replicas: 1")} | compose("shop-web", replicas=1))
    archlint("baseline", "write", "--baseline", "known.json", "--reason", "agreed")
    go_live({})
    findings = json.loads(archlint("check", "--baseline", "known.json", "--format", "json").out)["findings"]
    assert all(found["suppressed"] for found in findings if found["code"] == "LAW120" and found["component"] == "web")


@pytest.mark.parametrize(("count", "is_asked"), [(2, True), (12, False)])
def test_many_unrelated_components_get_no_questions(archlint, count, is_asked):
    stores = {f"other-{number}": POSTGRES for number in range(count)}
    write({MANIFEST: LIVE + WEB} | compose("web", **stores))
    lines = printed_lines(archlint("check", "--show-unknown").out)
    assert any("other-" in line for line in lines) is is_asked


def workload(name, image="example/app:1", replicas=1, namespace="default", **variables):
    container = {"name": name, "image": image, "env": [{"name": key, "value": url} for key, url in variables.items()]}
    labels = {"app": name}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
    spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template}
    metadata = {"name": name, "namespace": namespace}
    return yaml.safe_dump({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec})


def application(folder, *names, namespace=None):
    namespace = namespace or folder.rpartition("/")[2]
    return {f"{folder}/{name}.yaml": workload(name, namespace=namespace) for name in names}


def guesses(screen):
    pairs = (line.strip().split(".deployed: ") for line in printed_lines(screen) if ".deployed: " in line)
    return {route.rpartition(".")[2]: name for route, name in pairs}


CRON = """\
apiVersion: batch/v1
kind: CronJob
metadata: {name: dump}
spec:
  schedule: "0 3 * * *"
  jobTemplate: {spec: {template: {spec: {containers: [{name: dump, image: "example/dump:1"}]}}}}
"""
OPENAPI = "openapi: 3.0.0\ninfo: {title: Shop API, version: '1'}\npaths: {/a: {get: {responses: {'200': {}}}}}\n"
USES_TWO = {"image": "example/app:1", "environment": {"DATABASE_URL": "postgres://two/app"}}


@pytest.mark.parametrize(
    ("components", "files", "expected"),
    [
        (
            "services: {front: {replicas: 4}, back: {replicas: 2}}",
            {"a.yaml": workload("one", replicas=2), "b.yaml": workload("two", replicas=4)},
            {"front": "two", "back": "one"},
        ),
        (
            "datastores: {index: {technology: solr}}",
            {"a.yaml": workload("one"), "b.yaml": workload("two", "example/shop-solr:1")},
            {"index": "two"},
        ),
        (
            "services: {web: {calls: [main]}}\ndatastores: {main: {technology: postgresql}}",
            compose(web=USES_TWO, one=POSTGRES, two=POSTGRES),
            {"main": "two"},
        ),
        ("jobs: {backup: {every: 1d}}", {"a.yaml": workload("backup-ui"), "b.yaml": CRON}, {"backup": "dump"}),
        ("services: {api: {}}", compose("store") | {"openapi.yaml": OPENAPI}, {"api": "store"}),
        ("services: {mailer: {}}", compose("one", "two"), {"mailer": "elsewhere"}),
    ],
    ids=["replicas", "image", "calls", "job", "not deployed", "no evidence"],
)
def test_the_line_has_the_best_guess(go_live, components, files, expected):
    assert guesses(go_live({MANIFEST: f"{HEAD}{components}\n"} | files)) == expected
    assert not links()


def test_unclaimed_workloads_are_listed_once(go_live):
    screen = go_live({MANIFEST: HEAD + "services: {mailer: {}, search: {}}\n"} | compose("left-1", "left-2"))
    assert screen.count("left-1") == screen.count("left-2") == 1


INGRESS = """\
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec: {ingressClassName: nginx, defaultBackend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
"""


@pytest.mark.parametrize(("fields", "is_linked"), [("technology: nginx", True), ("kind: cdn", False)])
def test_a_network_is_linked_if_one_fits(go_live, fields, is_linked):
    manifest = f"{HEAD}services: {{web: {{}}}}\nnetworks: {{edge: {{{fields}}}}}\n"
    go_live({MANIFEST: manifest, "web.yaml": workload("web"), "ingress.yaml": INGRESS})
    assert ("deployed" in data()["networks"]["edge"]) is is_linked
    assert not mismatches()


THREE = HEAD + "services: {web: {}, worker: {}, mailer: {}}\n"
OTHERS = (
    application("apps/blog", "web", "feeds", "images")
    | application("apps/wiki", "worker", "pages", "index")
    | application("apps/chat", "rooms", "calls", "files")
)


@pytest.mark.parametrize(
    ("files", "from_value"),
    [
        (OTHERS | application("apps/shop", "store", "tasks"), {"auto": "apps/shop"}),
        (OTHERS | application("apps/x", "store", "tasks", namespace="shop"), {"auto": "apps/x"}),
        (OTHERS | application("apps/x/base", "x-web", "x-worker", "x-mailer", namespace="x"), {"auto": "apps/x"}),
        (application("deploy/shop", "web", "worker"), "auto"),
        (application("k8s/web", "web") | application("k8s/worker", "worker") | application("k8s/x", "x"), "auto"),
    ],
    ids=["folder", "namespace", "components", "one application", "a folder for each service"],
)
def test_a_monorepo_is_read_for_one_application(go_live, files, from_value):
    go_live({MANIFEST: THREE} | files)
    assert data()["from"] == from_value


def test_shared_infrastructure_stays_in_from(go_live):
    go_live({MANIFEST: SHOP, "infra/main.tf": RDS} | OTHERS | application("apps/shop", "store"))
    assert data()["from"] == {"auto": ["apps/shop", "infra"]}


ARGO = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {{name: {name}}}
spec:
  destination: {{namespace: {name}}}
  source: {{repoURL: "https://example.com/ops.git", path: apps/{name}{helm}}}
"""


def test_values_from_outside_the_folder_are_kept(go_live):
    chart = {
        "apps/shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
        "apps/shop/values.yaml": "count: 1\n",
        "apps/shop/templates/web.yaml": workload("store", replicas=77).replace("77", "{{ .Values.count }}"),
        "argo/shop.yaml": ARGO.format(name="shop", helm=", helm: {valuesObject: {count: 3}}"),
    }
    others = {f"argo/{name}.yaml": ARGO.format(name=name, helm="") for name in ("blog", "wiki", "chat")}
    go_live({MANIFEST: HEAD + "services: {store: {replicas: 3}}\n"} | chart | others | OTHERS)
    assert data()["from"] == "auto"  # read alone, the chart would have 1 replica
    assert not mismatches()


def test_nothing_is_linked_across_applications(archlint):
    write({MANIFEST: THREE} | OTHERS)
    result = archlint("init", "--live")
    assert (result.code, Path(MANIFEST).read_text()) == (2, THREE)
    assert "archlint init --live apps/" in result.err


@pytest.mark.parametrize("head", [HEAD, LIVE])
def test_a_manifest_above_the_folder_is_converted(go_live, head):
    go_live({MANIFEST: THREE.replace(HEAD, head)} | OTHERS | application("apps/shop", "store"), "apps/shop")
    assert data()["from"] == {"auto": "apps/shop"}
    assert not Path("apps/shop", MANIFEST).exists()


@pytest.mark.parametrize(
    ("from_line", "arguments"), [("", ("--name", "wiki")), ("from: {auto: apps/blog}\n", ()), ("from: auto\n", ())]
)
def test_a_folder_can_get_a_second_manifest(archlint, from_line, arguments):
    manifest = f"{HEAD}{from_line}services: {{web: {{}}}}\n"
    write({MANIFEST: manifest} | OTHERS)
    assert archlint("init", "--live", "apps/wiki", *arguments).code == 0
    assert Path(MANIFEST).read_text() == manifest
    assert Path("apps/wiki", MANIFEST).exists()


@pytest.mark.parametrize("old", ["", "deployed: elsewhere, ", "deployed: gone, ", "deployed: one, "])
def test_a_pasted_link_replaces_the_old_one_and_passes_the_gate(archlint, old):
    manifest = f"{LIVE}flows: {{buy: {{entry: web}}}}\nservices:\n  web: {{{old}replicas: 3}}\n"
    commit({MANIFEST: manifest, "a.yaml": workload("one", replicas=3), "b.yaml": workload("two")})
    write({MANIFEST: manifest + "services.web.deployed: two\n"})
    archlint("check", "--fix")
    assert (links(), mismatches()) == ({"web": "two"}, ["services.web.replicas"])
    result = archlint("gate", "HEAD")
    assert result.code == 0, result.out


def test_a_move_to_a_weaker_workload_blocks(archlint):
    manifest = f"{LIVE}flows: {{buy: {{entry: web}}}}\nservices:\n  web: {{deployed: one}}\n"
    commit({MANIFEST: manifest, "a.yaml": workload("one", replicas=3), "b.yaml": workload("two")})
    Path("a.yaml").unlink()
    write({MANIFEST: manifest.replace("one", "two")})
    assert archlint("gate", "HEAD").code == 1


def test_a_rejected_answer_is_reported_once(archlint):
    write({MANIFEST: DIFFERENT + "services.web.replicas: 6\n"} | DIFFERENT_FILES)
    result = archlint("check", "--fix")
    assert "services.web.replicas" in result.out
    assert "services.web.replicas" not in result.err


def test_fix_names_the_component_of_each_removed_value(archlint):
    write({MANIFEST: f"{LIVE}{WEB}"} | compose("web"))
    assert "web:" in archlint("check", "--fix").err
