"""Runs work in several processes. A worker is a fork, so it has the loaded manifests. It answers in JSON."""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, BinaryIO, NoReturn

MAX_WORKERS = 8
"""Each worker links the neighbours of its systems again, so more workers gain little and use much memory."""


def cores() -> int:
    """Return how many cores this process can use, at most MAX_WORKERS. Return 1 if the platform cannot fork."""
    if not hasattr(os, "fork"):
        return 1
    return min(MAX_WORKERS, os.process_cpu_count() or 1)


def spread[T](work: Callable[[T], Any], shares: Sequence[T]) -> list[Any]:
    """Call `work` on each share in parallel processes, and return the results in the order of the shares.

    This process does the first share, and any share whose worker gave no answer.
    """
    workers: list[_Worker] = []
    try:
        with suppress(OSError):  # no further process may be started
            workers.extend(_Worker(work, share) for share in shares[1:])
        results = [work(shares[0])]
        for index, share in enumerate(shares[1:]):
            answer = workers[index].answer() if index < len(workers) else None
            results.append(work(share) if answer is None else answer)
        return results
    finally:
        for worker in workers:
            worker.end()


class _Worker:
    """A forked process that works on one share and sends the result through a pipe."""

    def __init__[T](self, work: Callable[[T], Any], share: T) -> None:
        """Fork a process that runs `work(share)`. Raises OSError if no process can be started."""
        read_end, write_end = os.pipe()
        with open(write_end, "wb") as answer:
            try:
                self._process = os.fork()
            except OSError:
                os.close(read_end)
                raise
            self._pipe = open(read_end, "rb")  # noqa: SIM115 - until `end`
            if not self._process:
                self._work_and_exit(lambda: work(share), answer)

    def _work_and_exit(self, work: Callable[[], Any], answer: BinaryIO) -> NoReturn:
        """Run the work in the child process, write the result as JSON, and exit."""
        # Exit silently on any error, even Ctrl-C: the parent then meets the same error, and reports it.
        try:
            self._pipe.close()
            answer.write(json.dumps(work()).encode())
            answer.flush()
        finally:
            os._exit(0)

    def answer(self) -> Any:
        """Wait for the worker's result and return it, or None if the worker died before it had written all."""
        try:
            return json.loads(self._pipe.read())
        except ValueError:
            return None

    def end(self) -> None:
        """Close the pipe, kill the worker if it still runs, and wait for it."""
        self._pipe.close()
        with suppress(OSError):  # where SIGCHLD is ignored, it is gone already
            if os.waitpid(self._process, os.WNOHANG)[0] == 0:
                os.kill(self._process, signal.SIGKILL)
                os.waitpid(self._process, 0)
