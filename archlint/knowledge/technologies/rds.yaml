slug: rds
name: Amazon RDS
kinds: [datastore]
machines: rented
aliases: [aws-rds, amazon-rds]
modes: {postgresql: ">=0", mysql: ">=0", mariadb: ">=0", sqlserver: ">=0", oracle: ">=0"}
variants:
  - {names: [rds-postgresql, rds-postgres], mode: postgresql, runs: postgresql}
  - {names: [rds-mysql], mode: mysql, runs: mysql}
  - {names: [rds-mariadb], mode: mariadb, runs: mariadb}
  - {names: [rds-sqlserver, rds-sql-server], mode: sqlserver, runs: sql-server}
  - {names: [rds-oracle], mode: oracle, runs: oracle}
resources: [aws_db_instance, "AWS::RDS::DBInstance"]

x-sources:
  quotas: &quotas {title: "Amazon RDS user guide: Quotas and constraints", url: "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/CHAP_Limits.html", year: 2026}
  storage: &storage {title: "Amazon RDS user guide: DB instance storage", url: "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/CHAP_Storage.html", year: 2026}
  volumes: &volumes {title: "Amazon RDS user guide: Increasing DB instance storage capacity", url: "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/USER_PIOPS.ModifyingExisting.html", year: 2026}
  failover: &failover {title: "Amazon RDS user guide: Failing over a Multi-AZ DB instance", url: "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/Concepts.MultiAZ.Failover.html", year: 2026}
  cluster: &cluster {title: "Amazon RDS user guide: Failing over a Multi-AZ DB cluster", url: "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/multi-az-db-clusters-concepts-failover.html", year: 2026}
  backups: &backups {title: "Amazon RDS user guide: Backup retention period", url: "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/USER_WorkingWithAutomatedBackups.BackupRetention.html", year: 2026}
  sla: &sla {title: "Amazon RDS service level agreement", url: "https://aws.amazon.com/rds/sla/", year: 2024}
  slalist: &slalist {title: "cloud-sla: a list of published cloud SLAs", url: "https://github.com/mikaelvesavuori/cloud-sla", year: 2023}
  transfer: &transfer {title: "AWS data transfer pricing guide (wring.co)", url: "https://wring.co/blog/aws-data-transfer-pricing-guide", year: 2026}

behaviours:
  - {does: replaces-its-leader, source: {title: "Amazon RDS user guide: Failing over a Multi-AZ DB instance", url: "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/Concepts.MultiAZ.Failover.html", year: 2026}}
  - {does: has-one-leader, source: *cluster}
  - {does: locks-rows, note: as its engines do, source: {title: "Amazon RDS API reference", url: "https://github.com/boto/botocore/blob/0e6e2404b85d/botocore/data/rds/2014-10-31/service-2.json", year: 2026}}
  - {does: has-connection-poolers, note: such as RDS Proxy, source: {title: "Amazon RDS API reference", url: "https://github.com/boto/botocore/blob/0e6e2404b85d/botocore/data/rds/2014-10-31/service-2.json", year: 2026}}

