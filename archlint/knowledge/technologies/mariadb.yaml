slug: mariadb
name: MariaDB
kinds: [datastore]
machines: own
aliases: [maria]
modes: {replication: ">=5.1", galera: ">=5.5"}
variants:
  - {names: [galera, mariadb-galera], mode: galera}
images: [mariadb, mariadb-galera, bitnami/mariadb]
resources: [azurerm_mariadb_server]
schemes: [mariadb]

x-sources:
  innodb: &innodb {title: "MariaDB documentation: InnoDB limitations", url: "https://mariadb.com/kb/en/innodb-limitations/", year: 2026}
  connections: &connections {title: "MariaDB documentation: max_connections", url: "https://mariadb.com/docs/server/ref/mdb/system-variables/max_connections", year: 2024}
  packet: &packet {title: "MariaDB documentation: max_allowed_packet", url: "https://mariadb.com/docs/reference/mdb/system-variables/max_allowed_packet/", year: 2024}
  timeout: &timeout {title: "MariaDB documentation: wait_timeout", url: "https://mariadb.com/docs/server/ref/mdb/system-variables/wait_timeout", year: 2024}
  galera: &galera {title: "MDEV-17428: Update wsrep_max_ws_rows and wsrep_max_ws_size", author: MariaDB, url: "https://github.com/MariaDB/server/commit/b88a803459c479f41bbff0a2bfe4c8d90cd1c446", year: 2018}

limits:
  - id: max_connections
    value: 151
    unit: connections
    scope: server
    kind: default
    key: max_connections
    measure: connections
    breaks: new connections are refused, and pools that retry cause a connection storm
    error: "ERROR 1040 (08004): Too many connections"
    note: one extra connection is reserved for an administrator. The maximum setting is 100,000
    raising:
      up_to: 10000
      above: 1000
      requires: "Also raise `open_files_limit`, and load-test first, because each connection needs a thread and memory"
      source: {title: "MySQL reference manual: Connection interfaces", url: "https://docs.oracle.com/cd/E17952_01/mysql-5.6-en/connection-interfaces.html", year: 2021}
    confidence: high
    source: *connections
  - id: request_size
    value: 16
    unit: MiB
    scope: statement, row or log event
    kind: default
    key: max_allowed_packet
    key_unit: bytes
    measure: request_size
    breaks: the statement fails and the connection is closed
    error: Got a packet bigger than 'max_allowed_packet' bytes
    raising:
      requires: "Set the same value on the replicas and in the clients"
    confidence: high
    source: *packet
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
    confidence: high
    source: *innodb
  - id: columns_per_table
    value: 1017
    unit: columns
    scope: table
    kind: hard
    breaks: the column cannot be added
    confidence: high
    source: *innodb
  - id: columns_per_index
    value: 32
    unit: columns
    scope: index
    kind: hard
    breaks: the index cannot be created
    error: "ERROR 1070 (42000): Too many key parts specified; max 32 parts allowed"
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
    source: *innodb
  - id: value_size
    value: 4
    unit: GB
    scope: value
    kind: hard
    breaks: the value cannot be stored
    note: for LONGBLOB and LONGTEXT, but request_size_maximum is reached first
    confidence: high
    source: *innodb
  - id: table_size
    value: 64
    unit: TiB
    scope: tablespace
    kind: hard
    breaks: no more rows can be added
    note: with pages of 16 KiB
    confidence: high
    source: *innodb
  - id: log_size
    value: 512
    unit: GB
    scope: server
    kind: hard
    breaks: a larger log size is rejected
    note: the total for all redo log files
    confidence: high
    source: *innodb
  - id: write_set_size
    value: 2147483647
    unit: bytes
    scope: transaction
    kind: default
    key: wsrep_max_ws_size
    condition: {mode: galera}
    breaks: the transaction is rolled back on the node that runs it
    note: every node holds the whole write set in memory
    confidence: high
    source: *galera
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
    source: *timeout

