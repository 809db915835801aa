import os
import signal
import subprocess
import sys
import time

import pytest

from archlint.engine.running.time_limit import REAL_TIME_FACTOR, TimedOut, Timers
from tests.support.time_limits import run_with_time_limit


def forever():
    while True:
        pass


@pytest.mark.needs("timers")
def test_a_limit_that_passes_before_the_action_begins_leaves_no_timer_on():
    for _ in range(50):
        with pytest.raises(TimedOut):
            run_with_time_limit(1e-7, forever)
        assert signal.getitimer(signal.ITIMER_REAL)[0] == signal.getitimer(signal.ITIMER_PROF)[0] == 0


PAUSED = """
import signal, sys, time
from concurrent.futures import ThreadPoolExecutor
from archlint.engine.running.time_limit import Timers

def run(action):
    with Timers() as timers:
        timers.run(float(sys.argv[1]), action)

def paused():
    signal.raise_signal(signal.SIGSTOP)
    time.sleep(0.1)  # the timers have their turn

if sys.argv[2] == "main":
    run(paused)
else:
    ThreadPoolExecutor().submit(run, paused).result()
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize("thread", ["main", "other"])
@pytest.mark.needs("signals")
def test_a_pause_of_the_process_is_no_timeout(thread):
    """As after Ctrl-Z and `fg`."""
    limit = 0.2
    with subprocess.Popen([sys.executable, "-c", PAUSED, str(limit), thread]) as process:
        os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        time.sleep(limit * (REAL_TIME_FACTOR + 1))
        process.send_signal(signal.SIGCONT)
    assert process.returncode == 0


@pytest.mark.needs("timers")
def test_actions_that_share_the_timers_each_have_their_own_limit():
    handlers = signal.getsignal(signal.SIGALRM), signal.getsignal(signal.SIGPROF)
    left = []
    with Timers() as timers:
        with pytest.raises(TimedOut):
            timers.run(0.01, forever)
        assert signal.getitimer(signal.ITIMER_REAL)[0] == signal.getitimer(signal.ITIMER_PROF)[0] == 0
        timers.run(500, lambda: left.append(signal.getitimer(signal.ITIMER_PROF)[0]))
        with pytest.raises(TimedOut):
            timers.run(0.01, forever)
    assert left[0] > 400
    assert (signal.getsignal(signal.SIGALRM), signal.getsignal(signal.SIGPROF)) == handlers
