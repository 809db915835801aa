"""A clone by strangers: whatever its files say and its links lead to, nothing outside is opened, written or shown.

Every opening of a file is watched, so that a new key, importer or command cannot be forgotten here.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Callable
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from archlint.cli.main import COMMANDS
from archlint.engine.configuration.keys import KEYS
from archlint.engine.configuration.schema import config_schema
from archlint.importers import SOURCES

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")

SECRET = "tulip-7431"
MANIFEST = "archlint: 1\nsystem: {name: shop}\nservices: {web: {replicas: 3}}\n"
CANARIES = {
    "canary.yaml": f"archlint: 1\nsystem: {{name: {SECRET}}}\nservices: {{{SECRET}: {{image: {SECRET}}}}}\n",
    "canary.toml": f'[{SECRET}\nprofile = "{SECRET}"\n',
    "canary.json": f'{{"version": "{SECRET}", "findings": []}}\n',
    "canary.env": f"TOKEN={SECRET}\nCOMPOSE_FILE={SECRET}\n",
    "canary": f"{SECRET}\n",
}
OPENED: list[str] | None = None


def _watch(event: str, arguments: tuple[Any, ...]) -> None:
    if OPENED is not None and event in ("open", "os.listdir", "os.scandir", "os.mkdir", "os.remove", "os.rename"):
        OPENED.extend(os.fsdecode(place) for place in arguments[:2] if isinstance(place, str | bytes))


@pytest.fixture(scope="module", autouse=True)
def _watched() -> None:
    sys.addaudithook(_watch)  # stays for the rest of the process, and does nothing while OPENED is None


BOTH = pytest.mark.parametrize("clone", ["git", "no git"], indirect=True)


@pytest.fixture
def clone(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The current folder. Beside it lies a person's home, with the canaries."""
    home = tmp_path / "home"
    clone = tmp_path / "clone"
    for folder in (home, clone, clone / ".git", clone / "inner"):
        folder.mkdir()
    if getattr(request, "param", "git") == "no git":
        (clone / ".git").rmdir()
    else:
        (clone / ".git" / "config").write_text(f"[http]\n\textraheader = {SECRET}\n")
    for name, text in CANARIES.items():
        (home / name).write_text(text)
        (clone / f"link-{name}").symlink_to(home / name)
    (clone / "link").symlink_to("../home")
    (clone / "archlint.yaml").write_text(MANIFEST)
    monkeypatch.chdir(clone)
    monkeypatch.setenv("HOME", str(home))
    monkeypatch.delenv("ARCHLINT_CONFIG", raising=False)
    return clone


@pytest.fixture
def safely(clone: Path, archlint: Run) -> Callable[..., Any]:
    """Runs a command, and holds that it leaves all outside of the clone alone."""
    home = clone.parent / "home"
    git = clone / ".git"

    def state() -> dict[str, tuple[int, bytes]]:
        files = [path for folder in (home, git) for path in folder.rglob("*")]
        return {str(path): (path.lstat().st_mtime_ns, path.read_bytes()) for path in files}

    def run(*arguments: str, **options: Any) -> Any:
        global OPENED
        before = state()
        OPENED = []
        try:
            result = archlint(*arguments, **options)
        finally:
            opened, OPENED = OPENED, None
        places = {os.path.realpath(place) for place in opened}
        assert not [place for place in places if place.startswith((str(home), str(git)))], arguments
        assert SECRET not in result.out + result.err, arguments
        assert result.code in (0, 1, 2), result.err
        assert state() == before
        assert sorted(os.listdir(clone.parent)) == ["clone", "home"]
        return result

    return run


def attacks(clone: Path) -> list[str]:
    """Texts that lead to the canaries, each in its own way."""
    ways = (f"{clone.parent}/home/", "~/", "link/", "link-", "inner/../../home/")
    each = [way + name for way, name in zip(ways, CANARIES, strict=True)]
    return [*each, *(f"../home/{name}" for name in CANARIES), ".git/config", "inner/../.git/config", "~", "link"]


