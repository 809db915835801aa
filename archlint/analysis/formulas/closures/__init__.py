"""What many starts lead to, and what stops each of them. Sets are the bits of a number.

Each node is solved once, when a start first leads to it: a thousand starts may share a thousand nodes.
"""