limits:
  - id: max_connections
    value: 5000
    unit: connections
    scope: instance
    kind: default
    key: max_connections
    measure: connections
    condition: {mode: postgresql}
    memory_each: 9531392
    breaks: new connections are refused, and pools that retry cause a connection storm
    error: "FATAL: sorry, too many clients already"
    note: >-
      at most memory in bytes / 9,531,392 (about 112 per GiB), capped at 5,000. A proxy or pooler reduces the connections
      needed
    raising: {up_to: 5000}
    confidence: high
    source: *quotas
  - id: max_connections
    value: 100000
    unit: connections
    scope: instance
    kind: default
    key: max_connections
    measure: connections
    condition: {mode: mysql}
    memory_each: 12582880
    breaks: new connections are refused
    error: "ERROR 1040 (HY000): Too many connections"
    note: at most memory in bytes / 12,582,880 (about 85 per GiB). It can't be set above 100,000
    raising:
      up_to: 10000
      source: {title: "MySQL reference manual: Connection interfaces", url: "https://docs.oracle.com/cd/E17952_01/mysql-5.6-en/connection-interfaces.html", year: 2021}
    confidence: medium
    source: *quotas
  - id: max_connections
    value: 100000
    unit: connections
    scope: instance
    kind: default
    key: max_connections
    measure: connections
    condition: {mode: mariadb, versions: "<10.5"}
    memory_each: 12582880
    breaks: new connections are refused
    error: "ERROR 1040 (HY000): Too many connections"
    note: at most memory in bytes / 12,582,880 (about 85 per GiB). It can't be set above 100,000
    raising:
      up_to: 10000
      source: {title: "MySQL reference manual: Connection interfaces", url: "https://docs.oracle.com/cd/E17952_01/mysql-5.6-en/connection-interfaces.html", year: 2021}
    confidence: medium
    source: *quotas
  - id: max_connections
    value: 12000
    unit: connections
    scope: instance
    kind: default
    measure: connections
    breaks: new connections are refused
    key: max_connections
    condition: {mode: mariadb, versions: ">=10.5"}
    memory_each: 25165760
    error: "ERROR 1040 (HY000): Too many connections"
    note: at most memory in bytes / 25,165,760 (about 42 per GiB), capped at 12,000
    raising:
      up_to: 10000
      source: {title: "MySQL reference manual: Connection interfaces", url: "https://docs.oracle.com/cd/E17952_01/mysql-5.6-en/connection-interfaces.html", year: 2021}
    confidence: high
    source: *quotas
  - id: storage
    value: 64
    unit: TiB
    scope: instance
    kind: hard
    key: AllocatedStorage
    also: [MaxAllocatedStorage]
    key_unit: GiB
    measure: database_size
    condition: {mode: postgresql}
    breaks: storage can't grow, and the instance stops accepting writes once it is full
    error: storage-full
    confidence: high
    source: *storage
  - id: storage
    value: 64
    unit: TiB
    scope: instance
    kind: hard
    key: AllocatedStorage
    also: [MaxAllocatedStorage]
    key_unit: GiB
    measure: database_size
    condition: {mode: mysql}
    breaks: storage can't grow, and the instance stops accepting writes once it is full
    error: storage-full
    confidence: high
    source: *storage
  - id: storage
    value: 64
    unit: TiB
    scope: instance
    kind: hard
    key: AllocatedStorage
    also: [MaxAllocatedStorage]
    key_unit: GiB
    measure: database_size
    condition: {mode: mariadb}
    breaks: storage can't grow, and the instance stops accepting writes once it is full
    error: storage-full
    confidence: high
    source: *storage
  - id: storage
    value: 256
    unit: TiB
    scope: instance
    kind: hard
    measure: database_size
    condition: {mode: oracle}
    breaks: storage can't grow, and the instance stops accepting writes once it is full
    error: storage-full
    note: 64 TiB on the primary volume, more with additional volumes
    confidence: low
    source: *storage
  - id: primary_volume
    value: 64
    unit: TiB
    scope: volume
    kind: hard
    key: AllocatedStorage
    also: [MaxAllocatedStorage]
    key_unit: GiB
    condition: {mode: oracle}
    breaks: a larger volume is rejected, so more storage needs additional volumes
    confidence: high
    source: *volumes
  - id: storage
    value: 256
    unit: TiB
    scope: instance
    kind: hard
    measure: database_size
    condition: {mode: sqlserver}
    breaks: storage can't grow, and the instance stops accepting writes once it is full
    error: storage-full
    note: 16 TiB on the primary volume, 64 TiB on io2, more with additional volumes
    confidence: low
    source: *storage
  - id: primary_volume
    value: 64
    unit: TiB
    scope: volume
    kind: hard
    key: AllocatedStorage
    also: [MaxAllocatedStorage]
    key_unit: GiB
    condition: {mode: sqlserver}
    breaks: a larger volume is rejected, so more storage needs additional volumes
    confidence: high
    source: *volumes
  - id: total_storage
    value: 100000
    unit: GiB
    scope: account and region
    kind: quota
    measure: account_size
    breaks: instances can't be created or given more storage
    error: StorageQuotaExceeded
    note: the source says GB
    confidence: high
    source: *quotas
  - id: read_replicas
    value: 15
    unit: replicas
    scope: instance
    kind: quota
    breaks: no more read replicas can be added
    error: InstanceQuotaExceeded
    note: MySQL, MariaDB and PostgreSQL; standbys are not counted
    confidence: high
    source: *quotas
  - id: instances
    value: 40
    unit: instances
    scope: account and region
    kind: quota
    measure: account_nodes
    breaks: no more instances or replicas can be created, even by restoring a backup
    error: InstanceQuotaExceeded
    note: shared with Aurora; lower for licence-included instances
    confidence: high
    source: *quotas
  - id: iops
    value: 256000
    unit: operations/s
    scope: instance
    kind: hard
    key: iops
    breaks: disk I/O queues up, which delays commits
    note: io2 Block Express on large instances
    confidence: high
    source: *storage
  - id: storage_throughput
    value: 16000
    unit: MiB/s
    scope: instance
    kind: hard
    key: storage_throughput
    key_unit: MiB/s
    breaks: disk I/O queues up
    note: io2 Block Express
    confidence: high
    source: *storage
  - id: failover_time
    value: 120
    unit: s
    scope: Multi-AZ instance
    kind: recommended
    condition: {tier: multi-az}
    breaks: connections drop and writes fail until DNS points to the standby, or longer for clients that cache DNS
    note: typically 60 to 120 s, and longer with large transactions
    confidence: high
    source: *failover
  - id: failover_time
    value: 35
    unit: s
    scope: Multi-AZ cluster
    kind: recommended
    condition: {tier: multi-az-cluster}
    breaks: connections drop and writes fail
    note: typically faster, if the readers aren't lagging
    confidence: high
    source: *cluster
  - id: backup_retention
    value: 35
    unit: d
    scope: automated backups
    kind: hard
    key: BackupRetentionPeriod
    key_unit: d
    breaks: a longer retention period is rejected
    note: >-
      also limits point-in-time recovery. For longer retention, keep snapshots or copies elsewhere
    confidence: medium
    source: *backups
  - id: manual_snapshots
    value: 100
    unit: items
    scope: account and region
    kind: quota
    breaks: no more snapshots can be taken, so nightly jobs fail
    error: SnapshotQuotaExceeded
    confidence: high
    source: *quotas
  - id: proxies
    value: 20
    unit: proxies
    scope: account and region
    kind: quota
    breaks: no more proxies can be created
    error: DBProxyQuotaExceededFault
    confidence: high
    source: *quotas
  - id: sla_multi_az
    value: 99.95
    unit: "%"
    scope: instance in several zones and month
    kind: sla
    condition: {tier: multi-az}
    breaks: the provider only pays service credits
    confidence: high
    source: *sla
  - id: sla_single_az
    value: 99.5
    unit: "%"
    scope: instance in one zone and month
    kind: sla
    condition: {tier: single-az}
    breaks: the provider only pays service credits
    confidence: high
    source: *sla
  - id: sla_proxy
    value: 99.99
    unit: "%"
    scope: proxy, region and month
    kind: sla
    condition: {tier: proxy}
    breaks: the provider only pays service credits
    confidence: medium
    source: *slalist
  - id: cross_zone_price
    value: 0.01
    unit: USD/GB
    scope: each direction, between zones
    kind: price
    breaks: every row sent to a caller in another zone incurs transfer charges, but replication to standbys is free
    confidence: medium
    source: *transfer

