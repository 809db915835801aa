"""A live manifest over real deployment files, through the commands."""

import json
import re
from pathlib import Path

import pytest
import yaml
from jsonschema import Draft202012Validator

from archlint.importers import SOURCES
from archlint.manifest import shapes
from archlint.manifest.models.live import FromSpec, SourceName

pytestmark = pytest.mark.tier("ci")

HEAD = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"
LOADED = "services:\n  web:\n    load: {peak: 800/s}\n    capacity: {per_replica: 200/s}\n"
DATABASE = """\
resource "aws_db_instance" "orders" {
  identifier              = "orders"
  engine                  = "postgres"
  instance_class          = "db.t3.large"
  backup_retention_period = 0
}
"""


def workload(name, replicas=2, calls=(), is_public=False):
    env = ", ".join(f'{{name: {to.upper()}_URL, value: "http://{to}:8080"}}' for to in calls)
    return f"""\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers:
        - name: main
          image: example/{name}:1.4.0
          ports: [{{containerPort: 8080}}]
          env: [{env}]
          readinessProbe: {{httpGet: {{path: /ready, port: 8080}}, periodSeconds: 5}}
          livenessProbe: {{httpGet: {{path: /alive, port: 8080}}, periodSeconds: 20}}
---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec:
  type: {"LoadBalancer" if is_public else "ClusterIP"}
  selector: {{app: {name}}}
  ports: [{{port: 8080}}]
"""


def write(files):
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_bytes(text if isinstance(text, bytes) else text.encode())


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    (tmp_path / "repository" / ".git").mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "repository")
    write({"deploy/web.yaml": workload("web", calls=["prices"], is_public=True), "infra/main.tf": DATABASE})
    write({"deploy/prices.yaml": workload("prices", 1)})


@pytest.fixture
def check(archlint):
    def findings(manifest=None, *options):
        write({} if manifest is None else {"archlint.yaml": manifest})
        return json.loads(archlint("check", "--format", "json", *options).out)["findings"]

    return findings


def places(findings, code):
    return [(row["path"], row["file"], row["line"]) for row in findings if row["code"] == code and is_shown(row)]


def is_shown(row):
    return not row.get("suppressed")


def test_from_takes_the_sources_of_the_command_line():
    assert set(shapes.fields(FromSpec)) == {*SOURCES, "auto", "env", "values", "var_files", "charts"}
    assert set(SourceName.__args__) == {*SOURCES, "auto", "none"}


def test_a_law_holds_over_both_sides_and_stands_in_the_file(check):
    assert places(check(HEAD + LOADED), "LAW130") == [("services.web.replicas", "deploy/web.yaml", 5)]
    assert not places(check(None, "--set", "services.web.replicas=9"), "LAW130")


@pytest.mark.parametrize(
    "saved", [lambda text: text.encode("utf-16"), lambda text: "\ufeff" + text.replace("\n", "\r\n")]
)
def test_a_manifest_as_windows_saves_it(check, saved):
    assert places(check(saved(HEAD + LOADED)), "LAW130")


def test_a_finding_on_a_field_of_the_manifest_stands_there(check):
    found = check(HEAD + LOADED + "    replicas: 3\n    misread: [replicas]\n")
    assert places(found, "LAW130") == [("services.web.replicas", "archlint.yaml", 8)]


def test_an_estimate_in_the_manifest_does_not_weaken_a_file(check):
    found = check(HEAD + LOADED + "    replicas: 2\n    origins: {replicas: estimated}\n")
    assert [row["severity"] for row in found if row["code"] == "LAW130"] == ["error"]


def test_deployed_renames_references_flows_and_waivers(archlint, check):
    waiver = "waivers: [{check: LAW120, path: services.rates.replicas, reason: cached, owner: a, until: 2027-01-31}]\n"
    text = HEAD + "services:\n  front: {deployed: web}\n  rates: {deployed: prices}\n"
    assert ("services.rates.replicas", "deploy/prices.yaml", 5) in places(check(text), "LAW120")
    assert "use-front" in archlint("slo").out
    assert "services.rates.replicas" not in [
        path for path, *_ in places(check(text + waiver, "--today", "2026-11-15"), "LAW120")
    ]


@pytest.mark.parametrize(
    "stated",
    [
        "prices: {deployed: none}",
        "web: {misread: ['calls[prices]']}",
        "web: {calls: [{to: prices, required: false}]}",
        "web: {operations: {browse: {share: 100%, calls: [{to: prices, required: false}]}}}",
    ],
)
def test_a_drafted_call_can_be_taken_back(check, stated):
    def stops_users(found):
        return any(row["path"].startswith("services.prices") and row["severity"] != "info" for row in found)

    assert stops_users(check(HEAD, "--select", "LAW120"))
    found = check(f"{HEAD}services:\n  {stated}\n", "--select", "LAW120,MAN")
    assert not stops_users(found)
    assert not [row for row in found if row["code"].startswith("MAN") and row["severity"] != "info"]


