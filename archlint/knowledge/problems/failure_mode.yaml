# What happens in production again and again. `first` are steps for the one on call, in their order; tests compute the
# arithmetic of `figure`.
- id: cascading-failure
  name: Cascading failure
  aliases: [cascade, overload, domino effect]
  says: One component fails, its load shifts to the others, and they fail too.
  figure: Three zones run at 70% of their capacity. When one is lost, the other two get 105% each.
  looks: Components fail one after another within minutes, and each fails again seconds after its restart.
  first:
    - Reject traffic at the edge until the remaining instances are stable, even if you must reject most of it.
    - Restart instances under low load, then increase it gradually.
  avoid:
    - Don't restart everything at once, because cold caches and reconnects add even more load.
  prevent:
    - Keep enough capacity for the loss of a zone, shed excess load, and limit retries.
  checks: [LAW125, LAW137, PRM083, PRM120]
  sources: &overload
    - {title: "Site Reliability Engineering", author: Beyer and others, year: 2016, url: "https://sre.google/sre-book/addressing-cascading-failures/", place: "chapter 22, Addressing Cascading Failures"}
- id: retry-storm
  name: Retry storm
  aliases: [retry amplification, metastable failure]
  says: Every layer retries failed calls, and the retries keep the system down after the original cause is gone.
  figure: Three layers with three attempts each turn one request into 27 requests.
  looks: The load on a failing component is several times what users send.
  first:
    - Disable or reduce retries in the layer closest to users.
    - If you can't, reject most requests at the edge for a few minutes.
  avoid:
    - Don't raise timeouts, because requests would wait longer and tie up more workers.
  prevent:
    - Retry in one layer only, with a budget of 10%, backoff and jitter.
  checks: [PRM08, LAW064]
  sources: *overload
- id: thundering-herd
  name: Thundering herd
  aliases: [herd, reconnect storm, stampede after an outage]
  says: All clients start or reconnect in the same second.
  figure: If 200,000 clients each send 2 initial requests within 10 s, you get 40,000 requests per second.
  looks: The service recovers, then fails again as soon as it is up.
  first:
    - Set a low rate limit at the edge, and raise it gradually.
  prevent:
    - Add jitter to spread reconnects over several minutes (`reconnect.jitter`) and jobs over the hour (`jitter`).
  checks: [LAW136, OPS038]
  sources:
    - {title: "NATS documentation: Avoiding the Thundering Herd", author: Synadia, year: 2025, url: "https://docs.nats.io/developing-with-nats/reconnect/random"}
- id: cache-stampede
  name: Cache stampede
  aliases: [dogpile, cache miss storm, cold cache, cache is empty]
  says: A hot entry expires, or the cache is empty, and all readers query the database at the same time.
  figure: Losing a cache with a hit ratio of 97% sends 33 times as many reads to the database.
  looks: The database is overloaded after the cache is restarted, or each time one key expires.
  first:
    - Reject some reads until the cache is warm again.
    - Warm the hottest keys manually, if you know them.
  avoid:
    - Do not restart the cache again.
  prevent:
    - Coalesce requests so one reader fetches while the others wait (`stampede_protection`), and add jitter to the TTL.
  checks: [PRM111, PRM112]
  sources:
    - {title: "Scaling Memcache at Facebook", author: Nishtala and others, year: 2013, url: "https://www.usenix.org/conference/nsdi13/technical-sessions/presentation/nishtala", place: section 3.2.1}
- id: disk-full
  name: Disk full
  aliases: [no space left on device, enospc, disk space, out of disk]
  says: A datastore can't write, and often can't restart either.
  figure: A log growing at 2 MB/s fills 100 GB in 13.9 h.
  looks: '"No space left on device" in the log, and writes fail while reads work.'
  first:
    - "Find what is growing: df -h, then du -xh --max-depth=2 / | sort -h | tail."
    - Delete files that you do not need or can recreate, such as old logs and temporary files. Or enlarge the volume.
  avoid:
    - Never delete the write-ahead log of a database (pg_wal, binlogs that replicas need). It cannot start without it.
  prevent:
    - Alert on the time until the disk is full, and keep logs on a separate volume.
  checks: [OPS040, OPS041, OPS042, LIM107]
  sources:
    - {title: "PostgreSQL documentation: Disk Full Failure", year: 2025, url: "https://www.postgresql.org/docs/17/disk-full.html"}