guarantees:
  - gives: ReadYourWrites
    to: replica-reads
    otherwise: a read right after a write can return stale data
    source: {title: "Amazon RDS user guide: Read replicas", url: "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/USER_ReadRepl.html", year: 2023}

settings:
  - {key: MultiAZ, when: "true", field: nodes, value: 2}
  - {key: MultiAZ, when: "true", field: replication.mode, value: sync}
  - {key: MultiAZ, when: "false", field: nodes, value: 1}
  - {key: tier, when: single-az, field: nodes, value: 1}
  - {key: BackupRetentionPeriod, unit: d, means: backup-retention}
  - {key: DeletionProtection, means: deletion-protection}
  - {key: SkipFinalSnapshot, means: skips-final-backup}
  - {key: binlog retention hours, names: [binlog_retention_hours], unit: h, means: log-retention}
  - {key: AllocatedStorage, unit: GiB, means: disk-size}
  - {key: MaxAllocatedStorage, unit: GiB, means: disk-grows-to}

actions:
  - when: a listed SELECT has been running for minutes and isn't waiting for a lock
    do: kill that query
    command: mysql -h $host -e "CALL mysql.rds_kill_query(SESSION_ID)"
    target: the same node. SESSION_ID is the id from the list. Don't kill a write, because its rollback can take as long as the write has run
    cost: the query fails
    undo: "not needed: the caller can retry"
    condition: {mode: mysql}
    source: &ending {title: "Amazon RDS documentation: Ending a session or query", url: "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/mysql_rds_kill.html", year: 2026}
  - when: a listed SELECT has been running for minutes and isn't waiting for a lock
    do: kill that query
    command: mariadb -h $host -e "CALL mysql.rds_kill_query(SESSION_ID)"
    target: the same node. SESSION_ID is the id from the list. Don't kill a write, because its rollback can take as long as the write has run
    cost: the query fails
    undo: "not needed: the caller can retry"
    condition: {mode: mariadb}
    versions: ">=10.5"
    source: *ending
