slug: alloydb
name: AlloyDB for PostgreSQL
kinds: [datastore]
machines: rented
aliases: [google-alloydb, gcp-alloydb]
variant_of: postgresql
resources: [google_alloydb_cluster]

commands:
  - step: failover
    command: gcloud alloydb instances failover INSTANCE --project PROJECT --region REGION --cluster $object
    target: the primary instance, which must have high availability enabled. Google replaces the old node, so don't stop the instance
    not_for: [elsewhere]
    source: &cli {title: "gcloud 528: the help of each command", year: 2025}
  - step: failover
    command: gcloud alloydb clusters promote SECONDARY --project PROJECT --region REGION
    target: the secondary cluster, in REGION. It keeps its own address, so repoint clients to it. Check that its standby, backups and settings match the old primary
    source: *cli
  - step: restore
    command: gcloud alloydb clusters restore $object-restored --project PROJECT --region REGION --source-cluster $object --point-in-time TIME --network NETWORK && gcloud alloydb instances create $object-restored --project PROJECT --region REGION --cluster $object-restored --instance-type PRIMARY --cpu-count CPUS --availability-type ZONAL
    target: a new single-node cluster. Set TIME to a UTC time before the corruption
    not_for: [standby]
    source: *cli
  - step: restore
    command: gcloud alloydb clusters restore $object-restored --project PROJECT --region REGION --source-cluster $object --point-in-time TIME --network NETWORK && gcloud alloydb instances create $object-restored --project PROJECT --region REGION --cluster $object-restored --instance-type PRIMARY --cpu-count CPUS --availability-type REGIONAL
    target: a new cluster with a standby in another zone. Set TIME to a UTC time before the corruption
    nodes: 2
    source: *cli
  - step: test-failover
    command: gcloud alloydb instances failover INSTANCE --project PROJECT --region REGION --cluster $object
    target: the primary instance, which must have high availability enabled
    not_for: [elsewhere, one-node]
    source: *cli

not_restored:
  - {what: primary instance, kept_by: --instance-type, source: &restoring {title: "AlloyDB API reference: clusters.restore", year: 2026}}
  - {what: database flags, source: *restoring}
  - {what: read pools, source: *restoring}

behaviours:
  - {does: shares-its-storage, source: {title: "AlloyDB documentation: Overview", url: "https://docs.cloud.google.com/alloydb/docs/overview", year: 2026}}
  - {does: replaces-its-leader, source: {title: "AlloyDB documentation: High availability", url: "https://docs.cloud.google.com/alloydb/docs/high-availability", year: 2026}}

settings:
  - {key: availabilityType, when: REGIONAL, field: nodes, value: 2}
  - {key: availabilityType, when: REGIONAL, field: replication.mode, value: sync}
  - {key: availabilityType, when: ZONAL, field: nodes, value: 1}

switches:
  - {of: failover, keys: [availabilityType], disabled_by: [ZONAL], enabled_by: REGIONAL, enabled_by_default: true,
     source: {title: "AlloyDB documentation: Basic instances", url: "https://cloud.google.com/alloydb/docs/basic-instance", year: 2026}}
