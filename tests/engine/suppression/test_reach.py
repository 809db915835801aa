"""A baseline accepts a risk in one project and one production, and changes only what a run has judged."""

import json
import random
import shutil
from pathlib import Path

import pytest

from tests.support.gate.repository import below, edit, write
from tests.support.gate.shop import CHART, DATABASE, SOUND
from tests.support.manifests import LIVE, PLAIN

pytestmark = pytest.mark.tier("ci")

FILE = ".archlint-baseline.json"
SELECT = ("--select", "OPS010,LAW120")
OBJECTIVE = ("--objective", "99.9%")
SINGLE = "replicaCount: 1\n"
REGIONS = CHART | {"chart/values-prod-eu.yaml": SINGLE, "chart/values-prod-us.yaml": SINGLE}
CALL = 'module "catalog" {\n  source = "git::https://example.org/catalog.git?ref=v3"\n}\n'
RECORD = {
    "Key": "catalog",
    "Source": "git::https://example.org/catalog.git?ref=v3",
    "Dir": ".terraform/modules/catalog",
}
DOWNLOADED = {
    ".terraform/modules/modules.json": json.dumps({"Modules": [RECORD]}),
    ".terraform/modules/catalog/main.tf": DATABASE.replace("orders", "catalog"),
}


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    (tmp_path / "shop/.git").mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "shop")


def files_of(*paths):
    return ("--from", "auto", *paths, *OBJECTIVE)


def findings(archlint, *arguments):
    result = archlint("check", *SELECT, "--baseline", FILE, "--format", "json", *arguments)
    assert result.out, result.err
    return json.loads(result.out)["findings"]


def reasons(archlint, *arguments):
    """The reason for which each finding is hidden, or None."""
    return [finding["suppressed"] and finding["suppressed"]["reason"] for finding in findings(archlint, *arguments)]


def baseline(archlint, action, *arguments):
    result = archlint("baseline", action, *SELECT, *arguments)
    assert result.code == 0, result.err
    return result.out


OVERLAYS = {
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": Path(__file__).with_name("old_baselines").joinpath("repository/mail/web.yaml").read_text("utf-8"),
    **{f"overlays/{name}/kustomization.yaml": "resources: [../../base]\n" for name in ("prod", "staging")},
}
TWO_PLACES = {
    "productions": (REGIONS, files_of(".", "--env", "prod-us"), files_of(".")),
    "live productions": (REGIONS | {"archlint.yaml": LIVE}, (), ("--env", "prod-us")),
    "a stage": (
        CHART | {"chart/values.yaml": f"image: web:1\n{SINGLE}", "chart/values-staging.yaml": SINGLE},
        files_of(".", "--env", "staging"),
        files_of("."),
    ),
    "chosen values": (
        CHART | {"oslo.yaml": SINGLE, "bern.yaml": SINGLE},
        files_of("chart", "--values", "oslo.yaml"),
        files_of("chart", "--values", "bern.yaml"),
    ),
    "roots": (
        {"envs/prod-eu/main.tf": DATABASE, "envs/prod-us/main.tf": DATABASE},
        files_of("envs/prod-us"),
        files_of("."),
    ),
    "folders of one name": (
        below("a/infra", REGIONS) | below("b/infra", REGIONS),
        files_of("a/infra"),
        files_of("b/infra"),
    ),
    "an overlay by its folder": (OVERLAYS, files_of("."), files_of("overlays/staging")),
    "systems of one name": ({"a/archlint.yaml": PLAIN, "b/archlint.yaml": PLAIN}, ("a",), ("b",)),
    "manifests in one folder": (
        {"eu.archlint.yaml": PLAIN, "us.archlint.yaml": PLAIN},
        ("eu.archlint.yaml",),
        ("us.archlint.yaml",),
    ),
    "a manifest and --from": ({"main.tf": DATABASE, "archlint.yaml": PLAIN}, (), files_of(".")),
}


