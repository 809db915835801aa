archlint: 1
system: {name: e58}
services:
  web: {replicas: 3, calls: [{to: db, access: write, timeout: 1s}]}
datastores:
  db: {technology: mariadb@10.11, nodes: 2, replication: async, failover: {automatic: false}, rpo: 0s}
flows:
  work: {entry: web, peak: 10/s, slo: 99.9%}
