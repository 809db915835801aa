"""Computes a system's monthly cost from its manifest and the providers' price lists.

- Machines are billed as hours x instances. Storage is GB x replicas, or the disk size if that is set. Disks included
  with a machine are free. A backup is one full copy. Requests use their 30-day mean, and data transfer is mean rate x
  size.
- Publishes and forwards with no declared frequency use the same assumptions as `check`. If usage is only partly known,
  the total includes the known part. A function's 512MB counts as half a GB.
- An unlisted size is priced in proportion to another in its family. Google Cloud machines get the sustained use
  discount. Prices with `tiers` apply to each component separately.
- Autoscaled instances are counted at the mean load. Without a mean, the cost is a range. An EKS node group ranges from
  its desired size to its maximum.
- A component that runs on another is included in that one's cost, except for its volumes. A component that only
  reserves CPU and memory is included in the cost of its system's cluster, if the cluster declares its machines.
- A flow is charged the share of each component's cost that its requests cause. Costs that no flow reaches aren't
  attributed to any.
- EKS, RDS and Aurora versions whose standard support had ended by December 2026 are charged for extended support. The
  higher fee from the third year and ElastiCache's fee are mentioned but not priced.
- A machine image is recognised by its name, its public parameter or the data source that looks it up. Windows is priced
  on AWS and Azure. On Google Cloud and T instances it is only mentioned, as are RHEL, SUSE and SQL Server.
- The provider and region are inferred from `billing`, the technology, the machine, or region and zone names. A resource
  uses its provider's region, including for aliased providers. Anything outside a component uses the system's region.
"""
