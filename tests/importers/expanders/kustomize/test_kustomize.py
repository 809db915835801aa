"""Overlays, against what the real `kustomize build` gave for them, and what it cannot build offline."""

from pathlib import Path

import pytest
import yaml

from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.kustomize import building, layers
from archlint.importers.expanders.kustomize.resources import matches_pattern
from archlint.importers.selection.files import Files
from archlint.importers.selection.record import Inventory
from archlint.importers.selection.repository import Repository
from tests.support.deployments.helm_charts import write

FIXTURE = Path(__file__).parents[4] / "fixtures/imports/kustomize"
FILES = {path.relative_to(FIXTURE).as_posix(): path.read_text() for path in FIXTURE.rglob("*") if path.is_file()}
REMOTE = "resources: [https://example.invalid/install.yaml]\n"


def deployment(name, replicas=1):
    return f"""\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: {replicas}
  template: {{spec: {{containers: [{{name: main, image: example/{name}}}]}}}}
"""


def counts(imported):
    return {name: spec.get("replicas") for name, spec in imported.finished.data.get("services", {}).items()}


def entries(imported, role):
    return [(entry.path, entry.form) for entry in imported.inventory.entries if entry.role == role]


@pytest.mark.parametrize("overlay", ["production", "staging"])
def test_each_object_is_that_of_the_real_program(overlay):
    repository = Repository(str(FIXTURE), Files(), Inventory())
    build = Workspace(repository).builder.build(f"{repository.folder}/overlays/{overlay}".lstrip("/"))
    recorded = yaml.safe_load_all(FILES[f"{overlay}.recorded"])
    built = {(resource.kind, resource.name): resource.part.value for resource in build.resources}
    assert built == {(value["kind"], value["metadata"]["name"]): value for value in recorded}
    assert not build.gaps


@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_production_is_drafted_with_the_places_that_a_person_would_change(searched, end):
    imported = searched({name: text.replace("\n", end) for name, text in FILES.items()})
    assert counts(imported) == {"eu-shop": 4}
    assert [call["to"] for call in imported.finished.data["services"]["eu-shop"]["calls"]] == ["eu-store"]
    assert "replicas: 4  # from overlays/production/kustomization.yaml:8" in imported.text()
    assert "overlays/production/shop.yaml:13" in imported.text()
    assert entries(imported, "other-environment") == [("overlays/staging", "kustomization")]


def test_another_environment_can_be_chosen(searched):
    assert counts(searched(FILES, "kustomize", environment="staging")) == {"shop-next": 2}


def test_what_a_remote_base_leaves_out_is_unknown(searched):
    patch = "patches:\n- patch: |\n    {apiVersion: apps/v1, kind: Deployment, metadata: {name: b}, spec: {template:\n"
    patch += "      {spec: {containers: [{name: b, resources: {limits: {cpu: 1}}}]}}}}\n"
    imported = searched({"kustomization.yaml": REMOTE + "replicas: [{name: a, count: 3}]\n" + patch})
    assert imported.finished.data["services"] == {"a": {"replicas": 3}, "b": {}}
    assert entries(imported, "unread") == [("kustomization.yaml", "remote base")]


def test_a_base_that_production_does_not_use_is_set_aside(searched):
    files = {f"base/{name}/kustomization.yaml": "resources: [all.yaml]" for name in ("shop", "old")}
    files |= {f"base/{name}/all.yaml": deployment(name) for name in ("shop", "old")}
    imported = searched(
        files | {"prod/kustomization.yaml": "resources: [../base/shop]", "prod/off.yaml": deployment("off")}
    )
    assert counts(imported) == {"shop": 1}
    assert [path for path, _ in entries(imported, "unused")] == ["base/old", "prod/off.yaml"]


@pytest.mark.parametrize(
    "other",
    [
        {"staging/kustomization.yaml": "resources: [../prod]\nreplicas: [{name: shop, count: 1}]"},
        {
            "staging/kustomization.yaml": "resources: [../base]\nnamePrefix: s-",
            "kustomization.yaml": "resources: [prod, staging]",
        },
        {"prod-us/kustomization.yaml": "resources: [../base]\nreplicas: [{name: shop, count: 9}]"},
    ],
    ids=["production as a base", "one list of all", "a second cluster"],
)
def test_environments_and_clusters_do_not_melt(searched, other):
    files = {"base/kustomization.yaml": "resources: [all.yaml]", "base/all.yaml": deployment("shop")}
    files["prod/kustomization.yaml"] = "resources: [../base]\nreplicas: [{name: shop, count: 5}]"
    assert counts(searched(files | other)) == {"shop": 5}


def test_without_an_overlay_of_production_the_base_is_read(searched):
    files = {"app/kustomization.yaml": "resources: [all.yaml]", "app/all.yaml": deployment("shop", 3)}
    files["dev/kustomization.yaml"] = "resources: [../app]\nreplicas: [{name: shop, count: 1}]"
    assert counts(searched(files)) == {"shop": 3}


