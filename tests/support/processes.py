"""Runs real servers and their clients on loopback, in a temporary folder."""

import contextlib
import os
import shutil
import socket
import subprocess
import tempfile
import time
from pathlib import Path

LOOPBACK = "127.0.0.1"
PORTS = iter(range(20_000 + os.getpid() % 100 * 100, 32_000))
"""Below those that the kernel gives to clients, so that none is taken before its server starts."""


def until(condition):
    """Waits for a server; no result depends on how long that takes."""
    for _ in range(400):
        if result := condition():
            return result
        time.sleep(0.05)
    raise AssertionError("the server did not get there")


def free_port():
    for port in PORTS:
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind((LOOPBACK, port))
            return port
    raise AssertionError("no port is free")


class Processes:
    """Servers and sessions in a temporary folder. PostgreSQL refuses to run as root."""

    def __init__(self):
        self.folder = Path(tempfile.mkdtemp())
        self.user = {"user": "nobody", "group": 65534, "extra_groups": []} if os.geteuid() == 0 else {}
        if self.user:
            shutil.chown(self.folder, "nobody")
        self.options = {"cwd": self.folder, "env": {"PATH": os.environ["PATH"], "HOME": str(self.folder)}, "text": True}
        self._started = []

    def run(self, *arguments, check=True):
        done = subprocess.run(list(map(str, arguments)), capture_output=True, timeout=90, **self.options, **self.user)
        assert not (check and done.returncode), done.stdout + done.stderr
        return done.stdout.strip()

    def start(self, *arguments, output=subprocess.DEVNULL):
        pipes = {"stdin": subprocess.PIPE, "stdout": output, "stderr": subprocess.STDOUT}
        self._started.append(subprocess.Popen(list(map(str, arguments)), **pipes, **self.options, **self.user))
        return self._started[-1]

    def session(self, *arguments, sql):
        """A client that has got `sql`, and stays connected."""
        client = self.start(*arguments, output=subprocess.PIPE)
        client.stdin.write(f"{sql}\n")
        client.stdin.flush()
        return client

    def close(self):
        for process in reversed(self._started):
            # An immediate shutdown of PostgreSQL ends its children too.
            process.send_signal(3 if process.args[0].endswith("postgres") else 9)
            process.wait()
            for pipe in filter(None, (process.stdin, process.stdout)):
                pipe.close()
        shutil.rmtree(self.folder)
