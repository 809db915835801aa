archlint: 1
system: {name: library}
services:
  desk:
    replicas: 12
    load: {peak: 10k/s}
    capacity: {concurrency: 64, service_time: 100ms}
    calls: [{to: loans}]
  tally: {consumes: [{from: bus/returns}], calls: [{to: loans, access: write}]}
datastores:
  loans: {technology: postgresql, nodes: 1, backup: none}
brokers:
  bus: {technology: kafka, topics: {returns: {}}}
flows:
  borrow: {entry: desk, slo: {availability: 99.9%, window: 30d}}
