"""Decides what production is, by one table of rules. The first rule that applies to a path wins.

Readers report the records of `evidence.py`; each row says which types it is about, and when it holds for them.
`make schemas` writes docs/reference/production.md from the table.
A new rule needs two unrelated repositories that show it.
"""

from __future__ import annotations

from typing import Literal

from msgspec import Struct, field

from archlint.common.records import compare_without
from archlint.importers.selection import (
    alternatives,
    compose,
    copies,
    doubts,
    members,
    names,
    procfiles,
    reach,
    variables,
)
from archlint.importers.selection import evidence as seen
from archlint.importers.selection.candidates import Condition, among, each
from archlint.importers.selection.layout import Layout
from archlint.importers.selection.record import Entry, Role
from archlint.knowledge.words import word_set
lazy from archlint.importers.selection.local_tools import local_tool

Kind = Literal["read", "name", "alternative", "use", "doubt"]
"""The evidence that a rule uses. In a folder that is configured to deploy, only names and alternatives count."""

CONFIGURED, USED, WANTED, UNNAMED = "configured", "used-by-production", "wanted-environment", "no-environment"
OTHER_PRODUCTION = "other-production"
UNCALLED_MODULE = "uncalled-module"
UNAPPLIED = "applied-in-other-revision"
_OTHER: Role = "other-environment"


@compare_without("finds")
class Rule(Struct, frozen=True):
    """One rule. `when` is for the manual. `reason` is for reports; its `{}` is filled with the match's detail."""

    name: str
    kind: Kind
    role: Role
    when: str
    reason: str = ""
    finds: Condition = field(default_factory=dict)

    def verdict(self, form: str, detail: str) -> Entry:
        """Return the inventory entry for a match of this rule, without its path."""
        environment, subject = (detail, "") if self.role == _OTHER else ("", detail)
        return Entry("", self.role, form, environment, self.reason.format(detail), subject=subject, rule=self.name)


def _local_tool(layout: Layout, root: seen.Unreached) -> str | None:
    if not layout.local_tool_files:
        return None
    return local_tool(layout, root)