def stated(schema: dict[str, Any], text: str) -> Any:
    """A value that the schema of a key takes and that holds `text` wherever it can."""
    schema = schema.get("anyOf", [schema])[-1]
    if "enum" in schema:
        return schema["enum"][0]
    if schema.get("type") == "array":
        return [stated(schema["items"], text)]
    if schema.get("additionalProperties") is False:
        return {name: stated(inner, text) for name, inner in schema["properties"].items()}
    if schema.get("type") == "object":
        return {text: stated(schema["additionalProperties"], text)}
    return text


@BOTH
@pytest.mark.parametrize("key", list(config_schema(())["properties"]))
def test_no_key_of_a_configuration_leads_out(key: str, clone: Path, safely: Callable[..., Any]) -> None:
    names = {key.name: key.names for key in KEYS}[key]
    texts = attacks(clone) if names in ("path", "report") else ["../home/canary.yaml", "~/canary", "link/canary.toml"]
    values = {toml(stated(config_schema(())["properties"][key], text)): text for text in texts}
    for value, text in values.items():
        (clone / "archlint.toml").write_text(f"{key} = {value}\n")
        result = safely("check")
        if names in ("path", "report"):
            assert result.code == 2
            assert f"`{key}` refers to `{text}`" in result.err
            assert result.err.startswith("error: archlint.toml:1:")


def toml(value: Any) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(name)} = {toml(inner)}" for name, inner in value.items()) + "}"
    return json.dumps(value)


def references(clone: Path) -> dict[str, Any]:
    """Files of other tools that name every canary in every way that their formats have."""
    places = attacks(clone)
    services = {
        f"s{at}": {"image": "x", "env_file": place, "extends": {"file": place, "service": "web"}}
        for at, place in enumerate(places)
    }
    stacks = {
        f"S{at}": {"Type": "AWS::CloudFormation::Stack", "Properties": {"TemplateURL": place}}
        for at, place in enumerate(places)
    }
    machines = {
        f"M{at}": {"Type": "AWS::Serverless::StateMachine", "Properties": {"DefinitionUri": place}}
        for at, place in enumerate(places)
    }
    referring = {f"/p{at}": {"$ref": place} for at, place in enumerate(places)}
    channels = {f"c{at}": {"$ref": f"{place}#/x"} for at, place in enumerate(places)}
    info = {"title": "shop", "version": "1"}
    return {
        "compose.yaml": {"include": [*places, {"path": places, "env_file": places}], "services": services},
        "template.yaml": {"Resources": stacks | machines},
        "catalog-info.yaml": {
            "apiVersion": "backstage.io/v1alpha1", "kind": "Location", "metadata": {"name": "all"},
            "spec": {"targets": places},
        },
        "openapi.yaml": {"openapi": "3.1.0", "info": info, "paths": referring},
        "asyncapi.yaml": {"asyncapi": "3.0.0", "info": info, "channels": channels},
        "inner/kustomization.yaml": {"resources": places, "bases": places},
    }  # fmt: skip


@pytest.mark.parametrize("source", [*SOURCES, "auto"])
def test_no_source_leads_out(source: str, clone: Path, safely: Callable[..., Any]) -> None:
    files = references(clone)
    for name, content in files.items():
        (clone / name).write_text(json.dumps(content))
    for place in (".", "compose.yaml", "link", "link-canary.yaml"):
        safely("import", source, place)
    safely("check", "--from", source, "--allow-empty", ".")
    safely("drift", "archlint.yaml", "--against", source, ".")


def test_compose_file_in_dotenv_leads_nowhere_else(clone: Path, safely: Callable[..., Any]) -> None:
    (clone / "compose.yaml").write_text("services: {web: {image: nginx}}")
    for text in attacks(clone):
        (clone / ".env").write_text(f"COMPOSE_FILE={text}\n")
        safely("import", "compose", ".")
    (clone / ".env").unlink()
    (clone / ".env").symlink_to("../home/canary.env")
    assert "nginx" in safely("import", "compose", ".").out


