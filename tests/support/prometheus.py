"""Runs a real Prometheus server, and a project that measures from it."""

import json
import socket
import subprocess
import time
from contextlib import contextmanager
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import ProxyHandler, build_opener

import pytest
import yaml

from archlint.cli.main import main
from archlint.manifest.units import parse_fraction
from tests.real import metrics

TWO_HOURS = ("--window", "2h", "--until", str(metrics.END))
MONTH = ("--until", str(metrics.END))


@contextmanager
def serving(program, folder, *more):
    (folder / "prometheus.yml").write_text("{}")
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    options = [f"--web.listen-address={address}", f"--web.external-url=http://{address}/prefix"]
    options += ["--config.file=prometheus.yml", "--storage.tsdb.path=data", "--storage.tsdb.retention.time=10y"]
    command = [program("prometheus"), *options, *more]
    with subprocess.Popen(command, cwd=folder, stderr=subprocess.DEVNULL) as server:
        try:
            while server.poll() is None and not is_ready(f"http://{address}/prefix"):
                time.sleep(0.1)
            yield f"http://{address}/prefix"
        finally:
            server.kill()


def is_ready(url):
    try:
        build_opener(ProxyHandler({})).open(f"{url}/-/ready", timeout=5).close()
    except HTTPError as response:  # 503 while it starts
        response.close()
        return False
    except OSError:
        return False
    return True


class Project:
    """A folder with a manifest. `notes` and `output` are those of the last command."""

    def __init__(self, url, capsys):
        self.url = url
        self._capsys = capsys
        self.manifest = Path("archlint.yaml")

    def run(self, *arguments):
        code = main(list(arguments))
        self.output, self.notes = self._capsys.readouterr()
        return code

    def measure(self, manifest, window=TWO_HOURS, configuration="", code=0):
        self.manifest.write_text(f"archlint: 1\nsystem: {{name: shop}}\n{manifest}")
        Path("archlint.toml").write_text(configuration)
        return self.refresh(window, code)

    def refresh(self, window=TWO_HOURS, code=0):
        assert self.run("import", "prometheus", self.url, "--into", "archlint.yaml", "--write", *window) == code, (
            self.notes
        )
        return yaml.safe_load(self.manifest.read_text())

    def service(self, name, window=TWO_HOURS, configuration="", code=0):
        return self.measure(f"services: {{{name}: {{}}}}", window, configuration, code)["services"][name]

    def drift(self, window=TWO_HOURS):
        code = self.run("drift", "archlint.yaml", "--against", "prometheus", self.url, "--format", "json", *window)
        paths = [row["path"] for row in json.loads(self.output)["drift"]]
        assert code == bool(paths)
        return paths

    def edit(self, old, new):
        assert old in self.manifest.read_text()
        self.manifest.write_text(self.manifest.read_text().replace(old, new, 1))


def near(truth):
    return pytest.approx(truth, rel=0.03)


def failing(component):
    return 1 - parse_fraction(component["measured"]["availability"])
