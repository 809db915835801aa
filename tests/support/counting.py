"""Counts work instead of time, so that a busy machine fails no test."""

from contextlib import contextmanager
from cProfile import Profile
from types import SimpleNamespace


@contextmanager
def counted_calls():
    """Count the calls of functions in a block, those of C included. The result is in `.calls` after the block."""
    work = SimpleNamespace(calls=0)
    with Profile(subcalls=False) as profile:
        yield work
    work.calls = sum(entry.callcount for entry in profile.getstats())
