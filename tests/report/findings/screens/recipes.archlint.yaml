# A site that reads from a cache. Mistakes: the store cannot take a cold cache, a caller gives up first, too few replicas.
archlint: 1
system: {name: recipes}
flows:
  read: {entry: site, peak: 4000/s, slo: 99.9%}
services:
  site:
    replicas: 6
    zones: [a, b, c]
    capacity: {per_replica: 600/s}
    calls:
      - {to: pages, access: read, timeout: 50ms}
      - {to: search, access: read, share: 10%, timeout: 500ms}
  search:
    replicas: 3
    zones: [a, b, c]
    calls: [{to: content, access: read, timeout: 5s}]
caches:
  pages: {technology: memcached, nodes: 2, zones: [a, b], hit_ratio: 95%, backed_by: content}
datastores:
  content:
    technology: postgresql@16
    nodes: 3
    zones: [a, b, c]
    capacity: {reads: 1500/s}
    failover: {automatic: true, time: 30s}
    backup: {every: 1d, retention: 30d}