defaults:
  - {key: max_connections, of: store, field: connections.max, value: 151, unit: connections, source: *connections}
  - {key: wait_timeout, of: store, value: 8, unit: h, source: *timeout}
  - {key: wsrep_max_ws_rows, of: store, value: 0, note: "0 means no limit", source: *galera}

variables: [MARIADB_, MYSQL_]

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
  - gives: SerializableTransaction
    to: writes
    key: transaction_isolation
    default: "REPEATABLE-READ"
    kept_by: ["SERIALIZABLE"]
    otherwise: two concurrent transactions can miss each other's changes and both commit
    source: {title: "MariaDB documentation: InnoDB system variables", url: "https://mariadb.com/docs/server/server-usage/storage-engines/innodb/innodb-system-variables", year: 2026}
  - gives: DurableWrite
    to: writes
    key: innodb_flush_log_at_trx_commit
    default: "1"
    kept_by: ["1", "3"]
    otherwise: a crash loses up to a second of acknowledged commits
    source: {title: "MariaDB documentation: InnoDB system variables", url: "https://mariadb.com/docs/server/server-usage/storage-engines/innodb/innodb-system-variables", year: 2026}
  - gives: ReadYourWrites
    to: replica-reads
    key: wsrep_sync_wait
    default: "0"
    kept_by: ["1", "3", "5", "7", "15"]
    otherwise: a read right after a write can return stale data
    source: {title: "MariaDB documentation: Galera system variables", url: "https://mariadb.com/docs/galera-cluster/reference/galera-cluster-system-variables", year: 2026}
  - gives: SerializableTransaction
    to: writes
    condition: {mode: galera}
    otherwise: Galera nodes don't share locks, so updates get lost at any isolation level
    remedy: Run these transactions on a single-primary server with `SERIALIZABLE` isolation.
    source: {title: "Jepsen: MariaDB Galera Cluster 12.1.2", url: "https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2", year: 2026}
  - gives: ReadYourWrites
    to: reads
    condition: {mode: galera}
    key: wsrep_sync_wait
    default: "0"
    kept_by: ["1", "3", "5", "7", "15"]
    otherwise: a node can serve reads before it has applied the write
    source: {title: "Jepsen: MariaDB Galera Cluster 12.1.2", url: "https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2", year: 2026}
  - gives: DurableWrite
    to: failovers
    condition: {mode: galera}
    given: true
    otherwise: a write reaches every node before it commits
    source: {title: "MariaDB documentation: Galera system variables", url: "https://mariadb.com/docs/galera-cluster/reference/galera-cluster-system-variables", year: 2026}
  - gives: DurableWrite
    to: failovers
    key: rpl_semi_sync_master_enabled
    default: "OFF"
    kept_by: ["ON"]
    otherwise: a failover loses recently acknowledged commits
    source: {title: "MariaDB documentation: Semisynchronous replication", url: "https://mariadb.com/docs/server/ha-and-performance/standard-replication/semisynchronous-replication", year: 2026}
  - gives: DurableWrite
    to: failovers
    key: rpl_semi_sync_master_timeout
    default: "10000"
    kept_by: ["4294967295", ">=3600000"]
    exception: true
    otherwise: "the primary stops waiting for a replica after a timeout, and a failover then loses commits"
    source: {title: "MariaDB documentation: Semisynchronous replication", url: "https://mariadb.com/docs/server/ha-and-performance/standard-replication/semisynchronous-replication", year: 2026}
  - gives: DurableWrite
    to: failovers
    key: rpl_semi_sync_master_wait_no_slave
    default: "ON"
    kept_by: ["ON"]
    exception: true
    otherwise: "the primary stops waiting as soon as its replicas disconnect, and a failover then loses commits"
    source: {title: "MariaDB documentation: Semisynchronous replication", url: "https://mariadb.com/docs/server/ha-and-performance/standard-replication/semisynchronous-replication", year: 2026}
  - gives: DurableWrite
    to: writes
    when: ["log_bin=*"]
    key: sync_binlog
    default: "0"
    kept_by: ["1"]
    exception: true
    otherwise: a crash can lose commits that weren't yet flushed to the binary log on disk
    source: {title: "MariaDB documentation: Binary log group commit and InnoDB flushing", url: "https://mariadb.com/docs/server/server-usage/storage-engines/innodb/binary-log-group-commit-and-innodb-flushing-performance", year: 2026}

