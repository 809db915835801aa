slug: postgresql
name: PostgreSQL
kinds: [datastore]
machines: own
aliases: [postgres, pg, psql, citus, cloudnativepg, cloudnative-pg, cnpg, crunchy-postgres, pgsql]
images: [postgresql, postgres, bitnami/postgresql, postgresql-repmgr, postgresql-ha, postgis, timescaledb-ha, spilo, spilo-15, spilo-16, spilo-17, pgvector, supabase/postgres, crunchy-postgres]
resources: [azurerm_postgresql_server, azurerm_postgresql_flexible_server]
schemes: [postgres, postgresql]
ports: [5432]

x-sources:
  limits: &limits {title: "PostgreSQL documentation: Appendix K, Limits", url: "https://www.postgresql.org/docs/current/limits.html", year: 2025}
  connections: &connections {title: "PostgreSQL documentation: Connections and authentication", url: "https://www.postgresql.org/docs/current/runtime-config-connection.html", year: 2025}
  replication: &replication {title: "PostgreSQL documentation: Replication settings", url: "https://www.postgresql.org/docs/current/runtime-config-replication.html", year: 2025}
  resources: &resources {title: "PostgreSQL documentation: Resource consumption", url: "https://www.postgresql.org/docs/current/runtime-config-resource.html", year: 2025}
  vacuuming: &vacuuming {title: "PostgreSQL documentation: Routine vacuuming", url: "https://www.postgresql.org/docs/current/routine-vacuuming.html", year: 2025}
  autovacuum: &autovacuum {title: "PostgreSQL documentation: Automatic vacuuming", url: "https://www.postgresql.org/docs/current/runtime-config-autovacuum.html", year: 2025}
  locks: &locks {title: "PostgreSQL documentation: Lock management", url: "https://www.postgresql.org/docs/current/runtime-config-locks.html", year: 2025}
  partitioning: &partitioning {title: "PostgreSQL documentation: Table partitioning", url: "https://www.postgresql.org/docs/current/ddl-partitioning.html", year: 2025}
  notify: &notify {title: "PostgreSQL documentation: NOTIFY", url: "https://www.postgresql.org/docs/current/sql-notify.html", year: 2025}
  client: &client {title: "PostgreSQL documentation: Client connection defaults", url: "https://www.postgresql.org/docs/current/runtime-config-client.html", year: 2025}
  btree: &btree {title: "PostgreSQL documentation: B-tree indexes", url: "https://www.postgresql.org/docs/current/btree.html", year: 2025}
  bench: &bench {title: "PostgresBench results", author: ClickHouse, url: "https://github.com/ClickHouse/PostgresBench", year: 2026}
  nineteen: &nineteen {title: "PostgreSQL documentation: Release notes of version 19", url: "https://www.postgresql.org/docs/19/release-19.html", year: 2026}
  warning: &warning {title: "PostgreSQL source: Bump transaction/multixact ID warning limits to 100M", author: Nathan Bossart, url: "https://www.postgresql.org/message-id/E1w3fKf-000gcT-1X%40gemulon.postgresql.org", year: 2026}
  framework: &framework {title: "Distributed systems framework, production limits", year: 2025}

