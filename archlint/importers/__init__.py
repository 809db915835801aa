"""Drafts manifests from a team's existing files. Each source has a module, and all write to one `Draft`.

A source's module defines one `IMPORTER`, a record described in `drafting/importer.py`.

Each folder imports only those below it:

- `sources/`: one importer per format, which adds the files' facts to the draft.
- `expanders/`: renders templates into what they deploy.
- `drafting/`: the draft, and the code that all sources share.
- `selection/`: walks a folder once, and decides which files belong to production.
- `reading/`: parses YAML, JSON and TOML into `Part`s.

Rules:

- All files are read through one `Tree` (`files/tree.py`), which is the disk or a git revision. Each value
  keeps its location in a real file. A value that can't be resolved is `UNKNOWN`.
- Any skipped part of production is passed to `skip` as a `Gap`, with the lines and files that feed it.
- Readers report evidence, and the table in `selection/rules.py` decides. A reader passes paths to
  `Repository.select`, or records from `selection/evidence.py` to `keep`, `rejected_among` or `choose`, and follows
  the result. It never names a rule, so the configuration's `roles` takes precedence in every source.
- Everything in a `Production` has an `Address`. `Revisions` pairs the base and head by address, following `moved`
  blocks, moved folders and renamed workloads. An object's `Target` names its cluster, which keeps checks and pairs
  within one cluster but doesn't affect fingerprints.
"""

from __future__ import annotations

from collections.abc import Mapping

SOURCES: Mapping[str, tuple[str, str]] = frozendict(
    {
        "compose": ("archlint.importers.sources.compose", "Compose files"),
        "score": ("archlint.importers.sources.score", "Score workloads"),
        "backstage": ("archlint.importers.sources.backstage", "Backstage catalogs"),
        "kubernetes": ("archlint.importers.sources.kubernetes", "Kubernetes objects, including operator resources"),
        "helm": ("archlint.importers.sources.gitops", "Helm charts, also via Argo CD, Flux and helmfile"),
        "kustomize": ("archlint.importers.sources.gitops", "Kustomize overlays, also via Argo CD and Flux"),
        "istio": ("archlint.importers.sources.istio", "Istio rules, together with Kubernetes objects"),
        "envoy": ("archlint.importers.sources.envoy", "static Envoy configurations"),
        "terraform": ("archlint.importers.sources.terraform", "Terraform, OpenTofu and Terragrunt: HCL, plans, states"),
        "cloudformation": ("archlint.importers.sources.cloudformation", "CloudFormation and SAM templates"),
        "serverless": ("archlint.importers.sources.serverless", "Serverless Framework serverless.yml"),
        "kamal": ("archlint.importers.sources.platforms.kamal", "Kamal configurations"),
        "cloud-foundry": ("archlint.importers.sources.platforms.cloud_foundry", "Cloud Foundry manifests"),
        "fly": ("archlint.importers.sources.platforms.fly", "Fly.io fly.toml"),
        "procfile": ("archlint.importers.sources.platforms.procfile", "Heroku-style Procfiles"),
        "structurizr": ("archlint.importers.sources.structurizr", "Structurizr workspaces"),
        "calm": ("archlint.importers.sources.calm", "CALM architectures"),
        "threagile": ("archlint.importers.sources.threagile", "Threagile models"),
        "asyncapi": ("archlint.importers.sources.asyncapi", "AsyncAPI documents"),
        "openapi": ("archlint.importers.sources.openapi", "OpenAPI documents"),
        "openslo": ("archlint.importers.sources.objectives.openslo", "OpenSLO definitions"),
        "sloth": ("archlint.importers.sources.objectives.sloth", "Sloth SLOs"),
        "pyrra": ("archlint.importers.sources.objectives.pyrra", "Pyrra SLOs"),
        "jaeger": ("archlint.importers.sources.jaeger", "traces from Jaeger, OpenTelemetry or Zipkin"),
        "service-graph": ("archlint.importers.sources.service_graph", "Kiali graphs, service graph metrics"),
    }
)
"""Each source by its name on the command line: the module that reads it, and what it is called."""

PROMETHEUS = "prometheus"
"""The only source that is a server instead of files. Only `import` and `drift` query it."""

DEPLOYED = (
    "kubernetes",
    "helm",
    "kustomize",
    "cloudformation",
    "serverless",
    "terraform",
    "kamal",
    "cloud-foundry",
    "fly",
    "compose",
    "score",
    "procfile",
)
"""Sources that say what runs, the nearest to production first. Where sources differ, the first wins."""
