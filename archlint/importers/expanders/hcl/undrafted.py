"""Types of resources that run or store something, and that the importers of clouds cannot draft."""

from __future__ import annotations

from archlint.importers.drafting.resource_kinds import KINDS, canonical, is_worth_a_note

_UNSUPPORTED_COMPONENT_TYPES = frozenset(
    {
        "kubernetes_replication_controller", "docker_container", "docker_service", "digitalocean_droplet",
        "aws_cloudformation_stack", "aws_spot_fleet_request", "aws_ec2_fleet", "aws_glue_job", "aws_transfer_server",
        "aws_dms_replication_instance", "google_compute_instance_from_template", "azurerm_container_app_job",
        "heroku_addon", "heroku_formation",
        "cloudflare_worker_script", "cloudflare_workers_script", "proxmox_vm_qemu", "proxmox_virtual_environment_vm",
        "vsphere_virtual_machine", "fastly_service_vcl", "fastly_service_compute", "fly_machine", "ec_deployment",
    }
)  # fmt: skip


_HOSTING_PROVIDER_PREFIXES = (
    "aws_", "google_", "azurerm_", "azapi_", "aiven_", "alicloud_", "civo_", "cloudfoundry_", "confluent_",
    "digitalocean_", "exoscale_", "hcloud_", "heroku_", "ibm_", "linode_", "mongodbatlas_", "oci_", "openstack_",
    "ovh_", "render_", "scaleway_", "upcloud_", "vultr_", "yandex_",
)  # fmt: skip
"""Providers that host things. Those of monitoring, code and identities have `service` and `project` too."""


def is_undrafted(type: str) -> bool:
    """Return whether a resource type runs or stores something, but no importer can draft it."""
    type = canonical(type)
    if type in KINDS:
        return False
    unversioned = type[:-3] if type[-3:-1] == "_v" else type  # without a suffix such as `_v2`
    if unversioned in _UNSUPPORTED_COMPONENT_TYPES:
        return True
    return type.startswith(_HOSTING_PROVIDER_PREFIXES) and is_worth_a_note(unversioned)