- id: out-of-memory
  name: Memory leak and OOM kill
  aliases: [memory leak, oom, oomkilled, out of memory, exit code 137]
  says: A process needs more and more memory, until the kernel kills it.
  figure: With 2 GB in use and a limit of 4 GB, a leak of 50 MB an hour causes a restart every 40 h.
  looks: Restarts at regular intervals, with exit code 137 or the reason OOMKilled.
  first:
    - Restart the instances one by one, before the kernel kills all of them at once.
    - Take a heap dump from one instance before you restart it.
  prevent:
    - Limit the queue (`queue.depth`), and monitor the memory trend over days.
  checks: [LAW025, LIM190]
  sources:
    - {title: "Kubernetes documentation: Assign Memory Resources to Containers and Pods", year: 2025, url: "https://kubernetes.io/docs/tasks/configure-pod-container/assign-memory-resource/"}
- id: connections-exhausted
  name: Connections exhausted
  aliases: [connection pool exhausted, pool timeout, connection limit, connection is not available]
  says: The callers' pools add up to more connections than the database allows, or one pool is too small for its load.
  figure: 20 replicas with pools of 30 need 600 connections, and 660 while a deploy adds 10%.
  looks: '"Too many connections", "remaining connection slots are reserved", or requests that wait for a pool.'
  first:
    - "See who holds them. PostgreSQL: SELECT client_addr, state, count(*) FROM pg_stat_activity GROUP BY 1, 2 ORDER BY 3 DESC."
    - Terminate sessions that are idle in transaction. Then stop the largest caller's newest replicas.
  avoid:
    - Do not add replicas. Each one opens another pool.
  prevent:
    - Size pools by rate x hold time, and put a pooler in front of the database.
  checks: [LAW021, LAW022]
  sources:
    - {title: "PostgreSQL documentation: Connections and Authentication", year: 2025, url: "https://www.postgresql.org/docs/17/runtime-config-connection.html"}
- id: slow-dependency
  name: Slow dependency
  aliases: [dependency timeout, upstream timeout, slow upstream, 504 gateway timeout, context deadline exceeded, read timed out, upstream timed out]
  says: Requests waiting for a slow dependency tie up all workers, so other requests fail too.
  figure: At 100 requests per second, a 10 s wait needs 1,000 workers. With a 300 ms timeout, you only need 30.
  looks: Everything is slow, CPU is low, and thread or connection pools are full.
  first:
    - Use a trace or thread dump to find the call that all the requests are waiting on.
    - Disable the feature that makes the call, or lower its timeout.
  prevent:
    - Add a timeout, bulkhead and circuit breaker to each call, and test them.
  checks: [LAW024, PRM090, PRM092, PRM093]
  sources: *overload
- id: replication-lag
  name: Replication lag
  aliases: [replica lag, cdc lag, stale reads, slave lag]
  says: Replicas are behind the primary, so reads are stale and a failover loses unreplicated writes.
  figure: At 1,000 writes per second with 2 s of lag, a failover loses 2,000 writes.
  looks: A user saves something, reloads the page, and it is gone. A few seconds later it reappears.
  first:
    - Send reads that need fresh data to the primary, if it has free capacity.
    - Look for one large transaction or one long query on the replica. It delays all later changes.
  avoid:
    - Do not fail over while the lag is large.
  prevent:
    - Promote only replicas whose lag is below `max_lag`, and split large changes into batches.
  checks: [LAW013, PRM022, CAP010]
  sources:
    - {title: "PostgreSQL documentation: Monitoring replication", year: 2025, url: "https://www.postgresql.org/docs/17/monitoring-stats.html"}
- id: leader-lost
  name: Leader lost
  aliases: [leader failure, primary down, election, no leader, read-only transaction]
  says: The node that accepts writes is gone. Until another one takes over, all writes fail.
  figure: Three missed 10 s heartbeats plus a 30 s failover mean 1 min without writes. A 99.99% SLO allows 4.3 min in 30 days.
  looks: Writes fail and reads work. Errors mention a read-only node or a missing primary.
  first:
    - If failover is automatic, wait as long as it typically takes before you intervene.
    - To fail over manually, first make sure the old leader can't write. Then compare the replicas, and promote the most up-to-date one.
  avoid:
    - Don't restart the old leader as a leader.
  prevent:
    - Test the failover each quarter, under load, and write down how long it took.
  checks: [LAW120, LAW123, OPS060]
  sources:
    - {title: October 21 post-incident analysis, author: GitHub, year: 2018, url: "https://github.blog/2018-10-30-oct21-post-incident-analysis/"}
- id: split-brain
  name: Split brain
  aliases: [two leaders, two primaries, network partition, partition]
  says: The network is partitioned, and both sides accept writes.
  figure: If two leaders each accept 500 writes per second for two minutes, up to 60,000 writes are stranded on the losing side.
  looks: Two nodes both say that they are the primary. Some users see data that others do not.
  first:
    - Immediately stop writes on the side with fewer nodes.
    - Back up both sides before you reconnect them.
  avoid:
    - Do not let the nodes rejoin before you have a backup. The losing side discards its writes.
  prevent:
    - Fence the old leader, spread an odd number of voters across three locations, and set `on_partition`.
  checks: [LAW010, LAW15, PAT080]
  sources:
    - {title: October 21 post-incident analysis, author: GitHub, year: 2018, url: "https://github.blog/2018-10-30-oct21-post-incident-analysis/"}
