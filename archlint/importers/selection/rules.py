"""Decides what production is, by one table of rules. The first rule that applies to a path wins.

Readers report the records of `evidence.py`; each row says which types it is about, and when it holds for them.
`make schemas` writes docs/reference/production.md from the table.
A new rule needs two unrelated repositories that show it.
"""

from __future__ import annotations

from typing import Literal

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
from archlint.records import dataclass, field

Kind = Literal["read", "name", "alternative", "use", "doubt"]
"""The evidence that a rule uses. In a folder that is configured to deploy, only names and alternatives count."""

CONFIGURED, USED, WANTED, UNNAMED = "configured", "used-by-production", "wanted-environment", "no-environment"
OTHER_PRODUCTION = "other-production"
_OTHER: Role = "other-environment"


@dataclass(frozen=True, slots=True)
class Rule:
    """One rule. `when` is for the manual. `reason` is for reports; its `{}` is filled with the match's detail."""

    name: str
    kind: Kind
    role: Role
    when: str
    reason: str = ""
    finds: Condition = field(default_factory=dict, compare=False)

    def verdict(self, form: str, detail: str) -> Entry:
        """Return the inventory entry for a match of this rule, without its path."""
        environment, subject = (detail, "") if self.role == _OTHER else ("", detail)
        return Entry("", self.role, form, environment, self.reason.format(detail), subject=subject, rule=self.name)


