"""What a repository deploys: rendered objects and resources, with the source location of each value.

Start at `model.py`. Its `Production` is one revision in one environment. Importers fill it, and checks only read it.

- Values: `parts.py` holds a file's content with positions, and `certainty.py` tells known values from unknown ones.
  `quantities.py` parses Kubernetes quantities, and `embedded_settings.py` the flags or configuration inside a value.
- Kubernetes: `objects.py`, `workloads.py`, `containers.py`, `selectors.py` and `placement.py`.
  `charts.py` has rendered Helm releases, and `inputs.py` the values given to charts and modules.
- Cloud resources: `resources.py`, their `values.py` and `defaults.py`, the types that hold data (`stores.py`), and
  CloudWatch alarms (`monitoring.py`).
- Programs: `programs.py` has what a workload runs. `dumps.py` recognises backup jobs, `schedulers.py` recognises
  schedulers, and `data_directories.py` says where a database keeps its data.
- Reporting: `identity.py` gives each thing an address, `naming.py` names it in a sentence, and `findings.py` has the
  finding that its checks yield.
- Validity: `validity/` compares an object, or a Compose file or kustomization (`documents.py`), with its schema.
  `references.py` follows names, with `object_references.py` and `defined_names.py` for Kubernetes.
- Datastores' servers: `servers.py`, their `images.py` and `image_tags.py`, and which new version is safe
  (`store_versions.py`, `server_changes.py`).
- Faulty settings: `verdicts/` finds safeguards that are configured but don't work, and `conflicts.py` finds settings
  that a platform rejects together.

To compare two revisions, start at `changes.py`, which pairs the base's objects and resources with the head's.

- `value_edits.py` is the only diff of deployment values. `changed_settings.py` finds a component's changed settings,
  `safeguards.py` the edits that weaken a safeguard or cut a resource, and `ratios.py` the factor of a change.
  `schema_wipes.py` finds the effective settings by which an application starts to drop its tables.
- `links.py` makes links comparable across formats, `traffic.py` decides when a workload takes over another's traffic,
  and `provenance.py` records the inputs of safeguards whose values are unknown.
- `blind_spots.py`, `cited_code.py` and `edited_fields.py` hold what the comparison finds, for checks to report.
"""