@pytest.mark.parametrize(("files", "here", "there"), TWO_PLACES.values(), ids=TWO_PLACES)
def test_two_places_keep_their_own_decisions(archlint, files, here, there):
    write(files)
    baseline(archlint, "write", *here, "--reason", "here")
    assert reasons(archlint, *there) == [None]
    assert "\nkept 1 " in baseline(archlint, "prune", *there)
    assert "\nkept 1 " in baseline(archlint, "write", *there, "--reason", "there")
    assert "nothing changed" in baseline(archlint, "write", *here)
    assert (reasons(archlint, *here), reasons(archlint, *there)) == (["here"], ["there"])


ONE_PLACE = {
    "first": (REGIONS, files_of("."), files_of(".", "--env", "prod-eu")),
    "spelling": (REGIONS, files_of(".", "--env", "prod-us"), files_of(".", "--env", "us")),
    "values": (REGIONS, files_of(".", "--env", "prod-us"), files_of(".", "--values", "chart/values-prod-us.yaml")),
    "folder": (
        {"envs/prod-eu/main.tf": SOUND, "envs/prod-us/main.tf": DATABASE},
        files_of("envs/prod-us"),
        files_of(".", "--env", "prod-us"),
    ),
    "overlay": (OVERLAYS, files_of("."), files_of("overlays/prod")),
    "part": (below("k8s", REGIONS), files_of("k8s"), files_of(".")),
}


@pytest.mark.parametrize(("files", "first", "second"), ONE_PLACE.values(), ids=ONE_PLACE)
def test_a_place_is_the_same_however_it_is_chosen(archlint, files, first, second):
    write(files)
    for writing, reading in ((first, second), (second, first)):
        Path(FILE).unlink(missing_ok=True)
        baseline(archlint, "write", *writing, "--reason", "known")
        assert reasons(archlint, *reading) == ["known"]


def test_a_project_is_the_same_from_any_folder(archlint, monkeypatch):
    write(below("a/infra", REGIONS) | below("b/infra", REGIONS))
    baseline(archlint, "write", *files_of("a/infra"), "--reason", "known")
    for folder, expected in (("a", "known"), ("../b", None)):
        monkeypatch.chdir(folder)
        assert reasons(archlint, *files_of("infra"), "--baseline", f"../{FILE}") == [expected]


def test_the_first_production_takes_over_from_the_only_one(archlint):
    write(CHART | {"chart/values.yaml": f"image: web:1\n{SINGLE}"})
    baseline(archlint, "write", *files_of("."), "--reason", "known")
    write({"chart/values-prod-eu.yaml": "image: web:2\n", "chart/values-prod-us.yaml": "image: web:2\n"})
    assert (reasons(archlint, *files_of(".")), reasons(archlint, *files_of(".", "--env", "prod-us"))) == (
        ["known"],
        [None],
    )


def test_a_deleted_production_leaves_nothing_to_the_other(archlint):
    write(REGIONS)
    baseline(archlint, "write", *files_of("."), "--reason", "known")
    Path("chart/values-prod-eu.yaml").unlink()
    assert reasons(archlint, *files_of(".")) == [None]
    assert "1 removed" in baseline(archlint, "prune", *files_of("."))


def test_a_manifest_keeps_its_entries_when_it_moves(archlint):
    write({"a/archlint.yaml": PLAIN})
    baseline(archlint, "write", "--reason", "known")
    Path("a").rename("b")
    assert reasons(archlint, "b") == ["known"]
    assert "1 changed; 1 entry\n" in baseline(archlint, "write")


def test_a_project_keeps_its_entries_when_it_moves_with_its_baseline(archlint, monkeypatch):
    write(below("a", REGIONS))
    baseline(archlint, "write", *files_of("a"), "--baseline", f"a/{FILE}", "--reason", "known")
    monkeypatch.chdir(Path("a").rename("b"))
    assert reasons(archlint, *files_of("chart")) == ["known"]


