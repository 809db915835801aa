slug: patroni
name: Patroni
kinds: [datastore]
machines: own
images: [patroni]
variant_of: postgresql

behaviours:
  - {does: fails-over, source: {title: "Patroni documentation: Replication modes", url: "https://patroni.readthedocs.io/en/latest/replication_modes.html", year: 2026}}

commands:
  # `patronictl list` rounds the lag to MB, so it shows 0 for a standby that lacks thousands of rows.
  - step: position
    command: >-
      psql -h STANDBY -d postgres -c "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0' AS position,
      coalesce(wait_event ~ 'RecoveryWal|RetrieveRetry', false) AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')
      AS final FROM pg_stat_activity WHERE backend_type = 'startup'"
    target: each standby, as a superuser. Repeat until final is t on all of them, then take the highest position. A restarted standby understates its position, or refuses connections, until it has replayed its WAL, so wait while a position is rising
    not_for: [elsewhere]
    source: {title: "PostgreSQL documentation: System administration functions", url: "https://www.postgresql.org/docs/current/functions-admin.html", year: 2025}
  - step: failover
    command: patronictl -c CONFIG_FILE failover CLUSTER --candidate STANDBY
    afterwards: Patroni records the new leader. Check that the other standbys follow it, and start the old primary only through Patroni, with the cluster unpaused, so that it can't accept writes
    target: the most up-to-date standby, by its member name
    not_for: [elsewhere]
    source: {title: "Patroni documentation: patronictl", url: "https://github.com/patroni/patroni/blob/master/docs/patronictl.rst", year: 2026}

guarantees:
  - gives: DurableWrite
    to: failovers
    key: synchronous_mode
    default: "false"
    kept_by: ["true", "quorum"]
    otherwise: a failover loses recently acknowledged commits
    source: {title: "Patroni documentation: Replication modes", url: "https://access.crunchydata.com/documentation/patroni/latest/replication_modes", year: 2026}
  - gives: DurableWrite
    to: failovers
    key: synchronous_commit
    default: "on"
    kept_by: ["on", "remote_write", "remote_apply"]
    exception: true
    otherwise: a failover loses recently acknowledged commits
    source: {title: "Patroni documentation: Replication modes", url: "https://access.crunchydata.com/documentation/patroni/latest/replication_modes", year: 2026}
  - gives: DurableWrite
    to: failovers
    key: synchronous_mode_strict
    default: "false"
    kept_by: ["true"]
    exception: true
    otherwise: commits go ahead unreplicated while no standby is available, and losing the primary then loses them
    source: {title: "Patroni documentation: Replication modes", url: "https://access.crunchydata.com/documentation/patroni/latest/replication_modes", year: 2026}

switches:
  - {of: failover, keys: [pause], disabled_by: ["true"], enabled_by: "false", enabled_by_default: true,
     source: {title: "Patroni documentation: Pause/Resume mode for the cluster", url: "https://patroni.readthedocs.io/en/latest/pause.html", year: 2026}}