- id: hot-key
  name: Hot key
  aliases: [hot partition, hot shard, skew, celebrity key]
  says: One key gets so much traffic that its shard is saturated while the others are idle.
  figure: With 10 shards that each handle 1,000 requests per second, you only reach 10,000 if no key gets more than a tenth of the load.
  looks: One node is at 100% while the others aren't, and adding more nodes changes nothing.
  first:
    - Find the key and cache it near the callers for a few seconds.
    - If one customer causes the load, rate-limit that customer.
  prevent:
    - Split the key, or cache it in each caller.
  checks: [LAW08, LIM170]
  sources:
    - {title: "Designing Data-Intensive Applications", author: Kleppmann, year: 2017, place: "chapter 6, Skewed Workloads and Relieving Hot Spots"}
- id: slow-query
  name: Slow query
  aliases: [missing index, full table scan, lock wait, statement timeout, deadlock detected]
  says: One query takes so long that all others wait for its locks, or for the CPU and disk that it uses.
  figure: A scan of 100 GB at 500 MB/s takes 200 s. Ten of them at the same time take half an hour.
  looks: The database is busy although its load hasn't changed, and one statement tops the query list.
  first:
    - "PostgreSQL: SELECT pid, now() - query_start AS age, wait_event, query FROM pg_stat_activity WHERE state = 'active' ORDER BY age DESC."
    - "Cancel it (SELECT pg_cancel_backend(pid)). Then find out what sent it, or it will come back."
  avoid:
    - Do not cancel a commit that waits in SyncRep. That acknowledges it without a standby, so reconnect a standby instead.
  prevent:
    - Set a `statement_timeout`, and look at query plans when the data has grown tenfold.
  checks: [LIM122, LAW042]
  sources:
    - {title: "PostgreSQL documentation: The Cumulative Statistics System", year: 2025, url: "https://www.postgresql.org/docs/17/monitoring-stats.html"}
- id: bad-deploy
  name: Bad deploy or configuration
  aliases: [bad release, bad change, bad configuration, CrashLoopBackOff, ImagePullBackOff]
  says: Requests started failing after a change.
  figure: A bad change that reaches all users for 1 h uses more than the 43.2 min that 99.9% allows in 30 days.
  looks: Errors begin at the same moment in all zones. First check what changed at that time, including feature flags, data and certificates.
  first:
    - Roll back the last change before you look for the cause.
  avoid:
    - Don't keep users waiting for a fix if you can roll back.
  prevent:
    - Roll out in stages, watch each stage for longer than it takes to detect a problem, and roll back automatically.
  checks: [OPS03, LAW104]
  sources:
    - {title: "The Site Reliability Workbook", author: Beyer and others, year: 2018, url: "https://sre.google/workbook/canarying-releases/", place: "chapter 16, Canarying Releases"}
- id: poison-message
  name: Poison message
  aliases: [poison pill, dead letter, crash loop of a consumer, consumer lag]
  says: One message crashes a consumer, is redelivered, and crashes it again.
  figure: With a 5 min visibility timeout (`lease`), 10 deliveries block the messages behind it for 50 min.
  looks: A backlog grows, and the consumer restarts, always at the same offset or message.
  first:
    - Save a copy of the message, then skip it or move it out of the queue.
  prevent:
    - After a few deliveries, move the message to a dead-letter topic that has an alert.
  checks: [OPS08]
  sources:
    - {title: Intermittent downtime from repeated crashes, author: incident.io, year: 2022, url: "https://incident.io/blog/intermittent-downtime"}
- id: certificate-expired
  name: Expired certificate
  aliases: [tls error, x509, certificate has expired, ssl error]
  says: All clients suddenly refuse to connect.
  figure: Renewing a 90-day certificate after 60 days leaves 30 days to notice a failed renewal.
  looks: '"certificate has expired" or "x509", everywhere at once, on the hour or at midnight UTC.'
  first:
    - "Find the expired certificate: openssl s_client -connect HOST:443 -servername HOST </dev/null | openssl x509 -noout -dates."
    - Issue a new one, and reload everything that presents it. Some programs need a restart.
  avoid:
    - Do not disable certificate verification in clients. Teams forget to enable it again.
  prevent:
    - Renew certificates automatically. Monitor them from outside, and alert 30 days before they expire.
  checks: [OPS052]
  sources:
    - {title: "Let's Encrypt documentation: FAQ", year: 2025, url: "https://letsencrypt.org/docs/faq/"}
