"""A new ref, tag or repository of a source has the verdict of any other version, in every format."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, codes, not_judged
from tests.support.gate.steps import WEB

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

QUEUE = 'resource "aws_sqs_queue" "jobs" {\n  name = "jobs"\n}\n'
OWN = "git::https://HOST/acme/shop.git//modules/jobs?ref="
OTHER = "git::https://HOST/acme/parts.git//wiki?ref="
MODULE = {"modules/jobs/main.tf": QUEUE}
APP = {"apps/web/web.yaml": WEB}
CHART = {
    "charts/wiki/Chart.yaml": "apiVersion: v2\nname: wiki\nversion: 2.0.0\n",
    "charts/wiki/templates/web.yaml": WEB,
}


def call(source: str, rest: str = "") -> dict[str, str]:
    return {"infra/main.tf": f'module "jobs" {{\n  source = "{source}"\n{rest}}}\n'}


def flux_source(kind: str, ref: str = "  ref:\n    tag: REF\n") -> dict[str, str]:
    header = f"apiVersion: source.toolkit.fluxcd.io/v1\nkind: {kind}\nmetadata: {{name: acme, namespace: apps}}\n"
    return {"cluster/source.yaml": f"{header}spec:\n  url: https://HOST/acme/shop\n{ref}"}


def flux_sync(path: str, kind: str = "GitRepository") -> dict[str, str]:
    header = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: web, namespace: apps}\n"
    return {"cluster/sync.yaml": f"{header}spec:\n  path: {path}\n  sourceRef: {{kind: {kind}, name: acme}}\n"}


def flux_release(chart: str, kind: str, version: str = "") -> dict[str, str]:
    header = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: wiki, namespace: apps}\n"
    spec = f"      chart: {chart}\n      sourceRef: {{kind: {kind}, name: acme}}\n{version}"
    return {"cluster/release.yaml": f"{header}spec:\n  chart:\n    spec:\n{spec}"}


def application(sources: str) -> dict[str, str]:
    header = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web}\n"
    return {"cluster/web.yaml": f"{header}spec:\n  destination: {{namespace: apps}}\n{sources}"}


def argo(what: str) -> dict[str, str]:
    return application(f"  source:\n    repoURL: https://HOST/acme/shop.git\n    targetRevision: REF\n    {what}\n")


LOCALS = {"infra/locals.tf": 'locals {\n  host = "HOST"\n  pinned = "REF"\n}\n'}
VARIABLES = {
    "infra/variables.tf": 'variable "host" {}\nvariable "pinned" {}\n',
    "infra/terraform.tfvars": 'host = "HOST"\npinned = "REF"\n',
}
UNIT = """\
locals {
  env = read_terragrunt_config(find_in_parent_folders("env.hcl")).locals
}
terraform {
  source = "%s"
}
"""
ENVIRONMENT = {"live/prod/env.hcl": LOCALS["infra/locals.tf"]}
HELMFILE = """\
repositories:
  - name: acme
    url: https://HOST
releases:
  - name: wiki
    chart: acme/wiki
    version: REF
"""
WRAPPER = """\
apiVersion: v2
name: site
version: 1.0.0
dependencies:
  - name: wiki
    version: REF
    repository: https://HOST
