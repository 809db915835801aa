"""Stops code that runs for too long, so that one check that hangs does not block the whole run.

The limit is on CPU time, so a busy machine makes no check too slow. Code that waits (for a lock, a socket, a sleep)
uses no CPU time, and is stopped when the limit has passed REAL_TIME_FACTOR times in real time. Each time is counted
when it is noticed, so a pause of the whole process (Ctrl-Z, a frozen container) counts once, however long it is.
In the main thread of a POSIX system, interval timers interrupt Python code and system calls. Elsewhere a second thread
raises the exception in the first, which notices it at its next Python instruction. A system call is then only stopped
when it returns.
"""

from __future__ import annotations

import time
from _thread import get_ident
from collections.abc import Callable
from types import FrameType
from typing import TYPE_CHECKING, Any
lazy import ctypes
lazy import threading

from msgspec import Struct

if TYPE_CHECKING:
    import signal
else:  # `signal` tries each handler as a member of an enum, which takes longer than most checks
    import _signal as signal

CHECK_TIMEOUT = 30.0
"""Seconds that one check may take for all its subjects, unless the run says otherwise."""

REAL_TIME_FACTOR = 10
"""How many times the limit may pass in real time."""

_REPEAT_SECONDS = 1.0
"""Seconds after which code that has swallowed the exception is interrupted again."""

_timed_out_threads: set[int] = set()
"""The ids of the threads whose limit has passed."""


class TimedOut(BaseException):
    """The time limit has passed. It doesn't extend `Exception`, so a check's `except Exception` can't swallow it."""


def has_timed_out() -> bool:
    """Return whether this thread's limit has passed. A C library may have turned TimedOut into another error."""
    return get_ident() in _timed_out_threads


class _SavedTimer(Struct, frozen=True):
    """The earlier state of a timer and its signal handler. A timer that other code had set counts on meanwhile."""

    timer: int
    signal: int
    clock: Callable[[], float]
    begun: float
    handler: Any
    left: float
    interval: float

    def put_back(self) -> None:
        """Restore the earlier handler, and the earlier timer with the time that it has left."""
        signal.signal(self.signal, signal.SIG_DFL if self.handler is None else self.handler)
        if self.left:
            remaining = self.left - (self.clock() - self.begun)
            signal.setitimer(self.timer, max(remaining, 1e-3), self.interval)


class Timers:
    """The two interval timers of the process (real time and CPU time), borrowed until the end of a `with` block.

    To borrow them takes longer than most checks, so checks that leave signals alone share one block.
    """

    def __init__(self) -> None:
        self._saved_timers: list[_SavedTimer] = []
        self._is_active = False
        self._seconds = 0.0
        self._real_time_periods_left = 0

    def __enter__(self) -> Timers:
        return self

    def __exit__(self, *_: object) -> None:
        while self._saved_timers:
            self._saved_timers.pop().put_back()

    def run(self, seconds: float, action: Callable[[], None]) -> None:
        """Run the action. Raises TimedOut if it uses more than `seconds` of CPU time; 0 sets no limit."""
        if not seconds:
            action()
            return
        try:
            if self._saved_timers or self._try_borrow():
                self._run_with_signals(seconds, action)
            else:
                _run_with_watchdog(seconds, action)
            if has_timed_out():  # the action has swallowed the exception
                raise TimedOut
        finally:
            _timed_out_threads.discard(get_ident())

    def _try_borrow(self) -> bool:
        """Take both timers and return True. Return False if the platform has none, or this is not the main thread."""
        if not hasattr(signal, "setitimer"):
            return False
        try:
            self._borrow(signal.ITIMER_REAL, signal.SIGALRM, time.monotonic)
        except ValueError:
            return False
        self._borrow(signal.ITIMER_PROF, signal.SIGPROF, time.process_time)
        return True

    def _borrow(self, timer: int, signal_number: int, clock: Callable[[], float]) -> None:
        """Stop one interval timer, give it our signal handler, and save its earlier state."""
        handler = signal.signal(signal_number, self._on_signal)
        remaining, interval = signal.setitimer(timer, 0)
        self._saved_timers.append(
            _SavedTimer(timer, signal_number, clock, clock() if remaining else 0.0, handler, remaining, interval)
        )

    def _run_with_signals(self, seconds: float, action: Callable[[], None]) -> None:
        self._seconds = seconds
        self._real_time_periods_left = REAL_TIME_FACTOR
        try:
            try:
                self._is_active = True
                signal.setitimer(signal.ITIMER_REAL, seconds, _REPEAT_SECONDS)
                signal.setitimer(signal.ITIMER_PROF, seconds, _REPEAT_SECONDS)
                action()
            finally:
                self._is_active = False
        finally:  # separate, so that a signal in the inner `finally` cannot leave the timers on
            self._is_active = False
            signal.setitimer(signal.ITIMER_REAL, 0)
            signal.setitimer(signal.ITIMER_PROF, 0)

    def _on_signal(self, signal_number: int, frame: FrameType | None) -> None:
        """Raise TimedOut if the CPU timer expires, or once the real-time timer has expired `REAL_TIME_FACTOR` times."""
        if not self._is_active:  # the last signal may come after the action has ended
            return
        if signal_number == signal.SIGALRM and self._real_time_periods_left > 1:
            self._real_time_periods_left -= 1
            signal.setitimer(signal.ITIMER_REAL, self._seconds, _REPEAT_SECONDS)
            return
        _timed_out_threads.add(get_ident())
        raise TimedOut


def _run_with_watchdog(seconds: float, action: Callable[[], None]) -> None:
    """Run the action while a second thread watches the time limit and raises TimedOut in this thread."""
    ended = threading.Event()
    lock = threading.Lock()
    thread = get_ident()
    cpu_clock = _cpu_clock_of(thread)

    def watch() -> None:
        """Wait until the action ends. After the limit, raise TimedOut in its thread again and again."""
        cpu_start = cpu_clock()
        real_time_left = seconds * REAL_TIME_FACTOR
        wait = seconds
        while not ended.wait(wait):
            real_time_left -= wait
            remaining = min(seconds - (cpu_clock() - cpu_start), real_time_left)
            if remaining > 0:
                wait = max(remaining, 1e-3)
                continue
            with lock:
                if not ended.is_set():
                    _timed_out_threads.add(thread)
                    _raise_timed_out_in(thread)
            wait = _REPEAT_SECONDS

    watchdog = threading.Thread(target=watch, name="check timeout", daemon=True)
    watchdog.start()
    try:
        action()
    finally:
        with lock:
            ended.set()


def _cpu_clock_of(thread: int) -> Callable[[], float]:
    """Return a clock of the thread's CPU time, or of the process if the platform has no clocks for threads."""
    if not hasattr(time, "pthread_getcpuclockid"):
        return time.process_time
    clock = time.pthread_getcpuclockid(thread)
    return lambda: time.clock_gettime(clock)


def _raise_timed_out_in(thread: int) -> None:
    ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread), ctypes.py_object(TimedOut))
