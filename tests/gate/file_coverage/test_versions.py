"""A routine upgrade of a remote chart, module or base passes with a note. Any other new version is "Incomplete"."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, not_judged
from tests.support.gate.steps import WEB

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

RELEASE = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: records, namespace: apps}
spec:
  chart:
    spec:
      chart: CHART
      version: "VERSION"
      sourceRef: {kind: HelmRepository, name: acme}
  values:
    replicaCount: 3
"""
SOURCE = """\
apiVersion: source.toolkit.fluxcd.io/v1
kind: KIND
metadata: {name: acme, namespace: apps}
spec:
  url: oci://charts.example.org/CHART
"""
BY_REFERENCE = RELEASE.partition("spec:")[0] + "spec:\n  chartRef: {kind: OCIRepository, name: acme}\n"
APPLICATION = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: records}
spec:
  destination: {namespace: apps}
  source:
    repoURL: https://charts.example.org
    chart: CHART
    targetRevision: VERSION
"""
APPLICATION_SET = """\
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: records}
spec:
  generators:
    - list:
        elements:
          - cluster: prod
            pinned: VERSION
  template:
    metadata: {name: "records-{{cluster}}"}
    spec:
      destination: {namespace: apps}
      source: {repoURL: "https://charts.example.org", chart: CHART, targetRevision: "{{pinned}}"}
