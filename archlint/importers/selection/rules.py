"""What production is: one table of rules, of which the first that holds for a path decides.

A rule either has a function that finds its paths, or the reader of a format reports by its name that it holds.
`make schemas` writes docs/production.md from the table. A new rule needs two unrelated repositories that show it.
"""

from __future__ import annotations

from typing import Literal

from archlint.importers.selection import copies, doubts, members, names
from archlint.importers.selection.candidates import Condition, among, each
from archlint.importers.selection.evidence import Member
from archlint.importers.selection.layout import Layout
from archlint.importers.selection.record import Role
from archlint.records import dataclass, field

Kind = Literal["read", "name", "alternative", "use", "doubt"]
"""What a rule goes by. In a folder that the configuration says deploys, only names and alternatives still count."""

CONFIGURED, USED, WANTED, UNNAMED = "configured", "used-by-production", "wanted-environment", "no-environment"
_OTHER: Role = "other-environment"


@dataclass(frozen=True, slots=True)
class Rule:
    """`when` is for the manual. `reason` is for reports; `{}` in it is the detail that comes with the path."""

    name: str
    kind: Kind
    role: Role
    when: str
    reason: str = ""
    finds: Condition = field(default_factory=dict, compare=False)


RULES = (
    Rule(CONFIGURED, "read", "deploys", "`roles` of the configuration states its role"),
    Rule(USED, "read", "deploys", "An overlay, application or root module that is read includes or installs it"),
    Rule("other-manifest", "alternative", "unused", "For a live manifest, a folder with a live manifest of its own",
         "it has a live manifest of its own"),
    Rule("uncalled-module", "alternative", "unused",
         "A Terraform module among other modules, with no backend and no caller", "nothing here calls it"),
    Rule("installed-elsewhere", "use", "unused",
         "A chart that only another environment installs", "only another environment deploys it"),
    Rule("generated-name", "name", "generated", "The controllers of Flux, `gotk-components.yaml`",
         finds=names.named_for("generated")),
    Rule("tests-name", "name", "tests", "A folder such as `tests`, `fixtures` or `smoke-tests`",
         finds=names.named_for("tests")),
    Rule("examples-name", "name", "examples", "A folder such as `examples` or `docs`, a file such as `db.sample.yaml`",
         finds=names.named_for("examples")),
    Rule("tools-name", "name", "development", "A folder such as `.devcontainer`, `.github` or `hack`",
         finds=names.named_for("development")),
    Rule("vendored-name", "name", "vendored", "A folder such as `vendor`", finds=names.named_for("vendored")),
    Rule("retired-name", "name", "unused", "A name such as `archive`, `old` or `web.bak`",
         finds=names.named_for("unused")),
    Rule("other-cluster", "name", _OTHER,
         "A folder in `clusters`, `envs` or `overlays`, next to the one that is read. Where none has a usual name, "
         "the one with a copy for tests is read, else the largest", finds=each(str, names.other_cluster)),
    Rule("stage-twin", "name", _OTHER, "`wiki-dev` next to `wiki`, or `game-beta` next to `game-prod`",
         finds=each(str, Layout.stage_of)),
    Rule(names.BY_ENVIRONMENT, "name", _OTHER,
         "It names another environment, or a second region or cluster of the same: `staging/`, `prod-us` next to "
         "`prod-eu`. So do the targets of Argo CD",
         finds=among(str, names.other_environments)),
    Rule("beside-production", "alternative", _OTHER,
         "A module, resource or workload with one sign of another environment, where production runs next to it: "
         "`environment = \"dev\"`, or a name such as `staging_db` next to `prod_db`",
         finds=among(Member, members.beside_production)),
    Rule("own-environment", "alternative", _OTHER,
         "The same with two signs, whatever runs next to it: `web_dev` with the tag `env: dev`, in `dev.tf`, or next "
         "to `web`", finds=among(Member, members.own_environments)),
    Rule("copied-root", "alternative", _OTHER, "A root module next to that of production, with the same resources",
         finds=among(str, copies.copied_roots)),
    Rule("same-application", "alternative", "unused",
         "A second file of Kamal, Fly.io or Cloud Foundry for one application",
         "another file deploys this application to production", among(str, copies.same_applications)),
    Rule("plan-is-read", "alternative", "unused", "A root module whose plan or state is there",
         "its plan or state is read instead"),
    Rule("runs-nothing", "alternative", "unused", "A module from elsewhere that is named for roles, DNS or the like",
         "by its name, `{}` runs nothing"),
    Rule("cdk-bootstrap", "use", "generated", "The template of `cdk bootstrap`", "it prepares an account for the CDK"),
    Rule("kamal-sample", "use", "examples", "A deploy.yml as `kamal init` wrote it",
         "it still has the host that Kamal generates"),
    Rule("left-by-flux", "use", "unused", "Flux manages the cluster and its folder, and does not apply it",
         "Flux does not apply it"),
    Rule("applied-elsewhere", "use", "unused", "Only the applications of another environment name it",
         "only another environment applies it"),
    Rule("lone-base", "alternative", "unused", "A folder `base` that no overlay uses", "no overlay uses it"),
    Rule("not-in-kustomization", "use", "unused", "A file that the kustomization next to it does not name",
         "its kustomization does not name it"),
    Rule("no-application", "use", "unused", "Applications apply the folders around it, and not this one",
         "no application applies it"),
    Rule("switched-off", "use", "unused", "A chart whose Application the values of production switch off",
         "no Application of this environment deploys it"),
    Rule("base-of-others", "alternative", "unused", "A base that only overlays of other environments use",
         "no overlay of this environment uses it"),
    Rule("same-workloads", "alternative", _OTHER, "A folder with most of the workloads of the one next to it"),
    Rule("built-already", "alternative", "unused", "A plain file whose workloads an overlay or application deploys",
         "an overlay or an application deploys the same"),
    Rule("repeated-root", "alternative", _OTHER, "An overlay or release with most of the workloads of another",
         "it repeats another root"),
    Rule("compose-name", "name", "development", "A Compose file such as `compose.dev.yml`", "its name says {}"),
    Rule("deployed-otherwise", "use", "development",
         "A Compose file that is not named for production, where other files deploy", "other files deploy production"),
    Rule("development-sign", "use", "development",
         "One with a mail catcher, a server that reloads, its source mounted, or the like", "{}"),
    Rule("compose-override", "alternative", "development", "An override that is not read", "it is the override"),
    Rule("other-project", "alternative", "unused", "A Compose file that is no layer of the likeliest project",
         "no layer of the project that was read"),
    Rule("encrypted", "read", "encrypted", "git-crypt, SOPS or Ansible Vault has encrypted it"),
    Rule("ytt-template", "doubt", "deploys", "A template of ytt",
         "it is a template of ytt, whose conditions and overlays are not read", each(str, doubts.ytt_template)),
    Rule("stage-folder", "doubt", "deploys", "A name such as `kafka-dev` or `staging.tf`, where not all are named so",
         "it is named `{}`", among(str, doubts.stage_folders)),
    Rule("stage-namespace", "doubt", "deploys", "The same for the namespace of a plain file",
         "it is for the namespace `{}`"),
    Rule("chart-left-over", "doubt", "deploys",
         "A chart without values for production that nothing deploys, where other charts are deployed",
         "other charts are deployed from here and this one is not, so it was read with its defaults"),
    Rule("no-production-values", "doubt", "deploys",
         "A chart with values for other sites and none for production. With only `values-staging.yaml`, its defaults "
         "count as production's, unless other charts have values for production",
         "the chart has values such as {}, and was read without them"),
    Rule("compose-left-over", "doubt", "deploys",
         "A Compose file for production that no script runs, where other files deploy the application",
         "other files deploy the application, and no pipeline or script runs this one"),
    Rule("deprecated", "doubt", "deploys", "Its README opens by saying that it is deprecated or destroyed", "{}",
         each(str, doubts.farewell)),
    Rule(WANTED, "read", "deploys", "It is named `production`, `prod`, `prd` or `live`, or as `--env` says"),
    Rule(UNNAMED, "read", "deploys", "It names no environment"),
)  # fmt: skip
BY_NAME = {rule.name: rule for rule in RULES}