def test_a_project_is_gone_when_it_is_deleted_and_not_when_it_is_not_checked_out(archlint):
    write(
        {
            "a/main.tf": DATABASE,
            "b/main.tf": SOUND.replace("orders", "users"),
            ".gitmodules": '[submodule "a"]\n\tpath = a\n',
        }
    )
    baseline(archlint, "write", *files_of("a"))
    shutil.rmtree("a")
    assert "kept 1 from a project that wasn't checked: a\n" in baseline(archlint, "prune", *files_of("."))
    Path(".gitmodules").unlink()
    assert "1 removed" in baseline(archlint, "prune", *files_of("."))


def test_next_to_a_missing_module_only_what_was_read_is_gone(archlint):
    write({"main.tf": DATABASE + CALL} | DOWNLOADED)
    baseline(archlint, "write", *files_of("."))
    shutil.rmtree(".terraform")
    edit("main.tf", "= 0", "= 7")
    assert baseline(archlint, "prune", *files_of(".")).endswith(
        "1 removed; 1 entry, 1 of them not checked in this run\nkept 1 whose files were not all read: main.tf\n"
    )


@pytest.mark.parametrize(
    ("configuration", "options"),
    [
        ("", ("--exclude", "orders.tf")),
        ('exclude = ["orders.tf"]', ()),
        ('per-file-ignores = {"orders.tf" = ["OPS010"]}', ()),
        ('roles = {"shop" = "unused"}', ()),
        ("", ("--ignore", "OPS010")),
    ],
)
def test_what_is_left_out_is_not_gone(archlint, configuration, options):
    write({"shop/orders.tf": DATABASE, "mail/users.tf": SOUND.replace("orders", "users")})
    baseline(archlint, "write", *files_of("."), "--reason", "known")
    before = Path(FILE).read_text()
    write({"archlint.toml": f'select = ["OPS010"]\n{configuration}'})
    for action in ("prune", "write"):
        assert "\nkept 1 " in archlint("baseline", action, *files_of("."), *options).out
    assert Path(FILE).read_text() == before


@pytest.mark.parametrize("text", [None, "", "# moved to another account\n", SOUND])
def test_a_finding_is_gone_with_its_cause(archlint, text):
    write({"orders.tf": DATABASE, "users.tf": SOUND.replace("orders", "users")})
    baseline(archlint, "write", *files_of("."))
    Path("orders.tf").unlink()
    write({} if text is None else {"orders.tf": text})
    assert "1 removed; 0 entries" in baseline(archlint, "prune", *files_of("."))


def test_a_run_without_the_objective_changes_no_entry_that_had_one(archlint):
    write(REGIONS)
    archlint("baseline", "write", *files_of("."), "--reason", "known")
    before = Path(FILE).read_text()
    for action in ("prune", "write"):
        assert archlint("baseline", action, "--from", "auto", ".").code == 0
    assert Path(FILE).read_text() == before


PROJECTS = ("billing/infra", "search/infra")
PRODUCTIONS = ("prod-eu", "prod-us")
RISKS = {"web": "LAW120", "orders": "OPS010", "catalog": "OPS010"}


