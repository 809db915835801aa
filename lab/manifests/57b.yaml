archlint: 1
system: {name: e57b}
services:
  web: {replicas: 3, calls: [{to: db, access: write, timeout: 1s}]}
datastores:
  db: {technology: mysql@9.6, nodes: 2, replication: async, failover: {automatic: false}, rpo: 0s}
flows:
  work: {entry: web, peak: 10/s, slo: 99.9%}