settings:
  - {key: innodb_buffer_pool_size, means: memory-ceiling}
  - {key: transaction_isolation, names: [tx_isolation, isolation_level, isolation]}
  - {key: MASTER_DELAY, unit: s, means: earlier-state}
  - {key: binlog_expire_logs_seconds, unit: s, means: log-retention}
  - {key: expire_logs_days, unit: d, means: log-retention}
  - {key: max_connections, means: connections}
  - {key: rpl_semi_sync_master_enabled, when: "true", field: replication.mode, value: semi-sync}
  - {key: default_storage_engine, names: [storage_engine]}

behaviours:
  - {does: has-a-change-log, source: {title: "Debezium documentation: Source connectors", url: "https://github.com/debezium/debezium/blob/00b80a74a0bc8e9f6d28f0244b4e1f3308ecc719/documentation/modules/ROOT/pages/connectors/index.adoc", year: 2026}}
  - {does: lets-each-node-vote, condition: {mode: galera}, source: {title: "MariaDB documentation: Understanding quorum, monitoring, and recovery", url: "https://mariadb.com/docs/galera-cluster/high-availability/understanding-quorum-monitoring-and-recovery", year: 2026}}
  - {does: discards-its-relay-log, note: with GTIDs, source: {title: "MDEV-4698: With GTID replication, relay logs cannot be relied upon", author: MariaDB, url: "https://jira.mariadb.org/browse/MDEV-4698", year: 2013}}
  - {does: has-one-leader, source: {title: "MariaDB Connector/C: Replication and binlog API", url: "https://github.com/MariaDB/mariadb-connector-c/wiki/binlog_api", year: 2026}}
  - {does: locks-rows, note: with InnoDB, source: {title: "MariaDB documentation: FOR UPDATE", url: "https://mariadb.com/docs/server/reference/sql-statements/data-manipulation/selecting-data/for-update", year: 2026}}
  - {does: has-connection-poolers, source: {title: "ProxySQL README", url: "https://github.com/sysown/proxysql/blob/HEAD/README.md", year: 2026}}

