"""Computes what follows from a loss: who still gets answers, where the load goes, and who fails next.

A loss is followed in rounds, until nothing new fails. Each round solves the slots and pools of a service together;
`impact`, LAW024 and PRM112 share this model.

- The usual work of all flows needs requests x `capacity.service_time` slots. A call that waits holds rate x wait more.
  That includes calls through a slow network, to what runs on or depends on the slow component, its share of an
  `any_of`, publishes, and the misses of a cache.
- A pool passes connections / time held calls a second. A fallback uses the pool that its caller has for the same
  component. With `per_thread`, a request keeps its connection while it waits for other calls.
- All clients of a pooler share its connections, each with at most its own pool. If these are too few, all their calls
  wait, until `query_wait_timeout` or their own timeout. A store that is full refuses calls that need a new connection.
- Requests that wait also fill the `capacity.concurrency` or `connections.max` of the networks before them.
- A balancer ejects a hung instance only if it gives up before its callers do, and all instances if one route is slow.
  With `least-connections` a hung instance gets few requests.
- Lost nodes take their share of a store with one copy of each key, unless a call asks its shards in `parallel`. Lost
  brokers take the partitions that keep too few copies, and the last replica of a cell takes its users.

An outage has stages, and each is solved from the loss alone.

- The automatic stage ends after the longest of `failover.time`, `autoscaling.reaction` + `startup`, and a probe's
  `interval` x `failures` + `timeout`. A failover that failed its last test, or whose `controller` is down, counts as
  manual. Autoscaling adds nothing without what it `needs`.
- While its store is down, a cache serves its hits. A store that states no `primary` loses it with any of its zones.
  Until its failover ends, only reads from replicas work.
- What is down sends nothing, so a caller that survives may overload what it calls.
- A slow call waits for its timeout, and so do the callers above it. A bulkhead holds at most its places, and a circuit
  breaker ends the wait. At a full pool, a call keeps its slot until `pool.acquire_timeout`, or else for long.
- A dead instance gets requests until a probe takes it out, unless its balancer tries another one. Users are assumed to
  wait 30s. A fallback that starts after the caller has given up does not count.
- Advice has a number only if that fails at most 0.1% of healthy calls, and a trial with it helps and adds no finding.
  There are 1,000 trials divided by the number of components, and at least two.
"""
