"""LAW checks on load, latency and distance.

The codes are LAW020 to LAW026, LAW030 to LAW049, LAW060 to LAW099 and LAW130 to LAW139.
"""
