slug: hbase
name: Apache HBase
kinds: [datastore]
machines: own
aliases: [apache-hbase]

behaviours:
  - {does: splits-by-range, source: {title: "Apache HBase reference guide: Monotonically increasing row keys", url: "https://hbase.apache.org/1.2/book.html#timeseries", year: 2026}}
  - {does: commits-by-partition, source: {title: "Apache HBase: ACID properties", url: "https://hbase.apache.org/acid-semantics.html", year: 2026}}

guarantees:
  - gives: ReadYourWrites
    to: reads
    key: consistency
    default: "STRONG"
    kept_by: ["STRONG"]
    otherwise: reads can go to a lagging secondary
    source: {title: "Apache HBase documentation: Timeline-consistent reads", url: "https://hbase.apache.org/docs/architecture/timeline-consistent-reads", year: 2026}
  - gives: MonotonicReads
    to: reads
    key: consistency
    default: "STRONG"
    kept_by: ["STRONG"]
    otherwise: reads can go to a lagging secondary
    source: {title: "Apache HBase documentation: Timeline-consistent reads", url: "https://hbase.apache.org/docs/architecture/timeline-consistent-reads", year: 2026}
  - gives: LinearizableWrite
    to: writes
    key: consistency
    default: "STRONG"
    kept_by: ["STRONG"]
    otherwise: reads can go to a lagging secondary
    source: {title: "Apache HBase documentation: Timeline-consistent reads", url: "https://hbase.apache.org/docs/architecture/timeline-consistent-reads", year: 2026}
