"""The analysis commands, such as `impact`, `slo`, `headroom` and `cost`."""
