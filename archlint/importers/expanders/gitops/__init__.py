"""Follows Flux, Argo CD, helmfile and Terraform to the overlays and charts that they deploy.

An application's environment is inferred from its values files, path, destination or name. An object with several
destinations is drafted once, but checks on objects and changes see each cluster separately. Only Argo CD knows its
clusters, so the cluster generator yields one application with an unknown name. Hooks never run.
"""