limits:
  - id: max_connections
    value: 100
    unit: connections
    scope: server
    kind: default
    key: max_connections
    measure: connections
    breaks: new connections are refused, and pools that retry cause a connection storm
    error: "FATAL: sorry, too many clients already"
    note: three are reserved for superusers, so the 98th application connection is rejected. Changing it requires a restart
    raising:
      up_to: 500
      source: {title: "Heroku: Connection limit guidance", url: "https://blog.heroku.com/connection_limit_guidance", year: 2013}
    confidence: high
    source: *connections
  - id: superuser_reserved_connections
    value: 3
    unit: connections
    scope: server
    kind: default
    key: superuser_reserved_connections
    breaks: non-superusers can't connect once only this many of max_connections are left
    error: "FATAL: remaining connection slots are reserved"
    confidence: high
    source: *connections
  - id: field_size
    value: 1
    unit: GiB
    scope: value
    kind: hard
    measure: request_size
    breaks: the value can't be stored, and memory becomes a problem much earlier
    error: "ERROR: invalid memory alloc request size"
    note: the source uses GB for 2^30 bytes
    confidence: high
    source: *limits
  - id: table_size
    value: 32
    unit: TiB
    scope: table
    kind: hard
    breaks: no more rows can be added once all 2^32 - 1 blocks are used
    error: "ERROR: cannot extend relation ... beyond 4294967295 blocks"
    note: with 8 KiB blocks. Applies separately to each partition of a table
    confidence: high
    source: *limits
  - id: columns_per_table
    value: 1600
    unit: columns
    scope: table
    kind: hard
    breaks: the column cannot be added
    error: "ERROR: tables can have at most 1600 columns"
    note: fewer in practice, since a row must fit in one block; dropped columns count
    confidence: high
    source: *limits
  - id: identifier_length
    value: 63
    unit: bytes
    scope: identifier
    kind: hard
    breaks: longer names are truncated with only a notice, so two names may collide
    note: can be raised by recompiling
    confidence: high
    source: *limits
  - id: query_parameters
    value: 65535
    unit: parameters
    scope: query
    kind: hard
    breaks: long lists and bulk inserts with one parameter per value fail
    confidence: high
    source: *limits
  - id: columns_per_index
    value: 32
    unit: columns
    scope: index
    kind: hard
    breaks: the index cannot be created
    error: "ERROR: cannot use more than 32 columns in an index"
    note: included columns count
    confidence: high
    source: *limits
  - id: index_entry_size
    value: 2704
    unit: bytes
    scope: index entry
    kind: hard
    breaks: inserting a row with a longer indexed value fails
    error: "ERROR: index row size exceeds btree version 4 maximum 2704"
    note: about a third of an 8 KiB block, after compression
    confidence: medium
    source: *btree
  - id: relations_per_database
    value: 1431650303
    unit: relations
    scope: database
    kind: hard
    breaks: no more tables can be created, and the catalogue and planner slow down much earlier
    confidence: high
    source: *limits
  - id: partitions_per_table
    value: 5000
    unit: partitions
    scope: table
    kind: recommended
    breaks: query planning takes longer and each session uses more memory
    note: the source says "up to a few thousand", and only if queries prune most partitions
    confidence: medium
    source: *partitioning
  - id: transaction_id_horizon
    value: 2147483648
    unit: transactions
    scope: database
    kind: hard
    breaks: transaction IDs wrap around, so unfrozen rows older than 2^31 transactions would appear to be in the future
    note: the server stops assigning transaction IDs before that happens (see transaction_ids_refused)
    confidence: high
    source: *vacuuming
  - id: transaction_ids_warned
    value: 40000000
    unit: transactions
    scope: database
    kind: hard
    direction: min
    condition: {versions: ">=14 <19"}
    breaks: with fewer transaction IDs left before wraparound, each new transaction logs a warning
    error: "WARNING: database must be vacuumed within N transactions"
    confidence: high
    source: *vacuuming
  - id: transaction_ids_warned
    value: 100000000
    unit: transactions
    scope: database
    kind: hard
    direction: min
    condition: {versions: ">=19"}
    breaks: with fewer transaction IDs left before wraparound, each new transaction logs a warning
    error: "WARNING: database must be vacuumed within N transactions"
    confidence: high
    source: *warning
  - id: transaction_ids_refused
    value: 3000000
    unit: transactions
    scope: database
    kind: hard
    direction: min
    condition: {versions: ">=14"}
    breaks: >-
      with fewer transaction IDs left before wraparound, all writes are rejected until old rows are frozen, which often
      takes hours
    error: "ERROR: database is not accepting commands that assign new transaction IDs to avoid wraparound data loss"
    confidence: high
    source: *vacuuming
  - id: autovacuum_freeze_age
    value: 200000000
    unit: transactions
    scope: table
    kind: default
    key: autovacuum_freeze_max_age
    breaks: an anti-wraparound vacuum starts even if autovacuum is off, and doesn't yield to lock requests
    note: 400 million for multixacts
    confidence: high
    source: *autovacuum
  - id: vacuum_failsafe_age
    value: 1600000000
    unit: transactions
    scope: table
    kind: default
    key: vacuum_failsafe_age
    condition: {versions: ">=14"}
    breaks: vacuum ignores its cost limits and skips indexes, and I/O spikes
    confidence: high
    source: *client
  - id: autovacuum_workers
    value: 3
    unit: workers
    scope: server
    kind: default
    key: autovacuum_max_workers
    breaks: busy tables bloat while waiting to be vacuumed
    confidence: high
    source: *autovacuum
  - id: wal_senders
    value: 10
    unit: processes
    scope: server
    kind: default
    key: max_wal_senders
    measure: replication_clients
    condition: {versions: ">=10"}
    breaks: no more standbys, base backups or change data capture readers can connect
    error: "FATAL: number of requested standby connections exceeds max_wal_senders"
    confidence: high
    source: *replication
  - id: replication_slots
    value: 10
    unit: slots
    scope: server
    kind: default
    key: max_replication_slots
    measure: replication_slots
    condition: {versions: ">=10"}
    breaks: no more replication slots can be created, for example for another change data capture connector
    error: "ERROR: all replication slots are in use"
    confidence: high
    source: *replication
  - id: prepared_transactions
    value: 0
    unit: transactions
    scope: server
    kind: default
    key: max_prepared_transactions
    measure: prepared_transactions
    breaks: two-phase commit doesn't work until you raise the limit and restart the server
    error: "ERROR: prepared transactions are disabled"
    confidence: high
    source: *resources
  - id: locks_per_transaction
    value: 64
    unit: locks
    scope: server
    kind: default
    key: max_locks_per_transaction
    condition: {versions: "<19"}
    breaks: a transaction that touches many tables or partitions exhausts the shared lock table
    error: "ERROR: out of shared memory"
    note: an average. The lock table holds this value x (max_connections + max_prepared_transactions)
    confidence: high
    source: *locks
  - id: locks_per_transaction
    value: 128
    unit: locks
    scope: server
    kind: default
    key: max_locks_per_transaction
    condition: {versions: ">=19"}
    breaks: a transaction that touches many tables or partitions exhausts the shared lock table
    error: "ERROR: out of shared memory"
    note: an average. The lock table holds this value x (max_connections + max_prepared_transactions)
    confidence: high
    source: *nineteen
  - id: notification_size
    value: 8000
    unit: bytes
    scope: notification
    kind: hard
    breaks: NOTIFY fails
    error: "ERROR: payload string too long"
    note: the payload must be shorter than this
    confidence: high
    source: *notify
  - id: write_rate
    value: 28668
    unit: transactions/s
    scope: server
    kind: tested
    measure: write_rate_per_shard
    breaks: commits take longer and standbys fall behind
    note: >-
      the best result in a published set of TPC-B-like pgbench runs (PostgreSQL 18, 16 vCPU, 64 GB, 256 clients).
      Managed services of the same size reached 5,092 to 12,628. Each transaction updates three rows and inserts one, so
      the row write rate is four times this. The documentation gives no limit
    confidence: medium
    source: *bench
  - id: write_rate
    value: 50000
    unit: writes/s
    scope: server
    kind: recommended
    measure: write_rate_per_shard
    provenance: framework
    breaks: not stated
    note: >-
      not a documented limit. It has no source and doesn't specify the hardware or what counts as a write, but it is
      within the range of published benchmarks
    confidence: low
    source: *framework

