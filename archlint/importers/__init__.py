"""Drafts manifests from the files that teams have: one module for each source, all writing into one Draft.

A source's module has one `IMPORTER`; `drafting/importer.py` describes that record.

Each folder imports only those below it:

- `sources/`: one importer for each format. It states in the draft what the files say.
- `expanders/`: turns templates into what they deploy.
- `drafting/`: the draft, and what all sources share.
- `selection/`: walks a folder once, and decides what production is.
- `reading/`: turns YAML, JSON and TOML into `Part`s.

Rules:

- All files come through one `Tree` (`files/tree.py`): the disk, or a git revision. Each value keeps its place in a real
  file; one that cannot be resolved is `UNKNOWN`.
- Whatever part of production is skipped goes to `skip` as a `Gap`, with the lines and files that feed it.
- Readers report, and the table in `selection/rules.py` decides. A reader hands paths to `Repository.select`, or records
  of `selection/evidence.py` to `keep`, `judge` or `choose`, and follows the answer. It names no rule. So `roles` of the
  configuration wins in every source.
- Each thing in a `Production` has an `Address`. `Revisions` pairs two productions by address, through `moved` blocks,
  moved folders and renamed workloads. The `Target` of an object has its cluster: that keeps checks and pairs within one
  cluster, and changes no fingerprint.
"""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType

SOURCES: Mapping[str, tuple[str, str]] = MappingProxyType(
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
