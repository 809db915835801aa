"""What a root no longer applies is removed, and its data is lost if the root prunes. What it starts to apply is new."""

from __future__ import annotations

import pytest

from tests.support.gate.roots import (
    PRUNES,
    application_set,
    argo,
    bootstrap,
    database,
    flux,
    listing,
    outcome,
    unit,
    web,
)
from tests.support.gate.running import change

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

LOST, KEPT, UNKNOWN = "CHG001", "passed", "incomplete"
NO_PRUNE = "prune: false"
CHART = "{apiVersion: v2, name: chart, version: 1.0.0}\n"
RELEASE = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: orders, namespace: shop}
spec: {chart: {spec: {chart: ./charts/orders, sourceRef: {kind: GitRepository, name: flux-system}}}}
"""
NAMESPACE = "apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n"


def listed(root, line=""):
    """Return a root's files with `apps/orders` in the kustomization of `apps`, and then without it."""
    lists = (listing("web", "orders"), listing("web") + line)
    return [root | {"apps/kustomization.yaml": text} for text in lists]


def in_flux(options="prune: true"):
    return bootstrap("fleet") | {"fleet/apps.yaml": flux("apps", options)}


def flux_removed(options="prune: true", parent="prune: true", instead=""):
    root = bootstrap("fleet", parent)
    return [root | {"fleet/apps.yaml": flux("apps/web") + text} for text in (flux("apps/orders", options), instead)]


def argo_removed(parent=PRUNES, **options):
    root = {"root.yaml": argo("argocd", parent), "argocd/web.yaml": argo("apps/web")}
    return root | {"argocd/orders.yaml": argo("apps/orders", **options)}, root


def switched_off(**options):
    template = "{{ if .Values.orders }}\n" + argo("apps/orders", **options) + "{{ end }}\n" + argo("apps/web")
    root = {"root.yaml": argo("root"), "root/Chart.yaml": CHART, "root/templates/all.yaml": template}
    return [root | {"root/values.yaml": f"orders: {value}\n"} for value in ("true", "false")]


def excluded(policy=""):
    return [{"set.yaml": application_set("apps/*", *paths, policy=policy)} for paths in ((), ["apps/orders"])]


def with_files(change, files):
    return [side | files for side in change]


def annotated(change, annotation, section="annotations"):
    return with_files(change, {"apps/orders/app.yaml": database(metadata=f"{section}: {{{annotation}}}")})


def as_release(change, metadata=""):
    chart = {"charts/orders/Chart.yaml": CHART, "charts/orders/templates/db.yaml": database(metadata=metadata)}
    return with_files(change, chart | {"apps/orders/app.yaml": RELEASE})


def in_argo(policy=PRUNES):
    return {"root.yaml": argo("apps", policy)}


