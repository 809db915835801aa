"""Counts a datastore's nodes, shards and replicas, and finds its leader and write quorum."""