"""
KUSTOMIZATION = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n  - web.yaml\n"
CHARTS = {
    "flux": {"k8s/records.yaml": RELEASE},
    "flux with an OCI repository": {
        "k8s/records.yaml": BY_REFERENCE,
        "k8s/source.yaml": SOURCE.replace("KIND", "OCIRepository") + "  ref:\n    tag: VERSION\n",
    },
    "flux with a patch": {
        "k8s/records.yaml": RELEASE.replace("VERSION", "1.0.0"),
        "k8s/patch.yaml": RELEASE.partition("spec:")[0] + "spec:\n  chart:\n    spec:\n      version: VERSION\n",
        "k8s/kustomization.yaml": f"{KUSTOMIZATION}  - records.yaml\npatches:\n  - path: patch.yaml\n",
    },
    "argo": {"k8s/records.yaml": APPLICATION},
    "argo with a generator": {"k8s/records.yaml": APPLICATION_SET},
    "helmfile": {"helmfile.yaml": "releases:\n  - name: records\n    chart: acme/CHART\n    version: VERSION\n"},
    "dependency": {
        "chart/Chart.yaml": "apiVersion: v2\nname: records\nversion: VERSION\ndependencies:\n"
        "  - name: CHART\n    version: VERSION\n    repository: https://charts.example.org\n",
        "chart/Chart.lock": "dependencies:\n- name: CHART\n  version: VERSION\ndigest: sha256:VERSION\n",
        "chart/values.yaml": "CHART:\n  replicaCount: 3\n",
    },
    "kustomize": {
        "k8s/kustomization.yaml": f"{KUSTOMIZATION}helmCharts:\n"
        "  - name: CHART\n    repo: https://charts.example.org\n    version: VERSION\n    releaseName: records\n"
    },
    "terraform": {
        "main.tf": 'resource "helm_release" "records" {\n  name = "records"\n  chart = "CHART"\n'
        '  repository = "https://charts.example.org"\n  version = "VERSION"\n}\n'
    },
    "base": {"k8s/kustomization.yaml": f"{KUSTOMIZATION}  - https://git.example.org/CHART//deploy?ref=vVERSION\n"},
    "download": {"k8s/kustomization.yaml": f"{KUSTOMIZATION}  - https://example.org/vVERSION/CHART-VERSION.yaml\n"},
}
MODULES = {
    "registry": {"main.tf": 'module "records" {\n  source = "acme/CHART/aws"\n  version = "VERSION"\n}\n'},
    "constraint": {"main.tf": 'module "records" {\n  source = "acme/CHART/aws"\n  version = "~> VERSION"\n}\n'},
    "git": {"main.tf": 'module "records" {\n  source = "git::https://git.example.org/m.git//CHART?ref=vVERSION"\n}\n'},
    "well-known": {
        "main.tf": 'module "jobs" {\n  source = "terraform-aws-modules/sqs/aws"\n  version = "VERSION"\n}\n'
    },
    "serverless application": {
        "template.yaml": "Transform: AWS::Serverless-2016-10-31\nResources:\n  Records:\n"
        "    Type: AWS::Serverless::Application\n    Properties:\n"
        "      Location:\n        ApplicationId: CHART\n        SemanticVersion: VERSION\n"
    },
    "terragrunt": {
        "prod/records/terragrunt.hcl": 'terraform {\n  source = "tfr:///acme/CHART/aws?version=VERSION"\n}\n'
    },
}


def filled(files: dict[str, str], version: str, chart: str = "wiki") -> dict[str, str]:
    texts = {name: text.replace("VERSION", version).replace("CHART", chart) for name, text in files.items()}
    return {"k8s/web.yaml": WEB, **texts}


def passes(gate, base: dict[str, str], head: dict[str, str]) -> bool:
    commit(base)
    write(head)
    assert not gate(*FILES)
    return not not_judged(gate.report)


@pytest.mark.parametrize("files", (CHARTS | MODULES).values(), ids=list(CHARTS | MODULES))
def test_a_minor_upgrade_passes_with_both_versions_in_a_note_and_a_major_one_does_not(gate, files):
    assert passes(gate, filled(files, "2.9.1"), filled(files, "2.10.0"))
    assert any("2.9.1" in note and "2.10.0" in note for note in gate.report["notes"])
    assert not passes(gate, filled(files, "2.10.0"), filled(files, "3.0.0"))


@pytest.mark.parametrize("form", CHARTS | MODULES)
def test_only_a_module_may_skip_a_minor_version(gate, form):
    files = (CHARTS | MODULES)[form]
    assert passes(gate, filled(files, "2.4.1"), filled(files, "2.6.0")) is (form in MODULES)


@pytest.mark.parametrize("files", CHARTS.values(), ids=list(CHARTS))
def test_only_a_patch_of_a_datastores_chart_passes(gate, files):
    assert passes(gate, filled(files, "2.4.1", "psmdb-db"), filled(files, "2.4.2", "psmdb-db"))
    assert not passes(gate, filled(files, "2.4.2", "psmdb-db"), filled(files, "2.5.0", "psmdb-db"))


@pytest.mark.parametrize(
    ("chart", "old", "new", "is_routine"),
    [
        ("wiki", "0.4.1", "0.4.2", True),
        ("wiki", "v1.9", "v1.10", True),
        ("kafka-ui", "1.4.0", "1.5.0", True),
        ("kube-prometheus-stack", "61.1.0", "61.2.0", True),
        ("postgresql", "15.5.1", "15.5.9", True),
        ("postgresql", "15.5.1", "15.6.0", False),
        ("strimzi-kafka-operator", "1.1.0", "1.2.0", False),
        ("wiki", "0.4.1", "0.5.0", False),
        ("wiki", "2.4.1", "2.4.0", False),
        ("wiki", "2.10.0", "2.9.0", False),
        ("wiki", "2.4.1", "2.5.0-rc.1", False),
        ("wiki", "2.4.1-rc.1", "2.4.2-rc.1", False),
        ("wiki", "2.4.x", "2.5.x", False),
        ("wiki", ">=2.4.1", ">=2.4.2", False),
        ("wiki", "2.4.1", "^2.4.2", False),
        ("wiki", "2.4.1", "main", False),
    ],
)
def test_which_versions_are_routine(gate, chart, old, new, is_routine):
    assert passes(gate, filled(CHARTS["flux"], old, chart), filled(CHARTS["flux"], new, chart)) is is_routine


def test_an_upgrade_from_another_source_is_not_routine(gate):
    files = CHARTS["flux"] | {"k8s/source.yaml": SOURCE.replace("KIND", "HelmRepository")}
    head = filled(files, "2.4.2")
    head["k8s/source.yaml"] = head["k8s/source.yaml"].replace("example.org", "example.com")
    assert not passes(gate, filled(files, "2.4.1"), head)


def test_an_upgrade_from_another_helmfile_repository_is_not_routine(gate):
    helmfile = "repositories:\n  - {name: acme, url: 'https://example.org'}\n" + CHARTS["helmfile"]["helmfile.yaml"]
    base = filled({"helmfile.yaml": helmfile}, "2.4.1")
    assert not passes(gate, base, filled({"helmfile.yaml": helmfile.replace(".org", ".com")}, "2.4.2"))


@pytest.mark.parametrize(
    ("image", "tag", "is_routine"), [("wiki", "17.2", True), ("postgres", "15.7", True), ("postgres", "17.2", False)]
)
def test_a_tag_for_an_image_of_a_remote_base(gate, image, tag, is_routine):
    base = filled(CHARTS["base"], "1.0.0")
    text = f"{base['k8s/kustomization.yaml']}images:\n  - name: {image}\n    newTag: '15.6'\n"
    head = {"k8s/kustomization.yaml": text.replace("15.6", tag)}
    assert passes(gate, base | {"k8s/kustomization.yaml": text}, head) is is_routine


def test_the_other_edits_of_an_upgrade_count_as_usual(gate):
    commit(filled(CHARTS["flux"], "2.4.1"))
    upgraded = filled(CHARTS["flux"], "2.4.2")["k8s/records.yaml"]
    write({"k8s/records.yaml": upgraded.replace("Count: 3", "Count: 1")})
    assert [finding["code"] for finding in gate(*FILES)] == ["CHG007"]
    write({"k8s/records.yaml": f"{upgraded}    nodeSelector: {{topology.kubernetes.io/zone: a}}\n"})
    assert not gate(*FILES)
    assert not_judged(gate.report) == ["k8s/records.yaml"]


def test_no_upgrade_passes_with_fail_on_not_judged(archlint):
    commit(filled(CHARTS["flux"], "2.4.1"))
    write(filled(CHARTS["flux"], "2.4.2"))
    assert archlint("check", "--new-since", "HEAD", *FILES).code == 0
    assert archlint("check", "--new-since", "HEAD", "--fail-on-not-judged", *FILES).code == 1


@pytest.mark.parametrize(
    ("chart", "values", "old", "new", "is_routine"),
    [
        ("wiki", "image: {tag: '@'}", "1.4.0", "2.0.0", True),
        ("wiki", "postgresql: {image: {tag: '@'}}", "15.6", "15.7", True),
        ("wiki", "postgresql: {image: {tag: '@'}}", "15.6", "15.7-alpine", False),
        ("wiki", "postgresql: {image: {tag: '@'}}", "15.6", "15.5", False),
        ("wiki", "postgresql: {image: {tag: '15.6', digest: '@'}}", "sha256:aa", "sha256:bb", True),
        ("wiki", "postgresql: {image: {repository: '@'}}", "bitnami/postgresql", "bitnamilegacy/postgresql", True),
        ("wiki", "postgresql: {image: {repository: '@'}}", "bitnami/postgresql", "postgres", False),
        ("wiki", "image: {repository: '@', tag: '1.0'}", "acme/wiki", "mirror.example.org/acme/wiki", False),
        ("wiki", "queue: {image: {tag: '@'}}", "3f2a9c1", "9b1d4e7", True),
        ("rabbitmq", "image: {tag: '@'}", "3.11.28-debian-11-r2", "3.13.7-debian-12-r5", False),
        ("rabbitmq", "image: {tag: '@'}", "3.12.14-debian-11-r2", "3.13.7-debian-12-r5", True),
        ("redis", "image: {repository: '@', tag: 7.2.4}", "bitnami/redis", "valkey/valkey", False),
        ("wiki", "postgresql: {image: {tag: '@'}}", "15.6", "17.2", False),
        ("wiki", "postgresql: {image: {tag: '@'}}", "15.6", "latest", False),
        ("wiki", "postgresql: {metrics: {image: {tag: '@'}}}", "0.15.0", "1.0.0", True),
        ("wiki", "store: {image: {repository: acme/postgres, tag: '@'}}", "16.1", "15.6", False),
        ("wiki", "store: {image: 'mysql:@'}", "8.0.36", "8.0.40", True),
        ("wiki", "store: {image: 'mysql:@'}", "8.0.36", "8.4.0", False),
        ("wiki", "store: {image: 'timescale/timescaledb:@'}", "2.14-pg15", "2.14-pg16", False),
        ("couchdb", "image: {tag: '@'}", "2.3.1", "3.0.0", False),
        ("kafka-consumer", "image: {tag: '@'}", "2.3.1", "3.0.0", True),
    ],
)
def test_a_datastores_major_version_is_no_routine_image_tag(gate, chart, values, old, new, is_routine):
    release = filled(CHARTS["flux"], "1.0.0", chart)["k8s/records.yaml"] + f"    {values}\n"
    base = {"k8s/web.yaml": WEB, "k8s/records.yaml": release.replace("@", old)}
    assert passes(gate, base, {"k8s/records.yaml": release.replace("@", new)}) is is_routine


@pytest.mark.parametrize(
    ("chart", "values", "is_routine"),
    [
        ("wiki", "image: {tag: v1.8.2}", True),
        ("wiki", "redis: {image: {tag: 7.2.4}}", False),
        ("couchdb", "image: {tag: 3.3.3}", False),
        ("couchdb", "image: {tag: latest}", False),
        ("postgresql", "image: {tag: 17.2.0}", False),
    ],
)
def test_a_first_image_tag_passes_unless_it_is_a_datastores(gate, chart, values, is_routine):
    base = filled(CHARTS["flux"], "1.0.0", chart)
    assert passes(gate, base, {"k8s/records.yaml": f"{base['k8s/records.yaml']}    {values}\n"}) is is_routine


def test_a_datastores_major_version_counts_in_a_file_that_the_setup_does_not_read(gate):
    compose = "services:\n  db:\n    image: postgres:@\n    restart: always\n"
    manifest = "archlint: 1\nsystem: {name: shop}\nservices: {web: {}}\n"
    commit({"archlint.yaml": manifest, "compose.prod.yaml": compose.replace("@", "15.6")})
    for tag, unchecked in (("15.7", []), ("17.2", ["compose.prod.yaml"])):
        write({"compose.prod.yaml": compose.replace("@", tag)})
        assert not gate()
        assert not_judged(gate.report) == unchecked
