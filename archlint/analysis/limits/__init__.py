"""Compares manifest values with documented limits.

If one input is missing, a threshold gives the value at which the limit would be reached. L is the load, c the limit of
one of n partitions, C the total limit, and m the number of messages or requests handled concurrently.

- The hottest key's share: (c/L - 1/n) / (1 - 1/n), or c/L if a hot key gets its own partition.
- The share of requests that publish: (C - known load) / requests.
- The time per message or request: m/L. For a batch consumer, the threshold is the rate it must reach.
- The item or message size: c/L units or bytes.
- The size of the largest key: the partition limit, in bytes.
"""