defaults:
  - {key: max_connections, of: store, field: connections.max, value: 100, unit: connections, source: *connections}
  - {key: superuser_reserved_connections, of: store, field: connections.reserve, value: 3, unit: connections, source: *connections}
  - {key: synchronous_commit, of: store, value: "on", note: a commit waits for a flush to local disk. It only waits for standbys listed in synchronous_standby_names, source: *replication}
  - {key: idle_in_transaction_session_timeout, of: store, value: 0, unit: ms, note: "0: never", source: *client}
  - {key: statement_timeout, of: store, value: 0, unit: ms, note: "0: never", source: *client}
  - {key: transaction_timeout, of: store, value: 0, unit: ms, condition: {versions: ">=17"}, note: "0: never", source: *client}
  - {key: max_slot_wal_keep_size, of: store, value: -1, condition: {versions: ">=13"}, note: "with -1, an abandoned replication slot retains WAL until the disk fills up", source: *replication}
  - {key: default_transaction_isolation, of: store, value: read-committed, source: *client}

variables: [POSTGRES_, POSTGRESQL_, postgresql.parameters., postgresql., parameters., database_flags.]

guarantees:
  - gives: SerializableTransaction
    to: writes
    key: default_transaction_isolation
    default: "read committed"
    kept_by: ["serializable"]
    otherwise: two concurrent transactions can miss each other's changes and both commit
    source: {title: "PostgreSQL 16 documentation: Transaction isolation", url: "https://www.postgresql.org/docs/16/transaction-iso.html", year: 2024}
  - gives: DurableWrite
    to: writes
    key: synchronous_commit
    default: "on"
    kept_by: ["on", "local", "remote_write", "remote_apply"]
    otherwise: a crash loses recently acknowledged commits
    source: {title: "PostgreSQL 16 documentation: Write-ahead log settings", url: "https://www.postgresql.org/docs/16/runtime-config-wal.html", year: 2024}
  - gives: DurableWrite
    to: writes
    key: fsync
    default: "on"
    kept_by: ["on"]
    otherwise: a crash can lose or corrupt acknowledged data
    source: {title: "PostgreSQL 16 documentation: Write-ahead log settings", url: "https://www.postgresql.org/docs/16/runtime-config-wal.html", year: 2024}
  - gives: ReadYourWrites
    to: replica-reads
    key: synchronous_commit
    default: "on"
    kept_by: ["remote_apply"]
    otherwise: a commit can be stored on a standby before it is visible to queries there
    source: {title: "PostgreSQL 16 documentation: Write-ahead log settings", url: "https://www.postgresql.org/docs/16/runtime-config-wal.html", year: 2024}
  - gives: DurableWrite
    to: failovers
    key: synchronous_commit
    default: "on"
    kept_by: ["on", "remote_write", "remote_apply"]
    exception: true
    otherwise: commits don't wait for a standby, so a failover loses the latest ones
    source: {title: "PostgreSQL 16 documentation: Write-ahead log settings", url: "https://www.postgresql.org/docs/16/runtime-config-wal.html", year: 2024}
  - gives: DurableWrite
    to: failovers
    key: synchronous_standby_names
    default: "none"
    kept_by: ["*"]
    remedy: Run two standbys, and on every node set `synchronous_standby_names` to `ANY 1 (db1, db2, db3)`, using the names of all your nodes. With only one standby, its failure blocks all commits.
    otherwise: commits don't wait for a standby, so a failover loses the latest ones
    source: {title: "PostgreSQL 16 documentation: Write-ahead log settings", url: "https://www.postgresql.org/docs/16/runtime-config-wal.html", year: 2024}
  # Patroni's strict mode, wherever a manifest shows that Patroni or a similar failover manager runs the server.
  - gives: DurableWrite
    to: failovers
    when: [synchronous_mode_strict=false]
    key: synchronous_mode_strict
    default: "false"
    kept_by: ["true"]
    exception: true
    otherwise: &unreplicated commits go ahead unreplicated while no standby is available, and losing the primary then loses them
    source: &patroni {title: "Patroni documentation: Replication modes", url: "https://github.com/patroni/patroni/blob/master/docs/replication_modes.rst", year: 2026}
  - gives: DurableWrite
    to: failovers
    when: [synchronous_mode=*]
    key: synchronous_mode_strict
    default: "false"
    kept_by: ["true"]
    exception: true
    otherwise: *unreplicated
    source: *patroni
  - gives: DurableWrite
    to: failovers
    condition: {mode: patroni}
    key: synchronous_mode_strict
    default: "false"
    kept_by: ["true"]
    exception: true
    otherwise: *unreplicated
    source: *patroni
  - gives: ReadYourWrites
    to: replica-reads
    where: [lag]
    otherwise: an asynchronous standby lags behind
    remedy: "Read from the primary (`reads_from: primary`)."
    source: {title: "PostgreSQL 16 documentation: Write-ahead log settings", url: "https://www.postgresql.org/docs/16/runtime-config-wal.html", year: 2024}
  - gives: SerializableTransaction
    to: replica-reads
    otherwise: standbys can't run serializable transactions, and readers can see commits in different orders
    remedy: "Read from the primary in transactions (`reads_from: primary`)."
    source: {title: "Jepsen: Amazon RDS for PostgreSQL 17.4", url: "https://jepsen.io/analyses/amazon-rds-for-postgresql-17.4", year: 2025}
  - gives: DurableWrite
    to: writes
    key: unlogged
    default: "false"
    kept_by: ["false"]
    exception: true
    otherwise: unlogged tables are empty after a crash and on standbys
    source: {title: "PostgreSQL documentation: CREATE TABLE", url: "https://www.postgresql.org/docs/current/sql-createtable.html", year: 2026}
  - gives: ReadYourWrites
    to: replica-reads
    when: [synchronous_commit=remote_apply]
    key: synchronous_standby_names
    default: "unknown"
    kept_by: ["*"]
    exception: true
    remedy: List all standbys in `synchronous_standby_names`, and wait for all of them on commit. Commits then block while any standby is down, so prefer reading from the primary.
    otherwise: commits don't wait for a standby
    source: {title: "PostgreSQL 16 documentation: Write-ahead log settings", url: "https://www.postgresql.org/docs/16/runtime-config-wal.html", year: 2024}
  - gives: ReadYourWrites
    to: reads
    key: target_session_attrs
    default: "any"
    kept_by: ["primary", "read-write", "any", "master", "prefer-primary"]
    exception: true
    otherwise: the client connects to a lagging standby
    source: {title: "PostgreSQL source: Extend the abilities of libpq's target_session_attrs parameter", url: "https://github.com/postgres/postgres/commit/ee28cacf", year: 2026}

