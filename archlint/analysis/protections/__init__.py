"""Lists the declared facts that clear a finding, and the ways each can fall short.

There is one list each for duplicate writes, single points of failure and overloaded partitions. The lists
decide nothing. They appear on the check pages, and `fixtures/protections/` has a manifest for each
protection and each of its gaps.

One function per risk tests a protection against the cause. If the protection isn't enough, the function returns a
`Shortfall`, and the finding remains and explains why.
"""