"""
KUSTOMIZATION = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n  - web.yaml\n"


def computed(source: str, prefix: str) -> str:
    return source.replace("HOST", f"${{{prefix}.host}}") + f"${{{prefix}.pinned}}"


SOURCES = {
    "terraform": call(f"{OTHER}REF"),
    "terraform, this repository": call(f"{OWN}REF") | MODULE,
    "terraform, a local": call(computed(OTHER, "local")) | LOCALS,
    "terraform, this repository and a local": call(computed(OWN, "local")) | LOCALS | MODULE,
    "terraform, a variable": call(computed(OTHER, "var")) | VARIABLES,
    "terraform, this repository and a variable": call(computed(OWN, "var")) | VARIABLES | MODULE,
    "terraform, a registry": call("${local.host}/acme/wiki/aws", "  version = local.pinned\n") | LOCALS,
    "terraform, an archive": call("s3::https://${local.host}/wiki-${local.pinned}.zip") | LOCALS,
    "terraform, a release": {
        "infra/main.tf": 'resource "helm_release" "wiki" {\n  name = "wiki"\n  chart = "wiki"\n'
        '  repository = "https://${local.host}"\n  version = local.pinned\n}\n'
    }
    | LOCALS,
    "terragrunt": {"live/prod/jobs/terragrunt.hcl": f'terraform {{\n  source = "{OTHER}REF"\n}}\n'},
    "terragrunt, this repository": {"live/prod/jobs/terragrunt.hcl": f'terraform {{\n  source = "{OWN}REF"\n}}\n'}
    | MODULE,
    "terragrunt, a shared file": {"live/prod/jobs/terragrunt.hcl": UNIT % computed(OTHER, "local.env")} | ENVIRONMENT,
    "terragrunt, this repository and a shared file": {
        "live/prod/jobs/terragrunt.hcl": UNIT % computed(OWN, "local.env")
    }
    | ENVIRONMENT
    | MODULE,
    "kustomize": APP | {"apps/web/kustomization.yaml": f"{KUSTOMIZATION}  - https://HOST/acme/shop//base?ref=REF\n"},
    "argo": argo("path: elsewhere/web") | {"cluster/app.yaml": WEB},
    "argo, this repository": argo("path: apps/web") | APP,
    "argo, a chart in this repository": argo("path: charts/wiki") | CHART,
    "argo, a published chart": argo("chart: wiki") | CHART,
    "argo, values": application(
        "  sources:\n    - {repoURL: 'https://example.net', chart: blog, targetRevision: 1.0.0}\n"
        "    - repoURL: https://HOST/acme/shop.git\n      targetRevision: REF\n      ref: values\n"
    ),
    "flux": flux_source("GitRepository") | flux_sync("./elsewhere") | {"cluster/app.yaml": WEB},
    "flux, this repository": flux_source("GitRepository") | flux_sync("./apps/web") | APP,
    "flux, an artifact": flux_source("OCIRepository") | flux_sync("./apps/web", "OCIRepository") | APP,
    "flux, a chart in git": flux_source("GitRepository") | flux_release("./deploy/blog", "GitRepository"),
    "flux, a chart in this repository": flux_source("GitRepository")
    | flux_release("./charts/wiki", "GitRepository")
    | CHART,
    "flux, a registry": flux_source("HelmRepository", "")
    | flux_release("wiki", "HelmRepository", "      version: REF\n"),
    "flux, a published chart": flux_source("HelmRepository", "")
    | flux_release("wiki", "HelmRepository", "      version: REF\n")
    | CHART,
    "helmfile": {"helmfile.yaml": HELMFILE},
    "helmfile, a published chart": {"helmfile.yaml": HELMFILE} | CHART,
    "helmfile, git": {
        "helmfile.yaml": "releases:\n  - name: wiki\n    chart: git::https://HOST/acme/a.git@wiki?ref=REF\n"
    },
    "dependency": {"site/Chart.yaml": WRAPPER, "site/templates/web.yaml": WEB},
    "dependency, a published chart": {"site/Chart.yaml": WRAPPER} | CHART,
}


def filled(files: dict[str, str], ref: str = "v2.4.1", host: str = "example.org") -> dict[str, str]:
    texts = {name: text.replace("REF", ref).replace("HOST", host) for name, text in files.items()}
    return {"other/main.tf": QUEUE.replace("jobs", "mail"), **texts}


def passes(gate, base: dict[str, str], head: dict[str, str]) -> bool:
    commit(base)
    write(head)
    return not gate(*FILES) and not not_judged(gate.report)


@pytest.mark.parametrize("files", SOURCES.values(), ids=list(SOURCES))
def test_a_routine_upgrade_passes_with_a_note(gate, files):
    assert passes(gate, filled(files), filled(files, "v2.5.0"))
    assert any("2.4.1" in note and "2.5.0" in note for note in gate.report["notes"])


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("files", SOURCES.values(), ids=list(SOURCES))
@pytest.mark.parametrize(
    "step", [{"ref": "v3.0.0"}, {"ref": "v2.3.0"}, {"ref": "next"}, {"host": "example.com"}], ids=str
)
def test_any_other_step_is_incomplete(gate, files, step):
    head = filled(files, **step)
    assert not passes(gate, filled(files), head)
    assert all(head[path] != filled(files)[path] for path in not_judged(gate.report))


OWN_MODULE = filled(SOURCES["terraform, this repository"])
OWN_ARGO = filled(SOURCES["argo, this repository"])
OWN_FLUX = filled(SOURCES["flux, this repository"])
SECOND_SOURCE = OWN_FLUX["cluster/source.yaml"].replace("name: acme", "name: second")


def edited(files: dict[str, str], *replacements: str) -> dict[str, str]:
    for old, new in zip(replacements[::2], replacements[1::2], strict=True):
        assert any(old in text for text in files.values())
        files = {name: text.replace(old, new) for name, text in files.items()}
    return files


@pytest.mark.parametrize(
    ("base", "replacements", "is_harmless"),
    [
        (OWN_MODULE, ("https://example.org/acme/shop.git", "ssh://git@example.org/acme/shop"), True),
        (OWN_MODULE, ("?ref=", "?depth=1&ref="), True),
        (OWN_MODULE, ("?ref=v2.4.1", ""), False),
        (OWN_ARGO, ("https://example.org/acme/shop.git", "git@example.org:acme/shop"), True),
        (OWN_ARGO, ("{name: web}\nspec:\n  dest", "{name: site}\nspec:\n  dest", "v2.4.1", "v3.0.0"), False),
        (edited(OWN_ARGO, "v2.4.1", "HEAD"), ("    targetRevision: HEAD\n", ""), True),
        (edited(OWN_ARGO, "v2.4.1", "3f9a2c1"), ("3f9a2c1", "7b01d4e"), False),
        (OWN_FLUX, ("tag: v2.4.1", "name: refs/tags/v2.4.1"), True),
        (OWN_FLUX, ("tag: v2.4.1", "tag: v2.4.1\n    commit: 7b01d4e"), False),
        (OWN_FLUX, ("name: acme", "name: renamed"), True),
        (OWN_FLUX | {"cluster/second.yaml": SECOND_SOURCE}, ("name: acme}", "name: second}"), True),
        (
            OWN_FLUX | {"cluster/second.yaml": SECOND_SOURCE.replace("shop", "b")},
            ("name: acme}", "name: second}"),
            False,
        ),
        (OWN_FLUX, ("name: acme}", "name: undefined}"), False),
        (OWN_FLUX | {"cluster/second.yaml": SECOND_SOURCE.replace("2.4.1", "1.0.0")}, ("v1.0.0", "v9.0.0"), True),
    ],
)
def test_only_what_is_fetched_counts(gate, base, replacements, is_harmless):
    assert passes(gate, base, edited(base, *replacements)) is is_harmless


@pytest.mark.parametrize("region", ["prod-eu", "prod-us"])
def test_a_revision_in_the_values_of_any_production(gate, region):
    template = filled(argo("path: apps/web"), '"{{ .Values.revision }}"')["cluster/web.yaml"]
    base = APP | {
        "root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
        "root/templates/web.yaml": template,
        "root/values-prod-eu.yaml": "revision: v1.0.0\n",
        "root/values-prod-us.yaml": "revision: v1.0.0\n",
    }
    assert not passes(gate, base, {f"root/values-{region}.yaml": "revision: v2.0.0\n"})
    assert not_judged(gate.report) == [f"root/values-{region}.yaml"]


def test_another_environments_revision_passes(gate):
    staging = {"live/staging/jobs/terragrunt.hcl": f'terraform {{\n  source = "{OWN}REF"\n}}\n'}
    base = filled(SOURCES["terragrunt, this repository"] | staging)
    assert passes(gate, base, filled(staging, "main"))


def test_another_file_with_the_same_version_is_not_named(gate):
    head = edited(OWN_ARGO, "v2.4.1", "v3.0.0") | {"apps/web/web.yaml": f"{WEB}# Since v3.0.0\n"}
    assert not passes(gate, OWN_ARGO, head)
    assert not_judged(gate.report) == ["cluster/web.yaml"]


def test_defining_a_missing_source_passes(gate):
    assert passes(gate, filled(flux_sync("./apps/web") | APP), OWN_FLUX)


def test_a_chart_that_is_read_at_both_versions_is_compared(gate):
    base = filled(SOURCES["argo, a published chart"], "2.0.0")
    assert passes(gate, base, edited(base, "2.0.0", "3.0.0"))


def test_the_working_tree_is_still_compared(gate):
    commit(OWN_MODULE)
    write(edited(OWN_MODULE, "v2.4.1", "v2.4.2", 'name = "jobs"', 'name = "tasks"'))
    assert codes(gate(*FILES))


def test_the_printed_exclusion_ends_it(gate):
    assert not passes(gate, OWN_MODULE, edited(OWN_MODULE, "v2.4.1", "main"))
    excluded = OWN_MODULE | {".archlint.toml": 'exclude = ["infra/main.tf#source:jobs"]\n'}
    assert passes(gate, excluded, edited(excluded, "v2.4.1", "main"))


def test_no_upgrade_passes_with_fail_on_not_judged(archlint):
    commit(OWN_MODULE)
    write(edited(OWN_MODULE, "v2.4.1", "v2.4.2"))
    assert archlint("check", "--new-since", "HEAD", "--fail-on-not-judged", *FILES).code == 1