class Monorepo:
    """Two projects with two productions each, which all have the same names. It knows its risks without archlint.

    `web` is in a chart that both productions share, `orders` in a root module, and `catalog` in a downloaded module.
    """

    def __init__(self):
        self.risks = {(project, name, thing) for project in PROJECTS for name in PRODUCTIONS for thing in RISKS}
        self.accepted = {}

    def save(self, project, production, is_downloaded):
        has = {thing for *place, thing in self.risks if place == [project, production]}
        root = f"{project}/envs/{production}"
        write(below(project, CHART))
        write({f"{project}/chart/values-{production}.yaml": f"replicaCount: {1 if 'web' in has else 3}\n"})
        write({f"{root}/main.tf": (DATABASE if "orders" in has else SOUND) + CALL})
        shutil.rmtree(f"{root}/.terraform", ignore_errors=True)
        if is_downloaded:
            module = (DATABASE if "catalog" in has else SOUND).replace("orders", "catalog")
            write(below(root, DOWNLOADED | {".terraform/modules/catalog/main.tf": module}))


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("seed", range(6))
def test_no_reason_is_lost_and_nothing_is_hidden_that_nobody_accepted(archlint, seed):
    chance = random.Random(seed)
    repository = Monorepo()
    places = [(project, production) for project in PROJECTS for production in PRODUCTIONS]
    for place in places:
        repository.save(*place, is_downloaded=True)
    write({FILE: '{"version": 1, "findings": []}'})

    def arguments(project, production):
        is_implied = production == PRODUCTIONS[0] and chance.random() < 0.5
        return files_of(project) if is_implied else files_of(project, "--env", production)

    def assert_check(place, options, read):
        shown = {
            own["component"]: own["suppressed"] and own["suppressed"]["reason"]
            for own in findings(archlint, *arguments(*place), *options)
            if own["code"] == RISKS.get(own["component"])
        }
        existing = [thing for thing in read if (*place, thing) in repository.risks]
        assert shown == {thing: repository.accepted.get((*place, thing)) for thing in existing}

    for step in range(14):
        place = chance.choice(places)
        repository.risks ^= {(*place, thing) for thing in RISKS if chance.random() < 0.2}
        unread, options = chance.choice(
            [((), ()), (("catalog",), ()), (("web",), ("--exclude", "chart")), (("web",), ("--ignore", "LAW120"))]
        )
        repository.save(*place, is_downloaded="catalog" not in unread)
        read = [thing for thing in RISKS if thing not in unread]
        action = chance.choice(["write", "write", "prune", "check"])
        if action == "check":
            assert_check(place, options, read)
            continue
        reason = ("--reason", f"step {step}") if action == "write" else ()
        baseline(archlint, action, *arguments(*place), *options, *reason)
        # The single replica has an exposure, which may rest on what was not read.
        judged = [thing for thing in read if thing != "web" or not unread]
        for thing in read:
            if (*place, thing) in repository.risks and reason:
                repository.accepted.setdefault((*place, thing), reason[1])
            elif (*place, thing) not in repository.risks and thing in judged:
                repository.accepted.pop((*place, thing), None)
    for place in places:
        repository.risks |= {(*place, thing) for thing in RISKS}
        repository.save(*place, is_downloaded=True)
        assert_check(place, (), RISKS)


CALLER = """\
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, peak: 2300/s}}
services: {web: {replicas: 3, calls: [{to: billing/ledger, timeout: 1s}]}}
"""
PROVIDER = """\
archlint: 1
system: {name: billing}
services: {ledger: {replicas: 6, capacity: {per_replica: 200/s}}}
datastores: {db: {technology: postgresql, nodes: 2, backup: none}}
"""
BETWEEN_TEAMS = ("--select", "LAW130")


def test_a_system_that_is_only_read_keeps_its_entries(archlint):
    write({"shop/archlint.yaml": CALLER, "billing/archlint.yaml": PROVIDER})
    baseline(archlint, "write", "billing", "--reason", "known")
    assert "kept 1 from a project that wasn't checked: billing" in baseline(archlint, "prune", "shop")


def test_what_an_own_call_does_to_another_team_is_an_own_entry(archlint):
    write({"archlint.yaml": CALLER, "archlint.toml": 'others = ["../company"]', "../company/archlint.yaml": PROVIDER})
    write({"../company/archlint.toml": "this is not read"})
    baseline(archlint, "write", *BETWEEN_TEAMS, "--reason", "they scale up in May")
    assert reasons(archlint, *BETWEEN_TEAMS) == ["they scale up in May"]
    Path("../company/archlint.yaml").unlink()
    assert "kept 1 " in baseline(archlint, "prune", *BETWEEN_TEAMS)


def test_an_export_has_the_waivers_of_its_production(archlint):
    waiver = "  - {check: LAW120, owner: ann, until: 2099-01-31, reason: for %s, productions: [%s]}\n"
    write(REGIONS | {"archlint.yaml": f"{LIVE}waivers:\n" + "".join(waiver % (own, own) for own in PRODUCTIONS)})
    exported = archlint("export").out
    assert [word in exported for word in ("for prod-eu", "for prod-us", "productions")] == [True, False, False]
