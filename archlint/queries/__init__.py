"""Builds the results of analysis commands such as `impact`, `slo` and `headroom`. They are data, not findings.

`analysis` computes the values, and `report` renders the results. Start at the module or folder of the command:

- `impact.py` describes one loss, with the `impact_*.py` modules for its parts, such as flows, timeline and steps.
  `ranking.py` ranks the failures that take down a flow.
- `slo.py` computes availability and error budgets. `latency.py` and `completion.py` check those two targets, and
  `completion_outages.py` and `completion_losses.py` find the failures that delay background work.
  `slo_findings.py` looks up the findings of `check` that put a target at risk.
- `headroom.py` finds the load at which each resource saturates, with `bottlenecks/` and `zone_outages.py`.
- `cost.py` computes monthly costs, and `graph.py` builds the graph to draw.
- `obligations/` lists the claims that need testing, and `experiments/` generates chaos and load tests for them.
- `runbook/` builds a page for each component.
- `review.py` collects the results for `archlint report`.
- `changes.py` and `cost_change.py` say what a change does to flows and costs, for pull request comments.
- `drafted.py` checks deployment files that have no manifest. Unlike the others, it returns findings.

Several commands share these:

- `incident_response.py` says whom to call and how to contain a loss, with `concurrency_advice.py` for a dependency that
  hangs. `recovery/` has the steps to recover a component, and `trials.py` tests advice before it is shown.
- `commands.py` has the commands to run on a component, `monitoring/` has Prometheus queries and rules, and
  `deployed_names.py` chooses the names that both use.
- `assumed_loads.py` names the default rates behind a result, and `severities.py` rates a result for pipelines.
"""