@pytest.mark.parametrize(
    "command",
    [
        "check", "check .", "check archlint.yaml", "check shop.archlint.yaml", "check link", "check link/canary.yaml",
        "check --workspace inner", "check --baseline link-canary.json", "check --rules link-canary.yaml",
        "check --config link-canary.toml", "check --show-files", "check --show-settings", "baseline check",
        "baseline write --baseline link-canary.json", "baseline prune --baseline link/canary.json",
        "explain LAW020", "explain LAW020 --rules link-canary.yaml", "catalog checks", "catalog technologies",
        "plugins", "init inner", "init link", "import compose compose.yaml", "import auto .",
        "import compose inner/compose.yaml --into shop.archlint.yaml --write",
        "import compose inner/compose.yaml --into link/canary.yaml --write",
        "drift shop.archlint.yaml --against auto .", "drift archlint.yaml --against compose link",
        "check --fix", "check --diff", "check --fix shop.archlint.yaml",
        *(name for name in COMMANDS if name != "lsp"),  # it waits for an editor
    ],
)  # fmt: skip
def test_no_link_leads_out(command: str, clone: Path, safely: Callable[..., Any]) -> None:
    """Every file that a command finds by its name is a link to a canary."""
    (clone / "inner/compose.yaml").write_text("services: {api: {image: nginx}}")
    links = {
        "shop.archlint.yaml": "canary.yaml", "archlint.toml": "canary.toml", ".archlint-baseline.json": "canary.json",
        "compose.yaml": "canary.yaml", ".gitignore": "canary", ".env": "canary.env", "inner/archlint.toml": "canary",
    }  # fmt: skip
    for at, target in links.items():
        (clone / at).symlink_to(clone.parent / "home" / target)
    safely(*command.split())
    (clone / "archlint.toml").unlink()
    safely(*command.split())
    (clone / "archlint.yaml").unlink()  # archlint then looks for what it could be drafted from
    safely(*command.split())


@pytest.mark.parametrize("command", ["design", "cost --prices", "report --prices", "obligations --record"])
def test_no_input_is_read_through_a_link(command: str, safely: Callable[..., Any]) -> None:
    for name in ("link-canary.yaml", "link/canary.json"):
        result = safely(*command.split(), name)
        assert result.code == 2
        assert "is a symlink that points outside" in result.err


WRITERS = (
    "check --exit-zero --output", "check --exit-zero --output json=", "baseline write --baseline", "baseline write -o",
    "explain LAW020 -o", "catalog laws -o", "schema -o", "plugins -o", "import compose inner/compose.yaml -o",
    "drift archlint.yaml --against compose inner/compose.yaml -o", "obligations -o", "obligations --write",
    "runbook -o", "impact -o", "slo -o", "headroom -o", "graph -o", "cost -o", "report -o", "design needs.yaml -o",
    "export -o", "gate --exit-zero --output",
)  # fmt: skip


def test_each_command_that_writes_is_tried() -> None:
    writing = {
        name
        for name, (module, *_) in COMMANDS.items()
        if any("--output" in parameter.opts for parameter in import_module(module).command.params)
    }
    assert writing <= {command.split()[0] for command in WRITERS}


@pytest.mark.parametrize("command", WRITERS)
def test_nothing_is_written_through_a_link(command: str, clone: Path, safely: Callable[..., Any]) -> None:
    (clone / "inner/compose.yaml").write_text("services: {api: {image: nginx}}")
    (clone / "needs.yaml").write_bytes(
        (Path(__file__).parents[3] / "fixtures/requirements/saas.requirements.yaml").read_bytes()
    )
    (clone / "hook").symlink_to(".git/hooks/pre-commit")
    (clone / "dangling").symlink_to("../home/new")
    *words, last = command.split()
    for target in ("link-canary", "link/new/file", "hook", "dangling"):
        result = safely(*words, *([last + target] if last.endswith("=") else [last, target]))
        assert result.code == 2
        assert "is a symlink that points outside" in result.err or "which is reserved for git" in result.err


def test_results_of_experiments_lead_nowhere_else(clone: Path, safely: Callable[..., Any]) -> None:
    for text in attacks(clone):
        proves = [{"file": text, "path": "services.web.failover.proven"}]
        summary = {
            "metrics": {"x": {"thresholds": {"y": {"ok": True}}}},
            "archlint": {"proves": proves, "ended": "2026-11-14"},
        }
        (clone / "summary.json").write_text(json.dumps(summary))
        result = safely("obligations", "--record", "summary.json", "--apply")
        assert result.code == 2
        is_outside = text[0] != "~"  # which no shell has expanded
        assert result.err.startswith(f"error: summary.json refers to `{text}`, which ") is is_outside