commands:
  - step: failover
    command: aws rds failover-db-cluster --region REGION --db-cluster-identifier $object
    target: the Multi-AZ cluster. AWS replaces the old primary, so don't stop the cluster
    condition: {tier: multi-az-cluster}
    not_for: [elsewhere]
    source: &cli {title: "AWS CLI 1.46: the help of each command", year: 2026}
  - step: test-failover
    command: aws rds failover-db-cluster --region REGION --db-cluster-identifier $object
    unattended: aws rds failover-db-cluster --db-cluster-identifier $object
    target: the Multi-AZ cluster
    condition: {tier: multi-az-cluster}
    not_for: [elsewhere]
    source: *cli
  - step: restore
    command: aws rds restore-db-cluster-to-point-in-time --region REGION --source-db-cluster-identifier $object --db-cluster-identifier $object-restored --restore-to-time TIME --db-cluster-instance-class CLASS --db-subnet-group-name SUBNET_GROUP --vpc-security-group-ids SECURITY_GROUP --db-cluster-parameter-group-name CLUSTER_PARAMETER_GROUP $settings
    target: a new Multi-AZ cluster with two standbys. Copy the group options and CLASS from the old cluster. Set TIME to a UTC time before the corruption
    nodes: 3
    condition: {tier: multi-az-cluster}
    source: *cli
  - step: failover
    command: aws rds promote-read-replica --region REGION --db-instance-identifier REPLICA --backup-retention-period DAYS
    target: the most up-to-date read replica. It keeps its own address, so repoint clients to it. Set DAYS to the old primary's backup retention. The replica has a standby only if it is Multi-AZ itself
    source: *cli
  - step: restore
    command: aws rds restore-db-instance-to-point-in-time --region REGION --source-db-instance-identifier $object --target-db-instance-identifier $object-restored --restore-time TIME --db-subnet-group-name SUBNET_GROUP --vpc-security-group-ids SECURITY_GROUP --db-parameter-group-name PARAMETER_GROUP --option-group-name OPTION_GROUP $settings
    target: a new instance. Copy the group options from the old instance. Set TIME to a UTC time before the corruption
    not_for: [standby]
    source: *cli
  - step: restore
    command: aws rds restore-db-instance-to-point-in-time --region REGION --source-db-instance-identifier $object --target-db-instance-identifier $object-restored --restore-time TIME --db-subnet-group-name SUBNET_GROUP --vpc-security-group-ids SECURITY_GROUP --db-parameter-group-name PARAMETER_GROUP --option-group-name OPTION_GROUP $settings --multi-az
    target: a new instance with a standby in another zone. Copy the group options from the old instance. For a Multi-AZ cluster, use restore-db-cluster-to-point-in-time. Set TIME to a UTC time before the corruption
    nodes: 2
    source: *cli
  - step: test-failover
    command: aws rds reboot-db-instance --region REGION --db-instance-identifier $object --force-failover
    unattended: aws rds reboot-db-instance --force-failover --db-instance-identifier $object
    target: the instance, which must be Multi-AZ. For a Multi-AZ cluster, use failover-db-cluster
    not_for: [elsewhere, one-node]
    source: *cli

not_restored:
  - {what: parameter group, kept_by: --db-parameter-group-name, not_for: [multi-az-cluster], source: &restoring {title: "Amazon RDS user guide: Restoring a DB instance to a specified time", year: 2026}}
  - {what: option group, kept_by: --option-group-name, not_for: [multi-az-cluster], source: *restoring}
  - {what: security groups, kept_by: --vpc-security-group-ids, source: *restoring}
  - {what: storage autoscaling, kept_by: --max-allocated-storage, setting: MaxAllocatedStorage, not_for: [multi-az-cluster], source: *restoring}
  - {what: cluster parameter group, kept_by: --db-cluster-parameter-group-name, condition: {tier: multi-az-cluster}, source: *cli}
  - {what: Multi-AZ, kept_by: --multi-az, not_for: [one-node, multi-az-cluster], source: *cli}
  - {what: read replicas, not_for: [one-node], source: *cli}
  - {what: storage type and IOPS, source: *cli}
  - {what: deletion protection, kept_by: --deletion-protection, setting: DeletionProtection, source: *cli}
  - {what: IAM authentication, kept_by: --enable-iam-database-authentication, setting: iam_database_authentication_enabled, source: *cli}

switches:
  - {of: failover, keys: [MultiAZ], disabled_by: ["false"], enabled_by: "true", source: *failover}
  - {of: failover, keys: [tier], disabled_by: [single-az], enabled_by: multi-az, source: *failover}
