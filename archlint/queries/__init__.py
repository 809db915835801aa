"""Builds the results of analysis commands such as `impact`, `slo` and `headroom`. They are data, not findings."""
