"""Generates Chaos Toolkit experiments and k6 load tests from obligations, the claims that need testing.

An experiment that tests several claims uses the strictest of their limits. After killing an instance, it ignores
requests during the recovery time, which is at least 5s. Its rollback only removes its own toxic, and only uncordons the
nodes it cordoned. A k6 summary records the sustained rate, or the mean for a user's own script (`--summary-export`).
"""
