archlint: 1
system: {name: shop}
flows:
  buy: {entry: cart, slo: 80%}
services:
  cart:
    calls: [orders, {to: maria, access: write}]
    publishes: [bus/mails, queue/jobs]
  orders:
    calls: [{to: db, through: [pooler]}, {to: tax, fallback: {use: default}}]
  tax: {}
  mailer:
    consumes: [{from: bus/mails, max_lag: 2m}]
  worker:
    consumes: [{from: queue/jobs, max_lag: 2m}]
networks:
  pooler: {kind: pooler, technology: pgbouncer}
datastores:
  db: {technology: postgresql}
  maria: {technology: mariadb, nodes: 2, rpo: 10s}
brokers:
  bus:
    technology: rabbitmq
    topics:
      mails: {}
  queue:
    technology: redis
    topics:
      jobs: {}
