slug: mysql
name: MySQL
kinds: [datastore]
machines: own
aliases: [innodb, percona, percona-server]
modes: {replication: ">=3.23", group-replication: ">=5.7.17"}
images: [mysql, mysql-server, percona, percona-server, bitnami/mysql]
resources: [azurerm_mysql_server, azurerm_mysql_flexible_server]
schemes: [mysql]
ports: [3306]

x-sources:
  variables: &variables {title: "MySQL 8.4 reference manual: Server system variables", url: "https://dev.mysql.com/doc/refman/8.4/en/server-system-variables.html", year: 2025}
  innodb-parameters: &innodb_parameters {title: "MySQL 8.4 reference manual: InnoDB startup options and system variables", url: "https://dev.mysql.com/doc/refman/8.4/en/innodb-parameters.html", year: 2025}
  packet: &packet {title: "MySQL 8.4 reference manual: Packet too large", url: "https://dev.mysql.com/doc/refman/8.4/en/packet-too-large.html", year: 2025}
  packet-5: &packet_5 {title: "MySQL 5.6 reference manual: Packet too large", url: "https://docs.oracle.com/cd/E17952_01/mysql-5.6-en/packet-too-large.html", year: 2021}
  columns: &columns {title: "MySQL reference manual: Limits on table column count and row size", url: "https://dev.mysql.com/doc/refman/9.5/en/column-count-limit.html", year: 2025}
  innodb: &innodb {title: "MySQL 8.4 reference manual: InnoDB limits", url: "https://dev.mysql.com/doc/refman/8.4/en/innodb-limits.html", year: 2025}
  size: &size {title: "MySQL 8.0 reference manual: Limits on table size", url: "https://dev.mysql.com/doc/refman/8.0/en/table-size-limit.html", year: 2024}
  group: &group {title: "MySQL 9.5 reference manual: Group Replication, frequently asked questions", url: "https://dev.mysql.com/doc/refman/9.5/en/group-replication-frequently-asked-questions.html", year: 2025}
  statements: &statements {title: "WL#13342: Increase max value for max_prepared_stmt_count", author: MySQL, url: "https://dev.mysql.com/worklog/task/?id=13342", year: 2020}
  heatwave: &heatwave {title: "HeatWave on AWS: User-configurable system variables", url: "https://dev.mysql.com/doc/heatwave-aws/en/heatwave-aws-user-configurable-system-variables.html", year: 2026}
  planetscale: &planetscale {title: "One million queries per second with MySQL", author: PlanetScale, url: "https://planetscale.com/blog/one-million-queries-per-second-with-mysql", year: 2022}
  framework: &framework {title: "Distributed systems framework, production limits", year: 2025}

