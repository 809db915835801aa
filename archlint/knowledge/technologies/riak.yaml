slug: riak
name: Riak KV
kinds: [datastore]
machines: own
aliases: [riak-kv]

guarantees:
  - gives: LinearizableWrite
    to: writes
    key: strong_consistency
    default: "off"
    kept_by: ["on"]
    otherwise: two nodes can accept conflicting values for the same key
    source: {title: "Riak KV 2.2 documentation: Strong consistency", url: "https://docs.riak.com/riak/kv/2.2.2/using/reference/strong-consistency/", year: 2017}

behaviours:
  - {does: forms-a-cluster, source: {title: "Riak KV documentation: Overview", url: "https://docs.riak.com/riak/kv/2.1.3/", year: 2015}}
  - {does: has-no-transactions, source: {title: "Riak KV documentation: Strong consistency", url: "https://docs.basho.com/riak/kv/2.2.3/developing/app-guide/strong-consistency/", year: 2017}}
  - {does: has-consistency-levels, source: {title: "Riak KV 2.2 documentation: Strong consistency", url: "https://docs.riak.com/riak/kv/2.2.2/using/reference/strong-consistency/", year: 2017}}
