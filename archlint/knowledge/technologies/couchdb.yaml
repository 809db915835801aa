slug: couchdb
name: Apache CouchDB
kinds: [datastore]
machines: own
aliases: [apache-couchdb]
images: [couchdb]

guarantees:
  - gives: LinearizableWrite
    to: writes
    otherwise: two nodes can accept conflicting changes to the same document
    source: {title: "CouchDB documentation: Eventual consistency", url: "https://docs.couchdb.org/en/stable/intro/consistency.html", year: 2024}

behaviours:
  - {does: has-no-transactions, source: {title: "CouchDB documentation: Bulk documents transaction semantics", url: "https://docs.couchdb.org/en/stable/api/database/bulk-api.html#bulk-documents-transaction-semantics", year: 2026}}
  - {does: forms-a-cluster, source: {title: "CouchDB documentation: Cluster theory", url: "https://docs.couchdb.org/en/stable/cluster/theory.html", year: 2026}}
