slug: tikv
name: TiKV
kinds: [datastore]
machines: own

behaviours:
  - {does: elects-by-majority, source: {title: "TiDB documentation: What is TiDB Self-Managed", url: "https://docs.pingcap.com/tidb/stable/overview", year: 2026}}

guarantees:
  - gives: LinearizableWrite
    to: writes
    given: true
    otherwise: each Raft group's leader serves reads
    source: {title: "TiDB documentation: Follower read", url: "https://docs.pingcap.com/tidbcloud/follower-read", year: 2026}
  - gives: LinearizableWrite
    to: replica-reads
    given: true
    otherwise: a follower first asks the leader for the latest commit
    source: {title: "TiDB documentation: Follower read", url: "https://docs.pingcap.com/tidbcloud/follower-read", year: 2026}