def test_probes_merge_by_kind(check):
    def differing(probe):
        return [path for path, *_ in places(check(f"{HEAD}services:\n  web: {{health_check: {probe}}}\n"), "MAN021")]

    assert differing("{kind: liveness, interval: 20s, deep: true}") == []
    assert differing("[{kind: liveness, interval: 5s}]") == ["services.web.health_check[0].interval"]


def test_the_section_of_the_manifest_counts(check):
    found = check(HEAD + "caches:\n  prices: {}\n")
    assert ("caches.prices.nodes", "deploy/prices.yaml", 5) in places(found, "LAW120")


@pytest.mark.parametrize(
    ("stated", "code", "words"),
    [
        ("services:\n  a: {deployed: web}\n  b: {deployed: web}\n", "MAN003", "both match 'web'"),
        ("services:\n  web: {replicas: many}\n", "MAN005", "many"),
        ("defaults: {service: {deployed: elsewhere}}\n", "MAN002", "can't be set in `defaults`"),
    ],
)
def test_a_mistake_is_named(check, stated, code, words):
    (found,) = check(HEAD + stated)
    assert (found["code"], found["file"]) == (code, "archlint.yaml")
    assert words in found["message"]


def test_deployed_needs_from(check):
    (found,) = check("archlint: 1\nsystem: {name: shop}\nservices:\n  web: {deployed: elsewhere}\n")
    assert (found["code"], found["message"]) == ("MAN002", "`deployed` requires `from`")


@pytest.mark.parametrize("command", ["check", "headroom", "baseline write"])
@pytest.mark.parametrize(
    ("sources", "words"),
    [
        ("{kubernetes: deploy, helm: chart}", "`chart` in `from` does not exist"),
        ("{kubernetes: [deploy, ../neighbour]}", "`../neighbour` in `from` is outside"),
        ("{kubernetes: [deploy, link]}", "`link` in `from` is a symlink that points outside"),
        ("{values: .git/config}", "which is reserved for git"),
        ("{kubernetes: deploy, terraform: empty}", "`empty` in `from` contains no files for the `terraform` source"),
        ("{terraform: empty}", "`empty` in `from` contains no files"),
        ("{kubernetes: deploy, terraform: []}", "has no paths"),
        ("{auto: empty}", "no deployment files were read"),
    ],
)
def test_half_a_system_never_passes(archlint, command, sources, words):
    write({"../neighbour/secret.yaml": workload("secret"), "empty/README": "", ".git/config": ""})
    Path("link").symlink_to("../neighbour")
    write({"archlint.yaml": HEAD.replace("auto", sources)})
    result = archlint(*command.split(), *(["--exit-zero"] if command == "check" else []))
    said = " ".join((result.out + result.err).split())
    assert result.code == 2
    assert command.startswith("baseline") or words in said
    assert "secret" not in said


def test_a_broken_file_fails_the_run_and_keeps_all_ignores(archlint):
    text = HEAD + "services:\n  web: {}  # archlint: ignore[OPS010] of the broken file\n"
    write({"archlint.yaml": text, "deploy/jobs.yaml": "apiVersion: v1\nkind: [\n"})
    result = archlint("check", "--fix", "--select", "MAN,OPS010", "--fail-on", "never")
    assert (result.code, Path("archlint.yaml").read_text()) == (1, text)
    assert "deploy/jobs.yaml" in result.err


@pytest.mark.parametrize(
    ("file", "line"),
    [
        ("archlint.yaml", "  web:"),
        ("archlint.yaml", "    replicas: 2"),
        ("deploy/web.yaml", "  replicas: 2"),
        ("deploy/web.yaml", "metadata: {name: web}"),
    ],
)
def test_an_ignore_works_on_either_side(check, file, line):
    write({"archlint.yaml": HEAD + LOADED + "    replicas: 2\n"})
    write({file: Path(file).read_text().replace(f"{line}\n", f"{line}  # archlint: ignore[LAW130] we queue\n", 1)})
    found = check(None, "--fix")
    assert [is_shown(row) for row in found if row["code"] == "LAW130"] == [False]
    assert not places(found, "MAN014")