RULES = (
    Rule(CONFIGURED, "read", "deploys", "`roles` of the configuration states its role"),
    Rule(USED, "read", "deploys", "An overlay, application or root module that is read includes or installs it"),
    Rule("other-manifest", "alternative", "unused", "For a live manifest, a folder with a live manifest of its own",
         "it has its own live manifest",
         finds=each(seen.ManifestFolder, lambda _, own: not f"{own.asking}/".startswith(f"{own.path}/"))),
    Rule("uncalled-module", "alternative", "unused",
         "A Terraform module among other modules, with no backend and no caller", "no other module calls it",
         finds=each(seen.UncalledModule, reach.is_spare_module)),
    Rule("installed-elsewhere", "use", "unused", "A chart that only another environment installs",
         "only another environment deploys it",
         finds=each(seen.Named, lambda _, chart: chart.by == "other environments")),
    Rule("generated-name", "name", "generated", "The controllers of Flux, `gotk-components.yaml`",
         finds=names.named_for("generated") | each(seen.Named, names.is_generated)),
    Rule("tests-name", "name", "tests", "A folder such as `tests`, `fixtures` or `smoke-tests`",
         finds=names.named_for("tests")),
    Rule("examples-name", "name", "examples", "A folder such as `examples` or `docs`, a file such as `db.sample.yaml`",
         finds=names.named_for("examples")),
    Rule("tools-name", "name", "development", "A folder such as `.devcontainer`, `.github` or `hack`",
         finds=names.named_for("development")),
    Rule("vendored-name", "name", "vendored", "A folder such as `vendor`", finds=names.named_for("vendored")),
    Rule("retired-name", "name", "unused", "A name such as `archive`, `old` or `web.bak`",
         finds=names.named_for("unused")),
    Rule(OTHER_PRODUCTION, "name", _OTHER, "The gate reads each production alone, and this is of another one",
         finds=each(str, names.other_production)
         | each(seen.LooseValues, lambda layout, file: names.other_production(layout, file.path))
         | among(seen.ReleaseValues, names.releases_of_other_productions)
         | each(seen.Deployer, lambda layout, deployer: names.other_production(layout, *deployer.folders))),
    Rule("other-cluster", "name", _OTHER,
         "A folder in `clusters`, `envs` or `overlays`, next to the one that is read. Where none has a usual name, "
         "the one with a copy for tests is read, else the largest", finds=each(str, names.other_cluster)),
    Rule("among-environments", "name", _OTHER, "`dev-payments` next to `production` and `staging`",
         finds=each(str, names.among_environments)),
    Rule("stage-twin", "name", _OTHER, "`wiki-dev` next to `wiki`, or `game-beta` next to `game-prod`",
         finds=each(str, Layout.stage_of)
         | each(seen.LooseValues, lambda layout, file: layout.stage_of(file.path))
         | each(seen.Deployer, alternatives.stage_of_targets)),
    Rule("environment-name", "name", _OTHER,
         "It names another environment, or a second region or cluster of the same: `staging/`, `prod-us` next to "
         "`prod-eu`",
         finds=among(str, names.other_environments)
         | among(seen.Root, names.unnamed_production)
         | each(seen.Environment, lambda _, declared: declared.name)),
    Rule("other-application", "name", _OTHER,
         "An application of Argo CD or Flux whose values, path, cluster or namespace name another environment, or "
         "`web-staging` next to `web-prod`", finds=among(seen.Deployer, alternatives.other_deployers)),
    Rule("other-alternative", "name", _OTHER,
         "Of values files, variable files, workspaces or stages, each but the one that is named for production. Where "
         "one is needed, a name that shows no environment will do",
         finds=among(seen.Alternative, alternatives.not_chosen)),
    Rule("same-release", "alternative", _OTHER, "A second values file of production with the same image and name",
         finds=among(seen.ReleaseValues, copies.second_releases)),
    Rule("beside-production", "alternative", _OTHER,
         "A module, resource or workload with one sign of another environment, where production runs next to it: "
         '`environment = "dev"`, or a name such as `staging_db` next to `prod_db`',
         finds=among(seen.Member, members.beside_production)),
    Rule("own-environment", "alternative", _OTHER,
         "The same with two signs, whatever runs next to it: `web_dev` with the tag `env: dev`, in `dev.tf`, or next "
         "to `web`", finds=among(seen.Member, members.own_environments)),
    Rule("environment-variable", "alternative", _OTHER,
         'A root module with `env = "otter"`, where those next to it set that variable to `production` and `staging`',
         finds=among(str, variables.other_environments)),
    Rule("excludes-production", "alternative", _OTHER,
         "A template or root module that allows only other environments, by `AllowedValues` or a `validation`. A file "
         "of values or variables with `environment: staging`, unless it is named for production",
         finds=among(seen.Restricted, variables.without_production)),
    Rule("rest-of-cluster", "name", _OTHER, "The rest of a second cluster, half of which repeats the first",
         finds=among(str, names.rest_of_clusters)),
    Rule("copied-root", "alternative", _OTHER, "A root module next to that of production, with the same resources",
         finds=among(str, copies.copied_roots)),
    Rule("kamal-sample", "use", "examples", "A deploy.yml as `kamal init` wrote it",
         "it still has the placeholder host from `kamal init`",
         finds=each(seen.Application, lambda _, file: file.hosts == word_set("host of kamal init"))),
    Rule("same-application", "alternative", "unused",
         "A second file of Kamal, Fly.io or Cloud Foundry for one application",
         "another file deploys this application to production",
         finds=among(str, copies.same_applications) | among(seen.Application, copies.second_files)),
    Rule("plan-is-read", "alternative", "unused", "A root module whose plan or state is there",
         "its plan or state is read instead", finds=among(seen.RootModule, copies.planned_roots)),
    Rule("runs-nothing", "alternative", "unused", "A module from elsewhere that is named for roles, DNS or the like",
         "the name of module '{}' suggests it runs no workloads",
         finds=each(seen.RemoteModule, lambda _, module: names.runs_nothing(module.words) and module.name)),
    Rule("cdk-bootstrap", "use", "generated", "The template of `cdk bootstrap`",
         "it only bootstraps an account for the CDK",
         finds=each(seen.Template, names.is_cdk_bootstrap)),
    Rule("left-by-flux", "use", "unused", "Flux manages the cluster and its folder, and does not apply it",
         "Flux doesn't apply it",
         finds=each(seen.Unreached, reach.is_left_by_flux) | each(seen.UnreachedLeader, reach.is_left_by_flux)),
    Rule("applied-elsewhere", "use", "unused", "Only the applications of another environment name it",
         "only another environment applies it", finds=each(seen.Unreached, reach.is_applied_elsewhere)),
    Rule("lone-base", "alternative", "unused", "A folder `base` that no overlay uses", "no overlay uses it",
         finds=each(seen.Unreached, reach.is_lone_base)),
    Rule("not-in-kustomization", "use", "unused", "A file that the kustomization next to it does not name",
         "its kustomization doesn't list it", finds=each(seen.Unreached, reach.is_beside_kustomization)),
    Rule("no-application", "use", "unused", "Applications apply the folders around it, and not this one",
         "no application deploys it", finds=each(seen.Unreached, reach.is_among_targets)),
    Rule("switched-off", "use", "unused", "A chart whose Application the values of production switch off",
         "no Application in this environment deploys it",
         finds=each(seen.Named, lambda _, chart: chart.by == "templates of charts")),
    Rule("base-of-others", "alternative", "unused", "A base that only overlays of other environments use",
         "no overlay in this environment uses it", finds=each(seen.Named, lambda _, base: base.by == "other overlays")),
    Rule("same-workloads", "alternative", _OTHER, "A folder with most of the workloads of the one next to it",
         finds=among(seen.PlainFile, copies.copied_folders)),
    Rule("built-already", "alternative", "unused", "A plain file whose workloads an overlay or application deploys",
         "an overlay or application already deploys the same workloads",
         finds=among(seen.PlainFile, copies.built_already)),
    Rule("repeated-root", "alternative", _OTHER, "An overlay or release with most of the workloads of another",
         "it duplicates another overlay or release", finds=among(seen.Built, copies.repeated_roots)),
    Rule("compose-name", "name", "development", "A Compose file such as `compose.dev.yml`",
         "its name suggests it is for '{}'",
         finds=each(seen.ComposeFile, compose.other_environment)),
    Rule("deployed-otherwise", "use", "development",
         "A Procfile, or a Compose file that is not named for production, where other files deploy",
         "production is deployed from other files",
         finds=each(seen.Project, compose.is_deployed_otherwise)
         | each(seen.ComposeTemplate, compose.is_spare_template)
         | each(seen.Procfile, procfiles.is_deployed_otherwise)),
    Rule("development-sign", "use", "development",
         "One with a mail catcher, a server that reloads, its source mounted, or the like", "{}",
         finds=each(seen.Project, compose.sign_of_development) | each(seen.Layer, compose.sign_of_development)
         | each(seen.Procfile, procfiles.sign_of_development)),
    Rule("compose-override", "alternative", "development", "An override that is not read",
         "it is a Compose override file",
         finds=each(seen.SpareLayer, lambda _, file: file.is_override)),
    Rule("other-project", "alternative", "unused", "A Compose file that is no layer of the likeliest project",
         "it isn't part of the Compose project that was read",
         finds=among(seen.Project, compose.other_projects) | each(seen.SpareLayer, lambda _, file: True)),
    Rule("encrypted", "read", "encrypted", "git-crypt, SOPS or Ansible Vault has encrypted it"),
    Rule("ytt-template", "doubt", "deploys", "A template of ytt",
         "it is a ytt template, and archlint doesn't evaluate its conditions or overlays",
         finds=each(str, doubts.is_ytt_template)),
    Rule("stage-folder", "doubt", "deploys", "A name such as `kafka-dev` or `staging.tf`, where not all are named so",
         "it is named '{}'", finds=among(str, doubts.stage_folders)),
    Rule("stage-namespace", "doubt", "deploys", "The same for the namespace of a plain file",
         "it targets the '{}' namespace", finds=among(seen.PlainFile, doubts.stage_namespaces)),
    Rule("chart-left-over", "doubt", "deploys",
         "A chart without values for production that nothing deploys, where other charts are deployed",
         "this repository deploys other charts but not this one, so it was read with its default values",
         finds=each(seen.LoneChart, doubts.is_left_over)),
    Rule("no-production-values", "doubt", "deploys",
         "A chart with values for other sites and none for production. With only `values-staging.yaml`, its defaults "
         "count as production's, unless other charts have values for production",
         "the chart has values files such as {}, so it was read with its default values",
         finds=each(seen.BareChart, doubts.values_of_others)),
    Rule("chart-of-plug-in", "doubt", "deploys",
         "A chart that a plug-in of Argo CD renders, unless `--values` is given",
         "an Argo CD plugin supplies its values, so it was read without them",
         finds=each(seen.PluginChart, lambda layout, chart: True)),
    Rule("compose-left-over", "doubt", "deploys",
         "A Compose file for production that no script runs, where other files deploy the application",
         "other files deploy the application, and no pipeline or script runs this one",
         finds=each(seen.Project, compose.is_left_over)),
    Rule("deprecated", "doubt", "deploys", "Its README opens by saying that it is deprecated or destroyed", "{}",
         finds=each(str, doubts.deprecation_notice)),
    Rule(WANTED, "read", "deploys", "It is named `production`, `prod`, `prd` or `live`, or as `--env` says"),
    Rule(UNNAMED, "read", "deploys", "It names no environment"),
)  # fmt: skip
BY_NAME = {rule.name: rule for rule in RULES}