def test_a_cycle_ends(searched):
    files = {"a/kustomization.yaml": "resources: [all.yaml, ../b]", "b/kustomization.yaml": "resources: [../a]"}
    imported = searched(files | {"a/all.yaml": deployment("shop")})
    assert counts(imported) == {"shop": 1}
    assert entries(imported, "unread") == [("a/kustomization.yaml", "kustomization")]


@pytest.mark.parametrize("key", ["resources", "components"])
def test_a_build_that_doubles_at_each_level_ends(searched, monkeypatch, key):
    monkeypatch.setattr(building, "MAX_WORK", 20_000)
    files = {f"l{at}/kustomization.yaml": f"{key}: [../l{at + 1}, ../l{at + 1}]" for at in range(30)}
    imported = searched(files | {"l30/kustomization.yaml": "resources: [all.yaml]", "l30/all.yaml": deployment("shop")})
    assert "its build is too large" in {entry.reason for entry in imported.inventory.entries}


def test_each_object_of_a_very_large_build_counts_in_each_layer(searched, monkeypatch):
    monkeypatch.setattr(layers, "_USUAL_OBJECTS", 4)
    monkeypatch.setattr(building, "MAX_WORK", 10_000)
    files = {"l0/kustomization.yaml": "resources: [all.yaml]", "l0/all.yaml": deployment("shop")}
    for level in range(1, 8):  # 128 objects: the entries alone take about 3,300 steps
        files |= {
            f"l{level}{side}/kustomization.yaml": f"{{namePrefix: {side}, resources: [../l{level - 1}]}}"
            for side in "ab"
        }
        files[f"l{level}/kustomization.yaml"] = f"resources: [../l{level}a, ../l{level}b]"
    assert "its build is too large" in {entry.reason for entry in searched(files).inventory.entries}


def test_a_patch_that_doubles_an_object_ends(searched):
    copies = "".join(f"  - {{op: copy, from: /spec, path: /spec/k{at}}}\n" for at in range(60))
    files = {"kustomization.yaml": "resources: [all.yaml]\npatches: [{path: p.yaml, target: {kind: Deployment}}]"}
    assert counts(searched(files | {"all.yaml": deployment("shop"), "p.yaml": copies})) == {"shop": 1}


def test_nothing_outside_the_repository_is_read_and_no_plug_in_runs(searched, tmp_path):
    (tmp_path.parent / "outside.yaml").write_text(deployment("outside"))
    plug_in = "apiVersion: example.org/v1\nkind: Script\nmetadata:\n  name: a\n  annotations:\n"
    plug_in += "    config.kubernetes.io/function: '{exec: {path: ./run.sh}}'\n"
    text = f"resources: [../outside.yaml, {tmp_path.parent}/outside.yaml, all.yaml]\ngenerators: [run.yaml]"
    imported = searched({"kustomization.yaml": text, "all.yaml": deployment("shop"), "run.yaml": plug_in})
    assert counts(imported) == {"shop": 1}
    assert {form for _, form in entries(imported, "unread")} == {"kustomization", "Kustomize plug-in"}


@pytest.mark.parametrize(
    ("pattern", "name", "expected"),
    [("shop", "shop-web", False), ("shop.*", "shop-web", True), ("(a|b)-web", "b-web", True), ("a|b", "ab", False),
     ("^shop(-web)?$", "shop", True), ("(a+)+$", "a" * 60 + "!", False)],
)  # fmt: skip
def test_targets_take_the_usual_regular_expressions(pattern, name, expected):
    assert matches_pattern(pattern, name) == expected


def built(tmp_path, files):
    write(tmp_path, {"all.yaml": deployment("shop"), **files})
    return Workspace(Repository(str(tmp_path), Files(), Inventory())).builder.build("")


SERVICE = "apiVersion: v1\nkind: Service\nmetadata: {name: db}\n"
ROUTE = """apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: way}
spec: {rules: [{backendRefs: [{name: db}]}]}
"""
RENAME = "patches: [{target: {kind: Deployment}, options: {%s}, patch: '{kind: StatefulSet, metadata: {name: cart}}'}]"
PREFIX = (
    "apiVersion: builtin\nkind: PrefixTransformer\nmetadata: {name: x}\nprefix: a-\nfieldSpecs: [{path: metadata/name}]"
)
LOCAL = "commonAnnotations: {config.kubernetes.io/local-config: 'true'}"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("NAMEPREFIX: a-\nReplicas: [{Name: shop, COUNT: 3}]", [("Deployment", "a-shop", 3)]),
        (RENAME % "", [("Deployment", "shop", 1)]),
        (RENAME % "allowNameChange: true", [("Deployment", "cart", 1)]),
        (RENAME % "allowKindChange: true", [("StatefulSet", "shop", 1)]),
        ("patches: [{target: {name: 's\\w{3}'}, patch: '[{op: add, path: /spec/replicas, value: 2}]'}]",
         [("Deployment", "shop", 2)]),
        ("transformers: [prefix.yaml]", [("Deployment", "a-shop", 1)]),
        (LOCAL, []),
    ],
)  # fmt: skip
def test_keys_and_options_do_what_they_do_in_kustomize(tmp_path, text, expected):
    build = built(tmp_path, {"kustomization.yaml": f"resources: [all.yaml]\n{text}", "prefix.yaml": PREFIX})
    assert [(own.kind, own.name, own.part["spec"]["replicas"].value) for own in build.resources] == expected
    assert not build.gaps