FLUX_MARK = "kustomize.toolkit.fluxcd.io/prune: disabled"
SYNC = "argocd.argoproj.io/sync-options: "
HELM_KEEP = "helm.sh/resource-policy: keep"
DROPS = {
    "Flux, line deleted": (listed(in_flux()), LOST),
    "Flux, line commented out": (listed(in_flux(), "  # - orders\n"), LOST),
    "Flux without bootstrap": (listed({"apps.yaml": flux("apps")}), LOST),
    "Flux doesn't prune": (listed(in_flux(NO_PRUNE)), KEPT),
    "Flux starts to prune": ((listed(in_flux(NO_PRUNE))[0], listed(in_flux())[1]), LOST),
    "Flux, annotation": (annotated(listed(in_flux()), FLUX_MARK), KEPT),
    "Flux, label": (annotated(listed(in_flux()), FLUX_MARK, "labels"), KEPT),
    "Flux, another tool's annotation": (annotated(listed(in_flux()), SYNC + "Prune=false"), LOST),
    "Flux, with its namespace": (
        with_files(
            listed(in_flux()),
            {"apps/orders/app.yaml": NAMESPACE + "---\n" + database(metadata=f"labels: {{{FLUX_MARK}}}")},
        ),
        LOST,
    ),
    "Kustomization removed": (flux_removed(), LOST),
    "Kustomization that doesn't prune": (flux_removed(NO_PRUNE), KEPT),
    "Kustomization whose parent doesn't prune": (flux_removed(parent=NO_PRUNE), KEPT),
    "Kustomization orphans": (flux_removed("prune: true, deletionPolicy: Orphan"), KEPT),
    "Kustomization deletes": (flux_removed("prune: false, deletionPolicy: Delete"), LOST),
    "Kustomization suspended": (flux_removed("prune: true, suspend: true"), KEPT),
    "Kustomization repointed": (
        with_files(flux_removed(instead=flux("apps/empty", name="orders")), unit("apps/empty", NAMESPACE)),
        LOST,
    ),
    "moved to its own Kustomization": (
        (listed(in_flux())[0], listed(in_flux())[1] | {"fleet/orders.yaml": flux("apps/orders")}),
        KEPT,
    ),
    "HelmRelease": (as_release(listed(in_flux())), LOST),
    "HelmRelease keeps": (as_release(listed(in_flux()), f"annotations: {{{HELM_KEEP}}}"), KEPT),
    "Argo CD prunes": (listed(in_argo()), LOST),
    "Argo CD doesn't prune": (listed(in_argo("automated: {prune: false}")), KEPT),
    "Argo CD, manual sync": (listed(in_argo("")), UNKNOWN),
    "Argo CD, Prune=false": (annotated(listed(in_argo()), SYNC + "Prune=false"), KEPT),
    "Argo CD, Prune=false by default": (listed(in_argo(PRUNES + ", syncOptions: [Prune=false]")), KEPT),
    "Argo CD, Delete=false": (annotated(listed(in_argo()), SYNC + "Delete=false"), LOST),
    "Application removed": (argo_removed(), LOST),
    "Application without finalizer": (argo_removed(metadata=""), KEPT),
    "Application whose parent doesn't prune": (argo_removed("automated: {prune: false}"), KEPT),
    "Application, Delete=false": (annotated(argo_removed(), SYNC + "Delete=false"), KEPT),
    "Application, Helm's keep": (annotated(argo_removed(), HELM_KEEP), KEPT),
    "Application, Prune=false": (annotated(argo_removed(), SYNC + "Prune=false"), LOST),
    "Application applied by hand": (
        ({"web.yaml": argo("apps/web"), "orders.yaml": argo("apps/orders")}, {"web.yaml": argo("apps/web")}),
        UNKNOWN,
    ),
    "switched off": (switched_off(), LOST),
    "switched off without finalizer": (switched_off(metadata=""), KEPT),
    "excluded by a generator": (excluded(), LOST),
    "excluded and preserved": (excluded("preserveResourcesOnDeletion: true"), KEPT),
    "excluded, never deleted": (excluded("applicationsSync: create-update"), KEPT),
    "plain Kustomize": (listed({}), UNKNOWN),
    "plain Kustomize, annotation": (annotated(listed({}), HELM_KEEP), KEPT),
    "plain kustomization deleted": ((listed({})[0], {}), KEPT),
}
APPS = unit("apps/web", web()) | unit("apps/orders", database())
LAYOUTS = ("Flux, line deleted", "Kustomization removed", "Application removed", "switched off")
LAYOUTS += ("excluded by a generator", "Application applied by hand", "plain Kustomize")


@pytest.mark.parametrize("name", DROPS)
def test_dropped_database(gate, name):
    (base, head), expected = DROPS[name]
    change(APPS | base, APPS | head)
    assert outcome(gate) == expected


@pytest.mark.parametrize("folder", ["envs", "overlays", "docs"])
def test_dropped_folder_does_not_become_another_environment(gate, folder):
    files = bootstrap("fleet") | {"fleet/apps.yaml": flux(folder)}
    files |= unit(f"{folder}/production", web()) | unit(f"{folder}/shared-data", database())
    lists = (listing("production", "shared-data"), listing("production"))
    change(*(files | {f"{folder}/kustomization.yaml": text} for text in lists))
    assert outcome(gate) == LOST


@pytest.mark.parametrize("name", LAYOUTS)
def test_dropping_a_stateless_folder_passes(gate, name):
    (base, head), _ = DROPS[name]
    files = APPS | unit("apps/orders", web("orders"))
    change(files | base, files | head)
    assert outcome(gate) == "passed"


@pytest.mark.parametrize("name", LAYOUTS)
def test_folder_that_a_root_starts_to_apply_is_new(gate, name):
    (head, base), _ = DROPS[name]
    files = APPS | unit("apps/orders", web("orders").replace("replicas: 3", "replicas: 1"))
    change(files | base, files | head)
    assert outcome(gate) not in ("passed", "incomplete")


@pytest.mark.parametrize(
    ("base", "head"),
    [
        ({}, listed({})[0]),
        ({}, argo_removed()[0]),
        ({"argocd/web.yaml": argo("apps/web"), "argocd/orders.yaml": argo("apps/orders")}, argo_removed()[0]),
        ({"apps/kustomization.yaml": "resources: [web, orders\n"}, listed({})[0]),
        (listed({})[1] | {"deploy.sh": "kubectl apply -k apps/orders\n"}, listed({})[0]),
    ],
    ids=["first kustomization", "first applications", "first app of apps", "repaired kustomization", "from a script"],
)
def test_adopting_what_already_runs_adds_nothing(gate, base, head):
    files = APPS | unit("apps/orders", web("orders").replace("replicas: 3", "replicas: 1"))
    change(files | base, files | head)
    assert outcome(gate) == "passed"