def test_live_and_plain_manifests_share_a_workspace(check):
    plain = "archlint: 1\nsystem: {name: reports}\nservices:\n  nightly: {calls: [shop/prices]}\ncaches:\n  spare: {}\n"
    write({"reports/archlint.yaml": plain})
    write({"billing/archlint.yaml": HEAD.replace("shop", "billing"), "billing/k8s.yaml": workload("invoices", 1)})
    found = check(HEAD)
    assert not places(found, "MAN004")
    assert [path for path, *_ in places(found, "MAN010")] == ["caches.spare"]
    assert [path for path, *_ in places(found, "LAW120") if "invoices" in path] == ["services.invoices.replicas"]
    assert not places(check(HEAD + "servces: {}\n"), "MAN004")  # a mistake in one is none of its callers


def test_a_large_workspace_never_gets_a_stale_result(check, monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    write({"large.archlint.yaml": "archlint: 1\nsystem: {name: large}\n" + "# room\n" * 10_000})
    assert places(check(HEAD + LOADED), "LAW130")
    write({"deploy/web.yaml": workload("web", 9, is_public=True)})
    assert not places(check(), "LAW130")


@pytest.mark.parametrize(
    "command", ["impact --of prices", "slo", "headroom", "cost", "graph", "report", "runbook", "obligations"]
)
def test_each_answer_is_of_the_joined_system_or_of_the_files_alone(archlint, command):
    alone = archlint(*command.split(), "--from", "auto", "--objective", "99.9%")
    write({"archlint.yaml": HEAD + LOADED.replace("web:", "front:\n    deployed: web")})
    joined = archlint(*command.split())
    assert (alone.code, joined.code) == (0, 0)
    assert "front" in joined.out
    assert "front" not in re.findall(r"\w+", alone.out)
    assert "archlint.yaml" not in alone.out


def test_init_asks_first_for_the_peak_and_its_answers_lead_to_a_limit(archlint, check):
    assert archlint("init", "--live", "--env", "production").code == 0
    text = Path("archlint.yaml").read_text()
    assert len(text.splitlines()) <= 40
    assert re.findall(r"# (\d)\. ", text) == ["1", "2", "3", "4", "5"]
    assert yaml.safe_load(text)["from"] == {"env": "production"}
    assert not [row for row in check() if row["code"].startswith("MAN") and row["severity"] != "info"]
    write({"archlint.yaml": re.sub(r"(?m)^( +)# (?!\d)", r"\1", text)})
    wall = json.loads(archlint("headroom", "--format", "json").out)["walls"][0]
    assert (wall["component"], wall["at"]) == ("web", 2)  # 2 x 100/s against 100/s


def test_plain_init_keeps_the_ignores_of_the_files(archlint, check):
    write({"infra/main.tf": DATABASE.replace("= 0", "= 0 # archlint: ignore[OPS010] rebuilt each night")})
    assert "--live" in archlint("init").err
    assert [row["suppressed"]["reason"] for row in check() if row["code"] == "OPS010"] == ["rebuilt each night"]


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_fix_takes_the_copies_from_a_full_manifest_and_changes_no_finding(archlint, check, newline):
    archlint("init", "--name", "shop")
    text = Path("archlint.yaml").read_text().replace("archlint: 1\n", "archlint: 1\nfrom: auto\n")
    text = re.sub(r"(?m)^(  web:.*\n)", r"\1    # from the load test\n    load: {peak: 800/s}\n", text)
    write({"deploy/prices.yaml": workload("prices", 3)})
    before = check(text.replace("\n", newline), "--ignore", "MAN014")
    after = check(None, "--fix")
    assert sorted((row["path"], row["summary"]) for row in after) == sorted(
        (row["path"], row["summary"]) for row in before
    )
    text = Path("archlint.yaml").read_text()
    left = {"prices": {"replicas": 1}, "web": {"load": {"peak": "800/s"}}}
    assert yaml.safe_load(text) == {"archlint": 1, "from": "auto", "system": {"name": "shop"}, "services": left}
    assert "# from the load test" in text
    assert archlint("check", "--diff").code == 0


def test_fix_removes_typed_copies_and_knows_the_drafted_names(check):
    web = "services:\n  web: {replicas: 2, calls: [{to: prices, timeout: 1s}, ordres]}\n"
    check(HEAD + web + "  prices: {replicas: 1, tier: critical, origins: {replicas: read a:1}}\n", "--fix")
    fixed = web.replace("ordres", "orders").replace("replicas: 2, ", "")
    assert Path("archlint.yaml").read_text() == HEAD + fixed + "  prices: {tier: critical}\n"


def test_fix_keeps_a_copy_that_has_a_comment_of_a_person(check):
    copy = "    replicas: 1{}\n    tier: critical\n    origins: {{replicas: read a:1}}\n"
    commented = HEAD + "services:\n  prices:\n" + copy.format("  # the licence allows one")
    check(commented, "--fix")
    assert Path("archlint.yaml").read_text() == commented
    check(HEAD + "services:\n  prices:\n" + copy.format(""), "--fix")
    assert Path("archlint.yaml").read_text() == HEAD + "services:\n  prices:\n    tier: critical\n"


def drift(archlint, *against):
    result = archlint("drift", "archlint.yaml", "--format", "json", "--against", *against)
    return [(row["kind"], row["path"]) for row in json.loads(result.out)["drift"]]


def test_drift_names_what_the_files_no_longer_state(archlint):
    archlint("init")
    write({"archlint.yaml": Path("archlint.yaml").read_text().replace("{to: prices", "{to: prices, timeout: 1s")})
    assert drift(archlint, "auto", ".") == []
    write({"infra/main.tf": re.sub(r".*instance_class.*\n", "", DATABASE)})
    assert drift(archlint, "auto", ".") == [("only-in-manifest", "datastores.orders.settings.instance_class")]


def test_drift_of_a_live_manifest(archlint):
    stated = "services:\n  front: {deployed: web, replicas: 8, calls: [orders], deploy: {drain: 45s}}\n"
    write({"archlint.yaml": HEAD + stated + "  mail: {deployed: elsewhere}\n"})
    assert drift(archlint, "auto", ".") == [("differs", "services.front.replicas")]
    write({"../running.yaml": workload("web", 2, ["prices"]) + "---\n" + workload("prices", 4)})
    assert ("differs", "services.prices.replicas") in drift(archlint, "kubernetes", "../running.yaml")
    assert "mail" not in str(drift(archlint, "kubernetes", "../running.yaml"))


def test_import_adds_only_what_the_joined_system_lacks(archlint):
    stated = HEAD + "services:\n  front: {deployed: web}  # mine\n"
    write({"archlint.yaml": stated})
    assert archlint("import", "auto", ".", "--into", "archlint.yaml").out == ""
    write({"../more.yaml": workload("web", 7, ["prices", "tips"]) + "---\n" + workload("tips", 3)})
    assert archlint("import", "kubernetes", "../more.yaml", "--into", "archlint.yaml", "--write").code == 0
    services = yaml.safe_load(Path("archlint.yaml").read_text())["services"]
    assert (set(services), services["tips"]["replicas"]) == ({"front", "tips"}, 3)
    assert (set(services["front"]), services["front"]["calls"][0]["to"]) == ({"deployed", "calls", "origins"}, "tips")


def test_headroom_looks_further_where_ten_times_the_load_fills_nothing(archlint):
    write({"archlint.yaml": HEAD + LOADED.replace("800/s", "16/s")})
    assert re.search(r"web capacity +25x", archlint("headroom").out)  # 2 x 200/s against 16/s


def test_check_from_says_that_it_leaves_the_manifest_out(archlint):
    assert "archlint.yaml" not in archlint("check", "--from", "auto", ".").err
    write({"archlint.yaml": HEAD + LOADED})
    result = archlint("check", "--from", "auto", ".", "--format", "concise")
    assert "LAW130" not in result.out
    assert "--from ignores archlint.yaml" in result.err


def test_a_baseline_holds_when_the_manifest_first_names_a_component(archlint, check):
    write({"archlint.yaml": HEAD.replace("auto", "{charts: vendor}"), "vendor/README": ""})
    assert archlint("baseline", "write").code == 0
    found = check(HEAD + "datastores:\n  main: {deployed: orders}\n", "--baseline", ".archlint-baseline.json")
    assert [is_shown(row) for row in found if row["code"] == "OPS010"] == [False]


@pytest.mark.parametrize(
    ("old", "new", "is_valid"),
    [
        ("", "", True),
        ("auto", "{helm: [a, b], env: eu}", True),
        ("auto", "{terrafrom: a}", False),
        ("auto", "all", False),
    ],
)
def test_the_json_schema_takes_a_live_manifest_alone(archlint, old, new, is_valid):
    text = HEAD.replace(old, new) + "services:\n  front: {deployed: web, misread: [replicas], calls: [orders]}\n"
    assert Draft202012Validator(json.loads(archlint("schema").out)).is_valid(yaml.safe_load(text)) == is_valid


def test_drift_reads_the_files_of_a_live_manifest_once(archlint, monkeypatch):
    from archlint.importers import importing

    imports = []
    original = importing._import
    monkeypatch.setattr(importing, "_import", lambda *given: imports.append(1) or original(*given))
    write({"archlint.yaml": HEAD + "services:\n  web: {replicas: 8}\n"})
    assert (drift(archlint, "auto", "."), len(imports)) == ([("differs", "services.web.replicas")], 1)
