"""Facts that several checks share: dual writes, caches that lose entries, and leases that expire."""