RULES = (
    Rule(CONFIGURED, "read", "deploys", "Its role is set under `roles` in the configuration"),
    Rule(USED, "read", "deploys", "It is included or installed by an overlay, application or root module that is read"),
    Rule("other-manifest", "alternative", "unused",
         "When reading a live manifest, a folder that has its own live manifest",
         "it has its own live manifest",
         finds=each(seen.ManifestFolder, lambda _, folder: not f"{folder.asking}/".startswith(f"{folder.path}/"))),
    Rule(UNAPPLIED, "alternative", "unused",
         "In the gate, a path that a Flux, Argo CD or Kustomize root applies only before the change, or only after it",
         "no root applies it",
         finds=each(str, reach.is_unapplied)
         | each(seen.LooseValues, lambda layout, file: reach.is_unapplied(layout, file.path))),
    Rule(UNCALLED_MODULE, "alternative", "unused",
         "A Terraform module among other modules, with no backend and no caller", "no other module calls it",
         finds=each(seen.UncalledModule, reach.is_spare_module)),
    Rule("installed-elsewhere", "use", "unused", "A chart that only another environment installs",
         "only another environment deploys it",
         finds=each(seen.ReferencedPath, lambda _, chart: chart.by == "other environments")),
    Rule("generated-name", "name", "generated", "Flux's controllers (`gotk-components.yaml`)",
         finds=names.named_for("generated") | each(seen.ReferencedPath, names.is_generated)),
    Rule("tests-name", "name", "tests",
         "A folder such as `tests`, `fixtures` or `smoke-tests`. Also a mock such as `mock-api` or `sts-mock`, unless "
         "it is named for production or nothing else is deployed",
         finds=names.named_for("tests")),
    Rule("examples-name", "name", "examples",
         "A folder such as `examples` or `docs`, or a file such as `db.sample.yaml`",
         finds=names.named_for("examples")),
    Rule("tools-name", "name", "development", "A folder such as `.devcontainer`, `.github` or `hack`",
         finds=names.named_for("development")),
    Rule("vendored-name", "name", "vendored", "A folder such as `vendor`", finds=names.named_for("vendored")),
    Rule("retired-name", "name", "unused", "A name such as `archive`, `.archive`, `old` or `web.bak`",
         finds=names.named_for("unused")),
    Rule(OTHER_PRODUCTION, "name", _OTHER,
         "It belongs to another production environment, which the gate reads separately",
         finds=each(str, names.other_production)
         | each(seen.LooseValues, lambda layout, file: names.other_production(layout, file.path))
         | among(seen.ReleaseValues, names.releases_of_other_productions)
         | each(seen.Deployer, lambda layout, deployer: names.other_production(layout, *deployer.folders))),
    Rule("other-cluster", "name", _OTHER,
         "A folder in `clusters`, `envs` or `overlays`, next to the one that is read. If none has a conventional "
         "name, archlint reads the one with a test copy, or otherwise the largest",
         finds=each(str, names.other_cluster)),
    Rule("among-environments", "name", _OTHER, "`dev-payments` next to `production` and `staging`",
         finds=each(str, names.among_environments)),
    Rule("stage-twin", "name", _OTHER, "`wiki-dev` next to `wiki`, or `game-beta` next to `game-prod`",
         finds=each(str, Layout.stage_of)
         | each(seen.LooseValues, lambda layout, file: layout.stage_of(file.path))
         | each(seen.Deployer, alternatives.stage_of_targets)),
    Rule("environment-name", "name", _OTHER,
         "Its name indicates another environment (`staging/`, `feature-branch/`), or a second region or cluster "
         "(`prod-us` next to `prod-eu`)",
         finds=among(str, names.other_environments)
         | among(seen.Root, names.unnamed_production)
         | each(seen.Environment, lambda _, declared: declared.name)),
    Rule("overlay-of-stage", "name", _OTHER, "An overlay that builds only on a stage such as `../dev`, next to `prod`",
         finds=among(seen.Root, names.overlays_of_stages)),
    Rule("other-application", "name", _OTHER,
         "An Argo CD or Flux application whose values, path, cluster or namespace indicate another environment, or "
         "`web-staging` next to `web-prod`", finds=among(seen.Deployer, alternatives.other_deployers)),
    Rule("other-alternative", "name", _OTHER,
         "Any values file, variable file, workspace or stage except the one named for production. If one is required, "
         "archlint falls back to a name that indicates no environment",
         finds=among(seen.Alternative, alternatives.not_chosen)),
    Rule("same-release", "alternative", _OTHER, "A second production values file with the same image and name",
         finds=among(seen.ReleaseValues, copies.second_releases)),
    Rule("beside-production", "alternative", _OTHER,
         "A module, resource or workload alongside production, with one sign of another environment: `environment = "
         '"dev"`, or a name such as `staging_db` next to `prod_db`',
         finds=among(seen.Member, members.beside_production)),
    Rule("own-environment", "alternative", _OTHER,
         "A module, resource or workload anywhere, with two such signs: `web_dev` tagged `env: dev`, in `dev.tf`, or "
         "next to `web`", finds=among(seen.Member, members.own_environments)),
    Rule("environment-variable", "alternative", _OTHER,
         'A root module with `env = "otter"`, if its siblings set that variable to `production` and `staging`',
         finds=among(str, variables.other_environments)),
    Rule("excludes-production", "alternative", _OTHER,
         "A template or root module whose `AllowedValues` or `validation` allows only other environments. Also a "
         "values or variable file with `environment: staging`, unless it is named for production",
         finds=among(seen.RestrictedToEnvironments, variables.without_production)),
    Rule("rest-of-cluster", "name", _OTHER, "The rest of a second cluster, if half of it duplicates the first",
         finds=among(str, names.rest_of_clusters)),
    Rule("copied-root", "alternative", _OTHER, "A root module next to the production one, with the same resources",
         finds=among(str, copies.copied_roots)),
    Rule("kamal-sample", "use", "examples", "The sample deploy.yml from `kamal init`",
         "it still has the placeholder host from `kamal init`",
         finds=each(seen.Application, lambda _, file: file.hosts == word_set("host of kamal init"))),
    Rule("same-application", "alternative", "unused",
         "A second Kamal, Fly.io or Cloud Foundry file for the same application",
         "another file deploys this application to production",
         finds=among(str, copies.same_applications) | among(seen.Application, copies.second_files)),
    Rule("plan-is-read", "alternative", "unused", "A root module whose plan or state is read instead",
         "its plan or state is read instead", finds=among(seen.RootModule, copies.planned_roots)),
    Rule("runs-nothing", "alternative", "unused", "A remote module whose name suggests roles, DNS or similar",
         "the name of module '{}' suggests it runs no workloads",
         finds=each(seen.RemoteModule, lambda _, module: names.runs_nothing(module.words) and module.name)),
    Rule("cdk-bootstrap", "use", "generated", "The `cdk bootstrap` template",
         "it only bootstraps an account for the CDK",
         finds=each(seen.Template, names.is_cdk_bootstrap)),
    Rule("left-by-flux", "use", "unused", "Flux manages the cluster and its folder, but doesn't apply this path",
         "Flux doesn't apply it",
         finds=each(seen.Unreached, reach.is_left_by_flux) | each(seen.UnreachedLeader, reach.is_left_by_flux)),
    Rule("applied-elsewhere", "use", "unused", "Only another environment's applications refer to it",
         "only another environment applies it", finds=each(seen.Unreached, reach.is_applied_elsewhere)),
    Rule("lone-base", "alternative", "unused", "A `base` folder that no overlay uses", "no overlay uses it",
         finds=each(seen.Unreached, reach.is_lone_base)),
    Rule("not-in-kustomization", "use", "unused", "A file that isn't listed in the kustomization next to it",
         "its kustomization doesn't list it", finds=each(seen.Unreached, reach.is_beside_kustomization)),
    Rule("no-application", "use", "unused", "Applications deploy the neighbouring folders, but not this one",
         "no application deploys it", finds=each(seen.Unreached, reach.is_among_targets)),
    Rule("switched-off", "use", "unused", "A chart whose Application is disabled by the production values",
         "no Application in this environment deploys it",
         finds=each(seen.ReferencedPath, lambda _, chart: chart.by == "templates of charts")),
    Rule("base-of-others", "alternative", "unused", "A base used only by other environments' overlays",
         "no overlay in this environment uses it",
         finds=each(seen.ReferencedPath, lambda _, base: base.by == "other overlays")),
    Rule("base-of-unused", "alternative", "unused", "A base used only by overlays that nothing applies",
         "no application deploys its overlay",
         finds=each(seen.ReferencedPath, lambda _, base: base.by == "unused overlay")),
    Rule("same-workloads", "alternative", _OTHER, "A folder that duplicates most of a sibling folder's workloads",
         finds=among(seen.PlainFile, copies.copied_folders)),
    Rule("built-already", "alternative", "unused",
         "A plain file whose workloads are already deployed by an overlay or application",
         "an overlay or application already deploys the same workloads",
         finds=among(seen.PlainFile, copies.built_already)),
    Rule("repeated-root", "alternative", _OTHER, "An overlay or release that duplicates most of another's workloads",
         "it duplicates another overlay or release", finds=among(seen.BuiltRoot, copies.repeated_roots)),
    Rule("local-tool", "use", "development",
         "A manifest or overlay with no sign of production that Skaffold or Tilt runs locally: only in a profile such "
         "as `local`, or with an emulator or an image that is never pulled",
         "{} runs it locally", finds=each(seen.Unreached, _local_tool)),
    Rule("compose-name", "name", "development", "A Compose file such as `compose.dev.yml`",
         "its name suggests it is for '{}'",
         finds=each(seen.ComposeFile, compose.other_environment)),
    Rule("deployed-otherwise", "use", "development",
         "A Procfile, or a Compose file not named for production, if other files may deploy its application. So is "
         "a Compose file next to them that neither restarts an application nor runs a release of one. A name for "
         "production doesn't count if the merged files still mount source code or show similar signs. A Swarm stack "
         "with placement and update rules is read, unless it names another environment",
         "production is deployed from other files",
         finds=each(seen.Project, compose.is_deployed_otherwise)
         | each(seen.ComposeTemplate, compose.is_spare_template)
         | each(seen.Procfile, procfiles.is_deployed_otherwise)),
    Rule("development-sign", "use", "development",
         "A Compose file or Procfile with a mail catcher, an auto-reloading server, mounted source code or similar",
         "{}",
         finds=each(seen.Project, compose.sign_of_development) | each(seen.Layer, compose.sign_of_development)
         | each(seen.Procfile, procfiles.sign_of_development)),
    Rule("compose-override", "alternative", "development", "A Compose override file that isn't read",
         "it is a Compose override file",
         finds=each(seen.SpareLayer, lambda _, file: file.is_override)),
    Rule("other-project", "alternative", "unused",
         "A Compose file that isn't part of the most likely production project",
         "it isn't part of the Compose project that was read",
         finds=among(seen.Project, compose.other_projects) | each(seen.SpareLayer, lambda _, file: True)),
    Rule("encrypted", "read", "encrypted", "It is encrypted with git-crypt, SOPS or Ansible Vault"),
    Rule("ytt-template", "doubt", "deploys", "A ytt template",
         "it is a ytt template, and archlint doesn't evaluate its conditions or overlays",
         finds=each(str, doubts.is_ytt_template)),
    Rule("stage-folder", "doubt", "deploys",
         "A name such as `kafka-dev` or `staging.tf`, unless all are named that way",
         "it is named '{}'", finds=among(str, doubts.stage_folders)),
    Rule("stage-namespace", "doubt", "deploys", "The same, for a plain file's namespace",
         "it targets the '{}' namespace", finds=among(seen.PlainFile, doubts.stage_namespaces)),
    Rule("chart-left-over", "doubt", "deploys",
         "A chart that has no production values and isn't deployed, although other charts are",
         "this repository deploys other charts but not this one, so it was read with its default values",
         finds=each(seen.LoneChart, doubts.is_left_over)),
    Rule("no-production-values", "doubt", "deploys",
         "A chart with values for other sites but none for production. If it has only `values-staging.yaml`, its "
         "defaults count as production, unless other charts have production values",
         "the chart has values files such as {}, so it was read with its default values",
         finds=each(seen.BareChart, doubts.values_of_others)),
    Rule("chart-of-plug-in", "doubt", "deploys",
         "A chart rendered by an Argo CD plugin, unless you pass `--values`",
         "an Argo CD plugin supplies its values, so it was read without them",
         finds=each(seen.PluginChart, lambda layout, chart: True)),
    Rule("compose-left-over", "doubt", "deploys",
         "A production Compose file that no script runs or that lacks its base, if other files deploy the application",
         "other files deploy the application, and no pipeline or script runs this one as it is",
         finds=each(seen.Project, compose.is_left_over)),
    Rule("deprecated", "doubt", "deploys", "Its README opens by saying that it is deprecated or destroyed", "{}",
         finds=each(str, doubts.deprecation_notice)),
    Rule(WANTED, "read", "deploys", "It is named `production`, `prod`, `prd` or `live`, or matches `--env`"),
    Rule(UNNAMED, "read", "deploys", "Its name doesn't indicate an environment"),
)  # fmt: skip
BY_NAME = {rule.name: rule for rule in RULES}

_PROVEN = (
    CONFIGURED, UNAPPLIED, OTHER_PRODUCTION, "other-manifest", "installed-elsewhere", "generated-name",
    "excludes-production", "kamal-sample", "plan-is-read", "cdk-bootstrap", "applied-elsewhere", "switched-off",
    "base-of-others", "encrypted",
)  # fmt: skip
GUESSES = frozenset(rule.name for rule in RULES if rule.role != "deploys").difference(_PROVEN)
"""The rules that may skip a path wrongly. Only a file's content, a root that applies it or the team proves its role."""

VALUE_DOUBTS = ("ytt-template", "no-production-values", "chart-of-plug-in")
"""These doubt the values that a file was read with, not that production runs its workloads."""
MEMBER_RULES = ("beside-production", "own-environment")
"""These skip a resource or object in a file that may be read."""
COPY_RULES = ("same-application", "built-already", "base-of-unused")
PROJECT_RULES = ("compose-name", "deployed-otherwise", "development-sign", "compose-override", "other-project")
"""What these rules skip would replace something if it were read: a part of production, or its Compose project."""