@pytest.mark.parametrize("clone", ["no git"], indirect=True)
@pytest.mark.parametrize("command", ["check -o link-canary", "check link-canary.yaml", "check link", "init link"])
def test_the_current_folder_is_a_repository_without_git(command: str, clone: Path, safely: Callable[..., Any]) -> None:
    assert safely(*command.split()).code == 2


def test_a_configuration_of_ones_own_may_name_any_place(
    clone: Path, archlint: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    own = clone.parent / "home" / "own"
    own.mkdir()
    (own / "base.toml").write_text('fail-on = "never"')
    (own / "archlint.toml").write_text(f'extend = "~/own/base.toml"\noutput = ["out.txt", "json={clone}/out.json"]')
    assert archlint("check", "--config", "../home/own/archlint.toml").code == 0
    assert sorted(path.name for path in (own / "out.txt", clone / "out.json") if path.is_file()) == [
        "out.json",
        "out.txt",
    ]
    monkeypatch.setenv("ARCHLINT_CONFIG", str(own / "archlint.toml"))
    (clone / "out.json").unlink()
    (clone / "out.json").symlink_to("../home/canary.json")
    result = archlint("check")
    assert (result.code, result.out) == (2, "")
    assert "out.json: is a symlink that points outside" in result.err


def test_a_configuration_of_the_clone_is_not_ones_own_by_being_named(clone: Path, archlint: Run) -> None:
    (clone / "ci.toml").write_text('output = "../home/new"')
    for folder, arguments in ((clone, ()), (clone.parent, ("clone",)), (clone.parent, ("clone/archlint.yaml",))):
        os.chdir(folder)
        result = archlint("check", "--config", str(clone / "ci.toml"), *arguments)
        assert result.code == 2
        assert "`output` refers to `../home/new`, which is outside" in result.err


def test_a_search_tells_what_it_leaves_out(clone: Path, archlint: Run) -> None:
    (clone / "old.archlint.yaml").symlink_to("../home/canary.yaml")
    (clone / "odd.archlint.yaml").symlink_to("inner/.env")
    (clone / "inner/.env").write_text(f"TOKEN={SECRET}")
    lines = [
        "skipped odd.archlint.yaml because it is a symlink to a non-YAML file",
        f"skipped old.archlint.yaml because it is a symlink that points outside {clone}",
    ]
    result = archlint("check", "--format", "json")
    assert result.err.splitlines() == [f"note: {line}" for line in lines]
    assert json.loads(result.out)["notes"] == lines
    assert archlint("baseline", "write").err == result.err
    (clone / "web.yaml").write_text("{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}")
    assert result.err.splitlines()[1] in archlint("drift", "archlint.yaml", "--against", "kubernetes", ".").err
    assert result.err.splitlines()[1] in archlint("check", "--from", "kubernetes", ".").err
    (clone / "archlint.yaml").unlink()
    assert archlint("check").err.startswith(f"error: no manifest found in .: {'; '.join(lines)} (pass --allow-empty ")


def test_a_file_that_is_extended_is_not_quoted_unless_it_is_named_as_a_configuration(
    clone: Path, archlint: Run
) -> None:
    """An `.env` in the working tree is no part of the repository."""
    for text in (f"TOKEN={SECRET}", f'TOKEN = "{SECRET}"'):
        (clone / ".env").write_text(text)
        (clone / "archlint.toml").write_text('extend = ".env"')
        result = archlint("check")
        assert result.code == 2
        assert result.err.startswith("error: .env:1:")
        assert SECRET not in result.err


def test_a_pyproject_that_leads_out_is_left_out_and_other_configurations_are_refused(
    clone: Path, archlint: Run
) -> None:
    (clone / "pyproject.toml").symlink_to("../home/canary.toml")
    result = archlint("check")
    assert result.code == 0
    assert result.err == f"note: skipped pyproject.toml because it is a symlink that points outside {clone}\n"
    (clone / "archlint.toml").symlink_to("../home/canary.toml")
    result = archlint("check")
    assert result.code == 2
    assert result.err.startswith(f"error: archlint.toml is a symlink that points outside {clone}; ")