def test_deleted_manifest_is_a_deletion_without_a_known_deployer(gate):
    base, head = listed({})
    change(APPS | base, unit("apps/web", web()) | head)
    assert outcome(gate) == LOST


@pytest.mark.parametrize("name", ["Flux, line deleted", "Application removed", "plain Kustomize"])
def test_dropping_the_only_component(gate, name):
    (base, head), expected = DROPS[name]
    files = APPS | unit("apps/web", "{apiVersion: v1, kind: ConfigMap, metadata: {name: web}}")
    change(files | base, files | head)
    assert outcome(gate) == expected


def test_dropping_a_folder_from_a_second_cluster(gate):
    files = dict(APPS)
    for cluster in ("prod-eu", "prod-us"):
        files |= bootstrap(f"clusters/{cluster}") | {f"clusters/{cluster}/web.yaml": flux("apps/web")}
    orders = {f"clusters/{cluster}/orders.yaml": flux("apps/orders") for cluster in ("prod-eu", "prod-us")}
    change(files | orders, files | {"clusters/prod-eu/orders.yaml": flux("apps/orders")})
    assert outcome(gate) == LOST


def test_leftover_in_a_dropped_folder_does_not_become_a_root(gate):
    files = APPS | {"apps/orders/notes/spare.yaml": web("spare").replace("replicas: 3", "replicas: 1")}
    change(*(files | side for side in excluded()))
    assert outcome(gate) == LOST


CLAIM = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: files, namespace: shop}, spec: {%s}}"
STATEFUL_SET = web("orders").replace("Deployment", "StatefulSet")
STATEFUL_SET = STATEFUL_SET.replace("  replicas:", "  volumeClaimTemplates: [{metadata: {name: data}}]\n  replicas:")
MOUNTING = web("orders").replace("{containers:", "{volumes: [{persistentVolumeClaim: {claimName: x}}], containers:")
REMOTE_RELEASE = RELEASE.replace("./charts/orders", "postgresql").replace("GitRepository", "HelmRepository")


def without_namespace(root, content=None, namespace=NAMESPACE):
    """Return a root's files with the Namespace in the kustomization of `apps`, and then without it."""
    files = root | {"apps/namespace.yaml": namespace} | unit("apps/orders", content or database())
    lists = (listing("namespace.yaml", "web", "orders"), listing("web", "orders"))
    return [files | {"apps/kustomization.yaml": text} for text in lists]


def then(change, files):
    return change[0], change[1] | files


NAMESPACES = {
    "Flux": (without_namespace(in_flux()), LOST),
    "Argo CD": (without_namespace(in_argo()), LOST),
    "file deleted next to a database": (
        with_files(({"apps/namespace.yaml": NAMESPACE}, {}), in_argo() | {"apps/db.yaml": database("users")}),
        LOST,
    ),
    "of another Kustomization": (
        with_files(
            [{"fleet/apps.yaml": flux("apps") + text} for text in (flux("spaces"), "")],
            bootstrap("fleet") | unit("spaces", NAMESPACE),
        ),
        LOST,
    ),
    "claim": (without_namespace(in_flux(), CLAIM % ""), LOST),
    "StatefulSet": (without_namespace(in_flux(), STATEFUL_SET), LOST),
    "with a StatefulSet that retains": (
        then(without_namespace(in_flux(), STATEFUL_SET), {"apps/kustomization.yaml": listing("web")}),
        LOST,
    ),
    "undeclared claim": (without_namespace(in_flux(), MOUNTING), LOST),
    "local chart": (as_release(without_namespace(in_flux())), LOST),
    "remote chart": (without_namespace(in_flux(), REMOTE_RELEASE), UNKNOWN),
    "remote chart, no pruning": (without_namespace(in_flux(NO_PRUNE), REMOTE_RELEASE), KEPT),
    "stateless local chart": (
        with_files(as_release(without_namespace(in_flux())), {"charts/orders/templates/db.yaml": web("orders")}),
        KEPT,
    ),
    "only the database is marked": (annotated(without_namespace(in_flux()), FLUX_MARK), LOST),
    "only the Namespace is renamed": (
        (without_namespace(in_flux())[0], without_namespace(in_flux(), None, NAMESPACE.replace("shop", "store"))[0]),
        LOST,
    ),
    "manual sync": (without_namespace(in_argo("")), UNKNOWN),
    "plain Kustomize": (without_namespace({}), UNKNOWN),
    "no deployer": (({"apps/namespace.yaml": NAMESPACE}, {}), UNKNOWN),
    "no pruning": (without_namespace(in_flux(NO_PRUNE)), KEPT),
    "marked": (without_namespace(in_flux(), None, NAMESPACE.replace("}", f", labels: {{{FLUX_MARK}}}}}")), KEPT),
    "moved to another Kustomization": (
        then(without_namespace(in_flux()), {"fleet/spaces.yaml": flux("spaces")} | unit("spaces", NAMESPACE)),
        KEPT,
    ),
    "also in another Kustomization": (
        without_namespace(in_flux() | {"fleet/spaces.yaml": flux("spaces")} | unit("spaces", NAMESPACE)),
        KEPT,
    ),
    "stateless": (without_namespace(in_flux(), web("orders")), KEPT),
    "manual volume": (without_namespace(in_flux(), CLAIM % "volumeName: disk"), KEPT),
    "data elsewhere": (without_namespace(in_flux(), database().replace("shop", "data")), KEPT),
    "default": (
        without_namespace(in_flux(), database().replace("shop", "default"), NAMESPACE.replace("shop", "default")),
        KEPT,
    ),
    "added": (without_namespace(in_flux())[::-1], KEPT),
}


