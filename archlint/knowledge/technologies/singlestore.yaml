slug: singlestore
name: SingleStore
kinds: [datastore]
machines: own
aliases: [memsql]

guarantees:
  - gives: SerializableTransaction
    to: writes
    otherwise: >-
      read committed is the only isolation level, so two concurrent transactions can miss each other's changes and both
      commit
    source: {title: "SingleStore documentation: Durability (isolation levels)", url: "https://docs.singlestore.com/db/v9.1/introduction/faqs/durability/", year: 2023}