signals:
  - {shows: connections in use, query: 'sum(pg_stat_activity_count{$exporter})', above: 0.75, of: connections.max, source: &exporter {title: "postgres_exporter", author: Prometheus community, url: "https://github.com/prometheus-community/postgres_exporter", year: 2025}}
  - {shows: longest transaction, query: 'max(pg_stat_activity_max_tx_duration{$exporter})', above: 300, unit: s, source: *exporter}
  - {shows: replication lag, query: 'max(pg_replication_lag_seconds{$exporter})', above: 1, of: rpo, unit: s, needs: nodes, source: *exporter}
actions:
  - when: commits hang
    do: check whether they wait for a standby, and reconnect one if they do
    command: >-
      psql -h $host -d postgres -c "SELECT count(*) AS waiting_commits, (SELECT count(*) FROM pg_stat_replication
      WHERE state = 'streaming' AND sync_state IN ('sync', 'quorum')) AS synchronous_standbys FROM pg_stat_activity
      WHERE wait_event = 'SyncRep'"
    target: the primary. A stalled standby still counts until wal_sender_timeout. Don't cancel or terminate a commit that waits in SyncRep, because that commits it without a standby, and the next failover can lose it. Emptying synchronous_standby_names does that to every commit, so it is the last resort
    cost: none
    undo: not needed
    versions: ">=10"
    not_for: [async, one-node]
    needs: shell
    source: &servers {title: "PostgreSQL 15 and 18, as their servers answer", year: 2027}
  - when: queries are blocked or connections are running out
    do: list the sessions that block others or are idle in a transaction
    command: >-
      psql -h $host -d postgres -c "SELECT pid, datname, application_name, state, now() - state_change AS since,
      pg_blocking_pids(pid) AS waits_for, left(query, 60) AS query FROM pg_stat_activity WHERE state LIKE 'idle in transaction%'
      OR pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity) ORDER BY state_change"
    target: the primary
    cost: none
    undo: not needed
    versions: ">=10"
    source: &signalling {title: "PostgreSQL documentation: System administration functions", url: "https://www.postgresql.org/docs/current/functions-admin.html", year: 2025}
  - when: any listed sessions have been idle in a transaction for over five minutes
    do: terminate them
    command: >-
      psql -h $host -d DATABASE -c "SELECT pid, pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database()
      AND backend_type = 'client backend' AND application_name <> 'pg_dump' AND state LIKE 'idle in transaction%'
      AND state_change < now() - interval '5 minutes' AND wait_event IS DISTINCT FROM 'SyncRep'"
    target: DATABASE on the same node. Other databases and pg_dump backups aren't affected
    cost: their uncommitted work is lost
    undo: "not needed: clients reconnect"
    versions: ">=10"
    source: *signalling
  - when: a listed active query is blocking others and isn't blocked itself
    do: cancel it, unless it is a migration that must finish
    command: >-
      psql -h $host -d postgres -c "SELECT pid, pg_cancel_backend(pid) FROM pg_stat_activity WHERE pid = BLOCKER_PID
      AND state = 'active' AND wait_event IS DISTINCT FROM 'SyncRep' AND cardinality(pg_blocking_pids(pid)) = 0
      AND pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity)"
    target: the same node. The command does nothing if BLOCKER_PID is itself blocked or is no longer blocking anything. It also skips a commit that waits for a standby, so reconnect one instead
    cost: the query fails, and its transaction is rolled back
    undo: "not needed: the caller can retry"
    versions: ">=10"
    source: *signalling