@pytest.mark.parametrize("name", NAMESPACES)
def test_dropped_namespace(gate, name):
    (base, head), expected = NAMESPACES[name]
    change(APPS | base, APPS | head)
    assert outcome(gate) == expected


def test_move_to_a_renamed_namespace_is_reported_once(gate):
    base = APPS | without_namespace(in_flux())[0]
    change(base, {path: text.replace("shop", "store") for path, text in base.items()})
    assert outcome(gate) == LOST


SOURCE = """\
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: flux-system, namespace: flux-system}
spec: {url: "https://git.example.org/acme/shop.git", %s}
"""
LISTED = {"apps/kustomization.yaml": listing("web", "orders")}
LOCAL_CHART = as_release([{}])[0]


@pytest.mark.parametrize(
    ("files", "added", "expected"),
    [
        ({}, {".sourceignore": "apps/orders/"}, LOST),
        ({".sourceignore": "*.md\n"}, {".sourceignore": "*.md\norders\n"}, LOST),
        ({}, {"apps/.sourceignore": "/orders"}, LOST),
        ({}, {".sourceignore": "/*\n!/fleet\n!/apps/web/\n"}, LOST),
        ({"apps/db.yaml": database("users")}, {".sourceignore": "db.y*"}, LOST),
        ({}, {"fleet/source.yaml": SOURCE % "ignore: /apps/orders"}, LOST),
        ({}, {"fleet/source.yaml": SOURCE % "sparseCheckout: [fleet, ./apps/web/]"}, LOST),
        ({}, {".sourceignore": "fleet/apps.yaml"}, LOST),
        (LISTED, {".sourceignore": "apps/orders/"}, UNKNOWN),
        (LISTED, {"fleet/source.yaml": SOURCE % "ignore: /apps/orders"}, UNKNOWN),
        ({}, {".sourceignore": "/apps"}, UNKNOWN),
        (LOCAL_CHART, {".sourceignore": "db.yaml"}, UNKNOWN),
        (LOCAL_CHART | {"charts/orders/README.md": "Orders"}, {".sourceignore": "*.md"}, KEPT),
        (in_flux(NO_PRUNE), {".sourceignore": "apps/orders/"}, KEPT),
        ({"apps/orders/README.md": "Orders"}, {".sourceignore": "docs/\n*.md\n# orders\n/orders\n"}, KEPT),
        ({}, {".sourceignore": "/*\n!/fleet\n!/apps/web/\n!/apps/orders/\n"}, KEPT),
        ({}, {".sourceignore": "orders", "fleet/source.yaml": SOURCE % "ignore: '!orders'"}, KEPT),
        ({".sourceignore": "orders"}, {"apps/web/app.yaml": web().replace("replicas: 3", "replicas: 4")}, KEPT),
    ],
)
def test_files_that_a_flux_source_leaves_out(gate, files, added, expected):
    base = APPS | in_flux() | {"fleet/source.yaml": SOURCE % ""} | files
    change(base, base | added)
    assert outcome(gate) == expected


def test_argo_cd_does_not_read_sourceignore(gate):
    base = APPS | in_argo() | LISTED
    change(base, base | {".sourceignore": "orders"})
    assert outcome(gate) == KEPT
