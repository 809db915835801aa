"""Measures manifest values from a running Prometheus. It uses the network, so `check` never imports it.

Data flows from `client.py` through `history.py` and `matching.py` to `requests.py`, `availability.py`,
`calls.py` and `exporters.py`. `run.py` collects their results for `updating.py` and for drift
detection.

How values are measured:

- A peak is the busiest minute. A mean covers the time that has data. `service_time` is the mean at peak, from the
  service's own histogram. `latency` covers successful requests at peak, as seen by a proxy or a caller.
- A spike is treated as a counter glitch if the counter fell and then continued as before. So is a single scrape that
  adds a million, and twenty times more than any other minute. The minutes around a glitch count like the rest of their
  hour.
- Availability is the worst seen by the service, a proxy, a gateway or its callers, including those outside the
  manifest. It is omitted, with a note, if it would attribute one flow's failures to another or miss an outage. An
  outage is a period with no instance up and ready, or with no metrics while Prometheus was running. Nothing is written
  if there are fewer than ten failures and they are consistent with both meeting and missing the SLO.
- A `share` is calls divided by requests, excluding the declared `retries`. `pool.hold` excludes the wait at PgBouncer,
  if PgBouncer has an exporter.
- `replicas` is the autoscaler's range, or the last day's median. `system.growth` compares the last week with the first.
- PostgreSQL has no read count, and its write count is the lower of rows and commits. On a server with several
  databases, a datastore gets the size and load of the database with its name, or otherwise the total, with a note.
  Connections are counted per server.
- `peak_lag` is the longest time that a backlog took to drain, in the worst partition. It is sampled every minute, or
  every five in a window longer than a day. The three largest backlogs are sampled at every scrape.
- RabbitMQ 3 discards the publish counts of closed channels, so such a queue's load is measured at its consumers.
- Requests are deduplicated if they are counted under two names, by two jobs, by two servers, or at both ends of a mesh.
  Probes and scrapes are excluded from load if a label identifies the route. nginx's load and MySQL's reads include
  their exporters' scrapes.

Each query covers one day, and four run concurrently. A query that is too large or times out is split in half. After a
429, archlint pauses and then sends one at a time. Other gateway errors and broken connections are retried three times.
After a 400 or 422, it retries without the Thanos and VictoriaMetrics parameters. If a server aligns ranges to the step,
archlint queries the aligned times with an `offset`.
"""