commands:
  - step: role
    command: psql -h $host -d postgres -c "SELECT NOT pg_is_in_recovery() AS accepts_writes"
    target: the address that clients write to
    source: *signalling
  - step: stop
    command: pg_ctl -D DATA_DIR stop -m fast -t 10 || pg_ctl -D DATA_DIR stop -m immediate
    target: on its host, as postgres (Debian has pg_ctl in /usr/lib/postgresql/VERSION/bin). "No such process" means that it has already exited
    not_for: &not_on_own_hosts [container, patroni, repmgr, stolon, citus, neon, cloudnativepg, cloudnative-pg, cnpg, crunchy-postgres, operated]
    source: *servers
  # The startup process only waits for WAL once it has replayed all that it has. The names of these waits changed in 13.
  - step: position
    command: >-
      psql -h STANDBY -d postgres -c "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0' AS position,
      coalesce(wait_event ~ 'RecoveryWal|RetrieveRetry', false) AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')
      AS final FROM pg_stat_activity WHERE backend_type = 'startup'"
    target: each standby, as a superuser. Repeat until final is t on all of them, then take the highest position. A restarted standby understates its position, or refuses connections, until it has replayed its WAL, so wait while a position is rising
    versions: ">=10"
    not_for: &promoted_by_others [patroni, repmgr, stolon, citus, neon, cloudnativepg, cloudnative-pg, cnpg, crunchy-postgres, operated]
    source: *servers
  - step: unblock
    command: >-
      psql -h STANDBY -d postgres -c "ALTER SYSTEM SET recovery_min_apply_delay = 0" -c "SELECT pg_reload_conf(),
      pg_wal_replay_resume()"
    target: a standby whose final is f and whose position isn't rising. The command ends a replay delay or pause. Then compare for a minute, because a cut connection takes that long to time out. If final stays f, check that the old primary has stopped. Then resume the standby's suspended processes (kill -CONT), or restart it, which keeps its WAL
    afterwards: if it is meant to be a delayed standby, set its recovery_min_apply_delay again after the failover
    versions: ">=12"
    not_for: *promoted_by_others
    source: *servers
  - step: failover
    command: psql -h STANDBY -d postgres -c "SELECT pg_promote()"
    afterwards: check that it returned t, and that its start script or entrypoint doesn't recreate standby.signal or clone the old primary again
    target: the standby with the highest position, on PostgreSQL 12 or later, unless Patroni or an operator manages it
    versions: ">=12"
    not_for: *promoted_by_others
    source: *signalling
  - step: repoint
    command: >-
      psql -h STANDBY -d postgres -XAtc "SELECT format('ALTER SYSTEM SET primary_conninfo = %L',
      regexp_replace(current_setting('primary_conninfo'), '(^| )(host|hostaddr|port)=[^ ]+', '', 'g') ||
      ' host=NEW_PRIMARY port=NEW_PORT')" | psql -h STANDBY -d postgres -f - -c "SELECT pg_reload_conf()"
    target: each other standby, right away. The command keeps its user, password and application_name. If SHOW primary_conninfo gives a URI, edit it by hand instead
    afterwards: if SHOW primary_slot_name gives a name, create that slot on the new primary with pg_create_physical_replication_slot. On PostgreSQL 12, restart the standby
    versions: ">=12"
    not_for: *promoted_by_others
    source: *servers
  - step: verify
    command: >-
      psql -h NEW_PRIMARY -d postgres -c "SHOW synchronous_standby_names" -c "SELECT application_name, state, sync_state
      FROM pg_stat_replication"
    target: the new primary. Synchronous commits hang until a standby is streaming with a sync_state of quorum or sync
    afterwards: if replication should be synchronous but a standby is async, list all node names in synchronous_standby_names on every node, and reload. Otherwise the next failover can lose writes
    versions: ">=12"
    not_for: [async, patroni, repmgr, stolon, citus, neon, cloudnativepg, cloudnative-pg, cnpg, crunchy-postgres, operated]
    source: *servers
  - step: verify
    command: psql -h NEW_PRIMARY -d postgres -c "SELECT application_name, state FROM pg_stat_replication"
    target: the new primary. Each standby must be streaming
    versions: ">=12"
    not_for: *promoted_by_others
    source: *servers
  - step: rebuild
    command: >-
      mv DATA_DIR SAVED_DIR && pg_basebackup -D DATA_DIR -R -c fast -d
      'host=NEW_PRIMARY port=NEW_PORT user=REPL_USER application_name=NODE_NAME'
    target: its host, as postgres, while it is stopped. SAVED_DIR is a new path. NODE_NAME is its own name, which must match synchronous_standby_names if that is set. It asks for the password of REPL_USER, unless you set PGPASSWORD. If it fails, repeat only pg_basebackup
    afterwards: any configuration files in DATA_DIR are now the new primary's, so correct node-specific settings such as listen_addresses and primary_slot_name. The last primary_conninfo line is already right. Then enable its service again, and start it
    versions: ">=12"
    not_for: *not_on_own_hosts
    source: *servers

