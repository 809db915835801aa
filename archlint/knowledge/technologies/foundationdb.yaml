slug: foundationdb
name: FoundationDB
kinds: [datastore]
machines: own
aliases: [fdb]
images: [foundationdb]

behaviours:
  - {does: elects-by-majority, source: {title: "FoundationDB documentation: CAP theorem", url: "https://apple.github.io/foundationdb/cap-theorem.html", year: 2024}}

guarantees:
  - gives: SerializableTransaction
    to: writes
    given: true
    otherwise: "transactions appear to run in sequence"
    source: {title: "FoundationDB documentation: Features", url: "https://apple.github.io/foundationdb/features.html", year: 2024}
  - gives: DurableWrite
    to: writes
    given: true
    otherwise: a transaction is written to several disks before it commits
    source: {title: "FoundationDB documentation: Features", url: "https://apple.github.io/foundationdb/features.html", year: 2024}
  - gives: LinearizableWrite
    to: writes
    given: true
    otherwise: reads see the latest commit
    source: {title: "FoundationDB documentation: Features", url: "https://apple.github.io/foundationdb/features.html", year: 2024}
