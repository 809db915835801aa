"""How the action and the GitLab jobs install: their real steps, in a hostile checkout, with a company's index.

The index is served on loopback. It has the real uv; its other packages are empty, so a case takes seconds.
"""

from __future__ import annotations

import os
import re
import shutil
import ssl
import subprocess
import sys
import sysconfig
import tomllib
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from importlib.metadata import distributions
from pathlib import Path
from threading import Thread

import pip
import pytest
from packaging.requirements import Requirement

from archlint.engine.rule_files.expressions import LIBRARY
from tests.support.packaging.recipes import ACTION, BASH, RECIPES, SH, TEMPLATES, checkout, gitlab_job
from tests.support.paths import ROOT

pytestmark = pytest.mark.tier("ci")

(ACTION_STEP,) = (step["run"] for step in ACTION["runs"]["steps"] if step.get("name") == "Install archlint")
(UV,) = re.findall(r"uv==[\d.]+", ACTION_STEP)


def install_steps(gitlab_file: str) -> str:
    return "\n".join(
        step for step in gitlab_job(gitlab_file)["script"] if re.search("install_packages|fetch_commit", step)
    )


GITLAB_STEPS = install_steps(RECIPES["gitlab with a comment"])


def test_all_gitlab_jobs_install_in_the_same_way() -> None:
    templates = [text for name, text in TEMPLATES.items() if name != "gitlab-install.yml"]
    assert {install_steps(text) for text in (*templates, RECIPES["gitlab"])} == {GITLAB_STEPS}


def test_the_action_and_gitlab_use_the_same_uv_with_the_same_settings() -> None:
    (program,) = re.findall(r"-c '(.*?)'", ACTION_STEP, re.DOTALL)
    assert program in GITLAB_STEPS
    assert re.findall(r"uv==[\d.]+", GITLAB_STEPS) == [UV]


def test_recipes_and_advice_name_all_that_the_extra_installs() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    assert [Requirement(line).name for line in project["optional-dependencies"]["rules"]] == [LIBRARY]
    texts = [*RECIPES.values(), *TEMPLATES.values()]
    installs = [line for text in texts for line in text.splitlines() if "{ARCHLINT_SOURCE" in line]
    assert installs
    assert [line for line in installs if not line.endswith(f" {LIBRARY}")] == []


# The company's index


def write_wheel(folder: Path, name: str, version: str, metadata: str = "") -> Path:
    stem = f"{name.replace('-', '_')}-{version}"
    files = {
        "METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{metadata}",
        "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        "RECORD": "".join(f"{stem}.dist-info/{file},,\n" for file in ("METADATA", "WHEEL", "RECORD")),
    }
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / f"{stem}-py3-none-any.whl"
    with zipfile.ZipFile(path, "w") as wheel:
        for file, text in files.items():
            wheel.writestr(f"{stem}.dist-info/{file}", text)
    return path