not_restored:
  - {what: configuration file changes, needs: shell, source: &restoring {title: "PostgreSQL documentation: Backup and Restore", year: 2026}}
  - {what: standbys, not_for: [one-node], needs: shell, source: *restoring}
  - {what: roles (after pg_dump), needs: shell, source: *restoring}
avoid:
  - do: restart it at peak
    needs: stop
    because: it starts with a cold cache and reads from disk for minutes, while all pools reconnect at once
    source: *resources
  - do: delete files in pg_wal to free disk space
    needs: shell
    because: the database cannot start without them
    source: &wal {title: "PostgreSQL documentation: WAL configuration", url: "https://www.postgresql.org/docs/current/wal-configuration.html", year: 2025}

settings:
  - {key: shared_buffers, means: memory-ceiling}
  - {key: primary_slot_name}
  - {key: synchronous_mode_strict}
  - {key: synchronous_mode, when: "true", field: replication.mode, value: semi-sync}
  - {key: synchronous_mode, when: "quorum", field: replication.mode, value: semi-sync}
  - {key: synchronous_mode, when: "false", field: replication.mode, value: async}
  - {key: default_transaction_isolation, names: [transaction_isolation, isolation_level, isolation]}
  - {key: recovery_min_apply_delay, unit: ms, means: earlier-state}
  - {key: max_slot_wal_keep_size, unit: MiB, means: log-size}
  - {key: max_connections, means: connections}
  - {key: superuser_reserved_connections, means: reserved-connections}
  - {key: reserved_connections, means: reserved-connections}
  - {key: unlogged, names: [create_unlogged_tables]}
  - {key: synchronous_commit, means: of-writers}
  - {key: target_session_attrs, names: [targetServerType, Target Session Attributes]}

