"""Models cascading failures: which callers still get responses, where the load goes, and what fails next.

A failure is followed in rounds until nothing new fails. Each round solves a service's workers and connection pools
together. `impact`, LAW024 and PRM112 share this model.

- The normal work of all flows needs requests x `capacity.service_time` workers. A waiting call holds another rate x
  wait. That includes calls through a slow network, calls to anything that runs on or depends on the slow component, its
  share of an `any_of`, publishes and cache misses.
- A pool's throughput is connections / hold time. A fallback uses its caller's pool for the same component. With
  `per_thread`, a request keeps its connection while it waits for other calls.
- A pooler's clients share its connections, each up to its own pool size. If there are too few, all their calls wait
  until `query_wait_timeout` or their own timeout. A saturated datastore rejects calls that need a new connection.
- Waiting requests also use up the `capacity.concurrency` or `connections.max` of upstream networks.
- A load balancer only ejects a hung instance if it times out before its callers do. It ejects all instances if one
  route is slow. With `least-connections`, a hung instance gets few requests.
- In a datastore with one replica of each key, lost nodes take down only their share, unless a call queries the shards
  in `parallel`. Lost brokers take down the partitions left with too few replicas. Losing a cell's last replica cuts off
  that cell's users.

An outage has stages, and each is solved independently from the initial failure.

- The automatic stage ends after the longest of `failover.time`, `autoscaling.reaction` + `startup`, and a probe's
  `interval` x `failures` + `timeout`. A failover that failed its last test, or whose `controller` is down, counts as
  manual. Autoscaling adds no instances while something it `needs` is down. An overload that begins when failed
  instances leave rotation, and ends with autoscaling, is a stage of its own.
- A cache still serves hits while its datastore is down. A datastore that doesn't set `primary` loses its primary with
  any of its zones. Only replica reads work until the failover completes.
- The first stage is never autoscaled. An unknown replica count is the fewest possible, or the most for connections.
- A component that is down sends no traffic, but a surviving caller may overload its dependencies.
- A slow call waits for its timeout, and so do upstream callers. A bulkhead caps the number of waiting calls, and a
  circuit breaker ends the wait. If a pool is exhausted, a call holds its worker until `pool.acquire_timeout`, or for a
  long time if there is none.
- A dead instance gets requests until a probe removes it, unless its load balancer retries on another. Users are assumed
  to wait 30s. A fallback doesn't count if it starts after the caller has given up.
- Advice only includes a number if that value fails at most 0.1% of healthy calls, and a trial shows that it helps and
  adds no finding. The number of trials is 1,000 divided by the number of components, and at least two.
"""
