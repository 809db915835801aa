"""Prometheus queries and rules, shared by `slo` and `runbook`.

The error budget alerts follow "The Site Reliability Workbook", chapter 5. Each also requires a short window, a twelfth
as long, to be bad, so it resolves soon after the errors stop. No window is longer than the SLO's, and a budget period
over 30 days is treated as 30. Paging needs a burn rate of at least 2, and a ticket needs more than 1.

- Alerts on an entry are generated for flows that have an SLO or are critical.
- A service that scales to zero is never "down", and may have no data for a day. A full cache that evicts entries gets
  no alert.
- Series without the label that identifies failures count as not measured. Probes and scrapes don't count as requests.
- An exporter that is a separate component counts as measured while its series arrive, whatever its job name.
- By default, a component's requests are matched by `job`, then `exported_job`, `service_name` and `target`. Its
  exporter is matched by `instance`, then by a `job` such as `NAME-postgres-exporter`, then by a `pod` that starts with
  its name. The last resort is the only exporter for its technology, if no other component in the system uses that
  technology.
"""