@pytest.mark.parametrize(
    ("operation", "expected"),
    [
        ("op: replace, value: x", ["a", "x", "c"]),
        ("op: add, value: x", ["a", "x", "b", "c"]),
        ("op: remove", ["a", "c"]),
    ],
)
def test_a_json_patch_edits_a_list_item_as_rfc_6902_specifies(tmp_path, operation, expected):
    patch = f"[{{{operation}, path: /spec/template/spec/containers/0/args/1}}]"
    files = {
        "all.yaml": deployment("shop").replace("name: main,", "name: main, args: [a, b, c],"),
        "kustomization.yaml": f"resources: [all.yaml]\npatches: [{{target: {{name: shop}}, patch: '{patch}'}}]",
    }
    (shop,) = built(tmp_path, files).resources
    assert shop.part.at("spec", "template", "spec", "containers", 0, "args").value == expected


def test_a_variable_gets_the_name_that_the_last_overlay_gives(tmp_path):
    base = "resources: [all.yaml]\nvars: [{name: DB, objref: {kind: Service, name: db, apiVersion: v1}}]"
    objects = (
        deployment("shop").replace("name: main,", "name: main, args: ['$(DB):5432', '$(OWN)'],") + "---\n" + SERVICE
    )
    files = {"kustomization.yaml": "resources: [base]\nnamePrefix: a-", "base/kustomization.yaml": base}
    shop, _ = built(tmp_path, {**files, "base/all.yaml": objects}).resources
    assert shop.part.at("spec", "template", "spec", "containers", 0, "args").value == ["a-db:5432", "$(OWN)"]


@pytest.mark.parametrize(("more", "expected"), [("", "db"), ("configurations: [names.yaml]", "a-db")])
def test_a_custom_resource_follows_a_new_name_only_by_a_configuration(tmp_path, more, expected):
    names = "nameReference: [{kind: Service, fieldSpecs: [{kind: HTTPRoute, path: spec/rules/backendRefs/name}]}]"
    files = {"all.yaml": f"{ROUTE}---\n{SERVICE}", "names.yaml": names}
    route, _ = built(
        tmp_path, {**files, "kustomization.yaml": f"resources: [all.yaml]\nnamePrefix: a-\n{more}"}
    ).resources
    assert route.part.at("spec", "rules", 0, "backendRefs", 0, "name").value == expected


@pytest.mark.parametrize(
    ("text", "words", "is_rejected"),
    [
        ("patchs: []", "line 2 has an unknown key: `patchs`", True),
        ("images: [{name: a, tag: b}]", "unknown key: `tag`", True),
        (RENAME % "allowAnything: true", "unknown key: `allowAnything`", False),
        ("crds: [crd.json]", "doesn't support `crds`", False),
        ("bases: [gone.yaml]", "line 2 refers to a path that is not in the repository", True),
        ("bases: [../beside]", "not in the repository", False),
        ("bases: [copy.yaml]", "a duplicate Deployment: `shop`", True),
        ("bases: [tab.yaml]", "line 2: tab used", True),
        ("patches: [{path: gone.yaml}]", "not in the repository", True),
        ("patches: [{patch: '{kind: Deployment, metadata: {name: cart}}'}]", "object that doesn't exist", True),
        ("patches: [{target: {name: shop}, patch: '[{op: add, path: /spec/a/b, value: 1}]'}]", "targets a path", True),
        ("replicas: [{name: cart, count: 2}]", "matches no workload", True),
        (
            "bases: ['https://example.invalid/a']\nreplicas: [{name: cart, count: 2}]",
            "doesn't fetch remote files",
            False,
        ),
    ],
)
def test_what_is_not_understood_is_listed_with_whether_kustomize_stops_too(tmp_path, text, words, is_rejected):
    files = {"copy.yaml": deployment("shop"), "tab.yaml": "metadata:\n\tname: a\n"}
    [gap] = built(tmp_path, {**files, "kustomization.yaml": f"resources: [all.yaml]\n{text}"}).gaps
    assert words in gap.reason
    assert gap.is_rejected == is_rejected
