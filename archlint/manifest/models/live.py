"""What a live manifest adds to the language: where its deployment files are."""

from __future__ import annotations

from typing import Annotated, Literal

from archlint.manifest.fields import ByKind, Either, Label, Name
from archlint.manifest.models.base import Spec, stated

Paths = Either[Label, list[Label]]


class FromSpec(Spec):
    """The sources of `--from`, each with a path or a list of paths from the manifest's folder."""

    auto: Paths | None = stated("Folders that are searched for all sources.")
    compose: Paths | None = stated("Compose files.")
    score: Paths | None = stated("Score workloads.")
    backstage: Paths | None = stated("Backstage catalogs.")
    kubernetes: Paths | None = stated("Kubernetes objects, also of operators.")
    helm: Paths | None = stated("Helm charts, also behind Argo CD, Flux and helmfile.")
    kustomize: Paths | None = stated("Kustomize overlays, also behind Argo CD and Flux.")
    istio: Paths | None = stated("Istio rules, together with Kubernetes objects.")
    envoy: Paths | None = stated("Static Envoy configurations.")
    terraform: Paths | None = stated("Terraform, OpenTofu and Terragrunt: HCL, plans, states.")
    cloudformation: Paths | None = stated("CloudFormation and SAM templates.")
    serverless: Paths | None = stated("Files of the Serverless Framework.")
    kamal: Paths | None = stated("Kamal configurations.")
    cloud_foundry: Paths | None = stated("Cloud Foundry manifests.", alias="cloud-foundry")
    fly: Paths | None = stated("Configurations of Fly.io.")
    procfile: Paths | None = stated("Procfiles.")
    structurizr: Paths | None = stated("Structurizr workspaces.")
    calm: Paths | None = stated("CALM architectures.")
    threagile: Paths | None = stated("Threagile models.")
    asyncapi: Paths | None = stated("AsyncAPI documents.")
    openapi: Paths | None = stated("OpenAPI documents.")
    openslo: Paths | None = stated("OpenSLO objectives.")
    sloth: Paths | None = stated("Sloth objectives.")
    pyrra: Paths | None = stated("Pyrra objectives.")
    jaeger: Paths | None = stated("Traces from Jaeger, OpenTelemetry or Zipkin.")
    service_graph: Paths | None = stated("Kiali graphs, service graph metrics.", alias="service-graph")
    env: Name | None = stated("Environment to read; production if not stated.")
    values: Paths | None = stated("Files with values for Helm charts.")
    charts: Paths | None = stated("Folders with the remote charts, as `helm pull` leaves them.")
    var_files: Paths | None = stated("Files with variables for Terraform or Cloud Foundry.")


SourceName = Literal[
    "auto", "compose", "score", "backstage", "kubernetes", "helm", "kustomize", "istio", "envoy", "terraform",
    "cloudformation", "serverless", "kamal", "cloud-foundry", "fly", "procfile", "structurizr", "calm", "threagile",
    "asyncapi", "openapi", "openslo", "sloth", "pyrra", "jaeger", "service-graph", "none",
]  # fmt: skip
From = Annotated[SourceName | FromSpec, ByKind()]