@pytest.fixture(scope="session")
def packages(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a folder with three indexes: `main` has uv and version 1 of the library, `old` and `new` have no uv."""
    folder = tmp_path_factory.mktemp("packages")
    download = [sys.executable, "-m", "pip", "download", "--quiet", "--dest", folder / "main" / "uv", UV]
    subprocess.run(download, check=True)
    write_wheel(folder / "main" / LIBRARY, LIBRARY, "1")
    write_wheel(folder / "main" / "acme", "acme", "1", "Requires-Dist: archlint\n")
    write_wheel(folder / "old" / LIBRARY, LIBRARY, "0.9")
    write_wheel(folder / "new" / LIBRARY, LIBRARY, "2")
    write_wheel(folder, "archlint", "1", f'Provides-Extra: rules\nRequires-Dist: {LIBRARY}; extra == "rules"\n')
    (folder / "constraints.txt").write_text(f"{LIBRARY}<1\n", encoding="utf-8")
    return folder


class Index(SimpleHTTPRequestHandler):
    """Serves folders as an index. As the proxy of the job, it notes and refuses each request for another host."""

    def do_CONNECT(self) -> None:
        self.server.other_hosts.append(self.path)
        self.send_error(403)

    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def serve(folder: Path, tls: ssl.SSLContext | None = None) -> Iterator[str]:
    """Yield the host and port of an index, and fail if a job asks for another host."""
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(Index, directory=folder)) as server:
        server.other_hosts = []
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
    assert server.other_hosts == []


@dataclass(frozen=True, slots=True)
class Runner:
    """A new machine with Python and pip, and the address of the folder `packages`."""

    folder: Path
    environment: dict[str, str]
    url: str

    def install(self, job: str, variables: dict[str, str]) -> dict[str, str]:
        """Run the steps that install, and return the version and the installer of each package."""
        command = [*BASH, ACTION_STEP] if job == "action" else [*SH, GITLAB_STEPS]
        environment = self.environment | variables
        result = subprocess.run(command, cwd=self.folder / "checkout", env=environment, capture_output=True, text=True)
        assert result.returncode == 0, result.stderr
        assert os.listdir(self.folder / "imported") == []
        target = str(self.folder / "archlint") if job == "action" else python_path("purelib", self.folder)
        return {
            package.name: f"{package.version} by {package.read_text('INSTALLER').strip()}"
            for package in distributions(path=[target])
        }


def python_path(name: str, folder: Path) -> str:
    return sysconfig.get_path(name, "venv", {"base": str(folder / "python")})


@pytest.fixture
def runner(packages: Path, tmp_path: Path) -> Iterator[Runner]:
    checkout(tmp_path / "checkout", None)
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", tmp_path / "python"], check=True)
    Path(python_path("purelib", tmp_path), "pip").symlink_to(Path(pip.__file__).parent)
    scripts = Path(python_path("scripts", tmp_path))
    (scripts / "pip").write_text('#!/bin/sh\nexec python -P -m pip "$@"\n', encoding="utf-8")
    (scripts / "pip").chmod(0o755)
    (source,) = packages.glob("archlint-*.whl")
    with serve(packages) as host:
        environment = {
            "PATH": f"{scripts}:{os.environ['PATH']}",
            "HOME": str(tmp_path),
            "TMPDIR": str(tmp_path),
            "XDG_CONFIG_DIRS": str(tmp_path),
            "PIP_CONFIG_FILE": os.devnull,
            "PIP_DISABLE_PIP_VERSION_CHECK": "1",
            "UV_CONFIG_FILE": "uv.toml",  # uv would obey it in spite of `--no-config`
            "HTTPS_PROXY": f"http://{host}",
            "NO_PROXY": "127.0.0.1",
            "ARCHLINT_SOURCE": str(source),
            "GITHUB_ACTION_PATH": str(source),
            "RUNNER_TEMP": str(tmp_path),
            "PYTHON": str(scripts / "python"),
        }
        yield Runner(tmp_path, environment, f"http://{host}")


JOBS = pytest.mark.parametrize("job", ["action", "gitlab"])
SETTINGS = {
    "index": ({}, "1 by uv"),
    "an older version in another index": ({"PIP_EXTRA_INDEX_URL": "{url}/old"}, "1 by uv"),
    "a newer version in another index": ({"PIP_EXTRA_INDEX_URL": "{url}/old {url}/new"}, "2 by uv"),
    "links": ({"PIP_FIND_LINKS": f"{{folder}}/new/{LIBRARY}"}, "2 by uv"),
    "constraints": (
        {"PIP_EXTRA_INDEX_URL": "{url}/old", "PIP_CONSTRAINT": "file://{folder}/constraints.txt"},
        "0.9 by uv",
    ),
    "harmless settings": ({"PIP_NO_CACHE_DIR": "1", "PIP_DEFAULT_TIMEOUT": "60", "PIP_QUIET": "1"}, "1 by uv"),
    "a setting that uv does not know": ({"PIP_PREFER_BINARY": "1"}, "1 by pip"),
    "no index": ({"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": f"{{folder}}/main/uv {{folder}}/old/{LIBRARY}"}, "0.9 by pip"),
    "an index without uv": ({"PIP_INDEX_URL": "{url}/new"}, "2 by pip"),
}


@pytest.mark.tier("ci", one_in=8)
@JOBS
@pytest.mark.parametrize("case", SETTINGS)
def test_a_job_installs_the_version_that_pip_would(job: str, case: str, runner: Runner, packages: Path) -> None:
    settings, expected = SETTINGS[case]
    variables = {"PIP_INDEX_URL": f"{runner.url}/main"}
    variables |= {name: value.format(url=runner.url, folder=packages) for name, value in settings.items()}
    assert runner.install(job, variables)[LIBRARY] == expected


@JOBS
def test_a_job_obeys_pip_conf(job: str, runner: Runner) -> None:
    file = runner.folder / "pip.conf"
    file.write_text(
        f"[global]\nquiet = 1\nindex-url = {runner.url}/main\n"
        f"[install]\nextra-index-url =\n  {runner.url}/old\n  {runner.url}/new\n"
        f"[download]\nindex-url = {runner.url}/old\n",
        encoding="utf-8",
    )
    installed = runner.install(job, {"PIP_CONFIG_FILE": str(file)})
    assert (installed["archlint"], installed[LIBRARY]) == ("1 by uv", "2 by uv")


@pytest.mark.tier("ci", one_in=2)
@JOBS
def test_a_variable_replaces_the_value_of_pip_conf(job: str, runner: Runner) -> None:
    file = runner.folder / "pip.conf"
    file.write_text(f"[global]\nindex-url = {runner.url}/main\nextra-index-url = {runner.url}/new\n", encoding="utf-8")
    variables = {"PIP_CONFIG_FILE": str(file), "PIP_EXTRA_INDEX_URL": f"{runner.url}/old"}
    assert runner.install(job, variables)[LIBRARY] == "1 by pip"


def company_certificate(folder: Path) -> ssl.SSLContext:
    """Return the TLS of a server on loopback. Its authority is written to `ca.pem`."""
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"
    authority = "-subj /CN=company -keyout ca.key -out ca.pem -addext keyUsage=keyCertSign"
    server = "-subj /CN=index -keyout index.key -out index.pem -CA ca.pem -CAkey ca.key"
    extensions = "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"
    for command in (f"{request} {authority}", f"{request} {server} {extensions}"):
        subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(folder / "index.pem", folder / "index.key")
    return tls


@pytest.mark.skipif(shutil.which("openssl") is None, reason="openssl is not installed")
@pytest.mark.tier("ci", one_in=4)
@JOBS
@pytest.mark.parametrize("name", ["PIP_CERT", "PIP_TRUSTED_HOST"])
def test_a_job_trusts_the_index_that_pip_trusts(job: str, name: str, runner: Runner, packages: Path) -> None:
    with serve(packages, company_certificate(runner.folder)) as host:
        value = str(runner.folder / "ca.pem") if name == "PIP_CERT" else host
        installed = runner.install(job, {"PIP_INDEX_URL": f"https://{host}/main", name: value})
    assert installed[LIBRARY] == "1 by uv"


BACKEND = """\
import glob, shutil
def build_wheel(wheel_directory, *_, **__):
    (wheel,) = glob.glob("*.whl")
    shutil.copy(wheel, wheel_directory)
    return wheel
"""


def repository_with_two_versions(folder: Path) -> str:
    """Commit version 1 of archlint with the tags `v1` and `old/v1`, and then version 2. Return the first hash."""
    folder.mkdir()
    git = ["git", "-C", str(folder), "-c", "user.name=a", "-c", "user.email=a@example.org"]
    (folder / "backend.py").write_text(BACKEND, encoding="utf-8")
    build_system = '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n'
    (folder / "pyproject.toml").write_text(build_system, encoding="utf-8")
    first_wheel = write_wheel(folder, "archlint", "1")
    for command in ("init -q", "add .", "commit -qm one", "tag v1", "tag old/v1"):
        subprocess.run([*git, *command.split()], check=True)
    first_wheel.unlink()
    write_wheel(folder, "archlint", "2")
    for command in ("add .", "commit -qm two"):
        subprocess.run([*git, *command.split()], check=True)
    return subprocess.check_output([*git, "rev-parse", "v1"], text=True).strip()


SOURCES = {
    "a full hash": ("@{commit}", "1 by uv", False),
    "a tag": ("@v1", "1 by uv", False),
    "a short hash": ("@{commit:.8}", "1 by uv", True),
    "a tag with a slash": ("@old/v1", "1 by uv", True),
    "a fragment": ("@v1#egg=archlint", "1 by uv", True),
    "no commit": ("", "2 by uv", True),
}


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("case", SOURCES)
def test_gitlab_fetches_the_history_only_if_it_must(case: str, runner: Runner) -> None:
    ending, expected, with_history = SOURCES[case]
    repository = runner.folder / "copy"
    commit = repository_with_two_versions(repository)
    source = f"git+{repository.as_uri()}{ending.format(commit=commit)}"
    installed = runner.install("gitlab", {"PIP_INDEX_URL": f"{runner.url}/main", "ARCHLINT_SOURCE": source})
    assert (installed["archlint"], installed[LIBRARY]) == (expected, "1 by uv")
    (archlint,) = distributions(name="archlint", path=[python_path("purelib", runner.folder)])
    assert ("vcs_info" in archlint.read_text("direct_url.json")) == with_history


def test_the_action_installs_plugins_by_name_and_by_path(runner: Runner) -> None:
    wheel = write_wheel(runner.folder / "checkout" / "acme", "local", "3")  # the folder is not the package `acme`
    variables = {"PIP_INDEX_URL": f"{runner.url}/main", "PLUGINS": f"acme\n\n./acme/{wheel.name}\n"}
    installed = runner.install("action", variables)
    assert installed == {"archlint": "1 by uv", LIBRARY: "1 by uv", "acme": "1 by uv", "local": "3 by uv"}


def test_options_among_the_plugins_of_the_action_go_to_pip(runner: Runner) -> None:
    installed = runner.install("action", {"PLUGINS": f"--index-url={runner.url}/main\nacme >= 1"})
    assert installed["acme"] == "1 by pip"
