slug: snowflake
name: Snowflake
kinds: [datastore, external]
machines: none

guarantees:
  - gives: SerializableTransaction
    to: writes
    otherwise: >-
      read committed is the only isolation level, so two concurrent transactions can miss each other's changes and both
      commit
    source: {title: "Snowflake documentation: Transactions", url: "https://docs.snowflake.com/en/sql-reference/transactions", year: 2025}
