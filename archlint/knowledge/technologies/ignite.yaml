slug: ignite
name: Apache Ignite
kinds: [datastore, cache]
machines: own
aliases: [apache-ignite]

behaviours:
  - {does: forms-a-cluster, source: {title: "Apache Ignite wiki: Key-value transactions architecture", url: "https://cwiki.apache.org/confluence/display/IGNITE/Ignite+Key-Value+Transactions+Architecture", year: 2026}}