charts:
  - names: [mariadb]
    publisher: bitnami
    image: bitnami/mariadb
    port: 3306
    defaults: {architecture: standalone, secondary.replicaCount: 1}
    layouts:
      - {when: {architecture: replication}, fixed: 1, counts: [secondary.replicaCount], section: primary, services: ["{name}-primary", "{name}-secondary", "{name}-headless"]}
      - {fixed: 1, section: primary, services: ["{name}", "{name}-headless"]}
    source: {title: "Bitnami's chart mariadb", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/mariadb", year: 2026}
  - names: [mariadb-galera]
    publisher: bitnami
    image: bitnami/mariadb-galera
    port: 3306
    defaults: {replicaCount: 3}
    layouts:
      - {counts: [replicaCount], services: ["{name}", "{name}-headless"]}
    source: {title: "Bitnami's chart mariadb-galera", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/mariadb-galera", year: 2026}

signals:
  - {shows: connections in use, query: 'max(mysql_global_status_threads_connected{$exporter})', above: 0.75, of: connections.max, source: &exporter {title: "mysqld_exporter", author: Prometheus community, url: "https://github.com/prometheus/mysqld_exporter", year: 2025}}
  - {shows: queries at work, query: 'max(mysql_global_status_threads_running{$exporter})', above: 50, source: *exporter}
  - {shows: replication lag, query: 'max(mysql_slave_status_seconds_behind_master{$exporter})', above: 1, of: rpo, unit: s, source: *exporter}
actions:
  - when: commits hang
    do: check whether they wait for a semi-synchronous standby, and reconnect one if they do
    command: >-
      mariadb -h $host -e "SHOW GLOBAL STATUS WHERE Variable_name RLIKE 'semi_sync_.*_(clients|wait_sessions)'"
    target: the primary. They do if wait_sessions stays above 0. A stalled standby still counts in clients. On each standby, run STOP SLAVE IO_THREAD and START SLAVE IO_THREAD while its SQL thread runs, and check its replication status for errors. Only turn off semi-synchronous replication as a last resort, because commits are then acknowledged without a standby, and a failover can lose them
    cost: none
    undo: not needed
    condition: {mode: replication}
    versions: ">=10.5"
    not_for: [async, one-node]
    needs: shell
    source: &client {title: "MariaDB 10.11, as its server answers", year: 2026}
  - when: it is slow or running out of connections
    do: list the longest-running queries
    command: >-
      mariadb -h $host -e "SELECT id, user, db, time, state, LEFT(info, 60) AS query FROM information_schema.processlist
      WHERE command IN ('Query', 'Execute') AND user <> 'system user' AND id <> CONNECTION_ID() ORDER BY time DESC LIMIT 10"
    target: the slow node
    cost: none
    undo: not needed
    versions: ">=10.5"
    source: *client
  - when: a listed SELECT has been running for minutes and isn't waiting for a lock
    do: kill that query
    command: mariadb -h $host -e "KILL QUERY SESSION_ID"
    target: the same node. SESSION_ID is the id from the list. Don't kill a write, because its rollback can take as long as the write has run
    cost: the query fails
    undo: "not needed: the caller can retry"
    versions: ">=10.5"
    not_for: [rds]
    source: *client
commands:
  - step: role
    command: mariadb -h $host -e "SELECT NOT @@read_only AS accepts_writes"
    target: the address that clients write to
    versions: ">=10.5"
    source: *client
  - step: stop
    command: mariadb-admin -h OLD_PRIMARY shutdown
    target: if it still answers. OLD_PRIMARY is the Master_Host in a standby's SHOW SLAVE STATUS
    condition: {mode: replication}
    versions: ">=10.5"
    not_for: [container, operated]
    source: *client
  - step: position
    command: >-
      mariadb -h STANDBY -e "SELECT @@gtid_slave_pos AS position, COALESCE(MIN(state RLIKE
      'read all relay log|work from SQL thread'), 0) AS final FROM information_schema.processlist
      WHERE command IN ('Slave_SQL', 'Slave_worker')"
    target: each standby. Repeat until final is 1 on all of them, then take the position with the highest last number. Don't restart a standby or its replication, because with GTIDs that discards its relay log, including acknowledged writes that it hasn't applied
    condition: {mode: replication}
    versions: ">=10.5"
    source: *client
  - step: unblock
    command: mariadb -h STANDBY --vertical -e "SHOW SLAVE STATUS"
    target: that standby. Resume a suspended process (kill -CONT), and end sessions that hold locks. If Slave_SQL_Running is No, fix any Last_SQL_Error and run START SLAVE SQL_THREAD. Before that, or before you start a stopped server, copy its relay log files, which a start can discard
    condition: {mode: replication}
    versions: ">=10.5"
    source: *client
  - step: catch-up
    command: >-
      gtid=$(mariadb -h STANDBY -Ne 'STOP SLAVE; SELECT @@gtid_slave_pos') && mariadb-binlog --start-position="$gtid"
      BINLOG_FILES | mariadb -h STANDBY --binary-mode
    target: the most up-to-date standby. Run the command on the old primary's host, without starting that server. BINLOG_FILES are the paths of the logs that its index file lists, such as DATA_DIR/mysqld-bin.index. If they are lost, use any relay log files that you copied. Needs mariadb-binlog 10.8 or later
    afterwards: go on if it prints nothing, or "never reached expected GTID state", which means that these logs have nothing newer. Only repeat it if it couldn't open the files, because a second run applies the same writes again
    condition: {mode: replication}
    versions: ">=10.8"
    source: *client
  - step: failover
    command: mariadb -h STANDBY -e "STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = OFF"
    target: the most up-to-date standby, once it has applied its whole relay log, because the command deletes that log
    afterwards: remove read_only from its configuration and startup arguments, or it rejects writes after a restart. If replication is semi-synchronous, turn on rpl_semi_sync_master_enabled there
    condition: {mode: replication}
    versions: ">=10.5"
    not_for: [semi-sync]
    source: *client
  - step: failover
    command: mariadb -h STANDBY -e "STOP SLAVE; RESET SLAVE ALL; SET GLOBAL rpl_semi_sync_master_enabled = ON; SET GLOBAL read_only = OFF"
    target: the most up-to-date standby, once it has applied its whole relay log, because the command deletes that log
    afterwards: add rpl_semi_sync_master_enabled = ON to its configuration, and remove read_only from there and its startup arguments, or a restart reverts them
    condition: {mode: replication}
    versions: ">=10.5"
    source: *client
  - step: repoint
    command: >-
      mariadb -h STANDBY -e "STOP SLAVE; CHANGE MASTER TO MASTER_HOST = 'NEW_PRIMARY', MASTER_PORT = NEW_PORT,
      MASTER_USE_GTID = slave_pos; START SLAVE"
    target: each other standby. It keeps its user and password. If @@log_slave_updates is 0 on the new primary, rebuild them instead, or they may silently lack rows
    condition: {mode: replication}
    versions: ">=10.5"
    source: *client
  - step: verify
    command: >-
      mariadb -h NEW_PRIMARY -e "SHOW SLAVE HOSTS; SHOW GLOBAL STATUS WHERE Variable_name RLIKE
      'semi_sync_master_(status|clients)'"
    target: the new primary. With semi-synchronous replication, Rpl_semi_sync_master_status must be ON, and commits hang until Rpl_semi_sync_master_clients is at least 1
    afterwards: check that SHOW SLAVE STATUS on each standby has both threads running
    condition: {mode: replication}
    versions: ">=10.5"
    not_for: [async]
    source: *client
  - step: verify
    command: mariadb -h NEW_PRIMARY -e "SHOW SLAVE HOSTS"
    target: the new primary. It must list each standby
    condition: {mode: replication}
    versions: ">=10.5"
    source: *client
  - step: rebuild
    command: mv DATA_DIR SAVED_DIR && mariadb-install-db --user=mysql --skip-test-db --datadir=DATA_DIR
    target: its host, as root, while it is stopped. SAVED_DIR is a new path. Also move any binary and relay logs that are outside DATA_DIR
    afterwards: configure it like the other standbys, with read_only on and rpl_semi_sync_master_enabled off, but keep its server_id. Then enable its service again, and start it
    condition: {mode: replication}
    versions: ">=10.5"
    not_for: [container, operated]
    source: *client
  - step: reload
    command: >-
      (mariadb-dump -h NEW_PRIMARY --all-databases --single-transaction --master-data --gtid --routines --events
      --flush-privileges --ignore-table=mysql.gtid_slave_pos && echo "CHANGE MASTER TO MASTER_HOST = 'NEW_PRIMARY', MASTER_PORT = NEW_PORT, MASTER_USER = 'REPL_USER',
      MASTER_PASSWORD = 'REPL_PASSWORD', MASTER_USE_GTID = slave_pos; START SLAVE;") | mariadb -S SOCKET_FILE -u root
      --init-command='SET sql_log_bin = 0'
    target: the same host, as root. SOCKET_FILE is the empty server's socket, often /run/mysqld/mysqld.sock
    condition: {mode: replication}
    versions: ">=10.5"
    not_for: [container, operated]
    source: *client