limits:
  - id: max_connections
    value: 151
    unit: connections
    scope: server
    kind: default
    key: max_connections
    measure: connections
    breaks: new connections are refused, and pools that retry cause a connection storm
    error: "ERROR 1040 (HY000): Too many connections"
    note: one extra connection is reserved for an administrator
    raising:
      up_to: 10000
      above: 1000
      requires: "Also raise `open_files_limit`, and load-test first, because each connection needs a thread and memory"
      source: {title: "MySQL reference manual: Connection interfaces", url: "https://docs.oracle.com/cd/E17952_01/mysql-5.6-en/connection-interfaces.html", year: 2021}
    confidence: medium
    source: *variables
  - id: request_size
    value: 64
    unit: MiB
    scope: statement, row or log event
    kind: default
    key: max_allowed_packet
    key_unit: bytes
    measure: request_size
    condition: {versions: ">=8.0"}
    breaks: the statement fails and the connection is closed
    error: "ER_NET_PACKET_TOO_LARGE: Got a packet bigger than 'max_allowed_packet' bytes"
    note: clients have their own limit, which is 16 MB for the command-line client
    raising:
      requires: "Set the same value on the replicas and in the clients"
    confidence: high
    source: *packet
  - id: request_size
    value: 4
    unit: MiB
    scope: statement, row or log event
    kind: default
    key: max_allowed_packet
    key_unit: bytes
    measure: request_size
    condition: {versions: ">=5.6 <8.0"}
    breaks: the statement fails and the connection is closed
    error: "ER_NET_PACKET_TOO_LARGE: Got a packet bigger than 'max_allowed_packet' bytes"
    raising:
      requires: "Set the same value on the replicas and in the clients"
    confidence: high
    source: *packet_5
  - id: request_size_maximum
    value: 1
    unit: GiB
    scope: statement, row or log event
    kind: hard
    measure: request_size
    breaks: the value can't be sent in a single packet
    confidence: high
    source: *packet
  - id: indexes_per_table
    value: 64
    unit: indexes
    scope: table
    kind: hard
    measure: indexes
    breaks: the index cannot be created
    error: "ERROR 1069 (42000): Too many keys specified; max 64 keys allowed"
    note: counts secondary indexes. Every write has to maintain all of them
    confidence: high
    source: *innodb
  - id: columns_per_table
    value: 1017
    unit: columns
    scope: table
    kind: hard
    breaks: the column cannot be added
    error: "ERROR 1117 (HY000): Too many columns"
    note: InnoDB; 4,096 for the server
    confidence: high
    source: *innodb
  - id: columns_per_index
    value: 16
    unit: columns
    scope: index
    kind: hard
    breaks: the index cannot be created
    error: "ERROR 1070 (42000): Too many key parts specified; max 16 parts allowed"
    confidence: high
    source: *innodb
  - id: index_key_size
    value: 3072
    unit: bytes
    scope: index
    kind: hard
    breaks: the index cannot be created
    error: "ERROR 1071 (42000): Specified key was too long; max key length is 3072 bytes"
    note: "767 bytes for the old row formats"
    confidence: high
    source: *innodb
  - id: row_size
    value: 65535
    unit: bytes
    scope: row
    kind: hard
    breaks: the table cannot be created
    error: "ERROR 1118 (42000): Row size too large"
    note: BLOB and TEXT columns count as 9 to 12 bytes each
    confidence: high
    source: *columns
  - id: row_size_in_page
    value: 8
    unit: kB
    scope: row
    kind: hard
    breaks: the row cannot be stored
    error: "ERROR 1118 (42000): Row size too large"
    note: slightly less than half a 16 KiB page, excluding data stored off-page
    confidence: medium
    source: *innodb
  - id: table_size
    value: 64
    unit: TiB
    scope: tablespace
    kind: hard
    breaks: no more rows can be added
    note: with 16 KiB pages (the source uses TB for 2^40 bytes)
    confidence: high
    source: *innodb
  - id: table_size_recommended
    value: 1
    unit: TB
    scope: table
    kind: recommended
    breaks: schema changes, backups and restores take too long
    note: larger tables should be partitioned
    confidence: high
    source: *size
  - id: group_members
    value: 9
    unit: servers
    scope: group
    kind: hard
    measure: voters
    condition: {mode: group-replication}
    breaks: a tenth member can't join the group
    note: Group Replication and InnoDB Cluster
    confidence: high
    source: *group
  - id: prepared_statements
    value: 16382
    unit: statements
    scope: server
    kind: default
    key: max_prepared_stmt_count
    breaks: no client can prepare any more statements
    error: "ERROR 1461 (42000): Can't create more than max_prepared_stmt_count statements"
    note: connections x prepared statements per connection
    confidence: high
    source: *statements
  - id: idle_connection
    value: 8
    unit: h
    scope: connection
    kind: default
    key: wait_timeout
    key_unit: s
    measure: connection_idle_time
    breaks: the server closes the connection, and the pool only notices on the next use
    note: clients then get "MySQL server has gone away"
    confidence: high
    source: *variables
  - id: lock_wait
    value: 50
    unit: s
    scope: statement
    kind: default
    key: innodb_lock_wait_timeout
    breaks: the statement fails and is rolled back, but by default the rest of its transaction is not
    error: "ERROR 1205 (HY000): Lock wait timeout exceeded; try restarting transaction"
    confidence: high
    source: *heatwave
  - id: query_rate
    value: 26000
    unit: queries/s
    scope: shard
    kind: tested
    not_compared: it comes from a benchmark with different queries. Set `capacity` for your workload
    breaks: latency rises, and then throughput stops growing
    note: about 420,000 mixed queries/s on 16 shards and over a million on 40, in a TPC-C-like sysbench workload. This isn't a write rate
    confidence: medium
    source: *planetscale
  - id: write_rate
    value: 20000
    unit: writes/s
    scope: shard
    kind: recommended
    measure: write_rate_per_shard
    provenance: framework
    breaks: not stated
    note: >-
      not a documented limit, because neither the manual nor Vitess gives a write rate. The measured query_rate makes it
      plausible as an order of magnitude
    confidence: low
    source: *framework