behaviours:
  - {does: has-a-change-log, source: {title: "Debezium documentation: Source connectors", url: "https://github.com/debezium/debezium/blob/00b80a74a0bc8e9f6d28f0244b4e1f3308ecc719/documentation/modules/ROOT/pages/connectors/index.adoc", year: 2026}}
  - {does: has-one-leader, source: *replication}
  - {does: blocks-without-a-standby, source: {title: "Patroni documentation: Replication modes", url: "https://github.com/patroni/patroni/blob/master/docs/replication_modes.rst", year: 2026}}
  - {does: acknowledges-cancelled-commits, source: {title: "PostgreSQL source: syncrep.c, SyncRepWaitForLSN", url: "https://github.com/postgres/postgres/blob/0038c1e2181b520a9307aae6587e110468072392/src/backend/replication/syncrep.c", year: 2016}}
  - {does: locks-rows, source: {title: "PostgreSQL documentation: Explicit locking", url: "https://www.postgresql.org/docs/15/explicit-locking.html", year: 2026}}
  - {does: has-connection-poolers, source: {title: "PgBouncer README", url: "https://github.com/pgbouncer/pgbouncer/blob/13a344f26253/README.md", year: 2026}}
  - {does: has-signed-integers, source: {title: "PostgreSQL documentation: Numeric types", url: "https://www.postgresql.org/docs/15/datatype-numeric.html", year: 2026}}

charts:
  - names: [postgresql]
    publisher: bitnami
    since: 11
    image: bitnami/postgresql
    port: 5432
    defaults: {architecture: standalone, readReplicas.replicaCount: 1}
    layouts:
      - {when: {architecture: replication}, fixed: 1, counts: [readReplicas.replicaCount], section: primary, services: ["{name}-primary", "{name}-primary-hl", "{name}-read", "{name}-read-hl"]}
      - {fixed: 1, section: primary, services: ["{name}", "{name}-hl"]}
    source: {title: "Bitnami's chart postgresql", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/postgresql", year: 2026}
  - names: [postgresql-ha]
    publisher: bitnami
    image: bitnami/postgresql-repmgr
    port: 5432
    defaults: {postgresql.replicaCount: 3}
    layouts:
      - {counts: [postgresql.replicaCount], needs: {postgresql.replicaCount: 3}, section: postgresql, services: ["{name}-pgpool", "{name}-postgresql", "{name}-postgresql-headless"]}
    source: {title: "Bitnami's chart postgresql-ha", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/postgresql-ha", year: 2026}