defaults:
  - {key: max_connections, of: store, field: connections.max, value: 151, unit: connections, source: *variables}
  - {key: innodb_flush_log_at_trx_commit, of: store, value: 1, note: a commit waits for a flush to local disk, source: *innodb_parameters}
  - {key: transaction_isolation, of: store, value: repeatable-read, source: *variables}
  - {key: wait_timeout, of: store, value: 8, unit: h, source: *variables}
  - {key: innodb_lock_wait_timeout, of: store, value: 50, unit: s, source: *heatwave}

variables: [MYSQL_]

guarantees:
  - gives: DurableWrite
    to: writes
    when: [default_storage_engine=MyISAM]
    key: default_storage_engine
    default: "InnoDB"
    kept_by: ["InnoDB"]
    exception: true
    remedy: "Convert the tables to InnoDB, and set `default_storage_engine` to `InnoDB`."
    otherwise: "MyISAM has no transactions, and a crash can damage its tables"
    source: {title: "MySQL reference manual: Corrupted MyISAM tables", url: "https://dev.mysql.com/doc/refman/en/corrupted-myisam-tables.html", year: 2026}
  - gives: SerializableTransaction
    to: writes
    when: [default_storage_engine=MyISAM]
    key: default_storage_engine
    default: "InnoDB"
    kept_by: ["InnoDB"]
    exception: true
    remedy: "Convert the tables to InnoDB, and set `default_storage_engine` to `InnoDB`."
    otherwise: "MyISAM has no transactions, and a crash can damage its tables"
    source: {title: "MySQL reference manual: Corrupted MyISAM tables", url: "https://dev.mysql.com/doc/refman/en/corrupted-myisam-tables.html", year: 2026}
  - gives: DurableWrite
    to: failovers
    condition: {mode: galera}
    given: true
    otherwise: a write reaches every node before it commits
    source: {title: "Jepsen: Percona XtraDB Cluster", url: "https://aphyr.com/posts/328-jepsen-percona-xtradb-cluster", year: 2015}
  - gives: ReadYourWrites
    to: reads
    condition: {mode: galera}
    key: wsrep_sync_wait
    default: "0"
    kept_by: ["1", "3", "5", "7", "15"]
    given: true
    otherwise: a node can serve reads before it has applied the write
    source: {title: "Jepsen: Percona XtraDB Cluster", url: "https://aphyr.com/posts/328-jepsen-percona-xtradb-cluster", year: 2015}
  - gives: ReadYourWrites
    to: replica-reads
    condition: {mode: galera}
    key: wsrep_sync_wait
    default: "0"
    kept_by: ["1", "3", "5", "7", "15"]
    given: true
    otherwise: a node can serve reads before it has applied the write
    source: {title: "Jepsen: Percona XtraDB Cluster", url: "https://aphyr.com/posts/328-jepsen-percona-xtradb-cluster", year: 2015}
  - gives: ReadYourWrites
    to: replica-reads
    key: group_replication_consistency
    default: "EVENTUAL"
    kept_by: ["BEFORE", "AFTER", "BEFORE_AND_AFTER"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MySQL manual: Configuring transaction consistency guarantees", url: "https://dev.mysql.com/doc/refman/en/group-replication-configuring-consistency-guarantees.html", year: 2026}
  - gives: MonotonicReads
    to: replica-reads
    key: group_replication_consistency
    default: "EVENTUAL"
    kept_by: ["BEFORE", "AFTER", "BEFORE_AND_AFTER"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MySQL manual: Configuring transaction consistency guarantees", url: "https://dev.mysql.com/doc/refman/en/group-replication-configuring-consistency-guarantees.html", year: 2026}
  - gives: CausalOrder
    to: replica-reads
    key: group_replication_consistency
    default: "EVENTUAL"
    kept_by: ["BEFORE", "AFTER", "BEFORE_AND_AFTER"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MySQL manual: Configuring transaction consistency guarantees", url: "https://dev.mysql.com/doc/refman/en/group-replication-configuring-consistency-guarantees.html", year: 2026}
  - gives: SerializableTransaction
    to: writes
    key: transaction_isolation
    default: "REPEATABLE-READ"
    kept_by: ["SERIALIZABLE"]
    otherwise: two concurrent transactions can miss each other's changes and both commit
    source: {title: "Jepsen: MySQL 8.0.34", url: "https://jepsen.io/analyses/mysql-8.0.34", year: 2023}
  - gives: DurableWrite
    to: writes
    key: innodb_flush_log_at_trx_commit
    default: "1"
    kept_by: ["1"]
    otherwise: a crash loses up to a second of acknowledged commits
    source: {title: "MySQL 8.4 manual: InnoDB startup options and system variables", url: "https://dev.mysql.com/doc/refman/8.4/en/innodb-parameters.html", year: 2024}
  - gives: ReadYourWrites
    to: replica-reads
    otherwise: a read right after a write can return stale data
    source: {title: "MySQL 9.7 manual: Replication", url: "https://dev.mysql.com/doc/refman/9.7/en/replication.html", year: 2026}
  - gives: LinearizableWrite
    to: replica-reads
    key: group_replication_consistency
    default: "EVENTUAL"
    kept_by: ["BEFORE", "AFTER", "BEFORE_AND_AFTER"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MySQL manual: Configuring transaction consistency guarantees", url: "https://dev.mysql.com/doc/refman/en/group-replication-configuring-consistency-guarantees.html", year: 2026}
  - gives: ReadYourWrites
    to: reads
    condition: {mode: group-replication}
    key: group_replication_consistency
    default: "EVENTUAL"
    kept_by: ["BEFORE", "AFTER", "BEFORE_AND_AFTER", "BEFORE_ON_PRIMARY_FAILOVER"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MySQL manual: Configuring transaction consistency guarantees", url: "https://dev.mysql.com/doc/refman/en/group-replication-configuring-consistency-guarantees.html", year: 2026}
  - gives: LinearizableWrite
    to: writes
    condition: {mode: group-replication}
    key: group_replication_consistency
    default: "EVENTUAL"
    kept_by: ["BEFORE", "AFTER", "BEFORE_AND_AFTER", "BEFORE_ON_PRIMARY_FAILOVER"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MySQL manual: Configuring transaction consistency guarantees", url: "https://dev.mysql.com/doc/refman/en/group-replication-configuring-consistency-guarantees.html", year: 2026}
  - gives: DurableWrite
    to: failovers
    condition: {mode: group-replication}
    given: true
    otherwise: "a commit waits for a majority of the group"
    source: {title: "MySQL manual: Configuring transaction consistency guarantees", url: "https://dev.mysql.com/doc/refman/en/group-replication-configuring-consistency-guarantees.html", year: 2026}
  - gives: DurableWrite
    to: failovers
    key: rpl_semi_sync_source_enabled
    default: "OFF"
    kept_by: ["ON"]
    otherwise: a failover loses recently acknowledged commits
    source: {title: "MySQL manual: Configuring semisynchronous replication", url: "https://docs.oracle.com/cd/E17952_01/mysql-9.4-en/replication-semisync-interface.html", year: 2025}
  - gives: DurableWrite
    to: failovers
    key: rpl_semi_sync_source_timeout
    default: "10000"
    kept_by: ["4294967295", ">=3600000"]
    exception: true
    otherwise: "the source stops waiting for a replica after a timeout, and a failover then loses commits"
    source: {title: "MySQL manual: Configuring semisynchronous replication", url: "https://docs.oracle.com/cd/E17952_01/mysql-9.4-en/replication-semisync-interface.html", year: 2025}
  - gives: DurableWrite
    to: failovers
    key: rpl_semi_sync_source_wait_no_replica
    default: "ON"
    kept_by: ["ON"]
    exception: true
    otherwise: "the source stops waiting as soon as its replicas disconnect, and a failover then loses commits"
    source: {title: "MySQL manual: Configuring semisynchronous replication", url: "https://docs.oracle.com/cd/E17952_01/mysql-9.4-en/replication-semisync-interface.html", year: 2025}
  - gives: DurableWrite
    to: writes
    where: [copies]
    key: sync_binlog
    default: "1"
    kept_by: ["1"]
    exception: true
    otherwise: a crash loses commits from the binary log, so replicas never receive them
    source: {title: "MySQL 8.4 manual: InnoDB startup options and system variables", url: "https://dev.mysql.com/doc/refman/8.4/en/innodb-parameters.html", year: 2024}
  - gives: SerializableTransaction
    to: writes
    when: ["group_replication_single_primary_mode=OFF"]
    otherwise: group members don't share locks
    remedy: "Send all writes to one member (`group_replication_single_primary_mode: ON`)."
    source: {title: "MySQL manual: Configuring transaction consistency guarantees", url: "https://dev.mysql.com/doc/refman/en/group-replication-configuring-consistency-guarantees.html", year: 2026}
  - gives: SerializableTransaction
    to: writes
    condition: {mode: galera}
    otherwise: Galera nodes don't share locks, so updates get lost at any isolation level
    remedy: Run these transactions on a single-primary server with `SERIALIZABLE` isolation.
    source: {title: "Jepsen: Percona XtraDB Cluster", url: "https://aphyr.com/posts/328-jepsen-percona-xtradb-cluster", year: 2015}
  - gives: ReadYourWrites
    to: reads
    condition: {mode: galera}
    key: wsrep_sync_wait
    default: "0"
    kept_by: ["1", "3", "5", "7", "15"]
    otherwise: a node can serve reads before it has applied the write
    source: {title: "Jepsen: Percona XtraDB Cluster", url: "https://aphyr.com/posts/328-jepsen-percona-xtradb-cluster", year: 2015}

signals:
  - {shows: connections in use, query: 'max(mysql_global_status_threads_connected{$exporter})', above: 0.75, of: connections.max, source: &exporter {title: "mysqld_exporter", author: Prometheus community, url: "https://github.com/prometheus/mysqld_exporter", year: 2025}}
  - {shows: queries at work, query: 'max(mysql_global_status_threads_running{$exporter})', above: 50, source: *exporter}
  - {shows: replication lag, query: 'max(mysql_slave_status_seconds_behind_master{$exporter} or mysql_slave_status_seconds_behind_source{$exporter})', above: 1, of: rpo, unit: s, needs: nodes, source: *exporter}
actions:
  - when: commits hang
    do: check whether they wait for a semi-synchronous standby, and reconnect one if they do
    command: >-
      mysql -h $host -e "SHOW GLOBAL STATUS WHERE Variable_name RLIKE 'semi_sync_.*_(clients|wait_sessions)'"
    target: the primary. They do if wait_sessions stays above 0. A stalled standby still counts in clients. On each standby, run STOP REPLICA IO_THREAD and START REPLICA IO_THREAD (SLAVE before 8.0.22), and check its replication status for errors. Only turn off semi-synchronous replication as a last resort, because commits are then acknowledged without a standby, and a failover can lose them
    cost: none
    undo: not needed
    condition: {mode: replication}
    not_for: [async, one-node]
    needs: shell
    source: &server {title: "MySQL 9.6 and MariaDB 10.11, as their servers answer", year: 2026}
  - when: it is slow or running out of connections
    do: list the longest-running queries
    command: >-
      mysql -h $host -e "SELECT id, user, db, time, state, LEFT(info, 60) AS query FROM information_schema.processlist
      WHERE command IN ('Query', 'Execute') AND user <> 'system user' AND id <> CONNECTION_ID() ORDER BY time DESC LIMIT 10"
    target: the slow node
    cost: none
    undo: not needed
    source: &kill {title: "MySQL documentation: KILL statement", url: "https://dev.mysql.com/doc/refman/8.4/en/kill.html", year: 2025}
  - when: a listed SELECT has been running for minutes and isn't waiting for a lock
    do: kill that query
    command: mysql -h $host -e "KILL QUERY SESSION_ID"
    target: the same node. SESSION_ID is the id from the list. Don't kill a write, because its rollback can take as long as the write has run
    cost: the query fails
    undo: "not needed: the caller can retry"
    not_for: [rds, aurora, azure-mysql]
    source: *kill
commands:
  - step: role
    command: mysql -h $host -e "SELECT NOT @@read_only AS accepts_writes"
    target: the address that clients write to
    source: *server
  - step: stop
    command: pkill -KILL -F PID_FILE
    target: on its host, once neither systemd nor mysqld_safe can restart it
    condition: {mode: replication}
    not_for: [async, container, operated]
    source: *server
  - step: stop
    command: mysqladmin -h OLD_PRIMARY shutdown
    target: if it still answers
    condition: {mode: replication}
    not_for: [container, operated]
    source: *server
  # The old syntax needs a version that shows it. Without a version, the commands are those of supported releases.
  - step: position
    command: mysql -h STANDBY --vertical -e "SHOW SLAVE STATUS"
    target: each standby. Repeat until its state is "has read all relay log" and Exec_Master_Log_Pos has stopped rising, then take the highest Relay_Master_Log_File and Exec_Master_Log_Pos. Don't restart a standby, because with relay_log_recovery that discards its relay log
    condition: {mode: replication, versions: "<8.1"}
    source: *server
  - step: position
    command: mysql -h STANDBY --vertical -e "SHOW REPLICA STATUS"
    target: each standby. Repeat until its state is "has read all relay log" and Exec_Source_Log_Pos has stopped rising, then take the highest Relay_Source_Log_File and Exec_Source_Log_Pos. Don't restart a standby, because with relay_log_recovery that discards its relay log
    condition: {mode: replication}
    versions: ">=8.0.22"
    source: *server
  - step: unblock
    command: mysql -h STANDBY -e "START SLAVE SQL_THREAD"
    target: that standby. Resume a suspended process (kill -CONT), and end sessions that hold locks. The command starts a stopped SQL thread, which Last_SQL_Error may explain
    condition: {mode: replication, versions: "<8.1"}
    source: *server
  - step: unblock
    command: mysql -h STANDBY -e "START REPLICA SQL_THREAD"
    target: that standby. Resume a suspended process (kill -CONT), and end sessions that hold locks. The command starts a stopped SQL thread, which Last_SQL_Error may explain
    condition: {mode: replication}
    versions: ">=8.0.22"
    source: *server
  # The first statement fails without GTIDs, where each transaction would be applied again.
  - step: catch-up
    command: >-
      gtids=$(mysql -h STANDBY -Nre "DO WAIT_FOR_EXECUTED_GTID_SET(@@global.gtid_executed); STOP REPLICA;
      SET GLOBAL super_read_only = OFF; SELECT @@global.gtid_executed") && mysqlbinlog --exclude-gtids="$gtids" BINLOG_FILES
      | mysql -h STANDBY --binary-mode
    target: the most up-to-date standby. Run the command on the old primary's host, without starting that server. BINLOG_FILES are its latest binary logs, oldest first. If GTIDs are off, the command fails and changes nothing
    condition: {mode: replication}
    versions: ">=8.0.22"
    source: *server
  - step: failover
    command: mysql -h STANDBY -e "STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = OFF"
    target: the most up-to-date standby, once it has applied its whole relay log, because the command deletes that log
    afterwards: remove read_only and super_read_only from its configuration, startup arguments and any persisted variables, or it rejects writes after a restart. If replication is semi-synchronous, turn on rpl_semi_sync_master_enabled there
    condition: {mode: replication, versions: "<8.1"}
    not_for: [semi-sync]
    source: *server
  - step: failover
    command: mysql -h STANDBY -e "STOP SLAVE; RESET SLAVE ALL; SET GLOBAL rpl_semi_sync_master_enabled = ON; SET GLOBAL read_only = OFF"
    target: the most up-to-date standby, once it has applied its whole relay log, because the command deletes that log
    afterwards: add rpl_semi_sync_master_enabled = ON to its configuration, and remove read_only and super_read_only from there, its startup arguments and any persisted variables, or a restart reverts them
    condition: {mode: replication, versions: "<8.0.26"}
    source: *server
  - step: failover
    command: mysql -h STANDBY -e "STOP REPLICA; RESET REPLICA ALL; SET PERSIST super_read_only = OFF; SET PERSIST read_only = OFF"
    target: the most up-to-date standby, once it has applied its whole relay log, because the command deletes that log. Needs MySQL 8.0.22 or later
    afterwards: the persisted values override its configuration file, so persist super_read_only = ON if it becomes a standby again. If replication is semi-synchronous, turn on rpl_semi_sync_source_enabled there
    condition: {mode: replication}
    versions: ">=8.0.22"
    not_for: [semi-sync]
    source: *server
  - step: failover
    command: mysql -h STANDBY -e "STOP REPLICA; RESET REPLICA ALL; SET PERSIST rpl_semi_sync_source_enabled = ON; SET PERSIST super_read_only = OFF; SET PERSIST read_only = OFF"
    target: the most up-to-date standby, once it has applied its whole relay log, because the command deletes that log. Needs MySQL 8.0.26 or later. With the older semisync_master plugin, the variable is rpl_semi_sync_master_enabled
    afterwards: the persisted values override its configuration file, so revert them if it becomes a standby again
    condition: {mode: replication}
    versions: ">=8.0.26"
    source: *server
  - step: repoint
    command: >-
      mysql -h STANDBY -e "STOP SLAVE; CHANGE MASTER TO MASTER_HOST = 'NEW_PRIMARY', MASTER_PORT = NEW_PORT,
      MASTER_AUTO_POSITION = 1; START SLAVE"
    target: each other standby. It keeps its user and password. Rebuild them instead if GTIDs are off, or if the new primary ran without log_slave_updates
    condition: {mode: replication, versions: "<8.1"}
    source: *server
  - step: repoint
    command: >-
      mysql -h STANDBY -e "STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'NEW_PRIMARY', SOURCE_PORT = NEW_PORT,
      SOURCE_AUTO_POSITION = 1; START REPLICA"
    target: each other standby. It keeps its user and password. Rebuild them instead if GTIDs are off
    condition: {mode: replication}
    versions: ">=8.0.23"
    source: *server
  - step: verify
    command: >-
      mysql -h NEW_PRIMARY -e "SELECT host FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%';
      SHOW GLOBAL STATUS WHERE Variable_name RLIKE 'semi_sync_(source|master)_(status|clients)'"
    target: the new primary. With semi-synchronous replication, the status must be ON, and commits hang until clients is at least 1
    afterwards: check that each standby's replication status has both threads running
    condition: {mode: replication}
    not_for: [async]
    source: *server
  - step: verify
    command: mysql -h NEW_PRIMARY -e "SELECT host FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'"
    target: the new primary. It must list each standby
    condition: {mode: replication}
    source: *server
  - step: rebuild
    command: mv DATA_DIR SAVED_DIR && mysqld --no-defaults --initialize-insecure --user=mysql --datadir=DATA_DIR
    target: its host, as root, while it is stopped. SAVED_DIR is a new path. Also move any binary and relay logs that are outside DATA_DIR
    afterwards: its persisted variables and installed plugins are gone, so put those of a standby in its configuration file. Keep its server_id, set read_only but not super_read_only, and leave the semi-synchronous source side off. Then enable its service again, and start it
    condition: {mode: replication}
    versions: ">=8.0.26"
    not_for: [container, operated]
    source: *server
  - step: reload
    command: >-
      (echo "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'NEW_PRIMARY', SOURCE_PORT = NEW_PORT, SOURCE_USER = 'REPL_USER',
      SOURCE_PASSWORD = 'REPL_PASSWORD', SOURCE_SSL = 1; SET sql_log_bin = 0;" && mysqldump -h NEW_PRIMARY --all-databases
      --single-transaction --source-data --routines --events --flush-privileges && echo "SET PERSIST super_read_only = ON;
      CHANGE REPLICATION SOURCE TO SOURCE_AUTO_POSITION = 1; START REPLICA;") | mysql -S SOCKET_FILE -u root --skip-password
    target: the same host. SOCKET_FILE is the empty server's socket, where root has no password until the dump is loaded. If GTIDs are off, set SOURCE_AUTO_POSITION = 0
    condition: {mode: replication}
    versions: ">=8.0.26"
    not_for: [container, operated]
    source: *server

not_restored:
  - {what: routines and events (after a default mysqldump), needs: shell, source: {title: "MySQL reference manual: Dumping Stored Programs", year: 2026}}
avoid:
  - do: restart it while it rolls back a large transaction
    needs: stop
    because: the rollback starts again after the restart, and the tables stay locked
    source: *server

settings:
  - {key: innodb_buffer_pool_size, means: memory-ceiling}
  - {key: rpl_semi_sync_source_enabled, names: [rpl_semi_sync_master_enabled], versions: ">=8.0.26", when: "true", field: replication.mode, value: semi-sync}
  - {key: transaction_isolation, names: [tx_isolation, isolation_level, isolation]}
  - {key: SOURCE_DELAY, names: [MASTER_DELAY], unit: s, means: earlier-state}
  - {key: binlog_expire_logs_seconds, unit: s, means: log-retention}
  - {key: expire_logs_days, unit: d, means: log-retention}
  - {key: max_connections, means: connections}
  - {key: rpl_semi_sync_source_enabled, names: [rpl_semi_sync_master_enabled], versions: ">=8.0.26"}
  - {key: rpl_semi_sync_source_timeout, names: [rpl_semi_sync_master_timeout], versions: ">=8.0.26"}
  - {key: rpl_semi_sync_source_wait_no_replica, names: [rpl_semi_sync_master_wait_no_slave], versions: ">=8.0.26"}
  - {key: default_storage_engine, names: [storage_engine]}

behaviours:
  - {does: has-a-change-log, source: {title: "Debezium documentation: Source connectors", url: "https://github.com/debezium/debezium/blob/00b80a74a0bc8e9f6d28f0244b4e1f3308ecc719/documentation/modules/ROOT/pages/connectors/index.adoc", year: 2026}}
  - {does: lets-each-node-vote, condition: {mode: group-replication}, source: {title: "MySQL manual: Group Replication, fault-tolerance", url: "https://dev.mysql.com/doc/refman/en/group-replication-fault-tolerance.html", year: 2026}}
  - {does: acknowledges-on-shutdown, condition: {mode: replication}, note: with semi-synchronous replication, source: {title: "MySQL source: semisync_source.cc, commitTrx", url: "https://github.com/mysql/mysql-server/blob/1527e8b8292b9bc576026e52c27feec29cd06b00/plugin/semisync/semisync_source.cc", year: 2026}}
  - {does: discards-its-relay-log, note: with relay_log_recovery, source: {title: "MySQL bug 74321: Execute relay-log-recovery only when needed", url: "https://bugs.mysql.com/bug.php?id=74321", year: 2014}}
  - {does: has-one-leader, source: {title: "MySQL 9.7 manual: Replication", url: "https://dev.mysql.com/doc/refman/9.7/en/replication.html", year: 2026}}
  - {does: locks-rows, note: with InnoDB, source: {title: "MariaDB documentation: FOR UPDATE", url: "https://mariadb.com/docs/server/reference/sql-statements/data-manipulation/selecting-data/for-update", year: 2026}}
  - {does: upgrades-in-steps, source: {title: "Amazon RDS user guide: Upgrading the MySQL DB engine", url: "https://github.com/awsdocs/amazon-rds-user-guide/blob/54bfadefdf15/doc_source/USER_UpgradeDBInstance.MySQL.md", year: 2023}}
  - {does: has-connection-poolers, source: {title: "ProxySQL README", url: "https://github.com/sysown/proxysql/blob/HEAD/README.md", year: 2026}}

charts:
  - names: [mysql]
    publisher: bitnami
    image: bitnami/mysql
    port: 3306
    defaults: {architecture: standalone, secondary.replicaCount: 1}
    layouts:
      - {when: {architecture: replication}, fixed: 1, counts: [secondary.replicaCount], section: primary, services: ["{name}-primary", "{name}-secondary", "{name}-primary-headless", "{name}-secondary-headless"]}
      - {fixed: 1, section: primary, services: ["{name}", "{name}-headless"]}
    source: {title: "Bitnami's chart mysql", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/mysql", year: 2026}
